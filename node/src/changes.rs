//! The change journal, and the client that calls webhooks.

pub mod journal;
pub mod webhooks;
