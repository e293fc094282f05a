//! When leadership moves, and when it must not.

use std::time::Duration;

use boxoffice_cluster_config::ids::NodeId;
use boxoffice_raft::error::TransferError;
use boxoffice_raft::options::Tuning;
use boxoffice_raft::testing::internals::proto::request::Body;
use tokio::time::{Instant, timeout};

use super::cluster::{Cluster, SOON, eventually, quick};

/// Node 1 leads, and no election timeout passes during a test.
async fn without_timeouts() -> Cluster {
    let cluster =
        Cluster::new(1, Tuning { election_min_ms: 600_000, election_max_ms: 700_000, ..quick() })
            .await;
    while cluster.group(cluster.leader(0).await, 0).transfer_leader(NodeId(1)).await.is_err() {}
    cluster.add(1, 0, 1).await.expect("taken");
    cluster.converge(0).await;
    cluster
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_a_majority_of_refused_followers_replaces_the_leader() {
    let mut cluster = without_timeouts().await;
    let term = cluster.term(0);
    // The first of them has no lease any more when the second one stands.
    for mistaken in [2, 3] {
        let before = cluster.wires.pre_votes();
        cluster.wires.report_refusal(mistaken, Some(1));
        eventually("several rounds of pre-votes", || {
            cluster.wires.pre_votes() >= before + 6 || cluster.term(0) != term
        })
        .await;
        cluster.wires.report_refusal(mistaken, None);
        cluster.add(mistaken, 0, 1).await.expect("taken");
        assert_eq!(cluster.term(0), term, "n{mistaken} deposed the leader");
    }
    cluster.kill(1);
    [2, 3].into_iter().for_each(|node| cluster.wires.report_refusal(node, Some(1)));
    cluster.add(2, 0, 1).await.expect("there is a new leader");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_election_that_fails_after_the_leader_died_is_repeated() {
    let mut cluster = without_timeouts().await;
    let term = cluster.term(0);
    cluster.wires.refuse(|call| matches!(call.body, Some(Body::Vote(_))));
    cluster.kill(1);
    [2, 3].into_iter().for_each(|node| cluster.wires.report_refusal(node, Some(1)));
    eventually("a second election", || cluster.term(0) >= term + 2).await;

    cluster.wires.heal();
    cluster.add(2, 0, 1).await.expect("there is a new leader");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_leader_that_dies_before_its_first_heartbeat_is_replaced() {
    let mut cluster = without_timeouts().await;
    let term = cluster.term(0);
    cluster.wires.refuse(|call| call.from == 2 && matches!(call.body, Some(Body::Append(_))));
    while cluster.term(0) == term {
        let _ = cluster.group(1, 0).transfer_leader(NodeId(2)).await;
    }

    cluster.kill(2);
    [1, 3].into_iter().for_each(|node| cluster.wires.report_refusal(node, Some(2)));
    cluster.add(1, 0, 1).await.expect("there is a new leader");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn writes_do_not_wait_for_a_target_that_is_behind() {
    let cluster = without_timeouts().await;
    cluster.wires.refuse(|call| {
        call.to == 3
            && matches!(&call.body, Some(Body::Append(append)) if !append.entries.is_empty())
    });
    for number in 0..40 {
        cluster.add(1, 0, number).await.expect("taken");
    }

    let leader = cluster.group(1, 0);
    let begun = Instant::now();
    let two_writes = async || cluster.add(1, 0, 1).await.and(cluster.add(1, 0, 1).await);
    // Writes that were held could still slip in just before the transfer gives up. A machine that
    // stalls gets further tries.
    loop {
        tokio::select! {
            biased;
            result = leader.transfer_leader(NodeId(3)) => {
                assert_eq!(result, Err(TransferError::TargetBehind));
            }
            Ok(Ok(_)) = timeout(Duration::from_millis(300), two_writes()) => break,
        }
        assert!(begun.elapsed() < SOON / 4, "no write passes during a transfer");
    }
}
