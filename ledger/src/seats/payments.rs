//! The money of an order: payment attempts, refunds and their amounts, and disputes.

mod card_limits;
pub mod exchange;
pub mod pay;
mod provider_reports;
pub mod receipts;
pub mod refund;
pub mod refund_progress;
pub mod refund_quote;
mod repeat;
pub mod report;
pub(crate) mod sums;
