//! "Coordinators add events": in one call, and they can correct every mistake without changing what
//! a buyer was promised.

use boxoffice_tests::dates::{dated, year};
use boxoffice_tests::http::{Client, Reply, TIMEOUT, new_key};
use boxoffice_tests::shop::{self, Terms, eventually, id};
use jiff::{SignedDuration, Timestamp};
use serde_json::{Value, json};

use crate::shared::{buyer, cluster, coordinator};

/// The body of a club night, with further fields.
pub fn club(more: Value) -> Value {
    let mut body = json!({
        "name": "Club Night",
        "starts_local": dated("YYYY-05-01T21:00"),
        "allow_overlap": true,
        "currency": "EUR",
        "prices": 2500,
        "venue": {"name": "The Cellar", "city": "Berlin", "time_zone": "Europe/Berlin"},
        "plan": {"standing": {"capacity": 4}},
    });
    for (name, value) in more.as_object().expect("an object") {
        body[name] = value.clone();
    }
    body
}

/// Changes the newest version of an event.
pub async fn change(staff: &Client, event: &str, body: Value) -> Reply {
    shop::change(staff, event, &body).await
}

pub async fn hold_places(client: &Client, event: &str, quantity: u32) -> Reply {
    client.post(&format!("/event/{event}/hold"), &json!({"best": {"quantity": quantity}})).await
}

fn in_hours(hours: i64) -> String {
    format!("{:.0}", Timestamp::now() + SignedDuration::from_hours(hours))
}

#[tokio::test]
async fn one_call_creates_venue_plan_and_event_or_reports_everything_that_is_wrong() {
    let staff = coordinator();
    let wrong = json!({
        "name": "",
        "starts_local": dated("YYYY-03-30T02:30"),
        "prices": 1,
        "performers": ["New Band", "prf_00000000000000000000000000"],
        "venue": {"name": "The Cellar", "time_zone": "Europe/Berlin"},
        "hold_ttl_s": 0,
        "ticket_types": [{"name": "Child"}],
    });
    let refused = staff.post("/event", &club(wrong)).await.problem(422, "validation_failed");
    let mut pointers: Vec<&str> = refused["errors"]
        .as_array()
        .expect("a list")
        .iter()
        .filter_map(|one| one["pointer"].as_str())
        .collect();
    pointers.sort_unstable();
    let expected = [
        "/hold_ttl_s",
        "/name",
        "/performers/1",
        "/prices/0",
        "/starts_local",
        "/ticket_types/0/percent_bps",
        "/venue/city",
    ];
    assert_eq!(pointers, expected);

    let key = new_key();
    let body = club(json!({"performers": ["New Band"]}));
    let created = staff.post_with("/event", &key, &body).await.expect(201);
    assert_eq!(
        (&created["starts_at"], &created["sale"]["capacity"]),
        (&json!(dated("YYYY-05-01T19:00:00Z")), &json!(4))
    );
    assert_eq!(staff.post_with("/event", &key, &body).await.expect(201)["id"], created["id"]);
    let second = staff.post("/event", &body).await.expect(201);
    assert_eq!(
        [&second["venue"], &second["performers"]],
        [&created["venue"], &created["performers"]]
    );
}

#[tokio::test]
async fn the_retry_of_a_deleted_draft_gets_a_definite_answer() {
    let staff = coordinator();
    let key = new_key();
    let body = club(json!({"draft": true}));
    let draft = id(&staff.post_with("/event", &key, &body).await.expect(201));
    assert_eq!(staff.delete(&format!("/event/{draft}")).await.status, 204);
    let _ = staff.post_with("/event", &key, &body).await.problem(404, "not_found");
}

#[tokio::test]
async fn imported_events_are_drafts_with_their_own_capacities_and_conflicts_are_reported() {
    let staff = coordinator();
    let row = |capacity: u32| {
        let venue = json!({
            "name": "The Barn",
            "city": "Ghent",
            "time_zone": "Europe/Brussels",
            "capacity": capacity,
        });
        let start = in_hours(capacity.into());
        json!({
            "key": format!("barn {capacity}"),
            "name": "Dance",
            "starts_at": start,
            "venue": venue,
            "currency": "EUR",
            "price": 0,
        })
    };
    let import = async |query: &str, rows: &Value| {
        staff.post(&format!("/event/import{query}"), &json!({"events": rows})).await.expect(200)
    };
    let mut rows = json!([row(100), row(500)]);
    let draft = id(&import("", &rows).await["data"][0]);
    assert_eq!(staff.delete(&format!("/event/{draft}")).await.status, 204);
    assert_eq!(import("?publish=true", &rows).await["created"], 1);
    eventually("the sales", TIMEOUT, async || {
        let events =
            json!(shop::managed_events(&staff, |event| event["venue"]["name"] == "The Barn").await);
        ([&events[0]["sale"]["capacity"], &events[1]["sale"]["capacity"]] == [100, 500])
            .then_some(())
    })
    .await;

    rows[0]["key"] = json!("barn later");
    rows[0]["starts_at"] = json!(in_hours(101));
    rows[1]["name"] = json!("Play");
    let done = import("?publish=true", &rows).await;
    assert!(
        done["warnings"][0].to_string().contains("overlap")
            && done["data"][1]["errors"][0]["code"] == "differs",
        "{done}"
    );
    rows[0]["key"] = json!("barn anyway");
    let insisted = id(&import("?publish=true&allow_overlap=true", &rows).await["data"][0]);
    assert_eq!(staff.delete(&format!("/event/{insisted}")).await.status, 409, "it is published");
    rows[0]["key"] = json!("barn abroad");
    rows[0]["venue"]["time_zone"] = json!("America/New_York");
    assert_eq!(import("", &rows).await["venues"], json!({"created": 1, "reused": 1}));
    let draft = id(&done["data"][0]);
    let abroad = json!({"name": "The Barn", "city": "Ghent", "time_zone": "America/New_York"});
    assert_eq!(
        change(&staff, &draft, json!({"venue": abroad})).await.expect(422)["errors"][0]["pointer"],
        "/starts_local"
    );
    assert_eq!(
        change(
            &staff,
            &draft,
            json!({"venue": abroad, "starts_local": format!("{}-05-01T20:00", year() + 10)})
        )
        .await
        .expect(200)["state"],
        "draft"
    );
}

#[tokio::test]
async fn a_draft_is_listed_takes_every_field_and_can_be_deleted() {
    let staff = coordinator();
    let draft = id(&staff
        .post(
            "/event",
            &club(json!({"draft": true, "prices": 250_000, "on_sale_at": in_hours(72)})),
        )
        .await
        .expect(201));
    let venue = shop::build_venue(&staff, 6).await;
    let fields = json!({
        "prices": [2500],
        "venue": venue,
        "on_sale_at": null,
        "currency": "CHF",
        "refunds": {"who": "buyer"},
    });
    let changed = change(&staff, &draft, fields).await.expect(200);
    assert_eq!(
        (&changed["prices"][0]["amount"], &changed["on_sale_at"]),
        (&json!(2500), &Value::Null)
    );
    let course = json!([{"at": in_hours(1), "sold": 0}, {"at": in_hours(2), "sold": 6}]);
    let _ = staff
        .post(&format!("/event/{draft}/price/preview"), &json!({"level": 0, "sales": course}))
        .await
        .expect(200);
    let listed = shop::managed_events(&staff, |event| event["id"] == draft.as_str()).await;
    assert_eq!([&listed[0]["state"], &listed[0]["venue"]["name"]], ["draft", "Test Hall"]);

    let path = format!("/event/{draft}");
    assert_eq!(staff.delete(&path).await.status, 204);
    let _ = staff.get(&path).await.problem(404, "not_found");
    let published = id(&staff.post("/event", &club(json!({}))).await.expect(201));
    let _ = staff.delete(&format!("/event/{published}")).await.problem(409, "wrong_state");
}

#[tokio::test]
async fn a_price_is_corrected_and_holds_keep_theirs() {
    let staff = coordinator();
    let early = buyer(1);
    let late = buyer(2);
    let event = shop::put_on_sale(&staff, &Terms::free(4).priced(2500)).await;
    let correct = async |price: u64| {
        staff
            .patch(
                &format!("/event/{event}/price"),
                &json!({"level": 0, "price": price, "reason": "typo"}),
            )
            .await
    };
    let hold = id(&shop::hold(&early, &event, &[0]).await.expect(201));
    let _ = correct(2000).await.expect(200);
    assert_eq!(shop::hold(&late, &event, &[1]).await.expect(201)["total"]["amount"], 2000);
    let taken = shop::hold(&early, &event, &[1]).await.problem(409, "seat_unavailable");
    assert_eq!(taken["alternatives"][0]["total"]["amount"], 2000);
    let _ = correct(3000).await.problem(409, "field_frozen");
    for (step, price) in [("pause", 3000), ("resume", 2900)] {
        let _ = staff.post(&format!("/event/{event}/{step}"), &json!({})).await.expect(200);
        let _ = correct(price).await.expect(200);
    }
    assert_eq!(shop::pay(&early, &event, &hold).await.expect(200)["total"]["amount"], 2500);
    let history = staff.get(&format!("/event/{event}/price/history")).await.expect(200);
    assert_eq!(
        (&history["data"][0]["corrected_price"], &history["data"][0]["reason"]),
        (&json!(2000), &json!("typo"))
    );
    let verified = cluster().command(&["price", "verify", &event]);
    assert!(verified.status.success(), "{verified:?}");

    let _ = staff.post(&format!("/event/{event}/close"), &json!({})).await.expect(200);
    let _ = shop::hold(&late, &event, &[2]).await.problem(409, "sale_not_open");
    let _ = staff.post(&format!("/event/{event}/open"), &json!({})).await.expect(200);
    assert_eq!(shop::hold(&late, &event, &[2]).await.expect(201)["total"]["amount"], 2900);
}

#[tokio::test]
async fn terms_and_capacity_are_corrected_after_publishing_and_refunds_only_improve() {
    let staff = coordinator();
    let fan = buyer(2);
    let more =
        json!({"per_user_limit": 1, "on_sale_at": in_hours(72), "refunds": {"who": "buyer"}});
    let event = id(&staff.post("/event", &club(more)).await.expect(201));
    let _ = hold_places(&fan, &event, 1).await.problem(409, "sale_not_open");
    let _ = change(
        &staff,
        &event,
        json!({"on_sale_at": null, "per_user_limit": 4, "refunds": {"keep_bps": 2000}}),
    )
    .await
    .expect(200);
    let hold = id(&hold_places(&fan, &event, 4).await.expect(201));
    let order = id(&shop::pay(&fan, &event, &hold).await.expect(200));
    for worse in [
        json!({"refunds": {"keep_bps": 3000}}),
        json!({"on_sale_at": in_hours(2)}),
        json!({"prices": 1000}),
    ] {
        let _ = change(&staff, &event, worse).await.problem(409, "field_frozen");
    }
    let _ = change(&staff, &event, json!({"refunds": {"keep_bps": 1000}})).await.expect(200);

    let waiting = buyer(3);
    let capacity = format!("/event/{event}/capacity");
    assert!(
        waiting.post(&format!("/event/{event}/waitlist"), &json!({"quantity": 2})).await.status
            < 300
    );
    let entries = staff.get(&format!("/event/{event}/waitlist/entry")).await.expect(200);
    assert_eq!(entries["data"][0]["position"], 1);
    let _ = staff.patch(&capacity, &json!({"capacity": 3})).await.problem(409, "wrong_state");
    assert_eq!(staff.patch(&capacity, &json!({"capacity": 6})).await.status, 204);
    assert_eq!(
        hold_places(&buyer(1), &event, 1).await.status,
        409,
        "the waiting list has the new places"
    );
    let entry = waiting.get(&format!("/event/{event}/waitlist")).await.expect(200);
    assert_eq!(entry["offer"]["total"]["amount"], 5000);
    let refund = fan.post(&format!("/order/{order}/refund"), &json!({})).await.expect(201);
    assert_eq!(refund["amount"]["amount"], 9000);
}

#[tokio::test]
async fn deadlines_follow_a_postponement_with_or_without_a_date() {
    let staff = coordinator();
    let fan = buyer(1);
    let more =
        json!({"starts_at": in_hours(5), "refunds": {"who": "buyer", "until_hours_before": 24}});
    let event = shop::put_on_sale(&staff, &Terms { more, ..Terms::free(4) }).await;
    let orders = [id(&shop::buy(&fan, &event, 0).await), id(&shop::buy(&fan, &event, 1).await)];
    let refund =
        async |order: &str| fan.post(&format!("/order/{order}/refund"), &json!({})).await.status;
    let postpone = async |body: Value| {
        staff.post(&format!("/event/{event}/postpone"), &body).await.expect(200)
    };
    assert_eq!(refund(&orders[0]).await, 409);

    let undated = postpone(json!({})).await;
    assert_eq!((&undated["state"], &undated["date_unknown"]), (&json!("postponed"), &json!(true)));
    for time in ["/sales_end_at", "/refunds/until", "/entry/doors_open_at", "/entry/doors_close_at"]
    {
        assert_eq!(undated.pointer(time), None);
    }
    assert_eq!(refund(&orders[0]).await, 201);
    assert_eq!(postpone(json!({"starts_at": in_hours(6)})).await["date_unknown"], Value::Null);
    assert_eq!(refund(&orders[1]).await, 409);
    postpone(json!({"starts_at": in_hours(90 * 24)})).await;
    assert_eq!(refund(&orders[1]).await, 201);
}

#[tokio::test]
async fn a_request_that_names_no_version_is_not_refused_for_a_concurrent_change() {
    let staff = coordinator();
    let event = id(&staff.post("/event", &club(json!({"draft": true}))).await.expect(201));
    let postponed = |days: i64| json!({"starts_at": in_hours(days * 24), "allow_overlap": true});
    let version = async || {
        let newest = staff.get(&format!("/event/{event}?consistency=linearizable")).await;
        newest.expect(200)["version"].clone()
    };
    for (action, bodies) in [
        ("publish", [1, 2, 3].map(|_| json!({"allow_overlap": true}))),
        ("postpone", [1, 2, 3].map(postponed)),
        ("cancel", ["Rain", "Snow", "Hail"].map(|reason| json!({"reason": reason}))),
    ] {
        let path = format!("/event/{event}/{action}");
        let requests = bodies.map(|body| (new_key(), body));
        let send_all = async || {
            let sent = requests.iter().map(|(key, body)| staff.post_with(&path, key, body));
            let replies = futures::future::join_all(sent).await;
            for reply in &replies {
                let is_cancelled_already = action == "cancel" && reply.status == 409;
                assert!(reply.status == 200 || is_cancelled_already, "{action}: {}", reply.text);
            }
            (Vec::from_iter(replies.iter().map(|reply| reply.status)), version().await)
        };
        assert_eq!(send_all().await, send_all().await, "the retries of {action} differ");
    }
}

#[tokio::test]
async fn staff_are_told_that_a_draft_has_no_sale() {
    let staff = coordinator();
    let event = id(&staff.post("/event", &club(json!({"draft": true}))).await.expect(201));
    for action in ["open", "pause", "resume", "close", "cancel", "postpone"] {
        let refused = staff.post(&format!("/event/{event}/{action}"), &json!({})).await;
        let _ = refused.problem(409, "wrong_state");
    }
}

#[tokio::test]
async fn a_festival_admits_until_it_ends_and_its_doors_can_be_corrected() {
    let staff = coordinator();
    let created = staff
        .post("/event", &club(json!({"ends_at": dated("YYYY-05-04T20:00:00Z")})))
        .await
        .expect(201);
    assert_eq!(
        [&created["entry"]["doors_close_at"], &created["entry"]["reentry"]],
        [dated("YYYY-05-04T20:00:00Z"), "daily"]
    );
    let _ =
        change(&staff, &id(&created), json!({"entry": {"doors_before_s": 7200}})).await.expect(200);
    let entry = &staff.get(&format!("/event/{}/gate", id(&created))).await.expect(200)["entry"];
    assert_eq!(
        [&entry["doors_open_at"], &entry["reentry"]],
        [dated("YYYY-05-01T17:00:00Z"), "daily"]
    );
}

#[tokio::test]
async fn types_only_reduce_the_current_price_and_a_copy_keeps_all_corrections() {
    let staff = coordinator();
    let vip = |amount: u64| json!({"ticket_types": [{"name": "VIP", "amount": amount}]});
    for (wrong, code) in [
        (vip(4000), "no_reduction"),
        (json!({"refunds": {"until": dated("YYYY-05-01T18:30:00Z")}}), "after_doors"),
    ] {
        assert_eq!(staff.post("/event", &club(wrong)).await.expect(422)["errors"][0]["code"], code);
    }

    let rows = json!([{"name": "A", "seats": [["1", 0, 0, 0], ["2", 0, 50, 0]]}]);
    let plan = json!({
        "sections": [{"name": "S", "rows": rows}],
        "areas": [{"name": "Floor", "capacity": 500}],
    });
    let event = id(&staff.post("/event", &club(json!({"plan": plan}))).await.expect(201));
    let patch = async |what: &str, body: Value| {
        staff.patch(&format!("/event/{event}/{what}"), &body).await.status
    };
    assert_eq!(patch("price", json!({"level": 0, "price": 1500, "reason": "typo"})).await, 200);
    assert_eq!(
        [
            change(&staff, &event, vip(2000)).await.status,
            change(&staff, &event, vip(1200)).await.status
        ],
        [422, 200]
    );
    assert_eq!(patch("price", json!({"level": 0, "price": 1000, "reason": "typo"})).await, 422);
    assert_eq!(patch("capacity", json!({"capacity": 300})).await, 204);

    let _ = staff
        .post(
            &format!("/event/{event}/block"),
            &json!({"seats": [1], "action": "block", "reason": "desk"}),
        )
        .await
        .expect(200);
    let copy = staff
        .post("/event", &json!({"copy_of": event, "starts_local": dated("YYYY-06-02T21:00")}))
        .await
        .expect(201);
    assert_eq!(
        [&copy["sale"]["capacity"], &copy["sale"]["available"], &copy["prices"][0]["amount"]],
        [302, 301, 1500]
    );

    let abroad =
        json!({"copy_of": event, "starts_local": dated("YYYY-05-03T21:00"), "currency": "JPY"});
    let refused = staff.post("/event", &abroad).await.problem(422, "validation_failed");
    assert_eq!(refused["errors"][0]["pointer"], "/prices");
}
