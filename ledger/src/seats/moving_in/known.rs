//! Voids the tickets of earlier imports, and changes their places and codes.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::ids::TicketId;
use crate::model::orders::{
    CodeHash, ImportObstacle, ImportResult, ListedOrder, ListedTicket, OldTicket, Order,
    TicketPlace, order_of,
};
use crate::model::tickets::AllDates;
use crate::outcome::Rejection;
use crate::seats::event::EventSale;
use crate::seats::transaction::Transaction;
use crate::states::SeatState;

const CANCELLED_THERE: &str = "cancelled in the earlier ticket system";

/// A row that differs from its ticket.
struct Difference<'a> {
    /// Of the row's order in the command.
    index: u32,
    row: &'a ListedTicket,
    ticket: TicketId,
    from: TicketPlace,
    /// Whether the ticket gets the row's place.
    moves: bool,
    /// Whether the row has other codes than the ticket.
    has_new_codes: bool,
    /// Whether the ticket gets them.
    recodes: bool,
}

impl OldTicket {
    /// Whether a row has another place or other codes.
    pub fn differs_from(&self, row: &ListedTicket) -> bool {
        self.place != row.place || self.has_other_codes_than(row)
    }

    fn has_other_codes_than(&self, row: &ListedTicket) -> bool {
        let has_codes = !row.codes.is_empty() || row.shared_code.is_some();
        has_codes && (self.codes != row.codes || self.shared_code != row.shared_code)
    }
}

impl Order {
    pub(super) fn change_old_ticket(
        &mut self,
        ticket: TicketId,
        change: impl FnOnce(&mut OldTicket),
    ) {
        let ordinal = usize::from(order_of(ticket).1);
        let old = self.import.as_mut().and_then(|old| Arc::make_mut(old).tickets.get_mut(ordinal));
        old.map(change);
    }
}

impl EventSale {
    /// The valid tickets whose rows are not paid.
    pub(super) fn to_drop(&self, order: &ListedOrder) -> Vec<TicketId> {
        let known = order.unpaid.iter().filter_map(|&at| self.imported_ticket(&order.number, at));
        known.filter(|&id| self.issued(id).is_some_and(|(_, ticket)| !ticket.void)).collect()
    }

    /// Whether an imported ticket was used, refunded, transferred, moved or given a new code here.
    pub fn was_changed_here(&self, id: TicketId) -> bool {
        let epochs = self.issued(id).zip(self.old_ticket(id));
        self.book.entries.contains(&id)
            || epochs.is_none_or(|((_, ticket), old)| ticket.epoch != old.epoch)
    }

    /// Whether an imported ticket gets the name of its row. An entry that came with an import is no
    /// change here.
    pub fn takes_imported_name(&self, id: TicketId) -> bool {
        let both = self.issued(id).zip(self.old_ticket(id));
        !self.was_changed_here(id)
            || both.is_some_and(|((_, ticket), old)| {
                old.has_entered.is_some() && ticket.epoch == old.epoch
            })
    }

    /// The ticket that has this code, unless an import has voided it.
    pub(super) fn owner_of_code(&self, code: CodeHash) -> Option<TicketId> {
        let ticket = self.claim_of(code)?.ticket;
        (!self.old_ticket(ticket)?.is_dropped).then_some(ticket)
    }
}

impl Transaction<'_> {
    /// Voids the tickets whose rows are not paid. Nothing is owed for them. Returns their number.
    pub(super) fn drop_tickets(&mut self, order: &ListedOrder) -> u32 {
        self.drop_imported(self.sale.to_drop(order), CANCELLED_THERE)
    }

    pub(super) fn drop_imported(&mut self, mut tickets: Vec<TicketId>, reason: &str) -> u32 {
        tickets.sort_unstable();
        let at = self.now.at;
        for run in tickets.chunk_by(|left, right| order_of(*left).0 == order_of(*right).0) {
            let ordinals = Vec::from_iter(run.iter().map(|&id| order_of(id).1));
            self.void_quietly(order_of(run[0]).0, &ordinals, |order| {
                order.record_voids(&ordinals, reason, at);
                run.iter().for_each(|&id| order.change_old_ticket(id, |old| old.is_dropped = true));
            });
        }
        tickets.len() as u32
    }

    /// Takes codes from the tickets that give them up. `heir` gets the entry of one that was used,
    /// so that its code does not admit again.
    pub(super) fn take_codes(&mut self, codes: &[CodeHash], heir: TicketId) {
        for code in codes {
            let Some(id) = self.sale.claim_of(*code).map(|claim| claim.ticket) else { continue };
            self.change_order(order_of(id).0, |order| {
                order.change_old_ticket(id, |old| old.codes.retain(|own| own != code));
            });
            self.move_entry(id, heir);
        }
    }

    /// Gives known tickets the places and codes of their rows. They can swap both. Returns those
    /// that have changed.
    pub(super) fn change_tickets(
        &mut self,
        orders: &[ListedOrder],
        result: &mut ImportResult,
    ) -> Result<BTreeSet<TicketId>, Rejection> {
        let mut changed = BTreeSet::new();
        let mut differences = self.differences(orders, result);
        self.cancel_impossible_moves(&mut differences);
        self.cancel_impossible_codes(&mut differences);
        for one in differences.iter().filter(|one| one.moves) {
            match one.from {
                TicketPlace::Seat(seat) => self.free_seats(alloc::vec![seat]),
                TicketPlace::Area(area) => self.free_places(area, SeatState::Sold, 1, None),
            }
        }

        for Difference { index, row, ticket, from, moves, has_new_codes, recodes } in differences {
            let mut note = |obstacle| result.obstacles.push((index, row.position, obstacle));
            if has_new_codes && !recodes {
                note(ImportObstacle::NewCodeTaken);
            }
            if from != row.place && !moves {
                note(ImportObstacle::NewPlaceTaken);
            }
            if moves || recodes {
                self.change_ticket(ticket, row, moves, recodes)?;
                changed.insert(ticket);
            }
        }
        Ok(changed)
    }

    fn differences<'a>(
        &self,
        orders: &'a [ListedOrder],
        result: &mut ImportResult,
    ) -> Vec<Difference<'a>> {
        let mut found = Vec::new();
        for (index, order) in (0..).zip(orders) {
            for row in &order.paid {
                let ticket = self.sale.imported_ticket(&order.number, row.position);
                let old = ticket.and_then(|id| self.sale.old_ticket(id));
                let Some((ticket, old)) = ticket.zip(old.filter(|old| old.differs_from(row)))
                else {
                    continue;
                };
                if self.sale.was_changed_here(ticket) {
                    result.obstacles.push((index, row.position, ImportObstacle::ChangedHere));
                } else {
                    let has_new_codes = old.has_other_codes_than(row);
                    found.push(Difference {
                        index,
                        row,
                        ticket,
                        from: old.place,
                        moves: old.place != row.place,
                        has_new_codes,
                        recodes: has_new_codes,
                    });
                }
            }
        }
        found
    }

    /// A ticket that cannot move keeps its place, which another move may have counted on.
    fn cancel_impossible_moves(&self, differences: &mut [Difference<'_>]) {
        #[derive(Default)]
        struct Traffic {
            leaving: usize,
            arriving: Vec<usize>,
        }
        let mut places = BTreeMap::<TicketPlace, Traffic>::new();
        for (at, one) in differences.iter().enumerate().filter(|(_, one)| one.moves) {
            places.entry(one.row.place).or_default().arriving.push(at);
            let is_reusable = one.from.seat().is_none_or(|seat| self.sale.stays_importable(seat));
            places.entry(one.from).or_default().leaving += usize::from(is_reusable);
        }

        let mut unchecked = Vec::from_iter(places.keys().copied());
        while let Some(place) = unchecked.pop() {
            let traffic = places.entry(place).or_default();
            let room = self.sale.room_for_import(place) as usize + traffic.leaving;
            for at in traffic.arriving.split_off(room.min(traffic.arriving.len())) {
                differences[at].moves = false;
                let from = places.entry(differences[at].from).or_default();
                from.leaving = from.leaving.saturating_sub(1);
                unchecked.push(differences[at].from);
            }
        }
    }

    /// A ticket that cannot get its new codes keeps its old ones, which another row may have
    /// counted on.
    fn cancel_impossible_codes(&self, differences: &mut [Difference<'_>]) {
        let recoded = differences.iter().enumerate().filter(|(_, one)| one.recodes);
        let rows = BTreeMap::from_iter(recoded.clone().map(|(_, one)| (one.ticket, one.row)));
        let mut wanted = BTreeSet::new();
        let mut heirs = BTreeMap::<TicketId, Vec<usize>>::new();
        let mut impossible = Vec::new();
        for (at, one) in recoded {
            for code in &one.row.codes {
                let gives_up =
                    |owner| rows.get(&owner).is_some_and(|row| !row.codes.contains(code));
                match self.sale.owner_of_code(*code) {
                    Some(owner) if owner == one.ticket => (),
                    _ if !wanted.insert(code) => impossible.push(at),
                    Some(owner) if gives_up(owner) => heirs.entry(owner).or_default().push(at),
                    Some(_) => impossible.push(at),
                    None => (),
                }
            }
        }

        while let Some(at) = impossible.pop() {
            differences[at].recodes = false;
            impossible.extend(heirs.remove(&differences[at].ticket).unwrap_or_default());
        }
    }

    /// The ticket's own code ends, and the codes of its row stand for the new epoch.
    fn change_ticket(
        &mut self,
        id: TicketId,
        row: &ListedTicket,
        moves: bool,
        recodes: bool,
    ) -> Result<(), Rejection> {
        if moves {
            self.occupy_imported(row.place, id);
        }
        if recodes {
            self.take_codes(&row.codes, id);
        }
        let level = self.sale.level_of(row.place);
        let (order, ordinal) = order_of(id);
        let mut buyer = None;
        self.change_order(order, |order| {
            buyer = Some(order.user);
            let ticket = &mut Arc::make_mut(&mut order.tickets)[usize::from(ordinal)];
            if moves {
                ticket.place = row.place;
                ticket.level = level;
            }
            let (place, epoch) = (ticket.place, ticket.epoch.saturating_add(1));
            order.change_old_ticket(id, |old| {
                old.place = place;
                old.epoch = epoch;
                if recodes {
                    old.codes.clone_from(&row.codes);
                    old.shared_code = row.shared_code;
                }
            });
        });
        buyer.map_or(Ok(()), |user| {
            self.move_ticket(id, user, None, Some(AllDates::Quiet)).map(drop)
        })
    }
}
