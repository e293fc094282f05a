//! What the crowd has done so far, and how long the nodes took to respond.

use std::array::from_fn;
use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::time::Duration;

use hdrhistogram::Histogram;
use strum::IntoStaticStr;

/// The requests that are measured.
#[derive(Clone, Copy, Debug, PartialEq, Eq, IntoStaticStr)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Kind {
    Join,
    Poll,
    Enter,
    Hold,
    Pay,
}

/// The number of kinds.
pub const KINDS: usize = Kind::ALL.len();

impl Kind {
    /// In the order in which a person sends them.
    pub const ALL: [Self; 5] = [Self::Join, Self::Poll, Self::Enter, Self::Hold, Self::Pay];
}

/// How many requests of one kind got a response, and how long that took, in microseconds.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Figures {
    pub count: u64,
    pub p50_us: u64,
    pub p99_us: u64,
    pub max_us: u64,
}

impl Figures {
    fn of(times: &Histogram<u64>) -> Self {
        let at = |quantile: f64| times.value_at_quantile(quantile);
        Self { count: times.len(), p50_us: at(0.5), p99_us: at(0.99), max_us: times.max() }
    }
}

/// What the touts tried.
#[derive(Clone, Debug, Default)]
pub struct ToutTally {
    /// Touts who had a turn.
    pub entered: Cell<u32>,
    /// Turns that they got by joining again.
    pub further_turns: Cell<u32>,
    /// Holds that the limit refused.
    pub refused_holds: Cell<u32>,
    /// Sessions that did not move to a second account.
    pub refused_moves: Cell<u32>,
}

type Times = [Histogram<u64>; KINDS];

/// See the module.
pub struct Tally {
    whole: RefCell<Times>,
    /// Since the last call of [`Tally::end_second`].
    recent: RefCell<Times>,
    /// People who entered and have not left.
    pub inside: Cell<u32>,
    /// Seats whose sale was acknowledged.
    pub sold: Cell<u32>,
    /// Holds that were released instead of paid.
    pub abandoned: Cell<u32>,
    /// People who entered and found nothing.
    pub found_no_seats: Cell<u32>,
    /// Requests that were sent again.
    pub retries: Cell<u64>,
    pub touts: ToutTally,
    wrong: RefCell<BTreeMap<String, u64>>,
}

impl Default for Tally {
    fn default() -> Self {
        let times = || {
            RefCell::new(from_fn(|_| {
                Histogram::new_with_max(120_000_000, 3).expect("the bounds are legal")
            }))
        };
        let (inside, sold, abandoned, found_no_seats, retries, touts) = Default::default();
        Self {
            whole: times(),
            recent: times(),
            inside,
            sold,
            abandoned,
            found_no_seats,
            retries,
            touts,
            wrong: RefCell::default(),
        }
    }
}

impl Tally {
    /// Counts a request that got a response.
    pub fn note(&self, kind: Kind, took: Duration) {
        self.recent.borrow_mut()[kind as usize]
            .saturating_record(u64::try_from(took.as_micros()).unwrap_or(u64::MAX));
    }

    /// The number of requests that got a response.
    pub fn count(&self, kind: Kind) -> u64 {
        self.whole.borrow()[kind as usize].len() + self.recent.borrow()[kind as usize].len()
    }

    /// Counts a response that should not have come, or did not come.
    pub fn count_unexpected(&self, what: String) {
        *self.wrong.borrow_mut().entry(what).or_default() += 1;
    }

    /// The unexpected responses, with their numbers.
    pub fn all_unexpected(&self) -> BTreeMap<String, u64> {
        self.wrong.borrow().clone()
    }

    /// The figures of each kind since the last call.
    pub fn end_second(&self) -> [Figures; KINDS] {
        let mut whole = self.whole.borrow_mut();
        let mut recent = self.recent.borrow_mut();
        let figures = from_fn(|kind| Figures::of(&recent[kind]));
        for (whole, recent) in whole.iter_mut().zip(recent.iter_mut()) {
            *whole += &*recent;
            recent.reset();
        }
        figures
    }

    /// The figures of each kind up to the last call of [`Tally::end_second`].
    pub fn figures(&self) -> [Figures; KINDS] {
        let whole = self.whole.borrow();
        from_fn(|kind| Figures::of(&whole[kind]))
    }
}

/// Adds one to a counter.
pub fn add<T: Copy + std::ops::Add<Output = T> + From<u8>>(counter: &Cell<T>) {
    counter.set(counter.get() + T::from(1));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_second_has_its_own_figures() {
        let tally = Tally::default();
        (0..99).for_each(|_| tally.note(Kind::Join, Duration::from_millis(1)));
        tally.note(Kind::Pay, Duration::from_millis(9));
        let first = tally.end_second();
        assert_eq!((first[0].count, first[4].count, first[1]), (99, 1, Figures::default()));
        tally.note(Kind::Join, Duration::from_millis(50));
        assert_eq!(
            (tally.count(Kind::Join), tally.end_second()[0].count, tally.figures()[0].count),
            (100, 1, 100)
        );
        assert!(
            (990..1_010).contains(&tally.figures()[0].p50_us)
                && tally.figures()[0].max_us >= 49_900
        );
    }
}
