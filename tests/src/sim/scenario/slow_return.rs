//! A node that was down returns over a slow link. It must catch up about as quickly as the link
//! allows, so no leader may send it anything twice.

use std::sync::Arc;
use std::time::Duration;

use boxoffice_cluster_config::ids::GroupId;
use futures::future::join_all;
use tokio::time::{Instant, sleep, timeout};

use super::liveness::{WARM_UP, replica};
use crate::sim::fault::Fault;
use crate::sim::nemesis::Nemesis;
use crate::sim::slowdown::{Hits, Slowdown};
use crate::sim::world::World;

/// What the node lacks, in bytes.
const MISSED_BYTES: usize = 9_000_000;
/// That, and a third more for heartbeats, pings and new entries.
const RECEIVED_BYTES_MAX: u64 = 12_000_000;
/// The same if a leader changes meanwhile. Its successor repeats the batch that was in flight.
const RECEIVED_BYTES_MAX_AFTER_ELECTION: u64 = 18_000_000;
const COMMAND_BYTES: usize = 30_000;
/// With less, in Mbit/s, the run would take too long.
const BANDWIDTH_MIN: f64 = 0.5;
/// The time for the start of the node.
const START_MAX: Duration = Duration::from_secs(10);
/// The time for the writes that it misses.
const FILL_MAX: Duration = Duration::from_secs(60);
const POLL_INTERVAL: Duration = Duration::from_millis(250);

impl Nemesis {
    /// `bandwidth` is that of the node that returns.
    pub async fn return_slowly(&mut self, bandwidth: Slowdown) {
        let world = Arc::clone(&self.world);
        // Until then, the nodes may not have met, and could not survive a crash.
        sleep(WARM_UP).await;
        let Some(node) = self.rng.pick(&world.up()) else { return };
        let peer = self.peer_of(node);
        self.record(Fault::SlowReturn, node);
        self.apply(Fault::Kill, node).await;
        let commands = MISSED_BYTES / COMMAND_BYTES / world.groups().count();
        let filling = join_all(world.groups().map(|group| fill(&world, peer, group, commands)));
        let Ok(ends) = timeout(FILL_MAX, filling).await else {
            return world.trace.violation("stuck", format!("nothing commits without node {node}"));
        };

        let size = bandwidth.size.max(BANDWIDTH_MIN);
        self.end_current_faults().await;
        self.slow_down(Slowdown { size, hits: Hits::One, ..bandwidth }, node);
        let began = Instant::now();
        let terms_before = terms(&world, peer);
        // Heartbeats and new entries share the link.
        let time_max = START_MAX + Duration::from_secs_f64(1.5 * MISSED_BYTES as f64 * 8e-6 / size);
        let has_caught_up = || {
            let applied = |group| replica(&world, node, group).map_or(0, |group| group.applied());
            world.groups().zip(&ends).all(|(group, end)| applied(group) >= *end)
        };
        while !has_caught_up() && began.elapsed() < time_max {
            sleep(POLL_INTERVAL).await;
        }

        let received = world.net.links().received_bytes(node);
        let detail = format!(
            "node {node} lacked {MISSED_BYTES} bytes, and received {received} in {:.0?}",
            began.elapsed()
        );
        let bytes_max = match terms(&world, peer) == terms_before {
            true => RECEIVED_BYTES_MAX,
            false => RECEIVED_BYTES_MAX_AFTER_ELECTION,
        };
        if has_caught_up() && received < bytes_max {
            world.trace.log(|| detail);
        } else {
            world.trace.violation("stays_behind", detail);
        }
    }
}

fn terms(world: &World, node: u64) -> Vec<u64> {
    world.groups().filter_map(|group| Some(replica(world, node, group)?.status().term)).collect()
}

/// Commits large commands that the ledger refuses as malformed. Returns the index of the last.
async fn fill(world: &World, node: u64, group: GroupId, commands: usize) -> u64 {
    let Some(replica) = replica(world, node, group) else { return 0 };
    let mut end = 0;
    for _ in 0..commands {
        end = loop {
            match replica.propose(vec![0; COMMAND_BYTES].into(), Instant::now() + START_MAX).await {
                Ok(committed) => break committed.position.index,
                Err(_) => sleep(POLL_INTERVAL).await,
            }
        };
    }
    end
}
