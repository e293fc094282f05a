//! Events at the payment provider. Each arrives as a webhook, which may be lost, and in the
//! provider's list of events.

use boxoffice_ledger::model::orders::RefundReport;

use super::{Origin, ProviderStatus};

/// Something that happened to a payment. It may be late or repeated.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ProviderEvent {
    /// The provider's id of the event.
    pub id: String,
    /// The provider's id of the payment.
    pub reference: String,
    /// The payment's origin, if the event has it. If not, the payment may also be another
    /// cluster's.
    pub origin: Option<Origin>,
    pub about: Subject,
}

/// The object of an event, in its state at that time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Subject {
    Attempt(ProviderStatus),
    Refund(RefundReport),
    /// This much of the payment was refunded in total, in minor units.
    Refunded(u64),
    /// A dispute has begun or changed. An event has the API version of the account, in which a
    /// status can mean something else, so the provider must be asked for it.
    Dispute,
}

/// A page of the provider's list of events.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Events {
    /// Those that may concern this cluster.
    pub events: Vec<ProviderEvent>,
    /// The cursor after this page.
    pub next: String,
    /// Whether the provider has further events already.
    pub has_more: bool,
}
