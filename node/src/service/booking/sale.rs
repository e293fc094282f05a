//! The state of sales, as events show it. Lists use this node's replica of a sale, or else the
//! catalog's copy, which is about a second old. The page of one event asks a holder.

use std::time::{Duration, Instant};

use boxoffice_api::backend::{
    BackendResult, Context, EventView, Freshness, ManagedEvent, Read, SaleRound, SaleStage,
    SaleView,
};
use boxoffice_ledger::command::{EventStatus, SaleSummary};
use boxoffice_ledger::ids::EventId;

use crate::service::Service;
use crate::service::shards::Figures;

/// How long a page waits for another shard before it shows the catalog's copy.
const HOLDER_TIME: Duration = Duration::from_secs(1);

impl Service {
    /// Whether seats of an event can be held now.
    pub fn can_be_held(&self, id: EventId) -> bool {
        self.sale_view(id).is_some_and(|sale| sale.stage == SaleStage::OnSale && sale.available > 0)
    }

    /// Whether the sale of an event opens at a published time that is still to come.
    pub fn is_scheduled(&self, id: EventId) -> bool {
        self.sale_view(id).is_some_and(|sale| sale.stage == SaleStage::Scheduled)
    }

    /// An event with its venue, performers and sale, as far as this node knows.
    pub fn event_view(&self, id: EventId) -> Option<EventView> {
        let view = self.listing(&self.replicas.catalog.read(), id)?;
        Some(EventView { sale: self.sale_view(id), ..view })
    }

    /// The sale of an event as far as this node knows, without its round.
    pub fn sale_view(&self, id: EventId) -> Option<SaleView> {
        let group = self.event_group(id);
        let replica = self.replicas.events.get(&group).filter(|_| !self.is_halted(group));
        let (summary, index) = match replica {
            Some(replica) => {
                let ledger = replica.read();
                (ledger.summary(id)?, replica.index())
            }
            None => (self.replicas.catalog.read().summary(id)?.clone(), 0),
        };
        Some(self.sale_of(summary, index))
    }

    /// The sale of an event from a holder. If none responds, and the context allows it, this falls
    /// back to [`Service::sale_view`].
    pub async fn newest_sale(&self, cx: Context, id: EventId) -> BackendResult<Option<SaleView>> {
        if self
            .replicas
            .catalog
            .read()
            .event(id)
            .is_none_or(|event| event.status == EventStatus::Draft)
        {
            return Ok(None);
        }

        let group = self.event_group(id);
        let may_be_old = !cx.freshness.is_linearizable()
            && cx.freshness.at_least().all(|revision| revision.group != group.0);
        let deadline =
            if may_be_old { cx.deadline.min(Instant::now() + HOLDER_TIME) } else { cx.deadline };
        match self.ask(Context { deadline, ..cx }, group).sale(id).await {
            Ok(Read { value, revision, .. }) => Ok(value.map(|facts| SaleView {
                round: facts
                    .round
                    .map(|number| SaleRound { incarnation: revision.incarnation, number }),
                ..self.sale_of(facts.summary, revision.index)
            })),
            Err(_) if may_be_old => Ok(self.sale_view(id)),
            Err(failure) => Err(failure),
        }
    }

    /// An event with its revenue and its open incidents.
    pub async fn with_figures(
        &self,
        cx: Context,
        id: EventId,
    ) -> BackendResult<Option<ManagedEvent>> {
        let Some(view) = self.listing(&self.replicas.catalog.read(), id) else { return Ok(None) };
        let figures =
            self.ask_event(Context { freshness: Freshness::Local, ..cx }, id).figures(id).await?;
        let Figures { summary, revenue, failed_refunds, open_disputes } = figures.value;
        let sale = summary.map(|summary| self.sale_of(summary, figures.revision.index));
        Ok(Some(ManagedEvent {
            view: EventView { sale, ..view },
            revenue,
            failed_refunds,
            open_disputes,
        }))
    }

    /// Locks the catalog. `index` is that of the summary in the log of its group.
    fn sale_of(&self, summary: SaleSummary, index: u64) -> SaleView {
        let SaleSummary {
            event,
            available,
            from_price,
            sold,
            held,
            capacity,
            seats,
            state,
            opens_at,
            has_queue,
            presale,
            prices,
            has_dynamic_pricing,
        } = summary;
        let (stage, until) = SaleStage::at(state, opens_at, self.sale_end(event), self.clock());
        SaleView {
            index,
            stage,
            until,
            round: None,
            has_queue,
            presale,
            available,
            held,
            sold,
            capacity,
            seats,
            from_price,
            prices,
            has_dynamic_pricing,
        }
    }
}
