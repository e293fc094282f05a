//! Promo codes of an event, for its coordinator.

use axum::extract::State;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::limits::PRICE_MAX;
use boxoffice_ledger::model::promos::{
    ALLOCATION_CHARS_MAX, BPS_MAX, DUPLICATES_MAX, Discount, PromoAction, PromoState, PromoTerms,
    normalize,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::backend::{Caller, Context, Freshness, PromoView, WriteContext};
use crate::endpoint::extract::{Json, Linearizable, Paging, Path, PathParam};
use crate::endpoint::response::{HttpResult, JsonResponse, JsonResult, NoContent};
use crate::endpoint::{COORDINATOR, EVENTS, LIST_BYTES_MAX, Routes};
use crate::http::check::Check;
use crate::http::error::Code::WrongState;
use crate::http::error::HttpProblem;
use crate::http::json::{
    AmountBody, ListOut, MoneyOut, Named, Rfc3339, clearable, money, nullable,
};
use crate::route::catalog::venues::WarningOut;
use crate::state::App;

pub fn routes(routes: &mut Routes) {
    routes
        .post("/event/{id}/promo", COORDINATOR, EVENTS, create)
        .summary("createPromo", "Create a promo code")
        .description(
            "`percent_bps` or `amount` sets a discount. `allocation` gives access to an \
             allocation. These cannot be changed later. A use is an order of any size: \
             `tickets_max` limits the tickets.",
        )
        .request(json!({"code": "SUMMER", "percent_bps": 1000, "uses_max": 500, "per_user_max": 1}))
        .response(201, "The promo code.")
        .written()
        .location()
        .problems(&[WrongState]);
    routes
        .post("/event/{id}/promo/{promo}/copies", COORDINATOR, EVENTS, copy)
        .body_max(LIST_BYTES_MAX)
        .summary("copyPromo", "Create many promo codes with the terms of this one")
        .description("Creates all or none. Each is active, and has the limits for itself.")
        .request(json!({"codes": ["GUEST-7KQ2M", "GUEST-X94TD"]}))
        .response(204, "The codes are created.")
        .header("Boxoffice-Revision", true)
        .problems(&[WrongState]);
    routes
        .get("/event/{id}/promo", COORDINATOR, EVENTS, list)
        .summary("listPromos", "List the promo codes of an event")
        .response(200, "A page of promo codes with their uses, oldest first.")
        .read()
        .paged();
    routes
        .get("/event/{id}/promo/{promo}", COORDINATOR, EVENTS, show)
        .summary("getPromo", "Retrieve a promo code")
        .response(200, "The promo code with its uses.")
        .read();
    routes
        .patch("/event/{id}/promo/{promo}", COORDINATOR, EVENTS, change)
        .summary("changePromo", "Update a promo code")
        .description(
            "`null` removes a limit. No limit can be lower than what is used already. Existing \
             holds keep the code.",
        )
        .request(json!({"active": false}))
        .response(200, "The promo code.")
        .written()
        .problems(&[WrongState]);
}

/// The pattern of a code. Letters can be of any script.
const CODE: &str = r"^([A-Za-z0-9_-]|[^\x00-\xa0\s]){3,40}$";

/// A promo code in a path, in its normal form.
pub(super) struct PromoCode(pub String);

impl PathParam for PromoCode {
    const OBJECT: &str = "code";

    fn parse(text: &str) -> Option<Self> {
        normalize(text).map(Self)
    }

    fn describe() -> (String, Value) {
        ("The promo code. Case does not matter.".into(), json!({"type": "string", "pattern": CODE}))
    }
}

async fn create(
    State(app): State<App>,
    write: WriteContext,
    Path(event): Path<EventId>,
    Json(body): Json<PromoBody>,
) -> JsonResult<PromoOut<'static>> {
    let (code, terms) = terms(&body)?;
    let price_list = app.price_lists.of_event(&*app.backend, write.cx, event).await?;
    let mut check = Check::default();
    let amounts = [("/amount", body.amount), ("/budget", body.budget)]
        .map(|(pointer, amount)| Some(amount?.checked(&mut check, pointer, price_list.currency)));
    check.done()?;
    let currency = amounts.iter().any(Option::is_some).then_some(price_list.currency);
    let action = PromoAction::Create { code, terms, currency };
    let done = app.backend.put_promo(write, event, action).await?;
    let code: String = form_urlencoded::byte_serialize(done.value.code.as_bytes()).collect();
    Ok(JsonResponse::written(&done, PromoOut::new(&done.value))
        .created(format_args!("/event/{event}/promo/{code}")))
}

async fn copy(
    State(app): State<App>,
    write: WriteContext,
    Path((event, PromoCode(code))): Path<(EventId, PromoCode)>,
    Json(body): Json<PromoCopiesBody>,
) -> HttpResult<NoContent> {
    let mut check = Check::default();
    if body.codes.len() > DUPLICATES_MAX {
        let detail = format!("must have at most {DUPLICATES_MAX} codes: send them in parts");
        return Err(HttpProblem::field("/codes", "too_many", detail));
    }
    let codes = body.codes.iter().enumerate();
    let codes =
        codes.map(|(at, text)| code_of(&mut check, &format!("/codes/{at}"), text)).collect();
    check.done()?;
    Ok(NoContent::written(&app.backend.copy_promo(write, event, code, codes).await?))
}

async fn list(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    caller: Caller,
    Path(event): Path<EventId>,
    paging: Paging,
) -> JsonResult<ListOut<PromoOut<'static>>> {
    let found = app.backend.promos(cx, caller, event, paging.limit, paging.cursor()).await?;
    Ok(JsonResponse::page(&found, &paging, PromoOut::new))
}

async fn show(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    caller: Caller,
    Path((event, PromoCode(code))): Path<(EventId, PromoCode)>,
) -> JsonResult<PromoOut<'static>> {
    let found = app.backend.promo(cx, caller, event, &code).await?;
    Ok(JsonResponse::read(&found, PromoOut::new(&found.value)))
}

async fn change(
    State(app): State<App>,
    write: WriteContext,
    Path((event, PromoCode(code))): Path<(EventId, PromoCode)>,
    Json(body): Json<PromoPatchBody>,
) -> JsonResult<PromoOut<'static>> {
    let known = app
        .backend
        .promo(
            Context { freshness: Freshness::Linearizable, ..write.cx },
            write.caller,
            event,
            &code,
        )
        .await?
        .value;
    let mut check = Check::default();
    let mut time = |pointer, text: &Option<Option<String>>| {
        text.as_ref().map(|text| text.as_deref().map(|text| check.timestamp(pointer, text)))
    };
    let new = PromoTerms {
        uses_max: body.uses_max.unwrap_or(known.terms.uses_max),
        tickets_max: body.tickets_max.unwrap_or(known.terms.tickets_max),
        per_user_max: body.per_user_max.unwrap_or(known.terms.per_user_max),
        budget: body
            .budget
            .as_ref()
            .map_or(known.terms.budget, |budget| budget.as_ref().map(|budget| budget.amount)),
        from: time("/from", &body.from).unwrap_or(known.terms.from),
        until: time("/until", &body.until).unwrap_or(known.terms.until),
        ..known.terms.clone()
    };
    if let Some(budget) = body.budget.flatten() {
        budget.checked(&mut check, "/budget", known.currency);
    }
    check.done()?;
    let action = PromoAction::Change {
        code,
        active: body.active,
        terms: (new != known.terms).then_some(new),
    };
    let done = app.backend.put_promo(write, event, action).await?;
    Ok(JsonResponse::written(&done, PromoOut::new(&done.value)))
}

fn code_of(check: &mut Check, pointer: &str, text: &str) -> String {
    normalize(text).unwrap_or_else(|| {
        check.add_problem(
            pointer,
            "invalid",
            "must have 3 to 40 letters, digits, hyphens or underscores",
        );
        String::new()
    })
}

fn terms(body: &PromoBody) -> HttpResult<(String, PromoTerms)> {
    let mut check = Check::default();
    let code = code_of(&mut check, "/code", &body.code);
    let discount = match (body.percent_bps, &body.amount) {
        (Some(_), Some(_)) => {
            check.add_problem("/amount", "conflict", "must not be combined with percent_bps");
            Discount::None
        }
        (Some(bps), None) => {
            check.range("/percent_bps", bps.into(), 1, BPS_MAX.into());
            Discount::Percent(bps)
        }
        (None, Some(amount)) => {
            check.range("/amount", amount.amount, 1, PRICE_MAX);
            Discount::Fixed(amount.amount)
        }
        (None, None) => {
            if body.allocation.is_none() && !body.presale && !body.personal {
                check.add_problem(
                    "/percent_bps",
                    "missing",
                    "one of percent_bps, amount, allocation, presale and personal is required",
                );
            }
            Discount::None
        }
    };
    for (pointer, most) in [
        ("/uses_max", body.uses_max),
        ("/tickets_max", body.tickets_max),
        ("/per_user_max", body.per_user_max),
    ] {
        check.range(pointer, most.unwrap_or(1).into(), 1, u32::MAX.into());
    }
    if let Some(budget) = &body.budget {
        check.range("/budget", budget.amount, 1, u64::MAX);
    }

    let terms = PromoTerms {
        discount,
        allocation: body
            .allocation
            .as_deref()
            .map(|name| check.line("/allocation", name, ALLOCATION_CHARS_MAX)),
        presale: body.presale.then_some(true),
        personal: body.personal.then_some(true),
        uses_max: body.uses_max,
        tickets_max: body.tickets_max,
        per_user_max: body.per_user_max,
        budget: body.budget.as_ref().map(|budget| budget.amount),
        from: body.from.as_deref().map(|text| check.timestamp("/from", text)),
        until: body.until.as_deref().map(|text| check.timestamp("/until", text)),
    };
    check.done()?;
    Ok((code, terms))
}

/// Body of `POST /event/{id}/promo`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct PromoBody {
    #[schemars(pattern(CODE))]
    code: String,
    #[schemars(range(min = 1, max = 10_000))]
    percent_bps: Option<u32>,
    amount: Option<AmountBody>,
    #[schemars(length(max = ALLOCATION_CHARS_MAX))]
    allocation: Option<String>,
    /// Whether people with this code can buy from `from` on, before the event's `on_sale_at`. With
    /// a queue, it needs an allocation.
    #[serde(default)]
    presale: bool,
    /// Whether buyers need a link from `POST /event/{id}/promo/{promo}/links`. The limits then
    /// count each member across accounts.
    #[serde(default)]
    personal: bool,
    /// Most orders with the code.
    #[schemars(range(min = 1))]
    uses_max: Option<u32>,
    /// Most tickets in all of them together.
    #[schemars(range(min = 1))]
    tickets_max: Option<u32>,
    #[schemars(range(min = 1))]
    per_user_max: Option<u32>,
    budget: Option<AmountBody>,
    #[schemars(with = "Option<Rfc3339>")]
    from: Option<String>,
    #[schemars(with = "Option<Rfc3339>")]
    until: Option<String>,
}

/// Body of `POST /event/{id}/promo/{code}/copies`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct PromoCopiesBody {
    #[schemars(length(min = 1, max = DUPLICATES_MAX), inner(pattern(CODE)))]
    codes: Vec<String>,
}

/// Body of `PATCH /event/{id}/promo/{code}`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct PromoPatchBody {
    active: Option<bool>,
    #[serde(default, deserialize_with = "nullable")]
    #[schemars(transform = clearable, range(min = 1))]
    uses_max: Option<Option<u32>>,
    #[serde(default, deserialize_with = "nullable")]
    #[schemars(transform = clearable, range(min = 1))]
    tickets_max: Option<Option<u32>>,
    #[serde(default, deserialize_with = "nullable")]
    #[schemars(transform = clearable, range(min = 1))]
    per_user_max: Option<Option<u32>>,
    #[serde(default, deserialize_with = "nullable")]
    #[schemars(transform = clearable)]
    budget: Option<Option<AmountBody>>,
    #[serde(default, deserialize_with = "nullable")]
    #[schemars(transform = clearable, with = "Option<Rfc3339>")]
    from: Option<Option<String>>,
    #[serde(default, deserialize_with = "nullable")]
    #[schemars(transform = clearable, with = "Option<Rfc3339>")]
    until: Option<Option<String>>,
}

/// A promo code as the event's coordinator sees it.
#[derive(Serialize, JsonSchema)]
struct PromoOut<'a> {
    #[schemars(extend("const" = "promo"))]
    object: &'static str,
    code: &'a str,
    active: bool,
    /// Whether it can be used now, or else why not. Uses in holds count.
    state: Named<PromoState>,
    presale: bool,
    personal: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    percent_bps: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    amount: Option<MoneyOut>,
    #[serde(skip_serializing_if = "Option::is_none")]
    allocation: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    uses_max: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    tickets_max: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    per_user_max: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    budget: Option<MoneyOut>,
    #[serde(skip_serializing_if = "Option::is_none")]
    from: Option<Rfc3339>,
    #[serde(skip_serializing_if = "Option::is_none")]
    until: Option<Rfc3339>,
    created_at: Rfc3339,
    uses: Uses,
    discount: Discounts,
    /// Has `no_presale` if the opening of the sale leaves this code no time.
    warnings: Vec<WarningOut>,
}

#[derive(Serialize, JsonSchema)]
struct Uses {
    held: u32,
    sold: u32,
    /// The tickets of both.
    tickets: u32,
}

#[derive(Serialize, JsonSchema)]
struct Discounts {
    reserved: MoneyOut,
    spent: MoneyOut,
}

impl<'a> PromoOut<'a> {
    fn new(promo: &'a PromoView) -> Self {
        let terms = &promo.terms;
        let currency = promo.currency;
        let amount = |amount: u64| money(amount, currency);
        Self {
            object: "promo",
            code: &promo.code,
            active: promo.active,
            state: Named(promo.state),
            presale: terms.is_presale(),
            personal: terms.is_personal(),
            percent_bps: terms.discount.percent_bps(),
            amount: terms.discount.amount().map(amount),
            allocation: terms.allocation.as_deref(),
            uses_max: terms.uses_max,
            tickets_max: terms.tickets_max,
            per_user_max: terms.per_user_max,
            budget: terms.budget.map(amount),
            from: terms.from.map(Rfc3339),
            until: terms.until.map(Rfc3339),
            created_at: Rfc3339(promo.created_at),
            warnings: promo.warning.iter().map(WarningOut::new).collect(),
            uses: Uses {
                held: promo.tally.held,
                sold: promo.tally.used,
                tickets: promo.tally.tickets,
            },
            discount: Discounts {
                reserved: amount(promo.tally.reserved),
                spent: amount(promo.tally.spent),
            },
        }
    }
}
