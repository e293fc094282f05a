//! Simulates a policy for given sales, for previews.

use alloc::vec::Vec;

use super::scarcity::planned_share;
use super::{FALL_DELAY, PPM, Policy, SaleProgress, ScarcityInputs, TierStart};
use crate::time::Timestamp;
use strum::{EnumString, IntoStaticStr, VariantNames};

/// The number of equal periods in the course of a [`Pace`].
const PERIODS: u64 = 300;

/// The level whose prices are simulated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SimulatedSale {
    /// In minor units.
    pub price: u64,
    pub capacity: u32,
    pub opens_at: Timestamp,
    /// `None` = not known.
    pub ends_at: Option<Timestamp>,
}

/// How well a simulated event sells.
#[derive(Clone, Copy, Debug, PartialEq, Eq, IntoStaticStr, EnumString, VariantNames)]
#[strum(serialize_all = "snake_case")]
pub enum Pace {
    /// Half of what the plan expects.
    Slow,
    /// As the plan expects, and sold out at the end.
    Expected,
    /// Sold out after a third of the time.
    Popular,
}

impl Pace {
    /// The sales from the opening to the end, in order of time.
    pub fn course(
        self,
        policy: &Policy,
        capacity: u32,
        opens_at: Timestamp,
        ends_at: Timestamp,
    ) -> Vec<SalePoint> {
        let curve = match policy {
            Policy::Scarcity(scarcity) => scarcity.curve.as_slice(),
            Policy::Fixed | Policy::Tiers(_) | Policy::Demand(_) => &[],
        };
        let point = |period| {
            let at = between(opens_at, ends_at, period, PERIODS);
            let planned = planned_share(curve, SaleProgress::opening(opens_at), Some(ends_at), at);
            let share = match self {
                Self::Slow => planned / 2,
                Self::Expected => planned,
                Self::Popular => (3 * PPM * period / PERIODS).max(planned).min(PPM),
            };
            SalePoint { at, sold: (u64::from(capacity) * share / PPM) as u32, held: 0 }
        };
        (0..=PERIODS).map(point).collect()
    }
}

/// The state of sales at one time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SalePoint {
    pub at: Timestamp,
    /// Places sold by then.
    pub sold: u32,
    /// Places held at that time.
    pub held: u32,
}

/// A price in the simulation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Simulated {
    /// When the price starts.
    pub at: Timestamp,
    /// Places sold by then.
    pub sold: u32,
    /// In minor units.
    pub price: u64,
}

/// The result of a simulation.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Simulation {
    /// The first price and each change.
    pub prices: Vec<Simulated>,
    /// The sum of all sales, each at the price of its time, in minor units.
    pub revenue: u64,
    /// The number of places sold, including those that were refunded later.
    pub sold: u64,
}

/// Simulates the prices of a level. `course` has the sales in order of time; between two points
/// they are interpolated linearly. The price is computed after each ticket and each minute, or as
/// often as `steps_max` allows. Holds do not count for scarcity. Demand is not simulated.
pub fn simulate(
    policy: &Policy,
    sale: &SimulatedSale,
    course: &[SalePoint],
    steps_max: usize,
) -> Simulation {
    let Some(first) = course.first() else { return Simulation::default() };
    let mut tier_start = TierStart::default();
    let unsold = SalePoint { sold: 0, held: 0, ..*first };
    let price = price_at(policy, sale, sale.price, &mut tier_start, unsold);
    let mut run = Run { policy, sale, tier_start, price, last: unsold, out: Simulation::default() };
    let parts_max = (steps_max / course.len()) as u64;
    run.follow_to(*first, parts_max);
    run.out.prices = alloc::vec![Simulated { at: first.at, sold: first.sold, price: run.price }];

    for point in course.iter().skip(1) {
        run.follow_to(*point, parts_max);
    }
    run.out
}

struct Run<'a> {
    policy: &'a Policy,
    sale: &'a SimulatedSale,
    tier_start: TierStart,
    price: u64,
    last: SalePoint,
    out: Simulation,
}

impl Run<'_> {
    fn advance(&mut self, point: SalePoint) {
        let more = u64::from(point.sold.saturating_sub(self.last.sold));
        self.out.sold = self.out.sold.saturating_add(more);
        self.out.revenue = self.out.revenue.saturating_add(more.saturating_mul(self.price));
        self.last = point;
    }

    /// Sells up to this point, with a new price after each ticket and each minute.
    fn follow_to(&mut self, point: SalePoint, parts_max: u64) {
        let from = self.last;
        let minutes = point.at.since(from.at).0 / FALL_DELAY.0;
        let parts = minutes.max(point.sold.abs_diff(from.sold).into()).min(parts_max).max(1);
        for part in 1..=parts {
            self.advance(interpolate(from, point, part, parts));
            self.follow();
        }
    }

    fn follow(&mut self) {
        let price = price_at(self.policy, self.sale, self.price, &mut self.tier_start, self.last);
        if price != self.price {
            self.price = price;
            self.out.prices.push(Simulated { at: self.last.at, sold: self.last.sold, price });
        }
    }
}

/// The price at a point, in minor units. Ends the tiers whose time has come.
fn price_at(
    policy: &Policy,
    sale: &SimulatedSale,
    current: u64,
    tier_start: &mut TierStart,
    SalePoint { at, sold, held }: SalePoint,
) -> u64 {
    let SimulatedSale { capacity, opens_at, ends_at, .. } = *sale;
    let taken = sold.saturating_add(held);
    *tier_start = tier_start.at(policy.tiers(), taken, at);
    let progress = SaleProgress::opening(opens_at);
    let inputs = ScarcityInputs { capacity, sold, clock: at, progress, ends_at };
    policy.price_for(current, tier_start, taken, Some(inputs))
}

/// The time after `part` of `parts` equal periods.
fn between(from: Timestamp, to: Timestamp, part: u64, parts: u64) -> Timestamp {
    let length = u128::from(to.0.saturating_sub(from.0));
    Timestamp(from.0 + (length * u128::from(part)).div_ceil(parts.into()) as u64)
}

/// The point after `part` of `parts` equal steps on the line between two points.
fn interpolate(from: SalePoint, to: SalePoint, part: u64, parts: u64) -> SalePoint {
    let at = between(from.at, to.at, part, parts);
    let line = |from: u32, to: u32| {
        let rise = i128::from(to) - i128::from(from);
        (i128::from(from) + rise * i128::from(part) / i128::from(parts)) as u32
    };
    SalePoint { at, sold: line(from.sold, to.sold), held: line(from.held, to.held) }
}
