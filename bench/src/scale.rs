//! `boxoffice-bench scale`: does a node do less of the same work when the cluster has more nodes?
//!
//! It starts clusters on this machine, one after the other, with a shard for every three nodes, and
//! books the same orders on each. Nodes that share a machine cannot sell faster, so it counts the
//! work of each node instead. The figure is the share of the booking entries, those of event and
//! user groups, that the busiest of six nodes applies.
//!
//! With `--cpu-percent`, every node gets the same CPU quota, and the rates are reported too. That
//! is an emulation of separate machines: the nodes still share one disk and one kernel.

mod orders;
mod quota;
pub(crate) mod work;

use std::collections::{BTreeMap, BTreeSet};
use std::process::ExitCode;

use anyhow::Context;
use boxoffice::launcher::LocalCluster;
use clap::Args;

use super::setup::Cluster;
use quota::Quota;
use work::{COPIES, Work};

/// The size of the cluster that is judged, and the greatest share of the booking entries that one
/// of its nodes may apply.
const JUDGED_NODES: u16 = 6;
const SHARE_MAX: f64 = 0.65;
/// The exit code when nothing can be concluded, for example because a ticket is missing.
const EXIT_INVALID: u8 = 2;
/// Concurrent clients. Throttled nodes respond late, so it takes more clients to keep them busy.
const CLIENTS: usize = 16;
const CLIENTS_WITH_QUOTA: usize = 64;

#[derive(Args, Debug)]
pub(crate) struct ScaleArgs {
    /// Sizes of the clusters: 3, 6, 9 or 12. Six nodes are always measured. With 3, the others are
    /// compared with it.
    #[arg(long, value_delimiter = ',', default_values_t = [3, 6], value_parser = size)]
    nodes: Vec<u16>,
    /// Orders of four tickets, spread over eight events.
    #[arg(
        long,
        default_value_t = 2_400,
        value_parser = clap::value_parser!(u32).range(8..=250_000)
    )]
    orders: u32,
    /// Limit each node to this percentage of one core, and report the rates. Needs the right to
    /// create cgroups.
    #[arg(long, value_name = "PERCENT", value_parser = clap::value_parser!(u32).range(5..=100))]
    cpu_percent: Option<u32>,
}

fn size(text: &str) -> Result<u16, &'static str> {
    text.parse().ok().filter(|nodes| [3, 6, 9, 12].contains(nodes)).ok_or("expected 3, 6, 9 or 12")
}

pub(crate) fn run(args: &ScaleArgs) -> ExitCode {
    match compare(args) {
        Ok(share) if share <= SHARE_MAX => ExitCode::SUCCESS,
        Ok(_) => ExitCode::FAILURE,
        Err(error) => {
            eprintln!("invalid run: {error:#}");
            ExitCode::from(EXIT_INVALID)
        }
    }
}

/// Measures all clusters and prints the results. Returns the share of the busiest of six nodes.
fn compare(args: &ScaleArgs) -> anyhow::Result<f64> {
    let mut results = BTreeMap::new();
    for nodes in args.nodes.iter().copied().chain([JUDGED_NODES]).collect::<BTreeSet<u16>>() {
        let quota = args.cpu_percent.map(|percent| Quota::new(nodes, percent)).transpose()?;
        let work = crate::local::in_temp_dir(|dir| {
            eprintln!("starting {nodes} nodes in {} ...", dir.display());
            let own = crate::local::for_benchmark(dir, nodes / COPIES, |_| {})?;
            measure(args, &own, quota.as_ref()).with_context(|| format!("{nodes} nodes"))
        })?;
        println!("{}", work.table());
        results.insert(nodes, work);
    }
    if let Some(three) = results.get(&COPIES) {
        for (nodes, work) in results.range(COPIES + 1..) {
            let cpu = work.cpu_seconds_max() / three.cpu_seconds_max();
            let memory = work.memory_growth_max() / three.memory_growth_max();
            println!(
                "busiest of {nodes} nodes, compared with 3: CPU time {cpu:.2}, growth of memory \
                 {memory:.2}"
            );
        }
    }
    if let Some(percent) = args.cpu_percent {
        for (nodes, work) in &results {
            println!(
                "emulation, {nodes} nodes with {percent} % of a core each: {:.0} tickets a second",
                work.tickets_per_second()
            );
        }
    }

    let share = results[&JUDGED_NODES].share_max();
    println!(
        "share of the booking entries that the busiest of {JUDGED_NODES} nodes applied (at most \
         {SHARE_MAX}): {share:.2}"
    );
    Ok(share)
}

fn measure(args: &ScaleArgs, own: &LocalCluster, quota: Option<&Quota>) -> anyhow::Result<Work> {
    let cluster = Cluster::open(&own.config(1), &[])?;
    tokio::runtime::Builder::new_current_thread().enable_all().build()?.block_on(async {
        let clients = if quota.is_some() { CLIENTS_WITH_QUOTA } else { CLIENTS };
        let sale = orders::Sale::prepare(&cluster, args.orders, clients).await?;
        if let Some(quota) = quota {
            let pids: Vec<u32> = (1..=own.size()).filter_map(|node| own.pid(node)).collect();
            quota.limit(&pids)?;
        }
        sale.run().await
    })
}
