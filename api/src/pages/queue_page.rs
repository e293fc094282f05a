//! The public state of queues, which everyone who waits asks for again and again. Each node renders
//! and signs it at most once per second, and serves it from memory. The terms and the draw change
//! only a few times, so each version is signed once.

use std::sync::Arc;

use axum::body::Body;
use axum::http::{HeaderMap, HeaderValue, Response, StatusCode, header};
use boxoffice_ledger::ids::EventId;
use bytes::Bytes;
use serde::Serialize;

use crate::auth::{KeyError, Tokens};
use crate::cache::Cache;
use crate::http::headers::{self, HEADERS_USUAL};

/// Queues in the cache.
const QUEUES_MAX: usize = 1024;

/// How long a page is served, in microseconds.
const TTL_US: u64 = 1_000_000;

/// A cache between a node and a million pages can serve almost all of them.
const PUBLIC: HeaderValue =
    HeaderValue::from_static("public, max-age=2, stale-while-revalidate=10");

/// The rendered state of a queue.
pub struct QueuePage {
    body: Bytes,
    tag: HeaderValue,
    rendered_us: u64,
}

/// The pages that a node keeps in memory.
pub struct QueuePages {
    states: Cache<EventId, Arc<QueuePage>>,
    /// The signatures of terms, by the hash of their text.
    signatures: Cache<blake3::Hash, String>,
}

impl Default for QueuePages {
    fn default() -> Self {
        Self { states: Cache::new(QUEUES_MAX), signatures: Cache::new(QUEUES_MAX) }
    }
}

impl QueuePages {
    /// The page of an event's queue, unless it is too old.
    pub fn get(&self, event: EventId, now_us: u64) -> Option<Arc<QueuePage>> {
        self.states.get(&event).filter(|page| now_us.abs_diff(page.rendered_us) < TTL_US)
    }

    /// Renders a queue, signs it and keeps the page.
    pub fn put(
        &self,
        event: EventId,
        queue: &impl Serialize,
        tokens: &Tokens,
        now_us: u64,
    ) -> Result<Arc<QueuePage>, KeyError> {
        let mut body = signed_part(queue);
        let signature = tokens.sign_queue_text(&body)?;
        body.extend_from_slice(format!(",\"signature\":\"{signature}\"}}").as_bytes());
        let tag = format!("\"{}\"", headers::content_version(&body));
        let tag = HeaderValue::try_from(tag).unwrap_or(HeaderValue::from_static("\"\""));
        let page = Arc::new(QueuePage { body: body.into(), tag, rendered_us: now_us });
        self.states.put(event, Arc::clone(&page));
        Ok(page)
    }

    /// The signature that follows these terms, as their last member.
    pub fn sign_terms(&self, terms: &impl Serialize, tokens: &Tokens) -> Result<String, KeyError> {
        let text = signed_part(terms);
        let hash = blake3::hash(&text);
        if let Some(signature) = self.signatures.get(&hash) {
            return Ok(signature);
        }
        let signature = tokens.sign_queue_text(&text)?;
        self.signatures.put(hash, signature.clone());
        Ok(signature)
    }
}

impl QueuePage {
    /// The response to a request with these headers.
    pub fn response(&self, request: &HeaderMap) -> Response<Body> {
        let is_known = headers::lists_tag(request.get(header::IF_NONE_MATCH), self.tag.as_bytes());
        let mut response =
            Response::new(if is_known { Body::empty() } else { Body::from(self.body.clone()) });
        let headers = response.headers_mut();
        headers.reserve(HEADERS_USUAL);
        headers.insert(header::ETAG, self.tag.clone());
        headers.insert(header::CACHE_CONTROL, PUBLIC);
        if is_known {
            *response.status_mut() = StatusCode::NOT_MODIFIED;
        } else {
            headers.insert(header::CONTENT_TYPE, HeaderValue::from_static("application/json"));
        }
        response
    }
}

/// The JSON text of an object without its closing brace: a signature covers everything before it.
fn signed_part(object: &impl Serialize) -> Vec<u8> {
    let mut text = serde_json::to_vec(object).unwrap_or_default();
    text.pop();
    text
}
