//! Leaves out actions, and then optional words, as long as the same promise is broken.

use super::checks::Broken;
use super::theatre::{Action, Theatre};

/// The text of a case for `tests/cases`, with the replies that the ledger gives today.
pub fn to_case(mut actions: Vec<Action>, broken: &Broken) -> String {
    let fails = |actions: &[Action]| {
        replay(actions).is_some_and(|(_, other)| other.promise == broken.promise)
    };
    loop {
        let count = actions.len();
        actions = fewest(actions, fails);
        for at in 0..actions.len() {
            actions[at] = with_fewest_words(&actions[at], |action| {
                fails(&[&actions[..at], &[action], &actions[at + 1..]].concat())
            });
        }
        if actions.len() == count {
            let (theatre, Broken { promise, detail }) = replay(&actions).unwrap();
            return format!("{}# Broken: {detail}\n", theatre.case(promise));
        }
    }
}

fn replay(actions: &[Action]) -> Option<(Theatre, Broken)> {
    let mut theatre = Theatre::new();
    let broken = actions.iter().find_map(|action| theatre.act(action).err())?;
    Some((theatre, broken))
}

/// Removes ever shorter runs of items.
fn fewest<T: Clone>(mut items: Vec<T>, fails: impl Fn(&[T]) -> bool) -> Vec<T> {
    let mut length = items.len();
    while length > 0 {
        for from in (0..items.len()).step_by(length).rev() {
            let rest = [&items[..from], &items[items.len().min(from + length)..]].concat();
            if fails(&rest) {
                items = rest;
            }
        }
        length /= 2;
    }
    items
}

fn with_fewest_words(action: &Action, fails: impl Fn(Action) -> bool) -> Action {
    let Action::Request(date, line) = action else { return action.clone() };
    let verb = line.split(' ').next().unwrap();
    let (optional, needed): (Vec<_>, Vec<_>) = line.split(' ').partition(|word| match verb {
        "date" | "correct" => *word != verb,
        "bundle" => word.contains('='),
        _ => ["promo=", "expect=", "until="].iter().any(|name| word.starts_with(name)),
    });
    let with = |words: &[&str]| Action::Request(*date, [&needed, words].concat().join(" "));
    with(&fewest(optional, |words| fails(with(words))))
}
