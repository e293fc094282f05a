//! `boxoffice check`. Its subcommand `ledger` checks the invariants of the ledgers, on a running
//! cluster or in the files of a stopped node.

mod payments;
mod stripe;

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Duration;

use anyhow::Context as _;
use boxoffice_api::backend::{Finding, GroupCheck};
use boxoffice_api::client::ClientError;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_raft::storage::data_dir::{DataDir, Until};
use clap::{Args, Subcommand};
use serde_json::{Value, json};
use tokio::time::timeout;

use super::coverage::{self, Reached, Survey};
use crate::connection::Connection;
use crate::terminal::exit;
use crate::terminal::output::{Output, table};
use boxoffice_node::cluster::inspect::check::{self, Cut};
use boxoffice_node::cluster::inspect::machines::{Machines, counts_of};

/// Attempts to find an index of a group whose digest all nodes still have. They keep only recent
/// ones.
const TRIES: usize = 5;
/// The timeout for a node's response about one group.
const GROUP_MAX: Duration = Duration::from_secs(60);

/// Checks invariants.
#[derive(Subcommand)]
pub enum CheckCommand {
    /// Check the ledgers of all groups, on all nodes or in a stopped node's data directory. Exits
    /// with 8 if an invariant is broken, with 9 if a node or a group could not be checked.
    #[command(after_help = "Examples:\n  boxoffice check ledger --endpoint \
                            http://10.0.0.1:7480,http://10.0.0.2:7480,http://10.0.0.3:7480\n  \
                            boxoffice check ledger --data-dir /var/lib/boxoffice --config \
                            /etc/boxoffice/node.toml -o json")]
    Ledger(LedgerArgs),
    /// Compare every payment in the ledger with the payment provider's records, to the cent. Exits
    /// with 8 if they differ, with 9 if they differ only in payments that are in progress.
    #[command(
        after_help = "Makes one request to the provider for every 100 payments in its account.\n\n\
                      Example:\n  \
                      boxoffice check payments --endpoint http://10.0.0.1:7480"
    )]
    Payments(payments::PaymentsArgs),
    /// Try a payment, a refund, a decline, 3-D Secure and a cancellation with a Stripe test key.
    /// Needs no cluster. Exits with 8 if Stripe does not behave as boxoffice expects.
    #[command(after_help = "Example:\n  boxoffice check stripe --key-file stripe-test-key")]
    Stripe(stripe::StripeArgs),
}

/// Arguments of `check ledger`.
#[derive(Args)]
pub struct LedgerArgs {
    #[command(flatten)]
    connection: Connection,
    /// Check this data directory of a stopped node. Read-only. Needs --config if the numbers of
    /// groups are not the defaults.
    #[arg(long, value_name = "DIR")]
    data_dir: Option<PathBuf>,
    /// How to print the report.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
}

/// Runs a command.
///
/// # Errors
/// When no node responds, or files cannot be read.
pub fn run(command: CheckCommand) -> anyhow::Result<ExitCode> {
    let args = match command {
        CheckCommand::Ledger(args) => args,
        CheckCommand::Payments(args) => return payments::run(&args),
        CheckCommand::Stripe(args) => return stripe::run(&args),
    };
    let report = match &args.data_dir {
        Some(dir) => of_directory(dir, &args.connection)?,
        None => crate::runtime(1)?.block_on(of_cluster(&args.connection))?,
    };
    match args.output {
        Output::Table => report.print(),
        output @ (Output::Json | Output::Jsonl) => output.print_json(&report.json()),
    }
    Ok(match (report.is_clean(), report.unchecked.is_empty()) {
        (false, _) => ExitCode::from(exit::VIOLATION),
        (true, false) => ExitCode::from(exit::INCOMPLETE),
        (true, true) => ExitCode::SUCCESS,
    })
}

fn of_directory(path: &std::path::Path, connection: &Connection) -> anyhow::Result<Report> {
    let config = connection.config()?;
    let dir = DataDir::open(path)?;
    let counts = counts_of(&dir, config.map(|config| config.groups))?;
    boxoffice_node::convert::check_replayable(path, counts)?;
    let print_progress = |group| eprintln!("replaying group {group} of {}", counts.all().count());
    let machines = Machines::replay(&dir, counts, Until::Committed, print_progress)?;
    eprintln!(
        "note: groups are not compared with each other, because one node's files lack the records \
         in transit between them"
    );
    let mut report = Report { cluster: dir.cluster().0.clone(), ..Report::default() };
    let elsewhere: Vec<u32> =
        counts.all().filter(|group| !dir.shard().holds(*group)).map(|group| group.0).collect();
    if !elsewhere.is_empty() {
        report.unchecked.push(format!(
            "{}: this directory has only shard {}",
            coverage::names(&elsewhere),
            dir.shard()
        ));
    }

    for found in check::all(&machines, counts, dir.node().0, Cut::Ragged) {
        report.take(found);
    }
    Ok(report)
}

async fn of_cluster(connection: &Connection) -> anyhow::Result<Report> {
    let survey = Survey::of(connection).await?;
    let first = &survey.nodes.first().context("no node responds")?.status;
    let counts = coverage::counts(first);
    let mut report = Report { cluster: first.cluster.clone(), ..Report::default() };
    report.unchecked.extend(
        survey.failed.iter().map(|(endpoint, error)| format!("the node at {endpoint}: {error}")),
    );
    let mut alone = Vec::new();
    for GroupId(group) in counts.all() {
        let replicas: Vec<&Reached> =
            survey.nodes.iter().filter(|node| coverage::holds(&node.status, group)).collect();
        alone.extend((replicas.len() == 1).then_some(group));
        match compare_replicas(&replicas, group).await {
            Ok(looked) => report.add(looked),
            Err(why) => report.unchecked.push(format!("the replicas of group {group}: {why}")),
        }
    }
    if !alone.is_empty() {
        eprintln!(
            "note: only one replica of {} is checked, so none is compared; list all nodes \
             with --endpoint",
            coverage::names(&alone)
        );
    }

    for Reached { client, status: node, .. } in &survey.nodes {
        for group in node.groups.iter().map(|group| group.group) {
            eprintln!("node {}: group {group} of {}", node.node, counts.all().count());
            match with_timeout(GROUP_MAX, client.check_group(group)).await {
                Ok(found) => report.take(found),
                Err(ClientError::Unavailable(why)) => {
                    report
                        .unchecked
                        .push(format!("group {group} and later on node {}: {why}", node.node));
                    break;
                }
                Err(error) => {
                    report.unchecked.push(format!("group {group} on node {}: {error}", node.node))
                }
            }
        }
    }

    // Last, where it is seen: it is the cause of most other lines.
    report.unchecked.extend(coverage::describe_missing(&survey.missing()));
    report.groups.sort_unstable();
    Ok(report)
}

/// The result of a call. A node that takes longer than `max` counts as unavailable.
async fn with_timeout<T>(
    max: Duration,
    call: impl Future<Output = Result<T, ClientError>>,
) -> Result<T, ClientError> {
    timeout(max, call).await.unwrap_or_else(|_| {
        Err(ClientError::Unavailable(format!("no response within {} s", max.as_secs())))
    })
}

/// Compares the digests of a group's replicas, at the last index that all have applied. Returns
/// the reason when that is not possible.
async fn compare_replicas(nodes: &[&Reached], group: u32) -> Result<Finding, String> {
    let mut looked =
        Finding::new("replicas", "all replicas of a group have the same digest at the same index");
    for number in 1..=TRIES {
        let mut index = u64::MAX;
        for Reached { client, .. } in nodes {
            let status = client.status().await.map_err(|error| error.to_string())?;
            index = index.min(
                status
                    .groups
                    .iter()
                    .find(|line| line.group == group)
                    .map_or(0, |line| line.applied),
            );
        }
        let mut digests = BTreeMap::new();
        for Reached { client, status: node, .. } in nodes {
            match with_timeout(GROUP_MAX, client.digest(group, Some(index))).await {
                Ok(digest) => drop(digests.insert(node.node, digest.digest)),
                Err(ClientError::Refused { status: 404, .. }) if number < TRIES => {}
                Err(error) => return Err(format!("node {}: {error}", node.node)),
            }
        }
        if digests.len() < nodes.len() {
            continue;
        }
        let mut others = digests.iter();
        let Some((first, expected)) = others.next() else { break };
        for (node, digest) in others {
            let wrong = format!(
                "group {group} at index {index}: node {first} has {expected}, node {node} \
                 has {digest}"
            );
            looked.record((digest != expected).then_some(wrong));
        }
        break;
    }
    Ok(looked)
}

/// The results over all groups and nodes, one line per invariant.
#[derive(Default)]
struct Report {
    cluster: String,
    nodes: Vec<u64>,
    groups: Vec<u32>,
    findings: Vec<Finding>,
    /// What could not be checked, and why.
    unchecked: Vec<String>,
}

impl Report {
    fn add(&mut self, found: Finding) {
        let Some(line) = self
            .findings
            .iter_mut()
            .find(|line| line.invariant == found.invariant && line.text == found.text)
        else {
            return self.findings.push(found);
        };
        line.checked += found.checked;
        line.violated += found.violated;
        line.violations.extend(found.violations);
    }

    fn take(&mut self, GroupCheck { node, group, findings, .. }: GroupCheck) {
        if !self.nodes.contains(&node) {
            self.nodes.push(node);
        }
        if !self.groups.contains(&group) {
            self.groups.push(group);
        }
        for finding in findings {
            let violations = finding
                .violations
                .iter()
                .map(|violation| format!("node {node}, group {group}: {violation}"))
                .collect();
            self.add(Finding { violations, ..finding });
        }
    }

    fn is_clean(&self) -> bool {
        self.findings.iter().all(|line| line.violated == 0)
    }

    fn json(&self) -> Value {
        json!({
            "object": "ledger_check",
            "cluster": self.cluster,
            "nodes": self.nodes,
            "groups": self.groups,
            "clean": self.is_clean(),
            "unchecked": self.unchecked,
            "findings": self.findings,
        })
    }

    fn print(&self) {
        let row = |line: &Finding| {
            vec![
                line.invariant.clone(),
                line.checked.to_string(),
                line.violated.to_string(),
                line.text.clone(),
            ]
        };
        let rows: Vec<Vec<String>> = self.findings.iter().map(row).collect();
        print!("{}", table(&["invariant", "checked", "violated", "rule"], &rows));
        for violation in self.findings.iter().flat_map(|line| &line.violations) {
            println!("violated: {violation}");
        }

        for unchecked in &self.unchecked {
            println!("not checked: {unchecked}");
        }
        let verdict = match (self.is_clean(), self.unchecked.is_empty()) {
            (false, _) => "VIOLATED",
            (true, false) => "INCOMPLETE, no violation found so far",
            (true, true) => "clean",
        };
        println!(
            "{verdict}: {} groups on {} nodes of cluster {}",
            self.groups.len(),
            self.nodes.len(),
            self.cluster
        );
    }
}
