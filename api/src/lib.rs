//! The HTTP API of a node: routes, JSON, live sockets and the web page. It calls the node through
//! one trait and does not know leaders, groups or forwarding.
//!
//! ```text
//! server -> api -> router (axum) -> middleware -> route/<resource> -> dyn Backend
//!            |                      (limits, authentication, role, body)
//!            `--> fast_path (joins, polls), shedding       live <- Hub <- changes of the node
//! ```

#![cfg_attr(test, allow(clippy::unwrap_used))]

pub mod auth;
pub mod backend;
pub mod beacon;
pub mod bugs;
pub mod cache;
pub mod changes;
pub mod client;
pub mod color;
pub mod config;
pub mod fuzz;
pub mod http;
pub mod limits;
pub mod live;
pub mod openapi;
pub mod outcomes;
pub mod pages;
pub mod server;
pub mod state;
pub mod wire;

pub use boxoffice_import::{days, zones};
pub use endpoint::export::csv_file;

// For `tests/api`, which checks every route.
pub use endpoint::step_up::StepUp;
pub use endpoint::{Access, Charge, Key, Route, Verb};
pub use route::routes;

mod endpoint;
mod layout;
mod metrics;
mod route;

#[cfg(test)]
#[path = "../../tests/deadline.rs"]
mod _deadline;

/// The lists of a house that moves in, as the backend gets them.
pub mod lists {
    pub use boxoffice_import::{message, sold, subscribers};
}
