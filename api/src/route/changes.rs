//! Routes of the change feed and of customers' webhooks.

pub mod feed;
pub mod webhooks;
