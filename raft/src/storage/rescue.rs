//! Merges the data of several stopped nodes when none of their logs is intact. This is the way out
//! when all of them are damaged, at different places.
//!
//! An acknowledged entry is in the logs of a majority, and no later leader wrote another one with
//! the same index. So of all entries with one index, the one of the latest leader is the right one,
//! as long as one intact copy of each acknowledged entry exists. An entry whose leader is earlier
//! than that of the entry before it was never acknowledged: the history ends there (Ongaro,
//! "Consensus: bridging theory and practice", 3.6: logs are compared by term and index).

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use boxoffice_cluster_config::ids::{ClusterId, ClusterName, GroupId, NodeId};

use super::history::History;
use super::identity;
use super::merged_log::MergedLog;
use crate::disk::files::{log_dir, snapshot_dir};
use crate::disk::{Disk, ReadOnlyDisk};
use crate::log::{LogError, Salvage};
use crate::snapshot::store::{self, Snapshot};

/// Why the data cannot be merged.
#[derive(Debug, thiserror::Error)]
pub enum RescueError {
    #[error("cannot {action} in {}", .dir.display())]
    Io {
        action: &'static str,
        dir: PathBuf,
        #[source]
        source: io::Error,
    },
    /// A log cannot be read at all, or is in use.
    #[error("cannot read the log in {}", .dir.display())]
    Log {
        dir: PathBuf,
        #[source]
        source: LogError,
    },
    /// The directories belong to different clusters.
    #[error("{} does not belong to the same cluster as {}", .dir.display(), .first.display())]
    OtherCluster { dir: PathBuf, first: PathBuf },
    /// Two of the directories belong to the same node.
    #[error(
        "{} is a second data directory of node {node}: give each configuration the data_dir of \
         its own node",
        .dir.display()
    )]
    Twice { dir: PathBuf, node: NodeId },
    /// An entry is intact in none of the logs.
    #[error(
        "entry {index} of group {group} is damaged or missing in all directories, but later \
         entries exist: restore the last backup"
    )]
    Lost { group: u32, index: u64 },
}

/// The merged data of several stopped nodes.
pub struct Rescue {
    pub cluster: ClusterName,
    /// `None`: the nodes never belonged to a cluster.
    pub cluster_id: Option<ClusterId>,
    /// Each node, and the number of damaged frames in its log.
    pub nodes: Vec<(NodeId, u64)>,
    /// The history of each group.
    pub groups: BTreeMap<GroupId, History>,
}

impl Rescue {
    /// Reads the data directories. Nothing is written.
    pub fn open(
        dirs: &[PathBuf],
        groups: impl Iterator<Item = GroupId>,
    ) -> Result<Self, RescueError> {
        Self::open_on(&(Arc::new(ReadOnlyDisk) as Arc<dyn Disk>), dirs, groups)
    }

    fn open_on(
        disk: &Arc<dyn Disk>,
        dirs: &[PathBuf],
        groups: impl Iterator<Item = GroupId>,
    ) -> Result<Self, RescueError> {
        let mut cluster = None;
        let mut nodes = Vec::new();
        let mut logs = Vec::new();
        for dir in dirs {
            let whose = identity::owner(disk.as_ref(), dir);
            let owner = whose.map_err(|source| RescueError::Io {
                action: "read the node's identity",
                dir: dir.clone(),
                source,
            })?;
            let found = (owner.cluster, owner.cluster_id);
            let node = owner.node;
            if *cluster.get_or_insert_with(|| found.clone()) != found {
                return Err(RescueError::OtherCluster { dir: dir.clone(), first: dirs[0].clone() });
            }
            if nodes.iter().any(|(known, _)| *known == node) {
                return Err(RescueError::Twice { dir: dir.clone(), node });
            }
            let log = Salvage::open(disk.clone(), &log_dir(dir))
                .map_err(|source| RescueError::Log { dir: dir.clone(), source })?;
            nodes.push((node, log.bad_frames()));
            logs.push(log);
        }

        let (cluster, cluster_id) = cluster.unwrap_or_else(|| (ClusterName(String::new()), None));
        let logs = Arc::new(logs);
        let past = |group| {
            let snapshot = newest(disk, dirs, &cluster, group)?;
            Ok((group, History::merged(group, merge(group, snapshot, &logs)?)))
        };
        Ok(Self {
            nodes,
            groups: groups.map(past).collect::<Result<_, RescueError>>()?,
            cluster,
            cluster_id,
        })
    }
}

/// The newest intact snapshot of a group in any of the directories.
fn newest(
    disk: &Arc<dyn Disk>,
    dirs: &[PathBuf],
    cluster: &ClusterName,
    group: GroupId,
) -> Result<Option<Snapshot>, RescueError> {
    let inspect = |dir: &PathBuf| {
        let found = store::list_read_only(disk, &snapshot_dir(Path::new(dir)), cluster, group);
        found.map_err(|source| RescueError::Io {
            action: "read the snapshots",
            dir: dir.clone(),
            source,
        })
    };
    let found = dirs.iter().map(inspect).collect::<Result<Vec<_>, _>>()?;
    Ok(found.into_iter().flatten().max_by_key(|snapshot| snapshot.last.index))
}

/// Merges the logs of a group. Of all entries with one index, the one of the latest leader counts.
fn merge(
    group: GroupId,
    snapshot: Option<Snapshot>,
    logs: &Arc<Vec<Salvage>>,
) -> Result<MergedLog, RescueError> {
    let group = group.0;
    let first = snapshot.as_ref().map_or(0, |snapshot| snapshot.last.index) + 1;
    let mut before = snapshot
        .as_ref()
        .map(|snapshot| (snapshot.last.term, snapshot.last.node))
        .unwrap_or_default();
    let last = logs.iter().map(|log| log.last(group)).max().unwrap_or(0);
    let mut from = Vec::new();
    for index in first..=last {
        let leaders =
            logs.iter().enumerate().filter_map(|(at, log)| Some((log.leader(group, index)?, at)));
        let Some((leader, at)) = leaders.max() else {
            return Err(RescueError::Lost { group, index });
        };
        if leader < before {
            break;
        }
        before = leader;
        from.push(at);
    }
    Ok(MergedLog { group, snapshot, logs: logs.clone(), first, from })
}
