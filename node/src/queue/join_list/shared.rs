//! The files that other nodes can request: images, by the hash of their content, tiles of join
//! lists, and archive files.

use std::sync::Arc;

use boxoffice_cluster_config::ids::NodeId;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::model::queue::pack;
use boxoffice_macros::async_trait;
use boxoffice_raft::peers::blobs::{BlobHash, Blobs, Piece};
use bytes::Bytes;

use super::JoinLists;
use crate::archive::{Archive, file_named};
use crate::media::Library;
use crate::process::blocking::blocking;

/// The start of the name of a tile. No hash of an image begins like this, except by a chance of 1
/// to 2^64.
const PREFIX: [u8; 8] = *b"joinlist";

/// The name by which nodes request a tile of a join list.
pub fn tile_name(event: EventId, tile: u64) -> BlobHash {
    let mut name = [0; 32];
    name[..8].copy_from_slice(&PREFIX);
    name[8..24].copy_from_slice(&event.0.to_be_bytes());
    name[24..].copy_from_slice(&tile.to_be_bytes());
    name
}

/// The tile with this name; `None` if it is the hash of an image.
fn tile_of(name: &BlobHash) -> Option<(EventId, u64)> {
    let (event, tile) = name.strip_prefix(&PREFIX)?.split_at(16);
    Some((
        EventId(u128::from_be_bytes(event.try_into().ok()?)),
        u64::from_be_bytes(tile.try_into().ok()?),
    ))
}

pub struct SharedFiles {
    pub images: Arc<Library>,
    pub lists: Arc<JoinLists>,
    pub archive: Arc<Archive>,
}

#[async_trait]
impl Blobs for SharedFiles {
    async fn read(&self, name: BlobHash, offset: u64, bytes_max: u32) -> Option<Piece> {
        if let Some(id) = file_named(&name) {
            let files = self.archive.files.clone();
            return blocking(move || Ok(files.piece(id, offset, bytes_max as usize))).await.ok()?;
        }
        let Some((event, tile)) = tile_of(&name) else {
            return self.images.read(name, offset, bytes_max).await;
        };
        let list = self.lists.get(event);
        let ids = blocking(move || list.tile(tile, list.count())).await.ok()?;
        let bytes = Bytes::from(pack(&ids));
        let begin = offset.min(bytes.len() as u64);
        let end = offset.saturating_add(bytes_max.into()).min(bytes.len() as u64);
        Some(Piece { total: bytes.len() as u64, data: bytes.slice(begin as usize..end as usize) })
    }

    async fn keep(&self, from: NodeId, name: BlobHash) -> bool {
        match file_named(&name) {
            Some(id) => self.archive.keep(from, id).await,
            None => self.images.keep(from, name).await,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_name_of_a_tile_has_its_event_and_number() {
        assert_eq!(tile_of(&tile_name(EventId(7 << 90), 153)), Some((EventId(7 << 90), 153)));
        assert_eq!(tile_of(&[0xab; 32]), None);
    }
}
