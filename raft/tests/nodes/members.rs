//! Nodes join and leave under load: learners catch up by snapshot, voters change, and leaders and
//! dead nodes are removed.

use std::collections::BTreeSet;

use boxoffice_cluster_config::ids::NodeId;
use boxoffice_raft::group::membership::{MembershipError, MembershipStep, TargetMembers};
use boxoffice_raft::options::Tuning;
use boxoffice_raft::testing::internals::{Membership, core_of};
use openraft::EntryPayload;
use openraft::impls::EmptyNode;
use tokio::time::Instant;

use super::cluster::{Cluster, SOON, Writers, eventually, quick};

/// Frequent snapshots and a short log, so that a node that joins late needs a snapshot.
fn forgetful() -> Tuning {
    Tuning {
        snapshot_every_entries: 20,
        keep_entries: 5,
        lag_entries_max: 30,
        chunk_bytes: 4096,
        ..quick()
    }
}

fn ids(nodes: &[u64]) -> BTreeSet<NodeId> {
    nodes.iter().copied().map(NodeId).collect()
}

fn shape(voters: &[u64], members: &[u64]) -> TargetMembers {
    TargetMembers { from: Default::default(), voters: ids(voters), members: ids(members) }
}

/// One step from the membership that a node knows.
async fn step(
    cluster: &Cluster,
    via: u64,
    group: u32,
    shape: &TargetMembers,
) -> Result<MembershipStep, MembershipError> {
    let group = cluster.group(via, group);
    group.change_members(&TargetMembers { from: group.status().membership, ..shape.clone() }).await
}

/// Repeats steps on a node until a group has the target members. Returns the steps.
async fn change_members(
    cluster: &Cluster,
    via: u64,
    group: u32,
    shape: &TargetMembers,
) -> Vec<String> {
    let begun = Instant::now();
    let mut done = Vec::new();
    loop {
        match step(cluster, via, group, shape).await {
            Ok(MembershipStep::Done { .. }) => return done,
            Ok(MembershipStep::Stepped(what)) => done.push(what),
            Ok(MembershipStep::Waiting(_)) | Err(_) => {
                tokio::time::sleep(std::time::Duration::from_millis(20)).await
            }
        }
        assert!(begun.elapsed() < SOON, "waited too long for {shape:?}, after {done:?}");
    }
}

fn voters(cluster: &Cluster, node: u64, group: u32) -> (BTreeSet<NodeId>, BTreeSet<NodeId>) {
    let status = cluster.group(node, group).status();
    (status.voters.into_iter().collect(), status.learners.into_iter().collect())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_joins_by_snapshot_under_load_and_replaces_another() {
    let mut cluster = Cluster::new(1, forgetful()).await;
    cluster.leader(0).await;
    let writers = Writers::start(&cluster, 0, &[1, 2]);
    writers.progress(60).await;
    eventually("the log to forget its beginning", || {
        cluster.group(1, 0).status().purged_index > 20
    })
    .await;
    cluster.join(4);
    let outdated = TargetMembers {
        from: cluster.group(1, 0).status().membership,
        ..shape(&[1, 2, 3], &[1, 2, 3])
    };
    change_members(&cluster, 1, 0, &shape(&[1, 2, 3], &[1, 2, 3, 4])).await;
    let late = cluster.group(1, 0).change_members(&outdated).await;
    assert!(
        matches!(late, Ok(MembershipStep::Waiting(_)) | Err(_)),
        "a paused reconciler removes no new replica: {late:?}"
    );
    writers.progress(20).await;
    eventually("node 4 to learn", || voters(&cluster, 4, 0) == (ids(&[1, 2, 3]), ids(&[4]))).await;
    change_members(&cluster, 4, 0, &shape(&[1, 2, 4], &[1, 2, 3, 4])).await;
    writers.progress(20).await;
    let done = change_members(&cluster, 1, 0, &shape(&[1, 2, 4], &[1, 2, 4])).await;
    assert_eq!(done, ["removed the replica on n3"]);

    // The groups do not tell node 3 that it was removed. Its peers refuse it, and it does not
    // disturb them.
    cluster.meet(&[1, 2, 4], &[3]);
    eventually("node 3 to learn that it was removed", || {
        cluster.nodes[&3].status().expelled.is_some()
    })
    .await;
    let lost = cluster
        .group(3, 0)
        .propose("+1".into(), Instant::now() + std::time::Duration::from_millis(300))
        .await;
    assert!(lost.is_err(), "{lost:?}");

    // A stalling machine also causes elections. Then try again.
    for attempt in 1.. {
        let term = cluster.term(0);
        writers.progress(50).await;
        if (1..=2).all(|node| cluster.group(node, 0).status().term <= term) {
            break;
        }
        assert!(attempt < 5, "the removed node causes elections");
    }
    cluster.kill(3);
    let written = writers.stop().await;
    cluster.converge(0).await;
    for node in [1, 2, 4] {
        written.check(&cluster.state(node, 0));
    }

    // After a restart, node 4 finds the others through its own address book.
    cluster.kill(4);
    cluster.kill(1);
    cluster.start(4);
    cluster.add(4, 0, 7).await.expect("nodes 2 and 4 are a majority");
    cluster.start(3);
    eventually("node 3 to be told again", || cluster.nodes[&3].status().expelled.is_some()).await;
    cluster.add(2, 0, 8).await.expect("nobody minds node 3");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn leaders_and_dead_nodes_are_removed() {
    let mut cluster = Cluster::new(2, quick()).await;
    for group in 0..2 {
        cluster.add(1, group, 1).await.expect("healthy");
    }
    cluster.join(4);
    change_members(&cluster, 1, 0, &shape(&[1, 2, 3], &[1, 2, 3, 4])).await;
    cluster.converge(0).await;

    // The leader of group 0 loses its vote. It transfers leadership first.
    let leader = cluster.leader(0).await;
    let rest: Vec<u64> = (1..=4).filter(|node| *node != leader).collect();
    let done = change_members(&cluster, rest[0], 0, &shape(&rest, &[1, 2, 3, 4])).await;
    assert!(
        done.iter().any(|what| what.contains(&format!("transferred leadership from n{leader}"))),
        "{done:?}"
    );
    eventually("the old leader to follow", || {
        voters(&cluster, leader, 0) == (ids(&rest), ids(&[leader]))
    })
    .await;
    cluster.add(leader, 0, 2).await.expect("it still forwards");

    // It dies, and is removed from both groups.
    cluster.kill(leader);
    for group in 0..2 {
        change_members(&cluster, rest[0], group, &shape(&rest, &rest)).await;
        cluster.add(4, group, 3).await.expect("healthy");
        cluster.converge(group).await;
    }

    // Two of three nodes are left. No voter is replaced now, because the remaining node could not
    // commit anything.
    let stays = rest[0];
    let dead = rest[1];
    cluster.kill(dead);
    cluster.leader(0).await;
    let missing = shape(&[stays, dead, 9], &[stays, dead, 9]);
    let refused = step(&cluster, stays, 0, &missing).await;
    assert!(!matches!(refused, Ok(MembershipStep::Done { .. })), "{refused:?}");

    let nobody = step(&cluster, stays, 0, &shape(&[], &[stays])).await;
    assert!(
        matches!(nobody, Err(MembershipError::Failed(_) | MembershipError::NoLeader)),
        "{nobody:?}"
    );

    let strange = step(&cluster, stays, 0, &shape(&[dead], &[stays, dead])).await;
    assert!(!matches!(strange, Ok(MembershipStep::Done { .. })), "a dead node alone: {strange:?}");
    cluster.add(stays, 0, 4).await.expect("the others decide on");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_interrupted_change_is_completed_by_the_next_leader() {
    let mut cluster = Cluster::new(1, quick()).await;
    cluster.add(1, 0, 1).await.expect("healthy");
    cluster.join(4);
    change_members(&cluster, 1, 0, &shape(&[1, 2, 3], &[1, 2, 3, 4])).await;
    cluster.converge(0).await;
    let leader = cluster.leader(0).await;
    let kept: Vec<u64> = (1..=3).filter(|node| *node != leader).chain([4]).collect();
    let nodes =
        (1..=4).map(|node| (node, EmptyNode::new())).collect::<std::collections::BTreeMap<_, _>>();
    let joint =
        Membership::new(vec![BTreeSet::from([1, 2, 3]), kept.iter().copied().collect()], nodes)
            .expect("sound");
    let raft = core_of(&cluster.group(leader, 0)).raft().expect("running");
    raft.append_membership(joint, EntryPayload::Blank, []).await.expect("both sets are there");
    cluster.kill(leader);
    cluster.leader(0).await;
    let done = change_members(&cluster, 4, 0, &shape(&kept, &kept)).await;
    assert_eq!(
        done.first().map(String::as_str),
        Some("completed an interrupted membership change"),
        "{done:?}"
    );
    cluster.add(4, 0, 2).await.expect("healthy");
    eventually("node 4 to know the members", || voters(&cluster, 4, 0) == (ids(&kept), ids(&[])))
        .await;
    cluster.converge(0).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_operator_chooses_the_leader() {
    let cluster = Cluster::new(1, quick()).await;
    for to in [2, 3, 1] {
        let begun = Instant::now();
        while cluster.leader(0).await != to {
            // This works from any node. Try again if there was an election in between.
            let _ = cluster.group(1, 0).hand_over(NodeId(to), true).await;
            assert!(begun.elapsed() < SOON, "node {to} does not lead");
        }
    }
    let stranger = cluster.group(2, 0).hand_over(NodeId(9), false).await;
    assert!(stranger.is_err(), "{stranger:?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn restarted_voters_take_commands_although_most_members_never_started() {
    let mut cluster = Cluster::new(1, quick()).await;
    cluster.meet(&[1, 2, 3, 4, 5, 6], &[]);
    (1..=3).for_each(|node| cluster.kill(node));
    (1..=2).for_each(|node| cluster.start(node));
    assert_eq!(cluster.nodes[&1].book().members.len(), 6);
    cluster.add(1, 0, 1).await.expect("two of three voters are a quorum");
}
