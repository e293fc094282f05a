//! Whether this node can serve clients, for load balancers. If not, the reason is meant for people.

use std::time::Duration;

use boxoffice_api::backend::NodeHealth;
use boxoffice_ledger::model::members::MemberState;
use boxoffice_raft::group::status::{GroupStatus, NodeStatus, Role};
use boxoffice_raft::peers::settings::Comparison;

use crate::cluster::shared_settings::ESSENTIAL;
use crate::service::Service;

/// Older state misleads buyers. A smaller delay is normal under load, and each response reports it
/// in `Boxoffice-Age-Ms`.
const AGE_MAX: Duration = Duration::from_secs(10);

impl Service {
    /// Whether this node should get traffic.
    ///
    /// # Errors
    /// When it should not. The error is the reason.
    pub(super) fn ready(&self) -> Result<(), String> {
        let status = self.raft.status();
        self.check_member(&status)?;
        self.check_risen()?;
        if !status.writable {
            return Err(
                "the log of this node accepts no entries: its disk is full or too slow".into()
            );
        }
        status.groups.iter().try_for_each(of_group)?;
        self.catalog.search_index().why_stale(self.applied_of_catalog()).map_or(Ok(()), Err)
    }

    /// Whether this node can serve reads from its own replicas. That needs no quorum, and the
    /// replicas may be of any age.
    ///
    /// # Errors
    /// When it cannot. The error is the reason.
    pub(super) fn ready_for_reads(&self) -> Result<(), String> {
        let status = self.raft.status();
        self.check_member(&status)?;
        status.groups.iter().try_for_each(of_replica)?;
        self.catalog.search_index().why_stale(self.applied_of_catalog()).map_or(Ok(()), Err)
    }

    /// Checks that this node belongs to the cluster, and is not about to leave.
    fn check_member(&self, status: &NodeStatus) -> Result<(), String> {
        if let Some(reason) = &status.expelled {
            return Err(format!("{}: {reason}", NodeHealth::EXPELLED));
        }
        self.check_bootstrapped()?;
        let state = self.replicas.catalog.read().members().get(self.node.0).map(|own| own.state);
        if state == Some(MemberState::Removed) {
            return Err("this node is being removed".into());
        }
        if self.raft.is_stopping() {
            return Err("this node is shutting down".into());
        }
        status.settings.iter().try_for_each(of_setting)
    }
}

fn of_setting(compared: &Comparison) -> Result<(), String> {
    let Comparison { setting, differ, has_majority } = compared;
    if differ.is_empty() || *has_majority || !ESSENTIAL.contains(&setting.as_str()) {
        return Ok(());
    }
    let others: Vec<String> = differ.iter().map(ToString::to_string).collect();
    Err(format!(
        "{setting} in the configuration differs from its value on {}, but must be the same \
         on all nodes",
        others.join(", ")
    ))
}

/// The verdict about a halted group. If it has halted for all nodes, no other node would serve it
/// either, so this one stays in the load balancer for the other groups.
fn of_halt(status: &GroupStatus) -> Option<Result<(), String>> {
    if status.has_halted_for_all {
        return Some(Ok(()));
    }
    let reason = status.halted.as_ref()?;
    Some(Err(format!("group {} has halted on this node: {reason}", status.group)))
}

/// Checks that the replica of a group is no reason to send reads to another node.
pub fn of_replica(status: &GroupStatus) -> Result<(), String> {
    let group = status.group;
    if let Some(verdict) = of_halt(status) {
        return verdict;
    }
    if status.role == Role::Stopped {
        return Err(format!("this node is loading group {group} again"));
    }
    if status.applied_index == 0 {
        return Err(format!("this node has no data of group {group} yet"));
    }
    // Without a leader, what the node has is the best that there is.
    if status.leader.is_some() && status.age.is_none() {
        return Err(format!("this node has not caught up with group {group} since it started"));
    }
    Ok(())
}

fn of_group(status: &GroupStatus) -> Result<(), String> {
    let group = status.group;
    if let Some(verdict) = of_halt(status) {
        return verdict;
    }

    match status.leader {
        // An election or a leader's bad link affects all nodes, so none would serve better.
        None if status.expects_leader && status.age <= Some(AGE_MAX) => {}
        None => return Err(format!("this node knows no leader of group {group} with a quorum")),
        Some(leader) if !status.leader_responds => {
            return Err(format!(
                "{leader}, the leader of group {group}, does not respond to this node"
            ));
        }
        Some(_) => {}
    }
    if !status.has_room {
        return Err(format!(
            "group {group} accepts no entries: the disks of too many nodes are full"
        ));
    }
    match status.age {
        Some(age) if age <= AGE_MAX => Ok(()),
        Some(age) => Err(format!("this node's state of group {group} is {} s old", age.as_secs())),
        None => Err(format!("this node has not caught up with group {group} since it started")),
    }
}
