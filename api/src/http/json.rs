//! The JSON that several resources share, and the parser of request bodies. The types of one
//! resource are in its file in `route/`. The ledger's own types are never serialized.

mod amount;
mod blanks;
mod price;
mod request;

use boxoffice_ledger::model::plan::{AreaIndex, SeatIndex};
use boxoffice_ledger::money::Currency;
use boxoffice_ledger::states::SeatState;
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::{Value, json};
use strum::{EnumString, IntoStaticStr, VariantNames};

use crate::layout::PriceList;

pub use crate::wire::{LINE, MoneyOut, Named, Rfc3339, Text, money};
pub use amount::*;
pub use blanks::*;
pub use price::*;
pub use request::*;

/// An amount with its currency, as a JSON value.
pub fn money_value(amount: u64, currency: Currency) -> Value {
    serde_json::to_value(money(amount, currency)).unwrap_or_default()
}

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

/// A seat by index and label, as a member of problems.
pub fn seat_value(seat: SeatIndex, price_list: Option<&PriceList>) -> Value {
    match price_list.and_then(|price_list| price_list.layout.place(seat)) {
        Some(place) => json!({
            "index": seat.0,
            "seat": place.label(),
            "section": place.section.name,
            "row": place.row.name,
            "name": place.seat.name,
        }),
        None => json!({"index": seat.0}),
    }
}

/// An area by index and name with a count, as a member of problems.
pub fn area_value(
    area: AreaIndex,
    price_list: Option<&PriceList>,
    count_name: &str,
    count: u32,
) -> Value {
    let mut value = json!({"index": area.0, count_name: count});
    if let Some(found) =
        price_list.and_then(|price_list| price_list.layout.plan().areas.get(usize::from(area.0)))
    {
        value["area"] = found.name.as_str().into();
    }
    value
}

/// The public name of a seat's state. Pinned seats count as held, killed ones as blocked.
pub fn seat_state(state: SeatState) -> &'static str {
    PublicSeatState::from_two_bits(state.two_bits()).into()
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, IntoStaticStr, EnumString, VariantNames)]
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
