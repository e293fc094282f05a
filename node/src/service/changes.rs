//! The change feed and customers' webhooks.

mod dispatcher;
mod feed;
pub mod webhooks;
pub mod webhooks_worker;

use std::sync::Arc;

use crate::changes::webhooks::{Secrets, WebhookSender};
use crate::standby::Standby;

pub struct State {
    /// Sign the calls of webhooks.
    secrets: Secrets,
    sender: Arc<WebhookSender>,
    standby: Standby,
}

impl State {
    pub fn new(secret: &[u8; 32], sender: Arc<WebhookSender>, standby: Standby) -> Self {
        Self { secrets: Secrets::new(secret), sender, standby }
    }
}
