//! Histories of queues that must fail, and some that must pass.

use serde_json::json;

use super::*;
use crate::queue::{FIRST_LATE, hex};

const SECRET: Hash = [7; 32];
const EARLY: usize = 5;
/// Above the position of person 1, and below those of persons 0 and 4.
const THRESHOLD: u64 = 0x3000_0000_0000_0000;

/// Five people joined early, and number 5 late. Person 1 entered.
struct TestHistory {
    ops: Vec<Op>,
    record: Value,
}

impl TestHistory {
    fn new() -> Self {
        Self::of(&[0, 1, 2, 3, 4, 5])
    }

    fn of(list: &[u128]) -> Self {
        let entries = json!([entry(1, 1, THRESHOLD)]);
        let ops = Vec::new();
        let record = json!({
            "state": {
                "threshold": format!("{THRESHOLD:016x}"),
                "incarnation": 0,
                "as_of": "2031-05-01T10:00:00Z",
            },
            "draw": drawn(&list[..EARLY]),
            "entries": entries,
            "lists": [{"node": 1, "tiles": [tile(list)]}, {"node": 2, "tiles": [tile(list)]}],
        });
        let mut tale = Self { ops, record };
        for number in 0..6 {
            tale = tale.joined(list[number as usize], number, None);
        }
        tale.polled(&list[..3], 0).polled(list, THRESHOLD).op("enter", by(1), Kind::Ok, json!({}))
    }

    /// Adds an operation that takes 5 of 10 units of time.
    fn op(mut self, f: &str, asked: Value, end: Kind, got: Value) -> Self {
        let index = self.ops.len() as u64;
        let error = got.as_str().map(str::to_owned);
        let from = index * 10;
        let to = index * 10 + 5;
        let f = f.to_owned();
        let position = None;
        self.ops.push(Op { index, process: 0, f, asked, from, to, end, got, position, error });
        self
    }

    fn joined(self, person: u128, number: u64, position: Option<u64>) -> Self {
        let position = position.map(|position| format!("{position:016x}"));
        self.op(
            "join",
            by(person),
            Kind::Ok,
            json!({"number": number, "early": number < EARLY as u64, "position": position}),
        )
    }

    fn polled(self, list: &[u128], threshold: u64) -> Self {
        let got = json!({
            "count": list.len(),
            "root": hex(&root(list)),
            "threshold": format!("{threshold:016x}"),
        });
        self.op("queue", json!({"event": 0}), Kind::Ok, got)
    }

    /// Changes the public record.
    fn with(mut self, pointer: &str, value: Value) -> Self {
        *self.record.pointer_mut(pointer).expect("a member of the record") = value;
        self
    }

    fn verdict(self) -> Verdict {
        self.verdict_with_clocks(false)
    }

    fn verdict_with_clocks(self, were_wrong: bool) -> Verdict {
        let record = self.record.clone();
        let asked = json!({"event": 0, "commitment": hex(&sha256(&[&SECRET]))});
        check(&self.op("record", asked, Kind::Ok, record).ops, were_wrong)
    }

    /// The names of the anomalies, without duplicates.
    fn names(self) -> Vec<String> {
        let mut names: Vec<String> =
            self.verdict().anomalies.into_iter().map(|anomaly| anomaly.name).collect();
        names.sort();
        names.dedup();
        names
    }
}

fn by(person: u128) -> Value {
    json!({"event": 0, "person": format!("{person:032x}"), "by": "ada"})
}

fn entry(person: u128, number: u64, threshold: u64) -> Value {
    let threshold = format!("{threshold:016x}");
    json!({
        "person": format!("{person:032x}"),
        "number": number,
        "joined": 6,
        "threshold": threshold,
        "bypass": false,
    })
}

fn tile(list: &[u128]) -> String {
    let bytes: Vec<u8> = list.iter().flat_map(|person| person.to_be_bytes()).collect();
    base64::engine::general_purpose::STANDARD.encode(bytes)
}

/// The draw among these people, as the cluster publishes it.
fn drawn(early: &[u128]) -> Value {
    let count = early.len() as u64;
    let tree = root(early);
    let commitment = sha256(&[&SECRET]);
    let draw = Draw { secret: SECRET, ..Draw::default() };
    let seed = Published { commitment, closing: Some((count, tree)), draw: Some(draw) }
        .seed()
        .expect("there was a draw");
    json!({
        "commitment": hex(&commitment),
        "closing": {"early": count, "root": hex(&tree)},
        "closes": [],
        "draw": {
            "secret": hex(&SECRET),
            "distinct": early.iter().collect::<BTreeSet<_>>().len(),
            "seed": hex(&seed),
        },
    })
}

#[test]
fn a_good_history_is_good() {
    let tale =
        TestHistory::new().joined(1, 1, Some(0x203b_bf5c_d8f9_4449)).joined(5, 5, Some(FIRST_LATE));
    let verdict = tale.verdict();
    assert!(verdict.is_valid(), "{verdict:?}");
    assert_eq!(
        (
            verdict.counts["people who joined queues"],
            verdict.counts["people who entered from queues"]
        ),
        (6, 1)
    );
}

#[test]
fn a_lost_join_is_found() {
    assert_eq!(TestHistory::new().joined(7, 6, None).names(), ["lost_join"]);
    let second = |list: &[u128]| {
        let lists = json!([
            {"node": 1, "tiles": [tile(&[0, 1, 2, 3, 4, 5])]},
            {"node": 2, "tiles": [tile(list)]},
        ]);
        TestHistory::new().with("/lists", lists).names()
    };
    assert_eq!(second(&[0, 1, 2, 3, 4]), ["lost_join"]);
    assert_eq!(second(&[0, 1, 2, 3, 5]), ["lists_differ", "lost_join"]);
    assert_eq!(
        second(&[0, 1, 2, 3, 4, 5, 3]),
        Vec::<String>::new(),
        "somebody joined again between the two reads"
    );
}

#[test]
fn a_changed_place_is_found() {
    let twice = || TestHistory::of(&[0, 1, 2, 3, 4, 5, 2, 1]);
    assert_eq!(twice().names(), Vec::<String>::new());
    assert_eq!(twice().joined(2, 6, None).names(), ["place_changed"]);
    // Person 1 entered, and joined again.
    assert_eq!(twice().joined(1, 7, None).names(), Vec::<String>::new());
    assert_eq!(
        TestHistory::new().joined(1, 1, Some(0x203b_bf5c_d8f9_4448)).names(),
        ["wrong_place"]
    );
    assert_eq!(TestHistory::new().joined(5, 5, Some(FIRST_LATE + 1)).names(), ["wrong_place"]);
}

#[test]
fn an_overtaken_person_is_found() {
    let mut tale = TestHistory::new();
    // Person 2 asks only after person 5 has a place.
    tale.ops[2].from = 56;
    tale.ops[2].to = 57;
    assert_eq!(tale.names(), ["order_against_time"]);
    let mut tale = TestHistory::new();
    tale.ops.remove(3);
    assert_eq!(tale.names(), ["invented_person"]);
}

#[test]
fn a_draw_that_does_not_follow_from_the_record_is_found() {
    let other = || json!(hex(&[8; 32]));
    for pointer in
        ["/draw/commitment", "/draw/closing/root", "/draw/draw/secret", "/draw/draw/seed"]
    {
        assert!(
            TestHistory::new().with(pointer, other()).names().contains(&"wrong_draw".to_owned()),
            "{pointer}"
        );
    }
    assert_eq!(TestHistory::new().with("/draw/draw/distinct", json!(4)).names(), ["wrong_draw"]);
    assert_eq!(TestHistory::new().polled(&[0, 1, 3], THRESHOLD).names(), ["list_changed"]);
}

#[test]
fn a_queue_that_does_not_open_is_found() {
    let joining = || {
        TestHistory::new()
            .with("/draw/closing", Value::Null)
            .with("/draw/draw", Value::Null)
            .with("/entries", json!([]))
    };
    assert!(joining().names().contains(&"queue_did_not_open".to_owned()));

    let restored = joining().with("/state/incarnation", json!(1));
    assert!(
        !restored.names().contains(&"queue_did_not_open".to_owned()),
        "people have more time to join after a restore"
    );

    for (hour, were_wrong, is_anomaly) in
        [("09", true, true), ("18", true, false), ("18", false, true)]
    {
        let history =
            joining().with("/draw/closes", json!([{"at": format!("2031-05-01T{hour}:00:00Z")}]));
        let found = history
            .verdict_with_clocks(were_wrong)
            .anomalies
            .iter()
            .any(|anomaly| anomaly.name == "queue_did_not_open");
        assert_eq!(found, is_anomaly, "only wrong clocks excuse a close from the future");
    }
    let waiting = TestHistory::new().with("/draw/draw", Value::Null).names();
    assert!(waiting.contains(&"queue_did_not_open".to_owned()), "{waiting:?}");
}

#[test]
fn a_person_who_entered_too_early_is_found() {
    let entered = |entries: Value| TestHistory::new().with("/entries", entries).names();
    assert_eq!(
        entered(json!([entry(1, 1, THRESHOLD), entry(0, 0, THRESHOLD)])),
        ["entered_too_early"]
    );
    assert_eq!(
        entered(json!([entry(1, 1, THRESHOLD), entry(5, 5, THRESHOLD)])),
        ["entered_too_early"]
    );
    assert_eq!(entered(json!([entry(1, 2, THRESHOLD)])), ["entered_without_place"]);
    assert_eq!(entered(json!([])), ["lost_entry"]);
}

#[test]
fn a_threshold_that_falls_is_found() {
    let higher = json!(format!("{:016x}", THRESHOLD + 1));
    let after = |threshold: u64| TestHistory::new().polled(&[0, 1], threshold);
    assert_eq!(after(THRESHOLD).names(), Vec::<String>::new());
    assert_eq!(after(THRESHOLD + 1).names(), ["threshold_fell"]);
    // Person 1 entered with a lower threshold than one that was seen before.
    assert_eq!(
        TestHistory::new().with("/entries", json!([entry(1, 1, THRESHOLD - 1)])).names(),
        ["threshold_fell"]
    );
    let entries = json!([entry(1, 1, THRESHOLD + 1), entry(1, 1, THRESHOLD)]);
    assert_eq!(
        TestHistory::new().with("/entries", entries).with("/state/threshold", higher).names(),
        ["threshold_fell"]
    );
}

#[test]
fn a_lost_session_is_found() {
    let refused =
        |tale: TestHistory| tale.op("hold", by(1), Kind::Fail, json!("admission_required")).names();
    assert_eq!(refused(TestHistory::new()), ["lost_session"]);
    assert_eq!(
        refused(TestHistory::new().op("confirm", by(1), Kind::Ok, json!({}))),
        Vec::<String>::new(),
        "a purchase ends the session"
    );
}

#[test]
fn a_person_with_two_ids_is_found() {
    let proved = |tale: TestHistory, person: u64| {
        tale.op("pass", json!({"event": 0, "name": "ben"}), Kind::Ok, json!({"person": person}))
    };
    assert_eq!(proved(proved(TestHistory::new(), 1), 1).names(), Vec::<String>::new());
    assert_eq!(proved(proved(TestHistory::new(), 1), 2).names(), ["person_changed"]);
}

#[test]
fn a_queue_without_a_record_is_not_judged() {
    assert_eq!(check(&TestHistory::new().ops, false).unknown.len(), 1);
    assert_eq!(check(&[], false).unknown.len(), 1);
}
