//! `boxoffice export`: writes the whole house to a folder.
//!
//! ```text
//! customers.csv
//! venues.json
//! plans/LAYOUT.json
//! events/START-NAME-ID/   event.json  create.json
//!                         orders.csv  tickets.csv  movements.csv  answers.csv
//!                         off-sale.json  reservations.csv
//! events.csv              written last: without it, the export is incomplete
//! ```

pub mod creation;
mod folder;
pub mod off_sale;

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::process::ExitCode;
use std::time::{Duration, Instant};

use anyhow::Context as _;
use boxoffice_api::client::{Client, Download, text_of};
use clap::Args;
use serde_json::{Value, json};

use crate::connection::Connection;
use crate::terminal::list::{print_object, read};
use crate::terminal::output::Output;
use folder::{Folder, safe_name};
use off_sale::Responses;

pub const INDEX: &str = "events.csv";
pub const VENUES: &str = "venues.json";
pub const EVENTS: &str = "events";
pub const EVENT: &str = "event.json";
pub const CREATION: &str = "create.json";
pub const TICKETS: &str = "tickets.csv";
pub const OFF_SALE: &str = "off-sale.json";
pub const RESERVATIONS: &str = "reservations.csv";
const PLANS: &str = "plans";

const INDEX_TITLES: &[&str] =
    &["event", "name", "start", "venue", "kind", "state", "orders", "tickets", "folder"];

/// A long run outlasts elections and rate limits.
pub const RETRY_TIME: Duration = Duration::from_secs(30);
pub const RETRY_PAUSE: Duration = Duration::from_millis(500);

/// The interval between progress messages.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(2);

/// Arguments of `export`.
#[derive(Args)]
#[command(after_help = "It needs an admin's token. The files have codes that admit: keep them \
                        private.\n\nExample:\n  boxoffice export --config node.toml house")]
pub struct ExportArgs {
    #[command(flatten)]
    connection: Connection,
    /// How to print the report.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
    /// The folder to write. It must be empty, or not exist yet.
    dir: PathBuf,
}

/// Runs the export.
///
/// # Errors
/// When the folder is not empty or cannot be written, or the cluster refuses. What was written
/// until then stays, without the index.
pub fn run(args: &ExportArgs) -> anyhow::Result<ExitCode> {
    Folder::check_empty(&args.dir)?;
    let client = args.connection.client()?;
    let report = crate::runtime(1)?.block_on(async {
        // Only admins get this file, so others are refused before anything is written.
        let customers = client.download_csv("/export/customers").await?;
        let mut export = Export {
            client: client.with_retries(RETRY_TIME, RETRY_PAUSE),
            folder: Folder::create(&args.dir)?,
            plans: BTreeSet::new(),
            orders: 0,
            tickets: 0,
        };
        export.write_house(customers).await.with_context(|| {
            format!("the export is incomplete: delete {}, and run it again", args.dir.display())
        })
    })?;
    print_object(args.output, &report);
    eprintln!("the codes in {TICKETS} admit: keep {} private", args.dir.display());
    Ok(ExitCode::SUCCESS)
}

/// The path of a plan within an export.
pub fn plan_file(layout: &str) -> String {
    format!("{PLANS}/{}.json", safe_name(layout))
}

/// What `keep` takes of each item of a list, from all its pages.
pub async fn read_all<T>(
    client: &Client,
    path: &str,
    keep: impl Fn(&Value) -> T,
) -> anyhow::Result<Vec<T>> {
    let mut items = Vec::new();
    let mut cursor: Option<String> = None;
    loop {
        let mut query = vec![("limit", "100".to_owned()), ("consistency", "linearizable".into())];
        query.extend(cursor.map(|cursor| ("cursor", cursor)));
        let page = read(client, path, &query).await?;
        items.extend(page["data"].as_array().into_iter().flatten().map(&keep));
        cursor = page["next_cursor"].as_str().map(str::to_owned);
        if cursor.is_none() {
            return Ok(items);
        }
    }
}

/// An export in progress.
struct Export {
    client: Client,
    folder: Folder,
    /// The layouts that are written.
    plans: BTreeSet<String>,
    orders: u64,
    tickets: u64,
}

impl Export {
    /// Returns the report.
    async fn write_house(&mut self, customers: Download) -> anyhow::Result<Value> {
        let customers = self.folder.save_csv("customers.csv", customers).await?;
        self.folder.add_folder(PLANS)?;
        self.folder.add_folder(EVENTS)?;
        let venues = read_all(&self.client, "/venue", Value::clone).await?;
        for layout in venues.iter().filter_map(|venue| venue["layout"].as_str()) {
            self.write_plan(layout).await?;
        }
        self.folder.write(VENUES, &serde_json::to_vec_pretty(&venues)?)?;

        // An event that ends meanwhile is listed twice.
        let listed = read_all(&self.client, "/user/event", |event| text_of(event, "id")).await?;
        let ids = listed.into_iter().collect::<Result<BTreeSet<String>, _>>()?;
        let mut index = Vec::new();
        let mut printed_at = Instant::now();
        for id in &ids {
            index.push(self.write_event(id).await.with_context(|| format!("cannot export {id}"))?);
            if printed_at.elapsed() >= PROGRESS_INTERVAL {
                printed_at = Instant::now();
                eprintln!("{} of {} events", index.len(), ids.len());
            }
        }

        // The name of a folder begins with the start of its event.
        index.sort_by(|left, right| left.last().cmp(&right.last()));
        self.folder.write_atomically(INDEX, &boxoffice_api::csv_file(INDEX_TITLES, index)?)?;
        Ok(json!({
            "object": "export_report",
            "folder": self.folder.path().display().to_string(),
            "venues": venues.len(),
            "plans": self.plans.len(),
            "events": ids.len(),
            "orders": self.orders,
            "tickets": self.tickets,
            "customers": customers,
        }))
    }

    async fn write_plan(&mut self, layout: &str) -> anyhow::Result<()> {
        if self.plans.insert(layout.to_owned()) {
            let plan = self.client.get_bytes(&format!("/layout/{layout}")).await?;
            self.folder.write(&plan_file(layout), &plan)?;
        }
        Ok(())
    }

    /// Returns the event's row of the index.
    async fn write_event(&mut self, id: &str) -> anyhow::Result<Vec<String>> {
        let path = format!("/event/{id}");
        let query = "expand=venue,performers&consistency=linearizable";
        let event = self.client.get(&format!("{path}?{query}")).await?;
        let name = text_of(&event, "name")?;
        let start: String = text_of(&event, "starts_local")?.chars().take(16).collect();
        let start = start.replace('T', " ");
        let parts = [start.replace(':', ""), name.chars().take(40).collect(), id.to_owned()];
        let folder = format!("{EVENTS}/{}", safe_name(&parts.join(" ")));
        self.folder.add_folder(&folder)?;
        self.folder.write(&format!("{folder}/{EVENT}"), &serde_json::to_vec_pretty(&event)?)?;

        let layout = text_of(&event, "layout")?;
        self.write_plan(&layout).await?;
        let has_sale = !event["sale"].is_null();
        let is_bundle = !event["bundle"].is_null();
        // A reservation that is sold meanwhile is then in both files, and not in neither.
        let mut places = Responses::read(&self.client, id, !has_sale).await?;
        places.add_blocks_of_bundles(&self.client).await?;
        let off_sale = serde_json::to_vec_pretty(&places.off_sale())?;
        self.folder.write(&format!("{folder}/{OFF_SALE}"), &off_sale)?;
        if !is_bundle {
            let mut plan: Value = serde_json::from_slice(&self.folder.read(&plan_file(&layout))?)?;
            if has_sale {
                let present = self.client.get(&format!("{path}/export/capacities")).await?;
                creation::set_capacities(&mut plan, &present["areas"]);
            }
            let body = creation::body(&event, plan, &places.kept, jiff::Timestamp::now());
            self.folder.write(&format!("{folder}/{CREATION}"), &serde_json::to_vec(&body)?)?;
        }

        let (mut orders, mut tickets) = (0, 0);
        if has_sale {
            self.folder.write(&format!("{folder}/{RESERVATIONS}"), &places.reservation_list()?)?;
            orders = self.download(&format!("{path}/order"), &folder, "orders.csv").await?;
            self.download(&format!("{path}/ticket"), &folder, "answers.csv").await?;
            self.download(&format!("{path}/export/movements"), &folder, "movements.csv").await?;
            tickets = self.download(&format!("{path}/export/tickets"), &folder, TICKETS).await?;
        }
        self.orders += orders;
        self.tickets += tickets;
        Ok(vec![
            id.to_owned(),
            name,
            if event["date_unknown"] == true { String::new() } else { start },
            text_of(&event["venue"], "name")?,
            String::from(if is_bundle { "bundle" } else { "event" }),
            text_of(&event, "state")?,
            orders.to_string(),
            tickets.to_string(),
            folder,
        ])
    }

    /// Returns the number of rows.
    async fn download(&self, path: &str, folder: &str, file: &str) -> anyhow::Result<u64> {
        let download = self.client.download_csv(path).await?;
        self.folder.save_csv(&format!("{folder}/{file}"), download).await
    }
}
