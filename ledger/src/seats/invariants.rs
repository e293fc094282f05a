//! Invariants of the whole state. They hold after every command. Checking them recomputes
//! everything from the records.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::String;
use alloc::vec;

use super::SeatLedger;
use super::booking::lifecycle::forget_before;
use super::event::EventSale;
use super::hashes;
use super::payments::receipts::PER_SECOND_MAX;
use super::records::{AreaCell, Cell, Hold, TTLS_MAX, UserCount};
use super::schedule::Schedule;
use crate::digest::Accumulator;
use crate::ids::UserId;
use crate::limits::{HOLD_TTL_RANGE, OFFER_TTL_MAX};
use crate::model::orders::{Attempt, Order, TicketPlace};
use crate::model::origin::Origin;
use crate::model::plan::{AreaIndex, SeatIndex};
use crate::model::tickets::Reentry;
use crate::outbox::Cursor;
use crate::states::{HoldState, OrderState, SaleState, SeatState};
use crate::time::Millis;

type Check = Result<(), String>;

/// Returns `Err` with the description unless the condition holds.
macro_rules! must {
    ($condition:expr, $($description:tt)+) => {
        if !$condition {
            return Err(format!($($description)+));
        }
    };
}

mod bundles;
mod loans;
mod payments;
mod prices;
mod promos;
mod queue;
mod tickets;
mod waitlist;

impl SeatLedger {
    /// The invariants that belong to no single event.
    pub(super) fn check_group(&self) -> Check {
        for stub in self.stubs.all() {
            must!(
                stub.is_archived != self.events.contains_key(&stub.event),
                "event {} must be either in memory or archived",
                stub.event
            );
        }
        must!(
            self.stubs.is_consistent(),
            "the stubs do not match their digest, or the pieces of an event do not match its stub"
        );
        self.requests.check_invariants()?;
        self.blobs.check_invariants()?;
        self.check_outbox()?;
        self.check_schedule()?;
        self.audit.check()?;
        must!(self.recount_digest() == self.digest, "the digest of the records does not match");
        Ok(())
    }

    /// Recomputes the digest of all records.
    pub(super) fn recount_digest(&self) -> Accumulator {
        let mut digest = Accumulator::default();
        self.events.values().for_each(|sale| digest.merge(sale.recount_digest()));
        for Cursor { target, acknowledged, .. } in self.outbox.cursors() {
            digest.add(hashes::cursor(target, acknowledged));
            for (sequence, record) in self.outbox.records(target) {
                digest.add(hashes::outbox(target, sequence, hashes::delivery(record)));
            }
        }
        digest
    }

    fn check_outbox(&self) -> Check {
        let mut waiting = 0;
        for Cursor { target, acknowledged, last } in self.outbox.cursors() {
            let mut expected = acknowledged;
            for (sequence, _) in self.outbox.records(target) {
                expected += 1;
                must!(
                    sequence == expected,
                    "target {target}: found record {sequence}, expected {expected}"
                );
            }
            must!(expected == last, "target {target}: the last record is {expected}, not {last}");
            waiting += last - acknowledged;
        }
        must!(
            waiting == self.outbox.waiting(),
            "{waiting} records wait in the outbox, not {}",
            self.outbox.waiting()
        );
        Ok(())
    }

    /// The schedule matches the records, and no hold is Active past its deadline.
    fn check_schedule(&self) -> Check {
        let Some(schedule) = &self.schedule else { return Ok(()) };
        let fresh = Schedule::of(&self.events);
        must!(
            fresh.deadlines.first() == schedule.deadlines.first(),
            "the next deadline does not match the holds"
        );
        must!(
            fresh.deadlines.first().is_none_or(|first| first > self.now.steady),
            "a hold is Active after its deadline"
        );
        must!(
            (&fresh.queued, &fresh.owed) == (&schedule.queued, &schedule.owed),
            "the open attempts do not match the orders"
        );
        must!(
            fresh.give_ups == schedule.give_ups,
            "the deadlines of attempts do not match the orders"
        );
        must!(
            (&fresh.refunds, &fresh.bulk_refunds, &fresh.unfunded)
                == (&schedule.refunds, &schedule.bulk_refunds, &schedule.unfunded),
            "the open refunds do not match the orders"
        );
        must!(
            fresh.pending_refunds == schedule.pending_refunds,
            "the pending refunds do not match the orders"
        );
        must!(
            (&fresh.owing, &fresh.disputed) == (&schedule.owing, &schedule.disputed),
            "the orders that need attention do not match"
        );
        must!(
            fresh.backlog == schedule.backlog,
            "the backlog of refunds does not match the orders"
        );
        must!(fresh.exchanges == schedule.exchanges, "the open exchanges do not match the orders");
        must!(fresh.watched == schedule.watched, "the watched events do not match the sales");
        must!(fresh.bundles == schedule.bundles, "the index of bundles does not match the sales");
        must!(
            fresh.expiring == schedule.expiring,
            "the index of expiries does not match the sales"
        );
        must!(fresh.offers == schedule.offers, "the index of offers does not match the tickets");
        must!(schedule.cancelled.is_empty(), "cancelled deadlines were not processed");
        let known: BTreeSet<_> = schedule.ended.iter().copied().collect();
        must!(
            known == fresh.ended.iter().copied().collect(),
            "the index of ended holds does not match the holds"
        );
        must!(
            schedule.ended.iter().map(|ended| ended.at).is_sorted(),
            "the index of ended holds is out of order"
        );
        Ok(())
    }
}

impl EventSale {
    /// The digest of what a snapshot leaves out, because it follows from holds and tickets.
    pub(super) fn places_digest(&self) -> Accumulator {
        let event = self.id;
        let mut digest = Accumulator::default();
        (0_u32..)
            .zip(self.cells.iter())
            .for_each(|(seat, cell)| digest.add(hashes::cell(event, SeatIndex(seat), cell)));
        (0_u16..)
            .zip(&self.areas)
            .for_each(|(area, cell)| digest.add(hashes::area(event, AreaIndex(area), cell)));
        self.users
            .sorted()
            .into_iter()
            .for_each(|(&user, &count)| digest.add(hashes::user(event, user, count)));
        digest
    }

    /// Recomputes the event's share of the group's digest.
    pub(super) fn recount_digest(&self) -> Accumulator {
        let event = self.id;
        let mut digest = self.places_digest();
        digest.add(self.head_hash());
        digest.add(self.round.hash(event));
        self.holds.sorted().into_iter().for_each(|(_, hold)| digest.add(hashes::hold(event, hold)));
        self.orders
            .sorted()
            .into_iter()
            .for_each(|(_, order)| digest.add(hashes::order(event, order)));
        self.reservations()
            .for_each(|reservation| digest.add(hashes::reservation(event, reservation)));
        self.blocked.iter().for_each(|seat| digest.add(hashes::blocked(event, seat)));
        self.renewed.iter().for_each(|ticket| digest.add(hashes::renewed(event, ticket)));
        self.old_keys().for_each(|key| digest.add(hashes::old_key(event, &key)));
        self.import_choices().for_each(|choice| digest.add(choice.hash(event)));
        self.loans().for_each(|loan| digest.add(loan.hash(event)));
        self.book.add_hashes(event, &mut digest);
        self.promos.add_hashes(event, &mut digest);
        self.prices.add_hashes(event, &mut digest);
        self.queue()
            .into_iter()
            .flat_map(|queue| queue.hashes(event))
            .for_each(|hash| digest.add(hash));
        self.bundle_book.iter().for_each(|book| book.add_hashes(event, &mut digest));
        self.waitlist.add_hashes(event, &mut digest);
        self.persons.add_hashes(event, &mut digest);
        self.members.add_hashes(event, &mut digest);
        digest
    }
}

pub(super) fn check_event(sale: &EventSale, ledger: &SeatLedger) -> Check {
    must!(sale.terms.prices.len() == sale.seating.level_count(), "prices do not fit the plan");
    must!(sale.cells.len() == sale.seating.seat_count() as usize, "seats do not fit the plan");
    must!(sale.cells.is_consistent(), "the packed states of the seats do not match their records");
    must!(
        sale.head.terms_hash == hashes::terms(sale.id, sale.plan_hash, &sale.terms),
        "the terms changed"
    );
    must!(sale.round.is_possible(ledger.now.steady), "its sale round cannot be {:?}", sale.round);
    let orders = sale.orders.sorted();
    let mut dead = sale.dead.iter();
    let worn = orders
        .iter()
        .flat_map(|(_, order)| order.tickets())
        .filter(|(_, ticket)| ticket.epoch > 1)
        .map(|(id, _)| id);
    must!(worn.eq(dead.by_ref()), "the index of invalidated tickets does not match the tickets");

    // What every seat, area and user should have according to the holds and tickets.
    let mut cells = vec![Cell::FREE; sale.cells.len()];
    let mut areas: alloc::vec::Vec<AreaCell> = vec![AreaCell::default(); sale.areas.len()];
    let mut users: BTreeMap<UserId, UserCount> = BTreeMap::new();
    let mut origins: BTreeMap<u64, u32> = BTreeMap::new();
    for (&id, hold) in sale.holds.sorted() {
        must!(id == hold.id && id.slot() == sale.id.slot(), "hold {id} has the wrong key or slot");
        check_hold(sale, hold, ledger).map_err(|what| format!("hold {id}: {what}"))?;
        if hold.is_live() {
            claim_hold(hold, &mut cells, &mut areas)
                .map_err(|what| format!("hold {id}: {what}"))?;
            users.entry(hold.user).or_default().held += hold.items.count();
            for key in hold.origin.into_iter().flat_map(Origin::keys) {
                *origins.entry(key).or_default() += hold.items.count();
            }
        }
        if hold.is_lapsed() {
            users.entry(hold.user).or_default().lapses.add(hold.ended_at);
        }
    }

    let mut receipts = BTreeSet::new();
    let mut cards = BTreeMap::<u64, u32>::new();
    for (&id, order) in sale.orders.sorted() {
        must!(
            id == order.id && id.slot() == sale.id.slot(),
            "order {id} has the wrong key or slot"
        );
        promos::check_order(sale, order).map_err(|what| format!("order {id}: {what}"))?;
        tickets::check_order(order).map_err(|what| format!("order {id}: {what}"))?;
        loans::check_order(sale, order).map_err(|what| format!("order {id}: {what}"))?;
        payments::check(sale, order).map_err(|what| format!("order {id}: {what}"))?;
        claim_tickets(order, &mut cells, &mut areas)
            .map_err(|what| format!("order {id}: {what}"))?;
        let owned = order.tickets.iter().filter(|ticket| !ticket.void).count() as u32;
        if owned > 0 && order.is_sold_here() {
            users.entry(order.user).or_default().owned += owned;
        }
        for (card, count) in sale.card_use(order).into_iter().flatten() {
            *cards.entry(card).or_default() += count;
        }
        must!(
            order.receipt.serial == 0 || receipts.insert(order.receipt.serial),
            "receipt {} was issued twice",
            order.receipt
        );
    }

    // Receipt numbers are consecutive.
    let last = receipts.last().copied().unwrap_or(0);
    must!(
        last == sale.head.receipts,
        "the last receipt is {last}, but the last number is {}",
        sale.head.receipts
    );
    must!(
        receipts
            .iter()
            .all(|number| number % PER_SECOND_MAX == 1 || receipts.contains(&(number - 1))),
        "the receipts have gaps"
    );
    check_seats(sale, &cells)?;
    check_areas(sale, &areas)?;
    check_users(sale, &users)?;
    must!(
        sale.origins.sorted().into_iter().eq(origins.iter()),
        "the seats of guests by address do not match the holds: {origins:?}"
    );
    must!(
        sale.cards.sorted().into_iter().eq(cards.iter()),
        "the seats paid by card do not match the orders: {cards:?}"
    );
    must!(
        sale.persons.totals.sorted() == sale.persons.derived_totals(sale).sorted()
            && sale.members.totals.sorted() == sale.members.derived_totals(sale).sorted(),
        "the seats of people do not match those of their accounts"
    );
    must!(
        sale.holding.iter().eq(sale.holding_in_queue().iter()),
        "the users who hold seats do not match the holds"
    );
    check_book(sale)?;
    check_reservations(sale)?;
    loans::check(sale)?;
    promos::check(sale)?;
    prices::check(sale)?;
    sale.queue().map_or(Ok(()), queue::check)?;
    waitlist::check(sale)?;
    bundles::check(sale)?;
    check_derived(sale)
}

/// A hold's times, end and order fit its state.
fn check_hold(sale: &EventSale, hold: &Hold, ledger: &SeatLedger) -> Check {
    must!(
        hold.created_at <= ledger.now.steady && hold.ended_at <= ledger.now.steady,
        "its start or end is in the future"
    );
    must!(
        hold.is_live() == (hold.ended_at.0 == 0),
        "{:?}, but its end is {:?}",
        hold.state,
        hold.ended_at
    );
    let ttl = if sale.terms.version == 0 { sale.terms.hold_ttl } else { *HOLD_TTL_RANGE.end() };
    let longest =
        if hold.is_offer { OFFER_TTL_MAX } else { Millis(ttl.0.saturating_mul(TTLS_MAX)) };
    must!(hold.expires_at <= hold.created_at.plus(longest), "it expires after its hard limit");
    must!(
        hold.state != HoldState::Active || hold.expires_at > ledger.now.steady,
        "it is Active after its deadline"
    );
    must!(
        hold.state != HoldState::Expired || hold.ended_at >= hold.expires_at,
        "it expired before its deadline"
    );
    let forgotten = forget_before(ledger.now.steady).is_some_and(|before| hold.ended_at <= before);
    must!(hold.is_live() || !forgotten, "it should have been deleted");
    must!(hold.items.count() > 0, "it is empty");
    promos::check_hold(sale, hold)?;
    tickets::check_hold(sale, hold)?;
    must!(
        hold.items.as_slice().is_sorted_by(|left, right| {
            left.place < right.place || (left.place == right.place && left.place.seat().is_none())
        }),
        "its lines are out of order"
    );
    must!(
        hold.state != HoldState::Active || sale.head.state != SaleState::Cancelled,
        "it is Active although the sale is cancelled"
    );
    let order = hold.order.and_then(|order| sale.orders.get(&order));
    must!(hold.order.is_some() == order.is_some(), "its order is missing");
    let Some(order) = order else {
        must!(
            !matches!(hold.state, HoldState::Paying | HoldState::Converted),
            "{:?} without an order",
            hold.state
        );
        return Ok(());
    };
    tickets::check_order_of(hold, order)?;
    let live = order.attempts.last().is_some_and(Attempt::is_live);
    let fits = match hold.state {
        HoldState::Active => order.state == OrderState::AwaitingPayment && !live,
        HoldState::Paying => order.state == OrderState::AwaitingPayment && live,
        HoldState::Converted => order.is_confirmed() || order.state == OrderState::CaptureFailed,
        HoldState::Released | HoldState::Expired | HoldState::Revoked => {
            order.state == OrderState::Failed
        }
    };
    must!(fits, "{:?}, but its order is {:?}", hold.state, order.state);
    Ok(())
}

/// A live hold owns everything that it lists, and no seat has two owners.
fn claim_hold(hold: &Hold, cells: &mut [Cell], areas: &mut [AreaCell]) -> Check {
    let state = if hold.state == HoldState::Active { SeatState::Held } else { SeatState::Pinned };
    for item in hold.items.as_slice() {
        match item.place {
            TicketPlace::Seat(seat) => claim_seat(cells, seat, Cell::new(state, hold.id.0))?,
            TicketPlace::Area(area) => claim_places(areas, area, state, item.count)?,
        }
    }
    Ok(())
}

/// A ticket that is not void owns its seat, and no seat has two owners.
fn claim_tickets(order: &Order, cells: &mut [Cell], areas: &mut [AreaCell]) -> Check {
    for (id, ticket) in order.tickets().filter(|(_, ticket)| !ticket.void) {
        match ticket.place {
            TicketPlace::Seat(seat) => claim_seat(cells, seat, Cell::new(SeatState::Sold, id.0))?,
            TicketPlace::Area(area) => claim_places(areas, area, SeatState::Sold, 1)?,
        }
    }
    Ok(())
}

fn claim_seat(cells: &mut [Cell], seat: SeatIndex, cell: Cell) -> Check {
    let Some(place) = cells.get_mut(seat.0 as usize) else {
        return Err(format!("seat {} is not in the plan", seat.0));
    };
    must!(*place == Cell::FREE, "seat {} has two owners", seat.0);
    *place = cell;
    Ok(())
}

fn claim_places(areas: &mut [AreaCell], area: AreaIndex, state: SeatState, count: u32) -> Check {
    let Some(cell) = areas.get_mut(usize::from(area.0)) else {
        return Err(format!("area {} is not in the plan", area.0));
    };
    *cell.of(state) += count;
    Ok(())
}

fn check_seats(sale: &EventSale, expected: &[Cell]) -> Check {
    for (number, (cell, expected)) in sale.cells.iter().zip(expected).enumerate() {
        let is_off_sale = cell == Cell::RESERVED || cell == Cell::new(SeatState::Killed, 0);
        let expected = match *expected {
            Cell::FREE if is_off_sale => cell,
            Cell::FREE => sale.free_cell(SeatIndex(number as u32)),
            owned => owned,
        };
        must!(cell == expected, "seat {number} is {cell:?}, but its owner expects {expected:?}");
    }
    Ok(())
}

/// Each reserved seat is in one reservation, and a reservation knows the live hold that sells it.
fn check_reservations(sale: &EventSale) -> Check {
    let mut listed: alloc::vec::Vec<_> =
        sale.reservations().flat_map(super::Reservation::seats).collect();
    listed.sort_unstable();
    let reserved =
        (0..sale.seating.seat_count()).map(SeatIndex).filter(|&seat| sale.is_reserved(seat));
    must!(reserved.eq(listed), "the reserved seats do not match the reservations");
    let live = sale.holds.sorted_where(Hold::is_live).into_iter();
    let selling: BTreeSet<_> =
        live.filter_map(|(&id, hold)| Some((hold.reservation()?, id))).collect();
    must!(
        sale.reservations().filter_map(|one| Some((one.id, one.hold?))).eq(selling),
        "the reservations do not match their holds"
    );
    let expiries: BTreeSet<_> = sale.reservations().filter_map(|one| one.expiry()).collect();
    must!(
        sale.expiries.iter().eq(expiries),
        "the index of expiries does not match the reservations"
    );
    Ok(())
}

/// The places of an area add up to its capacity.
fn check_areas(sale: &EventSale, expected: &[AreaCell]) -> Check {
    for (number, (cell, expected)) in sale.areas.iter().zip(expected).enumerate() {
        let taken = (cell.held, cell.pinned, cell.sold);
        must!(
            taken == (expected.held, expected.pinned, expected.sold),
            "area {number} is {cell:?}, but its owners expect {expected:?}"
        );
        let sum = [cell.available, cell.held, cell.pinned, cell.sold, cell.blocked]
            .into_iter()
            .map(u64::from)
            .sum::<u64>();
        must!(
            sum == u64::from(cell.capacity),
            "area {number} has {sum} places, but a capacity of {}",
            cell.capacity
        );
    }
    Ok(())
}

/// The counters of users match their holds and tickets. They can be beyond the limit, after a
/// correction, a sale at the box office or the payment of a reservation.
fn check_users(sale: &EventSale, expected: &BTreeMap<UserId, UserCount>) -> Check {
    must!(
        sale.users.len() == expected.len(),
        "{} users with tickets, not {}",
        expected.len(),
        sale.users.len()
    );
    let holding = expected.values().filter(|count| count.held > 0).count();
    must!(
        sale.users_holding as usize == holding,
        "{holding} users hold seats, not {}",
        sale.users_holding
    );
    for (user, count) in expected {
        must!(
            sale.users.get(user) == Some(count),
            "user {user} has {count:?}, not {:?}",
            sale.users.get(user)
        );
    }
    Ok(())
}

/// Entries respect the re-entry policy. Holders, scans and conflicts refer to tickets and gates
/// that exist.
fn check_book(sale: &EventSale) -> Check {
    let book = &sale.book;
    let names: BTreeSet<&str> = book.gates.iter().map(|gate| &*gate.name).collect();
    must!(names.len() == book.gates.len(), "a duplicate gate");
    let mut entered = 0_u64;
    for (id, entry) in book.entries.sorted() {
        must!(sale.issued(*id).is_some(), "{id} was scanned but never issued");
        must!(usize::from(entry.gate) < book.gates.len(), "{id} was scanned at an unknown gate");
        must!(entry.entries > 0, "{id} was scanned but did not enter");
        let most = match sale.terms.entry.reentry {
            _ if sale.terms.version > 0 => u32::MAX,
            Reentry::None => 1,
            Reentry::Times(times) => times,
            Reentry::OutThenIn | Reentry::Daily => u32::MAX,
        };
        must!(
            entry.entries <= most,
            "{id} entered {} times, but at most {most} are allowed",
            entry.entries
        );
        entered += u64::from(entry.entries);
    }

    let counted: u64 = book.gates.iter().map(|gate| u64::from(gate.ins)).sum();
    let undone: u64 = book.gates.iter().map(|gate| u64::from(gate.undone)).sum();
    must!(
        entered + undone == counted,
        "{entered} entries by ticket and {undone} undone, but {counted} by gate"
    );
    for (id, holder) in book.holders.sorted() {
        let Some((_, ticket)) = sale.issued(*id) else {
            return Err(format!("{id} has a holder but was never issued"));
        };
        must!(holder.moves > 0, "{id} has a holder but was never transferred");
        must!(holder.offer.is_none() || !ticket.void, "{id} is void but still offered");
    }

    for (place, (number, conflict)) in (0_u32..).zip(book.conflicts.sorted()) {
        must!(
            place == *number && usize::from(conflict.gate) < book.gates.len(),
            "conflict {number} has the wrong number or an unknown gate"
        );
    }
    Ok(())
}

/// The counters and the board match the states of the seats.
fn check_derived(sale: &EventSale) -> Check {
    let mut fresh = sale.clone();
    fresh.derive();
    must!(fresh.totals == sale.totals, "totals are {:?}, not {:?}", fresh.totals, sale.totals);
    must!(fresh.sections == sale.sections, "a section's counters are wrong");
    must!(fresh.sums == sale.sums, "the sums are {:?}, not {:?}", fresh.sums, sale.sums);
    must!(
        fresh.imports == sale.imports && sale.imports.is_unambiguous(sale.orders()),
        "the index of imported tickets does not match the orders"
    );
    must!(fresh.levels == sale.levels, "a level's counters are wrong");
    must!(fresh.loans == sale.loans, "the tickets of a loan do not match the orders");
    must!(fresh.board == sale.board, "the index of free seats does not match the seats");
    Ok(())
}
