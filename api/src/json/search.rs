//! Answers to searches.

use schemars::JsonSchema;
use serde::Serialize;

use super::{EventOut, Expand, Named};
use crate::backend::{Availability, FacetCounts, Found, FoundEvent};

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
    facets: Option<&'a [FacetCounts]>,
}

/// An event with its availability.
#[derive(Serialize, JsonSchema)]
pub struct FoundOut<'a> {
    #[serde(flatten)]
    event: EventOut<'a>,
    availability: Named<Availability>,
}

impl<'a> SearchOut<'a> {
    /// The result of a search. `expand` selects the references that are included as whole objects.
    pub fn new(found: &'a Found, expand: Expand) -> Self {
        let event = |hit: &'a FoundEvent| FoundOut { event: EventOut::new(&hit.view, expand), availability: Named(hit.availability) };
        Self {
            object: "list",
            data: found.items.iter().map(event).collect(),
            has_more: found.next.is_some(),
            next_cursor: found.next.as_deref(),
            facets: (!found.facets.is_empty()).then_some(&found.facets),
        }
    }
}
