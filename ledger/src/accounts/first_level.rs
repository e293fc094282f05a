//! The rules of feature level 1 that level 2 has changed. A group applies them whenever it replays
//! its old log, so they must never change.

use alloc::vec::Vec;

use super::AccountLedger;
use crate::feature_level::FeatureLevel;
use crate::ids::UserId;
use crate::time::Millis;

/// How long a guest who bought nothing is kept.
const GUEST_TTL: Millis = Millis::from_mins(30 * 24 * 60);

/// The number of guests without orders in a group above which they are kept for
/// [`CROWDED_GUEST_TTL`] only: anyone can create guests, and every node has them in memory.
pub(super) const IDLE_GUESTS_MAX: usize = 20_000;

/// How long a guest who bought nothing is kept while there are too many. Guests who return later
/// enter their address again.
pub(super) const CROWDED_GUEST_TTL: Millis = Millis::from_mins(24 * 60);

/// The most guests that one command deletes. Greater than one, so that deletion keeps up with new
/// guests.
const FORGET_STEPS: usize = 4;

fn applies(feature_level: FeatureLevel) -> bool {
    feature_level < FeatureLevel::SECOND
}

/// Whether the last use of a guest's account is not recorded.
pub(super) fn records_no_use(feature_level: FeatureLevel) -> bool {
    applies(feature_level)
}

/// Whether the owner of a new API key gets no e-mail about it.
pub(super) fn announces_no_keys(feature_level: FeatureLevel) -> bool {
    applies(feature_level)
}

/// Each new guest deletes the oldest guests who bought nothing. From level 2 on this does nothing,
/// and `forgetting.rs` has the rule.
pub(super) fn forget_oldest_guests(ledger: &mut AccountLedger) {
    if !applies(ledger.level) {
        return;
    }
    let ttl = if ledger.guests.len() > IDLE_GUESTS_MAX { CROWDED_GUEST_TTL } else { GUEST_TTL };
    let Some(before) = ledger.now.steady.0.checked_sub(ttl.0.saturating_mul(1000)) else {
        return;
    };
    let due: Vec<UserId> = ledger
        .guests
        .iter()
        .take_while(|(at, _)| at.0 <= before)
        .take(FORGET_STEPS)
        .map(|&(_, user)| user)
        .collect();
    due.into_iter().for_each(|user| ledger.remove_account(user));
}
