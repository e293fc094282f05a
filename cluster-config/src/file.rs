//! The settings of one node, and their checks. [`crate::sources`] reads them from a file and the
//! environment.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use crate::accounts::Accounts;
use crate::alerts::Alerts;
use crate::archive::Archive;
use crate::backup::Backup;
use crate::beacon::Beacon;
use crate::changes::{Changes, Webhooks};
use crate::groups::{GroupCounts, Shard};
use crate::ids::{ClusterName, NodeId};
use crate::mail::{Mail, is_site};
use crate::media::Media;
use crate::network::Network;
use crate::payment::{Payment, ProviderKind};
use crate::site::Site;
use crate::sources::{ConfigError, Sources};
use crate::tls::Tls;
use crate::wallet::Wallet;

/// The configuration of one node. [`Config::parse`] checks it.
///
/// The comments on its fields, and on those of its sections, become `docs/settings-reference.md`.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Config {
    /// The cluster's name: 1 to 64 lower-case letters, digits and hyphens. It must be the same on
    /// every node, and cannot change after the first start.
    pub cluster: ClusterName,
    /// This node's number, from 1: one in `[[members]]`, or the one that it got when it joined the
    /// cluster. It cannot change after the first start.
    pub node: NodeId,
    /// The directory for this node's data. `{node}` stands for the node's number.
    pub data_dir: PathBuf,
    /// The address on which to listen for clients, such as `0.0.0.0:7480`.
    pub http: String,
    /// The IP address and port on which to listen for other nodes, such as `0.0.0.0:7580`.
    pub peer: String,
    /// A second address for `/healthz`, `/readyz`, `/readyz/reads` and `/metrics`, such as
    /// `0.0.0.0:7490`. It responds under any load. Do not expose it to clients.
    #[serde(default)]
    pub probes: Option<String>,
    /// A file with the cluster's secret: 64 hexadecimal digits, the same on every node. The keys
    /// that sign tokens and tickets come from it.
    pub secret_file: PathBuf,
    /// The address at which buyers reach the shop, such as `https://tickets.example.net`, without a
    /// path. It must be the same on every node. Links in e-mails lead there. With `https://`,
    /// cookies are marked `Secure`, and responses have the header `Strict-Transport-Security`.
    /// Default: this node's `members.http`, or else the first founder's.
    #[serde(default)]
    pub public_url: Option<String>,
    /// Other sites whose pages may call the API with an access token (CORS), such as
    /// `https://shop.example.net`, without a path.
    #[serde(default)]
    pub allowed_origins: Vec<String>,
    /// The founders: the first nodes, with one entry each. Every shard needs an odd number of
    /// them. Nodes that join later are not listed here, but find the cluster through the founders.
    pub members: Vec<Member>,
    /// The numbers of Raft groups over which the data is spread. Set both or neither. They must be
    /// the same on every node, and cannot change after the first start.
    #[serde(default)]
    pub groups: GroupCounts,
    /// Trusted networks, and limits on clients. Each node counts on its own.
    #[serde(default)]
    pub limits: Limits,
    /// The timers and sizes of replication.
    #[serde(default)]
    pub raft: RaftTuning,
    /// Consensus has its own threads, so that a flood of requests cannot cause an election.
    #[serde(default)]
    pub threads: Threads,
    /// What pages, e-mails and tickets say about the seller. These settings are public, and must be
    /// the same on every node.
    #[serde(default)]
    pub site: Site,
    /// The provider that takes the buyers' money.
    #[serde(default)]
    pub payment: Payment,
    /// How long accounts are kept, and how staff log in. These settings must be the same on every
    /// node.
    #[serde(default)]
    pub accounts: Accounts,
    /// How the node sends e-mails.
    #[serde(default)]
    pub mail: Mail,
    /// How the node reports its problems.
    #[serde(default)]
    pub alerts: Alerts,
    /// Where images are stored, and from where clients load them.
    #[serde(default)]
    pub media: Media,
    /// The keys that sign the codes on tickets. Each has a number, its epoch, and is derived from
    /// the cluster's secret. These settings must be the same on every node, except while you change
    /// them.
    #[serde(default)]
    pub tickets: TicketKeys,
    /// With this section, buyers can add tickets to their phones' wallets. Give it to every node.
    #[serde(default)]
    pub wallet: Option<Wallet>,
    /// Past events move from memory to files, where their orders stay readable.
    #[serde(default)]
    pub archive: Archive,
    /// The journal from which the change feed and webhooks read.
    #[serde(default)]
    pub changes: Changes,
    /// The requests with which the cluster tells other systems of changes.
    #[serde(default)]
    pub webhooks: Webhooks,
    /// The source of the public random values that go into the draw of a queue.
    #[serde(default)]
    pub beacon: Beacon,
    /// Where and how often the cluster is backed up. These settings must be the same on every node,
    /// except for `backup.dir`.
    #[serde(default)]
    pub backup: Backup,
    /// Encryption of the connections to other nodes and to clients.
    #[serde(default)]
    pub tls: Tls,
}

#[derive(Clone, Copy, Debug, Deserialize, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct TicketKeys {
    /// The epoch whose key signs new codes. To rotate the key, raise it by one, on one node after
    /// the other.
    pub signing_epoch: u32,
    /// The oldest epoch whose codes are still valid: 1 to `tickets.signing_epoch`, and at most 63
    /// below it. Raise it when an older key is compromised.
    pub oldest_epoch: u32,
}

impl Default for TicketKeys {
    fn default() -> Self {
        Self { signing_epoch: 1, oldest_epoch: 1 }
    }
}

/// A node of the cluster.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Member {
    /// The founder's number, from 1. A number is never reused.
    pub node: NodeId,
    /// The address at which other nodes reach the founder, such as `box1.example.net:7580`.
    pub peer: String,
    /// The URL at which clients reach the founder, such as `http://box1.example.net:7480`. With
    /// `[tls.clients]`, it must start with `https://`.
    pub http: String,
    /// The groups that the founder stores: `1/2` is the first of two shards. There are at most 64
    /// shards, and a node's shard never changes. Default: all groups.
    #[serde(default, skip_serializing_if = "Shard::is_whole")]
    pub shard: Shard,
}

#[derive(Clone, Debug, Deserialize, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct Limits {
    /// The IP addresses or networks of your proxies and load balancers, such as `10.0.0.0/24`.
    /// Behind them, the client is the last address in `X-Forwarded-For` that is not one of them.
    pub proxies: Vec<String>,
    /// Whether connections from `limits.proxies` start with a header of the PROXY protocol, version
    /// 2, as TCP load balancers send it.
    pub proxy_protocol: bool,
    /// IP addresses or networks that have no limits per address, such as those of load generators.
    pub exempt: Vec<String>,
    /// IP addresses or networks that may read `/metrics` without a token.
    pub metrics_readers: Vec<String>,
    /// The most requests per minute from one IP address. Above the default, the other allowances of
    /// an address grow in proportion, except for `limits.logins_per_minute`.
    pub address_per_minute: u32,
    /// The most requests per minute from one account.
    pub user_per_minute: u32,
    /// The most wrong passwords per minute from one IP address, after a burst of at least 20.
    pub logins_per_minute: u32,
    /// The most requests in progress at once. Further ones are refused.
    pub requests_max: usize,
    /// The most open WebSockets, such as those of live seat maps. The node allows fewer if its
    /// limit of open files is too low.
    pub sockets_max: usize,
    /// The most open connections from clients. The node allows fewer if its limit of open files is
    /// too low.
    pub connections_max: usize,
    /// Seconds after which a connection without a request is closed, 1 to 3,600. A proxy must close
    /// its idle connections earlier, or a request that it sends at that moment is lost.
    pub idle_timeout_s: u64,
    /// The shortest time for holding seats that an organiser can choose for an event, in seconds.
    /// Lower it only for tests.
    pub hold_ttl_min_s: u64,
}

impl Default for Limits {
    fn default() -> Self {
        Self {
            proxies: Vec::new(),
            proxy_protocol: false,
            exempt: Vec::new(),
            metrics_readers: Vec::new(),
            address_per_minute: 6_000,
            user_per_minute: 3_000,
            logins_per_minute: 3,
            requests_max: 4096,
            sockets_max: 10_000,
            connections_max: 20_000,
            idle_timeout_s: 30,
            hold_ttl_min_s: 120,
        }
    }
}

impl Limits {
    /// A warning for each trusted network that includes strangers.
    pub fn warnings(&self) -> Vec<String> {
        let all = self
            .trusted()
            .into_iter()
            .flat_map(|(name, networks)| networks.iter().map(move |text| (name, text)));
        let wide = all
            .filter(|(_, text)| Network::parse(text).is_some_and(|network| network.is_too_wide()));
        wide.map(|(name, text)| {
            format!(
                "limits.{name} trusts {text}, which includes strangers: list only your \
                 own addresses"
            )
        })
        .collect()
    }

    fn trusted(&self) -> [(&'static str, &Vec<String>); 3] {
        [
            ("proxies", &self.proxies),
            ("exempt", &self.exempt),
            ("metrics_readers", &self.metrics_readers),
        ]
    }

    /// All mistakes in the section.
    fn errors(&self) -> Vec<String> {
        let mut found = Vec::new();
        for (name, networks) in self.trusted() {
            let wrong = networks.iter().filter(|text| Network::parse(text).is_none());
            found.extend(wrong.map(|text| {
                format!(
                    "limits.{name}: {text:?}: write an IP address, or a network such as 10.0.0.0/8"
                )
            }));
        }
        if self.proxy_protocol && self.proxies.is_empty() {
            found.push(
                "limits.proxy_protocol = true: name the load balancers that send it in \
                 limits.proxies"
                    .into(),
            );
        }
        if !(1..=3600).contains(&self.idle_timeout_s) {
            found.push(format!("limits.idle_timeout_s = {}: use 1 to 3600", self.idle_timeout_s));
        }
        found
    }
}

#[derive(Clone, Debug, Deserialize, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct RaftTuning {
    /// Milliseconds between a leader's heartbeats, at least 20.
    pub heartbeat_ms: u64,
    /// The shortest election timeout, in milliseconds: at least three times `raft.heartbeat_ms`. A
    /// leader is replaced when a majority has not heard from it for this long.
    pub election_min_ms: u64,
    /// The longest election timeout, and the length of the leader's lease after each heartbeat, in
    /// milliseconds. It must be above `raft.election_min_ms`.
    pub election_max_ms: u64,
    /// The number of log entries between two snapshots of a group, at least 10. Large groups wait
    /// longer: this number is added again for every 32 MiB of the last snapshot.
    pub snapshot_entries: u64,
    /// The number of log entries that are kept from before a snapshot. A follower that lags further
    /// behind is sent the whole snapshot.
    pub keep_entries: u64,
    /// The most batches of writes that a group replicates at once, 1 to 16. A further batch starts
    /// only when it is as large as the one before it.
    pub batches_in_flight: usize,
    /// The size of each file of the Raft log, in MiB, 4 to 1,024.
    pub segment_mib: u64,
}

impl Default for RaftTuning {
    fn default() -> Self {
        Self {
            heartbeat_ms: 100,
            election_min_ms: 400,
            election_max_ms: 700,
            snapshot_entries: 20_000,
            keep_entries: 10_000,
            batches_in_flight: 2,
            segment_mib: 64,
        }
    }
}

#[derive(Clone, Copy, Debug, Default, Deserialize, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct Threads {
    /// The number of threads that serve clients, at most 256. 0 means one per core.
    pub http: usize,
    /// The number of threads that replicate and apply writes, at most 256. 0 means half the cores,
    /// at least one and at most four.
    pub consensus: usize,
}

impl Threads {
    /// The numbers for a machine with `cores` cores.
    pub fn for_cores(self, cores: usize) -> Self {
        let or = |set: usize, default: usize| if set == 0 { default } else { set };
        Self {
            http: or(self.http, cores.max(1)),
            consensus: or(self.consensus, (cores / 2).clamp(1, 4)),
        }
    }
}

impl Config {
    /// Parses and checks the text of a configuration file, without the environment.
    ///
    /// # Errors
    /// As [`Sources::config`].
    pub fn parse(text: &str) -> Result<Self, ConfigError> {
        Sources::new("the file", text, []).config()
    }

    /// The files that a node reads at its start, each with the name of its setting.
    pub fn files(&self) -> Vec<(String, &Path)> {
        let mut files = vec![("secret_file".to_owned(), &*self.secret_file)];
        let mut named = vec![("backup.key_file", self.backup.key_file.as_ref())];
        named.push((
            "mail.smtp_password_file",
            self.mail.smtp.as_ref().and(self.mail.smtp_password_file.as_ref()),
        ));
        if self.payment.provider != ProviderKind::None {
            named.push(("payment.key_file", self.payment.key_file.as_ref()));
            named.extend(
                self.payment
                    .webhook_secret_files
                    .iter()
                    .map(|file| ("payment.webhook_secret_files", Some(file))),
            );
        }
        if let Some(peers) = &self.tls.peers {
            named.extend([
                ("tls.peers.ca", Some(&peers.ca)),
                ("tls.peers.certificate", Some(&peers.certificate)),
            ]);
            named.push(("tls.peers.key", Some(&peers.key)));
        }
        if let Some(wallet) = &self.wallet {
            named.push(("wallet.certificate", Some(&wallet.certificate)));
            named.push(("wallet.key", Some(&wallet.key)));
        }
        if let Some(clients) = &self.tls.clients {
            named.extend([
                ("tls.clients.certificate", Some(&clients.certificate)),
                ("tls.clients.key", Some(&clients.key)),
            ]);
        }
        files.extend(
            named.into_iter().filter_map(|(name, file)| Some((name.to_owned(), file?.as_path()))),
        );
        for (section, bucket) in [("backup", &self.backup.s3), ("media", &self.media.s3)] {
            let Some(bucket) = bucket else { continue };
            files.push((format!("{section}.s3.access_key_file"), &bucket.access_key_file));
            files.push((format!("{section}.s3.secret_key_file"), &bucket.secret_key_file));
        }
        files
    }

    /// The peers' addresses by node.
    pub fn peers(&self) -> BTreeMap<NodeId, String> {
        self.members.iter().map(|member| (member.node, member.peer.clone())).collect()
    }

    /// The founders' shards by node.
    pub fn shards(&self) -> BTreeMap<NodeId, Shard> {
        self.members.iter().map(|member| (member.node, member.shard)).collect()
    }

    /// The first event or user group that has no founder, or an even number of them.
    fn founder_error(&self) -> Option<String> {
        if self.members.iter().any(|member| member.shard == Shard::FRONT) {
            return Some("members: add front nodes later, with `cluster add --front`".into());
        }
        let founders =
            |group| self.members.iter().filter(|member| member.shard.holds(group)).count();
        let group = self.groups.all().skip(1).take(128).find(|group| founders(*group) % 2 == 0)?;
        Some(match founders(group) {
            all if all == self.members.len() => {
                format!(
                    "members: {all} nodes: use an odd number; one node more tolerates no \
                     more failures"
                )
            }
            count => format!(
                "members: {count} nodes hold group {group}: give each shard an odd number of \
                 nodes, such as three"
            ),
        })
    }

    /// Who gets e-mails about problems.
    pub fn alerts_email(&self) -> Option<&str> {
        self.alerts.email.as_deref().or(self.site.contact_email.as_deref())
    }

    /// Whether this node is a founder of the cluster.
    pub fn is_founder(&self) -> bool {
        self.members.iter().any(|member| member.node == self.node)
    }

    /// The public address of the page, without a trailing slash.
    pub fn public_url_base(&self) -> String {
        // A node that joined later uses the address of a founder, because every node serves the
        // page.
        let own =
            || self.members.iter().find(|member| member.node == self.node).or(self.members.first());
        let links = self
            .public_url
            .clone()
            .or_else(|| own().map(|member| member.http.clone()))
            .unwrap_or_default();
        links.trim_end_matches('/').into()
    }

    /// The address to which banks send buyers back. Unlike [`Config::public_url_base`], it is the
    /// same on every node: a node that repeats the request for a payment must send the same
    /// parameters.
    pub fn return_url(&self) -> String {
        let base = self.public_url.as_deref().or(self
            .members
            .iter()
            .min_by_key(|member| member.node)
            .map(|member| &*member.http));
        self.payment.return_url.clone().unwrap_or_else(|| {
            format!("{}/tickets", base.unwrap_or_default().trim_end_matches('/'))
        })
    }

    /// All mistakes. Each starts with the name of its setting, by which [`Sources::explain`] finds
    /// where that was set.
    pub(crate) fn mistakes(&self) -> Vec<String> {
        let mut found = Vec::new();
        let mut check = |good: bool, mistake: String| {
            if !good {
                found.push(mistake);
            }
        };
        check(
            self.cluster.is_valid(),
            format!("cluster = {:?}: use 1 to 64 of a-z, 0-9 and -", self.cluster.0),
        );
        check(self.node.0 > 0, "node = 0: node numbers start at 1".into());
        let mut seen = BTreeMap::new();
        for member in &self.members {
            check(member.node.0 > 0, "members: node = 0: node numbers start at 1".into());
            check(
                seen.insert(member.node, ()).is_none(),
                format!("members: node {} is listed twice", member.node.0),
            );
            check(
                has_port(&member.peer),
                format!(
                    "members: peer = {:?} of node {}: write host:port",
                    member.peer, member.node.0
                ),
            );
            let url = member
                .http
                .strip_prefix("http://")
                .or_else(|| member.http.strip_prefix("https://"));
            check(
                url.is_some(),
                format!(
                    "members: http = {:?} of node {}: write http://host:port",
                    member.http, member.node.0
                ),
            );
        }

        for (name, address) in [
            ("http", Some(&self.http)),
            ("peer", Some(&self.peer)),
            ("probes", self.probes.as_ref()),
        ] {
            let Some(address) = address else { continue };
            check(has_port(address), format!("{name} = {address:?}: write host:port"));
        }

        for (name, count) in [("events", self.groups.events), ("users", self.groups.users)] {
            check((1..=64).contains(&count), format!("groups.{name} = {count}: use 1 to 64"));
        }
        for origin in &self.allowed_origins {
            let plain = is_site(origin)
                && origin.split("://").nth(1).is_some_and(|host| !host.contains('/'));
            check(
                plain,
                format!("allowed_origins: {origin:?}: write https://host, without a path"),
            );
        }

        let keys = self.tickets;
        check(
            (1..=keys.signing_epoch).contains(&keys.oldest_epoch)
                && keys.signing_epoch - keys.oldest_epoch < 64,
            format!(
                "tickets.oldest_epoch = {}: use 1 to signing_epoch, and at most 63 less than \
                 signing_epoch",
                keys.oldest_epoch
            ),
        );
        let raft = &self.raft;
        check(
            raft.heartbeat_ms >= 20,
            format!("raft.heartbeat_ms = {}: use at least 20", raft.heartbeat_ms),
        );
        check(
            raft.election_min_ms >= 3 * raft.heartbeat_ms
                && raft.election_max_ms > raft.election_min_ms,
            "raft: election_min_ms must be at least 3 heartbeats, and election_max_ms above it"
                .into(),
        );
        check(
            (4..=1024).contains(&raft.segment_mib),
            format!("raft.segment_mib = {}: use 4 to 1024", raft.segment_mib),
        );
        check(
            (1..=16).contains(&raft.batches_in_flight),
            format!("raft.batches_in_flight = {}: use 1 to 16", raft.batches_in_flight),
        );
        for (name, count) in [("http", self.threads.http), ("consensus", self.threads.consensus)] {
            check(
                count <= 256,
                format!(
                    "threads.{name} = {count}: use at most 256, or 0 to derive it from the \
                     number of cores"
                ),
            );
        }
        check(
            raft.snapshot_entries >= 10,
            format!("raft.snapshot_entries = {}: use at least 10", raft.snapshot_entries),
        );
        found.extend(self.founder_error());
        found.extend(self.limits.errors());
        found.extend(self.site.errors());
        found.extend(self.mail.errors());
        found.extend(self.alerts.errors());
        found.extend(self.changes.error());
        found.extend(self.payment.errors());
        found.extend(self.media.errors());
        found.extend(self.backup.errors());
        found.extend(self.beacon.errors());
        found.extend(self.tls_errors());
        found.extend(self.address_errors());
        found
    }
}

fn has_port(address: &str) -> bool {
    address
        .rsplit_once(':')
        .is_some_and(|(host, port)| !host.is_empty() && port.parse::<u16>().is_ok())
}

#[cfg(test)]
mod tests {
    use super::*;

    const EXAMPLES: [&str; 2] =
        [include_str!("../examples/one-node.toml"), include_str!("../examples/three-nodes.toml")];

    #[test]
    fn the_examples_are_valid() {
        for text in EXAMPLES {
            Config::parse(text).unwrap();
        }
    }

    #[test]
    fn all_mistakes_are_reported_at_once() {
        let text = EXAMPLES[1]
            .replacen("node = 1\n", "node = 0\n", 1)
            .replace("cluster = \"", "cluster = \"No Spaces ");
        let mistakes = Config::parse(&text).unwrap_err().0;
        assert!(mistakes.iter().any(|mistake| mistake.contains("cluster")), "{mistakes:?}");
        assert!(
            mistakes.iter().any(|mistake| mistake.contains("node numbers start at 1")),
            "{mistakes:?}"
        );
    }

    #[test]
    fn a_node_that_joins_later_is_not_among_the_members() {
        let text = EXAMPLES[1]
            .replacen("node = 1\n", "node = 9\n", 1)
            .replace("public_url = ", "# public_url = ");
        let config = Config::parse(&text).unwrap();
        assert!(!config.is_founder());
        assert_eq!(config.public_url_base(), "http://box1.example.net:7480");
        assert!(Config::parse(EXAMPLES[1]).unwrap().is_founder());
    }

    #[test]
    fn threads_default_to_the_number_of_cores() {
        let said = |threads: Threads, cores| {
            (threads.for_cores(cores).http, threads.for_cores(cores).consensus)
        };
        assert_eq!(
            [1, 2, 8, 64].map(|cores| said(Threads::default(), cores)),
            [(1, 1), (2, 1), (8, 4), (64, 4)]
        );
        assert_eq!(said(Threads { http: 3, consensus: 5 }, 2), (3, 5));
    }

    #[test]
    fn mistakes_about_payment_are_reported_too() {
        let text =
            EXAMPLES[1].replacen("node = 1\n", "node = 0\n", 1).replace("key_file", "#key_file");
        let mistakes = Config::parse(&text).unwrap_err().0;
        assert!(
            mistakes.iter().any(|mistake| mistake.contains("payment.key_file")),
            "{mistakes:?}"
        );
        assert!(
            mistakes.iter().any(|mistake| mistake.contains("node numbers start at 1")),
            "{mistakes:?}"
        );
    }

    #[test]
    fn mail_and_origins_are_checked() {
        let with =
            |first: &str, last: &str| Config::parse(&format!("{first}\n{}\n{last}\n", EXAMPLES[0]));
        let wrong = with(
            "allowed_origins = ['https://a.example/x']\npublic_url = 'ftp://x'",
            "[mail]\nfrom = 'nobody'",
        );
        assert_eq!(wrong.unwrap_err().0.len(), 3);
        let right =
            with("allowed_origins = ['https://a.example']\npublic_url = 'http://b.example/'", "");
        assert_eq!(right.unwrap().public_url_base(), "http://b.example");
    }

    #[test]
    fn an_unknown_key_is_refused() {
        let error = Config::parse(&format!("{}\n[limits]\nadress_per_minute = 3\n", EXAMPLES[0]))
            .unwrap_err();
        assert!(error.to_string().contains("adress_per_minute"), "{error}");
    }
}
