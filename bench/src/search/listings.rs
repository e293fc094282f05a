//! Hundreds of thousands of synthetic events, derived from the real listings: their words, venues
//! and performers, in other cities and on other days. The same number gives the same event in every
//! run.

use boxoffice_import::listings::{self, HalfOfDay, Listing, ListingVenue, Options};
use fastrand::Rng;

/// Sources and licences: `demo/README.md`.
const FILES: [&[u8]; 3] = [
    include_bytes!("../../../demo/events/nyphil-2024-25.csv"),
    include_bytes!("../../../demo/events/tech-conferences-2026.csv"),
    include_bytes!("../../../demo/events/worldcup2026.csv"),
];
/// The cities of synthetic events.
const CITIES: [(&str, &str, &str); 24] = [
    ("Amsterdam", "NL", "Europe/Amsterdam"),
    ("Athens", "GR", "Europe/Athens"),
    ("Barcelona", "ES", "Europe/Madrid"),
    ("Berlin", "DE", "Europe/Berlin"),
    ("Boston", "US", "America/New_York"),
    ("Brussels", "BE", "Europe/Brussels"),
    ("Chicago", "US", "America/Chicago"),
    ("Chișinău", "MD", "Europe/Chisinau"),
    ("Düsseldorf", "DE", "Europe/Berlin"),
    ("Edinburgh", "GB", "Europe/London"),
    ("Guadalajara", "MX", "America/Mexico_City"),
    ("Helsinki", "FI", "Europe/Helsinki"),
    ("Kraków", "PL", "Europe/Warsaw"),
    ("Lisbon", "PT", "Europe/Lisbon"),
    ("Los Angeles", "US", "America/Los_Angeles"),
    ("Montréal", "CA", "America/Toronto"),
    ("New York", "US", "America/New_York"),
    ("Osaka", "JP", "Asia/Tokyo"),
    ("São Paulo", "BR", "America/Sao_Paulo"),
    ("Seoul", "KR", "Asia/Seoul"),
    ("Sydney", "AU", "Australia/Sydney"),
    ("Toronto", "CA", "America/Toronto"),
    ("Vienna", "AT", "Europe/Vienna"),
    ("Zürich", "CH", "Europe/Zurich"),
];
/// Added to the names of synthetic events.
const SERIES: [&str; 12] = [
    "Gala",
    "Matinee",
    "Late Night",
    "Festival",
    "Encore",
    "Opening Night",
    "Family Day",
    "Open Air",
    "Benefit",
    "Premiere",
    "Jubilee",
    "Farewell",
];
const HOUR_US: u64 = 3_600_000_000;
/// All events start within this number of hours.
const HOURS: u64 = 2 * 365 * 24;

/// A random element of a list that is not empty.
pub fn pick<'a, T>(rng: &mut Rng, list: &'a [T]) -> &'a T {
    &list[rng.usize(..list.len())]
}

/// The real listings: concerts, conferences, matches.
///
/// # Errors
/// When an embedded file cannot be read.
pub fn real() -> anyhow::Result<Vec<Listing>> {
    let options = Options {
        time_zone: Some("America/New_York".into()),
        price: Some(0),
        currency: Some("USD".into()),
        half_of_day: Some(HalfOfDay::Am),
        ..Options::default()
    };
    let mut all = Vec::new();
    for file in FILES {
        all.extend(listings::read(file.into(), &options)?.listings);
    }
    Ok(all)
}

/// This number of events derived from `real`, all after `from_us`.
pub fn synthetic(
    real: &[Listing],
    count: usize,
    from_us: u64,
) -> impl Iterator<Item = Listing> + '_ {
    (0..count).map(move |number| {
        let mut rng = Rng::with_seed(number as u64 + 1);
        let base = &real[number % real.len()];
        let (city, country, time_zone) = *pick(&mut rng, &CITIES);
        let guest = pick(&mut rng, real).artists.first().cloned();
        let series = pick(&mut rng, &SERIES);
        let mut artists: Vec<String> = base.artists.iter().take(4).cloned().collect();
        artists.extend(guest.filter(|guest| !artists.contains(guest)));
        Listing {
            key: format!("synthetic:{number}"),
            name: format!("{} {series} {}", base.name, rng.usize(..1_000)),
            description: base.description.chars().take(300).collect(),
            category: base.category.clone(),
            place: ListingVenue {
                name: format!("{} {}", base.place.name, rng.usize(..20)),
                city: city.into(),
                country: country.into(),
                time_zone: time_zone.into(),
                capacity: Some(500),
            },
            artists,
            starts_at_us: from_us + rng.u64(..HOURS) * HOUR_US,
            ..Listing::default()
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_same_number_gives_the_same_events() {
        let real = real().unwrap();
        assert_eq!(real.len(), 241 + 43 + 104);
        let some: Vec<Listing> = synthetic(&real, 1_000, 5).collect();
        assert_eq!(some, synthetic(&real, 1_000, 5).collect::<Vec<_>>());
        let cities: std::collections::BTreeSet<&str> =
            some.iter().map(|listing| listing.place.city.as_str()).collect();
        assert!(
            cities.len() == CITIES.len()
                && some
                    .iter()
                    .all(|listing| listing.starts_at_us >= 5 && listing.name.len() <= 200)
        );
    }
}
