//! The HTTP API of a node: routes, JSON, live sockets and the web page. It calls the node through one trait and does not know leaders,
//! groups or forwarding.
//!
//! ```text
//! server -> api -> router (axum) -> middleware (limits, authentication, role, body) -> route/<resource> -> dyn Backend
//!            `--> fast_path (joins, polls), shedding                                       live <- Hub <- changes of the node
//! ```

#![cfg_attr(test, allow(clippy::unwrap_used))]

pub mod api;
pub mod auth;
pub mod backend;
pub mod bare_handler;
pub mod beacon;
pub mod cache;
pub mod change_message;
pub mod changes;
pub mod client;
pub mod config;
pub mod error;
pub mod fuzz;
pub mod live;
pub mod openapi;
pub mod palette;
pub mod pass;
pub mod password;
pub mod server;
pub mod state;
pub mod wire;

mod api_key;
mod assets;
mod audit_denials;
mod authenticate;
mod calendar;
mod check;
mod client_address;
mod compression;
mod connections;
mod content_policy;
mod cors;
mod cursor;
mod endpoint;
mod event_version;
mod exchange;
mod export;
mod extract;
mod fast_path;
mod forward;
mod headers;
mod idempotency;
mod json;
mod layout;
mod limits;
mod metrics;
mod middleware;
mod page_cache;
mod page_response;
mod poster;
mod proxy_protocol;
mod queue_page;
mod refusal;
mod request_log;
mod response;
mod route;
mod router;
mod shedding;
mod shop;
mod text;
mod visitor;
mod wake;

#[cfg(test)]
mod tests;
