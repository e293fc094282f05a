//! Changes of the sale's state, and seats that staff take off sale. Both can revoke holds. Refunds
//! are in `refund`.

use alloc::vec::Vec;

use super::hold::ascending;
use crate::command::{BlockAction, SaleAction, SaleTerms};
use crate::ids::HoldId;
use crate::model::orders::failure;
use crate::model::plan::SeatIndex;
use crate::outcome::{Rejection, SeatOutcome};
use crate::seats::event::EventSale;
use crate::seats::records::Cell;
use crate::seats::transaction::Transaction;
use crate::states::{HoldState, SaleState, SeatState};

impl Transaction<'_> {
    /// Changes the sale's state. Cancelling revokes every hold, fails the payments in progress, and
    /// leaves a backlog of orders to refund.
    pub(crate) fn move_sale(&mut self, action: SaleAction) -> Result<SeatOutcome, Rejection> {
        use SaleState::{Cancelled, Closed, OnSale, Paused, Published};
        let state = self.sale.head.state;
        let next = match (action, state) {
            (SaleAction::Open, Published | Closed) | (SaleAction::Resume, Paused | Closed) => {
                OnSale
            }
            (SaleAction::Open, OnSale)
                if self.sale.terms.opens_at.is_some_and(|opens_at| opens_at > self.now.clock) =>
            {
                self.set_terms(SaleTerms { opens_at: None, ..SaleTerms::clone(&self.sale.terms) });
                OnSale
            }
            (SaleAction::Pause, OnSale) => Paused,
            (SaleAction::Close, OnSale | Paused) => Closed,
            (SaleAction::Cancel, Published | OnSale | Paused | Closed) => Cancelled,
            _ => return Err(Rejection::InvalidSaleTransition { state }),
        };
        self.set_sale(next);
        self.sale.waitlist.is_outdated = true;
        if action == SaleAction::Open {
            self.start_prices();
        }
        if next == Cancelled {
            self.dismiss_waitlist();
            let holds = self.sale.holds.sorted().into_iter();
            let live: Vec<_> = holds
                .filter(|(_, hold)| hold.is_live())
                .map(|(&id, hold)| (id, hold.state, hold.order))
                .collect();
            for (hold, state, order) in live {
                match order.filter(|_| state == HoldState::Paying) {
                    Some(order) => self.fail_attempt(order, failure::EVENT_CANCELLED),
                    None => self.end_hold(hold, HoldState::Revoked),
                }
            }
            let event = self.sale.id;
            let orders = self.sale.orders.sorted().into_iter();
            self.schedule.backlog.extend(
                orders.filter(|(_, order)| order.has_valid_ticket()).map(|(&id, _)| (event, id)),
            );
        }
        Ok(SeatOutcome::Sale(next))
    }

    /// Takes seats off sale or puts them back, all or none. Revokes the holds of these seats.
    pub(crate) fn block(
        &mut self,
        seats: &[SeatIndex],
        action: BlockAction,
    ) -> Result<SeatOutcome, Rejection> {
        use SeatState::{Available, Blocked, Held, Killed};
        if seats.iter().any(|&seat| self.sale.is_reserved(seat)) {
            return Err(Rejection::WrongState {
                detail: "a seat is reserved under a name: release it at the box office first"
                    .into(),
            });
        }

        let to = |sale: &EventSale, seat: SeatIndex| match action {
            BlockAction::Block => Cell::new(Blocked, 0),
            BlockAction::Unblock => sale.promos.free_cell(seat),
            BlockAction::Kill => Cell::new(Killed, 0),
        };
        let mut seats = ascending(seats);
        let state = |seat: SeatIndex| self.sale.seat_state(seat).unwrap_or(Killed);
        let fits = |seat: SeatIndex| {
            let from = state(seat);
            self.sale.cells.get(seat.0 as usize) == Some(to(self.sale, seat))
                || match action {
                    BlockAction::Block => matches!(from, Available | Held | Blocked),
                    BlockAction::Unblock => from == Blocked,
                    BlockAction::Kill => matches!(from, Available | Held | Blocked),
                }
        };
        let conflicts: Vec<_> = seats
            .iter()
            .copied()
            .filter(|&seat| !fits(seat))
            .map(|seat| (seat, state(seat)))
            .collect();
        if !conflicts.is_empty() {
            return Err(Rejection::SeatsUnavailable {
                conflicts,
                areas: Vec::new(),
                alternatives: Vec::new(),
            });
        }

        let mut revoked: Vec<HoldId> = {
            let held = seats
                .iter()
                .filter_map(|seat| self.sale.cells.get(seat.0 as usize))
                .filter(|cell| cell.state == Held);
            held.map(|cell| HoldId(cell.owner())).collect()
        };
        revoked.sort_unstable();
        revoked.dedup();
        for &hold in &revoked {
            self.end_hold(hold, HoldState::Revoked);
        }
        seats.retain(|&seat| self.sale.cells.get(seat.0 as usize) != Some(to(self.sale, seat)));
        match action {
            BlockAction::Block => self.set_seats(seats, Cell::new(Blocked, 0)),
            BlockAction::Unblock => self.release_wave(|tx| tx.free_seats(seats)),
            BlockAction::Kill => self.set_seats(seats, Cell::new(Killed, 0)),
        }
        Ok(SeatOutcome::Blocked { revoked })
    }
}
