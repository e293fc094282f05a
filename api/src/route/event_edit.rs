//! Creating and changing events, for coordinators.

use std::fmt::Display;
use std::str::FromStr;

use axum::extract::State;
use axum::http::StatusCode;
use boxoffice_ledger::command::{EventStatus, Palette, RefundPolicy, RefundWho, SaleTerms};
use boxoffice_ledger::ids::{EventId, MediaHash, PerformerId, VenueId};
use boxoffice_ledger::limits::{
    DESCRIPTION_CHARS_MAX, HOLD_TTL_RANGE, IMAGES_MAX, LABEL_CHARS_MAX, MIN_AGE_MAX, NAME_CHARS_MAX, PERFORMERS_MAX, PRICE_MAX,
};
use boxoffice_ledger::money::Currency;
use boxoffice_ledger::plan::Plan;
use boxoffice_ledger::tickets::{DOORS_MAX, EntryTerms, Reentry};
use boxoffice_ledger::time::{Millis, Timestamp};
use schemars::JsonSchema;
use serde::Deserialize;
use serde_json::json;

use super::event::{EventFile, EventOut};
use super::event_details::{OrganiserJson, details};
use super::price_policy::{PricePolicyBody, policies};
use crate::backend::{Context, EventPatch, EventView, Failure, Freshness, NewEvent, WriteContext, Written};
use crate::check::Check;
use crate::config::HOLD_TTL_S_MIN;
use crate::endpoint::{COORDINATOR, EVENTS, Routes};
use crate::error::Code::{FieldFrozen, PreconditionRequired, SaleMoveRefused, VersionMismatch, WrongState};
use crate::error::HttpProblem;
use crate::extract::{IfMatch, Json, Path};
use crate::json::{Expand, LINE, Named, Text};
use crate::response::{HttpResult, JsonResponse, JsonResult};
use crate::state::App;

/// Default number of holds that a user can let expire in a day before they have to wait.
const LAPSES: u32 = 12;
/// Default limit of tickets per user.
pub const PER_USER: u32 = 8;
/// Default TTL of a hold, in seconds.
const HOLD_TTL_S: u64 = 480;
/// Longest lifetime of a hold, in seconds.
const HOLD_TTL_S_MAX: u64 = HOLD_TTL_RANGE.1.0 / 1000;
/// Highest limit of tickets per buyer that an event can have.
pub const PER_USER_MAX: u32 = 100_000;
/// Highest number of expired holds that an event can allow before a buyer has to wait.
const LAPSES_MAX: u32 = 100_000;
/// Earliest deadline for refunds that an event can have, in hours before its start: one leap year.
const HOURS_BEFORE_MAX: u64 = 8784;

pub fn routes(routes: &mut Routes) {
    routes
        .post("/event", COORDINATOR, EVENTS, create)
        .summary("createEvent", "Create an event")
        .description(
            "The venue must have a seating plan. `prices` is a list by price level, or an object from level name to amount. Prices are \
             fixed unless `pricing` sets a price policy.",
        )
        .request(json!({
            "name": "An Evening of Quartets", "venue": "ven_00000000000000000000000000", "starts_at": "2031-05-01T19:30:00+02:00",
            "currency": "EUR", "prices": [4500, 2500], "per_user_limit": 8,
        }))
        .response(201, "The event. Its seats can be held as soon as the sale is open.")
        .written()
        .location()
        .etag()
        .response(202, "The event is created, but its sale is still being prepared.")
        .written()
        .location()
        .etag()
        .problems(&[WrongState]);
    routes
        .patch("/event/{id}", COORDINATOR, EVENTS, change)
        .summary("changeEvent", "Update an event")
        .description("Seating plan, terms and venue can no longer change once tickets can be sold.")
        .request(json!({"description": "With an interval of twenty minutes."}))
        .response(200, "The event.")
        .written()
        .etag()
        .problems(&[VersionMismatch, PreconditionRequired, FieldFrozen, WrongState]);
    routes
        .post("/event/{id}/postpone", COORDINATOR, EVENTS, postpone)
        .summary("postponeEvent", "Postpone an event")
        .description(
            "Tickets stay valid, and the times of the doors move with the start. The event gets the status `postponed` and shows its \
             previous start. Buyers can get refunds according to the refund policy, whose deadline does not move. Staff can refund more.",
        )
        .request(json!({"starts_at": "2031-09-01T19:30:00+02:00"}))
        .response(200, "The event.")
        .written()
        .etag()
        .problems(&[VersionMismatch, FieldFrozen, WrongState]);
    routes
        .post("/event/{id}/publish", COORDINATOR, EVENTS, publish)
        .summary("publishEvent", "Publish a draft")
        .request(json!({}))
        .response(200, "The event.")
        .written()
        .etag()
        .problems(&[VersionMismatch, FieldFrozen, WrongState, SaleMoveRefused]);
}

async fn create(State(app): State<App>, write: WriteContext, Json(body): Json<EventBody>) -> JsonResult<EventOut<'static>> {
    let mut check = Check::default();
    let venue = check.id::<VenueId>("/venue", &body.venue);
    let performers = performers(&mut check, body.performers.as_deref().unwrap_or_default());
    let now = app.now();
    let starts_at = check.future("/starts_at", &body.starts_at, now);
    let currency = check.currency("/currency", &body.currency);
    let sales_end = body.sales_end_at.as_deref().map(|text| check.future("/sales_end_at", text, now));
    let mut event = NewEvent {
        name: check.line("/name", &body.name, NAME_CHARS_MAX),
        description: check.lines("/description", body.description.as_deref().unwrap_or_default(), DESCRIPTION_CHARS_MAX),
        category: check.optional_line("/category", body.category.as_deref().unwrap_or_default(), LABEL_CHARS_MAX),
        venue: venue.unwrap_or(VenueId(0)),
        performers,
        starts_at,
        ends_at: body.ends_at.as_deref().map(|text| check.timestamp("/ends_at", text)),
        sales_end,
        terms: terms(&mut check, &body, currency, starts_at, app.config.hold_ttl_min_s),
        status: if body.draft == Some(true) { EventStatus::Draft } else { EventStatus::Published },
        images: images(&mut check, body.images.as_deref().unwrap_or_default()),
        details: details(&mut check, body.organiser.as_ref(), body.palette, body.min_age),
    };
    if event.terms.opens_at.is_some_and(|opens_at| opens_at >= sales_end.unwrap_or(starts_at)) {
        check.add_problem("/on_sale_at", "too_late", "must be before the end of the sale");
    }
    check.done()?;
    let found = app.backend.venue(Context { freshness: Freshness::Linearizable, ..write.cx }, event.venue).await;
    let venue = found.map_err(|failure| match failure {
        Failure::NotFound(_) => HttpProblem::field("/venue", "no_such_venue", "this venue does not exist"),
        other => other.into(),
    })?;
    let Some(plan) = venue.value.plan else {
        return Err(HttpProblem::field("/venue", "no_plan", "this venue has no seating plan; upload one with POST /venue/{id}/plan"));
    };
    let layout = app.offers.layout(&*app.backend, write.cx, plan).await?;
    event.terms.prices = prices(&body.prices, layout.plan())?;
    event.terms.pricing = policies(body.pricing.as_deref(), &event.terms.prices)?;
    let done = app.backend.create_event(write, event).await?;
    let view = &done.value.view;
    let is_ready = done.value.ready || view.event.status == EventStatus::Draft;
    let status = if is_ready { StatusCode::CREATED } else { StatusCode::ACCEPTED };
    Ok(written(&done, view).status(status).location(format!("/event/{}", view.event.id)))
}

async fn change(
    State(app): State<App>,
    write: WriteContext,
    Path(file): Path<EventFile>,
    IfMatch(version): IfMatch,
    Json(body): Json<EventPatchBody>,
) -> JsonResult<EventOut<'static>> {
    let EventFile(event, None) = file else { return Err(HttpProblem::not_found("event")) };
    let (mut check, now) = (Check::default(), app.now());
    let mut patch = EventPatch {
        name: body.name.as_deref().map(|text| check.line("/name", text, NAME_CHARS_MAX)),
        description: body.description.as_deref().map(|text| check.lines("/description", text, DESCRIPTION_CHARS_MAX)),
        category: body.category.as_deref().map(|text| check.optional_line("/category", text, LABEL_CHARS_MAX)),
        starts_at: body.starts_at.as_deref().map(|text| check.future("/starts_at", text, now)),
        ends_at: body.ends_at.as_deref().map(|text| check.timestamp("/ends_at", text)),
        sales_end: body.sales_end_at.as_deref().map(|text| check.timestamp("/sales_end_at", text)),
        performers: body.performers.as_deref().map(|texts| performers(&mut check, texts)),
        pricing: None,
        images: body.images.as_deref().map(|texts| images(&mut check, texts)),
        details: details(&mut check, body.organiser.as_ref(), body.palette, body.min_age),
    };
    check.done()?;
    if body.pricing.is_some() {
        let known = app.backend.event(Context { freshness: Freshness::Linearizable, ..write.cx }, Some(write.caller), event).await?;
        patch.pricing = Some(policies(body.pricing.as_deref(), &known.value.event.terms.prices)?);
    }
    let done = app.backend.update_event(write, event, version, patch).await?;
    Ok(written(&done, &done.value))
}

async fn postpone(
    State(app): State<App>,
    write: WriteContext,
    Path(event): Path<EventId>,
    Json(body): Json<PostponeBody>,
) -> JsonResult<EventOut<'static>> {
    let mut check = Check::default();
    let starts_at = check.future("/starts_at", &body.starts_at, app.now());
    check.done()?;
    let done = app.backend.postpone_event(write, event, starts_at).await?;
    Ok(written(&done, &done.value))
}

async fn publish(
    State(app): State<App>,
    write: WriteContext,
    Path(event): Path<EventId>,
    Json(body): Json<PublishBody>,
) -> JsonResult<EventOut<'static>> {
    let done = app.backend.publish_event(write, event, body.open_sale).await?;
    Ok(written(&done, &done.value))
}

/// The response to a write. Its ETag is the event's version, which `If-Match` is compared with.
fn written<T>(done: &Written<T>, view: &EventView) -> JsonResponse<EventOut<'static>> {
    JsonResponse::written(done, EventOut::new(view, Expand::default()).at(done.revision)).etag(view.event.version)
}

fn terms(check: &mut Check, body: &EventBody, currency: Option<Currency>, starts_at: Timestamp, hold_ttl_min_s: u64) -> SaleTerms {
    let hold_ttl_s = body.hold_ttl_s.unwrap_or(HOLD_TTL_S);
    if body.open_sale == Some(false) && body.on_sale_at.is_some() {
        check.add_problem("/open_sale", "conflict", "must not be false if on_sale_at is set");
    }
    check.range("/hold_ttl_s", hold_ttl_s, hold_ttl_min_s, HOLD_TTL_S_MAX);
    check.range("/per_user_limit", u64::from(body.per_user_limit.unwrap_or(0)), 0, PER_USER_MAX.into());
    check.range("/lapses_max", u64::from(body.lapses_max.unwrap_or(0)), 0, LAPSES_MAX.into());
    SaleTerms {
        currency: currency.or_else(|| Currency::parse("XXX")).expect("XXX is three capital letters"),
        prices: Vec::new(),
        per_user_limit: body.per_user_limit.unwrap_or(PER_USER),
        lapses_max: body.lapses_max.unwrap_or(LAPSES),
        hold_ttl: Millis::from_secs(hold_ttl_s),
        orphan_rule: body.orphan_rule.unwrap_or(false),
        opens_at: body.on_sale_at.as_deref().map(|text| check.timestamp("/on_sale_at", text)),
        opens_by_hand: body.open_sale == Some(false),
        refunds: body.refunds.as_ref().map_or_else(RefundPolicy::default, |policy| refunds(check, policy, starts_at)),
        entry: body.entry.as_ref().map(|entry| entry.terms(check)).unwrap_or_default(),
        pricing: Vec::new(),
    }
}

/// `until_hours_before` counts from the start in this request. The deadline does not move when the event is postponed.
fn refunds(check: &mut Check, body: &PolicyBody, starts_at: Timestamp) -> RefundPolicy {
    let who = body.who.parse().unwrap_or_else(|_| {
        check.add_problem("/refunds/who", "invalid", "must be staff, buyer or nobody");
        RefundWho::Staff
    });
    if body.until.is_some() && body.until_hours_before.is_some() {
        check.add_problem("/refunds/until", "conflict", "must not be combined with until_hours_before");
    }
    let hours = body.until_hours_before.unwrap_or(0);
    check.range("/refunds/until_hours_before", hours, 0, HOURS_BEFORE_MAX);
    check.range("/refunds/keep_bps", u64::from(body.keep_bps.unwrap_or(0)), 0, 10_000);
    check.range("/refunds/keep_fixed", body.keep_fixed.unwrap_or(0), 0, PRICE_MAX);
    let before = body.until_hours_before.map(|_| Timestamp(starts_at.0.saturating_sub(hours.min(HOURS_BEFORE_MAX) * 3_600_000_000)));
    let until = body.until.as_deref().map(|text| check.timestamp("/refunds/until", text)).or(before);
    RefundPolicy { who, until, keep_bps: body.keep_bps.unwrap_or(0), keep_fixed: body.keep_fixed.unwrap_or(0) }
}

fn prices(body: &PricesBody, plan: &Plan) -> HttpResult<Vec<u64>> {
    let mut check = Check::default();
    let prices = match body {
        PricesBody::ByIndex(prices) => {
            if prices.len() != plan.levels.len() {
                check.add_problem(
                    "/prices",
                    "wrong_length",
                    format!("must have one price for each of the plan's {} levels", plan.levels.len()),
                );
            }
            prices.clone()
        }
        PricesBody::ByName(prices) => {
            for name in prices.keys().filter(|name| !plan.levels.iter().any(|level| level.name == **name)) {
                check.add_problem(
                    format!("/prices/{}", name.replace('~', "~0").replace('/', "~1")),
                    "no_such_level",
                    "the plan has no such price level",
                );
            }
            let price = |level: &boxoffice_ledger::plan::Level| prices.get(&level.name).copied();
            for level in plan.levels.iter().filter(|level| price(level).is_none()) {
                check.add_problem("/prices", "missing", format!("has no price for the level {:?}", level.name));
            }
            plan.levels.iter().map(|level| price(level).unwrap_or(0)).collect()
        }
    };
    if prices.iter().any(|&price| price > PRICE_MAX) {
        check.add_problem("/prices", "out_of_range", format!("each price must be at most {PRICE_MAX} minor units"));
    }
    check.done()?;
    Ok(prices)
}

fn performers(check: &mut Check, texts: &[String]) -> Vec<PerformerId> {
    distinct(check, "/performers", texts, PERFORMERS_MAX)
}

fn images(check: &mut Check, texts: &[String]) -> Vec<MediaHash> {
    distinct(check, "/images", texts, IMAGES_MAX)
}

/// Parses a list of ids. A duplicate is an error.
fn distinct<T: FromStr<Err: Display> + PartialEq>(check: &mut Check, pointer: &str, texts: &[String], most: usize) -> Vec<T> {
    if texts.len() > most {
        check.add_problem(pointer, "too_many", format!("must have at most {most} items"));
    }
    let mut found: Vec<T> = Vec::with_capacity(texts.len().min(most));
    for (at, text) in texts.iter().take(most).enumerate() {
        match check.id(&format!("{pointer}/{at}"), text) {
            Some(id) if found.contains(&id) => check.add_problem(format!("{pointer}/{at}"), "duplicate", "is listed twice"),
            Some(id) => found.push(id),
            None => {}
        }
    }
    found
}

/// The rules for entry in `POST /event`.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct EntryBody {
    /// `none`, `out_then_in` or `times`.
    #[schemars(extend("enum" = ["none", "out_then_in", "times", null]))]
    reentry: Option<String>,
    /// With `times`: how often a ticket admits in total.
    #[schemars(range(min = 1))]
    times: Option<u32>,
    /// How many seconds before the start the doors open.
    #[schemars(range(max = DOORS_MAX.0 / 1000))]
    doors_before_s: Option<u64>,
    /// How many seconds after the start the doors close.
    #[schemars(range(max = DOORS_MAX.0 / 1000))]
    doors_after_s: Option<u64>,
    /// Whether tickets can be transferred.
    transfer: Option<bool>,
    /// Tickets can no longer be transferred from this time on.
    #[schemars(extend("format" = "date-time"))]
    transfer_until: Option<String>,
}

impl EntryBody {
    /// The terms, with defaults for missing fields.
    fn terms(&self, check: &mut Check) -> EntryTerms {
        let usual = EntryTerms::default();
        let times = self.times.unwrap_or(0);
        let reentry = match (self.reentry.as_deref(), self.times) {
            (None | Some("none"), None) => Reentry::None,
            (Some("out_then_in"), None) => Reentry::OutThenIn,
            (Some("times"), _) if times > 0 => Reentry::Times(times),
            (Some("times"), _) => {
                check.add_problem("/entry/times", "out_of_range", "must be at least 1");
                Reentry::None
            }
            _ => {
                check.add_problem("/entry/reentry", "invalid", "must be none, out_then_in, or times together with the field times");
                Reentry::None
            }
        };
        let mut doors = |pointer, seconds: Option<u64>, usual: Millis| {
            check.range(pointer, seconds.unwrap_or(0), 0, DOORS_MAX.0 / 1000);
            seconds.map_or(usual, Millis::from_secs)
        };
        let doors_before = doors("/entry/doors_before_s", self.doors_before_s, usual.doors_before);
        let doors_after = doors("/entry/doors_after_s", self.doors_after_s, usual.doors_after);
        let transfer_until = self.transfer_until.as_deref().map(|text| check.timestamp("/entry/transfer_until", text));
        EntryTerms { reentry, doors_before, doors_after, transfer: self.transfer.unwrap_or(usual.transfer), transfer_until }
    }
}

/// Prices: an array by level index, or an object by level name.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(untagged, expecting = "must be a list of amounts by level, or an object from level name to amount, in minor units")]
enum PricesBody {
    /// By level index.
    ByIndex(Vec<u64>),
    /// By level name.
    ByName(std::collections::BTreeMap<String, u64>),
}

/// Body of `POST /event`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct EventBody {
    #[schemars(length(max = NAME_CHARS_MAX), pattern(LINE))]
    name: String,
    #[schemars(length(max = DESCRIPTION_CHARS_MAX))]
    description: Option<String>,
    #[schemars(length(max = LABEL_CHARS_MAX))]
    category: Option<String>,
    #[schemars(with = "Text<VenueId>")]
    venue: String,
    #[schemars(with = "Option<Vec<Text<PerformerId>>>", length(max = PERFORMERS_MAX))]
    performers: Option<Vec<String>>,
    #[schemars(extend("format" = "date-time"))]
    starts_at: String,
    /// When the event ends, for calendars. It moves with the start.
    #[schemars(extend("format" = "date-time"))]
    ends_at: Option<String>,
    /// ISO 4217. The payment provider must support it, unless the event is free.
    #[schemars(extend("pattern" = "^[A-Z]{3}$"))]
    currency: String,
    prices: PricesBody,
    #[schemars(range(max = PER_USER_MAX))]
    per_user_limit: Option<u32>,
    #[schemars(range(max = LAPSES_MAX))]
    lapses_max: Option<u32>,
    #[schemars(range(min = HOLD_TTL_S_MIN, max = HOLD_TTL_S_MAX))]
    hold_ttl_s: Option<u64>,
    orphan_rule: Option<bool>,
    /// Whether the sale opens when the event is published. Otherwise, POST /event/{id}/open opens it.
    open_sale: Option<bool>,
    #[schemars(extend("format" = "date-time"))]
    on_sale_at: Option<String>,
    /// When the sale ends; by default, at the start of the event.
    #[schemars(extend("format" = "date-time"))]
    sales_end_at: Option<String>,
    entry: Option<EntryBody>,
    draft: Option<bool>,
    refunds: Option<PolicyBody>,
    /// Price policies by level index. Levels without a policy have a fixed price.
    pricing: Option<Vec<PricePolicyBody>>,
    #[schemars(with = "Option<Vec<Text<MediaHash>>>", length(max = IMAGES_MAX))]
    images: Option<Vec<String>>,
    organiser: Option<OrganiserJson>,
    /// The colours of its page, poster and tickets. If it was never set, they follow from the name.
    palette: Option<Named<Palette>>,
    /// The minimum age in years, which is shown to buyers; 0 = no limit.
    #[schemars(range(max = MIN_AGE_MAX))]
    min_age: Option<u8>,
}

/// An event's refund policy.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct PolicyBody {
    #[schemars(with = "Named<RefundWho>")]
    who: String,
    #[schemars(extend("format" = "date-time"))]
    until: Option<String>,
    #[schemars(range(max = HOURS_BEFORE_MAX))]
    until_hours_before: Option<u64>,
    #[schemars(range(max = 10_000))]
    keep_bps: Option<u32>,
    #[schemars(range(max = PRICE_MAX))]
    keep_fixed: Option<u64>,
}

/// Body of `PATCH /event/{id}`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct EventPatchBody {
    #[schemars(length(max = NAME_CHARS_MAX), pattern(LINE))]
    name: Option<String>,
    #[schemars(length(max = DESCRIPTION_CHARS_MAX))]
    description: Option<String>,
    #[schemars(length(max = LABEL_CHARS_MAX))]
    category: Option<String>,
    /// A new start also moves the end of the event and of its sale, by the same time.
    #[schemars(extend("format" = "date-time"))]
    starts_at: Option<String>,
    #[schemars(extend("format" = "date-time"))]
    ends_at: Option<String>,
    #[schemars(extend("format" = "date-time"))]
    sales_end_at: Option<String>,
    #[schemars(with = "Option<Vec<Text<PerformerId>>>", length(max = PERFORMERS_MAX))]
    performers: Option<Vec<String>>,
    /// As in a new event. Only drafts can be changed here; for other events, use PATCH /event/{id}/price.
    pricing: Option<Vec<PricePolicyBody>>,
    #[schemars(with = "Option<Vec<Text<MediaHash>>>", length(max = IMAGES_MAX))]
    images: Option<Vec<String>>,
    organiser: Option<OrganiserJson>,
    /// The colours of its page, poster and tickets. If it was never set, they follow from the name.
    palette: Option<Named<Palette>>,
    /// The minimum age in years, which is shown to buyers; 0 = no limit.
    #[schemars(range(max = MIN_AGE_MAX))]
    min_age: Option<u8>,
}

/// Body of `POST /event/{id}/publish`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct PublishBody {
    /// Whether the sale opens too; by default, as set when the event was created.
    open_sale: Option<bool>,
}

/// Body of `POST /event/{id}/postpone`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct PostponeBody {
    /// The new start.
    #[schemars(extend("format" = "date-time"))]
    starts_at: String,
}
