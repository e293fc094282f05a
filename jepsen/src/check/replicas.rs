//! Every member has the groups of its shard, all replicas of a group have the same digest at the
//! same index, and no node has panicked or was asked for a group that it does not hold.

use std::time::{Duration, Instant};

use super::{Anomaly, Verdict};
use crate::cluster::Cluster;

/// The timeout until all replicas have a common index.
const TIMEOUT: Duration = Duration::from_secs(60);
/// The metric that counts uses of a group that the node does not hold.
const MISROUTED: &str = "boxoffice_shard_misrouted_calls_total";
/// Anomalies, and the words that show them in a log. A restart resets [`MISROUTED`], but the log
/// keeps a line for each count.
const WRONG_IN_LOGS: [(&str, &str); 2] =
    [("panic", "panicked at"), ("misrouted", "a group of another shard was expected")];

/// Compares the replicas of these nodes, and looks for panics and misrouted calls on all nodes.
pub async fn check(cluster: &Cluster, nodes: &[u64]) -> Verdict {
    let mut verdict = Verdict::default();
    for node in nodes {
        let Some(status) = cluster.get_as_operator(*node, "/status").await else {
            verdict.unknown.push(format!("node {node} does not list its groups"));
            continue;
        };
        let groups: Vec<u64> = status["groups"]
            .as_array()
            .into_iter()
            .flatten()
            .filter_map(|line| line["group"].as_u64())
            .collect();
        let shard = cluster.shard(*node);
        if !shard.groups(cluster.groups()).eq(groups.iter().copied()) {
            verdict.anomalies.push(Anomaly::new(
                "wrong_groups",
                format!("node {node} of shard {shard} has {groups:?}"),
                Vec::new(),
            ));
        }
    }

    for group in cluster.groups().all() {
        // Any other node would pass the question on to a replica.
        let replicas: Vec<u64> =
            cluster.data_nodes(group).into_iter().filter(|node| nodes.contains(node)).collect();
        if replicas.is_empty() {
            verdict.anomalies.push(Anomaly::new(
                "wrong_groups",
                format!("no node holds group {group}"),
                Vec::new(),
            ));
            continue;
        }
        match compare_group(cluster, &replicas, group).await {
            Ok(()) => verdict.count("groups with equal replicas", 1),
            Err(Some(differ)) => {
                verdict.anomalies.push(Anomaly::new("replicas_differ", differ, Vec::new()))
            }
            Err(None) => verdict
                .unknown
                .push(format!("the replicas of group {group} never reached the same index")),
        }
    }

    for node in nodes {
        match cluster.counter(*node, MISROUTED).await {
            Some(0) => {}
            Some(count) => verdict.anomalies.push(Anomaly::new(
                "misrouted",
                format!("node {node}: {MISROUTED} is {count}"),
                Vec::new(),
            )),
            None => verdict.unknown.push(format!("node {node} does not report {MISROUTED}")),
        }
    }

    for node in cluster.past_and_present() {
        let log = cluster.log(node);
        for (name, words) in WRONG_IN_LOGS {
            let line = log.lines().find(|line| line.contains(words));
            verdict.anomalies.extend(
                line.map(|line| Anomaly::new(name, format!("node {node}: {line}"), Vec::new())),
            );
        }
    }
    verdict
}

/// # Errors
/// The difference; `None` when the replicas could not be compared.
async fn compare_group(cluster: &Cluster, nodes: &[u64], group: u64) -> Result<(), Option<String>> {
    let digest = async |node: u64, query: &str| {
        let view = cluster.get_as_operator(node, &format!("/digest/{group}{query}")).await?;
        Some((view["index"].as_u64()?, view["digest"].as_str()?.to_owned()))
    };
    let since = Instant::now();
    let mut floor = 0;
    for node in nodes {
        floor = floor.max(digest(*node, "").await.map_or(0, |(index, _)| index));
    }

    while since.elapsed() < TIMEOUT {
        let mut newest = Vec::new();
        for node in nodes {
            newest.push(digest(*node, "").await.map_or(0, |(index, _)| index));
        }
        let index = newest.iter().copied().min().unwrap_or(0);
        let mut seen = Vec::new();
        for node in nodes {
            seen.extend(digest(*node, &format!("?index={index}")).await);
        }
        if seen.windows(2).any(|pair| pair[0] != pair[1]) {
            return Err(Some(format!("group {group} at index {index}: {seen:?}")));
        }
        if index >= floor && seen.len() == nodes.len() {
            return Ok(());
        }
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
    Err(None)
}
