//! Forwards a request to a replica of its group, if this node has none. That node runs the whole
//! pipeline, so handlers know nothing of it.
//!
//! Public responses are kept for a moment, with one call in flight for each. So all nodes serve a
//! popular event, not only those of its shard.

use std::net::IpAddr;
use std::time::Duration;

use axum::body::Body;
use axum::extract::Request;
use axum::http::request::Parts;
use axum::http::{HeaderMap, HeaderName, HeaderValue, Response, StatusCode, Uri, header};
use boxoffice_cluster_config::trace;
use boxoffice_ledger::ids::{EventId, OrderId, TicketId, UserId};
use boxoffice_ledger::time::Timestamp;
use bytes::Bytes;
use futures::TryStreamExt;
use http_body_util::BodyExt;
use hyper::body::Body as _;

use crate::backend::{Context, ForwardedRequest, ForwardedResponse, Headers, Owner};
use crate::endpoint::authenticate;
use crate::endpoint::extract;
use crate::endpoint::response::HttpResult;
use crate::endpoint::{Access, BODY_BYTES_MAX, BodyKind, Route, UPLOAD_WORK_MAX, Verb};
use crate::http::compression::Coding;
use crate::http::headers;
use crate::pages::page_cache::{Key, Lookup, REMOTE_LIFETIME};
use crate::state::{App, AppState, REQUEST_ID};

/// How long after a request's deadline the replica may still respond: a payment records the
/// provider's answer then.
const GRACE: Duration = Duration::from_secs(3);
/// The header that tells a replica when an upload began. It is signed for its request.
const UPLOAD_START: HeaderName = HeaderName::from_static("boxoffice-upload-start");

/// The owner of a request, if another shard has it. A path with an id that is not valid has none:
/// every node can refuse it.
///
/// # Errors
/// 401 or 403, if the caller is the owner, and may not use the route.
pub async fn owner_elsewhere(
    app: &App,
    route: &Route,
    parts: &Parts,
    cx: &Context,
) -> HttpResult<Option<Owner>> {
    if app.backend.holds_all() {
        return Ok(None);
    }
    let owner = match route.path {
        "/user/ticket" | "/user/ticket/{id}" | "/user/order" | "/user/export" => {
            authenticate::identify(app, route, parts, cx)
                .await?
                .caller()
                .map(|caller| Owner::User(caller.user))
        }
        "/admin/audit" => {
            let group = form_urlencoded::parse(parts.uri.query().unwrap_or_default().as_bytes())
                .find(|(name, _)| name == "group");
            group.map_or(Some(Owner::User(UserId(0))), |(_, number)| {
                extract::number(&number).map(Owner::Group)
            })
        }
        pattern => owner_in_path(pattern, parts.uri.path()),
    };
    Ok(owner.filter(|owner| !app.backend.holds(*owner)))
}

/// The owner that the first parameter of a path names. Routes that only need the catalog have
/// none. Nor have live maps and the way into a queue, where every node does its share of the work.
fn owner_in_path(pattern: &str, path: &str) -> Option<Owner> {
    let (start, rest) = pattern.split_once('{')?;
    let id = percent_encoding::percent_decode_str(path.get(start.len()..)?.split('/').next()?)
        .decode_utf8()
        .ok()?;
    let id = crate::http::text::normalize(&id);
    match (start, rest.split_once('}')?.1) {
        (
            "/event/",
            "" | "/publish" | "/postpone" | "/poster.svg" | "/poster.png" | "/seat/live"
            | "/seat/stream" | "/wait" | "/queue/pass" | "/queue/join",
        ) => None,
        ("/event/", _) => id.parse::<EventId>().ok().map(Owner::Event),
        ("/order/", _) => id.parse::<OrderId>().ok().map(|order| Owner::EventSlot(order.slot())),
        ("/ticket/" | "/user/ticket/" | "/user/transfer/", _) => {
            id.parse::<TicketId>().ok().map(|ticket| Owner::EventSlot(ticket.slot()))
        }
        _ if rest.starts_with("group}") => extract::number(&id).map(Owner::Group),
        _ => None,
    }
}

/// The response of a replica, or a recent copy of it. `id` is the request's id.
pub async fn respond(
    app: &AppState,
    route: &Route,
    cx: Context,
    owner: Owner,
    id: HeaderValue,
    mut parts: Parts,
    body: Bytes,
) -> HttpResult {
    let _permit = app.limits.request()?;
    parts.headers.insert(REQUEST_ID, id);
    let parent = HeaderValue::try_from(trace::parent_for_peer(&tracing::Span::current()));
    parts.headers.extend(
        parent
            .ok()
            .filter(|parent| !parent.is_empty())
            .map(|parent| (HeaderName::from_static("traceparent"), parent)),
    );
    // A large body waits for its turn, and the import of a list takes as many entries as it needs.
    let is_long = body.len() > BODY_BYTES_MAX || route.body_kind == BodyKind::Csv;
    let grace = if is_long { UPLOAD_WORK_MAX } else { GRACE };
    let cx = Context { deadline: cx.deadline + grace, ..cx };
    let target = parts.uri.path_and_query().map_or("", |target| target.as_str());
    let send = async |headers: &HeaderMap| {
        let method = route.method.name().to_owned();
        let target = target.to_owned();
        let body = Vec::from(body);
        Ok(from_wire(
            app.backend
                .forward(
                    cx,
                    owner,
                    ForwardedRequest { method, target, headers: to_pairs(headers), body },
                )
                .await?,
        ))
    };
    let asks_for_more = parts.headers.contains_key(header::AUTHORIZATION)
        || !matches!(extract::requested_freshness(&parts.headers, parts.uri.query()), Ok(None));
    if route.method != Verb::Get || route.access != Access::Public || asks_for_more {
        return send(&parts.headers).await;
    }

    // The caller checks the ETag, and allows the origin.
    parts.headers.remove(header::IF_NONE_MATCH);
    parts.headers.remove(header::ORIGIN);
    parts.headers.remove(header::ACCEPT);
    let key = cache_key(route.path, &parts.uri, Coding::accepted(&parts.headers));
    // The replica compresses the response.
    let lookup = Lookup {
        key,
        coding: Coding::Identity,
        lifetime: Some(REMOTE_LIFETIME),
        may_be_private: true,
    };
    let mut response = app.pages.get_or_render(lookup, || 0, send(&parts.headers)).await?;
    headers::rebase_next_link(response.headers_mut(), &parts.uri);
    Ok(response)
}

/// Adds the present time to the headers of an upload that is forwarded. `id` is the request's id.
pub fn note_upload_start(app: &AppState, id: &HeaderValue, headers: &mut HeaderMap) {
    let sealed = app.cursors.seal(&format!("upload {id:?}"), &app.now().0.to_string());
    headers.extend(HeaderValue::try_from(sealed).ok().map(|value| (UPLOAD_START, value)));
}

/// When an upload began: now, unless another node has received it.
pub fn upload_start(app: &AppState, id: &HeaderValue, headers: &HeaderMap) -> Timestamp {
    let noted = headers.get(UPLOAD_START).and_then(|sealed| {
        app.cursors.open(&format!("upload {id:?}"), sealed.to_str().ok()?)?.parse().ok()
    });
    noted.map_or_else(|| app.now(), Timestamp)
}

/// What selects a public response. Other spellings of a request have the same key, so that they
/// neither reach the replica nor displace other responses.
fn cache_key(pattern: &str, uri: &Uri, coding: Coding) -> Key {
    let path = percent_encoding::percent_decode_str(uri.path()).decode_utf8_lossy();
    let mut query = Vec::from_iter(form_urlencoded::parse(uri.query().unwrap_or("").as_bytes()));
    query.sort();

    let names_only_event = query.is_empty() && pattern.matches('{').count() == 1;
    let request = ("forwarded", crate::http::text::normalize(&path), query, coding);
    if names_only_event { Key::event(request) } else { Key::query(request) }
}

/// Lets `respond` handle a request that another node has forwarded for a client at this address.
pub async fn serve<F: Future<Output = Response<Body>>>(
    forwarded: ForwardedRequest,
    from: IpAddr,
    respond: impl FnOnce(Request, IpAddr) -> F,
) -> Option<ForwardedResponse> {
    let ForwardedRequest { method, target, headers, body } = forwarded;
    let mut request =
        Request::builder().method(&*method).uri(target).body(Body::from(body)).ok()?;
    *request.headers_mut() = from_pairs(headers);
    let (head, body) = respond(request, from).await.into_parts();
    let (body, stream) = match body.size_hint().exact() {
        Some(_) => (body.collect().await.ok()?.to_bytes().into(), None),
        None => (
            Vec::new(),
            Some(Box::pin(TryStreamExt::map_err(body.into_data_stream(), std::io::Error::other))
                as _),
        ),
    };
    Some(ForwardedResponse {
        status: head.status.as_u16(),
        headers: to_pairs(&head.headers),
        body,
        stream,
    })
}

fn from_wire(forwarded: ForwardedResponse) -> Response<Body> {
    let ForwardedResponse { status, headers, body, stream } = forwarded;
    let mut response = Response::new(stream.map_or_else(|| body.into(), Body::from_stream));
    *response.status_mut() =
        StatusCode::from_u16(status).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
    *response.headers_mut() = from_pairs(headers);
    // This node completes the response like its own, which have no such header yet.
    if response.headers().get(header::CACHE_CONTROL) == Some(&headers::NO_STORE) {
        response.headers_mut().remove(header::CACHE_CONTROL);
    }
    response
}

/// The headers without those that concern one connection.
fn to_pairs(headers: &HeaderMap) -> Headers {
    let is_of_connection =
        [header::CONNECTION, header::CONTENT_LENGTH, header::EXPECT, header::TRANSFER_ENCODING];
    let kept = headers.iter().filter(|(name, _)| !is_of_connection.contains(name));
    kept.map(|(name, value)| (name.as_str().to_owned(), value.as_bytes().to_vec())).collect()
}

fn from_pairs(pairs: Headers) -> HeaderMap {
    pairs
        .into_iter()
        .filter_map(|(name, value)| {
            Some((HeaderName::try_from(name).ok()?, HeaderValue::try_from(value).ok()?))
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn spellings_of_a_request_share_one_response() {
        let key = |target| cache_key("/{id}", &Uri::from_static(target), Coding::Gzip);
        assert_eq!(key("/a?b=1&c=2"), key("/%61?&&c=2&b=%31&"));
        assert_ne!(key("/a?b=1"), key("/a?b=2"));
    }

    #[test]
    fn the_owner_is_the_id_that_the_handler_will_read() {
        let event = EventId(77 << 68);
        let ticket = TicketId(5 << 68);
        let escaped = event.to_string().replacen('e', "%65", 1);
        for (pattern, path, owner) in [
            (
                "/event/{id}/hold/{hold}",
                format!("/event/{escaped}/hold/x"),
                Some(Owner::Event(event)),
            ),
            ("/event/{id}/hold", "/event/nonsense/hold".to_owned(), None),
            ("/event/{id}/seat/live", format!("/event/{event}/seat/live"), None),
            (
                "/user/transfer/{id}/accept",
                format!("/user/transfer/{ticket}/accept"),
                Some(Owner::EventSlot(ticket.slot())),
            ),
            (
                "/cluster/group/{group}/leader",
                "/cluster/group/7/leader".to_owned(),
                Some(Owner::Group(7)),
            ),
            ("/venue/{id}", format!("/venue/{event}"), None),
        ] {
            assert_eq!(owner_in_path(pattern, &path), owner, "{path}");
        }
    }
}
