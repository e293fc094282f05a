//! The days of an event's report.

use boxoffice_api::backend::{EventView, Report};
use boxoffice_api::zones;
use boxoffice_ledger::command::Event;
use boxoffice_ledger::seats::EventSale;
use boxoffice_ledger::time::Timestamp;
use jiff::civil::Date;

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
