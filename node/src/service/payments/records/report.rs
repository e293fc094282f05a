//! The days of an event's report, and the takings of a month.

use std::collections::BTreeSet;

use boxoffice_api::backend::{
    BackendResult, Context, EventView, Failure, Freshness, MonthLine, MonthTakings, Read, Report,
};
use boxoffice_api::zones;
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::command::Event;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::seats::{EventSale, SeatLedger};
use boxoffice_ledger::time::Timestamp;
use futures::future::try_join_all;
use jiff::civil::Date;

use crate::service::Service;
use crate::service::shards::GroupTakings;

/// From the start of a day to its last microsecond.
const DAY_END_US: u64 = 86_400_000_000 - 1;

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

    /// The same for one group that this node holds.
    pub async fn takings_in_group(
        &self,
        cx: Context,
        group: GroupId,
        month: u32,
    ) -> BackendResult<Read<GroupTakings>> {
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

        let mut lines = Vec::new();
        for event in events {
            let view = self.view_of_sale(event)?;
            let sale =
                self.frozen_sale(Context { freshness: Freshness::Local, ..cx }, event).await?;
            let add_up = move || sale.value.takings_in(|at| month_of(at, &view) == month);
            let sums = self.scan_sale(cx, add_up).await?;
            lines.extend(sums.into_iter().map(|((tender, tax), sum)| (event, tender, tax, sum)));
        }
        Ok(Read { value: GroupTakings { first_month, lines }, revision, age_ms })
    }

    /// The event of a sale. It exists, so a catalog that lacks it is behind.
    pub fn view_of_sale(&self, event: EventId) -> BackendResult<EventView> {
        self.listing(&self.replicas.catalog.read(), event).ok_or(Failure::NoQuorum(1_000))
    }
}

/// The months at the venue in which a sale has movements, ascending. Reads all orders.
pub fn months_of(sale: &EventSale, view: &EventView) -> Vec<u32> {
    let movements = sale.orders().flat_map(|order| order.movements());
    let months: BTreeSet<u32> = movements.map(|movement| month_of(movement.at, view)).collect();
    months.into_iter().collect()
}

fn month_of(at: Timestamp, view: &EventView) -> u32 {
    let day = day_of(at, &view.event, &view.venue.time_zone);
    u32::from(day.year().unsigned_abs()) * 100 + u32::from(day.month().unsigned_abs())
}

pub fn of(sale: &EventSale, view: &EventView) -> Report {
    sale.report(|at| day_of(at, &view.event, &view.venue.time_zone))
}

/// The day at the venue, in the time zone that it had at that moment. A new zone does not reopen a
/// day that had ended in the old one.
fn day_of(at: Timestamp, event: &Event, zone: &str) -> Date {
    let ended = event.past_zones.iter().filter(|(until, _)| *until <= at);
    let day = zones::local(at, event.past_zone_at(at).unwrap_or(zone)).date();
    ended.map(|(until, zone)| zones::local(*until, zone).date()).fold(day, Date::max)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_new_time_zone_changes_no_past_day() {
        let hour = |number: u64| Timestamp(number * 3_600_000_000);
        let event = Event {
            past_zones: vec![(hour(17), "Asia/Tokyo".into())],
            ..crate::tickets::tests::child_ticket().1
        };
        assert_eq!(
            [14, 16, 18, 47, 48].map(|at| day_of(hour(at), &event, "UTC").day()),
            [1, 2, 2, 2, 3]
        );
    }
}
