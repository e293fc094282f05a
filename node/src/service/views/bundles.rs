//! What the catalog knows about a bundle: its terms, which dates are coming, and how the terms of
//! its dates differ.

use std::sync::Arc;

use boxoffice_api::backend::{BackendResult, Context, Difference, Term};
use boxoffice_api::wire::{Named, Rfc3339, Text};
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_ledger::command::{Event, EventStatus};
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::model::bundles::BundleTerms;
use boxoffice_ledger::model::questions::Question;
use strum::VariantArray;

use crate::service::Service;

/// An event with what only its sale knows.
struct Side {
    event: Arc<Event>,
    has_queue: bool,
}

impl Service {
    /// `None` unless the event is a bundle that this node knows. Locks the catalog.
    pub fn bundle_terms(&self, event: EventId) -> Option<Arc<BundleTerms>> {
        self.replicas.catalog.read().event(event)?.terms.bundle.clone()
    }

    /// The dates of a bundle that are not played, by the current catalog. `None` for another event,
    /// which needs no quorum of the catalog.
    pub async fn coming_dates(
        &self,
        cx: Context,
        event: EventId,
    ) -> BackendResult<Option<Vec<EventId>>> {
        if self.replicas.catalog.read().event(event).is_some_and(|known| known.bundle().is_none()) {
            return Ok(None);
        }
        self.barrier(cx, CATALOG).await?;
        let now = self.clock();
        Ok(self.replicas.catalog.read().coming_dates(event, now))
    }

    /// The differences between a bundle and its dates, or between a date and its bundles, as far as
    /// this node knows them.
    pub fn differences_of(&self, event: &Event) -> Vec<Difference> {
        let pairs: Vec<(EventId, EventId)> = match event.bundle() {
            Some(terms) => terms.dates.iter().map(|&date| (event.id, date)).collect(),
            None => {
                let catalog = self.replicas.catalog.read();
                catalog.bundles_of(event.id).map(|bundle| (bundle.id, event.id)).collect()
            }
        };
        let now = self.clock();
        let side = |id| {
            let view = self.event_view(id)?;
            let has_queue = view.sale.is_some_and(|sale| sale.has_queue);
            let matters = view.event.status != EventStatus::Cancelled && !view.event.is_past(now);
            matters.then_some((Side { event: view.event, has_queue }, view.venue))
        };

        let mut found = Vec::new();
        for ((bundle, _), (date, venue)) in
            pairs.into_iter().filter_map(|(of, on)| side(of).zip(side(on)))
        {
            let differing = Term::VARIANTS.iter().filter(|term| escapes(**term, &bundle, &date));
            found.extend(differing.map(|&term| Difference {
                bundle: Text(bundle.event.id),
                bundle_name: bundle.event.name.clone(),
                date: Text(date.event.id),
                date_name: date.event.name.clone(),
                starts_at: Rfc3339(date.event.starts_at),
                time_zone: venue.time_zone.clone(),
                field: Named(term),
            }));
        }
        found
    }
}

/// Whether a date's ticket from the bundle escapes this term of the date, or its buyer expects
/// something that the date does not give. A bundle that is stricter harms nobody.
fn escapes(term: Term, bundle: &Side, date: &Side) -> bool {
    let own = &bundle.event.terms;
    let other = &date.event.terms;
    match term {
        Term::TaxPpm => own.tax != other.tax,
        Term::MinAge => bundle.event.min_age < date.event.min_age,
        Term::Questions => required(&date.event)
            .any(|asked| !required(&bundle.event).any(|own| own.asks_same_as(asked))),
        Term::Transfer => !other.entry.transfer,
        Term::PerUserLimit => {
            other.per_user_limit > 0 && !(1..=other.per_user_limit).contains(&own.per_user_limit)
        }
        Term::Queue => date.has_queue && !bundle.has_queue,
    }
}

fn required(event: &Event) -> impl Iterator<Item = &Question> {
    event.questions().iter().filter(|asked| asked.is_active && asked.is_required)
}
