//! Lets a leader whose disk hangs give way. It could not store a vote for its successor, so it
//! goes silent instead, and the others replace it as if it were frozen.

use std::sync::Arc;
use std::time::Duration;

use crate::group::core::GroupCore;
use crate::peers::fitness::REPORT_STALL_AFTER;

/// A leader goes silent when a write has taken this long.
const SILENT_AFTER: Duration = Duration::from_secs(3);
/// Only reports of this age count. They were made after a stall that all disks share had shown,
/// even if the peer began its write somewhat later.
const REPORT_AGE_MAX: Duration =
    SILENT_AFTER.saturating_sub(REPORT_STALL_AFTER).saturating_sub(Duration::from_millis(700));

/// Silences the groups that this node leads while its log is stalled, and ends that afterwards.
pub fn check(groups: &[Arc<GroupCore>]) {
    let is_stalled = groups.first().is_some_and(|core| core.log.stalled_for() >= SILENT_AFTER);
    for core in groups {
        if !is_stalled {
            core.set_silenced(false);
        } else if core.leadership().is_leader && has_fit_majority(core) {
            tracing::warn!(group = %core.id, "the disk hangs, leaving the group to other nodes");
            core.set_silenced(true);
        }
    }
}

/// Whether the other voters can elect a leader and commit without this node.
fn has_fit_majority(core: &GroupCore) -> bool {
    let voters = core.voters();
    let reports = voters.iter().filter_map(|voter| core.peers.health(*voter, REPORT_AGE_MAX));
    reports.filter(|health| health.fitness.is_writable).count() > voters.len() / 2
}
