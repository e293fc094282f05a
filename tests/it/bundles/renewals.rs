//! Renewals: last season's seats are reserved for their buyers, who pay online or at the counter.

use boxoffice_bench::seating_plan;
use boxoffice_cluster_config::groups::GroupCounts;
use boxoffice_ledger::command::Role;
use boxoffice_ledger::limits::RENEWALS_MAX;
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::http::{Client, Reply, TIMEOUT, new_key};
use boxoffice_tests::people::{self, PASSWORD};
use boxoffice_tests::shop::{self, eventually, id};
use serde_json::{Value, json};

use super::{SEATS, Season, cancel, count_emails, dates, each, email, read, short_date, text};
use crate::archive::{archive, move_start};
use crate::booking::reservation_links::{hold, look_up};
use crate::mail::says;
use crate::payments::exchange::buy;
use crate::shared::{cluster, coordinator};
use crate::tickets::scan::at_second;

impl Season {
    /// The subscribers get half an hour.
    async fn renew(&self, from: &str) -> Reply {
        self.renew_with(&json!({"from": from, "expires_at": at_second(1_800)})).await
    }

    async fn renew_with(&self, body: &Value) -> Reply {
        self.staff.post(&format!("/event/{}/renewals", self.bundle), body).await
    }

    async fn preview(&self, from: &str) -> Reply {
        self.staff.get(&format!("/event/{}/renewals?from={from}", self.bundle)).await
    }

    async fn reservations(&self, query: &str) -> Value {
        self.staff.get(&format!("/event/{}/reservation?{query}", self.bundle)).await.expect(200)
    }

    /// Sells at the counter, for cash. Returns the order.
    pub(super) async fn sell_for_cash(&self, mut choice: Value, mut buyer: Value) -> Value {
        choice["in_person"] = true.into();
        buyer["in_person"] = "cash".into();
        let path = format!("/event/{}/hold", self.bundle);
        let hold = shop::post_until_done(&self.staff, &path, &new_key(), &choice).await.expect(201);
        let path = format!("{path}/{}/pay", id(&hold));
        shop::post_until_done(&self.staff, &path, &new_key(), &buyer).await.expect(200)
    }
}

fn token_in(message: &str) -> &str {
    let (_, rest) = message.split_once("#reservation=").expect("a link");
    rest.split_whitespace().next().expect("a token")
}

fn names(list: &Value) -> Vec<&Value> {
    list["data"].as_array().expect("a list").iter().map(|one| &one["name"]).collect()
}

#[tokio::test]
async fn a_subscriber_is_found_by_name_and_gets_the_new_season_in_their_account() {
    let staff = coordinator();
    let visitor = cluster().anonymous_client(1);
    let email = people::register(&visitor, "lovelace").await.email;
    let session = people::log_in(&visitor, &email, PASSWORD).await.expect(201);
    let subscriber = people::as_person(&visitor, &session);
    let old = Season::on_sale(&staff).await;
    shop::buy(&subscriber, &old.bundle, 0).await;
    let hopper = old.sell_for_cash(json!({"seats": [1, 2, 3]}), json!({"name": "Hopper"})).await;

    let next_dates = dates(&staff).await;
    shop::buy(&crate::shared::buyer(1), &next_dates[1], 3).await;
    let new = Season::of(&staff, next_dates, json!({"open_sale": false})).await;
    for wrong in [&new.bundle, &old.dates[0]] {
        assert_eq!(new.renew(wrong).await.expect(422)["errors"][0]["pointer"], "/from");
    }
    let report = new.renew(&old.bundle).await.expect(200);
    assert_eq!(report["reserved"], 3);
    let skipped = &report["skipped"][0];
    assert_eq!([&skipped["buyer"]["name"], &skipped["reason"]], ["Hopper", "not_in_bundle"]);

    let first = new.reservations("limit=1").await;
    let cursor = format!("cursor={}", first["next_cursor"].as_str().expect("a second page"));
    let second = new.reservations(&cursor).await;
    assert_eq!([names(&first), names(&second)], [["lovelace"], ["Hopper"]]);
    let [own, other] = [&first, &second].map(|list| id(&list["data"][0]));
    for query in ["q=hopp", "seats=2,7", &format!("hold={other}")] {
        assert_eq!(names(&new.reservations(query).await), ["Hopper"], "{query}");
    }

    new.sell_for_cash(json!({"seats": [0], "reservation": own}), json!({"email": email})).await;
    new.tickets(&subscriber).await;
    let choice = json!({"seats": [1], "reservation": other});
    let handed_on = new.sell_for_cash(choice, json!({"name": "Noether"})).await;
    assert_ne!(id(&handed_on["buyer"]), id(&hopper["buyer"]));
    let release = format!("/event/{}/reservation/{other}/release", new.bundle);
    let _ = staff.post(&release, &json!({"seats": [2]})).await.expect(204);

    let repeat = new.renew(&old.bundle).await.expect(200);
    assert_eq!([&repeat["reserved"], &repeat["skipped"]], [&json!(0), &report["skipped"]]);
    assert_eq!(new.reservations("").await["data"], json!([]));
}

#[tokio::test]
#[ignore = "campaign"]
async fn a_guest_who_has_joined_an_account_renews_as_that_account() {
    let staff = coordinator();
    let (ada, email) = people::confirmed(cluster(), &cluster().anonymous_client(1), "ada").await;
    let old = Season::on_sale(&staff).await;
    let order = old.sell_for_cash(json!({"seats": [0]}), json!({"email": email})).await;
    let ticket = old.tickets(&ada).await.remove(1);
    assert_eq!(ticket["bundle"]["order"], order["id"]);
    let reissue = format!("/user/ticket/{}/reissue?all_dates=true", id(&ticket));
    let _ = ada.post(&reissue, &json!({})).await.expect(200);

    let new = Season::of(&staff, dates(&staff).await, json!({"open_sale": false})).await;
    let _ = new.renew(&old.bundle).await.expect(200);
    let choice = json!({"seats": [0], "reservation": new.reservations("").await["data"][0]["id"]});
    let renewed = new.sell_for_cash(choice, json!({"email": email})).await;
    assert_eq!(renewed["buyer"]["id"], ada.get("/user").await.expect(200)["id"]);
}

#[tokio::test]
async fn subscribers_get_one_link_each_and_renew_online_before_the_opening() {
    let staff = coordinator();
    let old = Season::on_sale(&staff).await;
    let (ada, address) = people::confirmed(cluster(), &cluster().anonymous_client(2), "ada").await;
    buy(&ada, &old.bundle, &json!({"seats": [0, 1]})).await;
    let hopper = old.sell_for_cash(json!({"seats": [2]}), json!({"name": "Hopper"})).await;
    let left = old.sell_for_cash(json!({"seats": [3]}), json!({"name": "Leaver"})).await;
    let _ = staff.post(&format!("/order/{}/refund", id(&left)), &json!({})).await.expect(201);
    let last = json!({"dates": [old.dates[2]]});
    let _ = staff.post(&format!("/order/{}/refund", id(&hopper)), &last).await.expect(201);

    let more = json!({"name": "Next Season", "prices": [12_000], "open_sale": false});
    let new = Season::of(&staff, dates(&staff).await, more).await;
    let preview = new.preview(&old.bundle).await.expect(200);
    let figures =
        [&preview["reserved"], &preview["recipients"], &preview["lowest_price"]["amount"]];
    assert_eq!(figures, [3, 1, 12_000]);
    assert_eq!(preview["skipped"], json!([]));
    assert_eq!(each(&preview["without_address"], "receipt"), json!([hopper["receipt"]]));
    assert_eq!(new.reservations("").await["data"], json!([]));

    let until = |seconds| json!({"from": old.bundle, "expires_at": at_second(seconds)});
    for wrong in [json!({"from": old.bundle}), until(-60), until(7_200)] {
        assert_eq!(new.renew_with(&wrong).await.expect(422)["errors"][0]["pointer"], "/expires_at");
    }
    assert_eq!(new.renew_with(&until(600)).await.expect(200), preview);
    let expiries = async || each(&new.reservations("").await["data"], "expires_at");
    let first = expiries().await;
    let message = email(&address, "#reservation=").await;
    says(&message, &["Next Season", &format!("/e/{}#reservation=", new.bundle)]);

    assert_eq!(new.renew_with(&until(1_200)).await.expect(200)["recipients"], 0);
    let later = expiries().await;
    assert!(text(&later[0]) > text(&first[0]) && later[1] == first[1], "{first} {later}");
    let scarcity = json!({"type": "scarcity", "ceiling": 20_000});
    let change = json!({"level": 0, "policy": scarcity, "reason": "It sells well."});
    let changed = staff.patch(&format!("/event/{}/price", new.bundle), &change).await.expect(200);
    assert_eq!(each(&changed["warnings"], "code"), json!(["renewals_open"]));
    for refused in [new.preview(&old.bundle).await, new.renew(&old.bundle).await] {
        assert_eq!(refused.expect(422)["errors"][0]["pointer"], "/pricing");
    }

    let token = token_in(&message);
    let sooner = json!({"bundle": {"until": at_second(900)}});
    let moved = shop::change(&staff, &new.bundle, &sooner).await.expect(200);
    assert!(each(&moved["warnings"], "code").to_string().contains("renewals_cut_short"));
    says(&email(&address, "sooner than we told you").await, &[token]);
    let shown = look_up(&ada, &new.bundle, token).await.expect(200);
    assert_eq!(
        [&shown["is_renewal"], &shown["expires_at"]],
        [&json!(true), &moved["bundle"]["until"]]
    );
    let held = hold(&ada, &new.bundle, token, &[0, 1]).await.expect(201);
    let _ = shop::pay(&ada, &new.bundle, &id(&held)).await.expect(200);
    new.tickets(&ada).await;
    email(&address, "Your tickets for Next Season").await;
    assert_eq!(count_emails(&address, "We are keeping your places"), 1);
}

#[tokio::test]
async fn a_link_outlasts_the_online_sale_and_its_subscriber_hears_of_a_cancellation() {
    let staff = coordinator();
    let old = Season::on_sale(&staff).await;
    let (ada, address) = people::confirmed(cluster(), &cluster().anonymous_client(2), "ada").await;
    buy(&ada, &old.bundle, &json!({"seats": [0, 1]})).await;
    let new = Season::of(&staff, dates(&staff).await, json!({})).await;
    let tiers = json!([{"price": 7_000, "until": at_second(1_200)}, {"price": 12_000}]);
    let policy = json!({"type": "tiers", "tiers": tiers});
    let change = json!({"level": 0, "policy": policy, "reason": "For subscribers."});
    let _ = staff.patch(&format!("/event/{}/price", new.bundle), &change).await.expect(200);
    let _ = new.renew(&old.bundle).await.expect(200);
    let message = email(&address, "#reservation=").await;
    says(&message, &["70.00 EUR until", "120.00 EUR until"]);

    eventually("the end of the online sale", TIMEOUT, async || {
        // On a slow machine, a near time may have passed when the request arrives.
        let ends = json!({"sales_end_at": at_second(2)});
        (shop::change(&staff, &new.bundle, &ends).await.status == 200).then_some(())
    })
    .await;
    eventually("a closed sale", TIMEOUT, async || {
        (read(&ada, &new.bundle).await["sale"]["state"] == "closed").then_some(())
    })
    .await;
    let token = token_in(&message);
    let shown = look_up(&ada, &new.bundle, token).await.expect(200);
    assert!(text(&shown["prices_until"]) < text(&shown["expires_at"]), "{shown}");
    let held = id(&hold(&ada, &new.bundle, token, &[0]).await.expect(201));
    let extend = format!("/event/{}/hold/{held}/extend", new.bundle);
    let _ = ada.post(&extend, &json!({})).await.expect(200);
    let _ = shop::pay(&ada, &new.bundle, &held).await.expect(200);

    cancel(&staff, &new.bundle).await;
    says(&email(&address, "nothing to renew").await, &["The pitch is flooded."]);
    assert_eq!(look_up(&ada, &new.bundle, token).await.expect(409)["state"], "cancelled");
}

#[tokio::test]
async fn a_moved_subscriber_is_offered_her_present_seat_or_else_the_one_she_bought() {
    let staff = coordinator();
    let old = Season::on_sale(&staff).await;
    for (bought, present) in [(0, 4), (1, 7)] {
        let (fan, _) = people::confirmed(cluster(), &cluster().anonymous_client(2), "ada").await;
        shop::buy(&fan, &old.bundle, bought).await;
        for ticket in old.tickets(&fan).await {
            let path = format!("/order/{}/seats", text(&ticket["order"]));
            let change = json!({"tickets": [ticket["id"]], "seats": [present]});
            let _ = staff.post(&path, &change).await.expect(200);
        }
    }

    let next = dates(&staff).await;
    let more = json!({"bundle": {"dates": next, "seats": [0, 1, 4]}});
    let new = Season::of(&staff, next, more).await;
    let report = new.renew(&old.bundle).await.expect(200);
    assert_eq!(each(&report["skipped"], "reason"), json!(["not_in_bundle"]));
    assert!(report["skipped"][0]["instead"].is_string(), "{report}");
    assert_eq!(shop::seat_states(&staff, &new.bundle, SEATS).await[..5], [0, 3, 3, 3, 3]);
}

#[tokio::test]
#[ignore = "campaign"]
async fn an_open_renewal_delays_the_erasure_of_its_guest() {
    let mut options = Options { nodes: 1, ..Options::default() };
    options.accounts.erase_guests_after_days = Some(0);
    let cluster = Cluster::start(options).expect("the node starts");
    let staff = cluster.client(1, Role::Coordinator);
    let venue = shop::build_venue(&staff, SEATS).await;
    let days = vec![short_date(&staff, &venue).await, short_date(&staff, &venue).await];
    let old = Season::of(&staff, days, json!({})).await;
    let mut guests = Vec::new();
    for seat in [0, 1] {
        let guest = people::guest(&cluster.anonymous_client(1), &people::new_email("gus")).await;
        shop::buy(&guest, &old.bundle, seat).await;
        old.tickets(&guest).await;
        guests.push(guest);
    }
    let next = dates(&staff).await;
    let more = json!({"bundle": {"dates": next, "seats": [0]}});
    let new = Season::of(&staff, next, more).await;
    assert_eq!(new.renew(&old.bundle).await.expect(200)["reserved"], 1);

    for date in &old.dates {
        move_start(&staff, date, 3).await;
    }
    let erasure = async |guest: &Client| {
        eventually("the erasure", TIMEOUT, async || {
            (guest.get("/user/ticket").await.status == 401).then_some(())
        })
        .await;
    };
    erasure(&guests[1]).await;
    let renewal = new.reservations("").await["data"][0].take();
    assert!(renewal["email"].is_string(), "{renewal}");
    let release = format!("/event/{}/reservation/{}/release", new.bundle, id(&renewal));
    let _ = staff.post(&release, &json!({"seats": [0]})).await.expect(204);
    erasure(&guests[0]).await;
}

/// A bundle in this group, with the first seats of two new dates.
async fn in_group(
    cluster: &Cluster,
    staff: &Client,
    venue: &str,
    seats: u32,
    group: u32,
) -> Season {
    loop {
        let short = async || short_date(staff, venue).await;
        let dates = vec![short().await, short().await];
        let more = json!({"bundle": {"dates": dates, "seats": Vec::from_iter(0..seats)}});
        let season = Season::of(staff, dates, more).await;
        if cluster.group_of_event(&season.bundle) == group {
            return season;
        }
    }
}

#[tokio::test]
#[ignore = "long campaign"]
async fn an_archived_season_of_another_shard_is_renewed_on_an_edited_plan() {
    let groups = GroupCounts { events: 2, users: 1 };
    let cluster = Cluster::start(Options { groups, shards: 3, ..Options::default() });
    let cluster = cluster.expect("the cluster starts");
    let admin = cluster.client(3, Role::Admin);
    let seats = RENEWALS_MAX as u32 + 100;
    let venue = shop::build_venue(&admin, seats).await;
    let old = in_group(&cluster, &admin, &venue, seats, 1).await;
    let mut orders = Vec::new();
    for block in Vec::from_iter(0..seats).chunks(50) {
        orders.push(old.sell_for_cash(json!({"seats": block}), json!({"name": "Club"})).await);
    }
    for date in &old.dates {
        move_start(&admin, date, 3).await;
    }
    archive(&cluster, &old.bundle).await;
    let erased = admin.post(&format!("/user/{}/erase", id(&orders[2]["buyer"])), &json!({})).await;
    assert!(erased.status < 300, "{}", erased.text);

    // Without the first seat, every other one has a lower index.
    let mut plan = seating_plan::plan(seats);
    plan["zones"][0]["rows"][0]["seats"].as_array_mut().expect("seats").remove(0);
    let _ = admin.post(&format!("/venue/{venue}/plan"), &plan).await.expect(201);
    let new = in_group(&cluster, &admin, &venue, seats - 1, 2).await;
    let report = new.renew(&old.bundle).await.expect(200);
    assert_eq!(report["reserved"], seats - 51);
    assert_eq!([0, 50].map(|at| &report["skipped"][at]["reason"]), ["not_in_plan", "buyer_erased"]);

    let second = new.reservations("seats=49").await["data"][0].take();
    assert_eq!(second["note"], orders[1]["receipt"]);
    let sold =
        new.sell_for_cash(json!({"seats": [49], "reservation": id(&second)}), json!({})).await;
    assert_eq!(id(&sold["buyer"]), id(&orders[1]["buyer"]));
    let _ = admin.get(&format!("/event/{}/seat", old.bundle)).await.problem(410, "event_archived");
}
