//! `boxoffice event import`: imports listings of events from files into a running cluster.
//!
//! Files are sent in batches of up to [`IMPORT_BATCH`] events. The cluster identifies an event by
//! the key of its source, so an interrupted run can be repeated: existing events are counted and
//! not changed.

mod commands;

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::process::ExitCode;
use std::time::{Duration, Instant};

use anyhow::Context as _;
use boxoffice_api::client::{IMPORT_BATCH, ImportTerms};
use boxoffice_import::listings::{self, HalfOfDay, Listing, Options, Shift, skip_code};
use boxoffice_import::sheet::File;
use boxoffice_import::written::DateOrder;
use clap::{Args, Subcommand};
use serde_json::{Value, json};

use crate::connection::Connection;
use crate::terminal::output::{Output, cell};
use boxoffice_node::new_id;

/// The interval between progress messages.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(2);

/// Works with events.
#[derive(Subcommand)]
pub enum EventCommand {
    /// Import events from CSV or .xlsx files, as drafts.
    #[command(after_help = "Examples:\n  boxoffice event import season.csv\n  \
                            boxoffice event import --publish season.csv\n  \
                            boxoffice event import --price 5000 --currency USD --time-zone \
                            America/New_York concerts.csv")]
    Import(ImportArgs),
    /// List events, the most popular first.
    #[command(
        after_help = "Examples:\n  boxoffice event list --city Berlin\n  boxoffice event list \
                      --from 2026-12-01 --limit 100 -o jsonl"
    )]
    List(commands::ListArgs),
    /// Search events.
    #[command(after_help = "Example:\n  boxoffice event search midnight radio")]
    Search(commands::SearchArgs),
    /// Show an event.
    #[command(after_help = "Example:\n  boxoffice event get evt_01k8... -o json")]
    Get(commands::OneArgs),
    /// Create an event. Needs a coordinator's token.
    #[command(after_help = "Examples:\n  boxoffice event create --name Final --venue ven_01k8... \
                            --starts-at 2027-06-01T19:30:00Z \\\n    \
                            --currency EUR --prices 9500,6500\n  \
                            boxoffice event create --file event.json --draft")]
    Create(commands::CreateArgs),
    /// Count or list the seats of an event.
    #[command(
        after_help = "Examples:\n  boxoffice event seats evt_01k8...\n  boxoffice event seats \
                      evt_01k8... --section A --state available"
    )]
    Seats(commands::SeatsArgs),
    /// Follow the seats of an event as they are held and sold.
    #[command(
        after_help = "Examples:\n  boxoffice event watch evt_01k8...\n  boxoffice event watch \
                      evt_01k8... --count 1 -o jsonl"
    )]
    Watch(commands::WatchArgs),
    /// Cancel an event permanently and refund every order. Needs its coordinator's token.
    #[command(
        after_help = "Examples:\n  boxoffice event cancel --dry-run evt_01k8...\n  boxoffice event \
                      cancel --yes evt_01k8..."
    )]
    Cancel(commands::CancelArgs),
}

/// Arguments of `event import`.
#[derive(Args)]
pub struct ImportArgs {
    #[command(flatten)]
    connection: Connection,
    /// The sheet with the list, if a workbook has several that fit.
    #[arg(long, value_name = "NAME")]
    sheet: Option<String>,
    /// The price of every seat, in minor units, for lines without one.
    #[arg(long)]
    price: Option<u64>,
    /// The currency (ISO 4217), for lines without one.
    #[arg(long)]
    currency: Option<String>,
    /// The tax that prices include, in parts per million (70000 is 7 %), for lines without one.
    #[arg(long)]
    tax_ppm: Option<u32>,
    /// The booking fee that each price includes: its amount, in minor units. Drafts of an earlier
    /// import get it too.
    #[arg(long)]
    fee_fixed: Option<u64>,
    /// The fee's share of the price, in basis points (500 is 5 %).
    #[arg(long)]
    fee_share_bps: Option<u32>,
    /// The tax that the fee includes, in parts per million. By default, the event's rate.
    #[arg(long)]
    fee_tax_ppm: Option<u32>,
    /// The name of a series, for lines without one.
    #[arg(long)]
    series: Option<String>,
    /// The number of places, for lines without one at a venue without seats.
    #[arg(long)]
    capacity: Option<u32>,
    /// The name of the venue, for lines without one.
    #[arg(long)]
    venue: Option<String>,
    /// The city, for lines without one.
    #[arg(long)]
    city: Option<String>,
    /// The time zone (IANA), for lines without one.
    #[arg(long)]
    time_zone: Option<String>,
    /// Whether starts such as 7:30 are before (am) or after noon (pm). Otherwise they are refused.
    #[arg(
        long,
        value_parser = |text: &str| text.parse::<HalfOfDay>().map_err(|_bad| "must be am or pm")
    )]
    half_of_day: Option<HalfOfDay>,
    /// Whether the day (dmy) or the month (mdy) is first in dates such as 01/05/2027. Otherwise
    /// they are refused.
    #[arg(
        long,
        value_parser = |text: &str| text.parse::<DateOrder>().map_err(|_bad| "must be dmy or mdy")
    )]
    date_order: Option<DateOrder>,
    /// Maximum number of tickets per user; 0 = no limit.
    #[arg(long, default_value_t = 8)]
    per_user: u32,
    /// Move the dates of each file into the future, by whole weeks and close to whole years.
    /// Otherwise past events are skipped.
    #[arg(long)]
    move_dates: bool,
    /// Put the events on sale, also the drafts of an earlier import.
    #[arg(long)]
    publish: bool,
    /// Also publish events whose venue has another event at that time, or that may replace a date
    /// which the files lack.
    #[arg(long, requires = "publish")]
    allow_overlap: bool,
    /// How to print the report.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
    /// The files to import.
    #[arg(required = true)]
    files: Vec<PathBuf>,
}

/// Runs a command.
///
/// # Errors
/// When a file cannot be read or the cluster refuses. What was imported before stays, and a second
/// run continues from there.
pub fn run(command: EventCommand) -> anyhow::Result<ExitCode> {
    crate::runtime(1)?.block_on(async {
        match command {
            EventCommand::Import(args) => import(args).await,
            EventCommand::List(args) => commands::list(args).await,
            EventCommand::Search(args) => commands::search(args).await,
            EventCommand::Get(args) => commands::get(args).await,
            EventCommand::Create(args) => commands::create(args).await,
            EventCommand::Seats(args) => commands::seats(args).await,
            EventCommand::Watch(args) => commands::watch(args).await,
            EventCommand::Cancel(args) => commands::cancel(args).await,
        }
    })
}

async fn import(args: ImportArgs) -> anyhow::Result<ExitCode> {
    let client = args.connection.client()?;
    let terms = ImportTerms {
        per_user: args.per_user,
        capacity: args.capacity,
        fee_fixed: args.fee_fixed,
        fee_share_bps: args.fee_share_bps,
        fee_tax_ppm: args.fee_tax_ppm,
        publish: args.publish,
        allow_overlap: args.allow_overlap,
    };
    let mut report = Report::default();
    let wanted = read_files(&args, &mut report)?;
    let begun = Instant::now();
    let mut printed_at = begun;
    let mut done = 0;
    for batch in wanted.chunks(IMPORT_BATCH) {
        let events: Vec<&Listing> = batch.iter().map(|(_, listing)| listing).collect();
        let response = client.import_listings(&events, &terms).await?;
        report.take(batch, &response);
        response["warnings"]
            .as_array()
            .into_iter()
            .flatten()
            .filter_map(Value::as_str)
            .for_each(|text| eprintln!("warning: {text}"));
        done += batch.len();
        if printed_at.elapsed() >= PROGRESS_INTERVAL || done == wanted.len() {
            printed_at = Instant::now();
            let rate = done as f64 / begun.elapsed().as_secs_f64().max(0.001);
            eprintln!("{done} of {} events, {rate:.0} a second", wanted.len());
        }
    }
    match args.output {
        Output::Table => report.print(),
        output @ (Output::Json | Output::Jsonl) => output.print_json(&report.json()),
    }
    if report.created > 0 && !args.publish {
        eprintln!("next: check the drafts, and run this command again with --publish");
    }
    anyhow::ensure!(
        report.unusable.is_empty(),
        "no event could be read from {}",
        report.unusable.join(", ")
    );
    anyhow::ensure!(
        wanted.is_empty() || report.created + report.existing > 0,
        "the cluster refused every event"
    );
    Ok(ExitCode::SUCCESS)
}

/// The events to send, each with the name of its file. All files are read first, so that one in an
/// unknown format changes nothing.
fn read_files(args: &ImportArgs, report: &mut Report) -> anyhow::Result<Vec<(String, Listing)>> {
    let options = Options {
        price: args.price,
        currency: args.currency.clone(),
        tax_ppm: args.tax_ppm,
        series: args.series.clone(),
        venue: args.venue.clone(),
        city: args.city.clone(),
        half_of_day: args.half_of_day,
        time_zone: args.time_zone.clone(),
        date_order: args.date_order,
    };
    let mut wanted = Vec::new();
    for path in &args.files {
        let name = path.display().to_string();
        let bytes = std::fs::read(path).with_context(|| format!("cannot read {name}"))?;
        let file = File { sheet: args.sheet.as_deref(), ..bytes[..].into() };
        let mut found =
            listings::read(file, &options).with_context(|| format!("cannot read {name}"))?;
        report.read += found.total;
        report.unusable.extend(found.listings.is_empty().then(|| name.clone()));
        found.warnings.iter().for_each(|warning| eprintln!("{name}: {warning}"));
        for skip in &found.skipped {
            report.skip(&name, &skip.pointer(), skip_code(skip), &skip.detail());
        }
        let ahead = shift_or_drop_past(&mut found.listings, args.move_dates);
        if found.listings.is_empty() && !ahead.over.is_empty() {
            eprintln!(
                "{name}: all events are in the past; --move-dates moves them into the future"
            );
        }
        for listing in ahead.over {
            report.skip(&name, &format!("line {}", listing.line), "over", &listing.name);
        }
        if ahead.shift.weeks > 0 {
            eprintln!(
                "{name}: dates moved by {} weeks, same weekday and local time",
                ahead.shift.weeks
            );
        }
        wanted.extend(found.listings.into_iter().map(|listing| (name.clone(), listing)));
    }
    Ok(wanted)
}

/// How far the dates of a file were moved, and the events that are over.
struct MovedDates {
    shift: Shift,
    over: Vec<Listing>,
}

/// Moves the dates of all listings into the future, or removes past ones.
fn shift_or_drop_past(listings: &mut Vec<Listing>, move_dates: bool) -> MovedDates {
    let now_us = new_id::now_ms() * 1000;
    let earliest = listings.iter().map(|listing| listing.starts_at_us).min();
    let mut ahead = MovedDates { shift: Shift::default(), over: Vec::new() };
    if move_dates {
        ahead.shift =
            earliest.map_or_else(Shift::default, |earliest| Shift::into_future(earliest, now_us));
        for listing in listings {
            listing.starts_at_us =
                ahead.shift.apply_in(listing.starts_at_us, &listing.place.time_zone);
            listing.ends_at_us =
                listing.ends_at_us.map(|end| ahead.shift.apply_in(end, &listing.place.time_zone));
        }
    } else {
        let (over, next) = std::mem::take(listings)
            .into_iter()
            .partition(|listing| listing.starts_at_us <= now_us);
        ahead.over = over;
        *listings = next;
    }
    ahead
}

/// The result of an import.
#[derive(Default)]
struct Report {
    read: usize,
    created: u64,
    existing: u64,
    venues: Counts,
    performers: Counts,
    skipped: Vec<Value>,
    /// The files from which no event could be read.
    unusable: Vec<String>,
    /// The ids of the files' events.
    listed: BTreeSet<String>,
    /// What a batch has lacked, by id. Another batch may have it.
    lacked: BTreeMap<String, Value>,
}

#[derive(Clone, Copy, Default)]
struct Counts {
    created: u64,
    reused: u64,
}

impl Report {
    fn skip(&mut self, file: &str, pointer: &str, code: &str, detail: &str) {
        self.skipped
            .push(json!({"file": file, "pointer": pointer, "code": code, "detail": detail}));
    }

    fn take(&mut self, batch: &[(String, Listing)], response: &Value) {
        let number = |value: &Value| value.as_u64().unwrap_or(0);
        self.created += number(&response["created"]);
        self.existing += number(&response["existing"]);
        for (counts, name) in [(&mut self.venues, "venues"), (&mut self.performers, "performers")] {
            counts.created += number(&response[name]["created"]);
            counts.reused += number(&response[name]["reused"]);
        }

        let all = |name: &str| response[name].as_array().into_iter().flatten();
        self.listed.extend(all("data").map(|one| cell(&one["id"])));
        self.lacked.extend(all("missing").map(|one| (cell(&one["id"]), one.clone())));

        for ((file, listing), line) in
            batch.iter().zip(response["data"].as_array().into_iter().flatten())
        {
            for error in line["errors"].as_array().into_iter().flatten() {
                let text = |name: &str| error[name].as_str().unwrap_or_default().to_owned();
                self.skip(
                    file,
                    &format!("line {}#{}", listing.line, text("pointer")),
                    &text("code"),
                    &text("detail"),
                );
            }
        }
    }

    /// The coming events of earlier imports that no file has, by their starts.
    fn missing(&self) -> Vec<&Value> {
        let missing = self.lacked.iter().filter(|(id, _)| !self.listed.contains(*id));
        let mut missing = Vec::from_iter(missing.map(|(_, event)| event));
        missing.sort_by_key(|event| event["starts_local"].as_str());
        missing
    }

    fn json(&self) -> Value {
        let counts = |Counts { created, reused }| json!({"created": created, "reused": reused});
        json!({
            "object": "import_report",
            "read": self.read,
            "created": self.created,
            "existing": self.existing,
            "venues": counts(self.venues),
            "performers": counts(self.performers),
            "skipped": self.skipped,
            "missing": self.missing(),
        })
    }

    fn print(&self) {
        println!("read       {}", self.read);
        println!("created    {}", self.created);
        println!("existing   {}", self.existing);
        println!("venues     {} created, {} reused", self.venues.created, self.venues.reused);
        println!(
            "performers {} created, {} reused",
            self.performers.created, self.performers.reused
        );
        println!("skipped    {}", self.skipped.len());
        for skip in &self.skipped {
            let text = |name: &str| skip[name].as_str().unwrap_or_default();
            println!(
                "  {:<14}{} {}: {}",
                text("code"),
                text("file"),
                text("pointer"),
                text("detail")
            );
        }
        for event in self.missing() {
            let [id, name, start] = ["id", "name", "starts_local"].map(|field| cell(&event[field]));
            println!("not in the files, and left as it is: {name}, {start} ({id})");
        }
    }
}
