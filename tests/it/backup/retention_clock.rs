//! A node without a history does not wait a day before it trusts the lead of an old outage.

use boxoffice_tests::{faketime, requirements};

use super::*;

const HOUR_US: i64 = 3_600_000_000;

/// The lead that a node has stored after its start, in whole hours.
async fn trusted_hours(cluster: &Cluster, node: u64) -> i64 {
    let file = cluster.data_dir(node).join("retention-clock");
    let read = async || std::fs::read_to_string(&file).ok()?.split(' ').next()?.parse().ok();
    let lead_us: i64 = shop::eventually("the stored clock", TIMEOUT, read).await;
    (lead_us + HOUR_US / 2) / HOUR_US
}

#[tokio::test]
#[ignore = "campaign"]
async fn a_restored_node_begins_at_the_cut_and_a_new_one_with_its_peers() {
    if faketime::library().is_none() {
        return requirements::skip("faketime", "apt-get install faketime");
    }
    let dir = tempfile::tempdir().expect("a folder");
    let from = dir.path().display().to_string();
    let backup = Backup { dir: Some(dir.path().into()), enabled: false, ..Backup::default() };
    let options = Options { nodes: 1, backup, clocks: vec!["-2d".into()], ..Options::default() };
    let original = Cluster::start(options).expect("it starts");
    assert_eq!(trusted_hours(&original, 1).await, 0);
    original.set_clock(1, "+0");
    crate::workers::restart(&original);
    original.json(&["backup", "create", "-o", "json"]).expect("a backup is made");
    original.kill(1);
    let copy = other(3, &original);
    json_of(&["restore", "--from", &from, "--into", &configs(&copy)]);
    (1..=3).try_for_each(|node| copy.spawn(node)).expect("they start");
    for node in 1..=3 {
        assert_eq!(trusted_hours(&copy, node).await, 48);
    }

    let file = |node| copy.data_dir(node).join("retention-clock");
    let start = |node| copy.spawn(node).and_then(|()| copy.wait_ready()).expect("it starts");
    copy.kill(1);
    std::fs::write(file(1), format!("{0} {0} 0\n", 72 * HOUR_US)).expect("a file");
    start(1);
    copy.kill(2);
    std::fs::remove_file(file(2)).expect("it was there");
    start(2);
    assert_eq!(trusted_hours(&copy, 2).await, 72);
}
