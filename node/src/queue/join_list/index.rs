//! Finds the numbers of people in a join list, with 8 bytes per entry and some room. A result is
//! only similar: the caller compares the ids.

use std::hint::black_box;

use boxoffice_ledger::ids::PersonId;

/// Tables, so that none takes long to grow.
const TABLES: usize = 256;
/// Most people in a call of [`Index::fetch`]. The slots of many more would not stay in the
/// processor's fastest cache.
pub const FETCH_MAX: usize = 64;

/// Ids are keyed hashes, so their bits are as good as those of another hash.
#[derive(Default)]
pub struct Index {
    /// Empty until somebody is added.
    tables: Vec<Table>,
}

/// A hash table with linear probing, from which nothing is deleted. An entry has 32 bits of the id,
/// and the number plus one; 0 = empty.
#[derive(Default)]
struct Table {
    slots: Vec<u64>,
    used: usize,
}

impl Index {
    /// Adds people with consecutive numbers below 2^32 - 1.
    pub fn add(&mut self, first: u64, people: &[PersonId]) {
        self.tables.resize_with(TABLES, Table::default);
        let mut numbers = first..;
        for part in people.chunks(FETCH_MAX) {
            self.fetch(part);
            for ((table, bits), number) in part.iter().copied().map(split).zip(&mut numbers) {
                self.tables[table].insert(u64::from(bits) << 32 | (number + 1));
            }
        }
    }

    /// Reads the slots of these people into the processor's cache. Nearly every slot is a cache
    /// miss. The processor overlaps these reads, but not those of a loop that probes.
    pub fn fetch(&self, people: &[PersonId]) {
        let slots = people
            .iter()
            .copied()
            .map(split)
            .filter_map(|(table, bits)| self.tables.get(table)?.first_probe(bits));
        black_box(slots.fold(0, |all, slot| all | slot));
    }

    /// The numbers of this person, and perhaps of others.
    pub fn find(&self, person: PersonId) -> impl Iterator<Item = u64> + '_ {
        let (table, bits) = split(person);
        self.tables.get(table).unwrap_or(const { &Table { slots: Vec::new(), used: 0 } }).find(bits)
    }
}

/// The number of the table, and the bits in it.
fn split(person: PersonId) -> (usize, u32) {
    ((person.0 >> 120) as usize, (person.0 >> 64) as u32)
}

impl Table {
    /// The slot at which the search for these bits begins.
    fn first_probe(&self, bits: u32) -> Option<u64> {
        self.slots.get(bits as usize & self.slots.len().saturating_sub(1)).copied()
    }

    fn insert(&mut self, entry: u64) {
        if self.used >= self.slots.len() / 4 * 3 {
            let larger = vec![0; (self.slots.len() * 2).max(64)];
            for entry in
                std::mem::replace(&mut self.slots, larger).into_iter().filter(|entry| *entry != 0)
            {
                self.place(entry);
            }
        }
        self.place(entry);
        self.used += 1;
    }

    fn place(&mut self, entry: u64) {
        let mask = self.slots.len() - 1;
        let mut at = (entry >> 32) as usize & mask;
        while self.slots[at] != 0 {
            at = (at + 1) & mask;
        }
        self.slots[at] = entry;
    }

    fn find(&self, bits: u32) -> impl Iterator<Item = u64> + '_ {
        let mask = self.slots.len().saturating_sub(1);
        let probes =
            (0..self.slots.len()).map(move |step| self.slots[(bits as usize + step) & mask]);
        let same = probes
            .take_while(|entry| *entry != 0)
            .filter(move |entry| (entry >> 32) as u32 == bits);
        same.map(|entry| (entry & u64::from(u32::MAX)) - 1)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn all_numbers_of_a_person_are_found() {
        let mut index = Index::default();
        // The low bits are not used, and the high ones select the table.
        let person =
            |number: u64| PersonId(u128::from(number) << 64 | u128::from(number % 3) << 120);
        assert_eq!(index.find(person(1)).count(), 0);
        let people: Vec<PersonId> = (0..5_000).map(person).collect();
        index.add(0, &people);
        index.add(5_000, &people);
        for number in 0..5_000 {
            let mut found: Vec<u64> = index.find(person(number)).collect();
            found.sort_unstable();
            assert_eq!(found, [number, number + 5_000]);
        }
        assert_eq!(index.find(person(5_000)).count(), 0);
    }
}
