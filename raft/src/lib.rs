//! Consensus for many groups per node over one shared log. Commands and replies are opaque bytes.
//!
//! ```text
//!  propose(command)            read_barrier()
//!      |                             |
//!  queue -> batcher                read rounds                     Group: the public handle
//!      |        \ not the leader     |
//!      | leader  `-- Forward --> peer's queue                      transport: one gRPC stream
//!      |                                                                      per peer and lane
//!      v                                                           handler: handles calls
//!  openraft core <------ Append / Vote / Install ------> peers     network: calls peers
//!      |         \
//!  log_store      adapter: apply -> StateMachine -> replies, digests, snapshots
//!      |                                    |
//!  log: one for all groups, one fdatasync     snapshot files
//! ```
//!
//! Reading order: `state_machine` (what a group replicates), `group` (how a command gets into the
//! log, and is applied), `log`, `peers` (the other nodes, and how they become a cluster), `node`.
//! Only this crate knows openraft, the peer protocol and the files of the log.

#![cfg_attr(test, allow(clippy::unwrap_used))]

pub mod disk;
pub mod entries;
pub mod env;
pub mod error;
pub mod group;
pub mod histogram;
pub mod log;
pub mod node;
pub mod options;
pub mod peers;
pub mod state_machine;
pub mod storage;
pub mod testing;
pub mod time;

mod blocking;
mod codec;
mod runtime;
mod snapshot;
mod transport;
mod types;

#[cfg(test)]
#[path = "../../tests/deadline.rs"]
mod _deadline;

pub use tokio::time::Instant;

/// Log filter: openraft warns of every call that an unreachable peer does not respond to. This
/// crate logs it once.
pub const LOG_FILTER: &str = "openraft=error";

mod proto {
    #![allow(missing_docs, clippy::all)]
    include!("../generated/boxoffice.peer.rs");
}
