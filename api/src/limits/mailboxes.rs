//! Limits the e-mails that strangers can cause to one mailbox. Each node counts its own, and one
//! node those of the whole cluster. Tickets, refunds and changes of events are never counted.

use std::net::IpAddr;

use super::connections::household;
use super::{Bucket, hash};
use crate::backend::{MailClaim, MailKeys};
use crate::config::Rate;
use crate::http::check::mailbox;
use crate::http::error::HttpProblem;

/// Most e-mails for the same purpose and recipient that one address causes in a day, after a quiet
/// day.
const MAILS_PER_DAY: u32 = 24;

impl MailClaim {
    /// Each client has its own limit, so that strangers cannot use up that of the mailbox's owner.
    pub fn new(purpose: &str, to: &str, from: Option<IpAddr>) -> Self {
        let key = hash(&format!("{purpose} {} {:?}", mailbox(to), from.map(household)));
        Self { from, keys: (key, None) }
    }

    /// E-mails with the same content also share a limit, because any of them serves the owner.
    pub fn with_content(self, content: &str) -> Self {
        Self { keys: (self.keys.0, Some(hash(content))), ..self }
    }
}

pub struct Mailboxes {
    pub(super) recent: Bucket<u64>,
    daily: Bucket<u64>,
}

impl Mailboxes {
    pub fn new(rate: Rate) -> Self {
        Self { recent: Bucket::new("mail", rate), daily: Bucket::hourly("mail_day", MAILS_PER_DAY) }
    }

    /// Counts an e-mail, and returns whether it may be sent.
    pub fn admit(&self, keys: MailKeys) -> bool {
        self.take(keys).is_ok()
    }

    pub(super) fn take(&self, (client, content): MailKeys) -> Result<(), HttpProblem> {
        self.recent.take(&client)?;
        self.daily.take(&client)?;
        content.map_or(Ok(()), |content| self.recent.take(&content))
    }

    /// Call this every [`TIDY_EVERY`](super::TIDY_EVERY).
    pub fn remove_idle(&self) {
        self.recent.remove_idle();
        self.daily.remove_idle();
    }
}
