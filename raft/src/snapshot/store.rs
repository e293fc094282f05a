//! The snapshots of one group: creates new ones, receives them from peers, and deletes old ones.
//!
//! A follower that lacks purged entries gets a snapshot, and then the log after it. With a few GB,
//! this takes longer than the interval between two snapshots. So the snapshot that a follower reads
//! stays the one that is sent, and the log after it is kept, as long as the follower makes
//! progress. The total time does not matter.
//!
//! Snapshots leave enough free space for the log. Otherwise a single large one would stop all
//! groups of the node.
//!
//! A snapshot that is found damaged stays the newest one until another replaces it, because the
//! core stops without a snapshot that covers its purged log.

use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::time::Duration;

use boxoffice_cluster_config::ids::{ClusterName, GroupId};
use parking_lot::{Mutex, MutexGuard};
use tokio::time::Instant;

use super::file::{Reader, Writer, verify};
use crate::codec::stored_membership;
use crate::disk::{Disk, DiskFile};
use crate::log::{EntryId, FREE_BYTES_MIN};
use crate::proto::{SnapshotHead, SnapshotOffer};
use crate::state_machine::Frozen;
use crate::types::SnapshotMeta;

/// Number of files that are kept per group: the newest, and one to fall back to.
const KEPT: usize = 2;
/// Minimum interval between log lines about a lack of space.
const LOG_EVERY: Duration = Duration::from_secs(60);

/// A complete snapshot. The open file stays readable after the store has deleted it.
#[derive(Clone)]
pub struct Snapshot {
    pub head: SnapshotHead,
    pub last: EntryId,
    pub bytes: u64,
    name: String,
    file: Arc<dyn DiskFile>,
    is_damaged: Arc<AtomicBool>,
}

impl Snapshot {
    /// Whether [`Store::verify`] has found damage.
    pub fn is_damaged(&self) -> bool {
        self.is_damaged.load(Relaxed)
    }

    /// The metadata for openraft.
    pub fn meta(&self) -> io::Result<SnapshotMeta> {
        let last_membership =
            stored_membership(self.head.membership.clone(), self.head.membership_at)?;
        Ok(SnapshotMeta { last_log_id: self.head.last.map(Into::into), last_membership })
    }

    /// The offer to a peer.
    pub fn offer(&self) -> SnapshotOffer {
        SnapshotOffer {
            last: self.head.last,
            bytes: self.bytes,
            membership: self.head.membership.clone(),
            membership_at: self.head.membership_at,
        }
    }

    pub fn read(&self) -> io::Result<Reader> {
        Reader::open(self.file.clone())
    }

    /// Reads a chunk of the raw file.
    pub fn chunk(&self, offset: u64, bytes_max: usize) -> io::Result<Vec<u8>> {
        let left = usize::try_from(self.bytes.saturating_sub(offset)).unwrap_or(usize::MAX);
        let mut chunk = vec![0; bytes_max.min(left)];
        let read = self.file.read_at(offset, &mut chunk)?;
        chunk.truncate(read);
        Ok(chunk)
    }
}

/// A snapshot that is being received.
pub struct IncomingSnapshot {
    last: EntryId,
    bytes: u64,
    received: u64,
    path: PathBuf,
    file: Arc<dyn DiskFile>,
}

impl IncomingSnapshot {
    /// Number of bytes received, and the offset of the next chunk.
    pub fn received(&self) -> u64 {
        self.received
    }

    /// Whether this is the offered snapshot.
    pub fn is_of(&self, offer: &SnapshotOffer) -> bool {
        offer.last.map(EntryId::from) == Some(self.last) && offer.bytes == self.bytes
    }

    /// Whether every byte has arrived.
    pub fn is_complete(&self) -> bool {
        self.received == self.bytes
    }

    fn add(&mut self, chunk: &[u8]) -> io::Result<()> {
        if chunk.is_empty() || self.received + chunk.len() as u64 > self.bytes {
            return Err(io::Error::new(
                ErrorKind::InvalidData,
                "a chunk of a snapshot has the wrong length",
            ));
        }
        self.file.write_at(self.received, chunk)?;
        self.received += chunk.len() as u64;
        Ok(())
    }
}

/// The intact snapshots of a group, the oldest first, for read-only access. Damaged ones are
/// skipped.
pub fn list_read_only(
    disk: &Arc<dyn Disk>,
    dir: &Path,
    cluster: &ClusterName,
    group: GroupId,
) -> io::Result<Vec<Snapshot>> {
    if !disk.exists(dir) {
        return Ok(Vec::new());
    }
    let store = Store::empty(Arc::clone(disk), dir, cluster, group);
    let prefix = format!("{group}-");
    let names = disk
        .list(dir)?
        .into_iter()
        .filter(|name| name.starts_with(&prefix) && name.ends_with(".snap"));
    let mut found: Vec<Snapshot> = names.filter_map(|name| store.load(name).ok()).collect();
    found.sort_by_key(|snapshot| snapshot.last);
    Ok(found)
}

/// The snapshots of one group.
pub struct Store {
    disk: Arc<dyn Disk>,
    dir: PathBuf,
    cluster: ClusterName,
    group: GroupId,
    /// Oldest first.
    kept: Mutex<Vec<Snapshot>>,
    /// The snapshot that followers read, and when they last did. It may no longer be in `kept`.
    sending: Mutex<Option<(Snapshot, Instant)>>,
    /// A follower that has read nothing for this long has given up.
    idle_max: Duration,
    /// When a lack of space was last logged.
    lack_logged: Mutex<Option<Instant>>,
    /// Files that were found damaged since [`Store::take_damaged`].
    damaged: Mutex<Vec<PathBuf>>,
}

impl Store {
    /// Opens all snapshots of the group. A damaged file is renamed and logged.
    pub fn open(
        disk: Arc<dyn Disk>,
        dir: &Path,
        cluster: &ClusterName,
        group: GroupId,
    ) -> io::Result<Self> {
        let store = Self::empty(disk, dir, cluster, group);
        let prefix = format!("{group}-");
        let names = store.disk.list(dir)?.into_iter().filter(|name| name.starts_with(&prefix));
        let mut kept = Vec::new();
        for name in names {
            let path = dir.join(&name);
            if name.ends_with(".tmp") {
                store.disk.remove(&path)?;
            } else if name.ends_with(".snap") {
                match store.load(name.clone()) {
                    Ok(snapshot) => kept.push(snapshot),
                    Err(error) => {
                        tracing::error!(
                            %group,
                            file = name,
                            %error,
                            "snapshot damaged, moved aside"
                        );
                        store.disk.rename(&path, &dir.join(format!("{name}.damaged")))?;
                        store.damaged.lock().push(path);
                    }
                }
            }
        }
        kept.sort_by_key(|snapshot| snapshot.last);
        *store.kept.lock() = kept;
        Ok(store)
    }

    fn empty(disk: Arc<dyn Disk>, dir: &Path, cluster: &ClusterName, group: GroupId) -> Self {
        let kept = Mutex::new(Vec::new());
        let sending = Mutex::new(None);
        let lack_logged = Mutex::new(None);
        Self {
            disk,
            dir: dir.to_owned(),
            cluster: cluster.clone(),
            group,
            kept,
            sending,
            idle_max: Duration::ZERO,
            lack_logged,
            damaged: Mutex::default(),
        }
    }

    /// Sets how long the store waits for followers that read nothing.
    pub fn with_idle_max(self, idle_max: Duration) -> Self {
        Self { idle_max, ..self }
    }

    pub fn newest(&self) -> Option<Snapshot> {
        self.kept.lock().last().cloned()
    }

    /// The snapshot that ends with this entry, unless it is damaged.
    pub fn find(&self, last: EntryId) -> Option<Snapshot> {
        let kept = self.kept.lock();
        kept.iter().find(|snapshot| snapshot.last == last && !snapshot.is_damaged()).cloned()
    }

    /// The snapshot to send to followers: the one that they read, or else the newest.
    pub fn to_send(&self) -> Option<Snapshot> {
        self.sending().or_else(|| self.newest())
    }

    fn sending(&self) -> Option<Snapshot> {
        let mut sending = self.sending.lock();
        sending.take_if(|(sent, read_at)| sent.is_damaged() || read_at.elapsed() > self.idle_max);
        sending.as_ref().map(|(snapshot, _)| snapshot.clone())
    }

    /// Records that a snapshot is offered to a follower. An offer alone does not keep it for long.
    pub fn mark_offered(&self, snapshot: &Snapshot) {
        let mut sending = self.sending.lock();
        if sending.as_ref().is_none_or(|(sent, _)| sent.last != snapshot.last) {
            *sending = Some((snapshot.clone(), Instant::now()));
        }
    }

    /// The snapshot that a peer reads. Each read prolongs the time for which it is kept.
    pub fn read_by_peer(&self, last: EntryId) -> Option<Snapshot> {
        let mut sending = self.sending.lock();
        if let Some((snapshot, read_at)) =
            sending.as_mut().filter(|(sent, _)| sent.last == last && !sent.is_damaged())
        {
            *read_at = Instant::now();
            return Some(snapshot.clone());
        }
        drop(sending);
        self.find(last)
    }

    /// Records that a follower has the snapshot and reads the log after it.
    pub fn mark_installed(&self) {
        if let Some((_, read_at)) = self.sending.lock().as_mut() {
            *read_at = Instant::now();
        }
    }

    /// Records that all followers have caught up.
    pub fn mark_caught_up(&self) {
        *self.sending.lock() = None;
    }

    /// The entry after which followers need the log, if any does.
    pub fn needed_after(&self) -> Option<u64> {
        self.sending().map(|snapshot| snapshot.last.index)
    }

    /// The last entry that may be purged without making the older of the two files useless.
    pub fn purge_bound(&self) -> Option<u64> {
        let kept = self.kept.lock();
        if kept.len() < KEPT { None } else { kept.first().map(|snapshot| snapshot.last.index) }
    }

    /// Verifies the newest snapshot on the disk. After that, the log may be purged up to its last
    /// entry.
    pub fn verify_newest(&self) -> io::Result<Option<u64>> {
        let Some(newest) = self.newest() else { return Ok(None) };
        self.verify(&newest, &mut |_| {})?;
        Ok(Some(newest.last.index))
    }

    /// Verifies all snapshots. See [`Store::verify`].
    pub fn scrub(&self, pace: &mut dyn FnMut(usize)) {
        let kept = self.kept.lock().clone();
        for snapshot in kept {
            snapshot.file.drop_cache(snapshot.bytes);
            // The damage is recorded.
            let _ = self.verify(&snapshot, pace);
        }
    }

    /// Reads a whole snapshot. `pace` gets the size of each frame in bytes, and may sleep.
    ///
    /// # Errors
    /// If it cannot be read. It then counts as damaged, and is deleted once a newer one is intact.
    pub fn verify(&self, snapshot: &Snapshot, pace: &mut dyn FnMut(usize)) -> io::Result<()> {
        let path = self.dir.join(&snapshot.name);
        let file = match self.disk.open(&path) {
            Ok(file) => Ok(file.into()),
            Err(error)
                if error.kind() == ErrorKind::NotFound && self.find(snapshot.last).is_some() =>
            {
                Err(error)
            }
            Err(_) => Ok(snapshot.file.clone()),
        };
        let verified = file.and_then(Reader::open).and_then(|mut frames| {
            frames.try_for_each(|frame| frame.map(|frame| pace(frame.len())))
        });
        if let Err(error) = &verified
            && !snapshot.is_damaged.swap(true, Relaxed)
        {
            tracing::error!(file = %path.display(), %error, "snapshot damaged, replacing it");
            self.damaged.lock().push(path);
            self.prune(self.kept.lock());
        }
        verified
    }

    /// The files that are damaged, or were replaced for that reason since the last call.
    pub fn take_damaged(&self) -> Vec<PathBuf> {
        let mut paths = std::mem::take(&mut *self.damaged.lock());
        let kept = self.kept.lock();
        let damaged = kept.iter().filter(|snapshot| snapshot.is_damaged());
        paths.extend(damaged.map(|snapshot| self.dir.join(&snapshot.name)));
        paths
    }

    /// Deletes the older snapshot if it ends before this purged entry, so that no log follows it.
    /// Also deletes the damaged ones that a start has moved aside.
    pub fn remove_before(&self, purged: u64) -> io::Result<()> {
        let prefix = format!("{}-", self.group);
        for name in self.disk.list(&self.dir)? {
            if name.starts_with(&prefix) && name.ends_with(".damaged") {
                self.disk.remove(&self.dir.join(name))?;
            }
        }
        let mut kept = self.kept.lock();
        let older = (kept.len() == KEPT && kept[0].last.index < purged).then(|| kept.remove(0));
        drop(kept);
        older.map_or(Ok(()), |older| self.disk.remove(&self.dir.join(older.name)))
    }

    /// Whether the disk has room for the next snapshot, as far as its size is known.
    pub fn has_room(&self) -> bool {
        self.missing_bytes(self.next_bytes()).is_ok_and(|lacking| lacking <= self.spare_bytes())
    }

    /// The next snapshot is slightly larger than the newest one.
    fn next_bytes(&self) -> u64 {
        self.newest().map_or(0, |newest| newest.bytes + newest.bytes / 4)
    }

    /// Size of the file that can be deleted before the next one is complete.
    fn spare_bytes(&self) -> u64 {
        let kept = self.kept.lock();
        kept.first().filter(|_| kept.len() == KEPT).map_or(0, |older| older.bytes)
    }

    /// How much free space is missing if this many bytes are written, and the log must still accept
    /// entries.
    fn missing_bytes(&self, bytes: u64) -> io::Result<u64> {
        Ok(bytes.saturating_add(FREE_BYTES_MIN).saturating_sub(self.disk.free_bytes(&self.dir)?))
    }

    /// Makes room for a snapshot of this size. If that helps, the older of the two files is deleted
    /// early.
    fn make_room(&self, bytes: u64) -> io::Result<()> {
        let lacking = self.missing_bytes(bytes)?;
        if lacking == 0 {
            return Ok(());
        }
        if lacking <= self.spare_bytes() {
            self.verify_newest()?;
            let mut kept = self.kept.lock();
            let older = (kept.len() == KEPT).then(|| kept.remove(0));
            drop(kept);
            return older.map_or(Ok(()), |older| self.disk.remove(&self.dir.join(older.name)));
        }
        Err(self.no_room(lacking))
    }

    fn no_room(&self, lacking: u64) -> io::Error {
        let mut logged = self.lack_logged.lock();
        if logged.is_none_or(|at| at.elapsed() >= LOG_EVERY) {
            *logged = Some(Instant::now());
            tracing::error!(group = %self.group, lacking, "no room on the disk for a snapshot");
        }
        io::Error::new(ErrorKind::StorageFull, "no room on the disk for a snapshot")
    }

    /// Writes a frozen state as a snapshot. It is durable when this returns.
    pub fn create(&self, head: SnapshotHead, frozen: &mut dyn Frozen) -> io::Result<Snapshot> {
        self.write(head, frozen, "build")
    }

    /// Like [`Store::create`], which may still be writing the same state.
    pub fn create_checkpoint(
        &self,
        head: SnapshotHead,
        frozen: &mut dyn Frozen,
    ) -> io::Result<Snapshot> {
        self.write(head, frozen, "checkpoint")
    }

    fn write(
        &self,
        head: SnapshotHead,
        frozen: &mut dyn Frozen,
        what: &str,
    ) -> io::Result<Snapshot> {
        let last: EntryId = head.last.unwrap_or_default().into();
        if let Some(same) = self.find(last) {
            return Ok(same);
        }
        self.make_room(self.next_bytes())?;
        let path = self.temporary(last, what);
        let file = self.disk.create(&path)?;
        let written = (|| {
            let mut writer = Writer::new(file.as_ref(), &head)?;
            frozen.write(&mut |frame| {
                self.make_room(frame.len() as u64)?;
                writer.frame(frame)
            })?;
            writer.finish()
        })();
        if let Err(error) = written {
            // The incomplete file only takes up space. The first error is the one that matters.
            let _ = self.disk.remove(&path);
            return Err(error);
        }
        crate::crash_point!("snapshot.before_rename");
        self.publish(&path, last)
    }

    /// Starts to receive the snapshot that a peer offers.
    ///
    /// # Errors
    /// `StorageFull` if the disk has no room for it, or any other I/O error.
    pub fn begin_receive(&self, offer: &SnapshotOffer) -> io::Result<IncomingSnapshot> {
        let last: EntryId = offer
            .last
            .ok_or_else(|| io::Error::new(ErrorKind::InvalidInput, "the offer has no snapshot"))?
            .into();
        self.make_room(offer.bytes)?;
        let path = self.temporary(last, "arrive");
        let file: Arc<dyn DiskFile> = self.disk.create(&path)?.into();
        Ok(IncomingSnapshot { last, bytes: offer.bytes, received: 0, path, file })
    }

    /// Adds the next chunk to a snapshot.
    ///
    /// # Errors
    /// `StorageFull` if the disk has no more room, or any other I/O error.
    pub fn add(&self, arriving: &mut IncomingSnapshot, chunk: &[u8]) -> io::Result<()> {
        match self.missing_bytes(chunk.len() as u64)? {
            0 => arriving.add(chunk),
            lacking => Err(self.no_room(lacking)),
        }
    }

    /// Deletes an incomplete snapshot.
    pub fn discard(&self, arriving: IncomingSnapshot) {
        if let Err(error) = self.disk.remove(&arriving.path) {
            tracing::warn!(group = %self.group, %error, "failed to remove an incomplete snapshot");
        }
    }

    /// Verifies a received snapshot and adds it to the store. It is durable when this returns.
    pub fn finish_receive(&self, arriving: IncomingSnapshot) -> io::Result<Snapshot> {
        let checked =
            verify(arriving.file.clone()).and_then(|head| self.check_head(&head, arriving.last));
        if let Err(error) = checked {
            let _ = self.disk.remove(&arriving.path);
            return Err(error);
        }
        arriving.file.sync_all()?;
        crate::crash_point!("snapshot.before_install_rename");
        self.publish(&arriving.path, arriving.last)
    }

    fn publish(&self, temporary: &Path, last: EntryId) -> io::Result<Snapshot> {
        let name = self.name(last);
        self.disk.rename(temporary, &self.dir.join(&name))?;
        self.disk.sync_dir(&self.dir)?;
        let snapshot = self.load_head(name)?;
        let mut kept = self.kept.lock();
        kept.retain(|other| other.last != last);
        kept.push(snapshot.clone());
        kept.sort_by_key(|snapshot| snapshot.last);
        self.prune(kept);
        Ok(snapshot)
    }

    /// Deletes damaged snapshots other than the newest, and the oldest beyond [`KEPT`].
    fn prune(&self, mut kept: MutexGuard<'_, Vec<Snapshot>>) {
        let damaged =
            |kept: &[Snapshot]| kept.split_last()?.1.iter().position(Snapshot::is_damaged);
        let mut pruned = Vec::new();
        while let Some(at) = damaged(&kept).or((kept.len() > KEPT).then_some(0)) {
            pruned.push(kept.remove(at));
        }
        // The node's status reads the list, and must not wait for the disk.
        drop(kept);
        for old in pruned {
            if let Err(error) = self.disk.remove(&self.dir.join(&old.name)) {
                tracing::warn!(
                    group = %self.group,
                    file = old.name,
                    %error,
                    "failed to remove an old snapshot"
                );
            }
        }
    }

    fn load(&self, name: String) -> io::Result<Snapshot> {
        let file: Arc<dyn DiskFile> = self.disk.open(&self.dir.join(&name))?.into();
        verify(file)?;
        self.load_head(name)
    }

    fn load_head(&self, name: String) -> io::Result<Snapshot> {
        let file: Arc<dyn DiskFile> = self.disk.open(&self.dir.join(&name))?.into();
        let bytes = file.size()?;
        let head = Reader::open(file.clone())?.head().clone();
        let last: EntryId = head.last.unwrap_or_default().into();
        self.check_head(&head, last)?;
        Ok(Snapshot { head, last, bytes, name, file, is_damaged: Arc::default() })
    }

    fn check_head(&self, head: &SnapshotHead, last: EntryId) -> io::Result<()> {
        let of_this_group = head.cluster == self.cluster.0 && head.group == self.group.0;
        if !of_this_group || EntryId::from(head.last.unwrap_or_default()) != last {
            return Err(io::Error::new(
                ErrorKind::InvalidData,
                "the snapshot belongs to another group, cluster or index",
            ));
        }
        Ok(())
    }

    fn name(&self, last: EntryId) -> String {
        format!("{}-{:020}-{}-{}.snap", self.group, last.index, last.term, last.node)
    }

    fn temporary(&self, last: EntryId, what: &str) -> PathBuf {
        self.dir.join(format!("{}-{:020}.{what}.tmp", self.group, last.index))
    }
}
