//! Sends signed events to the webhooks until each is accepted, and decides undecided payments and
//! refunds when they are due.

use std::sync::Arc;
use std::time::Duration;

use boxoffice_ledger::ids::Hex;
use futures::StreamExt;
use ring::hmac;
use serde_json::Value;

use super::objects;
use super::provider::Provider;
use super::record::{Delivery, Event};

/// Concurrent deliveries.
const CONCURRENCY: usize = 16;

/// The timeout of a webhook's response.
const RESPONSE_MAX: Duration = Duration::from_secs(3);

/// The pause after the first failure, in milliseconds. It doubles with each further failure, up to
/// the maximum.
const PAUSE_MS: u64 = 250;
const PAUSE_MS_MAX: u64 = 60_000;

/// Events older than this are no longer sent, in milliseconds.
const GIVE_UP_MS: u64 = 3 * 24 * 3600 * 1000;

/// The interval at which the end of a simulated outage is polled.
const DOWN_PAUSE: Duration = Duration::from_millis(100);

/// The longest wait when nothing is due.
const IDLE: Duration = Duration::from_secs(60);

/// The sender of events.
pub struct WebhookSender {
    /// The webhooks. Each attempt goes to the next one, so that one that is down delays nothing.
    pub urls: Vec<String>,
    /// The secret that signs events.
    pub secret: String,
    pub http: reqwest::Client,
}

impl WebhookSender {
    /// Never returns.
    pub async fn run(self, provider: Arc<Provider>) {
        loop {
            let (events, next_ms) = provider.due(CONCURRENCY).await;
            if provider.is_down() {
                tokio::time::sleep(DOWN_PAUSE).await;
                continue;
            }
            if events.is_empty() {
                let wait = next_ms.map_or(IDLE, |next| {
                    Duration::from_millis(next.saturating_sub(crate::now_ms()).max(5))
                });
                let _ = tokio::time::timeout(wait.min(IDLE), provider.bell.notified()).await;
                continue;
            }
            let sent = futures::stream::iter(events)
                .map(|event| self.deliver(event))
                .buffer_unordered(CONCURRENCY);
            provider.record_deliveries(sent.collect().await);
        }
    }

    async fn deliver(&self, event: Event) -> Delivery {
        let before = event.delivery;
        let now_ms = crate::now_ms();
        if self.urls.is_empty() || now_ms.saturating_sub(event.created_ms) > GIVE_UP_MS {
            return Delivery { copies: 0, ..before };
        }
        // The event's number spreads the first attempts of many events over the webhooks.
        let place = (event.seq + u64::from(before.failures)) as usize % self.urls.len();
        if self.send(&self.urls[place], &objects::event(&event)).await {
            return Delivery { copies: before.copies - 1, failures: 0, ..before };
        }
        let pause_ms = (PAUSE_MS << before.failures.min(16)).min(PAUSE_MS_MAX);
        Delivery { failures: before.failures + 1, due_ms: crate::now_ms() + pause_ms, ..before }
    }

    async fn send(&self, url: &str, event: &Value) -> bool {
        let body = event.to_string();
        // Source: <https://docs.stripe.com/webhooks#verify-manually>.
        let now_s = crate::now_ms() / 1000;
        let key = hmac::Key::new(hmac::HMAC_SHA256, self.secret.as_bytes());
        let tag = hmac::sign(&key, format!("{now_s}.{body}").as_bytes());
        let signed = format!("t={now_s},v1={}", Hex(tag.as_ref()));
        let request =
            self.http.post(url).timeout(RESPONSE_MAX).header("content-type", "application/json");
        let response = request.header("stripe-signature", signed).body(body).send().await;
        response.is_ok_and(|response| response.status().is_success())
    }
}

/// Follows no redirects, like Stripe. It needs the machine's root certificates only for https URLs.
pub fn client(urls: &[String]) -> reqwest::Result<reqwest::Client> {
    boxoffice_tls::install();
    let builder = reqwest::Client::builder().redirect(reqwest::redirect::Policy::none());
    let needs_roots = urls.iter().any(|url| url.starts_with("https://"));
    if needs_roots { builder.build() } else { builder.tls_certs_only([]).build() }
}
