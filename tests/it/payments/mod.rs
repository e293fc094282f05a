//! Payments and refunds, with the sandbox provider.

mod provider;
mod reconcile;
