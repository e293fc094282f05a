//! Histograms of durations, written and read without a lock.

use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::Duration;

/// Number of buckets: four per doubling, up to about 70 minutes.
const STEPS: usize = 128;

/// A histogram that counts durations.
pub struct Meter {
    sum_us: AtomicU64,
    steps: [AtomicU64; STEPS],
}

/// The counts of a [`Meter`] at one moment.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Durations {
    /// The sum of all durations, in microseconds.
    pub sum_us: u64,
    /// The upper bound of each bucket in microseconds, and its count. Ascending, without empty
    /// buckets.
    pub steps: Vec<(u64, u64)>,
}

impl Default for Meter {
    fn default() -> Self {
        Self { sum_us: AtomicU64::default(), steps: std::array::from_fn(|_| AtomicU64::default()) }
    }
}

impl Meter {
    /// Counts one duration.
    pub fn count(&self, took: Duration) {
        let micros = u64::try_from(took.as_micros()).unwrap_or(u64::MAX);
        self.sum_us.fetch_add(micros, Relaxed);
        self.steps[step(micros)].fetch_add(1, Relaxed);
    }

    /// The counts so far.
    pub fn read(&self) -> Durations {
        let steps =
            self.steps.iter().enumerate().map(|(at, count)| (upper(at), count.load(Relaxed)));
        Durations {
            sum_us: self.sum_us.load(Relaxed),
            steps: steps.filter(|(_, count)| *count > 0).collect(),
        }
    }
}

impl Durations {
    /// Number of durations.
    pub fn count(&self) -> u64 {
        self.steps.iter().map(|(_, count)| count).sum()
    }

    /// This percentile in microseconds, rounded up to the bound of its bucket; 0 without durations.
    pub fn percentile_us(&self, percent: u64) -> u64 {
        let mut left = (self.count() * percent).div_ceil(100);
        for (upper, count) in &self.steps {
            if left <= *count {
                return *upper;
            }
            left -= count;
        }
        0
    }

    /// What the same meter has counted since an earlier reading.
    pub fn since(&self, earlier: &Self) -> Self {
        let known =
            |upper| earlier.steps.iter().find(|step| step.0 == upper).map_or(0, |step| step.1);
        let steps =
            self.steps.iter().map(|&(upper, count)| (upper, count.saturating_sub(known(upper))));
        Self {
            sum_us: self.sum_us.saturating_sub(earlier.sum_us),
            steps: steps.filter(|(_, count)| *count > 0).collect(),
        }
    }

    /// The sum of both histograms.
    pub fn merged_with(&self, other: &Self) -> Self {
        let mut steps = std::collections::BTreeMap::new();
        for (upper, count) in self.steps.iter().chain(&other.steps) {
            *steps.entry(*upper).or_insert(0) += count;
        }
        Self { sum_us: self.sum_us + other.sum_us, steps: steps.into_iter().collect() }
    }
}

fn step(micros: u64) -> usize {
    if micros < 4 {
        return micros as usize;
    }
    let doubling = micros.ilog2();
    let quarter = (micros >> (doubling - 2)) & 3;
    ((u64::from(doubling - 1) * 4 + quarter) as usize).min(STEPS - 1)
}

/// Upper bound of a bucket, in microseconds.
fn upper(step: usize) -> u64 {
    if step < 4 {
        return step as u64;
    }
    let doubling = step as u32 / 4 + 1;
    let quarter = step as u64 % 4;
    ((quarter + 5) << (doubling - 2)) - 1
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_scale_has_no_holes() {
        for micros in (0..5000).chain([1 << 20, 3 << 30]) {
            let at = step(micros);
            assert!(upper(at) >= micros, "{micros}");
            assert!(at == 0 || upper(at - 1) < micros, "{micros}");
            assert!(upper(at) as f64 <= micros as f64 * 1.25 + 1.0, "{micros}");
        }
    }

    #[test]
    fn counts_can_be_read_and_added() {
        let meter = Meter::default();
        assert_eq!(meter.read(), Durations::default());
        (1..=100).for_each(|micros| meter.count(Duration::from_micros(micros)));
        let read = meter.read();
        assert_eq!((read.count(), read.sum_us), (100, 5050));
        assert!(
            read.steps.is_sorted() && read.steps.last().is_some_and(|last| last.0 >= 100),
            "{read:?}"
        );
        assert!(
            (50..=63).contains(&read.percentile_us(50))
                && (99..=127).contains(&read.percentile_us(99)),
            "{read:?}"
        );
        assert_eq!(Durations::default().percentile_us(99), 0);
        let both = read.merged_with(&read);
        assert_eq!((both.count(), both.sum_us, both.steps.len()), (200, 10_100, read.steps.len()));
        assert_eq!((both.since(&read), read.since(&read)), (read, Durations::default()));
    }
}
