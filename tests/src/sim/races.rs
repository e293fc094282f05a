//! The races that the rules of the archive prevent. Random faults rarely produce them, so each is staged after the faults are over.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use boxoffice_api::backend::{Caller, Context, Failure, Freshness, Joined, WriteContext};
use boxoffice_cluster_config::ids::{ClusterId, ClusterName, NodeId};
use boxoffice_ledger::command::Role;
use boxoffice_ledger::level::Level;
use boxoffice_ledger::seats::SeatLedger;
use boxoffice_ledger::time::Millis;
use boxoffice_raft::address_book::AddressBook;
use boxoffice_raft::bootstrap;
use boxoffice_raft::disk::Disk;
use tokio::time::sleep;

use super::client::{context, fresh_request};
use super::past::{PAUSE, Past};
use super::world::{DATA_DIR, World};
use super::{archive_files, stage};

/// How long a node gets to write a file and to send it to the replicas that it can reach.
const WRITING_MAX: Duration = Duration::from_millis(500);
/// The deadline of an archiving that is held up.
const STALLED_MAX: Duration = Duration::from_secs(120);

/// Stages all races. All nodes must be running. In half of the runs, the event ends up archived.
pub async fn run(past: &Past) {
    let world = &past.world;
    repeat_old_commands(past).await;
    if world.trace.is_broken() {
        return;
    }
    world.trace.log(|| "a refund overtakes an archiving".to_owned());
    while_archiving(past, refund_and_settle(past)).await;
    if world.options.join && !world.trace.is_broken() {
        world.trace.log(|| "a new node overtakes an archiving".to_owned());
        while_archiving(past, add_node(past)).await;
    }
    if past.rng.per_mille(500) {
        archive(past).await;
    }
}

/// The commands of an earlier file arrive after a refund: first while the event is in memory, then while it is in a newer file.
async fn repeat_old_commands(past: &Past) {
    let world = &past.world;
    world.trace.log(|| "old commands arrive again".to_owned());
    let mut old = Vec::new();
    while old.is_empty() {
        archive(past).await;
        old = world.up().into_iter().map(|node| past.commands_so_far(node)).find(|found| !found.is_empty()).unwrap_or_default();
        sleep(PAUSE).await;
    }
    refund_and_settle(past).await;
    past.propose(any_node(past), &old).await;
    past.read().await;
    archive(past).await;
    past.propose(any_node(past), &old).await;
    if let Some(Err(Failure::ArchiveUnreadable { is_lost: true })) = past.recall(any_node(past), context(&past.rng, Freshness::Local)).await
    {
        world.trace.violation("archive_file_lost", "the event cannot be recalled, although a node has its file".to_owned());
    }
    past.read().await;
}

/// Lets a node write a new file of the event, but holds up its request to one replica until `meanwhile` has happened.
async fn while_archiving(past: &Past, meanwhile: impl Future<Output = ()>) {
    let world = &past.world;
    refund_and_settle(past).await;
    let node = past.rng.range(1, world.options.nodes);
    world.net.stall(node, node % world.options.nodes + 1);
    let cx = Context { deadline: std::time::Instant::now() + STALLED_MAX, ..context(&past.rng, Freshness::Local) };
    let overtake = async {
        sleep(WRITING_MAX).await;
        archive_files::check_voters(world);
        meanwhile.await;
        world.net.heal(true);
    };
    tokio::join!(biased; past.archive(node, cx), overtake);
    archive_files::check_voters(world);
    past.read().await;
}

fn any_node(past: &Past) -> u64 {
    past.rng.range(1, past.world.options.nodes)
}

async fn archive(past: &Past) {
    while !past.archive(any_node(past), context(&past.rng, Freshness::Local)).await && !past.world.trace.is_broken() {
        sleep(4 * PAUSE).await;
    }
    archive_files::check_voters(&past.world);
}

/// Refunds a cent, and waits until nothing keeps the event from being archived.
async fn refund_and_settle(past: &Past) {
    past.refund().await;
    let is_settled = |ledger: &SeatLedger| {
        ledger.outbox_targets().is_empty() && ledger.event(past.event).is_none_or(|sale| sale.check_settled(ledger.at()).is_ok())
    };
    while past.world.up().into_iter().any(|node| past.inspect(node, is_settled) != Some(true)) && !past.world.trace.is_broken() {
        sleep(PAUSE).await;
    }
}

/// Invites, prepares and starts a node, and waits until it votes in the event's group.
async fn add_node(past: &Past) {
    let (world, rng) = (&past.world, &past.rng);
    let (node, caller) = (world.options.nodes + 1, Caller { role: Role::Admin, ..stage::coordinator() });
    let (invitation, request) = (fresh_request(rng), fresh_request(rng));
    let joined = stage::retry_on_any(world, |backend| {
        let (cx, peer) = (context(rng, Freshness::Local), format!("127.0.0.1:{node}"));
        async move {
            let (write, http) = (WriteContext { cx, caller, request: invitation }, format!("http://{peer}"));
            let token = backend.invite_member(write, peer, http, Millis::from_mins(60)).await?.value.token;
            backend.join_cluster(cx, request, node, Level::newest(), &token).await
        }
    });
    if let Err(error) = start(world, joined.await.value).await {
        return world.trace.violation("refused_to_start", format!("the new node {node}: {error:#}"));
    }
    let group = world.event_group(past.event);
    let votes = || world.inspect(node, |live| live.raft().group(group).is_some_and(|group| group.status().voters.contains(&NodeId(node))));
    while votes() != Some(true) {
        sleep(PAUSE).await;
    }
    world.trace.log(|| format!("node {node} votes"));
    archive_files::check_voters(world);
}

async fn start(world: &World, joined: Joined) -> anyhow::Result<()> {
    let book = AddressBook {
        revision: joined.revision,
        members: joined.members.into_iter().map(|member| (NodeId(member.node), member.peer)).collect(),
        removed: joined.removed.into_iter().map(NodeId).collect(),
        level: joined.level,
    };
    let disk: Arc<dyn Disk> = Arc::new(world.disks[&joined.node].clone());
    let cluster_id = joined.cluster_id.parse::<ClusterId>().map_err(anyhow::Error::msg)?;
    bootstrap::prepare(&disk, Path::new(DATA_DIR), &ClusterName(joined.cluster), cluster_id, NodeId(joined.node), &book)?;
    world.start(joined.node).await
}
