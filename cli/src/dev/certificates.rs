//! The certificates of a development cluster: a CA in its data directory, and one certificate per node.

use std::path::Path;

use anyhow::Context;
use boxoffice_cluster_config::ids::{ClusterName, NodeId};
use boxoffice_cluster_config::tls::{PeerCertificates, Tls, peer_name};
use boxoffice_tls::issue::{CA_DAYS, Existing, Folder, Validity};

/// The TLS settings of each node. Certificates of an earlier start are reused.
pub fn prepare(data: &Path, nodes: u16, insecure: bool) -> anyhow::Result<Vec<Tls>> {
    if insecure {
        return Ok((1..=nodes).map(|_| Tls::default()).collect());
    }
    let cluster = ClusterName("dev".into());
    let folder = Folder::at(data.join("certificates"), &cluster.0);
    if !folder.ca().certificate.exists() {
        folder.make_ca(Validity::days(CA_DAYS), Existing::Replace).context("cannot create the cluster's CA")?;
    }
    let mut all = Vec::new();
    for node in (1..=nodes).map(u64::from) {
        let files = folder.node(node);
        if !files.own.certificate.exists() {
            let names = [peer_name(&cluster, NodeId(node)), "127.0.0.1".to_owned(), "localhost".to_owned()];
            folder.make_node(node, &names, Validity::days(CA_DAYS), Existing::Replace).context("cannot create the nodes' certificates")?;
        }
        let peers = PeerCertificates { ca: files.ca, certificate: files.own.certificate, key: files.own.key };
        all.push(Tls { peers: Some(peers), ..Tls::default() });
    }
    Ok(all)
}
