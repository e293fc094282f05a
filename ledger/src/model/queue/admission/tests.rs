//! Whole sales in simulated time: a crowd that chooses, pays, abandons and stays away, around the
//! controller.

use alloc::collections::{BTreeMap, BinaryHeap};
use alloc::vec;
use core::cmp::Reverse;

use super::*;
use crate::limits::QUEUE_PEOPLE_MAX;
use crate::model::queue::Identity;
use crate::time::Timestamp;
use proptest::prelude::*;

const SEATS: u32 = 94_000;

/// The share of people who hold seats and do not pay.
const ABANDON: f64 = 0.22;

fn terms(active_max: u32, rate_max: u32, session: Millis) -> QueueTerms {
    QueueTerms {
        closes_at: Timestamp(1),
        identities: vec![Identity::Mail],
        opened_before: None,
        active_max,
        rate_max,
        session,
        spread: Millis(0),
        beacon: None,
    }
}

struct Random(fastrand::Rng);

impl Random {
    /// Seconds with this mean, distributed exponentially.
    fn wait(&mut self, mean: f64) -> u64 {
        1 + (-mean * (1.0 - self.0.f64()).ln()) as u64
    }

    /// How many seats a person buys: 1.82 on average.
    fn basket(&mut self) -> u32 {
        let percent = self.0.f64() * 100.0;
        1 + [51.0, 78.0, 92.0, 97.0].iter().map(|&limit| u32::from(percent >= limit)).sum::<u32>()
    }
}

/// How people behave. Times in seconds.
#[derive(Clone, Copy)]
struct BuyerBehaviour {
    active_max: u32,
    rate_max: u32,
    session: Millis,
    choose: f64,
    pay: f64,
    poll: f64,
    ttl: u64,
    /// The share of abandoned holds that expire instead of being released.
    expire: f64,
}

const REAL: BuyerBehaviour = BuyerBehaviour {
    active_max: 20_000,
    rate_max: 2_000,
    session: Millis::from_mins(10),
    choose: 45.0,
    pay: 100.0,
    poll: 5.0,
    ttl: 480,
    expire: 0.3,
};

/// A load test, in which people act sixty times as fast.
const FAST: BuyerBehaviour = BuyerBehaviour {
    active_max: 5_000,
    rate_max: 3_000,
    session: Millis::from_secs(10),
    choose: 1.0,
    pay: 2.0,
    poll: 2.0,
    ttl: 120,
    expire: 0.0,
};

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Event {
    Choose,
    Pay,
    Abandon,
}

#[derive(Debug, Default)]
struct SaleResult {
    /// When 90, 99 and 100 % of the seats were sold.
    sold_at: [u64; 3],
    entered: u32,
    /// People who entered and found no seat.
    found_no_seats: u32,
    /// The most people inside at a time.
    inside: u32,
}

/// Sells all seats. `drawn` people joined early, `late` others join in second `late_at`, and a
/// share of all of them stays away.
fn sale(
    drawn: u64,
    (late, late_at): (u64, u64),
    stay_away: f64,
    habits: BuyerBehaviour,
) -> SaleResult {
    let terms = terms(habits.active_max, habits.rate_max, habits.session);
    let mut random = Random(fastrand::Rng::with_seed(1));
    let mut admission = Admission::new(habits.rate_max);
    let mut result = SaleResult::default();
    if drawn == 0 {
        admission.threshold = FIRST_LATE;
    }

    let mut crowd = AdmissionInputs {
        uncounted_active: 0,
        uncounted_choosing: 0,
        free: SEATS,
        holding: 0,
        drawn,
        late: 0,
        is_slow: false,
        is_paused: false,
    };
    let mut now = 0;
    let mut sold = 0;
    let mut below = 0;
    let mut arrivals = BTreeMap::<u64, u32>::new();
    let mut plans = BinaryHeap::<Reverse<(u64, Event, u32, u32)>>::new();
    while sold < SEATS {
        now += 1;
        while plans.peek().is_some_and(|Reverse((at, ..))| *at <= now) {
            let Some(Reverse((_, event, count, second))) = plans.pop() else { break };
            match event {
                Event::Choose => {
                    let count = random.basket().min(crowd.free);
                    if count == 0 {
                        result.found_no_seats += 1;
                        continue;
                    }
                    crowd.free -= count;
                    crowd.holding += 1;
                    if let Some(second) = admission.second_mut(second) {
                        second.choosing -= 1;
                    }
                    let (event, at) =
                        match (random.0.f64() < ABANDON, random.0.f64() < habits.expire) {
                            (false, _) => (Event::Pay, now + random.wait(habits.pay)),
                            (true, true) => (Event::Abandon, now + habits.ttl),
                            (true, false) => (Event::Abandon, now + random.wait(habits.pay)),
                        };
                    plans.push(Reverse((at, event, count, second)));
                }
                Event::Pay => {
                    sold += count;
                    crowd.holding -= 1;
                }
                Event::Abandon => {
                    crowd.free += count;
                    crowd.holding -= 1;
                }
            }
        }
        for (at, percent) in result.sold_at.iter_mut().zip([90, 99, 100]) {
            if *at == 0 && sold >= SEATS / 100 * percent {
                *at = now;
            }
        }
        for _ in 0..arrivals.remove(&now).unwrap_or(0) {
            result.entered += 1;
            admission.enter();
            plans.push(Reverse((
                now + random.wait(habits.choose),
                Event::Choose,
                0,
                admission.second,
            )));
        }
        result.inside = result.inside.max(admission.choosing(&terms) as u32 + crowd.holding);
        if now == late_at {
            crowd.late = late;
        }
        admission.step(Steady(now * 1_000_000), &terms, &crowd);
        let turn = crowd.below(admission.threshold) - below;
        assert!(
            turn <= 2 * u64::from(habits.rate_max) + 1,
            "the turn of {turn} people came in second {now}"
        );
        below += turn;
        for _ in 0..turn {
            if random.0.f64() >= stay_away {
                *arrivals.entry(now + 1 + (random.0.f64() * habits.poll) as u64).or_default() += 1;
            }
        }
    }
    result
}

/// 94,000 seats, of which 22 % are abandoned at first. The figures are those of `docs/queue.md`.
#[test]
fn a_sale_takes_as_long_as_its_buyers() {
    let cases = [
        ("everyone comes", sale(9_900_000, (0, 1), 0.0, REAL), [650, 1_160, 4_500]),
        ("30 % stay away", sale(9_900_000, (0, 1), 0.3, REAL), [650, 1_160, 4_500]),
        (
            "30,000 drawn, then 100,000 late",
            sale(30_000, (100_000, 1), 0.3, REAL),
            [650, 1_160, 4_500],
        ),
        ("nobody early", sale(0, (100_000, 1), 0.3, REAL), [650, 1_160, 4_500]),
        (
            "a quiet quarter of an hour, then 100,000 at once",
            sale(0, (100_000, 900), 0.3, REAL),
            [1_550, 2_060, 5_400],
        ),
        ("a load test", sale(9_900_000, (0, 1), 0.0, FAST), [69, 78, 130]),
        ("a load test, 30 % stay away", sale(9_900_000, (0, 1), 0.3, FAST), [124, 136, 200]),
    ];
    for (name, result, [most, almost_all, all]) in cases {
        let near = |at: u64, expected: u64| at.abs_diff(expected) <= expected / 10;
        let [first, second, last] = result.sold_at;
        assert!(near(first, most) && near(second, almost_all) && last <= all, "{name}: {result:?}");
        assert!(result.entered <= 68_000 && result.found_no_seats <= 1_000, "{name}: {result:?}");
        assert!(result.inside <= 21_500, "{name}: {result:?}");
    }
}

#[test]
fn admission_slows_down_with_the_system_but_never_stops() {
    let terms = terms(1_000_000, 1_000, Millis::from_mins(10));
    let mut crowd = AdmissionInputs {
        uncounted_active: 0,
        uncounted_choosing: 0,
        free: 1_000_000,
        holding: 0,
        drawn: 1 << 30,
        late: 0,
        is_slow: false,
        is_paused: false,
    };
    let mut admission = Admission::new(terms.rate_max);
    let mut turns = |count: u64, change: fn(&mut AdmissionInputs)| {
        change(&mut crowd);
        let before = crowd.below(admission.threshold);
        (0..count).for_each(|_| admission.step(Steady(0), &terms, &crowd));
        crowd.below(admission.threshold) - before
    };
    assert_eq!(turns(1, |_| ()), 150, "a tenth at first, and 5 % more each second");
    turns(20, |_| ());
    assert_eq!(turns(1, |_| ()), 1_000);
    assert_eq!(turns(1, |crowd| crowd.is_slow = true), 700);
    turns(20, |_| ());
    assert_eq!(turns(1, |_| ()), 10, "one percent remains");
    assert_eq!(turns(5, |crowd| crowd.is_paused = true), 0);
}

proptest! {
    #![proptest_config(
        ProptestConfig { cases: 48, failure_persistence: None, ..ProptestConfig::default() }
    )]

    /// Whatever the figures are, the threshold never falls, and no step lets in more people than
    /// the terms allow.
    #[test]
    fn the_threshold_only_rises(
        (active_max, rate_max, minutes) in (1_u32.., 1_u32.., 1_u64..60),
        drawn in prop_oneof![Just(0), 1_u64..100, 1..=QUEUE_PEOPLE_MAX],
        steps in prop::collection::vec(
            (any::<(u32, u32, bool)>(), 0_u32..50, prop_oneof![Just(0_u64), 0..1000_u64]),
            1..300,
        ),
    ) {
        let terms = terms(active_max, rate_max, Millis::from_mins(minutes));
        let mut admission = Admission::new(rate_max);
        admission.threshold = if drawn == 0 { FIRST_LATE } else { 0 };
        let mut late = 0;
        for (number, ((free, holding, is_slow), entered, joined)) in (0_u64..).zip(steps) {
            (0..entered).for_each(|_| admission.enter());
            late += joined;
            let crowd = AdmissionInputs {
                uncounted_active: 0,
                uncounted_choosing: 0,
                free,
                holding,
                drawn,
                late,
                is_slow,
                is_paused: false,
            };
            let before = admission.threshold;
            admission.step(Steady(number * 1_000_000), &terms, &crowd);
            prop_assert!(admission.threshold >= before);
            prop_assert!(
                before >= FIRST_LATE || admission.threshold <= FIRST_LATE,
                "a step went beyond the border"
            );
            prop_assert!(
                crowd.below(admission.threshold) - crowd.below(before) <= u64::from(rate_max) + 1
            );
            prop_assert!(admission.threshold <= FIRST_LATE + late + u64::from(rate_max));
        }
    }
}
