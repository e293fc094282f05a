//! A backup from its creation to its replay, on a single node with real ledgers.

mod damage;
mod late_writes;
mod leaders;

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use boxoffice_cluster_config::groups::GroupCounts;
use boxoffice_cluster_config::ids::{ClusterId, ClusterName, GroupId, NodeId};
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::{CatalogCommand, Performer};
use boxoffice_ledger::ids::{BackupId, PerformerId, Request, RequestId, Slot};
use boxoffice_ledger::machine::Machine;
use boxoffice_raft::env::Env;
use boxoffice_raft::group::Group;
use boxoffice_raft::node::RaftNode;
use boxoffice_raft::options::{Listen, RaftOptions, Tuning};
use boxoffice_raft::peers::bootstrap::BootstrapError;
use boxoffice_raft::state_machine::Machines;
use bytes::Bytes;
use prost::Message;
use tokio::time::Instant;

use super::chain::{self, Chain, ClusterInfo, Cut, GroupHistory, Reading};
use super::format::{Manifest, OLDEST_VERSION, VERSION, name};
use super::reading::{Stored, list};
use super::replay::{Replayed, Summary};
use super::seal::Key;
use super::status::SharedStatus;
use super::target::Target;
use crate::changes::journal::Journal;
use crate::feed::Feed;
use crate::queue::join_list::JoinLists;
use crate::replica::Replica;

const COUNTS: GroupCounts = GroupCounts { events: 1, users: 1 };
const CATALOG: GroupId = GroupId(0);

/// A node with real ledgers. Each change of its catalog is one command.
struct Shop {
    node: RaftNode,
    catalog: Replica<CatalogLedger>,
    made: u128,
}

/// Frequent snapshots, and a log that is purged almost immediately.
fn forgetful() -> Tuning {
    Tuning {
        snapshot_every_entries: 30,
        keep_entries: 5,
        log_segment_bytes: 1 << 20,
        ..Tuning::default()
    }
}

/// Retries during an election.
async fn retry<T, E: std::fmt::Debug>(attempt: impl AsyncFn(Instant) -> Result<T, E>) -> T {
    let deadline = Instant::now() + Duration::from_secs(60);
    loop {
        match attempt(deadline).await {
            Ok(done) => return done,
            Err(error) => assert!(Instant::now() < deadline, "{error:?}"),
        }
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}

impl Shop {
    async fn open(dir: &Path) -> Self {
        let shop = Self::start(
            dir,
            1,
            [(NodeId(1), "n1:1".to_owned())].into(),
            Listen::Nowhere,
            forgetful(),
        );
        shop.bootstrap().await;
        shop
    }

    async fn bootstrap(&self) {
        retry(async |_| match self.node.bootstrap().await {
            Ok(_) | Err(BootstrapError::Refused(_)) => Ok(()),
            Err(error) => Err(error),
        })
        .await;
    }

    fn start(
        dir: &Path,
        node: u64,
        members: BTreeMap<NodeId, String>,
        listen: Listen,
        tuning: Tuning,
    ) -> Self {
        let hub = boxoffice_api::live::Hub::new();
        let journal = Journal::open(&dir.join("changes"), COUNTS.all(), 1 << 20).unwrap();
        let lists = Arc::new(JoinLists::new(dir));
        let feed = Arc::new(Feed::new(hub, journal, lists, COUNTS.all()));
        let catalog = Replica::new(GroupId(0), &Default::default());
        let machines: Machines = {
            let catalog = catalog.clone();
            Arc::new(move |group: GroupId| match group.0 {
                0 => catalog.machine(Arc::clone(&feed)),
                1 => {
                    Replica::<boxoffice_ledger::seats::SeatLedger>::new(group, &Default::default())
                        .machine(Arc::clone(&feed))
                }
                _ => Replica::<boxoffice_ledger::accounts::AccountLedger>::new(
                    group,
                    &Default::default(),
                )
                .machine(Arc::clone(&feed)),
            })
        };
        let options = RaftOptions {
            shard: Default::default(),
            shards: Default::default(),
            cluster: ClusterName("shop".into()),
            node: NodeId(node),
            data_dir: dir.to_owned(),
            members,
            listen,
            tls: None,
            groups: COUNTS.all().collect(),
            level: 1,
            peer_level_min: 1,
            tuning,
        };
        Self { node: RaftNode::start(options, Env::real(), machines).unwrap(), catalog, made: 0 }
    }

    fn group(&self, group: GroupId) -> Group {
        self.node.group(group).unwrap()
    }

    /// Adds performers one by one. Returns the time and the digest after each.
    async fn add(&mut self, count: u32) -> Vec<(u64, u128)> {
        let mut stamps = Vec::new();
        for _ in 0..count {
            self.made += 1;
            let request = Request { id: RequestId(self.made), fingerprint: 1 };
            let performer = Performer {
                id: PerformerId(self.made),
                name: "The Fakes".into(),
                genre: "noise".into(),
                version: 0,
            };
            let command =
                Bytes::from(CatalogLedger::encode_command(&CatalogCommand::PutPerformer {
                    request,
                    performer,
                }));
            let group = self.group(CATALOG);
            let committed =
                retry(async |deadline| group.propose(command.clone(), deadline).await).await;
            stamps.push((committed.at_us, self.catalog.read().digest().0));
        }
        stamps
    }

    async fn cut(&self) -> Cut {
        let until_us = self.group(CATALOG).now_us();
        let mut groups = BTreeMap::new();
        for id in COUNTS.all() {
            let group = self.group(id);
            retry(async |deadline| group.read_barrier(deadline).await).await;
            let end = group.applied();
            groups.insert(
                id,
                GroupHistory {
                    history: Arc::new(group.history()),
                    end,
                    digest: group.digest_at(end),
                },
            );
        }
        Cut { until_us, read_us: self.group(CATALOG).now_us(), groups }
    }
}

fn about() -> ClusterInfo {
    ClusterInfo {
        is_offline: false,
        cluster: ClusterName("shop".into()),
        cluster_id: ClusterId::from_random(7),
        secret: vec![1; 32],
        incarnation: 0,
        counts: COUNTS,
    }
}

fn id(number: u64) -> BackupId {
    BackupId::new(1_790_000_000_000 + number, Slot::new(0), 7)
}

fn reading() -> Reading {
    Reading { standing: Arc::new(SharedStatus::default()), mib_per_second: 1_000 }
}

/// The catalog at a time, after all groups were replayed and checked.
async fn replayed(target: &Target, backup: BackupId, until_us: u64) -> anyhow::Result<Summary> {
    let stored = Stored::open(target, backup).await?;
    Ok(Replayed::build(target, &stored, until_us, false, &mut |_| ()).await?.catalog.summary())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_backup_replays_to_the_state_at_any_time() {
    let dir = tempfile::tempdir().unwrap();
    let mut shop = Shop::open(dir.path()).await;
    for key in [None, Some(Key::new([3; 32]))] {
        let target = Target::in_memory(key);
        let mut stamps = shop.add(40).await;
        let mut made =
            chain::make(&target, &about(), id(1), &shop.cut().await, &reading()).await.unwrap();
        for _ in 0..3 {
            stamps.extend(shop.add(7).await);
            made.add(&target, &shop.cut().await).await.unwrap();
        }
        let end = replayed(&target, id(1), made.until_us()).await.unwrap();
        assert_eq!(end.digest, stamps.last().unwrap().1);
        let begins = Stored::open(&target, id(1)).await.unwrap().begins_us();
        let later: Vec<_> = stamps.iter().filter(|(at_us, _)| *at_us >= begins).collect();
        assert!(later.len() >= 21);
        for (at_us, digest) in later.into_iter().step_by(4) {
            let state = replayed(&target, id(1), *at_us).await.unwrap();
            assert_eq!((state.digest, state.progress.stamp.at_us), (*digest, *at_us));
        }
        // Another process can continue the backup, even if the last round is missing from the head.
        let old_head = target.get(&name::head(id(1))).await.unwrap().unwrap();
        stamps.extend(shop.add(3).await);
        made.add(&target, &shop.cut().await).await.unwrap();
        target.put(&name::head(id(1)), old_head).await.unwrap();
        let mut resumed = Chain::resume(&target, &about(), id(1), 1_000).await.unwrap().unwrap();
        stamps.extend(shop.add(2).await);
        resumed.add(&target, &shop.cut().await).await.unwrap();
        assert_eq!(
            replayed(&target, id(1), u64::MAX).await.unwrap().digest,
            stamps.last().unwrap().1
        );
        let other = ClusterInfo { incarnation: 5, ..about() };
        assert!(
            Chain::resume(&target, &other, id(1), 1_000).await.unwrap().is_none(),
            "that is another incarnation"
        );
        for other in [
            ClusterInfo { cluster_id: ClusterId::from_random(8), ..about() },
            ClusterInfo { secret: vec![2; 32], ..about() },
        ] {
            assert!(
                Chain::resume(&target, &other, id(1), 1_000).await.unwrap().is_none(),
                "{other:?}"
            );
        }
    }
    shop.node.shutdown().await;
}

#[tokio::test]
async fn a_backup_of_another_format_is_refused() {
    let target = Target::in_memory(None);
    let place = name::manifest(id(1));
    for (version, advice) in
        [(OLDEST_VERSION - 1, "restore it with 1.2.3"), (VERSION + 1, "install 1.2.3 or newer")]
    {
        let manifest = Manifest { version, program: "1.2.3".into(), ..Manifest::default() };
        let (bytes, _) = super::seal::object(&place, None, [manifest.encode_to_vec()]).unwrap();
        target.put(&place, bytes).await.unwrap();
        let refusal = Stored::open(&target, id(1)).await.err().unwrap().to_string();
        assert!(
            refusal.contains(&format!("has format {version}")) && refusal.ends_with(advice),
            "{refusal}"
        );
    }
}

/// Ids keep rising, so after clocks were years ahead, the ids of all backups are years ahead too.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn full_backups_stay_on_schedule_after_clocks_were_far_ahead() {
    const DAY_US: u64 = 86_400_000_000;
    let dir = tempfile::tempdir().unwrap();
    let mut shop = Shop::open(dir.path()).await;
    let target = Target::in_memory(None);
    let cut = shop.cut().await;
    let now_us = cut.read_us;
    let ahead_us = cut.read_us + 3_650 * DAY_US;
    let wrong = Cut { until_us: ahead_us, read_us: ahead_us, ..shop.cut().await };
    let first = chain::make(
        &target,
        &about(),
        target.next_id(ahead_us / 1000).await.unwrap(),
        &wrong,
        &reading(),
    )
    .await
    .unwrap();
    assert!(first.is_outdated(now_us, DAY_US), "its times are wrong");

    let begins_us = Stored::open(&target, first.backup).await.unwrap().begins_us();
    shop.add(1).await;
    shop.group(CATALOG).snapshot_now().await.unwrap();
    let cut = shop.cut().await;
    let now_us = cut.read_us;
    let second = chain::make(
        &target,
        &about(),
        target.next_id(now_us / 1000).await.unwrap(),
        &cut,
        &reading(),
    )
    .await
    .unwrap();
    assert!(
        Stored::newest(&target, Some(begins_us)).await.is_err(),
        "the first one only seems to reach the second"
    );

    let newest = Stored::newest(&target, None).await.unwrap();
    assert_eq!((newest.backup, newest.manifest.began_us), (second.backup, now_us));
    for chain in
        [second, Chain::resume(&target, &about(), newest.backup, 1_000).await.unwrap().unwrap()]
    {
        assert!(
            !chain.is_outdated(now_us + DAY_US - 1, DAY_US)
                && chain.is_outdated(now_us + DAY_US, DAY_US)
        );
    }
    shop.node.shutdown().await;
}

/// Copying large snapshots takes minutes. A restore must not lose what was sold meanwhile.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_full_backup_has_what_happened_while_it_was_made() {
    let dir = tempfile::tempdir().unwrap();
    let mut shop = Shop::open(dir.path()).await;
    let target = Target::in_memory(None);
    shop.add(40).await;
    shop.group(CATALOG).keep_entries_after(Some(0));
    let mut begun =
        chain::begin(&target, &about(), id(1), &shop.cut().await, &reading()).await.unwrap();
    assert!(list(&target).await.unwrap().is_empty(), "it is not complete yet");
    let later = shop.add(60).await;
    begun.fill(&target, &shop.cut().await, true).await.unwrap();
    begun.complete(&target).await.unwrap();
    assert_eq!(replayed(&target, id(1), u64::MAX).await.unwrap().digest, later.last().unwrap().1);
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn damaged_missing_and_moved_objects_are_refused() {
    let dir = tempfile::tempdir().unwrap();
    let mut shop = Shop::open(dir.path()).await;
    shop.add(60).await;
    shop.group(CATALOG).snapshot_now().await.unwrap();
    for key in [None, Some(Key::new([3; 32]))] {
        let target = Target::in_memory(key);
        let mut made =
            chain::make(&target, &about(), id(1), &shop.cut().await, &reading()).await.unwrap();
        for _ in 0..2 {
            shop.add(5).await;
            made.add(&target, &shop.cut().await).await.unwrap();
        }
        let names = [
            name::manifest(id(1)),
            name::head(id(1)),
            name::snapshot(id(1), 0),
            name::round(id(1), 0),
            name::round(id(1), 1),
            name::round(id(1), 2),
        ];
        for name in &names {
            let good =
                target.get(name).await.unwrap().unwrap_or_else(|| panic!("there is no {name}"));
            for place in [0, good.len() / 2, good.len() - 1] {
                let mut bad = good.to_vec();
                bad[place] ^= 1;
                target.put(name, bad.into()).await.unwrap();
                // Without a key, nothing authenticates these two objects. Their frames have a
                // checksum, but some bits of the container have no meaning.
                let may_say_nothing = target.key().is_none()
                    && place > 0
                    && (name.ends_with("head") || name.ends_with("manifest"));
                let is_refused = replayed(&target, id(1), u64::MAX).await.is_err();
                assert!(is_refused || may_say_nothing, "{name} with another bit at {place}");
            }
            target.put(name, good.slice(..good.len() / 2)).await.unwrap();
            assert!(replayed(&target, id(1), u64::MAX).await.is_err(), "half of {name}");
            target.put(name, good).await.unwrap();
        }
        let second = target.get(&names[4]).await.unwrap().unwrap();
        target.put(&names[5], second).await.unwrap();
        assert!(
            replayed(&target, id(1), u64::MAX).await.is_err(),
            "a round in the place of another"
        );
        target.remove(id(1)).await.unwrap();
        assert!(
            list(&target).await.unwrap().is_empty() && target.backups().await.unwrap().is_empty()
        );
    }
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn damage_costs_only_what_comes_after_it() {
    let dir = tempfile::tempdir().unwrap();
    let mut shop = Shop::open(dir.path()).await;
    let target = Target::in_memory(Some(Key::new([3; 32])));
    let mut made =
        chain::make(&target, &about(), id(1), &shop.cut().await, &reading()).await.unwrap();
    let mut ends = Vec::new();
    for _ in 0..2 {
        let digest = shop.add(5).await.last().unwrap().1;
        made.add(&target, &shop.cut().await).await.unwrap();
        ends.push((made.until_us(), digest));
    }

    for (name, (good_us, digest)) in
        [(name::round(id(1), 2), ends[0]), (name::head(id(1)), ends[1])]
    {
        let good = target.get(&name).await.unwrap().unwrap();
        let mut bad = good.to_vec();
        bad[good.len() / 2] ^= 1;
        target.put(&name, bad.into()).await.unwrap();
        let refusal = replayed(&target, id(1), good_us + 1).await.unwrap_err().to_string();
        assert!(
            refusal.ends_with(&format!("--until {}", super::restore::format_time(good_us))),
            "{refusal}"
        );
        assert_eq!(replayed(&target, id(1), good_us).await.unwrap().digest, digest, "{name}");
        target.put(&name, good).await.unwrap();
    }
    shop.node.shutdown().await;
}
