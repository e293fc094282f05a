//! Reads manifests and rounds from a target. Each object is checked against the hash that refers to
//! it.

use std::collections::BTreeSet;

use anyhow::{Context, bail, ensure};
use boxoffice_cluster_config::groups::GroupCounts;
use boxoffice_cluster_config::ids::{ClusterId, ClusterName, GroupId};
use boxoffice_ledger::ids::BackupId;
use boxoffice_raft::time::stamp::is_ahead;
use bytes::Bytes;
use prost::Message;

use super::chain::ClusterInfo;
use super::format::{
    BaseNote, Damage, Entries, Head, Manifest, OLDEST_VERSION, Round, VERSION, name,
};
use super::restore::format_time;
use super::seal::ObjectReader;
use super::target::{Target, is_outage};

/// A backup at a target.
pub struct Stored {
    pub backup: BackupId,
    pub cluster_id: ClusterId,
    pub manifest: Manifest,
    /// The stored head, advanced over the rounds that follow it.
    pub head: Head,
    /// Why the head or a round after it cannot be read. `head` then sets no end, and only the
    /// rounds tell how far the backup reaches.
    head_damage: Option<anyhow::Error>,
}

/// A backup in a list, which may be damaged or unreadable.
pub struct Listed {
    pub backup: BackupId,
    /// The backup, or why it cannot be opened.
    pub stored: anyhow::Result<Stored>,
    /// What the last check by a node has found.
    pub damage: Option<String>,
}

impl Stored {
    /// Opens a backup.
    ///
    /// # Errors
    /// When it does not exist, its manifest is damaged, or this version cannot read its format.
    pub async fn open(target: &Target, backup: BackupId) -> anyhow::Result<Self> {
        let manifest: Manifest = read_one(target, &name::manifest(backup)).await?;
        let version = manifest.version;
        let program = &manifest.program;
        ensure!(
            version <= VERSION,
            "{backup} has format {version}, which is too new for this version: install \
             {program} or newer"
        );
        ensure!(
            version >= OLDEST_VERSION,
            "{backup} has format {version}, which is too old for this version: restore it \
             with {program}"
        );
        ensure!(
            manifest.backup == backup.to_string(),
            "the manifest of {backup} belongs to {}",
            manifest.backup
        );
        let cluster_id = target.cluster_id();
        ensure!(
            manifest.cluster_id == cluster_id.to_wire(),
            "{backup} is in the folder of cluster {cluster_id}, but belongs to another"
        );
        let (head, head_damage) = read_head(target, backup).await;
        let stored = Self { backup, cluster_id, manifest, head, head_damage };
        let listed: Vec<GroupId> =
            stored.manifest.bases.iter().map(|base| GroupId(base.group)).collect();
        if let Some(missing) = stored.counts().all().find(|group| !listed.contains(group)) {
            bail!("{backup} lacks group {missing}, so it cannot be restored");
        }
        ensure!(
            stored.counts().all().eq(listed),
            "the manifest of {backup} is damaged: it lists other groups than the cluster had"
        );
        Ok(stored)
    }

    /// The backup with the newest state, among those that begin before `until_us`. That is not
    /// always the one with the highest id: a deposed leader may complete a backup that nobody
    /// extends.
    ///
    /// # Errors
    /// When there is none, or a suitable one cannot be read. An older one is never used silently.
    pub async fn newest(target: &Target, until_us: Option<u64>) -> anyhow::Result<Self> {
        let mut best = Self::last_beginning_before(target, until_us).await?;
        // An operator has just made an offline backup, in order to restore it.
        if best.manifest.is_offline || best.head_damage.is_some() {
            return Ok(best);
        }
        for Listed { stored, damage, .. } in list(target).await?.into_iter().rev() {
            if let Ok(other) = stored
                && damage.is_none()
                && !other.manifest.is_offline
                && until_us.is_none_or(|until_us| other.begins_us() <= until_us)
                && other.extent() > best.extent()
            {
                best = other;
            }
        }
        Ok(best)
    }

    /// How far the backup reaches. The number of entries comes first, because clocks can be wrong.
    fn extent(&self) -> (u64, u64) {
        (self.head.ends.iter().map(|end| end.index).sum(), self.head.until_us)
    }

    async fn last_beginning_before(target: &Target, until_us: Option<u64>) -> anyhow::Result<Self> {
        let mut later_end_us = u64::MAX;
        for backup in target.backups().await?.into_iter().rev() {
            if !target.has(&name::manifest(backup)).await? {
                continue;
            }
            let stored = match Self::open(target, backup).await {
                // An older backup reaches up to the time when this one was made.
                Err(_)
                    if until_us.is_some_and(|until_us| until_us / 1000 < backup.made_at_ms()) =>
                {
                    continue;
                }
                opened => opened.with_context(|| {
                    format!("cannot read {backup}; to use another one, give its id")
                })?,
            };
            if until_us.is_none_or(|until_us| stored.begins_us() <= until_us) {
                ensure!(
                    !is_ahead(stored.head.until_us, later_end_us),
                    "{backup} ended while clocks were ahead, and lacks what happened after that: \
                     choose a later time, or give its id"
                );
                return Ok(stored);
            }
            later_end_us = later_end_us.min(stored.head.until_us);
        }
        bail!("no backup at {} starts early enough", target.location())
    }

    /// The cluster that it belongs to.
    pub fn cluster_info(&self) -> ClusterInfo {
        let cluster = ClusterName(self.manifest.cluster.clone());
        let secret = self.manifest.secret.clone();
        ClusterInfo {
            is_offline: self.manifest.is_offline,
            cluster,
            cluster_id: self.cluster_id,
            secret,
            incarnation: self.manifest.incarnation,
            counts: self.counts(),
        }
    }

    pub fn counts(&self) -> GroupCounts {
        GroupCounts { events: self.manifest.event_groups, users: self.manifest.user_groups }
    }

    /// # Errors
    /// When its head is damaged, or a round after it.
    pub fn with_known_end(mut self) -> anyhow::Result<Self> {
        self.head_damage.take().map_or(Ok(self), Err)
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
        ensure!(
            blake3::hash(&bytes).as_bytes()[..] == base.hash,
            "{place} is damaged: its hash does not match"
        );
        Ok(Some(bytes))
    }

    /// Reads the rounds. Damage after `until_us` does not matter. Reports its progress to `report`.
    ///
    /// # Errors
    /// When a round that is needed is missing or damaged. The error names the last time that can be
    /// restored.
    pub async fn rounds(
        &self,
        target: &Target,
        until_us: u64,
        report: &mut dyn FnMut(String),
    ) -> anyhow::Result<Vec<StoredRound>> {
        let mut rounds = Vec::new();
        let Err(error) = self.read_rounds(target, &mut rounds, report).await else {
            return Ok(rounds);
        };
        let damage = format!("{:#}", self.head_damage.as_ref().unwrap_or(&error));
        let Some(good_us) = rounds
            .last()
            .map(|round| round.until_us)
            .filter(|good_us| *good_us >= self.begins_us())
        else {
            bail!("{damage}; choose an older backup with --backup");
        };
        let good = format_time(good_us);
        ensure!(
            until_us <= good_us && until_us < self.head.until_us,
            "{damage}; the last good time can be restored with --until {good}"
        );
        report(format!("{damage}; this restore does not need it"));
        Ok(rounds)
    }

    /// Reads all rounds, and checks that each follows the one before. After an error, `rounds` has
    /// those that are good.
    async fn read_rounds(
        &self,
        target: &Target,
        rounds: &mut Vec<StoredRound>,
        report: &mut dyn FnMut(String),
    ) -> anyhow::Result<()> {
        let Self { backup, manifest, head, .. } = self;
        let mut previous = Vec::new();
        for number in 0..=head.round {
            let place = name::round(*backup, number);
            let bytes = target.get(&place).await?.with_context(|| format!("{place} is missing"))?;
            let hash = blake3::hash(&bytes).as_bytes().to_vec();
            let named = (number > 0 || hash == manifest.first_round)
                && (number < head.round || hash == head.hash);
            ensure!(named, "{place} is damaged: its hash does not match");
            let (round, frames) = read_round(target, *backup, number, &bytes)?;
            if round.previous != previous {
                rounds.pop();
                bail!("{place} does not follow the previous round, which was changed");
            }
            let groups: BTreeSet<GroupId> = round
                .parts
                .iter()
                .map(|part| part.group)
                .chain(frames.iter().map(|entries| entries.group))
                .map(GroupId)
                .collect();
            ensure!(
                groups.iter().all(|group| self.counts().kind(*group).is_some()),
                "{place} has a group that the cluster did not have"
            );
            rounds.push(StoredRound { number, until_us: round.until_us, groups, bytes });
            previous = hash;
            if number.is_multiple_of(100) || number == head.round {
                report(if self.head_damage.is_some() {
                    format!("round {number}")
                } else {
                    format!("round {number} of {}", head.round)
                });
            }
        }
        Ok(())
    }
}

/// A round that was checked, still compressed. [`read_round`] decodes it.
pub struct StoredRound {
    pub number: u64,
    /// With this round, the log is complete up to this time.
    until_us: u64,
    /// The groups that have entries in it.
    pub groups: BTreeSet<GroupId>,
    pub bytes: Bytes,
}

/// All backups of a cluster, oldest first. Incomplete ones are left out.
pub async fn list(target: &Target) -> anyhow::Result<Vec<Listed>> {
    let mut found = Vec::new();
    let Some(last) = target.last_complete().await? else { return Ok(found) };
    for backup in target.backups().await? {
        if target.is_complete(backup, last).await? {
            let stored = Stored::open(target, backup).await.and_then(Stored::with_known_end);
            let damage = known_damage(target, backup).await.unwrap_or_default();
            found.push(Listed { backup, stored, damage });
        }
    }
    Ok(found)
}

/// What the last check of a backup has found. A check with another key does not count.
///
/// # Errors
/// When the target fails.
pub async fn known_damage(target: &Target, backup: BackupId) -> anyhow::Result<Option<String>> {
    match read_one::<Damage>(target, &name::damage(backup)).await {
        Err(error) if is_outage(&error) => Err(error),
        read => Ok(read.ok().map(|damage| damage.why)),
    }
}

/// The head after the last round, or else one that reaches up to the damage, and the damage.
async fn read_head(target: &Target, backup: BackupId) -> (Head, Option<anyhow::Error>) {
    let without_end = |round| Head { round, until_us: u64::MAX, ..Head::default() };
    let mut head: Head = match read_one(target, &name::head(backup)).await {
        Ok(head) => head,
        Err(error) => return (without_end(u64::MAX), Some(error)),
    };
    loop {
        let number = head.round.saturating_add(1);
        match next_head(target, backup, &head, number).await {
            Ok(Some(next)) => head = next,
            Ok(None) => return (head, None),
            Err(error) => return (without_end(number), Some(error)),
        }
    }
}

/// The head after the round with this number; `None` if there is no such round.
///
/// # Errors
/// When the round cannot be read, or does not follow `head`.
pub(super) async fn next_head(
    target: &Target,
    backup: BackupId,
    head: &Head,
    number: u64,
) -> anyhow::Result<Option<Head>> {
    let place = name::round(backup, number);
    let Some(bytes) = target.get(&place).await? else { return Ok(None) };
    let (round, _) = read_round(target, backup, number, &bytes)?;
    ensure!(round.previous == head.hash, "{place} does not follow the previous round");
    Ok(Some(head.after(&round, &bytes)))
}

/// Decodes a round.
///
/// # Errors
/// When it is damaged.
pub fn read_round(
    target: &Target,
    backup: BackupId,
    number: u64,
    bytes: &[u8],
) -> anyhow::Result<(Round, Vec<Entries>)> {
    let place = name::round(backup, number);
    let mut frames = ObjectReader::open(&place, bytes, target.key())?;
    let first = frames.next().with_context(|| format!("{place} is empty"))??;
    let round = Round::decode(first.as_slice()).with_context(|| format!("{place} is damaged"))?;
    ensure!(round.number == number, "{place} contains round {}", round.number);
    let read = |frame: std::io::Result<Vec<u8>>| {
        Entries::decode(Bytes::from(frame?)).with_context(|| format!("{place} is damaged"))
    };
    Ok((round, frames.map(read).collect::<anyhow::Result<_>>()?))
}

pub(super) async fn read_one<M: Message + Default>(
    target: &Target,
    place: &str,
) -> anyhow::Result<M> {
    let bytes = target.get(place).await?.with_context(|| format!("{place} is missing"))?;
    let mut frames = ObjectReader::open(place, &bytes, target.key())?;
    let frame = frames.next().with_context(|| format!("{place} is empty"))??;
    ensure!(frames.next().is_none(), "{place} is damaged: unexpected data at the end");
    M::decode(frame.as_slice()).with_context(|| format!("{place} is damaged"))
}
