//! The demand for events: their visitors, and their sales. Nothing that can be repeated for free
//! counts twice.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use minicbor::{CborLen, Decode, Encode};

use super::{CatalogLedger, DEMAND, VISITORS, hash_record};
use crate::codec::{CodecError, read_record};
use crate::command::{EventViews, SaleSummary};
use crate::cow::CowMap;
use crate::digest::Accumulator;
use crate::ids::EventId;
use crate::model::change::{Change, EventChange};
use crate::model::demand::{Demand, SALE_UNITS};
use crate::model::visitors::Visitors;
use crate::outcome::CatalogOutcome;
use crate::snapshot::FrameWriter;
use crate::time::Timestamp;

/// A visitor counts once in each of these periods: a day in UTC, in microseconds.
const DAY_US: u64 = 24 * 3600 * 1_000_000;

/// The demand for an event, and which of its sales it includes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode, CborLen)]
pub(super) struct Popularity {
    #[n(0)]
    demand: Demand,
    /// The most tickets that were sold at any time. Tickets that are refunded and bought again do
    /// not raise it.
    #[n(1)]
    sold_max: u32,
}

/// The visitors of the last day that had any. They have a digest of their own, so that all can be
/// dropped at once.
#[derive(Clone, Debug, Default)]
pub(super) struct DailyVisitors {
    /// Days since the Unix epoch.
    day: u64,
    events: CowMap<EventId, Visitors>,
    digest: Accumulator,
}

impl CatalogLedger {
    /// The demand for an event; zero if it was never viewed or sold.
    pub fn demand(&self, event: EventId) -> Demand {
        self.popularity(event).demand
    }

    /// The visitors of an event that were counted on the day of this time.
    pub fn visitors(&self, event: EventId, at: Timestamp) -> Option<&Visitors> {
        self.visitors.events.get(&event).filter(|_| self.visitors.day == at.0 / DAY_US)
    }

    /// Counts the visitors that are new today. Ignores events that the catalog does not have.
    pub(super) fn count_views(
        &mut self,
        lines: &[EventViews],
        changes: &mut Vec<Change>,
    ) -> CatalogOutcome {
        for line in lines {
            if line.visitors.is_empty() || !self.events.contains(&line.event) {
                continue;
            }
            let new = self.visitors.add(self.now.at.0 / DAY_US, line);
            if new > 0 {
                let old = self.popularity(line.event);
                self.set_popularity(
                    line.event,
                    Popularity { demand: old.demand.plus(new, self.now.at), ..old },
                );
                changes
                    .push(Change::CatalogEvent { event: line.event, what: EventChange::Figures });
            }
        }
        CatalogOutcome::Done
    }

    /// Counts the sales that are new. Those of a free event do not count, because one visitor can
    /// take many tickets at no cost. Those of a bundle count only for the bundle.
    pub(super) fn count_sales(&mut self, summary: &SaleSummary) {
        let old = self.popularity(summary.event);
        let sold = summary.sold.saturating_sub(summary.from_bundles.unwrap_or(0));
        if sold <= old.sold_max {
            return;
        }
        let is_paid = self
            .event(summary.event)
            .is_some_and(|event| event.terms.prices.iter().any(|price| *price > 0));
        let units = if is_paid { (sold - old.sold_max).saturating_mul(SALE_UNITS) } else { 0 };
        self.set_popularity(
            summary.event,
            Popularity { demand: old.demand.plus(units, self.now.at), sold_max: sold },
        );
    }

    pub(super) fn remove_demand(&mut self, event: EventId) {
        if let Some(old) = self.demand.remove(&event) {
            self.digest.remove(hash_demand(event, old));
        }
    }

    pub(super) fn restore_demand(&mut self, (event, popularity): (EventId, Popularity)) {
        self.set_popularity(event, popularity);
    }

    pub(super) fn check_demand(&self, digest: &mut Accumulator) -> Result<(), String> {
        for (event, popularity) in self.demand.sorted() {
            digest.add(hash_demand(*event, *popularity));
            if !self.events.contains(event) {
                return Err(format!("demand of event {event}, which does not exist"));
            }
        }
        self.visitors.check()
    }

    fn popularity(&self, event: EventId) -> Popularity {
        self.demand.get(&event).copied().unwrap_or_default()
    }

    fn set_popularity(&mut self, event: EventId, popularity: Popularity) {
        if let Some(old) = self.demand.insert(event, popularity) {
            self.digest.remove(hash_demand(event, old));
        }
        self.digest.add(hash_demand(event, popularity));
    }
}

impl DailyVisitors {
    pub(super) fn accumulator(&self) -> Accumulator {
        self.digest
    }

    pub(super) fn write_snapshot(&self, writer: &mut FrameWriter<'_>) {
        self.events
            .sorted()
            .into_iter()
            .for_each(|(event, visitors)| writer.record(VISITORS, &(self.day, *event, visitors)));
    }

    pub(super) fn restore(&mut self, record: &[u8]) -> Result<(), CodecError> {
        let (day, event, visitors) = read_record(record)?;
        self.set(day, event, visitors);
        Ok(())
    }

    /// Adds visitors. Returns how many of them are new on this day.
    fn add(&mut self, day: u64, line: &EventViews) -> u32 {
        let mut visitors =
            self.events.get(&line.event).filter(|_| self.day == day).cloned().unwrap_or_default();
        let before = visitors.count();
        line.visitors.iter().for_each(|&mark| visitors.add(mark));
        let new = visitors.count().saturating_sub(before);
        self.set(day, line.event, visitors);
        new
    }

    fn set(&mut self, day: u64, event: EventId, visitors: Visitors) {
        if self.day != day {
            *self = Self { day, ..Self::default() };
        }
        self.digest.add(hash_visitors(day, event, &visitors));
        if let Some(old) = self.events.insert(event, visitors) {
            self.digest.remove(hash_visitors(day, event, &old));
        }
    }

    fn check(&self) -> Result<(), String> {
        let mut digest = Accumulator::default();
        self.events
            .sorted()
            .into_iter()
            .for_each(|(event, visitors)| digest.add(hash_visitors(self.day, *event, visitors)));
        if digest == self.digest {
            Ok(())
        } else {
            Err(String::from("the digest of the visitors does not match"))
        }
    }
}

fn hash_demand(event: EventId, popularity: Popularity) -> u128 {
    hash_record(DEMAND, &(event, popularity))
}

fn hash_visitors(day: u64, event: EventId, visitors: &Visitors) -> u128 {
    hash_record(VISITORS, &(day, event, visitors))
}
