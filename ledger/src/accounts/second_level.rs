//! The rules of feature level 2 that level 3 has changed. A group applies them whenever it replays
//! its old log, so they must never change.

use crate::feature_level::FeatureLevel;

/// Whether a mailed link only confirms an address, and does not prove it.
pub(super) fn records_no_proof(feature_level: FeatureLevel) -> bool {
    feature_level < FeatureLevel::THIRD
}
