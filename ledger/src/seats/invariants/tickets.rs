//! A buyer pays the price that their hold promised, for the types that they chose. Only the box
//! office sells to another account.

use alloc::format;

use super::Check;
use crate::model::orders::{EXCHANGES_MAX, Order, SEAT_CHANGES_MAX, Tender};
use crate::seats::event::EventSale;
use crate::seats::records::Hold;

/// The chosen types exist, and cost no more than the seats.
pub(super) fn check_hold(sale: &EventSale, hold: &Hold) -> Check {
    let full = hold
        .items
        .as_slice()
        .iter()
        .flat_map(|item| core::iter::repeat_n(item.price, item.count as usize));
    must!(
        hold.quotes().map(|quote| quote.full_price).eq(full),
        "its tickets do not match its lines"
    );
    must!(
        hold.discount() <= hold.subtotal().saturating_sub(hold.carried_worth()),
        "its discount takes from the worth that it carries"
    );
    for quote in hold.quotes() {
        must!(
            quote.ticket_type.is_none_or(|number| sale.terms.ticket_type(number).is_some()),
            "a ticket has an unknown type"
        );
        let may_be_reduced = quote.ticket_type.is_some() && hold.discount() == 0;
        must!(
            quote.price == quote.full_price || (may_be_reduced && quote.price < quote.full_price),
            "a ticket has the price {quote:?}"
        );
    }
    Ok(())
}

/// An order has the buyer, the total and the types of its hold.
pub(super) fn check_order_of(hold: &Hold, order: &Order) -> Check {
    let hold_owner = order.in_person.as_ref().map_or(order.user, |sale| sale.seller);
    must!(order.hold == hold.id && hold_owner == hold.user, "its order belongs to another hold");
    must!(
        !hold.is_in_person() || order.in_person.is_some(),
        "it was made at the box office, but paid online"
    );
    let is_given_away = order.in_person.as_ref().is_some_and(|sale| sale.tender == Tender::Free);
    let total = if is_given_away { 0 } else { hold.total() };
    must!(
        order.total == total && order.promo == hold.promo,
        "the total of its order differs from its quote"
    );
    let surplus = hold.carried_worth().saturating_sub(hold.subtotal());
    let is_as_quoted = order.tickets.iter().zip(hold.quotes()).all(|(ticket, quote)| {
        let least = if surplus > 0 { quote.price } else { 0 };
        ticket.ticket_type == quote.ticket_type
            && (least..=quote.price.saturating_add(surplus)).contains(&ticket.price)
    });
    must!(is_as_quoted, "a ticket of its order differs from its quote");
    Ok(())
}

/// An order has at least the worth of the tickets that it replaces, and its buyer kept to the
/// limits on exchanges and changes of seats.
pub(super) fn check_order(order: &Order) -> Check {
    must!(order.seat_changes <= Some(SEAT_CHANGES_MAX), "its seats were changed too often");
    must!(
        order.import.as_ref().map(|import| import.tickets.len())
            == (order.tender() == Some(Tender::Imported)).then_some(order.tickets.len()),
        "its old tickets do not match its tickets"
    );
    let Some(old) = &order.replaces else { return Ok(()) };
    must!(order.total >= old.worth, "it costs less than the {} that it carries", old.worth);
    must!(old.earlier_exchanges < EXCHANGES_MAX, "its tickets were exchanged too often");
    Ok(())
}
