//! `boxoffice-bench visit`: fans open the home page, search, and look at an event and its seats,
//! while that event sells. All visits go to one node, in a closed loop and without pauses.
//!
//! A run fails at the first wrong response, and if the sale does not keep its rate.

mod sale;
mod script;

use std::time::{Duration, Instant};

use anyhow::ensure;
use clap::{Args, value_parser};
use futures::TryStreamExt;
use futures::stream::FuturesUnordered;
use serde_json::{Value, json};
use tokio::task::JoinSet;

use crate::Output;
use crate::booking::report::own_cpu_us;
use crate::demo::{Demo, DemoArgs};
use crate::figures::{self, percentiles_ms, rate};
use sale::Sale;
use script::Script;

#[derive(Args, Debug)]
pub(crate) struct VisitArgs {
    #[command(flatten)]
    demo: DemoArgs,
    /// Visitors at a time.
    #[arg(long, default_value_t = 16, value_parser = value_parser!(u32).range(1..=10_000))]
    clients: u32,
    /// Duration of the measurement.
    #[arg(long, default_value_t = 10, value_parser = value_parser!(u32).range(1..=3_600))]
    seconds: u32,
    /// Orders per second, of two seats each.
    #[arg(long, default_value_t = 20, value_parser = value_parser!(u32).range(1..=10_000))]
    rate: u32,
    /// Also request scripts, styles, fonts and texts.
    #[arg(long)]
    static_files: bool,
    /// How to print the result.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
}

/// The latencies of one visit.
struct Times {
    /// From the first request to the subscription of the live map.
    pages: Duration,
    /// From then to its first update.
    update: Duration,
}

/// Runs the benchmark and prints the result.
pub(crate) fn run(args: &VisitArgs) -> anyhow::Result<()> {
    let report = args.demo.run(async |demo: &Demo| {
        let sale = Sale::prepare(demo).await?;
        tokio::select! {
            error = sale.run(args.rate) => Err(error.context("invalid run: the sale stopped")),
            report = measure(args, demo, &sale) => report,
        }
    })?;
    figures::print(&report, args.output);
    Ok(())
}

async fn measure(args: &VisitArgs, demo: &Demo, sale: &Sale<'_>) -> anyhow::Result<Value> {
    let script = Script::new(demo, args.static_files)?;
    // The first visit is not measured: it lets the node compress the files and the plan.
    visit_until(&script, Instant::now()).await?;

    let cpu_before = demo.cpu_us().await?;
    let own_cpu_before = own_cpu_us()?;
    let orders_before = sale.orders();
    let begun = Instant::now();
    let end = begun + Duration::from_secs(args.seconds.into());
    let clients = (0..args.clients).map(|_| visit_until(&script, end));
    let visits = clients.collect::<FuturesUnordered<_>>().try_concat().await?;
    let took = begun.elapsed();
    let orders = sale.orders() - orders_before;
    let own_cpu = own_cpu_us()?.saturating_sub(own_cpu_before);
    let cpu = demo.cpu_us().await?.saturating_sub(cpu_before);

    // The orders of the last second may still be in flight.
    ensure!(
        orders >= args.rate * (args.seconds - 1),
        "invalid run: {orders} of {} orders were sold in time; lower --rate",
        args.rate * args.seconds
    );
    Ok(json!({
        "visits": visits.len(),
        "visits_per_second": rate(visits.len(), took),
        "requests_per_visit": script.request_count(),
        "orders_per_second": rate(orders as usize, took),
        "node_cpu_us_per_visit": cpu / visits.len() as u64,
        "generator_cpu_us_per_visit": own_cpu / visits.len() as u64,
        "visit_ms": percentiles_ms(visits.iter().map(|times| times.pages).collect()),
        "first_update_ms": percentiles_ms(visits.iter().map(|times| times.update).collect()),
    }))
}

/// Makes at least one visit. The next one starts while the last waits for its live map, because the
/// node sends updates only at intervals.
async fn visit_until(script: &Script, end: Instant) -> anyhow::Result<Vec<Times>> {
    let mut visits = JoinSet::new();
    while visits.is_empty() || Instant::now() < end {
        let begun = Instant::now();
        let socket = script.replay().await?;
        let pages = begun.elapsed();
        visits.spawn(async move {
            script::wait_for_update(socket).await?;
            anyhow::Ok(Times { pages, update: begun.elapsed() - pages })
        });
    }
    visits.join_all().await.into_iter().collect()
}
