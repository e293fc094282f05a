//! Finds venues and performers by their normalised names. An import uses those of its coordinator and those of the operators. It never uses
//! another coordinator's, because their owner may rename them at any time.

use std::collections::HashMap;

use boxoffice_api::backend::ImportPlace;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::ids::{PerformerId, UserId, VenueId};
use boxoffice_search::fold;

/// An index over the catalog, updated by [`Names::refresh`].
#[derive(Default)]
pub struct Names {
    venues: HashMap<(Option<UserId>, String), VenueId>,
    performers: HashMap<(Option<UserId>, String), PerformerId>,
    /// Versions of the venues and performers that are indexed.
    venue_versions: HashMap<VenueId, u64>,
    performer_versions: HashMap<PerformerId, u64>,
}

impl Names {
    /// Adds what is new in the catalog. Previous names stay valid.
    pub fn refresh(&mut self, catalog: &CatalogLedger) {
        for venue in catalog.venues() {
            if self.venue_versions.insert(venue.id, venue.version) != Some(venue.version) {
                self.venues.entry((venue.owner, place(&venue.name, &venue.city))).or_insert(venue.id);
            }
        }
        for performer in catalog.performers() {
            if self.performer_versions.insert(performer.id, performer.version) != Some(performer.version) {
                self.performers.entry((performer.owner, of_person(&performer.name))).or_insert(performer.id);
            }
        }
    }

    /// The venue with this name that this owner may use.
    pub fn venue(&self, name: &str, owner: Option<UserId>) -> Option<VenueId> {
        usable(&self.venues, name, owner)
    }

    /// The performer with this name that this owner may use.
    pub fn performer(&self, name: &str, owner: Option<UserId>) -> Option<PerformerId> {
        usable(&self.performers, name, owner)
    }
}

fn usable<I: Copy>(all: &HashMap<(Option<UserId>, String), I>, name: &str, owner: Option<UserId>) -> Option<I> {
    all.get(&(owner, name.to_owned())).or_else(|| all.get(&(None, name.to_owned()))).copied()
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
