//! One cluster's folder in a directory or bucket. Objects are written completely or not at all.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use boxoffice_api::bugs;
use boxoffice_cluster_config::ids::{ClusterId, NodeId};
use boxoffice_ledger::ids::{BackupId, Slot};
use bytes::Bytes;
use futures::TryStreamExt;
use object_store::path::Path as Place;
use object_store::{ObjectStore, ObjectStoreExt, PutMode, PutOptions, WriteMultipart};
use tokio::sync::{mpsc, oneshot};

use super::disk;
use super::seal::{Key, ObjectWriter, Sealed};
use crate::new_id;
use crate::process::blocking::task_error;
use crate::process::disk_space::{LEFT_FREE, has_free};

/// Pieces of an object that wait to be uploaded; size of an upload's parts; concurrent parts.
const PIECES_WAITING: usize = 8;
const PART_BYTES: usize = 8 * 1024 * 1024;
const PARTS_AT_ONCE: usize = 2;

/// Nice value of the thread that reads and compresses.
const NICE: i32 = 15;

/// The backups of one cluster. It cannot reach those of another.
pub struct Target {
    objects: Arc<dyn ObjectStore>,
    cluster_id: ClusterId,
    key: Option<Key>,
    says: String,
    /// The folder, unless it is in a bucket.
    folder: Option<PathBuf>,
    /// The folder, if it is on the same disk as the node's data, and how many bytes must stay free
    /// there.
    leaves_free: Option<(PathBuf, u64)>,
    /// Whether the bucket has responded to a conditional write with 501, as Backblaze B2 does.
    lacks_conditions: AtomicBool,
}

impl Target {
    pub(super) fn new(
        objects: Arc<dyn ObjectStore>,
        cluster_id: ClusterId,
        key: Option<Key>,
        says: String,
        folder: Option<PathBuf>,
    ) -> Self {
        let lacks_conditions = AtomicBool::new(false);
        Self { objects, cluster_id, key, says, folder, leaves_free: None, lacks_conditions }
    }

    /// Refuses writes that would take the space which a node with this data directory needs.
    pub(super) fn leaving_room_for(self, data_dir: &Path) -> Self {
        let leaves_free = self
            .folder
            .clone()
            .filter(|folder| disk::is_same(folder, data_dir))
            .map(|folder| (folder, LEFT_FREE));
        Self { leaves_free, ..self }
    }

    #[cfg(test)]
    pub fn in_memory(key: Option<Key>) -> Self {
        Self::new(
            Arc::new(object_store::memory::InMemory::new()),
            ClusterId::from_random(7),
            key,
            "memory".into(),
            None,
        )
    }

    /// The cluster whose backups these are.
    pub fn cluster_id(&self) -> ClusterId {
        self.cluster_id
    }

    /// Its location, for people.
    pub fn location(&self) -> &str {
        &self.says
    }

    /// The key that objects are encrypted with.
    pub fn key(&self) -> Option<&Key> {
        self.key.as_ref()
    }

    /// Reads an object; `None` when it does not exist.
    pub async fn get(&self, name: &str) -> anyhow::Result<Option<Bytes>> {
        match self.objects.get(&Place::from(name)).await {
            Ok(found) => {
                Ok(Some(found.bytes().await.with_context(|| format!("cannot read {name}"))?))
            }
            Err(object_store::Error::NotFound { .. }) => Ok(None),
            Err(error) => Err(error).with_context(|| format!("cannot read {name}")),
        }
    }

    /// The BLAKE3 hash of an object, which is read in parts. Fails if it is missing.
    pub(super) async fn hash(&self, name: &str, pace: &mut Throttle) -> anyhow::Result<Vec<u8>> {
        let place = Place::from(name);
        let size = match self.objects.head(&place).await {
            Err(object_store::Error::NotFound { .. }) => anyhow::bail!("{name} is missing"),
            found => found.with_context(|| format!("cannot look up {name}"))?.size,
        };
        let mut hasher = blake3::Hasher::new();
        for start in (0..size).step_by(PART_BYTES) {
            let range = start..size.min(start + PART_BYTES as u64);
            let part = self.objects.get_range(&place, range).await;
            let part = part.with_context(|| format!("cannot read {name}"))?;
            hasher.update(&part);
            tokio::time::sleep(pace.throttle(part.len())).await;
        }
        Ok(hasher.finalize().as_bytes().to_vec())
    }

    /// Checks that the disk is still there and has room. A write would otherwise create the folder
    /// again, in the mount point.
    async fn check_writable(&self) -> anyhow::Result<()> {
        self.check_mounted().await?;
        self.check_room()
    }

    /// Fails if the cluster's folder is missing. A bucket always passes.
    pub(super) async fn check_mounted(&self) -> anyhow::Result<()> {
        if let Some(folder) = self.folder.clone() {
            // A network disk can hang.
            let checked = tokio::task::spawn_blocking(move || disk::check_folder(&folder));
            bugs::joined(checked).await.map_err(task_error)??;
        }
        Ok(())
    }

    /// A backup must not take the space that its own node needs for bookings.
    fn check_room(&self) -> anyhow::Result<()> {
        let has_room = self.leaves_free.as_ref().is_none_or(|(dir, bytes)| has_free(dir, *bytes));
        ensure!(
            has_room,
            "the disk of the node's data has no room for backups: free some space, or set \
             backup.dir to another disk"
        );
        Ok(())
    }

    /// Writes an object, and replaces an existing one.
    ///
    /// # Errors
    /// When the storage fails, or would take space that the node needs. An existing object is then
    /// unchanged.
    pub async fn put(&self, name: &str, bytes: Bytes) -> anyhow::Result<()> {
        self.check_writable().await?;
        self.objects
            .put(&Place::from(name), bytes.into())
            .await
            .map(drop)
            .with_context(|| format!("cannot write {name}"))
    }

    /// Writes a small object of this node, and tries to delete it again.
    ///
    /// # Errors
    /// As for [`Self::put`].
    pub async fn try_write(&self, node: NodeId) -> anyhow::Result<()> {
        let name = format!("test-of-{node}");
        self.put(&name, Bytes::from_static(b"test")).await?;
        let _ = self.objects.delete(&Place::from(name)).await;
        Ok(())
    }

    /// Writes an object unless it exists. Returns whether it did. That is atomic, except in a
    /// bucket without conditional writes.
    pub async fn create(&self, name: &str, bytes: Bytes) -> anyhow::Result<bool> {
        self.check_writable().await?;
        if !self.lacks_conditions.load(Relaxed) {
            let options = PutOptions { mode: PutMode::Create, ..PutOptions::default() };
            match self.objects.put_opts(&Place::from(name), bytes.clone().into(), options).await {
                Ok(_) => return Ok(true),
                Err(object_store::Error::AlreadyExists { .. }) => return Ok(false),
                // `object_store` has the status only in the text of its error.
                Err(error) if error.to_string().contains("status code: 501 ") => {
                    self.lacks_conditions.store(true, Relaxed);
                }
                Err(error) => return Err(error).with_context(|| format!("cannot write {name}")),
            }
        }
        if self.has(name).await? {
            return Ok(false);
        }
        self.put(name, bytes).await.map(|()| true)
    }

    /// Writes a large object in pieces. `fill` runs on its own thread with low priority.
    ///
    /// # Errors
    /// When `fill` fails, or as for [`Self::put`]. Then there is no such object.
    pub async fn upload<F>(&self, name: &str, fill: F) -> anyhow::Result<Sealed>
    where
        F: FnOnce(&mut ObjectWriter<'_>) -> io::Result<()> + Send + 'static,
    {
        self.check_writable().await?;
        let (pieces, mut written) = mpsc::channel::<Bytes>(PIECES_WAITING);
        let key = self.key.clone();
        let own_name = name.to_owned();
        let outcome = run_in_background(move || {
            let mut sink = |piece: Bytes| {
                pieces
                    .blocking_send(piece)
                    .map_err(|_closed| io::Error::other("the upload was aborted"))
            };
            ObjectWriter::new(&own_name, key.as_ref(), &mut sink).and_then(|mut writer| {
                fill(&mut writer)?;
                writer.finish()
            })
        })?;
        let upload = self
            .objects
            .put_multipart(&Place::from(name))
            .await
            .with_context(|| format!("cannot write {name}"))?;
        let mut upload = WriteMultipart::new_with_chunk_size(upload, PART_BYTES);
        let mut sent = Ok(());
        while let Some(piece) = written.recv().await {
            sent = self
                .check_room()
                .and(upload.wait_for_capacity(PARTS_AT_ONCE).await.map_err(Into::into));
            if sent.is_err() {
                break;
            }
            upload.put(piece);
        }
        drop(written);
        let sealed = outcome.await.context("the backup thread stopped unexpectedly")?;
        match (sent, sealed) {
            (Ok(()), Ok(sealed)) => {
                upload.finish().await.with_context(|| format!("cannot write {name}"))?;
                Ok(sealed)
            }
            (sent, sealed) => {
                let _ = upload.abort().await;
                sent.with_context(|| format!("cannot write {name}"))?;
                sealed.with_context(|| format!("cannot write {name}"))
            }
        }
    }

    /// All backups, complete or not, oldest first.
    pub async fn backups(&self) -> anyhow::Result<Vec<BackupId>> {
        let found = self
            .objects
            .list_with_delimiter(None)
            .await
            .with_context(|| format!("cannot list {}", self.says))?;
        let name = |place: Place| BackupId::parse(place.filename()?).ok();
        let mut found: Vec<BackupId> = found.common_prefixes.into_iter().filter_map(name).collect();
        found.sort();
        Ok(found)
    }

    /// The names of the objects in a folder, without the folder.
    pub async fn names_in(&self, folder: &str) -> anyhow::Result<Vec<String>> {
        let names = self
            .objects
            .list(Some(&Place::from(folder)))
            .map_ok(|object| object.location.filename().unwrap_or_default().to_owned());
        names.try_collect().await.with_context(|| format!("cannot list {folder} in {}", self.says))
    }

    /// The id for a backup that is made at this time, in milliseconds since the Unix epoch. It
    /// sorts after all existing ones, even if clocks were ahead when they were made.
    pub async fn next_id(&self, at_ms: u64) -> anyhow::Result<BackupId> {
        let last_ms = self.backups().await?.last().map_or(0, |last| last.made_at_ms());
        Ok(fresh_id(at_ms.max(last_ms + 1)))
    }

    /// Deletes a backup. The manifest goes first, so that an incomplete backup is never taken for a
    /// complete one.
    ///
    /// # Errors
    /// When an object cannot be deleted.
    pub async fn remove(&self, backup: BackupId) -> anyhow::Result<()> {
        let manifest = Place::from(super::format::name::manifest(backup));
        match self.objects.delete(&manifest).await {
            Ok(()) | Err(object_store::Error::NotFound { .. }) => {}
            Err(error) => return Err(error).with_context(|| format!("cannot remove {backup}")),
        }

        let prefix = Place::from(backup.to_string());
        let all: Vec<_> = self
            .objects
            .list(Some(&prefix))
            .try_collect()
            .await
            .with_context(|| format!("cannot list {backup}"))?;
        for object in all {
            self.objects
                .delete(&object.location)
                .await
                .with_context(|| format!("cannot remove {}", object.location))?;
        }
        Ok(())
    }

    /// Whether an object exists.
    pub async fn has(&self, name: &str) -> anyhow::Result<bool> {
        match self.objects.head(&Place::from(name)).await {
            Ok(_) => Ok(true),
            Err(object_store::Error::NotFound { .. }) => Ok(false),
            Err(error) => Err(error).with_context(|| format!("cannot look up {name}")),
        }
    }
}

/// Whether the storage has failed, so that the error says nothing about an object's content.
pub(super) fn is_outage(error: &anyhow::Error) -> bool {
    error.chain().any(|cause| cause.is::<object_store::Error>())
}

/// Runs work on its own thread with low priority. The receiver gets the result.
///
/// # Errors
/// When no thread can be started.
pub fn run_in_background<T: Send + 'static>(
    work: impl FnOnce() -> T + Send + 'static,
) -> anyhow::Result<oneshot::Receiver<T>> {
    let (done, outcome) = oneshot::channel();
    let work = move || {
        crate::process::scheduling::lower_priority(NICE);
        let _ = done.send(work());
    };
    std::thread::Builder::new()
        .name("backup".into())
        .spawn(work)
        .context("cannot start a thread for the backup")?;
    Ok(outcome)
}

/// The id of a new backup. The ids sort by time, in milliseconds since the Unix epoch.
pub fn fresh_id(at_ms: u64) -> BackupId {
    BackupId::new(at_ms, Slot::new(0), new_id::entropy())
}

/// Limits the rate of work by letting its thread sleep.
pub struct Throttle {
    bytes_per_second: u64,
    begun: Instant,
    bytes: u64,
}

impl Throttle {
    /// Starts now.
    pub fn new(mib_per_second: u32) -> Self {
        Self {
            bytes_per_second: u64::from(mib_per_second.max(1)) * 1024 * 1024,
            begun: Instant::now(),
            bytes: 0,
        }
    }

    /// Records work that was done. Returns how long to wait before the next.
    pub fn throttle(&mut self, bytes: usize) -> Duration {
        self.bytes += bytes as u64;
        let due = Duration::from_secs_f64(self.bytes as f64 / self.bytes_per_second as f64);
        due.saturating_sub(self.begun.elapsed())
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;
    use std::io::{BufRead, Write};

    use super::*;

    /// A bucket for empty objects that responds to conditional writes with this status.
    fn bucket_refusing(status: &'static str) -> Target {
        let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        let endpoint = format!("http://{}", listener.local_addr().unwrap());
        std::thread::spawn(move || {
            let mut objects = BTreeSet::new();
            for mut stream in listener.incoming().flatten() {
                let lines = io::BufReader::new(&stream).lines().map_while(Result::ok);
                let head: Vec<String> = lines.take_while(|line| !line.is_empty()).collect();
                let (method, object) = head[0].split_once(' ').unwrap();
                let status = match method {
                    _ if head.iter().any(|line| line.starts_with("if-none-match")) => status,
                    "PUT" if objects.insert(object.to_owned()) => "200 OK",
                    "HEAD" if objects.contains(object) => "200 OK",
                    _ => "404 Not Found",
                };
                let headers = "etag: 1\r\ncontent-length: 0\r\nconnection: close";
                write!(stream, "HTTP/1.1 {status}\r\n{headers}\r\n\r\n").unwrap();
            }
        });
        boxoffice_tls::install();
        let bucket = object_store::aws::AmazonS3Builder::new()
            .with_bucket_name("backups")
            .with_endpoint(endpoint)
            .with_allow_http(true)
            .with_skip_signature(true)
            .with_retry(object_store::RetryConfig { max_retries: 0, ..Default::default() });
        Target { objects: Arc::new(bucket.build().unwrap()), ..Target::in_memory(None) }
    }

    #[tokio::test]
    async fn only_a_bucket_without_conditional_writes_is_asked_before_a_write() {
        let without = bucket_refusing("501 Not Implemented");
        assert!(without.create("a/round", Bytes::new()).await.unwrap());
        assert!(!without.create("a/round", Bytes::new()).await.unwrap());

        let failing = bucket_refusing("500 Internal Server Error");
        assert!(failing.create("a/round", Bytes::new()).await.is_err());
        assert!(!failing.has("a/round").await.unwrap());
    }

    #[tokio::test]
    async fn a_failing_bucket_is_an_outage_and_a_missing_object_is_not() {
        let bucket = bucket_refusing("503 Service Unavailable");
        assert!(is_outage(&bucket.create("a/round", Bytes::new()).await.unwrap_err()));
        assert!(!is_outage(&bucket.hash("a/round", &mut Throttle::new(1)).await.unwrap_err()));
    }

    /// Otherwise backups fill the disk of one leader after the other, until nothing can be booked.
    #[tokio::test]
    async fn a_backup_leaves_room_on_the_disk_of_the_nodes_data() {
        let data = tempfile::tempdir().unwrap();
        let config = boxoffice_cluster_config::backup::Backup::default();
        let target =
            crate::backup::location::open_own(&config, data.path(), ClusterId::from_random(7))
                .unwrap();
        let (dir, bytes) = target.leaves_free.clone().expect("by default, it is the same disk");
        assert_eq!(bytes, LEFT_FREE);
        let full = Target { leaves_free: Some((dir, u64::MAX)), ..target };
        assert!(full.put("a/head", Bytes::from_static(b"1")).await.is_err());
        assert!(full.create("a/round", Bytes::from_static(b"2")).await.is_err());
        assert!(full.upload("a/snapshot", |writer| writer.frame(&[3; 1000])).await.is_err());
        for name in ["a/head", "a/round", "a/snapshot"] {
            assert!(!full.has(name).await.unwrap(), "{name}");
        }
    }
}
