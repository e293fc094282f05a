//! The interface to payment providers. Nothing in here retries or guesses: without a response the
//! state is unknown until the caller asks again. A provider remembers idempotency keys only for a
//! while, so the caller looks for an object before it repeats its creation.

pub mod card_testing;
pub mod events;
pub mod health;
pub mod http;
pub mod none;
pub mod observed;
pub mod pacer;
pub mod reachability;
pub mod signature;
pub mod stripe;
pub mod unknown_methods;

use std::sync::Arc;

use boxoffice_api::backend::Funds;
use boxoffice_cluster_config::file::Config;
use boxoffice_cluster_config::payment::{PaymentMethod, ProviderKind};
use boxoffice_ledger::ids::{AttemptId, EventId, OrderId, RefundId};
use boxoffice_ledger::model::bundles::DateSet;
use boxoffice_ledger::model::orders::{DisputeState, RefundReport, Tender};
use boxoffice_ledger::money::{Currency, Money};
use boxoffice_macros::async_trait;

use events::{Events, ProviderEvent};
use health::Requests;
use none::NoProvider;
use pacer::Pacer;
use signature::Refused;
use stripe::{Access, StripeProvider};

use crate::process::secret;
use crate::standby::Standby;

/// State of an attempt at the provider, as of now.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ProviderStatus {
    /// The rate limit has no room for its creation, or only other nodes reach the provider. This
    /// call did nothing: queue the attempt.
    RateLimited,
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
        /// The fingerprint of the card, or the id of the PayPal account. `None` in events.
        card: Option<String>,
        /// `None` for a card.
        tender: Option<Tender>,
    },
    /// The money was taken.
    Captured {
        /// The captured amount in minor units.
        amount: u64,
        /// The part of it that was refunded, in minor units.
        refunded: u64,
        tender: Option<Tender>,
    },
    /// It was not authorized.
    Declined {
        /// The provider's decline code if the buyer or their card is the reason. Else one of
        /// [`boxoffice_ledger::model::orders::failure`].
        code: String,
    },
    /// Cancelled, by us or because the authorization expired: no money is reserved.
    Cancelled,
}

/// An attempt to create. All of it is in the ledger, so that any node can repeat the call. Only the
/// event's name and the buyer's address can differ then.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Charge {
    pub origin: Origin,
    pub total: Money,
    /// The provider's token of the payment method.
    pub method: String,
    /// The kinds that the house has enabled. The buyer's form may have listed only cards.
    pub methods: Vec<PaymentMethod>,
    /// The order whose tickets it replaces.
    pub replaces: Option<OrderId>,
    /// When the attempt began, in seconds since the Unix epoch.
    pub begun_s: u64,
    /// The event's current name, by which people recognise the payment; empty if this node does not
    /// know the event yet. A repeat with another name must return the first attempt.
    pub event_name: String,
    /// The buyer's address, to reach them if a restore loses the order; `None` if their account
    /// cannot be read.
    pub email: Option<String>,
}

/// A refund to create.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NewRefund<'a> {
    pub id: RefundId,
    /// From 0. Each number has its own idempotency key, so it may rise only after a definite
    /// refusal.
    pub try_number: u32,
    pub origin: Origin,
    /// The provider's id of the payment.
    pub reference: &'a str,
    pub amount: Money,
    /// Ordinals of the tickets that it pays back.
    pub tickets: &'a [u16],
    /// If it is a return, its dates for each ticket of the order.
    pub parts: Option<Vec<DateSet>>,
}

/// The provider's response to a new refund.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Refunding {
    Created(RefundReport),
    /// It was not created, for the reason with this code. That is
    /// [`INSUFFICIENT_FUNDS`](boxoffice_ledger::model::orders::INSUFFICIENT_FUNDS) if the account's
    /// balance is too low.
    Refused(String),
    /// An earlier request for it ended with an error of the provider, which may still create it.
    /// The provider repeats that error until it forgets the key. Another key could pay twice.
    Undecided,
}

/// A dispute as the provider reports it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DisputeReport {
    /// The provider's id of the dispute.
    pub id: String,
    pub state: DisputeState,
    /// In minor units.
    pub amount: u64,
}

/// Where an attempt comes from, as recorded in its metadata at the provider.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Origin {
    pub attempt: AttemptId,
    pub order: OrderId,
    pub event: EventId,
}

/// State of an attempt, and the provider's own id of it. The id is empty when the provider refused
/// to create anything; the state is then [`ProviderStatus::Declined`] or
/// [`ProviderStatus::RateLimited`].
pub type ProviderAttempt = (ProviderStatus, String);

/// An attempt of this cluster, as the provider has it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ProviderPayment {
    pub origin: Origin,
    /// The provider's own id of it.
    pub reference: String,
    pub status: ProviderStatus,
    pub total: Money,
    /// Whether it has or had a dispute.
    pub is_disputed: bool,
    /// As in [`Charge`].
    pub email: Option<String>,
    pub replaces: Option<OrderId>,
}

/// A page of the provider's list.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Payments {
    /// Newest first.
    pub payments: Vec<ProviderPayment>,
    /// Cursor of the next page, if there is one.
    pub next: Option<String>,
}

/// The provider did not respond in time, or its response says nothing about the request. The state
/// is unknown until the caller asks again.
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

/// A payment provider. `reference` is always its id of a payment. After [`NoResponse`], a change
/// may have happened or not.
#[async_trait]
pub trait PaymentProvider: Send + Sync + 'static {
    /// The totals that it accepts in this currency; `None` = it does not support the currency.
    fn payable(&self, _currency: Currency) -> Option<Payable> {
        Some(Payable::default())
    }

    /// Whether buyers can pay a currency in this way.
    fn offers(&self, _method: PaymentMethod, _currency: Currency) -> bool {
        self.takes_payments()
    }

    /// Whether there is a provider. Without one, only free orders can be paid.
    fn takes_payments(&self) -> bool {
        true
    }

    /// Whether it stores [`Charge::email`]. If not, the address is not looked up.
    fn stores_email(&self) -> bool {
        false
    }

    /// Creates and confirms the attempt, to be captured later. While the provider remembers the
    /// key, a repeat returns the current state.
    async fn authorize(&self, charge: &Charge) -> Result<ProviderAttempt, NoResponse>;

    /// Looks for an attempt whose reference is unknown. Creates nothing. During a large sale, it
    /// may miss one that exists.
    async fn find(&self, charge: &Charge) -> Result<Option<ProviderAttempt>, NoResponse>;

    /// A payment; `None` if the provider has none of this cluster with this reference.
    async fn payment(&self, reference: &str) -> Result<Option<ProviderPayment>, NoResponse>;

    /// Cancels a payment unless it is captured or processing, and returns its state afterwards.
    async fn cancel(&self, reference: &str) -> Result<ProviderStatus, NoResponse>;

    /// Captures the reserved money, and returns the state afterwards. If that is declined or
    /// cancelled, it can no longer be captured.
    async fn capture(&self, reference: &str) -> Result<ProviderStatus, NoResponse>;

    /// Refunds captured money. Only while the provider remembers the key does a repeat refund
    /// nothing more: ask for [`PaymentProvider::refunds`] first.
    async fn refund(&self, refund: &NewRefund<'_>) -> Result<Refunding, NoResponse>;

    /// All refunds of a payment, oldest first, including those made in the provider's dashboard.
    async fn refunds(&self, reference: &str) -> Result<Vec<RefundReport>, NoResponse>;

    /// All disputes about a payment.
    async fn disputes(&self, reference: &str) -> Result<Vec<DisputeReport>, NoResponse>;

    /// A page of this cluster's payments that the provider created at `since_s` (seconds since the
    /// Unix epoch) or later. `after` is the cursor from the previous page.
    async fn list(&self, since_s: u64, after: Option<&str>) -> Result<Payments, NoResponse>;

    /// What happened after `cursor`, which is empty at first. If the provider no longer has all
    /// these events, the next pages describe every object that can have changed since then instead.
    /// `since_s` is before the cluster's first payment. Times are seconds since the Unix epoch.
    async fn events(&self, cursor: &str, since_s: u64, now_s: u64) -> Result<Events, NoResponse>;

    /// What the account has available for refunds. `None` if the provider does not say, as to a
    /// restricted key.
    async fn balance(&self) -> Option<Vec<Funds>> {
        None
    }

    /// A total for each currency in which the provider has refused to offer PayPal to this node.
    /// [`PaymentProvider::offers`] leaves PayPal out there.
    fn paypal_refusals(&self) -> Vec<Money> {
        Vec::new()
    }

    /// Finds out whether a payment of this total may offer PayPal. It moves no money.
    async fn check_paypal(&self, _total: Money) -> Result<(), NoResponse> {
        Ok(())
    }

    /// A cheap read that shows whether the provider responds and accepts the key. A 429 is a
    /// response. The caller paces it.
    async fn probe(&self) -> Result<(), NoResponse> {
        self.list(u64::from(u32::MAX), None).await.map(drop)
    }

    /// Verifies and parses a webhook message: its raw body and signature header, at `now_s` seconds
    /// since the Unix epoch. `None` if it does not concern this cluster.
    ///
    /// # Errors
    /// [`Refused`]: the message is malformed, or its signature is invalid or too old.
    fn receive(
        &self,
        body: &[u8],
        signature: &str,
        now_s: u64,
    ) -> Result<Option<ProviderEvent>, Refused>;

    /// How the provider has responded to this node.
    fn requests(&self) -> Requests {
        Requests::default()
    }
}

/// Opens the configured provider, and the pacer that all requests to it pass.
///
/// # Errors
/// When a file with a secret cannot be read, or TLS cannot be set up.
pub fn open(
    config: &Config,
    standby: Standby,
) -> anyhow::Result<(Arc<dyn PaymentProvider>, Arc<Pacer>)> {
    let pacer = Arc::new(Pacer::new(config.payment.rate_limits()));
    let provider = open_with(config, Arc::clone(&pacer), standby)?;
    Ok((provider, pacer))
}

fn open_with(
    config: &Config,
    pacer: Arc<Pacer>,
    standby: Standby,
) -> anyhow::Result<Arc<dyn PaymentProvider>> {
    let payment = &config.payment;
    let (Some(base_url), Some(key_file)) = (&payment.base_url, &payment.key_file) else {
        return Ok(Arc::new(NoProvider)); // A checked configuration with a provider has both.
    };
    if payment.provider == ProviderKind::None {
        return Ok(Arc::new(NoProvider));
    }

    let access = Access {
        base_url: base_url.clone(),
        key: secret::read_text(key_file)?,
        webhook_secrets: payment
            .webhook_secret_files
            .iter()
            .map(|path| secret::read_text(path))
            .collect::<anyhow::Result<_>>()?,
        return_url: config.return_url(),
        request_three_d_secure: payment.requests_three_d_secure(),
        cluster: config.cluster.0.clone(),
        pacer,
        standby,
    };
    Ok(Arc::new(StripeProvider::new(access)?))
}
