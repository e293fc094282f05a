//! Validation of the commands of an import.

use alloc::format;
use alloc::vec::Vec;

use super::payments::check_order_count;
use super::{chars_at_most, first_repeat, malformed, new_order};
use crate::command::ImportAction;
use crate::ids::EventId;
use crate::limits::PRICE_MAX;
use crate::model::orders::{
    IMPORT_CHOICES_MAX, IMPORT_TICKETS_MAX, ImportChoice, ListedOrder, ListedTicket, OLD_CODES_MAX,
    OLD_NUMBER_CHARS_MAX, TicketPlace,
};
use crate::outcome::Rejection;
use crate::seats::event::EventSale;

/// See `check` in the parent module.
pub(super) fn check(
    event: EventId,
    action: &ImportAction,
    sale: Option<&EventSale>,
) -> Result<(), Rejection> {
    let (seed, orders) = match action {
        ImportAction::RecordPaid { orders, .. } => {
            return check_order_count("/orders", orders.len());
        }
        ImportAction::Keys(_) => return Ok(()),
        ImportAction::Choices(choices) => return check_choices(choices),
        ImportAction::Orders { seed, orders, .. } => (seed, orders),
    };
    new_order(event, *seed)?;
    if orders.iter().map(|order| order.size().max(1)).sum::<usize>() > IMPORT_TICKETS_MAX {
        return Err(malformed("/orders", format!("at most {IMPORT_TICKETS_MAX} tickets")));
    }
    if first_repeat(&Vec::from_iter(orders.iter().map(|order| order.number.as_str()))).is_some() {
        return Err(malformed("/orders", "an order is listed twice"));
    }
    orders.iter().try_for_each(|order| check_order(order, sale))
}

fn check_choices(choices: &[ImportChoice]) -> Result<(), Rejection> {
    if choices.len() > IMPORT_CHOICES_MAX || choices.iter().any(ImportChoice::is_too_long) {
        return Err(malformed("/choices", "too many, or too long"));
    }
    Ok(())
}

fn check_order(order: &ListedOrder, sale: Option<&EventSale>) -> Result<(), Rejection> {
    chars_at_most("/number", &order.number, OLD_NUMBER_CHARS_MAX)?;
    let positions = order.paid.iter().map(|row| row.position).chain(order.unpaid.iter().copied());
    let is_in_plan = |place: &TicketPlace| {
        sale.is_none_or(|sale| match *place {
            TicketPlace::Seat(seat) => sale.seating.has_seat(seat),
            TicketPlace::Area(area) => area.0 < sale.seating.area_count(),
        })
    };
    let is_valid = |row: &ListedTicket| {
        let has_type = |number| sale.is_none_or(|sale| sale.terms.ticket_type(number).is_some());
        row.price <= PRICE_MAX
            && row.codes.len() <= OLD_CODES_MAX
            && row.codes.is_sorted_by(|left, right| left < right)
            && row.ticket_type.is_none_or(has_type)
            && is_in_plan(&row.place)
    };
    let detail = match () {
        () if order.number.is_empty() => "an order needs a number",
        () if first_repeat(&Vec::from_iter(positions)).is_some() => "a position is listed twice",
        () if !order.paid.iter().all(is_valid) => "a place, price, type or code is invalid",
        () if !order.pending.is_sorted() || !order.pending.iter().all(is_in_plan) => {
            "the pending places must ascend, and be in the plan"
        }
        () => return Ok(()),
    };
    Err(malformed("/orders", detail))
}
