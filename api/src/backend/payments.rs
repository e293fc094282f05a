//! Payments, orders, refunds and takings.

pub mod house_export;
pub mod orders;
pub mod pay;
pub mod printed_number;
pub mod questions;
pub mod records;
pub mod refund;
pub mod types;
