//! The backend of the HTTP API: one trait, which `node` implements. It hides leaders, groups and
//! forwarding.
//!
//! A value that has the shape of its JSON is one type: the node fills it in, the handler returns
//! it, and the client reads it. Its doc comments are the descriptions in the OpenAPI document.

mod accounts;
mod archive;
mod backup;
mod booking;
mod brand;
mod bundles;
mod catalog;
mod changes;
mod cluster;
mod mail;
mod media;
mod payments;
mod queue;
mod queue_record;
mod shards;
mod tickets;
mod types;

pub use accounts::guests::*;
pub use accounts::identity::*;
pub use accounts::personal_data::*;
pub use accounts::staff::*;
pub use archive::*;
pub use backup::*;
pub use booking::hold::*;
pub use booking::moving_in::*;
pub use booking::prices::*;
pub use booking::promos::*;
pub use booking::sale::*;
pub use booking::seat_map::*;
pub use booking::waitlist::*;
pub use brand::*;
pub use bundles::*;
pub use catalog::events::*;
pub use catalog::import::*;
pub use catalog::reads::*;
pub use catalog::search::*;
pub use catalog::venues::*;
pub use changes::feed::*;
pub use changes::webhooks::*;
pub use cluster::cluster_status::*;
pub use cluster::inspection::*;
pub use cluster::members::*;
pub use cluster::metrics::*;
pub use cluster::status::*;
pub use mail::*;
pub use media::*;
pub use payments::house_export::*;
pub use payments::orders::*;
pub use payments::pay::*;
pub use payments::printed_number::*;
pub use payments::questions::*;
pub use payments::records::*;
pub use payments::refund::*;
pub use payments::types::*;
pub use queue::*;
pub use queue_record::*;
pub use shards::*;
pub use tickets::my_tickets::*;
pub use tickets::scan::*;
pub use tickets::seat_change::*;
pub use tickets::transfer::*;
pub use tickets::types::*;
pub use types::*;

/// All calls of the backend. Every call returns by the deadline of its context.
pub trait Backend:
    Events
    + Catalog
    + Booking
    + BoxOffice
    + MovingIn
    + Bundles
    + Orders
    + Questions
    + Refunds
    + Records
    + HouseExport
    + Tickets
    + SeatChanges
    + Transfers
    + Gates
    + Payments
    + PaymentMessages
    + PaymentRecords
    + Diagnostics
    + Identity
    + Team
    + Guests
    + PersonalData
    + Promotions
    + Pricing
    + Queues
    + Waitlists
    + Reads
    + Search
    + Imports
    + Emails
    + MediaLibrary
    + Branding
    + ChangeFeed
    + WebhookAdmin
    + Membership
    + Backups
    + Restores
    + ArchiveAdmin
    + Inspection
    + Shards
{
}
