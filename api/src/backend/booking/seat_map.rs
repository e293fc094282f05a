//! Seat maps of events.

use std::sync::Arc;

use boxoffice_ledger::ids::{EventId, PlanHash};
use boxoffice_ledger::model::plan::LevelIndex;
use boxoffice_ledger::model::plan::{PlanIndex, SeatIndex};
use boxoffice_ledger::model::pricing::TierOutlook;
use boxoffice_ledger::money::Currency;
use boxoffice_ledger::states::SaleState;
use boxoffice_ledger::time::Timestamp;
use bytes::Bytes;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::backend::{SaleRound, SaleStage};

// Seat counts of one section or area. Pinned seats count as held.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "SectionCount")]
pub struct SectionCount {
    pub section: String,
    pub available: u32,
    pub held: u32,
    pub sold: u32,
    pub capacity: u32,
}

/// The seats of an event at one revision.
#[derive(Clone, Debug)]
pub struct SeatMap {
    pub event: EventId,
    pub layout: PlanHash,
    /// The seating plan, shared with the catalog.
    pub index: Arc<PlanIndex>,
    /// Two bits for each seat in layout order, lowest bits first: 0 free, 1 held, 2 sold, 3 not for
    /// sale.
    pub states: Bytes,
    /// Sections in plan order, then areas in plan order.
    pub counts: Vec<SectionCount>,
    /// Price of each level, in minor units.
    pub prices: Vec<u64>,
    /// The versions of those prices; empty = all prices are fixed.
    pub price_versions: Vec<u32>,
    /// The levels whose next buyers may pay another price.
    pub tiers: Vec<(LevelIndex, TierOutlook)>,
    pub currency: Currency,
    pub state: SaleState,
    /// The stage of the sale, and when time changes it next.
    pub stage: (SaleStage, Option<Timestamp>),
    /// The round for new holds; `None` until all nodes support sale rounds.
    pub round: Option<SaleRound>,
}

impl SeatMap {
    /// The two bits of a seat's state. A missing seat is not for sale.
    pub fn seat_state(&self, seat: SeatIndex) -> u8 {
        self.states.get(seat.0 as usize / 4).map_or(3, |byte| byte >> (seat.0 % 4 * 2) & 3)
    }
}
