//! Tests of connections: TLS, limits, proxies, sockets and shutdown.

mod https;
mod limits;
mod proxies;
mod shutdown;
pub mod sockets;
