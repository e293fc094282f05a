//! Simulates a policy for given sales, for previews.

use alloc::vec::Vec;

use super::{Inputs, Policy};
use crate::time::Timestamp;

/// The state of sales at one time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SalePoint {
    pub at: Timestamp,
    /// Places sold by then.
    pub sold: u32,
    /// Places held at that time, counting at most [`super::HELD_WEIGHT`] per account.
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
    /// Whether the simulation stopped early, because it reached the limit of steps.
    pub truncated: bool,
}

/// Simulates the prices of a level. `course` has the sales in order of time; between two points
/// they are interpolated linearly. Under a demand policy the price changes once per interval, as in
/// a real sale. The simulation stops after `steps_max` steps.
pub fn simulate(
    policy: &Policy,
    price: u64,
    capacity: u32,
    course: &[SalePoint],
    steps_max: usize,
) -> Simulation {
    let Some(first) = course.first() else { return Simulation::default() };
    let price = policy.opening_price(price, first.sold.saturating_add(first.held));
    let mut run = Run {
        policy,
        capacity,
        price,
        smooth: 0,
        carry: 0,
        stepped: *first,
        last: *first,
        out: Simulation {
            prices: alloc::vec![Simulated { at: first.at, sold: first.sold, price }],
            ..Simulation::default()
        },
    };
    run.sell(SalePoint { sold: 0, ..*first }, *first);
    let mut steps = 0;
    for point in course.iter().skip(1) {
        if let Policy::Demand(demand) = policy {
            let from = run.last;
            loop {
                let due = run.stepped.at.plus(demand.interval);
                if due > point.at {
                    break;
                }
                if steps >= steps_max {
                    run.out.truncated = true;
                    return run.out;
                }
                steps += 1;
                run.advance(interpolate(from, *point, due));
                run.step();
            }
        }
        run.advance(*point);
        run.move_tier();
    }
    run.out
}

struct Run<'a> {
    policy: &'a Policy,
    capacity: u32,
    price: u64,
    smooth: u64,
    carry: i64,
    stepped: SalePoint,
    last: SalePoint,
    out: Simulation,
}

impl Run<'_> {
    fn advance(&mut self, point: SalePoint) {
        self.sell(self.last, point);
        self.last = point;
    }

    fn sell(&mut self, from: SalePoint, to: SalePoint) {
        let more = u64::from(to.sold.saturating_sub(from.sold));
        self.out.sold = self.out.sold.saturating_add(more);
        self.out.revenue = self.out.revenue.saturating_add(more.saturating_mul(self.price));
    }

    fn step(&mut self) {
        let Policy::Demand(demand) = self.policy else { return };
        let now = self.last;
        let inputs = Inputs {
            capacity: self.capacity,
            sold: now.sold,
            sold_before: self.stepped.sold,
            since: self.stepped.at,
            held: now.held,
            smoothed_held_before: self.smooth,
            carry: self.carry,
        };
        let step = demand.step(self.price, now.at, &inputs);
        self.smooth = step.smooth;
        self.carry = step.carry;
        self.stepped = now;
        self.set(step.price);
    }

    fn move_tier(&mut self) {
        if let Policy::Tiers(_) = self.policy {
            let taken = self.last.sold.saturating_add(self.last.held);
            self.set(self.policy.opening_price(self.price, taken));
        }
    }

    fn set(&mut self, price: u64) {
        if price != self.price {
            self.price = price;
            self.out.prices.push(Simulated { at: self.last.at, sold: self.last.sold, price });
        }
    }
}

/// Interpolates linearly between two points.
fn interpolate(from: SalePoint, to: SalePoint, at: Timestamp) -> SalePoint {
    let width = i128::from(to.at.0.saturating_sub(from.at.0)).max(1);
    let gone = i128::from(at.0.saturating_sub(from.at.0)).min(width);
    let line = |from: u32, to: u32| {
        (i128::from(from) + (i128::from(to) - i128::from(from)) * gone / width) as u32
    };
    SalePoint { at, sold: line(from.sold, to.sold), held: line(from.held, to.held) }
}
