//! The changes of one request, collected before they are written atomically.

use serde_json::Value;

use super::methods::Quirk;
use super::objects;
use super::record::{Delivery, Event, Intent, Record, Status};
use super::state::ProviderState;

/// The delay of late events, in milliseconds.
const LATE_MS: u64 = 20_000;

/// The delay of the first event when events are out of order, in milliseconds. It arrives after the
/// next one.
const OUT_OF_ORDER_MS: u64 = 3_000;

/// How the response to an executed request is sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ResponseMode {
    /// Immediately.
    Respond,
    /// After this many milliseconds.
    Slow(u64),
    /// Not at all: the connection is closed.
    Lost,
}

pub struct Draft<'a> {
    /// The state before the request.
    pub books: &'a ProviderState,
    /// The sandbox's URL, without a slash at the end.
    pub site: &'a str,
    /// The current time, in milliseconds since the Unix epoch.
    pub now_ms: u64,
    /// The changes so far.
    pub records: Vec<Record>,
    /// How the response is sent.
    pub after: ResponseMode,
    next: u64,
}

impl<'a> Draft<'a> {
    /// A draft without changes.
    pub fn new(books: &'a ProviderState, site: &'a str, now_ms: u64) -> Self {
        Self {
            books,
            site,
            now_ms,
            records: Vec::new(),
            after: ResponseMode::Respond,
            next: books.next_seq(),
        }
    }

    /// The next sequence number.
    pub fn seq(&mut self) -> u64 {
        self.next += 1;
        self.next - 1
    }

    /// A new id with this prefix.
    pub fn id(prefix: &str) -> String {
        format!("{prefix}_{:032x}", crate::entropy())
    }

    /// Records an intent and its event. Returns its JSON.
    pub fn put_intent(&mut self, intent: &Intent, kind: &str) -> Value {
        self.records.push(Record::Intent(intent.clone().into()));
        self.record_event(
            kind,
            &intent.quirks,
            &objects::intent(self.books, self.site, intent, false),
        );
        objects::intent(self.books, self.site, intent, true)
    }

    /// Records an event for the list of events and for the webhooks.
    pub fn record_event(&mut self, kind: &str, quirks: &[Quirk], object: &Value) {
        let has = |quirk: Quirk| quirks.contains(&quirk);
        let copies =
            if has(Quirk::LostWebhook) { 0 } else { 1 + u32::from(has(Quirk::DuplicateWebhook)) };
        let is_first = kind == Status::RequiresCapture.event();
        let late = if has(Quirk::LateWebhook) { LATE_MS } else { 0 };
        let behind = if has(Quirk::OutOfOrderWebhook) && is_first { OUT_OF_ORDER_MS } else { 0 };
        let seq = self.seq();
        self.records.push(Record::Event(Event {
            id: Self::id("evt"),
            seq,
            created_ms: self.now_ms,
            kind: kind.to_owned(),
            object: object.to_string(),
            delivery: Delivery { seq, copies, failures: 0, due_ms: self.now_ms + late + behind },
        }));
    }
}

impl Status {
    /// The event for an intent that reaches this status.
    pub fn event(self) -> &'static str {
        match self {
            Self::RequiresPaymentMethod => "payment_intent.payment_failed",
            Self::RequiresConfirmation => "payment_intent.created",
            Self::RequiresAction => "payment_intent.requires_action",
            Self::Processing => "payment_intent.processing",
            Self::RequiresCapture => "payment_intent.amount_capturable_updated",
            Self::Succeeded => "payment_intent.succeeded",
            Self::Canceled => "payment_intent.canceled",
        }
    }
}
