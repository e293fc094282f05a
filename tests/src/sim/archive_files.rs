//! The archive files on the simulated disks: where they must be, and faults that take them away.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::ids::{ArchiveId, EventId};
use boxoffice_ledger::seats::{EventSale, SeatLedger};
use boxoffice_node::archive::files::{is_file, unpack};
use boxoffice_raft::disk::Disk;

use super::rng::Rng;
use super::world::{DATA_DIR, World};

fn path(id: ArchiveId) -> PathBuf {
    Path::new(DATA_DIR).join("archive").join(id.slot().number().to_string()).join(id.to_string())
}

/// Whether a node would have a file intact after a power failure.
fn is_durable(world: &World, node: u64, id: ArchiveId) -> bool {
    world.disks[&node].durable_content(&path(id)).is_some_and(|bytes| is_file(id, &bytes))
}

/// The files that a running node's ledgers list, each with the voters of its group as that node
/// knows them.
fn listed(world: &World, node: u64) -> Vec<(ArchiveId, Vec<u64>)> {
    let mut all = Vec::new();
    for group in world.counts().event_groups() {
        world.inspect(node, |live| {
            for file in live
                .seats(group, |ledger| ledger.stubs().files().collect::<Vec<_>>())
                .unwrap_or_default()
            {
                let voters =
                    live.raft().group(group).into_iter().flat_map(|group| group.status().voters);
                all.push((file.id, voters.map(|voter| voter.0).collect()));
            }
        });
    }
    all
}

/// Checks that every voter has synced every listed file, unless a fault has taken it away. This
/// holds at any time.
pub fn check_voters(world: &World) {
    let mut all: Vec<_> = world.up().into_iter().flat_map(|node| listed(world, node)).collect();
    all.sort_unstable();
    all.dedup();
    for (id, voters) in all {
        let lost = world.lost_files.lock().clone();
        let lacks = |voter: &u64| {
            !lost.contains(&(*voter, None))
                && !lost.contains(&(*voter, Some(id)))
                && !is_durable(world, *voter, id)
        };
        if let Some(voter) = voters.into_iter().find(lacks).filter(|_| !world.trace.is_broken()) {
            world.trace.violation(
                "archive_file_missing",
                format!("{id} is listed, but node {voter} votes and has not synced it"),
            );
        }
    }
}

/// A listed file that a running node has not fetched yet, as text. Nodes do that by themselves.
pub fn not_fetched(world: &World) -> Option<String> {
    world.up().into_iter().find_map(|node| {
        let (id, _) = listed(world, node)
            .into_iter()
            .find(|(id, _)| !world.disks[&node].exists(&path(*id)))?;
        Some(format!("node {node} lacks {id}"))
    })
}

/// Repairs each running node as an operator would. It must have all listed files intact then.
pub async fn check_repair(world: &World) {
    for node in world.up() {
        let report =
            world.ask(node, |backend| async move { backend.check_archive(true, None).await }).await;
        if let Some((id, _)) =
            listed(world, node).into_iter().find(|(id, _)| !is_durable(world, node, *id))
        {
            world.trace.violation(
                "archive_file_lost",
                format!("node {node} lacks {id} after a repair: {report:?}"),
            );
        }
    }
}

/// Deletes or damages the listed files on some founders that hold a group. One node that is never
/// lost keeps its own.
pub fn lose_some(world: &World, rng: &Rng, group: GroupId) {
    let files = world.up_with(group).first().map(|node| listed(world, *node)).unwrap_or_default();
    let founders: Vec<u64> =
        world.data_nodes(group).into_iter().filter(|node| *node <= world.options.nodes).collect();
    let victims =
        if world.options.may_lose_a_node() { 1 } else { founders.len().saturating_sub(1) };
    for node in
        founders.into_iter().take(victims).filter(|_| !files.is_empty() && rng.per_mille(700))
    {
        let disk = &world.disks[&node];
        let deletes = rng.per_mille(500);
        for (id, _) in &files {
            world.lost_files.lock().insert((node, Some(*id)));
            // The file may be gone already, or the disk may be down.
            let _ = if deletes {
                disk.remove(&path(*id)).is_ok()
            } else {
                disk.flip(&path(*id), rng.below(100), 1 << rng.below(8))
            };
        }
        world.trace.log(|| {
            format!(
                "the archive files of node {node} are {}",
                if deletes { "deleted" } else { "damaged" }
            )
        });
    }
}

/// The content of an event's newest file on a node, if the event is archived and the file is
/// intact.
pub fn content(world: &World, node: u64, ledger: &SeatLedger, event: EventId) -> Option<Vec<u8>> {
    let file = ledger.stubs().archived(event)?.file;
    unpack(
        &world.disks[&node].content(&path(file.id)).filter(|bytes| is_file(file.id, bytes))?,
        file.bytes,
    )
    .ok()
}

/// An event from a node's memory, or else from its disk.
pub fn sale(
    world: &World,
    node: u64,
    ledger: &SeatLedger,
    event: EventId,
) -> Option<Arc<EventSale>> {
    let Some(stub) = ledger.stubs().archived(event) else { return ledger.frozen(event) };
    ledger
        .archive_codec()
        .decode(&content(world, node, ledger, event)?, stub.file.digest)
        .ok()
        .map(Arc::new)
}
