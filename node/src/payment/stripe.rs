//! The adapter for Stripe, and for the sandbox provider, which has the same API at another address.
//!
//! The idempotency key of a creation is the attempt's id, that of a refund the refund's id. Captures and cancellations have no key: they
//! cannot happen twice, and Stripe repeats a stored failure under the same key for a day, which would hide that they have become possible.
//! The provider forgets a key after 24 hours. If an attempt's reference is still unknown by then, the next look-up creates the attempt
//! again.

mod amounts;
mod reading;
mod wire;

#[cfg(test)]
mod tests;

use std::sync::Arc;

use async_trait::async_trait;
use boxoffice_ledger::ids::RefundId;
use boxoffice_ledger::money::{Currency, Money};
use serde_json::Value;

pub use amounts::{has_valid_decimals, minor_units, payable, read as read_amount};
pub use reading::{is_reference, payment_status, refund_status};
pub use wire::API_VERSION;
use wire::{ApiResponse, Wire};

use super::pacer::Pacer;
use super::webhook::{Inbox, Received, Refused};
use super::{Charge, NoResponse, Origin, Payable, PaymentProvider, Payments, ProviderAttempt, ProviderRefundStatus, ProviderStatus};

/// Intents per page, and the maximum number of pages, when an attempt is searched.
const PAGE: &str = "100";
const PAGES_MAX: usize = 20;

/// Includes the latest charge in each response: it has the refunded amount.
const EXPAND: (&str, &str) = ("expand[]", "latest_charge");

/// Address, keys and settings of the provider.
pub struct Access {
    /// Base URL, such as `https://api.stripe.com`.
    pub base_url: String,
    /// The secret API key.
    pub key: String,
    /// Secrets that its webhook messages may be signed with.
    pub webhook_secrets: Vec<String>,
    /// Where the provider's page sends buyers afterwards.
    pub return_url: String,
    /// This cluster's name. Several clusters may share an account at the provider.
    pub cluster: String,
    /// Decides when each request may be sent.
    pub pacer: Arc<Pacer>,
}

pub struct StripeProvider {
    wire: Wire,
    return_url: String,
    cluster: String,
    inbox: Inbox,
}

impl StripeProvider {
    /// Creates a client. Sends no request yet.
    ///
    /// # Errors
    /// When TLS cannot be set up, or the key is not a valid header value.
    pub fn new(access: Access) -> anyhow::Result<Self> {
        let wire = Wire::new(&access.base_url, &access.key, access.pacer)?;
        let inbox = Inbox::new(access.webhook_secrets, access.cluster.clone());
        Ok(Self { wire, return_url: access.return_url, cluster: access.cluster, inbox })
    }

    async fn create(&self, charge: &Charge) -> Result<ProviderAttempt, NoResponse> {
        let (attempt, amount) = (charge.attempt.to_string(), amounts::write(charge.total));
        let currency = charge.total.currency.code().to_ascii_lowercase();
        let metadata = self.metadata(charge);
        let mut form = vec![
            ("amount", amount.as_str()),
            ("currency", &currency),
            ("payment_method", &charge.method),
            ("confirm", "true"),
            ("capture_method", "manual"),
            ("return_url", &self.return_url),
            EXPAND,
        ];
        form.extend(metadata.iter().map(|(name, value)| (*name, value.as_str())));
        match self.wire.post("/v1/payment_intents", Some(&attempt), &form).await? {
            // A replayed response has the state at creation, so fetch the current one. If that fails, the reference is still worth
            // returning.
            ApiResponse::Object { object, replayed: true } | ApiResponse::Refused { object: Some(object), replayed: true, .. } => {
                let reference = reading::id(&object)?;
                self.fetch(reference).await.or_else(|NoResponse| Ok((ProviderStatus::Processing, reference.to_owned())))
            }
            ApiResponse::Object { object, .. } | ApiResponse::Refused { object: Some(object), .. } => provider_attempt(&object),
            ApiResponse::Refused { code, .. } => Ok((ProviderStatus::Declined { code }, String::new())),
            ApiResponse::KeyReused => {
                tracing::error!(%attempt, "the provider knows this attempt with other parameters; was the configuration changed?");
                self.search(&attempt).await
            }
        }
    }

    /// The metadata from which [`Origin::of_metadata`] reads.
    fn metadata(&self, charge: &Charge) -> [(&'static str, String); 4] {
        [
            ("metadata[attempt]", charge.attempt.to_string()),
            ("metadata[order]", charge.order.to_string()),
            ("metadata[cluster]", self.cluster.clone()),
            ("metadata[event]", charge.event.to_string()),
        ]
    }

    async fn fetch(&self, reference: &str) -> Result<ProviderAttempt, NoResponse> {
        provider_attempt(&self.intent(reference).await?.ok_or(NoResponse)?)
    }

    /// The intent with this reference; `None` when the provider has none.
    async fn intent(&self, reference: &str) -> Result<Option<Value>, NoResponse> {
        if !is_reference(reference) {
            return Ok(None);
        }
        match self.wire.get(&format!("/v1/payment_intents/{reference}"), &[EXPAND]).await? {
            ApiResponse::Object { object, .. } => Ok(Some(object)),
            ApiResponse::Refused { .. } | ApiResponse::KeyReused => Ok(None),
        }
    }

    /// Searches the newest intents for an attempt, by its metadata.
    async fn search(&self, attempt: &str) -> Result<ProviderAttempt, NoResponse> {
        let mut last = String::new();
        for _ in 0..PAGES_MAX {
            let mut query = vec![("limit", PAGE)];
            query.extend((!last.is_empty()).then_some(("starting_after", last.as_str())));
            let ApiResponse::Object { object, .. } = self.wire.get("/v1/payment_intents", &query).await? else { return Err(NoResponse) };
            let intents = object["data"].as_array().ok_or(NoResponse)?;
            if let Some(found) = intents.iter().find(|intent| intent["metadata"]["attempt"] == attempt) {
                return self.fetch(reading::id(found)?).await;
            }
            match intents.last() {
                Some(intent) if object["has_more"] == true => last = reading::id(intent)?.to_owned(),
                _ => break,
            }
        }
        Err(NoResponse)
    }

    /// The provider's id of an attempt. Without a known reference this repeats the creation, which also returns the attempt's state.
    async fn reference(&self, charge: &Charge) -> Result<(Option<ProviderStatus>, String), NoResponse> {
        match &charge.reference {
            Some(reference) => Ok((None, reference.clone())),
            None => self.create(charge).await.map(|(status, reference)| (Some(status), reference)),
        }
    }

    /// Cancels or captures an intent. Returns its state afterwards, whether that worked or not.
    async fn step(&self, charge: &Charge, verb: &str) -> Result<ProviderStatus, NoResponse> {
        let (status, reference) = self.reference(charge).await?;
        if let Some(over @ (ProviderStatus::Declined { .. } | ProviderStatus::Cancelled)) = status {
            return Ok(over);
        }
        if !is_reference(&reference) {
            return Err(NoResponse);
        }
        match self.wire.post(&format!("/v1/payment_intents/{reference}/{verb}"), None, &[EXPAND]).await? {
            ApiResponse::Object { object, .. } => status_of(&object),
            ApiResponse::Refused { .. } | ApiResponse::KeyReused => self.fetch(&reference).await.map(|(status, _)| status),
        }
    }
}

#[async_trait]
impl PaymentProvider for StripeProvider {
    fn payable(&self, currency: Currency) -> Option<Payable> {
        amounts::payable(currency)
    }

    async fn card(&self, method: &str) -> Result<Option<String>, NoResponse> {
        if !is_reference(method) {
            return Ok(None);
        }
        match self.wire.get(&format!("/v1/payment_methods/{method}"), &[]).await? {
            ApiResponse::Object { object, .. } => Ok(object["card"]["fingerprint"].as_str().map(str::to_owned)),
            // A payment with this method is refused too, with a reason.
            ApiResponse::Refused { .. } | ApiResponse::KeyReused => Ok(None),
        }
    }

    async fn authorize(&self, charge: &Charge) -> Result<ProviderAttempt, NoResponse> {
        self.fetch_state(charge).await
    }

    async fn fetch_state(&self, charge: &Charge) -> Result<ProviderAttempt, NoResponse> {
        match &charge.reference {
            Some(reference) => self.fetch(reference).await,
            None => self.create(charge).await,
        }
    }

    async fn cancel(&self, charge: &Charge) -> Result<ProviderStatus, NoResponse> {
        self.step(charge, "cancel").await
    }

    async fn capture(&self, charge: &Charge) -> Result<ProviderStatus, NoResponse> {
        self.step(charge, "capture").await
    }

    async fn refund(&self, charge: &Charge, refund: RefundId, amount: u64) -> Result<ProviderRefundStatus, NoResponse> {
        let (_, reference) = self.reference(charge).await?;
        let (key, amount) = (refund.to_string(), amounts::write(Money { amount, ..charge.total }));
        let metadata = self.metadata(charge);
        let mut form = vec![("payment_intent", reference.as_str()), ("amount", &amount), ("metadata[refund]", &key)];
        form.extend(metadata.iter().map(|(name, value)| (*name, value.as_str())));
        match self.wire.post("/v1/refunds", Some(&key), &form).await? {
            ApiResponse::Object { object, replayed: false } => Ok(refund_status(&object)),
            ApiResponse::Object { object, .. } => match self.wire.get(&format!("/v1/refunds/{}", reading::id(&object)?), &[]).await? {
                ApiResponse::Object { object, .. } => Ok(refund_status(&object)),
                ApiResponse::Refused { .. } | ApiResponse::KeyReused => Err(NoResponse),
            },
            ApiResponse::Refused { code, .. } => Ok(ProviderRefundStatus::Failed { code }),
            ApiResponse::KeyReused => {
                tracing::error!(refund = %key, "the provider knows this refund with other parameters");
                Err(NoResponse)
            }
        }
    }

    async fn origin(&self, reference: &str) -> Result<Option<Origin>, NoResponse> {
        let intent = self.intent(reference).await?;
        let origin = intent.and_then(|intent| Origin::of_metadata(&intent["metadata"]));
        Ok(origin.filter(|origin| origin.cluster == self.cluster))
    }

    async fn list(&self, since_s: u64, after: Option<&str>) -> Result<Payments, NoResponse> {
        let since = since_s.to_string();
        let mut query = vec![("limit", PAGE), ("created[gte]", since.as_str())];
        query.extend(after.map(|after| ("starting_after", after)));
        let ApiResponse::Object { object, .. } = self.wire.get("/v1/payment_intents", &query).await? else { return Err(NoResponse) };
        let intents = object["data"].as_array().ok_or(NoResponse)?;
        let next = intents.last().filter(|_| object["has_more"] == true).map(|last| reading::id(last).map(str::to_owned)).transpose()?;
        let ours = intents.iter().filter_map(|intent| Some((Origin::of_metadata(&intent["metadata"])?, intent)));
        let ours = ours.filter(|(origin, _)| origin.cluster == self.cluster);
        let payments = ours.map(|(origin, intent)| reading::listed(origin, intent)).collect::<Result<_, _>>()?;
        Ok(Payments { payments, next })
    }

    fn receive(&self, body: &[u8], signature: &str, now_s: u64) -> Result<Received, Refused> {
        self.inbox.receive(body, signature, now_s)
    }

    fn remember(&self, message: &str) {
        self.inbox.remember(message);
    }
}

fn status_of(intent: &Value) -> Result<ProviderStatus, NoResponse> {
    payment_status(intent).ok_or(NoResponse)
}

fn provider_attempt(intent: &Value) -> Result<ProviderAttempt, NoResponse> {
    Ok((status_of(intent)?, reading::id(intent)?.to_owned()))
}
