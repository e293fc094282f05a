//! Accounts: registration, password, e-mail address and role. Only registration reveals whether an address has an account
//! (`docs/decisions/0008`).

use std::sync::Arc;

use axum::body::Body;
use axum::http::{Method, Response, StatusCode};
use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::{Request, UserId};
use boxoffice_ledger::limits::PERSON_NAME_BYTES_MAX;
use strum::VariantNames;

use super::{Outcome, session};
use crate::authenticate::{DEVICE_COOKIE, cookie};
use crate::backend::{Account, Freshness, NewAccount};
use crate::call::Call;
use crate::check::{Check, email};
use crate::edge::Edge;
use crate::error::{Code, HttpProblem};
use crate::json::{
    self, AccountOut, EmailBody, EmailChangeOut, EmailConfirmBody, PasswordBody, PasswordResetOut, RegisterBody, ResetBody,
    ResetConfirmBody, RoleBody,
};
use crate::{headers, idempotency, password};

/// `POST /user`
pub async fn register(edge: Arc<Edge>, call: Call) -> Outcome {
    let body: RegisterBody = json::parse(&call.body)?;
    let account = new_account(body.email, body.name, body.password)?;
    // The caller is not logged in yet. The address identifies them, so that the idempotency keys of different clients never collide.
    let request = request_of(&edge, &call, account.email.as_bytes())?;
    let done = edge.backend.register(call.context(), request, account).await?;
    let mut response = json::written(StatusCode::CREATED, &done, &AccountOut::new(&done.value, Some(done.revision)));
    headers::set_location(&mut response, "/user");
    remember_device(&edge, &call, &mut response, &done.value);
    Ok(response)
}

/// Marks the browser as a known device, so that other people's failed log-ins do not delay this one.
fn remember_device(edge: &Edge, call: &Call, response: &mut Response<Body>, account: &Account) {
    let device = edge.backend.new_device(account, cookie(&call.parts.headers, DEVICE_COOKIE));
    session::set_device(edge, response, &device);
}

/// Checks the fields of a new account.
pub fn new_account(email_given: String, name: String, password: String) -> Result<NewAccount, HttpProblem> {
    let mut check = Check::default();
    let email = email_field(&mut check, &email_given);
    let name = check.line("/name", &name, PERSON_NAME_BYTES_MAX);
    password::check(&mut check, "/password", &password, &email);
    check.done()?;
    Ok(NewAccount { email, name, password })
}

/// The request id of a write whose caller is not logged in. `scope` identifies the caller: their address or the token of a link.
pub fn request_of(edge: &Edge, call: &Call, scope: &[u8]) -> Result<Request, HttpProblem> {
    let key = idempotency::key_of(&call.parts.headers)?;
    let method: &Method = &call.parts.method;
    Ok(edge.requests.derive(scope, method, call.parts.uri.path(), key, &call.body))
}

/// An e-mail address in its normal form.
pub fn email_field(check: &mut Check, text: &str) -> String {
    email(text).unwrap_or_else(|| {
        check.wrong("/email", "invalid", "must be an e-mail address of at most 254 bytes");
        String::new()
    })
}

/// `GET /user`
pub async fn show(edge: Arc<Edge>, call: Call) -> Outcome {
    let found = edge.backend.account(call.fresh(Freshness::Linearizable), call.user()?.user).await?;
    Ok(json::read(&found, &AccountOut::new(&found.value, None)))
}

/// `POST /user/{id}/role`
pub async fn set_role(edge: Arc<Edge>, call: Call) -> Outcome {
    let user: UserId = call.id("id", "user")?;
    let body: RoleBody = json::parse(&call.body)?;
    // `guest` cannot be assigned: guests are created by `POST /user/guest`, and become customers by the link in their mailbox.
    let Some(role) = body.role.parse().ok().filter(|role| *role != Role::Guest) else {
        let known = Role::VARIANTS[1..].join(", ");
        return Err(HttpProblem::field("/role", "invalid", format!("must be one of {known}")));
    };
    let done = edge.backend.set_role(call.context(), call.user()?, call.write()?, user, role).await?;
    Ok(json::written(StatusCode::OK, &done, &AccountOut::new(&done.value, Some(done.revision))))
}

/// `POST /user/password`: answers with a new access token. Earlier ones can no longer write.
pub async fn change_password(edge: Arc<Edge>, call: Call) -> Outcome {
    let body: PasswordBody = json::parse(&call.body)?;
    let caller = call.user()?;
    let mut check = Check::default();
    password::check(&mut check, "/password", &body.password, "");
    check.done()?;
    edge.limits.login_account(&caller.user.to_string(), None, call.address)?;
    let keep = call.grant.and_then(|grant| grant.session);
    let (old, new) = (body.old_password, body.password);
    let done = edge.backend.change_password(call.context(), caller, call.write()?, keep, old, new).await?;
    let mut response = session::access_answer(&edge, StatusCode::OK, &done.value, keep, None)?;
    // The owner entered the password here, so the browser stays a known device.
    remember_device(&edge, &call, &mut response, &done.value);
    headers::set_written(response.headers_mut(), &done);
    Ok(response)
}

/// `POST /user/password/reset`: answers at once, and the same whether or not the account exists.
pub async fn ask_reset(edge: Arc<Edge>, call: Call) -> Outcome {
    let body: ResetBody = json::parse(&call.body)?;
    let mut check = Check::default();
    let email = email_field(&mut check, &body.email);
    check.done()?;
    edge.limits.mail_for("reset", &email, call.address)?;
    // If others have just requested links for this address, the link in those e-mails is still valid.
    if edge.limits.mail(&email).is_ok() {
        edge.backend.ask_password_reset(email);
    }
    Ok(json::answer(StatusCode::ACCEPTED, &PasswordResetOut::default()))
}

/// `POST /user/password/reset/confirm`
pub async fn reset_password(edge: Arc<Edge>, call: Call) -> Outcome {
    let body: ResetConfirmBody = json::parse(&call.body)?;
    let mut check = Check::default();
    password::check(&mut check, "/password", &body.password, "");
    check.done()?;
    let request = request_of(&edge, &call, body.token.as_bytes())?;
    let done = edge.backend.reset_password(call.context(), request, &body.token, body.password).await?;
    let mut response = json::done(&done);
    session::set_device(&edge, &mut response, &done.value);
    Ok(response)
}

/// `POST /user/email`: mails a link to the new address, or to the current one to confirm it. Only the link's recipient learns whether a
/// new address has an account. A guest has no password, so their address changes at once.
pub async fn ask_email(edge: Arc<Edge>, call: Call) -> Outcome {
    let body: EmailBody = json::parse(&call.body)?;
    let caller = call.user()?;
    let mut check = Check::default();
    let email = email_field(&mut check, &body.email);
    check.done()?;
    edge.limits.login_account(&caller.user.to_string(), None, call.address)?;
    if caller.role == Role::Guest {
        let session = call.grant.and_then(|grant| grant.session);
        let session = session.ok_or_else(|| HttpProblem::new(Code::WrongState, "This access token does not belong to a session."))?;
        edge.limits.mail_for("guest", &email, call.address)?;
        let account = edge.backend.correct_guest(call.context(), caller, session, &email).await?;
        return session::access_answer(&edge, StatusCode::OK, &account, Some(session), None);
    }
    let Some(password) = body.password else { return Err(HttpProblem::field("/password", "missing", "missing field `password`")) };
    // Counted apart from password reset links, so that these requests cannot block those for the same address.
    edge.limits.mail_for("confirm", &email, call.address)?;
    edge.backend.ask_email_change(call.context(), caller, password, email.clone()).await?;
    Ok(json::answer(StatusCode::ACCEPTED, &EmailChangeOut::new(&email)))
}

/// `POST /user/email/confirm`
pub async fn change_email(edge: Arc<Edge>, call: Call) -> Outcome {
    let body: EmailConfirmBody = json::parse(&call.body)?;
    let account = edge.backend.change_email(call.context(), call.caller, &body.token).await?;
    Ok(json::answer(StatusCode::OK, &AccountOut::new(&account, None)))
}
