//! Checks that no stored field number gets another type. A replay notices that only if the corpus
//! has a value that the new type cannot read.
//!
//! `fields.txt` has a line for each numbered field and variant, read from the source code. Names
//! of fields and variants are left out, because they are not stored:
//!
//! ```text
//! Stub.6 = Counts            field 6 of a struct
//! SeatCommand.3.1 = HoldId   field 1 of variant 3
//! SeatCommand = cbor(flat)   how the type as a whole is encoded
//! ```

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use crate::{in_crate, list};

/// The sources of all types that are stored with numbered fields.
const SOURCES: [&str; 4] = ["src", "../node/src/backup", "../raft/generated", "../raft/src"];

/// Types that got another name, or were replaced by one with the same encoding, as (old text, new
/// text).
const SAME_ENCODING: &[(&str, &str)] =
    &[("CatalogCommand.15.1 = EventId", "CatalogCommand.15.1 = Option<EventId>")];

const ADVICE: &str = "Stored data would be misread. Give each number its old type again, and use a \
                      new number for the new type. If the encoding is the same, as after a \
                      renaming, add it to SAME_ENCODING in ledger/tests/corpus/fields.rs.";

/// The text of `fields.txt` for this build.
pub fn current() -> String {
    let mut lines = BTreeSet::new();
    SOURCES.iter().for_each(|folder| read_folder(&in_crate(folder), &mut lines));
    lines.into_iter().map(|line| line + "\n").collect()
}

fn read_folder(folder: &Path, lines: &mut BTreeSet<String>) {
    for path in fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()) {
        if path.file_stem().is_some_and(|name| name == "tests" || name == "testing") {
            continue;
        } else if path.is_dir() {
            read_folder(&path, lines);
        } else {
            let source = fs::read_to_string(path).unwrap();
            lines.extend(fields_in(source.split("#[cfg(test)]\nmod tests {").next().unwrap()));
        }
    }
}

fn fields_in(source: &str) -> Vec<String> {
    let code = source.lines().map(|line| line.split("//").next().unwrap());
    let code = code.flat_map(str::split_whitespace).collect::<Vec<_>>().join(" ");
    let mut lines = Vec::new();
    for (at, keyword) in code.match_indices("struct ").chain(code.match_indices("enum ")) {
        let rest = &code[at + keyword.len()..];
        let name = rest.split([' ', '<', '(', ';']).next().unwrap();
        let Some(body) = rest.find(['{', '(', ';']).and_then(|open| enclosed(&rest[open..])) else {
            continue;
        };
        let before = lines.len();
        members(name, body, keyword == "enum ", &mut lines);
        let attributes = code[..at].rsplit(['}', ';', '{']).next().unwrap();
        if lines.len() > before {
            let layout = attributes.split_once("#[cbor").and_then(|(_, rest)| enclosed(rest));
            lines.extend(layout.map(|layout| format!("{name} = cbor({layout})")));
        }
    }
    lines
}

/// Adds the numbered fields or variants in a body.
fn members(owner: &str, body: &str, is_enum: bool, lines: &mut Vec<String>) {
    for member in split(body) {
        let mut options = Vec::new();
        let mut rest = member;
        while let Some(attribute) = rest.strip_prefix('#').and_then(enclosed) {
            rest = rest[attribute.len() + 3..].trim_start();
            match attribute.find('(').map(|open| attribute.split_at(open)) {
                Some(("n" | "b", _)) => options.push(attribute),
                Some(("cbor" | "prost", inner)) => options.extend(split(enclosed(inner).unwrap())),
                _ => {}
            }
        }
        let Some(at) = options.iter().position(|option| number(option).is_some()) else { continue };
        let key = format!("{owner}.{}", number(options.remove(at)).unwrap());
        if is_enum && !member.contains("#[prost") {
            let fields = rest.find(['{', '(']).and_then(|open| enclosed(&rest[open..]));
            members(&key, fields.unwrap_or_default(), false, lines);
            rest = "variant";
        } else if is_enum {
            rest = enclosed(&rest[rest.find('(').unwrap()..]).unwrap();
        }
        // A decoder of its own only saves memory.
        options.retain(|option| !option.starts_with("decode_with"));
        let options = options.iter().map(|option| format!(" [{}]", without_paths(option)));
        let mark = if member.contains("#[prost") { " (protobuf)" } else { "" };
        lines.push(format!("{key} = {}{}{mark}", type_of(rest), options.collect::<String>()));
    }
}

/// The number in `n(3)` or `tag = "3"`.
fn number(option: &str) -> Option<&str> {
    let rest = ["n(", "b(", "tag = \""].iter().find_map(|start| option.strip_prefix(start))?;
    Some(rest.trim_end_matches([')', '"']))
}

fn type_of(field: &str) -> String {
    let unnamed = field.split_once(": ").map_or(field, |(_, rest)| rest);
    let private = unnamed.split_once(' ').filter(|(first, _)| first.starts_with("pub"));
    without_paths(private.map_or(unnamed, |(_, rest)| rest))
}

fn without_paths(text: &str) -> String {
    let parts = text.split_inclusive("::").map(|part| match part.strip_suffix("::") {
        Some(part) => {
            part.trim_end_matches(|letter: char| letter.is_alphanumeric() || letter == '_')
        }
        None => part,
    });
    parts.collect()
}

/// Each character with its offset, and the number of brackets that are open after it.
fn depths(text: &str) -> impl Iterator<Item = (usize, char, i32)> {
    text.char_indices().scan(0, |depth, (at, letter)| {
        *depth += i32::from("([{<".contains(letter)) - i32::from(")]}>".contains(letter));
        Some((at, letter, *depth))
    })
}

/// What the bracket at the start of the text encloses.
fn enclosed(text: &str) -> Option<&str> {
    let (end, ..) = depths(text).find(|(.., depth)| *depth == 0)?;
    text.get(1..end)
}

/// Splits at the commas outside brackets.
fn split(text: &str) -> Vec<&str> {
    let commas = depths(text).filter(|(_, letter, depth)| *letter == ',' && *depth == 0);
    let mut start = 0;
    let ends = commas.map(|(at, ..)| at).chain([text.len()]);
    ends.map(|end| text[std::mem::replace(&mut start, end + 1)..end].trim()).collect()
}

/// The frozen lines that no longer hold. Protobuf skips unknown fields, so those may be removed.
fn changes(frozen: &str, current: &str) -> Vec<String> {
    let now: BTreeSet<&str> = current.lines().collect();
    let frozen =
        SAME_ENCODING.iter().fold(frozen.to_owned(), |text, (old, new)| text.replace(old, new));
    let lost = frozen.lines().filter(|line| !now.contains(line));
    lost.filter_map(|line| {
        let (key, _) = line.split_once("= ").unwrap();
        let is_new =
            |other: &&&str| other.starts_with(key) && !frozen.lines().any(|old| old == **other);
        match now.iter().find(is_new) {
            Some(other) => Some(format!("was {line}, is {other}")),
            None if line.ends_with("(protobuf)") => None,
            None => Some(format!("{line} is gone")),
        }
    })
    .collect()
}

#[test]
fn no_stored_field_number_has_another_type() {
    let current = current();
    let files = list("../tests/data/corpus").map(|corpus| corpus.join("fields.txt"));
    let files: Vec<_> = files.filter(|file| file.exists()).collect();
    assert!(!files.is_empty(), "no corpus lists its fields: run scripts/freeze-corpus");
    for file in files {
        let found = changes(&fs::read_to_string(&file).unwrap(), &current);
        assert!(found.is_empty(), "{}:\n{}\n{ADVICE}", file.display(), found.join("\n"));
    }
}

#[test]
fn every_change_of_a_stored_type_is_found_and_no_other() {
    let source = r#"
        #[derive(Encode)]
        pub struct Order {
            /// In minor units, such as cents (or yen.
            #[n(0)]
            pub(crate) total: u32,
            #[cbor(n(1), with = "crate::codec::wide")]
            hashes: Vec<(u128, model::Seat)>,
        }
        #[cbor(flat)]
        enum Command {
            #[n(0)]
            Pulse,
            #[n(1)]
            Hold { #[n(0)] seats: Vec<u16> },
            #[n(2)]
            Raise(#[n(0)] Level),
        }
        struct Head {
            #[prost(uint64, tag = "1")]
            round: u64,
        }"#;
    let frozen = fields_in(source).join("\n");
    for (old, new, expected) in [
        ("total: u32", "total: u64", "was Order.0 = u32, is Order.0 = u64"),
        ("Vec<u16>", "u16", "was Command.1.0 = Vec<u16>, is Command.1.0 = u16"),
        ("#[n(0)] Level", "#[n(0)] u8", "was Command.2.0 = Level, is Command.2.0 = u8"),
        ("#[n(0)]\n            Pulse", "#[n(3)] Pulse", "Command.0 = variant is gone"),
        ("#[cbor(flat)]", "", "Command = cbor(flat) is gone"),
        ("::wide", "::narrow", "was Order.1 = Vec<(u128, Seat)> [with = \"wide\"], is"),
        ("uint64", "fixed64", "was Head.1 = u64 [uint64] (protobuf), is Head.1 = u64 [fixed64]"),
        ("pub(crate) total", "sum", ""),
        ("model::Seat", "Seat", ""),
        ("Pulse,", "Tick, #[n(3)] New,", ""),
    ] {
        let found = changes(&frozen, &fields_in(&source.replace(old, new)).join("\n")).join("\n");
        assert!(found.starts_with(expected) && found.is_empty() == expected.is_empty(), "{found}");
    }
}
