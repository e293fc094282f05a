//! Renewals: a bundle reserves the seats of an earlier one for those who bought them. Each earlier
//! order becomes an ordinary reservation, with its buyer's account in place of a name. The buyer
//! is mailed its link.
//!
//! The bundle remembers the earlier tickets, so none is reserved twice, even after its reservation
//! was sold or released.

use alloc::collections::BTreeMap;
use alloc::string::{String, ToString};
use alloc::vec;
use alloc::vec::Vec;

use strum::{IntoStaticStr, VariantNames};

use crate::command::Delivery;
use crate::ids::{EventId, HoldId, TicketId};
use crate::model::bundles::{Renewal, Subscription};
use crate::model::orders::{Order, Ticket, TicketPlace};
use crate::model::plan::AreaIndex;
use crate::outcome::Rejection;
use crate::seats::booking::reservations::Reservation;
use crate::seats::event::EventSale;
use crate::seats::payments::pay::wrong;
use crate::seats::records::Cell;
use crate::seats::transaction::Transaction;
use crate::seats::validate::malformed;
use crate::seats::{hashes, second_level};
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
}

/// The present places of the subscribers whom staff have moved for the season, by ticket. `dates`
/// has the [`EventSale::changed_subscriptions`] of each date that takes place, ordered by start.
pub fn moved_subscriptions(
    bought: &[Subscription],
    dates: &[Vec<Subscription>],
) -> BTreeMap<TicketId, Subscription> {
    let dates: Vec<BTreeMap<_, _>> =
        dates.iter().map(|date| date.iter().map(|one| (one.ticket, one)).collect()).collect();
    let moved = bought.iter().filter_map(|own| {
        let on_dates = dates.iter().filter_map(|date| match date.get(&own.ticket) {
            Some(&changed) => (!changed.has_left).then_some(changed),
            None => Some(own),
        });
        Some((own.ticket, new_place(own, &Vec::from_iter(on_dates))?.clone()))
    });
    moved.collect()
}

/// `None` if the subscriber still has the place that they bought. A move for one date does not
/// count, so the new place is the last that they had twice in a row. Somebody who never had their
/// own place keeps their last one.
fn new_place<'a>(own: &Subscription, on_dates: &[&'a Subscription]) -> Option<&'a Subscription> {
    let is_own = |one: &Subscription| one.label == own.label;
    let last = *on_dates.last().filter(|last| !is_own(last))?;
    match on_dates.windows(2).rfind(|pair| pair[0].label == pair[1].label) {
        Some(pair) => (!is_own(pair[0])).then_some(pair[0]),
        None => (!on_dates.iter().any(|one| is_own(one))).then_some(last),
    }
}

impl EventSale {
    /// One for each ticket of a bundle that has an open part, oldest first. Reads all orders.
    pub fn subscriptions(&self) -> Vec<Subscription> {
        let of_orders = self.orders().flat_map(|order| {
            let valid = order.tickets().filter(|(_, ticket)| !ticket.void);
            valid.map(move |(id, ticket)| self.subscription(id, order, ticket))
        });
        of_orders.collect()
    }

    /// A date's tickets from a bundle that have changed since their issue, each under the id of the
    /// bundle's ticket. All others have the place that was bought. Reads all orders.
    pub fn changed_subscriptions(&self, bundle: EventId) -> Vec<Subscription> {
        let mut all = Vec::new();
        for order in self.orders() {
            let Some(origin) = order.bundle.as_ref().filter(|of| of.event == bundle) else {
                continue;
            };
            let changed = (0..).zip(order.tickets.iter()).filter(|(_, ticket)| ticket.epoch > 1);
            all.extend(changed.map(|(ordinal, ticket)| {
                self.subscription(TicketId::of_order(origin.order, ordinal), order, ticket)
            }));
        }
        all
    }

    fn subscription(&self, id: TicketId, order: &Order, ticket: &Ticket) -> Subscription {
        Subscription {
            ticket: id,
            buyer: order.user,
            receipt: order.buyers_receipt(),
            is_area: ticket.place.seat().is_none(),
            has_left: ticket.void,
            label: self.label(ticket.place),
        }
    }

    /// Whether the place of this earlier ticket was ever reserved.
    pub fn has_renewed(&self, ticket: TicketId) -> bool {
        self.renewed.contains(ticket)
    }

    /// Finds a subscriber's place in this bundle, whose plan may number it differently.
    ///
    /// # Errors
    /// Unless the place is free.
    pub fn place_of(&self, old: &Subscription) -> Result<TicketPlace, RenewalObstacle> {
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

    /// # Errors
    /// Unless a renewal can reserve this place.
    pub fn check_free(&self, place: TicketPlace) -> Result<(), RenewalObstacle> {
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

    /// Mails the subscribers who could have paid for longer, if a bundle that was to stop at
    /// `planned` now ends their renewals at `until`.
    pub(crate) fn report_end_of_renewals(&mut self, planned: Option<Timestamp>, until: Timestamp) {
        if planned <= Some(until) || second_level::ends_reservations_silently(self.feature_level) {
            return;
        }
        let event = self.sale.id;
        let cut_short = self.sale.reservations().filter(|one| one.expires_at > Some(until));
        let records = cut_short.filter_map(|one| {
            let user = one.mailed_buyer()?;
            Some(Delivery::RenewalChanged { user, event, reservation: one.id, until })
        });
        let records = records.collect();
        self.deliver_each(records);
    }

    fn reserve_renewed(&mut self, renewal: &Renewal, expires_at: Timestamp) {
        let &Renewal { buyer, receipt, place, has_address, is_listed, .. } = renewal;
        match place {
            TicketPlace::Seat(seat) => self.set_seats(vec![seat], Cell::RESERVED),
            TicketPlace::Area(area) => self.take_places(area, SeatState::Blocked, 1, None),
        }

        let event = self.sale.id;
        let id = renewal.reservation(event);
        if !self.sale.reservations.contains(&id) {
            self.add_reservation(Reservation {
                id,
                name: String::new(),
                note: if is_listed.is_some() { String::new() } else { receipt.to_string() },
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
