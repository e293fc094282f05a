//! The headers that many routes share: revision and age, ETags, caching, and links to the next
//! page.

use std::fmt;
use std::io::Write;
use std::time::Duration;

use axum::http::{HeaderMap, HeaderName, HeaderValue, Uri, header};

use super::compression::plain_tag;
use crate::backend::{ReadPosition, Revision, Written};

/// Header of the revision that a response reflects.
pub const REVISION: HeaderName = HeaderName::from_static("boxoffice-revision");
/// Header of the age of a read, in milliseconds.
pub const AGE_MS: HeaderName = HeaderName::from_static("boxoffice-age-ms");
/// Header of a response that repeats the outcome of an earlier request with the same key.
pub const REPLAYED: HeaderName = HeaderName::from_static("idempotent-replayed");
/// Header with the oldest revision that a response may reflect.
pub const MIN_REVISION: HeaderName = HeaderName::from_static("boxoffice-min-revision");
/// Header with the language in which the client shows the shop.
pub const LANGUAGE: HeaderName = HeaderName::from_static("boxoffice-language");

/// The `WWW-Authenticate` challenge of every 401.
pub const BEARER: HeaderValue = HeaderValue::from_static("Bearer");
/// Lets any client or cache reuse a response for a second. The middleware removes it if the client
/// requested a certain freshness.
pub const CACHE_BRIEFLY: HeaderValue =
    HeaderValue::from_static("public, max-age=1, stale-while-revalidate=5");
/// Clients may keep the response, but must ask whether it is current before each use.
pub const REVALIDATE: HeaderValue = HeaderValue::from_static("no-cache");
/// For every response whose handler says nothing else.
pub const NO_STORE: HeaderValue = HeaderValue::from_static("private, no-store");
/// For what never changes.
pub const CACHE_FOREVER: HeaderValue =
    HeaderValue::from_static("public, max-age=31536000, immutable");
/// The `Vary` of a handler whose path has several representations. [`set_vary`] completes it.
pub const VARY_ACCEPT: HeaderValue = HeaderValue::from_static("accept");
/// Content security policy of an image that is opened as a page: it can load and run nothing.
pub const SANDBOX: HeaderValue = HeaderValue::from_static("default-src 'none'; sandbox");

/// Capacity for the headers of most responses, so that their table is allocated once.
pub const HEADERS_USUAL: usize = 12;

/// The first media type in the `Accept` header.
pub fn preferred_type(headers: &HeaderMap) -> Option<&str> {
    Some(headers.get(header::ACCEPT)?.to_str().ok()?.split([',', ';']).next()?.trim())
}

/// Longest text of [`short_value`], in bytes. Two revisions have at most 105.
const SHORT_BYTES_MAX: usize = 128;

/// The value of a header with a short text, such as a revision. The text is written on the stack,
/// so that only the value is allocated. `None` if it is too long or has control characters.
pub fn short_value(text: impl fmt::Display) -> Option<HeaderValue> {
    let mut bytes = [0_u8; SHORT_BYTES_MAX];
    let mut rest = &mut bytes[..];
    write!(rest, "{text}").ok()?;
    let length = SHORT_BYTES_MAX - rest.len();
    HeaderValue::from_bytes(&bytes[..length]).ok()
}

/// Sets the headers of a write.
pub fn set_written<T>(headers: &mut HeaderMap, written: &Written<T>) {
    set_revision(headers, written.revision);
    if written.replayed {
        headers.insert(REPLAYED, HeaderValue::from_static("true"));
    }
}

/// Sets the headers of a read.
pub fn set_read(headers: &mut HeaderMap, revision: Revision, age_ms: u64) {
    set_revision(headers, revision);
    headers.insert(AGE_MS, HeaderValue::from(age_ms));
}

/// Sets the headers of a read from two groups.
pub fn set_read_position(headers: &mut HeaderMap, reach: ReadPosition) {
    if let Some(value) = short_value(format_args!("{},{}", reach.catalog, reach.sale)) {
        headers.insert(REVISION, value);
    }
    headers.insert(AGE_MS, HeaderValue::from(reach.age_ms));
}

/// The age of a read, if the response has one.
pub fn age_ms(headers: &HeaderMap) -> Option<u64> {
    headers.get(AGE_MS)?.to_str().ok()?.parse().ok()
}

/// Adds the time for which a response was kept to the age of its read.
pub fn add_age(headers: &mut HeaderMap, kept: Duration) {
    if let Some(age_ms) = age_ms(headers) {
        headers.insert(AGE_MS, age_ms.saturating_add(kept.as_millis() as u64).into());
    }
}

pub fn set_revision(headers: &mut HeaderMap, revision: Revision) {
    if let Some(value) = short_value(revision) {
        headers.insert(REVISION, value);
    }
}

/// Sets the ETag to this version, in quotes. The middleware responds to a GET with 304 if the
/// client already has it.
pub fn set_etag(headers: &mut HeaderMap, version: impl fmt::Display) {
    headers.extend(short_value(format_args!("\"{version}\"")).map(|tag| (header::ETAG, tag)));
}

/// Sets `Vary` on a response that a cache may keep, or on its 304. It names every request header
/// that can change the response of any route, also if this request lacks it: the cache must not
/// serve the response to one that has it. Cookies are not among them, because they only change
/// responses that no cache may keep. It is one line, because some caches read only the last.
pub fn set_vary(headers: &mut HeaderMap) {
    const USUAL: HeaderValue =
        HeaderValue::from_static("accept-encoding, origin, authorization, boxoffice-min-revision");
    const WITH_ACCEPT: HeaderValue = HeaderValue::from_static(
        "accept, accept-encoding, origin, authorization, boxoffice-min-revision",
    );
    let names = if headers.get(header::VARY) == Some(&VARY_ACCEPT) { WITH_ACCEPT } else { USUAL };
    headers.insert(header::VARY, names);
}

/// Whether shared caches may keep the response, because it is the same for everyone.
pub fn is_public(headers: &HeaderMap) -> bool {
    headers.get(header::CACHE_CONTROL).is_some_and(|value| value.as_bytes().starts_with(b"public"))
}

/// Lets even those sites load an image or a script that block all others (COEP).
pub fn allow_embedding(headers: &mut HeaderMap) {
    headers.insert("cross-origin-resource-policy", HeaderValue::from_static("cross-origin"));
}

/// A version for content that has none: the start of its hash.
pub fn content_version(content: &[u8]) -> String {
    blake3::hash(content).to_hex()[..16].to_owned()
}

/// Whether `If-None-Match` lists this ETag, in any content coding.
pub fn lists_tag(if_none_match: Option<&HeaderValue>, tag: &[u8]) -> bool {
    if_none_match.is_some_and(|tags| {
        tags.as_bytes()
            .split(|&byte| byte == b',')
            .any(|one| plain_tag(one.trim_ascii()) == plain_tag(tag))
    })
}

/// The `Link` header for the next page: `uri` with another value of one query parameter. `value`
/// must be percent-encoded.
pub fn next_link(uri: &Uri, name: &str, value: &str) -> Option<HeaderValue> {
    let pairs = uri.query().unwrap_or_default().split('&');
    let kept: String = pairs
        .filter(|pair| !pair.is_empty() && pair.split('=').next() != Some(name))
        .flat_map(|pair| [pair, "&"])
        .collect();
    HeaderValue::try_from(format!("<{}?{kept}{name}={value}>; rel=\"next\"", uri.path())).ok()
}

/// Makes the [`next_link`] of a cached response continue `uri`. The client for which it was
/// rendered may have spelled the request differently.
pub fn rebase_next_link(headers: &mut HeaderMap, uri: &Uri) {
    let rebased = headers.get(header::LINK).and_then(|link| {
        let (target, _) = str::from_utf8(link.as_bytes()).ok()?.rsplit_once('>')?;
        let (name, value) = target.rsplit(['?', '&']).next()?.split_once('=')?;
        next_link(uri, name, value)
    });
    if let Some(link) = rebased {
        headers.insert(header::LINK, link);
    }
}
