//! Records the history of a run, for all clients and faults.

use std::sync::Mutex;
use std::time::Instant;

use serde_json::Value;

use crate::history::{EFFECT, Kind, NEMESIS, Position, Record};
use crate::nemesis::Fault;

/// Adds records in the order in which they happen.
pub struct Recorder {
    begun: Instant,
    records: Mutex<Vec<Record>>,
}

/// Further fields of a completion.
#[derive(Clone, Debug, Default)]
pub struct Details {
    /// The position in the log.
    pub position: Option<Position>,
    /// The node that responded.
    pub node: Option<u64>,
    /// Why it failed.
    pub error: Option<String>,
}

impl Default for Recorder {
    fn default() -> Self {
        Self { begun: Instant::now(), records: Mutex::default() }
    }
}

impl Recorder {
    /// Nanoseconds since the run started.
    pub fn now(&self) -> u64 {
        u64::try_from(self.begun.elapsed().as_nanos()).unwrap_or(u64::MAX)
    }

    /// Adds a record. Returns its index.
    pub fn note(&self, process: u64, kind: Kind, f: &str, value: Value, details: Details) -> u64 {
        let mut records = self.records.lock().unwrap_or_else(std::sync::PoisonError::into_inner);
        let index = records.len() as u64;
        let Details { position, node, error } = details;
        // Read under the lock, so that times are in the order of the records.
        let time = self.now();
        records.push(Record {
            index,
            time,
            process,
            kind,
            f: f.into(),
            value,
            position,
            node,
            error,
        });
        index
    }

    /// Records the start or the end of a fault.
    pub fn fault(&self, f: &str, value: Value) {
        self.note(NEMESIS, Kind::Info, f, value, Details::default());
    }

    /// Records that the effect of a fault was observed.
    pub fn effect(&self, fault: Fault) {
        self.fault(EFFECT, fault.name().into());
    }

    /// The number of operations that have completed with `ok`.
    pub fn done(&self) -> u64 {
        let records = self.records.lock().unwrap_or_else(std::sync::PoisonError::into_inner);
        records.iter().filter(|record| record.kind == Kind::Ok && record.process != NEMESIS).count()
            as u64
    }

    /// All records so far.
    pub fn records(&self) -> Vec<Record> {
        self.records.lock().unwrap_or_else(std::sync::PoisonError::into_inner).clone()
    }
}
