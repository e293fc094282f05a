//! A node that alone does not reach the provider fails no buyer, and holds up no capture.

use std::collections::BTreeMap;
use std::net::TcpListener;
use std::process::Command;

use boxoffice_ledger::command::Role;
use boxoffice_tests::binary;
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::http::TIMEOUT;
use boxoffice_tests::shop::{self, Terms};
use serde_json::json;

/// Starts node 2 with this variable. Then buys and refunds at every node, in every event group.
async fn sell_with_fault(name: &str, value: &str) {
    let cluster = Cluster::prepare(Options::default()).expect("the configurations");
    cluster.provider().spawn().expect("the provider starts");
    let mut faulty = Command::new(binary::boxoffice());
    faulty.env_remove("NO_PROXY").env_remove("no_proxy").env(name, value);
    cluster.start_node_with(2, faulty).expect("the node starts");
    cluster.spawn(1).and_then(|()| cluster.spawn(3)).expect("the others start");
    cluster.bootstrap().and_then(|()| cluster.wait_ready()).expect("they are ready");

    let staff = cluster.client(2, Role::Coordinator);
    let mut events = BTreeMap::new();
    while events.len() < cluster.groups().event_groups().count() {
        let event = shop::put_on_sale(&staff, &Terms::free(4).priced(900)).await;
        events.insert(cluster.group_of_event(&event), event);
    }
    for event in events.values() {
        for (seat, node) in [(0, 2), (1, 1), (2, 3)] {
            let order = shop::buy(&cluster.client(node, Role::Customer), event, seat).await;
            let path = format!("/order/{}", shop::id(&order));
            shop::eventually("the capture", TIMEOUT, async || {
                (staff.get(&path).await.body["payment"] == "captured").then_some(())
            })
            .await;
            let _ = staff.post(&format!("{path}/refund"), &json!({})).await.expect(201);
            shop::eventually("the refund", TIMEOUT, async || {
                (staff.get(&path).await.body["refunds"][0]["state"] == "done").then_some(())
            })
            .await;
        }
    }
    assert_eq!(cluster.provider().ledger().await.len(), 3 * events.len());
    let has_noticed = async || cluster.log(2).contains("provider unreachable").then_some(());
    shop::eventually("the log line", TIMEOUT, has_noticed).await;
}

#[tokio::test]
#[ignore = "long campaign"]
async fn everybody_pays_although_the_calls_of_one_node_hang() {
    let silent = TcpListener::bind("127.0.0.1:0").expect("a port");
    let url = format!("http://{}", silent.local_addr().expect("its address"));
    sell_with_fault("HTTP_PROXY", &url).await;
}

#[tokio::test]
#[ignore = "long campaign"]
async fn everybody_pays_although_one_node_has_a_wrong_key() {
    let file = tempfile::NamedTempFile::new().expect("a file");
    std::fs::write(file.path(), "sk_test_of_no_account_at_the_provider").expect("it is written");
    sell_with_fault("BOXOFFICE_PAYMENT__KEY_FILE", &file.path().to_string_lossy()).await;
}
