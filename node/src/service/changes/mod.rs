//! The change feed and customers' webhooks.

mod feed;
pub mod webhooks;
pub mod webhooks_worker;

use std::sync::Arc;

use crate::changes::webhooks::{Secrets, WebhookSender};

pub struct State {
    /// Sign the calls of webhooks.
    secrets: Secrets,
    sender: Arc<WebhookSender>,
}

impl State {
    pub fn new(secret: &[u8; 32], sender: Arc<WebhookSender>) -> Self {
        Self { secrets: Secrets::new(secret), sender }
    }
}
