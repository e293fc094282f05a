//! `boxoffice order import`: imports the sold tickets of another ticket system from a list.
//!
//! The cluster reads the file. This command asks how it is read, shows a dry run, and imports after
//! a confirmation. It can be repeated, also with a newer file.

mod questions;

use std::path::PathBuf;
use std::process::ExitCode;

use anyhow::Context as _;
use boxoffice_api::client::{Client, ClientError};
use boxoffice_cluster_config::shell::quote;
use clap::{Args, Subcommand};
use serde_json::Value;

use self::questions::AnswerArgs;
use crate::connection::Connection;
use crate::terminal::list::percent;
use crate::terminal::output::{Output, cell, table};
use crate::terminal::write::Consent;

/// Stands for no column, or for no area.
const NONE: &str = "none";

/// The counts of a report that are changes.
const CHANGES: [&str; 5] = ["added", "changed", "voided", "reserved", "released"];

/// Works with orders.
#[derive(Subcommand)]
pub enum OrderCommand {
    /// Import sold tickets from a CSV or .xlsx file. Needs a coordinator's token.
    #[command(after_help = "Examples:\n  boxoffice order import evt_01k8... positions.csv\n  \
                            boxoffice order import evt_01k8... season.csv --event-value Hamlet \
                            --dry-run\n  \
                            boxoffice order import evt_01k8... sold.csv --column order=Booking \
                            --column price=7 \\\n    \
                            --product Standing=Floor --product Parking=none --yes")]
    Import(ImportArgs),
}

/// Arguments of `order import`.
#[derive(Args)]
pub struct ImportArgs {
    #[command(flatten)]
    connection: Connection,
    /// How to print the report.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
    /// The sheet with the list, if a workbook has several that fit.
    #[arg(long, value_name = "NAME")]
    sheet: Option<String>,
    /// The column of a field: its heading, its number from 1, or "none". Can be given several
    /// times. Fields: order, position, status, email, buyer, holder, name, first_name, product,
    /// variation, ticket_type, price, currency, code, old_code_hash, section, row, seat, add_on,
    /// blocked, language, quantity.
    #[arg(long, value_name = "FIELD=COLUMN", value_parser = first_equals)]
    column: Vec<(String, String)>,
    /// The column that names the event of a row, or "none" if all rows are of this event.
    #[arg(long, value_name = "COLUMN")]
    event_column: Option<String>,
    #[command(flatten)]
    answers: AnswerArgs,
    /// Also void the imported tickets that the file lacks. Nobody is mailed or owed anything.
    #[arg(long)]
    void_missing: bool,
    #[command(flatten)]
    consent: Consent,
    /// The event's id.
    event: String,
    /// The list, with one row for each ticket.
    file: PathBuf,
}

/// The parameters of a request.
type Query = Vec<(&'static str, String)>;

/// Runs a command.
///
/// # Errors
/// When the file cannot be read, an option is needed to read it, or the cluster refuses.
pub fn run(command: OrderCommand) -> anyhow::Result<ExitCode> {
    let OrderCommand::Import(args) = command;
    crate::runtime(1)?.block_on(import(&args))
}

/// Sends a file to the import of an event, and returns the report.
pub async fn send_orders(
    client: &Client,
    event: &str,
    query: &[(&str, String)],
    file: &[u8],
) -> anyhow::Result<Value> {
    let path = format!("/event/{}/order/import", percent(event));
    let sent = client.post_csv(&target(&path, query), file).await;
    if matches!(sent, Err(ClientError::Unknown)) {
        eprintln!("hint: run the command again; it imports nothing twice");
    }
    Ok(sent?)
}

/// The skipped rows and the warnings of a report, one in each line.
pub fn remarks(report: &Value) -> String {
    notes(report, "skipped", "skipped_count", "skipped")
        + &notes(report, "warnings", "warning_count", "warning")
}

fn notes(report: &Value, list: &str, total: &str, label: &str) -> String {
    let mut text = String::new();
    for entry in items(&report[list]) {
        let order = entry["order"].as_str().filter(|order| !order.is_empty());
        let pointer = Some(cell(&entry["pointer"])).filter(|pointer| !pointer.is_empty());
        let place = pointer.into_iter().chain(order.map(|order| format!("order {order}")));
        let place = Vec::from_iter(place).join(", ");
        let place = if place.is_empty() { place } else { format!("{place}: ") };
        text.push_str(&format!("{label}: {place}{}\n", cell(&entry["detail"])));
    }
    text + &unlisted(report, list, total, label)
}

/// A count of a report.
pub fn count(report: &Value, name: &str) -> u64 {
    report[name].as_u64().unwrap_or(0)
}

async fn import(args: &ImportArgs) -> anyhow::Result<ExitCode> {
    let client = args.connection.client()?;
    let file = std::fs::read(&args.file)
        .with_context(|| format!("cannot read {}", args.file.display()))?;
    let mut query = Query::from_iter(args.sheet.clone().map(|name| ("sheet", name)));
    let list = client.post_csv(&target("/order-list", &query), &file).await?;
    query.extend(column_query(args, &list)?);
    query.extend(args.answers.query());
    let mut planned = send_orders(&client, &args.event, &query, &file).await?;
    let missing = count(&planned, "missing_count");
    if missing > 0 && args.void_missing {
        query.push(("void_missing", missing.to_string()));
        planned = send_orders(&client, &args.event, &query, &file).await?;
    }
    let answered = questions::check_answered(&planned, &list);
    match args.output {
        Output::Table if answered.is_ok() => print!("{}", describe(&planned)),
        Output::Table => {}
        output if args.consent.is_dry_run() => output.print_json(&planned),
        _ if answered.is_ok() => eprint!("{}", describe(&planned)),
        _ => {}
    }
    answered?;

    let [added, changed, voided] = ["added", "changed", "voided"].map(|name| count(&planned, name));
    let what = format!("add {added}, change {changed} and void {voided} tickets");
    if missing > 0 && !args.void_missing {
        eprintln!("hint: --void-missing voids or releases the {missing} that the file lacks");
    }
    if !args.consent.confirm(&what)? {
        return Ok(ExitCode::SUCCESS);
    }

    query.push(("dry_run", "false".into()));
    let done = send_orders(&client, &args.event, &query, &file).await?;
    match args.output {
        Output::Table => {
            // A buyer may have taken a seat since the dry run.
            if done["skipped"] != planned["skipped"] {
                print!("\nthe import differs from its dry run:\n{}", remarks(&done));
            }
            let counts = CHANGES.map(|name| format!("{} {name}", count(&done, name)));
            println!("imported: {}", counts.join(", "));
        }
        output => output.print_json(&done),
    }
    let used = CHANGES.iter().map(|name| count(&done, name)).sum::<u64>();
    anyhow::ensure!(
        used + count(&done, "unchanged") > 0 || count(&done, "skipped_count") == 0,
        "every row was skipped"
    );
    Ok(ExitCode::SUCCESS)
}

/// The parameters that assign columns. `list` has the file's headings.
fn column_query(args: &ImportArgs, list: &Value) -> anyhow::Result<Query> {
    let mut query = Query::new();
    let mut columns = Vec::new();
    for (field, column) in &args.column {
        columns.push(format!("{field}:{}", column_number(list, column)?));
    }
    if !columns.is_empty() {
        query.push(("columns", columns.join(",")));
    }
    if let Some(column) = &args.event_column {
        query.push(("event_column", column_number(list, column)?.to_string()));
    }
    Ok(query)
}

/// The number of the column that an option names, from 1; 0 = none.
fn column_number(list: &Value, column: &str) -> anyhow::Result<usize> {
    let known = items(&list["headings"]);
    let wanted = column.trim().to_lowercase();
    let is_wanted = |one: &Value| cell(&one["heading"]).trim().to_lowercase() == wanted;
    let by_heading = known.iter().position(is_wanted).map(|index| index + 1);
    let by_number = wanted.parse::<usize>().ok().filter(|number| *number <= known.len());
    let found = by_heading.or(by_number).or((wanted == NONE).then_some(0));
    found.with_context(|| format!("the file has no column {}\n{}", quote(column), headings(list)))
}

fn headings(list: &Value) -> String {
    let mut rows = Vec::new();
    for (index, one) in items(&list["headings"]).iter().enumerate() {
        rows.push(vec![(index + 1).to_string(), cell(&one["heading"]), cell(&one["example"])]);
    }
    table(&["column", "heading", "example"], &rows).trim_end().to_owned()
}

/// A report for people.
fn describe(report: &Value) -> String {
    let mut text = remarks(report) + &notes(report, "changes", "change_count", "change");
    for one in items(&report["missing"]) {
        let position = one["position"].as_u64().map(|position| format!(", position {position}"));
        let position = position.unwrap_or_else(|| ", not paid".to_owned());
        let (order, place) = (cell(&one["order"]), cell(&one["place"]));
        text.push_str(&format!("not in the file: order {order}{position}: {place}\n"));
    }
    text.push_str(&unlisted(report, "missing", "missing_count", "not in the file"));
    text.push_str(&questions::answered(report));

    for name in ["rows", "orders"].into_iter().chain(CHANGES).chain(["unchanged", "paid"]) {
        text.push_str(&format!("{name:<11}{}\n", cell(&report[name])));
    }
    if count(&report["unpaid"], "amount") > 0 {
        text.push_str(&format!("{:<11}{}\n", "unpaid", cell(&report["unpaid"])));
    }
    for (label, name) in [("skipped", "skipped_count"), ("missing", "missing_count")] {
        text.push_str(&format!("{label:<11}{}\n", count(report, name)));
    }
    text
}

/// A line for the entries that a report counts, but does not list. Empty if there are none.
fn unlisted(report: &Value, list: &str, total: &str, label: &str) -> String {
    match count(report, total).saturating_sub(items(&report[list]).len() as u64) {
        0 => String::new(),
        more => format!("{label}: {more} more\n"),
    }
}

fn items(list: &Value) -> &[Value] {
    list.as_array().map(Vec::as_slice).unwrap_or_default()
}

fn target(path: &str, query: &[(&str, String)]) -> String {
    let pairs: Vec<String> =
        query.iter().map(|(name, value)| format!("{name}={}", percent(value))).collect();
    if pairs.is_empty() { path.to_owned() } else { format!("{path}?{}", pairs.join("&")) }
}

/// A heading may contain an equals sign.
fn first_equals(text: &str) -> Result<(String, String), String> {
    let (field, column) = text.split_once('=').ok_or("must be like price=7")?;
    Ok((field.to_owned(), column.to_owned()))
}
