//! Webhooks and their deliveries.

use std::sync::Arc;

use boxoffice_ledger::ids::{EventId, WebhookId};
use boxoffice_ledger::model::change::ChangeId;
use boxoffice_ledger::model::webhooks::{Webhook, WebhookDelivery};
use boxoffice_ledger::time::Timestamp;
use boxoffice_macros::async_trait;
use schemars::JsonSchema;
use serde::Serialize;

use crate::backend::{BackendResult, Caller, Context, Read, WriteContext, Written};
use crate::wire::{Text, object};

/// The input for a new webhook.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WebhookInput {
    pub url: String,
    /// The types of changes to send; empty = all types.
    pub types: Vec<String>,
    /// The event whose changes are sent; `None` = all events.
    pub event: Option<EventId>,
}

/// The changes to a webhook. `None` leaves a field unchanged.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct WebhookPatch {
    pub url: Option<String>,
    pub types: Option<Vec<String>>,
    /// Whether changes are sent. A webhook that was given up resumes where it stopped.
    pub active: Option<bool>,
}

/// A webhook as its owner sees it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WebhookView {
    pub webhook: Arc<Webhook>,
    /// Since when its deliveries have been failing.
    pub failing_since: Option<Timestamp>,
    /// For how long its oldest change has been waiting, in seconds.
    pub lag_s: u64,
    /// Its secret, in the responses that may contain it.
    pub secret: Option<String>,
}

/// A delivery that was made or is being retried.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DeliveryView {
    pub delivery: WebhookDelivery,
    /// When it is retried, unless it has arrived or was given up.
    pub next_try: Option<Timestamp>,
}

/// The changes to send again.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Replay {
    /// This one change, now.
    One(ChangeId),
    /// All changes of its group after this one.
    After(ChangeId),
}

/// The result of a test or a replay.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(tag = "object", rename = "replay")]
#[schemars(rename = "WebhookReplay", transform = object("replay"))]
pub struct Replayed {
    /// Whether the message was accepted. Missing if messages will be sent later.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub delivered: Option<bool>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub message: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub status: Option<u16>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub error: Option<String>,
    /// The position after which everything is sent again.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub after: Option<Text<ChangeId>>,
}

impl Replayed {
    /// A message was sent. `status` is 0 without a response, and `error` is empty if the message
    /// was accepted.
    pub fn sent(message: String, status: u16, error: String) -> Self {
        let status = (status > 0).then_some(status);
        let error = (!error.is_empty()).then_some(error);
        Self {
            delivered: Some(error.is_none()),
            message: Some(message),
            status,
            error,
            after: None,
        }
    }

    /// The changes after this position will be sent.
    pub fn scheduled(after: ChangeId) -> Self {
        Self { after: Some(Text(after)), ..Self::default() }
    }
}

/// Webhooks of the caller. Operators have access to all webhooks. Others are not found.
#[async_trait]
pub trait WebhookAdmin: Send + Sync + 'static {
    /// Creates a webhook. That of an operator gets the changes of all events.
    async fn create_webhook(
        &self,
        write: WriteContext,
        new: WebhookInput,
    ) -> BackendResult<Written<WebhookView>>;
    /// All webhooks, oldest first.
    async fn webhooks(&self, cx: Context, caller: Caller) -> BackendResult<Read<Vec<WebhookView>>>;
    async fn webhook(
        &self,
        cx: Context,
        caller: Caller,
        id: WebhookId,
    ) -> BackendResult<Read<WebhookView>>;
    async fn change_webhook(
        &self,
        write: WriteContext,
        id: WebhookId,
        patch: WebhookPatch,
    ) -> BackendResult<Written<WebhookView>>;
    /// Creates a new secret for signatures. For one day, messages are also signed with the previous
    /// one.
    async fn rotate_webhook(
        &self,
        write: WriteContext,
        id: WebhookId,
    ) -> BackendResult<Written<WebhookView>>;
    async fn delete_webhook(
        &self,
        write: WriteContext,
        id: WebhookId,
    ) -> BackendResult<Written<()>>;
    /// Sends a message without data and returns the result.
    async fn test_webhook(
        &self,
        cx: Context,
        caller: Caller,
        id: WebhookId,
    ) -> BackendResult<Replayed>;
    /// Sends changes again.
    async fn replay_webhook(
        &self,
        write: WriteContext,
        id: WebhookId,
        replay: Replay,
    ) -> BackendResult<Replayed>;
    /// The latest deliveries, newest first.
    async fn deliveries(
        &self,
        cx: Context,
        caller: Caller,
        id: WebhookId,
    ) -> BackendResult<Read<Vec<DeliveryView>>>;
}
