//! Routes of payments, orders, refunds and takings.

mod charges;
pub mod house_export;
pub mod included;
pub mod journal;
pub mod order_search;
pub mod orders;
pub mod pay;
pub mod questions;
pub mod records;
pub mod refund;
pub mod report;
