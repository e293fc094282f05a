//! Divides the orders of a file into commands, and tries those on a copy of the sale.

use alloc::collections::BTreeSet;
use alloc::vec;
use alloc::vec::Vec;

use crate::digest::Accumulator;
use crate::feature_level::FeatureLevel;
use crate::ids::{HoldId, OrderId, TicketId, UserId};
use crate::model::orders::{
    IMPORT_TICKETS_MAX, ImportResult, ListedOrder, ListedTicket, TicketPlace,
};
use crate::outbox::Outbox;
use crate::outcome::Rejection;
use crate::seats::event::EventSale;
use crate::seats::schedule::Schedule;
use crate::seats::transaction::Transaction;
use crate::time::Now;

/// The tickets in an ordinary command. The group's other events wait while it is applied.
pub(super) const BATCH_TICKETS: usize = 200;

impl EventSale {
    /// The orders of each command, without those that equal what was imported. Orders that free a
    /// place or a code come first, in one command with those that want it.
    ///
    /// # Errors
    /// If no command is large enough for that, while buyers could take the places.
    pub fn import_batches(
        &self,
        orders: Vec<ListedOrder>,
        now: Now,
    ) -> Result<Vec<Vec<ListedOrder>>, Rejection> {
        self.import_batches_of(orders, now, IMPORT_TICKETS_MAX)
    }

    /// The same for commands of at most `most` rows, which no order may exceed.
    ///
    /// # Errors
    /// Those of [`Self::import_batches`].
    pub fn import_batches_of(
        &self,
        mut orders: Vec<ListedOrder>,
        now: Now,
        most: usize,
    ) -> Result<Vec<Vec<ListedOrder>>, Rejection> {
        orders.retain(|order| self.differs(order));
        let freed = BTreeSet::from_iter(orders.iter().flat_map(|order| self.freed_by(order)));
        let wants_freed = |order: &ListedOrder| {
            let places = order.paid.iter().map(|row| &row.place);
            places.chain(&order.pending).any(|place| freed.contains(place))
        };
        let givers = BTreeSet::from_iter(orders.iter().flat_map(|order| self.code_givers(order)));
        let gives = |order: &ListedOrder| {
            let known = |row: &ListedTicket| self.imported_ticket(&order.number, row.position);
            !self.freed_by(order).is_empty()
                || order.paid.iter().filter_map(known).any(|ticket| givers.contains(&ticket))
        };
        let (mut contested, others): (Vec<_>, Vec<_>) = orders.into_iter().partition(gives);
        let (takers, others): (Vec<_>, Vec<_>) = others.into_iter().partition(wants_freed);
        contested.extend(takers);

        let mut batches = if contested.iter().map(size_of_order).sum::<usize>() > most {
            self.contested_batches(contested, now, most)?
        } else {
            chunks(contested, most)
        };
        batches.extend(chunks(others, BATCH_TICKETS.min(most)));
        Ok(batches)
    }

    /// What these commands would do now, and the sale after them.
    ///
    /// # Errors
    /// Those of the commands.
    pub fn try_import(
        &self,
        batches: &[Vec<ListedOrder>],
        now: Now,
    ) -> Result<(Vec<ImportResult>, Self), Rejection> {
        let mut copy = self.clone();
        let try_batch = |(nth, orders): (u64, &Vec<ListedOrder>)| {
            let mut tx = Transaction {
                now,
                feature_level: FeatureLevel::newest(),
                restored_at: None,
                sale: &mut copy,
                digest: &mut Accumulator::default(),
                outbox: &mut Outbox::default(),
                schedule: &mut Schedule::default(),
                changes: &mut Vec::new(),
            };
            // No real order is this old.
            tx.import_orders(UserId(0), OrderId::for_tickets(nth, self.id.slot(), 0), orders)
        };
        let results = (0..).zip(batches).map(try_batch).collect::<Result<_, _>>()?;
        Ok((results, copy))
    }

    /// Whether an import of a row has something to change in its ticket, other than the name.
    pub(super) fn differs_from_row(&self, id: TicketId, row: &ListedTicket) -> bool {
        self.old_ticket(id).is_none_or(|old| old.differs_from(row))
            || self.has_other_buyer(id, row)
            || self.has_other_price(id, row)
            || self.new_scan(id, row).is_some()
    }

    fn differs(&self, order: &ListedOrder) -> bool {
        let is_same = order.paid.iter().all(|row| {
            let known = self.imported_ticket(&order.number, row.position);
            known.is_some_and(|id| !self.differs_from_row(id, row))
        });
        !is_same || !self.to_drop(order).is_empty() || self.pending_of(order) != order.pending
    }

    /// The other tickets that have the codes of an order's rows.
    fn code_givers(&self, order: &ListedOrder) -> Vec<TicketId> {
        let of_rows = order.paid.iter().flat_map(|row| {
            let own = self.imported_ticket(&order.number, row.position);
            let owners = row.codes.iter().filter_map(|code| self.owner_of_code(*code));
            owners.filter(move |owner| Some(*owner) != own)
        });
        of_rows.collect()
    }

    /// The places that an order's rows give up.
    pub(super) fn freed_by(&self, order: &ListedOrder) -> Vec<TicketPlace> {
        let dropped = self.to_drop(order).into_iter().filter_map(|id| self.issued(id));
        let moved = order.paid.iter().filter_map(|row| {
            let old = self.old_ticket(self.imported_ticket(&order.number, row.position)?)?;
            (old.place != row.place).then_some(old.place)
        });
        let reserved = Some(self.pending_of(order)).filter(|places| *places != order.pending);
        let reserved = reserved.unwrap_or_default().iter().copied();
        dropped.map(|(_, ticket)| ticket.place).chain(moved).chain(reserved).collect()
    }

    /// The places that are reserved for an order.
    pub(super) fn pending_of(&self, order: &ListedOrder) -> &[TicketPlace] {
        let reservation = self.reservation(HoldId::of_pending(self.id, &order.number));
        reservation.map_or(&[], |reservation| &reservation.places)
    }
}

/// What an order counts towards the limit of a command.
pub(super) fn size_of_order(order: &ListedOrder) -> usize {
    order.size().max(1)
}

/// No order is divided.
fn chunks(orders: Vec<ListedOrder>, most: usize) -> Vec<Vec<ListedOrder>> {
    let mut chunks: Vec<Vec<ListedOrder>> = Vec::new();
    let mut size = 0;
    for order in orders {
        let own = size_of_order(&order);
        size += own;
        match chunks.last_mut().filter(|_| size <= most) {
            Some(last) => last.push(order),
            None => {
                size = own;
                chunks.push(vec![order]);
            }
        }
    }
    chunks
}
