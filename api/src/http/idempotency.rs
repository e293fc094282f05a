//! Identifies writes: one id for each caller, path and Idempotency-Key, and one fingerprint for
//! each content.

use std::borrow::Cow;
use std::sync::atomic::{AtomicU64, Ordering};

use axum::http::{HeaderMap, HeaderName, Method};
use boxoffice_ledger::ids::{Request, RequestId};
use serde_json::Value;

use super::error::{Code, HttpProblem};
use super::{json, text};

/// Header with the client's key of a write.
const KEY: HeaderName = HeaderName::from_static("idempotency-key");
/// Larger bodies are files of seating plans. Parsing them here would block other requests.
const CANONICAL_BYTES_MAX: usize = 2 * 1024 * 1024;

/// Derives request ids. All nodes of a cluster derive the same id for the same request.
pub struct Requests {
    key: [u8; 32],
    process: [u8; 16],
    drawn: AtomicU64,
}

impl Requests {
    /// For a cluster with this secret. `process` is random and makes ids for requests without a
    /// key.
    pub fn new(secret: &[u8; 32], process: [u8; 16]) -> Self {
        Self {
            key: blake3::derive_key("boxoffice 2026 request id", secret),
            process,
            drawn: AtomicU64::new(0),
        }
    }

    /// The id and fingerprint of a request. `scope` is the caller's id or a replacement for it (the
    /// e-mail of a registration), so that equal keys of different callers do not collide.
    pub fn derive(
        &self,
        scope: &[u8],
        method: &Method,
        target: &str,
        key: Option<&str>,
        body: &[u8],
    ) -> Request {
        let (path, query) = target.split_once('?').unwrap_or((target, ""));
        let id = match key {
            Some(key) => {
                self.hash(&[scope, method.as_str().as_bytes(), path.as_bytes(), key.as_bytes()])
            }
            None => self
                .hash(&[&self.process, &self.drawn.fetch_add(1, Ordering::Relaxed).to_le_bytes()]),
        };
        let print = self.hash(&[
            method.as_str().as_bytes(),
            path.as_bytes(),
            canonical_query(query).as_bytes(),
            &canonical_body(body),
        ]);
        #[allow(clippy::cast_possible_truncation)] // The fingerprint has half of the hash's bits.
        Request { id: RequestId(id), fingerprint: print as u64 }
    }

    /// Hashes each part with its length in front, so that different lists of parts never have the
    /// same input.
    fn hash(&self, parts: &[&[u8]]) -> u128 {
        let mut input = Vec::with_capacity(parts.iter().map(|part| 8 + part.len()).sum());
        for part in parts {
            input.extend((part.len() as u64).to_le_bytes());
            input.extend_from_slice(part);
        }
        let mut id = [0_u8; 16];
        id.copy_from_slice(&blake3::keyed_hash(&self.key, &input).as_bytes()[..16]);
        u128::from_le_bytes(id)
    }
}

fn canonical_query(query: &str) -> String {
    let mut pairs: Vec<_> = form_urlencoded::parse(query.as_bytes()).collect();
    pairs.sort();
    form_urlencoded::Serializer::new(String::new()).extend_pairs(pairs).finish()
}

/// JSON with sorted fields, normalised strings and no white space, because a client may serialise
/// a retry differently. Other bodies are not changed.
fn canonical_body(body: &[u8]) -> Cow<'_, [u8]> {
    if body.is_empty() {
        return Cow::Borrowed(b"{}");
    }
    if body.len() > CANONICAL_BYTES_MAX || json::has_many_containers(body) {
        return body.into();
    }
    let canonical =
        serde_json::from_slice(&text::normalize_json(body)).and_then(|mut value: Value| {
            value.sort_all_objects();
            serde_json::to_vec(&value)
        });
    canonical.map_or(body.into(), Cow::Owned)
}

/// 400 for a write without an Idempotency-Key.
pub fn key_required() -> HttpProblem {
    HttpProblem::new(
        Code::IdempotencyKeyRequired,
        "Send an Idempotency-Key header, so that a retry cannot execute twice.",
    )
}

/// The Idempotency-Key of a request, if it has one.
///
/// # Errors
/// 400 if it is empty, too long, not printable, or there is more than one.
pub fn key_of(headers: &HeaderMap) -> Result<Option<&str>, HttpProblem> {
    let mut values = headers.get_all(KEY).iter();
    let Some(value) = values.next() else { return Ok(None) };
    let bytes = value.as_bytes();
    let fits =
        (1..=255).contains(&bytes.len()) && bytes.iter().all(|byte| (0x20..0x7f).contains(byte));
    match value.to_str() {
        Ok(key) if fits && values.next().is_none() => Ok(Some(key)),
        _ => Err(HttpProblem::new(
            Code::IdempotencyKeyRequired,
            "Idempotency-Key must be one value of 1 to 255 printable ASCII characters.",
        )),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_same_request_is_the_same_on_every_node() {
        let secret = [7; 32];
        let one = Requests::new(&secret, [1; 16]);
        let other = Requests::new(&secret, [2; 16]);
        let derive = |node: &Requests, user: &[u8], path: &str, key: Option<&str>, body: &[u8]| {
            node.derive(user, &Method::POST, path, key, body)
        };
        let first = derive(&one, b"u1", "/event/e/hold", Some("k"), b"{}");
        assert_eq!(derive(&other, b"u1", "/event/e/hold", Some("k"), b"{}"), first);
        assert_ne!(derive(&one, b"u2", "/event/e/hold", Some("k"), b"{}").id, first.id);
        assert_ne!(derive(&one, b"u1", "/event/f/hold", Some("k"), b"{}").id, first.id);
        assert_ne!(derive(&one, b"u1", "/event/e/hold", Some("l"), b"{}").id, first.id);

        let other_body = derive(&one, b"u1", "/event/e/hold", Some("k"), br#"{"a":1}"#);
        assert_eq!(other_body.id, first.id);
        assert_ne!(other_body.fingerprint, first.fingerprint);
        // The query is part of the content, not of the id.
        let other_query = derive(&one, b"u1", "/event/e/hold?fix=true", Some("k"), b"{}");
        assert_eq!(other_query.id, first.id);
        assert_ne!(other_query.fingerprint, first.fingerprint);

        // Without a key, every request is a new one on every node.
        let ids = [&one, &one, &other].map(|node| derive(node, b"u1", "/x", None, b"").id);
        assert!(ids[0] != ids[1] && ids[0] != ids[2] && ids[1] != ids[2]);
        // The boundaries between the parts count.
        assert_ne!(
            derive(&one, b"u1", "/a", Some("bc"), b"").id,
            derive(&one, b"u1", "/ab", Some("c"), b"").id
        );
    }

    /// During an upgrade, a retry can reach a node of another version.
    #[test]
    fn the_hashed_bytes_never_change() {
        let key = blake3::derive_key("boxoffice 2026 request id", &[7; 32]);
        let hash = |text: &str| blake3::keyed_hash(&key, text.replace('_', "\0").as_bytes());
        let node = Requests::new(&[7; 32], [1; 16]);
        let request = node.derive(b"u1", &Method::POST, "/x?a=1", Some("k"), b"[1, 2]");

        let id = hash("\x02_______u1\x04_______POST\x02_______/x\x01_______k");
        assert_eq!(request.id.0.to_le_bytes(), id.as_bytes()[..16]);
        let print = hash("\x04_______POST\x02_______/x\x03_______a=1\x05_______[1,2]");
        assert_eq!(request.fingerprint.to_le_bytes(), print.as_bytes()[..8]);
    }

    #[test]
    fn the_spelling_of_a_request_does_not_count() {
        let node = Requests::new(&[7; 32], [1; 16]);
        let derive = |target, body: &str| {
            node.derive(b"u1", &Method::POST, target, Some("k"), body.as_bytes())
        };
        let first = derive("/x?a=1&b=2", r#"{"a":[1,2],"b":{"c":"\u00e4","d":1}}"#);
        assert_eq!(
            derive("/x?b=2&a=%31", r#"{"b": {"d": 1, "c": "a\u0308"}, "a": [1, 2]}"#),
            first
        );
        assert_ne!(derive("/x", r#"{"a":[1,2]}"#), derive("/x", r#"{"a":[2,1]}"#));
        assert_eq!(derive("/x", ""), derive("/x", "{ }"));
    }

    #[test]
    fn keys_are_short_and_printable() {
        let key = |value: &[u8]| {
            let mut headers = HeaderMap::new();
            headers.insert("idempotency-key", axum::http::HeaderValue::from_bytes(value).unwrap());
            key_of(&headers).map(|key| key.map(str::len)).map_err(|problem| problem.code)
        };
        assert_eq!(key(b"a"), Ok(Some(1)));
        assert_eq!(key(&[b'a'; 255]), Ok(Some(255)));
        for bad in [&b""[..], &[b'a'; 256], b"\xc3\xa4", b"a\tb"] {
            assert_eq!(key(bad), Err(Code::IdempotencyKeyRequired));
        }
        assert_eq!(key_of(&HeaderMap::new()).unwrap(), None);
    }
}
