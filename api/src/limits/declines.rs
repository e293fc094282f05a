//! Limits declined payments, so that the shop does not test stolen cards. Guests are free, so it
//! counts by address and network.
//!
//! Each has an allowance, which a decline uses and a paid order adds to. So a carrier's honest
//! crowd, of any size, does not run out. No more payments run at a time than could all be declined.

use std::collections::HashMap;
use std::net::IpAddr;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::Duration;

use boxoffice_ledger::ids::HoldId;
use parking_lot::Mutex;
use tokio::time::{Instant, sleep};

use super::connections::{household, network};
use crate::backend::Metric;
use crate::http::error::{Code, HttpProblem};

/// The allowance of an address and of a network without a history, in declines. It comes back
/// within `REFILL_TIME`.
const ALLOWANCES: [u32; 2] = [15, 45];
const REFILL_TIME: Duration = Duration::from_secs(450);
/// What a paid order adds: up to one payment in three may be declined.
const CREDIT: f64 = 0.5;
/// Paid orders raise an allowance to at most this multiple.
const CREDIT_MAX: f64 = 10.0;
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

#[derive(Default)]
pub struct Declines {
    /// By address or network, and its initial allowance.
    allowances: Mutex<HashMap<(IpAddr, u32), Allowance>>,
    /// The payments that were not decided when their requests ended. The limits of unpaid seats
    /// bound their number.
    pending: Mutex<HashMap<HoldId, IpAddr>>,
    declined: AtomicU64,
    refused: AtomicU64,
}

struct Allowance {
    left: f64,
    in_flight: u32,
    refilled_at: Instant,
}

/// A payment in flight. It counts as declined unless `result` is set, because a client can hang up
/// and read the result elsewhere.
pub struct Attempt<'a> {
    declines: &'a Declines,
    from: IpAddr,
    pub result: PaymentResult,
}

impl Declines {
    /// Admits a payment.
    ///
    /// # Errors
    /// 429 if the allowance of its address or network is used up, or stays taken by payments in
    /// flight.
    pub async fn admit(&self, from: IpAddr) -> Result<Attempt<'_>, HttpProblem> {
        let until = Instant::now() + WAIT_MAX;
        loop {
            let mut is_used_up = false;
            let mut has_room = true;
            self.change(from, |allowance, _| {
                allowance.in_flight += 1;
                is_used_up |= allowance.left < 1.0;
                has_room &= allowance.left >= f64::from(allowance.in_flight);
            });
            if has_room {
                return Ok(Attempt { declines: self, from, result: PaymentResult::Declined });
            }
            self.change(from, |allowance, _| allowance.in_flight -= 1);
            if is_used_up {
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
        self.declined.fetch_add(u64::from(result == PaymentResult::Declined), Relaxed);
        self.change(from, |allowance, initial| match result {
            PaymentResult::Paid => {
                allowance.left = (allowance.left + CREDIT).min(initial * CREDIT_MAX)
            }
            PaymentResult::Declined => allowance.left = (allowance.left - 1.0).max(-initial),
            PaymentResult::Neither => {}
        });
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

    pub(super) fn remove_idle(&self) {
        self.allowances.lock().retain(|_, allowance| {
            allowance.in_flight > 0 || allowance.refilled_at.elapsed() < REFILL_TIME * 2
        });
    }

    /// Refills and changes the allowances of an address and of its network. `change` also gets
    /// their initial size.
    fn change(&self, from: IpAddr, mut change: impl FnMut(&mut Allowance, f64)) {
        let mut all = self.allowances.lock();
        let now = Instant::now();
        for key in [household(from), network(from)].into_iter().zip(ALLOWANCES) {
            let initial = f64::from(key.1);
            let allowance = all.entry(key).or_insert(Allowance {
                left: initial,
                in_flight: 0,
                refilled_at: now,
            });
            let refill = initial * (now - allowance.refilled_at).div_duration_f64(REFILL_TIME);
            allowance.left = allowance.left.max(initial.min(allowance.left + refill));
            allowance.refilled_at = now;
            change(allowance, initial);
        }
    }
}

impl Drop for Attempt<'_> {
    fn drop(&mut self) {
        self.declines.count(self.from, self.result);
        self.declines.change(self.from, |allowance, _| allowance.in_flight -= 1);
    }
}

#[cfg(test)]
mod tests {
    use futures::future::join_all;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn card_testers_are_stopped_and_a_carriers_crowd_is_not() {
        let declines = Declines::default();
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
