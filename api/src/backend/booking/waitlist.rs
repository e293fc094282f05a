//! Waiting lists of sold-out events.

use boxoffice_ledger::ids::{EventId, PersonId, UserId};
use boxoffice_ledger::seats::WaitlistView;
use boxoffice_macros::async_trait;

use crate::backend::{BackendResult, Caller, Context, Read, WriteContext, Written};

/// What a buyer waits for.
#[derive(Clone, Copy, Debug)]
pub struct WaitlistInput {
    /// The number of seats.
    pub quantity: u32,
    /// The highest price of a seat, in minor units; `None` = any.
    pub max_price: Option<u64>,
    /// Who the buyer is in the event's queue; `None` = they have not proved it.
    pub person: Option<PersonId>,
    /// The owner of the account's mailbox; `None` = the caller has no account.
    pub mailbox: Option<PersonId>,
}

#[async_trait]
pub trait Waitlists: Send + Sync + 'static {
    /// Puts the caller on an event's waiting list, or changes what they wait for.
    async fn join_waitlist(
        &self,
        write: WriteContext,
        event: EventId,
        input: WaitlistInput,
    ) -> BackendResult<Written<WaitlistView>>;
    /// Takes a buyer off an event's waiting list, and releases the seats that are held for them. It
    /// is audited unless that is the caller.
    async fn leave_waitlist(
        &self,
        write: WriteContext,
        event: EventId,
        user: UserId,
    ) -> BackendResult<Written<()>>;
    /// The caller's entry in an event's waiting list.
    async fn waitlist_entry(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
    ) -> BackendResult<Read<WaitlistView>>;
    /// The caller's entries in the waiting lists of all events that can still sell.
    async fn waitlists(
        &self,
        cx: Context,
        caller: Caller,
    ) -> BackendResult<Vec<(EventId, WaitlistView)>>;
}
