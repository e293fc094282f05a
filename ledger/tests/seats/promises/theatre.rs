//! The house: it turns actions into lines, runs them, and has every entry checked.

use std::collections::BTreeMap;
use std::panic::{AssertUnwindSafe, catch_unwind};

use boxoffice_ledger::command::SeatCommand;
use boxoffice_ledger::feature_level::FeatureLevel;
use boxoffice_ledger::ids::OrderId;
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::model::orders::Order;
use boxoffice_ledger::outcome::SeatOutcome;
use boxoffice_ledger::seats::SeatLedger;

use super::books::Books;
use super::bundle_worker::Message;
use super::checks::{self, Broken, Checked, Step, require};
use super::coverage::{self, Coverage};
use super::provider::{Incident, Provider};
use super::workers::Luck;
use crate::dates::{BUNDLES, DATES, Date, Dates, Entry, GROUPS, event_of, group_of};
use crate::house::{START, through_snapshot};
use crate::tables::{self, check_snapshot};

const PLAN: &str = "S A=...c.... | Floor*8/1";

/// Any action can be left out of a history: those that need it are then refused, or do nothing.
#[derive(Clone)]
pub enum Action {
    /// A line of a buyer or of staff.
    Request(Date, String),
    /// The workers take their next step for an order.
    Work(OrderId, Luck),
    /// A message about an order arrives late, or again. The number counts back from the newest.
    Repeat(OrderId, usize),
    AtProvider(OrderId, Incident),
    /// The report of an order's dispute arrives before the workers do anything else.
    ReportDispute(OrderId),
    /// The house's balance is paid out. It is topped up when everything settles.
    PayOut,
    /// The provider reports that this date of a bundle's order was returned before a restore.
    FindLostReturn(OrderId, Date),
    /// The worker takes all steps that are planned for a bundle.
    WorkOnBundle(Date),
    /// The worker takes the named step of a bundle. The number says how many of the step's commands
    /// arrive: its request, and then its acknowledgement.
    TakeStep(Date, String, usize),
    /// A command of a step arrives late, or again. The number counts back from the newest.
    RepeatStep(usize),
    /// The workers finish everything, and staff read the reports.
    Settle,
    /// The worker takes the price steps that are due.
    Reprice,
    /// In seconds.
    Wait(u64),
    /// Begins again, in a cluster that has not finalized its upgrade from 0.1.0.
    BeginAtFirstLevel,
    Raise,
    /// The followers restart from a snapshot.
    Restart,
    /// Staff cancel the date, and everything is settled.
    Cancel(Date),
    Archive(Date),
}

pub struct Theatre {
    pub dates: Dates,
    pub provider: Provider,
    pub books: Books,
    pub coverage: Coverage,
    /// Every line that the workers have sent, whether or not it has arrived.
    pub messages: BTreeMap<OrderId, Vec<String>>,
    /// The same for the steps of bundles.
    pub step_messages: Vec<Message>,
    /// Each line with its reply, and comments for what happens at the provider.
    pub history: Vec<String>,
    followers: [SeatLedger; 4],
}

impl Theatre {
    pub fn new() -> Self {
        Self::with_terms("")
    }

    /// `terms` are those of a case in a table.
    fn with_terms(terms: &str) -> Self {
        let dates = tables::begin(PLAN, terms);
        Self {
            followers: dates.groups.each_ref().map(|group| group.ledger.clone()),
            dates,
            provider: Provider::default(),
            books: Books::default(),
            coverage: Coverage::new(),
            messages: BTreeMap::new(),
            step_messages: Vec::new(),
            history: (!terms.is_empty()).then(|| format!("terms: {terms}")).into_iter().collect(),
        }
    }

    pub fn case(&self, title: &str) -> String {
        format!("case: {title}\nhouse: {PLAN}\n{}\n", self.history.join("\n"))
    }

    pub fn is_at_first_level(&self) -> bool {
        self.dates.ledger(1).feature_level() == FeatureLevel::FIRST
    }

    /// The time since the test began.
    pub fn seconds(&self) -> u64 {
        self.dates.now().since(START).0 / 1000
    }

    pub fn order(&self, id: OrderId) -> &Order {
        self.dates.sale(self.dates.date_of(id).unwrap()).order_ref(id).unwrap()
    }

    /// A panic, as for a broken invariant, becomes an error, so that its history shrinks too.
    pub fn act(&mut self, action: &Action) -> Checked {
        catch_unwind(AssertUnwindSafe(|| self.perform(action))).unwrap_or_else(|panic| {
            let detail = panic.downcast_ref::<String>().cloned().unwrap_or_default();
            Err(Broken { promise: "nothing panics", detail })
        })
    }

    fn perform(&mut self, action: &Action) -> Checked {
        let dates = self.dates.created();
        match action {
            Action::Request(_, line) if self.is_at_first_level() && needs_raise(line) => Ok(()),
            Action::Request(date, line) if line.starts_with("date ") => self.run(*date, line),
            Action::Request(bundle, line)
                if line.starts_with("bundle ") && dates.starts_with(&DATES) =>
            {
                self.run(*bundle, line)
            }
            Action::Request(date, _) | Action::Cancel(date) | Action::Archive(date)
                if !dates.contains(date) =>
            {
                Ok(())
            }
            Action::Request(_, line) if line.starts_with("renew") && !dates.ends_with(&BUNDLES) => {
                Ok(())
            }
            Action::Request(date, line) => self.run(*date, line),
            Action::Work(order, luck) => self.work(*order, *luck),
            Action::Repeat(order, age) => self.repeat(*order, *age),
            Action::AtProvider(order, incident) => {
                self.at_provider(*order, *incident);
                Ok(())
            }
            Action::ReportDispute(order) => self.report_dispute(*order),
            Action::PayOut => {
                self.provider.is_balance_empty = true;
                self.history.push("# the balance is empty".into());
                Ok(())
            }
            Action::FindLostReturn(order, date) => self.find_lost_return(*order, *date),
            Action::WorkOnBundle(bundle) => self.work_on_bundle(*bundle),
            Action::TakeStep(bundle, name, arriving) => self.take_step(*bundle, name, *arriving),
            Action::RepeatStep(age) => self.repeat_step(*age),
            Action::Reprice => dates.into_iter().try_for_each(|date| self.reprice(date)),
            Action::Settle => self.settle(),
            Action::Wait(seconds) => {
                let line = format!("pulse at={}s", self.seconds() + seconds);
                dates.into_iter().try_for_each(|date| self.run(date, &line))
            }
            Action::BeginAtFirstLevel => {
                *self = Self::with_terms("first_level");
                Ok(())
            }
            Action::Raise => GROUPS.into_iter().try_for_each(|date| self.run(date, "raise")),
            Action::Restart => {
                for (group, follower) in self.dates.groups.iter().zip(&mut self.followers).skip(1) {
                    check_snapshot(group, "a restart");
                    *follower = through_snapshot(&group.ledger);
                }
                Ok(())
            }
            Action::Cancel(date) => self.run(*date, "cancel").and_then(|()| self.settle()),
            Action::Archive(date) => self.archive(*date),
        }
    }

    pub fn run(&mut self, date: Date, line: &str) -> Checked {
        let line = format!("{line} on={date}");
        let reply = self.dates.run(&line);
        self.history.push(format!("{line} -> {reply}"));

        let entries = self.dates.entries.clone();
        let Some(Entry { date, command, reply }) = entries.last() else { return Ok(()) };
        let before = self.followers[group_of(*date)].frozen(event_of(*date));
        self.replicate(*date, &entries)?;
        let after = self.dates.ledger(*date).frozen(event_of(*date));
        let Some((before, after)) = before.zip(after) else { return Ok(()) };

        let step = Step {
            date: *date,
            now: self.dates.ledger(*date).now(),
            feature_level: self.dates.ledger(*date).feature_level(),
            command: match command {
                SeatCommand::Audited(audited) => &audited.command,
                command => command,
            },
            outcome: (!reply.replayed).then_some(&reply.outcome),
            before: &before,
            after: &after,
        };
        self.coverage.extend(coverage::price_causes_of(&before, &after));
        self.coverage.extend(coverage::situations_of(&step));
        self.books.record(&self.dates, &step);
        checks::after_step(self, &step)
    }

    fn replicate(&mut self, date: Date, entries: &[Entry]) -> Checked {
        let follower = &mut self.followers[group_of(date)];
        for Entry { command, reply, .. } in entries {
            let own = follower.apply(self.dates.now(), command, &mut Vec::new());
            require!(own == *reply, "replicas are equal", "a follower replies {own:?}");
            if !reply.replayed && !matches!(reply.outcome, SeatOutcome::Rejected(_)) {
                self.coverage.extend(coverage::kinds_of(command));
            }
        }
        let is_equal = follower.digest() == self.dates.ledger(date).digest();
        require!(is_equal, "replicas are equal", "a follower has another digest");
        Ok(())
    }
}

/// Whether nodes refuse the line at level 1.
fn needs_raise(line: &str) -> bool {
    let words = [
        "exchange=",
        "replaces=",
        "presale",
        "reseat",
        "dates",
        "scarcity",
        "Early",
        "bundle",
        "expire",
        "repeat",
        "import",
        "fee=",
    ];
    words.iter().any(|word| line.contains(word))
        || (line.contains("reservation=") && !line.contains("office="))
}
