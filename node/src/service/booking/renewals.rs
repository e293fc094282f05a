//! Reserves the seats of an earlier bundle for its buyers. That takes several entries, and each can
//! be repeated, so a second request continues an interrupted one.

use boxoffice_api::backend::{
    BackendResult, Failure, People, Read, Renewals, SkippedRenewal, WriteContext, Written,
};
use boxoffice_ledger::command::{BundleAction, Event, SeatCommand};
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::limits::RENEWALS_MAX;
use boxoffice_ledger::model::bundles::Subscription;
use boxoffice_ledger::outcome::Rejection;
use boxoffice_ledger::seats::{EventSale, RenewalObstacle};

use crate::service::Service;
use crate::service::base::context::linearizable;

impl Service {
    pub(super) async fn renew_subscriptions(
        &self,
        write: WriteContext,
        event: EventId,
        from: EventId,
    ) -> BackendResult<Written<Renewals>> {
        let cx = linearizable(write.cx);
        let bundle = self.event_to_manage(cx, write.caller, event).await?;
        bundle.bundle().ok_or(Failure::NotFound("bundle"))?;
        let Read { value: sale, revision, .. } = self.frozen_sale(cx, event).await?;
        let is_bundle = self.replicas.catalog.read().event(from).and_then(Event::bundle).is_some();
        if !is_bundle || from == event {
            let detail = "must be the id of another bundle".into();
            let refusal = Rejection::Malformed { pointer: "/from".into(), detail };
            return Err(Failure::Rejected(refusal, revision));
        }

        let old = self.ask(cx, self.event_group(from)).subscriptions(from).await?.value;
        let people = self.find_people(cx, old.iter().map(|one| one.buyer).collect()).await?;
        let due = old
            .iter()
            .filter(|one| !sale.has_renewed(one.ticket) && people.contains_key(&one.buyer));
        let due: Vec<_> = due.filter_map(|one| sale.renewal_of(one).ok()).collect();

        let send = |renewals| {
            let action = BundleAction::Renew { renewals };
            self.staff_write(write, event, SeatCommand::Bundle { event, action })
        };
        let mut batches = due.chunks(RENEWALS_MAX);
        // Even an empty batch is sent, so that the caller learns if the bundle cannot sell.
        let mut written = send(batches.next().unwrap_or_default().to_vec()).await?;
        for batch in batches {
            written = send(batch.to_vec()).await?;
        }

        let sale = self.frozen_sale(cx, event).await?.value;
        Ok(Written {
            value: report(&sale, old, people),
            revision: written.revision,
            replayed: false,
        })
    }
}

fn report(sale: &EventSale, old: Vec<Subscription>, people: People) -> Renewals {
    let total = old.len();
    let skip = |subscription: Subscription| {
        let reason = if people.contains_key(&subscription.buyer) {
            // A place that is free by now was taken a moment ago.
            sale.renewal_of(&subscription).err().unwrap_or(RenewalObstacle::Taken)
        } else {
            RenewalObstacle::BuyerErased
        };
        SkippedRenewal { subscription, reason }
    };
    let skipped: Vec<_> =
        old.into_iter().filter(|one| !sale.has_renewed(one.ticket)).map(skip).collect();
    Renewals { reserved: total - skipped.len(), skipped, people }
}
