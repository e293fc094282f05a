//! Live seat maps. The node publishes changes as it applies them, and sockets and streams on this
//! node send them to their readers.
//!
//! ```text
//! apply -> publish -> queue of a watched event -- every 100 ms --> one JSON text
//!                     (no readers: one atomic load)                ring of deltas, current map
//!                                                                   |
//!                       sockets, streams: as fast as each reads <---'
//! ```
//! With many readers, the interval between two deltas grows by `INTERVAL_PER_READER` for each, so
//! that sending leaves processor time for bookings. After a quiet period, the first change is sent
//! at once.
//!
//! A watched event has a `Feed`: its map at a revision. The feed loads the map from the backend
//! once and then updates it with the published changes. Snapshots come from the feed too, so there
//! is no gap between a snapshot and the deltas that follow.

mod feed;
mod map;

pub use map::Tiers;

use std::collections::HashMap;
use std::sync::atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering};
use std::sync::{Arc, OnceLock, Weak};
use std::time::{Duration, Instant};

use boxoffice_cluster_config::critical;
use boxoffice_cluster_config::request_tag::RequestTag;
use boxoffice_ledger::command::EventViews;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::model::change::Change;
use parking_lot::RwLock;
use tokio::sync::watch;

use crate::backend::{Backend, BackendResult, Context, Failure, Freshness, Owner};
use crate::pages::event_version::EventVersions;
use feed::{Feed, Item};
pub use feed::{Frame, Subscription};

/// Most groups whose progress is tracked. A cluster has a few dozen.
const GROUPS_MAX: usize = 256;
/// Shortest interval between two deltas of an event.
const TICK: Duration = Duration::from_millis(100);
/// How much each reader adds to the interval between two deltas of an event: 10,000 readers get one
/// every 400 ms.
const INTERVAL_PER_READER: Duration = Duration::from_micros(40);
/// Ticks without readers after which an event's feed is dropped.
const IDLE_TICKS: u32 = 100;
/// Ticks between two reads of an event whose group has published nothing since its snapshot was
/// installed.
const RELOAD_TICKS: u32 = 10;
/// Ticks between two polls of an event in another shard.
const POLL_TICKS: u32 = 2;
/// How long loading a map may take.
const LOAD_DEADLINE: Duration = Duration::from_secs(3);

/// Passes the node's changes on to the sockets.
pub struct Hub {
    backend: OnceLock<Arc<dyn Backend>>,
    /// Number of feeds. While it is 0, the apply path skips them.
    watched: AtomicUsize,
    feeds: RwLock<HashMap<EventId, Arc<Feed>>>,
    /// The last published index of each group; 0 = unknown (no replica here, or a snapshot was just
    /// installed).
    applied: Vec<AtomicU64>,
    /// Versions of events, for cached pages.
    versions: EventVersions,
    ticking: AtomicBool,
    draining: watch::Sender<bool>,
}

impl Hub {
    /// A hub without a backend. The node's state machines need the hub before the backend exists.
    pub fn new() -> Arc<Self> {
        Arc::new(Self {
            backend: OnceLock::new(),
            watched: AtomicUsize::new(0),
            feeds: RwLock::default(),
            applied: (0..GROUPS_MAX).map(|_| AtomicU64::new(0)).collect(),
            versions: EventVersions::default(),
            ticking: AtomicBool::new(false),
            draining: watch::Sender::new(false),
        })
    }

    /// Sets the backend from which complete maps are read. Only the first call has an effect.
    pub fn bind(&self, backend: Arc<dyn Backend>) {
        let _ = self.backend.set(backend);
    }

    /// Publishes the changes of one applied entry of a group. Every replica calls this on its apply
    /// path, in the order of the log, once the effects of the entry can be read. All changes of an
    /// entry are in one call. Entries without changes need not be published. The call waits only
    /// for short locks, and does little while no event is watched. `tiers_of` reads the state after
    /// the entry.
    pub fn publish(
        &self,
        group: u32,
        index: u64,
        changes: &[Change],
        tiers_of: &dyn Fn(EventId) -> Tiers,
    ) {
        if self.watched.load(Ordering::SeqCst) > 0 {
            let feeds = self.feeds.read();
            let mut last = None;
            for change in changes {
                if let Some(feed) = Item::event_of(change).and_then(|event| feeds.get(&event))
                    && let Some(item) = Item::of(change)
                {
                    if last.replace(feed.event) != Some(feed.event) {
                        feed.push(index, Item::Tiers(tiers_of(feed.event)));
                    }
                    feed.push(index, item);
                }
            }
        }
        self.versions.note(changes);
        // Stored after the changes, so that the queues contain complete entries up to this index.
        if let Some(applied) = self.applied.get(group as usize) {
            applied.store(index, Ordering::SeqCst);
        }
    }

    /// Handles a snapshot that replaced the state of a group: its maps are loaded again, and
    /// readers get the difference.
    pub fn reset(&self, group: u32) {
        if let Some(applied) = self.applied.get(group as usize) {
            applied.store(0, Ordering::SeqCst);
        }
        self.versions.note_all();
        for feed in self.feeds.read().values() {
            feed.reset(group);
        }
    }

    /// The events with page views on this node since the last call, and their visitors.
    pub fn take_views(&self) -> Vec<EventViews> {
        self.versions.take_views()
    }

    /// Lets all event pages be rendered again.
    pub fn outdate_pages(&self) {
        self.versions.note_all();
    }

    pub(crate) fn versions(&self) -> &EventVersions {
        &self.versions
    }

    /// The last published index of a group; 0 if it is unknown.
    pub fn published(&self, group: u32) -> u64 {
        self.applied.get(group as usize).map_or(0, |at| at.load(Ordering::SeqCst))
    }

    /// Asks all readers to reconnect to another node. Completes when all of them have dropped their
    /// signal.
    pub async fn drain(&self) {
        self.draining.send_replace(true);
        self.draining.closed().await;
    }

    /// Completes when the node shuts down.
    pub fn drained(&self) -> Drained {
        Drained(self.draining.subscribe())
    }

    /// Subscribes to an event, from a revision on or (`None`) from a snapshot.
    pub async fn subscribe(
        self: &Arc<Self>,
        event: EventId,
        since: Option<u64>,
    ) -> BackendResult<Subscription> {
        let feed = self.feed(event);
        self.start();
        feed.loaded(|| self.load(event)).await?;
        Ok(feed.subscribe(since).await)
    }

    fn feed(&self, event: EventId) -> Arc<Feed> {
        if let Some(feed) = self.feeds.read().get(&event) {
            return Arc::clone(feed);
        }
        let mut feeds = self.feeds.write();
        let feed = feeds.entry(event).or_insert_with(|| {
            self.watched.fetch_add(1, Ordering::SeqCst);
            Arc::new(Feed::new(event))
        });
        Arc::clone(feed)
    }

    async fn load(&self, event: EventId) -> BackendResult<feed::Loaded> {
        let read = self.backend()?.seat_map(load_context(), event).await?;
        Ok((read.revision, read.value))
    }

    /// Reads a map in another shard. Another replica may be behind the previous one, so only a
    /// newer map counts.
    async fn poll(&self, event: EventId, after: u64) -> BackendResult<Option<feed::Loaded>> {
        Ok(self
            .backend()?
            .newer_seat_map(load_context(), event, after)
            .await?
            .map(|read| (read.revision, read.value)))
    }

    fn backend(&self) -> BackendResult<&Arc<dyn Backend>> {
        self.backend.get().ok_or(Failure::Overloaded(1_000))
    }

    fn start(self: &Arc<Self>) {
        if !self.ticking.swap(true, Ordering::SeqCst) {
            tokio::spawn(critical::task(tick(Arc::downgrade(self))));
        }
    }

    /// Processes all feeds once: sends changes, loads maps again if necessary, and drops feeds
    /// without readers.
    fn round(self: &Arc<Self>, number: u32) {
        let feeds: Vec<Arc<Feed>> = self.feeds.read().values().cloned().collect();
        let readers: usize = feeds.iter().map(|feed| feed.readers()).sum();
        let apart = INTERVAL_PER_READER.saturating_mul(u32::try_from(readers).unwrap_or(u32::MAX));
        let mut idle = Vec::new();
        for feed in feeds {
            // A feed without a map is not loaded again here: its event may not exist.
            let applied = feed.group().map(|group| self.published(group));
            let is_stale = feed.advance(applied.unwrap_or(0), apart);
            let is_here =
                self.backend().is_ok_and(|backend| backend.holds(Owner::Event(feed.event)));
            let is_due = applied == Some(0)
                && number.is_multiple_of(if is_here { RELOAD_TICKS } else { POLL_TICKS });
            if (is_due || (is_stale && is_here)) && feed.begin_refresh() {
                let hub = Arc::clone(self);
                let feed = Arc::clone(&feed);
                tokio::spawn(critical::task(async move {
                    let loaded = if is_here {
                        hub.load(feed.event).await.map(Some)
                    } else {
                        hub.poll(feed.event, feed.known()).await
                    };
                    feed.end_refresh(loaded);
                }));
            }
            if feed.idle_ticks() >= IDLE_TICKS {
                idle.push(feed.event);
            }
        }

        for event in idle {
            let mut feeds = self.feeds.write();
            // A reader that is about to subscribe already holds the feed.
            if feeds.get(&event).is_some_and(|feed| Arc::strong_count(feed) == 1) {
                feeds.remove(&event);
                self.watched.fetch_sub(1, Ordering::SeqCst);
            }
        }
    }
}

fn load_context() -> Context {
    Context {
        deadline: Instant::now() + LOAD_DEADLINE,
        freshness: Freshness::Local,
        from: None,
        request: RequestTag::NONE,
        grant: None,
        language: None,
    }
}

/// A signal that the node shuts down. The shutdown waits until it is dropped.
pub struct Drained(watch::Receiver<bool>);

impl Drained {
    /// Whether the node shuts down.
    pub(crate) fn is_set(&self) -> bool {
        *self.0.borrow()
    }

    /// Completes when the node shuts down.
    pub async fn wait(&mut self) {
        // An error means that the hub no longer exists, and neither does the node.
        let _ = self.0.wait_for(|drained| *drained).await;
    }
}

async fn tick(hub: Weak<Hub>) {
    let mut interval = tokio::time::interval(TICK);
    interval.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Skip);
    for number in 0_u32.. {
        interval.tick().await;
        match hub.upgrade() {
            Some(hub) => hub.round(number),
            None => return,
        }
    }
}
