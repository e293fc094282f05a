//! Answers to searches.

use schemars::JsonSchema;
use serde::Serialize;

use super::{EventOut, Expand, Named};
use crate::backend::{Availability, Facet, FacetValue, Found, FoundEvent, Suggestion, SuggestionKind};

/// The result of a search.
#[derive(Serialize, JsonSchema)]
pub struct SearchOut<'a> {
    #[schemars(extend("const" = "list"))]
    object: &'static str,
    data: Vec<FoundOut<'a>>,
    has_more: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    next_cursor: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    facets: Option<Vec<FacetOut<'a>>>,
}

/// An event with its availability.
#[derive(Serialize, JsonSchema)]
pub struct FoundOut<'a> {
    #[serde(flatten)]
    event: EventOut<'a>,
    availability: Named<Availability>,
}

/// Counts of all hits by one property.
#[derive(Serialize, JsonSchema)]
pub struct FacetOut<'a> {
    facet: Named<Facet>,
    values: Vec<FacetValueOut<'a>>,
}

/// Number of hits with a value.
#[derive(Serialize, JsonSchema)]
pub struct FacetValueOut<'a> {
    value: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    name: Option<&'a str>,
    events: u64,
}

/// A completion of the typed text.
#[derive(Serialize, JsonSchema)]
pub struct SuggestionOut<'a> {
    #[schemars(extend("const" = "suggestion"))]
    object: &'static str,
    kind: Named<SuggestionKind>,
    text: &'a str,
    events: u64,
}

impl<'a> SearchOut<'a> {
    /// The result of a search. `expand` selects the references that are included as whole objects.
    pub fn new(found: &'a Found, expand: Expand) -> Self {
        let event = |hit: &'a FoundEvent| FoundOut { event: EventOut::new(&hit.view, expand), availability: Named(hit.availability) };
        let value = |value: &'a FacetValue| FacetValueOut { value: &value.value, name: value.name.as_deref(), events: value.events };
        let facets =
            found.facets.iter().map(|(facet, values)| FacetOut { facet: Named(*facet), values: values.iter().map(value).collect() });
        Self {
            object: "list",
            data: found.items.iter().map(event).collect(),
            has_more: found.next.is_some(),
            next_cursor: found.next.as_deref(),
            facets: (!found.facets.is_empty()).then(|| facets.collect()),
        }
    }
}

impl<'a> SuggestionOut<'a> {
    pub fn new(suggestion: &'a Suggestion) -> Self {
        Self { object: "suggestion", kind: Named(suggestion.kind), text: &suggestion.text, events: suggestion.events }
    }
}
