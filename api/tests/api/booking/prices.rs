//! Prices: what is public, changes and previews of policies, and invalid requests.

use boxoffice_ledger::command::Role;
use boxoffice_ledger::model::pricing::{Policy, Scarcity, Tier};
use boxoffice_ledger::time::Timestamp;
use serde_json::{Value, json};

use crate::fake::event_id;
use crate::harness::{Reply, TestApp};

#[tokio::test]
async fn prices_and_their_history_are_public() {
    let app = TestApp::new();
    let path = format!("/event/{}/price", event_id());
    let reply = app.send("GET", &path, &[], "").await;
    assert_eq!(reply.status, 200, "{}", reply.text);

    let first = &reply.json["levels"][0];
    assert_eq!(first["price"], json!({"amount": 12_500, "currency": "EUR", "decimals": 2}));
    assert_eq!(
        (&first["policy"]["type"], &first["floor"]["amount"], &first["version"]),
        (&json!("demand"), &json!(10_000), &json!(1))
    );
    assert_eq!(
        (&first["history_from"]["price"], &reply.json["currency"]),
        (&json!(12_000), &json!("EUR"))
    );

    assert_eq!(first["entered_price"]["amount"], 12_000);

    let second = &reply.json["levels"][1];
    assert_eq!((&second["policy"], second.get("next_step_at")), (&json!({"type": "fixed"}), None));
    let reply = app.send("GET", &format!("{path}/history?level=0&limit=1"), &[], "").await;
    let change = &reply.json["data"][0];
    assert_eq!(
        (&change["from"], &change["to"], &change["cause"]),
        (&json!(12_000), &json!(12_500), &json!("demand"))
    );
    assert_eq!(change["currency"], "EUR");
    assert_eq!(change["inputs"]["sold"], 12);
    assert_eq!(change["inputs"]["share_ppm"], 625_000);

    let cursor = reply.json["next_cursor"].as_str().unwrap().to_owned();
    assert!(reply.header("link").contains("level=0"));
    app.send("GET", &format!("{path}/history?cursor={cursor}"), &[], "").await;
    let calls = app.fake.inner.lock().calls.clone();
    assert!(
        calls.iter().any(|call| call == "price_history None Some((LevelIndex(0), 1)) 25"),
        "{calls:?}"
    );

    for bad in ["?level=x", "?level=70000", "?cursor=price-1", "?cursor=seat-1"] {
        let reply = app.get(&format!("{path}/history{bad}")).await;
        assert!([400, 422].contains(&reply.status.as_u16()), "{bad}: {}", reply.text);
    }
}

#[tokio::test]
async fn a_coordinator_changes_a_policy_within_its_bounds() {
    let app = TestApp::new();
    let path = format!("/event/{}/price", event_id());
    let change = |body: Value| {
        let app = &app;
        let path = &path;
        async move { app.as_role(Role::Coordinator, "PATCH", path, &body.to_string()).await }
    };
    let tiers =
        json!({"type": "tiers", "tiers": [{"places": 10, "price": 11_000}, {"price": 14_000}]});
    let done = change(json!({"level": "Stalls", "policy": tiers, "reason": "Slow."})).await;
    assert_eq!(
        (done.status.as_u16(), &done.json["levels"][0]["policy"]),
        (200, &tiers),
        "{}",
        done.text
    );

    let wide = json!({"type": "tiers", "tiers": [{"price": 15_001}]});
    let refused = change(json!({"level": 0, "policy": wide, "reason": "More."})).await;
    assert_eq!(
        (refused.status.as_u16(), refused.code()),
        (409, "field_frozen"),
        "{}",
        refused.text
    );

    let pointer = |body: Value| async {
        let reply = change(body).await;
        assert_eq!(reply.status, 422, "{}", reply.text);
        reply.json["errors"][0]["pointer"].as_str().unwrap().to_owned()
    };
    let of = |policy: Value| json!({"level": 0, "policy": policy, "reason": "x"});
    assert_eq!(
        pointer(json!({"level": 7, "policy": {"type": "fixed"}, "reason": "x"})).await,
        "/level"
    );
    assert_eq!(
        pointer(json!({"level": 0, "policy": {"type": "fixed"}, "reason": " "})).await,
        "/reason"
    );
    assert_eq!(pointer(json!({"level": 0, "policy": {"type": "fixed"}})).await, "/reason");
    assert_eq!(pointer(of(json!({"type": "magic"}))).await, "/policy/type");
    assert_eq!(pointer(of(json!({"type": "fixed", "floor": 1}))).await, "/policy");
    assert_eq!(pointer(of(json!({"type": "fixed", "tiers": []}))).await, "/policy/tiers");
    assert_eq!(pointer(of(json!({"type": "tiers"}))).await, "/policy/tiers");
    assert_eq!(
        pointer(of(json!({"type": "tiers", "tiers": [{"price": 1}, {"price": 2}]}))).await,
        "/policy/tiers/0/places"
    );
    let scarcity =
        |name: &str, value| of(json!({"type": "scarcity", "ceiling": 15_000, name: value}));
    let curve = json!([{"at": "soon", "sold_bps": 0}]);
    assert_eq!(pointer(scarcity("curve", curve)).await, "/policy/curve/0/at");
    assert_eq!(pointer(scarcity("surge", json!(true))).await, "/policy/surge");
}

#[tokio::test]
async fn a_policy_by_demand_is_refused() {
    let app = TestApp::new();
    let prices = app.get(&format!("/event/{}/price", event_id())).await.json;
    let stored = &prices["levels"][0]["policy"];
    let reply = change_price(&app, json!({"policy": stored})).await;
    assert_refused(&reply, "/policy/type", "use \"scarcity\"");
}

#[tokio::test]
async fn a_preview_says_what_a_policy_would_do() {
    let app = TestApp::new();
    let path = format!("/event/{}/price/preview", event_id());
    let at = |seconds: u32| format!("2031-03-01T10:{:02}:{:02}Z", seconds / 60, seconds % 60);
    let sales =
        json!([{"at": at(0), "sold": 0}, {"at": at(10), "sold": 10}, {"at": at(20), "sold": 20}]);
    let tiers =
        json!({"type": "tiers", "tiers": [{"places": 10, "price": 11_000}, {"price": 14_000}]});
    let body = json!({"level": 0, "policy": tiers, "sales": sales});
    let reply = app.as_role(Role::Coordinator, "POST", &path, &body.to_string()).await;
    assert_eq!(reply.status, 200, "{}", reply.text);
    assert_eq!(
        (&reply.json["revenue"]["amount"], &reply.json["prices"][1]["price"]),
        (&json!(250_000), &json!(14_000))
    );
    assert_eq!(reply.json["currency"], "EUR");

    // Without a policy, the preview uses the level's own, or the one that will replace it.
    let own = app
        .as_role(
            Role::Coordinator,
            "POST",
            &path,
            &json!({"level": "Gold", "sales": sales}).to_string(),
        )
        .await;
    assert_eq!(
        (own.status.as_u16(), &own.json["policy"]["type"]),
        (200, &json!("scarcity")),
        "{}",
        own.text
    );

    for (bad, pointer) in [
        (json!({"level": 0}), "/sales"),
        (json!({"level": 0, "pace": "slow", "sales": sales}), "/pace"),
        (json!({"level": 0, "pace": "brisk"}), "/pace"),
        (json!({"level": 0, "pace": "slow", "price": 15_001}), "/price"),
        (json!({"level": 0, "sales": []}), "/sales"),
        (json!({"level": 0, "sales": [{"at": at(1), "sold": 21}]}), "/sales/0/sold"),
        (
            json!({"level": 0, "sales": [{"at": at(1), "sold": 0}, {"at": at(1), "sold": 1}]}),
            "/sales/1/at",
        ),
        (json!({"level": 0, "sales": [{"at": "x", "sold": 0}]}), "/sales/0/at"),
        (json!({"level": 0, "sales": [{"at": at(1), "sold": -1}]}), "/sales/0/sold"),
    ] {
        let reply = app.as_role(Role::Coordinator, "POST", &path, &bad.to_string()).await;
        assert_eq!(
            (reply.status.as_u16(), reply.json["errors"][0]["pointer"].as_str()),
            (422, Some(pointer)),
            "{}",
            reply.text
        );
    }
    assert_eq!(app.as_role(Role::Customer, "POST", &path, &body.to_string()).await.status, 403);
}

#[tokio::test]
async fn an_event_is_created_with_policies() {
    let app = TestApp::new();
    let create = |pricing: Value| {
        let app = &app;
        let body = json!({
            "name": "N",
            "venue": crate::fake::venue_id().to_string(),
            "starts_at": "2031-05-01T19:30:00Z",
            "currency": "EUR",
            "prices": [5_000, 3_000],
            "pricing": pricing,
        });
        async move { app.as_role(Role::Coordinator, "POST", "/event", &body.to_string()).await }
    };
    let tiers =
        json!({"type": "tiers", "tiers": [{"places": 10, "price": 5_000}, {"price": 6_000}]});
    let made = create(json!([tiers])).await;
    assert_eq!(made.status, 201, "{}", made.text);
    assert_eq!(made.json["dynamic_pricing"], true);
    assert_eq!(create(json!([{"type": "fixed"}])).await.json.get("dynamic_pricing"), None);

    for (bad, pointer) in [
        (json!([tiers, tiers]), "/pricing/1/tiers/0/price"),
        (json!([tiers, {"type": "fixed"}, {"type": "fixed"}]), "/pricing"),
        (json!([{"type": "demand"}]), "/pricing/0/type"),
    ] {
        let reply = create(bad).await;
        assert_eq!(
            (reply.status.as_u16(), reply.json["errors"][0]["pointer"].as_str()),
            (422, Some(pointer)),
            "{}",
            reply.text
        );
    }
}

#[tokio::test]
async fn the_base_is_the_price_that_staff_entered() {
    let app = TestApp::new();
    app.fake.inner.lock().pricing = vec![scarcity(12_000), Policy::Fixed];
    let plain = json!({"type": "scarcity", "ceiling": 15_000});
    let saved =
        |base: u64| json!({"type": "scarcity", "base": base, "ceiling": 15_000, "unit": 100});
    for (body, base) in [
        (json!({"policy": plain}), 12_000),
        (json!({"policy": saved(11_000)}), 11_000),
        (json!({"policy": saved(11_000), "price": 13_000}), 13_000),
        (json!({"price": 10_500}), 10_500),
    ] {
        let reply = change_price(&app, body).await;
        assert_eq!(reply.json["levels"][0]["policy"], saved(base), "{}", reply.text);
    }
    assert_refused(&change_price(&app, json!({"price": 15_001})).await, "/price", "ceiling");
}

#[tokio::test]
async fn an_invalid_policy_names_its_field() {
    let app = TestApp::new();
    let scarce = |name: &str| json!({"type": "scarcity", "ceiling": 15_000, name: 13_000});
    let tiers = |name: &str, value: Value| {
        let mut first = json!({"until": "2020-01-01T00:00:00Z", "price": 11_000});
        first[name] = value;
        json!({"type": "tiers", "tiers": [first, {"price": 14_000}]})
    };
    for (policy, pointer, words) in [
        (json!({"type": "scarcity"}), "/ceiling", "is required"),
        (json!({"type": "scarcity", "ceiling": 11_000}), "/ceiling", "below the price"),
        (scarce("floor"), "/floor", "above the price"),
        (scarce("step_max"), "", "does not allow step_max"),
        (scarce("interval_s"), "", "does not allow interval_s"),
        (json!({"type": "fixed", "base": 1}), "", "does not allow base"),
        (json!({"type": "magic"}), "/type", "must be fixed, tiers or scarcity"),
        (tiers("name", json!(" ")), "/tiers/0/name", "empty"),
        (tiers("name", json!("Early\nbird")), "/tiers/0/name", "control"),
        (tiers("name", json!("x".repeat(41))), "/tiers/0/name", "40"),
        (tiers("until", json!("soon")), "/tiers/0/until", "RFC 3339"),
        (tiers("places", json!(0)), "/tiers/0/places", "at least 1"),
    ] {
        let reply = change_price(&app, json!({"policy": policy})).await;
        assert_refused(&reply, &format!("/policy{pointer}"), words);
    }
}

#[tokio::test]
async fn only_a_popular_sale_raises_the_price_in_a_preview() {
    let app = TestApp::new();
    let path = format!("/event/{}/price/preview", event_id());
    let policy = json!({"type": "scarcity", "ceiling": 8_000});
    for (pace, highest) in [("slow", 4_000), ("expected", 4_000), ("popular", 8_000)] {
        let body = json!({"level": 0, "pace": pace, "price": 4_000, "policy": policy});
        let reply = app.staff("POST", &path, &body.to_string()).await;
        assert_eq!(reply.status, 200, "{}", reply.text);

        let prices = reply.json["prices"].as_array().unwrap();
        let amounts = || prices.iter().filter_map(|one| one["price"].as_u64());
        assert_eq!((amounts().min(), amounts().max()), (Some(4_000), Some(highest)), "{pace}");
        assert_eq!(reply.json["from"], prices[0]["at"]);
        assert_eq!(reply.json["until"], "2030-03-17T17:46:40Z");
    }
}

#[tokio::test]
async fn the_policies_of_a_copy_follow_its_prices_and_its_start() {
    let app = TestApp::new();
    let hour_before_start = Timestamp(1_899_996_400_000_000);
    let early = Tier { until: Some(hour_before_start), ..Tier::new(0, 9_900) };
    let tiers = Policy::Tiers(vec![early, Tier::new(0, 11_000)]);
    app.fake.inner.lock().pricing = vec![scarcity(12_500), tiers];
    let copy = async |name: &str, value: Value| {
        let body = json!({
            "copy_of": event_id().to_string(),
            "starts_at": "2031-05-01T19:30:00Z",
            "draft": true,
            name: value,
        });
        app.staff("POST", "/event", &body.to_string()).await
    };
    let made = copy("prices", json!([13_000, 9_900])).await;
    let pricing = &made.json["pricing"];
    assert_eq!(pricing[0]["base"], 13_000, "{}", made.text);
    assert_eq!(pricing[1]["tiers"][0]["until"], "2031-05-01T18:30:00Z");

    // Times in the request already belong to the new start.
    let sent = copy("pricing", pricing.clone()).await;
    assert_eq!(sent.json["pricing"][1], pricing[1], "{}", sent.text);

    let refused = copy("prices", json!([15_001, 9_900])).await;
    assert_refused(&refused, "/pricing/0/ceiling", "send pricing, too");
}

fn scarcity(base: u64) -> Policy {
    Policy::Scarcity(Scarcity { base, floor: None, ceiling: 15_000, unit: 100, curve: Vec::new() })
}

/// Sends these fields for the first level.
async fn change_price(app: &TestApp, mut body: Value) -> Reply {
    body["level"] = 0.into();
    body["reason"] = "A correction.".into();
    app.staff("PATCH", &format!("/event/{}/price", event_id()), &body.to_string()).await
}

#[track_caller]
fn assert_refused(reply: &Reply, pointer: &str, words: &str) {
    let error = &reply.json["errors"][0];
    assert_eq!(error["pointer"], pointer, "{}", reply.text);
    assert!(error["detail"].as_str().unwrap().contains(words), "{}", reply.text);
}
