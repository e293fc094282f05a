//! The steps by which a node joins, and the rule for a node that leaves: it is refused only when it
//! no longer votes in any group.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;

use boxoffice_api::backend::{Caller, Freshness, Joined, WriteContext};
use boxoffice_cluster_config::groups::Shard;
use boxoffice_cluster_config::ids::{ClusterId, ClusterName, GroupId, NodeId};
use boxoffice_ledger::command::Role;
use boxoffice_ledger::feature_level::FeatureLevel;
use boxoffice_ledger::model::members::INVITATION_MAX;
use boxoffice_node::testing::sim::Node;
use boxoffice_raft::disk::Disk;
use boxoffice_raft::peers::address_book::AddressBook;
use boxoffice_raft::peers::bootstrap;
use parking_lot::Mutex;

use super::client::{context, fresh_request};
use super::rng::Rng;
use super::stage;
use super::world::{DATA_DIR, World};

/// The voters of each group, according to the replica that was furthest, with its applied index.
/// Other replicas may never learn that a voter has left.
#[derive(Default)]
pub struct Voters(Mutex<BTreeMap<GroupId, (u64, Vec<NodeId>)>>);

impl Voters {
    /// Records what a node knows. Must also be called before it crashes, because it may be the only
    /// one that knows.
    pub fn observe(&self, node: &Node) {
        let mut all = self.0.lock();
        for status in node
            .raft()
            .groups()
            .iter()
            .map(|group| group.status())
            .filter(|status| !status.voters.is_empty())
        {
            let known = all.entry(status.group).or_default();
            if status.applied_index >= known.0 {
                *known = (status.applied_index, status.voters);
            }
        }
    }
}

/// Checks that no running node refuses a voter as removed. That voter would expel itself, and its
/// group could lose the quorum for good.
pub fn check_refusals(world: &World) {
    let refused_by = |node: u64| {
        world.inspect(node, |live| live.raft().book().removed.clone()).unwrap_or_default()
    };
    let refused: BTreeSet<NodeId> = world.up().into_iter().flat_map(refused_by).collect();
    if refused.is_empty() || world.trace.is_broken() {
        return;
    }

    for node in world.up() {
        world.inspect(node, |live| world.voters.observe(live));
    }
    for (group, (index, voters)) in world.voters.0.lock().iter() {
        if let Some(voter) = voters.iter().find(|voter| refused.contains(voter)) {
            world.trace.violation(
                "voter_refused",
                format!("{voter} is refused, but votes in {group} at entry {index}"),
            );
        }
    }
}

/// The administrator who changes the members.
pub fn admin() -> Caller {
    Caller { role: Role::Admin, ..stage::coordinator() }
}

/// Invites the node with the next number. Returns its token.
pub async fn invite(world: &World, rng: &Rng, node: u64, shard: Shard) -> String {
    let request = fresh_request(rng);
    let invited = stage::retry_on_any(world, |backend| {
        let write = WriteContext { cx: context(rng, Freshness::Local), caller: admin(), request };
        let peer = format!("127.0.0.1:{node}");
        let http = format!("http://127.0.0.1:{node}");
        async move { backend.invite_member(write, peer, http, shard, INVITATION_MAX).await }
    });
    let token = invited.await.value.token;
    world.trace.log(|| format!("node {node} is invited to shard {shard}"));
    token
}

/// Redeems the token of a node.
pub async fn join(world: &World, rng: &Rng, node: u64, token: &str) -> Joined {
    let request = fresh_request(rng);
    let joined = stage::retry_on_any(world, |backend| {
        let cx = context(rng, Freshness::Local);
        let token = token.to_owned();
        async move { backend.join_cluster(cx, request, node, FeatureLevel::newest(), &token).await }
    });
    joined.await.value
}

/// Prepares the data directory of a node that has joined, and starts it. Sometimes its power fails
/// in between.
pub async fn start(world: &World, rng: &Rng, joined: Joined) {
    let node = joined.node;
    let started = async {
        let shard = prepare(world, joined)?;
        if rng.per_mille(300) {
            world.disks[&node].crash(rng.next());
            world.disks[&node].restart();
        }
        world.add(node, shard);
        world.start(node).await
    };
    if let Err(error) = started.await {
        world.trace.violation("refused_to_start", format!("the new node {node}: {error:#}"));
    }
}

/// Returns the node's shard.
fn prepare(world: &World, joined: Joined) -> anyhow::Result<Shard> {
    let shards = joined
        .members
        .iter()
        .map(|member| Ok((NodeId(member.node), member.shard.parse().map_err(anyhow::Error::msg)?)));
    let book = AddressBook {
        revision: joined.revision,
        shards: shards.collect::<anyhow::Result<_>>()?,
        members: joined
            .members
            .into_iter()
            .map(|member| (NodeId(member.node), member.peer))
            .collect(),
        removed: joined.removed.into_iter().map(NodeId).collect(),
        level: joined.level,
    };
    let disk: Arc<dyn Disk> = Arc::new(world.disks[&joined.node].clone());
    let node = NodeId(joined.node);
    let cluster_id = joined.cluster_id.parse::<ClusterId>().map_err(anyhow::Error::msg)?;
    bootstrap::prepare(
        &disk,
        Path::new(DATA_DIR),
        &ClusterName(joined.cluster),
        cluster_id,
        node,
        &book,
    )?;
    Ok(book.shard_of(node))
}
