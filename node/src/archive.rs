//! This node's part of the archive of past events: its files, their copies on other nodes, and the
//! caches of what they contain. `docs/archive.md` describes the whole.
//!
//! ```text
//! one order  -> order_cache (sled) -> else the event
//! an event   -> recently loaded    -> else its file, decoded
//! a file     -> files (this disk)  -> else another replica of its group,
//!                                     checked by its hash, stored
//! ```
//! Nothing here knows the ledger's state: the caller passes the stub, and so decides which file
//! counts.

pub mod files;
pub mod order_cache;

use std::collections::{BTreeMap, VecDeque};
use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::Duration;

use boxoffice_cluster_config::ids::NodeId;
use boxoffice_ledger::ids::{ArchiveId, EventId, OrderId};
use boxoffice_ledger::seats::{ArchiveCodec, EventSale, ListedFile, Stub};
use boxoffice_raft::peers::blobs::{BlobHash, BlobPeers, NoResponse};
use bytes::Bytes;
use parking_lot::Mutex;
use tokio::sync::Semaphore;
use tokio::time::Instant;

use crate::download::{NotSent, download, from_any};
use crate::process::blocking::blocking;
use files::{FILE_BYTES_MAX, Files, is_file, unpack};
use order_cache::{OrderCache, PastOrder};

/// The start of the name by which nodes request a file. No hash of an image begins like this,
/// except by a chance of 1 to 2^64.
const PREFIX: [u8; 8] = *b"archive:";
/// How many loaded events are kept, and for how long after their last use.
const RECENT_MAX: usize = 4;
const RECENT_FOR: Duration = Duration::from_secs(60);

/// Why a file cannot be read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unreadable {
    /// No replica has it intact. Only a backup can help.
    Lost,
    /// A replica that may have it does not respond.
    NoResponse,
}

/// Counted since the start of the process.
#[derive(Default)]
pub(crate) struct Counters {
    pub loads: AtomicU64,
    pub repairs: AtomicU64,
    pub failures: AtomicU64,
}

pub(crate) struct Archive {
    pub files: Files,
    pub orders: Arc<OrderCache>,
    pub counters: Counters,
    /// The listed files that this node lacks, or has damaged.
    pub missing: Mutex<BTreeMap<ArchiveId, EventId>>,
    peers: BlobPeers,
    /// The last used one first.
    recent: Mutex<VecDeque<(ArchiveId, Instant, Arc<EventSale>)>>,
    /// A file is loaded under one of these. So at most two loads run at a time, and requests for
    /// one event share a load.
    loading: [Arc<tokio::sync::Mutex<()>>; 2],
    filling: Arc<Semaphore>,
}

impl Archive {
    pub fn new(files: Files, orders: OrderCache, peers: BlobPeers) -> Self {
        Self {
            files,
            orders: Arc::new(orders),
            counters: Counters::default(),
            missing: Mutex::default(),
            peers,
            recent: Mutex::default(),
            loading: Default::default(),
            filling: Arc::new(Semaphore::new(1)),
        }
    }

    /// Counts an event that could not be archived, recalled or decoded.
    pub fn count_failure(&self) {
        self.counters.failures.fetch_add(1, Relaxed);
    }

    /// Reads a file from this node's disk; `None` if it is missing or damaged.
    async fn local(&self, id: ArchiveId) -> Option<Bytes> {
        let files = self.files.clone();
        blocking(move || Ok(files.read(id))).await.ok()?
    }

    /// Whether this node has a file intact. Updates [`Archive::missing`].
    pub async fn verify(&self, listed: ListedFile) -> bool {
        let is_intact = self.local(listed.id).await.is_some();
        let mut missing = self.missing.lock();
        if is_intact {
            missing.remove(&listed.id)
        } else {
            missing.insert(listed.id, listed.event)
        };
        is_intact
    }

    /// Writes a file to this node's disk, durably.
    pub async fn store(&self, id: ArchiveId, file: Bytes) -> io::Result<()> {
        let files = self.files.clone();
        blocking(move || files.write(id, &file)).await?;
        if self.missing.lock().remove(&id).is_some() {
            self.counters.repairs.fetch_add(1, Relaxed);
            tracing::info!(file = %id, "archive file repaired");
        }
        Ok(())
    }

    /// Reads a file. If this node lacks it, it is fetched from one of the other replicas and
    /// stored.
    pub async fn read(&self, listed: ListedFile, replicas: &[NodeId]) -> Result<Bytes, Unreadable> {
        let ListedFile { event, id, .. } = listed;
        if let Some(file) = self.local(id).await {
            self.missing.lock().remove(&id);
            return Ok(file);
        }

        let is_new = self.missing.lock().insert(id, event).is_none();
        let why = match from_any(replicas, |replica| self.fetch(replica, id)).await {
            Ok(file) => {
                // It stays in `missing`, so this is tried again.
                if let Err(error) = self.store(id, file.clone()).await {
                    tracing::warn!(file = %id, %error, "failed to store an archive file");
                }
                return Ok(file);
            }
            Err(NotSent { lacking }) if lacking == replicas.len() => Unreadable::Lost,
            Err(NotSent { .. }) => Unreadable::NoResponse,
        };
        if why == Unreadable::Lost {
            self.files.mark_damaged(id);
        }
        if is_new {
            tracing::error!(
                %event,
                file = %id,
                ?why,
                "archive file unreadable on all nodes: run `boxoffice archive repair`"
            );
        }
        Err(why)
    }

    /// Stores a file that another node has. Returns whether it is durable here.
    pub async fn keep(&self, from: NodeId, id: ArchiveId) -> bool {
        let stored = if self.local(id).await.is_some() {
            let files = self.files.clone();
            blocking(move || files.sync_names(id)).await
        } else {
            let Ok(Some(file)) = self.fetch(from, id).await else { return false };
            self.store(id, file).await
        };
        stored
            .inspect_err(
                |error| tracing::warn!(file = %id, %error, "failed to store an archive file"),
            )
            .is_ok()
    }

    /// Asks a replica to store a file of this node. Returns whether it confirmed in time that the
    /// file is durable there.
    pub async fn copy_to(&self, replica: NodeId, id: ArchiveId, timeout: Duration) -> bool {
        self.peers.keep(replica, blob_name(id), timeout).await
    }

    /// A replica's copy of a file; `None` if it has none, or a damaged one.
    async fn fetch(&self, replica: NodeId, id: ArchiveId) -> Result<Option<Bytes>, NoResponse> {
        let Some(file) = download(&self.peers, replica, blob_name(id), FILE_BYTES_MAX).await?
        else {
            return Ok(None);
        };
        blocking(move || Ok(is_file(id, &file).then_some(file)))
            .await
            .map_err(|_reported| NoResponse)
    }

    /// The event in a stub's newest file.
    pub async fn load(
        self: &Arc<Self>,
        stub: &Stub,
        codec: ArchiveCodec,
        replicas: &[NodeId],
    ) -> Result<Arc<EventSale>, Unreadable> {
        let event = stub.event;
        let file = stub.file;
        if let Some(sale) = self.recently_loaded(file.id) {
            return Ok(sale);
        }

        let loading = Arc::clone(&self.loading[usize::from(file.id.0[23] & 1)]).lock_owned().await;
        if let Some(sale) = self.recently_loaded(file.id) {
            return Ok(sale);
        }
        let bytes = self.read(stub.newest_file(), replicas).await?;
        let archive = Arc::clone(self);
        let now = Instant::now();

        // This goes on if the request is dropped, so that its retry finds the event.
        let load = move || {
            let _loading = loading;
            let sale = Arc::new(
                codec
                    .decode(&unpack(&bytes, file.bytes)?, file.digest)
                    .map_err(io::Error::other)?,
            );
            archive.counters.loads.fetch_add(1, Relaxed);
            let mut recent = archive.recent.lock();
            recent.push_front((file.id, now, Arc::clone(&sale)));
            recent.truncate(RECENT_MAX);
            Ok(sale)
        };
        blocking(load).await.map_err(|error| {
            self.count_failure();
            tracing::error!(%event, file = %file.id, %error, "failed to decode an archive file");
            Unreadable::Lost
        })
    }

    fn recently_loaded(&self, id: ArchiveId) -> Option<Arc<EventSale>> {
        let mut recent = self.recent.lock();
        let place = recent.iter().position(|(known, ..)| *known == id)?;
        let (.., sale) = recent.remove(place)?;
        recent.push_front((id, Instant::now(), Arc::clone(&sale)));
        Some(sale)
    }

    /// Frees the memory of loaded events that are no longer used.
    pub fn forget_unused(&self) {
        self.recent.lock().retain(|(_, used_at, _)| used_at.elapsed() < RECENT_FOR);
    }

    /// An order from the cache, with the stub of its event. A row counts only if it is from the
    /// newest file of one of these archived events: any other one may lack a refund.
    pub async fn cached_order<'a>(
        &self,
        order: OrderId,
        archived: &'a [Stub],
    ) -> Option<(&'a Stub, PastOrder)> {
        let orders = Arc::clone(&self.orders);
        let (file, found) = blocking(move || Ok(orders.get(order))).await.ok()??;
        if boxoffice_raft::testing::planted::has("cache-serves-old-row") {
            return Some((archived.first()?, found));
        }
        Some((archived.iter().find(|stub| stub.file.id == file)?, found))
    }

    /// Adds the orders of a file to the cache, in the background. If another file is being added,
    /// the next miss tries again.
    pub fn cache_orders(&self, file: ArchiveId, sale: Arc<EventSale>) {
        if self.orders.lacks(file)
            && let Ok(filling) = Arc::clone(&self.filling).try_acquire_owned()
        {
            let orders = Arc::clone(&self.orders);
            tokio::task::spawn_blocking(move || {
                let _filling = filling;
                orders.fill(file, &sale);
            });
        }
    }
}

fn blob_name(id: ArchiveId) -> BlobHash {
    let mut name = [0; 32];
    name[..8].copy_from_slice(&PREFIX);
    name[8..].copy_from_slice(&id.0);
    name
}

/// The archive file that another node requests by this name; `None` for other kinds of files.
pub(crate) fn file_named(name: &BlobHash) -> Option<ArchiveId> {
    name.strip_prefix(&PREFIX)?.try_into().ok().map(ArchiveId)
}
