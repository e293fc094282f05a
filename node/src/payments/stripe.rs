//! The adapter for Stripe, and for the sandbox provider, which has the same API at another address.
//!
//! The idempotency key of a creation is the attempt's id, that of a refund its id, amount and
//! try.
//! Captures and cancellations have no key: they cannot happen twice, and Stripe repeats a stored
//! failure under the same key for a day, which would hide that they have become possible.
//! `docs/payments.md` lists the behaviour of Stripe that this relies on.

pub mod amounts;
pub mod checklist;
mod descriptions;
mod events;
mod long_values;
mod parts;
mod paypal;
mod reading;
mod wire;

#[cfg(test)]
mod tests;

use std::sync::Arc;

use boxoffice_api::backend::Funds;
use boxoffice_cluster_config::payment::PaymentMethod;
use boxoffice_ledger::model::orders::{REFUND_TRIES_MAX, RefundReport, failure};
use boxoffice_ledger::money::{Currency, Money};
use boxoffice_macros::async_trait;
use serde_json::Value;
use tokio::sync::Semaphore;

pub use events::receive;
use reading::is_reference;
pub use wire::API_VERSION;
use wire::{ApiResponse, Wire};

use super::events::{Events, ProviderEvent};
use super::health::Requests;
use super::pacer::Pacer;
use super::signature::Refused;
use super::{
    Charge, DisputeReport, NewRefund, NoResponse, Origin, Payable, PaymentProvider, Payments,
    ProviderAttempt, ProviderPayment, ProviderStatus, Refunding,
};
use crate::standby::Standby;

const INTENTS: &str = "/v1/payment_intents";
const REFUNDS: &str = "/v1/refunds";
const DISPUTES: &str = "/v1/disputes";
const BALANCE: &str = "/v1/balance";

/// The start of the id of a confirmation token, which Stripe.js creates from what the buyer
/// entered.
const CONFIRMATION_TOKEN: &str = "ctoken_";

/// The search for an attempt reads at most this many pages of intents, back to this many seconds
/// before it began. If it misses the intent, the key still prevents a second one. And if the key is
/// forgotten too, one of the two is cancelled when its event arrives.
const SEARCH_PAGES_MAX: usize = 5;
const SEARCH_MARGIN_S: u64 = 15;

/// The most concurrent searches. Further ones are skipped, and count as a miss. A search costs far
/// more than a payment, so the searches after a crash during a large sale would slow the provider
/// down, which leaves yet more attempts to search for.
const SEARCHES_MAX: usize = 4;

/// The most pages of that search once Stripe refuses the key, as it does if the event was renamed
/// since the first try. A miss then fails the payment, so the search covers far more intents than
/// Stripe's rate limit allows in the 30 s of an attempt.
const SPENT_KEY_PAGES_MAX: usize = 100;

/// The most pages of refunds or disputes of one payment, with 100 on each. That is room for every
/// try of four refunds.
const PAGES_MAX: usize = 4 * REFUND_TRIES_MAX as usize / 100;

/// Stripe's limit for a value in metadata, in characters.
const METADATA_MAX: usize = 500;

/// Includes the latest charge in each response: it has the card and the refunded amount.
const EXPAND: (&str, &str) = ("expand[]", "latest_charge");
const EXPAND_LIST: (&str, &str) = ("expand[]", "data.latest_charge");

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
    /// For every card. Otherwise the bank and the provider decide.
    pub request_three_d_secure: bool,
    /// This cluster's name. Several clusters may share an account at the provider.
    pub cluster: String,
    /// Decides when each request may be sent.
    pub pacer: Arc<Pacer>,
    pub standby: Standby,
}

pub struct StripeProvider {
    wire: Wire,
    return_url: String,
    request_three_d_secure: bool,
    cluster: String,
    webhook_secrets: Vec<Vec<u8>>,
    searches: Semaphore,
    paypal: paypal::Refusals,
}

impl StripeProvider {
    /// Creates a client. Sends no request yet.
    ///
    /// # Errors
    /// When TLS cannot be set up, or the key is not a valid header value.
    pub fn new(access: Access) -> anyhow::Result<Self> {
        let wire = Wire::new(&access.base_url, &access.key, access.pacer, access.standby)?;
        let webhook_secrets = access.webhook_secrets.into_iter().map(String::into_bytes).collect();
        Ok(Self {
            wire,
            return_url: access.return_url,
            request_three_d_secure: access.request_three_d_secure,
            cluster: access.cluster,
            webhook_secrets,
            searches: Semaphore::new(SEARCHES_MAX),
            paypal: Default::default(),
        })
    }

    /// The metadata from which [`reading::origin`] reads.
    fn metadata(&self, origin: Origin) -> [(&'static str, String); 4] {
        [
            ("metadata[attempt]", origin.attempt.to_string()),
            ("metadata[order]", origin.order.to_string()),
            ("metadata[cluster]", self.cluster.clone()),
            ("metadata[event]", origin.event.to_string()),
        ]
    }

    /// The intent with this reference; `None` when the provider has none.
    async fn intent(&self, reference: &str) -> Result<Option<Value>, NoResponse> {
        if is_reference(reference) {
            self.wire.get(&format!("{INTENTS}/{reference}"), &[EXPAND]).await
        } else {
            Ok(None)
        }
    }

    /// Cancels or captures an intent. Returns its state afterwards, whether that worked or not.
    async fn step(&self, reference: &str, verb: &str) -> Result<ProviderStatus, NoResponse> {
        if !is_reference(reference) {
            return Err(NoResponse);
        }
        let intent =
            match self.wire.post(&format!("{INTENTS}/{reference}/{verb}"), None, &[EXPAND]).await {
                Ok(ApiResponse::Object { object, .. }) => object,
                // On standby nothing was sent, but the original cluster has usually taken this
                // step.
                Ok(ApiResponse::Denied(_) | ApiResponse::RateLimited) | Err(NoResponse)
                    if !self.wire.standby.is_on() =>
                {
                    return Err(NoResponse);
                }
                _ => self.intent(reference).await?.ok_or(NoResponse)?,
            };
        reading::payment_status(&intent).ok_or(NoResponse)
    }

    /// All objects of a list that belong to a payment, oldest first.
    async fn all_of(&self, path: &str, reference: &str) -> Result<Vec<Value>, NoResponse> {
        let mut all = Vec::new();
        let mut after = None;
        for _ in 0..PAGES_MAX {
            let Some(page) =
                self.wire.list(path, &[("payment_intent", reference)], after.as_deref()).await?
            else {
                // A payment that was made with earlier keys has none here. So its refund is
                // refused, and does not wait for ever.
                return if self.intent(reference).await?.is_none() {
                    Ok(Vec::new())
                } else {
                    Err(NoResponse)
                };
            };
            all.extend(page.objects);
            after = page.next;
            if after.is_none() {
                all.reverse();
                return Ok(all);
            }
        }
        Err(NoResponse)
    }

    /// Looks for the intent of an attempt among the newest `pages_max` pages.
    async fn search(
        &self,
        charge: &Charge,
        pages_max: usize,
    ) -> Result<Option<ProviderAttempt>, NoResponse> {
        let attempt = charge.origin.attempt.to_string();
        let since = charge.begun_s.saturating_sub(SEARCH_MARGIN_S).to_string();
        let mut after = None;
        for _ in 0..pages_max {
            let page = self
                .wire
                .list(INTENTS, &[("created[gte]", &since), EXPAND_LIST], after.as_deref())
                .await?
                .ok_or(NoResponse)?;
            if let Some(found) =
                page.objects.iter().rfind(|intent| intent["metadata"]["attempt"] == attempt)
            {
                return reading::attempt(found).map(Some);
            }
            after = page.next;
            if after.is_none() {
                break;
            }
        }
        Ok(None)
    }

    /// The result of a creation that the provider refused.
    fn refused_attempt(&self, charge: &Charge, error: &Value) -> ProviderAttempt {
        let code = reading::failure_code(error);
        let attempt = charge.origin.attempt;
        match code.as_str() {
            failure::PROVIDER_ERROR => self.wire.record_account_error(INTENTS, error),
            failure::UNKNOWN_METHOD => {
                tracing::warn!(
                    %attempt,
                    "the provider does not know a payment method: check the checkout page's key"
                );
            }
            _ => self.wire.clear_account_error(),
        }
        (
            ProviderStatus::Declined { code },
            reading::id(&error["payment_intent"]).unwrap_or_default().to_owned(),
        )
    }
}

/// The address to which the bank sends the buyer of this order. It is the same for every retry, as
/// the idempotency key requires.
fn return_url(base: &str, Origin { order, event, .. }: Origin) -> String {
    let (page, fragment) = base.split_at(base.find('#').unwrap_or(base.len()));
    format!(
        "{page}{}order={order}&event={event}{fragment}",
        if page.contains('?') { '&' } else { '?' }
    )
}

#[async_trait]
impl PaymentProvider for StripeProvider {
    fn payable(&self, currency: Currency) -> Option<Payable> {
        amounts::payable(currency)
    }

    fn offers(&self, method: PaymentMethod, currency: Currency) -> bool {
        match method {
            PaymentMethod::Card => amounts::is_charged(currency),
            PaymentMethod::Paypal => paypal::takes(currency) && !self.paypal.has(currency),
        }
    }

    fn stores_email(&self) -> bool {
        true
    }

    async fn authorize(&self, charge: &Charge) -> Result<ProviderAttempt, NoResponse> {
        let amount = amounts::write(charge.total);
        let currency = charge.total.currency.code().to_ascii_lowercase();
        let metadata = self.metadata(charge.origin);
        let return_url = return_url(&self.return_url, charge.origin);
        let method = if charge.method.starts_with(CONFIRMATION_TOKEN) {
            "confirmation_token"
        } else {
            "payment_method"
        };
        let description = descriptions::description(charge);
        let suffix = descriptions::statement_suffix(&charge.event_name);
        let mut form = vec![
            ("amount", amount.as_str()),
            ("currency", &currency),
            (method, &charge.method),
            ("confirm", "true"),
            ("capture_method", "manual"),
            // Together, these make the next action a redirect. With a token, Stripe may otherwise
            // ask for one that only Stripe.js can run.
            ("use_stripe_sdk", "false"),
            ("return_url", &return_url),
            ("description", &description),
            EXPAND,
        ];
        // If the first try had another setting, Stripe refuses the key, and the search finds it.
        if self.request_three_d_secure {
            form.push(("payment_method_options[card][request_three_d_secure]", "any"));
        }
        let replaces = charge.replaces.map(|order| order.to_string());
        form.extend(replaces.as_deref().map(|order| ("metadata[replaces]", order)));
        form.extend(charge.email.as_deref().map(|email| ("metadata[email]", email)));
        form.extend(suffix.as_deref().map(|suffix| ("statement_descriptor_suffix", suffix)));
        form.extend(metadata.iter().map(|(name, value)| (*name, value.as_str())));
        let provider_error =
            || (ProviderStatus::Declined { code: failure::PROVIDER_ERROR.into() }, String::new());
        let Some(response) = self.create(charge, &form).await? else {
            let code = failure::METHODS_CHANGED.into();
            return Ok((ProviderStatus::Declined { code }, String::new()));
        };
        match response {
            // A replayed response has the state at creation. If the current one is not available,
            // the reference is still worth returning.
            ApiResponse::Object { object, replayed: true } => {
                let reference = reading::id(&object)?;
                let current = self
                    .intent(reference)
                    .await
                    .ok()
                    .flatten()
                    .as_ref()
                    .and_then(reading::payment_status);
                Ok((current.unwrap_or(ProviderStatus::Processing), reference.to_owned()))
            }
            ApiResponse::Object { object, .. } => {
                self.wire.clear_account_error();
                reading::attempt(&object)
            }
            ApiResponse::Refused(error) => Ok(self.refused_attempt(charge, &error)),
            ApiResponse::RateLimited => Ok((ProviderStatus::RateLimited, String::new())),
            ApiResponse::Denied(_) => Ok(provider_error()),
            ApiResponse::KeySpent => {
                Ok(self.search(charge, SPENT_KEY_PAGES_MAX).await?.unwrap_or_else(provider_error))
            }
        }
    }

    async fn find(&self, charge: &Charge) -> Result<Option<ProviderAttempt>, NoResponse> {
        let Ok(_permit) = self.searches.try_acquire() else { return Ok(None) };
        self.search(charge, SEARCH_PAGES_MAX).await
    }

    async fn payment(&self, reference: &str) -> Result<Option<ProviderPayment>, NoResponse> {
        self.intent(reference)
            .await?
            .and_then(|intent| reading::payment(&intent, &self.cluster))
            .transpose()
    }

    async fn cancel(&self, reference: &str) -> Result<ProviderStatus, NoResponse> {
        let is_sent = !self.wire.standby.is_on();
        Ok(match self.step(reference, "cancel").await? {
            // A declined intent is still open, so it waits for the activation of the cluster.
            ProviderStatus::Declined { .. } if !is_sent => ProviderStatus::Processing,
            status => status,
        })
    }

    async fn capture(&self, reference: &str) -> Result<ProviderStatus, NoResponse> {
        let status = self.step(reference, "capture").await?;
        if let ProviderStatus::Captured { .. } = status {
            self.wire.clear_account_error();
        }
        Ok(status)
    }

    async fn refund(&self, refund: &NewRefund<'_>) -> Result<Refunding, NoResponse> {
        let id = refund.id.to_string();
        let amount = amounts::write(refund.amount);
        let tickets = refund.tickets.iter().map(u16::to_string).collect::<Vec<_>>().join(",");
        let parts = refund.parts.as_deref().map(parts::write).unwrap_or_default();
        let lists = [long_values::write("tickets", &tickets), long_values::write("parts", &parts)];
        let metadata = self.metadata(refund.origin);
        let mut form = vec![
            ("payment_intent", refund.reference),
            ("amount", &amount),
            ("metadata[refund]", &id),
        ];
        form.extend(lists.iter().flatten().map(|(name, value)| (name.as_str(), value.as_str())));
        form.extend(metadata.iter().map(|(name, value)| (*name, value.as_str())));
        let try_number = (refund.try_number > 0).then(|| refund.try_number.to_string());
        form.extend(try_number.as_deref().map(|number| ("metadata[try]", number)));
        let key =
            Vec::from_iter([&*id, &amount].into_iter().chain(try_number.as_deref())).join("-");
        match self.wire.post(REFUNDS, Some(&key), &form).await? {
            ApiResponse::Object { object, .. } => reading::refund(&object).map(Refunding::Created),
            ApiResponse::Refused(error) => {
                reading::refusal_of_refund(&error).map(Refunding::Refused).ok_or_else(|| {
                    self.wire.record_account_error(REFUNDS, &error);
                    NoResponse
                })
            }
            ApiResponse::Denied(_) | ApiResponse::RateLimited => Err(NoResponse),
            ApiResponse::KeySpent => Ok(Refunding::Undecided),
        }
    }

    async fn refunds(&self, reference: &str) -> Result<Vec<RefundReport>, NoResponse> {
        self.all_of(REFUNDS, reference).await?.iter().map(reading::refund).collect()
    }

    async fn disputes(&self, reference: &str) -> Result<Vec<DisputeReport>, NoResponse> {
        self.all_of(DISPUTES, reference).await?.iter().map(reading::dispute).collect()
    }

    async fn list(&self, since_s: u64, after: Option<&str>) -> Result<Payments, NoResponse> {
        let since = since_s.to_string();
        let query = [("created[gte]", since.as_str()), EXPAND_LIST];
        let page = self.wire.list(INTENTS, &query, after).await?.ok_or(NoResponse)?;
        let payments = page
            .objects
            .iter()
            .filter_map(|intent| reading::payment(intent, &self.cluster))
            .collect::<Result<_, _>>()?;
        Ok(Payments { payments, next: page.next })
    }

    async fn events(&self, cursor: &str, since_s: u64, now_s: u64) -> Result<Events, NoResponse> {
        events::after(&self.wire, &self.cluster, cursor, since_s, now_s).await
    }

    async fn balance(&self) -> Option<Vec<Funds>> {
        reading::funds(&self.wire.get_if_allowed(BALANCE).await?)
    }

    fn paypal_refusals(&self) -> Vec<Money> {
        self.paypal.totals()
    }

    async fn check_paypal(&self, total: Money) -> Result<(), NoResponse> {
        self.try_paypal(total).await
    }

    async fn probe(&self) -> Result<(), NoResponse> {
        self.wire.probe().await
    }

    fn receive(
        &self,
        body: &[u8],
        signature: &str,
        now_s: u64,
    ) -> Result<Option<ProviderEvent>, Refused> {
        receive(&self.webhook_secrets, &self.cluster, body, signature, now_s)
    }

    fn requests(&self) -> Requests {
        self.wire.requests()
    }
}
