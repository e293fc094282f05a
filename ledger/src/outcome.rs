//! The replies to commands. A refusal is an outcome, not an error. Refusals are listed in order of
//! precedence.

use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::ids::{EventId, HoldId, KeyId, OrderId, TicketId, UserId};
use crate::model::bundles::Places;
use crate::model::orders::{Confirmation, Exchange, ImportResult, IncludedFee, TaxRate};
use crate::model::plan::{AreaIndex, SeatIndex};
use crate::model::promos::PromoReason;
use crate::model::queue::{QueueReason, QueueSession};
use crate::model::ticket_types::{TicketQuote, TypePrice, TypeReason};
use crate::model::tickets::{LastScan, ScanReason, TicketOutcome};
use crate::money::Currency;
use crate::states::{HoldEnd, HoldState, SaleState, SeatState};
use crate::time::Timestamp;
use minicbor::{CborLen, Decode, Encode};
use strum::{IntoStaticStr, VariantNames};

#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct HoldInfo {
    #[n(0)]
    pub hold: HoldId,
    #[n(1)]
    pub user: UserId,
    #[n(2)]
    pub state: HoldState,
    #[n(3)]
    pub seats: Vec<SeatIndex>,
    /// The number of places in each area, ascending.
    #[n(4)]
    pub areas: Vec<(AreaIndex, u32)>,
    /// The total to pay, in minor units. It does not change during the hold.
    #[n(5)]
    pub total: u64,
    /// The discount of the promo code, in minor units. The total is after the discount.
    #[n(6)]
    pub discount: u64,
    #[n(7)]
    pub promo: Option<String>,
    #[n(8)]
    pub currency: Currency,
    /// When it expires unless it is paid, extended or released.
    #[n(9)]
    pub expires_at: Timestamp,
    /// Its order, once a payment has been started.
    #[n(10)]
    pub order: Option<OrderId>,
    /// If the event has ticket types, or in an exchange: its tickets, first those of the seats and
    /// then those of the areas.
    #[n(11)]
    pub tickets: Option<Vec<TicketQuote>>,
    /// `None` = no tax.
    #[n(12)]
    pub tax: Option<TaxRate>,
    /// If the event has ticket types: the name and the price of each.
    #[n(13)]
    pub type_prices: Option<Vec<(String, TypePrice)>>,
    #[cbor(n(14), with = "crate::codec::shared", has_nil)]
    pub replaces: Option<Arc<Exchange>>,
    /// Set if it ended without a sale, from feature level 3 on.
    #[n(15)]
    pub end: Option<HoldEnd>,
    /// The booking fee that the total includes, by the event's present terms.
    #[n(16)]
    pub fee: Option<IncludedFee>,
}

/// Why a command was refused, in order of precedence: the first reason that applies is reported.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
#[cbor(flat)]
pub enum Rejection {
    /// The command is invalid, whatever the state.
    #[n(0)]
    Malformed {
        /// JSON pointer to the field.
        #[n(0)]
        pointer: String,
        /// Describes the error and the allowed values.
        #[n(1)]
        detail: String,
    },
    /// The request id was used before with another fingerprint.
    #[n(1)]
    RequestReused,
    /// Too many objects, such as holds, were created in the last ten minutes to remember another
    /// request.
    #[n(2)]
    RequestsFull,
    /// The event, hold, order, ticket, venue, ... does not exist or belongs to another account.
    #[n(3)]
    NotFound {
        /// The type of the object: "event", "hold", "order", "ticket", "venue", "performer",
        /// "plan", "user", "queue".
        #[n(0)]
        what: String,
    },
    /// The event is archived. This is never remembered, so that the command can be repeated once
    /// the event is back.
    #[n(27)]
    Archived,
    /// The object changed since the client read it.
    #[n(4)]
    VersionMismatch {
        #[n(0)]
        current: u64,
    },
    /// The field can no longer be changed.
    #[n(5)]
    Frozen {
        /// JSON pointer to the field.
        #[n(0)]
        pointer: String,
        #[n(1)]
        detail: String,
    },
    /// The venue has this published event at that time.
    #[n(30)]
    VenueOccupied {
        #[n(0)]
        event: EventId,
        #[n(1)]
        name: String,
        #[n(2)]
        starts_at: Timestamp,
        #[n(3)]
        time_zone: String,
    },
    /// The e-mail address has an account already.
    #[n(6)]
    EmailTaken,
    /// The sale is not open.
    #[n(7)]
    SaleNotOpen {
        #[n(0)]
        state: SaleState,
        /// When it opens, if known.
        #[n(1)]
        opens_at: Option<Timestamp>,
    },
    /// The state of the sale does not allow this transition.
    #[n(8)]
    InvalidSaleTransition {
        #[n(0)]
        state: SaleState,
    },
    /// The event has a queue, which does not let the person in.
    #[n(26)]
    QueueRefused {
        #[n(0)]
        reason: QueueReason,
    },
    /// The hold has ended.
    #[n(9)]
    HoldEnded {
        #[n(0)]
        state: HoldState,
    },
    /// A payment attempt of this order is in progress.
    #[n(10)]
    AttemptLive,
    /// The promo code cannot be used. No seats were held.
    #[n(11)]
    PromoRefused {
        #[n(0)]
        reason: PromoReason,
    },
    /// A member has used their link before its code is valid.
    #[n(33)]
    PromoNotStarted {
        #[n(0)]
        from: Timestamp,
    },
    /// Nothing is left in this sale round.
    #[n(23)]
    SoldOut,
    /// The hold names a sale round that is over. Seats are on sale again in a later one.
    #[n(24)]
    SaleRoundChanged {
        /// The number of the round that a new hold should name.
        #[n(0)]
        current: u64,
    },
    /// Some of the seats are taken. No seats were held.
    #[n(12)]
    SeatsUnavailable {
        /// All requested seats that are not free, with their states.
        #[n(0)]
        conflicts: Vec<(SeatIndex, SeatState)>,
        /// Areas without enough places, with the number of free places.
        #[n(1)]
        areas: Vec<(AreaIndex, u32)>,
        /// Free seats of the same number that could be held instead, best first.
        #[n(2)]
        alternatives: Vec<Vec<SeatIndex>>,
    },
    /// Best available found no matching seats.
    #[n(13)]
    NoMatchingSeats,
    /// The choice would leave single free seats between taken ones.
    #[n(14)]
    Orphans {
        /// These single seats.
        #[n(0)]
        seats: Vec<SeatIndex>,
    },
    /// The user would exceed a limit.
    #[n(15)]
    LimitReached {
        #[n(0)]
        limit: u32,
        /// The number that the user has already.
        #[n(1)]
        have: u32,
    },
    /// The buyers at this network address would hold too many unpaid seats.
    #[n(16)]
    AddressLimit {
        #[n(0)]
        limit: u32,
    },
    /// The payment card pays for too many seats of the event.
    #[n(17)]
    CardLimit {
        #[n(0)]
        limit: u32,
    },
    /// The price is higher than the buyer expected.
    #[n(18)]
    PriceChanged {
        /// The current total, in minor units.
        #[n(0)]
        total: u64,
        #[n(1)]
        currency: Currency,
    },
    /// Too early, or too often.
    #[n(19)]
    TooSoon {
        /// When to try again; `None` = never for this object.
        #[n(0)]
        retry_at: Option<Timestamp>,
    },
    /// The authorized amount differs from the order's total.
    #[n(20)]
    AmountMismatch {
        /// The order's total, in minor units.
        #[n(0)]
        expected: u64,
    },
    #[n(21)]
    TicketRefused {
        #[n(0)]
        reason: ScanReason,
        /// The ticket's last scan, if it matters.
        #[n(1)]
        used: Option<LastScan>,
    },
    #[n(25)]
    TypeRefused {
        #[n(0)]
        reason: TypeReason,
        #[n(1)]
        name: String,
    },
    /// The account is still needed.
    #[n(28)]
    ErasureRefused {
        #[n(0)]
        reason: Obstacle,
    },
    /// A wrong state that buyers or sellers can meet, so pages must be able to explain it.
    #[n(32)]
    StateRefused {
        #[n(0)]
        reason: StateReason,
        #[n(1)]
        detail: String,
    },
    /// Any other state that does not allow this. Only organisers, operators and workers meet it.
    #[n(22)]
    WrongState {
        #[n(0)]
        detail: String,
    },
}

/// The `reason` of the API's problem `wrong_state`. Each has a text in `web/src/texts`.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen, IntoStaticStr, VariantNames,
)]
#[cbor(index_only)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum StateReason {
    /// The caller holds the tickets, but another account bought them.
    #[n(0)]
    NotBuyer,
    /// The hold or the order belongs to the box office.
    #[n(1)]
    InPerson,
    /// The hold was made online, or with a promo code.
    #[n(2)]
    NotInPerson,
    /// The event's refund policy does not allow it, or no longer.
    #[n(3)]
    Policy,
    /// Another ticket of the order is only sold together with this one.
    #[n(4)]
    Accompanies,
    #[n(5)]
    Disputed,
    #[n(6)]
    Used,
    #[n(7)]
    NotUsed,
    /// The ticket is void, or the order has no valid one.
    #[n(8)]
    Void,
    /// The ticket belongs to somebody else now.
    #[n(9)]
    Transferred,
    #[n(10)]
    Offered,
    #[n(11)]
    NotOffered,
    /// The event's tickets cannot be transferred, or no longer.
    #[n(13)]
    TransfersClosed,
    #[n(14)]
    EventCancelled,
    #[n(15)]
    DoorsOpen,
    #[n(16)]
    DoorsClosed,
    /// The ticket was last scanned at another gate.
    #[n(17)]
    OtherGate,
    /// The ticket's code was replaced too often.
    #[n(18)]
    TooManyCodes,
    #[n(19)]
    AmountTooHigh,
    /// The payment provider cannot charge or refund this amount.
    #[n(20)]
    AmountUnpayable,
    #[n(21)]
    TooManyRefunds,
    #[n(22)]
    NothingOwed,
    #[n(23)]
    NoEmail,
    #[n(24)]
    PaymentStarted,
    #[n(25)]
    TooManyPayments,
    #[n(26)]
    EmailUnconfirmed,
    /// The hold has a discount code.
    #[n(27)]
    Discounted,
    /// The number of ticket types is not that of the hold's tickets.
    #[n(28)]
    TypeCount,
    #[n(29)]
    TypeNotOnSale,
    #[n(30)]
    Reserved,
    /// A colleague is selling the reservation, or has taken seats from it.
    #[n(31)]
    ReservationChanged,
    #[n(32)]
    TooManyReservations,
    #[n(33)]
    SeatsHeld,
    #[n(34)]
    SeatsOnSale,
    #[n(35)]
    WaitlistFull,
    #[n(36)]
    QueueFull,
    /// The person has already joined or entered with another account.
    #[n(37)]
    OtherAccount,
    #[n(38)]
    EmailChanging,
    #[n(39)]
    TooManyEmailChanges,
    #[n(40)]
    TooManyKeys,
    /// The second factor of this account cannot be set up or removed in this way.
    #[n(41)]
    SecondFactor,
    /// The event's tickets cannot be exchanged, or no longer.
    #[n(42)]
    ExchangesClosed,
    /// There are more or fewer new seats and places than old tickets.
    #[n(43)]
    ExchangeCount,
    /// The tickets replace others, which are not refunded yet.
    #[n(44)]
    ExchangePending,
    /// The tickets were exchanged online too often in a row.
    #[n(45)]
    TooManyExchanges,
    /// The buyer has changed the seats of the order too often.
    #[n(46)]
    TooManySeatChanges,
    /// A change of seats must keep the price level of each ticket.
    #[n(47)]
    OtherLevel,
    /// A change of seats must stay within the allocation of the tickets.
    #[n(48)]
    OtherAllocation,
    /// The tickets already have these seats.
    #[n(49)]
    SameSeats,
    /// The period in which the payment method can be refunded is over.
    #[n(50)]
    PaymentTooOld,
    /// The old tickets are worth less than when the hold was made.
    #[n(51)]
    WorthChanged,
    /// The bundle is still borrowing its seats from its dates.
    #[n(52)]
    BundleNotReady,
    /// The ticket is that of a bundle itself, and not of one of its dates.
    #[n(53)]
    BundleTicket,
    /// A date has issued the ticket for a bundle.
    #[n(54)]
    FromBundle,
    /// The seats are lent to a bundle.
    #[n(55)]
    SeatsLent,
    /// A date has not issued its tickets for the order of a bundle yet.
    #[n(56)]
    TicketsPending,
    /// A refund of a bundle finds no part to end: its dates are played, or returned already.
    #[n(57)]
    NothingToReturn,
    /// The time to pay a reservation with its link is over.
    #[n(58)]
    ReservationExpired,
    /// The bundle has stopped, and its seats have gone back to its dates.
    #[n(70)]
    SeatsReturned,
    /// A date of the bundle has blocked the seat.
    #[n(71)]
    BlockedAtDate,
    /// Another ticket system has sold the order.
    #[n(72)]
    Imported,
}

impl StateReason {
    pub fn refusal(self, detail: &str) -> Rejection {
        Rejection::StateRefused { reason: self, detail: detail.into() }
    }
}

/// Why an account is still needed, and cannot be erased now.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen, IntoStaticStr, VariantNames,
)]
#[cbor(index_only)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Obstacle {
    /// It has a role of the staff.
    #[n(0)]
    Staff,
    /// A change of its address is in progress, or can be undone.
    #[n(1)]
    EmailChange,
    /// It has valid tickets for a coming event.
    #[n(2)]
    Tickets,
    /// Seats are held for it.
    #[n(3)]
    Hold,
    /// A refund to it is not complete.
    #[n(4)]
    Refund,
    /// It organises a coming event.
    #[n(5)]
    Events,
    /// One of its orders or tickets is changing.
    #[n(7)]
    Changing,
}

#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
#[cbor(flat)]
pub enum SeatOutcome {
    /// Done, without further data (chunks, creation, acks, pulses, Captured, PayUnknown).
    #[n(0)]
    Done,
    /// The new state of the sale.
    #[n(1)]
    Sale(#[n(0)] SaleState),
    /// The current state of the hold (Hold, Extend, Release, PayFail).
    #[n(2)]
    Hold(#[n(0)] HoldInfo),
    /// The hold is pinned. Its total must be paid.
    #[n(3)]
    Paying(#[n(0)] HoldInfo),
    #[n(4)]
    Confirmed(#[n(0)] Confirmation),
    /// Tickets were voided.
    #[n(5)]
    Voided {
        #[n(0)]
        order: OrderId,
        /// The amount to refund, in minor units.
        #[n(1)]
        refund: u64,
        #[n(2)]
        currency: Currency,
    },
    /// Seats were blocked, unblocked or killed. The listed holds were revoked.
    #[n(6)]
    Blocked {
        #[n(0)]
        revoked: Vec<HoldId>,
    },
    /// A ticket was scanned or transferred.
    #[n(7)]
    Ticket(#[n(0)] TicketOutcome),
    /// People joined the queue, with consecutive numbers.
    #[n(10)]
    Joined {
        /// The number of the first of them.
        #[n(0)]
        first: u64,
        /// Whether they take part in the draw.
        #[n(1)]
        early: bool,
    },
    /// A person entered from the queue. A repeat gets the open session, which belongs to another
    /// account if that one holds seats.
    #[n(11)]
    Entered(#[n(0)] QueueSession),
    /// What a date has lent to a bundle; `None` = the date is cancelled.
    #[n(12)]
    Lent(#[n(0)] Option<Places>),
    #[n(13)]
    Imported(#[n(0)] ImportResult),
    /// A ticket that is void, or has another holder, is in neither list.
    #[n(14)]
    Reissued {
        #[n(0)]
        changed: Vec<TicketId>,
        #[n(1)]
        refused: Vec<(TicketId, StateReason)>,
    },
    /// Refused: nothing changed.
    #[n(8)]
    Rejected(#[n(0)] Rejection),
}

#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
#[cbor(flat)]
pub enum CatalogOutcome {
    /// Done, without further data.
    #[n(0)]
    Done,
    /// The object was stored.
    #[n(1)]
    Stored {
        /// The object's id (its 128 bits). A replay returns the id that the first command created.
        #[cbor(n(0), with = "crate::codec::wide")]
        id: u128,
        /// The object's new version.
        #[n(1)]
        version: u64,
    },
    /// Refused: nothing changed.
    #[n(2)]
    Rejected(#[n(0)] Rejection),
}

#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
#[cbor(flat)]
pub enum AccountOutcome {
    /// Done, without further data.
    #[n(0)]
    Done,
    /// The account was created.
    #[n(1)]
    Registered {
        #[n(0)]
        user: UserId,
    },
    /// A refresh token was reused, so its session ended.
    #[n(2)]
    SessionEnded,
    /// The new version of the account, or the new epoch of the signing key.
    #[n(3)]
    VersionRaised {
        #[n(0)]
        version: u32,
    },
    /// The API key was created.
    #[n(4)]
    KeyCreated {
        /// A replay returns the id that the first command created.
        #[n(0)]
        key: KeyId,
    },
    /// This many e-mails are due again.
    #[n(10)]
    EmailsRepeated {
        #[n(0)]
        count: u64,
    },
    /// Refused: nothing changed.
    #[n(6)]
    Rejected(#[n(0)] Rejection),
}

/// The reply to a command.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Reply<O> {
    /// The outcome of the command, or of the first command with the same request id.
    #[n(0)]
    pub outcome: O,
    /// Whether the outcome is that of an earlier command. A repeat is recognised by its request
    /// id, or by the state that the first command left.
    #[n(1)]
    pub replayed: bool,
}

impl<O> Reply<O> {
    /// For a command that was decided now.
    pub(crate) const fn first(outcome: O) -> Self {
        Self { outcome, replayed: false }
    }

    /// For a command that was decided before.
    pub(crate) const fn repeat(outcome: O) -> Self {
        Self { outcome, replayed: true }
    }
}
