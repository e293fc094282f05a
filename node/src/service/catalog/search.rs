//! Searches in this node's own index. They need no quorum.

use std::time::Instant;

use ::boxoffice_search as search;
use boxoffice_api::backend::{
    Availability, BackendResult, Bound, Context, Facet, FacetCounts, FacetValue, Failure,
    FoundEvent, Read, Revision, SaleStage, Search, SearchQuery, SearchResults, Suggestion,
    SuggestionKind,
};
use boxoffice_api::bugs;
use boxoffice_api::wire::Named;
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_ledger::command::EventStatus;
use boxoffice_ledger::ids::{EventId, VenueId};
use boxoffice_ledger::money::Currency;
use boxoffice_ledger::time::Timestamp;
use boxoffice_macros::async_trait;

use crate::service::Service;
use crate::service::base::pages::bad_cursor;
use crate::service::base::reads::MIN_REVISION_WAIT;

/// When to retry a search that failed, in milliseconds.
const RETRY_AFTER_MS: u64 = 1000;

#[async_trait]
impl Search for Service {
    fn catalog_indexed(&self) -> u64 {
        self.catalog.search.indexed_upto().unwrap_or(0)
    }

    async fn search_events(
        &self,
        cx: Context,
        query: &SearchQuery,
        limit: usize,
        cursor: Option<&str>,
    ) -> BackendResult<Read<SearchResults>> {
        let (revision, age_ms) = self.fresh_index(cx).await?;
        let after = cursor
            .map(|text| text.parse::<search::Cursor>().map_err(|_invalid| bad_cursor()))
            .transpose()?;
        let index = self.catalog.search.index.clone();
        let on_sale = query.filter.on_sale;
        let query = index_query(query, self.clock());
        let hits = blocking(move || index.search(&query, limit, after)).await?;
        let found = hits.hits.iter().filter_map(|hit| self.found(EventId(hit.id)));

        // The index may be a moment behind the sale.
        let is_wanted = |found: &FoundEvent| {
            !on_sale || found.view.sale.as_ref().is_some_and(|sale| sale.stage == SaleStage::OnSale)
        };
        let items = found.filter(is_wanted).collect();
        let facets = hits.facets.into_iter().map(|counts| self.facet(counts)).collect();
        let next = hits.next.map(|cursor| cursor.to_string());
        Ok(Read {
            value: SearchResults { items, next, facets, is_partial: hits.is_partial },
            revision,
            age_ms,
        })
    }

    async fn suggest(
        &self,
        cx: Context,
        typed: &str,
        limit: usize,
    ) -> BackendResult<Read<Vec<Suggestion>>> {
        let (revision, age_ms) = self.fresh_index(cx).await?;
        let index = self.catalog.search.index.clone();
        let typed = typed.to_owned();
        let now = self.clock();
        let (found, _) = blocking(move || index.suggest(&typed, limit, now.0)).await?;
        let suggestion = |one: search::Suggestion| Suggestion {
            kind: Named(match one.kind {
                search::Kind::Event => SuggestionKind::Event,
                search::Kind::Performer => SuggestionKind::Performer,
                search::Kind::Venue => SuggestionKind::Venue,
                search::Kind::City => SuggestionKind::City,
            }),
            text: one.text,
            events: one.events,
        };
        Ok(Read { value: found.into_iter().map(suggestion).collect(), revision, age_ms })
    }
}

impl Service {
    /// Waits until this node's index is as fresh as the context requires. Returns the catalog
    /// revision that it reflects at least, and its age in milliseconds.
    async fn fresh_index(&self, cx: Context) -> BackendResult<(Revision, u64)> {
        let (revision, age_ms) = self.fresh(cx, CATALOG).await?;
        let asked = if cx.freshness.is_linearizable() {
            Some(revision.index)
        } else {
            cx.freshness.at_least().filter(|one| one.group == CATALOG.0).map(|one| one.index).max()
        };
        if let Some(index) = asked {
            // The entry may not concern searches. Then the indexer was not notified of it.
            if let Some(wakers) = self.feed.wakers(CATALOG) {
                wakers.indexer.notify_one();
            }
            let deadline = cx.deadline.min(Instant::now() + MIN_REVISION_WAIT);
            if !self.catalog.search.wait_for(index, deadline).await {
                return Err(Failure::Overloaded(RETRY_AFTER_MS));
            }
        }

        let lag = self.catalog.search.lag(revision.index);
        let index = self.catalog_indexed().min(revision.index);
        Ok((
            Revision { index, ..revision },
            age_ms.saturating_add(u64::try_from(lag.as_millis()).unwrap_or(u64::MAX)),
        ))
    }

    /// A hit with the event's current state, which may be slightly newer than the index.
    fn found(&self, id: EventId) -> Option<FoundEvent> {
        let view =
            self.event_view(id).filter(|view| view.event.status == EventStatus::Published)?;
        let availability =
            view.sale.as_ref().map_or(
                Availability::SoldOut,
                |sale| match search::Availability::of(sale.available, sale.capacity) {
                    search::Availability::Available => Availability::Available,
                    search::Availability::Few => Availability::Few,
                    search::Availability::SoldOut if sale.lent.is_some() => Availability::Lent,
                    search::Availability::SoldOut => Availability::SoldOut,
                },
            );
        Some(FoundEvent { view, availability })
    }

    fn facet(&self, counts: search::FacetCounts) -> FacetCounts {
        let facet = match counts.facet {
            search::Facet::Category => Facet::Category,
            search::Facet::City => Facet::City,
            search::Facet::Venue => Facet::Venue,
            search::Facet::Month => Facet::Month,
        };
        let value = |(value, events): (String, u64)| {
            let venue = (facet == Facet::Venue)
                .then(|| u128::from_str_radix(&value, 16).ok().map(VenueId))
                .flatten();
            let Some(venue) = venue else { return FacetValue { value, name: None, events } };
            let name = self.replicas.catalog.read().venue(venue).map(|venue| venue.name.clone());
            FacetValue { value: venue.to_string(), name, events }
        };
        FacetCounts { facet: Named(facet), values: counts.values.into_iter().map(value).collect() }
    }
}

fn index_query(query: &SearchQuery, now: Timestamp) -> search::Query {
    let facet = |facet: &Facet| match facet {
        Facet::Category => search::Facet::Category,
        Facet::City => search::Facet::City,
        Facet::Venue => search::Facet::Venue,
        Facet::Month => search::Facet::Month,
    };
    let moment = |bound: Option<Bound>| match bound {
        Some(Bound::Moment(at)) => Some(at.0),
        _ => None,
    };
    let day = |bound: Option<Bound>| match bound {
        Some(Bound::Day(midnight)) => Some(midnight.0),
        _ => None,
    };
    let filter = &query.filter;
    search::Query {
        text: query.text.clone(),
        from_us: moment(filter.from),
        to_us: moment(filter.to),
        from_day_us: day(filter.from),
        to_day_us: day(filter.to),
        upcoming_only: filter.from.is_none() && filter.to.is_none(),
        city: filter.city.clone(),
        category: filter.category.clone(),
        venue_id: filter.venue.map(|id| id.0),
        performer_id: filter.performer.map(|id| id.0),
        series: filter.series.clone(),
        collapse: filter.collapse,
        currency: filter.currency.map(Currency::letters),
        min_price: filter.min_price,
        max_price: filter.max_price,
        available_only: filter.available,
        on_sale_only: filter.on_sale,
        facets: query.facets.iter().map(facet).collect(),
        now_us: now.0,
    }
}

/// Queries the index on a blocking thread.
async fn blocking<T: Send + 'static>(
    ask: impl FnOnce() -> Result<T, search::SearchError> + Send + 'static,
) -> BackendResult<T> {
    let reply = bugs::joined(tokio::task::spawn_blocking(ask)).await?;
    reply.map_err(|error| {
        tracing::error!(%error, "search failed");
        Failure::Overloaded(RETRY_AFTER_MS)
    })
}
