//! Finds the posting lists for a word: its own, those of longer words that start or end with it,
//! those of similar words (typing errors), and those for two words that are written as one
//! ("newyork") or one word that is written as two ("foot ball").

use std::io;
use std::sync::Arc;

use tantivy::postings::{BlockSegmentPostings, TermInfo};
use tantivy::query::{EnableScoring, FuzzyTermQuery, PhraseQuery, Query as IndexQuery};
use tantivy::schema::{Field, IndexRecordOption, Term};
use tantivy::{DocId, InvertedIndexReader, Searcher, SegmentReader, TERMINATED};

use crate::dates::RelativeDays;
use crate::query::{Part, whole_name};
use crate::query_dates::Mention;
use crate::schema::{Fields, LAST_DAY, STARTS_AT, STARTS_LOCAL, id_text};
use crate::weights::{
    ANY_GRADE, DATE, ENDING, FILTER, Grade, ONE_TYPO, PAIR, TWO_TYPOS, TYPED, UNFINISHED,
    WHOLE_NAME, Weight, Weights,
};
use crate::words::{ENDING_LETTERS_MIN, HEAD_LETTERS_MIN};
use crate::{Query, text};

/// The shortest words that can match with one typing error and with two, in letters.
const ONE_TYPO_LETTERS: usize = 4;
const TWO_TYPOS_LETTERS: usize = 8;
/// Longer words never match with typing errors, because the search for similar words would cost too
/// much.
const TYPO_LETTERS_MAX: usize = 24;
/// A word can match as two words if each has at least `SPLIT_LETTERS_MIN` letters, and both
/// together at most `SPLIT_BYTES_MAX` bytes.
const SPLIT_LETTERS_MIN: usize = 2;
const SPLIT_BYTES_MAX: usize = 32;
/// The shortest unfinished word that matches longer ones, in letters.
const PREFIX_LETTERS_MIN: usize = 2;

/// Events of a segment, in order, with their weights.
pub(crate) enum Source {
    /// The posting list of a term.
    Term { index: Arc<InvertedIndexReader>, info: TermInfo, weights: &'static Weights },
    /// Events that were found one by one: those with a phrase, and those on a day.
    Listed { docs: Vec<DocId>, weight: Weight },
}

/// The events that match one part of a query in any way. An event in several sources gets the
/// highest weight.
#[derive(Default)]
pub(crate) struct PartPostings {
    pub sources: Vec<Source>,
}

impl Source {
    /// The number of events.
    pub fn len(&self) -> usize {
        match self {
            Source::Term { info, .. } => info.doc_freq as usize,
            Source::Listed { docs, .. } => docs.len(),
        }
    }

    /// Opens the posting list of a term.
    pub fn open(
        index: &InvertedIndexReader,
        info: &TermInfo,
        weights: &Weights,
    ) -> io::Result<BlockSegmentPostings> {
        let graded = weights.iter().any(|weight| *weight != weights[0]);
        index.read_block_postings_from_terminfo(
            info,
            if graded { IndexRecordOption::WithFreqs } else { IndexRecordOption::Basic },
        )
    }
}

impl PartPostings {
    /// The sum of the lengths of all sources. An event in several sources counts several times.
    pub fn len(&self) -> usize {
        self.sources.iter().map(Source::len).sum()
    }
}

/// The postings of one part, by segment.
pub(crate) type SegmentPostings = Vec<PartPostings>;

/// Finds the postings for the parts of a query.
pub(crate) struct Lookup<'a> {
    pub fields: &'a Fields,
    pub searcher: &'a Searcher,
    /// Whether words that some event has match with typing errors too.
    pub loose: bool,
    /// The current time, in microseconds since the Unix epoch.
    pub now_us: u64,
}

impl Lookup<'_> {
    /// The postings of each part of a query. `respelled` has the parts of its other spelling, if
    /// there is one.
    pub fn parts(
        &self,
        parts: &[Part],
        respelled: &[Part],
    ) -> tantivy::Result<Vec<SegmentPostings>> {
        let word_at = |at: usize| match parts.get(at) {
            Some(Part::Word { word, .. }) => Some(word.as_str()),
            _ => None,
        };
        let part = |(at, part): (usize, &Part)| match part {
            Part::Word { word, unfinished } => {
                let before =
                    at.checked_sub(1).and_then(word_at).map(|before| format!("{before}{word}"));
                let after = word_at(at + 1).map(|after| format!("{word}{after}"));
                let is_letter =
                    |at: &usize| word_at(*at).is_some_and(|word| word.chars().count() == 1);
                let first = (0..=at).rev().take_while(is_letter).last();
                let initials = first.map(|first| {
                    (first..).take_while(is_letter).filter_map(word_at).collect::<String>()
                });
                let other = match respelled.get(at) {
                    Some(Part::Word { word: other, .. })
                        if respelled.len() == parts.len() && other != word =>
                    {
                        Some(other.clone())
                    }
                    _ => None,
                };
                self.word(
                    word,
                    *unfinished,
                    [before, after, initials.filter(|initials| initials.len() > 2), other]
                        .into_iter()
                        .flatten(),
                )
            }
            Part::Phrase(words) => self.phrase(words, words.len() as Weight, Grade::Description),
        };
        parts.iter().enumerate().map(part).collect()
    }

    /// The events on a written day or at a written time, and those that have its words in a name.
    /// Descriptions do not count, because they often list other dates.
    pub fn mention(&self, mention: &Mention) -> tantivy::Result<SegmentPostings> {
        let mut found = self.empty();
        match mention.words.as_slice() {
            [] => {}
            [word] => {
                for field in [self.fields.name, self.fields.performers, self.fields.venue] {
                    self.term(&mut found, field, word, &DATE)?;
                }
            }
            words => found = self.phrase(words, 1, Grade::Place)?,
        }
        for term in &mention.terms {
            self.term(&mut found, self.fields.dates, term, &DATE)?;
        }
        Ok(found)
    }

    /// Whether some event has these words next to each other, outside its description.
    pub fn is_pair(&self, first: &str, second: &str) -> bool {
        let term = Term::from_field_text(self.fields.pairs, &text::pair(first, second));
        self.searcher.doc_freq(&term).is_ok_and(|events| events > 0)
    }

    /// The postings that only add weight: those of each of `names` as a whole name, and of each
    /// pair of consecutive words.
    pub fn bonuses(
        &self,
        parts: &[Part],
        names: [&[Part]; 3],
    ) -> tantivy::Result<Vec<SegmentPostings>> {
        let mut named = self.empty();
        for parts in names.into_iter().filter(|parts| !parts.is_empty()) {
            self.term(&mut named, self.fields.pairs, &whole_name(parts), &WHOLE_NAME)?;
        }

        let mut bonuses = vec![named];
        for two in parts.windows(2) {
            if let [Part::Word { word: first, .. }, Part::Word { word: second, .. }] = two {
                let mut segments_postings = self.empty();
                self.term(
                    &mut segments_postings,
                    self.fields.pairs,
                    &text::pair(first, second),
                    &PAIR,
                )?;
                bonuses.push(segments_postings);
            }
        }
        Ok(bonuses)
    }

    /// The postings of the filters by words and ids.
    pub fn filters(&self, query: &Query) -> tantivy::Result<Vec<SegmentPostings>> {
        let mut filters = Vec::new();
        let ids = [
            (self.fields.venue_id, query.venue_id),
            (self.fields.performer_ids, query.performer_id),
        ];
        let ids = ids.into_iter().filter_map(|(field, id)| id.map(|id| (field, id_text(id))));
        let texts = [(self.fields.city, &query.city), (self.fields.category, &query.category)];
        let texts = texts
            .into_iter()
            .filter_map(|(field, wanted)| wanted.as_ref().map(|wanted| (field, wanted)));
        let words = texts.flat_map(|(field, wanted)| {
            crate::filters::words(wanted).into_iter().map(move |word| (field, word))
        });
        for (field, term) in ids.chain(words) {
            let mut segments_postings = self.empty();
            self.term(&mut segments_postings, field, &term, &FILTER)?;
            filters.push(segments_postings);
        }
        Ok(filters)
    }

    fn empty(&self) -> SegmentPostings {
        self.searcher.segment_readers().iter().map(|_| PartPostings::default()).collect()
    }

    fn each(
        &self,
        field: Field,
    ) -> impl Iterator<Item = tantivy::Result<(usize, Arc<InvertedIndexReader>)>> + '_ {
        let segments = self.searcher.segment_readers().iter().enumerate();
        segments.map(move |(at, segment)| Ok((at, segment.inverted_index(field)?)))
    }

    /// Adds the postings of a term. Returns whether any segment has it.
    fn term(
        &self,
        segments_postings: &mut SegmentPostings,
        field: Field,
        term: &str,
        weights: &'static Weights,
    ) -> tantivy::Result<bool> {
        let mut known = false;
        for found in self.each(field) {
            let (at, index) = found?;
            if let Some(info) = index.terms().get(term)? {
                known = true;
                segments_postings[at].sources.push(Source::Term { index, info, weights });
            }
        }
        Ok(known)
    }

    /// The postings of a word. `joined` is the word written together with the word before it, and
    /// with the one after it. A single letter is also joined with all single letters around it, so
    /// that "R.E.M." finds "REM".
    fn word(
        &self,
        word: &str,
        unfinished: bool,
        joined: impl Iterator<Item = String>,
    ) -> tantivy::Result<SegmentPostings> {
        let mut segments_postings = self.empty();
        let mut known = self.term(&mut segments_postings, self.fields.words, word, &TYPED)?
            | self.term(&mut segments_postings, self.fields.dates, word, &DATE)?;
        for joined in joined {
            known |= self.term(&mut segments_postings, self.fields.words, &joined, &TYPED)?;
        }
        if let Some(days) = RelativeDays::from_word(word) {
            self.add_days(&mut segments_postings, days)?;
        }

        let letters = word.chars().count();
        if unfinished && letters >= PREFIX_LETTERS_MIN {
            known |=
                self.add_longer(&mut segments_postings, self.fields.words, word, 1, &UNFINISHED)?;
        }
        if letters >= ENDING_LETTERS_MIN {
            self.add_longer(
                &mut segments_postings,
                self.fields.endings,
                &text::reversed(word),
                HEAD_LETTERS_MIN,
                &ENDING,
            )?;
        }
        known = known || self.add_split_words(&mut segments_postings, word)?;
        if (known && !self.loose)
            || letters > TYPO_LETTERS_MAX
            || word.bytes().any(|byte| byte.is_ascii_digit())
        {
            return Ok(segments_postings);
        }

        let found = letters >= ONE_TYPO_LETTERS
            && self.add_typos(&mut segments_postings, word, 1, &ONE_TYPO)?;
        if letters >= TWO_TYPOS_LETTERS && (!found || self.loose) {
            self.add_typos(&mut segments_postings, word, 2, &TWO_TYPOS)?;
        }
        Ok(segments_postings)
    }

    /// Adds the terms of a field that start with this word, and have at least `more` further bytes.
    /// Returns whether there are any.
    fn add_longer(
        &self,
        segments_postings: &mut SegmentPostings,
        field: Field,
        word: &str,
        more: usize,
        weights: &'static Weights,
    ) -> tantivy::Result<bool> {
        let mut any = false;
        let mut end = word.as_bytes().to_vec();
        // This cannot overflow: no byte of UTF-8 is 255.
        if let Some(last) = end.last_mut() {
            *last += 1;
        }

        for found in self.each(field) {
            let (at, index) = found?;
            let mut terms = index.terms().range().gt(word).lt(&end).into_stream()?;
            while terms.advance() {
                if terms.key().len() < word.len() + more {
                    continue;
                }
                any = true;
                segments_postings[at].sources.push(Source::Term {
                    index: Arc::clone(&index),
                    info: terms.value().clone(),
                    weights,
                });
            }
        }
        Ok(any)
    }

    /// Adds the words that differ by at most this many typing errors. Returns whether there are
    /// any.
    fn add_typos(
        &self,
        segments_postings: &mut SegmentPostings,
        word: &str,
        errors: u8,
        weights: &'static Weights,
    ) -> tantivy::Result<bool> {
        let automaton =
            FuzzyTermQuery::new(Term::from_field_text(self.fields.words, word), errors, true)
                .automaton()?;
        let mut any = false;
        for found in self.each(self.fields.words) {
            let (at, index) = found?;
            let mut terms = index.terms().search(&automaton).without_keys().into_stream()?;
            while terms.advance() {
                any = true;
                segments_postings[at].sources.push(Source::Term {
                    index: Arc::clone(&index),
                    info: terms.value().clone(),
                    weights,
                });
            }
        }
        Ok(any)
    }

    /// Adds the events that have this word as two consecutive words. Returns whether there are any.
    fn add_split_words(
        &self,
        segments_postings: &mut SegmentPostings,
        word: &str,
    ) -> tantivy::Result<bool> {
        if word.len() > SPLIT_BYTES_MAX {
            return Ok(false);
        }
        let mut any = false;
        for (at, _) in word.char_indices().skip(SPLIT_LETTERS_MIN) {
            let (first, second) = word.split_at(at);
            if second.chars().count() < SPLIT_LETTERS_MIN {
                break;
            }
            let mut ignored = self.empty();
            if self.term(&mut ignored, self.fields.words, first, &TYPED)?
                && self.term(&mut ignored, self.fields.words, second, &TYPED)?
            {
                for (part_postings, found) in segments_postings.iter_mut().zip(self.phrase(
                    &[first.to_owned(), second.to_owned()],
                    1,
                    Grade::Description,
                )?) {
                    any |= found.len() > 0;
                    part_postings.sources.extend(found.sources);
                }
            }
        }
        Ok(any)
    }

    /// Adds the events on these days, in the local time of each event.
    fn add_days(
        &self,
        segments_postings: &mut SegmentPostings,
        days: RelativeDays,
    ) -> tantivy::Result<()> {
        for (part_postings, segment) in
            segments_postings.iter_mut().zip(self.searcher.segment_readers())
        {
            let utc = segment.fast_fields().u64(STARTS_AT)?;
            let local = segment.fast_fields().u64(STARTS_LOCAL)?;
            let last = segment.fast_fields().u64(LAST_DAY)?;
            let fits = |doc: &DocId| match (utc.first(*doc), local.first(*doc), last.first(*doc)) {
                (Some(utc), Some(local), Some(last)) => {
                    let now = self.now_us.saturating_add(local).saturating_sub(utc);
                    days.overlaps(local..=last.max(local), now)
                }
                _ => false,
            };
            part_postings.sources.push(Source::Listed {
                docs: (0..segment.max_doc()).filter(fits).collect(),
                weight: DATE[ANY_GRADE],
            });
        }
        Ok(())
    }

    /// The events that have these words consecutively, in a field of at least this grade. They
    /// weigh as much as `count` words.
    fn phrase(
        &self,
        words: &[String],
        count: Weight,
        grade_min: Grade,
    ) -> tantivy::Result<SegmentPostings> {
        let mut segments_postings = self.empty();
        for (field, grade) in self.fields.graded().into_iter().filter(|one| one.1 >= grade_min) {
            let query = PhraseQuery::new(
                words.iter().map(|word| Term::from_field_text(field, word)).collect(),
            );
            let weight = query.weight(EnableScoring::disabled_from_searcher(self.searcher))?;
            for (part_postings, segment) in
                segments_postings.iter_mut().zip(self.searcher.segment_readers())
            {
                let docs = listed(&*weight, segment)?;
                part_postings
                    .sources
                    .push(Source::Listed { docs, weight: count * TYPED[grade as usize] });
            }
        }
        Ok(segments_postings)
    }
}

fn listed(
    weight: &dyn tantivy::query::Weight,
    segment: &SegmentReader,
) -> tantivy::Result<Vec<DocId>> {
    let mut docs = Vec::new();
    let mut scorer = weight.scorer(segment, 1.0)?;
    let mut doc = scorer.doc();
    while doc != TERMINATED {
        docs.push(doc);
        doc = scorer.advance();
    }
    Ok(docs)
}
