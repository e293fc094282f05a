//! The catalog's leader changes during backups, and a write of the old leader arrives late.

use std::cell::Cell;
use std::process::Stdio;
use std::time::Duration;

use boxoffice_cluster_config::groups::GroupCounts;
use boxoffice_cluster_config::media::Bucket;
use boxoffice_tests::late_writes::LateWrites;
use boxoffice_tests::moto::Moto;
use boxoffice_tests::process::Signal;

use super::*;

const SEATS: u32 = 400;

/// Three nodes with an event on sale, and their backups in a bucket.
struct House {
    cluster: Cluster,
    link: LateWrites,
    event: String,
    sold: Cell<u32>,
    _moto: Moto,
}

impl House {
    async fn open(place: &Path, keep: u32) -> Option<Self> {
        let moto = Moto::start(place).await?;
        let bucket = moto.create_bucket("backups").await;
        let link = LateWrites::before(bucket.endpoint.as_ref()?);
        let s3 = Some(Bucket { endpoint: Some(link.url().into()), ..bucket });
        let backup = Backup { s3, ship_interval_s: 1, keep, ..Backup::default() };
        let groups = GroupCounts { events: 1, users: 1 };
        let cluster =
            Cluster::start(Options { backup, groups, ..Options::default() }).expect("it starts");
        let staff = cluster.client(1, Role::Coordinator);
        let event = shop::put_on_sale(&staff, &Terms::free(SEATS)).await;
        shipped(&cluster).await;
        Some(Self { cluster, link, event, sold: Cell::new(0), _moto: moto })
    }

    fn urls(&self) -> Vec<String> {
        (1..=3).map(|node| self.cluster.url(node)).collect()
    }

    async fn sell(&self) {
        let buyer = self.cluster.client(1, Role::Customer);
        let holds = format!("/event/{}/hold", self.event);
        let seats = json!({"seats": [self.sold.get()]});
        let hold = shop::post_until_definite(&buyer, &self.urls(), &holds, &seats).await;
        let pay = format!("{holds}/{}/pay", shop::id(&hold.expect(201)));
        let paid = shop::post_until_definite(&buyer, &self.urls(), &pay, &json!({})).await;
        assert!(matches!(paid.status, 200 | 201), "{}", paid.text);
        self.sold.update(|sold| sold + 1);
    }

    /// Runs `backup create`, and `fault` once the link holds a write. Returns the command's result.
    async fn create_during(&self, fault: impl AsyncFnOnce(u64)) -> Result<String, String> {
        let mut create = Command::new(binary::boxoffice())
            .args(["backup", "create", "-o", "json", "--endpoint", &self.urls().join(",")])
            .args(["--token", &self.cluster.new_token(Role::Operator).token])
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .expect("the command runs");
        shop::eventually("the write", TIMEOUT, async || self.link.is_holding().then_some(())).await;
        fault(self.cluster.leader(0).await.expect("a leader")).await;
        shop::eventually("the command to end", TIMEOUT, async || create.try_wait().ok()?).await;
        let output = create.wait_with_output().expect("it has ended");
        let made = serde_json::from_slice::<Value>(&output.stdout).ok();
        made.map(|made| shop::id(&made)).ok_or(String::from_utf8_lossy(&output.stderr).into())
    }

    async fn depose(&self, leader: u64) {
        let next = (leader % 3 + 1).to_string();
        let transfer = ["cluster", "transfer-leader", "--group", "0", "--to", &next];
        let is_moved = async || self.cluster.command(&transfer).status.success().then_some(());
        shop::eventually("another leader", TIMEOUT, is_moved).await;
    }

    fn command(&self, words: &[&str]) -> Value {
        json_of(&[words, &["--config", &self.cluster.config(1).display().to_string()]].concat())
    }

    /// Checks that the default of a restore has everything up to now.
    async fn assert_backups_go_on(&self) {
        let cut = shipped(&self.cluster).await;
        self.link.deliver();
        let newest = self.command(&["verify"]);
        assert!(newest["until"].as_str() > Some(&cut), "{newest} ends before {cut}");
    }
}

#[tokio::test]
#[ignore = "long campaign"]
async fn a_late_write_of_a_deposed_leader_spoils_no_requested_backup() {
    let place = tempfile::tempdir().expect("a folder");
    let Some(house) = House::open(place.path(), 20).await else { return };
    // The end of a snapshot's upload, the first round, and the manifest.
    for write in ["snapshot?uploadId", "/round-0000000000", "/manifest"] {
        house.sell().await;
        house.link.hold(write, 0);
        let fault = async |leader| {
            house.sell().await;
            house.depose(leader).await;
        };
        let made = house.create_during(fault).await.expect("the next leader makes the backup");
        house.assert_backups_go_on().await;
        assert_eq!(house.command(&["verify", "--backup", &made])["id"], made);
    }

    let before = house.command(&["list"]);
    assert!(!before.to_string().contains("\"failure\":\""), "{before}");
    let before = before["data"].as_array().map(Vec::len);
    for write in ["/round-", "/head"] {
        house.link.hold(write, 0);
        house.sell().await;
        shop::eventually(write, TIMEOUT, async || house.link.is_holding().then_some(())).await;
        house.depose(house.cluster.leader(0).await.expect("a leader")).await;
        house.sell().await;
        house.assert_backups_go_on().await;
    }
    let after = house.command(&["list"])["data"].as_array().map(Vec::len);
    assert_eq!(after, before, "a change of leader alone makes no full backup");
}

#[tokio::test]
#[ignore = "long campaign"]
async fn every_reported_backup_restores_although_leaders_move_stall_and_die() {
    let place = tempfile::tempdir().expect("a folder");
    let Some(house) = House::open(place.path(), 3).await else { return };
    let cluster = &house.cluster;
    let is_over = Cell::new(false);
    let sales = async {
        while !is_over.get() && house.sold.get() < SEATS {
            house.sell().await;
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
    };
    let faults = async {
        let mut draw = Draw::new(125);
        let mut reported = Vec::new();
        for turn in 0..12 {
            // A full backup of three groups has about fifteen writes.
            house.link.hold("", draw.below(16));
            let made = house.create_during(async |leader| match turn % 3 {
                0 => house.depose(leader).await,
                1 => {
                    cluster.kill(leader);
                    cluster.spawn(leader).and_then(|()| cluster.wait_ready()).expect("it starts");
                    house.depose(cluster.leader(0).await.expect("a leader")).await;
                }
                _ => {
                    cluster.signal(leader, Signal::Pause);
                    let other = cluster.client(leader % 3 + 1, Role::Operator);
                    let is_replaced = async || {
                        let status = other.get("/status").await.expect(200);
                        shop::group(&status, 0)["leader"].as_u64().filter(|new| *new != leader)
                    };
                    shop::eventually("another leader", TIMEOUT, is_replaced).await;
                    cluster.signal(leader, Signal::Resume);
                }
            });
            // A backup may fail while a group elects its leader.
            reported.extend(made.await.inspect_err(|why| println!("turn {turn}: {why}")));
            if draw.chance(50) {
                house.link.deliver();
            }
            house.assert_backups_go_on().await;
            // Late backups that nobody has reported count for `keep` too.
            let listed = house.command(&["list"])["data"].take();
            let kept = listed.as_array().expect("a list").iter().rev().take(2).map(shop::id);
            let oldest = kept.min().expect("a backup");
            for id in reported.iter().filter(|id| **id >= oldest) {
                assert_eq!(&house.command(&["verify", "--backup", id])["id"], id);
            }
        }
        assert!(reported.len() >= 6, "{reported:?}");
        is_over.set(true);
    };
    tokio::join!(sales, faults);

    shipped(cluster).await;
    (1..=3).for_each(|node| cluster.kill(node));
    (1..=3).for_each(|node| std::fs::remove_dir_all(cluster.data_dir(node)).expect("it is there"));
    house.command(&["restore", "--into", &configs(cluster)]);
    reopened(cluster).await;
    let states = shop::seat_states(&cluster.anonymous_client(1), &house.event, SEATS).await;
    assert_eq!(states.iter().filter(|state| **state == 2).count(), house.sold.get() as usize);
}
