//! Renewals: a bundle reserves the seats of an earlier one for those who bought them. Each earlier
//! order becomes an ordinary reservation, with its buyer's account in place of a name.
//!
//! The bundle remembers the earlier tickets, so none is reserved twice, even after its reservation
//! was sold or released.

use alloc::string::{String, ToString};
use alloc::vec;
use alloc::vec::Vec;

use strum::{IntoStaticStr, VariantNames};

use crate::ids::{HoldId, OrderId, TicketId};
use crate::model::bundles::{Renewal, Subscription};
use crate::model::orders::{TicketPlace, order_of};
use crate::model::plan::AreaIndex;
use crate::outcome::Rejection;
use crate::seats::booking::reservations::Reservation;
use crate::seats::event::EventSale;
use crate::seats::hashes;
use crate::seats::payments::pay::wrong;
use crate::seats::records::Cell;
use crate::seats::transaction::Transaction;
use crate::states::SeatState;

/// Why a subscriber's seat or place is not reserved.
#[derive(Clone, Copy, Debug, PartialEq, Eq, IntoStaticStr, VariantNames)]
#[strum(serialize_all = "snake_case")]
pub enum RenewalObstacle {
    /// The plan has no seat with that label, or no area with that name.
    NotInPlan,
    /// The bundle did not ask for it, or a date could not lend it.
    NotInBundle,
    /// It is held, sold, reserved, blocked or set aside.
    Taken,
    BuyerErased,
}

impl EventSale {
    /// One for each valid ticket, oldest first. Reads all orders.
    pub fn subscriptions(&self) -> Vec<Subscription> {
        let mut all = Vec::new();
        for order in self.orders() {
            for (id, ticket) in order.tickets().filter(|(_, ticket)| !ticket.void) {
                let seat = ticket.place.seat().and_then(|seat| self.plan.label(seat));
                all.push(Subscription {
                    ticket: id,
                    buyer: order.user,
                    receipt: order.receipt,
                    is_area: seat.is_none(),
                    label: seat.unwrap_or_else(|| self.labels(ticket.place).0),
                });
            }
        }
        all
    }

    /// Whether the place of this earlier ticket was ever reserved.
    pub fn has_renewed(&self, ticket: TicketId) -> bool {
        self.renewed.contains(ticket)
    }

    /// Finds a subscriber's place in this bundle, whose plan may number it differently.
    ///
    /// # Errors
    /// Unless the place is free.
    pub fn renewal_of(&self, old: &Subscription) -> Result<Renewal, RenewalObstacle> {
        let place = if old.is_area {
            let area = self.plan().areas.iter().position(|area| area.name == old.label);
            area.map(|area| TicketPlace::Area(AreaIndex(area as u16)))
        } else {
            self.plan.find(&old.label).map(TicketPlace::Seat)
        };
        let place = place.ok_or(RenewalObstacle::NotInPlan)?;
        self.check_free(place)?;
        Ok(Renewal { ticket: old.ticket, buyer: old.buyer, receipt: old.receipt, place })
    }

    fn check_free(&self, place: TicketPlace) -> Result<(), RenewalObstacle> {
        use RenewalObstacle::{NotInBundle, NotInPlan, Taken};
        match place {
            TicketPlace::Seat(seat) => match self.seat_state(seat).ok_or(NotInPlan)? {
                SeatState::Available => Ok(()),
                SeatState::Killed => Err(NotInBundle),
                _ => Err(Taken),
            },
            TicketPlace::Area(area) => {
                match self.areas.get(usize::from(area.0)).ok_or(NotInPlan)? {
                    cell if cell.available > 0 => Ok(()),
                    cell if cell.capacity == 0 => Err(NotInBundle),
                    _ => Err(Taken),
                }
            }
        }
    }
}

impl Transaction<'_> {
    /// Reserves the places that are free, and skips the others. The sale need not be open.
    pub(crate) fn renew(&mut self, renewals: &[Renewal]) -> Result<(), Rejection> {
        if self.sale.bundle().is_none() {
            return Err(wrong("the event is not a bundle"));
        }
        self.sale.check_bundle_sells(self.now.clock)?;

        for renewal in renewals {
            if self.sale.check_free(renewal.place).is_ok()
                && self.sale.renewed.insert(renewal.ticket)
            {
                self.digest.add(hashes::renewed(self.sale.id, renewal.ticket));
                self.reserve_renewed(renewal);
            }
        }
        Ok(())
    }

    fn reserve_renewed(&mut self, &Renewal { ticket, buyer, receipt, place }: &Renewal) {
        match place {
            TicketPlace::Seat(seat) => self.set_seats(vec![seat], Cell::RESERVED),
            TicketPlace::Area(area) => self.take_places(area, SeatState::Blocked, 1, None),
        }

        let id = HoldId(OrderId::of_date(order_of(ticket).0, self.sale.id).0);
        if !self.sale.reservations.contains(&id) {
            self.add_reservation(Reservation {
                id,
                name: String::new(),
                note: receipt.to_string(),
                places: Vec::new(),
                hold: None,
                buyer: Some(buyer),
            });
        }
        self.change_reservation(id, |reservation| {
            reservation.places.push(place);
            reservation.places.sort_unstable();
        });
    }
}
