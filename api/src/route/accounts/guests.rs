//! Guests: buying with an e-mail address and no password, and the links that guests get by e-mail
//! (`docs/decisions/0038`). Responses are the same whether or not the address has an account. Only
//! the recipient of a link learns that.

use axum::extract::State;
use axum::http::{HeaderMap, StatusCode};
use boxoffice_ledger::ids::UserId;
use boxoffice_ledger::limits::PERSON_NAME_CHARS_MAX;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::sessions::{SessionOut, session_response, visitor};
use super::users::{check_new_password, email_field};
use crate::backend::{Caller, Context};
use crate::endpoint::extract::{AnonymousWrite, ClientAddress, Json, Path};
use crate::endpoint::response::{HttpResult, JsonResponse, JsonResult, NoContent};
use crate::endpoint::{ADMIN, Charge, GUEST, NO_SCOPE, PUBLIC, Routes};
use crate::http::check::Check;
use crate::http::error::Code::{
    EmailTaken, ErasureRefused, LinkExpired, NotFound, VersionMismatch, WrongState,
};
use crate::state::App;

const ABOUT_ERASURE: &str = "Refused while the guest has tickets for a coming event, held seats or \
                             an open refund. Other guests with the same e-mail address are erased \
                             too, unless that is true of them. Orders stay with their events, \
                             without name and address. A guest who has joined an account is \
                             refused with `wrong_state`, and is erased with that account.";

pub fn routes(routes: &mut Routes) {
    routes
        .post("/user/guest", PUBLIC, NO_SCOPE, open)
        .no_idempotency_key()
        .summary("openGuest", "Open a guest session")
        .takes_language()
        .description(
            "Guests can hold seats, pay, and see their orders and tickets. The response is the \
             same whether or not the e-mail address has an account.",
        )
        .request(json!({"email": "gus@example.com"}))
        .response(201, "The guest session.")
        .header("Set-Cookie", true);
    routes
        .post("/user/guest/open", PUBLIC, NO_SCOPE, open_link)
        .no_idempotency_key()
        .charges(&[])
        .summary("openGuestLink", "Open a guest session with a mailed link")
        .takes_language()
        .request(json!({"token": "from-the-link"}))
        .response(201, "The guest session.")
        .header("Set-Cookie", true)
        .problems(&[LinkExpired]);
    routes
        .post("/user/guest/lookup", GUEST, NO_SCOPE, look_up)
        .no_idempotency_key()
        .charges(&[])
        .summary("lookUpGuestLink", "Ask whose tickets a link opens")
        .description("Ask before `openGuestLink`, whose session replaces the caller's.")
        .request(json!({"token": "from-the-link"}))
        .response(200, "Whose the tickets are. A link to the caller's own never expires here.")
        .problems(&[LinkExpired]);
    routes
        .post("/user/guest/claim", PUBLIC, NO_SCOPE, claim)
        .charges(&[Charge::Hashing])
        .summary("claimGuest", "Turn a guest into an account")
        .description(
            "Fails with `email_taken` if the e-mail address already has an account. The link then \
             keeps working. The link of an order does not prove the address, so the account gets \
             only that guest's orders. With the link that `requestPasswordReset` mails for the \
             purpose `account`, it gets those of all guests with the address.",
        )
        .request(json!({"token": "from-the-link", "password": "correct horse battery"}))
        .response(204, "The account is created, and its guest sessions are ended.")
        .header("Boxoffice-Revision", true)
        .problems(&[LinkExpired, EmailTaken]);
    routes
        .post("/user/guest/erase", PUBLIC, NO_SCOPE, erase_by_link)
        .no_idempotency_key()
        .charges(&[])
        .summary("eraseGuestByLink", "Erase a guest with their mailed link")
        .description(ABOUT_ERASURE)
        .request(json!({"token": "from-the-link"}))
        .response(204, "The guest is erased.")
        .header("Boxoffice-Revision", true)
        .problems(&[LinkExpired, NotFound, WrongState, VersionMismatch, ErasureRefused]);
    routes
        .post("/user/{id}/erase", ADMIN, NO_SCOPE, erase)
        .no_idempotency_key()
        .summary("eraseGuest", "Erase a guest")
        .description(ABOUT_ERASURE)
        .response(204, "The guest is erased.")
        .header("Boxoffice-Revision", true)
        .problems(&[WrongState, VersionMismatch, ErasureRefused]);
}

async fn open(
    State(app): State<App>,
    cx: Context,
    ClientAddress(from): ClientAddress,
    headers: HeaderMap,
    Json(body): Json<GuestBody>,
) -> JsonResult<SessionOut<'static>> {
    let mut check = Check::default();
    let email = email_field(&mut check, &body.email);
    let name = check.optional_line(
        "/name",
        body.name.as_deref().unwrap_or_default(),
        PERSON_NAME_CHARS_MAX,
    );
    check.done()?;
    // Order e-mails go to this address.
    let counted = app.limits.mail_for("guest", &email, from)?;
    let visitor = visitor(&app, from, &headers);
    let opened = counted.settle(app.backend.open_guest(cx, &email, name, visitor).await)?;
    Ok(session_response(&app, &opened, body.refresh, None)?.status(StatusCode::CREATED))
}

async fn open_link(
    State(app): State<App>,
    cx: Context,
    Json(body): Json<GuestLinkBody>,
) -> JsonResult<SessionOut<'static>> {
    let opened = app.backend.open_guest_link(cx, &body.token).await?;
    app.limits.proofs.opened(&opened.account.email, &body.token);
    Ok(session_response(&app, &opened, body.refresh, None)?.status(StatusCode::CREATED))
}

#[derive(Serialize, JsonSchema)]
struct GuestLinkOut {
    #[schemars(extend("const" = "guest_link"))]
    object: &'static str,
    in_account: bool,
    /// The address of the link's guest, unless `in_account`.
    #[serde(skip_serializing_if = "Option::is_none")]
    email: Option<String>,
}

async fn look_up(
    State(app): State<App>,
    cx: Context,
    caller: Caller,
    Json(body): Json<GuestTokenBody>,
) -> JsonResult<GuestLinkOut> {
    let email = app.backend.other_guest_of_link(cx, caller, &body.token).await?;
    Ok(JsonResponse::new(GuestLinkOut { object: "guest_link", in_account: email.is_none(), email }))
}

async fn claim(
    State(app): State<App>,
    write: AnonymousWrite,
    Json(body): Json<GuestClaimBody>,
) -> HttpResult<NoContent> {
    check_new_password(&body.password)?;
    let done = app
        .backend
        .claim_guest(write.cx, write.request(&body.token), &body.token, body.password)
        .await?;
    Ok(NoContent::written(&done))
}

async fn erase_by_link(
    State(app): State<App>,
    cx: Context,
    Json(body): Json<GuestTokenBody>,
) -> HttpResult<NoContent> {
    Ok(NoContent::written(&app.backend.erase_guest_by_link(cx, &body.token).await?))
}

async fn erase(
    State(app): State<App>,
    cx: Context,
    caller: Caller,
    Path(guest): Path<UserId>,
) -> HttpResult<NoContent> {
    Ok(NoContent::written(&app.backend.erase_guest(cx, caller, guest).await?))
}

/// Body of `POST /user/guest`.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct GuestBody {
    #[schemars(email, length(max = 254))]
    email: String,
    #[schemars(length(max = 120))]
    name: Option<String>,
    /// Whether to return the refresh token in the response instead of a cookie.
    #[serde(default)]
    refresh: bool,
}

/// Body of `POST /user/guest/open`.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct GuestLinkBody {
    token: String,
    /// Whether to return the refresh token in the response instead of a cookie.
    #[serde(default)]
    refresh: bool,
}

/// Body of `POST /user/guest/claim`.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct GuestClaimBody {
    token: String,
    password: String,
}

/// Body of `POST /user/guest/erase` and `POST /user/guest/lookup`.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct GuestTokenBody {
    token: String,
}
