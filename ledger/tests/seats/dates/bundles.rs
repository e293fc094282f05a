//! Bundles, in the steps that the ledgers plan. `on` names the bundle.
//!
//! - `bundle A1 Floor*3 [dates=1+2] [weights=3+1] [ends=9s] ...` creates it, with the words of
//!   `terms.rs`. `giveback A1 Floor*2` gives free places back to its dates.
//! - `steps` lists what is planned for it, by first command and date: `Issue@2`.
//! - `plan Issue@2 id=s1` keeps a step. `send s1` applies its command, and `record s1` the
//!   follow-up to its first success. Both can come late, or again.
//! - `step Issue@2 [id=s1]` does all three.
//! - `work [down=2+3]` takes steps until none is left, except for those dates.
//! - `renew from=4 [expires=9s] [unmailed=2]` reserves the seats of that bundle's buyers, and lists
//!   those that it cannot. The user in `unmailed` has no address.
//! - `renewlist A1:u1 Floor:u2 [expires=9s]` reserves the places of a list of subscribers.
//! - `subscribers` lists the places that a later bundle would renew.
//!
//! `o1@2` is the order that date 2 issues for the bundle's order `o1`. `o1@5` is the reservation
//! with which bundle 5 renews it, and `u1@5` the one for what its list has for user 1.

use std::collections::BTreeMap;

use boxoffice_ledger::command::{BundleAction, PaymentCommand, SaleAction, SeatCommand};
use boxoffice_ledger::ids::HoldId;
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::model::bundles::{BundleTerms, Places, Renewal, Subscription};
use boxoffice_ledger::outcome::Rejection;
use boxoffice_ledger::seats::{BundleStep, moved_subscriptions};
use boxoffice_ledger::states::SaleState;

use super::{Date, Dates, event_of, missing, number_of, numbers};
use crate::script::{Words, moment, user_id};
use crate::{imports, render};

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
        let dates: Vec<_> = numbers(words.get("dates").unwrap_or("1+2+3")).map(event_of).collect();
        let weights = words.get("weights").map(|text| numbers(text).collect());
        BundleTerms {
            weights: weights.unwrap_or(vec![1; dates.len()]),
            dates,
            places: Places { seats, areas },
            until: moment("1000s"),
        }
    }

    /// Names a bundle's coming dates in the commands that need them, as a node does.
    pub(super) fn with_coming_dates(&self, bundle: Date, mut command: SeatCommand) -> SeatCommand {
        let sale = self.ledger(bundle).event(event_of(bundle));
        let Some(terms) = sale.and_then(|sale| sale.bundle()) else { return command };
        let dates = match &mut command {
            SeatCommand::Payment(PaymentCommand::Refund { amount: Some(_), tickets, .. })
                if tickets.is_empty() =>
            {
                return command;
            }
            SeatCommand::SetSale { action: SaleAction::Cancel, coming_dates: dates, .. }
            | SeatCommand::Payment(
                PaymentCommand::Refund { dates, .. }
                | PaymentCommand::Dispute { coming_dates: dates, .. },
            ) => dates,
            _ => return command,
        };
        let coming = terms.dates.iter().copied().filter(|date| !self.is_played(number_of(*date)));
        dates.get_or_insert(coming.collect());
        command
    }

    fn is_played(&self, date: Date) -> bool {
        self.start(date) <= self.now() && !self.undated.contains(&date) && !self.is_cancelled(date)
    }

    pub fn is_cancelled(&self, date: Date) -> bool {
        let sale = self.ledger(date).event(event_of(date));
        sale.is_some_and(|sale| sale.state() == SaleState::Cancelled)
    }

    /// The valid tickets of a bundle, each with its present place.
    fn subscriptions(&self, bundle: Date) -> Vec<Subscription> {
        let terms = self.sale(bundle).bundle().unwrap();
        let mut dates = Vec::from_iter(terms.dates.iter().copied().map(number_of));
        dates.retain(|date| !self.is_cancelled(*date));
        dates.sort_by_key(|date| self.start(*date));
        let changed = |date| self.sale(date).changed_subscriptions(event_of(bundle));
        let bought = self.sale(bundle).subscriptions();
        let mut moved =
            moved_subscriptions(&bought, &Vec::from_iter(dates.into_iter().map(changed)));
        bought.into_iter().map(|one| moved.remove(&one.ticket).unwrap_or(one)).collect()
    }

    /// The reply to a line about steps; `None` for any other line.
    pub(super) fn run_steps(&mut self, bundle: Date, words: &Words<'_>) -> Option<String> {
        let verb = words.plain[0];
        if !["steps", "plan", "send", "record", "step", "work", "renew", "renewlist", "subscribers"]
            .contains(&verb)
        {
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
            "renew" => return Some(self.renew(bundle, words)),
            "renewlist" => return Some(self.renew_list(bundle, words)),
            "subscribers" => {
                let labels = self.subscriptions(bundle).into_iter().map(|one| one.label);
                return Some(list(&Vec::from_iter(labels)));
            }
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

    fn renew(&mut self, bundle: Date, words: &Words<'_>) -> String {
        let event = event_of(bundle);
        let from = words.number("from").unwrap();
        let old = self.subscriptions(from);
        let renewal = |one: &Subscription| {
            let Subscription { ticket, buyer, receipt, .. } = *one;
            let place = self.sale(bundle).place_of(one).ok()?;
            let has_address = words.number("unmailed").map(user_id) != Some(buyer);
            Some(Renewal { ticket, buyer, receipt, place, has_address, is_listed: None })
        };
        let action = BundleAction::Renew {
            renewals: old.iter().filter_map(renewal).collect(),
            expires_at: moment(words.get("expires").unwrap_or("1000s")),
            extended: old.iter().map(|one| HoldId::of_renewal(one.ticket, event)).collect(),
        };
        self.apply(bundle, "renew", SeatCommand::Bundle { event, action });

        let sale = self.sale(bundle);
        let mut text = render::reply(sale, &self.entries.last().unwrap().reply);
        for one in old.iter().filter(|one| !sale.has_renewed(one.ticket)) {
            text.extend(sale.place_of(one).err().map(|why| format!("; {} {why:?}", one.label)));
        }
        text
    }

    fn renew_list(&mut self, bundle: Date, words: &Words<'_>) -> String {
        let event = event_of(bundle);
        let renewals = imports::subscribers(self.sale(bundle), &words.plain[1..]);
        let action = BundleAction::Renew {
            extended: renewals.iter().map(|one| one.reservation(event)).collect(),
            expires_at: moment(words.get("expires").unwrap_or("1000s")),
            renewals,
        };
        self.apply(bundle, "renewlist", SeatCommand::Bundle { event, action });
        render::reply(self.sale(bundle), &self.entries.last().unwrap().reply)
    }

    fn steps(&self, bundle: Date) -> impl Iterator<Item = BundleStep> {
        self.groups
            .iter()
            .flat_map(|group| {
                let (now, level) = (self.now(), group.ledger.feature_level());
                group.ledger.bundle_events().flat_map(move |sale| sale.bundle_steps(now, level))
            })
            .filter(move |step| {
                [step.source, step.target].contains(&event_of(bundle))
                    || step.action == BundleAction::ReportShortage { bundle: event_of(bundle) }
            })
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

fn list(names: &[String]) -> String {
    if names.is_empty() { "nothing".into() } else { names.join(" ") }
}
