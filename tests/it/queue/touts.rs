//! A queue or a waiting list must not help touts. Each attack comes with an honest buyer who looks
//! similar, and gets seats.

use std::sync::OnceLock;

use boxoffice_api::client::without_nulls;
use boxoffice_cluster_config::file::Limits;
use boxoffice_ledger::command::Role;
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::http::{Client, TIMEOUT};
use boxoffice_tests::people::{self, PASSWORD, new_email};
use boxoffice_tests::queue::{Fan, Queue};
use boxoffice_tests::shop::{self, Terms, eventually, id};
use serde_json::{Value, json};

use crate::catalog::corrections::change;
use crate::shared::own_cluster;
use crate::tickets::scan::at_second;

/// A node behind a proxy, so that clients can have any address.
fn cluster() -> &'static Cluster {
    static CLUSTER: OnceLock<Cluster> = OnceLock::new();
    let limits = Limits { proxies: vec!["127.0.0.0/8".into()], ..Limits::default() };
    CLUSTER.get_or_init(|| {
        Cluster::start(Options { nodes: 1, limits, is_shared: true, ..Options::default() })
            .expect("the node starts")
    })
}

fn staff() -> Client {
    cluster().client(1, Role::Coordinator)
}

fn buyer() -> Client {
    cluster().client(1, Role::Customer)
}

async fn guest(address: &str, email: &str) -> Client {
    people::guest(&cluster().anonymous_client(1).at_address(address), email).await
}

/// An event with a queue whose early joining is over, so that people enter in the order in which
/// they join.
async fn queue(staff: &Client, terms: Terms, active_max: u32) -> Queue {
    let event = shop::put_on_sale(staff, &terms).await;
    let queue = Queue::with_terms(
        staff,
        event,
        json!({"closes_at": at_second(-60), "active_max": active_max}),
    )
    .await;
    wait_for_close(&queue).await;
    queue
}

async fn wait_for_close(queue: &Queue) {
    eventually("the close", TIMEOUT, async || {
        buyer().get(&format!("{}/draw", queue.path())).await.body["closing"].as_object().map(drop)
    })
    .await;
}

/// A guest at this address who proves that a new mailbox is theirs.
async fn by_mail(queue: &Queue, address: &str) -> Fan {
    let email = new_email("fan");
    queue.mailbox(cluster(), guest(address, &email).await, &email).await
}

async fn join_and_enter(fan: &Fan) -> Value {
    fan.join().await;
    fan.enter_in_turn().await
}

fn seats(first: u32, count: u32) -> Vec<u32> {
    (first..first + count).collect()
}

async fn buy(queue: &Queue, fan: &Fan, session: &Value, seats: &[u32]) {
    let hold = id(&fan.hold(session, seats).await.expect(201));
    let paid = shop::pay(&fan.client, &queue.event, &hold).await;
    assert!(matches!(paid.status, 200 | 201), "{}", paid.text);
}

#[tokio::test]
#[ignore = "campaign"]
async fn the_limit_counts_per_person_across_accounts_and_entries() {
    let queue = queue(&staff(), Terms { per_user_limit: 4, ..Terms::free(100) }, 50).await;
    let home = "198.51.1.1";
    let email = new_email("tout");
    let mailbox = queue.mailbox(cluster(), guest(home, &email).await, &email).await;
    for (first, person) in [(0, mailbox), (10, queue.person(buyer(), "member").await)] {
        buy(&queue, &person, &join_and_enter(&person).await, &seats(first, 3)).await;
        let again = person.with(guest(home, &email.replace('@', "+2@")).await);
        let refused = again
            .hold(&join_and_enter(&again).await, &seats(first + 3, 2))
            .await
            .problem(409, "limit_reached");
        assert_eq!((&refused["limit"], &refused["current"]), (&json!(4), &json!(3)));
        // They go on with another device, and get the seat that is left for them.
        let device = person.with(guest("203.0.1.1", &email.replace('@', "+3@")).await);
        buy(&queue, &device, &device.enter_in_turn().await, &seats(first + 3, 1)).await;
    }

    let entries = buyer().get(&format!("{}/entry", queue.path())).await.expect(200);
    let moved: Vec<&Value> =
        entries["data"].as_array().expect("a list").iter().map(|entry| &entry["moved"]).collect();
    assert_eq!(moved, [false, false, true, false, false, true]);
    let sister = by_mail(&queue, home).await;
    buy(&queue, &sister, &join_and_enter(&sister).await, &seats(20, 4)).await;
}

#[tokio::test]
#[ignore = "campaign"]
async fn an_address_has_a_limit_in_a_queue_unless_its_people_have_a_strong_proof() {
    for (price, address) in [(0, "198.51.2.1"), (500, "198.51.3.1")] {
        let queue =
            queue(&staff(), Terms { per_user_limit: 50, ..Terms::free(400).priced(price) }, 50)
                .await;
        let fans = [
            by_mail(&queue, address).await,
            by_mail(&queue, address).await,
            by_mail(&queue, address).await,
        ];
        let mut sessions = Vec::new();
        for fan in &fans {
            sessions.push(join_and_enter(fan).await);
        }
        let first = id(&fans[0].hold(&sessions[0], &seats(0, 50)).await.expect(201));
        let _ = fans[1].hold(&sessions[1], &seats(50, 50)).await.expect(201);
        let over_limit = fans[2].hold(&sessions[2], &seats(100, 50)).await;
        assert_eq!(over_limit.problem(409, "address_limit")["limit"], 120);
        // Paid seats do not count, so any number of phones behind one carrier can buy. Free ones
        // do.
        assert!(shop::pay(&fans[0].client, &queue.event, &first).await.status < 300);
        assert_eq!(
            fans[2].hold(&sessions[2], &seats(100, 50)).await.status,
            if price == 0 { 409 } else { 201 }
        );
        let member = queue.person(guest(address, &new_email("member")).await, "member").await;
        let _ = member.hold(&join_and_enter(&member).await, &seats(200, 50)).await.expect(201);
    }
}

#[tokio::test]
#[ignore = "campaign"]
async fn one_network_does_not_freeze_the_admission_and_staff_void_its_places() {
    let staff = staff();
    let queue = queue(&staff, Terms::free(400), 4).await;
    let mut bots = Vec::new();
    for number in 0..4 {
        let bot = by_mail(&queue, &format!("198.51.4.{number}")).await;
        let _ = bot.hold(&join_and_enter(&bot).await, &[number]).await.expect(201);
        bots.push(bot);
    }
    let mut fans = Vec::new();
    for number in 0..2 {
        fans.push(by_mail(&queue, &format!("203.4.{number}.1")).await);
        join_and_enter(&fans[number]).await;
    }

    let inside = staff.get(&format!("{}/inside", queue.path())).await.expect(200)["data"]
        .as_array()
        .expect("a list")
        .clone();
    assert_eq!(inside.iter().map(|one| &one["in_network"]).collect::<Vec<_>>(), [4, 4, 4, 4, 1, 1]);
    let people: Vec<&Value> = inside[..4].iter().map(|one| &one["person"]).collect();
    let path = format!("{}/void", queue.path());
    let body = json!({"people": people, "reason": "Bots."});
    let _ = staff
        .post(&path, &json!({"people": ["0".repeat(32)], "reason": "Typo."}))
        .await
        .problem(422, "validation_failed");
    let _ = staff.post(&path, &body).await.expect(204);
    let _ = bots[0].enter().await.problem(409, "not_in_queue");
    let _ = fans[0].hold(&fans[0].enter_in_turn().await, &[0, 1, 2, 3]).await.expect(201);
    let record = buyer().get(&format!("{}/entry", queue.path())).await.expect(200);
    let voided =
        record["data"].as_array().expect("a list").iter().filter(|entry| entry["void"] == true);
    assert_eq!(voided.filter(|entry| people.contains(&&entry["person"])).count(), 4);
}

#[tokio::test]
#[ignore = "campaign"]
async fn terms_that_contradict_each_other_are_refused() {
    let staff = staff();
    let event = shop::put_on_sale(&staff, &Terms::free(1)).await;
    let path = format!("/event/{event}/queue");
    let create = async |identities: Value, opened_before: i64| {
        let closes_at = at_second(600);
        let before = at_second(opened_before);
        let terms = json!({
            "closes_at": closes_at,
            "active_max": 1,
            "rate_max": 1,
            "identities": identities,
            "opened_before": before,
        });
        staff.post(&path, &without_nulls(terms)).await
    };
    for (identities, before) in [
        (Value::Null, -60),
        (json!(["account", "work"]), -60),
        (json!(["partner"]), -60),
        (json!(["account"]), 60),
    ] {
        let refused = create(identities, before).await.problem(422, "validation_failed");
        assert_eq!(refused["errors"][0]["pointer"], "/opened_before");
    }

    let _ = create(json!(["account", "partner"]), -60).await.expect(201);
    let refused = change(&staff, &event, json!({"sales_end_at": at_second(300)}))
        .await
        .problem(422, "validation_failed");
    assert_eq!(refused["errors"][0]["pointer"], "/sales_end_at");
}

#[tokio::test]
#[ignore = "campaign"]
async fn joining_the_waiting_list_early_gives_no_advantage() {
    let event = shop::put_on_sale(&staff(), &Terms::free(1).priced(2500)).await;
    let visitor = cluster().anonymous_client(1);
    let path = format!("/event/{event}/waitlist");
    let bait = json!({"quantity": 1, "max_price": 1});
    let any = json!({"quantity": 1});
    let email = people::register(&visitor, "tout").await.email;
    let tout =
        people::as_person(&visitor, &people::log_in(&visitor, &email, PASSWORD).await.expect(201));
    let _ = tout.post(&path, &bait).await.problem(403, "email_unconfirmed");
    people::confirm(cluster(), &tout, &email).await;
    assert_eq!(tout.post(&path, &bait).await.expect(200)["position"], 1);
    let _ = shop::hold(&buyer(), &event, &[0]).await.expect(201);
    let (fan, _) = people::confirmed(cluster(), &visitor, "fan").await;
    assert_eq!(fan.post(&path, &any).await.expect(200)["position"], 2);
    assert_eq!(tout.post(&path, &any).await.expect(200)["position"], 2);
    assert_eq!(
        fan.post(&path, &json!({"quantity": 1, "max_price": 3000})).await.expect(200)["position"],
        1
    );

    let (alias, _) = people::confirmed(cluster(), &visitor, "alias").await;
    people::confirm(cluster(), &alias, &email.replace('@', "+2@")).await;
    let refused = alias.post(&path, &any).await.problem(409, "wrong_state");
    assert_eq!(refused["reason"], "other_account");
}

#[tokio::test]
#[ignore = "campaign"]
async fn the_waiting_list_asks_for_the_proof_of_the_queue_and_counts_its_person() {
    let staff = staff();
    let visitor = cluster().anonymous_client(1);
    let event = shop::put_on_sale(&staff, &Terms { per_user_limit: 2, ..Terms::free(2) }).await;
    let queue = Queue::with_terms(
        &staff,
        event,
        json!({"closes_at": at_second(-60), "active_max": 50, "identities": ["partner"]}),
    )
    .await;
    let member = queue.person(buyer(), "member").await;
    wait_for_close(&queue).await;
    buy(&queue, &member, &join_and_enter(&member).await, &[0, 1]).await;
    let (account, _) = people::confirmed(cluster(), &visitor, "tout").await;
    let _ = account
        .post(&format!("/event/{}/waitlist", queue.event), &json!({"quantity": 1}))
        .await
        .problem(422, "validation_failed");
    let _ = member.with(account.clone()).join_waitlist(1).await.problem(409, "limit_reached");
    let _ = queue.person(account, "another member").await.join_waitlist(1).await.expect(200);
}

#[tokio::test]
#[ignore = "campaign"]
async fn a_second_wave_of_seats_goes_to_the_people_in_the_queue() {
    let staff = staff();
    let queue = queue(&staff, Terms::free(3), 50).await;
    let [block, list] = ["block", "waitlist"].map(|step| format!("/event/{}/{step}", queue.event));
    let second_wave =
        |action: &str| json!({"action": action, "seats": [1, 2], "reason": "The second wave."});
    let _ = staff.post(&block, &second_wave("block")).await.expect(200);
    let first = queue.person(buyer(), "first").await;
    let next = queue.person(buyer(), "next").await;
    buy(&queue, &first, &join_and_enter(&first).await, &[0]).await;
    next.join().await;
    let outsider = buyer();
    let _ = outsider.post(&list, &json!({"quantity": 2})).await.expect(200);
    let _ = staff.post(&block, &second_wave("unblock")).await.expect(200);
    assert_eq!(outsider.get(&list).await.expect(200)["position"], 1, "no offer");
    buy(&queue, &next, &next.enter_in_turn().await, &[1, 2]).await;
}

#[tokio::test]
#[ignore = "campaign"]
async fn a_release_does_not_look_at_entries_that_cannot_use_the_seat() {
    let event = shop::put_on_sale(&staff(), &Terms::free(1).priced(2500)).await;
    let first = buyer();
    let list = format!("/event/{event}/waitlist");
    let hold = id(&shop::hold(&first, &event, &[0]).await.expect(201));
    for number in 0..40 {
        let terms = if number % 2 == 0 {
            json!({"quantity": 1, "max_price": number})
        } else {
            json!({"quantity": 2, "max_price": 3000 + number})
        };
        let _ = buyer().post(&list, &terms).await.expect(200);
    }

    let fan = buyer();
    let _ = fan.post(&list, &json!({"quantity": 1})).await.expect(200);
    assert_eq!(first.delete(&format!("/event/{event}/hold/{hold}")).await.status, 204);
    assert!(fan.get(&list).await.expect(200)["offer"].is_object());
    let metrics = cluster().client(1, Role::Operator).get("/metrics").await.text;
    let checks = metrics.lines().find_map(|line| {
        line.strip_prefix(&format!("boxoffice_waitlist_checks{{event=\"{event}\"}} "))
    });
    assert_eq!(
        checks.and_then(|checks| checks.parse::<f64>().ok()),
        Some(2.0),
        "one pair, and the fan"
    );
}

#[tokio::test]
#[ignore = "campaign"]
async fn the_close_moves_for_staff_and_after_an_outage_until_the_list_is_closed() {
    let cluster = own_cluster();
    let staff = cluster.client(1, Role::Coordinator);
    let queue = Queue::open(&staff, 4, || at_second(3600)).await;
    let postpone = async |queue: &Queue, seconds| {
        staff.patch(&queue.path(), &json!({"closes_at": at_second(seconds)})).await
    };
    let _ = postpone(&queue, 1800).await.problem(409, "wrong_state");
    let _ = postpone(&queue, 3700).await.expect(204);
    let closed = Queue::open(&staff, 4, || at_second(-60)).await;
    eventually("the close", TIMEOUT, async || {
        staff.get(&format!("{}/draw", closed.path())).await.body["closing"].as_object().map(drop)
    })
    .await;
    let _ = postpone(&closed, 600).await.problem(409, "wrong_state");

    let queue = Queue::open(&staff, 4, || at_second(8)).await;
    let closes_at = at_second(8);
    let fan = queue.person(cluster.client(1, Role::Customer), "fan").await;
    [2, 3].into_iter().for_each(|node| cluster.kill(node));
    eventually("the announced close", TIMEOUT, async || (at_second(0) > closes_at).then_some(()))
        .await;
    [2, 3].into_iter().for_each(|node| cluster.spawn(node).expect("the node starts"));
    cluster.wait_ready().expect("the cluster is ready again");
    assert_eq!(fan.join().await["early"], true);
    let state = staff.get(&format!("{}?consistency=linearizable", queue.path())).await.expect(200);
    assert!(state["closes_at"].as_str() > Some(&closes_at), "{state}");
}
