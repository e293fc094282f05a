//! The dates and the gates of a series. Every node has the catalog, so these gates hold on every
//! date, also on one that is added later or is on another shard.

use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::check::malformed;
use super::put::not_found;
use super::{CatalogLedger, SERIES_GATES};
use crate::command::{Event, EventStatus};
use crate::cow::CowKey;
use crate::digest::{Accumulator, hash_record};
use crate::ids::EventId;
use crate::model::gates::{GATES_MAX, Gate, GateChange, sections_problem};
use crate::model::tickets::{GATE_CHARS_MAX, GATE_USERS_MAX};
use crate::outcome::{CatalogOutcome, Rejection};
use crate::time::{Millis, Timestamp};

/// How long after its start a date without an end is admitted in any case.
const LATE_ENTRY: Millis = Millis::from_mins(30);

/// A date, as the gates of its series see it.
#[derive(Clone, Copy, Debug)]
pub struct SeriesDate<'a> {
    pub event: &'a Event,
    /// The gates admit its tickets from when its doors open until this time.
    pub admits_until: Timestamp,
}

impl<'a> SeriesDate<'a> {
    /// A date is admitted until its doors close. Without an end or a chosen time, they stay open
    /// for many hours. So such a date also drops out when [`LATE_ENTRY`] has passed and the doors
    /// of a later date have opened. Otherwise a matinee's ticket would admit in the evening.
    pub(super) fn all(mut events: Vec<&'a Event>) -> Vec<Self> {
        events.sort_by_key(|event| event.starts_at);
        let mut dates = Vec::with_capacity(events.len());
        let mut later_doors = Timestamp(u64::MAX);
        for same_start in events.chunk_by(|one, other| one.starts_at == other.starts_at).rev() {
            for &event in same_start {
                let mut admits_until = event.doors().close;
                if event.ends_at().is_none() && event.chosen_doors_close().is_none() {
                    let drops_out = later_doors.max(event.starts_at.plus(LATE_ENTRY));
                    admits_until = admits_until.min(drops_out);
                }
                dates.push(Self { event, admits_until });
            }
            let doors = same_start.iter().map(|event| event.doors().open);
            later_doors = doors.fold(later_doors, Timestamp::min);
        }
        dates.sort_by_key(|date| (date.event.doors().open, date.event.starts_at));
        dates
    }

    /// The dates that the gates admit now. If there is none, they wait for the next one, or stay
    /// at the one that started last. Its own doors then refuse its tickets.
    pub fn current(dates: &[Self], now: Timestamp) -> Vec<EventId> {
        let has_opened = |date: &Self| date.event.doors().open <= now;
        let admitted = dates.iter().filter(|date| has_opened(date) && now < date.admits_until);
        let mut current: Vec<&Self> = admitted.collect();
        if current.is_empty() {
            let next = dates.iter().find(|date| !has_opened(date));
            current.extend(next.or_else(|| dates.iter().max_by_key(|date| date.event.starts_at)));
        }
        current.iter().map(|date| date.event.id).collect()
    }
}

impl CatalogLedger {
    /// All events of a series, including drafts and cancelled ones, ascending by id.
    pub fn series_events(&self, series: &str) -> Vec<&Event> {
        let hash = series.hash64();
        let keys = self.series_order.starting_at((hash, EventId(0)));
        let events = keys.take_while(|key| key.0 == hash).filter_map(|(_, id)| self.event(id));
        events.filter(|event| event.series.as_deref() == Some(series)).collect()
    }

    /// The published events of a series that have a date, in the order in which their doors open.
    pub fn series_dates(&self, series: &str) -> Vec<SeriesDate<'_>> {
        let mut events = self.series_events(series);
        events.retain(|event| event.status == EventStatus::Published && !event.is_undated);
        SeriesDate::all(events)
    }

    /// The gates of a series, including closed ones; none for an event without a series.
    pub fn series_gates(&self, series: Option<&str>) -> Arc<[Gate]> {
        series.and_then(|key| self.series_gates.get(key)).cloned().unwrap_or_default()
    }

    pub(super) fn change_gate(
        &mut self,
        series: &str,
        name: &str,
        change: &GateChange,
    ) -> Result<CatalogOutcome, Rejection> {
        let mut gates = self.series_gates(Some(series)).to_vec();
        let number = match gates.iter().position(|gate| &*gate.name == name) {
            Some(number) => number,
            None if *change == GateChange::Close => return Err(not_found("gate")),
            None if self.series_events(series).is_empty() => return Err(not_found("series")),
            None if gates.len() >= GATES_MAX => {
                let detail = format!("a series has at most {GATES_MAX} gates");
                return Err(Rejection::WrongState { detail });
            }
            None => {
                gates.push(Gate::new(name));
                gates.len() - 1
            }
        };
        let gate = &mut gates[number];
        // A series can run for years, so a new link takes the place of the expired ones.
        if matches!(change, GateChange::AddLink { .. }) {
            gate.remove_expired_links(self.now.clock);
        }
        gate.apply(change, self.now.at).map_err(|detail| Rejection::WrongState { detail })?;
        self.store_gates(series.into(), gates);
        Ok(CatalogOutcome::Stored { id: number as u128, version: 1 })
    }

    pub(super) fn store_gates(&mut self, series: String, gates: Vec<Gate>) {
        if let Some(old) = self.series_gates.get(series.as_str()) {
            self.digest.remove(hash_gates(&series, old));
        }
        self.digest.add(hash_gates(&series, &gates));
        self.series_gates.insert(series, gates.into());
    }

    /// Checks the index of dates, and adds the gates to a digest.
    pub(super) fn check_series(&self, digest: &mut Accumulator) -> Result<(), String> {
        for (series, gates) in self.series_gates.sorted() {
            digest.add(hash_gates(series, gates));
        }
        let mut keys: Vec<_> = self.events().filter_map(series_key).collect();
        keys.sort_unstable();
        if self.series_order.iter().eq(keys) {
            Ok(())
        } else {
            Err(String::from("the index of series does not match the events"))
        }
    }
}

pub(super) fn series_key(event: &Event) -> Option<(u64, EventId)> {
    Some((event.series.as_deref()?.hash64(), event.id))
}

pub(super) fn check_change(name: &str, change: &GateChange) -> Result<(), Rejection> {
    if name.trim().is_empty() || name.chars().count() > GATE_CHARS_MAX {
        return Err(malformed("/name", &format!("must have 1 to {GATE_CHARS_MAX} characters")));
    }
    match change {
        GateChange::SetUsers(users) if users.len() > GATE_USERS_MAX => {
            Err(malformed("/users", &format!("must contain at most {GATE_USERS_MAX} accounts")))
        }
        GateChange::SetSections(Some(names)) => {
            sections_problem(names).map_or(Ok(()), |detail| Err(malformed("/sections", &detail)))
        }
        _ => Ok(()),
    }
}

fn hash_gates(series: &str, gates: &[Gate]) -> u128 {
    hash_record(SERIES_GATES, &(series, gates))
}
