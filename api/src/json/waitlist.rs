//! Bodies and answers about waiting lists.

use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::seats::WaitlistView;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{HoldOut, Text};
use crate::layout::Offer;

/// Body of `POST /event/{id}/waitlist`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct WaitlistBody {
    /// Number of seats.
    #[schemars(range(min = 1))]
    pub quantity: u32,
    /// Highest price of a seat, in minor units.
    pub max_price: Option<u64>,
}

/// An entry in the waiting list of an event.
#[derive(Serialize, JsonSchema)]
pub struct WaitlistEntryOut<'a> {
    #[schemars(extend("const" = "waitlist_entry"))]
    object: &'static str,
    event: Text<EventId>,
    quantity: u32,
    #[serde(skip_serializing_if = "Option::is_none")]
    max_price: Option<u64>,
    /// The caller's place in the list, from 1. Absent while seats are held for them.
    #[serde(skip_serializing_if = "Option::is_none")]
    position: Option<usize>,
    /// The seats that are held for the caller.
    #[serde(skip_serializing_if = "Option::is_none")]
    offer: Option<HoldOut<'a>>,
}

impl<'a> WaitlistEntryOut<'a> {
    /// An entry with the names of the seats that are held.
    pub fn new(event: EventId, entry: &WaitlistView, names: Option<&'a Offer>) -> Self {
        let WaitlistView { quantity, max_price, position, offer } = entry;
        let offer = offer.as_ref().map(|hold| HoldOut::new(hold, names, Some(event)));
        Self { object: "waitlist_entry", event: Text(event), quantity: *quantity, max_price: *max_price, position: *position, offer }
    }
}
