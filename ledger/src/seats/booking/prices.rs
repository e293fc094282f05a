//! An event's current prices. An event whose prices have always been fixed stores nothing here.
//!
//! ```text
//!  levels    policy, price, version, changes          records: in the digest and in snapshots
//!  uses      places that count less, by level         } derived, only for events with `levels`
//!  held_by   places that each account holds, by level }
//! ```

use alloc::vec::Vec;

use super::tier_counts::Restart;
use crate::command::SaleTerms;
use crate::cow::{CowMap, CowQueue};
use crate::digest::{Accumulator, RecordHasher};
use crate::feature_level::FeatureLevel;
use crate::ids::{EventId, UserId};
use crate::model::orders::{Order, Tender, TicketPlace};
use crate::model::plan::LevelIndex;
use crate::model::pricing::{
    CHANGES_MAX, FALL_DELAY, HELD_WEIGHT, Inputs, Policy, PriceCause, PriceChange, PriceRange,
    SaleProgress, ScarcityInputs, Tier, TierOutlook, TierStart, Trail, tier_of,
};
use crate::seats::event::EventSale;
use crate::seats::first_level;
use crate::seats::records::{Counts, Hold};
use crate::states::SaleState;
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
    /// `None` = the tiers count from the first place.
    #[n(9)]
    pub(crate) tier_start: Option<TierStart>,
    /// Set from the replacement of `demand` until the sale gets its dates. The price rests.
    #[n(10)]
    pub(crate) awaits_dates: Option<bool>,
    /// `None` = all held and sold places count for the tiers.
    #[n(11)]
    pub(crate) restart: Option<Restart>,
    #[cbor(skip)]
    pub(crate) changes: CowQueue<PriceChange>,
}

/// The held and sold places of a level that count less for its price, or not at all.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Use {
    /// Held places, but each account counts as at most [`HELD_WEIGHT`] places.
    pub(crate) weighted: u32,
    /// Held places that a code made free, or that the counter may yet give away.
    pub(crate) held_free: u32,
    /// Sold places that cost nothing.
    pub(crate) sold_free: u32,
    /// The part of `sold_free` that the counter or a code made free.
    pub(crate) complimentary: u32,
    /// Places from bundles and imports. They count for no price, and are not part of `sold_free`.
    pub(crate) sold_elsewhere: u32,
    /// The places that were taken after the level's restart, and cost something.
    pub(crate) since_restart: u32,
    /// Those that were sold after it and cost nothing, without the complimentary ones.
    pub(crate) free_since_restart: u32,
}

/// The price of a level, as everyone may see it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PriceView {
    pub level: LevelIndex,
    /// In minor units.
    pub price: u64,
    /// The price that staff last entered, in minor units. With tiers, that of the current one.
    pub entered_price: u64,
    /// Starts at 0. Each change raises it.
    pub version: u32,
    /// The lowest and highest price possible, in minor units.
    pub bounds: PriceRange,
    pub policy: Policy,
    /// Index of the current tier.
    pub tier: u16,
    pub outlook: TierOutlook,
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

impl LevelPrice {
    /// A level that starts under a policy, with no places taken.
    pub(crate) fn new(policy: &Policy, price: u64) -> Self {
        let now = Trail { version: 0, price: policy.opening_price(price), policy: policy.clone() };
        Self { bounds: policy.bounds(price), root: now.clone(), now, ..Self::default() }
    }

    /// Where the counting of its tiers begins.
    pub(crate) fn start(&self) -> &TierStart {
        static FIRST: TierStart = TierStart { tier: 0, taken: 0, sold: None };
        self.tier_start.as_ref().unwrap_or(&FIRST)
    }

    /// The earliest time at which the price may change by itself.
    pub(crate) fn next_step_at(&self) -> Option<Timestamp> {
        match &self.now.policy {
            Policy::Fixed => None,
            Policy::Tiers(_) | Policy::Scarcity(_) => Some(self.changed_at.plus(FALL_DELAY)),
            Policy::Demand(demand) => Some(self.stepped_at.plus(demand.interval)),
        }
    }

    /// Like [`LevelPrice::next_step_at`], for a sale that is open. If the last step is later than
    /// `at`, the group's time was set back since. Then the next step is due at once.
    pub(crate) fn due_at(&self, at: Timestamp) -> Option<Timestamp> {
        let last = if matches!(self.now.policy, Policy::Tiers(_) | Policy::Scarcity(_)) {
            self.changed_at
        } else {
            self.stepped_at
        };
        self.next_step_at().map(|due| if last > at { at } else { due })
    }

    /// See [`PriceView::entered_price`]. `published` is the price in the terms.
    fn entered_price(&self, published: u64) -> u64 {
        let corrected = |change: &PriceChange| match change.cause {
            PriceCause::Policy { price, .. } => price,
            _ => None,
        };
        match &self.now.policy {
            Policy::Fixed | Policy::Tiers(_) => self.now.price,
            Policy::Scarcity(scarcity) => scarcity.base,
            policy @ Policy::Demand(_) => policy.opening_price(
                self.changes.iter().filter_map(corrected).last().unwrap_or(published),
            ),
        }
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

    /// Adds the tickets of an order to the uses, or with a `sign` of -1 removes them.
    pub(crate) fn count_tickets(&mut self, order: &Order, sign: i32) {
        if self.is_fixed() {
            return;
        }
        let is_gift = order.discount() > 0
            || order.in_person.as_ref().is_some_and(|sale| sale.tender == Tender::Free);
        let add = |count: &mut u32, applies: bool| {
            *count = count.saturating_add_signed(sign * i32::from(applies));
        };
        for ticket in order.tickets.iter().filter(|ticket| !ticket.void) {
            let is_recent = self.follows_restart(ticket.level, order.tier_restarts);
            let Some(uses) = self.uses.get_mut(usize::from(ticket.level.0)) else { continue };
            if !order.is_sold_here() {
                add(&mut uses.sold_elsewhere, true);
            } else if ticket.price > 0 {
                add(&mut uses.since_restart, is_recent);
            } else {
                add(&mut uses.sold_free, true);
                add(&mut uses.complimentary, is_gift);
                add(&mut uses.free_since_restart, is_recent && !is_gift);
            }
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
        let counts = self.level_counts(level);
        Some(PriceView {
            level,
            price: known.now.price,
            entered_price: known.entered_price(price),
            version: known.now.version,
            bounds: known.bounds,
            policy: known.now.policy.clone(),
            tier: known.tier,
            outlook: self.tier_outlook(level),
            changed_at: Some(known.changed_at).filter(|at| at.0 != 0),
            next_step_at: known.next_step_at().filter(|_| {
                known.stepped_at.0 != 0 && matches!(known.now.policy, Policy::Demand(_))
            }),
            taken: counts.taken(),
            free: counts.available,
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

    /// The price steps that would change something at `now`, under the rules of the group's feature
    /// level. Each has the earliest time at which it is accepted.
    pub fn due_steps(
        &self,
        now: Timestamp,
        feature_level: FeatureLevel,
    ) -> impl Iterator<Item = DueStep> {
        let is_open = self.check_open(now).is_ok();
        (0_u16..).map(LevelIndex).zip(&self.prices.levels).filter_map(move |(number, level)| {
            let from = level.now.price;
            let is_delayed_step = match &level.now.policy {
                Policy::Fixed => false,
                Policy::Tiers(tiers) => {
                    let taken = self.taken_of_tiers(number, tiers, feature_level);
                    is_open && tier_of(tiers, level.start(), taken) < level.tier
                }
                Policy::Demand(_) => is_open,
                Policy::Scarcity(_) => self.scarcity_price(number, now).is_some_and(|to| to < from),
            };
            let at = if self.is_price_behind(number, now) {
                now
            } else {
                level.due_at(now).filter(|_| is_delayed_step)?
            };
            Some(DueStep { level: number, version: level.now.version, from, at })
        })
    }

    /// Whether time alone has ended a tier or raised a price, and no entry has recorded that.
    pub(super) fn is_price_behind(&self, number: LevelIndex, clock: Timestamp) -> bool {
        let Some(level) = self.prices.levels.get(usize::from(number.0)) else { return false };
        let start = level.start();
        self.head.state != SaleState::Cancelled
            && (self.scarcity_price(number, clock) > Some(level.now.price)
                || self.skip_ended_tiers(level.now.policy.tiers(), start, 0, clock).tier
                    > start.tier)
    }

    /// The places of a level that use up its tiers, under the rules of a feature level.
    pub(crate) fn taken_of_tiers(
        &self,
        level: LevelIndex,
        tiers: &[Tier],
        feature_level: FeatureLevel,
    ) -> u32 {
        let counts = self.priced_counts(level);
        if let Some(taken) = first_level::taken_of_tiers(feature_level, counts) {
            return taken;
        }
        let uses = self.uses(level);
        // A tier that costs nothing is used up like any other.
        let has_free_tier = tiers.iter().any(|tier| tier.price == 0);
        let known = self.prices.levels.get(usize::from(level.0));
        if let Some(restart) = known.and_then(|known| known.restart) {
            let free = if has_free_tier { uses.free_since_restart } else { 0 };
            return restart.taken.saturating_add(uses.since_restart).saturating_add(free);
        }
        let sold_free = if has_free_tier { uses.complimentary } else { uses.sold_free };
        counts.taken().saturating_sub(uses.held_free).saturating_sub(sold_free)
    }

    /// The counters of a level without the tickets from bundles.
    fn priced_counts(&self, level: LevelIndex) -> Counts {
        let counts = self.level_counts(level);
        Counts { sold: counts.sold.saturating_sub(self.uses(level).sold_elsewhere), ..counts }
    }

    fn uses(&self, level: LevelIndex) -> Use {
        self.prices.uses.get(usize::from(level.0)).copied().unwrap_or_default()
    }

    /// What a level should cost, in minor units; `None` unless its price follows scarcity now.
    pub(super) fn scarcity_price(&self, level: LevelIndex, clock: Timestamp) -> Option<u64> {
        let now = &self.prices.levels.get(usize::from(level.0))?.now;
        let Policy::Scarcity(scarcity) = &now.policy else { return None };
        Some(scarcity.price(now.price, &self.scarcity_inputs(level, clock)?))
    }

    /// The inputs of a level's price by scarcity; `None` while the level awaits its dates, and once
    /// the event is cancelled.
    pub(super) fn scarcity_inputs(
        &self,
        level: LevelIndex,
        clock: Timestamp,
    ) -> Option<ScarcityInputs> {
        let known = self.prices.levels.get(usize::from(level.0));
        if self.head.state == SaleState::Cancelled
            || known.is_some_and(|known| known.awaits_dates.is_some())
        {
            return None;
        }
        let uses = self.uses(level);
        let counts = self.priced_counts(level);
        let paid = counts.sold.saturating_sub(uses.sold_free);
        // A rush would be over before its first payment. But without a queue, any stranger could
        // raise the price with holds that cost nothing.
        let held = self.active_queue().map_or(0, |_| counts.held.saturating_sub(uses.held_free));
        Some(ScarcityInputs {
            capacity: counts.available.saturating_add(counts.held).saturating_add(paid),
            sold: paid.saturating_add(held),
            clock,
            progress: self.sale_progress(clock).unwrap_or(SaleProgress::opening(clock)),
            ends_at: self.sales_end(),
        })
    }

    /// The inputs of the next step of a level's price.
    pub(crate) fn price_inputs(&self, level: LevelIndex) -> Inputs {
        let place = usize::from(level.0);
        let uses = self.uses(level);
        let counts = self.priced_counts(level);
        let before = self.prices.levels.get(place);
        Inputs {
            capacity: counts.available.saturating_add(counts.taken()),
            sold: counts.sold,
            sold_before: before.map_or(0, |level| level.sold_then),
            since: before.map_or(Timestamp(0), |level| level.stepped_at),
            held: uses.weighted,
            smoothed_held_before: before.map_or(0, |level| level.smooth),
            carry: before.map_or(0, |level| level.carry),
        }
    }

    /// The price level of a seat or area.
    pub fn level_of(&self, place: TicketPlace) -> LevelIndex {
        match place {
            TicketPlace::Seat(seat) => self.seating.level(seat),
            TicketPlace::Area(area) => self.seating.area_level(area),
        }
    }

    /// Adds the lines of a hold to the places that its account holds, or removes them. Does nothing
    /// if all prices are fixed.
    pub(crate) fn update_held_items(&mut self, hold: &Hold, more: bool) {
        let is_free = hold.is_in_person() || (hold.discount() > 0 && hold.total() == 0);
        for item in hold.items.as_slice() {
            let level = self.level_of(item.place);
            self.prices.update_held(hold.user, level, item.count, more);
            let is_recent = self.prices.follows_restart(level, hold.tier_restarts);
            let Some(uses) = self.prices.uses.get_mut(usize::from(level.0)) else { continue };
            let update = if more { u32::saturating_add } else { u32::saturating_sub };
            if is_free {
                uses.held_free = update(uses.held_free, item.count);
            } else if is_recent {
                uses.since_restart = update(uses.since_restart, item.count);
            }
        }
    }

    /// Recomputes the uses from holds and orders, if the event has price records.
    pub(crate) fn derive_prices(&mut self) {
        self.prices.uses = Vec::new();
        self.prices.held_by = CowMap::new();
        if self.prices.is_fixed() {
            return;
        }

        self.prices.uses = alloc::vec![Use::default(); self.prices.levels.len()];
        let holds = self.holds.sorted().into_iter().map(|(_, hold)| hold);
        let live: Vec<Hold> = holds.filter(|hold| hold.is_live()).cloned().collect();
        for hold in &live {
            self.update_held_items(hold, true);
        }
        for (_, order) in self.orders.sorted() {
            self.prices.count_tickets(order, 1);
        }
    }
}
