//! A cluster that has replaced a node loses all its disks. Its nodes wait instead of starting over,
//! the restore refuses what cannot work, and the restored cluster shares the backup directory
//! without touching the old backups.

use std::collections::BTreeMap;
use std::fs;

use super::*;

/// The nodes after node 3 was replaced.
const NODES: [u64; 3] = [1, 2, 4];

#[tokio::test]
#[ignore = "campaign"]
async fn a_cluster_that_lost_all_disks_waits_and_is_restored_as_another_one() {
    let place = tempfile::tempdir().expect("a folder");
    let dir = place.path().join("backups");
    fs::create_dir(&dir).expect("it is new");
    let backup =
        Backup { dir: Some(dir.clone()), ship_interval_s: 1, keep: 1, ..Backup::default() };
    let mut cluster =
        Cluster::start(Options { backup, takes_payments: false, ..Options::default() })
            .expect("the cluster starts");
    let event = shop::put_on_sale(&cluster.client(1, Role::Coordinator), &Terms::free(3)).await;
    shop::buy(&cluster.client(1, Role::Customer), &event, 0).await;
    let old_id = id_of(&cluster, 1).await;
    assert!(
        failure_of(&cluster, &["cluster", "bootstrap"], 4).contains(&old_id),
        "a second bootstrap is refused"
    );
    replace_node_3(&mut cluster).await;
    assert_eq!(id_of(&cluster, 4).await, old_id, "a node that joins learns the id");
    shipped_by(&cluster, &NODES).await;

    wipe(&cluster);
    let old_files = files_in(&dir.join(&old_id));
    empty_nodes_wait(&cluster).await;
    wipe(&cluster);
    let from = dir.display().to_string();
    what_cannot_work_is_refused(&cluster, &from, place.path());
    let into = NODES.map(|node| cluster.config(node).display().to_string()).join(",");
    fs::create_dir_all(cluster.data_dir(1).join("lost+found")).expect("a new volume has it");
    let restored = json_of(&["restore", "--from", &from, "--into", &into]);
    NODES.iter().for_each(|node| cluster.spawn(*node).expect("the node starts"));
    cluster.wait_ready().expect("the cluster is ready");
    let new_id = id_of(&cluster, 4).await;
    assert!(new_id != old_id && restored["cluster_id"] == new_id, "{restored}");
    assert_eq!(shop::seat_states(&cluster.anonymous_client(4), &event, 3).await, [2, 0, 0]);
    let members = cluster.client(4, Role::Operator).get("/cluster/member").await.expect(200);
    assert_eq!(
        members["data"]
            .as_array()
            .expect("a list")
            .iter()
            .map(|member| member["node"].clone())
            .collect::<Vec<_>>(),
        NODES
    );

    activated(&cluster, &NODES, &[]).await;
    // With `keep = 1`, each backup deletes all earlier ones of its cluster.
    cluster.json(&["backup", "create", "-o", "json"]).expect("a backup is made");
    assert!(
        files_in(&dir.join(&old_id)) == old_files,
        "the backups of the old cluster have changed"
    );
    for command in [&["verify"][..], &["restore", "--dry-run", "--into", &into]] {
        let (code, why) = refusal_of(&[command, &["--from", &from]].concat());
        assert!(
            code == Some(1)
                && ["--cluster-id", &old_id, &new_id].iter().all(|word| why.contains(word)),
            "{why}"
        );
    }
    assert_eq!(
        json_of(&["verify", "--from", &from, "--cluster-id", &old_id])["id"],
        restored["backup"]
    );
    a_missing_disk_is_reported(&cluster, &dir).await;
}

async fn id_of(cluster: &Cluster, node: u64) -> String {
    cluster.client(node, Role::Operator).get("/status").await.expect(200)["cluster_id"]
        .as_str()
        .expect("an id")
        .to_owned()
}

/// The error message of a command that must fail with this exit code.
#[track_caller]
fn failure_of(cluster: &Cluster, words: &[&str], code: i32) -> String {
    let output = cluster.command(words);
    let why = String::from_utf8_lossy(&output.stderr).into_owned();
    assert_eq!(output.status.code(), Some(code), "{words:?}: {why}");
    why
}

async fn replace_node_3(cluster: &mut Cluster) {
    let operator = cluster.client(1, Role::Operator);
    let is_active = async |node: usize| {
        (operator.get("/cluster/member").await.body["data"][node - 1]["state"] == "active")
            .then_some(())
    };
    shop::eventually("the founders to be registered", TIMEOUT, async || is_active(3).await).await;
    cluster.add_node().expect("node 4 joins");
    shop::eventually("node 4 to be active", TIMEOUT, async || is_active(4).await).await;
    cluster.wait_ready().expect("node 4 is ready");
    cluster.json(&["cluster", "remove", "3", "--yes", "-o", "json"]).expect("node 3 is removed");
    cluster.kill(3);
}

/// Kills all nodes, and deletes their data.
fn wipe(cluster: &Cluster) {
    (1..=4).for_each(|node| cluster.kill(node));
    for dir in (1..=4).map(|node| cluster.data_dir(node)).filter(|dir| dir.exists()) {
        fs::remove_dir_all(dir).expect("it is removed");
    }
}

/// The content of all files below a directory.
pub fn files_in(dir: &Path) -> BTreeMap<PathBuf, Vec<u8>> {
    let paths =
        fs::read_dir(dir).expect("it is there").map(|entry| entry.expect("an entry").path());
    let content = |path: PathBuf| {
        if path.is_dir() {
            files_in(&path)
        } else {
            [(path.clone(), fs::read(path).expect("a file"))].into()
        }
    };
    paths.flat_map(content).collect()
}

/// Two founders are a majority, but they only say what they wait for.
async fn empty_nodes_wait(cluster: &Cluster) {
    const ADVICE: &str = "boxoffice cluster bootstrap";
    for node in [1, 2] {
        cluster.spawn(node).expect("the node starts");
        let ask = async || cluster.anonymous_client(node).try_get("/readyz").await.ok();
        let unready =
            shop::eventually("the node to respond", TIMEOUT, ask).await.problem(503, "not_ready");
        assert!(unready["detail"].to_string().contains(ADVICE), "{unready}");
        shop::eventually("the advice in its log", TIMEOUT, async || {
            cluster.log(node).contains(ADVICE).then_some(())
        })
        .await;
    }
    assert!(failure_of(cluster, &["cluster", "status"], 6).contains(ADVICE));
    assert!(
        failure_of(cluster, &["cluster", "bootstrap", "--wait", "0"], 6)
            .contains("n3 is not available")
    );
    failure_of(
        cluster,
        &["cluster", "bootstrap", "--token", &cluster.new_token(Role::Operator).token],
        5,
    );
}

fn what_cannot_work_is_refused(cluster: &Cluster, from: &str, place: &Path) {
    let restore = |name: &str, nodes: &[u64], change: &dyn Fn(Config) -> Config, more: &[&str]| {
        let write = |node: &u64| {
            let path = place.join(format!("{name}-{node}.toml"));
            write_config(&path, &change(config_of(cluster, *node)));
            path.display().to_string()
        };
        let into = nodes.iter().map(write).collect::<Vec<_>>().join(",");
        refusal_of(&[&["restore", "--from", from, "--into", &into], more].concat())
    };
    let (code, why) = restore("few", &[1, 4], &|config| config, &[]);
    assert!(code == Some(1) && why.contains("the configuration of node 2 is missing"), "{why}");

    let shared = place.join("shared");
    let out = place.join("out");
    let same_path = |config| Config { data_dir: shared.clone(), ..config };
    let (code, why) = restore("same", &NODES, &same_path, &[]);
    assert!(code == Some(1) && why.contains("--out"), "{why}");
    assert_eq!(
        restore("same", &NODES, &same_path, &["--out", &out.display().to_string()]).0,
        Some(0)
    );
    assert!(
        !shared.exists() && NODES.iter().all(|node| out.join(format!("n{node}/identity")).exists())
    );

    let fresh = place.join("fresh-secret");
    fs::write(&fresh, "7b".repeat(32)).expect("it is written");
    let new_secret = |config| Config { secret_file: fresh.clone(), ..config };
    let (code, why) = restore("new", &NODES, &new_secret, &[]);
    assert!(code == Some(1) && why.contains("--new-secret"), "{why}");
    assert_eq!(restore("new", &NODES, &new_secret, &["--new-secret", "--dry-run"]).0, Some(0));
    assert!(!cluster.data_dir(1).exists(), "nothing was written");
}

/// An empty directory takes the place of the backup directory, as when its disk is unmounted.
async fn a_missing_disk_is_reported(cluster: &Cluster, dir: &Path) {
    NODES.iter().for_each(|node| cluster.kill(*node));
    let away = dir.with_file_name("away");
    fs::rename(dir, &away).expect("it is moved");
    fs::create_dir(dir).expect("the mount point stays");
    NODES.iter().for_each(|node| cluster.spawn(*node).expect("the node starts"));
    cluster.wait_ready().expect("sales go on");
    assert!(failure_of(cluster, &["backup", "create"], 1).contains("is missing"));

    for node in NODES {
        let failure = async || {
            cluster.client(node, Role::Operator).get("/backup").await.body["failure"]
                .as_str()
                .map(str::to_owned)
        };
        assert!(
            shop::eventually("each node to report it", TIMEOUT, failure)
                .await
                .contains("mount the backup disk")
        );
    }
    assert!(refusal_of(&["list", "--from", &dir.display().to_string()]).1.contains("mounted"));

    // This fails unless the mount point is still empty.
    fs::rename(&away, dir).expect("the disk is back");
    shipped_by(cluster, &NODES).await;
}
