//! Replays the frozen commands of every version in `tests/data/corpus`. Logs are replayed after an
//! upgrade, so old bytes must keep their meaning and their effect.
//!
//! `commands.txt.gz` has one paragraph for each history of a ledger:
//!
//! ```text
//! seat TEST                  the machine, and the test from which the commands came
//! apply MICROSECONDS HEX     an encoded command. The next three lines show it decoded, its reply,
//!                            and its changes
//! snapshot HEX HEX ...       the frames of the final state
//! ```
#![allow(clippy::unwrap_used)]

use std::fmt::Debug;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs};

use boxoffice_ledger::accounts::AccountLedger;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::seats::SeatLedger;
use boxoffice_ledger::time::Timestamp;

/// Names of types, variants and fields that changed after a corpus was frozen, as (old text, new
/// text). Names are not part of the format.
const RENAMED: &[(&str, &str)] = &[("(Level(", "(FeatureLevel("), (" Level(", " FeatureLevel(")];

const FORMAT_CHANGED: &str = "The format changed: stored data no longer means the same. Give each \
                              field and variant its old number and type. A new field needs a new \
                              number and must be an Option. If only a name changed, add it to \
                              RENAMED in ledger/tests/corpus/main.rs.";
const RULE_CHANGED: &str = "A rule changed: an old log would be replayed to another state. Add a \
                            feature level, and keep the old rule below it: see \
                            ledger/src/feature_level.rs. If only a name changed, add it to \
                            RENAMED in ledger/tests/corpus/main.rs.";

/// The kind of the frames with remembered replies. Their wording may change.
const REMEMBERED: u8 = 2;

/// Calls a generic function with the machine that a history names.
macro_rules! with_machine {
    ($history:expr, $function:ident($($argument:expr),*)) => {
        match $history.split(' ').next() {
            Some("seat") => $function::<SeatLedger>($($argument),*),
            Some("account") => $function::<AccountLedger>($($argument),*),
            _ => $function::<CatalogLedger>($($argument),*),
        }
    };
}

mod coverage;
mod fields;
mod freeze;

fn in_crate(path: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join(path)
}

fn list(folder: &str) -> impl Iterator<Item = PathBuf> {
    fs::read_dir(in_crate(folder)).unwrap().map(|entry| entry.unwrap().path())
}

/// The frozen histories, each with its version.
fn histories() -> Vec<(String, String)> {
    let mut found = Vec::new();
    for folder in list("../tests/data/corpus").filter(|path| path.is_dir()) {
        let output =
            Command::new("gzip").arg("-dc").arg(folder.join("commands.txt.gz")).output().unwrap();
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        let text =
            RENAMED.iter().fold(String::from_utf8(output.stdout).unwrap(), |text, (old, new)| {
                text.replace(old, new)
            });
        found.extend(with_optional_exports(&text).split("\n\n").map(|history| {
            (folder.file_name().unwrap().display().to_string(), history.to_owned())
        }));
    }
    assert!(!found.is_empty(), "there is no corpus: run scripts/freeze-corpus");
    found
}

/// Older corpora show the event of `Exported` without `Some`. Its encoding is the same.
fn with_optional_exports(text: &str) -> String {
    const AFTER: &str = ",what: \"door list\"";
    let parts = text.split_inclusive(AFTER).map(|part| {
        match part.strip_suffix(AFTER).and_then(|part| part.rsplit_once("event: ")) {
            Some((before, id)) if id.starts_with("evt_") && !id.contains(',') => {
                format!("{before}event: Some({id},){AFTER}")
            }
            _ => part.into(),
        }
    });
    parts.collect()
}

fn bytes(hex: &str) -> Vec<u8> {
    (0..hex.len()).step_by(2).map(|at| u8::from_str_radix(&hex[at..at + 2], 16).unwrap()).collect()
}

/// A value on one line, without what may change: fields that are not set, and the wording of
/// refusals.
fn describe(value: &impl Debug) -> String {
    let text = format!("{value:#?}");
    let kept = text
        .lines()
        .map(str::trim)
        .filter(|line| !line.ends_with(": None,") && !line.starts_with("detail: \""));
    kept.collect::<String>().replace(" {}", "")
}

fn frames(ledger: &impl Machine) -> Vec<Vec<u8>> {
    let mut frames = Vec::new();
    ledger.write_snapshot(&mut |frame| frames.push(frame.to_vec()));
    frames
}

/// Runs a line `apply ...`. Returns the three lines that follow it.
fn apply<M: Machine<Command: Debug, Outcome: Debug>>(
    ledger: &mut M,
    line: &str,
) -> Result<[String; 3], String> {
    let (at, hex) = line.strip_prefix("apply ").unwrap().split_once(' ').unwrap();
    let command = M::decode_command(&bytes(hex)).map_err(|error| error.to_string())?;
    let mut changes = Vec::new();
    let reply = ledger.apply(Timestamp(at.parse().unwrap()), &command, &mut changes);
    Ok([describe(&command), describe(&reply), describe(&changes)])
}

/// Replays a history. The error describes the first difference.
fn replay<M: Machine<Command: Debug, Outcome: Debug>>(history: &str) -> Result<(), String> {
    let mut ledger = M::default();
    let lines = history.lines().skip(1).collect::<Vec<_>>();
    let (snapshot, steps) = lines.split_last().unwrap();
    for step in steps.chunks(4) {
        let actual = apply(&mut ledger, step[0])
            .map_err(|error| format!("command: {}\n{error}\n{FORMAT_CHANGED}", step[1]))?;
        for ((frozen, now), advice) in
            step[1..].iter().zip(actual).zip([FORMAT_CHANGED, RULE_CHANGED, RULE_CHANGED])
        {
            if *frozen != now {
                return Err(format!(
                    "command: {}\nfrozen:  {frozen}\nnow:     {now}\n{advice}",
                    step[1]
                ));
            }
        }
    }

    let read = M::read_snapshot(&mut snapshot.split(' ').skip(1).map(bytes));
    let read = read.map_err(|error| format!("snapshot: {error}\n{FORMAT_CHANGED}"))?;
    // This build writes both states, so their digests are comparable.
    let state = |ledger: &M| {
        frames(ledger).into_iter().filter(|frame| frame[0] != REMEMBERED).collect::<Vec<_>>()
    };
    if state(&read) != state(&ledger) {
        return Err(format!(
            "The replay does not reach the frozen snapshot, for one of two reasons.\n\
             {RULE_CHANGED}\n{FORMAT_CHANGED}"
        ));
    }
    Ok(())
}

#[test]
fn frozen_commands_keep_their_meaning_and_their_effect() {
    if let Some(folder) = env::var_os("FREEZE_CORPUS").map(PathBuf::from) {
        fs::write(folder.join("fields.txt"), fields::current()).unwrap();
        return fs::write(
            folder.join("commands.txt"),
            freeze::corpus(&fs::read_to_string(folder.join("printed")).unwrap()),
        )
        .unwrap();
    }
    for (version, history) in histories() {
        if let Err(difference) = with_machine!(history, replay(&history)) {
            let title = history.lines().next().unwrap();
            panic!(
                "corpus {version}, {title}\n{difference}\n\
                 Never replace the corpus of a release: see CONTRIBUTING.md."
            );
        }
    }
}
