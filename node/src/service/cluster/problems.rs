//! The one list of this node's current problems.

use crate::problems::Problem;
use crate::service::Service;

impl Service {
    /// Reads only this node's memory, so it works without a quorum.
    pub fn problems(&self) -> Vec<Problem> {
        let mut problems = Vec::new();
        // Halted groups and damaged files.

        // Invariants and backups.

        problems.sort_by_key(|problem: &Problem| problem.kind);
        problems
    }
}
