//! Tells the blocks of a production, such as seats behind a mixing desk, from those of one evening.

use std::collections::BTreeSet;

use boxoffice_api::backend::{BackendResult, Context};
use boxoffice_ledger::command::{BlockAction, Event};
use boxoffice_ledger::ids::EventId;

use crate::service::Service;

/// The other dates that are compared.
const DATES_MAX: usize = 2;

impl Service {
    /// Leaves a date of a series only those blocks that one of its nearest dates has too. Killed
    /// seats stay.
    pub(super) async fn drop_single_blocks(
        &self,
        cx: Context,
        event: &mut Event,
    ) -> BackendResult<()> {
        let dates = if event.terms.blocked.is_empty() { vec![] } else { self.nearest_dates(event) };
        if dates.is_empty() {
            return Ok(());
        }
        let mut elsewhere = BTreeSet::new();
        for date in dates {
            let terms = self.ask_event(cx, date).current_terms(date).await?.value.terms;
            elsewhere.extend(terms.blocked.into_iter().flat_map(|(seats, _)| seats));
        }
        let ranges = std::mem::take(&mut event.terms.blocked).into_iter();
        let seats = ranges.flat_map(|(seats, action)| seats.map(move |seat| (seat, action)));
        let lasts = |(seat, action): &_| *action == BlockAction::Kill || elsewhere.contains(seat);
        event.terms.set_blocked(seats.filter(lasts));
        Ok(())
    }

    /// The published dates of its series that have its plan.
    fn nearest_dates(&self, event: &Event) -> Vec<EventId> {
        let catalog = self.replicas.catalog.read();
        let mut dates = event.series.as_deref().map_or(vec![], |key| catalog.series_events(key));
        dates.retain(|date| {
            date.id != event.id
                && date.provisioned
                && date.plan == event.plan
                && date.bundle().is_none()
        });
        dates.sort_by_key(|date| date.starts_at.0.abs_diff(event.starts_at.0));
        dates.into_iter().take(DATES_MAX).map(|date| date.id).collect()
    }
}
