//! Decides whether a node is lost. Its silence towards this machine, or towards one peer, proves
//! nothing: most of the other nodes must confirm it.

use std::time::{Duration, Instant};

use anyhow::{Context as _, bail};
use boxoffice_api::backend::{MemberView, NodeHealth, NodeView};
use boxoffice_api::client::Client;
use boxoffice_ledger::model::members::MemberState;
use futures::future::{join, join_all};
use serde_json::Value;
use tokio::time::{sleep, timeout};

use crate::cluster::POLL_INTERVAL;
use crate::connection::Target;

/// How long a node may take to respond, and how long peers may take to miss one that has stopped.
const TIMEOUT: Duration = Duration::from_secs(5);

#[derive(Debug, PartialEq, Eq)]
enum Health {
    /// It responds and is not expelled, even if it is not ready.
    Running,
    Lost,
    Unknown,
}

/// Refuses a node that runs, or may run. `cluster` is the status of one of the `others`.
pub async fn check_lost(others: &Target, cluster: &NodeView, node: u64) -> anyhow::Result<()> {
    let client = Client::new(others.endpoints.clone(), others.token.clone())?;
    let deadline = Instant::now() + TIMEOUT;
    loop {
        let is_last_try = Instant::now() >= deadline;
        let members = client.members().await?;
        let member = members.iter().find(|member| member.node == node);
        let member = member.with_context(|| format!("there is no node {node}"))?;
        let direct = Client::new(vec![member.http.clone()], others.token.clone())?;
        let (own, reports) = join(direct.status(), reports(others, member)).await;

        // Another node may have its address by now.
        let own = own.ok().filter(|own| own.node == node && own.cluster_id == cluster.cluster_id);
        match judge(member, &members, own.as_ref(), &reports) {
            Health::Lost => return Ok(()),
            Health::Running => bail!(
                "n{node} is running, so it is not replaced. If it is faulty, stop it first. To \
                 move a healthy node, use `boxoffice cluster add`, and then `remove`"
            ),
            Health::Unknown if is_last_try => bail!(
                "cannot tell whether n{node} is lost: most of the other nodes must confirm that it \
                 is silent. Name them with --endpoint"
            ),
            Health::Unknown => sleep(POLL_INTERVAL).await,
        }
    }
}

/// The `GET /cluster/status` of each node but `lost` that responds in time.
pub async fn reports(others: &Target, lost: &MemberView) -> Vec<Value> {
    let asked = others.endpoints.iter().map(|url| async move {
        let client = Client::new(vec![url.clone()], others.token.clone()).ok()?;
        timeout(TIMEOUT, client.get("/cluster/status")).await.ok()?.ok()
    });
    let reports = join_all(asked).await.into_iter().flatten();
    reports.filter(|report| report["node"] != lost.node).collect()
}

/// `own` is the member's status, if it responds to this machine.
fn judge(
    member: &MemberView,
    members: &[MemberView],
    own: Option<&NodeView>,
    reports: &[Value],
) -> Health {
    if member.state.0 == MemberState::Invited {
        return Health::Lost;
    }
    if let Some(own) = own {
        return if own.expelled.is_some() { Health::Lost } else { Health::Running };
    }

    let mut silent_towards = Vec::new();
    for report in reports {
        let mut nodes = report["nodes"].as_array().into_iter().flatten();
        let Some(seen) = nodes.find(|seen| seen["node"] == member.node) else { continue };
        if seen["reachable"] == true {
            let problem = seen["problem"].as_str().unwrap_or_default();
            let is_expelled = problem.contains(NodeHealth::EXPELLED);
            return if is_expelled { Health::Lost } else { Health::Running };
        }
        silent_towards.extend(report["node"].as_u64());
    }

    let peers: Vec<&MemberView> = members
        .iter()
        .filter(|peer| peer.node != member.node && peer.is_serving() && !peer.is_front())
        .collect();
    let confirmed = peers.iter().filter(|peer| silent_towards.contains(&peer.node)).count();
    // A busy node may miss the time for its report, and still respond to pings.
    if confirmed * 2 > peers.len() && !member.reachable { Health::Lost } else { Health::Unknown }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::cluster::coverage::tests::{member, status};

    #[test]
    fn a_node_is_lost_only_if_it_is_expelled_or_most_peers_miss_it() {
        let members = [member(1, "1/1"), member(2, "1/1"), member(3, "1/1"), member(4, "front")];
        let third = MemberView { reachable: false, ..member(3, "1/1") };
        let report = |from: u64, seen: Value| json!({"node": from, "nodes": [seen]});
        let silent = |from| report(from, json!({"node": 3, "reachable": false}));
        let responds = |why: &str| report(2, json!({"node": 3, "reachable": true, "problem": why}));
        for (reports, expected) in [
            (vec![silent(1), silent(2)], Health::Lost),
            (vec![responds(NodeHealth::EXPELLED)], Health::Lost),
            (vec![silent(1), responds("it has not caught up")], Health::Running),
            (vec![], Health::Unknown),
            (vec![silent(1), silent(1), silent(4)], Health::Unknown),
        ] {
            assert_eq!(judge(&third, &members, None, &reports), expected, "{reports:?}");
        }

        let both = [silent(1), silent(2)];
        assert_eq!(judge(&members[2], &members, None, &both), Health::Unknown, "it pings");
        let mut own = status(3, "1/1");
        assert_eq!(judge(&third, &members, Some(&own), &both), Health::Running);
        own.expelled = Some("it lost data".into());
        assert_eq!(judge(&members[2], &members, Some(&own), &[]), Health::Lost);
    }
}
