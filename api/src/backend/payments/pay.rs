//! Paying a hold, online or at the box office.

use boxoffice_cluster_config::payment::PaymentMethod;
use boxoffice_ledger::ids::{EventId, HoldId};
use boxoffice_ledger::model::orders::Tender;
use boxoffice_ledger::money::Currency;
use boxoffice_macros::async_trait;

use crate::backend::{BackendResult, Payment, Person, WriteContext, Written};

/// A sale at the box office.
#[derive(Clone, Debug)]
pub struct InPersonSale {
    pub tender: Tender,
    pub buyer: Person,
}

#[async_trait]
pub trait Payments: Send + Sync + 'static {
    /// How buyers can pay in a currency.
    fn payment_methods(&self, currency: Currency) -> Vec<PaymentMethod>;

    /// Pays a hold. `method` is a token of the payment provider. It is ignored if the total is
    /// zero, and empty if the caller sent none.
    async fn pay(
        &self,
        write: WriteContext,
        event: EventId,
        hold: HoldId,
        method: String,
    ) -> BackendResult<Written<Payment>>;
}
