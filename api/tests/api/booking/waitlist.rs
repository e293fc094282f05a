//! Waiting lists of sold-out events.

use boxoffice_api::auth::pass::{Pass, Subject};
use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::UserId;
use serde_json::json;

use crate::fake::event_id;
use crate::harness::TestApp;

fn path() -> String {
    format!("/event/{}/waitlist", event_id())
}

#[tokio::test]
async fn a_buyer_joins_is_offered_seats_and_leaves() {
    let app = TestApp::new();
    let joined = app.user("POST", &path(), r#"{"quantity":2,"max_price":9900}"#).await;
    assert_eq!(joined.status, 200, "{}", joined.text);
    let entry = json!({
        "object": "waitlist_entry",
        "event": event_id().to_string(),
        "quantity": 2,
        "max_price": 9900,
        "position": 3,
    });
    assert_eq!(joined.json, entry);
    assert_eq!(app.fake.writes().last().unwrap(), "join_waitlist 2 Some(9900) false");

    app.user("POST", &format!("/event/{}/hold", event_id()), r#"{"seats":["A-1-2"]}"#).await;
    let own = app.user("GET", &path(), "").await;
    assert_eq!(
        (own.status.as_u16(), &own.json["position"], &own.json["offer"]["object"]),
        (200, &json!(null), &json!("hold"))
    );
    assert_eq!(own.json["offer"]["seats"][0]["seat"], "A-1-2", "{}", own.text);
    let all = app.user("GET", "/user/waitlist", "").await;
    assert_eq!((all.status.as_u16(), &all.json["data"]), (200, &json!([own.json])));
    assert_eq!(app.user("DELETE", &path(), "").await.status, 204);
    for quantity in [0, 51] {
        let refused = app.user("POST", &path(), &json!({"quantity": quantity}).to_string()).await;
        assert_eq!(
            (refused.status.as_u16(), &refused.json["errors"][0]["pointer"]),
            (422, &json!("/quantity"))
        );
    }
}

#[tokio::test]
async fn a_place_in_the_queue_counts_for_its_owner_only() {
    let app = TestApp::new();
    let passes = &app.api.state().passes;
    let token = format!("authorization: Bearer {}", app.token(Role::Customer, 1));
    let join = async |pass: &str| {
        let pass = format!("boxoffice-pass: {pass}");
        app.send("POST", &path(), &[&token, &pass, "idempotency-key: k"], r#"{"quantity":1}"#).await
    };
    let of = |email| {
        passes.issue(event_id(), Pass::Email(passes.person(event_id(), Subject::Email(email))))
    };
    assert_eq!(join(&of("ada@example.org")).await.status, 200);
    assert_eq!(app.fake.writes().last().unwrap(), "join_waitlist 1 None true");

    let session = passes.issue(event_id(), Pass::Session(UserId(1)));
    for (pass, code) in
        [(of("bob@example.org"), "other_person"), (session, "invalid"), ("x".into(), "invalid")]
    {
        let refused = join(&pass).await;
        assert_eq!(
            (refused.status.as_u16(), &refused.json["errors"][0]["code"]),
            (422, &json!(code)),
            "{pass}"
        );
    }
}
