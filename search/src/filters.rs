//! Filters that posting lists cannot evaluate: ranges of numbers, and texts of several words.

use tantivy::SegmentReader;

use crate::document::{currency_number, series_number};
use crate::facets::Facet;
use crate::matches::Matches;
use crate::schema::{
    AVAILABILITY, CURRENCY, FROM_PRICE, LAST_DAY, LAST_MOMENT, ON_SALE, OVER_AT, SALES_END, SERIES,
    STARTS_AT, STARTS_LOCAL,
};
use crate::tables::Tables;
use crate::{QUERY_WORDS_MAX, Query, text};

/// The words of a filter.
pub(crate) fn words(wanted: &str) -> Vec<String> {
    let mut words = text::words(wanted).unwrap_or_default();
    words.truncate(QUERY_WORDS_MAX);
    words
}

/// Whether no event can match: a text filter has no words, or the range of time ends at 0.
pub(crate) fn matches_nothing(query: &Query) -> bool {
    query.to_us == Some(0)
        || query.to_day_us == Some(0)
        || [&query.city, &query.category]
            .into_iter()
            .flatten()
            .any(|wanted| words(wanted).is_empty())
}

/// Keeps the events that pass the query's filters. Filters by single words and ids have been
/// applied before.
pub(crate) fn narrow(
    matches: &mut Matches,
    segment: &SegmentReader,
    tables: &Tables,
    query: &Query,
    now_us: u64,
) -> tantivy::Result<()> {
    let currency = query.currency.map(currency_number);
    let series = query.series.as_deref().map(series_number);
    let ranges = [
        (SERIES, series, series),
        (LAST_MOMENT, query.from_us, None),
        (STARTS_AT, None, query.to_us.map(|to| to.saturating_sub(1))),
        (LAST_DAY, query.from_day_us, None),
        (STARTS_LOCAL, None, query.to_day_us.map(|to| to.saturating_sub(1))),
        (OVER_AT, query.upcoming_only.then_some(now_us.saturating_add(1)), None),
        (CURRENCY, currency, currency),
        (FROM_PRICE, query.min_price, query.max_price),
        (AVAILABILITY, query.available_only.then_some(1), None),
        (ON_SALE, query.on_sale_only.then_some(1), query.on_sale_only.then_some(now_us)),
        (SALES_END, query.on_sale_only.then_some(now_us.saturating_add(1)), None),
    ];
    for (name, from, to) in ranges {
        if from.is_none() && to.is_none() {
            continue;
        }
        let [from, to] = [from.unwrap_or(0), to.unwrap_or(u64::MAX)];
        let numbers = tables.numbers(name, segment)?;
        // With `&`, there is no branch to predict.
        matches.retain(|doc| numbers[doc as usize].is_some_and(|one| (from <= one) & (one <= to)));
    }

    for (facet, wanted) in [(Facet::City, &query.city), (Facet::Category, &query.category)] {
        let Some(words) =
            wanted.as_ref().map(|wanted| words(wanted)).filter(|words| words.len() > 1)
        else {
            continue;
        };
        keep_adjacent(matches, segment, tables, facet, &words)?;
    }
    Ok(())
}

/// Keeps the events whose text has these words next to each other. Each distinct text is checked
/// once.
fn keep_adjacent(
    matches: &mut Matches,
    segment: &SegmentReader,
    tables: &Tables,
    facet: Facet,
    words: &[String],
) -> tantivy::Result<()> {
    let texts = tables.texts(facet, segment)?;
    let values = tables.values(facet, segment)?;
    let mut fits: Vec<Option<bool>> = vec![None; texts.len() + 1];

    // Events without a text do not match.
    fits[0] = Some(false);
    for &doc in &matches.docs {
        let value = values[doc as usize] as usize;
        if fits[value].is_none() {
            let own = text::words(&texts[value - 1]).unwrap_or_default();
            fits[value] = Some(own.windows(words.len()).any(|row| row == words));
        }
    }
    matches.retain(|doc| fits[values[doc as usize] as usize] == Some(true));
    Ok(())
}
