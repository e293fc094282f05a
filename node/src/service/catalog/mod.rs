//! Events, venues, seating plans, performers and search.

pub mod event_input;
pub mod events;
pub mod import;
pub mod provisioning_worker;
mod reads;
mod search;
pub mod search_worker;
pub mod summaries_worker;
pub mod venues;
pub mod views_worker;
