//! Promise 7: no price leaves the bounds that buyers were told, and its history explains it.

use boxoffice_ledger::command::SeatCommand;
use boxoffice_ledger::model::plan::LevelIndex;
use boxoffice_ledger::model::pricing::Policy;
use boxoffice_ledger::states::SaleState;

use super::{Checked, Step, require};

pub fn check_step(step: &Step<'_>) -> Checked {
    (0..step.after.prices().len() as u16).try_for_each(|level| check_level(step, LevelIndex(level)))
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
