//! Limits declined payments, so that the shop does not test stolen cards. No more payments of an
//! address or network run at a time than its allowance would cover if all were declined.

use std::collections::HashMap;
use std::net::IpAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::Duration;

use boxoffice_ledger::ids::HoldId;
use parking_lot::Mutex;
use tokio::time::{Instant, sleep};

use super::allowances::{Allowances, Charge};
use super::connections::Block;
use crate::backend::Metric;
use crate::http::error::{Code, HttpProblem};

/// How long a payment waits for the results of others.
const WAIT_MAX: Duration = Duration::from_secs(2);

/// How a payment ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PaymentResult {
    Paid,
    Declined,
    /// It reached no bank, or is not decided yet.
    Neither,
}

pub struct Declines {
    allowances: Arc<Allowances>,
    in_flight: Mutex<HashMap<Block, u32>>,
    /// The payments that were not decided when their requests ended. The limits of unpaid seats
    /// bound their number.
    pending: Mutex<HashMap<HoldId, IpAddr>>,
    declined: AtomicU64,
    refused: AtomicU64,
}

/// A payment in flight. It counts as declined unless `result` is set, because a client can hang up
/// and read the result elsewhere.
pub struct Attempt<'a> {
    declines: &'a Declines,
    from: IpAddr,
    pub result: PaymentResult,
}

impl Declines {
    pub fn new(allowances: Arc<Allowances>) -> Self {
        let (in_flight, pending, declined, refused) = Default::default();
        Self { allowances, in_flight, pending, declined, refused }
    }

    /// Admits a payment.
    ///
    /// # Errors
    /// 429 if the allowance of its address or network is used up, or stays taken by payments in
    /// flight.
    pub async fn admit(&self, from: IpAddr) -> Result<Attempt<'_>, HttpProblem> {
        let until = Instant::now() + WAIT_MAX;
        loop {
            let in_flight = self.add_in_flight(from, 1);
            let left = self.allowances.left(Charge::Decline, from);
            if left.into_iter().zip(in_flight).all(|(left, count)| left >= f64::from(count)) {
                return Ok(Attempt { declines: self, from, result: PaymentResult::Declined });
            }
            self.add_in_flight(from, -1);
            if left.iter().any(|left| *left < 1.0) {
                self.refused.fetch_add(1, Relaxed);
                return Err(HttpProblem::new(
                    Code::TooManyDeclines,
                    "Too many payments from your network were declined.",
                )
                .after_ms(30_000));
            }
            if Instant::now() >= until {
                return Err(HttpProblem::new(
                    Code::RateLimited,
                    "Too many payments from your network are in progress.",
                )
                .after_ms(1_000));
            }
            sleep(WAIT_MAX / 40).await;
        }
    }

    /// Remembers a payment until [`Self::settle`].
    pub fn add_pending(&self, hold: HoldId, from: IpAddr) {
        self.pending.lock().insert(hold, from);
    }

    /// Counts the pending payment of a hold, if there is one.
    pub fn settle(&self, hold: HoldId, result: PaymentResult) {
        let from = self.pending.lock().remove(&hold);
        from.into_iter().for_each(|from| self.count(from, result));
    }

    fn count(&self, from: IpAddr, result: PaymentResult) {
        match result {
            PaymentResult::Paid => self.allowances.credit_paid_order(from),
            PaymentResult::Declined => {
                self.declined.fetch_add(1, Relaxed);
                self.allowances.add(Charge::Decline, from, -1.0);
            }
            PaymentResult::Neither => {}
        }
    }

    pub fn metrics(&self) -> [Metric; 2] {
        [
            Metric::counter(
                "payment_declines",
                "Declined payments, except those of trusted addresses",
                self.declined.load(Relaxed),
            ),
            Metric::counter(
                "payments_blocked",
                "Payments refused because their network had too many declines",
                self.refused.load(Relaxed),
            ),
        ]
    }

    /// Returns the payments in flight of the address, and of its network.
    fn add_in_flight(&self, from: IpAddr, change: i32) -> [u32; 2] {
        let mut all = self.in_flight.lock();
        Block::around(from).map(|block| {
            let count = all.remove(&block).unwrap_or(0).saturating_add_signed(change);
            all.extend((count > 0).then_some((block, count)));
            count
        })
    }
}

impl Drop for Attempt<'_> {
    fn drop(&mut self) {
        self.declines.count(self.from, self.result);
        self.declines.add_in_flight(self.from, -1);
    }
}

#[cfg(test)]
mod tests {
    use futures::future::join_all;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn card_testers_are_stopped_and_a_carriers_crowd_is_not() {
        let config = crate::config::ApiConfig::new("c", [0; 32]);
        let declines = Declines::new(Arc::new(Allowances::new(&config)));
        let pay = async |from: [u8; 4], is_declined: bool| {
            let Ok(mut attempt) = declines.admit(from.into()).await else { return 0 };
            sleep(Duration::from_millis(300)).await;
            attempt.result =
                if is_declined { PaymentResult::Declined } else { PaymentResult::Paid };
            1
        };
        assert_eq!(
            join_all((0..600).map(|_| pay([192, 0, 2, 1], true))).await.iter().sum::<u32>(),
            15
        );
        assert_eq!(
            join_all((0..=255).map(|host| pay([198, 51, 100, host], true)))
                .await
                .iter()
                .sum::<u32>(),
            45
        );

        for _ in 0..20 {
            assert_eq!(
                join_all((0..100).map(|buyer| pay([203, 0, 113, 1], buyer % 10 == 0)))
                    .await
                    .iter()
                    .sum::<u32>(),
                100
            );
        }
        sleep(Duration::from_secs(30)).await;
        assert_eq!(pay([192, 0, 2, 1], false).await, 1);
    }
}
