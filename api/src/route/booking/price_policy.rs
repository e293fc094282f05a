//! Price policies, for coordinators: change one, or preview its effect.

use axum::extract::State;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::limits::{PRICE_MAX, REASON_CHARS_MAX};
use boxoffice_ledger::model::invalid_field::InvalidField;
use boxoffice_ledger::model::plan::LevelIndex;
use boxoffice_ledger::model::pricing::{
    BPS, CURVE_POINTS_MAX, CurvePoint, Demand, GAIN_MAX, Policy, PolicyKind, SalePoint, Simulation,
    TIERS_MAX, Tier, simulate,
};
use boxoffice_ledger::money::Currency;
use boxoffice_ledger::time::Millis;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::prices::PricesOut;
use crate::backend::{Caller, Context, Freshness, PolicyChange, WriteContext};
use crate::endpoint::extract::{Json, Path};
use crate::endpoint::response::{HttpResult, JsonResponse, JsonResult};
use crate::endpoint::{COORDINATOR, EVENTS, Routes};
use crate::http::check::{Check, Variant};
use crate::http::error::Code::{FieldFrozen, InvalidSaleTransition};
use crate::http::error::HttpProblem;
use crate::http::json::{AmountBody, AreaRef, MoneyOut, PricePolicyOut, Rfc3339, Text, money};
use crate::state::App;
use crate::wire::CurrencyCode;
use crate::wire::decimals;

/// Most steps of a preview.
const PREVIEW_STEPS_MAX: usize = 10_000;
/// Default for how strongly a price follows demand, in basis points.
const GAIN: u32 = 5_000;
/// Default for the largest deviation that counts, in basis points.
const BAND: u32 = 2_000;
/// Default time between two price steps, in seconds.
const INTERVAL_S: u64 = 300;
/// Most points in a course of sales.
const SALE_POINTS_MAX: usize = 1_000;

pub fn routes(routes: &mut Routes) {
    routes
        .patch("/event/{id}/price", COORDINATOR, EVENTS, change)
        .summary("changePrice", "Correct the price of a level, or change its policy")
        .description(
            "Holds and tickets keep their prices. A price can always be lowered. It can exceed the \
             level's public `ceiling` only while the level has nothing held or sold, or while the \
             sale is not running: pause it first. The reason is public and recorded in the \
             audit trail.",
        )
        .request(json!({"level": 0, "price": 2500, "reason": "The price was entered wrongly."}))
        .response(200, "The prices.")
        .written()
        .problems(&[FieldFrozen, InvalidSaleTransition]);
    routes
        .post("/event/{id}/price/preview", COORDINATOR, EVENTS, preview)
        .no_idempotency_key()
        .summary("previewPrices", "Simulate a price policy")
        .description(
            "Calculates prices for a given course of sales, with linear interpolation between its \
             points. Works for drafts, too. Changes nothing.",
        )
        .request(json!({
            "level": 0,
            "sales": [
                {"at": "2031-03-01T10:00:00Z", "sold": 0},
                {"at": "2031-03-02T10:00:00Z", "sold": 50},
            ],
        }))
        .response(200, "The simulated prices and revenue.")
        .read();
}

async fn change(
    State(app): State<App>,
    write: WriteContext,
    Path(event): Path<EventId>,
    Json(body): Json<PricePatchBody>,
) -> JsonResult<PricesOut<'static>> {
    let prices = app
        .backend
        .prices(Context { freshness: Freshness::Linearizable, ..write.cx }, event)
        .await?
        .value;
    let mut check = Check::default();
    let price = body.price.map(|price| price.checked(&mut check, "/price", prices.currency));
    check.range("/price", price.unwrap_or(0), 0, PRICE_MAX);
    let policy = body
        .policy
        .as_ref()
        .map(|policy| policy.policy(&mut check, "/policy", price, prices.currency));
    if policy.is_none() && body.price.is_none() {
        check.add_problem("/price", "missing", "one of price and policy is required");
    }

    let reason = check.line("/reason", &body.reason, REASON_CHARS_MAX);
    check.done()?;
    let level = level(&body.level, prices.levels.iter().map(|(name, _)| name))?;
    let current = prices.levels.get(usize::from(level.0)).map(|(_, view)| view.policy.clone());
    let policy = policy.or(current).unwrap_or_default();
    if let Some(InvalidField { detail, .. }) = policy.invalid_field(price) {
        return Err(HttpProblem::field(
            "/price",
            "conflict",
            format!("does not fit the level's policy ({detail}): send a policy, too"),
        ));
    }

    let done = app
        .backend
        .set_price_policy(write, event, PolicyChange { level, policy, price, reason })
        .await?;
    Ok(JsonResponse::written(&done, PricesOut::new(&done.value).at(done.revision)))
}

async fn preview(
    State(app): State<App>,
    cx: Context,
    caller: Caller,
    Path(event): Path<EventId>,
    Json(body): Json<PricePreviewBody>,
) -> JsonResult<PricePreviewOut> {
    let found = app.backend.event(cx, Some(caller), event).await?;
    let terms = &found.value.event.terms;
    let mut check = Check::default();
    let policy = body
        .policy
        .as_ref()
        .map(|policy| policy.policy(&mut check, "/policy", None, terms.currency));
    let sales = sales(&mut check, &body);
    check.done()?;
    let layout = app.price_lists.layout(&*app.backend, cx, found.value.event.plan).await?;
    let level = level(&body.level, layout.plan().levels.iter().map(|level| &level.name))?;
    let at = usize::from(level.0);
    let (current, price, capacity) = if found.value.sale.is_some() {
        let prices = app.backend.prices(cx, event).await?.value;
        let (_, view) =
            prices.levels.get(at).ok_or_else(|| HttpProblem::not_found("price level"))?;
        (view.policy.clone(), view.price, view.free.saturating_add(view.taken))
    } else {
        (
            terms.pricing.get(at).cloned().unwrap_or_default(),
            terms.prices.get(at).copied().unwrap_or(0),
            layout.plan().capacity_of(level),
        )
    };
    let policy = policy.unwrap_or(current);
    let simulation = simulate(&policy, price, capacity, &sales, PREVIEW_STEPS_MAX);
    Ok(JsonResponse::read(
        &found,
        PricePreviewOut::new(level, &policy, &simulation, terms.currency),
    ))
}

fn sales(check: &mut Check, body: &PricePreviewBody) -> Vec<SalePoint> {
    if body.sales.is_empty() || body.sales.len() > SALE_POINTS_MAX {
        check.add_problem(
            "/sales",
            "wrong_length",
            format!("must contain 1 to {SALE_POINTS_MAX} points"),
        );
    }

    let mut sales: Vec<SalePoint> = Vec::new();
    for (place, point) in body.sales.iter().take(SALE_POINTS_MAX).enumerate() {
        let at = check.timestamp(&format!("/sales/{place}/at"), &point.at);
        if sales.last().is_some_and(|last| last.at >= at) {
            check.add_problem(
                format!("/sales/{place}/at"),
                "invalid",
                "must be later than the previous point",
            );
        }
        sales.push(SalePoint { at, sold: point.sold, held: point.held.unwrap_or(0) });
    }
    sales
}

/// Resolves a price level that is given by index or name.
fn level<'a>(asked: &AreaRef, names: impl Iterator<Item = &'a String>) -> HttpResult<LevelIndex> {
    let found = (0_u16..).zip(names).find(|(at, known)| match asked {
        AreaRef::Index(index) => *index == u32::from(*at),
        AreaRef::Name(name) => name == *known,
    });
    found.map(|(at, _)| LevelIndex(at)).ok_or_else(|| {
        HttpProblem::field("/level", "no_such_level", "the plan has no such price level")
    })
}

/// The policies in a request, one per price level. Levels past the end of the list are fixed. The
/// result is empty if all levels are.
pub fn policies(
    check: &mut Check,
    bodies: &[PricePolicyBody],
    prices: &[u64],
    currency: Currency,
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
            body.policy(check, &format!("/pricing/{level}"), Some(price), currency)
        })
        .collect();
    if policies.iter().all(|policy| *policy == Policy::Fixed) {
        return Vec::new();
    }
    policies.resize(prices.len(), Policy::Fixed);
    policies
}

/// The price policy of a level. `tiers` has its own field, and `demand` uses all others.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct PricePolicyBody {
    #[serde(rename = "type")]
    pub kind: Variant<PolicyKind>,
    #[schemars(length(min = 1, max = TIERS_MAX))]
    tiers: Option<Vec<TierBody>>,
    #[schemars(length(min = 1, max = CURVE_POINTS_MAX))]
    curve: Option<Vec<CurvePointBody>>,
    floor: Option<AmountBody>,
    ceiling: Option<AmountBody>,
    /// Largest price change in one step, in minor units; by default, a twentieth of the ceiling,
    /// and at least the unit.
    step_max: Option<AmountBody>,
    /// Every step ends at a multiple of this, in minor units. By default 100, such as a whole euro;
    /// or 50, 10 or 1 if the ceiling is below 1,000, or the bounds or `step_max` leave no room.
    unit: Option<AmountBody>,
    /// Shortest time between two steps, in seconds; by default, five minutes.
    #[schemars(range(min = 1, max = 604_800))]
    pub interval_s: Option<u64>,
    /// How strongly the price follows a deviation from the curve, in basis points; by default, a
    /// half.
    #[schemars(range(min = 1, max = GAIN_MAX))]
    pub gain_bps: Option<u32>,
    /// Largest deviation that counts, in basis points; by default, a fifth.
    #[schemars(range(min = 1, max = BPS))]
    pub band_bps: Option<u32>,
}

/// A number of places at one price; without `places`, all that are left.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct TierBody {
    #[schemars(range(min = 1))]
    places: Option<u32>,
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

/// Body of `PATCH /event/{id}/price`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct PricePatchBody {
    level: AreaRef,
    /// The price from now on, in minor units.
    price: Option<AmountBody>,
    /// By default, the current one.
    policy: Option<PricePolicyBody>,
    #[schemars(length(min = 1, max = REASON_CHARS_MAX))]
    reason: String,
}

/// Body of `POST /event/{id}/price/preview`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct PricePreviewBody {
    level: AreaRef,
    /// By default, the current policy of the level.
    policy: Option<PricePolicyBody>,
    #[schemars(length(min = 1, max = SALE_POINTS_MAX))]
    sales: Vec<SalePointBody>,
}

/// Number of sold and of held places at a certain time.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct SalePointBody {
    #[schemars(with = "Rfc3339")]
    at: String,
    sold: u32,
    held: Option<u32>,
}

impl PricePolicyBody {
    /// Converts the policy and checks it. `pointer` is its position in the body. If `price` is
    /// given, the policy must also be able to start at that price.
    pub fn policy(
        &self,
        check: &mut Check,
        pointer: &str,
        price: Option<u64>,
        currency: Currency,
    ) -> Policy {
        let Some(kind) = check.variant(&format!("{pointer}/type"), Some(self.kind)) else {
            return Policy::Fixed;
        };
        let policy = match kind {
            PolicyKind::Fixed => Policy::Fixed,
            PolicyKind::Tiers => {
                let tiers = self.tiers.iter().flatten().enumerate().map(|(at, tier)| Tier {
                    places: tier.places.unwrap_or(0),
                    price: tier.price.checked(
                        check,
                        &format!("{pointer}/tiers/{at}/price"),
                        currency,
                    ),
                });
                Policy::Tiers(tiers.collect())
            }
            PolicyKind::Demand => Policy::Demand(self.demand(check, pointer, currency)),
        };
        let tiers = self.tiers.is_some();
        let demand = self.has_demand();
        if tiers && kind != PolicyKind::Tiers {
            check.add_problem(
                format!("{pointer}/tiers"),
                "conflict",
                "is allowed only for the type tiers",
            );
        } else if demand && kind != PolicyKind::Demand {
            check.add_problem(
                pointer,
                "conflict",
                "curve, bounds and steps are allowed only for the type demand",
            );
        } else if let Some(InvalidField { pointer: below, detail }) = policy.invalid_field(price) {
            check.add_problem(format!("{pointer}{below}"), "invalid", detail);
        }
        policy
    }

    fn has_demand(&self) -> bool {
        let amounts = self.floor.or(self.ceiling).or(self.step_max).or(self.unit);
        self.curve.is_some()
            || amounts.is_some()
            || self.interval_s.is_some()
            || self.gain_bps.is_some()
            || self.band_bps.is_some()
    }

    fn demand(&self, check: &mut Check, pointer: &str, currency: Currency) -> Demand {
        let mut amount = |name: &str, given: Option<AmountBody>| {
            Some(given?.checked(check, &format!("{pointer}/{name}"), currency))
        };
        let floor = amount("floor", self.floor).unwrap_or(0);
        let ceiling = amount("ceiling", self.ceiling).unwrap_or(0);
        let step_max = amount("step_max", self.step_max);
        let span = ceiling.saturating_sub(floor);
        let room = span.min(ceiling / 10).min(step_max.unwrap_or(span));
        let usual = [100, 50, 10].into_iter().find(|unit| *unit <= room);
        let unit = amount("unit", self.unit).or(usual).unwrap_or(1);
        let points = self.curve.iter().flatten().take(CURVE_POINTS_MAX + 1).enumerate();
        let curve = points.map(|(place, point)| CurvePoint {
            at: check.timestamp(&format!("{pointer}/curve/{place}/at"), &point.at),
            sold_bps: point.sold_bps,
        });
        Demand {
            curve: curve.collect(),
            floor,
            ceiling,
            step_max: step_max.unwrap_or((ceiling / 20).max(unit).max(1)),
            unit,
            interval: Millis::from_secs(self.interval_s.unwrap_or(INTERVAL_S)),
            gain_bps: self.gain_bps.unwrap_or(GAIN),
            band_bps: self.band_bps.unwrap_or(BAND),
        }
    }
}

/// The simulated effect of a policy.
#[derive(Serialize, JsonSchema)]
struct PricePreviewOut {
    #[schemars(extend("const" = "price_preview"))]
    object: &'static str,
    level: u16,
    /// Currency of all amounts, including those in the policy.
    currency: Text<CurrencyCode>,
    /// Decimal places of the currency.
    decimals: u32,
    policy: PricePolicyOut,
    /// The price at the start, and each change.
    prices: Vec<SimulatedPriceOut>,
    /// Revenue from all sold places, each at the price when it was sold.
    revenue: MoneyOut,
    sold: u64,
    /// Whether the course has more steps than were simulated.
    truncated: bool,
}

#[derive(Serialize, JsonSchema)]
struct SimulatedPriceOut {
    at: Rfc3339,
    sold: u32,
    price: u64,
}

impl PricePreviewOut {
    fn new(
        level: LevelIndex,
        policy: &Policy,
        simulation: &Simulation,
        currency: Currency,
    ) -> Self {
        let prices = simulation.prices.iter().map(|one| SimulatedPriceOut {
            at: Rfc3339(one.at),
            sold: one.sold,
            price: one.price,
        });
        Self {
            object: "price_preview",
            level: level.0,
            currency: Text(CurrencyCode(currency)),
            decimals: decimals(currency),
            policy: PricePolicyOut::new(policy),
            prices: prices.collect(),
            revenue: money(simulation.revenue, currency),
            sold: simulation.sold,
            truncated: simulation.truncated,
        }
    }
}
