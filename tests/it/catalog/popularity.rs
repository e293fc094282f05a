//! The list by demand: visitors lift an event, and a loop of requests does not.

use boxoffice_cluster_config::file::Limits;
use boxoffice_ledger::command::Role;
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::http::{TIMEOUT, new_key};
use boxoffice_tests::shop::{self, Terms};

#[tokio::test]
#[ignore = "campaign"]
async fn a_visitor_counts_once_on_all_nodes() {
    let limits = Limits {
        address_per_minute: 1_000_000,
        proxies: vec!["127.0.0.0/8".into()],
        ..Options::default().limits
    };
    let cluster =
        Cluster::start(Options { limits, ..Options::default() }).expect("the cluster starts");
    let owner = cluster.client(1, Role::Coordinator);
    let venue = shop::build_venue(&owner, 4).await;
    let body = shop::event_body(&venue, &Terms::free(4));
    let create = async || {
        shop::id(&shop::post_until_done(&owner, "/event", &new_key(), &body).await.expect(201))
    };
    let looped = create().await;
    let few = create().await;
    let network = create().await;
    let many = create().await;
    let nodes = [1, 2, 3].map(|node| cluster.anonymous_client(node));
    let view = async |event: &str, number: usize, address: String| {
        let node = &nodes[number % 3];
        let request =
            node.request("GET", &format!("/event/{event}{}", ["", "?expand=venue"][number % 2]));
        let request = request
            .header("User-Agent", format!("browser {number}"))
            .header("Cookie", format!("visitor={number}"));
        let _ = node
            .send(request.header("X-Forwarded-For", address))
            .await
            .expect("a response")
            .expect(200);
    };

    // Three visitors ask every node again and again. One forges addresses, and one changes its
    // address within its /56.
    for number in 0..30 {
        view(&looped, number, "198.51.100.1".into()).await;
        view(&looped, number, format!("10.{number}.0.1, 203.0.113.1")).await;
        view(&looped, number, format!("2001:db8:0:11{number:02x}::{number}")).await;
    }
    // A /48 may be one person or a carrier's customers, so it counts for 16.
    for number in 0..90 {
        view(&network, number, format!("2001:db8:100:{number:02x}00::1")).await;
    }
    // Honest visitors come last, so a node that has reported them has reported the loops too. Their
    // numbers leave room for everyone to count twice, as at midnight.
    for (event, count) in [(&few, 7), (&many, 40)] {
        for number in 0..count {
            view(event, number, format!("10.0.{number}.1")).await;
        }
    }

    let expected = [many, network, few, looped];
    for node in &nodes {
        shop::eventually("the list to follow the numbers of visitors", TIMEOUT, async || {
            let list = node.get(&format!("/event?venue={venue}")).await.expect(200);
            list["data"]
                .as_array()
                .expect("a list")
                .iter()
                .map(shop::id)
                .eq(expected.iter().cloned())
                .then_some(())
        })
        .await;
    }
}
