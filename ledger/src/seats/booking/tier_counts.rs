//! How many places each tier has left, and what the places of a hold therefore cost.
//!
//! Tiers are positions on one count of a level's held and sold places. When staff change the tiers,
//! or one ends by time, the count restarts: each tier keeps what it has sold, and earlier places
//! that come back enlarge no tier. Holds and orders record how many restarts preceded them.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;
use core::iter::repeat_n;

use minicbor::{CborLen, Decode, Encode};

use super::prices::PriceBook;
use crate::feature_level::FeatureLevel;
use crate::model::plan::LevelIndex;
use crate::model::pricing::{Tier, TierLeft, TierOutlook, TierStart, carry_sold, tier_of};
use crate::seats::event::EventSale;
use crate::seats::records::{Item, Items};
use crate::seats::second_level;
use crate::seats::transaction::Transaction;

/// The last restart of a level's count.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub(crate) struct Restart {
    /// Its number among the restarts of all levels, from 1.
    #[n(0)]
    pub(crate) number: u32,
    /// The count at that time. Only later holds and their orders change it.
    #[n(1)]
    pub(crate) taken: u32,
}

impl PriceBook {
    /// The number of the last restart; `None` if there was none.
    pub(crate) fn restarts(&self) -> Option<u32> {
        self.levels.iter().filter_map(|level| Some(level.restart?.number)).max()
    }

    /// Whether a hold or order with so many restarts before it came after a level's last one.
    pub(super) fn follows_restart(&self, level: LevelIndex, restarts: Option<u32>) -> bool {
        let restart = self.levels.get(usize::from(level.0)).and_then(|level| level.restart);
        restart.is_some_and(|restart| Some(restart.number) <= restarts)
    }
}

impl EventSale {
    /// The levels whose next buyers may pay another price than the current one.
    pub fn tier_outlooks(&self) -> Vec<(LevelIndex, TierOutlook)> {
        let levels = (0..self.prices.levels.len() as u16).map(LevelIndex);
        let outlooks = levels.map(|level| (level, self.tier_outlook(level)));
        outlooks.filter(|(_, outlook)| *outlook != TierOutlook::default()).collect()
    }

    pub(super) fn tier_outlook(&self, level: LevelIndex) -> TierOutlook {
        let remaining = self.remaining_tiers(level);
        TierOutlook {
            remaining: if remaining.len() > 1 { remaining } else { Vec::new() },
            opening_price: self.opening_price(level),
        }
    }

    /// What the public pays for a level's next place, in minor units.
    pub(crate) fn public_price(&self, level: LevelIndex) -> u64 {
        self.opening_price(level).unwrap_or_else(|| self.price(level))
    }

    /// The price at the opening of the sale, if the current tier ends by then.
    fn opening_price(&self, number: LevelIndex) -> Option<u64> {
        let opens_at = self.terms.opens_at?;
        let level = self.prices.levels.get(usize::from(number.0))?;
        let tiers = level.now.policy.tiers();
        let taken = self.taken_of_tiers(number, tiers, FeatureLevel::newest());
        let start = self.skip_ended_tiers(tiers, level.start(), taken, opens_at);
        let tier = tiers.get(usize::from(tier_of(tiers, &start, taken)));
        tier.filter(|_| start.tier > level.tier).map(|tier| tier.price)
    }

    /// The current price of a level, and those that follow it by count. Never empty.
    pub(crate) fn remaining_tiers(&self, number: LevelIndex) -> Vec<TierLeft> {
        let level = self.prices.levels.get(usize::from(number.0));
        match level.map(|level| (level, level.now.policy.tiers())) {
            Some((level, tiers)) if !tiers.is_empty() => {
                let taken = self.taken_of_tiers(number, tiers, FeatureLevel::newest());
                level.start().remaining(tiers, level.tier, taken)
            }
            _ => alloc::vec![TierLeft { places: None, price: self.price(number) }],
        }
    }
}

impl Transaction<'_> {
    /// The prices of a level's next places, in minor units, without end.
    pub(super) fn next_prices(&self, level: LevelIndex) -> impl Iterator<Item = u64> + use<> {
        let mut tiers = self.sale.remaining_tiers(level);
        if second_level::gives_holds_one_tier(self.feature_level) {
            tiers = alloc::vec![TierLeft { places: None, price: self.sale.price(level) }];
        }
        let count = |tier: &TierLeft| tier.places.map_or(usize::MAX, |places| places as usize);
        tiers.into_iter().flat_map(move |tier| repeat_n(tier.price, count(&tier)))
    }

    /// Gives each place of a new hold the price of its tier. An area can so have several lines.
    pub(super) fn split_by_tiers(&self, items: &Items) -> Items {
        let mut prices = BTreeMap::new();
        let mut lines: Vec<Item> = Vec::with_capacity(items.as_slice().len());
        for &Item { place, count, .. } in items.as_slice() {
            let level = self.sale.level_of(place);
            let next = prices.entry(level).or_insert_with(|| self.next_prices(level));
            for price in next.take(count as usize) {
                match lines.last_mut() {
                    Some(last) if (last.place, last.price) == (place, price) => last.count += 1,
                    _ => lines.push(Item { place, count: 1, price }),
                }
            }
        }
        Items::new(lines)
    }

    /// Where the count of new tiers begins. Those that the level has now keep what they have sold.
    pub(super) fn start_of_new_tiers(&mut self, number: LevelIndex, tiers: &[Tier]) -> TierStart {
        let Some(level) = self.sale.prices.levels.get(usize::from(number.0)) else {
            return TierStart::default();
        };
        let old_tiers = level.now.policy.tiers();
        let old = level.start();
        let end = |tier: &Tier| (tier.places, tier.until);
        let [ended, same] = [old_tiers, tiers].map(|all| all.iter().take(old.tier.into()).map(end));
        let is_kept = !tiers.is_empty() && ended.eq(same);
        let mut start = if is_kept { old.clone() } else { TierStart::default() };

        if !second_level::counts_tiers_from_first_sale(self.feature_level) {
            let sold = old.sold_by_tier(old_tiers, self.taken(number, old_tiers));
            let sold = carry_sold(old_tiers, &sold, tiers);
            let taken = self.taken(number, tiers);
            if start.sold_by_tier(tiers, taken) != sold {
                start = TierStart { tier: 0, taken, sold: Some(sold) };
                self.restart_count(number, taken);
            }
        }
        self.start_after_ended_tiers(number, tiers, &start)
    }

    /// Skips the tiers whose time has come, and records what they have sold.
    pub(super) fn start_after_ended_tiers(
        &mut self,
        number: LevelIndex,
        tiers: &[Tier],
        old: &TierStart,
    ) -> TierStart {
        let taken = self.taken(number, tiers);
        let mut start = self.sale.skip_ended_tiers(tiers, old, taken, self.now.clock);
        if start.tier > old.tier
            && taken > 0
            && !second_level::counts_tiers_from_first_sale(self.feature_level)
        {
            start.sold = Some(old.sold_by_tier(tiers, start.taken));
            if start.taken == taken {
                self.restart_count(number, taken);
            }
        }
        start
    }

    fn restart_count(&mut self, level: LevelIndex, taken: u32) {
        let number = self.sale.prices.restarts().unwrap_or(0).saturating_add(1);
        self.change_price(level, None, |level| level.restart = Some(Restart { number, taken }));
        if let Some(uses) = self.sale.prices.uses.get_mut(usize::from(level.0)) {
            uses.since_restart = 0;
            uses.free_since_restart = 0;
        }
    }
}
