//! The catalog has an event's dates, and its group has the prices that depend on them.

use boxoffice_api::zones;
use boxoffice_ledger::command::{Deadline, Event, EventStatus, SaleTerms, SeatCommand};
use boxoffice_ledger::model::pricing::{Policy, SaleDates};
use boxoffice_ledger::time::Timestamp;

use crate::service::Service;

impl Service {
    /// The dates of a published event, if they are news to a sale with these terms.
    pub fn newer_dates(&self, event: &Event, terms: &SaleTerms) -> Option<SaleDates> {
        let dates = SaleDates {
            version: event.version,
            start: event.starts_at,
            zone: self.replicas.catalog.read().venue(event.venue)?.time_zone.clone(),
            is_undated: event.is_undated,
            sales_end: event.known_deadline(Deadline::Sale),
        };
        let is_news = terms.dates.as_deref().is_none_or(|known| {
            known.version < dates.version
                && SaleDates { version: dates.version, ..known.clone() } != dates
        });
        (is_news && event.status == EventStatus::Published).then_some(dates)
    }

    /// A sale's current terms, with its tiers where they will be once it has the event's dates.
    pub fn with_moved_tiers(&self, event: &Event, terms: SaleTerms) -> SaleTerms {
        match self.newer_dates(event, &terms) {
            Some(dates) => move_tiers(event, &terms, &dates),
            None => terms,
        }
    }
}

/// The command that gives new dates to a sale with these current terms.
pub fn set_dates(event: &Event, terms: &SaleTerms, dates: SaleDates) -> SeatCommand {
    let moved = tier_ends(terms).zip(tier_ends(&move_tiers(event, terms, &dates))).collect();
    SeatCommand::SetDates { event: event.id, dates, moved }
}

/// Tiers move as those of a draft would. Those of a bundle stay: its start moves by weeks when only
/// its first date is cancelled.
fn move_tiers(event: &Event, terms: &SaleTerms, dates: &SaleDates) -> SaleTerms {
    let old = terms.dates.as_deref().unwrap_or(dates);
    let mut draft = Event {
        status: EventStatus::Draft,
        starts_at: old.start,
        terms: terms.clone(),
        ..event.clone()
    };
    if (old.start, &old.zone) != (dates.start, &dates.zone) && event.bundle().is_none() {
        zones::move_start(&mut draft, dates.start, &old.zone, &dates.zone);
    }
    SaleTerms { pricing: draft.terms.pricing, ..terms.clone() }
}

/// The times at which tiers end, over all levels.
pub fn tier_ends(terms: &SaleTerms) -> impl Iterator<Item = Timestamp> {
    terms.pricing.iter().flat_map(Policy::tiers).filter_map(|tier| tier.until)
}
