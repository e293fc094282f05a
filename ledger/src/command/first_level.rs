//! The rule of feature level 1 that level 2 has changed in the catalog.
//!
//! At level 1, the fixed deadline for refunds of a published event is stored for the first start.
//! It stays if the event is postponed, and keeps its distance if the event is brought forward. An
//! event keeps that rule until [`Event::upgrade_deadlines`] ends it.

use super::{Deadline, Event, EventStatus};

impl Event {
    /// How much later the stored deadline for refunds is than the real one, in microseconds.
    pub(super) fn first_level_offset_us(&self) -> u64 {
        let first = self.first_start.filter(|_| self.terms.moves.is_none());
        first.map_or(0, |first| first.0.saturating_sub(self.expected_start().0))
    }

    /// Puts a published event under the current rule. Call it before the event gets another start,
    /// or loses its date.
    pub fn upgrade_deadlines(&mut self) {
        if self.status == EventStatus::Published {
            let due = self.due(Deadline::Refunds);
            self.terms.moves = self.terms.moves.or(Some(0));
            self.set_due(Deadline::Refunds, due);
        }
    }
}
