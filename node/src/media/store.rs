//! Storage of image files: a directory of this node, or a bucket that all nodes share. A write is
//! complete and durable, or has no effect.

use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use anyhow::Context;
use boxoffice_cluster_config::media::Media;
use boxoffice_ledger::ids::MediaHash;
use boxoffice_raft::peers::blobs::Piece;
use bytes::Bytes;
use object_store::local::LocalFileSystem;
use object_store::{Error, ObjectStore, ObjectStoreExt};

use crate::process::blocking::blocking;
use crate::process::disk_space::{LEFT_FREE, has_free};
use crate::standby::Standby;

/// An image file: the stored image, or a smaller version of it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Name {
    /// Hash of the stored image.
    pub hash: MediaHash,
    /// Width of a smaller version in pixels; `None` for the stored image itself.
    pub width: Option<u32>,
}

impl fmt::Display for Name {
    /// The path of the file. Its folder is the first two digits of the hash, so that no folder has
    /// too many files.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let text = self.hash.to_string();
        let digits = text.trim_start_matches("img_");
        write!(f, "{}/{digits}", &digits[..2])?;
        self.width.map_or(Ok(()), |width| write!(f, "-{width}"))
    }
}

/// A file could not be written. The reason is in the process log.
#[derive(Debug)]
pub struct NotWritten;

pub struct Store {
    objects: Arc<dyn ObjectStore>,
    /// The directory; `None` for a bucket.
    dir: Option<PathBuf>,
    pub standby: Standby,
}

impl Store {
    /// Opens the configured storage.
    ///
    /// # Errors
    /// When the directory cannot be created, or the bucket's keys cannot be read.
    pub fn open(config: &Media, data_dir: &Path) -> anyhow::Result<Self> {
        if let Some(bucket) = &config.s3 {
            return Ok(Self::of_bucket(super::bucket::open(bucket)?));
        }
        let dir = config.dir.clone().unwrap_or_else(|| data_dir.join("media"));
        std::fs::create_dir_all(&dir)
            .with_context(|| format!("cannot create the image directory {}", dir.display()))?;
        let files = LocalFileSystem::new_with_prefix(&dir)
            .with_context(|| format!("cannot open {}", dir.display()))?
            .with_fsync(true);
        Ok(Self { objects: Arc::new(files), dir: Some(dir), standby: Standby::default() })
    }

    pub(super) fn of_bucket(objects: Arc<dyn ObjectStore>) -> Self {
        Self { objects, dir: None, standby: Standby::default() }
    }

    /// Whether all nodes share this storage, so that no copies are needed.
    pub fn is_shared(&self) -> bool {
        self.dir.is_none()
    }

    /// Reads a file; `None` when it does not exist or cannot be read.
    pub async fn read(&self, name: Name) -> Option<Bytes> {
        let found = self.objects.get(&path(name)).await;
        match found {
            Ok(found) => found.bytes().await.map_err(|error| log_read_error(name, &error)).ok(),
            Err(error) => {
                log_read_error(name, &error);
                None
            }
        }
    }

    pub async fn has(&self, name: Name) -> bool {
        self.objects.head(&path(name)).await.is_ok()
    }

    /// Whether the storage says that it has no such file. One that fails says neither.
    pub async fn is_missing(&self, name: Name) -> bool {
        matches!(self.objects.head(&path(name)).await, Err(Error::NotFound { .. }))
    }

    /// The stored images of this node's own directory.
    pub async fn list(&self) -> Vec<MediaHash> {
        let Some(dir) = self.dir.clone() else { return Vec::new() };
        let entries = |dir: PathBuf| std::fs::read_dir(dir).into_iter().flatten().flatten();
        // The name of a smaller version is no hash.
        let hash_of =
            |file: std::fs::DirEntry| format!("img_{}", file.file_name().to_str()?).parse().ok();
        blocking(move || {
            Ok(entries(dir).flat_map(|folder| entries(folder.path())).filter_map(hash_of).collect())
        })
        .await
        .unwrap_or_default()
    }

    /// Reads a part of a file; `None` when it does not exist or cannot be read.
    pub async fn piece(&self, name: Name, offset: u64, bytes_max: u32) -> Option<Piece> {
        let total = self.objects.head(&path(name)).await.ok()?.size;
        let end = total.min(offset.saturating_add(bytes_max.into()));
        let data = if offset < end {
            self.objects.get_range(&path(name), offset..end).await.ok()?
        } else {
            Bytes::new()
        };
        Some(Piece { total, data })
    }

    /// Writes a file. It is durable when this returns.
    ///
    /// # Errors
    /// When the disk is nearly full, the write fails, or a cluster on standby would change a
    /// bucket. An existing file is then unchanged.
    pub async fn write(&self, name: Name, bytes: Bytes) -> Result<(), NotWritten> {
        if self.is_shared() && self.standby.is_on() {
            return Err(NotWritten);
        }
        if let Some(dir) = &self.dir
            && !has_free(dir, LEFT_FREE)
        {
            tracing::warn!(dir = %dir.display(), "image uploads refused: the disk is nearly full");
            return Err(NotWritten);
        }
        self.objects.put(&path(name), bytes.into()).await.map_err(|error| {
            tracing::error!(%name, %error, "failed to write an image");
            NotWritten
        })?;
        Ok(())
    }

    /// In memory, and shared.
    #[cfg(test)]
    pub fn in_memory() -> Self {
        Self {
            objects: Arc::new(object_store::memory::InMemory::new()),
            dir: None,
            standby: Standby::default(),
        }
    }
}

fn path(name: Name) -> object_store::path::Path {
    object_store::path::Path::from(name.to_string())
}

/// Logs a failed read, unless the file just does not exist.
fn log_read_error(name: Name, error: &Error) {
    if !matches!(error, Error::NotFound { .. }) {
        tracing::warn!(%name, %error, "failed to read an image");
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn files_are_read_whole_and_in_parts() {
        let folder = tempfile::tempdir().unwrap();
        let config = Media { dir: Some(folder.path().join("images")), ..Media::default() };
        let store = Store::open(&config, folder.path()).unwrap();
        let name = Name { hash: MediaHash([0xab; 32]), width: Some(320) };
        assert!(
            store.read(name).await.is_none()
                && !store.has(name).await
                && store.piece(name, 0, 9).await.is_none()
        );
        store.write(name, Bytes::from_static(b"0123456789")).await.unwrap();
        store.write(name, Bytes::from_static(b"0123456789")).await.unwrap();
        assert_eq!(store.read(name).await.as_deref(), Some(&b"0123456789"[..]));

        for (offset, piece) in [(0, "0123"), (8, "89"), (10, ""), (99, "")] {
            assert_eq!(
                store.piece(name, offset, 4).await,
                Some(Piece { total: 10, data: piece.into() })
            );
        }

        let there = folder.path().join("images/ab").join(format!("{}-320", "ab".repeat(32)));
        assert_eq!(std::fs::read(there).unwrap(), b"0123456789");
        let again = Store::open(&config, folder.path()).unwrap();
        assert!(again.has(name).await && !again.is_shared());
    }
}
