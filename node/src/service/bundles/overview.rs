//! Requests about a bundle's loans: their progress, and giving places back.

use std::time::{Duration, Instant};

use boxoffice_api::backend::{
    BackendResult, BundleOverview, Bundles, Caller, Context, DateOverview, Difference, Failure,
    FreeInArea, LentPlaces, LoanView, Read, WriteContext, Written,
};
use boxoffice_api::wire::{Named, Rfc3339, Text};
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_ledger::command::{BundleAction, Event, SeatCommand};
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::model::bundles::Places;
use boxoffice_ledger::seats::SeatLedger;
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
                offered: known.offered,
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

    async fn lent_places(
        &self,
        cx: Context,
        date: EventId,
    ) -> BackendResult<Read<Vec<LentPlaces>>> {
        let select = |ledger: &SeatLedger| {
            let sale = ledger.event(date)?;
            Some(Vec::from_iter(sale.loans().map(|loan| (loan.bundle, sale.kept_places(loan)))))
        };
        let found = self.find(cx, self.seats(date)?, select).await?;
        let found = found.ok_or(Failure::NotFound("event"))?;
        let catalog = self.replicas.catalog.read();
        let describe = |(id, places): (EventId, Places)| {
            let bundle = catalog.event(id).filter(|_| places.count() > 0)?;
            let areas =
                places.areas.iter().map(|&(area, quantity)| FreeInArea { area: area.0, quantity });
            Some(LentPlaces {
                bundle: Text(id),
                name: bundle.name.clone(),
                until: Rfc3339(bundle.bundle()?.until),
                seats: places.seats.iter().map(|seat| seat.0).collect(),
                areas: areas.collect(),
            })
        };
        Ok(found.map(|loans| loans.into_iter().filter_map(describe).collect()))
    }

    async fn give_back(
        &self,
        write: WriteContext,
        event: EventId,
        places: Places,
    ) -> BackendResult<Written<()>> {
        self.event_to_manage(write.cx, write.caller, event).await?;
        let action = BundleAction::GiveBack { request: write.request, places };
        self.staff_write(write, event, SeatCommand::Bundle { event, action }).await
    }

    async fn differences(
        &self,
        cx: Context,
        caller: Caller,
        id: EventId,
    ) -> BackendResult<Read<Vec<Difference>>> {
        let (revision, age_ms) = self.fresh(cx, CATALOG).await?;
        let event = self.event_to_manage(cx, caller, id).await?;
        // This brings the replica up to date with a queue that was just created.
        self.newest_sale(cx, id).await?;
        Ok(Read { value: self.differences_of(&event), revision, age_ms })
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
