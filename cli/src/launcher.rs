//! Runs a cluster on this machine, for `dev`, the benchmarks and the tests: a process for each
//! node, and a sandbox provider.
//!
//! All files are in one directory. Node 1 has its configuration in `n1.toml`, its data in `n1/` and
//! its log in `n1.log`.

pub mod ports;
pub mod process;
pub mod provider;
pub mod settings;
mod startup;

use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::Arc;

use anyhow::Context;
use boxoffice_cluster_config::file::{Config, Member};
use boxoffice_cluster_config::groups::Shard;
use boxoffice_cluster_config::ids::{ClusterName, NodeId};
use boxoffice_tls::issue::Folder;

use process::{Process, Program};
use provider::Provider;

/// What a cluster consists of.
pub struct Plan {
    pub program: Program,
    pub name: &'static str,
    /// The shard of each node.
    pub shards: Vec<Shard>,
    /// One for each node's clients, then one for each node's peers, and one for the provider.
    pub ports: Vec<u16>,
    /// Whether clients use HTTPS.
    pub https: bool,
}

impl Plan {
    /// Three nodes for each shard, on a [block of ports](ports::free_block).
    pub fn new(program: PathBuf, shards: u16, first_port: u16) -> anyhow::Result<Self> {
        Ok(Self::on_ports(
            program,
            shards,
            ports::free_block(first_port, Self::port_count(shards))?,
        ))
    }

    /// The same on these ports.
    pub fn on_ports(program: PathBuf, shards: u16, ports: Vec<u16>) -> Self {
        let shards = Shard::all(shards.into()).collect::<Vec<_>>().repeat(3);
        Self { program: Program::at(program), name: "dev", shards, ports, https: false }
    }

    /// Two for each node, and one for the provider.
    pub fn port_count(shards: u16) -> u16 {
        6 * shards + 1
    }
}

/// The files and processes of a cluster. Nodes count from 1. Dropping it stops the processes, and
/// keeps the files.
pub struct LocalCluster {
    /// An absolute path.
    pub dir: PathBuf,
    pub provider: Arc<Provider>,
    pub program: Program,
    name: ClusterName,
    https: bool,
    nodes: Vec<Node>,
}

struct Node {
    config: Config,
    process: Process,
}

impl LocalCluster {
    /// Writes the configurations, as `configure` has changed them, but starts no process. Secrets,
    /// certificates and data of an earlier start are kept.
    pub fn prepare(
        dir: &Path,
        plan: Plan,
        configure: impl Fn(&mut Config),
    ) -> anyhow::Result<Self> {
        let Plan { program, name, shards, ports, https } = plan;
        std::fs::create_dir_all(dir).with_context(|| format!("cannot create {}", dir.display()))?;
        let dir = dir.canonicalize().with_context(|| format!("cannot find {}", dir.display()))?;

        let count = shards.len();
        let member = |place: usize| Member {
            node: NodeId(place as u64 + 1),
            shard: shards[place],
            http: url(https, &address(ports[place])),
            peer: address(ports[count + place]),
        };
        let members: Vec<Member> = (0..count).map(member).collect();
        let webhooks =
            members.iter().map(|member| format!("{}/payment/webhook", member.http)).collect();
        let provider =
            Arc::new(Provider::prepare(program.clone(), &dir, ports[2 * count], webhooks)?);

        let mut cluster = Self {
            dir,
            provider,
            program,
            name: ClusterName(name.into()),
            https,
            nodes: Vec::new(),
        };
        for place in 0..count {
            let mut config =
                cluster.next_config(members.clone(), ports[place], ports[count + place])?;
            configure(&mut config);
            cluster.add(config)?;
        }
        Ok(cluster)
    }

    /// Writes the files of one more node, whose configuration comes from [`Self::next_config`]. It
    /// neither joins nor starts.
    pub fn add(&mut self, config: Config) -> anyhow::Result<()> {
        let node = config.node.0;
        boxoffice_node::process::secret::create(&config.secret_file)?;
        let path = self.config(node);
        std::fs::write(&path, toml::to_string(&config)?)
            .with_context(|| format!("cannot write {}", path.display()))?;
        let process = Process::new(format!("node {node}"), path.with_extension("log"));
        self.nodes.push(Node { config, process });
        Ok(())
    }

    /// Starts a node that is not running.
    pub fn start_node(&self, node: u64) -> anyhow::Result<()> {
        self.start_node_with(node, self.program.command())
    }

    /// The same with a command that has no arguments yet, but may have another program or
    /// environment.
    pub fn start_node_with(&self, node: u64, mut command: Command) -> anyhow::Result<()> {
        command.arg("serve").arg("--config").arg(self.config(node));
        self.process(node).start(command, self.program.spawn)
    }

    /// Kills a node with SIGKILL, if it runs.
    pub fn kill(&self, node: u64) {
        self.process(node).kill();
    }

    /// The number of nodes, running or not.
    pub fn size(&self) -> u64 {
        self.nodes.len() as u64
    }

    pub fn process(&self, node: u64) -> &Process {
        &self.nodes[node as usize - 1].process
    }

    /// The process id of a running node.
    pub fn pid(&self, node: u64) -> Option<u32> {
        self.process(node).pid()
    }

    /// A node's configuration, as it was written.
    pub fn settings(&self, node: u64) -> &Config {
        &self.nodes[node as usize - 1].config
    }

    /// A node's configuration file.
    pub fn config(&self, node: u64) -> PathBuf {
        self.data_dir(node).with_extension("toml")
    }

    pub fn data_dir(&self, node: u64) -> PathBuf {
        self.dir.join(format!("n{node}"))
    }

    /// The base URL of a node.
    pub fn url(&self, node: u64) -> String {
        url(self.https, &self.settings(node).http)
    }

    /// The folder with the CA and the nodes' certificates.
    pub fn certificates(&self) -> Folder {
        Folder::at(self.dir.join("certificates"), &self.name.0)
    }
}

impl Drop for LocalCluster {
    fn drop(&mut self) {
        let all = self.nodes.iter().map(|node| &node.process).chain([&self.provider.process]);
        process::stop_all(all);
    }
}

fn address(port: u16) -> String {
    format!("127.0.0.1:{port}")
}

fn url(https: bool, address: &str) -> String {
    format!("{}://{address}", if https { "https" } else { "http" })
}
