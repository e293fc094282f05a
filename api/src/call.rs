//! A request as its handler gets it: authenticated, within all limits, completely received, with a valid query.

use std::net::IpAddr;
use std::str::FromStr;
use std::time::Instant;

use axum::extract::Query;
use axum::http::request::Parts;
use axum::http::{HeaderMap, HeaderName, HeaderValue, header};
use boxoffice_cluster_config::request_tag::RequestTag;
use boxoffice_ledger::ids::Request;
use bytes::Bytes;
use percent_encoding::percent_decode_str;

use crate::backend::{Caller, Context, Freshness, Grant, Revision};
use crate::compression::plain_tag;
use crate::error::{Code, HttpProblem};
use crate::json::Expand;

/// Header with the oldest revision that an answer may reflect.
pub const MIN_REVISION: HeaderName = HeaderName::from_static("boxoffice-min-revision");

/// Default number of items in a page.
const PAGE_DEFAULT: usize = 25;
/// Most items in a page.
const PAGE_MAX: usize = 100;
/// Longest cursor, in bytes.
const CURSOR_BYTES_MAX: usize = 512;

/// An accepted request.
pub struct Call {
    /// Method, path, headers and upgrade.
    pub parts: Parts,
    /// The account that the request acts for. `None` for visitors.
    pub caller: Option<Caller>,
    /// The grant of the caller's access token, if there is one.
    pub grant: Option<Grant>,
    /// Address of the client.
    pub address: IpAddr,
    /// Identifies the request in the logs of other nodes.
    pub tag: RequestTag,
    /// The body, at most as long as the route allows.
    pub body: Bytes,
    /// Id and fingerprint of the write, on routes that take an Idempotency-Key.
    pub request: Option<Request>,
    /// When the backend's calls must have returned.
    pub deadline: Instant,
    /// The freshness that the client requested.
    pub freshness: Option<Freshness>,
    /// Parameters of the path.
    pub params: Params,
    /// Parameters of the query. The route knows all of them.
    pub query: Vec<(String, String)>,
}

/// The parameters of a path, percent-decoded.
#[derive(Debug, Default)]
pub struct Params(Vec<(&'static str, String)>);

impl Params {
    /// The value of a parameter; "" if the path has no such parameter.
    pub fn get(&self, name: &str) -> &str {
        self.0.iter().find(|(key, _)| *key == name).map_or("", |(_, value)| value)
    }

    /// Decodes the parameters. `None` if one is not UTF-8 after decoding, or has control characters.
    pub fn decode(raw: &matchit::Params<'static, '_>) -> Option<Self> {
        let decode = |(name, value)| {
            let value = percent_decode_str(value).decode_utf8().ok()?;
            if value.chars().any(char::is_control) { None } else { Some((name, value.into_owned())) }
        };
        raw.iter().map(decode).collect::<Option<_>>().map(Self)
    }
}

impl Call {
    /// The caller, on routes that require one.
    ///
    /// # Errors
    /// 401 for a visitor.
    pub fn user(&self) -> Result<Caller, HttpProblem> {
        self.caller.ok_or_else(unauthenticated)
    }

    /// Id and fingerprint of the write, on routes that take an Idempotency-Key.
    ///
    /// # Errors
    /// 400 if there is none.
    pub fn write(&self) -> Result<Request, HttpProblem> {
        self.request.ok_or_else(|| HttpProblem::new(Code::IdempotencyKeyRequired, "This request requires an Idempotency-Key header."))
    }

    /// The context of a read. Its freshness is `default` unless the client requested another.
    pub fn fresh(&self, default: Freshness) -> Context {
        let freshness = self.freshness.unwrap_or(default);
        Context { deadline: self.deadline, freshness, from: Some(self.address), request: self.tag, grant: self.grant }
    }

    /// The context of a write, or of a read for which any state is recent enough.
    pub fn context(&self) -> Context {
        self.fresh(Freshness::Local)
    }

    /// A parameter of the path, percent-decoded.
    pub fn param(&self, name: &str) -> &str {
        self.params.get(name)
    }

    /// An id in the path.
    ///
    /// # Errors
    /// 404 if it is not an id of this kind, because no object can have it.
    pub fn id<T: FromStr>(&self, name: &str, what: &str) -> Result<T, HttpProblem> {
        self.param(name).parse().map_err(|_| HttpProblem::not_found(what))
    }

    /// A parameter of the query.
    pub fn asked(&self, name: &str) -> Option<&str> {
        self.query.iter().find(|(key, _)| key == name).map(|(_, value)| value.as_str())
    }

    /// `limit` and `cursor`.
    ///
    /// # Errors
    /// 422 if they are out of range.
    pub fn page(&self) -> Result<(usize, Option<&str>), HttpProblem> {
        let limit = match self.asked("limit") {
            None => PAGE_DEFAULT,
            Some(text) => match number::<usize>(text) {
                Some(limit @ 1..=PAGE_MAX) => limit,
                _ => return Err(HttpProblem::field("?limit", "out_of_range", format!("must be a number from 1 to {PAGE_MAX}"))),
            },
        };
        let cursor = self.asked("cursor");
        if cursor.is_some_and(|cursor| cursor.is_empty() || cursor.len() > CURSOR_BYTES_MAX || !cursor.is_ascii()) {
            return Err(HttpProblem::field("?cursor", "invalid", "must be the next_cursor of the previous page"));
        }
        Ok((limit, cursor))
    }

    /// The parameter `expand`.
    ///
    /// # Errors
    /// 422 if it names something that cannot be expanded.
    pub fn expand(&self) -> Result<Expand, HttpProblem> {
        let mut expand = Expand::default();
        for name in self.asked("expand").into_iter().flat_map(|names| names.split(',')) {
            match name {
                "venue" => expand.venue = true,
                "performers" => expand.performers = true,
                "event" => expand.event = true,
                _ => return Err(HttpProblem::field("?expand", "invalid", "must be a comma-separated list of venue, performers and event")),
            }
        }
        Ok(expand)
    }

    /// The version in `If-Match`.
    ///
    /// # Errors
    /// 428 without the header, 412 if it is not an ETag of ours.
    pub fn if_match(&self) -> Result<u64, HttpProblem> {
        let Some(value) = self.parts.headers.get(header::IF_MATCH) else {
            return Err(HttpProblem::new(Code::PreconditionRequired, "Send the object's ETag in If-Match."));
        };
        let tag = value.to_str().unwrap_or_default().trim().trim_start_matches("W/");
        let tag = tag.strip_prefix('"').and_then(|tag| tag.strip_suffix('"')).unwrap_or_default();
        let version = tag.split('-').next().and_then(|version| version.parse().ok());
        version.ok_or_else(|| HttpProblem::new(Code::VersionMismatch, "If-Match is not an ETag of this object."))
    }

    /// Whether the client already has the version with this ETag.
    pub fn has_tag(&self, tag: &[u8]) -> bool {
        has_tag(&self.parts.headers, tag)
    }
}

/// Whether `If-None-Match` lists this ETag, in any content coding.
pub fn has_tag(headers: &HeaderMap, tag: &[u8]) -> bool {
    let Some(tags) = headers.get(header::IF_NONE_MATCH) else { return false };
    tags.as_bytes().split(|&byte| byte == b',').any(|one| plain_tag(one.trim_ascii()) == plain_tag(tag))
}

/// Parses a number in its canonical form: digits only, without leading zeros.
pub fn number<T: FromStr + ToString>(text: &str) -> Option<T> {
    text.parse().ok().filter(|number: &T| number.to_string() == text)
}

/// The `WWW-Authenticate` challenge of every 401.
pub const BEARER: HeaderValue = HeaderValue::from_static("Bearer");

/// 401 with the challenge that HTTP requires.
pub fn unauthenticated() -> HttpProblem {
    HttpProblem::new(Code::Unauthenticated, "Send a valid access token.").header(header::WWW_AUTHENTICATE, BEARER)
}

/// The parameters of the query. Each must be known and may occur only once.
///
/// # Errors
/// 422 for an unknown or repeated parameter, or one with control characters. 400 for a malformed query.
pub fn query(parts: &Parts, known: &[&str]) -> Result<Vec<(String, String)>, HttpProblem> {
    if parts.uri.query().is_none_or(str::is_empty) {
        return Ok(Vec::new());
    }
    let Ok(Query(pairs)) = Query::<Vec<(String, String)>>::try_from_uri(&parts.uri) else {
        return Err(HttpProblem::new(Code::MalformedRequest, "The query is malformed."));
    };
    for (at, (name, value)) in pairs.iter().enumerate() {
        if !known.contains(&name.as_str()) && !["consistency", "min_index"].contains(&name.as_str()) {
            let accepted = if known.is_empty() { String::from("no parameters") } else { known.join(", ") };
            let detail = format!("unknown parameter; this path accepts: {accepted}");
            return Err(HttpProblem::field(format!("?{}", name.escape_default()), "unknown_parameter", detail));
        }
        if pairs[..at].iter().any(|(earlier, _)| earlier == name) {
            return Err(HttpProblem::field(format!("?{name}"), "duplicate", "must occur only once"));
        }
        if value.chars().any(char::is_control) {
            return Err(HttpProblem::field(format!("?{name}"), "invalid", "must not contain control characters"));
        }
    }
    Ok(pairs)
}

/// The freshness that the client requested with `Boxoffice-Min-Revision` or `?min_index=`, or with `?consistency=`.
///
/// # Errors
/// 422 if the requested one is not valid.
pub fn freshness(headers: &HeaderMap, query: &[(String, String)]) -> Result<Option<Freshness>, HttpProblem> {
    let asked = |name: &str| query.iter().find(|(key, _)| key == name).map(|(_, value)| value.as_str());
    let header = headers.get(MIN_REVISION).map(|value| value.to_str().unwrap_or_default());
    if let Some(text) = header.or_else(|| asked("min_index")) {
        let place = if header.is_some() { "Boxoffice-Min-Revision" } else { "?min_index" };
        let asked = match text.split_once(',') {
            None => Revision::parse(text).map(Freshness::AtLeast),
            Some((one, other)) => Revision::parse(one).zip(Revision::parse(other)).map(|(one, other)| Freshness::AtLeastBoth(one, other)),
        };
        let wrong = || HttpProblem::field(place, "invalid", "must be a Boxoffice-Revision such as 3:81263, or two separated by a comma");
        return asked.ok_or_else(wrong).map(Some);
    }
    match asked("consistency") {
        None => Ok(None),
        Some("local") => Ok(Some(Freshness::Local)),
        Some("linearizable") => Ok(Some(Freshness::Linearizable)),
        Some(_) => Err(HttpProblem::field("?consistency", "invalid", "must be local or linearizable")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_have_one_text_form() {
        assert_eq!((number("0"), number("81263")), (Some(0_u64), Some(81_263_u64)));
        for bad in ["", "+5", "-0", "007", " 1", "1.0", "1e3", "18446744073709551616"] {
            assert_eq!(number::<u64>(bad), None, "{bad}");
        }
    }

    #[test]
    fn revisions_have_one_text_form() {
        for text in ["3:81263", "0:0", "12:9:4"] {
            assert_eq!(Revision::parse(text).unwrap().to_string(), text);
        }
        for bad in ["", "3", "3:", ":3", "3:-1", "3:+1", "3:1:2:3", "4294967296:1", "a:b", "3:18446744073709551616"] {
            assert_eq!(Revision::parse(bad), None, "{bad}");
        }
    }
}
