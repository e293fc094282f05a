//! The public state of queues, which everyone who waits asks for again and again. Each node renders
//! and signs it at most once per second. The terms and the draw change only a few times, so each
//! version is signed once.

use std::time::Duration;

use axum::http::{HeaderValue, header};
use axum::response::Response;
use boxoffice_ledger::ids::EventId;
use serde::Serialize;

use super::page_cache::{BRIEF_LIFETIME, Key, Lookup};
use crate::auth::{KeyError, Tokens};
use crate::backend::Freshness;
use crate::cache::Cache;
use crate::http::compression::Coding;
use crate::http::headers;

/// Signatures in the cache.
const SIGNATURES_MAX: usize = 1024;

/// A cache between a node and a million pages can serve almost all of them.
const PUBLIC: HeaderValue =
    HeaderValue::from_static("public, max-age=2, stale-while-revalidate=10");

/// A request for the state of a queue. Every join changes it, so only its age counts. A request for
/// a certain freshness does not get an older page.
pub fn lookup(event: EventId, freshness: Freshness) -> Lookup {
    let lifetime = if freshness == Freshness::Local { BRIEF_LIFETIME } else { Duration::ZERO };
    Lookup {
        key: Key::event(("queue", event)),
        coding: Coding::Identity,
        lifetime: Some(lifetime),
        may_be_private: false,
    }
}

/// The state of a queue, with its signature as the last member.
pub fn render(queue: &impl Serialize, tokens: &Tokens) -> Result<Response, KeyError> {
    let mut body = signed_part(queue);
    let signature = tokens.sign_queue_text(&body)?;
    body.extend_from_slice(format!(",\"signature\":\"{signature}\"}}").as_bytes());

    let version = headers::content_version(&body);
    let mut response = Response::new(body.into());
    let headers = response.headers_mut();
    headers.insert(header::CONTENT_TYPE, HeaderValue::from_static("application/json"));
    headers.insert(header::CACHE_CONTROL, PUBLIC);
    headers::set_etag(headers, version);
    Ok(response)
}

/// The signatures of terms, by the hash of their text. Joins make the page of the terms outdated,
/// but rarely change it.
pub struct TermSignatures(Cache<blake3::Hash, String>);

impl Default for TermSignatures {
    fn default() -> Self {
        Self(Cache::new(SIGNATURES_MAX))
    }
}

impl TermSignatures {
    /// The signature that follows these terms, as their last member.
    pub fn sign(&self, terms: &impl Serialize, tokens: &Tokens) -> Result<String, KeyError> {
        let text = signed_part(terms);
        let hash = blake3::hash(&text);
        if let Some(signature) = self.0.get(&hash) {
            return Ok(signature);
        }
        let signature = tokens.sign_queue_text(&text)?;
        self.0.put(hash, signature.clone());
        Ok(signature)
    }
}

/// The JSON text of an object without its closing brace: a signature covers everything before it.
fn signed_part(object: &impl Serialize) -> Vec<u8> {
    let mut text = serde_json::to_vec(object).unwrap_or_default();
    text.pop();
    text
}
