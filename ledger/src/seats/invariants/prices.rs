//! Prices are within their bounds, steps are within their maximum, and every price follows from the
//! recorded inputs.

use alloc::format;

use super::Check;
use crate::feature_level::FeatureLevel;
use crate::model::plan::LevelIndex;
use crate::model::pricing::{CHANGES_MAX, Policy, PriceRange, tier_of};
use crate::seats::booking::prices::{LevelPrice, PriceBook};
use crate::seats::event::EventSale;

pub(super) fn check(sale: &EventSale) -> Check {
    let book = &sale.prices;
    let complete = if book.is_fixed() {
        PriceBook::new(&sale.terms).is_fixed()
    } else {
        book.levels.len() == sale.terms.prices.len()
    };
    must!(complete, "{} price levels, expected {}", book.levels.len(), sale.terms.prices.len());
    let mut fresh = sale.clone();
    fresh.derive_prices();
    must!(
        fresh.prices.uses == book.uses,
        "uses of levels are {:?}, not {:?}",
        fresh.prices.uses,
        book.uses
    );
    must!(
        fresh.prices.held_by.sorted() == book.held_by.sorted(),
        "the places that an account has of a price level do not match"
    );
    for (number, level) in (0_u16..).zip(&book.levels) {
        let tiers = level.now.policy.tiers();
        let taken = sale.taken_of_tiers(LevelIndex(number), tiers, FeatureLevel::newest());
        check_level(level, taken).map_err(|what| format!("price level {number}: {what}"))?;
        let PriceRange { min: from, max: to } = level.now.policy.bounds(level.now.price);
        let kept = level.bounds.min <= from && to <= level.bounds.max;
        must!(
            kept,
            "price level {number}: its policy allows {from} to {to}, but its bounds are {:?}",
            level.bounds
        );
    }
    Ok(())
}

fn check_level(level: &LevelPrice, taken: u32) -> Check {
    must!(
        level.changes.len() <= CHANGES_MAX,
        "{} changes, more than the limit",
        level.changes.len()
    );
    let price = level.now.price;
    must!(
        level.bounds.min <= price && price <= level.bounds.max,
        "the price is {price}, but its bounds are {:?}",
        level.bounds
    );
    let mut trail = level.root.clone();
    let mut last = None;
    for change in level.changes.iter() {
        trail.check(change)?;
        last = Some(change.at);
    }
    must!(trail == level.now, "its changes result in {trail:?}, not {:?}", level.now);
    must!(
        last.is_none_or(|last| last == level.changed_at),
        "the time of its last change does not match"
    );
    if let Policy::Tiers(tiers) = &level.now.policy {
        let tier = tiers.get(usize::from(level.tier));
        must!(
            tier.is_some_and(|tier| tier.price == price),
            "the price is {price}, but tier {} has another one",
            level.tier
        );
        must!(
            tier_of(tiers, level.start(), taken) <= level.tier,
            "tier {} is sold out: {taken} places are taken",
            level.tier
        );
    }
    Ok(())
}
