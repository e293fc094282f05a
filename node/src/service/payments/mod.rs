//! Payments, orders, refunds and takings.

mod check;
mod metrics;
pub mod orders;
mod pay;
pub mod payable;
pub mod provider_reports;
pub mod provider_reports_worker;
pub mod reconcile;
pub mod reconcile_worker;
pub mod records;
mod refund;
