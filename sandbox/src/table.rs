//! The objects of one kind, by id, by age and by group.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::ops::Range;

/// An object that can be stored in a table. None of these values changes.
pub trait Row {
    fn id(&self) -> &str;
    /// Its position in the order of creation.
    fn seq(&self) -> u64;
    /// When it was created, in milliseconds since the Unix epoch.
    fn created_ms(&self) -> u64;
    /// The value that rows are looked up by: the token of an intent, the intent of a refund, the
    /// type of an event.
    fn group(&self) -> Option<&str>;
}

pub struct Table<T> {
    rows: BTreeMap<u64, T>,
    by_id: HashMap<String, u64>,
    by_group: HashMap<String, BTreeSet<u64>>,
}

impl<T> Default for Table<T> {
    fn default() -> Self {
        Self { rows: BTreeMap::new(), by_id: HashMap::new(), by_group: HashMap::new() }
    }
}

impl<T: Row> Table<T> {
    /// Adds or replaces a row. Returns the one that it replaces.
    pub fn put(&mut self, row: T) -> Option<T> {
        self.by_id.insert(row.id().to_owned(), row.seq());
        if let Some(group) = row.group() {
            self.by_group.entry(group.to_owned()).or_default().insert(row.seq());
        }
        self.rows.insert(row.seq(), row)
    }

    /// Removes and returns the oldest row, if it meets the condition.
    pub fn pop_oldest_if(&mut self, condition: impl FnOnce(&T) -> bool) -> Option<T> {
        let row = self.rows.first_entry().filter(|oldest| condition(oldest.get()))?.remove();
        self.by_id.remove(row.id());
        if let Some(group) = row.group().and_then(|group| self.by_group.get_mut(group)) {
            group.remove(&row.seq());
        }
        Some(row)
    }

    pub fn get(&self, id: &str) -> Option<&T> {
        self.at(*self.by_id.get(id)?)
    }

    pub fn at(&self, seq: u64) -> Option<&T> {
        self.rows.get(&seq)
    }

    pub fn at_mut(&mut self, seq: u64) -> Option<&mut T> {
        self.rows.get_mut(&seq)
    }

    /// All rows, oldest first.
    pub fn all(&self) -> impl Iterator<Item = &T> {
        self.rows.values()
    }

    /// The rows of a group, oldest first.
    pub fn of(&self, group: &str) -> impl Iterator<Item = &T> {
        self.by_group.get(group).into_iter().flatten().filter_map(|seq| self.at(*seq))
    }

    /// The rows with these positions, oldest first: those of one group, or all.
    pub fn range(
        &self,
        group: Option<&str>,
        seqs: Range<u64>,
    ) -> Box<dyn DoubleEndedIterator<Item = &T> + '_> {
        let Some(group) = group else { return Box::new(self.rows.range(seqs).map(|(_, row)| row)) };
        Box::new(
            self.by_group
                .get(group)
                .map(|group| group.range(seqs))
                .into_iter()
                .flatten()
                .filter_map(|seq| self.at(*seq)),
        )
    }
}
