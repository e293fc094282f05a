//! A bundle's progress with its dates, and a date's loans.

use std::time::{Duration, Instant};

use boxoffice_api::backend::{
    BackendResult, BundleOverview, Bundles, Caller, Context, DateOverview, Failure, LoanView, Read,
};
use boxoffice_api::wire::{Named, Rfc3339, Text};
use boxoffice_ledger::command::Event;
use boxoffice_ledger::ids::EventId;
use boxoffice_macros::async_trait;
use futures::future::join_all;

use crate::service::Service;
use crate::service::base::replies::LoanCounts;

/// How long an overview waits for the groups of the dates.
const DATES_TIME: Duration = Duration::from_secs(2);

#[async_trait]
impl Bundles for Service {
    async fn bundle_overview(
        &self,
        cx: Context,
        caller: Caller,
        id: EventId,
    ) -> BackendResult<Read<BundleOverview>> {
        let event = self.event_to_manage(cx, caller, id).await?;
        let sale = self.frozen_sale(cx, id).await?;
        let status = sale.value.bundle_status().ok_or(Failure::NotFound("bundle"))?;
        let listed = self.view_of_sale(id)?.dates;

        let cx = Context { deadline: cx.deadline.min(Instant::now() + DATES_TIME), ..cx };
        let ask = |date| self.ask_event(cx, date).loan(date, id);
        let loans = join_all(listed.iter().map(|date| ask(date.event.id))).await;
        let dates = listed.iter().zip(loans).filter_map(|(date, loan)| {
            let known = status.dates.iter().find(|known| known.date == date.event.id)?;
            Some(DateOverview {
                event: Text(known.date),
                name: date.event.name.clone(),
                starts_at: Rfc3339(date.event.starts_at),
                time_zone: date.venue.time_zone.clone(),
                cancelled: known.is_cancelled,
                offered: known.lent,
                returned: known.is_returned,
                pending: known.pending,
                loan: loan.ok().and_then(|read| read.value).map(|loan| loan_view(&event, loan)),
            })
        });
        Ok(sale.map(|_| BundleOverview {
            event: Text(id),
            phase: Named(status.phase),
            requested: status.asked,
            capacity: status.capacity,
            dates: dates.collect(),
        }))
    }

    async fn loans(
        &self,
        cx: Context,
        caller: Caller,
        date: EventId,
    ) -> BackendResult<Read<Vec<LoanView>>> {
        self.event_to_manage(cx, caller, date).await?;
        let sale = self.frozen_sale(cx, date).await?;
        let mut loans = Vec::new();
        for loan in sale.value.loans() {
            let bundle = self.event_to_manage(cx, caller, loan.bundle).await?;
            loans.push(loan_view(&bundle, loan.into()));
        }
        Ok(sale.map(|_| loans))
    }
}

fn loan_view(bundle: &Event, loan: LoanCounts) -> LoanView {
    LoanView {
        bundle: Text(bundle.id),
        name: bundle.name.clone(),
        ended: loan.is_ended,
        lent: loan.lent,
        issued: loan.issued,
        unsold: loan.unsold,
    }
}
