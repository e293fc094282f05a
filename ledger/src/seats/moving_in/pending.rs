//! Reserves the places of orders that wait for their payment in the other system. Each such order
//! has an ordinary reservation, with its number as the name.

use alloc::string::String;
use alloc::vec;
use alloc::vec::Vec;

use crate::ids::HoldId;
use crate::model::orders::{ImportObstacle, ImportResult, ListedOrder, TicketPlace};
use crate::seats::Reservation;
use crate::seats::records::Cell;
use crate::seats::transaction::Transaction;
use crate::states::SeatState;

impl Transaction<'_> {
    /// Frees what is reserved for an order if its pending places are others now, unless somebody is
    /// buying it here. Returns those places.
    pub(super) fn release_pending(&mut self, order: &ListedOrder) -> Vec<TicketPlace> {
        let id = HoldId::of_pending(self.sale.id, &order.number);
        let reservation = self.sale.reservation(id).filter(|one| one.hold.is_none());
        let outdated = reservation.filter(|one| one.places != order.pending);
        let Some(places) = outdated.map(|one| one.places.clone()) else { return Vec::new() };
        self.release_reservation(id);
        places
    }

    /// Reserves those places of a pending order that are free. `released` are those that it had
    /// before the command, and has not bought. If it is paid now but was skipped, it keeps them.
    pub(super) fn reserve_pending(
        &mut self,
        index: u32,
        order: &ListedOrder,
        released: &[TicketPlace],
        result: &mut ImportResult,
    ) {
        let id = HoldId::of_pending(self.sale.id, &order.number);
        if self.sale.reservations.contains(&id) {
            return;
        }
        let mut places = self.reserve_free(&order.pending);
        if places.len() < order.pending.len() {
            result.obstacles.push((index, 0, ImportObstacle::PendingTaken));
        }

        let skipped = Vec::from_iter(self.sale.new_tickets(order).map(|row| row.place));
        let spare = without(released, &places);
        places.extend(self.reserve_free(&without(&spare, &without(&spare, &skipped))));
        places.sort_unstable();

        result.reserved += without(&places, released).len() as u32;
        result.released += without(released, &places).len() as u32;
        if !places.is_empty() {
            self.add_reservation(Reservation {
                id,
                name: order.number.clone(),
                note: String::new(),
                places,
                hold: None,
                buyer: None,
                expires_at: None,
            });
        }
    }

    /// Takes those of these places off sale that are free, and returns them.
    fn reserve_free(&mut self, wanted: &[TicketPlace]) -> Vec<TicketPlace> {
        let mut places = Vec::new();
        for &place in wanted {
            match place {
                _ if self.sale.room_for_import(place) == 0 => continue,
                TicketPlace::Seat(seat) => self.set_seats(vec![seat], Cell::RESERVED),
                TicketPlace::Area(area) => self.take_places(area, SeatState::Blocked, 1, None),
            }
            places.push(place);
        }
        places
    }
}

/// Removes one place of `all` for each of `some`. Both list an area once for each ticket.
pub(super) fn without(all: &[TicketPlace], some: &[TicketPlace]) -> Vec<TicketPlace> {
    let mut rest = all.to_vec();
    for place in some {
        if let Some(at) = rest.iter().position(|other| other == place) {
            rest.remove(at);
        }
    }
    rest
}
