//! Compares imported events with those of the catalog: an entry may differ from its event, or
//! overlap another one.

use std::collections::{BTreeMap, BTreeSet};

use boxoffice_api::backend::{ImportMessage, ImportReason, Problem};
use boxoffice_api::zones;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::{Event, EventStatus};
use boxoffice_ledger::ids::{EventId, VenueId};
use boxoffice_ledger::time::Millis;

use super::problem;

/// An event of the same name that starts this close, and is not in the import, is probably the
/// entry before a correction.
const CORRECTION_MAX: Millis = Millis::from_mins(12 * 60);

/// The event that an entry means, if its key exists. A draft gains a tax rate and a series that it
/// lacks, and the entry's fee if `replaces_fee`. If staff have edited the draft, their version
/// counts, with a warning. Any other event must agree with the entry.
pub fn reconcile(
    old: &Event,
    new: &Event,
    replaces_fee: bool,
    warnings: &mut Vec<ImportMessage>,
) -> Result<Event, Vec<Problem>> {
    let is_draft = old.status == EventStatus::Draft;
    let mut event = old.clone();
    if is_draft {
        event.series = event.series.or_else(|| new.series.clone());
        event.terms.tax = if old.terms.tax.0 == 0 { new.terms.tax } else { old.terms.tax };
        if replaces_fee {
            event.terms.booking_fee = new.terms.booking_fee;
        }
    }
    let different = differences(&event, new);
    if different.is_empty() {
        return Ok(event);
    }
    // With another name and another start, it is probably another event that had the same key.
    if is_draft && old.version > 1 && (old.name == new.name || old.starts_at == new.starts_at) {
        warnings.push(ImportMessage::new(ImportReason::Edited).value(&old.name));
        return Ok(event);
    }

    let names = Vec::from_iter(different.iter().map(|(name, _)| *name)).join(", ");
    let advice = "Edit that event, delete its draft, or give this entry another key";
    let detail =
        format!("{:?} ({}) has the same key, but differs in: {names}. {advice}", old.name, old.id);
    let fields = different.iter().map(|(name, pointer)| {
        problem(pointer, "changed", format!("the existing event has another {name}"))
    });
    Err([problem("/key", "differs", detail)].into_iter().chain(fields).collect())
}

/// The name and the pointer of each field that differs. Optional fields count only if the entry has
/// them.
fn differences(old: &Event, new: &Event) -> Vec<(&'static str, &'static str)> {
    let [was, is] = [&old.terms, &new.terms];
    let fields = [
        ("name", "/name", old.name == new.name),
        ("venue", "/venue", old.venue == new.venue),
        ("start", "/starts_at", old.starts_at == new.starts_at),
        ("end", "/ends_at", new.duration.is_none() || old.duration == new.duration),
        ("capacity", "/venue/capacity", old.plan == new.plan),
        ("price", "/price", was.currency == is.currency && was.prices == is.prices),
        ("tax rate", "/tax_ppm", is.tax.0 == 0 || was.tax == is.tax),
        ("ticket limit", "/per_user_limit", was.per_user_limit == is.per_user_limit),
        (
            "description",
            "/description",
            new.description.is_empty() || old.description == new.description,
        ),
        ("category", "/category", new.category.is_empty() || old.category == new.category),
        (
            "list of performers",
            "/performers",
            new.performers.is_empty() || old.performers == new.performers,
        ),
        ("status (cancelled)", "", old.status != EventStatus::Cancelled),
    ];
    let different = fields.into_iter().filter(|(.., is_same)| !is_same);
    different.map(|(name, pointer, _)| (name, pointer)).collect()
}

/// The events of a venue that need it at a time.
struct Schedule<'a> {
    /// Ascending by start.
    events: Vec<&'a Event>,
    /// How long before an event another one can start, and still matter to it.
    reach: Millis,
}

impl<'a> Schedule<'a> {
    fn new(events: impl Iterator<Item = &'a Event>) -> Self {
        let needs_venue = |event: &&Event| {
            event.status != EventStatus::Cancelled && !event.is_undated && event.bundle().is_none()
        };
        let mut events = Vec::from_iter(events.filter(needs_venue));
        events.sort_by_key(|event| event.starts_at);
        let lengths = events.iter().map(|event| event.period().end.since(event.starts_at));
        Self { reach: lengths.fold(CORRECTION_MAX, Millis::max), events }
    }

    fn near(&self, event: &Event) -> &[&'a Event] {
        let until = event.period().end.max(event.starts_at.plus(CORRECTION_MAX));
        let from =
            self.events.partition_point(|other| other.starts_at.plus(self.reach) < event.starts_at);
        &self.events[from..self.events.partition_point(|other| other.starts_at <= until)]
    }
}

/// For each draft, a warning if its venue has another event at that time. The catalog refuses that
/// only between published events. `imported` are all events of the request.
pub fn overlaps(
    catalog: &CatalogLedger,
    drafts: &[Event],
    imported: &BTreeSet<EventId>,
) -> Vec<Option<ImportMessage>> {
    let mut by_venue = BTreeMap::<VenueId, Vec<&Event>>::new();
    for draft in drafts {
        by_venue.entry(draft.venue).or_default().push(draft);
    }
    let schedules = BTreeMap::from_iter(
        by_venue
            .into_iter()
            .map(|(venue, own)| (venue, Schedule::new(catalog.events_at(venue).chain(own)))),
    );
    let warning = |draft: &Event| {
        let may_overlap = |other: &&Event| {
            let gap =
                other.starts_at.since(draft.starts_at).max(draft.starts_at.since(other.starts_at));
            let is_corrected =
                gap <= CORRECTION_MAX && other.name == draft.name && !imported.contains(&other.id);
            draft.overlap(other).is_some() || is_corrected
        };
        let other = schedules.get(&draft.venue)?.near(draft).iter().copied().find(may_overlap)?;
        let zone = &catalog.venue(draft.venue)?.time_zone;
        let label = |event: &Event| {
            format!("{}, {}", event.name, zones::local(event.starts_at, zone).strftime("%F %H:%M"))
        };
        Some(ImportMessage::new(ImportReason::Overlap).value(&label(draft)).other(label(other)))
    };
    drafts.iter().map(warning).collect()
}
