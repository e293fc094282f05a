//! Events, venues, seating plans, performers and search.

pub mod events;
pub mod import;
pub mod reads;
pub mod search;
pub mod venues;
