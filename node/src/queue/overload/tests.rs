//! Groups in simulated time, one step per second.

use boxoffice_raft::histogram::Meter;

use super::*;

/// Commit times without load, in milliseconds.
const BASES_MS: [u64; 9] = [1, 5, 20, 45, 60, 100, 200, 400, 3_000];

/// A group with a queue, whose rate changes by the ledger's rule.
struct Sale {
    detector: OverloadDetector,
    seed: u64,
    base_ms: u64,
    /// The percentage of commits that take 200 to 1,000 ms longer.
    delayed_percent: u64,
    /// Commands per second: those that the set rate causes, and the most that the group commits.
    demand: u64,
    capacity: u64,
    /// Commands per second that the queue does not cause, such as holds of other events.
    other_load: u64,
    backlog: u64,
    /// In percent of the set rate.
    rate: f64,
}

impl Sale {
    fn new(base_ms: u64, demand: u64) -> Self {
        Self {
            detector: OverloadDetector::default(),
            seed: 96,
            base_ms,
            delayed_percent: 0,
            demand,
            capacity: 1_000_000,
            other_load: 0,
            backlog: 0,
            rate: 10.0,
        }
    }

    /// Returns the mean rate.
    fn run(&mut self, seconds: u32) -> f64 {
        (0..seconds).map(|_| self.step()).sum::<f64>() / f64::from(seconds)
    }

    fn step(&mut self) -> f64 {
        self.backlog += self.other_load + (self.demand as f64 * self.rate / 100.0) as u64;
        let committed = self.backlog.min(self.capacity);
        self.backlog -= committed;

        let commits = Meter::default();
        let mut elapsed_ms = 0;
        for _ in 0..committed.clamp(1, 50) {
            let is_delayed = self.random_below(100) < self.delayed_percent;
            let delay_ms = if is_delayed { 200 + self.random_below(800) } else { 0 };
            let took_ms = self.base_ms + delay_ms + self.backlog * 1_000 / self.capacity;
            commits.count(Duration::from_millis(took_ms));
            elapsed_ms += took_ms;
            if elapsed_ms >= 1_000 {
                break;
            }
        }
        self.detector.record(Second::new(&commits.read(), committed, Duration::ZERO).unwrap());

        let rate = if self.detector.is_overloaded() { self.rate * 0.7 } else { self.rate + 5.0 };
        self.rate = rate.clamp(1.0, 100.0);
        self.rate
    }

    /// Knuth's linear congruential generator.
    fn random_below(&mut self, end: u64) -> u64 {
        self.seed = self.seed.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        (self.seed >> 33) % end
    }
}

fn second(commit_ms: u64, commands: u64) -> Second {
    Second { commit_time: Duration::from_millis(commit_ms), commands, busy_for: Duration::ZERO }
}

/// Returns whether the group is overloaded afterwards.
fn record(detector: &mut OverloadDetector, count: usize, second: Second) -> bool {
    (0..count).for_each(|_| detector.record(second));
    detector.is_overloaded()
}

#[test]
fn a_light_load_keeps_its_rate_whatever_happens_to_commits() {
    for before_ms in BASES_MS {
        for after_ms in BASES_MS {
            for delayed_percent in [0, 5, 30, 100] {
                let mut sale = Sale::new(before_ms, BUSY_MIN - 1);
                sale.run(20);
                sale = Sale { base_ms: after_ms, delayed_percent, ..sale };
                assert_eq!(sale.run(60), 100.0, "{before_ms}, {after_ms}, {delayed_percent}");
            }
        }
    }
}

#[test]
fn a_busy_sale_regains_its_rate_after_a_lasting_change() {
    for before_ms in BASES_MS {
        for after_ms in BASES_MS {
            for demand in [400, 2_000, 30_000] {
                let mut sale = Sale::new(before_ms, demand);
                sale.run(60);
                sale.base_ms = after_ms;
                sale.run(30);
                assert_eq!(sale.run(60), 100.0, "{before_ms}, {after_ms}, {demand}");
            }
        }
    }
}

#[test]
fn a_sale_regains_its_rate_although_other_load_stays() {
    for before_ms in BASES_MS {
        for after_ms in [60, 100, 200, 400, 600] {
            for other_load in [400, 2_000, 30_000] {
                let mut sale = Sale { other_load, ..Sale::new(before_ms, 100) };
                sale.run(60);
                sale.base_ms = after_ms;
                sale.run(45);
                assert_eq!(sale.run(60), 100.0, "{before_ms}, {after_ms}, {other_load}");
            }
        }
    }
}

#[test]
fn a_new_leader_learns_the_baseline_in_a_busy_sale() {
    for base_ms in BASES_MS {
        for demand in [400, 2_000, 30_000] {
            let mut sale = Sale { rate: 100.0, ..Sale::new(base_ms, demand) };
            sale.run(30);
            assert_eq!(sale.run(60), 100.0, "{base_ms}, {demand}");
        }
    }
}

#[test]
fn a_busy_sale_keeps_half_of_its_rate_although_packets_are_lost() {
    for base_ms in BASES_MS {
        for delayed_percent in [1, 5, 10, 20, 50] {
            for demand in [400, 2_000, 30_000] {
                let mut sale = Sale::new(base_ms, demand);
                sale.run(60);
                sale.delayed_percent = delayed_percent;
                let rate = sale.run(600);
                assert!(rate > 50.0, "{rate}: {base_ms}, {delayed_percent}, {demand}");
            }
        }
    }
}

#[test]
fn a_saturated_sale_slows_to_what_the_group_commits() {
    for base_ms in [1, 20, 60, 200] {
        for capacity in [600, 3_000, 30_000] {
            let mut sale = Sale { capacity, ..Sale::new(base_ms, 3 * capacity) };
            sale.run(600);
            let rate = sale.run(600);
            assert!((15.0..35.0).contains(&rate), "{rate}: {base_ms}, {capacity}");
        }
    }
}

#[test]
fn what_counts_as_an_overload() {
    // Phases of seconds, commit time in ms, and commands per second. Is the last one an overload?
    type Phase = (usize, u64, u64);
    let cases: [(&str, &[Phase], bool); 12] = [
        ("under 50 ms", &[(9, 1, 5), (99, 49, 9_000)], false),
        ("over 50 ms", &[(9, 1, 5), (SECONDS, 51, 9_000)], true),
        ("a failover", &[(9, 1, 9_000), (SECONDS - 1, 3_000, 9_000)], false),
        ("near the baseline", &[(9, 100, 5), (99, 300, 9_000)], false),
        ("far above it", &[(9, 100, 5), (9, 301, 9_000)], true),
        ("braking does not help", &[(9, 1, 5), (30, 80, 9_000)], false),
        ("commits are too slow to accept", &[(9, 1, 5), (3_600, 751, 9_000)], true),
        ("the same on a new leader", &[(3_600, 751, 9_000)], true),
        ("the backlog shrinks", &[(9, 1, 5), (9, 2_000, 9_000), (9, 80, 9_000)], true),
        ("the group collapses", &[(9, 1, 5), (9, 80, 9_000), (99, 900, 900)], true),
        ("after one slow second", &[(9, 1, 5), (1, 3_000, 5), (9, 80, 9_000)], true),
        ("the disk is fast again", &[(9, 400, 5), (9, 2, 900), (9, 80, 9_000)], true),
    ];
    for (name, phases, is_overloaded) in cases {
        let mut detector = OverloadDetector::default();
        for &(seconds, ms, commands) in phases {
            record(&mut detector, seconds, second(ms, commands));
        }
        assert_eq!(detector.is_overloaded(), is_overloaded, "{name}");
    }
}

#[test]
fn a_leader_without_cpu_time_is_overloaded_by_few_commands() {
    let saturated = |commit_ms| Second { busy_for: SATURATED_AFTER, ..second(commit_ms, 50) };
    let mut detector = OverloadDetector::default();
    assert!(!record(&mut detector, 9, saturated(49)));
    assert!(!record(&mut detector, 9, second(2, 5)));
    assert!(!record(&mut detector, SECONDS - 1, saturated(600)));
    assert!(record(&mut detector, 3_600, saturated(600)));
    assert!(record(&mut detector, SECONDS, second(80, 9_000)), "the baseline has not risen");
    assert!(!record(&mut detector, 1, second(2, 50)));
}
