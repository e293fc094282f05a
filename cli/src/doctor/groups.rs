//! Checks of every configured group: it has a leader, a replica that responds, and enough replicas
//! to survive the loss of one.

use boxoffice_api::backend::{GroupHealth, MemberView, NodeView};
use boxoffice_cluster_config::addresses::{MOVE_ADVICE, is_on_this_machine};
use boxoffice_ledger::model::members::MemberState;
use boxoffice_node::problems::Kind;

use super::{Check, Finding, Verdict};
use crate::cluster::coverage::{self, REPLICAS_MIN, names};

const ALL: &str = "the cluster";
const LEADERS_ADVICE: &str =
    "start more nodes, or repair the network: a majority of each group's nodes must be connected";

/// `nodes` are the members that responded.
pub fn check(members: &[MemberView], nodes: &[&NodeView]) -> Vec<Finding> {
    let Some(counts) = nodes.first().map(|first| coverage::counts(first)) else {
        return vec![Finding::new(
            Verdict::Fail,
            Check::Leaders,
            ALL,
            "no node reports its groups",
            LEADERS_ADVICE,
        )];
    };
    let groups =
        GroupHealth::of_nodes(counts, nodes.iter().map(|node| (node.node, node.groups.as_slice())));
    let without: Vec<u32> =
        groups.iter().filter(|group| group.leader.is_none()).map(|group| group.group).collect();
    let (verdict, detail) = match without.is_empty() {
        true => (Verdict::Ok, format!("all {} groups have a leader", groups.len())),
        false => (Verdict::Fail, format!("no leader for {}", names(&without))),
    };
    let replicas = check_replicas(
        &coverage::missing(nodes.iter().copied()),
        &coverage::short_of_replicas(counts.all(), members),
        members,
    );
    let mut problems = nodes.iter().flat_map(|node| &node.problems);
    let has_halt = problems.any(|problem| problem.kind == Kind::GroupHalted.into_str());
    let advice = if has_halt { "see the problem group_halted" } else { LEADERS_ADVICE };
    let mut findings = vec![Finding::new(verdict, Check::Leaders, ALL, detail, advice), replicas];
    // The nodes report this only after minutes, and a backup needs every shard.
    if !coverage::missing(nodes.iter().copied()).is_empty() {
        let advice = "start the shard's nodes; if their disks may be lost, pause all sales";
        findings.push(Finding::new(
            Verdict::Fail,
            Check::Backup,
            ALL,
            "new sales have no backup",
            advice,
        ));
    }
    findings
}

fn check_replicas(missing: &[u32], short: &[u32], members: &[MemberView]) -> Finding {
    if let Some(detail) = coverage::describe_missing(missing) {
        return Finding::new(
            Verdict::Fail,
            Check::Replicas,
            ALL,
            detail,
            "start their nodes; the other checks do not cover these groups",
        );
    }
    let (verdict, detail) = match short.is_empty() {
        true => (Verdict::Ok, format!("every group has at least {REPLICAS_MIN} active replicas")),
        false => {
            (Verdict::Warn, format!("fewer than {REPLICAS_MIN} active nodes hold {}", names(short)))
        }
    };
    let is_expected =
        |member: &MemberView| matches!(member.state.0, MemberState::Invited | MemberState::Joining);
    let advice = if members.iter().any(is_expected) {
        "one failure stops these groups; start the invited node, and wait until it is active"
    } else if members.iter().any(|member| !member.gone && is_on_this_machine(&member.peer)) {
        MOVE_ADVICE
    } else {
        "one failure stops these groups; add nodes"
    };
    Finding::new(verdict, Check::Replicas, ALL, detail, advice)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::coverage::tests::{member, status};

    fn found(members: &[MemberView], nodes: &[&NodeView]) -> Vec<String> {
        check(members, nodes)
            .iter()
            .map(|found| format!("{} {}", found.verdict.into_str(), found.detail))
            .collect()
    }

    #[test]
    fn every_configured_group_needs_a_leader_and_three_replicas() {
        let mut members: Vec<MemberView> = (1..=6)
            .zip(["1/2", "2/2"].repeat(3))
            .map(|(node, shard)| member(node, shard))
            .collect();
        let first = status(1, "1/2");
        let second = status(2, "2/2");
        assert_eq!(
            found(&members, &[&first, &second]),
            ["ok all 5 groups have a leader", "ok every group has at least 3 active replicas"]
        );
        assert_eq!(
            found(&members, &[&first]),
            [
                "fail no leader for g2 g4",
                "fail no replica of g2 g4 responds",
                "fail new sales have no backup"
            ]
        );
        assert_eq!(found(&members, &[]), ["fail no node reports its groups"]);

        let mut cut_off = status(3, "1/2");
        cut_off.groups[2].leader = None;
        assert_eq!(found(&members, &[&cut_off, &second])[0], "fail no leader for g3");
        assert_eq!(
            found(&members, &[&cut_off, &first, &second])[0],
            "ok all 5 groups have a leader"
        );

        members[0].state.0 = MemberState::Draining;
        assert_eq!(
            found(&members, &[&first, &second])[1],
            "warn fewer than 3 active nodes hold g1 g3"
        );
        members[0].state.0 = MemberState::Invited;
        assert!(check(&members, &[&first, &second])[1].advice.contains("invited"));
    }
}
