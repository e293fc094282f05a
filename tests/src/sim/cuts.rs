//! A restore can end at any time, and the state at that time must be consistent: no delivery is acknowledged that has not arrived, and no
//! ticket is in an account that was not issued.

use std::path::Path;
use std::sync::Arc;

use boxoffice_ledger::command::SeatCommand;
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::seats::SeatLedger;
use boxoffice_node::inspect::check::{self, Cut};
use boxoffice_node::inspect::machines::Machines;
use boxoffice_raft::data_dir::{DataDir, DataDirError, Until};

use super::world::{Crash, DATA_DIR, World};

/// The maximum number of checked times per run. The latest ones are chosen.
const MOMENTS_MAX: usize = 8;

/// Stops a node, and replays its log up to several times around deliveries. The log reaches back only to the last snapshots.
///
/// Does nothing when all clocks were corrected: until each node has followed, which takes seconds, groups disagree about the time.
pub fn check(world: &World, node: u64) {
    if world.options.all_ahead_h != 0 {
        return;
    }
    world.crash(node, Crash::Kill);
    world.disks[&node].restart();
    let opened = DataDir::open_on(Arc::new(world.disks[&node].clone()), Path::new(DATA_DIR));
    let found = opened.map_err(anyhow::Error::from).and_then(|dir| look(world, &dir));
    if let Err(error) = found {
        world.trace.violation("files_unreadable", format!("node {node}: {error:#}"));
    }
}

fn look(world: &World, dir: &DataDir) -> anyhow::Result<()> {
    let counts = world.counts();
    for at_us in moments(world, dir)? {
        let machines = match Machines::replay(dir, counts, Until::Time(at_us), |_| ()) {
            Ok(machines) => machines,
            Err(error) if matches!(error.downcast_ref(), Some(DataDirError::Gone { .. })) => return Ok(()),
            Err(error) => return Err(error),
        };
        for group in check::all(&machines, counts, dir.node().0, Cut::Whole) {
            for broken in group.findings.iter().filter(|finding| finding.violated > 0) {
                world.trace.violation("effect_without_cause", format!("at {at_us}, group {}: {:?}", group.group, broken.violations));
            }
        }
    }
    Ok(())
}

/// The times when deliveries were acknowledged, latest first. Empty if clocks were ahead, because wall time then does not give the order.
fn moments(world: &World, dir: &DataDir) -> anyhow::Result<Vec<u64>> {
    let mut moments = Vec::new();
    for group in world.counts().event_groups() {
        let mut replay = dir.replay(group, Until::Committed)?;
        while let Some(step) = replay.step()? {
            if step.stamp.clock_us() != step.stamp.at_us {
                return Ok(Vec::new());
            }
            let is_ack = |bytes: &_| matches!(SeatLedger::decode_command(bytes), Ok(SeatCommand::OutboxAck { .. }));
            moments.extend(step.commands.iter().any(|bytes| is_ack(bytes)).then_some(step.stamp.at_us));
        }
    }
    moments.sort_unstable_by(|left, right| right.cmp(left));
    moments.truncate(MOMENTS_MAX);
    Ok(moments)
}
