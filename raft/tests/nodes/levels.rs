//! Builds of different versions, and replicas that differ.

use std::time::Duration;

use boxoffice_cluster_config::ids::NodeId;
use boxoffice_raft::error::StartError;
use boxoffice_raft::peers::address_book::AddressBook;
use tokio::time::Instant;

use super::cluster::{Cluster, book, eventually, quick};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_build_that_is_too_old_takes_no_part() {
    let mut cluster = Cluster::new(1, quick()).await;
    cluster.add(1, 0, 1).await.expect("healthy");
    cluster.level = 2;
    for node in [1, 2] {
        cluster.kill(node);
        cluster.start(node);
        cluster.add(node, 0, 2).await.expect("builds may differ");
    }
    for (node, level) in [(1, 2), (2, 2), (3, 0)] {
        let ask = async {
            loop {
                if let Some(level) = cluster.nodes[&1].ask_level(NodeId(node)).await {
                    break level;
                }
                tokio::task::yield_now().await;
            }
        };
        assert_eq!(tokio::time::timeout(Duration::from_secs(60), ask).await, Ok(level));
    }

    // The level rises without node 3, which is running and has not noticed.
    let risen = AddressBook { level: 2, ..book(&[1, 2, 3], &[]) };
    [1, 2].iter().for_each(|node| cluster.nodes[node].set_book(risen.clone()));
    eventually("node 3 to be turned away", || cluster.nodes[&3].status().expelled.is_some()).await;
    let why = cluster.nodes[&3].status().expelled.unwrap_or_default();
    assert!(why.contains("feature level 2") && why.contains("install a newer version"), "{why}");
    cluster.kill(2);
    let alone = cluster
        .group(1, 0)
        .propose("+100".into(), Instant::now() + Duration::from_millis(1500))
        .await;
    assert!(alone.is_err(), "an old build made a majority: {alone:?}");

    // Node 2 has the level in its own data directory, and does not need a peer for it.
    cluster.level = 1;
    assert!(matches!(cluster.try_start(2), Err(StartError::OldBuild(_))));
    cluster.level = 2;
    cluster.start(2);
    cluster.kill(3);
    cluster.start(3);
    cluster.add(3, 0, 3).await.expect("with a newer build it is welcome");
    assert!(cluster.nodes[&3].status().expelled.is_none());
    cluster.converge(0).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_new_build_refuses_old_peers_without_stopping_them() {
    let mut cluster = Cluster::new(1, quick()).await;
    cluster.add(1, 0, 1).await.expect("healthy");
    cluster.level = 2;
    cluster.peer_level_min = 2;
    cluster.kill(3);
    cluster.start(3);
    eventually("a refusal", || cluster.nodes[&3].status().refused.identities > 0).await;
    cluster.add(1, 0, 2).await.expect("the old builds are a majority");
    assert_eq!(cluster.nodes[&3].ask_level(NodeId(1)).await, None);
    assert!(!cluster.nodes[&3].reachable().contains(&NodeId(1)));
    assert!((1..=3).all(|node| cluster.nodes[&node].status().expelled.is_none()));

    cluster.kill(2);
    cluster.start(2);
    cluster.add(3, 0, 3).await.expect("the new builds are a majority");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_replica_that_differs_from_a_majority_stops() {
    let cluster = Cluster::new(2, quick()).await;
    for group in 0..2 {
        cluster.add(1, group, 1).await.expect("healthy");
        cluster.converge(group).await;
    }
    cluster.corrupt(3, 0);
    cluster.add(1, 0, 2).await.expect("healthy");
    eventually("node 3 to see that it is wrong", || cluster.group(3, 0).status().halted.is_some())
        .await;
    let status = |node: u64, group| cluster.group(node, group).status();
    assert!(status(3, 0).halted.is_some_and(|why| why.contains("differs from that of a majority")));
    assert!(status(3, 0).digest_mismatches > 0);

    // They may never see the difference, because node 3 rebuilds its state when it halts.
    for node in [1, 2] {
        assert_eq!((status(node, 0).halted, status(node, 1).digest_mismatches), (None, 0));
    }
    eventually("a healthy node to lead", || {
        status(1, 0).leader.is_some_and(|leader| leader.0 != 3)
    })
    .await;
    cluster.add(1, 0, 3).await.expect("the others are a majority");
    cluster.add(3, 1, 4).await.expect("other groups go on");
}
