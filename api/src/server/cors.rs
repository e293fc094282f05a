//! Cross-origin requests (CORS). A browser lets pages of other sites read our responses only if
//! their origin is configured. Such pages use an access token. They must not use our cookies, so
//! credentials are not allowed.

use axum::body::Body;
use axum::extract::Request;
use axum::http::{HeaderMap, HeaderValue, Method, Response, StatusCode, header};

use crate::config::ApiConfig;

const METHODS: HeaderValue = HeaderValue::from_static("GET, POST, PATCH, DELETE");
const HEADERS: HeaderValue = HeaderValue::from_static(
    "authorization, content-type, idempotency-key, if-match, if-none-match, \
     boxoffice-member, boxoffice-min-revision, boxoffice-pass, x-request-id",
);
const EXPOSED: HeaderValue = HeaderValue::from_static(
    "boxoffice-revision, boxoffice-age-ms, etag, idempotent-replayed, link, location, ratelimit, \
     ratelimit-policy, retry-after, x-request-id",
);

/// The origin of a request, if it is configured.
pub fn allowed(config: &ApiConfig, headers: &HeaderMap) -> Option<HeaderValue> {
    let origin = headers.get(header::ORIGIN).filter(|_| !config.allowed_origins.is_empty())?;
    config
        .allowed_origins
        .iter()
        .any(|known| known.as_bytes() == origin.as_bytes())
        .then(|| origin.clone())
}

/// Lets pages of this origin read the response.
pub fn allow(headers: &mut HeaderMap, origin: Option<HeaderValue>) {
    let Some(origin) = origin else { return };
    headers.insert(header::ACCESS_CONTROL_ALLOW_ORIGIN, origin);
    headers.insert(header::ACCESS_CONTROL_EXPOSE_HEADERS, EXPOSED);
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
