//! All nodes are restarted one after the other while clients buy. Every purchase succeeds if the
//! client retries as documented.

use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::{Duration, Instant};

use boxoffice_ledger::command::Role;
use boxoffice_tests::budget::{Load, permit};
use boxoffice_tests::check;
use boxoffice_tests::cluster::Cluster;
use boxoffice_tests::shop::{self, Terms};
use serde_json::json;

use crate::shared::own_cluster;

/// The number of seats, more than can be sold during the test.
const SEATS: u32 = 4_000;

/// The pause between two purchases.
const PAUSE: Duration = Duration::from_millis(100);

/// Buys one seat after the other until `enough` is set. Every purchase must succeed.
pub async fn buy_on(cluster: &Cluster, event: &str, enough: &AtomicBool, bought: &AtomicU64) {
    let urls: Vec<String> = (1..=cluster.size()).map(|node| cluster.url(node)).collect();
    let buyer = cluster.client(1, Role::Customer);
    for number in 0.. {
        if enough.load(Ordering::Relaxed) {
            return;
        }
        // Each purchase starts at another node, which may be the one that is down.
        let mut urls = urls.clone();
        urls.rotate_left(number % cluster.size() as usize);
        let held = shop::post_until_definite(
            &buyer,
            &urls,
            &format!("/event/{event}/hold"),
            &json!({"best": {"quantity": 1}}),
        )
        .await;
        assert_eq!(held.status, 201, "{}", held.text);
        let hold = shop::id(&held.body);
        let paid = shop::post_until_definite(
            &buyer,
            &urls,
            &format!("/event/{event}/hold/{hold}/pay"),
            &json!({}),
        )
        .await;
        assert!(matches!(paid.status, 200 | 201), "{}", paid.text);
        bought.fetch_add(1, Ordering::Relaxed);
        tokio::time::sleep(PAUSE).await;
    }
}

#[test]
#[ignore = "long campaign"]
fn a_rolling_restart_fails_no_purchase() {
    let _permit = permit(Load::Heavy);
    let cluster = own_cluster();
    let runtime = tokio::runtime::Runtime::new().expect("a runtime");
    let event = runtime
        .block_on(shop::put_on_sale(&cluster.client(1, Role::Coordinator), &Terms::free(SEATS)));
    let enough = AtomicBool::new(false);
    let bought = AtomicU64::new(0);
    let progress = |more: u64| {
        let wanted = bought.load(Ordering::Relaxed) + more;
        runtime.block_on(shop::eventually(
            "purchases",
            boxoffice_tests::http::TIMEOUT,
            async || (bought.load(Ordering::Relaxed) >= wanted).then_some(()),
        ));
    };
    std::thread::scope(|scope| {
        let buyers: Vec<_> = (0..2)
            .map(|_| {
                scope.spawn(|| own_runtime().block_on(buy_on(&cluster, &event, &enough, &bought)))
            })
            .collect();
        progress(3);
        for node in 1..=cluster.size() {
            let since = Instant::now();
            cluster.stop(node).expect("it stops in order");
            println!("node {node} stopped in {:?}", since.elapsed());
            progress(2);
            cluster.spawn(node).expect("it starts");
            cluster.wait_ready().expect("it gets ready");
            progress(2);
        }
        enough.store(true, Ordering::Relaxed);
        buyers.into_iter().for_each(|buyer| buyer.join().expect("every purchase ends well"));
    });
    for node in 1..=cluster.size() {
        assert!(cluster.log(node).contains("stopped"), "node {node} was not stopped in order");
    }

    let sold =
        runtime.block_on(shop::seat_states(&cluster.client(1, Role::Customer), &event, SEATS));
    assert_eq!(
        sold.iter().filter(|state| **state == 2).count() as u64,
        bought.load(Ordering::Relaxed),
        "sold once each"
    );
    runtime.block_on(check::replicas_agree(&cluster)).expect("replicas agree");
}

fn own_runtime() -> tokio::runtime::Runtime {
    tokio::runtime::Runtime::new().expect("a runtime")
}
