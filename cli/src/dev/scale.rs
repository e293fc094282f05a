//! The clusters that `boxoffice bench scale` and `bench purchase` measure.

use std::path::{Path, PathBuf};

use boxoffice_bench::scale::{OwnCluster, Setup};
use boxoffice_cluster_config::ids::NodeId;

use super::cluster::{LocalCluster, Options, config_file};

/// The first port of the nodes. It is below the range for outgoing connections, so no node takes the port of one that starts later.
const PORT: u16 = 8_200;

/// Starts a cluster with three nodes for each shard in a new directory, and waits until it is ready.
///
/// # Errors
/// When a node does not start.
pub fn start(dir: &Path, setup: Setup) -> anyhow::Result<Box<dyn OwnCluster>> {
    let options = Options { shards: setup.shards, insecure_peers: false, bench: Some(setup) };
    let mut own = Own(LocalCluster::start(dir, PORT, options)?);
    crate::runtime(1)?.block_on(own.0.wait_until_ready())?;
    Ok(Box::new(own))
}

struct Own(LocalCluster);

impl OwnCluster for Own {
    fn config(&self) -> PathBuf {
        config_file(&self.0.data, NodeId(1))
    }

    fn pids(&self) -> Vec<u32> {
        self.0.nodes.children.iter().map(|(_, child)| child.id()).collect()
    }
}

impl Drop for Own {
    fn drop(&mut self) {
        self.0.nodes.stop();
    }
}
