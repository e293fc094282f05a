//! The Merkle tree over the join list of a queue. It is the tree of RFC 9162 (Certificate
//! Transparency) with SHA-256, so existing tools can check it. The functions are pure: the ledger,
//! the nodes and everyone who verifies a draw use the same ones.
//!
//! ```text
//!  root
//!   |-- tile 0: 65,536 ids     full tiles: their roots are kept
//!   |-- tile 1: 65,536 ids
//!   `-- tile 2: 5 ids          last tile: the roots of its full subtrees are kept,
//!                              here of 4 ids and of 1
//! ```
//! The root of a range of ids is [`root`] over their leaves. The root of a list is also [`root`]
//! over its tiles, so a proof consists of a path within the tile and a path over the tiles.

use alloc::vec::Vec;
use core::fmt;
use core::str::FromStr;

use ring::digest::{Context, SHA256};

use crate::ids::{Hex, IdError, PersonId, hex_bytes};
use minicbor::{CborLen, Decode, Encode};

/// The number of ids in a full tile.
pub const TILE: u64 = 1 << 16;

/// A SHA-256 hash. Its text form has 64 lower-case hexadecimal digits.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Encode, Decode, CborLen)]
#[cbor(transparent)]
pub struct Hash(#[cbor(n(0), with = "minicbor::bytes")] pub [u8; 32]);

impl fmt::Display for Hash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(&Hex(&self.0), f)
    }
}

impl fmt::Debug for Hash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl FromStr for Hash {
    type Err = IdError;

    fn from_str(text: &str) -> Result<Self, IdError> {
        hex_bytes(text).map(Self)
    }
}

/// The SHA-256 hash of these parts, one after the other.
pub fn sha256(parts: &[&[u8]]) -> Hash {
    let mut hasher = Context::new(&SHA256);
    let mut hash = Hash::default();
    parts.iter().for_each(|part| hasher.update(part));
    hash.0.copy_from_slice(hasher.finish().as_ref());
    hash
}

/// The leaf of one id.
pub fn leaf(person: PersonId) -> Hash {
    sha256(&[&[0], &person.0.to_be_bytes()])
}

/// The leaves of these ids.
pub fn leaves(people: &[PersonId]) -> Vec<Hash> {
    people.iter().copied().map(leaf).collect()
}

fn parent(left: Hash, right: Hash) -> Hash {
    sha256(&[&[1], &left.0, &right.0])
}

/// The number of hashes in the left subtree: the largest power of two below `count`, which must be
/// at least 2.
fn left_of(count: usize) -> usize {
    1 << (count - 1).ilog2()
}

/// The root over leaves, or over the roots of tiles of which only the last may be smaller than the
/// others.
pub fn root(hashes: &[Hash]) -> Hash {
    match hashes {
        [] => sha256(&[]),
        [only] => *only,
        many => {
            let (left, right) = many.split_at(left_of(many.len()));
            parent(root(left), root(right))
        }
    }
}

/// The hashes that prove that the one at `place` belongs to the root over `hashes`, from the bottom
/// up. Empty if there is no such place.
pub fn path(hashes: &[Hash], mut place: usize) -> Vec<Hash> {
    let mut rest = hashes;
    let mut path = Vec::new();
    while rest.len() > 1 && place < rest.len() {
        let (left, right) = rest.split_at(left_of(rest.len()));
        if place < left.len() {
            path.push(root(right));
            rest = left;
        } else {
            path.push(root(left));
            place -= left.len();
            rest = right;
        }
    }
    path.reverse();
    path
}

/// The root of a list of `count` ids in which `leaf` has this number, according to a path; `None`
/// if the path has the wrong length.
pub fn root_by_path(leaf: Hash, number: u64, count: u64, path: &[Hash]) -> Option<Hash> {
    let mut place = number;
    let mut last = count.checked_sub(1).filter(|&last| number <= last)?;
    let mut hash = leaf;
    for &sibling in path {
        if last == 0 {
            return None;
        }
        if place % 2 == 1 || place == last {
            hash = parent(sibling, hash);
            // At the right edge, a subtree moves up until it is a right child.
            while place.is_multiple_of(2) && place != 0 {
                place /= 2;
                last /= 2;
            }
        } else {
            hash = parent(hash, sibling);
        }
        place /= 2;
        last /= 2;
    }
    (last == 0).then_some(hash)
}

/// The tree of a growing list, without its ids: about 35 bytes for each full tile.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Tree {
    #[n(0)]
    count: u64,
    /// The roots of all full tiles.
    #[n(1)]
    tiles: Vec<Hash>,
    /// The roots of the full subtrees of the last tile, largest first: one for each bit that is set
    /// in its number of ids.
    #[n(2)]
    last: Vec<Hash>,
}

impl Tree {
    /// The number of ids.
    pub fn count(&self) -> u64 {
        self.count
    }

    /// Adds an id at the end.
    pub fn push(&mut self, person: PersonId) {
        let mut hash = leaf(person);
        let mut place = self.count % TILE;
        while place % 2 == 1
            && let Some(left) = self.last.pop()
        {
            hash = parent(left, hash);
            place /= 2;
        }
        self.count = self.count.saturating_add(1);
        if self.count.is_multiple_of(TILE) { self.tiles.push(hash) } else { self.last.push(hash) }
    }

    /// Adds ids at the end.
    pub fn extend(&mut self, people: &[PersonId]) {
        people.iter().for_each(|&person| self.push(person));
    }

    /// The root of a tile, of which the last one may be incomplete; `None` if there is no such
    /// tile.
    pub fn tile_root(&self, tile: u64) -> Option<Hash> {
        let tile = usize::try_from(tile).ok()?;
        self.tiles
            .get(tile)
            .copied()
            .or_else(|| self.last_root().filter(|_| tile == self.tiles.len()))
    }

    /// The root of the whole list.
    pub fn root(&self) -> Hash {
        let tiles: Vec<Hash> = self.tiles.iter().copied().chain(self.last_root()).collect();
        root(&tiles)
    }

    /// The root of the last tile, if it is incomplete.
    fn last_root(&self) -> Option<Hash> {
        self.last.iter().rev().copied().reduce(|right, left| parent(left, right))
    }

    /// Whether the number of hashes fits the number of ids.
    pub(crate) fn is_consistent(&self) -> bool {
        let tiles = self.tiles.len() as u64;
        let last = self.last.len() as u64;
        tiles == self.count / TILE && last == u64::from((self.count % TILE).count_ones())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::string::ToString;

    fn leaves(count: u64) -> Vec<Hash> {
        (0..count).map(|number| leaf(PersonId(number.into()))).collect()
    }

    #[test]
    fn the_tree_of_a_growing_list_has_the_root_of_its_leaves() {
        let all = leaves(200);
        let mut tree = Tree::default();
        for count in 0..all.len() {
            assert_eq!(
                (tree.root(), tree.is_consistent()),
                (root(&all[..count]), true),
                "{count} ids"
            );
            tree.push(PersonId(count as u128));
        }
    }

    #[test]
    fn full_tiles_are_kept_and_paths_lead_through_them() {
        let count = TILE + 5;
        let mut tree = Tree::default();
        (0..count).for_each(|number| tree.push(PersonId(number.into())));
        let all = leaves(count);
        let tiles: Vec<Hash> = all.chunks(TILE as usize).map(root).collect();
        assert_eq!(
            (&tree.tiles[..], tree.last.len(), tree.is_consistent()),
            (&tiles[..1], 2, true)
        );
        assert_eq!(
            [0, 1, 2].map(|tile| tree.tile_root(tile)),
            [Some(tiles[0]), Some(tiles[1]), None]
        );
        assert_eq!((tree.root(), root(&tiles)), (root(&all), root(&all)));

        for number in [0, TILE - 1, TILE, count - 1] {
            let tile = (number / TILE) as usize;
            let place = (number % TILE) as usize;
            let within = path(all.chunks(TILE as usize).nth(tile).unwrap(), place);
            let whole = [within, path(&tiles, tile)].concat();
            assert_eq!(
                root_by_path(all[number as usize], number, count, &whole),
                Some(tree.root()),
                "{number}"
            );
        }
    }

    #[test]
    fn a_path_proves_one_place_in_one_list() {
        for count in 1..40 {
            let all = leaves(count);
            for number in 0..count {
                let path = path(&all, number as usize);
                let lead = |number, count, path: &[Hash]| {
                    root_by_path(all[number as usize], number, count, path)
                };
                assert_eq!(lead(number, count, &path), Some(root(&all)), "{number} of {count}");
                let other = (number + 1) % count;
                assert!(
                    count == 1 || lead(other, count, &path) != Some(root(&all)),
                    "{other} by the path of {number} of {count}"
                );
                assert_eq!(root_by_path(all[0], count, count, &path), None);
                if let Some((_, shorter)) = path.split_last() {
                    assert_ne!(lead(number, count, shorter), Some(root(&all)));
                }
                assert_eq!(lead(number, count, &[&path[..], &all[..1]].concat()), None);
            }
            assert!(path(&all, count as usize).is_empty());
        }
    }

    /// Computed with Python's hashlib.
    #[test]
    fn roots_are_those_of_the_standard() {
        assert_eq!(
            root(&[]).to_string(),
            "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"
        );
        let five = root(&leaves(5)).to_string();
        assert_eq!(five, "5baea394e9ec0ec21a0409b768e25f60f767547f0566db4526ad405cfe8a304f");
        assert_eq!(five.parse(), Ok(root(&leaves(5))));
    }
}
