//! Webhooks of customers: their URLs, their filters, and how far each has been delivered.
//!
//! Part of the state of the catalog group, so that it survives the failure of the sending node.
//! There is one cursor per webhook and group, which moves with the reports of the group's leader.
//! Secrets are not stored: they are derived from the cluster's secret, the webhook's id and the
//! stored epoch.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::change::ChangeId;
use crate::codec::{self, CodecError};
use crate::digest::{Accumulator, RecordHasher};
use crate::ids::{EventId, Request, UserId, WebhookId};
use crate::snapshot::FrameWriter;
use crate::time::{Millis, Timestamp};
use minicbor::{CborLen, Decode, Encode};

/// The most webhooks of one account.
pub const OWNED_MAX: usize = 10;
/// The most webhooks in total.
pub const WEBHOOKS_MAX: usize = 200;
/// The longest URL, in bytes.
pub const URL_BYTES_MAX: usize = 500;
/// The most types of changes in a webhook's filter.
pub const TYPES_MAX: usize = 32;
/// The longest name of a type, in bytes.
pub const TYPE_BYTES_MAX: usize = 40;
/// The most groups with cursors.
pub const CURSORS_MAX: usize = 256;
/// The most deliveries in one report.
pub const DELIVERIES_MAX: usize = 64;
/// The number of recent deliveries that are kept for display, per webhook and group.
pub const RECENT_MAX: usize = 16;
/// The longest error, type or message id of a delivery, in bytes.
pub const TEXT_BYTES_MAX: usize = 120;
/// A webhook that fails for this long is disabled.
pub const GIVE_UP_AFTER: Millis = Millis::from_mins(3 * 24 * 60);
/// The longest pause that a receiver can ask for with `Retry-After`.
pub const DEFER_MAX: Millis = Millis::from_mins(60);
/// How long the previous secret still signs after a rotation.
pub const OLD_SECRET_FOR: Millis = Millis::from_mins(24 * 60);

/// A webhook of a customer.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Webhook {
    #[n(0)]
    pub id: WebhookId,
    #[n(1)]
    pub owner: UserId,
    #[n(3)]
    pub url: String,
    /// The types of changes that it receives; empty = all.
    #[n(4)]
    pub types: Vec<String>,
    /// The event whose changes it receives; `None` = all.
    #[n(5)]
    pub event: Option<EventId>,
    /// Whether changes are sent to it.
    #[n(6)]
    pub active: bool,
    /// The epoch of the secret that signs, from 1.
    #[n(7)]
    pub secret_epoch: u32,
    /// Until when the previous secret signs, too.
    #[n(8)]
    pub old_secret_until: Timestamp,
    #[n(9)]
    pub created_at: Timestamp,
    /// When it was disabled after failing for [`GIVE_UP_AFTER`], or because its receiver is gone.
    #[n(10)]
    pub disabled_at: Option<Timestamp>,
    /// Incremented by each change, from 1.
    #[n(11)]
    pub version: u64,
    /// When its owner last created or changed it. If the owner has revoked all access to the
    /// account since, the webhook is no longer valid.
    #[n(12)]
    pub set_at: Timestamp,
    /// The value of `disabled_at`, until the e-mail about it is in the queue of the owner's group.
    #[n(13)]
    pub unnotified: Option<Timestamp>,
    /// `Some(true)` while it is disabled because its receiver has responded with 410.
    #[n(14)]
    pub is_gone: Option<bool>,
    /// No group sends it anything before this time, as its receiver has asked.
    #[n(15)]
    pub deferred_until: Option<Timestamp>,
}

/// The delivery of one message, with all its attempts.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct WebhookDelivery {
    /// The message's id, usually that of a change.
    #[n(0)]
    pub message: String,
    #[n(1)]
    pub kind: String,
    #[n(2)]
    pub at: Timestamp,
    #[n(3)]
    pub attempts: u32,
    /// The HTTP status; 0 = no response.
    #[n(4)]
    pub status: u16,
    /// Why the last attempt failed; empty = it was delivered.
    #[n(5)]
    pub error: String,
}

/// The position of a webhook in the changes of one group.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct WebhookCursor {
    #[n(0)]
    pub webhook: WebhookId,
    /// The last change that was delivered or filtered out.
    #[n(1)]
    pub after: ChangeId,
    /// The number of reports in a row that the next change has failed.
    #[n(2)]
    pub failures: u32,
    /// The time of the first of these failures; 0 = none.
    #[n(3)]
    pub failing_since: Timestamp,
    /// The earliest time of the next attempt. The leader chooses it, because the ledger has no
    /// random numbers.
    #[n(4)]
    pub next_try: Timestamp,
    /// The latest deliveries, oldest first.
    #[n(5)]
    pub recent: Vec<WebhookDelivery>,
    /// See [`WebhookReport::waiting_since`].
    #[n(6)]
    pub waiting_since: Option<Timestamp>,
}

/// A report of a group's leader about a webhook. It has an effect only if the cursor is still at
/// `from`.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct WebhookReport {
    #[n(0)]
    pub webhook: WebhookId,
    #[n(1)]
    pub from: ChangeId,
    #[n(2)]
    pub to: ChangeId,
    #[n(3)]
    pub deliveries: Vec<WebhookDelivery>,
    /// The time of the next attempt, if the oldest change that has not arrived has failed.
    #[n(4)]
    pub next_try: Option<Timestamp>,
    /// The time of the oldest change that has not arrived.
    #[n(5)]
    pub waiting_since: Option<Timestamp>,
}

/// Commands for webhooks.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
#[cbor(flat)]
pub enum WebhookCommand {
    /// Create a webhook (`version` 0), or change it (`version` = the version that the writer read).
    /// Owner, secrets and times are set by the ledger.
    #[n(0)]
    Put {
        #[n(0)]
        request: Request,
        #[n(1)]
        webhook: Webhook,
        /// Where a new webhook starts, at most one position per group.
        #[n(2)]
        after: Vec<ChangeId>,
    },
    /// Sign with a new secret. The previous one signs, too, for [`OLD_SECRET_FOR`].
    #[n(1)]
    Rotate {
        #[n(0)]
        request: Request,
        #[n(1)]
        webhook: WebhookId,
    },
    #[n(2)]
    Delete {
        #[n(0)]
        request: Request,
        #[n(1)]
        webhook: WebhookId,
    },
    /// Continue after another position.
    #[n(3)]
    Seek {
        #[n(0)]
        request: Request,
        #[n(1)]
        webhook: WebhookId,
        #[n(2)]
        after: ChangeId,
    },
    /// The result of deliveries.
    #[n(4)]
    Report(#[n(0)] WebhookReport),
    /// The owner's group has queued the e-mail about a disabled webhook.
    #[n(5)]
    MarkNotified {
        #[n(0)]
        webhook: WebhookId,
        /// When it was disabled.
        #[n(1)]
        disabled_at: Timestamp,
    },
    /// The receiver has responded with 410: disable the webhook, and tell its owner.
    #[n(6)]
    Gone {
        #[n(0)]
        webhook: WebhookId,
        /// The version that was called. A later one may have another URL, and stays as it is.
        #[n(1)]
        version: u64,
    },
    /// The receiver has asked for a pause. At most [`DEFER_MAX`] of it counts.
    #[n(7)]
    Defer {
        #[n(0)]
        webhook: WebhookId,
        /// As in [`Self::Gone`].
        #[n(1)]
        version: u64,
        #[n(2)]
        until: Timestamp,
    },
}

/// The webhooks of all customers.
#[derive(Clone, Debug, Default)]
pub struct Webhooks {
    hooks: Arc<BTreeMap<WebhookId, Arc<Webhook>>>,
    cursors: Arc<BTreeMap<(WebhookId, u32), Arc<WebhookCursor>>>,
    digest: Accumulator,
}

impl Webhooks {
    pub fn get(&self, id: WebhookId) -> Option<&Arc<Webhook>> {
        self.hooks.get(&id)
    }

    /// All webhooks, by id and so by creation time.
    pub fn all(&self) -> impl Iterator<Item = &Arc<Webhook>> {
        self.hooks.values()
    }

    /// Disabled webhooks whose owners must still get an e-mail about it.
    pub fn unannounced(&self) -> impl Iterator<Item = &Arc<Webhook>> {
        self.all().filter(|hook| hook.unnotified.is_some())
    }

    /// The position of a webhook in the changes of a group.
    pub fn cursor(&self, id: WebhookId, group: u32) -> Option<&Arc<WebhookCursor>> {
        self.cursors.get(&(id, group))
    }

    /// The positions of a webhook in all groups.
    pub fn cursors(&self, id: WebhookId) -> impl Iterator<Item = &Arc<WebhookCursor>> {
        self.cursors.range((id, 0)..=(id, u32::MAX)).map(|(_, cursor)| cursor)
    }

    /// For how long a webhook's oldest change has been waiting for its delivery.
    pub fn lag(&self, id: WebhookId, now: Timestamp) -> Millis {
        let oldest = self.cursors(id).filter_map(|cursor| cursor.waiting_since).min();
        oldest.map_or(Millis(0), |at| now.since(at))
    }

    pub(crate) fn len(&self) -> usize {
        self.hooks.len()
    }

    pub(crate) fn put(&mut self, hook: Webhook) {
        self.digest.add(hash_hook(&hook));
        if let Some(old) = Arc::make_mut(&mut self.hooks).insert(hook.id, Arc::new(hook)) {
            self.digest.remove(hash_hook(&old));
        }
    }

    pub(crate) fn put_cursor(&mut self, cursor: WebhookCursor) {
        self.digest.add(hash_cursor(&cursor));
        if let Some(old) = Arc::make_mut(&mut self.cursors)
            .insert((cursor.webhook, cursor.after.group), Arc::new(cursor))
        {
            self.digest.remove(hash_cursor(&old));
        }
    }

    pub(crate) fn remove(&mut self, id: WebhookId) {
        if let Some(old) = Arc::make_mut(&mut self.hooks).remove(&id) {
            self.digest.remove(hash_hook(&old));
        }
        let groups: Vec<u32> = self.cursors(id).map(|cursor| cursor.after.group).collect();
        for group in groups {
            if let Some(old) = Arc::make_mut(&mut self.cursors).remove(&(id, group)) {
                self.digest.remove(hash_cursor(&old));
            }
        }
    }

    pub(crate) fn accumulator(&self) -> Accumulator {
        self.digest
    }

    /// Checks all webhooks and cursors.
    pub(crate) fn check(&self) -> Result<(), String> {
        let mut digest = Accumulator::default();
        for (id, hook) in &*self.hooks {
            digest.add(hash_hook(hook));
            if hook.id != *id || hook.version == 0 || hook.secret_epoch == 0 {
                return Err(format!("webhook {id} lacks its id, its version or its secret"));
            }
        }

        for ((id, group), cursor) in &*self.cursors {
            digest.add(hash_cursor(cursor));
            let fits = cursor.webhook == *id
                && cursor.after.group == *group
                && cursor.recent.len() <= RECENT_MAX;
            if !fits
                || !self.hooks.contains_key(id)
                || (cursor.failures == 0) != (cursor.failing_since == Timestamp(0))
            {
                return Err(format!("the cursor of webhook {id} in group {group} is invalid"));
            }
        }
        if digest == self.digest {
            Ok(())
        } else {
            Err(String::from("the digest of the webhooks does not match"))
        }
    }

    pub(crate) fn write_snapshot(&self, writer: &mut FrameWriter<'_>, hook: u8, cursor: u8) {
        self.hooks.values().for_each(|one| writer.record(hook, &**one));
        self.cursors.values().for_each(|one| writer.record(cursor, &**one));
    }

    pub(crate) fn read_webhook(&mut self, bytes: &[u8]) -> Result<(), CodecError> {
        self.put(codec::read_record(bytes)?);
        Ok(())
    }

    pub(crate) fn read_cursor(&mut self, bytes: &[u8]) -> Result<(), CodecError> {
        self.put_cursor(codec::read_record(bytes)?);
        Ok(())
    }
}

const HOOK_TAG: u32 = 50;
const CURSOR_TAG: u32 = 51;

fn hash_hook(hook: &Webhook) -> u128 {
    RecordHasher::new(HOOK_TAG).record(hook).finish()
}

fn hash_cursor(cursor: &WebhookCursor) -> u128 {
    RecordHasher::new(CURSOR_TAG).record(cursor).finish()
}
