//! The simulated payment provider: one for all nodes, never down, with its own ledger. A call may get no response, with or without taking
//! effect, and some payments are declined.

use std::collections::BTreeMap;
use std::time::Duration;

use async_trait::async_trait;
use boxoffice_ledger::ids::{AttemptId, RefundId};
use boxoffice_node::payment::webhook::{Received, Refused};
use boxoffice_node::payment::{Charge, NoAnswer, Origin, PaymentProvider, Payments, RefundStanding, Seen, Standing};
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

    fn standing(&self) -> Standing {
        match self.state {
            State::Authorized => Standing::Authorized { amount: self.charge.total.amount },
            State::Captured => Standing::Captured { amount: self.charge.total.amount, refunded: self.refunded() },
            State::Declined => Standing::Declined { code: "card_declined".to_owned() },
            State::Cancelled => Standing::Cancelled,
        }
    }
}

pub struct Provider {
    rng: Rng,
    unanswered: Mutex<u64>,
    declined: u64,
    books: Mutex<BTreeMap<AttemptId, Payment>>,
}

impl Provider {
    /// A provider with these rates per thousand: calls without a response, and declined payments.
    pub fn new(rng: Rng, unanswered: u64, declined: u64) -> Self {
        Self { rng, unanswered: Mutex::new(unanswered), declined, books: Mutex::default() }
    }

    /// From now on, every call gets a response.
    pub fn heal(&self) {
        *self.unanswered.lock() = 0;
    }

    pub fn books(&self) -> Vec<Payment> {
        self.books.lock().values().cloned().collect()
    }

    async fn way(&self) -> Result<(), NoAnswer> {
        sleep(Duration::from_millis(self.rng.range(1, 40))).await;
        let unanswered = *self.unanswered.lock();
        if !self.rng.per_mille(unanswered) {
            return Ok(());
        }
        // Some delays are longer than the caller's timeout.
        sleep(Duration::from_secs(self.rng.below(8))).await;
        Err(NoAnswer)
    }

    async fn change<T>(&self, charge: &Charge, change: impl FnOnce(&mut Payment) -> T) -> Result<T, NoAnswer> {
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
    async fn authorize(&self, charge: &Charge) -> Result<Seen, NoAnswer> {
        let reference = format!("pay-{}", charge.attempt);
        self.change(charge, |payment| (payment.standing(), reference)).await
    }

    async fn look(&self, charge: &Charge) -> Result<Seen, NoAnswer> {
        self.authorize(charge).await
    }

    async fn cancel(&self, charge: &Charge) -> Result<Standing, NoAnswer> {
        let cancel = |payment: &mut Payment| {
            if payment.state == State::Authorized {
                payment.state = State::Cancelled;
            }
            payment.standing()
        };
        self.change(charge, cancel).await
    }

    async fn capture(&self, charge: &Charge) -> Result<Standing, NoAnswer> {
        let capture = |payment: &mut Payment| {
            if payment.state == State::Authorized {
                payment.state = State::Captured;
            }
            payment.standing()
        };
        self.change(charge, capture).await
    }

    async fn refund(&self, charge: &Charge, refund: RefundId, amount: u64) -> Result<RefundStanding, NoAnswer> {
        let give = |payment: &mut Payment| {
            payment.refunds.entry(refund).or_insert(amount);
            RefundStanding::Done
        };
        self.change(charge, give).await
    }

    async fn origin(&self, _reference: &str) -> Result<Option<Origin>, NoAnswer> {
        Ok(None)
    }

    async fn list(&self, _since_s: u64, _after: Option<&str>) -> Result<Payments, NoAnswer> {
        Ok(Payments::default())
    }

    fn receive(&self, _body: &[u8], _signature: &str, _now_s: u64) -> Result<Received, Refused> {
        Err(Refused::Forged)
    }

    fn remember(&self, _message: &str) {}
}
