//! The demo's season ticket, for all shows at one venue.

use anyhow::Context;
use boxoffice_api::client::Client;
use futures::future::try_join_all;
use serde_json::json;

use super::shows::Programme;
use super::{DemoEvent, crowd, key, level_prices};

/// Puts the bundle on sale. `events` has the current event of each show.
pub async fn create(
    client: &Client,
    programme: &Programme,
    events: &[DemoEvent],
) -> anyhow::Result<()> {
    let bundle = &programme.bundle;
    let shows = programme.shows.iter().zip(events).filter(|(show, _)| show.venue == bundle.venue);
    let dates: Vec<&str> = shows.map(|(_, event)| event.id.as_str()).collect();
    let maps = try_join_all(dates.iter().map(|date| crowd::seat_map(client, date))).await?;
    let states: Option<Vec<_>> = maps.iter().map(|map| map.unpack()).collect();
    let states = states.context("a seat map is damaged")?;

    // In a reopened demo, some dates have sold seats, or lent them to the previous bundle.
    let seat_count = states.first().context("its venue has no shows")?.len();
    let is_free = |seat: &usize| states.iter().all(|date| date.get(*seat) == Some(&0));
    let seats: Vec<usize> = (0..seat_count).filter(is_free).take(bundle.seats).collect();
    let paths: Vec<String> = dates.iter().map(|date| format!("/event/{date}")).collect();
    let published = try_join_all(paths.iter().map(|path| client.get(path))).await?;
    let levels = published[0]["prices"].as_array().context("its first date has no prices")?.len();
    let until = published.iter().filter_map(|date| date["starts_at"].as_str()).min();
    let body = json!({
        "name": bundle.name,
        "description": bundle.description,
        "palette": bundle.palette,
        "prices": level_prices(bundle.price, levels),
        "bundle": {"dates": dates, "seats": seats, "until": until},
    });
    client.post("/event", &body, &key("bundle", &body.to_string())).await?;
    Ok(())
}
