//! Reads for cached pages: which state this node has reached, without reading that state. And the
//! availability of many events.

use boxoffice_ledger::ids::EventId;
use boxoffice_macros::async_trait;

use crate::backend::{BackendResult, Context, Read, Revision, SaleStage, SeatMap};

/// The state that this node has reached, for the page of one event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ReadPosition {
    pub catalog: Revision,
    /// Revision of the event's group.
    pub sale: Revision,
    /// Time since this node last knew that both were up to date, in milliseconds.
    pub age_ms: u64,
}

/// The availability of an event, for lists.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EventAvailability {
    pub event: EventId,
    pub stage: SaleStage,
    /// Number of free seats and places.
    pub available: u32,
    /// Whether free places are kept for a bundle.
    pub has_lent: bool,
    /// Number of all seats and places.
    pub capacity: u32,
    /// The lowest price of a free seat or place.
    pub from_price: Option<boxoffice_ledger::money::Money>,
}

/// Reads for cached pages and lists.
#[async_trait]
pub trait Reads: Send + Sync + 'static {
    /// The log index of the catalog that later reads reflect at least.
    fn catalog_applied(&self) -> u64;
    /// The state that this node has reached, without waiting. Later reads contain everything that
    /// was published to the live hub up to it. For an event in another shard, the index of the sale
    /// is 0, and only the catalog counts.
    fn read_position(&self, event: EventId) -> ReadPosition;
    /// Like [`Reads::read_position`], but waits until this node is as fresh as the context
    /// requires.
    async fn fresh_read_position(&self, cx: Context, event: EventId)
    -> BackendResult<ReadPosition>;
    /// The seats of an event at a revision of its group. Waits briefly if this node has not reached
    /// the revision yet.
    ///
    /// # Errors
    /// [`Failure::ChangesGone`](crate::backend::Failure) if this node no longer has that state.
    async fn seat_map_as_of(
        &self,
        cx: Context,
        event: EventId,
        revision: Revision,
    ) -> BackendResult<Read<SeatMap>>;
    /// The seats of an event, unless the replica that is asked has applied nothing after this
    /// index.
    async fn newer_seat_map(
        &self,
        cx: Context,
        event: EventId,
        after: u64,
    ) -> BackendResult<Option<Read<SeatMap>>>;

    /// The availability of these events, as this node knows it. Unknown events and those that are
    /// not public are left out.
    async fn availability(
        &self,
        cx: Context,
        events: &[EventId],
    ) -> BackendResult<Vec<EventAvailability>>;
}
