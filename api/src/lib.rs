//! The HTTP API of a node: routes, JSON, live sockets and the web page. It calls the node through one trait and does not know leaders,
//! groups or forwarding.
//!
//! ```text
//! server -> dispatch (by the table in router) -> pipeline (limits, authentication, role, body, idempotency) -> route -> dyn Backend
//!                                                                                                  live <- Hub <- changes of the node
//! ```
//! axum provides types, WebSockets and server-sent events. Routing and checks are done here, on top of hyper.

#![cfg_attr(test, allow(clippy::unwrap_used))]

pub mod api;
pub mod auth;
pub mod backend;
pub mod bare_handler;
pub mod cache;
pub mod change_message;
pub mod changes;
#[cfg(feature = "client")]
pub mod client;
pub mod config;
pub mod edge;
pub mod error;
#[cfg(feature = "fuzz")]
pub mod fuzz;
pub mod live;
pub mod openapi;
pub mod pass;
pub mod server;
pub mod wire;

mod api_key;
mod audit_denials;
mod authenticate;
mod bounds;
mod calendar;
mod call;
mod check;
mod client_address;
mod compression;
mod connections;
mod cors;
mod cursor;
mod dispatch;
mod endpoint;
mod event_version;
mod exchange;
mod fast_path;
mod headers;
mod idempotency;
mod json;
mod layout;
mod limits;
mod metrics;
mod page_cache;
mod password;
mod pipeline;
mod poster;
mod proxy_protocol;
mod queue_page;
mod refusal;
mod request_log;
mod route;
mod router;
mod shedding;
mod wake;

#[cfg(test)]
mod tests;
