//! Who gets which e-mail, and when. The texts are in [`crate::texts`].

pub mod catalog_news_worker;
pub mod links;
pub mod mailboxes_worker;
mod metrics;
mod notices;
pub mod sender_worker;

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use boxoffice_api::config::RateLimits;
use boxoffice_api::limits::mailboxes::Mailboxes;
use boxoffice_cluster_config::file::Config;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_cluster_config::site::Site;
use parking_lot::Mutex;
use tokio::sync::Notify;

use crate::mail::{Email, MailStats, Mailer, SendError};
use crate::standby::Standby;
use crate::texts::Texts;
use links::Links;

pub struct State {
    mailer: Arc<dyn Mailer>,
    standby: Standby,
    stats: MailStats,
    /// The least time between two e-mails of this node.
    interval: Duration,
    base_url: String,
    texts: Texts,
    site: Arc<Site>,
    links: Mutex<Links>,
    link_added: Notify,
    claim_added: Notify,
    mailboxes: Mailboxes,
    /// The notices that only their recipients keep from being sent, by group and number.
    bouncing: Mutex<BTreeSet<(GroupId, u64)>>,
}

impl State {
    /// # Errors
    /// When the language has no texts.
    pub fn new(config: &Config, mailer: Arc<dyn Mailer>, standby: Standby) -> anyhow::Result<Self> {
        let interval = config
            .mail
            .emails_per_minute
            .and_then(|count| Duration::from_secs(60).checked_div(count))
            .unwrap_or_default();
        let (stats, links, link_added, bouncing) = Default::default();
        let texts = Texts::of(&config.site.language)?;
        Ok(Self {
            mailer,
            standby,
            stats,
            interval,
            base_url: config.public_url_base(),
            texts,
            site: Arc::new(config.site.clone()),
            links,
            link_added,
            claim_added: Notify::new(),
            mailboxes: Mailboxes::new(RateLimits::default().mail),
            bouncing,
        })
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

    /// The start of links in e-mails, without a slash at its end.
    pub fn base_url(&self) -> &str {
        &self.base_url
    }

    /// The texts in the language of the site.
    pub fn texts(&self) -> &Texts {
        &self.texts
    }

    pub fn site(&self) -> Arc<Site> {
        Arc::clone(&self.site)
    }

    /// The limits of mailboxes for the whole cluster, while this node leads the catalog.
    pub fn mailboxes(&self) -> &Mailboxes {
        &self.mailboxes
    }
}
