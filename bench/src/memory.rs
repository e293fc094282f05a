//! `boxoffice-bench memory`: what a large catalog costs a node that has nothing else to do.
//!
//! - Three new nodes with default settings import and publish events that are derived from the real
//!   listings, with the requests of `boxoffice event import`.
//! - Each node must find all of them on sale. It also lists them once, which builds its lists.
//! - Then the nodes rest. CPU time counts in the second half of the rest, and memory at its end.

use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use boxoffice::launcher::LocalCluster;
use boxoffice_api::client::{Client, IMPORT_BATCH, ImportTerms};
use boxoffice_import::listings::Listing;
use boxoffice_ledger::command::Role;
use boxoffice_node::new_id;
use clap::Args;
use futures::future::try_join_all;
use serde::Serialize;

use crate::Output;
use crate::search::listings;
use crate::setup::Cluster;

const POLL_INTERVAL: Duration = Duration::from_millis(500);
/// The run fails if a node finds no further event for this long.
const STALL_MAX: Duration = Duration::from_secs(120);

/// Arguments.
#[derive(Args, Debug)]
pub struct MemoryArgs {
    /// Number of events to import.
    #[arg(long, default_value_t = 50_000)]
    events: usize,
    /// How long the nodes rest after the import.
    #[arg(long, default_value_t = 40, value_parser = clap::value_parser!(u64).range(1..))]
    seconds: u64,
    /// How to print the result.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
}

/// The figures of one node. Memory is resident memory, including mapped files.
#[derive(Serialize)]
struct Usage {
    node: u64,
    /// Before the import.
    empty_bytes: u64,
    resident_bytes: u64,
    peak_bytes: u64,
    /// Of one core.
    idle_cpu_percent: f64,
}

/// Runs the benchmark and prints a line for each node.
///
/// # Errors
/// When the cluster does not start, an event does not go on sale, or the system has no `/proc`.
pub fn run(args: &MemoryArgs) -> anyhow::Result<()> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    let measured = crate::local::in_temp_dir(|dir| {
        runtime.block_on(measure(&crate::local::with_defaults(dir)?, args))
    });

    for usage in measured? {
        let [empty, resident, peak] = [usage.empty_bytes, usage.resident_bytes, usage.peak_bytes]
            .map(|bytes| bytes / 1_000_000);
        match args.output {
            Output::Table => println!(
                "n{}: {resident} MB ({empty} MB when empty, peak {peak} MB), idle CPU {:.1} %",
                usage.node, usage.idle_cpu_percent
            ),
            Output::Json => println!("{}", serde_json::to_string(&usage)?),
        }
    }
    Ok(())
}

async fn measure(own: &LocalCluster, args: &MemoryArgs) -> anyhow::Result<Vec<Usage>> {
    let cluster = Cluster::open(&own.config(1), &[])?;
    let nodes = cluster.clients(Role::Operator)?;
    let statuses = || try_join_all(nodes.iter().map(Client::status));
    let empty = statuses().await?;

    eprintln!("importing {} events ...", args.events);
    import(&cluster.client(Role::Coordinator)?, args.events).await?;
    for node in &nodes {
        wait_until_on_sale(node, args.events as u64).await?;
        node.get("/event").await?;
    }

    eprintln!("resting for {} s ...", args.seconds);
    let half = Duration::from_secs(args.seconds) / 2;
    tokio::time::sleep(half).await;
    let since = Instant::now();
    let before = statuses().await?;
    tokio::time::sleep(half).await;
    let idle = since.elapsed();
    let after = statuses().await?;

    let mut usages = Vec::new();
    for ((empty, before), after) in empty.iter().zip(before).zip(after) {
        let cpu = Duration::from_micros(after.cpu_us.saturating_sub(before.cpu_us));
        usages.push(Usage {
            node: after.node,
            empty_bytes: empty.memory_bytes,
            resident_bytes: after.memory_bytes,
            peak_bytes: own.pid(after.node).and_then(peak_bytes).context("cannot read /proc")?,
            idle_cpu_percent: 100.0 * cpu.div_duration_f64(idle),
        });
    }
    Ok(usages)
}

async fn import(coordinator: &Client, count: usize) -> anyhow::Result<()> {
    let real = listings::real()?;
    let tomorrow_us = (new_id::now_ms() / 1000 + 24 * 3600) * 1_000_000;
    let all: Vec<Listing> = listings::synthetic(&real, count, tomorrow_us)
        .map(|listing| Listing { price: Some(4_500), currency: "EUR".into(), ..listing })
        .collect();
    let terms =
        ImportTerms { per_user: 8, publish: true, allow_overlap: true, ..ImportTerms::default() };
    for batch in all.chunks(IMPORT_BATCH) {
        let batch: Vec<&Listing> = batch.iter().collect();
        let report = coordinator.import_listings(&batch, &terms).await?;
        // A retry finds the events of the first attempt.
        let stored: u64 =
            ["created", "existing"].into_iter().filter_map(|name| report[name].as_u64()).sum();
        ensure!(stored == batch.len() as u64, "the cluster refused events: {report}");
    }
    Ok(())
}

/// Waits until a search at this node finds this many events with free places.
async fn wait_until_on_sale(node: &Client, events: u64) -> anyhow::Result<()> {
    let mut most = 0;
    let mut grown_at = Instant::now();
    while most < events {
        ensure!(grown_at.elapsed() < STALL_MAX, "only {most} of {events} events went on sale");
        tokio::time::sleep(POLL_INTERVAL).await;
        let page = node.get("/event/search?facets=category&on_sale=true&available=true").await?;
        let categories = page["facets"][0]["values"].as_array().into_iter().flatten();
        let found: u64 = categories.filter_map(|category| category["events"].as_u64()).sum();
        if found > most {
            most = found;
            grown_at = Instant::now();
        }
    }
    Ok(())
}

/// The most resident memory that a process has had.
fn peak_bytes(pid: u32) -> Option<u64> {
    let status = std::fs::read_to_string(format!("/proc/{pid}/status")).ok()?;
    let value = status.lines().find_map(|line| line.strip_prefix("VmHWM:"))?;
    let kib: u64 = value.split_whitespace().next()?.parse().ok()?;
    Some(kib * 1024)
}
