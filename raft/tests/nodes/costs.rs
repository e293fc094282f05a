//! The messages between three nodes for one commit. Time is paused, so the counts do not depend on
//! the machine. If one has shrunk, lower it here.

use std::time::Duration;

use tokio::time::sleep;

use super::cluster::{Cluster, quick, sum};

const COMMITS: u64 = 20;

#[tokio::test(start_paused = true)]
async fn a_commit_needs_few_messages() {
    let cluster = Cluster::on_this_thread(1, quick()).await;
    cluster.add(1, 0, 1).await.expect("a commit");
    cluster.converge(0).await;
    let leader = cluster.leader(0).await;
    let follower = leader % 3 + 1;
    // An append to each follower and its reply. A follower's command is forwarded first. Only a
    // commit that no other follows soon needs notices of its own.
    for (node, pause_ms, messages) in [(leader, 1, 4), (follower, 1, 6), (leader, 10, 8)] {
        let before = cluster.wires.messages();
        let mut last = 0;
        for _ in 0..COMMITS {
            last = sum(&cluster.add(node, 0, 1).await.expect("a commit"));
            sleep(Duration::from_millis(pause_ms)).await;
        }
        sleep(Duration::from_millis(5)).await;
        assert_eq!(cluster.state(follower, 0).sum, last, "followers wait for no heartbeat");
        assert_eq!((cluster.wires.messages() - before) / COMMITS, messages, "{node} {pause_ms}");
    }
}
