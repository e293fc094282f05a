//! The identity of a data directory: its cluster and node, a random id of its own, and the number
//! of its starts.
//!
//! If the cluster refuses the directory, the refusal is stored here too, so that it holds after a
//! restart, whichever peers are reachable then. The checks by the peers are described in
//! `peers::records`.

use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};

use boxoffice_cluster_config::groups::Shard;
use boxoffice_cluster_config::ids::{ClusterId, ClusterName, NodeId};
use parking_lot::Mutex;
use prost::Message;

use crate::disk::Disk;
use crate::disk::files::{
    Damaged, IDENTITY_FILE, read_checked, scrub_checked, scrub_folders, write_checked,
};
use crate::env::{Boot, Random};
use crate::error::StartError;
use crate::proto;

/// The format of the whole data directory. Raise it when a file gets a layout that older builds
/// cannot read, and keep reading the old layout. A start records it before it opens the log, so
/// older builds refuse the directory from then on. Commands and records have feature levels
/// instead.
const FORMAT: u32 = 10;
/// The oldest format that this build reads: that of the first release.
const OLDEST_FORMAT: u32 = 10;

/// The cluster that a data directory belongs to. It is set once; see `bootstrap`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Founding {
    pub cluster_id: ClusterId,
    /// The data directories that the cluster was bootstrapped with. Empty on a node that was
    /// restored or joined later.
    pub directories: Vec<u64>,
    /// The newest feature level that all founders supported at the bootstrap. 0 if one of them ran
    /// 0.1.0, and on a node that was restored or joined later.
    pub feature_level: u32,
}

impl Founding {
    /// For a node that did not take part in the bootstrap.
    pub fn inherited(cluster_id: ClusterId) -> Self {
        Self { cluster_id, directories: Vec::new(), feature_level: 0 }
    }
}

/// Whom a data directory belongs to.
pub struct Owner {
    pub cluster: ClusterName,
    /// `None`: the node still waits for the bootstrap.
    pub cluster_id: Option<ClusterId>,
    pub node: NodeId,
    pub shard: Shard,
    /// The random number of the directory's last start.
    pub nonce: u64,
    /// See [`Founding::feature_level`].
    pub founding_level: u32,
}

/// A data directory that this process has claimed.
pub struct Identity {
    pub cluster: ClusterName,
    pub node: NodeId,
    pub shard: Shard,
    /// A random id, created when the directory was first claimed.
    pub directory: u64,
    pub boot: Boot,
    founding: OnceLock<Founding>,
    /// Also held while the file is written.
    refused: Mutex<Option<String>>,
    disk: Arc<dyn Disk>,
    dir: PathBuf,
}

impl Identity {
    /// Claims the data directory for this node and counts the start. Durable when this returns.
    ///
    /// # Errors
    /// `ForeignData` if the directory belongs to another node, cluster or shard, `NewerFormat` or
    /// `OlderFormat`, `DamagedIdentity` if its identity cannot be read.
    pub fn claim(
        disk: &Arc<dyn Disk>,
        dir: &Path,
        cluster: &ClusterName,
        node: NodeId,
        shard: Shard,
        random: &dyn Random,
    ) -> Result<Self, StartError> {
        let previous = match read_checked(disk.as_ref(), &dir.join(IDENTITY_FILE)) {
            Ok(bytes) => Some(
                proto::Identity::decode(bytes.as_slice())
                    .map_err(|error| StartError::DamagedIdentity(error.to_string()))?,
            ),
            Err(error) if error.kind() == ErrorKind::NotFound && !disk.exists(&dir.join("log")) => {
                None
            }
            Err(error) if error.kind() == ErrorKind::NotFound => {
                return Err(StartError::DamagedIdentity("found a log, but no identity".to_owned()));
            }
            Err(error) => return Err(StartError::DamagedIdentity(error.to_string())),
        };
        previous.as_ref().map_or(Ok(()), check_identity)?;
        if let Some(previous) = &previous
            && (previous.cluster != cluster.0 || previous.node != node.0)
        {
            return Err(StartError::ForeignData {
                found: format!("node {} of cluster {}", previous.node, previous.cluster),
                expected: format!("node {} of cluster {cluster}", node.0),
            });
        }
        if let Some(found) = previous
            .as_ref()
            .map(|previous| Shard::from(previous.shard.unwrap_or_default()))
            .filter(|found| *found != shard)
        {
            let expected = format!(
                "shard {shard}: a node keeps its shard, so correct [[members]], or replace the node"
            );
            return Err(StartError::ForeignData { found: format!("shard {found}"), expected });
        }

        let founding = previous.as_ref().and_then(|previous| {
            Some(Founding {
                cluster_id: ClusterId::from_wire(previous.cluster_id)?,
                directories: previous.founders.clone(),
                feature_level: previous.founding_level,
            })
        });
        let nonce = random.next_u64();
        let (directory, number, refused) = match previous {
            Some(previous) => (
                previous.directory,
                previous.boot + 1,
                Some(previous.refused).filter(|reason| !reason.is_empty()),
            ),
            None => (random.next_u64(), 1, None),
        };
        let identity = Self {
            cluster: cluster.clone(),
            node,
            shard,
            directory,
            boot: Boot { number, nonce },
            founding: founding.map_or_else(OnceLock::new, OnceLock::from),
            refused: Mutex::new(refused.clone()),
            disk: disk.clone(),
            dir: dir.to_owned(),
        };
        identity
            .write(identity.founding(), refused.as_deref())
            .map_err(StartError::io("write the identity file"))?;
        Ok(identity)
    }

    /// The cluster that the directory belongs to; `None` before the bootstrap.
    pub fn founding(&self) -> Option<&Founding> {
        self.founding.get()
    }

    /// Makes the directory part of a cluster, unless it already is. Returns whether it did. Durable
    /// before anybody can see it.
    ///
    /// # Errors
    /// Any I/O error. The directory then still belongs to no cluster.
    pub fn enter(&self, founding: Founding) -> io::Result<bool> {
        let refused = self.refused.lock();
        if self.founding().is_some() {
            return Ok(false);
        }
        self.write(Some(&founding), refused.as_deref())?;
        Ok(self.founding.set(founding).is_ok())
    }

    /// Why the cluster refuses this directory, if it does.
    pub fn refusal(&self) -> Option<String> {
        self.refused.lock().clone()
    }

    /// Records that the cluster refuses this directory, also after a restart.
    ///
    /// # Errors
    /// Any I/O error. The refusal is then lost at the next start.
    pub fn record_refusal(&self, reason: &str) -> io::Result<()> {
        let mut refused = self.refused.lock();
        refused.get_or_insert_with(|| reason.to_owned());
        self.write(self.founding(), refused.as_deref())
    }

    /// See [`scrub_folders`] and [`scrub_checked`].
    pub(crate) fn scrub(&self) -> Vec<Damaged> {
        let mut damaged = scrub_folders(self.disk.as_ref(), &self.dir);
        damaged.extend(scrub_checked(self.disk.as_ref(), &self.dir, IDENTITY_FILE, || {
            let refused = self.refused.lock();
            self.write(self.founding(), refused.as_deref())
        }));
        damaged
    }

    fn write(&self, founding: Option<&Founding>, refused: Option<&str>) -> io::Result<()> {
        let identity = proto::Identity {
            cluster: self.cluster.0.clone(),
            node: self.node.0,
            boot: self.boot.number,
            nonce: self.boot.nonce,
            directory: self.directory,
            refused: refused.unwrap_or_default().to_owned(),
            format: FORMAT,
            shard: Some(self.shard.into()),
            cluster_id: founding.map_or(0, |founding| founding.cluster_id.to_wire()),
            founders: founding.map(|founding| founding.directories.clone()).unwrap_or_default(),
            founding_level: founding.map_or(0, |founding| founding.feature_level),
        };
        write_checked(self.disk.as_ref(), &self.dir, IDENTITY_FILE, &identity.encode_to_vec())
    }
}

/// The cluster and the node that a data directory belongs to.
///
/// # Errors
/// `NotFound` if the directory was never claimed, `InvalidData` if its identity cannot be read.
pub fn owner(disk: &dyn Disk, dir: &Path) -> io::Result<Owner> {
    let bytes = read_checked(disk, &dir.join(IDENTITY_FILE))?;
    let identity = proto::Identity::decode(bytes.as_slice())
        .map_err(|error| io::Error::new(ErrorKind::InvalidData, error))?;
    check_identity(&identity).map_err(|error| io::Error::new(ErrorKind::InvalidData, error))?;
    Ok(Owner {
        cluster: ClusterName(identity.cluster),
        cluster_id: ClusterId::from_wire(identity.cluster_id),
        node: NodeId(identity.node),
        shard: identity.shard.unwrap_or_default().into(),
        nonce: identity.nonce,
        founding_level: identity.founding_level,
    })
}

/// Refuses a data directory in a format that this build cannot read. It only reads, so call it
/// before anything else opens the directory.
///
/// # Errors
/// `NewerFormat` or `OlderFormat`. A missing or damaged identity is reported when the directory is
/// claimed.
pub fn check_format(disk: &dyn Disk, dir: &Path) -> Result<(), StartError> {
    let bytes = read_checked(disk, &dir.join(IDENTITY_FILE)).ok();
    bytes
        .and_then(|bytes| proto::Identity::decode(bytes.as_slice()).ok())
        .as_ref()
        .map_or(Ok(()), check_identity)
}

fn check_identity(identity: &proto::Identity) -> Result<(), StartError> {
    match identity.format {
        found if found > FORMAT => Err(StartError::NewerFormat { found, newest: FORMAT }),
        found if found < OLDEST_FORMAT => {
            Err(StartError::OlderFormat { found, oldest: OLDEST_FORMAT })
        }
        _ => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::disk::RealDisk;
    use crate::env::SystemRandom;

    fn claim(dir: &Path, cluster: &str, node: u64) -> Result<Identity, StartError> {
        let disk: Arc<dyn Disk> = Arc::new(RealDisk);
        Identity::claim(
            &disk,
            dir,
            &ClusterName(cluster.to_owned()),
            NodeId(node),
            Shard::WHOLE,
            &SystemRandom,
        )
    }

    #[test]
    fn each_start_has_a_number_and_a_nonce_and_the_directory_id_stays() {
        let dir = tempfile::tempdir().unwrap();
        let first = claim(dir.path(), "a", 1).unwrap();
        let second = claim(dir.path(), "a", 1).unwrap();
        assert_eq!((first.boot.number, second.boot.number), (1, 2));
        assert_ne!(first.boot.nonce, second.boot.nonce);
        assert_eq!(first.directory, second.directory);
        let other = tempfile::tempdir().unwrap();
        assert_ne!(claim(other.path(), "a", 1).unwrap().directory, first.directory);
    }

    #[test]
    fn a_refusal_is_kept() {
        let dir = tempfile::tempdir().unwrap();
        let first = claim(dir.path(), "a", 1).unwrap();
        assert_eq!(first.refusal(), None);
        first.record_refusal("an old copy").unwrap();
        first.record_refusal("another reason").unwrap();
        for _ in 0..5 {
            assert_eq!(
                claim(dir.path(), "a", 1).unwrap().refusal().as_deref(),
                Some("an old copy")
            );
        }
    }

    #[test]
    fn a_foreign_or_damaged_directory_is_refused() {
        let dir = tempfile::tempdir().unwrap();
        claim(dir.path(), "a", 1).unwrap();
        let other_node = claim(dir.path(), "a", 2).err();
        assert!(matches!(other_node, Some(StartError::ForeignData { .. })), "{other_node:?}");
        let other_cluster = claim(dir.path(), "b", 1).err();
        assert!(matches!(other_cluster, Some(StartError::ForeignData { .. })), "{other_cluster:?}");
        let path = dir.path().join(IDENTITY_FILE);
        let mut bytes = std::fs::read(&path).unwrap();
        *bytes.last_mut().unwrap() ^= 1;
        std::fs::write(&path, bytes).unwrap();
        let damaged = claim(dir.path(), "a", 1).err();
        assert!(matches!(damaged, Some(StartError::DamagedIdentity(_))), "{damaged:?}");
    }

    #[test]
    fn a_directory_of_another_format_is_refused_and_left_as_it_is() {
        for (format, advice) in [
            (OLDEST_FORMAT - 1, "run the version that wrote it"),
            (FORMAT + 1, "install a newer version"),
        ] {
            let dir = tempfile::tempdir().unwrap();
            assert!(
                check_format(&RealDisk, dir.path()).is_ok(),
                "an empty directory has no format"
            );
            let other = proto::Identity {
                cluster: "a".into(),
                node: 1,
                boot: 3,
                format,
                ..Default::default()
            }
            .encode_to_vec();
            write_checked(&RealDisk, dir.path(), IDENTITY_FILE, &other).unwrap();
            let expected = check_format(&RealDisk, dir.path()).unwrap_err().to_string();
            assert!(
                expected.contains(&format!("has format {format}")) && expected.contains(advice),
                "{expected}"
            );
            assert_eq!(claim(dir.path(), "a", 1).err().unwrap().to_string(), expected);
            assert_eq!(owner(&RealDisk, dir.path()).err().unwrap().to_string(), expected);
            assert_eq!(read_checked(&RealDisk, &dir.path().join(IDENTITY_FILE)).unwrap(), other);
        }
    }

    #[test]
    fn a_deleted_identity_is_written_again_unless_the_log_is_gone_too() {
        let dir = tempfile::tempdir().unwrap();
        let identity = claim(dir.path(), "a", 1).unwrap();
        let replaced = || identity.scrub().iter().map(|one| one.is_replaced).collect::<Vec<_>>();
        assert_eq!(replaced(), [true, true], "the two folders");
        assert!(replaced().is_empty());

        let path = dir.path().join(IDENTITY_FILE);
        std::fs::remove_file(&path).unwrap();
        assert_eq!(replaced(), [true]);
        assert_eq!(claim(dir.path(), "a", 1).unwrap().directory, identity.directory);

        std::fs::remove_file(&path).unwrap();
        std::fs::remove_dir(dir.path().join("log")).unwrap();
        assert_eq!(replaced(), [false, false]);
        assert!(!path.exists());
    }

    #[test]
    fn a_log_without_an_identity_is_not_adopted() {
        let dir = tempfile::tempdir().unwrap();
        std::fs::create_dir(dir.path().join("log")).unwrap();
        let claimed = claim(dir.path(), "a", 1).err();
        assert!(matches!(claimed, Some(StartError::DamagedIdentity(_))), "{claimed:?}");
    }
}
