//! Payments, refunds and disputes, as values for the [`Backend`](super::Backend) trait.

use boxoffice_ledger::ids::{AttemptId, EventId, OrderId, RefundId, TicketId};
use boxoffice_ledger::orders::DisputeState;
use boxoffice_ledger::outcome::HoldInfo;
use boxoffice_ledger::states::{AttemptState, RefundState};
use schemars::JsonSchema;
use serde::Serialize;

use super::SaleStage;
use crate::wire::{MoneyOut, Named, Rfc3339, Text, object};

/// The state of a payment, and the buyer's next step. These are fields of the hold or order that is paid.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(rename = "Payment")]
pub struct Progress {
    pub payment: Named<AttemptState>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub next_action: Option<NextAction>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub decline_code: Option<String>,
}

// A page that the buyer has to open (3-D Secure).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct NextAction {
    pub url: String,
}

impl Progress {
    pub fn new(state: AttemptState, url: Option<String>, decline_code: Option<String>) -> Self {
        Self { payment: Named(state), next_action: url.map(|url| NextAction { url }), decline_code }
    }
}

/// A payment attempt as staff see it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(tag = "object", rename = "payment_attempt")]
#[schemars(rename = "Attempt", transform = object("payment_attempt"))]
pub struct AttemptView {
    pub id: Text<AttemptId>,
    pub state: Named<AttemptState>,
    pub begun_at: Rfc3339,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub decided_at: Option<Rfc3339>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pinned_ms: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub decline_code: Option<String>,
}

/// A hold with the progress of its payment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HoldView {
    pub hold: HoldInfo,
    /// Its last payment attempt, if there was one.
    pub payment: Option<Progress>,
}

/// The input for a refund.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RefundInput {
    /// The tickets to refund. Without tickets and amount, all remaining tickets of the order are refunded.
    pub tickets: Vec<TicketId>,
    /// The amount to refund, in minor units. For staff only.
    pub amount: Option<u64>,
    pub reason: String,
    /// Whether the seats are taken off sale instead of being put back on sale. For staff only.
    pub block: bool,
    /// Whether the request is for staff only.
    pub staff: bool,
}

/// A refund.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(tag = "object", rename = "refund")]
#[schemars(rename = "Refund", transform = object("refund"))]
pub struct RefundView {
    pub id: Text<RefundId>,
    pub order: Text<OrderId>,
    pub state: Named<RefundState>,
    pub amount: MoneyOut,
    pub tickets: Vec<Text<TicketId>>,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub reason: String,
    pub requested_at: Rfc3339,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub failure_code: Option<String>,
}

/// A dispute.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(tag = "object", rename = "dispute")]
#[schemars(rename = "Dispute", transform = object("dispute"))]
pub struct DisputeView {
    pub id: String,
    pub state: Named<DisputeState>,
    pub amount: MoneyOut,
    pub opened_at: Rfc3339,
}

/// The state of an event's sale, for its coordinator.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(tag = "object", rename = "sale")]
#[schemars(rename = "SaleStatus", transform = object("sale"))]
pub struct SaleStatus {
    pub event: Text<EventId>,
    pub state: Named<SaleStage>,
    pub available: u32,
    pub held: u32,
    pub sold: u32,
    pub capacity: u32,
    /// Progress of the refunds for a cancelled event.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub refunds: Option<RefundCounts>,
}

// The orders of a cancelled event, by the state of their refunds.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct RefundCounts {
    pub orders: u64,
    pub done: u64,
    pub pending: u64,
    // The provider refused permanently. Staff must act.
    pub failed: u64,
}
