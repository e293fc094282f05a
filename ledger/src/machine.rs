//! The interface that the three ledgers share.

use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::fmt;

use crate::codec::CodecError;
use crate::digest::Digest;
use crate::feature_level::FeatureLevel;
use crate::ids::EventId;
use crate::model::change::Change;
use crate::model::plan::LevelIndex;
use crate::model::pricing::TierOutlook;
use crate::outcome::Reply;
use crate::time::{Now, Steady};

/// A deterministic state machine over the log of one group.
///
/// `Clone` takes a frozen copy. Its cost depends on the number of chunks, not of records, and the
/// copy shares its data with the original until either changes (copy on write). A snapshot is
/// written from a clone while the original keeps applying entries.
pub trait Machine: Clone + Default + Send + Sync + 'static {
    type Command: Send;
    type Outcome: Send;

    /// Applies one command of an entry with these times. Total: every command gets a reply,
    /// whatever it contains. Everything that is due by then expires first. Steady time never goes
    /// back within a group; an earlier value counts as the last one.
    fn apply(
        &mut self,
        now: impl Into<Now>,
        command: &Self::Command,
        changes: &mut Vec<Change>,
    ) -> Reply<Self::Outcome>;

    /// The feature level of the state. It never falls.
    fn feature_level(&self) -> FeatureLevel;

    /// The lowest feature level at which a command may be proposed. Below it, some members cannot
    /// decode the command, or it would meet rules that are only kept for replays.
    fn needed_level(command: &Self::Command) -> FeatureLevel;

    /// The archived event that must come back into memory before this command is repeated; `None`
    /// if the outcome is final.
    fn event_to_recall(_command: &Self::Command, _outcome: &Self::Outcome) -> Option<EventId> {
        None
    }

    /// Whether a session, token or key may have lost rights through this command, or through an
    /// earlier attempt of it.
    fn is_revocation(_command: &Self::Command, _outcome: &Self::Outcome) -> bool {
        false
    }

    /// What a live map shows of an event's price tiers. No change reports it.
    fn tier_outlooks(&self, _event: EventId) -> Vec<(LevelIndex, TierOutlook)> {
        Vec::new()
    }

    /// Creates the command that raises the feature level.
    fn raise(level: FeatureLevel) -> Self::Command;

    /// The next time at which something expires; `None` = nothing is waiting. A group that is past
    /// this time and has no traffic gets a Pulse.
    fn next_deadline(&self) -> Option<Steady>;

    /// The digest of the state, maintained incrementally: O(1).
    fn digest(&self) -> Digest;

    /// Checks every invariant. Walks the whole state and recomputes its digest.
    ///
    /// # Errors
    /// A description of the first broken invariant.
    fn check_invariants(&self) -> Result<(), String>;

    /// Like [`Machine::check_invariants`], but goes on after the first broken event.
    fn violations(&self) -> Vec<Violation> {
        self.check_invariants().err().map(Violation::of_group).into_iter().collect()
    }

    /// Writes the whole state as frames of about 256 KiB at most, in an order that depends on the
    /// state alone.
    fn write_snapshot(&self, sink: &mut dyn FnMut(&[u8]));

    /// Rebuilds a machine from the frames of [`Machine::write_snapshot`].
    ///
    /// # Errors
    /// When a frame does not decode or is out of order, or when the digest of the rebuilt state
    /// differs from the one in the snapshot.
    fn read_snapshot(frames: &mut dyn Iterator<Item = Vec<u8>>) -> Result<Self, CodecError> {
        let (machine, violations) = Self::load_snapshot(frames)?;
        violations.first().map_or(Ok(machine), |first| Err(CodecError::Broken(first.to_string())))
    }

    /// Rebuilds a machine from the records in a snapshot, and says where the result differs from
    /// the state that was written. If the frames are intact, a rule has then left seats, counters
    /// or indexes out of step with the records.
    ///
    /// # Errors
    /// When a frame does not decode or is out of order.
    fn load_snapshot(
        frames: &mut dyn Iterator<Item = Vec<u8>>,
    ) -> Result<(Self, Vec<Violation>), CodecError>;

    /// Encodes a command. Called once, before the command is proposed.
    fn encode_command(command: &Self::Command) -> Vec<u8>;

    /// Decodes a command.
    ///
    /// # Errors
    /// [`CodecError::Unknown`] for a command that this build does not know: the group must halt on
    /// this node, because other nodes may know it. Any other error means that no build accepts the
    /// bytes, so every node refuses them in the same way.
    fn decode_command(bytes: &[u8]) -> Result<Self::Command, CodecError>;

    fn encode_reply(reply: &Reply<Self::Outcome>) -> Vec<u8>;

    /// # Errors
    /// When the bytes are not a valid reply.
    fn decode_reply(bytes: &[u8]) -> Result<Reply<Self::Outcome>, CodecError>;

    /// The reply to a command that no build accepts.
    fn malformed(detail: &str) -> Reply<Self::Outcome>;

    /// Creates the command that does nothing but advance the time.
    fn pulse() -> Self::Command;
}

/// A broken invariant. It names ids, and no personal data.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    /// `None` if it cannot be traced to one event.
    pub event: Option<EventId>,
    pub what: String,
}

impl Violation {
    pub fn of_group(what: String) -> Self {
        Self { event: None, what }
    }

    pub(crate) fn of_digest() -> Self {
        Self::of_group("the digest of the snapshot does not match its records".into())
    }

    /// Whether the sale of an event in the same group may be wrong.
    pub fn affects(&self, event: EventId) -> bool {
        self.event.is_none_or(|broken| broken == event)
    }
}

impl fmt::Display for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.event {
            Some(event) => write!(f, "event {event}: {}", self.what),
            None => f.write_str(&self.what),
        }
    }
}
