//! Reservations: seats and places that the box office blocks under a caller's name. They have no
//! price. A seller sells them, or a buyer pays them online with the reservation's link.
//!
//! ```text
//!  a hold of the box office -- Create --> reserved -- Release, expiry --> on sale, or blocked
//!  reserved <--> a hold with `HoldBounds::reservation` --> sold
//! ```

use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::iter::repeat_n;

use minicbor::{CborLen, Decode, Encode};

use super::hold::ascending;
use super::lifecycle::not_found;
use crate::command::{Event, ReservationAction};
use crate::feature_level::FeatureLevel;
use crate::ids::{HoldId, UserId};
use crate::limits::{RENEWALS_MAX, RESERVATIONS_MAX};
use crate::model::orders::{Actor, TicketPlace};
use crate::model::plan::{AreaIndex, SeatIndex};
use crate::outcome::{Rejection, SeatOutcome, StateReason};
use crate::seats::event::EventSale;
use crate::seats::payments::pay::wrong;
use crate::seats::records::{Cell, Extras, Hold};
use crate::seats::transaction::Transaction;
use crate::seats::validate::malformed;
use crate::seats::{hashes, second_level};
use crate::states::{HoldEnd, HoldState, SaleState, SeatState};
use crate::time::Timestamp;

/// What is kept for one caller. It is removed, with the name, when its last place is sold or
/// released.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Reservation {
    /// That of the hold from which it was made.
    #[n(0)]
    pub id: HoldId,
    /// Empty once the event has been archived, like the note.
    #[n(1)]
    pub name: String,
    #[n(2)]
    pub note: String,
    /// One for each ticket, ascending. Includes those of `hold`.
    #[n(3)]
    pub places: Vec<TicketPlace>,
    /// The live hold with which a seller or the holder of the link is buying some of them.
    #[n(4)]
    pub hold: Option<HoldId>,
    /// For a renewal, the account that bought the earlier bundle. The name is then empty, and the
    /// note is the number of that receipt.
    #[n(5)]
    pub buyer: Option<UserId>,
    /// From then on, its link holds nothing, and it is released as soon as it has no hold; `None` =
    /// never.
    #[n(6)]
    pub expires_at: Option<Timestamp>,
}

impl Reservation {
    /// Until when its link can be paid. Every page, e-mail and hold takes the time from here.
    pub fn payable_until(&self, event: &Event) -> Timestamp {
        if !self.outlasts_online_sale() {
            return event.sales_end();
        }
        let latest = event.reservations_end();
        self.expires_at.map_or(latest, |at| at.min(latest))
    }

    /// The reservation with the deadline that people are told.
    pub fn as_shown(&self, event: &Event) -> Self {
        Self { expires_at: self.expires_at.map(|_| self.payable_until(event)), ..self.clone() }
    }

    /// Whether its buyer was promised a time. A renewal without a deadline has the bundle's end.
    fn outlasts_online_sale(&self) -> bool {
        self.expires_at.is_some() || self.buyer.is_some()
    }

    /// The subscriber, if they were mailed its link.
    pub(crate) fn mailed_buyer(&self) -> Option<UserId> {
        self.buyer.filter(|_| self.expires_at.is_some())
    }

    /// Its numbered seats, ascending.
    pub fn seats(&self) -> impl Iterator<Item = SeatIndex> + '_ {
        self.places.iter().filter_map(|place| {
            if let TicketPlace::Seat(seat) = place { Some(*seat) } else { None }
        })
    }

    /// Its number of places in each area.
    pub fn areas(&self) -> impl Iterator<Item = (AreaIndex, u32)> + '_ {
        let runs = self.places.chunk_by(|left, right| left == right);
        runs.filter_map(|run| {
            if let [TicketPlace::Area(area), ..] = run {
                Some((*area, run.len() as u32))
            } else {
                None
            }
        })
    }

    /// Its entry in the index of reservations that wait for their expiry.
    pub(crate) fn expiry(&self) -> Option<(Timestamp, HoldId)> {
        self.expires_at.filter(|_| self.hold.is_none()).map(|at| (at, self.id))
    }

    /// Removes one place. Returns whether it had it.
    fn take(&mut self, place: TicketPlace) -> bool {
        self.places.iter().position(|own| *own == place).map(|at| self.places.remove(at)).is_some()
    }
}

fn places_of(hold: &Hold) -> impl Iterator<Item = TicketPlace> + '_ {
    hold.items.as_slice().iter().flat_map(|item| repeat_n(item.place, item.count as usize))
}

impl EventSale {
    /// The open reservations, oldest first.
    pub fn reservations(&self) -> impl Iterator<Item = &Reservation> {
        self.reservations.sorted().into_iter().map(|(_, reservation)| reservation)
    }

    pub fn reservation(&self, id: HoldId) -> Option<&Reservation> {
        self.reservations.get(&id)
    }

    /// The reservation that a hold is selling.
    pub fn reservation_of_hold(&self, hold: HoldId) -> Option<&Reservation> {
        self.reservations.get(&self.holds.get(&hold)?.reservation()?)
    }

    /// The earliest expiry of a reservation without a live hold.
    pub fn next_reservation_expiry(&self) -> Option<Timestamp> {
        self.expiries.first().map(|(at, _)| at)
    }

    /// Checks that the link of a reservation can hold seats at `clock`. `end` is
    /// [`Reservation::payable_until`]. The sale need not have opened.
    ///
    /// # Errors
    /// If the reservation is gone or has expired, or the sale is paused or over.
    pub fn check_link(
        &self,
        id: HoldId,
        end: Option<Timestamp>,
        clock: Timestamp,
        feature_level: FeatureLevel,
    ) -> Result<&Reservation, Rejection> {
        let ends_with_sale = second_level::ends_links_with_sale(feature_level);
        if self.head.state == SaleState::Cancelled && !ends_with_sale {
            return Err(Rejection::SaleNotOpen { state: SaleState::Cancelled, opens_at: None });
        }
        let reservation = self.reservation(id).ok_or_else(|| not_found("reservation"))?;
        if reservation.expires_at.is_some_and(|at| at <= clock) {
            return Err(StateReason::ReservationExpired
                .refusal("the time to pay the reservation is over: ask the box office"));
        }
        self.check_bundle_sells(clock)?;
        let state = match self.head.state {
            SaleState::Published | SaleState::OnSale => None,
            SaleState::Closed if reservation.outlasts_online_sale() && !ends_with_sale => None,
            state => Some(state),
        };
        match state.or(end.filter(|end| *end <= clock).map(|_| SaleState::Closed)) {
            Some(state) => Err(Rejection::SaleNotOpen { state, opens_at: None }),
            None => Ok(reservation),
        }
    }

    /// Whether a reservation's hold was made with its link, and not by a seller.
    pub fn is_held_by_link(&self, reservation: &Reservation) -> bool {
        reservation.hold.and_then(|id| self.holds.get(&id)).is_some_and(|hold| !hold.is_in_person())
    }

    /// The account whose renewal a hold is selling.
    pub fn subscriber_of(&self, hold: HoldId) -> Option<UserId> {
        self.reservation_of_hold(hold)?.buyer
    }

    /// Returns the reservation that it replaces.
    pub(crate) fn insert_reservation(&mut self, reservation: Reservation) -> Option<Reservation> {
        if let Some(key) = reservation.expiry() {
            self.expiries.insert(key);
        }
        self.reservations.insert(reservation.id, reservation)
    }

    /// Whether a seat belongs to a reservation, also while it is held or being paid.
    pub(crate) fn is_reserved(&self, seat: SeatIndex) -> bool {
        match self.cells.get(seat.0 as usize) {
            Some(cell) if matches!(cell.state, SeatState::Held | SeatState::Pinned) => {
                self.holds.get(&HoldId(cell.owner())).and_then(Hold::reservation).is_some()
            }
            cell => cell == Some(Cell::RESERVED),
        }
    }
}

impl Transaction<'_> {
    pub(crate) fn reservation_action(
        &mut self,
        id: HoldId,
        action: &ReservationAction,
    ) -> Result<SeatOutcome, Rejection> {
        match action {
            ReservationAction::Create { seller, name, note, expires_at } => {
                expires_at.map_or(Ok(()), |at| self.check_expiry(at))?;
                self.create_reservation(id, *seller, name, note)?;
                self.change_reservation(id, |reservation| reservation.expires_at = *expires_at);
            }
            ReservationAction::Release { seats, areas } => {
                let rest = self.check_reserved(id, seats, areas)?.places;
                self.end_hold_of_link(id, HoldEnd::ReservationReleased);
                self.change_reservation(id, |reservation| reservation.places = rest);
                self.free_reserved(ascending(seats), areas.iter().copied());
            }
            &ReservationAction::Extend { expires_at } => self.extend_reservation(id, expires_at)?,
        }
        Ok(SeatOutcome::Done)
    }

    /// The buyer relies on the old deadline, so it never moves to an earlier time.
    fn extend_reservation(&mut self, id: HoldId, at: Timestamp) -> Result<(), Rejection> {
        let reservation = self.sale.reservation(id).ok_or_else(|| not_found("reservation"))?;
        self.check_not_over(None)?;
        self.sale.check_bundle_sells(self.now.clock)?;
        self.check_expiry(at)?;
        match reservation.expires_at {
            None => return Err(wrong("the reservation has no deadline")),
            Some(old) if at < old => {
                return Err(malformed("/expires_at", "must not be before the present deadline"));
            }
            Some(_) => (),
        }
        self.change_reservation(id, |reservation| reservation.expires_at = Some(at));
        Ok(())
    }

    /// Releases the next reservations that have expired by `until` and by the entry's clock.
    pub(crate) fn expire_reservations(&mut self, until: Timestamp) {
        let until = until.min(self.now.clock);
        let due = self.sale.expiries.iter().take_while(|(at, _)| *at <= until).take(RENEWALS_MAX);
        let due: Vec<HoldId> = due.map(|(_, id)| id).collect();
        self.release_wave(|tx| due.into_iter().for_each(|id| tx.release_reservation(id)));
    }

    /// Puts all of a reservation on sale. It must have no hold.
    pub(crate) fn release_reservation(&mut self, id: HoldId) {
        let Some(reservation) = self.sale.reservation(id).cloned() else { return };
        self.change_reservation(id, |reservation| reservation.places.clear());
        self.free_reserved(reservation.seats().collect(), reservation.areas());
    }

    fn free_reserved(
        &mut self,
        seats: Vec<SeatIndex>,
        areas: impl Iterator<Item = (AreaIndex, u32)>,
    ) {
        self.free_seats(seats);
        areas.for_each(|(area, count)| self.free_places(area, SeatState::Blocked, count, None));
    }

    /// Refuses an expiry that has passed, or that a bundle would not live to see.
    pub(crate) fn check_expiry(&self, at: Timestamp) -> Result<(), Rejection> {
        if at <= self.now.clock {
            return Err(malformed("/expires_at", "must be in the future"));
        }
        if self.sale.bundle().is_some_and(|terms| at > terms.until) {
            return Err(malformed("/expires_at", "must not be after the bundle's `until`"));
        }
        Ok(())
    }

    /// Ends the hold that [`Transaction::check_reserved`] has accepted, if there is one.
    pub(crate) fn end_hold_of_link(&mut self, reservation: HoldId, end: HoldEnd) {
        if let Some(hold) = self.sale.reservation(reservation).and_then(|known| known.hold) {
            self.end_hold(hold, end);
        }
    }

    fn create_reservation(
        &mut self,
        id: HoldId,
        seller: UserId,
        name: &str,
        note: &str,
    ) -> Result<(), Rejection> {
        self.sale.check_bundle_sells(self.now.clock)?;
        let hold = self.active_hold(id, Actor::User(seller))?;
        let extras =
            hold.extras.as_deref().filter(|extras| extras.is_in_person && hold.promo.is_none());
        let extras = extras.ok_or_else(|| {
            StateReason::NotInPerson.refusal(
                "hold the seats with in_person and without a code: then they can be reserved",
            )
        })?;
        if extras.reservation.is_some() || self.sale.reservations.contains(&id) {
            return Err(StateReason::Reserved.refusal("the seats are already reserved"));
        }
        let named = self.sale.reservations.sorted_where(|one| one.buyer.is_none());
        if named.len() >= RESERVATIONS_MAX {
            return Err(StateReason::TooManyReservations.refusal(&format!(
                "the event has {RESERVATIONS_MAX} reservations: sell or release one first"
            )));
        }

        let extras = Extras { reservation: Some(id), ..extras.clone() };
        let reservation = Reservation {
            id,
            name: name.into(),
            note: note.into(),
            places: places_of(hold).collect(),
            hold: Some(id),
            buyer: None,
            expires_at: None,
        };
        self.add_reservation(reservation);
        self.change_hold(id, |hold| hold.extras = Some(Arc::new(extras)));
        self.end_hold(id, HoldEnd::Released);
        Ok(())
    }

    /// Checks that a reservation has these seats and places, and that its hold, if it has one, is
    /// one of its link and not being paid. Returns it without them.
    pub(crate) fn check_reserved(
        &self,
        id: HoldId,
        seats: &[SeatIndex],
        areas: &[(AreaIndex, u32)],
    ) -> Result<Reservation, Rejection> {
        let mut rest =
            self.sale.reservations.get(&id).ok_or_else(|| not_found("reservation"))?.clone();
        match rest.hold.and_then(|hold| self.sale.holds.get(&hold)) {
            Some(hold) if hold.is_in_person() => {
                return Err(StateReason::ReservationChanged.refusal(
                    "a seller is selling the reservation: wait until their hold has ended",
                ));
            }
            Some(hold) if hold.state == HoldState::Paying => {
                return Err(StateReason::PaymentStarted
                    .refusal("the reservation is being paid with its link: wait for the result"));
            }
            _ => (),
        }

        let standing = areas
            .iter()
            .flat_map(|&(area, count)| repeat_n(TicketPlace::Area(area), count as usize));
        let has_all = seats
            .iter()
            .map(|&seat| TicketPlace::Seat(seat))
            .chain(standing)
            .all(|place| rest.take(place));
        if has_all {
            Ok(rest)
        } else {
            Err(StateReason::ReservationChanged.refusal(
                "the reservation does not have all of these seats and places: read it again",
            ))
        }
    }

    /// Takes what a hold has sold out of its reservation, if it has one.
    pub(crate) fn mark_collected(&mut self, hold: &Hold) {
        let Some(id) = hold.reservation() else { return };
        self.change_reservation(id, |reservation| {
            reservation.hold = None;
            places_of(hold).for_each(|place| _ = reservation.take(place));
        });
    }

    /// Changes a reservation, and removes it if that leaves it empty.
    pub(crate) fn change_reservation(&mut self, id: HoldId, change: impl FnOnce(&mut Reservation)) {
        let Some(mut reservation) = self.sale.reservations.remove(&id) else { return };
        self.digest.remove(hashes::reservation(self.sale.id, &reservation));
        if let Some(key) = reservation.expiry() {
            self.sale.expiries.remove(key);
        }
        change(&mut reservation);
        if !reservation.places.is_empty() {
            self.add_reservation(reservation);
        }
    }

    pub(crate) fn add_reservation(&mut self, reservation: Reservation) {
        self.digest.add(hashes::reservation(self.sale.id, &reservation));
        self.sale.insert_reservation(reservation);
    }
}
