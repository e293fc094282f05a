//! Who gets which e-mail, and when. The texts are in [`crate::texts`].

mod bundles;
pub mod catalog_news_worker;
mod given_up;
mod links;
pub mod mailboxes_worker;
mod metrics;
mod notices;
pub mod proofs_worker;
pub mod reachability_worker;
pub mod sender_worker;

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::time::{Duration, Instant};

use boxoffice_api::backend::{Context, Failure};
use boxoffice_api::config::RateLimits;
use boxoffice_api::limits::mailboxes::Mailboxes;
use boxoffice_cluster_config::file::Config;
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_cluster_config::ids::{GroupId, NodeId};
use boxoffice_ledger::accounts::{Mail, QueuedNotice};
use boxoffice_ledger::time::Timestamp;
use boxoffice_raft::peers::fitness::Duty;
use parking_lot::Mutex;

use super::Service;
use super::base::workers::context;
use crate::mail::{
    Email, IsCurrent, Letterhead, MailStats, Mailer, RenderedEmail, SEND_TIME_MAX, SendError,
};
use crate::new_id;
use crate::process::blocking::compute;
use crate::standby::Standby;

/// How long another node may take to send an e-mail, which may first wait for a connection.
const STAND_IN_TIME: Duration = SEND_TIME_MAX.saturating_mul(2);

pub struct State {
    mailer: Arc<dyn Mailer>,
    has_server: bool,
    /// Whether the connection to the mail server should be tested, as it is after a start.
    is_in_doubt: AtomicBool,
    standby: Standby,
    stats: MailStats,
    /// The least time between two e-mails of this node.
    interval: Duration,
    mailboxes: Mailboxes,
    /// The notices that only their recipients keep from being sent, by group and number.
    bouncing: Mutex<BTreeSet<(GroupId, u64)>>,
    unrecorded: Mutex<given_up::Unrecorded>,
}

impl State {
    pub fn new(config: &Config, mailer: Arc<dyn Mailer>, standby: Standby) -> Self {
        let interval = config
            .mail
            .emails_per_minute
            .and_then(|count| Duration::from_secs(60).checked_div(count))
            .unwrap_or_default();
        let (stats, bouncing, unrecorded) = Default::default();
        Self {
            mailer,
            has_server: config.mail.server().is_some(),
            is_in_doubt: AtomicBool::new(true),
            standby,
            stats,
            interval,
            mailboxes: Mailboxes::new(RateLimits::default().mail),
            bouncing,
            unrecorded,
        }
    }

    fn check_active(&self) -> Result<(), SendError> {
        if self.standby.is_on() {
            return Err(SendError::Unavailable("the cluster is on standby after a restore".into()));
        }
        Ok(())
    }

    fn note_error(&self, error: &SendError) {
        self.is_in_doubt.fetch_or(matches!(error, SendError::Unavailable(_)), Relaxed);
    }

    /// The limits of mailboxes for the whole cluster, while this node leads the catalog.
    pub fn mailboxes(&self) -> &Mailboxes {
        &self.mailboxes
    }
}

impl Service {
    /// See [`Mailer::send`].
    pub async fn send_email(&self, email: Email) -> Result<(), SendError> {
        self.send_if(email, &|| true).await.map(drop)
    }

    /// Sends an e-mail for a node that cannot. See [`Mailer::send`].
    pub async fn send_for_peer(&self, email: RenderedEmail) -> Result<(), SendError> {
        let mail = &self.mail;
        mail.check_active()?;
        let send_before = email.send_before;
        let sent = mail.mailer.send_rendered(email, &|| self.is_in_time(send_before)).await;
        let is_sent = sent.inspect_err(|error| mail.note_error(error))?;
        is_sent.then_some(()).ok_or_else(|| SendError::Unavailable("the link has expired".into()))
    }

    /// See [`Email::send_before`].
    fn is_in_time(&self, send_before: Option<Timestamp>) -> bool {
        send_before.is_none_or(|before| self.clock() < before)
    }

    /// Every e-mail of this node leaves here, through another node if only others reach the mail
    /// server. See [`Mailer::send_if`].
    async fn send_if(&self, email: Email, is_current: IsCurrent<'_>) -> Result<bool, SendError> {
        let mail = &self.mail;
        mail.check_active()?;
        let send_before = email.send_before;
        let is_current = || is_current() && self.is_in_time(send_before);
        match self.stand_in_for(Duty::Mail) {
            Some(node) => self.send_through(node, mail.mailer.render(&email)?).await.map(|()| true),
            None => tokio::select! {
                sent = mail.mailer.send_if(email, &is_current) => {
                    sent.inspect_err(|error| mail.note_error(error))
                }
                // A server that never responds would hold up each waiting e-mail in turn.
                node = self.wait_for_stand_in(Duty::Mail) => {
                    Err(SendError::Unavailable(format!("the next try goes through {node}")))
                }
            },
        }
    }

    async fn send_through(&self, node: NodeId, email: RenderedEmail) -> Result<(), SendError> {
        let cx = Context { deadline: Instant::now() + STAND_IN_TIME, ..context() };
        let answer = self.ask_node(cx, CATALOG, node).send_rendered_email(email).await;
        match answer.map(|answer| answer.value) {
            Ok(Ok(())) => Ok(()),
            Ok(Err((why, Some(refusal)))) => Err(SendError::Refused(why, refusal)),
            Ok(Err((why, None))) => Err(SendError::Unavailable(format!("through {node}: {why}"))),
            Err(Failure::Unknown) => {
                Err(SendError::Unconfirmed(format!("through {node}: no confirmation")))
            }
            Err(_) => Err(SendError::Unavailable(format!("through {node}: no response"))),
        }
    }

    /// Like [`Self::send_if`], with the brand of the house.
    async fn send_with_letterhead(
        &self,
        email: Email,
        kind: Mail,
        is_current: IsCurrent<'_>,
    ) -> Result<bool, SendError> {
        let brand = self.brand();
        let mut letterhead = Letterhead { brand: brand.view().clone(), logo: None };
        if brand.view().has_logo {
            letterhead.logo = compute(move || brand.paper_logo().cloned()).await?;
        }
        self.send_if(Email { letterhead, is_urgent: kind == Mail::Urgent, ..email }, is_current)
            .await
    }
}

/// The [`Email::id`] of a notice, on any node. A restore assigns numbers a second time, but not in
/// the same microsecond.
fn email_id(group: GroupId, queued: &QueuedNotice) -> u128 {
    let place = u128::from(group.0) << 64 | u128::from(queued.number);
    new_id::request(b"boxoffice 2027 e-mail", place, &queued.queued_at.0.to_le_bytes()).id.0
}

#[cfg(test)]
mod tests {
    use boxoffice_ledger::accounts::{Notice, NoticeKind};
    use boxoffice_ledger::ids::UserId;
    use boxoffice_ledger::time::Steady;

    use super::*;

    #[test]
    fn a_number_that_a_restore_assigns_again_is_another_email() {
        let id = |group, number, at| {
            let notice =
                Notice { user: UserId(1), event: None, news: NoticeKind::LinkAsked, to: None };
            email_id(GroupId(group), &QueuedNotice { number, queued_at: Steady(at), notice })
        };
        let ids = [id(9, 7, 100), id(9, 7, 100), id(9, 7, 101), id(9, 8, 100), id(10, 7, 100)];
        assert_eq!(BTreeSet::from(ids).len(), 4);
    }
}
