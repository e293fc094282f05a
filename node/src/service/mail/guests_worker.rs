//! Mails guests the link to their tickets after each order. Runs on the leader of each user group.

use std::sync::Arc;

use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::ids::UserId;

use crate::mail::Retries;
use crate::service::Service;
use crate::service::workers::{PAUSE, context, leads};

pub async fn run(service: Arc<Service>, group: GroupId) {
    let Some(replica) = service.replicas.users.get(&group).cloned() else { return };
    let mut tries = Retries::default();
    loop {
        tokio::time::sleep(PAUSE).await;
        let waiting: Vec<(UserId, u32)> = if leads(&service, group) { replica.read().unmailed_guests().collect() } else { Vec::new() };
        for (user, orders) in waiting.into_iter().filter(|(user, ..)| tries.is_due(user)).collect::<Vec<_>>() {
            let sent = service.mail_new_orders(context(), user).await;
            let is_over = tries.record_try(user, &sent);
            service.mail.stats.count(&sent, is_over);
            if let Err(error) = sent {
                tracing::warn!(%error, %user, given_up = is_over, "failed to mail a guest's link");
            }
            if is_over && let Err(failure) = service.mark_mailed(context(), user, orders).await {
                tracing::warn!(?failure, %user, "failed to record that a guest's link was mailed; it may be mailed again");
            }
        }
    }
}
