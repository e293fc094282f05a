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
    /// Adds what is new in the catalog. Previous names stay valid.
    pub fn refresh(&mut self, catalog: &CatalogLedger) {
        for venue in catalog.venues() {
            if self.venue_versions.insert(venue.id, venue.version) != Some(venue.version) {
                self.venues.entry(place(&venue.name, &venue.city)).or_insert(venue.id);
            }
        }
        for performer in catalog.performers() {
            if self.performer_versions.insert(performer.id, performer.version) != Some(performer.version) {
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

/// The normalised name and city of a venue.
pub fn of_place(wanted: &ImportPlace) -> String {
    place(&wanted.name, &wanted.city)
}

/// The normalised name and city of a venue.
pub fn place(name: &str, city: &str) -> String {
    format!("{} | {}", fold(name), fold(city))
}

/// The normalised name of a performer.
pub fn of_person(name: &str) -> String {
    fold(name)
}
