//! The search for a buyer's orders in all events. User groups have the orders of an address, an id
//! names the group of its order, and a receipt number its event. Only a number that none of these
//! finds is looked for in all sales in memory, as that of another system.

use std::cmp::Reverse;

use boxoffice_api::backend::{
    BackendResult, Context, Failure, OrderMatch, OrderSearch, Page, PrintedNumber, Read,
};
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::{Event, OrderRecord};
use boxoffice_ledger::ids::OrderId;
use boxoffice_ledger::model::orders::{Receipt, order_of};
use futures::future::try_join_all;

use crate::new_id;
use crate::service::Service;
use crate::service::base::pages::page_of;

impl Service {
    pub(super) async fn orders_in_house(
        &self,
        cx: Context,
        search: OrderSearch,
        after: Option<OrderId>,
        limit: usize,
    ) -> BackendResult<Read<Page<OrderMatch>>> {
        let Read { value: orders, revision, age_ms } = match search {
            OrderSearch::Email(email) => self.orders_at(cx, email, after, limit + 1).await?,
            OrderSearch::Number(text) => {
                self.orders_with_number(cx, &text, after, limit + 1).await?
            }
        };
        let with_event =
            |order: OrderRecord| Ok(OrderMatch { event: self.view_of_sale(order.event)?, order });
        let matches = orders.into_iter().map(with_event).collect::<BackendResult<_>>()?;
        let value = page_of(matches, limit, |one: &OrderMatch| one.order.id.to_string());
        Ok(Read { value, revision, age_ms })
    }

    /// At least the `limit` newest orders. Several events can have one number of another system.
    async fn orders_with_number(
        &self,
        cx: Context,
        text: &str,
        after: Option<OrderId>,
        limit: usize,
    ) -> BackendResult<Read<Vec<OrderRecord>>> {
        if let Some(number) = PrintedNumber::read(text) {
            let own = self.order_with_number(cx, number).await?;
            if own.value.is_some() {
                return Ok(own.map(Vec::from_iter));
            }
        }
        let ask = |group| self.ask(cx, group).orders_with_old_number(text.into(), after, limit);
        let reads = try_join_all(self.counts.event_groups().map(ask)).await?;
        let joined = reads.into_iter().reduce(|mut all, read| {
            all.value.extend(read.value);
            all
        });
        let mut found = joined.ok_or(Failure::NotFound("group"))?;
        found.value.sort_by_key(|order| Reverse(order.id));
        Ok(found)
    }

    async fn order_with_number(
        &self,
        cx: Context,
        number: PrintedNumber,
    ) -> BackendResult<Read<Option<OrderRecord>>> {
        let order = match number {
            PrintedNumber::Order(order) => order,
            PrintedNumber::Ticket(ticket) => order_of(ticket).0,
            PrintedNumber::Receipt(receipt) => return self.order_of_receipt(cx, receipt).await,
        };
        self.ask(cx, self.counts.of_event_slot(order.slot().number())).order_record(order).await
    }

    async fn order_of_receipt(
        &self,
        cx: Context,
        receipt: Receipt,
    ) -> BackendResult<Read<Option<OrderRecord>>> {
        let has_prefix =
            |event: &&Event| event.provisioned && event.terms.receipt_prefix == receipt.prefix;
        let select = |catalog: &CatalogLedger| catalog.events().find(has_prefix).map(|one| one.id);
        let found = self.read(self.for_catalog(cx), &self.replicas.catalog, select).await?;
        match found.value {
            Some(event) => self.ask_event(cx, event).order_with_receipt(event, receipt).await,
            None => Ok(found.map(|_| None)),
        }
    }

    /// At least the `limit` newest orders of an address. Its guests are in the group of the
    /// address. So is its account, unless that began with another address. The account's guests
    /// count too, whichever address they have.
    async fn orders_at(
        &self,
        cx: Context,
        email: String,
        after: Option<OrderId>,
        limit: usize,
    ) -> BackendResult<Read<Vec<OrderRecord>>> {
        let owner = self.account_at(cx, &email).await?;
        let account = owner.as_ref().map(|account| account.id);
        let ask = |group| self.ask(cx, group).orders_at(email.clone(), account, after, limit);
        let home = self.user_slot_group(new_id::slot_of_email(&email));
        let mut found = ask(home).await?;
        if let Some(other) = account.map(|user| self.user_group(user)).filter(|own| *own != home) {
            found.value.extend(ask(other).await?.value);
        }
        if let Some(owner) = owner.filter(|owner| owner.moved) {
            found.value.extend(self.orders_of_guests(cx, &owner, after, limit).await?);
        }
        found.value.sort_by_key(|order| Reverse(order.id));
        found.value.dedup_by_key(|order| order.id);
        Ok(found)
    }
}
