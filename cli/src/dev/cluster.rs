//! A cluster on this machine: three node processes for each shard and a sandbox provider, with their files in one directory. Each process
//! stops when its standard input closes, so none outlives this one, however it ends.

use std::net::TcpListener;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, ExitStatus, Stdio};
use std::time::{Duration, Instant};

use anyhow::{Context, bail};
use boxoffice_api::client::{Client, ClientError};
use boxoffice_bench::scale::Setup;
use boxoffice_cluster_config::accounts::Accounts;
use boxoffice_cluster_config::archive::Archive;
use boxoffice_cluster_config::backup::Backup;
use boxoffice_cluster_config::beacon::Beacon;
use boxoffice_cluster_config::changes::{Changes, Webhooks};
use boxoffice_cluster_config::file::{Config, Limits, Member, RaftTuning, Threads, TicketKeys};
use boxoffice_cluster_config::groups::{GroupCounts, Shard};
use boxoffice_cluster_config::ids::{ClusterName, NodeId};
use boxoffice_cluster_config::mail::Mail;
use boxoffice_cluster_config::media::Media;
use boxoffice_cluster_config::payment::{Payment, RateLimits};
use boxoffice_cluster_config::site::Site;
use boxoffice_cluster_config::sources::is_setting;
use boxoffice_cluster_config::tls::Tls;
use boxoffice_node::process::stderr;
use boxoffice_raft::disk::RealDisk;

use super::certificates;
use super::provider::Provider;
use crate::cluster::bootstrap;

const NODES_PER_SHARD: u16 = 3;

/// The timeout of the first start. On a slow disk, writing the first log segments takes most of it.
const START_MAX: Duration = Duration::from_secs(180);

/// The choices that change the nodes' configurations.
#[derive(Clone, Copy)]
pub struct Options {
    /// At least 1.
    pub shards: u16,
    pub insecure_peers: bool,
    /// Set for a benchmark. Nodes then have the same threads on any machine, and make no backups.
    pub bench: Option<Setup>,
}

impl Options {
    fn nodes(self) -> u16 {
        self.shards * NODES_PER_SHARD
    }
}

/// See the module.
pub struct LocalCluster {
    pub data: PathBuf,
    pub configs: Vec<Config>,
    pub provider: Provider,
    pub nodes: Nodes,
}

impl LocalCluster {
    /// Creates missing files in the directory, and starts all processes. `port` is the first of its ports; 0 = any free ones.
    ///
    /// # Errors
    /// When the data has another format or other shards, which leaves it untouched, when files cannot be written, or when a process cannot
    /// be started.
    pub fn start(data: &Path, port: u16, options: Options) -> anyhow::Result<Self> {
        let count = options.nodes();
        for number in 1..=count {
            let checked = boxoffice_node::start::check_data_format(&data.join(format!("n{number}")));
            checked.context("another version wrote this data; `boxoffice dev --fresh` deletes it and starts over")?;
        }
        let before = boxoffice_raft::peers::bootstrap::shard_of(&RealDisk, &data.join("n1")).map(|shard| shard.count());
        if let Some(before) = before.filter(|before| *before != u32::from(options.shards)) {
            bail!("the cluster in {} was created with --shards {before}: use that, or delete its data with --fresh", data.display());
        }
        std::fs::create_dir_all(data).with_context(|| format!("cannot create {}", data.display()))?;
        let data = data.canonicalize().with_context(|| format!("cannot find {}", data.display()))?;
        boxoffice_node::process::secret::create(&data.join("secret"))?;
        let ports = free_ports(port, 2 * count + 1)?;
        let provider = Provider::prepare(&data, ports[usize::from(2 * count)])?;
        let tls = certificates::prepare(&data, count, options.insecure_peers)?;
        let configs = write_configs(&data, &ports, &provider, &tls, options)?;
        let nodes = Nodes::start(&data, &configs, &provider)?;
        Ok(Self { data, configs, provider, nodes })
    }

    /// The base URLs of the nodes.
    pub fn urls(&self) -> Vec<String> {
        urls(&self.configs)
    }

    /// Bootstraps the cluster if it is new, and waits until all nodes can serve clients.
    ///
    /// # Errors
    /// When a node exits or takes too long.
    pub async fn wait_until_ready(&mut self) -> anyhow::Result<()> {
        let begun = Instant::now();
        let founders = self.configs[0].members.iter().map(|member| member.http.clone()).collect();
        let admin = Client::new(founders, Some(crate::connection::admin_token(&self.configs[0])?))?;
        loop {
            match bootstrap::try_bootstrap(&admin).await {
                Ok(_) | Err(ClientError::Refused { status: 409, .. }) => break,
                Err(error) if bootstrap::is_temporary(&error) => self.check_starting(begun)?,
                Err(error) => return Err(error).context("cannot bootstrap the cluster"),
            }
        }
        for url in self.urls() {
            while !Client::new(vec![url.clone()], None)?.is_ready().await {
                self.check_starting(begun)?;
                tokio::time::sleep(Duration::from_millis(25)).await;
            }
        }
        Ok(())
    }

    /// Checks that no node has exited, and that the start has not taken too long.
    fn check_starting(&mut self, begun: Instant) -> anyhow::Result<()> {
        if let Some((node, status)) = self.nodes.first_exited() {
            bail!("node {} did not start ({status}); see {}", node.0, self.data.join(format!("n{}.log", node.0)).display());
        }
        if begun.elapsed() > START_MAX {
            bail!("the cluster was not ready after {} s; see the logs in the data directory", START_MAX.as_secs());
        }
        Ok(())
    }
}

fn urls(configs: &[Config]) -> Vec<String> {
    configs.iter().map(|config| format!("http://{}", config.http)).collect()
}

/// The configuration file of a node.
pub fn config_file(data: &Path, node: NodeId) -> PathBuf {
    data.join(format!("n{}.toml", node.0))
}

/// Its language is the only setting that comes from the environment.
fn demo_site() -> anyhow::Result<Site> {
    let language =
        std::env::var("BOXOFFICE_SITE__LANGUAGE").ok().filter(|language| !language.is_empty()).unwrap_or(Site::default().language);
    boxoffice_node::Texts::of(&language)?;
    Ok(Site {
        language,
        seller_name: Some("Arena Events Ltd".into()),
        seller_address: Some("1 Arena Way, London E20 2ST".into()),
        tax_id: Some("GB123456789".into()),
        contact_email: Some("help@example.net".into()),
        terms_url: Some("https://example.net/terms".into()),
        ..Site::default()
    })
}

fn write_configs(data: &Path, ports: &[u16], provider: &Provider, tls: &[Tls], options: Options) -> anyhow::Result<Vec<Config>> {
    let (count, shards) = (options.nodes(), Shard::all(options.shards.into()).collect::<Vec<_>>());
    let member = |(number, shard): (u16, &Shard)| Member {
        node: NodeId(u64::from(number)),
        shard: *shard,
        peer: format!("127.0.0.1:{}", ports[usize::from(count + number - 1)]),
        http: format!("http://127.0.0.1:{}", ports[usize::from(number - 1)]),
    };
    let members: Vec<Member> = (1..=count).zip(shards.iter().cycle()).map(member).collect();
    let Setup { smtp, has_stripe_limits, .. } = options.bench.unwrap_or_default();
    let limits = if has_stripe_limits { RateLimits::STRIPE } else { RateLimits::default() };
    let (smtp, from) = smtp.map(|server| (format!("smtp://{server}"), "tickets@example.net".to_owned())).unzip();
    let mut configs = Vec::new();
    for ((number, member), tls) in (1..=count).zip(&members).zip(tls) {
        let config = Config {
            cluster: ClusterName("dev".into()),
            node: member.node,
            data_dir: data.join(format!("n{number}")),
            http: format!("127.0.0.1:{}", ports[usize::from(number - 1)]),
            peer: member.peer.clone(),
            probes: None,
            secret_file: data.join("secret"),
            members: members.clone(),
            groups: GroupCounts::default(),
            // All clients are on this machine, even load generators: no limit per address, and one per account that `bench` stays below.
            limits: Limits {
                exempt: vec!["127.0.0.0/8".into()],
                metrics_readers: vec!["127.0.0.0/8".into()],
                user_per_minute: 120_000,
                ..Limits::default()
            },
            raft: RaftTuning::default(),
            threads: if options.bench.is_some() { Threads { http: 1, consensus: 1 } } else { share_of_machine(count) },
            payment: Payment { requests_per_second: limits.account, endpoint_requests_per_second: limits.endpoint, ..provider.payment() },
            site: demo_site()?,
            accounts: Accounts { require_second_factor: false, ..Accounts::default() },
            // One origin for all links, because a browser keeps its session by origin.
            public_url: Some(members[0].http.clone()),
            mail: Mail { smtp: smtp.clone(), from: from.clone(), dir: Some(data.join("mail")), ..Mail::default() },
            allowed_origins: Vec::new(),
            media: Media::default(),
            tickets: TicketKeys::default(),
            archive: Archive::default(),
            changes: Changes::default(),
            // Receivers in development run on this machine, too.
            webhooks: Webhooks { allow_private: true },
            beacon: Beacon::default(),
            backup: Backup { enabled: options.bench.is_none(), ..Backup::default() },
            tls: tls.clone(),
        };
        let path = config_file(data, config.node);
        std::fs::write(&path, toml::to_string(&config)?).with_context(|| format!("cannot write {}", path.display()))?;
        configs.push(config);
    }
    Ok(configs)
}

/// The nodes share this machine. Each gets its part of the cores, and at least one thread for each purpose.
fn share_of_machine(nodes: u16) -> Threads {
    let cores = boxoffice_node::process::scheduling::cores() / usize::from(nodes);
    Threads { http: cores.max(1), consensus: (cores / 2).max(1) }
}

/// `count` free ports: the block that starts at `first`, or the next free one; any for 0.
fn free_ports(first: u16, count: u16) -> anyhow::Result<Vec<u16>> {
    let bind = |port: u16| TcpListener::bind(("127.0.0.1", port)).ok();
    if first == 0 {
        let held: Vec<TcpListener> = (0..count).filter_map(|_| bind(0)).collect();
        return held.iter().map(|listener| Ok(listener.local_addr()?.port())).collect();
    }
    for block in 0..50_u16 {
        let Some(base) = first.checked_add(block * count.next_multiple_of(10)).filter(|base| *base < u16::MAX - count) else { break };
        let held: Vec<TcpListener> = (base..base + count).filter_map(bind).collect();
        if held.len() == usize::from(count) {
            if block > 0 {
                stderr::print(&format!("ports {first} to {} are in use; using {base} to {}", first + count - 1, base + count - 1));
            }
            return Ok((base..base + count).collect());
        }
    }
    bail!("no block of {count} free ports at or after {first}; choose another start with --port")
}

/// The processes of the cluster.
pub struct Nodes {
    /// Those that are running.
    pub children: Vec<(NodeId, Child)>,
    pub provider: Child,
}

impl Nodes {
    fn start(data: &Path, configs: &[Config], provider: &Provider) -> anyhow::Result<Self> {
        let provider = provider.start(&this_program()?, log(data, "provider")?, &urls(configs))?;
        let mut nodes = Self { children: Vec::new(), provider };
        for config in configs {
            nodes.start_node(data, config.node)?;
        }
        Ok(nodes)
    }

    /// Starts a node that is not running.
    pub fn start_node(&mut self, data: &Path, node: NodeId) -> anyhow::Result<()> {
        let mut command = Command::new(this_program()?);
        // The settings of a real node on this machine, such as its data directory, must not reach these.
        for (name, _) in std::env::vars_os().filter(|(name, _)| is_setting(&name.to_string_lossy())) {
            command.env_remove(name);
        }
        let child = command
            .arg("serve")
            .arg("--config")
            .arg(config_file(data, node))
            .arg("--until-stdin-closes")
            .stdin(Stdio::piped())
            .stdout(Stdio::null())
            .stderr(log(data, &format!("n{}", node.0))?)
            .spawn()
            .context("cannot start a node")?;
        self.children.push((node, child));
        Ok(())
    }

    /// Kills a node without a chance to clean up.
    ///
    /// # Errors
    /// When it is not running.
    pub fn kill_node(&mut self, node: NodeId) -> anyhow::Result<()> {
        let place = self.children.iter().position(|(id, _)| *id == node).with_context(|| format!("node {} is not running", node.0))?;
        let (_, mut child) = self.children.swap_remove(place);
        child.kill().context("cannot kill a node")?;
        child.wait().context("cannot wait for the end of a node")?;
        Ok(())
    }

    /// The first node that has exited, if any.
    fn first_exited(&mut self) -> Option<(NodeId, ExitStatus)> {
        self.children.iter_mut().find_map(|(node, child)| child.try_wait().ok().flatten().map(|status| (*node, status)))
    }

    /// Waits for Ctrl-C or SIGTERM. Reports a node that exits, and continues with the others.
    ///
    /// # Errors
    /// When all nodes have exited.
    pub async fn watch(&mut self) -> anyhow::Result<()> {
        use tokio::signal::unix::{SignalKind, signal};
        let mut terminate = signal(SignalKind::terminate()).context("cannot listen for signals")?;
        let mut tick = tokio::time::interval(Duration::from_secs(1));
        let mut has_provider = true;
        loop {
            tokio::select! {
                _ = tokio::signal::ctrl_c() => return Ok(()),
                _ = terminate.recv() => return Ok(()),
                _ = tick.tick() => {
                    if let Some(status) = self.provider.try_wait().ok().flatten().filter(|_| has_provider) {
                        has_provider = false;
                        stderr::print(&format!("the sandbox provider exited ({status}); payments stay pending. See provider.log."));
                    }
                    if let Some((node, status)) = self.first_exited() {
                        stderr::print(&format!("node {} exited ({status}); the other nodes keep running. See {node}.log.", node.0));
                        self.children.retain(|(id, _)| *id != node);
                        if self.children.is_empty() {
                            bail!("all nodes have exited; see their logs in the data directory");
                        }
                    }
                }
            }
        }
    }

    /// Stops all processes.
    pub fn stop(&mut self) {
        let mut all: Vec<&mut Child> = self.children.iter_mut().map(|(_, child)| child).chain([&mut self.provider]).collect();
        all.iter_mut().for_each(|child| drop(child.stdin.take()));
        for child in all {
            let _ = child.wait();
        }
    }
}

fn this_program() -> anyhow::Result<PathBuf> {
    std::env::current_exe().context("cannot find the path of this program")
}

fn log(data: &Path, name: &str) -> anyhow::Result<std::fs::File> {
    let path = data.join(format!("{name}.log"));
    let log = std::fs::OpenOptions::new().create(true).append(true).open(&path);
    log.with_context(|| format!("cannot open {}", path.display()))
}
