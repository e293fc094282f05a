//! What nodes report about their groups when quorums, disks or machines fail.

use std::collections::BTreeMap;
use std::time::Duration;

use boxoffice_cluster_config::ids::NodeId;
use boxoffice_raft::error::{ProposeError, ReadError};
use boxoffice_raft::testing::internals::{core_of, successors};
use bytes::Bytes;
use tokio::time::Instant;

use super::cluster::{Cluster, SOON, eventually, quick, undisturbed};

/// The leader that a node reports for a group.
fn reported(cluster: &Cluster, node: u64, group: u32) -> Option<NodeId> {
    cluster.group(node, group).status().leader
}

/// Fills the disk of `node`, and waits until both that node and `observer` know it.
async fn fill_disk(cluster: &Cluster, node: u64, observer: u64) {
    let disk = &cluster.disks[&node];
    disk.set_capacity(Some(disk.used()));
    let is_seen = || {
        core_of(&cluster.group(observer, 0))
            .peers
            .health(node, SOON)
            .is_some_and(|seen| !seen.writable)
    };
    eventually("two nodes to know of a full disk", || {
        !cluster.nodes[&node].status().writable && is_seen()
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_survivor_without_a_quorum_reports_no_leader() {
    let mut cluster = Cluster::new(2, quick()).await;
    let leader = cluster.leader(0).await;
    for node in 1..=3 {
        eventually("all nodes to report the leader", || reported(&cluster, node, 0).is_some())
            .await;
    }
    (1..=3).filter(|node| *node != leader).for_each(|node| cluster.kill(node));
    eventually("the old leader to report none", || {
        (0..2).all(|group| reported(&cluster, leader, group).is_none())
    })
    .await;
    cluster.kill(leader);
    cluster.start(leader);

    // Its disk still has the vote for the old leader. That must not count as a working leader.
    let begun = Instant::now();
    let refused = loop {
        assert_eq!(reported(&cluster, leader, 0), None, "nobody responds");
        match cluster
            .group(leader, 0)
            .propose(Bytes::from_static(b"+1"), Instant::now() + Duration::from_millis(100))
            .await
        {
            Err(ProposeError::NoLeader) if begun.elapsed() > Duration::from_secs(3) => {
                break Instant::now();
            }
            outcome => assert!(outcome.is_err(), "{outcome:?}"),
        }
    };
    let outcome = cluster
        .group(leader, 0)
        .propose(Bytes::from_static(b"+1"), refused + Duration::from_secs(60))
        .await;
    assert_eq!(outcome.err(), Some(ProposeError::NoLeader));
    assert!(
        refused.elapsed() < Duration::from_secs(30),
        "it is refused at once, not at its deadline"
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn followers_of_a_leader_without_a_quorum_report_no_leader() {
    let cluster = Cluster::new(1, quick()).await;
    cluster.leader(0).await;
    // Heartbeats arrive, so no node campaigns. All responses are lost, so nothing commits, and no
    // node can win an election after a stall.
    (1..=3).for_each(|from| (1..=3).for_each(|to| cluster.wires.deafen(from, to)));
    eventually("no node to report a leader", || {
        (1..=3).all(|node| reported(&cluster, node, 0).is_none())
    })
    .await;
    cluster.wires.heal();
    eventually("all nodes to report a leader", || {
        (1..=3).all(|node| reported(&cluster, node, 0).is_some())
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_that_is_cut_off_reports_no_leader_and_the_others_do() {
    let cluster = Cluster::new(1, quick()).await;
    let leader = cluster.leader(0).await;
    cluster.wires.isolate(leader);
    eventually("the majority to report another leader", || {
        let found: Vec<_> = (1..=3)
            .filter(|node| *node != leader)
            .map(|node| reported(&cluster, node, 0))
            .collect();
        found[0] == found[1] && found[0].is_some_and(|found| found.0 != leader)
    })
    .await;
    eventually("the old leader to report none", || reported(&cluster, leader, 0).is_none()).await;
}

/// Its state is fresh, but commands through it fail.
#[tokio::test(start_paused = true)]
async fn a_node_that_cannot_call_the_leader_reports_that() {
    let cluster = Cluster::on_this_thread(1, quick()).await;
    while cluster.leader(0).await == 3 {
        let _ = cluster.group(3, 0).transfer_leader(NodeId(1)).await;
    }
    eventually("the leader to respond", || cluster.group(3, 0).status().leader_responds).await;
    cluster.wires.refuse(|request| request.from == 3);
    let is_noticed = || {
        let status = cluster.group(3, 0).status();
        status.leader.is_some()
            && status.age.is_some_and(|age| age < Duration::from_secs(2))
            && !status.leader_responds
    };
    eventually("node 3 to notice", is_noticed).await;
}

/// Nodes with a full disk do not vote. If this one gave up its group, nobody could lead it, and
/// reads would fail, too.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_leader_with_a_full_disk_keeps_a_group_that_nobody_else_can_lead() {
    let heir = undisturbed(1, async |cluster| {
        let leader = cluster.leader(0).await;
        let core = core_of(&cluster.group(leader, 0));
        cluster.wires.isolate(leader % 3 + 1);
        eventually("one node to be missing", || {
            cluster.nodes[&leader].status().reachable.len() == 1
        })
        .await;
        let disk = &cluster.disks[&leader];
        disk.set_capacity(Some(disk.used()));
        eventually("the disk to be full", || !core.log.writable()).await;
        successors(&core, |_| true).pop()
    })
    .await;
    assert_eq!(heir, None);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn state_ages_on_a_follower_whose_disk_is_full() {
    let cluster = Cluster::new(1, quick()).await;
    let leader = cluster.leader(0).await;
    let follower = leader % 3 + 1;
    cluster.add(leader, 0, 1).await.expect("healthy");
    let age_ms = |node| cluster.group(node, 0).age_ms();
    eventually("both to be up to date", || age_ms(follower) < 1000 && age_ms(leader) < 1000).await;
    let disk = &cluster.disks[&follower];
    disk.set_capacity(Some(disk.used()));
    eventually("the node to notice its full disk", || !cluster.nodes[&follower].status().writable)
        .await;
    let sold = cluster.add(leader, 0, 2).await.expect("the others are a quorum");
    eventually("the follower's state to be old", || age_ms(follower) > 3000).await;
    assert!(cluster.group(follower, 0).applied() < sold.position.index);
    eventually("it to be in touch with the leader all the same", || {
        reported(&cluster, follower, 0).is_some()
    })
    .await;
    disk.set_capacity(None);
    eventually("the follower to be up to date again", || age_ms(follower) < 1000).await;
    assert!(cluster.group(follower, 0).applied() >= sold.position.index);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn state_ages_where_a_group_has_halted() {
    let cluster = Cluster::new(1, quick()).await;
    cluster.leader(0).await;
    let halted = || (1..=3).find(|node| cluster.group(*node, 0).status().halted.is_some());
    while halted().is_none() {
        let outcome = cluster
            .group(1, 0)
            .propose(Bytes::from_static(b"halt"), Instant::now() + Duration::from_secs(1))
            .await;
        assert!(outcome.is_err(), "{outcome:?}");
    }
    let node = halted().expect("just seen");
    assert_eq!(reported(&cluster, node, 0), None);
    eventually("its state to be old", || cluster.group(node, 0).age_ms() > 1500).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn what_a_full_disk_makes_impossible_is_refused_at_once() {
    let (read, refused, took) = undisturbed(1, async |cluster| {
        let leader = cluster.leader(0).await;
        let full = leader % 3 + 1;
        let other = (leader + 1) % 3 + 1;
        let has_room = |node: u64| cluster.group(node, 0).status().has_room;
        fill_disk(cluster, full, leader).await;
        let begun = Instant::now();
        cluster.add(full, 0, 1).await.expect("it is forwarded, and the others are a quorum");
        let read = cluster.group(full, 0).read_barrier(begun + SOON).await;
        eventually("all nodes to know that two disks have room", || (1..=3).all(has_room)).await;
        fill_disk(cluster, other, leader).await;
        let refused =
            cluster.group(leader, 0).propose(Bytes::from_static(b"+2"), begun + SOON).await;
        let took = begun.elapsed();
        eventually("all nodes to know that nothing commits", || !(1..=3).any(has_room)).await;
        cluster.disks.values().for_each(|disk| disk.set_capacity(None));
        eventually("all disks to have room", || {
            (1..=3).all(|node| cluster.nodes[&node].status().writable && has_room(node))
        })
        .await;
        cluster.add(full, 0, 4).await.expect("it heals by itself");
        (read, refused, took)
    })
    .await;
    assert_eq!(read, Err(ReadError::DiskFull), "the entry cannot come here");
    assert_eq!(refused.err(), Some(ProposeError::DiskFull), "one of three disks has room");
    assert!(took < SOON / 2, "nobody waited for a deadline");
}

/// A node records the start of a peer on its disk before they work together, because that record
/// exposes an old copy of the peer's data.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_without_a_free_byte_accepts_a_restarted_peer_once_it_has_room() {
    let mut cluster = Cluster::new(1, quick()).await;
    let leader = cluster.leader(0).await;
    let full = leader % 3 + 1;
    let restarted = (leader + 1) % 3 + 1;
    cluster.disks[&full].set_capacity(Some(0));
    cluster.kill(restarted);
    cluster.start(restarted);
    let reachable = |node: u64| cluster.nodes[&node].status().reachable;
    eventually("both to hear only from the third node", || {
        [full, restarted].map(reachable) == [[NodeId(leader)]; 2]
    })
    .await;
    cluster.add(restarted, 0, 1).await.expect("the nodes with room are a quorum");
    assert!(!reachable(full).contains(&NodeId(restarted)), "the start is not recorded yet");
    cluster.disks[&full].set_capacity(None);
    eventually("all nodes to hear from each other", || {
        (1..=3).all(|node| reachable(node).len() == 2)
    })
    .await;
    cluster.converge(0).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nodes_detect_where_their_settings_differ() {
    let cluster = Cluster::new(1, quick()).await;
    for (node, fingerprint) in [(1, 7), (2, 7), (3, 9)] {
        cluster.nodes[&node]
            .announce_settings(BTreeMap::from([("secret".to_owned(), fingerprint)]));
    }
    let found = |node: u64| {
        let found = cluster.nodes[&node].status().settings.remove(0);
        (found.differ, found.has_majority)
    };
    let all = || [1, 2, 3].map(found);
    let expected =
        [(vec![NodeId(3)], true), (vec![NodeId(3)], true), (vec![NodeId(1), NodeId(2)], false)];
    eventually("all nodes to have told each other", || all() == expected).await;
}
