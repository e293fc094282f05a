//! The JSON that several resources share, and the parser of request bodies. The types of one
//! resource are in its file in `route/`. The ledger's own types are never serialized.

mod amount;
mod blanks;
mod price;
mod request;
mod size;

use boxoffice_ledger::states::SeatState;
use schemars::JsonSchema;
use serde::Serialize;
use strum::{EnumString, IntoStaticStr, VariantNames};

pub use crate::wire::{LINE, MoneyOut, Named, Rfc3339, Text, money};
pub use amount::*;
pub use blanks::*;
pub use price::*;
pub use request::*;
pub use size::*;

/// The references that are expanded to whole objects.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Expand {
    pub venue: bool,
    pub performers: bool,
    pub event: bool,
}

/// A page of a list.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "ListOf{T}")]
pub struct ListOut<T> {
    #[schemars(extend("const" = "list"))]
    object: &'static str,
    data: Vec<T>,
    has_more: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    next_cursor: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    complete: Option<bool>,
}

/// A page of a list. `next` is the cursor of the next page.
pub fn list<T>(data: Vec<T>, next: Option<String>) -> ListOut<T> {
    ListOut { object: "list", data, has_more: next.is_some(), next_cursor: next, complete: None }
}

impl<T> ListOut<T> {
    /// Sets whether everything that belongs in the list could be read.
    pub fn complete(mut self, complete: bool) -> Self {
        self.complete = Some(complete);
        self
    }

    /// The cursor of the next page.
    pub fn next_cursor(&self) -> Option<&str> {
        self.next_cursor.as_deref()
    }
}

/// The public name of a seat's state. Pinned seats count as held, killed ones as blocked.
pub fn seat_state(state: SeatState) -> &'static str {
    PublicSeatState::from_two_bits(state.two_bits()).into()
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, IntoStaticStr, EnumString, VariantNames)]
#[strum(serialize_all = "snake_case")]
pub enum PublicSeatState {
    Available,
    Held,
    Sold,
    Blocked,
}

impl PublicSeatState {
    /// `bits` is from 0 to 3, as in a packed seat map.
    pub fn from_two_bits(bits: u8) -> Self {
        [Self::Available, Self::Held, Self::Sold, Self::Blocked][usize::from(bits)]
    }
}
