//! Long round trips and lost messages, with production's timeouts. Time is paused.

use std::sync::Arc;
use std::time::Duration;

use boxoffice_cluster_config::ids::{GroupId, NodeId};
use boxoffice_macros::async_trait;
use boxoffice_raft::env::Lane;
use boxoffice_raft::peers::calls::{CallFailure, CallHandler, CallResponse};
use boxoffice_raft::testing::internals::proto::request::Body;
use bytes::Bytes;
use tokio::time::{Instant, sleep};

use super::cluster::{Cluster, eventually};
use super::fitness::{BALANCED, balanced, failed_writes, leaders, terms};

const NEVER: Duration = Duration::from_secs(86_400);

fn ms(count: u64) -> Duration {
    Duration::from_millis(count)
}

/// Sets the round trips between nodes 1 and 2, 1 and 3, and 2 and 3, in milliseconds.
fn set_round_trips(cluster: &Cluster, times: [u64; 3]) {
    cluster.wires.delay(move |_, call| ms(times[(call.from + call.to) as usize - 3]));
}

#[tokio::test(start_paused = true)]
#[ignore = "campaign"]
async fn a_distant_node_gives_up_leading_and_is_named() {
    for time in [150, 450, 900, 3_000] {
        let cluster = balanced().await;
        set_round_trips(&cluster, [time, time, 0]);
        sleep(Duration::from_secs(18)).await;
        assert!(!leaders(&cluster).contains(&1), "{time} ms");
        assert_eq!(failed_writes(&cluster, &[2, 3], 2).await, 0, "{time} ms");

        let round_trips = cluster.nodes[&2].status().round_trips;
        let [far, near] = [1, 3].map(|node| round_trips[&NodeId(node)]);
        assert!(far.is_slow && far.time >= ms(time) && !near.is_slow, "{round_trips:?}");
    }
}

#[tokio::test(start_paused = true)]
#[ignore = "campaign"]
async fn a_distant_leader_is_replaced_at_the_second_gap_of_its_lease() {
    for time in [400, 450, 500, 600] {
        let cluster = balanced().await;
        set_round_trips(&cluster, [time, time, 0]);
        sleep(Duration::from_secs(4)).await;
        assert!(!leaders(&cluster).contains(&1), "{time} ms");
        let before = terms(&cluster);
        assert_eq!(failed_writes(&cluster, &[2, 3], 4).await, 0, "{time} ms");
        assert_eq!(terms(&cluster), before, "{time} ms");
    }
}

#[tokio::test(start_paused = true)]
#[ignore = "campaign"]
async fn gaps_that_every_leader_would_have_move_none() {
    let cluster = balanced().await;
    let before = terms(&cluster);
    set_round_trips(&cluster, [450; 3]);
    sleep(Duration::from_secs(25)).await;
    assert_eq!(terms(&cluster), before);
}

#[tokio::test(start_paused = true)]
#[ignore = "campaign"]
async fn zones_and_a_shared_distance_move_no_leader() {
    for times in [[80, 80, 2], [30, 60, 80], [200, 200, 200]] {
        let cluster = balanced().await;
        let before = terms(&cluster);
        set_round_trips(&cluster, times);
        assert_eq!(failed_writes(&cluster, &[1, 2, 3], 18).await, 0, "{times:?}");
        assert_eq!(terms(&cluster), before, "{times:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn leaders_are_balanced_although_all_nodes_are_far_apart() {
    let cluster = balanced().await;
    set_round_trips(&cluster, [200; 3]);
    cluster.group(1, 0).transfer_leader(NodeId(3)).await.unwrap();
    eventually("balanced leaders", || leaders(&cluster) == BALANCED).await;
}

#[tokio::test(start_paused = true)]
async fn a_leader_whose_heartbeats_get_no_reply_is_replaced_although_its_pings_do() {
    let cluster = balanced().await;
    cluster.wires.delay(|_, call| match call.body {
        Some(Body::Append(_)) if call.from == 1 => NEVER,
        _ => Duration::ZERO,
    });
    sleep(Duration::from_secs(2)).await;
    assert_eq!(failed_writes(&cluster, &[1, 2, 3], 2).await, 0);
}

/// On a congested link, pings can wait for seconds while entries keep the leader's lease alive.
#[tokio::test(start_paused = true)]
#[ignore = "campaign"]
async fn a_leader_that_learns_too_late_of_fitter_nodes_is_replaced() {
    for (from_leader, to_leader) in
        [(ms(900), ms(900)), (NEVER, NEVER), (NEVER, ms(0)), (ms(300), ms(900))]
    {
        let cluster = balanced().await;
        cluster.wires.delay(move |_, call| match call.body {
            Some(Body::Ping(_)) if call.from == 1 => from_leader,
            Some(Body::Ping(_)) if call.to == 1 => to_leader,
            _ => Duration::ZERO,
        });
        sleep(Duration::from_secs(18)).await;
        assert!(!leaders(&cluster).contains(&1), "{from_leader:?}, {to_leader:?}");
        assert_eq!(failed_writes(&cluster, &[2, 3], 2).await, 0);
    }
}

#[tokio::test(start_paused = true)]
#[ignore = "campaign"]
async fn late_pings_between_all_nodes_move_no_leader() {
    let cluster = balanced().await;
    let before = terms(&cluster);
    cluster.wires.delay(|_, call| match call.body {
        Some(Body::Ping(_)) => ms(900),
        _ => Duration::ZERO,
    });
    sleep(Duration::from_secs(25)).await;
    assert_eq!(terms(&cluster), before);
}

#[tokio::test(start_paused = true)]
#[ignore = "campaign"]
async fn entries_are_sent_again_if_they_are_lost_but_not_if_the_link_is_slow() {
    let cluster = balanced().await;
    let write = || cluster.group(1, 0);
    cluster.wires.delay(|lane, _| if lane == Lane::Data { ms(20_000) } else { Duration::ZERO });
    let begun = Instant::now();
    write().propose("+1".into(), begun + ms(21_000)).await.unwrap();

    cluster.wires.heal();
    sleep(ms(30_000)).await;
    let lost_until = Instant::now() + ms(100);
    cluster.wires.delay(move |lane, _| match lane {
        Lane::Data if Instant::now() < lost_until => NEVER,
        _ => Duration::ZERO,
    });
    write().propose("+1".into(), lost_until + ms(2_200)).await.unwrap();
}

#[tokio::test(start_paused = true)]
#[ignore = "campaign"]
async fn a_node_gets_no_group_while_it_catches_up_with_another() {
    let cluster = balanced().await;
    cluster.wires.refuse(|call| match &call.body {
        Some(Body::Append(append)) => (call.to, call.group) == (1, 1) && !append.entries.is_empty(),
        _ => false,
    });
    failed_writes(&cluster, &[2], 4).await;
    cluster.group(1, 0).transfer_leader(NodeId(3)).await.unwrap();
    sleep(Duration::from_secs(10)).await;
    assert_eq!(leaders(&cluster)[0], 3);

    cluster.wires.heal();
    eventually("balanced leaders", || leaders(&cluster) == BALANCED).await;
}

#[tokio::test(start_paused = true)]
async fn a_node_expects_a_leader_only_while_it_reaches_a_majority() {
    let cluster = balanced().await;
    cluster.wires.refuse(|call| call.from == 1 || matches!(call.body, Some(Body::Vote(_))));
    let status = || cluster.group(3, 0).status();
    sleep(ms(2_500)).await;
    assert_eq!((status().leader, status().expects_leader), (None, true));
    cluster.wires.isolate(3);
    sleep(ms(2_000)).await;
    assert_eq!((status().leader, status().expects_leader), (None, false));
}

/// With heavy packet loss at the leader, single connections stall until they are replaced.
#[tokio::test(start_paused = true)]
#[ignore = "campaign"]
async fn a_follower_waits_out_a_stalled_connection_to_the_leader() {
    for stalled in [(1, 3), (3, 1)] {
        let cluster = balanced().await;
        cluster
            .wires
            .delay(move |_, call| if (call.from, call.to) == stalled { NEVER } else { ms(0) });
        sleep(Duration::from_secs(7)).await;
        let status = cluster.group(3, 0).status();
        assert!(status.leader_responds || status.expects_leader, "{stalled:?}");
    }
}

/// Answers every call after this time.
struct Replica(Duration);

#[async_trait]
impl CallHandler for Replica {
    fn accepts(&self, _group: GroupId, _insists: bool) -> bool {
        true
    }

    async fn respond(self: Arc<Self>, _group: GroupId, request: Bytes) -> CallResponse {
        sleep(self.0).await;
        CallResponse { first: request, more: None }
    }
}

#[tokio::test(start_paused = true)]
async fn a_call_waits_for_a_busy_replica_but_only_half_a_second_for_a_frozen_one() {
    let cluster = balanced().await;
    let replica: Arc<dyn CallHandler> = Arc::new(Replica(ms(3_000)));
    cluster.nodes.values().for_each(|node| node.calls().serve(Arc::downgrade(&replica)));
    let call = async || {
        let begun = Instant::now();
        let calls = cluster.nodes[&3].calls();
        let answer = calls.call(GroupId(0), None, "hold".into(), false, begun + ms(5_000)).await;
        (answer.map(drop), begun.elapsed().as_millis() / 100)
    };
    assert_eq!(call().await, (Ok(()), 30));

    cluster.wires.freeze(1);
    assert_eq!(call().await, (Err(CallFailure::Lost), 5));
    assert_eq!(call().await, (Ok(()), 30), "the next call goes to the other replica");
}
