//! Passes a command about one event to the rule of its area.

use super::booking::hold::Buyer;
use super::payments::pay::Decision;
use super::payments::refund_quote::RefundRequest;
use super::transaction::Transaction;
use crate::command::{PaymentCommand, SeatCommand};
use crate::ids::{OrderId, RefundId};
use crate::model::orders::order_of;
use crate::outcome::{Rejection, Reply, SeatOutcome};
use crate::time::Millis;

/// Runs a command about one event's sale.
pub(super) fn run(tx: &mut Transaction<'_>, command: &SeatCommand) -> Decision {
    match command {
        SeatCommand::SetSale { action, coming_dates, .. } => {
            new(tx.move_sale(*action, coming_dates.as_deref().unwrap_or_default()))
        }
        SeatCommand::Hold { hold, user, choice, expect_total, promo, bounds, replaces, .. } => {
            let buyer = Buyer {
                hold: *hold,
                user: *user,
                expect_total: *expect_total,
                bounds: *bounds,
                is_offer: false,
                replaces: replaces.clone().map(Into::into),
            };
            new(tx.hold(&buyer, choice, promo.as_deref()))
        }
        SeatCommand::Extend { hold, actor, .. } => new(tx.extend(*hold, *actor)),
        SeatCommand::Release { hold, actor, .. } => new(tx.release(*hold, *actor)),
        SeatCommand::PayBegin { hold, user, order, attempt, method, expect_total, .. } => {
            new(tx.pay_begin(*hold, *user, *order, *attempt, method, *expect_total))
        }
        SeatCommand::Confirm { order, attempt, authorized, reference, card, tender, .. } => {
            tx.confirm(*order, *attempt, *authorized, reference, *card, *tender)
        }
        SeatCommand::PayFail { order, attempt, code, .. } => tx.pay_fail(*order, *attempt, code),
        SeatCommand::PayUnknown { order, attempt, .. } => tx.pay_unknown(*order, *attempt),
        SeatCommand::Captured { order, attempt, .. } => tx.mark_captured(*order, *attempt),
        SeatCommand::Void { request, tickets, actor, reason, block, .. } => {
            new(tx.refund(&RefundRequest {
                order: tickets.first().map_or(OrderId(0), |&ticket| order_of(ticket).0),
                refund: RefundId(request.id.0),
                tickets,
                amount: None,
                actor: *actor,
                reason,
                block: *block,
                until: None,
                step: 0,
                dates: None,
            }))
        }
        SeatCommand::Payment(command) => run_payment(tx, command),
        SeatCommand::Reservation { id, action, .. } => new(tx.reservation_action(*id, action)),
        SeatCommand::ExpireReservations { until, .. } => {
            tx.expire_reservations(*until);
            new(Ok(SeatOutcome::Done))
        }
        SeatCommand::Block { seats, action, .. } => new(tx.block(seats, *action)),
        SeatCommand::Ticket { action, .. } => tx.ticket_action(action),
        SeatCommand::Promo { action, .. } => new(tx.promo_action(action)),
        SeatCommand::Reprice { level, version, from, .. } => {
            new(tx.reprice(*level, *version, *from))
        }
        SeatCommand::SetPolicy { level, policy, reason, price, .. } => {
            new(tx.set_policy(*level, policy, *price, reason))
        }
        SeatCommand::SetTerms { terms, start, .. } => {
            Ok(Reply::first(tx.correct_terms(terms, *start)))
        }
        SeatCommand::SetDates { dates, moved, .. } => Ok(Reply::first(tx.set_dates(dates, moved))),
        SeatCommand::SetCapacity { area, capacity, .. } => {
            tx.sale.check_not_borrowing()?;
            new(tx.set_capacity(*area, *capacity))
        }
        SeatCommand::SetTypes { hold, user, types, bounds, .. } => {
            new(tx.set_types(*hold, *user, types, bounds))
        }
        SeatCommand::Bundle { action, .. } => new(tx.bundle_action(action)),
        SeatCommand::Import { action, .. } => tx.import_action(action),
        SeatCommand::Queue(command) => tx.queue_command(command),
        SeatCommand::PlanChunk(_)
        | SeatCommand::CreateEvent { .. }
        | SeatCommand::OutboxAck { .. }
        | SeatCommand::Archive(_)
        | SeatCommand::Pulse
        | SeatCommand::Raise(_)
        | SeatCommand::Audited(_) => Ok(Reply::first(SeatOutcome::Done)),
    }
}

/// Runs a command about money.
fn run_payment(tx: &mut Transaction<'_>, command: &PaymentCommand) -> Decision {
    match command {
        PaymentCommand::Note { order, attempt, reference, action, bank_time_ms, .. } => tx
            .record_reference(
                *order,
                *attempt,
                reference,
                action.as_deref().map(|url| (url, Millis(*bank_time_ms))),
            ),
        PaymentCommand::Queue { order, attempt, .. } => tx.queue_attempt(*order, *attempt),
        PaymentCommand::Voided { order, attempt, .. } => tx.mark_voided(*order, *attempt),
        PaymentCommand::CaptureFailed { order, attempt, code, .. } => {
            tx.mark_capture_failed(*order, *attempt, code)
        }
        PaymentCommand::Refund {
            order,
            refund,
            tickets,
            amount,
            actor,
            reason,
            block,
            until,
            step,
            dates,
            ..
        } => new(tx.refund(&RefundRequest {
            order: *order,
            refund: *refund,
            tickets,
            amount: *amount,
            actor: *actor,
            reason,
            block: *block,
            until: *until,
            step: *step,
            dates: dates.as_deref(),
        })),
        PaymentCommand::RefundsReported { order, refunds, .. } => {
            tx.record_refunds(*order, refunds)
        }
        PaymentCommand::RefundRefused { order, refund, amount, code, try_number, .. } => {
            tx.record_refusal(*order, *refund, *amount, code, *try_number)
        }
        PaymentCommand::RepeatRefunds { orders, staff, .. } => {
            Ok(tx.repeat_refunds(orders, *staff))
        }
        PaymentCommand::CloseDebt { order, refund, staff, reason, is_paid, .. } => {
            new(tx.close_debt(*order, *refund, *staff, reason, *is_paid))
        }
        PaymentCommand::SellInPerson { hold, order, buyer, sale, expect_total, .. } => {
            new(tx.sell_in_person(*hold, *order, *buyer, *sale, *expect_total))
        }
        PaymentCommand::RefundReplaced {
            tickets, buyer, by, has_new_tickets, until, step, ..
        } => tx.refund_replaced(
            RefundRequest::of_buyer(*buyer, tickets, Some(*until), *step),
            *by,
            *has_new_tickets,
        ),
        PaymentCommand::EndExchange { order, state, refund, .. } => {
            tx.end_exchange(*order, *state, *refund)
        }
        PaymentCommand::RefundNext { limit, step, .. } => new(tx.refund_next(*limit, *step)),
        PaymentCommand::Dispute { order, dispute, state, amount, coming_dates, .. } => {
            let coming = coming_dates.as_deref().unwrap_or_default();
            tx.record_dispute(*order, dispute, *state, *amount, coming)
        }
    }
}

fn new(result: Result<SeatOutcome, Rejection>) -> Decision {
    result.map(Reply::first)
}
