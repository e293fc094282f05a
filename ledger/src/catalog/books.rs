//! What the catalog records so that receipts and reports stay true: the prefix of an event's
//! receipt numbers, and its past time zones.

use alloc::vec::Vec;

use super::CatalogLedger;
use crate::command::{Event, EventStatus};

/// 1 January 2026, in Unix seconds.
const PREFIX_EPOCH_S: u64 = 1_767_225_600;

impl CatalogLedger {
    /// Sets these fields in a new version of an event.
    pub(super) fn set_book_fields(&self, old: Option<&Event>, new: &mut Event) {
        let Some(old) = old.filter(|old| old.status != EventStatus::Draft) else {
            // Prefixes follow the time, so that a restored cluster does not repeat those of the
            // events that it has lost.
            let seconds =
                (self.now.at.as_millis() / 1000).saturating_sub(PREFIX_EPOCH_S).min(1 << 31) as u32;
            let prefix = seconds.max(self.last_receipt_prefix.saturating_add(1));
            new.terms.receipt_prefix = if new.status == EventStatus::Draft { 0 } else { prefix };
            new.past_zones = Vec::new();
            return;
        };
        new.terms.receipt_prefix = old.terms.receipt_prefix;
        new.past_zones = old.past_zones.clone();
        let [before, after] =
            [old.venue, new.venue].map(|id| self.venues.get(&id).map(|venue| &venue.time_zone));
        new.past_zones
            .extend(before.filter(|_| before != after).map(|zone| (self.now.at, zone.clone())));
    }
}
