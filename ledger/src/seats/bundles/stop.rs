//! The end of a bundle's sale. It is recorded, and not only read from the clock, because dates sell
//! the returned seats: neither a corrected clock nor a later `until` may open the bundle again.

use alloc::sync::Arc;
use alloc::vec::Vec;

use super::state::DateProgress;
use crate::command::{SaleAction, SaleTerms};
use crate::ids::EventId;
use crate::model::bundles::BundleTerms;
use crate::outcome::Rejection;
use crate::seats::event::EventSale;
use crate::seats::payments::pay::wrong;
use crate::seats::second_level;
use crate::seats::transaction::Transaction;
use crate::states::SaleState;
use crate::time::Timestamp;

impl EventSale {
    /// Whether the event is a bundle that will never take a hold again.
    pub fn is_bundle_stopped(&self) -> bool {
        self.bundle_book.as_ref().is_some_and(|book| book.head.is_stopped)
    }

    pub(super) fn is_stop_due(&self, clock: Timestamp) -> bool {
        !self.is_bundle_stopped() && self.bundle().is_some_and(|terms| terms.until <= clock)
    }

    /// Whether the event is a stopped bundle without a hold that could still be paid.
    pub(crate) fn has_made_last_sale(&self) -> bool {
        self.is_bundle_stopped() && self.users_holding == 0
    }

    /// The bundle's terms after a correction. Only `until` changes, and only before the stop.
    pub(crate) fn corrected_bundle(&self, new: &SaleTerms) -> Option<Arc<BundleTerms>> {
        let old = self.bundle()?;
        let new = new.bundle.as_deref().filter(|_| !self.is_bundle_stopped());
        Some(Arc::new(BundleTerms { until: new.unwrap_or(old).until, ..old.clone() }))
    }
}

impl Transaction<'_> {
    pub(super) fn stop_if_due(&mut self) {
        if self.sale.is_stop_due(self.now.clock) {
            self.stop_bundle();
        }
    }

    /// Runs at the end of every transaction. Cancels a bundle that has no date left, stops a
    /// cancelled one, and releases the reservations of a stopped one as soon as nobody holds them.
    /// After a cancellation, it keeps those of people who get no e-mail, so that staff can call
    /// them.
    pub(crate) fn wind_down_bundle(&mut self) {
        let Some(book) = &self.sale.bundle_book else { return };
        if book.dates.iter().all(|date| date.is_cancelled) {
            // It is refused only if the bundle is cancelled already.
            _ = self.move_sale(SaleAction::Cancel, &[]);
        }
        if !self.sale.is_bundle_stopped() {
            if self.sale.head.state != SaleState::Cancelled {
                return;
            }
            self.stop_bundle();
        }

        let keeps_callers = self.sale.head.state == SaleState::Cancelled
            && !second_level::ends_reservations_silently(self.feature_level);
        let idle = self
            .sale
            .reservations()
            .filter(|one| one.hold.is_none() && (!keeps_callers || one.mailed_buyer().is_some()));
        for reservation in idle.map(|reservation| reservation.id).collect::<Vec<_>>() {
            self.release_reservation(reservation);
        }
    }

    pub(super) fn record_return(&mut self, date: EventId) -> Result<(), Rejection> {
        let (_, known) = self.sale.progress(date)?;
        if !self.sale.has_made_last_sale() {
            return Err(wrong("the bundle can still sell its seats"));
        }
        self.set_progress(DateProgress { is_returned: true, ..known });
        Ok(())
    }

    fn stop_bundle(&mut self) {
        self.change_bundle_head(|head| head.is_stopped = true);
        if !matches!(self.sale.head.state, SaleState::Closed | SaleState::Cancelled) {
            self.set_sale(SaleState::Closed);
        }
    }
}
