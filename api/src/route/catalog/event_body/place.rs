//! The venue and the plan in the body of an event: an id, or an object to create.

use std::sync::Arc;

use boxoffice_import::{Fix, ImportError, Imported, Problems, zones};
use boxoffice_ledger::command::{Event, EventStatus, Venue};
use boxoffice_ledger::ids::{PlanHash, VenueId};
use boxoffice_ledger::model::plan::Plan;
use bytes::Bytes;
use jiff::tz::TimeZone;
use schemars::JsonSchema;
use serde::Deserialize;
use serde_json::{Map, Value};

use super::EventBody;
use crate::backend::{BackendResult, Context, Failure, Freshness, VenueInput, WriteContext};
use crate::endpoint::response::HttpResult;
use crate::http::check::Check;
use crate::http::json::Text;
use crate::layout::Layout;
use crate::route::catalog::venues::read_plan;
use crate::state::App;

/// Where an event takes place. What is invalid is `None`.
#[derive(Default)]
pub struct Place {
    pub zone: Option<TimeZone>,
    pub new_venue: Option<VenueInput>,
    pub new_plan: Option<Plan>,
    /// About the new plan.
    pub warnings: Problems,
    pub layout: Option<Arc<Layout>>,
}

#[derive(JsonSchema)]
#[schemars(untagged, inline)]
#[expect(dead_code, reason = "it only describes the field")]
pub enum VenueSchema {
    Id(Text<VenueId>),
    New(VenueInput),
}

#[derive(JsonSchema)]
#[schemars(untagged, inline)]
#[expect(dead_code, reason = "it only describes the field")]
pub enum PlanSchema {
    Id(Text<PlanHash>),
    New(Map<String, Value>),
}

impl Place {
    pub fn plan(&self) -> Option<&Plan> {
        self.new_plan.as_ref().or(self.layout.as_deref().map(Layout::plan))
    }
}

/// Sets the event's venue and plan if they exist, and returns those that must be created. A draft
/// that moves to another venue takes its plan, unless the body has one.
pub async fn resolve(
    app: &App,
    write: WriteContext,
    check: &mut Check,
    body: &EventBody,
    event: &mut Event,
    current: Option<&Venue>,
) -> HttpResult<Place> {
    let cx = Context { freshness: Freshness::Linearizable, ..write.cx };
    let mut place = Place::default();
    let named = match &body.venue {
        None => None,
        Some(Value::String(text)) => venue_by_id(app, cx, check, text).await?,
        Some(object) => match venue_input(check, object) {
            None => None,
            Some(input) => {
                let [name, city, zone] = [&input.name, &input.city, &input.time_zone]
                    .map(|text| text.as_deref().unwrap_or_default());
                let found = app.backend.find_venue(cx, name, city, zone).await?;
                place.new_venue = found.is_none().then_some(input);
                found
            }
        },
    };
    let venue = named.as_deref().or(current);
    let zone = place
        .new_venue
        .as_ref()
        .map_or(venue.map(|venue| &venue.time_zone), |new| new.time_zone.as_ref());
    place.zone = zone.and_then(|zone| zones::find(zone));
    if let (Some(current), Some(zone), None, None) =
        (current, zone, &body.starts_at, &body.starts_local)
    {
        check_same_local_start(check, event, &current.time_zone, zone);
    }

    let moves = named
        .as_ref()
        .filter(|venue| venue.id != event.venue && event.status == EventStatus::Draft);
    let hash = match &body.plan {
        None => moves.and_then(|venue| venue.plan).or(current.map(|_| event.plan)),
        Some(Value::String(text)) => PlanHash::parse(text)
            .map_err(|_invalid| {
                check.add_problem("/plan", "invalid_id", "must be the id of a layout")
            })
            .ok(),
        Some(object) => {
            let text = body.plan_text.clone().unwrap_or_else(|| object.to_string().into());
            if let Some(Imported { plan, warnings }) = uploaded_plan(check, text).await? {
                place.new_plan = Some(plan);
                place.warnings = warnings;
            }
            None
        }
    };
    event.venue = named.as_ref().map_or(event.venue, |venue| venue.id);
    if let Some(hash) = hash {
        event.plan = hash;
        place.layout = found(app.price_lists.layout(&*app.backend, cx, hash).await)?;
        if place.layout.is_none() {
            check.add_problem(
                "/plan",
                "no_such_layout",
                "this layout does not exist: upload it with POST /layout",
            );
        }
    } else if body.plan.is_none() && (named.is_some() || place.new_venue.is_some()) {
        check.add_problem(
            "/plan",
            "missing",
            "is required, because the venue has none; the simplest is {\"standing\": \
             {\"capacity\": 500}}",
        );
    }
    Ok(place)
}

/// Asks for the start if clocks at the new venue show another time.
fn check_same_local_start(check: &mut Check, event: &Event, old_zone: &str, new_zone: &str) {
    let [old, new] = [old_zone, new_zone].map(|zone| zones::clock_time(event.starts_at, zone));
    if old != new && !event.is_undated {
        let detail = format!(
            "the new venue is in {new_zone}: send {old} to keep the local time, or {new} to \
             keep the moment"
        );
        check.add_problem("/starts_local", "missing", detail);
    }
}

async fn venue_by_id(
    app: &App,
    cx: Context,
    check: &mut Check,
    text: &str,
) -> BackendResult<Option<Arc<Venue>>> {
    let Some(id) = check.id("/venue", text) else { return Ok(None) };
    let venue = found(app.backend.venue(cx, id).await)?;
    if venue.is_none() {
        check.add_problem("/venue", "no_such_venue", "this venue does not exist");
    }
    Ok(venue.map(|venue| venue.value))
}

fn venue_input(check: &mut Check, object: &Value) -> Option<VenueInput> {
    match VenueInput::deserialize(object) {
        Ok(body) if object.is_object() => return Some(body.checked(check, "/venue", true)),
        Err(error) if object.is_object() => {
            check.add_problem("/venue", "invalid", error.to_string())
        }
        _ => check.add_problem(
            "/venue",
            "invalid",
            "must be the id of a venue, or an object with name, city and time_zone",
        ),
    }
    None
}

async fn uploaded_plan(check: &mut Check, text: Bytes) -> HttpResult<Option<Imported>> {
    match read_plan(text, Fix::None).await? {
        Ok(imported) => return Ok(Some(imported)),
        Err(ImportError::Invalid(problems)) => {
            problems.listed.iter().for_each(|one| {
                check.add_problem(
                    format!("/plan{}", one.pointer),
                    one.code.into_str(),
                    one.detail.clone(),
                )
            });
        }
        Err(error) => check.add_problem("/plan", "unknown_format", error.to_string()),
    }
    Ok(None)
}

pub fn found<T>(result: BackendResult<T>) -> BackendResult<Option<T>> {
    match result {
        Err(Failure::NotFound(_)) => Ok(None),
        other => other.map(Some),
    }
}
