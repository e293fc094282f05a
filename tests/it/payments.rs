//! Payments and refunds, with the sandbox provider.

mod costs;
pub mod exchange;
mod provider;
mod reconcile;
mod slow_provider;
