//! A bundle of the series' dates. Fans buy it beside single seats, until its sale ends. Staff
//! return single dates, move subscribers, and give seats back.

use std::collections::BTreeMap;
use std::sync::Arc;

use boxoffice_ledger::command::{Event, RefundPolicy};
use boxoffice_ledger::feature_level::FeatureLevel;
use boxoffice_ledger::ids::{EventId, OrderId};
use boxoffice_ledger::model::bundles::{BundleTerms, Places};
use boxoffice_ledger::model::orders::Order;
use boxoffice_ledger::model::plan::SeatIndex;
use boxoffice_ledger::seats::{BundlePhase, DateStatus, EventSale};
use boxoffice_ledger::time::{Millis, Timestamp};

use crate::sim::clock::BEGIN_US;
use crate::sim::stage;
use crate::sim::world::World;

/// It borrows the first seats of each date.
pub const SEATS: u32 = 6;
/// Staff give only its seats from this index on back, so that it keeps some.
pub const SEATS_KEPT: u32 = 4;
/// In cents.
const PRICE: u64 = 5_000;

/// The order of the bundle, and the position in it.
type TicketKey = (OrderId, usize);

pub async fn put_on_sale(world: &World, dates: &[EventId]) -> EventId {
    let until = Timestamp(BEGIN_US + world.trace.now_us());
    let terms = Arc::new(BundleTerms {
        dates: dates.to_vec(),
        places: Places { seats: (0..SEATS).map(SeatIndex).collect(), areas: Vec::new() },
        weights: super::PRICES.to_vec(),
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
    let terms = bundle.bundle()?;
    let part = terms.date_set(&[date.id()]);
    let sold = tickets(bundle, |order, ordinal| {
        Some((order.id, (order.open_parts(terms, ordinal) & part).is_empty()))
    });
    let issued = tickets(date, |order, ordinal| {
        Some((order.bundle.as_ref()?.order, order.tickets[ordinal].void))
    });
    let lent = loan.map_or(0, |loan| loan.places.count());
    let capacity = bundle.bundle_status()?.capacity;
    let has_borrowed = bundle.bundle_status()?.phase != BundlePhase::Borrowing;
    let is_behind = bundle
        .bundle_steps(Timestamp(0), FeatureLevel::newest())
        .iter()
        .any(|step| step.target == date.id());
    if (known.offered.is_some() && loan.is_none())
        || (has_borrowed && lent < capacity)
        || (is_ended && !bundle.is_bundle_stopped())
    {
        Some("bundle_without_loan")
    } else if !is_ended && (known.is_returned || (has_borrowed && !is_behind && lent > capacity)) {
        Some("seats_not_returned")
    } else if issued.iter().any(|(ticket, is_void)| sold.get(ticket) < Some(is_void)) {
        Some("ticket_without_bundle")
    } else {
        (known.pending == 0 && issued != sold).then_some("bundle_without_ticket")
    }
}

/// Whether each ticket has ended. `of` returns that, with the order of the bundle.
fn tickets(
    sale: &EventSale,
    of: impl Fn(&Order, usize) -> Option<(OrderId, bool)>,
) -> BTreeMap<TicketKey, bool> {
    let mut tickets = BTreeMap::new();
    for order in sale.orders() {
        for ordinal in 0..order.tickets.len() {
            tickets.extend(of(order, ordinal).map(|(id, is_ended)| ((id, ordinal), is_ended)));
        }
    }
    tickets
}
