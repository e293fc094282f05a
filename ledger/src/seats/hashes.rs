//! Hashes of the records of an event group, for its digest. They cover every field that affects later behaviour.

use super::event::Head;
use super::records::{AreaCell, Cell, Hold, UserCount};
use crate::codec;
use crate::command::{Delivery, RefundPolicy, SaleTerms};
use crate::digest::RecordHasher;
use crate::ids::{EventId, PlanHash, UserId};
use crate::orders::Actor;
use crate::orders::{Attempt, Order, Place};
use crate::plan::{AreaIndex, SeatIndex};
use crate::pricing::Policy;
use crate::promos::Applied;
use crate::states::OrderState;
use crate::tickets::{EntryTerms, Reentry, TicketRecord};
use crate::time::Now;

const CLOCK: u32 = 100;
const HEAD: u32 = 101;
const TERMS: u32 = 102;
const CELL: u32 = 103;
const AREA: u32 = 104;
const USER: u32 = 105;
const HOLD: u32 = 106;
const ORDER: u32 = 107;
const TICKET: u32 = 108;
const ORDER_RECORD: u32 = 109;
const OUTBOX: u32 = 110;
const CURSOR: u32 = 111;
const SEATS_HELD: u32 = 113;

/// Comes before fields that older builds did not have. Empty ones are left out, so that the digests of old snapshots stay valid.
const MORE: u64 = 0x6d6f_7265;

/// Like [`MORE`], before the limit on lapsed holds.
const LAPSES: u64 = 0x6c61_7073_6573;

/// Like [`MORE`], before the time at which an attempt was decided.
const DECIDED: u64 = 0x6465_6369;

/// Like [`MORE`], before the price policies.
const PRICING: u64 = 0x7072_6963;

/// Like [`MORE`], for a sale that is opened by hand.
const BY_HAND: u64 = 0x6861_6e64;

/// Like [`MORE`], before the card that pays an order.
const CARD: u64 = 0x6361_7264;

/// Like [`MORE`], before the origin of a hold.
const ORIGIN: u64 = 0x6f72_6967;

/// Like [`MORE`], for a hold of a buyer on the waiting list.
const OFFER: u64 = 0x6f66_6665;

/// Like [`MORE`], for a hold that can be extended before a payment starts.
const EXTENDS_UNPAID: u64 = 0x6578_7465;

pub(crate) fn clock(now: Now) -> u128 {
    RecordHasher::new(CLOCK).now(now).finish()
}

/// Plan and terms of an event.
pub(crate) fn terms(event: EventId, plan: PlanHash, terms: &SaleTerms) -> u128 {
    let hasher = RecordHasher::new(TERMS).u128(event.0).bytes(&plan.0).bytes(terms.currency.code().as_bytes());
    let hasher = terms.prices.iter().fold(hasher.u64(terms.prices.len() as u64), |hasher, &price| hasher.u64(price));
    let hasher =
        hasher.u32(terms.per_user_limit).u64(terms.hold_ttl.0).u64(u64::from(terms.orphan_rule)).option(terms.opens_at.map(|at| at.0));
    let hasher = if terms.lapses_max == 0 { hasher } else { hasher.u64(LAPSES).u32(terms.lapses_max) };
    let hasher = if terms.opens_by_hand { hasher.u64(BY_HAND) } else { hasher };
    pricing(entry_terms(policy(hasher, &terms.refunds), terms.entry), &terms.pricing).finish()
}

/// The refund policy. The default is left out.
fn policy(hasher: RecordHasher, policy: &RefundPolicy) -> RecordHasher {
    if *policy == RefundPolicy::default() {
        return hasher;
    }
    let until = policy.until.map(|at| at.0);
    hasher.u64(MORE).u64(policy.who as u64).option(until).u32(policy.keep_bps).u64(policy.keep_fixed)
}

/// The price policies. An empty list is left out.
fn pricing(hasher: RecordHasher, policies: &[Policy]) -> RecordHasher {
    if policies.is_empty() {
        return hasher;
    }
    let hasher = hasher.u64(PRICING).u64(policies.len() as u64);
    policies.iter().fold(hasher, |hasher, policy| hasher.bytes(&codec::record(policy)))
}

/// The terms of entry. The default is left out.
fn entry_terms(hasher: RecordHasher, entry: EntryTerms) -> RecordHasher {
    if entry == EntryTerms::default() {
        return hasher;
    }
    let reentry = match entry.reentry {
        Reentry::None => 0,
        Reentry::OutThenIn => 1,
        Reentry::Times(times) => u64::from(times) << 2 | 2,
    };
    let hasher = hasher.u64(reentry).u64(entry.doors_before.0).u64(entry.doors_after.0).u64(entry.transfer.into());
    hasher.option(entry.transfer_until.map(|at| at.0))
}

pub(crate) fn head(head: &Head) -> u128 {
    RecordHasher::new(HEAD).u128(head.terms_hash).u64(head.state as u64).u64(head.receipts).finish()
}

/// A free seat has the hash 0, so that a new event's seats need not be hashed.
pub(crate) fn cell(event: EventId, seat: SeatIndex, cell: Cell) -> u128 {
    if cell == Cell::FREE {
        return 0;
    }
    RecordHasher::new(CELL).u64(event.0 as u64).u64(u64::from(seat.0) << 8 | cell.state as u64).u128(cell.owner()).finish()
}

/// An area with only free places has the hash 0.
pub(crate) fn area(event: EventId, area: AreaIndex, cell: &AreaCell) -> u128 {
    if (cell.held, cell.pinned, cell.sold, cell.blocked) == (0, 0, 0, 0) {
        return 0;
    }
    RecordHasher::new(AREA)
        .u128(event.0)
        .u64(u64::from(area.0) << 32 | u64::from(cell.available))
        .u64(u64::from(cell.held) << 32 | u64::from(cell.pinned))
        .u64(u64::from(cell.sold) << 32 | u64::from(cell.blocked))
        .finish()
}

/// A user who holds and owns nothing has the hash 0. Lapses are covered by the holds.
pub(crate) fn user(event: EventId, user: UserId, count: UserCount) -> u128 {
    if count.total() == 0 {
        return 0;
    }
    RecordHasher::new(USER).u64(event.0 as u64).u128(user.0).u64(u64::from(count.held) << 32 | u64::from(count.owned)).finish()
}

pub(crate) fn hold(event: EventId, hold: &Hold) -> u128 {
    let hasher = RecordHasher::new(HOLD)
        .u64(event.0 as u64)
        .u128(hold.id.0)
        .u128(hold.user.0)
        .u64((hold.items.as_slice().len() as u64) << 8 | hold.state as u64)
        .u64(hold.created_at.0)
        .u64(hold.expires_at.0)
        .u64(hold.extended_at.0)
        .u64(hold.ended_at.0);
    let hasher = hold.items.as_slice().iter().fold(hasher, |hasher, item| hasher.u64(place(item.place)).u32(item.count).u64(item.price));
    let hasher = match hold.order {
        None => hasher,
        Some(order) => hasher.u128(order.0),
    };
    let hasher = if hold.origin == 0 { hasher } else { hasher.u64(ORIGIN).u64(hold.origin) };
    let hasher = if hold.extends_unpaid == Some(true) { hasher.u64(EXTENDS_UNPAID) } else { hasher };
    let hasher = if hold.is_offer == Some(true) { hasher.u64(OFFER) } else { hasher };
    promo(hasher, hold.promo.as_deref()).finish()
}

/// The effect of a promo code. It is left out if there is none.
fn promo(hasher: RecordHasher, applied: Option<&Applied>) -> RecordHasher {
    let Some(applied) = applied else { return hasher };
    let allocation = applied.allocation.map(|allocation| u64::from(allocation.0));
    hasher.u64(MORE).bytes(applied.code.as_bytes()).u64(applied.discount).option(allocation)
}

pub(crate) fn order(event: EventId, order: &Order) -> u128 {
    let hasher = RecordHasher::new(ORDER)
        .u64(event.0 as u64)
        .u128(order.id.0)
        .u128(order.hold.0)
        .u128(order.user.0)
        .u64((order.attempts.len() as u64) << 8 | order.state as u64)
        .u64(order.total)
        .u64(order.refunded)
        .u64(order.receipt)
        .u32(order.revision)
        .u64(order.confirmed_at.0);
    let hasher = order.attempts.iter().fold(hasher, attempt);
    let tickets = order.tickets.iter().fold(hasher.u64(order.tickets.len() as u64), |hasher, ticket| {
        let flags = u64::from(ticket.level.0) << 1 | u64::from(ticket.void);
        hasher.u64(place(ticket.place)).u64(flags).u64(ticket.price).u32(ticket.epoch)
    });
    let paid = money(tickets, order);
    let paid = if order.card == 0 { paid } else { paid.u64(CARD).u64(order.card) };
    promo(paid, order.promo.as_deref()).finish()
}

fn attempt(hasher: RecordHasher, attempt: &Attempt) -> RecordHasher {
    let hasher = hasher
        .u128(attempt.id.0)
        .u64(attempt.state as u64)
        .u64(attempt.begun_at.0)
        .u64(attempt.begun.0)
        .bytes(attempt.method.as_bytes())
        .bytes(attempt.code.as_bytes());
    let named = !attempt.reference.is_empty() || attempt.deadline.0 != 0 || attempt.action.is_some();
    let action = attempt.action.as_deref().unwrap_or_default();
    let hasher = match named {
        true => hasher.u64(MORE).bytes(attempt.reference.as_bytes()).u64(attempt.deadline.0).bytes(action.as_bytes()),
        false => hasher,
    };
    if attempt.decided_at.0 == 0 { hasher } else { hasher.u64(DECIDED).u64(attempt.decided_at.0) }
}

/// An order's refunds and disputes. They are left out if there are none.
fn money(hasher: RecordHasher, order: &Order) -> RecordHasher {
    if order.refunds.is_empty() && order.disputes.is_empty() {
        return hasher;
    }
    let lengths = (order.refunds.len() as u64) << 32 | order.disputes.len() as u64;
    let hasher = hasher.u64(MORE).u64(lengths);
    let hasher = order.refunds.iter().fold(hasher, |hasher, refund| {
        let (kind, user) = match refund.by {
            Actor::User(user) => (0, user.0),
            Actor::Staff(user) => (1, user.0),
            Actor::System => (2, 0),
        };
        let hasher = hasher.u128(refund.id.0).u64(refund.amount).u64(refund.requested_at.0).u64(kind).u128(user);
        let hasher = hasher.u64((refund.tickets.len() as u64) << 8 | refund.state as u64);
        let hasher = refund.tickets.iter().fold(hasher, |hasher, &ticket| hasher.u64(ticket.into()));
        hasher.bytes(refund.reason.as_bytes()).bytes(refund.code.as_bytes())
    });
    order.disputes.iter().fold(hasher, |hasher, dispute| {
        hasher.bytes(dispute.id.as_bytes()).u64(dispute.state as u64).u64(dispute.amount).u64(dispute.opened_at.0)
    })
}

pub(crate) fn delivery(record: &Delivery) -> u128 {
    match record {
        Delivery::Ticket(ticket) => ticket_record(ticket),
        Delivery::SeatsHeld { user, event, hold, is_revoked } => {
            let hasher = RecordHasher::new(SEATS_HELD).u128(user.0).u128(event.0).u128(hold.0);
            is_revoked.map_or(hasher, |is_revoked| hasher.u64(is_revoked.into())).finish()
        }
        Delivery::Order(order) => {
            let hasher = RecordHasher::new(ORDER_RECORD)
                .u128(order.id.0)
                .u128(order.user.0)
                .u128(order.event.0)
                .u64(u64::from(order.revision) << 32 | u64::from(order.tickets))
                .bytes(order.currency.code().as_bytes())
                .u64(order.total)
                .u64(order.refunded)
                .u64(order.receipt)
                .u64(order.confirmed_at.0);
            let hasher = if order.state == OrderState::AwaitingPayment { hasher } else { hasher.u64(order.state as u64) };
            if order.discount == 0 { hasher.finish() } else { hasher.u64(MORE).u64(order.discount).finish() }
        }
    }
}

fn ticket_record(ticket: &TicketRecord) -> u128 {
    let hasher = RecordHasher::new(TICKET)
        .u128(ticket.id.0)
        .u128(ticket.user.0)
        .u128(ticket.event.0)
        .u128(ticket.order.0)
        .u64(u64::from(ticket.epoch) << 32 | u64::from(ticket.level.0) << 1 | u64::from(ticket.void))
        .u64(ticket.seat.map_or(u64::MAX, |seat| seat.0.into()))
        .u64(ticket.area.map_or(u64::MAX, |area| area.0.into()))
        .bytes(ticket.section.as_bytes())
        .bytes(ticket.row.as_bytes())
        .bytes(ticket.seat_name.as_bytes())
        .bytes(ticket.currency.code().as_bytes())
        .u64(ticket.price)
        .u64(ticket.issued_at.0);
    match (ticket.moved, &ticket.offer) {
        (false, None) => hasher.finish(),
        (moved, None) => hasher.u64(moved.into()).finish(),
        (moved, Some(offer)) => hasher.u64(moved.into()).bytes(offer.to.as_bytes()).u64(offer.until.0).finish(),
    }
}

pub(crate) fn outbox(target: u32, sequence: u64, record_hash: u128) -> u128 {
    RecordHasher::new(OUTBOX).u32(target).u64(sequence).u128(record_hash).finish()
}

/// The position up to which a target has acknowledged.
pub(crate) fn cursor(target: u32, acknowledged: u64) -> u128 {
    if acknowledged == 0 { 0 } else { RecordHasher::new(CURSOR).u32(target).u64(acknowledged).finish() }
}

fn place(place: Place) -> u64 {
    match place {
        Place::Seat(seat) => u64::from(seat.0),
        Place::Area(area) => 1 << 32 | u64::from(area.0),
    }
}
