//! A clean stop leaves a snapshot of each group's final state.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use boxoffice_cluster_config::ids::GroupId;
use boxoffice_raft::disk::Disk;
use boxoffice_raft::storage::data_dir::{DataDir, Until};
use tokio::time::Instant;

use super::cluster::{Cluster, DATA_DIR, SOON, Writers, eventually, quick};

/// Stops a node. Returns the last entry that it has applied in group 0, and that of its snapshot.
async fn stop(cluster: &mut Cluster, node: u64, time: Duration) -> (u64, u64) {
    let group = cluster.group(node, 0);
    let stopped = cluster.nodes.remove(&node).expect("it runs");
    stopped.shutdown_with_checkpoints(Instant::now() + time).await;
    cluster.wires.unplug(node);
    let applied = group.applied();
    drop((group, stopped));
    cluster.disks[&node].restart();
    let dir = DataDir::open_on(Arc::new(cluster.disks[&node].clone()), Path::new(DATA_DIR));
    let dir = dir.expect("it has stopped");
    (applied, dir.replay(GroupId(0), Until::End).expect("it is whole").snapshot_index())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_checkpoint_has_the_last_applied_entry_although_the_others_go_on() {
    let mut cluster = Cluster::new(1, quick()).await;
    cluster.leader(0).await;
    let writers = Writers::start(&cluster, 0, &[1, 2]);
    for _ in 0..3 {
        writers.progress(10).await;
        let (applied, checkpoint) = stop(&mut cluster, 3, SOON).await;
        assert!(applied > 0 && checkpoint == applied, "{checkpoint} instead of {applied}");
        cluster.start(3);
    }
    let written = writers.stop().await;
    cluster.converge(0).await;
    (1..=3).for_each(|node| written.check(&cluster.state(node, 0)));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_group_keeps_its_log_if_it_is_out_of_time_or_has_halted() {
    let mut cluster = Cluster::new(1, quick()).await;
    cluster.add(1, 0, 7).await.expect("healthy");
    cluster.converge(0).await;
    assert_eq!(stop(&mut cluster, 3, Duration::ZERO).await.1, 0);
    cluster.start(3);
    cluster.converge(0).await;
    assert_eq!(cluster.state(3, 0).sum, 7);

    let _halted = cluster.group(1, 0).propose("panic".into(), Instant::now() + SOON).await;
    let is_halted = |node: &u64| cluster.group(*node, 0).status().halted.is_some();
    eventually("a node to halt", || [1, 2, 3].iter().any(is_halted)).await;
    let node = (1..=3).find(is_halted).expect("one has halted");
    assert_eq!(stop(&mut cluster, node, SOON).await.1, 0);
    let snapshots = cluster.disks[&node].list(&Path::new(DATA_DIR).join("snapshots"));
    assert_eq!(snapshots.expect("it is there"), [""; 0]);
}
