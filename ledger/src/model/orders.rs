//! Orders, payment attempts and tickets: their records, and the allowed state transitions. The
//! effects on seats are in `seats`.
//!
//! ```text
//! order    AwaitingPayment -> Confirmed -> PartiallyRefunded -> Refunded
//!                          -> Failed
//!          once confirmed  -> RefundOwed [-> RefundWrittenOff], until the buyer has the money
//!                          -> CaptureFailed, when the reserved money cannot be captured
//!                          -> ChargedBack, when a dispute is lost
//! attempt  Created -> [Unknown ->] [RequiresAction ->] Authorized -> Captured
//!          Created | Unknown -> Queued, which continues like Created
//!          live states -> Failed                       Authorized -> Voided | CaptureFailed
//! refund   Requested -> [Done ->] Failed; it stays Requested while the house lacks the funds
//! ```
//! The entry that confirms the order sets `Authorized`, which is the decision to capture. `Failed`
//! is the decision never to capture, so it frees the seats without waiting for the provider.
//! Attempts change state only along these arrows, so late or repeated messages of the provider
//! change nothing: `Failed` cannot overwrite an authorization, and an authorization cannot revive a
//! failed attempt.

mod causes;
mod dashboard;
mod dispute;
mod earned;
mod exchange;
mod fee;
mod funds;
mod import;
mod journal;
mod movements;
mod receipt;
mod refund;
mod returns;
mod worth;

use alloc::sync::Arc;
use alloc::vec::Vec;

pub use causes::Cause;
pub(crate) use causes::Earlier;
pub use dashboard::DashboardMatch;
pub(crate) use dispute::is_rate_difference;
pub use dispute::{DISPUTES_MAX, Dispute, DisputeState};
pub use earned::{EarnedShare, Settlement};
pub use exchange::{
    EXCHANGES_MAX, Exchange, ExchangeState, ExchangeTerms, RefundFees, SEAT_CHANGES_MAX,
};
pub use fee::{BookingFee, EarnedFee, IncludedFee, OrderFee, TaxPart, tax_parts};
pub use funds::{INSUFFICIENT_FUNDS, REFUND_TRIES_MAX};
pub(crate) use import::position_key;
pub use import::{
    CodeHash, IMPORT_CHOICE_BYTES_MAX, IMPORT_CHOICES_MAX, IMPORT_TICKETS_MAX, Import,
    ImportChoice, ImportObstacle, ImportResult, ImportedSums, ListedOrder, ListedTicket,
    OLD_CODES_MAX, OLD_KEYS_MAX, OLD_NUMBER_CHARS_MAX, OldKey, OldScan, OldTicket,
};
pub use journal::{JournalKind, JournalLine};
pub use movements::{MonthSum, Movement, Takings};
pub(crate) use movements::{divide, signed};
pub use receipt::{Receipt, TaxRate};
pub use refund::{Actor, OpenRefund, REFUNDS_MAX, Refund, RefundReport};
pub(crate) use refund::{REPEATED, round_to_step};
pub use returns::{DateRefunds, Debt, Parts, Return, ShareTotals};

use super::bundles::BundleOrigin;
use super::plan::{AreaIndex, LevelIndex, SeatIndex};
use super::promos::Applied;
use super::ticket_types::TypeNumber;
use crate::codec::{self, CodecError};
use crate::ids::{AttemptId, EventId, HoldId, OrderId, TicketId, UserId};
use crate::money::Currency;
use crate::states::{AttemptState, OrderState};
use crate::time::{Millis, Now, Steady, Timestamp};
use minicbor::{CborLen, Decode, Encode};
use strum::{EnumString, IntoStaticStr, VariantNames};

/// The most payment attempts of one order that may fail because of the buyer or their card.
pub const DECLINES_MAX: usize = 3;

/// The most payment attempts of one order, including those that failed because of the provider or
/// our account there.
pub const ATTEMPTS_MAX: usize = 10;

/// An attempt fails after this long, unless it is authorized, queued, or waits for the buyer.
pub const RESPONSE_TIME: Millis = Millis::from_secs(30);

/// An attempt stays queued for at most this long after the latest end of its hold.
pub const QUEUE_TIME: Millis = Millis::from_mins(60);

/// The end of a hold does not shorten the buyer's time at the bank below this.
pub const BANK_TIME_MIN: Millis = Millis::from_mins(1);

/// Codes of failed attempts that are boxoffice's own. All others are the provider's decline codes.
pub mod failure {
    /// The provider did not decide in time, or refused the request because of our account. Not the
    /// buyer's fault.
    pub const PROVIDER_ERROR: &str = "provider_error";
    /// The provider does not know the token of the payment method. The checkout page or its key is
    /// wrong, not the card.
    pub const UNKNOWN_METHOD: &str = "unknown_payment_method";
    /// The buyer's form lists a kind of payment that is no longer offered. From feature level 4 on.
    pub const METHODS_CHANGED: &str = "payment_methods_changed";
    /// The buyer did not confirm the payment at their bank in time.
    pub const TIMED_OUT: &str = "timed_out";
    /// The buyer paid in another way or released the hold, or the payment was cancelled at the
    /// provider.
    pub const CANCELLED: &str = "canceled";
    /// The card has paid for too many tickets of the event.
    pub const CARD_LIMIT: &str = "card_limit";
    pub const EVENT_CANCELLED: &str = "event_cancelled";
}

/// A seat, or a place in an area.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Encode, Decode, CborLen)]
#[cbor(flat)]
pub enum TicketPlace {
    /// A numbered seat.
    #[n(0)]
    Seat(#[n(0)] SeatIndex),
    /// A place in this area.
    #[n(1)]
    Area(#[n(0)] AreaIndex),
}

impl TicketPlace {
    /// `None` for a place in an area.
    pub fn seat(self) -> Option<SeatIndex> {
        match self {
            Self::Seat(seat) => Some(seat),
            Self::Area(_) => None,
        }
    }
}

/// A ticket that was issued.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Ticket {
    #[n(0)]
    pub place: TicketPlace,
    #[n(1)]
    pub level: LevelIndex,
    /// The amount paid, in minor units: the price for its type, minus a share of the discount, or
    /// plus a share of the surplus that an exchange carried over.
    #[n(2)]
    pub price: u64,
    /// Incremented by each change, from 1.
    #[n(3)]
    pub epoch: u32,
    /// Whether the ticket is void. Final.
    #[n(4)]
    pub void: bool,
    /// `None` = the full price.
    #[n(5)]
    pub ticket_type: Option<TypeNumber>,
}

/// One attempt to pay an order.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Attempt {
    /// Also the idempotency key at the provider.
    #[n(0)]
    pub id: AttemptId,
    #[n(1)]
    pub state: AttemptState,
    #[n(2)]
    pub started_at: Timestamp,
    /// The start in steady time, or when it last left the queue. Durations are measured from it.
    #[n(3)]
    pub begun: Steady,
    /// The provider's token for the payment method.
    #[cbor(n(4), with = "crate::codec::shared")]
    pub method: Arc<str>,
    /// Why the attempt failed: the provider's decline code, or one of [`failure`]. Empty otherwise.
    #[cbor(n(5), with = "crate::codec::shared")]
    pub code: Arc<str>,
    /// The provider's own id of the attempt; empty until the provider returns it.
    #[cbor(n(6), with = "crate::codec::shared")]
    pub reference: Arc<str>,
    /// When the attempt fails if it is still live.
    #[n(7)]
    pub deadline: Steady,
    /// The URL where the buyer must confirm the payment, while this is required.
    #[cbor(n(8), with = "crate::codec::shared", has_nil)]
    pub action: Option<Arc<str>>,
    /// When it was authorized or failed; zero = not yet, or unknown.
    #[n(9)]
    pub decided_at: Timestamp,
    /// Whether it has failed, and the provider has not confirmed yet that it is cancelled there.
    #[n(10)]
    pub must_cancel: bool,
}

/// The confirmation of an order.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Confirmation {
    /// Ticket `i` has the id `TicketId::of_order(order, i)`.
    #[n(0)]
    pub order: OrderId,
    #[n(1)]
    pub hold: HoldId,
    #[n(2)]
    pub receipt: Receipt,
    #[n(3)]
    pub tickets: u32,
    /// In minor units.
    #[n(4)]
    pub total: u64,
    #[n(5)]
    pub currency: Currency,
    #[n(6)]
    pub buyer: UserId,
    #[n(7)]
    pub at: Timestamp,
    #[n(8)]
    pub tax: TaxRate,
    #[cbor(n(9), with = "crate::codec::shared", has_nil)]
    pub promo: Option<Arc<Applied>>,
    /// `None` = online, by card or free.
    #[n(10)]
    pub tender: Option<Tender>,
    #[cbor(n(11), with = "crate::codec::shared", has_nil)]
    pub replaces: Option<Arc<Exchange>>,
    #[n(12)]
    pub fee: Option<IncludedFee>,
}

#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Order {
    #[n(0)]
    pub id: OrderId,
    #[n(1)]
    pub hold: HoldId,
    #[n(2)]
    pub user: UserId,
    /// The total that was quoted for the hold, in minor units: the prices of its tickets minus the
    /// discount, but at least the worth of those that it replaces.
    #[n(3)]
    pub total: u64,
    #[cbor(n(4), with = "crate::codec::shared", has_nil)]
    pub promo: Option<Arc<Applied>>,
    /// The total of all refunds except failed ones, in minor units.
    #[n(5)]
    pub refunded: u64,
    #[n(6)]
    pub state: OrderState,
    #[n(7)]
    pub receipt: Receipt,
    /// Incremented by each change that is delivered to the buyer's group, from 1 at confirmation.
    #[n(8)]
    pub revision: u32,
    /// Zero until the order is confirmed.
    #[n(9)]
    pub confirmed_at: Timestamp,
    /// Oldest first, at most [`ATTEMPTS_MAX`]. Only the last one can be in progress.
    #[cbor(n(10), decode_with = "crate::codec::exact")]
    pub attempts: Vec<Attempt>,
    /// In order of their ordinals; empty until the order is confirmed.
    #[cbor(n(11), with = "crate::codec::shared")]
    pub tickets: Arc<[Ticket]>,
    /// Oldest first. At most one per ticket, plus [`REFUNDS_MAX`] refunds of free amounts, plus
    /// those made at the provider, plus the returns of a bundle, each of which ends a part.
    #[cbor(n(13), decode_with = "crate::codec::exact")]
    pub refunds: Vec<Refund>,
    /// The latest disputes about the payment, oldest first; at most [`DISPUTES_MAX`].
    #[n(14)]
    pub disputes: Vec<Dispute>,
    /// A keyed hash of the payment card, or of the network address if a guest's order is free; 0 =
    /// unknown.
    #[n(15)]
    pub card: u64,
    /// Set if it was sold at the box office. The provider then knows nothing of it.
    #[cbor(n(16), with = "crate::codec::shared", has_nil)]
    pub in_person: Option<Arc<InPerson>>,
    /// The event's rate when the order was confirmed.
    #[n(17)]
    pub tax: TaxRate,
    /// The movements after the sale, oldest first. They are only appended.
    #[cbor(n(18), decode_with = "crate::codec::exact")]
    pub adjustments: Vec<Movement>,
    #[cbor(n(19), with = "crate::codec::shared", has_nil)]
    pub replaces: Option<Arc<Exchange>>,
    /// How it was paid through the provider; `None` = by card.
    #[n(20)]
    pub online_tender: Option<Tender>,
    /// How often the buyer has changed its seats; `None` = never. Changes by staff do not count.
    #[n(21)]
    pub seat_changes: Option<u8>,
    /// Set if it was issued for the order of a bundle, which has the money and the hold.
    #[cbor(n(22), with = "crate::codec::shared", has_nil)]
    pub bundle: Option<Arc<BundleOrigin>>,
    /// How often the count of price tiers had restarted when its hold was made; `None` = never.
    #[n(23)]
    pub tier_restarts: Option<u32>,
    /// Set if another system has sold it. It then counts as a sale at the box office.
    #[cbor(n(24), with = "crate::codec::shared", has_nil)]
    pub import: Option<Arc<Import>>,
    /// The event's booking fee when the order was confirmed.
    #[cbor(n(25), with = "crate::codec::shared", has_nil)]
    pub fee: Option<Arc<OrderFee>>,
}

/// A sale at the box office.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct InPerson {
    #[n(0)]
    pub seller: UserId,
    #[n(1)]
    pub tender: Tender,
}

/// How a buyer pays, unless online by card.
#[derive(
    Clone,
    Copy,
    Debug,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Encode,
    Decode,
    CborLen,
    IntoStaticStr,
    VariantNames,
    EnumString,
)]
#[cbor(index_only)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Tender {
    #[n(0)]
    Cash,
    /// By card, at a terminal that is not connected to boxoffice.
    #[n(1)]
    Terminal,
    /// Not at all: the total of the order is zero.
    #[n(2)]
    Free,
    /// Through the provider.
    #[n(3)]
    Paypal,
    /// With the order of a bundle. The total of the date's own order is zero.
    #[n(4)]
    Bundle,
    /// In another ticket system. From feature level 3 on.
    #[n(5)]
    Imported,
}

impl Tender {
    pub fn is_in_person(self) -> bool {
        matches!(self, Self::Cash | Self::Terminal | Self::Free)
    }

    /// For how long after a payment a refund can be promised; `None` = without a limit, as for
    /// cards. It is a day less than the provider allows, so that the refund arrives there in time.
    ///
    /// Source: <https://docs.stripe.com/payments/paypal>.
    const fn refund_period(self) -> Option<Millis> {
        match self {
            Self::Paypal => Some(Millis::from_mins(179 * 24 * 60)),
            Self::Cash | Self::Terminal | Self::Free | Self::Bundle | Self::Imported => None,
        }
    }
}

/// The effect of a message about an attempt.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Move {
    /// The attempt changes its state.
    Moves,
    /// No effect: the attempt has already reached this state, or a later one.
    Repeat,
    /// Refused: the attempt cannot reach this state any more.
    Refused,
}

impl Attempt {
    /// A new attempt with only these fields set.
    pub fn new(id: AttemptId, state: AttemptState, now: Now) -> Self {
        let none: Arc<str> = Arc::default();
        Self {
            id,
            state,
            started_at: now.at,
            begun: now.steady,
            method: none.clone(),
            code: none.clone(),
            reference: none,
            deadline: Steady(0),
            action: None,
            decided_at: Timestamp(0),
            must_cancel: false,
        }
    }

    /// Moves a live attempt to another live state. The time in the queue counts against neither the
    /// provider nor the buyer.
    pub(crate) fn enter(&mut self, state: AttemptState, now: Steady) {
        if core::mem::replace(&mut self.state, state) == AttemptState::Queued {
            self.begun = now;
            self.deadline = now.plus(RESPONSE_TIME);
        }
    }

    /// Whether it can still be authorized. Its seats are pinned meanwhile.
    pub fn is_live(&self) -> bool {
        matches!(
            self.state,
            AttemptState::Created
                | AttemptState::Queued
                | AttemptState::Unknown
                | AttemptState::RequiresAction
        )
    }

    /// Whether the payment worker still has work to do for it.
    pub fn is_open(&self) -> bool {
        self.is_live() || self.must_cancel || self.state == AttemptState::Authorized
    }

    /// Whether it failed for a reason that is not the buyer's.
    pub fn is_our_failure(&self) -> bool {
        matches!(
            &*self.code,
            failure::PROVIDER_ERROR | failure::UNKNOWN_METHOD | failure::METHODS_CHANGED
        )
    }

    /// The effect of a message that the attempt has reached `state`.
    pub fn step(&self, state: AttemptState) -> Move {
        use AttemptState::*;
        let from = self.state;
        let moves = match state {
            Created => false,
            Queued => matches!(from, Created | Unknown) && self.reference.is_empty(),
            Unknown => matches!(from, Created | Queued),
            RequiresAction => matches!(from, Created | Queued | Unknown),
            Authorized | Failed => self.is_live(),
            Captured | Voided | CaptureFailed => from == Authorized,
        };
        let repeat = from == state
            || match state {
                Created | Queued | Unknown | RequiresAction => true,
                Authorized => from == Captured,
                Failed | Captured | Voided | CaptureFailed => false,
            };
        match (moves, repeat) {
            (true, _) => Move::Moves,
            (false, true) => Move::Repeat,
            (false, false) => Move::Refused,
        }
    }
}

impl Order {
    /// An order that awaits its payment, with only these fields set.
    pub(crate) fn new(id: OrderId, hold: HoldId, user: UserId) -> Self {
        Self {
            id,
            hold,
            user,
            total: 0,
            promo: None,
            refunded: 0,
            state: OrderState::AwaitingPayment,
            receipt: Default::default(),
            revision: 0,
            confirmed_at: Timestamp(0),
            attempts: Vec::new(),
            tickets: Arc::default(),
            refunds: Vec::new(),
            disputes: Vec::new(),
            card: 0,
            in_person: None,
            tax: Default::default(),
            adjustments: Vec::new(),
            replaces: None,
            online_tender: None,
            seat_changes: None,
            tier_restarts: None,
            bundle: None,
            import: None,
            fee: None,
        }
    }

    /// The order's record, as in snapshots.
    pub fn to_bytes(&self) -> Vec<u8> {
        codec::record(self)
    }

    /// # Errors
    /// When the bytes are not those of [`Order::to_bytes`].
    pub fn from_bytes(bytes: &[u8]) -> Result<Self, CodecError> {
        codec::read_record(bytes)
    }

    /// `None` = online, by card or free.
    pub fn tender(&self) -> Option<Tender> {
        if self.bundle.is_some() {
            return Some(Tender::Bundle);
        }
        self.in_person.as_ref().map(|sale| sale.tender).or(self.online_tender)
    }

    /// Whether a seller has taken its money here. An imported order has `in_person` too.
    pub fn is_sold_at_counter(&self) -> bool {
        self.in_person.as_ref().is_some_and(|sale| sale.tender.is_in_person())
    }

    /// Whether its payment is too old for the provider to refund it.
    pub fn is_past_refund_period(&self, clock: Timestamp) -> bool {
        let period = self.tender().and_then(Tender::refund_period);
        period.is_some_and(|period| self.confirmed_at.plus(period) <= clock)
    }

    /// The index of an attempt.
    pub fn attempt(&self, id: AttemptId) -> Option<usize> {
        self.attempts.iter().position(|attempt| attempt.id == id)
    }

    /// Whether the buyer may start another attempt once the last one has failed.
    pub fn has_attempts_left(&self) -> bool {
        let declines = self
            .attempts
            .iter()
            .filter(|attempt| !attempt.is_our_failure() && *attempt.code != *failure::CARD_LIMIT);
        self.attempts.len() < ATTEMPTS_MAX && declines.count() < DECLINES_MAX
    }

    /// The attempt whose money was captured.
    pub fn captured(&self) -> Option<&Attempt> {
        self.attempts.last().filter(|last| last.state == AttemptState::Captured)
    }

    /// Whether it was confirmed, and its capture has not failed.
    pub fn is_confirmed(&self) -> bool {
        matches!(
            self.state,
            OrderState::Confirmed
                | OrderState::PartiallyRefunded
                | OrderState::Refunded
                | OrderState::RefundOwed
                | OrderState::RefundWrittenOff
                | OrderState::ChargedBack
        )
    }

    /// The tickets with their ids.
    pub fn tickets(&self) -> impl Iterator<Item = (TicketId, &Ticket)> {
        self.tickets
            .iter()
            .enumerate()
            .map(|(ordinal, ticket)| (TicketId::of_order(self.id, ordinal as u16), ticket))
    }

    /// The ordinals of the tickets that are not void, ascending.
    pub(crate) fn valid_ordinals(&self) -> Vec<u16> {
        self.tickets
            .iter()
            .zip(0_u16..)
            .filter(|(ticket, _)| !ticket.void)
            .map(|(_, ordinal)| ordinal)
            .collect()
    }

    /// The reply to the command that confirmed the order, and to its repeats.
    pub fn confirmation(&self, currency: Currency) -> Confirmation {
        Confirmation {
            order: self.id,
            hold: self.hold,
            receipt: self.receipt,
            tickets: self.tickets.len() as u32,
            total: self.total,
            currency,
            buyer: self.user,
            at: self.confirmed_at,
            tax: self.tax,
            promo: self.promo.clone(),
            tender: self.tender(),
            replaces: self.replaces.clone(),
            fee: self.included_fee(),
        }
    }
}

/// Appends to a list of an order. `push` would make room for four items, and nearly all of these
/// lists have one at most.
pub(crate) fn push_exact<T>(list: &mut Vec<T>, item: T) {
    list.reserve_exact(1);
    list.push(item);
}

/// The order of a ticket, and the ticket's ordinal in it.
pub fn order_of(ticket: TicketId) -> (OrderId, u16) {
    (OrderId(ticket.0 & !0xffff), (ticket.0 & 0xffff) as u16)
}

/// A payment attempt with pending work.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OpenAttempt {
    pub event: EventId,
    pub order: OrderId,
    pub user: UserId,
    /// The amount to authorize or capture, in minor units.
    pub total: u64,
    pub currency: Currency,
    pub attempt: Attempt,
    /// The order whose tickets it replaces.
    pub replaces: Option<OrderId>,
    /// Whether it must be cancelled at the provider, because the attempt failed or the order was
    /// fully refunded.
    pub must_cancel: bool,
}

#[cfg(test)]
mod tests;
