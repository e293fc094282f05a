//! The clients of the load generator.

pub mod client;
pub mod connection;
pub mod sender;
pub mod socket;
