//! The order of hits: first the number of words that match without typing errors, plus one for the
//! whole name, then text weight x popularity x soonness, then the id. Only one page of hits is kept
//! in memory.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use tantivy::SegmentReader;
use tantivy::columnar::Column;

use crate::document::{Availability, EventDoc, popularity_step};
use crate::matches::Matches;
use crate::schema::{ID_HIGH, ID_LOW};
use crate::weights::{EXACT, EXACT_SHIFT, Weight};
use crate::{Cursor, Hit};

const SECOND_US: u64 = 1_000_000;
const MINUTE_S: u64 = 60;
const HOUR_S: u64 = 3_600;
const DAY_S: f64 = 86_400.0;
/// The bonus for events that start soon is halved for an event this many days away.
const SOON_DAYS: f64 = 30.0;
/// Factors for events that have started, and for events that are sold out. An event of several
/// days ranks as if it started now, until it ends.
const BEGUN: f64 = 0.3;
const SOLD_OUT: f64 = 0.7;
/// The increase of the factor with each binary digit of the popularity.
const POPULARITY_STEP: f64 = std::f64::consts::LN_2 / 4.0;
/// The relevance has this many steps per unit of weight. Its largest value fits 32 bits. The number
/// of exact words is in the bits above.
const RELEVANCE_STEPS: f32 = 1e5;
const RELEVANCE_BITS: u32 = 32;

/// Larger is better: the score, then the smaller id.
type Key = (u64, Reverse<u128>);

/// The weight of an event's text is multiplied by this.
pub(crate) type Factor = f32;

/// The fields of an event that ranking needs, packed into one number, so that each hit costs one
/// read: the start in seconds (40 bits), the hours for which an event of several days runs (14),
/// the step of the popularity (8), and the availability (2).
pub(crate) fn packed(event: &EventDoc) -> u64 {
    let starts_at_s = (event.starts_at_us / SECOND_US).min(u64::MAX >> 24);
    let runs_us = event.last_moment_us().saturating_sub(event.starts_at_us);
    let hours = runs_us.div_ceil(HOUR_S * SECOND_US).min(0x3FFF);
    let popularity = u64::from(popularity_step(event.popularity));
    starts_at_s << 24 | hours << 10 | popularity << 2 | event.availability as u64
}

/// The ranking during one minute. The factors do not depend on the query, so they are computed once
/// for all queries of that minute.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Ranking {
    minute: u64,
}

impl Ranking {
    pub fn at(now_us: u64) -> Self {
        Self { minute: now_us / SECOND_US / MINUTE_S }
    }

    /// The factor of an event: popularity x soonness x availability.
    pub fn factor(self, packed: u64) -> Factor {
        let starts_at_s = packed >> 24;
        let hours = packed >> 10 & 0x3FFF;
        let popularity = packed >> 2 & 0xFF;
        let availability = packed & 0b11;
        let now_s = self.minute * MINUTE_S;
        let popularity = 1.0 + popularity as f64 * POPULARITY_STEP;
        let soonness = if now_s > starts_at_s + hours * HOUR_S {
            BEGUN
        } else {
            1.0 + 1.0 / (1.0 + starts_at_s.saturating_sub(now_s) as f64 / (DAY_S * SOON_DAYS))
        };
        let availability =
            if availability == Availability::SoldOut as u64 { SOLD_OUT } else { 1.0 };
        (popularity * soonness * availability) as Factor
    }
}

/// The score of a hit.
pub(crate) fn score(text: Weight, factor: Factor) -> u64 {
    let relevance = f32::from(text & (EXACT - 1)) * factor * RELEVANCE_STEPS;
    u64::from(text >> EXACT_SHIFT) << RELEVANCE_BITS | u64::from(relevance as u32)
}

/// Collects the best hits after a cursor, segment by segment.
pub(crate) struct TopHits {
    limit: usize,
    after: Option<Key>,
    best: BinaryHeap<Reverse<Key>>,
}

impl TopHits {
    /// Collects at most `limit` hits, and only those after the cursor.
    pub fn new(limit: usize, after: Option<Cursor>) -> Self {
        TopHits {
            limit,
            after: after.map(|cursor| (cursor.score, Reverse(cursor.id))),
            best: BinaryHeap::new(),
        }
    }

    /// Adds the hits of a segment.
    pub fn add_hits(
        &mut self,
        matches: &Matches,
        factors: &[Factor],
        segment: &SegmentReader,
    ) -> tantivy::Result<()> {
        let columns = segment.fast_fields();
        let id_high = columns.u64(ID_HIGH)?;
        let id_low = columns.u64(ID_LOW)?;
        let mut least = self.score_min();
        for (&doc, &weight) in matches.docs.iter().zip(&matches.weights) {
            let score = score(weight, factors[doc as usize]);
            // Most hits of a frequent word are dropped here, before their ids are read.
            if score < least {
                continue;
            }
            let number = |column: &Column<u64>| column.first(doc).unwrap_or(0);
            self.offer((
                score,
                Reverse(u128::from(number(&id_high)) << 64 | u128::from(number(&id_low))),
            ));
            least = self.score_min();
        }
        Ok(())
    }

    /// Adds one hit.
    pub fn add_hit(&mut self, hit: Hit) {
        self.offer((hit.score, Reverse(hit.id)));
    }

    /// The lowest score that can still be among the best hits.
    fn score_min(&self) -> u64 {
        if self.best.len() < self.limit { 0 } else { self.best.peek().map_or(0, |worst| worst.0.0) }
    }

    fn offer(&mut self, key: Key) {
        if self.after.is_some_and(|after| key >= after) {
            return;
        }
        if self.best.len() < self.limit {
            self.best.push(Reverse(key));
        } else if self.best.peek().is_some_and(|worst| key > worst.0) {
            self.best.pop();
            self.best.push(Reverse(key));
        }
    }

    /// The best hits, best first.
    pub fn hits(self) -> Vec<Hit> {
        self.best
            .into_sorted_vec()
            .into_iter()
            .map(|Reverse((score, Reverse(id)))| Hit { id, score })
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::weights::{DATE, ONE_TYPO, TWO_TYPOS, TYPED};

    const NOW: u64 = 1_800_000_000_000_000;
    const DAY: u64 = 86_400_000_000;

    fn of(text: Weight, popularity: u64, starts_at_us: u64, availability: Availability) -> u64 {
        score(
            text,
            Ranking::at(NOW).factor(packed(&EventDoc {
                popularity,
                starts_at_us,
                availability,
                ..EventDoc::default()
            })),
        )
    }

    #[test]
    fn sooner_fuller_and_better_known_events_win() {
        let [.., place, _, name] = TYPED;
        let plain = of(name, 0, NOW + 10 * DAY, Availability::Available);
        assert!(of(name, 0, NOW + 5 * DAY, Availability::Available) > plain);
        assert!(of(name, 1_000, NOW + 10 * DAY, Availability::Available) > plain);
        assert!(of(name, 0, NOW + 10 * DAY, Availability::SoldOut) < plain);
        assert!(of(name, 0, NOW - SECOND_US, Availability::Available) < plain);
        assert!(of(place, 0, NOW + 10 * DAY, Availability::Available) < plain);
    }

    #[test]
    fn no_popularity_makes_up_for_a_typing_error() {
        let best = |text| of(text, u64::MAX, NOW, Availability::Available);
        let name = TYPED[TYPED.len() - 1];
        assert!(best(name + ONE_TYPO[0]) < of(2 * TYPED[1], 0, NOW - DAY, Availability::SoldOut));
        let most = best(12 * name + 11 * crate::weights::PAIR[0]);
        assert!(most < 13 << RELEVANCE_BITS && most & u64::from(u32::MAX) < u64::from(u32::MAX));
        assert!(of(0, 0, 0, Availability::SoldOut) < of(TWO_TYPOS[0], 0, 0, Availability::SoldOut));
        assert!(of(DATE[0], 0, u64::MAX, Availability::Available) > 0);
    }
}
