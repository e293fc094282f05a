//! A cluster of real `boxoffice serve` processes, set up as a user would: with configuration files,
//! and with certificates and secrets from the command line. Each node has its own folder.

mod members;
mod shards;

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::fs::{self, File};
use std::net::{Ipv4Addr, SocketAddr};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use anyhow::{Context, bail, ensure};
use serde_json::Value;

use crate::client::{CallResult, Http, Request};
use crate::links::{Links, PROVIDER};
use crate::namespaces::{self, Namespaces};
use crate::net::{Net, Network};
use crate::shard::{Groups, Shard};
pub use members::is_test_build;

/// The timeout until a node is ready.
const READY_TIMEOUT: Duration = Duration::from_secs(120);
/// How long buyers may take at their bank, in seconds.
pub const AUTHENTICATION_TIMEOUT_S: u64 = 10;
/// The name of every test cluster.
const NAME: &str = "jepsen";

/// The options of a cluster.
#[derive(Clone, Debug)]
pub struct Options {
    /// The `boxoffice` binary.
    pub binary: PathBuf,
    /// The folder for all files.
    pub folder: PathBuf,
    /// The number of founding nodes of each shard: 3 or 5.
    pub nodes: u64,
    /// The number of shards. The founders take turns: with two, the odd nodes have the first.
    pub shards: u64,
    pub groups: Groups,
    /// The number of nodes that can join later.
    pub spares: u64,
    /// The nodes' data directories, if they are not in their folders.
    pub data: Vec<PathBuf>,
    /// The seed for faults of the links.
    pub seed: u64,
    /// Additional environment variables of each node.
    pub environment: Vec<(String, String)>,
    /// The path of libfaketime, if clocks should be wrong.
    pub faketime: Option<PathBuf>,
    /// Whether nodes check for an armed crash point. Needs a test build.
    pub crashes: bool,
    /// The kind of network between the nodes.
    pub net: Net,
    /// Whether each node reaches the payment provider through a link. Needs [`Net::Links`].
    pub has_provider_links: bool,
    /// A group creates a snapshot after this many entries, and keeps a quarter of them in the log.
    pub snapshot_entries: u64,
    /// Additional lines of the `[raft]` section, such as `heartbeat_ms = 100`.
    pub raft: Vec<String>,
}

impl Options {
    /// The default of [`Self::snapshot_entries`].
    pub const SNAPSHOT_ENTRIES: u64 = 2000;
}

struct Node {
    folder: PathBuf,
    data: PathBuf,
    http: SocketAddr,
    peer: SocketAddr,
    child: Mutex<Option<Child>>,
}

/// A running cluster. Dropping it kills its processes and keeps its files.
pub struct Cluster {
    options: Options,
    nodes: Vec<Node>,
    provider: Mutex<Option<Child>>,
    provider_at: SocketAddr,
    /// The network between the nodes.
    pub network: Network,
    http: Http,
    operator: String,
    admin: String,
    /// The current members.
    members: Mutex<Vec<u64>>,
    /// The shard of each node that has founded or joined the cluster, in the order of their
    /// numbers.
    shards: Mutex<Vec<Shard>>,
}

impl Cluster {
    /// Creates all files and starts all nodes.
    ///
    /// # Errors
    /// When a command fails or a node does not get ready. The error contains the end of its log.
    pub async fn start(options: Options) -> anyhow::Result<Self> {
        let founders = options.nodes * options.shards;
        let slots = founders + options.spares;
        let (addresses, provider_at, namespaces) = allocate_addresses(&options, slots)?;
        let mut peers: BTreeMap<u64, SocketAddr> =
            (1..).zip(addresses.iter().map(|[_, peer]| *peer)).collect();
        peers.extend(options.has_provider_links.then_some((PROVIDER, provider_at)));
        let network = match namespaces {
            Some(namespaces) => Network::Namespaces(namespaces),
            None => Network::Links(Links::open(&peers, founders, options.seed).await?),
        };
        let files = options.folder.join("cluster");
        fs::create_dir_all(&files)?;
        let cli = |arguments: &[&str]| run(Command::new(&options.binary).args(arguments));
        fs::write(files.join("secret"), cli(&["secret"])?)?;
        for (name, text) in
            [("provider-key", "sk_test_jepsen"), ("provider-secret", "whsec_jepsen_jepsen")]
        {
            fs::write(files.join(name), text)?;
        }

        let dir = files.join("certificates");
        let dir = dir.to_string_lossy();
        cli(&["cluster", "cert", "ca", "--dir", &dir, "--cluster", NAME])?;
        let mut nodes = Vec::new();
        for node in 1..=slots {
            cli(&[
                "cluster",
                "cert",
                "node",
                "--dir",
                &dir,
                "--cluster",
                NAME,
                "--node",
                &node.to_string(),
            ])?;
            let folder = options.folder.join(format!("n{node}"));
            fs::create_dir_all(&folder)?;
            let data =
                options.data.get(node as usize - 1).cloned().unwrap_or_else(|| folder.join("data"));
            let [http, peer] = addresses[node as usize - 1];
            nodes.push(Node { folder, data, http, peer, child: Mutex::new(None) });
        }

        let provider = Mutex::new(None);
        let members = Mutex::new((1..=founders).collect());
        let shards =
            Mutex::new(Shard::all(options.shards).cycle().take(founders as usize).collect());
        let operator = String::new();
        let admin = String::new();
        let http = Http::new()?;
        let mut cluster = Self {
            options,
            nodes,
            provider,
            provider_at,
            network,
            http,
            operator,
            admin,
            members,
            shards,
        };
        for node in 1..=slots {
            fs::write(cluster.config(node), cluster.configuration(node, &files))?;
        }
        cluster.operator = cluster.token("operator", None)?;
        cluster.admin = cluster.token("admin", None)?;
        cluster.start_provider()?;
        for node in 1..=cluster.size() {
            cluster.spawn(node)?;
        }
        cluster.bootstrap().await?;
        cluster.wait_ready(&(1..=cluster.size()).collect::<Vec<_>>()).await?;
        Ok(cluster)
    }

    fn configuration(&self, node: u64, files: &Path) -> String {
        let own = self.node(node);
        let file = |name: &str| files.join(name).display().to_string();
        let mut text = format!(
            "cluster = \"{NAME}\"\nnode = {node}\ndata_dir = {:?}\nhttp = \"{}\"\n\
             peer = \"{}\"\nsecret_file = {:?}\n\n",
            own.data.display().to_string(),
            own.http,
            own.peer,
            file("secret")
        );
        for other in 1..=self.size() {
            let peer = self.peer_address(node, other);
            let http = self.url(other);
            let shard = self.shard(other);
            let _ = write!(
                text,
                "[[members]]\nnode = {other}\npeer = \"{peer}\"\nhttp = \"{http}\"\n\
                 shard = \"{shard}\"\n\n"
            );
        }

        let certificates = files.join("certificates");
        let pem = |name: String| certificates.join(name).display().to_string();
        let _ = write!(
            text,
            "[tls.peers]\nca = {:?}\ncertificate = {:?}\nkey = {:?}\n\n",
            pem("ca.pem".into()),
            pem(format!("n{node}.pem")),
            pem(format!("n{node}.key"))
        );
        let Groups { events, users } = self.groups();
        let _ = write!(text, "[groups]\nevents = {events}\nusers = {users}\n\n");
        let networks = r#"["127.0.0.0/8", "10.77.0.0/16"]"#;
        text.push_str(&format!(
            "[limits]\nexempt = {networks}\nmetrics_readers = {networks}\n\
             user_per_minute = 1000000\n\n"
        ));
        let entries = self.options.snapshot_entries;
        let kept = self.options.snapshot_entries / 4;
        let _ = write!(
            text,
            "[raft]\nsegment_mib = 8\nsnapshot_entries = {entries}\nkeep_entries = {kept}\n"
        );
        self.options.raft.iter().for_each(|line| text.extend([line, "\n"]));
        text.push_str("\n[threads]\nhttp = 1\nconsensus = 1\n\n");
        let _ = write!(
            text,
            "[payment]\nprovider = \"stripe\"\nbase_url = \"http://{}\"\nkey_file = {:?}\n\
             webhook_secret_files = [{:?}]\n\
             publishable_key = \"pk_test_sandbox\"\nreturn_url = \"http://127.0.0.1/\"\n\
             authentication_timeout_s = {AUTHENTICATION_TIMEOUT_S}\n",
            self.link_address(node, PROVIDER).unwrap_or(self.provider_at),
            file("provider-key"),
            file("provider-secret")
        );
        text
    }

    /// The number of founding nodes.
    pub fn size(&self) -> u64 {
        self.options.nodes * self.options.shards
    }

    /// The address at which one node reaches another: that of their link, if they have one.
    fn peer_address(&self, from: u64, to: u64) -> SocketAddr {
        self.link_address(from, to).unwrap_or(self.node(to).peer)
    }

    fn link_address(&self, from: u64, to: u64) -> Option<SocketAddr> {
        match &self.network {
            Network::Links(links) => links.address(from, to),
            Network::Namespaces(_) => None,
        }
    }

    /// A node's base URL.
    pub fn url(&self, node: u64) -> String {
        format!("http://{}", self.node(node).http)
    }

    /// The base URL of the payment provider, and its key.
    pub fn provider(&self) -> (String, &'static str) {
        (format!("http://{}", self.provider_at), "sk_test_jepsen")
    }

    /// A node's configuration file.
    pub fn config(&self, node: u64) -> PathBuf {
        self.node(node).folder.join("config.toml")
    }

    /// A node's data directory.
    pub fn data(&self, node: u64) -> &Path {
        &self.node(node).data
    }

    /// A node's log.
    pub fn log(&self, node: u64) -> String {
        fs::read_to_string(self.node(node).folder.join("log")).unwrap_or_default()
    }

    /// The file from which libfaketime reads the offset of a node's clock.
    pub fn clock_file(&self, node: u64) -> PathBuf {
        self.node(node).folder.join("faketime")
    }

    /// Whether the nodes run with libfaketime.
    pub fn can_skew_clocks(&self) -> bool {
        self.options.faketime.is_some()
    }

    /// A token with this role, from the command line. Without `user` it belongs to the role's
    /// default account.
    pub fn token(&self, role: &str, user: Option<&str>) -> anyhow::Result<String> {
        let config = self.config(1);
        let mut command = Command::new(&self.options.binary);
        command.args(["token", "--role", role, "--hours", "48", "--config"]).arg(config);
        if let Some(library) = &self.options.faketime {
            // The token is also valid while all nodes are hours behind.
            command.env("LD_PRELOAD", library).env("FAKETIME", "-12h");
        }
        command.args(user.iter().flat_map(|user| ["--user", user]));
        Ok(run(&mut command)?.trim().to_owned())
    }

    /// Starts a stopped node.
    pub fn spawn(&self, node: u64) -> anyhow::Result<()> {
        let folder = &self.node(node).folder;
        let log = File::options().create(true).append(true).open(folder.join("log"))?;
        let mut command = match &self.network {
            Network::Links(_) => Command::new(&self.options.binary),
            Network::Namespaces(namespaces) => namespaces.command(node, &self.options.binary),
        };
        command.args(["serve", "--until-stdin-closes", "--config"]).arg(self.config(node));
        command.stdin(Stdio::piped()).stdout(log.try_clone()?).stderr(log).env("NO_COLOR", "1");
        command.envs(self.options.environment.iter().cloned());
        if let Some(library) = &self.options.faketime {
            let file = self.clock_file(node);
            if !file.exists() {
                fs::write(&file, "+0")?;
            }
            command.env("LD_PRELOAD", library).env("FAKETIME_TIMESTAMP_FILE", file);
            command.env("FAKETIME_DONT_FAKE_MONOTONIC", "1").env("FAKETIME_NO_CACHE", "1");
        }
        if self.options.crashes {
            command.env("BOXOFFICE_CRASH", format!("@{}", self.crash_file(node).display()));
        }

        let child = command.spawn().context("cannot start a node")?;
        if let Network::Links(links) = &self.network {
            links.set_process(node, child.id());
        }
        *lock(&self.node(node).child) = Some(child);
        Ok(())
    }

    /// Kills a node with SIGKILL.
    pub fn kill(&self, node: u64) {
        if let Some(mut child) = lock(&self.node(node).child).take() {
            let _ = child.kill();
            let _ = child.wait();
        }
    }

    /// Stops a node with SIGTERM, as an operator would, and waits for its end.
    ///
    /// # Errors
    /// When it does not stop in time.
    pub async fn stop(&self, node: u64) -> anyhow::Result<()> {
        self.signal(node, libc::SIGTERM);
        let since = Instant::now();
        while self.is_running(node) {
            ensure!(since.elapsed() < READY_TIMEOUT, "node {node} does not stop");
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
        Ok(())
    }

    /// Sends a signal to a running node.
    #[allow(unsafe_code)] // Signals can be sent only through libc.
    pub fn signal(&self, node: u64, signal: i32) {
        if let Some(child) = lock(&self.node(node).child).as_ref() {
            // SAFETY: kill touches no memory. The child has not been waited for, so its id cannot
            // belong to another process.
            unsafe { libc::kill(child.id() as i32, signal) };
        }
    }

    /// The process id of a running node.
    pub fn pid(&self, node: u64) -> Option<u32> {
        lock(&self.node(node).child).as_ref().map(Child::id)
    }

    /// Whether a signal or a tracer has stopped a node's process.
    pub fn is_stopped(&self, node: u64) -> bool {
        let stat =
            self.pid(node).and_then(|pid| fs::read_to_string(format!("/proc/{pid}/stat")).ok());
        stat.is_some_and(|stat| stat.contains(") T ") || stat.contains(") t "))
    }

    /// Whether a node's process runs. Forgets a process that has ended.
    pub fn is_running(&self, node: u64) -> bool {
        let mut child = lock(&self.node(node).child);
        let runs = child.as_mut().is_some_and(|child| matches!(child.try_wait(), Ok(None)));
        if !runs {
            *child = None;
        }
        runs
    }

    /// Waits until these nodes are ready.
    ///
    /// # Errors
    /// When one of them exits or takes too long.
    pub async fn wait_ready(&self, nodes: &[u64]) -> anyhow::Result<()> {
        let since = Instant::now();
        for &node in nodes {
            while !self.is_ready(node).await {
                ensure!(self.is_running(node), "node {node} exited:\n{}", tail(&self.log(node)));
                ensure!(
                    since.elapsed() < READY_TIMEOUT,
                    "node {node} is not ready:\n{}",
                    tail(&self.log(node))
                );
                tokio::time::sleep(Duration::from_millis(20)).await;
            }
        }
        Ok(())
    }

    async fn is_ready(&self, node: u64) -> bool {
        let base = self.url(node);
        matches!(
            self.ask(&base, "/readyz", None).await,
            CallResult::Definite(reply) if reply.status == 200
        )
    }

    async fn ask(&self, base: &str, path: &str, token: Option<&str>) -> CallResult {
        self.http.send(&Request { base, path, token, ..Request::default() }).await
    }

    /// The response of a node to an operator's GET request, if its status is 200.
    pub async fn get_as_operator(&self, node: u64, path: &str) -> Option<Value> {
        match self.ask(&self.url(node), path, Some(&self.operator)).await {
            CallResult::Definite(reply) if reply.status == 200 => Some(reply.body),
            _ => None,
        }
    }

    /// The value of a node's counter without labels, if it reports one.
    pub async fn counter(&self, node: u64, name: &str) -> Option<u64> {
        let metrics = self.http.text(format!("{}/metrics", self.url(node))).await?;
        metrics.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(' ')?.parse().ok())
    }

    /// An operator's access token.
    pub fn operator(&self) -> &str {
        &self.operator
    }

    /// The leader of a group, if a running node claims to be it.
    pub async fn leader(&self, group: u64) -> Option<u64> {
        // A partitioned node may still consider itself the leader. The newest term is right.
        let mut newest = None;
        for node in self.data_nodes(group) {
            let Some(status) = self.get_as_operator(node, "/status").await else { continue };
            let leads =
                |line: &&Value| line["group"].as_u64() == Some(group) && line["role"] == "leader";
            let term = status["groups"]
                .as_array()
                .into_iter()
                .flatten()
                .find(leads)
                .map(|line| line["term"].as_u64().unwrap_or(0));
            newest = newest.max(term.map(|term| (term, node)));
        }
        newest.map(|(_, node)| node)
    }

    /// Like [`leader`](Self::leader), but fails only if the group has none for two minutes.
    pub async fn wait_for_leader(&self, group: u64) -> anyhow::Result<u64> {
        let since = Instant::now();
        loop {
            if let Some(leader) = self.leader(group).await {
                return Ok(leader);
            }
            ensure!(since.elapsed() < READY_TIMEOUT, "group {group} has no leader");
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    }

    /// Starts the payment provider and waits until it listens.
    pub fn start_provider(&self) -> anyhow::Result<()> {
        let folder = self.options.folder.join("provider");
        let files = self.options.folder.join("cluster");
        fs::create_dir_all(&folder)?;
        let log = File::options().create(true).append(true).open(folder.join("log"))?;
        let mut command = Command::new(&self.options.binary);
        command
            .args(["sandbox-provider", "--listen", &self.provider_at.to_string(), "--data-dir"])
            .arg(folder.join("data"));
        command
            .arg("--key-file")
            .arg(files.join("provider-key"))
            .arg("--webhook-secret-file")
            .arg(files.join("provider-secret"));
        for node in 1..=self.size() {
            command.arg("--webhook").arg(format!("{}/payment/webhook", self.url(node)));
        }
        command.stdin(Stdio::null()).stdout(log.try_clone()?).stderr(log);
        let mut child = command.spawn().context("cannot start the payment provider")?;
        let since = Instant::now();
        while std::net::TcpStream::connect(self.provider_at).is_err() {
            if child.try_wait()?.is_some() || since.elapsed() > READY_TIMEOUT {
                bail!("the payment provider does not start: see {}", folder.join("log").display());
            }
            std::thread::sleep(Duration::from_millis(5));
        }
        *lock(&self.provider) = Some(child);
        Ok(())
    }

    /// Kills the payment provider with SIGKILL.
    pub fn kill_provider(&self) {
        if let Some(mut child) = lock(&self.provider).take() {
            let _ = child.kill();
            let _ = child.wait();
        }
    }

    fn node(&self, node: u64) -> &Node {
        &self.nodes[node as usize - 1]
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        (1..=self.nodes.len() as u64).for_each(|node| self.kill(node));
        self.kill_provider();
    }
}

fn lock<T>(of: &Mutex<T>) -> MutexGuard<'_, T> {
    of.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Runs a command and returns its output.
///
/// # Errors
/// When it cannot be started or fails. The error contains its standard error.
pub fn run(command: &mut Command) -> anyhow::Result<String> {
    let output = command.output().with_context(|| format!("cannot start {command:?}"))?;
    ensure!(output.status.success(), "{command:?}: {}", String::from_utf8_lossy(&output.stderr));
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}

/// The last lines of a log.
pub fn tail(log: &str) -> String {
    let lines: Vec<&str> = log.lines().collect();
    lines[lines.len().saturating_sub(20)..].join("\n")
}

/// The addresses of each node, for clients and for other nodes; the address of the payment
/// provider; and the namespaces, if they are used.
fn allocate_addresses(
    options: &Options,
    slots: u64,
) -> anyhow::Result<(Vec<[SocketAddr; 2]>, SocketAddr, Option<Namespaces>)> {
    if options.net == Net::Namespaces {
        if let Some(why) = namespaces::why_unavailable() {
            bail!(why);
        }
        let namespaces = Namespaces::create(slots)?;
        let addresses = (1..=slots).map(|node| namespaces.addresses(node)).collect();
        return Ok((addresses, namespaces.provider(), Some(namespaces)));
    }
    let ports = crate::ports::free_ports(2 * slots as usize + 1)?;
    let at = |place: u64| SocketAddr::from((Ipv4Addr::LOCALHOST, ports[place as usize]));
    Ok(((0..slots).map(|node| [at(2 * node), at(2 * node + 1)]).collect(), at(2 * slots), None))
}
