//! Finds the imported tickets of a sale. It is derived from the orders.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::cow::CowMap;
use crate::ids::{HoldId, TicketId};
use crate::model::orders::{
    CodeHash, ImportChoice, ListedOrder, ListedTicket, OLD_KEYS_MAX, OldKey, OldTicket, Order,
    position_key,
};
use crate::model::tickets::Claim;
use crate::outcome::Rejection;
use crate::seats::Reservation;
use crate::seats::event::EventSale;
use crate::seats::validate::malformed;

#[derive(Clone, Debug, Default)]
pub(crate) struct ImportIndex {
    /// By [`position_key`], without the tickets that an import has voided.
    positions: CowMap<u128, TicketId>,
    /// By [`CodeHash::key`].
    codes: CowMap<u128, TicketId>,
    /// The tickets that share the code of another, ascending, by [`CodeHash::key`].
    sharers: CowMap<u128, Vec<TicketId>>,
    /// The number of valid tickets.
    pub(crate) valid: u32,
}

/// What a sale keeps about the system that its tickets have come from. Most sales have none.
#[derive(Clone, Debug, Default)]
pub(crate) struct OldSystem {
    /// They verify the codes of tickets that were imported from another boxoffice.
    pub keys: BTreeSet<OldKey>,
    pub choices: BTreeSet<ImportChoice>,
}

impl ImportIndex {
    pub(crate) fn add(&mut self, order: &Order) {
        let Some(import) = &order.import else { return };
        for (id, ticket, old) in order.old_tickets() {
            self.valid += u32::from(!ticket.void);
            if !old.is_dropped {
                self.positions.insert(position_key(&import.number, old.position), id);
            }
            old.codes.iter().for_each(|code| _ = self.codes.insert(code.key(), id));
            if let Some(code) = old.shared_code {
                let mut all = self.sharers.remove(&code.key()).unwrap_or_default();
                all.insert(all.partition_point(|other| *other < id), id);
                self.sharers.insert(code.key(), all);
            }
        }
    }

    pub(crate) fn remove(&mut self, order: &Order) {
        let Some(import) = &order.import else { return };
        for (id, ticket, old) in order.old_tickets() {
            self.valid -= u32::from(!ticket.void);
            if !old.is_dropped {
                self.positions.remove(&position_key(&import.number, old.position));
            }
            old.codes.iter().for_each(|code| _ = self.codes.remove(&code.key()));
            if let Some(code) = old.shared_code {
                let mut all = self.sharers.remove(&code.key()).unwrap_or_default();
                all.retain(|other| *other != id);
                if !all.is_empty() {
                    self.sharers.insert(code.key(), all);
                }
            }
        }
    }

    /// Whether no two tickets of these orders have one position or one code.
    pub(crate) fn is_unambiguous<'a>(&self, orders: impl Iterator<Item = &'a Order>) -> bool {
        let count = |(positions, codes), (_, _, old): (_, _, &OldTicket)| {
            (positions + usize::from(!old.is_dropped), codes + old.codes.len())
        };
        let counted = orders.flat_map(Order::old_tickets).fold((0, 0), count);
        counted == (self.positions.len(), self.codes.len())
    }
}

impl PartialEq for ImportIndex {
    fn eq(&self, other: &Self) -> bool {
        (self.valid, self.positions.sorted(), self.codes.sorted())
            == (other.valid, other.positions.sorted(), other.codes.sorted())
            && self.sharers.sorted() == other.sharers.sorted()
    }
}

impl EventSale {
    /// # Errors
    /// If the event is a bundle, or is cancelled.
    pub fn check_takes_import(&self) -> Result<(), Rejection> {
        self.check_not_bundle("a bundle takes no import: import its tickets into each date")?;
        self.check_not_cancelled()
    }

    /// Whether any ticket can be found by its position or its code in another system.
    pub fn has_imports(&self) -> bool {
        !self.imports.positions.is_empty() || self.has_old_codes()
    }

    /// Whether any ticket has a code of another system.
    pub fn has_old_codes(&self) -> bool {
        !self.imports.codes.is_empty() || !self.imports.sharers.is_empty()
    }

    /// The keys of the clusters that its tickets have come from.
    pub fn old_keys(&self) -> impl Iterator<Item = OldKey> + '_ {
        self.old_system.iter().flat_map(|old| &old.keys).copied()
    }

    pub(crate) fn old_system_mut(&mut self) -> &mut OldSystem {
        Arc::make_mut(self.old_system.get_or_insert_default())
    }

    /// How its earlier imports have read their files.
    pub fn import_choices(&self) -> impl Iterator<Item = &ImportChoice> {
        self.old_system.iter().flat_map(|old| &old.choices)
    }

    /// Those of these keys that it does not have yet.
    ///
    /// # Errors
    /// If it takes no import, or would have too many.
    pub fn new_old_keys(&self, keys: &[OldKey]) -> Result<BTreeSet<OldKey>, Rejection> {
        self.check_takes_import()?;
        let known = BTreeSet::from_iter(self.old_keys());
        let new = BTreeSet::from_iter(keys.iter().copied().filter(|key| !known.contains(key)));
        if known.len() + new.len() > OLD_KEYS_MAX {
            return Err(malformed("/keys", format!("at most {OLD_KEYS_MAX} keys for an event")));
        }
        Ok(new)
    }

    /// What a code of another system stands for. The scan decides whether it still admits.
    pub fn claim_of(&self, code: CodeHash) -> Option<Claim> {
        self.old_claim(*self.imports.codes.get(&code.key())?)
    }

    /// The same, followed by the tickets that share the code.
    pub fn claims_of(&self, code: CodeHash) -> impl Iterator<Item = Claim> + '_ {
        let sharers = self.sharers_of(code).iter().filter_map(|ticket| self.old_claim(*ticket));
        self.claim_of(code).into_iter().chain(sharers)
    }

    /// The tickets that a code admits beside the one that has it.
    pub fn sharers_of(&self, code: CodeHash) -> &[TicketId] {
        self.imports.sharers.get(&code.key()).map_or(&[], Vec::as_slice)
    }

    fn old_claim(&self, ticket: TicketId) -> Option<Claim> {
        Some(Claim { event: self.id, ticket, epoch: self.old_ticket(ticket)?.epoch })
    }

    /// The ticket for a position of an old order, unless an import has voided it.
    pub fn imported_ticket(&self, number: &str, position: u32) -> Option<TicketId> {
        self.imports.positions.get(&position_key(number, position)).copied()
    }

    /// The reservations that imports have made for pending orders. Each has the old number as its
    /// name.
    pub fn pending_imports(&self) -> Vec<&Reservation> {
        let is_pending = |one: &&Reservation| one.id == HoldId::of_pending(self.id, &one.name);
        self.reservations().filter(is_pending).collect()
    }

    pub(super) fn old_ticket(&self, ticket: TicketId) -> Option<&OldTicket> {
        self.issued(ticket)?.0.old_ticket(ticket)
    }

    /// The paid rows of an order that have no ticket yet.
    pub fn new_tickets<'a>(
        &self,
        order: &'a ListedOrder,
    ) -> impl Iterator<Item = &'a ListedTicket> {
        order.paid.iter().filter(|row| self.imported_ticket(&order.number, row.position).is_none())
    }
}
