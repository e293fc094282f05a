//! The commands with which a house moves in. All need at least feature level 3.

use alloc::string::String;
use alloc::vec::Vec;

use minicbor::{CborLen, Decode, Encode};

use crate::ids::{EventId, OrderId, Request, SecretHash, UserId};
use crate::model::language::Language;
use crate::model::orders::{ImportChoice, ListedOrder, OldKey};
use crate::model::questions::AnswerSet;

/// A command of an event's group. A repeat changes nothing.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen, strum::VariantNames)]
#[cbor(flat)]
pub enum ImportAction {
    /// Make the event's imported tickets equal to these rows of a file.
    #[n(0)]
    Orders {
        #[n(0)]
        staff: UserId,
        /// The ids of new orders count up from it, and skip those that are taken.
        #[n(1)]
        seed: OrderId,
        /// With at most [`IMPORT_TICKETS_MAX`](crate::model::orders::IMPORT_TICKETS_MAX) rows.
        #[n(2)]
        orders: Vec<ListedOrder>,
    },
    /// Record that staff have paid, in the other system, what these imported orders owe.
    #[n(1)]
    RecordPaid {
        #[n(0)]
        staff: UserId,
        /// At most [`REFUND_ORDERS_MAX`](crate::limits::REFUND_ORDERS_MAX).
        #[n(1)]
        orders: Vec<OrderId>,
    },
    /// Accept the signatures of these keys, in addition to earlier ones, on the codes of imported
    /// tickets.
    #[n(2)]
    Keys(#[n(0)] Vec<OldKey>),
    /// Remember these choices for the next import, in place of the earlier ones.
    #[n(3)]
    Choices(#[n(0)] Vec<ImportChoice>),
}

/// A command of a user group, with at most
/// [`IMPORT_BATCH_MAX`](crate::accounts::IMPORT_BATCH_MAX) items.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
#[cbor(flat)]
pub enum ImportCommand {
    /// Create those of these guests whose ids are free.
    #[n(0)]
    Guests(#[n(0)] Vec<NewGuest>),
    /// Store the names that a file has for tickets. See [`AnswerSet::imported_over`].
    #[n(1)]
    Names(#[n(0)] Vec<AnswerSet>),
    /// Mail these buyers the tickets of their orders. An order that has not arrived in the group,
    /// or has no valid ticket left, is skipped.
    #[n(2)]
    Mail {
        #[n(0)]
        request: Request,
        #[n(1)]
        event: EventId,
        #[n(2)]
        orders: Vec<(UserId, OrderId)>,
    },
}

/// The fields have the meanings of [`GuestCommand::Open`](super::GuestCommand::Open).
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct NewGuest {
    #[n(0)]
    pub user: UserId,
    #[n(1)]
    pub email: String,
    #[n(2)]
    pub name: String,
    #[n(3)]
    pub link: SecretHash,
    #[n(4)]
    pub language: Option<Language>,
}
