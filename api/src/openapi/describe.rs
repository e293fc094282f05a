//! The hand-written descriptions of the routes, grouped by tag: one entry per route, in the modules below. To describe a new route,
//! add an entry to the list of its tag. A test names every route that has none.

mod account;
mod backup;
mod booking;
mod catalog;
mod change;
mod event;
mod gate;
mod guest;
mod media;
mod member;
mod node;
mod price;
mod promo;
mod queue;
mod search;
mod session;
mod ticket;

use super::operation::Operation;

/// A group of routes.
pub struct Tag {
    pub name: &'static str,
    pub text: &'static str,
    pub operations: Vec<Operation>,
}

/// All tags, in the order of the document.
pub fn tags() -> Vec<Tag> {
    let tag = |name, text, operations| Tag { name, text, operations };
    vec![
        tag("Events", "Events, their sales and their seats, with live updates.", event::operations()),
        tag("Search", "Full-text search, suggestions, and imports of events.", search::operations()),
        tag("Booking", "Holds, payments, orders and refunds.", booking::operations()),
        tag(
            "Queues",
            "Waiting rooms of events with more interest than seats, the draw of the order, and waiting lists of sold-out events.",
            queue::operations(),
        ),
        tag("Promotions", "Promo codes, and allocations: seats that require a promo code.", promo::operations()),
        tag("Prices", "Current prices, price policies, and the history of price changes.", price::operations()),
        tag("Tickets", "The caller's tickets, and their transfer to other people.", ticket::operations()),
        tag("Gates", "Online and offline scans of tickets, and their statistics.", gate::operations()),
        tag("Catalog", "Venues with their seating plans, and performers.", catalog::operations()),
        tag("Images", "Images and posters of events.", media::operations()),
        tag("Accounts", "Accounts with their password, e-mail address and role, and API keys.", account::operations()),
        tag("Guests", "Purchases with an e-mail address and without a password.", guest::operations()),
        tag("Sessions", "Log-in, refresh and log-out.", session::operations()),
        tag("Changes", "The change feed, and webhooks.", change::operations()),
        tag("Cluster", "Nodes of the cluster, and leadership of its groups.", member::operations()),
        tag("Backups", "Full backups, and their status.", backup::operations()),
        tag("Nodes", "Health, metrics and diagnostics of a node, the audit trail, and web pages.", node::operations()),
    ]
}
