//! `boxoffice import house`: creates the venues and the coming events of an export, and imports
//! their tickets.
//!
//! Ids differ between clusters, so a venue is recognised by its name and city, and an event by its
//! venue, name and start, or else by its tickets. The command can therefore be repeated, also
//! with a newer export.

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
use crate::export::creation::{time_of, venue_body};
use crate::export::{
    CREATION, EVENT, EVENTS, INDEX, RETRY_PAUSE, RETRY_TIME, TICKETS, VENUES, plan_file, read_all,
};
use crate::orders::{count, remarks, send_orders};
use crate::terminal::list::{Columns, percent, print_list};
use crate::terminal::output::{Output, cell};
use crate::terminal::write::Consent;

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
    /// Without a coming date, it cannot be created, but an earlier copy still gets its tickets.
    has_coming_date: bool,
}

/// The cluster that takes the house.
struct Destination {
    client: Client,
    /// The id of each venue here, by its id in the export.
    venues: BTreeMap<String, String>,
    /// The ids and the [`identity`] of its events that no exported one has matched yet.
    events: Vec<(String, Value)>,
}

/// # Errors
/// When the export is incomplete, or the cluster refuses. An event that it refuses does not stop
/// the others.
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
    let known = read_all(&client, "/user/event", |event| {
        (cell(&event["id"]), identity(event, &cell(&event["venue"]["id"])))
    });
    let events = known.await?;
    let what =
        format!("import {} venues, and {} events with their tickets", venues.len(), coming.len());
    if !args.consent.confirm(&what)? {
        return Ok(ExitCode::SUCCESS);
    }

    let client = client.with_retries(RETRY_TIME, RETRY_PAUSE);
    let venues = import_venues(&client, dir, &venues).await?;
    let mut destination = Destination { client, venues, events };
    let mut rows = Vec::new();
    let mut refused = 0;
    for exported in &coming {
        match destination.import_event(exported).await {
            Ok(row) => rows.extend(row),
            Err(error) if is_about_event(&error) => {
                refused += 1;
                eprintln!("{}: {error:#}", exported.folder.display());
            }
            Err(error) => {
                return Err(error.context(format!("cannot import {}", exported.folder.display())));
            }
        }
    }

    print_list(args.output, &json!({"object": "list", "data": rows}), COLUMNS);
    anyhow::ensure!(refused == 0, "the cluster refused {refused} of {} events", coming.len());
    eprintln!("next: check prices and blocked seats in the console, and open each sale");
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
        let has_started = !is_ahead(&event["starts_at"]);
        let is_running = is_ahead(&event["ends_at"]) || is_ahead(&event["entry"]["doors_close_at"]);
        if has_started && !is_running && !is_undated {
            continue;
        }
        let reason = if event["state"] == "cancelled" {
            "it is cancelled; if an earlier import has created it here, cancel it here too"
        } else if !event["bundle"].is_null() {
            "it is a bundle; the tickets of its subscribers come with each date"
        } else {
            coming.push(Exported { folder, event, has_coming_date: !is_undated && !has_started });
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
    /// Returns the event's row of the report; `None` if it is left out.
    async fn import_event(&mut self, exported: &Exported) -> anyhow::Result<Option<Value>> {
        let Exported { folder, event, has_coming_date } = exported;
        let venue = self.venues.get(&text_of(&event["venue"], "id")?).cloned();
        let venue = venue.with_context(|| format!("{VENUES} lacks its venue"))?;
        let tickets = folder.join(TICKETS);
        let file = if event["sale"].is_null() { Vec::new() } else { read_file(&tickets)? };
        let wanted = identity(event, &venue);
        let mut known = self.events.iter().position(|(_, known)| *known == wanted);
        if known.is_none() {
            known = self.event_with_tickets(&wanted, &file).await?;
            if let Some((id, _)) = known.map(|index| &self.events[index]) {
                let folder = folder.display();
                eprintln!(
                    "{folder}: warning: {id} has its tickets, but another name or start; rename \
                     or postpone it yourself"
                );
            }
        } else if event["date_unknown"] == true {
            eprintln!("{}: warning: it has no date; postpone it here too", folder.display());
        }
        let id = match known {
            Some(index) => self.events.remove(index).0,
            None if *has_coming_date => self.create_event(folder, venue).await?,
            None => {
                eprintln!(
                    "{}: left out: it has started, or has no date; use `event create --file` with \
                     --starts-at",
                    folder.display()
                );
                return Ok(None);
            }
        };

        let mut report = Value::Null;
        let has_rows = file.trim_ascii_end().contains(&b'\n');
        if has_rows {
            let query = [("dry_run", "false".to_owned())];
            report = send_orders(&self.client, &id, &query, &file).await?;
            forget_void_rows(&mut report);
            for line in remarks(&report).lines() {
                eprintln!("{}: {line}", tickets.display());
            }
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
        Ok(Some(row))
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
        for (index, (id, known)) in self.events.iter().enumerate() {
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

    /// Returns the id once the event can take tickets.
    async fn create_event(&self, folder: &Path, venue: String) -> anyhow::Result<String> {
        let mut body = read_json(&folder.join(CREATION))?;
        let fields = body.as_object_mut().context("the event must be a JSON object")?;
        fields.insert("venue".to_owned(), Value::String(venue));
        let mut event = self.client.post("/event", &body, &new_key()).await?;
        let id = text_of(&event, "id")?;

        let begun = Instant::now();
        while event["state"] != "draft" && event["sale"].is_null() {
            anyhow::ensure!(begun.elapsed() < RETRY_TIME, "the sale of {id} is not ready");
            tokio::time::sleep(RETRY_PAUSE).await;
            event = self.client.get(&format!("/event/{id}?consistency=linearizable")).await?;
        }
        Ok(id)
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
