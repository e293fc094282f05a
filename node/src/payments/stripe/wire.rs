//! Sends requests to the provider and classifies the responses. Logs neither the key nor the
//! content of requests.

use std::sync::Arc;
use std::time::Instant;

use anyhow::Context;
use boxoffice_cluster_config::request_tag::LOG_TARGET;
use parking_lot::Mutex;
use reqwest::header::{AUTHORIZATION, CONTENT_TYPE, HeaderMap, HeaderName, HeaderValue};
use serde_json::Value;
use tokio::sync::Semaphore;
use tracing::Instrument;

use super::{INTENTS, REFUNDS, reading};
use crate::payments::health::Requests;
use crate::payments::pacer::Pacer;
use crate::payments::{NoResponse, http};
use crate::standby::Standby;

/// The version of Stripe's API that the adapter uses.
pub const API_VERSION: &str = "2024-06-20";

/// How often a request is sent while it gets 429. A new payment is sent once: it waits in the
/// ledger instead.
const TRIES_MAX: usize = 4;

/// The most concurrent requests.
const CONCURRENT_MAX: usize = 1024;

/// Maximum size of a response.
const RESPONSE_BYTES_MAX: usize = 2 * 1024 * 1024;

/// A response about the request itself. Everything else (no response, a server error) is
/// [`NoResponse`].
#[derive(Debug)]
pub enum ApiResponse {
    Object {
        object: Value,
        /// Whether this is the stored response to the first request with the same idempotency key.
        replayed: bool,
    },
    /// Refused for good, with this error object.
    Refused(Value),
    /// The API key is wrong, or lacks a permission.
    Denied(Value),
    /// The request was not sent, or got a 429. It did nothing.
    RateLimited,
    /// No request with this idempotency key can succeed: the first one had other parameters, or
    /// ended with a server error that the provider repeats. That first request may have had an
    /// effect, or may still have one.
    KeySpent,
}

/// A page of a list, newest first.
pub struct Page {
    pub objects: Vec<Value>,
    /// The id of the last object, if the list goes on.
    pub next: Option<String>,
}

pub struct Wire {
    http: reqwest::Client,
    base_url: String,
    headers: HeaderMap,
    pacer: Arc<Pacer>,
    pub standby: Standby,
    requests: Mutex<Requests>,
    concurrent: Semaphore,
}

/// A response that was received completely.
struct Received {
    status: u16,
    replayed: bool,
    body: Value,
}

impl Wire {
    /// Creates a client for the provider with this base URL.
    ///
    /// # Errors
    /// When TLS cannot be set up, or the key is not a valid header value.
    pub fn new(
        base_url: &str,
        key: &str,
        pacer: Arc<Pacer>,
        standby: Standby,
    ) -> anyhow::Result<Self> {
        let mut secret = HeaderValue::try_from(format!("Bearer {key}"))
            .context("the payment provider's key contains invalid characters")?;
        secret.set_sensitive(true);
        let headers = HeaderMap::from_iter([
            (AUTHORIZATION, secret),
            (CONTENT_TYPE, HeaderValue::from_static("application/x-www-form-urlencoded")),
            (HeaderName::from_static("stripe-version"), HeaderValue::from_static(API_VERSION)),
        ]);
        let base_url = base_url.trim_end_matches('/').to_owned();
        let http = http::client(std::slice::from_ref(&base_url))
            .context("cannot create an HTTP client for the payment provider")?;
        Ok(Self {
            http,
            base_url,
            headers,
            pacer,
            standby,
            requests: Mutex::default(),
            concurrent: Semaphore::new(CONCURRENT_MAX),
        })
    }

    /// Reads an object; `None` if it does not exist.
    pub async fn get(
        &self,
        path: &str,
        query: &[(&str, &str)],
    ) -> Result<Option<Value>, NoResponse> {
        let url = format!("{}{path}?{}", self.base_url, encode(query));
        match self.send(path, self.http.get(url)).await? {
            ApiResponse::Object { object, .. } => Ok(Some(object)),
            ApiResponse::Refused(error) => {
                tracing::warn!(
                    path,
                    code = reading::code(&error),
                    "the payment provider refused a query"
                );
                Ok(None)
            }
            ApiResponse::Denied(_) | ApiResponse::RateLimited | ApiResponse::KeySpent => {
                Err(NoResponse)
            }
        }
    }

    /// Reads up to 100 objects that are older than the one with the id `after`. `None` if the query
    /// names an unknown object.
    pub async fn list(
        &self,
        path: &str,
        query: &[(&str, &str)],
        after: Option<&str>,
    ) -> Result<Option<Page>, NoResponse> {
        let paging =
            [("limit", "100")].into_iter().chain(after.map(|after| ("starting_after", after)));
        let query: Vec<(&str, &str)> = query.iter().copied().chain(paging).collect();
        let Some(mut list) = self.get(path, &query).await? else { return Ok(None) };
        let Value::Array(objects) = list["data"].take() else { return Err(NoResponse) };
        let next = objects
            .last()
            .filter(|_| list["has_more"] == true)
            .map(|last| reading::id(last).map(str::to_owned))
            .transpose()?;
        Ok(Some(Page { objects, next }))
    }

    /// `key` is the idempotency key. On standby, nothing is sent.
    pub async fn post(
        &self,
        path: &str,
        key: Option<&str>,
        form: &[(&str, &str)],
    ) -> Result<ApiResponse, NoResponse> {
        if self.standby.is_on() {
            return Err(NoResponse);
        }
        let request = self.http.post(format!("{}{path}", self.base_url)).body(encode(form));
        let request = match key {
            Some(key) => request.header("idempotency-key", key),
            None => request,
        };
        self.send(path, request).await
    }

    /// Reads one intent, without pacing, retries or counting.
    pub async fn probe(&self) -> Result<(), NoResponse> {
        let request = self.build(self.http.get(format!("{}{INTENTS}?limit=1", self.base_url)))?;
        let Received { status, body, .. } = self.exchange(INTENTS, request).await?;
        (status == 429 || (status == 200 && body.is_object())).then_some(()).ok_or(NoResponse)
    }

    /// Reads what the key need not be allowed to read, so a failure says nothing about the account.
    pub async fn get_if_allowed(&self, path: &str) -> Option<Value> {
        match self.send_in_turn(path, self.http.get(format!("{}{path}", self.base_url))).await {
            Ok(ApiResponse::Object { object, .. }) => Some(object),
            _ => None,
        }
    }

    pub fn requests(&self) -> Requests {
        *self.requests.lock()
    }

    /// Logs and counts an error that only the operator can correct.
    pub fn record_account_error(&self, path: &str, error: &Value) {
        let code = reading::code(error);
        let reason = error["message"].as_str().unwrap_or_default();
        tracing::error!(
            path,
            code,
            reason,
            "the payment provider refuses our requests: check the account and the section [payment]"
        );
        let mut requests = self.requests.lock();
        requests.account_errors += 1;
        requests.account_error_at = Some(Instant::now());
    }

    /// Records that the account can take payments.
    pub fn clear_account_error(&self) {
        self.requests.lock().account_error_at = None;
    }

    async fn send(
        &self,
        path: &str,
        request: reqwest::RequestBuilder,
    ) -> Result<ApiResponse, NoResponse> {
        let span = tracing::debug_span!(
            target: LOG_TARGET,
            "payment provider",
            otel.kind = "client",
            url.path = path
        );
        let response = self.send_in_turn(path, request).instrument(span).await;
        match &response {
            Ok(ApiResponse::Denied(error)) => self.record_account_error(path, error),
            Ok(ApiResponse::KeySpent) | Err(NoResponse) => self.requests.lock().no_response += 1,
            Ok(ApiResponse::RateLimited) => {}
            Ok(_) => self.requests.lock().responded += 1,
        }
        response
    }

    async fn send_in_turn(
        &self,
        path: &str,
        request: reqwest::RequestBuilder,
    ) -> Result<ApiResponse, NoResponse> {
        let request = self.build(request)?;
        let endpoint = endpoint(request.method().as_str(), path);
        let is_read = request.method().is_safe();
        let is_new_payment = !is_read && path == INTENTS;
        for _ in 0..if is_new_payment { 1 } else { TRIES_MAX } {
            if !is_new_payment {
                self.pacer.acquire(&endpoint, is_read && path != REFUNDS).await;
            } else if !self.pacer.try_acquire(&endpoint).await {
                break;
            }
            let Received { status, replayed, body } =
                self.exchange(path, request.try_clone().ok_or(NoResponse)?).await?;
            if status != 429 {
                let warn = |_: &NoResponse| {
                    tracing::warn!(
                        path,
                        status,
                        "the payment provider returned an unexpected response"
                    )
                };
                return classify(status, replayed, body).inspect_err(warn);
            }
            // A lock concerns one object. A stranger who sends one payment method many times at
            // once must not slow down all payments.
            if body["error"]["code"] != "lock_timeout" {
                self.pacer.back_off(&endpoint);
            }
        }
        Ok(ApiResponse::RateLimited)
    }

    fn build(&self, request: reqwest::RequestBuilder) -> Result<reqwest::Request, NoResponse> {
        request.headers(self.headers.clone()).build().map_err(|_may_quote_the_key| NoResponse)
    }

    async fn exchange(
        &self,
        path: &str,
        request: reqwest::Request,
    ) -> Result<Received, NoResponse> {
        let _permit = self.concurrent.acquire().await;
        let lost = |error: reqwest::Error| {
            tracing::warn!(
                path,
                error = %error.without_url(),
                "the payment provider did not answer"
            );
            NoResponse
        };
        let mut response = self.http.execute(request).await.map_err(lost)?;
        let status = response.status().as_u16();
        let replayed =
            response.headers().get("idempotent-replayed").is_some_and(|value| value == "true");
        let mut bytes = Vec::new();
        while let Some(chunk) = response.chunk().await.map_err(lost)? {
            if bytes.len() + chunk.len() > RESPONSE_BYTES_MAX {
                tracing::warn!(path, status, "the payment provider's answer is too large");
                return Err(NoResponse);
            }
            bytes.extend_from_slice(&chunk);
        }
        Ok(Received { status, replayed, body: serde_json::from_slice(&bytes).unwrap_or_default() })
    }
}

/// The name under which Stripe limits a request: its method and its path, without the id.
fn endpoint(method: &str, path: &str) -> String {
    let parts: Vec<&str> = path
        .split('/')
        .enumerate()
        .map(|(place, part)| if place == 3 { "ID" } else { part })
        .collect();
    format!("{method} {}", parts.join("/"))
}

/// Classifies a response.
pub fn classify(status: u16, replayed: bool, body: Value) -> Result<ApiResponse, NoResponse> {
    if status == 200 && body.is_object() {
        return Ok(ApiResponse::Object { object: body, replayed });
    }
    let error = &body["error"];
    match (status, error["type"].as_str()) {
        (400, Some("idempotency_error")) => Ok(ApiResponse::KeySpent),
        (500.., _) if replayed => Ok(ApiResponse::KeySpent),
        (400 | 402 | 404, Some("invalid_request_error" | "card_error")) => {
            Ok(ApiResponse::Refused(error.clone()))
        }
        (401 | 403, _) => Ok(ApiResponse::Denied(error.clone())),
        _ => Err(NoResponse),
    }
}

fn encode(pairs: &[(&str, &str)]) -> String {
    form_urlencoded::Serializer::new(String::new()).extend_pairs(pairs).finish()
}
