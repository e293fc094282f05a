//! The server: the only crate that depends on all others. `start.rs` wires a node together, `service/` implements the API, `workers/` run
//! in the background, and `replica.rs` connects the ledgers to Raft.

mod api_config;
pub mod archive;
pub mod backup;
mod beacon;
mod blocking;
pub mod certificates;
mod credentials;
mod disk_space;
mod download;
mod event_counters;
mod event_lists;
mod feed;
pub mod files;
pub mod fuzz;
pub mod inspect;
mod join_list;
mod journal;
mod mail;
pub mod media;
mod members;
pub mod new_id;
mod overload;
mod passwords;
pub mod payment;
pub mod permissions;
mod planted;
mod replica;
pub mod scheduling;
mod search_index;
pub mod secret;
mod service;
pub mod settings;
mod shared_settings;
pub mod sim;
pub mod start;
pub mod stderr;
pub mod telemetry;
mod tickets;
mod webhooks;
mod workers;

pub use beacon::check as check_beacon;
pub use credentials::first_admin_token;
pub use event_lists::local_time;
pub use mail::open as open_mailer;
pub use workers::local_day;
