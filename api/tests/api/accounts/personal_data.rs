//! A new name, the export, and erasure.

use boxoffice_api::config::Rate;
use serde_json::json;

use crate::fake::identity::KEY;
use crate::harness::{TestApp, config};

#[tokio::test]
async fn a_name_is_checked_and_changed() {
    let app = TestApp::new();
    let renamed = app.user("PATCH", "/user", r#"{"name":"Ada King"}"#).await;
    assert_eq!((renamed.status.as_u16(), &renamed.json["name"]), (200, &json!("Ada King")));
    for body in [
        json!({"name": "x".repeat(121)}),
        json!({"name": "a\nb"}),
        json!({"name": "Ada", "role": "admin"}),
    ] {
        assert_eq!(app.user("PATCH", "/user", &body.to_string()).await.status, 422, "{body}");
    }
}

#[tokio::test]
async fn the_export_has_no_secrets_and_is_rate_limited() {
    let mut config = config();
    config.limits.mail = Rate { per_minute: 1, burst: 1 };
    let app = TestApp::with(config);
    let export = app.user("GET", "/user/export", "").await;
    assert_eq!(export.status, 200, "{}", export.text);
    assert!(export.header("cache-control").contains("no-store"));
    assert_eq!(
        (&export.json["user"]["email"], &export.json["other_emails"]),
        (&json!("ada@example.org"), &json!(["ada@old.example"]))
    );
    assert_eq!(
        (&export.json["sessions"][0]["address"], &export.json["keys"][0]["name"]),
        (&json!("192.0.2.1"), &json!("Shop"))
    );
    assert!(
        export.json["keys"][0].get("key").is_none()
            && export.json["tickets"][0]["object"] == "ticket"
    );
    assert_eq!(app.user("GET", "/user/export", "").await.code(), "rate_limited");
}

#[tokio::test]
async fn an_erasure_needs_the_password_and_clears_the_cookies() {
    let app = TestApp::new();
    assert_eq!(app.user("DELETE", "/user", "{}").await.status, 422);
    assert_eq!(
        app.user("DELETE", "/user", r#"{"password":"wrong"}"#).await.code(),
        "bad_credentials"
    );

    let refused = app.user("DELETE", "/user", r#"{"password":"has tickets"}"#).await;
    assert_eq!(
        (refused.status.as_u16(), &refused.json["reason"], refused.header("set-cookie")),
        (409, &json!("tickets"), "")
    );

    let erased = app.user("DELETE", "/user", r#"{"password":"correct horse"}"#).await;
    assert_eq!(erased.status, 204, "{}", erased.text);
    assert!(
        erased.header("set-cookie").starts_with("boxoffice_session=;"),
        "{}",
        erased.header("set-cookie")
    );
}

#[tokio::test]
async fn api_keys_have_no_access_to_personal_data() {
    let app = TestApp::new();
    let key = format!("authorization: Bearer {KEY}");
    for (method, path) in [("PATCH", "/user"), ("DELETE", "/user"), ("GET", "/user/export")] {
        assert_eq!(
            app.send(method, path, &[&key], "").await.code(),
            "forbidden",
            "{method} {path}"
        );
    }
}
