//! A node finds flipped bits in its files within a day, and repairs them before its next start.

use std::fs::OpenOptions;
use std::os::unix::fs::FileExt;

use boxoffice_ledger::command::Role;
use boxoffice_tests::cluster::{Cluster, Options, skip};
use boxoffice_tests::faketime;
use boxoffice_tests::http::TIMEOUT;
use boxoffice_tests::shop::{self, Terms};

/// Waits until a node reports problems of a kind, or none.
pub async fn wait_for_problems(cluster: &Cluster, node: u64, kind: &str, has_any: bool) {
    let none = format!("boxoffice_problems{{kind=\"{kind}\"}} 0");
    let client = cluster.anonymous_client(node);
    shop::eventually(&format!("{kind} on node {node}: {has_any}"), TIMEOUT, async || {
        let metrics = client.try_get("/metrics").await.ok().filter(|got| got.status == 200)?;
        (metrics.text.contains(&none) != has_any).then_some(())
    })
    .await;
}

#[tokio::test]
#[ignore = "campaign"]
async fn a_single_server_replaces_a_damaged_log_within_a_day() {
    if faketime::library().is_none() {
        return skip("faketime", "install libfaketime");
    }
    let options = Options { nodes: 1, clocks: vec!["+0".into()], ..Options::default() };
    let cluster = Cluster::start(options).expect("the cluster starts");
    let terms = Terms::free(2);
    let event = shop::put_on_sale(&cluster.client(1, Role::Coordinator), &terms).await;
    shop::buy(&cluster.client(1, Role::Customer), &event, 1).await;
    wait_for_problems(&cluster, 1, "damaged_file", false).await;

    let segment = cluster.data_dir(1).join("log/0000000000000001.log");
    let bytes = std::fs::read(&segment).expect("the first segment is there");
    let name = terms.name.as_bytes();
    let at = bytes.windows(name.len()).position(|text| text == name).expect("it has the event");
    let file = OpenOptions::new().write(true).open(&segment).expect("it can be written");
    file.write_all_at(&[bytes[at] ^ 1], at as u64).expect("the bit is flipped");
    cluster.set_clock(1, "+1d");
    let is_gone = async || (!segment.exists()).then_some(());
    shop::eventually("the segment to be replaced", TIMEOUT, is_gone).await;
    wait_for_problems(&cluster, 1, "damaged_file", true).await;

    cluster.kill(1);
    cluster.spawn(1).expect("the node starts");
    cluster.wait_ready().expect("it gets ready");
    let visitor = cluster.anonymous_client(1);
    assert_eq!(visitor.get(&format!("/event/{event}")).await.expect(200)["name"], terms.name);
    assert_eq!(shop::seat_states(&visitor, &event, 2).await, [0, 2]);
}

#[tokio::test]
#[ignore = "long campaign"]
async fn a_single_server_replaces_a_deleted_identity_within_a_day() {
    if faketime::library().is_none() {
        return skip("faketime", "install libfaketime");
    }
    let options = Options { nodes: 1, clocks: vec!["+0".into()], ..Options::default() };
    let cluster = Cluster::start(options).expect("the cluster starts");
    let event = shop::put_on_sale(&cluster.client(1, Role::Coordinator), &Terms::free(2)).await;
    shop::buy(&cluster.client(1, Role::Customer), &event, 1).await;

    let dir = cluster.data_dir(1);
    std::fs::remove_file(dir.join("identity")).expect("it is there");
    cluster.set_clock(1, "+1d");
    wait_for_problems(&cluster, 1, "damaged_file", true).await;

    cluster.kill(1);
    cluster.spawn(1).and_then(|()| cluster.wait_ready()).expect("the node starts");
    assert_eq!(shop::seat_states(&cluster.anonymous_client(1), &event, 2).await, [0, 2]);
}
