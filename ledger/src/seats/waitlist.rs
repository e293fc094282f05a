//! The waiting list of an event: buyers who want seats although nothing is left for them. Seats that come back are held for the first of
//! them who can use them. The same entry does both, so nobody else can take the seats in between. Only what nobody on the list can use goes
//! back on sale. If the event has a queue, this begins when everything was sold: until then, seats that come back are for those who enter.
//!
//! ```text
//!  a refund, a hold that ended, unblocked seats, a lower price --> an offer: a hold of 30 minutes
//!  the offer is bought, released or expires                    --> the buyer leaves the list
//!  staff revoke the offer                                      --> the buyer waits again, at the same place
//! ```

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use super::event::EventSale;
use super::hold::{Buyer, Picked};
use super::lifecycle::not_found;
use super::pay::{Decision, wrong};
use super::queue::Queue;
use super::records::OFFER_TIME;
use super::transaction::Transaction;
use crate::command::{Choice, Delivery, HoldBounds};
use crate::cow::{CowMap, CowSet};
use crate::digest::{Accumulator, RecordHasher};
use crate::ids::{EventId, HoldId, UserId};
use crate::orders::Actor;
use crate::outcome::{HoldInfo, Rejection, SeatOutcome};
use crate::plan::LevelIndex;
use crate::states::HoldState;
use crate::time::{Millis, Now, Steady, Timestamp};
use minicbor::{CborLen, Decode, Encode};

/// The most buyers on a list. Unit tests have a smaller limit.
pub(crate) const BUYERS_MAX: usize = if cfg!(test) { 20 } else { 100_000 };

const ENTRY: u32 = 180;
const SALES_END: u32 = 181;
const OFFER: u32 = 182;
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
    /// The buyers without an offer, in the order of their turns. Those who want the same stand in one line, because thousands can wait for
    /// what comes back rarely, such as adjacent seats. Derived from `buyers`.
    pub(crate) lines: BTreeMap<Wanted, CowSet<Waiting>>,
    /// Whether there may be seats that a buyer could not use before. Always false between two commands.
    pub(crate) is_outdated: bool,
}

/// The number of seats that a buyer wants, and the highest price of a seat.
type Wanted = (u32, Option<u64>);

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
}

/// A place in the event's queue that somebody used to join the list. It serves one account, and only until that has had an offer or bought
/// seats: a person can have many accounts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub(crate) struct ListedPlace {
    #[n(0)]
    pub(crate) position: u64,
    /// The buyer who waits with it; `None` = nobody can use it again.
    #[n(1)]
    pub(crate) user: Option<UserId>,
}

/// An entry in a waiting list, as its buyer sees it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WaitlistView {
    /// The number of seats that they want.
    pub quantity: u32,
    /// The highest price of a seat, in minor units; `None` = any.
    pub max_price: Option<u64>,
    /// The buyer's place among those who wait, from 1; `None` while they have an offer.
    pub position: Option<usize>,
    /// The seats that are held for them.
    pub offer: Option<HoldInfo>,
}

impl Waiting {
    pub(crate) fn wanted(self) -> Wanted {
        (self.quantity, self.max_price)
    }
}

impl Waitlist {
    /// Stores or removes the record of a buyer. Returns the previous one.
    pub(crate) fn set(&mut self, user: UserId, entry: Option<WaitlistEntry>) -> Option<WaitlistEntry> {
        let old = match entry {
            Some(entry) => self.buyers.insert(user, entry),
            None => self.buyers.remove(&user),
        };
        let in_line = |entry: Option<WaitlistEntry>| entry.filter(|entry| entry.offer.is_none()).map(|entry| entry.waiting);
        if let Some(old) = in_line(old)
            && let Some(line) = self.lines.get_mut(&old.wanted())
        {
            line.remove(old);
            if line.is_empty() {
                self.lines.remove(&old.wanted());
            }
        }
        if let Some(new) = in_line(entry) {
            self.lines.entry(new.wanted()).or_default().insert(new);
        }
        old
    }

    /// Adds every record to a digest.
    pub(crate) fn add_hashes(&self, event: EventId, digest: &mut Accumulator) {
        digest.add(hash_end(event, self.sales_end));
        self.buyers.sorted().into_iter().for_each(|(_, entry)| digest.add(hash_entry(event, entry)));
        self.places.sorted().into_iter().for_each(|(_, place)| digest.add(hash_place(event, place)));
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
        let before = || self.waitlist.lines.values().map(|line| line.rank(waiting)).sum::<usize>();
        let position = offer.is_none().then(|| before() + 1);
        let offer = offer.and_then(|hold| self.hold(hold, now));
        Some(WaitlistView { quantity: waiting.quantity, max_price: waiting.max_price, position, offer })
    }

    /// The buyers on the waiting list with their entries: first those with an offer, then the others in their order. Reads all entries.
    pub fn waitlist(&self, now: Now) -> Vec<(UserId, WaitlistView)> {
        let mut entries: Vec<&WaitlistEntry> = self.waitlist.buyers.sorted().into_iter().map(|(_, entry)| entry).collect();
        entries.sort_by_key(|entry| (entry.offer.is_none(), entry.waiting));
        let offers = entries.iter().filter(|entry| entry.offer.is_some()).count();
        let view = |(at, entry): (usize, &WaitlistEntry)| {
            let Waiting { user, quantity, max_price, .. } = entry.waiting;
            let (position, offer) =
                ((at + 1).checked_sub(offers).filter(|_| entry.offer.is_none()), entry.offer.and_then(|hold| self.hold(hold, now)));
            (user, WaitlistView { quantity, max_price, position, offer })
        };
        entries.into_iter().enumerate().map(view).collect()
    }

    /// The number of buyers on the waiting list, including those with an offer.
    pub fn waitlist_len(&self) -> usize {
        self.waitlist.buyers.len()
    }

    /// The end of the sale, as far as the waiting list knows; `None` if nobody is on it.
    pub fn waitlist_end(&self) -> Option<Timestamp> {
        self.waitlist.sales_end.filter(|_| !self.waitlist.buyers.is_empty())
    }

    /// The highest present price that is not above this one. Buyers for whom it is the same can use the same seats.
    fn highest_affordable_price(&self, max_price: Option<u64>) -> Option<u64> {
        let prices = (0..self.terms.prices.len() as u16).map(|level| self.price(LevelIndex(level)));
        prices.filter(|&price| max_price.is_none_or(|most| price <= most)).max()
    }
}

impl Transaction<'_> {
    /// Adds a buyer for whom nothing is on sale. A buyer who is on the list keeps their place, or gets a better one.
    pub(crate) fn join_waitlist(&mut self, new: Waiting, bounds: HoldBounds) -> Decision {
        self.check_on_sale(bounds.sales_end)?;
        let known = self.sale.waitlist.buyers.get(&new.user).copied();
        if known.is_some_and(|known| known.offer.is_some()) {
            return Err(wrong("seats are held for you: buy or release them first"));
        }
        if known.is_none() && self.sale.waitlist.buyers.len() >= BUYERS_MAX {
            return Err(wrong("the waiting list is full"));
        }
        let has = self.sale.user_count(new.user);
        self.check_user_limit(has, new.quantity)?;
        if self.sale.highest_affordable_price(new.max_price).is_some_and(|price| self.seats_for(new.quantity, price).is_ok()) {
            return Err(wrong("seats that fit are on sale"));
        }
        let (since, position) = known.map_or((new.since, NO_PLACE), |known| (known.waiting.since, known.waiting.position));
        let position = if position == NO_PLACE && has.owned == 0 { self.claim_place(new.position, new.user) } else { position };
        let waiting = Waiting { position, since, ..new };
        let entry = WaitlistEntry { waiting, bounds: HoldBounds { sales_end: None, ..bounds }, offer: None };
        self.set_waitlist_entry(new.user, Some(entry));
        self.set_sales_end(bounds.sales_end);
        Ok((SeatOutcome::Done, false))
    }

    /// Removes a buyer, and releases the seats that they are offered.
    pub(crate) fn leave_waitlist(&mut self, user: UserId) -> Decision {
        let entry = self.sale.waitlist.buyers.get(&user).copied().ok_or_else(|| not_found("waiting list entry"))?;
        match entry.offer {
            Some(hold) => drop(self.release(hold, Actor::User(user))?),
            None => {
                self.set_place(entry.waiting.position, None);
                self.set_waitlist_entry(user, None);
            }
        }
        Ok((SeatOutcome::Done, false))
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
        let Some(user) = self.sale.waitlist.places.get(&position).and_then(|place| place.user) else { return };
        self.set_place(position, Some(ListedPlace { position, user: None }));
        let entry = self.sale.waitlist.buyers.get(&user).copied();
        let without = |entry: WaitlistEntry| WaitlistEntry { waiting: Waiting { position: NO_PLACE, ..entry.waiting }, ..entry };
        self.set_waitlist_entry(user, entry.map(without));
    }

    fn set_place(&mut self, position: u64, place: Option<ListedPlace>) {
        let (event, places) = (self.sale.id, &mut self.sale.waitlist.places);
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
        let (event, known) = (self.sale.id, self.sale.waitlist.sales_end);
        if end != known {
            self.digest.remove(hash_end(event, known));
            self.digest.add(hash_end(event, end));
            self.sale.waitlist.sales_end = end;
            self.sale.waitlist.is_outdated = true;
        }
    }

    /// Offers free seats to all buyers on the list who can use them now, in the order of their turns.
    pub(crate) fn offer_seats(&mut self) {
        self.mark_sold_out();
        while core::mem::take(&mut self.sale.waitlist.is_outdated) && self.has_offers() {
            let (lines, mut unfit) = (self.sale.waitlist.lines.clone(), BTreeSet::new());
            // The next buyer of each line, with those behind them.
            let mut turns: BTreeMap<Waiting, _> = BTreeMap::new();
            for line in lines.values() {
                let mut others = line.iter();
                turns.extend(others.next().map(|first| (first, others)));
            }
            while let Some((next, mut others)) = turns.pop_first() {
                let Some(price) = self.sale.highest_affordable_price(next.max_price) else { continue };
                if unfit.contains(&(next.quantity, price)) {
                    continue;
                }
                match self.offer_to(next, price) {
                    // The offer changed a price, so somebody who comes first may be able to use seats now.
                    Ok(()) if self.sale.waitlist.is_outdated || !self.has_offers() => break,
                    // The others in this line want the same.
                    Err(Rejection::NothingFits) => _ = unfit.insert((next.quantity, price)),
                    _ => turns.extend(others.next().map(|next| (next, others))),
                }
            }
        }
    }

    /// Whether somebody waits, and there is something to offer.
    fn has_offers(&self) -> bool {
        let Waitlist { lines, sales_end, .. } = &self.sale.waitlist;
        let is_served = !lines.is_empty() && self.sale.queue().is_none_or(Queue::serves_waitlist);
        is_served && self.check_on_sale(*sales_end).is_ok() && self.sale.has_ordinary_on_sale(self.now.clock)
    }

    fn offer_to(&mut self, next: Waiting, max_price: u64) -> Result<(), Rejection> {
        let (event, user) = (self.sale.id, next.user);
        let entry = self.sale.waitlist.buyers.get(&user).copied().ok_or_else(|| not_found("waiting list entry"))?;
        // `reserve` checks these limits, too. But a search for seats costs more.
        let has = self.sale.user_count(user);
        self.check_lapses(has)?;
        self.check_user_limit(has, next.quantity)?;
        self.check_origin_limit(&entry.bounds, has, next.quantity, true)?;
        let picked = self.seats_for(next.quantity, max_price)?;
        // The same on every replica. Offers to one buyer at the same time differ in the number of holds.
        let hash = RecordHasher::new(OFFER).u128(event.0).u128(user.0).u64(self.now.steady.0).u64(self.sale.holds.len() as u64).finish();
        let hold = HoldId::new(self.now.at.as_millis(), event.slot(), hash);
        self.reserve(&Buyer { hold, user, expect_total: None, bounds: entry.bounds, is_offer: true }, picked, None)?;
        self.set_waitlist_entry(user, Some(WaitlistEntry { offer: Some(hold), ..entry }));
        self.deliver(user, [Delivery::SeatsHeld { user, event, hold, is_revoked: false }]);
        Ok(())
    }

    /// How long a new offer lasts. It ends with the sale, but leaves as much time to pay as any other hold.
    pub(crate) fn offer_time(&self) -> Millis {
        let end = self.sale.waitlist.sales_end;
        end.map_or(OFFER_TIME, |end| end.since(self.now.clock).max(self.sale.terms.hold_ttl).min(OFFER_TIME))
    }

    /// The best free seats for a party, or places of an area if no seats fit.
    fn seats_for(&mut self, quantity: u32, max_price: u64) -> Result<Picked, Rejection> {
        let choice = Choice::Best { quantity, section: None, max_price: Some(max_price), split: false, accessible: false };
        self.best(&choice, None, true)
    }

    /// Updates the list after a hold that was offered has changed its state.
    pub(crate) fn offer_changed(&mut self, user: UserId, state: HoldState) {
        let entry = self.sale.waitlist.buyers.get(&user).copied();
        match state {
            HoldState::Active | HoldState::Paying => {}
            HoldState::Revoked => {
                self.set_waitlist_entry(user, entry.map(|entry| WaitlistEntry { offer: None, ..entry }));
                if let Some(hold) = entry.and_then(|entry| entry.offer) {
                    self.deliver(user, [Delivery::SeatsHeld { user, event: self.sale.id, hold, is_revoked: true }]);
                }
            }
            HoldState::Converted | HoldState::Released | HoldState::Expired => {
                self.use_up_place(entry.map_or(NO_PLACE, |entry| entry.waiting.position));
                self.set_waitlist_entry(user, None);
            }
        }
    }

    fn set_waitlist_entry(&mut self, user: UserId, entry: Option<WaitlistEntry>) {
        let event = self.sale.id;
        if let Some(old) = self.sale.waitlist.set(user, entry) {
            self.digest.remove(hash_entry(event, &old));
        }
        if let Some(new) = entry {
            self.digest.add(hash_entry(event, &new));
        }
    }
}
