//! The demo: a dozen events of all kinds, with sales in different states. They are created once. Later starts read them from the file that
//! the first one wrote.

mod crowd;
mod shows;

use std::path::Path;

use anyhow::Context;
use boxoffice_api::client::{Client, EventOrder};
use serde_json::json;

pub use crowd::Crowd;
use shows::{House, Show, State};

use boxoffice_node::new_id;

/// Printed wherever demo events are shown.
pub const DATES_NOTE: &str = "The dates in the source data are in the past. The demo moves them forward by whole years.";

const WEEK_US: u64 = 7 * 24 * 3_600 * 1_000_000;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DemoEvent {
    pub id: String,
    pub name: String,
    /// The capacity of its venue.
    pub seats: u64,
}

/// Creates the demo's events, unless an earlier start did, and buys tickets for some of them.
///
/// # Errors
/// When the cluster refuses, or the list cannot be written.
pub async fn seed(data: &Path, urls: &[String], coordinator: &str, crowd: &Crowd<'_>) -> anyhow::Result<Vec<DemoEvent>> {
    let list = data.join("demo-events");
    if let Ok(text) = std::fs::read_to_string(&list) {
        return text
            .lines()
            .map(read_line)
            .collect::<Option<_>>()
            .with_context(|| format!("{} is damaged: start with --fresh", list.display()));
    }
    let client = Client::new(urls.to_vec(), Some(coordinator.to_owned()))?;
    let now_us = first_start_us(data)?;
    let mut events = Vec::new();
    for show in shows::all(now_us)? {
        let event = create(&client, &show, now_us).await.with_context(|| show.listing.name.clone())?;
        if let State::Sold(share) = show.state {
            crowd.buy_share(&event, share).await.with_context(|| format!("cannot sell tickets of {}", event.name))?;
        }
        events.push(event);
    }
    let text: String = events.iter().map(|event| format!("{}\t{}\t{}\n", event.id, event.seats, event.name)).collect();
    std::fs::write(&list, text).with_context(|| format!("cannot write {}", list.display()))?;
    Ok(events)
}

/// The time of the first start, in microseconds since the Unix epoch. It is stored, so that a start after an interrupted one repeats the
/// same requests.
fn first_start_us(data: &Path) -> anyhow::Result<u64> {
    let file = data.join("demo-begun");
    if let Some(begun) = std::fs::read_to_string(&file).ok().and_then(|text| text.parse().ok()) {
        return Ok(begun);
    }
    let now_us = new_id::now_ms() * 1000;
    std::fs::write(&file, now_us.to_string()).with_context(|| format!("cannot write {}", file.display()))?;
    Ok(now_us)
}

fn read_line(line: &str) -> Option<DemoEvent> {
    let mut fields = line.splitn(3, '\t');
    let id = fields.next()?.to_owned();
    let seats = fields.next()?.parse().ok()?;
    Some(DemoEvent { id, seats, name: fields.next()?.to_owned() })
}

async fn create(client: &Client, show: &Show, now_us: u64) -> anyhow::Result<DemoEvent> {
    let Show { listing, .. } = show;
    let place = &listing.place;
    let key = |what: &str, name: &str| format!("demo-{what}-{}", blake3::hash(name.as_bytes()).to_hex());
    let house = format!("{}, {}", place.name, place.city);
    let venue = client.create_venue(&place.name, &place.city, &place.country, &place.time_zone, &key("venue", &house)).await?;
    let plan_key = key("plan", &house);
    let plan = match show.house {
        House::Bowl => client.order_plan(&venue, "bowl", &place.name, place.capacity, &plan_key).await?,
        House::Hall => client.order_plan(&venue, "hall", &place.name, place.capacity, &plan_key).await?,
        House::Drawn(drawing) => client.upload_plan(&venue, drawing.to_vec(), None, &plan_key).await?,
    };
    let mut performers = Vec::new();
    for artist in &listing.artists {
        let performer = client.create_performer(&artist.name, &artist.genre, &key("performer", &artist.name)).await?;
        if !performers.contains(&performer) {
            performers.push(performer);
        }
    }
    let prices: Vec<u64> = std::iter::successors(Some(show.price), |price| Some(price * 4 / 5 / 500 * 500)).take(plan.levels).collect();
    let opens_at = match show.state {
        State::OpensIn(wait) => Some(now_us + wait.as_micros() as u64),
        _ => None,
    };
    let event = EventOrder {
        name: listing.name.clone(),
        description: listing.description.clone(),
        category: listing.category.clone(),
        venue,
        performers,
        starts_at_us: listing.starts_at_us,
        opens_at_us: opens_at,
        currency: show.currency.into(),
        pricing: if show.moving_prices { pricing(&prices, now_us, listing.starts_at_us) } else { Vec::new() },
        prices,
        per_user_limit: 8,
    };
    let created = client.create_event(&event, &key("event", &listing.key)).await?;
    if show.state == State::Moved {
        let starts_at = json!({"starts_at": moment(listing.starts_at_us + WEEK_US)});
        client.post(&format!("/event/{}/postpone", created.id), &starts_at, &key("postpone", &listing.key)).await?;
    }
    Ok(DemoEvent { id: created.id, name: event.name, seats: plan.capacity })
}

fn moment(us: u64) -> Option<String> {
    i64::try_from(us).ok().and_then(|us| jiff::Timestamp::from_microsecond(us).ok()).map(|at| at.to_string())
}

/// A policy for prices that follow demand, between two thirds and twice the initial price. It aims at even sales until the event starts.
fn pricing(prices: &[u64], now_us: u64, starts_us: u64) -> Vec<serde_json::Value> {
    let curve = json!([{"at": moment(now_us), "sold_bps": 0}, {"at": moment(starts_us), "sold_bps": 10_000}]);
    let policy = |&price: &u64| {
        json!({
            "type": "demand", "curve": curve, "floor": price * 2 / 3, "ceiling": price * 2, "step_max": price / 20, "interval_s": 60,
        })
    };
    prices.iter().map(policy).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_of_the_list_reads_back() {
        let event = read_line("evt_1\t82500\tA\tname").unwrap();
        assert_eq!(event, DemoEvent { id: "evt_1".into(), seats: 82_500, name: "A\tname".into() });
        assert_eq!(read_line("evt_1\tmany\tname"), None);
    }
}
