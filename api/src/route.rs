//! The resources of the API, one in each file: its routes with their descriptions, then its
//! handlers, then its JSON types. `booking/promos.rs` is a typical one.

mod accounts;
pub mod archive;
pub mod backup;
pub mod booking;
mod brand;
mod bundles;
pub mod catalog;
mod changes;
mod cluster;
mod mail;
pub mod media;
mod payments;
pub mod queue;
pub mod site;
mod tickets;

use std::sync::OnceLock;

use crate::endpoint::Routes;

/// All routes, in the sections of the OpenAPI document.
pub fn routes() -> &'static Routes {
    // Not a `LazyLock`: rustc generates all code that a static refers to, so it would compile every
    // handler again for the unit tests.
    static ROUTES: OnceLock<Routes> = OnceLock::new();
    ROUTES.get_or_init(collect)
}

#[expect(clippy::too_many_lines, reason = "it is a table")]
fn collect() -> Routes {
    let mut routes = Routes::default();
    routes.tag(
        "Events",
        "Events, their sales and their seats, with live updates.",
        &[
            catalog::events::routes,
            catalog::event_list::routes,
            catalog::event_edit::routes,
            catalog::managed_events::routes,
            booking::sale::routes,
            bundles::routes,
            booking::seat_map::routes,
            catalog::layout::routes,
            booking::watch_socket::routes,
            booking::watch_stream::routes,
        ],
    );
    routes.tag(
        "Search",
        "Full-text search, suggestions, and imports of events.",
        &[catalog::search::routes, catalog::import::routes],
    );
    routes.tag(
        "Booking",
        "Holds, answers to questions, payments, orders, refunds and changes of seats.",
        &[
            booking::hold::routes,
            booking::reservations::routes,
            booking::renewals::routes,
            payments::questions::routes,
            payments::pay::routes,
            payments::orders::routes,
            payments::refund::routes,
            booking::seat_change::routes,
        ],
    );
    routes.tag(
        "Sales records",
        "The orders, tickets and takings of events, for staff.",
        &[
            payments::order_search::routes,
            payments::records::routes,
            tickets::records::routes,
            payments::report::routes,
            payments::journal::routes,
            payments::house_export::routes,
            booking::off_sale::routes,
        ],
    );
    routes.tag(
        "Moving in",
        "Imports of the tickets and subscribers of another system.",
        &[booking::order_import::routes, booking::subscriber_list::routes],
    );
    routes.tag(
        "Queues",
        "Waiting rooms of events with more interest than seats, the draw of the order, and waiting \
         lists of sold-out events.",
        &[
            queue::routes,
            queue::pass::routes,
            queue::crowd::routes,
            queue::draw::routes,
            queue::control::routes,
            queue::control::limit_routes,
            queue::wait::routes,
            booking::waitlist::routes,
        ],
    );
    routes.tag(
        "Promotions",
        "Promo codes, and allocations: seats that require a promo code.",
        &[
            booking::promos::routes,
            booking::code::routes,
            booking::member_links::routes,
            booking::allocation::routes,
        ],
    );
    routes.tag(
        "Prices",
        "Current prices, price policies, and the history of price changes.",
        &[booking::prices::routes, booking::price_policy::routes],
    );
    routes.tag(
        "Tickets",
        "The caller's tickets, and their transfer to other people.",
        &[tickets::my_tickets::routes, tickets::code_check::routes, tickets::transfer::routes],
    );
    routes.tag(
        "Gates",
        "Online and offline scans of tickets, and their statistics.",
        &[tickets::scan::routes, tickets::gates::routes, tickets::door_list::routes],
    );
    routes.tag(
        "Catalog",
        "Venues with their seating plans, and performers.",
        &[catalog::venues::routes, catalog::venues::layout_routes, catalog::performers::routes],
    );
    routes.tag(
        "Images",
        "Images and posters of events, and the name, logo and colour of the house.",
        &[media::routes, brand::routes],
    );
    routes.tag(
        "Accounts",
        "Accounts with their password, e-mail address, role and personal data, the staff, \
         and API keys.",
        &[
            accounts::users::routes,
            accounts::personal_data::routes,
            accounts::staff::routes,
            accounts::totp::routes,
            accounts::keys::routes,
        ],
    );
    routes.tag(
        "Guests",
        "Purchases with an e-mail address and without a password.",
        &[accounts::guests::routes],
    );
    routes.tag("Sessions", "Log-in, refresh and log-out.", &[accounts::sessions::routes]);
    routes.tag("E-mails", "E-mails that were given up, and their repeat.", &[mail::routes]);
    routes.tag(
        "Changes",
        "The change feed, and webhooks.",
        &[changes::feed::routes, changes::webhooks::routes],
    );
    routes.tag(
        "Cluster",
        "Nodes of the cluster, and leadership of its groups.",
        &[cluster::members::routes],
    );
    routes.tag("Backups", "Full backups, and their status.", &[backup::routes]);
    routes.tag(
        "Archive",
        "Past events, which are kept in files instead of memory.",
        &[archive::routes],
    );
    routes.tag(
        "Nodes",
        "Health, metrics and diagnostics of a node, the audit trail, and web pages.",
        &[
            cluster::status::routes,
            cluster::inspection::routes,
            accounts::admin::routes,
            site::routes,
        ],
    );
    routes
}
