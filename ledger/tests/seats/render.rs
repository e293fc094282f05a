//! Shows replies, seats and records as short text.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use boxoffice_ledger::command::Delivery;
use boxoffice_ledger::ids::{AttemptId, HoldId, OrderId, RefundId, TicketId, UserId};
use boxoffice_ledger::model::change::{Change, TicketChange};
use boxoffice_ledger::model::gates::Gate;
use boxoffice_ledger::model::orders::{
    ImportResult, OpenAttempt, OpenRefund, Order, Refund, order_of,
};
use boxoffice_ledger::model::plan::{AreaIndex, LocatedSeat, SeatIndex};
use boxoffice_ledger::model::queue::QueueSession;
use boxoffice_ledger::model::tickets::TicketOutcome;
use boxoffice_ledger::outcome::{HoldInfo, Rejection, Reply, SeatOutcome};
use boxoffice_ledger::seats::{
    AllocationView, Counts, DeadCode, EventSale, OrderView, Promo, Tally, WaitlistView,
};
use boxoffice_ledger::states::SeatState;
use boxoffice_ledger::time::Timestamp;

use crate::dates::{DATES, number_of};
use crate::house::START;
use crate::script::order_id;

const NUMBER: u128 = (1 << 68) - 1;

/// The ids of the orders that dates issue for bundles are hashes, so their names need a table.
static DATE_ORDERS: LazyLock<BTreeMap<OrderId, String>> = LazyLock::new(|| {
    let names = (0..2000).flat_map(|order| DATES.map(|date| format!("o{order}@{date}")));
    names.map(|name| (order_id(&name), name)).collect()
});

pub fn hold_name(hold: HoldId) -> String {
    format!("h{}", hold.0 & NUMBER)
}

pub fn order_name(order: OrderId) -> String {
    DATE_ORDERS.get(&order).cloned().unwrap_or_else(|| format!("o{}", (order.0 & NUMBER) >> 16))
}

pub fn ticket_name(ticket: TicketId) -> String {
    let (order, ordinal) = order_of(ticket);
    format!("{}/{ordinal}", order_name(order))
}

pub fn attempt_name(attempt: AttemptId) -> String {
    format!("p{}", attempt.0 & NUMBER)
}

pub fn user_name(user: UserId) -> String {
    format!("user{}", user.0 & NUMBER)
}

/// `A3` in the first section, `T:A3` in another.
pub fn seat_name(sale: &EventSale, seat: SeatIndex) -> String {
    let Some(LocatedSeat { section, row, seat }) = sale.plan_index().parts(seat) else {
        return format!("#{}", seat.0);
    };
    let first = sale.plan().sections[0].name == section.name;
    let section = if first { String::new() } else { format!("{}:", section.name) };
    format!("{section}{}{}", row.name, seat.name)
}

fn seats(sale: &EventSale, seats: &[SeatIndex]) -> String {
    seats.iter().map(|&seat| seat_name(sale, seat)).collect::<Vec<_>>().join(" ")
}

fn area_name(sale: &EventSale, area: AreaIndex) -> String {
    sale.plan()
        .areas
        .get(usize::from(area.0))
        .map_or_else(|| format!("area#{}", area.0), |area| area.name.clone())
}

fn areas(sale: &EventSale, areas: &[(AreaIndex, u32)]) -> Vec<String> {
    areas.iter().map(|&(area, count)| format!("{}*{count}", area_name(sale, area))).collect()
}

pub fn order(view: &OrderView) -> String {
    let order = &view.order;
    let attempts: Vec<String> = order
        .attempts
        .iter()
        .map(|one| format!("{}={:?}", attempt_name(one.id), one.state))
        .collect();
    let state = order.state;
    let total = order.total;
    let refunded = order.refunded;
    let receipt = order.receipt.serial;
    let tickets = view.tickets.len();
    let attempts = attempts.join(" ");
    format!(
        "{state:?} total={total} refunded={refunded} receipt={receipt} tickets={tickets} \
         [{attempts}]"
    )
}

pub fn time(at: Timestamp) -> String {
    format!("{}s", at.since(START).0 as f64 / 1000.0)
}

fn items(sale: &EventSale, info: &HoldInfo) -> String {
    let mut what: Vec<String> = info.seats.iter().map(|&seat| seat_name(sale, seat)).collect();
    what.extend(areas(sale, &info.areas));
    what.join(" ")
}

pub fn info(sale: &EventSale, info: &HoldInfo) -> String {
    let order =
        info.order.map_or_else(String::new, |order| format!(" order={}", order_name(order)));
    let until = time(info.expires_at);
    let promo =
        info.promo.as_ref().map_or_else(String::new, |code| format!(" {code}=-{}", info.discount));
    format!(
        "{:?} {} [{}] total={}{promo} until={until}{order}",
        info.state,
        hold_name(info.hold),
        items(sale, info),
        info.total
    )
}

/// `position 1` or `offered [A1 A2] until=1805s`. The id of an offer is left out, because it is a
/// hash.
pub fn waitlist(sale: &EventSale, entry: &WaitlistView) -> String {
    let offer = |offer: &HoldInfo| {
        format!("offered [{}] until={}", items(sale, offer), time(offer.expires_at))
    };
    entry.position.map_or_else(
        || entry.offer.as_ref().map_or_else(String::new, offer),
        |position| format!("position {position}"),
    )
}

pub fn counts(counts: Counts) -> String {
    format!(
        "available={} held={} sold={} blocked={}",
        counts.available, counts.held, counts.sold, counts.blocked
    )
}

pub fn reply(sale: &EventSale, reply: &Reply<SeatOutcome>) -> String {
    let text = match &reply.outcome {
        SeatOutcome::Done => "done".to_string(),
        SeatOutcome::Sale(state) => format!("{state:?}"),
        SeatOutcome::Hold(hold) => info(sale, hold),
        SeatOutcome::Paying(hold) => info(sale, hold),
        SeatOutcome::Confirmed(done) => {
            format!(
                "confirmed {} receipt={} tickets={} total={}",
                order_name(done.order),
                done.receipt.serial,
                done.tickets,
                done.total
            )
        }
        SeatOutcome::Voided { order, refund, .. } => {
            format!("voided {} refund={refund}", order_name(*order))
        }
        SeatOutcome::Blocked { revoked } => {
            format!(
                "blocked revoked=[{}]",
                revoked.iter().map(|&hold| hold_name(hold)).collect::<Vec<_>>().join(" ")
            )
        }
        SeatOutcome::Ticket(done) => ticket(done),
        SeatOutcome::Reissued { changed, refused } => {
            let refused = refused.iter().map(|(id, why)| format!("{}={why:?}", ticket_name(*id)));
            let all = Vec::from_iter(changed.iter().map(|id| ticket_name(*id)).chain(refused));
            format!("reissued [{}]", all.join(" "))
        }
        SeatOutcome::Joined { first, early } => {
            format!("joined from {first}{}", if *early { "" } else { " late" })
        }
        SeatOutcome::Entered(entered) => format!("entered {}", session(entered)),
        SeatOutcome::Lent(None) => "cancelled".into(),
        SeatOutcome::Lent(Some(lent)) => {
            let all = [vec![seats(sale, &lent.seats)], areas(sale, &lent.areas)].concat();
            format!("lent [{}]", all.join(" ").trim())
        }
        SeatOutcome::Imported(result) => imported(result),
        SeatOutcome::Rejected(why) => format!("refused {}", rejection(sale, why)),
    };
    if reply.replayed { format!("again: {text}") } else { text }
}

/// The numbers that are not zero, and each obstacle with the index of its order and the position.
pub fn imported(result: &ImportResult) -> String {
    let ImportResult { orders, added, changed, voided, reserved, released, obstacles } = result;
    let counts = [
        ("orders", orders),
        ("added", added),
        ("changed", changed),
        ("voided", voided),
        ("reserved", reserved),
        ("released", released),
    ];
    let counts = counts.into_iter().filter(|(_, count)| **count > 0);
    let mut parts = Vec::from_iter(counts.map(|(name, count)| format!("{name}={count}")));
    parts.extend(obstacles.iter().map(|(order, at, why)| format!("{why:?}@{order}/{at}")));
    if parts.is_empty() { "no change".into() } else { parts.join(" ") }
}

fn ticket(done: &TicketOutcome) -> String {
    match done {
        TicketOutcome::Scanned(scanned) => {
            let whose =
                scanned.user.map_or_else(String::new, |user| format!(" {}", user_name(user)));
            let conflict =
                scanned.conflict.map_or_else(String::new, |reason| format!(" conflict {reason:?}"));
            let ticket = scanned.ticket.map_or_else(|| "?".into(), ticket_name);
            format!(
                "scanned {ticket}{whose} entries={} at={}{conflict}",
                scanned.entries,
                time(scanned.at)
            )
        }
        TicketOutcome::Moved { ticket, epoch, user, until } => {
            let until = until.map_or_else(String::new, |until| format!(" until={}", time(until)));
            format!("moved {} epoch={epoch} {}{until}", ticket_name(*ticket), user_name(*user))
        }
    }
}

pub fn session(session: &QueueSession) -> String {
    format!("{} until={}", user_name(session.user), time(session.until))
}

pub fn gates(sale: &EventSale, day_began: Timestamp) -> String {
    let gate = |gate: &Gate| {
        format!("{} in={} out={} refused={}", gate.name, gate.ins, gate.outs, gate.refused)
    };
    let inside = sale.inside_since(day_began);
    let admitted = sale.admitted();
    let gates: Vec<String> = sale.gates().iter().map(gate).collect();
    format!("inside={inside} admitted={admitted} {}", gates.join("; "))
}

pub fn conflicts(sale: &EventSale) -> String {
    let conflict = |number| {
        let conflict = sale.conflict(number).unwrap();
        let ticket = conflict.ticket.map_or_else(|| "?".into(), ticket_name);
        let gate = &sale.gates()[usize::from(conflict.gate)].name;
        format!(
            "{ticket} {:?} {:?} {gate} at={}",
            conflict.direction,
            conflict.reason,
            time(conflict.at)
        )
    };
    (0..sale.conflict_count()).map(conflict).collect::<Vec<_>>().join("; ")
}

pub fn dead(sale: &EventSale) -> String {
    let line = |dead: &DeadCode| {
        format!(
            "{}={}",
            ticket_name(dead.ticket),
            dead.good_from.map_or_else(|| "void".into(), |epoch| epoch.to_string())
        )
    };
    sale.dead_codes().iter().map(line).collect::<Vec<_>>().join(" ")
}

fn rejection(sale: &EventSale, why: &Rejection) -> String {
    match why {
        Rejection::Malformed { pointer, detail } => format!("malformed {pointer}: {detail}"),
        Rejection::SeatsUnavailable { conflicts, areas: short, alternatives } => {
            let mut parts: Vec<String> = conflicts
                .iter()
                .map(|&(seat, state)| format!("{}={state:?}", seat_name(sale, seat)))
                .collect();
            parts.extend(
                short.iter().map(|&(area, free)| format!("{}={free} free", area_name(sale, area))),
            );
            let instead: Vec<String> =
                alternatives.iter().map(|block| format!("[{}]", seats(sale, block))).collect();
            let instead = if instead.is_empty() {
                String::new()
            } else {
                format!("; instead {}", instead.join(" "))
            };
            format!("unavailable {}{instead}", parts.join(" "))
        }
        Rejection::Orphans { seats: alone } => format!("orphans {}", seats(sale, alone)),
        Rejection::SaleNotOpen { state, opens_at } => {
            format!(
                "not on sale: {state:?}{}",
                opens_at.map_or_else(String::new, |at| format!(", opens at {}", time(at)))
            )
        }
        Rejection::TooSoon { retry_at } => format!(
            "too soon{}",
            retry_at.map_or_else(String::new, |at| format!(" until {}", time(at)))
        ),
        Rejection::SoldOut => "sold out".into(),
        Rejection::SaleRoundChanged { current } => format!("round is {current}"),
        Rejection::LimitReached { limit, have } => format!("limit {limit}, have {have}"),
        Rejection::PriceChanged { total, .. } => format!("price is {total}"),
        Rejection::NotFound { what } => format!("no {what}"),
        Rejection::TicketRefused { reason, used } => {
            let used = used
                .as_ref()
                .map_or_else(String::new, |used| format!(" at {} {}", used.gate, time(used.at)));
            format!("{reason:?}{used}")
        }
        Rejection::TypeRefused { reason, name } => format!("{name} {reason:?}"),
        Rejection::PromoRefused { reason } => format!("code {reason:?}"),
        Rejection::PromoNotStarted { from } => format!("code starts at {}", time(*from)),
        Rejection::QueueRefused { reason } => format!("{reason:?}"),
        Rejection::WrongState { detail } | Rejection::StateRefused { detail, .. } => detail.clone(),
        Rejection::HoldEnded { state } => format!("hold ended: {state:?}"),
        other => format!("{other:?}"),
    }
}

/// Each code with the number and the discounts of its live holds and of its orders.
pub fn promos(sale: &EventSale) -> String {
    let line = |(promo, tally): (&Promo, Tally)| {
        let off = if promo.active { "" } else { " off" };
        format!(
            "{}{off} held={}/{} used={}/{}",
            promo.code, tally.held, tally.reserved, tally.used, tally.spent
        )
    };
    sale.promos().map(line).collect::<Vec<_>>().join("; ")
}

/// Each allocation with its seats and the places kept for it.
pub fn allocations(sale: &EventSale) -> String {
    let line = |view: &AllocationView| {
        let all = [vec![seats(sale, &view.seats)], areas(sale, &view.areas)].concat();
        format!("{} [{}] free={}", view.name, all.join(" ").trim(), view.free)
    };
    sale.allocations().iter().map(line).collect::<Vec<_>>().join("; ")
}

pub fn change(sale: &EventSale, change: &Change) -> String {
    match change {
        Change::Seats { seats: moved, state, .. } => format!("{}={state:?}", seats(sale, moved)),
        Change::Area { area, available, held, sold, .. } => {
            format!("{}={available}/{held}/{sold}", area_name(sale, *area))
        }
        Change::Hold { hold, state, .. } => format!("{}={state:?}", hold_name(*hold)),
        Change::Order { order, state, .. } => format!("{}={state:?}", order_name(*order)),
        Change::Attempt { attempt, state, .. } => format!("{}={state:?}", attempt_name(*attempt)),
        Change::Ticket { ticket, what, .. } => {
            format!("{}={}", ticket_name(*ticket), ticket_word(*what))
        }
        Change::Sale { state, .. } => format!("sale={state:?}"),
        Change::Outbox { target } => format!("outbox {target}"),
        Change::Refund { refund, state, .. } => format!("{}={state:?}", refund_name(*refund)),
        Change::Dispute { state, .. } => format!("dispute={state:?}"),
        Change::Price { level, change, .. } => {
            format!("price {}: {}->{}", level.0, change.from, change.to)
        }
        other => format!("{other:?}"),
    }
}

fn ticket_word(what: TicketChange) -> &'static str {
    match what {
        TicketChange::Issued => "issued",
        TicketChange::Offered => "offered",
        TicketChange::Reissued => "reissued",
        TicketChange::Withdrawn => "withdrawn",
        TicketChange::Transferred => "transferred",
        TicketChange::Void => "void",
        TicketChange::CheckedIn => "in",
        TicketChange::CheckedOut => "out",
        TicketChange::ScanUndone => "undone",
    }
}

/// `r1`, or `event/o1` for the refund that an order gets when its event is cancelled, or `x` for
/// one that was made at the provider.
pub fn refund_name(refund: RefundId) -> String {
    match refund.0 & 0xffff {
        0xffff => format!("event/{}", order_name(OrderId(refund.0 & !0xffff))),
        0xfffe => format!("for/{}", order_name(OrderId(refund.0 & !0xffff))),
        _ if refund.made_at_ms() > 1 => "x".into(),
        _ => format!("r{}", refund.0 & NUMBER),
    }
}

/// The parts of a return as in the line `reported`; empty for another refund.
pub fn parts(sale: &EventSale, refund: &Refund) -> String {
    let Some((terms, returned)) = sale.bundle().zip(refund.returned.as_ref()) else {
        return String::new();
    };
    let tickets = returned.tickets.iter().map(|parts| {
        let dates = terms.dates_in(parts.dates).map(|date| number_of(date).to_string());
        if parts.dates.is_empty() { "-".into() } else { dates.collect::<Vec<_>>().join("+") }
    });
    format!("@{}", tickets.collect::<Vec<_>>().join("/"))
}

/// A return that the ledger has opened by itself is `n2` if it is the order's second refund.
pub fn refunds(sale: &EventSale, order: &Order) -> String {
    let refunds = (1..).zip(&order.refunds).map(|(number, refund)| {
        let name = match refund_name(refund.id) {
            name if name == "x" && refund.returned.is_some() => format!("n{number}"),
            name => name,
        };
        let Refund { state, amount, tickets, .. } = refund;
        let try_number = refund.try_number.map(|number| format!("~{number}")).unwrap_or_default();
        let waits = if refund.waits_for_funds() { "!" } else { "" };
        format!("{name}{try_number}={state:?}{waits} {amount} {tickets:?}{}", parts(sale, refund))
    });
    let disputes = order
        .disputes
        .iter()
        .map(|dispute| format!("{}={:?} {}", dispute.id, dispute.state, dispute.amount));
    let owed = [("owed", order.due()), ("withheld", order.withheld())];
    let owed = owed.iter().filter(|(_, sum)| *sum > 0).map(|(name, sum)| format!("{name} {sum}"));
    let exchange =
        order.replaces.iter().map(|old| format!("exchange {:?} {}", old.state, old.refund()));
    refunds.chain(disputes).chain(exchange).chain(owed).collect::<Vec<_>>().join(", ")
}

pub fn places(sale: &EventSale, order: OrderId) -> String {
    let records = sale.order_ref(order).unwrap().tickets().filter_map(|(id, _)| sale.ticket(id));
    let names = records.map(|one| one.seat.map_or(one.section, |seat| seat_name(sale, seat)));
    names.collect::<Vec<_>>().join(" ")
}

pub fn open_refund(open: &OpenRefund) -> String {
    format!(
        "{}/{}/{}:{}",
        order_name(open.order),
        attempt_name(open.attempt),
        refund_name(open.refund.id),
        open.refund.amount
    )
}

pub fn open_attempt(open: &OpenAttempt) -> String {
    format!(
        "{}={:?}{}",
        attempt_name(open.attempt.id),
        open.attempt.state,
        if open.must_cancel { "!" } else { "" }
    )
}

pub fn delivery(record: &Delivery) -> String {
    match record {
        Delivery::Ticket(ticket) => format!(
            "ticket {} epoch={} {} {}/{}/{} {}{}",
            ticket_name(ticket.id),
            ticket.epoch,
            user_name(ticket.user),
            ticket.section,
            ticket.row,
            ticket.seat_name,
            ticket.price,
            match &ticket.offer {
                _ if ticket.void => " void".into(),
                _ if ticket.moved => " moved".into(),
                Some(offer) => format!(" offered to {}", offer.to),
                None => String::new(),
            }
        ),
        Delivery::Order(order) => format!(
            "order {} revision={} {} total={} refunded={} receipt={} tickets={}",
            order_name(order.id),
            order.revision,
            user_name(order.user),
            order.total,
            order.refunded,
            order.receipt.serial,
            order.tickets
        ),
        Delivery::Incident { incident, .. } => {
            format!("tell staff: {:?} {}", incident.kind, incident.amount)
        }
        Delivery::ExchangeRefused { order, .. } => format!("tell buyer: {}", order_name(*order)),
        Delivery::Renewal { user, .. } => format!("renewal for {}", user_name(*user)),
        Delivery::RenewalChanged { user, until, .. } => {
            format!("renewal of {} ends at {}", user_name(*user), time(*until))
        }
        Delivery::Shortage { bundle, .. } => format!("tell staff: lent to {}", number_of(*bundle)),
        Delivery::WaitlistEnded { user, .. } => {
            format!("waiting list ended for {}", user_name(*user))
        }
        Delivery::SeatsHeld { user, is_revoked: true, .. } => {
            format!("seats revoked for {}", user_name(*user))
        }
        Delivery::SeatsHeld { user, .. } => format!("seats held for {}", user_name(*user)),
    }
}

/// One letter per seat: `.` free, `h` held, `p` pinned, `s` sold, `b` blocked, `k` killed.
pub fn row(sale: &EventSale, range: std::ops::Range<u32>) -> String {
    let letter = |seat: u32| match sale.seat_state(SeatIndex(seat)).unwrap() {
        SeatState::Available => '.',
        SeatState::Held => 'h',
        SeatState::Pinned => 'p',
        SeatState::Sold => 's',
        SeatState::Blocked => 'b',
        SeatState::Killed => 'k',
    };
    range.map(letter).collect()
}
