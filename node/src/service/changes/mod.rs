//! The change feed and customers' webhooks.

mod feed;
pub mod webhooks;
pub mod webhooks_worker;
