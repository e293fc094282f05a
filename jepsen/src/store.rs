//! The results of a run in its folder: the history (lines of JSON and EDN), the verdict, plots, a
//! timeline and the nodes' logs.

use std::path::{Path, PathBuf};

use anyhow::Context;
use clap::ValueEnum as _;
use serde_json::{Value, json};

use crate::check::{self, Verdict};
use crate::history::{self, Kind, Record};
use crate::nemesis::InjectedFault;
use crate::run::{Outcome, Plan};
use crate::workload::Workload;

/// Writes the results of a run. One that failed has no outcome.
pub fn write(plan: &Plan, records: &[Record], outcome: Option<&Outcome>) -> anyhow::Result<()> {
    let file = |name: &str| plan.store.join(name);
    history::write(&file("history.jsonl"), records)?;
    let lines: String = records.iter().map(|record| history::edn(record) + "\n").collect();
    std::fs::write(file("history.edn"), lines)?;
    std::fs::write(file("test.json"), serde_json::to_string_pretty(&test(plan))?)?;
    let Some(outcome) = outcome else { return Ok(()) };
    std::fs::write(file("results.json"), serde_json::to_string_pretty(outcome)?)?;
    std::fs::write(file("results.txt"), explanations(records, &outcome.verdict))?;
    std::fs::write(file("latency.svg"), crate::report::latency(records))?;
    std::fs::write(file("rate.svg"), crate::report::rate(records))?;
    std::fs::write(file("index.html"), crate::report::page(plan, records, outcome))?;
    Ok(())
}

/// The parameters that are needed to repeat the run.
fn test(plan: &Plan) -> Value {
    let faults: Vec<String> = plan.faults.iter().map(|fault| fault.name()).collect();
    json!({
        "workload": plan.workload.name(),
        "faults": faults,
        "time_s": plan.time.as_secs(),
        "seed": plan.seed,
        "nodes": plan.nodes,
        "shards": plan.shards,
        "groups": plan.groups,
        "clients": plan.clients,
        "rate": plan.rate,
        "environment": plan.environment,
        "again": plan.repeat_command(),
    })
}

fn explanations(records: &[Record], verdict: &Verdict) -> String {
    let ops = history::operations(records);
    let mut text = format!("valid: {}\n", verdict.word());
    check::liveness::figures(records).iter().for_each(|figure| text.extend([figure, "\n"]));
    verdict.counts.iter().for_each(|(name, count)| text.push_str(&format!("{count} {name}\n")));
    verdict.unknown.iter().for_each(|what| text.push_str(&format!("unknown: {what}\n")));
    verdict
        .anomalies
        .iter()
        .for_each(|anomaly| text.push_str(&format!("\n{}", check::explain(&ops, anomaly))));
    text
}

/// The outcome of a stored run, if it reached its end.
pub fn outcome(store: &Path) -> Option<Outcome> {
    serde_json::from_str(&std::fs::read_to_string(store.join("results.json")).ok()?).ok()
}

/// Checks the history of a stored run again.
pub fn recheck(store: &Path) -> anyhow::Result<(Verdict, String)> {
    let records = history::read(&store.join("history.jsonl"))?;
    let text = std::fs::read_to_string(store.join("test.json")).context("cannot read test.json")?;
    let test: Value = serde_json::from_str(&text).context("cannot read test.json")?;
    let named =
        Workload::value_variants().iter().find(|workload| test["workload"] == workload.name());
    let verdict = named.context("test.json has an unknown workload")?.check_history(&records);
    let text = explanations(&records, &verdict);
    Ok((verdict, text))
}

/// Creates a new folder for a run below `root`.
///
/// # Errors
/// When it cannot be created.
pub fn folder(root: &Path, name: &str) -> anyhow::Result<PathBuf> {
    let seconds = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH)?.as_secs();
    for number in 0..1000 {
        let folder = root.join(format!("{name}-{seconds}-{number}"));
        std::fs::create_dir_all(root)?;
        match std::fs::create_dir(&folder) {
            Ok(()) => return Ok(folder.canonicalize()?),
            Err(error) if error.kind() == std::io::ErrorKind::AlreadyExists => {}
            Err(error) => {
                return Err(error).with_context(|| format!("cannot create {}", folder.display()));
            }
        }
    }
    anyhow::bail!("cannot create a folder in {}", root.display())
}

/// The longest time without a successful write, in seconds, from the start of a fault to the first
/// success after its end.
pub fn recovery_seconds(records: &[Record], struck: &InjectedFault) -> Option<f64> {
    let is_write = |record: &&Record| record.kind == Kind::Ok && record.is_of_a_write();
    let end =
        records.iter().filter(is_write).map(|record| record.time).find(|time| *time > struck.to)?;
    let mut last = struck.from;
    let mut longest = 0;
    for time in records
        .iter()
        .filter(is_write)
        .map(|record| record.time)
        .filter(|time| (struck.from..=end).contains(time))
    {
        longest = longest.max(time - last);
        last = time;
    }
    Some(longest as f64 / 1e9)
}
