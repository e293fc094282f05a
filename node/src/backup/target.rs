//! One cluster's folder in a directory or bucket. Objects are written completely or not at all.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use boxoffice_api::bugs;
use boxoffice_cluster_config::ids::{ClusterId, NodeId};
use boxoffice_ledger::ids::{BackupId, Slot};
use bytes::Bytes;
use futures::TryStreamExt;
use object_store::path::Path as Place;
use object_store::{ObjectStore, ObjectStoreExt, PutMode, PutOptions, WriteMultipart};
use prost::Message;
use tokio::sync::{OnceCell, mpsc, oneshot};

use super::disk;
use super::format::name;
use super::seal::{self, Key, ObjectWriter, Sealed};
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
    /// Whether the storage refuses a conditional write of an object that exists.
    has_conditions: OnceCell<bool>,
}

impl Target {
    pub(super) fn new(
        objects: Arc<dyn ObjectStore>,
        cluster_id: ClusterId,
        key: Option<Key>,
        says: String,
        folder: Option<PathBuf>,
    ) -> Self {
        let has_conditions = OnceCell::new_with(folder.as_ref().map(|_| true));
        Self { objects, cluster_id, key, says, folder, leaves_free: None, has_conditions }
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

    /// Writes an object with one message, as [`Self::put`] does.
    pub async fn put_message(&self, name: &str, message: &impl Message) -> anyhow::Result<()> {
        let (bytes, _) = seal::object(name, self.key(), [message.encode_to_vec()])?;
        self.put(name, bytes).await
    }

    /// Deletes an object, if it exists.
    pub async fn delete(&self, name: &str) -> anyhow::Result<()> {
        self.delete_at(&Place::from(name)).await
    }

    async fn delete_at(&self, place: &Place) -> anyhow::Result<()> {
        match self.objects.delete(place).await {
            Ok(()) | Err(object_store::Error::NotFound { .. }) => Ok(()),
            Err(error) => Err(error).with_context(|| format!("cannot remove {place}")),
        }
    }

    /// Writes a small object of this node, and tries to delete it again.
    ///
    /// # Errors
    /// As for [`Self::put`].
    pub async fn try_write(&self, node: NodeId) -> anyhow::Result<()> {
        let name = format!("test-of-{node}");
        self.put(&name, Bytes::from_static(b"test")).await?;
        let _ = self.delete(&name).await;
        Ok(())
    }

    /// Writes an object, unless it exists or another write of it may still arrive. Returns whether
    /// it did. So an object that only this method writes never changes.
    pub async fn create(&self, name: &str, bytes: Bytes) -> anyhow::Result<bool> {
        self.check_writable().await?;
        let has_conditions = self.has_conditions.get_or_try_init(|| self.try_conditions()).await;
        let cannot = || format!("cannot write {name}");
        if *has_conditions.with_context(cannot)? {
            return self.put_if_missing(name, bytes).await.with_context(cannot);
        }

        // Of two writers, at least one sees the other's claim, or the object that ends the claim.
        let claims = format!("{name}.claims");
        let own = format!("{claims}/{:032x}", new_id::entropy());
        self.put(&own, Bytes::new()).await?;
        let is_free = self.names_in(&claims).await?.len() == 1 && !self.has(name).await?;
        if is_free {
            self.put(name, bytes).await?;
        }
        self.delete(&own).await.map(|()| is_free)
    }

    async fn put_if_missing(&self, name: &str, bytes: Bytes) -> object_store::Result<bool> {
        let options = PutOptions { mode: PutMode::Create, ..PutOptions::default() };
        match self.objects.put_opts(&Place::from(name), bytes.into(), options).await {
            Err(object_store::Error::AlreadyExists { .. }) => Ok(false),
            written => written.map(|_| true),
        }
    }

    /// Backblaze B2 responds to a conditional write with 501. Other services ignore the condition.
    async fn try_conditions(&self) -> object_store::Result<bool> {
        for _ in 0..2 {
            match self.put_if_missing("test-of-conditions", Bytes::new()).await {
                Ok(true) => {}
                Ok(false) => return Ok(true),
                // `object_store` has the status only in the text of its error.
                Err(error) if error.to_string().contains("status code: 501 ") => break,
                Err(error) => return Err(error),
            }
        }
        Ok(false)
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

    /// The complete backup with the highest id.
    pub async fn last_complete(&self) -> anyhow::Result<Option<BackupId>> {
        for backup in self.backups().await?.into_iter().rev() {
            if self.has(&name::manifest(backup)).await? {
                return Ok(Some(backup));
            }
        }
        Ok(None)
    }

    /// Whether a backup was completed. The manifest of one that is older than the `last` does not
    /// count alone: it may have arrived after the rest of a deposed leader's attempt was deleted.
    pub async fn is_complete(&self, backup: BackupId, last: BackupId) -> anyhow::Result<bool> {
        Ok(self.has(&name::manifest(backup)).await?
            && (backup >= last
                || self.has(&name::head(backup)).await?
                || self.has(&name::round(backup, 0)).await?))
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
        self.delete(&name::manifest(backup)).await?;
        let prefix = Place::from(backup.to_string());
        let all: Vec<_> = self
            .objects
            .list(Some(&prefix))
            .try_collect()
            .await
            .with_context(|| format!("cannot list {backup}"))?;
        for object in all {
            self.delete_at(&object.location).await?;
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
pub fn is_outage(error: &anyhow::Error) -> bool {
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

/// The random bits that the id of a requested backup shares with the id of its request.
const OF_REQUEST: u128 = 0xffff_ffff << 36;

/// The id for one attempt at a request. Each attempt has its own folder, and so its own id.
pub fn attempt_id(request: BackupId, fresh: BackupId) -> BackupId {
    BackupId(request.0 & OF_REQUEST | fresh.0 & !OF_REQUEST)
}

/// Whether a backup has this id, or was made for the request with this id.
pub fn is_named_by(backup: BackupId, id: BackupId) -> bool {
    attempt_id(id, backup) == backup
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
    use std::io::{BufRead, Write};

    use super::*;

    /// A bucket without objects that responds to conditional writes with this status.
    fn bucket_responding(status: &'static str) -> Target {
        let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        let endpoint = format!("http://{}", listener.local_addr().unwrap());
        std::thread::spawn(move || {
            for mut stream in listener.incoming().flatten() {
                let lines = io::BufReader::new(&stream).lines().map_while(Result::ok);
                let head: Vec<String> = lines.take_while(|line| !line.is_empty()).collect();
                let is_conditional = head.iter().any(|line| line.starts_with("if-none-match"));
                let status = if is_conditional { status } else { "404 Not Found" };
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
    async fn only_a_bucket_that_refuses_a_second_write_has_conditions() {
        for (status, has_conditions) in [
            ("412 Precondition Failed", Some(true)),
            ("501 Not Implemented", Some(false)),
            ("200 OK", Some(false)),
            ("500 Internal Server Error", None),
        ] {
            let found = bucket_responding(status).try_conditions().await;
            assert_eq!(found.ok(), has_conditions, "{status}");
        }
    }

    #[tokio::test]
    async fn without_conditions_nothing_is_written_that_a_late_write_could_replace() {
        let bucket = Target { has_conditions: false.into(), ..Target::in_memory(None) };
        assert!(bucket.create("a/1", "first".into()).await.unwrap());
        assert!(!bucket.create("a/1", "second".into()).await.unwrap());
        assert_eq!(bucket.get("a/1").await.unwrap().unwrap(), "first");
        assert_eq!(bucket.names_in("a").await.unwrap(), ["1"], "no claim is left");

        bucket.put("a/2.claims/of-a-stalled-writer", Bytes::new()).await.unwrap();
        assert!(!bucket.create("a/2", "second".into()).await.unwrap());
        assert!(!bucket.has("a/2").await.unwrap());
    }

    #[test]
    fn the_id_of_a_request_names_only_its_own_attempts() {
        let [request, other] = [1, 1].map(fresh_id);
        let [first, second] = [2, 2].map(|at_ms| attempt_id(request, fresh_id(at_ms)));
        assert!(first != second && first.made_at_ms() == 2);
        assert_eq!([request, first, other].map(|id| is_named_by(first, id)), [true, true, false]);
    }

    #[tokio::test]
    async fn a_failing_bucket_is_an_outage_and_a_missing_object_is_not() {
        let bucket = bucket_responding("503 Service Unavailable");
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
