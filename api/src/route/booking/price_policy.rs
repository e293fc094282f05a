//! Price policies, for coordinators: change one, or preview its effect.

pub mod body;
mod preview;

use axum::extract::State;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::limits::{PRICE_MAX, REASON_CHARS_MAX};
use boxoffice_ledger::model::invalid_field::InvalidField;
use boxoffice_ledger::model::plan::LevelIndex;
use boxoffice_ledger::model::pricing::Policy;
use boxoffice_ledger::money::Currency;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::prices::PricesOut;
use crate::backend::{Context, Freshness, PolicyChange, WriteContext};
use crate::endpoint::extract::{Json, Path};
use crate::endpoint::response::{HttpResult, JsonResponse, JsonResult};
use crate::endpoint::{COORDINATOR, EVENTS, Routes};
use crate::http::check::Check;
use crate::http::error::Code::{FieldFrozen, InvalidSaleTransition};
use crate::http::error::HttpProblem;
use crate::http::json::{AmountBody, AreaRef};
use crate::route::catalog::venues::WarningOut;
use crate::state::App;
use body::{LevelTerms, PricePolicyBody};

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
    preview::routes(routes);
}

async fn change(
    State(app): State<App>,
    write: WriteContext,
    Path(event): Path<EventId>,
    Json(body): Json<PricePatchBody>,
) -> JsonResult<ChangedPricesOut<'static>> {
    let prices = app
        .backend
        .prices(Context { freshness: Freshness::Linearizable, ..write.cx }, event)
        .await?
        .value;
    let level = level(&body.level, prices.levels.iter().map(|(name, _)| name))?;
    let (_, view) = &prices.levels[usize::from(level.0)];
    let mut check = Check::default();
    let terms = level_terms(&app, &mut check, prices.currency, body.price, view.entered_price);
    let policy = new_policy(&mut check, body.policy.as_ref(), &view.policy, terms);
    if body.policy.is_none() && body.price.is_none() {
        check.add_problem("/price", "missing", "one of price and policy is required");
    }
    let reason = check.line("/reason", &body.reason, REASON_CHARS_MAX);
    check.done()?;

    // A new base is a corrected price, whichever field it came from.
    let price = match &policy {
        Policy::Scarcity(scarcity) if scarcity.base != view.entered_price => Some(scarcity.base),
        _ => terms.price,
    };
    let done = app
        .backend
        .set_price_policy(write, event, PolicyChange { level, policy, price, reason })
        .await?;
    let prices = PricesOut::new(&done.value.prices).at(done.revision);
    let warnings = done.value.warnings.iter().map(WarningOut::new).collect();
    Ok(JsonResponse::written(&done, ChangedPricesOut { prices, warnings }))
}

/// The prices, with warnings about the new policy.
#[derive(Serialize, JsonSchema)]
struct ChangedPricesOut<'a> {
    #[serde(flatten)]
    prices: PricesOut<'a>,
    warnings: Vec<WarningOut>,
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

/// Checks `price`, which is the field of that name in the request.
fn level_terms(
    app: &App,
    check: &mut Check,
    currency: Currency,
    price: Option<AmountBody>,
    entered_price: u64,
) -> LevelTerms {
    let price = price.map(|price| price.checked(check, "/price", currency));
    check.range("/price", price.unwrap_or(0), 0, PRICE_MAX);
    LevelTerms { price, entered_price: Some(entered_price), ..LevelTerms::new(app, currency) }
}

/// The policy in the request, or else the current one at the request's price.
fn new_policy(
    check: &mut Check,
    body: Option<&PricePolicyBody>,
    current: &Policy,
    terms: LevelTerms,
) -> Policy {
    if let Some(body) = body {
        return body.policy(check, "/policy", terms);
    }

    let mut policy = current.clone();
    if let Some(price) = terms.price.filter(|_| !check.has_problem("/price")) {
        policy.set_base(price);
        if let Some(InvalidField { pointer, detail }) = policy.invalid_field(Some(price)) {
            let field = pointer.trim_start_matches('/');
            check.add_problem(
                "/price",
                "conflict",
                format!("does not fit the level's policy ({field}: {detail}): send a policy, too"),
            );
        }
    }
    policy
}

/// Body of `PATCH /event/{id}/price`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct PricePatchBody {
    level: AreaRef,
    /// The price from now on, in minor units. Under `scarcity`, it is the new base.
    price: Option<AmountBody>,
    /// By default, the current one.
    policy: Option<PricePolicyBody>,
    #[schemars(length(min = 1, max = REASON_CHARS_MAX))]
    reason: String,
}
