//! Deadlines of holds, in a queue that is cheap because deadlines mostly arrive in order. Derived
//! from the holds: not part of snapshots. An entry is live only while its hold has exactly that
//! deadline.

use alloc::collections::{BTreeSet, VecDeque};
use alloc::vec::Vec;

use crate::ids::{EventId, HoldId};
use crate::time::Steady;

/// Most lanes. Deadlines that fit into none of them go to a sorted set.
const LANES_MAX: usize = 8;

/// The lanes are not swept while they have at most this many entries.
const SWEEP_MIN: usize = 1024;

/// A hold's deadline.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Due {
    pub(crate) at: Steady,
    pub(crate) hold: HoldId,
    pub(crate) event: EventId,
}

/// Deadlines in lanes, each in ascending order. With a single TTL there is one lane. Another TTL,
/// or an extension that is cut off by the hard limit, can open a further one.
#[derive(Debug, Default)]
pub(crate) struct Deadlines {
    lanes: Vec<VecDeque<Due>>,
    rest: BTreeSet<Due>,
    /// Number of live entries in the lanes; `entries` includes the others.
    live: usize,
    entries: usize,
}

impl Deadlines {
    /// Adds a deadline.
    pub(crate) fn push(&mut self, due: Due) {
        // Of the lanes that end no later than this deadline, the one that ends last is taken. This
        // keeps the number of lanes small.
        let end = |lane: usize| self.lanes[lane].back().map(|last| last.at);
        let fitting =
            (0..self.lanes.len()).filter(|&lane| end(lane).is_none_or(|end| end <= due.at));
        match fitting.max_by_key(|&lane| end(lane)) {
            Some(lane) => self.lanes[lane].push_back(due),
            None if self.lanes.len() < LANES_MAX => self.lanes.push(VecDeque::from([due])),
            None => {
                self.rest.insert(due);
                return;
            }
        }
        self.live += 1;
        self.entries += 1;
    }

    /// Cancels an entry. `is_live` reports whether any other entry is live.
    pub(crate) fn cancel(&mut self, due: Due, is_live: impl Fn(&Due) -> bool) {
        if !self.rest.remove(&due) {
            self.live = self.live.saturating_sub(1);
        }
        // A deadline that was cancelled and set again can be at the front of two lanes.
        for lane in self.lanes.iter_mut().filter(|lane| lane.front() == Some(&due)) {
            while lane.front().is_some_and(|front| *front == due || !is_live(front)) {
                lane.pop_front();
                self.entries -= 1;
            }
        }
        if self.entries > SWEEP_MIN && self.entries > 2 * self.live {
            for lane in &mut self.lanes {
                lane.retain(|due| is_live(due));
            }
            self.lanes.retain(|lane| !lane.is_empty());
            self.entries = self.lanes.iter().map(VecDeque::len).sum();
            self.live = self.entries;
        }
    }

    /// The earliest deadline. The front of every lane is live: `cancel` and `take` ensure it.
    pub(crate) fn first(&self) -> Option<Steady> {
        self.lanes
            .iter()
            .filter_map(VecDeque::front)
            .chain(self.rest.first())
            .map(|due| due.at)
            .min()
    }

    /// Removes and returns all live entries up to `now`, ordered by time and hold.
    pub(crate) fn take(&mut self, now: Steady, is_live: impl Fn(&Due) -> bool) -> Vec<Due> {
        let mut due = Vec::new();
        for lane in &mut self.lanes {
            while let Some(front) = lane.front() {
                let live = is_live(front);
                if live && front.at > now {
                    break;
                }
                if live {
                    due.push(*front);
                }
                lane.pop_front();
                self.entries -= 1;
            }
        }
        due.sort_unstable();
        due.dedup();
        self.live = self.live.saturating_sub(due.len());
        while self.rest.first().is_some_and(|first| first.at <= now) {
            due.extend(self.rest.pop_first());
        }
        due.sort_unstable();
        due.dedup();
        due
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::collections::BTreeMap;

    fn due(at: u64, hold: u128) -> Due {
        Due { at: Steady(at), hold: HoldId(hold), event: EventId(1) }
    }

    /// Compares random operations with a simple model.
    #[test]
    fn deadlines_come_out_in_order_whatever_order_they_went_in() {
        let mut rng = fastrand::Rng::with_seed(7);
        let mut deadlines = Deadlines::default();
        let mut model: BTreeMap<HoldId, Due> = BTreeMap::new();
        let mut cancelled = Vec::new();
        let mut now = 0;
        for number in 0..20_000_u128 {
            match rng.u64(..5) {
                0 | 1 => {
                    let entry = due(now + [480, 300, 120, rng.u64(..900)][rng.usize(..4)], number);
                    model.insert(entry.hold, entry);
                    deadlines.push(entry);
                }
                2 => {
                    if let Some(entry) = model.values().nth(rng.usize(..=model.len())).copied() {
                        model.remove(&entry.hold);
                        deadlines.cancel(entry, |due| model.get(&due.hold) == Some(due));
                        cancelled.push(entry);
                    }
                }
                3 => {
                    cancelled
                        .retain(|entry: &Due| entry.at.0 > now && !model.contains_key(&entry.hold));
                    if let Some(&entry) =
                        cancelled.get(rng.u64(..cancelled.len() as u64 + 1) as usize)
                    {
                        model.insert(entry.hold, entry);
                        deadlines.push(entry);
                    }
                }
                _ => {
                    now += rng.u64(..20);
                    let taken =
                        deadlines.take(Steady(now), |due| model.get(&due.hold) == Some(due));
                    let mut expected: Vec<Due> =
                        model.values().filter(|due| due.at.0 <= now).copied().collect();
                    expected.sort_unstable();
                    assert_eq!(taken, expected);
                    model.retain(|_, due| due.at.0 > now);
                }
            }
            assert_eq!(deadlines.first(), model.values().map(|due| due.at).min());
        }
    }

    #[test]
    fn a_deadline_that_was_set_again_can_be_cancelled_again() {
        let first = due(10, 1);
        let again = due(20, 2);
        let last = due(30, 3);
        let mut deadlines = Deadlines::default();
        for entry in [first, again, last] {
            deadlines.push(entry);
        }
        deadlines.cancel(again, |due| *due != again);

        // It is earlier than the end of the first lane, so it opens a second one. The first lane
        // still has the old entry.
        deadlines.push(again);
        assert_eq!(deadlines.take(Steady(10), |_| true), [first]);
        deadlines.cancel(again, |due| *due != again);
        assert_eq!(deadlines.first(), Some(last.at));
        assert_eq!(deadlines.take(Steady(30), |due| *due != again), [last]);
        assert_eq!((deadlines.first(), deadlines.live, deadlines.entries), (None, 0, 0));
    }

    #[test]
    fn cancelled_entries_do_not_pile_up() {
        let mut deadlines = Deadlines::default();
        deadlines.push(due(1, 0));
        for number in 1..100_000_u64 {
            deadlines.push(due(1 + number, u128::from(number)));
            deadlines.cancel(due(1 + number, u128::from(number)), |due| due.hold.0 == 0);
        }
        assert!(deadlines.entries <= SWEEP_MIN + 1, "{} entries", deadlines.entries);
        assert_eq!(deadlines.first(), Some(Steady(1)));
    }
}
