//! Events and their sales.

use async_trait::async_trait;
use boxoffice_ledger::command::{BlockAction, SaleAction};
use boxoffice_ledger::ids::{EventId, HoldId};
use boxoffice_ledger::plan::SeatIndex;
use boxoffice_ledger::states::SaleState;
use boxoffice_ledger::time::Timestamp;

use super::{
    BackendResult, Caller, Context, CreatedEvent, EventFilter, EventPatch, EventView, NewEvent, Page, Read, WriteContext, Written,
};

#[allow(clippy::too_many_arguments)] // Each is a field of the request.
#[async_trait]
pub trait Events: Send + Sync + 'static {
    /// Published events, in the order of the filter.
    async fn list_events(
        &self,
        cx: Context,
        filter: &EventFilter,
        limit: usize,
        cursor: Option<&str>,
    ) -> BackendResult<Read<Page<EventView>>>;
    /// One event. Only those who manage a draft see it.
    async fn event(&self, cx: Context, caller: Option<Caller>, event: EventId) -> BackendResult<Read<EventView>>;
    /// Creates an event. Returns when its seats can be held, or earlier with `ready: false`.
    async fn create_event(&self, write: WriteContext, event: NewEvent) -> BackendResult<Written<CreatedEvent>>;
    /// Changes an event, if it is still at `version`.
    async fn update_event(&self, write: WriteContext, event: EventId, version: u64, patch: EventPatch)
    -> BackendResult<Written<EventView>>;
    /// Publishes a draft and waits until its seats can be held. `open` determines whether the sale opens now; `None` = as the event's terms
    /// say.
    async fn publish_event(&self, write: WriteContext, event: EventId, open: Option<bool>) -> BackendResult<Written<EventView>>;
    /// Moves a published event to another start and stores the previous one. Tickets stay valid, and the refund policy does not change.
    async fn postpone_event(&self, write: WriteContext, event: EventId, starts_at: Timestamp) -> BackendResult<Written<EventView>>;
    /// Opens, pauses, resumes, closes or cancels the sale of an event. Cancelling also removes the event from lists.
    async fn move_sale(&self, write: WriteContext, event: EventId, action: SaleAction) -> BackendResult<Written<SaleState>>;
    /// Blocks, unblocks or kills seats. Returns the revoked holds.
    async fn block_seats(
        &self,
        write: WriteContext,
        event: EventId,
        seats: Vec<SeatIndex>,
        action: BlockAction,
        reason: String,
    ) -> BackendResult<Written<Vec<HoldId>>>;
}
