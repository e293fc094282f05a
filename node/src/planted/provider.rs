//! A payment provider that is asked for something else than it should be, or not at all.
//!
//! | bug | what is wrong |
//! |---|---|
//! | `double-charge` | each try to reserve money is a new payment for the provider |
//! | `free-without-answer` | a payment counts as declined if the provider does not respond soon, although money may be reserved |
//! | `capture-forgotten` | money counts as captured although the provider was never asked to |

use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use boxoffice_ledger::ids::{AttemptId, RefundId};
use boxoffice_ledger::money::Currency;
use boxoffice_raft::planted::has;
use tokio::time::timeout;

use crate::new_id;
use crate::payment::webhook::{Received, Refused};
use crate::payment::{
    Charge, NoResponse, Origin, Payable, PaymentProvider, Payments, ProviderAttempt, ProviderRefundStatus, ProviderStatus,
};

/// How long `free-without-answer` waits. The simulated provider takes up to 80 ms, if it responds at all.
const RESPONSE_MAX: Duration = Duration::from_millis(100);

pub struct PlantedProvider(pub Arc<dyn PaymentProvider>);

#[async_trait]
impl PaymentProvider for PlantedProvider {
    fn payable(&self, currency: Currency) -> Option<Payable> {
        self.0.payable(currency)
    }

    fn takes_payments(&self) -> bool {
        self.0.takes_payments()
    }

    async fn card(&self, method: &str) -> Result<Option<String>, NoResponse> {
        self.0.card(method).await
    }

    async fn authorize(&self, charge: &Charge) -> Result<ProviderAttempt, NoResponse> {
        let mut charge = charge.clone();
        if has("double-charge") {
            charge.attempt = AttemptId(new_id::entropy());
        }
        if !has("free-without-answer") {
            return self.0.authorize(&charge).await;
        }
        match timeout(RESPONSE_MAX, self.0.authorize(&charge)).await {
            Ok(Ok(seen)) => Ok(seen),
            Ok(Err(_)) | Err(_) => Ok((ProviderStatus::Declined { code: "timed_out".to_owned() }, String::new())),
        }
    }

    async fn fetch_state(&self, charge: &Charge) -> Result<ProviderAttempt, NoResponse> {
        self.0.fetch_state(charge).await
    }

    async fn cancel(&self, charge: &Charge) -> Result<ProviderStatus, NoResponse> {
        self.0.cancel(charge).await
    }

    async fn capture(&self, charge: &Charge) -> Result<ProviderStatus, NoResponse> {
        if has("capture-forgotten") {
            return Ok(ProviderStatus::Captured { amount: charge.total.amount, refunded: 0 });
        }
        self.0.capture(charge).await
    }

    async fn refund(&self, charge: &Charge, refund: RefundId, amount: u64) -> Result<ProviderRefundStatus, NoResponse> {
        self.0.refund(charge, refund, amount).await
    }

    async fn origin(&self, reference: &str) -> Result<Option<Origin>, NoResponse> {
        self.0.origin(reference).await
    }

    async fn list(&self, since_s: u64, after: Option<&str>) -> Result<Payments, NoResponse> {
        self.0.list(since_s, after).await
    }

    fn receive(&self, body: &[u8], signature: &str, now_s: u64) -> Result<Received, Refused> {
        self.0.receive(body, signature, now_s)
    }

    fn remember(&self, message: &str) {
        self.0.remember(message);
    }
}
