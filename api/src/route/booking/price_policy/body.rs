//! A price policy in a request: its fields and their defaults. The ledger decides what is valid.

use boxoffice_ledger::model::invalid_field::InvalidField;
use boxoffice_ledger::model::pricing::{
    BPS, CURVE_POINTS_MAX, CurvePoint, Demand, Policy, PolicyKind, Scarcity, TIER_NAME_CHARS_MAX,
    TIERS_MAX, Tier, default_unit,
};
use boxoffice_ledger::money::Currency;
use boxoffice_ledger::time::Millis;
use schemars::JsonSchema;
use serde::Deserialize;
use strum::VariantNames;

use crate::http::check::{Check, Variant};
use crate::http::json::{AmountBody, LINE, Rfc3339};
use crate::state::App;

/// The types that a request can set.
struct NewKinds;

impl VariantNames for NewKinds {
    const VARIANTS: &[&str] = &["fixed", "tiers", "scarcity"];
}

/// What a policy takes from its price level. Amounts are in minor units.
#[derive(Clone, Copy, Debug)]
pub struct LevelTerms {
    pub currency: Currency,
    /// The payment provider takes only multiples of this amount.
    pub step: u64,
    /// The price that the request sets. The policy must be able to start at it.
    pub price: Option<u64>,
    /// The price that staff last entered, if the level exists.
    pub entered_price: Option<u64>,
}

impl LevelTerms {
    /// For a policy that is read without its event.
    pub const UNKNOWN: Self =
        Self { currency: Currency::NONE, step: 1, price: None, entered_price: None };

    pub fn new(app: &App, currency: Currency) -> Self {
        Self { currency, step: app.backend.price_step(currency), ..Self::UNKNOWN }
    }
}

/// The policies in a request, one per price level. Levels past the end of the list are fixed. The
/// result is empty if all levels are. `old` has the policies that the event has now.
pub fn policies(
    check: &mut Check,
    bodies: &[PricePolicyBody],
    prices: &[u64],
    terms: LevelTerms,
) -> Vec<Policy> {
    if bodies.len() > prices.len() {
        let detail = format!(
            "must contain at most one policy for each of the plan's {} levels",
            prices.len()
        );
        check.add_problem("/pricing", "wrong_length", detail);
    }

    let listed = bodies.iter().zip(prices).enumerate();
    let mut policies: Vec<Policy> = listed
        .map(|(level, (body, &price))| {
            body.policy(
                check,
                &format!("/pricing/{level}"),
                LevelTerms { price: Some(price), ..terms },
            )
        })
        .collect();
    if policies.iter().all(|policy| *policy == Policy::Fixed) {
        return Vec::new();
    }
    policies.resize(prices.len(), Policy::Fixed);
    policies
}

/// The price policy of a level.
///
/// - `fixed` has no other fields.
/// - `tiers` needs `tiers`.
/// - `scarcity` needs `ceiling`, and may have `base`, `floor`, `unit` and `curve`. With half as
///   many places left as planned, the price is twice the base. `floor` is the base by default.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct PricePolicyBody {
    #[serde(rename = "type")]
    #[schemars(with = "Variant<PolicyKind, NewKinds>")]
    kind: Variant<PolicyKind>,
    #[schemars(length(min = 1, max = TIERS_MAX))]
    tiers: Option<Vec<TierBody>>,
    /// The planned sales. By default, `scarcity` plans with the square of the share of the sale's
    /// time: a quarter is sold at half time.
    #[schemars(length(min = 1, max = CURVE_POINTS_MAX))]
    curve: Option<Vec<CurvePointBody>>,
    /// Only for `scarcity`: the price while sales are as planned. A price elsewhere in the request
    /// takes precedence. By default, the level's `entered_price`.
    base: Option<AmountBody>,
    floor: Option<AmountBody>,
    ceiling: Option<AmountBody>,
    /// Every step ends at a multiple of this, in minor units. By default 100, such as a whole euro;
    /// or 50, 10 or 1 if the ceiling is below 1,000, or the bounds leave no room. The default is
    /// also an amount that the payment provider takes.
    unit: Option<AmountBody>,
    // A policy by demand in a price history has these.
    #[schemars(skip)]
    step_max: Option<AmountBody>,
    #[schemars(skip)]
    interval_s: Option<u64>,
    #[schemars(skip)]
    gain_bps: Option<u32>,
    #[schemars(skip)]
    band_bps: Option<u32>,
}

/// A price that ends after `places` or at `until`, whichever is first. The last tier has neither,
/// and every other tier has at least one.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct TierBody {
    /// Shown to buyers, such as "Early bird".
    #[schemars(length(max = TIER_NAME_CHARS_MAX), pattern(LINE))]
    name: Option<String>,
    /// Counted from the start of this tier. Unsold places do not roll over to the next.
    #[schemars(range(min = 1))]
    places: Option<u32>,
    /// Must be later than in earlier tiers. It moves with the start of the event.
    #[schemars(with = "Option<Rfc3339>")]
    until: Option<String>,
    price: AmountBody,
}

/// The share of places that should be sold by a certain time.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct CurvePointBody {
    #[schemars(with = "Rfc3339")]
    at: String,
    #[schemars(range(max = BPS))]
    sold_bps: u32,
}

impl PricePolicyBody {
    /// Converts the policy and checks it. `pointer` is its position in the body.
    pub fn policy(&self, check: &mut Check, pointer: &str, terms: LevelTerms) -> Policy {
        let mut refuse = |detail: &str| {
            check.add_problem(format!("{pointer}/type"), "invalid", detail);
            Policy::Fixed
        };
        let Ok(kind) = self.kind.checked(pointer) else {
            return refuse("must be fixed, tiers or scarcity");
        };
        let policy = match kind {
            PolicyKind::Fixed => Policy::Fixed,
            PolicyKind::Tiers => Policy::Tiers(self.tiers(check, pointer, terms.currency)),
            PolicyKind::Scarcity => Policy::Scarcity(self.scarcity(check, pointer, terms)),
            PolicyKind::Demand => {
                return refuse(
                    "the policy \"demand\" was removed: use \"scarcity\", with a ceiling and, if \
                     the price may fall, a floor",
                );
            }
        };
        let foreign = self.foreign_fields(kind);
        if self.tiers.is_some() && kind != PolicyKind::Tiers {
            check.add_problem(
                format!("{pointer}/tiers"),
                "conflict",
                "is allowed only for the type tiers",
            );
        } else if !foreign.is_empty() {
            let name = policy.into_str();
            let detail = format!("the type {name} does not allow {}", foreign.join(", "));
            check.add_problem(pointer, "conflict", detail);
        } else if kind == PolicyKind::Scarcity && self.ceiling.is_none() {
            let detail = "is required for the type scarcity";
            check.add_problem(format!("{pointer}/ceiling"), "missing", detail);
        } else if let Some(InvalidField { pointer: below, detail }) =
            policy.invalid_field(terms.price)
        {
            let pointer = format!("{pointer}{below}");
            if !check.has_problem(&pointer) {
                check.add_problem(pointer, "invalid", detail);
            }
        }
        policy
    }

    /// Converts a policy of a response, which can also be by demand.
    pub fn stored_policy(&self, check: &mut Check) -> Policy {
        match self.kind.checked("") {
            Ok(PolicyKind::Demand) => Policy::Demand(self.demand(check)),
            _ => self.policy(check, "", LevelTerms::UNKNOWN),
        }
    }

    /// The fields of `demand` and `scarcity` that are set although this type does not have them.
    fn foreign_fields(&self, kind: PolicyKind) -> Vec<&'static str> {
        let is_scarcity = kind == PolicyKind::Scarcity;
        let fields = [
            ("base", self.base.is_some() && !is_scarcity),
            ("floor", self.floor.is_some() && !is_scarcity),
            ("ceiling", self.ceiling.is_some() && !is_scarcity),
            ("unit", self.unit.is_some() && !is_scarcity),
            ("curve", self.curve.is_some() && !is_scarcity),
            ("step_max", self.step_max.is_some()),
            ("interval_s", self.interval_s.is_some()),
            ("gain_bps", self.gain_bps.is_some()),
            ("band_bps", self.band_bps.is_some()),
        ];
        fields.into_iter().filter_map(|(name, is_foreign)| is_foreign.then_some(name)).collect()
    }

    fn tiers(&self, check: &mut Check, pointer: &str, currency: Currency) -> Vec<Tier> {
        let tiers = self.tiers.iter().flatten().take(TIERS_MAX + 1).enumerate();
        let tiers = tiers.map(|(at, tier)| {
            let field = |name: &str| format!("{pointer}/tiers/{at}/{name}");
            // The ledger would read 0 as no limit.
            if tier.places == Some(0) && tier.until.is_some() {
                check.add_problem(field("places"), "out_of_range", "must be at least 1");
            }
            let name = tier.name.as_deref();
            Tier {
                places: tier.places.unwrap_or(0),
                price: tier.price.checked(check, &field("price"), currency),
                name: name.map(|name| check.line(&field("name"), name, TIER_NAME_CHARS_MAX)),
                until: tier.until.as_deref().map(|text| check.timestamp(&field("until"), text)),
            }
        });
        tiers.collect()
    }

    fn scarcity(&self, check: &mut Check, pointer: &str, terms: LevelTerms) -> Scarcity {
        let mut amount = |name: &str, given: Option<AmountBody>| {
            Some(given?.checked(check, &format!("{pointer}/{name}"), terms.currency))
        };
        let base = terms.price.or(amount("base", self.base)).or(terms.entered_price).unwrap_or(0);
        let floor = amount("floor", self.floor);
        let ceiling = amount("ceiling", self.ceiling).unwrap_or(0);
        let usual = default_unit(floor.unwrap_or(base), ceiling);
        let unit = amount("unit", self.unit).unwrap_or(usual.next_multiple_of(terms.step.max(1)));
        Scarcity { base, floor, ceiling, unit, curve: self.curve(check, pointer) }
    }

    fn demand(&self, check: &mut Check) -> Demand {
        let amount = |given: Option<AmountBody>| given.map_or(0, |given| given.amount);
        Demand {
            curve: self.curve(check, ""),
            floor: amount(self.floor),
            ceiling: amount(self.ceiling),
            step_max: amount(self.step_max),
            unit: amount(self.unit),
            interval: Millis::from_secs(self.interval_s.unwrap_or_default()),
            gain_bps: self.gain_bps.unwrap_or_default(),
            band_bps: self.band_bps.unwrap_or_default(),
        }
    }

    fn curve(&self, check: &mut Check, pointer: &str) -> Vec<CurvePoint> {
        let points = self.curve.iter().flatten().take(CURVE_POINTS_MAX + 1).enumerate();
        let curve = points.map(|(place, point)| CurvePoint {
            at: check.timestamp(&format!("{pointer}/curve/{place}/at"), &point.at),
            sold_bps: point.sold_bps,
        });
        curve.collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_default_unit_is_a_multiple_of_the_providers_step() {
        let body: PricePolicyBody =
            serde_json::from_str(r#"{"type": "scarcity", "ceiling": 800}"#).unwrap();
        for (step, unit) in [(1, 50), (10, 50), (100, 100)] {
            let terms = LevelTerms { step, price: Some(400), ..LevelTerms::UNKNOWN };
            assert_eq!(body.scarcity(&mut Check::default(), "", terms).unit, unit, "{step}");
        }
    }
}
