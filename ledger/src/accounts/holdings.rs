//! The tickets and orders of each user, as delivered by event groups.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::{AccountLedger, hash_order, hash_ticket};
use crate::change::Change;
use crate::command::{Delivery, OrderRecord};
use crate::digest::Accumulator;
use crate::ids::{OrderId, TicketId, UserId};
use crate::tickets::TicketRecord;

impl AccountLedger {
    /// A page of a user's tickets, including void ones, newest first. Starts after ticket `after` and has at most `limit` tickets.
    pub fn tickets_of(&self, user: UserId, after: Option<TicketId>, limit: usize) -> Vec<&TicketRecord> {
        let all = self.holdings.get(&user).into_iter().flat_map(|holdings| holdings.tickets_before(after));
        all.take(limit).collect()
    }

    pub fn ticket(&self, user: UserId, id: TicketId) -> Option<&TicketRecord> {
        self.holdings.get(&user)?.ticket(id)
    }

    /// A page of a user's orders, like [`AccountLedger::tickets_of`].
    pub fn orders_of(&self, user: UserId, after: Option<OrderId>, limit: usize) -> Vec<&OrderRecord> {
        let all = self.holdings.get(&user).into_iter().flat_map(|holdings| holdings.orders_before(after));
        all.take(limit).collect()
    }

    pub fn order(&self, user: UserId, id: OrderId) -> Option<&OrderRecord> {
        self.holdings.get(&user)?.order(id)
    }

    /// Stores records from event groups.
    pub(super) fn deliver(&mut self, records: &[Delivery], changes: &mut Vec<Change>) {
        let mut touched = BTreeSet::new();
        for record in records {
            if self.put(record, true) {
                touched.insert(record.user());
            }
        }
        changes.extend(touched.into_iter().map(|user| Change::Account { user }));
    }

    /// Stores a record. A known record is only looked up, so that data shared with a snapshot is not copied. If `is_news`, the user is
    /// notified.
    pub(super) fn put(&mut self, record: &Delivery, is_news: bool) -> bool {
        let user = record.user();
        let holdings = self.holdings.get(&user);
        let is_known = match record {
            Delivery::Ticket(ticket) => holdings.is_some_and(|holdings| holdings.has_ticket(ticket.id, ticket.epoch)),
            Delivery::Order(order) => holdings.is_some_and(|holdings| holdings.has_order(order.id, order.revision)),
            Delivery::SeatsHeld { .. } | Delivery::Incident { .. } => {
                self.queue_notice(record);
                true
            }
        };
        if is_known {
            return false;
        }
        if is_news {
            self.queue_notice(record);
        }
        if let Delivery::Ticket(ticket) = record {
            self.index_offer(ticket);
        }
        let holdings = Arc::make_mut(self.holdings.get_or_insert_with(user, Arc::default));
        let stored = match record {
            Delivery::Ticket(ticket) => holdings.put_ticket(ticket, &mut self.digest),
            Delivery::Order(order) => holdings.put_order(order, &mut self.digest),
            Delivery::SeatsHeld { .. } | Delivery::Incident { .. } => false,
        };
        self.index_guest(user);
        stored
    }
}

/// The records of one user. Each list is ascending by id and so by creation time.
#[derive(Clone, Debug, Default)]
pub struct Holdings {
    tickets: Vec<Arc<TicketRecord>>,
    orders: Vec<Arc<OrderRecord>>,
}

impl Holdings {
    /// Stores a ticket unless the same or a newer epoch is stored. Returns whether it was stored.
    pub fn put_ticket(&mut self, ticket: &TicketRecord, digest: &mut Accumulator) -> bool {
        let place = self.tickets.binary_search_by(|known| known.id.cmp(&ticket.id));
        let old = place.ok().map(|place| &self.tickets[place]);
        if old.is_some_and(|old| old.epoch >= ticket.epoch) {
            return false;
        }
        if let Some(old) = old {
            digest.remove(hash_ticket(old));
        }
        digest.add(hash_ticket(ticket));
        let new = Arc::new(ticket.clone());
        match place {
            Ok(place) => self.tickets[place] = new,
            Err(place) => self.tickets.insert(place, new),
        }
        true
    }

    /// Stores an order unless the same or a newer revision is stored. Returns whether it was stored.
    pub fn put_order(&mut self, order: &OrderRecord, digest: &mut Accumulator) -> bool {
        let place = self.orders.binary_search_by(|known| known.id.cmp(&order.id));
        let old = place.ok().map(|place| &self.orders[place]);
        if old.is_some_and(|old| old.revision >= order.revision) {
            return false;
        }
        if let Some(old) = old {
            digest.remove(hash_order(old));
        }
        digest.add(hash_order(order));
        let new = Arc::new(order.clone());
        match place {
            Ok(place) => self.orders[place] = new,
            Err(place) => self.orders.insert(place, new),
        }
        true
    }

    /// Whether this epoch of a ticket, or a newer one, is stored.
    pub fn has_ticket(&self, id: TicketId, epoch: u32) -> bool {
        self.ticket(id).is_some_and(|known| known.epoch >= epoch)
    }

    /// Whether this revision of an order, or a newer one, is stored.
    pub fn has_order(&self, id: OrderId, revision: u32) -> bool {
        self.order(id).is_some_and(|known| known.revision >= revision)
    }

    pub fn ticket(&self, id: TicketId) -> Option<&TicketRecord> {
        let place = self.tickets.binary_search_by(|known| known.id.cmp(&id)).ok()?;
        self.tickets.get(place).map(|ticket| &**ticket)
    }

    pub fn order(&self, id: OrderId) -> Option<&OrderRecord> {
        let place = self.orders.binary_search_by(|known| known.id.cmp(&id)).ok()?;
        self.orders.get(place).map(|order| &**order)
    }

    /// Tickets with an id below `after`, newest first; all of them without `after`.
    pub fn tickets_before(&self, after: Option<TicketId>) -> impl Iterator<Item = &TicketRecord> {
        let end = after.map_or(self.tickets.len(), |id| self.tickets.partition_point(|known| known.id < id));
        self.tickets[..end].iter().rev().map(|ticket| &**ticket)
    }

    /// Orders with an id below `after`, newest first; all of them without `after`.
    pub fn orders_before(&self, after: Option<OrderId>) -> impl Iterator<Item = &OrderRecord> {
        let end = after.map_or(self.orders.len(), |id| self.orders.partition_point(|known| known.id < id));
        self.orders[..end].iter().rev().map(|order| &**order)
    }

    pub fn tickets(&self) -> &[Arc<TicketRecord>] {
        &self.tickets
    }

    pub fn orders(&self) -> &[Arc<OrderRecord>] {
        &self.orders
    }

    /// Checks that the records are sorted and belong to this user, and adds them to the digest.
    pub fn check(&self, user: UserId, digest: &mut Accumulator) -> Result<(), String> {
        self.tickets.iter().for_each(|ticket| digest.add(hash_ticket(ticket)));
        self.orders.iter().for_each(|order| digest.add(hash_order(order)));
        let sorted =
            self.tickets.is_sorted_by(|left, right| left.id < right.id) && self.orders.is_sorted_by(|left, right| left.id < right.id);
        let own = self.tickets.iter().all(|ticket| ticket.user == user) && self.orders.iter().all(|order| order.user == user);
        if sorted && own { Ok(()) } else { Err(format!("the records of {user} are out of order or of another user")) }
    }
}

impl AccountLedger {
    /// The tickets of all users, by owner and id.
    pub fn tickets(&self) -> impl Iterator<Item = &TicketRecord> {
        let owners = self.holdings.sorted().into_iter();
        owners.flat_map(|(_, holdings)| holdings.tickets().iter().map(|ticket| &**ticket))
    }

    /// The orders of all users, by buyer and id.
    pub fn orders(&self) -> impl Iterator<Item = &OrderRecord> {
        let buyers = self.holdings.sorted().into_iter();
        buyers.flat_map(|(_, holdings)| holdings.orders().iter().map(|order| &**order))
    }
}
