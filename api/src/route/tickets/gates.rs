//! The gates of events and series: who may scan there, what they admit, and
//! the data for offline scans.

use std::time::Duration;

use axum::extract::State;
use axum::http::StatusCode;
use boxoffice_ledger::catalog::series_problem;
use boxoffice_ledger::ids::{EventId, TicketId, UserId};
use boxoffice_ledger::limits::SERIES_CHARS_MAX;
use boxoffice_ledger::model::gates::{
    GATE_LINK_TTL, GATE_SECTIONS_MAX, Gate, GateChange, sections_problem,
};
use boxoffice_ledger::model::tickets::{GATE_CHARS_MAX, GATE_USERS_MAX};
use boxoffice_ledger::seats::DeadCode;
use boxoffice_ledger::time::Millis;
use futures::future::BoxFuture;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::my_tickets::{JwkOut, key_list};
use crate::backend::{
    Caller, Context, GateDate, GateOwner, GateSection, GateView, Scanner, SeriesGateView,
    TicketKey, WriteContext,
};
use crate::bugs;
use crate::endpoint::extract::{Json, Path, PathParam};
use crate::endpoint::response::{HttpResult, JsonResponse, JsonResult, NoContent};
use crate::endpoint::step_up::{Inspected, StepUp};
use crate::endpoint::{COORDINATOR, EVENTS, GATE, Routes, SCAN};
use crate::http::check::{Check, SERIES};
use crate::http::error::Code::WrongState;
use crate::http::headers;
use crate::http::json::{self, Rfc3339, Text};
use crate::route::catalog::event_terms::{EntryTermsOut, TicketTypeOut};
use crate::state::App;

/// How long after the doors close a steward can still upload offline scans.
const UPLOAD_TIME: Millis = Millis::from_mins(24 * 60);

pub fn routes(routes: &mut Routes) {
    routes
        .get("/event/{id}/gate", GATE, SCAN, show)
        .summary("getGate", "Retrieve the data for offline scans")
        .response(200, "Public keys, entry rules and revoked codes.")
        .read()
        .etag()
        .problems(&[WrongState]);
    routes
        .post("/event/{id}/gate", COORDINATOR, EVENTS, set::<EventId>)
        .step_up(StepUp::Unless(adds_nobody::<EventId>))
        .summary("setGate", "Create or update a gate")
        .description(
            "Accounts with the role `gate` can scan only at the gates that list them. Sellers and \
             higher roles can scan at any gate, also without creating it. Its `sections` bind \
             everybody.",
        )
        .request(json!({"name": "North 2", "users": ["usr_01jz3p7kq8v2c4m6n8r0t2w4y6"]}))
        .response(204, "The gate is saved.")
        .header("Boxoffice-Revision", true)
        .problems(&[WrongState]);
    routes
        .post("/event/{id}/gate/{name}/token", COORDINATOR, EVENTS, create_token::<EventId>)
        .step_up(StepUp::Always)
        .summary("createGateToken", "Let a steward without an account scan at a gate")
        .description(
            "Creates or opens the gate, and registers a new user id there. The token can do \
             nothing but scan. It admits nobody and reads no names once the doors have closed, but \
             lasts a day longer, so that offline scans can be uploaded. It lasts at most 30 days. \
             Closing the gate ends it.",
        )
        .response(201, "The token.")
        .written()
        .problems(&[WrongState]);
    routes
        .delete("/event/{id}/gate/{name}", COORDINATOR, EVENTS, close::<EventId>)
        .summary("closeGate", "Close a gate")
        .response(204, "The gate is closed. Its earlier scans are kept.")
        .header("Boxoffice-Revision", true)
        .problems(&[WrongState]);
    series_routes(routes);
}

fn series_routes(routes: &mut Routes) {
    routes
        .get("/series/{key}/gate", GATE, SCAN, show_series)
        .summary("getSeriesGate", "Retrieve the dates that the gates of a series admit")
        .response(200, "The dates, and the current ones.")
        .read()
        .etag();
    routes
        .post("/series/{key}/gate", COORDINATOR, EVENTS, set::<SeriesKey>)
        .step_up(StepUp::Unless(adds_nobody::<SeriesKey>))
        .summary("setSeriesGate", "Create or update a gate for all dates of a series")
        .description(
            "It also holds on dates that are added later. If a date has its own gate of this name, \
             the scanners of both work there, and its own `sections` replace those of the series.",
        )
        .request(json!({"name": "Away", "sections": ["Block G", "Away terrace"]}))
        .response(204, "The gate is saved.")
        .header("Boxoffice-Revision", true)
        .problems(&[WrongState]);
    routes
        .post("/series/{key}/gate/{name}/token", COORDINATOR, EVENTS, create_token::<SeriesKey>)
        .step_up(StepUp::Always)
        .summary("createSeriesGateToken", "Let a steward scan on all dates of a series")
        .description(
            "Creates or opens the gate, and keeps its sections. The token can do nothing but scan. \
             It lasts 30 days. Closing the gate ends it.",
        )
        .response(201, "The token.")
        .written()
        .problems(&[WrongState]);
    routes
        .delete("/series/{key}/gate/{name}", COORDINATOR, EVENTS, close::<SeriesKey>)
        .summary("closeSeriesGate", "Close a gate of a series")
        .response(204, "The gate is closed. Its sections and earlier scans are kept.")
        .header("Boxoffice-Revision", true);
}

/// A path parameter that names what a gate belongs to.
trait OwnerParam: PathParam + Send + 'static {
    fn into_owner(self) -> GateOwner;
}

impl OwnerParam for EventId {
    fn into_owner(self) -> GateOwner {
        GateOwner::Event(self)
    }
}

struct SeriesKey(String);

impl PathParam for SeriesKey {
    const OBJECT: &str = "series";

    fn parse(text: &str) -> Option<Self> {
        series_problem(text).is_none().then(|| Self(text.to_owned()))
    }

    fn describe() -> (String, Value) {
        let schema = json!({"type": "string", "pattern": SERIES, "maxLength": SERIES_CHARS_MAX});
        ("The `series` of its events.".into(), schema)
    }
}

impl OwnerParam for SeriesKey {
    fn into_owner(self) -> GateOwner {
        GateOwner::Series(self.0)
    }
}

async fn show_series(
    State(app): State<App>,
    cx: Context,
    caller: Caller,
    Path(SeriesKey(series)): Path<SeriesKey>,
) -> JsonResult<SeriesGateOut<'static>> {
    let found = app.backend.series_gate(cx, caller, &series).await?;
    let SeriesGateView { dates, current, .. } = &found.value;
    let current = current.iter().copied().map(Text).collect();
    let out = SeriesGateOut { object: "series_gate", series, current, dates };
    let version = headers::content_version(&serde_json::to_vec(&out).unwrap_or_default());
    Ok(JsonResponse::read(&found, out).etag(version))
}

async fn show(
    State(app): State<App>,
    cx: Context,
    caller: Caller,
    Path(event): Path<EventId>,
) -> JsonResult<GateOut<'static>> {
    let found = app.backend.gate(cx, caller, event).await?;
    let out = GateOut::new(&found.value, &app.backend.ticket_keys());
    let version = headers::content_version(&serde_json::to_vec(&out).unwrap_or_default());
    Ok(JsonResponse::read(&found, out).etag(version))
}

async fn set<O: OwnerParam>(
    State(app): State<App>,
    write: WriteContext,
    Path(owner): Path<O>,
    Json(body): Json<GateBody>,
) -> HttpResult<NoContent> {
    let mut check = Check::default();
    let GateBody { name, users, sections, clear_sections } = body;
    let gate = check.line("/name", &name, GATE_CHARS_MAX);
    let clears = clear_sections == Some(true);
    if let Some(detail) = sections.as_deref().and_then(sections_problem) {
        check.add_problem("/sections", "out_of_range", detail);
    }
    if clears && sections.is_some() {
        check.add_problem("/clear_sections", "conflict", "cannot be combined with sections");
    }

    // The sections come first, so that no new account scans without them.
    let mut changes = Vec::new();
    if clears || sections.is_some() {
        changes.push(GateChange::SetSections(sections));
    }
    if users.is_some() || changes.is_empty() {
        changes.push(GateChange::SetUsers(user_ids(&mut check, &users.unwrap_or_default())));
    }
    check.done()?;
    Ok(NoContent::written(&app.backend.set_gate(write, owner.into_owner(), gate, changes).await?))
}

fn user_ids(check: &mut Check, users: &[String]) -> Vec<UserId> {
    if users.len() > GATE_USERS_MAX {
        check.add_problem(
            "/users",
            "too_many",
            format!("must contain at most {GATE_USERS_MAX} accounts"),
        );
    }

    let ids = users.iter().take(GATE_USERS_MAX).enumerate();
    ids.filter_map(|(at, text)| check.id::<UserId>(&format!("/users/{at}"), text)).collect()
}

fn adds_nobody<O: OwnerParam>(request: Inspected<'_>) -> BoxFuture<'_, HttpResult<bool>> {
    Box::pin(async move {
        let Inspected { app, cx, caller, id, body } = request;
        let GateBody { name, users, .. } = json::parse(body)?;
        let name = Check::default().line("/name", &name, GATE_CHARS_MAX);
        let gates: Vec<Gate> = match O::parse(id).map(O::into_owner) {
            Some(GateOwner::Event(event)) => {
                let report = app.backend.scan_report(cx, caller, event, 0, 0).await?.value;
                report.gates.into_iter().map(|gate| gate.own).collect()
            }
            Some(GateOwner::Series(key)) => {
                app.backend.series_gate(cx, caller, &key).await?.value.gates.to_vec()
            }
            None => return Ok(false),
        };
        let gate = gates.iter().find(|gate| *gate.name == *name);
        let is_listed = |user: UserId| gate.is_some_and(|gate| gate.users.contains(&user));
        Ok(users.iter().flatten().all(|user| UserId::parse(user).is_ok_and(is_listed)))
    })
}

/// The name of a gate in a path.
struct GateName(String);

impl PathParam for GateName {
    const OBJECT: &str = "gate";

    fn parse(text: &str) -> Option<Self> {
        Some(Self(text.to_owned()))
    }

    fn describe() -> (String, Value) {
        ("Name of the gate.".into(), json!({"type": "string", "minLength": 1}))
    }
}

async fn close<O: OwnerParam>(
    State(app): State<App>,
    write: WriteContext,
    Path((owner, GateName(gate))): Path<(O, GateName)>,
) -> HttpResult<NoContent> {
    let changes = vec![GateChange::Close];
    Ok(NoContent::written(&app.backend.set_gate(write, owner.into_owner(), gate, changes).await?))
}

async fn create_token<O: OwnerParam>(
    State(app): State<App>,
    write: WriteContext,
    Path((owner, GateName(name))): Path<(O, GateName)>,
) -> JsonResult<GateTokenOut> {
    let mut check = Check::default();
    let gate = check.line("/name", &name, GATE_CHARS_MAX);
    check.done()?;
    let owner = owner.into_owner();
    let done = app.backend.add_scanner(write, owner.clone(), gate.clone()).await?;
    let Scanner { user, doors_close } = done.value;
    let now = app.now();
    let needed = doors_close.map_or(GATE_LINK_TTL, |close| close.plus(UPLOAD_TIME).since(now));
    let ttl = Duration::from_millis(needed.min(GATE_LINK_TTL).0);
    let token = app
        .tokens
        .issue_for_scans(user, ttl, now.0)
        .map_err(|error| bugs::internal(format_args!("cannot sign a token: {error}")))?;
    let owner = match owner {
        GateOwner::Event(event) => ("event", event.to_string()),
        GateOwner::Series(key) => ("series", key),
    };
    let fields = [owner, ("gate", gate.clone()), ("token", token.clone())];
    let page = format!(
        "/gate#{}",
        form_urlencoded::Serializer::new(String::new()).extend_pairs(fields).finish()
    );
    let expires_at = Rfc3339(now.plus(Millis::from_secs(ttl.as_secs())));
    let out =
        GateTokenOut { object: "gate_token", gate, user: Text(user), token, page, expires_at };
    Ok(JsonResponse::written(&done, out).status(StatusCode::CREATED))
}

/// Access to one gate.
#[derive(Serialize, JsonSchema)]
struct GateTokenOut {
    #[schemars(extend("const" = "gate_token"))]
    object: &'static str,
    gate: String,
    user: Text<UserId>,
    token: String,
    /// The path of the scanner page. The token is in the fragment, which browsers do not send to
    /// servers.
    page: String,
    expires_at: Rfc3339,
}

/// Body of `POST /event/{id}/gate` and `POST /series/{key}/gate`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct GateBody {
    /// The gate's name. A closed gate opens again.
    #[schemars(length(max = GATE_CHARS_MAX))]
    name: String,
    /// Accounts that may scan there, besides sellers and higher roles. They replace the gate's
    /// accounts and links. Leaving it out removes those, unless the request changes the sections.
    #[schemars(with = "Option<Vec<Text<UserId>>>", length(max = GATE_USERS_MAX))]
    users: Option<Vec<String>>,
    /// The names of the only sections and standing areas that the gate admits. If it is left out,
    /// the gate keeps its list.
    #[schemars(length(min = 1, max = GATE_SECTIONS_MAX))]
    sections: Option<Vec<String>>,
    /// Removes the gate's list. It then admits all tickets, unless it belongs to an event whose
    /// series has a list for a gate of this name.
    clear_sections: Option<bool>,
}

/// The dates that the gates of a series admit.
#[derive(Serialize, JsonSchema)]
struct SeriesGateOut<'a> {
    #[schemars(extend("const" = "series_gate"))]
    object: &'static str,
    series: String,
    /// The dates that the gates admit now. If there is none, the next date, or else the last.
    current: Vec<Text<EventId>>,
    /// The published events that have a date, in the order in which their doors open.
    dates: &'a [GateDate],
}

/// An open gate, and what it admits.
#[derive(Serialize, JsonSchema)]
struct GateScopeOut<'a> {
    name: &'a str,
    /// The names of sections and areas. Absent if it admits all.
    #[serde(skip_serializing_if = "Option::is_none")]
    sections: Option<&'a [String]>,
}

/// The data for offline scans at a gate. Its age is in the header `Boxoffice-Age-Ms`.
#[derive(Serialize, JsonSchema)]
struct GateOut<'a> {
    #[schemars(extend("const" = "gate"))]
    object: &'static str,
    event: Text<EventId>,
    name: &'a str,
    /// Absent while the event has no date.
    #[serde(skip_serializing_if = "Option::is_none")]
    starts_at: Option<Rfc3339>,
    /// Gates must use these times of the doors. Those in a code may have been corrected since.
    entry: EntryTermsOut,
    time_zone: &'a str,
    ticket_types: Vec<TicketTypeOut<'a>>,
    /// The number of tickets that are valid, or were admitted before they became void.
    issued: u32,
    /// The number of tickets that were admitted.
    admitted: u32,
    keys: Vec<JwkOut>,
    /// `[ticket, first valid epoch]`, with null for a void ticket. Ordered by ticket.
    revoked: Vec<(Text<TicketId>, Option<u32>)>,
    /// Present after a restore. If a ticket's id is older, and a newer door list lacks it, then the
    /// restore has lost it: refuse it.
    #[serde(skip_serializing_if = "Option::is_none")]
    restored_at: Option<Rfc3339>,
    /// Present after a postponement. Scans before this time no longer count.
    #[serde(skip_serializing_if = "Option::is_none")]
    scans_from: Option<Rfc3339>,
    /// The open gates of the event and of its series.
    gates: Vec<GateScopeOut<'a>>,
    /// All sections and areas of the event's plan.
    sections: &'a [GateSection],
    /// Whether codes of another system admit. The door list has their hashes.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    has_old_codes: bool,
    /// The public keys of the clusters from which tickets were imported.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    old_keys: Vec<JwkOut>,
}

impl<'a> GateOut<'a> {
    fn new(gate: &'a GateView, keys: &[TicketKey]) -> Self {
        let open = gate.gates.iter().filter(|gate| gate.is_open());
        let gates =
            open.map(|gate| GateScopeOut { name: &gate.own.name, sections: gate.sections() });
        Self {
            object: "gate",
            event: Text(gate.event.id),
            name: &gate.event.name,
            starts_at: (!gate.event.is_undated).then_some(Rfc3339(gate.event.starts_at)),
            entry: EntryTermsOut::new(&gate.event),
            time_zone: &gate.time_zone,
            ticket_types: gate.event.terms.ticket_types.iter().map(TicketTypeOut::new).collect(),
            issued: gate.issued,
            admitted: gate.admitted,
            keys: key_list(keys),
            gates: gates.collect(),
            sections: &gate.sections,
            has_old_codes: gate.has_old_codes,
            old_keys: key_list(&gate.old_keys),
            restored_at: gate.restored_at.map(Rfc3339),
            scans_from: gate.event.terms.entry.scans_from.map(Rfc3339),
            revoked: gate
                .dead
                .iter()
                .map(|dead: &DeadCode| (Text(dead.ticket), dead.good_from))
                .collect(),
        }
    }
}
