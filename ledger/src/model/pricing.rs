//! Prices that change: policies, the calculation of a price step, and the record of each change,
//! from which anybody can verify it. Integers only. The effects on a sale are in
//! `seats/booking/prices.rs` and `reprice.rs`.
//!
//! Only a correction by staff moves a price out of its bounds, and a price never depends on the
//! buyer.

mod curve;
mod demand;
mod scarcity;
mod simulate;
mod tiers;
mod trail;

pub use curve::CurvePoint;
pub use demand::{Demand, HELD_WEIGHT, Inputs, PriceStep};
pub use scarcity::{SaleProgress, Scarcity, ScarcityInputs, default_unit};
pub use simulate::{Pace, SalePoint, Simulated, SimulatedSale, Simulation, simulate};
pub(crate) use tiers::carry_sold;
pub use tiers::{TIER_NAME_CHARS_MAX, TIERS_MAX, Tier, TierLeft, TierOutlook, TierStart, tier_of};
pub use trail::{PriceCause, PriceChange, Trail};

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::model::invalid_field::InvalidField;
use crate::time::{Millis, Timestamp};
use minicbor::{CborLen, Decode, Encode};
use strum::{EnumDiscriminants, EnumString, IntoStaticStr, VariantNames};

/// The most points of a curve.
pub const CURVE_POINTS_MAX: usize = 64;

/// A tier reopens, and a price by scarcity falls, no sooner than this after the last price change.
/// So holding and releasing seats cannot make the price oscillate.
pub const FALL_DELAY: Millis = Millis::from_mins(1);

/// The most price changes that are kept of a level. Only the combined result of older ones is kept.
pub const CHANGES_MAX: usize = 2_000;

/// 100 % in parts per million.
pub const PPM: u64 = 1_000_000;

/// 100 % in basis points.
pub const BPS: u32 = 10_000;

/// How the price of a level changes.
#[derive(
    Clone, Debug, Default, PartialEq, Eq, Encode, Decode, CborLen, IntoStaticStr, EnumDiscriminants,
)]
#[cbor(flat)]
#[strum(serialize_all = "snake_case", const_into_str)]
#[strum_discriminants(name(PolicyKind), derive(IntoStaticStr, EnumString, VariantNames))]
#[strum_discriminants(strum(serialize_all = "snake_case"))]
pub enum Policy {
    /// The price does not change.
    #[default]
    #[n(0)]
    Fixed,
    /// The price depends on the number of places that are taken, and on the time.
    #[n(1)]
    Tiers(#[n(0)] Vec<Tier>),
    /// Below feature level 3: the price takes steps towards a curve of sales.
    #[n(2)]
    Demand(#[n(0)] Demand),
    /// The price is higher the fewer places are left, compared with a plan.
    #[n(3)]
    Scarcity(#[n(0)] Scarcity),
}

/// The dates of an event on which its prices depend, copied from the catalog.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct SaleDates {
    /// The version of the event that has them.
    #[n(0)]
    pub version: u64,
    /// The start to which the ends of tiers belong. An undated event keeps its last one.
    #[n(1)]
    pub start: Timestamp,
    /// The IANA name of the venue's time zone.
    #[n(2)]
    pub zone: String,
    #[n(3)]
    pub is_undated: bool,
    /// `None` while it waits for a new date.
    #[n(4)]
    pub sales_end: Option<Timestamp>,
}

/// The lowest and the highest price, in minor units.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct PriceRange {
    #[n(0)]
    pub min: u64,
    #[n(1)]
    pub max: u64,
}

impl Policy {
    /// The lowest and the highest price under this policy, in minor units, if the current price is
    /// `price`.
    pub fn bounds(&self, price: u64) -> PriceRange {
        match self {
            Self::Fixed => PriceRange { min: price, max: price },
            Self::Tiers(tiers) => {
                let prices = || tiers.iter().map(|tier| tier.price);
                PriceRange {
                    min: prices().min().unwrap_or(price),
                    max: prices().max().unwrap_or(price),
                }
            }
            Self::Demand(demand) => PriceRange { min: demand.floor, max: demand.ceiling },
            Self::Scarcity(scarcity) => scarcity.bounds(),
        }
    }

    /// The first price under this policy, in minor units, for a level with this price.
    pub fn opening_price(&self, price: u64) -> u64 {
        self.price_for(price, &TierStart::default(), 0, None)
    }

    /// What a seat costs without an early discount or a surcharge, in minor units, for a level with
    /// this price: the highest tier, the base of scarcity, or else that price.
    pub fn regular_price(&self, price: u64) -> u64 {
        self.tiers().iter().map(|tier| tier.price).max().unwrap_or(self.opening_price(price))
    }

    /// Whether a sale can change the price for the next buyer.
    pub fn is_moved_by_sales(&self) -> bool {
        match self {
            Self::Fixed => false,
            Self::Tiers(tiers) => tiers.iter().rev().skip(1).any(|tier| tier.places > 0),
            Self::Demand(_) | Self::Scarcity(_) => true,
        }
    }

    /// The price that follows from the state of a sale, in minor units. Tiers use `start` and
    /// `taken`. Scarcity uses `inputs`, and gives its base without them.
    pub(crate) fn price_for(
        &self,
        current: u64,
        start: &TierStart,
        taken: u32,
        inputs: Option<ScarcityInputs>,
    ) -> u64 {
        match self {
            Self::Fixed => current,
            Self::Tiers(tiers) => tiers
                .get(usize::from(tier_of(tiers, start, taken)))
                .map_or(current, |tier| tier.price),
            Self::Demand(demand) => current.max(demand.floor).min(demand.ceiling.max(demand.floor)),
            Self::Scarcity(scarcity) => {
                inputs.map_or(scarcity.base, |inputs| scarcity.price(current, &inputs))
            }
        }
    }

    /// Makes a price that staff entered the base of a policy by scarcity. Others stay as they are.
    pub fn set_base(&mut self, price: u64) {
        if let Self::Scarcity(scarcity) = self {
            scarcity.base = price;
        }
    }

    /// Makes a policy by demand one by scarcity, for a level with this price. Others stay as they
    /// are.
    pub fn replace_demand(&mut self, price: u64) {
        if let Self::Demand(demand) = self {
            *self = Self::Scarcity(demand.to_scarcity(price));
        }
    }

    /// Empty for other kinds of policy.
    pub fn tiers(&self) -> &[Tier] {
        if let Self::Tiers(tiers) = self { tiers } else { &[] }
    }

    /// Moves the ends of the tiers from index `first` on. They keep their order, also if a clock
    /// change would swap them.
    pub(crate) fn move_tier_ends(&mut self, first: u16, moved: impl Fn(Timestamp) -> Timestamp) {
        let Self::Tiers(tiers) = self else { return };
        let mut earliest = Timestamp(0);
        for (index, tier) in (0..).zip(tiers) {
            let Some(until) = &mut tier.until else { continue };
            if index >= first {
                *until = moved(*until).max(earliest);
            }
            earliest = until.plus(Millis(1));
        }
    }

    /// Whether it depends on the event's [`SaleDates`].
    pub fn needs_dates(&self) -> bool {
        matches!(self, Self::Scarcity(_)) || self.tiers().iter().any(|tier| tier.until.is_some())
    }

    /// Stretches the policy's curve, if it has one, so that it runs between these times.
    pub fn fit_curve(&mut self, from: Timestamp, until: Timestamp) {
        let Self::Scarcity(Scarcity { curve, .. }) = self else { return };
        let Some((first, last)) =
            curve.first().zip(curve.last()).map(|(first, last)| (first.at.0, last.at.0))
        else {
            return;
        };
        let span = |from: u64, until: u64| u128::from(until.saturating_sub(from));
        for point in curve {
            let left = span(point.at.0, last) * span(from.0, until.0) / span(first, last).max(1);
            point.at = Timestamp(until.0.saturating_sub(left as u64));
        }
    }

    /// The first invalid field, as a JSON pointer relative to the policy, and a description. With a
    /// price, also checks whether the policy can start from it.
    pub fn invalid_field(&self, price: Option<u64>) -> Option<InvalidField> {
        match self {
            Self::Fixed => None,
            Self::Tiers(tiers) => tiers::invalid_field(tiers, price),
            Self::Demand(demand) => demand::invalid_field(demand, price),
            Self::Scarcity(scarcity) => scarcity.invalid_field(price),
        }
    }
}

/// The first invalid field in the policies of an event with these prices, as a JSON pointer
/// relative to the list, and a description. An empty list is valid.
pub fn invalid_policies_field(policies: &[Policy], prices: &[u64]) -> Option<InvalidField> {
    if policies.is_empty() {
        return None;
    }
    if policies.len() != prices.len() {
        return Some(InvalidField::new(
            "",
            format!("{} policies for {} price levels", policies.len(), prices.len()),
        ));
    }
    let mut faults =
        policies.iter().zip(prices).enumerate().filter_map(|(level, (policy, &price))| {
            let InvalidField { pointer, detail } = policy.invalid_field(Some(price))?;
            Some(InvalidField::new(format!("/{level}{pointer}"), detail))
        });
    faults.next()
}

fn found(pointer: impl Into<String>, detail: impl Into<String>) -> Option<InvalidField> {
    Some(InvalidField::new(pointer, detail))
}

#[cfg(test)]
mod tests;
