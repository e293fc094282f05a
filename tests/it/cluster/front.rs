//! Front nodes do the work of the way into a queue, and the cluster never needs them.

use boxoffice_ledger::command::Role;
use boxoffice_tests::budget::{Load, permit};
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::http::TIMEOUT;
use boxoffice_tests::people;
use boxoffice_tests::queue::Queue;
use boxoffice_tests::shop::{self, Terms};
use image::ImageFormat;
use serde_json::json;

use super::members::{is, listed};
use super::upgrade::{at_third_level, bootstrap_by_route};
use crate::media;

const FRONT: [u64; 2] = [2, 3];

/// The front nodes are a majority here.
#[tokio::test]
#[ignore = "long campaign"]
async fn switching_all_front_nodes_off_costs_nothing() {
    let _permit = permit(Load::Heavy);
    let mut cluster = Cluster::prepare(Options { nodes: 1, ..at_third_level() }).expect("a node");
    cluster.provider().spawn().and_then(|()| cluster.spawn(1)).expect("they start");
    bootstrap_by_route(&cluster).await;
    is(&cluster, 1, 1, "active").await;
    for node in FRONT {
        cluster.add_node_in("front").expect("it joins");
        is(&cluster, 1, node, "active").await;
    }
    cluster.wait_ready().expect("they get ready");
    let staff = cluster.client(2, Role::Coordinator);
    let event = shop::put_on_sale(&staff, &Terms::free(4).priced(2_000)).await;
    let (buyer, _) = people::confirmed(&cluster, &cluster.anonymous_client(3), "ada").await;
    shop::buy(&buyer, &event, 0).await;
    let image =
        media::uploaded(&staff, "image/png", media::picture(64, 64, ImageFormat::Png)).await;
    let queue = Queue::open(&staff, 4, shop::in_an_hour).await;
    let fan = queue.mailbox(&cluster, cluster.anonymous_client(2), "fan@example.org").await;
    let place = fan.join().await;
    assert_eq!(fan.at(&cluster.url(3)).join().await, place);
    a_mailbox_has_one_limit(&cluster, &queue).await;
    for node in FRONT {
        assert_eq!(listed(&cluster, 1, node).await["voter_groups"], 0);
        cluster.kill(node);
    }

    cluster.kill(1);
    cluster.spawn(1).and_then(|()| cluster.wait_ready()).expect("it gets ready alone");
    let admin = cluster.client(1, Role::Admin);
    assert_eq!(fan.at(&cluster.url(1)).join().await, place);
    media::shown(&cluster, 1, image["url"].as_str().expect("a URL")).await;
    media::uploaded(&admin, "image/png", media::picture(80, 64, ImageFormat::Png)).await;
    cluster.json(&["cluster", "finalize", "--yes", "-o", "json"]).expect("it needs no front node");
    shop::eventually("the upgrade", TIMEOUT, async || {
        (admin.get("/status").await.body["feature_level"] == 4).then_some(())
    })
    .await;
    for [command, action] in [["backup", "create"], ["cluster", "status"]] {
        cluster.json(&[command, action, "-o", "json"]).expect("it succeeds");
    }

    cluster.spawn(2).and_then(|()| cluster.wait_ready()).expect("it gets ready");
    assert_eq!(fan.join().await, place);
    cluster.json(&["cluster", "remove", "3", "--yes", "-o", "json"]).expect("it has no last copy");
}

async fn a_mailbox_has_one_limit(cluster: &Cluster, queue: &Queue) {
    const VICTIM: &str = "victim@example.org";
    let since = std::time::Instant::now();
    for node in 1..=cluster.size() {
        let client = cluster.anonymous_client(node);
        for _ in 0..3 {
            client
                .post(&format!("{}/pass", queue.path()), &json!({"email": VICTIM}))
                .await
                .expect(202);
        }
        // A node sends its codes in order.
        queue.mailbox(cluster, client, &people::new_email("later")).await;
    }
    assert!(cluster.emails_to(VICTIM).len() as u64 <= 3 + since.elapsed().as_secs() / 60);
}
