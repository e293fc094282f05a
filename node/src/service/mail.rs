//! Who gets which e-mail, and when. The texts are in [`crate::texts`].

mod bundles;
pub mod catalog_news_worker;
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
use boxoffice_ledger::accounts::Mail;
use boxoffice_raft::peers::fitness::Duty;
use parking_lot::Mutex;

use super::Service;
use super::base::workers::context;
use crate::mail::{
    Email, IsCurrent, Letterhead, MailStats, Mailer, RenderedEmail, SEND_TIME_MAX, SendError,
};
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
}

impl State {
    pub fn new(config: &Config, mailer: Arc<dyn Mailer>, standby: Standby) -> Self {
        let interval = config
            .mail
            .emails_per_minute
            .and_then(|count| Duration::from_secs(60).checked_div(count))
            .unwrap_or_default();
        let (stats, bouncing) = Default::default();
        Self {
            mailer,
            has_server: config.mail.server().is_some(),
            is_in_doubt: AtomicBool::new(true),
            standby,
            stats,
            interval,
            mailboxes: Mailboxes::new(RateLimits::default().mail),
            bouncing,
        }
    }

    /// Sends an e-mail for a node that cannot. See [`Mailer::send`].
    pub async fn send_for_peer(&self, email: RenderedEmail) -> Result<(), SendError> {
        self.check_active()?;
        self.mailer.send_rendered(email).await.inspect_err(|error| self.note_error(error))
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

    /// Every e-mail of this node leaves here, through another node if only others reach the mail
    /// server. See [`Mailer::send_if`].
    async fn send_if(&self, email: Email, is_current: IsCurrent<'_>) -> Result<bool, SendError> {
        let mail = &self.mail;
        mail.check_active()?;
        match self.stand_in_for(Duty::Mail) {
            Some(node) => self.send_through(node, mail.mailer.render(&email)?).await.map(|()| true),
            None => tokio::select! {
                sent = mail.mailer.send_if(email, is_current) => {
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
