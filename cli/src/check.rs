//! `boxoffice check ledger`: checks the invariants of the ledgers, on a running cluster or in the files of a stopped node.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Duration;

use boxoffice_api::backend::{Finding, GroupCheck};
use boxoffice_api::client::{Client, ClientError, Node};
use boxoffice_raft::data_dir::{DataDir, Until};
use clap::{Args, Subcommand};
use serde_json::{Value, json};
use tokio::time::timeout;

use super::connection::Connection;
use super::exit;
use super::output::{Output, table};
use boxoffice_node::inspect::check::{self, Cut};
use boxoffice_node::inspect::machines::{Machines, counts_of};

/// Attempts to find an index of a group whose digest all nodes still have. They keep only recent ones.
const TRIES: usize = 5;
/// The timeout for a node's answer about one group.
const GROUP_MAX: Duration = Duration::from_secs(60);

/// Checks invariants.
#[derive(Subcommand)]
pub enum CheckCommand {
    /// Check the ledgers of all groups, on all nodes or in a stopped node's data directory. Exits with 8 if an invariant is broken, with 9
    /// if a node could not be checked.
    #[command(
        after_help = "Examples:\n  boxoffice check ledger --endpoint http://10.0.0.1:7480,http://10.0.0.2:7480,http://10.0.0.3:7480\n  \
                      boxoffice check ledger --data-dir /var/lib/boxoffice --config /etc/boxoffice/node.toml -o json"
    )]
    Ledger(LedgerArgs),
}

/// Arguments of `check ledger`.
#[derive(Args)]
pub struct LedgerArgs {
    #[command(flatten)]
    connection: Connection,
    /// Check this data directory of a stopped node instead of a cluster. Read-only.
    #[arg(long, value_name = "DIR")]
    data_dir: Option<PathBuf>,
    /// The node's configuration. Needed if its numbers of groups are not the defaults.
    #[arg(long, value_name = "FILE", requires = "data_dir")]
    config: Option<PathBuf>,
    /// How to print the report.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
}

/// Runs a command.
///
/// # Errors
/// When no node responds, or files cannot be read.
pub fn run(command: CheckCommand) -> anyhow::Result<ExitCode> {
    let CheckCommand::Ledger(args) = command;
    let report = match &args.data_dir {
        Some(dir) => of_directory(dir, args.config.as_ref())?,
        None => super::runtime(1)?.block_on(of_cluster(&args.connection))?,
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

fn of_directory(dir: &std::path::Path, config: Option<&PathBuf>) -> anyhow::Result<Report> {
    let config = config.map(|path| super::serve::read_config(path)).transpose()?;
    let dir = DataDir::open(dir)?;
    let counts = counts_of(&dir, config.map(|config| config.groups))?;
    let told = |group| eprintln!("replaying group {group} of {}", counts.all().count());
    let machines = Machines::replay(&dir, counts, Until::Committed, told)?;
    eprintln!("note: groups are not compared with each other, because one node's files lack the records in transit between them");
    let mut report = Report { cluster: dir.cluster().0.clone(), ..Report::default() };
    for found in check::all(&machines, counts, dir.node().0, Cut::Ragged) {
        report.take(&found);
    }
    Ok(report)
}

async fn of_cluster(connection: &Connection) -> anyhow::Result<Report> {
    let mut report = Report::default();
    let mut nodes: Vec<(Client, Node)> = Vec::new();
    let mut last_error = None;
    for (endpoint, client) in connection.each()? {
        match client.status().await {
            Ok(status) if nodes.iter().any(|(_, known)| known.node == status.node) => {}
            Ok(status) => {
                report.cluster.clone_from(&status.cluster);
                nodes.push((client, status));
            }
            Err(error) => {
                report.unchecked.push(format!("the node at {endpoint}: {error}"));
                last_error = Some(error);
            }
        }
    }
    if let Some(error) = last_error.filter(|_| nodes.is_empty()) {
        return Err(error.into());
    }
    if nodes.len() < 2 {
        eprintln!("note: only one node was checked, so replicas were not compared; list all nodes with --endpoint");
    }
    let groups: Vec<u32> = nodes.first().map_or_else(Vec::new, |(_, node)| node.groups.iter().map(|group| group.group).collect());
    for group in &groups {
        match replicas(&nodes, *group).await {
            Ok(looked) => report.add("replicas", REPLICAS, looked),
            Err(why) => report.unchecked.push(format!("the replicas of group {group}: {why}")),
        }
    }
    for (client, node) in &nodes {
        for group in &groups {
            eprintln!("node {}: group {group} of {}", node.node, groups.len());
            match within(GROUP_MAX, client.check_group(*group)).await {
                Ok(found) => report.take_answer(&found),
                Err(ClientError::Unavailable(why)) => {
                    report.unchecked.push(format!("group {group} and later on node {}: {why}", node.node));
                    break;
                }
                Err(error) => report.unchecked.push(format!("group {group} on node {}: {error}", node.node)),
            }
        }
    }
    Ok(report)
}

/// The result of a call. A node that takes longer than `max` counts as unavailable.
async fn within<T>(max: Duration, call: impl Future<Output = Result<T, ClientError>>) -> Result<T, ClientError> {
    timeout(max, call).await.unwrap_or_else(|_| Err(ClientError::Unavailable(format!("no response within {} s", max.as_secs()))))
}

const REPLICAS: &str = "all replicas of a group have the same digest at the same index";

/// Compares the digests of a group on all nodes, at the last index that all have applied. Returns the reason when that is not possible.
async fn replicas(nodes: &[(Client, Node)], group: u32) -> Result<CheckSummary, String> {
    let mut looked = CheckSummary::default();
    for number in 1..=TRIES {
        let mut index = u64::MAX;
        for (client, _) in nodes {
            let status = client.status().await.map_err(|error| error.to_string())?;
            index = index.min(status.groups.iter().find(|line| line.group == group).map_or(0, |line| line.applied));
        }
        let mut digests = BTreeMap::new();
        for (client, node) in nodes {
            match within(GROUP_MAX, client.digest(group, Some(index))).await {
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
            let wrong = format!("group {group} at index {index}: node {first} has {expected}, node {node} has {digest}");
            looked.look((digest != expected).then_some(wrong));
        }
        break;
    }
    Ok(looked)
}

/// The number of checks, and the violations they found.
#[derive(Default)]
struct CheckSummary {
    checked: u64,
    violated: u64,
    violations: Vec<String>,
}

impl CheckSummary {
    fn look(&mut self, wrong: Option<String>) {
        self.checked += 1;
        self.violated += u64::from(wrong.is_some());
        self.violations.extend(wrong);
    }
}

/// The results over all groups and nodes, one line per invariant.
#[derive(Default)]
struct Report {
    cluster: String,
    nodes: Vec<u64>,
    groups: Vec<u32>,
    lines: Vec<(String, String, CheckSummary)>,
    /// What could not be checked, and why.
    unchecked: Vec<String>,
}

impl Report {
    fn add(&mut self, invariant: &str, text: &str, looked: CheckSummary) {
        let place = self.lines.iter().position(|line| (line.0.as_str(), line.1.as_str()) == (invariant, text));
        let place = place.unwrap_or_else(|| {
            self.lines.push((invariant.to_owned(), text.to_owned(), CheckSummary::default()));
            self.lines.len() - 1
        });
        let line = &mut self.lines[place].2;
        line.checked += looked.checked;
        line.violated += looked.violated;
        line.violations.extend(looked.violations);
    }

    fn seen(&mut self, node: u64, group: u32) -> impl Fn(&String) -> String + use<> {
        if !self.nodes.contains(&node) {
            self.nodes.push(node);
        }
        if !self.groups.contains(&group) {
            self.groups.push(group);
        }
        move |violation| format!("node {node}, group {group}: {violation}")
    }

    fn take(&mut self, found: &GroupCheck) {
        let place = self.seen(found.node, found.group);
        for Finding { invariant, text, checked, violated, violations } in &found.findings {
            self.add(
                invariant,
                text,
                CheckSummary { checked: *checked, violated: *violated, violations: violations.iter().map(&place).collect() },
            );
        }
    }

    fn take_answer(&mut self, found: &boxoffice_api::client::GroupCheck) {
        let place = self.seen(found.node, found.group);
        for finding in &found.findings {
            let violations = finding.violations.iter().map(&place).collect();
            self.add(&finding.invariant, &finding.text, CheckSummary { checked: finding.checked, violated: finding.violated, violations });
        }
    }

    fn is_clean(&self) -> bool {
        self.lines.iter().all(|line| line.2.violated == 0)
    }

    fn json(&self) -> Value {
        let findings = self.lines.iter().map(|(invariant, text, looked)| {
            let CheckSummary { checked, violated, violations } = looked;
            json!({"invariant": invariant, "text": text, "checked": checked, "violated": violated, "violations": violations})
        });
        json!({
            "object": "ledger_check",
            "cluster": self.cluster,
            "nodes": self.nodes,
            "groups": self.groups,
            "clean": self.is_clean(),
            "unchecked": self.unchecked,
            "findings": findings.collect::<Vec<_>>(),
        })
    }

    fn print(&self) {
        let row = |(invariant, text, looked): &(String, String, CheckSummary)| {
            vec![invariant.clone(), looked.checked.to_string(), looked.violated.to_string(), text.clone()]
        };
        let rows: Vec<Vec<String>> = self.lines.iter().map(row).collect();
        print!("{}", table(&["invariant", "checked", "violated", "rule"], &rows));
        for violation in self.lines.iter().flat_map(|line| &line.2.violations) {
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
        println!("{verdict}: {} groups on {} nodes of cluster {}", self.groups.len(), self.nodes.len(), self.cluster);
    }
}
