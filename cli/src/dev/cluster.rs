//! Starts and watches the cluster of `dev`.

use std::net::TcpListener;
use std::path::Path;
use std::time::Duration;

use anyhow::{Context, bail};
use boxoffice_cluster_config::file::Config;
use boxoffice_cluster_config::site::Site;
use boxoffice_cluster_config::tls::Tls;
use boxoffice_cluster_config::wallet::Wallet;
use boxoffice_node::process::stderr;
use boxoffice_raft::disk::RealDisk;

use super::{DataDir, DevArgs};
use crate::launcher::settings::{FEW_GROUPS, relaxed_raft};
use crate::launcher::{LocalCluster, Plan, ports};

/// Starts the cluster, and waits until it is ready. Also returns the socket of its public address.
///
/// # Errors
/// When the data has another format or other shards, which leaves it untouched, or when a process
/// does not start.
pub fn start(args: &DevArgs, data: &DataDir) -> anyhow::Result<(LocalCluster, TcpListener)> {
    let dir = &data.path;
    let program = std::env::current_exe().context("cannot find the path of this program")?;
    let mut ports = ports::free_block(args.port, 1 + Plan::port_count(args.shards))?;
    let address = format!("127.0.0.1:{}", ports.remove(0));
    let listener =
        TcpListener::bind(&address).with_context(|| format!("cannot listen on {address}"))?;
    let plan = Plan::on_ports(program, args.shards, ports);
    check_data(dir, &plan)?;
    let earlier = std::fs::read_to_string(dir.join("n1.toml"))
        .ok()
        .and_then(|text| Config::parse(&text).ok());
    let name = variable("BOXOFFICE_SITE__NAME").unwrap_or(Site::default().name);
    let language = variable("BOXOFFICE_SITE__LANGUAGE").unwrap_or(Site::default().language);
    boxoffice_node::Texts::of(&language)?;
    let wallet = wallet()?;

    stderr::print(&format!("starting {} nodes in {} ...", plan.shards.len(), dir.display()));
    let cluster = LocalCluster::prepare(dir, plan, |config| {
        if cfg!(debug_assertions) {
            config.groups = FEW_GROUPS;
            config.raft = relaxed_raft();
        }
        // A build with another profile may have created the data.
        if let Some(earlier) = &earlier {
            config.groups = earlier.groups;
            config.raft.segment_mib = earlier.raft.segment_mib;
        }
        if args.insecure_peers {
            config.tls = Tls::default();
        }
        config.public_url = Some(format!("http://{address}"));
        config.site.name.clone_from(&name);
        config.site.language.clone_from(&language);
        config.wallet.clone_from(&wallet);
    })?;
    data.write_url(&format!("http://{address}"))?;
    cluster.launch()?;
    Ok((cluster, listener))
}

fn check_data(dir: &Path, plan: &Plan) -> anyhow::Result<()> {
    for node in 1..=plan.shards.len() {
        let checked = boxoffice_node::start::check_data_format(&dir.join(format!("n{node}")));
        checked.context(
            "another version wrote this data; `boxoffice dev --fresh` deletes it and starts over",
        )?;
    }

    let before = boxoffice_raft::peers::bootstrap::shard_of(&RealDisk, &dir.join("n1"))
        .map(|shard| shard.count());
    if let Some(before) = before.filter(|before| *before != plan.shards[0].count()) {
        bail!(
            "the cluster in {} was created with --shards {before}: use that, or delete its data \
             with --fresh",
            dir.display()
        );
    }
    Ok(())
}

fn wallet() -> anyhow::Result<Option<Wallet>> {
    let names = ["BOXOFFICE_WALLET__CERTIFICATE", "BOXOFFICE_WALLET__KEY"];
    match names.map(|name| variable(name).map(std::path::absolute)) {
        [Some(certificate), Some(key)] => Ok(Some(Wallet { certificate: certificate?, key: key? })),
        [None, None] => Ok(None),
        _ => bail!("set both {}, or neither", names.join(" and ")),
    }
}

/// Only the shop's name, its language and the wallet certificate come from the environment.
fn variable(name: &str) -> Option<String> {
    std::env::var(name).ok().filter(|value| !value.is_empty())
}

/// Reports a node that exits, and continues with the others.
///
/// # Errors
/// When all nodes have exited.
pub async fn watch(cluster: &LocalCluster) -> anyhow::Result<()> {
    while (1..=cluster.size()).any(|node| cluster.pid(node).is_some()) {
        tokio::time::sleep(Duration::from_secs(1)).await;
        if let Some(status) = cluster.provider.process.reap() {
            stderr::print(&format!(
                "the sandbox provider exited ({status}); payments stay pending. See provider.log."
            ));
        }
        for node in 1..=cluster.size() {
            if let Some(status) = cluster.process(node).reap() {
                stderr::print(&format!(
                    "node {node} exited ({status}); the other nodes keep running. See n{node}.log."
                ));
            }
        }
    }
    bail!("all nodes have exited; see their logs in the data directory")
}
