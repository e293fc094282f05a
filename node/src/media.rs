//! Images: files named by the hash of their content. The ledger stores only the hashes.
//!
//! ```text
//! upload  -> re-encode (picture) -> durable here (store)
//!         -> copied to a majority of the nodes -> 201
//! request -> here? -> else fetch from another node, check the hash, store
//!         -> scale down once, store
//! ```
//! A file is checked when it arrives and each time it is read from disk; a damaged one is fetched
//! again. A node that was down fetches requested images at once, and the other images of events in
//! the background (`service/media/fetch_worker.rs`).

mod bucket;
mod cache;
mod color;
mod jpeg;
mod picture;
mod store;

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant};

use boxoffice_api::backend::{BackendResult, Failure, MediaFile, Problem, StoredMedia};
use boxoffice_api::bugs;
use boxoffice_cluster_config::ids::NodeId;
use boxoffice_cluster_config::media::Media;
use boxoffice_ledger::ids::MediaHash;
use boxoffice_macros::async_trait;
use boxoffice_raft::peers::blobs::{BlobHash, BlobPeers, Blobs, NoResponse, Piece};
use bytes::Bytes;
use futures::StreamExt;
use futures::stream::FuturesUnordered;
use tokio::sync::{Mutex, OwnedMutexGuard, Semaphore};

pub use bucket::open as open_bucket;
use cache::Cache;
use picture::{Fault, KEPT_BYTES_MAX, Picture};
use store::{Name, Store};

use crate::download::{NotSent, download, from_any};
use crate::standby::Standby;

/// How long a peer may take to fetch and store a new image. Two copies of the largest one need
/// that long at 5 Mbit/s.
const COPY_TIMEOUT: Duration = Duration::from_secs(60);
/// How long an upload waits for the remaining peers once a majority has the image.
const LAST_COPIES_WAIT: Duration = Duration::from_secs(1);
/// Uploads and resizes that may wait for a CPU; the next one is refused.
const WAITING_MAX: usize = 64;
/// Number of locks: images whose hashes end in the same bits are fetched and resized one at a time.
const TURNS: usize = 32;

/// Reads an image from the store of a node that is not running; `None` when it is missing or
/// damaged.
///
/// # Errors
/// When the store cannot be opened.
pub async fn read_offline(
    config: &Media,
    data_dir: &Path,
    hash: MediaHash,
) -> anyhow::Result<Option<Bytes>> {
    let store = Store::open(config, data_dir)?;
    Ok(store.read(Name { hash, width: None }).await.filter(|bytes| hash_of(bytes) == hash))
}

/// Writes an image from a backup into the store of a node, unless it is there. A running cluster
/// may use the same bucket.
///
/// # Errors
/// When the store cannot be opened or written.
pub async fn restore(
    config: &Media,
    data_dir: &Path,
    hash: MediaHash,
    bytes: Bytes,
) -> anyhow::Result<()> {
    let store = Store::open(config, data_dir)?;
    if store.read(Name { hash, width: None }).await.as_ref() == Some(&bytes) {
        return Ok(());
    }
    store
        .write(Name { hash, width: None }, bytes)
        .await
        .map_err(|_logged| anyhow::anyhow!("cannot write image {hash}"))
}

pub struct Library {
    /// Base URL of images for clients.
    base: Arc<str>,
    store: Store,
    /// The other nodes; `None` when all nodes share one store.
    peers: Option<BlobPeers>,
    cache: Cache,
    /// Limits how many images are processed at the same time.
    room: Arc<Semaphore>,
    /// Limits how many may wait for that.
    waiting: Semaphore,
    turns: [Arc<Mutex<()>>; TURNS],
    /// Stored files that do not match their hashes, and whether each was replaced.
    damaged: parking_lot::Mutex<BTreeMap<MediaHash, bool>>,
}

impl Library {
    /// Opens the configured store. With `cores` CPU cores, half of them may process images at the
    /// same time, but at most two.
    ///
    /// # Errors
    /// When the store cannot be opened.
    pub fn open(
        config: &Media,
        data_dir: &Path,
        standby: Standby,
        peers: BlobPeers,
        cores: usize,
    ) -> anyhow::Result<Arc<Self>> {
        let mut store = Store::open(config, data_dir)?;
        store.standby = standby;
        let peers = (!store.is_shared()).then_some(peers);
        Ok(Arc::new(Self {
            base: config.base().into(),
            ..Self::new(store, peers, (cores / 2).clamp(1, 2))
        }))
    }

    fn new(store: Store, peers: Option<BlobPeers>, drawing: usize) -> Self {
        Self {
            base: "".into(),
            store,
            peers,
            cache: Cache::default(),
            room: Arc::new(Semaphore::new(drawing)),
            waiting: Semaphore::new(WAITING_MAX),
            turns: std::array::from_fn(|_| Arc::default()),
            damaged: parking_lot::Mutex::default(),
        }
    }

    /// Base URL of images for clients, without a slash at its end. Empty when each node serves
    /// them.
    pub fn base(&self) -> Arc<str> {
        Arc::clone(&self.base)
    }

    /// Stores an upload: durable here and at enough other nodes for a majority. If copying fails,
    /// the local file stays. It does no harm, and a retry of the upload uses it.
    pub async fn add(&self, deadline: Instant, upload: Bytes) -> BackendResult<StoredMedia> {
        let drawn =
            self.draw(deadline, move || picture::reencode(&upload)).await?.map_err(refused)?;
        let Picture { bytes, media_type, width, height } = drawn;
        let stored =
            StoredMedia { hash: hash_of(&bytes), media_type, width, height, bytes: bytes.len() };
        let name = Name { hash: stored.hash, width: None };
        self.store.write(name, bytes.into()).await.map_err(|_logged| Failure::Overloaded(5_000))?;
        self.copy(stored.hash).await?;
        Ok(stored)
    }

    /// Copies a local file to the other nodes. Fails when fewer than a majority have it.
    async fn copy(&self, hash: MediaHash) -> BackendResult<()> {
        let Some(peers) = &self.peers else { return Ok(()) };
        let copy = |peer| peers.keep(peer, hash.0, COPY_TIMEOUT);
        let mut copies: FuturesUnordered<_> = peers.others().into_iter().map(copy).collect();
        let kept = copies.by_ref().filter(|is_kept| std::future::ready(*is_kept));
        if kept.take(peers.copies_needed()).count().await < peers.copies_needed() {
            return Err(Failure::NoQuorum(1_000));
        }
        // A slow peer goes on fetching the file.
        let _ = tokio::time::timeout(LAST_COPIES_WAIT, copies.count()).await;
        Ok(())
    }

    /// An image: the stored file, or a version that is at most `width` pixels wide.
    pub async fn get(
        self: &Arc<Self>,
        deadline: Instant,
        hash: MediaHash,
        width: Option<u32>,
    ) -> BackendResult<MediaFile> {
        let bytes = async {
            match width {
                None => self.stored_file(hash).await,
                Some(width) => self.scaled_down(deadline, hash, width).await,
            }
        };
        let bytes = tokio::time::timeout_at(deadline.into(), bytes)
            .await
            .map_err(|_elapsed| Failure::Overloaded(1_000))??;
        let found = bytes
            .and_then(|bytes| Some(MediaFile { media_type: picture::media_type(&bytes)?, bytes }));
        found.ok_or(Failure::NotFound("image"))
    }

    /// The images in this node's own store, also those that no event uses.
    pub async fn list(&self) -> Vec<MediaHash> {
        self.store.list().await
    }

    /// Whether this node has a store of its own, and the image is not in it.
    pub async fn lacks(&self, hash: MediaHash) -> bool {
        self.peers.is_some() && !self.store.has(Name { hash, width: None }).await
    }

    /// Whether the image is here. If not, tries to fetch it from another node.
    pub async fn ensure(self: &Arc<Self>, hash: MediaHash) -> BackendResult<bool> {
        Ok(self.store.has(Name { hash, width: None }).await
            || self.stored_file(hash).await?.is_some())
    }

    /// The stored file of an image; `None` when there is none.
    pub async fn stored_file(self: &Arc<Self>, hash: MediaHash) -> BackendResult<Option<Bytes>> {
        let name = Name { hash, width: None };
        if let Some(bytes) = self.cache.get(name) {
            return Ok(Some(bytes));
        }

        if let Some(bytes) = self.verified_file(hash).await {
            self.cache.put(name, bytes.clone());
            return Ok(Some(bytes));
        }
        let turn = self.lock_image(hash).await;
        if let Some(bytes) = self.cache.get(name) {
            return Ok(Some(bytes)); // Another request has fetched it in the meantime.
        }

        // This goes on if the request ends. On a slow link, every retry would start from zero.
        let library = Arc::clone(self);
        let fetching = tokio::spawn(async move {
            let _turn = turn;
            let found = library.fetch_from_anyone(hash).await?;
            Ok(found.inspect(|bytes| library.cache.put(name, bytes.clone())))
        });
        bugs::joined(fetching).await?
    }

    /// Verifies the stored file of an image, and fetches it from another node if it is damaged.
    /// Returns its size in bytes.
    pub async fn scrub(&self, hash: MediaHash) -> usize {
        if let Some(bytes) = self.verified_file(hash).await {
            return bytes.len();
        }
        let _turn = self.lock_image(hash).await;
        // A failure leaves the file on the list.
        let _ = self.fetch_from_anyone(hash).await;
        self.verified_file(hash).await.map_or(0, |bytes| bytes.len())
    }

    /// The images that are damaged, or were replaced for that reason since the last call.
    pub fn take_damaged(&self) -> Vec<String> {
        let mut damaged = self.damaged.lock();
        let names = damaged.keys().map(|hash| format!("the image {hash}")).collect();
        damaged.retain(|_, is_replaced| !*is_replaced);
        names
    }

    /// The stored file of this node, if its content matches the hash.
    async fn verified_file(&self, hash: MediaHash) -> Option<Bytes> {
        let bytes = self.store.read(Name { hash, width: None }).await?;
        let sound = hash_of(&bytes) == hash;
        if !sound {
            tracing::error!(%hash, "image damaged on disk, fetching it from another node");
            self.damaged.lock().insert(hash, false);
        } else {
            self.damaged.lock().entry(hash).and_modify(|is_replaced| *is_replaced = true);
        }
        sound.then_some(bytes)
    }

    /// A version that is at most `width` pixels wide. It is scaled once, and stored.
    async fn scaled_down(
        self: &Arc<Self>,
        deadline: Instant,
        hash: MediaHash,
        width: u32,
    ) -> BackendResult<Option<Bytes>> {
        let name = Name { hash, width: Some(width) };
        if let Some(bytes) = self.cache.get(name) {
            return Ok(Some(bytes));
        }

        let drawn =
            self.store.read(name).await.filter(|bytes| picture::media_type(bytes).is_some());
        if let Some(bytes) = drawn {
            self.cache.put(name, bytes.clone());
            return Ok(Some(bytes));
        }
        let Some(whole) = self.stored_file(hash).await? else { return Ok(None) };
        let turn = self.lock_image(hash).await;
        if let Some(bytes) = self.cache.get(name) {
            return Ok(Some(bytes)); // Another request has scaled it in the meantime.
        }

        // This goes on if the request ends, so that its retry finds the result.
        let library = Arc::clone(self);
        let scaling = tokio::spawn(async move {
            let _turn = turn;
            let source = whole.clone();
            let scaled =
                library.draw(deadline, move || picture::scale_down(&source, width)).await?;
            let bytes = match scaled.map_err(refused)? {
                Some(picture) => {
                    let bytes = Bytes::from(picture.bytes);
                    // It can be scaled again, so a failed write does not matter.
                    let _ = library.store.write(name, bytes.clone()).await;
                    bytes
                }
                None => whole,
            };
            library.cache.put(name, bytes.clone());
            BackendResult::Ok(Some(bytes))
        });
        bugs::joined(scaling).await?
    }

    /// Fetches a file from the first node that has it, and stores it. Returns `None` if a majority
    /// cannot have the file, which means that its upload was never acknowledged. Fails if too few
    /// nodes respond to tell, or a shared store does not.
    async fn fetch_from_anyone(&self, hash: MediaHash) -> BackendResult<Option<Bytes>> {
        let Some(peers) = &self.peers else {
            let is_damaged = self.damaged.lock().get(&hash) == Some(&false);
            let is_missing = is_damaged || self.store.is_missing(Name { hash, width: None }).await;
            return if is_missing { Ok(None) } else { Err(Failure::Overloaded(5_000)) };
        };
        match from_any(&peers.others(), |peer| self.fetch(peers, peer, hash)).await {
            Ok(bytes) => Ok(Some(bytes)),
            Err(NotSent { lacking }) if lacking >= peers.misses_needed() => Ok(None),
            Err(NotSent { .. }) => Err(Failure::NoQuorum(1_000)),
        }
    }

    /// Fetches a file from a node in parts, checks it and stores it.
    async fn fetch(
        &self,
        peers: &BlobPeers,
        peer: NodeId,
        hash: MediaHash,
    ) -> Result<Option<Bytes>, NoResponse> {
        let Some(bytes) = download(peers, peer, hash.0, KEPT_BYTES_MAX).await? else {
            return Ok(None);
        };
        if hash_of(&bytes) != hash {
            tracing::error!(%peer, %hash, "a node returned the wrong image");
            return Err(NoResponse);
        }
        // A failed write does not matter for reading. Callers that need the file on disk check for
        // it.
        let _ = self.store.write(Name { hash, width: None }, bytes.clone()).await;
        Ok(Some(bytes))
    }

    async fn lock_image(&self, hash: MediaHash) -> OwnedMutexGuard<()> {
        Arc::clone(&self.turns[usize::from(hash.0[31]) % TURNS]).lock_owned().await
    }

    /// Runs CPU-bound work on a blocking thread, as soon as the limit allows it.
    async fn draw<T: Send + 'static>(
        &self,
        deadline: Instant,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> BackendResult<T> {
        let busy = || Failure::Overloaded(1_000);
        let _place = self.waiting.try_acquire().map_err(|_full| busy())?;
        let room =
            tokio::time::timeout_at(deadline.into(), Arc::clone(&self.room).acquire_owned()).await;
        let permit = room.map_err(|_elapsed| busy())?.map_err(|_closed| busy())?;
        let done = tokio::task::spawn_blocking(move || {
            let _permit = permit; // Held until the work is done, even if the caller has gone.
            work()
        });
        // A file that makes a decoder panic will do so again.
        bugs::joined(done).await.map_err(|failure| match failure {
            Failure::Internal => refused(Fault::Damaged),
            other => other,
        })
    }
}

#[async_trait]
impl Blobs for Library {
    async fn read(&self, hash: BlobHash, offset: u64, bytes_max: u32) -> Option<Piece> {
        self.store.piece(Name { hash: MediaHash(hash), width: None }, offset, bytes_max).await
    }

    async fn keep(&self, from: NodeId, hash: BlobHash) -> bool {
        let hash = MediaHash(hash);
        let _turn = self.lock_image(hash).await;
        if self.verified_file(hash).await.is_some() {
            return true;
        }
        let Some(peers) = &self.peers else { return false };
        matches!(self.fetch(peers, from, hash).await, Ok(Some(_)))
            && self.store.has(Name { hash, width: None }).await
    }
}

/// The hash that names a file.
pub fn hash_of(bytes: &[u8]) -> MediaHash {
    MediaHash(*blake3::hash(bytes).as_bytes())
}

/// The error for an invalid upload.
fn refused(fault: Fault) -> Failure {
    Failure::Invalid(vec![Problem {
        pointer: String::new(),
        code: fault.into_str(),
        detail: fault.to_string(),
    }])
}

#[cfg(test)]
mod tests {
    use boxoffice_api::backend::ImageType;
    use futures::FutureExt;
    use image::{Rgb, RgbImage};

    use super::*;

    fn library() -> Arc<Library> {
        Arc::new(Library::new(Store::in_memory(), None, 1))
    }

    fn soon() -> Instant {
        Instant::now() + Duration::from_secs(30)
    }

    fn upload(shade: u8) -> Bytes {
        let mut bytes = std::io::Cursor::new(Vec::new());
        RgbImage::from_pixel(700, 350, Rgb([shade, 9, 200]))
            .write_to(&mut bytes, image::ImageFormat::Png)
            .unwrap();
        bytes.into_inner().into()
    }

    #[tokio::test]
    async fn an_upload_is_served_at_each_width() {
        let library = library();
        let stored = library.add(soon(), upload(1)).await.unwrap();
        assert_eq!((stored.width, stored.height, stored.media_type), (700, 350, ImageType::Jpeg));
        assert_eq!(library.add(soon(), upload(1)).await.unwrap(), stored, "the same again");

        let whole = library.get(soon(), stored.hash, None).await.unwrap();
        assert_eq!((whole.bytes.len(), hash_of(&whole.bytes)), (stored.bytes, stored.hash));
        let small = library.get(soon(), stored.hash, Some(320)).await.unwrap();
        assert_eq!(image::load_from_memory(&small.bytes).unwrap().width(), 320);
        assert!(
            library.store.has(Name { hash: stored.hash, width: Some(320) }).await,
            "it is drawn once"
        );
        assert_eq!(
            library.get(soon(), stored.hash, Some(1280)).await.unwrap(),
            whole,
            "nothing is drawn larger"
        );
        assert!(matches!(
            library.get(soon(), MediaHash([0; 32]), Some(320)).await,
            Err(Failure::NotFound(_))
        ));
        assert_eq!(
            (
                library.ensure(stored.hash).await.unwrap(),
                library.ensure(MediaHash([0; 32])).await.unwrap()
            ),
            (true, false)
        );
    }

    #[tokio::test]
    async fn scaling_outlasts_its_request() {
        let library = library();
        let hash = library.add(soon(), upload(5)).await.unwrap().hash;
        let all = library.room.acquire().await.unwrap();
        let mut request = Box::pin(library.get(soon(), hash, Some(320)));
        while library.waiting.available_permits() == WAITING_MAX {
            assert!(request.as_mut().now_or_never().is_none());
            tokio::task::yield_now().await;
        }
        drop(request);
        drop(all);

        let _turn = library.lock_image(hash).await;
        assert!(library.store.has(Name { hash, width: Some(320) }).await);
    }

    #[tokio::test]
    async fn a_damaged_file_is_not_served() {
        let library = library();
        let stored = library.add(soon(), upload(2)).await.unwrap();
        let name = Name { hash: stored.hash, width: None };
        library.store.write(name, upload(3)).await.unwrap();
        assert!(matches!(library.get(soon(), stored.hash, None).await, Err(Failure::NotFound(_))));
        assert!(!library.keep(NodeId(2), stored.hash.0).await);
        library.add(soon(), upload(2)).await.unwrap();
        assert!(
            library.get(soon(), stored.hash, None).await.is_ok()
                && library.keep(NodeId(2), stored.hash.0).await
        );
    }

    #[tokio::test]
    async fn invalid_uploads_are_refused_and_so_is_overload() {
        let library = library();
        let refused = library.add(soon(), Bytes::from_static(b"<html>")).await.unwrap_err();
        assert!(
            matches!(&refused, Failure::Invalid(problems) if problems[0].code == "not_an_image"),
            "{refused:?}"
        );
        let _all = library.room.acquire().await.unwrap();
        let late = library.add(Instant::now(), upload(4)).await.unwrap_err();
        assert!(matches!(late, Failure::Overloaded(_)), "{late:?}");
        let _places = library.waiting.acquire_many(WAITING_MAX as u32).await.unwrap();
        assert!(matches!(
            library.add(soon(), upload(4)).await.unwrap_err(),
            Failure::Overloaded(_)
        ));
    }
}
