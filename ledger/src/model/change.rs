//! Changes: the effects of an applied entry, in order. On every replica they feed live seat maps,
//! caches, the search index and the change journal. The outbox is not among them: it is part of the
//! ledger's state (see `outbox.rs`).

use alloc::boxed::Box;
use alloc::vec::Vec;
use core::fmt;

use super::orders::DisputeState;
use super::plan::{AreaIndex, LevelIndex, SeatIndex};
use super::pricing::PriceChange;
use crate::ids::{
    AttemptId, EventId, HoldId, OrderId, PerformerId, PersonId, RefundId, TicketId, UserId, VenueId,
};
use crate::states::{AttemptState, HoldState, OrderState, RefundState, SaleState, SeatState};
use minicbor::{CborLen, Decode, Encode};

/// One effect of one entry. Identified by group, log index and its number within the entry.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
#[cbor(flat)]
pub enum Change {
    /// Seats changed to one state.
    #[n(0)]
    Seats {
        #[n(0)]
        event: EventId,
        #[n(1)]
        seats: Vec<SeatIndex>,
        /// The previous state of all these seats.
        #[n(2)]
        from: SeatState,
        #[n(3)]
        state: SeatState,
    },
    /// The counters of an area changed.
    #[n(1)]
    Area {
        #[n(0)]
        event: EventId,
        #[n(1)]
        area: AreaIndex,
        #[n(2)]
        available: u32,
        #[n(3)]
        held: u32,
        #[n(4)]
        sold: u32,
        /// The previous numbers of free, held and sold places.
        #[n(5)]
        before: [u32; 3],
    },
    /// A hold changed its state.
    #[n(2)]
    Hold {
        #[n(0)]
        event: EventId,
        #[n(1)]
        hold: HoldId,
        #[n(2)]
        user: UserId,
        #[n(3)]
        state: HoldState,
    },
    /// An order changed its state.
    #[n(3)]
    Order {
        #[n(0)]
        event: EventId,
        #[n(1)]
        order: OrderId,
        #[n(2)]
        user: UserId,
        #[n(3)]
        state: OrderState,
    },
    /// A payment attempt changed its state. Wakes the payment worker.
    #[n(4)]
    Attempt {
        #[n(0)]
        event: EventId,
        #[n(1)]
        order: OrderId,
        #[n(2)]
        attempt: AttemptId,
        #[n(3)]
        state: AttemptState,
    },
    /// A refund was opened or changed its state. Wakes the payment worker.
    #[n(5)]
    Refund {
        #[n(0)]
        event: EventId,
        #[n(1)]
        order: OrderId,
        #[n(2)]
        refund: RefundId,
        #[n(3)]
        state: RefundState,
    },
    /// A dispute about an order's payment was opened or changed its state.
    #[n(14)]
    Dispute {
        #[n(0)]
        event: EventId,
        #[n(1)]
        order: OrderId,
        #[n(2)]
        state: DisputeState,
    },
    /// A ticket was issued, transferred, scanned or voided.
    #[n(6)]
    Ticket {
        #[n(0)]
        event: EventId,
        #[n(1)]
        ticket: TicketId,
        #[n(2)]
        user: UserId,
        #[n(3)]
        what: TicketChange,
    },
    /// The price or the price policy of a level changed.
    #[n(7)]
    Price {
        #[n(0)]
        event: EventId,
        #[n(1)]
        level: LevelIndex,
        /// The change and its inputs.
        #[n(2)]
        change: Box<PriceChange>,
    },
    /// A sale was created or changed its state.
    #[n(8)]
    Sale {
        #[n(0)]
        event: EventId,
        /// The previous state. For a new sale it equals `state`.
        #[n(1)]
        from: SaleState,
        #[n(2)]
        state: SaleState,
    },
    /// The outbox has records for this target. Wakes the outbox worker.
    #[n(9)]
    Outbox {
        /// The slot that receives them (a user's). The slot table maps it to a group.
        #[n(0)]
        target: u32,
    },
    /// An event was created or changed in the catalog.
    #[n(10)]
    CatalogEvent {
        #[n(0)]
        event: EventId,
        #[n(1)]
        what: EventChange,
    },
    /// A venue was created or changed in the catalog.
    #[n(11)]
    CatalogVenue {
        #[n(0)]
        venue: VenueId,
    },
    /// A performer was created or changed in the catalog.
    #[n(12)]
    CatalogPerformer {
        #[n(0)]
        performer: PerformerId,
    },
    /// An account, its tickets or its orders changed.
    #[n(13)]
    Account {
        #[n(0)]
        user: UserId,
    },
    /// People joined an event's queue. Each node appends them to its join list, which is not part
    /// of the state. A replay of the log emits the same changes again.
    #[n(16)]
    Joined {
        #[n(0)]
        event: EventId,
        /// The number of the first of them.
        #[n(1)]
        first: u64,
        #[cbor(n(2), with = "crate::model::queue::packed")]
        people: Vec<PersonId>,
    },
    /// An event got a queue.
    #[n(17)]
    Queue {
        #[n(0)]
        event: EventId,
    },
    /// An event was archived, or came back into memory.
    #[n(18)]
    Archive {
        #[n(0)]
        event: EventId,
    },
    /// A code for a presale was created or changed.
    #[n(19)]
    Presale {
        #[n(0)]
        event: EventId,
    },
}

/// The kind of a ticket's change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Encode, Decode, CborLen)]
#[cbor(index_only)]
pub enum TicketChange {
    #[n(0)]
    Issued,
    /// Its owner offered it to another person.
    #[n(1)]
    Offered,
    /// The offer was withdrawn.
    #[n(2)]
    Withdrawn,
    /// It has a new owner.
    #[n(3)]
    Transferred,
    /// It was voided.
    #[n(4)]
    Void,
    /// Its holder entered.
    #[n(5)]
    CheckedIn,
    /// Its holder left.
    #[n(6)]
    CheckedOut,
    /// It has a new code.
    #[n(7)]
    Reissued,
    /// Staff took back its last entry.
    #[n(8)]
    ScanUndone,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Encode, Decode, CborLen)]
#[cbor(index_only)]
pub enum EventChange {
    /// It was created as a draft.
    #[n(0)]
    Created,
    /// It was published.
    #[n(1)]
    Published,
    /// Its data changed.
    #[n(2)]
    Updated,
    /// It was public, and its start moved to a later time.
    #[n(3)]
    Postponed,
    #[n(4)]
    Cancelled,
    /// Its event group created the sale, or took corrected terms.
    #[n(5)]
    Provisioned,
    #[n(6)]
    Figures,
    /// It was a draft, and is deleted.
    #[n(7)]
    Deleted,
    /// One of its dates or bundles changed, which its page shows.
    #[n(8)]
    Related,
}

/// The position of a change in the history of its group. Its text form,
/// `chg_<group>_<index>_<number>`, is the id of the change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode, CborLen)]
pub struct ChangeId {
    #[n(0)]
    pub group: u32,
    #[n(1)]
    pub index: u64,
    /// The number of the change within the entry, from 0.
    #[n(2)]
    pub number: u32,
}

impl ChangeId {
    /// Parses the text form. Each id has exactly one.
    pub fn parse(text: &str) -> Option<Self> {
        let mut parts = text.strip_prefix("chg_")?.split('_');
        let group = parts.next()?;
        let index = parts.next()?;
        let number = parts.next()?;
        let id = Self {
            group: group.parse().ok()?,
            index: index.parse().ok()?,
            number: number.parse().ok()?,
        };
        (parts.next().is_none() && crate::ids::text(id) == text).then_some(id)
    }
}

impl fmt::Display for ChangeId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "chg_{}_{}_{}", self.group, self.index, self.number)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_id_has_one_text_form() {
        let id = ChangeId { group: 3, index: 81_263, number: 7 };
        assert_eq!(
            (crate::ids::text(id).as_str(), ChangeId::parse("chg_3_81263_7")),
            ("chg_3_81263_7", Some(id))
        );
        for bad in [
            "",
            "chg_",
            "chg_3_1",
            "chg_3_1_2_4",
            "chg_03_1_2",
            "chg_+3_1_2",
            "chg_3_-1_2",
            "chg_4294967296_1_1",
            "evt_3_1_2",
        ] {
            assert_eq!(ChangeId::parse(bad), None, "{bad}");
        }
    }
}
