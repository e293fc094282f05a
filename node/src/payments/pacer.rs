//! Paces the requests of this node to the payment provider. Requests that a buyer waits for are urgent. The others, such as captures and
//! refunds, run in the background: only one of them at a time competes with the urgent ones.
//!
//! The number of concurrent background requests follows the provider. It grows while responses are quick, and is halved when the provider
//! refuses requests because there are too many, or does not respond.

use std::sync::atomic::Ordering::Relaxed;
use std::sync::atomic::{AtomicBool, AtomicU32, AtomicU64};
use std::time::Duration;

use parking_lot::Mutex;
use tokio::sync::{Notify, Semaphore, SemaphorePermit};
use tokio::time::{Instant, sleep_until, timeout};

/// Maximum number of concurrent urgent requests.
const URGENT_MAX: usize = 512;

/// How long an urgent request may wait. After that, it is not sent.
const WAIT_MAX: Duration = Duration::from_secs(5);

/// An urgent request that waits longer than this is late.
const LATE: Duration = Duration::from_secs(1);

/// The number of concurrent background requests at first, and at most.
const BACKGROUND_FIRST: usize = 24;
const BACKGROUND_MAX: usize = 512;

/// The number grows when as many requests got a response within this time. Below [`BACKGROUND_FIRST`], it also grows with slow responses.
const QUICK: Duration = Duration::from_secs(1);

/// How long the number does not grow after the provider has refused a request.
const GROWTH_PAUSE: Duration = Duration::from_secs(10);

/// How much earlier than the configured rate allows a request may be sent. Timers are too coarse for hundreds of requests per second.
const EARLY_MAX: Duration = Duration::from_millis(20);

pub struct Pacer {
    /// Time between two requests of the whole cluster; `None` = no limit.
    interval: Option<Duration>,
    /// Number of nodes that share the rate.
    nodes: AtomicU32,
    /// Whether there was a request since the last [`Pacer::take_used`].
    is_used: AtomicBool,
    /// When the next request is due. Requests wait in line for the lock.
    next: tokio::sync::Mutex<Instant>,
    urgent: Semaphore,
    /// Background requests wait in line here before the first of them waits for `next`.
    background: tokio::sync::Mutex<()>,
    /// A background request has ended.
    ended: Notify,
    window: Mutex<Window>,
    refused: AtomicU64,
    late: AtomicU64,
}

/// The number of concurrent background requests.
struct Window {
    running: usize,
    most: usize,
    /// Number of responses after `since`.
    responded: usize,
    since: Instant,
    halved_at: Option<Instant>,
    /// It does not grow before this time.
    grows_at: Instant,
}

impl Window {
    fn start(&mut self) -> bool {
        let has_room = self.running < self.most;
        self.running += usize::from(has_room);
        has_room
    }

    /// Counts a response.
    fn count_response(&mut self) {
        self.responded += 1;
        if self.responded < self.most {
            return;
        }
        let now = Instant::now();
        let can_grow = self.most < BACKGROUND_FIRST || now - self.since < QUICK;
        if can_grow && now >= self.grows_at {
            self.most = (self.most + self.most.div_ceil(4)).min(BACKGROUND_MAX);
        }
        (self.responded, self.since) = (0, now);
    }

    /// Halves the number, but not below `least`. Then it does not grow for the time `calm`. Many requests fail together, so those that were
    /// sent before the number was last halved do not count.
    fn halve(&mut self, sent_at: Instant, least: usize, calm: Duration) {
        if self.halved_at.is_some_and(|at| sent_at < at) {
            return;
        }
        let now = Instant::now();
        self.most = (self.most / 2).max(least.min(self.most));
        (self.responded, self.since, self.halved_at) = (0, now, Some(now));
        self.grows_at = self.grows_at.max(now + calm);
    }
}

impl Pacer {
    /// `per_second` is the number of requests that the provider accepts from the whole cluster; `None` = no limit.
    pub fn new(per_second: Option<u32>) -> Self {
        let now = Instant::now();
        let window = Window { running: 0, most: BACKGROUND_FIRST, responded: 0, since: now, halved_at: None, grows_at: now };
        Self {
            interval: per_second.and_then(|count| Duration::from_secs(1).checked_div(count)),
            nodes: AtomicU32::new(1),
            is_used: AtomicBool::new(false),
            next: tokio::sync::Mutex::new(now),
            urgent: Semaphore::new(URGENT_MAX),
            background: tokio::sync::Mutex::new(()),
            ended: Notify::new(),
            window: Mutex::new(window),
            refused: AtomicU64::new(0),
            late: AtomicU64::new(0),
        }
    }

    /// Sets the number of nodes that share the configured rate.
    pub fn set_nodes(&self, count: usize) {
        self.nodes.store(u32::try_from(count).unwrap_or(u32::MAX).max(1), Relaxed);
    }

    /// Whether there was a request since the last call.
    pub fn take_used(&self) -> bool {
        self.is_used.swap(false, Relaxed)
    }

    /// How many background requests may run at once. Further ones wait.
    pub fn background_max(&self) -> usize {
        self.window.lock().most
    }

    /// The number of requests that the provider refused because there were too many, and of urgent ones that were late or not sent.
    pub fn limited(&self) -> (u64, u64) {
        (self.refused.load(Relaxed), self.late.load(Relaxed))
    }

    /// Waits until an urgent request may be sent. `None` if that takes too long: do not send it.
    pub async fn acquire_urgent(&self) -> Option<Permit<'_>> {
        let asked_at = Instant::now();
        let waiting = timeout(WAIT_MAX, async {
            let permit = self.urgent.acquire().await.ok();
            self.keep_rate().await;
            permit
        });
        let permit = waiting.await.ok().flatten();
        if permit.is_none() || asked_at.elapsed() > LATE {
            self.late.fetch_add(1, Relaxed);
        }
        permit.map(|permit| Permit { pacer: self, permit: Some(permit), sent_at: Instant::now() })
    }

    /// Waits until a background request may be sent.
    pub async fn acquire_background(&self) -> Permit<'_> {
        let _first = self.background.lock().await;
        while !self.has_started() {
            self.ended.notified().await;
        }
        let mut turn = Permit { pacer: self, permit: None, sent_at: Instant::now() };
        self.keep_rate().await;
        turn.sent_at = Instant::now();
        turn
    }

    fn has_started(&self) -> bool {
        self.window.lock().start()
    }

    async fn keep_rate(&self) {
        self.is_used.store(true, Relaxed);
        let Some(interval) = self.interval else { return };
        let mut next = self.next.lock().await;
        if *next > Instant::now() + EARLY_MAX {
            sleep_until(*next).await;
        }
        *next = (*next).max(Instant::now()) + interval * self.nodes.load(Relaxed);
    }
}

/// The permission to send one request. It ends when this is dropped.
pub struct Permit<'a> {
    pacer: &'a Pacer,
    /// Only urgent requests have one.
    permit: Option<SemaphorePermit<'a>>,
    sent_at: Instant,
}

impl Permit<'_> {
    /// Ends the request. `status` is that of the HTTP response; `None` = there was none.
    pub fn end(self, status: Option<u16>) {
        let window = &self.pacer.window;
        match status {
            Some(429) => {
                self.pacer.refused.fetch_add(1, Relaxed);
                window.lock().halve(self.sent_at, 1, GROWTH_PAUSE);
            }
            // How long an authorization takes depends on the buyer's bank, too.
            _ if self.permit.is_some() => {}
            None | Some(500..) => window.lock().halve(self.sent_at, BACKGROUND_FIRST, Duration::ZERO),
            Some(_) => window.lock().count_response(),
        }
    }
}

impl Drop for Permit<'_> {
    fn drop(&mut self) {
        if self.permit.is_none() {
            self.pacer.window.lock().running -= 1;
            self.pacer.ended.notify_one();
        }
    }
}

#[cfg(test)]
mod tests {
    use futures::StreamExt;
    use futures::future::join_all;
    use futures::stream::FuturesUnordered;
    use tokio::time::sleep;

    use super::*;

    const RESPONSE_TIME: Duration = Duration::from_millis(400);

    async fn capture(pacer: &Pacer, status: Option<u16>) {
        capture_in(RESPONSE_TIME, pacer, status).await;
    }

    async fn capture_in(time: Duration, pacer: &Pacer, status: Option<u16>) {
        let turn = pacer.acquire_background().await;
        sleep(time).await;
        turn.end(status);
    }

    /// Runs as many captures at once as the pacer allows.
    async fn burst(pacer: &Pacer, status: Option<u16>) {
        join_all((0..pacer.background_max()).map(|_| capture(pacer, status))).await;
    }

    /// With 24 captures at once, this would take 14 minutes.
    #[tokio::test(start_paused = true)]
    async fn the_payments_of_a_large_sale_are_captured_within_a_minute() {
        let (pacer, begun) = (Pacer::new(None), Instant::now());
        let mut running = FuturesUnordered::new();
        for _ in 0..51_600 {
            while running.len() >= pacer.background_max() {
                running.next().await;
            }
            running.push(capture(&pacer, Some(200)));
        }
        while running.next().await.is_some() {}
        let took = begun.elapsed();
        assert!(took > Duration::from_secs(40) && took < Duration::from_secs(60), "{took:?}");
        assert_eq!((pacer.background_max(), pacer.limited()), (BACKGROUND_MAX, (0, 0)));
    }

    #[tokio::test(start_paused = true)]
    async fn fewer_captures_run_after_refusals_and_lost_responses() {
        let pacer = Pacer::new(None);
        burst(&pacer, Some(200)).await;
        assert_eq!(pacer.background_max(), 30);
        burst(&pacer, None).await;
        assert_eq!(pacer.background_max(), BACKGROUND_FIRST, "single lost responses do not stop the captures");
        burst(&pacer, Some(429)).await;
        assert_eq!((pacer.background_max(), pacer.limited()), (12, (24, 0)), "requests that fail together count once");
        burst(&pacer, None).await;
        assert_eq!(pacer.background_max(), 12);
        for _ in 0..8 {
            burst(&pacer, Some(429)).await;
        }
        assert_eq!(pacer.background_max(), 1);
        burst(&pacer, Some(200)).await;
        assert_eq!(pacer.background_max(), 1, "the number does not grow at once");
        sleep(GROWTH_PAUSE).await;
        burst(&pacer, Some(200)).await;
        assert_eq!(pacer.background_max(), 2);
    }

    #[tokio::test(start_paused = true)]
    async fn the_captures_recover_from_refusals_although_the_provider_is_slow() {
        let pacer = Pacer::new(None);
        for _ in 0..5 {
            burst(&pacer, Some(429)).await;
        }
        assert_eq!(pacer.background_max(), 1);
        sleep(GROWTH_PAUSE).await;
        for _ in 0..20 {
            join_all((0..pacer.background_max()).map(|_| capture_in(2 * QUICK, &pacer, Some(200)))).await;
        }
        assert_eq!(pacer.background_max(), BACKGROUND_FIRST);
    }

    #[tokio::test(start_paused = true)]
    async fn buyers_go_first_and_the_nodes_share_the_rate() {
        let pacer = Pacer::new(Some(30));
        pacer.set_nodes(3);
        let begun = Instant::now();
        let captures = join_all((0..100).map(|_| capture(&pacer, Some(200))));
        let buyer = async {
            sleep(Duration::from_secs(1)).await;
            let asked_at = Instant::now();
            pacer.acquire_urgent().await.unwrap().end(Some(200));
            asked_at.elapsed()
        };
        let (_, waited) = tokio::join!(captures, buyer);
        assert!(waited <= Duration::from_millis(210), "{waited:?}");
        let took = begun.elapsed();
        assert!(took >= Duration::from_secs(10) && took < Duration::from_secs(11), "101 requests, 10 per second: {took:?}");
        assert_eq!(pacer.limited(), (0, 0));
    }

    #[tokio::test(start_paused = true)]
    async fn a_backlog_of_buyers_is_noticed() {
        let pacer = Pacer::new(Some(10));
        let sent = join_all((0..100).map(|_| pacer.acquire_urgent())).await.into_iter().flatten().count();
        assert!((49..=52).contains(&sent), "in five seconds: {sent}");
        let (refused, late) = pacer.limited();
        assert!(refused == 0 && late >= 85, "all but those of the first second: {late}");
    }
}
