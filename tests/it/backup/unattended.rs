//! What happens around backups while nobody watches: broken invariants and failures are reported,
//! and erased data leaves the disks.

use boxoffice_cluster_config::groups::GroupCounts;
use boxoffice_node::backup::format::{Head, VERSION};
use boxoffice_node::backup::seal;
use boxoffice_tests::people::{self, PASSWORD};
use boxoffice_tests::{faketime, requirements};
use prost::Message;

use super::*;

const ACCEPT: &str = "--accept-broken-invariants";

fn backups_in(dir: &Path) -> Backup {
    Backup { dir: Some(dir.to_owned()), ship_interval_s: 1, keep: 1, ..Backup::default() }
}

/// Returns the id of the new backup.
fn create(cluster: &Cluster) -> Value {
    cluster.json(&["backup", "create", "-o", "json"]).expect("a backup is made")["id"].take()
}

/// The problems of node 1, as JSON text.
async fn problems(cluster: &Cluster) -> String {
    cluster.client(1, Role::Operator).get("/status").await.expect(200)["problems"].to_string()
}

async fn await_problem(cluster: &Cluster, words: &str) {
    let has_words = async || problems(cluster).await.contains(words).then_some(());
    shop::eventually(words, TIMEOUT, has_words).await;
}

/// Holds and releases seat 0, which the bug `seats-stay-held` does not free.
async fn lose_a_seat(buyer: &Client, event: &str) {
    let hold = shop::id(&shop::hold(buyer, event, &[0]).await.expect(201));
    let release = buyer.request("DELETE", &format!("/event/{event}/hold/{hold}"));
    assert!(buyer.send(release).await.expect("a response").status < 300);
}

fn start_mended(cluster: &Cluster, is_accepted: bool) {
    let mut command = Command::new(binary::boxoffice());
    command.env("BOXOFFICE_ACCEPT_BROKEN_INVARIANTS", is_accepted.to_string());
    cluster.start_node_with(1, command).and_then(|()| cluster.wait_ready()).expect("it starts");
}

/// Checks that a sale is paused and has kept its order, and resumes it.
async fn resume(cluster: &Cluster, event: &str) {
    let admin = cluster.client(1, Role::Admin);
    assert!(shop::hold(&cluster.client(1, Role::Customer), event, &[0]).await.status > 400);
    let path = format!("/event/{event}/resume");
    let resumed = async || (admin.post(&path, &json!({})).await.status == 200).then_some(());
    shop::eventually("the sale to be paused and resumed", TIMEOUT, resumed).await;
    assert_eq!(shop::seat_states(&admin, event, 3).await, [0, 2, 0]);
}

#[tokio::test]
#[ignore = "campaign"]
async fn a_seat_that_a_bug_did_not_free_costs_no_backup_and_pauses_one_sale() {
    let dir = tempfile::tempdir().expect("a folder");
    let from = dir.path().display().to_string();
    let groups = GroupCounts { events: 1, users: 1 };
    let options = Options { nodes: 1, groups, ..Options::default() };
    let backup = Backup { enabled: false, ..backups_in(dir.path()) };
    let cluster = Cluster::start(Options { backup, planted: "seats-stay-held", ..options })
        .expect("it starts");
    let staff = cluster.client(1, Role::Coordinator);
    let broken = shop::put_on_sale(&staff, &Terms::free(3)).await;
    let sound = shop::put_on_sale(&staff, &Terms::free(3)).await;
    let good = create(&cluster);
    let buyer = cluster.client(1, Role::Customer);
    lose_a_seat(&buyer, &broken).await;
    shop::buy(&buyer, &broken, 1).await;
    create(&cluster);
    await_problem(&cluster, &format!("event {broken}")).await;
    let newest = create(&cluster);
    let kept = shop::eventually("two backups", TIMEOUT, async || {
        json_of(&["list", "--from", &from])["data"].as_array().filter(|all| all.len() == 2).cloned()
    })
    .await;
    assert_eq!([&kept[0]["id"], &kept[1]["id"]], [&good, &newest]);

    cluster.stop(1).expect("it stops");
    cluster.spawn(1).expect("it starts");
    let is_refused = async || cluster.log(1).contains(ACCEPT).then_some(());
    shop::eventually("the group to halt", TIMEOUT, is_refused).await;
    cluster.kill(1);
    start_mended(&cluster, true);
    resume(&cluster, &broken).await;
    shop::buy(&buyer, &sound, 0).await;
    cluster.stop(1).expect("it stops");
    start_mended(&cluster, false);
    shop::buy(&buyer, &broken, 0).await;

    cluster.kill(1);
    std::fs::remove_dir_all(cluster.data_dir(1)).expect("it was there");
    let config = configs(&cluster);
    let restore = ["restore", "--from", &from, "--into", &config, ACCEPT];
    let (_, refusal) = refusal_of(&restore[..5]);
    assert!(refusal.contains(ACCEPT) && refusal.contains(&broken), "{refusal}");
    let folder = dir.path().join(kept[0]["cluster_id"].as_str().expect("an id"));
    let snapshot = folder.join(newest.as_str().expect("an id")).join("g1/snapshot");
    flip(&snapshot);
    assert!(refusal_of(&restore).1.contains("its hash does not match"));
    flip(&snapshot);
    assert_eq!(json_of(&restore)["backup"], newest);
    start_mended(&cluster, false);
    activated(&cluster, &[1], &[]).await;
    resume(&cluster, &broken).await;
    shop::buy(&buyer, &sound, 0).await;
    cluster.json(&["check", "ledger", "-o", "json"]).expect("the ledgers are sound");
}

#[tokio::test]
#[ignore = "campaign"]
async fn invariants_are_checked_daily_without_backups() {
    if faketime::library().is_none() {
        return requirements::skip("faketime", "apt-get install faketime");
    }
    let clocks = vec!["+0".into()];
    let options = Options { nodes: 1, clocks, planted: "seats-stay-held", ..Options::default() };
    let cluster = Cluster::start(options).expect("it starts");
    let event = shop::put_on_sale(&cluster.client(1, Role::Coordinator), &Terms::free(3)).await;
    lose_a_seat(&cluster.client(1, Role::Customer), &event).await;
    cluster.set_clock(1, "+25h");
    let is_found = async || cluster.log(1).contains("invariant broken").then_some(());
    shop::eventually("the daily check", TIMEOUT, is_found).await;
}

#[tokio::test]
#[ignore = "campaign"]
async fn a_restore_is_complete_although_a_requested_backup_was_overtaken() {
    let dir = tempfile::tempdir().expect("a folder");
    let from = dir.path().display().to_string();
    let backup = Backup { keep: 5, ..backups_in(dir.path()) };
    let cluster =
        Cluster::start(Options { nodes: 1, backup, ..Options::default() }).expect("it starts");
    shipped(&cluster).await;
    cluster.stop(1).expect("it stops");
    // The remains of an attempt give the next backup a higher id than any request gets.
    let listed = json_of(&["list", "--from", &from]);
    let folder = dir.path().join(listed["data"][0]["cluster_id"].as_str().expect("an id"));
    let later = boxoffice_node::backup::target::fresh_id(1 << 42);
    std::fs::create_dir(folder.join(later.to_string())).expect("it is new");
    json_of(&["create", "--offline", "--config", &configs(&cluster)]);

    start_mended(&cluster, false);
    create(&cluster);
    shop::put_on_sale(&cluster.client(1, Role::Coordinator), &Terms::free(1)).await;
    let cut = shipped(&cluster).await;
    let newest = json_of(&["verify", "--from", &from]);
    assert!(newest["until"].as_str() > Some(&cut), "{newest} ends before {cut}");
}

fn is_on_disk(path: &Path, text: &str) -> bool {
    match std::fs::read_dir(path) {
        Ok(entries) => entries.flatten().any(|entry| is_on_disk(&entry.path(), text)),
        Err(_) => String::from_utf8_lossy(&std::fs::read(path).unwrap_or_default()).contains(text),
    }
}

#[tokio::test]
#[ignore = "campaign"]
async fn an_erased_address_leaves_every_node_after_a_full_backup() {
    let dir = tempfile::tempdir().expect("a folder");
    let cluster = Cluster::start(Options { backup: backups_in(dir.path()), ..Options::default() })
        .expect("it starts");
    let visitor = cluster.anonymous_client(1);
    let email = people::register(&visitor, "ada").await.email;
    let session = people::log_in(&visitor, &email, PASSWORD).await.expect(201);
    // Now the address is in snapshots too.
    create(&cluster);
    let ada = people::as_person(&visitor, &session);
    let erase = ada.request("DELETE", "/user").json(&json!({"password": PASSWORD}));
    let has_it = |node| is_on_disk(&cluster.data_dir(node), &email);
    let is_everywhere = async || (1..=3).all(has_it).then_some(());
    shop::eventually("the address on every node", TIMEOUT, is_everywhere).await;
    let erased = ada.send(erase).await.expect("a response");
    assert!(matches!(erased.status, 204 | 401), "401 follows a 504: {}", erased.text);
    let is_resumed = |node| cluster.log(node).contains("completed an interrupted erasure");
    let is_done = async || (erased.status == 204 || (1..=3).any(is_resumed)).then_some(());
    shop::eventually("the erasure", TIMEOUT, is_done).await;

    create(&cluster);
    let is_gone = async || (!(1..=3).any(has_it)).then_some(());
    shop::eventually("the address to be gone", TIMEOUT, is_gone).await;
    cluster.kill(2);
    cluster.spawn(2).and_then(|()| cluster.wait_ready()).expect("it starts from the trimmed log");
    shipped(&cluster).await;
    json_of(&["verify", "--from", &dir.path().display().to_string()]);
}

#[tokio::test]
#[ignore = "campaign"]
async fn backups_that_fail_are_a_problem_until_they_work_again() {
    let place = tempfile::tempdir().expect("a folder");
    let [dir, away] = ["backups", "away"].map(|name| place.path().join(name));
    std::fs::create_dir(&dir).expect("it is new");
    let options = Options { nodes: 1, backup: backups_in(&dir), ..Options::default() };
    let cluster = Cluster::start(options).expect("it starts");
    shipped(&cluster).await;
    std::fs::rename(&dir, &away).expect("it was there");
    await_problem(&cluster, "backup_failing").await;
    std::fs::rename(&away, &dir).expect("it was there");
    let is_over = async || (!problems(&cluster).await.contains("backup_failing")).then_some(());
    shop::eventually("the problem to end", TIMEOUT, is_over).await;
}

#[tokio::test]
#[ignore = "campaign"]
async fn a_snapshot_that_cannot_be_loaded_is_a_problem_and_evicts_no_good_backup() {
    let dir = tempfile::tempdir().expect("a folder");
    let backup = backups_in(dir.path());
    let mut cluster =
        Cluster::start(Options { nodes: 1, backup, ..Options::default() }).expect("it starts");
    create(&cluster);
    // With its whole log, the node would not miss the snapshots that are deleted below.
    let is_trimmed = async || cluster.log(1).contains("trimming of the log finished").then_some(());
    shop::eventually("the trimmed log", TIMEOUT, is_trimmed).await;
    cluster.plant("snapshot-leaves-out");
    crate::workers::restart(&cluster);
    shop::put_on_sale(&cluster.client(1, Role::Coordinator), &Terms::free(1)).await;
    create(&cluster);
    await_problem(&cluster, "broken_invariant").await;
    let listed = json_of(&["list", "--from", &dir.path().display().to_string()]);
    assert!(listed.to_string().matches("bck_").count() > 1, "{listed}");

    // A single server that has lost a snapshot says so, instead of waiting for peers.
    cluster.kill(1);
    std::fs::remove_dir_all(cluster.data_dir(1).join("snapshots")).expect("they are there");
    cluster.spawn(1).expect("it runs");
    shop::eventually("the exit", TIMEOUT, async || cluster.has_died(1).then_some(())).await;
    assert!(cluster.log(1).contains("restore a backup"));
}

#[tokio::test]
#[ignore = "long campaign"]
async fn a_flipped_bit_in_the_newest_backup_is_reported_and_a_full_backup_follows() {
    if faketime::library().is_none() {
        return requirements::skip("faketime", "apt-get install faketime");
    }
    let dir = tempfile::tempdir().expect("a folder");
    let from = dir.path().display().to_string();
    let cluster = Cluster::start(Options {
        nodes: 1,
        clocks: vec!["+0".into()],
        backup: Backup { interval_hours: 72, ..backups_in(dir.path()) },
        ..Options::default()
    })
    .expect("it starts");
    shipped(&cluster).await;
    let verify = ["verify", "--from", &from];
    let newest = json_of(&verify);
    let [cluster_id, id] = ["cluster_id", "id"].map(|name| newest[name].as_str().expect("an id"));
    flip(&dir.path().join(cluster_id).join(id).join("g0/snapshot"));

    cluster.set_clock(1, "+1d");
    crate::cluster::damage::wait_for_problems(&cluster, 1, "damaged_file", true).await;
    let is_valid = async || backup(&verify).status.success().then_some(());
    shop::eventually("a valid backup", TIMEOUT, is_valid).await;
}

#[tokio::test]
#[ignore = "campaign"]
async fn a_node_deletes_its_own_backups_once_other_nodes_have_enough_newer_ones() {
    let backup = Backup { enabled: false, keep: 2, ..Backup::default() };
    let cluster = Cluster::start(Options { backup, ..Options::default() }).expect("it starts");
    let kept = || {
        let list = |dir: PathBuf| std::fs::read_dir(dir).into_iter().flatten().flatten();
        let clusters = (1..=3).flat_map(|node| list(cluster.data_dir(node).join("backups")));
        let names = clusters.flat_map(|one| list(one.path())).map(|one| one.file_name());
        let mut names = Vec::from_iter(names.filter_map(|name| name.into_string().ok()));
        names.retain(|name| name.starts_with("bck_"));
        names.sort();
        json!(names)
    };
    let await_kept = async |ids: Value| {
        shop::eventually("the newest two", TIMEOUT, async || (kept() == ids).then_some(())).await;
    };
    create(&cluster);
    let second = create(&cluster);
    let first_leader = cluster.leader(0).await.expect("a leader");
    let create_elsewhere = async || {
        cluster.stop(first_leader).expect("it stops");
        cluster.leader(0).await.expect("another leader");
        let id = create(&cluster);
        cluster.spawn(first_leader).and_then(|()| cluster.wait_ready()).expect("it starts");
        id
    };
    let third = create_elsewhere().await;
    await_kept(json!([second, third])).await;
    let fourth = create_elsewhere().await;
    await_kept(json!([third, fourth])).await;
}

/// The ids of the listed backups, each with whether the list calls it damaged.
fn listed_in(dir: &Path) -> Value {
    let listed = json_of(&["list", "--from", &dir.display().to_string()]);
    let all = listed["data"].as_array().expect("a list").iter();
    all.map(|one| json!({"id": one["id"], "is_damaged": one["failure"].is_string()})).collect()
}

#[tokio::test]
#[ignore = "campaign"]
async fn a_backup_that_cannot_be_continued_is_replaced_and_damaged_ones_do_not_count() {
    let dir = tempfile::tempdir().expect("a folder");
    let backup = Backup { keep: 3, ..backups_in(dir.path()) };
    let cluster =
        Cluster::start(Options { nodes: 1, backup, ..Options::default() }).expect("it starts");
    shipped(&cluster).await;
    let [good, flipped, stuck] = [(); 3].map(|()| create(&cluster));
    shop::put_on_sale(&cluster.client(1, Role::Coordinator), &Terms::free(1)).await;
    shipped(&cluster).await;
    cluster.stop(1).expect("it stops");

    let from = dir.path().display().to_string();
    let cluster_id = json_of(&["verify", "--from", &from])["cluster_id"].take();
    let folder = dir.path().join(cluster_id.as_str().expect("an id"));
    let file = |backup: &Value, name| folder.join(backup.as_str().expect("an id")).join(name);
    flip(&file(&flipped, "g0/snapshot"));
    // Version 0.2.0 could leave the head of one attempt beside the rounds of another.
    let head = Head { version: VERSION, hash: vec![7; 32], ..Head::default() }.encode_to_vec();
    let (head, _) = seal::object("", None, [head]).expect("an object");
    std::fs::write(file(&stuck, "head"), head).expect("it is written");

    start_mended(&cluster, false);
    shipped(&cluster).await;
    let new = json_of(&["verify", "--from", &from])["id"].take();
    for damaged in [&flipped, &stuck] {
        await_problem(
            &cluster,
            &format!("backup {} was damaged", damaged.as_str().expect("an id")),
        )
        .await;
    }
    let await_list = async |expected: &[(&Value, bool)]| {
        let rows = expected.iter().map(|(id, is)| json!({"id": id, "is_damaged": is}));
        let expected: Value = rows.collect();
        let is_listed = async || (listed_in(dir.path()) == expected).then_some(());
        shop::eventually(&expected.to_string(), TIMEOUT, is_listed).await;
    };
    let newer = create(&cluster);
    let damaged = [(&flipped, true), (&stuck, true)];
    await_list(&[(&good, false), damaged[0], damaged[1], (&new, false), (&newer, false)]).await;
    let newest = create(&cluster);
    await_list(&[(&new, false), (&newer, false), (&newest, false)]).await;
}
