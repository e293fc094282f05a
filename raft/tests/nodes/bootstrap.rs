//! Empty nodes wait for an operator, and no bootstrap creates a second cluster.

use std::time::Duration;

use boxoffice_cluster_config::ids::NodeId;
use boxoffice_raft::disk::SimDisk;
use boxoffice_raft::peers::bootstrap::BootstrapError::{Refused, Unavailable};
use tokio::time::Instant;

use super::cluster::{Cluster, bootstrap, eventually, quick, sum};

fn wipe(cluster: &mut Cluster, node: u64) {
    cluster.kill(node);
    cluster.disks.insert(node, SimDisk::new());
    cluster.start(node);
}

/// The wait is longer than the one after which a majority of the founders initializes a group.
async fn assert_nothing_is_decided(cluster: &Cluster, node: u64) {
    let decided =
        cluster.group(node, 0).propose("+1".into(), Instant::now() + Duration::from_secs(5)).await;
    assert!(decided.is_err() && cluster.nodes[&node].cluster_id().is_none(), "{decided:?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn empty_nodes_wait_and_concurrent_bootstraps_create_one_cluster() {
    let mut cluster = Cluster::waiting(1, quick());
    assert_nothing_is_decided(&cluster, 1).await;
    // Nothing is at stake yet, so a node may still get another disk.
    wipe(&mut cluster, 3);
    let all = futures::future::join_all(
        [1, 2, 3, 1, 2, 3].map(|node: u64| cluster.nodes[&node].bootstrap()),
    )
    .await;
    let created: Vec<_> = all.iter().flatten().collect();
    assert_eq!(created.len(), 1, "{all:?}");
    eventually("all nodes to have the id", || {
        cluster.nodes.values().all(|node| node.cluster_id() == Some(*created[0]))
    })
    .await;
    cluster.add(3, 0, 5).await.expect("the cluster works");
    for node in cluster.nodes.values() {
        assert!(matches!(node.bootstrap().await, Err(Refused(_))));
    }
    assert_eq!(sum(&cluster.add(2, 0, 1).await.expect("it still works")), 6);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn founders_that_disagree_about_their_shards_create_no_cluster() {
    let mut cluster = Cluster::waiting(1, quick());
    cluster.shards.insert(NodeId(2), "2/2".parse().expect("a shard"));
    wipe(&mut cluster, 3);
    for node in cluster.nodes.values() {
        assert!(matches!(
            node.bootstrap().await,
            Err(Refused(why)) if why.contains("[n1 1/1, n2 2/2, n3 1/1]")
        ));
    }
    cluster.shards.clear();
    wipe(&mut cluster, 3);
    bootstrap(&cluster.nodes[&1]).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_interrupted_bootstrap_is_completed_or_has_no_effect() {
    let mut cluster = Cluster::waiting(1, quick());
    cluster.disks[&1].fail_writes(true);
    assert!(matches!(cluster.nodes[&2].bootstrap().await, Err(Unavailable(_))));
    assert_eq!(cluster.nodes[&1].cluster_id(), None);
    cluster.disks[&1].fail_writes(false);

    // The first founder stores the id, and loses its power before another node has learned it.
    cluster.wires.refuse(|request| request.from != 1);
    bootstrap(&cluster.nodes[&1]).await;
    let id = cluster.id();
    cluster.cut_power(1, 7);
    cluster.wires.heal();
    assert!(
        cluster.nodes[&2].bootstrap().await.is_err(),
        "the other founders are a majority, but draw no id"
    );
    cluster.start(1);
    assert!(matches!(cluster.nodes[&2].bootstrap().await, Err(Refused(_))));
    cluster.add(2, 0, 1).await.expect("the cluster is complete");
    eventually("all nodes to have the id", || {
        cluster.nodes.values().all(|node| node.cluster_id() == Some(id))
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nodes_that_lost_their_disks_found_no_second_cluster() {
    let mut cluster = Cluster::new(1, quick()).await;
    let old = cluster.id();
    cluster.add(3, 0, 1).await.expect("all are well");
    [1, 2].into_iter().for_each(|node| wipe(&mut cluster, node));
    eventually("node 1 to say why it waits", || cluster.nodes[&1].status().expelled.is_some())
        .await;
    assert!(matches!(
        cluster.nodes[&1].bootstrap().await,
        Err(Refused(why)) if why.contains("n3 already belongs")
    ));
    cluster.kill(3);
    assert!(matches!(
        cluster.nodes[&1].bootstrap().await,
        Err(Unavailable(why)) if why.contains("n3 is not available")
    ));
    assert_nothing_is_decided(&cluster, 1).await;

    // With all disks lost, an operator may start over. That is another cluster.
    cluster.disks.insert(3, SimDisk::new());
    cluster.start(3);
    bootstrap(&cluster.nodes[&3]).await;
    assert_eq!(sum(&cluster.add(1, 0, 7).await.expect("the new cluster works")), 7);
    assert!(cluster.id() != old && cluster.nodes[&1].status().expelled.is_none());
}
