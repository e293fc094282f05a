//! Price changes: steps of a price, exhausted tiers, new policies. The inputs are read from the
//! state when the entry is applied, so no client can forge them. They are stored with the change.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::ToString;

use super::lifecycle::not_found;
use super::prices::{LevelPrice, Use, hash_change, hash_level};
use crate::ids::HoldId;
use crate::model::change::Change;
use crate::model::plan::LevelIndex;
use crate::model::pricing::{Policy, PriceCause, PriceChange, PriceRange};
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
        self.check_on_sale(None)?;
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

    /// Moves every level whose tier is exhausted to its next tier.
    pub(crate) fn exhaust_tiers(&mut self) {
        for level in 0..self.sale.prices.levels.len() as u16 {
            self.move_tier(LevelIndex(level), false);
        }
    }

    /// Prices take no steps before the opening, so an abandoned hold would raise them until then.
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
        let Policy::Tiers(_) = &level.now.policy else { return };
        let taken = self.taken(number);
        let tier = level.now.policy.tier(taken);
        if tier == level.tier || (tier < level.tier) != back {
            return;
        }
        let price = level.now.policy.opening_price(level.now.price, taken);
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
        if let Some((user, items)) =
            self.sale.holds.get(&hold).map(|hold| (hold.user, hold.items.clone()))
        {
            self.sale.update_held_items(user, items.as_slice(), begins);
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

        let price = policy.opening_price(corrected.unwrap_or(view.price), view.taken);
        let taken = view.taken;
        let PriceRange { min: floor, max: ceiling } = policy.bounds(price);
        let clock = self.now.clock;
        let is_bound = taken > 0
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
        let tier = policy.tier(taken);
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
            level.stepped_at = at;
            level.sold_then = sold;
            level.carry = 0;
            if !keeps_bounds {
                level.bounds = PriceRange { min: floor, max: ceiling };
            }
        });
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

    /// Number of held or sold places of a level.
    fn taken(&self, level: LevelIndex) -> u32 {
        self.sale.prices.uses.get(usize::from(level.0)).map_or(0, Use::taken)
    }

    /// Changes the price record of a level. With a new price and its cause, it also stores the
    /// price change and emits it.
    fn change_price(
        &mut self,
        number: LevelIndex,
        new: Option<(u64, PriceCause)>,
        change: impl FnOnce(&mut LevelPrice),
    ) {
        let event = self.sale.id;
        let at = self.now.at;
        let Some(level) = self.sale.prices.levels.get_mut(usize::from(number.0)) else { return };
        self.digest.remove(hash_level(event, number, level));
        change(level);
        if let Some((to, cause)) = new {
            let noted = PriceChange {
                version: level.now.version.saturating_add(1),
                at,
                from: level.now.price,
                to,
                cause,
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
