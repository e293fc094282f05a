//! A cluster of real `boxoffice serve` processes. It adds faults, wrong clocks and clients to the
//! launcher's [`LocalCluster`].

mod emails;
mod growth;
mod options;
mod refusals;

use std::fs;
use std::ops::Deref;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{bail, ensure};
use boxoffice::launcher::process::Program;
use boxoffice::launcher::{LocalCluster, Plan};
use boxoffice_bench::booking::load::Buyer;
use boxoffice_bench::setup;
use boxoffice_cluster_config::groups::{GroupCounts, Shard};
use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::{EventId, UserId};

use crate::budget::{Load, Permit, permit};
use crate::http::Client;
use crate::ports::free_ports;
use crate::process::{self, Signal};
use crate::provider::Provider;
pub use crate::requirements::{has_program, skip};
use crate::{binary, faketime, hooks, shop};
pub use options::Options;

/// The timeout of anything that a node does, on a busy machine with an unoptimised build.
const READY_TIMEOUT: Duration = Duration::from_secs(120);

/// A running cluster. Dropping it stops its processes, and removes its files unless the test fails.
pub struct Cluster {
    local: LocalCluster,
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
            Err(error) if options.folder.is_none() && format!("{error:#}").contains("in use") => {
                Self::start_once(options)
            }
            started => started,
        }
    }

    fn start_once(options: Options) -> anyhow::Result<Self> {
        let cluster = Self::prepare(options)?;
        cluster.provider.spawn()?;
        for node in 1..=cluster.size() {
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
            None => {
                tempfile::Builder::new().prefix("cluster-").tempdir_in(binary::scratch())?.keep()
            }
        };
        if options.is_shared {
            process::remove_at_exit(folder.clone());
        }

        let nodes = options.nodes as usize;
        let plan = Plan {
            program: Program {
                path: options.program.clone().unwrap_or_else(|| binary::boxoffice().into()),
                ..binary::program()
            },
            name: "test",
            shards: Shard::all(options.shards)
                .cycle()
                .skip(options.first_shard as usize - 1)
                .take(nodes)
                .collect(),
            ports: free_ports(2 * nodes + 1)?,
            https: options.https,
        };
        let local = LocalCluster::prepare(&folder, plan, |config| options.apply(config))?;
        let provider = Provider::new(Arc::clone(&local.provider))?;
        let rights = setup::Cluster::open(
            &local.config(1),
            &[format!("http://{}", local.settings(1).http)],
        )?;
        let cluster = Self { local, options, rights, provider, _permit: permit };
        for (node, offset) in
            (1..).zip(&cluster.options.clocks).filter(|(_, offset)| !offset.is_empty())
        {
            cluster.set_clock(node, offset);
        }
        Ok(cluster)
    }

    /// Creates the cluster from its running nodes, unless it exists.
    pub fn bootstrap(&self) -> anyhow::Result<()> {
        // The node checks the token against its own clock.
        self.bootstrap_with(self.command_with_clock(1, binary::boxoffice()))
    }

    pub fn groups(&self) -> GroupCounts {
        self.options.groups
    }

    /// The sandbox provider of this cluster.
    pub fn provider(&self) -> &Provider {
        &self.provider
    }

    /// `host:port` of a node for other nodes.
    pub fn peer_address(&self, node: u64) -> String {
        self.settings(node).peer.clone()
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
        self.settings(node).http.clone()
    }

    /// A node's log.
    pub fn log(&self, node: u64) -> String {
        self.process(node).log()
    }

    /// Changes the offset of a clock that [`Options::clocks`] lists.
    pub fn set_clock(&self, node: u64, offset: &str) {
        fs::write(self.clock_file(node), offset).expect("the file can be written");
    }

    /// Lets whole seconds pass for the rate limits and allowances of all nodes, and for nothing
    /// else. Needs [`Options::is_refill_stopped`].
    pub fn refill_for(&self, time: Duration) {
        // A node must never read half a number.
        let next = self.refill_file().with_extension("new");
        let seconds = (self.refill_time() + time).as_secs();
        fs::write(&next, seconds.to_string()).expect("the file can be written");
        fs::rename(next, self.refill_file()).expect("the file can be replaced");
    }

    /// The sum of all calls of [`Cluster::refill_for`].
    pub fn refill_time(&self) -> Duration {
        hooks::time_in(&self.refill_file())
    }

    /// Corrects the clocks that were wrong at the start.
    pub fn correct_clocks(&self) {
        (1..=self.size())
            .filter(|node| self.clock_file(*node).exists())
            .for_each(|node| self.set_clock(node, "+0"));
    }

    /// The token of a new account id with this role. The account does not exist, which is
    /// sufficient for booking.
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
        self.rights
            .token(UserId::parse(user).expect("a user's id"), role)
            .expect("a token can be made")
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

    /// Stops a node with SIGTERM, and waits for its end.
    ///
    /// # Errors
    /// When it does not stop in time, or exits with an error.
    pub fn stop(&self, node: u64) -> anyhow::Result<()> {
        let Some(mut child) = self.process(node).child().take() else { return Ok(()) };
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
        if let Some(child) = self.process(node).child().as_ref() {
            process::signal(child, signal);
        }
    }

    /// Arms a crash point. Only the next node that reaches it crashes there.
    pub fn arm(&self, point: &str) -> anyhow::Result<()> {
        ensure!(self.options.can_be_armed, "crash points are not enabled for this cluster");
        Ok(fs::write(self.dir.join("crash"), point)?)
    }

    /// Whether a node has exited by itself. It no longer counts as running then.
    pub fn has_died(&self, node: u64) -> bool {
        self.process(node).reap().is_some()
    }

    /// Changes [`Options::planted`] for the next starts of nodes.
    pub fn plant(&mut self, bugs: &'static str) {
        self.options.planted = bugs;
    }

    /// Starts a stopped node.
    pub fn spawn(&self, node: u64) -> anyhow::Result<()> {
        self.spawn_to_crash(node, None)
    }

    /// Like [`Cluster::spawn`], with further variables for this node alone.
    pub fn spawn_with(&self, node: u64, variables: &[(&str, &str)]) -> anyhow::Result<()> {
        let mut command = self.command_with_clock(node, binary::boxoffice());
        command.envs(self.options.environment.iter().cloned()).envs(variables.iter().copied());
        self.start_node_with(node, command)
    }

    /// Like [`Cluster::spawn`], with an armed crash point: `name`, or `name:n` for its n-th use.
    pub fn spawn_to_crash(&self, node: u64, point: Option<&str>) -> anyhow::Result<()> {
        self.spawn_program(node, binary::boxoffice(), point)
    }

    /// Like [`Cluster::spawn_to_crash`], with another build of `boxoffice`.
    pub fn spawn_program(
        &self,
        node: u64,
        program: &Path,
        point: Option<&str>,
    ) -> anyhow::Result<()> {
        let mut command = self.command_with_clock(node, program);
        command.env("BOXOFFICE_PLANTED", self.options.planted);
        command.envs(self.options.environment.iter().cloned());
        if self.options.is_refill_stopped {
            command.env("STOP_REFILL", self.refill_file());
        }
        if let Some(point) = point {
            command.env("BOXOFFICE_CRASH", point);
        } else if self.options.can_be_armed {
            command.env("BOXOFFICE_CRASH", format!("@{}", self.dir.join("crash").display()));
        }
        self.start_node_with(node, command)
    }

    /// Waits until a group has a leader, according to the running nodes. Returns the node.
    ///
    /// # Errors
    /// When there is no leader for too long.
    pub async fn leader(&self, group: u32) -> anyhow::Result<u64> {
        let since = Instant::now();
        loop {
            for node in 1..=self.size() {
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

    /// A command that runs with the clock of a node.
    pub fn command_with_clock(&self, node: u64, program: &Path) -> Command {
        let mut command = Program::at(program.into()).command();
        if self.clock_file(node).exists() {
            faketime::with_offset(&mut command, &self.clock_file(node));
        }
        command
    }

    fn refill_file(&self) -> PathBuf {
        self.dir.join("refill")
    }

    fn clock_file(&self, node: u64) -> PathBuf {
        self.config(node).with_extension("clock")
    }
}

impl Deref for Cluster {
    type Target = LocalCluster;

    fn deref(&self) -> &LocalCluster {
        &self.local
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        for node in 1..=self.size() {
            self.kill(node);
        }
        self.provider.kill();
        let has_bug = |log: String| {
            ["panicked at", "a group of another shard was expected"]
                .iter()
                .any(|sign| log.contains(sign))
        };
        let panicked =
            (1..=self.size()).filter(|&node| has_bug(self.log(node))).collect::<Vec<_>>();
        if std::thread::panicking() {
            eprintln!("the nodes' files are kept in {}", self.dir.display());
            (1..=self.size()).for_each(|node| eprintln!("{}", self.process(node).end_of_log()));
        } else {
            assert!(
                panicked.is_empty(),
                "nodes {panicked:?} reported a bug: see their logs in {}",
                self.dir.display()
            );
            if self.options.folder.is_none() {
                let _ = fs::remove_dir_all(&self.dir);
            }
        }
    }
}
