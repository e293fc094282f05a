//! `bench records`: sells a large event to named buyers. Then times a search and the report, and compares the rate of another sale with
//! and without exports of that event.

use std::io::{Read, Write};
use std::net::TcpStream;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use boxoffice_ledger::command::Role;
use boxoffice_node::new_id;
use clap::Args;
use futures::future::try_join_all;
use serde_json::json;

use crate::booking::load::{self, Arrivals, Workload};
use crate::http::client::Client;
use crate::seating_plan::SEATS_MAX;
use crate::setup::{self, Cluster};

const SELLERS: u32 = 64;
const BUYERS: usize = 64;
/// Each figure is the median of this many runs.
const RUNS: usize = 7;
const SALE_TIME: Duration = Duration::from_secs(3);

#[derive(Args, Debug)]
pub struct RecordsArgs {
    /// A node's configuration.
    #[arg(long, env = "BOXOFFICE_CONFIG")]
    config: PathBuf,
    /// Orders of the large event.
    #[arg(long, default_value_t = 50_000, value_parser = clap::value_parser!(u32).range(1..=i64::from(SEATS_MAX)))]
    orders: u32,
}

/// # Errors
/// If the cluster does not sell, or a search or export is incomplete.
pub fn run(args: &RecordsArgs) -> anyhow::Result<()> {
    let cluster = Cluster::open(&args.config, &[])?;
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    let mut staff = cluster.clients(Role::Operator)?.remove(0);
    eprintln!("selling {} orders ...", args.orders);
    let event = runtime.block_on(setup::put_on_sale(&mut staff, args.orders, 0))?;
    runtime.block_on(try_join_all((0..SELLERS).map(|first| sell(&cluster, &event, first, args.orders))))?;
    let search = format!("/event/{event}/order?q=muller");
    ensure!(runtime.block_on(staff.get(&search))?["data"].as_array().map(Vec::len) == Some(1), "the search must find one order");
    for (name, path) in [("search_ms", search), ("report_ms", format!("/event/{event}/report"))] {
        print(name, (0..RUNS).map(|_| milliseconds(|| runtime.block_on(staff.get(&path)).map(drop))))?;
    }
    let (address, token) = (cluster.endpoints.first().context("the cluster has no node")?, staff.token().to_owned());
    let export = || export(address, &token, &event, args.orders);
    print("export_ms", (0..RUNS).map(|_| milliseconds(export)))?;
    let mut rate = |while_exporting: bool| {
        let other = runtime.block_on(setup::put_on_sale(&mut staff, SEATS_MAX / 2, 0))?;
        let is_done = AtomicBool::new(!while_exporting);
        std::thread::scope(|scope| {
            let exports =
                scope.spawn(|| std::iter::from_fn(|| (!is_done.load(Ordering::Relaxed)).then(export)).collect::<anyhow::Result<()>>());
            let rate = sales_per_second(&cluster, other);
            is_done.store(true, Ordering::Relaxed);
            exports.join().ok().context("the export panicked")?.and(rate)
        })
    };
    // Pairs alternate in their order, because the cluster gets fuller.
    let mut pair = |first: bool| rate(first).and_then(|one| rate(!first).map(|other| if first { one / other } else { other / one }));
    print("sale_rate_during_exports", (0..RUNS).map(|run| pair(run % 2 == 0)))
}

/// Sells every [`SELLERS`]th seat at the box office, each to another person.
async fn sell(cluster: &Cluster, event: &str, first: u32, orders: u32) -> anyhow::Result<()> {
    let mut seller: Client = cluster.clients(Role::Operator)?.remove(0);
    for seat in (first..orders).step_by(SELLERS as usize) {
        let hold = seller.post(&format!("/event/{event}/hold"), &json!({"seats": [seat], "in_person": true})).await?;
        // One name in ten has an accent, which makes it slower to compare.
        let name = match seat {
            _ if seat == orders / 2 => "Lena M\u{fc}ller".to_owned(),
            _ if seat % 10 == 0 => format!("Ren\u{e9}e Dubois {seat}"),
            _ => format!("Alex Taylor {seat}"),
        };
        let path = format!("/event/{event}/hold/{}/pay", hold["id"].as_str().context("a hold has no id")?);
        seller.post(&path, &json!({"in_person": "free", "name": name})).await?;
    }
    Ok(())
}

fn export(address: &str, token: &str, event: &str, orders: u32) -> anyhow::Result<()> {
    // With HTTP/1.0, the body ends with the connection and has no chunks.
    let mut stream = TcpStream::connect(address)?;
    write!(stream, "GET /event/{event}/order HTTP/1.0\r\nHost: {address}\r\nAuthorization: Bearer {token}\r\nAccept: text/csv\r\n\r\n")?;
    let mut text = String::new();
    stream.read_to_string(&mut text)?;
    let rows = text.matches(",ord_").count();
    ensure!(rows == orders as usize, "the export has {rows} of {orders} orders: {}", text.lines().next().unwrap_or_default());
    Ok(())
}

fn sales_per_second(cluster: &Cluster, event: String) -> anyhow::Result<f64> {
    let workload = Workload {
        endpoints: cluster.endpoints.clone(),
        event,
        seats: SEATS_MAX / 2,
        buyers: Arc::new((0..BUYERS).map(|_| cluster.buyer(Role::Customer)).collect::<anyhow::Result<_>>()?),
        payment_method: "pm_test_ok".into(),
        refused_percent: 0,
        arrivals: Arrivals::Closed,
        at_most: Some(SALE_TIME),
        threads: 1,
        run: new_id::entropy() as u64,
    };
    let tally = load::run(&workload, &Arc::default())?;
    Ok(tally.sales.len() as f64 / tally.took.as_secs_f64())
}

fn milliseconds(work: impl FnOnce() -> anyhow::Result<()>) -> anyhow::Result<f64> {
    let begun = Instant::now();
    work().map(|()| begun.elapsed().as_secs_f64() * 1000.0)
}

/// Prints the median, the lowest and the highest result.
fn print(name: &str, runs: impl Iterator<Item = anyhow::Result<f64>>) -> anyhow::Result<()> {
    let mut all = runs.collect::<anyhow::Result<Vec<f64>>>()?;
    all.sort_by(f64::total_cmp);
    println!("{name:<28}{:>10.2}  ({:.2} to {:.2})", all[RUNS / 2], all[0], all[RUNS - 1]);
    Ok(())
}
