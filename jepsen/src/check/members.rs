//! Checks the registry at the end: every configured group has replicas, all expected nodes have the
//! groups of their shard and no others, and removed nodes are gone.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use super::{Anomaly, Verdict};
use crate::history::{Kind, Op};
use crate::shard::{Groups, Shard};

/// The most voters of a group.
const VOTERS_MAX: usize = 5;

/// Checks the final registry.
pub fn check(ops: &[Op]) -> Verdict {
    let mut verdict = Verdict::default();
    let views: Vec<&Op> = ops.iter().filter(|op| op.f == "members" && op.end == Kind::Ok).collect();
    if views.is_empty() {
        verdict.unknown.push("the members were not read at the end".into());
    }

    for op in views {
        let active = || {
            list(&op.got["views"][0]["members"]).iter().filter(|member| member["state"] == "active")
        };
        verdict.count("nodes in the registry", active().count());
        verdict.count(
            "shards in the registry",
            active().filter_map(|member| member["shard"].as_str()).collect::<BTreeSet<_>>().len(),
        );
        let wrong = violations(&op.got)
            .into_iter()
            .map(|detail| Anomaly::new("wrong_members", detail, vec![op.index]));
        verdict.anomalies.extend(wrong);
    }
    verdict
}

/// All errors in what the nodes report, as text.
pub fn violations(seen: &Value) -> Vec<String> {
    let with_shard =
        |line: &Value| line["node"].as_u64().zip(line["shard"].as_str().and_then(Shard::parse));
    let expected: BTreeMap<u64, Shard> =
        list(&seen["expected"]).iter().filter_map(with_shard).collect();
    let views = list(&seen["views"]);
    let mut found = Vec::new();
    let mut votes = 0;
    if views.len() < expected.len() {
        found.push(format!("only {} of {} nodes list the members", views.len(), expected.len()));
    }

    let groups = serde_json::from_value(seen["groups"].clone()).unwrap_or(Groups::FEW);
    for group in groups.all() {
        match expected.values().filter(|shard| shard.holds(group)).count() {
            0 => found.push(format!("no node holds group {group}")),
            copies @ 1..=2 => votes += copies,
            copies => votes += (copies - 1 + copies % 2).min(VOTERS_MAX),
        }
    }

    for view in views {
        let wrong = violation(list(&view["members"]), &expected, groups, votes as u64);
        found.extend(wrong.map(|what| format!("node {} reports {what}", view["by"])));
    }
    found
}

/// The first error in one node's list of members. `votes` is the expected sum over all groups.
fn violation(
    members: &[Value],
    expected: &BTreeMap<u64, Shard>,
    groups: Groups,
    votes: u64,
) -> Option<String> {
    if let Some(node) =
        expected.keys().find(|node| members.iter().all(|member| member["node"] != **node))
    {
        return Some(format!("no node {node}"));
    }

    let number = |member: &Value, name: &str| member[name].as_u64().unwrap_or(0);
    for member in members {
        let replicas = number(member, "voter_groups") + number(member, "learner_groups");
        match expected.get(&number(member, "node")) {
            Some(shard)
                if member["state"] != "active"
                    || member["shard"] != shard.to_string()
                    || replicas != shard.groups(groups).count() as u64 =>
            {
                return Some(format!(
                    "{member}, which should be active in all groups of shard {shard}"
                ));
            }
            None if member["state"] != "removed" || member["gone"] != true || replicas > 0 => {
                return Some(format!("{member}, which should be gone"));
            }
            _ => {}
        }
    }
    let sum: u64 = members.iter().map(|member| number(member, "voter_groups")).sum();
    (sum != votes).then(|| format!("{sum} votes in all groups, expected {votes}"))
}

fn list(value: &Value) -> &[Value] {
    value.as_array().map(Vec::as_slice).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    /// Node 1 was replaced by two shards of three nodes. Node 7 does not vote in the catalog.
    fn grown() -> Value {
        let member = |node: u64| {
            let shard = format!("{}/2", node % 2 + 1);
            let learns = u64::from(node == 7);
            json!({
                "node": node,
                "shard": shard,
                "state": "active",
                "voter_groups": 3 - learns,
                "learner_groups": learns,
                "gone": false,
            })
        };
        let removed = json!({
            "node": 1,
            "shard": "1/1",
            "state": "removed",
            "voter_groups": 0,
            "learner_groups": 0,
            "gone": true,
        });
        let views = json!({
            "by": 2,
            "members": std::iter::once(removed).chain((2..=7).map(member)).collect::<Vec<_>>(),
        });
        json!({"expected": (2..=7).map(member).collect::<Vec<_>>(), "views": vec![views; 6]})
    }

    #[test]
    fn a_correct_registry_is_good() {
        assert_eq!(violations(&grown()), Vec::<String>::new());
    }

    #[test]
    fn a_wrong_registry_is_found() {
        for (node, change) in [
            (1, json!({"voter_groups": 1})),
            (1, json!({"state": "active"})),
            (1, json!({"gone": false})),
            (2, json!({"state": "joining"})),
            (2, json!({"shard": "2/2"})),
            (2, json!({"learner_groups": 1})),
            (2, json!({"voter_groups": 2, "learner_groups": 1})),
            (2, json!({"node": 9})),
        ] {
            let mut seen = grown();
            seen["views"][3]["members"][node - 1]
                .as_object_mut()
                .unwrap()
                .extend(change.as_object().unwrap().clone());
            assert_eq!(violations(&seen).len(), 1, "node {node} with {change}");
        }
        assert_ne!(check(&[]).unknown, Vec::<String>::new());
    }

    #[test]
    fn a_missing_shard_is_found() {
        let mut seen = grown();
        seen["expected"].as_array_mut().unwrap().retain(|member| member["shard"] == "1/2");
        assert_eq!(violations(&seen)[..2], ["no node holds group 2", "no node holds group 4"]);
    }
}
