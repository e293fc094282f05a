//! Images in backups. Each is stored once, under its hash, for all backups of a cluster. They are
//! never deleted. All backups depend on that one copy, so each full backup verifies it.

use std::collections::HashSet;

use anyhow::{Context, ensure};
use boxoffice_ledger::ids::MediaHash;
use bytes::Bytes;
use futures::future::BoxFuture;

use super::format::name;
use super::seal::{self, ObjectReader};
use super::target::{Target, is_outage};
use crate::media::hash_of;

/// Bytes per frame.
const FRAME_BYTES: usize = 1024 * 1024;

/// Reads an image; `None` when it is not available.
pub type Get<'a> = &'a (dyn Fn(MediaHash) -> BoxFuture<'a, Option<Bytes>> + Send + Sync);

/// Adds the images that the target does not have yet. `known` caches those that it has. Returns how
/// many were not available; these are added another time.
///
/// # Errors
/// When the target cannot be read or written.
pub async fn add(
    target: &Target,
    images: Vec<MediaHash>,
    known: &mut HashSet<MediaHash>,
    get: Get<'_>,
) -> anyhow::Result<usize> {
    let mut missing = 0;
    for image in images {
        if known.contains(&image) {
            continue;
        }
        let place = name::image(image);
        if !target.has(&place).await? {
            let Some(bytes) = get(image).await else {
                missing += 1;
                continue;
            };
            put_file(target, &place, &bytes).await?;
        }
        known.insert(image);
    }
    Ok(missing)
}

/// Reads these images, and writes those that are missing or damaged. Returns how many of them were
/// not available.
///
/// # Errors
/// When the target cannot be read or written.
pub async fn repair(
    target: &Target,
    images: Vec<MediaHash>,
    get: Get<'_>,
) -> anyhow::Result<usize> {
    let images: HashSet<MediaHash> = images.into_iter().collect();
    let mut missing = 0;
    for image in images {
        match read(target, image).await {
            Ok(Some(_)) => continue,
            Ok(None) => {}
            Err(error) if is_outage(&error) => return Err(error),
            Err(error) => tracing::warn!("an image in the backup will be replaced: {error:#}"),
        }
        match get(image).await {
            Some(bytes) => put_file(target, &name::image(image), &bytes).await?,
            None => missing += 1,
        }
    }
    Ok(missing)
}

/// Reads an image; `None` when the target does not have it.
///
/// # Errors
/// When it is damaged.
pub async fn read(target: &Target, image: MediaHash) -> anyhow::Result<Option<Bytes>> {
    let place = name::image(image);
    let bytes = get_file(target, &place).await?;
    ensure!(
        bytes.as_ref().is_none_or(|bytes| hash_of(bytes) == image),
        "{place} is damaged: its content does not match its hash"
    );
    Ok(bytes)
}

/// Stores a whole file as an object.
pub(super) async fn put_file(target: &Target, place: &str, bytes: &[u8]) -> anyhow::Result<()> {
    let (object, _) =
        seal::object(place, target.key(), bytes.chunks(FRAME_BYTES).map(<[u8]>::to_vec))?;
    target.put(place, object).await
}

/// Reads an object of [`put_file`]; `None` when the target does not have it.
pub(super) async fn get_file(target: &Target, place: &str) -> anyhow::Result<Option<Bytes>> {
    let Some(object) = target.get(place).await? else { return Ok(None) };
    let frames = ObjectReader::open(place, &object, target.key())?;
    let bytes = frames
        .collect::<Result<Vec<_>, _>>()
        .with_context(|| format!("cannot read {place}"))?
        .concat();
    Ok(Some(bytes.into()))
}
