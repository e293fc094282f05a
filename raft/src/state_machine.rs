//! The state machine that a group replicates. It is deterministic and independent of consensus.

use std::io;

use boxoffice_cluster_config::ids::GroupId;
use bytes::Bytes;

pub use crate::time::stamp::Stamp;

/// Creates the state machine of a group in its initial state. Called once per group at the start,
/// and again when a group is reopened.
pub type Machines = std::sync::Arc<dyn Fn(GroupId) -> Box<dyn StateMachine> + Send + Sync>;

/// A position in a group's log. Positions of different incarnations are not comparable.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Position {
    /// The incarnation of the cluster. A restore from a backup starts a new one.
    pub incarnation: u64,
    pub group: GroupId,
    /// Index of the log entry.
    pub index: u64,
}

/// Why a state machine cannot continue. The group halts on this node and stays halted.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{reason}")]
pub struct Halt {
    /// The reason for the operator, as a sentence without a full stop.
    pub reason: String,
}

impl Halt {
    pub fn new(reason: impl Into<String>) -> Self {
        Self { reason: reason.into() }
    }
}

/// A replicated state machine. Its methods are called one at a time. Only the result of `freeze` is
/// used concurrently.
pub trait StateMachine: Send + 'static {
    /// Applies one committed batch. If a caller waits for `replies`, one per command is added to
    /// them, in the same order. Otherwise (on followers, after a restart) replies are not needed.
    /// The stamp is the same on every replica; see [`Stamp`] for its guarantees.
    ///
    /// # Errors
    /// `Halt` if this node cannot apply the batch (an unknown command, a broken invariant). The
    /// group then halts on this node, as it does after a panic. A new machine gets the entries
    /// before this one, and the half-applied state must not be visible until then.
    fn apply(
        &mut self,
        position: Position,
        stamp: Stamp,
        commands: &[Bytes],
        replies: Option<&mut Vec<Bytes>>,
    ) -> Result<(), Halt>;

    /// Steady time in microseconds at which the next timed change is due, if there is one. The
    /// leader proposes `pulse` by then.
    fn deadline_us(&self) -> Option<u64>;

    /// The command that only advances time. It never changes.
    fn pulse(&self) -> Bytes;

    /// Digest of the whole state as applied so far. Called after every entry, so it must be O(1).
    fn digest(&self) -> u128;

    /// An immutable view of the current state, which another thread writes as a snapshot. Must be
    /// fast.
    fn freeze(&self) -> Box<dyn Frozen>;

    /// Replaces the whole state by the frames of a snapshot, in the order in which they were
    /// written. `index` is its last entry.
    ///
    /// # Errors
    /// Errors of the iterator, `InvalidData` if the frames are malformed, or `Unsupported` if they
    /// need a newer build or an operator's consent, which halts the group on this node. After an
    /// error, the machine is discarded.
    fn restore(
        &mut self,
        index: u64,
        frames: &mut dyn Iterator<Item = io::Result<Vec<u8>>>,
    ) -> io::Result<()>;

    /// Whether the last `restore` has knowingly changed the state, and with it the digest.
    fn is_repaired(&self) -> bool {
        false
    }
}

/// An immutable state that can be written as a snapshot.
pub trait Frozen: Send {
    /// Writes the state as frames of at most about 256 KiB.
    ///
    /// # Errors
    /// The error of the sink, which ends the writing.
    fn write(&mut self, sink: &mut dyn FnMut(&[u8]) -> io::Result<()>) -> io::Result<()>;
}
