//! Events with their venues and performers, their seating plans, and their seat maps.

use std::sync::Arc;

use boxoffice_api::backend::{
    BackendResult, BundleDate, Caller, Context, EventView, Failure, Freshness, Read, SaleRound,
    SaleStage, SeatMap, SectionCount,
};
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::{Event, EventStatus, Role};
use boxoffice_ledger::ids::{EventId, PlanHash};
use boxoffice_ledger::model::plan::PlanIndex;

use crate::service::Service;

impl Service {
    /// An event with its newest sale. A draft is `NotFound`, unless the caller manages events.
    pub async fn visible_event(
        &self,
        cx: Context,
        caller: Option<Caller>,
        id: EventId,
    ) -> BackendResult<Read<EventView>> {
        let found =
            self.find(cx, &self.replicas.catalog, |catalog| self.listing(catalog, id)).await?;
        let may_see = |event: &Event| {
            event.status != EventStatus::Draft
                || caller.is_some_and(|caller| caller.role >= Role::Coordinator)
        };
        let visible =
            found.filter(|found| may_see(&found.value.event)).ok_or(Failure::NotFound("event"))?;
        let sale = self.newest_sale(cx, id).await?;
        Ok(visible.map(|view| EventView { sale, bundles: self.bundle_offers(id), ..view }))
    }

    /// An event with its venue and performers, without its sale.
    pub fn listing(&self, catalog: &CatalogLedger, id: EventId) -> Option<EventView> {
        let event = catalog.shared_event(id)?;
        let venue = catalog.shared_venue(event.venue)?;
        let performers =
            event.performers.iter().filter_map(|id| catalog.shared_performer(*id)).collect();
        let date = |id: &EventId| {
            let event = catalog.shared_event(*id)?;
            Some(BundleDate { venue: catalog.shared_venue(event.venue)?, event })
        };
        let mut dates: Vec<_> =
            event.bundle().into_iter().flat_map(|terms| &terms.dates).filter_map(date).collect();
        dates.sort_by_key(|date| date.event.expected_start());
        Some(EventView {
            sale: None,
            event,
            venue,
            performers,
            dates,
            bundles: Vec::new(),
            media_base: self.images.base(),
        })
    }

    /// The event of a sale. It exists, so a catalog that lacks it is behind.
    pub fn view_of_sale(&self, event: EventId) -> BackendResult<EventView> {
        self.listing(&self.replicas.catalog.read(), event).ok_or(Failure::NoQuorum(1_000))
    }

    /// A seating plan. A quorum confirms that there is none.
    pub async fn find_layout(&self, cx: Context, hash: PlanHash) -> BackendResult<Arc<PlanIndex>> {
        let found =
            self.find(cx, &self.replicas.catalog, |catalog| catalog.plan(hash).cloned()).await?;
        found.map(|found| found.value).ok_or(Failure::NotFound("layout"))
    }

    /// The seats of an event in any shard.
    pub async fn current_seat_map(&self, cx: Context, id: EventId) -> BackendResult<Read<SeatMap>> {
        self.seat_map_after(cx, id, None).await?.ok_or(Failure::NotFound("event"))
    }

    /// The seats of an event in any shard, unless the replica that is asked has applied nothing
    /// after this index.
    pub async fn seat_map_after(
        &self,
        cx: Context,
        id: EventId,
        after: Option<u64>,
    ) -> BackendResult<Option<Read<SeatMap>>> {
        let Read { value: Some(sale), revision, age_ms } =
            self.ask_event(cx, id).seat_states(id, after).await?
        else {
            return Ok(None);
        };
        let index =
            self.find_layout(Context { freshness: Freshness::Local, ..cx }, sale.layout).await?;
        let plan = index.plan();
        let names = plan
            .sections
            .iter()
            .map(|section| &section.name)
            .chain(plan.areas.iter().map(|area| &area.name));
        let counts = names
            .zip(sale.counts)
            .map(|(name, count)| SectionCount {
                section: name.clone(),
                available: count.available,
                held: count.held,
                sold: count.sold,
                capacity: count.total(),
            })
            .collect();
        let value = SeatMap {
            event: id,
            layout: sale.layout,
            states: Vec::from(sale.states).into(),
            counts,
            prices: sale.prices,
            price_versions: sale.price_versions,
            tiers: sale.tiers,
            currency: sale.currency,
            state: sale.state,
            stage: SaleStage::at(sale.state, sale.opens_at, self.sale_end(id), self.clock()),
            round: sale.round.map(|number| SaleRound { incarnation: revision.incarnation, number }),
            index,
        };
        Ok(Some(Read { value, revision, age_ms }))
    }
}
