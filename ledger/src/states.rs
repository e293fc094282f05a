//! The states of seats, sales, holds, orders, payment attempts and refunds.

use minicbor::{CborLen, Decode, Encode};
use strum::{EnumString, IntoStaticStr, VariantNames};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Encode, Decode, CborLen)]
#[cbor(index_only)]
#[repr(u8)]
pub enum SeatState {
    #[n(0)]
    Available = 0,
    /// In an active hold.
    #[n(1)]
    Held = 1,
    /// In a hold that is being paid. It does not expire.
    #[n(2)]
    Pinned = 2,
    #[n(3)]
    Sold = 3,
    /// Temporarily not for sale.
    #[n(4)]
    Blocked = 4,
    /// Permanently not for sale.
    #[n(5)]
    Killed = 5,
}

impl SeatState {
    /// The public state in two bits: 0 free, 1 held or being paid, 2 sold, 3 not for sale.
    pub fn two_bits(self) -> u8 {
        match self {
            Self::Available => 0,
            Self::Held | Self::Pinned => 1,
            Self::Sold => 2,
            Self::Blocked | Self::Killed => 3,
        }
    }
}

/// State of an event's sale.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, Hash, Encode, Decode, CborLen, IntoStaticStr, VariantNames,
)]
#[cbor(index_only)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum SaleState {
    /// Created, but not open yet.
    #[n(0)]
    Published = 0,
    /// Open for holds.
    #[n(1)]
    OnSale = 1,
    /// No new holds; payments that have started may finish.
    #[n(2)]
    Paused = 2,
    /// The sale has ended.
    #[n(3)]
    Closed = 3,
    /// The event was cancelled. Final.
    #[n(4)]
    Cancelled = 4,
}

/// State of a hold. It ends in exactly one way.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, Hash, Encode, Decode, CborLen, IntoStaticStr, VariantNames,
)]
#[cbor(index_only)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum HoldState {
    /// Reserved until it expires.
    #[n(0)]
    Active = 0,
    /// A payment attempt is in progress.
    #[n(1)]
    Paying = 1,
    /// Sold: it became an order with tickets.
    #[n(2)]
    Converted = 2,
    /// Released by its owner.
    #[n(3)]
    Released = 3,
    #[n(4)]
    Expired = 4,
    /// Ended by staff or by the cancellation of the event.
    #[n(5)]
    Revoked = 5,
}

/// Why a hold ended without a sale.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen, IntoStaticStr, VariantNames,
)]
#[cbor(index_only)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum HoldEnd {
    #[n(0)]
    Expired = 0,
    /// Its owner released it, or made it a reservation.
    #[n(1)]
    Released = 1,
    /// Its last payment attempt failed.
    #[n(2)]
    PaymentsFailed = 2,
    /// The link of its reservation made another hold.
    #[n(3)]
    LinkReused = 3,
    #[n(4)]
    EventCancelled = 4,
    /// Staff blocked or killed one of its seats.
    #[n(5)]
    SeatsBlocked = 5,
    /// A seller held seats of its reservation at the box office.
    #[n(6)]
    ReservationTaken = 6,
    /// Staff released seats of its reservation.
    #[n(7)]
    ReservationReleased = 7,
    /// Staff voided its owner's place in the queue.
    #[n(8)]
    QueuePlaceVoided = 8,
}

impl HoldEnd {
    pub(crate) const fn state(self) -> HoldState {
        match self {
            Self::Expired => HoldState::Expired,
            Self::Released | Self::PaymentsFailed | Self::LinkReused => HoldState::Released,
            Self::EventCancelled
            | Self::SeatsBlocked
            | Self::ReservationTaken
            | Self::ReservationReleased
            | Self::QueuePlaceVoided => HoldState::Revoked,
        }
    }
}

/// State of an order.
#[derive(
    Clone,
    Copy,
    Debug,
    PartialEq,
    Eq,
    Hash,
    Encode,
    Decode,
    CborLen,
    IntoStaticStr,
    VariantNames,
    EnumString,
)]
#[cbor(index_only)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum OrderState {
    /// A payment attempt is in progress or may be started.
    #[n(0)]
    AwaitingPayment = 0,
    /// Tickets are issued.
    #[n(1)]
    Confirmed = 1,
    /// Some tickets were refunded.
    #[n(2)]
    PartiallyRefunded = 2,
    /// All tickets were refunded.
    #[n(3)]
    Refunded = 3,
    /// No attempt succeeded, and the hold has ended.
    #[n(4)]
    Failed = 4,
    /// It was confirmed, but the reserved money could not be captured. Its tickets are void.
    #[n(5)]
    CaptureFailed = 5,
    /// The buyer's bank reversed the payment. Its tickets are void. Final.
    #[n(6)]
    ChargedBack = 6,
    /// Staff owe the buyer money: a refund failed, or waits at the box office.
    #[n(7)]
    RefundOwed = 7,
    /// The buyer never claimed what they were owed, and staff closed the debt.
    #[n(8)]
    RefundWrittenOff = 8,
}

/// State of a payment attempt. The allowed transitions are in `orders.rs`.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, Hash, Encode, Decode, CborLen, IntoStaticStr, VariantNames,
)]
#[cbor(index_only)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum AttemptState {
    /// Recorded. The provider may or may not know the attempt.
    #[n(0)]
    Created = 0,
    /// The provider's response was lost.
    #[n(1)]
    Unknown = 1,
    /// The money is reserved and the order confirmed.
    #[n(2)]
    Authorized = 2,
    /// The money was captured.
    #[n(3)]
    Captured = 3,
    /// Declined or given up. It is never confirmed, whatever the provider reports later.
    #[n(4)]
    Failed = 4,
    /// The buyer must act at the provider (3-D Secure).
    #[n(5)]
    RequiresAction = 5,
    /// It waits for its turn, because the provider accepts no more payments at the moment.
    #[n(6)]
    Queued = 6,
    /// It was authorized, and the reservation was released.
    #[n(7)]
    Voided = 7,
    /// It was authorized, but the money could not be captured.
    #[n(8)]
    CaptureFailed = 8,
}

/// State of a refund.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, Hash, Encode, Decode, CborLen, IntoStaticStr, VariantNames,
)]
#[cbor(index_only)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum RefundState {
    /// The provider has not been asked yet, or the refund is pending there.
    #[n(0)]
    Requested,
    /// The provider sent the money, or the amount was zero. The buyer's bank can still send it
    /// back: the refund then fails.
    #[n(1)]
    Done,
    /// The provider or the buyer's bank refused it. Final.
    #[n(2)]
    Failed,
}
