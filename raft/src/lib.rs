//! Consensus for many groups per node over one shared log. Commands and replies are opaque bytes.
//!
//! ```text
//!  propose(command)            read_barrier()
//!      |                             |
//!  queue -> batcher                read rounds                     Group: the public handle
//!      |        \ not the leader     |
//!      | leader  `-- Forward --> peer's queue                      transport: one gRPC stream per peer and lane
//!      v                                                            handler: handles calls
//!  openraft core <------ Append / Vote / Install ------> peers      network: calls peers
//!      |         \
//!  log_store      adapter: apply -> StateMachine -> replies, digests, snapshots
//!      |                                    |
//!  log: one for all groups, one fdatasync     snapshot files
//! ```
//!
//! Reading order: `state_machine` (what a group replicates), `group` (what its users can do), `batcher` and `queue` (how a command gets
//! into the log), `adapter` and `log_store` (openraft's storage), `supervise` (opens and monitors a group), `membership` (the members of a
//! group), `address_book` (the nodes), `bootstrap` (how they become a cluster), `housekeeping`, `node`. Only this crate knows openraft,
//! the protobuf of the peer service, and the files of the log.

#![cfg_attr(test, allow(clippy::unwrap_used))]

pub mod histogram;
pub mod state_machine;
pub mod storage;
pub mod testing;

pub mod entries;
pub mod error;
pub mod group;
pub mod node;
pub mod options;

mod blocking;
mod codec;
pub mod peers;
mod runtime;
mod snapshot;
pub mod time;
mod transport;
mod types;

pub mod disk;
pub mod env;
pub mod log;

pub use tokio::time::Instant;

/// Log filter: openraft warns of every call that an unreachable peer does not respond to. This crate logs it once.
pub const LOG_FILTER: &str = "openraft=error";

mod proto {
    #![allow(missing_docs, clippy::all)]
    include!("../generated/boxoffice.peer.rs");
}

#[cfg(test)]
mod tests;
