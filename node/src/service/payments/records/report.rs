//! An event's report, and the takings and the journal of a month.

use boxoffice_api::backend::{
    BackendResult, Context, EventView, Freshness, MonthJournal, MonthLine, MonthTakings, Read,
    Report,
};
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::model::orders::{JournalLine, MonthSum};
use boxoffice_ledger::seats::{EventSale, SeatLedger};
use boxoffice_ledger::time::Timestamp;
use futures::future::try_join_all;

use crate::service::Service;
use crate::service::base::replies::GroupTakings;
use crate::service::views::calendar::{day_of, month_of};

/// From the start of a day to its last microsecond.
const DAY_END_US: u64 = 86_400_000_000 - 1;

/// The events of a group that may have movements in a month.
struct MonthEvents {
    /// No earlier month has takings; `None` = none has.
    first_month: Option<u32>,
    /// Each with its sums, if the archive has kept them.
    events: Vec<(EventId, Option<Vec<MonthSum>>)>,
}

impl Service {
    /// The takings of all events in a month, such as 203105. Fails if a group or a file that it
    /// needs cannot be read, because a part of the sum would mislead.
    pub(super) async fn takings_of_month(
        &self,
        cx: Context,
        month: u32,
    ) -> BackendResult<Read<MonthTakings>> {
        let asked = self.counts.event_groups().map(|group| self.ask(cx, group).takings(month));
        let groups = try_join_all(asked).await?;
        let (revision, age_ms) = self.fresh(self.for_catalog(cx), CATALOG).await?;

        let mut value = MonthTakings::default();
        for GroupTakings { first_month, lines } in groups.into_iter().map(|read| read.value) {
            value.first_month = value.first_month.into_iter().chain(first_month).min();
            for (event, tender, tax, takings) in lines {
                value.lines.push(MonthLine {
                    event: self.view_of_sale(event)?,
                    tender,
                    tax,
                    takings,
                });
            }
        }
        value.lines.sort_by_key(|line| (line.event.event.starts_at, line.event.event.id));
        Ok(Read { value, revision, age_ms })
    }

    /// Fails like [`Self::takings_of_month`].
    pub(super) async fn journal_of_month(
        &self,
        cx: Context,
        month: u32,
    ) -> BackendResult<Read<MonthJournal>> {
        let asked =
            self.counts.event_groups().map(|group| self.ask(cx, group).month_journal(month));
        let groups = try_join_all(asked).await?;
        let (revision, age_ms) = self.fresh(self.for_catalog(cx), CATALOG).await?;

        let mut value = MonthJournal::default();
        for (event, lines) in groups.into_iter().flat_map(|read| read.value) {
            value.lines.extend(lines.into_iter().map(|line| (value.events.len(), line)));
            value.events.push(self.view_of_sale(event)?);
        }
        Ok(Read { value, revision, age_ms })
    }

    /// The journal of one group that this node holds. Only one archived event is loaded at a time.
    pub async fn journal_in_group(
        &self,
        cx: Context,
        group: GroupId,
        month: u32,
    ) -> BackendResult<Read<Vec<(EventId, Vec<JournalLine>)>>> {
        let Read { value: found, revision, age_ms } =
            self.events_of_month(cx, group, month).await?;
        let mut value = Vec::new();
        for (event, _) in found.events {
            let view = self.view_of_sale(event)?;
            let sale =
                self.frozen_sale(Context { freshness: Freshness::Local, ..cx }, event).await?;
            let lines = move || sale.value.journal(|at| month_of(at, &view) == month);
            value.push((event, self.scan_sale(cx, lines).await?));
        }
        Ok(Read { value, revision, age_ms })
    }

    /// The takings of one group that this node holds.
    pub async fn takings_in_group(
        &self,
        cx: Context,
        group: GroupId,
        month: u32,
    ) -> BackendResult<Read<GroupTakings>> {
        let Read { value: MonthEvents { first_month, events }, revision, age_ms } =
            self.events_of_month(cx, group, month).await?;
        let mut lines = Vec::new();
        for (event, kept) in events {
            let sums = match kept {
                Some(kept) => kept,
                None => self.add_up_months(cx, event).await?,
            };
            let sums = sums.into_iter().filter(|sum| sum.month == month);
            lines.extend(sums.map(|sum| (event, sum.tender, sum.tax, sum.takings)));
        }
        Ok(Read { value: GroupTakings { first_month, lines }, revision, age_ms })
    }

    /// Reads no order.
    async fn events_of_month(
        &self,
        cx: Context,
        group: GroupId,
        month: u32,
    ) -> BackendResult<Read<MonthEvents>> {
        let select = |ledger: &SeatLedger| {
            let days = |sale: &EventSale| (sale.id(), sale.movement_days().collect::<Vec<_>>());
            (ledger.events().map(days).collect::<Vec<_>>(), ledger.stubs().clone())
        };
        let Read { value: (in_memory, stubs), revision, age_ms } =
            self.read(cx, self.seat_ledger(group)?, select).await?;
        self.fresh(self.for_catalog(cx), CATALOG).await?;

        let mut first_month = None;
        let mut events = Vec::new();
        let mut consider = |event, months: Option<&[u32]>| {
            first_month = first_month.iter().chain(months.unwrap_or_default()).min().copied();
            events.extend(months.is_none_or(|months| months.contains(&month)).then_some(event));
        };
        for stub in stubs.all().filter(|stub| stub.is_archived && stub.has_orders()) {
            consider(stub.event, stub.months.as_deref());
        }
        for (event, days) in in_memory.into_iter().filter(|(_, days)| !days.is_empty()) {
            let view = self.view_of_sale(event)?;
            // A day in UTC can lie in two months at the venue.
            let ends = days.into_iter().flat_map(|day| [day, Timestamp(day.0 + DAY_END_US)]);
            consider(event, Some(&ends.map(|at| month_of(at, &view)).collect::<Vec<_>>()));
        }

        let kept = |event| (event, stubs.archived(event).and_then(|stub| stub.sums.clone()));
        let value = MonthEvents { first_month, events: events.into_iter().map(kept).collect() };
        Ok(Read { value, revision, age_ms })
    }

    async fn add_up_months(&self, cx: Context, event: EventId) -> BackendResult<Vec<MonthSum>> {
        let view = self.view_of_sale(event)?;
        let sale = self.frozen_sale(Context { freshness: Freshness::Local, ..cx }, event).await?;
        self.scan_sale(cx, move || sale.value.month_sums(|at| month_of(at, &view))).await
    }
}

pub fn of(sale: &EventSale, view: &EventView) -> Report {
    sale.report(|at| day_of(at, &view.event, &view.venue.time_zone))
}
