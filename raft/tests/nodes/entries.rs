//! Reads a group's entries from a running node, and from the data directory of a stopped one.

use std::path::Path;
use std::sync::Arc;

use boxoffice_raft::entries::Content;
use boxoffice_raft::options::Tuning;
use boxoffice_raft::storage::data_dir::{DataDir, DataDirError, ReplayedEntry, Until};

use super::cluster::{Cluster, DATA_DIR, cluster_name, eventually, quick};

fn open(cluster: &Cluster, node: u64) -> Result<DataDir, DataDirError> {
    DataDir::open_on(Arc::new(cluster.disks[&node].clone()), Path::new(DATA_DIR))
}

fn steps(dir: &DataDir, until: Until) -> Vec<ReplayedEntry> {
    let mut replay =
        dir.replay(boxoffice_cluster_config::ids::GroupId(0), until).expect("it can be replayed");
    std::iter::from_fn(|| replay.step().expect("a whole log")).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_stopped_nodes_directory_contains_the_history_of_its_group() {
    let mut cluster = Cluster::new(1, quick()).await;
    for number in 1..=9 {
        cluster.add(1, 0, number).await.expect("healthy");
    }
    let applied = cluster.converge(0).await;
    let alive = cluster.group(2, 0).entries(0, 1000).expect("a whole log");
    assert_eq!((alive[0].index, alive.last().map(|last| last.index)), (0, Some(applied)));
    assert!(matches!(alive[0].content, Content::Membership { .. }), "{:?}", alive[0]);
    assert_eq!(cluster.group(2, 0).entries(3, 2).expect("a whole log"), alive[3..5]);
    assert!(matches!(
        open(&cluster, 2),
        Err(DataDirError::Log(boxoffice_raft::log::LogError::InUse { .. }))
    ));

    let stopped = cluster.nodes.remove(&2).expect("it runs");
    cluster.wires.unplug(2);
    stopped.shutdown().await;
    drop(stopped);
    let dir = open(&cluster, 2).expect("it has stopped");
    assert_eq!((dir.cluster(), dir.node().0, dir.groups().len()), (&cluster_name(), 2, 1));
    let group = dir.groups()[0];
    assert_eq!(dir.first_index(group), 0);
    assert!(dir.committed_index(group) >= applied, "what was applied is committed");
    assert_eq!(dir.entries(group, 0, alive.len()).expect("a whole log"), alive);

    let all = steps(&dir, Until::Committed);
    assert_eq!(
        all.iter().map(|step| step.index).collect::<Vec<_>>(),
        (0..=dir.committed_index(group)).collect::<Vec<_>>()
    );
    let commands: Vec<_> = all.iter().flat_map(|step| &step.commands).collect();
    assert_eq!(commands.len(), 9);
    assert_eq!(steps(&dir, Until::Index(4)), all[..5]);
    let at = all.iter().find(|step| !step.commands.is_empty()).expect("a batch").stamp.at_us;
    let until = steps(&dir, Until::Time(at));
    assert_eq!(until.iter().map(|step| step.commands.len()).sum::<usize>(), 1);
    assert!(until.iter().all(|step| step.stamp.at_us <= at));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_replay_starts_from_a_snapshot_and_reports_purged_entries() {
    let forgetful = Tuning { snapshot_every_entries: 10, keep_entries: 5, ..quick() };
    let mut cluster = Cluster::new(1, forgetful).await;
    for number in 1..=60 {
        cluster.add(1, 0, number).await.expect("healthy");
    }
    cluster.converge(0).await;
    eventually("the log to forget", || cluster.group(3, 0).status().purged_index > 0).await;
    let stopped = cluster.nodes.remove(&3).expect("it runs");
    cluster.wires.unplug(3);
    stopped.shutdown().await;
    drop(stopped);
    let dir = open(&cluster, 3).expect("it has stopped");
    let group = dir.groups()[0];
    let first = dir.first_index(group);
    let committed = dir.committed_index(group);
    assert!(first > 1);

    let replay = dir.replay(group, Until::Index(committed)).expect("a snapshot is there");
    assert!(replay.snapshot_index() + 1 >= first);
    let frames = replay.frames().expect("a whole file").expect("a snapshot");
    let frames: Vec<_> = frames.map(|frame| frame.expect("a whole frame")).collect();
    assert!(!frames.is_empty());
    assert_eq!(
        steps(&dir, Until::Index(committed))
            .last()
            .map_or(replay.snapshot_index(), |step| step.index),
        committed
    );
    assert!(matches!(dir.replay(group, Until::Index(1)), Err(DataDirError::Gone { group: 0, .. })));
    assert!(matches!(DataDir::open(Path::new("/nowhere")), Err(DataDirError::NotOne(_))));
}
