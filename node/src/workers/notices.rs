//! Mails accounts about changes that concern them, from a queue in each user group. Runs on the group's leader. E-mails that are being sent
//! during a crash may be sent twice. Each queue has a rate limit, so that it does not flood the mail server. An e-mail that the server
//! refuses does not delay others.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::accounts::AccountLedger;
use boxoffice_ledger::command::AccountCommand;
use boxoffice_ledger::command::Mail;
use futures::future::join_all;

use super::{PAUSE, context, leads, write};
use crate::mail::Retries;
use crate::service::Service;

/// E-mails that are sent concurrently.
const AT_ONCE: usize = 10;
/// How many notices are read from the front of the queue. If all of them wait for a retry, the others wait, too.
const LOOKED_AT: usize = 200;

pub async fn run(service: Arc<Service>, group: GroupId, mail: Mail) {
    let mut round = Round { group, mail, tries: Retries::default(), done: BTreeSet::new() };
    let rest = Duration::from_secs(60) * AT_ONCE as u32 / service.emails_per_minute.max(1);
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
    /// Notices that were mailed or given up, but stay in the queue until those before them are done.
    done: BTreeSet<u64>,
}

impl Round {
    /// Sends the next e-mails, and removes completed notices from the front of the queue. False if there was nothing to send.
    async fn send(&mut self, service: &Service) -> bool {
        let Some(replica) = service.users.get(&self.group) else { return false };
        let waiting = replica.read().notices().oldest(self.mail, LOOKED_AT);
        let is_due = |number: &u64| !self.done.contains(number) && self.tries.is_due(number);
        let due: Vec<_> = waiting.iter().filter(|(number, _)| is_due(number)).take(AT_ONCE).collect();
        let sent = join_all(due.iter().map(|(_, notice)| service.mail_notice(self.group, notice))).await;
        for ((number, notice), sent) in due.iter().zip(&sent) {
            let is_over = self.tries.record_try(*number, sent);
            if let Err(error) = sent {
                tracing::warn!(%error, user = %notice.user, given_up = is_over, "failed to send an e-mail");
            }
            if is_over {
                self.done.insert(*number);
            }
        }
        let front = waiting.iter().map(|(number, _)| *number).take_while(|number| self.done.contains(number)).last();
        if let Some(last) = front {
            let command = AccountCommand::Mailed { mail: self.mail, last };
            let Ok(applied) = write::<AccountLedger>(service, self.group, &command).await else { return false };
            let Some(handle) = service.groups.get(&self.group) else { return false };
            let _ = handle.wait_applied(applied.revision.index, context().deadline.into()).await;
            self.done.retain(|number| *number > last);
        }
        !due.is_empty()
    }
}
