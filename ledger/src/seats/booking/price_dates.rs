//! The dates on which prices depend: the opening and the end of the sale, and the ends of tiers.

use alloc::boxed::Box;

use crate::command::SaleTerms;
use crate::model::plan::LevelIndex;
use crate::model::pricing::{PriceCause, SaleDates, SaleProgress, Tier, TierStart};
use crate::outcome::SeatOutcome;
use crate::seats::event::EventSale;
use crate::seats::first_level;
use crate::seats::transaction::Transaction;
use crate::time::Timestamp;

impl EventSale {
    /// Whether a price policy depends on the event's [`SaleDates`].
    pub fn needs_dates(&self) -> bool {
        self.prices.levels.iter().any(|level| level.now.policy.needs_dates())
    }

    /// The stored progress of the sale; `None` before its opening, when no time of it has passed.
    pub(super) fn sale_progress(&self, clock: Timestamp) -> Option<SaleProgress> {
        self.terms.progress.filter(|_| self.has_opened(clock))
    }

    /// The end of the sale as the prices know it; `None` while the event has no date.
    pub(super) fn sales_end(&self) -> Option<Timestamp> {
        self.terms.dates.as_ref()?.sales_end
    }

    /// The progress to store with new dates. The time that has passed stays passed if the end
    /// moves. Dates that no policy needed may be stale, so they are just replaced.
    fn progress_for(&self, new: &SaleDates, clock: Timestamp) -> Option<SaleProgress> {
        let knows_end = self.terms.dates.is_some() && self.needs_dates();
        match self.sale_progress(clock) {
            Some(progress) if knows_end && self.sales_end() != new.sales_end => {
                Some(progress.advanced_to(clock, self.sales_end()))
            }
            _ => self.terms.progress,
        }
    }

    /// Skips the tiers whose time has come. None ends while the event has no date.
    pub(super) fn skip_ended_tiers(
        &self,
        tiers: &[Tier],
        start: &TierStart,
        taken: u32,
        clock: Timestamp,
    ) -> TierStart {
        let is_undated = self.terms.dates.as_ref().is_some_and(|dates| dates.is_undated);
        if is_undated { start.clone() } else { start.at(tiers, taken, clock) }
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
        let progress = self.sale.progress_for(dates, self.now.clock);
        let dates = Some(Box::new(dates.clone()));
        self.set_terms(SaleTerms { dates, progress, ..SaleTerms::clone(&self.sale.terms) });
        for level in (0..self.sale.prices.levels.len() as u16).map(LevelIndex) {
            self.change_price(level, None, |level| level.awaits_dates = None);
            self.move_tier_ends(level, moved);
        }
        SeatOutcome::Done
    }

    fn move_tier_ends(&mut self, number: LevelIndex, moved: &[(Timestamp, Timestamp)]) {
        let Some(level) = self.sale.prices.levels.get(usize::from(number.0)) else { return };
        let mut policy = level.now.policy.clone();
        policy.move_tier_ends(level.start().tier, |until| {
            moved.iter().find(|(old, _)| *old == until).map_or(until, |(_, new)| *new)
        });
        if policy != level.now.policy {
            let change = (level.now.price, PriceCause::Rescheduled { policy });
            self.change_price(number, Some(change), |_| ());
        }
    }

    /// Records that the sale opens now, or at `opens_at` if that is later.
    pub(crate) fn record_opening(&mut self) {
        if !first_level::records_no_times(self.feature_level) {
            let clock = self.now.clock;
            self.set_opening(self.sale.terms.opens_at.map_or(clock, |at| at.max(clock)));
        }
    }

    /// Gives an opening to a sale that has recorded none.
    pub(super) fn estimate_opening(&mut self) {
        if self.sale.terms.progress.is_none() {
            self.set_opening(first_level::estimated_opening(self.sale).unwrap_or(self.now.clock));
        }
    }

    fn set_opening(&mut self, at: Timestamp) {
        let progress = Some(SaleProgress::opening(at));
        self.set_terms(SaleTerms { progress, ..SaleTerms::clone(&self.sale.terms) });
    }
}
