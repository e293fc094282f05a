//! Runs the tables in `tests/cases`. A case is a block of lines: `case: what it shows`,
//! `house: ...` (see `house.rs`), optionally `terms: ...` (see `terms.rs`; `unopened` leaves the
//! sale closed), then lines `command -> reply` (see `script.rs` and `dates.rs`).
//!
//! Cases run at the newest feature level. Those of older rules are in `first_level.txt` and
//! `second_level.txt`, and have that name among their terms.
//!
//! With `UPDATE_CASES` set, the replies in the files are replaced by the actual ones. Review the
//! difference before you keep it. `CASES=hold` runs only `hold.txt`.
//!
//! The two modules run the tables in `tests/tables` that the web application runs too.

mod scan_rules;
mod seat_rules;

use std::fmt::Write as _;
use std::fs;
use std::path::Path;

use boxoffice_ledger::feature_level::FeatureLevel;
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::seats::SeatLedger;

use crate::dates::Dates;
use crate::house::{self, frames};
use crate::script::Script;
use crate::terms;

/// The terms that let a case begin at an older feature level. Only the table of that name has them.
const OLDER_LEVELS: [(&str, FeatureLevel); 3] = [
    ("first_level", FeatureLevel::FIRST),
    ("second_level", FeatureLevel::SECOND),
    ("third_level", FeatureLevel::THIRD),
];

pub fn begin(plan: &str, words: &str) -> Dates {
    let level_of = |word: &str| OLDER_LEVELS.into_iter().find(|(name, _)| *name == word);
    let (flags, words): (Vec<_>, Vec<_>) =
        words.split_whitespace().partition(|word| *word == "unopened" || level_of(word).is_some());
    let terms = terms::changed(house::terms(), words.into_iter());
    let older = flags.iter().find_map(|flag| level_of(flag));
    let feature_level = older.map_or(FeatureLevel::newest(), |(_, level)| level);
    let ledger = house::published_at(feature_level, &house::plan(plan), &terms);
    Dates::new(if flags.contains(&"unopened") { ledger } else { house::opened(ledger) })
}

fn end(dates: Option<Dates>, title: &str) {
    dates.iter().flat_map(|dates| &dates.groups).for_each(|group| check_snapshot(group, title));
}

pub fn check_snapshot(script: &Script, title: &str) {
    let copy = SeatLedger::read_snapshot(&mut frames(&script.ledger).into_iter())
        .unwrap_or_else(|error| panic!("{title}: {error}"));
    assert_eq!(copy.digest(), script.ledger.digest(), "{title}: the snapshot has another digest");
    copy.check_invariants().unwrap_or_else(|what| panic!("{title}, from its snapshot: {what}"));
    assert_eq!(
        frames(&copy),
        frames(&script.ledger),
        "{title}: the snapshot of the snapshot is another"
    );
}

/// Runs a file. Returns its text with the actual replies, and a description of each line that
/// differs.
pub fn run(text: &str, name: &str) -> (String, Vec<String>) {
    let mut out = String::new();
    let mut wrong = Vec::new();
    let mut script = None;
    let mut title = "";
    let mut plan = "";
    for (number, line) in text.lines().enumerate() {
        if let Some(rest) = line.strip_prefix("case: ") {
            end(script.take(), title);
            title = rest;
        } else if let Some(rest) = line.strip_prefix("house: ") {
            plan = rest;
            script = Some(begin(plan, ""));
        } else if let Some(rest) = line.strip_prefix("terms: ") {
            script = Some(begin(plan, rest));
        } else if !line.trim().is_empty() && !line.starts_with('#') {
            let (command, expected) = line.split_once("->").unwrap_or((line, ""));
            let script =
                script.as_mut().unwrap_or_else(|| panic!("{name}:{}: no house", number + 1));
            let reply = script.run(command.trim());
            if reply != expected.trim() {
                wrong.push(format!(
                    "{name}:{} ({title})\n  {command}\n  expected {}\n  came     {reply}",
                    number + 1,
                    expected.trim()
                ));
            }
            writeln!(out, "{} -> {reply}", command.trim()).unwrap();
            continue;
        }
        writeln!(out, "{line}").unwrap();
    }
    end(script, title);
    (out, wrong)
}

/// Checks a table that the web application runs too, and returns the number of its lines. `begin`
/// makes the state of each case. A result after `| web:` is not the ledger's.
fn check_shared<State>(
    table: &str,
    begin: impl Fn() -> State,
    run: impl Fn(&mut State, &str) -> String,
) -> usize {
    let mut state = None;
    let mut count = 0;
    let mut wrong = Vec::new();
    for (number, line) in (1..).zip(table.lines()) {
        if line.starts_with("case: ") {
            state = Some(begin());
        } else if !line.is_empty() && !line.starts_with('#') {
            let own = line.split_once(" | web: ").map_or(line, |(own, _)| own);
            let (command, expected) = own.split_once(" -> ").unwrap_or((own, ""));
            let result = run(state.as_mut().unwrap(), command);
            if result != expected {
                wrong.push(format!("line {number}: {line}\n  came {result}"));
            }
            count += 1;
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    count
}

#[test]
fn every_command_of_the_tables_gets_its_reply() {
    let list = |folder| fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    let folders = list(Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/cases"));
    let mut files: Vec<_> = folders.filter(|path| path.is_dir()).flat_map(list).collect();
    files.retain(|path| path.extension().is_some_and(|extension| extension == "txt"));
    files.sort();
    assert!(files.len() > 5, "only {} tables", files.len());
    if let Some(name) = std::env::var_os("CASES") {
        files.retain(|path| path.file_stem() == Some(&name));
        assert!(!files.is_empty(), "no table has the name {name:?}");
    }

    let mut wrong = Vec::new();
    for path in &files {
        let text = fs::read_to_string(path).unwrap();
        let name = path.file_name().unwrap().to_string_lossy();
        for (flag, level) in OLDER_LEVELS {
            assert!(
                name == format!("{flag}.txt") || !text.contains(flag),
                "{name}: move the cases of feature level {} to {flag}.txt",
                level.0
            );
        }
        let (out, differ) = run(&text, &name);
        if std::env::var_os("UPDATE_CASES").is_some() {
            fs::write(path, out).unwrap();
        }
        wrong.extend(differ);
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}
