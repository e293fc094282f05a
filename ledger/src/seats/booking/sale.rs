//! Changes of the sale's state. Refunds are in `refund`.

use alloc::vec::Vec;

use crate::command::{SaleAction, SaleTerms};
use crate::ids::EventId;
use crate::model::orders::failure;
use crate::outcome::{Rejection, SeatOutcome};
use crate::seats::transaction::Transaction;
use crate::states::{HoldEnd, HoldState, SaleState};

impl Transaction<'_> {
    /// Changes the sale's state. Cancelling revokes every hold, fails the payments in progress, and
    /// leaves a backlog of orders to refund. A bundle then returns its `coming` dates.
    pub(crate) fn move_sale(
        &mut self,
        action: SaleAction,
        coming: &[EventId],
    ) -> Result<SeatOutcome, Rejection> {
        use SaleState::{Cancelled, Closed, OnSale, Paused, Published};
        let state = self.sale.head.state;
        let had_opened = self.sale.has_opened(self.now.clock);
        let next = match (action, state) {
            (SaleAction::Open | SaleAction::Resume, _) if self.sale.is_bundle_stopped() => {
                return Err(Rejection::InvalidSaleTransition { state });
            }
            (SaleAction::Open, Published | Closed) | (SaleAction::Resume, Paused | Closed) => {
                OnSale
            }
            (SaleAction::Open, OnSale)
                if self.sale.terms.opens_at.is_some_and(|opens_at| opens_at > self.now.clock) =>
            {
                self.set_terms(SaleTerms { opens_at: None, ..SaleTerms::clone(&self.sale.terms) });
                OnSale
            }
            (SaleAction::Pause, OnSale) => Paused,
            (SaleAction::Close, OnSale | Paused) => Closed,
            (SaleAction::Cancel, Published | OnSale | Paused | Closed) => Cancelled,
            _ => return Err(Rejection::InvalidSaleTransition { state }),
        };
        self.set_sale(next);
        self.sale.waitlist.is_outdated = true;
        if action == SaleAction::Open {
            if !had_opened {
                self.record_opening();
            }
            self.start_prices();
        }
        if next == Cancelled {
            self.dismiss_waitlist();
            self.report_end_of_renewals(
                self.sale.bundle().map(|terms| terms.until),
                self.now.clock,
            );
            let holds = self.sale.holds.sorted().into_iter();
            let live: Vec<_> = holds
                .filter(|(_, hold)| hold.is_live())
                .map(|(&id, hold)| (id, hold.state, hold.order))
                .collect();
            for (hold, state, order) in live {
                match order.filter(|_| state == HoldState::Paying) {
                    Some(order) => self.fail_attempt(order, failure::EVENT_CANCELLED),
                    None => self.end_hold(hold, HoldEnd::EventCancelled),
                }
            }
            self.call_off(coming);
            self.fill_backlog();
        }
        Ok(SeatOutcome::Sale(next))
    }
}
