//! Bundles, in the steps that the ledgers plan. `on` names the bundle.
//!
//! - `bundle A1 Floor*3 [dates=1+2] [ends=9s] ...` creates it, with the words of `terms.rs`.
//! - `steps` lists what is planned for it, by first command and date: `Issue@2`.
//! - `plan Issue@2 id=s1` keeps a step. `send s1` applies its command, and `record s1` the
//!   follow-up to its first success. Both can come late, or again.
//! - `step Issue@2 [id=s1]` does all three.
//! - `work [down=2+3]` takes steps until none is left, except for those dates.
//! - `renew from=4` reserves the seats of that bundle's buyers, and lists those that it cannot.
//!
//! `o1@2` is the order that date 2 issues for the bundle's order `o1`.

use std::collections::BTreeMap;

use boxoffice_ledger::command::{BundleAction, SeatCommand};
use boxoffice_ledger::model::bundles::{BundleTerms, Places};
use boxoffice_ledger::outcome::Rejection;
use boxoffice_ledger::seats::BundleStep;

use super::{Date, Dates, event_of, missing, number_of};
use crate::render;
use crate::script::{Words, moment};

/// The steps that the worker has read, and their follow-ups, by id.
#[derive(Default)]
pub struct Worker {
    steps: BTreeMap<String, BundleStep>,
    follow_ups: BTreeMap<String, SeatCommand>,
}

/// More than any case needs in one line.
const STEPS_MAX: usize = 200;

impl Dates {
    /// The names of the steps that a worker finds for a bundle, at the bundle and at its dates.
    pub fn step_names(&self, bundle: Date) -> Vec<String> {
        self.steps(bundle).map(|step| name_of(&step, bundle)).collect()
    }

    pub(super) fn bundle_terms(&self, places: &[&str], words: &Words<'_>) -> BundleTerms {
        let Places { mut seats, mut areas } = self.groups[0].places(places, words);
        seats.sort();
        areas.sort();
        BundleTerms {
            dates: numbers(words.get("dates").unwrap_or("1+2+3")).map(event_of).collect(),
            places: Places { seats, areas },
            until: moment("1000s"),
        }
    }

    /// The reply to a line about steps; `None` for any other line.
    pub(super) fn run_steps(&mut self, bundle: Date, words: &Words<'_>) -> Option<String> {
        let verb = words.plain[0];
        if !["steps", "plan", "send", "record", "step", "work", "renew"].contains(&verb) {
            return None;
        }
        if !["steps", "plan"].contains(&verb) || words.get("at").is_some() {
            self.script(bundle).advance(words);
        }

        let name = words.plain.get(1).copied().unwrap_or_default();
        let id = words.get("id").unwrap_or_default();
        let result = match verb {
            "steps" => return Some(list(&self.step_names(bundle))),
            "work" => return Some(list(&self.work(bundle, words))),
            "renew" => return Some(self.renew(bundle, words.number("from").unwrap())),
            "plan" => self.plan(bundle, name, id),
            "send" => self.send(name),
            "record" => self.record(name),
            _ => self.take_step(bundle, name, id),
        };
        let sale = self.groups[0].sale();
        let replies: Vec<_> =
            self.entries.iter().map(|entry| render::reply(sale, &entry.reply)).collect();
        Some(match result {
            Err(why) => self.refusal(why),
            Ok(()) if replies.is_empty() => "planned".into(),
            Ok(()) => replies.join("; "),
        })
    }

    fn renew(&mut self, bundle: Date, from: Date) -> String {
        let old = self.sale(from).subscriptions();
        let free = old.iter().filter_map(|one| self.sale(bundle).renewal_of(one).ok());
        let action = BundleAction::Renew { renewals: free.collect() };
        self.apply(bundle, "renew", SeatCommand::Bundle { event: event_of(bundle), action });

        let sale = self.sale(bundle);
        let mut text = render::reply(sale, &self.entries.last().unwrap().reply);
        for one in old.iter().filter(|one| !sale.has_renewed(one.ticket)) {
            text.extend(sale.renewal_of(one).err().map(|why| format!("; {} {why:?}", one.label)));
        }
        text
    }

    fn steps(&self, bundle: Date) -> impl Iterator<Item = BundleStep> {
        self.groups
            .iter()
            .flat_map(|group| group.ledger.bundle_events())
            .flat_map(|sale| sale.bundle_steps(self.now()))
            .filter(move |step| [step.source, step.target].contains(&event_of(bundle)))
    }

    /// Returns the names of the steps. A date that refuses one gets no more.
    fn work(&mut self, bundle: Date, words: &Words<'_>) -> Vec<String> {
        let mut down: Vec<Date> = words.get("down").into_iter().flat_map(numbers).collect();
        let mut taken = Vec::new();
        while taken.len() < STEPS_MAX {
            let next = self.steps(bundle).find(|step| !down.contains(&date_of(step, bundle)));
            let Some(step) = next else { return taken };
            let mut name = name_of(&step, bundle);
            if let Err(why) = self.take_step(bundle, &name, "") {
                name += &format!(" ({})", self.refusal(why));
                down.push(date_of(&step, bundle));
            }
            taken.push(name);
        }
        panic!("the steps do not end: {taken:?}")
    }

    fn take_step(&mut self, bundle: Date, name: &str, id: &str) -> Result<(), Rejection> {
        self.plan(bundle, name, id)?;
        self.send(id)?;
        if self.bundles.follow_ups.contains_key(id) { self.record(id) } else { Ok(()) }
    }

    fn plan(&mut self, bundle: Date, name: &str, id: &str) -> Result<(), Rejection> {
        let step = self.steps(bundle).find(|step| name_of(step, bundle) == name);
        self.bundles.steps.insert(id.into(), step.ok_or_else(|| missing("step"))?);
        self.bundles.follow_ups.remove(id);
        Ok(())
    }

    fn send(&mut self, id: &str) -> Result<(), Rejection> {
        let step = self.bundles.steps.get(id).ok_or_else(|| missing("step"))?.clone();
        let outcome = self.apply(number_of(step.target), &format!("{step:?}"), step.command());
        if let Some(command) = step.follow_up(&outcome)? {
            self.bundles.follow_ups.entry(id.into()).or_insert(command);
        }
        Ok(())
    }

    fn record(&mut self, id: &str) -> Result<(), Rejection> {
        let command = self.bundles.follow_ups.get(id).ok_or_else(|| missing("follow-up"))?.clone();
        self.apply(number_of(self.bundles.steps[id].source), &format!("{command:?}"), command);
        Ok(())
    }
}

/// The bundle itself for a step without a date.
fn date_of(step: &BundleStep, bundle: Date) -> Date {
    number_of(if step.target == event_of(bundle) { step.source } else { step.target })
}

fn name_of(step: &BundleStep, bundle: Date) -> String {
    let action = format!("{:?}", step.action);
    let kind = action.split(' ').next().unwrap();
    let date = date_of(step, bundle);
    if date == bundle { kind.into() } else { format!("{kind}@{date}") }
}

fn numbers(text: &str) -> impl Iterator<Item = Date> {
    text.split('+').map(|number| number.parse().unwrap())
}

fn list(names: &[String]) -> String {
    if names.is_empty() { "nothing".into() } else { names.join(" ") }
}
