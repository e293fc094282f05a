//! An HTTP client that classifies each response for the history.

use std::time::{Duration, Instant};

use base64::Engine as _;
use reqwest::Method;
use serde_json::Value;

use crate::draw::Draw;
use crate::history::Position;

/// The default timeout. A later response counts as lost.
const RESPONSE_MAX: Duration = Duration::from_secs(10);
/// No retry begins later than this after the first attempt.
const RETRIES_MAX: Duration = Duration::from_secs(12);
/// With [`RETRIES_MAX`], the limits of `web/src/shared/api.js`.
const ATTEMPTS_MAX: u32 = 8;

/// A client of all nodes.
#[derive(Clone, Debug)]
pub struct Http(reqwest::Client);

/// The result of a request.
#[derive(Clone, Debug)]
pub enum CallResult {
    /// A definite response.
    Definite(Reply),
    /// Nothing happened. The request can be repeated, on this node or another.
    Again(String),
    /// It may have happened, or may still happen.
    Unknown(String),
}

/// A definite response.
#[derive(Clone, Debug)]
pub struct Reply {
    pub status: u16,
    /// The body; null if there is none. If it is not JSON but bytes, they are in Base64.
    pub body: Value,
    /// The position of the write's log entry, or the position that a read reflects.
    pub position: Option<Position>,
    /// Whether it repeats the response to an earlier request with the same key.
    pub replayed: bool,
}

impl Reply {
    /// The code of a problem, or an empty text.
    pub fn code(&self) -> &str {
        self.body["code"].as_str().unwrap_or_default()
    }
}

/// A request. The default is a GET without a path.
#[derive(Clone, Debug, Default)]
pub struct Request<'a> {
    pub method: Method,
    /// The base URL of a node, such as `http://127.0.0.1:7480`.
    pub base: &'a str,
    pub path: &'a str,
    /// The access token.
    pub token: Option<&'a str>,
    /// The idempotency key of a write.
    pub key: Option<&'a str>,
    /// A pass of the event's queue.
    pub pass: Option<&'a str>,
    pub body: Option<&'a Value>,
    /// The expected version of the object to change.
    pub if_match: Option<u64>,
    /// The timeout, if it differs from the default.
    pub within: Option<Duration>,
}

/// The builder for all HTTP clients here. No connection uses TLS, but the HTTP library requires a
/// crypto provider.
#[expect(deprecated, reason = "the nodes use ring too")]
pub fn builder() -> reqwest::ClientBuilder {
    let _ =
        rustls::crypto::CryptoProvider::install_default(rustls::crypto::ring::default_provider());
    reqwest::Client::builder().no_proxy().tls_certs_only([])
}

impl Http {
    /// Creates a client.
    ///
    /// # Errors
    /// When the HTTP library cannot start.
    pub fn new() -> anyhow::Result<Self> {
        Ok(Self(builder().timeout(RESPONSE_MAX).connect_timeout(Duration::from_secs(2)).build()?))
    }

    /// The body of a successful GET request, as text.
    pub async fn text(&self, url: String) -> Option<String> {
        self.0.get(url).send().await.ok()?.error_for_status().ok()?.text().await.ok()
    }

    /// Sends a request once.
    pub async fn send(&self, request: &Request<'_>) -> CallResult {
        self.attempt(request).await.0
    }

    /// Repeats a request at the same node until a response is definite, or time runs out. It pauses
    /// and gives up as the shop's pages do, with random parts from `seed`. Returns the last result.
    pub async fn send_with_retries(&self, request: &Request<'_>, seed: u64) -> CallResult {
        let since = Instant::now();
        let mut draw = Draw::of(seed, "retries", 0);
        let mut attempt = 0;
        loop {
            let (result, retry_after) = self.attempt(request).await;
            let pause = backoff(attempt, retry_after, draw.below(1000) as u32);
            attempt += 1;
            let gives_up = attempt == ATTEMPTS_MAX || since.elapsed() + pause > RETRIES_MAX;
            if matches!(result, CallResult::Definite(_)) || gives_up {
                return result;
            }
            tokio::time::sleep(pause).await;
        }
    }

    /// The result, and the response's `Retry-After`.
    async fn attempt(&self, request: &Request<'_>) -> (CallResult, Option<Duration>) {
        let is_read = request.method == Method::GET;
        let mut sent =
            self.0.request(request.method.clone(), format!("{}{}", request.base, request.path));
        if let Some(token) = request.token {
            sent = sent.bearer_auth(token);
        }
        if let Some(key) = request.key {
            sent = sent.header("Idempotency-Key", key);
        }
        if let Some(pass) = request.pass {
            sent = sent.header("Boxoffice-Pass", pass);
        }
        if let Some(body) = request.body {
            sent = sent.json(body);
        }
        if let Some(version) = request.if_match {
            sent = sent.header("If-Match", format!("\"{version}\""));
        }
        if let Some(within) = request.within {
            sent = sent.timeout(within);
        }

        let lost = |error: reqwest::Error| {
            let why = format!("{error}");
            if is_read || error.is_connect() {
                CallResult::Again(why)
            } else {
                CallResult::Unknown(why)
            }
        };
        match sent.send().await {
            Ok(response) => {
                let header = response.headers().get("retry-after");
                let seconds = header.and_then(|value| value.to_str().ok()?.parse().ok());
                (read(response).await.unwrap_or_else(lost), seconds.map(Duration::from_secs))
            }
            Err(error) => (lost(error), None),
        }
    }
}

/// The pause after an attempt, counted from 0, as in `web/src/shared/backoff.js`.
fn backoff(attempt: u32, retry_after: Option<Duration>, random_permille: u32) -> Duration {
    let own = Duration::from_millis((200 << attempt.min(4)).min(3000));
    let asked = retry_after.unwrap_or_default();
    (own * (1000 + random_permille) / 2000).max(asked * (4000 + random_permille) / 4000)
}

async fn read(response: reqwest::Response) -> reqwest::Result<CallResult> {
    let status = response.status().as_u16();
    let header = |name: &str| {
        response.headers().get(name).and_then(|value| value.to_str().ok()).map(str::to_owned)
    };
    let position = header("boxoffice-revision").as_deref().and_then(Position::parse);
    let replayed = header("idempotent-replayed").as_deref() == Some("true");
    let is_json = header("content-type").as_deref() != Some("application/octet-stream");
    let bytes = response.bytes().await?;
    let body = match is_json {
        true => serde_json::from_slice(&bytes).unwrap_or(Value::Null),
        false => base64::engine::general_purpose::STANDARD.encode(&bytes).into(),
    };
    let reply = Reply { status, body, position, replayed };
    let why = format!("{status} {}", reply.code());
    Ok(match (status, reply.code()) {
        (504, _) | (409, "idempotency_in_flight") => CallResult::Unknown(why),
        // The payment attempt has failed, and its key repeats this response.
        (503, "payments_unavailable") => CallResult::Definite(reply),
        (429 | 503, _) => CallResult::Again(why),
        _ => CallResult::Definite(reply),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pauses_are_those_of_the_pages() {
        let range = |attempt, asked| [0, 1000].map(|at| backoff(attempt, asked, at).as_millis());
        assert_eq!(range(0, None), [100, 200]);
        assert_eq!(range(9, None), [1500, 3000]);
        assert_eq!(range(0, Some(Duration::from_secs(1))), [1000, 1250]);
    }
}
