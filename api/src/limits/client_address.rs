//! The client's address of a request. `X-Forwarded-For` is trusted only if our own proxies sent it.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};

use axum::http::{HeaderMap, HeaderValue};

use crate::config::Network;

/// The address of a client for which one of our proxies reports no readable address. All such
/// clients share one limit, and none is trusted.
pub const UNKNOWN: IpAddr = IpAddr::V4(Ipv4Addr::UNSPECIFIED);

/// The client of a request on a connection from `peer`: the last address in `X-Forwarded-For` that
/// is not one of our proxies. Also returns the address before it, which the client can forge.
pub fn client(headers: &HeaderMap, peer: IpAddr, proxies: &[Network]) -> (IpAddr, Option<IpAddr>) {
    let is_proxy = |address: IpAddr| proxies.iter().any(|network| network.contains(address));
    let values = headers.get_all("x-forwarded-for").iter().rev().map(HeaderValue::as_bytes);
    let names = values.flat_map(|value| value.rsplit(|byte| *byte == b',')).map(<[u8]>::trim_ascii);
    let mut addresses =
        names.filter(|name| !name.is_empty()).map(|name| address(name).unwrap_or(UNKNOWN));
    let mut nearest = peer;
    while is_proxy(nearest)
        && let Some(address) = addresses.next()
    {
        nearest = address;
    }
    (nearest, addresses.next())
}

/// Parses an address. Some proxies add the port or brackets.
fn address(name: &[u8]) -> Option<IpAddr> {
    let text = std::str::from_utf8(name).ok()?;
    let plain = text.strip_prefix('[').and_then(|text| text.strip_suffix(']')).unwrap_or(text);
    let address = plain
        .parse::<IpAddr>()
        .ok()
        .or_else(|| text.parse::<SocketAddr>().ok().map(|socket| socket.ip()));
    address.map(|address| address.to_canonical())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_our_proxies_are_believed() {
        let proxies = [Network::parse("10.0.0.0/8").unwrap(), Network::parse("fd00::/8").unwrap()];
        for (peer, forwarded, expected) in [
            ("192.0.2.1", &["198.51.100.7"][..], "192.0.2.1"),
            ("10.0.0.1", &["198.51.100.7"], "198.51.100.7"),
            ("10.0.0.1", &["1.1.1.1, 198.51.100.7, 10.0.0.2"], "198.51.100.7"),
            ("10.0.0.1", &["1.1.1.1", "198.51.100.7:4711"], "198.51.100.7"),
            ("fd00::1", &["[2001:db8::1]:80"], "2001:db8::1"),
            ("fd00::1", &["[2001:db8::1]"], "2001:db8::1"),
            // A client must not be taken for the proxy, which has no limit.
            ("10.0.0.1", &["1.1.1.1, nonsense"], "0.0.0.0"),
            ("10.0.0.1", &["1.1.1.1, unknown, 10.0.0.9"], "0.0.0.0"),
            ("10.0.0.1", &["\u{ff}, 198.51.100.7"], "198.51.100.7"),
            ("10.0.0.1", &["7.7.7.7", "\u{ff}, 198.51.100.7,"], "198.51.100.7"),
            ("10.0.0.1", &[], "10.0.0.1"),
        ] {
            let mut headers = HeaderMap::new();
            for value in forwarded {
                headers
                    .append("x-forwarded-for", HeaderValue::from_bytes(value.as_bytes()).unwrap());
            }
            assert_eq!(
                client(&headers, peer.parse().unwrap(), &proxies).0.to_string(),
                expected,
                "{peer} {forwarded:?}"
            );
        }
    }
}
