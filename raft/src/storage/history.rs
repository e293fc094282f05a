//! The history of a group, for backups: the newest snapshot of a node and the log after it. Also
//! writes the initial state of a group in a restored cluster.

use std::collections::BTreeMap;
use std::io::{self, ErrorKind};
use std::ops::Range;
use std::path::Path;
use std::sync::Arc;

use boxoffice_cluster_config::ids::{ClusterId, ClusterName, GroupId, NodeId};
use bytes::Bytes;

use super::identity;
use super::merged_log::MergedLog;
use crate::codec;
use crate::disk::files::{log_dir, snapshot_dir};
use crate::disk::{Disk, RealDisk};
use crate::error::StartError;
use crate::log::{Entry, EntryId, GroupLog, Log, LogError, LogOptions};
use crate::proto;
use crate::snapshot::store::{Snapshot, Store};
use crate::state_machine::Frozen;
use crate::time::stamp::Stamp;
use crate::types::Batch;

/// The history of one group. Cheap to clone.
#[derive(Clone)]
pub struct History {
    group: GroupId,
    past: HistorySource,
}

#[derive(Clone)]
enum HistorySource {
    /// The snapshots and the log of one node.
    Of { snapshots: Arc<Store>, log: GroupLog },
    /// The merged logs of several stopped nodes.
    Merged(Arc<MergedLog>),
}

/// The state that a history starts with. Its file stays readable as long as this value exists.
pub struct Base {
    /// The last entry included in the state.
    pub last: EntryId,
    /// The stamp of the last batch included in the state.
    pub stamp: Stamp,
    /// The incarnation of the cluster that the state belongs to.
    pub incarnation: u64,
    pub digest: u128,
    snapshot: Snapshot,
}

impl Base {
    /// The frames of the state machine, in order. Every byte is verified.
    ///
    /// # Errors
    /// If the file cannot be read.
    pub fn frames(&self) -> io::Result<impl Iterator<Item = io::Result<Vec<u8>>> + use<>> {
        self.snapshot.read()
    }
}

impl History {
    /// The history as one node has it.
    pub(crate) fn of(group: GroupId, snapshots: Arc<Store>, log: GroupLog) -> Self {
        Self { group, past: HistorySource::Of { snapshots, log } }
    }

    /// The merged history of several stopped nodes.
    pub(crate) fn merged(group: GroupId, log: MergedLog) -> Self {
        Self { group, past: HistorySource::Merged(Arc::new(log)) }
    }

    /// The newest snapshot. `None`: the history starts with an empty state.
    pub fn base(&self) -> Option<Base> {
        let snapshot = match &self.past {
            HistorySource::Of { snapshots, .. } => snapshots.newest()?,
            HistorySource::Merged(log) => log.snapshot()?.clone(),
        };
        let digest = <[u8; 16]>::try_from(snapshot.head.digest.as_ref())
            .map(u128::from_le_bytes)
            .unwrap_or_default();
        Some(Base {
            last: snapshot.last,
            stamp: snapshot.head.stamp.unwrap_or_default(),
            incarnation: snapshot.head.incarnation,
            digest,
            snapshot,
        })
    }

    /// Index of the last entry in the log, committed or not; 0 before the first.
    pub fn last(&self) -> u64 {
        match &self.past {
            HistorySource::Of { log, .. } => log.state().last.map_or(0, |last| last.index),
            HistorySource::Merged(log) => log.last(),
        }
    }

    /// Wall time of the last batch in the log or, without one, of the base state, in microseconds;
    /// 0 before the first.
    ///
    /// # Errors
    /// If the log cannot be read.
    pub fn last_stamp_us(&self) -> io::Result<u64> {
        let base = self.base();
        let mut end = self.last() + 1;
        let first = base.as_ref().map_or(0, |base| base.last.index) + 1;
        while end > first {
            let start = end.saturating_sub(64).max(first);
            let mut stamps = Vec::new();
            while stamps.len() < (end - start) as usize {
                let entries = self.entries(start + stamps.len() as u64..end, usize::MAX)?;
                stamps.extend(entries.iter().map(|entry| codec::stamp_of(&entry.payload)));
            }
            if let Some(stamp) = stamps.into_iter().rev().flatten().next() {
                return Ok(stamp.at_us);
            }
            end = start;
        }
        Ok(base.map_or(0, |base| base.stamp.at_us))
    }

    /// Reads the entries of a range that fit into `bytes_max`, starting with the first. Returns at
    /// least one, unless the range is empty.
    ///
    /// # Errors
    /// `NotFound` if the first entry is no longer (or not yet) in the log or an entry is damaged,
    /// or any other error of reading the log.
    pub fn entries(&self, range: Range<u64>, bytes_max: usize) -> io::Result<Vec<Entry>> {
        if range.is_empty() {
            return Ok(Vec::new());
        }
        let start = range.start;
        let entries = match &self.past {
            HistorySource::Of { log, .. } => log.read(range, bytes_max),
            HistorySource::Merged(log) => log.entries(range, bytes_max),
        };
        let entries = entries.map_err(|error| match error {
            LogError::Damaged { .. } => io::Error::new(ErrorKind::NotFound, error),
            _ => io::Error::other(error),
        })?;
        if entries.first().is_none_or(|first| first.id.index != start) {
            return Err(io::Error::new(
                ErrorKind::NotFound,
                format!("entry {start} of {} is no longer in the log", self.group),
            ));
        }
        Ok(entries)
    }
}

/// Decodes the stamp and the commands of an entry. `None` if the entry is not a batch.
///
/// # Errors
/// `InvalidData` if the payload is not a valid entry.
pub fn batch_of(payload: Bytes) -> io::Result<Option<(Stamp, Vec<Bytes>)>> {
    let entry = codec::entry_of(crate::types::log_id(EntryId::default()), payload)
        .map_err(io::Error::from)?;
    match entry.payload {
        openraft::EntryPayload::Normal(Batch(bytes)) => {
            Ok(Some(codec::decode_batch(&Batch(bytes)).map_err(io::Error::from)?))
        }
        openraft::EntryPayload::Blank | openraft::EntryPayload::Membership(_) => Ok(None),
    }
}

/// The data of a stopped node.
pub struct StoppedNode {
    pub cluster: ClusterName,
    /// `None`: the node never belonged to a cluster.
    pub cluster_id: Option<ClusterId>,
    pub node: NodeId,
    pub groups: BTreeMap<GroupId, History>,
}

impl StoppedNode {
    /// Opens the data directory. The node cannot be started as long as this value exists.
    ///
    /// # Errors
    /// If the directory is in use, damaged, or does not belong to a node.
    pub fn open(
        data_dir: &Path,
        groups: impl Iterator<Item = GroupId>,
    ) -> Result<Self, StartError> {
        let disk: Arc<dyn Disk> = Arc::new(RealDisk);
        let identity::Owner { cluster, cluster_id, node, .. } =
            identity::owner(disk.as_ref(), data_dir)
                .map_err(StartError::io("read the node's identity"))?;
        let log =
            Log::open(disk.clone(), LogOptions::new(log_dir(data_dir))).map_err(StartError::Log)?;
        let snapshot_dir = snapshot_dir(data_dir);
        let open = |group: GroupId| {
            let store = Store::open(disk.clone(), &snapshot_dir, &cluster, group)
                .map_err(StartError::io("read the snapshots"))?;
            Ok((group, History::of(group, Arc::new(store), log.group(group.0))))
        };
        let groups = groups.map(open).collect::<Result<_, StartError>>()?;
        Ok(Self { cluster, cluster_id, node, groups })
    }
}

/// The parameters of a restored cluster.
#[derive(Clone, Debug)]
pub struct NewIncarnation {
    pub cluster: ClusterName,
    /// The number of the new incarnation. No other restore of the same cluster may use the same
    /// number.
    pub incarnation: u64,
    /// The voters of every group.
    pub members: Vec<NodeId>,
}

/// Index of the state that an incarnation starts with. The incarnations of a cluster use separate
/// ranges of indexes: incarnations are Unix times in seconds, so an incarnation would have to write
/// more than a million entries a second to reach the next range.
pub fn first_index(incarnation: u64) -> u64 {
    incarnation << 20
}

/// The initial state of a group.
pub struct Seed<'a> {
    pub group: GroupId,
    /// The stamp that the group continues from.
    pub stamp: Stamp,
    pub digest: u128,
    pub state: &'a mut dyn Frozen,
}

/// Writes the initial state of a group to a data directory that no node has used. It is durable
/// when this returns.
pub fn seed(data_dir: &Path, restored: &NewIncarnation, seed: Seed<'_>) -> io::Result<()> {
    seed_on(Arc::new(RealDisk), data_dir, restored, seed)
}

/// Like [`seed`], on another disk.
pub fn seed_on(
    disk: Arc<dyn Disk>,
    data_dir: &Path,
    restored: &NewIncarnation,
    seed: Seed<'_>,
) -> io::Result<()> {
    let dir = snapshot_dir(data_dir);
    disk.create_dir_all(&dir)?;
    let store = Store::open(disk, &dir, &restored.cluster, seed.group)?;
    // The lowest term, so that everything the first leader writes is newer.
    let last = Some(proto::LogId { term: 0, node: 0, index: first_index(restored.incarnation) });
    let nodes: Vec<u64> = restored.members.iter().map(|member| member.0).collect();
    let head = proto::SnapshotHead {
        cluster: restored.cluster.0.clone(),
        group: seed.group.0,
        last,
        membership: Some(proto::Membership {
            voters: vec![proto::NodeSet { nodes: nodes.clone() }],
            nodes,
        }),
        membership_at: last,
        stamp: Some(seed.stamp),
        incarnation: restored.incarnation,
        digest: Bytes::copy_from_slice(&seed.digest.to_le_bytes()),
    };
    store.create(head, seed.state).map(drop)
}
