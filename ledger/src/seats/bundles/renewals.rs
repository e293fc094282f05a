//! Renewals: a bundle reserves the seats of an earlier one for those who bought them. Each earlier
//! order becomes an ordinary reservation, with its buyer's account in place of a name. The buyer
//! is mailed its link.
//!
//! The bundle remembers the earlier tickets, so none is reserved twice, even after its reservation
//! was sold or released.

use alloc::string::{String, ToString};
use alloc::vec;
use alloc::vec::Vec;

use strum::{IntoStaticStr, VariantNames};

use crate::command::Delivery;
use crate::ids::{EventId, HoldId, TicketId};
use crate::model::bundles::{Renewal, Subscription};
use crate::model::orders::TicketPlace;
use crate::model::plan::AreaIndex;
use crate::outcome::Rejection;
use crate::seats::booking::reservations::Reservation;
use crate::seats::event::EventSale;
use crate::seats::hashes;
use crate::seats::payments::pay::wrong;
use crate::seats::records::Cell;
use crate::seats::transaction::Transaction;
use crate::seats::validate::malformed;
use crate::states::SeatState;
use crate::time::Timestamp;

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
    /// The last date of the earlier ticket was returned.
    Returned,
}

impl EventSale {
    /// One for each valid ticket, oldest first. `last_date` is the bundle's last that is not
    /// cancelled. Reads all orders.
    pub fn subscriptions(&self, last_date: Option<EventId>) -> Vec<Subscription> {
        let mut all = Vec::new();
        let Some(terms) = self.bundle() else { return all };
        let last_date = terms.date_set(last_date.as_slice());
        for order in self.orders() {
            let valid = order.tickets().enumerate().filter(|(_, (_, ticket))| !ticket.void);
            for (ordinal, (id, ticket)) in valid {
                let seat = ticket.place.seat().and_then(|seat| self.plan.label(seat));
                all.push(Subscription {
                    ticket: id,
                    buyer: order.user,
                    receipt: order.receipt,
                    is_area: seat.is_none(),
                    has_left: (order.open_parts(terms, ordinal) & last_date).is_empty(),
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
    /// Unless the place is free, and the subscriber has stayed to the end.
    pub fn place_of(&self, old: &Subscription) -> Result<TicketPlace, RenewalObstacle> {
        if old.has_left {
            return Err(RenewalObstacle::Returned);
        }
        let place = if old.is_area {
            let area = self.plan().areas.iter().position(|area| area.name == old.label);
            area.map(|area| TicketPlace::Area(AreaIndex(area as u16)))
        } else {
            self.plan.find(&old.label).map(TicketPlace::Seat)
        };
        let place = place.ok_or(RenewalObstacle::NotInPlan)?;
        self.check_free(place).map(|()| place)
    }

    /// What a seat or place costs now, in minor units.
    pub fn price_of(&self, place: TicketPlace) -> u64 {
        self.price(self.level_of(place))
    }

    /// Whether a subscriber can still pay a renewal.
    pub fn has_open_renewals(&self) -> bool {
        !self.renewed.is_empty() && self.reservations().any(|one| one.buyer.is_some())
    }

    /// # Errors
    /// Unless the event is a bundle that sells at `clock`, at prices that its sales do not move.
    pub fn check_renewable(&self, clock: Timestamp) -> Result<(), Rejection> {
        self.bundle().ok_or_else(|| wrong("the event is not a bundle"))?;
        self.check_bundle_sells(clock)?;
        if self.prices.levels.iter().any(|level| level.now.policy.is_moved_by_sales()) {
            let detail = "renewals would raise their own price: use a fixed price, or tiers that \
                          end by time";
            return Err(malformed("/pricing", detail));
        }
        Ok(())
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
    pub(crate) fn renew(
        &mut self,
        renewals: &[Renewal],
        expires_at: Timestamp,
        extended: &[HoldId],
    ) -> Result<(), Rejection> {
        self.sale.check_renewable(self.now.clock)?;
        self.check_expiry(expires_at)?;

        for renewal in renewals {
            if self.sale.check_free(renewal.place).is_ok()
                && self.sale.renewed.insert(renewal.ticket)
            {
                self.digest.add(hashes::renewed(self.sale.id, renewal.ticket));
                self.reserve_renewed(renewal, expires_at);
            }
        }
        for &id in extended {
            self.change_reservation(id, |reservation| {
                reservation.expires_at = reservation.expires_at.map(|old| old.max(expires_at));
            });
        }
        Ok(())
    }

    fn reserve_renewed(&mut self, renewal: &Renewal, expires_at: Timestamp) {
        let &Renewal { ticket, buyer, receipt, place, has_address } = renewal;
        match place {
            TicketPlace::Seat(seat) => self.set_seats(vec![seat], Cell::RESERVED),
            TicketPlace::Area(area) => self.take_places(area, SeatState::Blocked, 1, None),
        }

        let event = self.sale.id;
        let id = HoldId::of_renewal(ticket, event);
        if !self.sale.reservations.contains(&id) {
            self.add_reservation(Reservation {
                id,
                name: String::new(),
                note: receipt.to_string(),
                places: Vec::new(),
                hold: None,
                buyer: Some(buyer),
                expires_at: has_address.then_some(expires_at),
            });
            if has_address {
                self.deliver(buyer, [Delivery::Renewal { user: buyer, event, reservation: id }]);
            }
        }
        self.change_reservation(id, |reservation| {
            reservation.places.push(place);
            reservation.places.sort_unstable();
        });
    }
}
