//! The fake's nodes: one is active, one is invited.

use boxoffice_ledger::level::Level;
use boxoffice_ledger::model::members::MemberState;
use boxoffice_ledger::outcome::Rejection;
use boxoffice_ledger::time::Millis;
use boxoffice_macros::async_trait;

use super::*;

/// The valid token of an invitation.
pub const TOKEN: &str = "bon_good";
const CLUSTER_ID: &str = "5f0c1e7a9b3d2468";

fn member(node: u64, state: MemberState) -> MemberView {
    let (peer, http) = (format!("box{node}:7580"), format!("http://box{node}:7480"));
    let expires_at = (state == MemberState::Invited).then_some(Rfc3339(EXPIRES));
    let (leader_groups, voter_groups, learner_groups) = if node == 1 { (3, 13, 0) } else { (0, 0, 0) };
    let (state, since) = (Named(state), Rfc3339(Timestamp(7)));
    MemberView {
        node,
        peer,
        http,
        state,
        since,
        expires_at,
        reachable: node == 1,
        leader_groups,
        voter_groups,
        learner_groups,
        note: None,
        shard: "1/1".into(),
        gone: false,
    }
}

#[async_trait]
impl Membership for Fake {
    async fn bootstrap(&self, _: Caller) -> BackendResult<boxoffice_api::backend::Bootstrapped> {
        self.enter("bootstrap")?;
        Ok(boxoffice_api::backend::Bootstrapped { cluster: "arena".into(), cluster_id: CLUSTER_ID.into() })
    }

    async fn members(&self, cx: Context) -> BackendResult<Read<Vec<MemberView>>> {
        self.enter("members")?;
        self.read(cx, vec![member(1, MemberState::Active), member(2, MemberState::Invited)])
    }

    async fn cluster_status(&self) -> BackendResult<ClusterStatus> {
        self.enter("cluster_status")?;
        let (NodeView { node, cluster, groups, version, .. }, MemberView { http, state, .. }) =
            (node_view(), member(1, MemberState::Active));
        let nodes = vec![NodeHealth { node, http, shard: "1/1".into(), state, reachable: true, problem: None, version: Some(version) }];
        let groups = GroupHealth::of_nodes(Default::default(), [(node, groups.as_slice())]);
        Ok(ClusterStatus { cluster, node, verdict: Named(Verdict::Operational), nodes, groups, backup: super::backup::status() })
    }

    async fn invite_member(
        &self,
        _: WriteContext,
        peer: String,
        http: String,
        _: boxoffice_cluster_config::groups::Shard,
        ttl: Millis,
    ) -> BackendResult<Written<Invited>> {
        self.enter(&format!("invite_member {peer} {http} {}", ttl.0))?;
        self.written(Invited { node: 4, token: TOKEN.into(), expires_at: Rfc3339(EXPIRES) })
    }

    async fn join_cluster(&self, _: Context, _: Request, _: u64, _: Level, token: &str) -> BackendResult<Written<Joined>> {
        self.enter("join_cluster")?;
        if token != TOKEN {
            return Err(Failure::LinkExpired);
        }
        let members = [1, 4].map(|node| Address { node, peer: format!("box{node}:7580"), shard: "1/1".into() }).into();
        self.written(Joined {
            cluster: "arena".into(),
            cluster_id: CLUSTER_ID.into(),
            node: 4,
            event_groups: 8,
            user_groups: 4,
            revision: 9,
            members,
            removed: vec![3],
            level: Level::FIRST.0,
        })
    }

    async fn drain_member(&self, _: WriteContext, node: u64, drain: bool) -> BackendResult<Written<MemberView>> {
        self.enter(&format!("drain_member {node} {drain}"))?;
        if node != 1 {
            return Err(Failure::NotFound("member"));
        }
        self.written(member(1, if drain { MemberState::Draining } else { MemberState::Active }))
    }

    async fn remove_member(&self, _: WriteContext, node: u64, _: bool) -> BackendResult<Written<MemberView>> {
        self.enter(&format!("remove_member {node}"))?;
        if node != 2 {
            let detail = format!("n{node} is needed");
            return Err(Failure::Rejected(Rejection::WrongState { detail }, self.revision()));
        }
        self.written(member(2, MemberState::Removed))
    }

    async fn move_leader(&self, _: Context, _: Caller, group: u32, node: u64) -> BackendResult<()> {
        self.enter(&format!("move_leader {group} {node}"))
    }

    async fn rebalance(&self, _: Context, _: Caller) -> BackendResult<Vec<(u32, u64)>> {
        self.enter("rebalance")?;
        Ok(vec![(3, 1)])
    }

    async fn reset_time(&self, _: Context, _: Caller) -> BackendResult<Vec<(u32, u64)>> {
        self.enter("reset_time")?;
        Ok(vec![(3, 28_800_000)])
    }
}
