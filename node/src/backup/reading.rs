//! Reads manifests and rounds from a target. Each object is checked against the hash that refers to it.

use anyhow::{Context, bail, ensure};
use boxoffice_cluster_config::groups::GroupCounts;
use boxoffice_cluster_config::ids::{ClusterId, ClusterName};
use boxoffice_ledger::ids::BackupId;
use bytes::Bytes;
use prost::Message;

use super::chain::ClusterInfo;
use super::format::{BaseNote, Entries, Head, Manifest, Round, VERSION, name};
use super::seal::ObjectReader;
use super::target::Target;

/// A backup at a target.
pub struct Stored {
    pub backup: BackupId,
    pub cluster_id: ClusterId,
    pub manifest: Manifest,
    pub head: Head,
}

/// A backup in a list, which may be damaged or unreadable.
pub struct Listed {
    pub backup: BackupId,
    /// The backup, or why it cannot be opened.
    pub stored: anyhow::Result<Stored>,
}

impl Stored {
    /// Opens a backup.
    ///
    /// # Errors
    /// When it does not exist, is damaged or has another version.
    pub async fn open(target: &Target, backup: BackupId) -> anyhow::Result<Self> {
        let manifest: Manifest = read_one(target, &name::manifest(backup)).await?;
        let version = manifest.version;
        ensure!(
            version == VERSION,
            "{backup} has format {version}, but this version supports only format {VERSION}: restore it with the version that created it"
        );
        ensure!(manifest.backup == backup.to_string(), "the manifest of {backup} belongs to {}", manifest.backup);
        let cluster_id = target.cluster_id();
        ensure!(manifest.cluster_id == cluster_id.to_wire(), "{backup} is in the folder of cluster {cluster_id}, but belongs to another");
        let stored = Self { backup, cluster_id, manifest, head: read_one(target, &name::head(backup)).await? };
        let groups = stored.counts().all().map(|group| group.0);
        ensure!(groups.eq(stored.manifest.bases.iter().map(|base| base.group)), "the manifest of {backup} does not list all groups");
        Ok(stored)
    }

    /// The newest backup that can restore the state at a time: one that begins before it. `None` = the newest backup.
    ///
    /// # Errors
    /// When there is none, or a suitable one cannot be read. An older one is never used silently.
    pub async fn newest(target: &Target, until_us: Option<u64>) -> anyhow::Result<Self> {
        for backup in target.backups().await?.into_iter().rev() {
            if !target.has(&name::manifest(backup)).await? {
                continue;
            }
            let stored =
                Self::open(target, backup).await.with_context(|| format!("cannot read {backup}; to use another one, give its id"))?;
            if until_us.is_none_or(|until_us| stored.begins_us() <= until_us) {
                return Ok(stored);
            }
        }
        bail!("no backup at {} starts early enough", target.location())
    }

    /// The cluster that it belongs to.
    pub fn cluster_info(&self) -> ClusterInfo {
        let (cluster, secret) = (ClusterName(self.manifest.cluster.clone()), self.manifest.secret.clone());
        ClusterInfo { cluster, cluster_id: self.cluster_id, secret, incarnation: self.manifest.incarnation, counts: self.counts() }
    }

    pub fn counts(&self) -> GroupCounts {
        GroupCounts { events: self.manifest.event_groups, users: self.manifest.user_groups }
    }

    /// The earliest time that can be restored: that of the latest snapshot.
    pub fn begins_us(&self) -> u64 {
        self.manifest.bases.iter().map(|base| base.at_us).max().unwrap_or_default()
    }

    /// The snapshot of a group; `None` if the group begins empty.
    ///
    /// # Errors
    /// When it is missing or damaged.
    pub async fn base(&self, target: &Target, base: &BaseNote) -> anyhow::Result<Option<Bytes>> {
        if base.index == 0 {
            return Ok(None);
        }
        let place = name::snapshot(self.backup, base.group);
        let bytes = target.get(&place).await?.with_context(|| format!("{place} is missing"))?;
        ensure!(blake3::hash(&bytes).as_bytes()[..] == base.hash, "{place} is damaged: its hash does not match");
        Ok(Some(bytes))
    }

    /// The rounds in order.
    pub fn rounds(&self) -> Rounds<'_> {
        Rounds { stored: self, number: 0, previous: Vec::new() }
    }
}

/// See [`Stored::rounds`].
pub struct Rounds<'a> {
    stored: &'a Stored,
    number: u64,
    previous: Vec<u8>,
}

impl Rounds<'_> {
    /// The next round; `None` after the last one.
    ///
    /// # Errors
    /// When it is missing or damaged.
    pub async fn next(&mut self, target: &Target) -> anyhow::Result<Option<(Round, Vec<Entries>)>> {
        let Stored { backup, manifest, head, .. } = self.stored;
        if self.number > head.round {
            return Ok(None);
        }
        let place = name::round(*backup, self.number);
        let bytes = target.get(&place).await?.with_context(|| format!("{place} is missing"))?;
        let hash = blake3::hash(&bytes).as_bytes().to_vec();
        let named = (self.number > 0 || hash == manifest.first_round) && (self.number < head.round || hash == head.hash);
        ensure!(named, "{place} is damaged: its hash does not match");
        let (round, entries) = read_round(target, *backup, self.number, &bytes)?;
        ensure!(round.previous == self.previous, "{place} does not follow the previous round, which was changed");
        (self.previous, self.number) = (hash, self.number + 1);
        Ok(Some((round, entries)))
    }
}

/// All backups of a cluster, oldest first. One without a manifest is incomplete, and is left out.
pub async fn list(target: &Target) -> anyhow::Result<Vec<Listed>> {
    let mut found = Vec::new();
    for backup in target.backups().await? {
        if target.has(&name::manifest(backup)).await? {
            found.push(Listed { backup, stored: Stored::open(target, backup).await });
        }
    }
    Ok(found)
}

/// Decodes a round.
///
/// # Errors
/// When it is damaged.
pub fn read_round(target: &Target, backup: BackupId, number: u64, bytes: &[u8]) -> anyhow::Result<(Round, Vec<Entries>)> {
    let place = name::round(backup, number);
    let mut frames = ObjectReader::open(&place, bytes, target.key())?;
    let first = frames.next().with_context(|| format!("{place} is empty"))??;
    let round = Round::decode(first.as_slice()).with_context(|| format!("{place} is damaged"))?;
    ensure!(round.number == number, "{place} contains round {}", round.number);
    let read = |frame: std::io::Result<Vec<u8>>| Entries::decode(Bytes::from(frame?)).with_context(|| format!("{place} is damaged"));
    Ok((round, frames.map(read).collect::<anyhow::Result<_>>()?))
}

async fn read_one<M: Message + Default>(target: &Target, place: &str) -> anyhow::Result<M> {
    let bytes = target.get(place).await?.with_context(|| format!("{place} is missing"))?;
    let mut frames = ObjectReader::open(place, &bytes, target.key())?;
    let frame = frames.next().with_context(|| format!("{place} is empty"))??;
    ensure!(frames.next().is_none(), "{place} is damaged: unexpected data at the end");
    M::decode(frame.as_slice()).with_context(|| format!("{place} is damaged"))
}
