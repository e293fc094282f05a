//! `boxoffice-bench book`: sells all seats of an event on a running cluster. Reports speed and
//! cost, and checks the result. The method:
//!
//! - The event is free, so a sale is two durable commits: hold and pay (`purchase` pays as the shop
//!   does). A share of the attempts asks for seats that are sold and must be refused.
//! - The tokens of buyers are signed with the cluster's secret, so hashing passwords is not
//!   measured. Rate limits stay on: the generator's address must be in `limits.exempt`, and
//!   `user_per_minute` must allow the load.
//! - Closed loop: each client starts its next attempt when the last one is complete. Open loop:
//!   attempts start on schedule, and latency counts from the scheduled time.
//! - CPU time, fdatasync calls and log bytes come from the nodes' counters before the run, and
//!   after all tickets are delivered. The generator's CPU time is reported separately.
//! - At the end, the seat map of every node is compared with the acknowledged sales.

pub mod booking;
mod breadth;
mod bundle;
mod demo;
mod figures;
pub mod http;
pub mod live;
mod local;
pub mod mail_server;
mod memory;
pub mod mix;
pub mod nginx;
pub mod provider;
pub mod purchase;
mod read;
mod relay;
mod renewals;
pub mod rush;
pub mod scale;
pub mod search;
pub mod seating_plan;
pub mod setup;
mod visit;

#[cfg(test)]
mod tests;

#[cfg(test)]
#[path = "../../tests/deadline.rs"]
mod _deadline;

use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::sync::Arc;
use std::time::Duration;

use boxoffice::exit;
use boxoffice_ledger::command::Role;
use clap::{Args, Parser, Subcommand, ValueEnum};

use booking::load::{Arrivals, Workload};
use booking::report::{Cost, Run};
use setup::Cluster;

use boxoffice_node::new_id;

/// Builds this program, and the server whose nodes it starts.
const BUILD_COMMAND: &str = "cargo build --release -p boxoffice -p boxoffice-bench";

/// Benchmarks of a boxoffice cluster, and the rehearsal of an on-sale.
#[derive(Parser)]
#[command(name = "boxoffice-bench", version = boxoffice::VERSION, after_help = exit::EXIT_CODES)]
struct Cli {
    #[command(subcommand)]
    what: Benchmark,
}

#[derive(Subcommand, Debug)]
enum Benchmark {
    /// Start a cluster, and let guests buy as in the shop: from the event's page to the e-mail with
    /// their tickets.
    #[command(
        after_help = "Example:\n  boxoffice-bench purchase --orders 1500 --rate 50 --stripe-limits"
    )]
    Purchase(purchase::PurchaseArgs),
    /// Start a cluster, and measure how long the buyer of a bundle waits for the tickets of all its
    /// dates.
    #[command(after_help = "Example:\n  boxoffice-bench bundle --dates 17 --clients 16")]
    Bundle(bundle::BundleArgs),
    /// Start a cluster, renew a season, and measure whether its e-mails delay the tickets of other
    /// buyers.
    #[command(after_help = "Example:\n  boxoffice-bench renewals --subscribers 5000")]
    Renewals(renewals::RenewalsArgs),
    /// Start a cluster twice, and time what staff, fans and workers do besides booking, the second
    /// time with ten times the orders.
    #[command(after_help = "Example:\n  boxoffice-bench breadth --orders 300")]
    Breadth(breadth::BreadthArgs),
    /// Sell every seat of an event, one seat for each booking.
    #[command(after_help = "Example:\n  boxoffice-bench book --config node.toml --seats 50000 \
                            --clients 64,256")]
    Book(BookArgs),
    /// Send twice as many buyers as the cluster can serve.
    #[command(after_help = "Example:\n  boxoffice-bench overload --config node.toml")]
    Overload(booking::overload::OverloadArgs),
    /// Start a cluster with the demo, and replay a browser's requests for the home page, a search,
    /// an event and its seats, while that event sells.
    #[command(after_help = "Example:\n  boxoffice-bench visit --static-files")]
    Visit(visit::VisitArgs),
    /// Start a cluster with the demo, and compare the CPU time of its pages.
    #[command(after_help = "Example:\n  boxoffice-bench read --page '/event/{event}/price'")]
    Read(read::ReadArgs),
    /// Search many events, compared with the bare search library.
    #[command(after_help = "Example:\n  boxoffice-bench search --events 200000 --rate 500")]
    Search(search::SearchArgs),
    /// Stream a seat map to many clients while its seats are sold.
    #[command(after_help = "Example:\n  boxoffice-bench live --config node.toml")]
    Live(live::LiveArgs),
    /// Mix reads and bookings, 100 to 1 by default.
    #[command(after_help = "Example:\n  boxoffice-bench mix --config node.toml")]
    Mix(mix::MixArgs),
    /// Start a cluster, import many events, and report the memory and idle CPU time of each node.
    #[command(after_help = "Example:\n  boxoffice-bench memory --events 50000")]
    Memory(memory::MemoryArgs),
    /// Start clusters of several sizes on this machine, book the same orders on each, and count the
    /// work of each node. Exits with 1 if the busiest of six nodes applies more than 0.65 of the
    /// booking entries, with 2 if the run is invalid.
    #[command(after_help = "Example:\n  boxoffice-bench scale --nodes 3,6,12 --orders 2400")]
    Scale(scale::ScaleArgs),
    /// Simulate an on-sale with millions of people, and check its result.
    Rush(rush::RushArgs),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Loop {
    Closed,
    Open,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Output {
    Table,
    Json,
}

#[derive(Args, Debug)]
struct BookArgs {
    /// A node's configuration, for the cluster's name, secret and addresses.
    #[arg(long, env = "BOXOFFICE_CONFIG", required_unless_present = "round_trip_ms")]
    config: Option<PathBuf>,
    /// Instead, start three nodes with this round trip between them, as between zones.
    #[arg(long, value_name = "MS", conflicts_with = "endpoint")]
    round_trip_ms: Option<u8>,
    /// Nodes to call instead of the configuration's members.
    #[arg(long, value_delimiter = ',', env = "BOXOFFICE_ENDPOINT")]
    endpoint: Vec<String>,
    /// Number of seats. Each run sells its own event.
    #[arg(
        long,
        default_value_t = 50_000,
        value_parser = clap::value_parser!(u32).range(
            1..=i64::from(crate::seating_plan::SEATS_MAX),
        )
    )]
    seats: u32,
    /// Concurrent clients, one run for each number.
    #[arg(long, value_delimiter = ',', default_values_t = [64, 256])]
    clients: Vec<usize>,
    /// Closed or open loop.
    #[arg(long, value_enum, default_value_t = Loop::Closed)]
    mode: Loop,
    /// Attempts per second in the open loop.
    #[arg(long, default_value_t = 2000.0)]
    rate: f64,
    /// Percentage of attempts that ask for a sold seat.
    #[arg(long, default_value_t = 20, value_parser = clap::value_parser!(u64).range(0..=95))]
    refused_percent: u64,
    /// Stop after this many seconds even if seats are left.
    #[arg(long)]
    seconds: Option<u64>,
    /// Threads that generate load.
    #[arg(long, default_value_t = 1)]
    threads: usize,
    /// How to print the result.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
}

/// Runs the benchmark that the arguments name. The exit code is 8 when the cluster's state differs
/// from the acknowledged results.
pub fn main() -> ExitCode {
    boxoffice_node::process::permissions::create_privately();
    exit::on_failed_output();
    let cli = Cli::parse();
    if cfg!(debug_assertions) {
        eprintln!(
            "warning: this build is not optimised and is many times slower; to measure, use \
             `{BUILD_COMMAND}`"
        );
    }
    exit::report(run(&cli.what), false)
}

fn run(benchmark: &Benchmark) -> anyhow::Result<ExitCode> {
    match benchmark {
        Benchmark::Purchase(args) => purchase::run(args).map(exit_code),
        Benchmark::Bundle(args) => bundle::run(args).map(|()| ExitCode::SUCCESS),
        Benchmark::Renewals(args) => renewals::run(args).map(|()| ExitCode::SUCCESS),
        Benchmark::Breadth(args) => breadth::run(args).map(|()| ExitCode::SUCCESS),
        Benchmark::Book(args) => book(args),
        Benchmark::Overload(args) => booking::overload::run(args).map(|()| ExitCode::SUCCESS),
        Benchmark::Visit(args) => visit::run(args).map(|()| ExitCode::SUCCESS),
        Benchmark::Read(args) => read::run(args).map(|()| ExitCode::SUCCESS),
        Benchmark::Search(args) => search::run(args).map(|()| ExitCode::SUCCESS),
        Benchmark::Live(args) => live::run(args).map(exit_code),
        Benchmark::Mix(args) => mix::run(args),
        Benchmark::Memory(args) => memory::run(args).map(|()| ExitCode::SUCCESS),
        Benchmark::Scale(args) => Ok(scale::run(args)),
        Benchmark::Rush(args) => rush::run(args),
    }
}

fn exit_code(is_clean: bool) -> ExitCode {
    if is_clean { ExitCode::SUCCESS } else { ExitCode::from(exit::VIOLATION) }
}

fn book(args: &BookArgs) -> anyhow::Result<ExitCode> {
    if let (Some(config), None) = (&args.config, args.round_trip_ms) {
        return book_on(config, args);
    }
    let round_trip = Duration::from_millis(args.round_trip_ms.unwrap_or(0).into());
    local::in_temp_dir(|dir| book_on(&local::across_zones(dir, round_trip)?.config(1), args))
}

fn book_on(config: &Path, args: &BookArgs) -> anyhow::Result<ExitCode> {
    let cluster = Cluster::open(config, &args.endpoint)?;
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    let mut clean = true;
    for &clients in &args.clients {
        eprintln!("preparing an event with {} seats ...", args.seats);
        let run = run_once(&cluster, &runtime, args, clients.max(1))?;
        clean &= run.violations.is_empty() && run.tally.wrong.is_empty();
        match args.output {
            Output::Table => println!("{}", run.table()),
            Output::Json => println!("{}", run.json()),
        }
    }
    Ok(exit_code(clean))
}

fn run_once(
    cluster: &Cluster,
    runtime: &tokio::runtime::Runtime,
    args: &BookArgs,
    clients: usize,
) -> anyhow::Result<Run> {
    let run = new_id::entropy() as u64;
    let coordinator = cluster.client(Role::Coordinator)?;
    let nodes = cluster.clients(Role::Operator)?;
    let rate = (args.mode == Loop::Open).then_some(args.rate);
    let event = runtime.block_on(setup::put_on_sale(&coordinator, args.seats, 0))?;
    let workload = Workload {
        endpoints: cluster.endpoints.clone(),
        event: event.clone(),
        seats: args.seats,
        buyers: Arc::new(
            (0..clients).map(|_| cluster.buyer(Role::Customer)).collect::<anyhow::Result<_>>()?,
        ),
        payment_method: "pm_test_ok".into(),
        refused_percent: args.refused_percent,
        arrivals: rate.map_or(Arrivals::Closed, Arrivals::Open),
        at_most: args.seconds.map(Duration::from_secs),
        threads: args.threads,
        run,
    };
    let (group, replica) = runtime.block_on(cluster.replica_of(&event))?;
    let before = runtime.block_on(Cost::read(&nodes))?;
    let own_before = booking::report::own_cpu_us()?;
    let tally = booking::load::run(&workload, &Arc::default())?;
    runtime.block_on(booking::report::wait_for_deliveries(&replica, group))?;
    let own_cpu_us = booking::report::own_cpu_us()?.saturating_sub(own_before);
    let cost = runtime.block_on(Cost::read(&nodes))?.since(before);
    let violations =
        runtime.block_on(booking::verify::check(&nodes, &event, args.seats as usize, &tally))?;
    Ok(Run { event, clients, rate, tally, cost, own_cpu_us, violations })
}
