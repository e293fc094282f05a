//! Creating, changing and removing webhooks, and moving their cursors. The node that receives the
//! request has checked the owner.

use alloc::format;

use super::check::malformed;
use super::put::{next_version, not_found, versioned};
use super::{CatalogLedger, reply_of};
use crate::ids::WebhookId;
use crate::model::change::ChangeId;
use crate::model::webhooks::{
    CURSORS_MAX, DEFER_MAX, DELIVERIES_MAX, GIVE_UP_AFTER, OLD_SECRET_FOR, OWNED_MAX, RECENT_MAX,
    TEXT_BYTES_MAX, TYPE_BYTES_MAX, TYPES_MAX, URL_BYTES_MAX, WEBHOOKS_MAX, Webhook,
    WebhookCommand, WebhookCursor, WebhookReport, Webhooks,
};
use crate::outcome::{CatalogOutcome, Rejection, Reply};
use crate::requests::Write;
use crate::time::Timestamp;

type Outcome = Result<CatalogOutcome, Rejection>;

impl CatalogLedger {
    /// Webhooks of customers.
    pub fn webhooks(&self) -> &Webhooks {
        &self.webhooks
    }

    pub(super) fn execute_webhook(&mut self, command: &WebhookCommand) -> Reply<CatalogOutcome> {
        match command {
            WebhookCommand::Put { request, webhook, after } => self.run_once(
                versioned(*request, webhook.id.slot(), webhook.version),
                check(webhook, after),
                |ledger| ledger.put_webhook(webhook, after),
            ),
            WebhookCommand::Rotate { request, webhook } => {
                self.change_webhook(request.creates(webhook.slot()), *webhook, |ledger, hook| {
                    let old_secret_until = ledger.now.at.plus(OLD_SECRET_FOR);
                    let hook = Webhook {
                        secret_epoch: hook.secret_epoch.saturating_add(1),
                        old_secret_until,
                        ..hook
                    };
                    ledger.webhooks.put(hook);
                })
            }
            WebhookCommand::Delete { request, webhook } => {
                self.change_webhook(request.changes(webhook.slot()), *webhook, |ledger, hook| {
                    ledger.webhooks.remove(hook.id)
                })
            }
            WebhookCommand::Seek { request, webhook, after } => {
                self.change_webhook(request.changes(webhook.slot()), *webhook, |ledger, hook| {
                    let recent = ledger
                        .webhooks
                        .cursor(hook.id, after.group)
                        .map(|cursor| cursor.recent.clone())
                        .unwrap_or_default();
                    ledger.webhooks.put_cursor(WebhookCursor { recent, ..begin(hook.id, *after) });
                    ledger.webhooks.put(hook);
                })
            }
            WebhookCommand::Report(report) => reply_of(check_report(report).map(|()| {
                self.apply_report(report);
                CatalogOutcome::Done
            })),
            WebhookCommand::MarkNotified { webhook, disabled_at } => {
                if let Some(hook) =
                    self.webhooks.get(*webhook).filter(|hook| hook.unnotified == Some(*disabled_at))
                {
                    let notified = Webhook { unnotified: None, ..(**hook).clone() };
                    self.webhooks.put(notified);
                }
                reply_of(Ok(CatalogOutcome::Done))
            }
            WebhookCommand::Gone { webhook, version } => {
                if let Some(hook) = self.active_webhook(*webhook, *version) {
                    self.disable_webhook(Webhook { is_gone: Some(true), ..hook });
                }
                reply_of(Ok(CatalogOutcome::Done))
            }
            WebhookCommand::Defer { webhook, version, until } => {
                if let Some(hook) = self.active_webhook(*webhook, *version) {
                    let latest = Some(self.now.at.plus(DEFER_MAX));
                    let deferred_until = hook.deferred_until.max(Some(*until)).min(latest);
                    self.webhooks.put(Webhook { deferred_until, ..hook });
                }
                reply_of(Ok(CatalogOutcome::Done))
            }
        }
    }

    fn active_webhook(&self, id: WebhookId, version: u64) -> Option<Webhook> {
        let hook = self.webhooks.get(id).filter(|hook| hook.active && hook.version == version)?;
        Some((**hook).clone())
    }

    /// Its cursors stay, so that it can continue where it stopped.
    fn disable_webhook(&mut self, hook: Webhook) {
        let disabled_at = Some(self.now.at);
        self.webhooks.put(Webhook {
            active: false,
            disabled_at,
            unnotified: disabled_at,
            version: hook.version.saturating_add(1),
            ..hook
        });
    }

    fn put_webhook(&mut self, new: &Webhook, after: &[ChangeId]) -> Outcome {
        let old = self.webhooks.get(new.id).cloned();
        let version = next_version("webhook", old.as_ref().map(|old| old.version), new.version)?;
        let Some(old) = old else {
            let owned = self.webhooks.all().filter(|hook| hook.owner == new.owner).count();
            if owned >= OWNED_MAX || self.webhooks.len() >= WEBHOOKS_MAX {
                return Err(Rejection::WrongState {
                    detail: format!(
                        "at most {OWNED_MAX} webhooks per account and {WEBHOOKS_MAX} in total"
                    ),
                });
            }
            let made = Webhook {
                secret_epoch: 1,
                old_secret_until: Timestamp(0),
                created_at: self.now.at,
                disabled_at: None,
                is_gone: None,
                deferred_until: None,
                ..new.clone()
            };
            self.webhooks.put(Webhook { version, set_at: self.now.at, unnotified: None, ..made });
            after.iter().for_each(|&place| self.webhooks.put_cursor(begin(new.id, place)));
            return Ok(CatalogOutcome::Stored { id: new.id.0, version });
        };
        let url = new.url.clone();
        let types = new.types.clone();
        let [disabled_at, unnotified] =
            [old.disabled_at, old.unnotified].map(|at| at.filter(|_| !new.active));
        if new.active {
            self.clear_failures(new.id);
        }

        let event = new.event;
        let active = new.active;
        let set_at = self.now.at;
        self.webhooks.put(Webhook {
            url,
            types,
            event,
            active,
            disabled_at,
            unnotified,
            is_gone: old.is_gone.filter(|_| !active),
            deferred_until: None,
            version,
            set_at,
            ..(*old).clone()
        });
        Ok(CatalogOutcome::Stored { id: new.id.0, version })
    }

    /// Clears the failures of a webhook, so that it is tried at once.
    fn clear_failures(&mut self, id: WebhookId) {
        let failing: alloc::vec::Vec<WebhookCursor> = self
            .webhooks
            .cursors(id)
            .filter(|cursor| cursor.failures > 0)
            .map(|cursor| (**cursor).clone())
            .collect();
        for cursor in failing {
            self.webhooks
                .put_cursor(WebhookCursor { recent: cursor.recent, ..begin(id, cursor.after) });
        }
    }

    /// Changes an existing webhook and increments its version.
    fn change_webhook(
        &mut self,
        write: Write,
        id: WebhookId,
        change: impl FnOnce(&mut Self, Webhook),
    ) -> Reply<CatalogOutcome> {
        self.run_once(write, Ok(()), |ledger| {
            let old = ledger.webhooks.get(id).ok_or_else(|| not_found("webhook"))?;
            let version = old.version.saturating_add(1);
            let hook = Webhook { version, ..(**old).clone() };
            change(ledger, hook);
            Ok(CatalogOutcome::Stored { id: id.0, version })
        })
    }

    /// Applies a leader's report. Ignores a report of an outdated leader or for a deleted webhook.
    fn apply_report(&mut self, report: &WebhookReport) {
        let Some(hook) = self.webhooks.get(report.webhook).cloned() else { return };
        let standing = self.webhooks.cursor(report.webhook, report.from.group);
        let Some(old) = standing.filter(|cursor| cursor.after == report.from).cloned() else {
            return;
        };
        let mut cursor = WebhookCursor { recent: old.recent.clone(), ..begin(hook.id, report.to) };
        cursor.waiting_since = report.waiting_since;

        // A retried message has only one line.
        cursor
            .recent
            .retain(|known| !report.deliveries.iter().any(|new| new.message == known.message));
        cursor.recent.extend(report.deliveries.iter().cloned());
        let surplus = cursor.recent.len().saturating_sub(RECENT_MAX);
        cursor.recent.drain(..surplus);
        if let Some(next_try) = report.next_try {
            let fails_on = report.to == report.from && old.failures > 0;
            cursor.failures = if fails_on { old.failures.saturating_add(1) } else { 1 };
            cursor.failing_since =
                if fails_on { old.failing_since } else { self.now.at.max(Timestamp(1)) };
            cursor.next_try = next_try;
            if hook.active && self.now.at >= cursor.failing_since.plus(GIVE_UP_AFTER) {
                self.disable_webhook((*hook).clone());
            }
        }
        self.webhooks.put_cursor(cursor);
    }
}

/// A cursor without failures.
fn begin(webhook: WebhookId, after: ChangeId) -> WebhookCursor {
    let failing_since = Timestamp(0);
    let next_try = Timestamp(0);
    WebhookCursor {
        webhook,
        after,
        failures: 0,
        failing_since,
        next_try,
        recent: alloc::vec::Vec::new(),
        waiting_since: None,
    }
}

fn check(webhook: &Webhook, after: &[ChangeId]) -> Result<(), Rejection> {
    if webhook.url.is_empty() || webhook.url.len() > URL_BYTES_MAX {
        return Err(malformed("/url", "an address of at most 500 bytes"));
    }
    if webhook.types.len() > TYPES_MAX
        || webhook.types.iter().any(|kind| kind.is_empty() || kind.len() > TYPE_BYTES_MAX)
    {
        return Err(malformed("/types", "at most 32 types, each of at most 40 bytes"));
    }
    if after.len() > CURSORS_MAX || after.windows(2).any(|pair| pair[0].group >= pair[1].group) {
        return Err(malformed("/after", "at most one position per group, ascending"));
    }
    Ok(())
}

fn check_report(report: &WebhookReport) -> Result<(), Rejection> {
    if report.to.group != report.from.group {
        return Err(malformed("/to", "the positions belong to different groups"));
    }
    let fits = |text: &str| text.len() <= TEXT_BYTES_MAX;
    let sound = report
        .deliveries
        .iter()
        .all(|one| fits(&one.message) && fits(&one.kind) && fits(&one.error));
    if report.deliveries.len() > DELIVERIES_MAX || !sound {
        return Err(malformed("/deliveries", "at most 64 deliveries, with short texts"));
    }
    Ok(())
}
