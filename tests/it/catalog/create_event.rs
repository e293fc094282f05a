//! "Admins or event coordinators can add events": `POST /event`. After the response 201, the event
//! can be read and booked on every node.

use boxoffice_ledger::limits::DESCRIPTION_CHARS_MAX;
use boxoffice_ledger::model::questions::{
    CHOICE_CHARS_MAX, CHOICES_MAX, QUESTION_CHARS_MAX, QUESTIONS_MAX,
};
use boxoffice_tests::dates::dated;
use boxoffice_tests::http::new_key;
use boxoffice_tests::shop::{self, Terms};
use serde_json::{Value, json};

use super::corrections::club;
use crate::shared::{buyer, cluster, coordinator};

#[tokio::test]
async fn a_created_event_can_be_read_and_held_at_once_on_every_node() {
    let owner = coordinator();
    let venue = shop::build_venue(&owner, 3).await;
    for node in 1..=3 {
        // Created at one node, and used at all of them immediately.
        let creator = owner.moved_to(&cluster().url(node));
        let reply = shop::post_until_done(
            &creator,
            "/event",
            &new_key(),
            &shop::event_body(&venue, &Terms::free(3)),
        )
        .await;
        assert!(
            reply.header("location").is_some_and(|place| place.starts_with("/event/evt_")),
            "{:?}",
            reply.headers
        );
        let event = shop::id(&reply.expect(201));
        for other in 1..=3 {
            let held = shop::hold(&buyer(other), &event, &[other as u32 - 1]).await;
            assert_eq!(
                held.status, 201,
                "created at node {node}, held at node {other}: {}",
                held.text
            );
            let shown = buyer(other).get(&format!("/event/{event}")).await;
            assert_eq!(
                shown.status, 200,
                "created at node {node}, read at node {other}: {}",
                shown.text
            );
        }
    }
}

#[tokio::test]
async fn only_coordinators_create_events() {
    let venue = shop::build_venue(&coordinator(), 2).await;
    let body = shop::event_body(&venue, &Terms::free(2));
    let _ = buyer(1).post("/event", &body).await.problem(403, "forbidden");
    let nobody = boxoffice_tests::http::Client::at(&cluster().url(1)).post("/event", &body).await;
    assert_eq!(nobody.status, 401, "{}", nobody.text);
}

#[tokio::test]
async fn errors_point_to_the_wrong_fields() {
    let owner = coordinator();
    let venue = shop::build_venue(&owner, 2).await;
    for (field, value) in [
        ("name", json!("")),
        ("starts_at", json!("tomorrow")),
        ("currency", json!("EURO")),
        ("prices", json!([-1])),
        ("prices", json!([])),
        ("hold_ttl_s", json!(1)),
        ("venue", json!("ven_00000000000000000000000000")),
    ] {
        let mut body = shop::event_body(&venue, &Terms::free(2));
        body[field] = value.clone();
        let reply = owner.post("/event", &body).await;
        let problem = reply.problem(422, "validation_failed");
        let pointer = problem["errors"][0]["pointer"].as_str().unwrap_or_default();
        assert!(pointer.starts_with(&format!("/{field}")), "{field} = {value}: {problem}");
    }
}

#[tokio::test]
async fn seats_cannot_be_held_before_the_sale_opens() {
    let terms =
        Terms { more: json!({"on_sale_at": dated("YYYY-01-01T10:00:00Z")}), ..Terms::free(2) };
    let event = shop::put_on_sale(&coordinator(), &terms).await;
    let refused = shop::hold(&buyer(1), &event, &[0]).await;
    assert_eq!(
        (refused.status, refused.body["code"].as_str()),
        (409, Some("sale_not_open")),
        "{}",
        refused.text
    );
}

#[tokio::test]
async fn an_event_has_details_for_its_page() {
    let staff = coordinator();
    let organiser = json!({"name": "Opera North", "email": "box@example.org"});
    let more = json!({
        "organiser": organiser,
        "palette": "petrol",
        "min_age": 16,
        "on_sale_at": dated("YYYY-01-01T10:00:00Z"),
    });
    let venue = shop::build_venue(&staff, 2).await;
    let created = staff
        .post("/event", &shop::event_body(&venue, &Terms { more, ..Terms::free(2) }))
        .await
        .expect(201);
    assert_eq!(
        (&created["colors"]["background"], &created["min_age"]),
        (&json!("#0b3c49"), &json!(16))
    );
    let open = shop::id(
        &staff.post("/event", &shop::event_body(&venue, &Terms::free(2))).await.expect(201),
    );
    let soon = staff
        .get(&format!("/event?venue={venue}&sale_soon=true&consistency=linearizable"))
        .await
        .expect(200);
    assert_eq!(
        soon["data"].as_array().expect("a list").iter().map(shop::id).collect::<Vec<_>>(),
        [shop::id(&created)],
        "not {open}"
    );

    let change = async |path: String, body: Value| {
        let version =
            staff.get(&format!("{path}?consistency=linearizable")).await.expect(200)["version"]
                .clone();
        let request =
            staff.request("PATCH", &path).header("If-Match", format!("\"{version}\"")).json(&body);
        request.send().await.expect("a response").json::<Value>().await.expect("JSON")
    };
    let changed = change(format!("/event/{}", shop::id(&created)), json!({"min_age": 0})).await;
    assert_eq!(
        [&changed["min_age"], &changed["organiser"], &changed["palette"]],
        [&Value::Null, &organiser, &json!("petrol")]
    );
    assert_eq!(
        change(format!("/venue/{venue}"), json!({"address": "Quay 1"})).await["address"],
        "Quay 1"
    );
}

#[tokio::test]
async fn money_can_be_sent_as_it_was_read() {
    let staff = coordinator();
    let event = shop::put_on_sale(&staff, &Terms::free(2).priced(500)).await;
    let price = staff.get(&format!("/event/{event}")).await.expect(200)["prices"][0].take();
    let copy = async |money: &Value| {
        let body = json!({
            "copy_of": event,
            "starts_at": dated("YYYY-06-01T19:30:00Z"),
            "prices": [money],
            "pricing": [{"type": "tiers", "tiers": [{"price": money}]}],
            "refunds": {"keep_fixed": money},
            "ticket_types": [{"name": "Child", "amount": money}],
            "draft": true,
        });
        staff.post("/event", &body).await
    };
    let made = copy(&price).await.expect(201);
    for read in [&made["prices"][0], &made["refunds"]["keep_fixed"], &made["ticket_types"][0]] {
        assert_eq!(read["amount"], 500);
    }

    let dollars = copy(&json!({"amount": 500, "currency": "USD"})).await;
    assert_eq!(dollars.text.matches("mixed_currency").count(), 4, "{}", dollars.text);
    for field in ["decimals", "level"] {
        let wrong = json!({"amount": 500, "currency": "EUR", field: 1});
        let _ = copy(&wrong).await.problem(422, "validation_failed");
    }
}

#[tokio::test]
async fn an_event_may_have_its_longest_texts_in_chinese() {
    let text = |letters: usize, number: usize| format!("{}{number:02}", "剧".repeat(letters - 2));
    let choices = Vec::from_iter((0..CHOICES_MAX).map(|at| text(CHOICE_CHARS_MAX, at)));
    let question = |at| {
        let label = text(QUESTION_CHARS_MAX, at);
        json!({"label": label, "kind": "choice", "per": "ticket", "choices": choices})
    };
    let body = club(json!({
        "description": text(DESCRIPTION_CHARS_MAX, 0),
        "questions": Vec::from_iter((0..QUESTIONS_MAX).map(question)),
    }));
    let event = shop::post_until_done(&coordinator(), "/event", &new_key(), &body).await;
    assert_eq!(event.expect(201)["description"], body["description"]);
}
