//! Changes of seats within an event and a price level.

use boxoffice_ledger::ids::{EventId, OrderId, TicketId};
use boxoffice_ledger::model::plan::{AreaIndex, SeatIndex};
use boxoffice_macros::async_trait;

use crate::backend::{BackendResult, Caller, Context, OrderView, WriteContext, Written};

/// Tickets of one order, and as many seats and places.
#[derive(Clone, Debug)]
pub struct SeatChangeInput {
    pub tickets: Vec<TicketId>,
    pub seats: Vec<SeatIndex>,
    /// The number of places in each area.
    pub areas: Vec<(AreaIndex, u32)>,
    /// Whether staff block the seats that the tickets leave.
    pub block: bool,
}

#[async_trait]
pub trait SeatChanges: Send + Sync + 'static {
    /// Not found unless the caller is the buyer, staff, or the holder of these tickets.
    async fn event_of_order(
        &self,
        cx: Context,
        caller: Caller,
        order: OrderId,
        tickets: Vec<TicketId>,
    ) -> BackendResult<EventId>;
    /// Moves all tickets or none, and returns their order. The event's terms of exchange apply to
    /// the buyer, but not to staff.
    async fn change_seats(
        &self,
        write: WriteContext,
        order: OrderId,
        input: SeatChangeInput,
    ) -> BackendResult<Written<OrderView>>;
}
