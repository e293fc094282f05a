//! Changes of members: nodes join, are drained, die and are replaced, with the same commands that
//! an operator uses.

use std::time::Duration;

use anyhow::{Context, ensure};
use serde_json::Value;

use super::{Effect, Nemesis};
use crate::cluster::Cluster;

/// The timeout of a change of members, on a busy machine.
const TIMEOUT: Duration = Duration::from_secs(120);

impl Nemesis<'_> {
    pub(super) async fn grow_and_shrink(&mut self, victim: u64) -> anyhow::Result<Effect> {
        let joined = self.replace(victim).await?;
        self.rest().await;
        self.cluster.drain(victim).await.context("cannot drain the node")?;
        wait_for_member(self.cluster, victim, "drained", |member| {
            member["voter_groups"] == 0 && member["leader_groups"] == 0
        })
        .await?;
        self.cluster.remove(victim).await.context("cannot remove the node")?;
        Ok(Effect {
            is_real: true,
            note: format!("node {joined} joined; node {victim} was drained and removed"),
        })
    }

    pub(super) async fn replace_killed(&mut self, victim: u64) -> anyhow::Result<Effect> {
        self.cluster.kill(victim);
        let is_real = !self.cluster.is_running(victim);
        self.rest().await;
        self.cluster.remove(victim).await.context("cannot remove the node")?;
        let joined = self.replace(victim).await?;
        Ok(Effect {
            is_real,
            note: format!("node {victim} was killed and replaced by node {joined}"),
        })
    }

    pub(super) async fn replace_wiped(&mut self, victim: u64) -> anyhow::Result<Effect> {
        self.cluster.kill(victim);
        std::fs::remove_dir_all(self.cluster.data(victim))?;
        self.cluster.spawn(victim)?;
        let kept_out = self.stays_out(victim, Duration::from_secs(5)).await;
        ensure!(kept_out, "node {victim} was accepted under its old number without its data");
        self.cluster.kill(victim);
        self.cluster.remove(victim).await.context("cannot remove the node")?;
        let joined = self.replace(victim).await?;
        Ok(Effect {
            is_real: kept_out,
            note: format!(
                "node {victim} lost its data, was refused, and was replaced by node {joined}"
            ),
        })
    }

    /// Adds a node to the shard of another one, and waits until it votes.
    async fn replace(&self, old: u64) -> anyhow::Result<u64> {
        let joined =
            self.cluster.join(self.cluster.shard(old)).await.context("no new node can join")?;
        wait_for_member(self.cluster, joined, "active", |member| member["state"] == "active")
            .await?;
        Ok(joined)
    }
}

/// Waits until a node's entry in the registry is as expected.
pub(super) async fn wait_for_member(
    cluster: &Cluster,
    node: u64,
    what: &str,
    is_so: impl Fn(&Value) -> bool,
) -> anyhow::Result<()> {
    let since = tokio::time::Instant::now();
    loop {
        let mut last = Value::Null;
        for via in cluster.nodes() {
            let Some(list) = cluster.get_as_operator(via, "/cluster/member").await else {
                continue;
            };
            let of_node = |member: &&Value| member["node"] == node;
            last = list["data"]
                .as_array()
                .into_iter()
                .flatten()
                .find(of_node)
                .cloned()
                .unwrap_or_default();
            if is_so(&last) {
                return Ok(());
            }
        }
        ensure!(since.elapsed() < TIMEOUT, "node {node} is not {what}: {last}");
        tokio::time::sleep(Duration::from_millis(200)).await;
    }
}
