//! The fake's events.

use std::sync::Arc;

use boxoffice_api::backend::*;
use boxoffice_ledger::command::*;
use boxoffice_ledger::ids::*;
use boxoffice_ledger::model::plan::{AreaIndex, SeatIndex};
use boxoffice_ledger::outcome::Rejection;
use boxoffice_ledger::states::SaleState;
use boxoffice_ledger::time::Timestamp;
use boxoffice_macros::async_trait;

use super::{Fake, event_id};

#[async_trait]
impl Events for Fake {
    async fn list_events(
        &self,
        cx: Context,
        _: &EventFilter,
        _: usize,
        _: Option<&str>,
    ) -> BackendResult<Read<Page<EventView>>> {
        self.enter("list_events")?;
        self.read(cx, self.page())
    }

    fn more_dates(&self, _: &Event) -> usize {
        0
    }

    fn is_over(&self, event: EventId) -> bool {
        event != event_id()
    }

    async fn event(
        &self,
        cx: Context,
        caller: Option<Caller>,
        event: EventId,
    ) -> BackendResult<Read<EventView>> {
        let entered = self.enter("event");
        if self.inner.lock().is_slow {
            tokio::task::yield_now().await;
        }
        entered?;
        self.known(event)?;
        let hidden =
            self.inner.lock().draft && caller.is_none_or(|caller| caller.role == Role::Customer);
        if hidden { Err(Failure::NotFound("event")) } else { self.read(cx, self.view(None)) }
    }

    async fn managed_events(
        &self,
        _: Context,
        _: Caller,
        _: Option<When>,
        _: Option<&str>,
        _: usize,
        _: Option<&str>,
    ) -> BackendResult<Read<Page<ManagedEvent>>> {
        self.stub()
    }

    async fn save_event(
        &self,
        _: WriteContext,
        input: EventInput,
    ) -> BackendResult<Written<SavedEvent>> {
        let EventInput { event, problems, .. } = input;
        if !problems.is_empty() {
            return Err(Failure::Invalid(problems));
        }
        self.enter(if event.version == 0 { "create_event" } else { "update_event" })?;
        let version = match event.version {
            0 => 4,
            4 => 5,
            _ => {
                return Err(Failure::Rejected(
                    Rejection::VersionMismatch { current: 4 },
                    self.revision(),
                ));
            }
        };
        let ready = !self.inner.lock().not_ready || event.status == EventStatus::Draft;
        let mut view = self.view(Some(Event { id: event_id(), version, ..event }));
        view.sale
            .iter_mut()
            .for_each(|sale| sale.has_dynamic_pricing = !view.event.terms.pricing.is_empty());
        self.written(SavedEvent { view, ready, warnings: Vec::new() })
    }

    async fn copy_of_event(&self, _: WriteContext, id: EventId) -> BackendResult<EventView> {
        self.known(id)?;
        let original = Event::clone(&self.view(None).event);
        Ok(self.view(Some(Event { version: 0, status: EventStatus::Draft, ..original })))
    }

    async fn delete_draft(&self, _: WriteContext, _: EventId) -> BackendResult<Written<()>> {
        self.stub()
    }

    async fn set_capacity(
        &self,
        _: WriteContext,
        _: EventId,
        _: AreaIndex,
        _: u32,
    ) -> BackendResult<Written<()>> {
        self.stub()
    }

    async fn publish_event(
        &self,
        _: WriteContext,
        event: EventId,
        _: Option<bool>,
        _: bool,
    ) -> BackendResult<Written<SavedEvent>> {
        self.enter("publish_event")?;
        self.known(event)?;
        self.written(SavedEvent { view: self.view(None), ready: true, warnings: Vec::new() })
    }

    async fn postpone_event(
        &self,
        _: WriteContext,
        event: EventId,
        starts_at: Option<Timestamp>,
        _: Option<String>,
        _: bool,
        _: Option<Entries>,
    ) -> BackendResult<Written<SavedEvent>> {
        self.enter("postpone_event")?;
        self.known(event)?;
        let mut view = self.view(None);
        let changed = Arc::make_mut(&mut view.event);
        match starts_at {
            Some(start) => changed.move_start(start, |_| None),
            None => changed.is_undated = true,
        }
        self.written(SavedEvent { view, ready: true, warnings: Vec::new() })
    }

    async fn cancel_event(
        &self,
        write: WriteContext,
        event: EventId,
        _: String,
    ) -> BackendResult<Written<SaleState>> {
        self.move_sale(write, event, SaleAction::Cancel).await
    }

    async fn keep_names(&self, _: Context, _: Caller, _: EventId) -> BackendResult<()> {
        self.stub()
    }

    async fn count_recipients(
        &self,
        _: Context,
        _: Caller,
        _: EventId,
    ) -> BackendResult<Read<Recipients>> {
        self.stub()
    }

    async fn move_sale(
        &self,
        _: WriteContext,
        event: EventId,
        action: SaleAction,
    ) -> BackendResult<Written<SaleState>> {
        self.enter(&format!("move_sale {action:?}"))?;
        self.known(event)?;
        self.written(SaleState::Paused)
    }

    async fn block_seats(
        &self,
        _: WriteContext,
        _: EventId,
        seats: Vec<SeatIndex>,
        action: BlockAction,
        _: String,
    ) -> BackendResult<Written<Vec<HoldId>>> {
        self.enter(&format!("block_seats {action:?} {}", seats.len()))?;
        self.written(vec![HoldId(7)])
    }
}
