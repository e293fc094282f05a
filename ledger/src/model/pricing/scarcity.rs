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

/// The share that a plan always has left, in parts per million. Without it, the last places of a
/// popular event would return to the floor just before the end.
const PLANNED_LEFT_MIN: u64 = PPM / 20;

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
    /// people buy late. Every plan keeps 5 % left.
    #[n(4)]
    pub curve: Vec<CurvePoint>,
}

/// How much of a sale's time had passed at some moment: its opening, or the last change of its end.
/// The rest is spread evenly up to the end, so a new end never turns the plan back.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct SaleProgress {
    #[n(0)]
    pub at: Timestamp,
    /// The share of the time that had passed, in parts per million.
    #[n(1)]
    pub elapsed_ppm: u64,
}

impl SaleProgress {
    /// The progress of a sale at its opening.
    pub fn opening(at: Timestamp) -> Self {
        Self { at, elapsed_ppm: 0 }
    }

    /// The progress at `clock`. Without an end after `self.at`, the share stays as it is.
    pub fn advanced_to(self, clock: Timestamp, ends_at: Option<Timestamp>) -> Self {
        let length = u128::from(ends_at.map_or(0, |end| end.since(self.at).0));
        let passed = u128::from(clock.since(self.at).0).min(length);
        let before = self.elapsed_ppm.min(PPM);
        let more = (u128::from(PPM - before) * passed).checked_div(length).unwrap_or(0) as u64;
        Self { at: clock.max(self.at), elapsed_ppm: before + more }
    }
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
    pub progress: SaleProgress,
    /// The end of the sale; `None` = not known.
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
    progress: SaleProgress,
    ends_at: Option<Timestamp>,
    at: Timestamp,
) -> u64 {
    if !curve.is_empty() {
        return curve::at(curve, at);
    }
    progress.advanced_to(at, ends_at).elapsed_ppm.pow(2) / PPM
}

impl Scarcity {
    pub(super) fn bounds(&self) -> PriceRange {
        PriceRange { min: self.floor.unwrap_or(self.base), max: self.ceiling }
    }

    /// The price for these inputs, in minor units. With no place left, it stays at `current`.
    pub fn price(&self, current: u64, inputs: &ScarcityInputs) -> u64 {
        let ScarcityInputs { capacity, sold, clock, progress, ends_at } = *inputs;
        let planned = planned_share(&self.curve, progress, ends_at, clock);
        let planned_left = (PPM - planned).max(PLANNED_LEFT_MIN);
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
