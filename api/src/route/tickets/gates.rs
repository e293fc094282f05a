//! The gates of an event: who may scan there, and the data for offline scans.

use std::time::Duration;

use axum::extract::State;
use axum::http::StatusCode;
use boxoffice_ledger::ids::{EventId, TicketId, UserId};
use boxoffice_ledger::model::tickets::{GATE_CHARS_MAX, GATE_USERS_MAX};
use boxoffice_ledger::seats::DeadCode;
use boxoffice_ledger::time::Millis;
use futures::future::BoxFuture;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::my_tickets::{JwkOut, key_list};
use crate::auth::TTL_MAX;
use crate::backend::{Caller, Context, GateInput, GateView, TicketKey, WriteContext};
use crate::bugs;
use crate::endpoint::extract::{Json, Path, PathParam};
use crate::endpoint::response::{HttpResult, JsonResponse, JsonResult, NoContent};
use crate::endpoint::step_up::{Inspected, StepUp};
use crate::endpoint::{COORDINATOR, EVENTS, GATE, Routes, SCAN};
use crate::http::check::Check;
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
        .etag();
    routes
        .post("/event/{id}/gate", COORDINATOR, EVENTS, set)
        .step_up(StepUp::Unless(adds_nobody))
        .summary("setGate", "Create or update a gate")
        .description(
            "Accounts with the role `gate` can scan only at the gates that list them. Sellers and \
             higher roles can scan at any gate, also without creating it.",
        )
        .request(json!({"name": "North 2", "users": ["usr_01jz3p7kq8v2c4m6n8r0t2w4y6"]}))
        .response(204, "The gate is saved.")
        .header("Boxoffice-Revision", true)
        .problems(&[WrongState]);
    routes
        .post("/event/{id}/gate/{name}/token", COORDINATOR, EVENTS, create_token)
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
        .delete("/event/{id}/gate/{name}", COORDINATOR, EVENTS, close)
        .summary("closeGate", "Close a gate")
        .response(204, "The gate is closed. Its earlier scans are kept.")
        .header("Boxoffice-Revision", true)
        .problems(&[WrongState]);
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

async fn set(
    State(app): State<App>,
    write: WriteContext,
    Path(event): Path<EventId>,
    Json(body): Json<GateBody>,
) -> HttpResult<NoContent> {
    let mut check = Check::default();
    let users = body.users.unwrap_or_default();
    if users.len() > GATE_USERS_MAX {
        check.add_problem(
            "/users",
            "too_many",
            format!("must contain at most {GATE_USERS_MAX} accounts"),
        );
    }

    let ids = users.iter().take(GATE_USERS_MAX).enumerate();
    let users =
        ids.filter_map(|(at, text)| check.id::<UserId>(&format!("/users/{at}"), text)).collect();
    let gate = GateInput {
        name: check.line("/name", &body.name, GATE_CHARS_MAX),
        users,
        is_closed: false,
    };
    check.done()?;
    Ok(NoContent::written(&app.backend.set_gate(write, event, gate).await?))
}

fn adds_nobody(request: Inspected<'_>) -> BoxFuture<'_, HttpResult<bool>> {
    Box::pin(async move {
        let Inspected { app, cx, caller, id, body } = request;
        let GateBody { name, users } = json::parse(body)?;
        let Ok(event) = id.parse::<EventId>() else { return Ok(false) };
        let name = Check::default().line("/name", &name, GATE_CHARS_MAX);
        let gates = app.backend.scan_report(cx, caller, event, 0, 0).await?.value.gates;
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

async fn close(
    State(app): State<App>,
    write: WriteContext,
    Path((event, name)): Path<(EventId, GateName)>,
) -> HttpResult<NoContent> {
    let gate = GateInput { name: name.0, users: Vec::new(), is_closed: true };
    Ok(NoContent::written(&app.backend.set_gate(write, event, gate).await?))
}

async fn create_token(
    State(app): State<App>,
    write: WriteContext,
    Path((event, GateName(name))): Path<(EventId, GateName)>,
) -> JsonResult<GateTokenOut> {
    let mut check = Check::default();
    let gate = check.line("/name", &name, GATE_CHARS_MAX);
    check.done()?;
    let done = app.backend.add_scanner(write, event, gate.clone()).await?;
    let (user, doors_close) = done.value;
    let now = app.now();
    let ttl = Duration::from_millis(doors_close.plus(UPLOAD_TIME).since(now).0).min(TTL_MAX);
    let token = app
        .tokens
        .issue_for_scans(user, ttl, now.0)
        .map_err(|error| bugs::internal(format_args!("cannot sign a token: {error}")))?;
    let fields = [("event", event.to_string()), ("gate", gate.clone()), ("token", token.clone())];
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

/// Body of `POST /event/{id}/gate`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct GateBody {
    /// The gate's name. If the gate exists, its accounts are replaced.
    #[schemars(length(max = GATE_CHARS_MAX))]
    name: String,
    /// Accounts that may scan there, besides sellers and higher roles.
    #[schemars(with = "Option<Vec<Text<UserId>>>", length(max = GATE_USERS_MAX))]
    users: Option<Vec<String>>,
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
}

impl<'a> GateOut<'a> {
    fn new(gate: &'a GateView, keys: &[TicketKey]) -> Self {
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
