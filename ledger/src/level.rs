//! Feature levels: how builds of different versions share one log.
//!
//! Every group stores its level in its state, and a log entry raises it. A level is raised only when every node runs a build that knows it,
//! and it never falls. Two things depend on it:
//!
//! - **Which commands may be proposed.** A new command, or an old one with a new field set, gets a line in `command/levels.rs`. Until the
//!   group has reached that level, the node that receives the request refuses it, so that no build meets a command that it cannot decode.
//! - **Which rules apply.** A changed rule checks the level of the state and keeps the old behaviour below it. The same holds for new
//!   answers, new records and new fields of records: a state below their level contains none of them.
//!
//! To add a feature: a line in [`HISTORY`], its commands in `command/levels.rs`, and `if self.level >= ...` where the rule applies.

use alloc::format;

use crate::codec::CodecError;
use crate::digest::RecordHasher;
use minicbor::{CborLen, Decode, Encode};

/// The feature level of a state, a command or a build. The first is 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode, CborLen)]
#[cbor(transparent)]
pub struct Level(#[n(0)] pub u32);

/// One entry in the history of feature levels.
pub struct Step {
    /// The first version that supports the level.
    pub version: &'static str,
    /// A short description of what the level added.
    pub brought: &'static str,
}

/// All levels in order, starting with level 1. Adding a line creates a new level.
pub const HISTORY: &[Step] = &[
    Step { version: "0.1.0", brought: "the initial feature set" },
    Step { version: "0.1.0", brought: "sale rounds: refused holds without a log entry" },
    Step { version: "0.1.0", brought: "queues and waiting lists, the end of an event, e-mails about expired offers" },
    Step { version: "0.1.0", brought: "new codes for tickets, queue passes of accounts, offers that end with the sale or are revoked" },
    Step { version: "0.1.0", brought: "queues admit people while only accessible seats are left" },
];

/// The level that added sale rounds.
pub const SALE_ROUNDS: Level = Level(2);

/// The level that added queues.
pub const QUEUES: Level = Level(3);

/// The level that added the duration of events.
pub const DURATIONS: Level = Level(3);

/// The level that added notices of expired offers.
pub const EXPIRED_OFFERS: Level = Level(3);

/// The level that added new codes for tickets.
pub const REISSUES: Level = Level(4);

/// The level that added queue passes that are bound to an account.
pub const ACCOUNT_PASSES: Level = Level(4);

/// The level from which offers of waiting lists end with the sale, and people are told if theirs is revoked.
pub const ENDED_OFFERS: Level = Level(4);

/// The level from which a queue admits people while only accessible seats are left.
pub const ACCESSIBLE_ADMISSION: Level = Level(5);

fn history() -> impl Iterator<Item = &'static Step> {
    #[cfg(feature = "next-level")]
    let added = crate::next_level::history();
    #[cfg(not(feature = "next-level"))]
    let added: &[Step] = &[];
    HISTORY.iter().chain(added)
}

/// Digest tag, unique within each machine.
const TAG: u32 = 14;

impl Level {
    /// The level of a new group.
    pub const FIRST: Self = Self(1);

    /// The newest level that this build supports.
    pub fn newest() -> Self {
        Self(history().count() as u32)
    }

    /// The first version that supports this level; `None` if this build does not know the level.
    pub fn version(self) -> Option<&'static str> {
        let place = usize::try_from(self.0).ok()?.checked_sub(1)?;
        history().nth(place).map(|step| step.version)
    }

    /// Checks that this build supports the level.
    ///
    /// # Errors
    /// [`CodecError::Unknown`] when it does not.
    pub(crate) fn known(self) -> Result<Self, CodecError> {
        if self <= Self::newest() {
            return Ok(self);
        }
        Err(CodecError::Unknown(format!("feature level {} (it supports up to level {})", self.0, Self::newest().0)))
    }

    /// The contribution to the state's digest; zero for the first level.
    pub(crate) fn hash(self) -> u128 {
        if self == Self::FIRST { 0 } else { RecordHasher::new(TAG).u32(self.0).finish() }
    }
}

impl Default for Level {
    fn default() -> Self {
        Self::FIRST
    }
}

#[cfg(test)]
mod tests;
