//! Finds the events whose local start has changed because this binary has newer rules for their
//! time zone.

use boxoffice_api::zones;
use boxoffice_ledger::command::Event;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::time::Millis;

use crate::problems::{Kind, Problem};
use crate::service::Service;

/// How often all events are read. In between, only those that were found are checked again.
const SEARCH_EVERY: Millis = Millis::from_mins(5);

/// The result of the last search, and the number of its interval.
#[derive(Default)]
pub(super) struct LastSearch {
    interval: u64,
    events: Vec<EventId>,
}

impl Service {
    /// One problem for each such event that has not started.
    pub fn shifted_starts(&self) -> Vec<Problem> {
        let now = self.clock();
        let mut last = self.catalog.shifted_starts.lock();
        let catalog = self.replicas.catalog.read();
        let problem = |event: &Event| {
            let zone = &catalog.venue(event.venue).filter(|_| event.starts_at > now)?.time_zone;
            let planned = zones::shifted_from(event, zone)?;
            let shown = zones::clock_time(event.starts_at, zone);
            let cause = format!("{} was planned for {planned}, but shows {shown}", event.id);
            Some(Kind::StartShifted.because(cause))
        };
        let interval = now.as_millis() / SEARCH_EVERY.0;
        if last.interval != interval {
            let found = catalog.events().filter(|event| problem(event).is_some());
            *last = LastSearch { interval, events: found.map(|event| event.id).collect() };
        }
        last.events.iter().filter_map(|id| problem(catalog.event(*id)?)).collect()
    }
}
