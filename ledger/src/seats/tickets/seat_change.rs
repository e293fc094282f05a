//! Changes of seats within an event and a price level, in one entry. A ticket keeps its id, order,
//! price and type, and gets a new code. There is no hold, payment or fee, and nothing counts as a
//! sale. Another date or level is an exchange: see `payments/exchange.rs`.

use alloc::sync::Arc;
use alloc::vec::Vec;
use core::iter::repeat_n;

use crate::ids::TicketId;
use crate::model::bundles::Places;
use crate::model::orders::{Actor, Order, SEAT_CHANGES_MAX, TicketPlace, order_of};
use crate::model::plan::{AreaIndex, SeatIndex};
use crate::model::promos::AllocationIndex;
use crate::model::ticket_types::TypeNumber;
use crate::model::tickets::SeatChange;
use crate::outcome::{Rejection, SeatOutcome, StateReason};
use crate::seats::booking::lifecycle::not_found;
use crate::seats::event::EventSale;
use crate::seats::records::Cell;
use crate::seats::second_level;
use crate::seats::transaction::Transaction;
use crate::states::SeatState;
use crate::time::{Now, Timestamp};

/// The old and the new place of one ticket.
struct Reseating {
    ticket: TicketId,
    from: TicketPlace,
    to: TicketPlace,
}

impl EventSale {
    /// Checks that these tickets can move, if seats are free and the event's queue admits the
    /// buyer. Returns their order. The arguments are those of a [`SeatChange`].
    ///
    /// # Errors
    /// If a ticket is void, used or offered, or the event is cancelled. For a buyer, also if the
    /// terms of exchange or the state of the sale rule it out.
    pub fn check_seats_can_change(
        &self,
        tickets: &[TicketId],
        actor: Actor,
        until: Timestamp,
        now: Now,
    ) -> Result<&Order, Rejection> {
        let missing = || not_found("ticket");
        let (order, _) = tickets.first().and_then(|&id| self.issued(id)).ok_or_else(missing)?;
        let buyer = if let Actor::User(user) = actor { Some(user) } else { None };
        match buyer.filter(|user| *user != order.user) {
            None => (),
            Some(user) if self.is_holder(user, order, tickets) => {
                return Err(StateReason::NotBuyer
                    .refusal("another account bought the tickets: ask the box office"));
            }
            Some(_) => return Err(missing()),
        }

        self.check_not_bundle("a bundle keeps its seats: change those of a date's tickets")?;
        self.check_not_cancelled()?;
        if buyer.is_some() {
            order.check_not_from_bundle()?;
        }
        for &id in tickets {
            let (_, ticket) =
                self.issued(id).filter(|(of, _)| of.id == order.id).ok_or_else(missing)?;
            if ticket.void {
                return Err(StateReason::Void.refusal("a ticket is void"));
            }
            self.check_unused(order, id, buyer, now)?;
        }
        if buyer.is_none() {
            return Ok(order);
        }

        self.exchange_terms(until, now)?;
        if order.seat_changes >= Some(SEAT_CHANGES_MAX) {
            return Err(StateReason::TooManySeatChanges
                .refusal("the seats were changed too often: ask the box office"));
        }
        if !self.is_in_presale(order, now) {
            self.check_open(now.clock)?;
        }
        Ok(order)
    }

    /// Where tickets from an allocation can move; `None` = among the seats on sale. Reads the seats
    /// of all allocations.
    pub fn free_in_allocation_of(&self, tickets: &[TicketId]) -> Option<Places> {
        self.free_in_allocation(self.allocation_of(tickets)?)
    }

    /// The allocation to which a place of these tickets returns when it is freed.
    fn allocation_of(&self, tickets: &[TicketId]) -> Option<AllocationIndex> {
        tickets.iter().filter_map(|&id| self.issued(id)).find_map(|(order, ticket)| {
            let sold_from = order.promo.as_ref()?.allocation?;
            match ticket.place {
                TicketPlace::Seat(seat) => self.promos.members.get(&seat.0).copied(),
                TicketPlace::Area(_) => Some(sold_from),
            }
        })
    }

    /// Whether an order was bought with a presale code, and the sale is yet to open.
    fn is_in_presale(&self, order: &Order, now: Now) -> bool {
        let code = order.promo.as_ref().and_then(|applied| self.promo(&applied.code));
        self.takes_presale_codes(now.clock) && code.is_some_and(|(code, _)| code.terms.is_presale())
    }

    /// The bundle can sell every lent place again, and counts on those in areas. So no ticket moves
    /// to a lent seat, and those from an open loan move only from seat to seat.
    fn check_loans(
        &self,
        order: &Order,
        moves: &[Reseating],
        refuses_lent_origin: bool,
    ) -> Result<(), Rejection> {
        let is_lent = |place: TicketPlace| place.seat().and_then(|seat| self.loans.of_seat(seat));
        for &Reseating { from, to, .. } in moves.iter().filter(|one| one.from != one.to) {
            if let Some(loan) = is_lent(to).or(is_lent(from).filter(|_| refuses_lent_origin)) {
                return Err(loan.refusal());
            }
            if self.loans.of_order(order).is_some() && from.seat().and(to.seat()).is_none() {
                return Err(StateReason::FromBundle.refusal(
                    "until the bundle's sale ends, its tickets can move only from seat to seat",
                ));
            }
        }
        Ok(())
    }

    fn type_of(&self, ticket: TicketId) -> Option<TypeNumber> {
        self.issued(ticket)?.1.ticket_type
    }

    /// Gives each ticket one of the chosen places.
    fn assign_places(&self, change: &SeatChange) -> Result<Vec<Reseating>, Rejection> {
        let seats = change.seats.iter().map(|&seat| TicketPlace::Seat(seat));
        let places = |&(area, count): &(_, u32)| repeat_n(TicketPlace::Area(area), count as usize);
        let mut unassigned: Vec<_> = seats.chain(change.areas.iter().flat_map(places)).collect();
        if unassigned.len() != change.tickets.len() {
            return Err(StateReason::ExchangeCount
                .refusal("choose as many seats and places as there are tickets"));
        }

        let level = |place: &TicketPlace| match *place {
            TicketPlace::Seat(seat) => self.seating.level(seat),
            TicketPlace::Area(area) => self.seating.area_level(area),
        };
        let is_tied = |id: &TicketId| self.companion_type(self.type_of(*id)).is_some();
        let has_tied = change.tickets.iter().any(is_tied);
        let assign = |&ticket: &TicketId| {
            let (_, old) = self.issued(ticket)?;
            let has_level = |place: &TicketPlace| level(place) == old.level;
            // A companion's ticket gets the companion seat, on whichever side that is.
            let fits = |place: &TicketPlace| {
                let is_companion = place.seat().is_some_and(|seat| self.seating.is_companion(seat));
                has_tied && has_level(place) && is_companion == is_tied(&ticket)
            };
            let index = unassigned.iter().position(fits);
            let index = index.or_else(|| unassigned.iter().position(has_level))?;
            Some(Reseating { ticket, from: old.place, to: unassigned.remove(index) })
        };
        change.tickets.iter().map(assign).collect::<Option<_>>().ok_or_else(|| {
            StateReason::OtherLevel
                .refusal("choose seats of the same price levels, or exchange the tickets")
        })
    }
}

impl Transaction<'_> {
    /// Moves tickets. The new seats are judged as for a hold, with the old ones free.
    pub(super) fn change_seats(&mut self, change: &SeatChange) -> Result<SeatOutcome, Rejection> {
        let SeatChange { ref tickets, actor, until, .. } = *change;
        let order = self.sale.check_seats_can_change(tickets, actor, until, self.now)?;
        let is_buyer = matches!(actor, Actor::User(_));
        if is_buyer && !self.sale.is_in_presale(order, self.now) {
            self.check_admitted(order.user)?;
        }
        let moves = self.sale.assign_places(change)?;
        if moves.iter().all(|one| one.from == one.to) {
            return Err(
                StateReason::SameSeats.refusal("the tickets have these seats: choose others")
            );
        }

        for one in moves.iter().filter(|one| is_buyer && one.from != one.to) {
            self.sale.check_type_fits(self.sale.type_of(one.ticket), one.to.seat())?;
        }

        let block = change.block == Some(true) && !is_buyer;
        if order.bundle.is_some() {
            let is_refused = block && second_level::keeps_blocks_out_of_loans(self.feature_level);
            self.sale.check_loans(order, &moves, is_refused)?;
        }
        let allocation = self.sale.allocation_of(tickets);
        let old_seats: Vec<SeatIndex> = moves.iter().filter_map(|one| one.from.seat()).collect();
        let added_places = added_places(&change.areas, &moves);
        if allocation
            .is_some_and(|of| self.check_in_allocation(of, &change.seats, &added_places).is_err())
        {
            return Err(StateReason::OtherAllocation
                .refusal("the tickets are from an allocation: choose seats within it"));
        }
        self.check_chosen(&change.seats, &added_places, &old_seats, allocation, !is_buyer)?;

        let holders: Vec<_> = tickets.iter().map(|&id| self.sale.holder_of(order, id)).collect();
        self.change_order(order.id, |order| {
            let tickets = Arc::make_mut(&mut order.tickets);
            for one in &moves {
                tickets[usize::from(order_of(one.ticket).1)].place = one.to;
            }
            if is_buyer {
                *order.seat_changes.get_or_insert(0) += 1;
            }
        });
        if block {
            let left = old_seats.iter().copied().filter(|seat| !change.seats.contains(seat));
            self.mark_blocked(&left.collect::<Vec<_>>(), true);
        }
        self.free_seats(old_seats);
        self.occupy(&moves, allocation);
        for (&ticket, holder) in tickets.iter().zip(holders) {
            self.move_ticket(ticket, holder, None, None)?;
        }
        Ok(SeatOutcome::Done)
    }

    /// Frees the old places of areas, and marks the new seats and places as sold.
    fn occupy(&mut self, moves: &[Reseating], allocation: Option<AllocationIndex>) {
        for one in moves {
            if let TicketPlace::Area(area) = one.from {
                self.free_places(area, SeatState::Sold, 1, allocation);
            }
        }
        for one in moves {
            match one.to {
                TicketPlace::Seat(seat) => {
                    self.set_seats(alloc::vec![seat], Cell::new(SeatState::Sold, one.ticket.0));
                }
                TicketPlace::Area(area) => self.take_places(area, SeatState::Sold, 1, allocation),
            }
        }
    }
}

/// The chosen places of areas, less those that the tickets have there already.
fn added_places(chosen: &[(AreaIndex, u32)], moves: &[Reseating]) -> Vec<(AreaIndex, u32)> {
    let added = |&(area, count): &(AreaIndex, u32)| {
        let own = moves.iter().filter(|one| one.from == TicketPlace::Area(area)).count() as u32;
        (count > own).then(|| (area, count - own))
    };
    chosen.iter().filter_map(added).collect()
}
