//! Seats that the organiser keeps off public sale. A block lasts until the organiser lifts it: the
//! box office may hold, reserve and sell the seat, and it is blocked again when it comes back.

use alloc::vec::Vec;

use super::hold::ascending;
use super::promos::kept_for;
use crate::command::BlockAction;
use crate::ids::HoldId;
use crate::model::plan::SeatIndex;
use crate::outcome::{Rejection, SeatOutcome, StateReason};
use crate::seats::event::EventSale;
use crate::seats::payments::pay::wrong;
use crate::seats::records::Cell;
use crate::seats::transaction::Transaction;
use crate::seats::{hashes, second_level};
use crate::states::{HoldEnd, SeatState};

impl EventSale {
    /// Whether a seat has a block, also while it is held, reserved, sold or lent.
    pub fn is_blocked(&self, seat: SeatIndex) -> bool {
        self.blocked.contains(seat)
    }

    /// The record of a seat that nobody has: lent, blocked, kept for its allocation, or on sale.
    pub(crate) fn free_cell(&self, seat: SeatIndex) -> Cell {
        let is_blocked = self.blocked.contains(seat) || self.is_blocked_at_date(seat);
        if is_blocked && self.loans.of_seat(seat).is_none() {
            return Cell::BLOCKED;
        }
        match self.promos.members.get(&seat.0) {
            Some(&allocation) => kept_for(allocation),
            None => self.loans.of_seat(seat).map_or(Cell::FREE, |_| Cell::LENT),
        }
    }
}

impl Transaction<'_> {
    /// Blocks, unblocks or kills seats, all or none. Blocking and killing revoke their holds. An
    /// unblocked seat that the box office has given out goes on sale when it comes back.
    pub(crate) fn block(
        &mut self,
        seats: &[SeatIndex],
        action: BlockAction,
    ) -> Result<SeatOutcome, Rejection> {
        let mut seats = ascending(seats);
        self.check_block(&seats, action)?;

        let to = match action {
            BlockAction::Block => Cell::BLOCKED,
            BlockAction::Kill => Cell::new(SeatState::Killed, 0),
            BlockAction::Unblock => {
                self.mark_blocked(&seats, false);
                seats.retain(|seat| self.sale.cells.get(seat.0 as usize) == Some(Cell::BLOCKED));
                self.release_wave(|tx| tx.free_seats(seats));
                return Ok(SeatOutcome::Blocked { revoked: Vec::new() });
            }
        };
        let revoked = self.revoke_holds_of(&seats);
        self.mark_blocked(&seats, action == BlockAction::Block);
        // A lent seat stays lent, and comes back blocked.
        seats.retain(|seat| {
            self.sale
                .cells
                .get(seat.0 as usize)
                .is_some_and(|cell| cell != to && cell != Cell::LENT)
        });
        self.set_seats(seats, to);
        Ok(SeatOutcome::Blocked { revoked })
    }

    /// Ends the holds that have one of these seats and are not being paid. Returns them, ascending.
    pub(crate) fn revoke_holds_of(&mut self, seats: &[SeatIndex]) -> Vec<HoldId> {
        let cells = seats.iter().filter_map(|seat| self.sale.cells.get(seat.0 as usize));
        let held = cells.filter(|cell| cell.state == SeatState::Held);
        let mut revoked: Vec<HoldId> = held.map(|cell| HoldId(cell.owner())).collect();
        revoked.sort_unstable();
        revoked.dedup();
        for &hold in &revoked {
            self.end_hold(hold, HoldEnd::SeatsBlocked);
        }
        revoked
    }

    fn check_block(&self, seats: &[SeatIndex], action: BlockAction) -> Result<(), Rejection> {
        use SeatState::{Available, Blocked, Held, Killed};
        let crosses_loans = action != BlockAction::Kill
            && !second_level::keeps_blocks_out_of_loans(self.feature_level);
        if crosses_loans && self.sale.has_made_last_sale() {
            return Err(StateReason::SeatsReturned.refusal(
                "the bundle's seats have gone back to its dates: block or unblock them there",
            ));
        }

        let mut conflicts = Vec::new();
        for &seat in seats {
            if let Some(loan) = self.sale.loans.of_seat(seat).filter(|_| !crosses_loans) {
                return Err(loan.refusal());
            }
            if action == BlockAction::Kill && !self.sale.is_outside_bundle(seat) {
                self.sale.check_not_bundle(
                    "a bundle cannot remove a seat from its dates: block it, or give it back",
                )?;
            }
            match (action, self.sale.seat_state(seat).unwrap_or(Killed)) {
                (BlockAction::Unblock, _) if self.sale.blocked.contains(seat) => {}
                (BlockAction::Unblock, Blocked) if self.sale.is_blocked_at_date(seat) => {
                    return Err(StateReason::BlockedAtDate
                        .refusal("a date of the bundle has blocked a seat: unblock it there"));
                }
                _ if self.sale.is_reserved(seat) => {
                    return Err(wrong(
                        "a seat is reserved under a name: release it at the box office first",
                    ));
                }
                (_, Available | Blocked)
                | (BlockAction::Block, Held)
                | (BlockAction::Kill, Held | Killed) => {}
                (_, state) => conflicts.push((seat, state)),
            }
        }
        if conflicts.is_empty() {
            return Ok(());
        }
        Err(Rejection::SeatsUnavailable { conflicts, areas: Vec::new(), alternatives: Vec::new() })
    }

    /// Records whether seats are blocked. Their states stay as they are.
    pub(crate) fn mark_blocked(&mut self, seats: &[SeatIndex], is_blocked: bool) {
        let mut changed = Vec::new();
        for &seat in seats {
            let hash = hashes::blocked(self.sale.id, seat);
            if is_blocked && self.sale.blocked.insert(seat) {
                self.digest.add(hash);
            } else if !is_blocked && self.sale.blocked.remove(seat) {
                self.digest.remove(hash);
            } else {
                continue;
            }
            changed.push(seat);
        }
        self.note_blocks_in_loans(&changed);
    }
}
