//! Sessions: log in, refresh, log out. A session issues short-lived access tokens. Its refresh
//! token is valid once. It is in a cookie that scripts cannot read and that is sent to `/session`
//! only, or in the response if the caller asks for it there.

use std::net::IpAddr;

use axum::extract::State;
use axum::http::{HeaderMap, HeaderValue, StatusCode, header};
use boxoffice_ledger::accounts::{AGENT_BYTES_MAX, SESSION_TTL};
use boxoffice_ledger::ids::SessionId;
use boxoffice_ledger::time::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::users::AccountOut;
use crate::auth::password;
use crate::backend::{
    Account, Caller, Context, Failure, Grant, OpenedSession, SecondFactor, SessionView, Visitor,
    WriteContext,
};
use crate::bugs;
use crate::endpoint::authenticate::{
    DEVICE_COOKIE, REFRESH_COOKIE, SESSION_COOKIE, cookie, cookie_prefix, cross_site, same_origin,
};
use crate::endpoint::extract::{Json, Linearizable, Path, Query};
use crate::endpoint::payer::Payer;
use crate::endpoint::response::{HttpResult, JsonResponse, JsonResult, NoContent};
use crate::endpoint::{Charge, GUEST, NO_SCOPE, OPTIONAL, PUBLIC, Routes};
use crate::http::check::{Check, Flag, Variant, email};
use crate::http::error::Code::{BadCredentials, CrossSite, NotFound};
use crate::http::error::{Code, HttpProblem};
use crate::http::headers;
use crate::http::json::{ListOut, Text};
use crate::http::refusal::bad_credentials;
use crate::limits::allowances::Verdict;
use crate::state::{App, AppState};

/// Tells the page's scripts that there is a refresh cookie. Safari deletes what scripts store after
/// a week, but keeps the cookies of servers.
const LOGGED_IN_COOKIE: &str = "boxoffice_logged_in";

/// Lifetime of the device cookie, in seconds: the longest that browsers allow.
const DEVICE_TTL_S: u64 = 400 * 24 * 60 * 60;

pub fn routes(routes: &mut Routes) {
    routes
        .post("/session", PUBLIC, NO_SCOPE, log_in)
        .no_idempotency_key()
        .charges_in_handler(&[Charge::Record, Charge::Hashing, Charge::Login])
        .summary("logIn", "Log in")
        .takes_language()
        .description(
            "The refresh token is set as a cookie that scripts cannot read. With `refresh: true`, \
             it is in the response instead.",
        )
        .request(json!({"email": "ada@example.com", "password": "correct horse battery"}))
        .response(201, "The session, with its first access token.")
        .header("Set-Cookie", true)
        .problems(&[
            BadCredentials,
            Code::SecondFactorRequired,
            Code::WrongCode,
            Code::AccountSuspended,
        ]);
    routes
        .get("/session", GUEST, NO_SCOPE, list)
        .summary("listSessions", "List the caller's sessions")
        .response(200, "The sessions.")
        .read()
        .problems(&[NotFound]);
    routes
        .delete("/session", OPTIONAL, NO_SCOPE, log_out)
        .summary("logOut", "Log out")
        .description(
            "Ends the current session. With `all=true`, ends all access to the account: sessions, \
             API keys, mailed links and unconfirmed changes of the e-mail address.",
        )
        .cookie("refresh")
        .response(204, "The session is ended.")
        .header("Set-Cookie", true)
        .header("Boxoffice-Revision", false)
        .problems(&[NotFound]);
    routes
        .post("/session/refresh", PUBLIC, NO_SCOPE, refresh)
        .no_idempotency_key()
        .charges(&[])
        .summary("refreshSession", "Refresh the access token")
        .takes_language()
        .description(
            "A refresh token works once, and the response contains the next one. If a token is \
             used twice, its session ends.",
        )
        .cookie("refresh")
        .request(json!({}))
        .response(200, "A new access token.")
        .header("Set-Cookie", true)
        .problems(&[CrossSite]);
    routes
        .delete("/session/{id}", GUEST, NO_SCOPE, end)
        .summary("endSession", "End one of the caller's sessions")
        .response(204, "The session is ended.")
        .header("Boxoffice-Revision", true);
}

async fn log_in(
    State(app): State<App>,
    cx: Context,
    payer: Payer,
    request: HeaderMap,
    Json(body): Json<LoginBody>,
) -> JsonResult<SessionOut<'static>> {
    let address = email(&body.email).ok_or_else(bad_credentials)?;
    let visitor = visitor(&app, payer.from, &request);
    let device = app.backend.known_device(cx, &address, visitor.device.as_deref()).await?;
    app.limits.login_account(&address, device, payer.from)?;
    if body.password.chars().count() > *password::CHARS.end() {
        return Err(bad_credentials());
    }

    let hashing = payer.charge(&app, &[Charge::Hashing]).await?;
    let guess = payer.charge_login(&app, device).await?;
    let session = match payer.charge_session(&app, &address).await {
        Ok(session) => session,
        Err(refusal) => {
            guess.give_back();
            return Err(refusal);
        }
    };
    let cx = session.after_wait(guess.after_wait(hashing.after_wait(cx)));
    let opened = app.backend.log_in(cx, &address, body.password, body.code, visitor).await;
    let opened = opened.map_err(HttpProblem::from);
    let verdict = Verdict::of(&opened);
    guess.decide(verdict);
    session.decide(verdict);
    let opened = opened?;
    let factor_at = (opened.account.second_factor == SecondFactor::Enabled).then(|| app.now());
    Ok(session_response(&app, &opened, body.refresh, factor_at)?.status(StatusCode::CREATED))
}

async fn refresh(
    State(app): State<App>,
    cx: Context,
    request: HeaderMap,
    Json(body): Json<RefreshBody>,
) -> JsonResult<SessionOut<'static>> {
    let (token, in_body) = match &body.refresh_token {
        Some(token) => (token.as_str(), true),
        None => (
            cookie(&app, &request, REFRESH_COOKIE).ok_or_else(HttpProblem::unauthenticated)?,
            false,
        ),
    };
    if !in_body && !same_origin(&request) {
        return Err(cross_site());
    }
    session_response(&app, &app.backend.refresh(cx, token).await?, in_body, None)
}

async fn list(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    caller: Caller,
) -> JsonResult<ListOut<SessionView>> {
    let found = app.backend.sessions(cx, caller.user).await?;
    Ok(JsonResponse::list(&found, SessionView::clone))
}

async fn end(
    State(app): State<App>,
    cx: Context,
    caller: Caller,
    Path(session): Path<SessionId>,
) -> HttpResult<NoContent> {
    Ok(NoContent::written(&app.backend.end_session(cx, caller.user, session).await?))
}

#[derive(Deserialize, JsonSchema)]
struct LogOutQuery {
    /// `true` ends all sessions of the caller, not only this one.
    all: Option<Variant<Flag>>,
}

/// Without a session, it only clears the cookies.
async fn log_out(
    State(app): State<App>,
    cx: Context,
    write: HttpResult<WriteContext>,
    request: HeaderMap,
    Query(query): Query<LogOutQuery>,
) -> HttpResult<NoContent> {
    let mut check = Check::default();
    let all = check.variant("?all", query.all).is_some();
    check.done()?;
    let mut response = HeaderMap::new();
    clear_cookies(&app, &mut response);
    if all {
        let done = app.backend.end_sessions(write?, cookie(&app, &request, DEVICE_COOKIE)).await?;
        // The owner logged out here, so the browser stays a known device.
        if let Some(device) = &done.value {
            set_device(&app, &mut response, device);
        }
        headers::set_revision(&mut response, done.revision);
        return Ok(NoContent(response));
    }

    let by_token = cx.grant.and_then(|grant| Some((grant.caller.user, grant.session?)));
    let by_cookie = || app.backend.session_of(cookie(&app, &request, REFRESH_COOKIE)?);
    let Some((user, session)) = by_token.or_else(by_cookie) else { return Ok(NoContent(response)) };
    if by_token.is_none() && !same_origin(&request) {
        return Err(cross_site());
    }
    match app.backend.end_session(cx, user, session).await {
        Ok(done) => headers::set_revision(&mut response, done.revision),
        Err(Failure::NotFound(_)) => {}
        Err(failure) => return Err(failure.into()),
    }
    Ok(NoContent(response))
}

/// The response with an access token for an account's session, in the body and as a cookie.
pub fn token_response(
    app: &AppState,
    account: &Account,
    session: Option<SessionId>,
    refresh: Option<&OpenedSession>,
    factor_at: Option<Timestamp>,
) -> JsonResult<SessionOut<'static>> {
    let caller = Caller { user: account.user, role: account.rights() };
    let ttl = app.config.token_ttl;
    app.follow_keys();
    let token = app.tokens.grant(
        &Grant {
            caller,
            version: Some(account.version),
            session,
            scopes: None,
            factor_at,
            email_confirmed: None,
        },
        ttl,
        app.config.now_us(),
    );
    let token =
        token.map_err(|error| bugs::internal(format_args!("cannot sign a token: {error}")))?;
    let mut out = SessionOut::new(&token, ttl.as_secs(), account, session);
    if let Some(opened) = refresh {
        out = out.with_refresh(opened);
    }

    let mut response = JsonResponse::new(out);
    set_cookie(app, response.headers_mut(), SESSION_COOKIE, "/", &token, ttl.as_secs());
    Ok(response)
}

/// The response with a session's tokens. The refresh token is in the body or in a cookie.
pub fn session_response(
    app: &AppState,
    opened: &OpenedSession,
    in_body: bool,
    factor_at: Option<Timestamp>,
) -> JsonResult<SessionOut<'static>> {
    let mut response = token_response(
        app,
        &opened.account,
        Some(opened.session),
        in_body.then_some(opened),
        factor_at,
    )?;
    if !in_body {
        let ttl_s = SESSION_TTL.0 / 1000;
        set_cookie(
            app,
            response.headers_mut(),
            REFRESH_COOKIE,
            "/session",
            &opened.refresh_token,
            ttl_s,
        );
        set_cookie(app, response.headers_mut(), LOGGED_IN_COOKIE, "/", "1", ttl_s);
    }
    if let Some(device) = &opened.device {
        set_device(app, response.headers_mut(), device);
    }
    Ok(response)
}

/// Sets the cookie of a known device, so that other people's failed log-ins do not delay this
/// browser.
pub fn set_device(app: &AppState, response: &mut HeaderMap, device: &str) {
    set_cookie(app, response, DEVICE_COOKIE, "/", device, DEVICE_TTL_S);
}

/// Deletes the cookies of a session.
pub fn clear_cookies(app: &AppState, response: &mut HeaderMap) {
    set_cookie(app, response, SESSION_COOKIE, "/", "", 0);
    set_cookie(app, response, REFRESH_COOKIE, "/session", "", 0);
    set_cookie(app, response, LOGGED_IN_COOKIE, "/", "", 0);
}

pub fn set_cookie(
    app: &AppState,
    response: &mut HeaderMap,
    name: &str,
    path: &str,
    value: &str,
    max_age_s: u64,
) {
    let secure = if app.config.secure_cookies { "; Secure" } else { "" };
    let hidden = if name == LOGGED_IN_COOKIE { "" } else { "; HttpOnly" };
    let prefix = cookie_prefix(app, name);
    let cookie = format!(
        "{prefix}{name}={value}; Path={path}; Max-Age={max_age_s}{hidden}; SameSite=Lax{secure}"
    );
    if let Ok(value) = HeaderValue::try_from(cookie) {
        response.append(header::SET_COOKIE, value);
    }
}

/// The client's address, user agent and device. The list of sessions shows where each was opened.
pub fn visitor(app: &AppState, from: IpAddr, request: &HeaderMap) -> Visitor {
    let mut address = from.to_canonical().to_string();
    address.truncate(boxoffice_ledger::accounts::ADDRESS_BYTES_MAX);
    let user_agent =
        request.get(header::USER_AGENT).and_then(|value| value.to_str().ok()).unwrap_or_default();
    let user_agent = user_agent
        .chars()
        .filter(|letter| (' '..='~').contains(letter))
        .take(AGENT_BYTES_MAX)
        .collect();
    Visitor { address, user_agent, device: cookie(app, request, DEVICE_COOKIE).map(str::to_owned) }
}

/// Body of `POST /session`.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct LoginBody {
    email: String,
    password: String,
    /// The present code of the second factor, if the account has one.
    code: Option<String>,
    /// Whether to return the refresh token in the response instead of a cookie.
    #[serde(default)]
    refresh: bool,
}

/// Body of `POST /session/refresh`. Without a token, the cookie is used.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct RefreshBody {
    refresh_token: Option<String>,
}

/// A new access token.
#[derive(Serialize, JsonSchema)]
pub struct SessionOut<'a> {
    #[schemars(extend("const" = "session"))]
    object: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    id: Option<Text<SessionId>>,
    access_token: &'a str,
    #[schemars(extend("const" = "Bearer"))]
    token_type: &'static str,
    expires_in: u64,
    #[serde(skip_serializing_if = "Option::is_none")]
    refresh_token: Option<&'a str>,
    user: AccountOut<'a>,
}

impl<'a> SessionOut<'a> {
    /// An access token that is valid for `expires_in` seconds.
    pub fn new(
        token: &'a str,
        expires_in: u64,
        account: &'a Account,
        session: Option<SessionId>,
    ) -> Self {
        let user = AccountOut::new(account, None);
        let id = session.map(Text);
        Self {
            object: "session",
            id,
            access_token: token,
            token_type: "Bearer",
            expires_in,
            refresh_token: None,
            user,
        }
    }

    /// Adds the refresh token, for clients that store it themselves.
    pub fn with_refresh(mut self, opened: &'a OpenedSession) -> Self {
        self.refresh_token = Some(&opened.refresh_token);
        self
    }
}
