//! Venues and performers as the catalog stores them.

use alloc::string::String;

use crate::ids::{PerformerId, PlanHash, VenueId};
use minicbor::{CborLen, Decode, Encode};

/// A venue in the catalog.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Venue {
    #[n(0)]
    pub id: VenueId,
    /// For display, at most 200 characters.
    #[n(1)]
    pub name: String,
    /// At most 120 characters.
    #[n(2)]
    pub city: String,
    /// ISO 3166 alpha-2, or empty.
    #[n(3)]
    pub country: String,
    #[n(4)]
    pub time_zone: String,
    /// The current seating plan; `None` = the venue has none yet.
    #[n(5)]
    pub plan: Option<PlanHash>,
    /// The number of seats and places of the plan; 0 without a plan.
    #[n(6)]
    pub capacity: u32,
    /// Incremented by each change, from 1.
    #[n(8)]
    pub version: u64,
    /// The postal address in one line, at most 300 characters.
    #[n(9)]
    pub address: Option<String>,
}

/// A performer in the catalog.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Performer {
    #[n(0)]
    pub id: PerformerId,
    /// For display, at most 200 characters.
    #[n(1)]
    pub name: String,
    /// Such as "orchestra", "national team"; may be empty.
    #[n(2)]
    pub genre: String,
    /// Incremented by each change, from 1.
    #[n(4)]
    pub version: u64,
}
