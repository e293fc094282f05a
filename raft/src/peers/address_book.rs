//! The address book of a node: the members of the cluster, the addresses of their peer services,
//! and the removed nodes, whose numbers are never reused. It starts with the configuration and then
//! follows the cluster's registry. It is stored in the data directory, so that a restarted node
//! finds its peers at once.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use boxoffice_cluster_config::groups::Shard;
use boxoffice_cluster_config::ids::{ClusterName, GroupId, NodeId};
use parking_lot::{Mutex, RwLock};
use prost::Message;

use crate::disk::Disk;
use crate::disk::files::{Damaged, is_claimed, read_checked, scrub_checked, write_checked};
use crate::proto;

const BOOK_FILE: &str = "peers";

/// The members of the cluster and its removed nodes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AddressBook {
    /// Rises with each change of the registry. 0: the book comes from the configuration.
    pub revision: u64,
    /// `host:port` of each member's peer service.
    pub members: BTreeMap<NodeId, String>,
    /// The shards of the members. One that is not listed holds every group.
    pub shards: BTreeMap<NodeId, Shard>,
    /// Removed nodes. Their calls are refused forever.
    pub removed: BTreeSet<NodeId>,
    /// The feature level that every node's build must support.
    pub level: u32,
}

impl AddressBook {
    pub fn shard_of(&self, node: NodeId) -> Shard {
        self.shards.get(&node).copied().unwrap_or_default()
    }

    pub fn is_front(&self, node: NodeId) -> bool {
        self.shard_of(node) == Shard::FRONT
    }

    /// The members whose shard has a group, ascending, without front nodes. Those that are joining
    /// or leaving may lack its data.
    pub fn data_nodes(&self, group: GroupId) -> Vec<NodeId> {
        let holds = |node: &NodeId| !self.is_front(*node) && self.shard_of(*node).holds(group);
        self.members.keys().copied().filter(holds).collect()
    }
}

impl From<Shard> for proto::ShardId {
    fn from(shard: Shard) -> Self {
        Self { index: shard.index(), count: shard.count() }
    }
}

impl From<proto::ShardId> for Shard {
    fn from(shard: proto::ShardId) -> Self {
        Self::from_pair((shard.index, shard.count))
    }
}

/// Writes the first book into an unused data directory, so that its node finds its peers.
///
/// # Errors
/// `AlreadyExists` if the directory already belongs to a node, or any I/O error.
pub(crate) fn prepare(
    disk: &dyn Disk,
    dir: &Path,
    cluster: &ClusterName,
    book: &AddressBook,
) -> io::Result<()> {
    disk.create_dir_all(dir)?;
    if is_taken(disk, dir) {
        return Err(io::Error::new(
            ErrorKind::AlreadyExists,
            "the data directory already belongs to a node",
        ));
    }
    write(disk, dir, cluster, book)
}

/// Whether a data directory already belongs to a node, or is prepared for one.
pub fn is_taken(disk: &dyn Disk, dir: &Path) -> bool {
    is_claimed(disk, dir) || is_prepared(disk, dir)
}

/// Whether a data directory contains an address book: its node is or was a member of a cluster, or
/// is about to join one.
pub fn is_prepared(disk: &dyn Disk, dir: &Path) -> bool {
    disk.exists(&dir.join(BOOK_FILE))
}

/// Checks that a build which supports feature levels up to `known` may use a data directory. It
/// only reads.
///
/// # Errors
/// What the operator has to do, if not. A damaged book is reported when it is opened.
pub fn check_level(disk: &dyn Disk, dir: &Path, known: u32) -> Result<(), String> {
    stored_level(disk, dir).map_or(Ok(()), |needed| super::builds::check(known, needed))
}

/// The feature level in the book of a data directory; `None` if it has none that can be read.
pub fn stored_level(disk: &dyn Disk, dir: &Path) -> Option<u32> {
    let bytes = read_checked(disk, &dir.join(BOOK_FILE)).ok()?;
    Some(proto::PeerBook::decode(bytes.as_slice()).ok()?.level)
}

impl From<&AddressBook> for proto::PeerBook {
    fn from(book: &AddressBook) -> Self {
        let line = |(node, address): (&NodeId, &String)| proto::PeerAddress {
            node: node.0,
            address: address.clone(),
            shard: book.shards.get(node).copied().map(Into::into),
        };
        let members = book.members.iter().map(line).collect();
        let removed = book.removed.iter().map(|node| node.0).collect();
        Self {
            cluster: String::new(),
            members,
            removed,
            revision: book.revision,
            level: book.level,
        }
    }
}

impl From<proto::PeerBook> for AddressBook {
    fn from(book: proto::PeerBook) -> Self {
        Self {
            revision: book.revision,
            shards: book
                .members
                .iter()
                .filter_map(|line| Some((NodeId(line.node), line.shard?.into())))
                .collect(),
            members: book
                .members
                .into_iter()
                .map(|line| (NodeId(line.node), line.address))
                .collect(),
            removed: book.removed.into_iter().map(NodeId).collect(),
            level: book.level,
        }
    }
}

fn write(disk: &dyn Disk, dir: &Path, cluster: &ClusterName, book: &AddressBook) -> io::Result<()> {
    let stored = proto::PeerBook { cluster: cluster.0.clone(), ..book.into() };
    write_checked(disk, dir, BOOK_FILE, &stored.encode_to_vec())
}

fn read(disk: &dyn Disk, dir: &Path, cluster: &ClusterName) -> io::Result<Option<AddressBook>> {
    let bytes = match read_checked(disk, &dir.join(BOOK_FILE)) {
        Ok(bytes) => bytes,
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(None),
        Err(error) => return Err(error),
    };
    let stored = proto::PeerBook::decode(bytes.as_slice())
        .map_err(|error| io::Error::new(ErrorKind::InvalidData, error))?;
    if stored.cluster != cluster.0 {
        return Err(io::Error::new(
            ErrorKind::InvalidData,
            format!("the address book belongs to cluster {}", stored.cluster),
        ));
    }
    Ok(Some(stored.into()))
}

/// The address book of a running node, and its file.
pub struct StoredAddressBook {
    disk: Arc<dyn Disk>,
    dir: PathBuf,
    cluster: ClusterName,
    /// Addresses from the configuration. They take precedence over those of the registry, so that
    /// an operator can move nodes to other addresses while there is no quorum.
    given: BTreeMap<NodeId, String>,
    book: RwLock<Arc<AddressBook>>,
    /// Whether the file must exist. Held while it is written, so that readers of `book` never wait
    /// for the disk.
    is_stored: Mutex<bool>,
}

impl StoredAddressBook {
    /// Loads the stored book, or creates one from the configuration.
    ///
    /// # Errors
    /// Any I/O error. A damaged file is an error too.
    pub fn open(
        disk: Arc<dyn Disk>,
        dir: &Path,
        cluster: &ClusterName,
        configured: AddressBook,
    ) -> io::Result<Self> {
        let given = configured.members.clone();
        let stored = read(disk.as_ref(), dir, cluster)?;
        let is_stored = Mutex::new(stored.is_some());
        let book = RwLock::new(Arc::new(corrected(stored.unwrap_or(configured), &given)));
        Ok(Self { disk, dir: dir.to_owned(), cluster: cluster.clone(), given, book, is_stored })
    }

    /// The current book.
    pub fn current(&self) -> Arc<AddressBook> {
        self.book.read().clone()
    }

    /// See [`scrub_checked`].
    pub(crate) fn scrub(&self) -> Option<Damaged> {
        if !*self.is_stored.lock() {
            return None;
        }
        scrub_checked(self.disk.as_ref(), &self.dir, BOOK_FILE, || {
            let _writing = self.is_stored.lock();
            write(self.disk.as_ref(), &self.dir, &self.cluster, &self.current())
        })
    }

    /// Replaces the book by one that is not older, and stores it. Returns whether anything changed.
    /// A failed write is only logged.
    pub fn replace(&self, book: AddressBook) -> bool {
        let book = corrected(book, &self.given);
        let mut is_stored = self.is_stored.lock();
        let known = self.current();
        if book.revision < known.revision || book.members.is_empty() || *known == book {
            return false;
        }
        if let Err(error) = write(self.disk.as_ref(), &self.dir, &self.cluster, &book) {
            tracing::warn!(%error, "failed to store the address book");
        }
        *is_stored = true;
        *self.book.write() = Arc::new(book);
        true
    }
}

fn corrected(mut book: AddressBook, given: &BTreeMap<NodeId, String>) -> AddressBook {
    for (node, address) in &mut book.members {
        if let Some(own) = given.get(node) {
            address.clone_from(own);
        }
    }
    book
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::disk::RealDisk;

    fn book(revision: u64, members: &[(u64, &str)], removed: &[u64]) -> AddressBook {
        let members =
            members.iter().map(|(node, address)| (NodeId(*node), (*address).to_owned())).collect();
        AddressBook {
            revision,
            members,
            removed: removed.iter().copied().map(NodeId).collect(),
            ..AddressBook::default()
        }
    }

    #[test]
    fn the_registry_is_kept_and_the_configuration_corrects_it() {
        let dir = tempfile::tempdir().unwrap();
        let cluster = ClusterName("a".to_owned());
        let given = book(0, &[(1, "one:1"), (2, "two:1")], &[]).members;
        let configured = || AddressBook { members: given.clone(), ..AddressBook::default() };
        let open = || {
            StoredAddressBook::open(Arc::new(RealDisk), dir.path(), &cluster, configured()).unwrap()
        };
        let first = open();
        assert_eq!(*first.current(), book(0, &[(1, "one:1"), (2, "two:1")], &[]));
        assert!(first.replace(book(2, &[(1, "old:1"), (4, "four:1")], &[2])));
        assert!(!first.replace(book(2, &[(1, "older:1"), (4, "four:1")], &[2])));
        assert!(!first.replace(book(1, &[(1, "one:1")], &[])), "an old one");
        assert_eq!(*open().current(), book(2, &[(1, "one:1"), (4, "four:1")], &[2]));

        let foreign = StoredAddressBook::open(
            Arc::new(RealDisk),
            dir.path(),
            &ClusterName("b".to_owned()),
            configured(),
        );
        assert!(foreign.is_err(), "the book of another cluster");
    }

    #[test]
    fn only_an_empty_directory_is_prepared() {
        let dir = tempfile::tempdir().unwrap();
        let cluster = ClusterName("a".to_owned());
        assert!(!is_prepared(&RealDisk, dir.path()));
        prepare(&RealDisk, dir.path(), &cluster, &book(1, &[(4, "four:1")], &[])).unwrap();
        assert!(is_prepared(&RealDisk, dir.path()));
        let again = prepare(&RealDisk, dir.path(), &cluster, &AddressBook::default());
        assert_eq!(again.unwrap_err().kind(), ErrorKind::AlreadyExists);
    }
}
