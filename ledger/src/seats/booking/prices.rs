//! An event's current prices. An event whose prices have always been fixed stores nothing here.
//!
//! ```text
//!  levels    policy, price, version, changes          records: in the digest and in snapshots
//!  uses      held and sold places of each level       } derived, only for events with `levels`
//!  held_by   places that each account holds, by level }
//! ```

use alloc::vec::Vec;

use crate::command::SaleTerms;
use crate::cow::{CowMap, CowQueue};
use crate::digest::{Accumulator, RecordHasher};
use crate::ids::{EventId, UserId};
use crate::model::orders::TicketPlace;
use crate::model::plan::LevelIndex;
use crate::model::pricing::{
    CHANGES_MAX, HELD_WEIGHT, Inputs, Policy, PriceChange, PriceRange, TIER_REOPEN_DELAY, Trail,
};
use crate::seats::event::EventSale;
use crate::seats::records::Item;
use crate::states::SeatState;
use crate::time::Timestamp;
use minicbor::{CborLen, Decode, Encode};

const LEVEL: u32 = 140;
const CHANGE: u32 = 141;

/// See the module.
#[derive(Clone, Debug, Default)]
pub(crate) struct PriceBook {
    /// By level; empty = all prices are fixed by the terms.
    pub(crate) levels: Vec<LevelPrice>,
    /// By level; empty if `levels` is empty.
    pub(crate) uses: Vec<Use>,
    /// Places in live holds by level and account; never zero.
    pub(crate) held_by: CowMap<(u16, UserId), u32>,
}

/// The price of a level.
#[derive(Clone, Debug, Default, Encode, Decode, CborLen)]
pub(crate) struct LevelPrice {
    /// Its current version, price and policy.
    #[n(0)]
    pub(crate) now: Trail,
    /// The lowest and highest price possible, in minor units. Only corrections by staff change
    /// them.
    #[n(1)]
    pub(crate) bounds: PriceRange,
    /// Index of the current tier.
    #[n(2)]
    pub(crate) tier: u16,
    /// Time of the last change; 0 = never.
    #[n(3)]
    pub(crate) changed_at: Timestamp,
    /// Time of the last step, whether or not it changed the price. Before the first step, the time
    /// at which the sale opened; 0 = not yet.
    #[n(4)]
    pub(crate) stepped_at: Timestamp,
    /// Places sold at the last step.
    #[n(5)]
    pub(crate) sold_then: u32,
    /// Smoothed number of held places at the last step, in thousandths.
    #[n(6)]
    pub(crate) smooth: u64,
    /// Version, price and policy before the oldest change that is kept.
    #[n(7)]
    pub(crate) root: Trail,
    /// The change that rounding held back at the last step, in minor units.
    #[n(8)]
    pub(crate) carry: i64,
    #[cbor(skip)]
    pub(crate) changes: CowQueue<PriceChange>,
}

/// Taken places of a level.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Use {
    /// Held or being paid.
    pub(crate) held: u32,
    pub(crate) sold: u32,
    /// Like `held`, but each account counts as at most [`HELD_WEIGHT`] places.
    pub(crate) weighted: u32,
}

/// The price of a level, as everyone may see it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PriceView {
    pub level: LevelIndex,
    /// In minor units.
    pub price: u64,
    /// Starts at 0. Each change raises it.
    pub version: u32,
    /// The lowest and highest price possible, in minor units.
    pub bounds: PriceRange,
    pub policy: Policy,
    /// Index of the current tier.
    pub tier: u16,
    /// Time of the last change.
    pub changed_at: Option<Timestamp>,
    /// The earliest time of the next step; `None` if the price does not follow demand, or does not
    /// do so yet.
    pub next_step_at: Option<Timestamp>,
    /// Held or sold places.
    pub taken: u32,
    /// Free places.
    pub free: u32,
    /// Version, price and policy before the oldest change that is kept.
    pub root: Trail,
}

/// A price step that may be due.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DueStep {
    pub level: LevelIndex,
    /// The current version of the price.
    pub version: u32,
    /// The current price, in minor units.
    pub from: u64,
    /// The earliest time of the step.
    pub at: Timestamp,
}

impl Use {
    /// Held or sold places.
    pub(crate) fn taken(&self) -> u32 {
        self.held.saturating_add(self.sold)
    }

    fn of(&mut self, state: SeatState) -> Option<&mut u32> {
        match state {
            SeatState::Held | SeatState::Pinned => Some(&mut self.held),
            SeatState::Sold => Some(&mut self.sold),
            SeatState::Available | SeatState::Blocked | SeatState::Killed => None,
        }
    }
}

impl LevelPrice {
    /// A level that starts under a policy, with no places taken.
    pub(crate) fn new(policy: &Policy, price: u64) -> Self {
        let now =
            Trail { version: 0, price: policy.opening_price(price, 0), policy: policy.clone() };
        Self { bounds: policy.bounds(price), root: now.clone(), now, ..Self::default() }
    }

    /// The earliest time at which the price may change by itself.
    pub(crate) fn next_step_at(&self) -> Option<Timestamp> {
        match &self.now.policy {
            Policy::Fixed => None,
            Policy::Tiers(_) => Some(self.changed_at.plus(TIER_REOPEN_DELAY)),
            Policy::Demand(demand) => Some(self.stepped_at.plus(demand.interval)),
        }
    }

    /// Like [`LevelPrice::next_step_at`], for a sale that is open. If the last step is later than
    /// `at`, the group's time was set back since. Then the next step is due at once.
    pub(crate) fn due_at(&self, at: Timestamp) -> Option<Timestamp> {
        let last = if matches!(self.now.policy, Policy::Tiers(_)) {
            self.changed_at
        } else {
            self.stepped_at
        };
        self.next_step_at().map(|due| if last > at { at } else { due })
    }

    /// Stores a change and applies it to the price. Returns the oldest change if it was dropped.
    pub(crate) fn record_change(&mut self, change: PriceChange) -> Option<PriceChange> {
        self.now.apply_unchecked(&change);
        self.changed_at = change.at;
        self.changes.push(change);
        if self.changes.len() <= CHANGES_MAX {
            return None;
        }
        let oldest = self.changes.pop()?;
        self.root.apply_unchecked(&oldest);
        Some(oldest)
    }
}

impl PriceBook {
    /// The prices of a new event.
    pub(crate) fn new(terms: &SaleTerms) -> Self {
        let mut book = Self::default();
        if terms.pricing.iter().any(|policy| *policy != Policy::Fixed) {
            book.open(terms);
        }
        book
    }

    /// Creates the records of all levels from the terms.
    pub(crate) fn open(&mut self, terms: &SaleTerms) {
        let policies = terms.pricing.iter().chain(core::iter::repeat(&Policy::Fixed));
        self.levels = terms
            .prices
            .iter()
            .zip(policies)
            .map(|(&price, policy)| LevelPrice::new(policy, price))
            .collect();
    }

    /// Whether there are no price records: all prices are fixed, and no policy was ever set.
    pub(crate) fn is_fixed(&self) -> bool {
        self.levels.is_empty()
    }

    /// Updates the uses after places changed their state.
    pub(crate) fn recount(
        &mut self,
        level: LevelIndex,
        from: SeatState,
        to: SeatState,
        count: u32,
    ) {
        let Some(uses) = self.uses.get_mut(usize::from(level.0)) else { return };
        if let Some(places) = uses.of(from) {
            *places = places.saturating_sub(count);
        }
        if let Some(places) = uses.of(to) {
            *places = places.saturating_add(count);
        }
    }

    /// Adds places of a level to those that an account holds, or removes them.
    pub(crate) fn update_held(&mut self, user: UserId, level: LevelIndex, count: u32, more: bool) {
        let Some(uses) = self.uses.get_mut(usize::from(level.0)) else { return };
        let key = (level.0, user);
        let held = self.held_by.get_or_insert_with(key, || 0);
        let before = (*held).min(HELD_WEIGHT);
        *held = if more { held.saturating_add(count) } else { held.saturating_sub(count) };
        let after = (*held).min(HELD_WEIGHT);
        uses.weighted = uses.weighted.saturating_sub(before).saturating_add(after);
        if *held == 0 {
            self.held_by.remove(&key);
        }
    }

    /// Adds every record to a digest.
    pub(crate) fn add_hashes(&self, event: EventId, digest: &mut Accumulator) {
        for (number, level) in (0_u16..).zip(&self.levels) {
            let number = LevelIndex(number);
            digest.add(hash_level(event, number, level));
            level.changes.iter().for_each(|change| digest.add(hash_change(event, number, change)));
        }
    }
}

pub(crate) fn hash_level(event: EventId, number: LevelIndex, level: &LevelPrice) -> u128 {
    RecordHasher::new(LEVEL).u128(event.0).u32(number.0.into()).record(level).finish()
}

pub(crate) fn hash_change(event: EventId, number: LevelIndex, change: &PriceChange) -> u128 {
    RecordHasher::new(CHANGE).u128(event.0).record(&(number, change)).finish()
}

impl EventSale {
    /// The current price of each level, in minor units.
    pub fn prices(&self) -> Vec<u64> {
        if self.prices.is_fixed() {
            self.terms.prices.clone()
        } else {
            self.prices.levels.iter().map(|level| level.now.price).collect()
        }
    }

    /// The version of each level's price; empty if all prices have always been fixed.
    pub fn price_versions(&self) -> Vec<u32> {
        self.prices.levels.iter().map(|level| level.now.version).collect()
    }

    /// Whether a price can change by itself.
    pub fn has_dynamic_pricing(&self) -> bool {
        self.prices.levels.iter().any(|level| level.now.policy != Policy::Fixed)
    }

    /// The price of a level, with everything that is public about it.
    pub fn price_view(&self, level: LevelIndex) -> Option<PriceView> {
        let place = usize::from(level.0);
        let price = *self.terms.prices.get(place)?;
        let fixed = LevelPrice::new(&Policy::Fixed, price);
        let known = self.prices.levels.get(place).unwrap_or(&fixed);
        let uses = self.prices.uses.get(place).copied().unwrap_or_else(|| self.uses_of(level));
        Some(PriceView {
            level,
            price: known.now.price,
            version: known.now.version,
            bounds: known.bounds,
            policy: known.now.policy.clone(),
            tier: known.tier,
            changed_at: Some(known.changed_at).filter(|at| at.0 != 0),
            next_step_at: known.next_step_at().filter(|_| {
                known.stepped_at.0 != 0 && matches!(known.now.policy, Policy::Demand(_))
            }),
            taken: uses.taken(),
            free: self.free_by_level.get(place).copied().unwrap_or(0),
            root: known.root.clone(),
        })
    }

    /// The changes of a level's price after version `after`, oldest first, at most `limit`. Only
    /// the last [`CHANGES_MAX`] are kept.
    pub fn price_changes(&self, level: LevelIndex, after: u32, limit: usize) -> Vec<PriceChange> {
        let Some(known) = self.prices.levels.get(usize::from(level.0)) else { return Vec::new() };
        let first = known.changes.first_number();
        let skip = u64::from(after.saturating_sub(known.root.version));
        let numbers = first.saturating_add(skip)..known.changes.next_number();
        numbers.take(limit).filter_map(|number| known.changes.get(number)).cloned().collect()
    }

    /// Price steps that may be due. The sale must be open. A level with tiers is included only if
    /// freed places can reopen an earlier tier.
    pub fn due_steps(&self, at: Timestamp) -> impl Iterator<Item = DueStep> {
        (0_u16..).zip(&self.prices.levels).filter_map(move |(number, level)| {
            let place = usize::from(number);
            let moves = match &level.now.policy {
                Policy::Fixed => false,
                Policy::Tiers(_) => {
                    level.now.policy.tier(self.prices.uses.get(place).map_or(0, Use::taken))
                        < level.tier
                }
                Policy::Demand(_) => true,
            };
            let at = level.due_at(at).filter(|_| moves)?;
            Some(DueStep {
                level: LevelIndex(number),
                version: level.now.version,
                from: level.now.price,
                at,
            })
        })
    }

    /// The inputs of the next step of a level's price.
    pub(crate) fn price_inputs(&self, level: LevelIndex) -> Inputs {
        let place = usize::from(level.0);
        let uses = self.prices.uses.get(place).copied().unwrap_or_default();
        let free = self.free_by_level.get(place).copied().unwrap_or(0);
        let before = self.prices.levels.get(place);
        Inputs {
            capacity: free.saturating_add(uses.taken()),
            sold: uses.sold,
            sold_before: before.map_or(0, |level| level.sold_then),
            since: before.map_or(Timestamp(0), |level| level.stepped_at),
            held: uses.weighted,
            smoothed_held_before: before.map_or(0, |level| level.smooth),
            carry: before.map_or(0, |level| level.carry),
        }
    }

    /// The price level of a seat or area.
    pub(crate) fn level_of(&self, place: TicketPlace) -> LevelIndex {
        match place {
            TicketPlace::Seat(seat) => self.seating.level(seat),
            TicketPlace::Area(area) => self.seating.area_level(area),
        }
    }

    /// Adds the lines of a hold to the places that its account holds, or removes them. Does nothing
    /// if all prices are fixed.
    pub(crate) fn update_held_items(&mut self, user: UserId, items: &[Item], more: bool) {
        for item in items {
            let level = self.level_of(item.place);
            self.prices.update_held(user, level, item.count, more);
        }
    }

    /// Counts the held and sold places of a level. Reads all seats.
    fn uses_of(&self, level: LevelIndex) -> Use {
        let mut uses = Use::default();
        for (seat, cell) in (0_u32..).zip(self.cells.iter()) {
            if self.seating.level(crate::model::plan::SeatIndex(seat)) == level
                && let Some(places) = uses.of(cell.state)
            {
                *places += 1;
            }
        }
        for (area, cell) in (0_u16..).zip(&self.areas) {
            if self.seating.area_level(crate::model::plan::AreaIndex(area)) == level {
                uses.held = uses.held.saturating_add(cell.held).saturating_add(cell.pinned);
                uses.sold = uses.sold.saturating_add(cell.sold);
            }
        }
        uses
    }

    /// Recomputes the uses from seats and holds, if the event has price records.
    pub(crate) fn derive_prices(&mut self) {
        self.prices.uses = Vec::new();
        self.prices.held_by = CowMap::new();
        if self.prices.is_fixed() {
            return;
        }

        let levels = self.prices.levels.len() as u16;
        self.prices.uses = (0..levels).map(|level| self.uses_of(LevelIndex(level))).collect();
        let live: Vec<(UserId, Vec<Item>)> = {
            let holds = self.holds.sorted().into_iter();
            holds
                .filter(|(_, hold)| hold.is_live())
                .map(|(_, hold)| (hold.user, hold.items.as_slice().to_vec()))
                .collect()
        };
        for (user, items) in live {
            self.update_held_items(user, &items, true);
        }
    }
}
