//! No provider: a cluster without `[payment]` in its configuration sells free tickets only. Attempts that an earlier configuration left
//! open stay open, because their state is unknown.

use async_trait::async_trait;
use boxoffice_ledger::ids::RefundId;

use super::webhook::{Received, Refused};
use super::{Charge, NoResponse, Origin, PaymentProvider, Payments, ProviderAttempt, ProviderRefundStatus, ProviderStatus};

pub struct NoProvider;

#[async_trait]
impl PaymentProvider for NoProvider {
    fn takes_payments(&self) -> bool {
        false
    }

    async fn authorize(&self, _charge: &Charge) -> Result<ProviderAttempt, NoResponse> {
        Err(NoResponse)
    }

    async fn fetch_state(&self, _charge: &Charge) -> Result<ProviderAttempt, NoResponse> {
        Err(NoResponse)
    }

    async fn cancel(&self, _charge: &Charge) -> Result<ProviderStatus, NoResponse> {
        Err(NoResponse)
    }

    async fn capture(&self, _charge: &Charge) -> Result<ProviderStatus, NoResponse> {
        Err(NoResponse)
    }

    async fn refund(&self, _charge: &Charge, _refund: RefundId, _amount: u64) -> Result<ProviderRefundStatus, NoResponse> {
        Err(NoResponse)
    }

    async fn origin(&self, _reference: &str) -> Result<Option<Origin>, NoResponse> {
        Err(NoResponse)
    }

    async fn list(&self, _since_s: u64, _after: Option<&str>) -> Result<Payments, NoResponse> {
        Err(NoResponse)
    }

    fn receive(&self, _body: &[u8], _signature: &str, _now_s: u64) -> Result<Received, Refused> {
        Err(Refused::Forged)
    }

    fn remember(&self, _message: &str) {}
}
