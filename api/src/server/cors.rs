//! Cross-origin requests (CORS). Pages of a configured origin may use the whole API, with an access
//! token. All other pages may read only the public responses of routes that allow any origin.
//! Neither may use our cookies, so credentials are never allowed.

use axum::body::Body;
use axum::extract::Request;
use axum::http::{HeaderMap, HeaderValue, Method, Response, StatusCode, header};

use crate::config::ApiConfig;
use crate::endpoint::Route;
use crate::http::headers::is_public;

const METHODS: HeaderValue = HeaderValue::from_static("GET, POST, PUT, PATCH, DELETE");
const HEADERS: HeaderValue = HeaderValue::from_static(
    "authorization, content-type, idempotency-key, if-match, if-none-match, \
     boxoffice-language, boxoffice-member, boxoffice-min-revision, boxoffice-pass, x-request-id",
);
const EXPOSED: HeaderValue = HeaderValue::from_static(
    "boxoffice-revision, boxoffice-age-ms, etag, idempotent-replayed, link, location, ratelimit, \
     ratelimit-policy, retry-after, x-request-id",
);

/// The origin of a request, if it is configured.
pub fn allowed(config: &ApiConfig, headers: &HeaderMap) -> Option<HeaderValue> {
    let mut known = config.allowed_origins.iter();
    known.find_map(|known| headers.get(header::ORIGIN).filter(|origin| *origin == known)).cloned()
}

/// Lets pages of this origin read the response.
pub fn allow(headers: &mut HeaderMap, origin: Option<HeaderValue>) {
    let Some(origin) = origin else { return };
    headers.insert(header::ACCESS_CONTROL_ALLOW_ORIGIN, origin);
    headers.insert(header::ACCESS_CONTROL_EXPOSE_HEADERS, EXPOSED);
}

/// Whether the response to this request needs [`allow_any`].
pub fn is_open(route: &Route, headers: &HeaderMap) -> bool {
    route.allows_any_origin
        && headers.contains_key(header::ORIGIN)
        && !headers.contains_key(header::AUTHORIZATION)
}

/// Lets pages of any origin read an error, or a response that is the same for everyone. A draft is
/// neither.
pub fn allow_any(response: &mut Response<Body>) {
    let is_readable = response.status().as_u16() >= 400 || is_public(response.headers());
    if is_readable && !response.headers().contains_key(header::ACCESS_CONTROL_ALLOW_ORIGIN) {
        allow(response.headers_mut(), Some(HeaderValue::from_static("*")));
    }
}

/// The response to a preflight request of a configured origin. `None` for all other requests.
pub fn preflight(config: &ApiConfig, request: &Request) -> Option<Response<Body>> {
    if request.method() != Method::OPTIONS
        || !request.headers().contains_key(header::ACCESS_CONTROL_REQUEST_METHOD)
    {
        return None;
    }
    let origin = allowed(config, request.headers())?;
    let mut response = Response::new(Body::empty());
    *response.status_mut() = StatusCode::NO_CONTENT;
    let headers = response.headers_mut();
    headers.insert(header::ACCESS_CONTROL_ALLOW_METHODS, METHODS);
    headers.insert(header::ACCESS_CONTROL_ALLOW_HEADERS, HEADERS);
    headers.insert(header::ACCESS_CONTROL_MAX_AGE, HeaderValue::from_static("600"));
    allow(headers, Some(origin));
    Some(response)
}
