//! The orders of past events: each is always found, with every refund that was acknowledged before,
//! and staff can always refund it.

use super::{Anomaly, Verdict};
use crate::history::{Kind, Op};

/// Checks the reads and refunds of past orders. If the run archives, it proves nothing unless
/// archived orders were read and refunded.
pub fn check(ops: &[Op]) -> Verdict {
    let named = |f: &str| {
        ops.iter().filter(|op| op.f == f && op.asked["event"].is_string()).collect::<Vec<_>>()
    };
    let archivings = named("archive");
    let reads = named("order");
    let refunds = named("refund");
    let mut verdict = Verdict::default();
    if archivings.is_empty() && reads.is_empty() {
        return verdict;
    }

    let mut wrong = |name: &str, op: &Op, detail: String, ops: Vec<u64>| {
        verdict.anomalies.push(Anomaly::new(name, format!("{}: {detail}", op.asked["order"]), ops));
    };
    for read in reads.iter().filter(|read| read.end == Kind::Ok) {
        let Some(shown) = read.got["refunds"].as_array() else {
            wrong("lost_order", read, "it was sold, but is not found".into(), vec![read.index]);
            continue;
        };
        let mut before = refunds.iter().filter(|op| {
            op.end == Kind::Ok && op.to < read.from && op.asked["order"] == read.asked["order"]
        });
        if let Some(lost) = before.find(|refund| !shown.contains(&refund.got["refund"])) {
            wrong(
                "lost_refund",
                read,
                format!("{} was acknowledged, but is missing", lost.got["refund"]),
                vec![lost.index, read.index],
            );
        }
    }

    for refund in &refunds {
        if let Some(code) = refund
            .error
            .as_deref()
            .filter(|code| code.ends_with("not_found") || *code == "event_archived")
        {
            wrong("late_refund_refused", refund, format!("staff got {code}"), vec![refund.index]);
        }
    }

    // Only a refund brings an event back.
    let was_archived = |op: &Op| {
        let is_of_event =
            |other: &Op| other.asked["event"] == op.asked["event"] && other.index != op.index;
        let is_undone = |done: &Op| {
            refunds
                .iter()
                .any(|refund| is_of_event(refund) && refund.to > done.from && refund.from < op.to)
        };
        let last = archivings
            .iter()
            .rfind(|done| is_of_event(done) && done.got["file"].is_string() && done.to < op.from);
        op.end == Kind::Ok && last.is_some_and(|done| !is_undone(done))
    };
    for (name, all) in
        [("reads of archived orders", &reads), ("refunds of archived orders", &refunds)]
    {
        let count = all.iter().filter(|op| was_archived(op)).count();
        verdict.count(name, count);
        verdict.unknown.extend((count == 0).then(|| format!("there were no {name}")));
    }
    verdict
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    /// Operations on one order, one after the other. A text instead of a result is the code of a
    /// failure.
    fn verdict(steps: &[(&str, Value)]) -> Verdict {
        let op = |(index, (f, got)): (u64, &(&str, Value))| Op {
            index,
            process: 0,
            f: (*f).into(),
            asked: json!({"event": "e", "order": "o"}),
            from: 10 * index,
            to: 10 * index + 5,
            end: if got.is_string() { Kind::Fail } else { Kind::Ok },
            got: got.clone(),
            position: None,
            error: got.as_str().map(str::to_owned),
        };
        check(&(0..).zip(steps).map(op).collect::<Vec<_>>())
    }

    #[test]
    fn a_run_is_valid_only_if_an_archived_order_was_read_and_refunded() {
        let archive = ("archive", json!({"file": "f"}));
        let refund = ("refund", json!({"refund": "r"}));
        let read = ("order", json!({"refunds": ["r"]}));
        assert!(
            verdict(&[archive.clone(), refund.clone(), archive.clone(), read.clone()]).is_valid()
        );
        assert_eq!(
            verdict(&[archive.clone(), refund.clone(), read.clone()]).unknown,
            ["there were no reads of archived orders"]
        );
        assert_eq!(
            verdict(&[refund.clone(), archive, read.clone()]).unknown,
            ["there were no refunds of archived orders"]
        );
        assert_eq!(verdict(&[("archive", json!("wrong_state")), refund, read]).unknown.len(), 2);
        assert!(verdict(&[]).is_valid(), "a run without past events");
    }

    #[test]
    fn lost_orders_and_refunds_are_found() {
        for (last, name) in [
            (("order", json!({"absent": true})), "lost_order"),
            (("order", json!({"refunds": []})), "lost_refund"),
            (("refund", json!("not_found")), "late_refund_refused"),
            (("refund", json!("event_archived")), "late_refund_refused"),
        ] {
            let found = verdict(&[
                ("refund", json!({"refund": "r"})),
                ("archive", json!({"file": "f"})),
                last,
            ]);
            assert_eq!(
                found.anomalies.iter().map(|anomaly| anomaly.name.as_str()).collect::<Vec<_>>(),
                [name]
            );
        }
    }
}
