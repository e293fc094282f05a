//! Events as the catalog stores them.

use alloc::string::String;
use alloc::vec::Vec;

use super::{RefundWho, SaleTerms};
use crate::ids::{EventId, MediaHash, PerformerId, PlanHash, UserId, VenueId};
use crate::time::{Millis, Timestamp};
use minicbor::{CborLen, Decode, Encode};
use strum::{EnumString, IntoStaticStr, VariantArray, VariantNames};

/// The public state of an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen, IntoStaticStr)]
#[cbor(index_only)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum EventStatus {
    /// Visible only to its coordinator and to operators.
    #[n(0)]
    Draft,
    /// Listed and searchable.
    #[n(1)]
    Published,
    /// Not listed, but still available by id.
    #[n(2)]
    Cancelled,
}

/// An event in the catalog.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Event {
    #[n(0)]
    pub id: EventId,
    /// For display, at most 200 characters.
    #[n(1)]
    pub name: String,
    /// For display, at most 8,000 characters.
    #[n(2)]
    pub description: String,
    /// Such as "sport", "concert"; may be empty.
    #[n(3)]
    pub category: String,
    #[n(4)]
    pub venue: VenueId,
    /// At most 32.
    #[n(5)]
    pub performers: Vec<PerformerId>,
    #[n(6)]
    pub starts_at: Timestamp,
    /// The start time before the last reschedule; `None` = never rescheduled, or back at the first start time.
    #[n(7)]
    pub previous_start: Option<Timestamp>,
    /// When the sale ends; `None` = at the start of the event.
    #[n(8)]
    pub sales_end: Option<Timestamp>,
    /// The start time when the event was provisioned; `None` = unchanged since. Set only by the ledger.
    #[n(9)]
    pub first_start: Option<Timestamp>,
    /// The number of changes that ticket holders are notified of by e-mail. Set only by the ledger.
    #[n(10)]
    pub news: u32,
    /// The start time that ticket holders know, while they must still be notified of a change. Set only by the ledger.
    #[n(11)]
    pub known_start: Option<Timestamp>,
    /// The seating plan, fixed at creation.
    #[n(12)]
    pub plan: PlanHash,
    #[n(13)]
    pub terms: SaleTerms,
    /// The account that created the event. Only this account and operators may change it.
    #[n(14)]
    pub owner: UserId,
    #[n(15)]
    pub status: EventStatus,
    /// Whether its event group has created the sale, so that seats can be held.
    #[n(16)]
    pub provisioned: bool,
    /// Incremented by each change, from 1.
    #[n(17)]
    pub version: u64,
    /// Pictures of the event, at most 8, the main one first. The files are stored outside the ledger.
    #[n(18)]
    pub images: Vec<MediaHash>,
    /// How long the event lasts; `None` = unknown. It stays the same when the event is postponed.
    #[n(19)]
    pub duration: Option<Millis>,
    /// Whom buyers can ask about the event.
    #[n(20)]
    pub organiser: Option<Organiser>,
    /// `None` = chosen by the name.
    #[n(21)]
    pub palette: Option<Palette>,
    /// The minimum age, in years; `None` = no limit. It is shown to buyers, and not checked.
    #[n(22)]
    pub min_age: Option<u8>,
}

/// The public contact of an event.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Organiser {
    /// For display, at most 200 characters.
    #[n(0)]
    pub name: String,
    /// Normalised, at most 254 bytes.
    #[n(1)]
    pub email: String,
}

/// The colours of an event's page, poster and tickets, named after their background.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen, EnumString, IntoStaticStr, VariantArray, VariantNames)]
#[cbor(index_only)]
#[strum(serialize_all = "snake_case")]
pub enum Palette {
    #[n(0)]
    Vermilion,
    #[n(1)]
    Petrol,
    #[n(2)]
    Indigo,
    #[n(3)]
    Forest,
    #[n(4)]
    Black,
    #[n(5)]
    Wine,
    #[n(6)]
    Cobalt,
    #[n(7)]
    Rose,
}

impl Event {
    pub fn sales_end(&self) -> Timestamp {
        self.sales_end.unwrap_or(self.starts_at)
    }

    /// When buyers can no longer refund tickets. If the event is brought forward, a deadline in the terms of the sale moves with it. If the
    /// event is postponed, that deadline stays. Without one, it is the start: gates may be offline, so the ledger does not know who is
    /// already inside.
    pub fn refunds_until(&self) -> Option<Timestamp> {
        let refunds = &self.terms.refunds;
        let earlier = self.first_start.map_or(0, |first| first.0.saturating_sub(self.starts_at.0));
        let agreed = refunds.until.map(|until| Timestamp(until.0.saturating_sub(earlier)));
        agreed.or((refunds.who == RefundWho::Buyer).then_some(self.starts_at))
    }

    /// When the event ends; `None` = unknown.
    pub fn ends_at(&self) -> Option<Timestamp> {
        self.duration.map(|duration| self.starts_at.plus(duration))
    }

    /// When lists and searches treat the event as over: it has started, and its sale has ended.
    pub fn over_at(&self) -> Timestamp {
        self.sales_end().max(self.starts_at)
    }
}

/// One entry of the sales summary that an event group sends to the catalog.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct SaleSummary {
    #[n(0)]
    pub event: EventId,
    /// Free seats and places.
    #[n(1)]
    pub available: u32,
    /// The lowest price that is still available, in minor units.
    #[n(2)]
    pub from_price: Option<u64>,
    #[n(3)]
    pub sold: u32,
}

/// The number of views of an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct EventViews {
    #[n(0)]
    pub event: EventId,
    /// At most 1,000,000.
    #[n(1)]
    pub views: u32,
}
