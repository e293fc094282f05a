//! Attacks that are tried first: the entries of the list (tests/abuse-list.md) that no other
//! module tests.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use boxoffice_ledger::command::Role;
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::http::{Client, new_key};
use boxoffice_tests::people::{self, PASSWORD};
use boxoffice_tests::shop::{self, Terms};
use futures::future::join_all;
use serde_json::json;

use crate::shared::{buyer, cluster, coordinator};

fn unix_now() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).expect("after 1970").as_secs()
}

/// 8: one seat, fifty accounts, a thousand requests.
#[tokio::test]
async fn one_of_a_thousand_concurrent_holds_gets_the_seat() {
    let event = shop::put_on_sale(&coordinator(), &Terms::free(4)).await;
    let accounts: Vec<Client> = (0..50).map(|number| buyer(number % 3 + 1)).collect();
    let storm = accounts.iter().map(async |account| {
        let mut won = 0;
        for _ in 0..20 {
            match account.post(&format!("/event/{event}/hold"), &json!({"seats": [2]})).await.status
            {
                201 => won += 1,
                409 => {}
                other => panic!("{other}"),
            }
        }
        won
    });
    assert_eq!(join_all(storm).await.into_iter().sum::<u32>(), 1);
}

/// Many accounts with one card: it pays for two buyers, and the third is refused without a charge.
#[tokio::test]
async fn one_card_does_not_buy_the_house() {
    let event = shop::put_on_sale(
        &coordinator(),
        &Terms { per_user_limit: 2, ..Terms::free(12).priced(900) },
    )
    .await;
    let card = format!(
        "pm_test_card_{}",
        new_key().replace(|letter: char| !letter.is_ascii_alphanumeric(), "")
    );
    let held = async |buyer: &Client, first: u32| {
        let hold = shop::hold(buyer, &event, &[first, first + 1]).await.expect(201);
        format!("/event/{event}/hold/{}", shop::id(&hold))
    };
    for number in 0..2 {
        let buyer = buyer(u64::from(number) + 1);
        let path = held(&buyer, number * 2).await;
        assert_eq!(shop::pay_with(&buyer, &path, &card).await.status, 200);
    }

    let third = buyer(3);
    let path = held(&third, 4).await;
    assert_eq!(shop::pay_with(&third, &path, &card).await.problem(409, "card_limit")["limit"], 4);
    assert_eq!(third.get(&path).await.expect(200)["state"], "active", "the seats are still held");
    assert_eq!(
        shop::pay_with(&third, &path, &format!("{card}x")).await.status,
        200,
        "another card"
    );
}

/// The payment provider limits the number of requests. Otherwise, anyone could use it up with
/// payments for holds that they do not have.
#[tokio::test]
#[ignore = "campaign"]
async fn only_buyers_who_hold_seats_cause_requests_to_the_payment_provider() {
    let cluster =
        Cluster::start(Options { nodes: 1, ..Options::default() }).expect("the node starts");
    let terms = Terms { per_user_limit: 2, ..Terms::free(4).priced(900) };
    let event = shop::put_on_sale(&cluster.client(1, Role::Coordinator), &terms).await;
    let ada = cluster.client(1, Role::Customer);
    let eve = cluster.client(1, Role::Customer);
    let hold = shop::id(&shop::hold(&ada, &event, &[0]).await.expect(201));
    let calls = async || cluster.provider().calls().await;
    let before = calls().await;
    let _ = shop::pay(&eve, &event, &hold).await.problem(404, "not_found");
    assert_eq!(calls().await, before);
    let _ = shop::pay(&ada, &event, &hold).await.expect(200);
    assert!(calls().await > before);
}

/// 9 and 10: other people's holds are not visible, and a hold that has ended cannot be paid.
#[tokio::test]
async fn a_hold_is_paid_by_its_owner_and_while_it_lives() {
    let event = shop::put_on_sale(&coordinator(), &Terms::free(4)).await;
    let ada = buyer(1);
    let eve = buyer(2);
    let hold = shop::id(&shop::hold(&ada, &event, &[0]).await.expect(201));
    let path = format!("/event/{event}/hold/{hold}");
    let _ = shop::pay(&eve, &event, &hold).await.problem(404, "not_found");
    let _ = eve.get(&path).await.problem(404, "not_found");
    let _ = eve.post(&format!("{path}/extend"), &json!({})).await.problem(404, "not_found");
    let released = ada.delete(&path).await;
    assert!(matches!(released.status, 200 | 204), "{}", released.text);
    assert_eq!(shop::pay(&ada, &event, &hold).await.status, 410, "it was given back");
}

/// 12: forged, old or replayed messages of the payment provider.
#[tokio::test]
async fn webhooks_of_the_provider_need_a_valid_signature() {
    let client = Client::at(&cluster().url(1));
    let body = concat!(
        r#"{"id":"evt_forged","type":"payment_intent.succeeded","#,
        r#""data":{"object":{"id":"pi_1","object":"payment_intent"}}}"#
    );
    let send = async |signature: String| {
        let request =
            client.request("POST", "/payment/webhook").header("Content-Type", "application/json");
        client
            .send(request.header("Stripe-Signature", signature).body(body))
            .await
            .expect("a response")
    };
    let _ =
        send(format!("t={},v1={}", unix_now(), "0".repeat(64))).await.problem(401, "bad_signature");
    let _ = send(format!("t={},v1={}", unix_now() - 3600, "0".repeat(64)))
        .await
        .problem(401, "bad_signature");
    assert!(matches!(send("nonsense".into()).await.status, 400 | 401 | 422));

    let bare = client
        .request("POST", "/payment/webhook")
        .header("Content-Type", "application/json")
        .body(body);
    assert_eq!(client.send(bare).await.expect("a response").status, 400);
}

/// 15: seats that are held and released repeatedly.
#[tokio::test]
async fn repeated_unpaid_holds_cause_a_waiting_time() {
    let terms = Terms { more: json!({"abandoned_holds_max": 2}), ..Terms::free(6) };
    let event = shop::put_on_sale(&coordinator(), &terms).await;
    let hoarder = buyer(1);
    for seat in [0, 1] {
        let held = shop::hold(&hoarder, &event, &[seat]).await.expect(201);
        assert_eq!(
            hoarder.delete(&format!("/event/{event}/hold/{}", shop::id(&held))).await.status,
            204
        );
    }

    let refused = shop::hold(&hoarder, &event, &[2]).await;
    let seconds: u64 =
        refused.header("retry-after").and_then(|text| text.parse().ok()).expect("a time to wait");
    assert!((500..=600).contains(&seconds), "{seconds}");
    let _ = refused.problem(429, "too_soon");
    let other = buyer(2);
    let held = shop::hold(&other, &event, &[2]).await.expect(201);
    let _ = shop::pay(&other, &event, &shop::id(&held)).await.expect(200);
    assert_eq!(shop::seat_states(&other, &event, 6).await, [0, 0, 2, 0, 0, 0]);
}

/// 17: one account on a hundred devices.
#[tokio::test]
async fn a_limit_holds_on_a_hundred_devices() {
    let event =
        shop::put_on_sale(&coordinator(), &Terms { per_user_limit: 6, ..Terms::free(120) }).await;
    let one = cluster().new_token(Role::Customer);
    let devices = (0..100_u32).map(async |seat| {
        let device = Client::at(&cluster().url(u64::from(seat) % 3 + 1)).with_token(&one.token);
        let held = shop::hold(&device, &event, &[seat]).await;
        if held.status != 201 {
            assert_eq!(held.status, 409, "{}", held.text);
            return 0;
        }
        u32::from(shop::pay(&device, &event, &shop::id(&held.body)).await.status == 200)
    });
    assert_eq!(join_all(devices).await.into_iter().sum::<u32>(), 6);

    let sold = shop::seat_states(&buyer(1), &event, 120)
        .await
        .into_iter()
        .filter(|&state| state != 0)
        .count();
    assert_eq!(sold, 6);
}

/// 20: expensive search queries.
#[tokio::test]
async fn no_search_is_expensive() {
    let client = Client::at(&cluster().url(1));
    let nested = format!("{}a{}", "(".repeat(120), ")".repeat(120));
    for text in [
        "*:*",
        "a*a*a*a*a*a*",
        "/(a+)+$/",
        nested.as_str(),
        "a~2 b~2 c~2 d~2 e~2",
        "name:[* TO *]",
        "\"\"\"\"",
        "NOT NOT NOT a",
    ] {
        let path = format!(
            "/event/search/{}",
            text.bytes().map(|byte| format!("%{byte:02x}")).collect::<String>()
        );
        shop::assert_quick(text, Duration::from_secs(5), async || {
            let reply = client.get(&path).await;
            assert!(matches!(reply.status, 200 | 400 | 422), "{text}: {}", reply.text);
        })
        .await;
    }
}

/// 21: path traversal.
#[tokio::test]
async fn no_path_leads_elsewhere() {
    let client = buyer(1);
    for path in [
        "/event/..%2f..%2fadmin%2faudit",
        "//admin/audit",
        "/event/%c0%ae%c0%ae",
        "/event/1;x=y",
        "/./../status",
        "/event/%00",
        "/EVENT",
    ] {
        let reply = client.get(path).await;
        assert!(matches!(reply.status, 400 | 403 | 404), "{path}: {} {}", reply.status, reply.text);
        assert_ne!(reply.body["object"], "list", "{path}");
    }
}

/// 26: names with content for web pages, e-mails or headers.
#[tokio::test]
async fn names_are_text_and_nothing_else() {
    let staff = coordinator();
    let venue = shop::build_venue(&staff, 4).await;
    let named =
        |name: &str| shop::event_body(&venue, &Terms { name: name.into(), ..Terms::free(4) });
    for name in ["Two\r\nSet-Cookie: a=b", "bell\u{7}", "nul\u{0}", "turned \u{202e}round"] {
        let _ = staff.post("/event", &named(name)).await.problem(422, "validation_failed");
    }

    let script = "<script>alert(1)</script>";
    let event = shop::id(&staff.post("/event", &named(script)).await.expect(201));
    let shown = buyer(1).get(&format!("/event/{event}")).await;
    assert_eq!(shown.header("content-type"), Some("application/json"));
    assert_eq!(shown.header("x-content-type-options"), Some("nosniff"));
    assert_eq!(shown.body["name"], script, "kept as it is: clients show it as text");

    let page = Client::at(&cluster().url(1)).get("/").await;
    let policy = page.header("content-security-policy").expect("a policy");
    assert!(
        policy.contains("default-src 'none'") || policy.contains("script-src 'self'"),
        "{policy}"
    );
    assert!(
        !policy.contains("unsafe-inline") || !policy.contains("script-src 'self' 'unsafe-inline'"),
        "{policy}"
    );
}

/// 27: responses do not reveal whether an address has an account.
#[tokio::test]
async fn no_response_tells_who_has_an_account() {
    let client = Client::at(&cluster().url(1));
    let ada = people::register(&client, "ada").await;
    let nobody = people::new_email("nobody");
    let mut responses = Vec::new();
    for email in [&ada.email, &nobody] {
        let refused = people::log_in(&client, email, "not the password").await;
        let _ = refused.clone().problem(401, "bad_credentials");
        let forgot = client
            .send(client.request("POST", "/user/password/reset").json(&json!({"email": email})))
            .await
            .expect("a response");
        responses.push((
            refused.body["detail"].clone(),
            refused.body["title"].clone(),
            forgot.status,
            forgot.text,
        ));
    }
    assert_eq!(responses[0], responses[1]);
    assert_eq!(people::log_in(&client, &ada.email, PASSWORD).await.status, 201);
}

#[tokio::test]
async fn a_buyer_who_may_have_passed_an_offline_gate_cannot_refund_herself() {
    let more = json!({"starts_at": shop::in_an_hour(), "refunds": {"who": "buyer"}});
    let event = shop::put_on_sale(&coordinator(), &Terms { more, ..Terms::free(2) }).await;
    let ada = buyer(1);
    let order = shop::id(&shop::buy(&ada, &event, 0).await);
    let _ =
        ada.post(&format!("/order/{order}/refund"), &json!({})).await.problem(409, "wrong_state");
}
