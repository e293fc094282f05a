//! Hashes of the records of an event group, for its digest.
//!
//! Every sale changes holds, orders and deliveries several times, so they are hashed field by
//! field, which is faster than encoding them. Their patterns name every field, so that the compiler
//! reports a new one. Everything that a plain sale does not have is hashed in its encoded form.

use minicbor::Encode;

use super::booking::reservations::Reservation;
use super::event::Head;
use super::records::{AreaCell, Cell, Hold, UserCount};
use crate::command::{Delivery, OrderRecord, SaleTerms};
use crate::digest::RecordHasher;
use crate::ids::{EventId, PlanHash, TicketId, UserId};
use crate::model::orders::{Attempt, OldKey, Order, Ticket, TicketPlace};
use crate::model::plan::{AreaIndex, SeatIndex};
use crate::model::tickets::TicketRecord;
use crate::time::{Now, Timestamp};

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
const DELIVERY: u32 = 113;
const RESERVATION: u32 = 114;
const BLOCKED: u32 = 115;
const OLD_KEY: u32 = 198;
const RENEWED: u32 = 192;
const RESTORE: u32 = 199;

pub(crate) fn restore(at: Timestamp) -> u128 {
    RecordHasher::new(RESTORE).u64(at.0).finish()
}

pub(crate) fn clock(now: Now) -> u128 {
    RecordHasher::new(CLOCK).now(now).finish()
}

/// Plan and terms of an event.
pub(crate) fn terms(event: EventId, plan: PlanHash, terms: &SaleTerms) -> u128 {
    RecordHasher::new(TERMS).u128(event.0).bytes(&plan.0).record(terms).finish()
}

pub(crate) fn reservation(event: EventId, reservation: &Reservation) -> u128 {
    RecordHasher::new(RESERVATION).u128(event.0).record(reservation).finish()
}

pub(crate) fn renewed(event: EventId, ticket: TicketId) -> u128 {
    RecordHasher::new(RENEWED).u128(event.0).u128(ticket.0).finish()
}

pub(crate) fn old_key(event: EventId, key: &OldKey) -> u128 {
    RecordHasher::new(OLD_KEY).u128(event.0).bytes(&key.0).finish()
}

pub(crate) fn blocked(event: EventId, seat: SeatIndex) -> u128 {
    RecordHasher::new(BLOCKED).u128(event.0).u32(seat.0).finish()
}

pub(crate) fn head(head: &Head) -> u128 {
    RecordHasher::new(HEAD).u128(head.terms_hash).u64(head.state as u64).u64(head.receipts).finish()
}

/// A free seat has the hash 0, so that a new event's seats need not be hashed.
pub(crate) fn cell(event: EventId, seat: SeatIndex, cell: Cell) -> u128 {
    if cell == Cell::FREE {
        return 0;
    }
    RecordHasher::new(CELL)
        .u64(event.0 as u64)
        .u64(u64::from(seat.0) << 8 | cell.state as u64)
        .u128(cell.owner())
        .finish()
}

pub(crate) fn area(event: EventId, area: AreaIndex, cell: &AreaCell) -> u128 {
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
    RecordHasher::new(USER)
        .u64(event.0 as u64)
        .u128(user.0)
        .u64(u64::from(count.held) << 32 | u64::from(count.owned))
        .finish()
}

pub(crate) fn hold(event: EventId, hold: &Hold) -> u128 {
    let Hold {
        id,
        user,
        state,
        items,
        created_at,
        expires_at,
        extended_at,
        ended_at,
        order,
        promo,
        origin,
        extends_unpaid,
        is_offer,
        extras,
        end,
        tier_restarts,
    } = hold;
    let flags = u64::from(*extends_unpaid) << 9 | u64::from(*is_offer) << 8 | *state as u64;
    let flags = end.map_or(0, |end| end as u64 + 1) << 10 | flags;
    let hasher = RecordHasher::new(HOLD)
        .u64(event.0 as u64)
        .u128(id.0)
        .u128(user.0)
        .u64((items.as_slice().len() as u64) << 16 | flags);
    let hasher = hasher
        .u64(created_at.0)
        .u64(expires_at.0)
        .u64(extended_at.0)
        .u64(ended_at.0)
        .u64(origin.map_or(0, |origin| origin.0));
    let hasher = items
        .as_slice()
        .iter()
        .fold(hasher, |hasher, item| hasher.u64(place(item.place)).u32(item.count).u64(item.price));
    let hasher = order.map_or(hasher, |order| hasher.u128(order.0));
    let hasher = tier_restarts.map_or(hasher, |count| hasher.u32(count));
    records(records(hasher, promo.as_deref()), extras.as_deref()).finish()
}

pub(crate) fn order(event: EventId, order: &Order) -> u128 {
    let Order {
        id,
        hold,
        user,
        total,
        promo,
        refunded,
        state,
        receipt,
        revision,
        confirmed_at,
        attempts,
        tickets,
        refunds,
        disputes,
        card,
        in_person,
        tax,
        adjustments,
        replaces,
        online_tender,
        seat_changes,
        bundle,
        tier_restarts,
        import,
        fee,
    } = order;
    let hasher = RecordHasher::new(ORDER)
        .u64(event.0 as u64)
        .u128(id.0)
        .u128(hold.0)
        .u128(user.0)
        .u64(*card);
    let hasher = hasher
        .u64(*total)
        .u64(*refunded)
        .u32(receipt.prefix)
        .u64(receipt.serial)
        .u32(tax.0)
        .u32(*revision)
        .u64(confirmed_at.0);
    let hasher =
        attempts.iter().fold(hasher.u64((attempts.len() as u64) << 8 | *state as u64), attempt);
    let hasher = tickets.iter().fold(hasher.u64(tickets.len() as u64), ticket);
    let hasher = records(records(records(hasher, refunds), disputes), adjustments);
    let hasher = records(records(hasher, replaces.as_deref()), online_tender);
    let hasher = seat_changes.map_or(hasher, |count| hasher.u32(count.into()));
    let hasher = records(records(hasher, bundle.as_deref()), import.as_deref());
    let hasher = tier_restarts.map_or(hasher, |count| hasher.u64(count.into()));
    let hasher = records(hasher, fee.as_deref());
    records(records(hasher, promo.as_deref()), in_person.as_deref()).finish()
}

fn attempt(hasher: RecordHasher, attempt: &Attempt) -> RecordHasher {
    let Attempt {
        id,
        state,
        started_at,
        begun,
        method,
        code,
        reference,
        deadline,
        action,
        decided_at,
        must_cancel,
    } = attempt;
    let hasher = hasher
        .u128(id.0)
        .u64(u64::from(*must_cancel) << 8 | *state as u64)
        .u64(started_at.0)
        .u64(begun.0)
        .u64(deadline.0)
        .u64(decided_at.0);
    let hasher = hasher.bytes(method.as_bytes()).bytes(code.as_bytes()).bytes(reference.as_bytes());
    hasher.bytes(action.as_deref().unwrap_or_default().as_bytes())
}

fn ticket(hasher: RecordHasher, ticket: &Ticket) -> RecordHasher {
    let Ticket { place: at, level, price, epoch, void, ticket_type } = *ticket;
    records(
        hasher
            .u64(place(at))
            .u64(u64::from(epoch) << 32 | u64::from(level.0) << 1 | u64::from(void))
            .u64(price),
        &ticket_type,
    )
}

pub(crate) fn delivery(record: &Delivery) -> u128 {
    match record {
        Delivery::Ticket(ticket) => ticket_record(ticket),
        Delivery::Order(order) => order_record(order),
        Delivery::SeatsHeld { .. }
        | Delivery::Incident { .. }
        | Delivery::WaitlistEnded { .. }
        | Delivery::Renewal { .. }
        | Delivery::RenewalChanged { .. }
        | Delivery::Shortage { .. }
        | Delivery::ExchangeRefused { .. } => RecordHasher::new(DELIVERY).record(record).finish(),
    }
}

fn order_record(order: &OrderRecord) -> u128 {
    let OrderRecord {
        id,
        revision,
        user,
        event,
        total,
        discount,
        refunded,
        currency,
        receipt,
        tax,
        tickets,
        confirmed_at,
        state,
        bundle,
        new_refund,
        is_quiet,
        fee,
    } = order;
    let hasher =
        RecordHasher::new(ORDER_RECORD).u128(id.0).u128(user.0).u128(event.0).u64(*state as u64);
    let hasher =
        hasher.u64(u64::from(*revision) << 32 | u64::from(*tickets)).bytes(&currency.letters());
    let hasher = new_refund.map_or(hasher, |position| hasher.u32(position));
    records(records(records(hasher, is_quiet), bundle.as_deref()), fee)
        .u64(*total)
        .u64(*discount)
        .u64(*refunded)
        .u32(receipt.prefix)
        .u64(receipt.serial)
        .u32(tax.0)
        .u64(confirmed_at.0)
        .finish()
}

fn ticket_record(ticket: &TicketRecord) -> u128 {
    let TicketRecord {
        id,
        epoch,
        user,
        event,
        order,
        seat,
        area,
        section,
        row,
        seat_name,
        level,
        price,
        currency,
        void,
        issued_at,
        moved,
        offer,
        ticket_type,
        bundle,
        all_dates,
    } = ticket;
    let flags = u64::from(*epoch) << 32
        | u64::from(level.0) << 2
        | u64::from(*moved) << 1
        | u64::from(*void);
    let hasher = RecordHasher::new(TICKET)
        .u128(id.0)
        .u128(user.0)
        .u128(event.0)
        .u128(order.0)
        .u64(flags)
        .u64(*price)
        .u64(issued_at.0);
    let hasher = hasher
        .u64(seat.map_or(u64::MAX, |seat| seat.0.into()))
        .u64(area.map_or(u64::MAX, |area| area.0.into()));
    let hasher = hasher
        .bytes(section.as_bytes())
        .bytes(row.as_bytes())
        .bytes(seat_name.as_bytes())
        .bytes(&currency.letters());
    let hasher = records(records(records(hasher, offer), ticket_type), bundle.as_deref());
    records(hasher, all_dates).finish()
}

/// Adds values in their encoded form. It costs nothing if there are none.
fn records<'a, T: Encode<()> + 'a>(
    hasher: RecordHasher,
    values: impl IntoIterator<Item = &'a T>,
) -> RecordHasher {
    values.into_iter().fold(hasher, RecordHasher::record)
}

pub(crate) fn outbox(target: u32, sequence: u64, record_hash: u128) -> u128 {
    RecordHasher::new(OUTBOX).u32(target).u64(sequence).u128(record_hash).finish()
}

/// The position up to which a target has acknowledged.
pub(crate) fn cursor(target: u32, acknowledged: u64) -> u128 {
    if acknowledged == 0 {
        0
    } else {
        RecordHasher::new(CURSOR).u32(target).u64(acknowledged).finish()
    }
}

fn place(place: TicketPlace) -> u64 {
    match place {
        TicketPlace::Seat(seat) => u64::from(seat.0),
        TicketPlace::Area(area) => 1 << 32 | u64::from(area.0),
    }
}
