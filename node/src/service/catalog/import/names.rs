//! Finds venues and performers by their normalised names. An import uses those of its coordinator and those of the operators. It never uses
//! another coordinator's, because their owner may rename them at any time, unless all work for a single organiser.

use std::collections::{BTreeMap, HashMap};

use boxoffice_api::backend::ImportPlace;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::ids::{PerformerId, UserId, VenueId};
use boxoffice_search::fold;

/// Ids by normalised name, and then by owner.
type ByName<I> = HashMap<String, BTreeMap<Option<UserId>, I>>;

/// An index over the catalog, updated by [`Names::refresh`].
#[derive(Default)]
pub struct Names {
    venues: ByName<VenueId>,
    performers: ByName<PerformerId>,
    /// Versions of the venues and performers that are indexed.
    venue_versions: HashMap<VenueId, u64>,
    performer_versions: HashMap<PerformerId, u64>,
}

impl Names {
    /// Adds what is new in the catalog. Previous names stay valid.
    pub fn refresh(&mut self, catalog: &CatalogLedger) {
        for venue in catalog.venues() {
            if self.venue_versions.insert(venue.id, venue.version) != Some(venue.version) {
                self.venues.entry(place(&venue.name, &venue.city)).or_default().entry(venue.owner).or_insert(venue.id);
            }
        }
        for performer in catalog.performers() {
            if self.performer_versions.insert(performer.id, performer.version) != Some(performer.version) {
                self.performers.entry(of_person(&performer.name)).or_default().entry(performer.owner).or_insert(performer.id);
            }
        }
    }

    /// The venue with this name that this owner may use.
    pub fn venue(&self, name: &str, owner: Option<UserId>, single_organiser: bool) -> Option<VenueId> {
        usable(&self.venues, name, owner, single_organiser)
    }

    /// The performer with this name that this owner may use.
    pub fn performer(&self, name: &str, owner: Option<UserId>, single_organiser: bool) -> Option<PerformerId> {
        usable(&self.performers, name, owner, single_organiser)
    }
}

fn usable<I: Copy>(all: &ByName<I>, name: &str, owner: Option<UserId>, single_organiser: bool) -> Option<I> {
    let by_owner = all.get(name)?;
    let of_colleague = by_owner.values().next().filter(|_| single_organiser);
    by_owner.get(&owner).or(by_owner.get(&None)).or(of_colleague).copied()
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
