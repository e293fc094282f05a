//! Runs a price policy on a simulated sale, with the ledger's own rules.

use axum::extract::State;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::model::pricing::{Pace, Policy, SalePoint, SimulatedSale, simulate};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::body::PricePolicyBody;
use super::{level, level_terms, new_policy};
use crate::backend::{Caller, Context};
use crate::endpoint::extract::{Json, Path};
use crate::endpoint::response::{HttpResult, JsonResponse, JsonResult};
use crate::endpoint::{COORDINATOR, EVENTS, LIST_BYTES_MAX, Routes};
use crate::http::check::{Check, Variant};
use crate::http::error::HttpProblem;
use crate::http::json::{AmountBody, AreaRef, MoneyOut, PricePolicyOut, Rfc3339, Text, money};
use crate::state::App;
use crate::wire::{CurrencyCode, decimals};

/// Most steps of a preview.
const PREVIEW_STEPS_MAX: usize = 10_000;
/// Most points in a course of sales.
const SALE_POINTS_MAX: usize = 1_000;

pub fn routes(routes: &mut Routes) {
    routes
        .post("/event/{id}/price/preview", COORDINATOR, EVENTS, preview)
        .body_max(LIST_BYTES_MAX)
        .no_idempotency_key()
        .summary("previewPrices", "Simulate a price policy")
        .description(
            "Calculates prices for a whole sale at a given `pace`, or for your own course of \
             `sales`. Send exactly one of the two. Works for drafts, too. Changes nothing.",
        )
        .request(json!({"level": 0, "pace": "popular"}))
        .response(200, "The simulated prices and revenue.")
        .read();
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
    let layout = app.price_lists.layout(&*app.backend, cx, found.value.event.plan).await?;
    let level = level(&body.level, layout.plan().levels.iter().map(|level| &level.name))?;
    let at = usize::from(level.0);
    let (current, price, entered_price, capacity) = if found.value.sale.is_some() {
        let prices = app.backend.prices(cx, event).await?.value;
        let (_, view) =
            prices.levels.get(at).ok_or_else(|| HttpProblem::not_found("price level"))?;
        (view.policy.clone(), view.price, view.entered_price, view.free.saturating_add(view.taken))
    } else {
        let policy = terms.pricing.get(at).cloned().unwrap_or_default();
        let price = terms.prices.get(at).copied().unwrap_or(0);
        (policy, price, price, layout.plan().capacity_of(level))
    };

    let mut check = Check::default();
    let asked = level_terms(&app, &mut check, terms.currency, body.price, entered_price);
    let mut policy = new_policy(&mut check, body.policy.as_ref(), &current, asked);
    policy.replace_demand(asked.price.unwrap_or(price));
    let pace = check.variant("/pace", body.pace);
    let sales = sales(&mut check, &body, capacity);
    check.done()?;

    // A pace runs the sale from its opening, before a policy has moved the price.
    let price = if pace.is_some() && policy != Policy::Fixed { entered_price } else { price };
    let sale = SimulatedSale {
        price: asked.price.unwrap_or(price),
        capacity,
        opens_at: terms.opens_at.or(sales.first().map(|first| first.at)).unwrap_or(app.now()),
        ends_at: found.value.event.known_time(found.value.event.sales_end()),
    };
    let course = match pace {
        Some(pace) => course_at(pace, &policy, &sale)?,
        None => sales,
    };
    let from = course.first().map_or(sale.opens_at, |first| first.at);
    let last = course.last().map_or(from, |last| last.at);
    let simulation = simulate(&policy, &sale, &course, PREVIEW_STEPS_MAX);
    let prices = simulation.prices.iter().map(|one| SimulatedPriceOut {
        at: Rfc3339(one.at),
        sold: one.sold,
        price: one.price,
    });
    let out = PricePreviewOut {
        object: "price_preview",
        level: level.0,
        currency: Text(CurrencyCode(terms.currency)),
        decimals: decimals(terms.currency),
        policy: PricePolicyOut::new(&policy),
        from: Rfc3339(from),
        until: Rfc3339(pace.and(sale.ends_at).unwrap_or(last)),
        prices: prices.collect(),
        revenue: money(simulation.revenue, terms.currency),
        sold: simulation.sold,
    };
    Ok(JsonResponse::read(&found, out))
}

/// The sales from the opening to the end. Refuses a sale that has no end after its opening.
fn course_at(pace: Pace, policy: &Policy, sale: &SimulatedSale) -> HttpResult<Vec<SalePoint>> {
    let detail = match sale.ends_at {
        Some(ends_at) if ends_at > sale.opens_at => {
            return Ok(pace.course(policy, sale.capacity, sale.opens_at, ends_at));
        }
        Some(_) => "the sale has ended, so there is nothing to preview",
        None => "the event has no date: set one to preview its sale",
    };
    Err(HttpProblem::field("/pace", "conflict", detail))
}

/// The caller's own course; empty if the request has a pace.
fn sales(check: &mut Check, body: &PricePreviewBody, capacity: u32) -> Vec<SalePoint> {
    let Some(points) = &body.sales else {
        if body.pace.is_none() {
            check.add_problem("/sales", "missing", "one of pace and sales is required");
        }
        return Vec::new();
    };
    if body.pace.is_some() {
        check.add_problem("/pace", "conflict", "must not be combined with sales");
    }
    if points.is_empty() || points.len() > SALE_POINTS_MAX {
        check.add_problem(
            "/sales",
            "wrong_length",
            format!("must contain 1 to {SALE_POINTS_MAX} points"),
        );
    }

    let mut sales: Vec<SalePoint> = Vec::new();
    for (place, point) in points.iter().take(SALE_POINTS_MAX).enumerate() {
        let at = check.timestamp(&format!("/sales/{place}/at"), &point.at);
        if sales.last().is_some_and(|last| last.at >= at) {
            check.add_problem(
                format!("/sales/{place}/at"),
                "invalid",
                "must be later than the previous point",
            );
        }
        check.range(&format!("/sales/{place}/sold"), u64::from(point.sold), 0, u64::from(capacity));
        sales.push(SalePoint { at, sold: point.sold, held: point.held.unwrap_or(0) });
    }
    sales
}

/// Body of `POST /event/{id}/price/preview`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct PricePreviewBody {
    level: AreaRef,
    /// By default, the current policy of the level.
    policy: Option<PricePolicyBody>,
    /// The price to start from, in minor units; by default, that of the level.
    price: Option<AmountBody>,
    /// `expected` sells as planned, `slow` sells half of that, and `popular` sells out in a third
    /// of the time. The sale runs from `on_sale_at`, or else from now, to its end. Refused if the
    /// event has no date, or that leaves no time.
    pace: Option<Variant<Pace>>,
    /// Points in order of time, with linear interpolation between them. Without `on_sale_at`, the
    /// sale opens at the first.
    #[schemars(length(min = 1, max = SALE_POINTS_MAX))]
    sales: Option<Vec<SalePointBody>>,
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
    /// The opening of the sale with `pace`, or the first point of `sales`.
    from: Rfc3339,
    /// The end of the sale with `pace`, or the last point of `sales`.
    until: Rfc3339,
    /// The price at the start, and each change.
    prices: Vec<SimulatedPriceOut>,
    /// Revenue from all sold places, each at the price when it was sold.
    revenue: MoneyOut,
    sold: u64,
}

#[derive(Serialize, JsonSchema)]
struct SimulatedPriceOut {
    at: Rfc3339,
    sold: u32,
    price: u64,
}

#[cfg(test)]
mod tests {
    use boxoffice_ledger::time::Timestamp;

    use super::*;

    #[test]
    fn a_pace_needs_a_sale_that_ends_after_its_opening() {
        let opens_at = Timestamp(1_000_000);
        let course = |ends_at| {
            let sale = SimulatedSale { price: 4_000, capacity: 500, opens_at, ends_at };
            course_at(Pace::Expected, &Policy::Fixed, &sale)
        };
        assert!(course(Some(Timestamp(9_000_000_000))).is_ok());
        for ends_at in [None, Some(Timestamp(0)), Some(opens_at)] {
            assert!(course(ends_at).is_err(), "{ends_at:?}");
        }
    }
}
