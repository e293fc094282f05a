//! The demo: two dozen events of all kinds, with sales in different states. They are created once.
//! Later starts read them from the file that the first one wrote.

mod crowd;
pub mod rush;
mod shows;

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::time::Duration;

use anyhow::Context;
use boxoffice_api::client::{Client, VenuePlan, text_of, without_nulls};
use futures::{StreamExt, TryStreamExt, stream};
use jiff::{Timestamp, ToSpan};
use serde_json::{Value, json};

pub use crowd::{Crowd, DOMAIN, Sale};
use shows::{Plan, Programme, Show, Venue};

use boxoffice_node::new_id;
use boxoffice_node::process::stderr;

/// Venues or events that are created at the same time.
const CONCURRENCY: usize = 4;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DemoEvent {
    pub id: String,
    pub name: String,
    /// The capacity of its venue.
    pub seats: u64,
    /// The share of its seats that simulated buyers take at once. 0 if an earlier start created it.
    pub percent_to_sell: usize,
}

/// Creates the demo's events, unless an earlier start did. The prices of the first one follow
/// demand.
///
/// # Errors
/// When the cluster refuses, or the list cannot be written.
pub async fn seed(
    data: &Path,
    urls: &[String],
    coordinator: &str,
) -> anyhow::Result<Vec<DemoEvent>> {
    let list = data.join("demo-events");
    if let Ok(text) = std::fs::read_to_string(&list) {
        return text
            .lines()
            .map(read_line)
            .collect::<Option<_>>()
            .with_context(|| format!("{} is damaged: start with --fresh", list.display()));
    }

    // On a busy machine, nodes refuse a seating plan for as long as they work on others.
    let client = Client::new(urls.to_vec(), Some(coordinator.to_owned()))?
        .with_retries(Duration::from_secs(120), Duration::from_millis(250));
    let now = Timestamp::from_microsecond(first_start_us(data)?.try_into()?)?;
    let programme = Programme::read()?;
    stderr::print(&format!(
        "creating {} venues with their seating plans ...",
        programme.venues.len()
    ));
    let catalog = &Catalog::create(&client, &programme).await?;
    stderr::print(&format!("creating {} events ...", programme.shows.len()));
    let events = stream::iter(&programme.shows).map(|show| async move {
        catalog
            .create_event(show, now)
            .await
            .with_context(|| format!("cannot create {}", show.name))
    });
    let events: Vec<DemoEvent> = events.buffered(CONCURRENCY).try_collect().await?;
    let text: String = events
        .iter()
        .map(|event| format!("{}\t{}\t{}\n", event.id, event.seats, event.name))
        .collect();
    std::fs::write(&list, text).with_context(|| format!("cannot write {}", list.display()))?;
    Ok(events)
}

/// The time of the first start, in microseconds since the Unix epoch. It is stored, so that a start
/// after an interrupted one repeats the same requests.
fn first_start_us(data: &Path) -> anyhow::Result<u64> {
    let file = data.join("demo-begun");
    if let Some(begun) = std::fs::read_to_string(&file).ok().and_then(|text| text.parse().ok()) {
        return Ok(begun);
    }
    let now_us = new_id::now_ms() * 1000;
    std::fs::write(&file, now_us.to_string())
        .with_context(|| format!("cannot write {}", file.display()))?;
    Ok(now_us)
}

fn read_line(line: &str) -> Option<DemoEvent> {
    let mut fields = line.splitn(3, '\t');
    let id = fields.next()?.to_owned();
    let seats = fields.next()?.parse().ok()?;
    Some(DemoEvent { id, seats, percent_to_sell: 0, name: fields.next()?.to_owned() })
}

/// The venues and performers of the demo, as the cluster knows them.
struct Catalog<'a> {
    client: &'a Client,
    /// Each with its id and plan, by its key in the programme.
    venues: BTreeMap<&'a str, (&'a Venue, String, VenuePlan)>,
    /// Ids by name.
    performers: BTreeMap<&'a str, String>,
}

impl<'a> Catalog<'a> {
    async fn create(client: &'a Client, programme: &'a Programme) -> anyhow::Result<Self> {
        let venues = stream::iter(&programme.venues).map(|(name, venue)| async move {
            let (id, plan) = create_venue(client, venue)
                .await
                .with_context(|| format!("cannot create {}", venue.name))?;
            anyhow::Ok((name.as_str(), (venue, id, plan)))
        });
        let names: BTreeSet<&str> =
            programme.shows.iter().flat_map(|show| &show.performers).map(String::as_str).collect();
        let performers = stream::iter(names).map(|name| async move {
            anyhow::Ok((name, client.create_performer(name, "", &key("performer", name)).await?))
        });
        let (venues, performers) = futures::try_join!(
            venues.buffer_unordered(CONCURRENCY).try_collect(),
            performers.buffer_unordered(CONCURRENCY).try_collect()
        )?;
        Ok(Self { client, venues, performers })
    }

    async fn create_event(&self, show: &Show, now: Timestamp) -> anyhow::Result<DemoEvent> {
        let (venue, venue_id, plan) =
            self.venues.get(show.venue.as_str()).context("its venue is not listed")?;
        let start = show.start(venue, now)?;
        let opens = show.opens_in_s.map(|seconds| now + seconds.seconds());
        let prices: Vec<u64> =
            std::iter::successors(Some(show.price), |price| Some(price * 4 / 5 / 100 * 100))
                .take(plan.levels)
                .collect();
        let doors_before_minutes = match show.category.as_str() {
            "club" => 0,
            "theatre" | "classical" => 45,
            _ => 90,
        };
        let mut images = Vec::new();
        if let Some(photo) = show.photo {
            images.push(self.client.upload_jpeg(photo.jpeg().to_vec()).await?);
        }

        let body = json!({
            "name": show.name,
            "description": show.description,
            "category": show.category,
            "palette": show.palette,
            "venue": venue_id,
            "performers": show.performers.iter().map(
                |name| self.performers.get(name.as_str()),
            ).collect::<Vec<_>>(),
            "organiser": {"name": venue.name, "email": format!("{}@example.com", show.venue)},
            "min_age": show.min_age,
            "starts_at": start,
            "ends_at": show.hours.map(|hours| start + hours.hours()),
            // Late in the evening, a show moves to tomorrow, where there may be another.
            "allow_overlap": true,
            "on_sale_at": opens,
            "entry": {"doors_before_s": doors_before_minutes * 60},
            "refunds": {"who": "buyer"},
            "exchange": {},
            "images": images,
            "orphan_rule": show.category == "theatre" && show.sold_percent == 0,
            "series": show.series,
            "currency": venue.currency,
            "pricing": show.follows_demand.then(|| pricing(show, &prices, now, start)),
            "prices": prices,
        });
        let date = format!("{} {}", show.name, show.in_days);
        let post = async |path: String, what: &str, body: Value| {
            self.client.post(&path, &body, &key(what, &date)).await
        };
        let id = text_of(&post("/event".into(), "event", without_nulls(body)).await?, "id")?;
        let event = DemoEvent {
            id,
            name: show.name.clone(),
            seats: plan.capacity,
            percent_to_sell: show.sold_percent,
        };
        if let Some(opens) = opens.filter(|_| show.queue) {
            crowd::seat_map(self.client, &event.id).await?;
            let terms = json!({
                "closes_at": opens - 1.minute(),
                "active_max": 100,
                "rate_max": 10,
                "spread_s": 5,
            });
            post(format!("/event/{}/queue", event.id), "queue", terms).await?;
        }
        if show.postponed {
            post(
                format!("/event/{}/postpone", event.id),
                "postpone",
                json!({"starts_at": start + (7 * 24).hours()}),
            )
            .await?;
        }
        Ok(event)
    }
}

async fn create_venue(client: &Client, venue: &Venue) -> anyhow::Result<(String, VenuePlan)> {
    let Venue { name, address, city, country, time_zone, .. } = venue;
    let body = json!({
        "name": name,
        "address": address,
        "city": city,
        "country": country,
        "time_zone": time_zone,
    });
    let id = text_of(&client.post("/venue", &body, &key("venue", name)).await?, "id")?;
    let key = key("plan", name);
    let plan = match &venue.plan {
        Plan::Bowl(capacity) => client.order_plan(&id, "bowl", name, *capacity, &key).await?,
        Plan::Hall(capacity) => client.order_plan(&id, "hall", name, *capacity, &key).await?,
        Plan::Areas(areas) => {
            client.upload_plan(&id, chart(name, areas).to_string().into_bytes(), None, &key).await?
        }
        Plan::Theatre => {
            client
                .upload_plan(&id, include_bytes!("../../../demo/theatre.json").to_vec(), None, &key)
                .await?
        }
        Plan::RaceTrack => {
            client
                .upload_plan(&id, boxoffice_import::demo::SEATSIO_ZONES.to_vec(), None, &key)
                .await?
        }
    };
    Ok((id, plan))
}

/// A seats.io chart with these areas, and a price level for each.
fn chart(name: &str, areas: &[(String, u32)]) -> Value {
    let line = |(key, (label, capacity)): (usize, &(String, u32))| {
        let area = json!({
            "label": label,
            "categoryKey": key,
            "capacity": capacity,
            "center": {"x": 0, "y": 100 * (key + 1)},
        });
        (json!({"key": key, "label": label}), area)
    };
    let (levels, areas): (Vec<Value>, Vec<Value>) = areas.iter().enumerate().map(line).unzip();
    json!({
        "name": name,
        "categories": {"list": levels},
        "subChart": {"generalAdmissionAreas": areas},
    })
}

/// Policies for prices that follow demand, much faster than in a real sale. The simulated buyers
/// start ahead of the curve and are a little slower, so prices rise at first, and fall after about
/// 40 minutes.
fn pricing(show: &Show, prices: &[u64], now: Timestamp, start: Timestamp) -> Vec<Value> {
    let points = [(now, show.sold_percent / 2), (now + 80.minutes(), 75), (start, 100)];
    let curve = points.map(|(at, percent)| json!({"at": at, "sold_bps": percent * 100}));
    let policy = |&price: &u64| {
        json!({
            "type": "demand",
            "curve": curve,
            "floor": (price * 3 / 4).next_multiple_of(100),
            "ceiling": (price * 3 / 2).next_multiple_of(100),
            "step_max": (price / 50).max(100),
            "interval_s": 20,
            "gain_bps": 2000,
        })
    };
    prices.iter().map(policy).collect()
}

/// The idempotency key for creating something with this name.
fn key(what: &str, name: &str) -> String {
    format!("demo-{what}-{}", blake3::hash(name.as_bytes()).to_hex())
}
