//! Makes a corpus from the lines that other tests have printed: see
//! [`boxoffice_ledger::testing::record`]. Each history is what one ledger of one test went through.

use std::collections::BTreeMap;
use std::fmt::Debug;

use boxoffice_ledger::accounts::AccountLedger;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::ids::Hex;
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::seats::SeatLedger;
use boxoffice_ledger::testing::record::{self, state_name};
use boxoffice_ledger::time::Timestamp;

use crate::{apply, bytes, frames};

/// Histories are cut after this many commands. Longer ones only repeat a command until a limit is
/// reached.
const COMMANDS_MAX: usize = 300;

/// A printed line.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Step<'a> {
    machine: &'a str,
    before: &'a str,
    after: &'a str,
    at: &'a str,
    command: &'a str,
    line: &'a str,
}

/// The text of `commands.txt`, for the output of tests that ran with `--show-output`.
pub fn corpus(printed: &str) -> String {
    let mut all = BTreeMap::new();
    for output in printed.split("\n---- ").skip(1) {
        let test = output.split(' ').next().unwrap();
        for mut steps in histories(output.lines().filter_map(step)) {
            steps.truncate(COMMANDS_MAX);
            all.insert(steps, test);
        }
    }

    // In this order, a history comes just before those that continue it.
    let all = Vec::from_iter(all);
    let is_continued =
        |at: usize| all.get(at + 1).is_some_and(|next| next.0.starts_with(&all[at].0));
    let mut texts: Vec<String> = (0..all.len())
        .filter(|at| !is_continued(*at))
        .map(|at| with_machine!(all[at].0[0].machine, text_of(all[at].1, &all[at].0)))
        .collect();
    texts.sort();
    texts.join("\n\n")
}

fn step(line: &str) -> Option<Step<'_>> {
    match line.split(' ').collect::<Vec<_>>()[..] {
        ["record", machine, before, after, at, command, _reply] => {
            Some(Step { machine, before, after, at, command, line })
        }
        _ => None,
    }
}

fn empty_state<M: Machine>() -> String {
    state_name(&M::default())
}

/// Sorts the steps of one test by ledger. A step continues the latest history that has reached its
/// state. If that history has gone on since, the ledger was a copy, and gets a history of its own.
/// Steps after a command that was not recorded belong to none.
fn histories<'a>(steps: impl Iterator<Item = Step<'a>>) -> Vec<Vec<Step<'a>>> {
    let mut histories = Vec::<Vec<Step<'a>>>::new();
    // The number of the history, and its length in that state.
    let mut reached = BTreeMap::<(&str, &str), (usize, usize)>::new();
    for step in steps {
        let is_first = step.before == with_machine!(step.machine, empty_state());
        let number = match reached.get(&(step.machine, step.before)) {
            Some(&(number, length)) if histories[number].len() == length => number,
            Some(&(number, length)) => {
                histories.push(histories[number][..length].to_vec());
                histories.len() - 1
            }
            None if is_first => {
                histories.push(Vec::new());
                histories.len() - 1
            }
            None => continue,
        };
        histories[number].push(step);
        reached.insert((step.machine, step.after), (number, histories[number].len()));
    }
    histories
}

/// Replays a history, and writes it down with its results. Panics if a reply or a state differs
/// from the one in the test.
fn text_of<M: Machine<Command: Debug, Outcome: Debug>>(test: &str, steps: &[Step<'_>]) -> String {
    let mut text = format!("{} {test}\n", steps[0].machine);
    let (mut ledger, mut compared) = (M::default(), M::default());
    for step in steps {
        let command = M::decode_command(&bytes(step.command)).unwrap();
        let at = Timestamp(step.at.parse().unwrap());
        let (reply, line) = record::apply(&mut compared, at, &command, &mut Vec::new());
        assert_eq!(line, step.line, "{test}: the replay of {command:?} differs: {reply:?}");

        let line = format!("apply {} {}", step.at, step.command);
        text += &format!("{line}\n{}\n", apply(&mut ledger, &line).unwrap().join("\n"));
    }
    frames(&ledger).iter().fold(text + "snapshot", |text, frame| format!("{text} {}", Hex(frame)))
}
