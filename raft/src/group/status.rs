//! The status of a node and its groups, for operators and tests.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use boxoffice_cluster_config::ids::{GroupId, NodeId};
use openraft::ServerState;
use openraft::async_runtime::WatchReceiver;
use strum::IntoStaticStr;

use super::core::GroupCore;
use super::halts;
use crate::histogram::Durations;
use crate::log::EntryId;
use crate::log::LogStats;
use crate::types::entry_id;

pub use crate::peers::refusals::RefusalCounts;
use crate::peers::round_trips::RoundTrip;
use crate::peers::settings::Comparison;

/// A leader that has not responded to a ping for this long does not respond. Replacing a stalled
/// connection takes less.
const SILENT_AFTER: Duration = Duration::from_secs(10);
/// The longest time between two timely responses to pings.
const PONG_GAP_MAX: Duration = Duration::from_millis(1_800);

/// The role of a node in a group.
#[derive(Clone, Copy, Debug, PartialEq, Eq, IntoStaticStr)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Role {
    /// It leads, and a quorum follows it.
    Leader,
    /// It follows and votes.
    Follower,
    /// It campaigns, or leads without a quorum that follows it.
    Candidate,
    /// It follows without a vote, or is not a member yet.
    Learner,
    /// The group does not run here: it is being reopened, or has halted.
    Stopped,
}

/// One group on one node. Indexes are 0 before the first entry.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GroupStatus {
    pub group: GroupId,
    pub role: Role,
    /// The leader, if a quorum is known to follow it. Without one, nothing can be written.
    pub leader: Option<NodeId>,
    /// Whether there is no such leader, but one is likely soon: it has been missing for no longer
    /// than an ordinary election takes, or a majority of the voters responds to this node.
    pub expects_leader: bool,
    /// Whether this node can forward commands to the leader. Entries of the leader may arrive even
    /// if it does not respond.
    pub leader_responds: bool,
    /// The current term of this node.
    pub term: u64,
    /// The entry that has set the members below.
    pub membership: EntryId,
    /// The voters, according to this node's log.
    pub voters: Vec<NodeId>,
    /// Those of them that an unfinished change adds or removes.
    pub pending_voters: Vec<NodeId>,
    /// Members without a vote.
    pub learners: Vec<NodeId>,
    /// Whether the voters are being changed. Two sets of voters then have to agree.
    pub is_joint: bool,
    /// Last entry in the log of this node.
    pub last_index: u64,
    /// Last entry known to be committed.
    pub committed_index: u64,
    /// Last entry applied to the machine.
    pub applied_index: u64,
    /// Staleness of this node's state: it includes every entry that was committed this long ago.
    /// `None` if that is not known since the start.
    pub age: Option<Duration>,
    /// Last entry of the newest snapshot.
    pub snapshot_index: u64,
    /// Last purged entry.
    pub purged_index: u64,
    /// Entries that are in the log only because the backup does not have them yet.
    pub kept_for_backup: u64,
    /// On the leader: the number of entries that each follower lacks.
    pub follower_lag: BTreeMap<NodeId, u64>,
    /// Commands that wait for a batch.
    pub waiting: usize,
    /// How many times the core died and was reopened.
    pub reopened: u64,
    /// How many leader changes this node has seen.
    pub leader_changes: u64,
    /// Durations of the batches that this node committed as leader.
    pub batches: Durations,
    /// Commands in those batches.
    pub batched: u64,
    /// Durations of applying a batch.
    pub applies: Durations,
    /// How far the group's wall time is ahead of cluster time, in microseconds. 0 unless clocks
    /// were fast. An operator can reset it.
    pub ahead_us: u64,
    /// Whether enough voters have room on their disks to commit an entry, as far as this node
    /// knows.
    pub has_room: bool,
    /// How many comparisons found a difference to a peer's replica.
    pub digest_mismatches: u64,
    /// Why the group has halted on this node, if it has.
    pub halted: Option<String>,
    /// Whether the group has halted for all nodes, so that no other node can serve it either.
    pub has_halted_for_all: bool,
}

/// The status of a node and its groups.
#[derive(Clone, Debug)]
pub struct NodeStatus {
    pub node: NodeId,
    /// In ascending order of their numbers.
    pub groups: Vec<GroupStatus>,
    /// The shared log.
    pub log: LogStats,
    /// Whether its disk has room.
    pub writable: bool,
    /// Why this node may no longer take part, if that is so: it was removed, its build is too old,
    /// or its data directory was lost or is an old copy.
    pub expelled: Option<String>,
    /// Peers that responded recently.
    pub reachable: Vec<NodeId>,
    /// Peers that responded recently, also if that was too late to count as reachable.
    pub round_trips: BTreeMap<NodeId, RoundTrip>,
    /// This node's settings, compared with those of its peers.
    pub settings: Vec<Comparison>,
    /// Refused connections and calls of peers.
    pub refused: RefusalCounts,
    /// How far this node's clock is ahead of the cluster's time, in microseconds; negative when it
    /// is behind.
    pub clock_offset_us: i64,
    /// Number of stamps that were refused because they were too far ahead of cluster time.
    pub stamps_refused: u64,
}

/// The current status of a group.
pub fn of_group(core: &GroupCore) -> GroupStatus {
    let state = core.group_log.state();
    let leader = core.leader_with_quorum();
    let mut status = GroupStatus {
        group: core.id,
        role: Role::Stopped,
        leader,
        expects_leader: false,
        leader_responds: leader.is_some_and(|leader| core.peers.is_alive(leader.0, SILENT_AFTER)),
        term: core.leadership().term,
        membership: EntryId::default(),
        voters: Vec::new(),
        pending_voters: Vec::new(),
        learners: Vec::new(),
        is_joint: false,
        last_index: state.last.map_or(0, |last| last.index),
        committed_index: 0,
        applied_index: core.progress.applied(),
        age: core.data_age(),
        snapshot_index: core.snapshots.newest().map_or(0, |snapshot| snapshot.last.index),
        purged_index: state.purged.map_or(0, |purged| purged.index),
        kept_for_backup: core.purge_bound().saturating_sub(core.purge_max()),
        follower_lag: BTreeMap::new(),
        waiting: core.queue.len(),
        reopened: core.reopenings(),
        leader_changes: core.leader_changes(),
        batches: core.batches.read(),
        batched: core.batched.load(Relaxed),
        applies: core.progress.applies.read(),
        ahead_us: core.progress.clock.ahead_us(core.time.now_us()),
        has_room: core.has_room(),
        digest_mismatches: core.mismatches(),
        halted: core.progress.halted().map(str::to_owned),
        has_halted_for_all: halts::is_shared(core),
    };
    let Some(raft) = core.raft() else { return status };
    status.expects_leader = leader.is_none()
        && status.age.is_some()
        && (!core.has_lost_quorum() || reaches_majority(core));
    let receiver = raft.metrics();
    let metrics = receiver.borrow_watched();
    status.role = match metrics.state {
        ServerState::Leader if status.leader == Some(core.node) => Role::Leader,
        ServerState::Leader => Role::Candidate,
        ServerState::Follower => Role::Follower,
        ServerState::Candidate => Role::Candidate,
        ServerState::Learner => Role::Learner,
        ServerState::Shutdown => Role::Stopped,
    };
    let membership = metrics.membership_config.membership();
    status.voters =
        membership.voter_ids().collect::<BTreeSet<_>>().into_iter().map(NodeId).collect();
    let committed = metrics.committed_membership_config.membership().get_joint_config();
    let is_pending = |node: &NodeId| committed.iter().any(|voters| !voters.contains(&node.0));
    status.pending_voters = status.voters.iter().copied().filter(is_pending).collect();
    status.learners = membership.non_write_voter_ids().map(NodeId).collect();
    status.membership =
        metrics.membership_config.log_id().as_ref().map(entry_id).unwrap_or_default();
    status.is_joint = membership.get_joint_config().len() > 1;
    status.committed_index = metrics.local_committed.map_or(0, |id| id.index);
    for (node, matched) in
        metrics.replication.iter().flatten().filter(|(node, _)| **node != core.node.0)
    {
        let matched = matched.as_ref().map_or(0, |id| id.index);
        status.follower_lag.insert(NodeId(*node), status.last_index.saturating_sub(matched));
    }
    status
}

fn reaches_majority(core: &GroupCore) -> bool {
    let voters = core.voters();
    let responding = voters.iter().filter(|voter| core.peers.is_alive(**voter, PONG_GAP_MAX));
    responding.count() > voters.len() / 2
}
