//! Plans the steps between bundles and their dates. A worker only sends their commands.

use alloc::format;
use alloc::vec::Vec;

use super::state::{BundleBook, DateProgress};
use crate::command::{BundleAction, SeatCommand};
use crate::feature_level::FeatureLevel;
use crate::ids::EventId;
use crate::model::bundles::Places;
use crate::outcome::{Rejection, SeatOutcome};
use crate::seats::event::EventSale;
use crate::seats::payments::pay::wrong;
use crate::time::Timestamp;

/// A command for one event, whose outcome another event records.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BundleStep {
    /// The event that planned the step, and gets the follow-up.
    pub source: EventId,
    /// The event that gets the action.
    pub target: EventId,
    pub action: BundleAction,
    /// The number of the log entry after which the orders of an `Issue` begin.
    cursor: u64,
}

impl BundleStep {
    /// The command for the target's group.
    pub fn command(&self) -> SeatCommand {
        SeatCommand::Bundle { event: self.target, action: self.action.clone() }
    }

    /// The command that records its outcome in the source's group; `None` if it needs none.
    ///
    /// # Errors
    /// The target's refusal. The step stays due.
    pub fn follow_up(&self, outcome: &SeatOutcome) -> Result<Option<SeatCommand>, Rejection> {
        use SeatOutcome::{Done, Lent, Rejected};
        let date = self.target;
        let action = match (&self.action, outcome) {
            (BundleAction::Lend { .. }, Lent(Some(places))) => {
                BundleAction::Lent { date, places: places.clone() }
            }
            (BundleAction::Lend { .. }, Lent(None)) => BundleAction::DateCancelled { date },
            (BundleAction::Reduce { to, .. }, Done) => {
                BundleAction::Reduced { date, count: to.count() }
            }
            // A batch that voids a ticket recalls an archived date. Any other has no news for it.
            (BundleAction::Issue { orders, .. }, Done | Rejected(Rejection::Archived)) => {
                BundleAction::Issued { date, through: self.cursor + orders.len() as u64 }
            }
            (BundleAction::Stop | BundleAction::ReportShortage { .. }, Done) => return Ok(None),
            (BundleAction::EndLoan { .. }, Done) => BundleAction::LoanEnded { date },
            (BundleAction::DateCancelled { .. }, Done) => {
                BundleAction::CancellationReported { bundle: self.target }
            }
            (&BundleAction::DateBlocked { version, .. }, Done) => {
                BundleAction::BlocksReported { bundle: self.target, version }
            }
            (_, Rejected(rejection)) => return Err(rejection.clone()),
            _ => return Err(wrong("the outcome does not belong to this step")),
        };
        Ok(Some(SeatCommand::Bundle { event: self.source, action }))
    }
}

impl EventSale {
    /// The steps that are due, at most one for each target. They can run in any order, or together.
    pub fn bundle_steps(&self, clock: Timestamp, feature_level: FeatureLevel) -> Vec<BundleStep> {
        let step = |target, action, cursor| BundleStep { source: self.id, target, action, cursor };
        let Some(book) = self.bundle_book.as_deref() else {
            let report = |bundle| step(bundle, BundleAction::DateCancelled { date: self.id }, 0);
            let shortage = self.unreported_shortages(clock).next();
            let shortage =
                shortage.map(|bundle| step(self.id, BundleAction::ReportShortage { bundle }, 0));
            let blocks =
                self.unreported_blocks().map(|loan| step(loan.bundle, self.blocks_of(loan), 0));
            return self.unreported_bundles().map(report).chain(blocks).chain(shortage).collect();
        };

        let stop = self.is_stop_due(clock).then(|| step(self.id, BundleAction::Stop, 0));
        let of_dates = book.dates.iter().filter_map(|known| {
            self.next_action(book, known, feature_level)
                .map(|action| step(known.date, action, known.cursor))
        });
        stop.into_iter().chain(of_dates).collect()
    }

    /// Whether a step is due, or will become due without another command.
    pub(crate) fn has_bundle_work(&self) -> bool {
        match &self.bundle_book {
            Some(book) => book.unsettled_date().is_some(),
            None => {
                self.unreported_bundles().next().is_some()
                    || self.unreported_blocks().next().is_some()
                    || self.may_report_shortage()
            }
        }
    }

    /// Keeps a bundle or a date out of the archive while the other side needs it.
    pub(crate) fn check_loans_settled(&self) -> Result<(), Rejection> {
        let date = self.bundle_book.as_ref().and_then(|book| book.unsettled_date());
        let what = if let Some(DateProgress { date, is_returned, .. }) = date {
            let what = if *is_returned { "must still void tickets" } else { "lends it seats" };
            format!("its date {date} {what}")
        } else if let Some(bundle) = self.loans.open().next().map(|loan| loan.bundle) {
            format!("it lends seats to the bundle {bundle}")
        } else if let Some(bundle) = self.unreported_bundles().next() {
            format!("the bundle {bundle} must still learn of its cancellation")
        } else {
            return Ok(());
        };
        Err(wrong(&format!("the event is not settled: {what}")))
    }

    fn next_action(
        &self,
        book: &BundleBook,
        date: &DateProgress,
        feature_level: FeatureLevel,
    ) -> Option<BundleAction> {
        let bundle = self.id;
        if self.is_borrowing() {
            // Every date is asked for all places, so that staff see which one lacks some.
            let terms = self.bundle().filter(|_| !date.has_answered())?;
            return Some(BundleAction::Lend { bundle, places: terms.places.clone() });
        }

        if book.pending(date) > 0 {
            let orders = self.next_batch(book, date);
            return Some(BundleAction::Issue { bundle, orders });
        }
        if self.has_made_last_sale() {
            let blocked = || self.blocks_for_dates(feature_level);
            return (!date.is_returned)
                .then(|| BundleAction::EndLoan { bundle, blocked: blocked() });
        }
        // Only now has the date voided every ticket that could be in the way.
        (date.lent > book.head.places.count() && !date.is_cancelled)
            .then(|| BundleAction::Reduce { bundle, to: Places::clone(&book.head.places) })
    }
}
