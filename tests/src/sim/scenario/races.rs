//! The races that the rules of the archive prevent. Random faults rarely produce them, so each is
//! staged after the faults are over.

use std::time::Duration;

use boxoffice_api::backend::{Context, Failure, Freshness};
use boxoffice_cluster_config::ids::NodeId;
use boxoffice_ledger::seats::SeatLedger;
use tokio::time::sleep;

use super::past::{PAUSE, Past};
use crate::sim::client::context;
use crate::sim::{archive_files, members};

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

/// The commands of an earlier file arrive after a refund: first while the event is in memory, then
/// while it is in a newer file.
async fn repeat_old_commands(past: &Past) {
    let world = &past.world;
    world.trace.log(|| "old commands arrive again".to_owned());
    let mut old = Vec::new();
    while old.is_empty() {
        archive(past).await;
        old = world
            .up()
            .into_iter()
            .map(|node| past.commands_so_far(node))
            .find(|found| !found.is_empty())
            .unwrap_or_default();
        sleep(PAUSE).await;
    }
    refund_and_settle(past).await;
    past.propose(any_replica(past), &old).await;
    past.read().await;
    archive(past).await;
    past.propose(any_replica(past), &old).await;
    if let Some(Err(Failure::ArchiveUnreadable { is_lost: true })) =
        past.recall(any_replica(past), context(&past.rng, Freshness::Local)).await
    {
        world.trace.violation(
            "archive_file_lost",
            "the event cannot be recalled, although a node has its file".to_owned(),
        );
    }
    past.read().await;
}

/// Lets a node write a new file of the event, but holds up its request to one replica until
/// `meanwhile` has happened.
async fn while_archiving(past: &Past, meanwhile: impl Future<Output = ()>) {
    let world = &past.world;
    refund_and_settle(past).await;
    let node = any_replica(past);
    let replicas = past.data_nodes();
    world.net.stall(
        node,
        replicas
            .iter()
            .chain(&replicas)
            .copied()
            .skip_while(|replica| *replica != node)
            .nth(1)
            .unwrap_or(node),
    );
    let cx = Context {
        deadline: std::time::Instant::now() + STALLED_MAX,
        ..context(&past.rng, Freshness::Local)
    };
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

fn any_replica(past: &Past) -> u64 {
    past.rng.pick(&past.data_nodes()).unwrap_or(1)
}

async fn archive(past: &Past) {
    while !past.archive(any_replica(past), context(&past.rng, Freshness::Local)).await
        && !past.world.trace.is_broken()
    {
        sleep(4 * PAUSE).await;
    }
    archive_files::check_voters(&past.world);
}

/// Refunds a cent, and waits until nothing keeps the event from being archived.
async fn refund_and_settle(past: &Past) {
    past.refund().await;
    let is_settled = |ledger: &SeatLedger| {
        ledger.outbox_targets().is_empty()
            && ledger.event(past.event).is_none_or(|sale| sale.check_settled(ledger.at()).is_ok())
    };
    while past.data_nodes().into_iter().any(|node| past.inspect(node, is_settled) != Some(true))
        && !past.world.trace.is_broken()
    {
        sleep(PAUSE).await;
    }
}

/// Adds a node to the shard of the event, and waits until it votes in the event's group.
async fn add_node(past: &Past) {
    let world = &past.world;
    let rng = &past.rng;
    let node = world.options.nodes + 1;
    let group = world.event_group(past.event);
    let token = members::invite(world, rng, node, world.shard_of(world.data_nodes(group)[0])).await;
    members::start(world, rng, members::join(world, rng, node, &token).await).await;
    let votes = || {
        world.inspect(node, |live| {
            live.raft()
                .group(group)
                .is_some_and(|group| group.status().voters.contains(&NodeId(node)))
        })
    };
    while votes() != Some(true) && !world.trace.is_broken() {
        sleep(PAUSE).await;
    }
    world.trace.log(|| format!("node {node} votes"));
    archive_files::check_voters(world);
}
