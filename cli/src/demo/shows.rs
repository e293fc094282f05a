//! The events of the demo: matches, concerts and conferences from the files in `demo/`, each with a seating plan that fits.

use std::time::Duration;

use anyhow::Context;
use boxoffice_import::listings::{self, Artist, Listing, ListingVenue};
use boxoffice_import::{demo, worldcup};

/// The seating plan of an event.
pub enum House {
    /// A stadium with the place's capacity.
    Bowl,
    /// A concert hall with the place's capacity.
    Hall,
    /// A plan from a file.
    Drawn(&'static [u8]),
}

/// The state of the sale when the demo is ready.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum State {
    /// Nothing is sold.
    OnSale,
    /// This percentage of the seats is sold.
    Sold(usize),
    /// The sale opens after this time.
    OpensIn(Duration),
    /// The event was postponed by a week.
    Moved,
}

/// An event with its seats and prices.
pub struct Show {
    pub listing: Listing,
    pub house: House,
    /// ISO 4217.
    pub currency: &'static str,
    /// The price of the best seats, in minor units. Each further level costs a fifth less.
    pub price: u64,
    /// Whether prices follow demand.
    pub moving_prices: bool,
    pub state: State,
}

/// Programs by their ids in the orchestra's archive, with the price and the state of the sale.
const CONCERTS: [(&str, u64, State); 6] = [
    ("14957", 19_500, State::Sold(65)),
    ("15062", 24_000, State::OpensIn(Duration::from_secs(120))),
    ("14978", 16_500, State::OnSale),
    ("15226", 6_000, State::Sold(100)),
    ("15054", 98_000, State::Moved),
    ("15146", 5_000, State::Sold(94)),
];
/// Conferences by a part of their names, with currency and price. They have no price categories.
const CONFERENCES: [(&str, &str, u64); 2] = [("GOTO Copenhagen", "DKK", 995_000), ("World Congress North America", "USD", 79_900)];

/// All events. Their dates are moved by whole years to be after `now_us`.
///
/// # Errors
/// When an event is not in the embedded files.
pub fn all(now_us: u64) -> anyhow::Result<Vec<Show>> {
    let mut shows = matches(now_us)?;
    shows.push(race_track());
    let orchestra = listings::read(demo::ORCHESTRA)?.listings;
    for (program, price, state) in CONCERTS {
        let key = format!("nyphil:{program}:");
        let listing = orchestra
            .iter()
            .find(|listing| listing.key.starts_with(&key))
            .with_context(|| format!("the archive has no program {program}"))?;
        let currency = if listing.place.country == "CN" { "CNY" } else { "USD" };
        shows.push(Show { listing: listing.clone(), house: House::Hall, currency, price, moving_prices: false, state });
    }
    let conferences = listings::read(demo::CONFERENCES)?.listings;
    for (name, currency, price) in CONFERENCES {
        let listing =
            conferences.iter().find(|listing| listing.name.contains(name)).with_context(|| format!("the list has no conference {name}"))?;
        let mut listing = listing.clone();
        listing.place.name = "Venue to be announced".into();
        shows.push(Show { listing, house: House::Hall, currency, price, moving_prices: false, state: State::OnSale });
    }
    for Show { listing, .. } in &mut shows {
        listing.starts_at_us = worldcup::Shift::into_future(listing.starts_at_us, now_us + MONTH_US).apply(listing.starts_at_us);
    }
    Ok(shows)
}

/// The final, and the first match in each of two other countries, in stadiums with the real capacities.
fn matches(now_us: u64) -> anyhow::Result<Vec<Show>> {
    let mut tournament = worldcup::read(demo::WORLDCUP_MATCHES, demo::WORLDCUP_STADIUMS)?;
    tournament.shift_into_future(now_us);
    let show = |fixture: &worldcup::Fixture| {
        let stadium = &tournament.stadiums[fixture.stadium];
        let round = if fixture.round == "Final" { "Final" } else { fixture.group.as_deref().unwrap_or(&fixture.round) };
        let team = |name: &str| Artist { name: name.to_owned(), genre: "national team".into() };
        let listing = Listing {
            key: format!("worldcup:{}", fixture.name),
            name: format!("{} {round}: {}", tournament.name, fixture.name),
            description: format!("{} of the {}, {} local time in the source data.", fixture.round, tournament.name, fixture.local_start),
            category: "sport".into(),
            place: ListingVenue {
                name: stadium.name.clone(),
                city: stadium.city.clone(),
                country: stadium.country_code.clone(),
                time_zone: stadium.time_zone.clone(),
                capacity: stadium.capacity,
            },
            artists: vec![team(&fixture.home), team(&fixture.away)],
            starts_at_us: fixture.starts_at_us,
        };
        let price = if fixture.round == "Final" { 89_000 } else { 32_000 };
        Show { listing, house: House::Bowl, currency: "USD", price, moving_prices: false, state: State::OnSale }
    };
    let find = |what: &str, is: &dyn Fn(&worldcup::Fixture) -> bool| {
        tournament.fixtures.iter().find(|fixture| is(fixture)).map(show).with_context(|| format!("the fixtures lack {what}"))
    };
    let first_in = |country: &str| find(country, &|fixture| tournament.stadiums[fixture.stadium].country_code == country);
    Ok(vec![find("the final", &|fixture| fixture.round == "Final")?, first_in("MX")?, first_in("CA")?])
}

/// A concert in the venue of the seats.io sample chart, with 8,897 seats.
fn race_track() -> Show {
    let place = ListingVenue {
        name: "Race Track".into(),
        city: "Brussels".into(),
        country: "BE".into(),
        time_zone: "Europe/Brussels".into(),
        capacity: 8_897,
    };
    let listing = Listing {
        key: "race-track".into(),
        name: "Midnight Radio at the Race Track".into(),
        description: "An open-air concert. Prices follow demand. The seating plan is the seats.io sample chart with zones.".into(),
        category: "concert".into(),
        place,
        artists: vec![Artist { name: "Midnight Radio".into(), genre: "band".into() }],
        starts_at_us: CONCERT_STARTS_US,
    };
    let house = House::Drawn(demo::SEATSIO_ZONES);
    Show { listing, house, currency: "EUR", price: 6_500, moving_prices: true, state: State::OnSale }
}

/// 20 June 2026, 20:00 in Brussels.
const CONCERT_STARTS_US: u64 = 1_781_978_400_000_000;

const MONTH_US: u64 = 30 * 24 * 3_600 * 1_000_000;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_demo_has_a_dozen_future_events_at_any_time() {
        for now_us in [1_781_000_000_000_000, 1_790_000_000_000_000, 1_900_000_000_000_000] {
            let shows = all(now_us).unwrap();
            assert_eq!(shows.len(), 12);
            assert!(shows.iter().all(|show| show.listing.starts_at_us > now_us));
            assert!(shows.iter().all(|show| show.listing.place.capacity >= 50));
        }
    }
}
