//! The tickets of a bundle's dates: in accounts, on paper, in the lists of staff, and at the gates.

use std::collections::BTreeSet;

use boxoffice_ledger::command::Role;
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::http::{Client, Reply, TIMEOUT, new_key};
use boxoffice_tests::people::{self, PASSWORD};
use boxoffice_tests::shop::{self, CARD_THAT_PAYS, eventually, id};
use serde_json::{Value, json};

use super::{SEATS, Season, date, reason, text};
use crate::payments::order_search::search;
use crate::payments::questions::{csv, hold};
use crate::shared::{buyer, cluster, coordinator};
use crate::tickets::scan::{SOON, at_second};

const DAY_S: i64 = 86_400;

/// Dates on consecutive days. The first starts in `first_s` seconds.
async fn days(staff: &Client, count: i64, first_s: i64, mut more: Value) -> Vec<String> {
    let venue = shop::build_venue(staff, SEATS).await;
    let mut dates = Vec::new();
    for day in 0..count {
        more["starts_at"] = at_second(first_s + day * DAY_S).into();
        dates.push(date(staff, &venue, more.clone()).await);
    }
    dates
}

/// The tickets that the counter prints for an order.
async fn print(staff: &Client, order: &Value) -> Vec<Value> {
    let path = format!("/order/{}/print", id(order));
    eventually("all dates to issue their tickets", TIMEOUT, async || {
        staff.post(&path, &json!({})).await.body["data"].as_array().cloned()
    })
    .await
}

fn events_of(tickets: &[Value]) -> Vec<&str> {
    tickets.iter().map(|ticket| text(&ticket["event"])).collect()
}

async fn pdf_pages(buyer: &Client, order: &Value) -> usize {
    let pdf = buyer.get(&format!("/order/{}/tickets.pdf", id(order))).await;
    assert_eq!(pdf.header("content-type"), Some("application/pdf"), "{}", pdf.text);
    pdf.text.matches("/MediaBox").count()
}

async fn erase(person: &Client) -> Reply {
    let request = person.request("DELETE", "/user").json(&json!({"password": PASSWORD}));
    person.send(request).await.expect("a response")
}

#[tokio::test]
async fn a_buyer_has_one_order_and_gives_one_date_to_a_friend() {
    let staff = coordinator();
    let generous = json!({"refunds": {"who": "buyer"}, "exchange": {}});
    let season = Season::of(&staff, days(&staff, 3, DAY_S, generous).await, json!({})).await;
    let (ada, _) = people::confirmed(cluster(), &cluster().anonymous_client(1), "ada").await;
    let (bob, to) = people::confirmed(cluster(), &cluster().anonymous_client(2), "bob").await;
    let order = shop::buy(&ada, &season.bundle, 0).await;
    let tickets = season.tickets(&ada).await;
    let mut bundle = json!({"event": season.bundle, "name": "The Season", "order": order["id"]});
    bundle["group"] = text(&tickets[0]["bundle"]["group"]).into();
    bundle["has_questions"] = false.into();
    assert!(tickets.iter().all(|one| one["bundle"] == bundle && one["code"].is_string()));

    let path = format!("/user/ticket/{}", text(&order["tickets"][0]));
    let own = ada.get(&path).await.expect(200);
    assert!(own["is_bundle"] == true && own["code"].is_null(), "{own}");
    for ending in ["svg", "pdf", "pkpass"] {
        assert_eq!(reason(ada.get(&format!("{path}.{ending}")).await), "bundle_ticket");
    }
    for (ticket, is_transferable) in [(&own, false), (&tickets[1], true)] {
        let path = format!("/order/{}/options?tickets={}", text(&ticket["order"]), id(ticket));
        let options = ada.get(&path).await.expect(200);
        let allowed = ["transferable", "exchangeable", "seats_changeable"].map(|key| &options[key]);
        assert_eq!(allowed, [is_transferable, false, false], "{options}");
        assert!(options["refund"].is_null(), "{options}");
    }

    let given = id(&tickets[1]);
    let offer = ada.post(&format!("/user/ticket/{given}/transfer"), &json!({"to": to})).await;
    assert!(offer.status < 300, "{}", offer.text);
    let taken = bob.post(&format!("/user/transfer/{given}/accept"), &json!({})).await.expect(200);
    assert_eq!(ada.get(&format!("/user/ticket/{given}")).await.expect(200)["bundle"], bundle);
    bundle.as_object_mut().expect("an object").remove("order");
    assert_eq!([&taken["bundle"], &shop::tickets(&bob).await.0[0]["bundle"]], [&bundle; 2]);
    let of_date = format!("/order/{}", text(&taken["order"]));
    assert_eq!(ada.get(&of_date).await.expect(200)["bundle"]["order"], order["id"]);
    for path in [of_date, format!("/order/{}/tickets.pdf", id(&order))] {
        let _ = bob.get(&path).await.expect(404);
    }
    assert_eq!(pdf_pages(&ada, &order).await, 2);

    let export = ada.get("/user/export").await.expect(200);
    let listed = ada.get("/user/order").await.expect(200);
    let lists = [&listed["data"], &export["orders"], &export["tickets"]];
    assert_eq!(lists.map(|list| list.as_array().map_or(0, Vec::len)), [1, 1, 4]);
    let email = ada.get("/user").await.expect(200)["email"].take();
    let found = search(&coordinator(), email.as_str().expect("an address")).await;
    assert_eq!(found, [id(&listed["data"][0])]);
}

#[tokio::test]
async fn the_counter_prints_all_dates_and_each_gate_admits_its_own() {
    let staff = coordinator();
    let dates = days(&staff, 3, SOON, json!({"series": "bundle-gates"})).await;
    let Season { dates, bundle, .. } = Season::of(&staff, dates, json!({})).await;
    let held = hold(&staff, &bundle, json!({"seats": [0, 1], "in_person": true})).await;
    let sold = staff.post(&format!("{held}/pay"), &json!({"in_person": "cash"})).await.expect(200);
    let paper = print(&staff, &sold).await;
    assert_eq!(events_of(&paper), [0, 0, 1, 1, 2, 2].map(|day| dates[day].as_str()));

    let link = staff.post("/series/bundle-gates/gate/North/token", &json!({})).await.expect(201);
    let phone = staff.with_token(text(&link["token"]));
    let scan = async |ticket: &Value| {
        let body = json!({"code": ticket["code"], "gate": "North", "nonce": new_key()});
        phone.post("/scan", &body).await
    };
    assert_eq!(reason(scan(&paper[4]).await), "wrong_event");
    assert_eq!(scan(&paper[0]).await.expect(200)["entries"], 1);
    let list = phone.get(&format!("/event/{}/gate/ticket", dates[0])).await.expect(200);
    assert_eq!(list["data"][1]["receipt"], sold["receipt"]);

    let gates = format!("/event/{bundle}/gate");
    let own = json!({"event": bundle, "ticket": sold["tickets"][0], "gate": "N", "nonce": "n"});
    assert_eq!(reason(staff.get(&gates).await), "bundle_ticket");
    assert_eq!(reason(staff.post(&gates, &json!({"name": "North"})).await), "bundle_ticket");
    assert_eq!(reason(staff.post("/scan", &own).await), "bundle_ticket");

    let _ = staff.post(&format!("/event/{}/cancel", dates[1]), &json!({})).await.expect(200);
    let second = json!({"tickets": [sold["tickets"][1]], "reason": "Moved away."});
    let _ = staff.post(&format!("/order/{}/refund", id(&sold)), &second).await.expect(201);
    let left = Vec::from_iter(print(&staff, &sold).await.iter().map(id));
    assert_eq!(left, [id(&paper[0]), id(&paper[4])]);
    eventually("the void code in the data for offline scans", TIMEOUT, async || {
        let offline = phone.get(&format!("/event/{}/gate", dates[0])).await;
        offline.text.contains(&id(&paper[1])).then_some(())
    })
    .await;
}

#[tokio::test]
async fn answers_for_the_bundle_reach_every_date() {
    let staff = coordinator();
    let meal = json!({"label": "Meal", "kind": "text", "per": "ticket", "required": true});
    let dates = days(&staff, 2, DAY_S, json!({"questions": [meal]})).await;
    let questions =
        json!([{"label": "Name", "kind": "name"}, {"label": "Club", "kind": "text"}, meal]);
    let season = Season::of(&staff, dates, json!({"questions": questions})).await;
    let fan = buyer(1);
    let answers = |name| json!({"order": {"1": "Owls"}, "tickets": [{"0": name, "2": "Fish"}]});
    let held = hold(&fan, &season.bundle, json!({"seats": [0]})).await;
    let _ = fan.put(&format!("{held}/answers"), &answers("Grace")).await.expect(200);
    let order = shop::pay_with(&fan, &held, CARD_THAT_PAYS).await.expect(200);
    let tickets = season.tickets(&fan).await;
    assert!(tickets.iter().all(|ticket| ticket["name"] == "Grace"), "{tickets:?}");

    let of_date = format!("/order/{}/answers", text(&tickets[0]["order"]));
    assert_eq!(reason(fan.put(&of_date, &answers("Eve")).await), "from_bundle");
    let path = format!("/order/{}/answers", id(&order));
    let _ = fan.put(&path, &answers("Emmy")).await.expect(200);
    assert_eq!(print(&staff, &order).await[1]["name"], "Emmy");
    let last = &season.dates[1];
    for query in ["emmy", text(&order["id"]), text(&order["receipt"])] {
        let found = staff.get(&format!("/event/{last}/order?q={query}")).await.expect(200);
        assert_eq!(found["data"][0]["id"], tickets[1]["order"], "{query}");
    }
    let door = staff.get(&format!("/event/{last}/gate/ticket")).await.expect(200);
    assert_eq!(door["data"][0]["name"], "Emmy");
    let rows = csv(&staff, last, "ticket").await;
    assert!(rows.contains(",bundle,Meal,Name\r\n"), "{rows}");
    assert!(rows.ends_with(",The Season,Fish,Emmy\r\n"), "{rows}");
    assert!(csv(&staff, last, "order").await.ends_with(",Owls\r\n"));

    // A new name would get around the ban on transfers of this date.
    let _ = shop::change(&staff, last, &json!({"entry": {"transfer": false}})).await.expect(200);
    let _ = fan.get(&format!("/event/{last}?consistency=linearizable")).await.expect(200);
    let _ = fan.put(&path, &answers("Eve")).await.expect(422);
}

#[tokio::test]
async fn a_friend_answers_once_for_all_dates_within_the_deadlines_of_each() {
    let staff = coordinator();
    let dates = days(&staff, 4, DAY_S, json!({})).await;
    let meal = json!({"label": "Meal", "kind": "text", "per": "ticket", "required": true});
    let questions = json!({"questions": [{"label": "Name", "kind": "name"}, meal]});
    let season = Season::of(&staff, dates, questions).await;
    let (ada, _) = people::confirmed(cluster(), &cluster().anonymous_client(1), "ada").await;
    let (bob, to) = people::confirmed(cluster(), &cluster().anonymous_client(2), "bob").await;
    let answers = |name, meal| json!({"tickets": [{"0": name, "1": meal}]});
    let held = hold(&ada, &season.bundle, json!({"seats": [0]})).await;
    let _ = ada.put(&format!("{held}/answers"), &answers("Grace", "Fish")).await.expect(200);
    let _ = shop::pay_with(&ada, &held, CARD_THAT_PAYS).await.expect(200);
    let tickets = season.tickets(&ada).await;
    for ticket in &tickets[1..] {
        let offer = format!("/user/ticket/{}/transfer", id(ticket));
        let _ = ada.post(&offer, &json!({"to": to})).await.expect(201);
    }
    let accept = format!("/user/transfer/{}/accept?all_dates=true", id(&tickets[1]));
    let _ = bob.post(&accept, &json!({})).await.expect(200);

    let no_transfers = json!({"entry": {"transfer": false}});
    let _ = shop::change(&staff, &season.dates[3], &no_transfers).await.expect(200);
    for node in 1..=3 {
        let path = format!("/event/{}?consistency=linearizable", season.dates[3]);
        let _ = cluster().anonymous_client(node).get(&path).await.expect(200);
    }
    let path = format!("/order/{}/answers", text(&tickets[1]["order"]));
    let all = format!("{path}?all_dates=true");
    let _ = bob.put(&all, &answers("Emmy", "Vegan")).await.expect(200);
    let _ = bob.put(&path, &answers("Mary", "Eel")).await.expect(200);
    for (date, end) in
        season.dates.iter().zip(["Grace,Fish", "Mary,Eel", "Emmy,Vegan", "bob,Vegan"])
    {
        let rows = csv(&staff, date, "ticket").await;
        assert!(rows.ends_with(&format!(",{end}\r\n")), "{rows}");
    }
}

#[tokio::test]
#[ignore = "long campaign"]
async fn a_guest_and_their_answers_outlast_the_first_date_and_go_after_a_refund() {
    let mut options = Options { nodes: 1, ..Options::default() };
    options.accounts.erase_guests_after_days = Some(0);
    let cluster = Cluster::start(options).expect("the node starts");
    let staff = cluster.client(1, Role::Coordinator);
    let visitor = cluster.anonymous_client(1);
    let dates = days(&staff, 2, DAY_S, json!({"entry": {"doors_after_s": 0}})).await;
    let questions = json!({"questions": [{"label": "Name", "kind": "name"}]});
    let season = Season::of(&staff, dates, questions).await;
    let email = people::new_email("gus");
    let gus = people::guest(&visitor, &email).await;
    let held = hold(&gus, &season.bundle, json!({"seats": [0]})).await;
    let named = json!({"tickets": [{"0": "Grace"}]});
    let _ = gus.put(&format!("{held}/answers"), &named).await.expect(200);
    let order = shop::pay_with(&gus, &held, CARD_THAT_PAYS).await.expect(200);
    let link = people::link(&cluster, &email, "guest").await;

    let single = people::guest(&visitor, &people::new_email("sid")).await;
    shop::buy(&single, &season.dates[0], 7).await;
    shop::start_soon(&staff, &season.dates[0]).await;
    eventually("the erasure of the first date's guest", TIMEOUT, async || {
        (single.get("/user/ticket").await.status == 401).then_some(())
    })
    .await;
    let claim = json!({"token": link, "password": PASSWORD});
    let _ = visitor.post("/user/guest/claim", &claim).await.expect(204);
    let session = people::log_in(&visitor, &email, PASSWORD).await.expect(201);
    let gus = people::as_person(&visitor, &session);
    assert_eq!(season.tickets(&gus).await[1]["name"], "Grace");
    assert_eq!(pdf_pages(&gus, &order).await, 1, "the first date is over");
    assert!(erase(&gus).await.expect(409).to_string().contains("tickets"));

    let refund = format!("/order/{}/refund", id(&order));
    let all = json!({"dates": season.dates, "reason": "Moved away."});
    let _ = staff.post(&refund, &all).await.expect(201);
    eventually("the erasure", TIMEOUT, async || (erase(&gus).await.status == 204).then_some(()))
        .await;
    let rows = csv(&staff, &season.dates[1], "ticket").await;
    assert!(rows.ends_with(",The Season,\r\n") && !rows.contains(&email), "{rows}");
}

#[tokio::test]
#[ignore = "long campaign"]
async fn forty_dates_on_two_shards_are_listed_and_printed_whole_or_not_at_all() {
    let cluster = Cluster::start(Options { nodes: 2, shards: 2, ..Options::default() })
        .expect("the cluster starts");
    let staff = cluster.client(1, Role::Coordinator);
    let dates = days(&staff, 40, DAY_S, json!({})).await;
    let seats = Vec::from_iter(0..SEATS);
    let more = json!({"bundle": {"dates": dates, "seats": seats}});
    let season = Season::of(&staff, dates, more).await;
    let (near, far) = if cluster.group_of_event(&season.bundle) == 1 { (1, 2) } else { (2, 1) };
    let (ada, _) = people::confirmed(&cluster, &cluster.anonymous_client(near), "ada").await;
    let held = hold(&ada, &season.bundle, json!({"seats": seats})).await;
    let order = shop::pay_with(&ada, &held, CARD_THAT_PAYS).await.expect(200);
    let _ = erase(&ada).await.expect(409);

    let codes = |tickets: &[Value]| -> BTreeSet<String> {
        tickets.iter().filter_map(|ticket| ticket["code"].as_str().map(String::from)).collect()
    };
    let printed = codes(&print(&staff.moved_to(&cluster.url(far)), &order).await);
    assert_eq!(printed.len(), 320);
    assert_eq!(codes(&shop::tickets(&ada).await.0), printed);
    assert_eq!(pdf_pages(&ada, &order).await, 320);

    cluster.kill(far);
    let request = ada.request("GET", &format!("/order/{}/tickets.pdf", id(&order)));
    assert_eq!(ada.send_once(request).await.expect("a response").status, 503);
}
