//! API keys. A key is shown once, stored as a hash and limited to its scopes. A node refuses a
//! revoked key as soon as it has applied the revocation.

use axum::extract::State;
use boxoffice_ledger::accounts::KEY_NAME_CHARS_MAX;
use boxoffice_ledger::command::{Scope, Scopes};
use boxoffice_ledger::ids::KeyId;
use boxoffice_ledger::time::Timestamp;
use schemars::JsonSchema;
use serde::Deserialize;
use serde_json::json;

use crate::backend::{Caller, Context, KeyView, NewKey, WriteContext};
use crate::endpoint::extract::{Json, Linearizable, Path};
use crate::endpoint::response::{HttpResult, JsonResponse, JsonResult, NoContent};
use crate::endpoint::step_up::StepUp;
use crate::endpoint::{Charge, NO_SCOPE, Routes, USER};
use crate::http::check::{Check, Variant};
use crate::http::error::Code::{NotFound, WrongState};
use crate::http::json::{LINE, ListOut};
use crate::state::App;

pub fn routes(routes: &mut Routes) {
    routes
        .post("/key", USER, NO_SCOPE, create)
        .charges(&[Charge::Record, Charge::Email])
        .step_up(StepUp::Always)
        .summary("createKey", "Create an API key")
        .description(
            "The key is returned only in this response. The cluster stores its hash, and tells the \
             owner by e-mail.",
        )
        .request(
            json!({"name": "Gate 7", "scopes": ["scan"], "expires_at": "2031-01-01T00:00:00Z"}),
        )
        .response(201, "The API key.")
        .written()
        .location()
        .problems(&[WrongState, NotFound]);
    routes
        .get("/key", USER, NO_SCOPE, list)
        .summary("listKeys", "List the caller's API keys")
        .response(200, "The API keys.")
        .read()
        .problems(&[NotFound]);
    routes
        .delete("/key/{id}", USER, NO_SCOPE, revoke)
        .summary("revokeKey", "Revoke an API key")
        .description("The key stops working on all nodes within five seconds.")
        .response(204, "The key is revoked.")
        .header("Boxoffice-Revision", true);
}

async fn create(
    State(app): State<App>,
    write: WriteContext,
    Json(body): Json<KeyBody>,
) -> JsonResult<KeyView> {
    let mut check = Check::default();
    let name = check.line("/name", &body.name, KEY_NAME_CHARS_MAX);
    let mut scopes = Vec::new();
    for (place, scope) in body.scopes.iter().enumerate() {
        scopes.extend(check.variant(&format!("/scopes/{place}"), Some(*scope)));
    }
    if body.scopes.is_empty() {
        check.add_problem("/scopes", "empty", "must contain at least one scope");
    }

    let expires_at = body.expires_at.as_ref().map(|text| check.timestamp("/expires_at", text));
    if expires_at.is_some_and(|at| at != Timestamp(0) && at.0 <= app.config.now_us()) {
        check.add_problem("/expires_at", "out_of_range", "must be in the future");
    }
    check.done()?;
    let new = NewKey { name, scopes: scopes.into_iter().collect::<Scopes>(), expires_at };
    let done = app.backend.create_key(write, new).await?;
    Ok(JsonResponse::from(done).created("/key"))
}

async fn list(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    caller: Caller,
) -> JsonResult<ListOut<KeyView>> {
    let found = app.backend.keys(cx, caller.user).await?;
    Ok(JsonResponse::list(&found, KeyView::clone))
}

async fn revoke(
    State(app): State<App>,
    cx: Context,
    caller: Caller,
    Path(key): Path<KeyId>,
) -> HttpResult<NoContent> {
    Ok(NoContent::written(&app.backend.revoke_key(cx, caller, key).await?))
}

/// Body of `POST /key`.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct KeyBody {
    #[schemars(length(max = KEY_NAME_CHARS_MAX), pattern(LINE))]
    name: String,
    #[schemars(length(min = 1))]
    scopes: Vec<Variant<Scope>>,
    #[schemars(extend("format" = "date-time"))]
    expires_at: Option<String>,
}
