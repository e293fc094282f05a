//! The gates of an event: who may scan there, and the data for offline scans.

use axum::extract::State;
use boxoffice_ledger::ids::{EventId, TicketId, UserId};
use boxoffice_ledger::seats::DeadCode;
use boxoffice_ledger::tickets::{GATE_CHARS_MAX, GATE_USERS_MAX};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::event::EntryOut;
use super::ticket::{JwkOut, key_list};
use crate::backend::{Caller, Context, GateInput, GateView, TicketKey, WriteContext};
use crate::check::Check;
use crate::endpoint::{COORDINATOR, EVENTS, GATE, Routes, SCAN};
use crate::error::Code::WrongState;
use crate::extract::{Json, Path, PathParam};
use crate::headers;
use crate::json::Text;
use crate::response::{HttpResult, JsonResponse, JsonResult, NoContent};
use crate::state::App;

pub fn routes(routes: &mut Routes) {
    routes
        .get("/event/{id}/gate", GATE, SCAN, show)
        .summary("getGate", "Retrieve the data for offline scans")
        .response(200, "Public keys, entry rules and revoked codes.")
        .read()
        .etag();
    routes
        .post("/event/{id}/gate", COORDINATOR, EVENTS, set)
        .summary("setGate", "Create or update a gate")
        .description(
            "Accounts with the role `gate` can scan only at the gates that list them. The event's coordinator can scan at any gate, also \
             without creating it.",
        )
        .request(json!({"name": "North 2", "users": ["usr_01jz3p7kq8v2c4m6n8r0t2w4y6"]}))
        .response(204, "The gate is saved.")
        .header("Boxoffice-Revision", true)
        .problems(&[WrongState]);
    routes
        .delete("/event/{id}/gate/{name}", COORDINATOR, EVENTS, close)
        .summary("closeGate", "Close a gate")
        .response(204, "The gate is closed. Its earlier scans are kept.")
        .header("Boxoffice-Revision", true)
        .problems(&[WrongState]);
}

async fn show(State(app): State<App>, cx: Context, caller: Caller, Path(event): Path<EventId>) -> JsonResult<GateOut<'static>> {
    let found = app.backend.gate(cx, caller, event).await?;
    let out = GateOut::new(&found.value, &app.backend.ticket_keys());
    let version = headers::content_version(&serde_json::to_vec(&out).unwrap_or_default());
    Ok(JsonResponse::read(&found, out).etag(version))
}

async fn set(State(app): State<App>, write: WriteContext, Path(event): Path<EventId>, Json(body): Json<GateBody>) -> HttpResult<NoContent> {
    let mut check = Check::default();
    let users = body.users.unwrap_or_default();
    if users.len() > GATE_USERS_MAX {
        check.add_problem("/users", "too_many", format!("must contain at most {GATE_USERS_MAX} accounts"));
    }
    let ids = users.iter().take(GATE_USERS_MAX).enumerate();
    let users = ids.filter_map(|(at, text)| check.id::<UserId>(&format!("/users/{at}"), text)).collect();
    let gate = GateInput { name: check.line("/name", &body.name, GATE_CHARS_MAX), users, is_closed: false };
    check.done()?;
    Ok(NoContent::written(&app.backend.set_gate(write, event, gate).await?))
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

async fn close(State(app): State<App>, write: WriteContext, Path((event, name)): Path<(EventId, GateName)>) -> HttpResult<NoContent> {
    let gate = GateInput { name: name.0, users: Vec::new(), is_closed: true };
    Ok(NoContent::written(&app.backend.set_gate(write, event, gate).await?))
}

/// Body of `POST /event/{id}/gate`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct GateBody {
    /// The gate's name. If the gate exists, its accounts are replaced.
    #[schemars(length(max = GATE_CHARS_MAX))]
    name: String,
    /// Accounts that may scan there, besides the event's coordinator.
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
    entry: EntryOut,
    keys: Vec<JwkOut>,
    /// `[ticket, first valid epoch]`, with null for a void ticket. Ordered by ticket.
    revoked: Vec<(Text<TicketId>, Option<u32>)>,
}

impl<'a> GateOut<'a> {
    fn new(gate: &'a GateView, keys: &[TicketKey]) -> Self {
        Self {
            object: "gate",
            event: Text(gate.event.id),
            name: &gate.event.name,
            entry: EntryOut::new(&gate.event.terms.entry, gate.event.starts_at),
            keys: key_list(keys),
            revoked: gate.dead.iter().map(|dead: &DeadCode| (Text(dead.ticket), dead.good_from)).collect(),
        }
    }
}
