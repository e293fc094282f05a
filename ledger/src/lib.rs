//! The ledger: the deterministic state machines that the cluster replicates. No I/O, no clock, no random source, no floats, no iteration in
//! hash order.
#![no_std]
#![forbid(unsafe_code)]
#![cfg_attr(test, allow(clippy::unwrap_used))]
extern crate alloc;
#[cfg(test)]
extern crate std;

pub mod accounts;
pub mod audit;
pub mod backups;
pub mod blobs;
pub mod catalog;
pub mod change;
pub mod codec;
pub mod command;
pub mod cow;
pub mod demand;
pub mod digest;
pub mod ids;
pub mod journal;
pub mod level;
pub mod limits;
pub mod machine;
pub mod members;
pub mod merkle;
pub mod money;
#[cfg(debug_assertions)]
pub mod next_level;
pub mod orders;
pub mod origin;
pub mod outbox;
pub mod outcome;
pub mod plan;
pub mod planted;
pub mod pricing;
pub mod promos;
pub mod queue;
pub mod requests;
pub mod seats;
mod snapshot;
pub mod states;
pub mod ticket_types;
pub mod tickets;
pub mod time;
pub mod visitors;
pub mod webhooks;

#[cfg(test)]
mod tables;
#[cfg(test)]
mod testing;
