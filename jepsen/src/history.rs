//! The history of a run: one record per invocation and one per completion, in the order in which
//! they happened in this process.
//!
//! As in Jepsen, `ok` means that the operation happened, `fail` that it did not, and `info` that it
//! may have happened, now or later. A completion contains the position in the log that the cluster
//! reported, so that a history can be checked in that order.

use std::collections::BTreeMap;
use std::io::{BufRead, Write};
use std::path::Path;

use anyhow::Context;
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// The type of a record.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Kind {
    /// The operation was requested.
    Invoke,
    /// It happened.
    Ok,
    /// It did not happen.
    Fail,
    /// It may have happened.
    Info,
}

/// A position in a group's log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Position {
    pub group: u32,
    pub index: u64,
}

impl Position {
    /// Parses `group:index`. Of a list of positions, the first counts.
    pub fn parse(text: &str) -> Option<Self> {
        let (group, index) = text.split(',').next()?.trim().split_once(':')?;
        Some(Self { group: group.parse().ok()?, index: index.parse().ok()? })
    }
}

/// A line of a history.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Record {
    /// Counts from 0.
    pub index: u64,
    /// Nanoseconds since the run started, by a monotonic clock.
    pub time: u64,
    /// The process. It does one operation at a time. Faults belong to [`NEMESIS`].
    pub process: u64,
    #[serde(rename = "type")]
    pub kind: Kind,
    /// The operation: `hold`, `confirm`, ...
    pub f: String,
    /// The parameters or the result.
    pub value: Value,
    /// The position of the log entry, or the one that a read reflects.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub position: Option<Position>,
    /// The node that responded.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub node: Option<u64>,
    /// Why it failed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub error: Option<String>,
}

/// The process of faults.
pub const NEMESIS: u64 = u64::MAX;

/// The final read of the orders, the tickets and the provider's ledger.
pub const BOOKS: &str = "books";
/// The result of a check that needs the running cluster, such as the comparison of replicas.
pub const FINDINGS: &str = "findings";
/// The last operation of a run whose final reads are complete.
pub const END: &str = "end";
/// The record that a fault had its effect. Its value is the fault's name.
pub const EFFECT: &str = "effect";

/// Operations that only read. The first is linearizable. The others return the state of any node.
pub const READ_OPERATIONS: [&str; 18] = [
    "read", "search", "show", "frame", "final", "caught", "as_of", "owned", "members", "pass",
    "queue", "record", "order", "outage", "ready", BOOKS, FINDINGS, END,
];

impl Record {
    /// Whether it belongs to an operation that changes the cluster's state.
    pub fn is_of_a_write(&self) -> bool {
        self.process != NEMESIS && !READ_OPERATIONS.contains(&self.f.as_str())
    }
}

/// An operation: an invocation with its completion.
#[derive(Clone, Debug, PartialEq)]
pub struct Op {
    /// The index of the invocation.
    pub index: u64,
    pub process: u64,
    /// The name, such as `hold`.
    pub f: String,
    /// The parameters.
    pub asked: Value,
    /// When it was requested, in nanoseconds.
    pub from: u64,
    /// When it completed; `u64::MAX` when the outcome is unknown.
    pub to: u64,
    /// The outcome; `Info` also when there is no completion.
    pub end: Kind,
    /// The result.
    pub got: Value,
    /// The position of its log entry.
    pub position: Option<Position>,
    /// Why it failed.
    pub error: Option<String>,
}

/// Pairs invocations with completions. Faults are left out.
pub fn operations(records: &[Record]) -> Vec<Op> {
    let mut open: BTreeMap<u64, usize> = BTreeMap::new();
    let mut ops: Vec<Op> = Vec::new();
    for record in records.iter().filter(|record| record.process != NEMESIS) {
        if record.kind == Kind::Invoke {
            open.insert(record.process, ops.len());
            ops.push(Op {
                index: record.index,
                process: record.process,
                f: record.f.clone(),
                asked: record.value.clone(),
                from: record.time,
                to: u64::MAX,
                end: Kind::Info,
                got: Value::Null,
                position: None,
                error: None,
            });
            continue;
        }
        let Some(op) = open.remove(&record.process).map(|at| &mut ops[at]) else { continue };
        op.end = record.kind;
        op.got = record.value.clone();
        op.position = record.position;
        op.error = record.error.clone();
        if record.kind != Kind::Info {
            op.to = record.time;
        }
    }
    ops
}

/// Writes a history as lines of JSON.
pub fn write(path: &Path, records: &[Record]) -> anyhow::Result<()> {
    let mut file = std::io::BufWriter::new(std::fs::File::create(path)?);
    for record in records {
        serde_json::to_writer(&mut file, record)?;
        file.write_all(b"\n")?;
    }
    Ok(file.flush()?)
}

/// Reads a history from a file of [`write()`].
///
/// # Errors
/// When the file cannot be read, or a line is not valid.
pub fn read(path: &Path) -> anyhow::Result<Vec<Record>> {
    let file = std::io::BufReader::new(
        std::fs::File::open(path).with_context(|| format!("cannot read {}", path.display()))?,
    );
    let line = |(number, line): (usize, std::io::Result<String>)| {
        serde_json::from_str(&line?)
            .with_context(|| format!("{}: line {}", path.display(), number + 1))
    };
    file.lines().enumerate().map(line).collect()
}

/// A record in Jepsen's EDN format, for other checkers.
pub fn edn(record: &Record) -> String {
    let process =
        if record.process == NEMESIS { ":nemesis".to_owned() } else { record.process.to_string() };
    let kind = format!("{:?}", record.kind).to_lowercase();
    let mut text = format!(
        "{{:index {}, :time {}, :process {process}, :type :{kind}, :f :{}, :value {}",
        record.index,
        record.time,
        record.f.replace(' ', "-"),
        edn_value(&record.value)
    );
    if let Some(Position { group, index }) = record.position {
        text.push_str(&format!(", :position [{group} {index}]"));
    }
    if let Some(node) = record.node {
        text.push_str(&format!(", :node \"n{node}\""));
    }
    if let Some(error) = &record.error {
        text.push_str(&format!(", :error {}", edn_value(&Value::from(error.as_str()))));
    }
    text + "}"
}

/// A keyword, or a string if EDN has no keyword with this name.
fn edn_key(name: &str) -> String {
    let is_keyword = name.starts_with(|first: char| first.is_ascii_alphabetic())
        && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"_-".contains(&byte));
    if is_keyword { format!(":{name}") } else { Value::from(name).to_string() }
}

fn edn_value(value: &Value) -> String {
    match value {
        Value::Null => "nil".into(),
        Value::Bool(_) | Value::Number(_) | Value::String(_) => value.to_string(),
        Value::Array(items) => {
            format!("[{}]", items.iter().map(edn_value).collect::<Vec<_>>().join(" "))
        }
        Value::Object(fields) => {
            let fields = fields
                .iter()
                .map(|(name, value)| format!("{} {}", edn_key(name), edn_value(value)));
            format!("{{{}}}", fields.collect::<Vec<_>>().join(", "))
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn record(index: u64, process: u64, kind: Kind) -> Record {
        Record {
            index,
            time: index * 10,
            process,
            kind,
            f: "hold".into(),
            value: json!({"seats": [1]}),
            position: None,
            node: None,
            error: None,
        }
    }

    #[test]
    fn an_operation_without_a_completion_has_no_end() {
        let records =
            [record(0, 1, Kind::Invoke), record(1, 2, Kind::Invoke), record(2, 1, Kind::Ok)];
        let ops = operations(&records);
        assert_eq!((ops[0].end, ops[0].to), (Kind::Ok, 20));
        assert_eq!((ops[1].end, ops[1].to), (Kind::Info, u64::MAX));
    }

    #[test]
    fn edn_has_only_valid_keywords() {
        let value = json!({"1": null, "a b": 2});
        let text = edn(&Record { f: "start kill".into(), value, ..record(0, NEMESIS, Kind::Info) });
        assert!(text.ends_with(r#":f :start-kill, :value {"1" nil, "a b" 2}}"#), "{text}");
    }

    #[test]
    fn a_history_is_read_as_it_was_written() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("history.jsonl");
        let mut last = record(1, 1, Kind::Ok);
        last.position = Position::parse("3:81263");
        let records = vec![record(0, 1, Kind::Invoke), last];
        write(&path, &records).unwrap();
        assert_eq!(read(&path).unwrap(), records);
        let text = edn(&records[1]);
        assert_eq!(
            text,
            "{:index 1, :time 10, :process 1, :type :ok, :f :hold, :value {:seats [1]}, \
             :position [3 81263]}"
        );
    }
}
