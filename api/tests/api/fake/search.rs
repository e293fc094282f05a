//! The fake's search. Every query finds the only event.

use boxoffice_macros::async_trait;

use super::*;

#[async_trait]
impl Search for Fake {
    fn catalog_indexed(&self) -> u64 {
        self.inner.lock().catalog_indexed
    }

    async fn search_events(
        &self,
        cx: Context,
        query: &SearchQuery,
        limit: usize,
        _: Option<&str>,
    ) -> BackendResult<Read<SearchResults>> {
        self.enter(&format!("search {} {:?} {limit}", query.text, query.filter.city))?;
        let value = |facet: Facet| FacetValue {
            value: format!("{facet:?}"),
            name: (facet == Facet::Venue).then(|| "Hall".to_owned()),
            events: 1,
        };
        let hit = FoundEvent { view: self.view(None), availability: Availability::Few };
        let facets = query
            .facets
            .iter()
            .map(|facet| FacetCounts { facet: Named(*facet), values: vec![value(*facet)] })
            .collect();
        self.read(cx, SearchResults { items: vec![hit], next: None, facets, is_partial: false })
    }

    async fn suggest(
        &self,
        cx: Context,
        typed: &str,
        limit: usize,
    ) -> BackendResult<Read<Vec<Suggestion>>> {
        self.enter(&format!("suggest {typed} {limit}"))?;
        self.read(
            cx,
            vec![Suggestion {
                kind: Named(SuggestionKind::Performer),
                text: "Midnight Radio".into(),
                events: 1,
            }],
        )
    }
}
