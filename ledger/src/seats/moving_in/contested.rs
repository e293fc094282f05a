//! Divides orders that pass places and codes on to each other, if one command cannot take them all.
//!
//! Between two commands, buyers and the waiting list can take any free place. So a place must be
//! freed in the command that fills it again. That takes two steps:
//!
//! 1. Moves can form a chain or a circle of any length: A takes B's seat, B takes C's, and so on.
//!    Swaps shorten it and free nothing: A and B swap, so A has arrived, and B waits in A's seat.
//! 2. The orders are cut into parts: each void, each move, and the rest. A part that wants a place
//!    or a code forms a group with the part that gives it up. A group that exceeds a command is
//!    refused while the sale is open, and divided otherwise.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;
use alloc::{format, vec};
use core::mem::take;

use super::batches::{BATCH_TICKETS, size_of_order};
use crate::model::orders::{CodeHash, ListedOrder, ListedTicket, TicketPlace};
use crate::outcome::Rejection;
use crate::seats::event::EventSale;
use crate::states::SaleState;
use crate::time::Now;

/// What only one ticket can have, or a limited number of them.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Claim {
    Place(TicketPlace),
    Code(CodeHash),
}

/// A known ticket that will get another place.
struct Move<'a> {
    number: &'a str,
    row: &'a ListedTicket,
    from: TicketPlace,
}

impl EventSale {
    /// Commands of at most `most` rows, which together do what one with all `orders` would.
    pub(super) fn contested_batches(
        &self,
        orders: Vec<ListedOrder>,
        now: Now,
        most: usize,
    ) -> Result<Vec<Vec<ListedOrder>>, Rejection> {
        let (_, after) = self.try_import(core::slice::from_ref(&orders), now)?;
        let mut batches = self.swaps(&self.moves(&orders, &after), BATCH_TICKETS.min(most));
        let swapped = self.try_import(&batches, now)?.1;
        let parts = Vec::from_iter(orders.into_iter().flat_map(|order| swapped.parts(order)));
        let groups = swapped.groups(parts);
        let is_large = |group: &&Vec<_>| group.iter().map(size_of_order).sum::<usize>() > most;
        let large = groups.iter().find(is_large).filter(|_| self.head.state == SaleState::OnSale);
        if let Some(part) = large.and_then(|group| group.iter().max_by_key(|part| part.size())) {
            let detail = format!(
                "the order {} passes on so many places that buyers could take some meanwhile: \
                 pause the sale for this import",
                part.number
            );
            return Err(Rejection::WrongState { detail });
        }
        batches.extend(pack(groups, most));
        Ok(batches)
    }

    /// The moves that succeed in `after`, and whose present places another ticket can wait in.
    fn moves<'a>(&self, orders: &'a [ListedOrder], after: &Self) -> Vec<Move<'a>> {
        let mut moves = Vec::new();
        for order in orders.iter().filter(|order| self.is_divisible(order)) {
            let number = order.number.as_str();
            for row in &order.paid {
                let from = self.imported_place(number, row).filter(|from| {
                    *from != row.place
                        && after.imported_place(number, row) == Some(row.place)
                        && from.seat().is_none_or(|seat| self.stays_importable(seat))
                });
                moves.extend(from.map(|from| Move { number, row, from }));
            }
        }
        moves
    }

    /// Swaps tickets until no move waits for another.
    fn swaps(&self, moves: &[Move<'_>], most: usize) -> Vec<Vec<ListedOrder>> {
        // A slot is the place that one move starts from. It has the index of that move.
        let mut occupants = Vec::from_iter(0..moves.len());
        let mut open = BTreeMap::<TicketPlace, Vec<usize>>::new();
        moves
            .iter()
            .enumerate()
            .for_each(|(slot, one)| open.entry(one.from).or_default().push(slot));
        let has_arrived = |mover: usize, slot: usize| moves[mover].row.place == moves[slot].from;

        let mut batches = Vec::new();
        let mut placed = BTreeMap::new();
        for slot in 0..moves.len() {
            while !has_arrived(occupants[slot], slot) {
                let Some(slots) = open.get_mut(&moves[occupants[slot]].row.place) else { break };
                let mut popped = core::iter::from_fn(|| slots.pop());
                let Some(other) = popped.find(|at| !has_arrived(occupants[*at], *at)) else {
                    break;
                };
                if placed.len() + 2 > most {
                    batches.push(self.placements(moves, take(&mut placed)));
                }
                occupants.swap(slot, other);
                placed.extend([slot, other].map(|at| (occupants[at], moves[at].from)));
            }
        }
        batches.extend((!placed.is_empty()).then(|| self.placements(moves, placed)));
        batches
    }

    /// A command that gives some of the `moves` these places, and changes nothing else.
    fn placements(
        &self,
        moves: &[Move<'_>],
        places: BTreeMap<usize, TicketPlace>,
    ) -> Vec<ListedOrder> {
        let placed = places.into_iter().filter_map(|(mover, place)| {
            let Move { number, row, .. } = moves[mover];
            let buyer = self.issued(self.imported_ticket(number, row.position)?)?.0.user;
            let row = ListedTicket { place, buyer, last_scan: None, ..row.clone() };
            let row = ListedTicket { codes: Vec::new(), shared_code: None, ..row };
            Some(ListedOrder { number: number.into(), paid: vec![row], ..ListedOrder::default() })
        });
        merged(placed)
    }

    /// Each void of an order, each row with another place or code, and the rest.
    fn parts(&self, order: ListedOrder) -> Vec<ListedOrder> {
        if !self.is_divisible(&order) {
            return vec![order];
        }
        let ListedOrder { number, paid, unpaid, .. } = order;
        let part =
            |paid, unpaid| ListedOrder { number: number.clone(), paid, unpaid, pending: vec![] };
        let (changed, rest): (Vec<_>, Vec<_>) = paid.into_iter().partition(|row| {
            let id = self.imported_ticket(&number, row.position);
            id.and_then(|id| self.old_ticket(id)).is_some_and(|old| old.differs_from(row))
        });
        let voids = unpaid.into_iter().map(|position| part(Vec::new(), vec![position]));
        let changes = changed.into_iter().map(|row| part(vec![row], Vec::new()));
        voids.chain(changes).chain((!rest.is_empty()).then(|| part(rest, Vec::new()))).collect()
    }

    /// A command must list all pending places of an order, so such an order stays whole.
    fn is_divisible(&self, order: &ListedOrder) -> bool {
        order.pending.is_empty() && self.pending_of(order).is_empty()
    }

    /// Joins each part that wants something with one that gives it up. In a group, the parts that
    /// want nothing come first.
    fn groups(&self, parts: Vec<ListedOrder>) -> Vec<Vec<ListedOrder>> {
        let mut givers = BTreeMap::<Claim, Vec<usize>>::new();
        for (index, part) in parts.iter().enumerate().rev() {
            self.given_by(part)
                .into_iter()
                .for_each(|one| givers.entry(one).or_default().push(index));
        }
        let mut partners = vec![Vec::new(); parts.len()];
        let mut wants_any = vec![false; parts.len()];
        for (index, part) in parts.iter().enumerate() {
            for claim in self.wanted_by(part) {
                let Some(giver) = givers.get_mut(&claim).and_then(Vec::pop) else { continue };
                partners[index].push(giver);
                partners[giver].push(index);
                wants_any[index] = true;
            }
        }

        let mut parts = Vec::from_iter(parts.into_iter().map(Some));
        let mut groups = Vec::new();
        for first in 0..parts.len() {
            let (mut group, mut next) = (Vec::new(), vec![first]);
            while let Some(index) = next.pop() {
                group.extend(parts[index].take().map(|part| (wants_any[index], part)));
                next.append(&mut partners[index]);
            }
            group.sort_by_key(|(wants_any, _)| *wants_any);
            groups.push(group.into_iter().map(|(_, part)| part).collect());
        }
        groups
    }

    fn given_by(&self, part: &ListedOrder) -> Vec<Claim> {
        let old = |position| self.old_ticket(self.imported_ticket(&part.number, position)?);
        let voided = part.unpaid.iter().filter_map(|at| old(*at)).flat_map(|old| &old.codes);
        let recoded = part.paid.iter().flat_map(|row| {
            let codes = old(row.position).into_iter().flat_map(|old| &old.codes);
            codes.filter(|code| !row.codes.contains(code))
        });
        let places = self.freed_by(part).into_iter().map(Claim::Place);
        places.chain(voided.chain(recoded).copied().map(Claim::Code)).collect()
    }

    fn wanted_by(&self, part: &ListedOrder) -> Vec<Claim> {
        let is_new =
            |row: &&ListedTicket| self.imported_place(&part.number, row) != Some(row.place);
        let places = part.paid.iter().filter(is_new).map(|row| row.place);
        let pending =
            part.pending.iter().copied().filter(|_| self.pending_of(part) != part.pending);
        let codes = part.paid.iter().flat_map(|row| row.codes.iter().copied().map(Claim::Code));
        places.chain(pending).map(Claim::Place).chain(codes).collect()
    }

    /// The place with which a row was last imported.
    fn imported_place(&self, number: &str, row: &ListedTicket) -> Option<TicketPlace> {
        Some(self.old_ticket(self.imported_ticket(number, row.position)?)?.place)
    }
}

/// Fills ordinary commands with whole groups. A larger group gets its own command, and is divided
/// only if it exceeds `most` rows.
fn pack(groups: impl IntoIterator<Item = Vec<ListedOrder>>, most: usize) -> Vec<Vec<ListedOrder>> {
    let mut batches = Vec::new();
    let (mut batch, mut size) = (Vec::new(), 0);
    for group in groups {
        let whole = group.iter().map(size_of_order).sum::<usize>();
        let mut is_full = size + whole > BATCH_TICKETS.min(most);
        for part in group {
            let own = size_of_order(&part);
            if (take(&mut is_full) || size + own > most) && size > 0 {
                batches.push(merged(take(&mut batch)));
                size = 0;
            }
            size += own;
            batch.push(part);
        }
    }
    batches.extend((size > 0).then(|| merged(batch)));
    batches
}

/// A command lists each order once.
fn merged(parts: impl IntoIterator<Item = ListedOrder>) -> Vec<ListedOrder> {
    let mut orders = Vec::<ListedOrder>::new();
    let mut indexes = BTreeMap::new();
    for mut part in parts {
        let index = *indexes.entry(part.number.clone()).or_insert(orders.len());
        match orders.get_mut(index) {
            Some(order) => {
                order.paid.append(&mut part.paid);
                order.unpaid.append(&mut part.unpaid);
            }
            None => orders.push(part),
        }
    }
    orders
}
