//! A node comes back without data that it has acknowledged. It must not take part in any group. The
//! worst case is simulated: the node and those that were down at that time would be a majority that
//! decides entries a second time.

use std::time::Duration;

use boxoffice_raft::disk::SimDisk;
use boxoffice_raft::group::Durable;
use tokio::time::Instant;

use crate::sim::nemesis::Nemesis;
use crate::sim::world::Crash;

/// How often the node is started before the nodes stop that know what it acknowledged.
const STARTS: u64 = 5;
/// How long clients may take to write something.
const WRITTEN_MAX: Duration = Duration::from_secs(20);
/// How long the other nodes may take to refuse it.
const REFUSED_MAX: Duration = Duration::from_secs(20);

/// How a node loses data.
#[derive(Clone, Copy, Debug)]
enum Loss {
    /// Its disk is empty.
    Disk,
    /// Its data is replaced by a copy that was made while it was stopped.
    OldCopy,
    /// Its data is replaced by a copy that was made while it ran.
    RolledBack,
}

impl Nemesis {
    /// Loses the data of a node. There are no other faults meanwhile, so that enough nodes know
    /// what it acknowledged.
    pub async fn lose_data(&mut self) {
        self.end_current_faults().await;
        let Some(node) = self.rng.pick(&self.world.up()) else { return };
        let loss =
            self.rng.pick(&[Loss::Disk, Loss::OldCopy, Loss::RolledBack]).unwrap_or(Loss::Disk);
        let mut away: Vec<u64> =
            self.world.shard_peers(node).into_iter().filter(|other| *other != node).collect();
        away.truncate(away.len() / 2);
        let knowing: Vec<u64> = self
            .world
            .nodes()
            .into_iter()
            .filter(|other| *other != node && !away.contains(other))
            .collect();
        self.world.trace.log(|| {
            format!(
                "{loss:?} of node {node}; nodes down: {away:?}, nodes that know its data: \
                 {knowing:?}"
            )
        });
        let old = self.copy(node, loss).await;
        let before = self.world.durable(node);
        self.wait(3000).await;
        self.kill(&away);
        if !self.acknowledge_more(node, &before).await {
            // The copy lacks nothing, so it is as good as the current data.
            self.restart(&away).await;
            return;
        }
        self.wait(4000).await;
        self.kill(&[node]);
        self.world.replace_disk(node, &old);
        for start in 0..STARTS {
            self.restart(&[node]).await;
            self.expect_refusal(node).await;
            self.kill(&[node]);
            if start % 2 == 0 {
                self.kill(&knowing);
                self.restart(&knowing).await;
            }
        }
        self.kill(&knowing);
        self.restart(&away).await;
        self.restart(&[node]).await;
        self.wait(6000).await;
        self.kill(&[node]);
        self.refused.push(node);
        self.restart(&knowing).await;
    }

    async fn copy(&mut self, node: u64, loss: Loss) -> SimDisk {
        match loss {
            Loss::Disk => SimDisk::new(),
            Loss::RolledBack => self.world.disks[&node].fork(),
            Loss::OldCopy => {
                self.kill(&[node]);
                let copy = self.world.disks[&node].fork();
                self.restart(&[node]).await;
                copy
            }
        }
    }

    /// Waits until a node has acknowledged more than `before`. Because of the nodes that are down,
    /// every write needs it. Returns false on timeout.
    async fn acknowledge_more(&mut self, node: u64, before: &[Durable]) -> bool {
        let until = Instant::now() + WRITTEN_MAX;
        while self.world.durable(node) == before && Instant::now() < until {
            self.wait_until(Instant::now() + Duration::from_millis(100)).await;
        }
        self.world.durable(node) != before
    }

    pub async fn wait(&mut self, most_ms: u64) {
        let for_ms = self.rng.range(most_ms / 2, most_ms);
        self.wait_until(Instant::now() + Duration::from_millis(for_ms)).await;
    }

    /// Kills nodes. They stay down until `restart`.
    pub(super) fn kill(&mut self, nodes: &[u64]) {
        for node in nodes {
            self.down.remove(node);
            self.world.crash(*node, Crash::Kill);
        }
    }

    pub(super) async fn restart(&self, nodes: &[u64]) {
        for node in nodes {
            self.world.disks[node].restart();
            if let Err(error) = self.world.start(*node).await {
                self.world.trace.violation("refused_to_start", format!("node {node}: {error:#}"));
            }
        }
    }

    pub(super) async fn expect_refusal(&mut self, node: u64) {
        let until = Instant::now() + REFUSED_MAX;
        while self.world.inspect(node, |live| live.raft().status().expelled.is_some()) != Some(true)
        {
            if Instant::now() > until {
                return self.world.trace.violation(
                    "lost_data_accepted",
                    format!("node {node} lost data and still takes part"),
                );
            }
            self.wait_until(Instant::now() + Duration::from_millis(20)).await;
        }
    }
}
