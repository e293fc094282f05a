//! A typed client of this API, for the command line, the demo and the set-up of benchmarks. Their
//! load uses lighter connections.
//!
//! All tries of a write carry the same idempotency key, so retries are safe even if the outcome of
//! a try is unknown. Each try goes to the next endpoint.

mod booking;
mod files;
mod import;
mod inspection;
mod nodes;
mod prices;
mod queue;
mod stream;
mod types;
mod upload;

use std::time::{Duration, Instant};

use bytes::Bytes;
use reqwest::{Method, StatusCode};
use serde_json::{Value, json};

pub use files::Download;
pub use import::{IMPORT_BATCH, ImportTerms};
pub use prices::{LevelPrice, Prices};
pub use queue::{
    OwnPlace, PromisedTerms, PublishedQueue, QueueAudit, QueueCloseTime, QueueClosing, QueueDraw,
    QueueDrawResult, QueueEntry, QueueKeys, QueueRecord, Saved, SignatureError,
};
pub use stream::Events;
pub use types::{Event, Hold, List, Money, Order, Paid, Sale, Seat, SeatMap, Session, User};

/// Tries of one call, over all endpoints. [`Client::with_retries`] allows more.
const TRIES: usize = 8;

/// The default pause between two tries.
const PAUSE: Duration = Duration::from_millis(250);

/// Longest wait for one response.
const RESPONSE_MAX: Duration = Duration::from_secs(60);

/// A client of one cluster.
#[derive(Clone, Debug)]
pub struct Client {
    http: reqwest::Client,
    endpoints: Vec<String>,
    token: Option<String>,
    pass: Option<String>,
    /// How long a call is retried, even after [`TRIES`] tries.
    retry_for: Duration,
    pause: Duration,
    /// Longest wait for the response to one try.
    response_max: Duration,
}

/// An error of a call.
#[derive(Debug, thiserror::Error)]
pub enum ClientError {
    /// The cluster refused the call, so it had no effect.
    #[error("{detail} ({code}, HTTP {status}, request {request_id})")]
    Refused {
        status: u16,
        /// The stable code of the problem.
        code: String,
        /// An explanation for people.
        detail: String,
        /// Identifies the request in logs.
        request_id: String,
        /// The whole problem object.
        problem: Value,
    },
    /// No endpoint could serve the call, so it had no effect.
    #[error("no endpoint is available: {0}")]
    Unavailable(String),
    /// The call may or may not have happened.
    #[error("outcome unknown: the request may have taken effect")]
    Unknown,
    /// The client does not understand the response.
    #[error("unexpected response: {0}")]
    Response(String),
}

/// The seating plan of a venue.
#[derive(Clone, Debug)]
pub struct VenuePlan {
    /// Number of seats and places.
    pub capacity: u64,
    /// Number of price levels.
    pub levels: usize,
    /// What was assumed or left out.
    pub warnings: Vec<String>,
}

/// A builder for every HTTP client here and in the tests. The HTTP library comes without
/// cryptography and uses the provider of the process, which this function installs.
pub fn http() -> reqwest::ClientBuilder {
    boxoffice_tls::install();
    reqwest::Client::builder()
}

impl Client {
    /// A client for these base URLs. It prefers the first one.
    ///
    /// # Errors
    /// If there is no endpoint, or the HTTP client cannot be created.
    pub fn new(endpoints: Vec<String>, token: Option<String>) -> Result<Self, ClientError> {
        if endpoints.is_empty() {
            return Err(ClientError::Unavailable("no endpoint is configured".into()));
        }
        let http = http().timeout(RESPONSE_MAX);
        // Root certificates are loaded only if an endpoint needs them.
        let http = if endpoints.iter().any(|url| url.starts_with("https://")) {
            http
        } else {
            http.tls_certs_only([])
        };
        let http = http.build().map_err(|error| ClientError::Unavailable(error.to_string()))?;
        let endpoints =
            endpoints.into_iter().map(|url| url.trim_end_matches('/').to_owned()).collect();
        Ok(Self {
            http,
            endpoints,
            token,
            pass: None,
            retry_for: Duration::ZERO,
            pause: PAUSE,
            response_max: RESPONSE_MAX,
        })
    }

    /// The same client with this access token.
    pub fn with_token(&self, token: &str) -> Self {
        Self { token: Some(token.to_owned()), ..self.clone() }
    }

    /// The same client with this pass of a queue.
    pub fn with_pass(&self, pass: &str) -> Self {
        Self { pass: Some(pass.to_owned()), ..self.clone() }
    }

    /// The same client, which retries a call for at least this long, with this pause between two
    /// tries.
    pub fn with_retries(self, retry_for: Duration, pause: Duration) -> Self {
        Self { retry_for, pause, ..self }
    }

    /// Whether the first endpoint reports that it is ready. Tries once.
    pub async fn is_ready(&self) -> bool {
        self.readiness().await.is_ok()
    }

    /// Checks that the first endpoint reports that it is ready. Tries once.
    ///
    /// # Errors
    /// See [`ClientError`]. A refusal contains the reason.
    pub async fn readiness(&self) -> Result<(), ClientError> {
        let response = self
            .http
            .get(format!("{}/readyz", self.endpoints[0]))
            .timeout(Duration::from_secs(2))
            .send()
            .await;
        read(response.map_err(|error| ClientError::Unavailable(error.to_string()))?)
            .await
            .map(|_| ())
    }

    /// Reads a path.
    pub async fn get(&self, path: &str) -> Result<Value, ClientError> {
        self.fetch(path).await?.json()
    }

    /// Reads a path. Returns the body as it was sent: it may not be JSON, or signed.
    pub async fn get_bytes(&self, path: &str) -> Result<Bytes, ClientError> {
        Ok(self.fetch(path).await?.bytes)
    }

    async fn fetch(&self, path: &str) -> Result<Received, ClientError> {
        self.with_optional_token(|client| async move {
            client.send(Method::GET, path, None, None).await
        })
        .await
    }

    /// Reads with the token, and without it if the token is refused: an expired token must not hide
    /// public data.
    async fn with_optional_token<T, Asked: Future<Output = Result<T, ClientError>>>(
        &self,
        ask: impl Fn(Self) -> Asked,
    ) -> Result<T, ClientError> {
        match ask(self.clone()).await {
            Err(refused @ ClientError::Refused { status: 401, .. }) if self.token.is_some() => {
                ask(Self { token: None, ..self.clone() }).await.map_err(|_also_refused| refused)
            }
            response => response,
        }
    }

    /// Posts to a path with an idempotency key.
    pub async fn post(&self, path: &str, body: &Value, key: &str) -> Result<Value, ClientError> {
        self.call(Method::POST, path, Some(body.to_string().into_bytes()), Some(key)).await
    }

    /// Like [`Client::post`], but returns the body as it was sent: it may be signed.
    pub async fn post_for_bytes(
        &self,
        path: &str,
        body: &Value,
        key: &str,
    ) -> Result<Bytes, ClientError> {
        Ok(self
            .send(
                Method::POST,
                path,
                Some(("application/json", body.to_string().into_bytes())),
                Some(key),
            )
            .await?
            .bytes)
    }

    /// Uploads a JPEG image and returns its id.
    pub async fn upload_jpeg(&self, image: Vec<u8>) -> Result<String, ClientError> {
        id_of(&self.send(Method::POST, "/media", Some(("image/jpeg", image)), None).await?.json()?)
    }

    /// Creates a performer and returns its id.
    pub async fn create_performer(
        &self,
        name: &str,
        genre: &str,
        key: &str,
    ) -> Result<String, ClientError> {
        id_of(&self.post("/performer", &json!({"name": name, "genre": genre}), key).await?)
    }

    /// Creates a venue and returns its id.
    pub async fn create_venue(
        &self,
        name: &str,
        city: &str,
        country: &str,
        time_zone: &str,
        key: &str,
    ) -> Result<String, ClientError> {
        let body = json!({"name": name, "city": city, "country": country, "time_zone": time_zone});
        id_of(&self.post("/venue", &body, key).await?)
    }

    /// Uploads a seating plan in any format that the API reads; `fix` as in `?fix=`.
    ///
    /// # Errors
    /// See [`ClientError`]; a refused plan lists everything that is wrong with it.
    pub async fn upload_plan(
        &self,
        venue: &str,
        plan: Vec<u8>,
        fix: Option<&str>,
        key: &str,
    ) -> Result<VenuePlan, ClientError> {
        let path = match fix {
            Some(fix) => format!("/venue/{venue}/plan?fix={fix}"),
            None => format!("/venue/{venue}/plan"),
        };
        let response = self.call(Method::POST, &path, Some(plan), Some(key)).await?;
        let layout = text_of(&response, "layout")?;
        let levels =
            self.get(&format!("/layout/{layout}")).await?["levels"].as_array().map_or(0, Vec::len);
        let capacity = response["capacity"].as_u64().unwrap_or(0);
        let warnings = response["warnings"]
            .as_array()
            .into_iter()
            .flatten()
            .filter_map(|one| text_of(one, "detail").ok())
            .collect();
        Ok(VenuePlan { capacity, levels, warnings })
    }

    /// Generates a seating plan with an exact capacity for a venue. `shape` is `bowl` for a
    /// stadium, or `hall`.
    pub async fn order_plan(
        &self,
        venue: &str,
        shape: &str,
        name: &str,
        capacity: u32,
        key: &str,
    ) -> Result<VenuePlan, ClientError> {
        let order = json!({shape: {"name": name, "capacity": capacity}});
        self.upload_plan(venue, order.to_string().into_bytes(), None, key).await
    }

    async fn call(
        &self,
        method: Method,
        path: &str,
        body: Option<Vec<u8>>,
        key: Option<&str>,
    ) -> Result<Value, ClientError> {
        self.send(method, path, body.map(|bytes| ("application/json", bytes)), key).await?.json()
    }

    /// `body` is its media type and its bytes.
    async fn send(
        &self,
        method: Method,
        path: &str,
        body: Option<(&str, Vec<u8>)>,
        key: Option<&str>,
    ) -> Result<Received, ClientError> {
        let mut last = ClientError::Unavailable("no endpoint responded".into());
        let mut unknown = false;
        let body = body.map(|(media_type, bytes)| (media_type, Bytes::from(bytes)));
        let begun = Instant::now();
        for number in 0.. {
            if number >= TRIES && begun.elapsed() >= self.retry_for {
                break;
            }
            if number > 0 {
                tokio::time::sleep(self.pause).await;
            }
            let endpoint = &self.endpoints[number % self.endpoints.len()];
            let request = self.http.request(method.clone(), format!("{endpoint}{path}"));
            let mut request = request.timeout(self.response_max);
            if let Some(token) = &self.token {
                request = request.bearer_auth(token);
            }
            if let Some(pass) = &self.pass {
                request = request.header("Boxoffice-Pass", pass);
            }
            if let Some(key) = key {
                request = request.header("Idempotency-Key", key);
            }
            let tried = match &body {
                None => upload::send(request).await,
                Some((media_type, bytes)) => {
                    let request = request.header("Content-Type", *media_type);
                    upload::send_body(request, bytes.clone()).await
                }
            };
            last = match tried {
                Ok(response) => match response {
                    Err(error) if error.is_worth_another_try() => error,
                    // Access is checked before the key is looked up, so this says nothing about the
                    // earlier try.
                    Err(ClientError::Refused { status: 401 | 403, .. })
                        if unknown && key.is_some() =>
                    {
                        break;
                    }
                    Err(error) if self.token.is_none() => return Err(error.with_token_advice()),
                    settled => return settled,
                },
                Err(Some(error)) if error.is_connect() => {
                    ClientError::Unavailable(error.to_string())
                }
                Err(_) if method == Method::GET => {
                    ClientError::Unavailable("the connection was lost before the response".into())
                }
                Err(_) => ClientError::Unknown,
            };
            unknown |= matches!(last, ClientError::Unknown);
        }

        // If the outcome of an earlier try is unknown, that of the call is too, even if the last
        // try certainly failed.
        Err(if unknown { ClientError::Unknown } else { last })
    }
}

impl ClientError {
    /// If a call is refused because it had no token, says how a command gets one.
    fn with_token_advice(mut self) -> Self {
        if let Self::Refused { code, detail, .. } = &mut self
            && code == "unauthenticated"
        {
            detail.push_str(" Add --config with a node's configuration file, or --token.");
        }
        self
    }

    fn is_worth_another_try(&self) -> bool {
        match self {
            Self::Refused { status, .. } => matches!(status, 429 | 503),
            Self::Unknown | Self::Unavailable(_) => true,
            Self::Response(_) => false,
        }
    }
}

/// The body of a successful response.
struct Received {
    status: StatusCode,
    is_lines: bool,
    bytes: Bytes,
}

impl Received {
    /// The JSON in the body. JSON lines are an array.
    fn json(&self) -> Result<Value, ClientError> {
        if self.is_lines {
            let lines = self
                .bytes
                .split(|byte| *byte == b'\n')
                .filter(|line| !line.is_empty())
                .map(serde_json::from_slice);
            return lines
                .collect::<Result<Vec<Value>, _>>()
                .map(Value::Array)
                .map_err(|error| ClientError::Response(error.to_string()));
        }
        if self.bytes.is_empty() {
            return Ok(Value::Null);
        }
        serde_json::from_slice(&self.bytes)
            .map_err(|error| ClientError::Response(format!("HTTP {}: {error}", self.status)))
    }
}

async fn read(response: reqwest::Response) -> Result<Value, ClientError> {
    receive(response).await?.json()
}

async fn receive(response: reqwest::Response) -> Result<Received, ClientError> {
    let status = response.status();
    let is_lines =
        response.headers().get("content-type").is_some_and(|media| media == "application/x-ndjson");
    let bytes = response.bytes().await.map_err(|_disconnected| ClientError::Unknown)?;
    if status == StatusCode::GATEWAY_TIMEOUT {
        return Err(ClientError::Unknown);
    }

    let received = Received { status, is_lines, bytes };
    if status.is_success() {
        return Ok(received);
    }
    let value = received.json()?;
    let text = |name: &str| value[name].as_str().unwrap_or_default().to_owned();
    let mut detail = text("detail");
    for error in value["errors"].as_array().into_iter().flatten().take(20) {
        detail.push_str(&format!(
            "\n  {}: {}",
            error["pointer"].as_str().unwrap_or(""),
            error["detail"].as_str().unwrap_or("")
        ));
    }
    Err(ClientError::Refused {
        status: status.as_u16(),
        code: text("code"),
        detail,
        request_id: text("request_id"),
        problem: value,
    })
}

/// An object without the fields that are `None`, because the API refuses `null` for them.
pub fn without_nulls(mut object: Value) -> Value {
    if let Value::Object(fields) = &mut object {
        fields.retain(|_, value| !value.is_null());
    }
    object
}

fn id_of(response: &Value) -> Result<String, ClientError> {
    text_of(response, "id")
}

/// A field of a response that must be a text.
pub fn text_of(response: &Value, field: &str) -> Result<String, ClientError> {
    response[field]
        .as_str()
        .map(str::to_owned)
        .ok_or_else(|| ClientError::Response(format!("missing field {field}")))
}
