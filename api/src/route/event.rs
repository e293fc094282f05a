//! Listing, searching, showing, creating and changing events.

use std::fmt::Display;
use std::str::FromStr;
use std::sync::Arc;

use axum::http::{StatusCode, header};
use boxoffice_ledger::command::{EventStatus, RefundPolicy, RefundWho, SaleTerms};
use boxoffice_ledger::ids::{EventId, MediaHash, PerformerId, VenueId};
use boxoffice_ledger::limits::{DESCRIPTION_BYTES_MAX, IMAGES_MAX, LABEL_BYTES_MAX, NAME_BYTES_MAX, PERFORMERS_MAX, PRICE_MAX};
use boxoffice_ledger::money::Currency;
use boxoffice_ledger::plan::Plan;
use boxoffice_ledger::time::{Millis, Timestamp};

use super::price::policies;
use super::{Outcome, page, tagged};
use crate::backend::{Context, EventPatch, EventView, Freshness, NewEvent};
use crate::bounds::{HOLD_TTL_S_MAX, HOURS_BEFORE_MAX, LAPSES_MAX, PER_USER_MAX};
use crate::call::Call;
use crate::check::Check;
use crate::edge::Edge;
use crate::error::HttpProblem;
use crate::json::{self, EventBody, EventOut, EventPatchBody, Expand, PolicyBody, PostponeBody, PricesBody, PublishBody};
use crate::page_cache::{PageKind, Rendered};
use crate::{calendar, headers};

/// Default number of holds that a user can let expire in a day before they have to wait.
const LAPSES: u32 = 12;
/// Default limit of tickets per user.
pub const PER_USER: u32 = 8;
/// Default TTL of a hold, in seconds.
const HOLD_TTL_S: u64 = 480;

/// `GET /event/{id}`, `GET /event/{id}.jsonld`, `GET /event/{id}.ics`
pub async fn show(edge: Arc<Edge>, call: Call) -> Outcome {
    let (kind, id) = wanted(&call)?;
    let event: EventId = id.parse().map_err(|_| HttpProblem::not_found("event"))?;
    let render = async || {
        let found = edge.backend.event(Context { freshness: Freshness::Local, ..call.context() }, call.caller, event).await?;
        let view = &found.value;
        let body = match kind {
            PageKind::Calendar => calendar::entry(view).into_bytes(),
            PageKind::LinkedData => json::linked_data(view),
            PageKind::Event(expand) => serde_json::to_vec(&EventOut::new(view, expand)).unwrap_or_default(),
            PageKind::Map => Vec::new(),
        };
        let until = view.sale.as_ref().and_then(|sale| sale.until);
        let shows = [found.revision.index, view.sale.as_ref().map_or(0, |sale| sale.index)];
        Ok(Rendered { body, version: Some(view.event.version), public: view.event.status != EventStatus::Draft, until, shows })
    };
    page::answer(&edge, &call, event, kind, render).await
}

/// The representation that the extension or the `Accept` header selects, and the id without the extension.
fn wanted(call: &Call) -> Result<(PageKind, &str), HttpProblem> {
    let (expand, id) = (call.expand()?, call.param("id"));
    if let Some(id) = id.strip_suffix(".ics") {
        return Ok((PageKind::Calendar, id));
    }
    if let Some(id) = id.strip_suffix(".jsonld") {
        return Ok((PageKind::LinkedData, id));
    }
    let accept = call.parts.headers.get(header::ACCEPT).and_then(|value| value.to_str().ok()).unwrap_or_default();
    let first = accept.split([',', ';']).next().unwrap_or_default().trim();
    let kind = match first {
        "application/ld+json" => PageKind::LinkedData,
        "text/calendar" => PageKind::Calendar,
        _ => PageKind::Event(expand),
    };
    Ok((kind, id))
}

/// The ETag of an event after a write: its version, which `If-Match` is compared with.
fn tag(view: &EventView) -> String {
    format!("\"{}\"", view.event.version)
}

/// `POST /event`
pub async fn create(edge: Arc<Edge>, call: Call) -> Outcome {
    let (caller, request) = (call.user()?, call.write()?);
    let body: EventBody = json::parse(&call.body)?;
    let mut check = Check::default();
    let venue = check.id::<VenueId>("/venue", &body.venue);
    let performers = performers(&mut check, body.performers.as_deref().unwrap_or_default());
    let now = edge.now();
    let starts_at = check.future("/starts_at", &body.starts_at, now);
    let currency = check.currency("/currency", &body.currency);
    let sales_end = body.sales_end_at.as_deref().map(|text| check.future("/sales_end_at", text, now));
    let mut event = NewEvent {
        name: check.line("/name", &body.name, NAME_BYTES_MAX),
        description: check.lines("/description", body.description.as_deref().unwrap_or_default(), DESCRIPTION_BYTES_MAX),
        category: check.optional_line("/category", body.category.as_deref().unwrap_or_default(), LABEL_BYTES_MAX),
        venue: venue.unwrap_or(VenueId(0)),
        performers,
        starts_at,
        ends_at: body.ends_at.as_deref().map(|text| check.moment("/ends_at", text)),
        sales_end,
        terms: terms(&mut check, &body, currency, starts_at, edge.config.hold_ttl_min_s),
        status: if body.draft == Some(true) { EventStatus::Draft } else { EventStatus::Published },
        images: images(&mut check, body.images.as_deref().unwrap_or_default()),
    };
    if event.terms.opens_at.is_some_and(|opens_at| opens_at >= sales_end.unwrap_or(starts_at)) {
        check.wrong("/on_sale_at", "too_late", "must be before the end of the sale");
    }
    check.done()?;
    let found = edge.backend.venue(call.fresh(Freshness::Linearizable), event.venue).await;
    let venue = found.map_err(|failure| match failure {
        crate::backend::Failure::NotFound(_) => HttpProblem::field("/venue", "no_such_venue", "this venue does not exist"),
        other => other.into(),
    })?;
    let Some(plan) = venue.value.plan else {
        return Err(HttpProblem::field("/venue", "no_plan", "this venue has no seating plan; upload one with POST /venue/{id}/plan"));
    };
    let layout = edge.offers.layout(&*edge.backend, call.context(), plan).await?;
    event.terms.prices = prices(&body.prices, layout.plan())?;
    event.terms.pricing = policies(body.pricing.as_deref(), &event.terms.prices)?;
    let done = edge.backend.create_event(call.context(), caller, request, event).await?;
    let view = &done.value.view;
    let ready = done.value.ready || view.event.status == EventStatus::Draft;
    let status = if ready { StatusCode::CREATED } else { StatusCode::ACCEPTED };
    let mut response = json::written(status, &done, &EventOut::new(view, Expand::default()).at(done.revision));
    headers::set_location(&mut response, &format!("/event/{}", view.event.id));
    Ok(tagged(&call, response, &tag(view)))
}

fn terms(check: &mut Check, body: &EventBody, currency: Option<Currency>, starts_at: Timestamp, hold_ttl_min_s: u64) -> SaleTerms {
    let hold_ttl_s = body.hold_ttl_s.unwrap_or(HOLD_TTL_S);
    if body.open_sale == Some(false) && body.on_sale_at.is_some() {
        check.wrong("/open_sale", "conflict", "must not be false if on_sale_at is set");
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
        opens_at: body.on_sale_at.as_deref().map(|text| check.moment("/on_sale_at", text)),
        opens_by_hand: body.open_sale == Some(false),
        refunds: body.refunds.as_ref().map_or_else(RefundPolicy::default, |policy| refunds(check, policy, starts_at)),
        entry: body.entry.as_ref().map(|entry| entry.terms(check)).unwrap_or_default(),
        pricing: Vec::new(),
    }
}

/// `until_hours_before` counts from the start in this request. The deadline does not move when the event is postponed.
fn refunds(check: &mut Check, body: &PolicyBody, starts_at: Timestamp) -> RefundPolicy {
    let who = body.who.parse().unwrap_or_else(|_| {
        check.wrong("/refunds/who", "invalid", "must be staff, buyer or nobody");
        RefundWho::Staff
    });
    if body.until.is_some() && body.until_hours_before.is_some() {
        check.wrong("/refunds/until", "conflict", "must not be combined with until_hours_before");
    }
    let hours = body.until_hours_before.unwrap_or(0);
    check.range("/refunds/until_hours_before", hours, 0, HOURS_BEFORE_MAX);
    check.range("/refunds/keep_bps", u64::from(body.keep_bps.unwrap_or(0)), 0, 10_000);
    check.range("/refunds/keep_fixed", body.keep_fixed.unwrap_or(0), 0, PRICE_MAX);
    let before = body.until_hours_before.map(|_| Timestamp(starts_at.0.saturating_sub(hours.min(HOURS_BEFORE_MAX) * 3_600_000_000)));
    let until = body.until.as_deref().map(|text| check.moment("/refunds/until", text)).or(before);
    RefundPolicy { who, until, keep_bps: body.keep_bps.unwrap_or(0), keep_fixed: body.keep_fixed.unwrap_or(0) }
}

fn prices(body: &PricesBody, plan: &Plan) -> Result<Vec<u64>, HttpProblem> {
    let mut check = Check::default();
    let prices = match body {
        PricesBody::ByIndex(prices) => {
            if prices.len() != plan.levels.len() {
                check.wrong("/prices", "wrong_length", format!("must have one price for each of the plan's {} levels", plan.levels.len()));
            }
            prices.clone()
        }
        PricesBody::ByName(prices) => {
            for name in prices.keys().filter(|name| !plan.levels.iter().any(|level| level.name == **name)) {
                check.wrong(
                    format!("/prices/{}", name.replace('~', "~0").replace('/', "~1")),
                    "no_such_level",
                    "the plan has no such price level",
                );
            }
            let price = |level: &boxoffice_ledger::plan::Level| prices.get(&level.name).copied();
            for level in plan.levels.iter().filter(|level| price(level).is_none()) {
                check.wrong("/prices", "missing", format!("has no price for the level {:?}", level.name));
            }
            plan.levels.iter().map(|level| price(level).unwrap_or(0)).collect()
        }
    };
    if prices.iter().any(|&price| price > PRICE_MAX) {
        check.wrong("/prices", "out_of_range", format!("each price must be at most {PRICE_MAX} minor units"));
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
        check.wrong(pointer, "too_many", format!("must have at most {most} items"));
    }
    let mut found: Vec<T> = Vec::with_capacity(texts.len().min(most));
    for (at, text) in texts.iter().take(most).enumerate() {
        match check.id(&format!("{pointer}/{at}"), text) {
            Some(id) if found.contains(&id) => check.wrong(format!("{pointer}/{at}"), "duplicate", "is listed twice"),
            Some(id) => found.push(id),
            None => {}
        }
    }
    found
}

/// `PATCH /event/{id}`
pub async fn change(edge: Arc<Edge>, call: Call) -> Outcome {
    let (caller, request) = (call.user()?, call.write()?);
    let event: EventId = call.id("id", "event")?;
    let version = call.if_match()?;
    let body: EventPatchBody = json::parse(&call.body)?;
    let (mut check, now) = (Check::default(), edge.now());
    let mut patch = EventPatch {
        name: body.name.as_deref().map(|text| check.line("/name", text, NAME_BYTES_MAX)),
        description: body.description.as_deref().map(|text| check.lines("/description", text, DESCRIPTION_BYTES_MAX)),
        category: body.category.as_deref().map(|text| check.optional_line("/category", text, LABEL_BYTES_MAX)),
        starts_at: body.starts_at.as_deref().map(|text| check.future("/starts_at", text, now)),
        ends_at: body.ends_at.as_deref().map(|text| check.moment("/ends_at", text)),
        sales_end: body.sales_end_at.as_deref().map(|text| check.moment("/sales_end_at", text)),
        performers: body.performers.as_deref().map(|texts| performers(&mut check, texts)),
        pricing: None,
        images: body.images.as_deref().map(|texts| images(&mut check, texts)),
    };
    check.done()?;
    if body.pricing.is_some() {
        let known = edge.backend.event(call.fresh(Freshness::Linearizable), Some(caller), event).await?;
        patch.pricing = Some(policies(body.pricing.as_deref(), &known.value.event.terms.prices)?);
    }
    let done = edge.backend.update_event(call.context(), caller, request, event, version, patch).await?;
    let response = json::written(StatusCode::OK, &done, &EventOut::new(&done.value, Expand::default()).at(done.revision));
    Ok(tagged(&call, response, &tag(&done.value)))
}

/// `POST /event/{id}/postpone`
pub async fn postpone(edge: Arc<Edge>, call: Call) -> Outcome {
    let (caller, request) = (call.user()?, call.write()?);
    let event: EventId = call.id("id", "event")?;
    let body: PostponeBody = json::parse(&call.body)?;
    let mut check = Check::default();
    let starts_at = check.future("/starts_at", &body.starts_at, edge.now());
    check.done()?;
    let done = edge.backend.postpone_event(call.context(), caller, request, event, starts_at).await?;
    let response = json::written(StatusCode::OK, &done, &EventOut::new(&done.value, Expand::default()).at(done.revision));
    Ok(tagged(&call, response, &tag(&done.value)))
}

/// `POST /event/{id}/publish`
pub async fn publish(edge: Arc<Edge>, call: Call) -> Outcome {
    let event: EventId = call.id("id", "event")?;
    let body: PublishBody = json::parse(&call.body)?;
    let done = edge.backend.publish_event(call.context(), call.user()?, call.write()?, event, body.open_sale).await?;
    let response = json::written(StatusCode::OK, &done, &EventOut::new(&done.value, Expand::default()).at(done.revision));
    Ok(tagged(&call, response, &tag(&done.value)))
}
