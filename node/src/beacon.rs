//! Fetches the values of drand, which go into the draws of queues. A server can lie: the node checks that a value follows from its
//! signature, but not who signed it. The round is public, so everyone can compare the value of a draw with the one that drand published
//! (`boxoffice queue verify`).

use anyhow::{Context as _, bail, ensure};
use boxoffice_cluster_config::beacon::Beacon as Settings;
use boxoffice_ledger::queue::drand;
use serde_json::Value;

use crate::payment::http;

/// The longest response. Usually, it has about 200 bytes.
const RESPONSE_BYTES_MAX: usize = 4096;

pub struct Beacon {
    endpoints: Vec<String>,
}

impl Beacon {
    pub fn new(settings: &Settings) -> Self {
        Self { endpoints: settings.endpoints.iter().map(|url| url.trim_end_matches('/').to_owned()).collect() }
    }

    /// Whether there is a server to ask.
    pub fn is_enabled(&self) -> bool {
        !self.endpoints.is_empty()
    }

    /// The value of a round, from the first server that returns it.
    ///
    /// # Errors
    /// When no server does. The error has the reason of each.
    pub async fn value(&self, round: u64) -> anyhow::Result<String> {
        // Nodes need a value once in weeks, so they do not keep the client.
        let client = http::client(&self.endpoints).context("cannot create an HTTP client")?;
        let mut reasons = Vec::new();
        for endpoint in &self.endpoints {
            match fetch(&client, &format!("{endpoint}{}", drand::path(round))).await.and_then(|body| value_in(&body, round)) {
                Ok(value) => return Ok(value),
                Err(error) => reasons.push(format!("{endpoint}: {error:#}")),
            }
        }
        bail!(reasons.join("; "))
    }
}

async fn fetch(client: &reqwest::Client, url: &str) -> anyhow::Result<Vec<u8>> {
    let mut response = client.get(url).header("user-agent", "boxoffice").send().await?.error_for_status()?;
    let mut body = Vec::new();
    while let Some(chunk) = response.chunk().await? {
        ensure!(body.len() + chunk.len() <= RESPONSE_BYTES_MAX, "the response is too long");
        body.extend_from_slice(&chunk);
    }
    Ok(body)
}

/// The value in a response, as text.
fn value_in(body: &[u8], round: u64) -> anyhow::Result<String> {
    let body: Value = serde_json::from_slice(body).context("the response is not JSON")?;
    ensure!(body["round"] == round, "the response is about another round");
    let value = body["signature"].as_str().and_then(drand::value).context("the response has no signature")?.to_string();
    ensure!(body["randomness"] == value, "the value does not follow from its signature");
    Ok(value)
}

#[cfg(test)]
mod tests {
    use tokio::io::{AsyncReadExt, AsyncWriteExt};
    use tokio::net::TcpListener;

    use super::*;

    /// Round 1000, as drand's servers return it.
    const ROUND: &str = concat!(
        r#"{"round":1000,"randomness":"fe290beca10872ef2fb164d2aa4442de4566183ec51c56ff3cd603d930e54fdd","#,
        r#""signature":"b44679b9a59af2ec876b1a6b1ad52ea9b1615fc3982b19576350f93447cb1125e342b73a8dd2bacbe47e4b6b63ed5e39"}"#
    );

    /// A server that has this response for round 1000. Returns its URL.
    async fn server(body: String) -> String {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("http://{}/", listener.local_addr().unwrap());
        tokio::spawn(async move {
            while let Ok((mut stream, _)) = listener.accept().await {
                let mut head = [0; 2048];
                let length = stream.read(&mut head).await.unwrap();
                let is_known = head[..length].starts_with(format!("GET {} ", drand::path(1000)).as_bytes());
                let status = if is_known { "200 OK" } else { "404 Not Found" };
                let response = format!("HTTP/1.1 {status}\r\ncontent-length: {}\r\nconnection: close\r\n\r\n{body}", body.len());
                stream.write_all(response.as_bytes()).await.unwrap();
            }
        });
        url
    }

    #[tokio::test]
    async fn the_first_right_value_counts() {
        let wrong = [
            ("<html>".to_owned(), "is not JSON"),
            (ROUND.replace("1000", "1001"), "is about another round"),
            (ROUND.replace("\"b44", "\"b4"), "has no signature"),
            (ROUND.replace("\"fe2", "\"fe3"), "does not follow from its signature"),
            ("x".repeat(5000), "is too long"),
        ];
        let (mut endpoints, mut reasons) = (Vec::new(), Vec::new());
        for (body, reason) in wrong {
            endpoints.push(server(body).await);
            reasons.push(reason);
        }
        let error = Beacon::new(&Settings { endpoints: endpoints.clone() }).value(1000).await.unwrap_err().to_string();
        assert!(error.split("; ").zip(&reasons).all(|(error, reason)| error.contains(reason)), "{error}");
        assert_eq!(error.split("; ").count(), reasons.len(), "{error}");

        endpoints.push(server(ROUND.to_owned()).await);
        let beacon = Beacon::new(&Settings { endpoints });
        assert_eq!(beacon.value(1000).await.unwrap(), "fe290beca10872ef2fb164d2aa4442de4566183ec51c56ff3cd603d930e54fdd");
        assert!(beacon.value(999).await.unwrap_err().to_string().contains("404"));
    }
}
