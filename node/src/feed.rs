//! Notifies this node's live maps, workers and search indexer of applied changes. It never blocks
//! apply and keeps no history: a listener that wakes up reads the ledger. The history is in the
//! [journal](crate::changes::journal).

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::Instant;

use boxoffice_api::live::Hub;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::command::EventViews;
use boxoffice_ledger::ids::{EventId, PerformerId, VenueId};
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::model::change::Change;
use boxoffice_ledger::states::{AttemptState, SaleState};
use parking_lot::{Mutex, RwLock};
use tokio::sync::Notify;

use crate::booking::counters::Counts;
use crate::catalog::event_lists::Unranked;
use crate::changes::journal::Journal;
use crate::payments::Origin;
use crate::payments::card_testing::CardTesting;
use crate::queue::join_list::JoinLists;

pub struct Feed {
    hub: Arc<Hub>,
    journal: Journal,
    lists: Arc<JoinLists>,
    wakers: BTreeMap<GroupId, Wakers>,
    touched: Mutex<Touched>,
    unindexed: Mutex<Unindexed>,
    /// Totals since the start of the process, for the metrics.
    pub counts: Counts,
    pub card_testing: Mutex<CardTesting>,
    /// The number of payments that any node has captured since this was last taken.
    pub new_captures: AtomicU64,
    unranked: Mutex<Unranked>,
}

/// Wakes the workers of one group.
#[derive(Default)]
pub struct Wakers {
    /// The outbox has a new entry.
    pub outbox: Notify,
    /// Tickets were issued or voided, perhaps those of a bundle.
    pub bundles: Notify,
    /// A payment attempt or a refund changed.
    pub attempts: Notify,
    /// The catalog changed.
    pub catalog: Notify,
    /// Like `catalog`, for this node's indexer, which runs beside the leader's workers.
    pub indexer: Notify,
    /// When this node, as the leader, first saw that the outbox was not empty.
    outbox_since: Mutex<Option<Instant>>,
}

impl Wakers {
    /// Records whether this node leads the group and its outbox has entries.
    pub fn note_outbox(&self, waits: bool) {
        let mut since = self.outbox_since.lock();
        *since = if waits { since.or_else(|| Some(Instant::now())) } else { None };
    }

    /// For how many seconds the outbox has not been empty; `None` if it is.
    pub fn outbox_age_s(&self) -> Option<f64> {
        self.outbox_since.lock().map(|since| since.elapsed().as_secs_f64())
    }
}

/// Events that changed since they were last taken. Bounded by the number of events.
#[derive(Default)]
struct Touched {
    sales: BTreeMap<GroupId, BTreeSet<EventId>>,
}

/// Changes that this node's search index does not have yet. Bounded by the size of the catalog.
#[derive(Debug, Default)]
pub struct Unindexed {
    /// Events that changed, or whose sale did.
    pub events: BTreeSet<EventId>,
    pub venues: BTreeSet<VenueId>,
    pub performers: BTreeSet<PerformerId>,
    /// The catalog was replaced: everything may have changed.
    pub everything: bool,
}

impl Feed {
    pub fn new(
        hub: Arc<Hub>,
        journal: Journal,
        lists: Arc<JoinLists>,
        groups: impl Iterator<Item = GroupId>,
    ) -> Self {
        let wakers = groups.map(|group| (group, Wakers::default())).collect();
        Self {
            hub,
            journal,
            lists,
            wakers,
            touched: Mutex::default(),
            counts: Counts::default(),
            card_testing: Mutex::default(),
            new_captures: AtomicU64::new(0),
            unranked: Mutex::default(),
            unindexed: Mutex::default(),
        }
    }

    /// The history of changes.
    pub fn journal(&self) -> &Journal {
        &self.journal
    }

    /// The join lists of queues.
    pub fn lists(&self) -> &Arc<JoinLists> {
        &self.lists
    }

    /// The wakers of a group; `None` for a group that this cluster does not have.
    pub fn wakers(&self, group: GroupId) -> Option<&Wakers> {
        self.wakers.get(&group)
    }

    /// Events of a group whose sale changed since the last call.
    pub fn take_sales(&self, group: GroupId) -> BTreeSet<EventId> {
        self.touched.lock().sales.remove(&group).unwrap_or_default()
    }

    /// Catalog changes since the last call, for the sorted event lists.
    pub fn take_unranked(&self) -> Unranked {
        std::mem::take(&mut *self.unranked.lock())
    }

    /// The visitors of each event on this node since the last call.
    pub fn take_views(&self) -> Vec<EventViews> {
        self.hub.take_views()
    }

    fn note_for_lists(&self, changes: &[Change]) {
        for change in changes {
            match change {
                Change::CatalogEvent { event, .. } => {
                    self.unranked.lock().events.insert(*event);
                }
                Change::CatalogVenue { venue } => drop(self.unranked.lock().venues.insert(*venue)),
                _ => {}
            }
        }
    }

    /// Changes for the search index since the last call.
    pub fn take_unindexed(&self) -> Unindexed {
        std::mem::take(&mut *self.unindexed.lock())
    }

    /// Puts an event back that could not be indexed.
    pub fn index_again(&self, event: EventId) {
        self.unindexed.lock().events.insert(event);
    }

    fn note_for_index(&self, changes: &[Change]) {
        let mut unindexed = None;
        let mut last_sale = None;
        for change in changes {
            match change {
                Change::CatalogEvent { event, .. } => {
                    unindexed.get_or_insert_with(|| self.unindexed.lock()).events.insert(*event);
                }
                Change::CatalogVenue { venue } => {
                    unindexed.get_or_insert_with(|| self.unindexed.lock()).venues.insert(*venue);
                }
                Change::CatalogPerformer { performer } => {
                    unindexed
                        .get_or_insert_with(|| self.unindexed.lock())
                        .performers
                        .insert(*performer);
                }
                // The catalog does not store whether an event is on sale.
                Change::Sale { event, .. } if last_sale.replace(*event) != Some(*event) => {
                    unindexed.get_or_insert_with(|| self.unindexed.lock()).events.insert(*event);
                }
                _ => {}
            }
        }
    }

    /// Call this when a snapshot has replaced a group's ledger: all listeners read it again.
    pub fn reset(&self, group: GroupId) {
        self.hub.reset(group.0);
        self.lists.reset(group);
        self.card_testing.lock().forget_live();
        self.unranked.lock().everything = true;
        self.unindexed.lock().everything = true;
        if let Some(wakers) = self.wakers.get(&group) {
            for waker in [&wakers.outbox, &wakers.attempts, &wakers.catalog, &wakers.indexer] {
                waker.notify_one();
            }
        }
    }

    /// Call this when a group has reached a new feature level: the pages of its events can show
    /// more.
    pub fn outdate_pages(&self) {
        self.hub.outdate_pages();
    }

    /// Apply calls this after each entry that changed anything.
    pub fn publish(
        &self,
        group: GroupId,
        index: u64,
        changes: &[Change],
        ledger: &RwLock<impl Machine>,
    ) {
        self.note_for_lists(changes);
        self.hub.publish(group.0, index, changes, &|event| ledger.read().tier_outlooks(event));
        self.note_for_index(changes);
        let Some(wakers) = self.wakers.get(&group) else { return };
        let mut outbox = false;
        let mut attempts = false;
        let mut catalog = false;
        let mut last_sale = None;
        for change in changes {
            self.counts.note(change);
            match change {
                Change::Outbox { .. } => outbox = true,
                Change::Joined { event, first, people } => {
                    self.lists.add(group, *event, *first, people)
                }
                Change::Attempt { event, order, attempt, state } => {
                    attempts = true;
                    let origin = Origin { event: *event, order: *order, attempt: *attempt };
                    self.card_testing.lock().note(origin, *state);
                    if *state == AttemptState::Captured {
                        self.new_captures.fetch_add(1, Relaxed);
                    }
                }
                Change::Refund { .. } => attempts = true,
                Change::CatalogEvent { .. }
                | Change::CatalogVenue { .. }
                | Change::CatalogPerformer { .. } => catalog = true,
                Change::Sale { state: SaleState::Cancelled, event, .. } => {
                    // Its payments must be cancelled and its orders refunded.
                    attempts = true;
                    self.touched.lock().sales.entry(group).or_default().insert(*event);
                }
                Change::Seats { event, .. }
                | Change::Area { event, .. }
                | Change::Sale { event, .. }
                | Change::Price { event, .. }
                | Change::Queue { event }
                | Change::Presale { event }
                | Change::Archive { event, .. }
                    if last_sale.replace(*event) != Some(*event) =>
                {
                    self.touched.lock().sales.entry(group).or_default().insert(*event);
                }
                _ => {}
            }
        }
        if outbox {
            wakers.outbox.notify_one();
            wakers.bundles.notify_one();
        }
        if attempts {
            wakers.attempts.notify_one();
        }
        if catalog {
            wakers.catalog.notify_one();
            wakers.indexer.notify_one();
        }
    }
}
