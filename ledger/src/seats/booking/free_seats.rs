//! The free seats of an event as bits, by row, with an index that skips rows without room for a
//! party. Derived from the states of the seats: not part of snapshots, and verified by the
//! invariants.

use alloc::vec;
use alloc::vec::Vec;

use super::seating_index::{RowSpan, SeatingIndex};
use crate::model::plan::SeatIndex;

/// Party sizes with a row index of their own. Larger parties use the last index and check each row.
const FITS: usize = 8;

/// The free seats of an event.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct FreeSeats {
    /// A set bit is a free seat of any kind. The layout is that of [`SeatingIndex`].
    free: Vec<u64>,
    /// The number of free ordinary seats.
    ordinary: u32,
    /// The longest run of free ordinary seats in each row.
    longest: Vec<u32>,
    /// `fits[rank / 64][k]` has a bit for the row of each rank. It is set if the row's longest run
    /// has more than `k` seats.
    fits: Vec<[u64; FITS]>,
}

impl FreeSeats {
    /// A set in which no seat is free.
    pub(crate) fn taken(seating: &SeatingIndex) -> Self {
        let ranks = seating.rows.len().div_ceil(64);
        Self {
            free: vec![0; seating.ordinary.len()],
            ordinary: 0,
            longest: vec![0; seating.rows.len()],
            fits: vec![[0; FITS]; ranks],
        }
    }

    /// A set in which the given seats are free.
    pub(crate) fn of(seating: &SeatingIndex, is_free: impl Fn(SeatIndex) -> bool) -> Self {
        let mut board = Self::taken(seating);
        for (number, row) in seating.rows.iter().enumerate() {
            for place in 0..row.len {
                if is_free(SeatIndex(row.first + place)) {
                    board.free[(row.word + place / 64) as usize] |= 1 << (place % 64);
                }
            }
            board.measure(seating, number);
        }
        let words = board.free.iter().zip(&seating.ordinary);
        board.ordinary = words.map(|(free, ordinary)| (free & ordinary).count_ones()).sum();
        board
    }

    /// Marks one seat as free or taken.
    pub(crate) fn set(&mut self, seating: &SeatingIndex, seat: SeatIndex, free: bool) {
        let number = seating.row(seat);
        let row = &seating.rows[number];
        let place = seat.0 - row.first;
        let at = (row.word + place / 64) as usize;
        let word = &mut self.free[at];
        let ordinary = seating.ordinary[at];
        let bit = 1_u64 << (place % 64);
        let was_free = *word & bit != 0;
        *word = if free { *word | bit } else { *word & !bit };
        if ordinary & bit == 0 {
            return;
        }

        self.ordinary = self.ordinary + u32::from(free) - u32::from(was_free);
        if row.words > 1 {
            return self.measure(seating, number);
        }

        // The row's longest run changes only if the run around this seat is, or was, the longest.
        let run = *word & ordinary | bit;
        let length = (run >> place).trailing_ones() + (run << (63 - place)).leading_ones() - 1;
        if free {
            self.update_longest(seating, number, self.longest[number].max(length));
        } else if length == self.longest[number] {
            self.measure(seating, number);
        }
    }

    /// Whether the seat at this place of the row is free.
    pub(crate) fn is_free(&self, row: &RowSpan, place: u32) -> bool {
        self.free[(row.word + place / 64) as usize] >> (place % 64) & 1 == 1
    }

    /// The number of free ordinary seats.
    pub(crate) fn ordinary(&self) -> u32 {
        self.ordinary
    }

    /// The bits of the row's free seats.
    pub(crate) fn words(&self, row: &RowSpan) -> &[u64] {
        &self.free[row.word as usize..(row.word + row.words) as usize]
    }

    /// Longest run of free ordinary seats in a row.
    pub(crate) fn longest(&self, row: usize) -> u32 {
        self.longest[row]
    }

    /// Rows with a run of at least `size` free ordinary seats, best rows first.
    pub(crate) fn rows_for<'a>(
        &'a self,
        seating: &'a SeatingIndex,
        size: u32,
    ) -> impl Iterator<Item = usize> + 'a {
        let index = (size.max(1) as usize).min(FITS) - 1;
        ones(self.fits.iter().map(move |rows| rows[index]))
            .map(|rank| seating.by_rank[rank] as usize)
            .filter(move |&row| self.longest[row] >= size)
    }

    fn measure(&mut self, seating: &SeatingIndex, number: usize) {
        let row = &seating.rows[number];
        let mut longest = 0;
        runs_of(
            row,
            |word| self.free[word] & seating.ordinary[word],
            |begin, end| longest = longest.max(end - begin),
        );
        self.update_longest(seating, number, longest);
    }

    fn update_longest(&mut self, seating: &SeatingIndex, number: usize, longest: u32) {
        let before = core::mem::replace(&mut self.longest[number], longest);
        let rank = seating.rank_of[number] as usize;
        let low = before.min(longest) as usize;
        let high = before.max(longest) as usize;
        for rows in &mut self.fits[rank / 64][low.min(FITS)..high.min(FITS)] {
            *rows ^= 1 << (rank % 64);
        }
    }
}

/// Calls `found(begin, end)` for each run of set bits in the row. `bits` returns a word by its
/// index in the whole plan.
pub(crate) fn runs_of(row: &RowSpan, bits: impl Fn(usize) -> u64, mut found: impl FnMut(u32, u32)) {
    let mut open: Option<u32> = None;
    for number in 0..row.words {
        let base = number * 64;
        let mut word = bits((row.word + number) as usize);
        let mut at = 0;
        loop {
            if open.is_none() {
                if word == 0 {
                    break;
                }
                let skip = word.trailing_zeros();
                word >>= skip;
                at += skip;
                open = Some(base + at);
            }
            let ones = word.trailing_ones();
            at += ones;
            if at >= 64 {
                break; // The run may continue in the next word.
            }
            word = word.checked_shr(ones).unwrap_or(0);
            if let Some(begin) = open.take() {
                found(begin, base + at);
            }
        }
    }
    if let Some(begin) = open {
        found(begin, row.words * 64);
    }
}

/// Numbers of the set bits, ascending.
fn ones(words: impl Iterator<Item = u64>) -> impl Iterator<Item = usize> {
    words.enumerate().flat_map(|(number, word)| {
        let mut rest = word;
        core::iter::from_fn(move || {
            let bit = rest.checked_ilog2().map(|_| rest.trailing_zeros())?;
            rest &= rest - 1;
            Some(number * 64 + bit as usize)
        })
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::plan::{Level, LevelIndex, Plan, Point, Row, Seat, SeatKind, Section};
    use alloc::string::ToString;

    /// Rows with lengths around the word size. The longer ones have every kind of seat.
    fn seating() -> SeatingIndex {
        let seat = |row: u32, place: u32| Seat {
            name: place.to_string(),
            level: LevelIndex(0),
            at: Point { x: place as i32, y: row as i32 },
            kind: match place % 29 {
                11 => SeatKind::Accessible,
                12 => SeatKind::Companion,
                13 => SeatKind::Restricted,
                _ => SeatKind::Standard,
            },
        };
        let row = |length: u32| Row {
            name: length.to_string(),
            seats: (0..length).map(|place| seat(length, place)).collect(),
        };
        let lengths = [0, 1, 2, 7, 8, 63, 64, 65, 128, 130];
        let section =
            Section { name: "S".to_string(), rows: lengths.into_iter().map(row).collect() };
        let level = Level { name: "L".to_string(), color: 0 };
        SeatingIndex::new(&Plan { levels: vec![level], sections: vec![section], ..Plan::default() })
            .unwrap()
    }

    /// Frees and takes seats at random. Compares the board with one built from scratch, and with
    /// runs counted seat by seat.
    #[test]
    fn an_updated_board_equals_one_built_from_scratch() {
        let seating = seating();
        let mut free = vec![false; seating.seat_count() as usize];
        let mut board = FreeSeats::taken(&seating);
        let mut rng = fastrand::Rng::with_seed(11);
        for step in 0..4000 {
            let seat = rng.usize(..free.len());
            free[seat] = (rng.u8(..4) == 0) == (step >= 2000);
            board.set(&seating, SeatIndex(seat as u32), free[seat]);
            if step % 16 != 0 {
                continue;
            }
            let ordinary = (0..seating.seat_count())
                .filter(|&seat| free[seat as usize] && seating.is_ordinary(SeatIndex(seat)));
            assert_eq!(board.ordinary(), ordinary.count() as u32);
            assert_eq!(board, FreeSeats::of(&seating, |seat| free[seat.0 as usize]), "step {step}");
            for (number, row) in seating.rows.iter().enumerate() {
                let mut longest = 0;
                let mut run = 0;
                for place in 0..row.len {
                    let ordinary = ![11, 12].contains(&(place % 29));
                    run = if free[(row.first + place) as usize] && ordinary { run + 1 } else { 0 };
                    longest = longest.max(run);
                    assert_eq!(board.is_free(row, place), free[(row.first + place) as usize]);
                }
                assert_eq!(board.longest(number), longest, "row {number}, step {step}");
            }
            for size in [1, 2, 3, 8, 9, 30] {
                let mut expected: Vec<usize> =
                    (0..seating.rows.len()).filter(|&row| board.longest(row) >= size).collect();
                expected.sort_by_key(|&row| seating.rank_of[row]);
                assert!(board.rows_for(&seating, size).eq(expected), "size {size}, step {step}");
            }
        }
    }
}
