//! Price changes: steps of a price, exhausted tiers, new policies. The inputs are read from the
//! state when the entry is applied, so no client can forge them. They are stored with the change.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::ToString;

use super::lifecycle::not_found;
use super::prices::{LevelPrice, hash_change, hash_level};
use crate::ids::HoldId;
use crate::model::change::Change;
use crate::model::plan::LevelIndex;
use crate::model::pricing::{
    Policy, PriceCause, PriceChange, PriceRange, Tier, TierStart, Trail, tier_of,
};
use crate::money::Money;
use crate::outcome::{Rejection, SeatOutcome};
use crate::seats::payments::pay::wrong;
use crate::seats::transaction::Transaction;
use crate::states::SaleState;
use crate::time::Timestamp;

impl Transaction<'_> {
    /// Takes the next step of a level's price, if it is due and the proposer knew the current
    /// price.
    pub(crate) fn reprice(
        &mut self,
        level: LevelIndex,
        version: u32,
        from: u64,
    ) -> Result<SeatOutcome, Rejection> {
        if self.sale.is_price_behind(level, self.now.clock) {
            self.advance_prices();
            return Ok(SeatOutcome::Done);
        }
        // A price by scarcity also moves before the opening and during a pause, so that the page
        // shows what the next buyer pays.
        let by_scarcity = self.sale.scarcity_price(level, self.now.clock);
        if by_scarcity.is_none() {
            self.check_on_sale(None)?;
        }

        let known = self
            .sale
            .prices
            .levels
            .get(usize::from(level.0))
            .ok_or_else(|| not_found("price level"))?;
        if (known.now.version, known.now.price) != (version, from) {
            return Err(wrong("the price has changed"));
        }

        let due = known.due_at(self.now.at).ok_or_else(|| wrong("the price is fixed"))?;
        if self.now.at < due {
            return Err(Rejection::TooSoon { retry_at: Some(due) });
        }
        match &known.now.policy {
            Policy::Fixed => Err(wrong("the price is fixed")),
            Policy::Tiers(_) => {
                self.move_tier(level, true);
                Ok(SeatOutcome::Done)
            }
            Policy::Scarcity(_) => {
                let change =
                    by_scarcity.filter(|to| *to != from).map(|to| (to, PriceCause::Scarcity));
                self.change_price(level, change, |_| ());
                Ok(SeatOutcome::Done)
            }
            Policy::Demand(demand) => {
                let inputs = self.sale.price_inputs(level);
                let step = demand.step(from, self.now.at, &inputs);
                let change =
                    (step.price != from).then_some((step.price, PriceCause::Demand(inputs)));
                let at = self.now.at;
                self.change_price(level, change, |level| {
                    level.stepped_at = at;
                    level.sold_then = inputs.sold;
                    level.smooth = step.smooth;
                    level.carry = step.carry;
                });
                Ok(SeatOutcome::Done)
            }
        }
    }

    /// Records when the sale opens: now, or at `opens_at` if that is later. Prices take their first
    /// step one interval after it.
    pub(crate) fn start_prices(&mut self) {
        let from = self.first_step_from();
        for level in 0..self.sale.prices.levels.len() as u16 {
            self.change_price(LevelIndex(level), None, |level| level.stepped_at = from);
        }
    }

    /// Makes the changes that never wait: tiers end by count or time, and scarce places cost more.
    pub(crate) fn advance_prices(&mut self) {
        for level in (0..self.sale.prices.levels.len() as u16).map(LevelIndex) {
            if self.sale.is_price_behind(level, self.now.clock) {
                match self.sale.scarcity_price(level, self.now.clock) {
                    Some(to) => self.change_price(level, Some((to, PriceCause::Scarcity)), |_| ()),
                    None => self.end_tiers(level),
                }
            }
            self.move_tier(level, false);
        }
    }

    /// Ends the tiers whose time has come, for good.
    fn end_tiers(&mut self, number: LevelIndex) {
        let Some(level) = self.sale.prices.levels.get(usize::from(number.0)) else { return };
        let Trail { policy, price, .. } = level.now.clone();
        let current = level.tier;
        let start = level.start().clone();
        let taken = self.taken(number, policy.tiers());
        let start = self.start_after_ended_tiers(number, policy.tiers(), &start);
        let tier = tier_of(policy.tiers(), &start, taken);
        let price = policy.price_for(price, &start, taken, None);
        let change = (tier > current).then_some((price, PriceCause::TierEnded { tier, taken }));
        self.change_price(number, change, |level| {
            level.tier_start = Some(start);
            level.tier = level.tier.max(tier);
        });
    }

    /// Tiers take no steps before the opening, so an abandoned hold would raise them until then.
    pub(crate) fn reopen_tiers_in_presale(&mut self) {
        if self.sale.takes_presale_codes(self.now.clock) {
            for level in 0..self.sale.prices.levels.len() as u16 {
                self.move_tier(LevelIndex(level), true);
            }
        }
    }

    /// Moves a level to the tier that fits the places taken: only to a later tier, or with `back`
    /// only to an earlier one.
    fn move_tier(&mut self, number: LevelIndex, back: bool) {
        let place = usize::from(number.0);
        let Some(level) = self.sale.prices.levels.get(place) else { return };
        let Policy::Tiers(tiers) = &level.now.policy else { return };
        let taken = self.taken(number, tiers);
        let start = level.start();
        let tier = tier_of(tiers, start, taken);
        if tier == level.tier || (tier < level.tier) != back {
            return;
        }
        let price = level.now.policy.price_for(level.now.price, start, taken, None);
        let cause = if back {
            PriceCause::TierReopened { tier, taken }
        } else {
            PriceCause::TierExhausted { tier, taken }
        };
        self.change_price(number, Some((price, cause)), |level| level.tier = tier);
    }

    /// Adds a hold to the demand for its levels when it begins, and removes it when it ends.
    pub(crate) fn update_demand(&mut self, hold: HoldId, begins: bool) {
        if self.sale.prices.is_fixed() {
            return;
        }
        if let Some(hold) = self.sale.holds.get(&hold).cloned() {
            self.sale.update_held_items(&hold, begins);
        }
    }

    /// Gives a level another price policy, which starts from a corrected price or from the current
    /// one. Prices can always be lowered. They cannot exceed the level's highest announced price
    /// while the sale runs and the level has buyers.
    pub(crate) fn set_policy(
        &mut self,
        level: LevelIndex,
        policy: &Policy,
        corrected: Option<u64>,
        reason: &str,
    ) -> Result<SeatOutcome, Rejection> {
        let view = self.sale.price_view(level).ok_or_else(|| not_found("price level"))?;
        if self.sale.head.state == SaleState::Cancelled {
            return Err(Rejection::InvalidSaleTransition { state: SaleState::Cancelled });
        }

        let from = corrected.unwrap_or(view.price);
        let PriceRange { min: floor, max: ceiling } = policy.bounds(from);
        let clock = self.now.clock;
        let is_bound = view.taken > 0
            && (self.sale.check_open(clock).is_ok() || self.sale.takes_presale_codes(clock));
        if is_bound && ceiling > view.bounds.max {
            let highest = Money { amount: view.bounds.max, currency: self.sale.terms.currency };
            let detail = format!(
                "buyers were told that the price is at most {highest}: pause the sale to raise it"
            );
            return Err(Rejection::Frozen {
                pointer: if corrected.is_some() { "/price" } else { "/policy" }.into(),
                detail,
            });
        }

        // A narrower policy keeps the announced bounds, so that staff can return to a wider one.
        let keeps_bounds = is_bound && floor >= view.bounds.min && corrected.is_none();
        self.open_prices();
        self.change_price(level, None, |level| level.awaits_dates = None);
        let is_scarcity = matches!(policy, Policy::Scarcity(_));
        if is_scarcity {
            self.estimate_opening();
        }

        let taken = self.taken(level, policy.tiers());
        let start = self.start_of_new_tiers(level, policy.tiers());
        let tier = tier_of(policy.tiers(), &start, taken);
        let price = policy.price_for(from, &start, taken, self.sale.scarcity_inputs(level, clock));
        let cause = PriceCause::Policy {
            policy: policy.clone(),
            taken,
            reason: reason.to_string(),
            price: corrected,
        };
        let at = self.first_step_from();
        let sold = self.sale.price_inputs(level).sold;
        self.change_price(level, Some((price, cause)), |level| {
            level.tier = tier;
            level.tier_start = Some(start).filter(|start| *start != TierStart::default());
            level.stepped_at = at;
            level.sold_then = sold;
            level.carry = 0;
            if !keeps_bounds {
                level.bounds = PriceRange { min: floor, max: ceiling };
            } else if is_scarcity {
                // Nobody should wait for a price that cannot come.
                level.bounds.min = floor;
            }
        });
        self.replace_demand();
        Ok(SeatOutcome::Done)
    }

    /// Now, or the opening of the sale if that is later.
    fn first_step_from(&self) -> Timestamp {
        self.sale.terms.opens_at.map_or(self.now.at, |opens_at| opens_at.max(self.now.at))
    }

    /// Creates the price records of an event that has had only fixed prices.
    fn open_prices(&mut self) {
        if self.sale.prices.is_fixed() {
            let terms = self.sale.terms.clone();
            self.sale.prices.open(&terms);
            self.sale.derive_prices();
            self.sale.prices.add_hashes(self.sale.id, self.digest);
        }
    }

    /// The number of places of a level that use up these tiers.
    pub(super) fn taken(&self, level: LevelIndex, tiers: &[Tier]) -> u32 {
        self.sale.taken_of_tiers(level, tiers, self.feature_level)
    }

    /// Changes the price record of a level. With a new price and its cause, it also stores the
    /// price change and emits it.
    pub(super) fn change_price(
        &mut self,
        number: LevelIndex,
        new: Option<(u64, PriceCause)>,
        change: impl FnOnce(&mut LevelPrice),
    ) {
        let event = self.sale.id;
        let at = self.now.at;
        let inputs = self.sale.scarcity_inputs(number, self.now.clock);
        let Some(level) = self.sale.prices.levels.get_mut(usize::from(number.0)) else { return };
        self.digest.remove(hash_level(event, number, level));
        change(level);
        if let Some((to, cause)) = new {
            let is_by_scarcity = matches!(
                cause,
                PriceCause::Scarcity | PriceCause::Policy { policy: Policy::Scarcity(_), .. }
            );
            let noted = PriceChange {
                version: level.now.version.saturating_add(1),
                at,
                from: level.now.price,
                to,
                cause,
                scarcity: inputs.filter(|_| is_by_scarcity),
                tier_start: level.tier_start.clone(),
            };
            self.digest.add(hash_change(event, number, &noted));
            self.changes.push(Change::Price {
                event,
                level: number,
                change: Box::new(noted.clone()),
            });
            self.sale.waitlist.is_outdated = true;
            if let Some(forgotten) = level.record_change(noted) {
                self.digest.remove(hash_change(event, number, &forgotten));
            }
        }
        self.digest.add(hash_level(event, number, level));
    }
}
