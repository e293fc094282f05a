//! Commands for events, venues and seating plans.

pub mod event;
pub(crate) mod import;
pub(crate) mod venue;
