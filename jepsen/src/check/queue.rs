//! Checks queues: everyone keeps their place, the draw follows from what was published, and nobody
//! enters before their turn. All positions are computed here, from the public record.

use std::collections::{BTreeMap, BTreeSet};

use base64::Engine as _;
use serde_json::Value;

use super::{Anomaly, Verdict};
use crate::history::{Kind, Op};
use crate::queue::{Draw, Hash, Published, hash, root, sha256};

/// After entering, a buyer can certainly hold seats for this long, in nanoseconds. The sessions of
/// the workload last 60 s.
const SESSION_SURE_NS: u64 = 50_000_000_000;

/// What clients know about a queue. Times can have any unit.
#[derive(Clone, Debug, Default)]
pub struct QueueObservations {
    /// The commitment when the queue was created.
    pub promised: Hash,
    /// All requests to join.
    pub joins: Vec<Join>,
    /// All requests to enter.
    pub enters: Vec<Enter>,
    /// The public states that were seen.
    pub polls: Vec<Poll>,
    /// The public record at the end.
    pub record: Record,
}

/// A request to join.
#[derive(Clone, Copy, Debug)]
pub struct Join {
    pub person: u128,
    /// When it was sent.
    pub from: u64,
    /// When the response arrived.
    pub to: u64,
    /// The place in the response; `None` = there is none.
    pub place: Option<QueuePlace>,
    /// The index of the operation.
    pub op: u64,
}

/// A place in a queue, as a response shows it.
#[derive(Clone, Copy, Debug)]
pub struct QueuePlace {
    pub number: u64,
    pub is_early: bool,
    pub position: Option<u64>,
}

/// A request to enter.
#[derive(Clone, Copy, Debug)]
pub struct Enter {
    pub person: u128,
    /// When it was sent.
    pub from: u64,
    /// Whether it was acknowledged.
    pub is_in: bool,
    /// The index of the operation.
    pub op: u64,
}

/// The public state of a queue at some time.
#[derive(Clone, Copy, Debug)]
pub struct Poll {
    pub count: u64,
    pub root: Hash,
    pub threshold: u64,
    /// When the response arrived.
    pub to: u64,
    /// The index of the operation.
    pub op: u64,
}

/// The public record of a queue.
#[derive(Clone, Debug, Default)]
pub struct Record {
    pub published: Published,
    pub threshold: u64,
    /// Whether the cluster was restored from a backup. Then people may still join early.
    pub is_restored: bool,
    /// Whether clocks that were ahead announced the last close. It is then hours away, until staff
    /// put it right.
    pub closes_late: bool,
    /// The join list of each node.
    pub lists: Vec<(u64, Vec<u128>)>,
    /// Everyone who entered, in order.
    pub entries: Vec<Entry>,
}

/// A person who entered.
#[derive(Clone, Copy, Debug)]
pub struct Entry {
    pub person: u128,
    pub number: u64,
    /// The length of the join list at that time. Lower numbers of this person are used up.
    pub joined: u64,
    /// The threshold at that time.
    pub threshold: u64,
    pub is_bypass: bool,
}

/// A violated guarantee.
#[derive(Clone, Debug)]
pub struct Violation {
    pub name: &'static str,
    pub detail: String,
    /// The operations that show it.
    pub ops: Vec<u64>,
}

impl Violation {
    fn new(name: &'static str, detail: String, ops: Vec<u64>) -> Self {
        Self { name, detail, ops }
    }
}

/// Checks the operations on all queues. Only a run that `had_wrong_clocks` may end with a close
/// from the future.
pub fn check(ops: &[Op], had_wrong_clocks: bool) -> Verdict {
    let mut verdict = Verdict::default();
    let mut queues = BTreeMap::<u64, QueueObservations>::new();
    let mut recorded = BTreeSet::new();
    for op in ops.iter().filter(|op| ["join", "enter", "queue", "record"].contains(&op.f.as_str()))
    {
        let event = op.asked["event"].as_u64().unwrap_or(0);
        if queues.entry(event).or_default().take(op).is_some() && op.f == "record" {
            recorded.insert(event);
        }
    }

    let mut entered = 0;
    let mut is_any_open = queues.is_empty();
    for (event, seen) in &mut queues {
        seen.record.closes_late &= had_wrong_clocks;
        let admitted = seen.enters.iter().filter(|enter| enter.is_in).map(|enter| enter.person);
        verdict.count("people who got a session", admitted.collect::<BTreeSet<_>>().len());
        if !recorded.contains(event) {
            verdict.unknown.push(format!("the record of queue {event} was not read at the end"));
            continue;
        }
        entered += seen.record.entries.len();
        is_any_open |= !seen.record.is_restored && !seen.record.closes_late;
        verdict.count("people who joined queues", seen.people());
        verdict
            .count("draws that were recomputed", usize::from(seen.record.published.draw.is_some()));
        verdict.count("states of queues compared with the join list", seen.polls.len());
        let wrong = seen.violations().into_iter().map(|Violation { name, detail, ops }| {
            Anomaly::new(name, format!("queue {event}: {detail}"), ops)
        });
        verdict.anomalies.extend(wrong);
    }
    verdict.count("people who entered from queues", entered);
    if entered == 0 && is_any_open {
        verdict.unknown.push("nobody entered from a queue".into());
    }
    verdict.anomalies.extend(changed_people(ops));
    verdict.anomalies.extend(lost_sessions(ops));
    verdict.anomalies.truncate(20);
    verdict
}

impl QueueObservations {
    /// All violations.
    pub fn violations(&self) -> Vec<Violation> {
        // Somebody may have joined between two reads, so the longest list has everyone.
        let lists = self.record.lists.iter().map(|(_, list)| list.as_slice());
        let list = lists.max_by_key(|list| list.len()).unwrap_or_default();
        let lists = self.check_lists(list);
        let places = self.check_places();
        let order = self.check_order(list);
        [
            lists,
            places,
            order,
            self.check_draw(list),
            self.check_list_prefixes(list),
            self.check_entries(list),
            self.check_thresholds(),
        ]
        .concat()
    }

    /// The number of different people who know their place.
    fn people(&self) -> usize {
        self.joins
            .iter()
            .filter(|join| join.place.is_some())
            .map(|join| join.person)
            .collect::<BTreeSet<_>>()
            .len()
    }

    /// All nodes have the same list, with everyone at their number.
    fn check_lists(&self, list: &[u128]) -> Vec<Violation> {
        let mut found = Vec::new();
        for (node, own) in &self.record.lists {
            if !list.starts_with(own) {
                let detail = format!(
                    "node {node} has {} people, who are not the first of the {} on another node",
                    own.len(),
                    list.len()
                );
                found.push(Violation::new("lists_differ", detail, Vec::new()));
            }
            for join in &self.joins {
                let Some(QueuePlace { number, .. }) = join.place else { continue };
                if own.get(number as usize) != Some(&join.person) {
                    found.push(Violation::new(
                        "lost_join",
                        format!("node {node} does not have {:032x} at {number}", join.person),
                        vec![join.op],
                    ));
                }
            }
        }
        found
    }

    /// Everyone has one position, and keeps their place until they enter.
    fn check_places(&self) -> Vec<Violation> {
        let mut found = Vec::new();
        let mut numbers = BTreeMap::<u128, BTreeMap<u64, u64>>::new();
        let published = &self.record.published;
        for Join { person, place, op, .. } in &self.joins {
            let Some(QueuePlace { number, is_early, position }) = *place else { continue };
            numbers.entry(*person).or_default().insert(number, *op);
            let is_wrong = published.closing.is_some_and(|(early, _)| is_early != (number < early));
            let expected = published.position(*person, number);
            if is_wrong || (position.is_some() && position != expected) {
                let detail = format!(
                    "{person:032x} has number {number}, early = {is_early}, position \
                     {position:x?}, expected {expected:x?}"
                );
                found.push(Violation::new("wrong_place", detail, vec![*op]));
            }
        }

        for (person, numbers) in numbers {
            for ((one, first), (other, second)) in numbers.iter().zip(numbers.iter().skip(1)) {
                let is_used_up = |entry: &Entry| {
                    entry.person == person && (one + 1..=*other).contains(&entry.joined)
                };
                if !self.record.entries.iter().any(is_used_up) {
                    let detail = format!(
                        "{person:032x} has the numbers {one} and {other}, and did not \
                         enter in between"
                    );
                    found.push(Violation::new("place_changed", detail, vec![*first, *second]));
                }
            }
        }
        found
    }

    /// Anyone who had a place before somebody else asked for one is before them in the list. Nobody
    /// is in the list without having asked.
    fn check_order(&self, list: &[u128]) -> Vec<Violation> {
        let mut found = Vec::new();
        let mut asked = BTreeMap::<u128, &Join>::new();
        for join in &self.joins {
            let earliest = asked.entry(join.person).or_insert(join);
            if join.from < earliest.from {
                *earliest = join;
            }
        }

        let mut numbers = BTreeMap::<u128, u64>::new();
        for (number, person) in (0..).zip(list) {
            numbers.entry(*person).or_insert(number);
            if !asked.contains_key(person) {
                found.push(Violation::new(
                    "invented_person",
                    format!("{person:032x} is in the list at {number}, but never asked"),
                    Vec::new(),
                ));
            }
        }

        let mut completed: Vec<(&Join, u64)> =
            self.joins.iter().filter_map(|join| Some((join, join.place?.number))).collect();
        completed.sort_by_key(|(join, _)| join.to);
        let mut asked: Vec<&Join> = asked.into_values().collect();
        asked.sort_by_key(|join| join.from);
        let mut completed = completed.into_iter().peekable();
        let mut last = None::<(&Join, u64)>;
        for join in asked {
            while let Some(before) = completed.next_if(|(before, _)| before.to < join.from) {
                last = last.filter(|(_, number)| *number > before.1).or(Some(before));
            }
            let (Some((before, number)), Some(own)) = (last, numbers.get(&join.person)) else {
                continue;
            };
            if *own < number {
                let detail =
                    format!("{:032x} asked after {number} was given, and got {own}", join.person);
                found.push(Violation::new("order_against_time", detail, vec![before.op, join.op]));
            }
        }
        found
    }

    /// The draw took place, and follows from what was published.
    fn check_draw(&self, list: &[u128]) -> Vec<Violation> {
        let Record { published, is_restored, closes_late, .. } = &self.record;
        let mut found = Vec::new();
        let mut wrong = |name: &'static str, detail: &str| {
            found.push(Violation::new(name, detail.to_owned(), Vec::new()))
        };
        if !is_restored && published.commitment != self.promised {
            wrong("wrong_draw", "the commitment differs from the one before anyone joined");
        }

        let Some((early, tree)) = published.closing else {
            if !is_restored && !closes_late {
                wrong("queue_did_not_open", "people still join early");
            }
            return found;
        };
        let early = list.get(..early as usize).unwrap_or_default();
        if root(early) != tree {
            wrong("wrong_draw", "the root is not that of the people who joined early");
        }
        match &published.draw {
            Some(draw) => {
                let distinct = early.iter().collect::<BTreeSet<_>>().len() as u64;
                if sha256(&[&draw.secret]) != published.commitment {
                    wrong("wrong_draw", "the secret is not the promised one");
                }
                if Some(draw.seed) != published.seed() || draw.distinct != distinct {
                    wrong(
                        "wrong_draw",
                        "the seed or the number of people does not follow from the list",
                    );
                }
            }
            None if early.is_empty() => {}
            None => wrong("queue_did_not_open", "there was no draw"),
        }
        found
    }

    /// Every list that anyone saw is the start of the final one.
    fn check_list_prefixes(&self, list: &[u128]) -> Vec<Violation> {
        let mut found = Vec::new();
        let mut roots = BTreeMap::<u64, Option<Hash>>::new();
        for poll in &self.polls {
            let expected = roots
                .entry(poll.count)
                .or_insert_with(|| list.get(..poll.count as usize).map(root));
            if *expected != Some(poll.root) {
                found.push(Violation::new(
                    "list_changed",
                    format!("the first {} people are others than before", poll.count),
                    vec![poll.op],
                ));
            }
        }
        found
    }

    /// Nobody entered whose position was not below the threshold, and everyone who was let in is in
    /// the record.
    fn check_entries(&self, list: &[u128]) -> Vec<Violation> {
        let Record { published, entries, .. } = &self.record;
        let mut found = Vec::new();
        for (at, entry) in entries.iter().enumerate() {
            let Entry { person, number, joined, threshold, is_bypass } = *entry;
            let mut wrong = |name: &'static str| {
                found.push(Violation::new(name, format!("entry {at}: {entry:x?}"), Vec::new()))
            };
            if list.get(number as usize) != Some(&person)
                || number >= joined
                || joined > list.len() as u64
            {
                wrong("entered_without_place");
            }
            // With the highest threshold, everyone may enter.
            let is_turn =
                published.position(person, number).is_some_and(|position| position < threshold);
            if !is_turn && !is_bypass && threshold != u64::MAX {
                wrong("entered_too_early");
            }
        }

        let is_recorded = |person: u128| entries.iter().any(|entry| entry.person == person);
        let lost = self.enters.iter().filter(|enter| enter.is_in && !is_recorded(enter.person));
        found.extend(lost.map(|enter| {
            Violation::new(
                "lost_entry",
                format!("{:032x} was let in, but is not recorded", enter.person),
                vec![enter.op],
            )
        }));
        found
    }

    /// The threshold never falls.
    fn check_thresholds(&self) -> Vec<Violation> {
        let Record { threshold: last, entries, .. } = &self.record;
        let mut found = Vec::new();
        let mut wrong = |from: u64, to: u64, ops: Vec<u64>| {
            found.push(Violation::new(
                "threshold_fell",
                format!("from {from:016x} to {to:016x}"),
                ops,
            ))
        };
        self.polls
            .iter()
            .filter(|poll| poll.threshold > *last)
            .for_each(|poll| wrong(poll.threshold, *last, vec![poll.op]));
        let then = entries.iter().map(|entry| entry.threshold).chain([*last]);
        let falls =
            entries.iter().zip(then.skip(1)).filter(|(entry, next)| entry.threshold > *next);
        falls.for_each(|(entry, next)| wrong(entry.threshold, next, Vec::new()));
        let mut asked = BTreeMap::<u128, (u64, u64)>::new();
        for enter in &self.enters {
            let earliest = asked.entry(enter.person).or_insert((enter.from, enter.op));
            *earliest = (*earliest).min((enter.from, enter.op));
        }

        for entry in entries {
            let Some((from, op)) = asked.get(&entry.person) else { continue };
            // Any state that was seen before the person asked was older than their entry.
            let before =
                self.polls.iter().filter(|poll| poll.to < *from).max_by_key(|poll| poll.threshold);
            if let Some(poll) = before.filter(|poll| poll.threshold > entry.threshold) {
                wrong(poll.threshold, entry.threshold, vec![poll.op, *op]);
            }
        }
        found
    }

    /// Adds an operation. `None` = its values cannot be read.
    fn take(&mut self, op: &Op) -> Option<()> {
        let asked = &op.asked;
        let got = &op.got;
        let is_ok = op.end == Kind::Ok;
        match op.f.as_str() {
            "join" => {
                let place = || {
                    Some(QueuePlace {
                        number: got["number"].as_u64()?,
                        is_early: got["early"].as_bool()?,
                        position: position(got),
                    })
                };
                let person = person(asked)?;
                let place = if is_ok { place() } else { None };
                self.joins.push(Join { person, from: op.from, to: op.to, place, op: op.index });
            }
            "enter" => self.enters.push(Enter {
                person: person(asked)?,
                from: op.from,
                is_in: is_ok,
                op: op.index,
            }),
            "queue" if is_ok => {
                let count = got["count"].as_u64()?;
                let root = hash_of(&got["root"])?;
                let threshold = number_of(&got["threshold"])?;
                self.polls.push(Poll { count, root, threshold, to: op.to, op: op.index });
            }
            "record" if is_ok => {
                self.promised = hash_of(&asked["commitment"])?;
                self.record = record(got)?;
            }
            _ => return None,
        }
        Some(())
    }
}

/// People who got another id when they proved again who they are.
fn changed_people(ops: &[Op]) -> Vec<Anomaly> {
    let mut known = BTreeMap::<String, &Op>::new();
    let mut found = Vec::new();
    for op in ops.iter().filter(|op| op.f == "pass" && op.end == Kind::Ok) {
        let first = *known.entry(op.asked.to_string()).or_insert(op);
        if first.got["person"] != op.got["person"] {
            found.push(Anomaly::new(
                "person_changed",
                format!("{} has two ids", op.asked),
                vec![first.index, op.index],
            ));
        }
    }
    found
}

/// Holds that were refused for lack of a session, although the buyer had entered a short time
/// before and had not paid.
fn lost_sessions(ops: &[Op]) -> Vec<Anomaly> {
    let refused =
        ops.iter().filter(|op| op.f == "hold" && op.error.as_deref() == Some("admission_required"));
    let lost = refused.filter_map(|hold| {
        let is_theirs = |op: &&Op| {
            op.asked["event"] == hold.asked["event"] && op.asked["by"] == hold.asked["by"]
        };
        let own = || ops.iter().filter(is_theirs);
        let entered =
            own().rfind(|op| op.f == "enter" && op.end == Kind::Ok && op.to < hold.from)?;
        let is_same = |op: &&Op| op.f == "enter" && op.asked["person"] == entered.asked["person"];
        let begun = own().filter(is_same).map(|op| op.from).min()?;
        let has_paid = own().any(|op| op.f == "confirm" && op.from < hold.to && op.to > begun);
        let is_lost = !has_paid && hold.to < begun + SESSION_SURE_NS;
        is_lost.then(|| {
            Anomaly::new(
                "lost_session",
                "a hold was refused right after entering".into(),
                vec![entered.index, hold.index],
            )
        })
    });
    lost.collect()
}

/// Reads the public record: the responses of the cluster, and the tiles of each node in Base64.
fn record(got: &Value) -> Option<Record> {
    let state = &got["state"];
    let terms = &got["draw"];
    let closing = &terms["closing"];
    let result = &terms["draw"];
    let published = Published {
        commitment: hash_of(&terms["commitment"])?,
        closing: if closing.is_object() {
            Some((closing["early"].as_u64()?, hash_of(&closing["root"])?))
        } else {
            None
        },
        draw: if result.is_object() { Some(draw(result)?) } else { None },
    };
    let lists = got["lists"]
        .as_array()?
        .iter()
        .map(|list| Some((list["node"].as_u64()?, people(&list["tiles"])?)));
    let entries = got["entries"].as_array()?.iter().map(|entry| {
        let number = entry["number"].as_u64()?;
        let joined = entry["joined"].as_u64()?;
        let threshold = number_of(&entry["threshold"])?;
        Some(Entry {
            person: person(entry)?,
            number,
            joined,
            threshold,
            is_bypass: entry["bypass"].as_bool()?,
        })
    });
    Some(Record {
        published,
        threshold: number_of(&state["threshold"])?,
        is_restored: state["incarnation"].as_u64()? > 0,
        closes_late: got["draw"]["closes"]
            .as_array()
            .into_iter()
            .flatten()
            .any(|close| close["at"].as_str() > state["as_of"].as_str()),
        lists: lists.collect::<Option<_>>()?,
        entries: entries.collect::<Option<_>>()?,
    })
}

fn draw(result: &Value) -> Option<Draw> {
    let beacon = result["beacon_value"].as_str().unwrap_or_default().to_owned();
    Some(Draw {
        secret: hash_of(&result["secret"])?,
        beacon,
        distinct: result["distinct"].as_u64()?,
        seed: hash_of(&result["seed"])?,
    })
}

/// The ids in the tiles of a join list: 16 bytes each.
fn people(tiles: &Value) -> Option<Vec<u128>> {
    let mut people = Vec::new();
    for tile in tiles.as_array()? {
        let bytes = base64::engine::general_purpose::STANDARD.decode(tile.as_str()?).ok()?;
        let ids = bytes.chunks(16).map(|id| Some(u128::from_be_bytes(id.try_into().ok()?)));
        people.extend(ids.collect::<Option<Vec<_>>>()?);
    }
    Some(people)
}

fn person(of: &Value) -> Option<u128> {
    u128::from_str_radix(of["person"].as_str()?, 16).ok()
}

fn position(of: &Value) -> Option<u64> {
    number_of(&of["position"])
}

/// A number of 64 bits in hexadecimal digits.
fn number_of(text: &Value) -> Option<u64> {
    u64::from_str_radix(text.as_str()?, 16).ok()
}

fn hash_of(text: &Value) -> Option<Hash> {
    hash(text.as_str()?)
}

#[cfg(test)]
mod tests;
