//! Lets the real old binaries write the houses. To keep the result, run these campaigns with
//! `FREEZE_HOUSES` set to the absolute path of `tests/data/houses`.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use boxoffice_cluster_config::backup::Backup;
use boxoffice_ledger::command::Role;
use boxoffice_tests::binary;
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::dates::year;
use boxoffice_tests::http::TIMEOUT;
use boxoffice_tests::shop::{self, Terms, eventually};
use serde_json::Value;

use super::{Build, opens, options, sales, succeeded};
use crate::backup::{configs, shipped};
use crate::booking::reservation_links;
use crate::corpus::NEUTRAL_FOLDER;
use crate::payments::exchange::buy;

/// Founds a cluster of an old build in this folder, with encrypted backups.
pub fn found(build: Build, folder: &Path, nodes: u64) -> Cluster {
    let dir = folder.join("backups");
    let key = folder.join("backup-key");
    fs::create_dir(&dir).and_then(|()| fs::write(&key, "5a".repeat(32))).expect("they are new");
    let backup =
        Backup { dir: Some(dir), key_file: Some(key), ship_interval_s: 1, ..Backup::default() };
    let program = Some(build.binary());
    let cluster = Cluster::prepare(Options { nodes, backup, program, ..options(folder) });
    let cluster = cluster.expect("the configurations are written");
    let unknown: &[&str] = match build {
        Build::First => &["require_step_up = ", "methods = "],
        Build::Exchanges => &["require_step_up = "],
        Build::Bundles | Build::Candidate | Build::Release => &[],
    };
    for file in (1..=nodes).map(|node| cluster.config(node)) {
        let config = fs::read_to_string(&file).expect("a configuration");
        let is_known = |line: &&str| !unknown.iter().any(|start| line.starts_with(start));
        let known: String = config.split_inclusive('\n').filter(is_known).collect();
        fs::write(file, known).expect("it is written");
    }
    cluster.launch().expect("the old build starts");
    cluster
}

/// Sells three seats in a presale by scarcity, whose price b9bdde1e does not move, and kills the
/// node. Returns the event and the orders.
pub async fn sell_in_presale(cluster: &Cluster) -> (String, Vec<Value>) {
    shipped(cluster).await;
    // No snapshot may have the event, and a new cluster takes some to trim its log.
    eventually("the first trimming", TIMEOUT, async || {
        let has_trimmed = |node| cluster.log(node).contains("trimming of the log finished");
        (1..=cluster.size()).any(has_trimmed).then_some(())
    })
    .await;
    let event =
        sales::put_on_presale(&cluster.client(1, Role::Coordinator), sales::scarcity()).await;
    let buyer = cluster.client(1, Role::Customer);
    let mut orders = Vec::new();
    for seat in 0..3 {
        orders.push(buy(&buyer, &event, &sales::early_hold(&buyer, &event, seat).await).await);
    }
    shipped(cluster).await;
    cluster.kill(1);
    (event, orders)
}

/// Lets 918faec9 sell a seat, and write what b9bdde1e cannot read. Returns the order.
pub async fn sell_with_candidate(cluster: &Cluster) -> Value {
    let started = cluster.spawn_program(1, &Build::Candidate.binary(), None);
    started.and_then(|()| cluster.wait_ready()).expect("it notices nothing");
    let staff = cluster.client(1, Role::Coordinator);
    let event = shop::put_on_sale(&staff, &Terms::free(8).priced(2_500)).await;
    let order = buy(&staff, &event, &serde_json::json!({"seats": [0]})).await;
    let expiry = format!("{}-04-01T00:00:00Z", year());
    reservation_links::reserve(&staff, &event, &[1], Some(&expiry)).await;
    shipped(cluster).await;
    order
}

fn copy(from: &Path, to: &Path) {
    succeeded(Command::new("cp").arg("-a").args([from, to]));
}

/// Writes a house to `frozen`. Its nodes run in folders below `parent`, whose path they record.
async fn freeze(build: Build, frozen: &Path, parent: &Path) {
    let new =
        || tempfile::Builder::new().prefix("boxoffice-").tempdir_in(parent).expect("a folder");
    let house = new();
    let keep = |from: &Path, name: &str| copy(from, &house.path().join(name));

    let folder = new();
    let cluster = found(build, folder.path(), 1);
    let responses = sales::sell(&cluster, build).await;
    fs::write(house.path().join("responses.json"), format!("{responses:#}\n")).expect("it is new");
    cluster.kill(1);
    keep(&cluster.data_dir(1), "killed");
    keep(&folder.path().join("backups"), "backups");
    cluster.start_node(1).and_then(|()| cluster.wait_ready()).expect("it starts again");
    cluster.stop(1).expect("it stops in order");
    keep(&cluster.data_dir(1), "stopped");
    cluster.provider().kill();
    for name in ["secret", "backup-key", "provider"] {
        keep(&folder.path().join(name), name);
    }

    for source in ["killed", "stopped", "backups"].into_iter().filter(|_| build.is_converted()) {
        let work = new();
        keep_restored(&cluster, &house.path().join(source), work.path());
        keep(&work.path().join("restored/n1"), &format!("restored-{source}"));
    }
    drop(cluster);

    if build == Build::Bundles {
        let folder = new();
        let cluster = found(build, folder.path(), 1);
        sell_in_presale(&cluster).await;
        keep(&cluster.data_dir(1), "presale");
        sell_with_candidate(&cluster).await;
        cluster.kill(1);
        keep(&cluster.data_dir(1), "mixed");
        keep(&folder.path().join("backups"), "mixed-backups");
    }

    fs::create_dir_all(frozen).expect("a folder");
    let mut tar = Command::new("tar");
    tar.args(["--owner=0", "--group=0", "--numeric-owner", "-czf"]);
    succeeded(tar.arg(frozen.join("house.tar.gz")).arg("-C").arg(house.path()).arg("."));
}

/// Lets the old binary restore a copy of a data directory or of backups to `restored` in `work`.
fn keep_restored(cluster: &Cluster, source: &Path, work: &Path) {
    let config = configs(cluster);
    let old = |words: &[&str]| {
        let mut command = cluster.program.command();
        command.current_dir(work).env("BOXOFFICE_DATA_DIR", "copy").arg("backup").args(words);
        succeeded(&mut command)
    };
    copy(source, &work.join("copy"));
    let key = cluster.dir.join("backup-key").display().to_string();
    let from: &[&str] = if source.ends_with("backups") {
        &["--from", "copy", "--key-file", &key]
    } else {
        old(&["create", "--offline", "--config", &config, "--to", "rescue"]);
        &["--from", "rescue"]
    };
    old(&[&["restore", "--into", &config, "--out", "restored"], from].concat());
}

async fn freeze_and_open(build: Build) {
    let scratch = tempfile::tempdir().expect("a folder");
    let (houses, parent) = match std::env::var_os("FREEZE_HOUSES") {
        Some(houses) => (PathBuf::from(houses), NEUTRAL_FOLDER.into()),
        None => (scratch.path().into(), binary::scratch()),
    };
    freeze(build, &houses.join(build.commit()), &parent).await;
    opens(build, &houses.join(build.commit())).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "release campaign"]
async fn a_new_house_of_e752c3c9_opens() {
    freeze_and_open(Build::First).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "release campaign"]
async fn a_new_house_of_99ab8576_opens() {
    freeze_and_open(Build::Exchanges).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "release campaign"]
async fn a_new_house_of_b9bdde1e_opens() {
    freeze_and_open(Build::Bundles).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "release campaign"]
async fn a_new_house_of_918faec9_opens() {
    freeze_and_open(Build::Candidate).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "release campaign"]
async fn a_new_house_of_ff22dda2_opens() {
    freeze_and_open(Build::Release).await;
}
