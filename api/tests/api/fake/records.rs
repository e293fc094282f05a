//! The fake has no sale whose records could be read. Tests of real nodes cover these routes.

use boxoffice_api::backend::*;
use boxoffice_ledger::command::ReservationAction;
use boxoffice_ledger::ids::*;
use boxoffice_ledger::model::tickets::TicketState;
use boxoffice_ledger::seats::{Reservation, WaitlistView};
use boxoffice_ledger::states::OrderState;
use boxoffice_macros::async_trait;

use super::Fake;

impl Fake {
    pub(super) fn without_records<T>(&self) -> BackendResult<T> {
        self.enter("records")?;
        Err(Failure::NotFound("event"))
    }
}

#[async_trait]
impl Records for Fake {
    async fn find_orders(
        &self,
        _: Context,
        _: Caller,
        _: EventId,
        _: RecordQuery<OrderId, OrderState>,
    ) -> BackendResult<Read<Found<OrderId>>> {
        self.without_records()
    }

    async fn find_tickets(
        &self,
        _: Context,
        _: Caller,
        _: EventId,
        _: RecordQuery<TicketId, TicketState>,
    ) -> BackendResult<Read<Found<TicketId>>> {
        self.without_records()
    }

    async fn people(&self, _: Context, _: Vec<UserId>) -> BackendResult<People> {
        self.without_records()
    }

    async fn report(&self, _: Context, _: Caller, _: EventId) -> BackendResult<Read<(EventView, Report)>> {
        self.without_records()
    }

    async fn waiting_buyers(&self, _: Context, _: Caller, _: EventId) -> BackendResult<Read<Vec<(UserId, WaitlistView)>>> {
        self.without_records()
    }

    async fn record_export(&self, _: Context, _: Caller, _: EventId, _: &str) -> BackendResult<()> {
        self.without_records()
    }

    async fn print_order(&self, _: WriteContext, _: OrderId) -> BackendResult<Vec<TicketView>> {
        self.without_records()
    }

    async fn resend_order(&self, _: WriteContext, _: OrderId) -> BackendResult<Written<()>> {
        self.without_records()
    }
}

#[async_trait]
impl Reservations for Fake {
    async fn reservations(&self, _: Context, _: EventId, _: Option<String>) -> BackendResult<Read<Vec<Reservation>>> {
        self.without_records()
    }

    async fn change_reservation(&self, _: WriteContext, _: EventId, _: HoldId, _: ReservationAction) -> BackendResult<Written<()>> {
        self.without_records()
    }
}
