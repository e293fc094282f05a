//! Bundles while a shard is down, while clocks are wrong, and with the archive.

use boxoffice_cluster_config::groups::GroupCounts;
use boxoffice_ledger::command::Role;
use boxoffice_tests::cluster::{Cluster, Options, skip};
use boxoffice_tests::faketime;
use boxoffice_tests::http::{TIMEOUT, new_key};
use boxoffice_tests::people;
use boxoffice_tests::shop::{self, eventually, id};
use serde_json::json;

use super::{SEATS, Season, date, each, short_date, ticket};
use crate::archive::{archive, move_start};
use crate::payments::exchange::{buy, refunded};

/// Each shard has one node. The first two have an event group, and the third has the accounts.
fn three_shards() -> Options {
    Options { groups: GroupCounts { events: 2, users: 1 }, shards: 3, ..Options::default() }
}

/// A bundle in group 2, with a date in group 1 and a later one in group 2.
async fn across_groups(cluster: &Cluster) -> Season {
    let staff = cluster.client(2, Role::Coordinator);
    let venue = shop::build_venue(&staff, SEATS).await;
    loop {
        let mut dates = Vec::new();
        for (group, more) in [(1, json!({"starts_at": shop::in_an_hour()})), (2, json!({}))] {
            while dates.len() < group as usize {
                let date = date(&staff, &venue, more.clone()).await;
                dates.extend((cluster.group_of_event(&date) == group).then_some(date));
            }
        }
        let season = Season::of(&staff, dates, json!({})).await;
        if cluster.group_of_event(&season.bundle) == 2 {
            return season;
        }
    }
}

#[tokio::test]
#[ignore = "long campaign"]
async fn a_date_whose_shard_is_down_delays_no_other_is_reported_and_catches_up() {
    if faketime::library().is_none() {
        return skip("faketime", "install faketime");
    }
    let cluster = Cluster::start(Options { clocks: vec!["+0".into(); 3], ..three_shards() })
        .expect("the cluster starts");
    let season = across_groups(&cluster).await;
    let Season { staff, dates, bundle } = &season;
    let [first, second] = [(); 2].map(|()| cluster.client(2, Role::Customer));
    let old = buy(&first, bundle, &json!({"seats": [0]})).await;
    season.settled("selling").await;

    cluster.kill(1);
    let _ = staff.post(&format!("/order/{}/refund", id(&old)), &json!({})).await.expect(201);
    shop::buy(&second, bundle, 0).await;
    ticket(&second, &dates[1]).await;
    let seen = season.overview().await["dates"].take();
    assert_eq!([&seen[0]["pending"], &seen[1]["loan"]["issued"]], [2, 1], "{seen}");
    assert!(seen[0]["loan"].is_null(), "{seen}");

    let item = format!("date {} of bundle {bundle}", dates[0]);
    let operator = cluster.client(2, Role::Operator);
    let is_reported = async || operator.get("/status").await.text.contains(&item);
    eventually("failed tries", TIMEOUT, async || cluster.log(2).find(&item)).await;
    assert!(!is_reported().await);
    (1..=3).for_each(|node| cluster.set_clock(node, "+6m"));
    eventually("the problem", TIMEOUT, async || is_reported().await.then_some(())).await;
    let doctor = String::from_utf8(cluster.command(&["doctor"]).stdout).expect("text");
    assert!(doctor.contains("work_stuck") && doctor.contains(&item), "{doctor}");

    cluster.spawn(1).and_then(|()| cluster.wait_ready()).expect("it starts again");
    assert_eq!(ticket(&second, &dates[0]).await["state"], "issued");
    assert_eq!(season.settled("selling").await["dates"][0]["loan"]["issued"], 1);
    eventually("no problem", TIMEOUT, async || (!is_reported().await).then_some(())).await;
}

#[tokio::test]
#[ignore = "campaign"]
async fn an_offer_for_all_dates_stops_at_a_shard_that_is_down_and_a_retry_continues() {
    let cluster = Cluster::start(three_shards()).expect("the cluster starts");
    let season = across_groups(&cluster).await;
    let visitor = cluster.anonymous_client(2);
    let (ada, _) = people::confirmed(&cluster, &visitor, "ada").await;
    shop::buy(&ada, &season.bundle, 0).await;
    let tickets = season.tickets(&ada).await;

    cluster.kill(1);
    let friend = people::new_email("bob");
    let path = format!("/user/ticket/{}/transfer?all_dates=true", id(&tickets[1]));
    let (key, to) = (new_key(), json!({"to": friend}));
    assert_eq!(ada.try_post(&path, &key, &to).await.expect("a response").status, 503);
    let last = ada.get(&format!("/user/ticket/{}", id(&tickets[1]))).await.expect(200);
    assert_eq!(last["state"], "offered");

    cluster.spawn(1).and_then(|()| cluster.wait_ready()).expect("it starts again");
    let done = eventually("the rest", TIMEOUT, async || {
        Some(ada.try_post(&path, &key, &to).await.ok()?).filter(|reply| !reply.is_retryable())
    });
    let all = done.await.expect(201)["all_dates"].take();
    assert_eq!(each(&all["changed"], "ticket"), json!([tickets[1]["id"], tickets[0]["id"]]));
    cluster.email_to(&friend).await.expect("the offer");
    assert_eq!(cluster.emails_to(&friend).len(), 1);
}

#[tokio::test]
#[ignore = "long campaign"]
async fn a_clock_that_jumps_past_the_end_stops_only_a_closed_bundle() {
    if faketime::library().is_none() {
        return skip("faketime", "install faketime");
    }
    let options = Options { nodes: 1, clocks: vec!["+0".into()], ..Options::default() };
    let cluster = Cluster::start(options).expect("the node starts");
    let season = Season::on_sale(&cluster.client(1, Role::Coordinator)).await;
    let [first, second] = [(); 2].map(|()| cluster.client(1, Role::Customer));
    let held = shop::hold(&first, &season.bundle, &[0]).await.expect(201);
    season.end_in(600).await;
    let wait_for_refusal = async |code: &str| {
        let refusal = async || shop::hold(&second, &season.bundle, &[0]).await.expect(409);
        eventually(code, TIMEOUT, async || (refusal().await["code"] == code).then_some(())).await;
    };

    cluster.set_clock(1, "+11m");
    wait_for_refusal("sale_not_open").await;
    // The tickets show that the worker has planned since the jump.
    let _ = shop::pay(&first, &season.bundle, &id(&held)).await.expect(200);
    season.tickets(&first).await;
    assert_eq!(season.overview().await["phase"], "selling");

    cluster.correct_clocks();
    wait_for_refusal("seat_unavailable").await;
    shop::buy(&second, &season.bundle, 1).await;
    season.tickets(&second).await;

    cluster.set_clock(1, "+11m");
    wait_for_refusal("sale_not_open").await;
    let close = format!("/event/{}/close", season.bundle);
    let _ = season.staff.post(&close, &json!({})).await.expect(200);
    season.settled("returned").await;
}

#[tokio::test]
#[ignore = "long campaign"]
async fn the_archive_waits_for_loans_and_a_cancelled_date_recalls_its_bundle() {
    let cluster = Cluster::start(Options { nodes: 1, ..Options::default() }).expect("it starts");
    let admin = cluster.client(1, Role::Admin);
    let buyer = cluster.client(1, Role::Customer);
    let venue = shop::build_venue(&admin, SEATS).await;
    let short = async || short_date(&admin, &venue).await;
    let season = Season::of(&admin, vec![short().await, short().await], json!({})).await;
    let Season { dates, bundle, .. } = &season;
    let order = buy(&buyer, bundle, &json!({"seats": [0]})).await;
    let held = shop::hold(&buyer, bundle, &[1]).await.expect(201);
    for date in dates {
        move_start(&admin, date, 3).await;
    }

    // The hold can still be paid, so the loans stay.
    season.settled("stopped").await;
    eventually("a refusal that names the bundle", TIMEOUT, async || {
        let output = cluster.command(&["archive", "run", "--event", &dates[0]]);
        assert!(!output.status.success(), "{output:?}");
        String::from_utf8_lossy(&output.stderr).find(bundle)
    })
    .await;
    let _ = buyer.delete(&format!("/event/{bundle}/hold/{}", id(&held))).await.expect(204);
    for event in dates.iter().chain([bundle]) {
        archive(&cluster, event).await;
    }
    assert_eq!(season.overview().await["phase"], "returned");

    let _ = admin.post(&format!("/event/{}/cancel", dates[0]), &json!({})).await.expect(200);
    assert_eq!(refunded(&buyer, &order["id"]).await, 5_000);
    let played = json!({"dates": [dates[1]]});
    let refund = admin.post(&format!("/order/{}/refund", id(&order)), &played).await;
    assert_eq!(refund.expect(201)["amount"]["amount"], 5_000);
    // The return has brought its date back, to void the ticket.
    archive(&cluster, bundle).await;
    archive(&cluster, &dates[1]).await;
    let _ = admin.get(&format!("/event/{}/seat", dates[1])).await.problem(410, "event_archived");
}
