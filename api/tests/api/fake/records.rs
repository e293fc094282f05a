//! The fake has no sale whose records could be read. Tests of real nodes cover these routes.

use std::sync::Arc;

use boxoffice_api::backend::*;
use boxoffice_ledger::command::{Event, ReservationAction};
use boxoffice_ledger::ids::*;
use boxoffice_ledger::model::questions::Submission;
use boxoffice_ledger::model::tickets::TicketState;
use boxoffice_ledger::seats::{EventSale, WaitlistView};
use boxoffice_ledger::states::OrderState;
use boxoffice_ledger::time::Timestamp;
use boxoffice_macros::async_trait;

use super::Fake;

#[async_trait]
impl Records for Fake {
    async fn find_orders(
        &self,
        _: Context,
        _: Caller,
        _: EventId,
        _: RecordQuery<OrderId, OrderState>,
    ) -> BackendResult<Read<Found<OrderId>>> {
        self.stub()
    }

    async fn search_orders(
        &self,
        _: Context,
        _: OrderSearch,
        _: Option<OrderId>,
        _: usize,
    ) -> BackendResult<Read<Page<OrderMatch>>> {
        self.stub()
    }

    async fn find_tickets(
        &self,
        _: Context,
        _: Caller,
        _: EventId,
        _: RecordQuery<TicketId, TicketState>,
    ) -> BackendResult<Read<Found<TicketId>>> {
        self.stub()
    }

    async fn sellers(&self, _: Context, _: Vec<UserId>) -> BackendResult<People> {
        self.stub()
    }

    async fn people(&self, _: Context, _: Vec<UserId>) -> BackendResult<People> {
        Ok(People::new())
    }

    async fn find_ticket(
        &self,
        _: Context,
        _: Caller,
        _: TicketId,
    ) -> BackendResult<Read<Found<TicketId>>> {
        self.stub()
    }

    async fn report(
        &self,
        _: Context,
        _: Caller,
        _: EventId,
    ) -> BackendResult<Read<(EventView, Report)>> {
        self.stub()
    }

    async fn takings(&self, _: Context, _: u32) -> BackendResult<Read<MonthTakings>> {
        self.stub()
    }

    async fn shares(
        &self,
        _: Context,
        _: Caller,
        _: EventId,
    ) -> BackendResult<Read<Vec<ShareQuote>>> {
        self.stub()
    }

    async fn journal(&self, _: Context, _: u32) -> BackendResult<Read<MonthJournal>> {
        self.stub()
    }

    async fn waiting_buyers(
        &self,
        _: Context,
        _: Caller,
        _: EventId,
    ) -> BackendResult<Read<Vec<(UserId, WaitlistView)>>> {
        self.stub()
    }

    async fn record_export(&self, _: Context, _: Caller, _: EventId, _: &str) -> BackendResult<()> {
        self.enter("record_export")
    }

    async fn print_order(&self, _: WriteContext, _: OrderId) -> BackendResult<Vec<TicketView>> {
        self.stub()
    }

    async fn draw_pdf(&self, _: Context, _: Vec<TicketView>) -> BackendResult<bytes::Bytes> {
        self.stub()
    }

    async fn resend_order(&self, _: WriteContext, _: OrderId) -> BackendResult<Written<()>> {
        self.stub()
    }
}

#[async_trait]
impl BoxOffice for Fake {
    async fn sell_in_person(
        &self,
        _: WriteContext,
        _: EventId,
        _: HoldId,
        _: InPersonSale,
    ) -> BackendResult<Written<Payment>> {
        self.stub()
    }

    async fn reservations(
        &self,
        _: Context,
        _: EventId,
        _: ReservationFilter,
    ) -> BackendResult<Read<Page<ReservationView>>> {
        self.stub()
    }

    async fn renew(
        &self,
        _: WriteContext,
        _: EventId,
        _: EventId,
        _: Timestamp,
    ) -> BackendResult<Written<Renewals>> {
        self.stub()
    }

    async fn preview_renewals(
        &self,
        _: Context,
        _: Caller,
        _: EventId,
        _: EventId,
    ) -> BackendResult<Read<Renewals>> {
        self.stub()
    }

    async fn linked_reservation(
        &self,
        _: Context,
        _: EventId,
        _: &str,
    ) -> BackendResult<Read<LinkedReservation>> {
        self.stub()
    }

    async fn change_reservation(
        &self,
        _: WriteContext,
        _: EventId,
        _: HoldId,
        _: ReservationAction,
    ) -> BackendResult<Written<()>> {
        self.stub()
    }
}

#[async_trait]
impl Questions for Fake {
    async fn get_answers(
        &self,
        _: Context,
        _: Caller,
        _: AnswersOf,
    ) -> BackendResult<Read<AnswersView>> {
        self.stub()
    }

    async fn set_answers(
        &self,
        _: WriteContext,
        _: AnswersOf,
        _: Submission,
    ) -> BackendResult<Written<AnswersView>> {
        self.stub()
    }

    async fn sale_answers(
        &self,
        _: Context,
        _: Arc<Event>,
        _: Arc<EventSale>,
        _: Vec<OrderId>,
    ) -> BackendResult<SaleAnswers> {
        self.stub()
    }
}
