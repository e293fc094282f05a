//! Plain arrays over the events of one segment, with the values that are read for each hit. They
//! are computed on first use, and kept as long as searches use the segment.

use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};

use parking_lot::Mutex;
use tantivy::columnar::Column;
use tantivy::{Searcher, SegmentReader};

use crate::facets::{FACETS, Facet};
use crate::rank::{Factor, Ranking};
use crate::schema::RANK;

/// Minutes for which the factors are kept: the current one, the one before, and those of searches
/// with several pages.
const MOMENTS: usize = 4;

/// The value of a column for each event.
type Numbers = Arc<[Option<u64>]>;

/// The arrays of one segment.
#[derive(Default)]
pub(crate) struct Tables {
    /// The ranking factors of all events, by minute.
    factors: Mutex<Vec<(Ranking, Arc<[Factor]>)>>,
    /// The value of each event for a facet: 1 for the lowest number in the segment, 0 for none.
    values: [OnceLock<Vec<u32>>; FACETS],
    /// The texts of each facet, by their ordinals.
    texts: [OnceLock<Vec<String>>; FACETS],
    /// The columns that filters have used, unpacked.
    numbers: Mutex<BTreeMap<&'static str, Numbers>>,
}

impl Tables {
    /// The tables of a view's segments, in their order. Segments that the previous view had keep
    /// their tables.
    pub fn of(
        searcher: &Searcher,
        before: Option<(&Searcher, &[Arc<Tables>])>,
    ) -> Vec<Arc<Tables>> {
        let known = |segment: &SegmentReader| {
            let (searcher, tables) = before?;
            let at = searcher
                .segment_readers()
                .iter()
                .position(|known| known.segment_id() == segment.segment_id())?;
            tables.get(at).cloned()
        };
        searcher
            .segment_readers()
            .iter()
            .map(|segment| known(segment).unwrap_or_default())
            .collect()
    }

    /// The ranking factors of all events.
    pub fn factors(
        &self,
        ranking: Ranking,
        segment: &SegmentReader,
    ) -> tantivy::Result<Arc<[Factor]>> {
        let known = |factors: &[(Ranking, Arc<[Factor]>)]| {
            factors
                .iter()
                .find(|(moment, _)| *moment == ranking)
                .map(|(_, factors)| Arc::clone(factors))
        };
        if let Some(factors) = known(&self.factors.lock()) {
            return Ok(factors);
        }

        let packed: Column<u64> = segment.fast_fields().u64(RANK)?;
        let made: Arc<[Factor]> = (0..segment.max_doc())
            .map(|doc| ranking.factor(packed.first(doc).unwrap_or(0)))
            .collect();
        let mut factors = self.factors.lock();
        if known(&factors).is_none() {
            factors.truncate(MOMENTS - 1);
            factors.insert(0, (ranking, Arc::clone(&made)));
        }
        Ok(made)
    }

    /// The values of all events for a facet: see [`Facet::numbers`].
    pub fn values(&self, facet: Facet, segment: &SegmentReader) -> tantivy::Result<&[u32]> {
        let cell = &self.values[facet as usize];
        if let Some(values) = cell.get() {
            return Ok(values);
        }
        let column = facet.numbers(segment)?;
        let least = column.as_ref().map_or(0, |column| column.min_value());
        let value = |doc| {
            column
                .as_ref()
                .and_then(|column| column.first(doc))
                .map_or(0, |value| (value - least) as u32 + 1)
        };
        let made = (0..segment.max_doc()).map(value).collect();
        Ok(cell.get_or_init(|| made))
    }

    /// Reading one text from its column would unpack a whole block of them.
    pub fn texts(&self, facet: Facet, segment: &SegmentReader) -> tantivy::Result<&[String]> {
        let cell = &self.texts[facet as usize];
        if let Some(texts) = cell.get() {
            return Ok(texts);
        }
        let mut made = Vec::new();
        if let Some(column) = segment.fast_fields().str(facet.column())? {
            let mut terms = column.dictionary().stream()?;
            while terms.advance() {
                made.push(String::from_utf8_lossy(terms.key()).into_owned());
            }
        }
        Ok(cell.get_or_init(|| made))
    }

    pub fn numbers(&self, name: &'static str, segment: &SegmentReader) -> tantivy::Result<Numbers> {
        if let Some(numbers) = self.numbers.lock().get(name) {
            return Ok(Arc::clone(numbers));
        }
        let column = segment.fast_fields().u64(name)?;
        let made = (0..segment.max_doc()).map(|doc| column.first(doc)).collect();
        Ok(Arc::clone(self.numbers.lock().entry(name).or_insert(made)))
    }
}
