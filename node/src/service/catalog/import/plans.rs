//! Chooses the seating plan of an imported event: the one that the console offers at its venue.

use std::collections::BTreeSet;

use boxoffice_api::backend::{ImportPlace, Problem};
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::{EventStatus, Venue};
use boxoffice_ledger::ids::PlanHash;

use super::problem;

/// A plan that is stored.
#[derive(Clone, Copy)]
pub struct Known {
    pub hash: PlanHash,
    pub capacity: u32,
    /// Whether it has seats or several areas, so that a number of places cannot replace it.
    is_drawn: bool,
}

impl Known {
    pub fn of(catalog: &CatalogLedger, hash: PlanHash) -> Option<Self> {
        let plan = catalog.plan(hash)?.plan();
        let is_drawn = !plan.sections.is_empty() || plan.areas.len() > 1;
        Some(Self { hash, capacity: plan.capacity(), is_drawn })
    }
}

pub enum Choice {
    Known(Known),
    /// One area with this number of places.
    Standing(u32),
}

/// The plans that a venue and its events have.
pub struct VenuePlans {
    /// The venue's own, and then those of its events, from the last one back.
    all: Vec<Known>,
    /// The plan of an event that states no capacity.
    usual: Option<Known>,
}

impl VenuePlans {
    pub fn of(catalog: &CatalogLedger, venue: &Venue) -> Self {
        let known = |hash| Known::of(catalog, hash);
        let events = catalog.events_at(venue.id);
        let mut events = Vec::from_iter(events.filter(|event| event.bundle().is_none()));
        events.sort_by_key(|event| event.status == EventStatus::Published);
        let mut seen = BTreeSet::new();
        let hashes = events.iter().rev().map(|event| event.plan).filter(|hash| seen.insert(*hash));
        let used = Vec::from_iter(hashes.filter_map(known));

        let own = venue.plan.and_then(known);
        let first = || own.into_iter().chain(used.first().copied());
        let usual = first().find(|plan| plan.is_drawn).or(first().next());
        Self { all: own.into_iter().chain(used).collect(), usual }
    }

    /// Seats come before standing places of the same number.
    pub fn choose(&self, place: &ImportPlace) -> Result<Choice, Problem> {
        let drawn = self.usual.filter(|plan| plan.is_drawn);
        let Some(capacity) = place.capacity else {
            let standing = place.default_capacity.filter(|_| drawn.is_none());
            let choice = standing.map(|capacity| self.with(capacity));
            return choice.or(self.usual.map(Choice::Known)).ok_or_else(no_capacity);
        };
        match (self.with(capacity), drawn) {
            (Choice::Standing(_), Some(plan)) => {
                let detail = format!(
                    "the venue's seating plan has {} places: state that capacity, or none",
                    plan.capacity
                );
                Err(problem("/venue/capacity", "differs", detail))
            }
            (choice, _) => Ok(choice),
        }
    }

    fn with(&self, capacity: u32) -> Choice {
        let fitting = || self.all.iter().filter(|plan| plan.capacity == capacity);
        let best = fitting().find(|plan| plan.is_drawn).or(fitting().next());
        best.copied().map_or(Choice::Standing(capacity), Choice::Known)
    }
}

pub fn no_capacity() -> Problem {
    let detail = "the capacity is required, because the venue has no seating plan";
    problem("/venue/capacity", "missing", detail.into())
}
