//! Answers the requests of people who wait, `GET` and `POST /event/{id}/queue`, without the router and most of the pipeline. They are
//! nearly all requests of a large on-sale.
//!
//! It takes only the usual ones: a poll of a cached state, and a join with a valid pass. Both have the same limits per address, headers,
//! metrics and logs as other requests. The session cookie is not read, because the answers do not depend on an account. Everything else
//! goes to the routes of these paths.

use std::net::IpAddr;
use std::sync::Arc;

use axum::body::Body;
use axum::extract::Request;
use axum::http::{Method, Response, header};
use boxoffice_ledger::ids::EventId;
use futures::future::Either;
use hyper::body::Body as _;

use crate::call::MIN_REVISION;
use crate::edge::Edge;
use crate::endpoint::{Class, Verb};
use crate::exchange::Exchange;
use crate::route::queue;

/// The answer to a request; `None` if it needs the router. The future does not keep the request, so the connection can reuse its buffer.
pub fn answer(edge: &Arc<Edge>, request: &Request, from: IpAddr) -> Option<impl Future<Output = Response<Body>> + use<>> {
    let (uri, headers) = (request.uri(), request.headers());
    let event: EventId = uri.path().strip_suffix("/queue")?.strip_prefix("/event/")?.parse().ok()?;
    let is_unusual = |name| name == header::AUTHORIZATION || name == MIN_REVISION;
    if uri.query().is_some() || !request.body().is_end_stream() || headers.keys().any(is_unusual) {
        return None;
    }
    match *request.method() {
        Method::GET => {
            let page = edge.queues.get(event, edge.config.now_us())?;
            let exchange = Exchange::begin(edge, Verb::Get, Class::Normal, headers);
            let outcome = edge.limits.address(from).map(|()| page.response(headers));
            Some(Either::Left(std::future::ready(exchange.end(edge, &uri.path(), outcome))))
        }
        Method::POST => {
            let person = queue::pass_of(edge, headers, event)?.person()?;
            let (exchange, edge) = (Exchange::begin(edge, Verb::Post, Class::Normal, headers), Arc::clone(edge));
            Some(Either::Right(async move {
                let joining = async {
                    edge.limits.address(from)?;
                    let _permit = edge.limits.request()?;
                    let place = edge.backend.join_queue(exchange.context(&edge, from), event, person).await?;
                    Ok(queue::joined(person, &place))
                };
                let outcome = exchange.catch_panic(joining).await;
                exchange.end(&edge, &format_args!("/event/{event}/queue"), outcome)
            }))
        }
        _ => None,
    }
}
