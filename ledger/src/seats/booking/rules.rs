//! Rules for seats that a buyer chose: no single seats are left behind, and no accessible seat
//! loses its companion seat. Also finds alternatives to seats that are taken.
//!
//! The orphan rule applies if the event's terms enable it. It looks at each run of free ordinary
//! seats before the choice. Taken seats, accessible and companion seats, aisles and the ends of the
//! row bound a run. Let a run have `n` seats, of which the choice takes `k`. A choice that leaves a
//! single seat in the run is refused, unless `n = k + 1`: then every choice leaves one. With
//! `n >= k + 2`, taking `k` seats at an end of the run leaves none.
//!
//! The companion rule always applies. A companion seat can be sold without an accessible seat next
//! to it only if each free accessible seat next to it keeps another free companion seat next to it.
//!
//! The seat map has these rules too. `tests/tables/seat_rules.txt` tests both.

use alloc::vec::Vec;

use super::free_seats::{FreeSeats, runs_of};
use super::seating_index::{RowSpan, SeatingIndex};
use crate::model::plan::{Point, SeatIndex};

/// Most alternatives that are offered.
pub(crate) const ALTERNATIVES_MAX: usize = 3;

/// Alternatives are searched for in rows that are less than this many rows away.
const ALTERNATIVE_ROWS: usize = 64;

/// Single seats that the choice would leave, ascending. `chosen` is ascending, and all of it is
/// free.
pub(crate) fn orphans(
    seating: &SeatingIndex,
    board: &FreeSeats,
    chosen: &[SeatIndex],
) -> Vec<SeatIndex> {
    let mut alone = Vec::new();
    by_row(seating, chosen, |row, taken| {
        let bits =
            |word: usize| board.words(row)[word - row.word as usize] & seating.ordinary[word];
        runs_of(row, bits, |begin, end| {
            let from = taken.partition_point(|seat| seat.0 < row.first + begin);
            let to = taken.partition_point(|seat| seat.0 < row.first + end);
            let count = (to - from) as u32;
            if count == 0 || end - begin <= count + 1 {
                return;
            }
            // A gap of one seat between two chosen seats, or between a chosen seat and an end of
            // the run.
            let mut edge = begin;
            for place in taken[from..to].iter().map(|seat| seat.0 - row.first).chain([end]) {
                if place - edge == 1 {
                    alone.push(SeatIndex(row.first + edge));
                }
                edge = place + 1;
            }
        });
    });
    alone
}

/// Accessible seats that the choice would leave without a companion seat, ascending. `chosen` is
/// ascending, and all of it is free.
pub(crate) fn without_companion(
    seating: &SeatingIndex,
    board: &FreeSeats,
    chosen: &[SeatIndex],
) -> Vec<SeatIndex> {
    let mut alone = Vec::new();
    if seating.accessible_rows.is_empty() {
        return alone;
    }
    by_row(seating, chosen, |row, taken| {
        let kind = |mask: &[u64], place: u32| {
            mask[(row.word + place / 64) as usize] >> (place % 64) & 1 == 1
        };
        let is_taken = |place: u32| taken.binary_search(&SeatIndex(row.first + place)).is_ok();
        for place in taken
            .iter()
            .map(|seat| seat.0 - row.first)
            .filter(|&place| kind(&seating.companion, place))
        {
            let wheelchairs = beside(row, place).filter(|&other| kind(&seating.accessible, other));
            if wheelchairs.clone().any(is_taken) {
                continue;
            }
            alone.extend(
                wheelchairs
                    .filter(|&other| board.is_free(row, other))
                    .filter(|&other| {
                        let keeps = |near: u32| {
                            kind(&seating.companion, near)
                                && board.is_free(row, near)
                                && !is_taken(near)
                        };
                        !beside(row, other).any(keeps)
                    })
                    .map(|other| SeatIndex(row.first + other)),
            );
        }
    });
    alone.sort_unstable();
    alone.dedup();
    alone
}

/// Up to [`ALTERNATIVES_MAX`] blocks with the same number of free ordinary seats in the same
/// section. Nearer rows come first. Each row gives at most one block: the one most in line with the
/// request. No block leaves a single seat, unless its run has exactly one seat more. `wanted` is
/// ascending and not empty.
pub(crate) fn alternatives(
    seating: &SeatingIndex,
    board: &FreeSeats,
    wanted: &[SeatIndex],
) -> Vec<Vec<SeatIndex>> {
    let size = wanted.len() as u32;
    let middle = wanted[wanted.len() / 2];
    let span = &seating.rows[seating.row(middle)];
    let home = span.whole_row as usize;
    let aim = Aim {
        at: seating.point(middle.0),
        from_middle: i64::from(2 * (middle.0 - span.first)) - i64::from(span.len),
    };
    let rows = &seating.sections[usize::from(span.section.0)];
    let low = rows.start as usize;
    let high = rows.end as usize;
    let near = (0..ALTERNATIVE_ROWS.min(high - low)).flat_map(|step| {
        let front = home.checked_sub(step).filter(|&row| row >= low);
        let back = home.checked_add(step).filter(|&row| row < high && step > 0);
        front.into_iter().chain(back)
    });
    let nearest = |row: usize| {
        let spans =
            seating.whole_rows[row].spans.clone().filter(|&span| board.longest(span) >= size);
        spans.filter_map(|span| nearest_block(seating, board, &seating.rows[span], size, aim)).min()
    };
    near.filter_map(nearest)
        .take(ALTERNATIVES_MAX)
        .map(|(_, _, first)| (first..first + size).map(SeatIndex).collect())
        .collect()
}

/// The middle seat of a request.
#[derive(Clone, Copy)]
struct Aim {
    at: Point,
    /// Twice its distance from the middle of its row, in seats. It decides if the seats have no
    /// positions.
    from_middle: i64,
}

/// The block's distance from the aim by position and by number, and its first seat.
fn nearest_block(
    seating: &SeatingIndex,
    board: &FreeSeats,
    row: &RowSpan,
    size: u32,
    aim: Aim,
) -> Option<(u128, u64, u32)> {
    let bits = |word: usize| board.words(row)[word - row.word as usize] & seating.ordinary[word];
    let mut best = None;
    runs_of(row, bits, |begin, end| {
        if end - begin < size {
            return;
        }
        for start in begin..end - size + 1 {
            let leaves_single = start - begin == 1 || end - start - size == 1;
            if leaves_single && end - begin != size + 1 {
                continue;
            }
            let middle = i64::from(2 * (start + size / 2)) - i64::from(row.len);
            let first = row.first + start;
            let candidate = (
                seating.point(first + size / 2).distance_squared(aim.at),
                middle.abs_diff(aim.from_middle),
                first,
            );
            if best.is_none_or(|kept| candidate < kept) {
                best = Some(candidate);
            }
        }
    });
    best
}

/// Calls `look(row, seats)` with the chosen seats of each row.
fn by_row(
    seating: &SeatingIndex,
    chosen: &[SeatIndex],
    mut visit: impl FnMut(&RowSpan, &[SeatIndex]),
) {
    let mut rest = chosen;
    while let Some(&first) = rest.first() {
        let row = &seating.rows[seating.row(first)];
        let (here, later) =
            rest.split_at(rest.partition_point(|seat| seat.0 < row.first + row.len));
        visit(row, here);
        rest = later;
    }
}

fn beside(row: &RowSpan, place: u32) -> impl Iterator<Item = u32> + Clone {
    let next = Some(place + 1).filter(|&next| next < row.len);
    place.checked_sub(1).into_iter().chain(next)
}
