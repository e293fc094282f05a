//! The queues of notices. Notices are removed one by one, so that one whose e-mail is refused does
//! not hold up those behind it.

use alloc::collections::{BTreeMap, VecDeque};
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::{NOTICE, NOTICES, Notice, UNCONFIRMED, hash_record};
use crate::command::Unconfirmed;
use crate::digest::Accumulator;
use crate::ids::EventId;
use crate::time::Steady;
use minicbor::{CborLen, Decode, Encode};

/// The kind of an e-mail, by its priority.
#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::IntoStaticStr)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Mail {
    /// Somebody waits for it, or has little time to act on it.
    Urgent,
    /// To one person, about their own orders and tickets.
    Transactional,
    /// To many people, such as everybody with a ticket for an event.
    Bulk,
}

impl Mail {
    pub const ALL: [Self; 3] = [Self::Urgent, Self::Transactional, Self::Bulk];
}

/// A notice in its queue.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct QueuedNotice {
    /// Ascending, and unique in the group.
    #[n(0)]
    pub number: u64,
    #[n(1)]
    pub queued_at: Steady,
    #[n(2)]
    pub notice: Notice,
}

/// The queues, indexed by [`Mail`], with their own digest.
#[derive(Clone, Debug, Default)]
pub struct Notices {
    queues: [BTreeMap<u64, Arc<QueuedNotice>>; 3],
    /// The bulk queue again, by event. None is empty.
    bulk: BTreeMap<Option<EventId>, BTreeMap<u64, Arc<QueuedNotice>>>,
    /// The notices in the queues that had tries with an unknown outcome. From feature level 4 on.
    unconfirmed: BTreeMap<u64, Unconfirmed>,
    next_number: u64,
    digest: Accumulator,
}

impl Notices {
    /// The notices of a queue, oldest first.
    pub fn waiting(&self, mail: Mail) -> impl ExactSizeIterator<Item = &QueuedNotice> {
        self.queues[mail as usize].values().map(|queued| &**queued)
    }

    /// The notices of a queue in the order in which to send them, each with its turn. In the bulk
    /// queue, each event has one notice in a turn, so that a stadium does not hold up a club.
    pub fn in_turns(&self, mail: Mail) -> impl Iterator<Item = (usize, &QueuedNotice)> {
        let is_bulk = mail == Mail::Bulk;
        let mut lines: VecDeque<_> = if is_bulk {
            self.bulk.values().map(|line| line.values().enumerate()).collect()
        } else {
            [self.queues[mail as usize].values().enumerate()].into()
        };
        core::iter::from_fn(move || {
            while let Some(mut line) = lines.pop_front() {
                if let Some((turn, queued)) = line.next() {
                    lines.push_back(line);
                    return Some((if is_bulk { turn } else { 0 }, &**queued));
                }
            }
            None
        })
    }

    pub fn get(&self, number: u64) -> Option<&QueuedNotice> {
        self.queues.iter().find_map(|queue| Some(&**queue.get(&number)?))
    }

    pub fn unconfirmed(&self, number: u64) -> Option<Unconfirmed> {
        self.unconfirmed.get(&number).copied()
    }

    pub fn all_unconfirmed(&self) -> impl Iterator<Item = (u64, Unconfirmed)> {
        self.unconfirmed.iter().map(|(number, tries)| (*number, *tries))
    }

    /// Returns false, and changes nothing, if the notice is gone or these tries are known.
    pub(super) fn set_unconfirmed(&mut self, number: u64, tries: Unconfirmed) -> bool {
        if self.get(number).is_none() || self.unconfirmed(number) >= Some(tries) {
            return false;
        }
        self.forget_unconfirmed(number);
        self.digest.add(hash_record(UNCONFIRMED, &(number, tries)));
        self.unconfirmed.insert(number, tries);
        true
    }

    pub(super) fn forget_unconfirmed(&mut self, number: u64) {
        if let Some(tries) = self.unconfirmed.remove(&number) {
            self.digest.remove(hash_record(UNCONFIRMED, &(number, tries)));
        }
    }

    pub(super) fn push(&mut self, notice: Notice, queued_at: Steady) {
        self.insert(QueuedNotice { number: self.next_number, queued_at, notice });
        self.next_number = self.next_number.saturating_add(1);
    }

    /// Returns false if the number was taken.
    pub(super) fn insert(&mut self, queued: QueuedNotice) -> bool {
        self.digest.add(hash_record(NOTICE, &queued));
        let mail = queued.notice.news.mail();
        let queued = Arc::new(queued);
        if mail == Mail::Bulk {
            let line = self.bulk.entry(queued.notice.event).or_default();
            line.insert(queued.number, Arc::clone(&queued));
        }
        self.queues[mail as usize].insert(queued.number, queued).is_none()
    }

    pub(super) fn remove(&mut self, numbers: &[u64]) {
        for number in numbers {
            if let Some(queued) = self.queues.iter_mut().find_map(|queue| queue.remove(number)) {
                self.digest.remove(hash_record(NOTICE, &*queued));
                self.forget_unconfirmed(*number);
                let event = queued.notice.event;
                let line = self.bulk.get_mut(&event);
                if line.is_some_and(|line| line.remove(number).is_some() && line.is_empty()) {
                    self.bulk.remove(&event);
                }
            }
        }
    }

    pub(super) fn remove_where(&mut self, fits: impl Fn(&Notice) -> bool) {
        let numbers: Vec<u64> =
            self.all().filter(|queued| fits(&queued.notice)).map(|queued| queued.number).collect();
        self.remove(&numbers);
    }

    pub(super) fn all(&self) -> impl Iterator<Item = &QueuedNotice> {
        Mail::ALL.into_iter().flat_map(|mail| self.waiting(mail))
    }

    pub(super) fn accumulator(&self) -> Accumulator {
        let mut digest = self.digest;
        digest.add(hash_record(NOTICES, &self.next_number));
        digest
    }

    pub(super) fn next_number(&self) -> u64 {
        self.next_number
    }

    /// Empties the queues, before the notices of a snapshot are inserted.
    pub(super) fn begin_at(&mut self, next_number: u64) {
        *self = Self { next_number, ..Self::default() };
    }

    pub(super) fn check(&self) -> Result<(), String> {
        let mut digest = Accumulator::default();
        self.all().for_each(|queued| digest.add(hash_record(NOTICE, queued)));
        self.all_unconfirmed().for_each(|tries| digest.add(hash_record(UNCONFIRMED, &tries)));
        if self.all().any(|queued| queued.number >= self.next_number) {
            return Err(String::from("a notice has a number that was not assigned"));
        }
        if digest == self.digest {
            Ok(())
        } else {
            Err(String::from("the digest of the notices does not match"))
        }
    }
}
