//! Dynamic prices: scarcity and tiers. Every client sees price changes, and a hold keeps its price.

use std::process::Command;

use boxoffice_ledger::command::Role;
use boxoffice_tests::cluster::Cluster;
use boxoffice_tests::dates::dated;
use boxoffice_tests::http::{Client, Reply, TIMEOUT, new_key};
use boxoffice_tests::shop::{self, Terms};
use boxoffice_tests::{binary, check};
use serde_json::{Value, json};

use crate::shared::{buyer, cluster, coordinator, own_cluster};

async fn hold_for(buyer: &Client, event: &str, seats: &[u32], expect: u64) -> Reply {
    buyer
        .post(&format!("/event/{event}/hold"), &json!({"seats": seats, "expect_total": expect}))
        .await
}

pub async fn price(client: &Client, event: &str) -> Value {
    let prices = client.get(&format!("/event/{event}/price?consistency=linearizable")).await;
    prices.expect(200)["levels"][0].clone()
}

pub async fn change(staff: &Client, event: &str, policy: Value) -> Reply {
    let body = json!({"level": 0, "policy": policy, "reason": "a test"});
    staff
        .send(staff.request("PATCH", &format!("/event/{event}/price")).json(&body))
        .await
        .expect("a response")
}

/// Runs a command. Returns its stdout, and whether it succeeded.
fn run(args: &[&str]) -> (String, bool) {
    let output = Command::new(binary::boxoffice()).args(args).output().expect("the command runs");
    let text = String::from_utf8_lossy(&output.stdout).into_owned();
    eprintln!("{}", String::from_utf8_lossy(&output.stderr));
    (text, output.status.success())
}

/// Waits until `price verify` at this node has recomputed this many changes. Its reads may be
/// stale, but it must never find a violation.
pub async fn assert_verified(url: &str, event: &str, changes: u64) {
    shop::eventually("all changes to be verified", TIMEOUT, async || {
        let (text, is_right) = run(&["price", "verify", "--endpoint", url, "-o", "json", event]);
        assert!(is_right, "{text}");
        let verified: Value = serde_json::from_str(&text).expect("JSON");
        (verified["changes"].as_u64() >= Some(changes)).then_some(())
    })
    .await;
}

async fn last_change(client: &Client, event: &str) -> Value {
    let path = format!("/event/{event}/price/history?consistency=linearizable");
    let history = client.get(&path).await.expect(200);
    history["data"].as_array().and_then(|changes| changes.last()).cloned().unwrap_or_default()
}

/// Copies an event to 1 November. Returns the copy's price level.
async fn price_of_copy(staff: &Client, event: &str) -> Value {
    let body = json!({"copy_of": event, "starts_at": at("11-01T20:30"), "allow_overlap": true});
    let copy = shop::post_until_done(staff, "/event", &new_key(), &body).await.expect(201);
    price(staff, &shop::id(&copy)).await
}

/// A time in UTC, such as `05-01T19:30`, which is when events start by default.
fn at(minute: &str) -> Value {
    json!(dated(&format!("YYYY-{minute}:00Z")))
}

#[tokio::test]
async fn a_scarce_price_rises_and_its_base_survives_edits_and_copies() {
    let staff = coordinator();
    let scarcity = |ceiling: u64| json!({"type": "scarcity", "ceiling": ceiling});
    let more = json!({"pricing": [scarcity(8000)]});
    let event = shop::put_on_sale(&staff, &Terms { more, ..Terms::free(10).priced(4000) }).await;
    let amounts = |level: Value| {
        ["/price/amount", "/entered_price/amount", "/policy/base"]
            .map(|pointer| level.pointer(pointer).and_then(Value::as_u64).expect(pointer))
    };

    // Without a queue, only the payment counts.
    let ada = buyer(2);
    let held = hold_for(&ada, &event, &[0, 1], 8000).await.expect(201);
    assert_eq!(amounts(price(&staff, &event).await), [4000; 3]);
    let _ = shop::pay(&ada, &event, &shop::id(&held)).await.expect(200);
    assert_eq!(amounts(price(&staff, &event).await), [5000, 4000, 4000]);
    let rise = last_change(&staff, &event).await;
    assert_eq!(rise["cause"], "scarcity");
    assert_eq!(rise["scarcity"]["ends_at"], at("05-01T19:30"));

    let end = at("04-20T10:00");
    let _ = shop::change(&staff, &event, &json!({"sales_end_at": end})).await.expect(200);
    let _ = change(&staff, &event, scarcity(7000)).await.expect(200);
    assert_eq!(last_change(&staff, &event).await["scarcity"]["ends_at"], end);
    assert_eq!(amounts(price(&staff, &event).await), [5000, 4000, 4000]);
    assert_eq!(amounts(price_of_copy(&staff, &event).await), [4000; 3]);
    assert_verified(&cluster().url(1), &event, 2).await;

    // A preview starts from the base too.
    let path = format!("/event/{event}/price/preview");
    for (pace, highest) in [("slow", 4000), ("popular", 7000)] {
        let preview = staff.post(&path, &json!({"level": 0, "pace": pace})).await.expect(200);
        let points = preview["prices"].as_array().expect("a list");
        let prices = points.iter().filter_map(|point| point["price"].as_u64());
        assert_eq!(points[0]["price"], 4000, "{preview}");
        assert_eq!(prices.max(), Some(highest), "{preview}");
        assert_eq!(preview["until"], end);
    }

    let _ = change(&staff, &event, json!({"type": "fixed"})).await.expect(200);
    assert_eq!(price(&staff, &event).await["price"]["amount"], 4000);
}

#[tokio::test]
async fn prices_and_the_live_map_say_how_many_places_a_tier_has_left() {
    let staff = coordinator();
    let event = shop::put_on_sale(&staff, &Terms::free(10).priced(2450)).await;
    let ada = buyer(2);
    let _ = hold_for(&ada, &event, &[0, 1], 4900).await.expect(201);
    let tiers = json!([{"places": 3, "price": 1800}, {"price": 2450}]);
    let _ = change(&staff, &event, json!({"type": "tiers", "tiers": tiers})).await.expect(200);
    assert_eq!(price(&staff, &event).await["remaining_tiers"], tiers);
    let map = ada.get(&format!("/event/{event}/seat?consistency=linearizable")).await.expect(200);
    assert_eq!(map["prices"][0]["remaining_tiers"], tiers);

    let stream = ada.request("GET", &format!("/event/{event}/seat/stream")).timeout(3 * TIMEOUT);
    let mut stream = stream.send().await.expect("a stream");
    let mut text = String::new();
    let mut read_until = async |wanted: &str| {
        while !text.contains(wanted) {
            let chunk = stream.chunk().await.expect("a chunk").expect("an open stream");
            text.push_str(&String::from_utf8_lossy(&chunk));
        }
    };
    read_until(r#""tiers":{"0":{"remaining_tiers":[{"places":3,"#).await;
    let _ = hold_for(&buyer(1), &event, &[2, 3], 3600).await.expect(201);
    read_until(r#""tiers":{"0":{"remaining_tiers":[{"places":1,"#).await;

    let bob = buyer(3);
    let refused = hold_for(&bob, &event, &[4, 5], 3600).await.expect(409);
    assert_eq!(refused["total"]["amount"], 4250);
    let _ = hold_for(&bob, &event, &[4, 5], 4250).await.expect(201);
    read_until(r#""tiers":{}"#).await;
    assert_verified(&cluster().url(1), &event, 2).await;
}

#[tokio::test]
async fn the_public_does_not_see_a_tier_that_ends_at_the_opening() {
    let staff = coordinator();
    let opening = at("04-01T10:00");
    let tiers = json!([{"until": opening, "price": 8000}, {"price": 10_000}]);
    let pricing = json!([{"type": "tiers", "tiers": tiers}]);
    let more = json!({"pricing": pricing, "on_sale_at": at("03-01T10:00")});
    let event = shop::put_on_sale(&staff, &Terms { more, ..Terms::free(4).priced(8000) }).await;
    let changed = shop::change(&staff, &event, &json!({"on_sale_at": opening})).await.expect(200);
    assert_eq!(changed["warnings"], json!([]));

    shop::eventually("the price of the opening", TIMEOUT, async || {
        let page = buyer(1).get(&format!("/event/{event}")).await.expect(200);
        let shown = [&page["prices"][0]["amount"], &page["sale"]["from_price"]["amount"]];
        (shown == [10_000; 2]).then_some(())
    })
    .await;
    let level = price(&staff, &event).await;
    assert_eq!([&level["price"]["amount"], &level["opening_price"]], [8000, 10_000]);
}

#[tokio::test]
async fn the_end_of_a_tier_moves_with_the_event_and_passes_without_a_request() {
    let staff = coordinator();
    let tiers = json!({
        "type": "tiers",
        "tiers": [
            {"name": "Early bird", "until": at("04-30T16:00"), "price": 1000},
            {"name": "Regular", "until": at("05-01T19:30"), "price": 1500},
            {"name": "At the door", "price": 2000},
        ],
    });
    for is_set_later in [false, true] {
        let more = if is_set_later { json!({}) } else { json!({"pricing": [tiers]}) };
        let event = shop::put_on_sale(&staff, &Terms { more, ..Terms::free(4).priced(1000) }).await;
        if is_set_later {
            let _ = change(&staff, &event, tiers.clone()).await.expect(200);
        }

        let postpone = format!("/event/{event}/postpone");
        let _ = staff.post(&postpone, &json!({"starts_at": at("06-01T19:30")})).await.expect(200);

        // In winter, it is still 18:00 in Berlin on the day before.
        let copy = price_of_copy(&staff, &event).await;
        assert_eq!(copy["policy"]["tiers"][0]["name"], "Early bird");
        assert_eq!(copy["policy"]["tiers"][0]["until"], at("10-31T17:00"));

        shop::eventually("the tier's new end", TIMEOUT, async || {
            let level = price(&staff, &event).await;
            (level["policy"]["tiers"][0]["until"] == at("05-31T16:00")).then_some(())
        })
        .await;

        let late = json!({
            "copy_of": event,
            "starts_at": at("06-01T19:30"),
            "on_sale_at": at("06-01T10:00"),
            "allow_overlap": true,
        });
        let late = shop::post_until_done(&staff, "/event", &new_key(), &late).await.expect(201);
        assert_eq!(late["warnings"][0]["code"], "no_time_for_tier");

        // The second tier ends at the start, when the online sale is over too.
        shop::start_soon(&staff, &event).await;
        shop::eventually("the door price", TIMEOUT, async || {
            let last = last_change(&staff, &event).await;
            (last["cause"] == "tier_ended" && last["to"] == 2000).then_some(())
        })
        .await;
        assert_verified(&cluster().url(1), &event, 3 + u64::from(is_set_later)).await;
    }
}

#[tokio::test]
async fn an_exhausted_tier_raises_the_price_for_everybody() {
    let staff = coordinator();
    let tiers =
        json!([{"type": "tiers", "tiers": [{"places": 2, "price": 1000}, {"price": 1500}]}]);
    let event = shop::put_on_sale(
        &staff,
        &Terms { more: json!({"pricing": tiers}), ..Terms::free(6).priced(1000) },
    )
    .await;
    let ada = buyer(2);
    let bob = buyer(3);
    let before = price(&bob, &event).await;
    assert_eq!(
        (&before["price"]["amount"], &before["floor"]["amount"], &before["ceiling"]["amount"]),
        (&json!(1000), &json!(1000), &json!(1500))
    );

    let stream = bob.request("GET", &format!("/event/{event}/seat/stream")).timeout(3 * TIMEOUT);
    let mut stream = stream.send().await.expect("the stream opens");
    let mut heard = String::new();
    let mut hear_until = async |word: &str| {
        while !heard.contains(word) {
            let chunk = tokio::time::timeout(TIMEOUT, stream.chunk())
                .await
                .unwrap_or_else(|_| panic!("no {word} in {heard}"));
            heard.push_str(&String::from_utf8_lossy(
                &chunk.expect("the stream goes on").expect("the stream does not end"),
            ));
        }
    };
    hear_until("\"prices\":{\"0\":1000}").await;
    let held = hold_for(&ada, &event, &[0, 1], 2000).await.expect(201);
    hear_until(concat!(
        r#""prices":[{"level":0,"amount":1500,"from":1000,"#,
        r#""version":1,"cause":"tier_exhausted"}]"#
    ))
    .await;

    // A buyer who expects the old price is refused. One who expects a higher price pays the current
    // one.
    let refused = hold_for(&bob, &event, &[2], 1000).await.problem(409, "price_changed");
    assert_eq!(refused["total"], json!({"amount": 1500, "currency": "EUR", "decimals": 2}));
    let other = hold_for(&bob, &event, &[2], 9999).await.expect(201);
    assert_eq!(other["total"]["amount"], 1500);

    let order = shop::pay(&ada, &event, &shop::id(&held)).await.expect(200);
    assert_eq!(order["total"]["amount"], 2000, "a hold keeps its quote");
    let map = bob.get(&format!("/event/{event}/seat?consistency=linearizable")).await.expect(200);
    assert_eq!(
        (&map["prices"][0]["price"]["amount"], &map["prices"][0]["version"]),
        (&json!(1500), &json!(1))
    );

    let page = bob.get(&format!("/event/{event}?consistency=linearizable")).await.expect(200);
    assert_eq!(
        (
            &page["prices"][0]["amount"],
            &page["dynamic_pricing"],
            &page["sale"]["from_price"]["amount"]
        ),
        (&json!(1500), &json!(true), &json!(1500))
    );

    let history = bob
        .get(&format!("/event/{event}/price/history?consistency=linearizable"))
        .await
        .expect(200);
    let first = &history["data"][0];
    assert_eq!(
        (&first["cause"], &first["tier"], &first["taken"], &first["to"]),
        (&json!("tier_exhausted"), &json!(1), &json!(2), &json!(1500))
    );

    // The change feed has the price change, too.
    let received = shop::eventually("the change in the feed", TIMEOUT, async || {
        let reply = staff.get(&format!("/changes?event={event}&type=price.changed")).await;
        reply.text.lines().next().and_then(|line| serde_json::from_str::<Value>(line).ok())
    })
    .await;
    assert_eq!(received["data"]["price"], *first);
}

#[tokio::test]
async fn every_node_has_the_same_history_and_the_command_recomputes_it() {
    let pricing = json!([{"type": "scarcity", "ceiling": 2000, "unit": 50}]);
    let terms = Terms { more: json!({"pricing": pricing}), ..Terms::free(10).priced(1000) };
    let event = shop::put_on_sale(&coordinator(), &terms).await;
    let ada = buyer(1);
    for seat in 0..3 {
        shop::buy(&ada, &event, seat).await;
    }

    // Holds alone do not raise the price.
    let _ = shop::hold(&buyer(2), &event, &[3, 4, 5, 6]).await.expect(201);
    let now = price(&ada, &event).await;
    assert_eq!((&now["price"]["amount"], &now["version"]), (&json!(1450), &json!(3)));
    let mut histories = Vec::new();
    for node in 1..=3 {
        let client = buyer(node);
        histories.push(
            client
                .get(&format!("/event/{event}/price/history?limit=2&consistency=linearizable"))
                .await
                .expect(200),
        );
        let (text, content) =
            run(&["price", "verify", "--endpoint", &cluster().url(node), "-o", "json", &event]);
        assert!(
            content && text.contains("\"changes\":3") && text.contains("\"violations\":[]"),
            "{text}"
        );
    }
    assert!(
        histories
            .iter()
            .all(|page| page["data"] == histories[0]["data"] && page["has_more"] == true),
        "{histories:?}"
    );

    let endpoint = cluster().url(2);
    let (text, content) = run(&["price", "show", "--endpoint", &endpoint, &event]);
    assert!(content && text.contains("14.50 EUR") && text.contains("scarcity"), "{text}");
    let (text, content) = run(&["price", "history", "--endpoint", &endpoint, &event]);
    assert!(content && text.contains("1 of 10 sold") && text.contains("11.00 EUR"), "{text}");

    let (_, content) =
        run(&["price", "show", "--endpoint", &endpoint, "evt_00000000000000000000000000"]);
    assert!(!content);
}

#[tokio::test]
async fn a_policy_can_change_only_within_its_bounds() {
    let boss = cluster().new_token(Role::Coordinator);
    let staff = Client::at(&cluster().url(2)).with_token(&boss.token);
    let scarcity =
        |floor: u64, ceiling: u64| json!({"type": "scarcity", "floor": floor, "ceiling": ceiling});
    let venue = shop::build_venue(&staff, 6).await;
    let terms = Terms { more: json!({"draft": true}), ..Terms::free(6).priced(1000) };

    // The policy of a draft can be changed with the draft.
    let draft = staff.post("/event", &shop::event_body(&venue, &terms)).await.expect(201);
    let event = shop::id(&draft);
    let patch = async |body: Value| {
        let version = staff
            .get(&format!("/event/{event}?consistency=linearizable"))
            .await
            .expect(200)["version"]
            .to_string();
        let request = staff
            .request("PATCH", &format!("/event/{event}"))
            .header("If-Match", format!("\"{version}\""))
            .json(&body);
        staff.send(request).await.expect("a response")
    };
    let wrong =
        patch(json!({"pricing": [scarcity(1001, 1500)]})).await.problem(422, "validation_failed");
    assert_eq!(wrong["errors"][0]["pointer"], "/pricing/0/floor");

    let _ = patch(json!({"pricing": [scarcity(900, 1500)]})).await.expect(200);
    let _ = staff.post(&format!("/event/{event}/publish"), &json!({})).await.expect(200);
    let _ = patch(json!({"pricing": []})).await.problem(409, "field_frozen");
    let seen = price(&buyer(1), &event).await;
    assert_eq!(
        (&seen["policy"]["type"], &seen["floor"]["amount"], &seen["ceiling"]["amount"]),
        (&json!("scarcity"), &json!(900), &json!(1500))
    );

    // Once the level has a buyer, its highest price cannot rise.
    let _ = shop::hold(&buyer(1), &event, &[0]).await.expect(201);
    let refused = change(&staff, &event, scarcity(900, 1600)).await.problem(409, "field_frozen");
    assert_eq!(refused["pointer"], "/policy");
    let narrow = change(&staff, &event, scarcity(950, 1400)).await.expect(200);
    assert_eq!(
        (&narrow["levels"][0]["floor"]["amount"], &narrow["levels"][0]["ceiling"]["amount"]),
        (&json!(950), &json!(1500))
    );

    let history = buyer(3)
        .get(&format!("/event/{event}/price/history?consistency=linearizable"))
        .await
        .expect(200);
    assert_eq!(
        (&history["data"][0]["cause"], &history["data"][0]["reason"]),
        (&json!("policy"), &json!("a test"))
    );
    assert_eq!(
        buyer(1)
            .send(buyer(1).request("PATCH", &format!("/event/{event}/price")).json(&json!({})))
            .await
            .expect("a response")
            .status,
        403
    );

    let sales = json!([
        {"at": dated("YYYY-01-01T00:00:00Z"), "sold": 0},
        {"at": dated("YYYY-01-02T00:00:00Z"), "sold": 6},
    ]);
    let preview = staff
        .post(&format!("/event/{event}/price/preview"), &json!({"level": 0, "sales": sales}))
        .await
        .expect(200);
    assert_eq!((&preview["sold"], &preview["policy"]["type"]), (&json!(6), &json!("scarcity")));
}

/// Sells this many seats, a third of an event whose price follows scarcity. Returns the event once
/// every node has a price change.
async fn sell_at_rising_prices(cluster: &Cluster, seats: u32) -> String {
    let policy = json!({"type": "scarcity", "floor": 500, "ceiling": 2000, "unit": 10});
    let terms = Terms { more: json!({"pricing": [policy]}), ..Terms::free(3 * seats).priced(1000) };
    let event = shop::put_on_sale(&cluster.client(1, Role::Coordinator), &terms).await;
    for seat in 0..seats {
        shop::buy(&cluster.client(u64::from(seat % 3 + 1), Role::Customer), &event, seat).await;
    }

    let history = format!("/event/{event}/price/history");
    for node in 1..=3 {
        let client = cluster.anonymous_client(node);
        shop::eventually("a price change", TIMEOUT, async || {
            client.get(&history).await.body["data"].get(0).cloned()
        })
        .await;
    }
    event
}

/// A sale with rising prices: every price is within its bounds and can be recomputed from its
/// recorded inputs, and a replay in a new process gives the same digest.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "campaign"]
async fn a_sale_with_rising_prices_can_be_verified_and_replayed() {
    let cluster = own_cluster();
    let config = |node: u64| cluster.config(node).display().to_string();
    let event = sell_at_rising_prices(&cluster, 30).await;
    // Verified at every node, from the history alone.
    let mut histories = Vec::new();
    for node in 1..=3 {
        let (text, content) =
            run(&["price", "verify", "--endpoint", &cluster.url(node), "-o", "json", &event]);
        let verified: Value =
            serde_json::from_str(&text).unwrap_or_else(|error| panic!("{error}: {text}"));
        assert!(
            content
                && verified["violations"] == json!([])
                && verified["changes"].as_u64() > Some(0),
            "{verified}"
        );
        let path = format!("/event/{event}/price/history?limit=100&consistency=linearizable");
        let read = cluster.anonymous_client(node).get(&path).await.expect(200);
        histories.push(read["data"].as_array().expect("a list").clone());
    }

    assert!(histories.iter().all(|history| *history == histories[0]), "{histories:?}");
    for change in &histories[0] {
        assert!((500..=2000).contains(&change["to"].as_u64().expect("a price")), "{change}");
    }

    // A replay of a stopped node's files gives the same state as on the other nodes.
    let group = cluster.group_of_event(&event).to_string();
    check::replicas_agree(&cluster).await.unwrap_or_else(|complaints| panic!("{complaints:#?}"));
    cluster.stop(3).expect("it stops when asked to");
    let data = cluster.data_dir(3).display().to_string();
    let files = ["--data-dir", &data, "--config", &config(3), "-o", "json"];
    let token = cluster.new_token(Role::Operator).token;
    for node in [1, 2] {
        let (text, content) = run(&[
            &[
                "replay",
                "--group",
                &group,
                "--compare",
                "--endpoint",
                &cluster.url(node),
                "--token",
                &token,
            ],
            &files[..],
        ]
        .concat());
        let replayed: Value =
            serde_json::from_str(&text).unwrap_or_else(|error| panic!("{error}: {text}"));
        assert!(
            content && replayed["compared"]["same"] == true && replayed["holds"]["sold"] == 30,
            "{replayed}"
        );
    }

    // This check recomputes every price in the history.
    let (text, content) = run(&[&["check", "ledger"], &files[..]].concat());
    assert!(content, "{text}");
}

#[tokio::test]
async fn refunds_under_scarcity_get_a_warning() {
    let staff = coordinator();
    let venue = shop::build_venue(&staff, 4).await;
    let create = async |more: Value| {
        let terms = Terms { more, ..Terms::free(4).priced(4_000) };
        staff.post("/event", &shop::event_body(&venue, &terms)).await.expect(201)
    };
    let codes = |saved: &Value| {
        let warnings = saved["warnings"].as_array().expect("warnings");
        Value::from_iter(warnings.iter().map(|warning| warning["code"].clone()))
    };
    let scarcity = json!({"type": "scarcity", "ceiling": 8_000});
    let by_buyer = json!({"who": "buyer"});
    for (more, expected) in [
        (json!({"pricing": [scarcity], "refunds": by_buyer}), json!(["refunds_under_scarcity"])),
        (json!({"pricing": [scarcity]}), json!([])),
        (json!({"refunds": by_buyer}), json!([])),
    ] {
        assert_eq!(codes(&create(more.clone()).await), expected, "{more}");
    }

    // Either half may come last, once the event is on sale.
    let event = shop::put_on_sale(&staff, &Terms::free(4).priced(4_000)).await;
    assert_eq!(codes(&change(&staff, &event, scarcity.clone()).await.expect(200)), json!([]));
    let saved = shop::change(&staff, &event, &json!({"refunds": by_buyer})).await.expect(200);
    assert_eq!(codes(&saved), json!(["refunds_under_scarcity"]));
    let corrected = change(&staff, &event, scarcity).await.expect(200);
    assert_eq!(codes(&corrected), json!(["refunds_under_scarcity"]));
}
