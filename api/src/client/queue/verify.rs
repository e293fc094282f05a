//! Checks the public record of a queue: whether it contradicts itself, and whether everyone entered
//! in the right order.

mod draw;

use std::collections::{HashMap, HashSet};
use std::thread;

use boxoffice_ledger::ids::PersonId;
use boxoffice_ledger::model::merkle::{Hash, TILE, leaves, root};
use boxoffice_ledger::model::queue::{CLOSE_DELAY, FIRST_LATE, Positions, late_position};

use super::{PublishedQueue, QueueClosing, QueueEntry, QueueRecord, Saved};
use crate::beacon::BeaconKey;
use crate::http::json::Rfc3339;
use crate::wire::Position;

const TILE_PEOPLE: usize = TILE as usize;

/// The result of [`QueueRecord::verify`].
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct QueueAudit {
    /// People who entered.
    pub entered: usize,
    /// How often somebody bypassed the queue.
    pub bypassed: usize,
    /// How often a session moved to another device.
    pub moved: usize,
    /// How often staff voided the places of a person.
    pub voided: usize,
    /// People whose turn has come.
    pub turns: u64,
    /// Whether saved terms from before the close have the commitment of the draw.
    pub has_saved_commitment: bool,
    /// Whether saved terms from before the draw have its closing: the list of early joins, and the
    /// time that selects the round.
    pub has_saved_closing: bool,
    /// The places of the given person.
    pub places: Vec<OwnPlace>,
    /// Contradictions, as text.
    pub violations: Vec<String>,
    /// What could not be checked, as text.
    pub unchecked: Vec<String>,
}

/// A place of a person in the queue.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OwnPlace {
    /// The number in the join list.
    pub number: u64,
    /// `None` before the draw.
    pub position: Option<u64>,
    /// People with a lower position.
    pub before: u64,
    /// Whether the person may enter, or could have entered.
    pub is_turn: bool,
}

impl QueueRecord {
    /// Recomputes the list's tree, the draw and everyone's position, and compares them with what
    /// was published and with the people who entered. The beacon's round must be signed by
    /// `beacon`. Also finds the places of the person `own`. For ten million people, it uses 240 MB
    /// and takes some seconds, on all cores.
    pub fn verify(mut self, beacon: &BeaconKey, own: Option<PersonId>) -> QueueAudit {
        let mut audit = QueueAudit::default();
        self.check_list(&mut audit);
        draw::check(&self.draw, self.saved.iter().filter_map(Saved::terms), beacon, &mut audit);
        self.check_entries(&mut audit);
        let places = own.map_or_else(Vec::new, |person| self.places_of(person));
        if let Some(person) = own.filter(|_| places.is_empty()) {
            audit.unchecked.push(format!("the place of {person}, who is not in the join list"));
        }

        let drawn = self.drawn();
        let late = self.undrawn();
        if let Some(draw) = &self.draw.draw
            && draw.distinct != drawn.len() as u64
        {
            audit.violations.push(format!(
                "{} different people joined early, but the draw has {}",
                drawn.len(),
                draw.distinct
            ));
        }

        let below = |position: u64| {
            let late = position.saturating_sub(FIRST_LATE).min(late);
            drawn.partition_point(|&other| other < position) as u64 + late
        };
        let threshold = self.state.threshold;
        audit.turns = below(threshold);
        for (number, position) in places {
            let is_turn =
                threshold == u64::MAX || position.is_some_and(|position| position < threshold);
            audit.places.push(OwnPlace {
                number,
                position,
                before: position.map_or(0, below),
                is_turn,
            });
        }
        audit
    }

    fn check_list(&self, audit: &mut QueueAudit) {
        let list = JoinList::new(&self.people);
        let closing = self.draw.closing;
        if list.root(self.state.count) != Some(self.state.root) {
            audit.violations.push(format!(
                "the join list does not have its published root, {}",
                self.state.root
            ));
        }
        if let Some(QueueClosing { early, root, .. }) = closing
            && list.root(early) != Some(root)
        {
            audit.violations.push(format!(
                "the list of the {early} people who joined early does not have its published \
                 root, {root}"
            ));
        }

        for saved in self.saved.iter().filter_map(Saved::state) {
            match self.state_error(&list, saved) {
                None => {}
                Some(error) if saved.incarnation == self.state.incarnation => {
                    audit.violations.push(error)
                }
                Some(error) => audit.unchecked.push(format!(
                    "a saved state, because the cluster was restored from a backup: {error}"
                )),
            }
        }
    }

    /// How an earlier state contradicts the record.
    fn state_error(&self, list: &JoinList<'_>, saved: &PublishedQueue) -> Option<String> {
        let PublishedQueue { is_closed, closes_at, count, early, threshold, as_of, .. } = *saved;
        let at = Rfc3339(as_of);
        let closing = self.draw.closing;
        if list.root(count) != Some(saved.root) {
            return Some(format!(
                "the join list does not begin with the {count} people that were published at {at}"
            ));
        }

        // Otherwise the operator could choose the part of a published list that gives the best
        // draw.
        if closing.is_some_and(|closing| {
            early != count.min(closing.early) || is_closed && early != closing.early
        }) {
            return Some(format!(
                "{early} of {count} people had joined early at {at}, but the draw is for \
                 other people"
            ));
        }
        if !self.draw.closes.iter().any(|close| close.closes_at == closes_at) {
            return Some(format!(
                "the state of {at} announces the close for {}, which is not in the history",
                Rfc3339(closes_at)
            ));
        }

        // The delay allows for the clocks of the nodes.
        if is_closed
            && (closes_at != self.draw.closes_at
                || closing.is_none_or(|closing| as_of.plus(CLOSE_DELAY) < closing.at))
        {
            return Some(format!(
                "the close moved after the list was closed: it was closed at {at} already"
            ));
        }

        let now = self.state.threshold;
        (threshold > now).then(|| {
            format!("the threshold fell from {} at {at} to {}", Position(threshold), Position(now))
        })
    }

    fn check_entries(&self, audit: &mut QueueAudit) {
        let order = self.order();
        let mut previous = None;
        let mut entered = HashSet::new();
        let mut last_of: HashMap<PersonId, &QueueEntry> = HashMap::new();
        for (place, entry) in self.entries.iter().enumerate() {
            let last = last_of.insert(entry.person, entry);
            if let Some(fault) = self.entry_error(&order, entry, previous, last) {
                audit.violations.push(format!("entry {place}, {}: {fault}", entry.person));
            }
            audit.entered += usize::from(!entry.void && entered.insert(entry.person));
            audit.moved += usize::from(entry.moved && !entry.void);
            audit.bypassed += usize::from(entry.bypass && !entry.moved && !entry.void);
            audit.voided += usize::from(entry.void);
            previous = Some(entry);
        }
        if previous.is_some_and(|last| {
            last.joined > self.state.count || last.threshold > self.state.threshold
        }) {
            audit.violations.push("the published state is older than the last entry".into());
        }
    }

    /// What is wrong with an entry. `previous` is the one before it, and `last` the last one of the
    /// same person.
    fn entry_error(
        &self,
        order: &Order,
        entry: &QueueEntry,
        previous: Option<&QueueEntry>,
        last: Option<&QueueEntry>,
    ) -> Option<String> {
        let QueueEntry { person, number, joined, threshold, bypass, moved, void } = *entry;
        if previous
            .is_some_and(|previous| joined < previous.joined || threshold < previous.threshold)
        {
            return Some(
                "the join list or the threshold was smaller than for the previous entry".into(),
            );
        }
        if void {
            return None;
        }
        if number >= joined || self.people.get(number as usize) != Some(&person) {
            return Some(format!("number {number} of the join list is not theirs"));
        }
        if moved {
            let has_session = last
                .is_some_and(|last| !last.void && (last.number, last.bypass) == (number, bypass));
            return (!has_session)
                .then(|| format!("marked as moved, but they had no session with number {number}"));
        }
        if let Some(last) = last.filter(|last| number < last.joined) {
            let reason = if last.void { "staff had voided it" } else { "they had entered before" };
            return Some(format!("number {number} was used up, because {reason}"));
        }

        let position = order.position(person, number);
        let is_turn = bypass
            || threshold == u64::MAX
            || position.is_some_and(|position| position < threshold);
        (!is_turn).then(|| match position {
            Some(position) => format!(
                "entered before their turn, at position {}, threshold {}",
                Position(position),
                Position(threshold)
            ),
            None => "entered before the draw".into(),
        })
    }

    fn order(&self) -> Order {
        let positions = self.draw.draw.as_ref().map(|draw| Positions::new(&draw.seed));
        Order { early: self.draw.closing.map(|closing| closing.early), positions }
    }

    /// The numbers and positions of a person.
    fn places_of(&self, person: PersonId) -> Vec<(u64, Option<u64>)> {
        let order = self.order();
        let numbers = (0..).zip(&self.people).filter(|(_, other)| **other == person);
        numbers.map(|(number, _)| (number, order.position(person, number))).collect()
    }

    /// The length of the part of the join list that is not in the draw.
    fn undrawn(&self) -> u64 {
        let drawn = self
            .draw
            .closing
            .filter(|_| self.draw.draw.is_some())
            .map_or(0, |closing| closing.early);
        self.state.count.saturating_sub(drawn)
    }

    /// The positions of all people in the draw, ascending. Clears the join list to save memory.
    fn drawn(&mut self) -> Vec<u64> {
        let mut people = std::mem::take(&mut self.people);
        let Some((early, positions)) =
            self.draw.closing.map(|closing| closing.early).zip(self.order().positions)
        else {
            return Vec::new();
        };
        people.truncate(early as usize);
        people.sort_unstable();
        people.dedup();
        let mut drawn = in_parallel(&people, 1, |person| positions.of(person[0]));
        drop(people);
        drawn.sort_unstable();
        drawn
    }
}

/// How positions follow from the draw.
struct Order {
    early: Option<u64>,
    positions: Option<Positions>,
}

impl Order {
    fn position(&self, person: PersonId, number: u64) -> Option<u64> {
        let early = self.early?;
        if number >= early {
            Some(late_position(number, early))
        } else {
            Some(self.positions.as_ref()?.of(person))
        }
    }
}

/// A join list, with the roots of its full tiles.
struct JoinList<'a> {
    people: &'a [PersonId],
    tiles: Vec<Hash>,
}

impl<'a> JoinList<'a> {
    fn new(people: &'a [PersonId]) -> Self {
        let full = people.len() / TILE_PEOPLE * TILE_PEOPLE;
        Self { people, tiles: in_parallel(&people[..full], TILE_PEOPLE, tile_root) }
    }

    /// The root of the first `count` people. `None` if there are fewer.
    fn root(&self, count: u64) -> Option<Hash> {
        let people = self.people.get(..usize::try_from(count).ok()?)?;
        let full = people.len() / TILE_PEOPLE;
        let rest = &people[full * TILE_PEOPLE..];
        let rest = (!rest.is_empty()).then(|| tile_root(rest));
        let tiles: Vec<Hash> = self.tiles[..full].iter().copied().chain(rest).collect();
        Some(root(&tiles))
    }
}

fn tile_root(people: &[PersonId]) -> Hash {
    root(&leaves(people))
}

/// Computes one value from each `size` items, on all cores.
fn in_parallel<T: Sync, V: Clone + Default + Send>(
    items: &[T],
    size: usize,
    value: impl Fn(&[T]) -> V + Sync,
) -> Vec<V> {
    let mut values = vec![V::default(); items.len().div_ceil(size)];
    let cores = thread::available_parallelism().map_or(1, usize::from);
    let share = values.len().div_ceil(cores).max(1);
    let value = &value;
    thread::scope(|scope| {
        for (items, values) in items.chunks(share * size).zip(values.chunks_mut(share)) {
            scope.spawn(move || {
                items.chunks(size).zip(values).for_each(|(items, one)| *one = value(items))
            });
        }
    });
    values
}

#[cfg(test)]
mod tests;
