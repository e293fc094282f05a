//! An event's promo codes and allocations: their records, and the uses of each code. An event
//! without any stores nothing here.
//!
//! ```text
//!  codes        terms, active or not                      } records: in the digest
//!  allocations  name, free places of areas                } and in snapshots
//!  members      the allocation of each seat that has one  }
//!  numbers      the position of each code                 } derived
//!  tallies      uses and discounts, by holds and orders   }
//!  users        uses by account                           }
//!  persons      uses by person                            }
//! ```
//! A free seat of an allocation has the state `Blocked`, and the allocation as its owner. So
//! counters, boards and seat maps do not show it as on sale.

use alloc::sync::Arc;
use alloc::vec::Vec;

use super::address_limits::tally;
use crate::codec;
use crate::cow::CowMap;
use crate::digest::{Accumulator, RecordHasher};
use crate::ids::{EventId, PersonId, UserId};
use crate::model::orders::Order;
use crate::model::plan::{AreaIndex, SeatIndex};
use crate::model::promos::{AllocationIndex, Applied, PromoState, PromoTerms};
use crate::seats::event::EventSale;
use crate::seats::records::{Cell, Hold};
use crate::states::SeatState;
use crate::time::Timestamp;
use minicbor::{CborLen, Decode, Encode};

const PROMO: u32 = 130;
const ALLOCATION: u32 = 131;
const MEMBER: u32 = 132;

/// See the module.
#[derive(Clone, Debug, Default)]
pub(crate) struct PromoBook {
    /// In the order of their creation. The index of a code is its number.
    pub(crate) codes: Arc<Vec<Promo>>,
    /// Indexed by [`AllocationIndex`].
    pub(crate) allocations: Arc<Vec<Allocation>>,
    /// The allocation of each seat that has one, whether the seat is free or not.
    pub(crate) members: CowMap<u32, AllocationIndex>,
    numbers: CowMap<Arc<str>, u16>,
    /// Indexed by the number of the code.
    pub(crate) tallies: Vec<Tally>,
    /// Uses by number of the code and account; never zero.
    pub(crate) users: CowMap<(u16, UserId), u32>,
    /// The same by person, for uses with a proof.
    pub(crate) persons: CowMap<(u16, PersonId), u32>,
}

#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Promo {
    /// In its normal form.
    #[cbor(n(0), with = "crate::codec::shared")]
    pub code: Arc<str>,
    #[n(1)]
    pub terms: PromoTerms,
    #[n(2)]
    pub active: bool,
    #[n(3)]
    pub created_at: Timestamp,
    /// The allocation that the terms name.
    #[cbor(skip)]
    pub(crate) allocation: Option<AllocationIndex>,
}

/// Uses of a code, and what they cost.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Tally {
    /// Live holds with the code.
    pub held: u32,
    /// Orders with the code.
    pub used: u32,
    /// Discounts of the live holds, in minor units.
    pub reserved: u64,
    /// Discounts of the orders, in minor units.
    pub spent: u64,
    /// Tickets of the live holds and of the orders.
    pub tickets: u32,
}

/// Seats and places that are set aside.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub(crate) struct Allocation {
    #[cbor(n(0), with = "crate::codec::shared")]
    pub(crate) name: Arc<str>,
    /// Free places that are kept for it, ascending by area; never zero. The area counts them as
    /// blocked.
    #[n(1)]
    pub(crate) areas: Vec<(AreaIndex, u32)>,
}

/// An allocation as its coordinator sees it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AllocationView {
    /// Unique within the event.
    pub name: Arc<str>,
    /// Ascending.
    pub seats: Vec<SeatIndex>,
    /// How many of the seats are free.
    pub free: u32,
    /// Free places kept for it, ascending by area.
    pub areas: Vec<(AreaIndex, u32)>,
}

impl Promo {
    /// The state of this code with these uses.
    pub fn state(&self, tally: Tally, clock: Timestamp) -> PromoState {
        let terms = &self.terms;
        match () {
            () if !self.active => PromoState::Disabled,
            () if terms.until.is_some_and(|until| until <= clock) => PromoState::Expired,
            () if tally.is_spent(terms) || tally.has_no_use_left(terms) => PromoState::UsedUp,
            () if terms.from.is_some_and(|from| clock < from) => PromoState::NotStarted,
            () => PromoState::Active,
        }
    }
}

impl Tally {
    /// Whether the limit of tickets or the budget is reached.
    pub(crate) fn is_spent(&self, terms: &PromoTerms) -> bool {
        self.tickets_left(terms) == Some(0) || self.budget_left(terms) == Some(0)
    }

    pub(crate) fn has_no_use_left(&self, terms: &PromoTerms) -> bool {
        terms.uses_max.is_some_and(|most| self.uses() >= most)
    }

    pub fn uses(&self) -> u32 {
        self.held.saturating_add(self.used)
    }

    /// In minor units.
    pub fn discount(&self) -> u64 {
        self.reserved.saturating_add(self.spent)
    }

    /// In minor units; `None` = no limit.
    pub(crate) fn budget_left(&self, terms: &PromoTerms) -> Option<u64> {
        terms.budget.map(|budget| budget.saturating_sub(self.discount()))
    }

    /// `None` = no limit.
    pub(crate) fn tickets_left(&self, terms: &PromoTerms) -> Option<u32> {
        terms.tickets_max.map(|most| most.saturating_sub(self.tickets))
    }
}

/// The record of a free seat of an allocation.
pub(crate) const fn kept_for(allocation: AllocationIndex) -> Cell {
    Cell::new(SeatState::Blocked, allocation.0 as u128 + 1)
}

impl PromoBook {
    /// A code's number.
    pub(crate) fn number(&self, code: &str) -> Option<usize> {
        self.numbers.get(code).map(|&number| number.into())
    }

    pub(crate) fn push(&mut self, promo: Promo) {
        self.numbers.insert(promo.code.clone(), self.codes.len() as u16);
        Arc::make_mut(&mut self.codes).push(promo);
        self.tallies.push(Tally::default());
    }

    /// An allocation's number.
    pub(crate) fn allocation(&self, name: &str) -> Option<AllocationIndex> {
        self.allocations
            .iter()
            .position(|known| &*known.name == name)
            .map(|place| AllocationIndex(place as u16))
    }

    /// Adds every record to a digest.
    pub(crate) fn add_hashes(&self, event: EventId, digest: &mut Accumulator) {
        self.codes.iter().for_each(|promo| digest.add(hash_promo(event, promo)));
        (0_u16..).zip(&*self.allocations).for_each(|(number, kept)| {
            digest.add(hash_allocation(event, AllocationIndex(number), kept))
        });
        self.members.sorted().into_iter().for_each(|(&seat, &allocation)| {
            digest.add(hash_member(event, SeatIndex(seat), allocation))
        });
    }

    /// Adds a use by a hold or an order, or removes it.
    pub(crate) fn count(&mut self, user: UserId, applied: &Applied, stage: Stage, more: bool) {
        let Some(number) = self.number(&applied.code) else { return };
        if let Some(tally) = self.tallies.get_mut(number) {
            let (uses, discount) = match stage {
                Stage::Held => (&mut tally.held, &mut tally.reserved),
                Stage::Used => (&mut tally.used, &mut tally.spent),
            };
            *uses = if more { uses.saturating_add(1) } else { uses.saturating_sub(1) };
            *discount = if more {
                discount.saturating_add(applied.discount)
            } else {
                discount.saturating_sub(applied.discount)
            };
            tally.tickets = if more {
                tally.tickets.saturating_add(applied.tickets)
            } else {
                tally.tickets.saturating_sub(applied.tickets)
            };
        }

        let change = if more { 1 } else { -1 };
        tally(&mut self.users, (number as u16, user), change);
        if let Some(person) = applied.person {
            tally(&mut self.persons, (number as u16, person), change);
        }
    }

    /// The most uses of a code by one account or person.
    pub(crate) fn most_uses(&self, number: usize) -> u32 {
        let users = self.users.sorted().into_iter().map(|(key, uses)| (key.0, *uses));
        let persons = self.persons.sorted().into_iter().map(|(key, uses)| (key.0, *uses));
        let own = users.chain(persons).filter(|(code, _)| usize::from(*code) == number);
        own.map(|(_, uses)| uses).max().unwrap_or(0)
    }
}

/// What uses a code.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Stage {
    Held,
    Used,
}

/// Whether an order counts as a use of its code: it was sold, and its capture did not fail.
pub(crate) fn is_use(order: &Order) -> bool {
    order.is_confirmed()
}

pub(crate) fn hash_promo(event: EventId, promo: &Promo) -> u128 {
    let terms = codec::record(&promo.terms);
    let hasher = RecordHasher::new(PROMO).u128(event.0).bytes(promo.code.as_bytes()).bytes(&terms);
    hasher.u64(promo.active.into()).u64(promo.created_at.0).finish()
}

pub(crate) fn hash_allocation(
    event: EventId,
    number: AllocationIndex,
    allocation: &Allocation,
) -> u128 {
    let hasher = RecordHasher::new(ALLOCATION)
        .u128(event.0)
        .u32(number.0.into())
        .bytes(allocation.name.as_bytes());
    allocation
        .areas
        .iter()
        .fold(hasher, |hasher, (area, free)| hasher.u32(area.0.into()).u32(*free))
        .finish()
}

pub(crate) fn hash_member(event: EventId, seat: SeatIndex, allocation: AllocationIndex) -> u128 {
    RecordHasher::new(MEMBER).u128(event.0).u32(seat.0).u32(allocation.0.into()).finish()
}

impl EventSale {
    /// All codes with their uses, oldest first.
    pub fn promos(&self) -> impl Iterator<Item = (&Promo, Tally)> {
        let tallies = self.promos.tallies.iter().copied();
        self.promos.codes.iter().zip(tallies)
    }

    /// A code with its uses, by its normal form.
    pub fn promo(&self, code: &str) -> Option<(&Promo, Tally)> {
        let number = self.promos.number(code)?;
        Some((
            self.promos.codes.get(number)?,
            self.promos.tallies.get(number).copied().unwrap_or_default(),
        ))
    }

    /// All allocations, oldest first. Reads all their seats.
    pub fn allocations(&self) -> Vec<AllocationView> {
        let new = |allocation: &Allocation| AllocationView {
            name: allocation.name.clone(),
            seats: Vec::new(),
            free: 0,
            areas: allocation.areas.clone(),
        };
        let mut views: Vec<AllocationView> = self.promos.allocations.iter().map(new).collect();
        for (&seat, &allocation) in self.promos.members.sorted() {
            let Some(view) = views.get_mut(usize::from(allocation.0)) else { continue };
            view.seats.push(SeatIndex(seat));
            view.free += u32::from(self.cells.get(seat as usize) == Some(kept_for(allocation)));
        }
        views
    }

    /// Recomputes the uses of all codes from holds and orders.
    pub(crate) fn derive_promos(&mut self) {
        let mut book = core::mem::take(&mut self.promos);
        book.tallies = alloc::vec![Tally::default(); book.codes.len()];
        book.users = CowMap::default();
        book.persons = CowMap::default();
        if !book.codes.is_empty() {
            for (_, hold) in self.holds.sorted() {
                if let Some(applied) = hold.promo.as_ref().filter(|_| Hold::is_live(hold)) {
                    book.count(hold.user, applied, Stage::Held, true);
                }
            }
            for (_, order) in self.orders.sorted() {
                if let Some(applied) = order.promo.as_ref().filter(|_| is_use(order)) {
                    book.count(order.user, applied, Stage::Used, true);
                }
            }
        }
        self.promos = book;
    }
}
