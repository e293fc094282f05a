//! The JSON of the API: shared parts. Request bodies are in `request`, answers in the other modules. The ledger's own types are never
//! serialised.

mod availability;
mod catalog;
mod entry;
mod identity;
mod import;
mod linked;
mod local;
mod media;
mod member;
mod money;
mod node;
mod price;
mod promo;
mod queue;
mod request;
mod sale;
mod search;
mod ticket;
mod total;
mod waitlist;
mod webhook;

use std::cell::Cell;

use axum::body::Body;
use axum::http::{HeaderValue, Response, StatusCode, header};
use boxoffice_ledger::money::Currency;
use boxoffice_ledger::plan::{AreaIndex, SeatIndex};
use boxoffice_ledger::states::SeatState;
use bytes::Bytes;
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::{Value, json};
use strum::VariantNames;

use crate::backend::{Read, Written};
use crate::headers;
use crate::layout::Offer;

pub use crate::wire::{MoneyOut, Named, Rfc3339, Text, money};
pub use availability::*;
pub use catalog::*;
pub use entry::*;
pub use identity::*;
pub use import::*;
pub use linked::*;
pub use local::*;
pub use media::*;
pub use member::*;
pub use money::*;
pub use node::*;
pub use price::*;
pub use promo::*;
pub use queue::*;
pub use request::*;
pub use sale::*;
pub use search::*;
pub use ticket::*;
pub use total::*;
pub use waitlist::*;
pub use webhook::*;

/// An amount with its currency, as a JSON value.
pub fn money_value(amount: u64, currency: Currency) -> Value {
    serde_json::to_value(money(amount, currency)).unwrap_or_default()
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

/// Longest answer that is copied out of [`BUFFER`], in bytes.
const COPIED_BYTES_MAX: usize = 16 * 1024;

thread_local! {
    /// The empty buffer into which this thread serialises its next answer.
    static BUFFER: Cell<Vec<u8>> = const { Cell::new(Vec::new()) };
}

/// An answer with a JSON body.
pub fn answer<T: Serialize>(status: StatusCode, value: &T) -> Response<Body> {
    let mut buffer = BUFFER.take();
    if let Err(error) = serde_json::to_writer(&mut buffer, value) {
        tracing::error!(%error, "failed to serialize a response");
    }
    answer_bytes(status, take_bytes(buffer))
}

/// The content of a buffer. A short one is copied with a single allocation, and the buffer serves the thread's next answer.
fn take_bytes(mut buffer: Vec<u8>) -> Bytes {
    if buffer.len() > COPIED_BYTES_MAX {
        return buffer.into();
    }
    let bytes = Bytes::copy_from_slice(&buffer);
    buffer.clear();
    BUFFER.set(buffer);
    bytes
}

/// An answer with a body that is already serialised as JSON.
pub fn answer_bytes(status: StatusCode, bytes: Bytes) -> Response<Body> {
    let mut response = Response::new(Body::from(bytes));
    *response.status_mut() = status;
    response.headers_mut().reserve(headers::HEADERS_USUAL);
    response.headers_mut().insert(header::CONTENT_TYPE, HeaderValue::from_static("application/json"));
    response
}

/// The answer to a read, with revision and age.
pub fn read<T, O: Serialize>(read: &Read<T>, value: &O) -> Response<Body> {
    let mut response = answer(StatusCode::OK, value);
    headers::set_read(response.headers_mut(), read.revision, read.age_ms);
    response
}

/// The answer to a write, with its revision and whether it is a replay.
pub fn written<T, O: Serialize>(status: StatusCode, written: &Written<T>, value: &O) -> Response<Body> {
    let mut response = answer(status, value);
    headers::set_written(response.headers_mut(), written);
    response
}

/// An answer without a body.
pub fn no_content() -> Response<Body> {
    let mut response = Response::new(Body::empty());
    *response.status_mut() = StatusCode::NO_CONTENT;
    response
}

/// The answer to a write without a result, with its revision and whether it is a replay.
pub fn done<T>(written: &Written<T>) -> Response<Body> {
    let mut response = no_content();
    headers::set_written(response.headers_mut(), written);
    response
}

/// A seat by index and label, as a member of problems.
pub fn seat_value(seat: SeatIndex, offer: Option<&Offer>) -> Value {
    match offer.and_then(|offer| offer.layout.place(seat)) {
        Some(place) => json!({
            "index": seat.0, "seat": place.label(), "section": place.section.name, "row": place.row.name, "name": place.seat.name,
        }),
        None => json!({"index": seat.0}),
    }
}

/// An area by index and name with a count, as a member of problems.
pub fn area_value(area: AreaIndex, offer: Option<&Offer>, count_name: &str, count: u32) -> Value {
    let mut value = json!({"index": area.0, count_name: count});
    if let Some(found) = offer.and_then(|offer| offer.layout.plan().areas.get(usize::from(area.0))) {
        value["area"] = found.name.as_str().into();
    }
    value
}

/// The public name of a seat's state. Pinned seats count as held, killed ones as blocked.
pub fn seat_state(state: SeatState) -> &'static str {
    STATE_NAMES[usize::from(state.two_bits())]
}

/// Names of the four states that the public sees, by their two bits.
pub const STATE_NAMES: [&str; 4] = ["available", "held", "sold", "blocked"];

/// The four public states of a seat.
pub struct PublicSeatState;

impl VariantNames for PublicSeatState {
    const VARIANTS: &'static [&'static str] = &STATE_NAMES;
}
