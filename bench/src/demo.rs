//! A cluster with the demo's events, whose pages `visit` and `read` request.

use std::path::PathBuf;
use std::time::Duration;

use anyhow::Context;
use boxoffice_api::client::{Client, text_of};
use boxoffice_ledger::command::Role;
use clap::Args;
use jiff::ToSpan;
use jiff::civil::{Date, Weekday};
use jiff::tz::TimeZone;
use serde_json::Value;
use tokio::time::{sleep, timeout};

use crate::booking::report::Cost;
use crate::setup::{self, Cluster};

/// How long a new event may take to be on sale and in the search index.
const LISTING_TIMEOUT: Duration = Duration::from_secs(60);
const POLL_INTERVAL: Duration = Duration::from_millis(100);

#[derive(Args, Debug)]
pub struct DemoArgs {
    /// Use a running `boxoffice dev` instead of a new cluster: the configuration of a node. The
    /// first member is measured.
    #[arg(long)]
    config: Option<PathBuf>,
}

impl DemoArgs {
    /// Runs a measurement on this thread. A new cluster is deleted afterwards, unless it fails.
    pub fn run<T>(
        &self,
        measure: impl AsyncFnOnce(&Demo) -> anyhow::Result<T>,
    ) -> anyhow::Result<T> {
        boxoffice_node::process::files::raise_limit();
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
        let measure_on = |cluster: Cluster| {
            let demo = runtime.block_on(Demo::find(cluster))?;
            runtime.block_on(measure(&demo))
        };
        if let Some(config) = &self.config {
            return measure_on(Cluster::open(config, &[])?);
        }

        crate::local::in_temp_dir(|dir| {
            let own = crate::local::for_benchmark(dir, 1, |_| {})?;
            let cluster = Cluster::open(&own.config(1), &[])?;
            let token = cluster.buyer(Role::Coordinator)?.token;
            runtime.block_on(boxoffice::seed_demo(&own.dir, &[own.url(1)], &token))?;
            measure_on(cluster)
        })
    }
}

pub struct Demo {
    pub cluster: Cluster,
    /// `host:port` of the node that is measured.
    pub node: String,
    /// The id of the cup final, in a stadium with 82,500 places.
    pub event: String,
    operator: Client,
    /// Names in braces, and their values.
    names: [(&'static str, String); 5],
}

impl Demo {
    async fn find(cluster: Cluster) -> anyhow::Result<Self> {
        let node = cluster.endpoints.first().context("the configuration has no member")?.clone();
        let fan = setup::client(&node, None)?;
        let stadium = find_on_sale(&fan, "cup+final").await?;
        let with_photo = find_on_sale(&fan, "coffee+cantata").await?;
        let home = String::from_utf8(fan.get_bytes("/").await?.to_vec())?;
        let files = home.split('"').find_map(|url| url.strip_suffix("/app.js"));

        let event = text_of(&stadium, "id")?;
        let names = [
            ("{event}", event.clone()),
            ("{layout}", text_of(&stadium, "layout")?),
            ("{photo}", text_of(&with_photo["images"][0], "url")?),
            ("{static}", files.context("the home page has no script")?.to_owned()),
            ("{weekend}", weekend(jiff::Timestamp::now().to_zoned_datetime(TimeZone::UTC).date())),
        ];
        Ok(Self { operator: cluster.client(Role::Operator)?, cluster, node, event, names })
    }

    /// Replaces `{event}` and `{layout}` with the stadium's ids, `{photo}` with the path of an
    /// uploaded poster, `{static}` with the folder of scripts and styles, and `{weekend}` with the
    /// parameters `from` and `to`.
    pub fn fill(&self, template: &str) -> String {
        self.names.iter().fold(template.to_owned(), |text, (name, value)| text.replace(name, value))
    }

    /// The node's CPU time since its start, in microseconds.
    pub async fn cpu_us(&self) -> anyhow::Result<u64> {
        Ok(Cost::read(std::slice::from_ref(&self.operator)).await?.cpu_us)
    }
}

/// Waits until a search finds an event that is on sale, and returns it.
async fn find_on_sale(fan: &Client, words: &str) -> anyhow::Result<Value> {
    let search = async {
        loop {
            let found = fan.get(&format!("/event/search?q={words}")).await?;
            let event = &found["data"][0];
            if found["partial"] != true && event["sale"]["state"] == "on_sale" {
                return anyhow::Ok(event.clone());
            }
            sleep(POLL_INTERVAL).await;
        }
    };
    timeout(LISTING_TIMEOUT, search)
        .await
        .context("the demo's events are not on sale: leave out --config")?
}

/// The query for the days from Friday to Sunday that have not passed.
fn weekend(today: Date) -> String {
    let to_sunday = i64::from(Weekday::Sunday.since(today.weekday()));
    let from = today + (to_sunday - 2).max(0).days();
    let to = today + (to_sunday + 1).days();
    format!("from={from}&to={to}")
}
