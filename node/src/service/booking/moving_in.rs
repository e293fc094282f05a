//! A house moves in. Every step can be repeated, so a second request continues an interrupted one.
//!
//! ```text
//!  matching     finds the ticket of an earlier import for each row
//!  comparison   finds what a file changes, and what it lacks
//!  orders       writes the difference
//!  guests       gives each order and each subscriber a guest
//!  names        stores the names on imported tickets
//!  subscribers  turns a list into renewals
//! ```

mod comparison;
mod guests;
mod matching;
mod names;
mod orders;
mod subscribers;

use boxoffice_api::backend::{
    BackendResult, Caller, Context, Failure, ImportSetting, ImportedBuyers, ListedRenewals,
    MovingIn, OrderImport, OrderImportReport, Read, WriteContext, Written,
};
use boxoffice_api::lists::subscribers::ListedPlace;
use boxoffice_ledger::accounts::{AccountLedger, IMPORT_BATCH_MAX};
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::{
    AccountCommand, EventStatus, ImportAction, ImportCommand, SeatCommand,
};
use boxoffice_ledger::ids::{EventId, OrderId, UserId};
use boxoffice_ledger::limits::REFUND_ORDERS_MAX;
use boxoffice_ledger::model::orders::Order;
use boxoffice_ledger::money::Money;
use boxoffice_ledger::time::Timestamp;
use boxoffice_macros::async_trait;

use crate::new_id;
use crate::service::Service;
use crate::service::base::context::linearizable;
use crate::service::base::groups::by_group;
use crate::service::base::input::part_of;

#[async_trait]
impl MovingIn for Service {
    async fn import_orders(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
        import: OrderImport,
    ) -> BackendResult<Read<OrderImportReport>> {
        self.import_sold(without_key(cx, caller), event, import).await
    }

    async fn import_setting(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
    ) -> BackendResult<ImportSetting> {
        let known = self.event_to_manage(cx, caller, event).await?;
        if known.status == EventStatus::Draft {
            return Ok(ImportSetting::default());
        }
        let names = |catalog: &CatalogLedger| {
            let city = catalog.venue(known.venue).map(|venue| &venue.city);
            let near = catalog.venues().filter(|venue| Some(&venue.city) == city);
            let events = near.flat_map(|venue| catalog.events_at(venue.id));
            events.map(|event| event.name.clone()).collect()
        };
        let event_names = self.read(cx, &self.replicas.catalog, names).await?.value;
        let choices = self.frozen_sale(cx, event).await?.value.import_choices().cloned().collect();
        Ok(ImportSetting { choices, event_names })
    }

    async fn imported_buyers(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
    ) -> BackendResult<Read<ImportedBuyers>> {
        self.event_to_manage(cx, caller, event).await?;
        Ok(self.orders_to_mail(cx, event).await?.map(|(_, buyers)| buyers))
    }

    /// A request id covers the same orders in a retry, unless an import comes in between.
    async fn mail_imported(
        &self,
        write: WriteContext,
        event: EventId,
    ) -> BackendResult<Written<ImportedBuyers>> {
        self.event_to_manage(write.cx, write.caller, event).await?;
        let Read { value: (orders, value), revision, .. } =
            self.orders_to_mail(write.cx, event).await?;
        self.ask_event(write.renewed().cx, event).await_deliveries().await?;
        let mut replayed = !orders.is_empty();
        for (group, orders) in by_group(orders, |(user, _)| self.user_group(*user)) {
            for (nth, orders) in orders.chunks(IMPORT_BATCH_MAX).enumerate() {
                let WriteContext { cx, request, .. } = part_of(write.renewed(), &nth.to_string());
                let mail = ImportCommand::Mail { request, event, orders: orders.to_vec() };
                let applied =
                    self.write::<AccountLedger>(cx, group, &AccountCommand::Import(mail)).await?;
                applied.check()?;
                replayed &= applied.replayed;
            }
        }
        Ok(Written { value, revision, replayed })
    }

    async fn record_imported_paid(
        &self,
        write: WriteContext,
        event: EventId,
    ) -> BackendResult<Written<(usize, Money)>> {
        let cx = linearizable(write.cx);
        let currency = self.event_to_manage(cx, write.caller, event).await?.terms.currency;
        let Read { value: sale, mut revision, .. } = self.frozen_sale(cx, event).await?;
        let debts = move || {
            let owing = sale.orders().filter(|order| order.import.is_some() && order.owed() > 0);
            owing.map(|order| (order.id, order.owed())).unzip()
        };
        let (orders, amounts): (Vec<OrderId>, Vec<u64>) = self.scan_sale(cx, debts).await?;
        for orders in orders.chunks(REFUND_ORDERS_MAX) {
            let action =
                ImportAction::RecordPaid { staff: write.caller.user, orders: orders.to_vec() };
            let command = SeatCommand::Import { event, action };
            revision = self.staff_write(write.renewed(), event, command).await?.revision;
        }
        let value = (orders.len(), Money { amount: amounts.iter().sum(), currency });
        Ok(Written { value, revision, replayed: false })
    }

    async fn renew_listed(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
        places: Vec<ListedPlace>,
        expires_at: Option<Timestamp>,
    ) -> BackendResult<Read<ListedRenewals>> {
        self.renew_from_list(without_key(cx, caller), event, places, expires_at).await
    }
}

impl Service {
    /// The imported orders whose buyers have an address, and still hold one of the tickets.
    async fn orders_to_mail(
        &self,
        cx: Context,
        event: EventId,
    ) -> BackendResult<Read<(Vec<(UserId, OrderId)>, ImportedBuyers)>> {
        let Read { value: sale, revision, age_ms } =
            self.frozen_sale(linearizable(cx), event).await?;
        sale.check_takes_import().map_err(|refusal| Failure::Rejected(refusal, revision))?;
        let held = move || {
            let is_held = |order: &&Order| {
                let mut valid = order.old_tickets().filter(|(_, ticket, _)| !ticket.void);
                valid.any(|(id, ..)| sale.holder_of(order, id) == order.user)
            };
            Vec::from_iter(sale.orders().filter(is_held).map(|order| (order.user, order.id)))
        };
        let mut orders = self.scan_sale(cx, held).await?;
        let users = orders.iter().map(|(user, _)| *user).collect();
        let people = self.current_people(cx.renewed(), users).await?;
        let all = orders.len();
        orders.retain(|(user, _)| people.get(user).is_some_and(|buyer| !buyer.email.is_empty()));
        let buyers =
            ImportedBuyers { recipients: orders.len(), without_address: all - orders.len() };
        Ok(Read { value: (orders, buyers), revision, age_ms })
    }
}

/// The context for commands that need no request id, because a repeat changes nothing.
fn without_key(cx: Context, caller: Caller) -> WriteContext {
    let request = new_id::request(b"import", new_id::entropy(), &[]);
    WriteContext { cx: linearizable(cx), caller, request }
}
