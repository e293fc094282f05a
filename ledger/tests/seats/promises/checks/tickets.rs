//! Promise 1: a ticket becomes void only by an action that names it, its whole order or its event.
//! And no seat has two valid tickets.

use boxoffice_ledger::command::{ImportAction, PaymentCommand, SeatCommand};
use boxoffice_ledger::ids::TicketId;
use boxoffice_ledger::model::orders::{Actor, DisputeState, Order, TicketPlace, order_of};
use boxoffice_ledger::states::{RefundState, SaleState};

use super::bundles::is_open;
use super::{Checked, Step, Theatre, require};
use crate::promises::provider::Refund;
use crate::render::{order_name, ticket_name};

pub fn check_step(theatre: &Theatre, step: &Step<'_>) -> Checked {
    for (old, new) in step.changed_orders() {
        for ((id, was), is) in old.tickets().zip(new.tickets.iter()) {
            require!(
                was.void == is.void || (is.void && is_named(theatre, step, id)),
                "a ticket becomes void only by an action that names it",
                "nobody named {}",
                ticket_name(id)
            );
        }
    }
    check_places(step)
}

fn check_places(step: &Step<'_>) -> Checked {
    let tickets = step.after.orders().flat_map(|order| order.tickets.iter());
    let places: Vec<_> = tickets.filter(|one| !one.void).map(|one| one.place).collect();
    for place in &places {
        let count = places.iter().filter(|other| *other == place).count() as u32;
        let room = match place {
            TicketPlace::Seat(_) => 1,
            TicketPlace::Area(area) => step.after.area_counts()[usize::from(area.0)].total(),
        };
        require!(count <= room, "no seat has two valid tickets", "{place:?} has {count}");
    }
    Ok(())
}

pub fn check_settled(theatre: &Theatre, order: &Order) -> Checked {
    let Some(payment) = theatre.provider.payments.get(&order.id) else { return Ok(()) };
    // One that settles a waiting refund names the tickets of that refund.
    let is_extra = |last: &Refund| {
        let known = order.refunds.iter().find(|one| *one.reference == format!("re_{}", last.name));
        last.is_from_dashboard() && known.is_none_or(|known| known.by == Actor::Provider)
    };
    let is_emptied = payment.left() == 0 && payment.refunds.last().is_some_and(is_extra);
    // After a failed refund, the one in the dashboard may only repeat it.
    let has_failed = order.refunds.iter().any(|refund| refund.state == RefundState::Failed);
    let is_all_back = (is_emptied && !has_failed) || payment.charged_back() > 0;
    require!(
        !(is_all_back && order.has_valid_ticket()),
        "a full refund at the provider or a lost dispute voids the tickets",
        "{} has a valid one",
        order_name(order.id)
    );
    Ok(())
}

fn is_named(theatre: &Theatre, step: &Step<'_>, ticket: TicketId) -> bool {
    if let Some(offer) = theatre.books.exchange_of(step.command) {
        return offer.tickets.contains(&ticket);
    }
    // `returns` checks each date of a bundle's own ticket.
    if step.before.bundle().is_some() {
        return true;
    }
    let (own, ordinal) = order_of(ticket);
    match step.command {
        SeatCommand::Bundle { .. } => {
            let origin = theatre.order(own).bundle.as_ref();
            origin.is_some_and(|of| !is_open(theatre, of, usize::from(ordinal), step.date))
        }
        SeatCommand::Import { action: ImportAction::Orders { orders, .. }, .. } => {
            let is_own = |number, at| step.before.imported_ticket(number, at) == Some(ticket);
            let buyer = step.before.order_ref(own).unwrap().user;
            orders.iter().any(|order| {
                let passed_on = order.paid.iter().filter(|row| row.buyer != buyer);
                let mut ended = passed_on.map(|row| &row.position).chain(&order.unpaid);
                ended.any(|at| is_own(&order.number, *at))
            })
        }
        SeatCommand::Void { tickets, .. } => tickets.contains(&ticket),
        SeatCommand::Payment(command) => match command {
            PaymentCommand::Refund { order, tickets, amount: None, .. } if tickets.is_empty() => {
                *order == own
            }
            PaymentCommand::Refund { tickets, .. } => tickets.contains(&ticket),
            PaymentCommand::RefundNext { .. } => step.before.state() == SaleState::Cancelled,
            PaymentCommand::CaptureFailed { order, .. }
            | PaymentCommand::Dispute { order, state: DisputeState::Lost, .. } => *order == own,
            PaymentCommand::RefundsReported { order, .. } if *order == own => {
                theatre.provider.payments[order].was_emptied
                    || theatre.books.accounts[order].has_old_goodwill
            }
            _ => false,
        },
        _ => false,
    }
}
