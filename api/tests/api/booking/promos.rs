//! Promo codes and allocations, for coordinators and buyers.

use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::{OrderId, Slot};
use serde_json::json;

use crate::fake::event_id;
use crate::harness::TestApp;

fn path(rest: &str) -> String {
    format!("/event/{}{rest}", event_id())
}

#[tokio::test]
async fn a_coordinator_creates_codes_and_sees_their_use() {
    let app = TestApp::new();
    let body = json!({
        "code": " summer-10 ",
        "percent_bps": 1000,
        "uses_max": 5,
        "per_user_max": 1,
        "until": "2026-12-01T00:00:00Z",
        "budget": {"amount": 9000, "currency": "EUR"},
        "allocation": "Fans",
    });
    let made = app.as_role(Role::Coordinator, "POST", &path("/promo"), &body.to_string()).await;
    assert_eq!(made.status, 201, "{}", made.text);
    assert_eq!(
        (&made.json["code"], &made.json["percent_bps"], &made.json["active"]),
        (&json!("SUMMER-10"), &json!(1000), &json!(true))
    );
    assert_eq!(made.json["budget"], json!({"amount": 9000, "currency": "EUR", "decimals": 2}));
    assert_eq!(
        (&made.json["uses"], &made.json["discount"]["spent"]["amount"]),
        (&json!({"held": 1, "sold": 2, "tickets": 0}), &json!(600))
    );
    assert!(made.header("location").ends_with("/promo/SUMMER-10"));

    let list = app.as_role(Role::Coordinator, "GET", &path("/promo"), "").await;
    assert_eq!(
        (&list.json["data"][0]["amount"]["amount"], &list.json["next_cursor"]),
        (&json!(300), &json!("1"))
    );
    assert!(list.header("link").contains("cursor=1"));

    let one = app.as_role(Role::Coordinator, "GET", &path("/promo/summer"), "").await;
    assert_eq!((one.status.as_u16(), &one.json["object"]), (200, &json!("promo")));
    assert_eq!(app.as_role(Role::Coordinator, "GET", &path("/promo/winter"), "").await.status, 404);
    assert_eq!(app.as_role(Role::Coordinator, "GET", &path("/promo/x"), "").await.status, 404);
    let off = app
        .as_role(Role::Coordinator, "PATCH", &path("/promo/SUMMER"), r#"{"active":false}"#)
        .await;
    assert_eq!((off.status.as_u16(), &off.json["active"]), (200, &json!(false)));
}

#[tokio::test]
async fn invalid_codes_are_refused_with_a_pointer() {
    let app = TestApp::new();
    for (body, pointer, code) in [
        (json!({"code": "x", "percent_bps": 1}), "/code", "invalid"),
        (json!({"code": "SUMMER"}), "/percent_bps", "missing"),
        (json!({"code": "SUMMER", "percent_bps": 0}), "/percent_bps", "out_of_range"),
        (json!({"code": "SUMMER", "percent_bps": 10_001}), "/percent_bps", "out_of_range"),
        (json!({"code": "SUMMER", "percent_bps": 1, "amount": 1}), "/amount", "conflict"),
        (json!({"code": "SUMMER", "amount": 0}), "/amount", "out_of_range"),
        (
            json!({"code": "SUMMER", "amount": {"amount": 5, "currency": "USD"}}),
            "/amount/currency",
            "mixed_currency",
        ),
        (
            json!({"code": "SUMMER", "amount": 5, "budget": {"amount": 5, "currency": "USD"}}),
            "/budget/currency",
            "mixed_currency",
        ),
        (json!({"code": "SUMMER", "amount": 5, "uses_max": 0}), "/uses_max", "out_of_range"),
        (json!({"code": "SUMMER", "amount": 5, "from": "tomorrow"}), "/from", "invalid_time"),
        (json!({"code": "SUMMER", "amount": 5, "price": 1}), "/price", "unknown_field"),
    ] {
        let reply =
            app.as_role(Role::Coordinator, "POST", &path("/promo"), &body.to_string()).await;
        let error = &reply.json["errors"][0];
        assert_eq!(
            (reply.status.as_u16(), &error["pointer"], &error["code"]),
            (422, &json!(pointer), &json!(code)),
            "{body}"
        );
    }
    assert!(app.fake.writes().is_empty(), "{:?}", app.fake.writes());
}

#[tokio::test]
async fn seats_and_places_are_set_aside() {
    let app = TestApp::new();
    let body = json!({
        "name": "Fans",
        "action": "add",
        "seats": [3, "A-1-1"],
        "areas": [{"area": "Floor", "quantity": 5}],
    });
    let made =
        app.as_role(Role::Coordinator, "POST", &path("/allocation"), &body.to_string()).await;
    assert_eq!(
        (made.status.as_u16(), &made.json["seats"][1]["seat"]),
        (200, &json!("A-1-1")),
        "{}",
        made.text
    );
    assert_eq!(
        (&made.json["seats_available"], &made.json["areas"][0]["available"]),
        (&json!(2), &json!(5))
    );

    let back = json!({"name": "Fans", "action": "remove", "seats": [3]});
    assert_eq!(
        app.as_role(Role::Coordinator, "POST", &path("/allocation"), &back.to_string())
            .await
            .status,
        200
    );
    assert_eq!(app.fake.writes(), ["allocate false 2 [(AreaIndex(0), 5)]", "allocate true 1 []"]);

    let list = app.as_role(Role::Coordinator, "GET", &path("/allocation"), "").await;
    assert_eq!(list.json["data"][0]["name"], "Fans");
    for (body, pointer) in [
        (json!({"name": "", "action": "add", "seats": [1]}), "/name"),
        (json!({"name": "x", "action": "take", "seats": [1]}), "/action"),
        (json!({"name": "x", "action": "add"}), "/seats"),
        (json!({"name": "x", "action": "add", "seats": [99]}), "/seats/0"),
        (
            json!({"name": "x", "action": "add", "areas": [{"area": "Floor", "quantity": 0}]}),
            "/areas/0/quantity",
        ),
    ] {
        let reply =
            app.as_role(Role::Coordinator, "POST", &path("/allocation"), &body.to_string()).await;
        assert_eq!(
            (reply.status.as_u16(), &reply.json["errors"][0]["pointer"]),
            (422, &json!(pointer)),
            "{body}"
        );
    }
}

#[tokio::test]
async fn a_buyer_sees_the_discount_or_why_a_code_is_refused() {
    let app = TestApp::new();
    let held = app.user("POST", &path("/hold"), r#"{"seats":[1],"promo":"summer"}"#).await;
    assert_eq!(
        (held.status.as_u16(), &held.json["promo"]),
        (201, &json!("SUMMER")),
        "{}",
        held.text
    );
    assert_eq!(
        (&held.json["discount"]["amount"], &held.json["total"]["amount"]),
        (&json!(300), &json!(12_200))
    );

    for (code, reason) in [("gone", "used_up"), ("WINTER", "unknown"), ("!", "unknown")] {
        let reply = app
            .user("POST", &path("/hold"), &json!({"seats": [2], "promo": code}).to_string())
            .await;
        assert_eq!(
            (reply.status.as_u16(), reply.code(), &reply.json["reason"]),
            (422, "promo_refused", &json!(reason)),
            "{code}"
        );
        assert_eq!(reply.json["errors"][0]["pointer"], "/promo");
    }

    let plain = app.user("POST", &path("/hold"), r#"{"seats":[2]}"#).await;
    assert!(plain.json.get("promo").is_none() && plain.json.get("discount").is_none());
    let order = OrderId::for_tickets(1_790_000_000_000, Slot::new(9), 1 << 20);
    let order = app.user("GET", &format!("/order/{order}"), "").await;
    assert_eq!(
        (&order.json["promo"], &order.json["discount"]["amount"]),
        (&json!("SUMMER"), &json!(300))
    );
    let orders = app.user("GET", "/user/order", "").await;
    assert_eq!(orders.json["data"][0]["discount"]["amount"], 300);
}

#[tokio::test]
async fn guessing_codes_is_slow() {
    let app = TestApp::new();

    // Thousands of buyers behind one address may have valid codes.
    for seat in 3..9 {
        assert_eq!(
            app.user(
                "POST",
                &path("/hold"),
                &json!({"seats": [seat], "promo": "SUMMER"}).to_string()
            )
            .await
            .status,
            201
        );
    }

    // A new guest for each guess makes no difference.
    for number in 0..12 {
        let token = format!("authorization: Bearer {}", app.token(Role::Guest, number));
        let key = format!("idempotency-key: {number}");
        let body = json!({"seats": [2], "promo": format!("GUESS-{number}")}).to_string();
        let reply = app.send("POST", &path("/hold"), &[&token, &key], &body).await;
        assert_eq!(reply.status.as_u16(), if number < 10 { 422 } else { 429 });
    }

    // Above the limit, a valid code is refused like an invalid one. Holds without a code still
    // succeed.
    assert_eq!(
        app.user("POST", &path("/hold"), r#"{"seats":[2],"promo":"SUMMER"}"#).await.status,
        429
    );
    assert_eq!(app.user("POST", &path("/hold"), r#"{"seats":[2]}"#).await.status, 201);
}

#[tokio::test]
async fn a_file_gets_the_links_that_its_addresses_get() {
    let app = TestApp::new();
    let links = path("/promo/club/links");
    let known = app.staff("POST", &links, r#"{"members":["ann@example.org"]}"#).await;
    let link = known.json["data"][0]["link"].as_str().unwrap();

    let token = format!("authorization: Bearer {}", app.token(Role::Coordinator, 1));
    let headers = [token.as_str(), "content-type: text/csv", "accept: text/csv"];
    let file = "Patrons\nNo.;E-mail\n1;Ann@example.org\n2;=none";
    assert_eq!(
        app.send("POST", &links, &headers, file).await.text,
        format!("\u{feff}No.,E-mail,link\r\n1,Ann@example.org,{link}\r\n2,'=none,\r\n")
    );

    let unclear = app.send("POST", &links, &headers, "No.;Name\n1;Ann").await;
    assert_eq!(unclear.json["errors"][0]["pointer"], "?column", "{}", unclear.text);
}

#[tokio::test]
async fn only_a_wrong_code_is_a_guess_and_a_link_never_waits() {
    let app = TestApp::new();
    let members = r#"{"members":["ada"]}"#;
    let shared =
        app.as_role(Role::Coordinator, "POST", &path("/promo/SUMMER/links"), members).await;
    assert_eq!(shared.code(), "wrong_state");
    let links = app.as_role(Role::Coordinator, "POST", &path("/promo/club/links"), members).await;
    let link = links.json["data"][0]["link"].as_str().unwrap();
    let member = format!("boxoffice-member: {}", link.split_once("#code=CLUB&member=").unwrap().1);
    let read = async |code: &str, headers: &[&str]| {
        app.send("GET", &path(&format!("/code/{code}")), headers, "").await
    };

    assert_eq!(read("CLUB?in_person=true", &[]).await.status, 403);
    for _ in 0..10 {
        let right = read("summer", &[]).await;
        assert_eq!(right.json["amount"]["amount"], 300);
        assert_eq!(right.header("cache-control"), "private, no-store");
        assert_eq!(read("GONE", &[]).await.json["reason"], "used_up");
        assert_eq!(read("WINTER", &[]).await.json["reason"], "unknown");
    }
    for code in ["SUMMER", "GONE", "WINTER", "!"] {
        assert_eq!(read(code, &[]).await.status, 429, "{code}");
    }
    assert_eq!(read("club", &[&member]).await.status, 200);
    assert_eq!(read("club", &[&member[..member.len() - 2]]).await.json["reason"], "link_invalid");
}
