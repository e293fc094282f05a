//! The people behind accounts. Anyone can open many accounts, so the limit of tickets counts per
//! person wherever the ledger learns who that is: when they enter from a queue, or join the waiting
//! list.

use super::address_limits::tally;
use crate::cow::CowMap;
use crate::digest::{Accumulator, RecordHasher};
use crate::ids::{EventId, PersonId, UserId};
use crate::seats::event::EventSale;
use crate::seats::transaction::Transaction;

const PERSON: u32 = 184;

#[derive(Clone, Debug, Default)]
pub(crate) struct Persons {
    /// The person of each account that has one.
    pub(crate) of: CowMap<UserId, PersonId>,
    /// The seats that the accounts of each person hold or own. Derived.
    pub(crate) totals: CowMap<PersonId, u32>,
}

impl Persons {
    /// The seats of the person with this account; `None` if the account has no person.
    pub(crate) fn total(&self, user: UserId) -> Option<u32> {
        Some(self.totals.get(self.of.get(&user)?).copied().unwrap_or(0))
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
            .for_each(|(&user, &person)| digest.add(hash(event, user, person)));
    }
}

fn hash(event: EventId, user: UserId, person: PersonId) -> u128 {
    RecordHasher::new(PERSON).u128(event.0).u128(user.0).u128(person.0).finish()
}

impl EventSale {
    /// The seats of each person, counted from those of their accounts.
    pub(crate) fn person_totals(&self) -> CowMap<PersonId, u32> {
        let mut totals = CowMap::new();
        for (&user, &person) in self.persons.of.sorted() {
            tally(&mut totals, person, self.user_count(user).total().into());
        }
        totals
    }
}

impl Transaction<'_> {
    /// Counts the seats of an account for this person. An account that has seats stays with its
    /// person: otherwise it could take them away from that person's limit.
    pub(crate) fn set_person(&mut self, user: UserId, person: PersonId) {
        let event = self.sale.id;
        let total = self.sale.user_count(user).total();
        if let Some(&known) = self.sale.persons.of.get(&user) {
            if total > 0 {
                return;
            }
            self.digest.remove(hash(event, user, known));
            self.sale.waitlist.is_outdated |= known != person;
        }
        self.digest.add(hash(event, user, person));
        self.sale.persons.of.insert(user, person);
        self.sale.persons.count(user, total.into());
        self.sale.waitlist.lines.wake(user, None);
    }
}
