//! How fresh this node's state is, and the availability of many events at once.

use std::collections::BTreeMap;

use boxoffice_api::backend::{
    BackendResult, Context, EventAvailability, Freshness, Read, ReadPosition, Reads, Revision,
    SaleView, SeatMap,
};
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::command::EventStatus;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::money::{Currency, Money};
use boxoffice_macros::async_trait;

use crate::service::Service;

#[async_trait]
impl Reads for Service {
    fn catalog_applied(&self) -> u64 {
        self.groups.get(&CATALOG).map_or(0, |handle| handle.applied())
    }

    fn read_position(&self, event: EventId) -> ReadPosition {
        let (catalog, one) = self.applied_revision(CATALOG);
        let group = self.event_group(event);
        let (sale, other) = if self.has_group(group) {
            self.applied_revision(group)
        } else {
            (Revision { group: group.0, index: 0, ..catalog }, 0)
        };
        ReadPosition { catalog, sale, age_ms: one.max(other) }
    }

    async fn fresh_read_position(
        &self,
        cx: Context,
        event: EventId,
    ) -> BackendResult<ReadPosition> {
        let group = self.event_group(event);
        if !self.has_group(group) {
            let (catalog, age_ms) = self.fresh(cx, CATALOG).await?;
            return Ok(ReadPosition {
                catalog,
                sale: Revision { group: group.0, index: 0, ..catalog },
                age_ms,
            });
        }
        let ((catalog, one), (sale, other)) =
            futures::future::try_join(self.fresh(cx, CATALOG), self.fresh(cx, group)).await?;
        Ok(ReadPosition { catalog, sale, age_ms: one.max(other) })
    }

    async fn newer_seat_map(
        &self,
        cx: Context,
        event: EventId,
        after: u64,
    ) -> BackendResult<Option<Read<SeatMap>>> {
        self.seat_map_after(cx, event, Some(after)).await
    }

    async fn seat_map_as_of(
        &self,
        cx: Context,
        event: EventId,
        revision: Revision,
    ) -> BackendResult<Read<SeatMap>> {
        self.seat_map_as_of(cx, event, revision).await
    }

    async fn availability(
        &self,
        cx: Context,
        events: &[EventId],
    ) -> BackendResult<Vec<EventAvailability>> {
        if cx.freshness != Freshness::Local {
            self.fresh(cx, CATALOG).await?;
        }
        let listed: Vec<(EventId, Currency)> = {
            let catalog = self.replicas.catalog.read();
            let listed = events
                .iter()
                .filter_map(|event| catalog.event(*event))
                .filter(|found| found.status != EventStatus::Draft);
            listed.map(|found| (found.id, found.terms.currency)).collect()
        };
        let sale = |event| async move {
            if cx.freshness == Freshness::Local {
                Ok(self.sale_view(event))
            } else {
                self.newest_sale(cx, event).await
            }
        };
        let sales = futures::future::try_join_all(
            listed.iter().map(|(event, _)| *event).collect::<Vec<_>>().into_iter().map(sale),
        )
        .await?;
        let mut found = BTreeMap::new();
        for ((event, currency), sale) in listed.into_iter().zip(sales) {
            let Some(SaleView { stage, available, lent, capacity, from_price, .. }) = sale else {
                continue;
            };
            let from_price = from_price.map(|amount| Money { amount, currency });
            found.insert(
                event,
                EventAvailability {
                    event,
                    stage,
                    available,
                    has_lent: lent.is_some(),
                    capacity,
                    from_price,
                },
            );
        }
        Ok(events.iter().filter_map(|id| found.remove(id)).collect())
    }
}

impl Service {
    /// The revision of a group that this node has applied, and how old it may be in milliseconds.
    pub fn applied_revision(&self, group: GroupId) -> (Revision, u64) {
        let Some(handle) = self.groups.get(&group) else {
            return (Revision { incarnation: 0, group: group.0, index: 0 }, u64::MAX);
        };
        (
            Revision { incarnation: handle.incarnation(), group: group.0, index: handle.applied() },
            handle.age_ms(),
        )
    }
}
