//! Football matches from openfootball, as listings. Their file names only the city of each match, so the stadiums come from another.

use std::collections::{BTreeMap, BTreeSet};

use super::{Artist, Listing, ListingError, ListingVenue, Listings, Options, SkipCode, slug};
use crate::{demo, worldcup};

pub fn read(bytes: &[u8], options: &Options, found: &mut Listings) -> Result<(), ListingError> {
    let stadiums = options.stadiums.as_deref().unwrap_or(demo::WORLDCUP_STADIUMS);
    let cup = worldcup::read(bytes, stadiums).map_err(|error| ListingError::Malformed(error.to_string()))?;
    for problem in &cup.skipped {
        found.skip(problem.pointer.clone(), SkipCode::Invalid, &problem.detail);
    }
    let left_out: BTreeSet<&str> = cup.skipped.iter().map(|problem| problem.pointer.as_str()).collect();
    let pointers = (0..).map(|number: usize| format!("/matches/{number}")).filter(|pointer| !left_out.contains(pointer.as_str()));
    let mut seen = BTreeMap::new();
    for (fixture, pointer) in cup.fixtures.iter().zip(pointers) {
        let stadium = &cup.stadiums[fixture.stadium];
        let listing = Listing {
            // The teams of later rounds change from one edition of the file to the next.
            key: format!("match:{}:{}:{}", slug(&cup.name), slug(&fixture.local_start), slug(&stadium.city)),
            name: format!("{} {}: {}", cup.name, fixture.round, fixture.name),
            description: fixture.group.clone().unwrap_or_default(),
            category: "sport".into(),
            place: ListingVenue {
                name: stadium.name.clone(),
                city: stadium.city.clone(),
                country: stadium.country_code.clone(),
                time_zone: stadium.time_zone.clone(),
                capacity: stadium.capacity,
            },
            artists: [&fixture.home, &fixture.away].map(|name| Artist { name: name.clone(), genre: "national team".into() }).into(),
            starts_at_us: fixture.starts_at_us,
            ..Listing::default()
        };
        found.add_unique(&mut seen, pointer, listing);
    }
    Ok(())
}
