//! One watched event: the queue that the apply path fills, the map that the ticker updates, and the
//! ring of deltas for readers that resume.
//!
//! There is no queue for each reader. A reader stores the revision that it has seen. When it is
//! ready for more, it takes the newest delta if that starts at this revision. Otherwise it gets a
//! delta from its revision to the newest, which all readers at the same revision share. A slow
//! reader gets fewer and larger messages, and uses no memory in the meantime.

use std::collections::{BTreeMap, VecDeque};
use std::future::Future;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering};
use std::time::Duration;

use axum::extract::ws::Utf8Bytes;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::model::change::Change;
use boxoffice_ledger::model::plan::{AreaIndex, SeatIndex};
use boxoffice_ledger::states::SaleState;
use parking_lot::Mutex;
use tokio::sync::watch;
use tokio::time::{Instant, timeout_at};

use super::map::{Counts, Difference, Map, Repriced, Tiers};
use crate::backend::{BackendResult, Revision, SeatMap};

/// Most changes that wait for the next tick. If there are more, the map is loaded again.
pub const QUEUE_MAX: usize = 100_000;
/// Most deltas that are kept for readers that resume, and most seats in all of them.
const RING_DELTAS_MAX: usize = 600;
const RING_SEATS_MAX: usize = 100_000;
/// Most deltas from earlier revisions to the newest that are kept encoded.
const OLDER_MAX: usize = 64;
/// How long a reader that has seen a later revision elsewhere waits for this node to catch up.
const CATCH_UP: Duration = Duration::from_secs(2);
/// The message that tells a reader to start over.
const RESYNC: &str = "{\"type\":\"resync\"}";

/// A map from the backend, with its revision.
pub type Loaded = (Revision, SeatMap);

/// A change of an event's map.
#[derive(Debug)]
pub enum Item {
    /// Seats with their new state (two bits).
    Seats(Vec<SeatIndex>, u8),
    /// An area with its new counts.
    Area(AreaIndex, Counts),
    /// The new state of the sale.
    Sale(SaleState),
    /// The new price of a level.
    Price(Repriced),
    /// The tiers of all levels after an entry.
    Tiers(Tiers),
}

impl Item {
    /// The event whose map a change affects, if there is one.
    pub fn event_of(change: &Change) -> Option<EventId> {
        match change {
            Change::Seats { event, .. }
            | Change::Area { event, .. }
            | Change::Sale { event, .. }
            | Change::Price { event, .. } => Some(*event),
            _ => None,
        }
    }

    /// The part of a change that affects the map.
    pub fn of(change: &Change) -> Option<Self> {
        match change {
            Change::Seats { seats, state, .. } => {
                Some(Self::Seats(seats.clone(), state.two_bits()))
            }
            Change::Area { area, available, held, sold, .. } => {
                Some(Self::Area(*area, [*available, *held, *sold]))
            }
            Change::Sale { state, .. } => Some(Self::Sale(*state)),
            Change::Price { level, change, .. } => Some(Self::Price(Repriced {
                level: level.0,
                version: change.version,
                from: change.from,
                to: change.to,
                cause: change.cause.into_str(),
            })),
            _ => None,
        }
    }
}

/// A message. Readers that get the same message share its text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Frame {
    /// The revision that it leads to.
    pub rev: u64,
    /// Its type: "snapshot", "delta" or "resync".
    pub kind: &'static str,
    pub text: Utf8Bytes,
}

/// The newest delta, for all readers.
#[derive(Clone, Debug, Default)]
struct Newest {
    /// Number of times that an older state replaced the event's history.
    history: u64,
    /// The revision from which the delta starts.
    prev: u64,
    /// The revision that the delta leads to.
    rev: u64,
    /// The encoded delta.
    delta: Utf8Bytes,
}

#[derive(Default)]
struct Queue {
    items: VecDeque<(u64, Item)>,
    /// Changes were lost or the state was replaced. The map must be loaded again.
    stale: bool,
}

struct Delta {
    prev: u64,
    rev: u64,
    /// The revision of the last loaded map. A comparison with it misses seats that changed and
    /// changed back, so the delta is wrong for a reader that has seen a revision between `prev` and
    /// this one.
    loaded: u64,
    difference: Difference,
}

#[derive(Default)]
struct State {
    group: Option<u32>,
    history: u64,
    rev: u64,
    /// The revision of the last loaded map. It is later than `rev` if the map had not changed.
    loaded: u64,
    /// When `rev` was sent.
    sent: Option<Instant>,
    map: Option<Map>,
    ring: VecDeque<Delta>,
    ring_seats: usize,
    /// The latest revision that a waiting reader has seen elsewhere, and until when it waits. Until
    /// then, the revision of this node is sent even if nothing has changed.
    wanted: Option<(u64, Instant)>,
    /// The encoded snapshot at `rev`, once a reader has needed it.
    snapshot: Option<Utf8Bytes>,
    /// Encoded deltas from earlier revisions to `rev`, once a reader has needed them.
    older: BTreeMap<u64, Utf8Bytes>,
}

impl State {
    /// Whether a reader waits for a revision after this one.
    fn waits_past(&self, rev: u64) -> bool {
        self.wanted.is_some_and(|(wanted, until)| wanted > rev && Instant::now() < until)
    }

    /// Whether the ring has all changes after this revision, and the revision is not the newest.
    fn has_changes_after(&self, seen: u64) -> bool {
        let next = self.ring.iter().find(|delta| delta.rev > seen);
        next.is_some_and(|delta| seen == delta.prev || seen >= delta.prev.max(delta.loaded))
    }
}

/// One watched event.
pub struct Feed {
    pub event: EventId,
    queue: Mutex<Queue>,
    state: Mutex<State>,
    newest: watch::Sender<Newest>,
    loading: tokio::sync::Mutex<()>,
    refreshing: AtomicBool,
    idle: AtomicU32,
}

impl Feed {
    /// A feed without a map.
    pub fn new(event: EventId) -> Self {
        Self {
            event,
            queue: Mutex::default(),
            state: Mutex::default(),
            newest: watch::Sender::default(),
            loading: tokio::sync::Mutex::const_new(()),
            refreshing: AtomicBool::new(false),
            idle: AtomicU32::new(0),
        }
    }

    /// The group of the event. `None` until the feed has a map.
    pub fn group(&self) -> Option<u32> {
        self.state.lock().group
    }

    /// Queues a change. Called on the apply path.
    pub fn push(&self, index: u64, item: Item) {
        let mut queue = self.queue.lock();
        if queue.items.len() < QUEUE_MAX {
            queue.items.push_back((index, item));
        } else {
            queue.items.clear();
            queue.stale = true;
        }
    }

    /// Handles a snapshot that replaced the state of a group.
    pub fn reset(&self, group: u32) {
        if self.group().is_none_or(|own| own == group) {
            self.queue.lock().stale = true;
        }
    }

    /// Makes sure that there is a map. The first caller loads it for all.
    pub async fn loaded<F: Future<Output = BackendResult<Loaded>>>(
        &self,
        load: impl FnOnce() -> F,
    ) -> BackendResult<()> {
        if self.group().is_some() {
            return Ok(());
        }
        let _first = self.loading.lock().await;
        if self.group().is_none() {
            let (revision, map) = load().await?;
            let mut state = self.state.lock();
            state.group = Some(revision.group);
            state.rev = revision.index;
            state.map = Some(Map::new(&map));
            self.newest.send_modify(|newest| {
                newest.prev = state.rev;
                newest.rev = state.rev;
            });
        }
        Ok(())
    }

    /// Number of readers.
    pub fn readers(&self) -> usize {
        self.newest.receiver_count()
    }

    /// Updates the map to the applied index and sends the difference, unless the last one was sent
    /// less than `apart` ago. Returns whether the map must be loaded again.
    pub fn advance(&self, applied: u64, apart: Duration) -> bool {
        if self.readers() > 0 {
            self.idle.store(0, Ordering::Relaxed);
        } else {
            self.idle.fetch_add(1, Ordering::Relaxed);
        }

        let mut state = self.state.lock();
        if state.map.is_none() || self.refreshing.load(Ordering::SeqCst) {
            return false; // Changes that are queued meanwhile are applied after the map is loaded.
        }
        if state.sent.is_some_and(|sent| sent.elapsed() < apart) && !state.waits_past(state.rev) {
            return false;
        }

        let items: Vec<(u64, Item)> = {
            let mut queue = self.queue.lock();
            if queue.stale {
                return true;
            }
            let whole = queue.items.iter().take_while(|(index, _)| *index <= applied).count();
            queue.items.drain(..whole).collect()
        };
        let prev = state.rev;

        // The map contained the others when it was loaded.
        let fresh = || items.iter().filter(|(index, _)| *index > prev);
        let last = fresh().next_back().map_or(prev, |(index, _)| *index);
        let waiting = state.waits_past(last);
        let rev = if waiting { last.max(applied) } else { last };
        let mut difference = Difference::default();
        if let Some(map) = &mut state.map {
            fresh().for_each(|(_, item)| map.apply(item, &mut difference));
        }
        self.send(&mut state, rev, difference);

        // Entries without changes are not published. Only the backend knows that this node has
        // applied them.
        waiting && state.waits_past(state.rev)
    }

    /// The revision up to which a loaded map has no news. A reader that waits for a later revision
    /// than `rev` needs one in any case.
    pub fn known(&self) -> u64 {
        let state = self.state.lock();
        if state.waits_past(state.rev) { state.rev } else { state.loaded.max(state.rev) }
    }

    /// Whether the caller should load the map again. `false` if that is already in progress.
    pub fn begin_refresh(&self) -> bool {
        let first = !self.refreshing.swap(true, Ordering::SeqCst);
        if first {
            // Reset before the map is read, so that a later loss or replacement causes another
            // refresh.
            self.queue.lock().stale = false;
        }
        first
    }

    /// Replaces the map with a loaded one and sends the difference. If loading failed, requests
    /// another refresh.
    pub fn end_refresh(&self, loaded: BackendResult<Option<Loaded>>) {
        match loaded {
            Ok(Some((revision, map))) => self.refresh(revision, &map),
            Ok(None) => {}
            Err(_) => self.queue.lock().stale = true,
        }
        self.refreshing.store(false, Ordering::SeqCst);
    }

    fn refresh(&self, revision: Revision, map: &SeatMap) {
        let mut state = self.state.lock();
        let Some(known) = &mut state.map else { return };
        let difference = known.replace(map);
        state.loaded = revision.index;
        if revision.index >= state.rev {
            return self.send(&mut state, revision.index, difference);
        }
        // An older state replaced the history, so readers must start over.
        let rev = revision.index;
        let history = state.history + 1;
        *state =
            State { group: state.group, history, rev, map: state.map.take(), ..State::default() };
        self.newest.send_replace(Newest { history, prev: rev, rev, delta: Utf8Bytes::default() });
    }

    /// Sends the changes up to `rev`, if there are any or a reader waits for a revision later than
    /// the last one.
    fn send(&self, state: &mut State, rev: u64, difference: Difference) {
        let prev = state.rev;
        if rev == prev || (difference.is_empty() && !state.waits_past(prev)) {
            return;
        }

        let Some(map) = &state.map else { return };
        let delta: Utf8Bytes = map.delta(prev, rev, &difference).into();
        state.rev = rev;
        state.sent = Some(Instant::now());
        state.snapshot = None;
        state.older.clear();
        state.ring_seats += difference.seats.len();
        state.ring.push_back(Delta { prev, rev, loaded: state.loaded, difference });
        while state.ring.len() > RING_DELTAS_MAX || state.ring_seats > RING_SEATS_MAX {
            let Some(oldest) = state.ring.pop_front() else { break };
            state.ring_seats -= oldest.difference.seats.len();
        }
        self.newest.send_replace(Newest { history: state.history, prev, rev, delta });
    }

    /// Number of ticks since the last reader left.
    pub fn idle_ticks(&self) -> u32 {
        self.idle.load(Ordering::Relaxed)
    }

    /// Subscribes from `since` on, or from a snapshot if that revision is missing, unknown or too
    /// old.
    pub async fn subscribe(self: &Arc<Self>, since: Option<u64>) -> Subscription {
        let deadline = Instant::now() + CATCH_UP;
        let mut newest = self.newest.subscribe();
        loop {
            {
                let mut state = self.state.lock();
                if since.is_none_or(|since| since <= state.rev) || Instant::now() >= deadline {
                    let seen = since.filter(|&since| since <= state.rev);
                    return Subscription {
                        feed: Arc::clone(self),
                        history: state.history,
                        seen,
                        newest,
                    };
                }
                let wanted = state.wanted.map_or(0, |(wanted, _)| wanted).max(since.unwrap_or(0));
                state.wanted = Some((wanted, deadline));
                newest.mark_unchanged();
            }
            let _ = timeout_at(deadline, newest.changed()).await;
        }
    }

    /// The message for a reader that has seen this revision: a delta, or a snapshot if the ring
    /// lacks changes since then. `None` if nothing is new, or if the reader must start over.
    fn after(&self, history: u64, seen: Option<u64>) -> Option<Frame> {
        let mut guard = self.state.lock();
        let state = &mut *guard;
        let rev = state.rev;
        let map = state.map.as_ref()?;
        if state.history != history || seen == Some(rev) {
            return None;
        }

        let Some(seen) = seen.filter(|&seen| state.has_changes_after(seen)) else {
            let text = state.snapshot.get_or_insert_with(|| map.snapshot(rev).into()).clone();
            return Some(Frame { rev, kind: "snapshot", text });
        };
        if let Some(text) = state.older.get(&seen) {
            return Some(Frame { rev, kind: "delta", text: text.clone() });
        }

        let mut difference = Difference::default();
        state
            .ring
            .iter()
            .filter(|delta| delta.rev > seen)
            .for_each(|delta| difference.extend(&delta.difference));
        let text: Utf8Bytes = map.delta(seen, rev, &difference).into();
        if state.older.len() < OLDER_MAX {
            state.older.insert(seen, text.clone());
        }
        Some(Frame { rev, kind: "delta", text })
    }
}

/// A reader of an event's map.
pub struct Subscription {
    feed: Arc<Feed>,
    history: u64,
    /// The last revision that the reader got; `None` before its snapshot.
    seen: Option<u64>,
    newest: watch::Receiver<Newest>,
}

impl Subscription {
    /// The next message. The future can be dropped at any point without losing a message.
    pub async fn next(&mut self) -> Frame {
        loop {
            let newest = self.newest.borrow_and_update().clone();
            if newest.history != self.history {
                self.history = newest.history;
                self.seen = None;
                return Frame {
                    rev: newest.rev,
                    kind: "resync",
                    text: Utf8Bytes::from_static(RESYNC),
                };
            }
            let frame = match self.seen {
                Some(seen) if seen == newest.prev && seen < newest.rev => {
                    Some(Frame { rev: newest.rev, kind: "delta", text: newest.delta })
                }
                seen => self.feed.after(self.history, seen),
            };
            if let Some(frame) = frame {
                self.seen = Some(frame.rev);
                return frame;
            }
            if self.newest.changed().await.is_err() {
                // Not reached: the feed holds the sender, and this subscription holds the feed.
                std::future::pending::<()>().await;
            }
        }
    }

    /// Starts over, from `since` on or from a snapshot.
    pub async fn restart(&mut self, since: Option<u64>) {
        *self = self.feed.subscribe(since).await;
    }

    /// A delta that changes nothing. It shows a script that its socket is alive, because browsers
    /// hide the pings of the protocol. `None` while the reader waits for a snapshot.
    pub fn heartbeat(&self) -> Option<Utf8Bytes> {
        let rev = self.seen?;
        Some(format!(r#"{{"type":"delta","prev":{rev},"rev":{rev},"set":[]}}"#).into())
    }
}
