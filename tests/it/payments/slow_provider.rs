//! A provider that takes longer than a request makes people wait. It fails nobody, and is asked
//! once for each payment.

use boxoffice_ledger::command::Role;
use boxoffice_tests::budget::{Load, permit};
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::http::{TIMEOUT, new_key};
use boxoffice_tests::shop::{self, Terms};
use futures::future::join_all;
use serde_json::json;

use crate::shared::own_cluster;

/// Lets everyone pay at once, and repeat that on each other node. Returns the calls for each.
async fn calls_per_order(cluster: &Cluster, buyers: u32, slow_ms: u64) -> f64 {
    let staff = cluster.client(1, Role::Coordinator);
    let event = shop::put_on_sale(&staff, &Terms::free(buyers).priced(2_000)).await;
    cluster.provider().set_faults(&json!({"slow": 1.0, "slow_ms": slow_ms})).await;
    let before = cluster.provider().calls().await;
    let buy = async |seat| {
        let buyer = cluster.client(1, Role::Customer);
        let hold = shop::id(&shop::hold(&buyer, &event, &[seat]).await.expect(201));
        let path = format!("/event/{event}/hold/{hold}/pay");
        let key = new_key();
        for node in 1..=cluster.size() {
            let buyer = buyer.moved_to(&cluster.url(node));
            let paid = buyer.post_with(&path, &key, &json!({"payment_method": "pm_test_ok"})).await;
            assert!(paid.status < 300, "{}", paid.text);
        }
        (buyer, format!("/event/{event}/hold/{hold}"))
    };
    for (buyer, hold) in join_all((0..buyers).map(buy)).await {
        shop::eventually("the capture", TIMEOUT, async || {
            let order = buyer.get(&hold).await.body["order"].as_str()?.to_owned();
            let order = buyer.get(&format!("/order/{order}")).await.body;
            assert_ne!(order["payment"], "failed", "{order}");
            (order["payment"] == "captured").then_some(())
        })
        .await;
    }
    (cluster.provider().calls().await - before) as f64 / f64::from(buyers)
}

#[tokio::test]
#[ignore = "long campaign"]
async fn no_good_card_fails_although_more_people_pay_than_a_node_has_calls() {
    let _permit = permit(Load::Heavy);
    let cluster = Cluster::start(Options { nodes: 1, ..Options::default() }).expect("it starts");
    calls_per_order(&cluster, 600, 5_000).await;
}

#[tokio::test]
#[ignore = "long campaign"]
async fn a_retry_on_another_node_makes_no_second_call() {
    let _permit = permit(Load::Heavy);
    // One authorizes and one captures. The provider's report of a late payment may add one.
    let calls = calls_per_order(&own_cluster(), 10, 11_000).await;
    assert!(calls <= 3.0, "{calls}");
}
