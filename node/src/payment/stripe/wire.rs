//! Sends requests to the provider and classifies the responses. Logs neither the key nor the content of requests.

use std::sync::Arc;

use anyhow::Context;
use reqwest::header::{AUTHORIZATION, CONTENT_TYPE, HeaderMap, HeaderName, HeaderValue};
use serde_json::Value;

use crate::payment::pacer::Pacer;
use crate::payment::{NoResponse, http};

/// The version of Stripe's API that the adapter uses.
pub const API_VERSION: &str = "2024-06-20";

/// Maximum size of a response.
const RESPONSE_BYTES_MAX: usize = 2 * 1024 * 1024;

/// A response about the request itself. Everything else (no response, a server error, a rate limit, a wrong key) is [`NoResponse`].
#[derive(Debug)]
pub enum ApiResponse {
    Object {
        object: Value,
        /// Whether this is the stored response to the first request with the same idempotency key.
        replayed: bool,
    },
    /// Refused for good.
    Refused {
        /// The decline code, or else the error code.
        code: String,
        /// The payment intent that it concerns, if one exists.
        object: Option<Value>,
        /// Whether this is the stored response to the first request with the same idempotency key.
        replayed: bool,
    },
    /// The idempotency key was used before, with other parameters.
    KeyReused,
}

pub struct Wire {
    http: reqwest::Client,
    base_url: String,
    headers: HeaderMap,
    pacer: Arc<Pacer>,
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
    pub fn new(base_url: &str, key: &str, pacer: Arc<Pacer>) -> anyhow::Result<Self> {
        let mut secret =
            HeaderValue::try_from(format!("Bearer {key}")).context("the payment provider's key contains invalid characters")?;
        secret.set_sensitive(true);
        let headers = HeaderMap::from_iter([
            (AUTHORIZATION, secret),
            (CONTENT_TYPE, HeaderValue::from_static("application/x-www-form-urlencoded")),
            (HeaderName::from_static("stripe-version"), HeaderValue::from_static(API_VERSION)),
        ]);
        let base_url = base_url.trim_end_matches('/').to_owned();
        let http = http::client(std::slice::from_ref(&base_url)).context("cannot create an HTTP client for the payment provider")?;
        Ok(Self { http, base_url, headers, pacer })
    }

    pub async fn get(&self, path: &str, query: &[(&str, &str)]) -> Result<ApiResponse, NoResponse> {
        let url = format!("{}{path}?{}", self.base_url, encode(query));
        self.send(path, self.http.get(url)).await
    }

    /// `key` is the idempotency key.
    pub async fn post(&self, path: &str, key: Option<&str>, form: &[(&str, &str)]) -> Result<ApiResponse, NoResponse> {
        let request = self.http.post(format!("{}{path}", self.base_url)).body(encode(form));
        let request = match key {
            Some(key) => request.header("idempotency-key", key),
            None => request,
        };
        self.send(path, request).await
    }

    async fn send(&self, path: &str, request: reqwest::RequestBuilder) -> Result<ApiResponse, NoResponse> {
        // No buyer waits for captures and refunds, and they keep no seats pinned.
        let is_background = path.ends_with("/capture") || path.starts_with("/v1/refunds");
        let turn = if is_background { Some(self.pacer.acquire_background().await) } else { self.pacer.acquire_urgent().await };
        let Some(turn) = turn else {
            tracing::warn!(path, "did not send a request to the payment provider, because too many are waiting");
            return Err(NoResponse);
        };
        let received = self.exchange(path, request).await;
        turn.end(received.as_ref().ok().map(|received| received.status));
        let Received { status, replayed, body } = received?;
        classify(status, replayed, body)
            .inspect_err(|NoResponse| tracing::warn!(path, status, "the payment provider returned an unexpected response"))
    }

    async fn exchange(&self, path: &str, request: reqwest::RequestBuilder) -> Result<Received, NoResponse> {
        let lost = |error: reqwest::Error| {
            tracing::warn!(path, error = %error.without_url(), "the payment provider did not answer");
            NoResponse
        };
        let mut response = request.headers(self.headers.clone()).send().await.map_err(lost)?;
        let status = response.status().as_u16();
        let replayed = response.headers().get("idempotent-replayed").is_some_and(|value| value == "true");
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

/// Classifies a response.
pub fn classify(status: u16, replayed: bool, body: Value) -> Result<ApiResponse, NoResponse> {
    if status == 200 && body.is_object() {
        return Ok(ApiResponse::Object { object: body, replayed });
    }
    let error = &body["error"];
    match (status, error["type"].as_str()) {
        (400, Some("idempotency_error")) => Ok(ApiResponse::KeyReused),
        (400 | 404, Some("invalid_request_error")) | (400 | 402, Some("card_error")) => {
            let code = error["decline_code"].as_str().or(error["code"].as_str()).unwrap_or("invalid_request").to_owned();
            let object = Some(error["payment_intent"].clone()).filter(Value::is_object);
            Ok(ApiResponse::Refused { code, object, replayed })
        }
        _ => Err(NoResponse),
    }
}

fn encode(pairs: &[(&str, &str)]) -> String {
    form_urlencoded::Serializer::new(String::new()).extend_pairs(pairs).finish()
}
