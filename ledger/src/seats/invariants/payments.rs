//! An order's money, attempts, refunds and tickets fit its state, and no money is lost or created.

use alloc::collections::BTreeSet;
use alloc::format;

use super::Check;
use crate::model::orders::{
    ATTEMPTS_MAX, Attempt, DISPUTES_MAX, IncludedFee, Order, Refund, tax_parts,
};
use crate::seats::event::EventSale;
use crate::seats::records::Hold;
use crate::states::{AttemptState, OrderState, RefundState};

pub(super) fn check(sale: &EventSale, order: &Order) -> Check {
    check_attempts(order)?;
    check_parts(sale, order)?;
    must!(
        order.disputes.len() <= DISPUTES_MAX,
        "{} disputes, more than the limit",
        order.disputes.len()
    );
    match order.state {
        OrderState::AwaitingPayment | OrderState::Failed => check_unpaid(sale, order),
        OrderState::CaptureFailed => check_uncaptured(order),
        OrderState::Confirmed
        | OrderState::PartiallyRefunded
        | OrderState::Refunded
        | OrderState::RefundOwed
        | OrderState::RefundWrittenOff
        | OrderState::ChargedBack => check_confirmed(sale, order),
    }
}

fn last(order: &Order) -> Option<AttemptState> {
    order.attempts.last().map(|last| last.state)
}

/// At most one attempt is live, and all earlier ones have failed.
fn check_attempts(order: &Order) -> Check {
    must!(
        order.attempts.len() <= ATTEMPTS_MAX,
        "{} attempts, more than the limit",
        order.attempts.len()
    );
    let mut earlier = order.attempts.iter().rev().skip(1);
    must!(earlier.all(|attempt| attempt.state == AttemptState::Failed), "two attempts are live");
    let ids: BTreeSet<_> = order.attempts.iter().map(|attempt| attempt.id).collect();
    must!(ids.len() == order.attempts.len(), "a duplicate attempt");
    let can_be_cancelled =
        |attempt: &Attempt| attempt.state == AttemptState::Failed && !attempt.reference.is_empty();
    must!(
        order.attempts.iter().filter(|attempt| attempt.must_cancel).all(can_be_cancelled),
        "an attempt to cancel has not failed"
    );
    let waits = |state| state == AttemptState::RequiresAction;
    must!(
        order.attempts.iter().all(|attempt| waits(attempt.state) == attempt.action.is_some()),
        "an attempt's action does not match its state"
    );
    Ok(())
}

/// A part ends once, and a valid ticket has one that is open. Only a bundle has parts.
fn check_parts(sale: &EventSale, order: &Order) -> Check {
    let Some(terms) = sale.bundle() else {
        must!(order.returns().next().is_none(), "it has a return, but is no bundle's");
        return Ok(());
    };
    for (ordinal, ticket) in order.tickets.iter().enumerate() {
        let mut open = terms.all_dates();
        for dates in order.returns().map(|one| one.dates_of(ordinal)) {
            must!((dates - open).is_empty(), "a part of ticket {ordinal} has ended twice");
            open = open - dates;
        }
        must!(ticket.void || !open.is_empty(), "ticket {ordinal} is valid for no date");
    }
    Ok(())
}

/// Before its confirmation an order has no tickets and has taken no money.
fn check_unpaid(sale: &EventSale, order: &Order) -> Check {
    let live = order.attempts.last().is_some_and(|last| last.is_live());
    let none = order.tickets.is_empty()
        && order.receipt.serial == 0
        && order.refunded == 0
        && order.refunds.is_empty();
    must!(none, "tickets or refunds before its confirmation");
    must!(
        live || matches!(last(order), None | Some(AttemptState::Failed)),
        "payment before its confirmation"
    );
    must!(order.state != OrderState::Failed || !live, "it failed, but an attempt is still open");
    let held = sale.hold_of(order).is_some_and(Hold::is_live);
    must!(
        held == (order.state == OrderState::AwaitingPayment),
        "{:?} does not match the state of its hold",
        order.state
    );
    Ok(())
}

/// The reserved money could not be captured, so nothing of the order is left.
fn check_uncaptured(order: &Order) -> Check {
    must!(
        last(order) == Some(AttemptState::CaptureFailed),
        "its last attempt has no failed capture"
    );
    must!(
        !order.has_valid_ticket() && order.receipt.serial > 0 && order.refunded == 0,
        "an uncaptured order has valid tickets or refunded money, or no receipt"
    );
    must!(
        order.refunds.iter().all(|refund| refund.state != RefundState::Requested),
        "an uncaptured order has an open refund"
    );
    must!(
        order.takings() == Default::default(),
        "the sale of an uncaptured order was not reversed"
    );
    Ok(())
}

/// The amount paid equals the value of the valid tickets, plus what was refunded, plus what was
/// kept.
fn check_confirmed(sale: &EventSale, order: &Order) -> Check {
    let paid = matches!(
        last(order),
        Some(AttemptState::Authorized | AttemptState::Captured | AttemptState::Voided)
    );
    must!(
        paid == (order.total > 0 && order.in_person.is_none()),
        "its payment does not match its total"
    );
    let is_kept_from_provider = order.attempts.is_empty()
        && order.refunds.iter().all(|refund| refund.state != RefundState::Requested);
    must!(
        order.in_person.is_none() || is_kept_from_provider,
        "it was sold in person, but the provider is involved"
    );
    let takings = order.takings();
    must!(
        order.net().max(0) == order.refundable() as i64
            && takings.net() == if order.import.is_some() { 0 } else { order.net() },
        "its movements add up to {}, not {}",
        order.net(),
        order.refundable()
    );
    check_fee_and_tax(order)?;
    must!(
        (order.receipt.serial > 0) == order.bundle.is_none() && !order.tickets.is_empty(),
        "confirmed without receipt or tickets"
    );
    let value = |void: bool| {
        order
            .tickets
            .iter()
            .filter(|ticket| ticket.void == void)
            .map(|ticket| i128::from(ticket.price))
            .sum::<i128>()
    };
    must!(
        value(true) + value(false) == i128::from(order.total),
        "its tickets do not add up to its total"
    );
    must!(order.refunded <= order.total, "{} of {} refunded", order.refunded, order.total);
    let mut voided = BTreeSet::new();
    let mut given = 0;
    let mut kept = 0;
    for refund in &order.refunds {
        let cost = check_refund(order, refund, &mut voided)
            .map_err(|what| format!("refund {}: {what}", refund.id))?;
        let moved = if refund.state == RefundState::Failed { 0 } else { i128::from(refund.amount) };
        given += moved;
        kept += cost - moved;
    }
    if order.state == OrderState::ChargedBack {
        must!(!order.has_valid_ticket(), "charged back, but a ticket is valid");
    } else {
        must!(
            voided.len() == order.tickets.iter().filter(|ticket| ticket.void).count(),
            "a ticket is void without a refund"
        );
        must!(
            i128::from(order.total) - given == value(false) + kept,
            "the amount kept, {kept}, does not add up"
        );
    }
    must!(
        given == i128::from(order.refunded),
        "{} refunded, but its refunds add up to {given}",
        order.refunded
    );
    must!(order.state == order.state_by_refunds(), "{:?} does not match its refunds", order.state);
    for (id, ticket) in order.tickets() {
        let moves = sale.book.holders.get(&id).map_or(0, |holder| holder.moves);
        must!(
            ticket.epoch == 1 + u32::from(ticket.void) + moves,
            "epoch {} of {id} does not match {moves} transfers",
            ticket.epoch
        );
    }

    let open = order.refunds.iter().any(|refund| refund.state == RefundState::Requested);
    must!(
        last(order) != Some(AttemptState::Voided) || (order.is_fully_refunded() && !open),
        "voided, but not fully refunded"
    );
    Ok(())
}

/// Each ticket has earned the fee that its net amount allows. Tax is rounded once for each rate.
fn check_fee_and_tax(order: &Order) -> Check {
    must!(order.fee.is_none() || order.is_sold_here(), "it has a fee, but was sold elsewhere");
    for (ticket, takings) in order.tickets.iter().zip(order.takings_by_ticket()) {
        let due = order.fee.as_ref().map_or(0, |fee| fee.earned(ticket.price, takings.net()));
        must!(takings.fee() == due, "a ticket has earned a fee of {}, not {due}", takings.fee());
    }

    let takings = order.takings();
    let fee = IncludedFee { amount: takings.fee().unsigned_abs(), tax: order.fee_rate() };
    must!(fee.amount <= order.refundable(), "its fee is more than its net amount");
    let parts = tax_parts(order.refundable(), order.tax, Some(fee));
    must!(
        takings.tax == parts.iter().map(|part| part.tax as i64).sum::<i64>()
            && takings.fee_tax() == fee.tax.included_in(fee.amount) as i64,
        "the tax of its movements does not add up"
    );
    Ok(())
}

/// A refund's tickets are void, and no other refund has them. Returns their total price.
fn check_refund(
    order: &Order,
    refund: &Refund,
    voided: &mut BTreeSet<u16>,
) -> Result<i128, alloc::string::String> {
    must!(refund.tickets.is_sorted_by(|left, right| left < right), "its tickets are out of order");
    let mut cost = 0;
    for &ordinal in &refund.tickets {
        let ticket = order.tickets.get(usize::from(ordinal)).filter(|ticket| ticket.void);
        let Some(ticket) = ticket else { return Err(format!("ticket {ordinal} is not void")) };
        must!(voided.insert(ordinal), "ticket {ordinal} was refunded twice");
        cost += i128::from(ticket.price);
    }

    must!(
        refund.owed <= if refund.state == RefundState::Failed { refund.amount } else { 0 },
        "{} of it is owed",
        refund.owed
    );
    must!(
        refund.state == RefundState::Done || refund.amount > 0,
        "a refund of 0 is {:?}",
        refund.state
    );
    Ok(cost)
}
