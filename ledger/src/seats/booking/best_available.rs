//! Best available: chooses free seats for a party.
//!
//! These steps are tried in order. Within a step the lowest cost wins, then the lowest seat number:
//! 1. Adjacent seats in one row that leave no single seat at either end of the run they are taken
//!    from.
//! 2. Adjacent seats in one row.
//! 3. For parties of four or more: two halves in neighbouring rows of a section, each of adjacent
//!    seats. If they differ in size, either may be in front. A seat of one half is directly behind
//!    a seat of the other.
//! 4. If the party may be split: the largest part that fits by steps 1 and 2, then the rest in the
//!    same way. A part that would leave one person alone is taken only if no other fits.
//!
//! Seats on both sides of an aisle are not adjacent, and rows on both sides of a gangway are not
//! neighbours.
//!
//! The cost of seats is the sum of their distances from the focal point. An obstructed view costs
//! more than any distance.
//!
//! Accessible and companion seats are offered only on request, and then no others: adjacent seats
//! in one row, with at least one accessible seat but as few as possible.

use alloc::vec::Vec;
use core::cmp::Reverse;

use super::free_seats::{FreeSeats, runs_of};
use super::seating_index::{RowSpan, SeatingIndex};
use crate::model::plan::{LevelIndex, Point, SeatIndex, SectionIndex};

/// The greatest distance between neighbouring rows, in widths of a seat.
const DEPTH_SEATS_MAX: i128 = 4;

/// A query for the best available seats.
#[derive(Clone, Copy, Debug)]
pub(crate) struct SeatQuery<'a> {
    /// Number of seats, at least 1.
    pub(crate) quantity: u32,
    /// The only section to search; `None` = all.
    pub(crate) section: Option<SectionIndex>,
    /// For each level, whether it is cheap enough; `None` = all are.
    pub(crate) levels: Option<&'a [bool]>,
    /// Whether the party may be split.
    pub(crate) split: bool,
    /// Whether to choose only among accessible seats and their companion seats.
    pub(crate) accessible: bool,
}

impl SeatQuery<'_> {
    pub(crate) fn allows(&self, level: LevelIndex) -> bool {
        self.levels.is_none_or(|levels| levels.get(usize::from(level.0)).copied().unwrap_or(false))
    }

    fn allows_row(&self, row: &RowSpan) -> bool {
        self.section.is_none_or(|section| section == row.section)
            && row.level.is_none_or(|level| self.allows(level))
    }
}

/// Adjacent seats: the first one and how many. Ordered from best to worst.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Block {
    /// Number of accessible seats in it, if the query is for accessible seats.
    spent: u32,
    cost: u64,
    first: u32,
    size: u32,
}

/// Two blocks in neighbouring rows. Ordered from best to worst, then by seat number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct SplitBlocks {
    cost: u64,
    order: (u32, Reverse<u32>, u32),
    front: Block,
    back: Block,
}

/// The best seats for the query, ascending; `None` if nothing fits. The board is unchanged on
/// return.
pub(crate) fn best(
    seating: &SeatingIndex,
    board: &mut FreeSeats,
    query: &SeatQuery<'_>,
) -> Option<Vec<SeatIndex>> {
    if let Some(block) = one_block(seating, board, query, query.quantity) {
        return Some(seats_of(&[block]));
    }
    if !query.accessible
        && query.quantity >= 4
        && let Some(halves) = two_rows(seating, board, query)
    {
        return Some(seats_of(&halves));
    }
    if query.split { in_parts(seating, board, query) } else { None }
}

fn seats_of(blocks: &[Block]) -> Vec<SeatIndex> {
    let mut seats: Vec<SeatIndex> = blocks
        .iter()
        .flat_map(|block| block.first..block.first + block.size)
        .map(SeatIndex)
        .collect();
    seats.sort_unstable();
    seats
}

/// Steps 1 and 2, or the rule for accessible seats.
fn one_block(
    seating: &SeatingIndex,
    board: &FreeSeats,
    query: &SeatQuery<'_>,
    size: u32,
) -> Option<Block> {
    if query.accessible {
        return accessible_block(seating, board, query, size);
    }
    let mut clean: Option<Block> = None;
    let mut tight: Option<Block> = None;
    for number in board.rows_for(seating, size) {
        let row = &seating.rows[number];
        // Rows are ordered by their cheapest seat, so no later row can be better.
        if clean.is_some_and(|best| row.cheapest.saturating_mul(u64::from(size)) > best.cost) {
            break;
        }
        if !query.allows_row(row) {
            continue;
        }
        windows(seating, board, query, row, size, |block, leaves_single| {
            let best = if leaves_single { &mut tight } else { &mut clean };
            keep_better(best, block);
        });
    }
    clean.or(tight)
}

fn keep_better(best: &mut Option<Block>, block: Block) {
    if best.is_none_or(|kept| block < kept) {
        *best = Some(block);
    }
}

/// Calls `found` for each block of `size` adjacent free ordinary seats of allowed levels in the
/// row. The flag says whether taking the block leaves a single seat at an end of its run.
fn windows(
    seating: &SeatingIndex,
    board: &FreeSeats,
    query: &SeatQuery<'_>,
    row: &RowSpan,
    size: u32,
    mut found: impl FnMut(Block, bool),
) {
    let bits = |word: usize| board.words(row)[word - row.word as usize] & seating.ordinary[word];
    let mixed = row.level.is_none() && query.levels.is_some();
    runs_of(row, bits, |begin, end| {
        if end - begin < size {
            return;
        }
        let refused =
            |place: u32| mixed && !query.allows(seating.level(SeatIndex(row.first + place)));
        // Number of seats in the window that are too expensive, updated as the window slides.
        let mut too_dear = (begin..begin + size).filter(|&place| refused(place)).count();
        for start in begin..=end - size {
            if too_dear == 0 {
                let first = row.first + start;
                let leaves_single = start - begin == 1 || end - start - size == 1;
                found(
                    Block { spent: 0, cost: seating.cost(first, size), first, size },
                    leaves_single,
                );
            }
            if start + size < end {
                too_dear += usize::from(refused(start + size));
                too_dear -= usize::from(refused(start));
            }
        }
    });
}

fn accessible_block(
    seating: &SeatingIndex,
    board: &FreeSeats,
    query: &SeatQuery<'_>,
    size: u32,
) -> Option<Block> {
    let mut best = None;
    for row in seating
        .accessible_rows
        .iter()
        .map(|&number| &seating.rows[number as usize])
        .filter(|row| query.allows_row(row))
    {
        let pool = |word: usize| {
            board.words(row)[word - row.word as usize]
                & (seating.accessible[word] | seating.companion[word])
        };
        let is_accessible = |place: u32| {
            seating.accessible[(row.word + place / 64) as usize] >> (place % 64) & 1 == 1
        };
        runs_of(row, pool, |begin, end| {
            if end - begin < size {
                return;
            }
            for start in begin..=end - size {
                let first = row.first + start;
                let spent =
                    (start..start + size).filter(|&place| is_accessible(place)).count() as u32;
                if spent > 0
                    && (first..first + size)
                        .all(|seat| query.allows(seating.level(SeatIndex(seat))))
                {
                    keep_better(
                        &mut best,
                        Block { spent, cost: seating.cost(first, size), first, size },
                    );
                }
            }
        });
    }
    best
}

/// Step 3.
fn two_rows(
    seating: &SeatingIndex,
    board: &FreeSeats,
    query: &SeatQuery<'_>,
) -> Option<[Block; 2]> {
    let large = query.quantity.div_ceil(2);
    let small = query.quantity / 2;
    let mut best: Option<SplitBlocks> = None;
    for front in
        board.rows_for(seating, small).filter(|&front| query.allows_row(&seating.rows[front]))
    {
        for back in seating.spans_behind(&seating.rows[front]) {
            if board.longest(back) < small || !query.allows_row(&seating.rows[back]) {
                continue;
            }
            let floor = seating.rows[front]
                .cheapest
                .saturating_add(seating.rows[back].cheapest)
                .saturating_mul(u64::from(small));
            if best.as_ref().is_some_and(|kept| floor > kept.cost) {
                continue;
            }
            pair(seating, board, query, [(front, large), (back, small)], &mut best);
            if large != small {
                pair(seating, board, query, [(front, small), (back, large)], &mut best);
            }
        }
    }
    best.map(|halves| [halves.front, halves.back])
}

/// Improves `best` with two halves, each given by its row and its size.
fn pair(
    seating: &SeatingIndex,
    board: &FreeSeats,
    query: &SeatQuery<'_>,
    halves: [(usize, u32); 2],
    best: &mut Option<SplitBlocks>,
) {
    if halves.iter().any(|&(row, size)| board.longest(row) < size) {
        return;
    }
    let [(front_row, front_size), (back_row, back_size)] =
        halves.map(|(row, size)| (&seating.rows[row], size));
    let mut backs = Vec::new();
    windows(seating, board, query, back_row, back_size, |block, _| backs.push(block));
    backs.sort_unstable();
    windows(seating, board, query, front_row, front_size, |block, _| {
        if let Some(back) =
            backs.iter().find(|back| is_aligned(seating, front_row, block, back_row, **back))
        {
            let order = (block.first, Reverse(block.size), back.first);
            let candidate =
                SplitBlocks { cost: block.cost + back.cost, order, front: block, back: *back };
            if best.as_ref().is_none_or(|kept| candidate < *kept) {
                *best = Some(candidate);
            }
        }
    });
}

/// Whether a seat of one block is directly behind a seat of the other. Each block has at least two
/// seats.
fn is_aligned(
    seating: &SeatingIndex,
    front_row: &RowSpan,
    front: Block,
    back_row: &RowSpan,
    back: Block,
) -> bool {
    let ends =
        |block: Block| [seating.point(block.first), seating.point(block.first + block.size - 1)];
    let [from, to] = ends(front);
    if from == to {
        return is_aligned_by_number(front_row, front, back_row, back);
    }

    // The ends of the back block, along the front block and across it. All lengths are multiplied
    // by the length of the front block.
    let offset =
        |at: Point| (i128::from(at.x) - i128::from(from.x), i128::from(at.y) - i128::from(from.y));
    let (x, y) = offset(to);
    let [one, other] =
        ends(back).map(offset).map(|at| (at.0 * x + at.1 * y, (at.1 * x - at.0 * y).abs()));
    let length = x * x + y * y;
    let seat = length / i128::from(front.size - 1);

    // Staggered rows are half a seat apart. A whole seat is diagonal.
    let slack = seat * 3 / 4;
    if one.0.max(other.0) < -slack || one.0.min(other.0) > length + slack {
        return false;
    }

    let depth_max = i128::from(seating.whole_rows[front_row.whole_row as usize].depth_max)
        * i128::from(from.distance(to));
    one.1.min(other.1) <= depth_max.min(seat * DEPTH_SEATS_MAX)
}

/// The same for seats without positions. Their rows count as centred on each other.
fn is_aligned_by_number(
    front_row: &RowSpan,
    front: Block,
    back_row: &RowSpan,
    back: Block,
) -> bool {
    // Counted in half seats from the middle of the row, so that rows of even and odd length can be
    // compared.
    let edges = |row: &RowSpan, block: Block| {
        let begin = i64::from(2 * (block.first - row.first)) - i64::from(row.len);
        (begin, begin + i64::from(2 * block.size))
    };
    let front = edges(front_row, front);
    let back = edges(back_row, back);
    front.0 < back.1 && back.0 < front.1
}

/// Step 4. Chosen parts are marked as taken during the search for the next one, and freed at the
/// end.
fn in_parts(
    seating: &SeatingIndex,
    board: &mut FreeSeats,
    query: &SeatQuery<'_>,
) -> Option<Vec<SeatIndex>> {
    let mut parts: Vec<Block> = Vec::new();
    let mut rest = query.quantity;
    while rest > 0 {
        let Some(part) = part_sizes(rest).find_map(|size| one_block(seating, board, query, size))
        else {
            break;
        };
        mark(seating, board, part, false);
        rest -= part.size;
        parts.push(part);
    }
    for part in &parts {
        mark(seating, board, *part, true);
    }
    (rest == 0).then(|| seats_of(&parts))
}

/// Sizes to try for the next part, in order: first those that leave no person alone, then the
/// others, each from large to small.
fn part_sizes(rest: u32) -> impl Iterator<Item = u32> {
    let pleasant = (2..=rest).rev().filter(move |&size| rest - size != 1);
    let any = (1..rest).rev().filter(move |&size| size == 1 || rest - size == 1);
    pleasant.chain(any).chain((rest == 1).then_some(1))
}

fn mark(seating: &SeatingIndex, board: &mut FreeSeats, block: Block, free: bool) {
    for seat in block.first..block.first + block.size {
        board.set(seating, SeatIndex(seat), free);
    }
}
