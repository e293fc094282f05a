//! Step-up authentication: what would outlast a stolen session needs a recent second factor.
//!
//! The time of the code is in the access token, so every node can check it. Only the client that
//! entered the code gets that token: a copy of the session's refresh token gains nothing.

use boxoffice_ledger::time::{Millis, Timestamp};
use futures::future::BoxFuture;

use super::Route;
use super::authenticate::Who;
use super::response::HttpResult;
use crate::backend::{Caller, Context, Freshness, Grant, SecondFactor};
use crate::http::error::{Code, HttpProblem};
use crate::state::AppState;

/// How long a code counts as recent.
const RECENT_FOR: Millis = Millis::from_mins(5);

/// Which requests to a route need a recent second factor.
#[derive(Clone, Copy)]
pub enum StepUp {
    Never,
    Always,
    /// All but those for which the function returns true, because they only take access away.
    Unless(fn(Inspected<'_>) -> BoxFuture<'_, HttpResult<bool>>),
}

/// A request that may be a revocation.
#[derive(Clone, Copy)]
pub struct Inspected<'a> {
    pub app: &'a AppState,
    /// Its reads are linearizable.
    pub cx: Context,
    pub caller: Caller,
    /// The second segment of the path, as it was sent; empty if there is none.
    pub id: &'a str,
    pub body: &'a [u8],
}

/// Binds only sessions of accounts that have a factor, and only if the setting is on. For an
/// upload, the code must have been recent at its start.
///
/// # Errors
/// 403 `step_up_required`. 503 if the account's group has no quorum.
pub async fn check(
    app: &AppState,
    route: &Route,
    who: &Who,
    cx: &Context,
    upload_start: Option<Timestamp>,
    path: &str,
    body: &[u8],
) -> HttpResult<()> {
    if matches!(route.step_up, StepUp::Never) || !app.config.requires_step_up {
        return Ok(());
    }
    // Tokens from the cluster's secret have no version.
    let Some(Grant { caller, version: Some(_), factor_at, .. }) = who.grant() else {
        return Ok(());
    };
    if factor_at.is_some_and(|at| upload_start.unwrap_or_else(|| app.now()) < at.plus(RECENT_FOR)) {
        return Ok(());
    }

    let cx = Context { freshness: Freshness::Linearizable, ..*cx };
    if app.backend.account(cx, caller.user).await?.value.second_factor != SecondFactor::Enabled {
        return Ok(());
    }
    let id = path.split('/').nth(2).unwrap_or_default();
    if let StepUp::Unless(is_revocation) = route.step_up
        && is_revocation(Inspected { app, cx, caller, id, body }).await?
    {
        return Ok(());
    }
    Err(HttpProblem::new(
        Code::StepUpRequired,
        "This needs a code from your authenticator app, entered in the last five minutes.",
    ))
}
