//! Notices that somebody tests stolen cards. It follows the applied changes, so it sees the
//! payments of all nodes and events of the shard. One tester can hide among those, so each address
//! and network is also judged by its own payments at this node. It only reports: a limit for the
//! whole house would let a stranger stop the sale.

use std::collections::{BTreeMap, VecDeque};
use std::net::IpAddr;
use std::num::NonZeroUsize;

use boxoffice_api::backend::PaymentResult;
use boxoffice_api::limits::connections::Block;
use boxoffice_ledger::ids::AttemptId;
use boxoffice_ledger::states::AttemptState;
use boxoffice_ledger::time::Timestamp;
use lru::LruCache;

use super::Origin;
use crate::problems::{Kind, Problem};

const DAY_MINUTES: u64 = 24 * 60;
/// In minutes. The short ones find a burst on a busy day, and the long ones a patient tester.
const WINDOWS: [(u64, &str); 4] =
    [(10, "10 minutes"), (60, "hour"), (6 * 60, "6 hours"), (DAY_MINUTES, "24 hours")];
/// A wave has at least this many declines in a window, which is more than one network's burst.
const DECLINES_MIN: usize = 50;
/// The share of declines that honest buyers stay below.
const HONEST_PERCENT_MAX: usize = 25;
/// A wave is over when the last hour has fewer declines.
const HOURLY_DECLINES_MIN: usize = 5;
/// The most attempts that wait for [`CardTesting::take_decided`]. The oldest are dropped.
const DECIDED_MAX: usize = 20_000;
/// The most addresses and networks that are watched: those with the latest declines.
const BLOCKS_MAX: NonZeroUsize = NonZeroUsize::new(2_000).unwrap();

pub struct CardTesting {
    /// An attempt also changes after its decision. It counts once, when it leaves this map.
    live: BTreeMap<AttemptId, AttemptState>,
    decided: VecDeque<Origin>,
    of_shard: History,
    /// Each starts with its first decline.
    of_blocks: LruCache<Block, History>,
    /// The last one whose own payments were a wave.
    suspect: Option<Block>,
}

/// The payments of a day, by minutes since the Unix epoch.
#[derive(Default)]
struct History(BTreeMap<u64, Counts>);

#[derive(Clone, Copy, Default)]
struct Counts {
    paid: usize,
    declined: usize,
}

impl Default for CardTesting {
    fn default() -> Self {
        Self {
            live: BTreeMap::new(),
            decided: VecDeque::new(),
            of_shard: History::default(),
            of_blocks: LruCache::new(BLOCKS_MAX),
            suspect: None,
        }
    }
}

impl CardTesting {
    /// Call it for every change of an attempt.
    pub fn note(&mut self, origin: Origin, state: AttemptState) {
        use AttemptState::{Created, Queued, RequiresAction, Unknown};
        if matches!(state, Created | Queued | Unknown | RequiresAction) {
            self.live.insert(origin.attempt, state);
        } else if self.live.remove(&origin.attempt).is_some() {
            if self.decided.len() == DECIDED_MAX {
                self.decided.pop_front();
            }
            self.decided.push_back(origin);
        }
    }

    /// Call it after a snapshot, which skips changes.
    pub fn forget_live(&mut self) {
        self.live.clear();
    }

    /// Changes have no decline codes. So read these attempts, and [`Self::count`] their results.
    pub fn take_decided(&mut self) -> VecDeque<Origin> {
        std::mem::take(&mut self.decided)
    }

    pub fn count(&mut self, result: PaymentResult, decided_at: Timestamp) {
        self.of_shard.count(result, decided_at);
    }

    /// Counts a payment for its address and its network. It needs [`Self::count`] as well.
    pub fn count_from(&mut self, from: IpAddr, result: PaymentResult, now: Timestamp) {
        // The address comes last, because it tells the operator more than its network.
        for block in Block::around(from).into_iter().rev() {
            if result.is_decline() {
                let at_bank = self.at_bank();
                let history = self.of_blocks.get_or_insert_mut(block, History::default);
                history.count(result, now);
                self.suspect = history.wave(now, at_bank).map(|_| block).or(self.suspect);
            } else if let Some(history) = self.of_blocks.peek_mut(&block) {
                history.count(result, now);
            }
        }
    }

    pub fn problem(&self, now: Timestamp) -> Option<Problem> {
        let at_bank = self.at_bank();
        let of_suspect = self.suspect.and_then(|block| {
            let wave = self.of_blocks.peek(&block)?.wave(now, at_bank)?;
            Some(format!("from {block}, {wave}"))
        });
        let cause = of_suspect.or_else(|| self.of_shard.wave(now, at_bank))?;
        Some(Kind::CardTesting.because(cause))
    }

    fn at_bank(&self) -> usize {
        self.live.values().filter(|state| **state == AttemptState::RequiresAction).count()
    }
}

impl History {
    fn count(&mut self, result: PaymentResult, at: Timestamp) {
        let counts = self.0.entry(minute_of(at)).or_default();
        counts.paid += usize::from(result == PaymentResult::Paid);
        counts.declined += usize::from(result.is_decline());
        if self.0.len() as u64 > DAY_MINUTES {
            self.0.pop_first();
        }
    }

    /// Describes the declines, if they are a wave. When a sale opens, they arrive at once, while
    /// most other buyers are at their banks. So those count as if they had paid.
    fn wave(&self, now: Timestamp, at_bank: usize) -> Option<String> {
        if self.within(60, now).declined < HOURLY_DECLINES_MIN {
            return None;
        }
        WINDOWS.into_iter().find_map(|(minutes, name)| {
            let Counts { paid, declined } = self.within(minutes, now);
            let all = paid + declined;
            (declined >= DECLINES_MIN && declined * 100 > (all + at_bank) * HONEST_PERCENT_MAX)
                .then(|| format!("{declined} of {all} payments in the last {name} were declined"))
        })
    }

    fn within(&self, minutes: u64, now: Timestamp) -> Counts {
        let last = minute_of(now);
        let mut sum = Counts::default();
        for (_, counts) in self.0.range(last.saturating_sub(minutes)..=last) {
            sum.paid += counts.paid;
            sum.declined += counts.declined;
        }
        sum
    }
}

fn minute_of(at: Timestamp) -> u64 {
    at.as_millis() / 60_000
}

#[cfg(test)]
mod tests {
    use boxoffice_api::backend::PaymentResult::{Declined, Failed, Paid};
    use boxoffice_ledger::ids::{EventId, OrderId};

    use super::*;

    fn at(second: u64) -> Timestamp {
        Timestamp(second * 1_000_000)
    }

    fn origin(number: u128) -> Origin {
        Origin { attempt: AttemptId(number), order: OrderId(1), event: EventId(1) }
    }

    #[test]
    fn a_wave_is_reported_at_any_pace_until_an_hour_after_its_end() {
        for pause_s in [0, 1, 60, 280] {
            let mut cards = CardTesting::default();
            for card in 0..300 {
                // Abandoned payments do not hide it.
                for result in [Declined, Paid, Failed, Failed, Failed] {
                    cards.count(result, at(card * pause_s));
                }
                assert_eq!(cards.problem(at(card * pause_s)).is_some(), card >= 49, "{pause_s}");
            }
            assert_eq!(cards.problem(at(300 * pause_s + 3_660)), None);
        }
    }

    #[test]
    fn an_honest_on_sale_is_no_wave_and_hides_none_after_it() {
        let mut cards = CardTesting::default();
        for buyer in 0..5_000 {
            cards.count(if buyer % 10 == 0 { Declined } else { Paid }, at(buyer / 25));
            assert_eq!(cards.problem(at(buyer / 25)), None);
        }
        (0..300).for_each(|_| cards.count(Declined, at(1_200)));
        assert_eq!(
            cards.problem(at(1_200)).unwrap().cause,
            "300 of 300 payments in the last 10 minutes were declined"
        );
    }

    /// Each minute, a carrier's address has 90 paid orders and 10 declines, and `tester` two
    /// declines. Returns the cause of the problem after this many minutes.
    fn busy_house(minutes: u64, tester: fn(u64) -> [u8; 4]) -> Option<String> {
        let mut cards = CardTesting::default();
        for minute in 0..minutes {
            let honest = (0..100).map(|n| ([100, 64, 0, 1], if n < 10 { Declined } else { Paid }));
            for (from, result) in honest.chain([(tester(minute), Declined); 2]) {
                cards.count(result, at(minute * 60));
                cards.count_from(from.into(), result, at(minute * 60));
            }
        }
        assert_eq!(cards.problem(at(minutes * 60 + 3_660)), None);
        cards.problem(at(minutes * 60)).map(|problem| problem.cause)
    }

    #[test]
    fn one_address_or_network_cannot_hide_in_a_busy_house() {
        let declines = "50 of 50 payments in the last hour were declined";
        assert_eq!(busy_house(24, |_| [192, 0, 2, 7]), None);
        assert_eq!(busy_house(25, |_| [192, 0, 2, 7]), Some(format!("from 192.0.2.7, {declines}")));
        assert_eq!(
            busy_house(25, |minute| [192, 0, 2, minute as u8]),
            Some(format!("from 192.0.2.0/24, {declines}"))
        );
        assert_eq!(busy_house(200, |minute| [10, 0, minute as u8, 1]), None);
    }

    #[test]
    fn buyers_count_while_they_are_at_their_banks_and_each_is_decided_once() {
        let mut cards = CardTesting::default();
        (0..900).for_each(|buyer| cards.note(origin(buyer), AttemptState::RequiresAction));
        (0..100).for_each(|_| cards.count(Declined, at(0)));
        assert_eq!(cards.problem(at(0)), None);

        (0..1_800).for_each(|change| cards.note(origin(change / 2), AttemptState::Failed));
        assert_eq!(cards.take_decided().len(), 900);
        assert!(cards.problem(at(0)).is_some());
    }
}
