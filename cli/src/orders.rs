//! `boxoffice order import`: imports the sold tickets of another ticket system from a CSV file.
//!
//! The cluster reads the file. This command asks how it is read, shows a dry run, and imports after
//! a confirmation. It can be repeated, also with a newer file.

use std::path::PathBuf;
use std::process::ExitCode;

use anyhow::{Context as _, bail};
use boxoffice_api::client::{Client, ClientError};
use boxoffice_cluster_config::shell::quote;
use clap::{Args, Subcommand};
use serde_json::{Map, Value};

use crate::connection::Connection;
use crate::terminal::list::percent;
use crate::terminal::output::{Output, cell, table};
use crate::terminal::write::Consent;

/// Stands for no column, or for no area.
const NONE: &str = "none";

/// The fields without which a file cannot be imported.
const REQUIRED: [&str; 2] = ["order", "price"];

/// The counts of a report that are changes.
const CHANGES: [&str; 5] = ["added", "changed", "voided", "reserved", "released"];

/// Works with orders.
#[derive(Subcommand)]
pub enum OrderCommand {
    /// Import sold tickets from a CSV file. Needs a coordinator's token.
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
    /// The column of a field: its heading, its number from 1, or "none". Can be given several
    /// times. Fields: order, position, status, email, buyer, holder, name, product, variation,
    /// ticket_type, price, currency, code, old_code_hash, section, row, seat, add_on, blocked,
    /// language, quantity.
    #[arg(long, value_name = "FIELD=COLUMN", value_parser = first_equals)]
    column: Vec<(String, String)>,
    /// The column that names the event of a row, or "none" if all rows are of this event.
    #[arg(long, value_name = "COLUMN")]
    event_column: Option<String>,
    /// What that column has in the rows of this event.
    #[arg(long, value_name = "TEXT")]
    event_value: Option<String>,
    /// The area for a product whose rows have no seat, or "none" if it admits nobody. Can be given
    /// several times.
    #[arg(long, value_name = "PRODUCT=AREA", value_parser = last_equals)]
    product: Vec<(String, String)>,
    /// Also void the imported tickets that the file lacks. Nobody is mailed or owed anything.
    #[arg(long)]
    void_missing: bool,
    #[command(flatten)]
    consent: Consent,
    /// The event's id.
    event: String,
    /// The CSV file, with one row for each ticket.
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
    let mut text = String::new();
    for (list, total, label) in
        [("skipped", "skipped_count", "skipped"), ("warnings", "warning_count", "warning")]
    {
        for entry in items(&report[list]) {
            let order = entry["order"].as_str().filter(|order| !order.is_empty());
            let pointer = Some(cell(&entry["pointer"])).filter(|pointer| !pointer.is_empty());
            let place = pointer.into_iter().chain(order.map(|order| format!("order {order}")));
            let place = Vec::from_iter(place).join(", ");
            let place = if place.is_empty() { place } else { format!("{place}: ") };
            text.push_str(&format!("{label}: {place}{}\n", cell(&entry["detail"])));
        }
        text.push_str(&unlisted(report, list, total, label));
    }
    text
}

/// A count of a report.
pub fn count(report: &Value, name: &str) -> u64 {
    report[name].as_u64().unwrap_or(0)
}

async fn import(args: &ImportArgs) -> anyhow::Result<ExitCode> {
    let client = args.connection.client()?;
    let file = std::fs::read(&args.file)
        .with_context(|| format!("cannot read {}", args.file.display()))?;
    let mut query = file_query(&client, args, &file).await?;
    let mut planned = send_orders(&client, &args.event, &query, &file).await?;
    let missing = count(&planned, "missing_count");
    if missing > 0 && args.void_missing {
        query.push(("void_missing", missing.to_string()));
        planned = send_orders(&client, &args.event, &query, &file).await?;
    }
    match args.output {
        Output::Table => print!("{}", describe(&planned)),
        output if args.consent.is_dry_run() => output.print_json(&planned),
        _ => eprint!("{}", describe(&planned)),
    }
    check_products(&planned)?;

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

/// The parameters with which the file is read.
///
/// # Errors
/// When it cannot be read without a further option. The message names that option.
async fn file_query(client: &Client, args: &ImportArgs, file: &[u8]) -> anyhow::Result<Query> {
    let mut list = client.post_csv("/order-list", file).await?;
    let mut query = Query::new();
    let mut columns = Vec::new();
    for (field, column) in &args.column {
        columns.push(format!("{field}:{}", column_number(&list, column)?));
    }
    if !columns.is_empty() {
        query.push(("columns", columns.join(",")));
    }
    if let Some(column) = &args.event_column {
        query.push(("event_column", column_number(&list, column)?.to_string()));
    }
    if !query.is_empty() {
        list = client.post_csv(&target("/order-list", &query), file).await?;
    }

    if let Some(field) = REQUIRED.into_iter().find(|field| list["columns"][*field].is_null()) {
        bail!(
            "the file has no column for the {field}: name it with --column {field}=COLUMN\n{}",
            headings(&list)
        );
    }
    let events = items(&list["events"]);
    match &args.event_value {
        Some(_) if list["event_column"].is_null() => bail!(
            "the file has no column for the event: name it with --event-column\n{}",
            headings(&list)
        ),
        Some(value) => query.push(("event_value", value.clone())),
        None if events.len() > 1 => {
            let row = |event: &Value| vec![cell(&event["rows"]), cell(&event["value"])];
            bail!(
                "the file has several events: choose one with --event-value, or use \
                 --event-column {NONE} if all rows are of this event\n{}",
                table(&["rows", "event"], &Vec::from_iter(events.iter().map(row))).trim_end()
            );
        }
        None => {}
    }

    let mut products = Map::new();
    for (product, area) in &args.product {
        let area = if area == NONE { Value::Null } else { Value::from(area.as_str()) };
        products.insert(product.clone(), area);
    }
    if !products.is_empty() {
        query.push(("products", Value::Object(products).to_string()));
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

/// Refuses products for which staff must choose an area.
fn check_products(report: &Value) -> anyhow::Result<()> {
    let mut options = Vec::new();
    for product in items(&report["products"]) {
        if product["area"].is_null() && product["admits_nobody"] != true {
            let choice = format!("{}=AREA", cell(&product["name"]));
            options.push(format!("--product {}", quote(&choice)));
        }
    }
    anyhow::ensure!(
        options.is_empty(),
        "some rows have no seat: add {}, with the name of an area, or {NONE} if the product \
         admits nobody",
        options.join(" ")
    );
    Ok(())
}

/// A report for people.
fn describe(report: &Value) -> String {
    let mut text = remarks(report);
    for one in items(&report["missing"]) {
        let position = one["position"].as_u64().map(|position| format!(", position {position}"));
        let position = position.unwrap_or_else(|| ", not paid".to_owned());
        let (order, place) = (cell(&one["order"]), cell(&one["place"]));
        text.push_str(&format!("not in the file: order {order}{position}: {place}\n"));
    }
    text.push_str(&unlisted(report, "missing", "missing_count", "not in the file"));
    for product in items(&report["products"]) {
        let meaning = match product["area"].as_str() {
            Some(area) => format!("admits to {area}"),
            None if product["admits_nobody"] == true => "admits nobody".to_owned(),
            None => "has no area yet".to_owned(),
        };
        let (name, rows) = (cell(&product["name"]), cell(&product["rows"]));
        text.push_str(&format!("product: {name} ({rows} rows) {meaning}\n"));
    }

    for name in ["rows", "orders"].into_iter().chain(CHANGES).chain(["unchanged", "paid"]) {
        text.push_str(&format!("{name:<11}{}\n", cell(&report[name])));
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

/// The name of a product may contain an equals sign.
fn last_equals(text: &str) -> Result<(String, String), String> {
    let (product, area) = text.rsplit_once('=').ok_or("must be like Standing=Floor")?;
    Ok((product.to_owned(), area.to_owned()))
}
