//! The rules of feature level 3 that level 4 has changed. A group applies them until its upgrade is
//! finalized, and whenever it replays its old log, so they must never change.

use crate::feature_level::FeatureLevel;

/// Whether the house owes even the smallest rest that a dispute leaves.
pub(super) fn owes_every_rest(feature_level: FeatureLevel) -> bool {
    feature_level < FeatureLevel::FOURTH
}

/// Whether a refund in the provider's dashboard is paid in addition to an equal one that waits.
pub(super) fn adds_to_waiting_refunds(feature_level: FeatureLevel) -> bool {
    feature_level < FeatureLevel::FOURTH
}

/// Whether an imported ticket keeps its buyer and its price, whatever its row says later.
pub(super) fn keeps_imported_buyers_and_prices(feature_level: FeatureLevel) -> bool {
    feature_level < FeatureLevel::FOURTH
}

/// Whether the refund of an imported order is in the audit trail of the counter.
pub(super) fn audits_imports_as_counter_sales(feature_level: FeatureLevel) -> bool {
    feature_level < FeatureLevel::FOURTH
}
