//! The clusters that the benchmarks and `rush --local` start for themselves. They have
//! production's groups and timers in any build.

use std::cell::RefCell;
use std::env;
use std::net::TcpListener;
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::Context;
use boxoffice::launcher::process::Program;
use boxoffice::launcher::{LocalCluster, Plan, ports};
use boxoffice_cluster_config::file::{Config, Threads};
use boxoffice_node::new_id;

/// The first ports of the nodes. They are below the range for outgoing connections, which could
/// take the port of a node that is down.
const RUSH_PORT: u16 = 7_600;
const BENCHMARK_PORT: u16 = 8_200;

/// Runs a benchmark whose cluster lives in a new directory in `TMPDIR`. Deletes it after a success,
/// and keeps the nodes' logs after a failure.
pub fn in_temp_dir<T>(run: impl FnOnce(&Path) -> anyhow::Result<T>) -> anyhow::Result<T> {
    let dir = env::temp_dir().join(format!("boxoffice-bench-{:x}", new_id::entropy() as u64));
    let result = run(&dir);
    if result.is_ok() {
        std::fs::remove_dir_all(&dir)
            .with_context(|| format!("cannot remove {}", dir.display()))?;
    } else if dir.exists() {
        eprintln!("the cluster's files are kept in {}", dir.display());
    }
    result
}

/// Starts three nodes with default settings, which include backups.
pub fn with_defaults(dir: &Path) -> anyhow::Result<LocalCluster> {
    let cluster = LocalCluster::prepare(dir, Plan::new(server()?, 1, BENCHMARK_PORT)?, |_| {})?;
    cluster.launch()?;
    Ok(cluster)
}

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

/// The same with three nodes, whose messages to each other take this long there and back.
pub fn across_zones(dir: &Path, round_trip: Duration) -> anyhow::Result<LocalCluster> {
    let bind = || TcpListener::bind("127.0.0.1:0");
    let listeners = [bind()?, bind()?, bind()?];
    let relays = listeners.iter().map(TcpListener::local_addr).collect::<Result<Vec<_>, _>>()?;
    let listeners = RefCell::new(listeners.into_iter());
    for_benchmark(dir, 1, |config| {
        // The nodes are configured in order.
        if let Some(listener) = listeners.borrow_mut().next() {
            crate::relay::start(listener, config.peer.clone(), round_trip / 2);
        }
        for (member, relay) in config.members.iter_mut().zip(&relays) {
            member.peer = relay.to_string();
        }
    })
}

/// Starts three nodes for each shard, and front nodes, in a directory that must be new.
pub fn for_rush(
    dir: &Path,
    shards: u16,
    front_nodes: u16,
    configure: impl Fn(&mut Config),
) -> anyhow::Result<LocalCluster> {
    let is_empty = boxoffice_node::process::files::is_empty_dir(dir)
        .with_context(|| format!("cannot read {}", dir.display()))?;
    anyhow::ensure!(is_empty, "{} is not empty: choose a new directory", dir.display());
    let mut cluster =
        LocalCluster::prepare(dir, Plan::new(server()?, shards, RUSH_PORT)?, &configure)?;
    cluster.launch()?;
    for node in 1..=front_nodes {
        let [http, peer] = spare_ports(node)?;
        let mut config = cluster.next_config(cluster.settings(1).members.clone(), http, peer)?;
        configure(&mut config);
        cluster.add(config)?;
        start_front_node(&cluster, cluster.size())?;
    }
    Ok(cluster)
}

/// Two free ports for a front node of `rush`, or with 0 for its proxy.
pub fn spare_ports(node: u16) -> anyhow::Result<[u16; 2]> {
    let ports = ports::free_block(RUSH_PORT + 200 + 2 * node, 2)?;
    Ok([ports[0], ports[1]])
}

/// Runs the commands of an operator.
fn start_front_node(cluster: &LocalCluster, node: u64) -> anyhow::Result<()> {
    let run = |words: &[&str], on: u64, token: &str| {
        let mut command = Program::at(server()?).command();
        command.arg("cluster").args(words).args(["-o", "json", "--config"]).arg(cluster.config(on));
        let output = command.env("BOXOFFICE_JOIN_TOKEN", token).output()?;
        anyhow::ensure!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        Ok(serde_json::from_slice::<serde_json::Value>(&output.stdout)?)
    };
    // A new cluster registers its founders a moment after it is ready.
    while !run(&["members"], 1, "")?.to_string().contains("active") {
        std::thread::sleep(Duration::from_millis(100));
    }
    let words =
        ["add", "--front", "--peer", &cluster.settings(node).peer, "--http", &cluster.url(node)];
    run(&["join"], node, run(&words, 1, "")?["token"].as_str().unwrap_or_default())?;
    cluster.start_node(node)?;
    cluster.wait_ready()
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
