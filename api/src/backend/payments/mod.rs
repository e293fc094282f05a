//! Payments, orders, refunds and takings.

pub mod orders;
pub mod records;
pub mod types;
