//! Plain calls that prepare a run and check its result. They are not measured.

use std::time::{Duration, Instant};

use anyhow::{Context, bail};
use serde_json::Value;

use super::connection::{Connection, Lost};

/// The timeout of a call, including its retries.
const TIMEOUT: Duration = Duration::from_secs(30);

/// A client of one node.
pub struct Client {
    address: String,
    connection: Connection,
    token: String,
    run: u64,
    calls: u64,
}

impl Client {
    /// The token it sends.
    pub fn token(&self) -> &str {
        &self.token
    }

    /// A client of the node at `host:port` with this token. `run` separates its idempotency keys from those of other runs.
    pub fn new(address: String, token: String, run: u64) -> Self {
        Self { connection: Connection::new(address.clone()), address, token, run, calls: 0 }
    }

    /// Sends this token from now on; none if it is empty.
    pub fn set_token(&mut self, token: &str) {
        token.clone_into(&mut self.token);
    }

    /// Sends a GET request.
    pub async fn get(&mut self, path: &str) -> anyhow::Result<Value> {
        self.call("GET", path, "", None).await
    }

    /// Sends a POST request.
    pub async fn post(&mut self, path: &str, body: &Value) -> anyhow::Result<Value> {
        self.call("POST", path, "", Some(body)).await
    }

    /// Changes an object, whatever its version is.
    pub async fn patch(&mut self, path: &str, body: &Value) -> anyhow::Result<Value> {
        let version = self.get(&format!("{path}?consistency=linearizable")).await?["version"].clone();
        self.call("PATCH", path, &format!("If-Match: \"{version}\"\r\n"), Some(body)).await
    }

    /// Reads a path whose response is not JSON.
    pub async fn bytes(&mut self, path: &str) -> anyhow::Result<Vec<u8>> {
        self.exchange("GET", path, "", None).await
    }

    async fn call(&mut self, method: &str, path: &str, headers: &str, body: Option<&Value>) -> anyhow::Result<Value> {
        let response = self.exchange(method, path, headers, body).await?;
        if response.is_empty() {
            return Ok(Value::Null);
        }
        serde_json::from_slice(&response).with_context(|| format!("cannot read the response to {method} {path}"))
    }

    /// Repeats a request with the same key until the response is definite or `TIMEOUT` is over.
    async fn exchange(&mut self, method: &str, path: &str, headers: &str, body: Option<&Value>) -> anyhow::Result<Vec<u8>> {
        let body = body.map(ToString::to_string).unwrap_or_default();
        self.calls += 1;
        let authorization = if self.token.is_empty() { String::new() } else { format!("Authorization: Bearer {}\r\n", self.token) };
        let request = format!(
            "{method} {path} HTTP/1.1\r\nHost: {}\r\n{authorization}Content-Type: application/json\r\n\
             {headers}Idempotency-Key: setup-{:x}-{}-{}\r\nContent-Length: {}\r\n\r\n{body}",
            self.address,
            self.run,
            self.address,
            self.calls,
            body.len()
        );
        let since = Instant::now();
        loop {
            match self.connection.exchange(request.as_bytes(), TIMEOUT).await {
                Ok(reply) if (200..300).contains(&reply.status) => return Ok(reply.body.to_vec()),
                Ok(reply) if !matches!(reply.status, 429 | 503 | 504) => {
                    let text = String::from_utf8_lossy(reply.body);
                    bail!("{method} {path} at {} returned {}: {text}", self.address, reply.status);
                }
                Err(Lost::NotSent) if since.elapsed() > TIMEOUT => bail!("cannot connect to {}", self.address),
                _ if since.elapsed() > TIMEOUT => bail!("{method} {path} at {} has no definite outcome", self.address),
                _ => tokio::time::sleep(Duration::from_millis(50)).await,
            }
        }
    }
}
