//! Compares imported events with those of the catalog: an entry may differ from its event, or
//! overlap another one.

use boxoffice_api::backend::Problem;
use boxoffice_api::zones;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::{Event, EventStatus};
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::time::Millis;

/// An event of the same name that starts this close, and is not in the import, is probably the
/// entry before a correction.
const CORRECTION_MAX: Millis = Millis::from_mins(12 * 60);

/// Refuses an entry that says something else than the event with its key. Optional fields count
/// only if the entry has them.
pub fn check_same(old: &Event, new: &Event) -> Result<(), Problem> {
    let fields = [
        ("name", old.name == new.name),
        ("venue", old.venue == new.venue),
        ("start", old.starts_at == new.starts_at),
        ("end", new.duration.is_none() || old.duration == new.duration),
        ("capacity", old.plan == new.plan),
        ("price", old.terms.currency == new.terms.currency && old.terms.prices == new.terms.prices),
        ("ticket limit", old.terms.per_user_limit == new.terms.per_user_limit),
        ("description", new.description.is_empty() || old.description == new.description),
        ("category", new.category.is_empty() || old.category == new.category),
        ("performers", new.performers.is_empty() || old.performers == new.performers),
        ("status (cancelled)", old.status != EventStatus::Cancelled),
    ];
    let different: Vec<&str> =
        fields.into_iter().filter(|(_, is_same)| !is_same).map(|(name, _)| name).collect();
    if different.is_empty() {
        return Ok(());
    }

    let advice = "Edit that event, delete its draft, or give this entry another key";
    let detail = format!(
        "{:?} ({}) has the same key, but differs in: {}. {advice}",
        old.name,
        old.id,
        different.join(", ")
    );
    Err(Problem { pointer: "/key".into(), code: "differs", detail })
}

/// For each draft, a warning if its venue has another event at that time. The catalog refuses that
/// only between published events. `imported` are all events of the request.
pub fn overlaps(
    catalog: &CatalogLedger,
    drafts: &[Event],
    imported: &[EventId],
) -> Vec<Option<String>> {
    let warning = |draft: &Event| {
        let may_overlap = |other: &&Event| {
            let gap =
                other.starts_at.since(draft.starts_at).max(draft.starts_at.since(other.starts_at));
            let is_corrected =
                gap <= CORRECTION_MAX && other.name == draft.name && !imported.contains(&other.id);
            draft.overlap(other).is_some() || is_corrected
        };
        let other = catalog
            .events_at(draft.venue)
            .chain(drafts.iter().filter(|other| other.venue == draft.venue))
            .filter(|other| other.status != EventStatus::Cancelled && !other.is_undated)
            .filter(|other| other.id != draft.id && other.bundle().is_none())
            .find(may_overlap)?;
        let venue = catalog.venue(draft.venue)?;
        let label = |event: &Event| {
            format!(
                "{:?} ({})",
                event.name,
                zones::local(event.starts_at, &venue.time_zone).strftime("%F %H:%M")
            )
        };
        Some(format!(
            "{} stays a draft, because it may overlap {} at {}: check both",
            label(draft),
            label(other),
            venue.name
        ))
    };
    drafts.iter().map(warning).collect()
}
