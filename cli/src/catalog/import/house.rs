//! `boxoffice import house`: creates the venues and the coming events of an export, and imports
//! their tickets and the places that are off sale. It fails if any of these is left behind.
//!
//! Ids differ between clusters, so a venue is recognised by its name and city, and an event by its
//! venue, name and start, or else by its tickets. The command can therefore be repeated, also
//! with a newer export.

mod off_sale;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::Instant;

use anyhow::Context as _;
use boxoffice_api::client::{Client, ClientError, text_of};
use boxoffice_node::new_id;
use clap::Args;
use serde_json::{Value, json};

use crate::connection::Connection;
use crate::export::creation::{keep_start, time_of, venue_body};
use crate::export::off_sale::{OffSale, items};
use crate::export::{
    CREATION, EVENT, EVENTS, INDEX, OFF_SALE, RESERVATIONS, RETRY_PAUSE, RETRY_TIME, TICKETS,
    VENUES, plan_file, read_all,
};
use crate::orders::{count, remarks, send_orders};
use crate::terminal::list::{Columns, percent, print_list};
use crate::terminal::output::{Output, cell};
use crate::terminal::write::Consent;
use off_sale::PlaceImport;

const COLUMNS: Columns = &[
    ("id", "/id"),
    ("start", "/starts_local"),
    ("name", "/name"),
    ("added", "/added"),
    ("changed", "/changed"),
    ("voided", "/voided"),
    ("skipped", "/skipped_count"),
];

/// Arguments of `import house`.
#[derive(Args)]
pub struct HouseArgs {
    #[command(flatten)]
    connection: Connection,
    /// How to print the report.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
    #[command(flatten)]
    consent: Consent,
    /// The folder that `boxoffice export` has written.
    dir: PathBuf,
}

/// An event that the export has.
struct Exported {
    folder: PathBuf,
    /// As the old cluster has shown it.
    event: Value,
}

/// An event of the cluster that takes the house.
struct Known {
    id: String,
    /// See [`identity`].
    identity: Value,
    is_draft: bool,
    is_undated: bool,
}

/// What staff must know about the import of one event.
#[derive(Default)]
struct Remarks {
    lines: Vec<String>,
    /// Whether a valid ticket is left behind, or a place may wrongly go on sale.
    is_incomplete: bool,
}

impl Remarks {
    fn warn(&mut self, text: String) {
        self.lines.push(format!("warning: {text}"));
    }

    fn fail(&mut self, text: String) {
        self.lines.push(format!("error: {text}"));
        self.is_incomplete = true;
    }
}

/// The cluster that takes the house.
struct Destination {
    client: Client,
    /// The id of each venue here, by its id in the export.
    venues: BTreeMap<String, String>,
    /// Its events that no exported one has matched yet.
    events: Vec<Known>,
}

/// # Errors
/// When the export is incomplete, the cluster refuses, or an event has not come whole. Such an
/// event does not stop the others.
pub async fn import(args: &HouseArgs) -> anyhow::Result<ExitCode> {
    let dir = &args.dir;
    anyhow::ensure!(
        dir.join(INDEX).is_file(),
        "{} is not a complete export: it has no {INDEX}",
        dir.display()
    );
    let venues = read_json(&dir.join(VENUES))?.as_array().cloned().unwrap_or_default();
    let coming = coming_events(dir)?;
    let client = args.connection.client()?;
    let events = read_all(&client, "/user/event", known).await?;
    let what =
        format!("import {} venues, and {} events with their tickets", venues.len(), coming.len());
    if !args.consent.confirm(&what)? {
        return Ok(ExitCode::SUCCESS);
    }

    let client = client.with_retries(RETRY_TIME, RETRY_PAUSE);
    let venues = import_venues(&client, dir, &venues).await?;
    let mut destination = Destination { client, venues, events };
    let mut rows = Vec::new();
    let mut incomplete = 0;
    for exported in &coming {
        let folder = exported.folder.display();
        let mut remarks = Remarks::default();
        let result = destination.import_event(exported, &mut remarks).await;
        remarks.lines.iter().for_each(|line| eprintln!("{folder}: {line}"));
        incomplete += usize::from(remarks.is_incomplete || result.is_err());
        match result {
            Ok(row) => rows.push(row),
            Err(error) if is_about_event(&error) => eprintln!("{folder}: error: {error:#}"),
            Err(error) => return Err(error.context(format!("cannot import {folder}"))),
        }
    }

    print_list(args.output, &json!({"object": "list", "data": rows}), COLUMNS);
    anyhow::ensure!(
        incomplete == 0,
        "{incomplete} of {} events have not come whole: keep their sales closed, correct what the \
         errors above name, and repeat the command",
        coming.len()
    );
    eprintln!("next: check prices in the console, and open each sale");
    Ok(ExitCode::SUCCESS)
}

/// The events that are not over, by start. Prints why some of them are left out.
fn coming_events(dir: &Path) -> anyhow::Result<Vec<Exported>> {
    let parent = dir.join(EVENTS);
    let mut folders = Vec::new();
    for entry in
        std::fs::read_dir(&parent).with_context(|| format!("cannot read {}", parent.display()))?
    {
        folders.push(entry?.path());
    }
    folders.retain(|folder| folder.is_dir());
    folders.sort();

    let now = jiff::Timestamp::now();
    let is_ahead = |time: &Value| time_of(time).is_some_and(|time| time > now);
    let mut coming = Vec::new();
    for folder in folders {
        let event = read_json(&folder.join(EVENT))?;
        let is_undated = event["date_unknown"] == true;
        let times = [&event["starts_at"], &event["ends_at"], &event["entry"]["doors_close_at"]];
        if !is_undated && !times.into_iter().any(is_ahead) {
            continue;
        }
        let reason = if event["state"] == "cancelled" {
            "it is cancelled; if an earlier import has created it here, cancel it here too".into()
        } else if !event["bundle"].is_null() {
            format!(
                "it is a bundle; the tickets of its subscribers come with each date, and its \
                 unsold places stay off sale there, in an allocation with its name; \
                 {RESERVATIONS} has its open renewals"
            )
        } else {
            coming.push(Exported { folder, event });
            continue;
        };
        eprintln!("{}: left out: {reason}", folder.display());
    }
    Ok(coming)
}

/// Creates the venues that the cluster lacks. Returns the id of each here, by its old id.
async fn import_venues(
    client: &Client,
    dir: &Path,
    venues: &[Value],
) -> anyhow::Result<BTreeMap<String, String>> {
    let mut unmatched = read_all(client, "/venue", Value::clone).await?;
    let mut ids = BTreeMap::new();
    for venue in venues {
        let is_same =
            |known: &Value| known["name"] == venue["name"] && known["city"] == venue["city"];
        let here = match unmatched.iter().position(is_same) {
            Some(index) => unmatched.remove(index),
            None => client.post("/venue", &venue_body(venue), &new_key()).await?,
        };
        let id = text_of(&here, "id")?;
        if let Some(layout) = venue["layout"].as_str().filter(|_| here["layout"].is_null()) {
            let plan = read_file(&dir.join(plan_file(layout)))?;
            client.upload_plan(&id, plan, None, &new_key()).await?;
        }
        ids.insert(text_of(venue, "id")?, id);
    }
    Ok(ids)
}

impl Destination {
    /// Returns the event's row of the report.
    async fn import_event(
        &mut self,
        exported: &Exported,
        remarks: &mut Remarks,
    ) -> anyhow::Result<Value> {
        let Exported { folder, event } = exported;
        let off_sale = read_off_sale(exported, remarks)?;
        let is_draft = event["sale"].is_null();
        let file = if is_draft { Vec::new() } else { read_file(&folder.join(TICKETS))? };
        let here = self.find_or_create(exported, &file, remarks).await?;
        let id = here.id.as_str();

        let mut report = Value::Null;
        if here.is_draft {
            if !is_draft {
                remarks.fail(format!("{id} is a draft: publish it without opening its sale"));
            }
        } else if let Some(exported) = &off_sale {
            let mut places = PlaceImport { client: &self.client, event: id, exported, remarks };
            places.before_tickets().await?;
            let imported = self.import_tickets(id, &file, places.remarks).await;
            places.after_tickets().await?;
            report = imported?;
        } else {
            report = self.import_tickets(id, &file, remarks).await?;
        }

        let mut row = json!({
            "object": "imported_event",
            "id": id,
            "old_id": event["id"],
            "name": event["name"],
            "starts_local": event["starts_local"],
        });
        for name in ["added", "changed", "voided", "skipped_count"] {
            row[name] = json!(count(&report, name));
        }
        Ok(row)
    }

    async fn find_or_create(
        &mut self,
        exported: &Exported,
        tickets: &[u8],
        remarks: &mut Remarks,
    ) -> anyhow::Result<Known> {
        let event = &exported.event;
        let venue = self.venues.get(&text_of(&event["venue"], "id")?).cloned();
        let venue = venue.with_context(|| format!("{VENUES} lacks its venue"))?;
        let wanted = identity(event, &venue);
        let is_undated = event["date_unknown"] == true;
        if let Some(index) = self.events.iter().position(|known| known.identity == wanted) {
            let here = self.events.remove(index);
            if is_undated != here.is_undated {
                let state = if is_undated { "no date" } else { "a date again" };
                remarks.warn(format!("it has {state}; postpone {} too", here.id));
            }
            return Ok(here);
        }
        if let Some(index) = self.event_with_tickets(&wanted, tickets).await? {
            let here = self.events.remove(index);
            remarks.warn(format!(
                "{} has its tickets, but another name or start; rename or postpone it yourself",
                here.id
            ));
            return Ok(here);
        }
        self.create_event(exported, venue).await
    }

    /// Returns the report; `null` if the file has no ticket.
    async fn import_tickets(
        &self,
        event: &str,
        file: &[u8],
        notes: &mut Remarks,
    ) -> anyhow::Result<Value> {
        if !file.trim_ascii_end().contains(&b'\n') {
            return Ok(Value::Null);
        }
        let query = [("dry_run", "false".to_owned())];
        let mut report = send_orders(&self.client, event, &query, file).await?;
        forget_void_rows(&mut report);
        notes.lines.extend(remarks(&report).lines().map(|line| format!("{TICKETS}: {line}")));

        // A ticket that was changed here has come along, and is newer than the export.
        let is_newer = |entry: &&Value| {
            matches!(entry["message"]["reason"].as_str(), Some("changed_here" | "refunded_here"))
        };
        let newer = items(&report["skipped"]).iter().filter(is_newer).count() as u64;
        if count(&report, "skipped_count") > newer {
            notes.fail("valid tickets were skipped: free their places and codes here".to_owned());
        }
        Ok(report)
    }

    /// Finds an event that was postponed or renamed since an earlier import, by its first order. It
    /// must have kept its venue, and its name or its start.
    async fn event_with_tickets(
        &self,
        wanted: &Value,
        file: &[u8],
    ) -> anyhow::Result<Option<usize>> {
        // The first two cells are ids, which are never quoted.
        let row = file.split(|byte| *byte == b'\n').nth(1).unwrap_or_default();
        let Some(order) = row.split(|byte| *byte == b',').nth(1) else { return Ok(None) };
        let order = String::from_utf8_lossy(order);
        for (index, Known { id, identity: known, .. }) in self.events.iter().enumerate() {
            if known[0] != wanted[0] || (known[1] != wanted[1] && known[2] != wanted[2]) {
                continue;
            }
            match self.client.get(&format!("/event/{id}/order?q={}", percent(&order))).await {
                Ok(found) if found["data"][0]["old_order"] == *order => return Ok(Some(index)),
                // A draft has no orders.
                Ok(_) | Err(ClientError::Refused { status: 404, .. }) => {}
                Err(error) => return Err(error.into()),
            }
        }
        Ok(None)
    }

    /// Returns once the event can take tickets.
    async fn create_event(&self, exported: &Exported, venue: String) -> anyhow::Result<Known> {
        let mut body = read_json(&exported.folder.join(CREATION))?;
        let fields = body.as_object_mut().context("the event must be a JSON object")?;
        fields.insert("venue".to_owned(), Value::String(venue));
        // The event may start while the request is on its way.
        keep_start(&mut body, &exported.event, jiff::Timestamp::now() + RETRY_TIME);
        let mut event = self.client.post("/event", &body, &new_key()).await?;
        let id = text_of(&event, "id")?;

        let begun = Instant::now();
        while event["state"] != "draft" && event["sale"].is_null() {
            anyhow::ensure!(begun.elapsed() < RETRY_TIME, "the sale of {id} is not ready");
            tokio::time::sleep(RETRY_PAUSE).await;
            event = self.client.get(&format!("/event/{id}?consistency=linearizable")).await?;
        }
        Ok(known(&event))
    }
}

/// The void tickets of an export are no problem, and would bury those that are.
fn forget_void_rows(report: &mut Value) {
    let mut all = count(report, "skipped_count") as usize;
    if let Some(skipped) = report["skipped"].as_array_mut() {
        let is_void = |entry: &Value| entry["message"]["reason"] == "cancelled";
        // The most frequent reason comes last, so the unlisted entries have that of the last one.
        let unlisted = if skipped.last().is_some_and(is_void) { 0 } else { all - skipped.len() };
        skipped.retain(|entry| !is_void(entry));
        all = skipped.len() + unlisted;
    }
    report["skipped_count"] = all.into();
}

fn known(event: &Value) -> Known {
    Known {
        id: cell(&event["id"]),
        identity: identity(event, &cell(&event["venue"]["id"])),
        is_draft: event["state"] == "draft",
        is_undated: event["date_unknown"] == true,
    }
}

/// `None` for an export of version 0.2.0, which has no such file.
fn read_off_sale(exported: &Exported, remarks: &mut Remarks) -> anyhow::Result<Option<OffSale>> {
    let path = exported.folder.join(OFF_SALE);
    if path.exists() {
        let read = serde_json::from_slice(&read_file(&path)?);
        return read.map(Some).with_context(|| format!("cannot read {}", path.display()));
    }
    let sale = &exported.event["sale"];
    let known: u64 = ["available", "held", "sold"].into_iter().map(|name| count(sale, name)).sum();
    if let kept @ 1.. = count(sale, "capacity").saturating_sub(known) {
        remarks.fail(format!(
            "{kept} places were reserved, blocked or set aside, but the export has no {OFF_SALE}: \
             upgrade the old cluster, and export again"
        ));
    }
    Ok(None)
}

/// What an event has in common with its copy at this venue.
fn identity(event: &Value, venue: &str) -> Value {
    json!([venue, event["name"], event["starts_at"], event["state"] == "cancelled"])
}

/// Whether the cluster has refused this event, and may accept the next.
fn is_about_event(error: &anyhow::Error) -> bool {
    let cause = error.downcast_ref::<ClientError>();
    matches!(cause, Some(ClientError::Refused { status: 404 | 409 | 413 | 422, .. }))
}

fn new_key() -> String {
    format!("cli-{:032x}", new_id::entropy())
}

fn read_file(path: &Path) -> anyhow::Result<Vec<u8>> {
    std::fs::read(path).with_context(|| format!("cannot read {}", path.display()))
}

fn read_json(path: &Path) -> anyhow::Result<Value> {
    serde_json::from_slice(&read_file(path)?)
        .with_context(|| format!("cannot read JSON from {}", path.display()))
}
