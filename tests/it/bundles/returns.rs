//! Returns: what the node adds to them. It finds the weights, names the coming dates, and forwards
//! the refund of a date's order.

use boxoffice_ledger::command::Role;
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::dates::dated;
use boxoffice_tests::http::{Client, Reply, TIMEOUT, new_key};
use boxoffice_tests::shop::{self, eventually, id};
use serde_json::{Value, json};

use super::{SEATS, Season, cancel, date, dates, each, read, reason, short_date, text};
use crate::archive::move_start;
use crate::payments::exchange::{buy, reaches};
use crate::payments::questions::hold;
use crate::shared::{buyer, cluster, coordinator};

async fn refund(caller: &Client, order: &Value, body: Value) -> Reply {
    caller.post(&format!("/order/{}/refund", text(order)), &body).await
}

async fn options(staff: &Client, order: &Value, query: &str) -> Value {
    staff.get(&format!("/order/{}/options?{query}", text(order))).await.expect(200)
}

/// The amount of a refund, and the dates that it returns for its first ticket.
fn returned(refund: &Value) -> Value {
    json!([refund["amount"]["amount"], refund["parts"][0]["dates"]])
}

/// Waits until the tickets of an order have these states on the dates.
async fn wait_for_states(season: &Season, order: &Value, states: [&str; 3]) {
    for (date, state) in season.dates.iter().zip(states) {
        let path = format!("/event/{date}/ticket?q={}", id(order));
        eventually(&format!("a ticket that is {state}"), TIMEOUT, async || {
            (season.staff.get(&path).await.body["data"][0]["state"] == state).then_some(())
        })
        .await;
    }
}

#[tokio::test]
async fn the_weights_are_the_regular_prices_of_the_dates_at_publishing() {
    let staff = coordinator();
    let venue = shop::build_venue(&staff, SEATS).await;
    let tiers = json!([{"places": 2, "price": 1_000}, {"price": 5_000}]);
    let mut dates = Vec::new();
    for (day, price, policy) in [
        ("YYYY-05-01T19:30:00Z", 2_000, json!({"type": "fixed"})),
        ("YYYY-05-02T19:30:00Z", 3_000, json!({"type": "scarcity", "ceiling": 9_000})),
        ("YYYY-05-03T19:30:00Z", 1_000, json!({"type": "tiers", "tiers": tiers})),
    ] {
        let more = json!({"starts_at": dated(day), "prices": [price], "pricing": [policy]});
        dates.push(date(&staff, &venue, more).await);
    }
    let reprice = async |price: u64| {
        let change = json!({"level": 0, "price": price, "reason": "A new cast."});
        let _ = staff.patch(&format!("/event/{}/price", dates[0]), &change).await.expect(200);
    };
    reprice(2_500).await;
    buy(&buyer(1), &dates[1], &json!({"seats": [4, 5, 6, 7]})).await;
    for (date, regular) in dates.iter().zip([2_500, 3_000, 5_000]) {
        let level = crate::booking::prices::price(&staff, date).await;
        assert_eq!(level["regular_price"]["amount"], regular, "{level}");
    }

    let season = Season::of(&staff, dates.clone(), json!({"prices": [8_400]})).await;
    reprice(9_000).await;
    let weights = each(&read(&staff, &season.bundle).await["bundle"]["dates"], "weight");
    assert_eq!(weights, json!([10_000, 12_000, 20_000]));
    let order = buy(&buyer(2), &season.bundle, &json!({"seats": [0]})).await;
    let last = refund(&staff, &order["id"], json!({"dates": [dates[2]]})).await.expect(201);
    assert_eq!(returned(&last), json!([4_000, [dates[2]]]));
}

#[tokio::test]
async fn entered_weights_stay_with_their_dates() {
    let staff = coordinator();
    let dates = dates(&staff).await;
    let entered = [(2, 0), (0, 1), (1, 4)].map(|(at, one)| json!({"id": dates[at], "weight": one}));
    let more = json!({"bundle": {"dates": entered, "seats": [0]}});
    let Season { bundle, .. } = Season::of(&staff, dates.clone(), more).await;
    let mut terms = read(&staff, &bundle).await["bundle"].take();
    assert_eq!(each(&terms["dates"], "weight"), json!([1, 4, 0]));
    buy(&buyer(1), &bundle, &json!({"seats": [0]})).await;
    let shares = staff.get(&format!("/event/{}/shares", dates[1])).await.expect(200);
    let amounts = ["online", "by_hand"].map(|kind| &shares["bundles"][0][kind]["amount"]);
    assert_eq!(amounts, [8_000, 0]);

    terms["dates"][2]["weight"] = 3.into();
    let _ = shop::change(&staff, &bundle, &json!({"bundle": terms})).await.expect(409);
}

#[tokio::test]
async fn a_refund_and_a_cancellation_return_only_the_coming_dates() {
    let staff = coordinator();
    let season = Season::of(&staff, dates(&staff).await, json!({"prices": [9_000]})).await;
    let Season { dates, bundle, .. } = &season;
    let fan = buyer(2);
    let leaving = buy(&fan, bundle, &json!({"seats": [0]})).await;
    let staying = buy(&fan, bundle, &json!({"seats": [1]})).await;
    let quote = options(&staff, &leaving["id"], "").await;
    assert_eq!(
        [&quote["refund"]["amount"], &quote["returned_dates"]],
        [&json!(9_000), &json!(dates)]
    );

    move_start(&staff, &dates[0], 2).await;
    let quote = eventually("the start of the first date", TIMEOUT, async || {
        let quote = options(&staff, &leaving["id"], "").await;
        (quote["returned_dates"] == json!(dates[1..])).then_some(quote)
    });
    assert_eq!(quote.await["refund"]["amount"], 6_000);
    let rest = refund(&staff, &leaving["id"], json!({})).await.expect(201);
    assert_eq!(returned(&rest), json!([6_000, dates[1..]]));
    assert_eq!(reason(refund(&staff, &leaving["id"], json!({})).await), "nothing_to_return");
    wait_for_states(&season, &leaving, ["issued", "void", "void"]).await;

    let played = options(&staff, &leaving["id"], &format!("dates={}", dates[0])).await;
    assert_eq!(played["refund"]["amount"], 3_000);
    let lowered = |amount| json!({"dates": [dates[0]], "amount": amount});
    assert_eq!(reason(refund(&staff, &leaving["id"], lowered(3_001)).await), "amount_too_high");
    let last = refund(&staff, &leaving["id"], lowered(0)).await.expect(201);
    assert_eq!(last["tickets"], leaving["tickets"], "its own ticket ends with its last part");

    cancel(&staff, bundle).await;
    let order = reaches(&fan, &staying["id"], "/refunds/0/state", "done").await;
    assert_eq!(returned(&order["refunds"][0]), json!([6_000, dates[1..]]));
    wait_for_states(&season, &staying, ["issued", "void", "void"]).await;
    cancel(&staff, &dates[0]).await;
    let order = reaches(&fan, &staying["id"], "/refunds/1/state", "done").await;
    assert_eq!(returned(&order["refunds"][1]), json!([3_000, [dates[0]]]));
}

#[tokio::test]
async fn the_refund_of_a_dates_order_is_a_return_with_the_rights_of_the_bundles_order() {
    let staff = coordinator();
    let seller = cluster().client(3, Role::Seller);
    let season = Season::of(&staff, dates(&staff).await, json!({"prices": [9_000]})).await;
    let Season { dates, bundle, .. } = &season;
    let fan = buyer(2);
    let online = buy(&fan, bundle, &json!({"seats": [0, 1]})).await;
    let ticket = season.tickets(&fan).await.swap_remove(1);
    let of_date = &ticket["order"];

    assert_eq!(reason(refund(&fan, of_date, json!({})).await), "from_bundle");
    let _ = refund(&seller, of_date, json!({})).await.expect(403);
    let _ = refund(&staff, of_date, json!({"block": true})).await.expect(422);
    let quote = options(&staff, of_date, &format!("tickets={}", id(&ticket))).await;
    assert_eq!(quote["refund"]["amount"], 3_000, "{quote}");
    assert_eq!(quote["returned_dates"], json!([dates[1]]));

    let (path, key) = (format!("/order/{}/refund", text(of_date)), new_key());
    let one = json!({"tickets": [ticket["id"]]});
    let first = staff.post_with(&path, &key, &one).await.expect(201);
    assert_eq!(returned(&first), json!([3_000, [dates[1]]]));
    assert_eq!(staff.post_with(&path, &key, &one).await.expect(201)["id"], first["id"]);
    let goodwill = refund(&staff, of_date, json!({"amount": 500})).await.expect(201);
    assert_eq!(returned(&goodwill), json!([500, null]));
    let order = reaches(&fan, &online["id"], "/refunds/1/state", "done").await;
    assert_eq!(each(&order["refunds"], "id"), json!([first["id"], goodwill["id"]]));

    let held = hold(&seller, bundle, json!({"seats": [2], "in_person": true})).await;
    let sold = seller.post(&format!("{held}/pay"), &json!({"in_person": "cash"})).await.expect(200);
    wait_for_states(&season, &sold, ["issued"; 3]).await;
    let found = seller.get(&format!("/event/{}/order?q={}", dates[2], id(&sold))).await.expect(200);
    let cash = refund(&seller, &found["data"][0]["id"], json!({})).await.expect(201);
    assert_eq!(returned(&cash), json!([3_000, [dates[2]]]));
    wait_for_states(&season, &sold, ["issued", "issued", "void"]).await;
}

#[tokio::test]
async fn a_ticket_that_is_left_only_with_played_dates_does_not_prevent_an_erasure() {
    let admin = cluster().client(1, Role::Admin);
    let venue = shop::build_venue(&admin, SEATS).await;
    let later = json!({"starts_at": dated("YYYY-05-09T19:30:00Z")});
    let dates = vec![short_date(&admin, &venue).await, date(&admin, &venue, later).await];
    let season = Season::of(&admin, dates.clone(), json!({})).await;
    let order = season.sell_for_cash(json!({"seats": [0]}), json!({"name": "Leaver"})).await;
    let path = format!("/user/{}/erase", id(&order["buyer"]));
    let erase = async || admin.post(&path, &json!({})).await;
    move_start(&admin, &dates[0], 2).await;
    let _ = erase().await.expect(409);

    let _ = refund(&admin, &order["id"], json!({"dates": [dates[1]]})).await.expect(201);
    eventually("the erasure", TIMEOUT, async || (erase().await.status < 300).then_some(())).await;
}

#[tokio::test]
async fn cancelling_all_dates_cancels_the_bundle() {
    let staff = coordinator();
    let season = Season::on_sale(&staff).await;
    let fan = buyer(1);
    let order = buy(&fan, &season.bundle, &json!({"seats": [0]})).await;
    for date in &season.dates {
        cancel(&staff, date).await;
    }
    assert_eq!(read(&staff, &season.bundle).await["state"], "cancelled");
    eventually("all the money back", TIMEOUT, async || {
        let order = fan.get(&format!("/order/{}", id(&order))).await.body;
        (order["state"] == "refunded" && order["refunded"]["amount"] == 10_000).then_some(())
    })
    .await;
}

#[tokio::test]
async fn the_takings_of_a_series_have_its_bundles_on_lines_of_their_own() {
    let staff = coordinator();
    let dates = dates(&staff).await;
    let _ = shop::change(&staff, &dates[1], &json!({"series": "with-a-bundle"})).await.expect(200);
    let season = Season::of(&staff, dates, json!({})).await;
    let other = Season::on_sale(&staff).await;
    for (event, seat) in [(&season.dates[1], 7), (&season.bundle, 0), (&other.bundle, 0)] {
        buy(&buyer(1), event, &json!({"seats": [seat]})).await;
    }

    let report = staff.get(&format!("/event/{}/report", season.bundle)).await.expect(200);
    let month = &text(&report["by_day"][0]["key"])[..7];
    let path = format!("/takings?month={month}&series=with-a-bundle");
    let takings = staff.get(&path).await.expect(200);
    let lines = takings["lines"].as_array().expect("a list").iter();
    let line = |one: &Value| (one["takings"]["net"].as_u64(), one["event"]["is_bundle"] == true);
    let mut lines = Vec::from_iter(lines.map(line));
    lines.sort_unstable();
    assert_eq!(lines, [(Some(4_000), false), (Some(10_000), true)], "{takings}");
}

/// It has its own cluster, because a debt is a problem of the whole cluster.
#[tokio::test]
#[ignore = "campaign"]
async fn a_cancelled_date_repeats_the_refunds_of_its_subscribers_and_lists_those_that_fail_again() {
    let cluster = Cluster::start(Options { nodes: 1, ..Options::default() }).expect("it starts");
    let staff = cluster.client(1, Role::Coordinator);
    let season = Season::on_sale(&staff).await;
    let mut orders = Vec::new();
    for (seat, method) in [(0, "pm_test_refund_fails"), (1, "pm_test_refund_fails_later")] {
        let fan = cluster.client(1, Role::Customer);
        let held = shop::hold(&fan, &season.bundle, &[seat]).await.expect(201);
        let path = format!("/event/{}/hold/{}", season.bundle, id(&held));
        let order = shop::pay_with(&fan, &path, method).await.expect(200);
        shop::await_capture(&staff, &order).await;
        orders.push(order["id"].clone());
    }
    let date = format!("/event/{}", season.dates[1]);
    let await_debts = async |debtors: &[Value]| {
        eventually("the date's debts", TIMEOUT, async || {
            let shares = staff.get(&format!("{date}/shares?consistency=linearizable")).await.body;
            let refunds = &shares["bundles"][0]["refunds"];
            (refunds["pending"] == 0 && each(&refunds["debts"], "order") == json!(debtors))
                .then_some(())
        })
        .await;
    };
    cancel(&staff, &season.dates[1]).await;
    await_debts(&orders).await;

    let _ = staff.post(&format!("{date}/refund/repeat"), &json!({})).await.expect(200);
    reaches(&staff, &orders[0], "/refunds/1/state", "failed").await;
    reaches(&staff, &orders[1], "/refunds/1/state", "done").await;
    await_debts(&orders[..1]).await;
}
