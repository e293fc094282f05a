//! Counts of all hits by category, city, venue and month.

use std::collections::{BTreeMap, HashMap, HashSet};

use tantivy::columnar::{Cardinality, Column};
use tantivy::{DocId, SegmentReader};

use crate::dates::month_text;
use crate::matches::Matches;
use crate::schema::{CATEGORY_SHOWN, CITY_SHOWN, MONTH, VENUE_ID};
use crate::tables::Tables;

/// Most values of one facet in a result: those with the most hits.
pub const FACET_VALUES_MAX: usize = 20;
/// Most values of one facet that one segment reports. Because of this limit, counts of values that
/// are rare in every segment can be too low.
const SEGMENT_VALUES_MAX: usize = 200;

/// Number of facets.
pub(crate) const FACETS: usize = 4;

/// A property that hits can be counted by.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Facet {
    /// The category in its original spelling.
    Category,
    /// The city in its original spelling.
    City,
    /// The venue's id, in 32 hexadecimal digits.
    Venue,
    /// Each month in which the event has a day, such as "2026-07".
    Month,
}

/// How many hits have each value, the most frequent first.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FacetCounts {
    pub facet: Facet,
    /// Values with the number of their hits: at most [`FACET_VALUES_MAX`].
    pub values: Vec<(String, u64)>,
}

impl Facet {
    /// The column that has its values.
    pub(crate) fn column(self) -> &'static str {
        match self {
            Facet::Category => CATEGORY_SHOWN,
            Facet::City => CITY_SHOWN,
            Facet::Venue => VENUE_ID,
            Facet::Month => MONTH,
        }
    }

    /// The values of a segment's events as small numbers: ordinals of texts, or months. `None` if
    /// no event has a value.
    pub(crate) fn numbers(self, segment: &SegmentReader) -> tantivy::Result<Option<Column<u64>>> {
        let columns = segment.fast_fields();
        let numbers = match self {
            Facet::Month => Some(columns.u64(MONTH)?),
            _ => columns.str(self.column())?.map(|texts| texts.ords().clone()),
        };
        Ok(numbers.filter(|numbers| numbers.values.num_vals() > 0))
    }
}

/// Counts hits, segment by segment.
pub(crate) struct FacetCounter {
    facets: Vec<Facet>,
    totals: Vec<BTreeMap<String, u64>>,
    /// The series that have been counted for each value. Their dates can be in several segments.
    counted: BTreeMap<(Facet, String), HashSet<u64>>,
}

impl FacetCounter {
    pub fn new(facets: &[Facet]) -> Self {
        FacetCounter {
            facets: facets.to_vec(),
            totals: vec![BTreeMap::new(); facets.len()],
            counted: BTreeMap::new(),
        }
    }

    /// Counts the hits of a segment. `dates` are further hits with their series, which counts once
    /// for each value that it has.
    pub fn count_hits(
        &mut self,
        matches: &Matches,
        dates: &[(DocId, u64)],
        tables: &Tables,
        segment: &SegmentReader,
    ) -> tantivy::Result<()> {
        for (&facet, total) in self.facets.iter().zip(&mut self.totals) {
            let Some(numbers) = facet.numbers(segment)? else { continue };
            let values = tables.values(facet, segment)?;
            // The first counter is for events without a value.
            let mut counts = vec![0_u32; (numbers.max_value() - numbers.min_value()) as usize + 2];
            for &doc in &matches.docs {
                counts[values[doc as usize] as usize] += 1;
            }
            // `values` has only the first month of an event.
            let all_values =
                |doc| numbers.values_for_doc(doc).map(|number| number - numbers.min_value() + 1);
            if numbers.get_cardinality() == Cardinality::Multivalued {
                for value in matches.docs.iter().flat_map(|doc| all_values(*doc).skip(1)) {
                    counts[value as usize] += 1;
                }
            }
            let mut series_by_value: HashMap<u64, HashSet<u64>> = HashMap::new();
            for &(doc, series) in dates {
                for value in all_values(doc) {
                    counts[value as usize] +=
                        u32::from(series_by_value.entry(value).or_default().insert(series));
                }
            }
            let mut found: Vec<(u64, u32)> = (numbers.min_value()..)
                .zip(counts.split_off(1))
                .filter(|(_, count)| *count > 0)
                .collect();
            found.sort_unstable_by_key(|&(value, count)| (u32::MAX - count, value));
            found.truncate(SEGMENT_VALUES_MAX);
            for (value, mut count) in found {
                let text = match facet {
                    Facet::Month => month_text(value),
                    _ => tables.texts(facet, segment)?[value as usize].clone(),
                };
                if let Some(series) = series_by_value.remove(&(value - numbers.min_value() + 1)) {
                    let counted = self.counted.entry((facet, text.clone())).or_default();
                    count -= series
                        .into_iter()
                        .map(|series| u32::from(!counted.insert(series)))
                        .sum::<u32>();
                }
                *total.entry(text).or_default() += u64::from(count);
            }
        }
        Ok(())
    }

    /// The most frequent values of each facet.
    pub fn counts(self) -> Vec<FacetCounts> {
        let counts = |(facet, total): (Facet, BTreeMap<String, u64>)| {
            let mut values: Vec<(String, u64)> = total.into_iter().collect();
            values.sort_by(|one, other| other.1.cmp(&one.1).then_with(|| one.0.cmp(&other.0)));
            values.truncate(FACET_VALUES_MAX);
            FacetCounts { facet, values }
        };
        self.facets.into_iter().zip(self.totals).map(counts).collect()
    }
}
