//! A price that follows scarcity: with half as many places left as planned, it is twice as high.
//!
//! ```text
//!  price = base * (share that the plan has left) / (share that is left)
//! ```
//! It depends only on the state of the sale, not on earlier prices or on how often it is computed.

use alloc::format;
use alloc::vec::Vec;

use super::{CurvePoint, PPM, PriceRange, curve, found};
use crate::limits::PRICE_MAX;
use crate::model::invalid_field::InvalidField;
use crate::time::Timestamp;
use minicbor::{CborLen, Decode, Encode};

/// The terms of such a price. Amounts are in minor units.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Scarcity {
    /// The price that staff last entered. It applies while sales are on plan.
    #[n(0)]
    pub base: u64,
    /// `None` = the base.
    #[n(1)]
    pub floor: Option<u64>,
    #[n(2)]
    pub ceiling: u64,
    /// Every price but the base and the bounds is a multiple of this.
    #[n(3)]
    pub unit: u64,
    /// The plan. If empty, it has sold `x²` after the share `x` of the sale's time, because most
    /// people buy late.
    #[n(4)]
    pub curve: Vec<CurvePoint>,
}

/// The state of a sale from which a price by scarcity follows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct ScarcityInputs {
    /// All places of the level but blocked ones and free tickets.
    #[n(0)]
    pub capacity: u32,
    /// Paid tickets, and held places if the event has a queue.
    #[n(1)]
    pub sold: u32,
    /// The cluster's time.
    #[n(2)]
    pub clock: Timestamp,
    #[n(3)]
    pub opened_at: Timestamp,
    /// `None` = not known.
    #[n(4)]
    pub ends_at: Option<Timestamp>,
}

/// The unit for prices between these bounds, all in minor units: 100, such as a whole euro, or 50,
/// 10 or 1 if that would be more than their distance or a tenth of the ceiling.
pub fn default_unit(floor: u64, ceiling: u64) -> u64 {
    let room = ceiling.saturating_sub(floor).min(ceiling / 10);
    [100, 50, 10].into_iter().find(|unit| *unit <= room).unwrap_or(1)
}

/// The share that a plan has sold at `at`, in parts per million. See [`Scarcity::curve`].
pub(super) fn planned_share(
    curve: &[CurvePoint],
    opened_at: Timestamp,
    ends_at: Option<Timestamp>,
    at: Timestamp,
) -> u64 {
    if !curve.is_empty() {
        return curve::at(curve, at);
    }
    let length = u128::from(ends_at.map_or(0, |end| end.since(opened_at).0));
    let elapsed = u128::from(at.since(opened_at).0).min(length);
    let share = (elapsed * u128::from(PPM)).checked_div(length).unwrap_or(0) as u64;
    share * share / PPM
}

impl Scarcity {
    pub(super) fn bounds(&self) -> PriceRange {
        PriceRange { min: self.floor.unwrap_or(self.base), max: self.ceiling }
    }

    /// The price for these inputs, in minor units. With no place left, it stays at `current`.
    pub fn price(&self, current: u64, inputs: &ScarcityInputs) -> u64 {
        let ScarcityInputs { capacity, sold, clock, opened_at, ends_at } = *inputs;
        let planned_left = PPM - planned_share(&self.curve, opened_at, ends_at, clock);
        let left = u128::from(capacity.saturating_sub(sold)) * u128::from(PPM);
        let base = u128::from(self.base);
        let unit = u128::from(self.unit.max(1));
        let price = match (base * u128::from(planned_left) * u128::from(capacity)).checked_div(left)
        {
            None => u128::from(current),
            // A base such as 39.90 is not rounded.
            Some(exact) if exact.abs_diff(base) * 2 < unit => base,
            Some(exact) => (exact + unit / 2) / unit * unit,
        };
        let PriceRange { min, max } = self.bounds();
        price.max(min.into()).min(max.into()) as u64
    }

    pub(super) fn invalid_field(&self, price: Option<u64>) -> Option<InvalidField> {
        if price.is_some_and(|price| price != self.base) {
            return found("/base", "must be the price of the level");
        }
        if self.base == 0 {
            return found(
                "/type",
                "a price of 0 cannot follow scarcity: enter a price, or use tiers",
            );
        }
        if self.ceiling < self.base {
            return found("/ceiling", "must not be below the price of the level");
        }
        if self.ceiling > PRICE_MAX {
            return found("/ceiling", format!("at most {PRICE_MAX} minor units"));
        }
        if self.floor.is_some_and(|floor| floor == 0 || floor > self.base) {
            return found("/floor", "must be above 0, and not above the price of the level");
        }
        if self.unit == 0 || self.unit > self.ceiling {
            return found("/unit", "at least 1, and at most the ceiling");
        }
        let InvalidField { pointer, detail } =
            curve::invalid_field(&self.curve).filter(|_| !self.curve.is_empty())?;
        found(format!("/curve{pointer}"), detail)
    }
}
