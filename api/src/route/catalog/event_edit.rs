//! Creating, changing and deleting events, for coordinators. `event_body` has the fields.

use axum::extract::State;
use axum::http::StatusCode;
use boxoffice_import::Problems;
use boxoffice_ledger::command::{Event, EventStatus, SaleTerms};
use boxoffice_ledger::ids::{EventId, PlanHash, VenueId};
use boxoffice_ledger::limits::ANNOUNCEMENT_CHARS_MAX;
use boxoffice_ledger::money::Currency;
use boxoffice_ledger::time::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::event_body::EventBody;
use super::events::{EventFile, EventOut};
use super::venues::WarningOut;
use crate::backend::{
    Caller, Context, Entries, Freshness, Recipients, SavedEvent, WriteContext, Written,
};
use crate::endpoint::extract::{IfMatch, Json, Path};
use crate::endpoint::response::{HttpResult, JsonResponse, JsonResult, NoContent};
use crate::endpoint::{COORDINATOR, EVENTS, Routes};
use crate::http::check::{Check, Variant};
use crate::http::error::Code::{
    FieldFrozen, InvalidSaleTransition, NotFound, PreconditionRequired, VenueOccupied,
    VersionMismatch, WrongState,
};
use crate::http::error::HttpProblem;
use crate::http::json::Expand;
use crate::state::App;

/// Largest body of an event with its plan, in bytes. `POST /layout` takes larger plans.
const EVENT_BYTES_MAX: usize = 8 * 1024 * 1024;

pub fn routes(routes: &mut Routes) {
    routes
        .post("/event", COORDINATOR, EVENTS, create)
        .body_max(EVENT_BYTES_MAX)
        .summary("createEvent", "Create an event")
        .description(
            "Requires `name`, `venue`, `starts_at` or `starts_local`, `currency` and `prices`, and \
             `plan` unless the venue has one. The venue and the performers are created if they do \
             not exist. All invalid values are reported together, and nothing is created then. \
             A bundle requires only `name`, `bundle` and `prices`.",
        )
        .request(json!({
            "name": "An Evening of Quartets",
            "starts_local": "2031-05-01T19:30",
            "performers": ["The Quartet"],
            "venue": {"name": "Old Hall", "city": "Berlin", "time_zone": "Europe/Berlin"},
            "plan": {"standing": {"capacity": 500}},
            "currency": "EUR",
            "prices": 2500,
            "ticket_types": [{"name": "Child", "percent_bps": 5000}],
        }))
        .response(201, "The event. Its seats can be held as soon as the sale is open.")
        .written()
        .location()
        .etag()
        .response(202, "The event is created, but its sale is still being prepared.")
        .written()
        .location()
        .etag()
        .problems(&[NotFound, VenueOccupied, WrongState]);
    routes
        .patch("/event/{id}", COORDINATOR, EVENTS, change)
        .body_max(EVENT_BYTES_MAX)
        .summary("changeEvent", "Update an event")
        .description(
            "Fields that are left out stay as they are. A draft takes every field. After \
             publishing, `plan` and `currency` are fixed, and PATCH /event/{id}/price changes \
             prices. Holds and tickets keep their prices. Once seats are held or sold, `refunds` \
             can only improve. Once the sale has opened, `on_sale_at` and `open_sale` are fixed.",
        )
        .request(json!({"description": "With an interval of twenty minutes.", "per_user_limit": 4}))
        .response(200, "The event.")
        .written()
        .etag()
        .response(202, "The event is changed, and its sale will have the new terms soon.")
        .written()
        .etag()
        .problems(&[VersionMismatch, PreconditionRequired, FieldFrozen, VenueOccupied, WrongState]);
    routes
        .delete("/event/{id}", COORDINATOR, EVENTS, delete)
        .summary("deleteDraft", "Delete a draft")
        .description("A published event can only be cancelled.")
        .response(204, "The draft is deleted.")
        .header("Boxoffice-Revision", true)
        .problems(&[WrongState]);
    routes
        .get("/event/{id}/recipients", COORDINATOR, EVENTS, recipients)
        .summary("countRecipients", "Count the recipients of an announcement")
        .response(200, "How many e-mails a new `announcement` would cause, and whom they miss.")
        .read();
    transitions(routes);
}

fn transitions(routes: &mut Routes) {
    routes
        .post("/event/{id}/postpone", COORDINATOR, EVENTS, postpone)
        .summary("postponeEvent", "Postpone an event")
        .description(
            "Tickets stay valid, and their holders get an e-mail. The doors and all deadlines \
             move with the start. Without `starts_at`, the event gets `date_unknown`, and none of \
             these times comes until it is postponed again with a start.",
        )
        .request(json!({"starts_at": "2031-09-01T19:30:00+02:00"}))
        .response(200, "The event, with the state `postponed`.")
        .written()
        .etag()
        .problems(&[FieldFrozen, VenueOccupied, WrongState]);
    routes
        .post("/event/{id}/publish", COORDINATOR, EVENTS, publish)
        .summary("publishEvent", "Publish a draft")
        .request(json!({}))
        .response(200, "The event.")
        .written()
        .etag()
        .problems(&[FieldFrozen, VenueOccupied, WrongState, InvalidSaleTransition]);
}

async fn create(
    State(app): State<App>,
    write: WriteContext,
    body: EventBody,
) -> JsonResult<SavedEventOut<'static>> {
    let terms = SaleTerms::new(Currency::NONE, Vec::new());
    let blank = Event::new(
        EventId(0),
        write.caller.user,
        VenueId(0),
        PlanHash([0; 32]),
        Timestamp(0),
        terms,
    );
    let is_draft = body.draft == Some(true);
    let mut check = Check::default();
    let original = body.copy_of.as_deref().and_then(|text| check.id("/copy_of", text));
    check.done()?;
    let (event, venue) = match original {
        Some(id) => app
            .backend
            .copy_of_event(write, id)
            .await
            .map(|copy| (Event::clone(&copy.event), Some(copy.venue)))?,
        None => (blank, None),
    };
    let (mut input, warnings) = body.apply(&app, write, event, venue.as_deref()).await?;
    input.event.status = if is_draft { EventStatus::Draft } else { EventStatus::Published };
    let done = app.backend.save_event(write, input).await?;
    Ok(saved(&done, &warnings, StatusCode::CREATED)
        .location(format_args!("/event/{}", done.value.view.event.id)))
}

async fn change(
    State(app): State<App>,
    write: WriteContext,
    Path(file): Path<EventFile>,
    IfMatch(version): IfMatch,
    body: EventBody,
) -> JsonResult<SavedEventOut<'static>> {
    let EventFile(event, None) = file else { return Err(HttpProblem::not_found("event")) };
    let known = app
        .backend
        .event(
            Context { freshness: Freshness::Linearizable, ..write.cx },
            Some(write.caller),
            event,
        )
        .await?
        .value;

    // Version 0 would ask for a new event. No event has the highest version, so that is refused as
    // outdated.
    let event = Event {
        version: if version == 0 { u64::MAX } else { version },
        ..Event::clone(&known.event)
    };
    let (input, warnings) = body.apply(&app, write, event, Some(&known.venue)).await?;
    Ok(saved(&app.backend.save_event(write, input).await?, &warnings, StatusCode::OK))
}

async fn delete(
    State(app): State<App>,
    write: WriteContext,
    Path(file): Path<EventFile>,
) -> HttpResult<NoContent> {
    let EventFile(event, None) = file else { return Err(HttpProblem::not_found("event")) };
    Ok(NoContent::written(&app.backend.delete_draft(write, event).await?))
}

async fn recipients(
    State(app): State<App>,
    cx: Context,
    caller: Caller,
    Path(event): Path<EventId>,
) -> JsonResult<RecipientsOut<'static>> {
    let found = app.backend.count_recipients(cx, caller, event).await?;
    Ok(JsonResponse::read(&found, RecipientsOut { object: "recipients", recipients: &found.value }))
}

async fn postpone(
    State(app): State<App>,
    write: WriteContext,
    Path(event): Path<EventId>,
    Json(body): Json<PostponeBody>,
) -> JsonResult<SavedEventOut<'static>> {
    let mut check = Check::default();
    let starts_at = body.starts_at.map(|text| check.future("/starts_at", &text, app.now()));
    let reason = body.reason.map(|text| check.lines("/reason", &text, ANNOUNCEMENT_CHARS_MAX));
    let entries = check.variant("/entries", body.entries);
    check.done()?;
    let allow_overlap = body.allow_overlap == Some(true);
    let done =
        app.backend.postpone_event(write, event, starts_at, reason, allow_overlap, entries).await?;
    Ok(written(&done, &Problems::default()))
}

async fn publish(
    State(app): State<App>,
    write: WriteContext,
    Path(event): Path<EventId>,
    Json(body): Json<PublishBody>,
) -> JsonResult<SavedEventOut<'static>> {
    let allow_overlap = body.allow_overlap == Some(true);
    let done = app.backend.publish_event(write, event, body.open_sale, allow_overlap).await?;
    Ok(written(&done, &Problems::default()))
}

/// The response to a write. Its ETag is the event's version, which `If-Match` is compared with.
fn written(done: &Written<SavedEvent>, of_plan: &Problems) -> JsonResponse<SavedEventOut<'static>> {
    let view = &done.value.view;
    let mut warnings = WarningOut::list(of_plan);
    warnings.extend(done.value.warnings.iter().map(WarningOut::new));
    let event = EventOut::new(view, Expand::default()).at(done.revision);
    JsonResponse::written(done, SavedEventOut { event, warnings }).etag(view.event.version)
}

fn saved(
    done: &Written<SavedEvent>,
    of_plan: &Problems,
    status: StatusCode,
) -> JsonResponse<SavedEventOut<'static>> {
    written(done, of_plan).status(if done.value.ready { status } else { StatusCode::ACCEPTED })
}

/// An event with warnings: about the plan in the request, about deadlines and presale codes that
/// leave buyers no time, and about price policies.
#[derive(Serialize, JsonSchema)]
struct SavedEventOut<'a> {
    #[serde(flatten)]
    event: EventOut<'a>,
    warnings: Vec<WarningOut>,
}

/// The recipients of an announcement.
#[derive(Serialize, JsonSchema)]
struct RecipientsOut<'a> {
    #[schemars(extend("const" = "recipients"))]
    object: &'static str,
    #[serde(flatten)]
    recipients: &'a Recipients,
}

/// Body of `POST /event/{id}/publish`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct PublishBody {
    /// Whether the sale opens too; by default, as set when the event was created.
    open_sale: Option<bool>,
    /// Accepts that the venue has another event at that time.
    allow_overlap: Option<bool>,
}

/// Body of `POST /event/{id}/postpone`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct PostponeBody {
    /// The new start, if it is known.
    #[schemars(extend("format" = "date-time"))]
    starts_at: Option<String>,
    /// The explanation for the audience. It becomes the event's `announcement`, which otherwise
    /// stays as it is.
    #[schemars(length(max = ANNOUNCEMENT_CHARS_MAX))]
    reason: Option<String>,
    /// Accepts that the venue has another event at that time.
    allow_overlap: Option<bool>,
    /// Required if tickets have entered, and the start moves more than six hours later or to an
    /// unknown date: `undo` lets them admit again, and with `keep` they stay used. Any other change
    /// keeps them.
    entries: Option<Variant<Entries>>,
}
