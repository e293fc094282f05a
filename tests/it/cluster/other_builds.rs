//! "A node that meets another build's data reads, replays and checks it before it writes anything."
//! A binary with a planted bug counts as another build.

use std::fs;

use boxoffice_cluster_config::groups::GroupCounts;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::command::Role;
use boxoffice_raft::disk::RealDisk;
use boxoffice_raft::storage::last_run::LastRun;
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::http::TIMEOUT;
use boxoffice_tests::shop::{self, Terms, eventually, id};

const CHECKING: &str = "another build wrote the data";

/// A node that has sold seat 0 and released seat 1 since its last snapshot, and was killed.
async fn killed_after_a_sale() -> (Cluster, String) {
    let groups = GroupCounts { events: 1, users: 1 };
    let cluster = Cluster::start(Options { nodes: 1, groups, ..Options::default() });
    let cluster = cluster.expect("the node starts");
    let terms = Terms::free(3).priced(1_000);
    let event = shop::put_on_sale(&cluster.client(1, Role::Coordinator), &terms).await;
    let buyer = cluster.client(1, Role::Customer);
    let hold = id(&shop::hold(&buyer, &event, &[1]).await.expect(201));
    assert!(buyer.delete(&format!("/event/{event}/hold/{hold}")).await.status < 300);
    shop::buy(&buyer, &event, 0).await;

    let group = cluster.group_of_event(&event);
    let status = cluster.client(1, Role::Operator).get("/status").await.expect(200);
    let is_recorded = async || {
        let run = LastRun::read(&RealDisk, &cluster.data_dir(1))?;
        (run.of_group(GroupId(group))?.index >= shop::applied(&status, group)).then_some(())
    };
    eventually("the digest to be recorded", TIMEOUT, is_recorded).await;
    cluster.kill(1);
    (cluster, event)
}

/// Starts the node, checks that the sale is there, and returns what the node has printed.
async fn start(cluster: &Cluster, event: &str) -> String {
    let logged = cluster.log(1).len();
    cluster.spawn(1).and_then(|()| cluster.wait_ready()).expect("the node starts");
    assert_eq!(shop::seat_states(&cluster.anonymous_client(1), event, 3).await, [2, 0, 0]);
    cluster.log(1).split_off(logged)
}

#[tokio::test]
#[ignore = "campaign"]
async fn a_changed_rule_is_refused_after_a_kill_and_replays_nothing_after_a_clean_stop() {
    let (mut cluster, event) = killed_after_a_sale().await;
    cluster.plant("holds-last-longer");
    let refusal = cluster.refusal(1, || cluster.spawn(1)).await;
    for text in ["another state than the recorded one", "nothing was changed", "checkpoint"] {
        assert!(refusal.contains(text), "{refusal}");
    }

    // The way out that the refusal names.
    cluster.plant("");
    assert!(!start(&cluster, &event).await.contains(CHECKING), "an ordinary start checks nothing");
    cluster.stop(1).expect("it stops");
    cluster.plant("holds-last-longer");
    let printed = start(&cluster, &event).await;
    assert!(printed.contains(CHECKING) && printed.contains(r#""entries":0"#), "{printed}");
}

#[tokio::test]
#[ignore = "campaign"]
async fn data_without_recorded_digests_is_checked_by_its_journal_and_its_invariants() {
    let (mut cluster, event) = killed_after_a_sale().await;
    let dir = cluster.data_dir(1);
    fs::remove_file(dir.join("last-run")).expect("it was written");
    cluster.plant("seats-stay-held");
    let consent =
        [("BOXOFFICE_PLANTED", "seats-stay-held"), ("BOXOFFICE_ACCEPT_BROKEN_INVARIANTS", "true")];
    let refusal = cluster.refusal(1, || cluster.spawn_with(1, &consent)).await;
    assert!(refusal.contains("another effect than the change journal"), "{refusal}");

    fs::remove_dir_all(dir.join("changes")).expect("it was written");
    let refusal = cluster.refusal(1, || cluster.spawn(1)).await;
    assert!(refusal.contains("#an-invariant-is-broken"), "{refusal}");

    cluster.plant("");
    assert!(start(&cluster, &event).await.contains("the data fits this build"));
}
