//! What a date has lent to a bundle is unsold, or has a ticket from that bundle. Such tickets have
//! no money.

use alloc::collections::BTreeSet;
use alloc::format;

use super::Check;
use crate::ids::{OrderId, TicketId};
use crate::model::orders::Order;
use crate::seats::event::EventSale;
use crate::seats::records::Cell;
use crate::states::SeatState;

pub(super) fn check(sale: &EventSale) -> Check {
    let mut lent = BTreeSet::new();
    for loan in sale.loans.open() {
        let bundle = loan.bundle;
        must!(loan.places.is_normalised(), "the places lent to {bundle} are out of order");
        for &seat in &loan.places.seats {
            must!(lent.insert(seat), "seat {} is lent twice", seat.0);
            let cell = sale.cells.get(seat.0 as usize);
            let sold = cell.filter(|cell| cell.state == SeatState::Sold);
            let origin =
                sold.and_then(|cell| sale.issued(TicketId(cell.owner()))?.0.bundle.as_ref());
            must!(
                (cell == Some(Cell::LENT) || origin.is_some_and(|origin| origin.event == bundle))
                    && sale.free_cell(seat) == Cell::LENT,
                "seat {} is lent to {bundle}, but has another use",
                seat.0
            );
        }
        must!(
            loan.covers_places_in_areas(),
            "a ticket from {bundle} has a place in an area that is not lent to it"
        );
    }
    Ok(())
}

pub(super) fn check_order(sale: &EventSale, order: &Order) -> Check {
    let Some(origin) = &order.bundle else { return Ok(()) };
    must!(order.id == OrderId::of_date(origin.order, sale.id), "its id is not from its bundle");
    must!(order.total == 0 && order.is_confirmed(), "it is from a bundle, but needs a payment");
    must!(
        !order.has_valid_ticket() || sale.loan(origin.event).is_some(),
        "nothing was lent to its bundle"
    );
    Ok(())
}
