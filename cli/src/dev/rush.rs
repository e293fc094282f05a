//! `boxoffice rush`: a simulated on-sale, performed by `boxoffice_bench::rush`. With `--local`, this module starts the nodes for it, and
//! kills and restarts them.

use std::process::ExitCode;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use anyhow::{Context, ensure};
use boxoffice_bench::rush::faults::Machines;
use boxoffice_bench::rush::{self, RushArgs};
use boxoffice_cluster_config::ids::NodeId;

use super::cluster::{LocalCluster, Options, config_file};

/// The first port of the nodes. It is below the range for outgoing connections. Otherwise a node's port could be taken when it restarts.
const PORT: u16 = 7_600;

/// Performs the on-sale.
///
/// # Errors
/// When the cluster cannot be started or reached.
pub fn run(args: &RushArgs) -> anyhow::Result<ExitCode> {
    let Some(dir) = &args.local else {
        let config = args.config.as_deref().context("name a node's configuration with --config, or use --local")?;
        return rush::run(args, config, None);
    };
    let is_empty = boxoffice_node::process::files::is_empty_dir(dir).with_context(|| format!("cannot read {}", dir.display()))?;
    ensure!(is_empty, "{} is not empty: choose a new directory", dir.display());
    let options = Options { shards: args.shards, insecure_peers: false, bench: None };
    let own = Arc::new(Own(Mutex::new(LocalCluster::start(dir, PORT, options)?)));
    let config = config_file(dir, NodeId(1));
    let ready = crate::runtime(1)?.block_on(own.cluster().wait_until_ready());
    let outcome = ready.and_then(|()| rush::run(args, &config, Some(Arc::clone(&own) as Arc<dyn Machines>)));
    own.cluster().nodes.stop();
    outcome
}

/// The cluster that this command started.
struct Own(Mutex<LocalCluster>);

impl Own {
    fn cluster(&self) -> MutexGuard<'_, LocalCluster> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Machines for Own {
    fn kill(&self, node: u64) -> anyhow::Result<()> {
        self.cluster().nodes.kill_node(NodeId(node))
    }

    fn start(&self, node: u64) -> anyhow::Result<()> {
        let mut cluster = self.cluster();
        let LocalCluster { data, nodes, .. } = &mut *cluster;
        nodes.start_node(data, NodeId(node))
    }
}
