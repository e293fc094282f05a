//! Tests of the API against a backend in memory: every route, every problem, hostile input, roles,
//! live maps.
//!
//! They link the library. As unit tests, they would make the compiler generate all of its code a
//! second time.
#![allow(clippy::unwrap_used)]

mod accounts;
mod backup;
mod blanks;
mod body_limits;
mod booking;
mod catalog;
mod changes;
mod clients;
mod cluster;
mod fake;
mod harness;
mod inputs;
mod live;
mod media;
mod openapi;
mod pages;
mod payments;
mod problems;
mod queue;
mod roles;
mod routes;
mod server;
mod shop;
mod tickets;

#[path = "../../../tests/deadline.rs"]
mod _deadline;
