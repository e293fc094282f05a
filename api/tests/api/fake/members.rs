//! The fake's nodes: the first can be drained, the second removed.

use boxoffice_api::backend::{NewLeader, TimeReset};
use boxoffice_ledger::feature_level::FeatureLevel;
use boxoffice_ledger::model::members::MemberState;
use boxoffice_ledger::outcome::Rejection;
use boxoffice_ledger::time::Millis;
use boxoffice_macros::async_trait;

use super::*;

fn member(node: u64, state: MemberState) -> MemberView {
    MemberView {
        node,
        peer: format!("box{node}:7580"),
        http: format!("http://box{node}:7480"),
        state: Named(state),
        since: Rfc3339(Timestamp(7)),
        expires_at: None,
        reachable: true,
        leader_groups: 0,
        voter_groups: 0,
        learner_groups: 0,
        note: None,
        shard: "1/1".into(),
        gone: false,
    }
}

#[async_trait]
impl Membership for Fake {
    async fn bootstrap(&self, _: Caller) -> BackendResult<Bootstrapped> {
        self.stub()
    }

    async fn members(&self, _: Context) -> BackendResult<Read<Vec<MemberView>>> {
        self.stub()
    }

    async fn cluster_status(&self) -> BackendResult<ClusterStatus> {
        self.stub()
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
        self.written(Invited { node: 4, token: "bon_good".into(), expires_at: Rfc3339(EXPIRES) })
    }

    async fn join_cluster(
        &self,
        _: Context,
        _: Request,
        _: u64,
        _: FeatureLevel,
        _: &str,
    ) -> BackendResult<Written<Joined>> {
        self.stub()
    }

    async fn drain_member(
        &self,
        _: WriteContext,
        node: u64,
        drain: bool,
    ) -> BackendResult<Written<MemberView>> {
        self.enter(&format!("drain_member {node} {drain}"))?;
        if node != 1 {
            return Err(Failure::NotFound("member"));
        }
        self.written(member(1, if drain { MemberState::Draining } else { MemberState::Active }))
    }

    async fn remove_member(
        &self,
        _: WriteContext,
        node: u64,
        _: bool,
    ) -> BackendResult<Written<MemberView>> {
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

    async fn rebalance(&self, _: Context, _: Caller) -> BackendResult<Vec<NewLeader>> {
        self.enter("rebalance")?;
        Ok(vec![NewLeader { group: 3, node: 1 }])
    }

    async fn finalize(&self, _: Context, _: Caller, _: bool) -> BackendResult<Upgrade> {
        self.enter("finalize")?;
        Ok(Upgrade { previous_level: 1, level: 2 })
    }

    async fn reset_time(&self, _: Context, _: Caller) -> BackendResult<Vec<TimeReset>> {
        self.enter("reset_time")?;
        Ok(vec![TimeReset { group: 3, ahead_ms: 28_800_000 }])
    }
}
