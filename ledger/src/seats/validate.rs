//! Validation of commands: checks that do not depend on state that changes. A command that is
//! refused here can never become valid, so the refusal is not remembered under the request's id.

pub(crate) mod bundles;
mod import;
mod payments;
mod promos;
mod queue;

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;

use super::event::EventSale;
use super::tickets::transfer::is_valid_email;
use super::{first_level, second_level};
use crate::command::{Choice, HoldBounds, ReservationAction, SaleAction, SeatCommand};
use crate::feature_level::FeatureLevel;
use crate::ids::{EventId, HoldId, OrderId, TicketId};
use crate::limits::{
    BLOCK_SEATS_MAX, HOLD_ITEMS_MAX, PAYMENT_CODE_BYTES_MAX, PAYMENT_METHOD_BYTES_MAX,
    PERSON_NAME_CHARS_MAX, PRICE_MAX, REASON_CHARS_MAX,
};
use crate::model::gates::sections_problem;
use crate::model::invalid_field::InvalidField;
use crate::model::orders::order_of;
use crate::model::plan::{AREA_CAPACITY_MAX, AreaIndex, SeatIndex};
use crate::model::pricing::Policy;
use crate::model::tickets::{GATE_CHARS_MAX, GATE_USERS_MAX, SeatChange, TicketAction};
use crate::outcome::Rejection;

const ACKS_MAX: usize = 4096;

/// The event that a command is about.
pub(crate) fn event_of(command: &SeatCommand) -> Option<EventId> {
    match command {
        SeatCommand::SetSale { event, .. }
        | SeatCommand::Hold { event, .. }
        | SeatCommand::Extend { event, .. }
        | SeatCommand::Release { event, .. }
        | SeatCommand::PayBegin { event, .. }
        | SeatCommand::Confirm { event, .. }
        | SeatCommand::PayFail { event, .. }
        | SeatCommand::PayUnknown { event, .. }
        | SeatCommand::Captured { event, .. }
        | SeatCommand::Void { event, .. }
        | SeatCommand::Block { event, .. }
        | SeatCommand::Reservation { event, .. }
        | SeatCommand::ExpireReservations { event, .. }
        | SeatCommand::Ticket { event, .. }
        | SeatCommand::Promo { event, .. }
        | SeatCommand::Reprice { event, .. }
        | SeatCommand::SetTerms { event, .. }
        | SeatCommand::SetDates { event, .. }
        | SeatCommand::Bundle { event, .. }
        | SeatCommand::Import { event, .. }
        | SeatCommand::SetCapacity { event, .. }
        | SeatCommand::SetTypes { event, .. }
        | SeatCommand::SetPolicy { event, .. } => Some(*event),
        SeatCommand::Payment(command) => Some(command.event()),
        SeatCommand::Queue(command) => Some(command.event()),
        SeatCommand::PlanChunk(_)
        | SeatCommand::CreateEvent { .. }
        | SeatCommand::OutboxAck { .. }
        | SeatCommand::Archive(_)
        | SeatCommand::Pulse
        | SeatCommand::Raise(_)
        | SeatCommand::Audited(_) => None,
    }
}

/// Validates a command. `sale` is the event it is about, if that event exists.
///
/// # Errors
/// Only [`Rejection::Malformed`].
pub(crate) fn check(
    command: &SeatCommand,
    sale: Option<&EventSale>,
    feature_level: FeatureLevel,
) -> Result<(), Rejection> {
    let most = second_level::order_tickets_max(feature_level);
    match command {
        SeatCommand::CreateEvent { terms, .. } | SeatCommand::SetTerms { terms, .. } => {
            terms.check()
        }
        SeatCommand::SetCapacity { area, capacity, .. } => check_capacity(*area, *capacity, sale),
        SeatCommand::Hold { event, hold, choice, promo, bounds, replaces, .. } => {
            replaces.as_ref().map_or(Ok(()), |old| check_tickets(&old.tickets, most))?;
            let is_plain = promo.is_none() && replaces.is_none();
            check_reserved_hold(bounds, choice, is_plain, feature_level)?;
            check_hold_slot(*event, *hold)?;
            promo.as_deref().map_or(Ok(()), |code| promos::check_code("/promo", code))?;
            let is_by_staff = bounds.is_in_person || bounds.reservation.is_some();
            check_choice(choice, sale, if is_by_staff { most } else { HOLD_ITEMS_MAX })
        }
        SeatCommand::Extend { event, hold, .. }
        | SeatCommand::Release { event, hold, .. }
        | SeatCommand::SetTypes { event, hold, .. } => check_hold_slot(*event, *hold),
        SeatCommand::PayBegin { event, hold, order, method, .. } => {
            check_hold_slot(*event, *hold)?;
            new_order(*event, *order)?;
            at_most("/method", method, PAYMENT_METHOD_BYTES_MAX)
        }
        SeatCommand::PayFail { event, order, code, .. } => {
            check_order_slot(*event, *order)?;
            at_most("/code", code, PAYMENT_CODE_BYTES_MAX)
        }
        SeatCommand::Confirm { event, order, reference, tender, .. } => {
            tender.map_or(Ok(()), payments::check_tender)?;
            check_order_slot(*event, *order)?;
            at_most("/reference", reference, PAYMENT_METHOD_BYTES_MAX)
        }
        SeatCommand::Payment(command) => payments::check(command, sale, most),
        SeatCommand::Queue(command) => queue::check(command),
        SeatCommand::PayUnknown { event, order, .. }
        | SeatCommand::Captured { event, order, .. } => check_order_slot(*event, *order),
        SeatCommand::Void { tickets, reason, .. } => {
            chars_at_most("/reason", reason, REASON_CHARS_MAX)?;
            check_tickets(tickets, most)
        }
        SeatCommand::Block { seats, reason, .. } => {
            chars_at_most("/reason", reason, REASON_CHARS_MAX)?;
            if seats.is_empty() || seats.len() > BLOCK_SEATS_MAX {
                return Err(malformed(
                    "/seats",
                    format!("{} seats: 1 to {BLOCK_SEATS_MAX} are allowed", seats.len()),
                ));
            }
            check_seats(seats, sale)
        }
        SeatCommand::Reservation { action, .. } => check_reservation(action, sale, most),
        SeatCommand::Ticket { event, action, .. } => check_ticket(*event, action, sale, most),
        SeatCommand::Bundle { action, .. } => bundles::check(action, sale, feature_level),
        SeatCommand::Import { event, action } => import::check(*event, action, sale),
        SeatCommand::Promo { action, .. } => promos::check(action, sale),
        SeatCommand::SetPolicy { policy, price, reason, .. } => {
            check_policy(policy, *price, reason)
        }
        SeatCommand::OutboxAck { acks } => {
            if acks.len() > ACKS_MAX || !acks.is_sorted_by(|left, right| left.0 < right.0) {
                return Err(malformed(
                    "/acks",
                    format!("at most {ACKS_MAX}, ascending by target, without duplicates"),
                ));
            }
            Ok(())
        }
        SeatCommand::SetSale { action: SaleAction::Cancel, coming_dates, .. } => {
            bundles::check_coming(coming_dates.as_deref(), sale)
        }
        SeatCommand::PlanChunk(_)
        | SeatCommand::SetSale { .. }
        | SeatCommand::ExpireReservations { .. }
        | SeatCommand::Reprice { .. }
        | SeatCommand::SetDates { .. }
        | SeatCommand::Archive(_)
        | SeatCommand::Pulse
        | SeatCommand::Raise(_) => Ok(()),
        // Audited commands are unwrapped before validation, so this one is nested in another.
        SeatCommand::Audited(_) => {
            Err(malformed("", "an audited command cannot contain another audited command"))
        }
    }
}

/// `is_plain` is whether the hold has neither a code nor tickets that it replaces.
fn check_reserved_hold(
    bounds: &HoldBounds,
    choice: &Choice,
    is_plain: bool,
    feature_level: FeatureLevel,
) -> Result<(), Rejection> {
    let detail = if bounds.is_by_link() && first_level::has_no_links(feature_level) {
        "only the box office can sell it until the upgrade is finalized"
    } else if bounds.reservation.is_some() && (!is_plain || matches!(choice, Choice::Best { .. })) {
        "list its seats or areas, without best, promo and replaces"
    } else {
        return Ok(());
    };
    Err(malformed("/reservation", detail))
}

pub(crate) fn malformed(pointer: impl Into<String>, detail: impl Into<String>) -> Rejection {
    Rejection::Malformed { pointer: pointer.into(), detail: detail.into() }
}

fn check_hold_slot(event: EventId, hold: HoldId) -> Result<(), Rejection> {
    if event.slot() == hold.slot() {
        Ok(())
    } else {
        Err(malformed("/hold", "a hold's id must carry the slot of its event"))
    }
}

fn check_order_slot(event: EventId, order: OrderId) -> Result<(), Rejection> {
    if event.slot() == order.slot() {
        Ok(())
    } else {
        Err(malformed("/order", "an order's id must carry the slot of its event"))
    }
}

fn new_order(event: EventId, order: OrderId) -> Result<(), Rejection> {
    check_order_slot(event, order)?;
    if order_of(TicketId(order.0)).1 != 0 {
        return Err(malformed(
            "/order",
            "the low 16 bits of an order's id must be zero: they number its tickets",
        ));
    }
    Ok(())
}

fn chars_at_most(pointer: &str, text: &str, most: usize) -> Result<(), Rejection> {
    let count = text.chars().count();
    if count <= most {
        Ok(())
    } else {
        Err(malformed(pointer, format!("{count} characters: at most {most} are allowed")))
    }
}

fn at_most(pointer: &str, text: &str, bytes: usize) -> Result<(), Rejection> {
    if text.len() <= bytes {
        Ok(())
    } else {
        Err(malformed(pointer, format!("{} bytes: at most {bytes} are allowed", text.len())))
    }
}

fn check_reservation(
    action: &ReservationAction,
    sale: Option<&EventSale>,
    most: u32,
) -> Result<(), Rejection> {
    match action {
        ReservationAction::Create { name, .. } if !name.contains(char::is_alphanumeric) => {
            Err(malformed("/name", "enter a name"))
        }
        ReservationAction::Create { name, note, .. } => {
            chars_at_most("/name", name, PERSON_NAME_CHARS_MAX)?;
            chars_at_most("/note", note, REASON_CHARS_MAX)
        }
        ReservationAction::Extend { .. } => Ok(()),
        ReservationAction::Release { seats, areas } => {
            check_choice(&Choice::Chosen { seats: seats.clone(), areas: areas.clone() }, sale, most)
        }
    }
}

fn check_policy(policy: &Policy, price: Option<u64>, reason: &str) -> Result<(), Rejection> {
    chars_at_most("/reason", reason, REASON_CHARS_MAX)?;
    if price.is_some_and(|price| price > PRICE_MAX) {
        return Err(malformed("/price", format!("at most {PRICE_MAX} minor units")));
    }
    policy.invalid_field(price).map_or(Ok(()), |InvalidField { pointer, detail }| {
        Err(malformed(format!("/policy{pointer}"), detail))
    })
}

fn check_capacity(
    area: AreaIndex,
    capacity: u32,
    sale: Option<&EventSale>,
) -> Result<(), Rejection> {
    if sale.is_some_and(|sale| area.0 >= sale.seating.area_count()) {
        return Err(malformed("/area", "the event's plan has no such area"));
    }
    if capacity > AREA_CAPACITY_MAX {
        Err(malformed("/capacity", format!("at most {AREA_CAPACITY_MAX}")))
    } else {
        Ok(())
    }
}

fn check_ticket(
    event: EventId,
    action: &TicketAction,
    sale: Option<&EventSale>,
    most: u32,
) -> Result<(), Rejection> {
    let ticket = match action {
        TicketAction::Scan(scan) => {
            // The code of another event names a ticket that does not exist here. The scan itself
            // reports that.
            return check_gate(&scan.gate);
        }
        TicketAction::Offer { ticket, to: email, .. }
        | TicketAction::Claim { ticket, email, .. }
        | TicketAction::Decline { ticket, email } => {
            if !is_valid_email(email) {
                return Err(malformed("/to", "an e-mail address of at most 254 bytes"));
            }
            ticket
        }
        TicketAction::ChangeSeats(SeatChange { tickets, seats, areas, .. }) => {
            check_tickets(tickets, most)?;
            return check_choice(
                &Choice::Chosen { seats: seats.clone(), areas: areas.clone() },
                sale,
                most,
            );
        }
        TicketAction::ReissueAll { tickets, .. } => return check_tickets(tickets, most),
        TicketAction::EraseReasons { order } => return check_order_slot(event, *order),
        TicketAction::AddScanner { gate, .. } => return check_gate(gate),
        TicketAction::SetGateSections { gate, sections } => {
            return match sections.as_deref().and_then(sections_problem) {
                Some(detail) => Err(malformed("/sections", detail)),
                None => check_gate(gate),
            };
        }
        TicketAction::UndoScan { ticket, .. } => ticket,
        TicketAction::SetGate { gate, users, .. } => {
            check_gate(gate)?;
            if users.len() > GATE_USERS_MAX {
                return Err(malformed(
                    "/users",
                    format!("{} people: at most {GATE_USERS_MAX} are allowed", users.len()),
                ));
            }
            return Ok(());
        }
        TicketAction::Withdraw { ticket, .. } | TicketAction::Reissue { ticket, .. } => ticket,
    };
    if event.slot() == ticket.slot() {
        Ok(())
    } else {
        Err(malformed("/ticket", "a ticket's id must carry the slot of its event"))
    }
}

fn check_gate(name: &str) -> Result<(), Rejection> {
    if name.trim().is_empty() {
        return Err(malformed("/gate", "the gate needs a name"));
    }
    chars_at_most("/gate", name, GATE_CHARS_MAX)
}

fn check_choice(choice: &Choice, sale: Option<&EventSale>, most: u32) -> Result<(), Rejection> {
    match choice {
        Choice::Best { quantity, section, .. } => {
            if *quantity == 0 || *quantity > most {
                return Err(malformed(
                    "/best/quantity",
                    format!("{quantity}: 1 to {most} are allowed"),
                ));
            }
            match (section, sale) {
                (Some(section), Some(sale)) if section.0 >= sale.seating.section_count() => {
                    Err(malformed("/best/section", "the event's plan has no such section"))
                }
                _ => Ok(()),
            }
        }
        Choice::Chosen { seats, areas } => {
            let places = areas.iter().fold(0_u64, |sum, (_, count)| sum + u64::from(*count));
            let items = places.saturating_add(seats.len() as u64);
            if items == 0 && areas.is_empty() {
                return Err(malformed("/seats", "choose at least one seat or place"));
            }
            if items > u64::from(most) {
                return Err(malformed(
                    "/seats",
                    format!("{items} seats and places: at most {most} are allowed"),
                ));
            }
            check_seats(seats, sale)?;
            check_areas(areas, sale)
        }
    }
}

fn check_seats(seats: &[SeatIndex], sale: Option<&EventSale>) -> Result<(), Rejection> {
    if let Some(sale) = sale
        && let Some(place) = seats.iter().position(|&seat| !sale.seating.has_seat(seat))
    {
        return Err(malformed(format!("/seats/{place}"), "the event's plan has no such seat"));
    }
    match first_repeat(seats) {
        Some(place) => Err(malformed(format!("/seats/{place}"), "the seat is listed twice")),
        None => Ok(()),
    }
}

fn check_areas(areas: &[(AreaIndex, u32)], sale: Option<&EventSale>) -> Result<(), Rejection> {
    for (place, (area, count)) in areas.iter().enumerate() {
        if *count == 0 {
            return Err(malformed(format!("/areas/{place}/quantity"), "at least 1"));
        }
        if sale.is_some_and(|sale| area.0 >= sale.seating.area_count()) {
            return Err(malformed(format!("/areas/{place}"), "the event's plan has no such area"));
        }
        if areas[..place].iter().any(|(other, _)| other == area) {
            return Err(malformed(format!("/areas/{place}"), "the area is listed twice"));
        }
    }
    Ok(())
}

fn check_tickets(tickets: &[TicketId], most: u32) -> Result<(), Rejection> {
    let Some(&first) = tickets.first() else {
        return Err(malformed("/tickets", "name at least one ticket"));
    };
    if tickets.len() > most as usize {
        return Err(malformed(
            "/tickets",
            format!("{} tickets: at most {most} are allowed", tickets.len()),
        ));
    }
    if let Some(place) = tickets.iter().position(|&ticket| order_of(ticket).0 != order_of(first).0)
    {
        return Err(malformed(
            format!("/tickets/{place}"),
            "all tickets must belong to the same order",
        ));
    }
    match first_repeat(tickets) {
        Some(place) => Err(malformed(format!("/tickets/{place}"), "the ticket is listed twice")),
        None => Ok(()),
    }
}

/// The index of the first item that is a repeat.
fn first_repeat<T: Ord + Copy>(list: &[T]) -> Option<usize> {
    if list.is_sorted_by(|left, right| left < right) {
        return None;
    }
    let mut seen = BTreeSet::new();
    list.iter().position(|&item| !seen.insert(item))
}
