//! The worker that takes the steps between bundles and their dates. Either command of a step may
//! arrive late, twice or never.

use super::checks::{Checked, bundles};
use super::theatre::Theatre;
use crate::dates::{Date, group_of};

/// A line with one command of a step.
#[derive(Clone)]
pub struct Message {
    bundle: Date,
    line: String,
    has_arrived: bool,
}

impl Theatre {
    /// Takes every step that is planned now.
    pub fn work_on_bundle(&mut self, bundle: Date) -> Checked {
        self.dates.step_names(bundle).iter().try_for_each(|name| self.take_step(bundle, name, 2))
    }

    /// Only the first `arriving` commands arrive, unless they are repeated.
    pub fn take_step(&mut self, bundle: Date, name: &str, arriving: usize) -> Checked {
        if !self.dates.step_names(bundle).iter().any(|planned| planned == name) {
            return Ok(());
        }
        let number = self.step_messages.len() / 2;
        self.run(bundle, &format!("plan {name} id=s{number}"))?;
        self.step_messages.extend(["send", "record"].map(|verb| Message {
            bundle,
            line: format!("{verb} s{number}"),
            has_arrived: false,
        }));
        [1, 0].into_iter().take(arriving).try_for_each(|age| self.repeat_step(age))
    }

    /// `age` counts back from the newest command.
    pub fn repeat_step(&mut self, age: usize) -> Checked {
        let Some(index) = self.step_messages.len().checked_sub(age + 1) else { return Ok(()) };
        let Message { bundle, line, has_arrived } = self.step_messages[index].clone();
        let before = self.dates.groups.each_ref().map(|group| group.ledger.clone());
        self.run(bundle, &line)?;

        let Some(entry) = self.dates.entries.last() else { return Ok(()) };
        self.step_messages[index].has_arrived = true;
        bundles::check_side_effects(&self.dates, &before[group_of(entry.date)], has_arrived)
    }
}
