//! The connections of the load generator. Runs are prepared and checked with the typed client of
//! `api`.

pub mod connection;
pub mod sender;
pub mod socket;
