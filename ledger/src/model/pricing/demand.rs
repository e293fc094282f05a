//! The rule of 0.1.0. Its steps add up, so a small lag behind the curve soon takes the price to its
//! floor. It stays for logs and histories, and for sales below feature level 3, which replaces it.
//!
//! ```text
//!  p' = clamp(p + clamp(p * gain * clamp(s - s*(t), band), step), floor, ceiling)
//!  s    share of the places that are sold or count as sold
//!  s*   share that should be sold by now: a curve, linear between its points
//!  p'   is rounded to the policy's unit, and the rest is carried to the next step
//! ```

use alloc::format;
use alloc::vec::Vec;
use core::ops::RangeInclusive;

use super::{BPS, CurvePoint, PPM, Scarcity, curve, found};
use crate::limits::PRICE_MAX;
use crate::model::invalid_field::InvalidField;
use crate::time::{Millis, Timestamp};
use minicbor::{CborLen, Decode, Encode};

/// The shortest and the longest interval between two price steps.
const INTERVAL_RANGE: RangeInclusive<Millis> =
    Millis::from_secs(1)..=Millis::from_mins(7 * 24 * 60);

/// The most held seats of one account that count when a price follows demand.
pub const HELD_WEIGHT: u32 = 2;

/// The highest `gain_bps`: ten times the deviation.
pub(super) const GAIN_MAX: u32 = 100_000;

/// The terms of a price that follows demand.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Demand {
    /// The share that should be sold at each time, ascending.
    #[n(0)]
    pub curve: Vec<CurvePoint>,
    /// The lowest price, in minor units; at least 1.
    #[n(1)]
    pub floor: u64,
    /// The highest price, in minor units.
    #[n(2)]
    pub ceiling: u64,
    /// The largest change in one step, in minor units; at least 1.
    #[n(3)]
    pub step_max: u64,
    /// The least time between two steps.
    #[n(4)]
    pub interval: Millis,
    /// The relative price change for a deviation from the curve, in basis points: at 10,000, each
    /// step raises the price by 5 % while sales are 5 % ahead of the curve.
    #[n(5)]
    pub gain_bps: u32,
    /// The largest deviation that counts, in basis points.
    #[n(6)]
    pub band_bps: u32,
    /// Every step ends at a multiple of this, in minor units; 1 to `step_max`.
    #[n(7)]
    pub unit: u64,
}

/// The inputs of a price step, besides the time and the previous price.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Inputs {
    /// Free, held and sold places.
    #[n(0)]
    pub capacity: u32,
    #[n(1)]
    pub sold: u32,
    /// The number of sold places at the previous step.
    #[n(2)]
    pub sold_before: u32,
    /// The time of the previous step.
    #[n(3)]
    pub since: Timestamp,
    /// Places that are held or being paid, counting at most [`HELD_WEIGHT`] per account.
    #[n(4)]
    pub held: u32,
    /// The smoothed number of held places at the previous step, in thousandths.
    #[n(5)]
    pub smoothed_held_before: u64,
    /// The [`PriceStep::carry`] of the previous step.
    #[n(6)]
    pub carry: i64,
}

/// The result of a price step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PriceStep {
    /// The new price, in minor units.
    pub price: u64,
    /// The change that rounding has held back, in minor units: less than a unit, up or down. The
    /// next step adds it, so that small changes add up.
    pub carry: i64,
    /// The smoothed number of held places, in thousandths: three quarters of the previous value
    /// plus a quarter of the current number.
    pub smooth: u64,
    /// The share of places that are sold or count as sold, in parts per million.
    pub share: u64,
    /// The share that should be sold, in parts per million.
    pub target: u64,
}

impl Inputs {
    /// The smoothed number of held places, in thousandths.
    pub fn smooth(&self) -> u64 {
        let before = u128::from(self.smoothed_held_before);
        ((before * 3 + u128::from(self.held) * 1000) / 4).min(u128::from(u32::MAX) * 1000) as u64
    }

    /// The share of places that are sold or count as sold, in parts per million.
    pub fn share(&self) -> u64 {
        if self.capacity == 0 {
            return 0;
        }
        let taken = u128::from(self.sold) * 1000 + u128::from(self.smooth());
        (taken * 1000 / u128::from(self.capacity)).min(u128::from(PPM)) as u64
    }
}

impl Demand {
    /// The policy that replaces this one at a price, in minor units. It has the default plan,
    /// which moves with the event's dates.
    pub fn to_scarcity(&self, price: u64) -> Scarcity {
        Scarcity {
            base: price,
            floor: Some(self.floor),
            ceiling: self.ceiling,
            unit: self.unit,
            curve: Vec::new(),
        }
    }

    /// The share that should be sold at this time, in parts per million.
    pub fn target(&self, at: Timestamp) -> u64 {
        curve::at(&self.curve, at)
    }

    /// Calculates one price step. The price rises only if places were sold since the previous step,
    /// so holding and releasing seats cannot raise it.
    pub fn step(&self, price: u64, at: Timestamp, inputs: &Inputs) -> PriceStep {
        let share = inputs.share();
        let target = self.target(at);
        let band = i128::from(self.band_bps.min(BPS)) * i128::from(PPM) / i128::from(BPS);
        let mut deviation = (i128::from(share) - i128::from(target)).clamp(-band, band);
        if inputs.capacity == 0 || (deviation > 0 && inputs.sold <= inputs.sold_before) {
            deviation = 0;
        }

        let gain = i128::from(self.gain_bps.min(GAIN_MAX));
        let price = i128::from(price.min(PRICE_MAX));
        let most = i128::from(self.step_max.min(PRICE_MAX));
        let change = price * deviation * gain / (i128::from(PPM) * i128::from(BPS));
        let change = (change + i128::from(inputs.carry)).clamp(-most, most);
        let floor = i128::from(self.floor.min(PRICE_MAX));
        let ceiling = i128::from(self.ceiling.min(PRICE_MAX)).max(floor);
        let exact = (price + change).clamp(floor, ceiling);

        // Rounding towards the old price keeps the step within its size and the bounds.
        let unit = i128::from(self.unit.max(1));
        let rounded = if exact >= price {
            (exact / unit * unit).max(price)
        } else {
            ((exact + unit - 1) / unit * unit).min(price)
        };
        PriceStep {
            price: rounded as u64,
            carry: (exact - rounded) as i64,
            smooth: inputs.smooth(),
            share,
            target,
        }
    }
}

pub(super) fn invalid_field(demand: &Demand, price: Option<u64>) -> Option<InvalidField> {
    let (shortest, longest) = INTERVAL_RANGE.into_inner();
    if demand.floor == 0 || demand.floor > PRICE_MAX {
        return found("/floor", format!("1 to {PRICE_MAX} minor units"));
    }
    if demand.ceiling < demand.floor || demand.ceiling > PRICE_MAX {
        return found(
            "/ceiling",
            "must not be below the floor, and at most 1,000,000,000,000 minor units",
        );
    }
    if demand.step_max == 0 || demand.step_max > PRICE_MAX {
        return found("/step_max", format!("1 to {PRICE_MAX} minor units"));
    }
    if demand.unit == 0 || demand.unit > demand.step_max.min(demand.ceiling - demand.floor).max(1) {
        return found("/unit", "at least 1, and at most step_max and the ceiling minus the floor");
    }
    if demand.interval < shortest || demand.interval > longest {
        return found("/interval_s", "from 1 second to 7 days");
    }
    if demand.gain_bps == 0 || demand.gain_bps > GAIN_MAX {
        return found("/gain_bps", format!("from 1 to {GAIN_MAX} basis points"));
    }
    if demand.band_bps == 0 || demand.band_bps > BPS {
        return found("/band_bps", format!("from 1 to {BPS} basis points"));
    }
    if let Some(InvalidField { pointer, detail }) = curve::invalid_field(&demand.curve) {
        return found(format!("/curve{pointer}"), detail);
    }
    match price {
        Some(price) if price < demand.floor || price > demand.ceiling => {
            found("/floor", "the price of the level must be between floor and ceiling")
        }
        _ => None,
    }
}
