//! Shards: every node responds to every request, and a shard that is down fails only the requests
//! that need it.

use std::time::Instant;

use boxoffice_cluster_config::groups::GroupCounts;
use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::TicketId;
use boxoffice_ledger::model::orders::order_of;
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::http::{Client, TIMEOUT, new_key};
use boxoffice_tests::people::{self, PASSWORD};
use boxoffice_tests::shop::{self, Terms, eventually};
use futures::future::join_all;
use serde_json::json;

use crate::payments::order_search::search;

/// The nodes of [`Options::with_catalog_apart`].
const CATALOG: u64 = 1;
const EVENTS: u64 = 2;
const USERS: u64 = 3;

fn start(planted: &'static str) -> Cluster {
    Cluster::start(Options { planted, ..Options::with_catalog_apart() })
        .expect("the cluster starts")
}

/// A new account with a session.
async fn fan(cluster: &Cluster, node: u64) -> (Client, String) {
    let visitor = cluster.anonymous_client(node);
    let person = people::register(&visitor, "ada").await;
    (
        people::as_person(
            &visitor,
            &people::log_in(&visitor, &person.email, PASSWORD).await.expect(201),
        ),
        person.id,
    )
}

/// The status of a request that is not repeated.
async fn status(client: &Client, path: &str) -> u16 {
    client.try_get(path).await.expect("a response").status
}

async fn hold_status(buyer: &Client, event: &str) -> u16 {
    buyer
        .try_post(&format!("/event/{event}/hold"), &new_key(), &json!({"best": {"quantity": 1}}))
        .await
        .expect("a response")
        .status
}

#[tokio::test]
async fn a_shard_that_is_down_fails_only_the_requests_that_need_it() {
    let cluster = start("");
    let visitor = cluster.anonymous_client(CATALOG);
    let (ada, _) = fan(&cluster, CATALOG).await;
    let event = shop::put_on_sale(
        &cluster.client(CATALOG, Role::Coordinator),
        &Terms::free(5).priced(2500),
    )
    .await;
    let id =
        TicketId::parse(shop::buy(&ada, &event, 0).await["tickets"][0].as_str().expect("a ticket"))
            .expect("an id");
    let ticket = format!("/user/ticket/{id}");
    let is_listed = async || {
        (visitor.get("/event").await.expect(200)["data"][0]["sale"]["sold"] == 1).then_some(())
    };
    eventually("the sale in the catalog", TIMEOUT, is_listed).await;
    eventually("the delivery", TIMEOUT, async || {
        (ada.get(&ticket).await.expect(200)["pending"] != true).then_some(())
    })
    .await;

    let staff = cluster.client(CATALOG, Role::Seller);
    let email = ada.get("/user").await.expect(200)["email"].take();
    let email = email.as_str().expect("an address");
    let order = order_of(id).0.to_string();
    assert_eq!(search(&staff, &order).await, [order.as_str()]);

    cluster.kill(EVENTS);
    assert_eq!(search(&staff, email).await, [order.as_str()], "the user groups know it");
    let page = eventually("a page from the catalog", TIMEOUT, async || {
        Some(visitor.get(&format!("/event/{event}")).await.expect(200))
            .filter(|page| page["sale"]["sale_round"].is_null())
    })
    .await;
    assert_eq!(
        (&page["sale"]["sold"], &page["sale"]["state"]),
        (&json!(1), &json!("on_sale")),
        "{page}"
    );
    for path in ["/event", "/event/search/evening", "/readyz/reads"] {
        assert_eq!(status(&visitor, path).await, 200, "{path}");
    }
    let tickets = ada.get("/user/ticket").await.expect(200);
    assert!(tickets["complete"] == false && tickets["data"][0]["code"].is_string(), "{tickets}");
    let unknown = format!("/user/ticket/{}", TicketId(id.0 + 1));
    let map = format!("/event/{event}/seat");
    let operator = cluster.client(CATALOG, Role::Operator);
    let by_id = format!("/order?q={order}");
    let statuses = tokio::join!(
        status(&staff, &by_id),
        status(&visitor, &map),
        hold_status(&ada, &event),
        status(&ada, &unknown),
        status(&ada, &ticket),
        status(&operator, "/changes")
    );
    assert_eq!(
        statuses,
        (503, 503, 503, 503, 503, 503),
        "what is elsewhere is not missing or unused"
    );
    assert_eq!(status(&ada, &format!("{ticket}?consistency=local")).await, 200);

    cluster.spawn(EVENTS).expect("the node starts");
    cluster.wait_ready().expect("the node gets ready");
    cluster.kill(USERS);
    let at_event = ada.moved_to(&cluster.url(EVENTS));
    let by_email = format!("/order?q={email}");
    assert_eq!(
        tokio::join!(
            status(&ada, "/user"),
            hold_status(&at_event, &event),
            status(&staff, &by_email)
        ),
        (503, 503, 503),
        "a session needs its shard, and so do the orders of an address"
    );
    assert_eq!(shop::seat_states(&visitor, &event, 5).await, [2, 0, 0, 0, 0]);
    // The signing keys are in the catalog.
    let _ =
        cluster.client(EVENTS, Role::Admin).post("/admin/key/rotate", &json!({})).await.expect(200);
    eventually("the end of the old key", TIMEOUT, async || {
        (status(&operator, "/status").await == 401).then_some(())
    })
    .await;
}

/// The catalog loses its quorum too.
#[tokio::test]
#[ignore = "campaign"]
async fn doors_and_tills_work_while_another_shard_is_down() {
    let cluster = Cluster::start(Options { nodes: 2, shards: 2, ..Options::default() })
        .expect("the cluster starts");
    let staff = cluster.client(1, Role::Coordinator);
    let new_event = async || {
        Some(shop::put_on_sale(&staff, &Terms::free(12)).await)
            .filter(|event| cluster.group_of_event(event) == 1)
    };
    let event = eventually("an event on node 1", TIMEOUT, new_event).await;
    for (seat, group) in [(0, 3), (1, 4)] {
        let new_fan = async || {
            Some(fan(&cluster, 1).await).filter(|(_, id)| cluster.group_of_user(id) == group)
        };
        shop::buy(&eventually("an account in the group", TIMEOUT, new_fan).await.0, &event, seat)
            .await;
    }
    cluster.kill(2);
    let door = staff.get(&format!("/event/{event}/gate/ticket")).await.expect(200);
    assert_eq!([&door["data"][0]["name"], &door["data"][1]["name"]], ["ada", "?"], "{door}");

    for seat in 2..12 {
        let hold = staff
            .post(&format!("/event/{event}/hold"), &json!({"seats": [seat], "in_person": true}))
            .await
            .expect(201);
        let _ = staff
            .post(
                &format!("/event/{event}/hold/{}/pay", shop::id(&hold)),
                &json!({"in_person": "cash"}),
            )
            .await
            .expect(200);
    }
    assert!(
        String::from_utf8_lossy(&cluster.command(&["doctor"]).stdout)
            .contains("new sales have no backup")
    );

    let _ = staff.post(&format!("/event/{event}/pause"), &json!({})).await.expect(200);
    let orders = staff.get(&format!("/event/{event}/order")).await.expect(200)["data"].take();
    assert_eq!(orders.as_array().map(Vec::len), Some(12));
    let printed =
        staff.post(&format!("/order/{}/print", shop::id(&orders[0])), &json!({})).await.expect(200);
    assert!(printed["data"][0]["code"].is_string(), "{printed}");
}

/// The statuses of a session's reads at the other shards, right after it has ended.
async fn statuses_after_log_out(cluster: &Cluster) -> Vec<u16> {
    let (ada, _) = fan(cluster, USERS).await;
    let elsewhere = [CATALOG, EVENTS].map(|node| ada.moved_to(&cluster.url(node)));
    let read = async || join_all(elsewhere.iter().map(|ada| status(ada, "/user"))).await;
    assert_eq!(read().await, [200, 200]);
    assert!(ada.delete("/session").await.status < 300);
    read().await
}

#[tokio::test]
#[ignore = "campaign"]
async fn a_session_ends_on_all_shards_at_once() {
    assert_eq!(statuses_after_log_out(&start("")).await, [401, 401]);
    assert_eq!(
        statuses_after_log_out(&start("cached-session")).await,
        [200, 200],
        "the test finds the planted bug"
    );
}

#[tokio::test]
#[ignore = "campaign"]
async fn a_crowd_at_another_shard_costs_few_calls_and_sees_every_change() {
    let cluster = start("");
    let event =
        shop::put_on_sale(&cluster.client(CATALOG, Role::Coordinator), &Terms::free(5)).await;
    let visitor = cluster.anonymous_client(CATALOG);
    let calls = async || {
        let text = visitor.get("/metrics").await.text;
        text.lines()
            .find_map(|line| line.strip_prefix("boxoffice_shard_calls_total ")?.parse::<f64>().ok())
            .expect("the metric")
    };
    let before = calls().await;
    let since = Instant::now();
    let open = async |_| {
        visitor
            .request("GET", &format!("/event/{event}/seat/stream"))
            .timeout(3 * TIMEOUT)
            .send()
            .await
            .expect("a stream")
    };
    let streams = join_all((0..20).map(open)).await;
    let paths = [format!("/event/{event}"), format!("/event/{event}/seat")];
    for _ in 0..10 {
        assert_eq!(
            join_all(paths.iter().cycle().take(50).map(|path| status(&visitor, path))).await,
            [200; 50]
        );
    }
    // Four a second for each path, five for the streams, one for each new stream, and those of
    // workers.
    let used = calls().await - before;
    let allowed = 60.0 + 20.0 * since.elapsed().as_secs_f64();
    assert!(used <= allowed, "{used} calls for 500 requests");

    let _ = shop::hold(&cluster.client(USERS, Role::Customer), &event, &[2]).await.expect(201);
    assert_eq!(shop::seat_states(&visitor, &event, 5).await, [0, 0, 1, 0, 0]);
    for mut stream in streams {
        let mut heard = String::new();
        while !heard.contains("[2,1]") {
            heard.push_str(&String::from_utf8_lossy(
                &stream.chunk().await.expect("the change in time").expect("the stream goes on"),
            ));
        }
    }
}

#[tokio::test]
#[ignore = "campaign"]
async fn the_users_of_a_shard_without_a_quorum_book_in_the_other() {
    // Nodes 1, 3 and 5 hold the groups with odd numbers.
    let cluster = Cluster::start(Options { nodes: 6, shards: 2, ..Options::default() })
        .expect("the cluster starts");
    let coordinator = cluster.client(5, Role::Coordinator);
    let in_group = async |group| {
        let new_event = async || {
            Some(shop::put_on_sale(&coordinator, &Terms::free(5)).await)
                .filter(|event| cluster.group_of_event(event) == group)
        };
        eventually("an event in the group", TIMEOUT, new_event).await
    };
    let odd = in_group(1).await;
    let even = in_group(2).await;
    let new_fan =
        async || Some(fan(&cluster, 6).await).filter(|(_, id)| cluster.group_of_user(id) == 3);
    let (ada, _) = eventually("an account in g3", TIMEOUT, new_fan).await;

    // One node of each shard.
    [1, 2].into_iter().for_each(|node| cluster.kill(node));
    for event in [&odd, &even] {
        let body = json!({"seats": [0]});
        let _ = shop::post_until_definite(
            &ada,
            &[cluster.url(6)],
            &format!("/event/{event}/hold"),
            &body,
        )
        .await
        .expect(201);
    }
    cluster.spawn(2).expect("the node starts");
    cluster.wait_ready().expect("the node gets ready");

    cluster.kill(3);
    assert!(matches!(hold_status(&ada, &odd).await, 503 | 504));
    let _ = cluster.anonymous_client(6).get(&format!("/event/{odd}/seat")).await.expect(200);
    let body = json!({"seats": [1]});
    let _ =
        shop::post_until_definite(&ada, &[cluster.url(6)], &format!("/event/{even}/hold"), &body)
            .await
            .expect(201);
}

#[tokio::test]
#[ignore = "campaign"]
async fn an_export_does_not_wait_for_the_accounts_of_a_shard_that_is_down() {
    // The second user group is on the catalog's node.
    let groups = GroupCounts { events: 1, users: 2 };
    let cluster = Cluster::start(Options { groups, ..Options::with_catalog_apart() })
        .expect("the cluster starts");
    let admin = cluster.client(CATALOG, Role::Admin);
    let event = shop::put_on_sale(&admin, &Terms::free(5).priced(2500)).await;
    let mut buyers = Vec::new();
    for (seat, group) in [(0, 2), (1, 3)] {
        let new_fan = async || {
            Some(fan(&cluster, CATALOG).await).filter(|(_, id)| cluster.group_of_user(id) == group)
        };
        let (buyer, _) = eventually("an account in the group", TIMEOUT, new_fan).await;
        let order = shop::buy(&buyer, &event, seat).await;
        shop::await_capture(&buyer, &order).await;
        buyers.push((buyer, shop::id(&order)));
    }

    cluster.kill(USERS);
    for (_, order) in &buyers {
        let _ = admin.post(&format!("/order/{order}/refund"), &json!({})).await.expect(201);
    }
    let (ada, order) = &buyers[1];
    let export = ada.try_get("/user/export").await.expect("a response").expect(200);
    assert_eq!(export["refunds"][0]["order"], json!(order), "{export}");
}
