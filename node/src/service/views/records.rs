//! Reads of events and orders that may be in memory or in the archive. A file that cannot be read
//! is an error, never "not found".

use std::sync::Arc;

use boxoffice_api::backend::{BackendResult, Context, Failure, Freshness, Read};
use boxoffice_ledger::ids::{EventId, OrderId, UserId};
use boxoffice_ledger::model::orders::Order;
use boxoffice_ledger::money::Currency;
use boxoffice_ledger::outcome::{Rejection, SeatOutcome};
use boxoffice_ledger::seats::{EventSale, SeatLedger, Stub};

use crate::archive::Unreadable;
use crate::archive::order_cache::PastOrder;
use crate::service::Service;
use crate::service::base::context::with_half_the_time;
use crate::service::base::writes::{Applied, unconfirmed};

/// An order with its event.
#[derive(Clone)]
pub struct FoundOrder {
    pub event: EventId,
    pub currency: Currency,
    pub order: Order,
}

/// Something that the ledger has in memory, or the stubs of the files that may have it.
enum Stored<T, S> {
    InMemory(T),
    Archived(S),
}

pub fn unreadable(why: Unreadable) -> Failure {
    Failure::ArchiveUnreadable { is_lost: why == Unreadable::Lost }
}

impl Service {
    /// Like [`Service::find`], for something that only an event in memory has. It loads no file, so
    /// anyone may cause it.
    ///
    /// # Errors
    /// [`Rejection::Archived`] if the event is archived.
    pub async fn find_in_memory<T>(
        &self,
        cx: Context,
        event: EventId,
        select: impl Fn(&SeatLedger) -> Option<T>,
    ) -> BackendResult<Option<Read<T>>> {
        let select = |ledger: &SeatLedger| {
            select(ledger).map(Some).or_else(|| ledger.stubs().archived(event).map(|_| None))
        };
        match self.find(cx, self.seats(event)?, select).await? {
            Some(Read { value: Some(value), revision, age_ms }) => {
                Ok(Some(Read { value, revision, age_ms }))
            }
            Some(Read { value: None, revision, .. }) => {
                Err(Failure::Rejected(Rejection::Archived, revision))
            }
            None => Ok(None),
        }
    }

    /// A copy of an event's sale, so that iterating over it does not delay apply. An archived event
    /// is loaded from its file, so this is not for anonymous callers.
    pub async fn frozen_sale(
        &self,
        cx: Context,
        event: EventId,
    ) -> BackendResult<Read<Arc<EventSale>>> {
        let select = |ledger: &SeatLedger| {
            ledger
                .frozen(event)
                .map(Stored::InMemory)
                .or_else(|| ledger.stubs().archived(event).cloned().map(Stored::Archived))
        };
        let Read { value, revision, age_ms } =
            self.find(cx, self.seats(event)?, select).await?.ok_or(Failure::NotFound("event"))?;
        let value = match value {
            Stored::InMemory(sale) => sale,
            Stored::Archived(stub) => self.load(cx, &stub).await?,
        };
        Ok(Read { value, revision, age_ms })
    }

    /// An order of a known event, as fresh as the context requires. It is not taken from the cache:
    /// a caller that goes on to change the order needs the file, and must know if that is lost.
    pub async fn order_of_event(
        &self,
        cx: Context,
        event: EventId,
        order: OrderId,
    ) -> BackendResult<Option<FoundOrder>> {
        let found = |sale: &EventSale| {
            Some(FoundOrder {
                event,
                currency: sale.terms().currency,
                order: sale.order(order)?.order,
            })
        };
        let select = |ledger: &SeatLedger| match ledger.stubs().archived(event) {
            Some(stub) => Stored::Archived(stub.clone()),
            None => Stored::InMemory(ledger.event(event).and_then(found)),
        };
        match self.read(cx, self.seats(event)?, select).await?.value {
            Stored::InMemory(found) => Ok(found),
            Stored::Archived(stub) => Ok(found(&*self.load(cx, &stub).await?)),
        }
    }

    /// An order of any event. The id of an order has the slot of its event, so only events in that
    /// slot are searched. If `buyer` bought the order, no other event's file is loaded.
    pub async fn find_order(
        &self,
        cx: Context,
        order: OrderId,
        buyer: Option<UserId>,
    ) -> BackendResult<Option<Read<FoundOrder>>> {
        let seats = self.seat_ledger(self.counts.of_event_slot(order.slot().number()))?;
        let mut searched = Vec::new();
        // Another node may have just created the order, so a quorum confirms that it does not
        // exist.
        for freshness in [cx.freshness, Freshness::Linearizable] {
            let select = |ledger: &SeatLedger| {
                let mut sales = ledger.events_in(order.slot());
                let found = sales.find_map(|sale| Some((sale, sale.order(order)?.order)));
                if let Some((sale, order)) = found {
                    return Stored::InMemory(FoundOrder {
                        event: sale.id(),
                        currency: sale.terms().currency,
                        order,
                    });
                }
                let is_candidate = |stub: &&Stub| !searched.contains(&stub.file.id);
                Stored::Archived(
                    ledger
                        .stubs()
                        .covering(order)
                        .filter(is_candidate)
                        .cloned()
                        .collect::<Vec<_>>(),
                )
            };
            let Read { value, revision, age_ms } =
                self.read(Context { freshness, ..cx }, seats, select).await?;
            let found = match value {
                Stored::InMemory(found) => Some(found),
                Stored::Archived(mut stubs) => {
                    if let Some(user) = buyer.filter(|_| !stubs.is_empty()) {
                        let bought = self
                            .ask_user(with_half_the_time(cx), user)
                            .event_of_order(user, order)
                            .await
                            .ok()
                            .and_then(|read| read.value);
                        stubs.retain(|stub| bought.is_none_or(|event| event == stub.event));
                    }
                    searched.extend(stubs.iter().map(|stub| stub.file.id));
                    let found = Box::pin(self.past_order(cx, order, &stubs)).await?;
                    found.map(|(event, past)| FoundOrder {
                        event,
                        currency: past.currency,
                        order: past.order,
                    })
                }
            };
            if let Some(value) = found {
                return Ok(Some(Read { value, revision, age_ms }));
            }
        }
        Ok(None)
    }

    /// An order of one of these archived events, from the cache or from their files.
    pub async fn past_order(
        &self,
        cx: Context,
        order: OrderId,
        archived: &[Stub],
    ) -> BackendResult<Option<(EventId, PastOrder)>> {
        if archived.is_empty() {
            return Ok(None);
        }
        if let Some((stub, found)) = self.past_events.cached_order(order, archived).await {
            return Ok(Some((stub.event, found)));
        }

        let mut outcome = Ok(None);
        for stub in archived {
            match self.load(cx, stub).await {
                Ok(sale) => {
                    let Some(view) = sale.order(order) else { continue };
                    let found = PastOrder::of(&sale, &view.order);
                    self.past_events.cache_orders(stub.file.id, sale);
                    return Ok(Some((stub.event, found)));
                }
                // The order may be in the next file.
                Err(failure) => outcome = Err(failure),
            }
        }
        outcome
    }

    async fn load(&self, cx: Context, stub: &Stub) -> BackendResult<Arc<EventSale>> {
        let codec = self.seats(stub.event)?.read().archive_codec();
        let replicas = self.other_replicas(self.event_group(stub.event));
        let loaded = tokio::time::timeout_at(
            cx.deadline.into(),
            Box::pin(self.past_events.load(stub, codec, &replicas)),
        )
        .await;
        loaded.map_err(|_elapsed| Failure::Overloaded(1_000))?.map_err(unreadable)
    }

    /// A view of an event's sale after a write.
    pub async fn read_after_write<T>(
        &self,
        cx: Context,
        event: EventId,
        applied: &Applied<SeatOutcome>,
        select: impl Fn(&EventSale) -> Option<T>,
    ) -> BackendResult<T> {
        let fresh = Context { freshness: Freshness::AtLeast(applied.revision), ..cx };
        let sale = self.frozen_sale(fresh, event).await.map_err(unconfirmed)?;
        select(&sale.value).ok_or(Failure::Unknown)
    }
}
