//! The `jepsen` binary: runs fault tests, and checks stored runs again.

use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Duration;

use anyhow::Context;
use clap::{Args, Parser, Subcommand};
use jepsen::failover::{LeaderLoss, Setting};
use jepsen::namespaces;
use jepsen::nemesis::Fault;
use jepsen::nemesis::size::Size;
use jepsen::net::Net;
use jepsen::run::arguments::{RunArgs, name_and_value};
use jepsen::run::{Outcome, Plan};
use jepsen::store;
use jepsen::suite::{Part, Suite, WorstResult};

/// The exit code when a check finds a violation.
const EXIT_VIOLATION: u8 = 8;
/// The exit code when the run is void, or not everything could be checked.
const EXIT_UNKNOWN: u8 = 9;

/// Fault-injection tests for boxoffice.
#[derive(Parser)]
#[command(
    name = "jepsen",
    version,
    after_help = "Exit codes:\n  0  no anomaly\n  1  the run failed\n  8  an anomaly was found\n  \
                  9  the run is void or incomplete"
)]
struct Cli {
    #[command(subcommand)]
    command: Command,
}

#[derive(Subcommand)]
enum Command {
    /// Run a workload on a new cluster, inject faults, and check the history.
    #[command(
        after_help = "Examples:\n  jepsen run --workload seat --faults kill-leader,pause-leader \
                      --time 60 --seed 7\n  \
                      jepsen run --workload sale --faults kill,provider-faults --time 120 \
                      --nodes 5\n  \
                      jepsen run --workload sale --faults \
                      kill-leader,halves,provider-errors,failed-refunds,disputes\n  \
                      jepsen run --workload liveness --faults provider-cut\n  \
                      jepsen run --workload liveness --faults slow-links --size slow-links=150ms \
                      --victims one\n  \
                      jepsen run --workload ticket --faults kill,isolate-leader\n  \
                      jepsen run --workload search --faults kill,pause,lose-index\n  \
                      jepsen run --workload live --faults kill,rolling-restart\n  \
                      jepsen run --workload queue --faults kill-leader,isolate-leader,power-cut\n  \
                      jepsen run --workload membership --faults \
                      grow-and-shrink,replace-killed,replace-wiped --time 120\n  \
                      jepsen run --workload sale --shards 2 --faults \
                      kill-shard,isolate-shard,kill-leader\n  \
                      jepsen run --workload sale --faults grow,kill-leader,halves --time 180\n  \
                      jepsen run --workload seat --net namespaces --faults \
                      halves,one-way,client-cut,lossy-links"
    )]
    Run(RunArgs),
    /// Run a suite of workloads and faults, a minute each, and a long run with mixed faults.
    /// Continues an interrupted suite.
    #[command(after_help = "Examples:\n  jepsen suite --dir store/suite\n  jepsen suite --dir \
                            store/suite --page > results.md")]
    Suite(SuiteArgs),
    /// Search for new bugs: each seed chooses a workload and its faults. Keeps the runs that fail.
    #[command(
        after_help = "Example:\n  jepsen explore --dir store/explore --from 5000 --time 3600"
    )]
    Explore(ExploreArgs),
    /// Measure the time without bookings when the leader is lost under full load. Continues an
    /// interrupted measurement.
    #[command(after_help = "Examples:\n  jepsen failover --dir store/failover --kills 200\n  \
                            jepsen failover --dir store/failover --kills 100 --by partition --raft \
                            election_min_ms=450\n  \
                            jepsen failover --dir store/30ms --kills 5 --round-trip 30ms")]
    Failover(FailoverArgs),
    /// Run full load without faults. Exit code 8 if a leader changes.
    #[command(after_help = "Example:\n  jepsen quiet --dir store/quiet --time 1800 --raft \
                            heartbeat_ms=100 --raft election_min_ms=450")]
    Quiet(QuietArgs),
    /// Check the history of a stored run again.
    #[command(after_help = "Example:\n  jepsen check store/seat-1790000000-0")]
    Check {
        /// The run's folder.
        store: PathBuf,
    },
}

#[derive(Args)]
struct LoadArgs {
    /// The directory for results.
    #[arg(long)]
    dir: PathBuf,
    /// Number of nodes.
    #[arg(long, default_value_t = 3, value_parser = clap::value_parser!(u64).range(3..=5))]
    nodes: u64,
    /// Number of clients that book as fast as they can.
    #[arg(long, default_value_t = 16, value_parser = clap::value_parser!(u64).range(1..=1000))]
    clients: u64,
    /// Seed of all random choices.
    #[arg(long, default_value_t = 1)]
    seed: u64,
    /// A setting of the nodes' [raft] section, such as heartbeat_ms=100.
    #[arg(long, value_parser = name_and_value)]
    raft: Vec<(String, String)>,
    /// The round trip between all nodes, such as 30ms. Default: that of loopback.
    #[arg(long, value_parser = |text: &str| Fault::SlowLinks.parse_size(text).map(Size::duration))]
    round_trip: Option<Duration>,
    /// The `boxoffice` binary to test. Default: the one in the directory of this program.
    #[arg(long, env = "BOXOFFICE_BIN")]
    binary: Option<PathBuf>,
}

#[derive(Args)]
struct FailoverArgs {
    #[command(flatten)]
    load: LoadArgs,
    /// Number of times that the leader is lost.
    #[arg(long, default_value_t = 200)]
    kills: usize,
    /// How it is lost.
    #[arg(long, value_enum, default_value = "kill")]
    by: LeaderLoss,
    /// Pause between two rounds, in seconds.
    #[arg(long, default_value_t = 3.0)]
    pause: f64,
}

#[derive(Args)]
struct QuietArgs {
    #[command(flatten)]
    load: LoadArgs,
    /// Duration, in seconds.
    #[arg(long, default_value_t = 1800)]
    time: u64,
}

#[derive(Args)]
struct SuiteArgs {
    /// The directory for results.
    #[arg(long)]
    dir: PathBuf,
    /// Duration of a single run, in seconds.
    #[arg(long, default_value_t = 60)]
    cell: u64,
    /// Duration of the long run with mixed faults, in seconds.
    #[arg(long, default_value_t = 1800)]
    long: u64,
    /// Seed of all random choices.
    #[arg(long, default_value_t = 1)]
    seed: u64,
    /// Number of nodes.
    #[arg(long, default_value_t = 3, value_parser = clap::value_parser!(u64).range(3..=5))]
    nodes: u64,
    /// The `boxoffice` binary to test. Default: the one in the directory of this program.
    #[arg(long, env = "BOXOFFICE_BIN")]
    binary: Option<PathBuf>,
    /// Only runs whose name contains one of these words, such as ticket or sale-kill.
    #[arg(long, value_delimiter = ',')]
    only: Vec<String>,
    /// Only this part of the runs, such as 2/4. Parts can share a directory, and run at once.
    #[arg(long, default_value = "1/1")]
    part: Part,
    /// Run nothing, and print the results of the stored runs as a page of Markdown.
    #[arg(long)]
    page: bool,
}

#[derive(Args)]
struct ExploreArgs {
    /// The directory for results.
    #[arg(long)]
    dir: PathBuf,
    /// The first seed.
    #[arg(long)]
    from: u64,
    /// Start no run after this many seconds. A run takes one to a few minutes.
    #[arg(long)]
    time: u64,
    /// The `boxoffice` binary to test. Default: the one in the directory of this program.
    #[arg(long, env = "BOXOFFICE_BIN")]
    binary: Option<PathBuf>,
}

fn main() -> ExitCode {
    let result = match Cli::parse().command {
        Command::Run(args) => run(args),
        Command::Suite(args) => suite(args),
        Command::Explore(args) => explore(args),
        Command::Failover(args) => failover(args),
        Command::Quiet(args) => quiet(args),
        Command::Check { store } => judge(&store),
    };
    result.unwrap_or_else(|error| {
        eprintln!("error: {error:#}");
        ExitCode::FAILURE
    })
}

fn run(args: RunArgs) -> anyhow::Result<ExitCode> {
    let binary = binary(args.binary.clone())?;
    let folder = store::folder(&args.store, &args.workload.name())?;
    let plan = args.plan(binary, folder);
    if let Some(why) = namespaces::why_unavailable().filter(|_| plan.net == Net::Namespaces) {
        println!("SKIPPED  {why}");
        return Ok(ExitCode::from(EXIT_UNKNOWN));
    }
    eprintln!("{}\nresults in {}", plan.repeat_command(), plan.store.display());
    let outcome = runtime()?.block_on(jepsen::run::run(&plan))?;
    print(&outcome, &plan);
    Ok(exit_code(WorstResult::of(&outcome.valid)))
}

fn suite(args: SuiteArgs) -> anyhow::Result<ExitCode> {
    let suite = Suite {
        // The page needs no binary.
        binary: if args.page { PathBuf::new() } else { binary(args.binary)? },
        folder: args.dir,
        cell: Duration::from_secs(args.cell),
        long: Duration::from_secs(args.long),
        seed: args.seed,
        nodes: args.nodes,
        only: args.only,
        part: args.part,
    };
    if !args.page {
        runtime()?.block_on(suite.run())?;
    }

    let (page, worst) = suite.page()?;
    print!("{page}");
    Ok(exit_code(worst))
}

fn explore(args: ExploreArgs) -> anyhow::Result<ExitCode> {
    let minute = Duration::from_secs(60);
    let suite = Suite {
        binary: binary(args.binary)?,
        folder: args.dir,
        cell: minute,
        long: minute,
        seed: args.from,
        nodes: 3,
        only: Vec::new(),
        part: Part::WHOLE,
    };
    Ok(exit_code(runtime()?.block_on(suite.explore(Duration::from_secs(args.time)))?))
}

fn setting(args: LoadArgs) -> anyhow::Result<Setting> {
    let LoadArgs { dir: folder, nodes, clients, seed, raft, round_trip, binary: named } = args;
    let raft = raft.into_iter().map(|(name, value)| format!("{name} = {value}")).collect();
    let round_trip = round_trip.unwrap_or_default();
    Ok(Setting { binary: binary(named)?, folder, nodes, clients, seed, raft, round_trip })
}

fn failover(args: FailoverArgs) -> anyhow::Result<ExitCode> {
    let pause = Duration::from_secs_f64(args.pause);
    let summary = runtime()?.block_on(setting(args.load)?.failover(args.kills, args.by, pause))?;
    print!("{summary}");
    Ok(ExitCode::SUCCESS)
}

fn quiet(args: QuietArgs) -> anyhow::Result<ExitCode> {
    let changes = runtime()?
        .block_on(setting(args.load)?.run_without_faults(Duration::from_secs(args.time)))?;
    println!("{changes} leader changes");
    Ok(if changes == 0 { ExitCode::SUCCESS } else { ExitCode::from(EXIT_VIOLATION) })
}

fn runtime() -> anyhow::Result<tokio::runtime::Runtime> {
    Ok(tokio::runtime::Builder::new_multi_thread().worker_threads(2).enable_all().build()?)
}

/// The binary to test: the given one, or the one beside this program.
fn binary(named: Option<PathBuf>) -> anyhow::Result<PathBuf> {
    let beside = || Some(std::env::current_exe().ok()?.parent()?.join("boxoffice"));
    let binary = named.or_else(|| beside().filter(|path| path.exists()));
    Ok(binary
        .context("no boxoffice binary in the directory of this program: build it, or use --binary")?
        .canonicalize()?)
}

fn print(outcome: &Outcome, plan: &Plan) {
    for fault in &outcome.faults {
        let without = fault["without_service_s"]
            .as_f64()
            .map_or("-".to_owned(), |seconds| format!("{seconds:.2} s"));
        let name = fault["fault"].as_str().unwrap_or("");
        println!(
            "{name:<16} at {:>6.1} s, no writes for {without:>7}   {}",
            fault["from_s"].as_f64().unwrap_or(0.0),
            fault["note"].as_str().unwrap_or("")
        );
    }
    outcome.figures.iter().for_each(|figure| println!("{figure}"));
    println!("reads {}", outcome.reads);
    outcome.void.iter().for_each(|what| println!("VOID     {what}"));
    outcome.verdict.counts.iter().for_each(|(name, count)| println!("{count:>8} {name}"));
    outcome.verdict.unknown.iter().for_each(|what| println!("UNKNOWN  {what}"));
    outcome
        .verdict
        .anomalies
        .iter()
        .for_each(|anomaly| println!("ANOMALY  {}: {}", anomaly.name, anomaly.detail));
    println!(
        "{} operations, {} successful\nvalid: {}   {}",
        outcome.operations,
        outcome.ok,
        outcome.valid,
        plan.store.join("index.html").display()
    );
}

fn judge(folder: &std::path::Path) -> anyhow::Result<ExitCode> {
    let (verdict, text) = store::recheck(folder)?;
    print!("{text}");
    Ok(exit_code(WorstResult::of(verdict.word())))
}

fn exit_code(result: WorstResult) -> ExitCode {
    match result {
        WorstResult::Valid => ExitCode::SUCCESS,
        WorstResult::Unknown => ExitCode::from(EXIT_UNKNOWN),
        WorstResult::Failed => ExitCode::FAILURE,
        WorstResult::Anomaly => ExitCode::from(EXIT_VIOLATION),
    }
}
