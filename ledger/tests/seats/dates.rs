//! Lines about several dates. `on=1` and `on=2` name the dates of one group, and `on=3` that of
//! another. Both groups start at level 1. A line without `on` is about the case's own event.
//!
//! Besides those of `script.rs` and `dates/exchange.rs`, these lines take `on`:
//! - `date [start=9s] ...` creates the date on the case's plan, with the words of `terms.rs`.
//! - `archive` archives it, and recalls it.
//! - `pay offer7 user=1` pays what the waiting list offers, as the order `o7`.

pub mod exchange;

use std::collections::BTreeMap;

use boxoffice_ledger::command::SeatCommand;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::outcome::{Rejection, Reply, SeatOutcome};
use boxoffice_ledger::seats::{EventSale, SeatLedger};
use boxoffice_ledger::time::Timestamp;

use crate::script::{Script, Words, moment};
use crate::{archive, house, render, terms};

pub type Date = u64;

pub const DATES: [Date; 3] = [1, 2, 3];

pub struct Dates {
    pub groups: [Script; 3],
    /// What the last line with `on` wrote to a log.
    pub entries: Vec<Entry>,
    /// The starts, which only the catalog knows.
    starts: BTreeMap<Date, Timestamp>,
    exchanges: exchange::Worker,
}

pub struct Entry {
    pub date: Date,
    pub command: SeatCommand,
    pub reply: Reply<SeatOutcome>,
}

pub fn event_of(date: Date) -> EventId {
    EventId(house::event().0 + u128::from(date))
}

pub fn group_of(date: Date) -> usize {
    date.div_ceil(2) as usize
}

impl Dates {
    pub fn new(own: SeatLedger) -> Self {
        Self {
            groups: [own, SeatLedger::default(), SeatLedger::default()].map(Script::new),
            entries: Vec::new(),
            starts: BTreeMap::new(),
            exchanges: exchange::Worker::default(),
        }
    }

    pub fn ledger(&self, date: Date) -> &SeatLedger {
        &self.groups[group_of(date)].ledger
    }

    pub fn sale(&self, date: Date) -> &EventSale {
        self.ledger(date).event(event_of(date)).unwrap()
    }

    pub fn created(&self) -> Vec<Date> {
        DATES.into_iter().filter(|date| self.ledger(*date).has_event(event_of(*date))).collect()
    }

    pub fn start(&self, date: Date) -> Timestamp {
        self.starts.get(&date).copied().unwrap_or(moment("1000s"))
    }

    pub fn now(&self) -> Timestamp {
        self.groups.iter().map(|group| group.at).max().unwrap()
    }

    /// Runs a line and returns its reply as text.
    pub fn run(&mut self, line: &str) -> String {
        let words = Words::of(line.trim_start_matches("audited "));
        let Some(date) = words.number("on") else { return self.groups[0].run(line) };
        self.entries.clear();
        if self.created().contains(&date)
            && let Some(reply) = self.script(date).ask(&words)
        {
            return reply;
        }

        self.starts.extend(words.get("start").map(|start| (date, moment(start))));
        let reply = match self.write(date, line, words) {
            Ok(()) => self.entries.last().unwrap().reply.clone(),
            Err(why) => Reply { outcome: SeatOutcome::Rejected(why), replayed: false },
        };
        render::reply(self.groups[0].sale(), &reply)
    }

    /// Does what a node does. It refuses some requests before they reach a log.
    fn write(&mut self, date: Date, line: &str, words: Words<'_>) -> Result<(), Rejection> {
        let commands = match words.plain[0] {
            "date" => self.provision(&words),
            "archive" => {
                self.sale(date).check_settled(self.ledger(date).at())?;
                archive::round_trip(self.ledger(date), event_of(date))
            }
            "replace" => return self.refund_replaced(date, line, &words),
            "replaced" => vec![self.end_exchange(&words)?],
            "hold" => vec![self.hold(date, line, words)?],
            "pay" => vec![self.pay(date, line, &words)?],
            _ => vec![self.script(date).parse(line, &words)],
        };
        for command in commands {
            if matches!(self.apply(date, line, command), SeatOutcome::Rejected(_)) {
                break;
            }
        }
        Ok(())
    }

    fn provision(&self, words: &Words<'_>) -> Vec<SeatCommand> {
        let mut terms = terms::changed(house::terms(), words.plain[1..].iter().copied());
        for word in words.named.iter().filter(|(name, _)| !["on", "start"].contains(name)) {
            terms::change(&mut terms, *word);
        }
        let mut commands = house::provision(self.groups[0].sale().plan(), &terms);
        if let Some(SeatCommand::CreateEvent { event, .. }) = commands.last_mut() {
            *event = words.event();
        }
        commands
    }

    fn pay(&mut self, date: Date, line: &str, words: &Words<'_>) -> Result<SeatCommand, Rejection> {
        let mut command = self.script(date).parse(line, words);
        if let SeatCommand::PayBegin { hold, user, .. } = &mut command {
            if words.plain[1].starts_with("offer") {
                let entry = self.sale(date).waitlist_entry(*user, self.ledger(date).now());
                *hold = entry.and_then(|entry| entry.offer).map_or(*hold, |offer| offer.hold);
            }
            self.check_replaced(date, *hold)?;
        }
        Ok(command)
    }

    fn apply(&mut self, date: Date, line: &str, command: SeatCommand) -> SeatOutcome {
        let reply = self.script(date).apply(line, &command);
        self.entries.push(Entry { date, command, reply: reply.clone() });
        reply.outcome
    }

    fn script(&mut self, date: Date) -> &mut Script {
        let now = self.now();
        let script = &mut self.groups[group_of(date)];
        script.at = now;
        script.event = event_of(date);
        script
    }
}
