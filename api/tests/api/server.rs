//! Tests of connections: TLS, limits, proxies, sockets and shutdown.

mod https;
mod limits;
mod origins;
mod proxies;
mod router;
mod shutdown;
pub mod sockets;
mod uploads;
