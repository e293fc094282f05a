//! Records of queues that are made with the ledger's functions, and lies in them.

use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::merkle::Tree;
use boxoffice_ledger::queue::{Identity, QueueTerms};
use boxoffice_ledger::seats::{Closing, Draw};
use boxoffice_ledger::time::{Millis, Timestamp};
use serde::de::DeserializeOwned;

use super::super::{QueueDraw, QueueDrawResult};
use super::*;
use crate::backend::DrawView;
use crate::route::queue_draw::QueueDrawOut;

const CLOSED: Timestamp = Timestamp(1_800_000_000_000_000);
const SECRET: Hash = Hash([7; 32]);
const BEACON: &str = "07ab";

fn person(number: u64) -> PersonId {
    PersonId(u128::from(number) << 64 | 9)
}

/// A queue that `early` people joined before the close, and `late` people after it. The first joined twice. Nobody has entered.
fn joined(early: u64, late: u64) -> QueueRecord {
    let mut people: Vec<PersonId> = (0..early + late).map(person).collect();
    people[1] = people[0];
    let (mut tree, mut list) = (Tree::default(), Hash::default());
    for (number, &person) in (0..).zip(&people) {
        if number == early {
            list = tree.root();
        }
        tree.push(person);
    }
    let root = tree.root();
    let state = PublishedQueue { count: early + late, early, root, threshold: 0, incarnation: 0, as_of: CLOSED.plus(Millis::from_mins(9)) };
    let saved = PublishedQueue { count: early, root: list, as_of: CLOSED, ..state.clone() };
    let seed = seed(&SECRET, &list, early, BEACON);
    let result = QueueDrawResult { secret: SECRET, beacon_value: Some(BEACON.into()), distinct: early - 1, seed };
    let closing = QueueClosing { at: CLOSED, early, root: list };
    let draw = QueueDraw { beacon: Some("drand".into()), commitment: commitment(&SECRET), closing: Some(closing), draw: Some(result) };
    QueueRecord { state, saved: vec![saved], draw, entries: Vec::new(), people }
}

/// The same queue after the first `count` people in its order have entered, each when their turn came. Number 39 bypassed the queue before.
fn entered(mut record: QueueRecord, count: usize) -> QueueRecord {
    let order = record.order();
    let position = |number: u64| order.position(record.people[number as usize], number).unwrap();
    // Number 1 is the first person again, who has only one turn.
    let mut numbers: Vec<u64> = (0..record.state.count).filter(|&number| number != 1 && number != 39).collect();
    numbers.sort_unstable_by_key(|&number| position(number));
    let entry = |number: u64, threshold, bypass| QueueEntry {
        person: record.people[number as usize],
        number,
        joined: record.state.count,
        threshold,
        bypass,
    };
    let mut entries = vec![entry(39, 0, true)];
    entries.extend(numbers.into_iter().take(count).map(|number| entry(number, position(number) + 1, false)));
    record.state.threshold = entries.last().unwrap().threshold;
    record.entries = entries;
    record
}

#[test]
fn an_honest_record_has_no_contradictions() {
    // 29 people in the draw, and one of the late ones.
    let record = entered(joined(30, 10), 30);
    let own = record.entries[3].person;
    let mut audit = record.verify(Some(own));
    assert!(audit.violations.is_empty() && audit.unchecked.is_empty(), "{audit:?}");
    assert_eq!((audit.entered, audit.bypassed, audit.moved, audit.turns, audit.was_public), (31, 1, 0, 30, true));
    let place = audit.places.pop().unwrap();
    assert_eq!((place.before, place.is_turn), (2, true), "{place:?}");

    let mut record = entered(joined(30, 10), 30);
    let last = record.entries[30];
    record.entries.push(last);
    let audit = record.verify(Some(person(38)));
    assert_eq!((audit.violations.len(), audit.entered, audit.moved), (0, 31, 1), "from another device");
    let expected = OwnPlace { number: 38, position: Some(FIRST_LATE + 8), before: 29 + 8, is_turn: false };
    assert_eq!(audit.places, [expected]);
}

type Lie = fn(&mut QueueRecord);

#[test]
fn every_lie_is_found() {
    let lies: [(Lie, &str); 18] = [
        (|record| record.people[5].0 ^= 1, "the join list does not have its published root"),
        (|record| record.people[5].0 ^= 1, "the list of the 30 people who joined early does not have its published root"),
        (|record| record.people.truncate(39), "the join list does not have its published root"),
        (|record| record.saved[0].root = SECRET, "does not begin with the 30 people that were published"),
        (|record| record.saved[0] = PublishedQueue { early: 40, ..record.state.clone() }, "40 of 40 people had joined early"),
        (|record| record.saved[0].early = 29, "29 of 30 people had joined early"),
        (|record| record.saved[0].threshold = u64::MAX, "the threshold fell"),
        (|record| record.draw.draw.as_mut().unwrap().secret = Hash([8; 32]), "the secret of the draw is not the one of the commitment"),
        (|record| record.draw.draw.as_mut().unwrap().beacon_value = None, "disagree about the beacon"),
        (|record| record.draw.draw.as_mut().unwrap().beacon_value = Some("07ac".into()), "does not follow from the secret"),
        (|record| record.draw.draw.as_mut().unwrap().distinct = 30, "29 different people joined early, but the draw has 30"),
        (|record| record.entries[4].threshold -= 1, "entered before their turn"),
        (|record| record.entries[0].bypass = false, "entered before their turn"),
        (|record| record.entries.swap(4, 5), "smaller than for the previous entry"),
        (|record| record.entries[4].number = 39, "is not theirs"),
        (|record| record.entries[4].joined = 0, "is not theirs"),
        (|record| record.state.threshold -= 1, "older than the last entry"),
        (let_in_with_a_used_number, "number 1 was used up"),
    ];
    for (lie, expected) in lies {
        let mut record = entered(joined(30, 10), 30);
        lie(&mut record);
        let found = record.verify(None).violations;
        assert!(found.iter().any(|violation| violation.contains(expected)), "{expected}: {found:?}");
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
    assert_eq!(record.clone().verify(None).violations, Vec::<String>::new());
    record.saved.clear();
    record.people[..2 * TILE_PEOPLE].rotate_left(TILE_PEOPLE);
    let found = record.verify(None).violations;
    assert_eq!(found.len(), 2, "{found:?}");
    assert!(found[0].contains("the join list") && found[1].contains("the list of the 131072 people"), "{found:?}");
}

#[test]
fn what_cannot_be_checked_is_named() {
    let mut record = joined(30, 10);
    (record.saved[0].root, record.saved[0].incarnation) = (SECRET, 7);
    record.draw.draw = None;
    let audit = record.clone().verify(Some(person(99)));
    assert_eq!((audit.violations.len(), audit.unchecked.len(), audit.was_public), (0, 3, false), "{audit:?}");

    // Staff drained the queue before the draw.
    record.state.threshold = u64::MAX;
    let entry = QueueEntry { person: person(20), number: 20, joined: 40, threshold: u64::MAX, bypass: false };
    record.entries = vec![entry];
    assert_eq!((record.clone().verify(None).violations.len(), record.clone().verify(None).turns), (0, 40));
    record.entries[0].threshold = 5;
    assert!(record.verify(None).violations[0].contains("entered before the draw"));
}

#[test]
fn the_client_reads_what_the_api_writes() {
    fn read<T: DeserializeOwned>(value: &impl serde::Serialize) -> T {
        serde_json::from_value(serde_json::to_value(value).unwrap()).unwrap()
    }
    let record = entered(joined(30, 10), 3);
    let (closing, result) = (record.draw.closing.unwrap(), record.draw.draw.clone().unwrap());
    let terms = QueueTerms {
        closes_at: CLOSED,
        identities: vec![Identity::Mail],
        opened_before: None,
        active_max: 1,
        rate_max: 1,
        session: Millis::from_mins(10),
        spread: Millis(0),
        beacon: record.draw.beacon.clone(),
    };
    let view = DrawView {
        closes: Vec::new(),
        terms,
        commitment: record.draw.commitment,
        closing: Some(Closing { at: closing.at, early: closing.early, root: closing.root }),
        draw: Some(Draw { secret: result.secret, beacon: result.beacon_value, distinct: result.distinct }),
        seed: Some(result.seed),
    };
    assert_eq!(read::<QueueDraw>(&QueueDrawOut::new(EventId(7), &view)), record.draw);
}
