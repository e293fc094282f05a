//! Which events can be the dates of a bundle, and how a bundle follows them. The entry that changes
//! a date also updates its bundles, so the two never disagree.

use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::CatalogLedger;
use super::check::malformed;
use super::put::is_public;
use crate::command::{Event, EventStatus, RefundWho, SaleSummary};
use crate::ids::EventId;
use crate::limits::DATE_BUNDLES_MAX;
use crate::model::bundles::{BundleTerms, Places};
use crate::model::change::{Change, EventChange};
use crate::model::plan::{AREA_CAPACITY_MAX, PlanIndex};
use crate::model::ticket_types::TicketType;
use crate::model::tickets::{EntryTerms, TicketRecord};
use crate::outcome::Rejection;
use crate::time::Timestamp;

type Check = Result<(), Rejection>;

impl Event {
    /// Gives a bundle the time from the first start of its dates to their last end, and one of
    /// their venues. Cancelled and undated ones do not count; without others, these fields stay,
    /// and a published bundle waits for a new date like them.
    pub fn span_dates(&mut self, dates: &[&Event]) {
        let remaining = dates.iter().filter(|date| date.status != EventStatus::Cancelled);
        self.last_doors_close = remaining.map(|date| date.doors().close).max();
        self.planned_local = None;
        self.is_undated = self.status != EventStatus::Draft
            && scheduled(dates).next().is_none()
            && dates.iter().any(|date| date.status == EventStatus::Published);
        let Some(first) = scheduled(dates).min_by_key(|date| date.starts_at) else { return };
        self.starts_at = first.starts_at;
        self.duration = scheduled(dates).map(|date| date.period().end.since(first.starts_at)).max();
        if !scheduled(dates).any(|date| date.venue == self.venue) {
            self.venue = first.venue;
        }
    }

    /// Brings `until` forward with the dates, so that nobody buys one that is over. It never moves
    /// later by itself, because the first date relies on getting its seats back.
    fn move_until(&mut self, old_start: Timestamp, dates: &[&Event], now: Timestamp) {
        let start = self.expected_start();
        let Some(bundle) = self.terms.bundle.as_mut().filter(|terms| terms.until > now) else {
            return;
        };
        let wanted = if bundle.until <= old_start { bundle.until.min(start) } else { bundle.until };
        let until = wanted.min(first_doors_close(dates).unwrap_or(now));
        if until != bundle.until {
            Arc::make_mut(bundle).until = until;
        }
    }
}

impl CatalogLedger {
    /// The bundles that have this date, including drafts and cancelled ones, ascending by id.
    pub fn bundles_of(&self, date: EventId) -> impl Iterator<Item = &Event> {
        let keys = self.date_bundles.starting_at((date, EventId(0)));
        keys.take_while(move |key| key.0 == date).filter_map(|(_, id)| self.event(id))
    }

    /// The dates of a bundle; none for another event.
    pub fn dates_of(&self, event: &Event) -> Vec<&Event> {
        date_keys(event).filter_map(|(date, _)| self.event(date)).collect()
    }

    /// The dates of a bundle that are not played; `None` for another event.
    pub fn coming_dates(&self, bundle: EventId, now: Timestamp) -> Option<Vec<EventId>> {
        let is_played = |id: EventId| self.event(id).is_some_and(|date| date.is_played(now));
        let dates = self.event(bundle)?.bundle()?.dates.iter().copied();
        Some(dates.filter(|&date| !is_played(date)).collect())
    }

    /// A ticket's type as gates show it. Where the date lacks the type or a note for it, a ticket
    /// from a bundle has the bundle's.
    pub fn type_at_gate(&self, ticket: &TicketRecord) -> Option<&TicketType> {
        let name = ticket.type_name(&self.event(ticket.event)?.terms)?;
        let named = |event| {
            let terms = &self.event(event)?.terms;
            terms.ticket_type(terms.type_named(name)?)
        };
        let own = named(ticket.event);
        let of_bundle = || named(ticket.bundle.as_ref()?.event);
        own.filter(|own| !own.gate_note.is_empty()).or_else(of_bundle).or(own)
    }

    pub(super) fn check_bundle(&self, old: Option<&Event>, new: &Event) -> Check {
        if old.is_some_and(|old| old.bundle().is_some() != new.bundle().is_some()) {
            return Err(frozen("/bundle", "only a new event can be made a bundle"));
        }
        let Some(terms) = new.bundle() else { return Ok(()) };
        check_own_terms(new, &self.dates_of(new))?;

        match old.filter(|old| is_public(old)).and_then(Event::bundle) {
            Some(published) if published == terms => return Ok(()),
            Some(published) => check_correction(published, terms, self.now.clock)?,
            None => {
                terms.dates.iter().try_for_each(|date| self.check_date(new, *date))?;
                if scheduled(&self.dates_of(new)).next().is_none() {
                    return Err(malformed("/bundle/dates", "at least one must have a start"));
                }
                check_places(&terms.places, self.complete_plan(new.plan)?)?;
                if terms.weights.is_empty() && new.status != EventStatus::Draft {
                    return Err(malformed("/bundle/dates", "each date needs a weight"));
                }
            }
        }

        if terms.until <= self.now.clock {
            return Err(malformed("/bundle/until", "must be in the future"));
        }
        if Some(terms.until) > first_doors_close(&self.dates_of(new)) {
            let detail = "must not be after the doors of the first date close";
            return Err(malformed("/bundle/until", detail));
        }
        Ok(())
    }

    fn check_date(&self, bundle: &Event, id: EventId) -> Check {
        let others = self.bundles_of(id).filter(|other| other.id != bundle.id).count();
        let problem = match self.event(id) {
            None => "does not exist",
            Some(date) if date.bundle().is_some() => "is a bundle: list its dates instead",
            Some(date) if date.status == EventStatus::Draft => "is a draft: publish it first",
            Some(date) if date.status == EventStatus::Cancelled => "is cancelled: leave it out",
            Some(date) if date.doors().close <= self.now.clock => "is over: leave it out",
            Some(date) if date.plan != bundle.plan => "has another seating plan",
            Some(date) if date.terms.currency != bundle.terms.currency => "has another currency",
            Some(_) if others >= DATE_BUNDLES_MAX => {
                &format!("is in {DATE_BUNDLES_MAX} bundles already, including drafts")
            }
            Some(_) => return Ok(()),
        };
        Err(malformed("/bundle/dates", &format!("{id} {problem}")))
    }

    /// Updates the bundles of a date that has changed, and cancels those that have no date left.
    /// Their buyers get no notice from this, because the date sends its own.
    pub(super) fn update_bundles_of(&mut self, date: EventId, changes: &mut Vec<Change>) {
        for old in self.bundles_of(date).cloned().collect::<Vec<_>>() {
            self.report_to_dates(old.id, changes);
            let dates = self.dates_of(&old);
            let mut new = old.clone();
            new.span_dates(&dates);
            if new.status != EventStatus::Cancelled {
                new.move_until(old.expected_start(), &dates, self.now.clock);
            }
            let is_over = old.status == EventStatus::Published
                && dates.iter().all(|date| date.status == EventStatus::Cancelled);
            if is_over {
                new.status = EventStatus::Cancelled;
            }
            if new == old {
                changes.push(Change::CatalogEvent { event: old.id, what: EventChange::Related });
                continue;
            }

            self.set_book_fields(Some(&old), &mut new);
            new.version = old.version.saturating_add(1);
            new.count_correction(&old);
            self.store_event(new);
            let what = if is_over { EventChange::Cancelled } else { EventChange::Updated };
            changes.push(Change::CatalogEvent { event: old.id, what });
        }
    }

    /// Reports a change of a bundle for each of its dates, whose pages offer it.
    pub(super) fn report_to_dates(&self, bundle: EventId, changes: &mut Vec<Change>) {
        for (event, _) in self.event(bundle).into_iter().flat_map(date_keys) {
            changes.push(Change::CatalogEvent { event, what: EventChange::Related });
        }
    }

    pub(super) fn check_bundle_index(&self) -> Result<(), String> {
        let mut keys: Vec<_> = self.events().flat_map(date_keys).collect();
        keys.sort_unstable();
        if self.date_bundles.iter().eq(keys) {
            Ok(())
        } else {
            Err(String::from("the index of bundles does not match the events"))
        }
    }
}

/// The entries of an event in the index from dates to their bundles.
pub(super) fn date_keys(event: &Event) -> impl Iterator<Item = (EventId, EventId)> {
    event.bundle().into_iter().flat_map(|terms| &terms.dates).map(|date| (*date, event.id))
}

/// Whether the pages of a bundle's dates show the same for both summaries. Most sales change
/// nothing there.
pub(super) fn is_same_offer(old: &SaleSummary, new: &SaleSummary) -> bool {
    let shown =
        |sale: &SaleSummary| (sale.state, sale.opens_at, sale.from_price, sale.capacity.min(1));
    shown(old) == shown(new) && (old.available == 0) == (new.available == 0)
}

fn scheduled<'a>(dates: &[&'a Event]) -> impl Iterator<Item = &'a Event> {
    dates.iter().copied().filter(|date| date.status != EventStatus::Cancelled && !date.is_undated)
}

/// `None` if all dates are cancelled.
fn first_doors_close(dates: &[&Event]) -> Option<Timestamp> {
    let remaining = dates.iter().filter(|date| date.status != EventStatus::Cancelled);
    remaining.map(|date| date.doors().close).min()
}

fn frozen(pointer: &str, detail: &str) -> Rejection {
    Rejection::Frozen { pointer: pointer.into(), detail: detail.into() }
}

fn check_own_terms(bundle: &Event, dates: &[&Event]) -> Check {
    let has_start = scheduled(dates).next().is_some();
    if (bundle.is_undated && has_start) || bundle.previous_start.is_some() {
        let detail = "a bundle follows its dates: postpone those instead".into();
        return Err(Rejection::WrongState { detail });
    }
    if bundle.series.is_some() {
        return Err(malformed("/series", "a bundle cannot be a date of a series"));
    }
    if bundle.terms.refunds.who == RefundWho::Buyer {
        return Err(malformed("/refunds/who", "only staff can refund a bundle"));
    }
    let entry = EntryTerms { scans_from: None, kept_at: None, ..bundle.terms.entry };
    if entry != EntryTerms::default() {
        return Err(malformed("/entry", "the terms of each date apply: change them there"));
    }
    if bundle.terms.exchange.is_some() {
        return Err(malformed("/exchange", "a bundle cannot be exchanged"));
    }
    Ok(())
}

fn check_correction(old: &BundleTerms, new: &BundleTerms, now: Timestamp) -> Check {
    if *old != (BundleTerms { until: old.until, ..new.clone() }) {
        return Err(frozen("/bundle", "the bundle is published: only `until` can change"));
    }
    if old.until <= now {
        let detail = "the bundle has stopped, and its seats go back to the dates: make a new one";
        return Err(frozen("/bundle/until", detail));
    }
    Ok(())
}

fn check_places(places: &Places, index: &PlanIndex) -> Check {
    if places.seats.last().is_some_and(|seat| seat.0 >= index.seat_count()) {
        return Err(malformed("/bundle/seats", "the plan has no such seat"));
    }
    if places.areas.iter().any(|(area, _)| usize::from(area.0) >= index.plan().areas.len()) {
        return Err(malformed("/bundle/areas", "the plan has no such area"));
    }
    // The plan's capacities are no limit, because the dates may have raised theirs.
    let total: u64 = places.areas.iter().map(|&(_, count)| u64::from(count)).sum();
    if total > u64::from(AREA_CAPACITY_MAX) {
        return Err(malformed("/bundle/areas", &format!("at most {AREA_CAPACITY_MAX} places")));
    }
    Ok(())
}
