//! Price policies, and price changes with their inputs. Prices, their history and the change feed
//! show them.

use boxoffice_ledger::model::plan::LevelIndex;
use boxoffice_ledger::model::pricing::{
    CurvePoint, Policy, PolicyKind, PriceCause, PriceChange, Tier, TierLeft, TierOutlook,
};
use boxoffice_ledger::money::Currency;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{Named, Rfc3339, Text};
use crate::wire::CurrencyCode;
use crate::wire::decimals;

/// The price policy of a level. The type `demand` occurs only in what was set before 0.2.0.
#[derive(Default, Serialize, JsonSchema)]
pub struct PricePolicyOut {
    #[serde(rename = "type")]
    kind: Named<PolicyKind>,
    #[serde(skip_serializing_if = "Option::is_none")]
    tiers: Option<Vec<TierOut>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    curve: Option<Vec<CurvePointOut>>,
    /// For `scarcity`: the price while sales are as planned.
    #[serde(skip_serializing_if = "Option::is_none")]
    base: Option<u64>,
    /// If `scarcity` has none, its lowest price is the base.
    #[serde(skip_serializing_if = "Option::is_none")]
    floor: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    ceiling: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    step_max: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    unit: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    interval_s: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    gain_bps: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    band_bps: Option<u32>,
}

#[derive(Serialize, JsonSchema)]
struct TierOut {
    #[serde(skip_serializing_if = "Option::is_none")]
    name: Option<String>,
    /// Counted from the start of this tier.
    #[serde(skip_serializing_if = "Option::is_none")]
    places: Option<u32>,
    /// The tier ends at this time, even if it has places left.
    #[serde(skip_serializing_if = "Option::is_none")]
    until: Option<Rfc3339>,
    price: u64,
}

#[derive(Serialize, JsonSchema)]
struct CurvePointOut {
    at: Rfc3339,
    sold_bps: u32,
}

impl PricePolicyOut {
    /// A policy. Amounts are in minor units.
    pub fn new(policy: &Policy) -> Self {
        let out = Self { kind: Named(policy.into()), ..Self::default() };
        let point =
            |point: &CurvePoint| CurvePointOut { at: Rfc3339(point.at), sold_bps: point.sold_bps };
        match policy {
            Policy::Fixed => out,
            Policy::Tiers(tiers) => {
                let tier = |tier: &Tier| TierOut {
                    name: tier.name.clone(),
                    places: Some(tier.places).filter(|places| *places > 0),
                    until: tier.until.map(Rfc3339),
                    price: tier.price,
                };
                Self { tiers: Some(tiers.iter().map(tier).collect()), ..out }
            }
            Policy::Scarcity(scarcity) => Self {
                curve: (!scarcity.curve.is_empty())
                    .then(|| scarcity.curve.iter().map(point).collect()),
                base: Some(scarcity.base),
                floor: scarcity.floor,
                ceiling: Some(scarcity.ceiling),
                unit: Some(scarcity.unit),
                ..out
            },
            Policy::Demand(demand) => Self {
                curve: Some(demand.curve.iter().map(point).collect()),
                floor: Some(demand.floor),
                ceiling: Some(demand.ceiling),
                step_max: Some(demand.step_max),
                unit: Some(demand.unit),
                interval_s: Some(demand.interval.0 / 1000),
                gain_bps: Some(demand.gain_bps),
                band_bps: Some(demand.band_bps),
                ..out
            },
        }
    }
}

/// A price change with its inputs. Amounts are in minor units.
#[derive(Serialize, JsonSchema)]
pub struct PriceChangeOut {
    level: u16,
    version: u32,
    at: Rfc3339,
    /// Currency of all amounts, including those in the policy.
    currency: Text<CurrencyCode>,
    /// Decimal places of the currency.
    decimals: u32,
    from: u64,
    to: u64,
    #[schemars(with = "Named<PriceCause>")]
    cause: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    inputs: Option<PriceInputsOut>,
    #[serde(skip_serializing_if = "Option::is_none")]
    scarcity: Option<ScarcityInputsOut>,
    #[serde(skip_serializing_if = "Option::is_none")]
    tier_start: Option<TierStartOut>,
    /// Index of the new tier, from 0.
    #[serde(skip_serializing_if = "Option::is_none")]
    tier: Option<u16>,
    /// Number of held and sold places that counted for tiers at that time.
    #[serde(skip_serializing_if = "Option::is_none")]
    taken: Option<u32>,
    /// The new policy.
    #[serde(skip_serializing_if = "Option::is_none")]
    policy: Option<PricePolicyOut>,
    /// The coordinator's reason for the change.
    #[serde(skip_serializing_if = "Option::is_none")]
    reason: Option<String>,
    /// The price that staff set, in minor units.
    #[serde(skip_serializing_if = "Option::is_none")]
    corrected_price: Option<u64>,
}

/// The inputs of a price under the policy `scarcity`.
#[derive(Serialize, Deserialize, JsonSchema)]
pub struct ScarcityInputsOut {
    /// Number of places, without free tickets and blocked seats.
    pub capacity: u32,
    /// Number of paid places. Held places count too while the event has a queue.
    pub sold: u32,
    /// The time for which the planned sales were calculated.
    pub clock: Rfc3339,
    /// The opening of the sale, or the last change of its end. Before the opening, it is `clock`.
    pub counted_from: Rfc3339,
    /// The share of the sale's time that had passed at `counted_from`, in parts per million.
    pub elapsed_ppm: u64,
    /// The end of the sale; absent while it is unknown.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ends_at: Option<Rfc3339>,
}

/// Where the counting of places starts, after tiers have ended by time or were changed.
#[derive(Serialize, Deserialize, JsonSchema)]
pub struct TierStartOut {
    /// Index of the first tier that has not ended by time, from 0.
    pub tier: u16,
    /// Number of places that were taken before that tier.
    pub taken: u32,
    /// By tier, the number of places that it had sold by then.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sold: Option<Vec<u32>>,
}

/// What a buyer must know beside the current price of a level.
#[derive(Serialize, JsonSchema)]
pub struct TierOutlookOut {
    /// Set while the current tier has a number of places: it and those that follow, in the order in
    /// which a hold takes them.
    #[serde(skip_serializing_if = "Option::is_none")]
    remaining_tiers: Option<Vec<RemainingTierOut>>,
    /// Set if the current tier ends before the sale opens: what the public pays, in minor units.
    #[serde(skip_serializing_if = "Option::is_none")]
    opening_price: Option<u64>,
}

#[derive(Serialize, JsonSchema)]
struct RemainingTierOut {
    /// Number of places that it has left; absent for the last one.
    #[serde(skip_serializing_if = "Option::is_none")]
    places: Option<u32>,
    /// In minor units.
    price: u64,
}

impl TierOutlookOut {
    pub fn new(outlook: Option<&TierOutlook>) -> Self {
        let tiers = outlook.map(|one| &one.remaining).filter(|tiers| !tiers.is_empty());
        let tier = |&TierLeft { places, price }| RemainingTierOut { places, price };
        Self {
            remaining_tiers: tiers.map(|tiers| tiers.iter().map(tier).collect()),
            opening_price: outlook.and_then(|one| one.opening_price),
        }
    }
}

/// The inputs of a price step under the policy `demand`.
#[derive(Serialize, Deserialize, JsonSchema)]
pub struct PriceInputsOut {
    /// Number of all places: free, held and sold.
    pub capacity: u32,
    pub sold: u32,
    /// Number of places that were sold at the previous step.
    pub sold_before: u32,
    /// Time of the previous step.
    pub since: Rfc3339,
    /// Number of held places; at most two count for each account.
    pub held: u32,
    /// The smoothed number of held places at the previous step, in thousandths.
    pub smoothed_held_before: u64,
    /// The change that rounding held back at the previous step, in minor units.
    pub carry: i64,
    /// The resulting share, in parts per million.
    pub share_ppm: u64,
}

impl PriceChangeOut {
    pub fn new(level: LevelIndex, change: &PriceChange, currency: Currency) -> Self {
        let mut out = Self {
            level: level.0,
            version: change.version,
            at: Rfc3339(change.at),
            currency: Text(CurrencyCode(currency)),
            decimals: decimals(currency),
            from: change.from,
            to: change.to,
            cause: change.cause.into_str(),
            inputs: None,
            scarcity: change.scarcity.map(|inputs| ScarcityInputsOut {
                capacity: inputs.capacity,
                sold: inputs.sold,
                clock: Rfc3339(inputs.clock),
                counted_from: Rfc3339(inputs.progress.at),
                elapsed_ppm: inputs.progress.elapsed_ppm,
                ends_at: inputs.ends_at.map(Rfc3339),
            }),
            tier_start: change.tier_start.clone().map(|start| TierStartOut {
                tier: start.tier,
                taken: start.taken,
                sold: start.sold,
            }),
            tier: None,
            taken: None,
            policy: None,
            reason: None,
            corrected_price: None,
        };
        match &change.cause {
            PriceCause::Demand(inputs) => {
                out.inputs = Some(PriceInputsOut {
                    capacity: inputs.capacity,
                    sold: inputs.sold,
                    sold_before: inputs.sold_before,
                    since: Rfc3339(inputs.since),
                    held: inputs.held,
                    smoothed_held_before: inputs.smoothed_held_before,
                    carry: inputs.carry,
                    share_ppm: inputs.share(),
                });
            }
            PriceCause::Scarcity => {}
            PriceCause::Rescheduled { policy } => out.policy = Some(PricePolicyOut::new(policy)),
            PriceCause::TierExhausted { tier, taken }
            | PriceCause::TierEnded { tier, taken }
            | PriceCause::TierReopened { tier, taken } => {
                out.tier = Some(*tier);
                out.taken = Some(*taken);
            }
            PriceCause::Policy { policy, taken, reason, price } => {
                out.taken = Some(*taken);
                out.corrected_price = *price;
                out.policy = Some(PricePolicyOut::new(policy));
                out.reason = Some(reason.clone());
            }
        }
        out
    }
}
