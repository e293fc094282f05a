//! Groups with a restored state, and the history that a node provides.

use std::io;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use boxoffice_cluster_config::ids::{ClusterId, GroupId, NodeId};
use boxoffice_raft::disk::{Disk, SimDisk};
use boxoffice_raft::env::Env;
use boxoffice_raft::node::RaftNode;
use boxoffice_raft::options::{Listen, RaftOptions, Tuning};
use boxoffice_raft::peers::bootstrap::prepare;
use boxoffice_raft::state_machine::{Frozen, Machines, Stamp, StateMachine};
use boxoffice_raft::storage::history::{
    NewIncarnation, Seed, StoppedNode, batch_of, first_index, seed, seed_on,
};
use bytes::Bytes;
use parking_lot::Mutex;
use tokio::time::Instant;

use super::cluster::{
    Cluster, DATA_DIR, add_once, book, bootstrap, cluster_name, eventually, quick, sum,
};
use super::counter::{Counter, State};

const GROUP: GroupId = GroupId(1);

fn start(dir: &Path, shown: &Arc<Mutex<State>>) -> RaftNode {
    let options = RaftOptions {
        shard: Default::default(),
        shards: Default::default(),
        cluster: cluster_name(),
        node: NodeId(1),
        data_dir: dir.to_owned(),
        members: [(NodeId(1), "n1:1".to_owned())].into(),
        listen: Listen::Nowhere,
        tls: None,
        groups: vec![GROUP],
        level: 0,
        peer_level_min: 0,
        tuning: Tuning { snapshot_every_entries: 20, keep_entries: 5, ..quick() },
    };
    let shown = shown.clone();
    let machines: Machines = Arc::new(move |_| Box::new(Counter::shown_in(shown.clone())));
    RaftNode::start(options, Env::real(), machines).expect("the node starts")
}

async fn add(node: &RaftNode, number: u64) -> (u64, u64) {
    let group = node.group(GROUP).expect("it is there");
    let position = add_once(&group, number).await.expect("committed").position;
    (position.incarnation, position.index)
}

/// Replays everything that a stopped node has into a counter.
fn replayed(dir: &Path) -> (Counter, Stamp) {
    let stopped = StoppedNode::open(dir, [GROUP].into_iter()).expect("it is stopped");
    assert_eq!((stopped.cluster.clone(), stopped.node), (cluster_name(), NodeId(1)));
    let history = &stopped.groups[&GROUP];
    let mut counter = Counter(Arc::default());
    let mut next = 1;
    let mut last = Stamp::default();
    if let Some(base) = history.base() {
        counter
            .restore(base.last.index, &mut base.frames().expect("readable"))
            .expect("frames of a counter");
        assert_eq!(counter.digest(), base.digest);
        next = base.last.index + 1;
        last = base.stamp;
    }

    while next <= history.last() {
        for entry in history.entries(next..history.last() + 1, 64).expect("they are there") {
            next = entry.id.index + 1;
            if let Some((stamp, commands)) = batch_of(entry.payload).expect("one of ours") {
                last = stamp.after(last);
                let position = boxoffice_raft::state_machine::Position {
                    incarnation: 0,
                    group: GROUP,
                    index: entry.id.index,
                };
                counter.apply(position, last, &commands, None).expect("numbers");
            }
        }
    }
    (counter, last)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_group_continues_from_a_restored_state_in_a_new_incarnation() {
    let old = tempfile::tempdir().unwrap();
    let new = tempfile::tempdir().unwrap();
    let shown = Arc::default();
    let node = start(old.path(), &shown);
    bootstrap(&node).await;
    let group = node.group(GROUP).expect("it is there");
    group.keep_entries_after(Some(3));
    for number in 1..=60 {
        assert_eq!(add(&node, number).await.0, 0);
    }
    eventually("a snapshot", || group.history().base().is_some_and(|base| base.last.index >= 40))
        .await;
    assert!(group.history().entries(4..9, usize::MAX).is_ok(), "what is not shipped is kept");
    group.keep_entries_after(None);
    let history = group.history();
    eventually("the purge", || {
        history
            .entries(4..9, usize::MAX)
            .is_err_and(|error| error.kind() == io::ErrorKind::NotFound)
    })
    .await;
    node.shutdown().await;
    drop(node);
    drop((group, history));

    let (counter, stamp) = replayed(old.path());
    let restored = NewIncarnation {
        cluster: cluster_name(),
        incarnation: 1_700_000_000,
        members: vec![NodeId(1)],
    };
    let mut frozen: Box<dyn Frozen> = counter.freeze();
    prepare(
        &Env::real().disk,
        new.path(),
        &cluster_name(),
        ClusterId::from_random(7),
        NodeId(1),
        &book(&[1], &[]),
    )
    .expect("it is empty");
    seed(
        new.path(),
        &restored,
        Seed { group: GROUP, stamp, digest: counter.digest(), state: frozen.as_mut() },
    )
    .expect("seeded");
    let view: Arc<Mutex<State>> = Arc::default();
    for number in 61..=62 {
        // Start it twice, the first time without a log.
        let node = start(new.path(), &view);
        let (incarnation, index) = add(&node, number).await;
        assert_eq!(incarnation, restored.incarnation);
        assert!(
            index > first_index(restored.incarnation)
                && index < first_index(restored.incarnation + 1),
            "{index}"
        );
        node.shutdown().await;
    }
    let state = view.lock();
    assert_eq!((state.sum, state.count), ((1..=62).sum(), 62));
}

/// Gives a stopped node a new disk, on which each group has the restored sum 100.
fn restore(cluster: &mut Cluster, node: u64) {
    let disk = SimDisk::new();
    let shared: Arc<dyn Disk> = Arc::new(disk.clone());
    let id = ClusterId::from_random(7);
    prepare(
        &shared,
        Path::new(DATA_DIR),
        &cluster_name(),
        id,
        NodeId(node),
        &book(&[1, 2, 3], &[]),
    )
    .expect("it is empty");
    let restored = NewIncarnation {
        cluster: cluster_name(),
        incarnation: 1_700_000_000,
        members: [1, 2, 3].map(NodeId).to_vec(),
    };
    for group in &cluster.groups {
        let mut counter = Counter(Arc::default());
        let stamp = Stamp { at_us: 5, steady_us: 5, ..Stamp::default() };
        let position =
            boxoffice_raft::state_machine::Position { incarnation: 0, group: *group, index: 1 };
        counter.apply(position, stamp, &[Bytes::from_static(b"+100")], None).expect("a number");
        let digest = counter.digest();
        let mut frozen = counter.freeze();
        let seed = Seed { group: *group, stamp, digest, state: frozen.as_mut() };
        seed_on(Arc::new(disk.clone()), Path::new(DATA_DIR), &restored, seed).expect("seeded");
    }
    cluster.disks.insert(node, disk);
}

/// To the old node, the restored ones have lost their data. If they listened to it, they would stop
/// for good.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn restored_nodes_ignore_one_that_still_runs_with_the_old_data() {
    let mut cluster = Cluster::new(1, quick()).await;
    cluster.add(3, 0, 1).await.expect("healthy");
    cluster.converge(0).await;
    for node in [1, 2] {
        cluster.kill(node);
        restore(&mut cluster, node);
    }
    cluster.start(1);
    cluster.start(2);
    let committed = cluster.add(1, 0, 7).await.expect("two of three nodes are restored");
    assert_eq!(sum(&committed), 107);
    assert!([1, 2].iter().all(|node| cluster.nodes[node].status().expelled.is_none()));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn empty_nodes_beside_a_restored_one_wait_for_their_own_data() {
    let mut cluster = Cluster::new(2, quick()).await;
    for node in 1..=3 {
        cluster.kill(node);
        cluster.disks.insert(node, SimDisk::new());
    }
    restore(&mut cluster, 1);
    (1..=3).for_each(|node| cluster.start(node));
    eventually("the empty nodes to say why they wait", || {
        [2, 3].iter().all(|node| cluster.nodes[node].status().expelled.is_some())
    })
    .await;
    let early = cluster
        .group(2, 1)
        .propose(Bytes::from_static(b"+1"), Instant::now() + Duration::from_secs(4))
        .await;
    assert!(early.is_err(), "the empty nodes sell: {early:?}");
    cluster.kill(2);
    restore(&mut cluster, 2);
    cluster.start(2);
    let committed = cluster.add(2, 1, 7).await.expect("two of three nodes are restored");
    assert_eq!(sum(&committed), 107);
}
