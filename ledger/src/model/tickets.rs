//! Tickets: the data of scans and transfers, the terms of entry, and the record in the owner's
//! group. The effects are in `seats/tickets/scan.rs` and `transfer.rs`.

use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::bundles::BundleOrigin;
use super::gates::SeriesGrant;
use super::orders::Actor;
use super::plan::{AreaIndex, LevelIndex, SeatIndex};
use super::ticket_types::TypeNumber;
use crate::ids::{EventId, OrderId, TicketId, UserId};
use crate::money::Currency;
use crate::time::{Millis, Timestamp};
use minicbor::{CborLen, Decode, Encode};
use strum::{EnumString, IntoStaticStr, VariantNames};

/// The longest name of a gate, in characters.
pub const GATE_CHARS_MAX: usize = 40;

/// The most accounts that may scan at one gate.
pub const GATE_USERS_MAX: usize = 100;

/// The longest time between the start of an event and the opening or closing of its doors: 30 days.
pub const DOORS_MAX: Millis = Millis::from_mins(30 * 24 * 60);

/// By default, the doors of an event without an end close this long after the start.
pub const DOORS_AFTER: Millis = Millis::from_mins(12 * 60);

/// The longest delay of an event's start that keeps its scans. After a longer one, the audience
/// goes home and comes again.
pub const DELAY_MAX: Millis = Millis::from_mins(6 * 60);

/// How long a ticket stays offered: 7 days.
pub const OFFER_TTL: Millis = Millis::from_mins(7 * 24 * 60);

/// How often one ticket admits.
#[derive(
    Clone,
    Copy,
    Debug,
    Default,
    PartialEq,
    Eq,
    Encode,
    Decode,
    CborLen,
    IntoStaticStr,
    EnumString,
    VariantNames,
)]
#[cbor(flat)]
#[strum(serialize_all = "snake_case")]
pub enum Reentry {
    /// Once.
    #[default]
    #[n(0)]
    None,
    /// Again after each exit scan.
    #[n(1)]
    OutThenIn,
    /// Again after each exit scan, and on each new day without one.
    #[n(3)]
    Daily,
    /// This many times in total, with or without exit scans; at least 1.
    #[n(2)]
    Times(#[n(0)] u32),
}

/// The terms of entry and of transfers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct EntryTerms {
    #[n(0)]
    pub reentry: Reentry,
    /// How long before the event's start the doors open; at most [`DOORS_MAX`].
    #[n(1)]
    pub doors_before: Millis,
    /// How long after the event's start the doors close; at most [`DOORS_MAX`]. `None` = when the
    /// event ends, or after [`DOORS_AFTER`] if it has no end.
    #[n(2)]
    pub doors_after: Option<Millis>,
    /// Whether tickets may be transferred to other accounts.
    #[n(3)]
    pub transfer: bool,
    /// The end of transfers: after this time no ticket can be offered or accepted; `None` = until
    /// the ticket is used.
    #[n(4)]
    pub transfer_until: Option<Timestamp>,
    /// When the event was last postponed by more than [`DELAY_MAX`] without its entries. Earlier
    /// scans do not count. Set only by the catalog.
    #[n(5)]
    pub scans_from: Option<Timestamp>,
    /// When the event was last postponed with its entries. A postponement keeps them if it comes
    /// with a new value.
    #[n(6)]
    pub kept_at: Option<Timestamp>,
}

impl Default for EntryTerms {
    /// One entry, from an hour before the start until the event is over. Tickets may be
    /// transferred.
    fn default() -> Self {
        let doors_before = Millis::from_mins(60);
        Self {
            reentry: Reentry::None,
            doors_before,
            doors_after: None,
            transfer: true,
            transfer_until: None,
            scans_from: None,
            kept_at: None,
        }
    }
}

impl EntryTerms {
    /// The first problem with the terms; `None` = they are valid.
    pub fn invalid_field(&self) -> Option<&'static str> {
        match () {
            () if self.reentry == Reentry::Times(0) => Some("a ticket must admit at least once"),
            () if self.doors_before > DOORS_MAX
                || self.doors_after.is_some_and(|after| after > DOORS_MAX) =>
            {
                Some("doors must open and close within 30 days of the start")
            }
            () => None,
        }
    }

    /// The opening and the closing time of the doors for an event with this start and duration.
    pub fn doors(&self, starts_at: Timestamp, duration: Option<Millis>) -> Doors {
        let before = self.doors_before.0.saturating_mul(1000);
        let after = self.doors_after.or(duration).unwrap_or(DOORS_AFTER);
        Doors { open: Timestamp(starts_at.0.saturating_sub(before)), close: starts_at.plus(after) }
    }
}

/// When the doors of an event open and close.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Doors {
    #[n(0)]
    pub open: Timestamp,
    #[n(1)]
    pub close: Timestamp,
}

/// The direction of a scan.
#[derive(
    Clone,
    Copy,
    Debug,
    PartialEq,
    Eq,
    Encode,
    Decode,
    CborLen,
    IntoStaticStr,
    VariantNames,
    EnumString,
)]
#[cbor(index_only)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Direction {
    /// Entering.
    #[n(0)]
    In = 0,
    /// Leaving.
    #[n(1)]
    Out = 1,
}

/// The content of a ticket's code.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Claim {
    #[n(0)]
    pub event: EventId,
    #[n(1)]
    pub ticket: TicketId,
    /// The ticket's epoch when the code was created.
    #[n(2)]
    pub epoch: u32,
}

#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Scan {
    /// The gate's name, 1 to [`GATE_CHARS_MAX`] characters.
    #[n(0)]
    pub gate: String,
    /// A hash of the gate and a random number that the device chose for this scan. A retry has the
    /// same value.
    #[n(1)]
    pub nonce: u64,
    #[n(2)]
    pub direction: Direction,
    /// The content of the code; `None` if its signature is not valid (offline scans only).
    #[n(3)]
    pub claim: Option<Claim>,
    /// The opening and the closing time of the doors.
    #[n(4)]
    pub doors: Doors,
    /// The time of the scan by the device's clock, if the device was offline. Such a scan cannot be
    /// refused any more: it is always recorded, and a reason to refuse it is kept as a conflict.
    #[n(5)]
    pub offline_at: Option<Timestamp>,
    /// The account that scans, which must be registered at the gate; `None` = the coordinator or
    /// staff.
    #[n(6)]
    pub by: Option<UserId>,
    /// Whether staff found the ticket in the door list instead of reading its code. The epoch of
    /// the claim is then ignored.
    #[n(7)]
    pub is_by_hand: bool,
    /// When the day of the scan began at the venue, for [`Reentry::Daily`].
    #[n(8)]
    pub day_began: Timestamp,
    /// Whether an offline gate refused the ticket. The scan then only counts as a refusal of that
    /// gate.
    #[n(9)]
    pub is_refused: bool,
    /// Present if the event's series has a gate of this name.
    #[n(10)]
    pub series: Option<SeriesGrant>,
    /// The code of another system that was shown, if several tickets share it. The scan then counts
    /// for one of those that it admits, and not for the claim. From feature level 4 on.
    #[n(11)]
    pub shared_code: Option<super::orders::CodeHash>,
}

/// Other seats and places for tickets, at the same price levels.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct SeatChange {
    /// All of one order. In turn, each gets the next seat of its level, or else a place.
    #[n(0)]
    pub tickets: Vec<TicketId>,
    /// They may include seats that these tickets have now.
    #[n(1)]
    pub seats: Vec<SeatIndex>,
    /// The number of places in each area.
    #[n(2)]
    pub areas: Vec<(AreaIndex, u32)>,
    /// The buyer, or staff.
    #[n(3)]
    pub actor: Actor,
    /// The buyer's deadline: that of exchanges, or the end of the sale if it is earlier.
    #[n(4)]
    pub until: Timestamp,
    /// Whether staff block the seats that the tickets leave; `None` = no.
    #[n(5)]
    pub block: Option<bool>,
}

/// The role of a command among those that do the same to one seat on all dates of a bundle.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
#[cbor(index_only)]
pub enum AllDates {
    /// It is the first to succeed, and its e-mails cover all dates.
    #[n(0)]
    First,
    /// It causes no e-mail to anybody.
    #[n(1)]
    Quiet,
}

/// Commands for tickets and gates.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen, strum::VariantNames)]
#[cbor(flat)]
pub enum TicketAction {
    #[n(0)]
    Scan(#[n(0)] Scan),
    /// Register a gate, or change the accounts that may scan there.
    #[n(1)]
    SetGate {
        /// The gate's name, 1 to [`GATE_CHARS_MAX`] characters.
        #[n(0)]
        gate: String,
        /// The accounts that may scan there, besides the coordinator; at most [`GATE_USERS_MAX`].
        #[n(1)]
        users: Vec<UserId>,
        /// Whether the gate is closed, so that no account may scan there.
        #[n(2)]
        is_closed: bool,
    },
    /// Let one more account scan at a gate. Registers the gate, or opens it again.
    #[n(7)]
    AddScanner {
        #[n(0)]
        gate: String,
        #[n(1)]
        user: UserId,
        /// The coordinator who hands out the link.
        #[n(2)]
        creator: UserId,
    },
    /// Choose the sections and areas that a gate admits. Registers the gate, or opens it again.
    #[n(10)]
    SetGateSections {
        #[n(0)]
        gate: String,
        /// Their names; `None` removes the list.
        #[n(1)]
        sections: Option<Vec<String>>,
    },
    /// Take back the last entry of a ticket, so that it admits again.
    #[n(8)]
    UndoScan {
        #[n(0)]
        ticket: TicketId,
        /// Refuse unless the ticket was last scanned at this gate; `None` = any gate.
        #[n(1)]
        gate: Option<String>,
        /// The account that asks, which must be registered at that gate; `None` = the coordinator
        /// or staff.
        #[n(2)]
        by: Option<UserId>,
    },
    /// Offer a ticket to the account with this e-mail address. The old code becomes invalid at
    /// once, and the offer is valid for [`OFFER_TTL`].
    #[n(2)]
    Offer {
        #[n(0)]
        ticket: TicketId,
        #[n(1)]
        user: UserId,
        /// The normalised e-mail address of the new owner, at most 254 bytes.
        #[n(2)]
        to: String,
        /// See [`TicketOffer::is_silent`].
        #[n(3)]
        is_silent: bool,
        #[n(4)]
        all_dates: Option<AllDates>,
    },
    /// Withdraw an offer.
    #[n(3)]
    Withdraw {
        #[n(0)]
        ticket: TicketId,
        #[n(1)]
        user: UserId,
        #[n(2)]
        all_dates: Option<AllDates>,
    },
    /// Accept an offered ticket.
    #[n(5)]
    Claim {
        #[n(0)]
        ticket: TicketId,
        #[n(1)]
        user: UserId,
        /// The account's e-mail address, as read by the node that received the request.
        #[n(2)]
        email: String,
        #[n(3)]
        all_dates: Option<AllDates>,
    },
    /// Give an unused ticket a new code. The old one becomes invalid at once.
    #[n(6)]
    Reissue {
        #[n(0)]
        ticket: TicketId,
        /// Its holder, also if staff ask.
        #[n(1)]
        user: UserId,
        #[n(2)]
        all_dates: Option<AllDates>,
    },
    /// The same for several tickets of one order, whose holder gets one e-mail. Those that refuse
    /// are skipped. From feature level 4 on.
    #[n(11)]
    ReissueAll {
        #[n(0)]
        tickets: Vec<TicketId>,
        #[n(1)]
        user: UserId,
        #[n(2)]
        all_dates: Option<AllDates>,
    },
    /// Move unused tickets, all or none. Each gets a new code. No money moves.
    #[n(9)]
    ChangeSeats(#[n(0)] SeatChange),
    /// Remove an offer to the address of an account that is being erased, even if the offer has
    /// expired.
    #[n(60)]
    Decline {
        #[n(0)]
        ticket: TicketId,
        #[n(1)]
        email: String,
    },
    /// Remove the reasons that the buyer of an order gave for refunds, because their account is
    /// being erased.
    #[n(61)]
    EraseReasons {
        #[n(0)]
        order: OrderId,
    },
}

/// Why a scan is refused, in order of precedence: the ticket's validity is checked before its use.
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
)]
#[cbor(index_only)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum ScanReason {
    /// The code was not issued by this cluster, or was altered.
    #[n(0)]
    BadCode = 0,
    /// The code is valid, but for another event.
    #[n(1)]
    WrongEvent = 1,
    /// No such ticket was issued.
    #[n(2)]
    UnknownTicket = 2,
    /// The ticket was refunded or cancelled.
    #[n(3)]
    Void = 3,
    /// The code is outdated because the ticket was transferred, or the ticket is offered to another
    /// person.
    #[n(4)]
    Transferred = 4,
    /// The doors are closed.
    #[n(5)]
    OutsideDoors = 5,
    /// The ticket has admitted as often as it may, or its holder is inside.
    #[n(6)]
    AlreadyUsed = 6,
    /// The holder has left, and the event does not allow re-entry.
    #[n(7)]
    NoReentry = 7,
    /// An exit scan, but the holder is not inside.
    #[n(8)]
    NotInside = 8,
    /// The scan was uploaded after its gate was closed, or its account removed. The device may be
    /// lost, so its date proves nothing.
    #[n(9)]
    GateRemoved = 9,
    /// The uploaded scan is dated in the future.
    #[n(10)]
    FutureTime = 10,
    /// The ticket would admit, but this gate is not for its section or area.
    #[n(11)]
    WrongGate = 11,
}

/// The last scan of a ticket.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct LastScan {
    #[n(0)]
    pub at: Timestamp,
    #[n(1)]
    pub gate: String,
    /// See [`Scan::is_by_hand`].
    #[n(2)]
    pub is_by_hand: bool,
}

/// A recorded scan.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Scanned {
    /// The ticket, if its code was valid.
    #[n(0)]
    pub ticket: Option<TicketId>,
    /// The ticket's owner, if the ticket exists.
    #[n(1)]
    pub user: Option<UserId>,
    /// The number of entries so far.
    #[n(2)]
    pub entries: u32,
    /// When the scan took place.
    #[n(3)]
    pub at: Timestamp,
    /// The reason to refuse an offline scan; `None` for a scan that admits.
    #[n(4)]
    pub conflict: Option<ScanReason>,
}

/// The result of a command for a ticket.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
#[cbor(flat)]
pub enum TicketOutcome {
    /// The scan admitted, let out or (offline) was recorded.
    #[n(0)]
    Scanned(#[n(0)] Scanned),
    /// The ticket was offered, withdrawn or accepted.
    #[n(1)]
    Moved {
        #[n(0)]
        ticket: TicketId,
        #[n(1)]
        epoch: u32,
        #[n(2)]
        user: UserId,
        /// When the offer expires.
        #[n(3)]
        until: Option<Timestamp>,
    },
}

/// An offer of a ticket to another account.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct TicketOffer {
    #[n(0)]
    pub to: String,
    /// When the offer expires. The ticket then stays with its owner.
    #[n(1)]
    pub until: Timestamp,
    /// Whether its recipient gets no e-mail about it, because they already got too many.
    #[n(2)]
    pub is_silent: bool,
    /// The role of the command that made it, which also decides the e-mails at its expiry.
    #[n(3)]
    pub all_dates: Option<AllDates>,
}

#[derive(
    Clone, Copy, Debug, PartialEq, Eq, IntoStaticStr, VariantNames, EnumString, Encode, Decode,
)]
#[cbor(index_only)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum TicketState {
    /// Valid for entry.
    #[n(0)]
    Issued,
    /// Offered to another person. Not valid for entry.
    #[n(1)]
    Offered,
    /// The holder is inside.
    #[n(2)]
    CheckedIn,
    /// The holder has left.
    #[n(3)]
    CheckedOut,
    /// Refunded or cancelled. Final.
    #[n(4)]
    Void,
    /// It belongs to another account now.
    #[n(5)]
    Transferred,
    /// Its event is archived. Only lists show this state: the ticket itself still says whether it
    /// was used.
    #[n(6)]
    Past,
}

/// A ticket as stored in its owner's group, with everything that is needed to display it.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct TicketRecord {
    #[n(0)]
    pub id: TicketId,
    /// Incremented by each change of owner or validity. A record with a lower epoch is outdated.
    #[n(1)]
    pub epoch: u32,
    /// The account that this record belongs to: the owner, or with `moved` a former owner.
    #[n(2)]
    pub user: UserId,
    #[n(3)]
    pub event: EventId,
    #[n(4)]
    pub order: OrderId,
    /// The seat; `None` for a place in an area.
    #[n(5)]
    pub seat: Option<SeatIndex>,
    /// The area, for a place without a seat.
    #[n(6)]
    pub area: Option<AreaIndex>,
    /// The section or area, for display. Row and seat are empty for an area.
    #[n(7)]
    pub section: String,
    #[n(8)]
    pub row: String,
    #[n(9)]
    pub seat_name: String,
    #[n(10)]
    pub level: LevelIndex,
    /// The amount paid, in minor units.
    #[n(11)]
    pub price: u64,
    #[n(12)]
    pub currency: Currency,
    #[n(13)]
    pub void: bool,
    #[n(14)]
    pub issued_at: Timestamp,
    /// Whether it belongs to another account now.
    #[n(15)]
    pub moved: bool,
    #[n(16)]
    pub offer: Option<TicketOffer>,
    /// `None` = the full price, or a type that only its bundle has.
    #[n(17)]
    pub ticket_type: Option<TypeNumber>,
    /// Set on a date's ticket from a bundle.
    #[cbor(n(18), with = "crate::codec::shared", has_nil)]
    pub bundle: Option<Arc<BundleOrigin>>,
    /// The role of the command that caused this record. It decides the e-mails, and is not stored.
    #[n(19)]
    pub all_dates: Option<AllDates>,
}

impl TicketRecord {
    /// The state at `now`, as far as the record shows it. Only the event's group knows about scans.
    pub fn state(&self, now: Timestamp) -> TicketState {
        match () {
            () if self.moved => TicketState::Transferred,
            () if self.void => TicketState::Void,
            () if self.offer.as_ref().is_some_and(|offer| offer.until > now) => {
                TicketState::Offered
            }
            () => TicketState::Issued,
        }
    }
}
