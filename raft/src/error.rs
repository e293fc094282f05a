//! Errors of groups and nodes. For a failed command, they also report whether it may still have
//! been executed.

use std::io;

/// Why a command has no reply. Every variant except `Unknown` is definite: the command was not and
/// will not be executed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ProposeError {
    /// No leader was reachable before the deadline.
    #[error("the group has no leader")]
    NoLeader,
    #[error("too many commands are waiting")]
    Overloaded,
    /// The disk of the leader is full, or the disks of too many other voters. The group recovers
    /// when there is room again.
    #[error("too few nodes of the group have free disk space")]
    DiskFull,
    /// The command is larger than a batch may be.
    #[error("the command is too large")]
    TooLarge,
    /// The group has halted on the node that would have to execute the command.
    #[error("the group has halted")]
    Halted,
    #[error("the node is shutting down")]
    ShuttingDown,
    /// The deadline passed, the connection broke, or the leader changed after the command was sent.
    /// It may or may not be executed.
    #[error("it is unknown whether the command was executed")]
    Unknown,
}

/// Why a linearizable read point is not available.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ReadError {
    /// No leader confirmed a read point.
    #[error("the group has no leader")]
    NoLeader,
    #[error("the read index was not applied before the deadline")]
    Deadline,
    /// The group has halted on this node, or for all nodes.
    #[error("the group has halted")]
    Halted,
    /// This node lacks entries, and its disk has no room for them.
    #[error("the disk of this node is full")]
    DiskFull,
    #[error("the node is shutting down")]
    ShuttingDown,
}

/// Why leadership was not transferred.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum TransferError {
    /// Only the leader can transfer leadership.
    #[error("this node does not lead the group")]
    NotLeader,
    /// The target lacks entries or does not respond, so it could not take over at once.
    #[error("the target has not caught up")]
    TargetBehind,
    /// The target was asked but did not become leader in time. An election follows.
    #[error("the target did not take over in time")]
    Deadline,
    #[error("the group is not running on this node")]
    NotRunning,
}

/// Why a snapshot was not taken.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SnapshotError {
    #[error("the group is not running on this node")]
    NotRunning,
    #[error("no snapshot was completed in time")]
    Deadline,
    #[error("a snapshot cannot be read or deleted: {0}")]
    Disk(String),
}

/// Why a node cannot start.
#[derive(Debug, thiserror::Error)]
pub enum StartError {
    #[error("invalid options: {0}")]
    Options(String),
    #[error("the data directory belongs to {found}, not to {expected}")]
    ForeignData {
        /// The owner of the directory.
        found: String,
        /// The node that tried to use it.
        expected: String,
    },
    /// A newer version wrote the data directory.
    #[error(
        "the data directory has format {found}, but this version reads only formats up to \
         {newest}: install a newer version"
    )]
    NewerFormat {
        /// The format of the directory.
        found: u32,
        /// The format that this version writes.
        newest: u32,
    },
    /// The data directory has a format that is no longer read.
    #[error(
        "the data directory has format {found}, but this version reads only formats from {oldest} \
         on: run the version that wrote it, or move it away to start with an empty one"
    )]
    OlderFormat {
        /// The format of the directory.
        found: u32,
        /// The oldest format that this version reads.
        oldest: u32,
    },
    /// The cluster is at a feature level that this build does not support.
    #[error("{0}")]
    OldBuild(String),
    /// The identity file cannot be read. The identity must not be guessed.
    #[error(
        "the identity of the data directory is damaged: {0}; see \"Damaged files\" in \
         docs/operations.md"
    )]
    DamagedIdentity(String),
    #[error("cannot open the log")]
    Log(#[source] crate::log::LogError),
    #[error("cannot {action}")]
    Io {
        action: &'static str,
        #[source]
        source: io::Error,
    },
    #[error("cannot open group {group}: {reason}")]
    Group { group: u32, reason: String },
}

impl StartError {
    pub(crate) fn io(action: &'static str) -> impl FnOnce(io::Error) -> Self {
        move |source| Self::Io { action, source }
    }
}
