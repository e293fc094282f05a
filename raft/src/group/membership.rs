//! Changes the members of a group to a target, one step at a time, on the group's leader. Each step
//! starts from the current members, so the change continues after a crash or an election. Learners
//! are added first. Once they have caught up, they become voters by joint consensus. Surplus
//! members are removed last. The voters change only if a majority of the new ones is reachable and
//! has caught up.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;
use std::sync::Arc;
use std::time::Duration;

use boxoffice_cluster_config::ids::NodeId;
use openraft::async_runtime::WatchReceiver;
use openraft::impls::EmptyNode;
use openraft::{ChangeMembers, Precondition};
use tokio::time::timeout;

use super::Group;
use super::adapter::Raft;
use super::core::GroupCore;
use crate::log::EntryId;
use crate::peers::{CallError, refusal};
use crate::proto::{self, refused::Reason, reply, request};
use crate::types::{Config, LogId, entry_id};

/// A node that responded within this time is reachable.
const ALIVE: Duration = Duration::from_secs(3);
/// A follower that lacks at most this many entries has caught up: the rest arrives soon.
const BEHIND_MAX: u64 = 1_000;
/// Timeout for the commit of one change. It may still be committed later, which the next step
/// checks.
const CHANGE_MAX: Duration = Duration::from_secs(5);
/// How long a leader may take to confirm that it leads.
const CONFIRM_MAX: Duration = Duration::from_secs(2);
/// Timeout of a step on a leader elsewhere.
const STEP_MAX: Duration = Duration::from_secs(8);

/// The target members of a group.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TargetMembers {
    /// The membership that a step starts from:
    /// [`GroupStatus::membership`](super::status::GroupStatus::membership). Read it *before* the
    /// data that the target follows from. The leader refuses a step from another one, so an
    /// outdated target cannot undo a newer one.
    pub from: EntryId,
    /// The voters. Must not be empty.
    pub voters: BTreeSet<NodeId>,
    /// All nodes with a replica: the voters and the learners.
    pub members: BTreeSet<NodeId>,
}

/// The result of one step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum MembershipStep {
    /// The group has the target members, and a quorum has confirmed that.
    Done {
        /// Members that do not respond, or lack entries.
        behind: BTreeSet<NodeId>,
    },
    /// A change was made, and there may be more to do.
    Stepped(String),
    /// Nothing can be done at the moment, for this reason.
    Waiting(String),
}

/// Why a step failed.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum MembershipError {
    #[error("the group has no leader that responds")]
    NoLeader,
    /// The change failed on the leader. It may still take effect.
    #[error("{0}")]
    Failed(String),
}

impl Group {
    /// Asks the group's leader for one step towards `shape`.
    ///
    /// # Errors
    /// See [`MembershipError`]. It is always safe to retry.
    pub async fn change_members(
        &self,
        shape: &TargetMembers,
    ) -> Result<MembershipStep, MembershipError> {
        let core = &self.core;
        let leader = core.leadership();
        if leader.is_leader {
            return step(core, shape).await.map_err(MembershipError::Failed);
        }

        let ids = |nodes: &BTreeSet<NodeId>| nodes.iter().map(|node| node.0).collect();
        let body = request::Body::ChangeMembers(proto::ChangeMembers {
            voters: ids(&shape.voters),
            members: ids(&shape.members),
            from: Some(shape.from.into()),
        });
        match ask(core, leader.leader, body).await? {
            reply::Body::MembersChanged(members_changed) => Ok(match members_changed.result() {
                proto::members_changed::Result::Done => MembershipStep::Done {
                    behind: members_changed.behind.into_iter().map(NodeId).collect(),
                },
                proto::members_changed::Result::Stepped => {
                    MembershipStep::Stepped(members_changed.detail)
                }
                proto::members_changed::Result::Waiting => {
                    MembershipStep::Waiting(members_changed.detail)
                }
            }),
            _ => Err(MembershipError::NoLeader),
        }
    }

    /// Transfers leadership to the node `to`, wherever the current leader is. With `stays`, the
    /// group is then exempt from balancing for a while.
    pub async fn hand_over(&self, to: NodeId, stays: bool) -> Result<(), MembershipError> {
        let core = &self.core;
        let leader = core.leadership();
        if leader.is_leader {
            return self.hand_over_here(to, stays).await.map_err(MembershipError::Failed);
        }
        if leader.leader == Some(to) {
            return Ok(());
        }
        ask(core, leader.leader, request::Body::HandOver(proto::HandOver { to: to.0, stays }))
            .await
            .map(drop)
    }

    async fn hand_over_here(&self, to: NodeId, stays: bool) -> Result<(), String> {
        if !self.core.voters().contains(&to.0) {
            return Err(format!("{to} is not a voter of {}", self.core.id));
        }
        self.core.set_manual_transfer(stays);
        let done = self.transfer_leader(to).await;
        self.core.set_manual_transfer(false);
        done.map_err(|error| format!("{} did not move to {to}: {error}", self.core.id))
    }

    /// The leader of this group when leaders are spread evenly.
    pub fn preferred_leader(&self) -> Option<NodeId> {
        self.core.preferred_leader().map(NodeId)
    }
}

async fn ask(
    core: &Arc<GroupCore>,
    leader: Option<NodeId>,
    body: request::Body,
) -> Result<reply::Body, MembershipError> {
    let leader = leader.filter(|leader| *leader != core.node).ok_or(MembershipError::NoLeader)?;
    match core.call_leader(leader.0, body, STEP_MAX).await {
        Ok(body) => Ok(body),
        Err(CallError::Refused(Reason::Failed, detail)) => Err(MembershipError::Failed(detail)),
        Err(CallError::Refused(..) | CallError::NotSent(_) | CallError::Lost(_)) => {
            Err(MembershipError::NoLeader)
        }
    }
}

/// Handles a peer's request for a step of a membership change.
pub async fn handle_change(
    core: &Arc<GroupCore>,
    asked: proto::ChangeMembers,
) -> Result<reply::Body, proto::Refused> {
    check_leader(core)?;
    let ids = |nodes: Vec<u64>| nodes.into_iter().map(NodeId).collect();
    let shape = TargetMembers {
        from: asked.from.unwrap_or_default().into(),
        voters: ids(asked.voters),
        members: ids(asked.members),
    };
    let step = step(core, &shape).await.map_err(|error| refusal(Reason::Failed, &error))?;
    let (result, detail, behind) = match step {
        MembershipStep::Done { behind } => {
            (proto::members_changed::Result::Done, String::new(), behind)
        }
        MembershipStep::Stepped(detail) => {
            (proto::members_changed::Result::Stepped, detail, BTreeSet::new())
        }
        MembershipStep::Waiting(detail) => {
            (proto::members_changed::Result::Waiting, detail, BTreeSet::new())
        }
    };
    let behind = behind.into_iter().map(|node| node.0).collect();
    Ok(reply::Body::MembersChanged(proto::MembersChanged { result: result.into(), detail, behind }))
}

/// Handles a peer's request to transfer leadership.
pub async fn handle_hand_over(
    core: &Arc<GroupCore>,
    asked: proto::HandOver,
) -> Result<reply::Body, proto::Refused> {
    check_leader(core)?;
    let group = Group { core: core.clone() };
    group
        .hand_over_here(NodeId(asked.to), asked.stays)
        .await
        .map_err(|error| refusal(Reason::Failed, &error))?;
    Ok(reply::Body::HandedOver(proto::HandedOver {}))
}

fn check_leader(core: &GroupCore) -> Result<(), proto::Refused> {
    if core.leadership().is_leader {
        Ok(())
    } else {
        Err(refusal(Reason::NotLeader, "this node does not lead the group"))
    }
}

/// The members of a group, as its leader sees them.
struct View {
    at: Option<LogId>,
    is_committed: bool,
    is_joint: bool,
    voters: BTreeSet<u64>,
    nodes: BTreeSet<u64>,
    /// How many entries each member lacks.
    lags: BTreeMap<u64, u64>,
}

impl View {
    fn of(core: &GroupCore, raft: &Raft) -> Self {
        let receiver = raft.metrics();
        let metrics = receiver.borrow_watched();
        let stored = &metrics.membership_config;
        let last = metrics.last_log_index.unwrap_or(0);
        let nodes: BTreeSet<u64> = stored.nodes().map(|(node, _)| *node).collect();
        let matched = |node: u64| {
            let matched = metrics
                .replication
                .as_ref()
                .and_then(|all| all.get(&node))
                .and_then(Option::as_ref);
            matched.map_or(0, |matched| matched.index)
        };
        let lag =
            |node: u64| if node == core.node.0 { 0 } else { last.saturating_sub(matched(node)) };
        Self {
            at: *stored.log_id(),
            is_committed: stored.log_id() == metrics.committed_membership_config.log_id(),
            is_joint: stored.get_joint_config().len() > 1,
            voters: stored.voter_ids().collect(),
            lags: nodes.iter().map(|node| (*node, lag(*node))).collect(),
            nodes,
        }
    }
}

async fn step(core: &Arc<GroupCore>, shape: &TargetMembers) -> Result<MembershipStep, String> {
    if shape.voters.is_empty() || !shape.voters.is_subset(&shape.members) {
        return Err("a group needs at least one voter, and every voter must be a member".to_owned());
    }
    let raft = core.raft().ok_or("the group is not running on this node")?;

    // A leader that was deposed must not report its outdated members as done.
    let group = Group { core: core.clone() };
    group
        .read_barrier(tokio::time::Instant::now() + CONFIRM_MAX)
        .await
        .map_err(|error| error.to_string())?;
    let view = View::of(core, &raft);
    if view.at.as_ref().map(entry_id).unwrap_or_default() != shape.from {
        return Ok(MembershipStep::Waiting("the members have changed meanwhile".to_owned()));
    }
    if !view.is_committed {
        return Ok(MembershipStep::Waiting("a membership change is not committed yet".to_owned()));
    }
    if view.is_joint {
        change(&raft, &view, ChangeMembers::AddVoterIds(BTreeSet::new())).await?;
        return Ok(MembershipStep::Stepped(
            "completed an interrupted membership change".to_owned(),
        ));
    }

    let wanted: BTreeSet<u64> = shape.members.iter().map(|node| node.0).collect();
    if let Some(missing) = wanted.difference(&view.nodes).next().copied() {
        change(
            &raft,
            &view,
            ChangeMembers::AddNodes(BTreeMap::from([(missing, EmptyNode::new())])),
        )
        .await?;
        return Ok(MembershipStep::Stepped(format!("added a replica on n{missing}")));
    }

    let voters: BTreeSet<u64> = shape.voters.iter().map(|node| node.0).collect();
    if voters != view.voters {
        return change_voters(core, &raft, &view, voters).await;
    }
    let surplus: BTreeSet<u64> = view.nodes.difference(&wanted).copied().collect();
    if !surplus.is_empty() {
        let names = names(&surplus);
        change(&raft, &view, ChangeMembers::RemoveNodes(surplus)).await?;
        return Ok(MembershipStep::Stepped(format!("removed the replica on {names}")));
    }
    let behind = view.nodes.iter().filter(|node| why_not_ready(core, &view, **node).is_some());
    Ok(MembershipStep::Done { behind: behind.map(|node| NodeId(*node)).collect() })
}

async fn change_voters(
    core: &Arc<GroupCore>,
    raft: &Raft,
    view: &View,
    wanted: BTreeSet<u64>,
) -> Result<MembershipStep, String> {
    if let Some(why) =
        wanted.difference(&view.voters).find_map(|node| why_not_ready(core, view, *node))
    {
        return Ok(MembershipStep::Waiting(why));
    }

    let absent: Vec<String> =
        wanted.iter().filter_map(|node| why_not_ready(core, view, *node)).collect();
    if absent.len() * 2 >= wanted.len() {
        return Ok(MembershipStep::Waiting(format!(
            "a majority of the new voters is not ready: {}",
            absent.join(", ")
        )));
    }

    let me = core.node.0;
    let mut voters = wanted.clone();
    if !wanted.contains(&me) {
        let heir = view
            .voters
            .intersection(&wanted)
            .copied()
            .filter(|node| why_not_ready(core, view, *node).is_none());
        let heirs = core.peers.without_slow(heir.collect());
        if let Some(heir) = heirs.get(core.id.0 as usize % heirs.len().max(1)).copied() {
            let group = Group { core: core.clone() };
            group
                .transfer_leader(NodeId(heir))
                .await
                .map_err(|error| format!("leadership transfer to n{heir} failed: {error}"))?;
            return Ok(MembershipStep::Stepped(format!(
                "transferred leadership from n{me} to n{heir}"
            )));
        }
        // No voter can take over yet. Add the new voters first, and transfer leadership to one of
        // them afterwards.
        voters.insert(me);
    }

    let names = names(&voters);
    change(raft, view, ChangeMembers::ReplaceAllVoters(voters)).await?;
    Ok(MembershipStep::Stepped(format!("changed the voters to {names}")))
}

/// Why a member is not ready, or `None` if it is.
fn why_not_ready(core: &GroupCore, view: &View, node: u64) -> Option<String> {
    if !core.peers.is_alive(node, ALIVE) {
        return Some(format!("n{node} does not respond"));
    }
    let lag = view.lags.get(&node).copied().unwrap_or(u64::MAX);
    (lag > BEHIND_MAX).then(|| format!("n{node} is {lag} entries behind"))
}

/// Commits a change, if the members are still those of the view. A former voter stays as a learner.
async fn change(
    raft: &Raft,
    view: &View,
    change: ChangeMembers<u64, EmptyNode>,
) -> Result<(), String> {
    let condition = Precondition::<Config>::LastMembershipLogId { last_membership_log_id: view.at };
    match timeout(CHANGE_MAX, raft.change_membership_if(change, true, [condition])).await {
        Ok(Ok(_)) => Ok(()),
        Ok(Err(error)) => Err(error.to_string()),
        Err(_) => Err("the membership change was not committed in time".to_owned()),
    }
}

fn names(nodes: &BTreeSet<u64>) -> String {
    let mut text = String::new();
    for node in nodes {
        let comma = if text.is_empty() { "" } else { ", " };
        // Writing to a string does not fail.
        let _ = write!(text, "{comma}n{node}");
    }
    text
}
