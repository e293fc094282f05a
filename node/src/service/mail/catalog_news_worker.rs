//! Informs user groups about changes in the catalog that people get an e-mail about: what holders
//! of an event's tickets rely on, and disabled webhooks. Runs on the leader of the catalog. Each
//! step can be repeated.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_ledger::accounts::AccountLedger;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::{AccountCommand, CatalogCommand, Event};
use boxoffice_ledger::ids::{EventId, UserId, VenueId};
use boxoffice_ledger::model::webhooks::{Webhook, WebhookCommand};
use boxoffice_ledger::outcome::AccountOutcome;
use boxoffice_ledger::time::Timestamp;

use crate::new_id::request;
use crate::service::Service;
use crate::service::base::context::linearizable;
use crate::service::base::items::Failed;
use crate::service::base::workers::{PAUSE, Worker, context, leads_catalog, wait_for_work, write};

/// Minimum time between two notices about the same event, so that a coordinator who edits it
/// several times causes few e-mails.
const QUIET: Duration = Duration::from_secs(600);
/// The same before a notice of a new date, venue or announcement, which people must know in time.
/// It doubles with each notice.
const QUIET_IF_URGENT: Duration = Duration::from_secs(10);
/// The most people of a waiting list in one command.
const WAITING_MAX: usize = 2_000;

/// The last notice about an event.
struct LastNotice {
    at: Instant,
    /// The time that must pass before an urgent notice.
    quiet: Duration,
    was_undated: bool,
    venue: VenueId,
    had_details: bool,
}

impl LastNotice {
    /// Whether the next notice must still wait.
    fn is_too_recent(&self, event: &Event) -> bool {
        let has_moved = event.known_start != Some(event.starts_at)
            || self.was_undated != event.is_undated
            || self.venue != event.venue;
        let is_further_edit = self.had_details && !has_moved && event.topics.announcement.is_none();
        is_further_edit || self.at.elapsed() < self.quiet
    }
}

pub async fn run(service: Arc<Service>) {
    let mut notified = BTreeMap::<EventId, LastNotice>::new();
    loop {
        tokio::time::sleep(PAUSE).await;
        wait_for_work(service.feed.wakers(CATALOG).map(|wakers| &wakers.catalog)).await;
        let changed: Vec<Event> = if leads_catalog(&service) {
            service.replicas.catalog.read().unannounced_events().cloned().collect()
        } else {
            Vec::new()
        };
        notified.retain(|_, last| last.at.elapsed() < QUIET);
        for event in changed {
            let Some(known_start) = event.known_start else { continue };
            if notified.get(&event.id).is_some_and(|last| last.is_too_recent(&event)) {
                continue;
            }
            let work = notify(&service, &event, known_start);
            if service.run_item(Worker::CatalogNews, event.id, work).await.is_ok() {
                let quiet = notified.get(&event.id).map_or(QUIET_IF_URGENT, |last| last.quiet * 2);
                let was_undated = event.is_undated;
                let had_details = event.topics.has_details;
                notified.insert(
                    event.id,
                    LastNotice {
                        at: Instant::now(),
                        quiet,
                        was_undated,
                        venue: event.venue,
                        had_details,
                    },
                );
            }
        }
        let disabled: Vec<Arc<Webhook>> = if leads_catalog(&service) {
            service.replicas.catalog.read().webhooks().unannounced().cloned().collect()
        } else {
            Vec::new()
        };
        for webhook in disabled {
            let work = notify_owner(&service, &webhook);
            let _ = service.run_item(Worker::CatalogNews, webhook.id, work).await;
        }
    }
}

/// Queues an e-mail to the owner of a webhook that was disabled.
async fn notify_owner(service: &Service, webhook: &Webhook) -> Result<(), Failed> {
    let Some(disabled_at) = webhook.unnotified else { return Ok(()) };
    let request =
        request(b"boxoffice 2026 webhook disabled", webhook.id.0, &disabled_at.0.to_le_bytes());
    let command =
        AccountCommand::WebhookDisabled { request, user: webhook.owner, webhook: webhook.id };
    let queued = service.write_account(context(), webhook.owner, &command).await?;
    if queued.outcome != AccountOutcome::Done {
        return Err(Failed::outage(format!("its owner's group replied {:?}", queued.outcome)));
    }
    tracing::warn!(
        webhook = %webhook.id,
        is_gone = webhook.is_gone.is_some(),
        "webhook disabled after a 410, or three days without a successful delivery"
    );
    let notified =
        CatalogCommand::Webhook(WebhookCommand::MarkNotified { webhook: webhook.id, disabled_at });
    write::<CatalogLedger>(service, CATALOG, &notified).await?;
    Ok(())
}

async fn notify(service: &Service, event: &Event, known_start: Timestamp) -> Result<(), Failed> {
    // A buyer whose ticket arrives in their group after the change would get no notice of it.
    service.ask_event(linearizable(context()), event.id).await_deliveries().await?;
    let command = |waiting: Vec<UserId>| {
        let key: Vec<u8> = waiting
            .iter()
            .flat_map(|user| user.0.to_le_bytes())
            .chain(event.news.to_le_bytes())
            .collect();
        let request = request(b"boxoffice 2026 event changed", event.id.0, &key);
        AccountCommand::EventChanged {
            request,
            event: event.id,
            known_start,
            starts_at: event.starts_at,
            waiting,
            topics: event.topics,
        }
    };
    for group in service.counts.user_groups() {
        write::<AccountLedger>(service, group, &command(Vec::new())).await?;
    }

    let mut after = None;
    loop {
        let mut users = service
            .ask_event(linearizable(context()), event.id)
            .waiting_users(event.id, after, WAITING_MAX)
            .await?
            .value;
        // An announcement alone is only for ticket holders.
        let Some(&last) = users.last().filter(|_| event.topics.has_details) else { break };
        after = Some(last);
        while let Some(group) = users.first().map(|user| service.user_group(*user)) {
            let waiting = users.extract_if(.., |user| service.user_group(*user) == group).collect();
            write::<AccountLedger>(service, group, &command(waiting)).await?;
        }
    }
    let notified = CatalogCommand::MarkNotified { event: event.id, news: event.news };
    write::<CatalogLedger>(service, CATALOG, &notified).await?;
    Ok(())
}
