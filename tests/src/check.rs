//! Checks over the whole cluster: replicas are equal at the same index.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use boxoffice_ledger::command::Role;
use serde_json::Value;

use crate::cluster::Cluster;
use crate::http::Client;

/// The timeout until replicas are up to date.
const TIMEOUT: Duration = Duration::from_secs(120);

/// A digest that is equal on all nodes.
#[derive(Clone, Debug)]
pub struct Agreement {
    pub group: u32,
    pub index: u64,
    pub digest: String,
}

/// Compares every group's digest on all nodes, at the newest index that all of them have. That
/// index is at least the highest one that any node had applied when this was called.
///
/// # Errors
/// One line for each group whose replicas differ or do not reach a common index in time.
pub async fn replicas_agree(cluster: &Cluster) -> Result<Vec<Agreement>, Vec<String>> {
    replicas_of(cluster, 1..=cluster.size()).await
}

/// Like [`replicas_agree`], for some of the nodes.
pub async fn replicas_of(
    cluster: &Cluster,
    nodes: impl IntoIterator<Item = u64>,
) -> Result<Vec<Agreement>, Vec<String>> {
    let nodes: Vec<Client> =
        nodes.into_iter().map(|node| cluster.client(node, Role::Operator)).collect();
    let mut agreements = Vec::new();
    let mut complaints = Vec::new();
    for group in cluster.groups().all() {
        match group_agrees(&nodes, group.0).await {
            Ok(agreement) => agreements.push(agreement),
            Err(complaint) => complaints.push(complaint),
        }
    }
    if complaints.is_empty() { Ok(agreements) } else { Err(complaints) }
}

async fn group_agrees(nodes: &[Client], group: u32) -> Result<Agreement, String> {
    let since = Instant::now();
    let mut floor = 0;
    for node in nodes {
        if let Some((index, _)) = digest(node, group, None).await {
            floor = floor.max(index);
        }
    }

    let mut seen = Vec::new();
    while since.elapsed() < TIMEOUT {
        let mut newest = Vec::new();
        for node in nodes {
            newest.push(digest(node, group, None).await.map_or(0, |(index, _)| index));
        }
        let index = newest.iter().copied().min().unwrap_or(0);
        seen.clear();
        for node in nodes {
            seen.push(digest(node, group, Some(index)).await);
        }
        let found: Vec<_> = seen.iter().flatten().collect();
        if found.windows(2).any(|pair| pair[0] != pair[1]) {
            return Err(format!("group {group} differs at index {index}: {seen:?}"));
        }
        if index >= floor && found.len() == nodes.len() {
            return Ok(Agreement { group, index, digest: found[0].1.clone() });
        }
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    Err(format!(
        "group {group}: the replicas never reach the same index from {floor} on; last \
         seen: {seen:?}"
    ))
}

/// The digest of a node's replica at an index, or at the newest one; `None` if the node does not
/// have it.
async fn digest(node: &Client, group: u32, index: Option<u64>) -> Option<(u64, String)> {
    let path = match index {
        Some(index) => format!("/digest/{group}?index={index}"),
        None => format!("/digest/{group}"),
    };
    let reply = node.try_get(&path).await.ok().filter(|reply| reply.status == 200)?;
    Some((reply.body["index"].as_u64()?, reply.body["digest"].as_str()?.to_owned()))
}

/// The applied index of each group on a node.
pub async fn applied(client: &Client) -> BTreeMap<u64, u64> {
    let status: Value = client.get("/status").await.expect(200);
    let groups = status["groups"].as_array().expect("a list of groups");
    groups
        .iter()
        .map(|line| {
            (line["group"].as_u64().expect("a number"), line["applied"].as_u64().expect("an index"))
        })
        .collect()
}
