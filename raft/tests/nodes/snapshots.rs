//! Followers that missed everything, damaged files, purges that race with installs.

use std::path::{Path, PathBuf};
use std::time::Duration;

use boxoffice_raft::disk::{Disk, SimDisk};
use boxoffice_raft::options::Tuning;
use boxoffice_raft::testing::internals::proto::request::Body;
use tokio::time::Instant;

use super::cluster::{Cluster, DATA_DIR, SOON, Writers, eventually, quick, retry, sum};

/// A number that can be found in the bytes of the log.
const MARKER: u64 = 918_273_645;

/// Frequent snapshots and a short log.
fn forgetful() -> Tuning {
    Tuning {
        snapshot_every_entries: 20,
        keep_entries: 5,
        lag_entries_max: 30,
        chunk_bytes: 4096,
        ..quick()
    }
}

/// The first segment of a log, and the offset of [`MARKER`] in it.
fn find_marker(disk: &SimDisk) -> (PathBuf, u64) {
    let segment = Path::new(DATA_DIR).join("log/0000000000000001.log");
    let mut bytes = vec![0; 1 << 20];
    disk.open(&segment).unwrap().read_at(0, &mut bytes).unwrap();
    let marker = MARKER.to_string();
    let offset = bytes.windows(marker.len()).position(|text| text == marker.as_bytes());
    (segment, offset.expect("the entry is in the first segment") as u64)
}

fn files(cluster: &Cluster, node: u64) -> Vec<PathBuf> {
    let dir = Path::new(DATA_DIR).join("snapshots");
    let names = cluster.disks[&node].list(&dir).expect("the directory is there");
    names.into_iter().filter(|name| name.ends_with(".snap")).map(|name| dir.join(name)).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_follower_that_missed_everything_catches_up_by_snapshot_under_load() {
    let mut cluster = Cluster::new(1, forgetful()).await;
    cluster.leader(0).await;
    let writers = Writers::start(&cluster, 0, &[1, 2]);
    writers.progress(20).await;
    for round in 0..6 {
        let missing = cluster.group(3, 0).applied();
        if round % 2 == 0 {
            cluster.wires.isolate(3)
        } else {
            cluster.cut_power(3, round)
        }
        let purged =
            || (1..=2).all(|node| cluster.group(node, 0).status().purged_index > missing + 20);
        eventually("the others to forget what node 3 lacks", purged).await;
        let needed = cluster.group(1, 0).applied();
        if round % 2 == 0 {
            cluster.wires.heal()
        } else {
            cluster.start(3)
        }
        eventually("node 3 to catch up", || cluster.group(3, 0).applied() >= needed).await;
        writers.progress(20).await;
    }

    let written = writers.stop().await;
    cluster.converge(0).await;
    for node in 1..=3 {
        written.check(&cluster.state(node, 0));
        assert_eq!(cluster.group(node, 0).status().reopened, 0, "no core died on node {node}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "campaign"]
async fn power_cuts_during_installs_leave_a_node_that_can_start() {
    let mut cluster = Cluster::new(1, forgetful()).await;
    retry(&cluster.group(1, 0), "bulk 300000".to_owned()).await.expect("healthy");
    let writers = Writers::start(&cluster, 0, &[1, 2]);
    for seed in 1..=5 {
        let missing = cluster.group(3, 0).applied();
        cluster.cut_power(3, seed);
        let purged =
            || (1..=2).all(|node| cluster.group(node, 0).status().purged_index > missing + 10);
        eventually("the others to forget what node 3 lacks", purged).await;
        let operations = cluster.disks[&3].operations();
        cluster.start(3);
        // Cut the power between the first chunk and the end of the install.
        let disk = cluster.disks[&3].clone();
        eventually("the install to begin", || disk.operations() > operations + 10 + seed * 15)
            .await;
        cluster.cut_power(3, seed + 100);
        cluster.start(3);
        let needed = cluster.group(1, 0).applied();
        eventually("node 3 to catch up", || cluster.group(3, 0).applied() >= needed).await;
    }

    let written = writers.stop().await;
    cluster.converge(0).await;
    written.check(&cluster.state(3, 0));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_damaged_snapshot_is_replaced_by_the_older_one_or_by_a_peers() {
    let mut cluster = Cluster::new(1, forgetful()).await;
    let writers = Writers::start(&cluster, 0, &[1, 2]);
    eventually("two snapshots on node 3", || files(&cluster, 3).len() == 2).await;
    let mut written = writers.stop().await;
    cluster.converge(0).await;
    cluster.kill(3);
    let newest = files(&cluster, 3).pop().expect("there are two");
    assert!(cluster.disks[&3].flip(&newest, 60, 1));
    cluster.start(3);
    cluster.converge(0).await;
    written.check(&cluster.state(3, 0));
    let aside = newest.with_extension("snap.damaged");
    assert!(cluster.disks[&3].exists(&aside), "the damaged file was set aside");
    written.kept.insert(1);
    cluster.add(3, 0, 1).await.expect("it takes part");
    cluster.kill(3);
    for file in files(&cluster, 3) {
        assert!(cluster.disks[&3].flip(&file, 60, 1));
    }
    cluster.start(3);
    cluster.converge(0).await;
    written.check(&cluster.state(3, 0));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_restart_replays_from_snapshot_and_log() {
    let mut cluster = Cluster::new(3, forgetful()).await;
    for number in 1..=120 {
        cluster.add(number % 3 + 1, 1, number).await.expect("healthy");
    }

    let index = cluster.converge(1).await;
    let digest = cluster.group(1, 1).digest_at(index).expect("the newest is remembered");
    for node in 1..=3 {
        cluster.kill(node);
    }

    for node in 1..=3 {
        cluster.start(node);
    }
    cluster.leader(1).await;
    eventually("all to be where they were", || {
        (1..=3).all(|node| cluster.group(node, 1).applied() >= index)
    })
    .await;
    cluster.converge(1).await;
    for node in 1..=3 {
        assert_eq!(cluster.group(node, 1).digest_at(index), Some(digest), "node {node}");
        assert_eq!(cluster.state(node, 1).sum, 120 * 121 / 2);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_snapshot_on_demand_and_many_groups_taking_turns() {
    let cluster = Cluster::new(8, forgetful()).await;
    // Write until all groups have purged: a snapshot is due after a number of entries, and a log is
    // purged up to the second newest one.
    let begun = Instant::now();
    let purged = || {
        (1..=3).all(|node| (0..8).all(|group| cluster.group(node, group).status().purged_index > 0))
    };
    let mut number = 0;
    while !purged() {
        assert!(
            begun.elapsed() < SOON,
            "waited too long for every group to take snapshots and purge"
        );
        number += 1;
        let writes = (0..8).map(|group| cluster.add(1, group, number));
        for outcome in futures::future::join_all(writes).await {
            outcome.expect("healthy");
        }
    }

    let index = cluster.add(2, 7, number + 1).await.expect("healthy").position.index;
    let group = cluster.group(2, 7);
    group.wait_applied(index, Instant::now() + SOON).await.expect("healthy");
    assert!(group.snapshot_now().await.expect("something new was applied") >= index);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_follower_catches_up_although_snapshots_are_taken_faster_than_it_reads_one() {
    let mut cluster = Cluster::new(1, forgetful()).await;
    retry(&cluster.group(1, 0), "bulk 80000".to_owned()).await.expect("healthy");
    let writers = Writers::start(&cluster, 0, &[1, 2]);
    let missing = cluster.group(3, 0).applied();
    cluster.kill(3);
    let purged = || (1..=2).all(|node| cluster.group(node, 0).status().purged_index > missing + 20);
    eventually("the others to forget what node 3 lacks", purged).await;

    // Twenty chunks take two seconds, in which dozens of snapshots are taken.
    cluster.wires.delay(|_, call| match call.body {
        Some(Body::ReadSnapshot(_)) => Duration::from_millis(100),
        _ => Duration::ZERO,
    });
    cluster.start(3);
    let lag = || cluster.group(1, 0).applied().saturating_sub(cluster.group(3, 0).applied());
    eventually("node 3 to be where the others are", || {
        cluster.group(3, 0).applied() > missing && lag() < 10
    })
    .await;
    writers.progress(100).await;
    let written = writers.stop().await;
    cluster.converge(0).await;
    written.check(&cluster.state(3, 0));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "campaign"]
async fn every_node_keeps_the_log_for_the_backup_until_its_disk_runs_short() {
    const MIB: u64 = 1 << 20;
    let tuning = Tuning {
        log_segment_bytes: 64 << 10,
        log_reclaim_bytes: 128 << 10,
        backup_free_bytes_min: 400 * MIB,
        is_backed_up: true,
        ..forgetful()
    };
    let cluster = Cluster::new(1, tuning).await;
    cluster.leader(0).await;
    let writers = Writers::start(&cluster, 0, &[1, 2]);
    let is_over = || cluster.nodes.values().all(|node| node.status().log.segment_bytes > MIB);
    let status = |node| cluster.group(node, 0).status();

    // This takes thousands of entries, so a fixed timeout would fail on a slow machine.
    while !is_over() && (1..=3).all(|node| status(node).purged_index == 0) {
        writers.progress(20).await;
    }
    let kept =
        || (1..=3).all(|node| status(node).purged_index == 0 && status(node).kept_for_backup > 0);
    assert!(kept(), "nothing is in the backup yet");
    (1..=3).for_each(|node| cluster.group(node, 0).keep_entries_after(Some(100)));
    eventually("what the backup has to go", || {
        (1..=3).all(|node| status(node).purged_index == 100)
    })
    .await;

    // There is still room to write, but not for the entries that wait for the backup.
    cluster.disks[&3].set_capacity(Some(cluster.disks[&3].used() + 350 * MIB));
    eventually("node 3 to give up what it kept", || {
        status(3).purged_index > 100 && status(3).kept_for_backup == 0
    })
    .await;
    assert_eq!((status(1).purged_index, status(2).purged_index), (100, 100));
    writers.progress(20).await;
    let written = writers.stop().await;
    cluster.converge(0).await;
    written.check(&cluster.state(3, 0));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_leader_replaces_a_damaged_snapshot_that_a_follower_needs() {
    let mut cluster = Cluster::new(1, forgetful()).await;
    let missing = cluster.converge(0).await;
    cluster.kill(3);
    let writers = Writers::start(&cluster, 0, &[1, 2]);
    let purged = || (1..=2).all(|node| cluster.group(node, 0).status().purged_index > missing + 20);
    eventually("the others to forget what node 3 lacks", purged).await;
    let written = writers.stop().await;
    cluster.converge(0).await;
    for node in 1..=2 {
        cluster.group(node, 0).snapshot_now().await.expect("healthy");
        for file in files(&cluster, node) {
            cluster.disks[&node].flip(&file, 60, 1);
        }
    }

    cluster.start(3);
    cluster.converge(0).await;
    written.check(&cluster.state(3, 0));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_scrub_replaces_damaged_files_so_that_all_nodes_still_start() {
    let mut cluster = Cluster::new(2, Tuning { is_backed_up: true, ..quick() }).await;
    for group in 0..2 {
        cluster.add(1, group, 5).await.expect("healthy");
    }
    cluster.add(1, 0, MARKER).await.expect("healthy");
    cluster.converge(0).await;
    cluster.converge(1).await;

    for node in 1..=3 {
        cluster.group(node, 1).snapshot_now().await.expect("healthy");
        let (raft, disk) = (&cluster.nodes[&node], &cluster.disks[&node]);
        raft.scrub(&mut |_| {});
        assert_eq!(raft.take_damaged_files(), [] as [PathBuf; 0]);

        let (segment, offset) = find_marker(disk);
        let damaged = [
            (Path::new(DATA_DIR).join("identity"), 6),
            (files(&cluster, node).remove(0), 60),
            (segment.clone(), offset),
        ];
        assert!(damaged.iter().all(|(path, offset)| disk.flip(path, *offset, 1)));
        raft.scrub(&mut |_| {});
        let reported = raft.take_damaged_files();
        assert!(damaged.iter().all(|(path, _)| reported.contains(path)), "{reported:?}");
        let is_repaired = || raft.take_damaged_files().is_empty() && !disk.exists(&segment);
        eventually("the files to be replaced", is_repaired).await;
        assert_eq!(cluster.group(node, 1).first_index(), 0, "intact entries stay for the backup");
    }

    (1..=3).for_each(|node| cluster.kill(node));
    (1..=3).for_each(|node| cluster.start(node));
    for (group, expected) in [(0, MARKER + 6), (1, 6)] {
        assert_eq!(sum(&cluster.add(1, group, 1).await.expect("healthy")), expected);
    }
    assert!(cluster.nodes.values().all(|node| node.take_damaged_files().is_empty()));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_scrub_replaces_deleted_files_so_that_all_nodes_still_start() {
    let mut cluster = Cluster::new(1, quick()).await;
    cluster.add(1, 0, MARKER).await.expect("healthy");
    cluster.converge(0).await;
    for node in 1..=3 {
        let raft = &cluster.nodes[&node];
        let disk = &cluster.disks[&node];
        let (segment, _) = find_marker(disk);
        cluster.group(node, 0).snapshot_now().await.expect("healthy");
        let [identity, records] =
            ["identity", "peer-records"].map(|name| Path::new(DATA_DIR).join(name));
        eventually("the records of the peers", || disk.exists(&records)).await;
        let deleted = [identity, files(&cluster, node).remove(0), segment];
        deleted.iter().chain([&records]).for_each(|path| disk.remove(path).expect("it is there"));
        raft.scrub(&mut |_| {});
        let reported = raft.take_damaged_files();
        assert!(deleted.iter().all(|path| reported.contains(path)), "{reported:?}");
        assert!(disk.exists(&records));
        eventually("the files to be replaced", || raft.take_damaged_files().is_empty()).await;
    }

    (1..=3).for_each(|node| cluster.kill(node));
    (1..=3).for_each(|node| cluster.start(node));
    assert_eq!(sum(&cluster.add(1, 0, 1).await.expect("healthy")), MARKER + 1);
}

/// The log store returns no entries in place of the damaged one, which openraft's contract forbids.
/// This fails once a version of openraft stops its core for that, or no longer sends the snapshot.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_leader_sends_a_snapshot_in_place_of_a_damaged_entry() {
    let mut cluster = Cluster::new(1, quick()).await;
    cluster.add(1, 0, 1).await.expect("healthy");
    cluster.kill(3);
    cluster.add(1, 0, MARKER).await.expect("two are a majority");
    // After a restart, old entries are only on the disk.
    (1..=2).for_each(|node| cluster.kill(node));
    (1..=2).for_each(|node| cluster.start(node));
    cluster.add(1, 0, 2).await.expect("two are a majority");
    cluster.converge(0).await;
    for node in 1..=2 {
        let (segment, offset) = find_marker(&cluster.disks[&node]);
        assert!(cluster.disks[&node].flip(&segment, offset, 1));
    }

    cluster.start(3);
    eventually("node 3 to catch up", || cluster.state(3, 0).sum == MARKER + 3).await;
    let has_met_damage = |node| !cluster.nodes[&node].take_damaged_files().is_empty();
    assert!((1..=2).any(has_met_damage), "the entry was not read from a disk");
    assert_eq!(sum(&cluster.add(3, 0, 1).await.expect("healthy")), MARKER + 4);
    assert!((1..=2).all(|node| cluster.group(node, 0).status().reopened == 0));
}
