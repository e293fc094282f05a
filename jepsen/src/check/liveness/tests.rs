//! Histories of a fault that lasts from second 0 to second 40.

use serde_json::{Value, json};

use super::*;
use crate::history::Position;
use crate::recorder::Recorder;

const SECOND: u64 = 1_000_000_000;

fn fault() -> LastingFault {
    LastingFault {
        fault: "disk-hang".into(),
        from: 0,
        to: 40 * SECOND,
        undone: 40 * SECOND,
        nodes: vec![1, 2, 3],
        serving: vec![2, 3],
        groups: Groups::FEW,
    }
}

/// For two minutes, each node has each operation every two seconds.
fn successes() -> Vec<Op> {
    let mut ops = Vec::new();
    for second in (0..120).step_by(2) {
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
            let read = |f, got| Op { got, ..op(f, json!({"node": node}), None) };
            ops.push(read(PURCHASE, json!({"waited_ms": 100 + second})));
            ops.push(read(READY, Value::Null));
            ops.push(read(QUEUE, json!({"admitted": second * QUEUE_RATE, "people": 5000})));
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

fn is_during(op: &Op) -> bool {
    op.from < 40 * SECOND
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
    assert_eq!(verdict.counts["payments captured during lasting faults"], 20);
    assert!(
        found(|op| op.from < 20 * SECOND || (op.asked["node"] == 1 && is_during(op)), fail)
            .is_empty()
    );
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
        let names = found(|op| op.asked == json!({"node": 3, "group": 4}) && is_during(op), change);
        assert_eq!(names, ["group_does_not_commit"; 2]);
    }
}

#[test]
fn a_group_that_stops_again_is_found() {
    let names = found(|op| op.asked["group"] == 0 && op.from >= 30 * SECOND && is_during(op), fail);
    assert_eq!(names, ["group_does_not_commit"; 2]);
}

#[test]
fn every_purchase_must_be_captured_within_ten_seconds() {
    let is_one = |op: &Op| op.f == PURCHASE && op.asked["node"] == 2 && op.from == 22 * SECOND;
    assert_eq!(found(is_one, fail), ["purchase_not_captured"]);
    assert_eq!(found(is_one, |op| op.to = 33 * SECOND), ["purchase_not_captured"]);
    assert!(found(is_one, |op| op.to = 32 * SECOND).is_empty());
}

#[test]
fn a_node_must_stay_ready() {
    let is_one = |op: &Op| op.f == READY && op.asked["node"] == 3 && op.from == 38 * SECOND;
    assert_eq!(found(is_one, fail), ["node_not_ready"]);
}

#[test]
fn a_queue_must_keep_half_of_its_rate_while_people_wait() {
    let is_read = |op: &Op| op.f == QUEUE && op.asked["node"] == 2;
    assert_eq!(found(is_read, |op| op.got["admitted"] = (4 * op.index).into()), ["queue_too_slow"]);
    assert!(found(is_read, |op| op.got["admitted"] = (5 * op.index).into()).is_empty());

    let mut ops = successes();
    let empty = json!({"admitted": 100, "people": 100});
    ops.iter_mut().filter(|op| is_read(op)).for_each(|op| op.got = empty.clone());
    assert_eq!(judge(&fault(), &ops).word(), "unknown");
}

#[test]
fn beyond_the_supported_range_only_the_recovery_counts() {
    let fault = LastingFault { serving: Vec::new(), ..fault() };
    let verdict = |back_s: u64, is_broken: fn(&Op) -> bool| {
        let mut ops = successes();
        ops.iter_mut().filter(|op| op.from < back_s * SECOND && is_broken(op)).for_each(fail);
        judge(&fault, &ops)
    };
    assert!(verdict(98, |_| true).is_valid());

    let broken: [fn(&Op) -> bool; 3] = [
        |op| op.f == PURCHASE && op.asked["node"] == 1,
        |op| op.f == READY && op.asked["node"] == 2,
        |op| op.asked == json!({"node": 3, "group": 4}),
    ];
    for is_broken in broken {
        let names: Vec<String> =
            verdict(100, is_broken).anomalies.into_iter().map(|found| found.name).collect();
        assert_eq!(names, ["no_recovery"]);
    }
}

#[test]
fn a_node_must_catch_up_in_the_time_and_with_the_bytes_that_it_needs() {
    let found = |took_s: Option<u64>, received_bytes| {
        let took = took_s.map(Duration::from_secs);
        let node = CatchUp {
            node: 1,
            lacked_bytes: 9_000_000,
            bits_per_s: 5_000_000,
            received_bytes,
            took,
        };
        let recorder = Recorder::default();
        recorder.fault(CAUGHT_UP, json!(node));
        let anomalies = check(&recorder.records(), &[]).anomalies;
        anomalies.into_iter().map(|anomaly| anomaly.name).collect::<Vec<_>>()
    };
    assert!(found(Some(20), 10_000_000).is_empty());
    assert_eq!(found(Some(50), 10_000_000), ["node_stays_behind"]);
    assert_eq!(found(Some(30), 18_000_000), ["backlog_sent_again"]);
    assert_eq!(found(None, 27_000_000), ["node_stays_behind", "backlog_sent_again"]);
}

#[test]
fn the_figures_compare_the_fault_with_the_time_before() {
    assert_eq!(
        fault().figures(&successes(), &(0..10 * SECOND)),
        "disk-hang, at nodes [2, 3]: median purchase 130 ms, before 104 ms; \
         queue 10.0 of 10 a second"
    );
}

#[test]
fn a_history_that_proves_nothing_is_unknown() {
    assert_eq!(check(&[], &successes()).word(), "unknown");
    for fault in [
        LastingFault { to: 16 * SECOND, ..fault() },
        LastingFault { undone: 120 * SECOND, ..fault() },
        LastingFault { groups: Groups::PRODUCTION, ..fault() },
    ] {
        assert_eq!(judge(&fault, &successes()).word(), "unknown", "{fault:?}");
    }
    for missing in [PROBE, PURCHASE, READY, QUEUE] {
        let mut ops = successes();
        ops.retain(|op| op.f != missing || op.asked["node"] != 2 || !is_during(op));
        assert_eq!(judge(&fault(), &ops).word(), "unknown", "without {missing}");
    }
}
