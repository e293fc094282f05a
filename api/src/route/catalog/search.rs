//! Event search and suggestions.

use axum::extract::State;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::event_list::FilterQuery;
use super::events::EventOut;
use crate::backend::{
    Availability, Context, Facet, FacetCounts, FoundEvent, SearchQuery, SearchResults, Suggestion,
};
use crate::endpoint::extract::{self, Paging, Path, PathParam, Query};
use crate::endpoint::payer::Payer;
use crate::endpoint::response::{HttpResult, JsonResponse, JsonResult};
use crate::endpoint::{Charge, NO_SCOPE, PUBLIC, Routes};
use crate::http::error::HttpProblem;
use crate::http::json::{Expand, ListOut, Named};
use crate::pages::page_cache::Key;
use crate::pages::page_response::{PageReader, Source};
use crate::state::App;

/// Default number of suggestions.
const SUGGESTIONS: usize = 8;
/// Most suggestions in one response.
const SUGGESTIONS_MAX: usize = 20;
/// Longest search query, in characters.
const SEARCH_CHARS_MAX: usize = 256;

pub fn routes(routes: &mut Routes) {
    let found = "A page of events, best match first. Exact matches rank first, then text \
                 relevance, popularity and time until the start.";
    routes
        .get("/event/search", PUBLIC, NO_SCOPE, search)
        .any_origin()
        .charges_in_handler(&[Charge::Search])
        .summary("searchEvents", "Search events")
        .description(
            "Searches names, performers, venues, cities, and dates in English or German, such as \
             \"saturday\", \"25 Oct\" or \"31.12.\". \
             The parameter `q` is required, except with `facets`. Works without a \
             quorum. The revision is that of this node's search index. `facets` counts all hits, \
             not only this page.",
        )
        .response(200, found)
        .read()
        .paged();
    routes
        .get("/event/search/{query}", PUBLIC, NO_SCOPE, search_by_path)
        .any_origin()
        .charges_in_handler(&[Charge::Search])
        .summary("searchEventsByPath", "Search events, with the query in the path")
        .response(200, found)
        .read()
        .paged();
    routes
        .get("/event/suggest", PUBLIC, NO_SCOPE, suggest)
        .charges_in_handler(&[Charge::Search])
        .summary("suggestEvents", "Suggest completions")
        .description(
            "Returns names of events, performers, venues and cities that complete `q`, best \
             match first.",
        )
        .response(200, "The suggestions.")
        .read();
}

#[derive(Deserialize, JsonSchema)]
struct TextQuery {
    /// The text to search for.
    #[schemars(length(min = 1, max = SEARCH_CHARS_MAX))]
    q: Option<String>,
}

/// The text to search for, in a path.
struct SearchText(String);

impl PathParam for SearchText {
    const OBJECT: &str = "search";

    fn parse(text: &str) -> Option<Self> {
        Some(Self(text.to_owned()))
    }

    fn describe() -> (String, Value) {
        (
            "The text to search for.".into(),
            json!({"type": "string", "minLength": 1, "maxLength": SEARCH_CHARS_MAX}),
        )
    }
}

#[derive(Deserialize, JsonSchema)]
struct FacetQuery {
    /// Count all hits by these properties: category, city, venue, month, separated by commas.
    #[schemars(pattern("^(category|city|venue|month)(,(category|city|venue|month))*$"))]
    facets: Option<String>,
}

/// The query parameters of both search routes.
type Options = (Paging, Query<FilterQuery>, Query<FacetQuery>, Expand);

async fn search(
    State(app): State<App>,
    pages: PageReader,
    cx: Context,
    payer: Payer,
    Query(query): Query<TextQuery>,
    options: Options,
) -> JsonResult<SearchOut<'static>> {
    let (_, _, Query(FacetQuery { facets }), _) = &options;
    let text = if query.q.is_none() && facets.is_some() {
        ""
    } else {
        check_text(query.q.as_deref().unwrap_or_default())?
    };
    find(&app, pages, cx, payer, text.to_owned(), options).await
}

async fn search_by_path(
    State(app): State<App>,
    pages: PageReader,
    cx: Context,
    payer: Payer,
    Path(text): Path<SearchText>,
    options: Options,
) -> JsonResult<SearchOut<'static>> {
    find(&app, pages, cx, payer, check_text(&text.0)?.to_owned(), options).await
}

/// The search for similar words takes about a millisecond for every ten letters.
async fn charge_if_long(app: &App, payer: Payer, text: &str) -> HttpResult<()> {
    const FREE_CHARS_MAX: usize = 32;
    if text.chars().count() > FREE_CHARS_MAX {
        payer.charge(app, &[Charge::Search]).await?.keep();
    }
    Ok(())
}

/// An empty text finds all events.
async fn find(
    app: &App,
    pages: PageReader,
    cx: Context,
    payer: Payer,
    text: String,
    options: Options,
) -> JsonResult<SearchOut<'static>> {
    let (paging, Query(filter), Query(facets), expand) = options;
    let query = SearchQuery { text, filter: filter.parse(None)?, facets: facets.parse()? };
    charge_if_long(app, payer, &query.text).await?;
    let render = async {
        let found = app.backend.search_events(cx, &query, paging.limit, paging.cursor()).await?;
        let out = SearchOut::new(app, &found.value, expand, query.filter.collapse);
        Ok(JsonResponse::read(&found, out)
            .next_page(&paging, found.value.next.as_deref())
            .cacheable())
    };
    let key = Key::query(("search", &query, paging.key(), expand));
    pages.json(Source::SearchIndex, key, render).await
}

#[derive(Deserialize, JsonSchema)]
struct SuggestQuery {
    /// Maximum number of suggestions.
    #[schemars(
        with = "u64",
        range(min = 1, max = SUGGESTIONS_MAX),
        extend("default" = SUGGESTIONS)
    )]
    limit: Option<String>,
}

async fn suggest(
    State(app): State<App>,
    pages: PageReader,
    cx: Context,
    payer: Payer,
    Query(text): Query<TextQuery>,
    Query(query): Query<SuggestQuery>,
) -> JsonResult<ListOut<Suggestion>> {
    let typed = check_text(text.q.as_deref().unwrap_or_default())?;
    charge_if_long(&app, payer, typed).await?;
    let limit = extract::limit(query.limit.as_deref(), SUGGESTIONS, SUGGESTIONS_MAX)?;
    let render = async {
        let found = app.backend.suggest(cx, typed, limit).await?;
        Ok(JsonResponse::list(&found, Suggestion::clone).cacheable())
    };
    pages.json(Source::SearchIndex, Key::query(("suggestions", typed, limit)), render).await
}

/// The text to search for, trimmed.
fn check_text(text: &str) -> HttpResult<&str> {
    if text.trim().is_empty() || text.chars().count() > SEARCH_CHARS_MAX {
        return Err(HttpProblem::field(
            "?q",
            "out_of_range",
            format!("must have 1 to {SEARCH_CHARS_MAX} characters"),
        ));
    }
    Ok(text.trim())
}

impl FacetQuery {
    fn parse(&self) -> HttpResult<Vec<Facet>> {
        let mut facets = Vec::new();
        for name in self.facets.iter().flat_map(|names| names.split(',')) {
            match name.parse() {
                Ok(facet) if facets.contains(&facet) => {}
                Ok(facet) => facets.push(facet),
                Err(_) => {
                    return Err(HttpProblem::field(
                        "?facets",
                        "invalid",
                        "must be a list of category, city, venue and month",
                    ));
                }
            }
        }
        Ok(facets)
    }
}

/// The result of a search.
#[derive(Serialize, JsonSchema)]
struct SearchOut<'a> {
    #[schemars(extend("const" = "list"))]
    object: &'static str,
    data: Vec<SearchHitOut<'a>>,
    has_more: bool,
    /// No event has all words of the query. These events have some of them.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    partial: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    next_cursor: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    facets: Option<&'a [FacetCounts]>,
}

/// An event with its availability.
#[derive(Serialize, JsonSchema)]
struct SearchHitOut<'a> {
    #[serde(flatten)]
    event: EventOut<'a>,
    availability: Named<Availability>,
}

impl<'a> SearchOut<'a> {
    /// The result of a search. `expand` selects the references that are included as whole objects.
    fn new(app: &App, found: &'a SearchResults, expand: Expand, is_collapsed: bool) -> Self {
        let event = |hit: &'a FoundEvent| SearchHitOut {
            event: EventOut::listed(app, &hit.view, expand, is_collapsed),
            availability: Named(hit.availability),
        };
        Self {
            object: "list",
            data: found.items.iter().map(event).collect(),
            partial: found.is_partial,
            has_more: found.next.is_some(),
            next_cursor: found.next.as_deref(),
            facets: (!found.facets.is_empty()).then_some(&found.facets),
        }
    }
}
