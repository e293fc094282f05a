//! Completes erasures that were interrupted, and erases guests after their last event. Runs on the
//! leader of each user group.

use std::sync::Arc;
use std::time::Duration;

use boxoffice_api::backend::{BackendResult, Failure};
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::accounts::AccountLedger;
use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::{EventId, UserId};

use super::erasure::closes_at;
use crate::process::blocking::blocking;
use crate::service::Service;
use crate::service::workers::{PAUSE, context, leads};

/// How long an erasure is left to its request.
const TAKE_OVER_AFTER: Duration = Duration::from_secs(2);

/// The longest time between two searches for guests to erase. A search reads all accounts of the
/// group.
const SEARCH_PAUSE_MAX: Duration = Duration::from_secs(60 * 60);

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
        for user in seen {
            match service.resume_erasure(context(), user).await {
                Ok(_) => tracing::info!(%user, "completed an interrupted erasure"),
                Err(Failure::Rejected(..)) => {
                    tracing::info!(%user, "interrupted erasure refused, account reopened")
                }
                Err(failure) => {
                    tracing::debug!(%user, ?failure, "failed to complete an erasure, will retry")
                }
            }
        }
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
        match erase_due_guests(&service, group).await {
            Ok(()) => tokio::time::sleep(search_pause).await,
            Err(failure) => {
                tracing::debug!(%group, ?failure, "failed to erase guests, will retry");
                tokio::time::sleep(search_pause / 60).await;
            }
        }
    }
}

async fn erase_due_guests(service: &Arc<Service>, group: GroupId) -> BackendResult<()> {
    service.barrier(context(), CATALOG).await?;
    let frozen = AccountLedger::clone(&service.account_ledger(group)?.read());
    let shared = Arc::clone(service);
    let search = move || {
        Ok(frozen
            .buying_guests()
            .filter(|(_, events)| is_due(&shared, events))
            .map(|(user, _)| user)
            .collect())
    };
    let due: Vec<UserId> = blocking(search).await.map_err(|_| Failure::Unknown)?;
    let mut erased = 0_u64;
    for user in due {
        if !leads(service, group) {
            break;
        }
        // The guest may have become a customer since the search.
        let Some(guest) = service
            .account_now(context(), user)
            .await?
            .filter(|account| account.role == Role::Guest)
        else {
            continue;
        };
        match service.erase(context(), &guest, None).await {
            Ok(_) => erased += 1,
            // The guest is still needed, such as for a refund. The next search finds them again.
            Err(Failure::Rejected(..)) => {}
            Err(failure) => return Err(failure),
        }
    }
    if erased > 0 {
        tracing::info!(%group, erased, "erased guests after their last event");
    }
    Ok(())
}

/// Whether all of a guest's events are over for long enough.
fn is_due(service: &Service, events: &[EventId]) -> bool {
    let catalog = service.replicas.catalog.read();
    let now = service.retention_clock();
    events.iter().all(|&event| {
        catalog
            .event(event)
            .is_some_and(|event| closes_at(event).plus(service.accounts.guests_kept_for) <= now)
    })
}
