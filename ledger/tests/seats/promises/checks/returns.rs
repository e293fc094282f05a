//! Promises 1 and 9 for the parts of a bundle's ticket: a part ends only by an action that names
//! it, and comes back once, at its share of the price.

use boxoffice_ledger::command::{PaymentCommand, SeatCommand};
use boxoffice_ledger::ids::{EventId, TicketId};
use boxoffice_ledger::model::bundles::BundleTerms;
use boxoffice_ledger::model::orders::{DisputeState, Order, Refund, Return, order_of};
use boxoffice_ledger::states::RefundState;

use super::{Checked, Step, Theatre, require};
use crate::dates::{Date, number_of};
use crate::render::{order_name, ticket_name};

pub fn check_step(theatre: &Theatre, step: &Step<'_>) -> Checked {
    let Some(terms) = step.before.bundle() else { return Ok(()) };
    for (old, new) in step.changed_orders() {
        for (ordinal, (id, _)) in old.tickets().enumerate() {
            let [before, after] = [old, new].map(|order| order.open_parts(terms, ordinal));
            require!((after - before).is_empty(), "a part ends for good", "{}", ticket_name(id));
            for date in terms.dates_in(before - after) {
                require!(
                    is_named(theatre, step, id, date),
                    "a part ends only by an action that names it",
                    "nobody named date {} of {}",
                    number_of(date),
                    ticket_name(id)
                );
            }
        }
    }
    step.new_refunds().try_for_each(|(order, refund)| check_amount(step, terms, order, refund))
}

pub fn check_settled(theatre: &Theatre, bundle: Date) -> Checked {
    let sale = theatre.dates.sale(bundle);
    let Some(terms) = sale.bundle() else { return Ok(()) };
    for order in sale.orders() {
        let mut open = terms.dates_in(order.open_dates(terms));
        require!(
            !open.any(|date| is_called_off(theatre, bundle, date)),
            "the part of a cancelled date comes back",
            "{} still has one",
            order_name(order.id)
        );

        // A refund that a restore has lost must not be paid again either.
        let back: u64 = order.returns().map(|one| share(terms, order, one).1).sum();
        let returns = order.refunds.iter().filter(|one| one.returned.is_some());
        let paid: u64 = returns.map(|one| one.amount).sum();
        require!(paid <= back, "a part comes back once", "{} got {paid}", order_name(order.id));
    }
    Ok(())
}

/// `order` is as it was before the refund.
fn check_amount(step: &Step<'_>, terms: &BundleTerms, order: &Order, refund: &Refund) -> Checked {
    let Some(returned) = &refund.returned else { return Ok(()) };
    let is_open = |at| (returned.dates_of(at) - order.open_parts(terms, at)).is_empty();
    let name = order_name(order.id);
    require!((0..order.tickets.len()).all(is_open), "a part comes back once", "{name}");

    let (least, most) = share(terms, order, returned);
    let is_plain = |one: &Refund| one.returned.is_some() && one.state != RefundState::Failed;
    let may_be_less = step.has_chosen_amount() || !order.refunds.iter().all(is_plain);
    require!(
        refund.amount <= most && (refund.amount >= least || may_be_less),
        "a date comes back at its share of the price",
        "{name} got {}, not {least} to {most}",
        refund.amount
    );
    Ok(())
}

/// The share that the returned dates have of the prices, with each part rounded down, and up.
fn share(terms: &BundleTerms, order: &Order, returned: &Return) -> (u64, u64) {
    let total: u64 = terms.weights.iter().sum();
    let mut sums = (0, 0);
    for (ordinal, ticket) in order.tickets.iter().enumerate() {
        for at in (0..terms.dates.len()).filter(|at| returned.dates_of(ordinal).has(*at)) {
            sums.0 += ticket.price * terms.weights[at] / total;
            sums.1 += (ticket.price * terms.weights[at]).div_ceil(total);
        }
    }
    sums
}

/// Whether the date is cancelled, or was still to come when the bundle was.
fn is_called_off(theatre: &Theatre, bundle: Date, date: EventId) -> bool {
    theatre.dates.is_cancelled(number_of(date))
        || theatre.books.called_off.get(&bundle).is_some_and(|coming| coming.contains(&date))
}

fn is_named(theatre: &Theatre, step: &Step<'_>, ticket: TicketId, date: EventId) -> bool {
    let (own, ordinal) = order_of(ticket);
    let SeatCommand::Payment(command) = step.command else { return false };
    match command {
        PaymentCommand::Refund { order, tickets, dates: Some(dates), .. } => {
            *order == own
                && (tickets.is_empty() || tickets.contains(&ticket))
                && dates.contains(&date)
        }
        PaymentCommand::RefundNext { .. } => is_called_off(theatre, step.date, date),
        PaymentCommand::CaptureFailed { order, .. }
        | PaymentCommand::Dispute { order, state: DisputeState::Lost, .. } => *order == own,
        PaymentCommand::RefundsReported { order, refunds, .. } if *order == own => {
            let terms = step.before.bundle().unwrap();
            let mut carried = refunds.iter().filter_map(|one| one.parts.as_ref());
            theatre.provider.payments[order].was_emptied
                || carried
                    .any(|parts| terms.dates_in(parts[usize::from(ordinal)]).any(|one| one == date))
        }
        _ => false,
    }
}
