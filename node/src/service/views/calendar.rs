//! The day and the month at an event's venue, by which reports add up money.

use std::collections::BTreeSet;

use boxoffice_api::backend::EventView;
use boxoffice_api::zones;
use boxoffice_ledger::command::Event;
use boxoffice_ledger::seats::EventSale;
use boxoffice_ledger::time::Timestamp;
use jiff::civil::Date;

/// The months at the venue in which a sale has movements, ascending. Reads all orders.
pub fn months_of(sale: &EventSale, view: &EventView) -> Vec<u32> {
    let movements = sale.orders().flat_map(|order| order.movements());
    let months: BTreeSet<u32> = movements.map(|movement| month_of(movement.at, view)).collect();
    months.into_iter().collect()
}

pub fn month_of(at: Timestamp, view: &EventView) -> u32 {
    let day = day_of(at, &view.event, &view.venue.time_zone);
    u32::from(day.year().unsigned_abs()) * 100 + u32::from(day.month().unsigned_abs())
}

/// The day at the venue, in the time zone that it had at that moment. A new zone does not reopen a
/// day that had ended in the old one.
pub fn day_of(at: Timestamp, event: &Event, zone: &str) -> Date {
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
