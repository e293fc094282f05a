//! Checks that run during the whole simulation: replicas have equal digests at equal indexes, no
//! state machine has halted, voters have the archive files, and no voter is refused. Two successive
//! leaders in one term are allowed, because a candidate with a higher node number can win in the
//! same term.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use boxoffice_cluster_config::ids::GroupId;
use tokio::time::sleep;

use super::world::World;
use super::{archive_files, members};

/// The interval between two checks.
const EVERY: Duration = Duration::from_millis(400);

/// The observations so far.
#[derive(Default)]
pub struct Watch {
    digests: BTreeMap<(GroupId, u64), (u64, u128)>,
    applied: BTreeMap<(u64, GroupId), u64>,
    halted: bool,
}

impl Watch {
    /// Checks repeatedly. Never returns.
    pub async fn run(mut self, world: Arc<World>) {
        loop {
            sleep(EVERY).await;
            self.check(&world);
        }
    }

    /// Checks once.
    pub fn check(&mut self, world: &World) {
        archive_files::check_voters(world);
        members::check_refusals(world);
        for node in world.up() {
            world.inspect(node, |live| world.check_routing(live));
            let Some(groups) = world.inspect(node, |live| live.raft().groups()) else { continue };
            for group in groups {
                let status = group.status();
                if let Some(reason) = &status.halted
                    && !std::mem::replace(&mut self.halted, true)
                {
                    world
                        .trace
                        .violation("halted", format!("node {node} {}: {reason}", group.id()));
                }
                let applied = group.applied();
                if self.applied.insert((node, group.id()), applied) != Some(applied) {
                    world.trace.note(&[node, u64::from(group.id().0), applied, status.term]);
                    self.compare(world, node, group.id(), &group.digests());
                }
            }
        }
    }

    fn compare(&mut self, world: &World, node: u64, group: GroupId, digests: &[(u64, u128)]) {
        for (index, digest) in digests {
            let (first, expected) = *self.digests.entry((group, *index)).or_insert((node, *digest));
            if expected != *digest {
                world.trace.violation(
                    "replica_divergence",
                    format!("{group} index {index}: nodes {first} and {node} differ"),
                );
                return;
            }
        }
    }
}
