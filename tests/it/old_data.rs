//! Every build opens the data directories of earlier builds. `tests/data/directories` has one archive for each feature level: the files of
//! a stopped node, with snapshots, log, search index, change journal and join list.
//!
//! To add one, run this test with `RECORD_DATA=level-N`, and with `BOXOFFICE_BIN` set to a release build. Archives never change.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use boxoffice_cluster_config::file::RaftTuning;
use boxoffice_ledger::command::Role;
use boxoffice_tests::binary::{scratch, source_tree};
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::http::{Client, TIMEOUT};
use boxoffice_tests::people::{self, PASSWORD};
use boxoffice_tests::queue::Queue;
use boxoffice_tests::shop::{self, Terms};
use serde_json::{Value, json};

/// The archives must work for decades.
const STARTS_AT: &str = "2060-05-01T19:30:00Z";
const SEATS: u32 = 10;
const SOLD: u32 = 7;
const JOINED: u64 = 20;

#[tokio::test]
async fn data_directories_of_earlier_builds_are_opened() {
    let archives = source_tree().join("tests/data/directories");
    if let Ok(name) = std::env::var("RECORD_DATA") {
        record(&archives.join(format!("{name}.tar.gz"))).await;
    }
    let archives: Vec<PathBuf> = fs::read_dir(archives).unwrap().map(|entry| entry.unwrap().path()).collect();
    assert!(!archives.is_empty());
    for archive in archives {
        let folder = tempfile::tempdir_in(scratch()).expect("a folder");
        tar("-xzf", &archive, folder.path(), &[]);
        let facts = serde_json::from_slice(&fs::read(folder.path().join("facts.json")).unwrap()).unwrap();
        check(&start(folder.path()), &facts).await;
    }
}

/// One node that takes snapshots often, so that its state is partly in snapshots and partly in the log.
fn start(folder: &Path) -> Cluster {
    let raft = RaftTuning { snapshot_entries: 10, keep_entries: 1, ..Options::default().raft };
    Cluster::start(Options { nodes: 1, raft, folder: Some(folder.into()), ..Options::default() }).expect("the node starts")
}

async fn record(archive: &Path) {
    assert!(!archive.exists(), "{} must not change", archive.display());
    let folder = tempfile::tempdir_in(scratch()).expect("a folder");
    let cluster = start(folder.path());
    let (staff, email) = (cluster.client(1, Role::Coordinator), people::register(&cluster.anyone(1), "ada").await.email);
    let terms = Terms { more: json!({"starts_at": STARTS_AT}), ..Terms::free(SEATS) };
    let (event, ada) = (shop::put_on_sale(&staff, &terms).await, log_in(&cluster, &email).await);
    let queue = Queue::for_event(&staff, shop::put_on_sale(&staff, &terms).await, || "2060-01-01T00:00:00Z".into(), None).await;
    for seat in 0..SOLD {
        shop::buy(&ada, &event, seat).await;
    }
    for number in 0..JOINED {
        queue.person(cluster.anyone(1), &format!("fan {number}")).await.join().await;
    }
    let (tickets, _) = shop::tickets(&ada).await;
    let facts = json!({"email": email, "event": event, "tickets": tickets, "queue": queue.event, "partner_key": queue.partner_key});
    cluster.stop(1).expect("the node stops");
    fs::write(folder.path().join("facts.json"), facts.to_string()).expect("the file can be written");
    tar("-czf", archive, folder.path(), &["facts.json", "secret", "n1/data"]);
}

/// Checks that the node has everything that was recorded, and continues the sale and the queue.
async fn check(cluster: &Cluster, facts: &Value) {
    let text = |name: &str| facts[name].as_str().expect("a text").to_owned();
    let (event, ada) = (text("event"), log_in(cluster, &text("email")).await);
    let ids = |objects: &[Value]| objects.iter().map(shop::id).collect::<Vec<_>>();
    assert_eq!(ids(&shop::tickets(&ada).await.0), ids(facts["tickets"].as_array().expect("a list")));
    shop::eventually("the event in the search index", TIMEOUT, async || {
        ids(ada.get("/event/search/evening").await.expect(200)["data"].as_array()?).contains(&event).then_some(())
    })
    .await;
    let _ = shop::hold(&ada, &event, &[0]).await.problem(409, "seat_unavailable");
    shop::buy(&ada, &event, SOLD).await;
    assert_eq!(shop::seat_states(&ada, &event, SEATS).await, [2, 2, 2, 2, 2, 2, 2, 2, 0, 0]);
    let queue = Queue { event: text("queue"), partner_key: text("partner_key") };
    for number in [3, JOINED] {
        assert_eq!(queue.person(cluster.anyone(1), &format!("fan {number}")).await.join().await["number"], number);
    }
    cluster.json(&["check", "ledger", "-o", "json"]).expect("all invariants hold");
}

async fn log_in(cluster: &Cluster, email: &str) -> Client {
    let visitor = cluster.anyone(1);
    people::as_person(&visitor, &people::log_in(&visitor, email, PASSWORD).await.expect(201))
}

fn tar(mode: &str, archive: &Path, folder: &Path, files: &[&str]) {
    let status = Command::new("tar").arg(mode).arg(archive).arg("-C").arg(folder).args(files).status().expect("tar is installed");
    assert!(status.success(), "tar {mode} {} failed", archive.display());
}
