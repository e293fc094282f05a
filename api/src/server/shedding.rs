//! Refuses holds during an overload, before they are authenticated and parsed. Most requests are
//! refused then, and what a refusal costs is missing for those that are accepted. This includes
//! holds that would have had another response without a log entry, such as 401 or 409.

use std::net::IpAddr;

use axum::body::Body;
use axum::extract::Request;
use axum::http::{Method, Response};

use super::body;
use super::exchange::Exchange;
use crate::backend::Failure;
use crate::endpoint::{Class, Key, Verb};
use crate::route::queue::pass::PASS;
use crate::state::{App, AppState};

/// Why a request is refused at once; `None` for all but holds in an overloaded group. A hold with a
/// pass takes the usual path, because people with a queue session are never refused.
pub fn reason(app: &AppState, request: &Request) -> Option<Failure> {
    let event = request.uri().path().strip_suffix("/hold")?.strip_prefix("/event/")?;
    if request.method() != Method::POST || request.headers().contains_key(PASS) {
        return None;
    }
    app.backend.check_hold_capacity(event.parse().ok()?).err()
}

/// Responds with the refusal. It has the same limits per address, headers, metrics and logs as
/// other requests.
pub fn refuse(
    app: &App,
    request: Request,
    from: IpAddr,
    reason: Failure,
) -> impl Future<Output = Response<Body>> + use<> {
    let exchange =
        Exchange::begin(app, Verb::Post, "/event/{id}/hold", Class::Normal, request.headers())
            .with_key(Key::Required);
    let mut response =
        exchange.end(app, &request.uri().path(), app.limits.address(from).and(Err(reason.into())));
    let app = app.clone();
    let expects_continue = body::expects_continue(request.headers());
    let body = request.into_body();
    async move {
        body::discard(&app, body, expects_continue, &mut response).await;
        response
    }
}
