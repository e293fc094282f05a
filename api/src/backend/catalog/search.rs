//! Full-text search and suggestions.

use boxoffice_macros::async_trait;
use schemars::JsonSchema;
use serde::Serialize;
use strum::{EnumString, IntoStaticStr, VariantNames};

use crate::backend::{BackendResult, Context, EventFilter, EventView, Read};
use crate::wire::{Named, object};

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct SearchQuery {
    /// The text that the user typed.
    pub text: String,
    /// A city or category matches if it has the filter's words next to each other. `sort` and
    /// `sale_soon` do not apply.
    pub filter: EventFilter,
    /// The properties by which all hits are counted.
    pub facets: Vec<Facet>,
}

/// A property by which hits are counted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, IntoStaticStr, VariantNames, EnumString)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Facet {
    Category,
    City,
    Venue,
    /// Month of the start, in the local time of the event's city.
    Month,
}

/// Roughly how much of an event is free.
#[derive(Clone, Copy, Debug, PartialEq, Eq, IntoStaticStr, VariantNames)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Availability {
    /// A tenth or more.
    Available,
    /// Less than a tenth.
    Few,
    /// Nothing, or the event is not on sale.
    SoldOut,
    /// Nothing but places that are kept for a bundle.
    Lent,
}

/// A search hit.
#[derive(Clone, Debug)]
pub struct FoundEvent {
    pub view: EventView,
    pub availability: Availability,
}

/// Counts of all hits by one property.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(rename = "Facet")]
pub struct FacetCounts {
    pub facet: Named<Facet>,
    pub values: Vec<FacetValue>,
}

/// Number of hits with a value.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct FacetValue {
    // For a venue, its id. `name` is then its name.
    pub value: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    pub events: u64,
}

/// The result of a search.
#[derive(Clone, Debug, Default)]
pub struct SearchResults {
    /// A page of events, best first.
    pub items: Vec<FoundEvent>,
    /// Cursor of the next page, if there is one.
    pub next: Option<String>,
    /// The requested facets, in the same order, with the most frequent values first.
    pub facets: Vec<FacetCounts>,
    /// Whether the events match only some words of the query.
    pub is_partial: bool,
}

/// The type of object that a suggestion names.
#[derive(Clone, Copy, Debug, PartialEq, Eq, IntoStaticStr, VariantNames)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum SuggestionKind {
    Event,
    Performer,
    Venue,
    City,
}

/// A completion of the typed text.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(tag = "object", rename = "suggestion")]
#[schemars(rename = "Suggestion", transform = object("suggestion"))]
pub struct Suggestion {
    pub kind: Named<SuggestionKind>,
    pub text: String,
    pub events: u64,
}

/// Search in this node's own index. Needs no quorum.
#[async_trait]
pub trait Search: Send + Sync + 'static {
    /// The log index of the catalog that later searches reflect at least; 0 while it is unknown.
    fn catalog_indexed(&self) -> u64;
    /// Published events that match the words and filters, best first. The revision is that of the
    /// index.
    async fn search_events(
        &self,
        cx: Context,
        query: &SearchQuery,
        limit: usize,
        cursor: Option<&str>,
    ) -> BackendResult<Read<SearchResults>>;
    /// Names that complete the typed text, best first and without duplicates.
    async fn suggest(
        &self,
        cx: Context,
        typed: &str,
        limit: usize,
    ) -> BackendResult<Read<Vec<Suggestion>>>;
}
