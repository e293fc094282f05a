//! Checks of the queue: the join list, the draw, and who entered when.

use std::collections::{BTreeMap, BTreeSet};

use boxoffice_ledger::ids::PersonId;
use boxoffice_ledger::model::merkle::{Hash, Tree};
use boxoffice_ledger::model::queue::commitment;

use super::{Arrival, Check, ObservedThreshold, Visit};
use crate::rush::people::{Draw, People, is_tout};

/// In the list by number: nobody was told this number.
const NOBODY: u32 = u32::MAX;

/// Somebody who entered, as everyone can read it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Entry {
    pub person: PersonId,
    pub number: u64,
    /// The threshold at that time.
    pub threshold: u64,
    pub is_bypass: bool,
    /// Whether the person had a session, which moved to another account.
    pub is_moved: bool,
}

/// The join list, compared with what people were told. The ids are taken in order, and not kept.
pub struct JoinList<'a> {
    people: &'a People,
    early: u64,
    /// By number: the person who was told it.
    assigned: Vec<u32>,
    /// Ids at numbers that nobody was told: of people who got no response, or who are in the list
    /// twice.
    others: BTreeMap<u64, PersonId>,
    tree: Tree,
    early_root: Option<Hash>,
    joins: Check,
}

impl<'a> JoinList<'a> {
    /// A list of `count` people, of whom `early` take part in the draw.
    pub fn new(people: &'a People, early: u64, count: u64) -> Self {
        let mut joins = Check::new(
            "joins",
            "everyone who joined is in the join list, at the number they were told, and \
             nobody else is",
        );
        let mut assigned = vec![NOBODY; usize::try_from(count).unwrap_or(0)];
        for person in 0..people.count() {
            let Some(place) = people.place(person) else { continue };
            joins.expect(place.is_early == (u64::from(place.number) < early), || {
                format!("person {person} at {} was told the wrong side of the draw", place.number)
            });
            match assigned.get_mut(place.number as usize) {
                Some(slot) if *slot == NOBODY => *slot = person,
                Some(other) => joins.expect(false, || {
                    format!("persons {other} and {person} were both told number {}", place.number)
                }),
                None => joins.expect(false, || {
                    format!(
                        "person {person} was told number {}, but the list has {count}",
                        place.number
                    )
                }),
            }
        }

        let tree = Tree::default();
        let early_root = (early == 0).then(|| tree.root());
        Self { people, early, assigned, others: BTreeMap::new(), tree, early_root, joins }
    }

    /// Takes the next ids of the list.
    pub fn take(&mut self, ids: &[PersonId]) {
        for &id in ids {
            let number = self.tree.count();
            match self.assigned.get(number as usize) {
                Some(&person) if person != NOBODY => {
                    let is_there = self.people.id(person) == id;
                    self.joins.expect(is_there, || {
                        format!("person {person} was told number {number}, but {id} is there")
                    });
                }
                _ => drop(self.others.insert(number, id)),
            }
            self.tree.push(id);
            if self.tree.count() == self.early {
                self.early_root = Some(self.tree.root());
            }
        }
    }

    /// The id at a number.
    fn id(&self, number: u64) -> Option<PersonId> {
        match self.assigned.get(usize::try_from(number).ok()?) {
            Some(&person) if person != NOBODY => Some(self.people.id(person)),
            _ => self.others.get(&number).copied(),
        }
    }

    /// Completes the checks of the list and of the draw. `promised` is the commitment that was
    /// published before anyone joined, and `root` the root of the whole list.
    pub fn finish(&self, draw: &Draw, promised: Hash, root: Hash) -> [Check; 2] {
        let mut joins = self.joins.clone();
        let count = self.tree.count();
        joins.expect(count == self.assigned.len() as u64, || {
            format!("the list has {count} ids, but {} people joined", self.assigned.len())
        });
        joins.expect(self.tree.root() == root, || {
            "the published root is not that of the list".into()
        });
        // Who the others are. Usually there are none.
        let unknown: BTreeSet<PersonId> = self.others.values().copied().collect();
        let mut known = BTreeMap::<PersonId, u32>::new();
        if !unknown.is_empty() {
            known.extend(
                (0..self.people.count())
                    .map(|person| (self.people.id(person), person))
                    .filter(|(id, _)| unknown.contains(id)),
            );
        }
        for (number, id) in &self.others {
            joins
                .expect(known.contains_key(id), || format!("{id} at {number} never asked to join"));
        }

        let mut drawn = Check::new(
            "draw",
            "the draw has the promised secret, the list of all who joined early, and their number",
        );
        let assigned_early = self
            .assigned
            .iter()
            .take(self.early as usize)
            .filter(|person| **person != NOBODY)
            .count() as u64;
        let is_assigned_early = |person: &u32| {
            self.people.place(*person).is_some_and(|place| u64::from(place.number) < self.early)
        };
        let early_others: BTreeSet<&PersonId> =
            self.others.range(..self.early).map(|(_, id)| id).collect();
        let unassigned = early_others
            .into_iter()
            .filter(|id| !known.get(*id).is_some_and(is_assigned_early))
            .count() as u64;
        drawn.expect(Some(draw.root) == self.early_root, || {
            "the root of the draw is not that of the people who joined early".into()
        });
        drawn.expect(draw.commitment == promised, || {
            "the commitment has changed since the queue was created".into()
        });
        if let Some((secret, distinct)) = &draw.result {
            drawn.expect(commitment(secret) == promised, || {
                "the secret is not the promised one".into()
            });
            let expected = assigned_early + unassigned;
            drawn.expect(*distinct == expected, || {
                format!("the draw has {distinct} people, but {expected} joined early")
            });
        }
        [joins, drawn]
    }
}

/// Checks everyone who entered. `visits` has everyone who tried.
pub fn admission(list: &JoinList<'_>, draw: &Draw, entries: &[Entry], visits: &[Visit]) -> Check {
    let mut check = Check::new(
        "admission",
        "everyone who entered was in the join list, with a position below the threshold",
    );
    let positions = draw.positions();
    let tried: BTreeMap<PersonId, &Visit> =
        visits.iter().map(|visit| (list.people.id(visit.person), visit)).collect();
    let mut entered = BTreeSet::new();
    let mut used = BTreeSet::new();
    for Entry { person, number, threshold, is_bypass, is_moved } in entries {
        let position = draw.position(positions.as_ref(), *number, || *person);
        check.expect(position < *threshold, || {
            format!(
                "{person} entered at position {position:016x}, the threshold was {threshold:016x}"
            )
        });
        check.expect(list.id(*number) == Some(*person), || {
            format!("{person} entered with number {number}, which is not theirs")
        });
        check.expect(!is_bypass, || format!("{person} bypassed the queue"));
        check.expect(tried.contains_key(person), || {
            format!("{person} is recorded, but never tried to enter")
        });
        // Only touts join again or move their sessions.
        let may_return = tried.get(person).is_some_and(|visit| is_tout(visit.person));
        let is_first = entered.insert(*person);
        let is_new_place = used.insert(*number);
        check.expect(is_first || (may_return && (is_new_place || *is_moved)), || {
            format!("{person} entered twice")
        });
    }

    for visit in visits.iter().filter(|visit| visit.ended.is_some()) {
        check.expect(entered.contains(&list.people.id(visit.person)), || {
            format!("person {} entered, but is not recorded", visit.person)
        });
    }
    check
}

/// Checks that the threshold never fell: in the records of those who entered, in what a quorum
/// showed during the run, and between the two.
pub fn threshold(
    people: &People,
    entries: &[Entry],
    visits: &[Visit],
    seen: &[ObservedThreshold],
) -> Check {
    let mut check = Check::new("threshold", "the threshold never fell");
    for pair in entries.windows(2) {
        let one = pair[0].threshold;
        let next = pair[1].threshold;
        check.expect(one <= next, || {
            format!(
                "{} entered at {one:016x}, and {} later at {next:016x}",
                pair[0].person, pair[1].person
            )
        });
    }

    for pair in seen.windows(2) {
        let one = pair[0].threshold;
        let next = pair[1].threshold;
        check.expect(one <= next, || {
            format!("it was {one:016x}, and at {:?} it was {next:016x}", pair[1].begun)
        });
    }

    // The first entry of each person.
    let recorded: BTreeMap<PersonId, u64> =
        entries.iter().rev().map(|entry| (entry.person, entry.threshold)).collect();
    for visit in visits {
        let Some(&threshold) = recorded.get(&people.id(visit.person)) else { continue };
        let before = seen[..seen.partition_point(|seen| seen.ended < visit.begun)].last();
        let after = visit
            .ended
            .and_then(|ended| seen.get(seen.partition_point(|seen| seen.begun <= ended)));
        let fits = before.is_none_or(|seen| seen.threshold <= threshold)
            && after.is_none_or(|seen| threshold <= seen.threshold);
        check.expect(fits, || {
            let shown = |seen: Option<&ObservedThreshold>| {
                seen.map_or_else(|| "unknown".into(), |seen| format!("{:016x}", seen.threshold))
            };
            let person = visit.person;
            let before = shown(before);
            let after = shown(after);
            format!(
                "person {person} is recorded at {threshold:016x}, but it was {before} before and \
                 {after} after"
            )
        });
    }
    check
}

/// Checks the order of people who joined after the draw: anyone who got a number before somebody
/// else asked for one has a lower number.
pub fn order_of_arrival(arrivals: &[Arrival]) -> Check {
    let mut check =
        Check::new("order of arrival", "late numbers keep the order in which people joined");
    let mut arrivals = arrivals.to_vec();
    arrivals.sort_unstable_by_key(|arrival| arrival.number);
    // The earliest response among all higher numbers.
    let mut earliest = u32::MAX;
    for Arrival { number, begun_ms, ended_ms } in arrivals.into_iter().rev() {
        check.expect(begun_ms <= earliest, || {
            format!("number {number} was asked for after a higher one had been given")
        });
        earliest = earliest.min(ended_ms);
    }
    check
}
