//! The HTTP request, with limits on its time, on how much of the response is read, and on
//! concurrency. It follows no redirects.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use reqwest::dns::{Addrs, Name, Resolve, Resolving};
use tokio::sync::Semaphore;

use super::address::{check_url, is_public};

/// Timeout for connecting.
const CONNECT_MAX: Duration = Duration::from_secs(2);
/// Timeout for a whole request.
const CALL_MAX: Duration = Duration::from_secs(5);
/// Concurrent requests of this node: several times what one webhook gets from one group.
const CONCURRENCY: usize = 512;
/// How much of a response is read so that its connection can be reused. After a longer response the
/// connection is closed.
const RESPONSE_BYTES_MAX: usize = 4096;

/// The result of a request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Sent {
    /// The HTTP status; 0 without a response.
    pub status: u16,
    /// What went wrong; empty if the delivery succeeded.
    pub error: String,
}

impl Sent {
    /// Whether the delivery succeeded.
    pub fn is_delivered(&self) -> bool {
        self.error.is_empty()
    }

    /// Whether a failure may be due to too many requests.
    pub fn is_overload(&self) -> bool {
        matches!(self.status, 0 | 408 | 429 | 502..=504)
    }
}

pub struct WebhookSender {
    http: reqwest::Client,
    allow_private: bool,
    room: Semaphore,
}

impl WebhookSender {
    /// Creates a sender. It calls private addresses only if `allow_private` is set.
    ///
    /// # Errors
    /// When the HTTP client cannot be created.
    pub fn new(allow_private: bool) -> reqwest::Result<Self> {
        let builder = || {
            let builder = boxoffice_api::client::http()
                .connect_timeout(CONNECT_MAX)
                .timeout(CALL_MAX)
                .no_proxy();
            let builder =
                builder.redirect(reqwest::redirect::Policy::none()).user_agent("boxoffice");
            if allow_private { builder } else { builder.dns_resolver(Arc::new(PublicOnly)) }
        };
        let http = builder().build().or_else(|error| {
            // Without root certificates no https URL can be called, but the node still runs.
            tracing::warn!(%error, "webhooks with https URLs cannot be called on this node");
            builder().tls_certs_only([]).build()
        })?;
        Ok(Self { http, allow_private, room: Semaphore::new(CONCURRENCY) })
    }

    /// Whether private addresses may be called.
    pub fn allows_private(&self) -> bool {
        self.allow_private
    }

    /// Delivers a message.
    pub async fn send(
        &self,
        url: &str,
        id: &str,
        at_s: u64,
        signature: &str,
        body: Vec<u8>,
    ) -> Sent {
        let lost = |error: &str| Sent { status: 0, error: error.into() };
        // The configuration may have changed since the URL was accepted.
        let Ok(url) = check_url(url, self.allow_private) else {
            return lost("the address is not allowed");
        };
        let Ok(_room) = self.room.acquire().await else { return lost("the node is shutting down") };
        let request =
            self.http.post(url).header("content-type", "application/json").header("webhook-id", id);
        let request = request
            .header("webhook-timestamp", at_s)
            .header("webhook-signature", signature)
            .body(body);
        match request.send().await {
            Ok(mut response) => {
                let status = response.status();
                let mut read = 0;
                while let Ok(Some(piece)) = response.chunk().await {
                    read += piece.len();
                    if read > RESPONSE_BYTES_MAX {
                        break;
                    }
                }
                let error = if status.is_success() {
                    String::new()
                } else {
                    format!("it answered {}", status.as_u16())
                };
                Sent { status: status.as_u16(), error }
            }
            Err(error) if error.is_timeout() => lost("no response in time"),
            Err(error) if error.is_connect() => lost("no connection"),
            Err(_) => lost("the connection broke"),
        }
    }
}

/// Resolves names to public addresses only. The checked address is the one that is called, so DNS
/// cannot change it in between.
struct PublicOnly;

impl Resolve for PublicOnly {
    fn resolve(&self, name: Name) -> Resolving {
        Box::pin(async move {
            let found: Vec<SocketAddr> = tokio::net::lookup_host((name.as_str(), 0))
                .await?
                .filter(|found| is_public(found.ip()))
                .collect();
            if found.is_empty() {
                return Err("the name has no public address".into());
            }
            Ok(Box::new(found.into_iter()) as Addrs)
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn names_with_private_addresses_are_not_called() {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let port = listener.local_addr().unwrap().port();
        let webhook_sender = WebhookSender::new(false).unwrap();
        let resolved = PublicOnly.resolve("localhost".parse().unwrap()).await;
        assert!(resolved.is_err());

        for url in [
            format!("https://localhost:{port}/"),
            format!("https://127.0.0.1:{port}/"),
            format!("http://127.0.0.1:{port}/"),
        ] {
            let sent = webhook_sender.send(&url, "m", 1, "v1,x", Vec::new()).await;
            assert_eq!(
                sent,
                Sent { status: 0, error: "the address is not allowed".into() },
                "{url}"
            );
        }
    }
}
