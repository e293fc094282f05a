//! Answers about payments and refunds.

use boxoffice_cluster_config::payment::ProviderKind;
use boxoffice_ledger::command::{Event, RefundWho, SaleTerms};
use boxoffice_ledger::ids::{AttemptId, EventId, OrderId, RefundId, TicketId};
use boxoffice_ledger::orders::DisputeState;
use boxoffice_ledger::states::{AttemptState, RefundState};
use schemars::JsonSchema;
use serde::Serialize;

use super::{MoneyOut, Named, Rfc3339, Text, money};
use crate::backend::{AttemptView, DisputeView, Progress, RefundView, SaleStage, SaleStatus};

/// The state of a payment, and the buyer's next step. These are fields of the hold or order that is paid.
#[derive(Serialize, JsonSchema)]
pub struct PaymentOut {
    payment: Named<AttemptState>,
    #[serde(skip_serializing_if = "Option::is_none")]
    next_action: Option<NextAction>,
    #[serde(skip_serializing_if = "Option::is_none")]
    decline_code: Option<String>,
}

#[derive(Serialize, JsonSchema)]
struct NextAction {
    url: String,
}

impl PaymentOut {
    pub fn new(progress: &Progress) -> Self {
        Self {
            payment: Named(progress.state),
            next_action: progress.next_action.clone().map(|url| NextAction { url }),
            decline_code: progress.code.clone(),
        }
    }
}

/// A payment attempt as staff see it.
#[derive(Serialize, JsonSchema)]
pub struct AttemptOut {
    #[schemars(extend("const" = "payment_attempt"))]
    object: &'static str,
    id: Text<AttemptId>,
    state: Named<AttemptState>,
    begun_at: Rfc3339,
    #[serde(skip_serializing_if = "Option::is_none")]
    decided_at: Option<Rfc3339>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pinned_ms: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    decline_code: Option<String>,
}

impl AttemptOut {
    pub fn new(attempt: &AttemptView) -> Self {
        Self {
            object: "payment_attempt",
            id: Text(attempt.attempt),
            state: Named(attempt.state),
            begun_at: Rfc3339(attempt.begun_at),
            decided_at: attempt.decided_at.map(Rfc3339),
            pinned_ms: attempt.decided_at.map(|at| at.as_millis().saturating_sub(attempt.begun_at.as_millis())),
            decline_code: attempt.code.clone(),
        }
    }
}

/// A refund.
#[derive(Serialize, JsonSchema)]
pub struct RefundOut {
    #[schemars(extend("const" = "refund"))]
    object: &'static str,
    id: Text<RefundId>,
    order: Text<OrderId>,
    state: Named<RefundState>,
    amount: MoneyOut,
    tickets: Vec<Text<TicketId>>,
    #[serde(skip_serializing_if = "String::is_empty")]
    reason: String,
    requested_at: Rfc3339,
    #[serde(skip_serializing_if = "Option::is_none")]
    failure_code: Option<String>,
}

impl RefundOut {
    pub fn new(refund: &RefundView) -> Self {
        Self {
            object: "refund",
            id: Text(refund.refund),
            order: Text(refund.order),
            state: Named(refund.state),
            amount: money(refund.amount.amount, refund.amount.currency),
            tickets: refund.tickets.iter().copied().map(Text).collect(),
            reason: refund.reason.clone(),
            requested_at: Rfc3339(refund.requested_at),
            failure_code: refund.code.clone(),
        }
    }
}

/// A dispute.
#[derive(Serialize, JsonSchema)]
pub struct DisputeOut {
    #[schemars(extend("const" = "dispute"))]
    object: &'static str,
    id: String,
    state: Named<DisputeState>,
    amount: MoneyOut,
    opened_at: Rfc3339,
}

impl DisputeOut {
    pub fn new(dispute: &DisputeView) -> Self {
        let state = Named(dispute.state);
        let amount = money(dispute.amount.amount, dispute.amount.currency);
        Self { object: "dispute", id: dispute.id.clone(), state, amount, opened_at: Rfc3339(dispute.opened_at) }
    }
}

/// An event's refund policy.
#[derive(Serialize, JsonSchema)]
pub struct PolicyOut {
    who: Named<RefundWho>,
    #[serde(skip_serializing_if = "Option::is_none")]
    until: Option<Rfc3339>,
    keep_bps: u32,
    keep_fixed: MoneyOut,
}

impl PolicyOut {
    pub fn new(event: &Event) -> Self {
        let SaleTerms { refunds, currency, .. } = &event.terms;
        let keep_fixed = money(refunds.keep_fixed, *currency);
        Self { who: Named(refunds.who), until: event.refunds_until().map(Rfc3339), keep_bps: refunds.keep_bps, keep_fixed }
    }
}

/// The payment provider.
#[derive(Serialize, JsonSchema)]
pub struct ProviderOut {
    #[schemars(extend("const" = "payment_provider"))]
    object: &'static str,
    /// `sandbox` moves no money, and accepts test methods such as `pm_test_ok`. With `none`, only free orders can be paid.
    name: Named<ProviderKind>,
}

impl ProviderOut {
    pub fn new(provider: ProviderKind) -> Self {
        Self { object: "payment_provider", name: Named(provider) }
    }
}

/// The state of an event's sale, for its coordinator.
#[derive(Serialize, JsonSchema)]
pub struct SaleStatusOut {
    #[schemars(extend("const" = "sale"))]
    object: &'static str,
    event: Text<EventId>,
    state: Named<SaleStage>,
    available: u32,
    held: u32,
    sold: u32,
    capacity: u32,
    /// Progress of the refunds for a cancelled event.
    #[serde(skip_serializing_if = "Option::is_none")]
    refunds: Option<RefundCountsOut>,
}

#[derive(Serialize, JsonSchema)]
struct RefundCountsOut {
    orders: u64,
    done: u64,
    pending: u64,
    failed: u64,
}

impl SaleStatusOut {
    pub fn new(event: EventId, status: &SaleStatus) -> Self {
        let sale = &status.sale;
        let refunds = status.refunds.map(|counts| RefundCountsOut {
            orders: counts.orders,
            done: counts.done,
            pending: counts.pending,
            failed: counts.failed,
        });
        Self {
            object: "sale",
            event: Text(event),
            state: Named(sale.stage),
            available: sale.available,
            held: sale.held,
            sold: sale.sold,
            capacity: sale.capacity,
            refunds,
        }
    }
}
