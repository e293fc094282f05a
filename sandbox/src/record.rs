//! The records of the sandbox provider's journal: whole objects, as they are after a change.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use strum::IntoStaticStr;

use super::faults::Faults;
use super::methods::Quirk;
use super::table::Row;

/// A change of the provider's state. A journal line has all changes of one request.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Record {
    /// An intent after a change.
    Intent(Box<Intent>),
    /// A refund after a change.
    Refund(Refund),
    /// A dispute after a change.
    Dispute(Dispute),
    /// A new event.
    Event(Event),
    /// The progress of an event's delivery.
    Delivery(Delivery),
    /// The first response for an idempotency key.
    Key(Key),
    /// A request that is to be executed later.
    Late(LateRequest),
    /// The late request with this `seq` was executed.
    Executed(u64),
    /// Removes the keys and events that have expired at this time, in milliseconds since the Unix
    /// epoch.
    Expire(u64),
    /// The available balance in a currency, in minor units.
    Balance(String, u64),
    /// The same for the top-ups that only refunds and disputes can use.
    Prefunding(String, u64),
    /// The active faults.
    Faults(Box<Faults>),
}

/// The status of an intent, with Stripe's names.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, IntoStaticStr)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Status {
    /// No method, or the last one was declined.
    RequiresPaymentMethod,
    /// Created, not confirmed.
    RequiresConfirmation,
    /// The buyer has to accept or decline on the sandbox's page.
    RequiresAction,
    /// Not decided yet.
    Processing,
    /// Authorized, not captured yet.
    RequiresCapture,
    /// Captured.
    Succeeded,
    Canceled,
}

/// A payment intent. Amounts are in minor units.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Intent {
    /// `pi_...`.
    pub id: String,
    /// Its position in the order of creation.
    pub seq: u64,
    /// When it was created, in milliseconds since the Unix epoch.
    pub created_ms: u64,
    /// The amount to pay.
    pub amount: u64,
    /// ISO 4217 in lower case.
    pub currency: String,
    /// Whether the capture is a separate request.
    pub manual: bool,
    /// The token of the payment method, if there is one.
    pub method: Option<String>,
    /// The confirmation token that the method came from.
    pub token: Option<String>,
    /// The fingerprint of its card, if that has one.
    pub fingerprint: Option<String>,
    /// Whether its next action is one for Stripe.js, instead of a redirect.
    #[serde(default)]
    pub uses_sdk: bool,
    /// Set by the caller.
    pub metadata: BTreeMap<String, String>,
    /// Set by the caller, for the dashboard.
    pub description: Option<String>,
    /// Set by the caller, for the buyer's card statement.
    pub statement_descriptor_suffix: Option<String>,
    /// Where the buyer returns to from the sandbox's page.
    pub return_url: Option<String>,
    pub status: Status,
    /// The authorized amount. It remains after a cancellation.
    pub authorized: u64,
    pub captured: u64,
    /// Code and decline code of the last decline.
    pub refusal: Option<(String, String)>,
    /// Why it was cancelled.
    pub cancellation: Option<String>,
    /// The faults of this payment.
    pub quirks: Vec<Quirk>,
    /// When `processing` ends, in milliseconds since the Unix epoch.
    pub settles_ms: Option<u64>,
}

impl Intent {
    pub fn is_paypal(&self) -> bool {
        self.method.as_deref() == Some(super::methods::PAYPAL)
    }
}

/// The status of a refund, with Stripe's names.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RefundStatus {
    Pending,
    Succeeded,
    Failed,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Refund {
    /// `re_...`.
    pub id: String,
    /// Its position in the order of creation.
    pub seq: u64,
    /// When it was created, in milliseconds since the Unix epoch.
    pub created_ms: u64,
    /// The refunded intent.
    pub intent: String,
    /// In minor units.
    pub amount: u64,
    /// ISO 4217 in lower case.
    pub currency: String,
    /// Set by the caller.
    pub metadata: BTreeMap<String, String>,
    pub status: RefundStatus,
    /// Why it has failed, or is held, if that is not its card.
    pub cause: Option<RefundCause>,
    /// Whether it is going to fail after its success.
    pub fails_later: bool,
    /// When its status changes next, in milliseconds since the Unix epoch.
    pub settles_ms: Option<u64>,
    /// When it failed, in milliseconds since the Unix epoch.
    pub failed_ms: Option<u64>,
}

impl Refund {
    /// Whether it is pending until the balance covers it.
    pub fn is_held(&self) -> bool {
        self.status == RefundStatus::Pending && self.cause == Some(RefundCause::InsufficientFunds)
    }
}

/// With Stripe's names for `failure_reason`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RefundCause {
    InsufficientFunds,
    ChargeForPendingRefundDisputed,
}

/// The status of a dispute, with Stripe's names.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum DisputeStatus {
    /// Open.
    NeedsResponse,
    /// The shop keeps the money.
    Won,
    /// The buyer's bank has taken the money back.
    Lost,
    /// Dispute prevention has ended it before a chargeback.
    Prevented,
}

/// The kind of a dispute, with Stripe's names.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum CaseType {
    #[default]
    Chargeback,
    /// It was prevented by giving the buyer the money back.
    Resolution,
    /// It was prevented without that.
    Block,
}

/// A buyer's complaint to the bank about a payment.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Dispute {
    /// `dp_...`.
    pub id: String,
    /// Its position in the order of creation.
    pub seq: u64,
    /// When it was opened, in milliseconds since the Unix epoch.
    pub created_ms: u64,
    /// The disputed intent.
    pub intent: String,
    /// In minor units.
    pub amount: u64,
    /// ISO 4217 in lower case.
    pub currency: String,
    pub status: DisputeStatus,
    #[serde(default)]
    pub case_type: CaseType,
}

impl Dispute {
    /// Whether the buyer has the money for good.
    pub fn has_repaid_buyer(&self) -> bool {
        self.status == DisputeStatus::Lost || self.case_type == CaseType::Resolution
    }

    /// Whether the account lacks the money, for now or for good.
    pub fn is_withdrawn(&self) -> bool {
        self.status == DisputeStatus::NeedsResponse || self.has_repaid_buyer()
    }
}

/// A POST that failed with 500, and is executed later.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct LateRequest {
    /// Its position in the order of creation.
    pub seq: u64,
    /// When it is executed, in milliseconds since the Unix epoch.
    pub due_ms: u64,
    pub path: String,
    /// Its idempotency key.
    pub key: String,
    pub body: String,
}

/// An event for the webhooks.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Event {
    /// `evt_...`.
    pub id: String,
    /// Its position in the order of creation.
    pub seq: u64,
    /// When it happened, in milliseconds since the Unix epoch.
    pub created_ms: u64,
    /// Such as `payment_intent.succeeded`.
    pub kind: String,
    /// The object after the change, as JSON text, which takes a fraction of the memory of a parsed
    /// value.
    pub object: String,
    pub delivery: Delivery,
}

/// The progress of an event's delivery.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Delivery {
    /// The event's `seq`.
    pub seq: u64,
    /// How often the event is still to be delivered; 0 = done.
    pub copies: u32,
    /// The number of consecutive failures.
    pub failures: u32,
    /// The time of the next attempt, in milliseconds since the Unix epoch.
    pub due_ms: u64,
}

/// The first response for an idempotency key.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Key {
    pub key: String,
    /// The hash of path and parameters.
    pub fingerprint: String,
    /// The time of the request, in milliseconds since the Unix epoch.
    pub at_ms: u64,
    /// Of the response.
    pub status: u16,
    /// Of the response.
    pub body: String,
}

impl Row for Intent {
    fn id(&self) -> &str {
        &self.id
    }

    fn seq(&self) -> u64 {
        self.seq
    }

    fn created_ms(&self) -> u64 {
        self.created_ms
    }

    fn group(&self) -> Option<&str> {
        self.token.as_deref()
    }
}

impl Row for Refund {
    fn id(&self) -> &str {
        &self.id
    }

    fn seq(&self) -> u64 {
        self.seq
    }

    fn created_ms(&self) -> u64 {
        self.created_ms
    }

    fn group(&self) -> Option<&str> {
        Some(&self.intent)
    }
}

impl Row for Dispute {
    fn id(&self) -> &str {
        &self.id
    }

    fn seq(&self) -> u64 {
        self.seq
    }

    fn created_ms(&self) -> u64 {
        self.created_ms
    }

    fn group(&self) -> Option<&str> {
        Some(&self.intent)
    }
}

impl Row for Event {
    fn id(&self) -> &str {
        &self.id
    }

    fn seq(&self) -> u64 {
        self.seq
    }

    fn created_ms(&self) -> u64 {
        self.created_ms
    }

    fn group(&self) -> Option<&str> {
        Some(&self.kind)
    }
}
