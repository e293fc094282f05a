//! The record of each price change, and the check that every change follows from its recorded
//! inputs.

use alloc::format;
use alloc::string::String;

use super::{Inputs, Policy, PriceRange, ScarcityInputs, Tier, TierStart, tier_of};
use crate::time::Timestamp;
use minicbor::{CborLen, Decode, Encode};
use strum::{IntoStaticStr, VariantNames};

/// Why a price changed, with the inputs of the calculation.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen, IntoStaticStr, VariantNames)]
#[cbor(flat)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum PriceCause {
    /// A step of a price that follows demand.
    #[n(0)]
    Demand(#[n(0)] Inputs),
    /// All places of the previous tiers are taken.
    #[n(1)]
    TierExhausted {
        /// The index of the current tier, from 0.
        #[n(0)]
        tier: u16,
        #[n(1)]
        taken: u32,
    },
    /// Places were released, so this tier is open again.
    #[n(2)]
    TierReopened {
        /// The index of the current tier, from 0.
        #[n(0)]
        tier: u16,
        #[n(1)]
        taken: u32,
    },
    /// A coordinator replaced the policy, or corrected the price. The price may be the same.
    #[n(3)]
    Policy {
        #[n(0)]
        policy: Policy,
        #[n(1)]
        taken: u32,
        #[n(2)]
        reason: String,
        /// The corrected price from which the policy starts, in minor units; `None` = the previous
        /// price.
        #[n(3)]
        price: Option<u64>,
    },
    /// More or fewer places are left than planned. The change has the inputs.
    #[n(4)]
    Scarcity,
    /// The time of the previous tier has come.
    #[n(5)]
    TierEnded {
        /// The index of the current tier, from 0.
        #[n(0)]
        tier: u16,
        #[n(1)]
        taken: u32,
    },
    /// The ends of tiers moved with the event. The price is the same.
    #[n(6)]
    Rescheduled {
        #[n(0)]
        policy: Policy,
    },
}

/// A change of a level's price.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct PriceChange {
    /// The version of the new price, consecutive from 1. The first price of a level has version 0.
    #[n(0)]
    pub version: u32,
    /// The wall time of the entry with the change.
    #[n(1)]
    pub at: Timestamp,
    /// The previous price, in minor units.
    #[n(2)]
    pub from: u64,
    /// The new price, in minor units.
    #[n(3)]
    pub to: u64,
    #[n(4)]
    pub cause: PriceCause,
    /// Set under a policy by scarcity, unless the price rests at its base.
    #[n(5)]
    pub scarcity: Option<ScarcityInputs>,
    /// Set once a tier has ended by time, or staff have changed tiers after a sale.
    #[n(6)]
    pub tier_start: Option<TierStart>,
}

/// The price of a level after some of its changes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Trail {
    #[n(0)]
    pub version: u32,
    /// In minor units.
    #[n(1)]
    pub price: u64,
    #[n(2)]
    pub policy: Policy,
}

impl Trail {
    /// Applies a change without checking it.
    pub fn apply_unchecked(&mut self, change: &PriceChange) {
        self.version = change.version;
        self.price = change.to;
        if let PriceCause::Policy { policy, .. } | PriceCause::Rescheduled { policy } =
            &change.cause
        {
            self.policy.clone_from(policy);
        }
    }

    /// Checks that a change follows from its inputs, and applies it.
    ///
    /// # Errors
    /// A description of the contradiction.
    pub fn check(&mut self, change: &PriceChange) -> Result<(), String> {
        let version = change.version;
        if Some(version) != self.version.checked_add(1) {
            return Err(format!("version {version} follows version {}", self.version));
        }
        if change.from != self.price {
            return Err(format!(
                "version {version} changes a price of {}, but the price was {}",
                change.from, self.price
            ));
        }

        let (to, bounds) = self.expected_price(change)?;
        if to != change.to {
            return Err(format!(
                "version {version} has the price {}, but its inputs result in {to}",
                change.to
            ));
        }
        if change.to < bounds.min || change.to > bounds.max {
            return Err(format!(
                "version {version} has the price {}, outside its bounds of {} to {}",
                change.to, bounds.min, bounds.max
            ));
        }
        self.apply_unchecked(change);
        Ok(())
    }

    /// Calculates the price after a change, and its bounds.
    fn expected_price(&self, change: &PriceChange) -> Result<(u64, PriceRange), String> {
        let policy = match &change.cause {
            PriceCause::Policy { policy, .. } => policy,
            _ => &self.policy,
        };
        let start = &change.tier_start.clone().unwrap_or_default();
        let ends_tier = matches!(change.cause, PriceCause::TierEnded { .. });
        if ends_tier && !start.is_reached(policy.tiers(), change.at) {
            return Err(format!("version {} ends a tier before its time", change.version));
        }

        let to = match (&change.cause, policy) {
            (PriceCause::Demand(inputs), Policy::Demand(demand)) => {
                if change.at < inputs.since.plus(demand.interval) {
                    return Err(format!(
                        "version {} follows too soon after the previous change",
                        change.version
                    ));
                }
                if change.to.abs_diff(change.from) > demand.step_max {
                    return Err(format!(
                        "version {} changes the price by more than {}",
                        change.version, demand.step_max
                    ));
                }
                if inputs.carry.unsigned_abs() >= demand.unit {
                    return Err(format!("version {} carries a unit or more", change.version));
                }
                demand.step(change.from, change.at, inputs).price
            }
            (
                PriceCause::TierExhausted { tier, taken }
                | PriceCause::TierReopened { tier, taken }
                | PriceCause::TierEnded { tier, taken },
                Policy::Tiers(tiers),
            ) => {
                if tier_of(tiers, start, *taken) != *tier {
                    return Err(format!(
                        "version {} has tier {tier}, but {taken} places are taken",
                        change.version
                    ));
                }
                policy.price_for(change.from, start, *taken, None)
            }
            (PriceCause::Scarcity, Policy::Scarcity(scarcity)) => {
                let missing = || format!("version {} has no inputs", change.version);
                scarcity.price(change.from, &change.scarcity.ok_or_else(missing)?)
            }
            (PriceCause::Rescheduled { policy: moved }, Policy::Tiers(tiers)) => {
                let terms = |tier: &Tier| (tier.places, tier.price);
                if !tiers.iter().map(terms).eq(moved.tiers().iter().map(terms)) {
                    return Err(format!("version {} changes more than times", change.version));
                }
                change.from
            }
            (PriceCause::Policy { taken, price, .. }, _) => {
                let to =
                    policy.price_for(price.unwrap_or(change.from), start, *taken, change.scarcity);
                return Ok((to, policy.bounds(to)));
            }
            _ => {
                return Err(format!(
                    "version {} does not match the policy \"{}\"",
                    change.version,
                    policy.into_str()
                ));
            }
        };
        Ok((to, policy.bounds(change.from)))
    }
}
