//! Detects whether an event has changed since one of its pages was rendered. Each viewed event has
//! a counter, which the apply path raises.

use std::collections::HashMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use boxoffice_ledger::command::EventViews;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::model::change::Change;
use boxoffice_ledger::model::visitors::Visitors;
use parking_lot::{Mutex, RwLock};

/// Most tracked events. There are more than cached pages, so that one can always be dropped.
const EVENTS_MAX: usize = 16_384;

/// An event whose changes are counted.
#[derive(Default)]
pub struct TrackedEvent {
    changes: AtomicU64,
    /// Since the last report. At most 1 kB.
    visitors: Mutex<Visitors>,
}

impl TrackedEvent {
    /// Notes a view of the event's page by the visitor with this mark.
    pub fn view(&self, mark: u32) {
        self.visitors.lock().add(mark);
    }
}

/// The tracked events of a node.
#[derive(Default)]
pub struct EventVersions {
    events: RwLock<HashMap<EventId, Arc<TrackedEvent>>>,
    /// Changes that affect every event: to a venue or a performer, or a group whose state was
    /// replaced by a snapshot.
    common: AtomicU64,
}

impl EventVersions {
    /// Tracks an event, if it is not tracked yet.
    pub fn track(&self, event: EventId) -> Arc<TrackedEvent> {
        if let Some(tracked) = self.events.read().get(&event) {
            return Arc::clone(tracked);
        }
        let mut events = self.events.write();
        if events.len() >= EVENTS_MAX {
            events.retain(|_, tracked| Arc::strong_count(tracked) > 1);
        }
        Arc::clone(events.entry(event).or_default())
    }

    /// The version of an event's pages. It rises with every change, while the event is tracked.
    pub fn current(&self, event: &TrackedEvent) -> u64 {
        event.changes.load(Ordering::SeqCst) + self.common.load(Ordering::SeqCst)
    }

    /// Records the changes of an entry, once its effects can be read. Called on the apply path.
    pub fn note(&self, changes: &[Change]) {
        let events = self.events.read();
        let mut last = None;
        for change in changes {
            let event = match change {
                Change::Seats { event, .. }
                | Change::Area { event, .. }
                | Change::Sale { event, .. }
                | Change::Price { event, .. }
                | Change::Queue { event }
                | Change::Presale { event }
                | Change::Archive { event }
                | Change::CatalogEvent { event, .. } => *event,
                Change::CatalogVenue { .. } | Change::CatalogPerformer { .. } => {
                    self.note_all();
                    continue;
                }
                _ => continue,
            };
            if last.replace(event) != Some(event)
                && let Some(tracked) = events.get(&event)
            {
                tracked.changes.fetch_add(1, Ordering::SeqCst);
            }
        }
    }

    /// The events with views since the last call, and their visitors.
    pub fn take_views(&self) -> Vec<EventViews> {
        let events = self.events.read();
        let taken = events.iter().map(|(event, tracked)| {
            (*event, std::mem::take(&mut *tracked.visitors.lock()).into_marks())
        });
        taken
            .filter(|(_, visitors)| !visitors.is_empty())
            .map(|(event, visitors)| EventViews { event, visitors })
            .collect()
    }

    /// Marks every event as changed.
    pub fn note_all(&self) {
        self.common.fetch_add(1, Ordering::SeqCst);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use boxoffice_ledger::ids::VenueId;
    use boxoffice_ledger::model::change::EventChange;
    use boxoffice_ledger::states::SaleState;

    #[test]
    fn a_change_raises_the_version_of_its_events() {
        let versions = EventVersions::default();
        let one = versions.track(EventId(1));
        let two = versions.track(EventId(2));
        let at = || (versions.current(&one), versions.current(&two));
        let first = at();
        versions.note(&[
            Change::Sale { event: EventId(1), from: SaleState::OnSale, state: SaleState::Paused },
            Change::CatalogEvent { event: EventId(3), what: EventChange::Updated },
        ]);
        let second = at();
        assert_ne!(first.0, second.0);
        assert_eq!(first.1, second.1);
        versions.note(&[Change::CatalogVenue { venue: VenueId(9) }]);
        assert_ne!(second.1, at().1);
    }

    #[test]
    fn unused_events_are_dropped() {
        let versions = EventVersions::default();
        let kept = versions.track(EventId(0));
        for number in 1..2 * EVENTS_MAX as u128 {
            drop(versions.track(EventId(number)));
        }
        assert!(versions.events.read().len() <= EVENTS_MAX);
        assert!(Arc::ptr_eq(&kept, &versions.track(EventId(0))));
    }
}
