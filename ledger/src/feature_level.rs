//! Feature levels: how builds of different versions share one log.
//!
//! Every group stores its level in its state, and a log entry raises it. An operator does that
//! when every node runs a build that knows it, and it never falls. Two things depend on it:
//!
//! - **Which commands may be proposed.** `command/levels.rs` names the level of a new command,
//!   or of an old one with a new field set. Until the catalog has reached it, nodes refuse the
//!   command, so that no build meets one that it cannot decode.
//! - **Which rules apply.** A changed rule keeps its old behaviour below the new level, in
//!   the ledger's modules `first_level`, `second_level` and `third_level`. The same holds for new
//!   replies, new records and new fields of records, unless only a new command leads to them.
//!
//! Levels 1 to 3 are released and frozen, so such a change belongs to level 4.
//!
//! Level 2 adds presales, exchanges, changes of seats, PayPal, prices by scarcity and tiers with
//! names and times. It corrects what refunds pay and void, and which tickets use up a tier.
//!
//! Level 3 replaces the price policy `demand`: see `seats/booking/demand.rs`. Its payments name
//! the total that was shown, its holds why they ended, and its notices the refund that they report.
//! A tier sells its number of places: see `seats/booking/tier_counts.rs`.
//! A postponement can keep the entries of its event.
//! Refunds wait for the house's balance, and no debt is closed during a dispute.
//! Prices can include a booking fee, movements of money record their causes, and API keys can have
//! the scope `read`.
//! It also lets guests join the account that has proved their address: see `accounts/proofs.rs`.

use alloc::format;

use crate::codec::CodecError;
use crate::digest::RecordHasher;
use minicbor::{CborLen, Decode, Encode};

/// The feature level of a state, a command or a build. The first is 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode, CborLen)]
#[cbor(transparent)]
pub struct FeatureLevel(#[n(0)] pub u32);

/// The first version that supports each level, starting with level 1. Adding a line creates a new
/// level.
pub const HISTORY: &[&str] = &["0.1.0", "0.2.0-rc.1", "0.2.0", "0.3.0"];

/// Digest tag, unique within each machine.
const TAG: u32 = 14;

impl FeatureLevel {
    /// The level of a new group.
    pub const FIRST: Self = Self(1);

    /// The level of presales, exchanges and PayPal.
    pub const SECOND: Self = Self(2);

    /// The level of booking fees, imported orders, and guests who join accounts.
    pub const THIRD: Self = Self(3);

    /// The level of version 0.3.0.
    pub const FOURTH: Self = Self(4);

    /// The oldest level at which this build sells, and that the builds of its peers must support.
    /// It reads and replays the data of all levels.
    pub const OLDEST_SERVED: Self = Self::THIRD;

    /// The newest level that this build supports.
    pub fn newest() -> Self {
        Self(HISTORY.len() as u32)
    }

    /// The first version that supports this level; `None` if this build does not know the level.
    pub fn version(self) -> Option<&'static str> {
        let place = usize::try_from(self.0).ok()?.checked_sub(1)?;
        HISTORY.get(place).copied()
    }

    /// Checks that this build supports the level.
    ///
    /// # Errors
    /// [`CodecError::Unknown`] when it does not.
    pub(crate) fn check_supported(self) -> Result<Self, CodecError> {
        if self <= Self::newest() {
            return Ok(self);
        }
        Err(CodecError::Unknown(format!(
            "feature level {} (it supports up to level {})",
            self.0,
            Self::newest().0
        )))
    }

    /// The contribution to the state's digest.
    pub(crate) fn hash(self) -> u128 {
        RecordHasher::new(TAG).u32(self.0).finish()
    }
}

impl Default for FeatureLevel {
    fn default() -> Self {
        Self::FIRST
    }
}

#[cfg(test)]
mod tests;
