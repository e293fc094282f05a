//! Changes the members of each group until they match the registry. Runs on the leader of the
//! catalog, one group and one step at a time. Each step can be interrupted and repeated.
//! `boxoffice_raft::group::membership` describes the steps.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

use boxoffice_api::backend::{Context, Failure};
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_cluster_config::ids::{GroupId, NodeId};
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::CatalogCommand;
use boxoffice_ledger::model::members::{MemberCommand, MemberState, Members};
use futures::TryFutureExt;

use super::new_replicas::NewReplicas;
use super::registry::{Placement, target_members};
use crate::service::Service;
use crate::service::base::items::{Failed, Retry};
use crate::service::base::replies::GroupMembers;
use crate::service::base::workers::{PAUSE, Worker, context, leads_catalog, write};

/// Steps in one group before the next group has its turn.
const STEPS_MAX: usize = 8;
/// How long a node in another shard may take for a step.
const STEP_TIME: Duration = Duration::from_secs(15);
/// While nothing is to be done and the registry stays the same, this many rounds are skipped.
const IDLE_ROUNDS: u32 = 40;

/// How long load balancers get to notice that a removed node is no longer ready.
const LEAVE_TIME: Duration = Duration::from_secs(12);

/// The nodes whose state can change after a round, and what the round waits for.
struct Round {
    /// Joining nodes that have caught up with each of their groups so far.
    arrived: BTreeSet<NodeId>,
    /// Removed nodes that have left each of their groups so far.
    left: BTreeSet<NodeId>,
    note: Option<String>,
}

pub async fn run(service: Arc<Service>) {
    let mut new_replicas = NewReplicas::default();
    let mut idle = (0, 0);
    let mut announced = BTreeSet::new();
    loop {
        tokio::time::sleep(PAUSE).await;
        if !leads_catalog(&service) {
            *service.cluster.settling.lock() = None;
            (new_replicas, idle) = Default::default();
            continue;
        }
        register_founders(&service).await;
        let members = service.replicas.catalog.read().members().clone();
        if idle.0 == members.revision() && idle.1 > 0 {
            idle.1 -= 1;
            continue;
        }
        if service.cluster.has_proxies && is_still_serving(&service, &members, &mut announced) {
            *service.cluster.settling.lock() = Some("load balancers stop sending requests".into());
            tokio::time::sleep(LEAVE_TIME).await;
            continue;
        }
        let Round { arrived, left, mut note } = converge_all(&service, &members).await;
        let is_settled = note.is_none() && arrived.is_empty() && left.is_empty();
        idle = (members.revision(), if is_settled { IDLE_ROUNDS } else { 0 });
        for node in left {
            if record(&service, MemberCommand::Gone { node: node.0 }).await {
                tracing::info!(%node, "node has left all of its groups");
            }
        }
        for node in arrived {
            if let Err(why) = new_replicas.copy_files(&service, node).await {
                note = note.or(Some(why));
            } else if record(&service, MemberCommand::Activate { node: node.0 }).await {
                tracing::info!(%node, "node has replicas of all its groups and may now vote");
            }
        }
        *service.cluster.settling.lock() = note;
    }
}

/// Whether a running node was removed that is not in `announced` yet. Adds it there.
fn is_still_serving(service: &Service, members: &Members, announced: &mut BTreeSet<u64>) -> bool {
    let reachable = service.raft.reachable();
    members.all().any(|member| {
        let is_up = member.node == service.node.0 || reachable.contains(&NodeId(member.node));
        member.state == MemberState::Removed
            && !member.is_gone
            && is_up
            && announced.insert(member.node)
    })
}

/// Changes the registry. If that fails, the next round tries again.
async fn record(service: &Service, command: MemberCommand) -> bool {
    write::<CatalogLedger>(service, CATALOG, &CatalogCommand::Member(command)).await.is_ok()
}

/// Registers the founders, once.
async fn register_founders(service: &Service) {
    if service.replicas.catalog.read().members().is_empty() && !service.cluster.founders.is_empty()
    {
        record(service, MemberCommand::Found(service.cluster.founders.clone())).await;
    }
}

/// One round over all groups.
async fn converge_all(service: &Service, members: &Members) -> Round {
    let in_state = |state| {
        members
            .all()
            .filter(|member| member.state == state && !member.is_gone)
            .map(|member| NodeId(member.node))
            .collect()
    };
    let joining: BTreeSet<NodeId> = in_state(MemberState::Joining);
    let leaving: BTreeSet<NodeId> = in_state(MemberState::Removed);
    let mut round = Round { arrived: joining.clone(), left: leaving.clone(), note: None };
    for group in service.counts.all() {
        let holds = |node: &NodeId| members.get(node.0).is_some_and(|member| member.holds(group.0));
        // A joining node gets one group after the other, so that it does not use the whole network
        // at once.
        let later = joining.difference(&round.arrived).copied().collect();
        let needs_proof = joining.iter().chain(&leaving).any(holds);
        let work = converge(service, group, &later, needs_proof).map_err(Failed::outage);
        match service.run_item(Worker::Members, group, work).await {
            Ok(behind) => {
                if let Some(node) = behind.intersection(&round.arrived).next() {
                    round.note.get_or_insert(format!("{node} is receiving {group}"));
                }
                round.arrived.retain(|node| !behind.contains(node));
            }
            Err(Retry { why, .. }) => {
                round.note.get_or_insert(format!("{group}: {why}"));
                round.arrived.retain(|node| !holds(node));
                round.left.retain(|node| !holds(node));
            }
        }
    }
    round
}

/// Changes the members of a group until they are as wanted, without adding the nodes in `later`.
/// Returns the members whose replica is still behind. With `needs_proof`, a quorum of the group
/// confirms its members even if they seem right.
async fn converge(
    service: &Service,
    group: GroupId,
    later: &BTreeSet<NodeId>,
    needs_proof: bool,
) -> Result<BTreeSet<NodeId>, String> {
    let no_replica = |failure| match failure {
        Failure::NoQuorum(_) => "none of its nodes responds".to_owned(),
        other => Failed::from(other).why,
    };
    for step in 0..STEPS_MAX {
        if !leads_catalog(service) {
            break;
        }
        // The group refuses a step unless it still has these members. So they are read first, and
        // the target is at least as new as that of the step that has set them, even if another node
        // leads the catalog by now.
        let known = service.ask(context(), group).members().await.map_err(no_replica)?.value;
        service
            .barrier(context(), CATALOG)
            .await
            .map_err(|failure| format!("cannot read the catalog: {}", Failed::from(failure).why))?;
        let Placement { voters, mut members } =
            target_members(service.replicas.catalog.read().members(), group)
                .ok_or("it has no active node")?;
        members.retain(|node| {
            voters.contains(node) || !later.contains(node) || has_member(&known, node.0)
        });
        let [voters, members] =
            [voters, members].map(|nodes| nodes.into_iter().map(|node| node.0).collect::<Vec<_>>());
        if step == 0 && !needs_proof && is_as_wanted(&known, &voters, &members) {
            return Ok(BTreeSet::new());
        }
        let cx = Context { deadline: Instant::now() + STEP_TIME, ..context() };
        if let Some(behind) = service
            .ask(cx, group)
            .change_members(known.id, voters, members)
            .await
            .map_err(no_replica)?
            .value?
        {
            return Ok(behind.into_iter().map(NodeId).collect());
        }
    }
    Err("the change is not complete yet".to_owned())
}

fn has_member(known: &GroupMembers, node: u64) -> bool {
    known.voters.contains(&node) || known.learners.contains(&node)
}

fn is_as_wanted(known: &GroupMembers, voters: &[u64], members: &[u64]) -> bool {
    let has_members = known.voters.len() + known.learners.len() == members.len()
        && members.iter().all(|node| has_member(known, *node));
    !known.is_joint && known.voters == voters && has_members
}
