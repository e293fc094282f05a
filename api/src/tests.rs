//! Tests of the API against a backend in memory: every route, every problem, hostile input, roles, live maps.

mod accounts;
mod backup;
mod booking;
mod catalog;
mod cluster;
pub mod fake;
pub mod harness;
mod payments;
mod queue;
mod server;
mod tickets;

mod changes;
mod clients;
mod inputs;
mod media;
mod pages;
mod problems;
mod roles;
mod routes;
mod shop;
