//! The simulator's command line: `simulate --seeds 1000`, `simulate --seed 7`,
//! `simulate --planted`.

mod allocator;
mod batch;
mod child;
mod count;
mod lasting;
#[cfg(target_os = "linux")]
mod libc_overrides;
mod planted;

use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Instant;

use batch::{Job, Report};
use boxoffice_tests::hooks;
use boxoffice_tests::sim::options::Options;
use clap::Parser;
use lasting::Lasting;

/// Simulate whole clusters in one thread, with crashes, network faults, disk faults and wrong
/// clocks, and check all invariants.
#[derive(Parser)]
#[command(
    after_help = "Examples:\n  simulate --seeds 1000\n  simulate --seed 7\n  simulate --seed 7 \
                  --plant skip-fsync\n  simulate --seed 7 --fault disk-hangs\n  \
                  simulate --seed 7 --fault round-trip --size 150 --hits one\n  simulate --planted"
)]
struct Cli {
    /// Number of seeds.
    #[arg(long, default_value_t = 100)]
    seeds: u64,
    /// Instead of --seeds: start new seeds for this many seconds of real time.
    #[arg(long, conflicts_with = "seeds")]
    time: Option<u64>,
    /// Keep the history of each broken seed in this directory.
    #[arg(long)]
    dir: Option<PathBuf>,
    /// The first seed.
    #[arg(long, default_value_t = 1)]
    from: u64,
    /// Run only this seed, and print what happens.
    #[arg(long)]
    seed: Option<u64>,
    /// Simulated seconds with faults. Some seeds take four times as long.
    #[arg(long, default_value_t = 12)]
    secs: u64,
    #[command(flatten)]
    lasting: Lasting,
    /// Number of concurrent seeds.
    #[arg(long, default_value_t = 2)]
    jobs: usize,
    /// Run every seed twice and compare the hashes of all events. Default: every 20th.
    #[arg(long)]
    twice: bool,
    /// Run a cluster with this planted bug.
    #[arg(long)]
    plant: Option<String>,
    /// Check that every planted bug is found, or only those given with --plant, comma separated.
    #[arg(long)]
    planted: bool,
    /// Print the nodes' logs with this filter. Needs --seed.
    #[arg(long)]
    log: Option<String>,
    /// Instead, run a fixed workload without faults, for scripts/count-instructions.
    #[arg(long, requires = "count", conflicts_with_all = ["seed", "seeds", "planted"])]
    workload: Option<count::Workload>,
    /// The number of bookings, purchases or seconds of --workload.
    #[arg(long, requires = "workload", value_parser = clap::value_parser!(u32).range(1..=90_000))]
    count: Option<u32>,
    /// Count the memory that the nodes allocate during --workload.
    #[arg(long, requires = "workload")]
    bytes: bool,
    #[arg(long, hide = true)]
    child: bool,
}

fn main() -> ExitCode {
    match run(&Cli::parse()) {
        Ok(true) => ExitCode::SUCCESS,
        Ok(false) => ExitCode::FAILURE,
        Err(error) => {
            eprintln!("error: {error:#}");
            ExitCode::FAILURE
        }
    }
}

fn run(cli: &Cli) -> anyhow::Result<bool> {
    anyhow::ensure!(cfg!(target_os = "linux"), "the simulator can control time only on Linux");
    hooks::enable()?;
    cli.lasting.check()?;
    if cli.planted || cli.plant.is_some() {
        hooks::check_available("a planted bug")?;
    }
    if let Some((workload, count)) = cli.workload.zip(cli.count) {
        let time = count::run(workload, count, cli.bytes)?;
        if cli.bytes {
            println!("{}", allocator::ALLOCATOR.report(count));
        } else {
            println!("{count} in {} simulated ms", time.as_millis());
        }
        return Ok(true);
    }
    match (cli.child, cli.seed) {
        (true, Some(seed)) => child(cli.lasting.options(seed, cli.secs)),
        (_, Some(seed)) => one(cli, seed),
        _ if cli.planted => planted(cli),
        _ => many(cli),
    }
}

fn child(options: Options) -> anyhow::Result<bool> {
    let outcome = child::simulate(options)?;
    println!("{}", batch::line_of(&outcome));
    Ok(true)
}

/// Runs one seed and prints what happens. The environment selects a planted bug, so this process
/// starts itself again with that variable.
fn one(cli: &Cli, seed: u64) -> anyhow::Result<bool> {
    if let Some(plant) = &cli.plant
        && std::env::var("BOXOFFICE_PLANTED").as_deref() != Ok(plant)
    {
        let mut again = std::process::Command::new(std::env::current_exe()?);
        again.args(std::env::args().skip(1)).env("BOXOFFICE_PLANTED", plant);
        return Ok(again.status()?.success());
    }
    if let Some(filter) = &cli.log {
        tracing_subscriber::fmt()
            .with_env_filter(filter)
            .without_time()
            .with_writer(std::io::stderr)
            .init();
    }

    let outcome =
        child::simulate(Options { verbose: true, ..cli.lasting.options(seed, cli.secs) })?;
    for violation in &outcome.violations {
        println!(
            "seed {seed} WRONG {} after {} ms: {}",
            violation.name, violation.at_ms, violation.detail
        );
    }
    println!(
        "seed {seed}: hash {:016x}, {} events, {} writes acknowledged, {} faults, {:.1} simulated \
         seconds: {}",
        outcome.hash,
        outcome.events,
        outcome.acknowledged,
        outcome.faults,
        outcome.simulated_ms as f64 / 1000.0,
        if outcome.violations.is_empty() { "ok" } else { "BROKEN" }
    );
    Ok(outcome.violations.is_empty())
}

fn planted(cli: &Cli) -> anyhow::Result<bool> {
    let named = cli.plant.as_deref().unwrap_or_default();
    let named: Vec<&str> = named.split(',').filter(|name| !name.is_empty()).collect();
    let bugs = if named.is_empty() { planted::BUGS.map(|(name, _)| name).to_vec() } else { named };
    planted::find_all(&bugs, cli.from, cli.secs, cli.jobs)
}

fn many(cli: &Cli) -> anyhow::Result<bool> {
    let since = Instant::now();
    let mut total = Report::default();
    let mut broken = 0_u64;
    let mut runs = 0_u64;
    let job = |seed| Job { seed, secs: cli.secs, lasting: cli.lasting, plant: cli.plant.clone() };
    let fault: String = cli.lasting.arguments().map(|argument| format!(" {argument}")).collect();
    let twice_every = if cli.twice { 1 } else { 20 };
    let program = std::env::current_exe()?;
    cli.dir.iter().try_for_each(std::fs::create_dir_all)?;
    let seeds = if cli.time.is_some() { u32::MAX.into() } else { cli.seeds };
    batch::all(
        cli.from..cli.from.saturating_add(seeds),
        cli.jobs,
        twice_every,
        job,
        |seed, report| {
            runs += 1;
            total.acknowledged += report.acknowledged;
            total.successes += report.successes;
            total.faults += report.faults;
            total.simulated_ms += report.simulated_ms;
            if let Some((name, detail, at_ms)) = report.violations.first() {
                broken += 1;
                let plant = cli
                    .plant
                    .as_deref()
                    .map(|plant| format!(" --plant {plant}"))
                    .unwrap_or_default();
                println!("seed {seed} WRONG {name} after {at_ms} ms: {detail}");
                if let Some(path) =
                    cli.dir.as_ref().map(|dir| dir.join(format!("simulate-{seed}.txt")))
                {
                    match batch::write_history(&job(seed), &path) {
                        Ok(()) => println!("  history: {}", path.display()),
                        Err(error) => println!("  cannot write {}: {error:#}", path.display()),
                    }
                }
                println!(
                    "  replay: {} --seed {seed} --secs {}{fault}{plant}",
                    program.display(),
                    cli.secs
                );
            }
            cli.time.is_none_or(|seconds| since.elapsed().as_secs() < seconds)
        },
    )?;
    let real = since.elapsed().as_secs_f64();
    let simulated = total.simulated_ms as f64 / 1000.0;
    println!(
        "{runs} seeds, {broken} broken; {:.2} simulated hours in {real:.0} s = {:.0} times real \
         time; {} faults, {} writes acknowledged",
        simulated / 3600.0,
        simulated / real,
        total.faults,
        total.acknowledged
    );
    println!("changes of seats: {}", total.successes.seat_changes);
    println!("exchanges: {}", total.successes.exchanges);
    println!("exchanges between groups: {}", total.successes.exchanges_between_groups);
    println!("bundles: {}", total.successes.bundles);
    Ok(broken == 0)
}
