//! How fresh this node's state is, and the availability of many events at once.

use std::collections::{BTreeMap, BTreeSet};

use async_trait::async_trait;
use boxoffice_api::backend::{BackendResult, Context, EventAvailability, Read, ReadPosition, Reads, Revision, SaleView, SeatMap};
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::command::EventStatus;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::money::{Currency, Money};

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
        let listed: Vec<(EventId, Currency)> = {
            let catalog = self.catalog.read();
            let listed = events.iter().filter_map(|event| catalog.event(*event)).filter(|found| found.status != EventStatus::Draft);
            listed.map(|found| (found.id, found.terms.currency)).collect()
        };
        for group in listed.iter().map(|(event, _)| self.event_group(*event)).collect::<BTreeSet<GroupId>>() {
            self.fresh(cx, group).await?;
        }
        let mut found = BTreeMap::new();
        for (event, currency) in listed {
            let Some(SaleView { stage, available, capacity, from_price, .. }) = self.sale_view(event) else { continue };
            let from_price = from_price.map(|amount| Money { amount, currency });
            found.insert(event, EventAvailability { event, stage, available, capacity, from_price });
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
