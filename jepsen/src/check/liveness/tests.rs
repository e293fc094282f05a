//! Histories of a fault that lasts from second 0 to second 40.

use serde_json::{Value, json};

use super::*;
use crate::history::Position;
use crate::recorder::Recorder;

const SECOND: u64 = 1_000_000_000;

fn fault() -> LastingFault {
    LastingFault {
        fault: "disk-hang".into(),
        victim: 1,
        from: 0,
        to: 40 * SECOND,
        serving: vec![2, 3],
        groups: Groups::FEW,
    }
}

/// For a minute, each node has a purchase and a write to each group every two seconds.
fn successes() -> Vec<Op> {
    let mut ops = Vec::new();
    for second in (0..60).step_by(2) {
        let op = |f: &str, asked, position| Op {
            index: second,
            process: 0,
            f: f.into(),
            asked,
            from: second * SECOND,
            to: (second + 1) * SECOND,
            end: Kind::Ok,
            got: Value::Null,
            position,
            error: None,
        };
        for node in 1..=3 {
            ops.push(op(PURCHASE, json!({"node": node}), None));
            for group in Groups::FEW.all() {
                let position = Position { group: group as u32, index: second };
                ops.push(op(PROBE, json!({"node": node, "group": group}), Some(position)));
            }
        }
    }
    ops
}

fn judge(fault: &LastingFault, ops: &[Op]) -> Verdict {
    let recorder = Recorder::default();
    recorder.fault(LASTING, json!(fault));
    check(&recorder.records(), ops)
}

/// The names of the anomalies, after some operations of a good history are changed.
fn found(is_changed: fn(&Op) -> bool, change: fn(&mut Op)) -> Vec<String> {
    let mut ops = successes();
    ops.iter_mut().filter(|op| is_changed(op)).for_each(change);
    let verdict = judge(&fault(), &ops);
    assert!(verdict.unknown.is_empty(), "{verdict:?}");
    verdict.anomalies.into_iter().map(|anomaly| anomaly.name).collect()
}

fn fail(op: &mut Op) {
    op.end = Kind::Fail;
}

fn end_after_the_fault(op: &mut Op) {
    op.to = 41 * SECOND;
}

#[test]
fn only_the_second_half_at_the_serving_nodes_counts() {
    let verdict = judge(&fault(), &successes());
    assert!(verdict.is_valid(), "{verdict:?}");
    assert_eq!(verdict.counts["commits during lasting faults"], 100);
    assert_eq!(verdict.counts["payments captured during lasting faults"], 10);
    assert!(found(|op| op.from < 20 * SECOND || op.asked["node"] == 1, fail).is_empty());
}

#[test]
fn each_group_must_commit_new_entries_through_each_node() {
    let changes: [fn(&mut Op); 4] = [
        fail,
        end_after_the_fault,
        |op| op.position = Some(Position { group: 4, index: 18 }),
        |op| op.position = Some(Position { group: 3, index: op.index }),
    ];
    for change in changes {
        let names = found(|op| op.asked == json!({"node": 3, "group": 4}), change);
        assert_eq!(names, ["group_does_not_commit"; 2]);
    }
}

#[test]
fn a_group_that_stops_again_is_found() {
    let names = found(|op| op.asked["group"] == 0 && op.from >= 30 * SECOND, fail);
    assert_eq!(names, ["group_does_not_commit"; 2]);
}

#[test]
fn every_purchase_must_be_captured_during_the_fault() {
    let is_one = |op: &Op| op.asked == json!({"node": 2}) && op.from == 24 * SECOND;
    assert_eq!(found(is_one, fail), ["purchase_not_captured"]);
    assert_eq!(found(is_one, end_after_the_fault), ["purchase_not_captured"]);
}

#[test]
fn a_history_that_proves_nothing_is_unknown() {
    assert_eq!(check(&[], &successes()).word(), "unknown");
    for fault in [
        LastingFault { to: 16 * SECOND, ..fault() },
        LastingFault { serving: Vec::new(), ..fault() },
        LastingFault { groups: Groups::PRODUCTION, ..fault() },
    ] {
        assert_eq!(judge(&fault, &successes()).word(), "unknown", "{fault:?}");
    }
    for missing in [json!({"node": 2}), json!({"node": 3, "group": 1})] {
        let mut ops = successes();
        ops.retain(|op| op.asked != missing);
        assert_eq!(judge(&fault(), &ops).word(), "unknown", "without {missing}");
    }
}
