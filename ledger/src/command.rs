//! The commands of the ledgers. A command carries every id, name and random choice that it needs.

mod access;
mod accounts;
mod archive;
mod bundles;
mod catalog;
mod deadlines;
mod deliveries;
mod erasure;
mod events;
mod first_level;
mod import;
mod levels;
mod payments;
mod queue;
mod revocations;
mod roles;
mod seats;
mod terms;
mod venues;

use alloc::boxed::Box;
use alloc::string::String;
use alloc::vec::Vec;

pub(crate) use events::NO_DATE;
pub use events::{Event, EventStatus, EventViews, Lent, Organiser, Palette, SaleSummary, Topics};
pub use payments::{PaymentCommand, RefundPolicy, RefundWho};
pub use venues::{Performer, Venue};

use crate::ids::{HoldId, PlanHash, UserId};
use crate::model::origin::Origin;
use crate::model::plan::{AreaIndex, SeatIndex, SectionIndex};
use crate::model::promos::Proof;
use crate::time::Timestamp;
use minicbor::{CborLen, Decode, Encode};
use strum::{EnumString, IntoStaticStr, VariantNames};

pub use access::{AccessCommand, Totp};
pub use accounts::*;
pub use archive::{ArchiveCommand, ArchiveFile};
pub use bundles::BundleAction;
pub use catalog::CatalogCommand;
pub use deadlines::{Deadline, Due};
pub use deliveries::{Delivery, Incident, IncidentKind, OrderRecord};
pub use erasure::ErasureCommand;
pub use import::{ImportAction, ImportCommand, NewGuest};
pub use queue::QueueCommand;
pub use roles::{Role, Scope, Scopes};
pub use seats::{ReservationAction, SeatCommand};
pub use terms::SaleTerms;

/// A piece of a content-addressed blob (an encoded plan). Repeats are harmless. The ledger checks
/// only sizes and order; the node that creates the chunks checks that the content matches the hash.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct BlobChunk {
    #[n(0)]
    pub hash: PlanHash,
    /// Length of the whole blob in bytes.
    #[n(1)]
    pub total: u32,
    /// Offset of this piece. Pieces arrive in order; one that is already stored is ignored.
    #[n(2)]
    pub offset: u32,
    #[cbor(n(3), with = "minicbor::bytes")]
    pub bytes: Vec<u8>,
}

/// Limits of a hold beyond the terms of its event. The node that receives the request fills them
/// in, and the ledger enforces them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct HoldBounds {
    /// The time at which the sale ends, or the link of the reservation; `None` = never.
    #[n(0)]
    pub sales_end: Option<Timestamp>,
    /// Buyers with the same address or network share limits. `None` = no such limits, as for staff.
    #[n(1)]
    pub origin: Option<Origin>,
    /// Whether the buyer has confirmed an e-mail address. Such buyers have higher limits.
    #[n(2)]
    pub is_confirmed: bool,
    /// The lowest total that can be paid, apart from zero; 0 = no minimum.
    #[n(3)]
    pub least_total: u64,
    /// Totals must be multiples of this; 0 = any total.
    #[n(4)]
    pub total_step: u64,
    /// The highest total that can be paid; 0 = no maximum.
    #[n(5)]
    pub most_total: u64,
    /// The sale round in which the buyer requested the hold. It is refused in any other round.
    /// `None` = any round.
    #[n(6)]
    pub sale_round: Option<u64>,
    /// Whether staff hold the seats at the box office. Then blocked seats can be held, too, and
    /// only `sales_end` and a cancellation refuse the hold: the state of the online sale, the
    /// queue, the limits of buyers and the rules for neighbouring seats do not apply.
    #[n(7)]
    pub is_in_person: bool,
    /// The reservation that has the chosen seats. They return to it unless they are sold. A buyer
    /// must have shown its link, and then skips the opening, the queue and the limits on seats.
    #[n(8)]
    pub reservation: Option<HoldId>,
    /// Ignored unless the code of the hold needs it.
    #[n(9)]
    pub proof: Option<Proof>,
}

impl HoldBounds {
    /// Whether a buyer holds seats with the link of a reservation.
    pub fn is_by_link(&self) -> bool {
        self.reservation.is_some() && !self.is_in_person
    }

    /// Rounds a discounted total down to the next amount that can be paid, which may be zero.
    pub fn rounded(&self, total: u64) -> u64 {
        let total = total - total % self.total_step.max(1);
        if total < self.least_total { 0 } else { total }
    }

    pub fn allow(&self, total: u64) -> bool {
        let fits = total >= self.least_total && (self.most_total == 0 || total <= self.most_total);
        total == 0 || (fits && total.is_multiple_of(self.total_step.max(1)))
    }
}

/// How a buyer chooses seats.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
#[cbor(flat)]
pub enum Choice {
    /// Specific seats, and a number of places in areas.
    #[n(0)]
    Chosen {
        /// Each seat once.
        #[n(0)]
        seats: Vec<SeatIndex>,
        /// Number of places in each general-admission area; each area once.
        #[n(1)]
        areas: Vec<(AreaIndex, u32)>,
    },
    /// The best available seats next to each other.
    #[n(1)]
    Best {
        #[n(0)]
        quantity: u32,
        #[n(1)]
        section: Option<SectionIndex>,
        /// The highest price of a seat, in minor units.
        #[n(2)]
        max_price: Option<u64>,
        /// Whether the group may be split if no block of seats is left.
        #[n(3)]
        split: bool,
        /// Whether to choose from accessible seats and their companion seats.
        #[n(4)]
        accessible: bool,
    },
}

/// Transitions of an event's sale.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen, IntoStaticStr)]
#[cbor(index_only)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum SaleAction {
    /// Published or Closed -> OnSale.
    #[n(0)]
    Open,
    /// OnSale -> Paused: no new holds; payments that have started may finish.
    #[n(1)]
    Pause,
    /// Paused or Closed -> OnSale.
    #[n(2)]
    Resume,
    /// OnSale or Paused -> Closed.
    #[n(3)]
    Close,
    /// Any other state -> Cancelled. Final. Active holds are revoked.
    #[n(4)]
    Cancel,
}

/// How to change whether seats are for sale.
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
    EnumString,
    VariantNames,
)]
#[cbor(index_only)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum BlockAction {
    /// Available (or Held: the hold is revoked) -> Blocked.
    #[n(0)]
    Block,
    /// Blocked -> Available.
    #[n(1)]
    Unblock,
    /// Available, Blocked or Held -> Killed: permanently not for sale.
    #[n(2)]
    Kill,
}

/// A command together with the account that sent it. The ledger runs the command as usual and adds
/// an entry to the group's audit trail if the command changed something.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Audited<C> {
    #[n(0)]
    pub actor: UserId,
    /// The network address that the request came from; empty = unknown.
    #[n(1)]
    pub address: String,
    /// The version of the actor's account for which the access token was issued; `None` = the token
    /// does not contain it. A user group refuses the command if the account has a later version:
    /// the actor's access was revoked while the request was on its way.
    #[n(2)]
    pub version: Option<u32>,
    /// Must not itself be an audited command.
    #[n(3)]
    pub command: Box<C>,
}
