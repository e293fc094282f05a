//! The rules of feature level 3 that level 4 has changed. A group applies them until its upgrade is
//! finalized, and whenever it replays its old log, so they must never change.

use crate::feature_level::FeatureLevel;

/// Whether nobody is told of a disabled webhook whose owner has no trusted address.
pub(super) fn tells_only_owners_of_webhooks(feature_level: FeatureLevel) -> bool {
    feature_level < FeatureLevel::FOURTH
}

/// Whether each ticket of an order that gets a new code has an e-mail of its own.
pub(super) fn mails_each_new_code(feature_level: FeatureLevel) -> bool {
    feature_level < FeatureLevel::FOURTH
}

/// Whether an account keeps a name that somebody has typed before the owner proved the address.
pub(super) fn keeps_unproved_names(feature_level: FeatureLevel) -> bool {
    feature_level < FeatureLevel::FOURTH
}
