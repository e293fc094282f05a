//! The people of a simulated on-sale. Each costs four bytes: ids and passes are computed when they
//! are needed. Only passes that came from a node are kept.

use std::cell::{Cell, OnceCell};
use std::collections::BinaryHeap;

use anyhow::Context;
use boxoffice_api::auth::pass::{Pass, Passes, Subject};
use boxoffice_ledger::ids::{EventId, PersonId};
use boxoffice_ledger::model::merkle::Hash;
use boxoffice_ledger::model::queue::{Positions, late_position, seed};
use serde_json::Value;

/// The value of a person who has no place.
const NO_PLACE: u32 = u32::MAX;

/// Set if a node told the person that they take part in the draw. Numbers are lower, because a
/// queue has at most 2^30 people.
const EARLY: u32 = 1 << 31;

/// One in this many people is a tout.
pub const TOUT_EVERY: u32 = 25;

pub fn is_tout(person: u32) -> bool {
    person % TOUT_EVERY == 1
}

/// A place in the join list, as a node told it to a person.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct QueuePlace {
    pub number: u32,
    /// Whether the person takes part in the draw.
    pub is_early: bool,
}

/// See the module.
pub struct People {
    event: EventId,
    passes: Passes,
    places: Vec<Cell<u32>>,
    /// The passes that people got for their codes; empty if a partner identifies them.
    mailed: Vec<OnceCell<Box<str>>>,
}

impl People {
    /// This number of people who want to see an event.
    pub fn new(event: EventId, passes: Passes, count: u32) -> Self {
        Self {
            event,
            passes,
            places: vec![Cell::new(NO_PLACE); count as usize],
            mailed: Vec::new(),
        }
    }

    /// The same people, identified by their mailboxes.
    pub fn with_mailboxes(self) -> Self {
        Self { mailed: vec![OnceCell::new(); self.places.len()], ..self }
    }

    pub fn email(&self, person: u32) -> String {
        format!("fan{person}@{:x}.example.org", self.event.0 as u32)
    }

    pub fn keep_pass(&self, person: u32, pass: String) {
        let _ = self.mailed[person as usize].set(pass.into());
    }

    pub fn count(&self) -> u32 {
        self.places.len() as u32
    }

    /// The id of a person in the join list.
    pub fn id(&self, person: u32) -> PersonId {
        if !self.mailed.is_empty() {
            return self.passes.person(self.event, Subject::Email(&self.email(person)));
        }
        self.passes.person(self.event, Subject::Partner(&format!("fan {person}")))
    }

    /// The pass with which a person joins and enters.
    pub fn pass(&self, person: u32) -> String {
        match self.mailed.get(person as usize) {
            Some(pass) => pass.get().map(ToString::to_string).unwrap_or_default(),
            None => self.passes.issue(self.event, Pass::Partner(self.id(person))),
        }
    }

    /// Remembers what a node told a person.
    pub fn set_place(&self, person: u32, place: QueuePlace) {
        self.places[person as usize].set(place.number | if place.is_early { EARLY } else { 0 });
    }

    /// What a node told a person; `None` = they got no response.
    pub fn place(&self, person: u32) -> Option<QueuePlace> {
        let packed = self.places.get(person as usize)?.get();
        (packed != NO_PLACE)
            .then_some(QueuePlace { number: packed & !EARLY, is_early: packed & EARLY != 0 })
    }

    /// The people whose turn comes first, at most `most`, in the order of their positions. Takes
    /// some seconds for ten million people.
    pub fn first_in_line(&self, draw: &Draw, most: usize) -> Vec<(u64, u32)> {
        let positions = draw.positions();
        let mut first = BinaryHeap::with_capacity(most.min(self.places.len()));
        for person in 0..self.count() {
            let Some(place) = self.place(person) else { continue };
            let turn = (
                draw.position(positions.as_ref(), place.number.into(), || self.id(person)),
                person,
            );
            if first.len() < most {
                first.push(turn);
            } else if first.peek().is_some_and(|last| turn < *last) {
                first.pop();
                first.push(turn);
            }
        }
        first.into_sorted_vec()
    }
}

/// The draw of a queue, as a node publishes it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Draw {
    pub commitment: Hash,
    /// The number of people who joined early.
    pub early: u64,
    /// The root of the tree over them.
    pub root: Hash,
    /// The secret and the number of different people; `None` = nobody joined early.
    pub result: Option<(Hash, u64)>,
}

impl Draw {
    /// Reads the response to `GET /event/{id}/queue/draw`. `None` while the draw has not taken
    /// place.
    ///
    /// # Errors
    /// When the response is not as documented.
    pub fn read(response: &Value) -> anyhow::Result<Option<Self>> {
        let hash = |value: &Value| {
            let parsed = value.as_str().and_then(|text| text.parse::<Hash>().ok());
            parsed.with_context(|| format!("expected a hash: {value}"))
        };
        let commitment = hash(&response["commitment"])?;
        let Some(early) = response["closing"]["early"].as_u64() else { return Ok(None) };
        let result = match response["draw"]["distinct"].as_u64() {
            Some(distinct) => Some((hash(&response["draw"]["secret"])?, distinct)),
            None if early == 0 => None,
            None => return Ok(None),
        };
        Ok(Some(Self { commitment, early, root: hash(&response["closing"]["root"])?, result }))
    }

    /// Computes the positions of people who joined early. `None` = there are none.
    pub fn positions(&self) -> Option<Positions> {
        self.result
            .as_ref()
            .map(|(secret, _)| Positions::new(&seed(secret, &self.root, self.early, "")))
    }

    /// The position of the person with this number in the join list.
    pub fn position(
        &self,
        positions: Option<&Positions>,
        number: u64,
        id: impl FnOnce() -> PersonId,
    ) -> u64 {
        match positions {
            Some(positions) if number < self.early => positions.of(id()),
            _ => late_position(number, self.early),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use boxoffice_ledger::model::queue::FIRST_LATE;
    use serde_json::json;

    #[test]
    fn the_first_in_line_have_the_lowest_positions() {
        let people = People::new(EventId(7 << 90), Passes::new(&[7; 32]), 100);
        assert_eq!((people.count(), people.place(3)), (100, None));
        for person in 0..90 {
            people.set_place(person, QueuePlace { number: 89 - person, is_early: person >= 10 });
        }
        assert_eq!(people.place(9), Some(QueuePlace { number: 80, is_early: false }));

        let draw = Draw {
            commitment: Hash([0; 32]),
            early: 80,
            root: Hash([1; 32]),
            result: Some((Hash([2; 32]), 80)),
        };
        let all = people.first_in_line(&draw, 1_000);
        assert_eq!((all.len(), all.is_sorted()), (90, true));
        assert!(all[..80].iter().all(|(position, person)| *position < FIRST_LATE && *person >= 10));
        assert_eq!(
            all[80..],
            (0..10).map(|late| (FIRST_LATE + late, 9 - late as u32)).collect::<Vec<_>>()
        );
        assert_eq!(people.first_in_line(&draw, 7), all[..7]);
    }

    #[test]
    fn a_draw_is_read_once_it_has_taken_place() {
        let hash = "5baea394e9ec0ec21a0409b768e25f60f767547f0566db4526ad405cfe8a304f";
        let mut response = json!({"commitment": hash});
        assert_eq!(Draw::read(&response).unwrap(), None);
        response["closing"] = json!({"early": 0, "root": hash});
        assert_eq!(
            Draw::read(&response).unwrap().map(|draw| draw.result),
            Some(None),
            "nobody joined early"
        );
        response["closing"]["early"] = 5.into();
        assert_eq!(Draw::read(&response).unwrap(), None);
        response["draw"] = json!({"distinct": 4, "secret": hash});
        assert_eq!(
            Draw::read(&response).unwrap().and_then(|draw| draw.result),
            Some((hash.parse().unwrap(), 4))
        );
        assert!(Draw::read(&json!({"commitment": 5})).is_err());
    }
}
