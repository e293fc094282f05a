//! Crashes of nodes at a crash point.

use std::fs;

use anyhow::ensure;

use super::{Cluster, lock};

impl Cluster {
    /// Arms a crash point. Only the next node that reaches it crashes there.
    pub fn arm(&self, point: &str) -> anyhow::Result<()> {
        ensure!(self.options.can_be_armed, "crash points are not enabled for this cluster");
        Ok(fs::write(self.folder.join("crash"), point)?)
    }

    /// Whether a node has exited by itself. It no longer counts as running then.
    pub fn has_died(&self, node: u64) -> bool {
        let mut child = lock(&self.node(node).child);
        let died = child.as_mut().is_some_and(|running| matches!(running.try_wait(), Ok(Some(_))));
        if died {
            *child = None;
        }
        died
    }
}
