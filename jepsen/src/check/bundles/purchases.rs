//! Compares the books with what the clients were told. It also finds a seat that had two buyers
//! only for a while, which the final state does not show.

use serde_json::Value;

use super::{Books, NOT_FOR_SALE, SOLD_TWICE, Sale, Season, report, seat};
use crate::check::payments::{items, text};
use crate::check::{Anomaly, Verdict};
use crate::history::{Kind, Op};

/// The time in which a buyer certainly had a seat of a date.
struct Claim<'a> {
    seat: usize,
    /// A payment or a move. The claim begins with its acknowledgement.
    start: &'a Op,
    /// When a request that may end it was first sent, in nanoseconds; `u64::MAX` = never.
    until: u64,
}

pub(super) fn check(books: &Books, ops: &[Op]) -> Verdict {
    let mut verdict = Verdict::default();
    for op in ops.iter().filter(|op| op.f == "confirm" && op.got["object"] == "order") {
        if books.sales().flat_map(Sale::own_tickets).all(|one| one["order"] != op.got["id"]) {
            let detail = op.got.to_string();
            verdict.anomalies.push(Anomaly::new("lost_purchase", detail, vec![op.index]));
        }
    }

    for season in &books.seasons {
        let acknowledged =
            |sale: &Sale| sale.own_tickets().filter_map(|ticket| payment(ops, ticket)).count();
        verdict.count("bundles acknowledged", acknowledged(&season.bundle));
        verdict.count("single dates returned", single_returns(season, ops));
        check_give_backs(&season.bundle, ops, &mut verdict);
        for date in &season.dates {
            verdict.count("single seats acknowledged", acknowledged(date));
            if !date.is_cancelled {
                check_voids(books, season, date, ops, &mut verdict);
            }
            check_moves(season, date, ops, &mut verdict);
            check_claims(&claims(books, season, date, ops), date, &mut verdict);
        }
    }
    verdict
}

/// A ticket no longer admits on a date that takes place if and only if it was refunded for that
/// date, or its capture failed.
fn check_voids(books: &Books, season: &Season, date: &Sale, ops: &[Op], verdict: &mut Verdict) {
    if requests(ops, "cancel", &date.event).any(is_ok) {
        report(verdict, "lost_cancellation", date.event.clone());
    }
    for ticket in season.bundle.own_tickets().chain(date.own_tickets()) {
        let order = books.order(text(&ticket["order"]));
        let has_failed = order.is_some_and(|order| order["state"] == "capture_failed");
        let refunds = refunds(ops, season, date, ticket);
        let detail = || format!("{ticket} on {}", date.event);
        if season.is_open(ticket, date) {
            if refunds.into_iter().any(is_ok) {
                report(verdict, "lost_refund", detail());
            }
        } else if refunds.is_empty() && !has_failed {
            report(verdict, "ticket_void_without_reason", detail());
        }
    }
}

/// The number of acknowledged refunds that name a date, or a date's order from the bundle.
fn single_returns(season: &Season, ops: &[Op]) -> usize {
    let refunds = |order: &Value| Vec::from_iter(requests(ops, "refund", text(&order["id"])));
    let own = season.bundle.orders.iter().flat_map(refunds);
    let of_dates = season.dates.iter().flat_map(|date| &date.orders);
    let forwarded = of_dates.filter(|order| order["bundle"].is_object()).flat_map(refunds);
    own.filter(|op| op.asked["body"]["dates"].is_array())
        .chain(forwarded)
        .filter(|op| is_ok(op))
        .count()
}

/// Each request names one seat, which the bundle must never sell afterwards.
fn check_give_backs(bundle: &Sale, ops: &[Op], verdict: &mut Verdict) {
    for op in requests(ops, "give_back", &bundle.event).filter(|op| is_ok(op)) {
        verdict.count("seats given back", 1);
        if named_seat(op).is_some_and(|seat| bundle.seats.get(seat) != Some(&NOT_FOR_SALE)) {
            let detail = op.asked.to_string();
            verdict.anomalies.push(Anomaly::new("lost_give_back", detail, vec![op.index]));
        }
    }
}

/// A subscriber has the seat of their bundle, unless staff have moved them to another.
fn check_moves(season: &Season, date: &Sale, ops: &[Op], verdict: &mut Verdict) {
    for ticket in &date.tickets {
        let Some(own) = season.origin(date, ticket) else { continue };
        let moves = Vec::from_iter(about(ops, "move", ticket));
        let is_moved = moves.iter().any(|op| is_ok(op));
        verdict.count("subscribers moved", is_moved.into());
        if moves.iter().any(|op| named_seat(op) == seat(ticket)) {
            continue;
        }
        if is_moved {
            report(verdict, "lost_move", ticket.to_string());
        } else if seat(ticket) != seat(own) {
            report(verdict, "moved_without_reason", ticket.to_string());
        }
    }
}

fn claims<'a>(books: &Books, season: &Season, date: &Sale, ops: &'a [Op]) -> Vec<Claim<'a>> {
    let mut claims = Vec::new();
    for ticket in season.bundle.own_tickets().chain(date.own_tickets()) {
        // A failed capture frees the seat at a time that no client knows.
        if books.payments(&ticket["order"]).all(|one| one.captured == 0) {
            continue;
        }
        let issued = season.issued(ticket, date);
        let moves = Vec::from_iter(issued.flat_map(|issued| about(ops, "move", issued)));
        let mut ends = refunds(ops, season, date, ticket);
        ends.extend(requests(ops, "cancel", &date.event).chain(moves.iter().copied()));

        let claim = |seat: Option<usize>, start: &'a Op| {
            let ends = ends.iter().filter(|end| end.index != start.index);
            let until = ends.map(|end| end.from).min().unwrap_or(u64::MAX);
            Some(Claim { seat: seat?, start, until })
        };
        claims.extend(payment(ops, ticket).and_then(|op| claim(seat(ticket), op)));
        let done = moves.into_iter().filter(|op| is_ok(op));
        claims.extend(done.filter_map(|op| claim(named_seat(op), op)));
    }
    claims
}

fn check_claims(claims: &[Claim], date: &Sale, verdict: &mut Verdict) {
    for (index, one) in claims.iter().enumerate() {
        for other in claims[..index].iter().filter(|other| other.seat == one.seat) {
            if one.start.to.max(other.start.to) < one.until.min(other.until) {
                let detail = format!("seat {} of {}", one.seat, date.event);
                let ops = vec![other.start.index, one.start.index];
                verdict.anomalies.push(Anomaly::new("seat_sold_twice", detail, ops));
                verdict.count(SOLD_TWICE, 1);
            }
        }
    }
}

fn payment<'a>(ops: &'a [Op], ticket: &Value) -> Option<&'a Op> {
    ops.iter().find(|op| op.f == "confirm" && op.got["id"] == ticket["order"])
}

/// The refunds that may have ended a ticket for a date: those of its order, and those of the order
/// that the date has issued for it.
fn refunds<'a>(ops: &'a [Op], season: &Season, date: &Sale, ticket: &Value) -> Vec<&'a Op> {
    let tickets = season.issued(ticket, date).chain([ticket]);
    let refunds = tickets.flat_map(|ticket| about(ops, "refund", ticket));
    refunds.filter(|op| is_among(&op.asked["body"]["dates"], &date.event)).collect()
}

/// The operations `f` on a ticket, or on its whole order, that were not refused.
fn about<'a>(ops: &'a [Op], f: &str, ticket: &Value) -> impl Iterator<Item = &'a Op> {
    requests(ops, f, text(&ticket["order"]))
        .filter(|op| is_among(&op.asked["body"]["tickets"], text(&ticket["id"])))
}

/// A list that is left out means all.
fn is_among(list: &Value, id: &str) -> bool {
    list.is_null() || items(list).any(|one| one == id)
}

fn named_seat(op: &Op) -> Option<usize> {
    op.asked["body"]["seats"][0].as_u64().map(|index| index as usize)
}

fn is_ok(op: &Op) -> bool {
    op.end == Kind::Ok
}

/// The operations `f` on the object with this id that were not refused.
fn requests<'a>(ops: &'a [Op], f: &str, id: &str) -> impl Iterator<Item = &'a Op> {
    ops.iter()
        .filter(move |op| op.f == f && op.end != Kind::Fail && text(&op.asked["path"]).contains(id))
}
