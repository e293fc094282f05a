//! The rules of feature level 1 that level 2 has changed. A group applies them whenever it replays
//! its old log, so they must never change.
//!
//! Each function returns `None` or `false` from level 2 on, and its caller has the current rule.

use alloc::vec::Vec;

use super::event::EventSale;
use super::records::Counts;
use crate::feature_level::FeatureLevel;
use crate::ids::RefundId;
use crate::model::orders::Order;
use crate::time::Timestamp;

fn applies(feature_level: FeatureLevel) -> bool {
    feature_level < FeatureLevel::SECOND
}

/// The worth of each ticket, in minor units: its price, even after refunds that named no ticket.
pub(super) fn worths(feature_level: FeatureLevel, order: &Order) -> Option<Vec<u64>> {
    applies(feature_level).then(|| order.tickets.iter().map(|ticket| ticket.price).collect())
}

/// A refund's amount for a provider with this step, in minor units: rounded down.
pub(super) fn rounded_refund(feature_level: FeatureLevel, amount: u64, step: u64) -> Option<u64> {
    applies(feature_level).then(|| amount - amount % step)
}

/// The refunds that can void the remaining tickets once all money is back: every one, however old.
pub(super) fn refunds_that_may_void_all(
    feature_level: FeatureLevel,
    order: &Order,
) -> Option<Vec<RefundId>> {
    applies(feature_level).then(|| order.refunds.iter().map(|refund| refund.id).collect())
}

/// Whether a lost dispute only voids the tickets, and has no effect on what the house owes.
pub(super) fn debts_ignore_disputes(feature_level: FeatureLevel) -> bool {
    applies(feature_level)
}

/// The number of places that use up the tiers of a price level: all taken ones, even if free.
pub(super) fn taken_of_tiers(feature_level: FeatureLevel, counts: Counts) -> Option<u32> {
    applies(feature_level).then(|| counts.taken())
}

/// Whether a code with no tickets or budget left is refused only after the choice of seats.
pub(super) fn checks_spent_codes_late(feature_level: FeatureLevel) -> bool {
    applies(feature_level)
}

/// Whether only the box office can hold the seats of a reservation.
pub(super) fn has_no_links(feature_level: FeatureLevel) -> bool {
    applies(feature_level)
}

/// Whether a sale records neither when it opened, nor when its refund policy improved.
pub(super) fn records_no_times(feature_level: FeatureLevel) -> bool {
    applies(feature_level)
}

/// The opening of a sale that has not recorded it: the scheduled time, or else the first order.
pub(super) fn estimated_opening(sale: &EventSale) -> Option<Timestamp> {
    let orders = sale.orders().filter(|order| !order.tickets.is_empty());
    sale.terms.opens_at.or(orders.map(|order| order.confirmed_at).min())
}
