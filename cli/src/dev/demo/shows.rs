//! The venues and events of the demo, from `demo/shows.toml`. Their dates count from the day on
//! which `dev` creates them.

use std::collections::BTreeMap;

use anyhow::Context;
use jiff::civil::{Time, Weekday};
use jiff::{RoundMode, Timestamp, ToSpan, Unit, ZonedDateTimeRound};
use serde::Deserialize;
use serde_json::{Value, json};

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Programme {
    /// By the key with which shows refer to them.
    pub venues: BTreeMap<String, Venue>,
    pub shows: Vec<Show>,
    pub bundle: Bundle,
}

/// A season ticket for all shows at a venue.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Bundle {
    pub name: String,
    pub description: String,
    pub venue: String,
    pub palette: String,
    /// The number of seats that it borrows.
    pub seats: usize,
    /// As for a show.
    pub price: u64,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Venue {
    pub name: String,
    pub address: String,
    pub city: String,
    pub country: String,
    pub time_zone: String,
    /// The currency of its events.
    pub currency: String,
    pub plan: Plan,
}

/// The seating plan of a venue.
#[derive(Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Plan {
    /// A stadium with this capacity.
    Bowl(u32),
    /// A hall with this capacity.
    Hall(u32),
    /// No seats, but areas with these names and capacities. Each has its own price.
    Areas(Vec<(String, u32)>),
    /// Five stands with about 9,000 seats, from `import/src/race_track.rs`.
    RaceTrack,
    /// `demo/theatre.json`: stalls with odd and even seats, two side boxes and a standing gallery.
    Theatre,
}

/// A file in `demo/photos`.
#[derive(Clone, Copy, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Photo {
    Coffee,
    Rocket,
}

impl Photo {
    pub fn jpeg(self) -> &'static [u8] {
        match self {
            Self::Coffee => include_bytes!("../../../../demo/photos/coffee.jpg"),
            Self::Rocket => include_bytes!("../../../../demo/photos/rocket.jpg"),
        }
    }
}

/// The price policy of all levels of an event.
#[derive(Clone, Copy, Default, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Pricing {
    #[default]
    Fixed,
    /// Up to twice the price, with the defaults that an organiser gets.
    Scarcity,
    /// An early price, a regular one, and a door price.
    Tiers,
}

impl Pricing {
    /// The `pricing` of an event whose levels start at these prices, in minor units.
    pub fn policies(self, prices: &[u64], doors: Timestamp) -> Vec<Value> {
        let policy = |&price: &u64| match self {
            Self::Fixed => None,
            Self::Scarcity => Some(json!({"type": "scarcity", "ceiling": 2 * price})),
            Self::Tiers => Some(json!({
                "type": "tiers",
                "tiers": [
                    {"name": "Early bird", "places": 50, "price": price},
                    {"name": "Regular", "until": doors, "price": price + 400},
                    {"name": "At the door", "price": price + 800},
                ],
            })),
        };
        prices.iter().filter_map(policy).collect()
    }
}

/// An event, and the state of its sale after the demo's first sales.
#[derive(Clone, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Show {
    pub name: String,
    pub description: String,
    pub category: String,
    pub venue: String,
    pub performers: Vec<String>,
    pub palette: String,
    pub photo: Option<Photo>,
    pub min_age: u8,
    /// The day, counted from today.
    pub in_days: i64,
    /// The key of its series.
    pub series: Option<String>,
    /// The further dates of its series, each as `in_days` and `sold_percent`.
    more_dates: Vec<(i64, usize)>,
    /// Instead of `in_days`: today or the next such day, from 1 for Monday to 7.
    weekday: Option<i8>,
    /// The local time of the start.
    time: Time,
    /// How long it lasts, if that is published.
    pub hours: Option<i64>,
    /// The price of the best seats, in minor units. Each further level costs a fifth less.
    pub price: u64,
    pub pricing: Pricing,
    pub sold_percent: usize,
    /// The time until the sale opens, in seconds; `None` = it is open.
    pub opens_in_s: Option<i64>,
    /// Whether it has a queue. Early joining ends a minute before the sale opens.
    pub queue: bool,
    /// Whether it was postponed by a week.
    pub postponed: bool,
}

impl Programme {
    /// Reads the programme, with one show for each date of a series.
    pub fn read() -> anyhow::Result<Self> {
        let mut programme: Self = toml::from_str(include_str!("../../../../demo/shows.toml"))
            .context("cannot read the demo's events")?;
        for show in programme.shows.clone() {
            programme.shows.extend(show.more_dates.iter().map(|&(in_days, sold_percent)| Show {
                in_days,
                sold_percent,
                ..show.clone()
            }));
        }
        Ok(programme)
    }
}

impl Show {
    /// When it starts. If that leaves less than an hour to buy tickets, it starts later today, or
    /// else tomorrow.
    pub fn start(&self, venue: &Venue, now: Timestamp) -> anyhow::Result<Timestamp> {
        let now = now.to_zoned_datetime(
            boxoffice_import::zones::find(&venue.time_zone)
                .ok_or_else(|| anyhow::anyhow!("unknown time zone"))?,
        );
        let days = match self.weekday {
            Some(weekday) => Weekday::from_monday_one_offset(weekday)?.since(now.weekday()).into(),
            None => self.in_days,
        };
        let planned = now.checked_add(days.days())?.with().time(self.time).build()?;
        let half_hours =
            ZonedDateTimeRound::new().smallest(Unit::Minute).increment(30).mode(RoundMode::Ceil);
        let earliest = now.checked_add(1.hour())?.round(half_hours)?;
        if planned >= earliest {
            return Ok(planned.timestamp());
        }
        Ok(if earliest.date() == now.date() { earliest } else { planned.tomorrow()? }.timestamp())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn at_any_time_all_shows_are_to_come_and_one_is_within_a_day() {
        let programme = Programme::read().unwrap();
        // A week with the change to summer time.
        let first: Timestamp = "2027-03-24T00:10:00Z".parse().unwrap();
        for now in (0..7 * 24).map(|hours: i64| first + hours.hours()) {
            let starts = programme
                .shows
                .iter()
                .map(|show| show.start(&programme.venues[&show.venue], now).unwrap());
            let next = starts.min().unwrap();
            assert!(
                next >= now + 1.hour() && next < now + 24.hours(),
                "at {now}, the next show is at {next}"
            );
        }
    }
}
