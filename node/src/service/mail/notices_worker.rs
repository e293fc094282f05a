//! Mails accounts about changes that concern them, from a queue in each user group. Runs on the group's leader. E-mails that are being sent
//! during a crash may be sent twice. Each queue has a rate limit, so that it does not flood the mail server. An e-mail that the server
//! refuses does not delay others.

use std::sync::Arc;
use std::time::{Duration, Instant};

use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::accounts::AccountLedger;
use boxoffice_ledger::command::AccountCommand;
use boxoffice_ledger::command::Mail;
use futures::future::join_all;

use crate::mail::{Retries, SendError};
use crate::service::Service;
use crate::service::workers::{PAUSE, context, leads, write};

/// E-mails that are sent concurrently.
const CONCURRENCY: usize = 10;
/// The pause after the mail server was unavailable. Servers block clients that keep failing to log in.
const OUTAGE_PAUSE: Duration = Duration::from_secs(5);

pub async fn run(service: Arc<Service>, group: GroupId, mail: Mail) {
    let mut round = Round { group, mail, tries: Retries::default(), done: Vec::new() };
    let rest = Duration::from_secs(60) * CONCURRENCY as u32 / service.mail.emails_per_minute.max(1);
    loop {
        tokio::time::sleep(PAUSE).await;
        loop {
            let began = Instant::now();
            if !leads(&service, group) || !round.send(&service).await {
                break;
            }
            tokio::time::sleep(rest.saturating_sub(began.elapsed())).await;
        }
    }
}

struct Round {
    group: GroupId,
    mail: Mail,
    tries: Retries<u64>,
    /// Notices that were mailed or given up, but are not removed from the queue yet.
    done: Vec<u64>,
}

impl Round {
    /// Sends the next e-mails, and removes their notices from the queue. False if there was nothing to send.
    async fn send(&mut self, service: &Service) -> bool {
        let Some(replica) = service.replicas.users.get(&self.group) else { return false };
        if !self.remove_done(service).await {
            return false;
        }
        let due: Vec<_> = {
            let accounts = replica.read();
            accounts.notices().waiting(self.mail).filter(|queued| self.tries.is_due(&queued.number)).take(CONCURRENCY).cloned().collect()
        };
        let sent = join_all(due.iter().map(|queued| service.mail_notice(self.group, &queued.notice))).await;
        for (queued, sent) in due.iter().zip(&sent) {
            let is_over = self.tries.record_try(queued.number, sent);
            service.mail.stats.count(sent, is_over);
            if let Err(error) = sent {
                tracing::warn!(%error, user = %queued.notice.user, given_up = is_over, "failed to send an e-mail");
            }
            self.done.extend(is_over.then_some(queued.number));
        }
        if !sent.is_empty() && sent.iter().all(|sent| matches!(sent, Err(SendError::Unavailable(_)))) {
            tokio::time::sleep(OUTAGE_PAUSE).await;
        }
        self.remove_done(service).await && !due.is_empty()
    }

    /// Returns whether this node's queue no longer has any of the completed notices.
    async fn remove_done(&mut self, service: &Service) -> bool {
        if self.done.is_empty() {
            return true;
        }
        let command = AccountCommand::Mailed { mail: self.mail, numbers: self.done.clone() };
        let Ok(applied) = write::<AccountLedger>(service, self.group, &command).await else { return false };
        let Some(handle) = service.groups.get(&self.group) else { return false };
        if handle.wait_applied(applied.revision.index, context().deadline.into()).await.is_ok() {
            self.done.clear();
        }
        self.done.is_empty()
    }
}
