//! Records of queues that are made with the ledger's functions, and lies in them.

use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::model::merkle::Tree;
use boxoffice_ledger::model::queue::drand::{self, Signature};
use boxoffice_ledger::model::queue::{
    CloseCause, CloseTime, Identity, QueueTerms, commitment, seed,
};
use boxoffice_ledger::seats::{Closing, Draw};
use boxoffice_ledger::time::{Millis, Timestamp};
use serde::de::DeserializeOwned;

use super::super::{PromisedTerms, QueueCloseTime, QueueDraw, QueueDrawResult};
use super::*;
use crate::backend::DrawView;
use crate::route::queue::draw::QueueDrawOut;

/// A minute before drand published round 1000.
const CLOSED: Timestamp = Timestamp(1_692_806_304_000_000);
const SECRET: Hash = Hash([7; 32]);
const SIGNATURE: &str = "b44679b9a59af2ec876b1a6b1ad52ea9b1615fc3982b19576350f93447cb1125e342b73a8d\
                         d2bacbe47e4b6b63ed5e39";

fn person(number: u64) -> PersonId {
    PersonId(u128::from(number) << 64 | 9)
}

/// A queue that `early` people joined before the close, and `late` people after it. The first
/// joined twice. Nobody has entered.
fn joined(early: u64, late: u64) -> QueueRecord {
    let mut people: Vec<PersonId> = (0..early + late).map(person).collect();
    people[1] = people[0];
    let mut tree = Tree::default();
    let mut list = Hash::default();
    for (number, &person) in (0..).zip(&people) {
        if number == early {
            list = tree.root();
        }
        tree.push(person);
    }

    let root = tree.root();
    let draw = drawn(early, list);
    let as_of = CLOSED.plus(Millis::from_mins(9));
    let closes_at = draw.closes_at;
    let count = early + late;
    let state = PublishedQueue {
        is_closed: true,
        closes_at,
        count,
        early,
        root,
        threshold: 0,
        incarnation: 0,
        as_of,
    };
    let at_close = PublishedQueue { count: early, root: list, as_of: CLOSED, ..state.clone() };
    let closed = QueueDraw { draw: None, ..draw.clone() };
    let created = QueueDraw {
        closes_at: draw.closes[0].closes_at,
        closes: draw.closes[..1].to_vec(),
        closing: None,
        ..closed.clone()
    };
    let saved =
        vec![Saved::State(at_close), Saved::Terms(created.into()), Saved::Terms(closed.into())];
    QueueRecord { state, saved, key: String::new(), draw, entries: Vec::new(), people }
}

/// The draw among this list, with the real round 1000. The close was postponed once.
fn drawn(early: u64, root: Hash) -> QueueDraw {
    let signature: Signature = SIGNATURE.parse().unwrap();
    let seed = seed(&SECRET, &root, early, &signature.value());
    let beacon_value = Some(signature.value());
    let beacon_signature = Some(signature);
    let before = |seconds: u64| Timestamp(CLOSED.0 - seconds * 1_000_000);
    let commitment = commitment(&SECRET);
    let created = QueueCloseTime {
        at: before(900),
        joined: 0,
        closes_at: before(300),
        commitment,
        cause: CloseCause::Created,
    };
    let postponed = QueueCloseTime {
        at: before(600),
        joined: 2,
        closes_at: before(10),
        commitment,
        cause: CloseCause::Postponed,
    };
    let beacon = Some(drand::NAME.into());
    QueueDraw {
        terms: PromisedTerms {
            identities: vec!["mail".into()],
            opened_before: None,
            session_s: 600,
            spread_s: 0,
            beacon,
        },
        closes_at: postponed.closes_at,
        commitment,
        closes: vec![created, postponed],
        incarnation: 0,
        closing: Some(QueueClosing { at: CLOSED, early, root, beacon_round: Some(1000) }),
        draw: Some(QueueDrawResult {
            secret: SECRET,
            beacon_value,
            beacon_signature,
            distinct: early - 1,
            seed,
        }),
    }
}

impl QueueRecord {
    fn audit(self, own: Option<PersonId>) -> QueueAudit {
        self.verify(&BeaconKey::default(), own)
    }

    fn saved_state(&mut self) -> &mut PublishedQueue {
        let Saved::State(state) = &mut self.saved[0] else { panic!("the first one is a state") };
        state
    }

    /// 1 = as created, 2 = as closed.
    fn saved_terms(&mut self, at: usize) -> &mut QueueDraw {
        let Saved::Terms(terms) = &mut self.saved[at] else { panic!("the others are terms") };
        terms
    }

    fn result(&mut self) -> &mut QueueDrawResult {
        self.draw.draw.as_mut().unwrap()
    }

    fn closing(&mut self) -> &mut QueueClosing {
        self.draw.closing.as_mut().unwrap()
    }

    /// Adds an entry for the person who entered last.
    fn repeat_entry(&mut self, moved: bool, void: bool) {
        self.entries.push(QueueEntry { moved, void, ..self.entries[30] });
    }
}

/// The same queue after the first `count` people in its order have entered, each when their turn
/// came. Number 39 bypassed the queue before.
fn entered(mut record: QueueRecord, count: usize) -> QueueRecord {
    let order = record.order();
    let position = |number: u64| order.position(record.people[number as usize], number).unwrap();
    // Number 1 is the first person again, who has only one turn.
    let mut numbers: Vec<u64> =
        (0..record.state.count).filter(|&number| number != 1 && number != 39).collect();
    numbers.sort_unstable_by_key(|&number| position(number));
    let entry = |number: u64, threshold, bypass| QueueEntry {
        person: record.people[number as usize],
        number,
        joined: record.state.count,
        threshold,
        bypass,
        moved: false,
        void: false,
    };
    let mut entries = vec![entry(39, 0, true)];
    entries.extend(
        numbers.into_iter().take(count).map(|number| entry(number, position(number) + 1, false)),
    );
    record.state.threshold = entries.last().unwrap().threshold;
    record.entries = entries;
    record
}

#[test]
fn an_honest_record_has_no_contradictions() {
    // 29 people in the draw, and one of the late ones.
    let record = entered(joined(30, 10), 30);
    let own = record.entries[3].person;
    let mut audit = record.audit(Some(own));
    assert!(audit.violations.is_empty() && audit.unchecked.is_empty(), "{audit:?}");
    assert_eq!((audit.entered, audit.bypassed, audit.moved, audit.turns), (31, 1, 0, 30));
    assert!(audit.has_saved_commitment && audit.has_saved_closing);
    let place = audit.places.pop().unwrap();
    assert_eq!((place.before, place.is_turn), (2, true), "{place:?}");

    let mut record = entered(joined(30, 10), 30);
    record.repeat_entry(true, false);
    record.repeat_entry(false, true);
    record.entries.push(QueueEntry { person: person(38), number: 0, ..record.entries[32] });
    let audit = record.audit(Some(person(38)));
    assert_eq!(
        (audit.violations.len(), audit.entered, audit.moved, audit.voided),
        (0, 31, 1, 2),
        "{audit:?}"
    );
    let expected =
        OwnPlace { number: 38, position: Some(FIRST_LATE + 8), before: 29 + 8, is_turn: false };
    assert_eq!(audit.places, [expected]);
}

type Forgery = fn(&mut QueueRecord);

#[test]
fn every_lie_is_found() {
    let lies: [(Forgery, &str); 20] = [
        (|record| record.people[5].0 ^= 1, "the join list does not have its published root"),
        (
            |record| record.people[5].0 ^= 1,
            "the list of the 30 people who joined early does not have its published root",
        ),
        (|record| record.people.truncate(39), "the join list does not have its published root"),
        (
            |record| record.saved_state().root = SECRET,
            "does not begin with the 30 people that were published",
        ),
        (
            |record| *record.saved_state() = PublishedQueue { early: 40, ..record.state.clone() },
            "40 of 40 people had joined early",
        ),
        (|record| record.saved_state().early = 29, "29 of 30 people had joined early"),
        (|record| record.saved_state().threshold = u64::MAX, "the threshold fell"),
        (
            |record| record.result().secret = Hash([8; 32]),
            "the secret of the draw is not the one of the commitment",
        ),
        (
            |record| record.result().beacon_value = Some("07ac".into()),
            "does not follow from the secret",
        ),
        (
            |record| record.result().distinct = 30,
            "29 different people joined early, but the draw has 30",
        ),
        (|record| record.entries[4].threshold -= 1, "entered before their turn"),
        (|record| record.entries[0].bypass = false, "entered before their turn"),
        (|record| record.entries.swap(4, 5), "smaller than for the previous entry"),
        (|record| record.entries[4].number = 39, "is not theirs"),
        (|record| record.entries[0].joined = 0, "is not theirs"),
        (|record| record.state.threshold -= 1, "older than the last entry"),
        (let_in_with_a_used_number, "number 1 was used up"),
        (
            |record| record.repeat_entry(false, false),
            "was used up, because they had entered before",
        ),
        (|record| record.entries[4].moved = true, "marked as moved, but they had no session"),
        (
            |record| record.entries.insert(4, QueueEntry { void: true, ..record.entries[4] }),
            "staff had voided it",
        ),
    ];
    check_lies(&lies);
}

#[test]
fn a_steered_draw_is_found() {
    check_lies(&[
        (invent_a_value, "its signature is not the one of round 1000"),
        (
            |record| record.result().beacon_value = Some("07ac".into()),
            "it does not follow from its signature",
        ),
        (|record| record.result().beacon_signature = None, "disagree about the beacon"),
        (|record| record.draw.terms.beacon = Some("lottery".into()), "disagree about the beacon"),
        (|record| record.closing().at.0 += 1, "selects round 1001"),
        (
            |record| {
                record.closing().at.0 = CLOSED.0 + 1;
                record.closing().beacon_round = Some(1001);
            },
            "not the one of round 1001",
        ),
        (|record| record.closing().at.0 -= 1, "before its time"),
        (|record| record.draw.closing = None, "before the list was closed"),
        (|record| record.draw.closes.clear(), "not announced before anyone joined"),
        (|record| record.draw.closes[0].joined = 1, "not announced before anyone joined"),
        (|record| record.draw.closes[0].closes_at = CLOSED, "moved to an earlier time"),
        (
            |record| {
                record.draw.closes[0].closes_at = CLOSED;
                record.draw.closes[1].cause = CloseCause::ClockReset;
            },
            "an earlier time",
        ),
        (|record| record.draw.closes[0].commitment = SECRET, "changed without a restore"),
        (|record| record.draw.closes_at.0 -= 1, "not the one that was announced last"),
        (|record| record.draw.closes[1].joined = 31, "after the list was closed"),
        (|record| record.draw.closes[1].at.0 = CLOSED.0 + 1, "after the list was closed"),
    ]);
}

#[test]
fn a_broken_promise_is_found() {
    check_lies(&[
        (|record| record.saved_terms(1).terms.beacon = None, "are not those of the saved terms"),
        (|record| record.saved_terms(1).commitment = SECRET, "the commitment changed"),
        (|record| record.saved_terms(1).closes[0].closes_at.0 -= 1, "which is not in the history"),
        (|record| record.saved_state().closes_at.0 -= 1, "which is not in the history"),
        (
            |record| record.saved_state().closes_at = record.draw.closes[0].closes_at,
            "the close moved after the list was closed",
        ),
        (
            |record| record.saved_terms(2).closes.truncate(1),
            "the close moved after the list was closed",
        ),
        (
            |record| record.saved_terms(2).closing.as_mut().unwrap().at.0 -= 1,
            "the close moved after the list was closed",
        ),
        (
            |record| record.saved_state().as_of.0 -= 60_000_000,
            "the close moved after the list was closed",
        ),
        (
            |record| record.saved_terms(2).closing.as_mut().unwrap().root = SECRET,
            "is not for the list that was closed",
        ),
        (|record| record.saved_terms(2).draw = drawn(30, SECRET).draw, "the draw was repeated"),
    ]);
}

#[test]
fn terms_from_after_the_draw_show_nothing_about_the_time_before() {
    let mut record = joined(30, 10);
    record.saved = vec![Saved::Terms(record.draw.clone().into())];
    let audit = record.audit(None);
    assert!(
        audit.violations.is_empty() && !audit.has_saved_commitment && !audit.has_saved_closing,
        "{audit:?}"
    );
}

/// A draw that is consistent in itself, with a point of the curve that is not drand's signature.
fn invent_a_value(record: &mut QueueRecord) {
    let closing = *record.closing();
    let result = record.result();
    let signature = result.beacon_signature.as_mut().unwrap();
    signature.0[0] ^= 0x20;
    result.seed = seed(&SECRET, &closing.root, closing.early, &signature.value());
    result.beacon_value = Some(signature.value());
}

fn check_lies(lies: &[(Forgery, &str)]) {
    for (lie, expected) in lies {
        let mut record = entered(joined(30, 10), 30);
        lie(&mut record);
        let found = record.audit(None).violations;
        assert!(
            found.iter().any(|violation| violation.contains(expected)),
            "{expected}: {found:?}"
        );
    }
}

/// The person with the numbers 0 and 1 enters with both.
fn let_in_with_a_used_number(record: &mut QueueRecord) {
    let entry = *record.entries.iter().find(|entry| entry.number == 0).unwrap();
    let last = record.entries[30];
    record.entries.push(QueueEntry { person: entry.person, number: 1, ..last });
}

#[test]
fn a_swapped_tile_is_found() {
    let mut record = joined(2 * TILE, 5);
    assert_eq!(record.clone().audit(None).violations, Vec::<String>::new());
    record.saved.clear();
    record.people[..2 * TILE_PEOPLE].rotate_left(TILE_PEOPLE);
    let found = record.audit(None).violations;
    assert_eq!(found.len(), 2, "{found:?}");
    assert!(
        found[0].contains("the join list") && found[1].contains("the list of the 131072 people"),
        "{found:?}"
    );
}

#[test]
fn what_cannot_be_checked_is_named() {
    let mut record = joined(30, 10);
    record.saved_state().root = SECRET;
    record.saved_state().incarnation = 7;
    record.saved_terms(2).commitment = SECRET;
    record.saved_terms(2).incarnation = 7;
    record.draw.draw = None;
    let audit = record.clone().audit(Some(person(99)));
    assert_eq!(
        (audit.violations.len(), audit.unchecked.len(), audit.has_saved_closing),
        (0, 4, false),
        "{audit:?}"
    );

    // Staff drained the queue before the draw.
    record.state.threshold = u64::MAX;
    let entry = QueueEntry {
        person: person(20),
        number: 20,
        joined: 40,
        threshold: u64::MAX,
        bypass: false,
        moved: false,
        void: false,
    };
    record.entries = vec![entry];
    assert_eq!(
        (record.clone().audit(None).violations.len(), record.clone().audit(None).turns),
        (0, 40)
    );
    record.entries[0].threshold = 5;
    assert!(record.audit(None).violations[0].contains("entered before the draw"));
}

#[test]
fn the_client_reads_what_the_api_writes() {
    fn read<T: DeserializeOwned>(value: &impl serde::Serialize) -> T {
        serde_json::from_value(serde_json::to_value(value).unwrap()).unwrap()
    }
    let record = entered(joined(30, 10), 3);
    let closing = record.draw.closing.unwrap();
    let result = record.draw.draw.clone().unwrap();
    let terms = QueueTerms {
        closes_at: record.draw.closes_at,
        identities: vec![Identity::Mail],
        opened_before: None,
        active_max: 1,
        rate_max: 1,
        session: Millis::from_mins(10),
        spread: Millis(0),
        beacon: record.draw.terms.beacon.clone(),
    };
    let close = |close: &QueueCloseTime| {
        let QueueCloseTime { at, joined, closes_at, commitment, cause } = *close;
        CloseTime { at, joined, closes_at, commitment, cause }
    };
    let view = DrawView {
        is_removed: false,
        terms,
        commitment: record.draw.commitment,
        closes: record.draw.closes.iter().map(close).collect(),
        closing: Some(Closing { at: closing.at, early: closing.early, root: closing.root }),
        draw: Some(Draw {
            secret: result.secret,
            beacon: result.beacon_signature,
            distinct: result.distinct,
        }),
        seed: Some(result.seed),
    };
    assert_eq!(read::<QueueDraw>(&QueueDrawOut::new(EventId(7), &view, 0)), record.draw);
}
