//! The simulated payment provider: one for all nodes, never down, with its own ledger. A call may get no response, with or without taking
//! effect, and some payments are declined.

use std::collections::BTreeMap;
use std::time::Duration;

use async_trait::async_trait;
use boxoffice_ledger::ids::{AttemptId, RefundId};
use boxoffice_node::payment::webhook::{Received, Refused};
use boxoffice_node::payment::{
    Charge, NoResponse, Origin, PaymentProvider, Payments, ProviderAttempt, ProviderRefundStatus, ProviderStatus,
};
use parking_lot::Mutex;
use tokio::time::sleep;

use super::rng::Rng;

/// The state of a payment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum State {
    Authorized,
    Captured,
    Declined,
    /// Released before the capture.
    Cancelled,
}

/// A payment in the provider's ledger.
#[derive(Clone, Debug)]
pub struct Payment {
    pub charge: Charge,
    pub state: State,
    /// The refunded amounts, in minor units.
    pub refunds: BTreeMap<RefundId, u64>,
}

impl Payment {
    /// The total of all refunds, in minor units.
    pub fn refunded(&self) -> u64 {
        self.refunds.values().sum()
    }

    fn status(&self) -> ProviderStatus {
        match self.state {
            State::Authorized => ProviderStatus::Authorized { amount: self.charge.total.amount },
            State::Captured => ProviderStatus::Captured { amount: self.charge.total.amount, refunded: self.refunded() },
            State::Declined => ProviderStatus::Declined { code: "card_declined".to_owned() },
            State::Cancelled => ProviderStatus::Cancelled,
        }
    }
}

pub struct Provider {
    rng: Rng,
    no_response: Mutex<u64>,
    declined: u64,
    books: Mutex<BTreeMap<AttemptId, Payment>>,
}

impl Provider {
    /// A provider with these rates per thousand: calls without a response, and declined payments.
    pub fn new(rng: Rng, no_response: u64, declined: u64) -> Self {
        Self { rng, no_response: Mutex::new(no_response), declined, books: Mutex::default() }
    }

    /// From now on, every call gets a response.
    pub fn heal(&self) {
        *self.no_response.lock() = 0;
    }

    pub fn books(&self) -> Vec<Payment> {
        self.books.lock().values().cloned().collect()
    }

    async fn way(&self) -> Result<(), NoResponse> {
        sleep(Duration::from_millis(self.rng.range(1, 40))).await;
        let no_response = *self.no_response.lock();
        if !self.rng.per_mille(no_response) {
            return Ok(());
        }
        // Some delays are longer than the caller's timeout.
        sleep(Duration::from_secs(self.rng.below(8))).await;
        Err(NoResponse)
    }

    async fn change<T>(&self, charge: &Charge, change: impl FnOnce(&mut Payment) -> T) -> Result<T, NoResponse> {
        self.way().await?;
        let is_declined = self.rng.per_mille(self.declined);
        let done = {
            let mut books = self.books.lock();
            let payment = books.entry(charge.attempt).or_insert_with(|| Payment {
                charge: charge.clone(),
                state: if is_declined { State::Declined } else { State::Authorized },
                refunds: BTreeMap::new(),
            });
            change(payment)
        };
        self.way().await?;
        Ok(done)
    }
}

#[async_trait]
impl PaymentProvider for Provider {
    async fn authorize(&self, charge: &Charge) -> Result<ProviderAttempt, NoResponse> {
        let reference = format!("pay-{}", charge.attempt);
        self.change(charge, |payment| (payment.status(), reference)).await
    }

    async fn fetch_state(&self, charge: &Charge) -> Result<ProviderAttempt, NoResponse> {
        self.authorize(charge).await
    }

    async fn cancel(&self, charge: &Charge) -> Result<ProviderStatus, NoResponse> {
        let cancel = |payment: &mut Payment| {
            if payment.state == State::Authorized {
                payment.state = State::Cancelled;
            }
            payment.status()
        };
        self.change(charge, cancel).await
    }

    async fn capture(&self, charge: &Charge) -> Result<ProviderStatus, NoResponse> {
        let capture = |payment: &mut Payment| {
            if payment.state == State::Authorized {
                payment.state = State::Captured;
            }
            payment.status()
        };
        self.change(charge, capture).await
    }

    async fn refund(&self, charge: &Charge, refund: RefundId, amount: u64) -> Result<ProviderRefundStatus, NoResponse> {
        let give = |payment: &mut Payment| {
            payment.refunds.entry(refund).or_insert(amount);
            ProviderRefundStatus::Done
        };
        self.change(charge, give).await
    }

    async fn origin(&self, _reference: &str) -> Result<Option<Origin>, NoResponse> {
        Ok(None)
    }

    async fn list(&self, _since_s: u64, _after: Option<&str>) -> Result<Payments, NoResponse> {
        Ok(Payments::default())
    }

    fn receive(&self, _body: &[u8], _signature: &str, _now_s: u64) -> Result<Received, Refused> {
        Err(Refused::Forged)
    }

    fn remember(&self, _message: &str) {}
}
