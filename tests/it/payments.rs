//! Payments and refunds, with the sandbox provider.

mod costs;
mod provider;
mod reconcile;
mod slow_provider;
