//! Guests: their sessions and permissions.

use boxoffice_ledger::command::Role;
use serde_json::json;

use crate::fake::event_id;
use crate::harness::TestApp;

#[tokio::test]
async fn an_email_is_enough_to_book() {
    let app = TestApp::new();
    let opened = app
        .send(
            "POST",
            "/user/guest",
            &[],
            r#"{"email":" Gus@Example.org ","name":"Gus","refresh":true}"#,
        )
        .await;
    assert_eq!(opened.status, 201, "{}", opened.text);
    assert_eq!(
        (&opened.json["user"]["role"], &opened.json["user"]["email"]),
        (&json!("guest"), &json!("gus@example.org"))
    );
    assert_eq!(opened.json["refresh_token"], "refresh-1");

    let token = format!("authorization: Bearer {}", opened.json["access_token"].as_str().unwrap());
    let held = app
        .send(
            "POST",
            &format!("/event/{}/hold", event_id()),
            &[&token, "idempotency-key: k"],
            r#"{"seats":[1]}"#,
        )
        .await;
    assert_eq!(held.status, 201, "{}", held.text);

    for (method, path) in [("POST", "/key"), ("GET", "/user/transfer"), ("POST", "/user/password")]
    {
        let reply = app.send(method, path, &[&token, "idempotency-key: k"], "{}").await;
        assert_eq!((reply.status.as_u16(), reply.code()), (403, "forbidden"), "{path}");
    }

    let cookie = app.send("POST", "/user/guest", &[], r#"{"email":"gus@example.org"}"#).await;
    assert!(
        cookie.json.get("refresh_token").is_none()
            && cookie.header("set-cookie").contains("HttpOnly")
    );
    let bad = app.send("POST", "/user/guest", &[], r#"{"email":"nobody"}"#).await;
    assert_eq!(bad.json["errors"][0]["pointer"], "/email");
}

#[tokio::test]
async fn the_guest_role_cannot_be_assigned() {
    let app = TestApp::new();
    let user = boxoffice_ledger::ids::UserId(5);
    let reply = app
        .as_role(Role::Admin, "POST", &format!("/user/{user}/role"), r#"{"role":"guest"}"#)
        .await;
    assert_eq!(
        (reply.status.as_u16(), &reply.json["errors"][0]["pointer"]),
        (422, &json!("/role"))
    );
}
