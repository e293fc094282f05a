//! The waiting list of an event: buyers who want seats although nothing is left for them. Seats
//! that come back are held for the first of them who can use them. The same entry does both, so
//! nobody else can take the seats in between. Only what nobody on the list can use goes back on
//! sale. If the event has a queue, this begins when everything was sold: until then, seats that
//! come back are for those who enter.
//!
//! ```text
//!  a refund, a hold that ended,             --> an offer, which is a hold (`offers.rs`)
//!    unblocked seats, a lower price
//!  the offer is bought, released or expires --> the buyer leaves the list
//!  staff revoke the offer                   --> the buyer waits again, at the same place
//! ```

mod lines;
mod offers;

use alloc::vec::Vec;

use super::lifecycle::not_found;
use crate::command::{Delivery, HoldBounds};
use crate::cow::CowMap;
use crate::digest::{Accumulator, RecordHasher};
use crate::ids::{EventId, HoldId, PersonId, UserId};
use crate::model::orders::Actor;
use crate::outcome::{HoldInfo, Reply, SeatOutcome, StateReason};
use crate::seats::event::EventSale;
use crate::seats::payments::pay::Decision;
use crate::seats::transaction::Transaction;
use crate::time::{Now, Steady, Timestamp};
use lines::Lines;
use minicbor::{CborLen, Decode, Encode};

/// The most buyers on a list. Unit tests have a smaller limit.
pub(crate) const BUYERS_MAX: usize = if cfg!(test) { 20 } else { 100_000 };

const ENTRY: u32 = 180;
const SALES_END: u32 = 181;
const PLACE: u32 = 183;

/// The position of buyers without a place in the event's queue.
pub(crate) const NO_PLACE: u64 = u64::MAX;

/// See the module.
#[derive(Clone, Debug, Default)]
pub(crate) struct Waitlist {
    pub(crate) buyers: CowMap<UserId, WaitlistEntry>,
    /// The places in the event's queue with which buyers joined, by position.
    pub(crate) places: CowMap<u64, ListedPlace>,
    /// Nothing is offered after the end of the sale; `None` = it does not end.
    pub(crate) sales_end: Option<Timestamp>,
    /// The buyers without an offer. Derived from `buyers`.
    pub(crate) lines: Lines,
    /// The account with which each mailbox is on the list. Derived from `buyers`.
    accounts: CowMap<PersonId, UserId>,
    /// Whether there may be seats that a buyer could not use before. Always false between two
    /// commands.
    pub(crate) is_outdated: bool,
}

/// A buyer who waits. Sorted by their turn.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Encode, Decode, CborLen)]
pub(crate) struct Waiting {
    /// Their position in the event's queue, or [`NO_PLACE`].
    #[n(0)]
    pub(crate) position: u64,
    /// When they joined the list.
    #[n(1)]
    pub(crate) since: Steady,
    #[n(2)]
    pub(crate) user: UserId,
    /// The number of seats that they want.
    #[n(3)]
    pub(crate) quantity: u32,
    /// The highest price of a seat, in minor units; `None` = any.
    #[n(4)]
    pub(crate) max_price: Option<u64>,
}

/// The record of a buyer on the list.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub(crate) struct WaitlistEntry {
    #[n(0)]
    pub(crate) waiting: Waiting,
    /// The limits of the hold that they will be offered.
    #[n(1)]
    pub(crate) bounds: HoldBounds,
    /// The hold that they are offered; `None` = they wait.
    #[n(2)]
    pub(crate) offer: Option<HoldId>,
    /// The owner of the account's mailbox; `None` = unknown.
    #[n(3)]
    pub(crate) mailbox: Option<PersonId>,
}

/// A place in the event's queue that somebody used to join the list. It serves one account, and
/// only until that has had an offer or bought seats: a person can have many accounts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub(crate) struct ListedPlace {
    #[n(0)]
    pub(crate) position: u64,
    /// The buyer who waits with it; `None` = nobody can use it again.
    #[n(1)]
    pub(crate) user: Option<UserId>,
}

/// An entry in a waiting list, as its buyer sees it.
#[derive(Clone, Debug, PartialEq, Eq, minicbor::Encode, minicbor::Decode)]
pub struct WaitlistView {
    /// The number of seats that they want.
    #[n(0)]
    pub quantity: u32,
    /// The highest price of a seat, in minor units; `None` = any.
    #[n(1)]
    pub max_price: Option<u64>,
    /// The buyer's place among those who wait, from 1; `None` while they have an offer.
    #[n(2)]
    pub position: Option<usize>,
    /// The seats that are held for them.
    #[n(3)]
    pub offer: Option<HoldInfo>,
}

impl Waiting {
    /// Whether seats can fit these terms that do not fit the others.
    fn takes_more_than(self, other: Self) -> bool {
        self.quantity < other.quantity
            || self.max_price.unwrap_or(u64::MAX) > other.max_price.unwrap_or(u64::MAX)
    }
}

impl Waitlist {
    /// Stores or removes the record of a buyer. Returns the previous one.
    pub(crate) fn set(
        &mut self,
        user: UserId,
        entry: Option<WaitlistEntry>,
    ) -> Option<WaitlistEntry> {
        let old = match entry {
            Some(entry) => self.buyers.insert(user, entry),
            None => self.buyers.remove(&user),
        };
        let in_line = |entry: Option<WaitlistEntry>| {
            entry.filter(|entry| entry.offer.is_none()).map(|entry| entry.waiting)
        };
        in_line(old).into_iter().for_each(|old| self.lines.remove(old));
        in_line(entry).into_iter().for_each(|new| self.lines.insert(new));
        old.and_then(|old| old.mailbox)
            .into_iter()
            .for_each(|person| _ = self.accounts.remove(&person));
        entry
            .and_then(|new| new.mailbox)
            .into_iter()
            .for_each(|person| _ = self.accounts.insert(person, user));
        old
    }

    /// Adds every record to a digest.
    pub(crate) fn add_hashes(&self, event: EventId, digest: &mut Accumulator) {
        digest.add(hash_end(event, self.sales_end));
        self.buyers
            .sorted()
            .into_iter()
            .for_each(|(_, entry)| digest.add(hash_entry(event, entry)));
        self.places
            .sorted()
            .into_iter()
            .for_each(|(_, place)| digest.add(hash_place(event, place)));
    }
}

fn hash_entry(event: EventId, entry: &WaitlistEntry) -> u128 {
    RecordHasher::new(ENTRY).u128(event.0).record(entry).finish()
}

fn hash_place(event: EventId, place: &ListedPlace) -> u128 {
    RecordHasher::new(PLACE).u128(event.0).record(place).finish()
}

/// Zero if the event has had no waiting list.
fn hash_end(event: EventId, end: Option<Timestamp>) -> u128 {
    end.map_or(0, |end| RecordHasher::new(SALES_END).u128(event.0).u64(end.0).finish())
}

impl EventSale {
    /// A buyer's entry in the waiting list; `None` = they are not on it.
    pub fn waitlist_entry(&self, user: UserId, now: Now) -> Option<WaitlistView> {
        let WaitlistEntry { waiting, offer, .. } = *self.waitlist.buyers.get(&user)?;
        let position = offer.is_none().then(|| self.waitlist.lines.order().rank(waiting) + 1);
        let offer = offer.and_then(|hold| self.hold(hold, now));
        Some(WaitlistView {
            quantity: waiting.quantity,
            max_price: waiting.max_price,
            position,
            offer,
        })
    }

    /// The buyers on the waiting list with their entries: first those with an offer, then the
    /// others in their order. Reads all entries.
    pub fn waitlist(&self, now: Now) -> Vec<(UserId, WaitlistView)> {
        let mut entries: Vec<&WaitlistEntry> =
            self.waitlist.buyers.sorted().into_iter().map(|(_, entry)| entry).collect();
        entries.sort_by_key(|entry| (entry.offer.is_none(), entry.waiting));
        let offers = entries.iter().filter(|entry| entry.offer.is_some()).count();
        let view = |(at, entry): (usize, &WaitlistEntry)| {
            let Waiting { user, quantity, max_price, .. } = entry.waiting;
            let position = (at + 1).checked_sub(offers).filter(|_| entry.offer.is_none());
            let offer = entry.offer.and_then(|hold| self.hold(hold, now));
            (user, WaitlistView { quantity, max_price, position, offer })
        };
        entries.into_iter().enumerate().map(view).collect()
    }

    /// The buyers on the waiting list, ascending by id. Reads all entries.
    pub fn waiting_users(&self) -> impl Iterator<Item = UserId> {
        self.waitlist.buyers.sorted().into_iter().map(|(user, _)| *user)
    }

    /// The number of buyers on the waiting list, including those with an offer.
    pub fn waitlist_len(&self) -> usize {
        self.waitlist.buyers.len()
    }

    /// How often this replica has looked at an entry of the waiting list to offer it seats, since
    /// it loaded the event.
    pub fn waitlist_checks(&self) -> u64 {
        self.waitlist.lines.checks
    }

    /// The end of the sale, as far as the waiting list knows; `None` if nobody is on it.
    pub fn waitlist_end(&self) -> Option<Timestamp> {
        self.waitlist.sales_end.filter(|_| !self.waitlist.buyers.is_empty())
    }
}

impl Transaction<'_> {
    /// Adds a buyer for whom nothing is on sale. A buyer who is on the list keeps their place, or
    /// gets a better one. But with terms that more seats fit, they count as joining now. Otherwise
    /// anyone could join early, with terms that no seat fits.
    pub(crate) fn join_waitlist(
        &mut self,
        new: Waiting,
        person: Option<PersonId>,
        mailbox: Option<PersonId>,
        bounds: HoldBounds,
    ) -> Decision {
        self.check_on_sale(bounds.sales_end)?;
        let known = self.sale.waitlist.buyers.get(&new.user).copied();
        if known.is_some_and(|known| known.offer.is_some()) {
            return Err(
                StateReason::SeatsHeld.refusal("seats are held for you: buy or release them first")
            );
        }
        if known.is_none() && self.sale.waitlist.buyers.len() >= BUYERS_MAX {
            return Err(StateReason::WaitlistFull.refusal("the waiting list is full"));
        }

        let has = self.sale.user_count(new.user);
        if mailbox
            .and_then(|mailbox| self.sale.waitlist.accounts.get(&mailbox))
            .is_some_and(|user| *user != new.user)
        {
            return Err(StateReason::OtherAccount
                .refusal("you are on the waiting list with another account"));
        }

        // An account with a queue session must stay with the person who entered.
        let unlinked = person.filter(|_| !self.sale.persons.of.contains(&new.user));
        if let Some(person) = unlinked {
            let have = self
                .sale
                .persons
                .totals
                .get(&person)
                .map_or(0, |total| *total)
                .saturating_add(has.total());
            self.check_room(have, new.quantity)?;
        }
        self.check_user_limit(new.user, new.quantity)?;
        if self.seats_for(new.quantity, new.max_price.unwrap_or(u64::MAX)).is_ok() {
            return Err(StateReason::SeatsOnSale.refusal("seats that fit are on sale"));
        }
        unlinked.into_iter().for_each(|person| self.set_person(new.user, person));
        let since = known
            .filter(|known| !new.takes_more_than(known.waiting))
            .map_or(new.since, |known| known.waiting.since);
        let position = known.map_or(NO_PLACE, |known| known.waiting.position);
        let position = if position == NO_PLACE && has.owned == 0 {
            self.claim_place(new.position, new.user)
        } else {
            position
        };
        let waiting = Waiting { position, since, ..new };
        let entry = WaitlistEntry {
            waiting,
            bounds: HoldBounds { sales_end: None, reservation: None, ..bounds },
            offer: None,
            mailbox,
        };
        self.set_waitlist_entry(new.user, Some(entry));
        self.set_sales_end(bounds.sales_end);
        Ok(Reply::first(SeatOutcome::Done))
    }

    /// Removes a buyer, and releases the seats that they are offered.
    pub(crate) fn leave_waitlist(&mut self, user: UserId) -> Decision {
        let entry = self
            .sale
            .waitlist
            .buyers
            .get(&user)
            .copied()
            .ok_or_else(|| not_found("waiting list entry"))?;
        match entry.offer {
            Some(hold) => drop(self.release(hold, Actor::User(user))?),
            None => {
                self.set_place(entry.waiting.position, None);
                self.set_waitlist_entry(user, None);
            }
        }
        Ok(Reply::first(SeatOutcome::Done))
    }

    /// The position with which a buyer waits, if they have this one in the queue.
    fn claim_place(&mut self, position: u64, user: UserId) -> u64 {
        if position == NO_PLACE || self.sale.waitlist.places.contains(&position) {
            return NO_PLACE;
        }
        self.set_place(position, Some(ListedPlace { position, user: Some(user) }));
        position
    }

    /// Lets nobody use this place again. Anyone who waits with it comes after everyone who has one.
    pub(crate) fn use_up_place(&mut self, position: u64) {
        let Some(user) = self.sale.waitlist.places.get(&position).and_then(|place| place.user)
        else {
            return;
        };
        self.set_place(position, Some(ListedPlace { position, user: None }));
        let entry = self.sale.waitlist.buyers.get(&user).copied();
        let without = |entry: WaitlistEntry| WaitlistEntry {
            waiting: Waiting { position: NO_PLACE, ..entry.waiting },
            ..entry
        };
        self.set_waitlist_entry(user, entry.map(without));
    }

    fn set_place(&mut self, position: u64, place: Option<ListedPlace>) {
        let event = self.sale.id;
        let places = &mut self.sale.waitlist.places;
        let old = match place {
            Some(place) => places.insert(position, place),
            None => places.remove(&position),
        };
        if let Some(old) = old {
            self.digest.remove(hash_place(event, &old));
        }
        if let Some(new) = place {
            self.digest.add(hash_place(event, &new));
        }
    }

    /// Stores when the sale ends.
    pub(crate) fn set_sales_end(&mut self, end: Option<Timestamp>) {
        let event = self.sale.id;
        let known = self.sale.waitlist.sales_end;
        if end != known {
            self.digest.remove(hash_end(event, known));
            self.digest.add(hash_end(event, end));
            self.sale.waitlist.sales_end = end;
            self.sale.waitlist.is_outdated = true;
        }
    }

    /// Tells everyone who waits that the event is cancelled. Those with an offer learn it when that
    /// is revoked.
    pub(crate) fn dismiss_waitlist(&mut self) {
        let event = self.sale.id;
        for Waiting { user, .. } in self.sale.waitlist.lines.order().clone().iter() {
            self.deliver(user, [Delivery::WaitlistEnded { user, event }]);
        }
    }

    pub(crate) fn set_waitlist_entry(&mut self, user: UserId, entry: Option<WaitlistEntry>) {
        let event = self.sale.id;
        if let Some(old) = self.sale.waitlist.set(user, entry) {
            self.digest.remove(hash_entry(event, &old));
        }
        if let Some(new) = entry {
            self.digest.add(hash_entry(event, &new));
        }
    }
}
