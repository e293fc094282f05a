//! The parts of a queue's public record that the routes write, and that the client reads to verify
//! the draw.

use boxoffice_ledger::ids::PersonId;
use boxoffice_ledger::model::merkle::Hash;
use boxoffice_ledger::model::queue::{CloseCause, CloseTime};
use boxoffice_ledger::seats;
use boxoffice_ledger::time::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::wire::{Named, Position, Rfc3339, Text, as_position, as_text, as_time, object};

/// An announcement of the end of early joining.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct QueueCloseTime {
    /// When it was announced.
    #[serde(with = "as_time")]
    #[schemars(with = "Rfc3339")]
    pub at: Timestamp,
    /// The length of the join list at that time.
    pub joined: u64,
    #[serde(with = "as_time")]
    #[schemars(with = "Rfc3339")]
    pub closes_at: Timestamp,
    #[serde(with = "as_text")]
    #[schemars(with = "Text<Hash>")]
    pub commitment: Hash,
    #[serde(with = "as_text")]
    #[schemars(with = "Named<CloseCause>")]
    pub cause: CloseCause,
}

impl From<&CloseTime> for QueueCloseTime {
    fn from(&CloseTime { at, joined, closes_at, commitment, cause }: &CloseTime) -> Self {
        Self { at, joined, closes_at, commitment, cause }
    }
}

/// The list of people who joined early.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct QueueClosing {
    #[serde(with = "as_time")]
    #[schemars(with = "Rfc3339")]
    pub at: Timestamp,
    pub early: u64,
    #[serde(with = "as_text")]
    #[schemars(with = "Text<Hash>")]
    pub root: Hash,
    /// The round whose value goes into the draw, if the draw has a beacon.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub beacon_round: Option<u64>,
}

/// A person who entered, or whose places were voided.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "object", rename = "queue_entry")]
#[schemars(rename = "QueueEntry", transform = object("queue_entry"))]
pub struct QueueEntry {
    #[serde(with = "as_text")]
    #[schemars(with = "Text<PersonId>")]
    pub person: PersonId,
    pub number: u64,
    /// The length of the join list at that time.
    pub joined: u64,
    /// The threshold at that time.
    #[serde(with = "as_position")]
    #[schemars(with = "Text<Position>")]
    pub threshold: u64,
    /// Whether staff let them bypass the queue.
    pub bypass: bool,
    /// Whether they continue the session of their previous entry on another device.
    pub moved: bool,
    /// Whether staff voided all places that the person had, instead. Then `number` is 0.
    pub void: bool,
}

impl From<&seats::QueueEntry> for QueueEntry {
    fn from(entry: &seats::QueueEntry) -> Self {
        let seats::QueueEntry {
            person,
            number,
            joined,
            threshold,
            is_bypass: bypass,
            is_moved: moved,
            is_void: void,
            ..
        } = *entry;
        Self { person, number, joined, threshold, bypass, moved, void }
    }
}
