//! Refunds.

use async_trait::async_trait;
use boxoffice_ledger::ids::OrderId;

use crate::backend::{BackendResult, RefundInput, RefundView, WriteContext, Written};

#[async_trait]
pub trait Refunds: Send + Sync + 'static {
    /// Refunds an order or some of its tickets. The event's refund policy applies to the buyer, but not to staff of the event.
    async fn refund(&self, write: WriteContext, order: OrderId, input: RefundInput) -> BackendResult<Written<RefundView>>;
}
