//! A small HTTP client for tests, with JSON bodies. It distinguishes requests that may have been
//! executed from those that were not. Unlike the typed client of `api`, it returns the status and
//! headers of every response, and can send malformed requests.
//!
//! Like any client that follows the documentation, it repeats a request with the same key when the
//! response asks for it. So a slow machine or an election does not fail a test. Functions that
//! start with `try_`, and [`Client::send_once`], send a request only once.

use std::path::Path;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use reqwest::header::HeaderMap;
use serde_json::Value;

/// The timeout of anything that happens in the background, on a busy machine with an unoptimised
/// build.
pub const TIMEOUT: Duration = Duration::from_secs(120);
/// The timeout of one response. Nodes respond within seconds, but the machine may be slow.
const RESPONSE_MAX: Duration = Duration::from_secs(30);
/// The pause between two attempts.
const PAUSE: Duration = Duration::from_millis(50);

/// How long a change of an event is repeated while the response is 202.
const PROVISIONING_WAIT: Duration = Duration::from_secs(15);

/// A response.
#[derive(Clone, Debug)]
pub struct Reply {
    pub status: u16,
    pub headers: HeaderMap,
    /// The body, or null if it is not JSON.
    pub body: Value,
    pub text: String,
}

impl Reply {
    /// The body. The status must be this one.
    ///
    /// # Panics
    /// When the status is another one.
    #[track_caller]
    pub fn expect(self, status: u16) -> Value {
        assert_eq!(self.status, status, "{}", self.text);
        self.body
    }

    /// The body of a problem. Its status and code must be these.
    ///
    /// # Panics
    /// When they differ, or the response is not a problem.
    #[track_caller]
    pub fn problem(self, status: u16, code: &str) -> Value {
        assert_eq!(
            (self.status, self.body["code"].as_str()),
            (status, Some(code)),
            "{}",
            self.text
        );
        assert_eq!(self.header("content-type"), Some("application/problem+json"));
        self.body
    }

    /// A header's value.
    pub fn header(&self, name: &str) -> Option<&str> {
        self.headers.get(name)?.to_str().ok()
    }

    /// Whether the response is not definite, or asks to try again later.
    pub fn is_retryable(&self) -> bool {
        self.status == 429 || self.is_undecided()
    }

    /// Whether the request was not executed, or its outcome is unknown. The same request with the
    /// same key may succeed at once.
    pub fn is_undecided(&self) -> bool {
        matches!(
            self.body["code"].as_str(),
            Some("no_quorum" | "overloaded" | "not_ready" | "outcome_unknown" | "request_timeout")
        )
    }
}

/// A client of one node.
#[derive(Clone, Debug)]
pub struct Client {
    http: reqwest::Client,
    base: String,
    token: Option<String>,
    /// Sent with every request.
    headers: HeaderMap,
}

impl Client {
    /// A client of this base URL without a token.
    ///
    /// # Panics
    /// When the HTTP library cannot start.
    pub fn at(base: &str) -> Self {
        Self::with_roots(base, None)
    }

    /// Like [`Client::at`], over TLS. Trusts only the CA in this file.
    ///
    /// # Panics
    /// When the file has no certificate, or the HTTP library cannot start.
    pub fn trusting(base: &str, ca: &Path) -> Self {
        let pem = std::fs::read(ca).expect("the CA's certificate");
        Self::with_roots(base, Some(reqwest::Certificate::from_pem(&pem).expect("a certificate")))
    }

    fn with_roots(base: &str, root: Option<reqwest::Certificate>) -> Self {
        let http = boxoffice_api::client::http()
            .timeout(RESPONSE_MAX)
            .no_proxy()
            .tls_certs_only(root)
            .build()
            .expect("the client can be built");
        Self {
            http,
            base: base.trim_end_matches('/').to_owned(),
            token: None,
            headers: HeaderMap::new(),
        }
    }

    /// The same client for another node.
    pub fn moved_to(&self, base: &str) -> Self {
        Self { base: base.trim_end_matches('/').to_owned(), ..self.clone() }
    }

    /// The same client with this token.
    pub fn with_token(&self, token: &str) -> Self {
        Self { token: Some(token.to_owned()), ..self.clone() }
    }

    /// The same client at another network address. The node must trust the test as a proxy.
    pub fn at_address(&self, address: &str) -> Self {
        self.with_header("x-forwarded-for", address)
    }

    /// The same client with this header in every request. `name` is in lower case.
    pub fn with_header(&self, name: &'static str, value: &str) -> Self {
        let mut client = self.clone();
        client.headers.insert(name, value.parse().expect("a header's value"));
        client
    }

    /// A request that can be changed before it is sent.
    pub fn request(&self, method: &str, path: &str) -> reqwest::RequestBuilder {
        let method = reqwest::Method::from_bytes(method.as_bytes()).expect("a method");
        let request = self.http.request(method, format!("{}{path}", self.base));
        let request = request.headers(self.headers.clone());
        match &self.token {
            Some(token) => request.bearer_auth(token),
            None => request,
        }
    }

    /// Sends a request once.
    pub async fn send_once(&self, request: reqwest::RequestBuilder) -> reqwest::Result<Reply> {
        let response = request.send().await?;
        let status = response.status().as_u16();
        let headers = response.headers().clone();
        let text = response.text().await?;
        Ok(Reply {
            status,
            headers,
            body: serde_json::from_str(&text).unwrap_or(Value::Null),
            text,
        })
    }

    /// Sends a request to a running node, and repeats it while the outcome is undecided. Also
    /// retries once when there is no response, because the connection may belong to a process that
    /// has restarted since.
    pub async fn send(&self, request: reqwest::RequestBuilder) -> reqwest::Result<Reply> {
        let request = repeatable(request)?;
        let since = Instant::now();
        let mut is_lost = false;
        loop {
            let Some(copy) = request.try_clone() else { return self.send_once(request).await };
            match self.send_once(copy).await {
                Ok(reply) if reply.is_undecided() => {
                    assert!(
                        since.elapsed() < TIMEOUT,
                        "still undecided; a test that expects this sends only once: {}",
                        reply.text
                    );
                    eprintln!("retrying after: {}", reply.text);
                }
                // On a busy machine, a node responds before an event's group has its new terms.
                Ok(reply)
                    if reply.status == 202
                        && reply.body["object"] == "event"
                        && since.elapsed() < PROVISIONING_WAIT => {}
                Err(error) if !is_lost => {
                    eprintln!("retrying after: {error:?}");
                    is_lost = true;
                }
                ended => return ended,
            }
            tokio::time::sleep(PAUSE).await;
        }
    }

    /// Sends a GET request once.
    pub async fn try_get(&self, path: &str) -> reqwest::Result<Reply> {
        self.send_once(self.request("GET", path)).await
    }

    /// Sends a POST request once, with this Idempotency-Key.
    pub async fn try_post(&self, path: &str, key: &str, body: &Value) -> reqwest::Result<Reply> {
        self.send_once(self.request("POST", path).header("Idempotency-Key", key).json(body)).await
    }

    /// Sends a GET request to a running node.
    ///
    /// # Panics
    /// When there is no response.
    pub async fn get(&self, path: &str) -> Reply {
        self.send(self.request("GET", path))
            .await
            .unwrap_or_else(|error| panic!("GET {}{path}: {error:?}", self.base))
    }

    /// Sends a POST request to a running node, with a new key.
    ///
    /// # Panics
    /// When there is no response.
    pub async fn post(&self, path: &str, body: &Value) -> Reply {
        self.post_with(path, &new_key(), body).await
    }

    /// Sends a POST request to a running node, with this key.
    ///
    /// # Panics
    /// When there is no response.
    pub async fn post_with(&self, path: &str, key: &str, body: &Value) -> Reply {
        let request = self.request("POST", path).header("Idempotency-Key", key).json(body);
        self.send(request)
            .await
            .unwrap_or_else(|error| panic!("POST {}{path}: {error:?}", self.base))
    }

    /// Sends a POST request to a node that may crash before it responds. `None` if it does.
    pub async fn post_to_dying(&self, path: &str, key: &str, body: &Value) -> Option<Reply> {
        self.send(self.request("POST", path).header("Idempotency-Key", key).json(body)).await.ok()
    }

    /// Sends a PUT request to a running node, with a new key.
    ///
    /// # Panics
    /// When there is no response.
    pub async fn put(&self, path: &str, body: &Value) -> Reply {
        let request = self.request("PUT", path).header("Idempotency-Key", new_key()).json(body);
        self.send(request)
            .await
            .unwrap_or_else(|error| panic!("PUT {}{path}: {error:?}", self.base))
    }

    /// Sends a PATCH request to a running node, with a new key.
    ///
    /// # Panics
    /// When there is no response.
    pub async fn patch(&self, path: &str, body: &Value) -> Reply {
        let request = self.request("PATCH", path).header("Idempotency-Key", new_key()).json(body);
        self.send(request)
            .await
            .unwrap_or_else(|error| panic!("PATCH {}{path}: {error:?}", self.base))
    }

    /// Sends a DELETE request to a running node, with a new key.
    ///
    /// # Panics
    /// When there is no response.
    pub async fn delete(&self, path: &str) -> Reply {
        let request = self.request("DELETE", path).header("Idempotency-Key", new_key());
        self.send(request)
            .await
            .unwrap_or_else(|error| panic!("DELETE {}{path}: {error:?}", self.base))
    }
}

/// A new Idempotency-Key.
pub fn new_key() -> String {
    static NEXT: AtomicU64 = AtomicU64::new(0);
    format!("test-{}-{}", std::process::id(), NEXT.fetch_add(1, Ordering::Relaxed))
}

/// Gives a conditional change an Idempotency-Key. Without one, its repeat would get 412.
fn repeatable(request: reqwest::RequestBuilder) -> reqwest::Result<reqwest::RequestBuilder> {
    let (http, request) = request.build_split();
    let request = request?;
    let has = |name| request.headers().contains_key(name);
    let needs_key = request.method() == "PATCH" && has("If-Match") && !has("Idempotency-Key");
    let request = reqwest::RequestBuilder::from_parts(http, request);
    Ok(if needs_key { request.header("Idempotency-Key", new_key()) } else { request })
}
