//! Passes every call to a payment provider through [`Reachability`].

use std::sync::Arc;

use boxoffice_api::backend::Funds;
use boxoffice_cluster_config::payment::PaymentMethod;
use boxoffice_ledger::model::orders::{RefundReport, failure};
use boxoffice_ledger::money::{Currency, Money};
use boxoffice_macros::async_trait;

use super::events::{Events, ProviderEvent};
use super::health::Requests;
use super::reachability::{Evidence, Reachability};
use super::signature::Refused;
use super::{
    Charge, DisputeReport, NewRefund, NoResponse, Payable, PaymentProvider, Payments,
    ProviderAttempt, ProviderPayment, ProviderStatus, Refunding,
};

pub struct ObservedProvider {
    pub inner: Arc<dyn PaymentProvider>,
    pub reachability: Arc<Reachability>,
}

#[async_trait]
impl PaymentProvider for ObservedProvider {
    fn payable(&self, currency: Currency) -> Option<Payable> {
        self.inner.payable(currency)
    }

    fn offers(&self, method: PaymentMethod, currency: Currency) -> bool {
        self.inner.offers(method, currency)
    }

    fn takes_payments(&self) -> bool {
        self.inner.takes_payments()
    }

    fn stores_email(&self) -> bool {
        self.inner.stores_email()
    }

    async fn authorize(&self, charge: &Charge) -> Result<ProviderAttempt, NoResponse> {
        let queued = (ProviderStatus::RateLimited, String::new());
        if self.reachability.is_isolated() {
            return Ok(queued);
        }

        let seen = self.reachability.observe(self.inner.authorize(charge), of_attempt).await?;
        if of_attempt(&seen) != Evidence::Doubt {
            return Ok(seen);
        }
        // If only this node's key is refused, another node can still send the attempt.
        self.reachability.await_verdict().await;
        Ok(if self.reachability.is_isolated() { queued } else { seen })
    }

    async fn find(&self, charge: &Charge) -> Result<Option<ProviderAttempt>, NoResponse> {
        self.reachability.observe(self.inner.find(charge), of_search).await
    }

    async fn payment(&self, reference: &str) -> Result<Option<ProviderPayment>, NoResponse> {
        self.reachability.observe(self.inner.payment(reference), of_search).await
    }

    async fn cancel(&self, reference: &str) -> Result<ProviderStatus, NoResponse> {
        self.reachability.observe(self.inner.cancel(reference), response).await
    }

    async fn capture(&self, reference: &str) -> Result<ProviderStatus, NoResponse> {
        self.reachability.observe(self.inner.capture(reference), response).await
    }

    async fn refund(&self, refund: &NewRefund<'_>) -> Result<Refunding, NoResponse> {
        self.reachability.observe(self.inner.refund(refund), response).await
    }

    async fn refunds(&self, reference: &str) -> Result<Vec<RefundReport>, NoResponse> {
        self.reachability.observe(self.inner.refunds(reference), response).await
    }

    async fn disputes(&self, reference: &str) -> Result<Vec<DisputeReport>, NoResponse> {
        self.reachability.observe(self.inner.disputes(reference), response).await
    }

    async fn list(&self, since_s: u64, after: Option<&str>) -> Result<Payments, NoResponse> {
        self.reachability.observe(self.inner.list(since_s, after), response).await
    }

    async fn events(&self, cursor: &str, since_s: u64, now_s: u64) -> Result<Events, NoResponse> {
        self.reachability.observe(self.inner.events(cursor, since_s, now_s), response).await
    }

    async fn balance(&self) -> Option<Vec<Funds>> {
        self.inner.balance().await
    }

    fn paypal_refusals(&self) -> Vec<Money> {
        self.inner.paypal_refusals()
    }

    async fn check_paypal(&self, total: Money) -> Result<(), NoResponse> {
        self.inner.check_paypal(total).await
    }

    async fn probe(&self) -> Result<(), NoResponse> {
        self.inner.probe().await
    }

    fn receive(
        &self,
        body: &[u8],
        signature: &str,
        now_s: u64,
    ) -> Result<Option<ProviderEvent>, Refused> {
        self.inner.receive(body, signature, now_s)
    }

    fn requests(&self) -> Requests {
        self.inner.requests()
    }
}

fn response<T>(_: &T) -> Evidence {
    Evidence::Response
}

fn of_search<T>(found: &Option<T>) -> Evidence {
    if found.is_some() { Evidence::Response } else { Evidence::Nothing }
}

fn of_attempt((status, reference): &ProviderAttempt) -> Evidence {
    match status {
        ProviderStatus::RateLimited => Evidence::Nothing,
        ProviderStatus::Declined { code }
            if code == failure::PROVIDER_ERROR && reference.is_empty() =>
        {
            Evidence::Doubt
        }
        _ => Evidence::Response,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_refused_key_raises_a_doubt_but_a_decline_or_the_rate_limit_does_not() {
        let declined = |code: &str| ProviderStatus::Declined { code: code.into() };
        for (status, evidence) in [
            (declined(failure::PROVIDER_ERROR), Evidence::Doubt),
            (declined("card_declined"), Evidence::Response),
            (ProviderStatus::RateLimited, Evidence::Nothing),
        ] {
            assert_eq!(of_attempt(&(status, String::new())), evidence);
        }
    }
}
