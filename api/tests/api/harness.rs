//! The API over a fake backend, and helpers to send requests to it.

use std::net::Ipv4Addr;
use std::sync::Arc;
use std::time::Duration;

use axum::body::Body;
use axum::http::{HeaderMap, Request, StatusCode};
use boxoffice_api::backend::Caller;
use boxoffice_api::config::ApiConfig;
use boxoffice_api::live::Hub;
use boxoffice_api::server::api::Api;
use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::{Slot, UserId};
use serde_json::Value;

use super::fake::Fake;

/// The API over a fake backend.
pub struct TestApp {
    pub fake: Arc<Fake>,
    pub api: Api,
}

/// A response.
pub struct Reply {
    pub status: StatusCode,
    pub headers: HeaderMap,
    /// The body; null if it is empty or not JSON.
    pub json: Value,
    /// The body as text.
    pub text: String,
    pub body: bytes::Bytes,
}

impl Reply {
    /// A header, or "".
    pub fn header(&self, name: &str) -> &str {
        self.headers.get(name).and_then(|value| value.to_str().ok()).unwrap_or_default()
    }

    /// The problem's code, or "".
    pub fn code(&self) -> &str {
        self.json["code"].as_str().unwrap_or_default()
    }
}

/// The default configuration, with rate limits that tests do not reach by accident.
pub fn config() -> ApiConfig {
    let mut config = ApiConfig::new("test", [42; 32]);
    // The clock stands at 2026-09-21T14:13:20Z, so that the dates in these tests never expire.
    config.clock = Arc::new(|| 1_790_000_000_000_000);
    let wide = boxoffice_api::config::Rate { per_minute: 1_000_000, burst: 100_000 };
    config.limits = boxoffice_api::config::RateLimits {
        address: wide,
        user: wide,
        login_address: wide,
        login_account: wide,
        mail: wide,
    };
    config
}

impl TestApp {
    /// An API with the configuration of [`config`].
    pub fn new() -> Self {
        Self::with(config())
    }

    /// Its rate limits and allowances never refill.
    pub fn with(config: ApiConfig) -> Self {
        boxoffice_api::limits::refill::control_refill(|| std::time::Duration::ZERO);
        let fake = Fake::new();
        let hub = Hub::new();
        fake.hub.get_or_init(|| Arc::clone(&hub));
        let api = Api::new(fake.clone(), config, hub).unwrap();
        Self { fake, api }
    }

    /// An access token of a user with this role. `number` identifies the user.
    pub fn token(&self, role: Role, number: u128) -> String {
        let caller = Caller { user: UserId::new(5, Slot::new(1), number), role };
        let state = self.api.state();
        state.tokens.issue(caller, Duration::from_secs(600), state.config.now_us()).unwrap()
    }

    /// Sends a request. Headers are lines `name: value`; a body is sent as JSON.
    pub async fn send(&self, method: &str, path: &str, headers: &[&str], body: &str) -> Reply {
        self.send_bytes(method, path, headers, body.as_bytes()).await
    }

    pub async fn send_bytes(
        &self,
        method: &str,
        path: &str,
        headers: &[&str],
        body: &[u8],
    ) -> Reply {
        let mut request = Request::builder().method(method).uri(path);
        for line in headers {
            let (name, value) = line.split_once(": ").unwrap();
            request = request.header(name, value);
        }
        if !body.is_empty() && !headers.iter().any(|line| line.starts_with("content-type")) {
            request = request.header("content-type", "application/json");
        }

        let response = self
            .api
            .respond(request.body(Body::from(body.to_owned())).unwrap(), Ipv4Addr::LOCALHOST.into())
            .await;
        let (parts, body) = response.into_parts();
        let endless =
            parts.headers.get("content-type").is_some_and(|kind| kind == "text/event-stream");
        let bytes = if endless {
            bytes::Bytes::new()
        } else {
            axum::body::to_bytes(body, usize::MAX).await.unwrap()
        };
        let json = serde_json::from_slice(&bytes).unwrap_or(Value::Null);
        Reply {
            status: parts.status,
            headers: parts.headers,
            json,
            text: String::from_utf8_lossy(&bytes).into(),
            body: bytes,
        }
    }

    /// Sends a request as a user with this role, with a new idempotency key.
    pub async fn as_role(&self, role: Role, method: &str, path: &str, body: &str) -> Reply {
        let token = format!("authorization: Bearer {}", self.token(role, 1));
        let key = format!(
            "idempotency-key: {}",
            self.api.state().ids.take(&HeaderMap::new()).to_str().unwrap()
        );
        self.send(method, path, &[&token, &key], body).await
    }

    /// Sends a request as a customer.
    pub async fn user(&self, method: &str, path: &str, body: &str) -> Reply {
        self.as_role(Role::Customer, method, path, body).await
    }

    /// Sends a request as a coordinator.
    pub async fn staff(&self, method: &str, path: &str, body: &str) -> Reply {
        self.as_role(Role::Coordinator, method, path, body).await
    }

    /// Sends a GET request without credentials.
    pub async fn get(&self, path: &str) -> Reply {
        self.send("GET", path, &[], "").await
    }
}
