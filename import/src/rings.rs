//! Rows around a stage or a pitch. Seats are removed from the outside until their number is exact.

use boxoffice_ledger::model::plan::{Point, Seat, SeatKind};

/// A row: a complete ring, or an arc from wall to wall.
pub(super) struct Ring {
    /// In centimetres.
    pub(super) radius: f64,
    /// Number of seats in each block.
    pub(super) seats: Vec<usize>,
}

/// Adds rows until there are at least `capacity` seats, then removes the surplus from the back.
/// `full(n)` creates `n` full rows in three tiers.
pub(super) fn fit(capacity: usize, full: impl Fn(usize) -> [Vec<Ring>; 3]) -> [Vec<Ring>; 3] {
    let mut rows = 1;
    let mut rings = loop {
        let rings = full(rows);
        if count(&rings) >= capacity {
            break rings;
        }
        rows += 1;
    };
    let mut surplus = count(&rings) - capacity;
    for ring in rings.iter_mut().rev().flat_map(|tier| tier.iter_mut().rev()) {
        while surplus > 0 && ring.seats.iter().any(|&seats| seats > 0) {
            for seats in ring.seats.iter_mut().filter(|seats| **seats > 0) {
                if surplus > 0 {
                    *seats -= 1;
                    surplus -= 1;
                }
            }
        }
    }
    rings
}

fn count(rings: &[Vec<Ring>; 3]) -> usize {
    rings.iter().flatten().flat_map(|ring| &ring.seats).sum()
}

/// Converts seats at the start of a row to wheelchair spaces, each with a companion's seat beside
/// it.
pub(super) fn reserve_wheelchairs(seats: &mut [Seat], pairs: usize) {
    for [place, beside] in seats.as_chunks_mut().0.iter_mut().take(pairs) {
        place.kind = SeatKind::Accessible;
        beside.kind = SeatKind::Companion;
    }
}

/// A block's part of the wheelchair places: one with its companion for each 100 seats of the house,
/// spread evenly over `blocks`.
pub(super) fn wheelchair_pairs(capacity: u32, block: usize, blocks: usize) -> usize {
    let before = |block: usize| (capacity.div_ceil(100) as usize * block).div_ceil(blocks);
    before(block + 1) - before(block)
}

pub(super) fn at((x, y): (f64, f64)) -> Point {
    Point { x: x.round() as i32, y: y.round() as i32 }
}
