//! After all nodes are killed at once, stopped, or lose power, everything that was acknowledged is still there.

use ::jepsen::disk::Disk;
use boxoffice_ledger::command::Role;
use boxoffice_tests::campaign::{Campaign, Fault, GAP_TIMEOUT};
use boxoffice_tests::shop::{self, Terms};
use boxoffice_tests::{check, cluster, power};

use crate::shared::own_cluster;

#[test]
fn all_data_survives_a_crash_of_all_nodes() {
    let cluster = own_cluster();
    let campaign = Campaign { fault: Fault::KillAll, rounds: 2, rate: 60.0, clients: 8, seed: 21, pause_max: GAP_TIMEOUT };
    let verdict = campaign.run(&cluster, &mut []).expect("the campaign runs to its end");
    println!("{}", verdict.table());
    assert!(verdict.is_clean(), "{}", verdict.table());
}

#[tokio::test]
async fn a_stopped_cluster_continues_with_its_data() {
    let cluster = own_cluster();
    let event = shop::put_on_sale(&cluster.client(1, Role::Coordinator), &Terms::free(4)).await;
    let somebody = cluster.client(2, Role::Customer);
    shop::buy(&somebody, &event, 3).await;
    for node in 1..=3 {
        cluster.stop(node).expect("the node stops when asked to");
    }
    // A missing index is rebuilt before the node reports that it is ready.
    std::fs::remove_dir_all(cluster.config(2).parent().expect("a folder").join("data").join("search")).expect("the index was there");
    for node in 1..=3 {
        cluster.spawn(node).expect("the node starts again");
    }
    cluster.wait_ready().expect("the cluster is ready again");
    let found = cluster.anyone(2).get("/event/search/evening").await.expect(200);
    assert!(found["data"].as_array().is_some_and(|events| events.iter().any(|found| found["id"] == event.as_str())), "{found}");
    assert_eq!(shop::seat_states(&somebody, &event, 4).await, [0, 0, 0, 2]);
    assert_eq!(shop::tickets(&somebody).await.0.len(), 1);
    shop::buy(&somebody, &event, 0).await;
    check::replicas_agree(&cluster).await.unwrap_or_else(|complaints| panic!("{complaints:#?}"));
}

#[test]
fn everything_acknowledged_survives_a_power_cut() {
    if let Some(why) = Disk::unavailable() {
        return cluster::skip("root", why);
    }
    let (cluster, mut disks) = power::cluster_on_disks().expect("the cluster starts on disks of its own");
    for (fault, seed) in [(Fault::CutOne, 22), (Fault::CutAll, 23)] {
        let campaign = Campaign { fault, rounds: 1, rate: 60.0, clients: 8, seed, pause_max: GAP_TIMEOUT };
        let verdict = campaign.run(&cluster, &mut disks).expect("the campaign runs to its end");
        println!("{}", verdict.table());
        assert!(verdict.is_clean(), "{}", verdict.table());
    }
    drop(cluster);
}
