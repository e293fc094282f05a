//! The resources of the API, one in each file: its routes with their descriptions, then its handlers, then its JSON types. `promo.rs` is
//! a typical one.

pub mod admin;
pub mod allocation;
pub mod archive;
pub mod backup;
pub mod change;
pub mod door_list;
pub mod event;
pub mod event_body;
pub mod event_edit;
pub mod event_list;
pub mod event_orders;
pub mod event_terms;
pub mod event_tickets;
pub mod gate;
pub mod guest;
pub mod hold;
pub mod import;
pub mod inspection;
pub mod key;
pub mod layout;
pub mod linked_data;
pub mod managed_events;
pub mod media;
pub mod member;
pub mod node;
pub mod order;
pub mod payment;
pub mod performer;
pub mod personal_data;
pub mod price;
pub mod price_policy;
pub mod promo;
pub mod queue;
pub mod queue_control;
pub mod queue_crowd;
pub mod queue_draw;
pub mod queue_pass;
pub mod refund;
pub mod report;
pub mod sale;
pub mod scan;
pub mod search;
pub mod seat;
pub mod session;
pub mod site;
pub mod staff;
pub mod ticket;
pub mod transfer;
pub mod user;
pub mod venue;
pub mod wait;
pub mod waitlist;
pub mod watch_socket;
pub mod watch_stream;
pub mod webhook;

use std::sync::LazyLock;

use crate::endpoint::Routes;

/// All routes, in the sections of the OpenAPI document.
pub static ROUTES: LazyLock<Routes> = LazyLock::new(|| {
    let mut routes = Routes::default();
    routes.tag(
        "Events",
        "Events, their sales and their seats, with live updates.",
        &[
            event::routes,
            event_list::routes,
            event_edit::routes,
            managed_events::routes,
            sale::routes,
            seat::routes,
            layout::routes,
            watch_socket::routes,
            watch_stream::routes,
        ],
    );
    routes.tag("Search", "Full-text search, suggestions, and imports of events.", &[search::routes, import::routes]);
    routes.tag("Booking", "Holds, payments, orders and refunds.", &[hold::routes, payment::routes, order::routes, refund::routes]);
    routes.tag(
        "Sales records",
        "The orders, tickets and takings of an event, for those who manage it.",
        &[event_orders::routes, event_tickets::routes, report::routes],
    );
    routes.tag(
        "Queues",
        "Waiting rooms of events with more interest than seats, the draw of the order, and waiting lists of sold-out events.",
        &[
            queue::routes,
            queue_pass::routes,
            queue_crowd::routes,
            queue_draw::routes,
            queue_control::routes,
            queue_control::limit_routes,
            wait::routes,
            waitlist::routes,
        ],
    );
    routes.tag("Promotions", "Promo codes, and allocations: seats that require a promo code.", &[promo::routes, allocation::routes]);
    routes.tag("Prices", "Current prices, price policies, and the history of price changes.", &[price::routes, price_policy::routes]);
    routes.tag("Tickets", "The caller's tickets, and their transfer to other people.", &[ticket::routes, transfer::routes]);
    routes.tag("Gates", "Online and offline scans of tickets, and their statistics.", &[scan::routes, gate::routes, door_list::routes]);
    routes.tag("Catalog", "Venues with their seating plans, and performers.", &[venue::routes, venue::layout_routes, performer::routes]);
    routes.tag("Images", "Images and posters of events.", &[media::routes]);
    routes.tag(
        "Accounts",
        "Accounts with their password, e-mail address, role and personal data, the staff, and API keys.",
        &[user::routes, personal_data::routes, staff::routes, key::routes],
    );
    routes.tag("Guests", "Purchases with an e-mail address and without a password.", &[guest::routes]);
    routes.tag("Sessions", "Log-in, refresh and log-out.", &[session::routes]);
    routes.tag("Changes", "The change feed, and webhooks.", &[change::routes, webhook::routes]);
    routes.tag("Cluster", "Nodes of the cluster, and leadership of its groups.", &[member::routes]);
    routes.tag("Backups", "Full backups, and their status.", &[backup::routes]);
    routes.tag("Archive", "Past events, which are kept in files instead of memory.", &[archive::routes]);
    routes.tag(
        "Nodes",
        "Health, metrics and diagnostics of a node, the audit trail, and web pages.",
        &[node::routes, inspection::routes, admin::routes, site::routes],
    );
    routes
});
