//! Payments and refunds, with the sandbox provider.

mod costs;
mod declines;
pub mod exchange;
pub mod order_search;
mod provider;
pub mod questions;
mod reconcile;
pub mod seat_change;
mod slow_provider;
mod unreachable;
mod worth;
