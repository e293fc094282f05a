//! The clusters that `purchase`, `scale` and `rush --local` start for themselves. They have
//! production's groups and timers in any build.

use std::env;
use std::path::{Path, PathBuf};

use anyhow::Context;
use boxoffice::launcher::{LocalCluster, Plan};
use boxoffice_cluster_config::file::{Config, Threads};

/// The first ports of the nodes. They are below the range for outgoing connections, which could
/// take the port of a node that is down.
const RUSH_PORT: u16 = 7_600;
const BENCHMARK_PORT: u16 = 8_200;

/// Starts three nodes for each shard. They have the same threads on any machine, and make no
/// backups.
pub fn for_benchmark(
    dir: &Path,
    shards: u16,
    configure: impl Fn(&mut Config),
) -> anyhow::Result<LocalCluster> {
    let cluster =
        LocalCluster::prepare(dir, Plan::new(server()?, shards, BENCHMARK_PORT)?, |config| {
            config.threads = Threads { http: 1, consensus: 1 };
            config.backup.enabled = false;
            configure(config);
        })?;
    cluster.launch()?;
    Ok(cluster)
}

/// Starts three nodes for each shard, in a directory that must be new.
pub fn for_rush(dir: &Path, shards: u16) -> anyhow::Result<LocalCluster> {
    let is_empty = boxoffice_node::process::files::is_empty_dir(dir)
        .with_context(|| format!("cannot read {}", dir.display()))?;
    anyhow::ensure!(is_empty, "{} is not empty: choose a new directory", dir.display());
    let cluster = LocalCluster::prepare(dir, Plan::new(server()?, shards, RUSH_PORT)?, |_| {})?;
    cluster.launch()?;
    Ok(cluster)
}

/// The `boxoffice` binary: the one in `BOXOFFICE_BIN`, beside this program, or on the PATH.
fn server() -> anyhow::Result<PathBuf> {
    if let Some(named) = env::var_os("BOXOFFICE_BIN") {
        return Ok(named.into());
    }
    let beside = env::current_exe().map(|this| this.with_file_name("boxoffice"));
    let path = env::var_os("PATH").unwrap_or_default();
    let on_path = env::split_paths(&path).map(|dir| dir.join("boxoffice"));
    beside.into_iter().chain(on_path).find(|file| file.is_file()).with_context(|| {
        format!(
            "cannot find `boxoffice`: put it beside this program or on the PATH, or build \
             both with `{}`",
            crate::BUILD_COMMAND
        )
    })
}
