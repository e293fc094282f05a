//! How fresh this node's state is, and the availability of many events at once.

use std::collections::BTreeMap;

use async_trait::async_trait;
use boxoffice_api::backend::{BackendResult, Context, EventAvailability, Read, ReadPosition, Reads, Revision, SaleStage, SeatMap};
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::command::EventStatus;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::money::Money;

use super::Service;

#[async_trait]
impl Reads for Service {
    fn read_position(&self, event: EventId) -> ReadPosition {
        let ((catalog, one), (sale, other)) = (self.applied_revision(CATALOG), self.applied_revision(self.event_group(event)));
        ReadPosition { catalog, sale, age_ms: one.max(other) }
    }

    async fn fresh_read_position(&self, cx: Context, event: EventId) -> BackendResult<ReadPosition> {
        let group = self.event_group(event);
        let ((catalog, one), (sale, other)) = futures::future::try_join(self.fresh(cx, CATALOG), self.fresh(cx, group)).await?;
        Ok(ReadPosition { catalog, sale, age_ms: one.max(other) })
    }

    async fn seat_map_as_of(&self, cx: Context, event: EventId, revision: Revision) -> BackendResult<Read<SeatMap>> {
        self.seat_map_as_of(cx, event, revision).await
    }

    async fn availability(&self, cx: Context, events: &[EventId]) -> BackendResult<Vec<EventAvailability>> {
        let (mut by_group, mut ends, now) = (BTreeMap::<GroupId, Vec<EventId>>::new(), BTreeMap::new(), self.clock());
        {
            let catalog = self.catalog.read();
            for &event in events {
                if let Some(found) = catalog.event(event).filter(|found| found.status != EventStatus::Draft) {
                    ends.insert(event, found.sales_end());
                    by_group.entry(self.event_group(event)).or_default().push(event);
                }
            }
        }
        let mut found = BTreeMap::new();
        for (group, events) in by_group {
            self.fresh(cx, group).await?;
            let Some(replica) = self.events.get(&group) else { continue };
            let ledger = replica.read();
            for id in events {
                let Some(sale) = ledger.event(id) else { continue };
                let (totals, currency) = (sale.totals(), sale.terms().currency);
                let from_price = sale.from_price().map(|amount| Money { amount, currency });
                let (available, capacity) = (totals.available, totals.total());
                let end = ends.get(&id).copied().unwrap_or(now);
                let (stage, _) = SaleStage::at(sale.state(), sale.terms().opens_at, end, now);
                found.insert(id, EventAvailability { event: id, stage, available, capacity, from_price });
            }
        }
        Ok(events.iter().filter_map(|id| found.remove(id)).collect())
    }
}

impl Service {
    /// The revision of a group that this node has applied, and how old it may be in milliseconds.
    fn applied_revision(&self, group: GroupId) -> (Revision, u64) {
        let Some(handle) = self.groups.get(&group) else {
            return (Revision { incarnation: 0, group: group.0, index: 0 }, u64::MAX);
        };
        (Revision { incarnation: handle.incarnation(), group: group.0, index: handle.applied() }, handle.age_ms())
    }
}
