//! Calls to customers' webhooks: their signatures, the addresses that may be called, their
//! order, and the request itself.
//!
//! The format is that of [Standard Webhooks](https://www.standardwebhooks.com): headers
//! `webhook-id`, `webhook-timestamp` and `webhook-signature`, an HMAC-SHA256 over
//! `id.timestamp.body`.

mod address;
mod sender;
mod shares;
mod sign;
mod window;

pub use address::check_url;
pub use sender::{Sent, WebhookSender};
pub use sign::{Secrets, sign};
pub use window::{Subject, Window};
