//! Sockets that buffer about as much as those of a real network. With the large packets of
//! loopback, the kernel would take megabytes from a sender before it has to wait.

use std::io;
use std::net::{Ipv4Addr, SocketAddr};
use std::os::fd::AsRawFd as _;

use tokio::net::{TcpListener, TcpSocket, TcpStream};

/// The payload of a TCP packet on Ethernet.
pub const PACKET_BYTES: usize = 1448;
const RECEIVE_BUFFER_BYTES: u32 = 64 * 1024;
/// Connections that may wait to be accepted.
const BACKLOG: u32 = 1024;

/// Listens on a free port of loopback.
pub fn listen() -> io::Result<TcpListener> {
    let socket = socket()?;
    socket.bind((Ipv4Addr::LOCALHOST, 0).into())?;
    socket.listen(BACKLOG)
}

pub async fn connect(target: SocketAddr) -> io::Result<TcpStream> {
    socket()?.connect(target).await
}

#[allow(unsafe_code)] // Only libc can set the size of packets.
fn socket() -> io::Result<TcpSocket> {
    let socket = TcpSocket::new_v4()?;
    socket.set_recv_buffer_size(RECEIVE_BUFFER_BYTES)?;

    let bytes = PACKET_BYTES as libc::c_int;
    let value = (&raw const bytes).cast();
    let length = size_of_val(&bytes) as libc::socklen_t;
    // SAFETY: the socket is open, and `value` points to `length` bytes that outlive the call.
    let status = unsafe {
        libc::setsockopt(socket.as_raw_fd(), libc::IPPROTO_TCP, libc::TCP_MAXSEG, value, length)
    };
    if status == 0 { Ok(socket) } else { Err(io::Error::last_os_error()) }
}
