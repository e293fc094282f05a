//! Lines about several dates. `on=1` and `on=2` name the dates of one group, and `on=3` that of
//! another. Bundles are `on=4`, in the group of date 3, and `on=5`, in a third one. All groups
//! start at level 1. A line without `on` is about the case's own event.
//!
//! `season ...` raises all groups, and opens three dates with the words of `terms.rs`. They start
//! at 1000s, or with `weekly` on the days 7, 14 and 21. `backup` copies all groups, and `restore`
//! puts them back: with `on`, only that event's group.
//!
//! Besides those of `script.rs` and the files in `dates/`, these lines take `on`:
//! - `date [start=9s] ...` creates the date on the case's plan, with the words of `terms.rs`.
//! - `archive` archives it, and recalls it. After `archive stay`, only a command recalls it.
//! - `pay offer7 user=1` pays what the waiting list offers, as the order `o7`.

mod bundles;
pub mod exchange;

use std::collections::{BTreeMap, BTreeSet};

use boxoffice_ledger::command::SeatCommand;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::outcome::{Rejection, Reply, SeatOutcome};
use boxoffice_ledger::seats::{EventSale, SeatLedger};
use boxoffice_ledger::time::Timestamp;

use crate::script::{Script, Words, moment};
use crate::{archive, house, render, terms};

pub type Date = u64;

pub const DATES: [Date; 3] = [1, 2, 3];
pub const BUNDLES: [Date; 2] = [4, 5];

/// An event of each group.
pub const GROUPS: [Date; 3] = [1, 3, 5];

pub struct Dates {
    pub groups: [Script; 4],
    /// What the last line with `on` wrote to a log.
    pub entries: Vec<Entry>,
    /// The starts, which only the catalog knows.
    starts: BTreeMap<Date, Timestamp>,
    /// The dates that wait for a new start.
    undated: BTreeSet<Date>,
    exchanges: exchange::Worker,
    bundles: bundles::Worker,
    /// The commands that bring back each archived event.
    recalls: BTreeMap<Date, Vec<SeatCommand>>,
    backup: Vec<SeatLedger>,
}

#[derive(Clone)]
pub struct Entry {
    pub date: Date,
    pub command: SeatCommand,
    pub reply: Reply<SeatOutcome>,
}

pub fn event_of(date: Date) -> EventId {
    EventId(house::event().0 + u128::from(date))
}

pub fn number_of(event: EventId) -> Date {
    (event.0 - house::event().0) as Date
}

/// The dates in `1+2`.
pub fn numbers(text: &str) -> impl Iterator<Item = Date> {
    text.split('+').map(|number| number.parse().unwrap())
}

pub fn group_of(date: Date) -> usize {
    date.div_ceil(2) as usize
}

impl Dates {
    pub fn new(own: SeatLedger) -> Self {
        let other = house::empty(own.feature_level());
        Self {
            groups: [own, other.clone(), other.clone(), other].map(Script::new),
            entries: Vec::new(),
            starts: BTreeMap::new(),
            undated: BTreeSet::new(),
            exchanges: exchange::Worker::default(),
            bundles: bundles::Worker::default(),
            recalls: BTreeMap::new(),
            backup: Vec::new(),
        }
    }

    pub fn ledger(&self, date: Date) -> &SeatLedger {
        &self.groups[group_of(date)].ledger
    }

    pub fn sale(&self, date: Date) -> &EventSale {
        self.ledger(date).event(event_of(date)).unwrap()
    }

    /// The dates and bundles that are in memory.
    pub fn created(&self) -> Vec<Date> {
        let all = DATES.into_iter().chain(BUNDLES);
        all.filter(|date| self.ledger(*date).event(event_of(*date)).is_some()).collect()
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
        match (words.plain[0], words.number("on")) {
            ("season", _) => self.open_season(line.trim_start_matches("season")),
            ("backup", _) => {
                self.backup = self.groups.iter().map(|one| one.ledger.clone()).collect()
            }
            ("restore", Some(date)) => self.restore(date),
            ("restore", None) => GROUPS.into_iter().for_each(|date| self.restore(date)),
            ("buy" | "worker" | "node", Some(date)) => return self.script(date).run(line),
            (_, Some(date)) => return self.run_on(date, line, words),
            (_, None) => return self.groups[0].run(line),
        }
        "done".into()
    }

    fn open_season(&mut self, terms: &str) {
        for date in DATES {
            let terms = terms.replace("weekly", &format!("start={}d", 7 * date));
            assert_eq!(self.run(&format!("date {terms} on={date}")), "done");
            self.run(&format!("open on={date}"));
        }
    }

    fn restore(&mut self, date: Date) {
        self.groups[group_of(date)].ledger = house::through_snapshot(&self.backup[group_of(date)]);
    }

    fn run_on(&mut self, date: Date, line: &str, words: Words<'_>) -> String {
        self.entries.clear();
        if let Some(reply) = self.run_steps(date, &words) {
            return reply;
        }
        if self.created().contains(&date)
            && let Some(reply) = self.script(date).ask(&words)
        {
            return reply;
        }

        if let Some(start) = words.get("start") {
            self.starts.insert(date, moment(start));
            self.undated.remove(&date);
        }
        self.undated.extend(words.has("undated").then_some(date));
        match self.write(date, line, words) {
            Ok(()) => render::reply(self.groups[0].sale(), &self.entries.last().unwrap().reply),
            Err(why) => self.refusal(why),
        }
    }

    fn refusal(&self, why: Rejection) -> String {
        let reply = Reply { outcome: SeatOutcome::Rejected(why), replayed: false };
        render::reply(self.groups[0].sale(), &reply)
    }

    /// Does what a node does. It refuses some requests before they reach a log.
    fn write(&mut self, date: Date, line: &str, words: Words<'_>) -> Result<(), Rejection> {
        let commands = match words.plain[0] {
            "date" | "bundle" => self.provision(&words),
            "archive" => {
                self.sale(date).check_settled(self.ledger(date).at())?;
                let mut commands = archive::round_trip(self.ledger(date), event_of(date));
                if words.has("stay") {
                    self.recalls.insert(date, commands.split_off(1));
                }
                commands
            }
            "replace" => return self.refund_replaced(date, line, &words),
            "replaced" => vec![self.end_exchange(&words)?],
            "hold" => vec![self.hold(date, line, words)?],
            "pay" => vec![self.pay(date, line, &words)?],
            _ => {
                let command = self.script(date).parse(line, &words);
                vec![self.with_coming_dates(date, command)]
            }
        };
        for command in commands {
            if matches!(self.apply(date, line, command), SeatOutcome::Rejected(_)) {
                break;
            }
        }
        Ok(())
    }

    fn provision(&self, words: &Words<'_>) -> Vec<SeatCommand> {
        let (flags, places): (Vec<&str>, Vec<&str>) =
            words.plain[1..].iter().partition(|word| word.starts_with(char::is_lowercase));
        let mut terms = terms::changed(house::terms(), flags.into_iter());
        terms.bundle = words.has("bundle").then(|| self.bundle_terms(&places, words).into());
        for word in words
            .named
            .iter()
            .filter(|(name, _)| !["on", "start", "dates", "weights", "from", "many"].contains(name))
        {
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
        let mut reply = self.script(date).apply(line, &command);
        if SeatLedger::event_to_recall(&command, &reply.outcome).is_some() {
            for piece in self.recalls.remove(&date).unwrap() {
                self.script(date).apply(line, &piece);
            }
            reply = self.script(date).apply(line, &command);
        }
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

fn missing(what: &'static str) -> Rejection {
    Rejection::NotFound { what: what.into() }
}
