//! `boxoffice archive`: shows, fills and repairs the archive of past events.

use std::collections::BTreeSet;
use std::process::ExitCode;

use boxoffice_api::client::{Client, ClientError};
use boxoffice_ledger::ids::EventId;
use clap::{Args, Subcommand};
use serde_json::{Value, json};

use crate::cluster::coverage::{self, Reached, Survey};
use crate::connection::Connection;
use crate::terminal::exit;
use crate::terminal::output::{Output, cell, table};

/// Works with the archive.
#[derive(Subcommand)]
pub enum ArchiveCommand {
    /// Show how many events are archived, and which files each node lacks.
    #[command(after_help = "Example:\n  boxoffice archive status --endpoint \
                            http://10.0.0.1:7480,http://10.0.0.2:7480")]
    Status(CommonArgs),
    /// Archive all events that are due, or one event that is over. The nodes also do this by
    /// themselves.
    #[command(after_help = "Examples:\n  boxoffice archive run\n  boxoffice archive run --event \
                            evt_01k8zq3v7e0000000000000000")]
    Run {
        /// Archive this event, without waiting for archive.after_days.
        #[arg(long, value_name = "ID")]
        event: Option<EventId>,
        #[command(flatten)]
        common: CommonArgs,
    },
    /// Bring an archived event back into memory, where it stays for archive.after_days.
    #[command(
        after_help = "Example:\n  boxoffice archive recall --event evt_01k8zq3v7e0000000000000000"
    )]
    Recall {
        /// The event.
        #[arg(long, value_name = "ID")]
        event: EventId,
        #[command(flatten)]
        common: CommonArgs,
    },
    /// Check every file against its hash: on the named nodes, or on all if those lack a shard.
    /// Exits with 8 if a file is missing or damaged, with 9 if a node does not respond.
    #[command(after_help = "Example:\n  boxoffice archive verify --endpoint \
                            http://10.0.0.1:7480,http://10.0.0.2:7480")]
    Verify(CommonArgs),
    /// Like verify, and replace bad files from other nodes or from the backups.
    #[command(after_help = "Example:\n  boxoffice archive repair --endpoint \
                            http://10.0.0.1:7480,http://10.0.0.2:7480")]
    Repair(CommonArgs),
}

/// Arguments of all these commands.
#[derive(Args)]
pub struct CommonArgs {
    #[command(flatten)]
    connection: Connection,
    /// How to print the result.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
}

/// Runs a command.
///
/// # Errors
/// When no node responds, or the cluster refuses.
pub fn run(command: ArchiveCommand) -> anyhow::Result<ExitCode> {
    crate::runtime(1)?.block_on(async {
        match command {
            ArchiveCommand::Status(args) => status(&args).await,
            ArchiveCommand::Run { event: None, common } => archive_due(&common).await,
            ArchiveCommand::Run { event: Some(event), common } => {
                move_event(&common, event, "archive").await
            }
            ArchiveCommand::Recall { event, common } => move_event(&common, event, "recall").await,
            ArchiveCommand::Verify(args) => {
                report(&args, &check_nodes(&args, "verify").await?, &VERIFY)
            }
            ArchiveCommand::Repair(args) => repair(&args).await,
        }
    })
}

/// How a command shows the responses of nodes.
struct View {
    columns: &'static [&'static str],
    /// What to do about missing files.
    advice: &'static str,
}

const STATUS: View = View {
    columns: &[
        "node",
        "in_memory",
        "archived",
        "due",
        "recalling",
        "files",
        "missing",
        "cache_bytes",
    ],
    ..VERIFY
};
const VERIFY: View =
    View { columns: &["node", "files", "missing"], advice: "Run `boxoffice archive repair`." };
const REPAIR: View = View {
    columns: &["node", "files", "repaired", "missing"],
    advice: "These nodes found no intact copy, or could not store it: their logs say which. See \
             docs/emergencies.md#an-archive-file-is-lost.",
};

/// The responses of the nodes.
#[derive(Default)]
struct Responses {
    nodes: Vec<Value>,
    /// The endpoints that failed, with the reasons.
    failed: Vec<String>,
    /// The groups that none of `nodes` holds.
    missing_groups: Vec<u32>,
}

/// Asks each node of the [`Survey`].
///
/// # Errors
/// When all of them fail.
async fn ask_nodes(
    args: &CommonArgs,
    ask: impl AsyncFn(&Client) -> Result<Value, ClientError>,
) -> anyhow::Result<Responses> {
    let survey = Survey::of(&args.connection).await?;
    let failed =
        survey.failed.iter().map(|(endpoint, error)| format!("{endpoint}: {error}")).collect();
    let mut responses = Responses { failed, ..Responses::default() };
    let mut responded = Vec::new();
    let mut last_error = None;
    for Reached { endpoint, client, status } in &survey.nodes {
        match ask(client).await {
            Ok(response) => {
                responses.nodes.push(response);
                responded.push(status);
            }
            Err(error) => {
                responses.failed.push(format!("{endpoint}: {error}"));
                last_error = Some(anyhow::Error::from(error));
            }
        }
    }
    match (
        last_error.filter(|_| responded.is_empty()),
        coverage::describe_missing(&survey.missing()),
    ) {
        (Some(error), Some(missing)) => Err(error.context(missing)),
        (Some(error), None) => Err(error),
        (None, _) => Ok(Responses { missing_groups: coverage::missing(responded), ..responses }),
    }
}

async fn status(args: &CommonArgs) -> anyhow::Result<ExitCode> {
    report(args, &ask_nodes(args, async |client| client.get("/archive").await).await?, &STATUS)
}

async fn check_nodes(args: &CommonArgs, action: &str) -> anyhow::Result<Responses> {
    let check = async |client: &Client| {
        let mut files = 0;
        let mut repaired = 0;
        let mut missing = Vec::new();
        let mut query = String::new();
        loop {
            let part = post(client, &format!("/archive/{action}{query}")).await?;
            files += part["files"].as_u64().unwrap_or(0);
            repaired += part["repaired"].as_u64().unwrap_or(0);
            missing.extend_from_slice(list(&part["missing"]));
            match part["next_cursor"].as_str() {
                Some(cursor) => query = format!("?cursor={cursor}"),
                None => {
                    return Ok(json!({
                        "node": part["node"],
                        "files": files,
                        "repaired": repaired,
                        "missing": missing,
                    }));
                }
            }
        }
    };
    ask_nodes(args, check).await
}

async fn repair(args: &CommonArgs) -> anyhow::Result<ExitCode> {
    let first = check_nodes(args, "repair").await?;
    let any = |test: fn(&Value) -> bool| first.nodes.iter().any(test);
    if !any(|node| node["repaired"] != 0) || !any(|node| !list(&node["missing"]).is_empty()) {
        return report(args, &first, &REPAIR);
    }

    // Perhaps only a later node could read the backups. The others can fetch the files from it now.
    let mut second = check_nodes(args, "repair").await?;
    for node in &mut second.nodes {
        let before = first
            .nodes
            .iter()
            .find(|before| before["node"] == node["node"])
            .and_then(|before| before["repaired"].as_u64());
        node["repaired"] = (node["repaired"].as_u64().unwrap_or(0) + before.unwrap_or(0)).into();
    }
    report(args, &second, &REPAIR)
}

/// Prints a row for each node, and the files that they lack.
fn report(args: &CommonArgs, responses: &Responses, view: &View) -> anyhow::Result<ExitCode> {
    let Responses { nodes, failed, missing_groups } = responses;
    let columns = view.columns;
    let missing: Vec<(&Value, &Value)> = nodes
        .iter()
        .flat_map(|node| list(&node["missing"]).iter().map(move |file| (node, file)))
        .collect();
    if args.output == Output::Table {
        let count =
            |node: &Value, column: &str| match (&node[format!("{column}_count")], &node[column]) {
                (Value::Null, Value::Array(items)) => items.len().to_string(),
                (Value::Null, value) | (value, _) => cell(value),
            };
        let rows: Vec<Vec<String>> = nodes
            .iter()
            .map(|node| columns.iter().map(|column| count(node, column)).collect())
            .collect();
        print!("{}", table(columns, &rows));
        for (node, file) in &missing {
            let version = if file["needed"] == true { "the file" } else { "an earlier file" };
            println!(
                "node {} lacks {version} of {}: {}",
                node["node"],
                cell(&file["event"]),
                cell(&file["file"])
            );
        }
        failed.iter().for_each(|why| println!("no response from {why}"));
        coverage::describe_missing(missing_groups)
            .iter()
            .for_each(|why| println!("not checked: {why}"));
    } else {
        args.output.print_json(&json!({
            "object": "archive_report",
            "nodes": nodes,
            "failed": failed,
            "missing_groups": missing_groups,
        }));
    }
    if missing.iter().any(|(_, file)| file["needed"] == true) {
        eprintln!("{}", view.advice);
        return Ok(ExitCode::from(exit::VIOLATION));
    }
    Ok(if failed.is_empty() && missing_groups.is_empty() {
        ExitCode::SUCCESS
    } else {
        ExitCode::from(exit::INCOMPLETE)
    })
}

async fn move_event(args: &CommonArgs, event: EventId, action: &str) -> anyhow::Result<ExitCode> {
    let done = post(&args.connection.client()?, &format!("/event/{event}/{action}")).await?;
    match (args.output, done["file"].as_str()) {
        (Output::Table, Some(file)) => println!("{event} is archived in {file}"),
        (Output::Table, None) => println!("{event} is in memory"),
        (output, _) => output.print_json(&done),
    }
    Ok(ExitCode::SUCCESS)
}

/// Archives the events that are due. Those that are not settled stay in memory, which is no
/// failure.
async fn archive_due(args: &CommonArgs) -> anyhow::Result<ExitCode> {
    let client = args.connection.client()?;
    let mut tried = BTreeSet::new();
    let mut archived = 0;
    let mut waiting = Vec::new();
    loop {
        let due = client.get("/archive").await?;
        let due: Vec<String> = list(&due["due"])
            .iter()
            .map(cell)
            .filter(|event| tried.insert(event.clone()))
            .collect();
        if due.is_empty() {
            break;
        }
        for event in due {
            match post(&client, &format!("/event/{event}/archive")).await {
                Ok(_) => archived += 1,
                Err(ClientError::Refused { status: 409, detail, .. }) => {
                    waiting.push(json!({"event": event, "reason": detail}))
                }
                Err(error) => return Err(error.into()),
            }
        }
    }
    if args.output == Output::Table {
        waiting.iter().for_each(|one| {
            println!("{} stays in memory: {}", cell(&one["event"]), cell(&one["reason"]))
        });
        println!("{archived} events archived");
    } else {
        args.output.print_json(
            &json!({"object": "archive_run", "archived": archived, "waiting": waiting}),
        );
    }
    Ok(ExitCode::SUCCESS)
}

/// These requests are harmless to repeat, so their key does not matter.
async fn post(client: &Client, path: &str) -> Result<Value, ClientError> {
    client.post(path, &json!({}), "archive").await
}

fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}
