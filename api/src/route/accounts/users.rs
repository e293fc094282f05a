//! Accounts: registration, password, e-mail address and role. Only registration reveals whether an
//! address has an account (`docs/decisions/0008`).

use axum::extract::State;
use axum::http::{HeaderMap, StatusCode};
use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::UserId;
use boxoffice_ledger::limits::PERSON_NAME_CHARS_MAX;
use futures::future::BoxFuture;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;
use strum::VariantNames;

use super::sessions::{SessionOut, set_device, token_response};
use crate::auth::password;
use crate::backend::{
    Account, Caller, Context, LinkPurpose, NewAccount, Revision, SecondFactor, WriteContext,
};
use crate::endpoint::authenticate::{DEVICE_COOKIE, cookie};
use crate::endpoint::extract::{AnonymousWrite, ClientAddress, Json, Linearizable, Path};
use crate::endpoint::response::{HttpResult, JsonResponse, JsonResult, NoContent};
use crate::endpoint::step_up::{Inspected, StepUp};
use crate::endpoint::{ADMIN, Charge, GUEST, NO_SCOPE, OPTIONAL, PUBLIC, Routes, USER};
use crate::http::check::{Check, Variant, email};
use crate::http::error::Code::{
    BadCredentials, EmailTaken, LinkExpired, NotFound, VersionMismatch, WrongState,
};
use crate::http::error::HttpProblem;
use crate::http::headers;
use crate::http::json::{self, LINE, Named, Text};
use crate::state::App;

pub fn routes(routes: &mut Routes) {
    routes
        .post("/user", PUBLIC, NO_SCOPE, register)
        .charges(&[Charge::Registration, Charge::Hashing])
        .summary("register", "Create an account")
        .takes_language()
        .description(
            "Common passwords and their variants are refused with the field error `too_common`.",
        )
        .request(
            json!({"email": "ada@example.com", "name": "Ada", "password": "correct horse battery"}),
        )
        .response(201, "The account.")
        .written()
        .location()
        .problems(&[EmailTaken]);
    routes
        .get("/user", GUEST, NO_SCOPE, show)
        .summary("getUser", "Retrieve the caller's account")
        .response(200, "The account.")
        .read()
        .problems(&[NotFound]);
    routes
        .post("/user/{id}/role", ADMIN, NO_SCOPE, set_role)
        .step_up(StepUp::Unless(is_demotion))
        .summary("setRole", "Change the role of an account")
        .request(json!({"role": "coordinator"}))
        .response(200, "The account.")
        .written()
        .problems(&[WrongState]);
    password_routes(routes);
    email_routes(routes);
}

fn password_routes(routes: &mut Routes) {
    routes
        .post("/user/password", USER, NO_SCOPE, change_password)
        .charges(&[Charge::Record, Charge::Hashing, Charge::Login])
        .step_up(StepUp::Always)
        .summary("changePassword", "Change the password")
        .description(
            "All other access to the account ends: sessions, API keys, mailed links and \
             unconfirmed changes of the e-mail address.",
        )
        .request(
            json!({"old_password": "correct horse battery", "password": "staple battery horse"}),
        )
        .response(200, "A new access token. Earlier ones can no longer make changes.")
        .written()
        .header("Set-Cookie", true)
        .problems(&[BadCredentials, NotFound, VersionMismatch]);
    routes
        .post("/user/password/reset", PUBLIC, NO_SCOPE, request_reset)
        .no_idempotency_key()
        .charges(&[Charge::Email])
        .summary("requestPasswordReset", "Request a link to a password, tickets or an account")
        .description(
            "Mails a link to set a new password, or for another `purpose`. Without an account, \
             guests get a link to their tickets instead of one to a password. The response is the \
             same whether or not the address has an account or an order.",
        )
        .request(json!({"email": "ada@example.com"}))
        .response(202, "The link is mailed if the account exists.");
    routes
        .post("/user/password/reset/confirm", PUBLIC, NO_SCOPE, reset_password)
        .charges(&[Charge::Hashing])
        .summary("resetPassword", "Set a new password with a mailed link")
        .description("This also proves the account's e-mail address.")
        .request(json!({"token": "from-the-link", "password": "staple battery horse"}))
        .response(204, "The password is changed, and all sessions are ended.")
        .header("Boxoffice-Revision", true)
        .problems(&[LinkExpired, VersionMismatch]);
}

fn email_routes(routes: &mut Routes) {
    routes
        .post("/user/email", USER, NO_SCOPE, request_email_change)
        .no_idempotency_key()
        .charges(&[Charge::Email, Charge::Hashing, Charge::Login])
        .step_up(StepUp::Always)
        .summary("requestEmailChange", "Request a change of the e-mail address")
        .description(
            "Mails a confirmation link to the new address. Send the current address to \
             confirm that one.",
        )
        .request(json!({"email": "ada@new.example", "password": "correct horse battery"}))
        .response(202, "The confirmation link is mailed.")
        .problems(&[BadCredentials, NotFound, WrongState]);
    routes
        .post("/user/email/confirm", OPTIONAL, NO_SCOPE, confirm_email)
        .no_idempotency_key()
        .charges(&[])
        .summary("changeEmail", "Confirm an e-mail address with a mailed link")
        .description(
            "Confirms the current address, or changes it to the new one. Only accounts with a \
             confirmed address can accept offered tickets. A link that was mailed for this purpose \
             also proves the address. That of an offered ticket does not.",
        )
        .request(json!({"token": "from-the-link"}))
        .response(200, "The account.")
        .problems(&[LinkExpired, EmailTaken, WrongState, NotFound]);
    routes
        .post("/user/email/undo", PUBLIC, NO_SCOPE, undo_email_change)
        .charges(&[Charge::Hashing])
        .summary("undoEmailChange", "Undo a change of the e-mail address with a mailed link")
        .description(
            "After a change, the old address gets a link that works for a week. It restores that \
             address, sets a new password, and ends all other access to the account. Until the \
             link expires, no other account can get the old address. An unconfirmed address gets \
             no link, unless the account has tickets.",
        )
        .request(json!({"token": "from-the-link", "password": "staple battery horse"}))
        .response(204, "The account has its old address and the new password.")
        .header("Boxoffice-Revision", true)
        .problems(&[LinkExpired]);
}

async fn register(
    State(app): State<App>,
    write: AnonymousWrite,
    request: HeaderMap,
    Json(body): Json<RegisterBody>,
) -> JsonResult<AccountOut<'static>> {
    let account = new_account(body.email, body.name, body.password)?;
    let done = app.backend.register(write.cx, write.request(&account.email), account).await?;
    let mut response =
        JsonResponse::written(&done, AccountOut::new(&done.value, Some(done.revision)))
            .created("/user");
    set_device(
        &app,
        response.headers_mut(),
        &app.backend.new_device(&done.value, cookie(&app, &request, DEVICE_COOKIE)),
    );
    Ok(response)
}

async fn show(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    caller: Caller,
) -> JsonResult<AccountOut<'static>> {
    let found = app.backend.account(cx, caller.user).await?;
    Ok(JsonResponse::read(&found, AccountOut::new(&found.value, None)))
}

async fn set_role(
    State(app): State<App>,
    write: WriteContext,
    Path(user): Path<UserId>,
    Json(body): Json<RoleBody>,
) -> JsonResult<AccountOut<'static>> {
    let done = app.backend.set_role(write, user, body.role.checked("/role")?).await?;
    Ok(JsonResponse::written(&done, AccountOut::new(&done.value, Some(done.revision))))
}

async fn change_password(
    State(app): State<App>,
    write: WriteContext,
    ClientAddress(from): ClientAddress,
    request: HeaderMap,
    Json(body): Json<PasswordBody>,
) -> JsonResult<SessionOut<'static>> {
    check_new_password(&body.password)?;
    app.limits.login_account(&write.caller.user.to_string(), None, from)?;
    let keep = write.cx.grant.and_then(|grant| grant.session);
    let done = app.backend.change_password(write, keep, body.old_password, body.password).await?;
    let factor_at = write.cx.grant.and_then(|grant| grant.factor_at);
    let mut response = token_response(&app, &done.value, keep, None, factor_at)?;
    // The owner entered the password here, so the browser stays a known device.
    set_device(
        &app,
        response.headers_mut(),
        &app.backend.new_device(&done.value, cookie(&app, &request, DEVICE_COOKIE)),
    );
    headers::set_written(response.headers_mut(), &done);
    Ok(response)
}

/// Responds at once, so that the time does not reveal whether the account exists.
async fn request_reset(
    State(app): State<App>,
    ClientAddress(from): ClientAddress,
    Json(body): Json<ResetBody>,
) -> JsonResult<PasswordResetOut> {
    let mut check = Check::default();
    let email = email_field(&mut check, &body.email);
    let purpose = check.variant("/purpose", body.purpose).unwrap_or(LinkPurpose::Password);
    let guest = body.guest.and_then(|id| check.id("/guest", &id));
    check.done()?;
    app.limits.mail_for("reset", &email, from)?;
    app.limits.proofs.mailed(&email, from);
    // If others have just requested links for this address and purpose, the link in those e-mails
    // is still valid.
    if app.limits.mail(&format!("{purpose:?} {email}")).is_ok() {
        app.backend.request_password_reset(email, purpose, guest, app.limits.stranger(from));
    }
    Ok(JsonResponse::new(PasswordResetOut::default()).status(StatusCode::ACCEPTED))
}

async fn reset_password(
    State(app): State<App>,
    write: AnonymousWrite,
    Json(body): Json<ResetConfirmBody>,
) -> HttpResult<NoContent> {
    check_new_password(&body.password)?;
    let done = app
        .backend
        .reset_password(write.cx, write.request(&body.token), &body.token, body.password)
        .await?;
    let mut response = NoContent::written(&done);
    set_device(&app, &mut response.0, &done.value);
    Ok(response)
}

/// Only the link's recipient learns whether a new address has an account.
async fn request_email_change(
    State(app): State<App>,
    cx: Context,
    caller: Caller,
    ClientAddress(from): ClientAddress,
    Json(body): Json<EmailBody>,
) -> JsonResult<EmailChangeOut<'static>> {
    let mut check = Check::default();
    let email = email_field(&mut check, &body.email);
    check.done()?;
    app.limits.login_account(&caller.user.to_string(), None, from)?;
    // Counted apart from password reset links, so that these requests cannot block those for the
    // same address.
    let counted = app.limits.mail_for("confirm", &email, from)?;
    counted
        .settle(app.backend.request_email_change(cx, caller, body.password, email.clone()).await)?;
    app.limits.proofs.mailed(&email, from);
    Ok(JsonResponse::new(EmailChangeOut::new(&email)).status(StatusCode::ACCEPTED))
}

async fn confirm_email(
    State(app): State<App>,
    cx: Context,
    caller: Option<Caller>,
    Json(body): Json<EmailConfirmBody>,
) -> JsonResult<AccountOut<'static>> {
    let account = app.backend.change_email(cx, caller, &body.token).await?;
    app.limits.proofs.opened(&account.email, "confirm");
    Ok(JsonResponse::new(AccountOut::new(&account, None)))
}

async fn undo_email_change(
    State(app): State<App>,
    write: AnonymousWrite,
    Json(body): Json<ResetConfirmBody>,
) -> HttpResult<NoContent> {
    check_new_password(&body.password)?;
    let done = app
        .backend
        .undo_email_change(write.cx, write.request(&body.token), &body.token, body.password)
        .await?;
    let mut response = NoContent::written(&done);
    set_device(&app, &mut response.0, &done.value);
    Ok(response)
}

/// Checks the fields of a new account.
pub fn new_account(email_given: String, name: String, password: String) -> HttpResult<NewAccount> {
    let mut check = Check::default();
    let email = email_field(&mut check, &email_given);
    let name = check.line("/name", &name, PERSON_NAME_CHARS_MAX);
    if let Some(problem) = password::problem(&password, &[&name, &email]) {
        check.add_problem(problem.pointer, problem.code, problem.detail);
    }
    check.done()?;
    Ok(NewAccount { email, name, password })
}

/// Checks the field `password` of a body without a name and an e-mail address. The backend compares
/// it with those of the account.
pub fn check_new_password(text: &str) -> HttpResult<()> {
    password::problem(text, &[]).map_or(Ok(()), |problem| Err(HttpProblem::invalid(&[problem])))
}

/// An e-mail address in its normal form.
pub fn email_field(check: &mut Check, text: &str) -> String {
    email(text).unwrap_or_else(|| {
        check.add_problem("/email", "invalid", "must be an e-mail address of at most 254 bytes");
        String::new()
    })
}

/// Body of `POST /user`.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct RegisterBody {
    #[schemars(email, length(max = 254))]
    email: String,
    #[schemars(length(max = PERSON_NAME_CHARS_MAX), pattern(LINE))]
    name: String,
    #[schemars(length(min = *password::CHARS.start(), max = *password::CHARS.end()))]
    password: String,
}

/// Body of `POST /user/{id}/role`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct RoleBody {
    role: Variant<Role, AssignableRoles>,
}

fn is_demotion(request: Inspected<'_>) -> BoxFuture<'_, HttpResult<bool>> {
    Box::pin(async move {
        let role = json::parse::<RoleBody>(request.body)?.role.checked("/role")?;
        let Ok(user) = UserId::parse(request.id) else { return Ok(false) };
        Ok(demotes(&request.app.backend.account(request.cx, user).await?.value, role))
    })
}

/// The role that staff have already does not count: it could undo a concurrent demotion.
pub(super) fn demotes(account: &Account, role: Role) -> bool {
    role < account.role || role == Role::Customer
}

/// All but the lowest, `guest`: guests are created by `POST /user/guest`, and become customers by
/// the link in their mailbox.
#[derive(Clone, Copy, Debug)]
pub struct AssignableRoles;

impl VariantNames for AssignableRoles {
    const VARIANTS: &'static [&'static str] = Role::VARIANTS.split_at(1).1;
}

/// Body of `POST /user/password`.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct PasswordBody {
    old_password: String,
    #[schemars(length(min = *password::CHARS.start(), max = *password::CHARS.end()))]
    password: String,
}

/// Body of `POST /user/password/reset`.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct ResetBody {
    #[schemars(email, length(max = 254))]
    email: String,
    /// By default `password`. With `tickets`, the e-mail has the links to the address's tickets.
    /// With `account`, it has a link that proves the address within 30 minutes: for `changeEmail`
    /// or `resetPassword` if the address has an account, and otherwise for `claimGuest`.
    purpose: Option<Variant<LinkPurpose>>,
    /// The id of the guest who asks. If the address has several, the first link is theirs.
    guest: Option<String>,
}

/// Body of `POST /user/password/reset/confirm` and `POST /user/email/undo`.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct ResetConfirmBody {
    token: String,
    #[schemars(length(min = *password::CHARS.start(), max = *password::CHARS.end()))]
    password: String,
}

/// Body of `POST /user/email`.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct EmailBody {
    #[schemars(email, length(max = 254))]
    email: String,
    password: String,
}

/// Body of `POST /user/email/confirm`.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct EmailConfirmBody {
    token: String,
}

/// An account.
#[derive(Serialize, JsonSchema)]
pub struct AccountOut<'a> {
    #[schemars(extend("const" = "user"))]
    object: &'static str,
    id: Text<UserId>,
    email: &'a str,
    /// Whether the address is proved, so that the account also has the orders of guests with that
    /// address. Absent for a guest.
    #[serde(skip_serializing_if = "Option::is_none")]
    email_proved: Option<bool>,
    name: &'a str,
    role: Named<Role>,
    /// While it is `required`, the account has only the rights of a customer.
    second_factor: Named<SecondFactor>,
    suspended: bool,
    /// The language of its e-mails and tickets, such as `de`. If absent, that of the site.
    #[serde(skip_serializing_if = "Option::is_none")]
    language: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    revision: Option<Text<Revision>>,
}

impl<'a> AccountOut<'a> {
    pub fn new(account: &'a Account, revision: Option<Revision>) -> Self {
        Self {
            object: "user",
            id: Text(account.user),
            email: &account.email,
            email_proved: account.is_proved,
            name: &account.name,
            role: Named(account.role),
            second_factor: Named(account.second_factor),
            suspended: account.is_suspended,
            language: account.language.map(|language| language.to_string()),
            revision: revision.map(Text),
        }
    }
}

/// A link to set a new password is sent, if the account exists.
#[derive(Serialize, JsonSchema)]
struct PasswordResetOut {
    #[schemars(extend("const" = "password_reset"))]
    object: &'static str,
    #[schemars(extend("const" = "if there is an account"))]
    mailed: &'static str,
}

impl Default for PasswordResetOut {
    fn default() -> Self {
        Self { object: "password_reset", mailed: "if there is an account" }
    }
}

/// A link to confirm the new e-mail address is sent to that address.
#[derive(Serialize, JsonSchema)]
struct EmailChangeOut<'a> {
    #[schemars(extend("const" = "email_change"))]
    object: &'static str,
    email: &'a str,
}

impl<'a> EmailChangeOut<'a> {
    fn new(email: &'a str) -> Self {
        Self { object: "email_change", email }
    }
}
