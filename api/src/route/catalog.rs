//! Routes of events, venues, seating plans, performers and search.

pub mod event_body;
mod event_bundles;
pub mod event_edit;
pub mod event_list;
pub mod event_terms;
pub mod events;
pub mod import;
pub mod layout;
pub mod linked_data;
pub mod managed_events;
pub mod performers;
pub mod search;
pub mod venues;
