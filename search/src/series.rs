//! Collapses the matching dates of a series into one hit. This happens before the cursor applies,
//! so a series is on one page only.

use std::collections::HashMap;

use tantivy::columnar::Column;
use tantivy::{DocId, SegmentReader};

use crate::matches::Matches;
use crate::rank::{Factor, score};
use crate::schema::{
    AVAILABILITY, ID_HIGH, ID_LOW, ON_SALE, OVER_AT, SALES_END, SERIES, STARTS_AT,
};
use crate::{Availability, Hit};

/// Decides which date stands for a series, in searches and in lists: the lowest one. The fields are
/// compared in their order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct DateChoice {
    pub is_over: bool,
    pub is_sold_out: bool,
    /// Whether its sale has not opened yet, is paused or is closed.
    pub is_off_sale: bool,
    /// In microseconds since the Unix epoch.
    pub starts_at_us: u64,
    pub id: u128,
}

/// The chosen date of each series, and the best score among its dates.
#[derive(Default)]
pub(crate) struct SeriesHits(HashMap<u64, (DateChoice, u64)>);

impl SeriesHits {
    /// Takes the dates of all series out of a segment's matches. Returns them, each with its
    /// series.
    pub fn take_dates(
        &mut self,
        matches: &mut Matches,
        factors: &[Factor],
        segment: &SegmentReader,
        now_us: u64,
    ) -> tantivy::Result<Vec<(DocId, u64)>> {
        let column = |name: &str| segment.fast_fields().u64(name);
        let keys = column(SERIES)?;
        let mut dates = Vec::new();
        if keys.max_value() == 0 {
            return Ok(dates);
        }

        let over_at = column(OVER_AT)?;
        let availability = column(AVAILABILITY)?;
        let on_sale = column(ON_SALE)?;
        let sales_end = column(SALES_END)?;
        let starts_at = column(STARTS_AT)?;
        let id_high = column(ID_HIGH)?;
        let id_low = column(ID_LOW)?;
        for (&doc, &weight) in matches.docs.iter().zip(&matches.weights) {
            let Some(series) = keys.first(doc).filter(|series| *series != 0) else { continue };
            let number = |column: &Column<u64>| column.first(doc).unwrap_or(0);
            let date = DateChoice {
                is_over: number(&over_at) <= now_us,
                is_sold_out: number(&availability) == Availability::SoldOut as u64,
                is_off_sale: !(1..=now_us).contains(&number(&on_sale))
                    || number(&sales_end) <= now_us,
                starts_at_us: number(&starts_at),
                id: u128::from(number(&id_high)) << 64 | u128::from(number(&id_low)),
            };
            let best = self.0.entry(series).or_insert((date, 0));
            *best = (best.0.min(date), best.1.max(score(weight, factors[doc as usize])));
            dates.push((doc, series));
        }

        let mut taken = dates.iter().peekable();
        matches.retain(|doc| taken.next_if(|date| date.0 == doc).is_none());
        Ok(dates)
    }

    /// One hit for each series, in any order.
    pub fn hits(self) -> impl Iterator<Item = Hit> {
        self.0.into_values().map(|(date, score)| Hit { id: date.id, score })
    }
}
