//! Creating and changing venues, performers and events: references, versions, frozen fields and
//! allowed transitions.

use alloc::format;
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::bundles::{date_keys, is_same_offer};
use super::overlaps::schedule_key;
use super::series::series_key;
use super::{CatalogLedger, check, hash_event, hash_performer, hash_summary, hash_venue};
use crate::command::{Event, EventStatus, Performer, SaleSummary, SaleTerms, Topics, Venue};
use crate::ids::{EventId, PlanHash, Request, Slot, VenueId};
use crate::model::change::{Change, EventChange};
use crate::model::plan::PlanIndex;
use crate::model::questions::keeps_questions;
use crate::outcome::{CatalogOutcome, Rejection};
use crate::requests::Write;
use crate::time::Timestamp;

type Outcome = Result<CatalogOutcome, Rejection>;

pub(super) fn not_found(what: &str) -> Rejection {
    Rejection::NotFound { what: what.into() }
}

/// The version after a write: 1 for a new object, or the current version plus one. Refuses a write
/// that was based on another version.
pub(super) fn next_version(what: &str, current: Option<u64>, seen: u64) -> Result<u64, Rejection> {
    match (current, seen) {
        (None, 0) => Ok(1),
        (None, _) => Err(not_found(what)),
        (Some(current), seen) if current == seen => Ok(current.saturating_add(1)),
        (Some(current), _) => Err(Rejection::VersionMismatch { current }),
    }
}

/// A request to create an object (`version` 0) or to change it.
pub(super) fn versioned(request: Request, slot: Slot, version: u64) -> Write {
    if version == 0 { request.creates(slot) } else { request.changes(slot) }
}

impl CatalogLedger {
    pub(super) fn put_venue(&mut self, venue: &Venue, changes: &mut Vec<Change>) -> Outcome {
        let old = self.venues.get(&venue.id).cloned();
        if venue.version != 0 && old.is_none() {
            return Err(not_found("venue"));
        }

        let capacity = match venue.plan {
            Some(plan) => self.complete_plan(plan)?.plan().capacity(),
            None => 0,
        };
        let version = next_version("venue", old.as_ref().map(|old| old.version), venue.version)?;
        if old.as_ref().is_some_and(|old| old.time_zone != venue.time_zone)
            && self.events_at(venue.id).next().is_some()
        {
            let detail = "the times of the venue's events would change: create a venue in the \
                          right time zone, and move the events to it";
            return Err(Rejection::Frozen { pointer: "/time_zone".into(), detail: detail.into() });
        }

        let new = Venue { version, capacity, ..venue.clone() };
        let is_visibly_changed =
            old.as_ref().is_some_and(|old| printed_fields(old) != printed_fields(&new));
        if let Some(old) = old {
            self.digest.remove(hash_venue(&old));
        }
        self.digest.add(hash_venue(&new));
        self.venues.insert(new.id, Arc::new(new));
        if is_visibly_changed {
            self.mark_venue_changed(venue.id);
        }
        self.venue_order.insert(venue.id);
        changes.push(Change::CatalogVenue { venue: venue.id });
        Ok(CatalogOutcome::Stored { id: venue.id.0, version })
    }

    pub(super) fn put_performer(
        &mut self,
        performer: &Performer,
        changes: &mut Vec<Change>,
    ) -> Outcome {
        let old = self.performers.get(&performer.id).cloned();
        let version =
            next_version("performer", old.as_ref().map(|old| old.version), performer.version)?;
        let new = Performer { version, ..performer.clone() };
        if let Some(old) = old {
            self.digest.remove(hash_performer(&old));
        }
        self.digest.add(hash_performer(&new));
        self.performers.insert(new.id, Arc::new(new));
        self.performer_order.insert(performer.id);
        changes.push(Change::CatalogPerformer { performer: performer.id });
        Ok(CatalogOutcome::Stored { id: performer.id.0, version })
    }

    pub(super) fn put_event(
        &mut self,
        event: &Event,
        allow_overlap: bool,
        changes: &mut Vec<Change>,
    ) -> Outcome {
        let old = self.events.get(&event.id).cloned();
        // The order of refusals: missing references come before an outdated version.
        self.check_references(event, old.is_some())?;
        let version = next_version("event", old.as_ref().map(|old| old.version), event.version)?;
        self.check_bundle(old.as_deref(), event)?;
        if let Some(old) = &old {
            check_change(old, event)?;
        }
        if !allow_overlap {
            self.check_overlap(old.as_deref(), event)?;
        }

        let provisioned = old.as_ref().is_some_and(|old| old.provisioned);
        let mut new = Event {
            version,
            provisioned,
            first_start: None,
            news: 0,
            known_start: None,
            delivered_terms: 0,
            last_doors_close: None,
            ..event.clone()
        };
        if new.bundle().is_some() {
            new.span_dates(&self.dates_of(event));
        }
        self.set_book_fields(old.as_deref(), &mut new);
        new.topics = old.as_ref().map(|old| old.topics).unwrap_or_default();
        new.terms.version = old.as_ref().map_or(0, |old| old.terms.version);
        new.terms.entry.scans_from = match &old {
            Some(old) if provisioned && new.undoes_entries_of(old) => Some(self.now.clock),
            Some(old) => old.terms.entry.scans_from,
            None => None,
        };
        if let Some(old) = &old {
            new.count_correction(old);
            let has_moved = old.starts_at != new.starts_at;
            new.first_start =
                old.first_start.or((provisioned && has_moved).then_some(old.starts_at));
            new.news = old.news;
            new.known_start = old.known_start;
            new.delivered_terms = old.delivered_terms;
            // Back at the start time that buyers were promised, the event is no longer postponed.
            new.previous_start =
                new.previous_start.filter(|_| new.first_start != Some(new.starts_at));
            let is_to_come = old.expected_end().max(new.expected_end()) > self.now.clock;
            let shown = |event: &Event| {
                (event.name.clone(), event.venue, event.is_undated, event.duration, event.min_age)
            };
            let differs = has_moved
                || shown(old) != shown(&new)
                || old.terms.entry != new.terms.entry
                || !has_same_performers(old, &new);
            if old.mails_details() && is_to_come && differs {
                new.mark_unannounced(old.starts_at).has_details = true;
            }
            if old.status != EventStatus::Cancelled && new.status == EventStatus::Cancelled {
                new.announcement.clone_from(&new.cancel_reason);
            }
            let announcement =
                new.announcement_hash().filter(|_| new.announcement != old.announcement);
            if old.status == EventStatus::Published
                && announcement.is_some()
                && new.may_mail_announcement(self.now.clock)
            {
                new.mark_unannounced(old.starts_at).announcement = announcement;
            }
        }
        self.store_event(new);
        changes.push(Change::CatalogEvent {
            event: event.id,
            what: change_kind(old.as_deref(), event),
        });
        self.update_bundles_of(event.id, changes);
        self.report_to_dates(event.id, changes);
        Ok(CatalogOutcome::Stored { id: event.id.0, version })
    }

    fn check_references(&self, event: &Event, exists: bool) -> Result<(), Rejection> {
        if event.version != 0 && !exists {
            return Err(not_found("event"));
        }
        if !self.venues.contains(&event.venue) {
            return Err(not_found("venue"));
        }
        if !event.performers.iter().all(|performer| self.performers.contains(performer)) {
            return Err(not_found("performer"));
        }
        let levels = self.complete_plan(event.plan)?.plan().levels.len();
        if event.terms.prices.len() != levels {
            let detail = format!("the plan has {levels} price levels, and each needs a price");
            return Err(check::malformed("/terms/prices", &detail));
        }
        Ok(())
    }

    pub(super) fn complete_plan(&self, hash: PlanHash) -> Result<&Arc<PlanIndex>, Rejection> {
        self.blobs.plan(hash).ok_or_else(|| not_found("plan"))
    }

    /// Inserts or replaces an event, and updates the indexes and the digest.
    pub(super) fn store_event(&mut self, event: Event) {
        if let Some(old) = self.shared_event(event.id) {
            self.remove_version(&old);
        }
        self.digest.add(hash_event(&event));
        self.event_order.insert(event.id);
        self.schedule.insert(schedule_key(&event));
        if let Some(key) = series_key(&event) {
            self.series_order.insert(key);
        }
        for key in date_keys(&event) {
            self.date_bundles.insert(key);
        }
        self.last_receipt_prefix = self.last_receipt_prefix.max(event.terms.receipt_prefix);
        if needs_provisioning(&event) {
            self.unprovisioned.insert(event.id);
        } else {
            self.unprovisioned.remove(event.id);
        }
        if event.known_start.is_some() {
            self.unnotified.insert(event.id);
        } else {
            self.unnotified.remove(event.id);
        }
        self.events.insert(event.id, Arc::new(event));
    }

    /// Removes an event from the digest, and from the indexes whose keys depend on its fields.
    fn remove_version(&mut self, old: &Event) {
        self.digest.remove(hash_event(old));
        self.schedule.remove(schedule_key(old));
        if let Some(key) = series_key(old) {
            self.series_order.remove(key);
        }
        for key in date_keys(old) {
            self.date_bundles.remove(key);
        }
    }

    /// Ticket holders were notified of an event's changes. Has no effect if another change has
    /// followed.
    pub(super) fn mark_announced(&mut self, event: EventId, news: u32) -> Outcome {
        let old = self.events.get(&event).ok_or_else(|| not_found("event"))?;
        if old.known_start.is_some() && old.news == news {
            let new = Event { known_start: None, topics: Topics::default(), ..Event::clone(old) };
            self.store_event(new);
        }
        Ok(CatalogOutcome::Done)
    }

    /// Marks the upcoming events at a venue that was renamed or moved, so that their ticket holders
    /// are notified.
    fn mark_venue_changed(&mut self, venue: VenueId) {
        let now = self.now.clock;
        let is_concerned = |event: &&Event| event.mails_details() && event.expected_end() > now;
        let events: Vec<Event> = self.events_at(venue).filter(is_concerned).cloned().collect();
        for mut event in events {
            event.mark_unannounced(event.starts_at).has_details = true;
            self.store_event(event);
        }
    }

    pub(super) fn set_provisioned(
        &mut self,
        event: EventId,
        terms: u32,
        summary: Option<&SaleSummary>,
        changes: &mut Vec<Change>,
    ) -> Outcome {
        let old = self.events.get(&event).ok_or_else(|| not_found("event"))?;
        let delivered_terms = terms.min(old.terms.version).max(old.delivered_terms);
        if !old.provisioned || delivered_terms > old.delivered_terms {
            let new = Event { provisioned: true, delivered_terms, ..Event::clone(old) };
            self.store_event(new);
            changes.push(Change::CatalogEvent { event, what: EventChange::Provisioned });
        }
        // The event's group may have sent newer figures already.
        let first = summary.filter(|summary| !self.summaries.contains(&summary.event));
        self.set_summaries(first.map_or(&[], core::slice::from_ref), changes)
    }

    pub(super) fn delete_draft(&mut self, event: EventId, changes: &mut Vec<Change>) -> Outcome {
        let old = self.events.get(&event).cloned().ok_or_else(|| not_found("event"))?;
        if is_public(&old) {
            return Err(Rejection::WrongState {
                detail: "only a draft can be deleted: cancel a published event instead".into(),
            });
        }
        self.remove_version(&old);
        self.events.remove(&event);
        for index in [&mut self.event_order, &mut self.unprovisioned, &mut self.unnotified] {
            index.remove(event);
        }
        if let Some(summary) = self.summaries.remove(&event) {
            self.digest.remove(hash_summary(&summary));
        }
        self.remove_demand(event);
        changes.push(Change::CatalogEvent { event, what: EventChange::Deleted });
        Ok(CatalogOutcome::Stored { id: event.0, version: old.version })
    }

    /// Stores sales summaries. Ignores events that the catalog does not have, because it may have
    /// been restored to an earlier time.
    pub(super) fn set_summaries(
        &mut self,
        summaries: &[SaleSummary],
        changes: &mut Vec<Change>,
    ) -> Outcome {
        for summary in summaries {
            if !self.events.contains(&summary.event) {
                continue;
            }
            let old = self.summaries.insert(summary.event, summary.clone());
            self.count_sales(summary);
            if old.as_ref() == Some(summary) {
                continue;
            }
            if !old.as_ref().is_some_and(|old| is_same_offer(old, summary)) {
                self.report_to_dates(summary.event, changes);
            }
            if let Some(old) = old {
                self.digest.remove(hash_summary(&old));
            }
            self.digest.add(hash_summary(summary));
            changes.push(Change::CatalogEvent { event: summary.event, what: EventChange::Figures });
        }
        Ok(CatalogOutcome::Done)
    }
}

/// What tickets show of a venue.
fn printed_fields(venue: &Venue) -> [&str; 4] {
    [&venue.name, &venue.city, &venue.country, venue.address.as_deref().unwrap_or_default()]
}

impl Event {
    /// Raises the version of the terms if the event's group must take them.
    pub(super) fn count_correction(&mut self, old: &Self) {
        let is_corrected = is_public(old) && old.terms != self.terms;
        self.terms.version = self.terms.version.saturating_add(is_corrected.into());
    }

    /// Whether ticket holders are told of changed details. Those of a bundle hear from its dates.
    fn mails_details(&self) -> bool {
        self.status == EventStatus::Published && self.bundle().is_none()
    }

    /// Until when changes matter to ticket holders. That includes a festival that has begun.
    fn expected_end(&self) -> Timestamp {
        self.expected_start().plus(self.duration.unwrap_or_default())
    }

    /// Records a change that ticket holders must be notified of. `before` is the start time before
    /// the change. The caller adds its topic.
    fn mark_unannounced(&mut self, before: Timestamp) -> &mut Topics {
        self.news = self.news.saturating_add(1);
        self.known_start.get_or_insert(before);
        &mut self.topics
    }
}

/// Whether two versions of an event have the same performers, in any order.
fn has_same_performers(old: &Event, new: &Event) -> bool {
    old.performers.len() == new.performers.len()
        && old.performers.iter().all(|one| new.performers.contains(one))
}

/// Whether the event group must still create the event's sale, or take its newest terms.
pub(super) fn needs_provisioning(event: &Event) -> bool {
    (!event.provisioned || event.delivered_terms < event.terms.version)
        && event.status != EventStatus::Cancelled
}

/// Whether the event's group may have its sale.
pub(super) fn is_public(event: &Event) -> bool {
    event.provisioned || event.status != EventStatus::Draft
}

fn check_change(old: &Event, new: &Event) -> Result<(), Rejection> {
    let frozen = |pointer: &str, detail: &str| Rejection::Frozen {
        pointer: pointer.into(),
        detail: detail.into(),
    };
    if old.owner != new.owner {
        return Err(frozen("/owner", "the owner of an event cannot change"));
    }
    if is_public(old) {
        let was = &old.terms;
        let is = &new.terms;
        let keeps_types = was.ticket_types.iter().map(|one| &one.name).eq(is
            .ticket_types
            .iter()
            .map(|one| &one.name)
            .take(was.ticket_types.len()));
        let is_same =
            SaleTerms { version: was.version, receipt_prefix: was.receipt_prefix, ..is.clone() }
                == *was;
        let fixed = [
            (
                "/plan",
                old.plan == new.plan,
                "the event is published: block seats, or change the capacity of an area",
            ),
            ("/currency", was.currency == is.currency, "the event is published"),
            (
                "/prices",
                was.prices == is.prices,
                "the event is published: use PATCH /event/{id}/price",
            ),
            (
                "/pricing",
                was.pricing == is.pricing,
                "the event is published: use PATCH /event/{id}/price",
            ),
            (
                "/ticket_types",
                keeps_types,
                "the types of a published event can only be added or switched off",
            ),
            (
                "/questions",
                keeps_questions(old.questions(), new.questions()),
                "a published question keeps its kind and its per, and can only be switched off",
            ),
            ("/terms", is_same || old.status != EventStatus::Cancelled, "the event is cancelled"),
        ];
        if let Some((pointer, _, detail)) = fixed.into_iter().find(|(_, same, _)| !same) {
            return Err(frozen(pointer, detail));
        }
    }
    if old.previous_start != new.previous_start {
        check_postponed(old, new)?;
    }
    if rank(new.status) < rank(old.status) {
        let detail =
            format!("the event is {} and cannot return to an earlier status", word(old.status));
        return Err(Rejection::WrongState { detail });
    }
    Ok(())
}

fn check_postponed(old: &Event, new: &Event) -> Result<(), Rejection> {
    if old.status != EventStatus::Published {
        return Err(Rejection::WrongState {
            detail: format!(
                "the event is {}: only a published event can be postponed",
                word(old.status)
            ),
        });
    }
    if new.previous_start != Some(old.starts_at) {
        return Err(check::malformed("/previous_start", "must be the current start of the event"));
    }
    if new.starts_at == old.starts_at {
        return Err(check::malformed(
            "/starts_at",
            "must differ from the current start of the event",
        ));
    }
    Ok(())
}

/// The kind of change that a write is reported as.
fn change_kind(old: Option<&Event>, new: &Event) -> EventChange {
    let before = old.map(|old| old.status);
    match new.status {
        EventStatus::Published if before != Some(EventStatus::Published) => EventChange::Published,
        EventStatus::Cancelled if before != Some(EventStatus::Cancelled) => EventChange::Cancelled,
        EventStatus::Published
            if old.is_some_and(|old| {
                new.expected_start() > old.expected_start()
                    || new.previous_start != old.previous_start
            }) =>
        {
            EventChange::Postponed
        }
        _ if old.is_none() => EventChange::Created,
        _ => EventChange::Updated,
    }
}

fn rank(status: EventStatus) -> u8 {
    match status {
        EventStatus::Draft => 0,
        EventStatus::Published => 1,
        EventStatus::Cancelled => 2,
    }
}

fn word(status: EventStatus) -> &'static str {
    match status {
        EventStatus::Draft => "a draft",
        EventStatus::Published => "published",
        EventStatus::Cancelled => "cancelled",
    }
}
