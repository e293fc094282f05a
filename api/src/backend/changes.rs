//! The change feed and customers' webhooks.

pub mod feed;
pub mod webhooks;
