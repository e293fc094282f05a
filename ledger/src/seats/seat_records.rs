//! The record of each seat, and next to it the public states of all seats, packed as in seat maps.
//! So the map of a large venue is copied, not computed, while the ledger is locked. States are
//! stored apart from owners: most queries read only states, and those of a whole venue fit into a
//! processor's cache.

use alloc::sync::Arc;
use alloc::vec;
use alloc::vec::Vec;

use super::records::Cell;
use crate::states::SeatState;

/// Seats per byte of the packed states.
const PER_BYTE: usize = 4;

/// Seats per block. A change copies the block if a clone shares it. A multiple of `PER_BYTE`, so
/// that no byte belongs to two blocks.
const BLOCK: usize = 1024;

/// The records of all seats. A clone costs one reference count per block.
#[derive(Clone, Debug)]
pub(crate) struct Cells {
    /// All blocks are full except the last. `None` = all its seats have always been free, which
    /// costs no memory.
    blocks: Vec<Option<Arc<Block>>>,
    len: usize,
}

#[derive(Clone, Debug)]
struct Block {
    states: Vec<SeatState>,
    /// Valid only for seats that are not free.
    owners: Vec<[u64; 2]>,
    /// The packed states: two bits per seat, from the lowest bits up.
    shown: Vec<u8>,
}

impl Block {
    fn free(len: usize) -> Self {
        Self {
            states: vec![SeatState::Available; len],
            owners: vec![[0; 2]; len],
            shown: vec![0; len.div_ceil(PER_BYTE)],
        }
    }

    fn get(&self, at: usize) -> Option<Cell> {
        match *self.states.get(at)? {
            SeatState::Available => Some(Cell::FREE),
            state => Some(Cell { state, owner: *self.owners.get(at)? }),
        }
    }
}

impl Cells {
    /// `len` free seats.
    pub(crate) fn free(len: usize) -> Self {
        Self { blocks: vec![None; len.div_ceil(BLOCK)], len }
    }

    pub(crate) fn len(&self) -> usize {
        self.len
    }

    /// A seat's record, or `None` past the last seat.
    pub(crate) fn get(&self, seat: usize) -> Option<Cell> {
        match self.blocks.get(seat / BLOCK)? {
            Some(block) => block.get(seat % BLOCK),
            None => (seat < self.len).then_some(Cell::FREE),
        }
    }

    /// A seat's state, or `None` past the last seat.
    pub(crate) fn state(&self, seat: usize) -> Option<SeatState> {
        match self.blocks.get(seat / BLOCK)? {
            Some(block) => block.states.get(seat % BLOCK).copied(),
            None => (seat < self.len).then_some(SeatState::Available),
        }
    }

    /// Sets a seat's record and returns the old one. Does nothing past the last seat.
    pub(crate) fn set(&mut self, seat: usize, cell: Cell) -> Option<Cell> {
        let at = seat % BLOCK;
        let block = self
            .blocks
            .get_mut(seat / BLOCK)?
            .get_or_insert_with(|| Arc::new(Block::free(BLOCK.min(self.len - (seat - at)))));
        let block = Arc::make_mut(block);
        let old = block.get(at)?;
        block.states[at] = cell.state;
        if cell.state != SeatState::Available {
            block.owners[at] = cell.owner;
        }
        block.shown[at / PER_BYTE] ^=
            (old.state.two_bits() ^ cell.state.two_bits()) << (at % PER_BYTE * 2);
        Some(old)
    }

    /// All records, in order.
    pub(crate) fn iter(&self) -> impl Iterator<Item = Cell> + '_ {
        (0..self.len).filter_map(|seat| self.get(seat))
    }

    /// The public states of all seats, four per byte.
    pub(crate) fn packed(&self) -> Vec<u8> {
        let mut packed = vec![0; self.len.div_ceil(PER_BYTE)];
        for (bytes, block) in packed.chunks_mut(BLOCK / PER_BYTE).zip(&self.blocks) {
            if let Some(block) = block {
                bytes.copy_from_slice(&block.shown);
            }
        }
        packed
    }

    /// Whether the packed states match the records.
    pub(crate) fn is_consistent(&self) -> bool {
        let mut packed = vec![0_u8; self.len.div_ceil(PER_BYTE)];
        for (seat, cell) in self.iter().enumerate() {
            packed[seat / PER_BYTE] |= cell.state.two_bits() << (seat % PER_BYTE * 2);
        }
        packed == self.packed()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn packed_states_follow_the_records() {
        let mut cells = Cells::free(5_001);
        let states = [
            SeatState::Held,
            SeatState::Pinned,
            SeatState::Sold,
            SeatState::Blocked,
            SeatState::Available,
            SeatState::Killed,
        ];
        for (turn, state) in states.into_iter().cycle().take(300).enumerate() {
            assert!(cells.set(turn * 977 % 5_001, Cell::new(state, turn as u128)).is_some());
            assert!(cells.is_consistent(), "after turn {turn}");
        }
        assert_eq!((cells.set(5_001, Cell::FREE), cells.packed().len()), (None, 1_251));
    }

    #[test]
    fn only_blocks_that_were_used_take_memory() {
        let mut cells = Cells::free(2_500);
        cells.set(1_024, Cell::new(SeatState::Sold, 8));
        assert_eq!(
            cells.blocks.iter().map(Option::is_some).collect::<Vec<_>>(),
            [false, true, false]
        );
        assert_eq!((cells.iter().count(), cells.is_consistent()), (2_500, true));
    }

    #[test]
    fn a_clone_stays_as_it_was_and_shares_what_did_not_change() {
        let mut cells = Cells::free(2_500);
        cells.set(1_023, Cell::new(SeatState::Held, 7));
        let frozen = cells.clone();
        assert_eq!(cells.set(1_024, Cell::new(SeatState::Sold, 8)), Some(Cell::FREE));
        assert_eq!(cells.set(1_024, Cell::FREE), Some(Cell::new(SeatState::Sold, 8)));
        assert_eq!(cells.set(2_499, Cell::new(SeatState::Blocked, 9)), Some(Cell::FREE));

        let read = |cells: &Cells| {
            [1_023, 1_024, 2_499, 2_500].map(|seat| (cells.get(seat), cells.state(seat)))
        };
        let held = (Some(Cell::new(SeatState::Held, 7)), Some(SeatState::Held));
        let free = (Some(Cell::FREE), Some(SeatState::Available));
        let blocked = (Some(Cell::new(SeatState::Blocked, 9)), Some(SeatState::Blocked));
        assert_eq!(
            (read(&cells), read(&frozen)),
            ([held, free, blocked, (None, None)], [held, free, free, (None, None)])
        );

        let shared =
            cells.blocks.iter().zip(&frozen.blocks).map(|(left, right)| {
                left.as_ref().map(Arc::as_ptr) == right.as_ref().map(Arc::as_ptr)
            });
        assert_eq!(shared.collect::<Vec<_>>(), [true, false, false]);
    }
}
