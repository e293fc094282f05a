//! The fault `grow`: an operator replaces nodes that hold everything by two shards, and goes back
//! if time remains. Other faults take their turns meanwhile, so every step is repeated until it
//! succeeds.

use anyhow::Context;
use tokio::time::Instant;

use super::members::wait_for_member;
use super::{Fault, InjectedFault};
use crate::cluster::Cluster;
use crate::probes::Probes;
use crate::shard::Shard;

/// The number of shards that the cluster grows to.
pub const SHARDS: u64 = 2;

/// Grows the cluster. Goes back if the time until `end` is longer than the growth took. A change
/// that has begun is always completed.
///
/// # Errors
/// When a node cannot be added or removed in time.
pub async fn grow(probes: &Probes, end: Instant) -> anyhow::Result<InjectedFault> {
    let shared = &probes.shared;
    let cluster = &shared.cluster;
    let from = shared.recorder.now();
    let since = Instant::now();
    let change = async {
        reshard(cluster, 1, SHARDS).await?;
        let took = since.elapsed();
        let mut note = format!("{SHARDS} shards after {:.0} s", since.elapsed().as_secs_f64());
        if Instant::now() + took < end {
            reshard(cluster, SHARDS, 1).await?;
            note = format!("{note}, and back after {:.0} s", since.elapsed().as_secs_f64());
        }
        anyhow::Ok(note)
    };
    let (note, gap) = probes.during(change).await;
    let note = format!("{}; group {} was without a write for the longest", note?, gap.group);
    shared.recorder.effect(Fault::Grow);
    Ok(InjectedFault {
        fault: Fault::Grow,
        from,
        to: shared.recorder.now(),
        is_real: true,
        note,
        without_writes: Some(gap.lasted),
    })
}

/// Adds one node of each new shard, then removes one of each old shard, until all are replaced. So
/// no group ever has fewer copies.
async fn reshard(cluster: &Cluster, from: u64, to: u64) -> anyhow::Result<()> {
    for _ in 0..cluster.copies() {
        for shard in Shard::all(to) {
            let node = cluster
                .join(shard)
                .await
                .with_context(|| format!("cannot add a node to shard {shard}"))?;
            wait_for_member(cluster, node, "active", |member| member["state"] == "active").await?;
        }
        for shard in Shard::all(from) {
            let node = *cluster
                .nodes_of(shard)
                .first()
                .with_context(|| format!("shard {shard} has no node"))?;
            cluster.remove(node).await.with_context(|| format!("cannot remove node {node}"))?;
        }
    }
    Ok(())
}
