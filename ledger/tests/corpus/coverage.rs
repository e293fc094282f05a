//! Checks that the corpus of this version leaves nothing out. A refusal freezes no rule, so only
//! commands that succeeded count.

use std::collections::BTreeSet;
use std::fmt::Debug;
use std::fs;

use boxoffice_ledger::accounts::AccountLedger;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::seats::SeatLedger;

use crate::{bytes, histories, list};

const ADVICE: &str = "use each in a text table, or in a test with `apply_recorded`, and run \
                      scripts/freeze-corpus";

/// A frozen command that succeeded.
struct Success {
    /// `seat`, `account` or `catalog`.
    machine: String,
    hex: String,
    described: String,
}

fn successes() -> Vec<Success> {
    let mut found = Vec::new();
    for (_, history) in
        histories().iter().filter(|(version, _)| version == env!("CARGO_PKG_VERSION"))
    {
        let lines: Vec<&str> = history.lines().skip(1).collect();
        let steps =
            lines.as_chunks::<4>().0.iter().filter(|step| !step[2].contains("outcome: Rejected("));
        found.extend(steps.map(|step| Success {
            machine: words(history).next().unwrap().into(),
            hex: step[0].rsplit(' ').next().unwrap().into(),
            described: step[1].into(),
        }));
    }
    assert!(!found.is_empty(), "this version has no corpus: run scripts/freeze-corpus");
    found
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
fn every_kind_of_command_succeeds() {
    let successes = successes();
    let all = variants();
    let mut commands = Vec::new();
    for Success { machine, described, .. } in &successes {
        let audited = described
            .strip_prefix("Audited(")
            .and_then(|rest| Some(rest.split_once(",command: ")?.1));
        commands.extend(
            audited
                .into_iter()
                .chain([described.as_str()])
                .map(|command| (format!("{machine}Command"), words(command).collect::<Vec<_>>())),
        );
    }
    assert!(all.len() > 100, "only {} variants were found in the source code", all.len());

    let missing = all.iter().filter(|variant| !is_frozen(variant, &[], &all, &commands));
    let missing: Vec<_> =
        missing.map(|variant| format!("{}::{}", variant.of, variant.name)).collect();
    assert!(missing.is_empty(), "{missing:?} never succeed in the corpus: {ADVICE}");
}

fn in_full<M: Machine<Command: Debug>>(hex: &str) -> String {
    format!("{:#?}", M::decode_command(&bytes(hex)).unwrap())
}

/// The fields in a value's `{:#?}`, such as `Hold.promo`, and whether each is other than `None`.
fn fields_of(text: &str) -> Vec<(String, bool)> {
    let mut around = Vec::new();
    let mut found = Vec::new();
    for line in text.lines().map(str::trim) {
        if let Some(((field, value), of)) = line.split_once(": ").zip(around.last()) {
            found.push((format!("{of}.{field}"), value != "None,"));
        }
        if let Some(start) = line.strip_suffix('{') {
            around.push(words(start).last().unwrap_or_default());
        } else if line.starts_with('}') {
            around.pop();
        }
    }
    found
}

#[test]
fn every_optional_field_of_a_command_is_set() {
    let distinct: BTreeSet<_> = successes().into_iter().map(|one| (one.machine, one.hex)).collect();
    let fields: BTreeSet<_> = distinct
        .iter()
        .flat_map(|(machine, hex)| fields_of(&with_machine!(machine, in_full(hex))))
        .collect();
    assert!(fields.len() > 100, "only {} fields were found", fields.len());

    let never_set = fields.iter().filter(|(name, _)| !fields.contains(&(name.clone(), true)));
    let missing: Vec<_> = never_set.map(|(name, _)| name).collect();
    assert!(missing.is_empty(), "{missing:?} are never set in the corpus: {ADVICE}");
}
