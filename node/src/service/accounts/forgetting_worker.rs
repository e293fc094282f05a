//! Reviews idle guests in batches, by the rules of `ledger/src/accounts/forgetting.rs`.
//! Runs on the leader of each user group.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::accounts::{AccountLedger, REVIEWS_MAX};
use boxoffice_ledger::command::AccountCommand;

use crate::service::Service;
use crate::service::base::context::linearizable;
use crate::service::base::items::Failed;
use crate::service::base::workers::{PAUSE, Worker, context, leads, write};

/// The pause after a batch that was not full. The accounts that become due meanwhile share one
/// entry, and one read of the events.
const BATCH_PAUSE: Duration = Duration::from_secs(5 * 60);

pub async fn run(service: Arc<Service>, group: GroupId) {
    loop {
        tokio::time::sleep(PAUSE).await;
        if !leads(&service, group) || service.accounts.standby.is_on() {
            continue;
        }
        let next_batch_at = tokio::time::Instant::now() + BATCH_PAUSE;
        let reviewed = service.run_item(Worker::Forgetting, group, review(&service, group)).await;
        if reviewed.is_ok_and(|count| (1..REVIEWS_MAX).contains(&count)) {
            tokio::time::sleep_until(next_batch_at).await;
        }
    }
}

/// Returns the size of the batch. Fails, and forgets nobody, unless a quorum of every event group
/// answers.
async fn review(service: &Service, group: GroupId) -> Result<usize, Failed> {
    let due_at = service.steady(group);
    let due: Vec<_> = {
        let accounts = service.account_ledger(group)?.read();
        let guests = accounts.due_reviews(due_at).take(REVIEWS_MAX);
        guests.map(|guest| (guest.id, guest.email.to_string())).collect()
    };
    if due.is_empty() {
        return Ok(0);
    }

    // An order moves from a hold to the outbox, and then to the account, where the command looks
    // for it. So none can be missed.
    let mut kept = BTreeSet::new();
    for events in service.counts.event_groups() {
        let read =
            service.ask(linearizable(context()), events).needed_accounts(due.clone()).await?;
        kept.extend(read.value);
    }
    let (needed, unneeded) =
        due.iter().map(|(user, _)| *user).partition(|user| kept.contains(user));
    let command = AccountCommand::Forget { due_at, unneeded, needed };
    write::<AccountLedger>(service, group, &command).await?.check()?;
    tracing::info!(%group, due = due.len(), needed = kept.len(), "reviewed idle guests");
    Ok(due.len())
}
