//! After all nodes are stopped, everything that was acknowledged is still there. `jepsen.rs` kills
//! them and cuts their power.

use boxoffice_ledger::command::Role;
use boxoffice_tests::check;
use boxoffice_tests::shop::{self, Terms};

use crate::shared::own_cluster;

#[tokio::test]
#[ignore = "campaign"]
async fn a_stopped_cluster_continues_with_its_data() {
    let cluster = own_cluster();
    let event = shop::put_on_sale(&cluster.client(1, Role::Coordinator), &Terms::free(4)).await;
    let somebody = cluster.client(2, Role::Customer);
    shop::buy(&somebody, &event, 3).await;
    for node in 1..=3 {
        cluster.stop(node).expect("the node stops when asked to");
    }

    // A missing index is rebuilt before the node reports that it is ready.
    std::fs::remove_dir_all(cluster.data_dir(2).join("search")).expect("the index was there");
    for node in 1..=3 {
        cluster.spawn(node).expect("the node starts again");
    }
    cluster.wait_ready().expect("the cluster is ready again");
    let found = cluster.anonymous_client(2).get("/event/search/evening").await.expect(200);
    assert!(
        found["data"]
            .as_array()
            .is_some_and(|events| events.iter().any(|found| found["id"] == event.as_str())),
        "{found}"
    );
    assert_eq!(shop::seat_states(&somebody, &event, 4).await, [0, 0, 0, 2]);
    assert_eq!(shop::tickets(&somebody).await.0.len(), 1);
    shop::buy(&somebody, &event, 0).await;
    check::replicas_agree(&cluster).await.unwrap_or_else(|complaints| panic!("{complaints:#?}"));
}
