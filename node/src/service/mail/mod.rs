//! Who gets which e-mail, and when. The texts are in [`crate::mail`].

pub mod catalog_news_worker;
pub mod guests_worker;
pub mod links;
pub mod links_worker;
mod metrics;
mod notices;
pub mod notices_worker;

use std::sync::Arc;

use boxoffice_cluster_config::file::Config;
use tokio::sync::mpsc::Sender;

use crate::mail::{Email, MailStats, Mailer, SendError};
use crate::standby::Standby;
use links::LinkRequest;

pub struct State {
    mailer: Arc<dyn Mailer>,
    standby: Standby,
    stats: MailStats,
    /// E-mails about changes that a group may send per minute.
    emails_per_minute: u32,
    base_url: String,
    /// Links that people asked for, on their way to `links_worker`.
    links: Sender<LinkRequest>,
}

impl State {
    pub fn new(config: &Config, mailer: Arc<dyn Mailer>, links: Sender<LinkRequest>, standby: Standby) -> Self {
        let (emails_per_minute, base_url) = (config.mail.emails_per_minute, config.public_url_base());
        Self { mailer, standby, stats: MailStats::default(), emails_per_minute, base_url, links }
    }

    /// Every e-mail of this node leaves here. See [`Mailer::send`].
    pub async fn send(&self, email: Email) -> Result<(), SendError> {
        if self.standby.is_on() {
            return Err(SendError::Unavailable("the cluster is on standby after a restore".into()));
        }
        self.mailer.send(email).await
    }

    /// The start of links in e-mails, without a slash at its end.
    pub fn base_url(&self) -> &str {
        &self.base_url
    }

    /// Whether more than half of the queue of requested links is free.
    pub fn is_half_empty(&self) -> bool {
        self.links.capacity() > self.links.max_capacity() / 2
    }
}
