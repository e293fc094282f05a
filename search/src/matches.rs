//! Intersects the posting lists of a segment one by one, the shortest first. The matches so far are
//! plain arrays, so each step is a simple loop over numbers, and its cost is limited by the length
//! of the list and by the number of matches.

use std::io;

use tantivy::postings::BlockSegmentPostings;
use tantivy::{DocId, SegmentReader, TERMINATED};

use crate::postings::{PartPostings, Source};
use crate::weights::{ANY_GRADE, Weight, Weights};

/// Cost of a lookup of one event in one list, and of reading one event in a scan of a whole list.
/// The unit is the cost of clearing the mark of one event. These are estimates.
const LOOK_UP: usize = 100;
const READ: usize = 13;

/// The matching events of a segment, in order, with the weights of their words.
#[derive(Default)]
pub(crate) struct Matches {
    pub docs: Vec<DocId>,
    pub weights: Vec<Weight>,
    /// Scratch space for a scan: for each event of the segment its weight plus 1, or 0 if the list
    /// does not have it.
    marks: Vec<Weight>,
}

impl Matches {
    /// Finds the events that are in all of `segments_postings` and not deleted. Events that are
    /// also in `extra` get its weights too.
    pub fn find(
        segment: &SegmentReader,
        mut segments_postings: Vec<&PartPostings>,
        extra: &[&PartPostings],
    ) -> io::Result<Matches> {
        let mut matches = Matches::default();
        segments_postings.sort_by_key(|part_postings| part_postings.len());
        let Some((first, rest)) = segments_postings.split_first() else {
            matches.docs = (0..segment.max_doc()).collect();
            matches.weights = vec![0; matches.docs.len()];
            segment.alive_bitset().inspect(|alive| matches.retain(|doc| alive.is_alive(doc)));
            return Ok(matches);
        };
        matches.begin(first, segment.max_doc() as usize)?;
        for part_postings in rest {
            let found = matches.look_up(part_postings, segment.max_doc() as usize)?;
            matches.keep(&found);
        }
        if let Some(alive) = segment.alive_bitset() {
            matches.retain(|doc| alive.is_alive(doc));
        }

        for part_postings in extra.iter().filter(|part_postings| !part_postings.sources.is_empty())
        {
            let found = matches.look_up(part_postings, segment.max_doc() as usize)?;
            for (weight, found) in matches.weights.iter_mut().zip(found) {
                *weight += found.saturating_sub(1);
            }
        }
        Ok(matches)
    }

    fn begin(&mut self, part_postings: &PartPostings, max_doc: usize) -> io::Result<()> {
        if let [source] = part_postings.sources.as_slice() {
            self.docs.reserve(source.len());
            self.weights.reserve(source.len());
            return source.copy(&mut self.docs, &mut self.weights);
        }
        if part_postings.len() > max_doc / 16 {
            self.mark(part_postings, max_doc)?;
            self.docs = (0..max_doc as DocId).collect();
            self.weights = vec![0; max_doc];
            let marks = std::mem::take(&mut self.marks);
            self.keep(&marks);
            return Ok(());
        }

        let mut found: Vec<(DocId, Weight)> = Vec::with_capacity(part_postings.len());
        for source in &part_postings.sources {
            source.each(|doc, weight| found.push((doc, Weight::MAX - weight)))?;
        }
        // The highest weight of an event comes first.
        found.sort_unstable();
        found.dedup_by_key(|(doc, _)| *doc);
        (self.docs, self.weights) =
            found.into_iter().map(|(doc, rest)| (doc, Weight::MAX - rest)).unzip();
        Ok(())
    }

    /// The weight of each match for a part of the query plus 1; 0 for those that do not have the
    /// part.
    pub fn look_up(
        &mut self,
        part_postings: &PartPostings,
        max_doc: usize,
    ) -> io::Result<Vec<Weight>> {
        let seeking = LOOK_UP * self.docs.len() * part_postings.sources.len();
        let marking = READ * part_postings.len() + max_doc;
        if marking < seeking {
            self.mark(part_postings, max_doc)?;
            return Ok(self.docs.iter().map(|doc| self.marks[*doc as usize]).collect());
        }
        let mut found = vec![0; self.docs.len()];
        for source in &part_postings.sources {
            source.seek(&self.docs, &mut found)?;
        }
        Ok(found)
    }

    fn mark(&mut self, part_postings: &PartPostings, max_doc: usize) -> io::Result<()> {
        self.marks.clear();
        self.marks.resize(max_doc, 0);
        let marks = self.marks.as_mut_slice();
        if let [source] = part_postings.sources.as_slice() {
            return source.each(|doc, weight| marks[doc as usize] = weight + 1);
        }
        for source in &part_postings.sources {
            source.each(|doc, weight| {
                let mark = &mut marks[doc as usize];
                *mark = (*mark).max(weight + 1);
            })?;
        }
        Ok(())
    }

    /// Keeps the matches that were found, and adds their weights.
    fn keep(&mut self, found: &[Weight]) {
        let (docs, weights) = (self.docs.as_mut_slice(), self.weights.as_mut_slice());
        let mut kept = 0;
        for (at, &found) in found.iter().enumerate() {
            // Written unconditionally, so that there is no branch to predict.
            docs[kept] = docs[at];
            weights[kept] = weights[at] + found.saturating_sub(1);
            kept += usize::from(found > 0);
        }
        self.docs.truncate(kept);
        self.weights.truncate(kept);
    }

    /// Keeps the events for which `fits` returns true. It is called once for each, in order.
    pub fn retain(&mut self, mut fits: impl FnMut(DocId) -> bool) {
        let (docs, weights) = (self.docs.as_mut_slice(), self.weights.as_mut_slice());
        let mut kept = 0;
        for at in 0..docs.len() {
            docs[kept] = docs[at];
            weights[kept] = weights[at];
            kept += usize::from(fits(docs[at]));
        }
        self.docs.truncate(kept);
        self.weights.truncate(kept);
    }
}

impl Source {
    /// Visits all events with their weights.
    fn each(&self, mut visit: impl FnMut(DocId, Weight)) -> io::Result<()> {
        match self {
            Source::Listed { docs, weight } => docs.iter().for_each(|doc| visit(*doc, *weight)),
            Source::Term { index, info, weights } => {
                let mut list = Source::open(index, info, weights)?;
                while !list.docs().is_empty() {
                    // The list has no frequencies if all grades have the same weight.
                    if list.freqs().is_empty() {
                        list.docs().iter().for_each(|doc| visit(*doc, weights[ANY_GRADE]));
                    }
                    for (&doc, &grade) in list.docs().iter().zip(list.freqs()) {
                        visit(doc, weights[(grade as usize).min(weights.len() - 1)]);
                    }
                    list.advance();
                }
            }
        }
        Ok(())
    }

    /// Copies all events and their weights, one block of the list at a time.
    fn copy(&self, docs: &mut Vec<DocId>, weights: &mut Vec<Weight>) -> io::Result<()> {
        match self {
            Source::Listed { docs: listed, weight } => {
                docs.extend_from_slice(listed);
                weights.resize(docs.len(), *weight);
            }
            Source::Term { index, info, weights: graded } => {
                let mut list = Source::open(index, info, graded)?;
                while !list.docs().is_empty() {
                    docs.extend_from_slice(list.docs());
                    // The list has no frequencies if all grades have the same weight.
                    weights.extend(
                        list.freqs()
                            .iter()
                            .map(|grade| graded[(*grade as usize).min(graded.len() - 1)]),
                    );
                    weights.resize(docs.len(), graded[ANY_GRADE]);
                    list.advance();
                }
            }
        }
        Ok(())
    }

    /// Looks up `docs`, which are in order, and raises `found` to their weights plus 1.
    fn seek(&self, docs: &[DocId], found: &mut [Weight]) -> io::Result<()> {
        match self {
            Source::Listed { docs: listed, weight } => {
                for (doc, found) in docs.iter().zip(found) {
                    if listed.binary_search(doc).is_ok() {
                        *found = (*found).max(weight + 1);
                    }
                }
            }
            Source::Term { index, info, weights } => {
                let mut list = Source::open(index, info, weights)?;
                for (&doc, found) in docs.iter().zip(found) {
                    let at = list.seek(doc);
                    match list.doc(at) {
                        TERMINATED => break,
                        here if here == doc => {
                            *found = (*found).max(weight_of(&list, at, weights) + 1)
                        }
                        _ => {}
                    }
                }
            }
        }
        Ok(())
    }
}

fn weight_of(list: &BlockSegmentPostings, at: usize, weights: &Weights) -> Weight {
    weights[(list.freq(at) as usize).min(weights.len() - 1)]
}
