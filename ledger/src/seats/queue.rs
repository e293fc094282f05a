//! The queue of an event: its records, and queries on them. Most events have none.
//!
//! ```text
//!  queue      terms, join list (hashes only), draw, threshold   } records: in the digest
//!  entries    everyone who entered, in order                    } and in snapshots
//!  bypasses   people who may enter without waiting              }
//!  people     the last entry of each person                     } derived
//!  users      the last entry of each account                    }
//! ```
//! People who wait cost nothing here: their ids are only in the log and in the nodes' files.

mod close;
mod commands;
pub mod crowd;

use alloc::vec::Vec;

use super::SeatLedger;
use super::event::EventSale;
use crate::cow::{CowMap, CowSet};
use crate::digest::RecordHasher;
use crate::ids::{EventId, PersonId, Request, UserId};
use crate::model::merkle::{Hash, Tree};
use crate::model::queue::drand::Signature;
use crate::model::queue::{
    Admission, BEACON_DELAY, CLOSE_DELAY, CloseCause, CloseTime, Commitment, Positions,
    QueueReason, QueueSession, QueueTerms, commitment, late_position, seed,
};
use crate::outcome::{Rejection, Reply, SeatOutcome};
use crate::time::{Millis, Now, Timestamp};
use minicbor::{CborLen, Decode, Encode};
use strum::{IntoStaticStr, VariantNames};

const QUEUE: u32 = 170;
const ENTRY: u32 = 171;
const BYPASS: u32 = 172;

/// See the module.
#[derive(Clone, Debug, Encode, Decode, CborLen)]
pub struct Queue {
    #[n(0)]
    pub(crate) terms: QueueTerms,
    /// The tree over the join list.
    #[n(1)]
    pub(crate) list: Tree,
    /// The cluster's incarnations in which people joined. Ascending, never empty.
    #[n(2)]
    pub(crate) incarnations: Vec<Incarnation>,
    #[n(3)]
    pub(crate) commitment: Commitment,
    #[n(4)]
    pub(crate) closing: Option<Closing>,
    #[n(5)]
    pub(crate) draw: Option<Draw>,
    #[n(6)]
    pub(crate) is_paused: bool,
    #[n(7)]
    pub(crate) admission: Admission,
    /// The second of the admission from which free seats go to the waiting list first; `None` until
    /// everything was sold once.
    #[n(8)]
    pub(crate) waitlist_from: Option<u32>,
    /// Oldest first, never empty.
    #[n(9)]
    pub(crate) closes: Vec<CloseTime>,
    /// When the group was last known to take joins, and the term of its leader then; 0 = unknown.
    #[n(10)]
    pub(crate) watched: (Timestamp, u64),
    #[n(11)]
    pub(crate) is_removed: bool,
    /// By their number, from 0.
    #[cbor(skip)]
    pub(crate) entries: CowMap<u32, QueueEntry>,
    #[cbor(skip)]
    pub(crate) bypasses: CowSet<PersonId>,
    #[cbor(skip)]
    people: CowMap<PersonId, u32>,
    #[cbor(skip)]
    users: CowMap<UserId, u32>,
    /// The number of entries that void places.
    #[cbor(skip)]
    voided: u32,
}

/// The life of the cluster from its creation, or from a restore.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Incarnation {
    #[n(0)]
    pub number: u64,
    /// The first number of the join list that was given in it.
    #[n(1)]
    pub first_join: u64,
}

/// The end of early joining.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Closing {
    /// The beacon's value must be published at least [`BEACON_DELAY`] later.
    #[n(0)]
    pub at: Timestamp,
    /// The number of people who joined early: those with a lower number.
    #[n(1)]
    pub early: u64,
    /// The root of their tree.
    #[n(2)]
    pub root: Hash,
}

/// A draw that has taken place.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Draw {
    #[n(0)]
    pub secret: Hash,
    /// The signature of the beacon's round; `None` = the terms name no beacon.
    #[n(1)]
    pub beacon: Option<Signature>,
    /// The number of different ids among the people who joined early.
    #[n(2)]
    pub distinct: u64,
}

/// A person who entered, or whose places were voided. The record is kept, so that everyone can
/// check who was let in.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct QueueEntry {
    #[n(0)]
    pub person: PersonId,
    #[n(1)]
    pub user: UserId,
    /// The person's number in the join list.
    #[n(2)]
    pub number: u64,
    /// The length of the join list at that time. Lower numbers of this person are used up.
    #[n(3)]
    pub joined: u64,
    /// The threshold at that time.
    #[n(4)]
    pub threshold: u64,
    /// The second of the admission at that time.
    #[n(5)]
    pub(crate) second: u32,
    /// The second with which the session ends; 0 = it ended with a purchase.
    #[n(6)]
    pub(crate) until: u32,
    /// Whether the person has held seats, or uses another account now.
    #[n(7)]
    pub(crate) has_held: bool,
    /// Whether staff let the person bypass the queue.
    #[n(8)]
    pub is_bypass: bool,
    /// Whether the person continues the session of their previous entry, with another account.
    #[n(9)]
    pub is_moved: bool,
    /// Whether staff voided the person's places instead. Such an entry has no account, number or
    /// session.
    #[n(10)]
    pub is_void: bool,
    /// Whether their proof exempts them from the limits by address.
    #[n(11)]
    pub(crate) is_proven: bool,
    /// The [network](crate::model::origin::Origin::network) from which they entered; 0 = a trusted
    /// one.
    #[n(12)]
    pub network: u32,
}

/// The stage of a queue.
#[derive(Clone, Copy, Debug, PartialEq, Eq, IntoStaticStr, VariantNames)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum QueueState {
    /// Anyone who joins now takes part in the draw.
    Joining,
    /// Early joining has ended, and the draw has not taken place.
    Drawing,
    /// All positions are known, and nobody's turn has come.
    Ready,
    /// People enter.
    Open,
    /// Staff paused the queue.
    Paused,
    /// Everyone may enter.
    Drained,
    /// Staff removed the queue. Everyone can hold seats without it.
    Removed,
}

/// What the leader of the group must propose next.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum QueueStep {
    Watch,
    Close,
    Draw,
    Admit,
}

impl Queue {
    pub(crate) fn new(terms: QueueTerms, commitment: Commitment, at: Timestamp) -> Self {
        let close = CloseTime {
            at,
            joined: 0,
            closes_at: terms.closes_at,
            commitment: commitment.hash,
            cause: CloseCause::Created,
        };
        Self {
            admission: Admission::new(terms.rate_max),
            terms,
            list: Tree::default(),
            incarnations: alloc::vec![Incarnation {
                number: commitment.incarnation,
                first_join: 0
            }],
            commitment,
            closing: None,
            draw: None,
            is_paused: false,
            is_removed: false,
            waitlist_from: None,
            closes: alloc::vec![close],
            watched: (at, 0),
            voided: 0,
            entries: CowMap::new(),
            bypasses: CowSet::new(),
            people: CowMap::new(),
            users: CowMap::new(),
        }
    }

    pub fn terms(&self) -> &QueueTerms {
        &self.terms
    }

    /// The tree over the join list, with the number of people in it.
    pub fn list(&self) -> &Tree {
        &self.list
    }

    /// The promise for the draw. The leader derives the secret from its incarnation.
    pub fn commitment(&self) -> Commitment {
        self.commitment
    }

    pub fn closing(&self) -> Option<Closing> {
        self.closing
    }

    /// The draw; `None` if it has not taken place, or if nobody joined early.
    pub fn draw(&self) -> Option<&Draw> {
        self.draw.as_ref()
    }

    pub fn state(&self) -> QueueState {
        match &self.closing {
            _ if self.is_removed => QueueState::Removed,
            None if !self.is_drained() => QueueState::Joining,
            Some(closing) if closing.early > 0 && self.draw.is_none() && !self.is_drained() => {
                QueueState::Drawing
            }
            _ if self.is_paused => QueueState::Paused,
            _ if self.is_drained() => QueueState::Drained,
            _ if self.admission.second == 0 => QueueState::Ready,
            _ => QueueState::Open,
        }
    }

    /// The number of people who joined early, so far.
    pub fn early(&self) -> u64 {
        self.closing.map_or(self.list.count(), |closing| closing.early)
    }

    /// The number of different people in the draw; 0 before it, and if nobody joined early.
    pub fn distinct(&self) -> u64 {
        self.draw.as_ref().map_or(0, |draw| draw.distinct)
    }

    /// People with a lower position may enter. It never falls.
    pub fn threshold(&self) -> u64 {
        self.admission.threshold
    }

    /// The number of people whose turn came within the last minute.
    pub fn per_minute(&self) -> u64 {
        self.admission.per_minute()
    }

    /// The cluster's incarnation in which people join now, and its first number. A node whose
    /// cluster has a later incarnation must first propose
    /// [`Restored`](crate::command::QueueCommand::Restored), and takes no joins until then.
    pub fn incarnation(&self) -> Incarnation {
        self.incarnations.last().copied().unwrap_or_default()
    }

    /// The incarnation in which this number was given. A pass with another one is not valid: after
    /// a restore, numbers are given again.
    pub fn incarnation_of(&self, number: u64) -> Option<u64> {
        let given = self
            .incarnations
            .iter()
            .rfind(|known| known.first_join <= number)
            .filter(|_| number < self.list.count());
        given.map(|known| known.number)
    }

    /// The seed of the draw.
    pub fn seed(&self) -> Option<Hash> {
        let (closing, draw) = self.closing.as_ref().zip(self.draw.as_ref())?;
        Some(seed(
            &draw.secret,
            &closing.root,
            closing.early,
            &draw.beacon.as_ref().map(Signature::value).unwrap_or_default(),
        ))
    }

    /// The position of the person with this number in the join list; `None` until it is known. For
    /// many people, use [`Positions`].
    pub fn position(&self, person: PersonId, number: u64) -> Option<u64> {
        let early = self.closing?.early;
        if number >= early {
            return Some(late_position(number, early));
        }
        self.seed().map(|seed| Positions::new(&seed).of(person))
    }

    /// The position with which a person enters; `None` until it is known. Anyone who bypasses the
    /// queue comes before everyone.
    pub fn entry_position(&self, person: PersonId, number: u64) -> Option<u64> {
        if self.bypasses.contains(person) { Some(0) } else { self.position(person, number) }
    }

    /// The number and the position of a person who has these numbers in the join list, ascending.
    /// `None` if all are used up. While their session is open, they keep the place with which they
    /// entered, so that they can continue on another device.
    pub fn place(&self, person: PersonId, numbers: &[u64]) -> Option<(u64, Option<u64>)> {
        let (number, is_bypass) =
            match self.last_entry(person).filter(|entry| entry.until > self.admission.second) {
                Some(entry) => (entry.number, entry.is_bypass),
                None => (
                    numbers.iter().copied().find(|&number| !self.is_used_up(person, number))?,
                    false,
                ),
            };
        Some((number, if is_bypass { Some(0) } else { self.entry_position(person, number) }))
    }

    /// The position with which a person joins the waiting list: that of the first of their numbers
    /// with which they have not bought seats.
    pub fn waitlist_position(&self, person: PersonId, numbers: &[u64]) -> Option<u64> {
        // Only people with several numbers can have entered more than once. Few do, so all entries
        // are rarely read.
        let mut entries: Vec<&QueueEntry> = match numbers {
            [_, _, ..] => self.entries(0).filter(|entry| entry.person == person).collect(),
            _ => self.last_entry(person).into_iter().collect(),
        };
        // A session that moved to another account has several entries. The last one tells how it
        // ended.
        entries.reverse();
        entries.dedup_by_key(|entry| entry.number);
        let bought = entries.iter().find(|entry| entry.until == 0).map_or(0, |entry| entry.joined);
        let number = numbers.iter().copied().find(|&number| number >= bought)?;
        self.position(person, number)
    }

    /// Whether this person may enter now, if the sale is on and the queue is not paused.
    pub fn may_enter(&self, person: PersonId, number: u64) -> bool {
        self.is_drained()
            || self
                .entry_position(person, number)
                .is_some_and(|position| position < self.admission.threshold)
    }

    /// Whether the waiting list comes before those who enter: everything was sold, or everyone may
    /// enter.
    pub(crate) fn serves_waitlist(&self) -> bool {
        self.waitlist_from.is_some_and(|from| from <= self.admission.second) || self.is_drained()
    }

    /// The open session of an account.
    pub fn session(&self, user: UserId, now: Now) -> Option<QueueSession> {
        self.open_session(self.users.get(&user), now)
    }

    /// The open session of a person, who may have entered with another account.
    pub fn session_of(&self, person: PersonId, now: Now) -> Option<QueueSession> {
        self.open_session(self.people.get(&person), now)
    }

    fn open_session(&self, number: Option<&u32>, now: Now) -> Option<QueueSession> {
        let entry =
            self.entries.get(number?).filter(|entry| entry.until > self.admission.second)?;
        // The next step ends the current second.
        let left = Millis::from_secs(u64::from(entry.until - self.admission.second - 1));
        let until = now.moment(self.admission.next_at.max(now.steady).plus(left));
        Some(QueueSession { person: entry.person, user: entry.user, until })
    }

    /// Whether a person has entered with this number or a later one, so that it is not valid any
    /// more.
    pub fn is_used_up(&self, person: PersonId, number: u64) -> bool {
        self.last_entry(person).is_some_and(|last| number < last.joined)
    }

    /// The people who entered, in order, from this number on. Someone whose session ended can enter
    /// again.
    pub fn entries(&self, from: u32) -> impl Iterator<Item = &QueueEntry> {
        (from..=u32::MAX).map_while(|number| self.entries.get(&number))
    }

    /// How often people entered.
    pub fn entered(&self) -> u32 {
        self.entries.len() as u32 - self.voided
    }

    /// How often staff voided the places of a person.
    pub fn voided(&self) -> u32 {
        self.voided
    }

    /// The number of people whom staff let bypass the queue, and who have not entered yet.
    pub fn bypasses(&self) -> usize {
        self.bypasses.len()
    }

    pub(crate) fn is_drained(&self) -> bool {
        self.admission.threshold == u64::MAX
    }

    /// The last entry of a person.
    pub(crate) fn last_entry(&self, person: PersonId) -> Option<&QueueEntry> {
        self.entries.get(self.people.get(&person)?)
    }

    /// The last entry of an account, with its number. `None` if its person has entered again with
    /// another account.
    pub(crate) fn entry_of(&self, user: UserId) -> Option<(u32, &QueueEntry)> {
        let number = *self.users.get(&user)?;
        let entry = self.entries.get(&number)?;
        (self.people.get(&entry.person) == Some(&number)).then_some((number, entry))
    }

    /// The last entry of an account, even if its person has gone on without it.
    pub(crate) fn last_entry_with(&self, user: UserId) -> Option<&QueueEntry> {
        self.entries.get(self.users.get(&user)?)
    }

    /// An entry of a person at this moment, without an account or a session.
    pub(crate) fn new_entry(&self, person: PersonId) -> QueueEntry {
        QueueEntry {
            person,
            user: UserId(0),
            number: 0,
            joined: self.list.count(),
            threshold: self.admission.threshold,
            second: self.admission.second,
            until: 0,
            has_held: false,
            is_bypass: false,
            is_moved: false,
            is_void: false,
            is_proven: false,
            network: 0,
        }
    }

    /// Adds an entry. Returns its number.
    pub(crate) fn push(&mut self, entry: QueueEntry) -> u32 {
        let number = self.entries.len() as u32;
        self.people.insert(entry.person, number);
        if entry.is_void {
            self.voided += 1;
        } else {
            self.users.insert(entry.user, number);
        }
        self.entries.insert(number, entry);
        number
    }

    /// Whether the draw has the promised secret, a plausible number of people, and a value of the
    /// beacon if the terms name one.
    pub(crate) fn is_valid(&self, draw: &Draw) -> bool {
        let fits = (1..=self.early()).contains(&draw.distinct)
            && draw.beacon.is_some() == self.terms.beacon.is_some();
        fits && commitment(&draw.secret) == self.commitment.hash
    }

    /// The hash of every record.
    pub(crate) fn hashes(&self, event: EventId) -> impl Iterator<Item = u128> {
        let entries = self
            .entries
            .sorted()
            .into_iter()
            .map(move |(&number, entry)| hash_entry(event, number, entry));
        entries
            .chain(self.bypasses.iter().map(move |person| hash_bypass(event, person)))
            .chain([hash_queue(event, self)])
    }
}

pub(crate) fn hash_queue(event: EventId, queue: &Queue) -> u128 {
    RecordHasher::new(QUEUE).u128(event.0).record(queue).finish()
}

pub(crate) fn hash_entry(event: EventId, number: u32, entry: &QueueEntry) -> u128 {
    RecordHasher::new(ENTRY).u128(event.0).u32(number).record(entry).finish()
}

pub(crate) fn hash_bypass(event: EventId, person: PersonId) -> u128 {
    RecordHasher::new(BYPASS).u128(event.0).u128(person.0).finish()
}

impl SeatLedger {
    /// The reply to a hold whose buyer does not prove that they entered from the event's queue: the
    /// first reply if the request is known, or else a refusal. `None` = the event has no queue.
    pub fn hold_without_session(
        &self,
        request: Request,
        event: EventId,
    ) -> Option<Reply<SeatOutcome>> {
        self.event(event)?.active_queue()?;
        Some(self.first_reply_or(request, || Rejection::QueueRefused {
            reason: QueueReason::AdmissionRequired,
        }))
    }
}

impl EventSale {
    /// The queue that buyers must pass, if there is one.
    pub(crate) fn active_queue(&self) -> Option<&Queue> {
        self.queue().filter(|queue| !queue.is_removed)
    }

    /// The event's queue, or the record of a removed one.
    pub fn queue(&self) -> Option<&Queue> {
        self.queue.as_deref()
    }

    /// The command for the event's queue that the leader of the group must propose now. It is
    /// refused at any other time, so it does no harm if two leaders propose it.
    pub fn queue_step(&self, now: Now) -> Option<QueueStep> {
        let queue = self.queue()?;
        let is_due = |from: Timestamp, delay| from.plus(delay) <= now.clock;
        match queue.state() {
            QueueState::Joining if queue.is_watch_due(now.clock) => Some(QueueStep::Watch),
            QueueState::Joining => {
                is_due(queue.terms.closes_at, CLOSE_DELAY).then_some(QueueStep::Close)
            }
            QueueState::Drawing => (queue.terms.beacon.is_none()
                || is_due(queue.closing?.at, BEACON_DELAY))
            .then_some(QueueStep::Draw),
            QueueState::Removed => None,
            QueueState::Ready | QueueState::Open | QueueState::Paused | QueueState::Drained => {
                let can_sell = self.free_for_admission(queue) > 0 || self.totals.held > 0;
                let is_on_sale = self.check_open(now.clock).is_ok();
                (can_sell && is_on_sale && queue.admission.next_at <= now.steady)
                    .then_some(QueueStep::Admit)
            }
        }
    }
}
