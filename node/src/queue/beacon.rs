//! Fetches the signatures of drand, whose hashes go into the draws of queues. No server is trusted:
//! a signature counts only if the beacon's key made it for the round.

use anyhow::{Context as _, bail, ensure};
use boxoffice_api::beacon::BeaconKey;
use boxoffice_cluster_config::beacon::Beacon as Settings;
use boxoffice_ledger::model::queue::drand::{self, Signature};
use serde_json::Value;

use crate::payments::http;

/// The longest response. Usually, it has about 200 bytes.
const RESPONSE_BYTES_MAX: usize = 4096;

/// The warning for a node with a test key.
const TEST_KEY: &str = "beacon.public_key is set, so draws with a beacon do not use drand and \
                        prove nothing: remove it, except for tests";

/// Checks the section `[beacon]`. Returns a warning if it has a test key.
///
/// # Errors
/// When `beacon.public_key` is not a key.
pub fn check(settings: &Settings) -> anyhow::Result<Option<&'static str>> {
    Ok((Beacon::new(settings)?.key != BeaconKey::default()).then_some(TEST_KEY))
}

pub struct Beacon {
    endpoints: Vec<String>,
    key: BeaconKey,
}

impl Beacon {
    pub fn new(settings: &Settings) -> anyhow::Result<Self> {
        let key = settings
            .public_key
            .as_deref()
            .map(str::parse)
            .transpose()
            .context("cannot read beacon.public_key")?
            .unwrap_or_default();
        Ok(Self {
            endpoints: settings
                .endpoints
                .iter()
                .map(|url| url.trim_end_matches('/').to_owned())
                .collect(),
            key,
        })
    }

    pub fn has_signed(&self, round: u64, signature: &Signature) -> bool {
        self.key.has_signed(round, signature)
    }

    /// Whether there is a server to ask.
    pub fn is_enabled(&self) -> bool {
        !self.endpoints.is_empty()
    }

    /// The checked signature of a round, from the first server that returns it.
    ///
    /// # Errors
    /// When no server does. The error has the reason of each.
    pub async fn signature(&self, round: u64) -> anyhow::Result<Signature> {
        // Nodes need a value once in weeks, so they do not keep the client.
        let client = http::client(&self.endpoints).context("cannot create an HTTP client")?;
        let mut reasons = Vec::new();
        for endpoint in &self.endpoints {
            match fetch(&client, &format!("{endpoint}{}", drand::path(round)))
                .await
                .and_then(|body| self.signature_in(&body, round))
            {
                Ok(signature) => return Ok(signature),
                Err(error) => reasons.push(format!("{endpoint}: {error:#}")),
            }
        }
        bail!(reasons.join("; "))
    }

    /// The checked signature in a response.
    fn signature_in(&self, body: &[u8], round: u64) -> anyhow::Result<Signature> {
        let body: Value = serde_json::from_slice(body).context("the response is not JSON")?;
        ensure!(body["round"] == round, "the response is about another round");
        let signature = body["signature"]
            .as_str()
            .and_then(|text| text.parse().ok())
            .context("the response has no signature")?;
        ensure!(self.has_signed(round, &signature), "the signature is not the beacon's");
        Ok(signature)
    }
}

async fn fetch(client: &reqwest::Client, url: &str) -> anyhow::Result<Vec<u8>> {
    let mut response =
        client.get(url).header("user-agent", "boxoffice").send().await?.error_for_status()?;
    let mut body = Vec::new();
    while let Some(chunk) = response.chunk().await? {
        ensure!(body.len() + chunk.len() <= RESPONSE_BYTES_MAX, "the response is too long");
        body.extend_from_slice(&chunk);
    }
    Ok(body)
}

#[cfg(test)]
mod tests {
    use tokio::io::{AsyncReadExt, AsyncWriteExt};
    use tokio::net::TcpListener;

    use super::*;

    /// Round 1000, as drand's servers return it.
    const ROUND: &str = concat!(
        r#"{"round":1000,"#,
        r#""randomness":"fe290beca10872ef2fb164d2aa4442de4566183ec51c56ff3cd603d930e54fdd","#,
        r#""signature":"b44679b9a59af2ec876b1a6b1ad52ea9b1615fc3982b1957"#,
        r#"6350f93447cb1125e342b73a8dd2bacbe47e4b6b63ed5e39"}"#
    );

    /// A server that has this response for round 1000. Returns its URL.
    async fn server(body: String) -> String {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("http://{}/", listener.local_addr().unwrap());
        tokio::spawn(async move {
            while let Ok((mut stream, _)) = listener.accept().await {
                let mut head = [0; 2048];
                let length = stream.read(&mut head).await.unwrap();
                let is_known =
                    head[..length].starts_with(format!("GET {} ", drand::path(1000)).as_bytes());
                let status = if is_known { "200 OK" } else { "404 Not Found" };
                let response = format!(
                    "HTTP/1.1 {status}\r\ncontent-length: {}\r\nconnection: close\r\n\r\n{body}",
                    body.len()
                );
                stream.write_all(response.as_bytes()).await.unwrap();
            }
        });
        url
    }

    fn beacon(endpoints: &[String]) -> Beacon {
        Beacon::new(&Settings { endpoints: endpoints.to_vec(), public_key: None }).unwrap()
    }

    #[test]
    fn only_a_valid_key_replaces_that_of_drand() {
        assert_eq!(check(&Settings::default()).unwrap(), None);
        assert!(
            check(&Settings { public_key: Some("07ab".into()), ..Settings::default() }).is_err()
        );
    }

    #[tokio::test]
    async fn the_first_right_value_counts() {
        let wrong = [
            ("<html>".to_owned(), "is not JSON"),
            (ROUND.replace("1000", "1001"), "is about another round"),
            (ROUND.replace("\"b44", "\"b4"), "has no signature"),
            (ROUND.replace("\"b44", "\"944"), "is not the beacon's"),
            ("x".repeat(5000), "is too long"),
        ];
        let mut endpoints = Vec::new();
        let mut reasons = Vec::new();
        for (body, reason) in wrong {
            endpoints.push(server(body).await);
            reasons.push(reason);
        }
        let error = beacon(&endpoints).signature(1000).await.unwrap_err().to_string();
        assert!(
            error.split("; ").zip(&reasons).all(|(error, reason)| error.contains(reason)),
            "{error}"
        );
        assert_eq!(error.split("; ").count(), reasons.len(), "{error}");

        endpoints.push(server(ROUND.to_owned()).await);
        let beacon = beacon(&endpoints);
        assert_eq!(
            beacon.signature(1000).await.unwrap().value(),
            "fe290beca10872ef2fb164d2aa4442de4566183ec51c56ff3cd603d930e54fdd"
        );
        assert!(beacon.signature(999).await.unwrap_err().to_string().contains("404"));
    }
}
