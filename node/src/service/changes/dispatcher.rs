//! Delivers the changes of one group to one webhook. The catalog stores only the position of the
//! oldest message that has not arrived, so the next leader may repeat some later ones.

use std::sync::Arc;
use std::time::Duration;

use boxoffice_api::changes::kind;
use boxoffice_api::changes::message::{GAP_KIND, gap_message, message};
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::CatalogCommand;
use boxoffice_ledger::feature_level::FeatureLevel;
use boxoffice_ledger::model::change::ChangeId;
use boxoffice_ledger::model::webhooks::{
    DEFER_MAX, RECENT_MAX, Webhook, WebhookCommand, WebhookCursor, WebhookDelivery, WebhookReport,
};
use boxoffice_ledger::time::{Millis, Timestamp};
use tokio::task::{JoinError, JoinSet};
use tokio::time::{Instant, sleep, sleep_until};

use super::webhooks::scope_of;
use crate::changes::webhooks::{Sent, Subject, Window};
use crate::new_id;
use crate::service::Service;
use crate::service::base::items::Failed;
use crate::service::base::workers::{PAUSE, Worker, context, leads, write};

/// The most changes that one read adds.
const BATCH_MAX: usize = 256;
/// Pause after the newest change was read, so that changes gather.
const READ_PAUSE: Duration = Duration::from_millis(20);
/// Minimum time between two reports to the catalog.
const REPORT_PAUSE: Duration = Duration::from_millis(250);
/// After this many entries without a matching change a webhook's cursor is moved anyway, so that it
/// stays within the journal.
const AHEAD_MAX: u64 = 1000;

#[derive(Clone)]
struct Message {
    name: String,
    kind: &'static str,
    body: Vec<u8>,
    /// The time of its change.
    at: Timestamp,
    /// The webhook's position while this is its oldest message.
    before: ChangeId,
}

/// The number of a message in the window, the message, and the result of a try.
type Tried = (u64, Message, Sent);

pub struct Dispatcher {
    service: Arc<Service>,
    webhook: Arc<Webhook>,
    group: GroupId,
    /// As the catalog has it.
    cursor: Arc<WebhookCursor>,
    window: Window<Message>,
    /// The last change that was read, and when the next read is due.
    read: ChangeId,
    read_at: Instant,
    /// The group's newest position when a read last reached the end of the journal.
    seen: ChangeId,
    /// When it was last checked that the owner may get changes.
    checked_at: Option<Instant>,
    sending: JoinSet<Tried>,
    /// The tries since the last report, oldest first.
    unreported: Vec<WebhookDelivery>,
    report_at: Instant,
    /// The end of a pause that the receiver has asked for, until the catalog has it.
    unreported_pause: Option<Timestamp>,
    /// Whether the receiver has responded with 410.
    is_gone: bool,
}

impl Dispatcher {
    pub fn new(service: Arc<Service>, webhook: Arc<Webhook>, cursor: Arc<WebhookCursor>) -> Self {
        Self {
            service,
            webhook,
            group: GroupId(cursor.after.group),
            window: Window::default(),
            read: cursor.after,
            read_at: Instant::now(),
            seen: cursor.after,
            cursor,
            checked_at: None,
            sending: JoinSet::new(),
            unreported: Vec::new(),
            report_at: Instant::now(),
            unreported_pause: None,
            is_gone: false,
        }
    }

    /// Runs while this node leads the group, and nobody else changes the webhook or its cursor.
    pub async fn run(mut self) {
        let service = Arc::clone(&self.service);
        let id = format!("{} in {}", self.webhook.id, self.group);
        let mut news = service.feed.journal().subscribe();
        while self.is_current() {
            news.borrow_and_update();
            let wake_at = match service.run_item(Worker::Webhooks, &id, self.step()).await {
                Ok(wake_at) => wake_at,
                Err(retry) => {
                    sleep_until(retry.at.min(Instant::now() + PAUSE)).await;
                    continue;
                }
            };
            // During a sale the journal always has news.
            let read_at = self.read_at;
            let has_news = async {
                sleep_until(read_at).await;
                if self.seen >= service.newest_change(self.group) {
                    let _ = news.changed().await;
                    sleep(READ_PAUSE).await;
                }
            };
            let tried = tokio::select! {
                Some(tried) = self.sending.join_next() => Some(tried),
                () = has_news, if self.window.has_room() => None,
                () = sleep_until(wake_at) => None,
            };
            if self.record(tried).is_err() {
                return;
            }
        }
    }

    fn is_current(&self) -> bool {
        let is_unchanged = || {
            let catalog = self.service.replicas.catalog.read();
            let hooks = catalog.webhooks();
            hooks.get(self.webhook.id).is_some_and(|hook| hook.version == self.webhook.version)
                && hooks.cursor(self.webhook.id, self.group.0) == Some(&self.cursor)
        };
        // Calls that the standby refuses would count against the webhook.
        leads(&self.service, self.group) && !self.service.changes.standby.is_on() && is_unchanged()
    }

    /// Reports, reads and sends what is due. Returns when to do that again. A delivery that the
    /// receiver refuses is no error: the catalog records it.
    async fn step(&mut self) -> Result<Instant, Failed> {
        let now = Instant::now();
        if self.is_gone {
            self.report().await?;
            let Webhook { id: webhook, version, .. } = *self.webhook;
            self.commit(WebhookCommand::Gone { webhook, version }).await?;
            return Ok(now + PAUSE);
        }
        if self.report_at <= now && self.has_progress() {
            self.report().await?;
        }
        let must_read = self.window.has_room()
            && self.read_at <= now
            && self.seen < self.service.newest_change(self.group);
        let is_checked = self.checked_at.is_some_and(|at| at.elapsed() < PAUSE);
        if must_read || (self.window.oldest().is_some() && !is_checked) {
            self.checked_at = None;
            if !self.service.may_call(context(), &self.webhook).await? {
                self.read_at = now + PAUSE;
                return Ok(now + PAUSE);
            }
            self.checked_at = Some(now);
        }
        if must_read {
            self.read_changes().await?;
        }

        if let Some(pause) = self.stored_pause() {
            self.window.defer(Instant::now() + pause);
        }
        while let Some((number, message)) = self.window.start(Instant::now()) {
            let message = message.clone();
            let service = Arc::clone(&self.service);
            let webhook = Arc::clone(&self.webhook);
            self.sending.spawn(async move {
                let sent =
                    service.call_webhook(&webhook, &message.name, message.body.clone()).await;
                (number, message, sent)
            });
        }
        let report_at = self.has_progress().then_some(self.report_at);
        Ok(report_at.into_iter().chain(self.window.next_start()).fold(now + PAUSE, Instant::min))
    }

    /// What is left of a pause that the receiver has asked of any group's leader. One that is far
    /// too long was stored before the clocks were set back.
    fn stored_pause(&self) -> Option<Duration> {
        let now = self.service.clock();
        let catalog = self.service.replicas.catalog.read();
        let left = now.max(catalog.webhooks().get(self.webhook.id)?.deferred_until?).since(now);
        (1..2 * DEFER_MAX.0).contains(&left.0).then(|| Duration::from_millis(left.0))
    }

    async fn read_changes(&mut self) -> Result<(), Failed> {
        let scope = scope_of(&self.webhook);
        let newest = self.service.newest_change(self.group);
        let mut before = self.read;
        match self.service.read_batch(context(), before, &scope, BATCH_MAX).await? {
            Ok(batch) => {
                for item in &batch.items {
                    let name = item.id.to_string();
                    let kind = kind(&item.change).unwrap_or_default();
                    let message = Message { name, kind, body: message(item), at: item.at, before };
                    self.push(message, Subject::all_of(&item.change));
                    before = item.id;
                }
                self.read = batch.next;
                if batch.is_end {
                    self.seen = newest;
                    self.read_at = Instant::now() + READ_PAUSE;
                }
            }
            // The webhook learns that some changes are lost, and continues with the oldest left.
            Err(gone) => {
                self.read = gone.oldest.unwrap_or_else(|| self.service.newest_change(self.group));
                let name = format!("gap_{}_{}_{}", before.group, before.index, before.number);
                let at = self.service.clock();
                let body = gap_message(&name, before, self.read, at);
                self.push(Message { name, kind: GAP_KIND, body, at, before }, Vec::new());
            }
        }
        Ok(())
    }

    fn push(&mut self, message: Message, subjects: Vec<Subject>) {
        let has_failed =
            |known: &&WebhookDelivery| known.message == message.name && !known.error.is_empty();
        let failures = self.cursor.recent.iter().find(has_failed).map_or(0, |known| known.attempts);
        self.window.push(message, subjects, failures);
    }

    /// Records this try, and all others that have ended.
    fn record(&mut self, first: Option<Result<Tried, JoinError>>) -> Result<(), JoinError> {
        let others = Vec::from_iter(std::iter::from_fn(|| self.sending.try_join_next()));
        for tried in first.into_iter().chain(others) {
            let (number, Message { name, kind, .. }, sent) = tried?;
            let entropy = new_id::entropy() as u16;
            let attempts = self.window.finish(number, &sent, Instant::now(), entropy);
            if self.service.cluster_level() >= FeatureLevel::FOURTH {
                self.is_gone |= sent.is_gone();
                let end =
                    |pause: Duration| self.service.clock().plus(Millis(pause.as_millis() as u64));
                self.unreported_pause = self.unreported_pause.max(sent.pause_for_all().map(end));
            }
            self.unreported.retain(|known| known.message != name);
            self.unreported.push(WebhookDelivery {
                message: name,
                kind: kind.into(),
                at: self.service.clock(),
                attempts,
                status: sent.status,
                error: sent.error,
            });
        }
        Ok(())
    }

    fn has_progress(&self) -> bool {
        let is_far_ahead = self.window.oldest().is_none()
            && self.read.index.saturating_sub(self.cursor.after.index) >= AHEAD_MAX;
        is_far_ahead || !self.unreported.is_empty()
    }

    /// Records a pause, the position and the last tries.
    async fn report(&mut self) -> Result<(), Failed> {
        if let Some(until) = self.unreported_pause {
            let Webhook { id: webhook, version, .. } = *self.webhook;
            self.commit(WebhookCommand::Defer { webhook, version, until }).await?;
            self.unreported_pause = None;
        }

        let oldest = self.window.oldest();
        let clock = self.service.clock();
        let wait = |at: Instant| Millis(at.duration_since(Instant::now()).as_millis() as u64);
        let failing = oldest.filter(|oldest| oldest.failures > 0);

        // Failures go last, so that they are among the deliveries that are kept. That of the oldest
        // message stays until the message arrives.
        let is_oldest =
            |one: &WebhookDelivery| oldest.is_some_and(|oldest| oldest.message.name == one.message);
        let mut deliveries = self.unreported.clone();
        if !deliveries.iter().any(is_oldest) {
            deliveries.extend(self.cursor.recent.iter().find(|known| is_oldest(known)).cloned());
        }
        deliveries.sort_by_key(|one| (is_oldest(one), !one.error.is_empty()));
        deliveries.drain(..deliveries.len().saturating_sub(RECENT_MAX));

        let to = oldest.map_or(self.read, |oldest| oldest.message.before);
        let report = WebhookReport {
            webhook: self.webhook.id,
            from: self.cursor.after,
            to,
            deliveries,
            next_try: failing.map(|one| clock.plus(one.retry_at.map_or(Millis(0), wait))),
            waiting_since: oldest.map(|oldest| oldest.message.at),
        };
        self.commit(WebhookCommand::Report(report)).await?;

        self.unreported.clear();
        self.report_at = Instant::now() + REPORT_PAUSE;
        let catalog = self.service.replicas.catalog.read();
        let cursor = catalog.webhooks().cursor(self.webhook.id, self.group.0);
        if let Some(cursor) = cursor.filter(|cursor| cursor.after == to) {
            self.cursor = Arc::clone(cursor);
        }
        Ok(())
    }

    /// Writes to the catalog, and waits until this node has applied that.
    async fn commit(&self, command: WebhookCommand) -> Result<(), Failed> {
        let command = CatalogCommand::Webhook(command);
        let applied = write::<CatalogLedger>(&self.service, CATALOG, &command).await?;
        let catalog = self.service.group(CATALOG)?;
        let _ = catalog.wait_applied(applied.revision.index, context().deadline.into()).await;
        Ok(())
    }
}
