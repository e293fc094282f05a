//! Join lists in memory and in files, compared with the tree of the ledger.

use boxoffice_ledger::model::merkle::{leaf, root_by_path};

use super::*;

const GROUP: GroupId = GroupId(1);
const EVENT: EventId = EventId(7 << 90);

/// Ids are random in all bits.
fn person(number: u64) -> PersonId {
    let hash = blake3::hash(&number.to_le_bytes());
    PersonId(u128::from_le_bytes(hash.as_bytes()[..16].try_into().unwrap()))
}

fn people(numbers: std::ops::Range<u64>) -> Vec<PersonId> {
    numbers.map(person).collect()
}

fn tree(count: u64) -> Tree {
    let mut tree = Tree::default();
    tree.extend(&people(0..count));
    tree
}

#[test]
fn people_are_found_before_and_after_they_are_written() {
    let dir = tempfile::tempdir().unwrap();
    let lists = JoinLists::new(dir.path());
    lists.add(GROUP, EVENT, 0, &people(0..300));
    lists.write();
    lists.add(GROUP, EVENT, 300, &[people(300..500), people(7..8)].concat());
    let list = lists.get(EVENT);
    assert_eq!((list.count(), list.is_verified(), list.distinct(501).unwrap()), (501, true, 500));
    assert_eq!(list.read(298, 4).unwrap(), people(298..302), "from the file and from memory");
    assert_eq!(
        (list.numbers(person(7)), list.numbers(person(499)), list.numbers(person(500))),
        (Some(vec![7, 500]), Some(vec![499]), Some(vec![]))
    );

    let found = list.find_all(&[people(250..550), people(7..8), people(7..8)].concat()).unwrap();
    assert!(
        (0..250).all(|at| found.of(at) == [250 + at as u64])
            && (250..300).all(|at| found.of(at).is_empty())
    );
    assert_eq!([found.of(300), found.of(301)], [[7, 500]; 2]);
    assert!(list.read(500, 2).is_err());
    lists.sync(GROUP).unwrap();
    lists.close(EVENT).unwrap();
    assert_eq!(lists.get(EVENT).read(499, 2).unwrap(), [person(499), person(7)]);
    lists.remove(EVENT).unwrap();
    lists.remove(EVENT).unwrap();
    assert_eq!(lists.get(EVENT).count(), 0);
}

#[test]
fn after_a_start_the_list_is_checked_and_wrong_tiles_are_replaced() {
    let dir = tempfile::tempdir().unwrap();
    let count = TILE + 5;
    let there = JoinLists::new(&dir.path().join("there"));
    let here = JoinLists::new(&dir.path().join("here"));
    there.add(GROUP, EVENT, 0, &people(0..count));

    // This node got a snapshot with the first tile and the rest, but has only seen who joined after
    // it.
    let tree = tree(count);
    let list = here.open(GROUP, EVENT, count);
    here.add(GROUP, EVENT, count, &people(count..count + 9));
    assert_eq!((list.numbers(person(3)), list.numbers(person(count))), (None, None));

    for tile in 0..2 {
        assert!(!list.has_tile(tile, &tree));
        let sent = pack(&there.get(EVENT).tile(tile, count).unwrap());
        let mut damaged = sent.clone();
        damaged[5] ^= 1;
        assert!(
            !list.put_tile(tile, &tree, &damaged).unwrap()
                && !list.put_tile(tile, &tree, &sent[1..]).unwrap()
        );
        assert!(list.put_tile(tile, &tree, &sent).unwrap() && list.has_tile(tile, &tree));
    }
    list.complete(count - 1, BTreeSet::new()).unwrap();
    assert!(!list.is_verified(), "somebody was not compared with the ledger");
    list.complete(count, BTreeSet::new()).unwrap();
    assert_eq!(
        (list.numbers(person(3)), list.numbers(person(count + 9))),
        (Some(vec![3]), Some(vec![]))
    );

    // The group is opened again and replays its log.
    here.sync(GROUP).unwrap();
    here.reset(GROUP);
    here.add(GROUP, EVENT, 4, &people(4..count));
    assert!(here.get(EVENT).has_tile(1, &tree) && !here.get(EVENT).is_verified());
}

#[test]
fn nobody_loses_their_place_because_the_file_cannot_be_read() {
    let dir = tempfile::tempdir().unwrap();
    let lists = JoinLists::new(dir.path());
    lists.add(GROUP, EVENT, 0, &people(0..3));
    lists.write();
    fs::remove_file(dir.path().join(DIR).join(EVENT.to_string())).unwrap();
    let list = lists.get(EVENT);
    assert_eq!((list.numbers(person(1)), list.is_verified()), (None, false));
}

#[test]
fn without_a_part_that_no_node_has_people_can_join_again() {
    let dir = tempfile::tempdir().unwrap();
    let lists = JoinLists::new(dir.path());
    let tree = tree(TILE + 5);
    let list = lists.open(GROUP, EVENT, TILE + 5);
    assert!(list.put_tile(1, &tree, &pack(&people(TILE..TILE + 5))).unwrap());
    assert!(!list.has_tile(0, &tree));
    list.complete(TILE + 5, BTreeSet::from([0])).unwrap();
    assert_eq!(
        (list.numbers(person(3)), list.numbers(person(TILE + 3))),
        (Some(vec![]), Some(vec![TILE + 3]))
    );
    assert!(list.lacks(person(3)) && !list.lacks(person(TILE + 3)));
    lists.add(GROUP, EVENT, TILE + 5, &[person(3), person(TILE + 3)]);
    assert_eq!(list.numbers(person(3)), Some(vec![TILE + 5]));
    assert_eq!(list.distinct(TILE + 7).unwrap(), TILE + 6);
    assert!(
        lists.tile(EVENT, &tree, 0).is_err() && list.is_verified(),
        "a client's request does not keep others from joining"
    );
}

#[test]
fn apply_can_be_behind_the_state_with_which_a_list_was_opened() {
    let dir = tempfile::tempdir().unwrap();
    let lists = JoinLists::new(dir.path());
    lists.open(GROUP, EVENT, 10);
    lists.add(GROUP, EVENT, 5, &people(5..10));
    assert_eq!(
        (lists.get(EVENT).count(), lists.get(EVENT).read(6, 1).unwrap()),
        (10, people(6..7))
    );
}

#[test]
fn a_proof_leads_to_the_root_of_an_earlier_list_too() {
    let dir = tempfile::tempdir().unwrap();
    let lists = JoinLists::new(dir.path());
    let early = TILE + 300;
    let all = TILE + 700;
    lists.add(GROUP, EVENT, 0, &people(0..all));
    let now = tree(all);
    let then = tree(early);
    for (number, count, tree) in [
        (0, early, &then),
        (TILE + 299, early, &then),
        (TILE - 1, all, &now),
        (TILE + 699, all, &now),
    ] {
        let (found, path) = lists.proof(EVENT, &now, number, count).unwrap();
        assert_eq!(
            (found, root_by_path(leaf(found), number, count, &path)),
            (person(number), Some(tree.root())),
            "{number} of {count}"
        );
    }
    assert!(lists.proof(EVENT, &now, all, all).is_err());
}

#[test]
fn a_list_from_a_backup_is_checked_like_all_others() {
    let dir = tempfile::tempdir().unwrap();
    let lists = JoinLists::new(dir.path());
    lists.restore(EVENT, &pack(&people(0..10))).unwrap();
    let list = lists.open(GROUP, EVENT, 10);
    let tree = tree(10);
    assert!(list.has_tile(0, &tree) && list.numbers(person(4)).is_none());
    list.complete(10, BTreeSet::new()).unwrap();
    assert_eq!(list.numbers(person(4)), Some(vec![4]));
}

#[test]
fn clients_get_only_tiles_that_match_the_ledger() {
    let dir = tempfile::tempdir().unwrap();
    let lists = JoinLists::new(dir.path());
    lists.add(GROUP, EVENT, 0, &people(0..TILE + 300));
    let mut tree = tree(TILE + 300);
    let list = lists.get(EVENT);
    let first = lists.tile(EVENT, &tree, 0).unwrap();
    let second = lists.tile(EVENT, &tree, 1).unwrap();
    assert!(first == pack(&people(0..TILE)) && second == pack(&people(TILE..TILE + 300)));
    assert_eq!(
        lists.tile(EVENT, &tree, 0).unwrap().as_ptr(),
        first.as_ptr(),
        "all clients get the same bytes"
    );

    drop(second);
    lists.write();
    list.write_at(TILE + 299, &[person(1)]).unwrap();
    assert!(
        lists.tile(EVENT, &tree, 1).is_err()
            && lists.proof(EVENT, &tree, TILE, TILE + 300).is_err()
    );
    assert!(!list.is_verified(), "the worker compares the list with the ledger again");
    list.write_at(TILE + 299, &[person(TILE + 299)]).unwrap();
    list.complete(tree.count(), BTreeSet::new()).unwrap();

    tree.push(person(TILE + 300));
    assert!(
        lists.tile(EVENT, &tree, 1).is_err() && list.is_verified(),
        "people get into the list a moment after the ledger"
    );
    lists.add(GROUP, EVENT, TILE + 300, &people(TILE + 300..TILE + 301));
    assert_eq!(lists.tile(EVENT, &tree, 1).unwrap().len(), 301 * 16);
}
