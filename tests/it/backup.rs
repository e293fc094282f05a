//! A restore drill: seats are sold, a backup is created, more seats are sold, and all data is lost.
//! Another cluster then continues from the end of the backup, or from just before a mistake.
//! Payments after the cut are refunded before sales open again.

mod bucket;
pub mod clusters;
mod deposed;
mod drill;
mod retention_clock;
mod shards;
mod survivor;
mod unattended;

use std::path::{Path, PathBuf};
use std::process::{Command, Output};

use ::jepsen::draw::Draw;
use ::jepsen::logs::flip_apart;
use boxoffice_cluster_config::backup::Backup;
use boxoffice_cluster_config::file::{Config, RaftTuning};
use boxoffice_ledger::command::Role;
use boxoffice_tests::binary;
use boxoffice_tests::check;
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::http::{Client, TIMEOUT};
use boxoffice_tests::queue::Queue;
use boxoffice_tests::shop::{self, Terms};
use serde_json::{Value, json};

use crate::tickets::scan::at_second;

/// Runs `boxoffice backup` with these arguments.
fn backup(arguments: &[&str]) -> Output {
    Command::new(binary::boxoffice())
        .arg("backup")
        .args(arguments)
        .env("NO_COLOR", "1")
        .output()
        .expect("the command runs")
}

/// The JSON output of a command that must succeed.
#[track_caller]
pub fn json_of(arguments: &[&str]) -> Value {
    let output = backup(&[arguments, &["-o", "json"]].concat());
    assert!(
        output.status.success(),
        "{}\n{}",
        String::from_utf8_lossy(&output.stdout),
        String::from_utf8_lossy(&output.stderr)
    );
    serde_json::from_slice(&output.stdout).expect("one JSON object")
}

/// The exit code and the error message of a command that must fail.
pub fn refusal_of(arguments: &[&str]) -> (Option<i32>, String) {
    let output = backup(arguments);
    (output.status.code(), String::from_utf8_lossy(&output.stderr).into_owned())
}

/// The current time, once everything that was acknowledged before is in the backup.
pub async fn shipped(cluster: &Cluster) -> String {
    shipped_by(cluster, &(1..=cluster.size()).collect::<Vec<_>>()).await
}

/// The same, if only these nodes run.
async fn shipped_by(cluster: &Cluster, nodes: &[u64]) -> String {
    let now = format!("{:.6}", jiff::Timestamp::now());
    shop::eventually("what happened so far to be in the backup", TIMEOUT, async || {
        for &node in nodes {
            let status = cluster.client(node, Role::Operator).get("/backup").await.expect(200);
            // RFC 3339 times in the same zone sort as text, except for their fractions of a second.
            if status["shipped_until"].as_str().is_some_and(|until| until[..19] > now[..19]) {
                return Some(());
            }
        }
        None
    })
    .await;
    now
}

/// A cluster that is prepared but not started, with the secret and the payment provider of another
/// cluster.
pub fn other(nodes: u64, first: &Cluster) -> Cluster {
    other_with_shards(nodes, 1, first)
}

fn other_with_shards(nodes: u64, shards: u32, first: &Cluster) -> Cluster {
    let secret = Some(config_of(first, 1).secret_file);
    let cluster = Cluster::prepare(Options { nodes, shards, secret, ..Options::default() })
        .expect("configurations are written");
    for node in 1..=nodes {
        write_config(
            &cluster.config(node),
            &Config { payment: first.provider().payment(), ..config_of(&cluster, node) },
        );
    }
    cluster
}

pub fn config_of(cluster: &Cluster, node: u64) -> Config {
    Config::parse(&std::fs::read_to_string(cluster.config(node)).expect("it is there"))
        .expect("it is right")
}

pub fn write_config(path: &Path, config: &Config) {
    std::fs::write(path, toml::to_string(config).expect("it is TOML")).expect("it is written");
}

pub fn configs(cluster: &Cluster) -> String {
    (1..=cluster.size())
        .map(|node| cluster.config(node).display().to_string())
        .collect::<Vec<_>>()
        .join(",")
}

/// Starts and activates the cluster, and waits until sales are open. Returns the status of the
/// restore.
pub async fn reopened(cluster: &Cluster) -> Value {
    reopened_with(cluster, &[]).await
}

/// The option of `activate` after a restore with `--until`.
pub const ACCEPT_LOSS: &[&str] = &["--accept-lost-sales"];

/// The same, with options for `activate`.
pub async fn reopened_with(cluster: &Cluster, options: &[&str]) -> Value {
    (1..=cluster.size()).for_each(|node| cluster.spawn(node).expect("the node starts"));
    cluster.wait_ready().expect("the cluster is ready");
    let operator = cluster.client(1, Role::Operator);
    shop::eventually("its own nodes, and no others, to be noted", TIMEOUT, async || {
        let members = operator.get("/cluster/member").await.expect(200);
        let active =
            members["data"].as_array()?.iter().filter(|member| member["state"] == "active").count()
                as u64;
        (active == cluster.size()).then_some(())
    })
    .await;
    activated(cluster, &(1..=cluster.size()).collect::<Vec<_>>(), options).await
}

/// Activates a restored cluster, and waits until sales are open on these nodes. Returns the status
/// of the restore.
pub async fn activated(cluster: &Cluster, nodes: &[u64], options: &[&str]) -> Value {
    let activate = [&["backup", "activate", "--yes", "-o", "json"], options].concat();
    cluster.json(&activate).expect("it is activated");
    let mut recovery = Value::Null;
    for operator in nodes.iter().map(|node| cluster.client(*node, Role::Operator)) {
        let open = async || {
            Some(operator.get("/backup").await.expect(200)["recovery"].take())
                .filter(|found| found["state"] == "open")
        };
        recovery = shop::eventually("sales to be open again", TIMEOUT, open).await;
    }
    recovery
}

/// Flips a bit in the middle of a file.
pub fn flip(path: &Path) {
    let mut bytes = std::fs::read(path).expect("it is there");
    let middle = bytes.len() / 2;
    bytes[middle] ^= 1;
    std::fs::write(path, bytes).expect("it is written");
}

/// The largest round of a backup.
fn largest_round(dir: &Path) -> PathBuf {
    let files =
        std::fs::read_dir(dir).expect("it is there").map(|file| file.expect("a file").path());
    let rounds = files.filter(|path| {
        path.file_name().is_some_and(|name| name.to_string_lossy().starts_with("round-"))
    });
    rounds
        .max_by_key(|path| path.metadata().map_or(0, |data| data.len()))
        .expect("there is a round")
}

/// Facts about the cluster that was lost.
struct Lost {
    /// The time before the mistake.
    cut: String,
    revision: String,
    /// The sale round of the event that goes on.
    round: Value,
    last_change: String,
}

/// The first cluster, with a priced event and one that is cancelled by mistake.
struct SourceCluster {
    cluster: Cluster,
    coordinator: Client,
    event: String,
    spared: String,
    buyer: String,
    dir: String,
    key: String,
}

impl SourceCluster {
    async fn start(place: &Path) -> Self {
        let dir = place.join("backups");
        let key = place.join("key");
        std::fs::create_dir(&dir).expect("it is new");
        std::fs::write(&key, "5a".repeat(32)).expect("it is written");
        let backup = Backup {
            dir: Some(dir.clone()),
            key_file: Some(key.clone()),
            ship_interval_s: 1,
            ..Backup::default()
        };
        let cluster =
            Cluster::start(Options { backup, ..Options::default() }).expect("the cluster starts");
        let coordinator = cluster.client(1, Role::Coordinator);
        let event = shop::put_on_sale(&coordinator, &Terms::free(8).priced(2_500)).await;
        let spared = shop::put_on_sale(&coordinator, &Terms::free(2)).await;
        let buyer = cluster.new_token(Role::Customer).user;
        Self {
            cluster,
            coordinator,
            event,
            spared,
            buyer,
            dir: dir.display().to_string(),
            key: key.display().to_string(),
        }
    }

    /// The buyer's client at any cluster.
    fn at(&self, cluster: &Cluster) -> Client {
        cluster.anonymous_client(1).with_token(&cluster.token_of(&self.buyer, Role::Customer))
    }

    /// Sells, creates a backup, sells more and makes a mistake. Then kills all nodes and deletes
    /// their data.
    async fn lose(&self) -> Lost {
        let first = &self.cluster;
        let buyer = self.at(&self.cluster);
        shop::buy(&buyer, &self.event, 0).await;
        let made = json_of(&[
            "create",
            "--endpoint",
            &first.url(2),
            "--token",
            &first.new_token(Role::Operator).token,
        ]);
        assert_eq!(made["state"], "done", "{made}");
        shop::buy(&buyer, &self.event, 1).await;
        shop::buy(&buyer, &self.spared, 0).await;
        let seen = buyer.get(&format!("/event/{}/seat?consistency=linearizable", self.event)).await;
        let revision = seen.header("boxoffice-revision").expect("a revision").to_owned();
        let round = shop::sale_round(&buyer, &self.event).await;
        let cut = shipped(first).await;
        shop::buy(&first.client(1, Role::Customer), &self.event, 5).await;
        let cancelled = self
            .coordinator
            .post(&format!("/event/{}/cancel", self.spared), &json!({"reason": "a slip"}))
            .await;
        assert!(matches!(cancelled.status, 200 | 201), "{}", cancelled.text);

        let changes = self.coordinator.get("/changes?limit=100").await;
        let last: Value =
            serde_json::from_str(changes.text.lines().last().expect("something happened"))
                .expect("a line of JSON");
        shipped(first).await;
        (1..=3).for_each(|node| first.kill(node));
        for node in 1..=3 {
            std::fs::remove_dir_all(first.data_dir(node)).expect("it was there");
        }
        Lost { cut, revision, round, last_change: shop::id(&last) }
    }

    /// The arguments of a command, with the location of the backups.
    fn with<'a>(&'a self, arguments: &[&'a str]) -> Vec<&'a str> {
        [arguments, &["--from", &self.dir, "--key-file", &self.key]].concat()
    }

    /// Checks that a flipped bit is detected, and that such a backup is not restored.
    fn assert_damage_is_found(&self, into: &str, data: &Path) {
        let listed = json_of(&self.with(&["list"]));
        let newest = listed["data"].as_array().and_then(|data| data.last()).expect("a backup");
        let round = largest_round(
            &Path::new(&self.dir)
                .join(newest["cluster_id"].as_str().expect("an id"))
                .join(shop::id(newest)),
        );
        flip(&round);
        let verified = refusal_of(&self.with(&["verify"]));
        assert!(verified.0 == Some(8) && verified.1.contains("damaged"), "{verified:?}");
        let restored = refusal_of(&self.with(&["restore", "--into", into]));
        assert!(restored.0 == Some(1) && restored.1.contains("damaged"), "{restored:?}");
        assert!(!data.exists(), "nothing was written");
        flip(&round);
    }

    /// Checks that payments after the cut were refunded, and that all others are unchanged.
    async fn assert_settled(&self) {
        let books = self.cluster.provider().ledger().await;
        let is_back =
            |line: &Value| line["refunded"] == line["amount"] || line["status"] == "canceled";
        assert_eq!(
            books.iter().map(is_back).collect::<Vec<_>>(),
            [false, false, true, false],
            "{books:?}"
        );
    }
}

#[tokio::test]
async fn a_lost_cluster_is_restored_from_its_backup() {
    let place = tempfile::tempdir().expect("a folder");
    let drill = SourceCluster::start(place.path()).await;
    let lost = drill.lose().await;
    let verified = json_of(&drill.with(&["verify"]));
    assert_eq!(verified["groups"].as_array().map(Vec::len), Some(5), "{verified}");
    let without_key = refusal_of(&["verify", "--from", &drill.dir]);
    assert!(without_key.1.contains("it is encrypted"), "{without_key:?}");

    // Restores the state just before the mistake into a cluster with one node.
    let second = other(1, &drill.cluster);
    let into = configs(&second);
    drill.assert_damage_is_found(&into, &second.data_dir(1));
    let restore = drill.with(&["restore", "--into", &into, "--until", &lost.cut]);
    let dry = json_of(&[&restore[..], &["--dry-run"]].concat());
    let restored = json_of(&restore);
    assert_eq!(
        (&dry["groups"], &dry["dry_run"], &restored["dry_run"]),
        (&restored["groups"], &true.into(), &false.into())
    );
    let again = refusal_of(&restore);
    assert!(again.1.contains("is not empty"), "{again:?}");
    let recovery = reopened_with(&second, ACCEPT_LOSS).await;
    assert_eq!(recovery["payments_refunded"], 1, "one payment was made after the cut: {recovery}");
    assert_same_content(&second, &restored, &drill.buyer).await;
    let buyer = drill.at(&second);
    assert_eq!(shop::seat_states(&buyer, &drill.spared, 2).await, [2, 0]);
    goes_on(&second, &buyer, &drill.event, &lost).await;
    drill.assert_settled().await;

    // The procedure after the loss of a majority: a backup from the data of a single node, restored
    // into a larger cluster.
    second.stop(1).expect("it stops when asked to");
    let rescue = place.path().join("rescue").display().to_string();
    let made = json_of(&[
        "create",
        "--offline",
        "--config",
        &second.config(1).display().to_string(),
        "--to",
        &rescue,
    ]);
    assert_eq!(made["state"], "done", "{made}");
    let third = other(3, &drill.cluster);
    let restored = json_of(&["restore", "--from", &rescue, "--into", &configs(&third)]);
    assert!(restored["incarnation"].as_u64() > recovery["incarnation"].as_u64(), "{restored}");
    reopened(&third).await;
    assert_eq!(shop::seat_states(&drill.at(&third), &drill.event, 8).await[..3], [2, 2, 2]);
    shop::buy(&drill.at(&third), &drill.event, 3).await;
    check::replicas_agree(&third).await.unwrap_or_else(|complaints| panic!("{complaints:#?}"));
}

#[tokio::test]
#[ignore = "campaign"]
async fn damaged_logs_of_all_nodes_are_combined_without_loss() {
    let place = tempfile::tempdir().expect("a folder");
    let first = Cluster::start(Options::default()).expect("the cluster starts");
    let event = shop::put_on_sale(&first.client(1, Role::Coordinator), &Terms::free(12)).await;
    let buyer = first.client(2, Role::Customer);
    for seat in 0..12 {
        shop::buy(&buyer, &event, seat).await;
    }
    (1..=3).for_each(|node| first.kill(node));
    let logs: Vec<PathBuf> = (1..=3).map(|node| first.data_dir(node).join("log")).collect();
    let damaged = flip_apart(&logs, 20, &mut Draw::new(1)).expect("the logs are there");
    for node in 1..=3 {
        assert!(damaged[node as usize - 1] > 2, "{damaged:?}");
        let refusal = refusal_of(&[
            "create",
            "--offline",
            "--config",
            &first.config(node).display().to_string(),
            "--to",
            "nowhere",
        ]);
        assert!(
            refusal.0 == Some(1) && refusal.1.contains("damaged"),
            "node {node} alone is refused: {refusal:?}"
        );
    }

    let rescue = place.path().join("rescue").display().to_string();
    let made = json_of(&["create", "--offline", "--config", &configs(&first), "--to", &rescue]);
    assert_eq!((&made["state"], &made["nodes"]), (&"done".into(), &json!([1, 2, 3])), "{made}");
    let second = other(3, &first);
    let _ = json_of(&["restore", "--from", &rescue, "--into", &configs(&second)]);
    reopened(&second).await;
    assert_eq!(shop::seat_states(&second.anonymous_client(1), &event, 12).await, [2; 12]);
    check::replicas_agree(&second).await.unwrap_or_else(|complaints| panic!("{complaints:#?}"));
}

#[tokio::test]
#[ignore = "campaign"]
async fn a_restored_queue_keeps_its_places() {
    let place = tempfile::tempdir().expect("a folder");
    let raft = RaftTuning { snapshot_entries: 20, keep_entries: 10, ..Options::default().raft };
    let first = Cluster::start(Options { nodes: 1, raft, ..Options::default() })
        .expect("the cluster starts");
    let queue = Queue::open(&first.client(1, Role::Coordinator), 4, || at_second(3600)).await;
    let mut fans = Vec::new();
    for number in 0..40 {
        let fan = queue.person(first.client(1, Role::Customer), &format!("fan {number}")).await;
        let _ = fan.join().await;
        fans.push(fan);
    }
    first.stop(1).expect("it stops when asked to");
    let rescue = place.path().join("rescue").display().to_string();
    let _ = json_of(&["create", "--offline", "--config", &configs(&first), "--to", &rescue]);
    let options = Options {
        nodes: 1,
        takes_payments: false,
        secret: Some(config_of(&first, 1).secret_file),
        ..Options::default()
    };
    let second = Cluster::prepare(options).expect("configurations are written");
    let _ = json_of(&["restore", "--from", &rescue, "--into", &configs(&second)]);
    reopened(&second).await;
    for number in [0, 17, 39] {
        let place = fans[number].at(&second.url(1)).join().await;
        assert_eq!((&place["number"], &place["incarnation"]), (&json!(number), &json!(0)));
    }
    let late = queue.person(second.client(1, Role::Customer), "somebody else").await.join().await;
    assert!(late["number"] == 40 && late["incarnation"].as_u64() > Some(0), "{late}");
}

#[tokio::test]
#[ignore = "campaign"]
async fn a_backup_without_a_join_list_is_reported_as_failed() {
    let cluster =
        Cluster::start(Options { nodes: 1, ..Options::default() }).expect("the cluster starts");
    let queue = Queue::open(&cluster.client(1, Role::Coordinator), 4, || at_second(3600)).await;
    let _ = queue.person(cluster.anonymous_client(1), "ada").await.join().await;
    let list = cluster.data_dir(1).join("queues").join(&queue.event);
    shop::eventually("the join list on disk", TIMEOUT, async || {
        list.metadata().ok().filter(|file| file.len() > 0)
    })
    .await;
    std::fs::remove_file(list).expect("it is there");
    let operator = cluster.client(1, Role::Operator);
    let path =
        format!("/backup/{}", shop::id(&operator.post("/backup", &json!({})).await.expect(202)));
    let ended = shop::eventually("the end of the backup", TIMEOUT, async || {
        Some(operator.get(&path).await.expect(200)).filter(|backup| backup["ended_at"].is_string())
    })
    .await;
    assert!(
        ended["state"] == "failed" && ended["failure"].to_string().contains(&queue.event),
        "{ended}"
    );
}

/// Checks that a user group started with the state that the restore reported. The other groups also
/// record the restore.
async fn assert_same_content(cluster: &Cluster, restored: &Value, user: &str) {
    let group = cluster.group_of_user(user);
    let first = restored["incarnation"].as_u64().expect("a number") << 20;
    let began = cluster
        .client(1, Role::Operator)
        .get(&format!("/digest/{group}?index={first}"))
        .await
        .expect(200);
    let stated = restored["groups"]
        .as_array()
        .expect("groups")
        .iter()
        .find(|line| line["group"] == group)
        .expect("it is there");
    assert_eq!(began["digest"], stated["digest"]);
}

/// Checks that the restored cluster has everything that was sold before the cut, continues to sell,
/// and rejects revisions and sale rounds of the earlier incarnation.
async fn goes_on(cluster: &Cluster, buyer: &Client, event: &str, lost: &Lost) {
    assert_eq!(shop::seat_states(buyer, event, 8).await, [2, 2, 0, 0, 0, 0, 0, 0]);
    shop::buy(buyer, event, 2).await;
    assert_eq!(shop::tickets(buyer).await.0.len(), 4);
    let path = format!("/event/{event}/seat?min_index={}", lost.revision);
    let _ = buyer.get(&path).await.problem(410, "revision_gone");
    let path = format!("/event/{event}/hold");
    let late = buyer
        .post(&path, &json!({"seats": [7], "sale_round": lost.round}))
        .await
        .problem(409, "sale_round_changed");
    let _ = buyer
        .post(&path, &json!({"seats": [7], "sale_round": late["sale_round"]}))
        .await
        .expect(201);
    let _ = cluster
        .client(1, Role::Coordinator)
        .get(&format!("/changes?after={}", lost.last_change))
        .await
        .problem(410, "changes_gone");
    check::replicas_agree(cluster).await.unwrap_or_else(|complaints| panic!("{complaints:#?}"));
}
