//! Promise 7: no price leaves the bounds that buyers were told, and its history explains it.

use boxoffice_ledger::command::SeatCommand;
use boxoffice_ledger::feature_level::FeatureLevel;
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::model::plan::LevelIndex;
use boxoffice_ledger::model::pricing::{Policy, PriceCause, PriceChange};
use boxoffice_ledger::outcome::SeatOutcome;
use boxoffice_ledger::seats::PriceView;
use boxoffice_ledger::states::SaleState;

use super::{Checked, Step, Theatre, require};
use crate::price;

pub fn check_step(theatre: &Theatre, step: &Step<'_>) -> Checked {
    for level in (0..step.after.prices().len() as u16).map(LevelIndex) {
        check_level(step, level)?;
        if theatre.dates.ledger(step.date).feature_level() >= FeatureLevel::THIRD {
            check_tiers(step, level)?;
        }
    }
    Ok(())
}

/// A tier sells its number of places: no more to a large party, and no fewer if it is added late.
fn check_tiers(step: &Step<'_>, level: LevelIndex) -> Checked {
    let old = step.before.price_view(level).unwrap();
    let new = step.after.price_view(level).unwrap();
    let left = |view: &PriceView| view.outlook.remaining.first().and_then(|tier| tier.places);
    match (step.command, step.outcome) {
        (SeatCommand::SetPolicy { .. }, _) if old.policy.tiers().is_empty() => {
            let tier = new.policy.tiers().get(usize::from(new.tier));
            let places = tier.map(|tier| tier.places).filter(|places| *places > 0);
            require!(left(&new) == places, "a new tier has all its places", "{new:?}");
        }
        (SeatCommand::Hold { replaces: None, .. }, Some(SeatOutcome::Hold(hold))) => {
            let count = hold.seats.len() as u32 + hold.areas.iter().map(|one| one.1).sum::<u32>();
            let changes = step.after.price_changes(level, old.version, usize::MAX);
            let is_by_count =
                |change: &PriceChange| matches!(change.cause, PriceCause::TierExhausted { .. });
            let levels = hold
                .seats
                .iter()
                .map(|&seat| step.after.plan_index().parts(seat).unwrap().seat.level);
            let areas =
                hold.areas.iter().map(|one| step.after.plan().areas[usize::from(one.0.0)].level);
            let is_alone = levels.chain(areas).all(|of| of == level)
                && new.taken == old.taken + count
                && changes.iter().all(is_by_count);
            let total: u64 = (0..count).map(|before| price::of_place(&old, before)).sum();
            require!(
                !is_alone || left(&old).is_none() || hold.total + hold.discount == total,
                "each place of a hold has the price of its tier",
                "{hold:?} at {old:?}"
            );
        }
        _ => {}
    }
    Ok(())
}

fn check_level(step: &Step<'_>, level: LevelIndex) -> Checked {
    let old = step.before.price_view(level).unwrap();
    let new = step.after.price_view(level).unwrap();
    let is_selling = old.taken > 0
        && step.before.state() == SaleState::OnSale
        && step.before.bundle().is_none_or(|terms| step.now.clock < terms.until)
        && step.before.terms().opens_at.is_none_or(|opens_at| opens_at <= step.now.clock);
    let keeps_bounds = match step.command {
        // The entry may first end the level's last hold.
        SeatCommand::SetPolicy { .. } => {
            !is_selling || new.taken == 0 || new.bounds.max <= old.bounds.max
        }
        _ => new.bounds == old.bounds,
    };
    require!(
        keeps_bounds && (new.bounds.min..=new.bounds.max).contains(&new.price),
        "a price stays within the announced bounds",
        "{} within {:?}, after {:?}",
        new.price,
        new.bounds,
        old.bounds
    );

    if matches!((step.command, &old.policy), (SeatCommand::Raise(_), Policy::Demand(_))) {
        require!(
            matches!(new.policy, Policy::Scarcity(_)) && new.price == old.price,
            "the upgrade replaces demand, and keeps the price",
            "{new:?} after {old:?}"
        );
    }

    // A price that replaced demand catches up with the sales when it gets its first dates.
    let has_new_dates =
        matches!(step.command, SeatCommand::SetDates { .. }) && step.before.terms().dates.is_some();
    let only_time_changes = (has_new_dates || matches!(step.command, SeatCommand::Pulse))
        && (new.taken, new.free) == (old.taken, old.free);
    require!(
        !(only_time_changes && matches!(new.policy, Policy::Scarcity(_)) && new.price > old.price),
        "neither time nor a new date raises a price by scarcity",
        "{} after {}",
        new.price,
        old.price
    );

    let mut trail = new.root;
    let changes = step.after.price_changes(level, 0, usize::MAX);
    let checked = changes.iter().try_for_each(|change| trail.check(change));
    require!(
        checked.is_ok() && trail.price == new.price,
        "the history explains every price",
        "{checked:?} for {}",
        new.price
    );
    Ok(())
}
