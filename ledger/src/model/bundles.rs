//! Bundles: events that sell one seat for several dates. These are their terms, and what they send
//! to their dates. The rules are in `seats/bundles`.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::ops::{BitAnd, BitOr, Sub};

use minicbor::{CborLen, Decode, Encode};

use super::invalid_field::InvalidField;
use super::orders::{Receipt, TicketPlace, divide, order_of, signed};
use super::plan::{AreaIndex, SeatIndex};
use crate::digest::RecordHasher;
use crate::ids::{EventId, HoldId, OrderId, TicketId, UserId};
use crate::limits::{BUNDLE_DATES_RANGE, BUNDLE_SEATS_MAX};
use crate::time::Timestamp;

/// Seats, and places in areas.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Places {
    /// Ascending.
    #[n(0)]
    pub seats: Vec<SeatIndex>,
    /// The number of places in each area, ascending by area. None is zero.
    #[n(1)]
    pub areas: Vec<(AreaIndex, u32)>,
}

/// What makes an event a bundle. After publishing, only `until` can change.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct BundleTerms {
    /// Events with the bundle's plan.
    #[n(0)]
    pub dates: Vec<EventId>,
    /// What it asks each date to lend.
    #[n(1)]
    pub places: Places,
    /// When it stops selling for good, and returns its unsold seats.
    #[n(2)]
    pub until: Timestamp,
    /// One for each date. A ticket's price is divided among the dates in this proportion, or
    /// equally if all are zero. Only a draft can have none.
    #[n(3)]
    pub weights: Vec<u64>,
}

/// Some dates of a bundle, with one bit for each position in its terms.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode, CborLen)]
#[cbor(transparent)]
pub struct DateSet(#[n(0)] pub u64);

const _: () = assert!(*BUNDLE_DATES_RANGE.end() <= u64::BITS as usize);

/// The bundle and its order, for which a date has issued tickets.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct BundleOrigin {
    #[n(0)]
    pub event: EventId,
    #[n(1)]
    pub order: OrderId,
    /// That of the bundle's order.
    #[n(2)]
    pub receipt: Receipt,
    /// The name of each ticket's type at the bundle, by ordinal. Only set if the date lacks one of
    /// these types, from feature level 3 on.
    #[n(3)]
    pub types: Option<Vec<Option<String>>>,
}

/// The state of a bundle's order, as its dates receive it.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct BundleOrder {
    /// Its id at the bundle. See [`OrderId::of_date`].
    #[n(0)]
    pub id: OrderId,
    #[n(1)]
    pub hold: HoldId,
    #[n(2)]
    pub user: UserId,
    /// In order of their ordinals, including void ones.
    #[n(3)]
    pub tickets: Vec<BundleTicket>,
    #[n(4)]
    pub receipt: Receipt,
}

#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct BundleTicket {
    #[n(0)]
    pub place: TicketPlace,
    /// Whether its part for the receiving date has ended.
    #[n(1)]
    pub void: bool,
    /// The name of its type, because each event numbers its own; `None` = the full price.
    #[n(2)]
    pub ticket_type: Option<String>,
}

impl BundleOrigin {
    /// The name of a ticket's type, if the order has these names.
    pub fn type_name(&self, ticket: TicketId) -> Option<&str> {
        self.types.as_ref()?.get(usize::from(order_of(ticket).1))?.as_deref()
    }
}

impl BundleTerms {
    pub fn all_dates(&self) -> DateSet {
        DateSet::at(0..self.dates.len())
    }

    /// Those of these events that are its dates.
    pub fn date_set(&self, events: &[EventId]) -> DateSet {
        DateSet::at((0..self.dates.len()).filter(|&at| events.contains(&self.dates[at])))
    }

    /// The ids of some of its dates, in the order of the terms.
    pub fn dates_in(&self, set: DateSet) -> impl Iterator<Item = EventId> {
        self.dates.iter().enumerate().filter(move |(at, _)| set.has(*at)).map(|(_, date)| *date)
    }

    /// The sum of a price's parts for some dates, in minor units.
    pub fn value_of_parts(&self, price: u64, dates: DateSet) -> u64 {
        let weights: Vec<i64> = self.weights.iter().copied().map(signed).collect();
        let parts = divide(signed(price), &weights).into_iter().enumerate();
        parts.filter(|(at, _)| dates.has(*at)).map(|(_, part)| part.unsigned_abs()).sum()
    }

    /// The first field that is invalid whatever the dates and the plan are.
    pub(crate) fn invalid_field(&self) -> Option<InvalidField> {
        let Self { dates, places, weights, .. } = self;
        let (pointer, detail) = if !BUNDLE_DATES_RANGE.contains(&dates.len()) {
            let (min, max) = BUNDLE_DATES_RANGE.into_inner();
            ("/dates", format!("choose {min} to {max} dates"))
        } else if BTreeSet::from_iter(dates).len() < dates.len() {
            ("/dates", "list each date once".into())
        } else if !weights.is_empty() && weights.len() != dates.len() {
            ("/dates", "give every date a weight, or none".into())
        } else if places.count() == 0 {
            ("/seats", "choose seats, or places in an area".into())
        } else if places.seats.len() > BUNDLE_SEATS_MAX {
            ("/seats", format!("choose at most {BUNDLE_SEATS_MAX} seats"))
        } else if !places.is_normalised() {
            ("/seats", "list each seat and area once, and at least one place of each area".into())
        } else {
            return None;
        };
        Some(InvalidField { pointer: pointer.into(), detail })
    }
}

impl DateSet {
    pub const NONE: Self = Self(0);

    /// The dates at these positions.
    pub fn at(positions: impl IntoIterator<Item = usize>) -> Self {
        let bit = |at: usize| 1_u64.checked_shl(at as u32).unwrap_or(0);
        Self(positions.into_iter().fold(0, |bits, at| bits | bit(at)))
    }

    /// Whether it has the date at this position.
    pub fn has(self, position: usize) -> bool {
        !(self & Self::at([position])).is_empty()
    }

    pub fn is_empty(self) -> bool {
        self == Self::NONE
    }
}

impl BitOr for DateSet {
    type Output = Self;

    fn bitor(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }
}

impl BitAnd for DateSet {
    type Output = Self;

    fn bitand(self, other: Self) -> Self {
        Self(self.0 & other.0)
    }
}

impl Sub for DateSet {
    type Output = Self;

    fn sub(self, other: Self) -> Self {
        Self(self.0 & !other.0)
    }
}

/// A ticket of a bundle, or its ticket for one date, as a later bundle reads it to renew it.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Subscription {
    #[n(0)]
    pub ticket: TicketId,
    #[n(1)]
    pub buyer: UserId,
    #[n(2)]
    pub receipt: Receipt,
    /// The label of its seat, or the name of its area.
    #[n(3)]
    pub label: String,
    #[n(4)]
    pub is_area: bool,
    /// Only at a date: whether the subscriber has returned it.
    #[n(5)]
    pub has_left: bool,
}

/// A [`Subscription`], with its place in the plan of the later bundle.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Renewal {
    #[n(0)]
    pub ticket: TicketId,
    #[n(1)]
    pub buyer: UserId,
    #[n(2)]
    pub receipt: Receipt,
    #[n(3)]
    pub place: TicketPlace,
    /// Whether the buyer has an e-mail address. If not, they get no link, and their reservation
    /// lasts until the bundle stops.
    #[n(4)]
    pub has_address: bool,
    /// Set if it comes from a list. It then has no receipt, and its ticket is
    /// [`TicketId::of_listed`]. From feature level 3 on.
    #[n(5)]
    pub is_listed: Option<bool>,
}

const LISTED: u32 = 155;

impl Renewal {
    /// The reservation that gets its place.
    pub fn reservation(&self, bundle: EventId) -> HoldId {
        match self.is_listed {
            Some(_) => HoldId::of_subscriber(self.buyer, bundle),
            None => HoldId::of_renewal(self.ticket, bundle),
        }
    }
}

impl TicketId {
    /// Stands for a row of a list of subscribers. A seat has one, whoever is listed for it. In an
    /// area, `nth` counts the places of one buyer.
    pub fn of_listed(place: TicketPlace, buyer: UserId, nth: u32) -> Self {
        let hasher = RecordHasher::new(LISTED).record(&place);
        Self(place.seat().map_or(hasher.u128(buyer.0).u32(nth), |_| hasher).finish())
    }
}

impl HoldId {
    /// The id of the reservation with which a bundle renews the order of an earlier ticket.
    pub fn of_renewal(ticket: TicketId, bundle: EventId) -> Self {
        Self(OrderId::of_date(order_of(ticket).0, bundle).0)
    }

    /// The id of the reservation for all places that a list has for one buyer.
    pub fn of_subscriber(buyer: UserId, bundle: EventId) -> Self {
        let hash = RecordHasher::new(LISTED).u128(buyer.0).u128(bundle.0).finish();
        Self::new(bundle.made_at_ms(), bundle.slot(), hash)
    }
}

impl OrderId {
    /// The id of the order that a date issues for the order of a bundle. It has the time of that
    /// order and the slot of the date. The rest is a hash of both ids.
    pub fn of_date(bundle_order: Self, date: EventId) -> Self {
        const DATE_ORDER: u32 = 153;
        let hash = RecordHasher::new(DATE_ORDER).u128(bundle_order.0).u128(date.0).finish();
        Self::for_tickets(bundle_order.made_at_ms(), date.slot(), hash)
    }
}

impl Places {
    /// The number of seats and places together.
    pub fn count(&self) -> u32 {
        self.areas
            .iter()
            .fold(self.seats.len() as u32, |sum, (_, count)| sum.saturating_add(*count))
    }

    pub fn has_seat(&self, seat: SeatIndex) -> bool {
        self.seats.binary_search(&seat).is_ok()
    }

    /// The number of places in an area; 0 if it is not listed.
    pub fn in_area(&self, area: AreaIndex) -> u32 {
        self.areas.iter().find(|(known, _)| *known == area).map_or(0, |&(_, count)| count)
    }

    /// The seats that both have, and the lower number of places in each area.
    pub(crate) fn intersection(&self, other: &Self) -> Self {
        let areas = self.areas.iter().map(|&(area, count)| (area, count.min(other.in_area(area))));
        Self {
            seats: self.seats.iter().copied().filter(|&seat| other.has_seat(seat)).collect(),
            areas: areas.filter(|(_, count)| *count > 0).collect(),
        }
    }

    /// Removes the seats of `other`, and as many places as it has in each area.
    pub(crate) fn remove(&mut self, other: &Self) {
        self.seats.retain(|&seat| !other.has_seat(seat));
        for (area, count) in &mut self.areas {
            *count = count.saturating_sub(other.in_area(*area));
        }
        self.areas.retain(|(_, count)| *count > 0);
    }

    /// Whether both lists ascend without duplicates, and every area has a place.
    pub(crate) fn is_normalised(&self) -> bool {
        self.seats.is_sorted_by(|left, right| left < right)
            && self.areas.is_sorted_by(|left, right| left.0 < right.0)
            && self.areas.iter().all(|(_, count)| *count > 0)
    }
}
