//! The rules of feature level 2 that level 3 has changed. A group applies them whenever it replays
//! its old log, so they must never change.

use crate::feature_level::FeatureLevel;
use crate::limits::ORDER_TICKETS_MAX;

/// Whether a mailed link only confirms an address, and does not prove it.
pub(super) fn records_no_proof(feature_level: FeatureLevel) -> bool {
    feature_level < FeatureLevel::THIRD
}

/// Whether a change of seats is mailed even if its record is quiet.
pub(super) fn mails_quiet_seat_changes(feature_level: FeatureLevel) -> bool {
    feature_level < FeatureLevel::THIRD
}

/// The most tickets that one set of answers is about.
pub(super) fn answered_tickets_max(feature_level: FeatureLevel) -> u32 {
    if feature_level < FeatureLevel::THIRD { 50 } else { ORDER_TICKETS_MAX }
}
