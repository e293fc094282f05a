//! Commands of an event group.

use super::{
    ArchiveCommand, Audited, BlobChunk, BlockAction, BundleAction, Choice, HoldBounds,
    ImportAction, PaymentCommand, QueueCommand, SaleAction, SaleTerms,
};
use crate::feature_level::FeatureLevel;
use crate::ids::{AttemptId, EventId, HoldId, OrderId, PlanHash, Request, TicketId, UserId};
use crate::model::orders::{Actor, Exchange, Tender};
use crate::model::plan::{AreaIndex, LevelIndex, SeatIndex};
use crate::model::pricing::{Policy, SaleDates};
use crate::model::promos::PromoAction;
use crate::model::ticket_types::TypeNumber;
use crate::model::tickets::TicketAction;
use crate::time::Timestamp;
use alloc::boxed::Box;
use alloc::string::String;
use alloc::vec::Vec;
use minicbor::{CborLen, Decode, Encode};

#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen, strum::VariantNames)]
#[cbor(flat)]
pub enum SeatCommand {
    /// Store a piece of a plan.
    #[n(0)]
    PlanChunk(#[n(0)] BlobChunk),
    /// Create the sale of an event (state Published), as requested by the catalog's outbox. Has no
    /// effect if the event exists.
    #[n(1)]
    CreateEvent {
        #[n(0)]
        event: EventId,
        /// Its seating plan. All chunks must have been stored.
        #[n(1)]
        plan: PlanHash,
        #[n(2)]
        terms: SaleTerms,
    },
    /// Change the state of the sale.
    #[n(2)]
    SetSale {
        #[n(0)]
        request: Request,
        #[n(1)]
        event: EventId,
        #[n(2)]
        action: SaleAction,
        /// Required to cancel a bundle: its dates that are not played. Their parts are returned.
        #[n(3)]
        coming_dates: Option<Vec<EventId>>,
    },
    /// Hold seats for a buyer.
    #[n(3)]
    Hold {
        #[n(0)]
        request: Request,
        #[n(1)]
        event: EventId,
        #[n(2)]
        hold: HoldId,
        #[n(3)]
        user: UserId,
        #[n(4)]
        choice: Choice,
        /// The total that the buyer saw, in minor units. If the seats now cost more, the hold is
        /// refused with the new total; if less, the buyer pays less.
        #[n(5)]
        expect_total: Option<u64>,
        /// A normalised promo code.
        #[n(6)]
        promo: Option<String>,
        #[n(7)]
        bounds: HoldBounds,
        /// The tickets that its purchase refunds, as their event has quoted them.
        #[n(8)]
        replaces: Option<Box<Exchange>>,
    },
    /// Extend a hold by its TTL, counted from now. At most once a minute, and never beyond three
    /// TTLs after its creation.
    #[n(4)]
    Extend {
        #[n(0)]
        request: Request,
        #[n(1)]
        event: EventId,
        #[n(2)]
        hold: HoldId,
        #[n(3)]
        actor: Actor,
    },
    /// Release the seats of a hold.
    #[n(5)]
    Release {
        #[n(0)]
        request: Request,
        #[n(1)]
        event: EventId,
        #[n(2)]
        hold: HoldId,
        #[n(3)]
        actor: Actor,
    },
    /// Pin a hold and start a payment attempt. A total of zero is confirmed at once, without an
    /// attempt.
    #[n(6)]
    PayBegin {
        #[n(0)]
        request: Request,
        #[n(1)]
        event: EventId,
        #[n(2)]
        hold: HoldId,
        #[n(3)]
        user: UserId,
        /// The id for the order if the hold has none yet.
        #[n(4)]
        order: OrderId,
        #[n(5)]
        attempt: AttemptId,
        /// The provider's token for the payment method, at most 255 bytes.
        #[n(6)]
        method: String,
        /// The total that the buyer saw, in minor units. A higher one is refused. From feature
        /// level 3 on.
        #[n(7)]
        expect_total: Option<u64>,
    },
    /// The provider authorized the payment: sell the seats and issue the tickets, in this one
    /// entry.
    #[n(7)]
    Confirm {
        #[n(0)]
        event: EventId,
        #[n(1)]
        order: OrderId,
        #[n(2)]
        attempt: AttemptId,
        /// The authorized amount, in minor units. Must equal the order's total.
        #[n(3)]
        authorized: u64,
        /// The provider's own id of the attempt, at most 255 bytes; empty = unknown.
        #[n(4)]
        reference: String,
        /// A keyed hash of the card or the PayPal account; `None` = unknown. If it is beyond its
        /// limit, the attempt fails instead.
        #[n(5)]
        card: Option<u64>,
        /// `None` = by card.
        #[n(6)]
        tender: Option<Tender>,
    },
    /// The provider declined for good: the seats are Held again, or Available if the hold has
    /// expired.
    #[n(8)]
    PayFail {
        #[n(0)]
        event: EventId,
        #[n(1)]
        order: OrderId,
        #[n(2)]
        attempt: AttemptId,
        /// The provider's code, at most 64 bytes.
        #[n(3)]
        code: String,
    },
    /// The provider's response was lost: the reconciler must ask for it.
    #[n(9)]
    PayUnknown {
        #[n(0)]
        event: EventId,
        #[n(1)]
        order: OrderId,
        #[n(2)]
        attempt: AttemptId,
    },
    /// The provider captured the money of a confirmed order.
    #[n(10)]
    Captured {
        #[n(0)]
        event: EventId,
        #[n(1)]
        order: OrderId,
        #[n(2)]
        attempt: AttemptId,
    },
    /// Payments, refunds and disputes.
    #[n(11)]
    Payment(#[n(0)] PaymentCommand),
    /// Refund tickets at full price, or under the refund policy when their owner asks. The refund
    /// has the id of the request.
    #[n(12)]
    Void {
        #[n(0)]
        request: Request,
        #[n(1)]
        event: EventId,
        /// The tickets, all of one order.
        #[n(2)]
        tickets: Vec<TicketId>,
        /// Only staff may refund checked-in tickets.
        #[n(3)]
        actor: Actor,
        /// The reason, at most 255 characters.
        #[n(4)]
        reason: String,
        /// Whether the seats become Blocked instead of Available.
        #[n(5)]
        block: bool,
    },
    /// Take seats off sale or put them back.
    #[n(13)]
    Block {
        #[n(0)]
        request: Request,
        #[n(1)]
        event: EventId,
        /// All or none of these seats change.
        #[n(2)]
        seats: Vec<SeatIndex>,
        #[n(3)]
        action: BlockAction,
        /// The reason, at most 255 characters.
        #[n(4)]
        reason: String,
    },
    /// Reserve seats under a name, or release them.
    #[n(27)]
    Reservation {
        #[n(0)]
        request: Request,
        #[n(1)]
        event: EventId,
        #[n(2)]
        id: HoldId,
        #[n(3)]
        action: ReservationAction,
    },
    /// Release the next reservations whose time is over, unless they have a live hold.
    #[n(30)]
    ExpireReservations {
        #[n(0)]
        event: EventId,
        /// A time that has passed even if the clocks have jumped ahead.
        #[n(1)]
        until: Timestamp,
    },
    /// Scan or transfer a ticket.
    #[n(14)]
    Ticket {
        #[n(0)]
        request: Request,
        #[n(1)]
        event: EventId,
        #[n(2)]
        action: TicketAction,
    },
    /// Create or change a promo code, or set seats and places aside for an allocation.
    #[n(15)]
    Promo {
        #[n(0)]
        request: Request,
        #[n(1)]
        event: EventId,
        #[n(2)]
        action: PromoAction,
    },
    /// The next price step of a level, proposed by the pricing worker. Its inputs are read from the
    /// state at the entry's time and recorded with the change.
    #[n(16)]
    Reprice {
        #[n(0)]
        event: EventId,
        #[n(1)]
        level: LevelIndex,
        /// The version of the price from which the step starts.
        #[n(2)]
        version: u32,
        /// The price from which the step starts, in minor units.
        #[n(3)]
        from: u64,
    },
    /// Replace the price policy of a level, and correct its price. While the sale runs and the
    /// level has held or sold places, the highest price that buyers were told cannot rise.
    #[n(17)]
    SetPolicy {
        #[n(0)]
        request: Request,
        #[n(1)]
        event: EventId,
        #[n(2)]
        level: LevelIndex,
        #[n(3)]
        policy: Policy,
        /// The reason, at most 255 characters.
        #[n(4)]
        reason: String,
        /// The price from which the policy starts, in minor units; `None` = the current one.
        #[n(5)]
        price: Option<u64>,
    },
    /// Take corrected terms, as the catalog delivers them. Has no effect unless their version is
    /// newer.
    #[n(24)]
    SetTerms {
        #[n(0)]
        event: EventId,
        #[n(1)]
        terms: SaleTerms,
        /// The event's start, for comparing deadlines of refunds.
        #[n(2)]
        start: Timestamp,
    },
    /// Take the dates on which prices depend. Has no effect unless their version is newer.
    #[n(28)]
    SetDates {
        #[n(0)]
        event: EventId,
        #[n(1)]
        dates: SaleDates,
        /// The old and the new end of each tier, because the ledger knows no time zones.
        #[n(2)]
        moved: Vec<(Timestamp, Timestamp)>,
    },
    /// Change the number of places in an area. Only free places can be removed.
    #[n(25)]
    SetCapacity {
        #[n(0)]
        request: Request,
        #[n(1)]
        event: EventId,
        #[n(2)]
        area: AreaIndex,
        #[n(3)]
        capacity: u32,
    },
    /// Choose the ticket types of a hold for which no payment has been started.
    #[n(26)]
    SetTypes {
        #[n(0)]
        request: Request,
        #[n(1)]
        event: EventId,
        #[n(2)]
        hold: HoldId,
        #[n(3)]
        user: UserId,
        /// One for each ticket: seats in ascending order, then the places of each area. `None` =
        /// the full price.
        #[n(4)]
        types: Vec<Option<TypeNumber>>,
        /// The totals that can be paid.
        #[n(5)]
        bounds: HoldBounds,
    },
    /// Acknowledges deliveries that their targets have stored: (target slot, sequence number of the
    /// last stored record). Each target has its own cursor, so that an unavailable one does not
    /// block the others.
    #[n(18)]
    OutboxAck {
        /// In ascending order of target slots.
        #[n(0)]
        acks: Vec<(u32, u64)>,
    },
    /// Only advances the time, which expires what is due.
    #[n(19)]
    Pulse,
    /// Raise the group's feature level. No effect if the group has reached it.
    #[n(20)]
    Raise(#[n(0)] FeatureLevel),
    /// Commands of an event's queue.
    #[n(22)]
    Queue(#[n(0)] QueueCommand),
    /// A step between a bundle and one of its dates.
    #[n(29)]
    Bundle {
        #[n(0)]
        event: EventId,
        #[n(1)]
        action: BundleAction,
    },
    /// Take over the orders of another ticket system.
    #[n(31)]
    Import {
        #[n(0)]
        event: EventId,
        #[n(1)]
        action: ImportAction,
    },
    /// Move an event between memory and the archive.
    #[n(23)]
    Archive(#[n(0)] ArchiveCommand),
    /// A privileged command, with the account and address that sent it.
    #[n(99)]
    Audited(#[cbor(n(0), with = "crate::codec::audited")] Audited<SeatCommand>),
}

/// What a seller does with a reservation.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen, strum::VariantNames)]
#[cbor(flat)]
pub enum ReservationAction {
    /// Turn the seller's hold into a reservation with the same id.
    #[n(0)]
    Create {
        #[n(0)]
        seller: UserId,
        /// 1 to 120 characters.
        #[n(1)]
        name: String,
        /// At most 255 characters.
        #[n(2)]
        note: String,
        /// `None` = it lasts until it is sold or released.
        #[n(3)]
        expires_at: Option<Timestamp>,
    },
    /// Put these of its seats and places on sale, all or none.
    #[n(1)]
    Release {
        #[n(0)]
        seats: Vec<SeatIndex>,
        #[n(1)]
        areas: Vec<(AreaIndex, u32)>,
    },
    /// Move its deadline to a later time.
    #[n(2)]
    Extend {
        #[n(0)]
        expires_at: Timestamp,
    },
}
