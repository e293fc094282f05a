//! A bundle sells only what its dates have lent, and only while they lend it.

use alloc::format;

use super::Check;
use crate::model::plan::{AreaIndex, SeatIndex};
use crate::seats::bundles::state::{BundleBook, lowest_cursor};
use crate::seats::event::EventSale;
use crate::states::{SaleState, SeatState};

pub(super) fn check(sale: &EventSale) -> Check {
    let Some((terms, book)) = sale.bundle().zip(sale.bundle_book.as_deref()) else { return Ok(()) };
    must!(
        book.dates.iter().map(|known| &known.date).eq(&terms.dates),
        "the bundle's dates do not match its terms"
    );
    for seat in (0..sale.seating.seat_count()).map(SeatIndex) {
        must!(
            !sale.is_outside_bundle(seat) || sale.seat_state(seat) == Some(SeatState::Killed),
            "seat {} is not lent to the bundle, and not killed",
            seat.0
        );
    }
    for (area, cell) in (0_u16..).zip(&sale.areas) {
        let lent = book.head.places.in_area(AreaIndex(area));
        must!(cell.capacity <= lent, "area {area} has more than the {lent} lent places");
    }
    must!(book.has_borrowed() || !sale.has_buyers(), "the bundle sells before it has borrowed");
    must!(
        sale.book.holders.is_empty() && sale.book.entries.is_empty(),
        "a ticket of the bundle itself was transferred or admitted"
    );
    check_stop(sale, book)?;
    check_log(sale, book)
}

fn check_stop(sale: &EventSale, book: &BundleBook) -> Check {
    if book.head.is_stopped {
        let state = sale.head.state;
        must!(
            matches!(state, SaleState::Closed | SaleState::Cancelled),
            "the bundle has stopped, but its sale is {state:?}"
        );
        must!(
            state == SaleState::Cancelled || sale.reservations().all(|one| one.hold.is_some()),
            "the bundle has stopped, but keeps a reservation"
        );
    }
    must!(
        sale.has_made_last_sale() || !book.dates.iter().any(|date| date.is_returned),
        "the bundle can sell seats that it has returned"
    );
    Ok(())
}

fn check_log(sale: &EventSale, book: &BundleBook) -> Check {
    must!(
        book.log.first_number() == lowest_cursor(&book.dates).saturating_add(1)
            && book.dates.iter().all(|date| date.cursor < book.log.next_number()),
        "the bundle's log does not match the cursors of its dates"
    );
    for id in book.log.iter() {
        must!(
            sale.orders.get(id).is_some_and(|order| !order.tickets.is_empty()),
            "order {id} is in the bundle's log, but has no tickets"
        );
    }
    Ok(())
}
