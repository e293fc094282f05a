//! The rules of feature level 2 that level 3 has changed. A group applies them until its upgrade is
//! finalized, and whenever it replays its old log, so they must never change.

use crate::feature_level::FeatureLevel;
use crate::limits::{BUNDLE_SEATS_MAX, ORDER_TICKETS_MAX};
use crate::model::promos::CODES_MAX;

/// Whether a sale can have the price policy `demand`. `booking/demand.rs` replaces it.
pub(super) fn keeps_demand(feature_level: FeatureLevel) -> bool {
    feature_level < FeatureLevel::THIRD
}

/// Whether all places of a hold have the price of the current tier, also beyond its number.
pub(super) fn gives_holds_one_tier(feature_level: FeatureLevel) -> bool {
    feature_level < FeatureLevel::THIRD
}

/// Whether places that were sold before a tier was added use it up.
pub(super) fn counts_tiers_from_first_sale(feature_level: FeatureLevel) -> bool {
    feature_level < FeatureLevel::THIRD
}

/// Whether a hold does not record why it ended.
pub(super) fn omits_hold_ends(feature_level: FeatureLevel) -> bool {
    feature_level < FeatureLevel::THIRD
}

/// Whether the delivery of an order does not name its new refund.
pub(super) fn omits_new_refunds(feature_level: FeatureLevel) -> bool {
    feature_level < FeatureLevel::THIRD
}

/// Whether a movement of money does not record its cause.
pub(super) fn omits_causes(feature_level: FeatureLevel) -> bool {
    feature_level < FeatureLevel::THIRD
}

/// Whether staff can close a debt that the buyer may still get from their bank.
pub(super) fn closes_disputed_debts(feature_level: FeatureLevel) -> bool {
    feature_level < FeatureLevel::THIRD
}

/// Whether closing the sale ends a link before its deadline, and the link of a cancelled event is
/// refused like any other that is gone.
pub(super) fn ends_links_with_sale(feature_level: FeatureLevel) -> bool {
    feature_level < FeatureLevel::THIRD
}

/// Whether a bundle that is cancelled or stops sooner ends its reservations without telling anyone.
pub(super) fn ends_reservations_silently(feature_level: FeatureLevel) -> bool {
    feature_level < FeatureLevel::THIRD
}

/// Whether a date refuses a block on a lent seat, and a block in a bundle ends with its loans.
pub(super) fn keeps_blocks_out_of_loans(feature_level: FeatureLevel) -> bool {
    feature_level < FeatureLevel::THIRD
}

/// Whether a date's ticket from a bundle loses a type that the date does not have.
pub(super) fn drops_types_of_bundles(feature_level: FeatureLevel) -> bool {
    feature_level < FeatureLevel::THIRD
}

/// The most numbered seats of a bundle.
pub(super) fn bundle_seats_max(feature_level: FeatureLevel) -> usize {
    if feature_level < FeatureLevel::THIRD { 10_000 } else { BUNDLE_SEATS_MAX }
}

/// The most promo codes of an event.
pub(super) fn codes_max(feature_level: FeatureLevel) -> usize {
    if feature_level < FeatureLevel::THIRD { 1_000 } else { CODES_MAX }
}

/// The most tickets of an order.
pub(super) fn order_tickets_max(feature_level: FeatureLevel) -> u32 {
    if feature_level < FeatureLevel::THIRD { 50 } else { ORDER_TICKETS_MAX }
}
