//! The table of all routes: method, path, access, scope, idempotency key, query parameters and handler.

use std::sync::Arc;

use boxoffice_ledger::command::{Role, Scope};

use crate::backend;
use crate::call::Call;
use crate::edge::Edge;
use crate::endpoint::{Access, Class, Key, Route, Running, Takes, Verb};
use crate::route::{
    admin, backup, change, event, guest, hold, import, inspection, key, list, media, member, payment_webhook, performer, price, promo,
    queue, queue_control, refund, sale, scan, search, seat, session, site, ticket, user, venue, wait, waitlist, watch_socket, watch_stream,
    webhook,
};
use boxoffice_import::UPLOAD_BYTES_MAX;

/// Largest request body, in bytes; a seating plan may be larger.
pub const BODY_BYTES_MAX: usize = 64 * 1024;

const PUBLIC: Access = Access::Public;
const OPTIONAL: Access = Access::Optional;
/// Includes guests, who buy without a password.
const GUEST: Access = Access::Role(Role::Guest);
const USER: Access = Access::Role(Role::Customer);
const COORDINATOR: Access = Access::Role(Role::Coordinator);
const OPERATOR: Access = Access::Role(Role::Operator);
const ADMIN: Access = Access::Role(Role::Admin);
/// May scan tickets. The backend checks for which events.
const GATE: Access = Access::Role(Role::Gate);

const NO_SCOPE: Option<Scope> = None;
const BOOK: Option<Scope> = Some(Scope::Book);
const TICKETS: Option<Scope> = Some(Scope::Tickets);
const EVENTS: Option<Scope> = Some(Scope::Events);
const SCAN: Option<Scope> = Some(Scope::Scan);
const OPERATE: Option<Scope> = Some(Scope::Operate);

const PAGE: &[&str] = &["limit", "cursor"];
const LIST: &[&str] = &[
    "limit",
    "cursor",
    "sort",
    "city",
    "category",
    "venue",
    "performer",
    "from",
    "to",
    "currency",
    "min_price",
    "max_price",
    "available",
    "on_sale",
    "expand",
];
const FIND: &[&str] = &[
    "limit",
    "cursor",
    "city",
    "category",
    "venue",
    "performer",
    "from",
    "to",
    "currency",
    "min_price",
    "max_price",
    "available",
    "on_sale",
    "facets",
    "expand",
];
const SEARCH: &[&str] = &[
    "q",
    "limit",
    "cursor",
    "city",
    "category",
    "venue",
    "performer",
    "from",
    "to",
    "currency",
    "min_price",
    "max_price",
    "available",
    "on_sale",
    "facets",
    "expand",
];
const SEATS: &[&str] = &["section", "state", "max_price", "as_of", "limit", "cursor"];

const CHANGES: &[&str] = &["after", "group", "event", "type", "limit", "follow"];

type Run = fn(Arc<Edge>, Call) -> Running;

const fn get(path: &'static str, access: Access, scope: Option<Scope>, query: &'static [&'static str], run: Run) -> Route {
    Route { method: Verb::Get, path, access, scope, key: Key::None, class: Class::Normal, body_max: 0, takes: Takes::Json, query, run }
}

const fn write(method: Verb, path: &'static str, access: Access, scope: Option<Scope>, key: Key, run: Run) -> Route {
    Route { method, path, access, scope, key, class: Class::Normal, body_max: BODY_BYTES_MAX, takes: Takes::Json, query: &[], run }
}

const fn post(path: &'static str, access: Access, scope: Option<Scope>, run: Run) -> Route {
    write(Verb::Post, path, access, scope, Key::Required, run)
}

/// A write that any visitor can try. It hashes or checks secrets, so it has the rate limit of logins.
const fn tried(path: &'static str, key: Key, run: Run) -> Route {
    Route { class: Class::Login, ..write(Verb::Post, path, PUBLIC, NO_SCOPE, key, run) }
}

const fn probe(path: &'static str, run: Run) -> Route {
    Route { class: Class::Probe, ..get(path, PUBLIC, NO_SCOPE, &[], run) }
}

#[rustfmt::skip]
pub static ROUTES: &[Route] = &[
    get("/event", PUBLIC, NO_SCOPE, LIST, |edge, call| Box::pin(list::list(edge, call))),
    post("/event", COORDINATOR, EVENTS, |edge, call| Box::pin(event::create(edge, call))),
    write(Verb::Post, "/event/availability", PUBLIC, NO_SCOPE, Key::None, |edge, call| Box::pin(list::availability(edge, call))),
    get("/event/search", PUBLIC, NO_SCOPE, SEARCH, |edge, call| Box::pin(search::search(edge, call))),
    get("/event/search/{query}", PUBLIC, NO_SCOPE, FIND, |edge, call| Box::pin(search::search(edge, call))),
    get("/event/suggest", PUBLIC, NO_SCOPE, &["q", "limit"], |edge, call| Box::pin(search::suggest(edge, call))),
    get("/event/{id}", OPTIONAL, EVENTS, &["expand"], |edge, call| Box::pin(event::show(edge, call))),
    Route {
        body_max: import::IMPORT_BYTES_MAX,
        ..post("/event/import", COORDINATOR, EVENTS, |edge, call| Box::pin(import::import(edge, call)))
    },
    write(Verb::Patch, "/event/{id}", COORDINATOR, EVENTS, Key::Optional, |edge, call| Box::pin(event::change(edge, call))),
    post("/event/{id}/publish", COORDINATOR, EVENTS, |edge, call| Box::pin(event::publish(edge, call))),
    post("/event/{id}/postpone", COORDINATOR, EVENTS, |edge, call| Box::pin(event::postpone(edge, call))),
    post("/event/{id}/open", COORDINATOR, EVENTS, |edge, call| Box::pin(sale::open(edge, call))),
    post("/event/{id}/pause", COORDINATOR, EVENTS, |edge, call| Box::pin(sale::pause(edge, call))),
    post("/event/{id}/resume", COORDINATOR, EVENTS, |edge, call| Box::pin(sale::resume(edge, call))),
    post("/event/{id}/close", COORDINATOR, EVENTS, |edge, call| Box::pin(sale::close(edge, call))),
    post("/event/{id}/cancel", COORDINATOR, EVENTS, |edge, call| Box::pin(sale::cancel(edge, call))),
    post("/event/{id}/block", COORDINATOR, EVENTS, |edge, call| Box::pin(sale::block(edge, call))),

    post("/event/{id}/promo", COORDINATOR, EVENTS, |edge, call| Box::pin(promo::create(edge, call))),
    get("/event/{id}/promo", COORDINATOR, EVENTS, PAGE, |edge, call| Box::pin(promo::list(edge, call))),
    get("/event/{id}/promo/{promo}", COORDINATOR, EVENTS, &[], |edge, call| Box::pin(promo::show(edge, call))),
    write(Verb::Patch, "/event/{id}/promo/{promo}", COORDINATOR, EVENTS, Key::Optional, |edge, call| Box::pin(promo::change(edge, call))),
    post("/event/{id}/allocation", COORDINATOR, EVENTS, |edge, call| Box::pin(promo::allocate(edge, call))),
    get("/event/{id}/allocation", COORDINATOR, EVENTS, &[], |edge, call| Box::pin(promo::allocations(edge, call))),

    get("/event/{id}/price", PUBLIC, NO_SCOPE, &[], |edge, call| Box::pin(price::show(edge, call))),
    get("/event/{id}/price/history", PUBLIC, NO_SCOPE, &["level", "limit", "cursor"], |edge, call| Box::pin(price::history(edge, call))),
    write(Verb::Patch, "/event/{id}/price", COORDINATOR, EVENTS, Key::Optional, |edge, call| Box::pin(price::change(edge, call))),
    write(Verb::Post, "/event/{id}/price/preview", COORDINATOR, EVENTS, Key::None, |edge, call| Box::pin(price::preview(edge, call))),

    get("/event/{id}/queue", PUBLIC, NO_SCOPE, &[], |edge, call| Box::pin(queue::show(edge, call))),
    write(Verb::Post, "/event/{id}/queue", PUBLIC, NO_SCOPE, Key::None, |edge, call| Box::pin(queue::join(edge, call))),
    write(Verb::Post, "/event/{id}/queue/pass", OPTIONAL, BOOK, Key::None, |edge, call| Box::pin(queue::pass(edge, call))),
    write(Verb::Post, "/event/{id}/queue/enter", GUEST, BOOK, Key::None, |edge, call| Box::pin(queue::enter(edge, call))),
    get("/event/{id}/queue/draw", PUBLIC, NO_SCOPE, &[], |edge, call| Box::pin(queue::draw(edge, call))),
    get("/event/{id}/queue/tile/{tile}", PUBLIC, NO_SCOPE, &[], |edge, call| Box::pin(queue::tile(edge, call))),
    get("/event/{id}/queue/proof/{number}", PUBLIC, NO_SCOPE, &[], |edge, call| Box::pin(queue::proof(edge, call))),
    get("/event/{id}/queue/entry", PUBLIC, NO_SCOPE, PAGE, |edge, call| Box::pin(queue::entries(edge, call))),
    post("/event/{id}/queue/create", COORDINATOR, EVENTS, |edge, call| Box::pin(queue_control::create(edge, call))),
    post("/event/{id}/queue/pause", COORDINATOR, EVENTS, |edge, call| Box::pin(queue_control::pause(edge, call))),
    post("/event/{id}/queue/resume", COORDINATOR, EVENTS, |edge, call| Box::pin(queue_control::resume(edge, call))),
    post("/event/{id}/queue/drain", COORDINATOR, EVENTS, |edge, call| Box::pin(queue_control::drain(edge, call))),
    post("/event/{id}/queue/bypass", COORDINATOR, EVENTS, |edge, call| Box::pin(queue_control::bypass(edge, call))),
    post("/event/{id}/queue/beacon", COORDINATOR, EVENTS, |edge, call| Box::pin(queue_control::beacon(edge, call))),
    get("/event/{id}/queue/status", COORDINATOR, EVENTS, &[], |edge, call| Box::pin(queue_control::status(edge, call))),
    get("/event/{id}/wait", PUBLIC, NO_SCOPE, &[], |edge, call| Box::pin(wait::show(edge, call))),
    get("/event/{id}/wait/plain", PUBLIC, NO_SCOPE, &[], |edge, call| Box::pin(wait::plain(edge, call))),
    Route {
        takes: Takes::Form,
        ..write(Verb::Post, "/event/{id}/wait/plain", PUBLIC, NO_SCOPE, Key::None, |edge, call| Box::pin(wait::join(edge, call)))
    },

    post("/event/{id}/waitlist", USER, BOOK, |edge, call| Box::pin(waitlist::join(edge, call))),
    get("/event/{id}/waitlist", USER, BOOK, &[], |edge, call| Box::pin(waitlist::show(edge, call))),
    write(Verb::Delete, "/event/{id}/waitlist", USER, BOOK, Key::Optional, |edge, call| Box::pin(waitlist::leave(edge, call))),
    get("/user/waitlist", USER, BOOK, &[], |edge, call| Box::pin(waitlist::list(edge, call))),

    get("/event/{id}/sale", COORDINATOR, EVENTS, &[], |edge, call| Box::pin(refund::sale(edge, call))),

    get("/event/{id}/seat", PUBLIC, NO_SCOPE, SEATS, |edge, call| Box::pin(seat::map(edge, call))),
    get("/event/{id}/seat/live", PUBLIC, NO_SCOPE, &[], |edge, call| Box::pin(watch_socket::watch(edge, call))),
    get("/event/{id}/seat/stream", PUBLIC, NO_SCOPE, &["since"], |edge, call| Box::pin(watch_stream::watch(edge, call))),
    get("/event/{id}/poster.svg", OPTIONAL, EVENTS, &[], |edge, call| Box::pin(media::poster(edge, call))),
    get("/layout/{hash}", PUBLIC, NO_SCOPE, &[], |edge, call| Box::pin(seat::layout(edge, call))),

    post("/event/{id}/hold", GUEST, BOOK, |edge, call| Box::pin(hold::create(edge, call))),
    get("/event/{id}/hold/{hold}", GUEST, BOOK, &[], |edge, call| Box::pin(hold::show(edge, call))),
    write(Verb::Delete, "/event/{id}/hold/{hold}", GUEST, BOOK, Key::Optional, |edge, call| Box::pin(hold::release(edge, call))),
    post("/event/{id}/hold/{hold}/extend", GUEST, BOOK, |edge, call| Box::pin(hold::extend(edge, call))),
    post("/event/{id}/hold/{hold}/pay", GUEST, BOOK, |edge, call| Box::pin(hold::pay(edge, call))),


    get("/order/{id}", GUEST, TICKETS, &[], |edge, call| Box::pin(ticket::order(edge, call))),
    post("/order/{id}/refund", GUEST, BOOK, |edge, call| Box::pin(refund::of_order(edge, call))),
    post("/order/{id}/cancel", COORDINATOR, EVENTS, |edge, call| Box::pin(refund::cancel_order(edge, call))),
    post("/user/ticket/{id}/refund", GUEST, BOOK, |edge, call| Box::pin(refund::of_ticket(edge, call))),
    get("/payment/provider", PUBLIC, NO_SCOPE, &[], |edge, call| Box::pin(payment_webhook::provider(edge, call))),
    write(Verb::Post, "/payment/webhook", PUBLIC, NO_SCOPE, Key::None, |edge, call| Box::pin(payment_webhook::receive(edge, call))),
    get("/user/order", GUEST, TICKETS, PAGE, |edge, call| Box::pin(ticket::orders(edge, call))),
    get("/user/ticket", GUEST, TICKETS, &["limit", "cursor", "expand", "when", "event"], |edge, call| Box::pin(ticket::list(edge, call))),
    get("/user/ticket/{id}", GUEST, TICKETS, &["expand"], |edge, call| Box::pin(ticket::show(edge, call))),
    post("/user/ticket/{id}/transfer", USER, NO_SCOPE, |edge, call| Box::pin(ticket::offer(edge, call))),
    post("/user/ticket/{id}/reissue", GUEST, NO_SCOPE, |edge, call| Box::pin(ticket::reissue(edge, call))),
    write(Verb::Delete, "/user/ticket/{id}/transfer", USER, NO_SCOPE, Key::Optional, |edge, call| Box::pin(ticket::withdraw(edge, call))),
    get("/user/transfer", USER, TICKETS, &[], |edge, call| Box::pin(ticket::offers(edge, call))),
    post("/user/transfer/{id}/accept", USER, NO_SCOPE, |edge, call| Box::pin(ticket::accept(edge, call))),
    get("/.well-known/ticket-keys.json", PUBLIC, NO_SCOPE, &[], |edge, call| Box::pin(ticket::keys(edge, call))),

    write(Verb::Post, "/scan", GATE, SCAN, Key::None, |edge, call| Box::pin(scan::scan(edge, call))),
    get("/event/{id}/gate", GATE, SCAN, &[], |edge, call| Box::pin(scan::gate(edge, call))),
    post("/event/{id}/gate", COORDINATOR, EVENTS, |edge, call| Box::pin(scan::set_gate(edge, call))),
    write(Verb::Delete, "/event/{id}/gate/{name}", COORDINATOR, EVENTS, Key::Optional, |edge, call| Box::pin(scan::close_gate(edge, call))),
    Route {
        body_max: scan::UPLOAD_BYTES_MAX,
        ..write(Verb::Post, "/event/{id}/scan/offline", GATE, SCAN, Key::None, |edge, call| Box::pin(scan::upload(edge, call)))
    },
    get("/event/{id}/scan", COORDINATOR, EVENTS, PAGE, |edge, call| Box::pin(scan::report(edge, call))),
    get("/event/{id}/ticket", COORDINATOR, EVENTS, &["limit", "cursor", "state"], |edge, call| Box::pin(scan::tickets(edge, call))),

    tried("/user", Key::Required, |edge, call| Box::pin(user::register(edge, call))),
    get("/user", GUEST, NO_SCOPE, &[], |edge, call| Box::pin(user::show(edge, call))),
    post("/user/{id}/role", ADMIN, NO_SCOPE, |edge, call| Box::pin(user::set_role(edge, call))),
    Route { class: Class::Login, ..post("/user/password", USER, NO_SCOPE, |edge, call| Box::pin(user::change_password(edge, call))) },
    tried("/user/password/reset", Key::None, |edge, call| Box::pin(user::ask_reset(edge, call))),
    tried("/user/password/reset/confirm", Key::Required, |edge, call| Box::pin(user::reset_password(edge, call))),
    Route {
        class: Class::Login,
        ..write(Verb::Post, "/user/email", GUEST, NO_SCOPE, Key::None, |edge, call| Box::pin(user::ask_email(edge, call)))
    },
    write(Verb::Post, "/user/guest", PUBLIC, NO_SCOPE, Key::None, |edge, call| Box::pin(guest::open(edge, call))),
    tried("/user/guest/open", Key::None, |edge, call| Box::pin(guest::open_link(edge, call))),
    tried("/user/guest/claim", Key::Required, |edge, call| Box::pin(guest::claim(edge, call))),
    write(Verb::Post, "/user/guest/hand-over", USER, NO_SCOPE, Key::None, |edge, call| Box::pin(guest::hand_over(edge, call))),
    Route { access: OPTIONAL, ..tried("/user/email/confirm", Key::None, |edge, call| Box::pin(user::change_email(edge, call))) },

    tried("/session", Key::None, |edge, call| Box::pin(session::log_in(edge, call))),
    get("/session", GUEST, NO_SCOPE, &[], |edge, call| Box::pin(session::list(edge, call))),
    Route {
        query: &["all"],
        ..write(Verb::Delete, "/session", OPTIONAL, NO_SCOPE, Key::Optional, |edge, call| Box::pin(session::log_out(edge, call)))
    },
    write(Verb::Post, "/session/refresh", PUBLIC, NO_SCOPE, Key::None, |edge, call| Box::pin(session::refresh(edge, call))),
    write(Verb::Delete, "/session/{id}", GUEST, NO_SCOPE, Key::Optional, |edge, call| Box::pin(session::end(edge, call))),

    post("/key", USER, NO_SCOPE, |edge, call| Box::pin(key::create(edge, call))),
    get("/key", USER, NO_SCOPE, &[], |edge, call| Box::pin(key::list(edge, call))),
    write(Verb::Delete, "/key/{id}", USER, NO_SCOPE, Key::Optional, |edge, call| Box::pin(key::revoke(edge, call))),

    get("/admin/claim", PUBLIC, NO_SCOPE, &[], |edge, call| Box::pin(admin::claimed(edge, call))),
    tried("/admin/claim", Key::Required, |edge, call| Box::pin(admin::claim(edge, call))),
    post("/admin/key/rotate", ADMIN, NO_SCOPE, |edge, call| Box::pin(admin::rotate_key(edge, call))),
    get("/admin/audit", OPERATOR, OPERATE, &["group", "trail", "limit", "cursor"], |edge, call| Box::pin(admin::audit(edge, call))),
    get("/.well-known/jwks.json", PUBLIC, NO_SCOPE, &[], |edge, call| Box::pin(admin::public_keys(edge, call))),

    get("/venue", PUBLIC, NO_SCOPE, PAGE, |edge, call| Box::pin(venue::list(edge, call))),
    post("/venue", COORDINATOR, EVENTS, |edge, call| Box::pin(venue::create(edge, call))),
    get("/venue/{id}", PUBLIC, NO_SCOPE, &[], |edge, call| Box::pin(venue::show(edge, call))),
    write(Verb::Patch, "/venue/{id}", COORDINATOR, EVENTS, Key::Optional, |edge, call| Box::pin(venue::change(edge, call))),
    post("/venue/{id}/correction", COORDINATOR, EVENTS, |edge, call| Box::pin(venue::propose(edge, call))),
    Route {
        body_max: UPLOAD_BYTES_MAX, query: &["fix"],
        ..post("/venue/{id}/plan", COORDINATOR, EVENTS, |edge, call| Box::pin(venue::put_plan(edge, call)))
    },
    get("/performer", PUBLIC, NO_SCOPE, PAGE, |edge, call| Box::pin(performer::list(edge, call))),
    post("/performer", COORDINATOR, EVENTS, |edge, call| Box::pin(performer::create(edge, call))),
    get("/performer/{id}", PUBLIC, NO_SCOPE, &[], |edge, call| Box::pin(performer::show(edge, call))),
    write(Verb::Patch, "/performer/{id}", COORDINATOR, EVENTS, Key::Optional, |edge, call| Box::pin(performer::change(edge, call))),

    Route {
        body_max: backend::UPLOAD_BYTES_MAX, takes: Takes::Image,
        ..write(Verb::Post, "/media", COORDINATOR, EVENTS, Key::None, |edge, call| Box::pin(media::upload(edge, call)))
    },
    get("/media/{hash}", PUBLIC, NO_SCOPE, &["width"], |edge, call| Box::pin(media::show(edge, call))),
    get("/changes", COORDINATOR, EVENTS, CHANGES, |edge, call| Box::pin(change::follow(edge, call))),
    post("/webhook", COORDINATOR, EVENTS, |edge, call| Box::pin(webhook::create(edge, call))),
    get("/webhook", COORDINATOR, EVENTS, &[], |edge, call| Box::pin(webhook::list(edge, call))),
    get("/webhook/{id}", COORDINATOR, EVENTS, &[], |edge, call| Box::pin(webhook::show(edge, call))),
    write(Verb::Patch, "/webhook/{id}", COORDINATOR, EVENTS, Key::Optional, |edge, call| Box::pin(webhook::change(edge, call))),
    write(Verb::Delete, "/webhook/{id}", COORDINATOR, EVENTS, Key::Optional, |edge, call| Box::pin(webhook::delete(edge, call))),
    post("/webhook/{id}/rotate", COORDINATOR, EVENTS, |edge, call| Box::pin(webhook::rotate(edge, call))),
    post("/webhook/{id}/test", COORDINATOR, EVENTS, |edge, call| Box::pin(webhook::test(edge, call))),
    post("/webhook/{id}/replay", COORDINATOR, EVENTS, |edge, call| Box::pin(webhook::replay(edge, call))),
    get("/webhook/{id}/delivery", COORDINATOR, EVENTS, &[], |edge, call| Box::pin(webhook::deliveries(edge, call))),

    get("/cluster/member", OPERATOR, OPERATE, &[], |edge, call| Box::pin(member::list(edge, call))),
    post("/cluster/member", ADMIN, NO_SCOPE, |edge, call| Box::pin(member::invite(edge, call))),
    tried("/cluster/join", Key::Required, |edge, call| Box::pin(member::join(edge, call))),
    post("/cluster/member/{id}/drain", OPERATOR, OPERATE, |edge, call| Box::pin(member::drain(edge, call))),
    post("/cluster/member/{id}/undrain", OPERATOR, OPERATE, |edge, call| Box::pin(member::undrain(edge, call))),
    write(Verb::Delete, "/cluster/member/{id}", ADMIN, NO_SCOPE, Key::Optional, |edge, call| Box::pin(member::remove(edge, call))),
    write(Verb::Post, "/cluster/group/{group}/leader", OPERATOR, OPERATE, Key::None, |edge, call| Box::pin(member::lead(edge, call))),
    write(Verb::Post, "/cluster/rebalance", OPERATOR, OPERATE, Key::None, |edge, call| Box::pin(member::rebalance(edge, call))),
    write(Verb::Post, "/cluster/reset-time", OPERATOR, OPERATE, Key::None, |edge, call| Box::pin(member::reset_time(edge, call))),
    post("/backup", OPERATOR, OPERATE, |edge, call| Box::pin(backup::ask(edge, call))),
    get("/backup", OPERATOR, OPERATE, &[], |edge, call| Box::pin(backup::status(edge, call))),
    get("/backup/{id}", OPERATOR, OPERATE, &[], |edge, call| Box::pin(backup::show(edge, call))),

    get("/digest/{group}", OPERATOR, OPERATE, &["index"], |edge, call| Box::pin(admin::digest(edge, call))),
    get("/check/{group}", OPERATOR, OPERATE, &[], |edge, call| Box::pin(inspection::check(edge, call))),
    get("/log/{group}", OPERATOR, OPERATE, &["from", "limit"], |edge, call| Box::pin(inspection::log(edge, call))),
    get("/status", OPERATOR, OPERATE, &[], |edge, call| Box::pin(admin::status(edge, call))),
    probe("/healthz", |edge, call| Box::pin(admin::healthz(edge, call))),
    Route { access: OPTIONAL, ..probe("/metrics", |edge, call| Box::pin(admin::metrics(edge, call))) },
    probe("/readyz", |edge, call| Box::pin(admin::readyz(edge, call))),
    get("/", PUBLIC, NO_SCOPE, &[], |edge, call| Box::pin(site::page(edge, call))),
    get("/docs", PUBLIC, NO_SCOPE, &[], |edge, call| Box::pin(site::docs(edge, call))),
    get("/openapi.json", PUBLIC, NO_SCOPE, &[], |edge, call| Box::pin(site::openapi(edge, call))),
    get("/problem/{code}", PUBLIC, NO_SCOPE, &[], |edge, call| Box::pin(site::problem(edge, call))),
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_never_manage_accounts() {
        let private = ["/user/password", "/user/email", "/user/guest", "/session", "/key", "/admin/key"];
        let is_private = |route: &&Route| private.iter().any(|start| route.path.starts_with(start));
        assert!(ROUTES.iter().filter(is_private).all(|route| route.scope.is_none()));
    }
}
