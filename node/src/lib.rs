//! The server. `start.rs` wires a node together, and `replica.rs` connects the ledgers to Raft.
//! `service/AREA/` has the requests and workers of an area. `AREA/` has its files and its clients
//! of outside systems, and never names the service.

mod accounts;
mod alerts;
mod api_config;
pub mod archive;
pub mod backup;
mod booking;
mod brand;
mod catalog;
mod changes;
pub mod cluster;
pub mod convert;
mod download;
mod feed;
mod mail;
pub mod media;
pub mod new_id;
pub mod payments;
pub mod problems;
pub mod process;
mod queue;
mod replica;
mod service;
pub mod standby;
pub mod start;
pub mod testing;
mod texts;
mod tickets;
pub mod upgrade;

#[cfg(test)]
#[path = "../../tests/deadline.rs"]
mod _deadline;

pub use accounts::credentials::first_admin_token;
pub use catalog::event_lists::local_time;
pub use mail::open as open_mailer;
pub use service::base::workers::Worker;
pub use texts::Texts;
