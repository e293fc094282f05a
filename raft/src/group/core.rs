//! Shared state of one group on this node.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};
use std::time::Duration;

use boxoffice_cluster_config::ids::{GroupId, NodeId};
use openraft::ServerState;
use openraft::async_runtime::WatchReceiver;
use parking_lot::{Mutex, RwLock};
use tokio::runtime::Handle;
use tokio::sync::watch;
use tokio::time::{Instant, sleep};

use super::adapter::GroupContext;
use super::adapter::Raft;
use super::freshness::{Freshness, Report};
use super::lease_gaps::LeaseGaps;
use super::progress::Progress;
use super::queue::Queue;
use super::readers::ReadRounds;
use crate::env::Lane;
use crate::histogram::Meter;
use crate::log::{GroupLog, Log};
use crate::options::Tuning;
use crate::peers::synced::SyncedGroup;
use crate::peers::{CallError, PeerClient, refusal};
use crate::proto::{self, refused::Reason, reply, request};
use crate::snapshot::store::{IncomingSnapshot, Store};
use crate::time::ClusterTime;
use crate::types::{entry_id, vote};

/// How long a leader that an operator chose is exempt from balancing.
const MANUAL_LEADER_TTL: Duration = Duration::from_secs(600);
/// Without a leader that a quorum follows, the group counts as lost on this node after this time.
/// An ordinary election takes less.
const LOST_AFTER: Duration = Duration::from_secs(2);

/// How long a peer's report about its disk is valid.
const DISK_REPORT_TTL: Duration = Duration::from_secs(3);

/// The leader of a group, as far as this node knows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Leadership {
    /// The current term of this node.
    pub term: u64,
    /// The leader of that term, if known.
    pub leader: Option<NodeId>,
    /// Whether this node is the leader.
    pub is_leader: bool,
}

/// One group on this node. It outlives its openraft core, which may be reopened.
#[boxoffice_macros::send_sync]
pub struct GroupCore {
    pub id: GroupId,
    pub node: NodeId,
    pub tuning: Tuning,
    /// The voters that found the group. Empty on a node that joined later.
    pub founders: Vec<u64>,
    pub log: Log,
    pub group_log: GroupLog,
    pub progress: Arc<Progress>,
    pub snapshots: Arc<Store>,
    pub synced: Arc<SyncedGroup>,
    pub context: GroupContext,
    pub peers: Arc<PeerClient>,
    pub time: Arc<ClusterTime>,
    pub queue: Arc<Queue>,
    pub reads: ReadRounds,
    /// The runtime for the tasks of this group.
    pub runtime: Handle,
    /// The snapshot that is being received. It is kept between attempts, so that a retry resumes
    /// it.
    pub arriving: tokio::sync::Mutex<Option<IncomingSnapshot>>,
    /// The last entry that each follower has applied, from its responses to this leader.
    pub followers_applied: Mutex<BTreeMap<u64, u64>>,
    /// As of the last round of pings, see `halts`.
    pub has_halted_for_all: AtomicBool,
    /// Whether the group has halted here, and the machine has the state of the last good entry.
    pub is_rolled_back: AtomicBool,
    /// Milliseconds since the last message of a leader that has a quorum, counted only while this
    /// node runs. So a pause of this node is not mistaken for silence.
    pub silence_ms: AtomicU64,
    /// Those of the present leader.
    pub lease_gaps: Mutex<LeaseGaps>,
    /// See [`Self::set_silenced`].
    is_silenced: AtomicBool,
    raft: RwLock<Option<Raft>>,
    leadership: watch::Sender<Leadership>,
    /// The last term in which this node was elected.
    led_term: AtomicU64,
    led_since: Mutex<Instant>,
    freshness: Freshness,
    /// When the current core was opened.
    opened: Mutex<Instant>,
    cut_off: Mutex<BTreeMap<u64, Instant>>,
    /// Whether the leadership transfer in progress was requested by an operator.
    by_hand: AtomicBool,
    /// This group is exempt from balancing until then.
    stays_until: Mutex<Option<Instant>>,
    /// The last entry that the backup has. `u64::MAX`: no backup needs the log.
    backed_up: AtomicU64,
    reopened: AtomicU64,
    leader_changes: AtomicU64,
    mismatches: AtomicU64,
    /// Batches that this node committed as leader, and the time until they were applied here.
    pub batches: Meter,
    /// Commands in these batches.
    pub batched: AtomicU64,
}

/// Arguments of [`GroupCore::new`].
pub struct Parts {
    pub id: GroupId,
    pub node: NodeId,
    pub tuning: Tuning,
    pub founders: Vec<u64>,
    pub context: GroupContext,
    pub peers: Arc<PeerClient>,
    pub runtime: Handle,
}

impl GroupCore {
    /// The running core, or the refusal for a peer while the group does not run here.
    pub fn running(&self) -> Result<Raft, proto::Refused> {
        self.raft()
            .filter(|_| !self.is_silenced())
            .ok_or_else(|| refusal(Reason::NotReady, "the group is not running on this node"))
    }

    pub fn new(parts: Parts) -> Self {
        let Parts { id, node, tuning, founders, context, peers, runtime } = parts;
        let queue = Arc::new(Queue::new(
            tuning.waiting_max,
            boxoffice_cluster_config::limits::COMMAND_BYTES_MAX,
            tuning.in_flight_batches,
        ));
        Self {
            id,
            node,
            founders,
            log: context.log.clone(),
            group_log: context.log.group(id.0),
            progress: context.progress.clone(),
            snapshots: context.snapshots.clone(),
            synced: peers.synced().0.get(&id.0).cloned().unwrap_or_default(),
            time: context.time.clone(),
            context,
            peers,
            queue,
            reads: ReadRounds::default(),
            runtime,
            arriving: tokio::sync::Mutex::new(None),
            followers_applied: Mutex::default(),
            has_halted_for_all: AtomicBool::new(false),
            is_rolled_back: AtomicBool::new(false),
            silence_ms: AtomicU64::new(0),
            lease_gaps: Mutex::default(),
            is_silenced: AtomicBool::new(false),
            raft: RwLock::new(None),
            leadership: watch::Sender::new(Leadership::default()),
            led_term: AtomicU64::new(0),
            led_since: Mutex::new(Instant::now()),
            freshness: Freshness::default(),
            opened: Mutex::new(Instant::now()),
            cut_off: Mutex::new(BTreeMap::new()),
            by_hand: AtomicBool::new(false),
            stays_until: Mutex::new(None),
            reopened: AtomicU64::new(0),
            leader_changes: AtomicU64::new(0),
            mismatches: AtomicU64::new(0),
            backed_up: AtomicU64::new(if tuning.is_backed_up { 0 } else { u64::MAX }),
            batches: Meter::default(),
            batched: AtomicU64::new(0),
            tuning,
        }
    }

    /// The incarnation of the cluster that the data belongs to.
    pub fn incarnation(&self) -> u64 {
        self.context.incarnation.number()
    }

    /// Keeps the entries after this one for the backup. `u64::MAX`: the backup needs none.
    pub fn keep_after(&self, index: u64) {
        self.backed_up.store(index, Relaxed);
    }

    /// The last entry that may be purged as far as the backup is concerned. When free space runs
    /// short, the backup sets no limit.
    pub fn purge_max(&self) -> u64 {
        if self.log.free_bytes() < self.tuning.backup_free_bytes_min {
            u64::MAX
        } else {
            self.backed_up.load(Relaxed)
        }
    }

    /// The last entry that may be purged, regardless of the backup.
    pub fn purge_bound(&self) -> u64 {
        let last = self.group_log.state().last.map_or(0, |last| last.index);
        self.snapshots.purge_bound().unwrap_or(0).min(last.saturating_sub(self.tuning.keep_entries))
    }

    /// A follower that received a snapshot needs the log after this entry. `u64::MAX`: none does,
    /// or the disk has no room to keep it.
    pub fn needed_after(&self) -> u64 {
        self.snapshots.needed_after().filter(|_| !self.log.is_full()).unwrap_or(u64::MAX)
    }

    /// The running core, if there is one.
    pub fn raft(&self) -> Option<Raft> {
        self.raft.read().clone()
    }

    /// Sets or removes the running core.
    pub fn set_raft(&self, raft: Option<Raft>) {
        *self.opened.lock() = Instant::now();
        *self.raft.write() = raft;
    }

    /// Counts a reopening after the core died, and returns the total.
    pub fn count_reopening(&self) -> u64 {
        self.reopened.fetch_add(1, Relaxed) + 1
    }

    /// How many times the core died and was reopened.
    pub fn reopenings(&self) -> u64 {
        self.reopened.load(Relaxed)
    }

    /// How many leader changes this node has seen.
    pub fn leader_changes(&self) -> u64 {
        self.leader_changes.load(Relaxed)
    }

    /// Counts a comparison in which this replica differed from a peer's.
    pub fn count_mismatch(&self) {
        self.mismatches.fetch_add(1, Relaxed);
    }

    /// How many comparisons found a difference to a peer's replica.
    pub fn mismatches(&self) -> u64 {
        self.mismatches.load(Relaxed)
    }

    /// Whether the group has halted on this node, or for all nodes.
    pub fn is_halted(&self) -> bool {
        self.progress.halted().is_some() || self.has_halted_for_all.load(Relaxed)
    }

    /// Halts the group on this node.
    pub fn halt(&self, reason: String) {
        tracing::error!(group = %self.id, reason, "the group has halted on this node");
        self.progress.halt(reason);
        if let Some(raft) = self.raft() {
            self.runtime.spawn(async move { raft.shutdown().await });
        }
    }

    pub fn leadership(&self) -> Leadership {
        *self.leadership.borrow()
    }

    /// Subscribes to changes of leadership.
    pub fn watch_leadership(&self) -> watch::Receiver<Leadership> {
        self.leadership.subscribe()
    }

    /// Time since the last change of leadership.
    pub fn leadership_age(&self) -> Duration {
        self.led_since.lock().elapsed()
    }

    /// Updates the leadership from the metrics of the core.
    pub fn note_role(&self, raft: &Raft) {
        let receiver = raft.server_metrics();
        let metrics = receiver.borrow_watched();
        let is_leader = metrics.state == ServerState::Leader;
        let leader = metrics.current_leader.map(NodeId);
        let term = metrics.vote.leader_id.term;
        drop(metrics);
        self.set_leadership(Leadership { term, leader, is_leader });
    }

    /// Records a report of the leader.
    pub fn note_report(&self, report: Report) {
        self.freshness.record_report(report, self.progress.applied());
    }

    /// Records this node's own report, if it leads.
    pub fn note_own_report(&self) {
        if let Some(report) = self
            .leadership()
            .is_leader
            .then(|| self.raft())
            .flatten()
            .and_then(|raft| own_report(&raft))
        {
            self.note_report(report);
        }
    }

    /// Time since a quorum was last known to follow the leader. `None` if there was no such moment
    /// since the start.
    pub fn contact_age(&self) -> Option<Duration> {
        self.note_own_report();
        self.freshness.confirmed().map(|at| at.elapsed())
    }

    /// Staleness of this node's state: it includes every entry that was committed this long ago.
    /// `None` if that is not known since the start.
    pub fn data_age(&self) -> Option<Duration> {
        self.note_own_report();
        self.freshness.current_at(self.progress.applied()).map(|at| at.elapsed())
    }

    /// Whether this node's state is older than an election can explain.
    pub fn is_behind(&self) -> bool {
        !self.is_halted() && self.data_age().is_none_or(|age| age > LOST_AFTER)
    }

    /// Whether no quorum has followed a leader for longer than an ordinary election takes.
    pub fn has_lost_quorum(&self) -> bool {
        self.contact_age().unwrap_or_else(|| self.opened.lock().elapsed()) > LOST_AFTER
    }

    /// The leader, if a quorum is known to follow it. [`Self::leadership`] does not check that.
    pub fn leader_with_quorum(&self) -> Option<NodeId> {
        let followed = self.contact_age().is_some_and(|age| age <= LOST_AFTER);
        self.leadership().leader.filter(|_| followed && self.progress.halted().is_none())
    }

    /// Whether enough voters have room on their disks to commit an entry, as far as this node
    /// knows.
    pub fn has_room(&self) -> bool {
        let is_writable = self.log.writable();
        if is_writable && !self.peers.has_full_peer() {
            return true;
        }
        let has_room = |voter: &u64| match *voter == self.node.0 {
            true => is_writable,
            false => {
                self.peers.health(*voter, DISK_REPORT_TTL).is_some_and(|health| health.writable)
            }
        };
        let voters = self.voters();
        voters.iter().filter(|voter| has_room(voter)).count() > voters.len() / 2
    }

    /// Records that no leader is known.
    pub fn forget_leader(&self) {
        let term = self.leadership().term;
        self.set_leadership(Leadership { term, leader: None, is_leader: false });
    }

    /// While silenced, the group neither sends nor answers calls of Raft, and knows no leader.
    pub fn set_silenced(&self, is_silenced: bool) {
        if self.is_silenced.swap(is_silenced, Relaxed) != is_silenced && is_silenced {
            self.forget_leader();
        }
    }

    pub fn is_silenced(&self) -> bool {
        self.is_silenced.load(Relaxed)
    }

    /// Completes when a call to this leader that begins now is no longer worth waiting for, because
    /// another leader is known. That takes at least an election timeout: a leader that has handed
    /// over still responds, and only its response says that a write was not executed.
    pub async fn leader_replaced(&self, leader: NodeId) {
        sleep(Duration::from_millis(self.tuning.election_min_ms)).await;
        let is_replaced = |now: &Leadership| now.leader.is_some_and(|known| known != leader);
        // The sender is a field of `self`, so this cannot fail.
        let _ = self.watch_leadership().wait_for(is_replaced).await;
    }

    /// Calls the leader. The call is `Lost` once that [is replaced](Self::leader_replaced).
    pub async fn call_leader(
        &self,
        leader: u64,
        body: request::Body,
        time_limit: Duration,
    ) -> Result<reply::Body, CallError> {
        tokio::select! {
            biased;
            response = self.peers.call(leader, self.id.0, Lane::Data, body, time_limit) => response,
            () = self.leader_replaced(NodeId(leader)) => {
                Err(CallError::Lost("another node leads the group now".to_owned()))
            }
        }
    }

    fn set_leadership(&self, mut new: Leadership) {
        let changed = self.leadership.send_if_modified(|old| {
            if self.is_silenced() {
                new = Leadership { term: new.term, ..Leadership::default() };
            }
            let changed = *old != new;
            if new.leader.is_some() && (old.leader, old.term) != (new.leader, new.term) {
                self.leader_changes.fetch_add(1, Relaxed);
                self.silence_ms.store(0, Relaxed);
                *self.lease_gaps.lock() = LeaseGaps::default();
            }
            if new.is_leader && self.led_term.swap(new.term, Relaxed) != new.term {
                tracing::info!(group = %self.id, term = new.term, "elected as leader");
                // A quorum has just voted for this node.
                self.note_report(Report { confirmed: Instant::now(), committed: None });
            }
            *old = new;
            changed
        });
        if changed {
            *self.led_since.lock() = Instant::now();
            self.queue.change_route();
        }
    }

    /// Pauses replication to a follower until then, so that the log can be purged and the follower
    /// gets a snapshot instead.
    pub fn pause_replication(&self, follower: u64, until: Instant) {
        self.cut_off.lock().insert(follower, until);
    }

    /// Whether replication to a follower is paused.
    pub fn is_replication_paused(&self, follower: u64) -> bool {
        let mut cut_off = self.cut_off.lock();
        if cut_off.is_empty() {
            return false;
        }
        match cut_off.get(&follower) {
            Some(until) if *until > Instant::now() => true,
            Some(_) => {
                cut_off.remove(&follower);
                false
            }
            None => false,
        }
    }

    /// Sets whether the leadership transfer in progress was requested by an operator.
    pub fn set_manual_transfer(&self, asked: bool) {
        self.by_hand.store(asked, Relaxed);
    }

    /// See [`Self::set_manual_transfer`].
    pub fn is_manual_transfer(&self) -> bool {
        self.by_hand.load(Relaxed)
    }

    /// Exempts this group from balancing for a while, because an operator chose this node as its
    /// leader.
    pub fn pause_balancing(&self) {
        *self.stays_until.lock() = Some(Instant::now() + MANUAL_LEADER_TTL);
    }

    /// Whether this group is exempt from balancing.
    pub fn is_balancing_paused(&self) -> bool {
        self.stays_until.lock().is_some_and(|until| until > Instant::now())
    }

    /// The voters in the last membership of this node's log, or the founders before there is one.
    pub fn voters(&self) -> Vec<u64> {
        let in_log = |raft: Raft| -> BTreeSet<u64> {
            let metrics = raft.server_metrics();
            metrics.borrow_watched().membership_config.voter_ids().collect()
        };
        let voters = self.raft().map(in_log).unwrap_or_default();
        if voters.is_empty() { self.founders.clone() } else { voters.into_iter().collect() }
    }

    /// The voter that leads this group when all nodes are healthy, so that leaders are spread
    /// evenly. `None` without voters.
    pub fn preferred_leader(&self) -> Option<u64> {
        let voters = self.voters();
        // The groups of shard `i/n` are `n` apart.
        let book = self.peers.book().current();
        let apart =
            voters.iter().map(|voter| book.shard_of(NodeId(*voter)).count()).max().unwrap_or(1);
        voters.get((self.id.0 / apart) as usize % voters.len().max(1)).copied()
    }
}

/// The report of a leader's core. `None` until a quorum has responded to it.
fn own_report(raft: &Raft) -> Option<Report> {
    let receiver = raft.metrics();
    let metrics = receiver.borrow_watched();
    let voters = metrics.membership_config.membership().get_joint_config();
    let confirmed = if !voters.is_empty() && voters.iter().all(|set| set.len() == 1) {
        // The only voter is a quorum by itself.
        Instant::now()
    } else {
        let acked = metrics.last_quorum_acked.as_ref()?;
        Instant::now().checked_sub(openraft::Instant::elapsed(&**acked))?
    };
    let vote = vote(&metrics.vote);
    let committed = metrics.local_committed.as_ref().map(entry_id);
    let committed =
        committed.filter(|committed| (committed.term, committed.node) == (vote.term, vote.node));
    Some(Report { confirmed, committed: committed.map(|committed| committed.index) })
}
