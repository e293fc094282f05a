//! gRPC between nodes: one stream per peer and lane carries the calls of all groups. With mutual
//! TLS, both ends verify the certificate of the other node: `accept` for incoming connections,
//! `connect` for outgoing ones.

mod accept;
mod client;
mod connect;
mod server;
mod silence;

use std::time::Duration;

pub use accept::{PeerAcceptor, Security};
pub use client::GrpcPeers;
pub use server::serve;

/// Maximum size of a message, in bytes. Only an upload that is forwarded to another shard comes
/// near it.
const MESSAGE_BYTES_MAX: usize = 50 * 1024 * 1024;
/// HTTP/2 windows, in bytes: large enough that a stream never waits for a window on a local
/// network.
const WINDOW_BYTES: u32 = 8 * 1024 * 1024;
/// Maximum number of calls in flight on one stream.
const CALLS_MAX: usize = 4096;
/// A caller gives a connection up when nothing has arrived on it for this long. Each step of
/// opening it gets at least as long, so a peer can be reached with a round trip of several seconds.
const SILENCE_MAX: Duration = Duration::from_secs(5);
/// How often the called node shows that a connection works, also while a large request arrives.
const SIGN_OF_LIFE_EVERY: Duration = Duration::from_secs(1);
/// Timeout of a ping of HTTP/2, which waits behind all data that is in flight.
const KEEP_ALIVE_MAX: Duration = Duration::from_secs(300);
