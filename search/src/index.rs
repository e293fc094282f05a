//! The index. Commits change it and record the catalog position; each search uses an immutable
//! view.

use std::fs;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use parking_lot::{Mutex, RwLock};
use tantivy::TantivyError;
use tantivy::directory::error::LockError;

use crate::facets::FacetCounter;
use crate::filters;
use crate::generation::{self, FILL_BYTES, OpenGeneration, UPDATE_BYTES, View};
use crate::index_dir::{Generation, generations, keep_only};
use crate::matches::Matches;
use crate::names::spellings;
use crate::partial_matches;
use crate::postings::{Lookup, PartPostings, SegmentPostings};
use crate::query::{Part, required_parts};
use crate::query_dates::DatedText;
use crate::rank::{Ranking, TopHits};
use crate::schema::{Fields, VERSION};
use crate::series::SeriesHits;
use crate::suggest::{Suggestion, suggest};
use crate::weights::EMPTY_QUERY;
use crate::{Cursor, Effort, EventDoc, Fingerprints, HITS_MAX, Hits, Query, SearchError};

/// A handle to the index of this node. Clones share it.
#[derive(Clone)]
pub struct Index {
    shared: Arc<Shared>,
}

struct Shared {
    root: PathBuf,
    /// The generation that serves searches. [`Index::replace`] replaces it.
    live: RwLock<Arc<OpenGeneration>>,
    /// Held while the index is changed.
    changing: Mutex<()>,
}

impl Index {
    /// Opens the index in `dir`, which must contain nothing else. If the index is missing or
    /// damaged, an empty one is created, whose [`Index::position`] is `None`. An index of an older
    /// version serves searches if it has all fields. In both cases [`Index::needs_rebuild`] is
    /// true, and the caller fills the index with [`Index::replace`].
    ///
    /// # Errors
    /// [`SearchError::Busy`] if it is open already, [`SearchError::Folder`] if the folder cannot be
    /// used.
    pub fn open(dir: &Path) -> Result<Index, SearchError> {
        fs::create_dir_all(dir).map_err(SearchError::Folder)?;
        let found = generations(dir).map_err(SearchError::Folder)?;
        let last = found.iter().map(|generation| generation.number).max().unwrap_or(0);
        for generation in found {
            match catch_unwind(AssertUnwindSafe(|| generation::open(&generation))) {
                Ok(Ok(Some(live))) => return Self::over(dir, live),
                Ok(Ok(None)) => {}
                Ok(Err(error)) if is_busy(&error) => return Err(SearchError::Busy),
                Ok(Err(error)) => tracing::warn!(%error, "search index damaged, rebuilding"),
                Err(_) => tracing::warn!("search index damaged, rebuilding"),
            }
        }

        let empty = generation::create(&Generation::new(dir, last + 1), UPDATE_BYTES);
        Self::over(
            dir,
            empty
                .map_err(|error| if is_busy(&error) { SearchError::Busy } else { failed(error) })?,
        )
    }

    fn over(dir: &Path, live: OpenGeneration) -> Result<Index, SearchError> {
        keep_only(dir, &live.generation.path).map_err(SearchError::Folder)?;
        let shared = Shared {
            root: dir.to_owned(),
            live: RwLock::new(Arc::new(live)),
            changing: Mutex::new(()),
        };
        Ok(Index { shared: Arc::new(shared) })
    }

    fn live(&self) -> Arc<OpenGeneration> {
        Arc::clone(&self.shared.live.read())
    }

    fn view(&self) -> (Arc<OpenGeneration>, View) {
        let live = self.live();
        let view = live.view.read().clone();
        (live, view)
    }

    /// The catalog position that the index reflects; `None` until it has been filled.
    pub fn position(&self) -> Option<u64> {
        self.live().view.read().position
    }

    /// Whether the index has to be filled with [`Index::replace`]: it is empty, or of an older
    /// version.
    pub fn needs_rebuild(&self) -> bool {
        let live = self.live();
        let empty = live.view.read().position.is_none();
        empty || live.generation.version < VERSION
    }

    /// The number of events.
    #[cfg(test)]
    pub(crate) fn len(&self) -> u64 {
        self.live().view.read().searcher.num_docs()
    }

    /// The fingerprints of all events, in no order. After a restart, only events whose fingerprints
    /// differ have to be applied.
    ///
    /// # Errors
    /// [`SearchError::Index`] if files cannot be read.
    pub fn fingerprints(&self) -> Result<Vec<(u128, Fingerprints)>, SearchError> {
        let (_, view) = self.view();
        generation::fingerprints(&view.searcher).map_err(failed)
    }

    /// Applies the catalog's changes up to `position` in one commit. They are searchable when this
    /// returns. Deletes are applied first, and the last of several upserts of an event wins.
    /// Changes before the current position are ignored, because the index already has them. Changes
    /// at the current position can be repeated.
    ///
    /// # Errors
    /// [`SearchError::Index`]: searches see none of the changes, and the call can be repeated.
    pub fn apply(
        &self,
        upserts: Vec<EventDoc>,
        deletes: Vec<u128>,
        position: u64,
    ) -> Result<(), SearchError> {
        let _changing = self.shared.changing.lock();
        let live = self.live();
        if live.view.read().position.is_some_and(|current| position < current) {
            return Ok(());
        }

        let changed = live.commit(position, |writer, fields| {
            for id in deletes {
                writer.delete_term(fields.own_term(id));
            }
            for event in &upserts {
                writer.delete_term(fields.own_term(event.id));
                writer.add_document(fields.document(event))?;
            }
            Ok(())
        });
        changed.map_err(failed)
    }

    /// Replaces all events: after a restore, or to fill an index that is empty or of an older
    /// version. The position may be lower than before. Searches use the old events until this
    /// returns.
    ///
    /// # Errors
    /// [`SearchError::Index`], [`SearchError::Folder`]: the index keeps the old events.
    pub fn replace(
        &self,
        events: impl IntoIterator<Item = EventDoc>,
        position: u64,
    ) -> Result<(), SearchError> {
        let _changing = self.shared.changing.lock();
        let old = self.live();
        let next = Generation::new(&self.shared.root, old.generation.number + 1);
        if next.path.exists() {
            fs::remove_dir_all(&next.path).map_err(SearchError::Folder)?;
        }

        let built = generation::create(&next, FILL_BYTES).and_then(|filling| {
            filling.commit(position, |writer, fields| {
                for event in events {
                    writer.add_document(fields.document(&event))?;
                }
                Ok(())
            })?;
            filling.finish()?;
            generation::open(&next)?
                .ok_or_else(|| TantivyError::InternalError("the new index is incomplete".into()))
        });
        match built {
            Ok(live) => *self.shared.live.write() = Arc::new(live),
            Err(error) => {
                let _ = fs::remove_dir_all(&next.path);
                return Err(failed(error));
            }
        }

        // Running searches still read the files of the old generation. The space is freed when the
        // last one ends.
        drop(old);
        if let Err(error) = keep_only(&self.shared.root, &next.path) {
            tracing::warn!(
                %error,
                "failed to remove the old search index; the next start removes it"
            );
        }
        Ok(())
    }

    /// Finds events, best first: at most `limit` (and [`HITS_MAX`]), after the cursor of the
    /// previous page.
    ///
    /// # Errors
    /// [`SearchError::Index`] if files cannot be read. Every text is valid.
    pub fn search(
        &self,
        query: &Query,
        limit: usize,
        after: Option<Cursor>,
    ) -> Result<Hits, SearchError> {
        let (live, view) = self.view();
        let limit = limit.min(HITS_MAX);
        if limit == 0 {
            return Ok(Hits { position: view.position, ..Hits::default() });
        }
        if let Some(cursor) = after {
            return find(&live.fields, &view, query, limit, after, cursor.effort).map_err(failed);
        }

        let mut hits = Hits::default();
        for effort in [Effort::AllWords, Effort::TypingErrors, Effort::FewerWords] {
            hits = find(&live.fields, &view, query, limit, None, effort).map_err(failed)?;
            if !hits.hits.is_empty() {
                break;
            }
        }
        Ok(hits)
    }

    /// Completions of a text, best first: at most `limit` (and [`crate::SUGGESTIONS_MAX`]). Also
    /// returns the catalog position.
    ///
    /// # Errors
    /// [`SearchError::Index`] if files cannot be read. Every text is valid.
    pub fn suggest(
        &self,
        typed: &str,
        limit: usize,
        now_us: u64,
    ) -> Result<(Vec<Suggestion>, Option<u64>), SearchError> {
        let (live, view) = self.view();
        let found = suggest(&view, &live.fields, typed, limit, now_us).map_err(failed)?;
        Ok((found, view.position))
    }
}

/// Finds one page of hits.
fn find(
    fields: &Fields,
    view: &View,
    query: &Query,
    limit: usize,
    after: Option<Cursor>,
    effort: Effort,
) -> tantivy::Result<Hits> {
    let now_us = after.map_or(query.now_us, |cursor| cursor.now_us);
    let ranking = Ranking::at(now_us);
    let mut best = TopHits::new(limit + 1, after);
    let mut counting = FacetCounter::new(&query.facets);
    let lookup =
        Lookup { fields, searcher: &view.searcher, loose: effort == Effort::TypingErrors, now_us };
    let text = DatedText::new(&query.text, &|first, second| lookup.is_pair(first, second));
    let with_past = text.has_year.then(|| Query { upcoming_only: false, ..query.clone() });
    let query = with_past.as_ref().unwrap_or(query);
    if let Some(parts) = text.parts().filter(|_| !filters::matches_nothing(query)) {
        let respelled =
            spellings(&text.rest).nth(1).and_then(|text| required_parts(&text)).unwrap_or_default();
        // Quoted words and a written day must always match.
        let can_miss =
            |part: &Part| effort == Effort::FewerWords && matches!(part, Part::Word { .. });
        let mut some = Vec::new();
        let mut needed = Vec::new();
        for (part, segments_postings) in parts.iter().zip(lookup.parts(&parts, &respelled)?) {
            if can_miss(part) {
                some.push(segments_postings)
            } else {
                needed.push(segments_postings)
            }
        }
        if let Some(day) = &text.day {
            needed.push(lookup.mention(day)?);
        }
        if let Some(time) = &text.time {
            let list = if effort == Effort::FewerWords { &mut some } else { &mut needed };
            list.push(lookup.mention(time)?);
        }
        needed.extend(lookup.filters(query)?);
        let whole =
            text.has_mention().then(|| required_parts(&query.text)).flatten().unwrap_or_default();
        let bonuses = lookup.bonuses(&parts, [&parts, &respelled, &whole])?;
        let segments = view.searcher.segment_readers();
        let mut found = Vec::with_capacity(segments.len());
        for (at, (segment, tables)) in segments.iter().zip(&view.tables).enumerate() {
            let mut matches =
                Matches::find(segment, of_segment(&needed, at), &of_segment(&bonuses, at))?;
            if parts.is_empty() && !text.has_mention() {
                matches.weights.fill(EMPTY_QUERY);
            }
            filters::narrow(&mut matches, segment, tables, query, now_us)?;
            found.push(matches);
        }
        if effort == Effort::FewerWords {
            partial_matches::keep_best(segments, &mut found, &some)?;
        }
        let mut series = SeriesHits::default();
        for ((segment, tables), mut matches) in segments.iter().zip(&view.tables).zip(found) {
            if !matches.docs.is_empty() {
                let factors = tables.factors(ranking, segment)?;
                let dates = if query.collapse {
                    series.take_dates(&mut matches, &factors, segment, now_us)?
                } else {
                    Vec::new()
                };
                best.add_hits(&matches, &factors, segment)?;
                counting.count_hits(&matches, &dates, tables, segment)?;
            }
        }
        series.hits().for_each(|hit| best.add_hit(hit));
    }

    let mut hits = best.hits();
    let more = hits.len() > limit;
    hits.truncate(limit);
    let next = hits.last().filter(|_| more).map(|last| Cursor {
        score: last.score,
        id: last.id,
        now_us,
        effort,
    });
    let is_partial = effort == Effort::FewerWords && !hits.is_empty();
    Ok(Hits { hits, next, position: view.position, facets: counting.counts(), is_partial })
}

fn of_segment(segments_postings: &[SegmentPostings], at: usize) -> Vec<&PartPostings> {
    segments_postings.iter().map(|segments_postings| &segments_postings[at]).collect()
}

fn is_busy(error: &TantivyError) -> bool {
    matches!(error, TantivyError::LockFailure(LockError::LockBusy, _))
}

fn failed(error: TantivyError) -> SearchError {
    SearchError::Index(error.to_string())
}
