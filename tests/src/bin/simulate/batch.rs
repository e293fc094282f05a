//! Runs many seeds, some of them concurrently, each in a child process.

use std::io::read_to_string;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::sync::Mutex;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use anyhow::{Context, bail};
use serde_json::{Value, json};
use tempfile::NamedTempFile;

use boxoffice_tests::sim::run::Outcome;
use boxoffice_tests::sim::series::Successes;
use boxoffice_tests::sim::trace::Violation;

use crate::lasting::Lasting;

/// A run that takes longer than this, in real time, counts as a hang.
const HANG: Duration = Duration::from_secs(300);

/// The parameters of a child process.
#[derive(Clone, Debug)]
pub struct Job {
    pub seed: u64,
    /// Simulated seconds with faults.
    pub secs: u64,
    pub lasting: Lasting,
    /// The name of a planted bug.
    pub plant: Option<String>,
}

/// An outcome as the line that a child prints for its parent.
pub fn line_of(outcome: &Outcome) -> String {
    let violations: Vec<Value> = outcome
        .violations
        .iter()
        .map(|one| json!({"name": one.name, "detail": one.detail, "at_ms": one.at_ms}))
        .collect();
    json!({
        "hash": format!("{:016x}", outcome.hash),
        "events": outcome.events,
        "acknowledged": outcome.acknowledged,
        "seat_changes": outcome.successes.seat_changes,
        "exchanges": outcome.successes.exchanges,
        "exchanges_between_groups": outcome.successes.exchanges_between_groups,
        "bundles": outcome.successes.bundles,
        "faults": outcome.faults,
        "simulated_ms": outcome.simulated_ms,
        "violations": violations,
    })
    .to_string()
}

/// The outcome of a run, as its parent reads it.
#[derive(Clone, Debug, Default)]
pub struct Report {
    /// A hash of all events.
    pub hash: String,
    /// Acknowledged writes.
    pub acknowledged: u64,
    pub successes: Successes,
    /// The number of faults.
    pub faults: u64,
    /// Simulated milliseconds.
    pub simulated_ms: u64,
    /// Violations: name, details, and time in simulated milliseconds.
    pub violations: Vec<(String, String, u64)>,
}

/// Runs a job in a child process.
///
/// # Errors
/// When the child's output is not valid.
pub fn run(job: &Job) -> anyhow::Result<Report> {
    // A pipe would block a child that reports many violations.
    let (stdout, stderr) = (NamedTempFile::new()?, NamedTempFile::new()?);
    let mut child =
        command(job)?.arg("--child").stdout(stdout.reopen()?).stderr(stderr.reopen()?).spawn()?;
    if !ends_in_time(&mut child)? {
        return Ok(broken("hang", format!("no result after {HANG:?}")));
    }
    match read_to_string(stdout)?.lines().last().map(serde_json::from_str::<Value>) {
        Some(Ok(line)) => read(&line).context("the output of the child process is not valid"),
        _ => Ok(broken("crash", read_to_string(stderr)?.chars().take(400).collect())),
    }
}

/// Runs a job again, and writes all that happens to a file.
pub fn write_history(job: &Job, path: &Path) -> anyhow::Result<()> {
    let file = std::fs::File::create(path)?;
    ends_in_time(&mut command(job)?.stdout(file.try_clone()?).stderr(file).spawn()?).map(drop)
}

fn command(job: &Job) -> anyhow::Result<Command> {
    let mut command = Command::new(std::env::current_exe()?);
    command.args(["--seed", &job.seed.to_string(), "--secs", &job.secs.to_string()]);
    command.args(job.lasting.arguments());
    command.env("BOXOFFICE_PLANTED", job.plant.as_deref().unwrap_or_default()).stdin(Stdio::null());
    Ok(command)
}

/// Waits for a child, and kills it if it hangs.
fn ends_in_time(child: &mut Child) -> anyhow::Result<bool> {
    let since = Instant::now();
    while child.try_wait()?.is_none() {
        if since.elapsed() > HANG {
            child.kill()?;
            child.wait()?;
            return Ok(false);
        }
        std::thread::sleep(Duration::from_millis(5));
    }
    Ok(true)
}

fn broken(name: &'static str, detail: String) -> Report {
    let violation = Violation { name, detail, at_ms: 0 };
    Report {
        violations: vec![(violation.name.to_owned(), violation.detail, violation.at_ms)],
        ..Report::default()
    }
}

fn read(line: &Value) -> Option<Report> {
    let text = |value: &Value| value.as_str().map(str::to_owned);
    let violations = line["violations"].as_array()?.iter();
    Some(Report {
        hash: text(&line["hash"])?,
        acknowledged: line["acknowledged"].as_u64()?,
        successes: Successes {
            seat_changes: line["seat_changes"].as_u64()?,
            bundles: line["bundles"].as_u64()?,
            exchanges: line["exchanges"].as_u64()?,
            exchanges_between_groups: line["exchanges_between_groups"].as_u64()?,
        },
        faults: line["faults"].as_u64()?,
        simulated_ms: line["simulated_ms"].as_u64()?,
        violations: violations
            .map(|one| Some((text(&one["name"])?, text(&one["detail"])?, one["at_ms"].as_u64()?)))
            .collect::<Option<_>>()?,
    })
}

/// Runs all seeds, `at_once` at a time. Every `twice_every`-th one runs twice, and the hashes must
/// be equal (0 = none). Passes each report to `tell`, which returns whether to continue.
pub fn all(
    seeds: std::ops::Range<u64>,
    at_once: usize,
    twice_every: u64,
    job: impl Fn(u64) -> Job + Sync,
    tell: impl FnMut(u64, &Report) -> bool + Send,
) -> anyhow::Result<()> {
    let next = AtomicU64::new(seeds.start);
    let tell = Mutex::new(tell);
    let work = || -> anyhow::Result<()> {
        loop {
            let seed = next.fetch_add(1, Ordering::SeqCst);
            if seed >= seeds.end {
                return Ok(());
            }
            let job = job(seed);
            let mut report = run(&job)?;
            if twice_every > 0 && seed.is_multiple_of(twice_every) {
                let again = run(&job)?;
                if again.hash != report.hash {
                    report.violations.push((
                        "not_repeatable".to_owned(),
                        format!("{} and {}", report.hash, again.hash),
                        0,
                    ));
                }
            }
            let Ok(mut tell) = tell.lock() else { bail!("the reporting thread panicked") };
            if !tell(seed, &report) {
                next.store(seeds.end, Ordering::SeqCst);
            }
        }
    };
    std::thread::scope(|scope| {
        let workers: Vec<_> = (0..at_once.max(1)).map(|_| scope.spawn(work)).collect();
        workers
            .into_iter()
            .try_for_each(|worker| worker.join().unwrap_or_else(|_| bail!("a worker panicked")))
    })
}
