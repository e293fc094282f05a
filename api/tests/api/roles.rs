//! Authorization: every route with every role and scope, invalid tokens, cookies sent by other
//! sites, and other people's objects.

use boxoffice_api::backend::{Caller, Grant};
use boxoffice_api::{Key, Route, StepUp, Verb, routes};
use boxoffice_ledger::command::{Role, Scope};
use boxoffice_ledger::ids::{OrderId, Slot, TicketId, UserId};
use strum::VariantNames;

use super::fake::{event_id, image_id, performer_id, plan_hash, venue_id};
use super::harness::TestApp;

/// The path of a route with ids that exist.
pub fn path(route: &Route) -> String {
    let id = match route.path.split('/').nth(1) {
        Some("venue") => venue_id().to_string(),
        Some("performer") => performer_id().to_string(),
        Some("user") => TicketId::of_order(OrderId::for_tickets(1, Slot::new(9), 0), 0).to_string(),
        Some("cluster") => "1".to_owned(),
        Some("backup") => super::fake::backup::backup_id().to_string(),
        Some("webhook") => super::fake::changes::webhook_id().to_string(),
        _ => event_id().to_string(),
    };
    let image = image_id().to_string();
    let path = if route.path.starts_with("/media") {
        route.path.replace("{hash}", &image)
    } else {
        route.path.to_owned()
    };
    let path = path
        .replace("{id}", &id)
        .replace("{query}", "radio")
        .replace("{hash}", &plan_hash().to_string());
    path.replace("{hold}", &boxoffice_ledger::ids::HoldId(5).to_string())
        .replace("{group}", "3")
        .replace("/code/{code}", "/code/SUMMER")
        .replace("{code}", "internal")
        .replace("{promo}", "SUMMER")
        .replace("{key}", "league")
        .replace("{tile}", "0")
        .replace("{number}", "0")
}

#[tokio::test]
async fn every_route_admits_only_the_roles_and_scopes_of_its_row() {
    let app = TestApp::new();
    let table = include_str!("roles.txt").lines().filter(|line| !line.starts_with('#'));
    let rows: Vec<Vec<&str>> = table.map(|line| line.split_whitespace().collect()).collect();
    let mut callers = Vec::new();
    for role in Role::VARIANTS.iter().map(|name| name.parse().unwrap()) {
        for scope in Scope::ALL.map(Some).into_iter().chain([None]) {
            let caller = Caller { user: UserId(1), role };
            let scopes = scope.map(|scope| [scope].into_iter().collect());
            let grant = Grant {
                caller,
                version: None,
                session: None,
                scopes,
                factor_at: None,
                email_confirmed: None,
            };
            let state = app.api.state();
            callers.push((
                role,
                scope,
                state.tokens.grant(&grant, state.config.token_ttl, state.config.now_us()).unwrap(),
            ));
        }
    }

    for route in &routes().all {
        let method = route.method.name();
        let target = path(route);
        let row = rows
            .iter()
            .find(|row| row[..2] == [method, route.path])
            .unwrap_or_else(|| panic!("add {} to roles.txt", route.path));
        let least = row[2].parse::<Role>().ok();
        let needed: Vec<Scope> = row[3].split(',').filter_map(|name| name.parse().ok()).collect();
        let read = route.is_for_read_keys.then_some(Scope::Read);
        assert_eq!(Vec::from_iter(route.scope.into_iter().chain(read)), needed, "{row:?}");
        assert!(read.is_none() || route.method == Verb::Get, "{row:?}");
        let step_up = match route.step_up {
            StepUp::Never => "-",
            StepUp::Always => "always",
            StepUp::Unless(_) => "grant",
        };
        assert_eq!(step_up, row[4], "{row:?}");
        let charges = route.charges.iter().map(|charge| charge.into_str());
        assert_eq!(Vec::from_iter(charges), row[5..], "{row:?}");
        // The handler of the metrics decides by network: `operators_look_at_the_node` tests it.
        if route.path == "/metrics" {
            continue;
        }
        let anyone = app.send(method, &target, &["idempotency-key: k"], "").await;
        let needs_cookie = route.path == "/session/refresh";
        assert_eq!(anyone.code() == "unauthenticated", least.is_some() || needs_cookie, "{row:?}");
        for (role, scope, token) in &callers {
            let reply = app
                .send(
                    method,
                    &target,
                    &["idempotency-key: k", &format!("authorization: Bearer {token}")],
                    "",
                )
                .await;
            let is_allowed = least.is_none_or(|least| {
                *role >= least && scope.is_none_or(|one| needed.contains(&one))
            });
            assert_eq!(
                reply.code() != "forbidden",
                is_allowed,
                "{row:?} as {role:?} with {scope:?}"
            );
            assert!(
                needs_cookie || ![401, 429, 500].contains(&reply.status.as_u16()),
                "{row:?} as {role:?}: {}",
                reply.text
            );
        }
    }
    assert_eq!(rows.len(), routes().all.len(), "a row has no route");
}

#[tokio::test]
async fn writes_need_a_key_unless_they_are_harmless_to_repeat() {
    // Opening a session and mailing a link are harmless to repeat, and links and tokens work only
    // once. A scan is identified by its nonce, an image or a layout by its content, an event of the
    // payment provider by its id, and a place in a queue by its person.
    let free = [
        "/event/availability",
        "/session",
        "/session/refresh",
        "/session/step-up",
        "/payment/webhook",
        "/user/password/reset",
        "/user/email",
        "/user/email/confirm",
        "/user/totp",
        "/user/totp/confirm",
        "/user/guest",
        "/user/guest/open",
        "/user/guest/erase",
        "/user/guest/lookup",
        "/ticket/check",
        "/user/{id}/erase",
        "/scan",
        "/event/{id}/scan/offline",
        "/event/{id}/price/preview",
        "/event/{id}/promo/{promo}/links",
        "/event/{id}/queue/join",
        "/event/{id}/queue/pass",
        "/event/{id}/queue/enter",
        "/event/{id}/wait/plain",
        "/member-list",
        "/order-list",
        "/event/{id}/order/import",
        "/event/{id}/renewals/import",
        "/media",
        "/layout",
        "/cluster/group/{group}/leader",
        "/cluster/bootstrap",
        "/cluster/finalize",
        "/cluster/rebalance",
        "/cluster/reset-time",
        "/archive/verify",
        "/archive/repair",
        "/event/{id}/archive",
        "/event/{id}/recall",
        "/event/{id}/reservation/lookup",
    ];
    for route in routes().all.iter().filter(|route| route.method != Verb::Get) {
        if free.contains(&route.path) && route.method == Verb::Post {
            assert_eq!(route.key, Key::None, "{}", route.path);
            continue;
        }
        let optional = matches!(route.method, Verb::Put | Verb::Patch | Verb::Delete);
        assert_eq!(route.key == Key::Optional, optional, "{} {}", route.method.name(), route.path);
        assert_eq!(route.key == Key::Required, !optional, "{} {}", route.method.name(), route.path);
    }
}

#[test]
fn keys_never_manage_accounts() {
    let private = [
        "/user/password",
        "/user/email",
        "/user/guest",
        "/session",
        "/key",
        "/admin/key",
        "/staff",
    ];
    let is_private = |route: &&Route| private.iter().any(|start| route.path.starts_with(start));
    assert!(routes().all.iter().filter(is_private).all(|route| route.scope.is_none()));
}

#[tokio::test]
async fn bad_tokens_are_refused_everywhere_alike() {
    let app = TestApp::new();
    let good = app.token(Role::Operator, 1);
    let other = super::harness::config();
    let foreign = TestApp::with(boxoffice_api::config::ApiConfig { secret: [43; 32], ..other })
        .token(Role::Operator, 1);
    let (head, rest) = good.split_once('.').unwrap();
    let tampered = format!("{head}.f{}", &rest[1..]);
    for value in [
        format!("Bearer {foreign}"),
        format!("Bearer {tampered}"),
        "Bearer ".into(),
        "Bearer x".into(),
        format!("Basic {good}"),
        good,
    ] {
        for path in ["/status", "/event"] {
            let reply = app.send("GET", path, &[&format!("authorization: {value}")], "").await;
            assert_eq!(
                (reply.status.as_u16(), reply.code()),
                (401, "unauthenticated"),
                "{path} {value}"
            );
            assert_eq!(reply.json["detail"], "Send a valid access token.");
        }
    }
}

#[tokio::test]
async fn a_cookie_changes_things_only_from_our_own_pages() {
    let app = TestApp::new();
    let cookie = format!("cookie: boxoffice_session={}", app.token(Role::Customer, 1));
    let hold = format!("/event/{}/hold", event_id());
    let key = "idempotency-key: k";
    for (headers, status) in [
        (&["sec-fetch-site: same-origin"][..], 201),
        (&["sec-fetch-site: cross-site"][..], 403),
        (&["sec-fetch-site: same-site"][..], 403),
        (&["sec-fetch-site: none"][..], 403),
        (&["host: box.example", "origin: https://box.example"][..], 201),
        (&["host: box.example", "origin: https://evil.example"][..], 403),
        (&["host: box.example", "origin: null"][..], 403),
        (&["host: box.example"][..], 403),
    ] {
        let all: Vec<&str> =
            [cookie.as_str(), key].into_iter().chain(headers.iter().copied()).collect();
        let reply = app.send("POST", &hold, &all, r#"{"seats":[1]}"#).await;
        assert_eq!(reply.status.as_u16(), status, "{headers:?} {}", reply.text);
        assert_eq!(reply.code() == "cross_site", status == 403, "{headers:?}");
    }
    assert_eq!(
        app.send("GET", "/user", &[&cookie, "sec-fetch-site: cross-site"], "").await.status,
        200
    );

    let stale = app.send("GET", "/event", &["cookie: boxoffice_session=old"], "").await;
    assert_eq!(stale.status, 200, "a stale cookie is a visitor");
    assert_eq!(stale.header("access-control-allow-origin"), "");
}

#[tokio::test]
async fn other_peoples_objects_are_not_found() {
    let app = TestApp::new();
    let hold = format!("/event/{}/hold", event_id());
    let own =
        app.user("POST", &hold, r#"{"seats":[1]}"#).await.json["id"].as_str().unwrap().to_owned();
    let token = format!("authorization: Bearer {}", app.token(Role::Customer, 2));
    let nothing = boxoffice_ledger::ids::HoldId(77).to_string();
    for (method, rest) in [("GET", ""), ("DELETE", ""), ("POST", "/extend"), ("POST", "/pay")] {
        let mut replies = Vec::new();
        for id in [&own, &nothing] {
            let reply = app
                .send(method, &format!("{hold}/{id}{rest}"), &[&token, "idempotency-key: k"], "")
                .await;
            assert_eq!(reply.status.as_u16(), 404, "{method} {rest}");
            replies.push((reply.json["detail"].clone(), reply.json["title"].clone()));
        }
        assert_eq!(replies[0], replies[1], "a foreign object looks like none");
    }
}

#[tokio::test]
async fn over_https_only_cookies_with_a_prefix_count() {
    let app = TestApp::with(boxoffice_api::config::ApiConfig {
        secure_cookies: true,
        ..super::harness::config()
    });
    let opened = app
        .send("POST", "/session", &[], r#"{"email":"ada@example.org","password":"correct horse"}"#)
        .await;
    let cookie =
        opened.header("set-cookie").split(';').next().unwrap().strip_prefix("__Host-").unwrap();
    for (prefix, status) in [("__Host-", 200), ("", 401)] {
        assert_eq!(
            app.send("GET", "/user", &[&format!("cookie: {prefix}{cookie}")], "").await.status,
            status
        );
    }
}
