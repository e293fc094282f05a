//! Orders, and messages of the payment provider.

use boxoffice_ledger::ids::{EventId, OrderId};
use boxoffice_macros::async_trait;

use crate::backend::{
    BackendResult, Caller, Context, OrderView, Page, PaymentRecord, Read, SaleStatus,
};

#[async_trait]
pub trait Orders: Send + Sync + 'static {
    /// The state of a sale, for the event's coordinator.
    async fn sale_status(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
    ) -> BackendResult<Read<SaleStatus>>;
    /// An order of the caller, or of an event of the caller.
    async fn order(
        &self,
        cx: Context,
        caller: Caller,
        order: OrderId,
    ) -> BackendResult<Read<OrderView>>;
}

/// Messages of the payment provider.
#[async_trait]
pub trait PaymentMessages: Send + Sync + 'static {
    /// Handles a message of the payment provider, given its raw body and its signature.
    async fn payment_event(&self, cx: Context, body: &[u8], signature: &str) -> BackendResult<()>;
}

/// Both sides of each payment, for operators to compare.
#[async_trait]
pub trait PaymentRecords: Send + Sync + 'static {
    /// The payment attempts in the ledgers: those of as many orders as it takes to reach `limit`.
    async fn ledger_payments(
        &self,
        cx: Context,
        limit: usize,
        cursor: Option<&str>,
    ) -> BackendResult<Read<Page<PaymentRecord>>>;
    /// This cluster's payments on one page of the provider's list. A page may be empty although
    /// more follow.
    async fn provider_payments(
        &self,
        cx: Context,
        cursor: Option<&str>,
    ) -> BackendResult<Read<Page<PaymentRecord>>>;
}
