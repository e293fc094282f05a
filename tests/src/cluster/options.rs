//! What tests can choose about their cluster.

use std::path::PathBuf;

use boxoffice::launcher::settings;
use boxoffice_cluster_config::accounts::Accounts;
use boxoffice_cluster_config::archive::Archive;
use boxoffice_cluster_config::backup::Backup;
use boxoffice_cluster_config::beacon::Beacon;
use boxoffice_cluster_config::changes::Changes;
use boxoffice_cluster_config::file::{Config, Limits, RaftTuning, Threads};
use boxoffice_cluster_config::groups::GroupCounts;
use boxoffice_cluster_config::media::Media;

use crate::drand;

/// The options of a cluster.
#[derive(Clone, Debug)]
pub struct Options {
    pub nodes: u64,
    pub groups: GroupCounts,
    /// The founders take turns in founding this many shards: node 1 has `first_shard`.
    pub shards: u32,
    pub first_shard: u32,
    pub accounts: Accounts,
    /// Rate limits.
    pub limits: Limits,
    /// Whether limits refill only by [`Cluster::refill_for`](super::Cluster::refill_for).
    pub is_refill_stopped: bool,
    /// The timers and sizes of Raft.
    pub raft: RaftTuning,
    /// When past events leave memory.
    pub archive: Archive,
    /// The size of the change journal on each node.
    pub changes: Changes,
    /// Whether the nodes use the sandbox provider. It runs in any case.
    pub takes_payments: bool,
    /// How long buyers may take at their bank, in seconds; `None` = the default.
    pub authentication_timeout_s: Option<u64>,
    /// The mail server. Without one, e-mails are stored in the cluster's folder.
    pub smtp: Option<String>,
    /// Where images are stored and served.
    pub media: Media,
    /// The backups. By default there is no schedule.
    pub backup: Backup,
    /// Whether clients use HTTPS.
    pub https: bool,
    /// Whether [`Cluster::arm`](super::Cluster::arm) works: the nodes then check for an armed crash
    /// point.
    pub can_be_armed: bool,
    /// The offset of each node's clock, such as `+1h`. Needs [`crate::faketime`]. Other nodes, and
    /// those with an empty text, have the right time.
    pub clocks: Vec<String>,
    /// Environment variables of the nodes, such as `BOXOFFICE_LOG`.
    pub environment: Vec<(&'static str, String)>,
    /// Planted bugs, as in `BOXOFFICE_PLANTED`; empty = none.
    pub planted: &'static str,
    /// A folder that is kept. If it has the data of an earlier cluster, that one is continued.
    /// `None` = a temporary folder.
    pub folder: Option<PathBuf>,
    /// A file with the secret of another cluster, for a restore. `None` = a new secret.
    pub secret: Option<PathBuf>,
    /// Another build, for the provider and for the nodes of `launch`.
    pub program: Option<PathBuf>,
    /// Whether several tests share the cluster until the test run ends. It needs no permit then.
    pub is_shared: bool,
}

impl Default for Options {
    /// Three nodes with TLS between them, few groups, small segments, and no rate limits for this
    /// machine's addresses.
    fn default() -> Self {
        Self {
            nodes: 3,
            groups: settings::FEW_GROUPS,
            shards: 1,
            first_shard: 1,
            limits: Limits { user_per_minute: 1_000_000, ..settings::limits() },
            is_refill_stopped: false,
            raft: settings::relaxed_raft(),
            archive: Archive::default(),
            accounts: Accounts { require_second_factor: false, ..Accounts::default() },
            changes: Changes::default(),
            takes_payments: true,
            authentication_timeout_s: None,
            smtp: None,
            media: Media::default(),
            backup: Backup { enabled: false, ..Backup::default() },
            https: false,
            can_be_armed: false,
            clocks: Vec::new(),
            environment: Vec::new(),
            planted: "",
            folder: None,
            secret: None,
            program: None,
            is_shared: false,
        }
    }
}

impl Options {
    /// Three nodes, each a shard of its own. Node 1 has only the catalog, node 2 the only event
    /// group, and node 3 the only user group.
    pub fn with_catalog_apart() -> Self {
        Self {
            groups: GroupCounts { events: 1, users: 1 },
            shards: 3,
            first_shard: 3,
            ..Self::default()
        }
    }

    /// One node whose limits do not refill by themselves, for a test that uses one up. The
    /// start polls from 127.0.0.1, so make that address a proxy if the limit of addresses is low.
    pub fn without_refill(limits: Limits) -> Self {
        Self { nodes: 1, limits, is_refill_stopped: true, ..Self::default() }
    }

    /// Changes the launcher's configuration of a node.
    pub(super) fn apply(&self, config: &mut Config) {
        config.groups = self.groups;
        config.accounts = self.accounts;
        config.limits = self.limits.clone();
        config.raft = self.raft.clone();
        config.archive = self.archive;
        config.changes = self.changes;
        config.media = self.media.clone();
        config.backup = self.backup.clone();
        config.mail.smtp = self.smtp.clone();
        config.payment.authentication_timeout_s = self.authentication_timeout_s;
        if !self.takes_payments {
            config.payment = Default::default();
        }
        if let Some(secret) = &self.secret {
            config.secret_file = secret.clone();
        }

        config.public_url = None;
        config.site = Default::default();
        config.mail.from = Some("Arena Tickets <tickets@example.net>".into());
        config.beacon =
            Beacon { endpoints: drand::endpoints(), public_key: Some(drand::public_key()) };
        // Several clusters share this machine.
        config.threads = Threads { http: 1, consensus: 1 };
    }
}
