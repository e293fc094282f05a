//! Event search and suggestions.

use std::sync::Arc;

use boxoffice_ledger::time::Millis;

use super::{Outcome, cacheable, linked, list};
use crate::backend::{Bound, EventFilter, Freshness, SearchQuery};
use crate::bounds::{SEARCH_CHARS_MAX, SUGGESTIONS_MAX};
use crate::call::{Call, number};
use crate::check::written_day;
use crate::edge::Edge;
use crate::error::HttpProblem;
use crate::json::{self, SearchOut};

/// One calendar day, as the distance between two values of [`Bound::Day`].
const DAY: Millis = Millis::from_mins(24 * 60);
/// Default number of suggestions.
const SUGGESTIONS: usize = 8;

/// `GET /event/search/{query}` and `GET /event/search?q=`
pub async fn search(edge: Arc<Edge>, call: Call) -> Outcome {
    let ((limit, cursor), expand) = (call.page()?, call.expand()?);
    let text = text(&call)?;
    let mut query = SearchQuery { text: text.to_owned(), ..filters(&call)? };
    if query.from.is_none() && query.to.is_none() {
        take_day(&mut query);
    }
    let found = edge.backend.search_events(call.fresh(Freshness::Local), &query, limit, cursor).await?;
    let mut response = json::read(&found, &SearchOut::new(&found.value, expand));
    linked(&call, &mut response, found.value.next.as_deref());
    cacheable(&mut response);
    Ok(response)
}

/// `GET /event/suggest?q=`
pub async fn suggest(edge: Arc<Edge>, call: Call) -> Outcome {
    let typed = text(&call)?;
    let limit = match call.asked("limit").map(number::<usize>) {
        None => SUGGESTIONS,
        Some(Some(limit @ 1..=SUGGESTIONS_MAX)) => limit,
        Some(_) => return Err(HttpProblem::field("?limit", "out_of_range", format!("must be a number from 1 to {SUGGESTIONS_MAX}"))),
    };
    let found = edge.backend.suggest(call.fresh(Freshness::Local), typed, limit).await?;
    let list = json::list(found.value.iter().collect(), None);
    let mut response = json::read(&found, &list);
    cacheable(&mut response);
    Ok(response)
}

/// Turns a date among the words, as in `jazz 2027-05-01`, into a filter for that day in the city of each event.
fn take_day(query: &mut SearchQuery) {
    let found = query.text.split_whitespace().find_map(|word| Some((word.to_owned(), written_day(word)?)));
    let Some((word, midnight)) = found else { return };
    let others = query.text.split_whitespace().filter(|other| *other != word).collect::<Vec<_>>().join(" ");
    query.text = others;
    query.from = Some(Bound::Day(midnight));
    query.to = Some(Bound::Day(midnight.plus(DAY)));
}

/// The text to search for.
fn text(call: &Call) -> Result<&str, HttpProblem> {
    let text = call.asked("q").unwrap_or_else(|| call.param("query")).trim();
    if text.is_empty() || text.chars().count() > SEARCH_CHARS_MAX {
        return Err(HttpProblem::field("?q", "out_of_range", format!("must have 1 to {SEARCH_CHARS_MAX} characters")));
    }
    Ok(text)
}

/// The filters of a search, which are those of a list of events, and its facets.
fn filters(call: &Call) -> Result<SearchQuery, HttpProblem> {
    let EventFilter { city, category, venue, from, to, performer, currency, min_price, max_price, available, on_sale, sort: _ } =
        list::filter(call)?;
    let mut facets = Vec::new();
    for name in call.asked("facets").into_iter().flat_map(|names| names.split(',')) {
        match name.parse() {
            Ok(facet) if facets.contains(&facet) => {}
            Ok(facet) => facets.push(facet),
            Err(_) => return Err(HttpProblem::field("?facets", "invalid", "must be a list of category, city, venue and month")),
        }
    }
    let text = String::new();
    Ok(SearchQuery { text, city, category, venue, performer, from, to, currency, min_price, max_price, available, on_sale, facets })
}
