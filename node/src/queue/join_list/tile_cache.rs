//! Tiles on their way to clients. Each takes 1 MiB until its client has received it, which can take
//! long. So everyone who requests a tile gets the same bytes.

use std::collections::BTreeMap;
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::model::merkle::TILE;
use bytes::Bytes;
use parking_lot::Mutex;

use super::ID_BYTES;

/// An incomplete tile is read again after this time, because people join.
const RECENT: Duration = Duration::from_secs(1);

/// By event and tile.
#[derive(Default)]
pub struct TileCache(Mutex<BTreeMap<(EventId, u64), Sent>>);

#[derive(Clone)]
struct Sent {
    read_at: Instant,
    ids: Weak<[u8]>,
}

impl TileCache {
    /// The bytes of a tile, if a client is receiving it. An incomplete one may lack those who
    /// joined in the last second.
    pub fn get(&self, event: EventId, tile: u64, is_complete: bool) -> Option<Bytes> {
        let Sent { read_at, ids } = self.0.lock().get(&(event, tile)).cloned()?;
        let ids = ids.upgrade()?;
        let is_current = if is_complete {
            ids.len() as u64 == TILE * ID_BYTES
        } else {
            read_at.elapsed() < RECENT
        };
        is_current.then(|| Bytes::from_owner(ids))
    }

    /// Adds the bytes of a tile.
    pub fn add(&self, event: EventId, tile: u64, ids: Vec<u8>) -> Bytes {
        let ids: Arc<[u8]> = ids.into();
        let mut sending = self.0.lock();
        sending.retain(|_, sent| sent.ids.strong_count() > 0);
        sending.insert((event, tile), Sent { read_at: Instant::now(), ids: Arc::downgrade(&ids) });
        Bytes::from_owner(ids)
    }
}
