//! The demo: two dozen events of all kinds, with sales in different states. Each start gives
//! a new date to the shows whose date has passed. Past events stay, with their orders.

mod bundle;
mod crowd;
mod list;
pub mod rush;
mod shows;

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::time::Duration;

use anyhow::Context;
use boxoffice_api::client::{Client, VenuePlan, text_of, without_nulls};
use futures::{StreamExt, TryStreamExt, stream};
use jiff::{Timestamp, ToSpan};
use serde::Deserialize;
use serde_json::{Value, json};

pub use crowd::{Crowd, DOMAIN, Sale};
use shows::{Plan, Programme, Show, Venue};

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

/// An event as the API returns it.
#[derive(Deserialize)]
struct Stored {
    id: String,
    name: String,
    starts_at: Timestamp,
    date_unknown: Option<bool>,
    on_sale_at: Option<Timestamp>,
    previous_start: Option<Value>,
    bundle: Option<Value>,
}

/// Returns an upcoming event for each show, and creates those that are missing. The prices of the
/// first one follow scarcity. Also creates a bundle, unless one is upcoming.
///
/// # Errors
/// When the cluster refuses, or the list cannot be written.
pub async fn seed(
    data: &Path,
    urls: &[String],
    coordinator: &str,
) -> anyhow::Result<Vec<DemoEvent>> {
    // On a busy machine, nodes refuse a seating plan for as long as they work on others.
    let client = Client::new(urls.to_vec(), Some(coordinator.to_owned()))?
        .with_retries(Duration::from_secs(120), Duration::from_millis(250));
    let programme = Programme::read()?;
    let mut upcoming: Vec<Stored> =
        serde_json::from_value(all_pages(&client, "/user/event?when=upcoming&").await?.into())?;
    upcoming.retain(|event| event.starts_at > Timestamp::now() || event.date_unknown == Some(true));
    let has_bundle = upcoming.iter().any(|event| event.bundle.is_some());
    let events = seed_shows(data, &client, &programme, upcoming).await?;
    // Somebody may have cancelled one of its dates, which must not keep `dev` from starting.
    if !has_bundle && let Err(error) = bundle::create(&client, &programme, &events).await {
        stderr::print(&format!("cannot create {}: {error:#}", programme.bundle.name));
    }
    Ok(events)
}

async fn seed_shows(
    data: &Path,
    client: &Client,
    programme: &Programme,
    upcoming: Vec<Stored>,
) -> anyhow::Result<Vec<DemoEvent>> {
    let mut dates: BTreeSet<(String, Timestamp)> =
        upcoming.iter().map(|event| (event.name.clone(), event.starts_at)).collect();

    let mut events = list::read(data)?;
    events.resize(programme.shows.len(), None);
    let (listed, mut unlisted): (Vec<Stored>, Vec<Stored>) = upcoming
        .into_iter()
        .partition(|stored| events.iter().flatten().any(|event| event.id == stored.id));
    let mut missing = Vec::new();
    for (place, show) in programme.shows.iter().enumerate() {
        match &events[place] {
            Some(event) if listed.iter().any(|stored| stored.id == event.id) => continue,
            Some(_) => missing.push((place, show, None)),
            // An interrupted start may have created it. Its idempotency key may have expired since.
            None => {
                let found = unlisted.iter().position(|stored| stored.name == show.name);
                missing.push((place, show, found.map(|found| unlisted.remove(found))));
            }
        }
        events[place] = None;
    }
    if missing.is_empty() {
        return Ok(events.into_iter().flatten().collect());
    }

    list::write(data, &events)?;
    let shows: Vec<&Show> = missing.iter().map(|(_, show, _)| *show).collect();
    stderr::print("preparing the demo's venues and seating plans ...");
    let catalog = &Catalog::prepare(client, programme, &shows).await?;
    stderr::print(&format!("creating {} of the demo's {} events ...", shows.len(), events.len()));
    let now = Timestamp::now();
    let creations = stream::iter(missing).map(|(place, show, found)| {
        let start = match &found {
            Some(stored) => Ok(stored.starts_at),
            None => catalog.reserve_date(show, now, &mut dates),
        };
        let create = async move {
            let stored = match found {
                Some(stored) => stored,
                None => catalog.create_event(show, now, start?).await?,
            };
            anyhow::Ok((place, catalog.finish_event(show, stored).await?))
        };
        async move { create.await.with_context(|| format!("cannot create {}", show.name)) }
    });
    for (place, event) in creations.buffered(CONCURRENCY).try_collect::<Vec<_>>().await? {
        events[place] = Some(event);
    }
    list::write(data, &events)?;
    Ok(events.into_iter().flatten().collect())
}

/// All items of a list. `path` ends with `?` or `&`.
async fn all_pages(client: &Client, path: &str) -> anyhow::Result<Vec<Value>> {
    let mut items = Vec::new();
    let mut cursor = String::new();
    loop {
        let page = client.get(&format!("{path}consistency=linearizable&limit=100{cursor}")).await?;
        items.extend_from_slice(page["data"].as_array().context("the response is not a list")?);
        let Some(next) = page["next_cursor"].as_str() else { return Ok(items) };
        cursor = format!("&cursor={next}");
    }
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
    /// Finds or creates what these shows need.
    async fn prepare(
        client: &'a Client,
        programme: &'a Programme,
        shows: &[&'a Show],
    ) -> anyhow::Result<Self> {
        let known_venues = &all_pages(client, "/venue?").await?;
        let known_performers = &all_pages(client, "/performer?").await?;
        let venues = programme
            .venues
            .iter()
            .filter(|(name, _)| shows.iter().any(|show| show.venue == **name));
        let venues = stream::iter(venues).map(|(name, venue)| async move {
            let (id, plan) = prepare_venue(client, venue, known_venues)
                .await
                .with_context(|| format!("cannot create {}", venue.name))?;
            anyhow::Ok((name.as_str(), (venue, id, plan)))
        });
        let names: BTreeSet<&str> =
            shows.iter().flat_map(|&show| &show.performers).map(String::as_str).collect();
        let performers = stream::iter(names).map(|name| async move {
            let id = match known_performers.iter().find(|known| known["name"] == name) {
                Some(known) => text_of(known, "id")?,
                None => client.create_performer(name, "", &key("performer", name)).await?,
            };
            anyhow::Ok((name, id))
        });
        let (venues, performers) = futures::try_join!(
            venues.buffer_unordered(CONCURRENCY).try_collect(),
            performers.buffer_unordered(CONCURRENCY).try_collect()
        )?;
        Ok(Self { client, venues, performers })
    }

    fn venue(&self, show: &Show) -> anyhow::Result<&(&'a Venue, String, VenuePlan)> {
        self.venues.get(show.venue.as_str()).context("its venue is not listed")
    }

    /// The start of a new event. It skips the `dates` that its series has, and is added to them.
    fn reserve_date(
        &self,
        show: &Show,
        mut from: Timestamp,
        dates: &mut BTreeSet<(String, Timestamp)>,
    ) -> anyhow::Result<Timestamp> {
        let (venue, ..) = self.venue(show)?;
        loop {
            let start = show.start(venue, from)?;
            if dates.insert((show.name.clone(), start)) {
                return Ok(start);
            }
            from += 24.hours();
        }
    }

    async fn create_event(
        &self,
        show: &Show,
        now: Timestamp,
        start: Timestamp,
    ) -> anyhow::Result<Stored> {
        let (venue, venue_id, plan) = self.venue(show)?;
        let opens = show.opens_in_s.map(|seconds| now + seconds.seconds());
        let prices = level_prices(show.price, plan.levels);
        let doors_before_minutes: i64 = match show.category.as_str() {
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
            "pricing": show.pricing.policies(&prices, start - doors_before_minutes.minutes()),
            "prices": prices,
        });
        let key = key("event", &format!("{} {start} {now}", show.name));
        Ok(serde_json::from_value(self.client.post("/event", &without_nulls(body), &key).await?)?)
    }

    /// Gives a new event its queue or its postponement, unless an interrupted start did.
    async fn finish_event(&self, show: &Show, stored: Stored) -> anyhow::Result<DemoEvent> {
        let (_, _, plan) = self.venue(show)?;
        let post = async |what: &str, body: Value| {
            let path = format!("/event/{}/{what}", stored.id);
            self.client.post(&path, &body, &key(what, &stored.id)).await
        };
        let event = DemoEvent {
            id: stored.id.clone(),
            name: show.name.clone(),
            seats: plan.capacity,
            percent_to_sell: show.sold_percent,
        };
        let closes = stored.on_sale_at.map(|opens| opens - 1.minute());
        if let Some(closes) = closes.filter(|closes| show.queue && *closes > Timestamp::now()) {
            crowd::seat_map(self.client, &event.id).await?;
            let terms = json!({
                "closes_at": closes,
                "active_max": 100,
                "rate_max": 10,
                "spread_s": 5,
            });
            post("queue", terms).await?;
        }
        if show.postponed && stored.previous_start.is_none() {
            post(
                "postpone",
                json!({"starts_at": stored.starts_at + (7 * 24).hours(), "allow_overlap": true}),
            )
            .await?;
        }
        Ok(event)
    }
}

/// Creates a venue unless it is `known`, and its plan unless it has one.
async fn prepare_venue(
    client: &Client,
    venue: &Venue,
    known: &[Value],
) -> anyhow::Result<(String, VenuePlan)> {
    let Venue { name, address, city, country, time_zone, .. } = venue;
    let body = json!({
        "name": name,
        "address": address,
        "city": city,
        "country": country,
        "time_zone": time_zone,
    });
    let stored = match known.iter().find(|known| known["name"] == *name && known["city"] == *city) {
        Some(known) => known.clone(),
        None => client.post("/venue", &body, &key("venue", name)).await?,
    };
    let id = text_of(&stored, "id")?;
    if let Some(layout) = stored["layout"].as_str() {
        let layout = client.get(&format!("/layout/{layout}")).await?;
        let levels = layout["levels"].as_array().context("its plan has no levels")?.len();
        let capacity = stored["capacity"].as_u64().context("it has no capacity")?;
        return Ok((id, VenuePlan { capacity, levels, warnings: Vec::new() }));
    }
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
            client.upload_plan(&id, boxoffice_import::race_track::chart(), None, &key).await?
        }
    };
    Ok((id, plan))
}

/// Each level costs a fifth less than the one before.
fn level_prices(best: u64, levels: usize) -> Vec<u64> {
    let prices = std::iter::successors(Some(best), |price| Some(price * 4 / 5 / 100 * 100));
    prices.take(levels).collect()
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

/// The idempotency key for creating something with this name.
fn key(what: &str, name: &str) -> String {
    format!("demo-{what}-{}", blake3::hash(name.as_bytes()).to_hex())
}
