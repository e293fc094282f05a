//! The nodes of the cluster as JSON.

use boxoffice_ledger::members::MemberState;
use boxoffice_ledger::time::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{Named, Rfc3339};
use crate::backend::{Invited, Joined, MemberView};

/// Default lifetime of an invitation, in seconds.
pub const TTL_DEFAULT_S: u64 = 24 * 3600;
/// Longest lifetime of an invitation, in seconds.
pub const TTL_MAX_S: u64 = 7 * 24 * 3600;
/// Longest address, in bytes.
pub const ADDRESS_BYTES_MAX: usize = boxoffice_ledger::members::ADDRESS_BYTES_MAX;

/// Body of `POST /cluster/member`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct InviteBody {
    #[schemars(length(min = 3, max = ADDRESS_BYTES_MAX))]
    pub peer: String,
    #[schemars(url, length(min = 8, max = ADDRESS_BYTES_MAX))]
    pub http: String,
    #[schemars(range(min = 1, max = TTL_MAX_S))]
    pub ttl_s: Option<u64>,
}

/// Body of `POST /cluster/join`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct JoinBody {
    #[schemars(range(min = 1))]
    pub node: u64,
    pub token: String,
    /// The newest feature level that the node's version supports.
    #[schemars(range(min = 1))]
    pub level: u32,
}

/// Body of `POST /cluster/group/{group}/leader`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct LeaderBody {
    #[schemars(range(min = 1))]
    pub node: u64,
}

/// A node of the cluster.
#[derive(Serialize, JsonSchema)]
pub struct MemberOut<'a> {
    #[schemars(extend("const" = "member"))]
    object: &'static str,
    node: u64,
    peer: &'a str,
    http: &'a str,
    state: Named<MemberState>,
    since: Rfc3339,
    #[serde(skip_serializing_if = "Option::is_none")]
    expires_at: Option<Rfc3339>,
    /// Whether the answering node has heard from this node recently.
    reachable: bool,
    /// Number of groups that it leads.
    leads: u32,
    /// Number of groups in which it votes.
    votes: u32,
    /// Number of groups in which it is a learner.
    learns: u32,
    /// Progress of an unfinished change of its membership. Only the leader of the catalog knows this.
    #[serde(skip_serializing_if = "Option::is_none")]
    note: Option<&'a str>,
}

impl<'a> MemberOut<'a> {
    pub fn new(member: &'a MemberView) -> Self {
        Self {
            object: "member",
            node: member.node,
            peer: &member.peer,
            http: &member.http,
            state: Named(member.state),
            since: Rfc3339(member.since),
            expires_at: member.expires_at.map(Rfc3339),
            reachable: member.reachable,
            leads: member.leads,
            votes: member.votes,
            learns: member.learns,
            note: member.note.as_deref(),
        }
    }
}

/// An invitation for a new node.
#[derive(Serialize, JsonSchema)]
pub struct InvitationOut<'a> {
    #[schemars(extend("const" = "invitation"))]
    object: &'static str,
    node: u64,
    /// The token works once. It is returned only in this response.
    token: &'a str,
    expires_at: Rfc3339,
}

impl<'a> InvitationOut<'a> {
    pub fn new(invited: &'a Invited) -> Self {
        let Timestamp(at) = invited.expires_at;
        Self { object: "invitation", node: invited.node, token: &invited.token, expires_at: Rfc3339(Timestamp(at)) }
    }
}

/// The information about the cluster that a new node needs.
#[derive(Serialize, JsonSchema)]
pub struct MembershipOut<'a> {
    #[schemars(extend("const" = "membership"))]
    object: &'static str,
    cluster: &'a str,
    node: u64,
    event_groups: u32,
    user_groups: u32,
    /// Increases with every change to the list of nodes.
    revision: u64,
    members: Vec<AddressOut<'a>>,
    /// Node numbers that are never used again.
    removed: &'a [u64],
    /// The feature level that the node's version must support.
    level: u32,
}

#[derive(Serialize, JsonSchema)]
struct AddressOut<'a> {
    node: u64,
    peer: &'a str,
}

impl<'a> MembershipOut<'a> {
    pub fn new(joined: &'a Joined) -> Self {
        Self {
            object: "membership",
            cluster: &joined.cluster,
            node: joined.node,
            event_groups: joined.groups.0,
            user_groups: joined.groups.1,
            revision: joined.revision,
            members: joined.members.iter().map(|(node, peer)| AddressOut { node: *node, peer }).collect(),
            removed: &joined.removed,
            level: joined.level.0,
        }
    }
}

/// The new leader of a group.
#[derive(Serialize, JsonSchema)]
pub struct LeaderOut {
    #[schemars(extend("const" = "leader"))]
    object: &'static str,
    group: u32,
    node: u64,
}

impl LeaderOut {
    pub fn new(group: u32, node: u64) -> Self {
        Self { object: "leader", group, node }
    }
}

/// A group whose time was reset.
#[derive(Serialize, JsonSchema)]
pub struct TimeResetOut {
    #[schemars(extend("const" = "time_reset"))]
    object: &'static str,
    group: u32,
    /// How far the time was ahead of the cluster's, in milliseconds.
    ahead_ms: u64,
}

impl TimeResetOut {
    pub fn new(group: u32, ahead_ms: u64) -> Self {
        Self { object: "time_reset", group, ahead_ms }
    }
}
