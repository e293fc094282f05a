//! The settings and certificates of local nodes.

use anyhow::Context;
use boxoffice_cluster_config::accounts::Accounts;
use boxoffice_cluster_config::changes::Webhooks;
use boxoffice_cluster_config::file::{Config, Limits, Member, RaftTuning, Threads};
use boxoffice_cluster_config::groups::GroupCounts;
use boxoffice_cluster_config::ids::NodeId;
use boxoffice_cluster_config::mail::Mail;
use boxoffice_cluster_config::site::Site;
use boxoffice_cluster_config::tls::{ClientCertificate, PeerCertificates, Tls, peer_name};
use boxoffice_tls::issue::{CA_DAYS, Existing, Validity};

use super::{LocalCluster, address};

/// The groups of tests, and of `dev` in a debug build. Every group has its own heartbeats and
/// workers, and with production's 13 groups, three unoptimised nodes take most of a core while they
/// are idle.
pub const FEW_GROUPS: GroupCounts = GroupCounts { events: 2, users: 2 };

/// Slower timers for the same nodes, which may share two cores with a compiler, and small segments
/// for a quick start.
pub fn relaxed_raft() -> RaftTuning {
    RaftTuning {
        segment_mib: 8,
        heartbeat_ms: 150,
        election_min_ms: 600,
        election_max_ms: 1200,
        ..RaftTuning::default()
    }
}

/// All clients are on this machine, even load generators: no limit per address, and one per account
/// that benchmarks stay below.
pub fn limits() -> Limits {
    let local = vec!["127.0.0.0/8".to_owned()];
    Limits {
        exempt: local.clone(),
        metrics_readers: local,
        user_per_minute: 120_000,
        ..Limits::default()
    }
}

impl LocalCluster {
    /// The configuration of the next node, with production's groups and timers. Creates its
    /// certificate.
    pub fn next_config(
        &self,
        founders: Vec<Member>,
        http_port: u16,
        peer_port: u16,
    ) -> anyhow::Result<Config> {
        let node = self.size() + 1;
        let cores = boxoffice_node::process::scheduling::cores() / founders.len();
        Ok(Config {
            cluster: self.name.clone(),
            node: NodeId(node),
            data_dir: self.data_dir(node),
            http: address(http_port),
            peer: address(peer_port),
            probes: None,
            secret_file: self.dir.join("secret"),
            // One origin for all links, because a browser keeps its session by origin.
            public_url: Some(founders[0].http.clone()),
            members: founders,
            limits: limits(),
            // The nodes share this machine.
            threads: Threads { http: cores.max(1), consensus: (cores / 2).max(1) },
            payment: self.provider.payment(),
            site: demo_site(),
            accounts: Accounts { require_second_factor: false, ..Accounts::default() },
            mail: Mail { dir: Some(self.dir.join("mail")), ..Mail::default() },
            // Receivers run on this machine, too.
            webhooks: Webhooks { allow_private: true },
            tls: self.certify(node).context("cannot create the nodes' certificates")?,
            allowed_origins: Vec::new(),
            groups: Default::default(),
            raft: Default::default(),
            media: Default::default(),
            tickets: Default::default(),
            alerts: Default::default(),
            wallet: None,
            archive: Default::default(),
            changes: Default::default(),
            beacon: Default::default(),
            backup: Default::default(),
        })
    }

    /// Creates the CA and a node's certificate, unless they exist.
    fn certify(&self, node: u64) -> anyhow::Result<Tls> {
        let folder = self.certificates();
        let files = folder.node(node);
        if !files.ca.exists() {
            folder.make_ca(Validity::days(CA_DAYS), Existing::Replace)?;
        }

        let own = files.own;
        if !own.certificate.exists() {
            let names = [
                peer_name(&self.name, NodeId(node)),
                "127.0.0.1".to_owned(),
                "localhost".to_owned(),
            ];
            folder.make_node(node, &names, Validity::days(CA_DAYS), Existing::Replace)?;
        }

        let clients = self.https.then(|| ClientCertificate {
            certificate: own.certificate.clone(),
            key: own.key.clone(),
        });
        let peers =
            Some(PeerCertificates { ca: files.ca, certificate: own.certificate, key: own.key });
        Ok(Tls { insecure_peers: false, peers, clients })
    }
}

fn demo_site() -> Site {
    Site {
        seller_name: Some("Arena Events Ltd".into()),
        seller_address: Some("1 Arena Way, London E20 2ST".into()),
        tax_id: Some("GB123456789".into()),
        contact_email: Some("help@example.net".into()),
        terms_url: Some("https://example.net/terms".into()),
        ..Site::default()
    }
}
