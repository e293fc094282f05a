//! gRPC between nodes: one stream per peer and lane carries the calls of all groups. With mutual
//! TLS, both ends verify the certificate of the other node: `accept` for incoming connections,
//! `connect` for outgoing ones.

mod accept;
mod client;
mod connect;
mod server;

pub use accept::{PeerAcceptor, Security};
pub use client::GrpcPeers;
pub use server::serve;

/// Maximum size of a message, in bytes. Entries and chunks of snapshots stay well below.
const MESSAGE_BYTES_MAX: usize = 8 * 1024 * 1024;
/// HTTP/2 windows, in bytes: large enough that a stream never waits for a window on a local
/// network.
const WINDOW_BYTES: u32 = 8 * 1024 * 1024;
/// Maximum number of calls in flight on one stream.
const CALLS_MAX: usize = 4096;
