//! Completes erasures that were interrupted or have many guests, and erases guests and answers
//! after their events. Runs on the leader of each user group.

use std::sync::Arc;
use std::time::Duration;

use boxoffice_api::backend::Failure;
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::accounts::AccountLedger;
use boxoffice_ledger::command::{Event, Role};
use boxoffice_ledger::ids::{EventId, UserId};
use boxoffice_ledger::time::Millis;
use futures::{StreamExt, stream};

use super::erasure::closes_at;
use super::questions::review_answers;
use crate::process::blocking::blocking;
use crate::service::Service;
use crate::service::base::context::linearizable;
use crate::service::base::items::Failed;
use crate::service::base::workers::{PAUSE, Worker, context, leads};

/// How long an erasure is left to its request.
const TAKE_OVER_AFTER: Duration = Duration::from_secs(2);

/// The longest time between two searches for guests to erase. A search reads all accounts of the
/// group.
const SEARCH_PAUSE_MAX: Duration = Duration::from_secs(60 * 60);

/// Erasures at a time. They share their commits, and one that waits holds up no other.
const CONCURRENCY: usize = 16;

/// How many guests are erased after one question to the event groups. A renewal that is made in
/// between comes too late for them.
const BATCH_MAX: usize = 100;

pub async fn resume(service: Arc<Service>, group: GroupId) {
    let Some(replica) = service.replicas.users.get(&group).cloned() else { return };
    let mut seen: Vec<UserId> = Vec::new();
    loop {
        tokio::time::sleep(TAKE_OVER_AFTER).await;
        let pending: Vec<UserId> = if leads(&service, group) {
            replica.read().pending_erasures().collect()
        } else {
            Vec::new()
        };
        seen.retain(|user| pending.contains(user));
        let service = &*service;
        let resumed = stream::iter(seen).for_each_concurrent(CONCURRENCY, |user| async move {
            let work = async {
                match service.resume_erasure(context(), user, usize::MAX).await {
                    Ok(_) => tracing::info!(%user, "completed an interrupted erasure"),
                    Err(Failure::Rejected(..)) => {
                        tracing::info!(%user, "interrupted erasure refused, account reopened")
                    }
                    Err(failure) => return Err(failure.into()),
                }
                Ok(())
            };
            let _ = service.run_item(Worker::Erasures, user, work).await;
        });
        resumed.await;
        seen = pending;
    }
}

pub async fn erase_guests(service: Arc<Service>, group: GroupId) {
    let search_pause = (Duration::from_millis(service.accounts.guests_kept_for.0) / 24)
        .clamp(PAUSE, SEARCH_PAUSE_MAX);
    loop {
        tokio::time::sleep(PAUSE).await;
        if !leads(&service, group) {
            continue;
        }
        let search = due_guests(&service, group);
        let is_done = match service.run_item(Worker::GuestErasures, group, search).await {
            Ok(due) => erase_all(&service, group, due).await,
            Err(_) => false,
        };
        let is_done = review_answers(&service, group).await && is_done;
        tokio::time::sleep(if is_done { search_pause } else { search_pause / 60 }).await;
    }
}

async fn due_guests(service: &Arc<Service>, group: GroupId) -> Result<Vec<UserId>, Failed> {
    service.barrier(context(), CATALOG).await?;
    let frozen = AccountLedger::clone(&service.account_ledger(group)?.read());
    let shared = Arc::clone(service);
    let search = move || {
        let kept_for = |event: &Event| match event.bundle() {
            Some(_) => shared.accounts.subscribers_kept_for,
            None => shared.accounts.guests_kept_for,
        };
        Ok(frozen
            .buying_guests()
            .filter(|(_, events)| is_due(&shared, events, kept_for))
            .map(|(user, _)| user)
            .collect())
    };
    blocking(search).await.map_err(Failed::fault)
}

/// Returns whether none has failed.
async fn erase_all(service: &Service, group: GroupId, guests: Vec<UserId>) -> bool {
    let mut erased = 0_u64;
    let mut is_done = true;
    for batch in guests.chunks(BATCH_MAX).take_while(|_| leads(service, group)) {
        let search = unneeded_guests(service, batch);
        let Ok(unneeded) = service.run_item(Worker::GuestErasures, group, search).await else {
            is_done = false;
            break;
        };
        let mut results = stream::iter(unneeded)
            .take_while(|_| std::future::ready(leads(service, group)))
            .map(|user| service.run_item(Worker::GuestErasures, user, erase(service, user)))
            .buffer_unordered(CONCURRENCY);
        while let Some(result) = results.next().await {
            match result {
                Ok(is_erased) => erased += u64::from(is_erased),
                Err(_) => is_done = false,
            }
        }
    }
    if erased > 0 {
        tracing::info!(%group, erased, "erased guests after their last event");
    }
    is_done
}

/// Leaves out the guests that an event still needs, such as for an open renewal.
async fn unneeded_guests(service: &Service, guests: &[UserId]) -> Result<Vec<UserId>, Failed> {
    let mut unneeded = guests.to_vec();
    for events in service.counts.event_groups() {
        // Nothing that is offered to their address keeps them, so it is left out.
        let accounts = unneeded.iter().map(|&user| (user, String::new())).collect();
        let needed = service.ask(linearizable(context()), events).needed_accounts(accounts).await?;
        unneeded.retain(|user| !needed.value.contains(user));
    }
    Ok(unneeded)
}

async fn erase(service: &Service, user: UserId) -> Result<bool, Failed> {
    // The guest may have become a customer or joined an account since the search.
    let account = service.account_now(context(), user).await?;
    let Some(guest) =
        account.filter(|account| account.role == Role::Guest && account.joined.is_none())
    else {
        return Ok(false);
    };
    match service.erase(context(), &guest, None).await {
        Ok(_) => Ok(true),
        // The guest is still needed, such as for a refund. The next search finds them again.
        Err(Failure::Rejected(..)) => Ok(false),
        Err(failure) => Err(failure.into()),
    }
}

/// Whether all of these events are over for so long that personal data is erased.
pub(super) fn is_due(
    service: &Service,
    events: &[EventId],
    kept_for: impl Fn(&Event) -> Millis,
) -> bool {
    let catalog = service.replicas.catalog.read();
    let now = service.retention_clock();
    events.iter().all(|&event| {
        catalog.event(event).is_some_and(|event| closes_at(event).plus(kept_for(event)) <= now)
    })
}
