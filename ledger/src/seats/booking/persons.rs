//! The people behind accounts. Anyone can open many accounts, so the limit of tickets counts per
//! person wherever the ledger learns who that is: when they enter from a queue, join the waiting
//! list, or use a code with a proof.
//!
//! A queue and a list of members know the same human by different names. So an account can have a
//! person of each kind, and its seats count for both.

use super::address_limits::tally;
use crate::cow::CowMap;
use crate::digest::{Accumulator, RecordHasher};
use crate::ids::{EventId, PersonId, UserId};
use crate::model::promos::Proof;
use crate::seats::event::EventSale;
use crate::seats::transaction::Transaction;

pub(crate) const PERSON: u32 = 184;
pub(crate) const MEMBER: u32 = 185;

/// The persons of one kind. `TAG` is that of their records in the digest.
#[derive(Clone, Debug, Default)]
pub(crate) struct Persons<const TAG: u32> {
    /// The person of each account that has one.
    pub(crate) of: CowMap<UserId, PersonId>,
    /// The seats that the accounts of each person hold or own. Derived.
    pub(crate) totals: CowMap<PersonId, u32>,
}

/// The seats that count towards a buyer's limit.
#[derive(Clone, Copy, Debug)]
pub(crate) struct CountedSeats {
    /// Who has them; `None` = the account alone.
    pub(crate) person: Option<PersonId>,
    pub(crate) count: u32,
}

impl<const TAG: u32> Persons<TAG> {
    /// The person whom an account with `own` seats cannot leave. Otherwise it could take them away
    /// from that person's limit.
    pub(crate) fn bound_to(&self, user: UserId, own: u32) -> Option<PersonId> {
        self.of.get(&user).copied().filter(|_| own > 0)
    }

    /// What the person of an account with `own` seats has, once `new` is [set](Self::set).
    fn counted(&self, user: UserId, own: u32, new: Option<PersonId>) -> Option<CountedSeats> {
        let known = self.of.get(&user).copied();
        let person = self.bound_to(user, own).or(new).or(known)?;
        let total = self.totals.get(&person).copied().unwrap_or(0);
        let count = if known == Some(person) { total } else { total.saturating_add(own) };
        Some(CountedSeats { person: Some(person), count })
    }

    /// Counts the `own` seats of an account for this person, unless it is bound to one.
    fn set(
        &mut self,
        event: EventId,
        user: UserId,
        own: u32,
        person: PersonId,
        digest: &mut Accumulator,
    ) -> Assignment {
        if self.bound_to(user, own).is_some() {
            return Assignment::Refused;
        }
        let known = self.of.insert(user, person);
        if let Some(known) = known {
            digest.remove(Self::hash(event, user, known));
        }
        digest.add(Self::hash(event, user, person));
        self.count(user, own.into());
        if known.is_some_and(|known| known != person) { Assignment::Moved } else { Assignment::Set }
    }

    /// Notes that an account has more or fewer seats. Returns its person.
    pub(crate) fn count(&mut self, user: UserId, change: i64) -> Option<PersonId> {
        let person = *self.of.get(&user)?;
        tally(&mut self.totals, person, change);
        Some(person)
    }

    /// Adds every record to a digest.
    pub(crate) fn add_hashes(&self, event: EventId, digest: &mut Accumulator) {
        self.of
            .sorted()
            .into_iter()
            .for_each(|(&user, &person)| digest.add(Self::hash(event, user, person)));
    }

    /// The seats of each person, counted from those of their accounts.
    pub(crate) fn derived_totals(&self, sale: &EventSale) -> CowMap<PersonId, u32> {
        let mut totals = CowMap::new();
        for (&user, &person) in self.of.sorted() {
            tally(&mut totals, person, sale.user_count(user).total().into());
        }
        totals
    }

    fn hash(event: EventId, user: UserId, person: PersonId) -> u128 {
        RecordHasher::new(TAG).u128(event.0).u128(user.0).u128(person.0).finish()
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Assignment {
    Refused,
    Set,
    /// The account had another person before.
    Moved,
}

impl EventSale {
    /// The highest count among the persons that an account has after a hold with this proof.
    pub(crate) fn counted_seats(&self, user: UserId, proof: Option<Proof>) -> CountedSeats {
        let own = self.user_count(user).total();
        let (person, member) = match proof {
            Some(Proof::Pass(person, _)) => (Some(person), None),
            Some(Proof::Link(member)) => (None, Some(member)),
            None => (None, None),
        };
        let both =
            [self.persons.counted(user, own, person), self.members.counted(user, own, member)];
        let highest = both.into_iter().flatten().max_by_key(|seats| seats.count);
        highest.unwrap_or(CountedSeats { person: None, count: own })
    }
}

impl Transaction<'_> {
    /// Counts the seats of an account for this person of the queue or the waiting list.
    pub(crate) fn set_person(&mut self, user: UserId, person: PersonId) {
        let own = self.sale.user_count(user).total();
        let assignment = self.sale.persons.set(self.sale.id, user, own, person, self.digest);
        self.wake_after(user, assignment);
    }

    /// Counts the seats of an account for the person of this proof.
    pub(crate) fn set_proven(&mut self, user: UserId, proof: Proof) {
        let Proof::Link(member) = proof else { return self.set_person(user, proof.person()) };
        let own = self.sale.user_count(user).total();
        let assignment = self.sale.members.set(self.sale.id, user, own, member, self.digest);
        self.wake_after(user, assignment);
    }

    /// With another person, an account on the waiting list may be below its limit.
    fn wake_after(&mut self, user: UserId, assignment: Assignment) {
        if assignment != Assignment::Refused {
            self.sale.waitlist.is_outdated |= assignment == Assignment::Moved;
            self.sale.waitlist.lines.wake(user, None);
        }
    }
}
