//! The rules of the archive that concern backups and the cache, which the simulator does not run. A
//! planted bug breaks each of them.

use std::fs;
use std::path::{Path, PathBuf};

use boxoffice_cluster_config::backup::Backup;
use boxoffice_cluster_config::groups::GroupCounts;
use boxoffice_ledger::command::Role;
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::http::TIMEOUT;
use boxoffice_tests::shop::{self, eventually, id};
use serde_json::json;

use super::{archive, metric, move_start, put_on_sale};
use crate::backup::flip;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "campaign"]
async fn backups_and_the_cache_follow_an_event_with_two_files() {
    assert_eq!(broken_rules("").await, [""; 0]);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "release campaign"]
async fn planted_bugs_of_backups_and_the_cache_are_found() {
    let found =
        broken_rules("cache-serves-old-row,backup-log-before-files,backup-newest-file-only").await;
    assert_eq!(
        found,
        [
            "a reader misses a refund",
            "a backup has the log without its files",
            "a backup lacks an earlier file"
        ]
    );
}

/// Archives an event before and after a refund, on a node with these bugs. Returns what goes wrong.
async fn broken_rules(planted: &'static str) -> Vec<&'static str> {
    let dir = tempfile::tempdir().expect("a folder");
    let backup = Backup { enabled: false, dir: Some(dir.path().into()), ..Backup::default() };
    let groups = GroupCounts { events: 1, users: 1 };
    let cluster =
        Cluster::start(Options { nodes: 1, groups, backup, planted, ..Options::default() })
            .expect("the node starts");
    let staff = cluster.client(1, Role::Coordinator);
    let event = put_on_sale(&staff).await;
    let order =
        format!("/order/{}", id(&shop::buy(&cluster.client(1, Role::Customer), &event, 0).await));
    move_start(&staff, &event, 2).await;
    assert_eq!(back_up(&cluster).await, "done");

    let earlier = archive(&cluster, &event).await;
    let _ = staff.get(&order).await.expect(200);
    eventually("the cache", TIMEOUT, async || {
        (metric(&cluster, 1, "cache_bytes").await > 0.0).then_some(())
    })
    .await;
    let _ = staff.post(&format!("{order}/refund"), &json!({"amount": 700})).await.expect(201);
    let newest = archive(&cluster, &event).await;
    let has_refund = staff.get(&order).await.expect(200)["refunded"]["amount"] == 700;

    // A file in the place of their folder keeps the archive files out of the backup.
    let folder = inside(dir.path()).pop().expect("the cluster's folder");
    let files = folder.join("archive");
    fs::write(&files, "").expect("it is written");
    assert_eq!(back_up(&cluster).await, "failed");
    let complete =
        inside(&folder).into_iter().filter(|backup| backup.join("manifest").exists()).count();
    fs::remove_file(&files).expect("it is there");
    assert_eq!(back_up(&cluster).await, "done");
    let intact = fs::read(files.join(&newest)).expect("the backup has the file");
    if planted.is_empty() {
        flip(&files.join(&newest));
        assert_eq!(back_up(&cluster).await, "done");
        assert!(
            fs::read(files.join(&newest)).is_ok_and(|copy| copy == intact),
            "a full backup replaces a damaged copy"
        );
    }

    let rules = [
        (has_refund, "a reader misses a refund"),
        (complete == 1, "a backup has the log without its files"),
        (files.join(earlier).exists(), "a backup lacks an earlier file"),
    ];
    rules.into_iter().filter(|(holds, _)| !holds).map(|(_, wrong)| wrong).collect()
}

/// Requests a full backup, and returns its final state.
async fn back_up(cluster: &Cluster) -> String {
    let operator = cluster.client(1, Role::Operator);
    let path = format!("/backup/{}", id(&operator.post("/backup", &json!({})).await.expect(202)));
    eventually("the end of the backup", TIMEOUT, async || {
        operator.get(&path).await.body["state"]
            .as_str()
            .filter(|state| ["done", "failed"].contains(state))
            .map(str::to_owned)
    })
    .await
}

fn inside(folder: &Path) -> Vec<PathBuf> {
    fs::read_dir(folder).expect("it is there").flatten().map(|entry| entry.path()).collect()
}
