//! Where backups are stored: a directory, or a bucket of an S3-compatible service. Several clusters
//! can share it, each with its own folder.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use anyhow::Context;
use boxoffice_cluster_config::backup::Backup;
use boxoffice_cluster_config::ids::ClusterId;
use object_store::ObjectStore;
use object_store::local::LocalFileSystem;
use object_store::prefix::PrefixStore;

use super::disk;
use super::seal::Key;
use super::target::Target;
use crate::process::secret;

/// The file in a restored data directory that says where the backup was.
const SOURCE: &str = "restored-from.json";

/// The backups of any number of clusters.
pub struct Location {
    root: Root,
    key: Option<Key>,
    /// The location, for people.
    name: String,
}

enum Root {
    Dir(PathBuf),
    Bucket(Arc<dyn ObjectStore>),
}

impl Location {
    /// The configured location. Only the files with keys are read.
    ///
    /// # Errors
    /// When one of them cannot be read.
    pub fn of_config(config: &Backup, data_dir: &Path) -> anyhow::Result<Self> {
        let Some(bucket) = &config.s3 else {
            return Self::at(
                &config.dir.clone().unwrap_or_else(|| default_dir(data_dir)),
                config.key_file.as_deref(),
            );
        };
        let name = format!(
            "bucket {} at {}",
            bucket.bucket,
            bucket.endpoint.as_deref().unwrap_or(&bucket.region)
        );
        Ok(Self {
            root: Root::Bucket(crate::media::open_bucket(bucket)?),
            key: read_key(config.key_file.as_deref())?,
            name,
        })
    }

    /// A directory, and the file with the encryption key.
    ///
    /// # Errors
    /// When the key cannot be read.
    pub fn at(dir: &Path, key_file: Option<&Path>) -> anyhow::Result<Self> {
        Ok(Self {
            root: Root::Dir(dir.to_owned()),
            key: read_key(key_file)?,
            name: dir.display().to_string(),
        })
    }

    /// The location, for people.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// The clusters that have a folder here, in ascending order.
    ///
    /// # Errors
    /// When the location does not exist or cannot be read.
    pub async fn clusters(&self) -> anyhow::Result<Vec<ClusterId>> {
        let cannot = || format!("cannot list the backups in {}", self.name);
        let mut found: Vec<ClusterId> = match &self.root {
            Root::Dir(dir) => {
                let entries = std::fs::read_dir(dir)
                    .and_then(Iterator::collect::<std::io::Result<Vec<_>>>)
                    .with_context(cannot)?;
                entries
                    .iter()
                    .filter_map(|entry| entry.file_name().to_str()?.parse().ok())
                    .collect()
            }
            Root::Bucket(objects) => {
                let folders =
                    objects.list_with_delimiter(None).await.with_context(cannot)?.common_prefixes;
                folders.iter().filter_map(|folder| folder.filename()?.parse().ok()).collect()
            }
        };
        found.sort();
        Ok(found)
    }

    /// Opens the folder of one cluster. Blocks.
    ///
    /// # Errors
    /// When the location is a directory that has no such folder.
    pub fn open(&self, cluster_id: ClusterId) -> anyhow::Result<Target> {
        let key = self.key.clone();
        let name = format!("{}, folder {cluster_id}", self.name);
        match &self.root {
            Root::Bucket(objects) => Ok(Target::new(
                Arc::new(PrefixStore::new(Arc::clone(objects), cluster_id.to_string())),
                cluster_id,
                key,
                name,
                None,
            )),
            Root::Dir(dir) => {
                let folder = dir.join(cluster_id.to_string());
                disk::check_folder(&folder)?;
                let files = LocalFileSystem::new_with_prefix(&folder)
                    .with_context(|| format!("cannot open {}", folder.display()))?;
                Ok(Target::new(
                    Arc::new(files.with_fsync(true).with_automatic_cleanup(true)),
                    cluster_id,
                    key,
                    name,
                    Some(folder),
                ))
            }
        }
    }

    /// Opens the folder of one cluster, and creates it if it is missing. Blocks.
    ///
    /// # Errors
    /// When it cannot be created.
    pub fn create(&self, cluster_id: ClusterId) -> anyhow::Result<Target> {
        if let Root::Dir(dir) = &self.root {
            std::fs::create_dir_all(dir.join(cluster_id.to_string()))
                .with_context(|| format!("cannot write to {}", dir.display()))?;
        }
        self.open(cluster_id)
    }
}

/// Opens the folder that a node writes its cluster's backups to. Blocks.
///
/// # Errors
/// When a key cannot be read, or the configured directory is missing or not mounted.
pub fn open_own(config: &Backup, data_dir: &Path, cluster_id: ClusterId) -> anyhow::Result<Target> {
    let location = Location::of_config(config, data_dir)?;
    let target = match &config.dir {
        Some(dir) => {
            disk::claim(dir, data_dir, cluster_id).and_then(|()| location.open(cluster_id))?
        }
        None => location.create(cluster_id)?,
    };
    Ok(target.leaving_room_for(data_dir))
}

/// The directories in which a node has backups of its cluster: the configured one, and the default
/// one, which it may have used earlier. Blocks, and creates nothing.
///
/// # Errors
/// When the key cannot be read.
pub fn open_dirs(
    config: &Backup,
    data_dir: &Path,
    cluster_id: ClusterId,
) -> anyhow::Result<Vec<Target>> {
    let dirs = BTreeSet::from_iter(config.dir.clone().into_iter().chain([default_dir(data_dir)]));
    let used = dirs.iter().filter(|dir| dir.join(cluster_id.to_string()).is_dir());
    used.map(|dir| Location::at(dir, config.key_file.as_deref())?.open(cluster_id)).collect()
}

/// The directory of backups if none is configured.
pub fn default_dir(data_dir: &Path) -> PathBuf {
    data_dir.join("backups")
}

/// Notes where a restore has read its backup, so that the node can look there for newer ones.
///
/// # Errors
/// When the file cannot be written.
pub fn remember_source(data_dir: &Path, source: &Backup) -> anyhow::Result<()> {
    let absolute = |path: &Option<PathBuf>| path.as_ref().map(std::path::absolute).transpose();
    let dir = absolute(&source.dir)?;
    let source = Backup { dir, key_file: absolute(&source.key_file)?, ..source.clone() };
    std::fs::write(data_dir.join(SOURCE), serde_json::to_vec(&source)?)
        .with_context(|| format!("cannot write to {}", data_dir.display()))
}

/// What [`remember_source`] has noted, if it can be read.
pub fn recall_source(data_dir: &Path) -> Option<Backup> {
    serde_json::from_slice(&std::fs::read(data_dir.join(SOURCE)).ok()?).ok()
}

fn read_key(path: Option<&Path>) -> anyhow::Result<Option<Key>> {
    path.map(|path| secret::read(path).map(Key::new).context("cannot read the backup key"))
        .transpose()
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;

    use super::*;

    #[tokio::test]
    async fn nothing_is_written_to_the_mount_point_of_a_missing_disk() {
        let data = tempfile::tempdir().unwrap();
        let mounts = tempfile::tempdir().unwrap();
        let dir = mounts.path().join("backups");
        let away = mounts.path().join("away");
        let id = ClusterId::from_random(7);
        let open =
            || open_own(&Backup { dir: Some(dir.clone()), ..Backup::default() }, data.path(), id);
        assert!(open().is_err() && !dir.exists(), "a configured directory is never created");
        std::fs::create_dir(&dir).unwrap();
        let target = open().unwrap();
        target.put("a/head", Bytes::from_static(b"1")).await.unwrap();

        std::fs::rename(&dir, &away).unwrap();
        std::fs::create_dir(&dir).unwrap();
        assert!(target.put("a/head", Bytes::from_static(b"2")).await.is_err());
        assert!(target.create("a/round", Bytes::from_static(b"3")).await.is_err());
        assert!(target.upload("a/snapshot", |writer| writer.frame(&[4; 10])).await.is_err());
        assert!(
            open().err().unwrap().to_string().contains("mount the backup disk"),
            "also after a restart"
        );
        assert!(disk::check(&dir, data.path()).is_err());

        // This fails unless the mount point is still empty.
        std::fs::rename(&away, &dir).unwrap();
        assert_eq!(open().unwrap().get("a/head").await.unwrap().unwrap(), "1");
        std::fs::create_dir(&away).unwrap();
        open_own(&Backup { dir: Some(away), ..Backup::default() }, data.path(), id)
            .expect("the operator has chosen another directory");
    }
}
