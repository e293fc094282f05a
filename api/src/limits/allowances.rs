//! What a stranger can make the cluster store, mail, compute or ask of the payment provider. Guests
//! and accounts are free, so it is charged to the address and its network, in token buckets.
//!
//! A paid order earns back more than its purchase was charged. So a carrier's honest crowd does not
//! run out.

use std::collections::HashMap;
use std::net::IpAddr;
use std::time::Duration;

use parking_lot::Mutex;
use strum::{IntoStaticStr, VariantArray};
use tokio::time::Instant;

use super::connections::Block;
use super::{Policy, refill};
use crate::config::{ApiConfig, Rate};
use crate::http::error::HttpProblem;

/// A network has the allowances of this many addresses.
const NETWORK_FACTOR: f64 = 3.0;
/// Paid orders raise an allowance to at most this multiple.
const CREDIT_MAX: f64 = 10.0;

/// What is charged. Its name is that of the limit in a 429.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Charge {
    /// Something that every replica stores, such as a guest, an account or an API key.
    Record,
    /// A hold, and its order if that is free or fails.
    Hold,
    Email,
    /// An attempt at the payment provider.
    Payment,
    /// An attempt that failed by the buyer's fault.
    Decline,
    /// A promo code that does not exist.
    Promo,
    /// A search for many or long words, each of which may have typing errors.
    Search,
    /// The hash of a password, or the check of another secret.
    #[strum(serialize = "login_address")]
    Login,
}

/// The allowance of an address for one [`Charge`].
#[derive(Clone, Copy)]
struct Terms {
    burst: f64,
    per_minute: f64,
    per_paid_order: f64,
}

struct Balance {
    left: f64,
    at: Instant,
}

/// The balances of all addresses and networks on this node.
pub struct Allowances {
    scale: f64,
    logins: Rate,
    balances: Mutex<HashMap<(Charge, Block), Balance>>,
}

impl Allowances {
    pub fn new(config: &ApiConfig) -> Self {
        Self {
            scale: config.allowance_scale,
            logins: config.limits.login_address,
            balances: Mutex::default(),
        }
    }

    /// The table in `docs/security.md`.
    fn terms(&self, charge: Charge, block: Block) -> Terms {
        let (burst, per_minute, per_paid_order) = match charge {
            Charge::Record => (600, 30, 4.0),
            Charge::Hold => (300, 15, 2.0),
            Charge::Email => (200, 10, 1.0),
            Charge::Payment => (200, 10, 1.5),
            Charge::Decline => (15, 2, 0.5),
            Charge::Promo => (10, 6, 0.0),
            Charge::Search => (60, 120, 0.0),
            Charge::Login => (self.logins.burst, self.logins.per_minute, 0.0),
        };
        // Log-ins have a setting of their own.
        let scale = if charge == Charge::Login { 1.0 } else { self.scale };
        let scale = if let Block::Network(_) = block { scale * NETWORK_FACTOR } else { scale };
        let [burst, per_minute] = [burst, per_minute].map(|count| f64::from(count.max(1)) * scale);
        Terms { burst, per_minute, per_paid_order }
    }

    /// What is left for the address, and for its network.
    pub fn left(&self, charge: Charge, from: IpAddr) -> [f64; 2] {
        self.add(charge, from, 0.0)
    }

    /// Fails with 429 unless one more could be charged.
    pub fn check(&self, charge: Charge, from: IpAddr) -> Result<(), HttpProblem> {
        let mut balances = Block::around(from).into_iter().zip(self.left(charge, from));
        let Some((block, left)) = balances.find(|(_, left)| *left < 1.0) else { return Ok(()) };
        let per_minute = self.terms(charge, block).per_minute;
        let policy = Policy { name: charge.into_str(), count: per_minute as u32, seconds: 60 };
        Err(policy.exceeded(Duration::from_secs_f64((1.0 - left) * 60.0 / per_minute)))
    }

    /// Charges one, or fails with 429.
    pub fn take(&self, charge: Charge, from: IpAddr) -> Result<(), HttpProblem> {
        self.check(charge, from)?;
        // Another thread may have been quicker. The address then waits that much longer.
        self.add(charge, from, -1.0);
        Ok(())
    }

    /// Changes the balances of an address and of its network, and returns them.
    pub fn add(&self, charge: Charge, from: IpAddr, amount: f64) -> [f64; 2] {
        let mut balances = self.balances.lock();
        let now = refill::now();
        Block::around(from).map(|block| {
            let terms = self.terms(charge, block);
            let known = balances.get(&(charge, block));
            let left = known.map_or(terms.burst, |balance| balance.refilled(terms, now));
            let left = (left + amount).clamp(-terms.burst, terms.burst * CREDIT_MAX);
            if amount != 0.0 {
                balances.insert((charge, block), Balance { left, at: now });
            }
            left
        })
    }

    pub fn credit_paid_order(&self, from: IpAddr) {
        for &charge in Charge::VARIANTS {
            self.add(charge, from, self.terms(charge, Block::Household(from)).per_paid_order);
        }
    }

    /// Forgets full balances. Credit lasts as long as an empty allowance takes to fill.
    pub(super) fn remove_idle(&self) {
        let now = refill::now();
        let mut balances = self.balances.lock();
        balances.retain(|&(charge, block), balance| {
            let terms = self.terms(charge, block);
            let left = if balance.left > terms.burst { 0.0 } else { balance.left };
            Balance { left, at: balance.at }.refilled(terms, now) < terms.burst
        });
        balances.shrink_to_fit();
    }
}

impl Balance {
    fn refilled(&self, terms: Terms, now: Instant) -> f64 {
        let refill = terms.per_minute * (now - self.at).as_secs_f64() / 60.0;
        self.left.max(terms.burst.min(self.left + refill))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn allowances_scale_refill_and_are_earned_back() {
        let all =
            Allowances::new(&ApiConfig { allowance_scale: 2.0, ..ApiConfig::new("c", [0; 32]) });
        let from = |host| IpAddr::from([192, 0, 2, host]);
        let use_up = |host| (0..999).filter(|_| all.take(Charge::Hold, from(host)).is_ok()).count();
        assert_eq!([1, 2, 3, 4].map(use_up), [600, 600, 600, 0]);
        assert_eq!(all.check(Charge::Hold, from(1)).unwrap_err().more.retry_after_ms, Some(2_000));
        all.credit_paid_order(from(1));
        assert_eq!(use_up(1), 2);
        tokio::time::advance(Duration::from_secs(60)).await;
        all.remove_idle();
        assert_eq!(use_up(1), 30);
        tokio::time::advance(Duration::from_secs(1_200)).await;
        all.remove_idle();
        assert!(all.balances.lock().is_empty());
    }
}
