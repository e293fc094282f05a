//! What a bundle refuses although other events allow it. Every check passes for those.

use alloc::format;

use crate::model::plan::AreaIndex;
use crate::outcome::{Rejection, StateReason};
use crate::seats::event::EventSale;
use crate::seats::payments::pay::wrong;
use crate::states::SaleState;
use crate::time::Timestamp;

impl EventSale {
    /// Whether the event is a bundle that waits for the answer of a date.
    pub(crate) fn is_borrowing(&self) -> bool {
        self.bundle_book.as_ref().is_some_and(|book| !book.head.is_stopped && !book.has_borrowed())
    }

    /// Fails before a bundle has its seats, and from its `until` or its stop. This also binds the
    /// box office and presales.
    pub(crate) fn check_bundle_sells(&self, clock: Timestamp) -> Result<(), Rejection> {
        if self.is_bundle_stopped() || self.is_stop_due(clock) {
            let is_cancelled = self.head.state == SaleState::Cancelled;
            let state = if is_cancelled { SaleState::Cancelled } else { SaleState::Closed };
            return Err(Rejection::SaleNotOpen { state, opens_at: None });
        }
        self.check_not_borrowing()
    }

    pub(crate) fn check_not_borrowing(&self) -> Result<(), Rejection> {
        if self.is_borrowing() {
            return Err(StateReason::BundleNotReady
                .refusal("the bundle is still borrowing its seats: try again in a moment"));
        }
        Ok(())
    }

    /// Refuses a bundle with this explanation.
    pub(crate) fn check_not_bundle(&self, detail: &str) -> Result<(), Rejection> {
        self.bundle().map_or(Ok(()), |_| Err(StateReason::BundleTicket.refusal(detail)))
    }

    pub(crate) fn check_within_loans(&self, area: AreaIndex, count: u32) -> Result<(), Rejection> {
        match self.bundle_book.as_ref().map(|book| book.head.places.in_area(area)) {
            Some(lent) if count > lent => Err(wrong(&format!(
                "the bundle's capacity in the area is {lent}: to sell more, create another bundle"
            ))),
            _ => Ok(()),
        }
    }
}
