//! The nodes of the cluster: state, membership and leadership.

use boxoffice_cluster_config::groups::{GroupKind, Shard};
use boxoffice_ledger::feature_level::FeatureLevel;
use boxoffice_ledger::ids::Request;
use boxoffice_ledger::model::members::MemberState;
use boxoffice_ledger::time::Millis;
use boxoffice_macros::async_trait;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::backend::{BackendResult, Caller, ClusterStatus, Context, Read, WriteContext, Written};
use crate::wire::{Named, Rfc3339, object};

/// The state of a node.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "object", rename = "node")]
#[schemars(rename = "Node", transform = object("node"))]
pub struct NodeView {
    pub node: u64,
    pub cluster: String,
    /// The random id of the cluster. Null while this node belongs to no cluster.
    pub cluster_id: Option<String>,
    /// The groups that it holds, as `i/n`, or `front`.
    pub shard: String,
    /// The number of event groups in the whole cluster.
    pub event_groups: u32,
    /// The number of user groups in the whole cluster.
    pub user_groups: u32,
    /// The groups of this node.
    pub groups: Vec<GroupView>,
    // The next three count from the start of the process.
    pub log_fsyncs: u64,
    pub log_bytes: u64,
    pub cpu_us: u64,
    /// Resident memory of the process, in bytes.
    pub memory_bytes: u64,
    // The catalog index that the search index reflects.
    pub search_index: Option<u64>,
    // The backend leaves the next two empty, and the API server sets them.
    pub live_sockets: usize,
    /// Up to ten addresses outside `limits.proxies` that have named many clients in
    /// `X-Forwarded-For`. Anybody can forge that header.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unlisted_proxies: Vec<String>,
    pub version: String,
    /// The feature level of the cluster. It rises when an upgrade is finalized.
    pub feature_level: u32,
    /// The newest feature level that this node's version supports.
    pub feature_level_supported: u32,
    /// Whether its disk has free space, and responds in time.
    pub writable: bool,
    /// The active data nodes that have not responded to it for 3 s.
    #[serde(default)]
    pub unreachable_nodes: Vec<u64>,
    /// Whether the payment provider responds to it. Null if that is not known.
    pub reaches_provider: Option<bool>,
    /// False if it has failed to connect to the mail server for a minute. Null if that is not
    /// known.
    pub can_mail: Option<bool>,
    /// False if it has failed to write to the location of backups for a minute. Null if that is not
    /// known.
    pub can_back_up: Option<bool>,
    /// Why its last fetch of `public_url` has failed, in English.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub public_url_error: Option<String>,
    /// Why the cluster no longer accepts this node: it was removed, or its data directory is an old
    /// copy or was lost.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub expelled: Option<String>,
    /// What needs an operator now, by kind.
    #[serde(default)]
    pub problems: Vec<ProblemView>,
}

/// A node's current problems of one kind.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "NodeProblem")]
pub struct ProblemView {
    /// Such as `backup_failing`. Later versions add kinds.
    pub kind: String,
    /// How many things are affected, such as e-mails or groups.
    pub count: usize,
    /// What is wrong, in English.
    pub cause: String,
    /// What to do, in English.
    pub remedy: String,
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "Group")]
pub struct GroupView {
    pub group: u32,
    #[schemars(with = "Named<GroupKind>")]
    pub kind: String,
    #[schemars(extend("enum" = REPLICA_ROLES))]
    pub role: String,
    pub leader: Option<u64>,
    pub term: u64,
    pub applied: u64,
    pub last: u64,
    /// How far the group's time is ahead of the cluster's, in milliseconds, because clocks were
    /// ahead. `boxoffice cluster reset-time` corrects it. Left out if 0.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub ahead_ms: u64,
}

/// The values of [`GroupView::role`]. It is a string, as is `kind`, so that a client can read the
/// status of a newer node.
pub(super) const REPLICA_ROLES: [&str; 5] =
    ["leader", "follower", "learner", "candidate", "stopped"];

/// Whether a number is 0 and is left out.
#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde hands over references")]
fn is_zero(number: &u64) -> bool {
    *number == 0
}

/// A node of the cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "object", rename = "member")]
#[schemars(rename = "Member", transform = object("member"))]
pub struct MemberView {
    pub node: u64,
    pub peer: String,
    pub http: String,
    /// The groups that it holds, as `i/n`, or `front`.
    pub shard: String,
    /// A node is `joining` until it votes in every group in which it should, also after a drain.
    pub state: Named<MemberState>,
    /// Whether a removed node has left all of its groups, and can be turned off.
    pub gone: bool,
    pub since: Rfc3339,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub expires_at: Option<Rfc3339>,
    /// Whether the answering node has heard from this node recently.
    pub reachable: bool,
    /// Number of groups that it leads.
    pub leader_groups: u32,
    /// Number of groups in which it votes.
    pub voter_groups: u32,
    /// Number of groups in which it is a learner.
    pub learner_groups: u32,
    /// Progress of an unfinished change of its membership. Only the leader of the catalog knows
    /// this.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub note: Option<String>,
}

impl MemberView {
    /// Whether it is known to have all the data of its shard. No node gets a vote before that.
    pub fn is_serving(&self) -> bool {
        match self.state.0 {
            MemberState::Active | MemberState::Draining => true,
            MemberState::Joining => self.voter_groups > 0,
            MemberState::Invited | MemberState::Removed => false,
        }
    }

    /// See [`Shard::FRONT`].
    pub fn is_front(&self) -> bool {
        self.shard.parse() == Ok(Shard::FRONT)
    }
}

/// A cluster that was just created.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "object", rename = "cluster")]
#[schemars(rename = "Cluster", transform = object("cluster"))]
pub struct Bootstrapped {
    pub cluster: String,
    /// The random id of the cluster.
    pub cluster_id: String,
}

/// An invitation for a new node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(tag = "object", rename = "invitation")]
#[schemars(rename = "Invitation", transform = object("invitation"))]
pub struct Invited {
    pub node: u64,
    /// The token works once. It is returned only in this response.
    pub token: String,
    pub expires_at: Rfc3339,
}

/// The information about the cluster that a new node needs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "object", rename = "membership")]
#[schemars(rename = "Membership", transform = object("membership"))]
pub struct Joined {
    pub cluster: String,
    /// The random id of the cluster.
    pub cluster_id: String,
    pub node: u64,
    pub event_groups: u32,
    pub user_groups: u32,
    /// Increases with every change to the list of nodes.
    pub revision: u64,
    pub members: Vec<Address>,
    /// Node numbers that are never used again.
    pub removed: Vec<u64>,
    /// The feature level that the node's version must support.
    pub level: u32,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Address {
    pub node: u64,
    pub peer: String,
    /// The groups that it holds, as `i/n`, or `front`.
    pub shard: String,
}

/// The new leader of a group.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(tag = "object", rename = "leader")]
#[schemars(rename = "Leader", transform = object("leader"))]
pub struct NewLeader {
    pub group: u32,
    pub node: u64,
}

/// A group whose time was reset.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(tag = "object", rename = "time_reset")]
#[schemars(rename = "TimeReset", transform = object("time_reset"))]
pub struct TimeReset {
    pub group: u32,
    /// How far the time was ahead of the cluster's, in milliseconds.
    pub ahead_ms: u64,
}

/// Membership of the cluster.
#[async_trait]
pub trait Membership: Send + Sync + 'static {
    /// Creates a cluster of the configured members, if all of them respond and none belongs to one.
    async fn bootstrap(&self, caller: Caller) -> BackendResult<Bootstrapped>;
    /// All members, including removed ones.
    async fn members(&self, cx: Context) -> BackendResult<Read<Vec<MemberView>>>;
    /// Asks every member for its status. Needs no quorum, and does not wait long for a member.
    async fn cluster_status(&self) -> BackendResult<ClusterStatus>;
    /// Assigns a number to a new node and creates its token.
    async fn invite_member(
        &self,
        write: WriteContext,
        peer: String,
        http: String,
        shard: Shard,
        ttl: Millis,
    ) -> BackendResult<Written<Invited>>;
    /// Lets a node join with its token. `level` is the newest feature level that its build knows. A
    /// wrong node number does not use up the token.
    async fn join_cluster(
        &self,
        cx: Context,
        request: Request,
        node: u64,
        level: FeatureLevel,
        token: &str,
    ) -> BackendResult<Written<Joined>>;
    /// Stops a node from voting and leading, or lets it take part again.
    async fn drain_member(
        &self,
        write: WriteContext,
        node: u64,
        drain: bool,
    ) -> BackendResult<Written<MemberView>>;
    /// Removes a node permanently. Refused if a group would lose its quorum.
    /// Without `force`, it is also refused while the node has the last copy of some data.
    async fn remove_member(
        &self,
        write: WriteContext,
        node: u64,
        force: bool,
    ) -> BackendResult<Written<MemberView>>;
    /// Moves the leadership of a group to a node.
    async fn move_leader(
        &self,
        cx: Context,
        caller: Caller,
        group: u32,
        node: u64,
    ) -> BackendResult<()>;
    /// Distributes the leaders evenly. Returns the groups whose leader moved, with the new leaders.
    async fn rebalance(&self, cx: Context, caller: Caller) -> BackendResult<Vec<NewLeader>>;
    /// Raises the feature level to that of the newest node. Refused while another is down or older.
    async fn finalize(&self, cx: Context, caller: Caller, dry_run: bool) -> BackendResult<Upgrade>;
    /// Resets the time of every group that is ahead of the cluster's. Returns these groups, and how
    /// far they were ahead, in milliseconds.
    async fn reset_time(&self, cx: Context, caller: Caller) -> BackendResult<Vec<TimeReset>>;
}

/// The cluster's feature level before and after an upgrade is finalized.
#[derive(Clone, Copy, Debug, Serialize, JsonSchema)]
#[serde(tag = "object", rename = "upgrade")]
#[schemars(rename = "Upgrade", transform = object("upgrade"))]
pub struct Upgrade {
    pub previous_level: u32,
    pub level: u32,
}
