//! `boxoffice doctor`: finds problems on this machine and in the cluster before they do harm, and
//! says how to fix each one.

mod archive;
mod check;
mod cluster;
mod deliveries;
mod first_sale;
mod groups;
mod machine;
mod on_sale;
mod payments;
mod proxies;
mod round_trips;

use std::cmp::Reverse;
use std::process::ExitCode;

use clap::Args;
use serde_json::{Value, json};
use strum::IntoStaticStr;

use self::check::Check;
use super::connection::Connection;
use super::terminal::exit;
use super::terminal::output::{Output, table};
use boxoffice_node::problems::EMERGENCIES;
use boxoffice_node::process::settings;

/// The number of files and sockets that a node may have open. Below `FILES_FAIL`, a node cannot
/// reserve the 4,096 that it needs for itself (`boxoffice_node::process::files`).
const FILES_WARN: f64 = 16_384.0;
const FILES_FAIL: f64 = 8_192.0;
const FILES_ADVICE: &str =
    "raise LimitNOFILE of its service: each client connection needs a file descriptor";

/// Arguments.
#[derive(Args)]
#[command(
    after_help = "With --config, it also checks this machine, its mail server, and what is missing \
                  before the first real sale. It sends no e-mail. It writes only small files to \
                  the configured directories, and removes them.\n\n\
                  Exit code 8 if a check failed, 0 if there are only warnings.\n\nExamples:\n  \
                  boxoffice doctor --config /etc/boxoffice/node.toml\n  \
                  boxoffice doctor --endpoint http://10.0.0.1:7480,http://10.0.0.2:7480 -o json"
)]
pub struct DoctorArgs {
    #[command(flatten)]
    connection: Connection,
    /// Also list the checks that passed. JSON always has them.
    #[arg(long)]
    all: bool,
    /// How to print the report.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
}

/// The result of a check.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, IntoStaticStr)]
#[strum(serialize_all = "snake_case", const_into_str)]
enum Verdict {
    Ok,
    Warn,
    Fail,
}

/// A result with its explanation.
struct Finding {
    verdict: Verdict,
    /// The name of the check.
    check: String,
    /// This machine, a node or the cluster.
    place: String,
    /// What was found.
    detail: String,
    /// How to fix it; empty if all is well.
    advice: String,
    /// An anchor in [`EMERGENCIES`].
    section: &'static str,
}

impl Finding {
    fn new(
        verdict: Verdict,
        check: Check,
        place: &str,
        detail: impl Into<String>,
        advice: &str,
    ) -> Self {
        let advice = if verdict == Verdict::Ok { "" } else { advice }.to_owned();
        Self {
            verdict,
            check: check.name(),
            place: place.to_owned(),
            detail: detail.into(),
            advice,
            section: check.section(),
        }
    }

    /// A path with an anchor; `None` if all is well.
    fn runbook(&self) -> Option<String> {
        (self.verdict != Verdict::Ok).then(|| format!("{EMERGENCIES}#{}", self.section))
    }

    fn row(&self) -> Vec<String> {
        let detail = match self.runbook() {
            None => self.detail.clone(),
            Some(runbook) => format!("{}: {} ({runbook})", self.detail, self.advice),
        };
        vec![self.verdict.into_str().to_owned(), self.check.clone(), self.place.clone(), detail]
    }

    fn json(&self) -> Value {
        let advice = (!self.advice.is_empty()).then_some(&self.advice);
        json!({
            "check": self.check,
            "place": self.place,
            "verdict": self.verdict.into_str(),
            "detail": self.detail,
            "advice": advice,
            "runbook": self.runbook(),
        })
    }
}

impl Verdict {
    /// The verdict on a value that should not exceed these bounds.
    fn above(value: f64, warn: f64, fail: f64) -> Self {
        if value > fail {
            Self::Fail
        } else if value > warn {
            Self::Warn
        } else {
            Self::Ok
        }
    }
}

/// Runs all checks.
///
/// # Errors
/// When no client can be created. Any other failure is a finding.
pub fn run(args: &DoctorArgs) -> anyhow::Result<ExitCode> {
    let path = args.connection.config_path();
    let mut findings = path.as_ref().map_or_else(Vec::new, |path| machine::check_machine(path));
    let config = path.as_ref().and_then(|path| settings::read(path).ok());
    findings.extend(config.iter().flat_map(first_sale::check));
    if let Some(config) = &config {
        findings.extend(super::runtime(1)?.block_on(payments::check_keys(&config.payment)));
    }
    match args.connection.target() {
        Ok(target) => findings
            .extend(super::runtime(1)?.block_on(cluster::check_cluster(target, config.as_ref()))?),
        Err(error) => findings.push(Finding::new(
            Verdict::Fail,
            Check::Connection,
            "cluster",
            format!("{error:#}"),
            "see --help",
        )),
    }
    match args.output {
        Output::Table => print!("{}", report(&findings, args.all)),
        Output::Json => {
            let findings: Vec<Value> = findings.iter().map(Finding::json).collect();
            args.output.print_json(&json!({"object": "doctor", "findings": findings}));
        }
        Output::Jsonl => {
            args.output.print_json(&findings.iter().map(Finding::json).collect::<Vec<_>>().into())
        }
    }
    let worst = findings.iter().map(|found| found.verdict).max().unwrap_or(Verdict::Ok);
    Ok(if worst == Verdict::Fail { ExitCode::from(exit::VIOLATION) } else { ExitCode::SUCCESS })
}

/// The verdict, the failures, the warnings, and then the passed checks or their number.
fn report(findings: &[Finding], shows_all: bool) -> String {
    let count = |verdict: Verdict| findings.iter().filter(|found| found.verdict == verdict).count();
    let counted = |verdict: Verdict, noun: &str| match count(verdict) {
        1 => format!("1 {noun}"),
        number => format!("{number} {noun}s"),
    };
    let mut text = format!(
        "{}: {}, {}.\n",
        if count(Verdict::Fail) == 0 { "Healthy" } else { "Not healthy" },
        counted(Verdict::Fail, "failure"),
        counted(Verdict::Warn, "warning")
    );

    let mut shown: Vec<&Finding> =
        findings.iter().filter(|found| shows_all || found.verdict != Verdict::Ok).collect();
    shown.sort_by_key(|found| Reverse(found.verdict));
    let rows: Vec<Vec<String>> = shown.into_iter().map(Finding::row).collect();
    if !rows.is_empty() {
        text += &table(&["", "check", "where", "found"], &rows);
    }
    if rows.len() < findings.len() {
        text += &format!("{} passed. Add --all to list them.\n", counted(Verdict::Ok, "check"));
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_verdict_and_the_failures_come_first_and_passed_checks_are_folded() {
        let findings = [Verdict::Ok, Verdict::Ok, Verdict::Warn, Verdict::Fail]
            .map(|verdict| Finding::new(verdict, Check::Problems, "n1", "bad", "act"));
        let expected = "\
Not healthy: 1 failure, 1 warning.
      check     where  found
fail  problems  n1     bad: act (docs/emergencies.md#start-here)
warn  problems  n1     bad: act (docs/emergencies.md#start-here)
2 checks passed. Add --all to list them.
";
        assert_eq!(report(&findings, false), expected);
        assert!(report(&findings, true).ends_with("ok    problems  n1     bad\n"));
        assert!(report(&findings[..2], false).starts_with("Healthy: 0 failures, 0 warnings.\n2 "));
    }

    #[test]
    fn only_warnings_and_failures_have_advice() {
        let found = |value| {
            Finding::new(
                Verdict::above(value, 2.0, 5.0),
                Check::Disk,
                "this machine",
                format!("{value}"),
                "buy one",
            )
        };
        assert_eq!(
            [1.0, 3.0, 6.0].map(|value| found(value).json()["verdict"].clone()),
            ["ok", "warn", "fail"]
        );
        assert_eq!(
            [1.0, 3.0].map(|value| found(value).json()["advice"].clone()),
            [Value::Null, "buy one".into()]
        );
        assert_eq!(
            [1.0, 3.0].map(|value| found(value).json()["runbook"].clone()),
            [Value::Null, "docs/emergencies.md#a-disk-is-full-or-slow".into()]
        );
    }
}
