//! Two published events do not use one venue at the same time, unless the organiser insists. Plans
//! are not compared: two plans of one venue usually describe the same chairs.

use super::CatalogLedger;
use crate::command::{Event, EventStatus};
use crate::ids::{EventId, VenueId};
use crate::limits::EVENT_DURATION_MAX;
use crate::outcome::Rejection;
use crate::time::Timestamp;

/// The entry of an event in the index of the venues' schedules.
pub(super) fn schedule_key(event: &Event) -> (VenueId, Timestamp, EventId) {
    (event.venue, event.starts_at, event.id)
}

impl CatalogLedger {
    /// Refuses a version of an event that adds an overlap, or extends one. So an organiser who has
    /// insisted is not asked again at every correction.
    pub(super) fn check_overlap(&self, old: Option<&Event>, new: &Event) -> Result<(), Rejection> {
        let is_published = |event: &&Event| event.status == EventStatus::Published;
        if !is_published(&new) {
            return Ok(());
        }

        let has_new_overlap = |other: &&Event| {
            let Some(shared) = new.overlap(other) else { return false };
            let known = old.filter(is_published).and_then(|old| old.overlap(other));
            known.is_none_or(|known| shared.start < known.start || shared.end > known.end)
        };
        let mut others = self
            .schedule
            .before((new.venue, new.period().end, EventId(0)))
            .take_while(|(venue, start, _)| {
                *venue == new.venue && start.plus(EVENT_DURATION_MAX) > new.starts_at
            })
            .filter_map(|(_, _, id)| self.event(id))
            .filter(is_published);
        match others.find(has_new_overlap).zip(self.venue(new.venue)) {
            None => Ok(()),
            Some((other, venue)) => Err(Rejection::VenueOccupied {
                event: other.id,
                name: other.name.clone(),
                starts_at: other.starts_at,
                time_zone: venue.time_zone.clone(),
            }),
        }
    }
}
