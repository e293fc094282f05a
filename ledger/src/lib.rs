//! The ledger: the deterministic state machines that the cluster replicates. No I/O, no clock, no
//! random source, no floats, no iteration in hash order.
#![no_std]
#![forbid(unsafe_code)]
#![cfg_attr(test, allow(clippy::unwrap_used))]
extern crate alloc;
#[cfg(test)]
extern crate std;

pub mod accounts;
pub mod audit;
pub mod blobs;
pub mod catalog;
pub mod codec;
pub mod command;
pub mod cow;
pub mod digest;
pub mod feature_level;
pub mod ids;
pub mod limits;
pub mod machine;
pub mod model;
pub mod money;
pub mod outbox;
pub mod outcome;
pub mod requests;
pub mod seats;
mod snapshot;
pub mod states;
pub mod testing;
pub mod time;
