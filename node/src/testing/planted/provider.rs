//! A payment provider that is asked for something else than it should be, or not at all.
//!
//! - `double-charge`: each try to reserve money is a new payment for the provider
//! - `events-ignored`: the provider's list of events is skipped, so money that is reserved after
//!   its attempt failed stays reserved
//! - `capture-forgotten`: money counts as captured although the provider was never asked to
//! - `payment-panics`: each payment panics before the provider is asked

use std::sync::Arc;

use boxoffice_api::backend::Funds;
use boxoffice_cluster_config::payment::PaymentMethod;
use boxoffice_ledger::ids::AttemptId;
use boxoffice_ledger::model::orders::RefundReport;
use boxoffice_ledger::money::{Currency, Money};
use boxoffice_macros::async_trait;
use boxoffice_raft::testing::planted::has;

use crate::new_id;
use crate::payments::events::{Events, ProviderEvent};
use crate::payments::health::Requests;
use crate::payments::signature::Refused;
use crate::payments::{
    Charge, DisputeReport, NewRefund, NoResponse, Payable, PaymentProvider, Payments,
    ProviderAttempt, ProviderPayment, ProviderStatus, Refunding,
};

pub struct PlantedProvider(pub Arc<dyn PaymentProvider>);

#[async_trait]
impl PaymentProvider for PlantedProvider {
    fn payable(&self, currency: Currency) -> Option<Payable> {
        self.0.payable(currency)
    }

    fn offers(&self, method: PaymentMethod, currency: Currency) -> bool {
        self.0.offers(method, currency)
    }

    fn takes_payments(&self) -> bool {
        self.0.takes_payments()
    }

    fn stores_email(&self) -> bool {
        assert!(!has("payment-panics"), "a planted bug");
        self.0.stores_email()
    }

    async fn authorize(&self, charge: &Charge) -> Result<ProviderAttempt, NoResponse> {
        let mut charge = charge.clone();
        if has("double-charge") {
            charge.origin.attempt = AttemptId(new_id::entropy());
        }
        self.0.authorize(&charge).await
    }

    async fn find(&self, charge: &Charge) -> Result<Option<ProviderAttempt>, NoResponse> {
        self.0.find(charge).await
    }

    async fn payment(&self, reference: &str) -> Result<Option<ProviderPayment>, NoResponse> {
        self.0.payment(reference).await
    }

    async fn cancel(&self, reference: &str) -> Result<ProviderStatus, NoResponse> {
        self.0.cancel(reference).await
    }

    async fn capture(&self, reference: &str) -> Result<ProviderStatus, NoResponse> {
        if has("capture-forgotten") {
            let amount = self.0.payment(reference).await?.ok_or(NoResponse)?.total.amount;
            return Ok(ProviderStatus::Captured { amount, refunded: 0, tender: None });
        }
        self.0.capture(reference).await
    }

    async fn refund(&self, refund: &NewRefund<'_>) -> Result<Refunding, NoResponse> {
        self.0.refund(refund).await
    }

    async fn refunds(&self, reference: &str) -> Result<Vec<RefundReport>, NoResponse> {
        self.0.refunds(reference).await
    }

    async fn disputes(&self, reference: &str) -> Result<Vec<DisputeReport>, NoResponse> {
        self.0.disputes(reference).await
    }

    async fn list(&self, since_s: u64, after: Option<&str>) -> Result<Payments, NoResponse> {
        self.0.list(since_s, after).await
    }

    async fn events(&self, cursor: &str, since_s: u64, now_s: u64) -> Result<Events, NoResponse> {
        let mut page = self.0.events(cursor, since_s, now_s).await?;
        page.events.retain(|_| !has("events-ignored"));
        Ok(page)
    }

    async fn balance(&self) -> Option<Vec<Funds>> {
        self.0.balance().await
    }

    fn paypal_refusals(&self) -> Vec<Money> {
        self.0.paypal_refusals()
    }

    async fn check_paypal(&self, total: Money) -> Result<(), NoResponse> {
        self.0.check_paypal(total).await
    }

    async fn probe(&self) -> Result<(), NoResponse> {
        self.0.probe().await
    }

    fn receive(
        &self,
        body: &[u8],
        signature: &str,
        now_s: u64,
    ) -> Result<Option<ProviderEvent>, Refused> {
        self.0.receive(body, signature, now_s)
    }

    fn requests(&self) -> Requests {
        self.0.requests()
    }
}
