//! openraft's own test suite for storage, alone and while other groups write to the same log.
//! Snapshots on a disk that is nearly full.

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering};

use boxoffice_cluster_config::ids::{ClusterName, GroupId};
use boxoffice_raft::disk::{Disk, SimDisk, is_full};
use boxoffice_raft::env::SystemClock;
use boxoffice_raft::log::{Entry, EntryId, FREE_BYTES_MIN, Log, LogOptions, Vote};
use boxoffice_raft::state_machine::Frozen;
use boxoffice_raft::testing::internals::proto::{LogId, SnapshotHead, SnapshotOffer};
use boxoffice_raft::testing::internals::{
    Adapter, Config, CriticalTokio, GroupContext, LogStore, Progress, SnapshotEvery, Store,
};
use boxoffice_raft::time::ClusterTime;
use openraft::testing::log::{StoreBuilder, Suite};
use openraft_rt::deterministic_rng::DeterministicRng;
use tokio::sync::{Notify, Semaphore};

use super::cluster::SOON;
use super::counter::Counter;

type Error = openraft::StorageError<Config>;

/// Each store is another group of one log.
struct Builder {
    disk: Arc<SimDisk>,
    log: Log,
    next: AtomicU32,
}

impl Builder {
    fn new() -> Self {
        let disk = Arc::new(SimDisk::new());
        disk.create_dir_all(Path::new("/log")).expect("an empty disk");
        let options = LogOptions { segment_bytes: 1 << 20, ..LogOptions::new("/log") };
        let log = Log::open(disk.clone(), options).expect("an empty disk");
        Self { disk, log, next: AtomicU32::new(1) }
    }
}

impl StoreBuilder<Config, LogStore, Adapter> for Builder {
    async fn build(&self) -> Result<((), LogStore, Adapter), Error> {
        let number = self.next.fetch_add(1, Ordering::SeqCst);
        // The suite moves a snapshot from one store to another, so the stores are replicas of one
        // group, in separate directories.
        let group = GroupId(1);
        let dir = format!("/snapshots/{number}");
        self.disk.create_dir_all(Path::new(&dir)).expect("there is room");
        let cluster = ClusterName("suite".to_owned());
        let every = SnapshotEvery { entries: u64::MAX, bytes: u64::MAX };
        let progress = Arc::new(Progress::new(every, 16, Arc::new(Notify::new())));
        let snapshots = Store::open(self.disk.clone(), Path::new(&dir), &cluster, group)
            .expect("an empty disk");
        let around = GroupContext {
            cluster,
            group,
            incarnation: Arc::default(),
            progress: progress.clone(),
            time: Arc::new(ClusterTime::new(Arc::new(SystemClock), 1)),
            snapshots: Arc::new(snapshots),
            log: self.log.clone(),
            building: Arc::new(Semaphore::new(1)),
            handover: Arc::default(),
            inline: false,
        };
        let machine = Adapter::new(Box::new(Counter(Arc::default())), around);
        Ok(((), LogStore::new(self.log.group(number), progress, Arc::default(), 1 << 20), machine))
    }
}

async fn run(builder: Builder) {
    let suite = Suite::<Config, LogStore, Adapter, Builder, ()>::test_all(builder);
    DeterministicRng::<CriticalTokio>::scope(7, suite).await.expect("the suite passes");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn openrafts_suite_passes() {
    run(Builder::new()).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "campaign"]
async fn openrafts_suite_passes_while_other_groups_write() {
    let builder = Builder::new();
    let stop = Arc::new(AtomicBool::new(false));
    let noise: Vec<_> = (1000..1004)
        .map(|number| {
            let group = builder.log.group(number);
            let stop = stop.clone();
            std::thread::spawn(move || {
                let mut index = 0;
                while !stop.load(Ordering::SeqCst) {
                    let (done, written) = std::sync::mpsc::channel();
                    let id = |index| EntryId { term: 1, node: 1, index };
                    let entries = (index..index + 10)
                        .map(|index| Entry { id: id(index), payload: vec![1; 100].into() });
                    group
                        .append(entries.collect(), Box::new(move |result| drop(done.send(result))));
                    index += 10;
                    group.save_vote(
                        Vote { term: 1 + index, node: 1, committed: true },
                        Box::new(|_| {}),
                    );
                    group.save_committed(id(index - 5));
                    if index % 100 == 0 {
                        group.truncate_after(Some(index - 3));
                        index -= 2;
                        group.purge(id(index - 50));
                    }
                    written.recv_timeout(SOON).expect("a response").expect("written");
                }
                index
            })
        })
        .collect();
    run(builder).await;
    stop.store(true, Ordering::SeqCst);
    for thread in noise {
        assert!(thread.join().expect("no panic") > 0);
    }
}

/// A state of this many bytes.
struct Large(usize);

impl Frozen for Large {
    fn write(&mut self, sink: &mut dyn FnMut(&[u8]) -> std::io::Result<()>) -> std::io::Result<()> {
        sink(&vec![7; self.0])
    }
}

/// Below this free space the log accepts no entries, and all groups of the node stop.
#[test]
fn snapshots_leave_room_for_the_log() {
    const MIB: u64 = 1 << 20;
    let disk = SimDisk::new();
    disk.create_dir_all(Path::new("/snapshots")).expect("an empty disk");
    let cluster = ClusterName("test".to_owned());
    let store = Store::open(Arc::new(disk.clone()), Path::new("/snapshots"), &cluster, GroupId(1))
        .expect("an empty disk");
    let last = |index| Some(LogId { term: 1, node: 1, index });
    let create = |index, bytes: u64| {
        let head = SnapshotHead {
            cluster: cluster.0.clone(),
            group: 1,
            last: last(index),
            ..Default::default()
        };
        store.create(head, &mut Large(bytes as usize)).map(|created| created.last.index)
    };
    let leave = |bytes| disk.set_capacity(Some(disk.used() + FREE_BYTES_MIN + bytes));
    let free = || disk.free_bytes(Path::new("/")).expect("it works");
    assert_eq!((create(1, MIB).ok(), create(2, MIB).ok()), (Some(1), Some(2)));
    leave(MIB / 2);
    assert!(store.has_room());
    assert_eq!(create(3, MIB).ok(), Some(3), "the older one makes room");
    assert!(free() >= FREE_BYTES_MIN);

    let offer = |bytes| SnapshotOffer { last: last(9), bytes, ..Default::default() };
    assert!(store.begin_receive(&offer(5 * MIB)).is_err_and(|error| is_full(&error)));
    assert!(create(4, 5 * MIB).is_err_and(|error| is_full(&error)), "it is larger than expected");
    let mut arriving = store.begin_receive(&offer(MIB / 4)).expect("it fits");
    leave(0);
    assert!(
        !store.has_room()
            && store.add(&mut arriving, &[7; 100]).is_err_and(|error| is_full(&error))
    );
    assert!(free() >= FREE_BYTES_MIN, "nothing else was written");
}
