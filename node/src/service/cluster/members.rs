//! The members of the cluster, as the catalog's registry stores them. `members_worker` then changes
//! the groups accordingly.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use boxoffice_api::backend::{
    Address, BackendResult, Bootstrapped, Caller, ClusterStatus, Context, Failure, Freshness,
    Invited, Joined, MemberView, Membership, NewLeader, Read, Revision, TimeReset, Upgrade,
    WriteContext, Written,
};
use boxoffice_api::bugs;
use boxoffice_api::wire;
use boxoffice_api::wire::Rfc3339;
use boxoffice_cluster_config::addresses::check_reachable;
use boxoffice_cluster_config::groups::{CATALOG, Shard};
use boxoffice_cluster_config::ids::{GroupId, NodeId};
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::{CatalogCommand, Role};
use boxoffice_ledger::feature_level::FeatureLevel;
use boxoffice_ledger::ids::Request;
use boxoffice_ledger::model::members::{Member, MemberCommand, MemberState, Members};
use boxoffice_ledger::outcome::{CatalogOutcome, Rejection};
use boxoffice_ledger::time::{Millis, Timestamp};
use boxoffice_macros::async_trait;
use boxoffice_raft::group::Group;
use boxoffice_raft::group::membership::MembershipError;
use boxoffice_raft::peers::bootstrap::BootstrapError;
use futures::future::join_all;

use super::registry::{book, shown_state, voters_without};
use crate::accounts::credentials::{Kind, Named};
use crate::service::Service;
use crate::service::base::access::check_role;
use crate::service::base::input::invalid;
use crate::service::base::replies::GroupMembers;
use crate::service::base::writes::{Applied, audited};

/// How long the list of members waits for another shard.
const REPLICA_TIME: Duration = Duration::from_millis(1_500);

#[async_trait]
impl Membership for Service {
    async fn bootstrap(&self, caller: Caller) -> BackendResult<Bootstrapped> {
        check_role(caller, Role::Admin)?;
        let unmet = self.cluster.config.unmet_needs();
        // Scripts take a conflict to mean that the cluster exists, so this is none.
        if !unmet.is_empty() && self.cluster_id().is_none() {
            let lines =
                String::from_iter(unmet.iter().map(|need| format!("; {}", need.complaint())));
            let detail = format!(
                "with a live key, the shop takes real money{lines}. Change the configuration of \
                 every node, and restart them"
            );
            return Err(invalid("/payment/live_without", "setup_incomplete", &detail));
        }
        let cluster_id = self.raft.bootstrap().await.map_err(|error| match error {
            BootstrapError::Refused(why) => wrong_state(self.groups.get(&CATALOG), why),
            BootstrapError::Unavailable(why) => Failure::NotReady(why),
        })?;
        tracing::info!(%cluster_id, user = %caller.user, "created a new cluster");
        Ok(Bootstrapped {
            cluster: self.cluster_name.0.clone(),
            cluster_id: cluster_id.to_string(),
        })
    }

    async fn members(&self, cx: Context) -> BackendResult<Read<Vec<MemberView>>> {
        self.check_bootstrapped().map_err(Failure::NotReady)?;
        let members =
            self.read(cx, &self.replicas.catalog, |catalog| catalog.members().clone()).await?;
        let groups = self.members_of_groups(cx).await;
        let reachable = self.raft.reachable();
        Ok(members.map(|members| {
            members
                .all()
                .map(|member| {
                    self.member_view(
                        &members,
                        &groups,
                        reachable.contains(&NodeId(member.node)),
                        member,
                    )
                })
                .collect()
        }))
    }

    async fn cluster_status(&self) -> BackendResult<ClusterStatus> {
        self.survey_cluster().await
    }

    async fn invite_member(
        &self,
        write: WriteContext,
        peer: String,
        http: String,
        shard: Shard,
        ttl: Millis,
    ) -> BackendResult<Written<Invited>> {
        let WriteContext { cx, caller, request } = write;
        check_role(caller, Role::Admin)?;
        if shard != Shard::FRONT && self.counts.of_shard(shard).eq([CATALOG]) {
            return Err(invalid("/shard", "invalid", "has no group: for that, use \"front\""));
        }
        self.fresh(Context { freshness: Freshness::Linearizable, ..cx }, CATALOG).await?;
        let members = self.replicas.catalog.read().members().clone();
        members
            .present()
            .try_for_each(|member| check_reachable(&peer, member.node, &member.peer))
            .map_err(|why| wrong_state(self.groups.get(&CATALOG), why))?;

        let token = self.credentials.of_request(
            Kind::Join,
            Named { user: caller.user, object: 0 },
            request,
        );
        let command = MemberCommand::Invite {
            request,
            peer,
            http,
            token: self.credentials.hash(&token),
            ttl,
            shard: shard.into(),
        };
        let (node, applied) = self.change_registry(cx, Some(caller), command).await?;
        let invitation = self
            .replicas
            .catalog
            .read()
            .members()
            .get(node)
            .and_then(|member| member.invitation.clone());

        // When the request is repeated after the node has joined, the invitation no longer exists.
        let expires_at = invitation.map_or(Timestamp(0), |invitation| invitation.expires_at);
        Ok(applied.written(Invited { node, token, expires_at: Rfc3339(expires_at) }))
    }

    async fn join_cluster(
        &self,
        cx: Context,
        request: Request,
        node: u64,
        level: FeatureLevel,
        token: &str,
    ) -> BackendResult<Written<Joined>> {
        self.credentials.read(Kind::Join, token).ok_or(Failure::LinkExpired)?;
        let token = self.credentials.hash(token);
        self.fresh(Context { freshness: Freshness::Linearizable, ..cx }, CATALOG).await?;
        let is_theirs = |member: &Member| {
            member.invitation.as_ref().is_some_and(|invitation| invitation.token == token)
        };
        let invited = self
            .replicas
            .catalog
            .read()
            .members()
            .all()
            .find(|member| is_theirs(member))
            .map(|member| member.node);
        if let Some(invited) = invited.filter(|invited| *invited != node) {
            return Err(invalid("/node", "invalid", &format!("this token is for node {invited}")));
        }

        let command = MemberCommand::Join { request, token, level };
        let (node, applied) = match self.change_registry(cx, None, command).await {
            Err(Failure::Rejected(Rejection::NotFound { .. }, _)) => {
                return Err(Failure::LinkExpired);
            }
            reply => reply?,
        };
        let book = book(&self.replicas.catalog.read()).ok_or(Failure::Unknown)?;
        tracing::info!(node, "node joining");
        Ok(applied.written(Joined {
            cluster: self.cluster_name.0.clone(),
            cluster_id: self.cluster_id().ok_or(Failure::Unknown)?.to_string(),
            node,
            event_groups: self.counts.events,
            user_groups: self.counts.users,
            revision: book.revision,
            members: book
                .members
                .iter()
                .map(|(member, peer)| Address {
                    node: member.0,
                    peer: peer.clone(),
                    shard: book.shard_of(*member).to_string(),
                })
                .collect(),
            removed: book.removed.into_iter().map(|member| member.0).collect(),
            level: book.level,
        }))
    }

    async fn drain_member(
        &self,
        write: WriteContext,
        node: u64,
        drain: bool,
    ) -> BackendResult<Written<MemberView>> {
        let WriteContext { cx, caller, request } = write;
        check_role(caller, Role::Operator)?;
        let command = if drain {
            MemberCommand::Drain { request, node, groups: self.group_count() }
        } else {
            MemberCommand::Undrain { request, node }
        };
        self.moved_member(cx, caller, command).await
    }

    async fn remove_member(
        &self,
        write: WriteContext,
        node: u64,
        force: bool,
    ) -> BackendResult<Written<MemberView>> {
        let WriteContext { cx, caller, request } = write;
        check_role(caller, Role::Admin)?;
        self.fresh(Context { freshness: Freshness::Linearizable, ..cx }, CATALOG).await?;
        let known = self.replicas.catalog.read().members().get(node).map(|member| member.state);

        // A request to remove a removed node may be a retry, which gets the first reply.
        if known.is_some_and(|state| !matches!(state, MemberState::Removed | MemberState::Invited))
        {
            self.check_removable(cx, node).await?;
            let last =
                if force { BTreeSet::new() } else { self.last_copies(cx, NodeId(node)).await? };
            if let Some(first) = last.first() {
                let more = if last.len() > 1 {
                    format!(", and of {} more items", last.len() - 1)
                } else {
                    String::new()
                };
                let advice = "Keep it running and try again later, or accept the loss with --force";
                return Err(wrong_state(
                    self.groups.get(&CATALOG),
                    format!("n{node} may have the last copy of {first}{more}. {advice}"),
                ));
            }
        }
        self.moved_member(
            cx,
            caller,
            MemberCommand::Remove { request, node, groups: self.group_count() },
        )
        .await
    }

    async fn move_leader(
        &self,
        cx: Context,
        caller: Caller,
        group: u32,
        node: u64,
    ) -> BackendResult<()> {
        check_role(caller, Role::Operator)?;
        self.fresh(cx, CATALOG).await?;
        self.counts.kind(GroupId(group)).ok_or(Failure::NotFound("group"))?;
        let handle = self.group(GroupId(group))?;
        if !self.replicas.catalog.read().members().present().any(|member| member.node == node) {
            return Err(Failure::NotFound("member"));
        }
        handle
            .hand_over(NodeId(node), true)
            .await
            .map_err(|error| membership_failure(handle, error))
    }

    async fn rebalance(&self, cx: Context, caller: Caller) -> BackendResult<Vec<NewLeader>> {
        check_role(caller, Role::Operator)?;
        let mut moved = Vec::new();
        for group in self.counts.all() {
            moved.extend(
                self.ask(cx, group)
                    .rebalance()
                    .await?
                    .value
                    .map(|node| NewLeader { group: group.0, node }),
            );
        }
        Ok(moved)
    }

    async fn finalize(&self, cx: Context, caller: Caller, dry_run: bool) -> BackendResult<Upgrade> {
        check_role(caller, Role::Admin)?;
        let upgrade = self.raise_level(cx, None, dry_run).await?;
        tracing::info!(?upgrade, dry_run, user = %caller.user, "finalized the feature level");
        Ok(upgrade)
    }

    async fn reset_time(&self, cx: Context, caller: Caller) -> BackendResult<Vec<TimeReset>> {
        check_role(caller, Role::Operator)?;
        let mut reset = Vec::new();
        for group in self.counts.all() {
            let ahead_us = self.ask(cx, group).reset_time().await?.value;
            if ahead_us > 0 {
                let ahead_ms = ahead_us / 1000;
                tracing::warn!(%group, ahead_ms, user = %caller.user, "reset the clock of a group");
                reset.push(TimeReset { group: group.0, ahead_ms });
            }
        }
        Ok(reset)
    }
}

impl Service {
    /// The number of event and user groups.
    fn group_count(&self) -> u8 {
        u8::try_from(self.counts.events + self.counts.users).unwrap_or(u8::MAX)
    }

    /// The members of each group of which a replica responds soon. Operators look at this during an
    /// outage.
    pub(super) async fn members_of_groups(&self, cx: Context) -> BTreeMap<GroupId, GroupMembers> {
        let cx = Context { deadline: cx.deadline.min(Instant::now() + REPLICA_TIME), ..cx };
        let asked = self.counts.all().map(|group| async move {
            Some((group, self.ask(cx, group).members().await.ok()?.value))
        });
        join_all(asked).await.into_iter().flatten().collect()
    }

    fn member_view(
        &self,
        members: &Members,
        groups: &BTreeMap<GroupId, GroupMembers>,
        has_responded: bool,
        member: &Member,
    ) -> MemberView {
        let node = member.node;
        let count = |is_in: &dyn Fn(&GroupMembers) -> bool| {
            groups.values().filter(|group| is_in(group)).count() as u32
        };
        let state = shown_state(members, groups, member);
        let unsettled =
            !matches!(state, MemberState::Invited | MemberState::Active) && !member.is_gone;
        let (peer, http) = self.cluster.addresses_of(member);
        MemberView {
            node,
            peer,
            http,
            shard: Shard::from_pair(member.shard).to_string(),
            state: wire::Named(state),
            gone: member.is_gone,
            since: Rfc3339(member.since),
            expires_at: member.invitation.as_ref().map(|invitation| Rfc3339(invitation.expires_at)),
            reachable: node == self.node.0 || has_responded,
            leader_groups: count(&|group| group.leader == Some(node)),
            voter_groups: count(&|group| group.voters.contains(&node)),
            learner_groups: count(&|group| group.learners.contains(&node)),
            note: self.cluster.settling.lock().clone().filter(|_| unsettled),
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
                self.fresh(
                    Context { freshness: Freshness::AtLeast(applied.revision), ..cx },
                    CATALOG,
                )
                .await?;
                Ok((
                    u64::try_from(*id)
                        .map_err(|_overflow| bugs::unknown("a node id is too large"))?,
                    applied,
                ))
            }
            _ => Err(applied.failure()),
        }
    }

    async fn moved_member(
        &self,
        cx: Context,
        caller: Caller,
        command: MemberCommand,
    ) -> BackendResult<Written<MemberView>> {
        let (node, applied) = self.change_registry(cx, Some(caller), command).await?;
        let members = self.replicas.catalog.read().members().clone();
        let member = members.get(node).cloned().ok_or(Failure::Unknown)?;
        let has_responded = self.raft.reachable().contains(&NodeId(node));
        Ok(applied.written(self.member_view(
            &members,
            &self.members_of_groups(cx).await,
            has_responded,
            &member,
        )))
    }

    /// Checks that the removal of a node leaves every group with a quorum: of its current voters,
    /// which must agree to the change, and of its future ones.
    async fn check_removable(&self, cx: Context, node: u64) -> BackendResult<()> {
        let groups = self.members_of_groups(cx).await;
        let members = self.replicas.catalog.read().members().clone();
        let reachable = self.raft.reachable();
        let is_there = |voter: &NodeId| *voter == self.node || reachable.contains(voter);
        let refuse = |detail| Err(wrong_state(self.groups.get(&CATALOG), detail));
        for group in self
            .counts
            .all()
            .filter(|group| members.get(node).is_some_and(|member| member.holds(group.0)))
        {
            let Some(known) = groups.get(&group) else {
                return refuse(format!("{group} has no quorum: none of its nodes responds"));
            };
            // The catalog refuses a removal that leaves no voter.
            for voters in [
                known.voters.iter().copied().map(NodeId).collect(),
                voters_without(&members, group, node),
            ] {
                let silent: Vec<String> = voters
                    .iter()
                    .filter(|voter| !is_there(voter))
                    .map(ToString::to_string)
                    .collect();
                if !silent.is_empty() && silent.len() * 2 >= voters.len() {
                    return refuse(format!(
                        "{group} would have no quorum: no answer from {}",
                        silent.join(", ")
                    ));
                }
            }
        }
        Ok(())
    }
}

pub fn membership_failure(group: &Group, error: MembershipError) -> Failure {
    match error {
        MembershipError::NoLeader => Failure::NoQuorum(1000),
        MembershipError::Failed(detail) => wrong_state(Some(group), detail),
    }
}

pub(super) fn wrong_state(group: Option<&Group>, detail: String) -> Failure {
    let revision = group.map_or(Revision { incarnation: 0, group: CATALOG.0, index: 0 }, |group| {
        Revision { incarnation: group.incarnation(), group: group.id().0, index: group.applied() }
    });
    Failure::Rejected(Rejection::WrongState { detail }, revision)
}
