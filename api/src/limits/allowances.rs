//! What a caller can make the cluster store, mail, compute or ask of the payment provider, in token
//! buckets. Guests and accounts are free, so a stranger's address and network pay.
//!
//! A request takes its whole cost before the work, so concurrent requests cannot exceed an
//! allowance. The charge is undecided until the request ends, and is then kept or given back. A
//! request that is blocked only by undecided charges waits for them. No balance falls below zero,
//! because the neighbours of a stranger would have to pay his debt.

use std::collections::HashMap;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use strum::VariantArray;
use tokio::sync::{Semaphore, watch};
use tokio::time::{Instant, timeout_at};

use super::connections::Block;
pub use super::terms::{Charge, Credit, Holder, Verdict};
use super::terms::{Tariff, Terms};
use super::{Policy, refill, with_shared_address};
use crate::backend::Context;
use crate::config::ApiConfig;
use crate::http::error::{Code, HttpProblem};

/// Credits raise an allowance to at most this multiple of its burst.
const CREDIT_MAX: f64 = 10.0;
/// How long an unused allowance stays above its burst.
const CREDIT_KEPT: Duration = Duration::from_secs(600);
/// Most requests that wait for one allowance.
const WAITING_MAX: usize = 256;

type Key = (Charge, Holder);

/// Which allowances pay.
#[derive(Clone, Copy, Debug)]
pub enum Source {
    /// Those of an address and of its network.
    Address(IpAddr),
    Own(Holder),
}

#[derive(Clone, Copy)]
struct Bill {
    charges: &'static [Charge],
    /// How many of each.
    count: u32,
    source: Source,
}

impl Bill {
    /// Each charge, with each balance that pays it.
    fn items(self) -> impl Iterator<Item = (Charge, Key)> {
        let holders = match self.source {
            Source::Address(from) => Block::around(from).map(|block| Some(Holder::Shared(block))),
            Source::Own(holder) => [Some(holder), None],
        };
        holders.into_iter().flatten().flat_map(move |holder| {
            self.charges.iter().map(move |&charge| (charge, (holder.allowance_for(charge), holder)))
        })
    }
}

struct Balance {
    /// What was left at `at`, if all undecided charges are given back.
    left: f64,
    at: Instant,
    undecided: u32,
    /// Has one receiver for each waiting request.
    changes: Option<watch::Sender<()>>,
}

impl Balance {
    fn refilled(&self, terms: Terms, now: Instant) -> f64 {
        let refill = terms.per_second() * (now - self.at).as_secs_f64();
        self.left.max(terms.burst.min(self.left + refill))
    }

    fn add(&mut self, amount: f64, terms: Terms) {
        let now = refill::now();
        let left = self.refilled(terms, now) + amount;
        self.left = left.clamp(0.0, terms.burst * CREDIT_MAX);
        self.at = now;
        if let Some(changes) = &self.changes {
            changes.send_replace(());
        }
    }
}

/// An allowance whose rest is taken by undecided charges.
struct Blocked {
    charge: Charge,
    /// The requests that wait for it already.
    waiting: usize,
    changes: watch::Receiver<()>,
}

/// The balances on this node. One that is not listed is full.
pub struct Allowances {
    tariff: Tariff,
    balances: Mutex<HashMap<Key, Balance>>,
    /// Waiting requests are in progress, so they get only a part of the places for those.
    waiting: Semaphore,
}

impl Allowances {
    pub fn new(config: &ApiConfig) -> Self {
        Self {
            tariff: Tariff::new(config),
            balances: Mutex::default(),
            waiting: Semaphore::new(config.requests_max / 4),
        }
    }

    /// Takes `count` of each of these charges, or none.
    ///
    /// # Errors
    /// 429 if an allowance is used up, or if undecided charges block it and the request cannot wait
    /// for them.
    pub async fn take(
        self: &Arc<Self>,
        charges: &'static [Charge],
        count: u32,
        source: Source,
    ) -> Result<Charged, HttpProblem> {
        let bill = Bill { charges, count, source };
        let waited = match self.try_take(bill)? {
            None => Duration::ZERO,
            Some(blocked) => Box::pin(self.take_when_decided(bill, blocked)).await?,
        };
        Ok(Charged { taken: Some((Arc::clone(self), bill)), verdict: Verdict::Abandoned, waited })
    }

    /// Returns how long it waited.
    async fn take_when_decided(
        &self,
        bill: Bill,
        mut blocked: Blocked,
    ) -> Result<Duration, HttpProblem> {
        let started = Instant::now();
        let wait_max = bill.charges.iter().map(|charge| charge.wait_max()).max();
        let until = started + wait_max.unwrap_or_default();
        let place = self.waiting.try_acquire().ok().filter(|_| blocked.waiting < WAITING_MAX);
        while place.is_some() && timeout_at(until, blocked.changes.changed()).await.is_ok() {
            match self.try_take(bill)? {
                None => return Ok(started.elapsed()),
                Some(still) => blocked = still,
            }
        }
        let name = blocked.charge.into_str();
        let detail =
            format!("Too many requests are in progress (rate limit {name}). Retry in 1 s.");
        Err(HttpProblem::new(Code::RateLimited, detail).after_ms(1_000))
    }

    /// `None` if the charges are taken.
    fn try_take(&self, bill: Bill) -> Result<Option<Blocked>, HttpProblem> {
        let mut balances = self.balances.lock();
        let now = refill::now();
        let mut blocked = None;
        for (charge, key) in bill.items() {
            let terms = self.terms(key);
            let balance = balances.get_mut(&key);
            let left = balance.as_ref().map_or(terms.burst, |known| known.refilled(terms, now));
            let spare = left - f64::from(bill.count);
            if spare < 0.0 {
                return Err(used_up(charge, bill.source, terms, -spare));
            }
            if let Some(balance) = balance
                && blocked.is_none()
                && spare < f64::from(balance.undecided)
            {
                let changes = balance.changes.get_or_insert_default();
                let waiting = changes.receiver_count();
                blocked = Some(Blocked { charge, waiting, changes: changes.subscribe() });
            }
        }

        if blocked.is_none() {
            for (_, key) in bill.items() {
                self.balance(&mut balances, key).undecided += bill.count;
            }
        }
        Ok(blocked)
    }

    fn decide(&self, bill: Bill, verdict: Verdict) {
        let mut balances = self.balances.lock();
        for (charge, key) in bill.items() {
            let balance = self.balance(&mut balances, key);
            balance.undecided = balance.undecided.saturating_sub(bill.count);
            let kept = if charge.is_kept(verdict) { bill.count } else { 0 };
            balance.add(-f64::from(kept), self.terms(key));
        }
    }

    /// Raises those allowances of an address and of its network that are in use.
    pub fn credit(&self, from: IpAddr, credit: Credit) {
        let mut balances = self.balances.lock();
        let all = Bill { charges: Charge::VARIANTS, count: 1, source: Source::Address(from) };
        for (charge, key) in all.items() {
            if let Some(balance) = balances.get_mut(&key) {
                balance.add(charge.earned_by(credit), self.terms(key));
            }
        }
    }

    /// Forgets full balances.
    pub(super) fn remove_idle(&self) {
        let now = refill::now();
        let mut balances = self.balances.lock();
        balances.retain(|&key, balance| {
            let terms = self.terms(key);
            let has_credit = balance.left > terms.burst && now - balance.at < CREDIT_KEPT;
            balance.undecided > 0 || has_credit || balance.refilled(terms, now) < terms.burst
        });
        balances.shrink_to_fit();
    }

    fn terms(&self, (charge, holder): Key) -> Terms {
        self.tariff.terms(charge, holder)
    }

    fn balance<'a>(&self, balances: &'a mut HashMap<Key, Balance>, key: Key) -> &'a mut Balance {
        balances.entry(key).or_insert_with(|| Balance {
            left: self.terms(key).burst,
            at: refill::now(),
            undecided: 0,
            changes: None,
        })
    }
}

fn used_up(charge: Charge, source: Source, terms: Terms, missing: f64) -> HttpProblem {
    let wait_ms = (missing * 1_000.0 * f64::from(terms.period_s) / terms.refill).ceil() as u64;
    let problem = if charge == Charge::Decline {
        let detail = "Too many payments from your network were declined.";
        HttpProblem::new(Code::TooManyDeclines, detail).after_ms(wait_ms)
    } else {
        Policy { name: charge.into_str(), count: terms.refill as u32, seconds: terms.period_s }
            .exceeded(Duration::from_millis(wait_ms))
    };
    match source {
        Source::Address(_) => with_shared_address(problem),
        Source::Own(_) => problem,
    }
}

/// Undecided charges. Dropping this value keeps them, so a client gains nothing by hanging up.
#[must_use]
pub struct Charged {
    taken: Option<(Arc<Allowances>, Bill)>,
    verdict: Verdict,
    waited: Duration,
}

impl Charged {
    /// For a request that is free.
    pub const NOTHING: Self = Self { taken: None, verdict: Verdict::Done, waited: Duration::ZERO };

    /// Keeps the charges that apply to this verdict, and refunds the others.
    pub fn decide(mut self, verdict: Verdict) {
        self.verdict = verdict;
    }

    pub fn keep(self) {
        self.decide(Verdict::Abandoned);
    }

    pub fn give_back(self) {
        self.decide(Verdict::Replayed);
    }

    /// For charges that are given back now, but may turn out to be due.
    pub fn deferred(&self) -> Deferred {
        Deferred(self.taken.clone())
    }

    /// The context for the work. The wait for the charges does not count towards its deadline.
    pub fn after_wait(&self, cx: Context) -> Context {
        Context { deadline: cx.deadline + self.waited, ..cx }
    }
}

impl Drop for Charged {
    fn drop(&mut self) {
        if let Some((allowances, bill)) = &self.taken {
            allowances.decide(*bill, self.verdict);
        }
    }
}

/// Charges that may become due after their request. Dropping this value costs nothing.
pub struct Deferred(Option<(Arc<Allowances>, Bill)>);

impl Deferred {
    /// Takes the charges from the same allowances as before, as far as those have any left.
    pub fn charge(self) {
        let Some((allowances, bill)) = self.0 else { return };
        let mut balances = allowances.balances.lock();
        for (_, key) in bill.items() {
            let terms = allowances.terms(key);
            allowances.balance(&mut balances, key).add(-f64::from(bill.count), terms);
        }
    }
}

#[cfg(test)]
mod tests {
    use boxoffice_ledger::ids::UserId;
    use futures::future::join_all;
    use tokio::time::sleep;

    use super::*;

    const HOUR: Duration = Duration::from_secs(3_600);

    fn allowances() -> Arc<Allowances> {
        Arc::new(Allowances::new(&ApiConfig::new("c", [0; 32])))
    }

    fn host(number: u8) -> Source {
        Source::Address([192, 0, 2, number].into())
    }

    /// Sends requests at once that each take 50 ms and end in this way. Returns how many ran.
    async fn served(all: &Arc<Allowances>, bill: Bill, count: usize, verdict: Verdict) -> usize {
        let request = async |_| {
            let charged = all.take(bill.charges, bill.count, bill.source).await.ok()?;
            sleep(Duration::from_millis(50)).await;
            charged.decide(verdict);
            Some(())
        };
        join_all((0..count).map(request)).await.into_iter().flatten().count()
    }

    async fn use_up(all: &Arc<Allowances>, charges: &'static [Charge], source: Source) -> usize {
        served(all, Bill { charges, count: 1, source }, 1_000, Verdict::Abandoned).await
    }

    #[tokio::test(start_paused = true)]
    async fn of_240_requests_at_once_only_those_that_prove_nothing_are_limited() {
        use Charge::{Decline, Hashing, Login, Promo, Registration};
        let cases: [(&[Charge], _, _); 11] = [
            (&[Promo], Verdict::Abandoned, 10),
            (&[Promo], Verdict::Replayed, 240),
            (&[Decline], Verdict::Abandoned, 15),
            (&[Hashing, Login], Verdict::Done, 240),
            (&[Hashing, Login], Verdict::Failed(Code::SecondFactorRequired), 240),
            (&[Hashing, Login], Verdict::Failed(Code::BadCredentials), 20),
            (&[Hashing, Login], Verdict::Abandoned, 20),
            (&[Hashing, Registration], Verdict::Done, 60),
            (&[Hashing, Registration], Verdict::Failed(Code::EmailTaken), 60),
            (&[Hashing, Registration], Verdict::Failed(Code::IdempotencyKeyReused), 60),
            (&[Hashing, Registration], Verdict::Failed(Code::ValidationFailed), 240),
        ];
        for (charges, verdict, expected) in cases {
            let count =
                served(&allowances(), Bill { charges, count: 1, source: host(1) }, 240, verdict)
                    .await;
            assert_eq!(count, expected, "{charges:?} {verdict:?}");
        }
    }

    #[tokio::test(start_paused = true)]
    async fn a_right_password_gives_back_no_charge_but_its_own() {
        let all = allowances();
        let bill = Bill { charges: &[Charge::Login], count: 1, source: host(1) };
        assert_eq!(served(&all, bill, 19, Verdict::Failed(Code::BadCredentials)).await, 19);
        assert_eq!(served(&all, bill, 30, Verdict::Done).await, 30);
        assert_eq!(use_up(&all, bill.charges, bill.source).await, 1);
    }

    #[tokio::test(start_paused = true)]
    async fn the_wait_is_bounded_in_length_and_in_time() {
        let all = allowances();
        let bill = Bill { charges: &[Charge::Promo], count: 1, source: host(1) };
        assert_eq!(served(&all, bill, 1_000, Verdict::Replayed).await, 10 + WAITING_MAX);

        let _undecided =
            join_all((0..10).map(|_| all.take(bill.charges, bill.count, bill.source))).await;
        all.remove_idle();
        let started = Instant::now();
        assert_eq!(served(&all, bill, 1, Verdict::Replayed).await, 0);
        assert_eq!(started.elapsed().as_secs(), 5);
    }

    #[tokio::test(start_paused = true)]
    async fn a_refused_request_is_charged_nothing() {
        let all = allowances();
        assert_eq!(use_up(&all, &[Charge::Record, Charge::Email], host(1)).await, 200);
        assert_eq!(use_up(&all, &[Charge::Record], host(1)).await, 500);
    }

    #[tokio::test(start_paused = true)]
    async fn a_request_takes_its_whole_cost_or_nothing() {
        for count in [1, 2, 33, 699, 700, 701] {
            let all = allowances();
            let bill = Bill { charges: &[Charge::Record], count, source: host(1) };
            served(&all, bill, 50, Verdict::Failed(Code::ValidationFailed)).await;
            let paid = served(&all, bill, 700, Verdict::Done).await;
            assert_eq!(paid, 700 / count as usize);
            assert_eq!(use_up(&all, bill.charges, host(1)).await, 700 % count as usize);
        }
    }

    #[tokio::test(start_paused = true)]
    async fn late_declines_leave_no_debt() {
        let all = allowances();
        let at_the_bank = all.take(&[Charge::Decline], 1, host(1)).await.unwrap();
        (0..200).for_each(|_| at_the_bank.deferred().charge());
        at_the_bank.give_back();
        assert_eq!(use_up(&all, &[Charge::Decline], host(1)).await, 0);
        sleep(Duration::from_secs(61)).await;
        assert_eq!(use_up(&all, &[Charge::Decline], host(1)).await, 2);
    }

    #[tokio::test(start_paused = true)]
    async fn a_customer_has_three_declines_or_wrong_codes_a_day() {
        let all = allowances();
        let customer = Source::Own(Holder::Customer(UserId(7)));
        let at_the_bank = all.take(&[Charge::Decline], 1, customer).await.unwrap();
        let decline = at_the_bank.deferred();
        at_the_bank.give_back();
        decline.charge();
        assert_eq!(use_up(&all, &[Charge::Promo], customer).await, 2);
        assert_eq!(use_up(&all, &[Charge::Decline], customer).await, 0);
        sleep(HOUR * 48).await;
        assert_eq!(use_up(&all, &[Charge::Decline], customer).await, 3);
    }

    #[tokio::test(start_paused = true)]
    async fn allowances_scale_refill_and_are_earned_back() {
        let config = ApiConfig { allowance_scale: 2.0, ..ApiConfig::new("c", [0; 32]) };
        let all = Arc::new(Allowances::new(&config));
        let holds = async |number| use_up(&all, &[Charge::Hold], host(number)).await;
        for (number, expected) in [(1, 600), (2, 600), (3, 600), (4, 0)] {
            assert_eq!(holds(number).await, expected);
        }
        let refusal = all.take(&[Charge::Hold], 1, host(1)).await.err().unwrap();
        assert_eq!(refusal.more.retry_after_ms.unwrap().div_ceil(1_000), 2);

        all.credit([192, 0, 2, 1].into(), Credit::PaidOrder);
        assert_eq!(holds(1).await, 2);
        sleep(Duration::from_secs(60)).await;
        all.remove_idle();
        assert_eq!(holds(1).await, 30);
        sleep(HOUR).await;
        all.remove_idle();
        assert!(all.balances.lock().is_empty());
    }
}
