//! The fake's changes and webhooks: five changes in two groups, and one failed delivery.

use boxoffice_ledger::model::change::{ChangeId, EventChange, TicketChange};
use boxoffice_ledger::model::webhooks::WebhookDelivery;
use boxoffice_ledger::states::OrderState;
use boxoffice_macros::async_trait;
use tokio::sync::watch;

use super::*;

pub fn webhook_id() -> WebhookId {
    WebhookId::new(1_790_000_000_000, Slot::new(0), 4)
}

/// All changes, ordered by group.
fn all() -> Vec<ChangeView> {
    let event = event_id();
    let user = UserId::new(5, Slot::new(1), 7);
    let order = OrderId::for_tickets(1_790_000_000_000, Slot::new(9), 1 << 20);
    let changes = [
        (0, 5, 0, Change::CatalogEvent { event, what: EventChange::Published }),
        (
            GROUP,
            7,
            0,
            Change::Seats {
                event,
                seats: vec![SeatIndex(3)],
                from: SeatState::Pinned,
                state: SeatState::Sold,
            },
        ),
        (GROUP, 7, 1, Change::Order { event, order, user, state: OrderState::Confirmed }),
        (
            GROUP,
            7,
            3,
            Change::Ticket {
                event,
                ticket: TicketId::of_order(order, 0),
                user,
                what: TicketChange::Issued,
            },
        ),
        (GROUP, 9, 0, Change::Sale { event, from: SaleState::OnSale, state: SaleState::Paused }),
    ];
    let view = |(group, index, number, change)| {
        let id = ChangeId { group, index, number };
        ChangeView { id, at: EXPIRES, change, currency: Some(euro()) }
    };
    changes.into_iter().map(view).collect()
}

#[async_trait]
impl ChangeFeed for Fake {
    async fn changes(
        &self,
        _: Context,
        _: Caller,
        filter: &ChangeFilter,
        after: &After,
        limit: usize,
    ) -> BackendResult<ChangePage> {
        self.enter(&format!("changes {filter:?} {after:?} {limit}"))?;
        let start: Vec<ChangeId> =
            [0, GROUP].map(|group| ChangeId { group, index: 0, number: 0 }).to_vec();
        let seen = |id: ChangeId| match after {
            After::Oldest => false,
            After::Newest => true,
            After::Places(places) => {
                places.iter().any(|place| place.group == id.group && *place >= id)
            }
        };
        let mut items: Vec<ChangeView> = all().into_iter().filter(|item| !seen(item.id)).collect();
        let is_end = items.len() <= limit;
        items.truncate(limit);
        let last = |group: u32| items.iter().rev().map(|item| item.id).find(|id| id.group == group);
        let next = start.iter().map(|place| last(place.group).unwrap_or(*place)).collect();
        Ok(ChangePage { start, items, next, is_end })
    }

    fn subscribe_changes(&self) -> watch::Receiver<u64> {
        watch::channel(0).1
    }
}

#[async_trait]
impl WebhookAdmin for Fake {
    async fn create_webhook(
        &self,
        _: WriteContext,
        _: WebhookInput,
    ) -> BackendResult<Written<WebhookView>> {
        self.stub()
    }

    async fn webhooks(&self, _: Context, _: Caller) -> BackendResult<Read<Vec<WebhookView>>> {
        self.stub()
    }

    async fn webhook(
        &self,
        _: Context,
        _: Caller,
        _: WebhookId,
    ) -> BackendResult<Read<WebhookView>> {
        self.stub()
    }

    async fn change_webhook(
        &self,
        _: WriteContext,
        _: WebhookId,
        _: WebhookPatch,
    ) -> BackendResult<Written<WebhookView>> {
        self.stub()
    }

    async fn rotate_webhook(
        &self,
        _: WriteContext,
        _: WebhookId,
    ) -> BackendResult<Written<WebhookView>> {
        self.stub()
    }

    async fn delete_webhook(&self, _: WriteContext, _: WebhookId) -> BackendResult<Written<()>> {
        self.stub()
    }

    async fn test_webhook(&self, _: Context, _: Caller, _: WebhookId) -> BackendResult<Replayed> {
        self.stub()
    }

    async fn replay_webhook(
        &self,
        _: WriteContext,
        _: WebhookId,
        _: Replay,
    ) -> BackendResult<Replayed> {
        self.stub()
    }

    async fn deliveries(
        &self,
        cx: Context,
        _: Caller,
        _: WebhookId,
    ) -> BackendResult<Read<Vec<DeliveryView>>> {
        self.enter("deliveries")?;
        let error = "no connection".to_owned();
        let delivery = WebhookDelivery {
            message: "chg_3_7_1".into(),
            kind: "order.confirmed".into(),
            at: EXPIRES,
            attempts: 3,
            status: 0,
            error,
        };
        self.read(cx, vec![DeliveryView { delivery, next_try: Some(EXPIRES) }])
    }
}
