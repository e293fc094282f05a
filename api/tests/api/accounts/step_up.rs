//! Which requests need a second factor from the last five minutes.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

use boxoffice_api::backend::SecondFactor;
use boxoffice_api::config::ApiConfig;
use boxoffice_api::{StepUp, routes};
use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::UserId;
use serde_json::json;

use crate::fake::changes::webhook_id;
use crate::fake::event_id;
use crate::harness::{TestApp, config};
use crate::roles::path;

fn with_admin(config: ApiConfig, factor: SecondFactor) -> TestApp {
    let app = TestApp::with(config);
    app.fake.staff.set((Role::Admin, factor)).unwrap();
    app
}

fn required() -> ApiConfig {
    ApiConfig { requires_step_up: true, ..config() }
}

async fn refreshed(app: &TestApp) -> String {
    let reply = app.send("POST", "/session/refresh", &[], r#"{"refresh_token":"refresh-1"}"#).await;
    reply.json["access_token"].as_str().unwrap().to_owned()
}

async fn is_asked(app: &TestApp, token: &str, method: &str, path: &str, body: &str) -> bool {
    let token = format!("authorization: Bearer {token}");
    app.send(method, path, &[&token, "idempotency-key: k"], body).await.code() == "step_up_required"
}

#[tokio::test]
async fn the_code_of_a_log_in_counts_for_five_minutes() {
    let now_us = Arc::new(AtomicU64::new(config().now_us()));
    let clock = Arc::clone(&now_us);
    let config = ApiConfig { clock: Arc::new(move || clock.load(Relaxed)), ..required() };
    let app = with_admin(config, SecondFactor::Enabled);
    let body = r#"{"email":"ada@example.org","password":"correct horse","code":"287082"}"#;
    let session = app.send("POST", "/session", &[], body).await.json;
    let token = session["access_token"].as_str().unwrap();
    for (seconds, expected) in [(299, false), (1, true)] {
        now_us.fetch_add(seconds * 1_000_000, Relaxed);
        assert_eq!(is_asked(&app, token, "POST", "/key", "").await, expected);
    }
}

#[tokio::test]
async fn only_sessions_with_a_factor_are_asked_and_only_with_the_setting() {
    for (config, factor, expected) in [
        (required(), SecondFactor::Enabled, true),
        (required(), SecondFactor::None, false),
        (config(), SecondFactor::Enabled, false),
    ] {
        let app = with_admin(config, factor);
        let session = refreshed(&app).await;
        let from_secret = app.token(Role::Admin, 1);
        for route in routes().all.iter().filter(|route| matches!(route.step_up, StepUp::Always)) {
            let method = route.method.name();
            let path = path(route);
            assert_eq!(is_asked(&app, &session, method, &path, "").await, expected, "{path}");
            assert!(!is_asked(&app, &from_secret, method, &path, "").await, "{path}");
        }
    }
}

#[tokio::test]
async fn a_revocation_needs_no_code() {
    let app = with_admin(required(), SecondFactor::Enabled);
    let token = refreshed(&app).await;
    let role = format!("/user/{}/role", UserId(2));
    let webhook = format!("/webhook/{}", webhook_id());
    let gate = format!("/event/{}/gate", event_id());
    let series = "/series/league/gate".to_owned();
    for (method, path, body, expected) in [
        ("POST", &role, json!({"role": "seller"}), false),
        ("POST", &role, json!({"role": "admin"}), true),
        ("PATCH", &webhook, json!({"active": false}), false),
        ("PATCH", &webhook, json!({"active": true}), true),
        ("PATCH", &webhook, json!({"active": false, "url": "https://thief.example"}), true),
        ("POST", &series, json!({"name": "North", "users": [UserId(8).to_string()]}), false),
        ("POST", &series, json!({"name": "South", "users": [UserId(8).to_string()]}), true),
        ("POST", &gate, json!({"name": "North"}), false),
        ("POST", &gate, json!({"name": "North", "users": [UserId(77).to_string()]}), true),
    ] {
        let body = body.to_string();
        assert_eq!(is_asked(&app, &token, method, path, &body).await, expected, "{body}");
    }
}
