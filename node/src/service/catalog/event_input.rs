//! What happens before an event is stored: the checks that need the cluster's state, and the
//! creation of its plan, venue and performers.

use boxoffice_api::backend::{
    BackendResult, Catalog, Context, EventInput, Failure, PerformerInput, PerformerRef, Problem,
    WriteContext,
};
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_ledger::command::{Event, EventStatus, SaleTerms, Venue};
use boxoffice_ledger::ids::{EventId, PerformerId, VenueId};
use boxoffice_ledger::model::ticket_types::TypePrice;
use boxoffice_ledger::money::Currency;
use boxoffice_ledger::outcome::Rejection;

use super::import::names::{of_person, place};
use super::venues::{blank_venue, changed_venue, zone_problem};
use crate::new_id;
use crate::service::Service;
use crate::service::base::context::linearizable;
use crate::service::base::input::part_of;

impl Service {
    /// The event to store. Nothing is written unless all checks pass. If a later step fails, a
    /// retry finds or replays the earlier ones.
    pub(super) async fn prepare_event(
        &self,
        mut write: WriteContext,
        input: EventInput,
    ) -> BackendResult<Event> {
        let EventInput { mut event, moved_terms, venue, plan, performers, mut problems, .. } =
            input;
        let zone = venue.as_ref().and_then(|new| new.time_zone.as_deref());
        problems.extend(zone.and_then(|zone| zone_problem("/venue/time_zone", zone)));
        let WriteContext { cx, request, .. } = write;
        let named = performers.as_deref().unwrap_or_default();
        if let Err(refusal) =
            self.check_event(write, &event, moved_terms.as_deref(), named, problems).await
        {
            self.refuse_if_new(cx, CATALOG, request, refusal).await?;
        }
        if let Some(plan) = plan {
            event.plan = self.store_plan(cx, &plan).await?;
            write = write.renewed();
        }
        if let Some(input) = venue {
            let venue = Venue { plan: Some(event.plan), ..changed_venue(blank_venue(), input) };
            event.venue = self.create_venue_once(write, venue).await?;
        }
        if let Some(performers) = performers {
            event.performers = Vec::new();
            for performer in performers {
                let id = self.performer_id(write, performer).await?;
                event.performers.extend(Some(id).filter(|id| !event.performers.contains(id)));
            }
        }
        if event.version == 0 {
            event.id = EventId::new(new_id::now_ms(), new_id::random_slot(), new_id::entropy());
        }
        Ok(event)
    }

    /// Concurrent requests that name the same new venue must get one venue, or their events could
    /// overlap unnoticed. So its name is the idempotency key.
    async fn create_venue_once(&self, write: WriteContext, venue: Venue) -> BackendResult<VenueId> {
        let key = |venue: &Venue| place(&venue.name, &venue.city, &venue.time_zone);
        let request = new_id::request(b"venue", 0, key(&venue).as_bytes());
        let shared = self.put_venue_entry(WriteContext { request, ..write }, venue.clone()).await;
        match shared.map_err(Failure::first) {
            Ok(stored) if key(&stored.value) == key(&venue) => Ok(stored.value.id),
            // That venue was renamed since, or the refusal may be that of another request.
            Ok(_) | Err(Failure::Rejected(..)) => {
                Ok(self.put_venue_entry(part_of(write, "venue"), venue).await?.value.id)
            }
            Err(failure) => Err(failure),
        }
    }

    /// Fails with all problems of the request: the given ones, and those that the payment provider
    /// and the catalog add.
    async fn check_event(
        &self,
        write: WriteContext,
        event: &Event,
        moved_terms: Option<&SaleTerms>,
        performers: &[PerformerRef],
        mut problems: Vec<Problem>,
    ) -> BackendResult<()> {
        let cx = write.cx;
        let old = if event.version == 0 {
            None
        } else {
            Some(self.event_to_manage(cx, write.caller, event.id).await?)
        };

        // The catalog would refuse it too, but only after its venue and performers were created.
        if let Some(current) =
            old.as_ref().map(|old| old.version).filter(|current| *current != event.version)
        {
            return Err(Failure::Rejected(
                Rejection::VersionMismatch { current },
                self.fresh(cx, CATALOG).await?.0,
            ));
        }

        let prices =
            |terms: &SaleTerms| (terms.currency, terms.prices.clone(), terms.pricing.clone());
        let has_new_prices =
            old.as_ref().is_none_or(|old| prices(&old.terms) != prices(&event.terms));
        let are_prices_valid = event.terms.currency != Currency::NONE
            && !problems.iter().any(|one| one.pointer.starts_with("/pric"));
        if has_new_prices && are_prices_valid {
            problems.extend(problems_of(self.check_payable(&event.terms))?);
        }
        if are_prices_valid
            && (has_new_prices
                || old
                    .as_ref()
                    .is_some_and(|old| old.terms.ticket_types != event.terms.ticket_types))
        {
            let mut terms = event.terms.clone();
            if old.as_ref().is_some_and(|old| old.provisioned) {
                let current = self
                    .ask_event(linearizable(cx), event.id)
                    .current_terms(event.id)
                    .await?
                    .value
                    .terms;
                terms.prices = current.prices;
                terms.pricing = current.pricing;
            }
            problems.extend(self.type_problems(&terms));
        }
        if old.as_ref().is_none_or(|old| old.images != event.images) {
            problems.extend(problems_of(self.check_images(&event.images).await)?);
        }

        for (at, performer) in performers.iter().enumerate() {
            if let PerformerRef::Id(id) = performer
                && self
                    .find(cx, &self.replicas.catalog, |catalog| catalog.performer(*id).map(drop))
                    .await?
                    .is_none()
            {
                let detail = "this performer does not exist".into();
                problems.push(Problem {
                    pointer: format!("/performers/{at}"),
                    code: "no_such_performer",
                    detail,
                });
            }
        }
        if !problems.is_empty() {
            return Err(Failure::Invalid(problems));
        }
        match old {
            Some(old) => {
                self.check_correction(cx, &old, moved_terms.unwrap_or(&old.terms), event).await
            }
            None => Ok(()),
        }
    }

    /// The ticket types whose fixed amount is not what buyers would pay.
    fn type_problems(&self, terms: &SaleTerms) -> Vec<Problem> {
        let problem = |at: usize, code, detail| Problem {
            pointer: format!("/ticket_types/{at}/amount"),
            code,
            detail,
        };
        let advice = "costs more than any seat, but a type can only reduce a price: give these \
                      places their own price level in the plan";
        let too_high = terms
            .types_above_prices()
            .map(|(at, one)| problem(at, "no_reduction", format!("\"{}\" {advice}", one.name)));
        let step = self.payable_totals(terms.currency).total_step.max(1);
        let is_rounded =
            |price| matches!(price, TypePrice::Fixed(amount) if !amount.is_multiple_of(step));
        let rounded =
            terms.ticket_types.iter().enumerate().filter(|(_, one)| is_rounded(one.price));
        too_high
            .chain(rounded.map(|(at, _)| {
                problem(at, "not_payable", format!("must be a multiple of {step} minor units"))
            }))
            .collect()
    }

    /// Refuses what the event's group would not take: worse terms once it has buyers, and another
    /// opening once it has opened. `was` has the old terms, moved to the new start.
    async fn check_correction(
        &self,
        cx: Context,
        old: &Event,
        was: &SaleTerms,
        new: &Event,
    ) -> BackendResult<()> {
        if old.status != EventStatus::Draft && new.sales_end() < old.sales_end() {
            self.check_end_after_draw(cx, old.id, new.sales_end()).await?;
        }
        let is = &new.terms;
        let is_worse = !is.refunds.is_as_good_as(&was.refunds, new.expected_start());
        let keeps_exchange = is.keeps_exchange_of(was, new.expected_start());
        let opens_otherwise = (was.opens_at, was.opens_by_hand) != (is.opens_at, is.opens_by_hand);
        if !old.provisioned || !(is_worse || opens_otherwise || !keeps_exchange) {
            return Ok(());
        }

        let sale = self.ask_event(linearizable(cx), old.id).sale(old.id).await?;
        let facts = sale.value.ok_or(Failure::NotFound("event"))?;
        let (pointer, detail) = if is_worse && facts.has_buyers {
            ("/refunds", "seats are held or sold, so the refund policy can only improve")
        } else if !keeps_exchange && facts.has_buyers {
            ("/exchange", "seats are held or sold, so the terms of exchange can only improve")
        } else if opens_otherwise && facts.has_opened {
            ("/on_sale_at", "the sale has opened: pause or close it instead")
        } else {
            return Ok(());
        };
        Err(Failure::Rejected(
            Rejection::Frozen { pointer: pointer.into(), detail: detail.into() },
            sale.revision,
        ))
    }

    async fn performer_id(
        &self,
        write: WriteContext,
        performer: PerformerRef,
    ) -> BackendResult<PerformerId> {
        let name = match performer {
            PerformerRef::Id(id) => return Ok(id),
            PerformerRef::Name(name) => name,
        };
        self.barrier(write.cx, CATALOG).await?;
        if let Some(id) = self.current_names().performer(&of_person(&name)) {
            return Ok(id);
        }
        let write = part_of(write, &format!("performer {name}"));
        Ok(self
            .put_performer(write, None, PerformerInput { name: Some(name), genre: None })
            .await?
            .value
            .id)
    }
}

/// The invalid fields that a check found. Its other failures stay failures.
fn problems_of(checked: BackendResult<()>) -> BackendResult<Vec<Problem>> {
    match checked {
        Err(Failure::Invalid(problems)) => Ok(problems),
        other => other.map(|()| Vec::new()),
    }
}
