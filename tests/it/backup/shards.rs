//! One backup covers all shards, and can be restored with other shards. Nothing counts as a backup
//! while a shard is missing.

use boxoffice_tests::queue::Fan;

use super::*;
use crate::archive;

/// With the default of two event groups and two user groups, each of three nodes has groups that no
/// other has: g1 and g4, g2, g3.
const THREE_SHARDS: u32 = 3;
const FANS: usize = 25;

/// What was sold in one event group.
struct Sold {
    /// An event with one seat that was sold before the cut.
    event: String,
    queue: Queue,
    fans: Vec<Fan>,
    /// An event that is to be archived, and the path of an order for it.
    past: String,
    past_order: String,
}

impl Sold {
    async fn in_group(cluster: &Cluster, group: u32, buyer: &Client) -> Self {
        let staff = cluster.client(1, Role::Coordinator);
        let put_on_sale = async || loop {
            let event = archive::put_on_sale(&staff).await;
            if cluster.group_of_event(&event) == group {
                break event;
            }
        };
        let event = put_on_sale().await;
        let past = put_on_sale().await;
        shop::buy(buyer, &event, 0).await;
        let past_order = format!("/order/{}", shop::id(&shop::buy(buyer, &past, 0).await));
        archive::move_start(&staff, &past, 2).await;
        let queue = Queue::for_event(&staff, put_on_sale().await, || at_second(3600), None).await;
        let mut fans = Vec::new();
        for number in 0..FANS {
            let fan =
                queue.person(cluster.client(1, Role::Customer), &format!("fan {number}")).await;
            let _ = fan.join().await;
            fans.push(fan);
        }
        Self { event, queue, fans, past, past_order }
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "campaign"]
async fn a_cluster_with_two_shards_is_restored_with_three() {
    let place = tempfile::tempdir().expect("a folder");
    let from = place.path().display().to_string();
    let backup = Backup { dir: Some(place.path().into()), enabled: false, ..Backup::default() };
    // After a snapshot, the first joins of a queue are only in its join list.
    let raft = RaftTuning { snapshot_entries: 20, keep_entries: 10, ..Options::default().raft };
    let options = Options { nodes: 6, shards: 2, backup, raft, ..Options::default() };
    let first = Cluster::start(options).expect("the cluster starts");
    let user = first.new_token(Role::Customer).user;
    let buyer_at = |cluster: &Cluster, node| {
        cluster.anonymous_client(node).with_token(&cluster.token_of(&user, Role::Customer))
    };
    let buyer = buyer_at(&first, 1);
    let sold = <[Sold; 2]>::from(tokio::join!(
        Sold::in_group(&first, 1, &buyer),
        Sold::in_group(&first, 2, &buyer)
    ));
    let files = [
        archive::archive(&first, &sold[0].past).await,
        archive::archive(&first, &sold[1].past).await,
    ];
    first.json(&["backup", "create", "-o", "json"]).expect("a backup is made");
    for Sold { event, .. } in &sold {
        shop::buy(&buyer, event, 1).await;
    }
    (1..=6).for_each(|node| first.kill(node));
    assert_eq!(json_of(&["verify", "--from", &from])["groups"].as_array().map(Vec::len), Some(5));

    let second = other_with_shards(3, THREE_SHARDS, &first);
    json_of(&["restore", "--from", &from, "--into", &configs(&second)]);
    for (home, (Sold { queue, .. }, file)) in (1..).zip(sold.iter().zip(&files)) {
        for node in 1..=3 {
            let paths = [
                archive::path_of(&second, node, file),
                second.data_dir(node).join("queues").join(&queue.event),
            ];
            assert_eq!(paths.each_ref().map(|path| path.exists()), [node == home; 2], "{paths:?}");
        }
    }
    assert_eq!(
        reopened(&second).await["payments_refunded"],
        2,
        "each shard had a payment after the cut"
    );
    let is_back =
        |line: &&Value| line["refunded"] == line["amount"] || line["status"] == "canceled";
    assert_eq!(
        first.provider().ledger().await.iter().filter(is_back).count(),
        2,
        "the other payments are known"
    );
    let buyer = buyer_at(&second, 3);
    assert_eq!(shop::tickets(&buyer).await.0.len(), 4);
    for Sold { event, fans, past_order, .. } in &sold {
        assert_eq!(shop::seat_states(&buyer, event, 8).await[..2], [2, 0]);
        shop::buy(&buyer, event, 1).await;
        let _ = buyer.get(past_order).await.expect(200);
        for number in [0, FANS - 1] {
            assert_eq!(fans[number].at(&second.url(3)).join().await["number"], number);
        }
    }
    backups_need_every_shard(&second, &place.path().join("rescue").display().to_string()).await;
}

/// Stops the only node with group 2, and then the other nodes.
async fn backups_need_every_shard(cluster: &Cluster, rescue: &str) {
    cluster.stop(2).expect("it stops when asked to");
    let failed = cluster.command(&["backup", "create"]);
    let why = String::from_utf8_lossy(&failed.stderr);
    assert!(failed.status.code() == Some(1) && why.contains(" failed: "), "{why}");
    [1, 3].into_iter().for_each(|node| cluster.kill(node));

    let config = |node| cluster.config(node).display().to_string();
    for (named, missing) in [(config(1), "g2 g3"), (format!("{},{}", config(1), config(3)), "g2")] {
        let (code, why) = refusal_of(&["create", "--offline", "--config", &named, "--to", rescue]);
        assert!(code == Some(1) && why.contains(&format!("has {missing}:")), "{why}");
    }
    assert_eq!(
        json_of(&["create", "--offline", "--config", &configs(cluster), "--to", rescue])["state"],
        "done"
    );

    let data = cluster.data_dir(2).display().to_string();
    let config = config(2);
    let offline = |words: &[&str]| {
        cluster
            .command(&[words, &["--data-dir", &data, "--config", &config, "-o", "json"]].concat())
    };
    let checked = offline(&["check", "ledger"]);
    let report: Value = serde_json::from_slice(&checked.stdout).expect("one JSON object");
    assert_eq!((checked.status.code(), &report["groups"]), (Some(9), &json!([0, 2])), "{report}");
    assert!(report["unchecked"].to_string().contains("g1 g3 g4"), "{report}");
    for command in [&["replay"][..], &["log", "show"]] {
        assert!(offline(&[command, &["--group", "2"]].concat()).status.success());
        let refused = offline(&[command, &["--group", "1"]].concat());
        assert!(
            refused.status.code() == Some(1)
                && String::from_utf8_lossy(&refused.stderr).contains("shard 2/3"),
            "{refused:?}"
        );
    }
}

/// Old log entries have the people who were erased since. Most groups are on other nodes than the
/// one that makes the backup.
#[tokio::test]
#[ignore = "campaign"]
async fn a_full_backup_has_no_old_log_entries() {
    let place = tempfile::tempdir().expect("a folder");
    let backup = Backup { enabled: false, dir: Some(place.path().to_owned()), ..Backup::default() };
    let cluster = Cluster::start(Options { backup, shards: THREE_SHARDS, ..Options::default() })
        .expect("the cluster starts");
    boxoffice_tests::people::register(&cluster.anonymous_client(1), "ada").await;
    cluster.json(&["backup", "create", "-o", "json"]).expect("a backup is made");
    let verified = json_of(&["verify", "--from", &place.path().display().to_string()]);
    let has_snapshot = |group: &Value| group["index"].as_u64() > group["entries"].as_u64();
    assert!(
        verified["groups"].as_array().is_some_and(|groups| groups.iter().all(has_snapshot)),
        "{verified}"
    );
}

#[tokio::test]
#[ignore = "campaign"]
async fn a_backup_without_one_group_is_refused() {
    let place = tempfile::tempdir().expect("a folder");
    let from = place.path().display().to_string();
    let backup = Backup { dir: Some(place.path().into()), enabled: false, ..Backup::default() };
    let options = Options {
        shards: THREE_SHARDS,
        backup,
        planted: "backup-without-group",
        ..Options::default()
    };
    let cluster = Cluster::start(options).expect("the cluster starts");
    cluster.json(&["backup", "create", "-o", "json"]).expect("the planted bug reports success");
    let (code, why) = refusal_of(&["verify", "--from", &from]);
    assert!(code == Some(8) && why.contains("lacks group"), "{why}");

    let (code, why) =
        refusal_of(&["restore", "--from", &from, "--into", &configs(&other(1, &cluster))]);
    assert!(code == Some(1) && why.contains("lacks group"), "{why}");
}
