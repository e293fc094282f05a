//! Refunds.

use boxoffice_ledger::ids::{OrderId, TicketId};
use boxoffice_ledger::outcome::StateReason;
use boxoffice_macros::async_trait;
use schemars::JsonSchema;
use serde::Serialize;

use crate::backend::{
    BackendResult, Caller, Context, Read, RefundInput, RefundView, WriteContext, Written,
};
use crate::wire::{MoneyOut, Named, object};

/// What the caller can do with tickets of an order now.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[serde(tag = "object", rename = "order_options")]
#[schemars(rename = "OrderOptions", transform = object("order_options"))]
pub struct OrderOptions {
    /// What a refund would pay. Absent if it would be refused.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub refund: Option<MoneyOut>,
    /// Why a refund would be refused.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub refund_refusal: Option<Named<StateReason>>,
    /// Whether the caller holds the named tickets, and can offer them to others.
    pub transferable: bool,
    /// Whether the caller can exchange the named tickets: see `replaces` of a hold.
    pub exchangeable: bool,
}

#[async_trait]
pub trait Refunds: Send + Sync + 'static {
    /// For the buyer, staff, and the holder of these tickets. Without tickets, the refund is that
    /// of the whole order.
    async fn order_options(
        &self,
        cx: Context,
        caller: Caller,
        order: OrderId,
        tickets: Vec<TicketId>,
    ) -> BackendResult<Read<OrderOptions>>;
    /// Refunds an order or some of its tickets. The event's refund policy applies to the buyer, but
    /// not to staff of the event.
    async fn refund(
        &self,
        write: WriteContext,
        order: OrderId,
        input: RefundInput,
    ) -> BackendResult<Written<RefundView>>;
}
