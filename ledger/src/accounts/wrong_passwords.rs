//! Counts wrong passwords by e-mail address for the whole cluster. After a few of them, a device
//! that never logged in to the account must wait, longer each time. Addresses without an account
//! are counted as well, so that the delay does not reveal which addresses have one.

use alloc::collections::BTreeSet;
use alloc::string::String;

use super::{GUESSES, hash_record};
use crate::cow::{CowKey, CowMap};
use crate::digest::Accumulator;
use crate::time::{Millis, Steady};
use minicbor::{CborLen, Decode, Encode};

/// The number of wrong passwords without a delay, because people mistype.
pub const FREE_GUESSES: u32 = 10;

/// The first delay. It doubles with each further wrong password.
const WAIT: Millis = Millis::from_secs(30);

/// The most doublings: the longest delay is 64 minutes.
const DOUBLINGS_MAX: u32 = 7;

/// An address's count is deleted when this long passed since its last wrong password.
const KEPT: Millis = Millis::from_mins(24 * 60);

/// The most addresses that are counted. A new one replaces the one with the oldest wrong password.
const ADDRESSES_MAX: usize = if cfg!(test) { 50 } else { 200_000 };

#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub(super) struct Guesses {
    #[n(0)]
    count: u32,
    #[n(1)]
    last: Steady,
}

/// The counts of all addresses. Addresses are stored as hashes; those with the same hash share a
/// count.
#[derive(Clone, Debug, Default)]
pub struct GuessLog {
    counts: CowMap<u64, Guesses>,
    by_age: BTreeSet<(Steady, u64)>,
    digest: Accumulator,
}

impl GuessLog {
    /// When an unknown device may try this address again; `None` = now.
    pub fn waits_until(&self, email: &str, now: Steady) -> Option<Steady> {
        let guesses = self.counts.get(&email.hash64())?;
        let doublings = guesses.count.checked_sub(FREE_GUESSES)?.min(DOUBLINGS_MAX);
        let until = guesses.last.plus(Millis(WAIT.0 << doublings));
        (until > now && guesses.last.plus(KEPT) > now).then_some(until)
    }

    /// Counts one wrong password.
    pub(super) fn add(&mut self, email: &str, now: Steady) {
        let address = email.hash64();
        let old = self.take(address).filter(|old| old.last.plus(KEPT) > now);
        if self.counts.len() >= ADDRESSES_MAX
            && let Some(&(_, oldest)) = self.by_age.first()
        {
            self.take(oldest);
        }
        self.put(
            address,
            Guesses { count: old.map_or(0, |old| old.count).saturating_add(1), last: now },
        );
    }

    pub(super) fn forget(&mut self, email: &str) {
        self.take(email.hash64());
    }

    fn put(&mut self, address: u64, guesses: Guesses) {
        self.digest.add(hash_record(GUESSES, &(address, guesses)));
        self.by_age.insert((guesses.last, address));
        self.counts.insert(address, guesses);
    }

    fn take(&mut self, address: u64) -> Option<Guesses> {
        let old = self.counts.remove(&address)?;
        self.digest.remove(hash_record(GUESSES, &(address, old)));
        self.by_age.remove(&(old.last, address));
        Some(old)
    }

    pub(super) fn accumulator(&self) -> Accumulator {
        self.digest
    }

    pub(super) fn records(&self) -> impl Iterator<Item = (u64, Guesses)> {
        self.counts.sorted().into_iter().map(|(&address, &guesses)| (address, guesses))
    }

    /// Restores a record of a snapshot. Returns whether it is new.
    pub(super) fn restore(&mut self, (address, guesses): (u64, Guesses)) -> bool {
        let is_new = !self.counts.contains(&address);
        self.put(address, guesses);
        is_new
    }

    pub(super) fn check(&self) -> Result<(), String> {
        let mut digest = Accumulator::default();
        self.records().for_each(|record| digest.add(hash_record(GUESSES, &record)));
        let is_listed = |(last, address): &(Steady, u64)| {
            self.counts.get(address).is_some_and(|guesses| guesses.last == *last)
        };
        let is_sound = digest == self.digest
            && self.by_age.len() == self.counts.len()
            && self.by_age.iter().all(is_listed);
        if is_sound {
            Ok(())
        } else {
            Err(String::from("the counters of wrong passwords do not match"))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::format;

    const DAY_US: u64 = 24 * 60 * 60 * 1_000_000;

    #[test]
    fn guessing_gets_slower_and_is_forgotten_after_a_day() {
        let mut log = GuessLog::default();
        let mut now = Steady(DAY_US);
        let mut tries = 0;
        while now.0 < 2 * DAY_US {
            log.add("ada@example.com", now);
            tries += 1;
            now = log.waits_until("ada@example.com", now).unwrap_or(now);
        }
        assert_eq!(tries, 38, "ten at once, seven within an hour, then one in 64 minutes");
        assert_eq!(log.waits_until("bob@example.com", now), None);
        assert_eq!(log.waits_until("ada@example.com", Steady(now.0 + DAY_US)), None);
        log.add("ada@example.com", Steady(now.0 + DAY_US));
        assert_eq!(
            log.waits_until("ada@example.com", Steady(now.0 + DAY_US)),
            None,
            "the count starts over"
        );
        log.check().unwrap();
    }

    #[test]
    fn a_new_address_replaces_the_oldest() {
        let mut log = GuessLog::default();
        for number in 0..3 * ADDRESSES_MAX as u64 {
            log.add(&format!("{number}@example.com"), Steady(number));
        }
        assert_eq!(log.counts.len(), ADDRESSES_MAX);
        log.check().unwrap();
    }
}
