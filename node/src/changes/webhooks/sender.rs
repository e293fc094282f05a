//! The HTTP request, with limits on its time, on how much of the response is read, and on
//! concurrency. It follows no redirects.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, UNIX_EPOCH};

use boxoffice_ledger::ids::WebhookId;
use boxoffice_ledger::model::webhooks::DEFER_MAX;
use reqwest::dns::{Addrs, Name, Resolve, Resolving};
use reqwest::header::{DATE, HeaderMap, RETRY_AFTER};

use super::address::{check_url, is_public};
use super::shares::Shares;

/// Timeout for a whole request. Standard Webhooks advises 15 to 30 s.
const CALL_MAX: Duration = Duration::from_secs(15);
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
    /// The pause that the receiver has asked for, up to [`DEFER_MAX`].
    pub retry_after: Option<Duration>,
}

impl Sent {
    /// A request that got no response, or was not sent.
    pub fn lost(error: &str) -> Self {
        Self { status: 0, error: error.into(), retry_after: None }
    }

    /// Whether the delivery succeeded.
    pub fn is_delivered(&self) -> bool {
        self.error.is_empty()
    }

    /// Whether a failure may be due to too many requests.
    pub fn is_overload(&self) -> bool {
        matches!(self.status, 0 | 408 | 429 | 502..=504)
    }

    /// Whether the receiver wants no more messages.
    pub fn is_gone(&self) -> bool {
        self.status == 410
    }

    /// The pause for all messages. After another failure than an overload, `Retry-After` is only
    /// about that message, which may wait for one of the others.
    pub fn pause_for_all(&self) -> Option<Duration> {
        self.retry_after.filter(|_| self.is_overload())
    }
}

pub struct WebhookSender {
    http: reqwest::Client,
    allow_private: bool,
    shares: Shares,
}

impl WebhookSender {
    /// Creates a sender. It calls private addresses only if `allow_private` is set.
    ///
    /// # Errors
    /// When the HTTP client cannot be created.
    pub fn new(allow_private: bool) -> reqwest::Result<Self> {
        let builder = || {
            let builder = boxoffice_api::client::http().timeout(CALL_MAX).no_proxy();
            let builder =
                builder.redirect(reqwest::redirect::Policy::none()).user_agent("boxoffice");
            if allow_private { builder } else { builder.dns_resolver(Arc::new(PublicOnly)) }
        };
        let http = builder().build().or_else(|error| {
            // Without root certificates no https URL can be called, but the node still runs.
            tracing::warn!(%error, "webhooks with https URLs cannot be called on this node");
            builder().tls_certs_only([]).build()
        })?;
        Ok(Self { http, allow_private, shares: Shares::default() })
    }

    /// Whether private addresses may be called.
    pub fn allows_private(&self) -> bool {
        self.allow_private
    }

    /// Delivers a message.
    pub async fn send(
        &self,
        webhook: WebhookId,
        url: &str,
        id: &str,
        at_s: u64,
        signature: &str,
        body: Vec<u8>,
    ) -> Sent {
        // The configuration may have changed since the URL was accepted.
        let Ok(url) = check_url(url, self.allow_private) else {
            return Sent::lost("the address is not allowed");
        };
        let _permit = self.shares.acquire(webhook).await;
        let request =
            self.http.post(url).header("content-type", "application/json").header("webhook-id", id);
        let request = request
            .header("webhook-timestamp", at_s)
            .header("webhook-signature", signature)
            .body(body);
        match request.send().await {
            Ok(mut response) => {
                let status = response.status();
                let retry_after = retry_after(response.headers(), at_s);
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
                Sent { status: status.as_u16(), error, retry_after }
            }
            Err(error) if error.is_timeout() => Sent::lost("no response in time"),
            Err(error) if error.is_connect() => Sent::lost("no connection"),
            Err(_) => Sent::lost("the connection broke"),
        }
    }
}

/// Reads `Retry-After`, which has seconds or a date. A date counts from the response's own `Date`,
/// because the receiver's clock may differ from ours. `None` unless it asks for a pause.
fn retry_after(headers: &HeaderMap, sent_at_s: u64) -> Option<Duration> {
    let sent_at = UNIX_EPOCH + Duration::from_secs(sent_at_s);
    let text = |name| headers.get(name)?.to_str().ok();
    let date = |name| httpdate::parse_http_date(text(name)?).ok();
    let seconds = match date(RETRY_AFTER) {
        Some(until) => until.duration_since(date(DATE).unwrap_or(sent_at)).ok()?.as_secs_f64(),
        None => text(RETRY_AFTER)?.parse().ok()?,
    };
    let longest = Duration::from_millis(DEFER_MAX.0);
    (seconds > 0.0).then(|| Duration::from_secs_f64(seconds.min(longest.as_secs_f64())))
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

    #[test]
    fn retry_after_has_seconds_or_a_date_and_counts_for_at_most_an_hour() {
        // 08:49:00 on that Sunday.
        let now = 784_111_740;
        for (value, date, seconds) in [
            ("120", None, Some(120)),
            ("3601", None, Some(3_600)),
            ("99999999999999999999999", None, Some(3_600)),
            ("Sun, 06 Nov 1994 08:49:37 GMT", None, Some(37)),
            ("Sunday, 06-Nov-94 08:49:37 GMT", None, Some(37)),
            ("Sun Nov  6 08:49:37 1994", None, Some(37)),
            ("Sun, 06 Nov 1994 08:40:30 GMT", Some("Sun, 06 Nov 1994 08:40:00 GMT"), Some(30)),
            ("Mon, 07 Nov 1994 08:49:37 GMT", None, Some(3_600)),
            ("Sun, 06 Nov 1994 08:48:00 GMT", None, None),
            ("0", None, None),
            ("-5", None, None),
            ("NaN", None, None),
            ("soon", None, None),
        ] {
            let mut headers = HeaderMap::from_iter(date.map(|date| (DATE, date.parse().unwrap())));
            headers.insert(RETRY_AFTER, value.parse().unwrap());
            assert_eq!(retry_after(&headers, now), seconds.map(Duration::from_secs), "{value}");
        }
    }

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
            let sent = webhook_sender.send(WebhookId(1), &url, "m", 1, "v1,x", Vec::new()).await;
            assert_eq!(sent, Sent::lost("the address is not allowed"), "{url}");
        }
    }
}
