//! How far a restored state or a backup reaches in the logs of the original cluster. Times cannot
//! tell: a copy of a node that was off for a week is made now, and an idle group has old entries.

use std::collections::BTreeMap;
use std::path::Path;

use anyhow::Context;
use boxoffice_cluster_config::ids::GroupId;
use serde::{Deserialize, Serialize};

use super::reading::Stored;
use super::replay::Replayed;

/// The file in a restored data directory that has the reach of the restored state.
const FILE: &str = "restored-reach.json";

#[derive(Serialize, Deserialize)]
pub struct Reach {
    /// The original's id, as text. The logs of other clusters cannot be compared with its logs.
    pub cluster_id: String,
    /// The index of the last entry, by group.
    ends: BTreeMap<u32, u64>,
}

impl Reach {
    pub fn of_backup(stored: &Stored) -> Self {
        let bases = stored.manifest.bases.iter().map(|base| (base.group, base.index));
        let later = stored.head.ends.iter().map(|end| (end.group, end.index));
        Self { cluster_id: stored.cluster_id.to_string(), ends: bases.chain(later).collect() }
    }

    /// `state` is replayed from `stored`, perhaps not to its end.
    pub fn of_state(stored: &Stored, state: &Replayed<'_>) -> Self {
        let ends = state.groups.iter().map(|(group, summary)| (group.0, summary.progress.index));
        Self { cluster_id: stored.cluster_id.to_string(), ends: ends.collect() }
    }

    /// The groups in which this one has entries that `other` lacks, with the number of those.
    pub fn lead_over(&self, other: &Self) -> Vec<(GroupId, u64)> {
        let leads = self.ends.iter().map(|(group, end)| {
            (GroupId(*group), end.saturating_sub(other.ends.get(group).copied().unwrap_or(0)))
        });
        leads.filter(|(_, entries)| *entries > 0).collect()
    }

    /// # Errors
    /// When the file cannot be written.
    pub fn save(&self, data_dir: &Path) -> anyhow::Result<()> {
        std::fs::write(data_dir.join(FILE), serde_json::to_vec(self)?)
            .with_context(|| format!("cannot write to {}", data_dir.display()))
    }

    /// `None` if this node has joined since the restore, or version 0.1.0 has restored it.
    pub fn load(data_dir: &Path) -> Option<Self> {
        serde_json::from_slice(&std::fs::read(data_dir.join(FILE)).ok()?).ok()
    }
}
