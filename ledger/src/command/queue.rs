//! Commands of an event's queue, in the order in which they usually come. Nodes send `Join` and
//! `Enter` for people. The leader of the group sends `Watch`, `Close`, `Draw` and `Admit` when
//! [`EventSale::queue_step`](crate::seats::EventSale::queue_step) says so. Repeats of these and of
//! `Enter` have no second effect.
//!
//! `JoinWaitlist`, `LeaveWaitlist` and `SalesEnd` are about the waiting list, which events without
//! a queue have, too.

use alloc::string::String;
use alloc::vec::Vec;

use super::HoldBounds;
use crate::ids::{EventId, PersonId, Request, UserId};
use crate::model::merkle::Hash;
use crate::model::origin::Origin;
use crate::model::queue::{Brake, Commitment, Identity, QueueAction, QueueTerms, drand};
use crate::time::Timestamp;
use minicbor::{CborLen, Decode, Encode};

#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen, strum::VariantNames)]
#[cbor(flat)]
pub enum QueueCommand {
    /// Give the event a queue. From then on, only people who entered from the queue can hold seats;
    /// existing holds stay.
    #[n(0)]
    Create {
        #[n(0)]
        request: Request,
        #[n(1)]
        event: EventId,
        #[n(2)]
        terms: QueueTerms,
        #[n(3)]
        commitment: Commitment,
    },
    /// Append people to the join list: 1 to 3,000. Person `i` gets the number `first + i` of the
    /// reply. A person who is in the list twice has one position in the draw; nodes look ids up
    /// first only to keep the log short.
    #[n(1)]
    Join {
        #[n(0)]
        event: EventId,
        #[cbor(n(1), with = "crate::model::queue::packed")]
        people: Vec<PersonId>,
    },
    /// End early joining: fix the people in the draw, and the root of their tree.
    #[n(2)]
    Close {
        #[n(0)]
        event: EventId,
    },
    /// Reveal the secret, which fixes the position of everyone who joined early.
    #[n(3)]
    Draw {
        #[n(0)]
        event: EventId,
        /// The secret that the commitment promised.
        #[n(1)]
        secret: Hash,
        /// The signature of the beacon's round, if the terms name a beacon. The node must have
        /// checked it.
        #[n(2)]
        beacon: Option<drand::Signature>,
        /// The number of different ids among the people who joined early. Everyone can check it
        /// against the join list.
        #[n(3)]
        distinct: u64,
    },
    /// Let a person in whose turn has come. The node must have checked that the person has this
    /// number. A repeat gets the open session. If it names another account, the session moves
    /// there, unless the previous one holds seats.
    #[n(4)]
    Enter {
        #[n(0)]
        event: EventId,
        #[n(1)]
        person: PersonId,
        /// The person's number in the join list.
        #[n(2)]
        number: u64,
        /// The account that will hold the seats.
        #[n(3)]
        user: UserId,
        /// How the person proved who they are.
        #[n(4)]
        proof: Identity,
        /// Where they connect from; `None` = from a trusted address.
        #[n(5)]
        origin: Option<Origin>,
    },
    /// Raise the threshold, once a second while the sale is on. Everything else that decides how
    /// far is read from the state.
    #[n(5)]
    Admit {
        #[n(0)]
        event: EventId,
        /// Whether the group is overloaded, or the payment provider cannot keep up.
        #[n(1)]
        is_slow: bool,
        /// Which of the two, for staff. It changes no threshold. Needs level 2.
        #[n(2)]
        brake: Option<Brake>,
    },
    /// Pause, resume, drain or remove the queue, or let a person bypass it.
    #[n(6)]
    Control {
        #[n(0)]
        request: Request,
        #[n(1)]
        event: EventId,
        #[n(2)]
        action: QueueAction,
        /// The reason, at most 255 characters.
        #[n(3)]
        reason: String,
    },
    /// The cluster was restored from a backup. Joins after the cut are lost, and their numbers are
    /// given again. If the list had not been closed, the old secret may be known already: the draw
    /// uses a new one, and early joining lasts at least 10 more minutes. Otherwise all positions
    /// stay the same.
    #[n(7)]
    Restored {
        #[n(0)]
        event: EventId,
        #[n(1)]
        commitment: Commitment,
    },
    /// Put a buyer on the waiting list, because nothing that fits is on sale. A buyer who is on it
    /// gets other seats.
    #[n(8)]
    JoinWaitlist {
        #[n(0)]
        request: Request,
        #[n(1)]
        event: EventId,
        #[n(2)]
        user: UserId,
        /// The buyer's position in the queue; `None` = they come after everyone who has one.
        #[n(3)]
        position: Option<u64>,
        /// The number of seats: 1 to 50.
        #[n(4)]
        quantity: u32,
        /// The highest price of a seat, in minor units; `None` = any.
        #[n(5)]
        max_price: Option<u64>,
        /// The limits of the hold that the buyer will be offered.
        #[n(6)]
        bounds: HoldBounds,
        /// The person for whom the seats count; `None` = unknown.
        #[n(7)]
        person: Option<PersonId>,
        /// The owner of the account's mailbox, who can be on the list with one account; `None` =
        /// unknown.
        #[n(8)]
        mailbox: Option<PersonId>,
    },
    /// Take a buyer off the waiting list. Seats that are held for them are released.
    #[n(9)]
    LeaveWaitlist {
        #[n(0)]
        request: Request,
        #[n(1)]
        event: EventId,
        #[n(2)]
        user: UserId,
    },
    /// The end of the sale was moved. The waiting list offers nothing after it.
    #[n(10)]
    SalesEnd {
        #[n(0)]
        event: EventId,
        #[n(1)]
        at: Timestamp,
    },
    /// Show that the group takes joins, twice a second in the last minute of early joining. After a
    /// gap, the close moves to a later time.
    #[n(11)]
    Watch {
        #[n(0)]
        event: EventId,
        /// The leader's Raft term.
        #[n(1)]
        term: u64,
    },
    /// Void all places that these people have, end their sessions and revoke their unpaid holds.
    /// They can join again, at the end.
    #[n(12)]
    Void {
        #[n(0)]
        request: Request,
        #[n(1)]
        event: EventId,
        /// 1 to 500.
        #[cbor(n(2), with = "crate::model::queue::packed")]
        people: Vec<PersonId>,
        /// The reason, at most 255 characters.
        #[n(3)]
        reason: String,
    },
}

impl QueueCommand {
    pub fn event(&self) -> EventId {
        match self {
            Self::Create { event, .. }
            | Self::Join { event, .. }
            | Self::Close { event }
            | Self::Draw { event, .. }
            | Self::Enter { event, .. }
            | Self::Admit { event, .. }
            | Self::Control { event, .. }
            | Self::Restored { event, .. }
            | Self::JoinWaitlist { event, .. }
            | Self::LeaveWaitlist { event, .. }
            | Self::Watch { event, .. }
            | Self::Void { event, .. }
            | Self::SalesEnd { event, .. } => *event,
        }
    }

    /// The request id of the commands that staff or buyers send.
    #[deny(clippy::wildcard_enum_match_arm)]
    pub fn request(&self) -> Option<Request> {
        match self {
            Self::Create { request, .. }
            | Self::Control { request, .. }
            | Self::Void { request, .. }
            | Self::JoinWaitlist { request, .. }
            | Self::LeaveWaitlist { request, .. } => Some(*request),
            Self::Join { .. }
            | Self::Close { .. }
            | Self::Draw { .. }
            | Self::Enter { .. }
            | Self::Admit { .. }
            | Self::Restored { .. }
            | Self::SalesEnd { .. }
            | Self::Watch { .. } => None,
        }
    }
}
