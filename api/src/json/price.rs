//! Prices and price policies as JSON, and price changes with their inputs.

use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::limits::{PRICE_MAX, REASON_BYTES_MAX};
use boxoffice_ledger::money::Currency;
use boxoffice_ledger::plan::LevelIndex;
use boxoffice_ledger::pricing::{
    BPS, CURVE_POINTS_MAX, CurvePoint, Demand, GAIN_MAX, Policy, PriceCause, PriceChange, Simulation, TIERS_MAX, Tier, Trail,
};
use boxoffice_ledger::time::Millis;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::request::AreaRef;
use super::{MoneyOut, Named, Rfc3339, Text, money};
use crate::backend::{PricesView, Revision, SaleStage};
use crate::check::Check;
use crate::wire::{Code, decimals};

/// Default for how strongly a price follows demand, in basis points.
const GAIN: u32 = 5_000;
/// Default for the largest deviation that counts, in basis points.
const BAND: u32 = 2_000;
/// Default time between two price steps, in seconds.
const INTERVAL_S: u64 = 300;
/// Most points in a course of sales.
pub const COURSE_MAX: usize = 1_000;

/// The price policy of a level. `tiers` has its own field, and `demand` uses all others.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct PricePolicyBody {
    #[serde(rename = "type")]
    #[schemars(extend("enum" = ["fixed", "tiers", "demand"]))]
    pub kind: String,
    #[schemars(length(min = 1, max = TIERS_MAX))]
    pub tiers: Option<Vec<TierBody>>,
    #[schemars(length(min = 1, max = CURVE_POINTS_MAX))]
    pub curve: Option<Vec<CurvePointBody>>,
    #[schemars(range(min = 1, max = PRICE_MAX))]
    pub floor: Option<u64>,
    #[schemars(range(min = 1, max = PRICE_MAX))]
    pub ceiling: Option<u64>,
    /// Largest price change in one step, in minor units; by default, a twentieth of the ceiling.
    #[schemars(range(min = 1, max = PRICE_MAX))]
    pub step_max: Option<u64>,
    /// Shortest time between two steps, in seconds; by default, five minutes.
    #[schemars(range(min = 1, max = 604_800))]
    pub interval_s: Option<u64>,
    /// How strongly the price follows a deviation from the curve, in basis points; by default, a half.
    #[schemars(range(min = 1, max = GAIN_MAX))]
    pub gain_bps: Option<u32>,
    /// Largest deviation that counts, in basis points; by default, a fifth.
    #[schemars(range(min = 1, max = BPS))]
    pub band_bps: Option<u32>,
}

/// A number of places at one price; without `places`, all that are left.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct TierBody {
    #[schemars(range(min = 1))]
    pub places: Option<u32>,
    #[schemars(range(max = PRICE_MAX))]
    pub price: u64,
}

/// The share of places that should be sold by a certain time.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CurvePointBody {
    #[schemars(with = "Rfc3339")]
    pub at: String,
    #[schemars(range(max = BPS))]
    pub sold_bps: u32,
}

/// Body of `PATCH /event/{id}/price`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct PricePatchBody {
    pub level: AreaRef,
    pub policy: PricePolicyBody,
    #[schemars(length(min = 1, max = REASON_BYTES_MAX))]
    pub reason: String,
}

/// Body of `POST /event/{id}/price/preview`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct PricePreviewBody {
    pub level: AreaRef,
    /// By default, the current policy of the level.
    pub policy: Option<PricePolicyBody>,
    #[schemars(length(min = 1, max = COURSE_MAX))]
    pub course: Vec<CourseBody>,
}

/// Number of sold and of held places at a certain time.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CourseBody {
    #[schemars(with = "Rfc3339")]
    pub at: String,
    pub sold: u32,
    pub held: Option<u32>,
}

impl PricePolicyBody {
    /// Converts the policy and checks it. `pointer` is its position in the body. If `price` is given, the policy must also be able to start
    /// at that price.
    pub fn policy(&self, check: &mut Check, pointer: &str, price: Option<u64>) -> Policy {
        let policy = match self.kind.as_str() {
            "fixed" => Policy::Fixed,
            "tiers" => Policy::Tiers(self.tiers.iter().flatten().map(|tier| self.tier(tier)).collect()),
            "demand" => Policy::Demand(self.demand(check, pointer)),
            _ => {
                check.wrong(format!("{pointer}/type"), "invalid", "must be fixed, tiers or demand");
                return Policy::Fixed;
            }
        };
        let (tiers, demand) = (self.tiers.is_some(), self.has_demand());
        if tiers && policy.into_str() != "tiers" {
            check.wrong(format!("{pointer}/tiers"), "conflict", "is allowed only for the type tiers");
        } else if demand && policy.into_str() != "demand" {
            check.wrong(pointer, "conflict", "curve, bounds and steps are allowed only for the type demand");
        } else if let Some((below, detail)) = policy.fault(price) {
            check.wrong(format!("{pointer}{below}"), "invalid", detail);
        }
        policy
    }

    fn tier(&self, tier: &TierBody) -> Tier {
        Tier { places: tier.places.unwrap_or(0), price: tier.price }
    }

    fn has_demand(&self) -> bool {
        let amounts = self.floor.or(self.ceiling).or(self.step_max).or(self.interval_s);
        self.curve.is_some() || amounts.is_some() || self.gain_bps.is_some() || self.band_bps.is_some()
    }

    fn demand(&self, check: &mut Check, pointer: &str) -> Demand {
        let ceiling = self.ceiling.unwrap_or(0);
        let points = self.curve.iter().flatten().take(CURVE_POINTS_MAX + 1).enumerate();
        let curve = points.map(|(place, point)| CurvePoint {
            at: check.moment(&format!("{pointer}/curve/{place}/at"), &point.at),
            sold_bps: point.sold_bps,
        });
        Demand {
            curve: curve.collect(),
            floor: self.floor.unwrap_or(0),
            ceiling,
            step_max: self.step_max.unwrap_or((ceiling / 20).max(1)),
            interval: Millis::from_secs(self.interval_s.unwrap_or(INTERVAL_S)),
            gain_bps: self.gain_bps.unwrap_or(GAIN),
            band_bps: self.band_bps.unwrap_or(BAND),
        }
    }
}

/// The price policy of a level.
#[derive(Default, Serialize, JsonSchema)]
pub struct PricePolicyOut {
    #[serde(rename = "type")]
    #[schemars(extend("enum" = ["fixed", "tiers", "demand"]))]
    kind: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    tiers: Option<Vec<TierOut>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    curve: Option<Vec<CurvePointOut>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    floor: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    ceiling: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    step_max: Option<u64>,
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
    places: Option<u32>,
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
        let out = Self { kind: policy.into_str(), ..Self::default() };
        match policy {
            Policy::Fixed => out,
            Policy::Tiers(tiers) => {
                let tier = |tier: &Tier| TierOut { places: Some(tier.places).filter(|places| *places > 0), price: tier.price };
                Self { tiers: Some(tiers.iter().map(tier).collect()), ..out }
            }
            Policy::Demand(demand) => {
                let point = |point: &CurvePoint| CurvePointOut { at: Rfc3339(point.at), sold_bps: point.sold_bps };
                Self {
                    curve: Some(demand.curve.iter().map(point).collect()),
                    floor: Some(demand.floor),
                    ceiling: Some(demand.ceiling),
                    step_max: Some(demand.step_max),
                    interval_s: Some(demand.interval.0 / 1000),
                    gain_bps: Some(demand.gain_bps),
                    band_bps: Some(demand.band_bps),
                    ..out
                }
            }
        }
    }
}

/// The prices of an event.
#[derive(Serialize, JsonSchema)]
pub struct PricesOut<'a> {
    #[schemars(extend("const" = "prices"))]
    object: &'static str,
    event: Text<EventId>,
    sale: Named<SaleStage>,
    /// Currency of all amounts, including those in policies.
    currency: Text<Code>,
    /// Decimal places of the currency.
    decimals: u32,
    levels: Vec<LevelPriceOut<'a>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    revision: Option<Text<Revision>>,
}

/// The price of a level.
#[derive(Serialize, JsonSchema)]
struct LevelPriceOut<'a> {
    level: u16,
    name: &'a str,
    price: MoneyOut,
    /// Increases with each change, from 0.
    version: u32,
    /// Lowest price that the policy allows.
    floor: MoneyOut,
    /// Highest price that the policy allows.
    ceiling: MoneyOut,
    policy: PricePolicyOut,
    /// Index of the current tier, from 0.
    #[serde(skip_serializing_if = "Option::is_none")]
    tier: Option<u16>,
    taken: u32,
    free: u32,
    #[serde(skip_serializing_if = "Option::is_none")]
    changed_at: Option<Rfc3339>,
    /// The next step is not before this time.
    #[serde(skip_serializing_if = "Option::is_none")]
    next_step_at: Option<Rfc3339>,
    /// The state before the oldest change in the history.
    history_from: TrailOut,
}

#[derive(Serialize, JsonSchema)]
struct TrailOut {
    version: u32,
    price: u64,
    policy: PricePolicyOut,
}

impl<'a> PricesOut<'a> {
    pub fn new(view: &'a PricesView) -> Self {
        let trail = |trail: &Trail| TrailOut { version: trail.version, price: trail.price, policy: PricePolicyOut::new(&trail.policy) };
        let amount = |amount| money(amount, view.currency);
        let levels = view.levels.iter().map(|(name, level)| LevelPriceOut {
            level: level.level.0,
            name,
            price: amount(level.price),
            version: level.version,
            floor: amount(level.bounds.0),
            ceiling: amount(level.bounds.1),
            policy: PricePolicyOut::new(&level.policy),
            tier: matches!(level.policy, Policy::Tiers(_)).then_some(level.tier),
            taken: level.taken,
            free: level.free,
            changed_at: level.changed_at.map(Rfc3339),
            next_step_at: level.next_step_at.map(Rfc3339),
            history_from: trail(&level.root),
        });
        let (event, currency, decimals) = (Text(view.event), Text(Code(view.currency)), decimals(view.currency));
        Self { object: "prices", event, sale: Named(view.stage), currency, decimals, levels: levels.collect(), revision: None }
    }

    /// Adds the revision that wrote the prices.
    pub fn at(mut self, revision: Revision) -> Self {
        self.revision = Some(Text(revision));
        self
    }
}

/// A price change with its inputs. Amounts are in minor units.
#[derive(Serialize, JsonSchema)]
pub struct PriceChangeOut {
    level: u16,
    version: u32,
    at: Rfc3339,
    /// Currency of all amounts, including those in the policy.
    currency: Text<Code>,
    /// Decimal places of the currency.
    decimals: u32,
    from: u64,
    to: u64,
    #[schemars(with = "Named<PriceCause>")]
    cause: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    inputs: Option<InputsOut>,
    /// Index of the new tier, from 0.
    #[serde(skip_serializing_if = "Option::is_none")]
    tier: Option<u16>,
    /// Number of held and sold places at that time.
    #[serde(skip_serializing_if = "Option::is_none")]
    taken: Option<u32>,
    /// The new policy.
    #[serde(skip_serializing_if = "Option::is_none")]
    policy: Option<PricePolicyOut>,
    /// The coordinator's reason for the change.
    #[serde(skip_serializing_if = "Option::is_none")]
    reason: Option<String>,
}

/// The inputs of a price step.
#[derive(Serialize, JsonSchema)]
struct InputsOut {
    /// Number of all places: free, held and sold.
    capacity: u32,
    sold: u32,
    /// Number of places that were sold at the previous step.
    sold_before: u32,
    /// Time of the previous step.
    since: Rfc3339,
    /// Number of held places; at most two count for each account.
    held: u32,
    /// The smoothed number of held places at the previous step, in thousandths.
    smooth_before: u64,
    /// The resulting share, in parts per million.
    share_ppm: u64,
}

impl PriceChangeOut {
    pub fn new(level: LevelIndex, change: &PriceChange, currency: Currency) -> Self {
        let mut out = Self {
            level: level.0,
            version: change.version,
            at: Rfc3339(change.at),
            currency: Text(Code(currency)),
            decimals: decimals(currency),
            from: change.from,
            to: change.to,
            cause: change.cause.into_str(),
            inputs: None,
            tier: None,
            taken: None,
            policy: None,
            reason: None,
        };
        match &change.cause {
            PriceCause::Demand(inputs) => {
                out.inputs = Some(InputsOut {
                    capacity: inputs.capacity,
                    sold: inputs.sold,
                    sold_before: inputs.sold_before,
                    since: Rfc3339(inputs.since),
                    held: inputs.held,
                    smooth_before: inputs.smooth_before,
                    share_ppm: inputs.share(),
                });
            }
            PriceCause::TierExhausted { tier, taken } | PriceCause::TierReopened { tier, taken } => {
                (out.tier, out.taken) = (Some(*tier), Some(*taken));
            }
            PriceCause::Policy { policy, taken, reason } => {
                out.taken = Some(*taken);
                (out.policy, out.reason) = (Some(PricePolicyOut::new(policy)), Some(reason.clone()));
            }
        }
        out
    }
}

/// The simulated effect of a policy.
#[derive(Serialize, JsonSchema)]
pub struct PricePreviewOut {
    #[schemars(extend("const" = "price_preview"))]
    object: &'static str,
    level: u16,
    /// Currency of all amounts, including those in the policy.
    currency: Text<Code>,
    /// Decimal places of the currency.
    decimals: u32,
    policy: PricePolicyOut,
    /// The price at the start, and each change.
    prices: Vec<SimulatedOut>,
    /// Revenue from all sold places, each at the price when it was sold.
    revenue: MoneyOut,
    sold: u64,
    /// Whether the course has more steps than were simulated.
    cut: bool,
}

#[derive(Serialize, JsonSchema)]
struct SimulatedOut {
    at: Rfc3339,
    sold: u32,
    price: u64,
}

impl PricePreviewOut {
    pub fn new(level: LevelIndex, policy: &Policy, simulation: &Simulation, currency: Currency) -> Self {
        let prices = simulation.prices.iter().map(|one| SimulatedOut { at: Rfc3339(one.at), sold: one.sold, price: one.price });
        Self {
            object: "price_preview",
            level: level.0,
            currency: Text(Code(currency)),
            decimals: decimals(currency),
            policy: PricePolicyOut::new(policy),
            prices: prices.collect(),
            revenue: money(simulation.revenue, currency),
            sold: simulation.sold,
            cut: simulation.cut,
        }
    }
}
