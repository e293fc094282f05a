//! Suggestions while a user types: names of events, performers, venues and cities that have the
//! words so far, each once.
//!
//! ```text
//!  "new yo" --name|performers|venue|city begin with these words--> events
//!           --grouped by that text--> best texts of each kind
//! ```

use std::cmp::Reverse;
use std::collections::HashMap;
use std::io;

use tantivy::collector::{Collector, SegmentCollector};
use tantivy::columnar::{Column, StrColumn};
use tantivy::schema::Field;
use tantivy::{DocId, Score, Searcher, SegmentOrdinal, SegmentReader};

use crate::facets::text_of;
use crate::names::spellings;
use crate::query::{first_words, prefix_query};
use crate::rank::{Ranking, score};
use crate::schema::{CITY_SHOWN, Fields, NAME_SHOWN, OVER_AT, PERFORMER_SHOWN, RANK, VENUE_SHOWN};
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
    searcher: &Searcher,
    fields: &Fields,
    typed: &str,
    limit: usize,
    now_us: u64,
) -> tantivy::Result<Vec<Suggestion>> {
    let Some(words) = first_words(typed).filter(|words| !words.is_empty()) else {
        return Ok(Vec::new());
    };
    let exact = all_kinds(searcher, fields, &words, false, now_us)?;
    let may_err = words.last().is_some_and(|last| last.chars().count() >= TYPO_LETTERS);
    let mut found = if exact.is_empty() && may_err {
        all_kinds(searcher, fields, &words, true, now_us)?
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
    searcher: &Searcher,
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
        let groups =
            searcher.search(&*prefix_query(field, words, typo), &Groups { column, now_us })?;
        for (text, group) in groups {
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

/// Groups the events that are not over by a text.
struct Groups {
    column: &'static str,
    now_us: u64,
}

#[derive(Clone, Copy, Default)]
struct Group {
    score: u64,
    events: u64,
}

struct SegmentGroups {
    column: Option<StrColumn>,
    packed: Column<u64>,
    over_at: Column<u64>,
    now_us: u64,
    ranking: Ranking,
    groups: HashMap<u64, Group>,
}

type Found = Vec<(String, Group)>;

impl Collector for Groups {
    type Fruit = Found;
    type Child = SegmentGroups;

    fn for_segment(
        &self,
        _: SegmentOrdinal,
        segment: &SegmentReader,
    ) -> tantivy::Result<SegmentGroups> {
        let columns = segment.fast_fields();
        Ok(SegmentGroups {
            column: columns.str(self.column)?,
            packed: columns.u64(RANK)?,
            over_at: columns.u64(OVER_AT)?,
            now_us: self.now_us,
            ranking: Ranking::at(self.now_us),
            groups: HashMap::new(),
        })
    }

    fn requires_scoring(&self) -> bool {
        false
    }

    fn merge_fruits(&self, segments: Vec<io::Result<Found>>) -> tantivy::Result<Found> {
        let mut total: HashMap<String, Group> = HashMap::new();
        for segment in segments {
            for (text, group) in segment? {
                total.entry(text).or_default().add(group);
            }
        }
        Ok(total.into_iter().collect())
    }
}

impl Group {
    fn add(&mut self, other: Group) {
        self.score = self.score.max(other.score);
        self.events += other.events;
    }
}

impl SegmentCollector for SegmentGroups {
    type Fruit = io::Result<Found>;

    fn collect(&mut self, doc: DocId, _: Score) {
        let Some(column) = &self.column else { return };
        if self.over_at.first(doc).is_some_and(|at| at <= self.now_us) {
            return;
        }
        let hit = Group {
            score: score(EMPTY_QUERY, self.ranking.factor(self.packed.first(doc).unwrap_or(0))),
            events: 1,
        };
        for ordinal in column.ords().values_for_doc(doc) {
            self.groups.entry(ordinal).or_default().add(hit);
        }
    }

    fn harvest(self) -> io::Result<Found> {
        let Some(column) = self.column else { return Ok(Found::new()) };
        let mut best: Vec<(u64, Group)> = self.groups.into_iter().collect();
        best.sort_unstable_by_key(|(ordinal, group)| {
            (Reverse((group.score, group.events)), *ordinal)
        });
        best.truncate(GROUPS_MAX);
        best.into_iter().map(|(ordinal, group)| Ok((text_of(&column, ordinal)?, group))).collect()
    }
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
