//! Customers' webhooks, which deliver changes to their programs. `payments/pay.rs` has the one that
//! the payment provider calls.

use axum::extract::State;
use boxoffice_ledger::ids::{EventId, WebhookId};
use boxoffice_ledger::model::change::ChangeId;
use boxoffice_ledger::model::webhooks::{TYPES_MAX, URL_BYTES_MAX};
use futures::future::BoxFuture;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::backend::{
    Caller, Context, DeliveryView, Replay, Replayed, WebhookInput, WebhookPatch, WebhookView,
    WriteContext,
};
use crate::changes::KINDS;
use crate::endpoint::extract::{Json, Linearizable, Path};
use crate::endpoint::response::{HttpResult, JsonResponse, JsonResult, NoContent};
use crate::endpoint::step_up::{Inspected, StepUp};
use crate::endpoint::{COORDINATOR, EVENTS, Routes};
use crate::http::check::Check;
use crate::http::error::Code::{ChangesGone, NotFound, VersionMismatch, WrongState};
use crate::http::error::HttpProblem;
use crate::http::json::{self, ListOut, Rfc3339, Text};
use crate::state::App;

/// Selects every type of change, also those of later versions.
const ALL_TYPES: &str = "*";

pub fn routes(routes: &mut Routes) {
    routes
        .post("/webhook", COORDINATOR, EVENTS, create)
        .step_up(StepUp::Always)
        .summary("createWebhook", "Create a webhook")
        .description(
            "Sends future changes to a URL, signed as specified by Standard Webhooks. Delivery is \
             at least once, and in order for each event. Failed deliveries are retried for three \
             days. The secret is returned only in this response.",
        )
        .request(json!({"url": "https://shop.example/changes", "types": ["order.confirmed"]}))
        .response(201, "The webhook, with its secret.")
        .written()
        .location()
        .problems(&[NotFound, WrongState]);
    routes
        .get("/webhook", COORDINATOR, EVENTS, list)
        .summary("listWebhooks", "List webhooks")
        .response(200, "The webhooks.")
        .read();
    routes
        .get("/webhook/{id}", COORDINATOR, EVENTS, show)
        .summary("getWebhook", "Retrieve a webhook")
        .response(200, "The webhook.")
        .read();
    routes
        .patch("/webhook/{id}", COORDINATOR, EVENTS, change)
        .step_up(StepUp::Unless(only_pauses))
        .summary("changeWebhook", "Update a webhook")
        .description(
            "`active: true` also resumes a webhook after a 410, a `Retry-After` or three days \
             of failures.",
        )
        .request(json!({"active": false}))
        .response(200, "The webhook.")
        .written()
        .problems(&[VersionMismatch]);
    routes
        .delete("/webhook/{id}", COORDINATOR, EVENTS, delete)
        .summary("deleteWebhook", "Delete a webhook")
        .response(204, "The webhook is deleted.")
        .header("Boxoffice-Revision", true);
    routes
        .post("/webhook/{id}/rotate", COORDINATOR, EVENTS, rotate)
        .step_up(StepUp::Always)
        .summary("rotateWebhook", "Rotate the secret of a webhook")
        .description(
            "For one day, messages are also signed with the previous secret. The new secret is \
             returned only in this response.",
        )
        .response(200, "The webhook, with its secret.")
        .written();
    delivery_routes(routes);
}

fn delivery_routes(routes: &mut Routes) {
    routes
        .post("/webhook/{id}/test", COORDINATOR, EVENTS, test)
        .summary("testWebhook", "Send a test message")
        .response(200, "The result.");
    routes
        .post("/webhook/{id}/replay", COORDINATOR, EVENTS, replay)
        .summary("replayWebhook", "Resend changes")
        .description(
            "`after` resends all changes of a group after this one. `change` resends one change \
             immediately.",
        )
        .request(json!({"after": "chg_3_81263_0"}))
        .response(200, "The result.")
        .problems(&[ChangesGone]);
    routes
        .get("/webhook/{id}/delivery", COORDINATOR, EVENTS, deliveries)
        .summary("listDeliveries", "List the deliveries of a webhook")
        .response(200, "The latest deliveries, newest first.")
        .read();
}

async fn create(
    State(app): State<App>,
    write: WriteContext,
    Json(body): Json<WebhookBody>,
) -> JsonResult<WebhookOut<'static>> {
    let mut check = Check::default();
    let url = url(&mut check, &body.url);
    let types = types(&mut check, body.types.unwrap_or_default());
    let event = body.event.as_deref().and_then(|text| {
        let event = text.parse::<EventId>().ok();
        if event.is_none() {
            check.add_problem("/event", "invalid", "must be the id of an event");
        }
        event
    });
    check.done()?;
    let new = WebhookInput { url, types, event };
    let done = app.backend.create_webhook(write, new).await?;
    Ok(JsonResponse::written(&done, WebhookOut::new(&done.value))
        .created(format_args!("/webhook/{}", done.value.webhook.id)))
}

fn url(check: &mut Check, text: &str) -> String {
    check.line("/url", text, URL_BYTES_MAX)
}

fn type_schema() -> serde_json::Value {
    let names = [&KINDS[..], &[ALL_TYPES]].concat();
    json!({"type": "string", "enum": names})
}

/// The ledger stores all types as an empty list.
fn types(check: &mut Check, names: Vec<String>) -> Vec<String> {
    if names == [ALL_TYPES] {
        return Vec::new();
    }
    if names.len() > TYPES_MAX {
        check.add_problem(
            "/types",
            "out_of_range",
            format!("must contain at most {TYPES_MAX} types, or only {ALL_TYPES} for all"),
        );
    }
    for (place, name) in names.iter().enumerate() {
        if !KINDS.contains(&name.as_str()) {
            check.add_problem(
                format!("/types/{place}"),
                "invalid",
                "must be a change type such as order.confirmed",
            );
        }
    }
    names
}

async fn list(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    caller: Caller,
) -> JsonResult<ListOut<WebhookOut<'static>>> {
    let found = app.backend.webhooks(cx, caller).await?;
    Ok(JsonResponse::list(&found, WebhookOut::new))
}

async fn show(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    caller: Caller,
    Path(id): Path<WebhookId>,
) -> JsonResult<WebhookOut<'static>> {
    let found = app.backend.webhook(cx, caller, id).await?;
    Ok(JsonResponse::read(&found, WebhookOut::new(&found.value)))
}

async fn change(
    State(app): State<App>,
    write: WriteContext,
    Path(id): Path<WebhookId>,
    Json(body): Json<WebhookPatchBody>,
) -> JsonResult<WebhookOut<'static>> {
    let mut check = Check::default();
    let url = body.url.as_deref().map(|text| url(&mut check, text));
    let types = body.types.map(|names| types(&mut check, names));
    check.done()?;
    let patch = WebhookPatch { url, types, active: body.active };
    let done = app.backend.change_webhook(write, id, patch).await?;
    Ok(JsonResponse::written(&done, WebhookOut::new(&done.value)))
}

async fn delete(
    State(app): State<App>,
    write: WriteContext,
    Path(id): Path<WebhookId>,
) -> HttpResult<NoContent> {
    Ok(NoContent::written(&app.backend.delete_webhook(write, id).await?))
}

async fn rotate(
    State(app): State<App>,
    write: WriteContext,
    Path(id): Path<WebhookId>,
) -> JsonResult<WebhookOut<'static>> {
    let done = app.backend.rotate_webhook(write, id).await?;
    Ok(JsonResponse::written(&done, WebhookOut::new(&done.value)))
}

async fn test(
    State(app): State<App>,
    cx: Context,
    caller: Caller,
    Path(id): Path<WebhookId>,
) -> JsonResult<Replayed> {
    Ok(JsonResponse::new(app.backend.test_webhook(cx, caller, id).await?))
}

async fn replay(
    State(app): State<App>,
    write: WriteContext,
    Path(id): Path<WebhookId>,
    Json(body): Json<ReplayBody>,
) -> JsonResult<Replayed> {
    let place = |pointer: &'static str, text: &str| {
        ChangeId::parse(text)
            .ok_or_else(|| HttpProblem::field(pointer, "invalid", "must be the id of a change"))
    };
    let replay = match (&body.after, &body.change) {
        (Some(after), None) => Replay::After(place("/after", after)?),
        (None, Some(change)) => Replay::One(place("/change", change)?),
        _ => {
            return Err(HttpProblem::field(
                "/after",
                "invalid",
                "either after or change is required, but not both",
            ));
        }
    };
    let done = app.backend.replay_webhook(write, id, replay).await?;
    Ok(JsonResponse::new(done))
}

async fn deliveries(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    caller: Caller,
    Path(id): Path<WebhookId>,
) -> JsonResult<ListOut<DeliveryOut<'static>>> {
    let found = app.backend.deliveries(cx, caller, id).await?;
    Ok(JsonResponse::list(&found, DeliveryOut::new))
}

/// Body of `POST /webhook`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct WebhookBody {
    #[schemars(url, length(min = 1, max = URL_BYTES_MAX))]
    url: String,
    /// The types of changes to send, or `["*"]` for all, as in a new webhook without this field.
    #[schemars(length(min = 1, max = TYPES_MAX), extend("items" = type_schema()))]
    types: Option<Vec<String>>,
    #[schemars(with = "Option<Text<EventId>>")]
    event: Option<String>,
}

fn only_pauses(request: Inspected<'_>) -> BoxFuture<'_, HttpResult<bool>> {
    Box::pin(async move {
        let body = json::parse::<WebhookPatchBody>(request.body)?;
        Ok(matches!(body, WebhookPatchBody { url: None, types: None, active: Some(false) }))
    })
}

/// Body of `PATCH /webhook/{id}`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct WebhookPatchBody {
    #[schemars(url, length(min = 1, max = URL_BYTES_MAX))]
    url: Option<String>,
    /// The types of changes to send, or `["*"]` for all, as in a new webhook without this field.
    #[schemars(length(min = 1, max = TYPES_MAX), extend("items" = type_schema()))]
    types: Option<Vec<String>>,
    active: Option<bool>,
}

/// Body of `POST /webhook/{id}/replay`. Exactly one of the two fields is set.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct ReplayBody {
    #[schemars(with = "Option<Text<ChangeId>>")]
    after: Option<String>,
    #[schemars(with = "Option<Text<ChangeId>>")]
    change: Option<String>,
}

/// A webhook as its owner sees it.
#[derive(Serialize, JsonSchema)]
struct WebhookOut<'a> {
    #[schemars(extend("const" = "webhook"))]
    object: &'static str,
    id: Text<WebhookId>,
    url: &'a str,
    types: Vec<String>,
    event: Option<Text<EventId>>,
    active: bool,
    created_at: Rfc3339,
    /// Since when deliveries have been failing.
    #[serde(skip_serializing_if = "Option::is_none")]
    failing_since: Option<Rfc3339>,
    /// The age of the oldest change that has not arrived yet, in seconds; 0 if all have.
    lag_s: u64,
    /// When the webhook was disabled, after a 410 or three days of failures.
    #[serde(skip_serializing_if = "Option::is_none")]
    disabled_at: Option<Rfc3339>,
    /// Until when messages are also signed with the previous secret.
    #[serde(skip_serializing_if = "Option::is_none")]
    old_secret_until: Option<Rfc3339>,
    /// The secret for signatures. It is returned only once, when it is created or changed.
    #[serde(skip_serializing_if = "Option::is_none")]
    secret: Option<&'a str>,
}

impl<'a> WebhookOut<'a> {
    fn new(view: &'a WebhookView) -> Self {
        let hook = &view.webhook;
        Self {
            object: "webhook",
            id: Text(hook.id),
            url: &hook.url,
            types: if hook.types.is_empty() { vec![ALL_TYPES.into()] } else { hook.types.clone() },
            event: hook.event.map(Text),
            active: hook.active,
            created_at: Rfc3339(hook.created_at),
            failing_since: view.failing_since.map(Rfc3339),
            lag_s: view.lag_s,
            disabled_at: hook.disabled_at.map(Rfc3339),
            old_secret_until: (hook.old_secret_until.0 > 0)
                .then_some(Rfc3339(hook.old_secret_until)),
            secret: view.secret.as_deref(),
        }
    }
}

/// A delivery that was made or is being retried.
#[derive(Serialize, JsonSchema)]
struct DeliveryOut<'a> {
    #[schemars(extend("const" = "delivery"))]
    object: &'static str,
    message: &'a str,
    #[serde(rename = "type")]
    kind: &'a str,
    delivered: bool,
    attempts: u32,
    last_attempt_at: Rfc3339,
    /// HTTP status of the last response, if there was one.
    #[serde(skip_serializing_if = "Option::is_none")]
    status: Option<u16>,
    #[serde(skip_serializing_if = "Option::is_none")]
    error: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    next_attempt_at: Option<Rfc3339>,
}

impl<'a> DeliveryOut<'a> {
    fn new(view: &'a DeliveryView) -> Self {
        let sent = &view.delivery;
        Self {
            object: "delivery",
            message: &sent.message,
            kind: &sent.kind,
            delivered: sent.error.is_empty(),
            attempts: sent.attempts,
            last_attempt_at: Rfc3339(sent.at),
            status: Some(sent.status).filter(|status| *status > 0),
            error: Some(sent.error.as_str()).filter(|error| !error.is_empty()),
            next_attempt_at: view.next_try.map(Rfc3339),
        }
    }
}
