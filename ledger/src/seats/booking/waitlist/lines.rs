//! The index of a waiting list. It finds the next buyer for a seat without looking at those who
//! cannot use it, of whom a tout can create thousands. Buyers for whom the same seats fit stand in
//! one line, and only the first of each line is looked at.
//!
//! The index is derived, and only saves work: a replica that has just loaded a snapshot has other
//! lines, and makes the same offers.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use super::Waiting;
use crate::cow::{CowMap, CowSet};
use crate::ids::{PersonId, UserId};
use crate::time::Steady;

#[derive(Clone, Debug, Default)]
pub(crate) struct Lines {
    /// Everyone who waits, in the order of their turns.
    order: CowSet<Waiting>,
    /// Those with a highest price, by that price.
    by_price: CowSet<(u64, UserId)>,
    spots: CowMap<UserId, (Waiting, Spot)>,
    /// No line is empty.
    lines: BTreeMap<Line, CowSet<Waiting>>,
    resting: CowSet<(Obstacle, UserId)>,
    /// The prices by which the lines were formed, ascending: those of the levels and of their
    /// remaining tiers.
    prices: Vec<u64>,
    /// The limits of tickets and of lapses at which buyers rest.
    limits: (u32, u32),
    /// How often a buyer was looked at for an offer.
    pub(crate) checks: u64,
}

/// What the buyers in a line have in common.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Line {
    /// How many of the lowest prices they can afford.
    pub(crate) levels: usize,
    pub(crate) quantity: u32,
    /// The key of their address or network, if that has been at its limit.
    pub(crate) origin: Option<u64>,
}

/// Why a buyer rests outside the lines.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Obstacle {
    /// They let too many holds lapse, and can have none until then.
    Lapses(Steady),
    /// Their account, or this person, has too many seats.
    Limit(Option<PersonId>),
}

#[derive(Clone, Copy, Debug)]
enum Spot {
    /// In the line with this origin, for so many levels.
    InLine(Option<u64>, usize),
    Resting(Obstacle),
}

impl Lines {
    /// Everyone who waits, in the order of their turns.
    pub(crate) fn order(&self) -> &CowSet<Waiting> {
        &self.order
    }

    pub(crate) fn insert(&mut self, waiting: Waiting) {
        self.order.insert(waiting);
        waiting
            .max_price
            .into_iter()
            .for_each(|price| _ = self.by_price.insert((price, waiting.user)));
        self.line_up(waiting, None);
    }

    pub(crate) fn remove(&mut self, waiting: Waiting) {
        self.order.remove(waiting);
        waiting
            .max_price
            .into_iter()
            .for_each(|price| _ = self.by_price.remove((price, waiting.user)));
        self.take(waiting.user);
    }

    /// Follows the present prices, limits and time. Moves only the buyers for whom they make a
    /// difference.
    pub(crate) fn update(&mut self, mut prices: Vec<u64>, limits: (u32, u32), now: Steady) {
        prices.sort_unstable();
        let mut affected = BTreeSet::new();
        let count = prices.len().max(self.prices.len());
        for at in (0..count).filter(|&at| self.prices.get(at) != prices.get(at)) {
            let [old, new] =
                [&self.prices, &prices].map(|all| all.get(at).map_or(u64::MAX, |price| *price));
            let between = self
                .by_price
                .starting_at((old.min(new), UserId(0)))
                .take_while(|&(price, _)| price <= old.max(new));
            affected.extend(between.map(|(_, user)| user));
        }
        self.prices = prices;
        for user in affected {
            if let Some(&(waiting, Spot::InLine(origin, _))) = self.spots.get(&user) {
                self.line_up(waiting, origin);
            }
        }

        let has_new_limits = core::mem::replace(&mut self.limits, limits) != limits;
        self.wake_while(Obstacle::Lapses(Steady(0)), |obstacle| {
            has_new_limits || obstacle <= Obstacle::Lapses(now)
        });
    }

    /// The first buyer of each line that can afford something.
    pub(crate) fn firsts(&self) -> impl Iterator<Item = (Waiting, Line)> {
        self.lines
            .iter()
            .filter(|(line, _)| line.levels > 0)
            .filter_map(|(&line, buyers)| Some((buyers.first()?, line)))
    }

    /// The first buyer of a line whose turn comes after this one.
    pub(crate) fn next(&self, line: Line, waiting: Waiting) -> Option<Waiting> {
        self.lines.get(&line)?.after(waiting).next()
    }

    /// The highest price that the buyers in a line can afford.
    pub(crate) fn highest_price(&self, line: Line) -> u64 {
        self.prices.iter().take(line.levels).next_back().copied().unwrap_or(0)
    }

    /// Puts a buyer into the line with this origin.
    pub(crate) fn line_up(&mut self, waiting: Waiting, origin: Option<u64>) {
        self.take(waiting.user);
        let levels = waiting
            .max_price
            .map_or(usize::MAX, |most| self.prices.partition_point(|&price| price <= most));
        self.lines
            .entry(Line { levels, quantity: waiting.quantity, origin })
            .or_default()
            .insert(waiting);
        self.spots.insert(waiting.user, (waiting, Spot::InLine(origin, levels)));
    }

    /// Takes a buyer out of the lines until the obstacle may be gone.
    pub(crate) fn rest(&mut self, waiting: Waiting, obstacle: Obstacle) {
        self.take(waiting.user);
        self.resting.insert((obstacle, waiting.user));
        self.spots.insert(waiting.user, (waiting, Spot::Resting(obstacle)));
    }

    /// Puts an account and the accounts of its person back into the lines, because its seats or
    /// lapses have changed.
    pub(crate) fn wake(&mut self, user: UserId, person: Option<PersonId>) {
        if self.resting.is_empty() {
            return;
        }
        if let Some(&(waiting, Spot::Resting(_))) = self.spots.get(&user) {
            self.line_up(waiting, None);
        }
        self.wake_while(Obstacle::Limit(person), |obstacle| {
            person.is_some() && obstacle == Obstacle::Limit(person)
        });
    }

    fn wake_while(&mut self, from: Obstacle, is_gone: impl Fn(Obstacle) -> bool) {
        let resting = self
            .resting
            .starting_at((from, UserId(0)))
            .take_while(|&(obstacle, _)| is_gone(obstacle));
        let woken: Vec<Waiting> =
            resting.filter_map(|(_, user)| Some(self.spots.get(&user)?.0)).collect();
        woken.into_iter().for_each(|waiting| self.line_up(waiting, None));
    }

    /// Takes a buyer from where they are.
    fn take(&mut self, user: UserId) {
        match self.spots.remove(&user) {
            Some((waiting, Spot::InLine(origin, levels))) => {
                let line = Line { levels, quantity: waiting.quantity, origin };
                if self
                    .lines
                    .get_mut(&line)
                    .is_some_and(|buyers| buyers.remove(waiting) && buyers.is_empty())
                {
                    self.lines.remove(&line);
                }
            }
            Some((_, Spot::Resting(obstacle))) => _ = self.resting.remove((obstacle, user)),
            None => {}
        }
    }

    /// Whether everyone who waits stands in one line or rests.
    pub(crate) fn is_consistent(&self) -> bool {
        let is_placed = |waiting: Waiting| match self.spots.get(&waiting.user) {
            Some(&(_, Spot::InLine(origin, levels))) => self
                .lines
                .get(&Line { levels, quantity: waiting.quantity, origin })
                .is_some_and(|buyers| buyers.contains(waiting)),
            Some(&(_, Spot::Resting(obstacle))) => self.resting.contains((obstacle, waiting.user)),
            None => false,
        };
        let placed = self.lines.values().map(CowSet::len).sum::<usize>() + self.resting.len();
        placed == self.order.len() && self.order.iter().all(is_placed)
    }
}
