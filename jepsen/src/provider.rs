//! A client of the sandbox provider: its ledger, its faults, and what others can do to a payment
//! there.

use std::collections::BTreeMap;
use std::time::Duration;

use anyhow::Context;
use reqwest::RequestBuilder;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::client;
use crate::cluster::Cluster;

/// The timeout of a request.
const RESPONSE_MAX: Duration = Duration::from_secs(30);
/// The timeout of a refund. Faults can delay its response, which nobody needs: the ledger shows the
/// result.
const REFUND_MAX: Duration = Duration::from_secs(1);

/// A line of the provider's ledger. Amounts are in cents.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Intent {
    pub id: String,
    /// Stripe's name, such as `requires_capture`.
    pub status: String,
    pub order: String,
    pub attempt: String,
    /// The token of the payment method.
    pub method: String,
    pub reserved: u64,
    pub captured: u64,
    /// Oldest first.
    pub refunds: Vec<Refund>,
    /// `needs_response`, `won` or `lost`.
    pub dispute: Option<String>,
    pub charged_back: u64,
    /// The faults of this payment, such as `lost_webhook`.
    pub faults: Vec<String>,
}

/// A refund at the provider. Times are in milliseconds since the Unix epoch.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Refund {
    pub id: String,
    /// The cluster's id of it; `None` when it was made at the provider.
    pub refund: Option<String>,
    /// In cents.
    pub amount: u64,
    /// `pending`, `succeeded` or `failed`.
    pub status: String,
    /// Why it has failed or is held, if that is not the card. The names are Stripe's.
    pub cause: Option<String>,
    pub created_ms: u64,
    pub failed_ms: Option<u64>,
    /// When its status changes next.
    pub settles_ms: Option<u64>,
}

impl Intent {
    /// The total of its pending and succeeded refunds.
    pub fn refunded(&self) -> u64 {
        self.refunds.iter().filter(|refund| !refund.has_failed()).map(|refund| refund.amount).sum()
    }

    pub fn has_fault(&self, name: &str) -> bool {
        self.faults.iter().any(|fault| fault == name)
    }

    pub fn has_open_dispute(&self) -> bool {
        self.dispute.as_deref() == Some("needs_response")
    }
}

impl Refund {
    pub fn has_failed(&self) -> bool {
        self.failed_ms.is_some()
    }

    /// Whether the balance did not cover it in time. The cluster sends its own ones again.
    pub fn has_expired(&self) -> bool {
        self.has_failed() && self.cause.as_deref() == Some("insufficient_funds")
    }

    /// Whether it was never pending, and never succeeded.
    pub fn has_failed_at_once(&self) -> bool {
        self.failed_ms == Some(self.created_ms)
    }
}

/// The provider of a cluster. Its methods fail when it is down, or refuses the request.
pub struct Provider {
    base: String,
    key: &'static str,
    http: reqwest::Client,
}

impl Provider {
    pub fn of(cluster: &Cluster) -> anyhow::Result<Self> {
        let (base, key) = cluster.provider();
        Ok(Self { base, key, http: client::builder().timeout(RESPONSE_MAX).build()? })
    }

    /// All intents, oldest first.
    pub async fn ledger(&self) -> anyhow::Result<Vec<Intent>> {
        let text = self.send(self.http.get(format!("{}/sandbox/ledger", self.base))).await?;
        text.lines()
            .map(serde_json::from_str)
            .collect::<Result<_, _>>()
            .context("cannot read the provider's ledger")
    }

    /// How often requests have met each fault of idempotency keys, since the provider started.
    pub async fn counts(&self) -> anyhow::Result<BTreeMap<String, u64>> {
        Ok(serde_json::from_str(
            &self.send(self.http.get(format!("{}/sandbox/counts", self.base))).await?,
        )?)
    }

    /// A confirmation token for a card with these 16 digits, as Stripe.js creates it.
    pub async fn token(&self, number: &str) -> anyhow::Result<Value> {
        let form = format!("key=pk_test_sandbox&payment_method_data[card][number]={number}");
        let created = self
            .send(self.http.post(format!("{}/v1/confirmation_tokens", self.base)).body(form))
            .await?;
        Ok(serde_json::from_str::<Value>(&created)?["id"].take())
    }

    /// Posts to `/sandbox/{what}`.
    pub async fn control(&self, what: &str, body: &Value) -> anyhow::Result<()> {
        self.send(self.http.post(format!("{}/sandbox/{what}", self.base)).json(body))
            .await
            .map(drop)
    }

    /// Refunds without the cluster, as staff can in the provider's dashboard. After an error, the
    /// refund may have been made.
    pub async fn refund(&self, intent: &str, amount: u64) -> anyhow::Result<()> {
        let form = format!("payment_intent={intent}&amount={amount}");
        self.send(
            self.http.post(format!("{}/v1/refunds", self.base)).timeout(REFUND_MAX).body(form),
        )
        .await
        .map(drop)
    }

    async fn send(&self, request: RequestBuilder) -> anyhow::Result<String> {
        Ok(request.bearer_auth(self.key).send().await?.error_for_status()?.text().await?)
    }
}
