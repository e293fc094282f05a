//! Suggestions while a user types: names of events, performers, venues and cities that have the
//! words so far, each once.
//!
//! ```text
//!  "new yo" --name|performers|venue|city begin with these words--> events
//!           --grouped by that text--> best texts of each kind
//! ```

use std::cmp::Reverse;
use std::collections::HashMap;

use tantivy::SegmentReader;
use tantivy::query::{EnableScoring, Query, Weight};
use tantivy::schema::Field;

use crate::generation::View;
use crate::names::spellings;
use crate::query::{first_words, prefix_query};
use crate::rank::{Ranking, score};
use crate::schema::{CITY_SHOWN, Fields, NAME_SHOWN, OVER_AT, PERFORMER_SHOWN, VENUE_SHOWN};
use crate::tables::Tables;
use crate::text;
use crate::weights::EMPTY_QUERY;

/// Most suggestions in one result.
pub const SUGGESTIONS_MAX: usize = 20;
/// Most texts of one kind that one segment reports.
const GROUPS_MAX: usize = 64;
/// The shortest last word that can match with one typing error, in letters. It does so only if
/// nothing matches exactly.
const TYPO_LETTERS: usize = 4;

/// Set in the value of a suggestion that was typed in full, so that it comes first.
const WHOLE_NAME_BIT: u32 = 63;

/// The kind of object that a suggestion names.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Kind {
    /// An event, by its name.
    Event,
    Performer,
    Venue,
    City,
}

/// A completion of the typed text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Suggestion {
    pub kind: Kind,
    /// The text in its original spelling.
    pub text: String,
    /// The number of events that have this text.
    pub events: u64,
}

/// The best suggestions for a text, best first.
pub(crate) fn suggest(
    view: &View,
    fields: &Fields,
    typed: &str,
    limit: usize,
    now_us: u64,
) -> tantivy::Result<Vec<Suggestion>> {
    let Some(words) = first_words(typed).filter(|words| !words.is_empty()) else {
        return Ok(Vec::new());
    };
    let exact = all_kinds(view, fields, &words, false, now_us)?;
    let may_err = words.last().is_some_and(|last| last.chars().count() >= TYPO_LETTERS);
    let mut found = if exact.is_empty() && may_err {
        all_kinds(view, fields, &words, true, now_us)?
    } else {
        exact
    };
    found.sort_by_cached_key(|(value, suggestion)| {
        (Reverse(*value), suggestion.kind, suggestion.text.clone())
    });
    found.truncate(limit.min(SUGGESTIONS_MAX));
    Ok(found.into_iter().map(|(_, suggestion)| suggestion).collect())
}

fn all_kinds(
    view: &View,
    fields: &Fields,
    words: &[String],
    typo: bool,
    now_us: u64,
) -> tantivy::Result<Vec<(u64, Suggestion)>> {
    let kinds: [(Kind, Field, &'static str); 4] = [
        (Kind::Event, fields.name, NAME_SHOWN),
        (Kind::Performer, fields.performers, PERFORMER_SHOWN),
        (Kind::Venue, fields.venue, VENUE_SHOWN),
        (Kind::City, fields.city, CITY_SHOWN),
    ];
    let mut found = Vec::new();
    for (kind, field, column) in kinds {
        for (text, group) in groups(view, &*prefix_query(field, words, typo), column, now_us)? {
            // An event can have several performers, of which only some match.
            let own = spellings(&text)
                .filter_map(|text| text::words(&text))
                .find(|own| matches(own, words, typo));
            if let Some(own) = own {
                let begins = own.first().is_some_and(|first| {
                    words.first().is_some_and(|word| first.starts_with(word.as_str()))
                });
                let value =
                    group.score.saturating_mul(u64::from(u64::BITS - group.events.leading_zeros()))
                        << u32::from(begins);
                found.push((
                    value | u64::from(own == words) << WHOLE_NAME_BIT,
                    Suggestion { kind, text, events: group.events },
                ));
            }
        }
    }
    Ok(found)
}

/// Whether a text has all words. The last one may be unfinished.
fn matches(own: &[String], words: &[String], typo: bool) -> bool {
    let Some((last, finished)) = words.split_last() else { return false };
    let begins = |word: &String| {
        if typo { begins_nearly(word, last) } else { word.starts_with(last.as_str()) }
    };
    finished.iter().all(|word| own.contains(word)) && own.iter().any(begins)
}

/// Whether a word starts with the typed text, apart from one letter that is missing, extra or
/// wrong, or two that are swapped.
fn begins_nearly(word: &str, typed: &str) -> bool {
    let word: Vec<char> = word.chars().collect();
    let typed: Vec<char> = typed.chars().collect();
    let same = word.iter().zip(&typed).take_while(|(one, other)| one == other).count();
    let rest = |letters: &[char], from: usize| letters.get(from..).unwrap_or_default().to_vec();
    let word = rest(&word, same);
    let typed = rest(&typed, same);
    let swapped = word.len() > 1 && typed.len() > 1 && word[0] == typed[1] && word[1] == typed[0];
    typed.is_empty()
        || word.starts_with(&rest(&typed, 1))
        || rest(&word, 1).starts_with(&rest(&typed, 1))
        || rest(&word, 1).starts_with(&typed)
        || (swapped && rest(&word, 2).starts_with(&rest(&typed, 2)))
}

/// The matching events that have one text.
#[derive(Clone, Copy, Default)]
struct Group {
    score: u64,
    events: u64,
}

impl Group {
    fn add(&mut self, other: Group) {
        self.score = self.score.max(other.score);
        self.events += other.events;
    }
}

/// Groups the events that match and are not over by their texts in a column.
fn groups(
    view: &View,
    query: &dyn Query,
    column: &str,
    now_us: u64,
) -> tantivy::Result<HashMap<String, Group>> {
    let weight = query.weight(EnableScoring::disabled_from_searcher(&view.searcher))?;
    let mut total: HashMap<String, Group> = HashMap::new();
    for (segment, tables) in view.searcher.segment_readers().iter().zip(view.tables.iter()) {
        for (text, group) in best_groups(segment, tables, &*weight, column, now_us)? {
            total.entry(text).or_default().add(group);
        }
    }
    Ok(total)
}

/// At most [`GROUPS_MAX`] groups of one segment.
fn best_groups(
    segment: &SegmentReader,
    tables: &Tables,
    weight: &dyn Weight,
    column: &str,
    now_us: u64,
) -> tantivy::Result<Vec<(String, Group)>> {
    let over_at = tables.numbers(OVER_AT, segment)?;
    let mut docs = Vec::new();
    weight.for_each_no_score(segment, &mut |found| docs.extend_from_slice(found))?;
    docs.retain(|&doc| {
        !segment.is_deleted(doc) && over_at[doc as usize].is_none_or(|at| at > now_us)
    });
    if docs.is_empty() {
        return Ok(Vec::new());
    }

    let Some(column) = segment.fast_fields().str(column)? else { return Ok(Vec::new()) };
    let factors = tables.factors(Ranking::at(now_us), segment)?;
    let mut groups: HashMap<u64, Group> = HashMap::new();
    for doc in docs {
        let hit = Group { score: score(EMPTY_QUERY, factors[doc as usize]), events: 1 };
        for ordinal in column.ords().values_for_doc(doc) {
            groups.entry(ordinal).or_default().add(hit);
        }
    }

    let mut best = Vec::from_iter(groups);
    best.sort_unstable_by_key(|(ordinal, group)| (Reverse((group.score, group.events)), *ordinal));
    best.truncate(GROUPS_MAX);

    // In this order, each block of texts is unpacked once.
    best.sort_unstable_by_key(|(ordinal, _)| *ordinal);
    let (ordinals, groups): (Vec<u64>, Vec<Group>) = best.into_iter().unzip();
    let mut texts = Vec::new();
    column.dictionary().sorted_ords_to_term_cb(&ordinals, |text| {
        texts.push(String::from_utf8_lossy(text).into_owned());
    })?;
    Ok(texts.into_iter().zip(groups).collect())
}

#[cfg(test)]
mod tests {
    use super::begins_nearly;

    #[test]
    fn one_error_is_forgiven() {
        for typed in ["berl", "brln", "belrin", "berlim", "barl", "xerlin", "bberl", "erlin"] {
            assert_eq!(begins_nearly("berlin", typed), typed != "brln", "{typed}");
        }
        assert!(begins_nearly("berlin", "berlinx") && !begins_nearly("berlin", "berlinxy"));
        assert!(!begins_nearly("berlin", "hamburg"));
    }
}
