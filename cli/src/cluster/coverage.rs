//! Which groups the nodes hold. A node knows only its own shard, so every command that reports on
//! the whole cluster compares what it has seen with the configured groups.

use std::collections::BTreeSet;

use boxoffice_api::backend::{MemberView, NodeView};
use boxoffice_api::client::{Client, ClientError};
use boxoffice_cluster_config::groups::{CATALOG, GroupCounts, Shard};
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::model::members::MemberState;
use futures::future::join_all;

use crate::connection::Connection;

/// With fewer active replicas, a group does not survive the loss of one.
pub const REPLICAS_MIN: usize = 3;

/// A node that responded.
pub struct Reached {
    pub endpoint: String,
    /// A client for this node alone.
    pub client: Client,
    pub status: NodeView,
}

/// The nodes that a command works on: those that its options name, or all members if those do not
/// hold every group.
#[derive(Default)]
pub struct Survey {
    /// Each node once.
    pub nodes: Vec<Reached>,
    /// The endpoints that did not respond.
    pub failed: Vec<(String, ClientError)>,
}

impl Survey {
    /// Asks the nodes for their status.
    ///
    /// # Errors
    /// When none of the named nodes responds.
    pub async fn of(connection: &Connection) -> anyhow::Result<Self> {
        let mut survey = Self::default();
        let named = connection.each().await?;
        survey.ask(named.clone()).await;
        if survey.nodes.is_empty()
            && let Some((_, error)) = survey.failed.pop()
        {
            return Err(error.into());
        }
        let reached: Vec<(&Client, &NodeView)> =
            survey.nodes.iter().map(|node| (&node.client, &node.status)).collect();
        let others = other_members(connection, &named, &reached).await?;
        survey.ask(others).await;
        Ok(survey)
    }

    async fn ask(&mut self, clients: Vec<(String, Client)>) {
        let responses = join_all(clients.iter().map(|(_, client)| client.status())).await;
        for ((endpoint, client), response) in clients.into_iter().zip(responses) {
            match response {
                Ok(status) if self.nodes.iter().any(|known| known.status.node == status.node) => {}
                Ok(status) => self.nodes.push(Reached { endpoint, client, status }),
                Err(error) => self.failed.push((endpoint, error)),
            }
        }
    }

    /// The groups that no node in `nodes` holds.
    pub fn missing(&self) -> Vec<u32> {
        missing(self.nodes.iter().map(|node| &node.status))
    }
}

/// The members to ask in addition to the `named` endpoints: none if the nodes that were `reached`
/// hold every group.
///
/// # Errors
/// When no client can be created. If the members cannot be read, there are none, and the caller
/// reports the groups as missing.
pub async fn other_members(
    connection: &Connection,
    named: &[(String, Client)],
    reached: &[(&Client, &NodeView)],
) -> anyhow::Result<Vec<(String, Client)>> {
    let missing = missing(reached.iter().map(|(_, status)| *status));
    let Some((client, _)) = reached.first().filter(|_| !missing.is_empty()) else {
        return Ok(Vec::new());
    };
    let members = client.members().await.unwrap_or_else(|error| {
        eprintln!("warning: cannot look up the replicas of {}: {error}", names(&missing));
        Vec::new()
    });
    let is_asked = |member: &MemberView| {
        reached.iter().any(|(_, status)| status.node == member.node)
            || named
                .iter()
                .any(|(url, _)| url.trim_end_matches('/') == member.http.trim_end_matches('/'))
    };
    let others = members.into_iter().filter(MemberView::is_serving);
    let token = connection.target()?.token;
    others
        .filter(|member| !is_asked(member) && (member.reachable || !member.is_front()))
        .map(|member| Ok((member.http.clone(), Client::new(vec![member.http], token.clone())?)))
        .collect()
}

/// The numbers of groups that the cluster was created with.
pub fn counts(status: &NodeView) -> GroupCounts {
    GroupCounts { events: status.event_groups, users: status.user_groups }
}

/// The same, from the first node that responds.
pub async fn read_counts(client: &Client) -> anyhow::Result<GroupCounts> {
    Ok(counts(&serde_json::from_value(client.get("/status").await?)?))
}

/// Whether a node has a replica of a group.
pub fn holds(status: &NodeView, group: u32) -> bool {
    status.groups.iter().any(|known| known.group == group)
}

/// The configured groups that none of these nodes holds. Without a node, the configured groups are
/// unknown, and the result is empty.
pub fn missing<'a>(nodes: impl IntoIterator<Item = &'a NodeView>) -> Vec<u32> {
    let nodes: Vec<&NodeView> = nodes.into_iter().collect();
    let all = nodes.first().into_iter().flat_map(|first| counts(first).all());
    all.map(|group| group.0).filter(|group| !nodes.iter().any(|node| holds(node, *group))).collect()
}

/// What to tell people about groups that are [`missing`], if there are any.
pub fn describe_missing(groups: &[u32]) -> Option<String> {
    (!groups.is_empty()).then(|| format!("no replica of {} responds", names(groups)))
}

/// The groups that fewer than [`REPLICAS_MIN`] active members hold.
pub fn short_of_replicas<'a>(
    groups: impl Iterator<Item = GroupId>,
    members: impl IntoIterator<Item = &'a MemberView>,
) -> Vec<u32> {
    let active = members
        .into_iter()
        .filter(|member| member.state.0 == MemberState::Active && !member.is_front());
    let shards: Vec<Shard> = active.filter_map(|member| member.shard.parse().ok()).collect();
    groups
        .filter(|group| shards.iter().filter(|shard| shard.holds(*group)).count() < REPLICAS_MIN)
        .map(|group| group.0)
        .collect()
}

/// Whether any of these shards is less than the whole. Otherwise tables leave out their column of
/// shards.
pub fn has_shards<'a>(shards: impl IntoIterator<Item = &'a str>) -> bool {
    shards.into_iter().any(|shard| shard.parse::<Shard>().is_ok_and(|shard| shard != Shard::WHOLE))
}

/// The cluster's total of a figure that each node has for its own event and user groups, such as
/// the tickets sold. No group is counted twice; of several replicas, the one with the highest
/// figure counts.
pub fn total<'a>(figures: impl IntoIterator<Item = (&'a NodeView, f64)>) -> f64 {
    let mut figures: Vec<(&NodeView, f64)> = figures.into_iter().collect();
    figures.sort_by(|left, right| right.1.total_cmp(&left.1));
    let mut counted = BTreeSet::new();
    let mut sum = 0.0;
    for (node, figure) in figures {
        let own: BTreeSet<u32> = node
            .groups
            .iter()
            .map(|group| group.group)
            .filter(|group| *group != CATALOG.0)
            .collect();
        if counted.is_disjoint(&own) {
            counted.extend(own);
            sum += figure;
        }
    }
    sum
}

/// Groups as text, such as `g2 g4`.
pub fn names(groups: &[u32]) -> String {
    groups.iter().map(|group| format!("g{group}")).collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
pub mod tests {
    use boxoffice_api::wire::{Named, Rfc3339};
    use serde_json::json;

    use super::*;

    const COUNTS: GroupCounts = GroupCounts { events: 2, users: 2 };

    /// The status of a node in a cluster with two event groups and two user groups. It leads all
    /// its groups.
    pub fn status(node: u64, shard: &str) -> NodeView {
        let group = |group: GroupId| {
            let kind = COUNTS.kind(group).unwrap().into_str();
            json!({
                "group": group.0,
                "kind": kind,
                "role": "leader",
                "leader": node,
                "term": 1,
                "applied": 1,
                "last": 1,
            })
        };
        let groups: Vec<_> = COUNTS.of_shard(shard.parse().unwrap()).map(group).collect();
        let status = json!({
            "node": node,
            "cluster": "test",
            "shard": shard,
            "event_groups": COUNTS.events,
            "user_groups": COUNTS.users,
            "groups": groups,
            "log_fsyncs": 0,
            "log_bytes": 0,
            "cpu_us": 0,
            "memory_bytes": 52_428_800,
            "search_index": 7,
            "version": "0.1.0",
            "feature_level": 1,
            "feature_level_supported": 1,
            "live_sockets": 0,
            "writable": true,
        });
        serde_json::from_value(status).unwrap()
    }

    /// An active member.
    pub fn member(node: u64, shard: &str) -> MemberView {
        MemberView {
            node,
            peer: format!("box{node}:7580"),
            http: format!("http://box{node}:7480"),
            shard: shard.to_owned(),
            state: Named(MemberState::Active),
            gone: false,
            since: Rfc3339::parse("2031-01-01T00:00:00Z").unwrap(),
            expires_at: None,
            reachable: true,
            leader_groups: 0,
            voter_groups: 0,
            learner_groups: 0,
            note: None,
        }
    }

    #[test]
    fn a_total_counts_each_group_once() {
        let sum = |figures: &[(&str, f64)]| {
            let nodes: Vec<(NodeView, f64)> =
                figures.iter().map(|(shard, figure)| (status(1, shard), *figure)).collect();
            total(nodes.iter().map(|(node, figure)| (node, *figure)))
        };
        assert_eq!(sum(&[("1/1", 7.0), ("1/1", 9.0)]), 9.0);
        assert_eq!(sum(&[("1/2", 7.0), ("1/2", 9.0), ("2/2", 3.0)]), 12.0);
        assert_eq!(sum(&[("1/2", 9.0), ("1/1", 12.0), ("2/2", 3.0)]), 12.0);
        assert_eq!(sum(&[("1/2", 9.0), ("2/4", 3.0), ("4/4", 1.0)]), 13.0);
    }
}
