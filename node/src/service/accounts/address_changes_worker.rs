//! Completes changes and proofs of e-mail addresses that were interrupted, such as by a crash. Runs
//! on the leader of each user group.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Instant;

use boxoffice_api::backend::Failure;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::ids::UserId;

use crate::service::Service;
use crate::service::base::workers::{PAUSE, Worker, context, leads};

pub async fn run(service: Arc<Service>, group: GroupId) {
    let Some(replica) = service.replicas.users.get(&group).cloned() else { return };
    // A change that was just confirmed is handled by its request. Take over only those that are
    // still open after a pause.
    let mut seen: BTreeMap<UserId, Instant> = BTreeMap::new();
    loop {
        tokio::time::sleep(PAUSE).await;
        let moving: Vec<UserId> = if leads(&service, group) {
            replica.read().pending_email_changes().collect()
        } else {
            Vec::new()
        };
        seen.retain(|user, _| moving.contains(user));
        for user in moving {
            let since = *seen.entry(user).or_insert_with(Instant::now);
            if since.elapsed() >= PAUSE {
                let work = async {
                    match service.resume_email_change(context(), user).await {
                        // A taken address completes the change, too: it is abandoned.
                        Ok(_) | Err(Failure::Rejected(..)) => {}
                        Err(failure) => return Err(failure.into()),
                    }
                    Ok(service.announce_proof(context(), user).await?)
                };
                let _ = service.run_item(Worker::AddressChanges, user, work).await;
            }
        }
    }
}
