//! Relates an import to the coming events at its venues: the other dates of a play, a date that was
//! postponed since its import, and the dates that the file no longer has.

use std::collections::{BTreeMap, BTreeSet};

use boxoffice_api::backend::{ImportMessage, ImportReason, MissingEvent};
use boxoffice_api::zones;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::{Event, EventStatus};
use boxoffice_ledger::ids::{EventId, VenueId};
use boxoffice_ledger::model::orders::TaxRate;
use boxoffice_ledger::time::Timestamp;
use boxoffice_search::fold;

use super::is_imported;

/// The most events that are listed as missing.
const MISSING_MAX: usize = 1_000;

/// A venue, and the folded name of an event.
type Play = (VenueId, String);

/// The events at some venues that are neither past nor cancelled, nor bundles.
pub struct Season {
    plays: BTreeMap<Play, Vec<Event>>,
}

impl Season {
    pub fn of(catalog: &CatalogLedger, venues: BTreeSet<VenueId>, now: Timestamp) -> Self {
        let is_coming = |event: &&Event| {
            event.status != EventStatus::Cancelled
                && event.bundle().is_none()
                && !event.is_past(now)
        };
        let mut plays = BTreeMap::<Play, Vec<Event>>::new();
        for event in venues.into_iter().flat_map(|venue| catalog.events_at(venue)).filter(is_coming)
        {
            plays.entry(play_of(event)).or_default().push(event.clone());
        }
        Self { plays }
    }

    /// The imported event that was postponed to the start of this new one.
    pub fn postponed_to(&self, new: &Event) -> Option<&Event> {
        self.dates_of(new).iter().find(|old| {
            is_imported(old.id) && old.previous_start.is_some() && old.starts_at == new.starts_at
        })
    }

    /// Makes the `entries` of each play one series with its other dates. Returns those other dates,
    /// if they had no series. A published date without a series stays out of one that exists,
    /// because staff may have taken it out.
    pub fn join<'a>(&self, entries: impl Iterator<Item = &'a mut Event>) -> Vec<Event> {
        let mut plays = BTreeMap::<Play, Vec<&mut Event>>::new();
        entries.for_each(|event| plays.entry(play_of(event)).or_default().push(event));
        let mut joined = Vec::new();
        for entries in plays.into_values() {
            let known = self.dates_of(entries[0]);
            let ids = BTreeSet::from_iter(entries.iter().map(|event| event.id));
            let others = Vec::from_iter(known.iter().filter(|event| !ids.contains(&event.id)));
            if ids.len() + others.len() == 1 {
                continue;
            }

            let existing = known.iter().find_map(|event| event.series.clone());
            let is_new = existing.is_none();
            let series = existing.or_else(|| entries.iter().find_map(|event| event.series.clone()));
            let series = series.or_else(|| Some(entries[0].id.to_string()));
            let kept = BTreeSet::from_iter(
                known
                    .iter()
                    .filter(|old| old.series.is_some() || old.status != EventStatus::Draft)
                    .map(|old| old.id),
            );
            for event in entries.into_iter().filter(|event| is_new || !kept.contains(&event.id)) {
                event.series.clone_from(&series);
            }
            let others = others.into_iter().filter(|_| is_new);
            joined.extend(others.map(|event| Event { series: series.clone(), ..event.clone() }));
        }
        joined
    }

    /// The imported events that are none of the `entries`, by their starts. Such an event is a date
    /// of one of their plays, or lies between the entries of a file that was imported before.
    pub fn missing(&self, entries: &[&Event], listed: &BTreeSet<EventId>) -> Vec<&Event> {
        let plays = BTreeSet::from_iter(entries.iter().copied().map(play_of));
        let starts = || entries.iter().map(|event| event.starts_at);
        let is_repeat = entries.iter().any(|event| event.version > 0);
        let span = starts().min().zip(starts().max()).filter(|_| is_repeat);
        let mut missing = Vec::new();
        for (play, dates) in &self.plays {
            missing.extend(dates.iter().filter(|old| {
                let is_between =
                    span.is_some_and(|(from, to)| (from..=to).contains(&old.starts_at));
                is_imported(old.id)
                    && !listed.contains(&old.id)
                    && (plays.contains(play) || is_between)
            }));
        }
        missing.sort_by_key(|event| event.starts_at);
        missing
    }

    /// The tax rate of a play's first date that has one.
    pub fn tax_of(&self, venue: VenueId, name: &str) -> Option<TaxRate> {
        let dates = self.plays.get(&(venue, fold(name)))?;
        dates.iter().map(|event| event.terms.tax).find(|tax| tax.0 > 0)
    }

    fn dates_of(&self, event: &Event) -> &[Event] {
        self.plays.get(&play_of(event)).map_or(&[], Vec::as_slice)
    }
}

/// A warning for each draft that may be the corrected day of a missing date which is published. A
/// file without a published event is no correction, and only brings further dates.
pub fn replacing(
    catalog: &CatalogLedger,
    entries: &[&Event],
    missing: &[&Event],
) -> BTreeMap<EventId, ImportMessage> {
    let is_draft = |event: &Event| event.status == EventStatus::Draft;
    if entries.iter().all(|event| is_draft(event)) {
        return BTreeMap::new();
    }
    let published = missing.iter().filter(|event| !is_draft(event));
    let gone = BTreeMap::from_iter(published.map(|event| (play_of(event), *event)));
    let label = |event: &Event| format!("{}, {}", event.name, local_start(catalog, event));
    let warning = |draft: &&Event| {
        let old = gone.get(&play_of(draft)).filter(|_| is_draft(draft))?;
        let message = ImportMessage::new(ImportReason::Replaces).value(&label(draft));
        Some((draft.id, message.other(label(old))))
    };
    entries.iter().filter_map(warning).collect()
}

/// The first of the `missing` events.
pub fn described(catalog: &CatalogLedger, missing: &[&Event]) -> Vec<MissingEvent> {
    let describe = |event: &&Event| MissingEvent {
        id: event.id,
        name: event.name.clone(),
        starts_local: local_start(catalog, event),
    };
    missing.iter().take(MISSING_MAX).map(describe).collect()
}

fn local_start(catalog: &CatalogLedger, event: &Event) -> String {
    let zone = catalog.venue(event.venue).map_or("UTC", |venue| &venue.time_zone);
    zones::local(event.starts_at, zone).strftime("%F %H:%M").to_string()
}

fn play_of(event: &Event) -> Play {
    (event.venue, fold(&event.name))
}
