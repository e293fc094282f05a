//! The backend of the HTTP API: one trait, which `node` implements. It hides leaders, groups and forwarding.
//!
//! A value that has the shape of its JSON is one type: the node fills it in, the handler returns it, and the client reads it. Its doc
//! comments are the descriptions in the OpenAPI document.

mod archive;
mod backup;
mod booking;
mod catalog;
mod changes;
mod cluster_status;
mod diagnostics;
mod events;
mod gates;
mod guest;
mod holdings;
mod identity;
mod import;
mod inspection;
mod map;
mod measures;
mod media;
mod money;
mod nodes;
mod orders;
mod personal_data;
mod price;
mod promo;
mod queue;
mod reads;
mod records;
mod sale;
mod search;
mod shards;
mod team;
mod tickets;
mod types;
mod waitlist;
mod webhooks;

pub use archive::*;
pub use backup::*;
pub use booking::*;
pub use catalog::*;
pub use changes::*;
pub use cluster_status::*;
pub use diagnostics::*;
pub use events::*;
pub use gates::*;
pub use guest::*;
pub use holdings::*;
pub use identity::*;
pub use import::*;
pub use inspection::*;
pub use map::*;
pub use measures::*;
pub use media::*;
pub use money::*;
pub use nodes::*;
pub use orders::*;
pub use personal_data::*;
pub use price::*;
pub use promo::*;
pub use queue::*;
pub use reads::*;
pub use records::*;
pub use sale::*;
pub use search::*;
pub use shards::*;
pub use team::*;
pub use tickets::*;
pub use types::*;
pub use waitlist::*;
pub use webhooks::*;

/// All calls of the backend. Every call returns by the deadline of its context.
pub trait Backend:
    Events
    + Catalog
    + Booking
    + Orders
    + Records
    + Tickets
    + Transfers
    + Gates
    + Checkout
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
    + MediaLibrary
    + ChangeFeed
    + WebhookAdmin
    + Membership
    + Backups
    + ArchiveAdmin
    + Inspection
    + Shards
{
}
