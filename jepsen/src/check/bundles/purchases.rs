//! Compares the books with what the clients were told. It also finds a seat that had two buyers
//! only for a while, which the final state does not show.

use serde_json::Value;

use super::{Books, SOLD_TWICE, Sale, is_valid, report, seat};
use crate::check::payments::{items, text};
use crate::check::{Anomaly, Verdict};
use crate::history::{Kind, Op};

/// The time in which a buyer certainly had a seat of a date.
struct Claim<'a> {
    seat: usize,
    /// The claim begins with its acknowledgement.
    payment: &'a Op,
    /// When a refund or a cancellation was first requested, in nanoseconds; `u64::MAX` = never.
    until: u64,
}

pub(super) fn check(books: &Books, ops: &[Op]) -> Verdict {
    let mut verdict = Verdict::default();
    for op in ops.iter().filter(|op| op.got["object"] == "order") {
        if books.sales().flat_map(Sale::own_tickets).all(|one| one["order"] != op.got["id"]) {
            let detail = op.got.to_string();
            verdict.anomalies.push(Anomaly::new("lost_purchase", detail, vec![op.index]));
        }
    }
    for sale in books.sales() {
        check_voids(books, sale, ops, &mut verdict);
    }

    for season in &books.seasons {
        let acknowledged =
            |sale: &Sale| sale.own_tickets().filter_map(|ticket| payment(ops, ticket)).count();
        verdict.count("bundles acknowledged", acknowledged(&season.bundle));
        for date in &season.dates {
            verdict.count("single seats acknowledged", acknowledged(date));
            check_claims(&claims(books, &season.bundle, date, ops), date, &mut verdict);
        }
    }
    verdict
}

/// A ticket is void if and only if it was refunded, its capture failed or its event is cancelled.
fn check_voids(books: &Books, sale: &Sale, ops: &[Op], verdict: &mut Verdict) {
    if !sale.is_cancelled && requests(ops, "cancel", &sale.event).any(|op| op.end == Kind::Ok) {
        report(verdict, "lost_cancellation", sale.event.clone());
    }
    for ticket in sale.own_tickets().filter(|_| !sale.is_cancelled) {
        let order = books.order(text(&ticket["order"]));
        let has_failed = order.is_some_and(|order| order["state"] == "capture_failed");
        if is_valid(ticket) && refunds(ops, ticket).any(|op| op.end == Kind::Ok) {
            report(verdict, "lost_refund", ticket.to_string());
        } else if !is_valid(ticket) && !has_failed && refunds(ops, ticket).next().is_none() {
            report(verdict, "ticket_void_without_reason", ticket.to_string());
        }
    }
}

fn claims<'a>(books: &Books, bundle: &Sale, date: &Sale, ops: &'a [Op]) -> Vec<Claim<'a>> {
    // A failed capture frees the seat at a time that no client knows.
    let is_captured =
        |ticket: &&Value| books.payments(&ticket["order"]).any(|one| one.captured > 0);
    let claim = |ticket: &Value| {
        let ends = refunds(ops, ticket).chain(requests(ops, "cancel", &date.event));
        let until = ends.map(|op| op.from).min().unwrap_or(u64::MAX);
        Some(Claim { seat: seat(ticket)?, payment: payment(ops, ticket)?, until })
    };
    bundle.own_tickets().chain(date.own_tickets()).filter(is_captured).filter_map(claim).collect()
}

fn check_claims(claims: &[Claim], date: &Sale, verdict: &mut Verdict) {
    for (index, one) in claims.iter().enumerate() {
        for other in claims[..index].iter().filter(|other| other.seat == one.seat) {
            if one.payment.to.max(other.payment.to) < one.until.min(other.until) {
                let detail = format!("seat {} of {}", one.seat, date.event);
                let ops = vec![other.payment.index, one.payment.index];
                verdict.anomalies.push(Anomaly::new("seat_sold_twice", detail, ops));
                verdict.count(SOLD_TWICE, 1);
            }
        }
    }
}

fn payment<'a>(ops: &'a [Op], ticket: &Value) -> Option<&'a Op> {
    ops.iter().find(|op| op.f == "confirm" && op.got["id"] == ticket["order"])
}

/// The refunds of a ticket, or of its whole order, that were not refused.
fn refunds<'a>(ops: &'a [Op], ticket: &Value) -> impl Iterator<Item = &'a Op> {
    requests(ops, "refund", text(&ticket["order"])).filter(|op| {
        let named = &op.asked["body"]["tickets"];
        named.is_null() || items(named).any(|id| *id == ticket["id"])
    })
}

/// The operations `f` on the object with this id that were not refused.
fn requests<'a>(ops: &'a [Op], f: &str, id: &str) -> impl Iterator<Item = &'a Op> {
    ops.iter()
        .filter(move |op| op.f == f && op.end != Kind::Fail && text(&op.asked["path"]).contains(id))
}
