//! A restore can end at any time, and the state at that time must be consistent: no delivery is
//! acknowledged that has not arrived, and no ticket is in an account that was not issued.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use anyhow::Context;
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::command::SeatCommand;
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::seats::SeatLedger;
use boxoffice_node::cluster::inspect::check::{self, Cut};
use boxoffice_node::cluster::inspect::machines::{Machines, replay};
use boxoffice_raft::storage::data_dir::{DataDir, DataDirError, Until};

use crate::sim::series::bundle;
use crate::sim::world::{Crash, DATA_DIR, World};

/// The maximum number of checked times in a run without a bundle. The latest ones are chosen.
const MOMENTS_MAX: usize = 8;
/// A replay ends at the commit index in the log, which is written a little later than the entries.
/// Without this wait, one node's log can end before an entry that another one's depends on.
const COMMITS_WRITTEN: Duration = Duration::from_secs(1);

/// Stops one node of each shard, and replays their logs up to several times around deliveries. Logs
/// reach back only to the last snapshots.
///
/// Does nothing when all clocks were corrected: until each node has followed, which takes seconds,
/// groups disagree about the time.
pub async fn check(world: &World) {
    if world.options.all_ahead_h != 0 {
        return;
    }
    tokio::time::sleep(COMMITS_WRITTEN).await;
    let nodes: BTreeSet<u64> =
        world.groups().filter_map(|group| world.up_with(group).first().copied()).collect();
    let dirs: anyhow::Result<Vec<DataDir>> = nodes.iter().map(|node| stop(world, *node)).collect();
    if let Err(error) = dirs.and_then(|dirs| check_cuts(world, &dirs)) {
        world.trace.violation("files_unreadable", format!("nodes {nodes:?}: {error:#}"));
    }
}

fn stop(world: &World, node: u64) -> anyhow::Result<DataDir> {
    world.crash(node, Crash::Kill);
    world.disks[&node].restart();
    Ok(DataDir::open_on(Arc::new(world.disks[&node].clone()), Path::new(DATA_DIR))?)
}

fn check_cuts(world: &World, dirs: &[DataDir]) -> anyhow::Result<()> {
    for at_us in moments(world, dirs)? {
        let machines = match replay_all(world, dirs, Until::Time(at_us)) {
            Ok(machines) => machines,
            Err(error) if matches!(error.downcast_ref(), Some(DataDirError::Gone { .. })) => {
                return Ok(());
            }
            Err(error) => return Err(error),
        };
        let sales = machines.events.values().flat_map(|group| group.machine.events());
        bundle::check(world, &sales.collect::<Vec<_>>());
        for group in check::all(&machines, world.counts(), 0, Cut::Whole) {
            for broken in group.findings.iter().filter(|finding| finding.violated > 0) {
                world.trace.violation(
                    "effect_without_cause",
                    format!("at {at_us}, group {}: {:?}", group.group, broken.violations),
                );
            }
        }
    }
    Ok(())
}

fn replay_all(world: &World, dirs: &[DataDir], until: Until) -> anyhow::Result<Machines> {
    let mut machines = Machines {
        catalog: replay(dir_with(dirs, CATALOG)?, CATALOG, until)?,
        ..Machines::default()
    };
    for group in world.counts().event_groups() {
        machines.events.insert(group, replay(dir_with(dirs, group)?, group, until)?);
    }
    for group in world.counts().user_groups() {
        machines.users.insert(group, replay(dir_with(dirs, group)?, group, until)?);
    }
    Ok(machines)
}

fn dir_with(dirs: &[DataDir], group: GroupId) -> anyhow::Result<&DataDir> {
    dirs.iter()
        .find(|dir| dir.groups().contains(&group))
        .with_context(|| format!("none has {group}"))
}

/// The times of acknowledged deliveries and of the steps of bundles, latest first. Empty if clocks
/// were ahead, because wall time then does not give the order.
fn moments(world: &World, dirs: &[DataDir]) -> anyhow::Result<Vec<u64>> {
    let mut moments = Vec::new();
    for group in world.counts().event_groups() {
        let mut replay = dir_with(dirs, group)?.replay(group, Until::Committed)?;
        while let Some(step) = replay.step()? {
            if step.stamp.clock_us() != step.stamp.at_us {
                return Ok(Vec::new());
            }
            let is_ack = |bytes: &_| {
                matches!(
                    SeatLedger::decode_command(bytes),
                    Ok(SeatCommand::OutboxAck { .. } | SeatCommand::Bundle { .. })
                )
            };
            moments.extend(
                step.commands.iter().any(|bytes| is_ack(bytes)).then_some(step.stamp.at_us),
            );
        }
    }
    moments.sort_unstable_by(|left, right| right.cmp(left));
    moments.truncate(MOMENTS_MAX * if world.options.has_bundle() { 4 } else { 1 });
    Ok(moments)
}
