//! The responses that the client reads. It ignores fields that it does not know, as the API
//! requires.

use serde::Deserialize;

use crate::backend::SectionCount;

/// An amount.
#[derive(Clone, Debug, Deserialize, PartialEq, Eq)]
pub struct Money {
    /// In minor units.
    pub amount: u64,
    /// ISO 4217 code.
    pub currency: String,
}

/// A page of a list.
#[derive(Clone, Debug, Deserialize)]
pub struct List<T> {
    pub data: Vec<T>,
    /// Cursor of the next page, if there is one.
    pub next_cursor: Option<String>,
    /// Whether everything that belongs in the list could be read; `Some(false)` = there may be
    /// more.
    pub complete: Option<bool>,
}

/// An account.
#[derive(Clone, Debug, Deserialize)]
pub struct User {
    pub id: String,
    pub email: String,
    pub name: String,
    pub role: String,
}

/// A session.
#[derive(Clone, Debug, Deserialize)]
pub struct Session {
    /// Sent as `Authorization: Bearer`.
    pub access_token: String,
    /// In seconds.
    pub expires_in: u64,
    pub user: User,
}

/// An event. References are ids.
#[derive(Clone, Debug, Deserialize)]
pub struct Event {
    pub id: String,
    pub name: String,
    pub category: String,
    pub state: String,
    pub starts_at: String,
    pub time_zone: String,
    pub venue: String,
    pub performers: Vec<String>,
    pub layout: String,
    pub version: u64,
    pub sale: Option<Sale>,
}

/// The state of an event's sale.
#[derive(Clone, Debug, Deserialize)]
pub struct Sale {
    pub state: String,
    pub available: u32,
    pub held: u32,
    pub sold: u32,
    pub capacity: u32,
    pub from_price: Option<Money>,
}

/// The seats of an event.
#[derive(Clone, Debug, Deserialize)]
pub struct SeatMap {
    /// `lay_...`.
    pub layout: String,
    pub sale: String,
    /// Number of numbered seats.
    pub seats: u32,
    /// Two bits for each seat in layout order, in base 64: see [`SeatMap::unpack`].
    pub states: String,
    /// Sections, then areas.
    pub counts: Vec<SectionCount>,
}

impl SeatMap {
    /// The state of each seat: 0 free, 1 held, 2 sold, 3 not for sale. `None` if the text is not
    /// base 64.
    pub fn unpack(&self) -> Option<Vec<u8>> {
        let packed =
            base64::Engine::decode(&base64::engine::general_purpose::STANDARD, &self.states)
                .ok()?;
        (0..self.seats as usize)
            .map(|seat| packed.get(seat / 4).map(|byte| byte >> (seat % 4 * 2) & 3))
            .collect()
    }
}

/// A seat by index and label.
#[derive(Clone, Debug, Deserialize)]
pub struct Seat {
    /// Index in the layout.
    pub index: u32,
    /// `SECTION-ROW-SEAT`.
    pub seat: Option<String>,
}

/// A hold.
#[derive(Clone, Debug, Deserialize)]
pub struct Hold {
    pub id: String,
    pub user: String,
    pub state: String,
    pub seats: Vec<Seat>,
    pub total: Money,
    pub expires_at: String,
    pub order: Option<String>,
    /// Revision of the write, `<group>:<index>`; `None` for reads.
    pub revision: Option<String>,
}

/// An order.
#[derive(Clone, Debug, Deserialize)]
pub struct Order {
    pub id: String,
    pub event: String,
    pub state: String,
    pub total: Money,
    pub receipt: Option<String>,
    pub tickets: Vec<String>,
}

/// The result of paying.
#[derive(Clone, Debug, Deserialize)]
#[serde(tag = "object", rename_all = "snake_case")]
pub enum Paid {
    /// The hold is paid, and the tickets are issued.
    Order(Order),
    /// The provider has not decided yet. The hold is `paying`.
    Hold(Hold),
}
