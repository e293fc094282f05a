//! Rereads everything that a restore of a backup needs, and compares it with its hashes. Nothing is
//! replayed, so only one round, one shared file or one part of a snapshot is in memory at a time.

use anyhow::{Context, ensure};
use boxoffice_ledger::ids::{ArchiveId, BackupId, MediaHash};
use bytes::Bytes;
use prost::Message;

use super::format::{Manifest, ObjectNote, Round, VERSION, name};
use super::reading::{Stored, read_one};
use super::seal::{ObjectReader, is_key_mismatch};
use super::target::{Target, Throttle, is_outage};
use super::{archive, lists, media};

/// A complete backup, and the shared files that were stored for it.
pub struct Contents {
    pub backup: BackupId,
    pub images: Vec<MediaHash>,
    pub archive_files: Vec<ArchiveId>,
}

impl Contents {
    pub fn without_shared_files(backup: BackupId) -> Self {
        Self { backup, images: Vec::new(), archive_files: Vec::new() }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    Intact {
        is_suspect: bool,
    },
    /// Names the first object that is damaged or missing.
    Damaged(String),
    /// The backup was deleted in favour of a newer one, has a newer format, or was made before
    /// encryption was switched on or off.
    Unknown,
}

/// # Errors
/// When the bucket or the disk is not available. That is no damage.
pub async fn check(
    target: &Target,
    contents: &Contents,
    mib_per_second: u32,
) -> anyhow::Result<Verdict> {
    let backup = contents.backup;
    let damage = match verify(target, contents, &mut Throttle::new(mib_per_second)).await {
        Ok(verdict) => return Ok(verdict),
        Err(error) if is_outage(&error) => return Err(error),
        Err(error) => format!("{error:#}"),
    };
    // Without its disk or its bucket, every object seems to be missing.
    target.check_mounted().await?;
    let has_newer = target.backups().await?.last() > Some(&backup);
    let is_retired = has_newer && !target.has(&name::manifest(backup)).await?;
    Ok(if is_retired { Verdict::Unknown } else { Verdict::Damaged(damage) })
}

async fn verify(
    target: &Target,
    contents: &Contents,
    pace: &mut Throttle,
) -> anyhow::Result<Verdict> {
    let backup = contents.backup;
    let manifest = match read_one::<Manifest>(target, &name::manifest(backup)).await {
        Err(error) if is_key_mismatch(&error) => return Ok(Verdict::Unknown),
        Ok(manifest) if manifest.version > VERSION => return Ok(Verdict::Unknown),
        read => read?,
    };
    let mut objects = manifest.join_lists;
    objects.push(ObjectNote { name: name::round(backup, 0), hash: manifest.first_round });
    for base in manifest.bases {
        if base.index > 0 {
            objects.push(ObjectNote { name: name::snapshot(backup, base.group), hash: base.hash });
        }
    }
    for object in &objects {
        let hash = target.hash(&object.name, pace).await?;
        check_hash(&object.name, &hash, &object.hash)?;
    }
    verify_rounds(target, backup, pace).await?;

    // A list that the manifest does not name has only its own checksum.
    for place in lists::stored(target, backup).await? {
        if objects.iter().all(|object| object.name != place) {
            let bytes = target.get(&place).await?;
            let bytes = require(&place, bytes, pace).await?;
            ObjectReader::open(&place, &bytes, target.key())?
                .try_for_each(|frame| frame.map(drop))?;
        }
    }
    for &id in &contents.archive_files {
        let bytes = archive::read(target, id).await?;
        require(&name::archive_file(id), bytes, pace).await?;
    }
    for &image in &contents.images {
        let bytes = media::read(target, image).await?;
        require(&name::image(image), bytes, pace).await?;
    }
    Ok(Verdict::Intact { is_suspect: manifest.is_suspect })
}

/// Goes backwards, because each round has the hash of the one before it.
async fn verify_rounds(
    target: &Target,
    backup: BackupId,
    pace: &mut Throttle,
) -> anyhow::Result<()> {
    let head = Stored::open(target, backup).await?.with_known_end()?.head;
    let mut expected = head.hash;
    for number in (0..=head.round).rev() {
        let place = name::round(backup, number);
        let bytes = target.get(&place).await?;
        let bytes = require(&place, bytes, pace).await?;
        check_hash(&place, blake3::hash(&bytes).as_bytes(), &expected)?;
        let first = ObjectReader::open(&place, &bytes, target.key())?.next();
        let first = first.with_context(|| format!("{place} is empty"))??;
        expected = Round::decode(first.as_slice())?.previous;
    }
    Ok(())
}

/// Fails if the object is missing, and otherwise waits as long as its size requires.
async fn require(place: &str, bytes: Option<Bytes>, pace: &mut Throttle) -> anyhow::Result<Bytes> {
    let bytes = bytes.with_context(|| format!("{place} is missing"))?;
    tokio::time::sleep(pace.throttle(bytes.len())).await;
    Ok(bytes)
}

fn check_hash(place: &str, found: &[u8], expected: &[u8]) -> anyhow::Result<()> {
    ensure!(found == expected, "{place} is damaged: its hash does not match");
    Ok(())
}
