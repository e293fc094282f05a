//! Limits open connections, in total and for each client address. At a limit, an idle connection is
//! closed to make room for a new one. An open connection costs a file descriptor, and an attacker
//! must not be able to use up those of other clients.

use std::collections::HashMap;
use std::net::{IpAddr, Ipv6Addr};
use std::sync::atomic::{AtomicU8, AtomicU64, AtomicUsize, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use tokio::task::AbortHandle;

/// Most connections from one address (IPv6: one /56), and from its whole network (/24 or /40).
pub const ADDRESS_MAX: u32 = 256;
const NETWORK_MAX: u32 = 2_048;
/// Connections that are sampled to find one that has been idle for long, as caches do for eviction.
const SAMPLES: usize = 16;
/// A connection that has been idle for less than this is not closed to make room: its first request
/// may be on its way.
pub const IDLE_MIN: Duration = Duration::from_millis(100);
/// Longest time that a connection may be idle while at least half of all slots are in use.
const IDLE_WHEN_BUSY: Duration = Duration::from_secs(5);

/// All connections of a listener.
pub struct Connections {
    places: Mutex<Vec<Arc<Slot>>>,
    most: usize,
    draws: AtomicUsize,
    addresses: Arc<Shares>,
    networks: Arc<Shares>,
}

/// What the listener knows about a connection.
#[derive(Default)]
struct Slot {
    /// Address of its client, once that is known.
    address: OnceLock<IpAddr>,
    /// Its index in the list of all slots.
    at: AtomicUsize,
    tracker: Arc<IdleTracker>,
    /// The task that serves it.
    task: OnceLock<AbortHandle>,
}

/// The slot of a connection. Dropping it frees the slot.
pub struct SlotGuard {
    connections: Arc<Connections>,
    slot: Arc<Slot>,
}

/// The value of `Slot::at` after the connection was closed to make room.
const GONE: usize = usize::MAX;

impl SlotGuard {
    /// Serves the connection in a task of its own, which is aborted if the connection must make
    /// room.
    pub fn spawn<F: Future<Output = ()> + Send + 'static>(self, serve: impl FnOnce(Self) -> F) {
        let slot = Arc::clone(&self.slot);
        let _ = slot.task.set(tokio::spawn(serve(self)).abort_handle());
    }

    /// Whether the connection is idle.
    pub fn tracker(&self) -> &Arc<IdleTracker> {
        &self.slot.tracker
    }
}

impl Connections {
    /// Limits for a listener with at most `most` connections. See [`Shares::scaled`] for `scale`.
    pub fn new(most: usize, scale: f64) -> Arc<Self> {
        let places = Mutex::default();
        let draws = AtomicUsize::new(0);
        Arc::new(Self {
            places,
            most,
            draws,
            addresses: Shares::scaled(ADDRESS_MAX, scale, most),
            networks: Shares::scaled(NETWORK_MAX, scale, most),
        })
    }

    /// Takes a slot for a new connection. If all are in use, a connection that has been idle for
    /// long is closed. `None` if all are busy.
    pub fn take(self: &Arc<Self>) -> Option<SlotGuard> {
        let mut places = self.places.lock();
        if places.len() >= self.most {
            let at = longest_idle(self.samples(&places))?;
            make_room(&mut places, at);
        }
        let slot = Arc::new(Slot { at: AtomicUsize::new(places.len()), ..Slot::default() });
        places.push(Arc::clone(&slot));
        Some(SlotGuard { connections: Arc::clone(self), slot })
    }

    /// Counts a connection for its address and network. If one of them is at its limit, its
    /// connection that has been idle the longest is closed to make room: thousands of phones share
    /// the addresses of their carrier. `None` if none of them is idle.
    pub fn take_share(&self, place: &SlotGuard, address: IpAddr) -> Option<(Share, Share)> {
        let own = household(address);
        let around = network(address);
        let shares = match self.addresses.take(own) {
            Some(share) => (
                share,
                self.networks
                    .take(around)
                    .or_else(|| self.replace(&self.networks, around, network))?,
            ),
            // The closed connection counted for the network, too.
            None => {
                (self.replace(&self.addresses, own, household)?, self.networks.take_over(around))
            }
        };
        let _ = place.slot.address.set(own);
        Some(shares)
    }

    /// Closes the longest idle connection of an address or network, and counts a new one instead.
    /// `group` is the function that `shares` counts by.
    fn replace(
        &self,
        shares: &Arc<Shares>,
        key: IpAddr,
        group: fn(IpAddr) -> IpAddr,
    ) -> Option<Share> {
        let mut places = self.places.lock();
        let counted = places
            .iter()
            .enumerate()
            .filter(|(_, slot)| slot.address.get().is_some_and(|address| group(*address) == key));
        let at = longest_idle(counted)?;
        make_room(&mut places, at);
        Some(shares.take_over(key))
    }

    /// How long a connection may be idle now. `usual` is the limit while less than half of all
    /// slots are in use.
    pub fn idle_timeout(&self, usual: Duration) -> Duration {
        if self.places.lock().len() * 2 >= self.most { usual.min(IDLE_WHEN_BUSY) } else { usual }
    }

    /// A sample of the connections.
    fn samples<'a>(
        &'a self,
        places: &'a [Arc<Slot>],
    ) -> impl Iterator<Item = (usize, &'a Arc<Slot>)> {
        // Steps of a large prime reach every slot, whatever their number.
        let pick = |_| self.draws.fetch_add(2_654_435_761, Ordering::Relaxed) % places.len().max(1);
        (0..SAMPLES).map(pick).filter_map(|at| Some((at, places.get(at)?)))
    }
}

/// The connection that has been idle the longest, if that is at least [`IDLE_MIN`].
fn longest_idle<'a>(places: impl Iterator<Item = (usize, &'a Arc<Slot>)>) -> Option<usize> {
    // Compare points in time, not durations: durations grow while the connections are compared.
    let (since, at) =
        places.filter_map(|(at, slot)| Some((slot.tracker.idle_since()?, at))).min()?;
    (since.elapsed() >= IDLE_MIN).then_some(at)
}

/// Closes a connection and frees its slot.
fn make_room(places: &mut Vec<Arc<Slot>>, at: usize) {
    let slot = remove(places, at);
    slot.at.store(GONE, Ordering::Relaxed);
    if let Some(task) = slot.task.get() {
        task.abort();
    }
}

/// Removes a slot. The last slot moves to its position.
fn remove(places: &mut Vec<Arc<Slot>>, at: usize) -> Arc<Slot> {
    let slot = places.swap_remove(at);
    if let Some(moved) = places.get(at) {
        moved.at.store(at, Ordering::Relaxed);
    }
    slot
}

impl Drop for SlotGuard {
    fn drop(&mut self) {
        let mut places = self.connections.places.lock();
        let at = self.slot.at.load(Ordering::Relaxed);
        if at != GONE {
            remove(&mut places, at);
        }
    }
}

/// Tracks whether a connection is idle, and since when. With it, a connection needs one timer, not
/// one for every request. A connection has one request at a time.
pub struct IdleTracker {
    opened: Instant,
    /// One of [`NO_REQUEST`], [`ARRIVING`] and [`BUSY`].
    state: AtomicU8,
    /// Milliseconds from `opened` to the last activity.
    quiet_since_ms: AtomicU64,
}

const NO_REQUEST: u8 = 0;
/// The body of a request is incomplete. The connection counts as idle, so that slow senders are
/// disconnected first.
const ARRIVING: u8 = 1;
const BUSY: u8 = 2;

impl Default for IdleTracker {
    fn default() -> Self {
        Self {
            opened: Instant::now(),
            state: AtomicU8::new(NO_REQUEST),
            quiet_since_ms: AtomicU64::new(0),
        }
    }
}

/// The request of a connection. Dropping it completes the request.
pub struct Work(Arc<IdleTracker>);

impl IdleTracker {
    /// Registers a request whose head has arrived.
    pub fn begin(self: &Arc<Self>, has_body: bool) -> Work {
        if has_body {
            self.touch();
        }
        self.state.store(if has_body { ARRIVING } else { BUSY }, Ordering::Release);
        Work(Arc::clone(self))
    }

    /// Marks the connection as busy, once the body of its request has arrived or is no longer
    /// needed.
    pub fn arrived(&self) {
        let _ = self.state.compare_exchange(ARRIVING, BUSY, Ordering::Relaxed, Ordering::Relaxed);
    }

    /// Records activity of the client.
    pub fn touch(&self) {
        self.quiet_since_ms.store(
            u64::try_from(self.opened.elapsed().as_millis()).unwrap_or_default(),
            Ordering::Relaxed,
        );
    }

    /// Since when the connection has been idle. `None` while a request is in progress.
    fn idle_since(&self) -> Option<Instant> {
        let is_idle = self.state.load(Ordering::Acquire) != BUSY;
        is_idle.then(|| {
            self.opened + Duration::from_millis(self.quiet_since_ms.load(Ordering::Relaxed))
        })
    }

    /// Completes when the connection has been idle for `idle_timeout`, which is called again after
    /// each wait.
    pub async fn idle(&self, idle_timeout: impl Fn() -> Duration) {
        loop {
            let idle = self.idle_since().map_or(Duration::ZERO, |since| since.elapsed());
            let idle_timeout = idle_timeout();
            if idle >= idle_timeout {
                return;
            }
            tokio::time::sleep((idle_timeout - idle).min(IDLE_WHEN_BUSY)).await;
        }
    }
}

impl Work {
    /// Keeps the connection busy while a long response is sent, even if the body of the request was
    /// not read.
    pub fn sending(self) -> Self {
        self.0.arrived();
        self
    }
}

impl Drop for Work {
    fn drop(&mut self) {
        self.0.touch();
        self.0.state.store(NO_REQUEST, Ordering::Release);
    }
}

/// Counts items for each address, up to a limit.
pub struct Shares {
    taken: Mutex<HashMap<IpAddr, u32>>,
    most: u32,
}

/// A counted item of an address. Dropping it frees it.
pub struct Share(Arc<Shares>, IpAddr);

impl Shares {
    /// Shares of `usual` times `scale`. They do not grow beyond a quarter of `all` places.
    pub fn scaled(usual: u32, scale: f64, all: usize) -> Arc<Self> {
        Self::new(usual.max((f64::from(usual) * scale).min(all as f64 / 4.0) as u32))
    }

    /// At most `most` items for each address.
    pub fn new(most: u32) -> Arc<Self> {
        Arc::new(Self { taken: Mutex::default(), most })
    }

    /// Counts one more item for an address. `None` at the limit.
    pub fn take(self: &Arc<Self>, address: IpAddr) -> Option<Share> {
        let mut taken = self.taken.lock();
        let count = taken.entry(address).or_default();
        if *count >= self.most {
            return None;
        }
        *count += 1;
        Some(Share(Arc::clone(self), address))
    }

    /// Counts one more item for an address in exchange for one that is about to be dropped. Until
    /// then, the address can exceed the limit.
    fn take_over(self: &Arc<Self>, address: IpAddr) -> Share {
        *self.taken.lock().entry(address).or_default() += 1;
        Share(Arc::clone(self), address)
    }
}

impl Drop for Share {
    fn drop(&mut self) {
        let mut taken = self.0.taken.lock();
        if let Some(count) = taken.get_mut(&self.1) {
            *count -= 1;
            if *count == 0 {
                taken.remove(&self.1);
            }
        }
    }
}

/// The address, or for IPv6 its /56: a household usually has a whole /56, which counts as one
/// client.
pub fn household(address: IpAddr) -> IpAddr {
    cut(address, 0, 72)
}

/// The /24 of an address, or for IPv6 its /40.
pub fn network(address: IpAddr) -> IpAddr {
    cut(address, 8, 88)
}

/// Addresses that share an allowance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Block {
    Household(IpAddr),
    Network(IpAddr),
}

impl Block {
    /// The [`household`] and the [`network`] of an address.
    pub fn around(address: IpAddr) -> [Self; 2] {
        [Self::Household(household(address)), Self::Network(network(address))]
    }
}

impl std::fmt::Display for Block {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Household(IpAddr::V4(address)) => write!(out, "{address}"),
            Self::Household(IpAddr::V6(first)) => write!(out, "{first}/56"),
            Self::Network(IpAddr::V4(first)) => write!(out, "{first}/24"),
            Self::Network(IpAddr::V6(first)) => write!(out, "{first}/40"),
        }
    }
}

/// Clears the last bits of an address.
fn cut(address: IpAddr, bits_v4: u32, bits_v6: u32) -> IpAddr {
    match address.to_canonical() {
        IpAddr::V4(address) => IpAddr::V4((address.to_bits() >> bits_v4 << bits_v4).into()),
        IpAddr::V6(address) => {
            IpAddr::V6(Ipv6Addr::from_bits(address.to_bits() >> bits_v6 << bits_v6))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Serves a connection that never sends anything. The result completes when its task has ended.
    fn serve_idle(place: SlotGuard) -> impl Future<Output = bool> {
        let (alive, ended) = tokio::sync::oneshot::channel::<()>();
        place.spawn(|place| async move {
            let _held = (place, alive);
            std::future::pending::<()>().await;
        });
        async { tokio::time::timeout(Duration::from_secs(60), ended).await.is_ok() }
    }

    #[test]
    fn one_household_counts_once() {
        let address = |text: &str| text.parse::<IpAddr>().unwrap();
        assert_eq!(
            household(address("2001:db8:0:1100::1")),
            household(address("2001:db8:0:11ff:1::2"))
        );
        assert_ne!(
            household(address("2001:db8:0:1100::1")),
            household(address("2001:db8:0:1200::1"))
        );
        assert_eq!(household(address("::ffff:192.0.2.1")), address("192.0.2.1"));
        assert_eq!(network(address("192.0.2.200")), network(address("192.0.2.1")));
    }

    #[tokio::test]
    async fn an_idle_connection_makes_room_and_a_busy_one_does_not() {
        let connections = Connections::new(2, 1.0);
        let idle = connections.take().unwrap();
        let busy = connections.take().unwrap();
        let is_closed = serve_idle(idle);
        let at_work = busy.tracker().begin(false);
        assert!(connections.take().is_none(), "nobody has been idle for long");
        tokio::time::sleep(IDLE_MIN).await;
        let new = connections.take().unwrap();
        assert!(is_closed.await);
        assert_eq!(connections.places.lock().len(), 2);
        drop((at_work, busy, new));
        assert_eq!(connections.places.lock().len(), 0);
    }

    #[test]
    fn a_connection_is_busy_from_the_end_of_a_request_to_the_end_of_its_response() {
        let tracker = Arc::new(IdleTracker::default());
        let work = tracker.begin(true);
        assert!(tracker.idle_since().is_some(), "the body is still arriving");
        tracker.arrived();
        assert!(tracker.idle_since().is_none());
        drop(work);
        tracker.arrived();
        assert!(tracker.idle_since().is_some(), "a body that outlives its answer changes nothing");
    }

    #[test]
    fn an_address_and_its_network_have_limits() {
        let connections = Connections::new(10_000, 1.0);
        let address = |last: u8| IpAddr::from([192, 0, 2, last]);
        let connect = |last| {
            let place = connections.take().unwrap();
            let shares = connections.take_share(&place, address(last))?;
            let at_work = place.tracker().begin(false);
            Some((place, shares, at_work))
        };
        let mut open: Vec<_> = (0..ADDRESS_MAX).map(|_| connect(1).unwrap()).collect();
        assert!(connect(1).is_none(), "none of them is idle");
        open.extend(
            (2..9)
                .flat_map(|last| (0..ADDRESS_MAX).map(move |_| last))
                .map(|last| connect(last).unwrap()),
        );
        assert!(connect(10).is_none(), "their network has its share too");
        open.clear();
        assert!(connect(1).is_some());
        assert!(connections.addresses.taken.lock().is_empty(), "nothing is kept of who left");
    }

    /// Phones of a carrier open as many connections as they can and do not use them. First they
    /// share one address, then a network.
    #[tokio::test]
    async fn an_idle_connection_makes_room_for_others_at_the_same_address_or_network() {
        for (most, newcomer) in [(ADDRESS_MAX, 1), (NETWORK_MAX, 9)] {
            let connections = Connections::new(10_000, 1.0);
            let connect = |address: [u8; 4]| {
                let place = connections.take().unwrap();
                connections.take_share(&place, address.into()).map(|shares| (place, shares))
            };
            let stranger = connect([198, 51, 100, 1]).unwrap();
            let idle: Vec<_> = (0..most)
                .map(|number| connect([192, 0, 2, 1 + (number / ADDRESS_MAX) as u8]).unwrap())
                .collect();
            tokio::time::sleep(IDLE_MIN).await;
            let new = connect([192, 0, 2, newcomer]).unwrap();
            assert_eq!(
                idle[0].0.slot.at.load(Ordering::Relaxed),
                GONE,
                "it was the first to become idle"
            );
            drop((idle, new, stranger));
            assert!(
                connections.addresses.taken.lock().is_empty()
                    && connections.networks.taken.lock().is_empty()
            );
        }
    }
}
