//! `bench archive`: what past events cost.
//!
//! Years of sales cannot go through a cluster in a benchmark. So they are applied to the ledgers directly, and a fresh process loads their
//! snapshots, as a starting node does. Its growth is their memory. Receipts and the late refund are measured on a running cluster.

mod receipts;

use std::io::{BufReader, Read, Write};
use std::path::PathBuf;
use std::process::{Command, Stdio};

use anyhow::{Context, ensure};
use boxoffice_ledger::accounts::AccountLedger;
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::seats::SeatLedger;
use boxoffice_ledger::time::Millis;
use boxoffice_node::testing::season::Season;
use clap::{Args, ValueEnum};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

use crate::Output;
use crate::booking::report::own_cpu_us;
use crate::setup::Cluster;

/// The shape of a national seller's year: 100 M tickets in 40 M orders, 1 M events and 10 M accounts.
const TICKETS_PER_EVENT: u64 = 100;
const ORDERS_PER_EVENT: u32 = 40;
const TICKETS_PER_BUYER: u64 = 10;
const YEAR: Millis = Millis::from_mins(365 * 24 * 60);

#[derive(Args, Debug)]
pub struct ArchiveArgs {
    /// A node's configuration. Without it, receipts and the late refund are not measured.
    #[arg(long, env = "BOXOFFICE_CONFIG")]
    config: Option<PathBuf>,
    /// Past tickets, sold in one simulated year, in orders of two or three.
    #[arg(long, default_value_t = 10_000_000, value_parser = clap::value_parser!(u64).range(1_000..))]
    tickets: u64,
    /// Orders of the large event.
    #[arg(long, default_value_t = 50_000, value_parser = clap::value_parser!(u32).range(1..=i64::from(crate::seating_plan::SEATS_MAX)))]
    orders: u32,
    /// How to print the result.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
    /// Load a snapshot from standard input, and print the cost.
    #[arg(long, value_enum, hide = true)]
    load: Option<Ledger>,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum Ledger {
    Seats,
    Accounts,
}

/// What it costs to load a snapshot.
#[derive(Serialize, Deserialize)]
struct Load {
    resident_bytes: f64,
    cpu_s: f64,
}

/// Names and values.
type Figures = Vec<(&'static str, f64)>;

pub fn run(args: &ArchiveArgs) -> anyhow::Result<()> {
    match args.load {
        Some(Ledger::Seats) => return load::<SeatLedger>(),
        Some(Ledger::Accounts) => return load::<AccountLedger>(),
        None => {}
    }
    let cluster = args.config.as_ref().map(|config| Cluster::open(config, &[])).transpose()?;
    let mut figures = [year(args.tickets)?, large_event(args.orders)?].concat();
    if let Some(cluster) = cluster {
        figures.extend(receipts::measure(&cluster, args.orders)?);
    }
    match args.output {
        Output::Table => figures.iter().for_each(|(name, value)| println!("{name:<28}{value:>10.1}")),
        Output::Json => {
            println!("{}", Value::Object(figures.iter().map(|&(name, value)| (name.into(), value.into())).collect::<Map<_, _>>()))
        }
    }
    Ok(())
}

fn year(tickets: u64) -> anyhow::Result<Figures> {
    eprintln!("selling and archiving {tickets} tickets ...");
    let (mut season, half) = (Season::new(2_000)?, tickets / TICKETS_PER_EVENT / 2);
    let mut half_year = || {
        for _ in 0..half {
            let event = season.sell(ORDERS_PER_EVENT, 2..=3, tickets / TICKETS_PER_BUYER)?;
            season.wait(Millis(YEAR.0 / 2 / half));
            season.archive(event)?;
        }
        measure_load(&season.seats, "seats")
    };
    // The difference leaves out what does not grow, such as the plan and the remembered requests.
    let (june, december) = (half_year()?, half_year()?);
    let accounts = measure_load(&season.accounts, "accounts")?;
    Ok(vec![
        ("bytes_per_archived_event", (december.resident_bytes - june.resident_bytes) / half as f64),
        ("bytes_per_past_ticket", accounts.resident_bytes / (2 * half * TICKETS_PER_EVENT) as f64),
        ("snapshot_load_cpu_seconds", december.cpu_s + accounts.cpu_s),
        ("snapshot_load_megabytes", (december.resident_bytes + accounts.resident_bytes) / 1e6),
    ])
}

fn large_event(orders: u32) -> anyhow::Result<Figures> {
    eprintln!("archiving and recalling an event with {orders} orders ...");
    let mut season = Season::new(orders)?;
    let event = season.sell(orders, 1..=1, orders.into())?;
    season.wait(Millis::from_mins(30 * 24 * 60));
    let archived = season.archive(event)?;
    let recalled_in = season.recall(&archived)?;
    Ok(vec![
        ("file_megabytes", archived.file_bytes as f64 / 1e6),
        ("archive_apply_ms", archived.applied_in.as_secs_f64() * 1e3),
        ("recall_apply_ms", recalled_in.as_secs_f64() * 1e3),
    ])
}

/// Lets a fresh process load the snapshot of a ledger.
fn measure_load(ledger: &impl Machine, kind: &str) -> anyhow::Result<Load> {
    let mut command = Command::new(std::env::current_exe()?);
    let mut child =
        command.args(["bench", "archive", "--load", kind]).stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn()?;
    let (mut input, mut written) = (child.stdin.take().context("the process has no input")?, Ok(()));
    ledger.write_snapshot(&mut |frame| {
        if written.is_ok() {
            written = input.write_all(&(frame.len() as u32).to_be_bytes()).and_then(|()| input.write_all(frame));
        }
    });
    drop(input);
    let output = child.wait_with_output()?;
    ensure!(output.status.success() && written.is_ok(), "cannot load the snapshot: {}", String::from_utf8_lossy(&output.stderr));
    Ok(serde_json::from_slice(&output.stdout)?)
}

fn load<M: Machine>() -> anyhow::Result<()> {
    let mut input = BufReader::new(std::io::stdin().lock());
    let mut frames = std::iter::from_fn(|| {
        let mut length = [0; 4];
        input.read_exact(&mut length).ok()?;
        let mut frame = vec![0; u32::from_be_bytes(length) as usize];
        input.read_exact(&mut frame).ok().map(|()| frame)
    });
    let before = (resident_bytes()?, own_cpu_us()?);
    let ledger = M::read_snapshot(&mut frames)?;
    let load = Load { resident_bytes: resident_bytes()? - before.0, cpu_s: (own_cpu_us()? - before.1) as f64 / 1e6 };
    std::mem::forget(ledger);
    println!("{}", serde_json::to_string(&load)?);
    Ok(())
}

/// The memory of this process, without its code.
fn resident_bytes() -> anyhow::Result<f64> {
    let status = std::fs::read_to_string("/proc/self/status").context("cannot read /proc/self/status")?;
    let kib = status.lines().find_map(|line| line.strip_prefix("RssAnon:")?.trim().strip_suffix(" kB")?.parse::<f64>().ok());
    Ok(kib.context("/proc/self/status has no RssAnon")? * 1024.0)
}
