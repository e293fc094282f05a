//! Rereads everything that a restore of a backup needs, and compares it with its hashes. Nothing is
//! replayed, so only one round, one shared file or one part of a snapshot is in memory at a time.

use anyhow::{Context, ensure};
use boxoffice_ledger::ids::{ArchiveId, BackupId, MediaHash};
use bytes::Bytes;
use prost::Message;

use super::format::{Head, Manifest, ObjectNote, Round, name};
use super::reading::read_one;
use super::seal::ObjectReader;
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

/// Says which object is the first that is damaged or missing. `None`: all are intact, or the backup
/// was deleted in favour of a newer one.
///
/// # Errors
/// When the bucket or the disk is not available. That is no damage.
pub async fn find_damage(
    target: &Target,
    contents: &Contents,
    mib_per_second: u32,
) -> anyhow::Result<Option<String>> {
    let backup = contents.backup;
    let damage = match verify(target, contents, &mut Throttle::new(mib_per_second)).await {
        Ok(()) => return Ok(None),
        Err(error) if is_outage(&error) => return Err(error),
        Err(error) => format!("{error:#}"),
    };
    // Without its disk or its bucket, every object seems to be missing.
    target.check_mounted().await?;
    let has_newer = target.backups().await?.last() > Some(&backup);
    let is_retired = has_newer && !target.has(&name::manifest(backup)).await?;
    Ok((!is_retired).then_some(damage))
}

async fn verify(target: &Target, contents: &Contents, pace: &mut Throttle) -> anyhow::Result<()> {
    let backup = contents.backup;
    let manifest: Manifest = read_one(target, &name::manifest(backup)).await?;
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
    Ok(())
}

/// Goes backwards, because each round has the hash of the one before it.
async fn verify_rounds(
    target: &Target,
    backup: BackupId,
    pace: &mut Throttle,
) -> anyhow::Result<()> {
    let head: Head = read_one(target, &name::head(backup)).await?;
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
