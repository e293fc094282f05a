//! Adds up the movements of an event's orders.

use boxoffice_api::backend::{EventView, Report};
use boxoffice_ledger::model::orders::Movement;
use boxoffice_ledger::seats::EventSale;
use jiff::tz::TimeZone;

pub fn of(sale: &EventSale, view: &EventView) -> Report {
    let zone = TimeZone::get(&view.venue.time_zone).unwrap_or(TimeZone::UTC);
    let mut report = Report::default();
    for order in sale.orders().filter(|order| order.is_confirmed()) {
        report.orders += 1;
        let tender = order.in_person.as_ref().map(|sale| sale.tender);
        for Movement { ordinal, at, by, takings } in order.movements(view.event.tax_bps.unwrap_or(0)) {
            let Some(ticket) = order.tickets.get(ordinal) else { continue };
            let at = i64::try_from(at.0).ok().and_then(|micros| jiff::Timestamp::from_microsecond(micros).ok());
            let day = zone.to_datetime(at.unwrap_or(jiff::Timestamp::MAX)).date();
            report.total += takings;
            *report.by_day.entry(day).or_default() += takings;
            *report.by_level.entry(ticket.level).or_default() += takings;
            *report.by_type.entry(ticket.ticket_type).or_default() += takings;
            *report.by_tender.entry(tender).or_default() += takings;
            if let Some((seller, tender)) = by.zip(tender) {
                *report.by_seller.entry((day, seller, tender)).or_default() += takings;
            }
        }
    }
    report
}
