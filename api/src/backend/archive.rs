//! The archive of past events, for operators.

use boxoffice_ledger::ids::EventId;
use boxoffice_macros::async_trait;
use schemars::JsonSchema;
use serde::Serialize;

use super::{BackendResult, Context, Written};
use crate::wire::{Text, object};

/// The archive, as one node sees it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(tag = "object", rename = "archive_status")]
#[schemars(rename = "ArchiveStatus", transform = object("archive_status"))]
pub struct ArchiveStatus {
    pub node: u64,
    /// Days between the end of an event and its archiving.
    pub after_days: u16,
    /// The number of events in memory.
    pub in_memory: usize,
    /// The number of archived events.
    pub archived: usize,
    /// The number of files. An event that came back and changed has several.
    pub files: usize,
    /// Up to 100 events that are old enough. Each is archived when it is settled, and all nodes are
    /// running.
    pub due: Vec<Text<EventId>>,
    /// Up to 100 events that are on their way back into memory.
    pub recalling: Vec<Text<EventId>>,
    /// The number of files that this node is known to lack.
    pub missing_count: usize,
    /// Up to 100 of them.
    pub missing: Vec<MissingFile>,
    /// The size of this node's cache of past orders.
    pub cache_bytes: u64,
}

/// An archive file that a node lacks, or has damaged.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct MissingFile {
    pub event: Text<EventId>,
    pub file: String,
    /// Whether the event's orders are in this file. Otherwise it is an earlier version, which only
    /// the restore of an earlier time needs.
    pub needed: bool,
}

/// Where an event is kept.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(tag = "object", rename = "archived_event")]
#[schemars(rename = "ArchivedEvent", transform = object("archived_event"))]
pub struct ArchivedEvent {
    pub event: Text<EventId>,
    /// False if the event is in memory.
    pub archived: bool,
    /// The name of its file, while it is archived.
    pub file: Option<String>,
}

/// The result for a part of one node's archive files.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(tag = "object", rename = "archive_check")]
#[schemars(rename = "ArchiveCheck", transform = object("archive_check"))]
pub struct ArchiveCheck {
    pub node: u64,
    /// The number of files that were checked.
    pub files: usize,
    /// How many of them were fetched again.
    pub repaired: usize,
    /// Those that are still missing or damaged.
    pub missing: Vec<MissingFile>,
    /// Send this as `cursor` to check the next part; null after the last one.
    pub next_cursor: Option<Text<EventId>>,
}

#[async_trait]
pub trait ArchiveAdmin: Send + Sync + 'static {
    /// The events of all groups, and the files that this node lacks.
    async fn archive_status(&self, cx: Context) -> BackendResult<ArchiveStatus>;
    /// Archives an event that is over and settled, without waiting for `archive.after_days`.
    async fn archive_now(
        &self,
        cx: Context,
        event: EventId,
    ) -> BackendResult<Written<ArchivedEvent>>;
    /// Brings an event back into memory.
    async fn recall_now(
        &self,
        cx: Context,
        event: EventId,
    ) -> BackendResult<Written<ArchivedEvent>>;
    /// Checks this node's files after a cursor against their hashes, for about a second. With
    /// `repair`, bad ones are fetched from other nodes or from the backups.
    async fn check_archive(
        &self,
        repair: bool,
        after: Option<EventId>,
    ) -> BackendResult<ArchiveCheck>;
}
