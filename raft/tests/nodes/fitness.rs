//! Leaders that run but cannot work, with production's timeouts. Time is paused.

use std::time::Duration;

use boxoffice_cluster_config::groups::Shard;
use boxoffice_cluster_config::ids::{GroupId, NodeId};
use boxoffice_raft::options::Tuning;
use boxoffice_raft::peers::fitness::Duty;
use futures::future::join_all;
use tokio::time::{Instant, sleep};

use super::cluster::{Cluster, book, eventually};

const GROUPS: u32 = 4;
/// Node 1 has the faults, and leads two groups.
pub const BALANCED: [u64; 4] = [1, 2, 3, 1];

pub async fn balanced() -> Cluster {
    let tuning = Tuning { log_segment_bytes: 1 << 20, ..Tuning::default() };
    let cluster = Cluster::on_this_thread(GROUPS, tuning).await;
    eventually("balanced leaders", || leaders(&cluster) == BALANCED).await;
    assert_eq!(failed_writes(&cluster, &[1, 2, 3], 2).await, 0);
    cluster
}

/// As node 3 knows them; 0 for none.
pub fn leaders(cluster: &Cluster) -> Vec<u64> {
    (0..GROUPS).map(|group| cluster.group(3, group).leader().map_or(0, |node| node.0)).collect()
}

pub fn terms(cluster: &Cluster) -> Vec<u64> {
    (0..GROUPS).map(|group| cluster.term(group)).collect()
}

/// Writes once a second to each group through each of these nodes, without retries.
pub async fn failed_writes(cluster: &Cluster, nodes: &[u64], seconds: u32) -> usize {
    let mut failed = 0;
    for _ in 0..seconds {
        let deadline = Instant::now() + Duration::from_secs(1);
        let groups = nodes.iter().flat_map(|node| (0..GROUPS).map(|id| cluster.group(*node, id)));
        let writes = groups.map(async |group| group.propose("+1".into(), deadline).await);
        failed += join_all(writes).await.iter().filter(|outcome| outcome.is_err()).count();
        tokio::time::sleep_until(deadline).await;
    }
    failed
}

#[tokio::test(start_paused = true)]
async fn a_leader_whose_disk_hangs_gives_way_and_returns_after_a_healthy_minute() {
    let cluster = balanced().await;
    cluster.hangs[&1].set(true);
    failed_writes(&cluster, &[2, 3], 4).await;
    assert_eq!(failed_writes(&cluster, &[2, 3], 10).await, 0);
    assert!((0..GROUPS).all(|group| !cluster.group(1, group).is_leader()), "its workers go on");

    cluster.hangs[&1].set(false);
    sleep(Duration::from_secs(55)).await;
    assert!(!leaders(&cluster).contains(&1));
    eventually("balanced leaders", || leaders(&cluster) == BALANCED).await;
}

#[tokio::test(start_paused = true)]
async fn no_leader_gives_way_if_most_disks_hang() {
    for nodes in [&[1, 2][..], &[1, 2, 3]] {
        let cluster = balanced().await;
        let before = terms(&cluster);
        nodes.iter().for_each(|node| cluster.hangs[node].set(true));
        failed_writes(&cluster, &[3], 15).await;
        nodes.iter().for_each(|node| cluster.hangs[node].set(false));
        failed_writes(&cluster, &[3], 3).await;
        assert_eq!(terms(&cluster), before, "{nodes:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_node_that_reaches_both_ends_of_a_cut_link_leads() {
    for is_one_way in [false, true] {
        let cluster = balanced().await;
        cluster.wires.refuse(match is_one_way {
            true => |call| (call.from, call.to) == (1, 2),
            false => |call| call.from + call.to == 3,
        });
        sleep(Duration::from_secs(16)).await;
        assert_eq!(failed_writes(&cluster, &[1, 2, 3], 7).await, 0);
        assert_eq!(leaders(&cluster), [3; 4]);
    }
}

#[tokio::test(start_paused = true)]
async fn only_a_leader_that_alone_lacks_the_provider_gives_way() {
    let cluster = balanced().await;
    cluster.nodes[&1].set_reaches_provider(Some(false));
    cluster.nodes[&2].set_reaches_provider(Some(false));
    sleep(Duration::from_secs(15)).await;
    [2, 3].iter().for_each(|node| cluster.nodes[node].set_reaches_provider(Some(true)));
    sleep(Duration::from_secs(9)).await;
    assert_eq!(leaders(&cluster), BALANCED);
    assert_eq!(failed_writes(&cluster, &[1, 2, 3], 4).await, 0);
    assert!(!leaders(&cluster).contains(&1));
}

/// Group 0 makes backups, and group 3 sends e-mails. Node 1 leads both.
async fn with_duties() -> Cluster {
    let cluster = balanced().await;
    for node in cluster.nodes.values() {
        node.assign_duty(GroupId(0), Duty::Backups);
        node.assign_duty(GroupId(3), Duty::Mail);
    }
    cluster
}

async fn report(cluster: &Cluster, duty: Duty, reports: [Option<bool>; 3]) {
    cluster.nodes.values().zip(reports).for_each(|(node, can_do)| node.set_can_do(duty, can_do));
    sleep(Duration::from_secs(30)).await;
}

#[tokio::test(start_paused = true)]
async fn a_duty_moves_only_its_group_and_only_once_to_a_node_that_can_do_it() {
    for (duty, expected) in [(Duty::Backups, [3, 2, 3, 1]), (Duty::Mail, [1, 2, 3, 3])] {
        let cluster = with_duties().await;
        let before = terms(&cluster);
        report(&cluster, duty, [Some(false); 3]).await;
        report(&cluster, duty, [Some(false), None, None]).await;
        assert_eq!(terms(&cluster), before);

        report(&cluster, duty, [Some(false), None, Some(true)]).await;
        let moved = terms(&cluster);
        sleep(Duration::from_secs(150)).await;
        assert_eq!((leaders(&cluster), terms(&cluster)), (expected.into(), moved));

        cluster.group(2, 1).transfer_leader(NodeId(3)).await.unwrap();
        eventually("the other groups to be balanced", || leaders(&cluster) == expected).await;
        report(&cluster, duty, [None; 3]).await;
        assert_eq!(leaders(&cluster), expected, "it is on probation");
        sleep(Duration::from_secs(30)).await;
        eventually("balanced leaders", || leaders(&cluster) == BALANCED).await;
    }
}

#[tokio::test(start_paused = true)]
async fn no_duty_moves_a_group_to_a_node_that_is_less_fit_to_sell() {
    let cluster = with_duties().await;
    for (number, node) in &cluster.nodes {
        node.set_reaches_provider(Some(*number == 1));
    }
    report(&cluster, Duty::Mail, [None; 3]).await;
    let before = terms(&cluster);
    report(&cluster, Duty::Mail, [Some(false), Some(true), Some(true)]).await;
    assert_eq!((leaders(&cluster), terms(&cluster)), (vec![1; 4], before));
}

#[tokio::test(start_paused = true)]
async fn a_leader_that_is_heard_but_hears_nothing_is_replaced() {
    let cluster = balanced().await;
    [2, 3].into_iter().for_each(|node| cluster.wires.deafen(1, node));
    sleep(Duration::from_secs(6)).await;
    assert_eq!(failed_writes(&cluster, &[2, 3], 3).await, 0);
}

#[tokio::test(start_paused = true)]
async fn writes_and_reads_wait_little_more_than_half_a_second_for_a_frozen_leader() {
    let cluster = balanced().await;
    cluster.wires.freeze(1);
    let begun = Instant::now();
    let group = cluster.group(3, 3);
    let (write, read) =
        tokio::join!(cluster.add(2, 0, 1), group.read_barrier(begun + Duration::from_secs(5)));
    assert!(write.is_ok() && read.is_ok(), "{write:?} {read:?}");
    assert!(begun.elapsed() < Duration::from_millis(700), "{:?}", begun.elapsed());
}

#[tokio::test(start_paused = true)]
async fn leaders_are_balanced_while_a_front_node_is_off() {
    let cluster = balanced().await;
    let mut book = book(&[1, 2, 3, 4], &[]);
    book.shards.insert(NodeId(4), Shard::FRONT);
    cluster.nodes.values().for_each(|node| node.set_book(book.clone()));
    cluster.group(1, 0).transfer_leader(NodeId(3)).await.unwrap();
    eventually("balanced leaders", || leaders(&cluster) == BALANCED).await;
}
