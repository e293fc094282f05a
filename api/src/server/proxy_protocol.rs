//! Reads the client's address from the header that a TCP load balancer sends first on a connection:
//! version 2 of the PROXY protocol (<https://www.haproxy.org/download/3.0/doc/proxy-protocol.txt>).

use std::io;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

use tokio::io::{AsyncRead, AsyncReadExt};

const SIGNATURE: [u8; 12] = *b"\r\n\r\n\0\r\nQUIT\n";
/// Version and command, family, length.
const HEAD_BYTES: usize = SIGNATURE.len() + 4;
/// Longest variable part, in bytes: addresses, and extensions that are ignored.
const REST_BYTES_MAX: usize = 4096;

/// Reads the header. `None` for a connection of the load balancer itself, such as a health check.
///
/// # Errors
/// If the header is missing or malformed.
pub async fn read_client(stream: &mut (impl AsyncRead + Unpin)) -> io::Result<Option<IpAddr>> {
    let broken = || io::Error::new(io::ErrorKind::InvalidData, "missing PROXY protocol header");
    let mut head = [0; HEAD_BYTES];
    stream.read_exact(&mut head).await?;
    let [.., command, family, high, low] = head;
    let length = usize::from(u16::from_be_bytes([high, low]));
    if head[..SIGNATURE.len()] != SIGNATURE || command >> 4 != 2 || length > REST_BYTES_MAX {
        return Err(broken());
    }

    let mut rest = vec![0; length];
    stream.read_exact(&mut rest).await?;
    match (command & 0xf, family >> 4) {
        (0, _) => Ok(None),
        (1, 1) => Ok(Some(Ipv4Addr::from(*rest.first_chunk::<4>().ok_or_else(broken)?).into())),
        (1, 2) => Ok(Some(
            IpAddr::from(Ipv6Addr::from(*rest.first_chunk::<16>().ok_or_else(broken)?))
                .to_canonical(),
        )),
        _ => Err(broken()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn head(command: u8, family: u8, rest: &[u8]) -> Vec<u8> {
        let length = (rest.len() as u16).to_be_bytes();
        [&SIGNATURE[..], &[command, family], &length, rest, b"GET /"].concat()
    }

    #[tokio::test]
    async fn the_clients_address_is_read_and_nothing_after_the_head() {
        let four = [192, 0, 2, 7, 10, 0, 0, 1, 0, 80, 1, 187];
        let mut six = [0; 36];
        six[..4].copy_from_slice(&[0x20, 1, 0xd, 0xb8]);
        for (bytes, expected) in [
            (head(0x21, 0x11, &four), Some("192.0.2.7")),
            (head(0x21, 0x11, &[&four[..], b"more"].concat()), Some("192.0.2.7")),
            (head(0x21, 0x21, &six), Some("2001:db8::")),
            (head(0x20, 0, &[]), None),
        ] {
            let mut stream = &bytes[..];
            let client = read_client(&mut stream).await.unwrap();
            assert_eq!(client.map(|client| client.to_string()).as_deref(), expected);
            assert_eq!(stream, b"GET /");
        }

        for bytes in [
            b"GET / HTTP/1.1\r\nhost: x\r\n\r\n".to_vec(),
            head(0x11, 0x11, &four),
            head(0x21, 0x11, &[1, 2]),
            Vec::new(),
        ] {
            assert!(read_client(&mut &bytes[..]).await.is_err());
        }
    }
}
