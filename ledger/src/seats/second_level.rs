//! The rule of feature level 2 that level 3 has changed. A group applies it until its upgrade is
//! finalized, and whenever it replays its old log, so it must never change.

use crate::feature_level::FeatureLevel;

/// Whether a sale can have the price policy `demand`. `booking/demand.rs` replaces it.
pub(super) fn keeps_demand(feature_level: FeatureLevel) -> bool {
    feature_level < FeatureLevel::THIRD
}
