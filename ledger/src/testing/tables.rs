//! Text tables for tests: one command per line, with its expected reply.
//! `verb key=value ... => reply`. `#` starts a comment, empty lines are skipped, and `---` resets
//! the machine.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use std::println;

use crate::model::change::Change;
use crate::outcome::Rejection;

/// One line of a table.
pub(crate) struct Line<'a> {
    pub verb: &'a str,
    arguments: BTreeMap<&'a str, &'a str>,
}

impl<'a> Line<'a> {
    fn parse(command: &'a str) -> Self {
        let mut words = command.split_whitespace();
        Self {
            verb: words.next().unwrap(),
            arguments: words.map(|word| word.split_once('=').unwrap_or((word, ""))).collect(),
        }
    }

    pub fn text(&self, key: &str) -> Option<&'a str> {
        self.arguments.get(key).copied()
    }

    /// The value of an argument as a number.
    pub fn number(&self, key: &str, default: u64) -> u64 {
        self.text(key).map_or(default, |text| {
            text.parse().unwrap_or_else(|_| panic!("{key}={text} is no number"))
        })
    }

    /// The value of an argument as text. `x*201` means 201 times x.
    pub fn repeated(&self, key: &str, default: &str) -> String {
        match self.text(key).map(|text| (text, text.split_once('*'))) {
            Some((_, Some((letter, count)))) => letter.repeat(count.parse().unwrap()),
            Some((text, None)) => text.to_string(),
            None => default.to_string(),
        }
    }
}

/// Runs a table. `reset` creates a machine; `run` applies a line and returns the reply as text.
pub(crate) fn run<S>(
    name: &str,
    table: &str,
    mut reset: impl FnMut() -> S,
    mut run: impl FnMut(&mut S, &Line<'_>) -> String,
) -> usize {
    let mut state = reset();
    let mut wrong = 0;
    let mut count = 0;
    for (number, line) in table.lines().enumerate() {
        let line = line.split('#').next().unwrap().trim();
        if line == "---" {
            state = reset();
        }
        if line.is_empty() || line == "---" {
            continue;
        }
        let (command, expected) =
            line.split_once("=>").unwrap_or_else(|| panic!("{name}:{}: no =>", number + 1));
        let reply = run(&mut state, &Line::parse(command));
        if reply != expected.trim() {
            println!(
                "{name}:{}: {command}\n   expected: {}\n   actual:   {reply}",
                number + 1,
                expected.trim()
            );
            wrong += 1;
        }
        count += 1;
    }
    assert_eq!(wrong, 0, "lines of {name} with another reply");
    count
}

/// The commands of lines without replies. `parse` gets each line with its number, from 1.
pub(crate) fn commands<C>(lines: &[&str], parse: impl Fn(&Line<'_>, u64) -> C) -> Vec<C> {
    (1..).zip(lines).map(|(step, line)| parse(&Line::parse(line), step)).collect()
}

/// The text form of a refusal in the tables.
pub(crate) fn refusal(rejection: &Rejection) -> String {
    match rejection {
        Rejection::Malformed { pointer, .. } => format!("malformed {pointer}"),
        Rejection::Frozen { pointer, .. } => format!("frozen {pointer}"),
        Rejection::VenueOccupied { event, .. } => format!("overlaps {}", event.0),
        Rejection::NotFound { what } => format!("no {what}"),
        Rejection::VersionMismatch { current } => format!("version is {current}"),
        Rejection::ErasureRefused { reason } => format!("needed: {}", reason.into_str()),
        Rejection::StateRefused { .. } | Rejection::WrongState { .. } => "wrong state".to_string(),
        other => format!("{other:?}"),
    }
}

/// The kinds of the changes, such as `; +event`.
pub(crate) fn changes(changes: &[Change]) -> String {
    let word = |change: &Change| match change {
        Change::CatalogEvent { .. } => "; +event".to_string(),
        Change::CatalogVenue { .. } => "; +venue".to_string(),
        Change::CatalogPerformer { .. } => "; +performer".to_string(),
        Change::Account { user } => format!("; +account {}", user.0 & 0xffff),
        other => format!("; {other:?}"),
    };
    changes.iter().map(word).collect()
}
