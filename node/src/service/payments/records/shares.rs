//! What bundles would refund if one of their dates were cancelled, and what they still owe for it.

use boxoffice_api::backend::{BackendResult, Context, Read, ShareQuote};
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::{Event, EventStatus};
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::model::orders::ShareTotals;

use crate::service::Service;

impl Service {
    /// Fails if a bundle cannot be read, because a part of the sum would mislead.
    pub(in crate::service::payments) async fn shares_of_date(
        &self,
        cx: Context,
        date: EventId,
    ) -> BackendResult<Read<Vec<ShareQuote>>> {
        let has_sale = |one: &&Event| one.provisioned;
        let select = |catalog: &CatalogLedger| {
            Vec::from_iter(catalog.bundles_of(date).filter(has_sale).map(|bundle| bundle.id))
        };
        let bundles = self.read(self.for_catalog(cx), &self.replicas.catalog, select).await?;

        let is_cancelled = self.view_of_sale(date)?.event.status == EventStatus::Cancelled;
        let mut quotes = Vec::new();
        for &id in &bundles.value {
            let totals = self.ask_event(cx, id).quote_shares(id, date).await?.value;
            let mut refunds = None;
            if is_cancelled {
                refunds = Some(self.ask_event(cx, id).date_refunds(id, date).await?.value);
            }
            quotes.push(ShareQuote { bundle: self.view_of_sale(id)?, totals, refunds });
        }
        Ok(bundles.map(|_| quotes))
    }

    /// The same for one bundle whose group this node holds.
    pub async fn shares_of_bundle(
        &self,
        cx: Context,
        bundle: EventId,
        date: EventId,
    ) -> BackendResult<Read<ShareTotals>> {
        let sale = self.frozen_sale(cx, bundle).await?;
        let step = self.payable_totals(sale.value.terms().currency).total_step;
        let now = self.clock();
        self.scan_sale(cx, move || sale.map(|sale| sale.quote_shares(date, step, now))).await
    }
}
