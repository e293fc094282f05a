//! Admission: whose turn it is. One number, the threshold, rises once a second and never falls. How
//! far it rises depends on the free seats, on the people who are inside, and on how many of those
//! whose turn has come really enter (`docs/queue.md`).
//!
//! Time is counted in steps, which happen once a second while the sale is on. So a pause of the
//! sale or a failed leader takes nothing from anyone's session. They also rest while the
//! queue is idle, so that it costs no writes.

use super::{AdmissionLimit, Brake, FIRST_LATE, QueueTerms, people_before, seconds};
use crate::time::{Millis, Steady};
use minicbor::{CborLen, Decode, Encode};

const STEP: Millis = Millis::from_secs(1);

/// Pages ask at least this often, in seconds, when their turn is near. People whose turn came
/// within this time may still be on their way.
const ARRIVAL_WINDOW_S: usize = 15;

/// If nobody's turn has come for this many seconds, those who were inside all that time no longer
/// count for `active_max`. They may be bots that never leave. In a real crowd, somebody finishes
/// sooner.
const STALL_S: u32 = 30;

/// The share of people who enter is measured over this many seconds.
const MEASURED: usize = 120;

/// Seconds that are remembered, including the current one.
const REMEMBERED: usize = MEASURED + ARRIVAL_WINDOW_S + 1;

/// How many people 10 free seats are enough for: some buy several, and some buy none.
const BUYERS_OF_TEN: u64 = 7;

/// How many people may choose among so many free seats.
pub(crate) fn buyers_for(free: u32) -> u32 {
    (u64::from(free) * BUYERS_OF_TEN).div_ceil(10) as u32
}

/// What decides a step, apart from the terms and the past.
#[derive(Clone, Copy, Debug)]
pub(crate) struct AdmissionInputs {
    /// Seats that can be held.
    pub(crate) free: u32,
    /// People who hold seats.
    pub(crate) holding: u32,
    /// People who do not count for `active_max`, because they are idle or their network has filled
    /// its part.
    pub(crate) uncounted_active: u32,
    /// People who do not count for the free seats, because their network has filled its part.
    pub(crate) uncounted_choosing: u32,
    /// People in the draw.
    pub(crate) drawn: u64,
    /// People who joined late.
    pub(crate) late: u64,
    /// Whether the cluster or the payment provider cannot keep up.
    pub(crate) is_slow: bool,
    pub(crate) is_paused: bool,
}

impl AdmissionInputs {
    /// The number of people whose position is below the threshold.
    fn below(&self, threshold: u64) -> u64 {
        people_before(threshold, self.drawn).min(self.drawn.saturating_add(self.late))
    }
}

/// One second of the past.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode, CborLen)]
pub(crate) struct Second {
    /// People whose position was below the threshold.
    #[n(0)]
    below: u64,
    /// People who entered.
    #[n(1)]
    pub(crate) entered: u32,
    /// Those of them who have not held anything yet.
    #[n(2)]
    pub(crate) choosing: u32,
}

#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub(crate) struct Admission {
    /// People with a lower position may enter.
    #[n(0)]
    pub(crate) threshold: u64,
    /// The most people whose turn comes in the next second. It falls when the system is slow, and
    /// recovers within half a minute.
    #[n(1)]
    rate: u32,
    /// The number of the current second.
    #[n(2)]
    pub(crate) second: u32,
    /// The earliest time of the next step.
    #[n(3)]
    pub(crate) next_at: Steady,
    /// The last one is the current second.
    #[n(4)]
    past: [Second; REMEMBERED],
    /// People who entered before this second do not count for `active_max`.
    #[n(5)]
    pub(crate) idle_before: u32,
    /// Why `rate` last fell, until it has recovered. Always `None` below level 2.
    #[n(6)]
    brake: Option<Brake>,
}

/// How many more people's turn can come, by each limit on the people inside.
struct Room {
    by_active_max: u64,
    by_seats: u64,
}

impl Admission {
    pub(crate) fn new(rate_max: u32) -> Self {
        Self {
            threshold: 0,
            rate: rate_max.div_ceil(10),
            second: 0,
            next_at: Steady(0),
            past: [Second::default(); REMEMBERED],
            idle_before: 0,
            brake: None,
        }
    }

    /// Lowers the current rate to a new maximum.
    pub(crate) fn limit_rate(&mut self, rate_max: u32) {
        self.rate = self.rate.min(rate_max);
    }

    /// Ends the current second and raises the threshold.
    pub(crate) fn step(&mut self, now: Steady, terms: &QueueTerms, crowd: &AdmissionInputs) {
        // If the steps come a little late, they still come once a second.
        let due = if now.since(self.next_at) < STEP { self.next_at } else { now };
        self.next_at = due.plus(STEP);
        self.current().below = crowd.below(self.threshold);
        if self.past[REMEMBERED - 1 - STALL_S as usize].below == crowd.below(self.threshold) {
            self.idle_before = self.second.saturating_sub(STALL_S);
        }
        self.rate = if crowd.is_slow {
            // A disk that is always slow must not stop the sale.
            (u64::from(self.rate) * 7 / 10).max(terms.rate_max.div_ceil(100).into()) as u32
        } else {
            self.rate.saturating_add(terms.rate_max.div_ceil(20)).min(terms.rate_max)
        };
        if !crowd.is_paused && self.second >= seconds(terms.spread) {
            self.raise(self.next_people(terms, crowd), crowd);
        }
        self.second = self.second.saturating_add(1);
        self.past.rotate_left(1);
        *self.current() = Second::default();
    }

    /// Records why the last step lowered the rate, if it did.
    pub(crate) fn record_brake(&mut self, brake: Option<Brake>, terms: &QueueTerms) {
        self.brake = brake.or(self.brake).filter(|_| self.rate < terms.rate_max);
    }

    /// What limits the next step, unless it is paused. `None` if nobody waits, before the first
    /// turn, and while the rate is below its maximum without a recorded brake.
    pub(crate) fn limit(
        &self,
        terms: &QueueTerms,
        crowd: &AdmissionInputs,
    ) -> Option<AdmissionLimit> {
        let is_anyone_waiting =
            crowd.below(self.threshold) < crowd.drawn.saturating_add(crowd.late);
        if !is_anyone_waiting || self.second < seconds(terms.spread) {
            return None;
        }

        let mut next = self.clone();
        next.current().below = crowd.below(self.threshold);
        let room = next.room(terms, crowd);
        let rate = u64::from(self.rate);
        // A brake comes before `active_max`, because staff should not raise that while it is on.
        match self.brake {
            _ if room.by_seats < rate && room.by_seats <= room.by_active_max => {
                Some(AdmissionLimit::FreeSeats)
            }
            Some(Brake::Overload) => Some(AdmissionLimit::Overload),
            Some(Brake::PaymentProvider) => Some(AdmissionLimit::PaymentProvider),
            None if room.by_active_max < rate => Some(AdmissionLimit::ActiveMax),
            None => (self.rate == terms.rate_max).then_some(AdmissionLimit::RateMax),
        }
    }

    /// Whether nothing has happened in the remembered seconds, and a step would let nobody in.
    pub(crate) fn is_idle(&self, terms: &QueueTerms, crowd: &AdmissionInputs) -> bool {
        let [ended @ .., current] = &self.past;
        let quiet = Second { below: crowd.below(self.threshold), ..Second::default() };
        let is_anyone_waiting = self.threshold < FIRST_LATE.saturating_add(crowd.late);
        self.second > seconds(terms.spread)
            && current.entered == 0
            && ended.iter().all(|second| *second == quiet)
            && (!is_anyone_waiting || crowd.is_paused || self.next_people(terms, crowd) == 0)
    }

    /// How many people's turn comes now.
    fn next_people(&self, terms: &QueueTerms, crowd: &AdmissionInputs) -> u64 {
        let room = self.room(terms, crowd);
        room.by_active_max.min(room.by_seats).min(self.rate.into())
    }

    fn room(&self, terms: &QueueTerms, crowd: &AdmissionInputs) -> Room {
        let entered = |count: usize| {
            self.last(count).iter().map(|second| u64::from(second.entered)).sum::<u64>()
        };
        let below = |ago: usize| self.past[REMEMBERED - 1 - ago].below;
        let let_in = below(ARRIVAL_WINDOW_S).saturating_sub(below(REMEMBERED - 1));

        // Percent of the people whose turn had come.
        let came = entered(MEASURED)
            .saturating_mul(100)
            .checked_div(let_in)
            .map_or(100, |share| share.clamp(5, 100));
        let expected = below(0).saturating_sub(below(ARRIVAL_WINDOW_S)).saturating_mul(came) / 100;
        let coming = expected.saturating_sub(entered(ARRIVAL_WINDOW_S));
        let choosing = self.choosing(terms);
        let inside = choosing
            .saturating_add(crowd.holding.into())
            .saturating_sub(crowd.uncounted_active.into());
        let for_seats = u64::from(buyers_for(crowd.free))
            .saturating_sub(choosing.saturating_sub(crowd.uncounted_choosing.into()));
        let turns = |people: u64| people.saturating_sub(coming).saturating_mul(100) / came;
        Room {
            by_active_max: turns(u64::from(terms.active_max).saturating_sub(inside)),
            by_seats: turns(for_seats),
        }
    }

    /// Raises the threshold by this number of people.
    fn raise(&mut self, people: u64, crowd: &AdmissionInputs) {
        self.threshold = if self.threshold < FIRST_LATE {
            // A drawn person is a step of about 2^63 / drawn, a late one a step of 1. So no step
            // goes beyond the border.
            let step = u128::from(people) * u128::from(FIRST_LATE) / u128::from(crowd.drawn.max(1));
            u128::from(self.threshold).saturating_add(step).min(FIRST_LATE.into()) as u64
        } else {
            // While nobody waits, the threshold stays close to the last position. Otherwise the
            // next thousands could enter at once.
            let reached = self.threshold.min(FIRST_LATE.saturating_add(crowd.late));
            self.threshold.max(reached.saturating_add(people))
        };
    }

    fn current(&mut self) -> &mut Second {
        &mut self.past[REMEMBERED - 1]
    }

    /// The last seconds, including the current one, at most [`REMEMBERED`].
    fn last(&self, count: usize) -> &[Second] {
        &self.past[REMEMBERED.saturating_sub(count)..]
    }

    /// A second that is still remembered.
    pub(crate) fn second_mut(&mut self, number: u32) -> Option<&mut Second> {
        let ago = self.second.checked_sub(number)? as usize;
        self.past.get_mut((REMEMBERED - 1).checked_sub(ago)?)
    }

    /// The remembered seconds with their numbers.
    pub(crate) fn seconds(&self) -> impl Iterator<Item = (u32, Second)> {
        (0..=self.second).rev().zip(self.past.iter().rev().copied())
    }

    /// Counts a person who enters now.
    pub(crate) fn enter(&mut self) {
        let current = self.current();
        current.entered = current.entered.saturating_add(1);
        current.choosing = current.choosing.saturating_add(1);
    }

    /// Whether somebody's turn has not come, or has come so recently that they may be on their way.
    pub(crate) fn is_awaited(&self, crowd: &AdmissionInputs) -> bool {
        let below = crowd.below(self.threshold);
        let entered: u64 =
            self.last(ARRIVAL_WINDOW_S).iter().map(|second| u64::from(second.entered)).sum();
        below < crowd.drawn.saturating_add(crowd.late)
            || below.saturating_sub(self.past[REMEMBERED - 1 - ARRIVAL_WINDOW_S].below) > entered
    }

    /// The first second whose people count as choosing, unless they have held seats.
    pub(crate) fn choosing_since(&self, terms: &QueueTerms) -> u32 {
        self.second
            .saturating_add(1)
            .saturating_sub(terms.choosing_seconds().min(REMEMBERED as u32))
    }

    /// People who entered recently and have not held anything yet.
    fn choosing(&self, terms: &QueueTerms) -> u64 {
        self.last(terms.choosing_seconds() as usize)
            .iter()
            .map(|second| u64::from(second.choosing))
            .sum()
    }

    /// The number of people whose turn came within the last minute.
    pub(crate) fn per_minute(&self) -> u64 {
        let before = self.last(62).first().map_or(0, |second| second.below);
        self.last(2).first().map_or(0, |second| second.below.saturating_sub(before))
    }
}

#[cfg(test)]
mod tests;
