//! The one list of this node's current problems.

use crate::problems::{Kind, Problem};
use crate::service::Service;

impl Service {
    /// Reads only this node's memory, so it works without a quorum.
    pub fn problems(&self) -> Vec<Problem> {
        let mut problems = Vec::new();
        problems.extend(self.halted_groups());
        problems.extend(self.cluster.damage.lock().problems(self.clock()));

        // Invariants and backups.

        problems.sort_by_key(|problem: &Problem| problem.kind);
        problems
    }

    fn halted_groups(&self) -> impl Iterator<Item = Problem> {
        self.groups.values().filter(|group| group.is_halted()).map(|group| {
            let status = group.status();
            let place = if status.has_halted_for_all { "for all nodes" } else { "on this node" };
            let reason = status.halted.unwrap_or_else(|| "at an entry of another node".into());
            Kind::GroupHalted.because(format!("group {} has halted {place}, {reason}", group.id()))
        })
    }
}
