//! Identifies the caller of a request and checks its rights: access tokens, API keys, the page's
//! cookie. A request can do only what its route allows.

use std::time::Instant;

use axum::http::request::Parts;
use axum::http::{HeaderMap, HeaderValue, header};
use boxoffice_ledger::command::{Role, Scope, Scopes};

use super::{Access, Route, Verb};
use crate::auth::api_key;
use crate::backend::{
    Caller, Context, Failure, Freshness, Grant, TokenCheck, TokenStatus, unproved_session,
};
use crate::http::error::{Code, HttpProblem};
use crate::state::{App, AppState};

/// Name of the cookie that carries the page's access token.
pub const SESSION_COOKIE: &str = "boxoffice_session";
/// Name of the cookie that carries the page's refresh token; sent to `/session` only.
pub const REFRESH_COOKIE: &str = "boxoffice_refresh";

/// Name of the cookie that marks a browser in which someone has logged in with a password.
pub const DEVICE_COOKIE: &str = "boxoffice_device";

/// The caller of a request.
pub enum Who {
    /// A request without credentials.
    Visitor,
    /// An account with an access token.
    Person(Grant),
    /// A program with an API key, or a device with a token that has scopes.
    Program(Caller, Scopes),
}

impl Who {
    fn with_token(grant: Grant) -> Self {
        grant.scopes.map_or(Self::Person(grant), |scopes| Self::Program(grant.caller, scopes))
    }

    /// The account that the request acts for.
    pub fn caller(&self) -> Option<Caller> {
        match self {
            Self::Visitor => None,
            Self::Person(grant) => Some(grant.caller),
            Self::Program(caller, _) => Some(*caller),
        }
    }

    /// Whether it is a key that may call this route only by its scope `read`.
    pub fn only_reads(&self, route: &Route) -> bool {
        matches!(self, Self::Program(_, scopes) if route.scope_among(*scopes) == Some(Scope::Read))
    }

    /// The grant of the access token, if there is one.
    pub fn grant(&self) -> Option<Grant> {
        match self {
            Self::Person(grant) => Some(*grant),
            Self::Visitor | Self::Program(..) => None,
        }
    }
}

/// Identifies the caller and checks that they may use this route.
///
/// # Errors
/// 401 for invalid credentials, 403 for insufficient rights.
pub async fn identify(
    app: &App,
    route: &Route,
    parts: &Parts,
    cx: &Context,
) -> Result<Who, HttpProblem> {
    let who = find(app, route.method, &parts.headers, cx).await?;
    if let Err(problem) = allow(route, &who) {
        note_denied(app, route, &who, *cx);
        return Err(problem);
    }
    // Where no account is required, a key without the route's scope counts as no key: the program
    // does not act for the key's owner.
    let Who::Program(caller, scopes) = who else { return Ok(who) };
    let Some(scope) = route.scope_among(scopes) else { return Ok(Who::Visitor) };
    Ok(Who::Program(
        Caller { role: caller.role.min(highest_role(scope, scopes)), ..caller },
        scopes,
    ))
}

/// The most that a handler sees of the role of a key's owner, on a route of this scope. Handlers
/// let higher roles do more.
fn highest_role(scope: Scope, all: Scopes) -> Role {
    match scope {
        Scope::Book | Scope::Tickets if !all.contains(Scope::Events) => Role::Customer,
        Scope::Book | Scope::Tickets | Scope::Events | Scope::Scan | Scope::Read => {
            Role::Coordinator
        }
        Scope::Operate => Role::Operator,
    }
}

async fn find(
    app: &AppState,
    method: Verb,
    headers: &HeaderMap,
    cx: &Context,
) -> Result<Who, HttpProblem> {
    Ok(match bearer(headers)? {
        Some(text) if api_key::is_key(text) => {
            let (caller, scopes) = Box::pin(api_key::owner(&*app.backend, *cx, text))
                .await?
                .ok_or_else(HttpProblem::unauthenticated)?;
            Who::Program(caller, scopes)
        }
        Some(token) => {
            Who::with_token(app.grant_of(token).ok_or_else(HttpProblem::unauthenticated)?)
        }
        // An expired cookie makes the caller a visitor. It is not an error.
        None => match cookie(app, headers, SESSION_COOKIE).and_then(|token| app.grant_of(token)) {
            None => Who::Visitor,
            Some(_) if method != Verb::Get && !same_origin(headers) => return Err(cross_site()),
            Some(grant) => Who::with_token(grant),
        },
    })
}

/// Whether the credentials of a stream's reader are still valid. A stream can stay open longer than
/// its access token is valid.
pub async fn is_still_valid(
    app: &AppState,
    caller: Caller,
    headers: &HeaderMap,
    cx: Context,
) -> bool {
    let Ok(who) = find(app, Verb::Get, headers, &cx).await else { return false };
    let has_role =
        who.caller().is_some_and(|now| now.user == caller.user && now.role >= caller.role);
    has_role && check_token_status(app, &who, &cx, Proof::OfReader).await.is_ok()
}

/// Records a denied request in the audit trail, in the background.
fn note_denied(app: &App, route: &Route, who: &Who, cx: Context) {
    let Some(caller) = who.caller() else { return };
    let Some(times) =
        app.denials.add(caller.user, (route.method.name(), route.path), Instant::now())
    else {
        return;
    };
    let app = app.clone();
    let what = format!("{} {}", route.method.name(), route.path);
    tokio::spawn(async move { app.backend.note_denied(cx, caller, what, times).await });
}

/// Which nodes must confirm that a token may still be used.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Proof {
    /// This node, or a quorum if this node does not know the session. If no quorum confirms in
    /// time, the token still works for reads: its owner may be waiting at the entrance of an event.
    OfReader,
    /// This node, or a quorum if this node does not know the session.
    Local,
    /// A quorum: this node may not have learned yet that access was revoked.
    ByQuorum,
}

/// Whether a quorum must confirm, for a change by this route, that the caller's access has not been
/// revoked. Booking and scanning need no confirmation: they grant no rights that outlive the
/// session.
pub fn needs_quorum(route: &Route) -> bool {
    route.method != Verb::Get && !matches!(route.scope, Some(Scope::Book | Scope::Scan))
}

/// The caller, if their token may still be used. Without it, they count as a visitor where no
/// account is required: a client whose session has ended must be able to log in.
///
/// # Errors
/// 401 on all other routes.
pub async fn with_access(
    app: &AppState,
    route: &Route,
    who: Who,
    cx: &Context,
    proof: Proof,
) -> Result<Who, HttpProblem> {
    if route.access == Access::Public {
        return Ok(Who::Visitor);
    }
    let is_optional = route.access == Access::Optional;
    match (check_token_status(app, &who, cx, proof).await, who) {
        (Ok(email_confirmed), Who::Person(grant)) => {
            Ok(Who::Person(Grant { email_confirmed, ..grant }))
        }
        (Ok(_), who) => Ok(who),
        // Public pages also work while the shard of the account is down.
        (Err(problem), _)
            if is_optional
                && (problem.code == Code::Unauthenticated || proof == Proof::OfReader) =>
        {
            Ok(Who::Visitor)
        }
        (Err(problem), _) => Err(problem),
    }
}

/// Checks that this token may still be used: the account's password or role may have changed, and
/// the session may have ended. Returns whether the account's address is confirmed, if that is
/// known.
///
/// # Errors
/// 401 if it may not be used. 503 if no replica of the account responds.
async fn check_token_status(
    app: &AppState,
    who: &Who,
    cx: &Context,
    proof: Proof,
) -> Result<Option<bool>, HttpProblem> {
    let Who::Person(grant) = who else { return Ok(None) };
    let TokenCheck { status: mut standing, email_confirmed } =
        app.backend.token_status(*cx, grant).await?;
    // Tokens issued with the cluster's secret have no account version that a quorum could confirm.
    let is_proved = proof != Proof::ByQuorum || grant.version.is_none();
    if standing == TokenStatus::Unsure || (standing == TokenStatus::Good && !is_proved) {
        let confirmed = app
            .backend
            .confirmed_token_status(Context { freshness: Freshness::Linearizable, ..*cx }, grant)
            .await;
        standing = if proof == Proof::OfReader {
            confirmed.unwrap_or(TokenStatus::Good)
        } else {
            confirmed?
        };
    }
    if standing == TokenStatus::Good {
        Ok(email_confirmed)
    } else {
        Err(HttpProblem::unauthenticated())
    }
}

/// Before the owner of a mailbox changes anything as a guest, whoever typed her address loses
/// access. Reading ends nothing, because that is usually the same person on another device.
pub async fn end_unproved_session(
    app: &AppState,
    who: &Who,
    cx: &Context,
) -> Result<(), HttpProblem> {
    let Who::Person(Grant {
        caller: Caller { user, role: Role::Guest },
        session: Some(session),
        ..
    }) = *who
    else {
        return Ok(());
    };
    if session == unproved_session(user) {
        return Ok(());
    }
    match app.backend.end_session(*cx, user, unproved_session(user)).await {
        Ok(_) | Err(Failure::NotFound(_)) => Ok(()),
        Err(failure) => Err(failure.into()),
    }
}

fn allow(route: &Route, who: &Who) -> Result<(), HttpProblem> {
    let Access::Role(least) = route.access else { return Ok(()) };
    let caller = who.caller().ok_or_else(HttpProblem::unauthenticated)?;
    if caller.role < least {
        let hint = if caller.role == Role::Customer {
            " If you have it, set up your second factor."
        } else {
            ""
        };
        return Err(HttpProblem::new(
            Code::Forbidden,
            format!("This requires the role {} or higher.{hint}", least.into_str()),
        ));
    }

    let Who::Program(_, scopes) = who else { return Ok(()) };
    match route.scope {
        Some(_) if route.scope_among(*scopes).is_some() => Ok(()),
        Some(scope) => Err(HttpProblem::new(
            Code::Forbidden,
            format!("This requires an API key with the scope {}.", scope.into_str()),
        )),
        None => Err(HttpProblem::new(
            Code::Forbidden,
            "This does not work with an API key. Log in instead.",
        )),
    }
}

/// 403 for a cookie that a page of another site sent.
pub fn cross_site() -> HttpProblem {
    HttpProblem::new(Code::CrossSite, "The request does not come from a page of this site.")
}

pub(super) fn bearer(headers: &HeaderMap) -> Result<Option<&str>, HttpProblem> {
    let Some(value) = headers.get(header::AUTHORIZATION) else { return Ok(None) };
    let text = value.to_str().map_err(|_invalid| HttpProblem::unauthenticated())?;
    match text.split_once(' ') {
        Some((scheme, token)) if scheme.eq_ignore_ascii_case("bearer") => Ok(Some(token.trim())),
        _ => Err(HttpProblem::unauthenticated()),
    }
}

/// Over HTTPS, a prefix makes browsers refuse the cookie from plain HTTP, and `__Host-` also from
/// other subdomains. It needs the path `/`.
pub fn cookie_prefix(app: &AppState, name: &str) -> &'static str {
    match name {
        _ if !app.config.secure_cookies => "",
        SESSION_COOKIE | DEVICE_COOKIE => "__Host-",
        _ => "__Secure-",
    }
}

/// The value of a cookie. `None` if it is missing or empty.
pub fn cookie<'a>(app: &AppState, headers: &'a HeaderMap, name: &str) -> Option<&'a str> {
    prefixed_cookie(headers, cookie_prefix(app, name), name)
}

pub(crate) fn prefixed_cookie<'a>(
    headers: &'a HeaderMap,
    prefix: &str,
    name: &str,
) -> Option<&'a str> {
    let mut pairs = headers
        .get_all(header::COOKIE)
        .iter()
        .filter_map(|value| value.to_str().ok())
        .flat_map(|value| value.split(';'));
    pairs
        .find_map(|pair| pair.trim().strip_prefix(prefix)?.strip_prefix(name)?.strip_prefix('='))
        .filter(|value| !value.is_empty())
}

/// Whether a page of this site sent the request, by the headers that browsers set.
pub fn same_origin(headers: &HeaderMap) -> bool {
    if let Some(site) = headers.get("sec-fetch-site") {
        return site == "same-origin";
    }
    let text = |name| headers.get(name).and_then(|value: &HeaderValue| value.to_str().ok());
    match (text(header::ORIGIN), text(header::HOST)) {
        (Some(origin), Some(host)) => {
            origin.split_once("://").is_some_and(|(_, from)| from.eq_ignore_ascii_case(host))
        }
        _ => false,
    }
}
