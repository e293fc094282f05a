//! The section `[tls]`: this node's certificates for connections to other nodes and to clients; and
//! the DNS name in a node's certificate.

use std::path::PathBuf;

use serde::{Deserialize, Serialize};

use crate::addresses::is_on_this_machine;
use crate::file::Config;
use crate::ids::{ClusterName, NodeId};

/// The section. Private keys are in separate files, never in the configuration.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct Tls {
    /// Allows connections between nodes on different machines without encryption and
    /// authentication. Only for networks that are protected by other means.
    pub insecure_peers: bool,
    /// Certificates for mutual TLS between nodes, from `boxoffice cluster cert`. Either all nodes
    /// have them or none. Nodes that other machines can reach need them, unless
    /// `tls.insecure_peers` is set.
    pub peers: Option<PeerCertificates>,
    /// The certificate for clients. With it, the address `http` serves HTTPS only.
    pub clients: Option<ClientCertificate>,
}

/// The files for connections between nodes: see `boxoffice cluster cert`.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct PeerCertificates {
    /// A PEM file with the certificate of the cluster's CA, or with two certificates while one CA
    /// replaces the other.
    pub ca: PathBuf,
    /// A PEM file with this node's certificate, from `boxoffice cluster cert node`. `{node}` stands
    /// for the node's number.
    pub certificate: PathBuf,
    /// A PEM file with the certificate's private key. `{node}` stands for the node's number.
    pub key: PathBuf,
}

/// The certificate for clients.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct ClientCertificate {
    /// A PEM file with the server's certificate, followed by the intermediate certificates.
    pub certificate: PathBuf,
    /// A PEM file with the certificate's private key.
    pub key: PathBuf,
}

/// The longest label of a DNS name, in bytes.
const LABEL_CHARS_MAX: usize = 63;
/// Digits in a label of a hexadecimal cluster id: an even number below the limit.
const LABEL_DIGITS: usize = 60;

/// The DNS name in a node's certificate: `node-<id>.<cluster>`. A cluster id that is not a valid
/// DNS label (it starts with a digit or a hyphen, ends with a hyphen, or is too long) is written in
/// hexadecimal, in as many labels as necessary, followed by the label `hex`. So the names of two
/// clusters always differ.
pub fn peer_name(cluster: &ClusterName, node: NodeId) -> String {
    let id = cluster.0.as_bytes();
    let is_label = id.first().is_some_and(u8::is_ascii_lowercase)
        && id.last() != Some(&b'-')
        && id.len() <= LABEL_CHARS_MAX;
    if is_label {
        return format!("node-{}.{cluster}", node.0);
    }
    let parts: Vec<String> = id
        .chunks(LABEL_DIGITS / 2)
        .map(|part| part.iter().map(|byte| format!("{byte:02x}")).collect())
        .collect();
    format!("node-{}.{}.hex", node.0, parts.join("."))
}

impl Config {
    /// All mistakes in the section.
    pub(crate) fn tls_errors(&self) -> Vec<String> {
        let mut found = Vec::new();
        let own = ("peer", &self.peer);
        let others = self.members.iter().map(|member| ("members: peer", &member.peer));
        let exposed =
            [own].into_iter().chain(others).find(|(_, address)| !is_on_this_machine(address));
        if let Some((name, address)) =
            exposed.filter(|_| self.tls.peers.is_none() && !self.tls.insecure_peers)
        {
            found.push(format!(
                "tls.peers: missing, but {name} = {address:?} is reachable from other machines: \
                 anyone who reaches this port could act as a node. Create certificates with \
                 `boxoffice cluster cert ca` and `boxoffice cluster cert node`, and set ca, \
                 certificate and key under [tls.peers]. If the network between the nodes is \
                 protected by other means, set insecure_peers = true under [tls] instead"
            ));
        }
        if self.tls.peers.is_some() && self.tls.insecure_peers {
            found.push(
                "tls.insecure_peers = true: conflicts with the certificates under [tls.peers]: \
                 remove one of them"
                    .into(),
            );
        }

        let own = self.members.iter().find(|member| member.node == self.node);
        if let Some(own) =
            own.filter(|own| self.tls.clients.is_some() && own.http.starts_with("http://"))
        {
            found.push(format!(
                "members: http = {:?} of node {}: use https://, because [tls.clients] is set",
                own.http, self.node.0
            ));
        }
        if self.tls.clients.is_none() && self.limits.proxies.is_empty() {
            let urls = [
                ("public_url", self.public_url.as_ref()),
                ("members: http", own.or(self.members.first()).map(|own| &own.http)),
            ];
            for (name, url) in urls.into_iter().filter_map(|(name, url)| {
                Some((name, url.filter(|url| url.starts_with("https://"))?))
            }) {
                found.push(format!(
                    "{name} = {url:?}: this node serves plain HTTP, and knows no proxy that adds \
                     TLS: name your load balancers in limits.proxies, or set certificate and key \
                     under [tls.clients]"
                ));
            }
        }
        found
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    const ONE: &str = include_str!("../examples/one-node.toml");
    const THREE: &str = include_str!("../examples/three-nodes.toml");

    #[test]
    fn names_are_dns_names_and_no_two_are_the_same() {
        let name = |id: &str| peer_name(&ClusterName(id.into()), NodeId(3));
        assert_eq!(name("arena"), "node-3.arena");
        assert_eq!(name("7"), "node-3.37.hex");
        let long = "x".repeat(64);
        let all = [
            "a",
            "a-b",
            "61",
            "hex",
            "-a",
            "a-",
            "-",
            "0x61",
            "612d62",
            &long,
            &"9".repeat(64),
            &"y".repeat(63),
        ];
        let names: BTreeSet<String> = all.iter().map(|id| name(id)).collect();
        assert_eq!(names.len(), all.len());

        for name in &names {
            assert!(name.len() <= 253);
            for label in name.split('.') {
                assert!(
                    (1..=63).contains(&label.len())
                        && !label.starts_with('-')
                        && !label.ends_with('-'),
                    "{name}"
                );
            }
            assert!(
                name.rsplit('.')
                    .next()
                    .unwrap()
                    .starts_with(|first: char| first.is_ascii_lowercase()),
                "{name}"
            );
        }
    }

    #[test]
    fn unencrypted_peers_must_be_allowed_explicitly() {
        let (before, after) = THREE.split_once("[tls.peers]").unwrap();
        let after = after.split_once("\n\n").unwrap().1;
        let without = format!("{before}{after}");
        let mistakes = Config::parse(&without).unwrap_err().0;
        assert!(
            mistakes.len() == 1
                && mistakes[0].contains("cluster cert")
                && mistakes[0].contains("insecure_peers"),
            "{mistakes:?}"
        );

        let said = format!("{without}\n[tls]\ninsecure_peers = true\n");
        Config::parse(&said).unwrap();
        assert_eq!(
            Config::parse(&format!("{THREE}\n[tls]\ninsecure_peers = true\n")).unwrap_err().0.len(),
            1
        );
        Config::parse(ONE).unwrap();
        let exposed = ONE.replacen("peer = \"127.0.0.1", "peer = \"0.0.0.0", 1);
        assert_eq!(
            Config::parse(&exposed).unwrap_err().0.len(),
            1,
            "one node that listens to everybody"
        );
    }

    #[test]
    fn an_https_address_needs_a_certificate_or_a_proxy() {
        let public = format!("public_url = 'https://tickets.example'\n{ONE}");
        let member = ONE.replace("http = \"http://", "http = \"https://");
        for (text, name) in [(&public, "public_url"), (&member, "members: http")] {
            let mistakes = Config::parse(text).unwrap_err().0;
            assert!(
                mistakes.len() == 1
                    && mistakes[0].starts_with(name)
                    && mistakes[0].contains("limits.proxies"),
                "{mistakes:?}"
            );
            Config::parse(&format!("{text}\n[limits]\nproxies = ['10.0.0.9']")).unwrap();
        }
    }

    #[test]
    fn addresses_of_this_machine_are_recognized() {
        for near in ["127.0.0.1:7580", "localhost:1", "[::1]:80", "127.8.9.1:2"] {
            assert!(is_on_this_machine(near), "{near}");
        }
        for far in [
            "0.0.0.0:1",
            "[::]:1",
            "10.0.0.1:1",
            "box.example.net:7580",
            "localhost.example.net:1",
            "",
        ] {
            assert!(!is_on_this_machine(far), "{far}");
        }
    }

    #[test]
    fn with_a_client_certificate_addresses_must_be_https() {
        let with = format!("{ONE}\n[tls.clients]\ncertificate = \"c\"\nkey = \"k\"\n");
        assert_eq!(Config::parse(&with).unwrap_err().0.len(), 1);
        let right = with.replace("http = \"http://", "http = \"https://");
        assert_eq!(Config::parse(&right).unwrap().tls.clients.unwrap().key, PathBuf::from("k"));
    }
}
