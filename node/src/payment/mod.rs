//! The interface to payment providers. Every call names its attempt or refund, so a repeated call has no further effect. Nothing in here
//! retries or guesses: without a response the state is unknown until the caller asks again.

pub mod http;
pub mod none;
pub mod pacer;
pub mod signature;
pub mod stripe;
pub mod webhook;

use std::sync::Arc;

use async_trait::async_trait;
use boxoffice_cluster_config::file::Config;
use boxoffice_cluster_config::payment::ProviderKind;
use boxoffice_ledger::ids::{AttemptId, EventId, OrderId, RefundId};
use boxoffice_ledger::money::{Currency, Money};

use none::NoProvider;
use pacer::Pacer;
use stripe::{Access, StripeProvider};
use webhook::{Received, Refused};

use crate::secret;

/// State of an attempt at the provider, as of now.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ProviderStatus {
    /// The buyer has to do something, such as 3-D Secure.
    RequiresAction {
        /// The provider's page for that.
        url: String,
    },
    /// The provider has no result yet: ask again.
    Processing,
    Authorized {
        /// In minor units.
        amount: u64,
    },
    /// The money was taken.
    Captured {
        /// The captured amount in minor units.
        amount: u64,
        /// The part of it that was refunded, in minor units.
        refunded: u64,
    },
    /// Declined for good.
    Declined {
        /// The provider's code.
        code: String,
    },
    /// Cancelled, by us or because the authorization expired: no money is reserved.
    Cancelled,
}

/// State of a refund at the provider, as of now.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ProviderRefundStatus {
    /// In progress: repeat the call to ask again.
    Pending,
    /// The refund succeeded.
    Done,
    /// It failed for good.
    Failed {
        /// The provider's code.
        code: String,
    },
}

/// What a provider needs to know about an attempt. All of it is in the ledger, so that any node can repeat any call with the same content.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Charge {
    /// The attempt's id: the idempotency key of its creation.
    pub attempt: AttemptId,
    pub order: OrderId,
    pub event: EventId,
    pub total: Money,
    /// The provider's token of the payment method.
    pub method: String,
    /// The provider's own id of the attempt, once it is known.
    pub reference: Option<String>,
}

/// Where an attempt comes from, as recorded in its metadata at the provider.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Origin {
    pub attempt: AttemptId,
    pub order: OrderId,
    pub event: EventId,
    /// The cluster that created it.
    pub cluster: String,
}

/// State of an attempt, and the provider's own id of it. The id is empty when the provider refused to create anything; the state is then
/// [`Standing::Declined`].
pub type ProviderAttempt = (ProviderStatus, String);

/// A payment of this cluster in the provider's list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Listed {
    pub origin: Origin,
    /// The provider's own id of it.
    pub reference: String,
    /// Its state, without refunds.
    pub status: ProviderStatus,
    pub total: Money,
}

/// A page of the provider's list.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Payments {
    /// Newest first.
    pub payments: Vec<Listed>,
    /// Cursor of the next page, if there is one.
    pub next: Option<String>,
}

/// The provider did not respond in time, or its response says nothing about the request. The state is unknown until the caller asks again.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the payment provider did not answer")]
pub struct NoResponse;

/// The totals that a provider accepts, besides zero, in minor units of ISO 4217. 0 means no limit.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Payable {
    /// The lowest total.
    pub least: u64,
    /// Totals are multiples of this.
    pub step: u64,
    /// The highest total.
    pub most: u64,
}

#[async_trait]
pub trait PaymentProvider: Send + Sync + 'static {
    /// The totals that it accepts in this currency; `None` = it does not support the currency.
    fn payable(&self, _currency: Currency) -> Option<Payable> {
        Some(Payable::default())
    }

    /// Whether there is a provider. Without one, only free orders can be paid.
    fn takes_payments(&self) -> bool {
        true
    }

    /// A fingerprint of the card behind a payment method, the same for each token of the card; `None` if it is not a card.
    ///
    /// # Errors
    /// [`NoResponse`]: unknown.
    async fn card(&self, _method: &str) -> Result<Option<String>, NoResponse> {
        Ok(None)
    }

    /// Creates and confirms the attempt, to be captured later. A repeated call changes nothing and returns the current state.
    ///
    /// # Errors
    /// [`NoResponse`]: it may have happened or not.
    async fn authorize(&self, charge: &Charge) -> Result<ProviderAttempt, NoResponse>;

    /// The state of the attempt. Without a reference this repeats the creation with the same key, which creates the attempt if the provider
    /// never saw it. The caller then continues with it or cancels it.
    ///
    /// # Errors
    /// [`NoResponse`]: ask again later.
    async fn fetch_state(&self, charge: &Charge) -> Result<ProviderAttempt, NoResponse>;

    /// Cancels the attempt unless it is captured, and returns its state afterwards. If a capture was faster, it stays captured.
    ///
    /// # Errors
    /// [`NoResponse`]: it may have happened or not.
    async fn cancel(&self, charge: &Charge) -> Result<ProviderStatus, NoResponse>;

    /// Captures the reserved money. [`Standing::Cancelled`] or [`Standing::Declined`] means that it can no longer be captured.
    ///
    /// # Errors
    /// [`NoResponse`]: call again later.
    async fn capture(&self, charge: &Charge) -> Result<ProviderStatus, NoResponse>;

    /// Refunds `amount` minor units of a captured attempt. A repeated call refunds nothing more and returns the current state.
    ///
    /// # Errors
    /// [`NoResponse`]: it may have happened or not.
    async fn refund(&self, charge: &Charge, refund: RefundId, amount: u64) -> Result<ProviderRefundStatus, NoResponse>;

    /// The origin of the attempt with this provider's id; `None` when it is not from this cluster. For messages that do not name it
    /// themselves.
    ///
    /// # Errors
    /// [`NoResponse`]: ask again later.
    async fn origin(&self, reference: &str) -> Result<Option<Origin>, NoResponse>;

    /// A page of this cluster's attempts that the provider created at `since_s` (seconds since the Unix epoch) or later. `after` is the
    /// cursor from the previous page.
    ///
    /// # Errors
    /// [`NoResponse`]: ask again later.
    async fn list(&self, since_s: u64, after: Option<&str>) -> Result<Payments, NoResponse>;

    /// Verifies and parses a webhook message: its raw body and signature header, at `now_s` seconds since the Unix epoch.
    ///
    /// # Errors
    /// [`Refused`]: the message is malformed, or its signature is invalid or too old.
    fn receive(&self, body: &[u8], signature: &str, now_s: u64) -> Result<Received, Refused>;

    /// Records that the message with this id was handled, so that a repeat is dropped. Until then the provider may send it again.
    fn remember(&self, message: &str);
}

/// Opens the configured provider, and the pacer that all requests to it pass.
///
/// # Errors
/// When a file with a secret cannot be read, or TLS cannot be set up.
pub fn open(config: &Config) -> anyhow::Result<(Arc<dyn PaymentProvider>, Arc<Pacer>)> {
    let pacer = Arc::new(Pacer::new(config.payment.requests_per_second));
    let provider = open_with(config, Arc::clone(&pacer))?;
    Ok((provider, pacer))
}

fn open_with(config: &Config, pacer: Arc<Pacer>) -> anyhow::Result<Arc<dyn PaymentProvider>> {
    let payment = &config.payment;
    let (Some(base_url), Some(key_file), Some(return_url)) = (&payment.base_url, &payment.key_file, &payment.return_url) else {
        return Ok(Arc::new(NoProvider)); // A checked configuration with a provider has all three.
    };
    if payment.provider == ProviderKind::None {
        return Ok(Arc::new(NoProvider));
    }
    let access = Access {
        base_url: base_url.clone(),
        key: secret::read_text(key_file)?,
        webhook_secrets: payment.webhook_secret_files.iter().map(|path| secret::read_text(path)).collect::<anyhow::Result<_>>()?,
        return_url: return_url.clone(),
        cluster: config.cluster.0.clone(),
        pacer,
    };
    Ok(Arc::new(StripeProvider::new(access)?))
}
