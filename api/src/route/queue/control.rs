//! Queues, for the staff of an event.

use std::collections::BTreeSet;

use axum::extract::State;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::limits::{QUEUE_SESSION_RANGE, QUEUE_SPREAD_MAX, REASON_CHARS_MAX};
use boxoffice_ledger::model::invalid_field::InvalidField;
use boxoffice_ledger::model::merkle::Hash;
use boxoffice_ledger::model::queue::{AdmissionLimit, Identity, QueueAction, QueueTerms, drand};
use boxoffice_ledger::time::{Millis, Timestamp};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::draw::QueueDrawOut;
use crate::auth::pass::Subject;
use crate::backend::{Caller, Context, Freshness, QueueStatus, Term, WriteContext};
use crate::endpoint::extract::{Json, Path};
use crate::endpoint::response::{HttpResult, JsonResponse, JsonResult, NoContent};
use crate::endpoint::{COORDINATOR, EVENTS, Routes};
use crate::http::check::{Check, Variant};
use crate::http::error::Code::{SaleNotOpen, WrongState};
use crate::http::error::HttpProblem;
use crate::http::json::{LINE, Rfc3339, Text};
use crate::route::accounts::users::email_field;
use crate::route::catalog::venues::WarningOut;
use crate::state::App;
use crate::wire::Named;

/// The default length of a session, in seconds.
const SESSION_S: u64 = 600;
/// The default time after the opening within which all pages ask for their turn, in seconds.
const SPREAD_S: u64 = 30;

pub fn routes(routes: &mut Routes) {
    routes
        .post("/event/{id}/queue", COORDINATOR, EVENTS, create)
        .summary("createQueue", "Create a queue")
        .description(
            "From then on, only people who entered from the queue can hold seats. Existing \
             holds stay.",
        )
        .request(json!({
            "closes_at": "2031-04-01T09:50:00+02:00",
            "active_max": 20_000,
            "rate_max": 1_000,
        }))
        .response(201, "The signed terms of the queue. Publish them.")
        .written()
        .location()
        .problems(&[SaleNotOpen, WrongState]);
    let controls = [
        (
            "/event/{id}/queue/pause",
            QueueAction::Pause,
            "pauseQueue",
            "Pause a queue",
            "Nobody enters. People who have entered can hold seats and pay.",
        ),
        (
            "/event/{id}/queue/resume",
            QueueAction::Resume,
            "resumeQueue",
            "Resume a paused queue",
            "",
        ),
        (
            "/event/{id}/queue/drain",
            QueueAction::Drain,
            "drainQueue",
            "Let everyone enter",
            "Cannot be undone.",
        ),
    ];
    for (path, action, id, summary, description) in controls {
        routes
            .post(path, COORDINATOR, EVENTS, move |app, write, event, body| {
                control(app, write, event, body, action)
            })
            .summary(id, summary)
            .description(description)
            .request(json!({"reason": "The doors open in five minutes."}))
            .response(204, "Done.")
            .written()
            .problems(&[WrongState]);
    }
    routes
        .post("/event/{id}/queue/bypass", COORDINATOR, EVENTS, bypass)
        .summary("bypassQueue", "Let a person bypass the queue")
        .description(
            "For people who cannot wait or be quick. They have three times the usual session, and \
             get the code for their pass by e-mail.",
        )
        .request(json!({"email": "ada@example.com", "reason": "Needs an assistant."}))
        .response(204, "The person can join and enter at once.")
        .written()
        .problems(&[WrongState]);
    routes
        .post("/event/{id}/queue/beacon", COORDINATOR, EVENTS, beacon)
        .summary("enterQueueBeacon", "Enter the signature of the beacon's round")
        .description(
            "Performs the draw. The nodes fetch the signature themselves, so this is only needed \
             if `beacon_late` says so. Send the `signature` that is published at the draw's \
             `beacon_url`. Any other one is refused.",
        )
        .request(json!({
            "signature": "b44679b9a59af2ec876b1a6b1ad52ea9b1615fc3982b19576350f93447cb1125e342b73a8\
                          dd2bacbe47e4b6b63ed5e39",
        }))
        .response(204, "The draw is done.")
        .written()
        .problems(&[WrongState]);
    routes
        .get("/event/{id}/queue/status", COORDINATOR, EVENTS, status)
        .summary("getQueueStatus", "Retrieve a queue as staff see it")
        .response(200, "Numbers of people, what limits the admission, and the key for partners.")
        .read();
}

/// The routes that correct a queue.
pub fn limit_routes(routes: &mut Routes) {
    routes
        .delete("/event/{id}/queue", COORDINATOR, EVENTS, remove)
        .summary("removeQueue", "Remove a queue")
        .description(
            "If nobody has joined, the queue is deleted, and the event can get another one. \
             Otherwise, drain it first. Its state then becomes `removed`, its draw stays public, \
             and the event cannot get another queue.",
        )
        .response(204, "Everyone can hold seats without a pass.")
        .written()
        .problems(&[WrongState]);
    routes
        .patch("/event/{id}/queue", COORDINATOR, EVENTS, change)
        .summary("changeQueue", "Change how fast a queue admits, or postpone its close")
        .description(
            "The limits can change at any time, and nobody's position changes. `closes_at` is \
             final once the list is closed.",
        )
        .request(json!({
            "active_max": 5_000,
            "rate_max": 200,
            "reason": "The cluster has room for more.",
        }))
        .response(204, "The queue has these terms.")
        .written()
        .problems(&[WrongState]);
}

/// Body of `PATCH /event/{id}/queue`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct QueueChangeBody {
    /// A later end of early joining.
    #[schemars(with = "Option<Rfc3339>")]
    closes_at: Option<String>,
    /// How many people may choose seats or hold them at a time.
    #[schemars(range(min = 1))]
    active_max: Option<u32>,
    /// The most people whose turn comes within one second.
    #[schemars(range(min = 1))]
    rate_max: Option<u32>,
    /// The reason, for the audit trail.
    #[schemars(length(max = REASON_CHARS_MAX))]
    reason: Option<String>,
}

async fn change(
    State(app): State<App>,
    write: WriteContext,
    Path(event): Path<EventId>,
    Json(QueueChangeBody { closes_at, active_max, rate_max, reason }): Json<QueueChangeBody>,
) -> HttpResult<NoContent> {
    let mut check = Check::default();
    if active_max.is_none() && rate_max.is_none() && closes_at.is_none() {
        check.add_problem(
            "/active_max",
            "missing",
            "one of active_max, rate_max and closes_at is required",
        );
    }

    let closes_at = closes_at.map(|text| check.timestamp("/closes_at", &text));
    let reason =
        check.optional_line("/reason", reason.as_deref().unwrap_or_default(), REASON_CHARS_MAX);
    check.done()?;
    Ok(NoContent::written(
        &app.backend
            .control_queue(
                write,
                event,
                QueueAction::Change { active_max, rate_max, closes_at },
                reason,
            )
            .await?,
    ))
}

async fn remove(
    State(app): State<App>,
    write: WriteContext,
    Path(event): Path<EventId>,
) -> HttpResult<NoContent> {
    Ok(NoContent::written(
        &app.backend.control_queue(write, event, QueueAction::Remove, String::new()).await?,
    ))
}

async fn create(
    State(app): State<App>,
    write: WriteContext,
    Path(event): Path<EventId>,
    Json(body): Json<QueueBody>,
) -> JsonResult<CreatedQueueOut<'static>> {
    let done = app.backend.create_queue(write, event, terms(&body, app.now())?).await?;
    let terms = QueueDrawOut::new(event, &done.value, done.revision.incarnation).signed(&app)?;
    // The queue exists, so a failed read costs only the warnings.
    let cx = Context { freshness: Freshness::AtLeast(done.revision), ..write.cx };
    let found = app.backend.differences(cx, write.caller, event).await;
    let of_queue =
        found.iter().flat_map(|read| &read.value).filter(|one| one.field.0 == Term::Queue);
    let warnings = of_queue.map(|one| WarningOut::new(&one.warning())).collect();
    Ok(JsonResponse::written(&done, CreatedQueueOut { terms, warnings })
        .created(format_args!("/event/{event}/queue")))
}

/// The terms of a new queue, with warnings about bundles whose buyers skip it.
#[derive(Serialize, JsonSchema)]
struct CreatedQueueOut<'a> {
    #[serde(flatten)]
    terms: QueueDrawOut<'a>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    warnings: Vec<WarningOut>,
}

fn terms(body: &QueueBody, now: Timestamp) -> HttpResult<QueueTerms> {
    let mut check = Check::default();
    let closes_at = check.timestamp("/closes_at", &body.closes_at);
    let opened_before =
        body.opened_before.as_ref().map(|text| check.timestamp("/opened_before", text));
    if opened_before.is_some_and(|before| before > now) {
        check.add_problem(
            "/opened_before",
            "in_the_future",
            "must not be in the future: anyone who reads the terms could still open accounts",
        );
    }
    if body.beacon.is_some() && closes_at <= now && !check.has_problem("/closes_at") {
        check.add_problem(
            "/beacon",
            "conflict",
            "has no effect, because closes_at has passed and there is no draw",
        );
    }

    let mut identities = BTreeSet::new();
    for (at, name) in body.identities.iter().flatten().enumerate() {
        identities.extend(check.variant(&format!("/identities/{at}"), Some(*name)));
    }
    match &body.identities {
        None => identities.extend([Identity::Account, Identity::Mail]),
        Some(names) if names.is_empty() => {
            check.add_problem("/identities", "empty", "must contain at least one")
        }
        Some(_) => {}
    }
    check.range("/active_max", body.active_max.into(), 1, u32::MAX.into());
    check.range("/rate_max", body.rate_max.into(), 1, u32::MAX.into());
    let session_s = body.session_s.unwrap_or(SESSION_S);
    let spread_s = body.spread_s.unwrap_or(SPREAD_S);
    let (shortest, longest) = QUEUE_SESSION_RANGE.into_inner();
    check.range("/session_s", session_s, shortest.0 / 1000, longest.0 / 1000);
    check.range("/spread_s", spread_s, 0, QUEUE_SPREAD_MAX.0 / 1000);
    let beacon = body.beacon.clone();
    if beacon.as_ref().is_some_and(|name| name != drand::NAME) {
        check.add_problem(
            "/beacon",
            "invalid",
            "must be \"drand quicknet\", the only beacon whose values everyone can check",
        );
    }
    check.done()?;
    let session = Millis::from_secs(session_s);
    let spread = Millis::from_secs(spread_s);
    let active_max = body.active_max;
    let rate_max = body.rate_max;
    let identities = identities.into_iter().collect();
    let terms = QueueTerms {
        closes_at,
        identities,
        opened_before,
        active_max,
        rate_max,
        session,
        spread,
        beacon,
    };
    terms.invalid_field().map_or(Ok(terms), |InvalidField { pointer, detail }| {
        Err(HttpProblem::field(pointer, "conflict", detail))
    })
}

async fn control(
    State(app): State<App>,
    write: WriteContext,
    Path(event): Path<EventId>,
    Json(body): Json<QueueReasonBody>,
    action: QueueAction,
) -> HttpResult<NoContent> {
    let mut check = Check::default();
    let reason = check.line("/reason", &body.reason, REASON_CHARS_MAX);
    check.done()?;
    Ok(NoContent::written(&app.backend.control_queue(write, event, action, reason).await?))
}

async fn bypass(
    State(app): State<App>,
    write: WriteContext,
    Path(event): Path<EventId>,
    Json(body): Json<BypassBody>,
) -> HttpResult<NoContent> {
    let mut check = Check::default();
    let email = email_field(&mut check, &body.email);
    let reason = check.line("/reason", &body.reason, REASON_CHARS_MAX);
    check.done()?;
    let action = QueueAction::Bypass(app.passes.person(event, Subject::Email(&email)));
    let done = app.backend.control_queue(write, event, action, reason).await?;
    let code = app.passes.code(event, &email);
    app.backend.mail_queue_code(event, email, code, None, None)?;
    Ok(NoContent::written(&done))
}

async fn beacon(
    State(app): State<App>,
    cx: Context,
    caller: Caller,
    Path(event): Path<EventId>,
    Json(body): Json<BeaconBody>,
) -> HttpResult<NoContent> {
    let mut check = Check::default();
    let signature = body.signature.parse().unwrap_or_else(|_| {
        check.add_problem(
            "/signature",
            "invalid",
            "must be the signature of the round: 96 hexadecimal digits, in lower case",
        );
        drand::Signature([0; 48])
    });
    check.done()?;
    Ok(NoContent::written(&app.backend.draw_with_beacon(cx, caller, event, signature).await?))
}

async fn status(
    State(app): State<App>,
    cx: Context,
    caller: Caller,
    Path(event): Path<EventId>,
) -> JsonResult<QueueStatusOut> {
    let found = app.backend.queue_status(cx, caller, event).await?;
    Ok(JsonResponse::read(
        &found,
        QueueStatusOut::new(event, &found.value, app.passes.partner_key(event)),
    ))
}

/// Body of `POST /event/{id}/queue`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct QueueBody {
    /// When early joining ends. Later joiners follow the draw.
    #[schemars(with = "Rfc3339")]
    closes_at: String,
    /// The accepted proofs of identity. The default is `account` and `mail`.
    #[schemars(length(min = 1))]
    identities: Option<Vec<Variant<Identity>>>,
    /// Accounts that were opened or changed their e-mail address later cannot join. It needs
    /// `identities` without `mail` and `work`.
    #[schemars(with = "Option<Rfc3339>")]
    opened_before: Option<String>,
    /// How many people may choose or hold seats at a time.
    #[schemars(range(min = 1))]
    active_max: u32,
    /// The most people whose turn comes within one second.
    #[schemars(range(min = 1))]
    rate_max: u32,
    /// How long a person can hold seats after entering. The default is 10 minutes.
    #[schemars(
        range(min = QUEUE_SESSION_RANGE.start().0 / 1000, max = QUEUE_SESSION_RANGE.end().0 / 1000)
    )]
    session_s: Option<u64>,
    /// The time after the opening within which all pages ask for their turn once. The default is 30
    /// seconds.
    #[schemars(range(max = QUEUE_SPREAD_MAX.0 / 1000))]
    spread_s: Option<u64>,
    /// The public random value that goes into the draw. The only one is `drand quicknet`.
    #[schemars(extend("pattern" = "^drand quicknet$"))]
    beacon: Option<String>,
}

/// Body of the requests that pause, resume or drain a queue.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct QueueReasonBody {
    #[schemars(length(max = REASON_CHARS_MAX), pattern(LINE))]
    reason: String,
}

/// Body of `POST /event/{id}/queue/bypass`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct BypassBody {
    #[schemars(email, length(max = 254))]
    email: String,
    #[schemars(length(max = REASON_CHARS_MAX), pattern(LINE))]
    reason: String,
}

/// Body of `POST /event/{id}/queue/beacon`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct BeaconBody {
    /// The `signature` of the round, as drand publishes it.
    #[schemars(with = "Text<drand::Signature>")]
    signature: String,
}

/// A queue as staff see it.
#[derive(Serialize, JsonSchema)]
struct QueueStatusOut {
    #[schemars(extend("const" = "queue_status"))]
    object: &'static str,
    event: Text<EventId>,
    /// How often people entered.
    entered: u32,
    /// People who hold seats.
    holding: u32,
    /// People who may bypass the queue, and have not entered yet.
    bypasses: usize,
    /// How often the places of a person were voided.
    voided: u32,
    /// What keeps the queue from admitting people faster. Absent while it admits nobody yet or
    /// nobody waits, and while its rate rises to a new `rate_max`.
    #[serde(skip_serializing_if = "Option::is_none")]
    limited_by: Option<Named<AdmissionLimit>>,
    /// What staff can do about `limited_by`, in English. The wording can change.
    #[serde(skip_serializing_if = "Option::is_none")]
    advice: Option<&'static str>,
    /// The key with which a partner signs names. Keep it secret.
    partner_key: Text<Hash>,
}

impl QueueStatusOut {
    fn new(event: EventId, status: &QueueStatus, partner_key: Hash) -> Self {
        let QueueStatus { entered, holding, bypasses, voided, limited_by } = *status;
        Self {
            object: "queue_status",
            event: Text(event),
            entered,
            holding,
            bypasses,
            voided,
            limited_by: limited_by.map(Named),
            advice: limited_by.map(advice),
            partner_key: Text(partner_key),
        }
    }
}

fn advice(limit: AdmissionLimit) -> &'static str {
    match limit {
        AdmissionLimit::Pause => "The queue or the sale is paused. Resume it to let people enter.",
        AdmissionLimit::FreeSeats => {
            "There are no free seats for more people. Wait for holds to end, or release more seats."
        }
        AdmissionLimit::Overload => {
            "The cluster is overloaded. Do not raise the limits. If it lasts, run boxoffice doctor."
        }
        AdmissionLimit::PaymentProvider => {
            "The payment provider cannot keep up. If it lasts, check its status and its rate limit."
        }
        AdmissionLimit::ActiveMax => {
            "As many people are inside as you allow. Raise active_max to let in more."
        }
        AdmissionLimit::RateMax => "People enter at the set rate. Raise rate_max to let in more.",
    }
}
