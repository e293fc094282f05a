//! `boxoffice cluster status`: queries every node.

use std::collections::BTreeMap;
use std::process::ExitCode;
use std::time::Duration;

use boxoffice_api::backend::{GroupHealth, MemberView, NodeView};
use boxoffice_api::client::Client;
use boxoffice_ledger::model::members::MemberState;
use serde_json::{Value, json};
use tokio::time::timeout;

use super::NodesArgs;
use super::coverage;
use crate::terminal::exit;
use crate::terminal::output::{Output, level, table_without};

/// The timeout of each node. A slower one counts as not responding.
const TIMEOUT: Duration = Duration::from_secs(3);

/// Queries all nodes, and prints their status. The exit code is that of a violation if a node does
/// not respond or is expelled, if it lacks its disk, a peer or an outside system, or if no replica
/// of a group responds. Front nodes and invited ones may be off.
///
/// # Errors
/// When no node of the cluster responds.
pub async fn run(args: &NodesArgs) -> anyhow::Result<ExitCode> {
    let token = args.connection.target()?.token;
    let mut members = args.connection.client()?.members().await?;
    members.retain(|member| member.state.0 != MemberState::Removed);
    // The lost node may still respond at the address of an invited one.
    let asked = members.iter().map(async |member| match member.state.0 {
        MemberState::Invited => None,
        _ => ask(&member.http, token.clone()).await,
    });
    let responses: Vec<Option<Value>> = futures::future::join_all(asked).await;

    // Every node has the backup status, because it is replicated. The command works without it,
    // too.
    let backup = args.connection.client()?.get("/backup").await.unwrap_or_default();
    let statuses = statuses(&responses);
    let lags = lags(&statuses);
    let missing = coverage::missing(&statuses);
    let lines: Vec<Value> = members
        .iter()
        .zip(&responses)
        .map(|(member, response)| line(member, response.as_ref(), &lags))
        .collect();
    let cluster = responses
        .iter()
        .flatten()
        .find_map(|response| response["cluster"].as_str())
        .unwrap_or_default();
    let id = responses
        .iter()
        .flatten()
        .find_map(|response| response["cluster_id"].as_str())
        .unwrap_or_default();
    let problems = problems(&lines, &statuses);
    match args.output {
        Output::Table => {
            println!(
                "cluster {cluster} (id {id}), {} nodes, {} reachable",
                lines.len(),
                responses.iter().flatten().count()
            );
            println!("{}", backup_line(&backup));
            print!("{}", table(&lines));
        }
        Output::Json => args.output.print_json(&json!({
            "object": "cluster",
            "cluster": cluster,
            "cluster_id": id,
            "backup": backup,
            "nodes": lines,
            "missing_groups": missing,
        })),
        Output::Jsonl => args.output.print_json(&Value::from(lines)),
    }
    members.iter().filter_map(invitation_note).for_each(|note| eprintln!("{note}"));
    problems.iter().for_each(|problem| eprintln!("{problem}"));
    Ok(if problems.is_empty() { ExitCode::SUCCESS } else { ExitCode::from(exit::VIOLATION) })
}

/// What is left to do for a node that has not joined yet.
fn invitation_note(member: &MemberView) -> Option<String> {
    let node = member.node;
    let end: jiff::Timestamp = member.expires_at.as_ref()?.to_string().parse().ok()?;
    Some(if jiff::Timestamp::now() < end {
        format!("n{node} is invited: install and start it before {end:.0}")
    } else {
        format!("the invitation of n{node} has expired: run `boxoffice cluster replace {node}`")
    })
}

/// The nodes that take no part in the cluster, and the groups that this stops, each with what to
/// do. Then the faults of the running nodes.
fn problems(lines: &[Value], statuses: &[NodeView]) -> Vec<String> {
    let is_led = |group: &u32| {
        statuses
            .iter()
            .flat_map(|node| &node.groups)
            .any(|view| view.group == *group && view.role == "leader")
    };
    let groups = statuses.first().into_iter().flat_map(|first| coverage::counts(first).all());
    let stopped: Vec<u32> = groups.map(|group| group.0).filter(|group| !is_led(group)).collect();
    let problem = |line: &Value| {
        let node = &line["node"];
        match (line["reachable"] == true, stopped.is_empty()) {
            (true, _) => line["expelled"].as_str().map(|reason| format!("n{node}: {reason}")),
            (false, _) if line["shard"] == "front" || line["state"] == "invited" => None,
            (false, true) => Some(format!(
                "n{node} does not respond: start it, or replace it with `boxoffice cluster \
                 replace {node}`"
            )),
            // Without a quorum, no node can be removed.
            (false, false) => Some(format!("n{node} does not respond: start it")),
        }
    };
    let mut problems: Vec<String> = lines.iter().filter_map(problem).collect();
    if !problems.is_empty() && !stopped.is_empty() {
        let groups = coverage::names(&stopped);
        problems.push(format!(
            "no leader for {groups}: a group needs a majority of its nodes. If their disks are \
             lost, see docs/emergencies.md#a-majority-is-lost-for-good"
        ));
    }
    let running: Vec<u64> = statuses.iter().map(|status| status.node).collect();
    for status in statuses {
        let faults = status.faults(&running);
        problems.extend(faults.iter().map(|fault| format!("n{}: {fault}", status.node)));
    }
    problems.extend(coverage::describe_missing(&coverage::missing(statuses)));
    problems
}

/// The age of the last successful backup, or why none is made.
fn backup_line(backup: &Value) -> String {
    if let Some(what) = crate::backup::waits_for(backup) {
        return what.to_owned();
    }
    if let Some(failure) = backup["failure"].as_str() {
        return format!("backup: failing: {failure}");
    }

    let Some(until) = backup["last"]["until"].as_str() else {
        return "backup: none yet".to_owned();
    };
    let age = until
        .parse::<jiff::Timestamp>()
        .map(|at| jiff::Timestamp::now().duration_since(at).as_secs().max(0));
    let age = age.map_or_else(|_| "?".to_owned(), |seconds| format!("{} min", seconds / 60));
    let place = if backup["on_local_disk"] == true {
        "; it is on a node's own disk and would be lost with it"
    } else {
        ""
    };
    format!("backup: the last successful one is {age} old ({until}){place}")
}

fn table(lines: &[Value]) -> String {
    let head = [
        "node",
        "shard",
        "state",
        "reachable",
        "leads",
        "votes",
        "follows",
        "lag",
        "disk",
        "version",
        "level",
        "http",
    ];
    let hidden = (!coverage::has_shards(lines.iter().filter_map(|line| line["shard"].as_str())))
        .then_some("shard");
    table_without(hidden, &head, &lines.iter().map(row).collect::<Vec<_>>())
}

async fn ask(url: &str, token: Option<String>) -> Option<Value> {
    let client = Client::new(vec![url.to_owned()], token).ok()?;
    timeout(TIMEOUT, client.get("/status")).await.ok()?.ok()
}

fn statuses(responses: &[Option<Value>]) -> Vec<NodeView> {
    responses
        .iter()
        .flatten()
        .filter_map(|response| serde_json::from_value(response.clone()).ok())
        .collect()
}

/// The largest lag of each node, in any of its groups.
fn lags(nodes: &[NodeView]) -> BTreeMap<u64, u64> {
    let Some(counts) = nodes.first().map(coverage::counts) else { return BTreeMap::new() };
    let groups =
        GroupHealth::of_nodes(counts, nodes.iter().map(|node| (node.node, node.groups.as_slice())));
    let mut lags = BTreeMap::new();
    for replica in groups.iter().flat_map(|group| &group.replicas) {
        let lag = lags.entry(replica.node).or_insert(0);
        *lag = replica.lag.max(*lag);
    }
    lags
}

fn line(member: &MemberView, response: Option<&Value>, lags: &BTreeMap<u64, u64>) -> Value {
    let mut line = json!({
        "node": member.node,
        "state": member.state,
        "http": member.http,
        "peer": member.peer,
        "reachable": response.is_some(),
    });
    line["shard"] = member.shard.clone().into();
    let Some(response) = response else { return line };
    let roles = |role: &str| {
        response["groups"]
            .as_array()
            .map_or(0, |groups| groups.iter().filter(|group| group["role"] == role).count())
    };
    line["leader_groups"] = roles("leader").into();
    line["voter_groups"] = (roles("leader") + roles("follower") + roles("candidate")).into();
    line["learner_groups"] = roles("learner").into();
    line["lag"] = lags.get(&member.node).copied().into();
    line["writable"] = response["writable"].clone();
    for field in [
        "version",
        "feature_level",
        "feature_level_supported",
        "unreachable_nodes",
        "reaches_provider",
        "can_mail",
        "can_back_up",
    ] {
        line[field] = response[field].clone();
    }
    line["expelled"] = response["expelled"].clone();
    line
}

fn row(line: &Value) -> Vec<String> {
    let text = |field: &str| match &line[field] {
        Value::Null => "-".to_owned(),
        Value::String(text) => text.clone(),
        other => other.to_string(),
    };
    let disk = match line["writable"].as_bool() {
        Some(true) => "ok",
        Some(false) => "fail",
        None => "-",
    };
    let level = match (line["feature_level"].as_u64(), line["feature_level_supported"].as_u64()) {
        (Some(now), Some(supported)) => level(now, supported),
        _ => "-".to_owned(),
    };
    let responses = if line["reachable"] == true { "yes" } else { "no" };
    let numbers = ["leader_groups", "voter_groups", "learner_groups", "lag"].map(text);
    [text("node"), text("shard"), text("state"), responses.to_owned()]
        .into_iter()
        .chain(numbers)
        .chain([disk.to_owned(), text("version"), level, text("http")])
        .collect()
}

#[cfg(test)]
mod tests {
    use boxoffice_api::backend::GroupView;

    use super::*;
    use crate::cluster::coverage::tests::{member, status};

    #[test]
    fn running_nodes_are_named_with_their_faults_but_not_for_a_dead_peer() {
        let statuses = [
            NodeView { writable: false, ..status(1, "1/1") },
            NodeView { unreachable_nodes: vec![1, 5], ..status(2, "1/1") },
            NodeView { reaches_provider: Some(false), ..status(3, "1/1") },
            NodeView { unreachable_nodes: vec![5], ..status(4, "1/1") },
        ];
        assert_eq!(
            problems(&[], &statuses),
            [
                "n1: its disk is too full or too slow for new log entries",
                "n2: it cannot reach n1, which is running",
                "n3: it cannot reach the payment provider",
            ]
        );
    }

    #[test]
    fn the_table_shows_nodes_that_are_silent_or_behind() {
        let group = |group: u32, role: &str, applied: u64| {
            let kind = "events".to_owned();
            let role = role.to_owned();
            GroupView {
                group,
                kind,
                role,
                leader: None,
                term: 1,
                applied,
                last: applied,
                ahead_ms: 0,
            }
        };
        let status = |node: u64,
                      groups: [GroupView; 2],
                      writable: bool,
                      version: &str,
                      feature_level_supported: u32| {
            json!(NodeView {
                groups: groups.into(),
                writable,
                version: version.into(),
                feature_level_supported,
                ..status(node, "1/1")
            })
        };
        let good = status(1, [group(0, "leader", 40), group(1, "follower", 7)], true, "0.2.0", 2);
        let slow = status(3, [group(0, "follower", 10), group(1, "learner", 7)], false, "0.1.0", 1);
        let responses = [Some(good), None, Some(slow)];
        let lags = lags(&statuses(&responses));
        let line = |(node, response): (u64, &Option<Value>)| {
            line(&member(node, "1/1"), response.as_ref(), &lags)
        };
        let lines: Vec<Value> = (1..=3).zip(&responses).map(line).collect();
        let expected = "\
node  state   reachable  leads  votes  follows  lag  disk  version   level  http
   1  active  yes            1      2        0    0  ok      0.2.0  1 of 2  http://box1:7480
   2  active  no             -      -        -    -  -           -       -  http://box2:7480
   3  active  yes            0      1        1   30  fail    0.1.0       1  http://box3:7480
";
        assert_eq!(table(&lines), expected);
    }
}
