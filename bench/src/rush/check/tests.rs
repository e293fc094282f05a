//! Every check passes a correct history, and finds each way to break its rule.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use boxoffice_api::auth::pass::Passes;
use boxoffice_ledger::ids::{EventId, OrderId, PersonId, UserId};
use boxoffice_ledger::model::merkle::{Hash, Tree};
use boxoffice_ledger::model::queue::{FIRST_LATE, commitment};

use super::queue::{Entry, JoinList, admission, order_of_arrival, threshold};
use super::sale::{
    Digests, Ticket, costs, payments, prices, replicas, responses, seats, sold_out, touts,
};
use super::{Arrival, Check, ObservedThreshold, Purchase, Visit};
use crate::rush::observer::Usage;
use crate::rush::people::{Draw, People, QueuePlace};

const SECRET: Hash = Hash([7; 32]);

/// Persons 0 to 7 join early, 8 and 9 late, each with their own number.
fn people() -> People {
    let people = People::new(EventId(7 << 90), Passes::new(&[7; 32]), 10);
    (0..10).for_each(|person| {
        people.set_place(person, QueuePlace { number: person, is_early: person < 8 })
    });
    people
}

fn ids(people: &People) -> Vec<PersonId> {
    (0..people.count()).map(|person| people.id(person)).collect()
}

fn root(ids: &[PersonId]) -> Hash {
    let mut tree = Tree::default();
    ids.iter().for_each(|&id| tree.push(id));
    tree.root()
}

/// The draw among the first 8 of these ids.
fn draw(ids: &[PersonId]) -> Draw {
    let distinct = ids[..8].iter().collect::<BTreeSet<_>>().len() as u64;
    Draw {
        commitment: commitment(&SECRET),
        early: 8,
        root: root(&ids[..8]),
        result: Some((SECRET, distinct)),
    }
}

fn list_of<'a>(people: &'a People, ids: &[PersonId]) -> JoinList<'a> {
    let mut list = JoinList::new(people, 8, ids.len() as u64);
    ids.chunks(3).for_each(|ids| list.take(ids));
    list
}

/// The number of violations in the join list and in the draw.
fn violated(people: &People, ids: &[PersonId], draw: &Draw) -> [u64; 2] {
    list_of(people, ids).finish(draw, commitment(&SECRET), root(ids)).map(|check| check.violated)
}

#[test]
fn wrong_join_lists_are_found() {
    let people = people();
    let right = ids(&people);
    assert_eq!(violated(&people, &right, &draw(&right)), [0, 0]);
    let mut swapped = right.clone();
    swapped.swap(2, 5);
    assert_eq!(violated(&people, &swapped, &draw(&swapped)), [2, 0]);
    let mut invented = right.clone();
    invented.push(PersonId(5));
    assert_eq!(violated(&people, &invented, &draw(&invented)), [1, 0], "somebody who never asked");
    assert_eq!(violated(&people, &right[..9], &draw(&right)), [1, 0], "the last one is missing");
    let list = list_of(&people, &right);
    assert_eq!(
        list.finish(&draw(&right), commitment(&SECRET), SECRET)[0].violated,
        1,
        "another root is published"
    );

    people.set_place(4, QueuePlace { number: 3, is_early: true });
    assert!(violated(&people, &right, &draw(&right))[0] > 0, "two people have one number");
    people.set_place(4, QueuePlace { number: 4, is_early: false });
    assert_eq!(
        violated(&people, &right, &draw(&right)),
        [1, 0],
        "somebody was told that they are late"
    );
}

#[test]
fn people_who_are_in_the_list_twice_count_once() {
    let people = people();
    let mut twice = ids(&people);
    twice.insert(7, people.id(2));
    twice.remove(8);
    // Person 7 got no response, and person 2 has two numbers.
    let silent = People::new(EventId(7 << 90), Passes::new(&[7; 32]), 10);
    (0..10)
        .filter(|&person| person != 7)
        .for_each(|person| silent.set_place(person, people.place(person).unwrap()));
    assert_eq!(violated(&silent, &twice, &draw(&twice)), [0, 0]);
    let mut wrong = draw(&twice);
    wrong.result = Some((SECRET, 8));
    assert_eq!(violated(&silent, &twice, &wrong), [0, 1]);
}

#[test]
fn wrong_draws_are_found() {
    let people = people();
    let ids = ids(&people);
    let right = draw(&ids);
    let broken = [
        Draw { root: SECRET, ..right.clone() },
        Draw { commitment: SECRET, ..right.clone() },
        Draw { result: Some((Hash([8; 32]), 8)), ..right.clone() },
        Draw { result: Some((SECRET, 7)), ..right.clone() },
    ];
    for draw in broken {
        assert_eq!(violated(&people, &ids, &draw), [0, 1], "{draw:?}");
    }
}

const fn second(second: u64) -> Duration {
    Duration::from_secs(second)
}

/// Persons 0 and 8 enter in the seconds 10 and 20.
fn entered(people: &People, draw: &Draw) -> (Vec<Entry>, Vec<Visit>, Vec<ObservedThreshold>) {
    let first = draw.position(draw.positions().as_ref(), 0, || people.id(0)) + 1;
    let entry = |person, number, threshold| Entry {
        person,
        number,
        threshold,
        is_bypass: false,
        is_moved: false,
    };
    let entries = vec![entry(people.id(0), 0, first), entry(people.id(8), 8, FIRST_LATE + 1)];
    let visit = |person, at| Visit { person, begun: second(at), ended: Some(second(at + 1)) };
    let seen =
        |at, threshold| ObservedThreshold { begun: second(at), ended: second(at + 1), threshold };
    (
        entries,
        vec![visit(0, 10), visit(8, 20)],
        vec![seen(5, 0), seen(15, first), seen(25, FIRST_LATE + 1)],
    )
}

#[test]
fn people_who_should_not_have_entered_are_found() {
    let people = people();
    let ids = ids(&people);
    let draw = draw(&ids);
    let list = list_of(&people, &ids);
    let (entries, visits, _) = entered(&people, &draw);
    let broken = |change: &dyn Fn(&mut Vec<Entry>, &mut Vec<Visit>)| {
        let mut entries = entries.clone();
        let mut visits = visits.clone();
        change(&mut entries, &mut visits);
        admission(&list, &draw, &entries, &visits).violated
    };
    assert_eq!(broken(&|_, _| ()), 0);
    assert_eq!(broken(&|entries, _| entries[0].threshold -= 1), 1, "it was not their turn");
    assert_eq!(broken(&|entries, _| entries[1].threshold = FIRST_LATE), 1);
    assert_eq!(broken(&|entries, _| entries[1].is_bypass = true), 1);
    assert_eq!(broken(&|entries, _| entries[0].number = 1), 1, "the number of somebody else");
    assert_eq!(broken(&|_, visits| visits.truncate(1)), 1, "somebody who never came");
    assert_eq!(broken(&|entries, _| entries.truncate(1)), 1, "somebody is not recorded");
    assert_eq!(broken(&|entries, _| entries.push(entries[1])), 1, "twice");
}

#[test]
fn a_tout_enters_again_only_with_a_new_place_or_a_moved_session() {
    let people = people();
    let ids = [ids(&people), vec![people.id(1)]].concat();
    let draw = draw(&ids);
    let list = list_of(&people, &ids);
    let visits = [Visit { person: 1, begun: second(1), ended: Some(second(2)) }];
    let entry = |number, is_moved| Entry {
        person: people.id(1),
        number,
        threshold: u64::MAX,
        is_bypass: false,
        is_moved,
    };
    let violated = |next| admission(&list, &draw, &[entry(1, false), next], &visits).violated;
    assert_eq!([entry(10, false), entry(1, true), entry(1, false)].map(violated), [0, 0, 1]);
}

#[test]
fn a_tout_with_more_than_the_limit_is_found() {
    let accounts = BTreeMap::from(
        [(1, 26), (2, 26), (3, 51), (4, 76)]
            .map(|(user, person)| (UserId(user).to_string(), person)),
    );
    let check = |owners: &[u128]| {
        let tickets: Vec<_> = (0..)
            .zip(owners)
            .map(|(seat, owner)| Ticket {
                order: OrderId(0),
                seat,
                owner: UserId(*owner),
                price: 10,
            })
            .collect();
        touts(&accounts, &tickets, 2)
    };
    let right = check(&[1, 2, 3, 3, 9]);
    assert_eq!((right.checked, right.violated), (3, 0));
    assert_eq!(
        check(&[1, 1, 2, 3]).violations,
        ["person 26 has 3 tickets, and the limit is 2"],
        "no account is above the limit"
    );
}

#[test]
fn a_threshold_that_falls_is_found() {
    let people = people();
    let draw = draw(&ids(&people));
    let (entries, visits, seen) = entered(&people, &draw);
    assert_eq!(threshold(&people, &entries, &visits, &seen).violated, 0);

    let fallen: Vec<Entry> = entries.iter().rev().copied().collect();
    assert_eq!(threshold(&people, &fallen, &visits, &[]).violated, 1);
    let changed = |place: usize, threshold: u64| {
        let mut seen = seen.clone();
        seen[place].threshold = threshold;
        seen
    };
    assert_eq!(threshold(&people, &[], &[], &changed(2, 0)).violated, 1);

    // The record of the first person shows more than a quorum knew later, or less than it knew
    // before.
    assert_eq!(threshold(&people, &entries, &visits, &changed(1, 0)).violated, 1);
    assert!(threshold(&people, &entries[..1], &visits, &changed(0, FIRST_LATE)).violated > 0);
}

#[test]
fn a_late_number_before_an_earlier_one_is_found() {
    let arrival = |number, begun, ended| Arrival::new(number, second(begun), second(ended));
    let overlapping = [arrival(8, 1, 5), arrival(9, 0, 9), arrival(10, 4, 6), arrival(11, 7, 8)];
    assert_eq!(order_of_arrival(&overlapping).violated, 0);
    assert_eq!(order_of_arrival(&[arrival(9, 1, 2), arrival(8, 3, 4)]).violated, 1);
}

#[test]
fn seats_that_are_sold_twice_or_not_at_all_are_found() {
    let order = |number: u128| OrderId(number << 16);
    let tickets = [(1, 0), (1, 1), (2, 5)].map(|(number, seat)| Ticket {
        order: order(number),
        seat,
        owner: UserId(number),
        price: 10,
    });
    let purchases = [(Some(order(1)), vec![0, 1]), (None, vec![5, 6])]
        .map(|(order, seats)| Purchase { order, seats, total: 20 });
    let maps = [("node 1".to_owned(), BTreeSet::from([0, 1, 5]))];
    assert_eq!(seats(&purchases, &tickets, &maps).violated, 0);
    let again = [&tickets[..], &[Ticket { order: order(3), seat: 5, owner: UserId(3), price: 10 }]]
        .concat();
    assert_eq!(seats(&purchases, &again, &maps).violated, 1);
    assert_eq!(seats(&purchases, &tickets[1..], &[]).violated, 1, "a sale without its ticket");
    assert_eq!(seats(&purchases[..1], &tickets, &maps).violated, 1, "a ticket that nobody paid");
    assert_eq!(
        seats(&purchases, &tickets, &[("node 2".to_owned(), BTreeSet::from([0, 1]))]).violated,
        1
    );

    let paid = BTreeMap::from([(order(1), 20), (order(2), 10)]);
    assert_eq!(payments(&paid, &tickets).violated, 0);
    assert_eq!(payments(&paid, &tickets[..2]).violated, 1, "a payment without a ticket");
    assert_eq!(
        payments(&BTreeMap::from([(order(1), 20)]), &tickets).violated,
        1,
        "a ticket without a payment"
    );
    assert_eq!(
        payments(&BTreeMap::from([(order(1), 40), (order(2), 10)]), &tickets).violated,
        1,
        "paid twice"
    );
}

#[test]
fn wrong_prices_are_found() {
    let right = (3, Vec::new());
    // Of 100 seats, 26 are sold. The last buyer found at most 80 free.
    let violated = |verified: &(usize, Vec<String>), held: u64, last: u64| {
        let ticket = |seat: u32| Ticket {
            order: OrderId(u128::from(seat) << 16),
            seat,
            owner: UserId(1),
            price: if seat == 0 { last } else { 5_000 },
        };
        let tickets: Vec<Ticket> = (0..26).map(ticket).collect();
        let purchase = Purchase { order: Some(OrderId(0)), seats: vec![0], total: held };
        prices(verified, &[purchase], &tickets, 100).violated
    };
    assert_eq!(violated(&right, 6_200, 6_200), 0);
    assert_eq!(violated(&right, 6_100, 6_100), 1, "the price rose too little");
    assert_eq!(violated(&right, 6_200, 6_300), 1, "the hold did not keep its total");
    assert_eq!(violated(&right, 10_100, 10_100), 1, "above the ceiling");
    assert_eq!(violated(&(2, vec!["a wrong change".into()]), 6_200, 6_200), 1);
}

#[test]
fn other_rules_are_checked() {
    let digests = |last: &str| {
        [Digests { group: 3, index: 9, by_node: vec!["a".into(), "a".into(), last.into()] }]
    };
    assert!(replicas(&digests("a"), &[]).is_passed());
    assert_eq!(replicas(&digests("b"), &[]).violated, 1);
    let partly = replicas(&digests("a"), &["group 4: no response".into()]);
    assert_eq!((partly.is_passed(), partly.verdict()), (false, "incomplete"));

    let used = |log_bytes, memory_bytes| [Usage { cpu_us: 0, log_bytes, memory_bytes }];
    assert!(costs(10_000_000, &used(185_000_000, 400_000_000)).is_passed());
    assert_eq!(costs(10_000_000, &used(250_000_000, 400_000_000)).violated, 1);
    assert_eq!(
        costs(10_000_000, &used(185_000_000, 8_400_000_000)).violated,
        1,
        "an account for each"
    );

    assert!(sold_out(9, 9, 1_000).is_passed() && sold_out(9, 5, 0).is_passed());
    assert_eq!(sold_out(9, 8, 1).violated, 1);
    assert!(responses(5, &BTreeMap::new()).is_passed());
    assert_eq!(responses(5, &BTreeMap::from([("join: 500 internal".to_owned(), 3)])).violated, 1);
}

#[test]
fn only_the_first_violations_are_described() {
    let mut check = Check::new("a", "b");
    (0..100).for_each(|number| check.expect(number < 50, || number.to_string()));
    assert_eq!(
        (check.checked, check.violated, check.violations.len(), check.verdict()),
        (100, 50, 10, "VIOLATED")
    );
}
