//! The operations that change an event's records. They keep the digest, the counters, the board and
//! the schedule consistent, and emit most changes as a `Change`. The commands are built from them.

use alloc::vec::Vec;

use super::deadlines::Due;
use super::event::EventSale;
use super::records::{Cell, Counts, Hold, Item, UserCount};
use super::schedule::{AttemptDeadline, EndedHold, Schedule};
use super::{hashes, second_level};
use crate::command::Delivery;
use crate::digest::Accumulator;
use crate::feature_level::FeatureLevel;
use crate::ids::{AttemptId, HoldId, OrderId, UserId};
use crate::model::change::Change;
use crate::model::orders::{Attempt, Earlier, Order, TicketPlace};
use crate::model::plan::{AreaIndex, SeatIndex};
use crate::outbox::{Outbox, target_of};
use crate::states::{HoldEnd, HoldState, OrderState, SaleState, SeatState};
use crate::time::{Now, Timestamp};

/// One event's records, opened for one command.
pub(crate) struct Transaction<'a> {
    /// The entry's times.
    pub(crate) now: Now,
    pub(crate) feature_level: FeatureLevel,
    pub(crate) restored_at: Option<Timestamp>,
    pub(crate) sale: &'a mut EventSale,
    pub(crate) digest: &'a mut Accumulator,
    pub(crate) outbox: &'a mut Outbox,
    pub(crate) schedule: &'a mut Schedule,
    pub(crate) changes: &'a mut Vec<Change>,
}

impl Transaction<'_> {
    /// Offers the seats that became free to the waiting list, and updates the schedule.
    pub(crate) fn finish(mut self) {
        self.wind_down_bundle();
        self.offer_seats();
        self.schedule.note_sale(self.sale);
    }

    /// Changes the sale's state.
    pub(crate) fn set_sale(&mut self, state: SaleState) {
        self.digest.remove(self.sale.head_hash());
        let from = core::mem::replace(&mut self.sale.head.state, state);
        self.digest.add(self.sale.head_hash());
        self.changes.push(Change::Sale { event: self.sale.id, from, state });
    }

    /// Sets a seat's record. Emits no `Change`.
    pub(crate) fn set_seat(&mut self, seat: SeatIndex, cell: Cell) {
        let event = self.sale.id;
        let Some(old) = self.sale.cells.set(seat.0 as usize, cell) else { return };
        self.digest.remove(hashes::cell(event, seat, old));
        self.digest.add(hashes::cell(event, seat, cell));
        self.sale.recount_seat(seat, old.state, cell.state);
    }

    /// Sets the records of seats.
    pub(crate) fn set_seats(&mut self, seats: Vec<SeatIndex>, cell: Cell) {
        self.move_seats(seats, cell.state, |_, _| cell);
    }

    /// Moves seats to one state. Emits a `Change` for each state that they were in.
    pub(crate) fn move_seats(
        &mut self,
        mut seats: Vec<SeatIndex>,
        to: SeatState,
        cell: impl Fn(&EventSale, SeatIndex) -> Cell,
    ) {
        while let Some(from) = seats.first().and_then(|&seat| self.sale.seat_state(seat)) {
            let others = if seats.iter().all(|&seat| self.sale.seat_state(seat) == Some(from)) {
                Vec::new()
            } else {
                let (same, others) =
                    seats.into_iter().partition(|&seat| self.sale.seat_state(seat) == Some(from));
                seats = same;
                others
            };
            for &seat in &seats {
                let cell = cell(self.sale, seat);
                self.set_seat(seat, cell);
            }
            self.emit_seats(core::mem::replace(&mut seats, others), from, to);
        }
    }

    /// Emits a change of seats.
    pub(crate) fn emit_seats(&mut self, seats: Vec<SeatIndex>, from: SeatState, state: SeatState) {
        if !seats.is_empty() {
            self.changes.push(Change::Seats { event: self.sale.id, seats, from, state });
        }
    }

    /// Moves places of an area to another state.
    pub(crate) fn move_places(
        &mut self,
        area: AreaIndex,
        from: SeatState,
        to: SeatState,
        count: u32,
    ) {
        let event = self.sale.id;
        let Some(cell) = self.sale.areas.get_mut(usize::from(area.0)) else { return };
        self.digest.remove(hashes::area(event, area, cell));
        let Counts { available, held, sold, .. } = cell.counts();
        let before = [available, held, sold];
        let source = cell.of(from);
        *source = source.saturating_sub(count);
        let target = cell.of(to);
        *target = target.saturating_add(count);
        self.digest.add(hashes::area(event, area, cell));
        let counts = cell.counts();
        self.sale.recount_area(area, from, to, count);
        let Counts { available, held, sold, .. } = counts;
        self.changes.push(Change::Area { event, area, available, held, sold, before });
    }

    /// Moves everything that a hold lists to another state.
    pub(crate) fn move_items(
        &mut self,
        items: &[Item],
        from: SeatState,
        to: SeatState,
        owner: u128,
    ) {
        let mut seats = Vec::with_capacity(items.len());
        for item in items {
            if let TicketPlace::Seat(seat) = item.place {
                self.set_seat(seat, Cell::new(to, owner));
                seats.push(seat);
            }
        }
        self.emit_seats(seats, from, to);
        for item in items {
            if let TicketPlace::Area(area) = item.place {
                self.move_places(area, from, to, item.count);
            }
        }
    }

    /// Changes a user's counters.
    pub(crate) fn count_user(&mut self, user: UserId, change: impl FnOnce(&mut UserCount)) {
        let event = self.sale.id;
        let count = self.sale.users.get_or_insert_with(user, UserCount::default);
        self.digest.remove(hashes::user(event, user, *count));
        let held = count.held > 0;
        let total = count.total();
        change(count);
        self.digest.add(hashes::user(event, user, *count));
        let holds = count.held > 0;
        let is_empty = *count == UserCount::default();
        let change = i64::from(count.total()) - i64::from(total);
        if is_empty {
            self.sale.users.remove(&user);
        }
        self.sale.users_holding =
            self.sale.users_holding.saturating_add(holds.into()).saturating_sub(held.into());
        if self.sale.queue.is_some() && holds != held {
            _ = if holds { self.sale.holding.insert(user) } else { self.sale.holding.remove(user) };
        }

        let person = self.sale.persons.count(user, change);
        // A buyer below their limit may use seats that they could not use before.
        self.sale.waitlist.is_outdated |= change < 0;
        self.sale.waitlist.lines.wake(user, person);
        if let Some(member) = self.sale.members.count(user, change) {
            self.sale.waitlist.lines.wake(user, Some(member));
        }
    }

    /// Stores a new hold. Returns `false` and does nothing if its id is taken. The caller moves its
    /// seats and emits the hold.
    pub(crate) fn add_hold(&mut self, hold: Hold) -> bool {
        let hash = hashes::hold(self.sale.id, &hold);
        let due = Due { at: hold.expires_at, hold: hold.id, event: self.sale.id };
        let origin = hold.origin;
        let count = hold.items.count();
        let mut added = false;
        self.sale.holds.get_or_insert_with(hold.id, || {
            added = true;
            hold
        });
        if added {
            self.digest.add(hash);
            self.schedule.deadlines.push(due);
            self.sale.count_origin(origin, count.into());
        }
        added
    }

    /// Emits a hold's state.
    pub(crate) fn emit_hold(&mut self, hold: HoldId, user: UserId, state: HoldState) {
        self.changes.push(Change::Hold { event: self.sale.id, hold, user, state });
    }

    /// Changes a hold. Its deadline is on the schedule while it is Active.
    pub(crate) fn change_hold(&mut self, id: HoldId, change: impl FnOnce(&mut Hold)) {
        let event = self.sale.id;
        let Some(hold) = self.sale.holds.get_mut(&id) else { return };
        let before = (hold.state, hold.expires_at);
        self.digest.remove(hashes::hold(event, hold));
        change(hold);
        self.digest.add(hashes::hold(event, hold));
        let due = |at| Due { at, hold: id, event };
        if before != (hold.state, hold.expires_at) {
            if before.0 == HoldState::Active {
                self.schedule.cancelled.push(due(before.1));
            }
            if hold.state == HoldState::Active {
                self.schedule.deadlines.push(due(hold.expires_at));
            }
        }
        if hold.ended_at.0 != 0 {
            self.schedule.ended.push_back(EndedHold { at: hold.ended_at, event, hold: id });
        }

        let user = hold.user;
        let state = hold.state;
        let is_offer = hold.is_offer;
        self.emit_hold(id, user, state);
        if is_offer {
            self.offer_changed(user, state);
        }
    }

    /// Ends a live hold: frees everything that it lists, and marks its unpaid order as failed.
    pub(crate) fn end_hold(&mut self, id: HoldId, end: HoldEnd) {
        let Some(hold) = self.sale.holds.get(&id).filter(|hold| hold.is_live()) else { return };
        let items = hold.items.clone();
        let user = hold.user;
        let order = hold.order;
        let origin = hold.origin;
        let from =
            if hold.state == HoldState::Paying { SeatState::Pinned } else { SeatState::Held };
        let promo = hold.promo.clone();
        let allocation = hold.allocation();
        if let Some(reservation) = hold.reservation() {
            self.move_items(items.as_slice(), from, SeatState::Blocked, Cell::RESERVED.owner());
            self.change_reservation(reservation, |reservation| reservation.hold = None);
        } else if !crate::testing::planted::keeps_seats_of_ended_holds() {
            self.free_items(items.as_slice(), from, allocation);
        }
        self.count_hold(user, promo.as_ref(), false);
        self.update_demand(id, false);
        self.reopen_tiers_in_presale();
        let count = items.count();
        self.sale.count_origin(origin, -i64::from(count));
        let now = self.now.steady;
        let state = end.state();
        let end = (!second_level::omits_hold_ends(self.feature_level)).then_some(end);
        self.change_hold(id, |hold| {
            hold.state = state;
            hold.end = end;
            hold.ended_at = now;
        });
        let lapsed = matches!(state, HoldState::Released | HoldState::Expired);
        self.count_user(user, |has| {
            has.held = has.held.saturating_sub(count);
            if lapsed {
                has.lapses.add(now);
            }
        });
        if let Some(order) = order {
            self.change_order(order, |order| order.state = OrderState::Failed);
        }
    }

    /// Stores a new order.
    pub(crate) fn add_order(&mut self, order: Order) {
        self.digest.add(hashes::order(self.sale.id, &order));
        self.changes.push(Change::Order {
            event: self.sale.id,
            order: order.id,
            user: order.user,
            state: order.state,
        });
        let paid = self.sale.card_use(&order);
        self.sale.recount_card(Default::default(), paid);
        self.sale.sums.add(&order);
        self.sale.imports.add(&order);
        self.sale.movement_days.extend(order.movement_days());
        self.schedule.note_exchange(self.sale.id, &order);
        self.sale.prices.count_tickets(&order, 1);
        self.sale.loans.count_tickets(&order, 1);
        let id = order.id;
        self.sale.orders.insert(id, order);
        self.log_for_dates(id, 0);
    }

    /// Changes an order. Emits a `Change` if its state or its refunded amount is different.
    pub(crate) fn change_order(&mut self, id: OrderId, change: impl FnOnce(&mut Order)) {
        let event = self.sale.id;
        let paid =
            self.sale.orders.get(&id).map(|order| self.sale.card_use(order)).unwrap_or_default();
        let tickets = self.sale.tickets_for_dates(id);
        let Some(order) = self.sale.orders.get_mut(&id) else { return };
        let before = (order.state, order.refunded);
        let has_causes = !second_level::omits_causes(self.feature_level);
        let earlier = has_causes.then(|| Earlier::of(order));
        self.sale.sums.remove(order);
        self.sale.imports.remove(order);
        self.digest.remove(hashes::order(event, order));
        self.sale.prices.count_tickets(order, -1);
        self.sale.loans.count_tickets(order, -1);
        change(order);
        self.sale.prices.count_tickets(order, 1);
        self.sale.loans.count_tickets(order, 1);
        order.cancel_unpaid_exchange();
        order.record_movements(self.now.at, earlier);
        self.schedule.note_exchange(event, order);
        self.sale.sums.add(order);
        self.sale.imports.add(order);
        self.sale.movement_days.extend(order.movement_days());
        self.digest.add(hashes::order(event, order));
        if before != (order.state, order.refunded) {
            self.changes.push(Change::Order {
                event,
                order: id,
                user: order.user,
                state: order.state,
            });
        }

        let pays =
            self.sale.orders.get(&id).map(|order| self.sale.card_use(order)).unwrap_or_default();
        self.sale.recount_card(paid, pays);
        self.log_for_dates(id, tickets);
    }

    /// Changes an attempt of an order.
    pub(crate) fn change_attempt(
        &mut self,
        id: OrderId,
        attempt: AttemptId,
        change: impl FnOnce(&mut Attempt),
    ) {
        let event = self.sale.id;
        let at = self.now.at;
        let Some(order) = self.sale.orders.get(&id) else { return };
        let Some(place) = order.attempt(attempt) else { return };
        let was_live = order.attempts[place].is_live();
        if was_live {
            self.schedule.give_ups.remove(&AttemptDeadline {
                at: order.attempts[place].deadline,
                event,
                order: id,
            });
        }
        self.change_order(id, |order| {
            let attempt = &mut order.attempts[place];
            change(attempt);
            if was_live && !attempt.is_live() {
                attempt.decided_at = at;
            }
        });
        let Some(changed) = self.sale.orders.get(&id).map(|order| &order.attempts[place]) else {
            return;
        };
        self.schedule.note_attempt(event, id, changed);
        self.changes.push(Change::Attempt { event, order: id, attempt, state: changed.state });
    }

    /// Puts records into the outbox for the user's slot.
    pub(crate) fn deliver(&mut self, user: UserId, records: impl IntoIterator<Item = Delivery>) {
        let target = target_of(user);
        for record in records {
            let hash = hashes::delivery(&record);
            let sequence = self.outbox.push(target, record);
            self.digest.add(hashes::outbox(target, sequence, hash));
        }
        self.changes.push(Change::Outbox { target });
    }
}
