//! A cluster of real `boxoffice serve` processes. Each has its own port, data folder and log file.

mod bootstrap;
mod crash;
mod emails;
mod growth;
mod options;

use std::fs::{self, File};
use std::io::Read;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use anyhow::{Context, bail, ensure};
use boxoffice_bench::booking::load::Buyer;
use boxoffice_bench::setup;
use boxoffice_cluster_config::beacon::Beacon;
use boxoffice_cluster_config::changes::Webhooks;
use boxoffice_cluster_config::file::{Config, Member, Threads, TicketKeys};
use boxoffice_cluster_config::groups::{GroupCounts, Shard};
use boxoffice_cluster_config::ids::{ClusterName, NodeId};
use boxoffice_cluster_config::payment::Payment;
use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::{EventId, Hex, UserId};
use boxoffice_tls::issue::Folder;

use crate::budget::{Load, Permit, permit};
use crate::certificates::{self, url};
use crate::http::Client;
use crate::ports::ports_of;
use crate::process::{self, Signal};
use crate::provider::Provider;
pub use crate::requirements::{has_program, skip};
use crate::{binary, drand, faketime, readiness, shop};
pub use options::Options;

/// The timeout until a node is ready, on a busy machine with an unoptimised build.
const READY_TIMEOUT: Duration = Duration::from_secs(120);

/// The name of every test cluster.
const NAME: &str = "test";

struct Node {
    folder: PathBuf,
    http: u16,
    peer: u16,
    child: Mutex<Option<Child>>,
    /// Whether it runs a newer build after its next start.
    is_newer: AtomicBool,
}

/// A running cluster. Dropping it stops its processes, and removes its files unless the test fails.
pub struct Cluster {
    folder: PathBuf,
    nodes: Vec<Node>,
    options: Options,
    rights: setup::Cluster,
    provider: Provider,
    _permit: Option<Arc<Permit>>,
}

impl Cluster {
    /// Waits for a [`permit`], starts a cluster, and waits until every node is ready.
    ///
    /// # Errors
    /// When a node does not get ready. The error contains the end of its log.
    pub fn start(options: Options) -> anyhow::Result<Self> {
        match Self::start_once(options.clone()) {
            // Another process may have taken a port after it was found free.
            Err(error) if options.folder.is_none() && format!("{error:#}").contains("in use") => Self::start_once(options),
            started => started,
        }
    }

    fn start_once(options: Options) -> anyhow::Result<Self> {
        let cluster = Self::prepare(options)?;
        cluster.provider.spawn()?;
        for node in 1..=cluster.options.nodes {
            cluster.spawn(node)?;
        }
        cluster.bootstrap()?;
        cluster.wait_ready()?;
        Ok(cluster)
    }

    /// Waits for a [`permit`] and writes the configurations, but starts no process.
    pub fn prepare(options: Options) -> anyhow::Result<Self> {
        let permit = (!options.is_shared).then(|| permit(Load::Light));
        let folder = match &options.folder {
            Some(folder) => folder.clone(),
            None => tempfile::Builder::new().prefix("cluster-").tempdir_in(binary::scratch())?.keep(),
        };
        fs::create_dir_all(&folder)?;
        if options.is_shared {
            process::remove_at_exit(folder.clone());
        }
        let secret_file = options.secret.clone().unwrap_or_else(|| folder.join("secret"));
        let ports = ports_of(&folder, 2 * options.nodes as usize + 1)?;
        create_secret(&secret_file)?;
        let address = |place: u64| format!("127.0.0.1:{}", ports[place as usize]);
        let members: Vec<Member> = (1..=options.nodes)
            .zip(Shard::all(options.shards).cycle().skip(options.first_shard as usize - 1))
            .map(|(node, shard)| Member {
                node: NodeId(node),
                peer: address(2 * node - 1),
                http: url(options.https, &address(2 * node - 2)),
                shard,
            })
            .collect();
        let hooks = members.iter().map(|member| format!("{}/payment/webhook", member.http)).collect();
        let provider = Provider::prepare(&folder.join("provider"), &address(2 * options.nodes), hooks)?;
        let mut nodes = Vec::new();
        for node in 1..=options.nodes {
            let (own, http, peer) = (folder.join(format!("n{node}")), ports[2 * node as usize - 2], ports[2 * node as usize - 1]);
            fs::create_dir_all(&own)?;
            let config = Config {
                cluster: ClusterName(NAME.into()),
                node: NodeId(node),
                data_dir: own.join("data"),
                http: address(2 * node - 2),
                peer: address(2 * node - 1),
                probes: None,
                secret_file: secret_file.clone(),
                public_url: None,
                members: members.clone(),
                groups: options.groups,
                limits: options.limits.clone(),
                raft: options.raft.clone(),
                // Several nodes share this machine.
                threads: Threads { http: 1, consensus: 1 },
                payment: match options.takes_payments {
                    true => Payment { authentication_timeout_s: options.authentication_timeout_s, ..provider.payment() },
                    false => Payment::default(),
                },
                mail: emails::settings(&folder, options.smtp.clone()),
                allowed_origins: Vec::new(),
                site: Default::default(),
                media: options.media.clone(),
                backup: options.backup.clone(),
                tickets: TicketKeys::default(),
                archive: options.archive,
                accounts: options.accounts,
                changes: options.changes,
                webhooks: Webhooks { allow_private: true },
                beacon: Beacon { endpoints: drand::endpoints(), public_key: Some(drand::public_key()) },
                tls: certificates::of_node(&folder.join("certificates"), NAME, node, options.https)?,
            };
            fs::write(own.join("config.toml"), toml::to_string(&config)?)?;
            nodes.push(Node { folder: own, http, peer, child: Mutex::new(None), is_newer: AtomicBool::new(false) });
        }
        let rights = setup::Cluster::open(&nodes[0].folder.join("config.toml"), &[format!("http://{}", address(0))])?;
        Ok(Self { folder, nodes, options, rights, provider, _permit: permit })
    }

    pub fn size(&self) -> u64 {
        self.options.nodes
    }

    pub fn groups(&self) -> GroupCounts {
        self.options.groups
    }

    /// The sandbox provider of this cluster.
    pub fn provider(&self) -> &Provider {
        &self.provider
    }

    /// The base URL of a node. Nodes count from 1.
    pub fn url(&self, node: u64) -> String {
        url(self.options.https, &self.address(node))
    }

    /// `host:port` of a node for other nodes.
    pub fn peer_address(&self, node: u64) -> String {
        format!("127.0.0.1:{}", self.node(node).peer)
    }

    /// The folder with the CA and the nodes' certificates.
    pub fn certificates(&self) -> Folder {
        Folder::at(self.folder.join("certificates"), NAME)
    }

    /// A client of a node without a token. It trusts the cluster's CA.
    pub fn anonymous_client(&self, node: u64) -> Client {
        if !self.options.https {
            return Client::at(&self.url(node));
        }
        Client::trusting(&self.url(node), &self.certificates().ca().certificate)
    }

    /// `host:port` of a node for clients.
    pub fn address(&self, node: u64) -> String {
        format!("127.0.0.1:{}", self.node(node).http)
    }

    /// A node's configuration file.
    pub fn config(&self, node: u64) -> PathBuf {
        self.node(node).folder.join("config.toml")
    }

    /// A node's log.
    pub fn log(&self, node: u64) -> String {
        fs::read_to_string(self.node(node).folder.join("log")).unwrap_or_default()
    }

    /// Corrects the clocks that were wrong at the start.
    ///
    /// # Panics
    /// When a file cannot be written.
    pub fn correct_clocks(&self) {
        self.nodes.iter().for_each(|node| fs::write(node.folder.join("clock"), "+0").expect("the file can be written"));
    }

    /// The token of a new account id with this role. The account does not exist, which is sufficient for booking.
    ///
    /// # Panics
    /// When signing fails.
    pub fn new_token(&self, role: Role) -> Buyer {
        self.rights.buyer(role).expect("a token can be made")
    }

    /// A token for an existing account id.
    ///
    /// # Panics
    /// When the id is not valid, or signing fails.
    pub fn token_of(&self, user: &str, role: Role) -> String {
        self.rights.token(UserId::parse(user).expect("a user's id"), role).expect("a token can be made")
    }

    /// A client of a node, with the token of a new account id with this role.
    pub fn client(&self, node: u64, role: Role) -> Client {
        self.anonymous_client(node).with_token(&self.new_token(role).token)
    }

    /// The group of an event.
    ///
    /// # Panics
    /// When the id is not valid.
    pub fn group_of_event(&self, event: &str) -> u32 {
        let event = EventId::parse(event).expect("an event's id");
        self.options.groups.of_event_slot(event.slot().number()).0
    }

    /// The group of a user.
    ///
    /// # Panics
    /// When the id is not valid.
    pub fn group_of_user(&self, user: &str) -> u32 {
        let user = UserId::parse(user).expect("a user's id");
        self.options.groups.of_user_slot(user.slot().number()).0
    }

    /// Kills a node with SIGKILL.
    pub fn kill(&self, node: u64) {
        if let Some(mut child) = self.take(node) {
            process::signal(&child, Signal::Kill);
            let _ = child.wait();
        }
    }

    /// Stops a node with SIGTERM, and waits for its end.
    ///
    /// # Errors
    /// When it does not stop in time, or exits with an error.
    pub fn stop(&self, node: u64) -> anyhow::Result<()> {
        let Some(mut child) = self.take(node) else { return Ok(()) };
        process::signal(&child, Signal::Terminate);
        let since = Instant::now();
        while since.elapsed() < READY_TIMEOUT {
            if let Some(status) = child.try_wait()? {
                ensure!(status.success(), "node {node} exited with {status}");
                return Ok(());
            }
            std::thread::sleep(Duration::from_millis(10));
        }
        process::signal(&child, Signal::Kill);
        bail!("node {node} does not stop");
    }

    /// Sends a signal to a node, if it runs.
    pub fn signal(&self, node: u64, signal: Signal) {
        if let Some(child) = lock(&self.node(node).child).as_ref() {
            process::signal(child, signal);
        }
    }

    /// The process id of a running node.
    pub fn pid(&self, node: u64) -> Option<u32> {
        lock(&self.node(node).child).as_ref().map(Child::id)
    }

    /// Starts a stopped node.
    pub fn spawn(&self, node: u64) -> anyhow::Result<()> {
        self.spawn_to_crash(node, None)
    }

    /// Like [`Cluster::spawn`], with an armed crash point: `name`, or `name:n` for its n-th use.
    pub fn spawn_to_crash(&self, node: u64, point: Option<&str>) -> anyhow::Result<()> {
        self.spawn_program(node, binary::boxoffice(), point)
    }

    /// Like [`Cluster::spawn_to_crash`], with another build of `boxoffice`.
    pub fn spawn_program(&self, node: u64, program: &Path, point: Option<&str>) -> anyhow::Result<()> {
        let folder = &self.node(node).folder;
        let log = File::options().create(true).append(true).open(folder.join("log"))?;
        let mut command = Command::new(program);
        command.arg("serve").arg("--config").arg(folder.join("config.toml"));
        command.stdin(Stdio::null()).stdout(log.try_clone()?).stderr(log).env("NO_COLOR", "1");
        command.env("BOXOFFICE_PLANTED", self.options.planted);
        command.envs(self.options.environment.iter().cloned());
        if self.node(node).is_newer.load(Ordering::Relaxed) {
            command.env("BOXOFFICE_NEXT_LEVEL", "1");
        }
        if let Some(point) = point {
            command.env("BOXOFFICE_CRASH", point);
        } else if self.options.can_be_armed {
            command.env("BOXOFFICE_CRASH", format!("@{}", self.folder.join("crash").display()));
        }
        if let Some(offset) = self.options.clocks.get(node as usize - 1).filter(|offset| !offset.is_empty()) {
            let file = folder.join("clock");
            if !file.exists() {
                fs::write(&file, offset)?;
            }
            faketime::with_offset(&mut command, &file);
        }
        *lock(&self.node(node).child) = Some(process::spawn(command).context("cannot start a node")?);
        Ok(())
    }

    /// Waits until every running node is ready.
    ///
    /// # Errors
    /// When a node exits or takes too long.
    pub fn wait_ready(&self) -> anyhow::Result<()> {
        let since = Instant::now();
        for node in 1..=self.options.nodes {
            while self.is_running(node)? && !self.is_ready(node) {
                ensure!(since.elapsed() < READY_TIMEOUT, "node {node} is not ready:\n{}", tail(&self.log(node)));
                std::thread::sleep(Duration::from_millis(20));
            }
        }
        Ok(())
    }

    /// Whether a node reports that it is ready.
    pub fn is_ready(&self, node: u64) -> bool {
        if self.options.https { readiness::over_tls(self.anonymous_client(node)) } else { readiness::at(self.node(node).http) }
    }

    /// Waits until a group has a leader, according to the running nodes. Returns the node.
    ///
    /// # Errors
    /// When there is no leader for too long.
    pub async fn leader(&self, group: u32) -> anyhow::Result<u64> {
        let since = Instant::now();
        loop {
            for node in 1..=self.options.nodes {
                if self.pid(node).is_some()
                    && let Ok(status) = self.client(node, Role::Operator).try_get("/status").await
                    && status.status == 200
                    && shop::leads(&status.body, group)
                {
                    return Ok(node);
                }
            }
            ensure!(since.elapsed() < READY_TIMEOUT, "group {group} has no leader");
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    }

    fn is_running(&self, node: u64) -> anyhow::Result<bool> {
        match lock(&self.node(node).child).as_mut() {
            None => Ok(false),
            Some(child) => match child.try_wait()? {
                None => Ok(true),
                Some(status) => bail!("node {node} exited with {status}:\n{}", tail(&self.log(node))),
            },
        }
    }

    fn node(&self, node: u64) -> &Node {
        &self.nodes[node as usize - 1]
    }

    fn take(&self, node: u64) -> Option<Child> {
        lock(&self.node(node).child).take()
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        for node in 1..=self.options.nodes {
            self.kill(node);
        }
        self.provider.kill();
        let has_bug = |log: String| ["panicked at", "a group of another shard was expected"].iter().any(|sign| log.contains(sign));
        let panicked = (1..=self.options.nodes).filter(|&node| has_bug(self.log(node))).collect::<Vec<_>>();
        if std::thread::panicking() {
            eprintln!("the nodes' files are kept in {}", self.folder.display());
            (1..=self.options.nodes).for_each(|node| eprintln!("the end of node {node}'s log:\n{}", tail(&self.log(node))));
        } else {
            assert!(panicked.is_empty(), "nodes {panicked:?} reported a bug: see their logs in {}", self.folder.display());
            if self.options.folder.is_none() {
                let _ = fs::remove_dir_all(&self.folder);
            }
        }
    }
}

/// Writes a random secret, unless the file exists.
fn create_secret(file: &Path) -> std::io::Result<()> {
    if file.exists() {
        return Ok(());
    }
    let mut entropy = [0_u8; 32];
    File::open("/dev/urandom")?.read_exact(&mut entropy)?;
    fs::write(file, Hex(&entropy).to_string())
}

/// The last lines of a log.
fn tail(log: &str) -> String {
    let lines: Vec<&str> = log.lines().collect();
    lines[lines.len().saturating_sub(30)..].join("\n")
}

fn lock<T>(mutex: &Mutex<T>) -> std::sync::MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(std::sync::PoisonError::into_inner)
}
