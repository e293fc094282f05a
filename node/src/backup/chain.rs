//! Creating a backup, and extending it with newer log entries.

use std::collections::BTreeMap;
use std::io;
use std::ops::Range;
use std::sync::Arc;

use anyhow::{Context, anyhow, ensure};
use boxoffice_cluster_config::groups::GroupCounts;
use boxoffice_cluster_config::ids::{ClusterId, ClusterName, GroupId};
use boxoffice_ledger::ids::BackupId;
use boxoffice_macros::async_trait;
use boxoffice_raft::group::Group;
use boxoffice_raft::log::Entry;
use boxoffice_raft::storage::history::{Base, History};
use boxoffice_raft::time::stamp::{Stamp, is_ahead};
use prost::Message;

use super::format::{
    BaseNote, End, Entries, Head, Logged, Manifest, ObjectNote, Part, Round, VERSION, name, time_of,
};
use super::reading::{Stored, next_head};
use super::seal::{self, Sealed};
use super::status::{Running, SharedStatus};
use super::target::{Target, Throttle, is_outage, run_in_background};

/// Maximum size of the entries in a round, and in one frame of it.
const ROUND_BYTES: usize = 16 * 1024 * 1024;
const FRAME_BYTES: usize = 1024 * 1024;

/// The cluster that a backup belongs to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClusterInfo {
    pub cluster: ClusterName,
    pub cluster_id: ClusterId,
    /// Fingerprint of the cluster's secret.
    pub secret: Vec<u8>,
    /// The incarnation of the cluster.
    pub incarnation: u64,
    pub counts: GroupCounts,
    /// Whether the backup is made from the data directories of stopped nodes.
    pub is_offline: bool,
}

/// The state that a history starts with.
pub struct Snapshot {
    /// The last entry that it includes.
    pub index: u64,
    pub incarnation: u64,
    pub digest: u128,
    /// The stamp of the last batch that it includes.
    pub stamp: Stamp,
    /// Reading them blocks.
    pub frames: Box<dyn Iterator<Item = io::Result<Vec<u8>>> + Send>,
}

/// The snapshots and the log of a group, on this node or another.
#[async_trait]
pub trait Source: Send + Sync {
    /// The newest snapshot. `None`: the history starts with an empty state.
    async fn snapshot(&self) -> io::Result<Option<Snapshot>>;

    /// As [`History::entries`].
    async fn log(&self, range: Range<u64>, bytes_max: usize) -> io::Result<Vec<Entry>>;
}

#[async_trait]
impl Source for History {
    async fn snapshot(&self) -> io::Result<Option<Snapshot>> {
        let Some(base) = self.base() else { return Ok(None) };
        let Base { last, stamp, incarnation, digest, .. } = base;
        // The file stays readable as long as `base` exists.
        let frames = base.frames()?.chain(std::iter::once(base).filter_map(|_| None));
        Ok(Some(Snapshot {
            index: last.index,
            incarnation,
            digest,
            stamp,
            frames: Box::new(frames),
        }))
    }

    async fn log(&self, range: Range<u64>, bytes_max: usize) -> io::Result<Vec<Entry>> {
        self.entries(range, bytes_max)
    }
}

#[async_trait]
impl Source for Group {
    /// Takes a new one. A quiet group takes none by itself, and its old snapshot and its log still
    /// have the people who were erased since.
    async fn snapshot(&self) -> io::Result<Option<Snapshot>> {
        if let Err(error) = self.snapshot_now().await {
            tracing::warn!(
                group = %self.id(),
                %error,
                "failed to take a snapshot for the backup, using the previous one"
            );
        }
        self.history().snapshot().await
    }

    async fn log(&self, range: Range<u64>, bytes_max: usize) -> io::Result<Vec<Entry>> {
        self.history().entries(range, bytes_max)
    }
}

/// A group's history up to an applied entry.
pub struct GroupHistory {
    pub history: Arc<dyn Source>,
    /// Index of that entry.
    pub end: u64,
    /// Digest of the state after that entry, if the node still has it.
    pub digest: Option<u128>,
}

/// The histories of all groups. They have every entry stamped up to `until_us`, and maybe some
/// later ones.
pub struct Cut {
    /// In microseconds since the Unix epoch.
    pub until_us: u64,
    /// Cluster time after the ends of all groups were known.
    pub read_us: u64,
    pub groups: BTreeMap<GroupId, GroupHistory>,
}

/// A backup that can be extended.
pub struct Chain {
    pub backup: BackupId,
    /// When the backup was started, in microseconds since the Unix epoch. The time in its id is
    /// later if clocks were ever ahead.
    began_us: u64,
    head: Head,
    /// Whether the last round may have entries that are stamped after its end. A restore applies
    /// those only if the backup gets a later end, and a late write can undo an end that only the
    /// head has. So another round must follow, even without entries.
    has_later_entries: bool,
    /// Rate limit for reading entries, and for compressing them.
    mib_per_second: u32,
}

/// The context of an error that no retry ends. Only a full backup helps.
#[derive(Debug, thiserror::Error)]
#[error("the backup cannot be continued")]
pub struct Broken;

/// Marks the error of a read as [`Broken`], unless the storage has failed.
fn broken_unless_outage(error: anyhow::Error) -> anyhow::Error {
    if is_outage(&error) { error } else { error.context(Broken) }
}

/// How snapshots are read.
#[derive(Clone)]
pub struct Reading {
    /// Gets the progress.
    pub standing: Arc<SharedStatus>,
    /// Rate limit in MiB per second, for snapshots and for entries.
    pub mib_per_second: u32,
}

/// Makes a full backup: the newest snapshot of each group, and the log up to the cut. The backup
/// exists once this returns.
///
/// # Errors
/// When something cannot be read or written. Then there is no such backup.
pub async fn make(
    target: &Target,
    about: &ClusterInfo,
    backup: BackupId,
    cut: &Cut,
    reading: &Reading,
) -> anyhow::Result<Chain> {
    let mut pending = begin(target, about, backup, cut, reading).await?;
    pending.fill(target, cut, true).await?;
    pending.complete(target).await
}

/// A full backup that does not exist yet, because its manifest is missing.
pub struct PendingBackup {
    chain: Chain,
    manifest: Manifest,
}

impl PendingBackup {
    /// Adds the log up to this cut, and notes the join lists. `is_sound`: all invariants hold.
    pub async fn fill(&mut self, target: &Target, cut: &Cut, is_sound: bool) -> anyhow::Result<()> {
        self.manifest.is_suspect = !is_sound;
        let mut pace = Throttle::new(u32::MAX);
        for name in super::lists::stored(target, self.chain.backup).await? {
            let hash = target.hash(&name, &mut pace).await?;
            self.manifest.join_lists.push(ObjectNote { name, hash });
        }
        self.chain.add(target, cut).await
    }

    /// Writes the manifest.
    ///
    /// # Errors
    /// When the write fails. The manifest may still arrive at any later time.
    pub async fn complete(self, target: &Target) -> anyhow::Result<Chain> {
        target.put_message(&name::manifest(self.chain.backup), &self.manifest).await?;
        Ok(self.chain)
    }
}

/// Starts a full backup: copies the snapshots, which can take long, and the first part of the log.
pub async fn begin(
    target: &Target,
    about: &ClusterInfo,
    backup: BackupId,
    cut: &Cut,
    reading: &Reading,
) -> anyhow::Result<PendingBackup> {
    let groups = cut.groups.len() as u32;
    reading
        .standing
        .change(|now| now.running = Some(Running { backup, groups_done: 0, groups, bytes: 0 }));
    let mut bases = Vec::new();
    for (group, reach) in &cut.groups {
        let base = reach
            .history
            .snapshot()
            .await
            .with_context(|| format!("cannot read the snapshot of {group}"))?;
        bases.push(match base {
            Some(base) => {
                ensure!(
                    base.incarnation == about.incarnation,
                    "group {group} belongs to another incarnation of the cluster"
                );
                put_base(target, backup, *group, base, cut, reading).await?
            }
            None => BaseNote { group: group.0, ..BaseNote::default() },
        });
        reading
            .standing
            .change(|now| now.running.iter_mut().for_each(|running| running.groups_done += 1));
    }

    let head = Head {
        version: VERSION,
        bytes: bases.iter().map(|base| base.bytes).sum(),
        ends: bases.iter().map(|base| End { group: base.group, index: base.index }).collect(),
        ..Head::default()
    };
    let mut chain = Chain::at(backup, cut.read_us, head, reading.mib_per_second);
    chain.add_round(target, cut, 0).await?;
    let manifest = Manifest {
        version: VERSION,
        backup: backup.to_string(),
        cluster: about.cluster.0.clone(),
        incarnation: about.incarnation,
        event_groups: about.counts.events,
        user_groups: about.counts.users,
        began_us: cut.read_us,
        program: env!("CARGO_PKG_VERSION").into(),
        bases,
        first_round: chain.head.hash.clone(),
        cluster_id: about.cluster_id.to_wire(),
        secret: about.secret.clone(),
        is_suspect: false,
        is_offline: about.is_offline,
        join_lists: Vec::new(),
    };
    Ok(PendingBackup { chain, manifest })
}

async fn put_base(
    target: &Target,
    backup: BackupId,
    group: GroupId,
    base: Snapshot,
    cut: &Cut,
    reading: &Reading,
) -> anyhow::Result<BaseNote> {
    let index = base.index;
    let stamp = base.stamp;
    let digest = base.digest.to_le_bytes().to_vec();
    let at_us = time_of(stamp, cut.until_us, cut.read_us);
    let reading = reading.clone();
    let fill = move |writer: &mut seal::ObjectWriter<'_>| {
        let mut pace = Throttle::new(reading.mib_per_second);
        for frame in base.frames {
            let frame = frame?;
            writer.frame(&frame)?;
            reading.standing.read(frame.len());
            std::thread::sleep(pace.throttle(frame.len()));
        }
        Ok(())
    };
    let Sealed { bytes, hash } = target.upload(&name::snapshot(backup, group.0), fill).await?;
    Ok(BaseNote {
        group: group.0,
        index,
        at_us,
        digest,
        hash: hash.to_vec(),
        bytes,
        stamp: Some(stamp),
    })
}

impl Chain {
    fn at(backup: BackupId, began_us: u64, head: Head, mib_per_second: u32) -> Self {
        Self { backup, began_us, head, has_later_entries: true, mib_per_second }
    }

    /// Opens an existing backup to extend it; `None` if it belongs to another cluster, has an older
    /// format, or the secret has changed.
    ///
    /// # Errors
    /// When it cannot be read or is damaged.
    pub async fn resume(
        target: &Target,
        about: &ClusterInfo,
        backup: BackupId,
        mib_per_second: u32,
    ) -> anyhow::Result<Option<Self>> {
        let stored = Stored::open(target, backup).await.and_then(Stored::with_known_end);
        let stored = stored.map_err(broken_unless_outage)?;
        let fits = stored.cluster_info() == *about && stored.manifest.version == VERSION;
        Ok(fits.then(|| Self::at(backup, stored.manifest.began_us, stored.head, mib_per_second)))
    }

    /// The time up to which the backup is complete, in microseconds since the Unix epoch.
    pub fn until_us(&self) -> u64 {
        self.head.until_us
    }

    /// Whether a new full backup must replace this one: it is `every_us` old, or has times from
    /// clocks that were ahead.
    pub fn is_outdated(&self, now_us: u64, every_us: u64) -> bool {
        now_us >= self.began_us.saturating_add(every_us)
            || is_ahead(self.began_us.max(self.head.until_us), now_us)
    }

    /// Size of all objects except images.
    pub fn bytes(&self) -> u64 {
        self.head.bytes
    }

    /// The last entry of each group that the backup has, by group.
    pub fn ends(&self) -> Vec<(u32, u64)> {
        self.head.ends.iter().map(|end| (end.group, end.index)).collect()
    }

    /// The first entry of a group that the backup does not have yet.
    fn next(&self, group: GroupId) -> anyhow::Result<u64> {
        let end = self.head.ends.iter().find(|end| end.group == group.0);
        let lacking = || anyhow!("{} has no group {group}", self.backup).context(Broken);
        Ok(end.ok_or_else(lacking)?.index + 1)
    }

    fn lacks_round(&self, cut: &Cut) -> anyhow::Result<bool> {
        for (group, reach) in &cut.groups {
            if self.next(*group)? <= reach.end {
                return Ok(true);
            }
        }
        Ok(self.has_later_entries && self.head.until_us < cut.until_us)
    }

    /// Adds everything up to the cut.
    ///
    /// # Errors
    /// When a read or a write fails. What the backup has stays valid.
    pub async fn add(&mut self, target: &Target, cut: &Cut) -> anyhow::Result<()> {
        while self.lacks_round(cut)? {
            self.add_round(target, cut, self.head.round + 1).await?;
        }
        if self.head.until_us < cut.until_us {
            self.head.until_us = cut.until_us;
            self.put_head(target).await?;
        }
        Ok(())
    }

    /// If another leader has written this round first, the chain takes that one.
    async fn add_round(&mut self, target: &Target, cut: &Cut, number: u64) -> anyhow::Result<()> {
        let (round, frames) = self.collect(cut, number).await?;
        let place = name::round(self.backup, number);
        let named = place.clone();
        let key = target.key().cloned();
        let first = round.encode_to_vec();
        let mut pace = Throttle::new(self.mib_per_second);
        let seal = move || {
            let frames = frames.into_iter().map(|entries| {
                let frame = entries.encode_to_vec();
                std::thread::sleep(pace.throttle(frame.len()));
                frame
            });
            seal::object(&named, key.as_ref(), std::iter::once(first).chain(frames))
        };
        let (bytes, _) =
            run_in_background(seal)?.await.context("the backup thread stopped unexpectedly")??;
        if target.create(&place, bytes.clone()).await? {
            self.head = self.head.after(&round, &bytes);
            self.has_later_entries = !round.parts.is_empty();
        } else {
            let taken = next_head(target, self.backup, &self.head, number).await;
            let pending = || anyhow!("another write of {place} may still arrive").context(Broken);
            self.head = taken.map_err(broken_unless_outage)?.ok_or_else(pending)?;
            self.has_later_entries = true;
        }
        self.put_head(target).await
    }

    /// Reads the entries of the next round.
    async fn collect(&self, cut: &Cut, number: u64) -> anyhow::Result<(Round, Vec<Entries>)> {
        let mut parts = Vec::new();
        let mut frames = Vec::new();
        let mut room = ROUND_BYTES;
        let mut whole = true;
        let mut pace = Throttle::new(self.mib_per_second);
        for (group, reach) in &cut.groups {
            let first = self.next(*group)?;
            let mut next = first;
            while next <= reach.end && room > 0 {
                let entries = reach
                    .history
                    .log(next..reach.end + 1, FRAME_BYTES.min(room))
                    .await
                    .map_err(unreadable_log)?;
                let Some(last) = entries.last() else { break };
                next = last.id.index + 1;
                let bytes = entries.iter().map(|entry| entry.payload.len()).sum();
                room = room.saturating_sub(bytes);
                let entries = entries.into_iter().map(|entry| {
                    let id = entry.id;
                    Logged { index: id.index, term: id.term, payload: entry.payload }
                });
                frames.push(Entries { group: group.0, entries: entries.collect() });
                tokio::time::sleep(pace.throttle(bytes)).await;
            }
            whole &= next > reach.end;
            if next > first {
                let digest = reach
                    .digest
                    .filter(|_| next > reach.end)
                    .map(|digest| digest.to_le_bytes().to_vec());
                parts.push(Part {
                    group: group.0,
                    first,
                    last: next - 1,
                    digest: digest.unwrap_or_default(),
                });
            }
        }

        let until_us =
            if whole { cut.until_us.max(self.head.until_us) } else { self.head.until_us };
        Ok((
            Round {
                number,
                previous: self.head.hash.clone(),
                until_us,
                parts,
                read_us: cut.read_us,
            },
            frames,
        ))
    }

    async fn put_head(&self, target: &Target) -> anyhow::Result<()> {
        target.put_message(&name::head(self.backup), &self.head).await
    }
}

fn unreadable_log(error: io::Error) -> anyhow::Error {
    let is_purged = error.kind() == io::ErrorKind::NotFound;
    let error = anyhow::Error::new(error).context("cannot read the log");
    if is_purged { error.context(Broken) } else { error }
}
