//! Finds venues and performers by their normalised names.

use std::collections::HashMap;

use boxoffice_api::backend::ImportPlace;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::ids::{PerformerId, VenueId};
use boxoffice_search::fold;

/// An index over the catalog, updated by [`Names::refresh`].
#[derive(Default)]
pub struct Names {
    venues: HashMap<String, VenueId>,
    performers: HashMap<String, PerformerId>,
    /// Versions of the venues and performers that are indexed.
    venue_versions: HashMap<VenueId, u64>,
    performer_versions: HashMap<PerformerId, u64>,
}

impl Names {
    /// Adds what is new in the catalog. Previous names stay valid, until another venue has them.
    pub fn refresh(&mut self, catalog: &CatalogLedger) {
        for venue in catalog.venues() {
            if self.venue_versions.insert(venue.id, venue.version) != Some(venue.version) {
                let name = place(&venue.name, &venue.city, &venue.time_zone);
                let known = self.venue(&name).and_then(|id| catalog.venue(id));
                if known
                    .is_none_or(|known| place(&known.name, &known.city, &known.time_zone) != name)
                {
                    self.venues.insert(name, venue.id);
                }
            }
        }
        for performer in catalog.performers() {
            if self.performer_versions.insert(performer.id, performer.version)
                != Some(performer.version)
            {
                self.performers.entry(of_person(&performer.name)).or_insert(performer.id);
            }
        }
    }

    pub fn venue(&self, name: &str) -> Option<VenueId> {
        self.venues.get(name).copied()
    }

    pub fn performer(&self, name: &str) -> Option<PerformerId> {
        self.performers.get(name).copied()
    }
}

/// The normalised name, city and time zone of a venue.
pub fn of_place(wanted: &ImportPlace) -> String {
    place(&wanted.name, &wanted.city, &wanted.time_zone)
}

/// The normalised name, city and time zone of a venue.
pub fn place(name: &str, city: &str, time_zone: &str) -> String {
    format!("{} | {} | {}", fold(name), fold(city), time_zone.to_lowercase())
}

/// The normalised name of a performer.
pub fn of_person(name: &str) -> String {
    fold(name)
}
