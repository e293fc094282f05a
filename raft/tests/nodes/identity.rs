//! Foreign nodes, wrong addresses, old copies and lost data.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use boxoffice_cluster_config::ids::{ClusterName, GroupId, NodeId};
use boxoffice_raft::disk::{Disk, SimDisk};
use boxoffice_raft::env::{Env, PeerRequest};
use boxoffice_raft::error::StartError;
use boxoffice_raft::node::RaftNode;
use boxoffice_raft::options::RaftOptions;
use boxoffice_raft::state_machine::Machines;
use boxoffice_raft::testing::internals::proto::{self, refused::Reason, reply, request};
use tokio::time::Instant;

use super::cluster::{Cluster, DATA_DIR, cluster_name, eventually, quick};
use super::counter::Counter;

fn ping(cluster: &str, cluster_id: u64, from: u64, to: u64) -> proto::Request {
    let body = Some(request::Body::Ping(proto::Ping::default()));
    proto::Request {
        cluster: cluster.to_owned().into(),
        cluster_id,
        from,
        to,
        from_start: 9,
        body,
        ..Default::default()
    }
}

async fn refusal_of(cluster: &Cluster, request: proto::Request) -> Option<Reason> {
    match cluster.nodes[&1].peer_service().handle(PeerRequest(request)).await.0.body {
        Some(reply::Body::Refused(refused)) => Some(refused.reason()),
        _ => None,
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn calls_from_foreign_nodes_and_for_other_nodes_are_refused() {
    let cluster = Cluster::new(1, quick()).await;
    let id = cluster.id().to_wire();
    assert_eq!(
        refusal_of(&cluster, ping(&cluster_name().0, id ^ 2, 2, 1)).await,
        Some(Reason::WrongCluster),
        "only the name is the same"
    );
    assert_eq!(
        refusal_of(&cluster, ping(&cluster_name().0, 0, 2, 1)).await,
        Some(Reason::NotReady),
        "an empty node"
    );

    let ping = |name: &str, from, to| ping(name, id, from, to);
    assert_eq!(refusal_of(&cluster, ping("other", 2, 1)).await, Some(Reason::WrongCluster));
    assert_eq!(refusal_of(&cluster, ping(&cluster_name().0, 2, 3)).await, Some(Reason::WrongNode));
    assert_eq!(refusal_of(&cluster, ping(&cluster_name().0, 7, 1)).await, Some(Reason::WrongNode));
    eventually("node 1 to hear node 2", || !cluster.nodes[&1].status().reachable.is_empty()).await;
    let starts = [1, 2].map(|node: u64| cluster.nodes[&node].boot().nonce);
    let call = |from_start, to_start, group| {
        let body = Some(request::Body::ReadIndex(proto::ReadIndex::default()));
        proto::Request { from_start, to_start, group, body, ..ping(&cluster_name().0, 2, 1) }
    };
    assert_eq!(
        refusal_of(&cluster, call(starts[1], starts[0], 99)).await,
        Some(Reason::UnknownGroup)
    );
    assert_eq!(
        refusal_of(&cluster, call(9, starts[0], 99)).await,
        Some(Reason::UnknownStart),
        "of the caller"
    );
    assert_eq!(
        refusal_of(&cluster, call(starts[1], 9, 99)).await,
        Some(Reason::UnknownStart),
        "of the receiver"
    );
    assert_eq!(
        refusal_of(&cluster, ping(&cluster_name().0, 2, 1)).await,
        None,
        "this is how nodes learn of a start"
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn contradictory_options_and_foreign_data_are_refused() {
    let mut cluster = Cluster::new(1, quick()).await;
    cluster.kill(1);
    let env = Env {
        disk: Arc::new(cluster.disks[&1].clone()),
        peers: Some(Arc::new(cluster.wires.clone())),
        ..Env::real()
    };
    let start = |change: fn(&mut RaftOptions)| {
        let mut options = cluster.options(1);
        change(&mut options);
        let machines: Machines = Arc::new(|_| Box::new(Counter(Arc::default())));
        RaftNode::start(options, env.clone(), machines).err()
    };
    assert!(matches!(
        start(|options| options.cluster = ClusterName("other".into())),
        Some(StartError::ForeignData { .. })
    ));
    assert!(matches!(
        start(|options| options.node = NodeId(2)),
        Some(StartError::ForeignData { .. })
    ));
    assert!(matches!(start(|options| options.node = NodeId(9)), Some(StartError::Options(_))));
    assert!(matches!(start(|options| options.groups.clear()), Some(StartError::Options(_))));
    assert!(matches!(
        start(|options| options.tuning.heartbeat_ms = 10_000),
        Some(StartError::Options(_))
    ));
    assert!(start(|_| {}).is_none(), "none of this hurt the data");
}

/// How a node loses data.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Loss {
    /// Its disk is empty.
    Disk,
    /// Its disk is empty again at each start.
    DiskEachTime,
    /// Its data directory is replaced by a copy that was taken while the node was stopped.
    OldCopy,
    /// Its whole machine is rolled back to a state in which the node was running.
    RolledBack,
}

/// Nodes 1 and 3 commit an entry. If node 3 then forgot it and still took part, nodes 2 and 3 could
/// decide differently.
async fn nothing_is_decided_twice(loss: Loss) {
    let mut cluster = Cluster::new(2, quick()).await;
    cluster.add(3, 0, 1).await.expect("all are well");
    cluster.converge(0).await;
    cluster.kill(3);
    let stopped = cluster.disks[&3].fork();
    cluster.start(3);
    cluster.add(3, 0, 2).await.expect("node 3 is back");
    cluster.converge(0).await;
    let running = cluster.disks[&3].fork();
    cluster.kill(2);
    cluster.add(1, 0, 4).await.expect("nodes 1 and 3 are a majority");
    cluster.kill(3);
    let lost = match loss {
        Loss::Disk | Loss::DiskEachTime => SimDisk::new(),
        Loss::OldCopy => stopped,
        Loss::RolledBack => running,
    };
    lost.kill();
    lost.restart();
    let own = cluster.disks.insert(3, lost).expect("it had one");
    for round in 0..5 {
        cluster.start(3);
        eventually("node 3 to be refused", || cluster.nodes[&3].status().expelled.is_some()).await;
        cluster.kill(3);
        if loss == Loss::DiskEachTime {
            cluster.disks.insert(3, SimDisk::new());
        }
        if round % 2 == 0 {
            cluster.kill(1);
            cluster.start(1);
        }
    }
    cluster.kill(1);
    cluster.start(2);
    cluster.start(3);
    let deadline = Instant::now() + Duration::from_millis(2000);
    let two = cluster.group(2, 0);
    let three = cluster.group(3, 0);
    let decided =
        tokio::join!(two.propose("+100".into(), deadline), three.propose("+200".into(), deadline));
    assert!(
        decided.0.is_err() && decided.1.is_err(),
        "decided without what node 3 forgot: {decided:?}"
    );

    cluster.kill(3);
    cluster.disks.insert(3, own);
    cluster.start(3);
    cluster.add(3, 0, 8).await.expect("with its own data it takes part");
    cluster.start(1);
    cluster.converge(0).await;
    let numbers = cluster.state(1, 0).numbers;
    assert!(
        [1, 2, 4, 8].iter().all(|number| numbers.contains(number)) && !numbers.contains(&200),
        "{numbers:?}"
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_that_lost_its_disk_never_takes_part_again() {
    nothing_is_decided_twice(Loss::Disk).await;
    nothing_is_decided_twice(Loss::DiskEachTime).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_with_an_old_copy_of_its_data_never_takes_part_again() {
    nothing_is_decided_twice(Loss::OldCopy).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_that_was_rolled_back_while_it_ran_never_takes_part_again() {
    nothing_is_decided_twice(Loss::RolledBack).await;
}

/// Starts a process on a copy of a node's data, at an address that no peer knows, as on another
/// machine.
fn start_elsewhere(cluster: &Cluster, node: u64, disk: &SimDisk) -> RaftNode {
    disk.kill();
    disk.restart();
    let env = Env {
        disk: Arc::new(disk.for_process()),
        peers: Some(Arc::new(cluster.wires.clone())),
        on_log_failure: Some(Arc::new(|_| {})),
        ..Env::real()
    };
    let machines: Machines = Arc::new(|_| Box::new(Counter(Arc::default())));
    RaftNode::start(cluster.options(node), env, machines).expect("a copy starts")
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn of_two_processes_with_the_same_data_one_takes_part() {
    let mut cluster = Cluster::new(1, quick()).await;
    cluster.add(3, 0, 1).await.expect("all are well");
    cluster.converge(0).await;
    let copy = start_elsewhere(&cluster, 3, &cluster.disks[&3].fork());
    for number in 2..20 {
        cluster.add(3, 0, number).await.expect("node 3 is not disturbed");
    }
    cluster.kill(1);
    cluster.kill(3);
    let deadline = Instant::now() + Duration::from_millis(2000);
    let group = copy.group(GroupId(0)).expect("it has all groups");
    let two = cluster.group(2, 0);
    let other = group;
    let decided =
        tokio::join!(two.propose("+100".into(), deadline), other.propose("+200".into(), deadline));
    assert!(decided.0.is_err() && decided.1.is_err(), "a copy made a majority: {decided:?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn what_a_node_acknowledged_is_remembered_over_restarts_of_its_peers() {
    let mut cluster = Cluster::new(1, quick()).await;
    cluster.add(3, 0, 1).await.expect("all are well");
    cluster.converge(0).await;
    let old = cluster.disks[&3].fork();
    cluster.kill(2);
    cluster.add(1, 0, 2).await.expect("nodes 1 and 3 are a majority");
    cluster.kill(3);

    // Stop it in order. Otherwise, up to a second of the records may be missing.
    let stopped = cluster.nodes.remove(&1).expect("it runs");
    stopped.shutdown().await;
    cluster.start(1);
    old.kill();
    old.restart();
    cluster.disks.insert(3, old);
    cluster.start(3);
    eventually("node 3 to be refused", || cluster.nodes[&3].status().expelled.is_some()).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_that_stops_replaces_its_deleted_identity() {
    let mut cluster = Cluster::new(1, quick()).await;
    cluster.disks[&1].remove(&Path::new(DATA_DIR).join("identity")).unwrap();
    cluster.nodes[&1].shutdown().await;
    cluster.kill(1);
    cluster.start(1);
    cluster.add(1, 0, 1).await.expect("it takes part again");
}
