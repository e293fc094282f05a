//! Payments and refunds, with the sandbox provider.

mod books;
mod costs;
mod declines;
pub mod exchange;
pub mod order_search;
mod provider;
pub mod questions;
mod reconcile;
mod return_emails;
pub mod seat_change;
mod shown_total;
mod slow_provider;
mod unreachable;
mod worth;
