//! The stage of an event's sale, which depends on the sale's state and on the time, and its sale
//! round.

use std::fmt;

use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::model::promos::Presale;
use boxoffice_ledger::states::SaleState;
use boxoffice_ledger::time::Timestamp;
use schemars::JsonSchema;
use serde::Serialize;
use strum::{IntoStaticStr, VariantNames};

use crate::wire::{Rfc3339, Text, TextForm, parse_digits};

/// The stage of a sale, as buyers see it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, IntoStaticStr, VariantNames)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum SaleStage {
    /// The coordinator has not opened the sale.
    Published,
    /// The sale opens automatically at a known time.
    Scheduled,
    /// Seats and places can be held.
    OnSale,
    /// No new holds at present.
    Paused,
    /// The sale is over: the coordinator closed it, or its time ended.
    Closed,
    /// The event is cancelled.
    Cancelled,
}

impl SaleStage {
    /// The stage of a sale in this state, with this opening time and end. Also returns when time
    /// changes the stage next.
    pub fn at(
        state: SaleState,
        opens_at: Option<Timestamp>,
        end: Timestamp,
        now: Timestamp,
    ) -> (Self, Option<Timestamp>) {
        match state {
            SaleState::Cancelled => (Self::Cancelled, None),
            SaleState::Closed => (Self::Closed, None),
            _ if end <= now => (Self::Closed, None),
            SaleState::Published => (Self::Published, Some(end)),
            SaleState::Paused => (Self::Paused, Some(end)),
            SaleState::OnSale => match opens_at.filter(|opens_at| *opens_at > now) {
                Some(opens_at) => (Self::Scheduled, Some(opens_at.min(end))),
                None => (Self::OnSale, Some(end)),
            },
        }
    }
}

impl From<SaleState> for SaleStage {
    /// The stage without regard to opening time and end.
    fn from(state: SaleState) -> Self {
        match state {
            SaleState::Published => Self::Published,
            SaleState::OnSale => Self::OnSale,
            SaleState::Paused => Self::Paused,
            SaleState::Closed => Self::Closed,
            SaleState::Cancelled => Self::Cancelled,
        }
    }
}

/// A sale round of an event. Buyers name the one that they saw when they hold seats. Its text form
/// is `<incarnation>.<number>`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SaleRound {
    /// The incarnation of the cluster. All rounds of earlier incarnations are over, because a
    /// restore can repeat their numbers.
    pub incarnation: u64,
    pub number: u64,
}

impl SaleRound {
    /// Parses the text form.
    pub fn parse(text: &str) -> Option<Self> {
        let (incarnation, number) = text.split_once('.')?;
        Some(Self { incarnation: parse_digits(incarnation)?, number: parse_digits(number)? })
    }
}

impl TextForm for SaleRound {
    fn pattern() -> String {
        "^[0-9]{1,19}[.][0-9]{1,19}$".into()
    }
}

impl fmt::Display for SaleRound {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.incarnation, self.number)
    }
}

/// The state of an event's sale.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SaleView {
    /// The index of this state in the log of the event's group; 0 if it is the catalog's copy.
    pub index: u64,
    pub stage: SaleStage,
    /// When time changes the stage next.
    pub until: Option<Timestamp>,
    /// The round for new holds; `None` in lists, and while no replica of the sale responds.
    pub round: Option<SaleRound>,
    /// Whether only people who entered from a queue can hold seats.
    pub has_queue: bool,
    pub presale: Option<Presale>,
    /// Free seats and places.
    pub available: u32,
    pub lent: Option<LentView>,
    /// Seats and places in holds (pinned ones included).
    pub held: u32,
    /// Sold seats and places.
    pub sold: u32,
    /// All seats and places.
    pub capacity: u32,
    /// The numbered seats among them; 0 for an archived event, which has no seat map.
    pub seats: u32,
    /// The lowest price of a free seat or place, in minor units.
    pub from_price: Option<u64>,
    /// The present price of each level, in minor units; empty if the event is archived.
    pub prices: Vec<u64>,
    /// Whether a price can change by itself.
    pub has_dynamic_pricing: bool,
}

/// Free seats and places that a date keeps for bundles. They are not `available`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(rename = "Lent")]
pub struct LentView {
    pub count: u32,
    /// The bundle that has most of them.
    pub bundle: Text<EventId>,
    /// When those that it has not sold go on sale.
    pub until: Rfc3339,
}
