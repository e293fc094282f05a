//! Changes the members of each group until they match the registry. Runs on the leader of the catalog, one group and one step at a time.
//! Each step can be interrupted and repeated. `boxoffice_raft::membership` describes the steps.

use std::collections::BTreeSet;
use std::sync::Arc;

use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_cluster_config::ids::{GroupId, NodeId};
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::CatalogCommand;
use boxoffice_ledger::members::{MemberCommand, MemberState, Members};
use boxoffice_raft::group::Group;
use boxoffice_raft::membership::{MembershipStep, TargetMembers};

use super::new_replicas::NewReplicas;
use super::{PAUSE, leads_catalog, write};
use crate::members::target_members;
use crate::service::Service;

/// Steps in one group before the next group has its turn.
const STEPS_MAX: usize = 8;

pub async fn run(service: Arc<Service>) {
    let mut new_replicas = NewReplicas::default();
    loop {
        tokio::time::sleep(PAUSE).await;
        if !leads_catalog(&service) {
            *service.settling.lock() = None;
            new_replicas = NewReplicas::default();
            continue;
        }
        register_founders(&service).await;
        let members = service.catalog.read().members().clone();
        let (arrived, mut note) = converge_all(&service, &members).await;
        for node in arrived {
            if let Err(why) = new_replicas.copy_files(&service, node).await {
                note = note.or(Some(why));
                continue;
            }
            let command = CatalogCommand::Member(MemberCommand::Activate { node: node.0 });
            // If this fails, the next round tries again.
            if write::<CatalogLedger>(&service, CATALOG, &command).await.is_ok() {
                tracing::info!(%node, "node has replicas of all groups and is now a voter");
            }
        }
        *service.settling.lock() = note;
    }
}

/// Registers the founders, once.
async fn register_founders(service: &Service) {
    if !service.catalog.read().members().is_empty() || service.founders.is_empty() {
        return;
    }
    let command = CatalogCommand::Member(MemberCommand::Found(service.founders.clone()));
    // If this fails, the registry is still empty, and the next round tries again.
    let _ = write::<CatalogLedger>(service, CATALOG, &command).await;
}

/// One round over all groups. Returns the joining nodes that have replicas of all groups, and what the round waits for.
async fn converge_all(service: &Service, members: &Members) -> (BTreeSet<NodeId>, Option<String>) {
    let joining = members.all().filter(|member| member.state == MemberState::Joining);
    let joining: BTreeSet<NodeId> = joining.map(|member| NodeId(member.node)).collect();
    let (mut arrived, mut note) = (joining.clone(), None);
    for (id, group) in &service.groups {
        let Some(mut shape) = target_members(members, *id) else { return (BTreeSet::new(), None) };
        let status = group.status();
        let there: BTreeSet<NodeId> = status.voters.iter().chain(&status.learners).copied().collect();
        // A joining node gets one group after the other, so that it does not use the whole network at once.
        let later: BTreeSet<NodeId> = joining.difference(&arrived).copied().filter(|node| !there.contains(node)).collect();
        shape.members.retain(|node| !later.contains(node));
        let voters: BTreeSet<NodeId> = status.voters.iter().copied().collect();
        if joining.is_empty() && !status.is_joint && voters == shape.voters && there == shape.members {
            continue;
        }
        match converge(*id, group, &shape).await {
            Ok(behind) => {
                if let Some(node) = behind.intersection(&arrived).next() {
                    note = note.or(Some(format!("{node} is receiving {id}")));
                }
                arrived.retain(|node| !behind.contains(node) && shape.members.contains(node));
            }
            Err(why) => {
                note = note.or(Some(format!("{id}: {why}")));
                arrived.clear();
            }
        }
    }
    (arrived, note)
}

/// Changes the members of a group until they are as wanted. Returns the members whose replica is still behind.
async fn converge(id: GroupId, group: &Group, shape: &TargetMembers) -> Result<BTreeSet<NodeId>, String> {
    for _ in 0..STEPS_MAX {
        match group.change_members(shape).await {
            Ok(MembershipStep::Done { behind }) => return Ok(behind),
            Ok(MembershipStep::Stepped(what)) => tracing::info!(group = %id, what, "group membership changing"),
            Ok(MembershipStep::Waiting(why)) => return Err(why),
            Err(error) => return Err(error.to_string()),
        }
    }
    Err("the change is not complete yet".to_owned())
}
