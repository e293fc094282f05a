//! A restore from the only node that is left never silently drops sales that a backup has.

use boxoffice_cluster_config::backup::Backup;
use boxoffice_cluster_config::file::Config;
use boxoffice_ledger::command::Role;
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::shop::{self, Terms};

use super::drill::assert_refused;
use super::{config_of, configs, json_of, other, reopened, shipped, shipped_by, write_config};

#[tokio::test]
#[ignore = "long campaign"]
async fn a_stale_survivor_is_refused_and_the_named_backup_or_a_current_survivor_has_all_orders() {
    let place = tempfile::tempdir().expect("a folder");
    let dir = place.path().join("backups");
    std::fs::create_dir(&dir).expect("a folder");
    let backup = Backup { dir: Some(dir.clone()), ship_interval_s: 1, ..Backup::default() };
    let original = Cluster::start(Options { backup: backup.clone(), ..Options::default() })
        .expect("the cluster starts");
    let terms = Terms::free(5).priced(2_500);
    let event = shop::put_on_sale(&original.client(1, Role::Coordinator), &terms).await;
    shipped(&original).await;
    original.stop(2).expect("it stops when asked to");
    for seat in 0..5 {
        shop::buy(&original.client(1, Role::Customer), &event, seat).await;
    }
    shipped_by(&original, &[1, 3]).await;
    [1, 3].into_iter().for_each(|node| original.kill(node));

    let restore = |source: &[&str]| {
        let copy = other(1, &original);
        write_config(&copy.config(1), &Config { backup: backup.clone(), ..config_of(&copy, 1) });
        json_of(&[&["restore", "--into", &configs(&copy)], source].concat());
        copy
    };
    let restore_survivor = |node: u64| {
        let rescue = place.path().join(format!("rescue-{node}")).display().to_string();
        let config = original.config(node).display().to_string();
        json_of(&["create", "--offline", "--config", &config, "--to", &rescue]);
        restore(&["--from", &rescue])
    };
    let assert_complete = async |copy: Cluster| {
        assert_eq!(reopened(&copy).await["payments_refunded"], 0);
        assert_eq!(shop::seat_states(&copy.anonymous_client(1), &event, 5).await, [2; 5]);
    };

    let stale = restore_survivor(2);
    stale.spawn(1).and_then(|()| stale.wait_ready()).expect("it starts");
    let said = assert_refused(&stale, &[], "log entries that the restored state lacks");
    println!("{said}");
    let unasked = String::from_utf8(stale.command(&["backup", "activate"]).stderr).expect("text");
    assert!(unasked.contains("--backup bck_"), "it is named before any question: {unasked}");
    let rehearsal = stale.command(&["backup", "activate", "--dry-run"]);
    assert!(!rehearsal.status.success(), "{rehearsal:?}");

    let unmounted = place.path().join("unmounted");
    std::fs::rename(&dir, &unmounted).and_then(|()| std::fs::create_dir(&dir)).expect("it moves");
    assert_refused(&stale, &[], "cannot find its backups");
    let rehearsal = stale.command(&["backup", "activate", "--dry-run", "--accept-lost-sales"]);
    assert!(rehearsal.status.success(), "{rehearsal:?}");
    assert_refused(&stale, &[], "cannot find its backups");
    drop(stale);
    std::fs::remove_dir_all(&dir).and_then(|()| std::fs::rename(&unmounted, &dir)).expect("again");

    let command = said.split('`').nth(1).expect("a command");
    let source = command.strip_prefix("boxoffice backup restore ").expect("a restore");
    assert_complete(restore(&Vec::from_iter(source.split(' ')))).await;
    assert_complete(restore_survivor(1)).await;
}
