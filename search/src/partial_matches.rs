//! Partial matches, for queries that no event matches with all words. Rare words count more than
//! frequent ones, so "coldplay concert" finds Coldplay rather than every concert. Rarity is the
//! inverse document frequency (Sparck Jones, 1972), rounded to whole bits so that every node finds
//! the same events.

use std::io;

use tantivy::SegmentReader;

use crate::matches::Matches;
use crate::postings::SegmentPostings;

/// Keeps the events whose words have the highest total rarity. The filters have been applied
/// before.
pub(crate) fn keep_best(
    segments: &[SegmentReader],
    found: &mut [Matches],
    words: &[SegmentPostings],
) -> io::Result<()> {
    let events: usize = segments.iter().map(|segment| segment.max_doc() as usize).sum();
    let rarities: Vec<u32> = words
        .iter()
        .map(|segments_postings| {
            rarity(events, segments_postings.iter().map(|part_postings| part_postings.len()).sum())
        })
        .collect();
    let mut sums = Vec::with_capacity(found.len());
    for (at, (segment, matches)) in segments.iter().zip(found.iter_mut()).enumerate() {
        let mut sum = vec![0_u32; matches.docs.len()];
        for (segments_postings, rarity) in words.iter().zip(&rarities) {
            let has = matches.look_up(&segments_postings[at], segment.max_doc() as usize)?;
            for ((sum, weight), has) in sum.iter_mut().zip(&mut matches.weights).zip(has) {
                *sum += rarity * u32::from(has > 0);
                *weight += has.saturating_sub(1);
            }
        }
        sums.push(sum);
    }

    let best = sums.iter().flatten().copied().max().unwrap_or(0);
    for (matches, sum) in found.iter_mut().zip(sums) {
        let mut is_best = sum.iter().map(|sum| best > 0 && *sum == best);
        matches.retain(|_| is_best.next() == Some(true));
    }
    Ok(())
}

/// The rarity of a word that `having` of `events` events have, in bits.
fn rarity(events: usize, having: usize) -> u32 {
    (events / having.max(1)).checked_ilog2().unwrap_or(0) + 1
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{EventDoc, Index, Query};
    use tempfile::TempDir;

    #[test]
    fn rare_words_count_more() {
        assert_eq!([1, 2, 500, 1_000, 5_000].map(|having| rarity(1_000, having)), [10, 9, 2, 1, 1]);
    }

    #[test]
    fn an_extra_word_does_not_hide_the_matches() {
        let dir = TempDir::new().unwrap();
        let index = Index::open(dir.path()).unwrap();
        let event = |id, name: &str, city: &str, category: &str| EventDoc {
            id,
            name: name.to_owned(),
            city: city.to_owned(),
            category: category.to_owned(),
            ..EventDoc::default()
        };
        let concerts = (10..60).map(|id| event(id, &format!("Quartet {id}"), "Berlin", "concert"));
        let named = [
            event(1, "Midnight Radio at the Race Track", "Berlin", "live"),
            event(2, "Coldplay", "London", "live"),
        ];
        index.apply(concerts.chain(named).collect(), Vec::new(), 1).unwrap();
        let find = |text: &str, city: Option<&str>| {
            let query =
                Query { text: text.to_owned(), city: city.map(str::to_owned), ..Query::default() };
            index.search(&query, 9, None).unwrap().hits.iter().map(|hit| hit.id).collect::<Vec<_>>()
        };
        assert_eq!(find("midnight radio tickets", None), [1]);
        assert_eq!(find("coldplay concert", None), [2]);
        assert_eq!(find("coldplay concert", Some("Berlin")).len(), 9, "filters hold");
        assert_eq!(find("xylophone zzyzx", None), []);

        let query = Query { text: "concert voucher".to_owned(), ..Query::default() };
        let mut found = 0;
        let mut after = None;
        loop {
            let page = index.search(&query, 20, after).unwrap();
            found += page.hits.len();
            let Some(next) = page.next else { break };
            after = Some(next.to_string().parse().unwrap());
        }
        assert_eq!(found, 50);
    }

    #[test]
    fn days_are_local_and_past_events_are_not_upcoming() {
        const DAY: u64 = 86_400_000_000;
        let dir = TempDir::new().unwrap();
        let index = Index::open(dir.path()).unwrap();
        // At 20:00 in Los Angeles on day 9 it is 3:00 of day 10 in UTC.
        let local = 9 * DAY + DAY / 24 * 20;
        let utc = 10 * DAY + DAY / 24 * 3;
        let event = EventDoc {
            id: 1,
            starts_at_us: utc,
            starts_local_us: local,
            over_at_us: utc + DAY,
            ..EventDoc::default()
        };
        index.apply(vec![event], Vec::new(), 1).unwrap();
        let count = |query: Query| index.search(&query, 9, None).unwrap().hits.len();
        let day = |from, to| Query {
            from_day_us: Some(from * DAY),
            to_day_us: Some(to * DAY),
            ..Query::default()
        };
        assert_eq!([count(day(9, 10)), count(day(10, 11))], [1, 0]);
        let upcoming = |now_us| Query { upcoming_only: true, now_us, ..Query::default() };
        assert_eq!([count(upcoming(utc + DAY - 1)), count(upcoming(utc + DAY))], [1, 0]);
    }
}
