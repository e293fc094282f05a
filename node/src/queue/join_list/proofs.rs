//! Compares join lists with the ledger, and proves that a person has a number. The tree of a tile
//! has 131,000 hashes, so the roots of its blocks are kept.

use std::io;
use std::sync::Arc;

use boxoffice_api::cache::Cache;
use boxoffice_ledger::ids::{EventId, PersonId};
use boxoffice_ledger::model::merkle::{Hash, TILE, Tree, leaves, path, root};

use super::{JoinList, tile_len};

/// Ids in a block: a power of two, so that the root over the blocks is that of the tile.
const BLOCK: u64 = 256;

/// Tiles in the cache. Each takes 8 kB.
const TILES_MAX: usize = 1024;

/// The roots of complete blocks, by event and tile. They never change.
pub struct Blocks(Cache<(EventId, u64), Arc<Vec<Hash>>>);

impl Default for Blocks {
    fn default() -> Self {
        Self(Cache::new(TILES_MAX))
    }
}

impl Blocks {
    /// Checks that a tile of this node's list is the one of the ledger's tree. Returns the roots of
    /// its blocks. Only blocks that are new since the last call are hashed.
    ///
    /// # Errors
    /// When the tile is damaged, or not here yet.
    pub fn check(
        &self,
        event: EventId,
        list: &JoinList,
        tree: &Tree,
        tile: u64,
    ) -> io::Result<Vec<Hash>> {
        let known = self.0.get(&(event, tile)).unwrap_or_default();
        let len = tile_len(tile, tree.count());
        let complete = (len / BLOCK) as usize;
        let mut blocks = known[..known.len().min(complete)].to_vec();
        let checked = blocks.len() as u64 * BLOCK;
        let rest = list.read(tile * TILE + checked, len - checked)?;
        blocks.extend(rest.chunks(BLOCK as usize).map(|block| root(&leaves(block))));
        if tree.tile_root(tile) != Some(root(&blocks)) {
            list.request_recheck();
            return Err(io::Error::new(
                io::ErrorKind::InvalidData,
                format!("tile {tile} of the join list is damaged"),
            ));
        }
        if complete > known.len() {
            self.0.put((event, tile), Arc::new(blocks[..complete].to_vec()));
        }
        Ok(blocks)
    }

    /// See [`super::JoinLists::proof`].
    pub fn proof(
        &self,
        event: EventId,
        list: &JoinList,
        tree: &Tree,
        number: u64,
        count: u64,
    ) -> io::Result<(PersonId, Vec<Hash>)> {
        let tile = number / TILE;
        let place = number % BLOCK;
        let first = number - place;
        let ids = list.read(first, count.saturating_sub(first).min(BLOCK))?;
        let person = *ids.get(place as usize).ok_or(io::ErrorKind::UnexpectedEof)?;
        let blocks = self.of_tile(event, list, tree, tile, count)?;
        let mut tiles: Vec<Hash> =
            (0..count / TILE).filter_map(|tile| tree.tile_root(tile)).collect();
        if !count.is_multiple_of(TILE) {
            tiles.push(root(&self.of_tile(event, list, tree, count / TILE, count)?));
        }
        let block = number % TILE / BLOCK;
        let within = [path(&leaves(&ids), place as usize), path(&blocks, block as usize)].concat();
        Ok((person, [within, path(&tiles, tile as usize)].concat()))
    }

    /// The roots of the blocks in a tile of the list of the first `count` people. The ledger's tree
    /// can have more.
    fn of_tile(
        &self,
        event: EventId,
        list: &JoinList,
        tree: &Tree,
        tile: u64,
        count: u64,
    ) -> io::Result<Vec<Hash>> {
        let mut blocks = self.check(event, list, tree, tile)?;
        let len = tile_len(tile, count);
        if len < tile_len(tile, tree.count()) {
            blocks.truncate((len / BLOCK) as usize);
            let rest = list.read(tile * TILE + len / BLOCK * BLOCK, len % BLOCK)?;
            blocks.extend((!rest.is_empty()).then(|| root(&leaves(&rest))));
        }
        Ok(blocks)
    }
}
