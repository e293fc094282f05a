//! Commands between a bundle and its dates. A repeat or a late copy of one changes nothing.

use alloc::vec::Vec;

use minicbor::{CborLen, Decode, Encode};

use crate::ids::{EventId, HoldId, Request};
use crate::model::bundles::{BundleOrder, Places, Renewal};
use crate::model::plan::SeatIndex;
use crate::time::Timestamp;

/// An action that names a `bundle` runs at one of its dates. All others run at the bundle.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen, strum::VariantNames)]
#[cbor(flat)]
pub enum BundleAction {
    /// Set these places aside, as far as they are free. The outcome is always `Lent`.
    #[n(0)]
    Lend {
        #[n(0)]
        bundle: EventId,
        #[n(1)]
        places: Places,
    },
    /// Record what a date has lent. After the last date, the bundle sells what all have lent.
    #[n(1)]
    Lent {
        #[n(0)]
        date: EventId,
        #[n(1)]
        places: Places,
    },
    /// Put the part of a loan on sale that the bundle does not have, or no longer.
    #[n(2)]
    Reduce {
        #[n(0)]
        bundle: EventId,
        /// What remains lent, including the places of issued tickets.
        #[n(1)]
        to: Places,
    },
    /// Record that a date lends at most so many seats and places.
    #[n(3)]
    Reduced {
        #[n(0)]
        date: EventId,
        #[n(1)]
        count: u32,
    },
    /// Create the orders that are new, and void the tickets that are void, in this sequence.
    #[n(4)]
    Issue {
        #[n(0)]
        bundle: EventId,
        #[n(1)]
        orders: Vec<BundleOrder>,
    },
    /// Advance a date's cursor in the log of changed orders.
    #[n(5)]
    Issued {
        #[n(0)]
        date: EventId,
        /// The number of the last entry that the date has; the first is 1.
        #[n(1)]
        through: u64,
    },
    /// Stop selling for good. No effect before the bundle's `until`.
    #[n(6)]
    Stop,
    /// Put the unsold part of a loan on sale, and never lend to this bundle again.
    #[n(7)]
    EndLoan {
        #[n(0)]
        bundle: EventId,
        /// The seats that staff have blocked in the bundle, ascending. They stay blocked.
        #[n(1)]
        blocked: Option<Vec<SeatIndex>>,
    },
    #[n(8)]
    LoanEnded {
        #[n(0)]
        date: EventId,
    },
    /// Record that a date is cancelled, so that its part of each ticket is returned.
    #[n(9)]
    DateCancelled {
        #[n(0)]
        date: EventId,
    },
    /// Record that the bundle knows of this date's cancellation.
    #[n(10)]
    CancellationReported {
        #[n(0)]
        bundle: EventId,
    },
    /// Reserve places for the buyers of an earlier bundle, as far as they are free.
    #[n(11)]
    Renew {
        #[n(0)]
        renewals: Vec<Renewal>,
        /// Until when buyers with an address can pay.
        #[n(1)]
        expires_at: Timestamp,
        /// Earlier renewals that last until then too, if they are still open and would end sooner.
        #[n(2)]
        extended: Vec<HoldId>,
    },
    /// Give these places back to all dates for good, as far as they are free.
    #[n(12)]
    GiveBack {
        #[n(0)]
        request: Request,
        #[n(1)]
        places: Places,
    },
    /// Tell staff that all free places of this date are lent, once for each loan.
    #[n(13)]
    ReportShortage {
        #[n(0)]
        bundle: EventId,
    },
    /// Keep the seats off sale that a date has blocked, in place of those that it named before.
    #[n(14)]
    DateBlocked {
        #[n(0)]
        date: EventId,
        /// Rises with each change of the seats. An older list changes nothing.
        #[n(1)]
        version: u32,
        /// Ascending.
        #[n(2)]
        seats: Vec<SeatIndex>,
    },
    /// Record that the bundle knows this version of the date's blocks.
    #[n(15)]
    BlocksReported {
        #[n(0)]
        bundle: EventId,
        #[n(1)]
        version: u32,
    },
}
