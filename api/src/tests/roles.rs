//! Authorization: every route with every role, invalid tokens, cookies sent by other sites, and other people's objects.

use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::{OrderId, Slot, TicketId};

use super::fake::{event_id, image_id, performer_id, plan_hash, venue_id};
use super::harness::TestApp;
use crate::endpoint::{Access, Key, Route, Verb};
use crate::route::ROUTES;

/// The path of a route with ids that exist.
fn path(route: &Route) -> String {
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
    let path = if route.path.starts_with("/media") { route.path.replace("{hash}", &image) } else { route.path.to_owned() };
    let path = path.replace("{id}", &id).replace("{query}", "radio").replace("{hash}", &plan_hash().to_string());
    path.replace("{hold}", &boxoffice_ledger::ids::HoldId(5).to_string())
        .replace("{group}", "3")
        .replace("{code}", "internal")
        .replace("{promo}", "SUMMER")
        .replace("{tile}", "0")
        .replace("{number}", "0")
}

/// The least role that a route needs; `None` = public. This list is separate from the routes on purpose, so that a mistake in one of
/// them is noticed here.
fn expected(route: &Route) -> Option<Role> {
    match (route.method, route.path) {
        (Verb::Get, "/event/{id}/sale") | (Verb::Post, "/order/{id}/cancel") => Some(Role::Coordinator),
        (Verb::Get, "/docs" | "/openapi.json" | "/media/{hash}") | (Verb::Post, "/event/availability") => None,
        (Verb::Post, "/event/{id}/archive" | "/event/{id}/recall") => Some(Role::Operator),
        (Verb::Post, "/media") => Some(Role::Coordinator),
        (Verb::Post, "/cluster/join") => None,
        (Verb::Post, "/cluster/member" | "/cluster/bootstrap") | (Verb::Delete, "/cluster/member/{id}") => Some(Role::Admin),
        (_, path) if path == "/changes" || path.starts_with("/webhook") => Some(Role::Coordinator),
        (_, path) if path.starts_with("/event/{id}/promo") || path.starts_with("/event/{id}/allocation") => Some(Role::Coordinator),
        (_, path) if path.starts_with("/event/{id}/hold") => Some(Role::Guest),
        (Verb::Post, "/event/{id}/queue" | "/event/{id}/queue/pass" | "/event/{id}/wait/plain") => None,
        (Verb::Post, "/event/{id}/queue/enter") => Some(Role::Guest),
        (Verb::Get, "/event/{id}/queue/status" | "/event/{id}/queue/inside") => Some(Role::Coordinator),
        // Guests' accounts are deleted before seats may come back.
        (_, path) if path.ends_with("/waitlist") => Some(Role::Customer),
        (Verb::Post, "/user/guest" | "/user/guest/open" | "/user/guest/claim") => None,
        (Verb::Post, "/user/guest/hand-over") => Some(Role::Customer),
        // Guests can see what they bought and request refunds.
        (Verb::Get, "/user" | "/user/ticket" | "/user/ticket/{id}" | "/user/order" | "/order/{id}" | "/session") => Some(Role::Guest),
        (Verb::Post, "/user/ticket/{id}/refund" | "/user/ticket/{id}/reissue" | "/order/{id}/refund" | "/user/email") => Some(Role::Guest),
        (Verb::Delete, "/session/{id}") | (Verb::Patch, "/user") | (Verb::Get, "/user/export") => Some(Role::Guest),
        // It needs a password. Guests are erased automatically.
        (Verb::Delete, "/user") => Some(Role::Customer),
        (
            Verb::Get,
            "/healthz" | "/metrics" | "/readyz" | "/problem/{code}" | "/layout/{hash}" | "/.well-known/jwks.json" | "/admin/claim",
        ) => None,
        (Verb::Get, "/readyz/reads" | "/layout/{hash}/compact" | "/.well-known/ticket-keys.json" | "/payment/provider") => None,
        (Verb::Get, "/event/{id}/gate" | "/event/{id}/gate/ticket") => Some(Role::Gate),
        (Verb::Post, "/scan" | "/event/{id}/scan/offline" | "/event/{id}/scan/undo") => Some(Role::Gate),
        (Verb::Get, "/event/{id}/scan" | "/event/{id}/ticket" | "/event/{id}/order" | "/event/{id}/report") => Some(Role::Coordinator),
        (_, "/user/event" | "/event/{id}/waitlist/entry" | "/order/{id}/print" | "/order/{id}/resend" | "/layout") => {
            Some(Role::Coordinator)
        }
        (_, path) if path.starts_with("/user/ticket") || path.starts_with("/user/transfer") => Some(Role::Customer),
        (Verb::Get, path) if ["/event", "/venue", "/performer"].iter().any(|open| path.starts_with(open)) => None,
        (Verb::Post, "/user" | "/session" | "/session/refresh" | "/admin/claim") | (Verb::Delete, "/session") => None,
        (Verb::Post, "/payment/webhook") => None,
        (Verb::Post, "/user/password/reset" | "/user/password/reset/confirm" | "/user/email/confirm" | "/user/email/undo") => None,
        (Verb::Post, "/user/{id}/role" | "/admin/key/rotate") | (_, "/staff") => Some(Role::Admin),
        (_, path) if ["/session", "/key", "/user/password", "/user/email"].iter().any(|own| path.starts_with(own)) => Some(Role::Customer),
        (Verb::Delete, "/event/{id}" | "/event/{id}/gate/{name}") => Some(Role::Coordinator),
        (Verb::Post | Verb::Patch, path) if ["/event", "/venue", "/performer"].iter().any(|open| path.starts_with(open)) => {
            Some(Role::Coordinator)
        }
        _ => Some(Role::Operator),
    }
}

#[tokio::test]
async fn every_route_admits_the_expected_roles_only() {
    let app = TestApp::new();
    // Metrics are also open to trusted networks: `operators_look_at_the_node` tests them.
    for route in ROUTES.all.iter().filter(|route| route.path != "/metrics") {
        let least = expected(route);
        let required = if let Access::Role(role) = route.access { Some(role) } else { None };
        assert_eq!(required, least, "{} {}", route.method.name(), route.path);
        let anyone = app.send(route.method.name(), &path(route), &["idempotency-key: k"], "").await;
        // These return 401 for credentials in their bodies and cookies.
        let login = matches!(route.path, "/session" | "/session/refresh" | "/user/password") && route.method == Verb::Post;
        assert!(login || (anyone.status == 401) == least.is_some(), "{} {}: {}", route.method.name(), route.path, anyone.status);
        if least.is_some() {
            assert_eq!((anyone.code(), anyone.header("www-authenticate")), ("unauthenticated", "Bearer"));
        }
        for role in [Role::Guest, Role::Customer, Role::Gate, Role::Coordinator, Role::Operator, Role::Admin] {
            let reply = app.as_role(role, route.method.name(), &path(route), "").await;
            let allowed = least.is_none_or(|least| role >= least);
            assert_eq!(reply.code() != "forbidden", allowed, "{} {} as {role:?}", route.method.name(), route.path);
            assert!(reply.status != 401 || login, "{} {} as {role:?}", route.method.name(), route.path);
            assert!(reply.status != 500, "{} {} as {role:?}: {}", route.method.name(), route.path, reply.text);
        }
    }
}

#[tokio::test]
async fn writes_need_a_key_unless_they_are_harmless_to_repeat() {
    // Opening a session and mailing a link are harmless to repeat, and links and tokens work only once. A scan is identified by its
    // nonce, an image or a layout by its content, an event of the payment provider by its id, and a place in a queue by its person.
    let free = [
        "/event/availability",
        "/session",
        "/session/refresh",
        "/payment/webhook",
        "/user/password/reset",
        "/user/email",
        "/user/email/confirm",
        "/user/guest",
        "/user/guest/open",
        "/user/guest/hand-over",
        "/scan",
        "/event/{id}/scan/offline",
        "/event/{id}/price/preview",
        "/event/{id}/queue",
        "/event/{id}/queue/pass",
        "/event/{id}/queue/enter",
        "/event/{id}/wait/plain",
        "/media",
        "/layout",
        "/cluster/group/{group}/leader",
        "/cluster/bootstrap",
        "/cluster/rebalance",
        "/cluster/reset-time",
        "/archive/verify",
        "/archive/repair",
        "/event/{id}/archive",
        "/event/{id}/recall",
    ];
    for route in ROUTES.all.iter().filter(|route| route.method != Verb::Get) {
        if free.contains(&route.path) && route.method == Verb::Post {
            assert_eq!(route.key, Key::None, "{}", route.path);
            continue;
        }
        let optional = matches!(route.method, Verb::Patch | Verb::Delete);
        assert_eq!(route.key == Key::Optional, optional, "{} {}", route.method.name(), route.path);
        assert_eq!(route.key == Key::Required, !optional, "{} {}", route.method.name(), route.path);
    }
}

#[test]
fn keys_never_manage_accounts() {
    let private = ["/user/password", "/user/email", "/user/guest", "/session", "/key", "/admin/key", "/staff"];
    let is_private = |route: &&Route| private.iter().any(|start| route.path.starts_with(start));
    assert!(ROUTES.all.iter().filter(is_private).all(|route| route.scope.is_none()));
}

#[tokio::test]
async fn bad_tokens_are_refused_everywhere_alike() {
    let app = TestApp::new();
    let good = app.token(Role::Operator, 1);
    let other = super::harness::config();
    let foreign = TestApp::with(crate::config::ApiConfig { secret: [43; 32], ..other }).token(Role::Operator, 1);
    let (head, rest) = good.split_once('.').unwrap();
    let tampered = format!("{head}.f{}", &rest[1..]);
    for value in
        [format!("Bearer {foreign}"), format!("Bearer {tampered}"), "Bearer ".into(), "Bearer x".into(), format!("Basic {good}"), good]
    {
        for path in ["/status", "/event"] {
            let reply = app.send("GET", path, &[&format!("authorization: {value}")], "").await;
            assert_eq!((reply.status.as_u16(), reply.code()), (401, "unauthenticated"), "{path} {value}");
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
        let all: Vec<&str> = [cookie.as_str(), key].into_iter().chain(headers.iter().copied()).collect();
        let reply = app.send("POST", &hold, &all, r#"{"seats":[1]}"#).await;
        assert_eq!(reply.status.as_u16(), status, "{headers:?} {}", reply.text);
        assert_eq!(reply.code() == "cross_site", status == 403, "{headers:?}");
    }
    assert_eq!(app.send("GET", "/user", &[&cookie, "sec-fetch-site: cross-site"], "").await.status, 200);
    let stale = app.send("GET", "/event", &["cookie: boxoffice_session=old"], "").await;
    assert_eq!(stale.status, 200, "a stale cookie is a visitor");
    assert_eq!(stale.header("access-control-allow-origin"), "");
}

#[tokio::test]
async fn other_peoples_objects_are_not_found() {
    let app = TestApp::new();
    let hold = format!("/event/{}/hold", event_id());
    let own = app.user("POST", &hold, r#"{"seats":[1]}"#).await.json["id"].as_str().unwrap().to_owned();
    let token = format!("authorization: Bearer {}", app.token(Role::Customer, 2));
    let nothing = boxoffice_ledger::ids::HoldId(77).to_string();
    for (method, rest) in [("GET", ""), ("DELETE", ""), ("POST", "/extend"), ("POST", "/pay")] {
        let mut replies = Vec::new();
        for id in [&own, &nothing] {
            let reply = app.send(method, &format!("{hold}/{id}{rest}"), &[&token, "idempotency-key: k"], "").await;
            assert_eq!(reply.status.as_u16(), 404, "{method} {rest}");
            replies.push((reply.json["detail"].clone(), reply.json["title"].clone()));
        }
        assert_eq!(replies[0], replies[1], "a foreign object looks like none");
    }
}
