//! Keeps the requests to the payment provider within its rate limits: one for the account, and one
//! for each endpoint.
//!
//! A request reserves the time at which it is sent (the generic cell rate algorithm of ITU-T
//! I.371). One node keeps these reservations for the whole cluster, so any node can use all of the
//! rate. If the provider still refuses a request with 429, the node that sent it slows down for
//! that endpoint, and then speeds up gradually.

use std::collections::BTreeMap;
use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, OnceLock, Weak};
use std::time::Duration;

use boxoffice_cluster_config::payment::RateLimits;
use boxoffice_macros::async_trait;
use parking_lot::Mutex;
use tokio::time::{Instant, sleep};

/// How far ahead requests may reserve. Those that buyers wait for reach further, so they go first
/// when the account's limit is reached.
const URGENT_AHEAD: Duration = Duration::from_millis(750);
const BACKGROUND_AHEAD: Duration = Duration::from_millis(400);
const BULK_AHEAD: Duration = Duration::from_millis(200);

tokio::task_local! {
    /// Whether the requests of a future are part of work for thousands of orders. They then wait in
    /// a line of their own, and take only the capacity that others leave.
    pub static IS_BULK: bool;
}

fn is_bulk() -> bool {
    IS_BULK.try_with(|is_bulk| *is_bulk).unwrap_or(false)
}

/// The pause of a request that got no reservation.
pub const PAUSE: Duration = Duration::from_millis(150);

/// The part of a limit that is used. Requests do not arrive as evenly as they are sent.
const USED_SHARE: f64 = 0.96;

/// After a 429, the rate is this part of what the provider has accepted lately. It then doubles
/// within about this many seconds.
const BACKOFF_SHARE: f64 = 0.8;
const DOUBLING_S: f64 = 10.0;

/// The rate limiter of the whole cluster: one node keeps all reservations.
#[async_trait]
pub trait GlobalLimiter: Send + Sync {
    /// Calls [`Pacer::reserve`] there.
    async fn reserve(&self, endpoint: &str, ahead: Duration) -> Option<Duration>;
}

#[derive(Default)]
pub struct Pacer {
    limits: RateLimits,
    /// Without one, this node keeps its own reservations.
    pub global_limiter: OnceLock<Weak<dyn GlobalLimiter>>,
    account: Mutex<Schedule>,
    endpoints: Mutex<BTreeMap<String, Endpoint>>,
    refused: AtomicU64,
    postponed: AtomicU64,
}

/// How often the provider's rate limit was reached.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limited {
    /// Requests that got a 429.
    pub refused: u64,
    /// Times that a payment had to wait.
    pub postponed: u64,
}

/// When the next request may be sent; `None` = at once.
#[derive(Default)]
struct Schedule(Option<Instant>);

impl Schedule {
    fn wait(&self) -> Duration {
        self.0.map_or(Duration::ZERO, |next| next.saturating_duration_since(Instant::now()))
    }

    fn advance(&mut self, per_second: f64) {
        self.0 = Some(Instant::now() + self.wait() + Duration::from_secs_f64(1.0 / per_second));
    }
}

#[derive(Default)]
struct Endpoint {
    /// The reservations of the cluster, if this node keeps them.
    shared: Schedule,
    /// This node's own, after a 429.
    throttled: Schedule,
    /// Requests per second that the provider accepted from this node, as a moving average at this
    /// time.
    accepted: Option<(f64, Instant)>,
    /// The rate after the last 429, and its time.
    backoff: Option<(f64, Instant)>,
    /// Requests wait here in order while the limit is reached. Each holds a clone.
    line: Arc<tokio::sync::Mutex<()>>,
    bulk_line: Arc<tokio::sync::Mutex<()>>,
}

impl Endpoint {
    /// The line of the current request.
    fn line(&self) -> &Arc<tokio::sync::Mutex<()>> {
        if is_bulk() { &self.bulk_line } else { &self.line }
    }

    fn has_line(&self) -> bool {
        Arc::strong_count(self.line()) > 1
    }

    fn count_accepted(&mut self, change: f64) -> f64 {
        let rate =
            (self.accepted.map_or(0.0, |(rate, at)| rate * (-at.elapsed().as_secs_f64()).exp())
                + change)
                .max(0.0);
        self.accepted = Some((rate, Instant::now()));
        rate
    }

    fn reserve_throttled(&mut self, ahead: Duration) -> Option<Duration> {
        let wait = Some(self.throttled.wait()).filter(|wait| *wait <= ahead)?;
        if let Some((rate, at)) = self.backoff {
            let seconds = at.elapsed().as_secs_f64();
            self.throttled.advance(rate * (seconds / DOUBLING_S).exp2() + seconds);
        }
        Some(wait)
    }
}

impl Pacer {
    pub fn new(limits: RateLimits) -> Self {
        Self { limits, ..Self::default() }
    }

    pub fn limited(&self) -> Limited {
        Limited { refused: self.refused.load(Relaxed), postponed: self.postponed.load(Relaxed) }
    }

    /// Reserves a request within the configured limits, and returns the time until it may be sent.
    /// `None` if that is more than `ahead`.
    pub fn reserve(&self, endpoint: &str, ahead: Duration) -> Option<Duration> {
        let rate =
            |limit: Option<u32>| limit.map_or(f64::INFINITY, |limit| f64::from(limit) * USED_SHARE);
        let mut account = self.account.lock();
        self.with_endpoint(endpoint, |endpoint| {
            let wait =
                Some(account.wait().max(endpoint.shared.wait())).filter(|wait| *wait <= ahead)?;
            account.advance(rate(self.limits.account));
            endpoint.shared.advance(rate(self.limits.endpoint));
            Some(wait)
        })
    }

    /// Waits until a request may be sent. Returns false at once if that is not soon: do not send it
    /// then.
    pub async fn try_acquire(&self, endpoint: &str) -> bool {
        let Some(wait) = self.reserve_everywhere(endpoint, URGENT_AHEAD).await else {
            self.postponed.fetch_add(1, Relaxed);
            return false;
        };
        self.begin(endpoint, wait).await;
        true
    }

    /// Waits until a request may be sent, however long that takes.
    ///
    /// A line moves by one request per round trip to the [`GlobalLimiter`], so it forms only when a
    /// request gets no reservation. Later requests then wait behind that one.
    pub async fn acquire(&self, endpoint: &str, is_urgent: bool) {
        let usual = if is_urgent { URGENT_AHEAD } else { BACKGROUND_AHEAD };
        let ahead = if is_bulk() { BULK_AHEAD } else { usual };
        let has_line = self.with_endpoint(endpoint, |endpoint| endpoint.has_line());
        let wait = if !has_line && let Some(wait) = self.reserve_everywhere(endpoint, ahead).await {
            wait
        } else {
            self.reserve_in_line(endpoint, ahead).await
        };
        self.begin(endpoint, wait).await;
    }

    /// Records a 429.
    pub fn back_off(&self, endpoint: &str) {
        self.refused.fetch_add(1, Relaxed);
        self.with_endpoint(endpoint, |endpoint| {
            endpoint.backoff =
                Some(((endpoint.count_accepted(-1.0) * BACKOFF_SHARE).max(1.0), Instant::now()));
        });
    }

    async fn reserve_in_line(&self, endpoint: &str, ahead: Duration) -> Duration {
        let line = self.with_endpoint(endpoint, |endpoint| Arc::clone(endpoint.line()));
        let _first = line.lock().await;
        loop {
            if let Some(wait) = self.reserve_everywhere(endpoint, ahead).await {
                return wait;
            }
            sleep(PAUSE).await;
        }
    }

    async fn reserve_everywhere(&self, endpoint: &str, ahead: Duration) -> Option<Duration> {
        let own = self.with_endpoint(endpoint, |endpoint| endpoint.reserve_throttled(ahead))?;
        let shared = match self
            .global_limiter
            .get()
            .filter(|_| self.limits != RateLimits::default())
            .and_then(Weak::upgrade)
        {
            Some(limiter) => limiter.reserve(endpoint, ahead).await?,
            None => self.reserve(endpoint, ahead)?,
        };
        Some(own.max(shared))
    }

    async fn begin(&self, endpoint: &str, wait: Duration) {
        if !wait.is_zero() {
            sleep(wait).await;
        }
        self.with_endpoint(endpoint, |endpoint| endpoint.count_accepted(1.0));
    }

    fn with_endpoint<T>(&self, name: &str, change: impl FnOnce(&mut Endpoint) -> T) -> T {
        change(self.endpoints.lock().entry(name.to_owned()).or_default())
    }
}

#[cfg(test)]
mod tests {
    use futures::future::join_all;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn both_limits_hold_and_buyers_go_first() {
        for (endpoints, seconds) in [(1, 40), (2, 20), (8, 10)] {
            let pacer = Pacer::new(RateLimits::STRIPE);
            let begun = Instant::now();
            let captures =
                join_all((0..970).map(async |number| {
                    pacer.acquire(&(number % endpoints).to_string(), false).await
                }));
            let buyer = async {
                sleep(Duration::from_secs(3)).await;
                pacer.try_acquire("create").await
            };
            assert!(tokio::join!(captures, buyer).1);
            assert_eq!(begun.elapsed().as_secs(), seconds);
        }
    }

    #[tokio::test(start_paused = true)]
    async fn bulk_work_uses_the_whole_rate_and_delays_no_other_request() {
        let pacer = Pacer::new(RateLimits::STRIPE);
        let begun = Instant::now();
        let bulk =
            join_all((0..1_500).map(|_| IS_BULK.scope(true, pacer.acquire("refund", false))));
        let fan = async {
            sleep(Duration::from_secs(3)).await;
            let asked = Instant::now();
            for _ in 0..3 {
                pacer.acquire("refund", false).await;
            }
            asked.elapsed()
        };
        let (_, waited) = tokio::join!(bulk, fan);
        assert!(waited < Duration::from_secs(1), "{waited:?}");
        assert_eq!(begun.elapsed().as_secs(), 62);
    }

    /// A node that keeps the reservations, and takes this long to respond.
    struct Distant(Pacer, Duration);

    #[async_trait]
    impl GlobalLimiter for Distant {
        async fn reserve(&self, endpoint: &str, ahead: Duration) -> Option<Duration> {
            sleep(self.1).await;
            self.0.reserve(endpoint, ahead)
        }
    }

    #[tokio::test(start_paused = true)]
    async fn requests_below_the_limit_do_not_wait_for_each_other() {
        let limits = RateLimits { account: Some(1_000), endpoint: Some(1_000) };
        for round_trip in [1, 30, 80].map(Duration::from_millis) {
            let limiter: Arc<dyn GlobalLimiter> = Arc::new(Distant(Pacer::new(limits), round_trip));
            let pacer = Pacer::new(limits);
            pacer.global_limiter.get_or_init(|| Arc::downgrade(&limiter));
            let begun = Instant::now();
            join_all((0..300).map(|_| pacer.acquire("read", true))).await;
            let took = begun.elapsed();
            assert!(took < round_trip + Duration::from_millis(320), "{took:?}");
        }
    }

    #[tokio::test(start_paused = true)]
    async fn requests_at_the_limit_are_served_in_order() {
        let pacer = Pacer::new(RateLimits::STRIPE);
        let served = join_all((0..200).map(async |number| {
            sleep(Duration::from_millis(10 * number)).await;
            pacer.acquire("read", true).await;
            Instant::now()
        }));
        assert!(served.await.is_sorted());
    }

    #[tokio::test(start_paused = true)]
    async fn an_unknown_limit_is_found_with_few_refusals() {
        let pacer = Pacer::default();
        let begun = Instant::now();
        let mut accepted = Vec::<Instant>::new();
        while begun.elapsed() < Duration::from_secs(60) {
            pacer.acquire("capture", false).await;
            match accepted.iter().rev().nth(24) {
                Some(at) if at.elapsed() < Duration::from_secs(1) => pacer.back_off("capture"),
                _ => accepted.push(Instant::now()),
            }
        }
        assert!(
            accepted.len() > 60 * 20 && pacer.limited().refused < 60,
            "{} accepted, {:?}",
            accepted.len(),
            pacer.limited()
        );
    }
}
