//! Full-text search over the events of a catalog: one index per node, fed by the node's own catalog
//! replica.
//!
//! ```text
//!  catalog changes --apply(docs, position)--> [ index files ] --search(query)--> ids, best first
//!                                                   |
//!                    position() after a restart <---+   damaged or deleted: empty
//!                                                       older version: serves until it is refilled
//! ```
//! The index can always be rebuilt from the catalog, so its files are never fsynced, and their
//! checksums are verified when they are opened. Calls block on disk and CPU: keep them off the
//! threads of the async runtime. Only this crate depends on tantivy.

#![cfg_attr(test, allow(clippy::unwrap_used))]

pub mod bare_index;
mod city;
mod country;
mod dates;
mod document;
mod facets;
mod filters;
mod generation;
mod index;
mod index_dir;
mod matches;
#[cfg(test)]
mod model;
mod names;
mod partial_matches;
mod postings;
mod query;
mod query_dates;
mod rank;
mod schema;
mod series;
mod storage;
mod suggest;
mod tables;
#[cfg(test)]
mod tests;
mod text;
mod weights;
mod words;

#[cfg(test)]
#[path = "../../tests/deadline.rs"]
mod _deadline;

use std::fmt;
use std::str::FromStr;

pub use document::{Availability, EventDoc, Fingerprints};
pub use facets::{FACET_VALUES_MAX, Facet, FacetCounts};
pub use index::Index;
pub use names::{NameQuery, letters};
pub use series::DateChoice;
pub use suggest::{Kind, SUGGESTIONS_MAX, Suggestion};

/// A text as the index compares it: words in lower case without accents, one space between them.
/// For exact filters.
pub fn fold(text: &str) -> String {
    text::words(text).map_or_else(|| text.to_lowercase(), |words| words.join(" "))
}

/// Longest query text, in bytes; the rest is ignored.
pub const QUERY_BYTES_MAX: usize = 256;
/// Most words of a query; the rest is ignored.
pub const QUERY_WORDS_MAX: usize = 12;
/// Most hits of one page.
pub const HITS_MAX: usize = 1_000;

/// A search. Every text is valid. Each word must match in some field. The last word may be
/// unfinished, and words in double quotes must be consecutive. Stop words such as "in" and "the"
/// are ignored. A written date or time, such as "31.12." or "8pm", matches as a whole.
///
/// A word that no event has also matches with typing errors, and all words do if nothing is found
/// otherwise. If that finds nothing either, the best partial matches are returned. An empty text
/// finds all events; a text without a single word finds none.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Query {
    /// The text as the user typed it.
    pub text: String,
    /// Only events that start at this time or later, or have several days and end after it.
    pub from_us: Option<u64>,
    /// Only events that start before this time.
    pub to_us: Option<u64>,
    /// Only events whose last day is this one or later, in local time. The value is midnight,
    /// encoded as if local time were UTC.
    pub from_day_us: Option<u64>,
    /// Only events that start before this day, in local time.
    pub to_day_us: Option<u64>,
    /// Only events that are not over, unless the text has a date with a year.
    pub upcoming_only: bool,
    /// Only events whose city has these words next to each other, whatever their case and accents.
    pub city: Option<String>,
    /// Only events whose category has these words next to each other.
    pub category: Option<String>,
    /// Only events at this venue.
    pub venue_id: Option<u128>,
    /// Only events where this performer plays.
    pub performer_id: Option<u128>,
    /// Only dates of the series with this key.
    pub series: Option<String>,
    /// Whether one of the matching dates of a series stands for all of them.
    pub collapse: bool,
    /// Only events with prices in this currency (ISO 4217).
    pub currency: Option<[u8; 3]>,
    /// Only events whose lowest price is at least this, in minor units.
    pub min_price: Option<u64>,
    /// Only events whose lowest price is at most this, in minor units.
    pub max_price: Option<u64>,
    /// Only events with free places.
    pub available_only: bool,
    /// Only events whose places can be held now.
    pub on_sale_only: bool,
    /// The facets by which all hits are counted.
    pub facets: Vec<Facet>,
    /// The current time, in microseconds since the Unix epoch. Events that start soon rank higher.
    pub now_us: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Hit {
    pub id: u128,
    /// Higher is better. Only the order has a meaning. All nodes at the same position compute the
    /// same score.
    pub score: u64,
}

/// A page of hits, best first. Hits with the same score are ordered by id.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Hits {
    pub hits: Vec<Hit>,
    /// The cursor of the next page; `None` on the last one.
    pub next: Option<Cursor>,
    /// The catalog position that the hits reflect; `None` while the index is being filled.
    pub position: Option<u64>,
    /// Counts of all hits, in the order of [`Query::facets`].
    pub facets: Vec<FacetCounts>,
    /// Whether the hits match only some words of the query.
    pub is_partial: bool,
}

/// How loosely events match. Each level is tried when the one before finds nothing.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Effort {
    /// All words. Only words that no event has match with typing errors.
    #[default]
    AllWords,
    /// All words, each with or without typing errors.
    TypingErrors,
    /// Some of the words: the events whose matching words are the rarest together.
    FewerWords,
}

/// The position after the last hit of a page. Its text form is safe in a URL.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Cursor {
    pub score: u64,
    pub id: u128,
    /// `now_us` of the first page, so that all pages have the same ranking.
    pub now_us: u64,
    /// The level at which the first page was found.
    pub effort: Effort,
}

impl fmt::Display for Cursor {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:x}.{:x}.{:x}.{:x}", self.score, self.id, self.now_us, self.effort as u8)
    }
}

impl FromStr for Cursor {
    type Err = InvalidCursor;

    fn from_str(text: &str) -> Result<Self, InvalidCursor> {
        if text.contains('+') {
            return Err(InvalidCursor);
        }
        let mut parts = text.split('.');
        let mut part = || {
            parts.next().and_then(|part| u128::from_str_radix(part, 16).ok()).ok_or(InvalidCursor)
        };
        let score = part()?;
        let id = part()?;
        let now_us = part()?;
        let effort = part()?;
        let short = |number: u128| u64::try_from(number).map_err(|_out_of_range| InvalidCursor);
        let efforts = [Effort::AllWords, Effort::TypingErrors, Effort::FewerWords];
        let effort =
            efforts.into_iter().find(|known| *known as u128 == effort).ok_or(InvalidCursor)?;
        if parts.next().is_some() {
            return Err(InvalidCursor);
        }
        Ok(Cursor { score: short(score)?, id, now_us: short(now_us)?, effort })
    }
}

/// The text is not a cursor.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("invalid search cursor")]
pub struct InvalidCursor;

/// The index could not be opened, changed or searched. After a failed change, searches use the
/// previous state.
#[derive(Debug, thiserror::Error)]
pub enum SearchError {
    /// Another process has the index open.
    #[error("the search index is in use by another process")]
    Busy,
    /// The folder cannot be created, cleaned up or read.
    #[error("cannot access the directory of the search index")]
    Folder(#[source] std::io::Error),
    /// Any other error of the index.
    #[error("search index error: {0}")]
    Index(String),
}
