//! The state of sales, as events show it. Lists use this node's replica of a sale, or else the
//! catalog's copy, which is about a second old. The page of one event asks a replica.

use std::time::{Duration, Instant};

use boxoffice_api::backend::{
    BackendResult, BundleOffer, Caller, Context, EventView, Failure, Freshness, HoldView, LentView,
    ManagedEvent, Progress, Read, SaleRound, SaleStage, SaleView,
};
use boxoffice_api::wire::{Rfc3339, Text};
use boxoffice_ledger::command::{Event, EventStatus, Lent, SaleSummary};
use boxoffice_ledger::ids::{EventId, HoldId};
use boxoffice_ledger::outcome::Rejection;
use boxoffice_ledger::seats::{EventSale, SeatLedger};
use boxoffice_ledger::states::SaleState;
use boxoffice_ledger::time::Timestamp;

use crate::service::Service;
use crate::service::base::replies::Figures;

/// How long a page waits for another shard before it shows the catalog's copy.
const REPLICA_TIME: Duration = Duration::from_secs(1);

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

    /// The sale of an event from a replica. If none responds, and the context allows it, this falls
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
            if may_be_old { cx.deadline.min(Instant::now() + REPLICA_TIME) } else { cx.deadline };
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

    /// The bundles of a date whose sale has not ended. Their figures are the catalog's, so that the
    /// date's page depends on no other group.
    pub(super) fn bundle_offers(&self, date: EventId) -> Vec<BundleOffer> {
        let catalog = self.replicas.catalog.read();
        let published: Vec<_> = catalog
            .bundles_of(date)
            .filter(|bundle| bundle.status == EventStatus::Published)
            .filter_map(|bundle| {
                let dates = catalog.dates_of(bundle).into_iter();
                let count = dates.filter(|date| date.status == EventStatus::Published).count();
                Some((catalog.shared_event(bundle.id)?, catalog.summary(bundle.id)?.clone(), count))
            })
            .collect();
        drop(catalog);
        published
            .into_iter()
            .filter(|(_, summary, _)| summary.capacity > 0)
            .map(|(event, summary, date_count)| BundleOffer {
                event,
                date_count,
                sale: self.sale_of(summary, 0),
            })
            .filter(|offer| !matches!(offer.sale.stage, SaleStage::Closed | SaleStage::Cancelled))
            .collect()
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
            from_bundles: _,
            lent,
        } = summary;
        let lent = lent.and_then(|Lent { count, bundle }| {
            let until = Rfc3339(self.bundle_terms(bundle)?.until);
            Some(LentView { count, bundle: Text(bundle), until })
        });
        let (stage, until) = SaleStage::at(state, opens_at, self.sale_end(event), self.clock());
        SaleView {
            index,
            stage,
            until,
            round: None,
            has_queue,
            presale,
            available,
            lent,
            held,
            sold,
            capacity,
            seats,
            from_price,
            prices,
            has_dynamic_pricing,
        }
    }

    /// When the sale of an event ends. Locks the catalog, so no ledger of events may be locked.
    pub fn sale_end(&self, event: EventId) -> Timestamp {
        self.replicas.catalog.read().event(event).map_or(Timestamp(u64::MAX), Event::sales_end)
    }

    /// Whether the sale of an event is over.
    pub fn is_over(&self, event: EventId) -> bool {
        let end = self.sale_end(event);
        let now = self.clock();
        self.seats(event).is_ok_and(|replica| {
            replica
                .read()
                .event(event)
                .is_some_and(|sale| check_sale_not_over(sale, end, now).is_err())
        })
    }

    /// A hold with the progress of its payment. Another buyer's hold is `NotFound`.
    pub async fn own_hold(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
        hold: HoldId,
    ) -> BackendResult<Read<HoldView>> {
        let select = |ledger: &SeatLedger| {
            let payment = ledger.order_of_hold(event, hold).and_then(Progress::of);
            Some(HoldView { hold: ledger.hold(event, hold)?, payment })
        };
        let found = self.find(cx, self.seats(event)?, select).await?;
        found.filter(|found| found.value.hold.user == caller.user).ok_or(Failure::NotFound("hold"))
    }
}

/// Fails once the sale is over.
pub fn check_sale_not_over(
    sale: &EventSale,
    end: Timestamp,
    now: Timestamp,
) -> Result<(), Rejection> {
    let state = match stage(sale, end, now) {
        SaleStage::Closed => SaleState::Closed,
        SaleStage::Cancelled => SaleState::Cancelled,
        _ => return Ok(()),
    };
    Err(Rejection::SaleNotOpen { state, opens_at: None })
}

/// The stage of a sale that ends at this time.
pub fn stage(sale: &EventSale, end: Timestamp, now: Timestamp) -> SaleStage {
    SaleStage::at(sale.state(), sale.terms().opens_at, end, now).0
}
