//! Holding seats: all or none, at prices that are fixed from then on.

use alloc::borrow::Cow;
use alloc::format;
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::best_available::{SeatQuery, best};
use super::code_access::{CodeUser, Usable};
use super::promo_codes::refused;
use super::promos::kept_for;
use super::rules::{alternatives, orphans, without_companion};
use super::typed_prices::inherit_types;
use crate::command::{Choice, HoldBounds};
use crate::ids::{HoldId, UserId};
use crate::model::orders::{Exchange, TicketPlace};
use crate::model::plan::{AreaIndex, LevelIndex, SeatIndex};
use crate::model::promos::{AllocationIndex, PromoReason};
use crate::money::Money;
use crate::outcome::{Rejection, SeatOutcome, StateReason};
use crate::seats::records::{Cell, Extras, Hold, Item, Items, UserCount};
use crate::seats::transaction::Transaction;
use crate::states::{HoldEnd, HoldState, SaleState, SeatState};
use crate::time::{Steady, Timestamp};

/// Seats, ascending, and numbers of places by area.
pub(crate) type Picked = (Vec<SeatIndex>, Vec<(AreaIndex, u32)>);

/// Who holds seats, and on which terms.
pub(crate) struct Buyer {
    /// The id for the hold.
    pub(crate) hold: HoldId,
    pub(crate) user: UserId,
    /// The total that the buyer saw, in minor units.
    pub(crate) expect_total: Option<u64>,
    pub(crate) bounds: HoldBounds,
    /// Whether the seats are offered to them from the waiting list.
    pub(crate) is_offer: bool,
    pub(crate) replaces: Option<Arc<Exchange>>,
}

pub(super) fn ascending(seats: &[SeatIndex]) -> Vec<SeatIndex> {
    let mut seats = seats.to_vec();
    seats.sort_unstable();
    seats
}

impl Transaction<'_> {
    /// Holds what the buyer chose. The choice must have been validated.
    pub(crate) fn hold(
        &mut self,
        buyer: &Buyer,
        choice: &Choice,
        promo: Option<&str>,
    ) -> Result<SeatOutcome, Rejection> {
        self.advance_sale_round();
        self.sale.check_bundle_sells(self.now.clock)?;
        if buyer.replaces.is_some() {
            self.sale.check_not_bundle("tickets cannot be exchanged for a bundle")?;
        }
        let is_in_person = buyer.bounds.is_in_person;
        let is_early =
            !is_in_person && promo.is_some() && self.sale.takes_presale_codes(self.now.clock);
        let link = buyer.bounds.reservation.filter(|_| !is_in_person);
        if let Some(reservation) = link {
            let end = buyer.bounds.sales_end;
            self.sale.check_link(reservation, end, self.now.clock, self.feature_level)?;
        } else if is_in_person || is_early {
            self.check_not_over(buyer.bounds.sales_end)?;
        } else {
            self.check_on_sale(buyer.bounds.sales_end)?;
            self.check_admitted(buyer.user)?;
        }
        if !is_in_person {
            self.check_lapses(self.sale.user_count(buyer.user))?;
        }

        let by = CodeUser { user: Some(buyer.user), proof: buyer.bounds.proof, is_in_person };
        let usable = promo
            .map(|code| self.sale.check_code(code, by, self.now.clock, self.feature_level))
            .transpose()?;
        if usable.is_some_and(|usable| usable.needs_pass && usable.proof.is_none()) {
            return Err(refused(PromoReason::PassRequired));
        }
        let allocation = usable.and_then(|usable| usable.allocation);
        if is_early {
            if !usable.is_some_and(|usable| usable.is_presale) {
                self.sale.check_open(self.now.clock)?;
            }
        } else if allocation.is_none()
            && !is_in_person
            && link.is_none()
            && self.sale.has_ordinary(choice)
        {
            self.check_sale_round(buyer.bounds.sale_round)?;
        }

        // A tier may have ended since the last entry.
        self.advance_prices();
        let picked = match (choice, buyer.bounds.reservation) {
            (Choice::Chosen { seats, areas }, Some(id)) => {
                self.check_reserved(id, seats, areas).map(|_| (ascending(seats), areas.clone()))?
            }
            (Choice::Chosen { seats, areas }, None) => {
                self.check_chosen(seats, areas, &[], allocation, is_in_person)?
            }
            (Choice::Best { .. }, _) => self.best(choice, allocation, false)?,
        };
        self.create_hold(buyer, picked, usable)
    }

    /// Creates the hold of free seats and places, if that is within the buyer's limits.
    pub(crate) fn create_hold(
        &mut self,
        buyer: &Buyer,
        (seats, areas): Picked,
        usable: Option<Usable>,
    ) -> Result<SeatOutcome, Rejection> {
        let Buyer { hold: id, user, expect_total, bounds, is_offer, ref replaces } = *buyer;
        let bounds = HoldBounds { proof: usable.and_then(|usable| usable.proof), ..bounds };
        let allocation = usable.and_then(|usable| usable.allocation);
        let items = self.quote(&seats, &areas);
        let has = self.sale.user_count(user);
        let count = items.count();
        let is_by_link = bounds.is_by_link();
        let origin = self.sale.origin_of(user, &bounds, is_offer).filter(|_| !is_by_link);
        if replaces.as_ref().is_some_and(|old| old.tickets.len() != count as usize) {
            return Err(StateReason::ExchangeCount
                .refusal("hold as many seats and places as the tickets that they replace"));
        }
        if !bounds.is_in_person && !is_by_link {
            self.check_room(self.sale.counted_seats(user, bounds.proof).count, count)?;
            self.check_unpaid_limit(&bounds, has, count)?;
            if let Some(full) = origin.and_then(|origin| self.sale.full_origin(origin, count)) {
                return Err(Rejection::AddressLimit { limit: full.limit });
            }
        }

        let worth = replaces.as_ref().map_or(0, |old| old.worth);
        let promo =
            usable.map(|usable| self.promo_effect(usable, &items, worth, &bounds)).transpose()?;
        let extras = (bounds.is_in_person || is_by_link || replaces.is_some()).then(|| {
            Arc::new(Extras {
                is_in_person: bounds.is_in_person,
                replaces: replaces.clone(),
                sales_end: bounds.sales_end,
                reservation: bounds.reservation,
                ..Extras::default()
            })
        });
        let ttl = if is_offer { self.offer_time() } else { self.sale.terms.hold_ttl };
        let mut hold = Hold {
            id,
            user,
            state: HoldState::Active,
            items,
            created_at: self.now.steady,
            expires_at: self.now.steady.plus(ttl).plus(crate::testing::planted::extra_hold_time()),
            extended_at: Steady(0),
            ended_at: Steady(0),
            order: None,
            promo,
            origin,
            extends_unpaid: bounds.is_confirmed,
            is_offer,
            extras,
            end: None,
            tier_restarts: self.sale.prices.restarts(),
        };
        inherit_types(&mut hold, self.sale, &bounds);
        let total = hold.total();
        if !bounds.allow(total) {
            let total = Money { amount: total, currency: self.sale.terms.currency };
            return Err(StateReason::AmountUnpayable.refusal(&format!(
                "a total of {total} cannot be paid: choose more seats, or others"
            )));
        }
        self.check_total(total, expect_total)?;

        let promo = hold.promo.clone();
        let info = hold.info(&self.sale.terms, self.now);
        if !self.add_hold(hold) {
            return Err(Rejection::WrongState { detail: "a hold with this id exists".into() });
        }
        if let Some(reservation) = bounds.reservation {
            let end = if is_by_link { HoldEnd::LinkReused } else { HoldEnd::ReservationTaken };
            self.end_hold_of_link(reservation, end);
        }
        self.set_seats(seats, Cell::new(SeatState::Held, id.0));
        if let Some(reservation) = bounds.reservation {
            self.change_reservation(reservation, |reservation| reservation.hold = Some(id));
            areas.into_iter().for_each(|(area, count)| {
                self.move_places(area, SeatState::Blocked, SeatState::Held, count)
            });
        } else {
            areas.into_iter().for_each(|(area, count)| {
                self.take_places(area, SeatState::Held, count, allocation)
            });
        }
        if let Some(proof) = bounds.proof {
            self.set_proven(user, proof);
        }
        self.count_hold(user, promo.as_ref(), true);
        self.update_demand(id, true);
        self.count_user(user, |has| has.held = has.held.saturating_add(count));
        self.mark_chosen(user);
        self.emit_hold(id, user, HoldState::Active);
        self.advance_prices();
        Ok(SeatOutcome::Hold(info))
    }

    /// Refuses a total above the one that the buyer saw. Both are in minor units.
    pub(crate) fn check_total(&self, total: u64, expected: Option<u64>) -> Result<(), Rejection> {
        if expected.is_some_and(|expected| expected < total) {
            return Err(Rejection::PriceChanged { total, currency: self.sale.terms.currency });
        }
        Ok(())
    }

    pub(crate) fn check_on_sale(&self, end: Option<Timestamp>) -> Result<(), Rejection> {
        if end.is_some_and(|end| end <= self.now.clock) {
            return self.check_not_over(end);
        }
        self.sale.check_open(self.now.clock)
    }

    /// Fails if the event is cancelled, or `end` has passed.
    pub(crate) fn check_not_over(&self, end: Option<Timestamp>) -> Result<(), Rejection> {
        match self.sale.head.state {
            SaleState::Cancelled => {
                Err(Rejection::SaleNotOpen { state: SaleState::Cancelled, opens_at: None })
            }
            _ if end.is_some_and(|end| end <= self.now.clock) => {
                Err(Rejection::SaleNotOpen { state: SaleState::Closed, opens_at: None })
            }
            _ => Ok(()),
        }
    }

    /// Checks a buyer's own choice: all of it must be free, and no rule broken. Returns the seats
    /// in ascending order. `given_up` are seats of the buyer that count as free.
    pub(crate) fn check_chosen(
        &self,
        seats: &[SeatIndex],
        areas: &[(AreaIndex, u32)],
        given_up: &[SeatIndex],
        of: Option<AllocationIndex>,
        is_in_person: bool,
    ) -> Result<Picked, Rejection> {
        let seats = ascending(seats);
        of.map_or(Ok(()), |allocation| self.check_in_allocation(allocation, &seats, areas))?;
        let mut board =
            of.map_or(Cow::Borrowed(&self.sale.board), |of| Cow::Owned(self.board_of(of)));
        given_up.iter().for_each(|&seat| board.to_mut().set(&self.sale.seating, seat, true));
        let board = &*board;
        let free_cell = of.map_or(Cell::FREE, kept_for);
        let state = |seat: SeatIndex| self.sale.seat_state(seat).unwrap_or(SeatState::Killed);
        let free = |area: AreaIndex| self.free_places_of(area, of);
        let taken = |&seat: &SeatIndex| {
            let cell = self.sale.cells.get(seat.0 as usize);
            let can_take = cell == Some(free_cell)
                || given_up.contains(&seat)
                || (is_in_person && cell == Some(Cell::BLOCKED))
                || (crate::testing::planted::sells_seats_twice() && state(seat) == SeatState::Sold);
            !can_take
        };
        let short = |&(area, count): &(AreaIndex, u32)| free(area) < count;
        if seats.iter().any(taken) || areas.iter().any(short) {
            let conflicts: Vec<_> = seats
                .iter()
                .copied()
                .filter(|seat| taken(seat))
                .map(|seat| (seat, state(seat)))
                .collect();
            let other = if conflicts.is_empty() {
                Vec::new()
            } else {
                alternatives(&self.sale.seating, board, &seats)
            };
            return Err(Rejection::SeatsUnavailable {
                conflicts,
                areas: areas
                    .iter()
                    .copied()
                    .filter(short)
                    .map(|(area, _)| (area, free(area)))
                    .collect(),
                alternatives: other,
            });
        }
        if is_in_person {
            return Ok((seats, areas.to_vec()));
        }

        let mut alone = without_companion(&self.sale.seating, board, &seats);
        if self.sale.terms.orphan_rule {
            alone.extend(orphans(&self.sale.seating, board, &seats));
            alone.sort_unstable();
        }
        if alone.is_empty() {
            Ok((seats, areas.to_vec()))
        } else {
            Err(Rejection::Orphans { seats: alone })
        }
    }

    /// The best free seats. Places of an area will do if there are no numbered seats, and with
    /// `or_places` also if none of them fit.
    pub(crate) fn best(
        &mut self,
        choice: &Choice,
        of: Option<AllocationIndex>,
        or_places: bool,
    ) -> Result<Picked, Rejection> {
        let Choice::Best { quantity, section, max_price, split, accessible } = *choice else {
            return Err(Rejection::NoMatchingSeats);
        };
        let levels: Option<Vec<bool>> =
            max_price.map(|most| self.affordable_levels(quantity, most));
        let query = SeatQuery { quantity, section, levels: levels.as_deref(), split, accessible };
        let seating = self.sale.seating.clone();
        let seats = match of {
            Some(allocation) => best(&seating, &mut self.board_of(allocation), &query),
            None => best(&seating, &mut self.sale.board, &query),
        };
        if let Some(seats) = seats {
            return Ok((seats, Vec::new()));
        }

        let area =
            if or_places || seating.seat_count() == 0 { self.best_area(&query, of) } else { None };
        Ok((Vec::new(), alloc::vec![(area.ok_or(Rejection::NoMatchingSeats)?, quantity)]))
    }

    /// For each level, whether each of so many places would cost at most `most`.
    fn affordable_levels(&self, quantity: u32, most: u64) -> Vec<bool> {
        let levels = (0..self.sale.terms.prices.len() as u16).map(LevelIndex);
        levels
            .map(|level| self.next_prices(level).take(quantity as usize).all(|price| price <= most))
            .collect()
    }

    /// The area nearest to the focal point that has room for the whole party.
    fn best_area(&self, query: &SeatQuery<'_>, of: Option<AllocationIndex>) -> Option<AreaIndex> {
        let seating = &self.sale.seating;
        let mut areas = seating.areas_by_cost.iter().copied();
        areas.find(|&area| {
            query.allows(seating.area_level(area))
                && self.free_places_of(area, of) >= query.quantity
        })
    }

    /// Free places of an area: those on sale, or those kept for an allocation.
    fn free_places_of(&self, area: AreaIndex, of: Option<AllocationIndex>) -> u32 {
        let on_sale = || self.sale.areas.get(usize::from(area.0)).map_or(0, |cell| cell.available);
        of.map_or_else(on_sale, |allocation| self.kept(allocation, area))
    }

    fn quote(&self, seats: &[SeatIndex], areas: &[(AreaIndex, u32)]) -> Items {
        let seating = &self.sale.seating;
        let seat = |&seat: &SeatIndex| Item {
            place: TicketPlace::Seat(seat),
            count: 1,
            price: self.sale.price(seating.level(seat)),
        };
        let area = |&(area, count): &(AreaIndex, u32)| Item {
            place: TicketPlace::Area(area),
            count,
            price: self.sale.price(seating.area_level(area)),
        };
        if let ([one], []) = (seats, areas) {
            return Items::One(seat(one));
        }
        let items = Items::new(seats.iter().map(seat).chain(areas.iter().map(area)).collect());
        if self.sale.prices.is_fixed() { items } else { self.split_by_tiers(&items) }
    }

    /// Refuses users with too many lapsed holds until their waiting time is over.
    pub(crate) fn check_lapses(&self, has: UserCount) -> Result<(), Rejection> {
        let until = has.lapses.waits_until(self.sale.terms.abandoned_holds_max);
        match until.filter(|until| *until > self.now.steady) {
            Some(until) => Err(Rejection::TooSoon { retry_at: Some(self.now.moment(until)) }),
            None => Ok(()),
        }
    }

    /// Refuses seats beyond the limit. Those of all accounts of the same person count.
    pub(crate) fn check_user_limit(&self, user: UserId, count: u32) -> Result<(), Rejection> {
        self.check_room(self.sale.counted_seats(user, None).count, count)
    }

    /// Refuses seats beyond the limit for a buyer who has so many.
    pub(crate) fn check_room(&self, have: u32, count: u32) -> Result<(), Rejection> {
        let limit = self.sale.terms.per_user_limit;
        if limit > 0 && have.saturating_add(count) > limit {
            Err(Rejection::LimitReached { limit, have })
        } else {
            Ok(())
        }
    }
}
