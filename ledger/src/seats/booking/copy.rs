//! What the copy of an event takes from the original's sale: its current prices, and the seats that
//! are off sale.

use alloc::vec::Vec;

use crate::command::{BlockAction, SaleTerms};
use crate::model::plan::SeatIndex;
use crate::outcome::Rejection;
use crate::seats::event::EventSale;
use crate::seats::transaction::Transaction;
use crate::states::SeatState;

impl EventSale {
    /// The terms with the current prices, policies and blocked seats. Tiers start at the first,
    /// and scarcity at its base. Seats that are set aside count as blocked, and lent ones as free.
    pub fn current_terms(&self) -> SaleTerms {
        let mut terms = SaleTerms {
            prices: self.prices(),
            pricing: Vec::new(),
            blocked: Vec::new(),
            ..SaleTerms::clone(&self.terms)
        };
        if self.has_dynamic_pricing() {
            let levels = self.prices.levels.iter().map(|level| &level.now);
            (terms.prices, terms.pricing) =
                levels.map(|now| (now.policy.opening_price(now.price), now.policy.clone())).unzip();
        }

        terms.set_blocked((0..self.plan().seat_count()).filter_map(|seat| {
            match self.seat_state(SeatIndex(seat)) {
                Some(SeatState::Killed) => Some((seat, BlockAction::Kill)),
                _ if self.is_blocked(SeatIndex(seat)) || self.promos.members.contains(&seat) => {
                    Some((seat, BlockAction::Block))
                }
                _ => None,
            }
        }));
        terms
    }
}

impl Transaction<'_> {
    /// Runs in the entry that creates the sale, so that these seats are never on sale.
    pub(crate) fn block_as_in_original(&mut self) -> Result<(), Rejection> {
        let count = self.sale.plan().seat_count();
        for (seats, action) in self.sale.terms.blocked.clone() {
            self.block(
                &(seats.start..seats.end.min(count)).map(SeatIndex).collect::<Vec<_>>(),
                action,
            )?;
        }
        Ok(())
    }
}
