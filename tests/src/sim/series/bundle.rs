//! A bundle of the series' dates. Fans buy it beside single seats, until its sale ends.

use std::collections::BTreeMap;
use std::sync::Arc;

use boxoffice_ledger::command::{Event, RefundPolicy};
use boxoffice_ledger::ids::{EventId, OrderId};
use boxoffice_ledger::model::bundles::{BundleTerms, Places};
use boxoffice_ledger::model::orders::{Order, TicketPlace};
use boxoffice_ledger::model::plan::SeatIndex;
use boxoffice_ledger::seats::{DateStatus, EventSale};
use boxoffice_ledger::time::{Millis, Timestamp};

use crate::sim::clock::BEGIN_US;
use crate::sim::stage;
use crate::sim::world::World;

/// It borrows the first seats of each date.
pub const SEATS: u32 = 6;
/// In cents.
const PRICE: u64 = 5_000;

type TicketKey = (OrderId, TicketPlace);

pub async fn put_on_sale(world: &World, dates: &[EventId]) -> EventId {
    let until = Timestamp(BEGIN_US + world.trace.now_us());
    let terms = Arc::new(BundleTerms {
        dates: dates.to_vec(),
        places: Places { seats: (0..SEATS).map(SeatIndex).collect(), areas: Vec::new() },
        until: until.plus(Millis::from_secs(world.options.secs + 5)),
    });
    let as_bundle = |event: &mut Event| {
        event.terms.bundle = Some(Arc::clone(&terms));
        event.terms.refunds = RefundPolicy::default();
        event.terms.entry = Default::default();
    };
    stage::put_on_sale_with(world, "bundle", 1, super::SEATS, PRICE, as_bundle).await[0]
}

/// Compares all bundles among these sales with their dates. The sales must be from one moment: the
/// end of the run, or the cut of a restore.
pub fn check(world: &World, sales: &[&EventSale]) {
    for bundle in sales {
        for known in bundle.bundle_status().into_iter().flat_map(|status| status.dates) {
            let date = sales.iter().find(|sale| sale.id() == known.date);
            if let Some(name) = date.and_then(|date| violation(bundle, date, known)) {
                world.trace.violation(name, format!("{known:?} of {}", bundle.id()));
            }
        }
    }
}

fn violation(bundle: &EventSale, date: &EventSale, known: DateStatus) -> Option<&'static str> {
    let loan = date.loan(bundle.id());
    let is_ended = loan.is_some_and(|loan| loan.is_ended);
    let sold = tickets(bundle, |order| Some(order.id));
    let issued = tickets(date, |order| Some(order.bundle.as_ref()?.order));
    if (known.lent.is_some() && loan.is_none()) || (is_ended && !bundle.is_bundle_stopped()) {
        Some("bundle_without_loan")
    } else if known.is_returned && !is_ended {
        Some("seats_not_returned")
    } else if issued.iter().any(|(ticket, is_void)| sold.get(ticket) < Some(is_void)) {
        Some("ticket_without_bundle")
    } else {
        (known.pending == 0 && issued != sold).then_some("bundle_without_ticket")
    }
}

/// Whether each ticket is void, by the bundle's order and the place.
fn tickets(sale: &EventSale, id: fn(&Order) -> Option<OrderId>) -> BTreeMap<TicketKey, bool> {
    let tickets = sale.orders().flat_map(|order| {
        order.tickets.iter().filter_map(move |one| Some(((id(order)?, one.place), one.void)))
    });
    tickets.collect()
}
