//! The state that all routes share.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use axum::http::{HeaderMap, HeaderName, HeaderValue};
use boxoffice_ledger::ids::Hex;
use boxoffice_ledger::time::Timestamp;

use crate::auth::Tokens;
use crate::auth::audit_denials::Denials;
use crate::auth::member::MemberTokens;
use crate::auth::pass::Passes;
use crate::backend::{Backend, Grant};
use crate::config::ApiConfig;
use crate::http::cursor::Cursors;
use crate::http::headers::short_value;
use crate::http::idempotency::Requests;
use crate::http::request_log::RequestLog;
use crate::layout::PriceLists;
use crate::limits::Limits;
use crate::limits::visitor::VisitorMarks;
use crate::live::Hub;
use crate::metrics::Metrics;
use crate::outcomes::Outcomes;
use crate::pages::content_policy::ContentPolicies;
use crate::pages::page_cache::PageCache;
use crate::pages::queue_page::TermSignatures;
use crate::pages::texts::Texts;

/// Header with the id of a request.
pub const REQUEST_ID: HeaderName = HeaderName::from_static("x-request-id");

/// Longest request id that is accepted from a client, in bytes.
const REQUEST_ID_BYTES_MAX: usize = 64;

/// The state of the router, which handlers extract as `State<App>`.
pub type App = Arc<AppState>;

#[boxoffice_macros::send_sync]
pub struct AppState {
    pub backend: Arc<dyn Backend>,
    pub config: ApiConfig,
    pub tokens: Tokens,
    pub policies: ContentPolicies,
    /// Derives the ids of writes.
    pub requests: Requests,
    pub limits: Limits,
    pub denials: Denials,
    /// Layouts and prices by event.
    pub price_lists: PriceLists,
    pub cursors: Cursors,
    pub pages: PageCache,
    /// The texts in the language of the site.
    pub texts: Texts,
    pub queue_terms: TermSignatures,
    /// Passes of queues.
    pub passes: Passes,
    pub member_tokens: MemberTokens,
    pub visitors: VisitorMarks,
    pub request_log: RequestLog,
    /// The OpenAPI document.
    pub openapi: fn() -> &'static str,
    /// Live seat maps.
    pub hub: Arc<Hub>,
    pub ids: RequestIds,
    pub metrics: Metrics,
    /// By route. The node reports those that keep failing.
    pub outcomes: Arc<Outcomes>,
}

impl AppState {
    /// The grant of an access token. `None` if the token is not valid.
    pub fn grant_of(&self, token: &str) -> Option<Grant> {
        self.tokens.check_with_current_keys(token, self.config.now_us(), || self.follow_keys())
    }

    /// The current time, by the cluster's clock.
    pub fn now(&self) -> Timestamp {
        Timestamp(self.config.now_us())
    }

    /// Updates the signing keys to those that this node knows. Returns whether they changed.
    pub fn follow_keys(&self) -> bool {
        let (cluster_id, epochs) = self.backend.signing_epochs();
        self.tokens.use_keys(cluster_id, &epochs).unwrap_or_else(|error| {
            tracing::error!(%error, "failed to derive the signing keys");
            false
        })
    }
}

/// Assigns request ids: the client's own id if it is usable, otherwise a prefix for this process
/// and a counter.
pub struct RequestIds {
    prefix: String,
    next: AtomicU64,
}

impl RequestIds {
    /// The ids of a process. The random bytes distinguish it from other processes.
    pub fn new(process: [u8; 16]) -> Self {
        let prefix = Hex(&process[..5]).to_string();
        Self { prefix, next: AtomicU64::new(1) }
    }

    /// The id of a request with these headers.
    pub fn take(&self, headers: &HeaderMap) -> HeaderValue {
        let usable = |value: &&HeaderValue| {
            (1..=REQUEST_ID_BYTES_MAX).contains(&value.len())
                && value
                    .as_bytes()
                    .iter()
                    .all(|byte| byte.is_ascii_alphanumeric() || b"-_.".contains(byte))
        };
        if let Some(given) = headers.get(REQUEST_ID).filter(usable) {
            return given.clone();
        }
        let number = self.next.fetch_add(1, Ordering::Relaxed);
        short_value(format_args!("{}-{number:x}", self.prefix))
            .unwrap_or(HeaderValue::from_static("none"))
    }
}
