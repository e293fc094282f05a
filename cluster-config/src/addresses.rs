//! Finds addresses in a configuration that are well-formed, but cannot work.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, SocketAddrV4, SocketAddrV6};

use toml::Value;

use crate::file::Config;
use crate::mail::is_site;

pub const HOST_ADVICE: &str =
    "the host or port is not valid: an IPv6 address must be in brackets, as in [fd00::2]:7580";

/// Whether the host and the optional port of an address or a URL can be told apart.
pub fn has_valid_host(address: &str) -> bool {
    let authority = without_scheme(address)
        .split(['/', '?', '#'])
        .next()
        .and_then(|text| text.rsplit('@').next())
        .unwrap_or_default();
    let host = authority
        .rsplit_once(':')
        .filter(|(_, port)| port.parse::<u16>().is_ok())
        .map_or(authority, |(host, _)| host);
    match host.strip_prefix('[').and_then(|rest| rest.strip_suffix(']')) {
        Some(inner) => inner.split('%').next().is_some_and(|ip| ip.parse::<Ipv6Addr>().is_ok()),
        None => !host.is_empty() && !host.contains([':', '[', ']']),
    }
}

/// Checks the form `host:port` of a new node's address. The error says what is expected.
pub fn check_peer_address(peer: &str) -> Result<(), &'static str> {
    let has_port = peer
        .rsplit_once(':')
        .is_some_and(|(host, port)| !host.is_empty() && port.parse::<u16>().is_ok());
    if !has_port || !is_plain(peer) {
        return Err("must be an address such as host:7580");
    }
    if has_valid_host(peer) { Ok(()) } else { Err(HOST_ADVICE) }
}

/// The same for the URL at which clients reach it.
pub fn check_node_url(http: &str) -> Result<(), &'static str> {
    if !(http.starts_with("http://") || http.starts_with("https://")) || !is_plain(http) {
        return Err("must be a URL such as http://host:7480");
    }
    if has_valid_host(http) { Ok(()) } else { Err(HOST_ADVICE) }
}

/// Whether an address is printable ASCII without spaces, which every part of the cluster can parse.
fn is_plain(address: &str) -> bool {
    address.bytes().all(|byte| byte.is_ascii_graphic())
}

/// How a cluster whose nodes are on loopback gets nodes on other machines.
pub const MOVE_ADVICE: &str =
    "move to new machines with a backup: see \"Grow to three nodes\" in docs/one-server.md";

/// Whether only processes on this machine can reach an address `host:port`.
pub fn is_on_this_machine(address: &str) -> bool {
    let host = address.rsplit_once(':').map_or(address, |(host, _)| host).trim_matches(['[', ']']);
    host.trim_end_matches('.').eq_ignore_ascii_case("localhost")
        || host.parse::<IpAddr>().is_ok_and(|address| address.to_canonical().is_loopback())
}

/// Checks that a new node at `peer` and a member at `known` can call each other.
///
/// # Errors
/// When only one of them is on loopback. The text says what to do.
pub fn check_reachable(peer: &str, member: u64, known: &str) -> Result<(), String> {
    match (is_on_this_machine(peer), is_on_this_machine(known)) {
        (false, true) => Err(format!(
            "node {member} is at {known}, which a node at {peer} cannot reach, and a member's \
             address cannot change; {MOVE_ADVICE}"
        )),
        (true, false) => Err(format!(
            "node {member} at {known} cannot reach {peer}: give the address that the new node has \
             in the members' network"
        )),
        _ => Ok(()),
    }
}

impl Config {
    /// The mistakes, each with its remedy.
    pub(crate) fn address_errors(&self) -> Vec<String> {
        let mut found = Value::try_from(self).map(|all| host_errors("", &all)).unwrap_or_default();
        let has_port =
            self.peer.rsplit_once(':').is_some_and(|(_, port)| port.parse::<u16>().is_ok());
        if has_port && self.peer.parse::<SocketAddr>().is_err() {
            found.push(format!(
                "peer = {:?}: write an IP address to listen on, such as 0.0.0.0:7580 or [::]:7580",
                self.peer
            ));
        }
        if let Some(own) = self.members.iter().find(|member| member.node == self.node) {
            found.extend(family_error("peer", &self.peer, &own.peer));
            found.extend(family_error("http", &self.http, without_scheme(&own.http)));
        }

        for (place, member) in self.members.iter().enumerate() {
            let peer = &member.peer;
            let node = member.node.0;
            let is_odd =
                |letter: char| !letter.is_ascii_alphanumeric() && !"-_.:[]%".contains(letter);
            if self.members[..place]
                .iter()
                .any(|other| other.peer == *peer && other.node != member.node)
            {
                found.push(format!(
                    "members: peer = {peer:?} of node {node}: another node has this address: give \
                     each its own"
                ));
            } else if peer.contains(is_odd)
                || peer.parse::<SocketAddr>().is_ok_and(|address| address.ip().is_unspecified())
            {
                found.push(format!(
                    "members: peer = {peer:?} of node {node}: write the host and port at which \
                     other nodes reach it"
                ));
            }
        }

        for (name, address) in [("peer", Some(&self.peer)), ("probes", self.probes.as_ref())] {
            if address == Some(&self.http) && !self.http.ends_with(":0") {
                found.push(format!(
                    "{name} = {:?}: http has this address: use another port",
                    self.http
                ));
            }
        }
        if let Some(url) = self
            .public_url
            .as_ref()
            .filter(|url| !is_site(url) || without_scheme(url).contains(['/', '?', '#', '@']))
        {
            found.push(format!(
                "public_url = {url:?}: write https://host, without a path; the page works only at \
                 the root of a host"
            ));
        }
        found
    }
}

/// Checks every address and URL in a setting or section. The value is not repeated, because a URL
/// may contain a password.
fn host_errors(setting: &str, value: &Value) -> Vec<String> {
    let is_url = |text: &str| {
        ["http://", "https://", "smtp://", "smtps://"].iter().any(|scheme| text.starts_with(scheme))
    };
    let is_address = ["http", "peer", "probes", "members.peer"].contains(&setting);
    match value {
        Value::Table(all) => all
            .iter()
            .flat_map(|(name, one)| host_errors(format!("{setting}.{name}").trim_matches('.'), one))
            .collect(),
        Value::Array(all) => all.iter().flat_map(|one| host_errors(setting, one)).take(1).collect(),
        Value::String(text) if (is_address || is_url(text)) && !has_valid_host(text) => {
            vec![format!("{}: {HOST_ADVICE}", setting.replace("members.", "members: "))]
        }
        _ => Vec::new(),
    }
}

/// The mistake if a node listens on all IPv4 interfaces, but is called at that port with an IPv6
/// address.
fn family_error(name: &str, listen: &str, called: &str) -> Option<String> {
    let port = called.parse::<SocketAddrV6>().ok()?.port();
    let is_deaf = listen.parse() == Ok(SocketAddrV4::new(Ipv4Addr::UNSPECIFIED, port));
    is_deaf.then(|| {
        format!(
            "{name} = {listen:?} is IPv4 only, but members has {called} for this node: write \
             [::]:{port}"
        )
    })
}

/// A URL without its scheme and its trailing slashes.
fn without_scheme(url: &str) -> &str {
    url.split_once("://").map_or(url, |(_, rest)| rest).trim_end_matches('/')
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The mistakes of a node that listens on these addresses, and is called at an IPv6 address.
    fn mistakes(peer: &str, http: &str, url: &str) -> Vec<String> {
        let text = format!(
            "cluster = 'a'\nnode = 1\ndata_dir = 'data'\nsecret_file = 'secret'\npeer = '{peer}'\n\
             http = '{http}'\npublic_url = '{url}'\n\
             members = [{{ node = 1, peer = '[fd00::1]:7580', http = 'http://[fd00::1]:7480' }}]\n\
             tls = {{ insecure_peers = true }}\nlimits = {{ proxies = ['::1'] }}\n"
        );
        Config::parse(&text).err().map(|error| error.0).unwrap_or_default()
    }

    #[test]
    fn every_node_and_every_listener_needs_its_own_address() {
        let three = include_str!("../examples/three-nodes.toml");
        for (from, to, remedy) in [
            ("box2.example.net:7580", "box1.example.net:7580", "give each its own"),
            ("box2.example.net:7580", "0.0.0.0:7580", "at which other nodes reach it"),
            ("box2.example.net:7580", "box 2:7580", "at which other nodes reach it"),
            ("box2.example.net:7580", "fd00::2:7580", "in brackets"),
            ("0.0.0.0:7580", "0.0.0.0:7480", "use another port"),
        ] {
            let found = Config::parse(&three.replace(from, to)).unwrap_err().0;
            assert!(found.len() == 1 && found[0].contains(remedy), "{remedy}: {found:?}");
        }
    }

    #[test]
    fn loopback_and_other_machines_do_not_mix() {
        for near in ["127.0.0.2:1", "LOCALHOST:1", "[::1]:1", "[::ffff:127.0.0.1]:1"] {
            assert_eq!(check_reachable(near, 1, "127.0.0.1:2"), Ok(()));
            assert!(check_reachable("box2:1", 1, near).unwrap_err().contains("with a backup"));
            assert!(check_reachable(near, 1, "10.0.0.1:1").unwrap_err().contains("network"));
        }
        assert_eq!(check_reachable("box2:1", 1, "10.0.0.1:1"), Ok(()));
    }

    #[test]
    fn addresses_that_cannot_work_are_refused() {
        assert_eq!(mistakes("[::]:7580", "[::]:7480", "https://example.net/"), [""; 0]);
        assert_eq!(
            mistakes("[::]:7580", "127.0.0.1:7480", "https://example.net:8443"),
            [""; 0],
            "behind a proxy"
        );
        for (peer, http, url, remedy) in [
            ("0.0.0.0:7580", "[::]:7480", "https://example.net", "write [::]:7580"),
            ("[::]:7580", "0.0.0.0:7480", "https://example.net", "write [::]:7480"),
            ("[::]:7580", ":::7480", "https://example.net", "in brackets"),
            ("[::]:7580", "[::]:7480", "https://fd00::1", "in brackets"),
            ("box1:7580", "[::]:7480", "https://example.net", "write an IP address"),
            ("[::]:7580", "[::]:7480", "https://example.net/tickets", "without a path"),
            ("[::]:7580", "[::]:7480", "https://example.net?shop", "without a path"),
        ] {
            let found = mistakes(peer, http, url);
            assert!(found.len() == 1 && found[0].contains(remedy), "{remedy}: {found:?}");
        }
    }
}
