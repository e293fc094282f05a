//! Queries to groups. What a handler or a worker needs from a group, it gets by [`Service::ask`],
//! which works in the same way whether this node has the group or not. `queries.rs` lists what can
//! be asked, `replies.rs` has the types of the replies, and `wire.rs` encodes both.

use boxoffice_api::backend::Context;
use boxoffice_cluster_config::ids::{GroupId, NodeId};
use boxoffice_ledger::ids::{EventId, UserId};

use crate::service::Service;

/// A query that is about to be sent to a group, on this node or another.
#[derive(Clone, Copy)]
pub struct Ask<'a> {
    pub(super) service: &'a Service,
    pub(super) cx: Context,
    pub(super) group: GroupId,
    /// The replica that must answer; `None` = any.
    pub(super) node: Option<NodeId>,
}

impl Ask<'_> {
    /// Whether this node answers the query itself.
    pub fn is_local(&self) -> bool {
        self.service.has_group(self.group) && self.node.is_none_or(|node| node == self.service.node)
    }
}

impl Service {
    /// Starts a query. Its answer is as fresh as the context requires, and fails with `NoQuorum` if
    /// no replica responds.
    pub fn ask(&self, cx: Context, group: GroupId) -> Ask<'_> {
        Ask { service: self, cx, group, node: None }
    }

    /// Starts a query to one replica, about something that is not replicated.
    pub fn ask_node(&self, cx: Context, group: GroupId, node: NodeId) -> Ask<'_> {
        Ask { service: self, cx, group, node: Some(node) }
    }

    /// Starts a query to the leader of a group if this node knows it, and else to any replica.
    pub fn ask_leader(&self, cx: Context, group: GroupId) -> Ask<'_> {
        Ask {
            service: self,
            cx,
            group,
            node: self.groups.get(&group).and_then(|group| group.leader()),
        }
    }

    /// Starts a query for a backup. If the group has halted, it goes to a replica that has all of
    /// its committed log.
    pub fn ask_history(&self, cx: Context, group: GroupId) -> Ask<'_> {
        let leader = || self.raft.reported_leader(group).filter(|_| self.is_halted(group));
        Ask { service: self, cx, group, node: self.raft.halted_replica(group).or_else(leader) }
    }

    /// Starts a query to the group of an event.
    pub fn ask_event(&self, cx: Context, event: EventId) -> Ask<'_> {
        self.ask(cx, self.event_group(event))
    }

    /// Starts a query to the group of an account.
    pub fn ask_user(&self, cx: Context, user: UserId) -> Ask<'_> {
        self.ask(cx, self.user_group(user))
    }
}
