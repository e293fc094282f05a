//! Bundles: season and festival tickets. A bundle is an ordinary event that borrows its seats from
//! its dates. Its orders have all the money, and each date issues ordinary tickets for them at a
//! price of zero. No entry spans groups, so each step is one command at each side:
//!
//! ```text
//!  step                 first                     then
//!  borrow               date:   Lend              bundle: Lent
//!  shrink the loan      date:   Reduce            bundle: Reduced
//!  issue                date:   Issue             bundle: Issued
//!  stop                 bundle: Stop
//!  end the loan         date:   EndLoan           bundle: LoanEnded
//!  cancelled date       bundle: DateCancelled     date:   CancellationReported
//!  lent seat blocked    bundle: DateBlocked       date:   BlocksReported
//!  only lent is free    date:   ReportShortage
//! ```
//! `steps` plans them from the state alone. After a crash between two commands, the step is
//! planned again, and its first command changes nothing.
//!
//! A seat is never on sale at both sides. The bundle sells only after every date has lent, and a
//! loan ends only when the bundle can sell no more and the date has all of its orders.

// The bundle's side.
mod borrow;
mod give_back;
mod order_log;
mod refusals;
pub mod renewals;
mod returns;
pub mod state;
pub mod status;
mod stop;

// The date's side.
mod issue;
pub mod loans;

// Both sides.
pub mod blocks;
pub mod steps;

use super::transaction::Transaction;
use crate::command::BundleAction;
use crate::outcome::{Rejection, SeatOutcome};

impl Transaction<'_> {
    pub(crate) fn bundle_action(
        &mut self,
        action: &BundleAction,
    ) -> Result<SeatOutcome, Rejection> {
        match *action {
            BundleAction::Lend { bundle, ref places } => return self.lend(bundle, places),
            BundleAction::Reduce { bundle, ref to } => return self.reduce_loan(bundle, to),
            BundleAction::Issue { bundle, ref orders } => {
                return self.issue_for_bundle(bundle, orders);
            }
            BundleAction::EndLoan { bundle, ref blocked } => {
                return self.end_loan(bundle, blocked.as_deref().unwrap_or_default());
            }
            BundleAction::DateBlocked { date, version, ref seats } => {
                self.record_date_blocks(date, version, seats)?;
            }
            BundleAction::BlocksReported { bundle, version } => {
                self.mark_blocks_reported(bundle, version);
            }
            BundleAction::CancellationReported { bundle } => {
                return self.mark_cancellation_reported(bundle);
            }
            BundleAction::Lent { date, ref places } => self.record_loan(date, places)?,
            BundleAction::ReportShortage { bundle } => self.report_shortage(bundle),
            BundleAction::Reduced { date, count } => self.record_reduction(date, count)?,
            BundleAction::GiveBack { ref places, .. } => self.give_back(places)?,
            BundleAction::Issued { date, through } => self.advance_cursor(date, through)?,
            BundleAction::Renew { ref renewals, expires_at, ref extended } => {
                self.renew(renewals, expires_at, extended)?;
            }
            BundleAction::Stop => self.stop_if_due(),
            BundleAction::LoanEnded { date } => self.record_return(date)?,
            BundleAction::DateCancelled { date } => self.record_cancelled_date(date)?,
        }
        Ok(SeatOutcome::Done)
    }
}
