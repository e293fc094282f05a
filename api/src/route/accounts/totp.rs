//! The second factor of the staff. Until they have one, their tokens may be those of customers, so
//! the backend checks the role.

use axum::extract::State;
use axum::http::HeaderMap;
use boxoffice_ledger::ids::UserId;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::sessions::{SessionOut, set_device, token_response};
use crate::backend::{Caller, Context, TotpKey, WriteContext};
use crate::endpoint::authenticate::{DEVICE_COOKIE, cookie};
use crate::endpoint::extract::{Json, Path};
use crate::endpoint::response::{HttpResult, JsonResponse, JsonResult, NoContent};
use crate::endpoint::step_up::StepUp;
use crate::endpoint::{ADMIN, NO_SCOPE, Routes, USER};
use crate::http::error::Code::{
    BadCredentials, NotFound, SecondFactorRequired, WrongCode, WrongState,
};
use crate::state::App;

pub fn routes(routes: &mut Routes) {
    routes
        .post("/user/totp", USER, NO_SCOPE, begin)
        .no_idempotency_key()
        .login_limits()
        .summary("beginTotp", "Get a key for an authenticator app")
        .description(
            "Only for staff. Nothing changes until the same session confirms the key, so a factor \
             that is being replaced works until then.",
        )
        .request(json!({"password": "correct horse battery"}))
        .response(
            200,
            "The key, for codes of six digits that change every 30 seconds (RFC 6238, SHA-1).",
        )
        .problems(&[BadCredentials, SecondFactorRequired, WrongCode]);
    routes
        .post("/user/totp/confirm", USER, NO_SCOPE, confirm)
        .no_idempotency_key()
        .login_limits()
        .summary("confirmTotp", "Turn on the second factor")
        .description(
            "Every later log-in needs a code. All other access to the account ends, as with a \
             new password.",
        )
        .request(json!({"code": "287082"}))
        .response(200, "A new access token, with the rights of the account's role.")
        .header("Set-Cookie", true)
        .problems(&[WrongCode, NotFound, WrongState]);
    routes
        .post("/session/step-up", USER, NO_SCOPE, step_up)
        .no_idempotency_key()
        .login_limits()
        .summary("stepUp", "Enter a code for sensitive operations")
        .description(
            "For five minutes, the new access token passes operations that respond with \
             `step_up_required`. So does that of a log-in with a code, but not that of a refresh.",
        )
        .request(json!({"code": "287082"}))
        .response(200, "A new access token of the same session.")
        .header("Set-Cookie", true)
        .problems(&[WrongCode, NotFound]);
    routes
        .delete("/user/{id}/totp", ADMIN, NO_SCOPE, remove)
        .step_up(StepUp::Always)
        .summary("removeTotp", "Remove the second factor of an account")
        .description(
            "For a lost device. All access to the account ends, and its owner can set up a new \
             factor with the password.",
        )
        .response(204, "The factor is removed.")
        .header("Boxoffice-Revision", true)
        .problems(&[WrongState]);
}

async fn begin(
    State(app): State<App>,
    cx: Context,
    caller: Caller,
    Json(body): Json<TotpBody>,
) -> JsonResult<TotpOut> {
    Ok(JsonResponse::new(TotpOut {
        object: "totp",
        key: app.backend.begin_totp(cx, caller, body.password, body.code).await?,
    }))
}

async fn confirm(
    State(app): State<App>,
    cx: Context,
    caller: Caller,
    request: HeaderMap,
    Json(body): Json<TotpConfirmBody>,
) -> JsonResult<SessionOut<'static>> {
    let account = app.backend.confirm_totp(cx, caller, &body.code).await?;
    let mut response = token_response(
        &app,
        &account,
        cx.grant.and_then(|grant| grant.session),
        None,
        Some(app.now()),
    )?;
    set_device(
        &app,
        response.headers_mut(),
        &app.backend.new_device(&account, cookie(&app, &request, DEVICE_COOKIE)),
    );
    Ok(response)
}

async fn step_up(
    State(app): State<App>,
    cx: Context,
    caller: Caller,
    Json(body): Json<StepUpBody>,
) -> JsonResult<SessionOut<'static>> {
    let account = app.backend.step_up(cx, caller, &body.code).await?;
    token_response(&app, &account, cx.grant.and_then(|grant| grant.session), None, Some(app.now()))
}

async fn remove(
    State(app): State<App>,
    write: WriteContext,
    Path(user): Path<UserId>,
) -> HttpResult<NoContent> {
    Ok(NoContent::written(&app.backend.remove_totp(write, user).await?))
}

/// Body of `POST /user/totp`.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct TotpBody {
    password: String,
    /// An unused code of the present factor. Required if the account has one.
    code: Option<String>,
}

/// Body of `POST /user/totp/confirm`.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct TotpConfirmBody {
    code: String,
}

/// Body of `POST /session/step-up`.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct StepUpBody {
    /// Six digits from the authenticator app. Each code works once.
    code: String,
}

/// The key for an authenticator app.
#[derive(Serialize, JsonSchema)]
struct TotpOut {
    #[schemars(extend("const" = "totp"))]
    object: &'static str,
    #[serde(flatten)]
    key: TotpKey,
}
