//! Reservations: seats and places that the box office blocks under a caller's name. They have no
//! price and no deadline.
//!
//! ```text
//!  a hold of the box office -- Create --> reserved -- Release --> on sale, or blocked as before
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
use crate::command::ReservationAction;
use crate::ids::{HoldId, UserId};
use crate::limits::RESERVATIONS_MAX;
use crate::model::orders::{Actor, TicketPlace};
use crate::model::plan::{AreaIndex, SeatIndex};
use crate::outcome::{Rejection, SeatOutcome, StateReason};
use crate::seats::event::EventSale;
use crate::seats::hashes;
use crate::seats::records::{Cell, Extras, Hold};
use crate::seats::transaction::Transaction;
use crate::states::{HoldState, SeatState};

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
    /// The live hold with which a seller is selling some of them.
    #[n(4)]
    pub hold: Option<HoldId>,
    /// For a renewal, the account that bought the earlier bundle. The name is then empty, and the
    /// note is the number of that receipt.
    #[n(5)]
    pub buyer: Option<UserId>,
}

impl Reservation {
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

    /// The account whose renewal a hold is selling.
    pub fn subscriber_of(&self, hold: HoldId) -> Option<UserId> {
        self.reservations.get(&self.holds.get(&hold)?.reservation()?)?.buyer
    }

    /// Whether a seat belongs to a reservation, also while a seller holds it.
    pub(crate) fn is_reserved(&self, seat: SeatIndex) -> bool {
        match self.cells.get(seat.0 as usize) {
            Some(cell) if cell.state == SeatState::Held => {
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
            ReservationAction::Create { seller, name, note } => {
                self.create_reservation(id, *seller, name, note)?
            }
            ReservationAction::Release { seats, areas } => {
                let rest = self.check_reserved(id, seats, areas)?;
                self.change_reservation(id, |reservation| *reservation = rest);
                self.free_seats(ascending(seats));
                areas.iter().for_each(|&(area, count)| {
                    self.free_places(area, SeatState::Blocked, count, None)
                });
            }
        }
        Ok(SeatOutcome::Done)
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
        };
        self.add_reservation(reservation);
        self.change_hold(id, |hold| hold.extras = Some(Arc::new(extras)));
        self.end_hold(id, HoldState::Released);
        Ok(())
    }

    /// Checks that a reservation has these seats and places, and that nobody is selling it. Returns
    /// it without them.
    pub(crate) fn check_reserved(
        &self,
        id: HoldId,
        seats: &[SeatIndex],
        areas: &[(AreaIndex, u32)],
    ) -> Result<Reservation, Rejection> {
        let mut rest =
            self.sale.reservations.get(&id).ok_or_else(|| not_found("reservation"))?.clone();
        if rest.hold.is_some() {
            return Err(StateReason::ReservationChanged
                .refusal("a seller is selling the reservation: wait until their hold has ended"));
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
        change(&mut reservation);
        if !reservation.places.is_empty() {
            self.add_reservation(reservation);
        }
    }

    pub(crate) fn add_reservation(&mut self, reservation: Reservation) {
        self.digest.add(hashes::reservation(self.sale.id, &reservation));
        self.sale.reservations.insert(reservation.id, reservation);
    }
}
