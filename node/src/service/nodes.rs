//! The members of the cluster, as the catalog's registry stores them. `workers/members` then changes the groups accordingly.

use std::collections::BTreeSet;

use async_trait::async_trait;
use boxoffice_api::backend::{
    Address, BackendResult, Bootstrapped, Caller, ClusterStatus, Context, Failure, Freshness, Invited, Joined, MemberView, Membership,
    Read, Revision, WriteContext, Written,
};
use boxoffice_api::wire::{self, Rfc3339};
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_cluster_config::ids::{GroupId, NodeId};
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::{CatalogCommand, Role};
use boxoffice_ledger::ids::Request;
use boxoffice_ledger::level::Level;
use boxoffice_ledger::members::{Member, MemberCommand, MemberState};
use boxoffice_ledger::outcome::{CatalogOutcome, Rejection};
use boxoffice_ledger::time::{Millis, Timestamp};
use boxoffice_raft::bootstrap::BootstrapError;
use boxoffice_raft::group::Group;
use boxoffice_raft::membership::MembershipError;
use boxoffice_raft::status::{NodeStatus, Role as GroupRole};

use super::events::{check_role, invalid};
use super::{Applied, Service, audited, propose_failure, refused};
use crate::credentials::{Kind, Named};
use crate::members::{book, voters_without};

#[async_trait]
impl Membership for Service {
    async fn bootstrap(&self, caller: Caller) -> BackendResult<Bootstrapped> {
        check_role(caller, Role::Admin)?;
        let cluster_id = self.raft.bootstrap().await.map_err(|error| match error {
            BootstrapError::Refused(why) => wrong_state(self.groups.get(&CATALOG), why),
            BootstrapError::Unavailable(why) => Failure::NotReady(why),
        })?;
        tracing::info!(%cluster_id, user = %caller.user, "created a new cluster");
        Ok(Bootstrapped { cluster: self.cluster.0.clone(), cluster_id: cluster_id.to_string() })
    }

    async fn members(&self, cx: Context) -> BackendResult<Read<Vec<MemberView>>> {
        self.check_bootstrapped().map_err(Failure::NotReady)?;
        let (members, status) = (self.read(cx, &self.catalog, |catalog| catalog.members().clone()).await?, self.raft.status());
        Ok(members.map(|members| members.all().map(|member| self.member_view(&status, member)).collect()))
    }

    async fn cluster_status(&self) -> BackendResult<ClusterStatus> {
        self.survey_cluster().await
    }

    async fn invite_member(&self, write: WriteContext, peer: String, http: String, ttl: Millis) -> BackendResult<Written<Invited>> {
        let WriteContext { cx, caller, request } = write;
        check_role(caller, Role::Admin)?;
        let token = self.credentials.of_request(Kind::Join, Named { user: caller.user, object: 0 }, request);
        let command = MemberCommand::Invite { request, peer, http, token: self.credentials.hash(&token), ttl };
        let (node, applied) = self.change_registry(cx, Some(caller), command).await?;
        let invitation = self.catalog.read().members().get(node).and_then(|member| member.invitation.clone());
        // When the request is repeated after the node has joined, the invitation no longer exists.
        let expires_at = invitation.map_or(Timestamp(0), |invitation| invitation.expires_at);
        Ok(applied.written(Invited { node, token, expires_at: Rfc3339(expires_at) }))
    }

    async fn join_cluster(&self, cx: Context, request: Request, node: u64, level: Level, token: &str) -> BackendResult<Written<Joined>> {
        self.credentials.read(Kind::Join, token).ok_or(Failure::LinkOver)?;
        let token = self.credentials.hash(token);
        self.fresh(Context { freshness: Freshness::Linearizable, ..cx }, CATALOG).await?;
        let is_theirs = |member: &Member| member.invitation.as_ref().is_some_and(|invitation| invitation.token == token);
        let invited = self.catalog.read().members().all().find(|member| is_theirs(member)).map(|member| member.node);
        if let Some(invited) = invited.filter(|invited| *invited != node) {
            return Err(invalid("/node", "invalid", &format!("this token is for node {invited}")));
        }
        let command = MemberCommand::Join { request, token, level };
        let (node, applied) = match self.change_registry(cx, None, command).await {
            Err(Failure::Rejected(Rejection::NotFound { .. }, _)) => return Err(Failure::LinkOver),
            reply => reply?,
        };
        let book = book(&self.catalog.read(), &BTreeSet::new()).ok_or(Failure::Unknown)?;
        tracing::info!(node, "node joining");
        Ok(applied.written(Joined {
            cluster: self.cluster.0.clone(),
            cluster_id: self.cluster_id().ok_or(Failure::Unknown)?.to_string(),
            node,
            event_groups: self.counts.events,
            user_groups: self.counts.users,
            revision: book.revision,
            members: book.members.into_iter().map(|(member, peer)| Address { node: member.0, peer }).collect(),
            removed: book.removed.into_iter().map(|member| member.0).collect(),
            level: book.level,
        }))
    }

    async fn drain_member(&self, write: WriteContext, node: u64, drain: bool) -> BackendResult<Written<MemberView>> {
        let WriteContext { cx, caller, request } = write;
        check_role(caller, Role::Operator)?;
        let command = if drain { MemberCommand::Drain { request, node } } else { MemberCommand::Undrain { request, node } };
        self.moved_member(cx, caller, command).await
    }

    async fn remove_member(&self, write: WriteContext, node: u64) -> BackendResult<Written<MemberView>> {
        let WriteContext { cx, caller, request } = write;
        check_role(caller, Role::Admin)?;
        self.fresh(Context { freshness: Freshness::Linearizable, ..cx }, CATALOG).await?;
        let known = self.catalog.read().members().get(node).map(|member| member.state);
        // A request to remove a removed node may be a retry, which gets the first reply.
        if known.is_some_and(|state| !matches!(state, MemberState::Removed | MemberState::Invited)) {
            self.check_removable(node)?;
        }
        self.moved_member(cx, caller, MemberCommand::Remove { request, node }).await
    }

    async fn move_leader(&self, cx: Context, caller: Caller, group: u32, node: u64) -> BackendResult<()> {
        check_role(caller, Role::Operator)?;
        self.fresh(cx, CATALOG).await?;
        let handle = self.groups.get(&GroupId(group)).ok_or(Failure::NotFound("group"))?;
        if !self.catalog.read().members().present().any(|member| member.node == node) {
            return Err(Failure::NotFound("member"));
        }
        handle.hand_over(NodeId(node), true).await.map_err(|error| membership_failure(handle, error))
    }

    async fn rebalance(&self, _: Context, caller: Caller) -> BackendResult<Vec<(u32, u64)>> {
        check_role(caller, Role::Operator)?;
        let mut moved = Vec::new();
        for (id, group) in &self.groups {
            let Some(to) = group.preferred_leader().filter(|to| group.leader() != Some(*to)) else { continue };
            group.hand_over(to, false).await.map_err(|error| membership_failure(group, error))?;
            moved.push((id.0, to.0));
        }
        Ok(moved)
    }

    async fn reset_time(&self, cx: Context, caller: Caller) -> BackendResult<Vec<(u32, u64)>> {
        check_role(caller, Role::Operator)?;
        let mut reset = Vec::new();
        for group in self.raft.status().groups.into_iter().filter(|group| group.ahead_us > 0) {
            let (id, ahead_ms) = (group.group, group.ahead_us / 1000);
            self.group(id)?.reset_time(cx.request, cx.deadline.into()).await.map_err(propose_failure)?;
            tracing::warn!(group = %id, ahead_ms, user = %caller.user, "reset the clock of a group");
            reset.push((id.0, ahead_ms));
        }
        Ok(reset)
    }
}

impl Service {
    fn member_view(&self, status: &NodeStatus, member: &Member) -> MemberView {
        let node = NodeId(member.node);
        let count =
            |is_in: &dyn Fn(&boxoffice_raft::status::GroupStatus) -> bool| status.groups.iter().filter(|group| is_in(group)).count() as u32;
        let (votes, learns) = (count(&|group| group.voters.contains(&node)), count(&|group| group.learners.contains(&node)));
        let unsettled = match member.state {
            MemberState::Joining | MemberState::Draining => true,
            MemberState::Removed => votes + learns > 0,
            MemberState::Invited | MemberState::Active => false,
        };
        MemberView {
            node: member.node,
            peer: member.peer.clone(),
            http: member.http.clone(),
            state: wire::Named(member.state),
            since: Rfc3339(member.since),
            expires_at: member.invitation.as_ref().map(|invitation| Rfc3339(invitation.expires_at)),
            reachable: node == self.node || status.reachable.contains(&node),
            leads: count(&|group| group.leader == Some(node) && group.role != GroupRole::Stopped),
            votes,
            learns,
            note: self.settling.lock().clone().filter(|_| unsettled),
        }
    }

    /// Changes the registry. Returns the node concerned, once this node has applied the change.
    async fn change_registry(
        &self,
        cx: Context,
        caller: Option<Caller>,
        command: MemberCommand,
    ) -> BackendResult<(u64, Applied<CatalogOutcome>)> {
        let plain = CatalogCommand::Member(command);
        let command = match caller {
            Some(caller) => CatalogCommand::Audited(audited(cx, caller, plain)),
            None => plain,
        };
        let applied = self.write::<CatalogLedger>(cx, CATALOG, &command).await?;
        match &applied.outcome {
            CatalogOutcome::Stored { id, .. } => {
                self.fresh(Context { freshness: Freshness::AtLeast(applied.revision), ..cx }, CATALOG).await?;
                Ok((u64::try_from(*id).map_err(|_| Failure::Unknown)?, applied))
            }
            CatalogOutcome::Rejected(rejection) => refused(rejection.clone(), applied.revision, applied.replayed),
            CatalogOutcome::Done => Err(Failure::Unknown),
        }
    }

    async fn moved_member(&self, cx: Context, caller: Caller, command: MemberCommand) -> BackendResult<Written<MemberView>> {
        let (node, applied) = self.change_registry(cx, Some(caller), command).await?;
        let member = self.catalog.read().members().get(node).cloned().ok_or(Failure::Unknown)?;
        Ok(applied.written(self.member_view(&self.raft.status(), &member)))
    }

    /// Checks that the removal of a node leaves every group with a quorum: of its current voters, which must agree to the change, and of
    /// its future ones.
    fn check_removable(&self, node: u64) -> BackendResult<()> {
        let members = self.catalog.read().members().clone();
        let status = self.raft.status();
        let is_there = |voter: &NodeId| *voter == self.node || status.reachable.contains(voter);
        for group in &status.groups {
            let now: BTreeSet<NodeId> = group.voters.iter().copied().collect();
            for voters in [now, voters_without(&members, group.group, node)] {
                let there = voters.iter().filter(|voter| is_there(voter)).count();
                if there * 2 > voters.len() {
                    continue;
                }
                let silent: Vec<String> = voters.iter().filter(|voter| !is_there(voter)).map(ToString::to_string).collect();
                let detail = format!("{} would have no quorum: no answer from {}", group.group, silent.join(", "));
                return Err(wrong_state(self.groups.get(&group.group), detail));
            }
        }
        Ok(())
    }
}

fn membership_failure(group: &Group, error: MembershipError) -> Failure {
    match error {
        MembershipError::NoLeader => Failure::NoQuorum(1000),
        MembershipError::Failed(detail) => wrong_state(Some(group), detail),
    }
}

fn wrong_state(group: Option<&Group>, detail: String) -> Failure {
    let revision = group.map_or(Revision { incarnation: 0, group: CATALOG.0, index: 0 }, |group| Revision {
        incarnation: group.incarnation(),
        group: group.id().0,
        index: group.applied(),
    });
    Failure::Rejected(Rejection::WrongState { detail }, revision)
}
