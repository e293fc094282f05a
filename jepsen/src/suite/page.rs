//! The results of a suite as one page of Markdown. `docs/faults.md` has a summary of it.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::{self, Write as _};
use std::path::Path;

use super::origin::Origin;
use super::{Cell, FAILED, Suite, WorstResult};
use crate::run::Outcome;
use crate::store;

const INTRODUCTION: &str = "\
# Results of the fault tests

`jepsen suite --page` wrote this page from the stored runs. `docs/faults.md` describes the \
workloads, the faults and the checks.
";

const COLUMNS: &str = "\
\"No writes for\" is the longest time in which no client's write succeeded, from the start of a \
fault to the first write after it. It includes the fault itself if that stops a majority. \
Clients pause between their operations, which adds to it.
";

/// What became of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Status {
    Valid,
    Anomaly,
    Failed,
    Unknown,
    Void,
    Skipped,
    NotRun,
}

impl Status {
    /// Each with its name and its meaning.
    const ALL: [(Self, &str, &str); 7] = [
        (Self::Valid, "valid", "everything was checked, and no anomaly was found"),
        (Self::Anomaly, "anomaly", "a guarantee was broken"),
        (Self::Failed, "failed", "the cluster could not be operated until the end"),
        (Self::Unknown, "unknown", "no anomaly was found, but something could not be checked"),
        (Self::Void, "void", "the load was too low, or a fault had no effect"),
        (Self::Skipped, "skipped", "this machine or build does not support the fault"),
        (Self::NotRun, "not run", "there is no stored run"),
    ];

    fn name(self) -> &'static str {
        Self::ALL.iter().find(|(status, ..)| *status == self).map_or("", |(_, name, _)| name)
    }

    fn result(self) -> WorstResult {
        match self {
            Self::Valid | Self::Skipped | Self::NotRun => WorstResult::Valid,
            Self::Unknown | Self::Void => WorstResult::Unknown,
            Self::Failed => WorstResult::Failed,
            Self::Anomaly => WorstResult::Anomaly,
        }
    }
}

/// A run of the suite, as its folder describes it.
struct StoredRun<'a> {
    cell: &'a Cell,
    status: Status,
    /// Why it is not valid.
    reasons: Vec<String>,
    outcome: Option<Outcome>,
    origin: Option<Origin>,
}

impl<'a> StoredRun<'a> {
    fn read(cell: &'a Cell, folder: &Path) -> Self {
        let outcome = store::outcome(folder);
        let (status, reasons) = match (&outcome, std::fs::read_to_string(folder.join(FAILED))) {
            (Some(outcome), _) => judge(outcome),
            (None, Ok(why)) => (Status::Failed, why.lines().take(1).map(String::from).collect()),
            (None, Err(_)) => (Status::NotRun, Vec::new()),
        };
        Self { cell, status, reasons, outcome, origin: Origin::read(folder) }
    }

    /// The faults that were injected, each with the seconds without writes if they are known.
    fn faults(&self) -> impl Iterator<Item = (&str, Option<f64>)> {
        let faults = self.outcome.iter().flat_map(|outcome| &outcome.faults);
        faults.filter_map(|one| Some((one["fault"].as_str()?, one["without_service_s"].as_f64())))
    }

    fn write_row(&self, out: &mut String) -> fmt::Result {
        let emphasis = if self.status == Status::Valid { "" } else { "**" };
        let verdict = format!("{emphasis}{}{emphasis}", self.status.name());
        let Some(outcome) = &self.outcome else {
            return writeln!(
                out,
                "| {} | | {verdict} | | | | | {} |",
                self.cell.name,
                self.commit()
            );
        };
        let kinds = Vec::from_iter(BTreeSet::from_iter(self.faults().map(|(name, _)| name)));
        let gaps = self.faults().filter_map(|(_, seconds)| seconds).collect();
        let reads = match outcome.reads["all"].as_u64().unwrap_or(0) {
            0 => "-".to_owned(),
            all => format!("{all}, {}", outcome.reads["failed"]),
        };
        writeln!(
            out,
            "| {} | {} | {verdict} | {}, {} | {} | {} | {reads} | {} |",
            self.cell.name,
            kinds.join(", "),
            outcome.operations,
            outcome.ok,
            outcome.faults.len(),
            quantile(gaps, 1.0),
            self.commit(),
        )
    }

    fn commit(&self) -> String {
        let in_brackets = self.origin.as_ref().and_then(|origin| origin.build.split_once('('));
        in_brackets.map_or("", |(_, commit)| commit).chars().take(8).collect()
    }
}

fn judge(outcome: &Outcome) -> (Status, Vec<String>) {
    let anomalies = &outcome.verdict.anomalies;
    if !anomalies.is_empty() {
        let reasons = anomalies.iter().map(|one| format!("{}: {}", one.name, one.detail));
        (Status::Anomaly, reasons.collect())
    } else if !outcome.skipped.is_empty() {
        (Status::Skipped, outcome.skipped.clone())
    } else if !outcome.verdict.unknown.is_empty() {
        (Status::Unknown, outcome.verdict.unknown.clone())
    } else if !outcome.void.is_empty() {
        (Status::Void, outcome.void.clone())
    } else {
        (Status::Valid, Vec::new())
    }
}

/// One line about a run that has just ended.
pub(super) fn progress(cell: &Cell, folder: &Path) -> String {
    let StoredRun { status, reasons, .. } = StoredRun::read(cell, folder);
    format!("{:<7} {} {}", status.name(), cell.name, reasons.join("; "))
}

impl Suite {
    /// The page about the stored runs, and the worst of their results. Runs that were skipped or
    /// have not run are listed, but do not count for that.
    ///
    /// # Errors
    /// None in practice: it writes to a string.
    pub fn page(&self) -> Result<(String, WorstResult), fmt::Error> {
        let cells = self.cells();
        let read = |cell| StoredRun::read(cell, &self.folder.join(&cell.name));
        let runs: Vec<StoredRun<'_>> = cells.iter().map(read).collect();
        let mut page = String::from(INTRODUCTION);
        write_verdicts(&mut page, &runs)?;
        write_conditions(&mut page, &runs)?;
        write_runs(&mut page, &runs)?;
        write_faults(&mut page, &runs)?;
        let worst = runs.iter().map(|run| run.status.result()).max();
        Ok((page, worst.unwrap_or(WorstResult::Valid)))
    }
}

fn write_verdicts(out: &mut String, runs: &[StoredRun<'_>]) -> fmt::Result {
    writeln!(out, "\n## Verdicts\n| verdict | runs | meaning |\n|---|---|---|")?;
    for (status, name, meaning) in Status::ALL {
        let count = runs.iter().filter(|run| run.status == status).count();
        writeln!(out, "| {name} | {count} | {meaning} |")?;
    }
    let outcomes = runs.iter().filter_map(|run| run.outcome.as_ref());
    let operations: u64 = outcomes.map(|outcome| outcome.operations).sum();
    let faults = runs.iter().flat_map(StoredRun::faults).count();
    writeln!(out, "\nTogether, they have {operations} operations and {faults} injected faults.")?;
    for run in runs {
        if let Some(first) = run.reasons.first().and_then(|reason| reason.lines().next()) {
            writeln!(out, "- {}, {}: {first}", run.cell.name, run.status.name())?;
        }
    }
    Ok(())
}

fn write_conditions(out: &mut String, runs: &[StoredRun<'_>]) -> fmt::Result {
    let origins: Vec<&Origin> = runs.iter().filter_map(|run| run.origin.as_ref()).collect();
    let mut counts = BTreeMap::new();
    for Origin { build, machine, command, .. } in &origins {
        *counts.entry((build, machine, command)).or_insert(0) += 1;
    }
    writeln!(out, "\n## Builds, machines and commands")?;
    writeln!(out, "| runs | build | machine | command |\n|---|---|---|---|")?;
    for ((build, machine, command), count) in counts {
        writeln!(out, "| {count} | {build} | {machine} | `{command}` |")?;
    }
    let running_at = |time| {
        origins.iter().filter(|origin| (origin.from_ms..origin.to_ms).contains(&time)).count()
    };
    let most = origins.iter().map(|origin| running_at(origin.from_ms)).max().unwrap_or(0);
    if most > 1 {
        writeln!(out, "\nUp to {most} runs went on at once, which lengthens the times below.")?;
    }
    Ok(())
}

fn write_runs(out: &mut String, runs: &[StoredRun<'_>]) -> fmt::Result {
    write!(out, "\n## Runs\n{COLUMNS}")?;
    for workload in BTreeSet::from_iter(runs.iter().map(|run| run.cell.workload)) {
        writeln!(
            out,
            "\n### {}\n| run | faults | verdict | operations: all, successful | faults injected | \
             no writes for | reads: all, failed | commit |\n|---|---|---|---|---|---|---|---|",
            workload.name()
        )?;
        for run in runs.iter().filter(|run| run.cell.workload == workload) {
            run.write_row(out)?;
        }
    }
    Ok(())
}

fn write_faults(out: &mut String, runs: &[StoredRun<'_>]) -> fmt::Result {
    let mut gaps: BTreeMap<&str, Vec<Option<f64>>> = BTreeMap::new();
    for (fault, seconds) in runs.iter().flat_map(StoredRun::faults) {
        gaps.entry(fault).or_default().push(seconds);
    }
    writeln!(out, "\n## Faults\nIn mixed runs, faults overlap, and then share their times.\n")?;
    writeln!(out, "| fault | injected | no writes for: median | longest |\n|---|---|---|---|")?;
    for (fault, gaps) in gaps {
        let [median, longest] =
            [0.5, 1.0].map(|share| quantile(gaps.iter().flatten().copied().collect(), share));
        writeln!(out, "| {fault} | {} | {median} | {longest} |", gaps.len())?;
    }
    Ok(())
}

/// The time that this share of the times does not exceed, or a dash if there are none.
fn quantile(mut seconds: Vec<f64>, share: f64) -> String {
    seconds.sort_by(f64::total_cmp);
    let place = ((seconds.len() as f64 * share).ceil() as usize).max(1) - 1;
    seconds.get(place).map_or("-".to_owned(), |seconds| format!("{seconds:.1} s"))
}
