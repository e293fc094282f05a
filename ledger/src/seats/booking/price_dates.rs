//! The dates on which prices depend: the opening and the end of the sale, and the ends of tiers.

use alloc::boxed::Box;

use crate::command::SaleTerms;
use crate::level::Level;
use crate::model::plan::LevelIndex;
use crate::model::pricing::{PriceCause, SaleDates, Tier, TierStart};
use crate::outcome::SeatOutcome;
use crate::seats::event::EventSale;
use crate::seats::transaction::Transaction;
use crate::time::Timestamp;

impl EventSale {
    /// Whether a price policy depends on the event's [`SaleDates`].
    pub fn needs_dates(&self) -> bool {
        self.prices.levels.iter().any(|level| level.now.policy.needs_dates())
    }

    /// Skips the tiers whose time has come. None ends while the event has no date.
    pub(super) fn skip_ended_tiers(
        &self,
        tiers: &[Tier],
        start: TierStart,
        taken: u32,
        clock: Timestamp,
    ) -> TierStart {
        let is_undated = self.terms.dates.as_ref().is_some_and(|dates| dates.is_undated);
        if is_undated { start } else { start.at(tiers, taken, clock) }
    }
}

impl Transaction<'_> {
    /// Takes newer dates, and moves the ends of the tiers that have not ended.
    pub(crate) fn set_dates(
        &mut self,
        dates: &SaleDates,
        moved: &[(Timestamp, Timestamp)],
    ) -> SeatOutcome {
        if self.sale.terms.dates.as_ref().is_some_and(|known| known.version >= dates.version) {
            return SeatOutcome::Done;
        }

        self.advance_prices();
        let dates = Some(Box::new(dates.clone()));
        self.set_terms(SaleTerms { dates, ..SaleTerms::clone(&self.sale.terms) });
        for level in 0..self.sale.prices.levels.len() as u16 {
            self.move_tier_ends(LevelIndex(level), moved);
        }
        SeatOutcome::Done
    }

    fn move_tier_ends(&mut self, number: LevelIndex, moved: &[(Timestamp, Timestamp)]) {
        let Some(level) = self.sale.prices.levels.get(usize::from(number.0)) else { return };
        let mut policy = level.now.policy.clone();
        policy.move_tier_ends(level.tier_start.unwrap_or_default().tier, |until| {
            moved.iter().find(|(old, _)| *old == until).map_or(until, |(_, new)| *new)
        });
        if policy != level.now.policy {
            let change = (level.now.price, PriceCause::Rescheduled { policy });
            self.change_price(number, Some(change), |_| ());
        }
    }

    /// Records that the sale opens now, or at `opens_at` if that is later.
    pub(crate) fn record_opening(&mut self) {
        if self.level >= Level::SECOND {
            self.set_opening(self.sale.terms.opens_at.max(Some(self.now.clock)));
        }
    }

    /// Feature level 1 recorded no opening. The first order stands in for an unscheduled one.
    pub(super) fn estimate_opening(&mut self) {
        if self.sale.terms.opened_at.is_none() {
            let orders = self.sale.orders().filter(|order| !order.tickets.is_empty());
            let first_order = orders.map(|order| order.confirmed_at).min();
            self.set_opening(self.sale.terms.opens_at.or(first_order).or(Some(self.now.clock)));
        }
    }

    fn set_opening(&mut self, opened_at: Option<Timestamp>) {
        self.set_terms(SaleTerms { opened_at, ..SaleTerms::clone(&self.sale.terms) });
    }
}
