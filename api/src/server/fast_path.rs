//! Responds to the requests of people who wait, `GET .../queue` and `POST .../queue/join`, without
//! the router and the middleware. They are nearly all requests of a large on-sale.
//!
//! It takes only the usual ones: a poll of a cached state, and a join with a valid pass. Both have
//! the same limits per address, headers, metrics and logs as other requests. The session cookie is
//! not read, because the responses do not depend on an account. Everything else goes to the routes
//! of these paths.

use std::net::IpAddr;

use axum::body::Body;
use axum::extract::Request;
use axum::http::{Method, Response, header};
use axum::response::IntoResponse;
use boxoffice_ledger::ids::EventId;
use futures::future::Either;
use hyper::body::Body as _;

use super::exchange::Exchange;
use super::middleware::not_modified;
use crate::backend::Freshness;
use crate::endpoint::{Class, Verb};
use crate::http::headers::MIN_REVISION;
use crate::pages::queue_page;
use crate::route::queue;
use crate::route::queue::pass::{PASS, PassHeader};
use crate::state::App;

/// The response to a request; `None` if it needs the router. The future does not keep the request,
/// so the connection can reuse its buffer.
pub fn respond(
    app: &App,
    request: &Request,
    from: IpAddr,
) -> Option<impl Future<Output = Response<Body>> + use<>> {
    let uri = request.uri();
    let headers = request.headers();
    let suffix = if request.method() == Method::POST { "/queue/join" } else { "/queue" };
    let event: EventId = uri.path().strip_suffix(suffix)?.strip_prefix("/event/")?.parse().ok()?;
    let is_unusual = |name| name == header::AUTHORIZATION || name == MIN_REVISION;
    if uri.query().is_some() || !request.body().is_end_stream() || headers.keys().any(is_unusual) {
        return None;
    }
    match *request.method() {
        Method::GET => {
            let page = app.pages.get(&queue_page::lookup(event, Freshness::Local))?;
            let exchange =
                Exchange::begin(app, Verb::Get, "/event/{id}/queue", Class::Normal, headers);
            let outcome = app
                .limits
                .address(from)
                .map(|()| not_modified(page, headers.get(header::IF_NONE_MATCH)));
            Some(Either::Left(std::future::ready(exchange.end(app, &uri.path(), outcome))))
        }
        Method::POST => {
            let person = PassHeader(headers.get(PASS).cloned()).read(app, event)?.person()?;
            let exchange =
                Exchange::begin(app, Verb::Post, "/event/{id}/queue/join", Class::Normal, headers);
            let app = app.clone();
            Some(Either::Right(async move {
                let joining = async {
                    app.limits.address(from)?;
                    let _permit = app.limits.request()?;
                    let place =
                        app.backend.join_queue(exchange.context(&app, from), event, person).await?;
                    Ok(queue::joined(person, &place).into_response())
                };
                let outcome = exchange.catch_panic(joining).await;
                exchange.end(&app, &format_args!("/event/{event}/queue/join"), outcome)
            }))
        }
        _ => None,
    }
}
