//! Who gets which e-mail, and when. The texts are in [`crate::texts`].

pub mod catalog_news_worker;
pub mod mailboxes_worker;
mod metrics;
mod notices;
pub mod proofs_worker;
pub mod sender_worker;

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use boxoffice_api::config::RateLimits;
use boxoffice_api::limits::mailboxes::Mailboxes;
use boxoffice_cluster_config::file::Config;
use boxoffice_cluster_config::ids::GroupId;
use parking_lot::Mutex;

use super::Service;
use crate::mail::{Email, Letterhead, MailStats, Mailer, SendError};
use crate::process::blocking::compute;
use crate::standby::Standby;

pub struct State {
    mailer: Arc<dyn Mailer>,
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
            standby,
            stats,
            interval,
            mailboxes: Mailboxes::new(RateLimits::default().mail),
            bouncing,
        }
    }

    /// Every e-mail of this node leaves here. Returns whether there was one. See [`Mailer::send`].
    pub async fn send(&self, email: Option<Email>) -> Result<bool, SendError> {
        match email {
            Some(_) if self.standby.is_on() => {
                Err(SendError::Unavailable("the cluster is on standby after a restore".into()))
            }
            Some(email) => self.mailer.send(email).await.map(|()| true),
            None => Ok(false),
        }
    }

    /// The limits of mailboxes for the whole cluster, while this node leads the catalog.
    pub fn mailboxes(&self) -> &Mailboxes {
        &self.mailboxes
    }
}

impl Service {
    /// Like [`State::send`], with the logo and the colour of the house.
    async fn send_with_letterhead(&self, email: Option<Email>) -> Result<bool, SendError> {
        let Some(email) = email else { return Ok(false) };
        let brand = self.brand();
        let mut letterhead = Letterhead { color: brand.view().color, logo: None };
        if brand.view().has_logo {
            letterhead.logo = compute(move || brand.paper_logo().cloned()).await?;
        }
        self.mail.send(Some(Email { letterhead, ..email })).await
    }
}
