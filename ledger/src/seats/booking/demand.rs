//! The end of the policy `demand`: from feature level 3 on, no sale in memory has it.
//!
//! A sale gets scarcity instead when its group rises, when it comes back from the archive, and when
//! a command from before the upgrade brings the old policy. The entry in the price history keeps
//! the price, which becomes the base, and the bounds. Then the price rests until the sale has its
//! dates: without them, scarcity would take the last day of a sale for its first.

use alloc::vec::Vec;

use crate::command::SaleTerms;
use crate::ids::EventId;
use crate::model::change::Change;
use crate::model::plan::LevelIndex;
use crate::model::pricing::{Policy, PriceCause};
use crate::seats::event::EventSale;
use crate::seats::transaction::Transaction;
use crate::seats::{SeatLedger, second_level};

/// The public reason. It is part of the digest, so it must never change.
const REASON: &str = "The price now depends on how many tickets are left.";

impl EventSale {
    fn has_demand(&self) -> bool {
        self.prices.levels.iter().any(|level| matches!(level.now.policy, Policy::Demand(_)))
    }
}

impl SeatLedger {
    /// Replaces the policy in all sales in memory, in the order of their ids.
    pub(crate) fn replace_all_demand(&mut self, changes: &mut Vec<Change>) {
        let events: Vec<EventId> = self.events.keys().copied().collect();
        for event in events {
            self.replace_demand(event, changes);
        }
    }

    pub(crate) fn replace_demand(&mut self, event: EventId, changes: &mut Vec<Change>) {
        if !second_level::keeps_demand(self.feature_level)
            && self.event(event).is_some_and(EventSale::has_demand)
            && let Some(mut tx) = self.tx(event, changes)
        {
            tx.replace_demand();
            tx.advance_prices();
            tx.finish();
        }
    }
}

impl Transaction<'_> {
    pub(super) fn replace_demand(&mut self) {
        if second_level::keeps_demand(self.feature_level) || !self.sale.has_demand() {
            return;
        }

        // Dates that no policy needed may be stale. Without any, the worker sends the current ones.
        if !self.sale.needs_dates() {
            self.set_terms(SaleTerms { dates: None, ..SaleTerms::clone(&self.sale.terms) });
        }
        self.estimate_opening();
        for level in (0..self.sale.prices.levels.len() as u16).map(LevelIndex) {
            self.replace_demand_of(level);
        }
    }

    fn replace_demand_of(&mut self, number: LevelIndex) {
        let Some(level) = self.sale.prices.levels.get(usize::from(number.0)) else { return };
        let Policy::Demand(demand) = &level.now.policy else { return };
        let price = level.now.price;
        let cause = PriceCause::Policy {
            policy: Policy::Scarcity(demand.to_scarcity(price)),
            taken: self.taken(number, &[]),
            reason: REASON.into(),
            price: None,
        };

        // A resting level has no inputs to record, so the entry verifies at the base.
        self.change_price(number, None, |level| level.awaits_dates = Some(true));
        let awaits_dates = self.sale.terms.dates.is_none().then_some(true);
        self.change_price(number, Some((price, cause)), |level| level.awaits_dates = awaits_dates);
    }
}
