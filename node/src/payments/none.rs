//! No provider: a cluster without `[payment]` in its configuration sells free tickets only.
//! Captures and refunds that an earlier configuration left open stay open.

use boxoffice_ledger::model::orders::RefundReport;
use boxoffice_macros::async_trait;

use super::events::{Events, ProviderEvent};
use super::signature::Refused;
use super::{
    Charge, DisputeReport, NewRefund, NoResponse, PaymentProvider, Payments, ProviderAttempt,
    ProviderPayment, ProviderStatus, Refunding,
};

pub struct NoProvider;

#[async_trait]
impl PaymentProvider for NoProvider {
    fn takes_payments(&self) -> bool {
        false
    }

    async fn authorize(&self, _charge: &Charge) -> Result<ProviderAttempt, NoResponse> {
        Err(NoResponse)
    }

    async fn find(&self, _charge: &Charge) -> Result<Option<ProviderAttempt>, NoResponse> {
        Err(NoResponse)
    }

    async fn payment(&self, _reference: &str) -> Result<Option<ProviderPayment>, NoResponse> {
        Err(NoResponse)
    }

    async fn cancel(&self, _reference: &str) -> Result<ProviderStatus, NoResponse> {
        Err(NoResponse)
    }

    async fn capture(&self, _reference: &str) -> Result<ProviderStatus, NoResponse> {
        Err(NoResponse)
    }

    async fn refund(&self, _refund: &NewRefund<'_>) -> Result<Refunding, NoResponse> {
        Err(NoResponse)
    }

    async fn refunds(&self, _reference: &str) -> Result<Vec<RefundReport>, NoResponse> {
        Err(NoResponse)
    }

    async fn disputes(&self, _reference: &str) -> Result<Vec<DisputeReport>, NoResponse> {
        Err(NoResponse)
    }

    async fn list(&self, _since_s: u64, _after: Option<&str>) -> Result<Payments, NoResponse> {
        Err(NoResponse)
    }

    async fn events(&self, _cursor: &str, _: u64, _: u64) -> Result<Events, NoResponse> {
        Err(NoResponse)
    }

    fn receive(
        &self,
        _body: &[u8],
        _signature: &str,
        _now_s: u64,
    ) -> Result<Option<ProviderEvent>, Refused> {
        Err(Refused::Forged)
    }
}
