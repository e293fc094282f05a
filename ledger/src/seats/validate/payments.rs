//! Validation of commands about money.

use alloc::format;

use super::{at_most, bundles, chars_at_most, check_order_slot, check_tickets, malformed};
use crate::command::PaymentCommand;
use crate::ids::{OrderId, TicketId};
use crate::limits::{
    PAYMENT_CODE_BYTES_MAX, PAYMENT_METHOD_BYTES_MAX, PAYMENT_URL_BYTES_MAX, REASON_CHARS_MAX,
    REFUND_ORDERS_MAX, REPORTS_MAX,
};
use crate::model::orders::{RefundReport, Tender, order_of};
use crate::outcome::Rejection;
use crate::seats::event::EventSale;

/// See `check` in the parent module.
pub(super) fn check(
    command: &PaymentCommand,
    sale: Option<&EventSale>,
    most: u32,
) -> Result<(), Rejection> {
    match command {
        PaymentCommand::Note { event, order, reference, action, .. } => {
            check_order_slot(*event, *order)?;
            at_most("/reference", reference, PAYMENT_METHOD_BYTES_MAX)?;
            action.as_deref().map_or(Ok(()), |url| at_most("/action", url, PAYMENT_URL_BYTES_MAX))
        }
        PaymentCommand::Queue { event, order, .. }
        | PaymentCommand::EndExchange { event, order, .. }
        | PaymentCommand::Voided { event, order, .. } => check_order_slot(*event, *order),
        PaymentCommand::RefundsReported { event, order, refunds, .. } => {
            check_order_slot(*event, *order)?;
            check_reports(refunds)
        }
        PaymentCommand::CloseDebt { event, order, reason, .. } => {
            check_order_slot(*event, *order)?;
            chars_at_most("/reason", reason, REASON_CHARS_MAX)
        }
        PaymentCommand::CaptureFailed { event, order, code, .. }
        | PaymentCommand::RefundRefused { event, order, code, .. } => {
            check_order_slot(*event, *order)?;
            at_most("/code", code, PAYMENT_CODE_BYTES_MAX)
        }
        PaymentCommand::Refund { event, order, tickets, amount, reason, dates, .. } => {
            check_order_slot(*event, *order)?;
            chars_at_most("/reason", reason, REASON_CHARS_MAX)?;
            match dates {
                Some(dates) => bundles::check_dates(dates, sale)?,
                None if *amount == Some(0) => {
                    return Err(malformed("/amount", "at least 1 minor unit"));
                }
                None => (),
            }
            check_refund(*order, tickets, most)
        }
        PaymentCommand::SellInPerson { event, hold, order, sale, .. } => {
            check_tender(sale.tender)?;
            super::check_hold_slot(*event, *hold).and(super::new_order(*event, *order))
        }
        PaymentCommand::RefundReplaced { tickets, .. } => check_tickets(tickets, most),
        PaymentCommand::RefundNext { limit, .. } => check_order_count("/limit", *limit as usize),
        PaymentCommand::RepeatRefunds { orders, .. } => check_order_count("/orders", orders.len()),
        PaymentCommand::Dispute { event, order, dispute, coming_dates, .. } => {
            bundles::check_coming(coming_dates.as_deref(), sale)?;
            check_order_slot(*event, *order)?;
            at_most("/dispute", dispute, PAYMENT_METHOD_BYTES_MAX)
        }
    }
}

pub(super) fn check_order_count(pointer: &str, count: usize) -> Result<(), Rejection> {
    match count {
        1..=REFUND_ORDERS_MAX => Ok(()),
        _ => Err(malformed(pointer, format!("{count}: 1 to {REFUND_ORDERS_MAX} are allowed"))),
    }
}

fn check_reports(reports: &[RefundReport]) -> Result<(), Rejection> {
    if reports.len() > REPORTS_MAX {
        return Err(malformed(
            "/refunds",
            format!("{}: at most {REPORTS_MAX} are allowed", reports.len()),
        ));
    }
    reports.iter().try_for_each(|report| {
        if report.reference.is_empty() || report.amount == 0 {
            return Err(malformed("/refunds", "each needs a reference and an amount"));
        }
        at_most("/refunds/reference", &report.reference, PAYMENT_METHOD_BYTES_MAX)?;
        at_most("/refunds/code", &report.code, PAYMENT_CODE_BYTES_MAX)
    })
}

fn check_refund(order: OrderId, tickets: &[TicketId], most: u32) -> Result<(), Rejection> {
    if tickets.is_empty() {
        return Ok(());
    }
    if let Some(place) = tickets.iter().position(|&ticket| order_of(ticket).0 != order) {
        return Err(malformed(format!("/tickets/{place}"), "the ticket belongs to another order"));
    }
    check_tickets(tickets, most)
}

pub(super) fn check_tender(tender: Tender) -> Result<(), Rejection> {
    match tender {
        Tender::Bundle => Err(malformed("/tender", "a hold cannot be paid with a bundle")),
        Tender::Imported => Err(malformed("/tender", "only an import makes imported orders")),
        Tender::Cash | Tender::Terminal | Tender::Free | Tender::Paypal => Ok(()),
    }
}
