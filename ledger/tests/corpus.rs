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

use std::collections::BTreeMap;
use std::fmt::Debug;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs};

use boxoffice_ledger::accounts::AccountLedger;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::{
    AccountCommand, CatalogCommand, ClusterCommand, EmailCommand, Topics,
};
use boxoffice_ledger::ids::{EventId, Hex, OrderId, Request, RequestId, UserId};
use boxoffice_ledger::level::Level;
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::model::backup::LostOrder;
use boxoffice_ledger::model::language::Language;
use boxoffice_ledger::money::Currency;
use boxoffice_ledger::seats::SeatLedger;
use boxoffice_ledger::time::Timestamp;

/// Names of types, variants and fields that changed after a corpus was frozen, as (old text, new
/// text). Names are not part of the format.
const RENAMED: &[(&str, &str)] = &[];

const FORMAT_CHANGED: &str = "The format changed: stored data no longer means the same. Give each \
                              field and variant its old number and type. A new field needs a new \
                              number and must be an Option. If only a name changed, add it to \
                              RENAMED in ledger/tests/corpus.rs.";
const RULE_CHANGED: &str = "A rule changed: an old log would be replayed to another state. Add a \
                            feature level, and keep the old rule below it: see \
                            ledger/src/level.rs. If only a name changed, add it to RENAMED in \
                            ledger/tests/corpus.rs.";

/// The kind of the frames with remembered replies. Their wording may change.
const REMEMBERED: u8 = 2;

/// Histories are cut after this many commands. Longer ones only repeat a command until a limit is
/// reached.
const COMMANDS_MAX: usize = 300;

/// Calls a generic function with the machine that a history names.
macro_rules! with_machine {
    ($function:ident($history:expr)) => {
        match $history.split(' ').next() {
            Some("seat") => $function::<SeatLedger>($history),
            Some("account") => $function::<AccountLedger>($history),
            _ => $function::<CatalogLedger>($history),
        }
    };
}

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
        found.extend(text.split("\n\n").map(|history| {
            (folder.file_name().unwrap().display().to_string(), history.to_owned())
        }));
    }
    assert!(!found.is_empty(), "there is no corpus: run scripts/freeze-corpus");
    found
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

/// Adds the results to a history that has only its title and its commands.
fn complete<M: Machine<Command: Debug, Outcome: Debug>>(history: &str) -> String {
    let (title, commands) = history.split_once('\n').unwrap();
    let mut ledger = M::default();
    let mut text = format!("{title}\n");
    let raise = format!("apply 0 {}", Hex(&M::encode_command(&M::raise(Level::newest()))));
    for line in raise.lines().chain(commands.lines()).take(COMMANDS_MAX) {
        // Some tests send commands of a later level, which this build cannot decode.
        if let Ok(results) = apply(&mut ledger, line) {
            text += &format!("{line}\n{}\n", results.join("\n"));
        }
    }
    frames(&ledger).iter().fold(text + "snapshot", |text, frame| format!("{text} {}", Hex(frame)))
}

/// Encoded commands that no recorded test sends. They follow the fuzzer's seeds of this target and
/// name, and use their ids.
fn more_commands(target: &str, name: &str) -> Vec<Vec<u8>> {
    let user = UserId(1);
    let event = EventId(900);
    let id = OrderId(5 << 16);
    let request = |id| Request { id: RequestId(id), fingerprint: 0 };
    let order = LostOrder { id, event, total: 2_500, currency: Currency::parse("EUR").unwrap() };
    let known_start = Timestamp(5);
    let starts_at = Timestamp(6);
    let topics = Topics { has_details: true, announcement: Some(1) };
    let of_accounts = [
        AccountCommand::Email { user, command: EmailCommand::Own { email: "a@b".into() } },
        AccountCommand::EventChanged {
            request: request(1),
            event,
            known_start,
            starts_at,
            waiting: vec![],
            topics,
        },
        AccountCommand::MailTickets { user, order: Some(id) },
        AccountCommand::OrderLost { request: request(2), email: "c@d".into(), order },
        AccountCommand::Mailed { numbers: vec![0, 1] },
        AccountCommand::SetLanguage { user, language: Language::parse("de").unwrap() },
        AccountCommand::Cluster(ClusterCommand::EndClaim { request: request(3) }),
    ];
    match (target, name) {
        ("account_command", "basic") => {
            of_accounts.iter().map(AccountLedger::encode_command).collect()
        }
        ("catalog_command", "basic") => {
            vec![CatalogLedger::encode_command(&CatalogCommand::PaymentCursor("evt_1".into()))]
        }
        _ => Vec::new(),
    }
}

/// The histories of a new corpus: the commands that `apply_recorded` printed in other tests, and
/// the seeds of the fuzzer.
fn freeze(printed: &str) -> String {
    let mut all = Vec::<((&str, String), &str)>::new();
    let mut test = "";
    let seeds = fs::read_to_string(in_crate("../fuzz/ledger-seeds.txt")).unwrap();
    for line in printed.lines().chain(seeds.lines()) {
        match line.split(' ').collect::<Vec<_>>()[..] {
            ["----", name, "stdout", "----"] => test = name,
            ["record", machine, is_first, at, hex] => {
                if is_first == "true"
                    || all.last().is_none_or(|((last, _), name)| (*last, *name) != (machine, test))
                {
                    all.push(((machine, String::new()), test));
                }
                let ((_, commands), _) = all.last_mut().unwrap();
                *commands += &format!("apply {at} {hex}\n");
            }
            [target, name, ref commands @ ..] if target.ends_with("_command") => {
                let encoded =
                    commands.iter().copied().map(bytes).chain(more_commands(target, name));
                let commands = (1..)
                    .zip(encoded)
                    .map(|(at, command)| format!("apply {at} {}\n", Hex(&command)))
                    .collect();
                all.push(((target.trim_end_matches("_command"), commands), name));
            }
            _ => {}
        }
    }

    let distinct = BTreeMap::from_iter(all)
        .into_iter()
        .map(|((machine, commands), test)| format!("{machine} {test}\n{commands}"));
    distinct
        .map(|history| with_machine!(complete(history.as_str())))
        .collect::<Vec<_>>()
        .join("\n\n")
}

#[test]
fn frozen_commands_keep_their_meaning_and_their_effect() {
    if let Some(folder) = env::var_os("FREEZE_CORPUS").map(PathBuf::from) {
        return fs::write(
            folder.join("commands.txt"),
            freeze(&fs::read_to_string(folder.join("printed")).unwrap()),
        )
        .unwrap();
    }
    for (version, history) in histories() {
        if let Err(difference) = with_machine!(replay(history.as_str())) {
            let title = history.lines().next().unwrap();
            panic!(
                "corpus {version}, {title}\n{difference}\n\
                 Never replace the corpus of a final release: see CONTRIBUTING.md."
            );
        }
    }
}

/// A variant of an enum of commands or actions.
struct Variant {
    of: String,
    name: String,
    /// The words of its declaration, which include the types of its fields.
    words: Vec<String>,
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|letter: char| !letter.is_alphanumeric()).filter(|word| !word.is_empty())
}

/// Reads the variants from the formatted source code.
fn variants() -> Vec<Variant> {
    let mut found = Vec::<Variant>::new();
    for file in list("src/command").chain(list("src/model")).filter(|path| path.is_file()) {
        let text = fs::read_to_string(file).unwrap();
        let enums = text
            .split("\npub enum ")
            .skip(1)
            .filter_map(|rest| rest.split_once("\n}")?.0.split_once(" {\n"));
        for (of, body) in enums.filter(|(of, _)| of.ends_with("Command") || of.ends_with("Action"))
        {
            for line in body
                .lines()
                .filter_map(|line| line.strip_prefix("    "))
                .filter(|line| !line.trim().starts_with(['/', '#']))
            {
                if line.starts_with(char::is_uppercase) {
                    found.push(Variant {
                        of: of.into(),
                        name: words(line).next().unwrap().into(),
                        words: Vec::new(),
                    });
                }
                found.last_mut().unwrap().words.extend(words(line).map(String::from));
            }
        }
    }
    found
}

/// Whether one of the commands has this variant, around the `inner` ones. A command is the name of
/// its enum, and its words.
fn is_frozen(
    variant: &Variant,
    inner: &[&str],
    all: &[Variant],
    commands: &[(String, Vec<&str>)],
) -> bool {
    let has_it = |words: &[&str]| {
        words[0] == variant.name && inner.iter().all(|name| words[1..].contains(name))
    };
    let mut outer =
        all.iter().filter(|outer| outer.of != variant.of && outer.words.contains(&variant.of));
    commands.iter().any(|(of, words)| of.eq_ignore_ascii_case(&variant.of) && has_it(words))
        || outer.any(|outer| {
            is_frozen(outer, &[inner, &[variant.name.as_str()]].concat(), all, commands)
        })
}

#[test]
fn every_kind_of_command_is_frozen() {
    let histories = histories();
    let all = variants();
    let mut commands = Vec::new();
    for (_, history) in &histories {
        let of = format!("{}Command", words(history).next().unwrap());
        for command in history.lines().skip(2).step_by(4) {
            let audited = command
                .strip_prefix("Audited(")
                .and_then(|rest| Some(rest.split_once(",command: ")?.1));
            commands.extend(
                audited
                    .into_iter()
                    .chain([command])
                    .map(|command| (of.clone(), words(command).collect::<Vec<_>>())),
            );
        }
    }
    assert!(all.len() > 100, "only {} variants were found in the source code", all.len());

    let missing = all.iter().filter(|variant| !is_frozen(variant, &[], &all, &commands));
    let missing: Vec<_> =
        missing.map(|variant| format!("{}::{}", variant.of, variant.name)).collect();
    assert!(
        missing.is_empty(),
        "no corpus has {missing:?}: add each to a text table or `more_commands`, and run \
         scripts/freeze-corpus"
    );
}
