//! Timestamps: an effect has a later stamp than its cause, and a group that is ahead does not
//! affect the others.

use std::time::Duration;

use boxoffice_cluster_config::ids::NodeId;
use boxoffice_raft::env::Lane;
use boxoffice_raft::group::Group;
use boxoffice_raft::peers::CallError;
use boxoffice_raft::state_machine::Stamp;
use boxoffice_raft::testing::internals::core_of;
use boxoffice_raft::testing::internals::proto::{
    self, forward_outcome::Result as Outcome, refused::Reason, reply, request,
};
use bytes::Bytes;
use tokio::time::Instant;

use super::cluster::{Cluster, SOON, eventually, quick, undisturbed};

const HOUR_US: u64 = 3_600_000_000;

/// Forwards a command to a group's leader. The command depends on an entry with this stamp. Tries
/// again while the leader has no contact with a quorum, as after a stall.
async fn forward(group: &Group, leader: u64, after_us: u64) -> Result<reply::Body, CallError> {
    let command = proto::ForwardedCommand {
        command: Bytes::from_static(b"+10"),
        deadline_ms: 30_000,
        ..Default::default()
    };
    let body = request::Body::Forward(proto::Forward { commands: vec![command], after_us });
    loop {
        match core_of(group).peers.call(leader, group.id().0, Lane::Data, body.clone(), SOON).await
        {
            Ok(reply::Body::Forwarded(reply))
                if reply.outcomes[0].result() == Outcome::NoLeader =>
            {
                eventually("a leader with a quorum", || group.status().leader.is_some()).await;
                if group.status().leader != Some(NodeId(leader)) {
                    return Ok(reply::Body::Forwarded(reply));
                }
            }
            other => return other,
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_command_is_stamped_after_its_cause_and_refused_when_that_is_ahead_of_cluster_time() {
    let (after_us, later, refused, sum) = undisturbed(2, async |cluster| {
        cluster.add(1, 0, 1).await.expect("healthy");
        let leader = cluster.leader(0).await;
        let group = cluster.group(leader % 3 + 1, 0);
        let after_us = group.now_us() + 700_000;
        let later = forward(&group, leader, after_us).await;
        let refused = forward(&group, leader, group.now_us() + HOUR_US).await;
        (after_us, later, refused, cluster.state(leader, 0).sum)
    })
    .await;
    let Ok(reply::Body::Forwarded(later)) = later else { panic!("{later:?}") };
    assert!(later.outcomes[0].at_us > after_us, "{later:?} follows from an entry of {after_us}");
    assert!(matches!(refused, Err(CallError::Refused(Reason::TimeAhead, _))), "{refused:?}");
    assert_eq!(sum, 11, "what is refused is not executed");
}

/// An acknowledgement in one group depends on a delivery in another. A restore to any point in time
/// must not keep the first without the second.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_effect_in_another_group_is_stamped_after_its_cause() {
    let mut node = 1;
    while node <= 3 {
        let (cause, effect, now_us) = undisturbed(2, async |cluster| {
            cluster.add(node, 0, 1).await.expect("healthy");
            let leader = cluster.group(cluster.leader(0).await, 0);
            // The clock of this group's leader is a little ahead of the others.
            let ahead = Stamp {
                at_us: leader.now_us() + 900_000,
                steady_us: leader.steady_us(),
                ..Stamp::default()
            };
            core_of(&leader).progress.clock.note(ahead);
            let cause = cluster.add(node, 0, 2).await;
            (cause, cluster.add(node, 1, 3).await, leader.now_us())
        })
        .await;
        let cause = cause.expect("healthy");
        let effect = effect.expect("healthy");
        assert!(cause.at_us < effect.at_us, "through node {node}: {cause:?}, {effect:?}");
        // If the machine stalled in between, the clocks alone had the same effect. Then try again.
        node += u64::from(now_us < cause.at_us);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_group_that_is_ahead_of_cluster_time_is_reset_from_any_node() {
    let (ahead, reset, after, now_us) = undisturbed(1, async |cluster| {
        cluster.add(1, 0, 1).await.expect("healthy");
        let leader = cluster.leader(0).await;
        let group = cluster.group(leader, 0);
        // Like an entry that was written while clocks were fast.
        let steady_us = group.steady_us();
        core_of(&group).progress.clock.note(Stamp {
            at_us: group.now_us() + 8 * HOUR_US,
            steady_us,
            ..Stamp::default()
        });
        let ahead = cluster.add(1, 0, 2).await;
        let is_ahead = |node: u64| cluster.group(node, 0).status().ahead_us > 7 * HOUR_US;
        eventually("all nodes to see it", || (1..=3).all(is_ahead)).await;
        let reset = cluster
            .group(leader % 3 + 1, 0)
            .reset_time(Default::default(), Instant::now() + SOON)
            .await;
        let after = cluster.add(1, 0, 3).await;
        eventually("no node to be ahead", || {
            (1..=3).all(|node| cluster.group(node, 0).status().ahead_us == 0)
        })
        .await;
        cluster.converge(0).await;
        (ahead, reset, after, group.now_us())
    })
    .await;
    assert!(ahead.expect("taken").at_us > now_us + 7 * HOUR_US, "time does not go back by itself");

    let reset = reset.expect("taken");
    let after = after.expect("taken");
    assert!(
        reset.at_us < after.at_us && after.at_us <= now_us + 1_000_000,
        "{reset:?}, {after:?}, now {now_us}"
    );
}

/// Workers wake while an entry is applied. This one halts the group, so its apply never completes.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_stamp_is_observed_before_its_entry_is_applied() {
    let cluster = Cluster::new(1, quick()).await;
    cluster.add(1, 0, 1).await.expect("healthy");
    let node = loop {
        let halt = Bytes::from_static(b"halt");
        let _ = cluster.group(1, 0).propose(halt, Instant::now() + Duration::from_secs(5)).await;
        if let Some(node) = (1..=3).find(|node| cluster.group(*node, 0).status().halted.is_some()) {
            break node;
        }
    };
    let observed_us = core_of(&cluster.group(node, 0)).time.observed_us();
    assert!(observed_us >= cluster.state(node, 0).last.at_us);
}
