//! The tickets and orders of each user, as delivered by event groups.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use minicbor::bytes::ByteSlice;

use super::notices::offer_key;
use super::purchase::{Packed, Purchase, Restored};
use super::{AccountLedger, PURCHASE};
use crate::codec::CodecError;
use crate::command::{Delivery, OrderRecord};
use crate::digest::{Accumulator, RecordHasher};
use crate::ids::{EventId, OrderId, TicketId, UserId};
use crate::model::change::Change;
use crate::model::orders::order_of;
use crate::model::tickets::TicketRecord;
use crate::snapshot::FrameWriter;
use crate::states::OrderState;
use crate::time::{Millis, Timestamp};

/// The age from which a paid order makes its buyer an earlier customer.
const EARLIER_ORDER_AGE: Millis = Millis::from_mins(24 * 60);

/// How many of a user's newest purchases are searched for such an order.
const EARLIER_PURCHASES_MAX: usize = 256;

/// The purchases of one user, ascending by the id of their order, and so by creation time.
pub(super) type Holdings = Vec<Packed>;

/// Read access. Records are unpacked when an iterator reaches them.
impl AccountLedger {
    /// A user's tickets, including void ones, newest first. Starts after ticket `after`.
    pub fn tickets_of(
        &self,
        user: UserId,
        after: Option<TicketId>,
    ) -> impl Iterator<Item = TicketRecord> {
        let all = self.purchases(user);
        let end = after.map_or(all.len(), |after| {
            all.partition_point(|packed| packed.id() <= order_of(after).0)
        });
        let tickets = all[..end]
            .iter()
            .rev()
            .flat_map(move |packed| packed.unpack(user).tickets.into_iter().rev());
        tickets.filter(move |ticket| after.is_none_or(|after| ticket.id < after))
    }

    /// The tickets of an order that a user has or had, ascending by id.
    pub fn tickets_in(&self, user: UserId, order: OrderId) -> Vec<TicketRecord> {
        self.purchase(user, order).tickets
    }

    pub fn ticket(&self, user: UserId, id: TicketId) -> Option<TicketRecord> {
        self.tickets_in(user, order_of(id).0).into_iter().find(|ticket| ticket.id == id)
    }

    /// A user's orders, newest first. Starts after order `after`. A bundle is one purchase, so the
    /// orders that its dates have issued are left out.
    pub fn orders_of(
        &self,
        user: UserId,
        after: Option<OrderId>,
    ) -> impl Iterator<Item = OrderRecord> {
        let all = self.purchases(user);
        let end =
            after.map_or(all.len(), |after| all.partition_point(|packed| packed.id() < after));
        let orders = all[..end].iter().rev().filter_map(move |packed| packed.unpack(user).order);
        orders.filter(|order| order.bundle.is_none())
    }

    pub fn order(&self, user: UserId, id: OrderId) -> Option<OrderRecord> {
        self.purchase(user, id).order
    }

    /// Whether a ticket's holder has bought it or its bundle, and has not got it from a friend. It
    /// may arrive before its order, but then nobody has transferred it yet.
    pub fn has_bought(&self, ticket: &TicketRecord) -> bool {
        let has_order = |order| self.order(ticket.user, order).is_some();
        ticket.epoch == 1
            || has_order(ticket.order)
            || ticket.bundle.as_ref().is_some_and(|origin| has_order(origin.order))
    }

    /// Whether a user paid for an order at least a day before `now`, and the house still has some
    /// of that money for tickets. Tickets that others bought do not count.
    pub fn is_earlier_customer(&self, user: UserId, now: Timestamp) -> bool {
        let newest = self.purchases(user).iter().rev().take(EARLIER_PURCHASES_MAX);
        newest.filter_map(|packed| packed.unpack(user).order).any(|order| {
            matches!(order.state, OrderState::Confirmed | OrderState::PartiallyRefunded)
                && order.total > order.refunded
                && order.confirmed_at.plus(EARLIER_ORDER_AGE) <= now
        })
    }

    /// The tickets of all users, by owner and id.
    pub fn tickets(&self) -> impl Iterator<Item = TicketRecord> {
        self.all_purchases().flat_map(|(user, packed)| packed.unpack(user).tickets)
    }

    /// The orders of all users, by buyer and id.
    pub fn orders(&self) -> impl Iterator<Item = OrderRecord> {
        self.all_purchases().filter_map(|(user, packed)| packed.unpack(user).order)
    }

    /// The users with a valid ticket for an event, ascending.
    pub(super) fn holders_of(&self, event: EventId) -> BTreeSet<UserId> {
        let buyers = self.holdings.sorted_where(|all| all.iter().any(|one| one.event() == event));
        let buyers = buyers.into_iter().map(|(user, _)| *user);
        buyers.filter(|user| self.has_valid_ticket(*user, event)).collect()
    }

    pub(super) fn has_valid_ticket(&self, user: UserId, event: EventId) -> bool {
        let of_event = self.purchases(user).iter().filter(|packed| packed.event() == event);
        of_event.flat_map(|packed| packed.unpack(user).tickets).any(|one| !one.void && !one.moved)
    }

    pub(super) fn purchases(&self, user: UserId) -> &[Packed] {
        self.holdings.get(&user).map_or(&[], |holdings| holdings.as_slice())
    }

    /// Empty if the user has nothing of this order.
    pub(super) fn purchase(&self, user: UserId, order: OrderId) -> Purchase {
        let all = self.purchases(user);
        all.binary_search_by_key(&order, Packed::id)
            .map(|place| all[place].unpack(user))
            .unwrap_or_default()
    }

    fn all_purchases(&self) -> impl Iterator<Item = (UserId, &Packed)> {
        self.holdings
            .sorted()
            .into_iter()
            .flat_map(|(user, holdings)| holdings.iter().map(move |packed| (*user, packed)))
    }
}

impl AccountLedger {
    /// Stores records from event groups. Consecutive records of one purchase share the work of
    /// unpacking and packing it.
    pub(super) fn deliver(&mut self, records: &[Delivery], changes: &mut Vec<Change>) {
        let mut touched = BTreeSet::new();
        for run in records.chunk_by(|left, right| purchase_of(left) == purchase_of(right)) {
            let (user, order) = purchase_of(&run[0]);
            // Such as a late refund. The event's group has the order, and nobody is left to notify.
            if self.is_erased(user) {
                continue;
            }
            let mut purchase = order.map(|order| self.purchase(user, order)).unwrap_or_default();
            let has_codes =
                self.queue_seat_change(run, &purchase) || self.queue_new_codes(run, &purchase);
            let mut has_changed = false;
            for record in run {
                has_changed |= self.put(&mut purchase, record, has_codes);
            }
            if has_changed {
                take_new_prices(&mut purchase, run);
            }
            // Known records are not stored again, so that data shared with a snapshot is not
            // copied.
            if has_changed && let Some(packed) = purchase.pack() {
                self.store_purchase(user, packed);
                self.join(user);
                touched.insert(user);
            }
        }
        changes.extend(touched.into_iter().map(|user| Change::Account { user }));
    }

    /// Adds a record to its purchase and notifies its user, unless the same or a newer version is
    /// there. Returns whether it was added.
    fn put(&mut self, purchase: &mut Purchase, record: &Delivery, has_codes: bool) -> bool {
        match record {
            Delivery::Ticket(new)
                if purchase.ticket(new.id).is_none_or(|old| old.epoch < new.epoch) =>
            {
                self.queue_notice(record, purchase, has_codes);
                self.index_offer(purchase.ticket(new.id), new);
                purchase.put_ticket(new.clone());
                true
            }
            Delivery::Order(new)
                if purchase.order.as_ref().is_none_or(|old| old.revision < new.revision) =>
            {
                self.queue_notice(record, purchase, has_codes);
                purchase.order = Some(new.clone());
                true
            }
            Delivery::Ticket(_) | Delivery::Order(_) => false,
            Delivery::SeatsHeld { .. }
            | Delivery::Incident { .. }
            | Delivery::WaitlistEnded { .. }
            | Delivery::Renewal { .. }
            | Delivery::RenewalChanged { .. }
            | Delivery::Shortage { .. }
            | Delivery::ExchangeRefused { .. } => {
                self.queue_notice(record, purchase, has_codes);
                false
            }
        }
    }

    /// Inserts or replaces a purchase. Returns whether it is new.
    pub(super) fn store_purchase(&mut self, user: UserId, packed: Packed) -> bool {
        self.cancel_review(user);
        self.digest.add(hash_purchase(user, &packed));
        let holdings = Arc::make_mut(self.holdings.get_or_insert_with(user, Arc::default));
        let place = holdings.binary_search_by_key(&packed.id(), Packed::id);
        match place {
            Ok(place) => self
                .digest
                .remove(hash_purchase(user, &core::mem::replace(&mut holdings[place], packed))),
            Err(place) => {
                if holdings.len() == holdings.capacity() {
                    // Most users have few purchases, so the list grows by an eighth instead of
                    // doubling.
                    holdings.reserve_exact(1 + holdings.len() / 8);
                }
                holdings.insert(place, packed);
            }
        }
        if self.is_guest(user) {
            self.index_guest(user);
        }
        place.is_err()
    }

    pub(super) fn remove_purchases(&mut self, user: UserId) {
        for packed in self.holdings.remove(&user).unwrap_or_default().iter() {
            self.digest.remove(hash_purchase(user, packed));
            for key in packed.unpack(user).tickets.iter().filter_map(offer_key) {
                self.offers.remove(&key);
            }
        }
    }

    pub(super) fn write_purchases(&self, writer: &mut FrameWriter<'_>) {
        self.all_purchases().for_each(|(user, packed)| {
            writer.record(PURCHASE, &(user, <&ByteSlice>::from(packed.bytes())))
        });
    }

    /// Restores a record of [`AccountLedger::write_purchases`]. Returns whether it is new.
    pub(super) fn read_purchase(&mut self, bytes: &[u8]) -> Result<bool, CodecError> {
        let record: (UserId, &ByteSlice) = minicbor::decode(bytes)?;
        if minicbor::len(record) != bytes.len() {
            return Err(CodecError::unknown("a field of a purchase"));
        }
        let user = record.0;
        let Restored { packed, has_offer } = Packed::read(record.1)?;
        if has_offer {
            self.offers.extend(packed.unpack(user).tickets.iter().filter_map(offer_key));
        }
        Ok(self.store_purchase(user, packed))
    }

    /// Checks that the purchases of each user are sorted, and adds them to the digest.
    pub(super) fn check_purchases(&self, digest: &mut Accumulator) -> Result<(), String> {
        self.all_purchases().for_each(|(user, packed)| digest.add(hash_purchase(user, packed)));
        match self
            .holdings
            .sorted()
            .into_iter()
            .find(|(_, all)| !all.is_sorted_by(|left, right| left.id() < right.id()))
        {
            Some((user, _)) => Err(format!("the purchases of {user} are out of order")),
            None => Ok(()),
        }
    }
}

/// An import changes the price of a ticket without ending its code, so the record has the known
/// epoch. It follows the new revision of its order.
fn take_new_prices(purchase: &mut Purchase, run: &[Delivery]) {
    for record in run {
        if let Delivery::Ticket(new) = record
            && let Some(old) = purchase.ticket(new.id)
            && (old.epoch == new.epoch && old.price != new.price)
        {
            purchase.put_ticket(TicketRecord { price: new.price, ..old.clone() });
        }
    }
}

/// The user of a record, and its order if it is stored.
fn purchase_of(record: &Delivery) -> (UserId, Option<OrderId>) {
    let order = match record {
        Delivery::Ticket(ticket) => Some(order_of(ticket.id).0),
        Delivery::Order(order) => Some(order.id),
        Delivery::SeatsHeld { .. }
        | Delivery::Incident { .. }
        | Delivery::WaitlistEnded { .. }
        | Delivery::Renewal { .. }
        | Delivery::RenewalChanged { .. }
        | Delivery::Shortage { .. }
        | Delivery::ExchangeRefused { .. } => None,
    };
    (record.user(), order)
}

fn hash_purchase(user: UserId, packed: &Packed) -> u128 {
    RecordHasher::new(PURCHASE.into()).u128(user.0).bytes(packed.bytes()).finish()
}
