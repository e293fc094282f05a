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
use crate::time::Timestamp;

impl CatalogLedger {
    /// All events of a series, including drafts and cancelled ones, ascending by id.
    pub fn series_events(&self, series: &str) -> Vec<&Event> {
        let hash = series.hash64();
        let keys = self.series_order.starting_at((hash, EventId(0)));
        let events = keys.take_while(|key| key.0 == hash).filter_map(|(_, id)| self.event(id));
        events.filter(|event| event.series.as_deref() == Some(series)).collect()
    }

    /// The published events of a series that have a date, in the order in which their doors open.
    pub fn series_dates(&self, series: &str) -> Vec<&Event> {
        let mut dates = self.series_events(series);
        dates.retain(|event| event.status == EventStatus::Published && !event.is_undated);
        dates.sort_by_key(|event| event.doors().open);
        dates
    }

    /// The date that the gates of a series admit: the one whose doors opened last. Once they have
    /// closed, and before the first date, the gates wait for the next one.
    pub fn current_date(&self, series: &str, now: Timestamp) -> Option<EventId> {
        let dates = self.series_dates(series);
        let last = dates.iter().rfind(|event| event.doors().open <= now);
        let next = dates.iter().find(|event| event.doors().open > now);
        last.filter(|event| event.doors().close > now).or(next).or(last).map(|event| event.id)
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
